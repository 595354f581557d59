//! A workload under load, which knows how much CPU demand it leaves unserved. The core scales it.

use flyball_api::time::Time;
use flyball_core::history::History;
use flyball_core::time::Instant;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::situation::Memory;
use flyball_explain::report::{LintFinding, Options, Report};
use flyball_hpa::raise;
use flyball_hpa::settings::Controller;
use serde_json::{Value, json};

/// Seconds between two steps of the world.
const TICK: i64 = 5;
/// Seconds between two syncs, and the window of a sample.
const PERIOD: i64 = 15;
/// The millicores that the app requests.
pub(crate) const REQUEST: i64 = 500;
/// The app has one thread, so it can use at most a core, even without a limit.
const CAPACITY: i64 = 1000;
/// A sidecar needs one millicore for so many of the app.
pub(crate) const APP_PER_SIDECAR: i64 = 10;
/// The second at which the demand changes, and a rollout begins.
const CHANGE: i64 = 60;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Metric {
    CpuUtilization,
    CpuAverage,
    CpuOfApp,
    /// The requests that each pod serves.
    Served,
    /// All requests that arrive.
    Arriving,
    /// It doesn't follow the load.
    Memory,
    /// Workers prefetch all jobs, so it stays at 0.
    EmptyQueue,
}

/// The probe that an overloaded pod fails.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Probe {
    Readiness,
    Liveness,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Rollout {
    Rolling,
    Recreate,
}

/// Amounts are in millicores.
#[derive(Clone, Debug)]
pub(crate) struct Workload {
    pub(crate) metric: Metric,
    pub(crate) target_percent: i64,
    pub(crate) min: i64,
    pub(crate) max: i64,
    pub(crate) limit: Option<i64>,
    pub(crate) sidecar_limit: Option<i64>,
    pub(crate) probe: Option<Probe>,
    pub(crate) start_seconds: i64,
    pub(crate) rollout: Option<Rollout>,
    /// How many shares of the load the first ready pod gets.
    pub(crate) first_pod_weight: i64,
    pub(crate) demand_before: i64,
    pub(crate) demand_after: i64,
}

/// Times are in seconds of the world.
#[derive(Default)]
struct Pod {
    number: i64,
    started: i64,
    ready_from: i64,
    unready_from: i64,
    restarted: Option<i64>,
    overloaded_seconds: i64,
    /// In each tick so far.
    used: Vec<i64>,
    served: i64,
}

pub(crate) struct World {
    workload: Workload,
    now: i64,
    replicas: usize,
    pods: Vec<Pod>,
    created: i64,
    status: Value,
    history: History,
    /// When a rollout last deleted the pod with most of the load.
    hot_pod_deleted: Option<i64>,
    /// For how long some demand has not been served, without a break.
    pub(crate) unserved_seconds: i64,
}

impl World {
    /// Its pods have run for two hours.
    pub(crate) fn new(workload: Workload) -> Self {
        let pod = |number| Pod {
            number,
            started: -7200,
            ready_from: -7200 + workload.start_seconds,
            ..Pod::default()
        };
        Self {
            now: 0,
            replicas: workload.min as usize,
            pods: (0..workload.min).map(pod).collect(),
            created: workload.min,
            status: json!({}),
            history: History::default(),
            hot_pod_deleted: None,
            unserved_seconds: 0,
            workload,
        }
    }

    pub(crate) fn run(&mut self, seconds: i64) {
        for _ in 0..seconds / TICK {
            self.serve();
            self.now += TICK;
            self.probe();
            if self.now % PERIOD == 0 {
                self.sync();
            }
            self.replace_pods();
        }
    }

    pub(crate) fn report(&self) -> Report {
        self.report_with(Vec::new())
    }

    pub(crate) fn report_with(&self, findings: Vec<LintFinding>) -> Report {
        let mut options = Options::new(Controller::default());
        options.lint = [("default/web".to_owned(), findings)].into();
        options.at = Some(instant(self.now));
        Report::new(&self.bundle(), "web", &options).unwrap()
    }

    pub(crate) fn has_starting_pod(&self) -> bool {
        self.pods.iter().any(|pod| pod.ready_from > self.now)
    }

    /// Whether the pod with most of the load is gone, and its successor has no whole sample yet. No object shows such an overload.
    pub(crate) fn has_lost_evidence(&self) -> bool {
        self.hot_pod_deleted
            .is_some_and(|at| self.now - self.now % PERIOD - PERIOD < at)
    }

    fn demand(&self) -> i64 {
        if self.now < CHANGE {
            self.workload.demand_before
        } else {
            self.workload.demand_after
        }
    }

    fn serve(&mut self) {
        let demand = self.demand();
        let workload = &self.workload;
        let through_sidecar = workload.sidecar_limit.map(|limit| limit * APP_PER_SIDECAR);
        let capacity = workload
            .limit
            .into_iter()
            .chain(through_sidecar)
            .fold(CAPACITY, i64::min);
        let (ready, unready): (Vec<_>, Vec<_>) = self
            .pods
            .iter_mut()
            .partition(|pod| pod.ready_from <= self.now);

        for pod in unready {
            let is_starting = pod.unready_from == pod.started;
            pod.used.push(if is_starting {
                workload.limit.unwrap_or(REQUEST)
            } else {
                10
            });
            pod.served = 0;
        }

        let mut is_unserved = ready.is_empty();
        let shares = ready.len() as i64 - 1 + workload.first_pod_weight;
        for (index, pod) in ready.into_iter().enumerate() {
            let weight = if index == 0 {
                workload.first_pod_weight
            } else {
                1
            };
            let share = demand * weight / shares;
            pod.served = share.min(capacity);
            pod.used.push(pod.served);
            pod.overloaded_seconds = if share > capacity {
                pod.overloaded_seconds + TICK
            } else {
                0
            };
            is_unserved |= share > capacity;
        }

        self.unserved_seconds = if is_unserved {
            self.unserved_seconds + TICK
        } else {
            0
        };
    }

    fn probe(&mut self) {
        let Some(probe) = self.workload.probe else {
            return;
        };

        for pod in &mut self.pods {
            if pod.overloaded_seconds >= 20 + pod.number % 3 * 10 {
                pod.overloaded_seconds = 0;
                pod.unready_from = self.now;
                pod.ready_from = self.now + 20;
                pod.restarted = (probe == Probe::Liveness).then_some(self.now);
            }
        }
    }

    fn sync(&mut self) {
        let memory = Memory::Known(self.history.clone());
        let situation = self
            .bundle()
            .situation(None, instant(self.now), Controller::default(), memory)
            .unwrap();
        let verdict = Inputs::new(&situation).decide();

        let hpa = &situation.hpa;
        self.status = json!(raise::status(
            &verdict.outcome.status,
            &hpa.spec,
            &hpa.status
        ));
        self.replicas = verdict.to.unwrap() as usize;
        self.history = verdict.outcome.history;
    }

    fn replace_pods(&mut self) {
        let mut wanted = self.replicas;
        let is_old = |pod: &Pod| pod.started < CHANGE;

        match self.workload.rollout.filter(|_| self.now >= CHANGE) {
            Some(Rollout::Recreate) => self.pods.retain(|pod| !is_old(pod)),
            Some(Rollout::Rolling) => {
                if self.pods.len() > wanted && !self.has_starting_pod() {
                    self.pods.remove(0);
                    self.hot_pod_deleted = (self.workload.first_pod_weight > 1).then_some(self.now);
                }
                wanted += usize::from(self.pods.iter().any(is_old));
            }
            None => {}
        }

        self.pods.truncate(wanted);
        while self.pods.len() < wanted {
            // Some starts take up to a fifth longer.
            let start_seconds = self.workload.start_seconds * (10 + self.created % 3) / 10;
            self.pods.push(Pod {
                number: self.created,
                started: self.now,
                unready_from: self.now,
                ready_from: self.now + start_seconds,
                ..Pod::default()
            });
            self.created += 1;
        }
    }

    fn bundle(&self) -> Bundle {
        let hpa = json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": "web"},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                "minReplicas": self.workload.min,
                "maxReplicas": self.workload.max,
                "metrics": [self.metric()],
            },
            "status": self.status,
        });
        let target = json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "web"},
            "spec": {"replicas": self.replicas, "selector": {"matchLabels": {"app": "web"}}},
            "status": {"replicas": self.pods.len()},
        });

        let usage: Vec<_> = self.pods.iter().filter_map(|pod| self.usage(pod)).collect();
        let usage = json!({"kind": "PodMetricsList", "items": usage});
        let pods = self.pods.iter().map(|pod| self.pod(pod));
        Bundle::new(
            [hpa, target, usage]
                .into_iter()
                .chain(pods)
                .chain(self.requests()),
        )
    }

    fn metric(&self) -> Value {
        let percent = self.workload.target_percent;
        let utilization = json!({"type": "Utilization", "averageUtilization": percent});
        let average =
            json!({"type": "AverageValue", "averageValue": milli(REQUEST * percent / 100)});
        let requests = json!({"metric": {"name": "requests"}, "target": average});
        let resource = |name, target| json!({"type": "Resource", "resource": {"name": name, "target": target}});

        match self.workload.metric {
            Metric::CpuUtilization => resource("cpu", utilization),
            Metric::CpuAverage => resource("cpu", average),
            Metric::Memory => resource("memory", utilization),
            Metric::CpuOfApp => {
                let source = json!({"name": "cpu", "container": "app", "target": utilization});
                json!({"type": "ContainerResource", "containerResource": source})
            }
            Metric::Served => json!({"type": "Pods", "pods": requests}),
            Metric::Arriving | Metric::EmptyQueue => {
                json!({"type": "External", "external": requests})
            }
        }
    }

    /// The answer of the custom or external metrics API.
    fn requests(&self) -> Option<Value> {
        let item = |value| json!({"metricName": "requests", "timestamp": time(self.now), "value": milli(value)});
        let external = |value| json!({"kind": "ExternalMetricValueList", "items": [item(value)]});
        let of_pod = |pod: &Pod| {
            let mut item = item(pod.served);
            item["describedObject"] = json!({"kind": "Pod", "name": metadata(pod)["name"]});
            item
        };

        match self.workload.metric {
            Metric::Served => {
                let items: Vec<_> = self.pods.iter().map(of_pod).collect();
                Some(json!({"kind": "MetricValueList", "items": items}))
            }
            Metric::Arriving => Some(external(self.demand())),
            Metric::EmptyQueue => Some(external(0)),
            _ => None,
        }
    }

    fn pod(&self, pod: &Pod) -> Value {
        let container = |name, request, limit: Option<i64>| {
            let requests = json!({"cpu": milli(request), "memory": "400Mi"});
            let limits = limit.map(|limit| json!({"cpu": milli(limit)}));
            json!({"name": name, "resources": {"requests": requests, "limits": limits}})
        };
        let mut containers = vec![container("app", REQUEST, self.workload.limit)];
        if let limit @ Some(_) = self.workload.sidecar_limit {
            containers.push(container("proxy", REQUEST / APP_PER_SIDECAR, limit));
        }

        let (ready, since) = if pod.ready_from <= self.now {
            ("True", pod.ready_from)
        } else {
            ("False", pod.unready_from)
        };
        let restart = pod.restarted.map(|at| {
            let end = json!({"reason": "Error", "finishedAt": time(at)});
            json!({"name": "app", "restartCount": 1, "lastState": {"terminated": end}})
        });

        json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": metadata(pod),
            "spec": {"containers": containers},
            "status": {
                "phase": "Running",
                "startTime": time(pod.started),
                "conditions": [{"type": "Ready", "status": ready, "lastTransitionTime": time(since)}],
                "containerStatuses": Vec::from_iter(restart),
            },
        })
    }

    /// The average of the last whole period, as metrics-server has it.
    fn usage(&self, pod: &Pod) -> Option<Value> {
        let age = self.now % PERIOD;
        let end = pod.used.len().checked_sub((age / TICK) as usize)?;
        let window = &pod.used[end.checked_sub((PERIOD / TICK) as usize)?..end];
        let used = window.iter().sum::<i64>() / window.len() as i64;

        let container =
            |name, used| json!({"name": name, "usage": {"cpu": milli(used), "memory": "100Mi"}});
        let mut containers = vec![container("app", used)];
        if let Some(limit) = self.workload.sidecar_limit {
            containers.push(container("proxy", limit.min(used / APP_PER_SIDECAR)));
        }

        Some(json!({
            "metadata": metadata(pod),
            "timestamp": time(self.now - age),
            "window": format!("{PERIOD}s"),
            "containers": containers,
        }))
    }
}

fn metadata(pod: &Pod) -> Value {
    json!({
        "name": format!("web-{}", pod.number),
        "labels": {"app": "web", "pod-template-hash": "7b9d"},
        "ownerReferences": [{"kind": "ReplicaSet", "name": "web-7b9d", "controller": true}],
    })
}

fn milli(amount: i64) -> String {
    format!("{amount}m")
}

fn instant(second: i64) -> Instant {
    Instant((1_800_000_000 + second) * 1000)
}

fn time(second: i64) -> String {
    Time::from_millis(instant(second).0).to_string()
}
