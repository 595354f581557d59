//! Flags that kube-controller-manager has and this program does not. For each of them, the error
//! says what to do when its command line is copied.
//!
//! Source: cmd/kube-controller-manager/app/options, v1.37.2.

use clap::builder::UnknownArgumentValueParser;
use clap::{Arg, ArgMatches, Command, Error, FromArgMatches};

/// Flags of other controllers, and of settings that are fixed here, one on each line.
const NEEDLESS: &str = include_str!("elsewhere.txt");

/// Flags that need another setting instead.
const INSTEAD: [(&str, &str); 7] = [
    ("bind-address", "write --admin-address=ADDR:PORT"),
    (
        "controllers",
        "leave it out: Flyball has only the autoscaler",
    ),
    ("logging-format", "leave it out: the log is text"),
    (
        "master",
        "write the address into a kubeconfig, and name that with --kubeconfig",
    ),
    ("secure-port", "write --admin-address=ADDR:PORT"),
    (
        "use-service-account-credentials",
        "leave it out: all requests use the identity of the kubeconfig or the pod",
    ),
    ("vmodule", "write -v=N"),
];

/// Adds these flags to a command, each refused with its advice. Flags that the command has itself are not changed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Elsewhere;

impl clap::Args for Elsewhere {
    fn augment_args(command: Command) -> Command {
        let needless = NEEDLESS.lines().map(|name| {
            let advice = "leave it out: it is a flag of kube-controller-manager that has no \
                effect on the autoscaler";
            (name, advice)
        });
        needless
            .chain(INSTEAD)
            .fold(command, |command, (name, advice)| {
                if command
                    .get_arguments()
                    .any(|flag| flag.get_long() == Some(name))
                {
                    return command;
                }
                let refusal = UnknownArgumentValueParser::suggest(advice);
                let flag = Arg::new(name)
                    .long(name)
                    .num_args(0..=1)
                    .default_missing_value("true");
                command.arg(flag.hide(true).value_parser(refusal))
            })
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for Elsewhere {
    fn from_arg_matches(_: &ArgMatches) -> Result<Self, Error> {
        Ok(Self)
    }

    fn update_from_arg_matches(&mut self, _: &ArgMatches) -> Result<(), Error> {
        Ok(())
    }
}
