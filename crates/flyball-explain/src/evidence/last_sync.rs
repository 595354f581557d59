//! What the last sync did, and why. The sizes and conditions say what happened. The decision says why: every recommendation and
//! history that gives exactly this result is a possible world, and a cause is certain only if all of them have it.

use std::collections::BTreeSet;

use flyball_core::behavior::bounds::Limit;
use flyball_core::behavior::{Normalized, normalize};
use flyball_core::policy::{Behavior, Policy, Rules};
use flyball_core::ratio::Band;
use flyball_core::step::Silent;
use flyball_core::time::{Instant, Span};
use serde::Serialize;

use crate::evidence::status::{End, Status};
use crate::evidence::witness::{Steps, history};
use crate::input::gaps::Gap;

/// The last sync, as the status of the autoscaler shows it.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LastSync {
    /// The size before it; `None` if that is not known.
    pub from: Option<i32>,
    /// The size after it; `None` if that is not known, or if the controller could not read it.
    pub to: Option<i32>,
    /// The causes that are certain.
    pub causes: BTreeSet<Cause>,
    /// Further causes of which one or more are needed to explain the result, but it is not known which.
    pub possible: BTreeSet<Cause>,
    /// If the controller's tolerance doesn't fit the result: the nearest one that does.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fitting_tolerance: Option<f64>,
}

/// What had a part in the result of a sync.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// A metric, the selector or the scale could not be read, or the size could not be written.
    Failure,
    /// The size is 0, so scaling is disabled.
    Off,
    /// The controller changed the size.
    Scaled,
    /// A stabilization window changed what the metrics asked for.
    Window,
    /// A policy, or the limit of growth without `spec.behavior`, did.
    Rate,
    /// `minReplicas` or `maxReplicas` did.
    Bound,
    /// The metrics asked for the present size, as their figures do: by the tolerance, or by rounding.
    NearTarget,
    /// The metrics asked for another size than their figures do, because the pods that count are not the replicas. It is
    /// listed as certain only if they asked for the present size.
    Pods,
    /// An option of the autoscaler changed the size that was decided. The causes of that size are then not listed.
    Option,
}

/// One way to the result.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct World {
    /// What the metrics asked for.
    pub(crate) proposal: i32,
    /// Whether a window replaced that.
    pub(crate) is_held: bool,
    pub(crate) limit: Limit,
}

impl LastSync {
    pub(crate) fn new(status: &Status<'_>) -> Self {
        let end = status.end();
        let current = status.current;
        let (from, to) = match end {
            End::NoScale => (None, None),
            End::Unknown => (current, None),
            End::Scaled => (current, status.desired),
            End::Paused => (Some(0), Some(0)),
            End::Kept(_) => (current.or(status.desired), current.or(status.desired)),
            End::NoSize | End::Unwritten | End::Backoff => (current, current),
        };

        let mut last = Self {
            from,
            to,
            causes: stated(status),
            possible: BTreeSet::new(),
            fitting_tolerance: None,
        };

        let has_decided = matches!(end, End::Kept(_) | End::Scaled);
        if let Some((from, to)) = from.zip(to)
            && has_decided
            && status.is_clamped() != Some(true)
            && status.is_current()
        {
            last.derive(status, from, to);
        }
        last
    }

    pub(crate) fn has(&self, cause: Cause) -> bool {
        self.causes.contains(&cause)
    }

    /// Adds the causes that no condition states.
    fn derive(&mut self, status: &Status<'_>, from: i32, to: i32) {
        let worlds = worlds(status, from, to);
        let asked = status.asked(status.band()).map(|(_, asked)| asked);
        let is_asked = |size: i32| asked.as_ref().is_some_and(|asked| asked.contains(&size));
        let causes = |world: &World| {
            let differs = asked.is_some() && status.has_all_figures() && !is_asked(world.proposal);
            let found = [
                world.is_held.then_some(Cause::Window),
                of_limit(world.limit),
                (differs && world.proposal != from).then_some(Cause::Pods),
            ];
            let mut found: BTreeSet<_> = found.into_iter().flatten().collect();
            if world.proposal == from {
                found.extend(unchanged(status, from));
            }
            found
        };

        // How many assumptions a world adds to the values and the stated causes: other pods, a window, or both.
        let needs = |world: &World| {
            u8::from(!is_asked(world.proposal)) + u8::from(world.is_held != self.has(Cause::Window))
        };
        // Only the worlds with the fewest assumptions are of interest.
        let least = worlds
            .iter()
            .map(needs)
            .min()
            .filter(|_| status.has_all_figures());
        let has_plain = least == Some(0);
        let relevant = worlds
            .iter()
            .filter(|world| least.is_none_or(|least| needs(world) == least));
        let possible: BTreeSet<_> = relevant.flat_map(causes).collect();

        // A cause is certain if every world has it.
        if !worlds.is_empty() && worlds.iter().all(|world| world.is_held) {
            self.causes.insert(Cause::Window);
        }

        let is_unchanged = |world: &World| world.proposal == from;
        if !worlds.is_empty()
            && worlds.iter().all(is_unchanged)
            && let [cause] = unchanged(status, from)[..]
        {
            self.causes.insert(cause);
        }
        self.possible = &possible - &self.causes;

        if !has_plain && status.has_all_figures() && status.knows_tolerance() {
            let fits = |size| {
                let mut worlds = worlds.iter();
                worlds.any(|one| one.proposal == size && one.is_held == self.has(Cause::Window))
            };
            self.fitting_tolerance = tolerance(status, fits);
        }
    }
}

/// The causes that the conditions state.
fn stated(status: &Status<'_>) -> BTreeSet<Cause> {
    let end = status.end();
    let has_failed = matches!(end, End::NoScale | End::NoSize | End::Unwritten)
        || !status.failed().is_empty()
        || status.failure().is_some() && status.is_clamped() == Some(false);
    let is_clamped =
        matches!(end, End::Scaled | End::Unwritten) && status.is_clamped() == Some(true);
    let causes = [
        has_failed.then_some(Cause::Failure),
        (end == End::Paused).then_some(Cause::Off),
        (end == End::Scaled).then_some(Cause::Scaled),
        matches!(end, End::Kept(Some(_)) | End::Backoff).then_some(Cause::Window),
        is_clamped.then_some(Cause::Bound),
        status.limit().and_then(of_limit),
    ];
    causes.into_iter().flatten().collect()
}

pub(crate) const fn of_limit(limit: Limit) -> Option<Cause> {
    match limit {
        Limit::Nothing => None,
        Limit::Max | Limit::Min => Some(Cause::Bound),
        _ => Some(Cause::Rate),
    }
}

/// Why the metrics asked for the present size: one cause, or both if it is not known.
pub(crate) fn unchanged(status: &Status<'_>, size: i32) -> Vec<Cause> {
    let fits = |band| Some(status.asked(band)?.1.contains(&size));
    let none = Band {
        down: 0.0,
        up: 0.0,
        ..status.band()
    };
    // What asks for the present size without a tolerance does so with each.
    let is_near = match fits(status.band()) {
        _ if size == 0 => Some(true),
        _ if !status.has_all_figures() => None,
        is_near if status.knows_tolerance() => is_near,
        _ => fits(none).filter(|fits| *fits),
    };
    match is_near {
        Some(true) => vec![Cause::NearTarget],
        Some(false) => vec![Cause::Pods],
        None => vec![Cause::NearTarget, Cause::Pods],
    }
}

/// The tolerance nearest to the controller's, in hundredths, with which the figures ask for a size that `fits`.
fn tolerance(status: &Status<'_>, fits: impl Fn(i32) -> bool) -> Option<f64> {
    let mut policy = status.policy.clone();
    let present = (policy.settings.tolerance * 100.0).round() as u32;
    let mut all: Vec<u32> = (0..100).collect();
    all.sort_by_key(|hundredths| hundredths.abs_diff(present));
    let mut all = all.into_iter().map(|one| f64::from(one) / 100.0);
    all.find(|tolerance| {
        policy.settings.tolerance = *tolerance;
        let asked = status.asked(Band::of(&policy));
        asked.is_some_and(|(_, asked)| fits(*asked.end()))
    })
}

/// All ways from one size to the other that give the conditions of the status. Windows, policies and bounds only compare
/// sizes, so one size of each range between those that matter stands for all.
pub(crate) fn worlds(status: &Status<'_>, from: i32, to: i32) -> Vec<World> {
    let asked = status.asked(status.band()).map(|(_, asked)| asked);
    let marks = [from, to, 0, i32::MAX].into_iter();
    let marks = marks.chain(status.min).chain(status.max);
    let marks = marks.chain(asked.iter().flat_map(|one| [*one.start(), *one.end()]));
    let sizes = marks.flat_map(|mark| [(mark - 1).max(0), mark, mark.saturating_add(1)]);
    let sizes: BTreeSet<_> = sizes.collect();

    let is_settled = from == to && is_within_tolerance(status);
    let proposals = sizes.iter().filter(|size| !is_settled || **size == from);
    let end = status.end();
    let stated = status.limit();
    let mut worlds = Vec::new();

    for policy in policies(status, from, to) {
        for &proposal in proposals.clone() {
            for remembered in sizes.iter().copied().map(Some).chain([None]) {
                let now = Instant(0);
                let mut history = history(remembered, Steps::Undone(to > from), now);
                let normal = normalize(&policy, &mut history, from, proposal, (now, &mut Silent));
                let Some(limit) = limit(&policy, &normal, from, to) else {
                    continue;
                };

                let held = normal.stabilized.held;
                let stated = stated.unwrap_or(limit);
                let fits_end = from != to || end == End::Unknown || end == End::Kept(held);
                if stated.say().0 == limit.say().0 && fits_end {
                    worlds.push(World {
                        proposal,
                        is_held: held.is_some(),
                        limit,
                    });
                }
            }
        }
    }
    worlds
}

/// What limited the recommendation, if it can end at `to`. Earlier changes can make a policy allow any smaller step.
fn limit(policy: &Policy, normal: &Normalized, from: i32, to: i32) -> Option<Limit> {
    let reached = normal.replicas;
    match policy.behavior {
        _ if reached == to => Some(normal.limited.by),
        Some(_) if from <= to && to < reached => Some(Limit::UpRate),
        Some(_) if reached < to && to <= from => Some(Limit::DownRate),
        _ => None,
    }
}

/// Whether every metric asks for the present size whatever its pods are. It only adds to the conditions if a window
/// holds more than `maxReplicas`.
fn is_within_tolerance(status: &Status<'_>) -> bool {
    let band = status.band();
    status.has_all_figures()
        && status.knows_tolerance()
        && status.limit() == Some(Limit::Max)
        && status.end() != End::Kept(None)
        && status
            .figures()
            .all(|figure| !figure.is_divided() && band.contains(figure.ratio()))
}

/// The policy; where a part of it was not shown, one for each thing that this part can do.
fn policies(status: &Status<'_>, from: i32, to: i32) -> Vec<Policy> {
    let own = &status.policy;
    let mut behaviors = vec![own.behavior.clone()];
    if status.gaps.has(Gap::Behavior) {
        let with_window = |rules| Rules {
            window: Some(Span::seconds(1)),
            ..rules
        };
        let any = Behavior {
            up: with_window(Rules::default_up()),
            down: with_window(Rules::default_down()),
        };
        behaviors = vec![None, Some(any)];
    }

    let mins = status
        .min
        .map_or_else(|| vec![0, from.min(to)], |min| vec![min]);
    let maxes = status
        .max
        .map_or_else(|| vec![i32::MAX, from.max(to)], |max| vec![max]);

    let mut policies = Vec::new();
    for behavior in &behaviors {
        for min in &mins {
            policies.extend(maxes.iter().map(|max| Policy {
                behavior: behavior.clone(),
                replicas_min: Some(*min),
                replicas_max: *max,
                ..own.clone()
            }));
        }
    }
    policies
}
