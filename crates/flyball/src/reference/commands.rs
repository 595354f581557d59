//! The reference of commands. Flags that several commands share are described once.

use std::fmt::Write as _;

use clap::{Arg, Args, Command, CommandFactory as _};

use super::table;
use crate::cmd::controller::flags::{AutoscalerArgs, DecisionArgs};
use crate::connection::KubeconfigArgs;
use crate::flags::prometheus::{PrometheusAccess, PrometheusArgs};
use crate::manifest_files::RenderArgs;
use crate::scenario_file::{LoadArgs, MeasureArgs};
use crate::{Cli, exit};

/// What holds for all commands.
const HABITS: &str = include_str!("habits.md");
const HEAD: [&str; 3] = ["flag", "default", "what"];

/// A flag, its default and its help.
type Row = [String; 3];

/// Flags that several commands have.
struct SharedFlags {
    /// What they are for.
    subject: &'static str,
    rows: Vec<Row>,
}

impl SharedFlags {
    /// Whether a command with these flags has all of them. It may have another help for some.
    fn are_among(&self, flags: &[Row]) -> bool {
        let has_flag = |[name, ..]: &Row| flags.iter().any(|[other, ..]| other == name);
        self.rows.iter().all(has_flag)
    }

    fn link(&self) -> String {
        let anchor = self.subject.to_lowercase().replace(' ', "-");
        format!("[{}](#flags-for-{anchor})", self.subject)
    }

    fn section(&self) -> String {
        let flags = table(HEAD, self.rows.iter().cloned());
        format!("## Flags for {}\n\n{flags}\n", self.subject)
    }
}

pub(super) fn text() -> String {
    let shared = shared_flags();
    let mut text = format!("# Commands\n\n{HABITS}\n");

    let mut program = Cli::command();
    program.build();
    let commands = program
        .get_subcommands()
        .filter(|command| command.get_name() != "help" && !command.is_hide_set());
    text.extend(commands.map(|command| section(command, &shared)));
    text.extend(shared.iter().map(SharedFlags::section));

    let codes = exit::CODES.iter().enumerate();
    let codes = codes.map(|(code, meaning)| [code.to_string(), (*meaning).to_owned()]);
    text + "## Exit codes\n\n" + &table(["code", "meaning"], codes)
}

/// A struct of flags can include another one. A flag then belongs to the first that has it.
fn shared_flags() -> Vec<SharedFlags> {
    let all = [
        ("the cluster", rows_of::<KubeconfigArgs>()),
        ("charts and kustomizations", rows_of::<RenderArgs>()),
        ("loads", rows_of::<LoadArgs>()),
        ("overload and cost", rows_of::<MeasureArgs>()),
        ("access to Prometheus", rows_of::<PrometheusAccess>()),
        ("choosing a Prometheus", rows_of::<PrometheusArgs>()),
        ("decisions", rows_of::<DecisionArgs>()),
        ("syncs", rows_of::<AutoscalerArgs>()),
    ];

    let mut shared: Vec<SharedFlags> = Vec::new();
    for (subject, mut rows) in all {
        rows.retain(|row| !shared.iter().any(|earlier| earlier.rows.contains(row)));
        shared.push(SharedFlags { subject, rows });
    }
    shared
}

fn section(command: &Command, shared: &[SharedFlags]) -> String {
    let mut own = rows(command);
    let taken: Vec<_> = shared.iter().filter(|one| one.are_among(&own)).collect();
    own.retain(|row| !taken.iter().any(|one| one.rows.contains(row)));

    let name = command.get_name();
    let about = command.get_about().unwrap_or_default();
    let mut text = format!("## flyball {name}\n\n{about}\n\n");

    if !own.is_empty() {
        writeln!(text, "{}", table(HEAD, own.into_iter())).unwrap();
    }
    if !taken.is_empty() {
        let links: Vec<_> = taken.iter().map(|one| one.link()).collect();
        writeln!(text, "More flags: {}.\n", links.join(", ")).unwrap();
    }
    text
}

fn rows_of<Flags: Args>() -> Vec<Row> {
    let mut command = Flags::augment_args(Command::new("shared"));
    command.build();
    rows(&command)
}

fn rows(command: &Command) -> Vec<Row> {
    let flags = command
        .get_arguments()
        .filter(|flag| flag.get_id() != "help" && !flag.is_hide_set());
    flags
        .map(|flag| [spelled(flag), default(flag), described(flag)])
        .collect()
}

fn spelled(flag: &Arg) -> String {
    let short = flag.get_short().map(|short| format!("-{short}, "));
    format!("`{}{flag}`", short.unwrap_or_default())
}

/// The help of a flag, with the values that it allows.
fn described(flag: &Arg) -> String {
    let help = flag.get_help().map(ToString::to_string).unwrap_or_default();
    let values = flag.get_possible_values();
    if values.is_empty() {
        return help;
    }
    let values = values.iter().filter(|value| !value.is_hide_set());
    let values = values.map(|value| format!("`{}`", value.get_name()));
    let values: Vec<_> = values.collect();
    format!("{help}. Values: {}", values.join(", "))
}

fn default(flag: &Arg) -> String {
    let has_default = flag.get_action().takes_values() && !flag.is_hide_default_value_set();
    let value = flag.get_default_values().first().filter(|_| has_default);
    value.map_or_else(String::new, |value| format!("`{}`", value.display()))
}
