//! Remarks on how many pods there are, and which of them count.

use std::collections::BTreeMap;

use flyball_api::pod::Pod;
use flyball_core::groups::Class;

use crate::evidence::owner;
use crate::evidence::usage::{names, percent};
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::{count, list, number, quantity};

/// Pods beyond the desired number.
pub(super) fn number_of_pods(view: &View<'_>) -> Vec<Statement> {
    if view.recommended.is_none() && view.metrics.iter().all(|metric| metric.failure.is_none()) {
        return Vec::new();
    }

    let (own, _) = owner::own_and_foreign(view);
    let mut notes = Vec::new();

    let wanted = view.from();
    let exist = own.len() as i64;
    let wanted_pods = i64::from(wanted);
    if exist > wanted_pods && wanted > 0 {
        let newest = newest_set(&own);
        let text = format!(
            "{exist} pods match for {}, as in a rollout; the newest are {}",
            count(wanted, "replica"),
            list(&names(&newest))
        );
        notes.push(Statement::new(Id::SurgePodCounted, text).pods(&names(&newest)));
    }
    notes
}

/// The pods of the owner that was the last to start one.
fn newest_set<'a>(pods: &[&'a Pod]) -> Vec<&'a Pod> {
    let mut sets: BTreeMap<&str, Vec<&Pod>> = BTreeMap::new();
    for pod in pods {
        let owner = pod
            .metadata
            .controller()
            .map_or("", |owner| owner.name.as_str());
        sets.entry(owner).or_default().push(pod);
    }
    let started = |pods: &[&Pod]| pods.iter().filter_map(|pod| pod.status.start_time).min();
    // Pods without a start are the newest of all.
    let newest = sets
        .into_values()
        .max_by_key(|pods| (started(pods).is_none(), started(pods)));
    newest.unwrap_or_default()
}

/// What an average is made of.
pub(super) fn load(view: &View<'_>) -> Vec<Statement> {
    let mut notes = Vec::new();
    for metric in &view.metrics {
        notes.extend(ratio_of_sums(view, metric));
        notes.extend(unready_but_counted(view, metric));
        notes.extend(extraneous(metric));
    }
    notes
}

/// If requests differ, utilization is not the mean of the pods' percentages.
fn ratio_of_sums(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    /// A smaller difference, in points, is rounding or of no interest.
    const POINTS_MIN: f64 = 5.0;
    let measure = metric.first.filter(|_| metric.is_utilization())?;
    let counted = view.pods_of(metric, Class::Counted);
    let percents: Vec<_> = counted
        .iter()
        .filter_map(|pod| percent(metric, pod))
        .collect();
    let mean = percents.iter().sum::<f64>() / percents.len() as f64;
    ((mean - measure.value).abs() >= POINTS_MIN).then(|| {
        let text = format!(
            "the pods have different requests, and utilization is a ratio of sums: {} \
             used of {} requested is {}%, while the mean of their percentages is {}%",
            quantity(measure.usage, metric.unit()),
            quantity(measure.request, metric.unit()),
            number(measure.value),
            number(mean.round())
        );
        Statement::new(Id::RatioOfSums, text)
    })
}

fn unready_but_counted(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    metric.first?;
    let is_unready = |pod: &&Pod| {
        let mut conditions = pod.status.conditions.iter();
        conditions.any(|condition| condition.kind == "Ready" && condition.status == "False")
    };
    let pods: Vec<_> = view
        .pods_of(metric, Class::Counted)
        .into_iter()
        .filter(is_unready)
        .collect();
    if pods.is_empty() {
        return None;
    }
    let text = format!(
        "unready pods still count if they were ready before, or if the metric is not CPU: {}",
        list(&names(&pods))
    );
    Some(Statement::new(Id::UnreadyPodsCounted, text).pods(&names(&pods)))
}

fn extraneous(metric: &MetricView<'_>) -> Option<Statement> {
    let strays = metric
        .counts
        .filter(|counts| counts.extraneous > 0 && !metric.is_utilization())?
        .extraneous;
    let text = format!(
        "{} of {} whose pod doesn't exist is part of the average",
        count(strays, "value"),
        metric.name()
    );
    Some(
        Statement::new(Id::ExtraneousSample, text)
            .field(metric.target_path().replace(".target", ".metric.selector")),
    )
}
