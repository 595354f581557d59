//! Builds the commands that messages suggest, so that they can be pasted into the user's shell.

mod windows;

use std::fmt;

use serde_json::Value;

use crate::words::{for_shell, harmless};

/// A command, or some of its flags, for a user to paste. It prints as one line.
///
/// Names come from files and clusters, so each becomes one quoted word without control characters. Only text from our own source
/// code is printed as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[must_use]
pub struct CommandLine {
    words: Vec<String>,
}

impl CommandLine {
    /// Begins with fixed words, such as `kubectl get`.
    pub fn new(words: &'static str) -> Self {
        Self::default().fixed(words)
    }

    /// Adds fixed words, such as `-o yaml`.
    pub fn fixed(mut self, words: &'static str) -> Self {
        self.words.push(words.to_owned());
        self
    }

    /// Adds one argument, in quotes if it needs them.
    pub fn arg(mut self, argument: impl fmt::Display) -> Self {
        let quoted = if cfg!(windows) {
            windows::quoted
        } else {
            for_shell
        };
        self.words.push(quoted(&harmless(&argument.to_string())));
        self
    }

    /// Adds each of these as one argument.
    pub fn args(self, arguments: impl IntoIterator<Item = impl fmt::Display>) -> Self {
        arguments.into_iter().fold(self, Self::arg)
    }
}

impl fmt::Display for CommandLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words.join(" "))
    }
}

/// A patch as the value of `kubectl patch -p`, in a form that the user's shell can pass on.
pub fn patch_argument(patch: &Value) -> String {
    if cfg!(windows) {
        windows::patch(patch)
    } else {
        patch.to_string()
    }
}

/// The command that sets an environment variable. On Windows, each shell has its own, which follows the shell's name.
pub fn export_commands(name: &'static str, value: impl fmt::Display) -> Vec<String> {
    if cfg!(windows) {
        return windows::exports(name, &harmless(&value.to_string())).into();
    }

    vec![format!(
        "export {name}={}",
        CommandLine::default().arg(value)
    )]
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    #[test]
    fn only_arguments_that_need_quotes_get_them() {
        let command = CommandLine::new("kubectl get").args(["hpa/web", "a\nb"]);
        assert_eq!(
            command.fixed("-o yaml").to_string(),
            "kubectl get hpa/web 'a\u{fffd}b' -o yaml"
        );
    }

    #[test]
    fn a_shell_reads_each_argument_as_it_was_given() {
        let names = [
            "today's load",
            "a; echo b",
            "$HOME",
            "`echo`",
            "*",
            "~",
            "",
            "a\\",
        ];
        let command = CommandLine::new(r"printf '%s\n'").args(names).to_string();

        let mut shell = std::process::Command::new("sh");
        let printed = shell.args(["-c", &command]).output().unwrap().stdout;

        assert_eq!(String::from_utf8(printed).unwrap(), names.join("\n") + "\n");
    }
}
