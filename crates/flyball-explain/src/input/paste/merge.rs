//! One autoscaler is often shown several times: as a manifest, in tables, in a description. The fullest of these is
//! explained. The others fill its gaps only where nothing that both show differs, since they may be of another moment.

use std::collections::BTreeMap;

use super::metric::{Figure, Metric};
use super::shown::{Form, Shown};

/// How many of the others are compared with the one that is explained.
const COMPARED_MAX: usize = 20;
/// An autoscaler with more metrics is not compared with another.
const METRICS_MAX: usize = 50;

/// All places where one autoscaler is shown, in the order of the text, for each autoscaler.
pub(super) fn groups(all: &[Shown]) -> Vec<Vec<&Shown>> {
    // A table often shows no namespace, and a part of a description no name.
    let mut namespaces = BTreeMap::new();
    let mut of_target = BTreeMap::new();
    for shown in all.iter().filter(|shown| shown.name.is_some()) {
        if shown.namespace.is_some() {
            namespaces.entry(&shown.name).or_insert(&shown.namespace);
        }
        if shown.target.is_some() {
            of_target.entry(&shown.target).or_insert(shown);
        }
    }
    let first = all
        .iter()
        .find(|it| it.name.is_some())
        .or_else(|| all.first());
    let only = first.filter(|first| {
        all.iter()
            .all(|it| it.name.is_none() || it.name == first.name)
    });

    let mut groups = Vec::<Vec<_>>::new();
    let mut indices = BTreeMap::new();
    for shown in all {
        let named = match shown.name {
            Some(_) => Some(shown),
            None => of_target.get(&shown.target).copied(),
        };
        let named = named.or_else(|| only.filter(|only| is_part_of(shown, only)));
        let index = named.map_or(groups.len(), |named| {
            let usual = namespaces.get(&named.name).and_then(|it| it.as_ref());
            let key = (&named.name, named.namespace.as_ref().or(usual));
            *indices.entry(key).or_insert(groups.len())
        });
        match groups.get_mut(index) {
            Some(group) => group.push(shown),
            None => groups.push(vec![shown]),
        }
    }
    groups
}

/// Whether a part without a name can be of this autoscaler. That a few of their targets are the same is not enough.
fn is_part_of(part: &Shown, whole: &Shown) -> bool {
    let counts = [part.metrics.len(), whole.metrics.len()];
    let has_same_maximum = part.max.is_some() && part.max == whole.max;
    same_spec(part, whole) && (counts.contains(&0) || counts[0] == counts[1] || has_same_maximum)
}

/// The autoscaler of a group as it is explained; `None` if the group is empty.
pub(super) fn merged(group: &[&Shown]) -> Option<Shown> {
    let mut ranked = group.to_vec();
    // The sort is stable, so of equal ones the last in the text wins.
    ranked.sort_by_key(|shown| {
        let has_figures = shown.metrics.iter().any(|it| it.figure != Figure::Unread);
        let has_status = has_figures || shown.current.is_some();
        let has_conditions = !shown.conditions.is_empty();
        (has_status, has_conditions, shown.form != Form::Mention)
    });
    let mut merged = ranked.pop()?.clone();
    for other in ranked.into_iter().rev().take(COMPARED_MAX) {
        fill(&mut merged, other);
    }
    // Each list of events repeats those of the one before, with other ages.
    if merged.events.is_empty() {
        let last = group.iter().rfind(|shown| !shown.events.is_empty());
        merged.events = last.map_or_default(|it| it.events.clone());
    }
    Some(merged)
}

fn fill(own: &mut Shown, other: &Shown) {
    or(&mut own.name, other.name.as_ref());
    or(&mut own.namespace, other.namespace.as_ref());
    or(&mut own.target, other.target.as_ref());
    if own.rest["metadata"]["labels"]
        .as_object()
        .is_none_or(serde_json::Map::is_empty)
    {
        own.rest["metadata"]["labels"] = other.rest["metadata"]["labels"].clone();
    }

    if !same_spec(own, other) {
        return;
    }

    // Only a document has the options of an autoscaler.
    if own.form == Form::Row && other.form == Form::Document {
        own.rest["metadata"]["annotations"] = other.rest["metadata"]["annotations"].clone();
    }

    let is_same_moment = same_status(own, other);
    or(&mut own.min, other.min.as_ref());
    or(&mut own.max, other.max.as_ref());
    if own.behavior.is_none() {
        own.behavior.clone_from(&other.behavior);
        own.has_tolerances = other.has_tolerances;
    }

    fill_metrics(own, other, is_same_moment);
    if is_same_moment {
        or(&mut own.current, other.current.as_ref());
        or(&mut own.desired, other.desired.as_ref());
        if own.conditions.is_empty() {
            own.conditions.clone_from(&other.conditions);
        }
    }
}

/// Takes the metrics of `other` if it shows more of them, or their types.
fn fill_metrics(own: &mut Shown, other: &Shown, is_same_moment: bool) {
    let adds = !own.has_all_metrics || other.metrics_from > own.metrics_from;
    if !adds || !other.has_all_metrics {
        return;
    }
    let places: Option<Vec<_>> = own.metrics.iter().map(|it| place(it, other)).collect();
    let Some(places) = places else {
        return;
    };
    // The status of a document has figures also if its specification is cut off.
    let statuses = &own.rest["status"]["currentMetrics"];
    let metrics = other.metrics.iter().enumerate().map(|(index, metric)| {
        match places.iter().position(|place| *place == index) {
            Some(at) => own.metrics[at].specified_as(metric),
            None if is_same_moment && statuses.is_null() => metric.clone(),
            None => Metric::of_object(&metric.spec, index, statuses, Figure::Unread),
        }
    });
    own.metrics = metrics.collect();
    own.has_all_metrics = true;
    own.metrics_from = other.metrics_from;
}

/// The index of the only metric of `other` that can be this one.
fn place(metric: &Metric, other: &Shown) -> Option<usize> {
    let mut alike = (0..other.metrics.len()).filter(|at| other.metrics[*at].is_like(metric));
    alike.next().filter(|_| alike.next().is_none())
}

fn same_spec(one: &Shown, other: &Shown) -> bool {
    let is_among = |part: &Shown, all: &Shown| {
        let is_there = |metric: &Metric| all.metrics.iter().any(|it| it.is_like(metric));
        !all.has_all_metrics
            || part.metrics.len() <= all.metrics.len() && part.metrics.iter().all(is_there)
    };
    one.metrics.len().max(other.metrics.len()) <= METRICS_MAX
        && agree(one.target.as_ref(), other.target.as_ref())
        && agree(one.min, other.min)
        && agree(one.max, other.max)
        && is_among(one, other)
        && is_among(other, one)
}

pub(super) fn same_status(one: &Shown, other: &Shown) -> bool {
    let is_there = |metric: &Metric| {
        let mut alike = other
            .metrics
            .iter()
            .filter(|it| it.is_like(metric))
            .peekable();
        let is_unread = |it: &Metric| it.figure == Figure::Unread;
        alike.peek().is_none()
            || is_unread(metric)
            || alike.any(|it| is_unread(it) || it.current() == metric.current())
    };
    agree(one.current, other.current) && one.metrics.iter().all(is_there)
}

fn agree<T: PartialEq>(one: Option<T>, other: Option<T>) -> bool {
    one.zip(other).is_none_or(|(one, other)| one == other)
}

fn or<T: Clone>(own: &mut Option<T>, other: Option<&T>) {
    if own.is_none() {
        *own = other.cloned();
    }
}
