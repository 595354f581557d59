//! Chooses the series of a file that are the load.
//!
//! It must not add up series that mean different things, unless the user has named them. If their
//! names don't show which one is the load, that is an error.

use std::collections::{BTreeMap, BTreeSet};

use super::name::{self, Name, PERCENT, Topic, Words};
use super::unit::{self, AVERAGE};
use super::{MeasuredError, Reading, Series, file, requests};

/// A message lists names until they have this many characters.
const LISTED_MAX: usize = 120;

/// Series that mean the same, such as the cpu usage of each pod of a Deployment.
struct Group {
    meaning: Name,
    words: Words,
    series: Vec<Series>,
}

/// The series to add up.
pub(super) struct Choice {
    pub(super) series: Vec<Series>,
    /// What they are, for people.
    pub(super) name: String,
    /// The names of the other columns.
    pub(super) unused: Vec<String>,
}

/// Chooses among series of which there is at least one, and adds notes on the others.
pub(super) fn choose(
    all: Vec<Series>,
    reading: &Reading,
    notes: &mut Vec<String>,
) -> Result<Choice, MeasuredError> {
    let mut groups = groups(all);
    let every: Vec<String> = groups.iter().map(Group::name).collect();
    if !reading.columns.is_empty() {
        groups = named(groups, &reading.columns).map_err(|missing| {
            let every = listed(&every);
            file(format!(
                "there is no column {missing}; the file has {every}"
            ))
        })?;
    }
    leave_out_parts_of_totals(&mut groups, notes);

    let is_sum = reading.columns.len() > 1 || reading.columns.iter().any(|one| one.contains('*'));
    if groups.len() > 1 && !is_sum {
        let percentage = groups
            .iter()
            .find(|it| it.may_be_utilization(reading) && !it.is_unused(reading))
            .map(Group::name);
        let are_parts = groups.iter().all(|group| group.may_be_part(reading));
        let is_known = narrow(&mut groups, reading) || !reading.columns.is_empty();
        if groups.len() > 1 || !is_known {
            let left: Vec<String> = groups.iter().map(Group::name).collect();
            let names = if is_known { &left } else { &every };
            let several = if names.len() == every.len() && are_parts {
                format!("with a pattern such as {}", reading.option("column", "*"))
            } else {
                "by naming each".to_owned()
            };
            // A constant one is a size, such as the cores of a machine.
            let changing = groups.iter().position(|it| it.series.iter().any(changes));
            let likely = percentage
                .as_ref()
                .filter(|_| !is_known)
                .unwrap_or_else(|| &left[changing.unwrap_or(0)]);
            return Err(file(format!(
                "it is not clear which of these is the load of {}: {}; choose one with {}, or add up several {several}",
                reading.metric,
                listed(names),
                reading.option("column", likely),
            )));
        }
    }

    let used: Vec<String> = groups.iter().map(Group::name).collect();
    let is_used: BTreeSet<&String> = used.iter().collect();
    let unused = every.iter().filter(|name| !is_used.contains(name));
    let unused: Vec<String> = unused.cloned().collect();

    let series: Vec<Series> = groups.into_iter().flat_map(|one| one.series).collect();
    let name = match series.len() {
        1 => listed(&used),
        count => format!("the sum of {count} series {}", listed(&used)),
    };
    let name = name.trim_end().to_owned();
    Ok(Choice {
        series,
        name,
        unused,
    })
}

impl Group {
    fn name(&self) -> String {
        let query = self.meaning.query.clone();
        query.unwrap_or_else(|| self.meaning.to_string())
    }

    fn is_unused(&self, reading: &Reading) -> bool {
        let mut series = self.series.iter();
        series.any(|one| one.name.is_unused(&reading.workload))
    }

    /// Whether it makes sense to add it to the others.
    fn may_be_part(&self, reading: &Reading) -> bool {
        let is_sum = self
            .words
            .each()
            .all(|word| name::is_in("total sum all", word));
        let is_sum = is_sum && self.words.each().next().is_some();

        !(is_sum || self.words.has(AVERAGE) || self.is_unused(reading))
    }

    /// Whether it is a percentage that changes. A constant one is a target, in whatever language its heading is.
    fn may_be_utilization(&self, reading: &Reading) -> bool {
        unit::is_resource(&reading.metric)
            && self
                .series
                .iter()
                .any(|one| unit::is_percent(one, &reading.metric) && changes(one))
    }

    fn is_of(&self, workload: &str) -> bool {
        let is_own = |part: &str| {
            let rest = part.strip_prefix(workload);
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with("-*"))
        };
        let mut parts = self.meaning.texts().flat_map(|text| text.split([' ', '/']));
        !workload.is_empty() && parts.any(is_own)
    }
}

fn changes(series: &Series) -> bool {
    let mut pairs = series.samples.windows(2);
    pairs.any(|two| two[0].value != two[1].value)
}

/// The groups in the order of the file. Labels that all series share are no part of a meaning.
fn groups(all: Vec<Series>) -> Vec<Group> {
    let mut groups = Vec::<Group>::new();
    let mut places = BTreeMap::new();
    for series in all {
        let meaning = series.name.meaning();
        let place = *places.entry(meaning.to_string()).or_insert(groups.len());
        if place == groups.len() {
            groups.push(Group {
                words: series.name.words(),
                meaning,
                series: Vec::new(),
            });
        } else {
            // One query does not describe several series.
            groups[place].meaning.query = None;
        }
        groups[place].series.push(series);
    }

    let first = groups.first().map(|first| &first.meaning);
    let pod = first.and_then(Name::pod).map(str::to_owned);
    let mut shared = first.map_or_default(|one| one.labels.clone());
    shared.retain(|label| {
        let mut all = groups.iter();
        Some(&label.1) != pod.as_ref() && all.all(|group| group.meaning.labels.contains(label))
    });
    for group in &mut groups {
        group.meaning.labels.retain(|one| !shared.contains(one));
    }

    groups
}

/// The series that the user has named. The error is a pattern that matches none.
fn named(mut groups: Vec<Group>, patterns: &[String]) -> Result<Vec<Group>, &str> {
    let is_named = |pattern: &str, meaning: &Name, series: &Series| {
        let mut labels = series.name.labels.iter();
        meaning.to_string().eq_ignore_ascii_case(pattern)
            || matches(pattern, &series.name.to_string())
            || series.name.texts().any(|text| matches(pattern, text))
            || labels.any(|(key, value)| matches(pattern, &format!("{key}={value}")))
    };

    // A name from a message means that group, even if it also matches others as a pattern.
    let exact: BTreeSet<String> = groups.iter().map(Group::name).collect();
    let mut unmatched: BTreeSet<&str> = patterns.iter().map(String::as_str).collect();
    for group in &mut groups {
        let own = group.name();
        group.series.retain(|series| {
            let found = patterns.iter().filter(|pattern| {
                if *pattern != "*" && exact.contains(*pattern) {
                    **pattern == own
                } else {
                    is_named(pattern, &group.meaning, series)
                }
            });
            let found: Vec<&str> = found.map(String::as_str).collect();
            unmatched.retain(|pattern| !found.contains(pattern));
            !found.is_empty()
        });
    }

    groups.retain(|group| !group.series.is_empty());
    unmatched.first().map_or(Ok(groups), |one| Err(*one))
}

/// Whether a text matches a pattern in which `*` stands for any text. Case does not matter.
fn matches(pattern: &str, text: &str) -> bool {
    let pattern = pattern.to_lowercase();
    let text = text.to_lowercase();
    let Some((start, rest)) = pattern.split_once('*') else {
        return pattern == text;
    };
    let (middle, end) = rest.rsplit_once('*').unwrap_or(("", rest));
    let inside = text.strip_prefix(start).and_then(|it| it.strip_suffix(end));
    let found = inside.and_then(|inside| {
        let mut parts = middle.split('*');
        parts.try_fold(inside, |left, part| Some(left.split_once(part)?.1))
    });
    found.is_some()
}

/// Some exports have both a total and its parts: the row `Aggregated` of Locust, and the series
/// of a pod beside those of its containers.
fn leave_out_parts_of_totals(groups: &mut Vec<Group>, notes: &mut Vec<String>) {
    type Test = fn(&Name) -> bool;
    let is_total = |name: &Name| {
        let mut labels = name.labels.iter();
        labels.any(|(key, value)| {
            !name::is_metric(key) && name::is_in("aggregated total all", &value.to_lowercase())
        })
    };
    let is_container = |name: &Name| {
        let container = name.label("container container_name");
        name.pod().is_some() && container.is_some_and(|one| one != "POD")
    };
    let rules: [(Test, &str); 2] = [
        (is_total, "only the rows with totals are used"),
        (is_container, "only the series of containers are used"),
    ];

    for (is_kept, note) in rules {
        let all = groups.iter().flat_map(|group| &group.series);
        let kept = all.filter(|one| is_kept(&one.name));
        let metrics: BTreeSet<String> = kept.map(|one| one.name.metric.clone()).collect();
        let is_twice = |one: &Series| metrics.contains(&one.name.metric) && !is_kept(&one.name);
        if groups.iter().flat_map(|group| &group.series).any(is_twice) {
            notes.push(note.to_owned());
        }
        for group in groups.iter_mut() {
            group.series.retain(|one| !is_twice(one));
        }
    }

    groups.retain(|group| !group.series.is_empty());
}

/// Keeps the groups whose names fit the metric best. Returns whether a name gives a reason to take
/// them for the load; it is no reason that the others are something else.
fn narrow(groups: &mut Vec<Group>, reading: &Reading) -> bool {
    // An amount that stays while the percentage changes is a size, such as the cores of a node.
    let has_changing_share = groups.iter().any(|it| it.may_be_utilization(reading));

    let mut keep = |fits: &dyn Fn(&Group) -> bool| {
        let is_found = groups.iter().any(fits);
        groups.retain(|group| !is_found || fits(group));
        is_found
    };

    let metric = Words::of(&reading.metric);
    let topic = metric.topic();
    let is_resource = matches!(topic, Topic::Cpu | Topic::Memory);
    let is_plain = |group: &Group| group.words.topic() == Topic::Unknown;
    let mut is_known = keep(&|group| group.words == metric)
        || topic != Topic::Unknown
            && topic != Topic::Other
            && keep(&|group| group.words.topic() == topic)
        || !is_resource && keep(&|group| group.words.includes(&metric));
    if is_known {
        keep(&|group| group.is_of(&reading.workload));
    } else {
        is_known = keep(&|group| is_plain(group) && group.is_of(&reading.workload))
            || keep(&|group| is_plain(group) && group.meaning.metric.ends_with('*'))
            || keep(&|group| is_plain(group) && group.words.has("usage used value load"))
            || keep(&|group| group.meaning.metric == requests::OF_LOCUST)
            || is_resource
                && keep(&|group| {
                    is_plain(group) && group.words.has("utilization utilisation util")
                });
        keep(&|group| group.is_of(&reading.workload));
    }

    // Prefer pods to nodes, amounts to percentages, and plain values to statistics about them.
    keep(&|group| !group.words.has("node nodes host cluster") || group.words.has("pod container"));
    keep(&|group| {
        let is_size = has_changing_share && !group.series.iter().any(changes);
        !group.words.has(PERCENT) && !group.words.has("ratio") && !is_size
    });
    keep(&|group| !group.words.has(PERCENT) || group.may_be_utilization(reading));
    keep(&|group| {
        !group
            .words
            .has("max maximum min minimum peak std p50 p90 p95 p99 delta diff change")
    });
    if topic == Topic::Cpu {
        keep(&|group| !group.words.has("time seconds sec cumulative"));
    } else if topic == Topic::Requests {
        keep(&|group| group.words.has("per rps qps tps rpm rate throughput"));
    }

    // A total beats an average, but a count or a median next to an average is just another statistic of the same samples.
    let is_average = |group: &Group| group.words.has(AVERAGE);
    let is_statistic = |group: &Group| group.words.has("count median");
    let has_average = groups
        .iter()
        .any(|group| is_average(group) && !is_statistic(group));
    let is_total = |group: &Group| !(is_average(group) || has_average && is_statistic(group));
    if groups.iter().any(is_total) {
        groups.retain(|group| !is_average(group));
    }

    // A message suggests the first.
    groups.sort_by_key(|group| {
        let is_other = group.words.topic() == Topic::Other || group.is_unused(reading);
        (is_other, !is_average(group))
    });
    is_known
}

pub(super) fn listed(names: &[String]) -> String {
    let mut length = 0;
    let fitting = names.iter().take_while(|name| {
        let has_room = length < LISTED_MAX;
        length += name.len() + 2;
        has_room
    });
    match names.split_at(fitting.count()) {
        (first, []) => first.join(", "),
        (first, rest) => format!("{} and {} more", first.join(", "), rest.len()),
    }
}
