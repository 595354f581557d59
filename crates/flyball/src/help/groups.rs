//! The flags that several commands share. `--help` gives each topic one line, and `flyball help TOPIC` lists its flags.

use clap::{Arg, Args, Command};

use crate::cmd::controller::flags::{AutoscalerArgs, DecisionArgs};
use crate::connection::KubeconfigArgs;
use crate::flags::prometheus::{PrometheusAccess, PrometheusArgs};
use crate::manifest_files::RenderArgs;
use crate::scenario_file::{LoadArgs, MeasureArgs};

/// The word after `flyball help`, and what its flags are about.
type Topic = (&'static str, &'static str);

const CLUSTER: Topic = ("cluster", "connecting to a cluster, as in kubectl");
const CHARTS: Topic = ("charts", "rendering charts and kustomizations");
const LOADS: Topic = ("loads", "loads, queues, overload and cost");
const PROMETHEUS: Topic = ("prometheus", "connecting to Prometheus");
const CONTROLLER: Topic = ("controller-flags", "how the HPA controller decides");

/// Flags that a command has together or not at all.
pub(crate) struct Group {
    /// Related groups have the same one.
    pub(super) topic: Topic,
    pub(crate) heading: &'static str,
    pub(crate) flags: Vec<Arg>,
}

impl Group {
    /// A struct of flags can include another one. A flag then belongs to the first group that has it.
    pub(crate) fn all() -> Vec<Self> {
        let all = [
            Self::of::<KubeconfigArgs>(CLUSTER, "Flags for the cluster"),
            Self::of::<RenderArgs>(CHARTS, "Flags for charts and kustomizations"),
            Self::of::<LoadArgs>(LOADS, "Flags for loads"),
            Self::of::<MeasureArgs>(LOADS, "Flags for overload and cost"),
            Self::of::<PrometheusAccess>(PROMETHEUS, "Flags for access to Prometheus"),
            Self::of::<PrometheusArgs>(PROMETHEUS, "Flags for choosing a Prometheus"),
            Self::of::<DecisionArgs>(CONTROLLER, "Flags for decisions"),
            Self::of::<AutoscalerArgs>(CONTROLLER, "Flags for syncs"),
        ];

        let mut groups: Vec<Self> = Vec::new();
        for mut group in all {
            let is_taken = |flag: &Arg| groups.iter().any(|earlier| has(&earlier.flags, flag));
            group.flags.retain(|flag| !is_taken(flag));
            groups.push(group);
        }
        groups
    }

    fn of<Flags: Args>(topic: Topic, heading: &'static str) -> Self {
        let mut command = Flags::augment_args(Command::new("shared")).disable_help_flag(true);
        command.build();

        let flags = command.get_arguments().filter(|flag| !flag.is_hide_set());
        Self {
            topic,
            heading,
            flags: flags.cloned().collect(),
        }
    }

    /// Whether the command has all of these flags. It may have another help for some.
    pub(crate) fn is_part_of(&self, command: &Command) -> bool {
        let shown = || command.get_arguments().filter(|flag| !flag.is_hide_set());
        self.flags.iter().all(|flag| has(shown(), flag))
    }
}

fn has<'a>(flags: impl IntoIterator<Item = &'a Arg>, wanted: &Arg) -> bool {
    let mut flags = flags.into_iter();
    flags.any(|flag| flag.get_long() == wanted.get_long())
}
