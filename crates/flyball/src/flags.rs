//! The flags that commands share, spelled as in kubectl: files, names of objects, and the output format. Those of the cluster are in
//! [`crate::connection`], and those of recorded decisions in [`crate::journal`]. A command must not define these flags itself.
//!
//! A word becomes an autoscaler in three steps: `arguments.rs` tells names from paths, `names.rs` says what a name can mean, and
//! `lookup.rs` finds it.

mod arguments;
mod files;
mod format;
pub(crate) mod hook_job;
mod lookup;
pub(crate) mod names;
pub(crate) mod prometheus;
mod timeout;

use std::ffi::OsString;

pub(crate) use arguments::{Arguments, TwoReadings};
pub(crate) use files::{FileArgs, FilenameArgs};
pub(crate) use format::OutputArgs;
pub(crate) use lookup::{Lookup, NotFound, is_in, key, metadata, not_one};
pub(crate) use names::{NameArgs, as_hpa, autoscaler_name, is_scaled_object};
pub(crate) use timeout::TimeoutArgs;

/// The help for the arguments of a command that takes names and also files.
pub(crate) const NAME_OR_FILE: &str = "Which autoscaler: web, shop/web with its namespace, hpa/web, fhpa/web for a twin, or its target, \
    such as deploy/web. A path such as web.yaml or ./k8s is read as with -f";

/// The shared flags that have a value.
const WITH_VALUE: [&str; 17] = [
    "-n",
    "--namespace",
    "--kubeconfig",
    "--context",
    "--cluster",
    "--user",
    "-s",
    "--server",
    "--token",
    "--certificate-authority",
    "--as",
    "--as-group",
    "--request-timeout",
    "-o",
    "--output",
    "-f",
    "--filename",
];
const SWITCHES: [&str; 5] = [
    "-A",
    "--all-namespaces",
    "--insecure-skip-tls-verify",
    "--insecure-skip-tls-verify=true",
    "--insecure-skip-tls-verify=false",
];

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
            (
                "flyball --token lint --insecure-skip-tls-verify --server=a doctor",
                "flyball doctor --token lint --insecure-skip-tls-verify --server=a",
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
