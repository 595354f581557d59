//! A timeline from events, for a cluster without Prometheus. Events expire and can be dropped, so it never calls a time calm.

use flyball_api::time;
use serde_json::Value;

use super::PastQuestion;
use super::timeline::{Line, Timeline};
use super::times;
use crate::input::rescales::is_about;

impl Timeline {
    /// Returns the events of the question's time. `lack` is the sentence that says why there are no scrapes.
    pub fn of_events(question: &PastQuestion, events: &[Value], lack: &str) -> Self {
        let name = &question.hpa.metadata.name;
        let namespace = &question.hpa.metadata.namespace;

        let own = events.iter().filter(|one| is_about(one, namespace, name));
        let mut lines: Vec<_> = own.filter_map(line).collect();
        lines.sort_by_key(|line| line.until_ms);

        // A repeated event outlives the others of its first time, so only last times show how far events reach.
        let reach = lines.first().map_or_else(
            || "it has no events either".to_owned(),
            |oldest| {
                format!(
                    "its events only reach back to {}",
                    times::whole(oldest.until_ms)
                )
            },
        );

        lines.retain(|line| {
            line.until_ms >= question.since_ms && line.since_ms <= question.until_ms
        });
        for line in &mut lines {
            line.since_ms = line.since_ms.max(question.since_ms);
            line.until_ms = line.until_ms.min(question.until_ms);
        }

        let mut timeline = Self::empty(question, "events");
        timeline.summary =
            format!("{name}: much is unknown without samples from Prometheus, and {reach}.");
        timeline.origin = format!("From events, {}.", timeline.period());
        timeline.lines = lines;
        timeline.notes = vec![
            lack.to_owned(),
            "Kubernetes keeps events for an hour by default. They don't show the load, or why the replicas stayed.".to_owned(),
        ];
        timeline
    }
}

fn line(event: &Value) -> Option<Line> {
    let first_of = |paths: &[&str]| {
        let mut texts = paths
            .iter()
            .filter_map(|path| event.pointer(path)?.as_str());
        texts.find_map(time::parse)
    };
    let until_ms = first_of(&["/series/lastObservedTime", "/lastTimestamp", "/eventTime"])?;
    let since_ms = first_of(&["/firstTimestamp", "/eventTime"]).unwrap_or(until_ms);

    let message = event["message"].as_str().unwrap_or_default();
    let count = event["series"]["count"].as_u64();
    let text = match count.or_else(|| event["count"].as_u64()) {
        Some(count @ 2..) => format!("{message} ({count} times since {})", times::whole(since_ms)),
        _ => message.to_owned(),
    };

    Some(Line {
        since_ms,
        until_ms,
        kind: "event",
        from: None,
        to: None,
        title: event["reason"].as_str()?.to_owned(),
        text,
    })
}
