//! What was not checked, so that its absence is not taken for evidence: the marks in a bundle, and the line that each command prints.

use std::collections::BTreeSet;
use std::fmt;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::object;
use flyball_api::pod::availability::DISRUPTION_BUDGETS;
use serde_json::{Value, json};

use crate::input::bundle::Bundle;
use crate::words::count;

/// The kind of the object that stands for a resource which could not be read.
pub const KIND: &str = "UnreadResource";
/// The resources that have autoscalers, apart from the HPAs.
pub const OTHER_AUTOSCALERS: [&str; 2] = ["scaledobjects", "twins"];
/// What to do if a check lacks permissions.
pub const GET_PERMISSIONS: &str =
    "ask for the ClusterRole flyball-cli, which is in deploy/rbac/cli/role.yaml";
/// **Bound:** the workloads that a sentence names.
const WORKLOADS_MAX: usize = 3;
/// The kind of KEDA's objects that start Jobs.
pub const SCALED_JOB: &str = "ScaledJob";

/// The object that stands in a bundle for a resource such as `pods`.
pub fn unread_resource(resource: &str) -> Value {
    json!({"apiVersion": "flyball.dev/v1", "kind": KIND, "metadata": {"name": resource}})
}

pub(crate) fn resources(bundle: &Bundle) -> impl Iterator<Item = &str> {
    bundle.of(KIND).iter().map(object::name)
}

/// The `Status` of the failed request for an autoscaler's target, unless the controller's own request has failed, too. Its error says more.
pub(crate) fn failed_target<'a>(
    bundle: &'a Bundle,
    hpa: &HorizontalPodAutoscaler,
) -> Option<&'a Value> {
    let mut conditions = hpa.status.conditions.iter();
    let fails_for_controller = conditions.any(|one| one.reason == "FailedGetScale");

    request_for_target(bundle, hpa).filter(|_| !fails_for_controller)
}

/// The `Status` of the request for an autoscaler's target, if it has failed.
pub(crate) fn request_for_target<'a>(
    bundle: &'a Bundle,
    hpa: &HorizontalPodAutoscaler,
) -> Option<&'a Value> {
    let target = &hpa.spec.scale_target_ref;

    bundle.of("Status").iter().find(|status| {
        status["details"]["kind"] == *target.kind && status["details"]["name"] == *target.name
    })
}

/// Something that was not checked.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct NotRead {
    /// The reason.
    pub why: WhyNotRead,
    /// A resource such as `pods`, the group of a metrics API, a workload, or the subject of a query.
    pub name: String,
}

/// Why something was not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WhyNotRead {
    /// The request has failed. An older bundle has no other reason.
    Failed,
    /// The user lacks the permission.
    Forbidden,
    /// A metrics API did not respond within `--request-timeout`.
    TimedOut,
    /// A metrics API was not asked, because other requests to it took too long.
    Skipped,
    /// Prometheus has refused the query.
    Refused,
    /// The files don't have it.
    NotInFiles,
    /// The lists of the cluster's usual workloads don't have it.
    NotListed,
    /// The command doesn't read its kind.
    Unsupported,
}

impl WhyNotRead {
    /// The clause after one or more names.
    const fn clause(self) -> &'static str {
        match self {
            Self::Failed => "which could not be read",
            Self::Forbidden => "which you may not read",
            Self::TimedOut => "which did not respond within --request-timeout",
            Self::Skipped => "of which some metrics were not read within --request-timeout",
            Self::Refused => "whose queries Prometheus refuses",
            Self::NotInFiles => "which the files don't have",
            Self::NotListed => "which Flyball did not find among the workloads that it lists",
            Self::Unsupported => "which Flyball doesn't support",
        }
    }
}

/// The one sentence that lists what was not checked; `None` if that is nothing.
pub fn not_checked<'a>(all: impl IntoIterator<Item = &'a NotRead>) -> Option<String> {
    let all = Vec::from_iter(BTreeSet::from_iter(all));

    let parts = all.chunk_by(|one, next| one.why == next.why).map(|alike| {
        let why = alike[0].why;
        let names: Vec<_> = alike.iter().map(|one| one.name.as_str()).collect();

        format!("{}, {}", listed(&names), why.clause())
    });

    let parts: Vec<_> = parts.collect();
    (!parts.is_empty()).then(|| format!("Not checked: {}.", parts.join("; ")))
}

/// Each kind and each API is named, because it may need a permission. Of workloads, such as `Deployment/web`, there can be thousands.
fn listed(names: &[&str]) -> String {
    let is_workload = |name: &&str| name.starts_with(char::is_uppercase) && name.contains('/');
    let (workloads, mut all): (Vec<_>, Vec<_>) = names.iter().copied().partition(is_workload);

    let more = workloads.len().saturating_sub(WORKLOADS_MAX);
    all.extend(workloads.iter().take(WORKLOADS_MAX));

    match &all[..] {
        _ if more > 0 => format!("{} and {more} more", all.join(", ")),
        [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        _ => all.concat(),
    }
}

impl NotRead {
    /// Something that was not read for this reason.
    pub fn new(why: WhyNotRead, name: impl Into<String>) -> Self {
        Self {
            why,
            name: name.into(),
        }
    }

    /// What the user may not read.
    pub fn forbidden(name: impl Into<String>) -> Self {
        Self::new(WhyNotRead::Forbidden, name)
    }

    /// What a request has failed for.
    pub fn failed(name: impl Into<String>) -> Self {
        Self::new(WhyNotRead::Failed, name)
    }

    /// So many of KEDA's ScaledJobs, which scale without an HPA; `None` for zero.
    pub fn scaled_jobs(number: usize) -> Option<Self> {
        (number > 0).then(|| Self::new(WhyNotRead::Unsupported, count(number as i64, SCALED_JOB)))
    }

    /// Whether Flyball can't check it, although it may be read.
    pub fn is_unsupported(&self) -> bool {
        self.why == WhyNotRead::Unsupported
    }

    /// The resources that a bundle marks as unread, apart from those that only a simulation needs.
    pub fn in_bundle(bundle: &Bundle) -> impl Iterator<Item = Self> {
        let marks = bundle.of(KIND).iter();
        let marks = marks.filter(|mark| object::name(mark) != DISRUPTION_BUDGETS);

        marks.map(|mark| Self {
            why: if mark["code"] == 403 {
                WhyNotRead::Forbidden
            } else {
                WhyNotRead::Failed
            },
            name: object::name(mark).to_owned(),
        })
    }
}

impl fmt::Display for NotRead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let advice = match self.why {
            WhyNotRead::TimedOut => {
                "which did not respond in time; raise --request-timeout to wait longer"
            }
            WhyNotRead::Skipped => {
                "which was not read; try this autoscaler alone, or raise --request-timeout"
            }
            other => other.clause(),
        };
        write!(f, "{}, {advice}", self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_sentence_has_each_name_and_each_reason_once() {
        let forbidden =
            ["rollouts", "events", "pods", "events", "limitranges"].map(NotRead::forbidden);
        let absent = (1..=5)
            .map(|number| NotRead::new(WhyNotRead::NotInFiles, format!("Deployment/w{number}")));
        let all: Vec<_> = absent
            .chain(NotRead::scaled_jobs(2))
            .chain(forbidden)
            .collect();

        assert_eq!(
            not_checked(&all).unwrap(),
            "Not checked: events, limitranges, pods and rollouts, which you may not read; \
             Deployment/w1, Deployment/w2, Deployment/w3 and 2 more, which the files don't have; \
             2 ScaledJobs, which Flyball doesn't support."
        );
        assert_eq!(not_checked(&NotRead::scaled_jobs(0)), None);
    }
}
