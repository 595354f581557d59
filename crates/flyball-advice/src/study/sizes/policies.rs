//! Whether the LimitRanges and the quotas of a namespace admit other sizes.

use flyball_api::json::items;
use flyball_api::object;
use flyball_api::pod::quota::QuotaRoom;
use flyball_manifest::resolve::Resolved;
use flyball_sim::number::{count, float, units};
use flyball_workloads::load::curve::amount;
use serde_json::Value;

use super::service::Service;
use super::{Hold, Reason, Values};

/// The maximum of a ScaledObject that names none.
const KEDA_MAXIMUM: i32 = 100;

impl Service {
    /// The bounds of this name, such as `min`, in cores or bytes. Those for pods are applied to the container alone.
    fn range_bounds(&self, name: &str, resource: &str) -> impl Iterator<Item = f64> {
        let entries = self
            .of_kind("LimitRange")
            .flat_map(|it| items(&it["spec"]["limits"]));
        entries.filter_map(move |entry| amount(&entry[name][resource]).ok().map(units))
    }

    /// The smallest request that the LimitRanges admit with this limit, in cores or bytes.
    pub(super) fn smallest_admitted(&self, resource: &str, limit: Option<f64>) -> f64 {
        let ratios = self.range_bounds("maxLimitRequestRatio", resource);
        let of_ratios = ratios.filter_map(|ratio| Some(limit? / ratio));

        self.range_bounds("min", resource)
            .chain(of_ratios)
            .fold(0.0, f64::max)
    }

    /// Fails unless the LimitRanges admit the requests and the CPU limit.
    pub(super) fn check_ranges(&self, new: Values) -> Result<(), Reason> {
        let cores = |milli: i64| float(milli) / 1000.0;

        for (resource, request, limit) in [
            ("cpu", cores(new.cpu), new.cpu_limit.map(cores)),
            ("memory", float(new.memory), self.memory_limit()),
        ] {
            // A ratio is not exact in binary.
            let is_too_small = request * (1.0 + 1e-9) < self.smallest_admitted(resource, limit);
            let mut highest = self.range_bounds("max", resource);
            let is_too_large = highest.any(|max| limit.unwrap_or(request) > max);

            Hold::LimitRange.refuse_if(is_too_small || is_too_large, || {
                format!("a LimitRange for {resource} would reject the pods")
            })?;
        }
        Ok(())
    }

    /// Fails unless the quotas hold all autoscalers of the namespace at their maximums, with the surge of a rollout.
    ///
    /// Each of them may get a higher maximum in the same run, so this one only takes an equal share of the free room.
    pub(super) fn check_quotas(&self, today: Values, new: Values) -> Result<(), Reason> {
        self.check_read("resourcequotas")?;
        if self.of_kind("ResourceQuota").next().is_none() {
            return Ok(());
        }

        let mut workload = self.workload.clone();
        let mut running = self.running.clone();
        let pods = [&mut workload["spec"]["template"]]
            .into_iter()
            .chain(&mut running);
        pods.for_each(|pod| self.set_resources(pod, new));

        let mut rooms = self.rooms_of_neighbours();
        let growth = new.maximum.saturating_sub(today.maximum).max(0);
        let share = growth.saturating_mul(count(rooms.len()));

        let room = QuotaRoom::new(&workload, running.as_ref(), self.existing(), &self.others);
        let pods = new.maximum.saturating_add(room.rollout(new.maximum).added);
        let alone = room
            .allowed()
            .filter(|it| it.pods < pods)
            .map(|it| it.quota);

        let own = rooms.len();
        rooms.push((room, pods.saturating_add(share)));
        let mut overbooked = QuotaRoom::overbooked(&rooms).into_iter();
        let shared =
            overbooked.find_map(|(name, users)| users.contains(&own).then(|| name.to_owned()));

        match (alone, shared) {
            (Some(name), _) => Err(Hold::Quota.because(format!(
                "a maximum of {} and a rollout need {pods} pods, which the ResourceQuota {name} doesn't allow",
                new.maximum
            ))),
            (None, Some(name)) => Err(Hold::Quota.because(format!(
                "the ResourceQuota {name} has too little room for the maximums of the namespace and their rollouts"
            ))),
            (None, None) => Ok(()),
        }
    }

    pub(super) fn has_quota_of_cpu_limits(&self) -> bool {
        let mut quotas = self.of_kind("ResourceQuota");
        quotas.any(|it| !it["spec"]["hard"]["limits.cpu"].is_null())
    }

    fn existing(&self) -> Option<i32> {
        let own = self.others.iter().find(|it| self.is_workload(it));
        replicas(&own?["status"]["replicas"])
    }

    fn is_workload(&self, other: &Value) -> bool {
        other["kind"] == self.workload["kind"]
            && object::name(other) == object::name(&self.workload)
    }

    /// The other autoscaled workloads, each with its most pods.
    fn rooms_of_neighbours(&self) -> Vec<(QuotaRoom, i32)> {
        let scalers = Resolved::of_values(&self.others).scalers.into_iter();

        let rooms = scalers.filter_map(|scaler| {
            let target = scaler.target?;
            let [scaled, template] = [target.object, target.template].map(|it| &self.others[it]);
            if self.is_workload(scaled) {
                return None;
            }

            let spec = &self.others[scaler.manifest]["spec"];
            let maximum =
                replicas(&spec["maxReplicas"]).or_else(|| replicas(&spec["maxReplicaCount"]));
            let maximum = maximum.unwrap_or(KEDA_MAXIMUM);

            let existing = replicas(&scaled["status"]["replicas"]);
            let room = QuotaRoom::new(template, None, existing, &self.others);
            let pods = maximum.saturating_add(room.rollout(maximum).added);
            Some((room, pods))
        });
        rooms.collect()
    }

    fn set_resources(&self, pod: &mut Value, new: Values) {
        let containers = pod["spec"]["containers"]
            .as_array_mut()
            .into_iter()
            .flatten();

        for main in containers.filter(|it| it["name"] == *self.container) {
            let resources = &mut main["resources"];
            resources["requests"]["cpu"] = format!("{}m", new.cpu).into();
            resources["requests"]["memory"] = new.memory.to_string().into();
            if let Some(limit) = new.cpu_limit {
                resources["limits"]["cpu"] = format!("{limit}m").into();
            }
        }
    }
}

fn replicas(number: &Value) -> Option<i32> {
    number.as_i64()?.try_into().ok()
}
