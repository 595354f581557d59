//! Makes scenarios of the arguments of `simulate`, `tune`, `panel` and `up`: scenario files, names of built-in scenarios, or manifests
//! or objects of a cluster with a load. Start reading at `args.rs`.

mod annotations;
mod args;
mod built_in;
mod changes;
mod check;
mod cluster;
mod fields;
mod files;
mod load;
mod manifests;
mod measure;
mod names;
mod notes;
mod period;
mod queue;
mod source;
mod units;

pub(crate) use self::args::ScenarioArgs;
pub(crate) use self::built_in::{help_for_missing, is_built_in, list_of_built_in};
pub(crate) use self::changes::refuse_flag;
pub(crate) use self::check::check;
pub(crate) use self::cluster::{of_cluster, read_for_simulation};
pub(crate) use self::files::{scenario, watched};
pub(crate) use self::load::{LoadArgs, ResolutionArgs};
pub(crate) use self::measure::{MeasureArgs, WeightArgs};
pub(crate) use self::names::{manifest_of_workload, template_of_workload};
pub(crate) use self::notes::{print_problems, with_assumptions};
pub(crate) use self::queue::JobArgs;
pub(crate) use self::source::{Origin, Source};
