//! Replays a multiple of the recorded load: who is overloaded, which maximum each needs, and whether nodes and quotas have the room.

use std::collections::BTreeSet;
use std::sync::Arc;

use flyball_advice::study::{Fields, Study};
use flyball_api::pod::quota::QuotaRoom;
use flyball_manifest::change::Change;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::Usage;
use flyball_sim::run::Replay;
use flyball_sim::start::start_at_target;
use flyball_sim::world::World;
use serde::{Deserialize, Serialize};

use crate::fit::tenths;
use crate::judge::Judge;
use crate::model::Model;
use crate::queue::judge::refuse_backlog;
use crate::subject::Subject;
use crate::{Outcome, Row};

/// Peaks of different workloads are added up if they are within so many seconds.
const SLOT: i64 = 600;

/// **Bound:** the multiple of a maximum that is tried if it causes no overload.
const FACTOR_MAX: i32 = 10;

/// What one workload needs for that load.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Need {
    /// Today's maximum, or the advised one.
    pub maximum: i32,
    /// The most pods that it then has.
    pub pods: i32,
    /// The cores and GiB that they request in each slot. A report leaves it out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub requests: Vec<[f64; 2]>,
}

/// What all workloads need for it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Peak {
    /// The multiple of the recorded load.
    pub factor: f64,
    /// The most that their pods request at one time.
    pub cores: f64,
    pub gib: f64,
    /// What the schedulable nodes can allocate; `None` if they were not read.
    pub nodes: Option<Allocatable>,
    /// The quotas that are too small, as `NAMESPACE/NAME`.
    pub small_quotas: BTreeSet<String>,
    pub has_unread_quotas: bool,
}

#[derive(Clone, Copy, Debug, Default, Serialize)]
pub(crate) struct Allocatable {
    pub cores: f64,
    pub gib: f64,
}

impl Judge<'_> {
    /// Fills the row for `factor` times the load.
    pub(crate) fn with_more_load(
        &self,
        row: &mut Row,
        today: &Model<'_>,
        factor: f64,
    ) -> Result<(), String> {
        if today.queue.is_some() {
            return Err(
                "--load doesn't multiply the jobs of a queue; use flyball tune with --arrivals"
                    .to_owned(),
            );
        }

        let recorded = today.world()?;
        refuse_backlog(row, self.subject, &recorded)?;
        self.check_advisable(&today.metrics)?;

        // The total names a quota that is too small, so it must not hide the need.
        let mut world = recorded.with_load_times(factor);
        Arc::make_mut(&mut world.workloads[0]).quota = None;
        start_at_target(&mut world, 0);

        let study =
            Study::new(world.clone(), &self.goal(&today.metrics)).map_err(|why| why.to_string())?;
        self.set_today(row, study.today());
        row.searched = true;
        row.outcome = Outcome::Keep;

        let maximum = world.autoscalers[0].policy.replicas_max;
        let higher = study.maximum_for_load().or_else(|| wanted(&study, &world));

        // Pods that start too slowly for a burst come too late with any maximum.
        let helps = |usage: &Usage| usage.overload_seconds < study.today().overload_seconds;
        if let Some((set, usage)) = higher.filter(|(_, usage)| !row.overloaded || helps(usage)) {
            world.autoscalers[0] = world.autoscalers[0].with(study.with(&set));

            let change = Change::in_cluster(&self.subject.manifest, &set)?;
            match change.obstacle() {
                Some(obstacle) => row.notes.push(obstacle),
                None => row.patch = Some(change.named_patch(&row.namespace)),
            }

            row.outcome = Outcome::Change;
            row.summary = format!(
                "max {maximum} -> {}",
                world.autoscalers[0].policy.replicas_max
            );
            row.fields = set;
            self.set_changed(row, &usage, PodSize::of(&today.pod));
        } else if row.overloaded {
            "a higher maximum doesn't help".clone_into(&mut row.summary);
        } else {
            "the maximum is enough".clone_into(&mut row.summary);
        }

        let past = self.past;
        let replicas = past.replicas(&Replay::of(&world, 0, &[]));
        let slot = past.grid.steps(SLOT);
        let mut pods = vec![0.0_f64; past.grid.count.div_ceil(slot)];
        for (place, replicas) in past.places.iter().zip(&replicas) {
            pods[place / slot] = pods[place / slot].max(*replicas);
        }

        let size = PodSize::of(&today.pod);
        row.need = Some(Need {
            maximum: world.autoscalers[0].policy.replicas_max,
            pods: replicas.into_iter().fold(0.0, f64::max) as i32,
            requests: pods
                .into_iter()
                .map(|it| [it * size.cores, it * size.gib()])
                .collect(),
        });
        Ok(())
    }
}

/// The most pods that the targets call for, if the maximum withholds them without an overload. The target may know better than the
/// capacity that is assumed.
fn wanted(study: &Study, world: &World) -> Option<(Fields, Usage)> {
    let maximum = world.autoscalers[0].policy.replicas_max;
    let with = |pods: i32| Fields::from([("spec.maxReplicas".to_owned(), pods.into())]);

    let mut free = world.clone();
    let highest = maximum.saturating_mul(FACTOR_MAX);
    free.autoscalers[0] = free.autoscalers[0].with(study.with(&with(highest)));
    let pods = Replay::of(&free, 0, &[])
        .sizes()
        .iter()
        .map(|(_, pods)| *pods)
        .max()?;

    // A maximum of 1 usually has a reason, and a metric that more pods don't lower runs to any maximum.
    (maximum > 1 && maximum < pods && pods < highest)
        .then(|| (with(pods), study.usage_of(&study.with(&with(pods)))))
}

impl Peak {
    pub(crate) fn of<'r>(
        factor: f64,
        rows: impl Iterator<Item = (&'r Subject, &'r Row)>,
        nodes: Option<Allocatable>,
    ) -> Self {
        let mut sums: Vec<[f64; 2]> = Vec::new();
        let mut rooms = Vec::new();
        let mut namespaces = Vec::new();
        let mut has_unread_quotas = false;

        for (subject, need) in rows.filter_map(|(subject, row)| Some((subject, row.need.as_ref()?)))
        {
            sums.resize(sums.len().max(need.requests.len()), [0.0; 2]);
            for (sum, [cores, gib]) in sums.iter_mut().zip(&need.requests) {
                *sum = [sum[0] + cores, sum[1] + gib];
            }

            rooms.push((subject.quota_room.clone(), need.pods));
            namespaces.push(subject.namespace());
            has_unread_quotas |= subject
                .request_policies
                .iter()
                .any(|it| it["metadata"]["name"] == "resourcequotas");
        }

        let alone = rooms
            .iter()
            .zip(&namespaces)
            .filter_map(|((room, pods), namespace)| {
                let allowed = room.allowed().filter(|it| it.pods < *pods)?;
                Some(format!("{namespace}/{}", allowed.quota))
            });
        let shared = QuotaRoom::overbooked(&rooms).into_iter();
        let shared = shared.map(|(quota, users)| format!("{}/{quota}", namespaces[users[0]]));

        let [cores, gib] =
            [0, 1].map(|part| tenths(sums.iter().map(|it| it[part]).fold(0.0, f64::max)));
        Self {
            factor,
            cores,
            gib,
            nodes,
            small_quotas: alone.chain(shared).collect(),
            has_unread_quotas,
        }
    }
}
