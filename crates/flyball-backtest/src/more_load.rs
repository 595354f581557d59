//! Replays a multiple of the recorded load: who is overloaded, which maximum each needs, and whether nodes and quotas have the room.

use std::collections::BTreeSet;
use std::sync::Arc;

use flyball_api::pod::quota::QuotaRoom;
use flyball_manifest::scaled_workload::Input;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::Usage;
use flyball_sim::start::start_at_target;
use serde::{Deserialize, Serialize};

use crate::fit::tenths;
use crate::judge::replay::Replayed;
use crate::judge::{Judge, is_overloaded};
use crate::row::Judgement;
use crate::subject::Subject;
use crate::{Outcome, Row};

/// Peaks of different workloads are added up if they are within so many seconds.
const SLOT: i64 = 600;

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
    /// The judgement for `factor` times the load.
    pub(crate) fn judge_more_load(
        &self,
        replayed: &Replayed<'_>,
        factor: f64,
    ) -> Result<Judgement, String> {
        let today = &replayed.model;
        if today.queue.is_some() {
            return Err(
                "--load doesn't multiply the jobs of a queue; use flyball tune with --arrivals"
                    .to_owned(),
            );
        }
        if let Some(backlog) = &replayed.backlog {
            return Ok(self
                .without_results(replayed, Outcome::NoAdvice, backlog.why.clone())
                .with_backlog(Some(backlog)));
        }
        self.check_advisable(&today.metrics)?;

        // The total names a quota that is too small, so it must not hide the need.
        let mut world = today.world()?.with_load_times(factor);
        let mut workload = self.workload.clone();
        Arc::make_mut(&mut world.workloads[0]).quota = None;
        workload.quotas = Input::Read(None);
        start_at_target(&mut world, 0);

        let case = self.case(world, workload, self.goal(&today.metrics))?;
        let is_overloaded = is_overloaded(case.today());
        let size = PodSize::of(&today.pod);
        if let Some(pods) = today.fixed_pods {
            return Ok(Judgement {
                chart: replayed.chart(None),
                ..self.judge_fixed_pods(pods, size, case.today())
            });
        }

        let needed = case.maximum_for_load(is_overloaded);
        let patch = self.patch_of_settings(&needed.set)?;

        let (outcome, summary) = match needed.set.is_empty() {
            false => (
                Outcome::Change,
                format!("max {} -> {}", case.hpa().spec.max_replicas, needed.maximum),
            ),
            true if is_overloaded => (Outcome::Keep, "a higher maximum doesn't help".to_owned()),
            true => (Outcome::Keep, "the maximum is enough".to_owned()),
        };
        Ok(Judgement {
            searched: true,
            notes: Vec::from_iter(patch.as_ref().err().cloned()),
            patch: patch.ok().flatten(),
            fields: needed.set.clone(),
            need: Some(self.need(needed.maximum, &self.past.replicas(&needed.replay), size)),
            chart: replayed.chart(None),
            ..self.with_results(
                outcome,
                summary,
                case.today(),
                (outcome == Outcome::Change).then_some((&needed.usage, size)),
            )
        })
    }

    /// Nothing adds pods to a workload without an autoscaler, so the answer says how many a person has to run.
    fn judge_fixed_pods(&self, pods: i32, size: PodSize, usage: &Usage) -> Judgement {
        let for_peak = (f64::from(pods) * usage.peak_percent / 100.0).ceil() as i32;
        let (needed, summary) = match is_overloaded(usage) {
            _ if size.cores == 0.0 => (
                pods,
                "it has no CPU request, so its capacity is unknown".to_owned(),
            ),
            true => (
                for_peak,
                format!("scale it by hand from {pods} to {for_peak} replicas"),
            ),
            false => (pods, "its replicas are enough".to_owned()),
        };

        Judgement {
            searched: true,
            need: Some(self.need(needed, &vec![needed.into(); self.past.places.len()], size)),
            ..self.with_results(Outcome::Keep, summary, usage, None)
        }
    }

    fn need(&self, maximum: i32, replicas: &[f64], size: PodSize) -> Need {
        let past = self.past;
        let slot = past.grid.steps(SLOT);
        let mut pods = vec![0.0_f64; past.grid.count.div_ceil(slot)];
        for (place, replicas) in past.places.iter().zip(replicas) {
            pods[place / slot] = pods[place / slot].max(*replicas);
        }

        Need {
            maximum,
            pods: replicas.iter().copied().fold(0.0, f64::max) as i32,
            requests: pods
                .into_iter()
                .map(|pods| [pods * size.cores, pods * size.gib()])
                .collect(),
        }
    }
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

        for (subject, need) in
            rows.filter_map(|(subject, row)| Some((subject, row.judgement.need.as_ref()?)))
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
