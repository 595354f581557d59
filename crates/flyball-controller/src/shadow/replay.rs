//! Makes a decision of the other controller again: with the metric values and the replicas from its
//! status, and the pods that the shadow saw shortly before or after.

use std::sync::Arc;

use flyball_core::conclude::conclude;
use flyball_core::condition::{Condition, ConditionKind, ConditionState, Phrase};
use flyball_core::decide::decide;
use flyball_core::groups::{Class, GroupRule, Groups, Member, Tally};
use flyball_core::history::History;
use flyball_core::message::{Message, Reason};
use flyball_core::metric::Metric;
use flyball_core::outcome::{Slot, WriteResult};
use flyball_core::policy::Policy;
use flyball_core::snapshot::{Previous, Reading, ScaleView, Snapshot};
use flyball_core::time::{Instant, Span};
use flyball_hpa::reading::Gathered;
use flyball_hpa::rescale::Rescale;

use crate::metrics::totals;
use crate::shadow::pods;
use crate::shadow::published::{Influence, Published};
use crate::sync::gather::TimedReading;

/// **Bound:** the number of samples without a pod that are added.
const STRAYS_MAX: i64 = 100;

/// What one sync of the shadow saw.
#[derive(Clone, Debug)]
pub(crate) struct Sight {
    /// The target's replicas.
    pub scale: ScaleView,
    /// One reading for each metric; empty if no metric was needed.
    pub readings: Arc<Vec<TimedReading>>,
    /// The value of each metric as the shadow would write it into the status.
    pub values: Vec<Slot>,
}

/// A decision of the other controller, with everything that it depends on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Question<'a> {
    /// The HPA with the settings to try.
    pub policy: &'a Policy,
    /// The decision.
    pub published: &'a Published,
    /// `desiredReplicas` before the decision.
    pub desired_before: i32,
    /// What the other controller did before it.
    pub history: &'a History,
    /// When the decision became visible.
    pub at: Instant,
    /// How exact the times in the history are: the sync period.
    pub slack: Span,
}

/// The shadow's decision with the same values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Answer {
    /// Replicas.
    pub desired: i32,
    /// The recommendation before windows, policies and bounds; `None` if no metric was read or none worked.
    pub recommended: Option<i32>,
    /// Whether a stabilization window replaced the recommendation.
    pub stabilized: bool,
}

/// How many pods count, instead of those that the shadow saw.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PodsBetween {
    /// Pods whose sample is part of the average.
    pub counted: i64,
    /// Pods that are not ready yet.
    pub unready: i64,
}

impl Question<'_> {
    /// Decides with one sight after the other until replicas and reason are the published ones. If
    /// none fits, returns the first answer with the published replicas, or else the first answer.
    pub(crate) fn answer(&self, sights: &[&Sight]) -> Option<Answer> {
        let mut best: Option<Answer> = None;
        for answer in self.answers(sights) {
            if self.is_published(answer) {
                return Some(answer);
            }
            let to = self.published.to;
            if best.is_none_or(|best| best.desired != to && answer.desired == to) {
                best = Some(answer);
            }
        }
        best
    }

    /// Whether one of the sights leads to the published replicas for the published reason.
    pub(crate) fn explains(&self, sights: &[&Sight]) -> bool {
        self.answers(sights).any(|answer| self.is_published(answer))
    }

    /// Whether replicas and reason are the published ones. The status does not show the reason of a
    /// decision that scaled.
    fn is_published(&self, answer: Answer) -> bool {
        let Published { from, to, past, .. } = *self.published;
        let same_reason = from != to || answer.stabilized == (past == Influence::Window);
        answer.desired == to && same_reason
    }

    /// One answer for each combination of sight, scale and time that the other controller may have
    /// used.
    fn answers(&self, sights: &[&Sight]) -> impl Iterator<Item = Answer> {
        // A window of whole periods ends right at a sync. Half a period moves only that one recommendation in or out of it.
        let instants =
            [0, 1, -1, 2, -2].map(|halves| self.at.plus(Span(self.slack.0 / 2 * halves)));
        let sights = sights.iter().flat_map(|sight| self.as_decided(sight));

        sights.flat_map(move |sight| {
            self.scales(&sight)
                .flat_map(move |scale| instants.map(|now| (scale, now)))
                .map(move |(scale, now)| self.decide(&sight, scale, now, None))
        })
    }

    /// The pods of a sight as the decision may have seen them: it can't have seen its own result.
    fn as_decided(&self, sight: &Sight) -> Vec<Sight> {
        let Published { from, to, .. } = *self.published;
        if from == to {
            return vec![sight.clone()];
        }

        let mut earlier = sight.clone();
        for timed in Arc::make_mut(&mut earlier.readings) {
            if let Gathered::PerPod(groups)
            | Gathered::Object(_, groups)
            | Gathered::External(_, groups) = &mut timed.gathered
            {
                *groups = pods::before(Rescale { from, to }, groups);
            }
        }

        // A sync reads the pods after the scale, so they can be newer than an unchanged scale.
        if sight.scale.spec == from {
            vec![sight.clone(), earlier]
        } else {
            vec![earlier]
        }
    }

    /// Whether the shadow would decide the same with these pods.
    pub(crate) fn fits_with(&self, sight: &Sight, pods: PodsBetween) -> bool {
        let scale = ScaleView {
            spec: self.published.from,
            status: i32::try_from(pods.counted + pods.unready).unwrap_or(i32::MAX),
        };
        self.decide(sight, scale, self.at, Some(pods)).desired == self.published.to
    }

    /// The scales that the other controller may have read; their `status.replicas` is not
    /// published.
    fn scales(&self, sight: &Sight) -> impl Iterator<Item = ScaleView> + use<> {
        let spec = self.published.from;
        let seen = ScaleView {
            spec,
            status: sight.scale.status,
        };
        let settled = ScaleView { spec, status: spec };
        std::iter::once(seen).chain((seen != settled).then_some(settled))
    }

    fn decide(
        &self,
        sight: &Sight,
        scale: ScaleView,
        now: Instant,
        pods: Option<PodsBetween>,
    ) -> Answer {
        let policy = self.policy;
        let readings: Vec<Gathered> = policy
            .metrics
            .iter()
            .enumerate()
            .map(|(index, metric)| {
                let own = sight.readings.get(index).map(|timed| &timed.gathered);
                let value = self.published.values.get(index).copied();
                let of = Rebuild {
                    policy,
                    metric,
                    own,
                    scale,
                    to: self.published.to,
                    pods,
                };
                of.reading(value.unwrap_or(Slot::Empty))
            })
            .collect();
        let readings: Vec<Reading<'_>> = readings.iter().map(Gathered::as_reading).collect();

        let previous = self.previous();
        let snapshot = Snapshot {
            now,
            scale: Ok(scale),
            previous: &previous,
            generation: 0,
            selection: Ok(()),
            readings: &readings,
        };

        let decision = decide(policy, &snapshot, self.history);
        let recommended = decision.recommendation.as_ref().map(|one| one.replicas);
        let outcome = conclude(decision, &WriteResult::Written, now);

        let window = [Reason::ScaleUpStabilized, Reason::ScaleDownStabilized].map(Phrase::New);
        let mut conditions = outcome.status.conditions.iter();
        Answer {
            desired: outcome.status.desired,
            recommended,
            stabilized: conditions.any(|condition| window.contains(&condition.reason)),
        }
    }

    /// The fields of the previous status that a decision reads.
    fn previous(&self) -> Previous {
        let asleep = Condition {
            kind: ConditionKind::ScaledToZero,
            state: ConditionState::True,
            reason: Phrase::New(Reason::ScaledToZero),
            message: Phrase::New(Message::ScaledToZero),
            since: None,
        };
        let slept = self.published.from == 0 && self.published.asleep;
        Previous {
            current: self.published.from,
            desired: self.desired_before,
            conditions: slept.then_some(asleep).into_iter().collect(),
            ..Previous::default()
        }
    }
}

/// Replaces the shadow's metric value by that of the other controller.
struct Rebuild<'a> {
    policy: &'a Policy,
    metric: &'a Metric,
    own: Option<&'a Gathered>,
    scale: ScaleView,
    /// The published replica count.
    to: i32,
    pods: Option<PodsBetween>,
}

impl Rebuild<'_> {
    fn reading(&self, value: Slot) -> Gathered {
        if value == Slot::Empty {
            return Gathered::Unavailable("the other controller had no value".into());
        }
        if !self.metric.is_object() && !self.metric.is_external() {
            return Gathered::PerPod(self.groups(value));
        }
        let total = match value {
            Slot::Value(total) => total,
            Slot::Average(average) => {
                totals::of_average(self.metric, average, self.scale.status, self.to)
            }
            Slot::Utilization { .. } | Slot::Empty => 0,
        };
        let groups = self.groups(Slot::Average(0));
        if self.metric.is_object() {
            Gathered::Object(total, groups)
        } else {
            Gathered::External(vec![total], groups)
        }
    }

    /// The pods that the shadow saw, with the published usage.
    fn groups(&self, value: Slot) -> Groups {
        let rule = GroupRule::new(self.metric, &self.policy.settings);
        let own = match self.own {
            Some(
                Gathered::PerPod(groups)
                | Gathered::Object(_, groups)
                | Gathered::External(_, groups),
            ) => Some(groups),
            _ => None,
        };
        let count_only = self.metric.is_object() || self.metric.is_external();
        if let (true, Some(groups), None) = (count_only, own, self.pods) {
            return groups.clone();
        }

        let none = Groups::new(rule.clone());
        let own = own.unwrap_or(&none);
        let request = request_of_a_pod(own, value);
        let mut counted = own.counted().count;
        let mut unready = own.unready().count;
        let mut missing = own.missing().count;
        if let Some(pods) = self.pods {
            counted = pods.counted;
            unready = pods.unready;
            missing = 0;
        }
        if counted == 0 {
            // The other controller had samples before the shadow had any.
            counted = i64::from(self.scale.spec.max(1));
            unready = 0;
            missing = 0;
        }

        let strays = own.stray().count.min(STRAYS_MAX);
        let mut groups = Groups::new(rule);
        let usage = usage(value, counted, request);
        put(&mut groups, Class::Counted, counted, usage, request);
        for (class, count, seen) in [
            (Class::Unready, unready, own.unready()),
            (Class::Missing, missing, own.missing()),
        ] {
            // Their requests can differ, and are 0 in some releases if they lack the container.
            let own_request = seen.request.checked_div(seen.count);
            put(&mut groups, class, count, 0, own_request.unwrap_or(request));
        }
        if let Slot::Average(average) = value {
            (0..strays).for_each(|_| groups.add_stray(average));
        }
        groups
    }
}

/// The request of one pod in thousandths: from the pods that the shadow saw, else from the
/// published values.
fn request_of_a_pod(own: &Groups, value: Slot) -> i64 {
    let seen = [own.counted(), own.unready(), own.missing()];
    let seen = seen.into_iter().find(|tally| tally.request > 0);
    match (seen, value) {
        (Some(Tally { count, request, .. }), _) => request / count.max(&1),
        (None, Slot::Utilization { percent, average }) if percent > 0 => {
            average.saturating_mul(100) / i64::from(percent)
        }
        _ => 1000,
    }
}

/// The total usage of `counted` pods that gives the published values, which are rounded down.
fn usage(value: Slot, counted: i64, request: i64) -> i64 {
    match value {
        Slot::Utilization { percent, average } => {
            let requests = request.saturating_mul(counted);
            let needed = i64::from(percent).saturating_mul(requests);
            let least = needed.saturating_add(99) / 100;
            least.max(average.saturating_mul(counted))
        }
        Slot::Average(average) => average.saturating_mul(counted),
        Slot::Value(_) | Slot::Empty => 0,
    }
}

/// Adds `count` pods of a class that use `usage` together.
fn put(groups: &mut Groups, class: Class, count: i64, usage: i64, request: i64) {
    if count <= 0 {
        return;
    }
    let member = |usage: i64| Member {
        name: "".into(),
        class,
        usage: Some(usage),
        request: Ok(request),
        running_and_ready: class != Class::Unready,
    };
    let each = usage / count;
    groups.add_alike(&member(each), count - 1);
    groups.add(&member(usage - each * (count - 1)));
}
