//! A service with its objects and its record, as a backtest of a cluster has it. The tests inside the crate use it, too.
#![allow(clippy::unwrap_used, reason = "a test that can't continue fails")]
#![allow(dead_code, reason = "each of its two users only needs a part")]

use flyball_advice::advice::{Advice, Request, Tradeoffs, advise};
use flyball_advice::case::Case;
use flyball_advice::case::goal::Goal;
use flyball_advice::case::record::container::{ContainerRecord, OomKill};
use flyball_advice::case::record::cpu_use::{CpuUse, STEP_SECONDS, UseStep};
use flyball_advice::case::record::cuts::{Cut, CutState};
use flyball_advice::case::record::memory::{MemoryRecord, RECORD_HOURS};
use flyball_advice::case::record::{Record, StartRecord};
use flyball_advice::review::{ProposalReview, review};
use flyball_advice::sized_value::{Resource, SizedValue};
use flyball_manifest::scaled_workload::{
    AutoscalerObjects, Input, ObjectSource, ScaledWorkload, WorkloadObjects,
};
use flyball_scenario::scenario::of_manifests::shown::Shown;
use flyball_scenario::scenario::read::Document;
use flyball_sim::demand::Demand;
use flyball_sim::world::World;
use serde_json::{Value, json};

pub(crate) const MIB: f64 = 1_048_576.0;

#[derive(Clone)]
pub(crate) struct Service {
    pub hpa: Value,
    pub workload: Value,
    pub load: Value,
    pub days: i32,
    pub others: Vec<Value>,
    pub source: ObjectSource,
    pub record: Record,
    /// Whether `hpa` is real. Otherwise it stands in for a fixed number of pods.
    pub has_autoscaler: bool,
    /// If the record gets its CPU use from the load: the busiest pod as a multiple of the mean one.
    pub imbalance: Option<f64>,
    /// The load of the week before the replay, as a multiple of the replayed one.
    pub earlier_load: f64,
    pub keep: Vec<String>,
    pub unknown: Vec<String>,
    pub goal: Goal,
}

pub(crate) fn memory(mib: impl Fn(usize) -> f64, hours: usize) -> MemoryRecord {
    let hourly: Vec<_> = (0..hours).map(|hour| mib(hour) * MIB).collect();
    MemoryRecord {
        oldest: hourly.clone(),
        hourly_peaks: hourly,
    }
}

/// So many `cores` in the mean pod for each step.
pub(crate) fn cpu_use(cores: &[f64], imbalance: f64, replicas: f64) -> CpuUse {
    let steps = cores.iter().zip(1..).map(|(mean, number)| UseStep {
        end: number * STEP_SECONDS,
        busiest: imbalance * mean,
        mean: *mean,
        replicas,
    });
    CpuUse {
        steps: steps.collect(),
    }
}

pub(crate) fn utilization(resource: &str, percent: i32) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": percent});
    json!({"type": "Resource", "resource": {"name": resource, "target": target}})
}

pub(crate) fn wave(low: &str, high: &str) -> Value {
    json!({"sine": {"low": low, "high": high, "period": "24h"}})
}

pub(crate) fn noisy(base: &str, amplitude: &str) -> Value {
    json!({"sum": [base, {"noise": {"amplitude": amplitude, "every": "4m"}}]})
}

/// A load that rises at once for ten minutes.
pub(crate) fn burst(base: &str, peak: &str) -> Value {
    json!({"spike": {"base": base, "peak": peak, "start": "600m", "end": "610m"}})
}

impl Service {
    /// Three pods of one core and 2Gi, which each use up to 200m and 500Mi.
    pub(crate) fn idle() -> Self {
        let labels = json!({"app": "web"});
        let resources =
            json!({"requests": {"cpu": "1", "memory": "2Gi"}, "limits": {"memory": "4Gi"}});
        let app = json!({"name": "app", "image": "web", "resources": resources});
        let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [app]}});
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        let start = StartRecord {
            seconds: 30.0,
            cpu_seconds: 10.0,
            warm_up_cores: 0.0,
        };

        let app_record = ContainerRecord {
            memory: Input::Read(memory(|_| 500.0, RECORD_HOURS)),
            oom_kills: Input::Read(Vec::new()),
            start: Input::Read(start),
            ..ContainerRecord::default()
        };

        Self {
            hpa: json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"},
                "spec": {"scaleTargetRef": target, "minReplicas": 3, "maxReplicas": 10, "metrics": [utilization("cpu", 70)]}}),
            workload: json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
                "spec": {"replicas": 3, "selector": {"matchLabels": labels}, "template": template}}),
            load: json!({"cpu": {"sine": {"low": "200m", "high": "600m", "period": "24h"}}}),
            days: 1,
            others: Vec::new(),
            source: ObjectSource::Cluster,
            record: Record {
                containers: [("app".to_owned(), app_record)].into(),
                ..Record::default()
            },
            has_autoscaler: true,
            imbalance: Some(1.0),
            earlier_load: 1.0,
            keep: Vec::new(),
            unknown: Vec::new(),
            goal: Goal::default(),
        }
    }

    /// A week of twelve such pods, whose requests stay.
    pub(crate) fn with_many_pods() -> Self {
        let mut case = Self::idle();
        case.set_pods(12, 20);
        case.days = 7;
        case.keep.push("resources".to_owned());
        case
    }

    /// So many such pods without an autoscaler.
    pub(crate) fn fixed(replicas: i32) -> Self {
        Self::idle().changed(|it| it.remove_autoscaler(replicas))
    }

    pub(crate) fn remove_autoscaler(&mut self, replicas: i32) {
        let target = json!({"type": "AverageValue", "averageValue": "1m"});
        self.has_autoscaler = false;
        self.set_pods(replicas, replicas);
        self.hpa["spec"]["metrics"] =
            json!([{"type": "Resource", "resource": {"name": "cpu", "target": target}}]);
    }

    /// The record of a container.
    pub(crate) fn past(&mut self, container: &str) -> &mut ContainerRecord {
        self.record
            .containers
            .entry(container.to_owned())
            .or_default()
    }

    /// A sidecar that uses these cores and MiB all the time.
    pub(crate) fn add_recorded_sidecar(&mut self, resources: &Value, cores: f64, mib: f64) {
        self.add_sidecar(resources);
        let pods = self.hpa["spec"]["minReplicas"].as_f64().unwrap();
        *self.past("proxy") = ContainerRecord {
            cpu: Input::Read(cpu_use(&vec![cores; 4032], 1.0, pods)),
            memory: Input::Read(memory(|_| mib, RECORD_HOURS)),
            ..self.past("app").clone()
        };
        self.past("proxy").start = Input::Read(StartRecord {
            seconds: 30.0,
            cpu_seconds: 0.1,
            warm_up_cores: 0.0,
        });
    }

    /// A value of the main container that was lowered a week ago.
    pub(crate) fn add_cut(&mut self, resource: Resource, before: i64, state: CutState) {
        self.record.cuts.push(Cut {
            value: SizedValue::Container("app".to_owned(), resource),
            before,
            days_ago: 7,
            state,
        });
    }

    pub(crate) fn add_node(&mut self, cpu: &str, memory: &str) {
        self.others.push(
            json!({"kind": "Node", "status": {"allocatable": {"cpu": cpu, "memory": memory}}}),
        );
    }

    pub(crate) fn set_pods(&mut self, minimum: i32, maximum: i32) {
        self.hpa["spec"]["minReplicas"] = minimum.into();
        self.hpa["spec"]["maxReplicas"] = maximum.into();
        self.workload["spec"]["replicas"] = minimum.into();
    }

    pub(crate) fn app(&mut self) -> &mut Value {
        &mut self.workload["spec"]["template"]["spec"]["containers"][0]
    }

    pub(crate) fn add(&mut self, kind: &str, spec: &Value) {
        self.others
            .push(json!({"kind": kind, "metadata": {"name": "team"}, "spec": spec}));
    }

    pub(crate) fn add_sidecar(&mut self, resources: &Value) {
        let containers =
            json!([self.app(), {"name": "proxy", "image": "proxy", "resources": resources}]);
        self.workload["spec"]["template"]["spec"]["containers"] = containers;
    }

    pub(crate) fn add_unread(&mut self, resource: &str) {
        self.others
            .push(json!({"kind": "UnreadResource", "metadata": {"name": resource}}));
    }

    pub(crate) fn add_pod(&mut self, change: impl Fn(&mut Value)) {
        let mut pod = self.workload["spec"]["template"].clone();
        pod["kind"] = "Pod".into();
        pod["status"] = json!({"phase": "Running"});
        change(&mut pod);
        self.others.push(pod);
    }

    pub(crate) fn pass_to_program(&mut self, request: &str) {
        let source = json!({"resourceFieldRef": {"resource": request}});
        self.app()["env"] = json!([{"name": "SIZE", "valueFrom": source}]);
    }

    pub(crate) fn set_memory(&mut self, record: MemoryRecord) {
        self.past("app").memory = Input::Read(record);
    }

    pub(crate) fn set_killed(&mut self) {
        self.past("app").oom_kills = Input::Read(vec![OomKill {
            at: 0,
            limit: Some(4096.0 * MIB),
        }]);
    }

    pub(crate) const fn set_throttled(&mut self) {
        self.record.may_be_throttled = true;
    }

    pub(crate) fn set_target(&mut self, percent: i32) {
        self.hpa["spec"]["metrics"] = json!([utilization("cpu", percent)]);
    }

    pub(crate) fn set_start(&mut self, cpu_seconds: f64, warm_up_cores: f64) {
        self.past("app").start = Input::Read(StartRecord {
            seconds: 30.0,
            cpu_seconds,
            warm_up_cores,
        });
    }

    pub(crate) fn add_memory_target(&mut self, percent: i32, mib: i32) {
        self.hpa["spec"]["metrics"] =
            json!([utilization("cpu", 70), utilization("memory", percent)]);
        self.load["each"] = json!({"memory": format!("{mib}Mi")});
        self.set_memory(memory(|_| mib.into(), RECORD_HOURS));
    }

    pub(crate) fn world(&self) -> World {
        let mut workload = self.workload.clone();
        flyball_api::pod::availability::Availability::of(&self.workload, &self.others)
            .write_to(&mut workload);

        let entry = json!({"deployment": workload, "hpa": self.hpa, "load": self.load, "startup": 30, "scrape": Shown::default().scrape()});
        let text = json!({"duration": self.days * 86_400, "workloads": [entry]}).to_string();
        let document = Document::read(text.as_bytes(), &|_| Err(String::new())).unwrap();
        document.scenario().unwrap().world().unwrap()
    }

    fn with_objects<T>(&self, parse: impl FnOnce(WorkloadObjects<'_>) -> T) -> T {
        parse(WorkloadObjects {
            workload: &self.workload,
            autoscaler: self.has_autoscaler.then_some(AutoscalerObjects {
                manifest: &self.hpa,
                hpa: &self.hpa,
            }),
            others: &Vec::from_iter(&self.others),
            source: self.source,
            recorded_pod: None,
        })
    }

    pub(crate) fn case(&self) -> Case {
        let mut goal = self.goal.clone();
        goal.yardstick.is_recorded = true;
        goal.fixed.clone_from(&self.keep);
        goal.unknown.clone_from(&self.unknown);

        let world = self.world();
        let mut record = self.record.clone();
        if let Some((app, cpu)) = record
            .containers
            .get_mut("app")
            .zip(self.use_of_load(&world))
        {
            app.cpu = Input::Read(cpu);
        }
        Case::new(world, self.with_objects(ScaledWorkload::new), record, goal).unwrap()
    }

    /// A week like the load, and then the load itself, on the minimum of pods.
    fn use_of_load(&self, world: &World) -> Option<CpuUse> {
        let demand = Demand::of_resource("cpu", &world.workloads[0])?;
        let pods = world.autoscalers[0].policy.min().max(1);
        let share = self.record.main_share.unwrap_or(1.0);
        let mean = |from: i32| {
            demand
                .between(None, pods, from, from + 300)
                .iter()
                .sum::<f64>()
                / 300_000.0
                * share
                / f64::from(pods)
        };

        let replayed: Vec<_> = (0..world.end).step_by(300).map(mean).collect();
        let earlier = replayed
            .iter()
            .cycle()
            .take(2016)
            .map(|cores| cores * self.earlier_load);
        Some(cpu_use(
            &earlier.chain(replayed.clone()).collect::<Vec<_>>(),
            self.imbalance?,
            pods.into(),
        ))
    }

    pub(crate) fn advice(&self) -> Advice {
        let case = self.case();
        advise(
            &case,
            Request {
                candidates: case.usual_candidates(),
                tradeoffs: Tradeoffs::All,
                has_levers: false,
            },
            &mut |_| true,
        )
    }

    /// The workload after a user has applied the `proposed` manifests.
    pub(crate) fn workload_after(&self, proposed: &Self) -> ScaledWorkload {
        proposed.with_objects(|objects| self.with_objects(ScaledWorkload::new).after_edit(objects))
    }

    pub(crate) fn review(&self, proposed: &Self) -> ProposalReview {
        review(
            &self.case(),
            proposed.world(),
            self.workload_after(proposed),
        )
        .unwrap()
    }

    pub(crate) fn changed(&self, change: impl Fn(&mut Self)) -> Self {
        let mut service = self.clone();
        change(&mut service);
        service
    }
}
