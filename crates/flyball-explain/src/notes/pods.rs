//! Traps around pods: whose they are, how many there are, and which of them carry the load.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::pod::Pod;
use flyball_core::groups::Class;
use flyball_core::metric::Aim;
use flyball_core::safer::SaferRule;
use flyball_core::time::Instant;

use crate::notes::owner;
use crate::statement::Statement;
use crate::view::{MetricView, View};
use crate::words::{are, count, list, number, quantity};

/// How many times the average a pod must use to be called hot.
const HOT: f64 = 1.5;

/// Pods that the selector matches and the target doesn't own, and pods beyond or below the wanted number.
pub(crate) fn whose(view: &View<'_>) -> Vec<Statement> {
    if view.recommended.is_none() && view.metrics.iter().all(|metric| metric.failure.is_none()) {
        return Vec::new();
    }

    let situation = view.situation;
    let alive =
        |pod: &&Pod| pod.status.phase != "Failed" && pod.metadata.deletion_timestamp.is_none();
    let pods: Vec<&Pod> = situation.pods.iter().filter(alive).collect();
    let (own, foreign): (Vec<&Pod>, Vec<&Pod>) =
        pods.iter().partition(|pod| owner::is_own(view, pod));

    let mut notes = Vec::new();
    let rules = view.inputs.policy.settings.options.safer;
    if !foreign.is_empty() && !rules.has(SaferRule::CountOwnedPodsOnly) {
        let owners: BTreeSet<_> = foreign
            .iter()
            .map(|pod| owner::name(situation, pod))
            .collect();
        let owners: Vec<_> = owners.into_iter().collect();
        let target = &situation.hpa.spec.scale_target_ref;
        let text = format!(
            "{} of the {} that count don't belong to {}/{} but to {}, because its selector matches them too; {} its own",
            foreign.len(),
            count(pods.len() as i64, "pod"),
            target.kind,
            target.name,
            list(&owners),
            are(own.len() as i64)
        );
        let field = format!("{}/{} spec.selector", target.kind, target.name);
        notes.push(
            Statement::new("foreign-pods-counted", text)
                .pods(&names(&foreign))
                .field(field),
        );
    }
    notes.extend(finished(view));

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
        notes.push(Statement::new("surge-pod-counted", text).pods(&names(&newest)));
    } else if exist < wanted_pods && !situation.pods.is_empty() {
        let text = format!(
            "only {} of the {} {}",
            count(exist, "pod"),
            count(wanted, "desired replica"),
            if exist == 1 { "exists" } else { "exist" }
        );
        notes.push(Statement::new("fewer-pods-than-replicas", text));
    }
    notes
}

/// Pods that ended well still count, as pods without a figure.
fn finished(view: &View<'_>) -> Option<Statement> {
    let metric = view.metrics.iter().find(|metric| metric.refill.is_some())?;
    let missing = view.pods_of(metric, Class::Missing);
    let ended: Vec<_> = missing
        .into_iter()
        .filter(|pod| pod.status.phase == "Succeeded")
        .collect();
    if ended.is_empty() {
        return None;
    }
    let text = format!(
        "{} ended well, and such pods still count, as pods without metrics: {}",
        count(ended.len() as i64, "pod"),
        list(&names(&ended))
    );
    Some(Statement::new("terminal-pods-counted", text).pods(&names(&ended)))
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

/// Start-up taken for load, and load that an average hides.
pub(super) fn load(view: &View<'_>) -> Vec<Statement> {
    let mut notes = Vec::new();
    for metric in &view.metrics {
        notes.extend(start_up(view, metric));
        notes.extend(hot(view, metric));
        notes.extend(ratio_of_sums(view, metric));
        notes.extend(unready_but_counted(view, metric));
        notes.extend(extraneous(metric));
    }
    notes
}

/// What a pod uses in percent of its request, or of the target where requests don't matter.
pub(crate) fn percent(metric: &MetricView<'_>, pod: &Pod) -> Option<f64> {
    let sample = metric.samples()?.get(pod.metadata.name.as_str())?;
    let request = match metric.metric.aim() {
        Aim::Utilization(_) => {
            let resource = metric.metric.resource()?;
            let requests = flyball_bridge::pod::requests(pod);
            let pod_level = flyball_core::request::PodLevel::Honoured;
            requests
                .of(resource, metric.metric.container(), pod_level)
                .ok()?
        }
        Aim::AverageValue(target) => target,
        _ => return None,
    };
    (request > 0).then(|| sample.value as f64 * 100.0 / request as f64)
}

fn start_up(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let target = metric.first?.target as f64;
    let warm = view.inputs.policy.settings.cpu_initialization;
    let is_cpu = metric
        .metric
        .resource()
        .is_some_and(|resource| **resource == *"cpu");
    if !is_cpu || !metric.is_utilization() {
        return None;
    }

    let is_young = |pod: &&Pod| {
        let start = pod.status.start_time.map(|time| Instant(time.millis()));
        start.is_some_and(|start| start.plus(warm) > view.inputs.now)
    };
    let counted = view.pods_of(metric, Class::Counted).into_iter();
    let (young, old): (Vec<_>, Vec<_>) = counted.partition(is_young);
    // If the older pods use as much, it is load.
    let old = old.iter().filter_map(|pod| percent(metric, pod));
    let usual = old.reduce(f64::max)?.max(target);
    let busy = young.into_iter().filter_map(|pod| {
        Some((pod, percent(metric, pod)?)).filter(|(_, used)| *used > usual * HOT)
    });
    let busy: Vec<_> = busy.collect();
    let (first, used) = busy.first()?;

    let pods: Vec<_> = busy
        .iter()
        .map(|(pod, _)| pod.metadata.name.as_str())
        .collect();
    let has_probe = first
        .spec
        .containers
        .iter()
        .any(|container| container.readiness_probe.is_some());

    let mut text = format!(
        "{} just started and already {} as load, {} with {}% of its request",
        count(pods.len() as i64, "pod"),
        if pods.len() == 1 { "counts" } else { "count" },
        pods.first().copied().unwrap_or_default(),
        number(used.round())
    );
    if !has_probe {
        text += "; without a readiness probe, a pod is ready as soon as it runs";
    }

    let said = Statement::new("startup-cpu-counted", text)
        .also(!has_probe, "no-readiness-gate")
        .pods(&pods);
    Some(said.field("spec.template.spec.containers[].readinessProbe"))
}

fn hot(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let measure = metric
        .first
        .filter(|measure| measure.ratio <= 1.0 && metric.is_utilization())?;

    let counted = view.pods_of(metric, Class::Counted);
    let used = counted
        .iter()
        .filter_map(|pod| Some((pod.metadata.name.as_str(), percent(metric, pod)?)));
    let is_hot =
        |used: f64| used >= 100.0_f64.max(measure.target as f64) && used > measure.value * HOT;
    let (hot, cool): (Vec<_>, Vec<_>) = used.partition(|(_, used)| is_hot(*used));
    let least = hot
        .iter()
        .map(|(_, used)| *used)
        .fold(f64::INFINITY, f64::min);
    if hot.is_empty() || cool.is_empty() {
        return None;
    }

    let others = cool.iter().map(|(_, used)| *used).sum::<f64>() / cool.len() as f64;
    let pods: Vec<_> = hot.iter().map(|(name, _)| *name).collect();
    let text = format!(
        "the average hides {} that use {}% of their {} request or more, while the others use {}%: {}",
        count(pods.len() as i64, "pod"),
        number(least.floor()),
        metric.metric_name(),
        number(others.round()),
        list(&pods)
    );
    Some(Statement::new("hot-subset-hidden-by-average", text).pods(&pods))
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
        Statement::new("ratio-of-sums", text)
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
    Some(Statement::new("unready-pods-counted", text).pods(&names(&pods)))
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
        Statement::new("extraneous-sample", text)
            .field(metric.target_path().replace(".target", ".metric.selector")),
    )
}

fn names<'a>(pods: &[&'a Pod]) -> Vec<&'a str> {
    pods.iter().map(|pod| pod.metadata.name.as_str()).collect()
}
