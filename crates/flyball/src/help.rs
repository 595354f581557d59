//! The top-level help, with the commands grouped by task. Each command describes itself in its own file. `-h` fits on one screen,
//! `--help` has about a dozen flags, and `flyball help COMMAND` has all.

pub(crate) mod groups;
mod missing;
pub(crate) mod pages;
mod shown_flags;
mod unknown;

use std::fmt::Write as _;

pub(crate) use shown_flags::with_examples;
pub(crate) use unknown::for_refusal;

/// The layout for clap, which would list all commands under one heading.
pub(crate) const TEMPLATE: &str = "{about-with-newline}\n{usage-heading} {usage}{after-help}";

/// Longer lines are hard to read, also in a wide terminal.
pub(crate) const COLUMNS_MAX: usize = 120;

/// The commands that `--help` only names, in one line.
const RARE: [&str; 6] = [
    "capacity",
    "merge",
    "metrics-server",
    "plane",
    "replay",
    "switch",
];

/// The commands that `-h` lists.
const MAIN: [&str; 10] = [
    "explain",
    "doctor",
    "timeline",
    "lint",
    "simulate",
    "panel",
    "tune",
    "backtest",
    "up",
    "controller",
];

const START: &str = "\
Examples:
  flyball explain -A                   # which HPAs have a problem?
  flyball up                           # try an HPA without a cluster
  flyball simulate web.yaml --load x3  # what if the traffic triples?
  flyball controller --mode assist     # scale up sooner";

/// Each task, and its commands with a few words. The most common task is the first.
const TASKS: [(&str, &[(&str, &str)]); 6] = [
    (
        "Find out why it did or did not scale",
        &[
            (
                "explain",
                "Say why an HPA did or did not scale, and what to do next",
            ),
            ("doctor", "Check whether a cluster is ready for autoscalers"),
            ("timeline", "Show what happened to an autoscaler, and why"),
            (
                "replay",
                "Compute recorded decisions again, also with other settings",
            ),
            (
                "bundle",
                "Save an autoscaler with its pods and metrics in one file",
            ),
        ],
    ),
    (
        "Check manifests",
        &[
            ("lint", "Find mistakes in autoscaler settings"),
            ("validate", "Check autoscalers as an API server does"),
            ("convert", "Convert HPAs to another API version"),
        ],
    ),
    (
        "Try a load, and find better settings",
        &[
            ("simulate", "Show how an autoscaler reacts to a load"),
            (
                "panel",
                "Open the web UI: simulations, or a cluster's decisions",
            ),
            ("tune", "Find settings with less overload or less cost"),
            (
                "backtest",
                "Find better settings from last week's load in Prometheus",
            ),
            ("merge", "Combine the parts of a search or sweep"),
        ],
    ),
    (
        "Run a small cluster on this machine",
        &[
            (
                "up",
                "Start an API server, the controller and a sample workload",
            ),
            ("load", "Change the load of a simulated workload"),
            ("plane", "Start only the test API server"),
            (
                "metrics-server",
                "Serve simulated metrics for another cluster",
            ),
        ],
    ),
    (
        "Run the controller in your cluster",
        &[
            (
                "controller",
                "Run the autoscaler, with options such as a schedule or a pause",
            ),
            (
                "shadow",
                "Compare Flyball's decisions with the built-in controller's",
            ),
            ("adopt", "Hand HPAs over to Flyball, or return them"),
            (
                "switch",
                "Switch the metrics APIs from an adapter to Flyball, or back",
            ),
            (
                "capacity",
                "Compute the request limits that the controller needs",
            ),
        ],
    ),
    (
        "Other commands",
        &[
            (
                "completion",
                "Print a script that completes commands and flags",
            ),
            ("man", "Write the manual pages"),
            ("version", "Print the version"),
        ],
    ),
];

/// The end of `flyball -h`.
pub(crate) fn short() -> String {
    let all = TASKS.iter().flat_map(|(_, commands)| *commands);
    let main = rows(all.filter(|(name, _)| MAIN.contains(name)));
    format!(
        "{main}\n`flyball --help` lists all commands.\n`flyball COMMAND -h` lists a command's usual flags.\n\n{START}"
    )
}

/// The end of `flyball --help`.
pub(crate) fn long() -> String {
    let tasks = TASKS.iter();
    let tasks = tasks.map(|(task, commands)| {
        let usual = commands.iter().filter(|(name, _)| !RARE.contains(name));
        format!("{task}:\n{}", rows(usual))
    });
    let tasks: Vec<_> = tasks.collect();

    let flags = "`flyball COMMAND --help` lists its main flags and its exit codes.\n-n, -A, --context, -f and -o work as in kubectl.";
    let rare = RARE.join(", ");
    format!(
        "{}\nRarely needed: {rare}\n\n{flags}\n\n{START}",
        tasks.join("\n")
    )
}

fn rows<'a>(commands: impl Iterator<Item = &'a (&'static str, &'static str)>) -> String {
    commands.fold(String::new(), |mut text, (name, what)| {
        let _ = writeln!(text, "  {name:16}{what}");
        text
    })
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::Cli;

    #[test]
    fn each_command_belongs_to_one_task() {
        let program = Cli::command();
        let commands = program.get_subcommands().filter(|one| !one.is_hide_set());
        let mut commands: Vec<_> = commands.map(clap::Command::get_name).collect();
        let listed = TASKS.iter().flat_map(|(_, commands)| *commands);
        let mut listed: Vec<_> = listed.map(|(name, _)| *name).collect();
        commands.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, commands);
    }

    #[test]
    fn the_flags_of_all_commands_fit_together() {
        Cli::command().debug_assert();
    }
}
