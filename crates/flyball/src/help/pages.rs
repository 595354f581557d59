//! Prints the help of a command or a topic. It hides flags in a copy of the command, so that the reference, the manual pages and
//! the completion keep all of them.

use std::ffi::OsString;

use clap::{Arg, Command, CommandFactory as _};

use super::groups::Group;
use super::shown_flags::{Length, Shown};
use crate::Cli;

/// The page for a command line that asks for the help of a command. `None` if clap's own page is right.
pub(crate) fn of_command(words: &[OsString]) -> Option<Command> {
    let length = if words.iter().any(|word| word == "--help") {
        Length::Long
    } else {
        Length::Short
    };
    command_page(words.get(1)?.to_str()?, length)
}

/// The page for `flyball help TOPIC`.
pub(crate) fn of_topic(words: &[OsString]) -> Option<Command> {
    match words {
        [_, help, topic] if help == "help" => topic_page(topic.to_str()?),
        _ => None,
    }
}

fn built_program() -> Command {
    let mut program = Cli::command();
    program.build();
    program
}

fn command_page(name: &str, length: Length) -> Option<Command> {
    let shown = Shown::of(name)?;
    let command = built_program().find_subcommand(name)?.clone();

    let is_left_out = |flag: &Arg| {
        let long = flag.get_long();
        !flag.is_hide_set() && long.is_some_and(|long| !shown.has(long, length))
    };
    let has_more = command
        .get_arguments()
        .any(|flag| is_left_out(flag) && flag.get_id() != "help");

    let end = match length {
        Length::Short => command.get_after_help()?.to_string(),
        Length::Long if has_more => {
            let end = command.get_after_long_help()?;
            format!("{}\n{end}", more_flags(&command))
        }
        Length::Long => command.get_after_long_help()?.to_string(),
    };

    let page = command.mut_args(|flag| match length {
        _ if is_left_out(&flag) => flag.hide(true),
        Length::Short => flag,
        Length::Long => with_first_sentence(flag)
            .help_heading(None)
            .visible_alias(None),
    });
    Some(page.after_help(end))
}

/// Where the flags are that `--help` leaves out.
fn more_flags(command: &Command) -> String {
    let mut groups = Group::all();
    groups.retain(|group| group.is_part_of(command));

    let mut topics: Vec<_> = groups.iter().map(|group| group.topic).collect();
    topics.dedup();
    topics.push((command.get_name(), "all flags, with their whole text"));

    let line = |(word, what): &(&str, &str)| format!("  flyball help {word:18}{what}\n");
    let lines: String = topics.iter().map(line).collect();
    format!("More flags:\n{lines}")
}

fn with_first_sentence(flag: Arg) -> Arg {
    let help = flag.get_help().map_or_default(ToString::to_string);

    match help.split_once(". ") {
        Some((first, _)) if !flag.is_positional() => flag.help(first.to_owned()),
        _ => flag,
    }
}

fn topic_page(topic: &str) -> Option<Command> {
    let mut groups = Group::all();
    groups.retain(|group| group.topic.0 == topic);
    if groups.is_empty() {
        return None;
    }

    let program = built_program();
    let mut page = Command::new("flyball")
        .disable_help_flag(true)
        .max_term_width(super::COLUMNS_MAX)
        .help_template("{all-args}{after-help}");
    let mut users = Vec::new();

    for group in groups {
        let commands = program.get_subcommands();
        let commands = commands.filter(|it| group.is_part_of(it) && !it.is_hide_set());
        let names: Vec<_> = commands.map(Command::get_name).collect();
        users.push(format!(
            "{} work with: {}.",
            group.heading,
            names.join(", ")
        ));

        let flags = group.flags.into_iter();
        page = page.args(flags.map(|flag| flag.help_heading(group.heading)));
    }
    Some(page.after_help(users.join("\n")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn commands() -> Vec<Command> {
        let program = built_program();
        let commands = program.get_subcommands().cloned();
        commands.filter(|it| it.get_name() != "help").collect()
    }

    fn printed(page: Command, columns: usize) -> String {
        page.term_width(columns).render_help().to_string()
    }

    #[test]
    fn each_long_help_has_at_most_sixty_lines_and_fifteen_flags() {
        for command in commands() {
            let page = command_page(command.get_name(), Length::Long).unwrap();
            let flags = page.get_arguments().filter(|it| !it.is_positional());
            let flags = flags.filter(|it| !it.is_hide_set()).count();
            let help = printed(page, 80);

            assert!(flags <= 15 && help.lines().count() <= 60, "{help}");
            assert!(help.lines().all(|line| line.len() <= 80), "{help}");
            assert_eq!(help.matches("Exit codes:").count(), 1, "{help}");
        }
    }

    #[test]
    fn each_short_help_fits_on_a_screen_and_has_examples_that_can_be_typed() {
        let page = |command: &Command| command_page(command.get_name(), Length::Short).unwrap();

        for page in commands().iter().map(page).chain([built_program()]) {
            let help = printed(page, 100);
            assert!(help.lines().count() <= 32, "{help}");

            let (_, examples) = help.split_once("Examples:\n").expect(&help);
            for example in examples.lines() {
                let words = example.split_whitespace();
                let words = words.take_while(|word| !["#", ">"].contains(word));
                let parsed = Cli::command().try_get_matches_from(words);
                assert!(parsed.is_ok(), "{example}: {}", parsed.unwrap_err());
            }
        }
    }

    #[test]
    fn a_topic_lists_each_of_its_flags_and_hides_no_command() {
        for group in Group::all() {
            let help = printed(topic_page(group.topic.0).unwrap(), 80);

            for flag in &group.flags {
                assert!(help.contains(&flag.to_string()), "{flag}: {help}");
            }
            assert!(Cli::command().find_subcommand(group.topic.0).is_none());
        }
    }
}
