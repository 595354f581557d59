//! The pods behind one decision of a run: their age, stage and usage, and how the decision counted
//! them. Once the replica counts are known, only the pods have to be simulated again. Each pod is
//! counted by the same code as in the run.

use flyball_core::groups::{GroupRule, Groups};
use serde::Serialize;

use crate::Second;
use crate::fleet::{Fleet, Pod};
use crate::input::Input;
use crate::readings;
use crate::recording::Recording;
use crate::world::{Autoscaler, World};

/// Pods with the same properties.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Alike {
    /// The number of pods.
    pub pods: i32,
    /// Seconds since their creation. Pods that exist at the start were created an hour before.
    pub age_seconds: Second,
    /// Their stage: `pending`, `starting` or `ready`.
    pub stage: &'static str,
    /// How the decision counted them: `counted`, `unready` or `missing`.
    pub counts_as: &'static str,
    /// The usage in the sample of each pod, in thousandths.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub usage_milli: Option<i64>,
    /// The request of each pod, in thousandths.
    pub request_milli: i64,
}

impl Alike {
    fn is_like(&self, other: &Self) -> bool {
        let same_number = Self {
            pods: other.pods,
            ..self.clone()
        };
        same_number == *other
    }
}

/// The target's pods as they were for the first metric of an autoscaler at a sync, the oldest
/// first.
pub fn call(world: &World, recording: &Recording, autoscaler: usize, at: Second) -> Vec<Alike> {
    let autoscaler = &world.autoscalers[autoscaler];
    let fleet = fleet_at(world, recording, autoscaler.target, at);
    let mut alike: Vec<Alike> = Vec::new();
    for pod in fleet.pods() {
        let Some(one) = count(world, autoscaler, &fleet.alone(pod), at) else {
            return Vec::new();
        };
        let one = Alike {
            age_seconds: at - pod.created,
            stage: stage(pod, at),
            ..one
        };
        match alike.last_mut() {
            Some(last) if last.is_like(&one) => last.pods += 1,
            _ => alike.push(one),
        }
    }
    alike
}

/// The pods of a workload immediately before the syncs of a second.
fn fleet_at<'w>(world: &'w World, recording: &Recording, target: usize, at: Second) -> Fleet<'w> {
    let own = world
        .autoscalers
        .iter()
        .zip(&recording.syncs)
        .filter(|(autoscaler, _)| autoscaler.target == target);
    let mut sizes: Vec<_> = own
        .flat_map(|(_, syncs)| syncs)
        .filter(|decided| decided.at < at && decided.record.from != decided.record.to)
        .filter_map(|decided| Some((decided.at, decided.record.to?)))
        .collect();
    sizes.sort_by_key(|(at, _)| *at);
    let mut fleet = Fleet::new(&world.workloads[target]);
    let mut now = 0;
    for (then, size) in sizes {
        pass(&mut fleet, now, then);
        fleet.resize(size, then);
        now = then;
    }
    pass(&mut fleet, now, at);
    fleet
}

/// Simulates the pods from `now` up to `until`.
fn pass(fleet: &mut Fleet<'_>, mut now: Second, until: Second) {
    while fleet.due() <= until {
        let due = fleet.due();
        fleet.pass(now, due);
        fleet.advance(due);
        now = due;
    }
    fleet.pass(now, until);
}

/// How the only pod of a fleet is counted; `None` if the metric is not one of pods.
fn count(world: &World, autoscaler: &Autoscaler, fleet: &Fleet<'_>, at: Second) -> Option<Alike> {
    let metric = autoscaler.policy.metrics.first()?;
    let Input::PerPod { mut sources, .. } = Input::of(world, autoscaler, &[autoscaler.target], 0)
    else {
        return None;
    };
    let (_, source) = sources.first_mut()?;
    let mut groups = Groups::new(GroupRule::new(metric, &autoscaler.policy.settings));
    readings::count(&mut groups, fleet, source, at);
    let classes = [
        ("counted", groups.counted()),
        ("unready", groups.unready()),
        ("missing", groups.missing()),
    ];
    let (counts_as, tally) = classes.into_iter().find(|(_, tally)| tally.count > 0)?;
    Some(Alike {
        pods: 1,
        age_seconds: 0,
        stage: "",
        counts_as,
        usage_milli: (counts_as != "missing").then_some(tally.usage),
        request_milli: source.pod.member.request.clone().unwrap_or(0),
    })
}

fn stage(pod: &Pod, at: Second) -> &'static str {
    if pod.ready <= at {
        "ready"
    } else if pod.started <= at {
        "unready"
    } else if pod.running <= at {
        "starting"
    } else {
        "pending"
    }
}
