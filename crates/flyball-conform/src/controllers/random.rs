//! Random scripts: a series of changes to one workload. A seed and a number always give the same
//! script. They find cases that nobody thought of. Changes come one at a time, with a comparison
//! after each, because the upstream controllers' reaction to several changes at once depends on
//! which they see first.

use std::path::PathBuf;

use flyball_testkit::Dice;
use serde_json::{Value, json};

use super::script::{Act, Kubelet, Life, Placed, Script, Step};

/// Number of changes in one script.
const HAPPENINGS: usize = 12;

/// The start of the text that a random script has instead of a file name.
const FLAG: &str = "--seed";

/// A workload to change.
struct Subject {
    kind: &'static str,
    plural: &'static str,
    version: &'static str,
}

const SUBJECTS: [Subject; 4] = [
    Subject {
        kind: "Deployment",
        plural: "deployments",
        version: "apps/v1",
    },
    Subject {
        kind: "StatefulSet",
        plural: "statefulsets",
        version: "apps/v1",
    },
    Subject {
        kind: "ReplicaSet",
        plural: "replicasets",
        version: "apps/v1",
    },
    Subject {
        kind: "ReplicationController",
        plural: "replicationcontrollers",
        version: "v1",
    },
];

const LIVES: [Life; 9] = [
    Life::Ready,
    Life::Ready,
    Life::Ready,
    Life::Running,
    Life::Failed,
    Life::Succeeded,
    Life::Deleted,
    Life::Gone,
    Life::Gone,
];

/// The `number`th script of `seed`.
pub fn script(seed: u64, number: u64) -> Placed {
    let mut dice = Dice::new(seed, number);
    // Deployments and StatefulSets have more features than the others.
    let subject = &SUBJECTS[*dice.pick(&[0, 0, 0, 0, 1, 1, 1, 2, 3])];
    let mut writer = Writer { dice, subject };
    let mut steps = vec![writer.create()];
    for _ in 0..HAPPENINGS {
        // Upstream chooses at random between pods that are equally good to delete. A StatefulSet deletes by ordinal.
        if subject.kind != "StatefulSet" {
            steps.push(pods(Act {
                rank: true,
                up_to: Some(usize::MAX),
                ..Act::default()
            }));
        }
        steps.push(settle(Kubelet::Still));
        steps.push(writer.happening());
    }
    steps.push(settle(Kubelet::Plays));
    Placed {
        file: PathBuf::from(format!("{FLAG} {seed} --only {number}")),
        script: Script {
            name: subject.kind.to_owned(),
            steps,
        },
    }
}

/// Whether a script was made by [`script`].
pub(crate) fn is_random(placed: &Placed) -> bool {
    placed.file.to_string_lossy().starts_with(FLAG)
}

fn settle(kubelet: Kubelet) -> Step {
    Step {
        settle: Some(kubelet),
        ..Step::default()
    }
}

struct Writer<'a> {
    dice: Dice,
    subject: &'a Subject,
}

impl Writer<'_> {
    fn path(&self) -> String {
        let root = if self.subject.version == "v1" {
            "/api"
        } else {
            "/apis"
        };
        let Subject {
            plural, version, ..
        } = self.subject;
        format!("{root}/{version}/namespaces/{{ns}}/{plural}")
    }

    fn create(&mut self) -> Step {
        let Subject { kind, version, .. } = self.subject;
        let labels = json!({"app": "w"});
        let mut spec = json!({
            "replicas": self.dice.below(5),
            "selector": {"matchLabels": labels},
            "template": {
                "metadata": {"labels": labels},
                "spec": {"containers": [{"name": "app", "image": "app:1"}]},
            },
        });
        if self.dice.below(4) > 0 {
            spec["template"]["spec"]["nodeName"] = json!("n1");
        }
        if *version == "v1" {
            spec["selector"] = labels;
        }
        if *kind == "StatefulSet" {
            spec["serviceName"] = json!("w");
            if self.dice.chance(2) {
                spec["podManagementPolicy"] = json!("Parallel");
            }
        }
        Step {
            request: Some(format!("POST {}", self.path())),
            body: Some(
                json!({"apiVersion": version, "kind": kind, "metadata": {"name": "w"}, "spec": spec}),
            ),
            ..Step::default()
        }
    }

    fn happening(&mut self) -> Step {
        match self.dice.below(10) {
            0..=1 => {
                let size = self.dice.below(7);
                self.change(json!({"spec": {"replicas": size}}))
            }
            2..=3 => self.reshape(),
            4 => settle(Kubelet::Plays),
            5 => self.relabel(),
            _ => self.act(),
        }
    }

    fn change(&self, body: Value) -> Step {
        Step {
            request: Some(format!("PATCH {}/w", self.path())),
            body: Some(body),
            ..Step::default()
        }
    }

    /// A change that is the kind's own.
    fn reshape(&mut self) -> Step {
        let version = self.dice.below(4).to_string();
        let template = json!({"spec": {"template": {"metadata": {"annotations": {"v": version}}}}});
        let own = match self.subject.kind {
            "Deployment" => self.deployment(),
            "StatefulSet" => self.stateful_set(),
            _ => template.clone(),
        };
        let body = if self.dice.chance(2) { template } else { own };
        self.change(body)
    }

    fn deployment(&mut self) -> Value {
        match self.dice.below(4) {
            0 => json!({"spec": {"paused": self.dice.chance(2)}}),
            1 => json!({"spec": {"revisionHistoryLimit": self.dice.below(3)}}),
            2 => json!({"spec": {"strategy": {"type": "Recreate", "rollingUpdate": null}}}),
            _ => {
                let amounts = [
                    json!(1),
                    json!(2),
                    json!("25%"),
                    json!("50%"),
                    json!("100%"),
                ];
                let surge = self.dice.pick(&amounts).clone();
                let lacking = self.dice.pick(&amounts).clone();
                let rolling = match self.dice.below(3) {
                    0 => json!({"maxSurge": surge, "maxUnavailable": 0}),
                    1 => json!({"maxSurge": 0, "maxUnavailable": lacking}),
                    _ => json!({"maxSurge": surge, "maxUnavailable": lacking}),
                };
                json!({"spec": {"strategy": {"type": "RollingUpdate", "rollingUpdate": rolling}}})
            }
        }
    }

    fn stateful_set(&mut self) -> Value {
        match self.dice.below(5) {
            0 => json!({"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}),
            1 => json!({"spec": {"revisionHistoryLimit": self.dice.below(3)}}),
            2 => json!({"spec": {"ordinals": {"start": self.dice.below(3)}}}),
            _ => {
                let rolling = json!({
                    "partition": self.dice.below(4),
                    "maxUnavailable": self.dice.pick(&[json!(1), json!(2), json!("60%")]),
                });
                json!({"spec": {"updateStrategy": {"type": "RollingUpdate", "rollingUpdate": rolling}}})
            }
        }
    }

    /// A pod is taken from the workload, or given back to it.
    fn relabel(&mut self) -> Step {
        let (from, to) = if self.dice.chance(2) {
            ("w", "other")
        } else {
            ("other", "w")
        };
        let label = |value: &str| json!({"metadata": {"labels": {"app": value}}});
        pods(Act {
            which: Some(label(from)),
            up_to: Some(1),
            patch: Some(label(to)),
            ..Act::default()
        })
    }

    fn act(&mut self) -> Step {
        let life = *self.dice.pick(&LIVES);
        let phase = match life {
            Life::Ready | Life::Running if self.dice.below(4) > 0 => "Pending",
            _ if self.dice.chance(2) => "Running",
            _ => "Pending",
        };
        pods(Act {
            which: Some(json!({"status": {"phase": phase}})),
            up_to: Some(1),
            be: Some(life),
            ..Act::default()
        })
    }
}

fn pods(act: Act) -> Step {
    Step {
        pods: Some(act),
        ..Step::default()
    }
}
