//! The reference of commands. Flags that several commands share are described once.

use std::fmt::Write as _;

use clap::{Arg, Command, CommandFactory as _};

use super::table;
use crate::help::groups::Group;
use crate::{Cli, exit};

/// What holds for all commands.
const HABITS: &str = include_str!("habits.md");
const HEAD: [&str; 3] = ["flag", "default", "what"];

/// A flag, its default and its help.
type Row = [String; 3];

fn link(group: &Group) -> String {
    let anchor = group.heading.to_lowercase().replace(' ', "-");
    let subject = group.heading.trim_start_matches("Flags for ");
    format!("[{subject}](#{anchor})")
}

fn shared_section(group: &Group) -> String {
    let flags = table(HEAD, rows(&group.flags).into_iter());
    format!("## {}\n\n{flags}\n", group.heading)
}

pub(super) fn text() -> String {
    let shared = Group::all();
    let mut text = format!("# Commands\n\n{HABITS}\n");

    let mut program = Cli::command();
    program.build();
    let commands = program
        .get_subcommands()
        .filter(|command| command.get_name() != "help" && !command.is_hide_set());
    text.extend(commands.map(|command| section(command, &shared)));
    text.extend(shared.iter().map(shared_section));

    let codes = exit::CODES.iter().enumerate();
    let codes = codes.map(|(code, meaning)| [code.to_string(), (*meaning).to_owned()]);
    text + "## Exit codes\n\n" + &table(["code", "meaning"], codes)
}

fn section(command: &Command, shared: &[Group]) -> String {
    let mut own = rows(command.get_arguments());
    let taken: Vec<_> = shared
        .iter()
        .filter(|one| one.is_part_of(command))
        .collect();
    let shared_rows = rows(taken.iter().flat_map(|one| &one.flags));
    own.retain(|row| !shared_rows.contains(row));

    let name = command.get_name();
    let about = command.get_about().unwrap_or_default();
    let mut text = format!("## flyball {name}\n\n{about}\n\n");

    if !own.is_empty() {
        writeln!(text, "{}", table(HEAD, own.into_iter())).unwrap();
    }
    if !taken.is_empty() {
        let links: Vec<_> = taken.iter().map(|one| link(one)).collect();
        writeln!(text, "More flags: {}.\n", links.join(", ")).unwrap();
    }
    text
}

fn rows<'a>(flags: impl IntoIterator<Item = &'a Arg>) -> Vec<Row> {
    flags
        .into_iter()
        .filter(|flag| flag.get_id() != "help" && !flag.is_hide_set())
        .map(|flag| [spelled(flag), default(flag), described(flag)])
        .collect()
}

fn spelled(flag: &Arg) -> String {
    let short = flag.get_short().map(|short| format!("-{short}, "));
    format!("`{}{flag}`", short.unwrap_or_default())
}

/// The help of a flag, with the values that it allows.
fn described(flag: &Arg) -> String {
    let help = flag.get_help().map_or_default(ToString::to_string);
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

/// `--help` leaves out most flags, so a user must find them here.
#[test]
fn each_flag_is_in_the_reference_the_manual_pages_and_the_completion() {
    let reference = text();
    let shared = &reference[reference.find("\n## Flags for").unwrap()..];
    let mut completion = Vec::new();
    clap_complete::generate(
        clap_complete::Shell::Fish,
        &mut Cli::command(),
        "flyball",
        &mut completion,
    );
    let completion = String::from_utf8(completion).unwrap();

    for command in Cli::command()
        .get_subcommands()
        .filter(|it| !it.is_hide_set())
    {
        let name = command.get_name();
        let (_, section) = reference
            .split_once(&format!("## flyball {name}\n"))
            .unwrap();
        let (section, _) = section.split_once("\n## ").unwrap();

        let mut page = Vec::new();
        clap_mangen::Man::new(command.clone())
            .render(&mut page)
            .unwrap();
        let page = String::from_utf8(page).unwrap().replace("\\-", "-");

        for flag in command.get_arguments().filter(|it| !it.is_hide_set()) {
            let Some(long) = flag.get_long() else {
                continue;
            };
            let spelled = format!("--{long}");
            assert!(
                section.contains(&spelled) || shared.contains(&spelled),
                "{name} {spelled}"
            );

            let (_, entry) = page.rsplit_once(&format!("\\fB{spelled}\\fR")).unwrap();
            let description = entry.lines().nth(1).unwrap_or_default();
            assert!(description.contains(' '), "{name} {spelled}: {entry}");

            let of_command = format!("using_subcommand {name}\"");
            let mut lines = completion.lines().filter(|line| line.contains(&of_command));
            assert!(
                lines.any(|line| line.contains(&format!(" -l {long} "))),
                "{name} {spelled}"
            );
        }
    }
}
