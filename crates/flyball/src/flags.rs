//! The flags that commands share, spelled as in kubectl: files, names of objects, and the output format. Those of the cluster are in
//! [`crate::connection`], and those of recorded decisions in [`crate::journal`]. A command must not define these flags itself.

mod files;
mod format;
mod lookup;
pub(crate) mod names;
pub(crate) mod prometheus;

use std::ffi::OsString;

pub(crate) use files::{FileArgs, FilenameArgs};
pub(crate) use format::OutputArgs;
pub(crate) use lookup::{NotFound, is_in, key, metadata};
pub(crate) use names::{NameArgs, autoscaler_name};

/// The shared flags that have a value.
const WITH_VALUE: [&str; 10] = [
    "-n",
    "--namespace",
    "--kubeconfig",
    "--context",
    "--as",
    "--as-group",
    "-o",
    "--output",
    "-f",
    "--filename",
];
const SWITCHES: [&str; 2] = ["-A", "--all-namespaces"];

/// Moves the shared flags behind the subcommand, because kubectl also takes them before it. Global flags of clap would be accepted
/// and ignored by the commands that have no use for them.
pub(crate) fn with_command_first(mut words: Vec<OsString>) -> Vec<OsString> {
    let mut at = 1;
    while let Some(word) = words.get(at).and_then(|word| word.to_str()) {
        let includes_value = |flag: &&str| {
            let value = word.strip_prefix(flag);
            value.is_some_and(|value| value.starts_with('=') || !flag.starts_with("--"))
        };
        if WITH_VALUE.contains(&word) {
            at += 2;
        } else if SWITCHES.contains(&word) || WITH_VALUE.iter().any(includes_value) {
            at += 1;
        } else {
            words[1..=at].rotate_right(1);
            break;
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_flags_may_come_before_the_command() {
        for (typed, parsed) in [
            ("flyball -n shop explain web", "flyball explain -n shop web"),
            (
                "flyball --context=a -nshop --kubeconfig b doctor",
                "flyball doctor --context=a -nshop --kubeconfig b",
            ),
            ("flyball -A -oyaml lint", "flyball lint -A -oyaml"),
            ("flyball -f lint lint", "flyball lint -f lint"),
            ("flyball explain -n shop", "flyball explain -n shop"),
            ("flyball --help", "flyball --help"),
            ("flyball -n", "flyball -n"),
            ("flyball", "flyball"),
        ] {
            let words = |line: &str| line.split(' ').map(OsString::from).collect::<Vec<_>>();
            assert_eq!(with_command_first(words(typed)), words(parsed));
        }
    }
}
