//! The next step for a problem, with a command that works when it is pasted into a shell. It does not decide what to do.

use std::fmt::Write as _;

use flyball_text::command_line::CommandLine;
use flyball_text::screen::Screen;
use flyball_text::words::harmless;
use serde::Serialize;

use crate::statement::{Id, Statement};

/// What to do about one problem.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Next {
    /// The problem, by a name that doesn't change between releases.
    pub id: &'static str,
    /// What to do, in whole sentences.
    pub text: String,
    /// A line for a POSIX shell; on Windows, for PowerShell and cmd.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The object whose spec the command changes, such as `hpa/web`.
    #[serde(skip)]
    pub(crate) changed_object: Option<String>,
    /// The commands that `command` joins, if there are several.
    #[serde(skip)]
    pub(crate) joined: Vec<JoinedCommand>,
    /// Whether it has a command of kubectl that changes nothing.
    #[serde(skip)]
    pub(crate) only_reads: bool,
    #[serde(skip)]
    pub(crate) purpose: Purpose,
    /// The replica count that it leads to at the present load.
    #[serde(skip)]
    pub(crate) replicas: Option<i32>,
}

/// One of the commands of a step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct JoinedCommand {
    line: String,
    changed_object: Option<String>,
}

/// What a step is good for. Steps are printed in this order, but those that only read come before any change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Purpose {
    /// It shows whether more pods would help.
    Check,
    HigherMinimum,
    /// A higher minimum that needs a higher maximum.
    HigherBounds,
    HigherMaximum,
    /// It lets pods come that are wanted already.
    Unblock,
    /// It finds or removes the cause.
    Cause,
    /// It shows that fewer pods may be enough.
    UsualTarget,
}

impl Purpose {
    /// Whether such a step belongs to no single finding.
    pub(crate) const fn is_general(self) -> bool {
        matches!(
            self,
            Self::Check | Self::UsualTarget | Self::HigherMinimum | Self::HigherBounds
        )
    }
}

impl Next {
    pub(crate) fn new(id: Id, text: impl Into<String>) -> Self {
        Self {
            id: id.as_str(),
            text: text.into(),
            command: None,
            changed_object: None,
            joined: Vec::new(),
            only_reads: false,
            purpose: Purpose::Cause,
            replicas: None,
        }
    }

    /// Another step for the same problem, without a command.
    pub(crate) fn instead(&self, text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            command: None,
            changed_object: None,
            joined: Vec::new(),
            only_reads: false,
            ..*self
        }
    }

    pub(crate) fn for_purpose(self, purpose: Purpose) -> Self {
        Self { purpose, ..self }
    }

    pub(crate) fn leading_to(self, replicas: i32) -> Self {
        Self {
            replicas: Some(replicas),
            ..self
        }
    }

    /// With another sentence at the end of its text.
    pub(crate) fn and(mut self, sentence: &str) -> Self {
        self.text = format!("{}. {sentence}", self.text.trim_end_matches([':', '.']));
        self
    }

    /// With the command of `first` in front of its own, which then only runs if that one succeeds.
    pub(crate) fn after(mut self, first: &Self) -> Self {
        let commands = [first, &self].into_iter().flat_map(Self::commands);
        self.set_commands(commands.collect());
        self
    }

    /// The objects that its commands change.
    pub(crate) fn changed_objects(&self) -> impl Iterator<Item = String> + use<> {
        let commands = self.commands().into_iter();
        commands.filter_map(|one| one.changed_object)
    }

    /// Without the commands that change one of these objects.
    pub(crate) fn sparing(mut self, objects: &[String]) -> Self {
        let mut commands = self.commands();
        commands.retain(|one| {
            let object = one.changed_object.as_ref();
            object.is_none_or(|object| !objects.contains(object))
        });
        self.set_commands(commands);
        self
    }

    fn commands(&self) -> Vec<JoinedCommand> {
        if !self.joined.is_empty() {
            return self.joined.clone();
        }

        Vec::from_iter(self.command.clone().map(|line| JoinedCommand {
            line,
            changed_object: self.changed_object.clone(),
        }))
    }

    fn set_commands(&mut self, commands: Vec<JoinedCommand>) {
        let lines: Vec<_> = commands.iter().map(|one| one.line.as_str()).collect();
        self.command = (!lines.is_empty()).then(|| lines.join(" && "));
        self.changed_object = commands.last().and_then(|one| one.changed_object.clone());
        self.joined = if commands.len() > 1 {
            commands
        } else {
            Vec::new()
        };
    }

    /// A sentence about the same problem.
    pub(crate) fn statement(&self, text: String) -> Statement {
        Statement {
            ids: vec![self.id],
            text,
            ..Statement::default()
        }
    }

    pub(crate) fn is_for_any(&self, ids: &[Id]) -> bool {
        ids.iter().any(|id| self.id == *id)
    }

    /// With the command that has these words.
    pub(crate) fn run(self, words: &[&str]) -> Self {
        let only_reads = match words {
            ["kubectl", "-n", _, rest @ ..] | ["kubectl", rest @ ..] => matches!(
                rest,
                [
                    "get" | "describe" | "logs" | "top" | "auth" | "api-resources",
                    ..
                ] | ["rollout", "history", ..]
            ),
            _ => false,
        };
        Self {
            command: Some(line(words)),
            only_reads,
            joined: Vec::new(),
            ..self
        }
    }

    /// Gives the command flags such as `--context prod`, so that it goes to the cluster that was explained.
    pub fn add_flags(&mut self, flags: &[String]) {
        let mut commands = self.commands();
        for command in commands.iter_mut().filter(|_| !flags.is_empty()) {
            if let Some((program, rest)) = command.line.split_once(' ') {
                command.line = format!("{program} {} {rest}", line(flags));
            }
        }
        self.set_commands(commands);
    }

    /// The step for a terminal, ending with a newline. The command isn't wrapped, so that it can be pasted.
    pub(crate) fn print(&self, indent: &str, screen: Screen) -> String {
        let mut out = screen.paragraph(&format!("{indent}Next: "), &self.text);
        if let Some(command) = &self.command {
            let _ = writeln!(out, "{indent}      {}", harmless(command));
        }
        out
    }
}

fn line<T: AsRef<str>>(words: &[T]) -> String {
    CommandLine::default()
        .args(words.iter().map(AsRef::as_ref))
        .to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_of_two_commands_gets_the_flags() {
        let step = |verb| Next::new(Id::Quota, "").run(&["kubectl", verb]);
        let mut both = step("scale").after(&step("patch"));

        both.add_flags(&["--context=prod".to_owned()]);

        assert_eq!(
            both.command.unwrap(),
            "kubectl --context=prod patch && kubectl --context=prod scale"
        );
    }

    #[test]
    fn a_command_is_quoted_and_stays_on_one_line() {
        let long = "x".repeat(90);
        let mut next =
            Next::new(Id::SeeMore, "Look.").run(&["kubectl", "get", "it's $HOME", &long]);
        next.add_flags(&["--context".to_owned(), "my prod".to_owned()]);
        assert_eq!(
            next.print("  ", Screen::PIPE),
            format!(
                "  Next: Look.\n        kubectl --context 'my prod' get 'it'\\''s $HOME' {long}\n"
            )
        );
    }
}
