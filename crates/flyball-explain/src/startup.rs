//! The dead time: how long it takes from more load to a new pod that helps, and which part of it is the longest. Measured in
//! the last starts of an autoscaler's pods.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use flyball_api::duration::parse_millis;
use flyball_api::pod::start::Start;
use flyball_api::time;
use flyball_core::time::{Instant, Span};
use flyball_text::screen::Screen;
use serde::Serialize;
use serde_json::Value;

use crate::words::span;

/// Fewer starts say little about the next one.
const STARTS_MIN: usize = 3;

/// How long a new pod takes until it helps.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DeadTime {
    /// How many starts were measured.
    pub starts: usize,
    /// From more load until a new pod is ready.
    pub total: Took,
    /// The parts in their order: `metrics`, `sync`, `node`, `containers`, `ready`.
    pub parts: Vec<Part>,
    /// The part with the longest median.
    pub longest: &'static str,
    /// From the creation of a pod until its metrics begin; absent if no pod still has its first figure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_metric: Option<Took>,
    /// From the creation of a pod until it is ready, as the field `startup` of a scenario takes it.
    pub startup: String,
}

/// One part of the dead time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Part {
    /// Its name.
    #[serde(rename = "part")]
    pub name: &'static str,
    /// What happens in it.
    #[serde(skip)]
    what: &'static str,
    /// How long it takes.
    #[serde(flatten)]
    pub took: Took,
}

/// A time that differs from pod to pod, in seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Took {
    /// Half of the pods take at most this long.
    pub median_seconds: i64,
    /// The longest time.
    pub slowest_seconds: i64,
}

/// What the metrics API says of a pod: the end of the measured time, and its length.
type Figure = (i64, i64);

impl DeadTime {
    /// Measures the pods in these objects, which may be lists. `PodMetrics` among them say how old figures are at `now`.
    /// `None` if there are too few starts.
    pub fn new<'a>(
        objects: impl IntoIterator<Item = &'a Value> + Clone,
        now: Instant,
        sync_period: Span,
    ) -> Option<Self> {
        let starts = Start::of_pods(each(objects.clone(), "Pod"));
        if starts.len() < STARTS_MIN {
            return None;
        }

        let figures: BTreeMap<_, _> = each(objects, "PodMetrics")
            .filter_map(|item| Some((name(item), figure(item)?)))
            .collect();
        let ages = figures.values().map(|(end, _)| now.0 - end);

        let of = |time: fn(&Start<'_>) -> i64| Took::new(starts.iter().map(time));
        let parts = [
            ("metrics", "age of the values", Took::new(ages)),
            (
                "sync",
                "until the controller syncs",
                // A change comes at any time between two syncs.
                Took::new([0, sync_period.0 / 2, sync_period.0]),
            ),
            (
                "node",
                "until the pod has a node",
                of(|start| start.scheduled - start.created),
            ),
            (
                "containers",
                "until its containers run",
                of(|start| start.running - start.scheduled),
            ),
            (
                "ready",
                "until its probes succeed",
                of(|start| start.ready - start.running),
            ),
        ];
        let parts: Vec<_> = parts
            .into_iter()
            .filter_map(|(name, what, took)| {
                let took = took?;
                Some(Part { name, what, took })
            })
            .collect();

        // If two parts take equally long, name the later one, because users can change it.
        let longest = parts.iter().max_by_key(|part| part.took.median_seconds)?;
        let whole = of(|start| start.ready - start.created)?;
        let before = parts
            .iter()
            .filter(|part| matches!(part.name, "metrics" | "sync"));
        let total = before.fold(whole, |sum, part| sum.plus(part.took));

        let first = starts.iter().filter_map(|start| {
            let (end, window) = figures.get(start.name)?;
            let begin = end - window;
            // Otherwise there was an earlier figure.
            (begin < start.running + window).then_some(begin - start.created)
        });

        Some(Self {
            starts: starts.len(),
            total,
            longest: longest.name,
            first_metric: Took::new(first),
            startup: Start::quantiles(&starts)?,
            parts,
        })
    }
}

impl Took {
    /// The median and the largest of these milliseconds; `None` if there are none.
    fn new(times: impl IntoIterator<Item = i64>) -> Option<Self> {
        let mut times: Vec<_> = times.into_iter().map(|time| time.max(0) / 1000).collect();
        times.sort_unstable();
        Some(Self {
            median_seconds: *times.get(times.len().saturating_sub(1) / 2)?,
            slowest_seconds: *times.last()?,
        })
    }

    fn plus(self, other: Self) -> Self {
        Self {
            median_seconds: self.median_seconds + other.median_seconds,
            slowest_seconds: self.slowest_seconds + other.slowest_seconds,
        }
    }
}

/// The objects of a kind, also those in lists.
fn each<'a>(
    objects: impl IntoIterator<Item = &'a Value>,
    kind: &'static str,
) -> impl Iterator<Item = &'a Value> {
    objects.into_iter().flat_map(move |object| {
        let own = object["kind"].as_str().unwrap_or_default();
        let items = object["items"].as_array().filter(|_| {
            flyball_api::list::item_type("", own).is_some_and(|(_, of)| of == kind || of.is_empty())
        });
        let items = items.into_iter().flatten();
        // The API server leaves the kind out in the list of one kind.
        let items = items.filter(move |item| item["kind"].is_null() || item["kind"] == kind);
        (own == kind).then_some(object).into_iter().chain(items)
    })
}

fn name(object: &Value) -> &str {
    object["metadata"]["name"].as_str().unwrap_or_default()
}

fn figure(metrics: &Value) -> Option<Figure> {
    let window = parse_millis(metrics["window"].as_str()?).ok()?;
    Some((moment(&metrics["timestamp"])?, window))
}

fn moment(value: &Value) -> Option<i64> {
    time::parse(value.as_str()?)
}

/// The section of an explanation.
pub(crate) fn section(out: &mut String, dead: Option<&DeadTime>, screen: Screen) {
    let shown = |seconds: i64| span(Span::seconds(seconds));
    let Some(dead) = dead else {
        let _ = writeln!(out, "\n{}", screen.bold("A new pod helps after ..."));
        let text = format!(
            "not known: it is measured in a running cluster, in {STARTS_MIN} or more pods that became ready without a restart"
        );
        return out.push_str(&screen.paragraph("  ", &text));
    };

    let title = format!("A new pod helps after {}", shown(dead.total.median_seconds));
    let _ = writeln!(out, "\n{}", screen.bold(&title));

    let times = dead.parts.iter().map(|Part { took, .. }| {
        let median = shown(took.median_seconds);
        if took.median_seconds == took.slowest_seconds {
            return median;
        }
        format!("{median}, at most {}", shown(took.slowest_seconds))
    });
    let times: Vec<_> = times.collect();
    let width = times.iter().map(String::len).max().unwrap_or(0);
    for (Part { name, what, .. }, time) in dead.parts.iter().zip(times) {
        out.push_str(&screen.line(&format!("  {name:10}  {time:width$}  "), what));
    }

    let text = format!(
        "These are medians of the last {} starts. No part takes longer than \"{}\"; the slowest start takes {} in all.",
        dead.starts,
        dead.longest,
        shown(dead.total.slowest_seconds)
    );
    out.push_str(&screen.paragraph("  ", &text));

    if let Some(first) = dead.first_metric {
        let text = format!(
            "The metrics of a new pod begin {} after its creation.",
            shown(first.median_seconds)
        );
        out.push_str(&screen.paragraph("  ", &text));
    }

    out.push_str(&screen.paragraph(
        "  ",
        &format!(
            "In a scenario of `flyball simulate`: startup: {}",
            dead.startup
        ),
    ));
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// A time some seconds after noon.
    fn at(seconds: i64) -> String {
        time::print(1_767_268_800_000 + seconds * 1000)
    }

    /// A pod with the seconds at which it was created, got a node, ran and was ready.
    fn pod(name: &str, [created, scheduled, running, ready]: [i64; 4]) -> Value {
        json!({
            "kind": "Pod",
            "metadata": {"name": name, "creationTimestamp": at(created)},
            "status": {
                "conditions": [
                    {"type": "PodScheduled", "status": "True", "lastTransitionTime": at(scheduled)},
                    {"type": "Ready", "status": "True", "lastTransitionTime": at(ready)},
                ],
                "containerStatuses": [
                    {"name": "app", "restartCount": 0, "state": {"running": {"startedAt": at(running)}}},
                ],
            },
        })
    }

    fn measured(objects: &[Value]) -> Option<DeadTime> {
        let now = Instant(1_767_268_800_000 + 1000 * 1000);
        DeadTime::new(objects, now, Span::seconds(15))
    }

    fn three() -> Vec<Value> {
        vec![
            pod("a", [0, 1, 5, 25]),
            pod("b", [100, 100, 110, 140]),
            pod("c", [200, 260, 270, 300]),
        ]
    }

    #[test]
    fn each_part_has_its_median_and_its_slowest_time() {
        let dead = measured(&three()).unwrap();
        let parts = dead.parts.iter();
        let parts: Vec<_> = parts
            .map(|one| (one.name, one.took.median_seconds, one.took.slowest_seconds))
            .collect();
        let wanted = [
            ("sync", 7, 15),
            ("node", 1, 60),
            ("containers", 10, 10),
            ("ready", 30, 30),
        ];
        assert_eq!(parts, wanted);
        assert_eq!((dead.longest, dead.starts), ("ready", 3));
        assert_eq!(dead.startup, "25s..40s..1m40s");
        assert_eq!(dead.total.median_seconds, 47);
    }

    #[test]
    fn a_start_with_a_failure_in_between_does_not_count() {
        let changed = |change: fn(&mut Value)| {
            let mut odd = pod("odd", [300, 300, 301, 900]);
            change(&mut odd);
            odd
        };
        for (why, odd) in [
            (
                "a container restarted",
                changed(|pod| pod["status"]["containerStatuses"][0]["restartCount"] = 4.into()),
            ),
            (
                "an init container restarted",
                changed(|pod| {
                    pod["status"]["initContainerStatuses"] = json!([{"restartCount": 1}]);
                }),
            ),
            (
                "it isn't ready",
                changed(|pod| pod["status"]["conditions"][1]["status"] = "False".into()),
            ),
            (
                "a container waits",
                changed(|pod| {
                    pod["status"]["containerStatuses"][0]["state"] = json!({"waiting": {}});
                }),
            ),
            ("its probe failed long after the start", changed(|_| {})),
        ] {
            let mut objects = three();
            objects.push(odd);
            assert_eq!(measured(&objects), measured(&three()), "{why}");
        }
    }

    #[test]
    fn pods_that_all_became_ready_hours_after_their_start_have_failed_together() {
        let pods = ["a", "b", "c"].map(|name| pod(name, [0, 0, 1, 7200]));
        assert_eq!(measured(&pods), None);
    }

    #[test]
    fn two_starts_are_too_few() {
        assert_eq!(measured(&three()[..2]), None);
        let mut text = String::new();
        section(&mut text, None, Screen::PIPE);
        assert!(text.contains("in 3 or more pods"), "{text}");
    }

    #[test]
    fn only_the_newest_starts_are_measured() {
        let old =
            (0..50).map(|index| pod(&format!("old-{index}"), [index, index, index, index + 90]));
        let new =
            (0..20).map(|index| pod(&format!("new-{index}"), [500, 500, 500, 510 + index % 2]));
        let dead = measured(&old.chain(new).collect::<Vec<_>>()).unwrap();
        assert_eq!((dead.starts, dead.startup.as_str()), (20, "10s..10s..11s"));
    }

    #[test]
    fn figures_have_an_age_and_the_first_one_of_a_pod_shows_when_its_metrics_began() {
        let figure = |pod: &str, end: i64| json!({"metadata": {"name": pod}, "timestamp": at(end), "window": "15s"});
        let mut objects = vec![json!({"kind": "PodList", "items": three()})];
        // The pod a had figures before this one, c had none.
        let figures = [figure("a", 990), figure("c", 297)];
        objects.push(json!({"kind": "PodMetricsList", "items": figures}));
        let dead = measured(&objects).unwrap();
        assert_eq!(dead.parts[0].name, "metrics");
        assert_eq!(dead.parts[0].took.median_seconds, 10);
        assert_eq!(dead.first_metric.map(|one| one.median_seconds), Some(82));
    }

    #[test]
    fn the_section_fits_into_a_terminal() {
        let mut text = String::new();
        section(&mut text, measured(&three()).as_ref(), Screen::PIPE);
        assert!(
            text.lines()
                .all(|line| line.chars().count() <= Screen::PIPE.width()),
            "{text}"
        );
        assert!(text.contains("startup: 25s..40s..1m40s"), "{text}");
    }
}
