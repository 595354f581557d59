//! Finds a backlog that is given as a curve. Other settings would have left another backlog, so no run with that curve can compare them.

use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_manifest::keda::COMPOSITE_METRIC;
use flyball_scenario::scenario::unit::Seconds;
use flyball_sim::demand::Demand;
use flyball_sim::figures;
use flyball_sim::world::{Autoscaler, World};
use flyball_text::words::harmless;
use serde::Serialize;
use serde_json::{Value, json};

/// A backlog that doesn't react to the simulated pods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FixedBacklog {
    metric: String,
    /// The outline of a scenario that simulates its queue; `None` if no queue can stand for the metric.
    pub scenario: Option<String>,
}

impl FixedBacklog {
    /// The first one of the autoscaler with this index. A constant one within its target is left out: a metric without a load gets that.
    pub fn of(world: &World, at: usize) -> Option<Self> {
        let autoscaler = &world.autoscalers[at];
        let replicas = world.workloads[autoscaler.target].replicas;

        let matters = |demand: &Demand<'_>| {
            let peak = demand.most(0);
            let lengths = demand.between(None, 0, 0, world.end + 1);
            peak > demand.limit(replicas.into()) || lengths.iter().any(|length| *length < peak)
        };
        let all = curves_of_kind(world, at, MetricKind::Backlog);
        let (index, _) = all.iter().find(|(_, demand)| matters(demand))?;

        Some(Self {
            metric: harmless(&figures::name(&autoscaler.policy.metrics[*index])),
            scenario: scenario(autoscaler, *index, Seconds(world.end)),
        })
    }

    /// Why settings can't be compared, as a clause.
    pub fn reason(&self) -> String {
        format!(
            "{} is a backlog, which depends on the pods that ran",
            self.metric
        )
    }

    /// What the user can do instead, in whole sentences.
    pub(crate) fn remedies(&self) -> [String; 2] {
        [
            self.override_remedy(),
            "For advice, simulate its queue. In place of --load, give the jobs that arrive each second and the time of a job, as in \
             --arrivals 2..10 --job-time 20s; a scenario has load.queues for that. With Prometheus, flyball backtest finds both."
                .to_owned(),
        ]
    }

    /// What the user can do if it is no backlog, as a sentence.
    pub fn override_remedy(&self) -> String {
        format!(
            "If it doesn't depend on them, add the annotation {METRIC_KIND}: {}=load.",
            self.metric
        )
    }
}

/// What is assumed about the first metric of an unknown kind.
pub fn assumed_kind(world: &World, at: usize) -> Option<String> {
    let unknown = curves_of_kind(world, at, MetricKind::Unknown);
    let mut metrics = unknown
        .iter()
        .map(|(index, _)| &world.autoscalers[at].policy.metrics[*index]);
    let name = harmless(&figures::name(metrics.find(|it| it.resource().is_none())?));

    Some(format!(
        "This assumes that {name} doesn't depend on the number of pods, which is wrong for a \
             queue's length. The annotation {METRIC_KIND} can say load or backlog."
    ))
}

/// The kind of each metric.
pub(crate) fn kinds(autoscaler: &Autoscaler) -> Vec<MetricKind> {
    let hpa = json!(*autoscaler.hpa);
    let metrics = hpa["spec"]["metrics"].as_array().into_iter().flatten();

    metrics.map(|metric| MetricKind::of(metric, &hpa)).collect()
}

/// The metrics of this kind whose values are given and not simulated, each with its index.
pub(crate) fn curves_of_kind(
    world: &World,
    at: usize,
    kind: MetricKind,
) -> Vec<(usize, Demand<'_>)> {
    let autoscaler = &world.autoscalers[at];
    let kinds = kinds(autoscaler);

    let mut demands = Demand::all(autoscaler, &world.workloads[autoscaler.target]);
    demands.retain(|(index, demand)| kinds[*index] == kind && !demand.is_queue());
    demands
}

fn scenario(autoscaler: &Autoscaler, index: usize, duration: Seconds) -> Option<String> {
    let metrics = &autoscaler.hpa.spec.metrics;
    let metric = &metrics[index].external.as_ref()?.metric;
    if metric.name == COMPOSITE_METRIC {
        return None;
    }

    let mut lines = vec![
        format!("duration: {duration}"),
        "workloads:".to_owned(),
        "- load:".to_owned(),
        "    queues:".to_owned(),
        format!("      {}:", Value::from(&*metric.name)),
        "        arrivals: ARRIVALS  # a number, or {csv: arrivals.csv}".to_owned(),
        "        serves: SERVES".to_owned(),
    ];

    let labels = &json!(metric.selector)["matchLabels"];
    if labels.is_object() && autoscaler.keda.is_none() {
        lines.push(format!("        labels: {labels}"));
    }
    if metrics.len() > 1 {
        lines.push("    # add the loads of the other metrics".to_owned());
    }
    lines.push("  deployment: WORKLOAD      # paste its manifest".to_owned());
    lines.push("  hpa: AUTOSCALER           # paste the HPA or ScaledObject".to_owned());

    Some(lines.iter().map(|line| harmless(line) + "\n").collect())
}
