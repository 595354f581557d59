//! Why the load was above the target, or above the capacity: each such second gets exactly one cause, so the parts add up
//! to the figure of the simulator. The web UI has the words for them.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_core::final_reason::FinalReason;
use flyball_core::step::Hold;
use flyball_scenario::output::report::{Report, SyncReport};
use flyball_sim::Second;
use flyball_sim::figures::usage::above_target;
use flyball_sim::recording::Recording;
use flyball_sim::run::Pods;
use flyball_sim::world::World;
use flyball_trace::step::Limit;
use serde::Serialize;

/// What kept the pods from being enough in one second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Cause {
    /// New pods run, and are not ready yet.
    Starting,
    /// New pods have no node, or their containers don't run yet.
    Pending,
    /// Pods that were ready are not any more.
    Unready,
    /// The replica count is higher than the number of pods that could be created.
    Quota,
    /// The last sync saw the load, and it was within the tolerance.
    Tolerance,
    /// No sync has seen the load yet.
    Sync,
    /// The last sync saw less load than there was.
    Metrics,
    /// The last sync could not decide.
    Failure,
    /// `maxReplicas`.
    Maximum,
    /// A window or a policy delayed the scale-up.
    Behavior,
    /// The option `paused` prevented the scale-up.
    Paused,
}

/// The time above the target or the capacity of one autoscaler.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Causes {
    /// The sum of the parts.
    seconds: i64,
    /// The seconds of each cause, the longest first.
    parts: Vec<(Cause, i64)>,
    /// From a second up to another one, in whole steps of the report. A step has the cause of its
    /// first such second.
    spans: Vec<(Second, Second, Cause)>,
}

/// When the load was above a line.
pub(crate) struct Times {
    above: Vec<Range<Second>>,
    /// Only the first so many seconds get a cause.
    seconds_max: usize,
    /// The line as a multiple of the target.
    ratio: f64,
}

impl Times {
    /// `multiples` is the load in each second, as a multiple of the line.
    pub(crate) fn of_load(multiples: &[f64], seconds_max: i64, ratio: f64) -> Self {
        let mut above: Vec<Range<Second>> = Vec::new();

        for (at, _) in (0..)
            .zip(multiples)
            .filter(|(_, multiple)| **multiple > 1.0)
        {
            match above.last_mut() {
                Some(last) if last.end == at => last.end += 1,
                _ => above.push(at..at + 1),
            }
        }

        Self {
            above,
            seconds_max: usize::try_from(seconds_max).unwrap_or(0),
            ratio,
        }
    }
}

impl Causes {
    /// The causes of an autoscaler's time above the target. `report` must still have all syncs.
    pub(crate) fn of(world: &World, recording: &Recording, report: &Report, index: usize) -> Self {
        let times = Times {
            above: above_target(world, recording, index, |pods| pods.ready),
            seconds_max: usize::MAX,
            ratio: 1.0,
        };
        Self::of_times(world, recording, report, index, &times)
    }

    /// The same for any line.
    pub(crate) fn of_times(
        world: &World,
        recording: &Recording,
        report: &Report,
        index: usize,
        times: &Times,
    ) -> Self {
        let above = &times.above;
        let was_above = |at: Second| {
            let next = above.partition_point(|range| range.end <= at);
            above.get(next).is_some_and(|range| range.contains(&at))
        };

        let syncs = &report.autoscalers[index].syncs;
        let fleet = &recording.pods[world.autoscalers[index].target];
        let span_at = |at: Second| fleet.partition_point(|(span, _)| span.end <= at);
        let has_lost = lost(fleet.iter().map(|(_, pods)| *pods));

        let mut causes = Self::default();
        let mut sums = BTreeMap::new();
        for at in above.iter().cloned().flatten().take(times.seconds_max) {
            let span = span_at(at).min(fleet.len() - 1);
            let pods = fleet[span].1;
            // A sync comes after the load of its second has been counted.
            let last = syncs[..syncs.partition_point(|sync| sync.at < at)].last();
            let cause = match last {
                _ if pods.existing > pods.ready && has_lost[span] => Cause::Unready,
                _ if pods.starting > 0 => Cause::Starting,
                _ if pods.existing > pods.ready => Cause::Pending,
                Some(sync) if sync.to > pods.existing => Cause::Quota,
                Some(sync) => {
                    let is_current = was_above(sync.at) && fleet[span_at(sync.at)].1 == pods;
                    of_sync(sync, is_current, times.ratio)
                }
                None => Cause::Sync,
            };

            *sums.entry(cause).or_insert(0) += 1;
            causes.add(at, cause, report.step_seconds);
        }

        causes.parts = sums.into_iter().collect();
        causes.parts.sort_by_key(|(_, seconds)| -seconds);
        causes
    }

    fn add(&mut self, at: Second, cause: Cause, step: Second) {
        self.seconds += 1;
        let from = at - at % step;
        match self.spans.last_mut() {
            Some((_, to, _)) if *to > at => {}
            Some((_, to, last)) if *to == from && *last == cause => *to += step,
            _ => self.spans.push((from, from + step, cause)),
        }
    }
}

/// For each state of the pods, whether some have stopped being ready and are not back yet.
fn lost(states: impl Iterator<Item = Pods>) -> Vec<bool> {
    let mut most = 0;
    let has_lost = |pods: Pods| {
        most = pods.ready.max(most).min(pods.existing);
        pods.ready < most
    };
    states.map(has_lost).collect()
}

/// The cause while all pods are ready. A sync `is_current` if the load was above the line then,
/// with the same pods. `line` is a multiple of the target.
fn of_sync(sync: &SyncReport, is_current: bool, line: f64) -> Cause {
    let wants_more = sync.recommendation.is_some_and(|wanted| wanted > sync.to);
    let hold = match sync.hold.as_deref().and_then(FinalReason::of_id) {
        // Without a recommendation, the pause has stopped a change that needs no metrics.
        Some(FinalReason::Pause) if wants_more || sync.recommendation.is_none() => {
            return Cause::Paused;
        }
        Some(FinalReason::Hold(hold)) => Some(hold),
        // These have prevented a scale-down, which is not why pods are missing.
        Some(
            FinalReason::Pause
            | FinalReason::Schedule
            | FinalReason::Fallback
            | FinalReason::BusyPods,
        )
        | None => None,
    };

    let saw_it = sync.ratio.is_some_and(|ratio| ratio.0 >= line);
    let is_inside = |band: [flyball_trace::real::Real; 2]| {
        let ratio = sync.ratio.map_or(f64::INFINITY, |ratio| ratio.0);
        ratio <= band[1].0
    };

    match sync.cut_by {
        Some(Limit::Max) if wants_more => Cause::Maximum,
        _ if wants_more => Cause::Behavior,
        _ if sync.from != sync.to => Cause::Sync,
        _ if sync.hold.is_some() && sync.recommendation.is_none() => Cause::Failure,
        _ if !is_current || sync.hold.is_none() => Cause::Sync,
        _ if hold == Some(Hold::PartialFailure) => Cause::Failure,
        _ if saw_it && sync.band.is_some_and(is_inside) => Cause::Tolerance,
        _ => Cause::Metrics,
    }
}

#[cfg(test)]
mod tests {
    use flyball_scenario::scenario::read::Document;
    use serde_json::{Value, json};

    use super::*;
    use crate::preset::{scenario_data, scenarios};

    /// The causes of each autoscaler, with its figure.
    fn causes(preset: &str, changes: &[(&str, Value)]) -> Vec<(Causes, i64)> {
        let (_, text) = scenarios().find(|(name, _)| *name == preset).unwrap();
        let mut document = Document::read(text.as_bytes(), &scenario_data).unwrap();
        for (field, value) in changes {
            document.set(field, value.clone()).unwrap();
        }
        let world = document.scenario().unwrap().world().unwrap();
        let recording = Recording::of(&world);
        let report = Report::of(&world, &recording);
        let figures = recording.figures.iter().enumerate();
        let of = |index| Causes::of(&world, &recording, &report, index);
        figures
            .map(|(index, figures)| (of(index), figures.seconds_above_target))
            .collect()
    }

    #[test]
    fn the_ramp_waits_for_pods_for_the_tolerance_and_for_syncs() {
        let expected = [
            (Cause::Starting, 220),
            (Cause::Tolerance, 60),
            (Cause::Sync, 14),
        ];
        assert_eq!(causes("article-ramp", &[])[0].0.parts, expected);
    }

    #[test]
    fn the_parts_add_up_in_every_scenario() {
        for (name, _) in scenarios() {
            for (causes, seconds) in causes(name, &[]) {
                let sum: i64 = causes.parts.iter().map(|(_, seconds)| seconds).sum();
                assert_eq!((sum, causes.seconds), (seconds, seconds), "{name}");
            }
        }
    }

    #[test]
    fn each_obstacle_is_named_and_the_ramp_has_none_of_them() {
        let window = "hpa.spec.behavior.scaleUp.stabilizationWindowSeconds";
        for (field, value, cause) in [
            ("hpa.spec.maxReplicas", json!(5), Cause::Maximum),
            (window, json!(120), Cause::Behavior),
            (
                "hpa.metadata.annotations.autoscaling.flyball.dev/paused",
                json!("up"),
                Cause::Paused,
            ),
            ("quota", json!(5), Cause::Quota),
            ("nodes", json!({"places": 5}), Cause::Pending),
            ("scrape.lag", json!("1m"), Cause::Metrics),
            ("scrape.gaps", json!([["1m", "5m"]]), Cause::Failure),
            (
                "oddPods",
                json!([{"only": [0, 1], "unready": [["10s", "50s"]]}]),
                Cause::Unready,
            ),
        ] {
            let parts = causes("article-ramp", &[(field, value)]).remove(0).0.parts;
            assert!(parts.iter().any(|it| it.0 == cause), "{field}: {parts:?}");
        }
    }
}
