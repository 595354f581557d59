//! What the events of an autoscaler show about its changes of size: it goes up and down, somebody else writes the size, or a
//! write was refused. Events expire and can be dropped, so nothing follows from an event that is absent.

use flyball_api::time::Time;
use flyball_core::time::{Instant, Span};
use serde_json::Value;

use crate::input::paste::event::{AGE, FIRST_AGE, REPORTED_WITHIN};
use crate::words::{count, span};

/// Events that are older say nothing about today. Kubernetes keeps them for an hour.
pub(crate) const LATELY: Span = Span::seconds(3600);
/// Repetitions that are no accident.
pub(crate) const OFTEN: u64 = 3;
/// **Bound:** the repetitions of one event that are looked at.
const REPETITIONS_MAX: u64 = 240;

/// Changes of size within the last hour. Several steps in a row in one direction count as one change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rescales {
    /// To more replicas.
    pub grew: u64,
    /// To fewer replicas.
    pub shrank: u64,
}

/// Why the controller wrote a size, by the text of its event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Why {
    Grow,
    Shrink,
    BelowMinimum,
    AboveMaximum,
    Unknown,
}

/// An event `SuccessfulRescale` or `FailedRescale` of the last hour.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Write<'a> {
    pub(crate) size: i32,
    pub(crate) why: Why,
    /// The metric that has recommended a scale-up.
    pub(crate) metric: Option<&'a str>,
    /// Why it has failed, if it has. It is empty if the text is cut off.
    pub(crate) error: Option<&'a str>,
    pub(crate) count: u64,
    /// How long ago it was last seen.
    pub(crate) age: Option<Span>,
    pub(crate) first_age: Option<Span>,
}

impl<'a> Write<'a> {
    /// Those of one autoscaler, the oldest first.
    pub(crate) fn all(
        events: impl IntoIterator<Item = &'a Value>,
        namespace: &str,
        name: &str,
        now: Instant,
    ) -> Vec<Self> {
        let own = events
            .into_iter()
            .filter(|event| is_about(event, namespace, name));
        let writes = own.filter_map(|event| Self::of(event, now));
        let mut writes: Vec<_> = writes.filter(|it| it.age <= Some(LATELY)).collect();
        writes.sort_by_key(|write| std::cmp::Reverse(write.age));
        writes
    }

    pub(crate) fn of(event: &'a Value, now: Instant) -> Option<Self> {
        // The texts are those of the controller: `New size: 3; reason: All metrics below target; error: ...`.
        let (prefix, message) = event["message"].as_str()?.split_once("New size: ")?;
        // The count of "(combined from similar events)" is that of other messages.
        let is_combined = !prefix.is_empty();
        let (size, reason) = message.split_once(';')?;
        let (reason, error) = reason.split_once("; error: ").unwrap_or((reason, ""));

        let whys = [
            ("above target", Why::Grow),
            ("below target", Why::Shrink),
            ("below Spec.MinReplicas", Why::BelowMinimum),
            ("above Spec.MaxReplicas", Why::AboveMaximum),
        ];
        let why = whys.into_iter().find(|(words, _)| reason.contains(words));

        Some(Self {
            size: size.parse().ok().filter(|size| *size >= 0)?,
            why: why.map_or(Why::Unknown, |(_, why)| why),
            metric: metric_above_target(reason),
            error: match event["reason"].as_str()? {
                "SuccessfulRescale" => None,
                "FailedRescale" => Some(error),
                _ => return None,
            },
            count: event["count"]
                .as_u64()
                .filter(|_| !is_combined)
                .unwrap_or(1)
                .clamp(1, u32::MAX.into()),
            age: last_seen(event, now),
            first_age: first_seen(event, now),
        })
    }

    /// How often it happened in the last hour. If it began earlier, that is the average of an hour.
    pub(crate) fn hourly(&self) -> u64 {
        match self.first_age.filter(|first| *first > LATELY) {
            Some(first) => (self.count * LATELY.0.unsigned_abs() / first.0.unsigned_abs()).max(1),
            None => self.count,
        }
    }

    pub(crate) fn is_repeated(&self) -> bool {
        self.count >= OFTEN
    }

    /// The average time between its repetitions.
    pub(crate) fn interval(&self) -> Option<Span> {
        let whole = self.first_age?.0 - self.age?.0;
        whole.checked_div(self.count as i64 - 1).map(Span)
    }

    /// Whether it may have happened in the last sync.
    pub(crate) fn is_going_on(&self) -> bool {
        self.age <= Some(Span::seconds(REPORTED_WITHIN))
    }

    /// `58 times in 2 h 54 min`.
    pub(crate) fn times(&self) -> String {
        let times = count(self.count as i64, "time");
        match self.first_age.filter(|_| self.count > 1) {
            Some(first) => format!("{times} in {}", span(first)),
            None => times,
        }
    }
}

/// From `reason: external metric errors(nil) above target`, or `reason: cpu resource utilization ... above target`.
fn metric_above_target(reason: &str) -> Option<&str> {
    let (_, reason) = reason.split_once("reason: ")?;
    let metric = reason.strip_suffix(" above target")?;

    let name = metric
        .split_once("metric ")
        .map_or(metric, |(_, name)| name);
    name.split([' ', '('])
        .next()
        .filter(|name| !name.is_empty())
}

/// Returns the age and the replica count of each scaling action, the oldest first. Repetitions are assumed to be evenly spaced.
pub(crate) fn in_order(writes: &[Write<'_>]) -> Vec<(Span, i32)> {
    let mut all = Vec::new();

    for write in writes.iter().filter(|write| write.error.is_none()) {
        let Some(last) = write.age else { continue };
        let times = write.hourly().min(REPETITIONS_MAX) as i64;
        let interval = write.interval().unwrap_or(Span(LATELY.0 / times));
        all.extend((0..times).map(|earlier| (Span(last.0 + earlier * interval.0), write.size)));
    }

    all.sort_by_key(|(age, _)| std::cmp::Reverse(*age));
    all
}

/// Whether an event is about the autoscaler with this namespace and name.
pub(crate) fn is_about(event: &Value, namespace: &str, name: &str) -> bool {
    let object = &event["involvedObject"];
    object["name"] == name
        && object["kind"] == "HorizontalPodAutoscaler"
        && object["namespace"] == namespace
}

impl Rescales {
    /// Counts the events of `namespace/name`.
    pub(crate) fn of(events: &[Value], namespace: &str, name: &str, now: Instant) -> Self {
        let mut writes = Write::all(events, namespace, name, now);
        writes.retain(|it| {
            it.error.is_none() && it.age.is_some() && matches!(it.why, Why::Grow | Why::Shrink)
        });

        // Of a repeated event only the first and the last time are known.
        let firsts = writes
            .iter()
            .filter(|it| it.count > 1)
            .map(|it| (it.first_age, it.why));
        let firsts = firsts.filter(|(age, _)| age.is_some_and(|age| age <= LATELY));
        let mut turns: Vec<_> = firsts
            .chain(writes.iter().map(|it| (it.age, it.why)))
            .collect();
        turns.sort_by_key(|(age, _)| std::cmp::Reverse(*age));
        turns.dedup_by_key(|(_, why)| *why);

        // Scaling to the same replica count can only repeat after scaling in the other direction.
        let changes = |why: Why| {
            let repeats = writes.iter().filter(|it| it.why == why).map(Write::hourly);
            let turns = turns.iter().filter(|turn| turn.1 == why).count();
            repeats.fold(turns as u64, u64::max)
        };
        Self {
            grew: changes(Why::Grow),
            shrank: changes(Why::Shrink),
        }
    }

    pub(crate) fn is_flapping(self) -> bool {
        self.grew.min(self.shrank) >= OFTEN
    }
}

/// How long ago an event was first seen.
pub(crate) fn first_seen(event: &Value, now: Instant) -> Option<Span> {
    age(event, FIRST_AGE, &["/firstTimestamp", "/eventTime"], now)
}

/// How long ago an event was last seen.
pub(crate) fn last_seen(event: &Value, now: Instant) -> Option<Span> {
    let times = ["/series/lastObservedTime", "/lastTimestamp", "/eventTime"];
    age(event, AGE, &times, now)
}

/// The age in the field `pasted`, or else that of the first of the `times` that the event has.
fn age(event: &Value, pasted: &str, times: &[&str], now: Instant) -> Option<Span> {
    if let Some(seconds) = event[pasted].as_u64() {
        return Some(Span::seconds(u32::try_from(seconds).ok()?.into()));
    }

    let parse = |pointer: &&str| Time::parse(event.pointer(pointer)?.as_str()?).ok();
    Some(now.since(Instant(times.iter().find_map(parse)?.millis())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const UP: &str = "cpu above target";
    const DOWN: &str = "All metrics below target";

    /// Each event has its reason, its count, and the minutes since it was seen first and last.
    fn rescales(events: &[(&str, u64, i64, i64)]) -> Rescales {
        let now = 1_000_000_000_000;
        let time = |minutes: i64| Time::from_millis(now - minutes * 60_000).to_string();
        let events = events.iter().map(|(why, count, first, last)| {
            json!({
                "involvedObject": {
                    "kind": "HorizontalPodAutoscaler",
                    "namespace": "shop",
                    "name": "web",
                },
                "reason": "SuccessfulRescale",
                "message": format!("New size: 4; reason: {why}"),
                "count": count,
                "firstTimestamp": time(*first),
                "lastTimestamp": time(*last),
            })
        });
        Rescales::of(&events.collect::<Vec<_>>(), "shop", "web", Instant(now))
    }

    #[test]
    fn an_event_names_the_metric_of_a_scale_up() {
        for (reason, metric) in [
            (
                "cpu resource utilization (percentage of request) above target",
                Some("cpu"),
            ),
            ("memory container resource above target", Some("memory")),
            (
                "external metric errors(&LabelSelector{}) above target",
                Some("errors"),
            ),
            ("Ingress metric hits above target", Some("hits")),
            (DOWN, None),
        ] {
            assert_eq!(metric_above_target(&format!(" reason: {reason}")), metric);
        }
    }

    #[test]
    fn repeated_events_count_as_often_as_they_happen_in_an_hour() {
        let found = rescales(&[(UP, 3, 50, 30), (DOWN, 12, 180, 1), (UP, 9, 100, 90)]);
        assert_eq!(found, Rescales { grew: 3, shrank: 4 });
        assert!(found.is_flapping());
        assert!(!rescales(&[(UP, 30, 43_200, 30), (DOWN, 30, 43_000, 1)]).is_flapping());
    }

    #[test]
    fn one_rise_and_fall_in_many_steps_is_no_flapping() {
        let steps = |whys: [&'static str; 6]| {
            let steps = whys.into_iter().zip([50, 40, 30, 20, 10, 1]);
            rescales(
                &steps
                    .map(|(why, age)| (why, 1, age, age))
                    .collect::<Vec<_>>(),
            )
        };
        assert_eq!(
            steps([UP, UP, UP, DOWN, DOWN, DOWN]),
            Rescales { grew: 1, shrank: 1 }
        );
        assert!(steps([UP, DOWN, UP, DOWN, UP, DOWN]).is_flapping());
    }
}
