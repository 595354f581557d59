//! Gathers what the quotas count for a workload. All commands get their [`QuotaRoom`] here.

use std::collections::BTreeSet;

use serde_json::Value;

use super::new_pod::NewPod;
use super::planned::PlannedUsage;
use super::{HardLimit, QuotaRoom, claims, milli, scope};
use crate::object;
use crate::pod::admitted::may_share_namespace;
use crate::pod::rollout::Strategy;
use crate::pod::running::RunningPods;
use crate::quantity::Quantity;

impl QuotaRoom {
    /// The kinds that [`Self::new`] reads, besides pods. The first two are enough for a quota from a cluster.
    pub const KINDS: [&str; 8] = [
        "ResourceQuota",
        "LimitRange",
        "Deployment",
        "StatefulSet",
        "ReplicaSet",
        "Rollout",
        "HorizontalPodAutoscaler",
        "ScaledObject",
    ];

    /// What the quotas among some `objects` leave for a workload with a pod template. They can be of any kinds and namespaces.
    ///
    /// The workload's pods show what admission adds, such as injected sidecars; `running_pod` stands in if there is none among the
    /// objects. `existing` is the `status.replicas` of the workload, and `None` for a manifest.
    pub fn new<'v>(
        workload: &Value,
        running_pod: Option<&'v Value>,
        existing: Option<i32>,
        objects: impl IntoIterator<Item = &'v Value>,
    ) -> Self {
        Quotas::around(workload, objects).room(workload, running_pod, existing)
    }
}

/// The quotas of a namespace and what they count, for all its workloads.
pub struct Quotas<'v> {
    all: Vec<&'v Value>,
    limit_ranges: Vec<&'v Value>,
    planned: PlannedUsage<'v>,
    pods: RunningPods<'v>,
}

impl<'v> Quotas<'v> {
    /// Those among the `objects` for the namespace of this workload.
    pub fn around(workload: &Value, objects: impl IntoIterator<Item = &'v Value>) -> Self {
        let mut objects = Vec::from_iter(objects);
        objects.retain(|one| may_share_namespace(one, workload));
        let of_kind = |kind: &str| -> Vec<&'v Value> {
            let found = objects.iter().copied().filter(|one| one["kind"] == kind);
            found.collect()
        };

        let quotas = of_kind("ResourceQuota");
        let limit_ranges = of_kind("LimitRange");
        let planned = if quotas
            .iter()
            .any(|quota| !quota["status"]["used"].is_object())
        {
            PlannedUsage::new(workload, &objects, &quotas, &limit_ranges)
        } else {
            PlannedUsage::default()
        };

        // The items of a list of pods have no kind.
        let pods = objects
            .iter()
            .copied()
            .filter(|one| one["spec"]["containers"].is_array());
        Self {
            pods: RunningPods::new(pods),
            all: quotas,
            limit_ranges,
            planned,
        }
    }

    /// See [`QuotaRoom::new`].
    pub fn room(
        &self,
        workload: &Value,
        running_pod: Option<&'v Value>,
        existing: Option<i32>,
    ) -> QuotaRoom {
        let quotas = &self.all;
        let pods = &self.pods;
        let planned = self.planned.seen_from(workload);

        let running = pods.usual(workload).or(running_pod).map(NewPod::like);
        let template = NewPod::of_template(workload, &self.limit_ranges);
        let pod = running.as_ref().unwrap_or(&template);

        let mut room = QuotaRoom {
            namespace: object::namespace(workload).to_owned(),
            existing: existing.unwrap_or(0).max(0),
            strategy: Strategy::of(workload),
            is_upper_bound: !pod.is_admitted,
            ..QuotaRoom::default()
        };

        // A workload without a namespace is in only one of them.
        let namespaces = quotas.iter().map(|quota| object::namespace(quota));
        let is_ambiguous = namespaces
            .filter(|name| !name.is_empty())
            .collect::<BTreeSet<_>>()
            .len()
            > 1;

        // The status of a StatefulSet counts its terminating pods as existing.
        let is_stateful = workload["kind"] == "StatefulSet";
        let leaving = if is_stateful {
            0
        } else {
            i64::try_from(pods.terminating(workload).len()).unwrap_or(0)
        };
        // A workload in a cluster may get its values from a LimitRange that was not read.
        let knows_values = pod.is_admitted || object::uid(workload).is_empty();

        for (position, quota) in quotas.iter().copied().enumerate() {
            let name = object::name(quota);
            let applies = scope::includes(quota, pod).filter(|_| !is_ambiguous);
            room.unjudged
                .extend(applies.is_none().then(|| name.to_owned()));

            let entries = quota["spec"]["hard"]
                .as_object()
                .filter(|_| applies == Some(true));
            for (entry, hard) in entries.into_iter().flatten() {
                let is_lacking = pod.lacks_required(entry);
                if is_lacking && knows_values && template.lacks_required(entry) {
                    room.required
                        .get_or_insert_with(|| (name.to_owned(), entry.clone()));
                }

                let per_pod = pod.charge(workload, entry);
                let is_of_claims = claims::is_limited_by(entry);
                // Older bundles lack the templates of claims, and the default storage class is not known.
                room.is_upper_bound |= is_lacking || is_stateful && is_of_claims && per_pod == 0;
                let Some(hard) = milli(hard) else {
                    let is_invalid = |text: &str| Quantity::parse(text.trim()).is_err();
                    if per_pod > 0 && hard.as_str().is_some_and(is_invalid) {
                        room.unjudged.push(name.to_owned());
                        room.unjudged.dedup();
                    }
                    continue;
                };

                let own = per_pod.saturating_mul(room.existing.into());
                let reported =
                    milli(&quota["status"]["used"][entry]).filter(|_| existing.is_some());
                room.lacks_usage |= reported.is_none() && per_pod > 0;

                let mut limit = HardLimit::new(name, entry, hard, per_pod);
                if let Some(reported) = reported {
                    let lasting = reported.saturating_sub(per_pod.saturating_mul(leaving));
                    limit.used = lasting.max(own.min(reported));
                    if is_of_claims && claims::are_retained(workload) {
                        limit.reusable = reported.saturating_sub(own).max(0);
                    } else if is_of_claims && per_pod > 0 {
                        limit.waiting = own.saturating_sub(reported).max(0) / per_pod;
                    }
                } else {
                    limit.used = own.saturating_add(planned.of_others(position, entry));
                    limit.planned = planned.own(position, entry).saturating_sub(own);
                }
                room.limits.push(limit);
            }
        }
        room
    }
}
