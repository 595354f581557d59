//! What the user sets up, changes during the day, and leaves at its end; and which faults come.

use flyball_api::options::PREFIX;
use flyball_api::time;
use flyball_sim::world::START;
use flyball_testkit::Dice;
use serde_json::{Value, json};

use super::cluster::{Cluster, Resource};
use super::server::{Faults, merge};
use super::workload::{Rollout, Workload};

/// The least time between two changes that come in the middle of a sync.
const SURPRISE_MS: u64 = 20_000;

impl Cluster {
    pub(super) fn new(seed: u64) -> Self {
        let mut dice = Dice::new(seed, 1);
        let manages = Dice::new(seed, 3).chance(4);
        let assists = dice.chance(5) && !manages;
        let largest = if dice.chance(25) { 400 } else { 12 };
        let mut workload = Workload::default();
        workload.strategy = *dice.pick(&[(25, 25), (25, 0), (10, 50), (100, 0)]);
        workload.start_ms = 5000;

        let hpa = autoscaler(&mut dice, assists, largest);
        let mut cluster = Self::with(hpa, workload, largest, dice);
        cluster.assists = assists || manages;
        cluster.manages = manages;
        cluster.choose_busy_pods();
        cluster.choose_options();
        if manages {
            cluster.leave_scale_down_to_flyball();
        }
        cluster
    }

    /// Whether options such as a pause can take effect.
    fn flyball_decides(&self) -> bool {
        !self.assists || self.manages
    }

    fn leave_scale_down_to_flyball(&mut self) {
        // Waking is only safe at zero with a longer window than some of these days have.
        if self.hpa["spec"]["minReplicas"] != 0 && !self.dice.chance(3) {
            self.annotate(&json!({"sync-period-seconds": "3"}));
        }
        self.set_annotation_line(true);
        self.set_policy_line(true);
    }

    pub(super) fn set_annotation_line(&mut self, is_on: bool) {
        self.annotate(&json!({"manage-scale-down": is_on.then_some("true")}));
    }

    pub(super) fn set_policy_line(&mut self, is_on: bool) {
        let policy = if is_on { "Disabled" } else { "Max" };
        self.note(&format!("the user sets selectPolicy to {policy}"));
        self.hpa["spec"]["behavior"]["scaleDown"]["selectPolicy"] = policy.into();
        self.store_spec();
    }

    /// Adds or removes one of the two lines that leave scale-down to Flyball.
    pub(super) fn change_a_line(&mut self, dice: &mut Dice) {
        let is_on = !dice.chance(3);
        if dice.chance(2) {
            self.set_annotation_line(is_on);
        } else {
            self.set_policy_line(is_on);
        }
    }

    fn choose_options(&mut self) {
        let decides = self.flyball_decides();
        let dice = &mut self.dice;
        let mut options = json!({"scale-down-order": "least-loaded", "scale-down-metric": "jobs"});
        if !decides {
            options["sync-period-seconds"] = "3".into();
        } else if dice.chance(8) {
            options = json!({});
        } else if !dice.chance(5) {
            merge(
                &mut options,
                &json!({"busy-above": "0", "busy-timeout": dice.pick(&["1m", "1h", "1h"])}),
            );
        }
        if decides && dice.chance(3) {
            merge(
                &mut options,
                &json!({"fallback-replicas": "6", "fallback-after": "15s"}),
            );
        }
        if decides && dice.chance(6) {
            options["schedule"] = "7 from 1 0 * * * to 3 0 * * * in UTC".into();
        }
        if self.hpa["spec"]["minReplicas"] != 0 && dice.chance(4) {
            let owner =
                json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "web"});
            self.hpa["metadata"]["ownerReferences"] = json!([owner]);
            self.scaled_object = json!({"metadata": {"namespace": "shop", "name": "web"}});
        }
        self.store(Resource::Hpas);
        self.note(&format!("{:?} for {}", self.workload.strategy, self.hpa));
        self.annotate(&options);
    }

    /// `options` are by their short names; `null` removes one.
    pub(super) fn annotate(&mut self, options: &Value) {
        self.note(&format!("the user annotates {options}"));
        let (resource, object) = if self.scaled_object.is_null() {
            (Resource::Hpas, &mut self.hpa)
        } else {
            (Resource::ScaledObjects, &mut self.scaled_object)
        };
        let annotations = &mut object["metadata"]["annotations"];
        if annotations.is_null() {
            *annotations = json!({});
        }
        for (name, value) in options.as_object().into_iter().flatten() {
            merge(annotations, &json!({format!("{PREFIX}{name}"): value}));
        }
        self.store(resource);
    }

    fn choose_busy_pods(&mut self) {
        let share = *self.dice.pick(&[0, 10, 30, 60]);
        for pod in self.workload.pods.values_mut() {
            pod.is_busy = pod.is_ready && self.dice.below(100) < share;
        }
        self.note(&format!("{share}% of the pods are busy"));
    }

    fn scale_by_hand(&mut self) {
        let replicas = self.dice.below(self.largest + 3);
        self.note(&format!("the user scales to {replicas}"));
        self.manager = "kubectl";
        self.scale(replicas);
    }

    fn set_load(&mut self, load: usize) {
        self.load = load;
        self.note(&format!("the load is {load}"));
    }

    /// Sometimes changes something in the middle of a sync. `dice` is that of the request.
    pub(super) fn surprise(&mut self, dice: &mut Dice) {
        if self.now_ms >= self.quiet_until_ms
            && dice.chance(if self.flyball_decides() { 8 } else { 60 })
        {
            self.quiet_until_ms = self.now_ms + SURPRISE_MS;
            self.change_something();
        }
    }

    pub(super) fn change_something(&mut self) {
        if self.manages && self.dice.chance(4) {
            let mut dice = Dice::new(self.dice.below(1000) as u64, self.now_ms);
            return self.change_a_line(&mut dice);
        }

        match self.dice.below(14) {
            0..2 if self.flyball_decides() => {
                let until = time::print(START.0 + self.now_ms as i64 + 60_000);
                let pause = json!({"paused": self.dice.pick(&["all", "all", "up", "down"]), "paused-until": until});
                self.annotate(&pause);
                if self.dice.chance(2) {
                    self.scale_by_hand();
                }
            }
            2 if self.flyball_decides() => {
                self.annotate(&json!({"paused": null, "paused-until": null}));
            }
            3 => self.scale_by_hand(),
            4 => {
                let most = self.largest - self.dice.below(self.largest / 2);
                self.note(&format!("the user sets maxReplicas to {most}"));
                self.hpa["spec"]["maxReplicas"] = most.into();
                self.store_spec();
            }
            5..7 => self.change_rollout(),
            7..9 => self.choose_busy_pods(),
            9..11 => self.set_load(0),
            _ => {
                let load = self.dice.below(self.largest + 1);
                self.set_load(load);
            }
        }
    }

    fn change_rollout(&mut self) {
        if self.workload.rollout.is_some() {
            self.workload.undo_rollout(self.now_ms);
        } else {
            let rollout = *self.dice.pick(&[Rollout::Stalled, Rollout::Paused]);
            self.workload.begin_rollout(rollout, self.now_ms);
        }
        self.note(&format!("the rollout is {:?}", self.workload.rollout));
        self.store_workload();
    }

    pub(super) fn break_something(&mut self) {
        let dice = &mut self.dice;
        let mut faults = Faults {
            until_ms: self.now_ms + 5000 + dice.below(55_000) as u64,
            ..Faults::default()
        };
        match dice.below(5) {
            0 => faults.refused = 10 + dice.below(40),
            1 => faults.delay_ms = dice.below(1500),
            2 => faults.watch_delay_ms = dice.below(8000) as u64,
            3 => faults.metric_delay_ms = *dice.pick(&[1500, 3500, 8000]),
            _ => faults.metric_fails = true,
        }
        self.note(&format!("{faults:?}"));
        self.faults = faults;
    }

    /// Ends all faults and changes. From the time `still_ms` on, the controller must not write any more.
    pub(super) fn calm_down(&mut self, still_ms: u64) {
        (self.faults.until_ms, self.quiet_until_ms) = (self.now_ms, u64::MAX);
        self.rules.still_from_ms = Some(still_ms);
        // With `Disabled` alone, nothing would scale down.
        if self.manages {
            self.set_annotation_line(true);
        }
        if self.dice.chance(2) {
            self.set_load(0);
        }
        // With load, the surge pods of a rollout make the built-in rules flap, too.
        if self.load > 0 && self.workload.rollout.is_some() {
            self.change_rollout();
        }
        self.note("nothing changes any more");
    }
}

fn autoscaler(dice: &mut Dice, assists: bool, largest: usize) -> Value {
    let target = json!({"type": "AverageValue", "averageValue": "1"});
    let queue =
        json!({"type": "External", "external": {"metric": {"name": "queue"}, "target": target}});
    let hits = json!({"type": "Pods", "pods": {"metric": {"name": "hits"}, "target": target}});
    let rules = |pods: usize, window: usize| {
        let policy = json!({"type": "Pods", "value": pods, "periodSeconds": 15});
        json!({"stabilizationWindowSeconds": window, "selectPolicy": "Max", "policies": [policy]})
    };
    let window = *dice.pick(if assists { &[30, 60] } else { &[0, 30] });
    let down = rules(*dice.pick(&[largest, largest, largest / 4]), window);
    let mut hpa = json!({
        "metadata": {"namespace": "shop", "name": "web", "uid": "1", "managedFields": [{"manager": "kubectl"}]},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": dice.pick(&[0, 1, 1]),
            "maxReplicas": largest,
            "metrics": if !assists && dice.chance(3) { json!([queue, hits]) } else { json!([queue]) },
            "behavior": {"scaleUp": rules(largest, 0), "scaleDown": down},
        },
    });
    if assists || dice.chance(2) {
        hpa["metadata"]["generation"] = 1.into();
    }
    if assists && dice.chance(3) {
        hpa["metadata"]["managedFields"][0]["manager"] = "argocd-controller".into();
    }
    hpa
}
