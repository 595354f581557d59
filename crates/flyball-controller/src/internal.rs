//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

pub use crate::assist::ASSIST_WORKERS;
pub use crate::cache::pod_watch::WatchedPods;
pub use crate::leader::lifecycle::run_replica;
pub use crate::metrics::rules::check::{RuleCheck, TargetPods, Verdict};
pub use crate::metrics::rules::kinds::read_kinds;
pub use crate::metrics::rules::problems::{ProblemCause, RuleProblem};
pub use crate::metrics::rules::values::{RuleValue, RuleValues};
pub use crate::metrics::rules::{RuleError, RuleSettings, Rules};
pub use crate::metrics::sources::extension::{SourcesExt, not_ready_gauge};
pub use crate::run::setup::Setup;
pub use crate::shadow::report::ShadowReport;
pub use crate::sync::reconcile::Reconciler;
pub use crate::sync::twin_conflict::outdated::is_outdated;
