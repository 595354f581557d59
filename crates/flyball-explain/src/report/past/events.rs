//! The events of a timeline. They expire and can be dropped, so nothing follows from one that is absent.

use std::collections::BTreeMap;

use flyball_api::time;
use flyball_core::time::Instant;
use serde_json::Value;

use super::PastQuestion;
use super::line::Line;
use super::period::Period;
use super::times;
use crate::input::export::messages::without_secrets;
use crate::input::rescales::Write;
use crate::words::shortened;

/// **Bound:** the characters of a message in a shortened timeline.
const MESSAGE_MAX: usize = 280;

/// An event about the autoscaler, its ScaledObject, its workload or one of its pods.
#[derive(Clone)]
pub(super) struct PastEvent {
    /// From its first time to its last.
    pub(super) period: Period,
    pub(super) count: u64,
    message: String,
    /// The replicas to which the HPA has scaled, if that is what it reports.
    pub(super) new_size: Option<i32>,
    reason: String,
    /// The kind of its object.
    kind: String,
    is_warning: bool,
}

impl PastEvent {
    /// Returns them in the order of their last times.
    pub(super) fn all(events: &[Value]) -> Vec<Self> {
        let mut all: Vec<_> = events.iter().filter_map(Self::new).collect();
        all.sort_by_key(|event| event.period.until_ms);
        all
    }

    fn new(event: &Value) -> Option<Self> {
        let text = |path: &str| event.pointer(path)?.as_str();
        let first_of = |paths: &[&str]| paths.iter().find_map(|path| time::parse(text(path)?));
        let until_ms = first_of(&["/series/lastObservedTime", "/lastTimestamp", "/eventTime"])?;
        let since_ms = first_of(&["/firstTimestamp", "/eventTime"]).unwrap_or(until_ms);

        let count = event["series"]["count"].as_u64();
        let write = Write::of(event, Instant(until_ms)).filter(|write| write.error.is_none());

        Some(Self {
            period: Period::new(since_ms.min(until_ms), until_ms),
            count: count.or_else(|| event["count"].as_u64()).unwrap_or(1),
            message: without_secrets(text("/message").unwrap_or_default().trim()),
            new_size: write.map(|write| write.size),
            reason: text("/reason")?.to_owned(),
            kind: text("/involvedObject/kind")?.to_owned(),
            is_warning: event["type"] == "Warning",
        })
    }

    pub(super) fn is_of_hpa(&self) -> bool {
        self.kind == "HorizontalPodAutoscaler"
    }

    /// The reason in the message of a scaling action, without the long selector of a metric.
    pub(super) fn why_rescaled(&self) -> String {
        let reason = self.message.rsplit("reason: ").next().unwrap_or_default();

        match reason
            .split_once("(&LabelSelector")
            .zip(reason.rsplit_once(')'))
        {
            Some(((before, _), (_, after))) => format!("{before}{after}"),
            None => reason.to_owned(),
        }
    }

    /// Returns its line in a timeline without samples; `None` if it is of another time.
    pub(super) fn line(&self, question: &PastQuestion) -> Option<Line> {
        let period = self.period.within(question.period())?;
        let text = match self.count {
            count @ 2.. => {
                let first = times::whole(self.period.since_ms);
                format!("{} ({count} times since {first})", self.message)
            }
            _ => self.message.clone(),
        };
        Some(Line::new(period, "event", &self.reason, text))
    }
}

/// Returns the lines for the warnings of the question's time. Unless it is detailed, those with the same reason share the last message.
pub(super) fn warnings(events: &[PastEvent], question: &PastQuestion) -> Vec<Line> {
    let mut lines: BTreeMap<_, Line> = BTreeMap::new();

    // This one only repeats the event of the metric that has failed.
    let is_news = |event: &&PastEvent| event.reason != "FailedComputeMetricsReplicas";

    for event in events.iter().filter(|one| one.is_warning).filter(is_news) {
        let Some(mut period) = event.period.within(question.period()) else {
            continue;
        };
        let (own_message, length_max) = if question.is_detailed {
            (Some(&event.message), usize::MAX)
        } else {
            (None, MESSAGE_MAX)
        };

        let key = (&event.kind, &event.reason, own_message);
        let earlier = lines.get(&key).map(Line::period);
        period = earlier.map_or(period, |earlier| earlier.with(period));

        let is_repeated = event.count > 1 || earlier.is_some();
        let times = if is_repeated { ", repeated; last" } else { "" };
        let kind = if event.is_of_hpa() {
            "HPA"
        } else {
            &event.kind
        };
        let message = shortened(&event.message, length_max);

        let text = format!("{} ({kind}){times}: {message}", event.reason);
        lines.insert(key, Line::new(period, "event", "event", text));
    }
    lines.into_values().collect()
}
