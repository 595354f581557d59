//! The top-level help, with the commands grouped by task. Each command describes itself in its own file.

use std::fmt::Write as _;

/// Each task, and its commands with a few words.
const TASKS: [(&str, &[(&str, &str)]); 6] = [
    (
        "Find out why it did or did not scale",
        &[
            ("explain", "Say why, and what would change it"),
            ("doctor", "Check whether a cluster is ready for autoscalers"),
            ("timeline", "Print the recorded decisions of a controller"),
            (
                "replay",
                "Compute recorded decisions again, also with other settings",
            ),
            (
                "bundle",
                "Save everything that decides an autoscaler in one file",
            ),
        ],
    ),
    (
        "Check manifests",
        &[
            ("lint", "Find settings that can't work or surprise"),
            ("validate", "Check autoscalers as an API server does"),
            ("convert", "Convert autoscalers to another version"),
        ],
    ),
    (
        "Try a load, and find better settings",
        &[
            ("simulate", "Show how an autoscaler reacts to a load"),
            (
                "panel",
                "The same in a browser, or the decisions in a cluster",
            ),
            ("tune", "Find settings with less overload or less cost"),
            ("backtest", "The same for a cluster, with last week's load"),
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
            ("load", "Change the load on a workload there"),
            ("plane", "Start only the API server"),
            (
                "metrics-server",
                "Serve simulated metrics for another cluster",
            ),
        ],
    ),
    (
        "Run the controller in your cluster",
        &[
            ("controller", "Run the autoscaler"),
            (
                "shadow",
                "Compare its decisions with those of the acting controller",
            ),
            ("adopt", "Hand autoscalers over to it, or back"),
            ("capacity", "Say which limits a controller needs"),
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

/// The layout for clap, which would list all commands under one heading.
pub(crate) fn template() -> String {
    let mut text = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (task, commands) in TASKS {
        let _ = writeln!(text, "\n{task}:");
        for (name, what) in commands {
            let _ = writeln!(text, "  {name:16}{what}");
        }
    }
    text + "\n`flyball COMMAND --help` lists a command's flags. -n, -A, --context, -f and -o work as in kubectl.{after-help}"
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::Cli;

    #[test]
    fn each_command_belongs_to_one_task() {
        let program = Cli::command();
        let commands = program.get_subcommands().map(clap::Command::get_name);
        let mut commands: Vec<_> = commands.collect();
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
