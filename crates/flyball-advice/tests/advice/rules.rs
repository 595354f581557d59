//! Rules of the advice, for manifests and loads as a user has them.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

mod maximum;
pub(crate) mod queues;
mod sizes;
mod target;

use std::fmt::Write as _;

use flyball_advice::advice::{Advice, Request, Tradeoffs, advise};
use flyball_advice::case::goal::{Goal, SEEDS};
use flyball_advice::case::scenarios::Scenarios;
use flyball_advice::load_facts::LoadFacts;
use flyball_manifest::objects::Contents;
use flyball_scenario::loads::Reading;
use flyball_scenario::scenario::load_argument::arrivals::QueueArgument;
use flyball_scenario::scenario::load_argument::{Wish, Wishes};
use flyball_scenario::scenario::of_manifests;
use serde_json::{Value, json};

const MINIMUM: &str = "spec.minReplicas";
const MAXIMUM: &str = "spec.maxReplicas";
const DAY: u32 = 86_400;

/// A service, its load, and what the user wants.
pub(crate) struct Case {
    deployment: Value,
    autoscaler: Value,
    /// Further manifests.
    others: Vec<Value>,
    load: Load,
    /// The most pods that may exist.
    quota: Option<i32>,
    pub goal: Goal,
}

pub(crate) enum Load {
    /// The text of a file.
    Export(String),
    Queue(QueueArgument),
}

impl Case {
    /// From 2 to 100 pods with these resources and a CPU target of 70%. They are ready after 30 seconds.
    fn of_service(resources: &Value, load: Load) -> Self {
        let probe = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30});
        let app =
            json!({"name": "app", "image": "web", "readinessProbe": probe, "resources": resources});
        let target = json!({"type": "Utilization", "averageUtilization": 70});
        let hpa = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"}, "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": 2,
            "maxReplicas": 100,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
        }});

        Self::new(&json!({"containers": [app]}), hpa, load)
    }

    fn new(pod: &Value, autoscaler: Value, load: Load) -> Self {
        let labels = json!({"app": "web"});
        let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {
            "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod},
        }});
        let goal = Goal {
            seeds: SEEDS,
            ..Goal::default()
        };

        Self {
            deployment,
            autoscaler,
            others: Vec::new(),
            load,
            quota: None,
            goal,
        }
    }

    fn set_replicas(&mut self, minimum: i32, maximum: i32) {
        self.autoscaler["spec"]["minReplicas"] = minimum.into();
        self.autoscaler["spec"]["maxReplicas"] = maximum.into();
    }

    fn set_target(&mut self, percent: i64) {
        let target = &mut self.autoscaler["spec"]["metrics"][0]["resource"]["target"];
        target["averageUtilization"] = percent.into();
    }

    fn pod(&mut self) -> &mut Value {
        &mut self.deployment["spec"]["template"]["spec"]
    }

    /// The advice with its sizes, as JSON.
    pub(crate) fn advice(&self) -> Value {
        serde_json::to_value(self.advised()).unwrap()
    }

    fn advised(&self) -> Advice {
        let manifests = [&self.deployment, &self.autoscaler]
            .into_iter()
            .chain(&self.others);
        let text: Vec<_> = manifests.map(Value::to_string).collect();
        let objects = Contents::read("web.yaml", text.join("\n---\n").as_bytes()).objects;

        let wishes = self.load.wishes(&of_manifests::today(&objects));
        let made = of_manifests::scenario(&objects, &wishes).unwrap();
        let mut document = made.document(&wishes).unwrap();
        if let Some(pods) = self.quota {
            document.set("quota", pods.into()).unwrap();
        }

        let facts = LoadFacts::of(&objects, &wishes, false);
        let mut goal = self.goal.clone();
        facts.apply_to(&mut goal.yardstick);

        let scenarios = Scenarios {
            all: &[document.scenario().unwrap()],
            document: document.value(),
            objects: &objects,
            is_from_cluster: false,
            facts: &facts,
        };
        let case = flyball_advice::case::Case::of_scenarios(scenarios, goal).unwrap();
        advise(
            &case,
            Request {
                candidates: case.usual_candidates(),
                tradeoffs: Tradeoffs::IfMentioned,
                has_levers: false,
            },
            &mut |_| true,
        )
    }
}

impl Load {
    /// The cores that all pods use together, every `step` seconds.
    fn of_cpu(seconds: u32, step: usize, cores: impl Fn(u32) -> f64) -> Self {
        let mut text = "seconds,cpu (cores)\n".to_owned();
        for second in (0..=seconds).step_by(step) {
            writeln!(text, "{second},{:.3}", cores(second)).unwrap();
        }
        Self::Export(text)
    }

    fn wishes(&self, today: &Value) -> Vec<Wish> {
        let reading = Reading::default();

        match self {
            Self::Export(text) => {
                let names = ["cpu.csv".to_owned()];
                let open = |_: &str| Ok(text.clone());
                Wishes::new(&names, &reading, &open)
                    .for_manifests(today)
                    .unwrap()
            }
            Self::Queue(queue) => {
                let no_files = |_: &str| Err(String::new());
                vec![queue.wish(today, &reading, &no_files).unwrap()]
            }
        }
    }
}

/// From 0 to 1 and back within a day.
fn daily_wave(second: u32) -> f64 {
    1.0 - (2.0 * f64::from(second % DAY) / f64::from(DAY) - 1.0).abs()
}

#[track_caller]
fn number(value: &Value) -> f64 {
    value.as_f64().unwrap()
}
