//! Makes a simulation of an autoscaler and its recorded load: a world, the edits of the past, or a scenario file. It judges nothing.
//!
//! The pod has one container with the amounts of all, because only the sum of their usage is read.

use std::sync::Arc;

use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::simulation::annotations::{ACCEPTABLE_WAIT, START_TIME};
use flyball_api::{autoscaling, time};
use flyball_scenario::scenario::keda::add_operator;
use flyball_scenario::scenario::of_manifests::age::apply_metric_age;
use flyball_scenario::scenario::read::Document;
use flyball_scenario::scenario::resolution::RESOLUTION_FIELDS;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::run::Edit;
use flyball_sim::table::Table;
use flyball_sim::world::World;
use flyball_workloads::load::curve::{Nano, UNIT, amount};
use flyball_workloads::pod_life::probes;
use serde_json::{Value, json};

use crate::Options;
use crate::metric::{Aim, Metric, MetricType};
use crate::past::Past;
use crate::pod::Amount;
use crate::queue::QueueMetrics;
use crate::queue::jobs::Jobs;
use crate::subject::Subject;

/// The seconds before the start that samples look back at most.
const BEFORE: i32 = 60;

const GRACE: &str = "terminationGracePeriodSeconds";

/// One autoscaler with one form of its pods.
pub(crate) struct Model<'m> {
    pub subject: &'m Subject,
    pub metrics: Vec<Metric>,
    pub pod: AdmittedPod,
    /// The number of pods, if it has no autoscaler.
    pub fixed_pods: Option<i32>,
    pub past: &'m Past,
    pub options: &'m Options,
    /// The factor by which the load that the pods share is calibrated.
    pub load_factor: f64,
    /// The jobs that are simulated in place of these recorded metrics.
    pub queue: Option<(&'m Jobs, QueueMetrics)>,
}

impl Model<'_> {
    /// The seconds that a pod takes to become ready: the median of the record, or else what its probes say.
    pub(crate) fn startup(&self) -> i64 {
        // A pod that was unready later has the time of that change.
        let usual = |seconds: &f64| (0.0..3600.0).contains(seconds);
        let mut known: Vec<f64> = self.past.startups.iter().copied().filter(usual).collect();
        known.sort_by(f64::total_cmp);
        let probed = || 1 + probes::ready_seconds(self.subject.pod()).unwrap_or(1);
        let median = known.get(known.len() / 2);
        median.map_or_else(probed, |seconds| seconds.round() as i64)
    }

    /// The world with today's settings and the recorded load.
    pub(crate) fn world(&self) -> Result<World, String> {
        self.world_with(|_, values| values.to_vec())
    }

    /// The world of the replay, and what was edited in it. Where a request was different, the load is scaled, so that it has the
    /// same utilization with today's request.
    pub(crate) fn replay(&self) -> Result<(World, Vec<Edit>), String> {
        let past = self.past;
        let world = self.world_with(|metric, values| {
            let mut values = values.to_vec();
            let ends = past.pods.iter().skip(1).map(|(from, _)| *from);
            for ((from, then), to) in past.pods.iter().zip(ends.chain([values.len()])) {
                let both = request(&self.pod, metric).zip(request(then, metric));
                let factor = both.map_or(1.0, |(today, then)| today / then);
                values[*from..to].iter_mut().for_each(|it| *it *= factor);
            }
            values
        })?;

        let mut edits = Vec::new();
        for step in 0..past.places.len() {
            let differs = |it: &Vec<f64>| it[step].to_bits() != it[step - 1].to_bits();
            if step == 0 || past.settings.iter().any(differs) {
                let hpa = autoscaling::stored(&self.hpa_at(step)).map_err(|why| why.to_string())?;
                let autoscaler = world.autoscalers[0].with(hpa);
                edits.push(Edit::spec(past.second(step), autoscaler));
            }
            if past.is_seam(step) {
                edits.push(Edit::size(past.second(step), past.desired[step] as i32));
            }
        }

        Ok((world, edits))
    }

    /// The scenario with today's settings and the recorded load, for `flyball simulate` and `flyball tune`.
    pub(crate) fn scenario(&self) -> Value {
        self.scenario_with(self.past.second(self.past.places.len()), |values| {
            let point = |(step, value)| json!([self.past.second(step), quantity(value)]);
            let points: Vec<_> = values.iter().copied().enumerate().map(point).collect();
            json!({"steps": points})
        })
    }

    /// A scenario would take much longer to read its loads, so they are put in as tables.
    fn world_with(&self, values: impl Fn(&Metric, &[f64]) -> Vec<f64>) -> Result<World, String> {
        let text = self.scenario_with(1, |_| json!(1)).to_string();
        let document = Document::read(text.as_bytes(), &|_| Err(String::new()));
        let scenario = document.and_then(|document| document.scenario());
        let scenario = scenario.map_err(|refused| {
            let problems = refused
                .0
                .iter()
                .map(|it| format!("{}: {}", it.field, it.message));
            format!("it is invalid: {}", problems.collect::<Vec<_>>().join("; "))
        })?;

        let mut world = scenario.world().map_err(|why| why.to_string())?;
        let end = self.past.second(self.past.places.len());
        let step = self.past.second(1);
        world.end = end - 1;

        let loads = &mut Arc::make_mut(&mut world.workloads[0]).loads;
        for (metric, recorded) in self.loads() {
            let nano = |value: f64| (value * UNIT as f64).round() as Nano;
            let values: Vec<Nano> = self
                .shared(metric, values(metric, recorded))
                .into_iter()
                .map(nano)
                .collect();

            let series = match &metric.source {
                MetricType::Cpu | MetricType::Memory => None,
                MetricType::Pods => Some(&mut loads.pods),
                MetricType::External => Some(&mut loads.external),
                MetricType::Object(key) => loads.objects.get_mut(key),
            };
            let table = match (series, &metric.source) {
                (Some(all), _) => all.get_mut(&metric.name).map(|it| &mut it[0].table),
                (None, MetricType::Memory) => loads.each.get_mut(&metric.name),
                (None, _) => loads.resources.get_mut(&metric.name),
            };
            if let Some(table) = table {
                *table = Arc::new(Table::of_steps(&values, step, -BEFORE));
            }
        }

        if let Some((jobs, _)) = &self.queue {
            world.set_arrivals(&jobs.each_second());
        }
        Ok(world)
    }

    /// Today's target of the metric with this index.
    pub(crate) fn target(&self, index: usize) -> Option<f64> {
        let Metric { part, aim, .. } = self.metrics.get(index)?;
        let target = &self.subject.hpa["spec"]["metrics"][index][part]["target"];
        Some(amount(&target[aim.field()]).ok()? as f64 / UNIT as f64)
    }

    /// Each metric with its recorded load, unless it is simulated.
    pub(crate) fn loads(&self) -> impl Iterator<Item = (&Metric, &[f64])> {
        let given = self
            .metrics
            .iter()
            .filter(|metric| !self.is_simulated(metric));
        given.filter_map(|metric| {
            let mut all = self.past.loads.iter();
            let (_, values) = all.find(|(known, _)| known.shares_load(metric))?;
            Some((metric, &values[..]))
        })
    }

    /// Whether a metric is that of the simulated queue.
    pub(crate) fn is_simulated(&self, metric: &Metric) -> bool {
        self.queue
            .as_ref()
            .is_some_and(|(_, metrics)| metrics.has(metric))
    }

    /// The part of a recorded load that the pods share.
    fn shared(&self, metric: &Metric, mut values: Vec<f64>) -> Vec<f64> {
        if let Some(idle) = self.past.idle(metric) {
            let both = values.iter_mut().zip(&self.past.ready);
            both.for_each(|(value, ready)| *value = (*value - idle * ready).max(0.0));
        }
        if metric.source != MetricType::Memory {
            for value in &mut values {
                *value *= self.load_factor;
            }
        }
        values
    }

    fn scenario_with(&self, duration: i32, curve: impl Fn(&[f64]) -> Value) -> Value {
        let mut load = json!({"idle": {"cpu": 0, "memory": 0}});
        for (metric, values) in self.loads() {
            let part = match &metric.source {
                MetricType::Cpu => &mut load,
                MetricType::Memory => &mut load["each"],
                MetricType::Pods => &mut load["pods"],
                MetricType::External => &mut load["external"],
                MetricType::Object(key) => &mut load["objects"][key],
            };
            part[&metric.name] = curve(&self.shared(metric, values.to_vec()));
            if let Some(idle) = self.past.idle(metric) {
                load["each"]["cpu"] = quantity(idle);
            }
        }

        let mut scrape = self.subject.shown.scrape();
        let has_resource = self.metrics.iter().any(Metric::is_resource);
        if let Some(every) = self.options.metric_resolution.filter(|_| has_resource) {
            for field in RESOLUTION_FIELDS {
                scrape[field] = every.to_string().into();
            }
        }

        let mut workload = json!({
            "load": load,
            "startup": self.startup(),
            "scrape": scrape,
            "deployment": self.workload(),
            "hpa": self.hpa(),
        });

        // If more pods ran than the quota allows today, it was larger then.
        let had_room = |quota: &i32| {
            self.past
                .ready
                .iter()
                .all(|pods| *pods <= f64::from(*quota))
        };
        if let Some(quota) = self.subject.quota.filter(had_room) {
            workload["quota"] = quota.into();
        }

        if let Some((jobs, metrics)) = &self.queue {
            workload["load"]["queues"][&metrics.name] = jobs.in_scenario();
            workload["shutdown"] = jobs.shutdown_seconds().into();
            apply_metric_age(&self.subject.manifest, &mut workload);

            // The advice must then also hold for slower pods.
            if self.past.startups.is_empty() && probes::ready_seconds(self.subject.pod()).is_none()
            {
                workload["startup"] = Value::Null;
            }

            if let Some(grace) = self.subject.pod().get(GRACE) {
                workload["deployment"]["spec"]["template"]["spec"][GRACE] = grace.clone();
            }
        }

        let mut controller = json!(
            (self.subject.shown).controller(&self.options.controller, self.subject.scaled_by)
        );
        if let Some(profile) = &self.options.profile {
            controller["profile"] = profile.as_str().into();
        }
        json!({"duration": duration, "controller": controller, "workloads": [workload]})
    }

    /// Only a StatefulSet creates its pods differently from a Deployment.
    fn kind(&self) -> &'static str {
        match self.subject.target().0.as_str() {
            "statefulset" => "StatefulSet",
            _ => "Deployment",
        }
    }

    fn workload(&self) -> Value {
        let mut named = self.metrics.iter().map(|metric| &metric.container);
        let name = named.find(|name| !name.is_empty()).map_or("app", |it| it);

        let mut resources = json!({});
        for metric in &self.metrics {
            let amounts = match metric.source {
                MetricType::Cpu => &[
                    ("requests", Amount::CpuRequest),
                    ("limits", Amount::CpuLimit),
                ][..],
                MetricType::Memory => &[("requests", Amount::MemoryRequest)],
                _ => &[],
            };
            for (part, which) in amounts {
                if let Some(value) = which.of(&self.pod, &metric.container) {
                    resources[part][&metric.name] = quantity(value);
                }
            }
        }

        // Without an autoscaler, a container may lack its request. Any usage is then above it.
        if self.fixed_pods.is_some() {
            resources["requests"]["cpu"] = quantity(PodSize::of(&self.pod).cores.max(0.001));
        }

        let labels = json!({"app": "backtest"});
        let containers = json!([{"name": name, "image": name, "resources": resources}]);
        let mut spec = json!({
            "replicas": self.fixed_pods.unwrap_or(self.past.desired[0] as i32),
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
        });
        if let Some(policy) = self.subject.workload.get("podManagementPolicy") {
            spec["podManagementPolicy"] = policy.clone();
        }

        let metadata =
            json!({"name": self.subject.target().1, "namespace": self.subject.namespace()});
        let mut workload = json!({"apiVersion": "apps/v1", "kind": self.kind(), "metadata": metadata, "spec": spec});
        self.subject.availability.write_to(&mut workload);
        workload
    }

    /// Today's autoscaler. The record has one load for each metric, so they need no selectors.
    fn hpa(&self) -> Value {
        let mut hpa = self.subject.hpa_with_kinds();
        let name = self.subject.target().1;
        hpa["spec"]["scaleTargetRef"] =
            json!({"apiVersion": "apps/v1", "kind": self.kind(), "name": name});
        if let Value::Object(metadata) = &mut hpa["metadata"] {
            metadata.remove("ownerReferences");
        }

        if let Some(pods) = self.fixed_pods {
            for bound in ["minReplicas", "maxReplicas"] {
                hpa["spec"][bound] = pods.into();
            }
        }

        let start = time::print(self.past.time(0) * 1000);
        hpa["metadata"]["annotations"][START_TIME] = start.as_str().into();

        // With other settings, a queue can be empty at other times, and KEDA then scales to zero.
        if let Some((jobs, _)) = &self.queue {
            if let Some(wait) = jobs.queue.wait {
                hpa["metadata"]["annotations"][ACCEPTABLE_WAIT] = format!("{wait}s").into();
            }
            if let Some(operator) = self.subject.waking_operator() {
                add_operator(&mut hpa, operator, start);
            }
        }

        for (index, metric) in self.metrics.iter().enumerate() {
            let settings = &mut hpa["spec"]["metrics"][index][&metric.part];
            if let Some(Value::Object(fields)) = settings.get_mut("metric") {
                fields.remove("selector");
            }
        }
        hpa
    }

    /// The same with the bounds and targets that were recorded at a step.
    fn hpa_at(&self, step: usize) -> Value {
        let mut hpa = self.hpa();
        let values = self.past.settings.iter().map(|column| column[step]);
        for (index, value) in values.enumerate().filter(|(_, value)| *value > 0.0) {
            let Some(number) = index.checked_sub(2) else {
                hpa["spec"][["minReplicas", "maxReplicas"][index]] = json!(value as i32);
                continue;
            };
            let Metric { part, aim, .. } = &self.metrics[number];
            hpa["spec"]["metrics"][number][part]["target"][aim.field()] = match aim {
                Aim::Utilization => json!(value as i32),
                Aim::Average | Aim::Value => quantity(value),
            };
        }
        hpa
    }
}

/// The request that the target of a metric is a part of; `None` if it is no utilization, or there is no request.
pub(crate) fn request(pod: &AdmittedPod, metric: &Metric) -> Option<f64> {
    let which = match (&metric.source, metric.aim) {
        (MetricType::Cpu, Aim::Utilization) => Amount::CpuRequest,
        (MetricType::Memory, Aim::Utilization) => Amount::MemoryRequest,
        _ => return None,
    };
    which.of(pod, &metric.container)
}

fn quantity(value: f64) -> Value {
    format!("{:.0}m", value * 1000.0).into()
}
