//! Applies the rules for sizes to a change of the user's. Only certain harm that the change itself causes is a failure.

use flyball_core::metric::Aim;
use flyball_sim::figures::request_usage::RequestUsage;
use flyball_sim::number::float;
use flyball_sim::start::start_at_target;
use flyball_sim::world::World;
use flyball_text::words::harmless;

use super::memory::in_words;
use super::service::Service;
use super::week::check_doubled;
use super::{CPU_REQUEST, MEMORY_REQUEST, Reason, Values};
use crate::study::minimum::reads;

/// A service with its recorded load. The world has one autoscaler.
#[derive(Clone, Copy, Debug)]
pub struct Side<'s> {
    /// Both sides have the same record.
    pub service: &'s Service,
    /// The same load, with the settings of this side.
    pub world: &'s World,
}

/// What speaks against a change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Review {
    /// Each in a few words, and in a sentence.
    pub failures: Vec<(&'static str, String)>,
    /// The other risks, in sentences.
    pub warnings: Vec<String>,
}

impl Side<'_> {
    fn values(self) -> Values {
        let policy = &self.world.autoscalers[0].policy;
        self.service.values(policy.min(), policy.replicas_max)
    }

    fn week(self, factor: f64) -> RequestUsage {
        let mut world = self.world.with_load_times(factor);
        start_at_target(&mut world, 0);

        let Values { cpu, cpu_limit, .. } = self.values();
        let share = self.service.record.main_share.unwrap_or(1.0).max(0.01);
        RequestUsage::of(
            &world,
            0,
            float(cpu) / share,
            cpu_limit.map_or(f64::INFINITY, float) / share,
        )
    }

    fn blocked_drain(self) -> Option<String> {
        self.world.workloads[0]
            .availability
            .blocked_drain(self.values().minimum)
    }

    /// Why a start doesn't fit: with only the request, and with all CPU that the limit allows.
    fn late_starts(self) -> [Option<Reason>; 2] {
        let Values { cpu, cpu_limit, .. } = self.values();
        let most = cpu_limit.unwrap_or(i64::MAX);

        [if cpu > 0 { cpu } else { most }, most].map(|milli| self.service.check_start(milli).err())
    }
}

impl Review {
    /// Compares the `new` side with `today`.
    pub fn of(today: Side<'_>, new: Side<'_>) -> Self {
        let mut review = Self::default();

        review.check_memory(today, new);
        review.check_start(today, new);
        if let (None, Some(why)) = (today.blocked_drain(), new.blocked_drain()) {
            review.fail("blocks a drain", &why);
        }

        review.check_objects(today, new);
        review.check_load(today, new);
        review
    }

    fn fail(&mut self, brief: &'static str, why: &str) {
        self.failures
            .push((brief, format!("It fails, because {}.", harmless(why))));
    }

    fn warn(&mut self, why: &str) {
        self.warnings.push(format!("Warning: {}.", harmless(why)));
    }

    fn warn_of(&mut self, result: Result<(), Reason>) {
        if let Err(reason) = result {
            self.warn(&reason.why);
        }
    }

    fn check_memory(&mut self, today: Side<'_>, new: Side<'_>) {
        let limit = |side: Side<'_>, name: &str| {
            let milli = side.service.pod.limit("memory", Some(name));
            milli.map_or(f64::INFINITY, |it| float(it) / 1000.0)
        };
        let is_lower = |name: &str| limit(new, name) < limit(today, name);
        let [old_request, request] = [today, new].map(|it| float(it.values().memory));

        let Some(record) = today.service.record.memory.read() else {
            if request < old_request || new.service.pod.containers().any(|it| is_lower(&it.name)) {
                self.warn(
                    "the memory usage of the pods is not known, so less memory was not checked",
                );
            }
            return;
        };

        for (name, peak) in record.peaks.iter().filter(|(name, _)| is_lower(name)) {
            if limit(new, name) < *peak {
                let [limit, peak] = [limit(new, name), *peak].map(in_words);
                let why = format!(
                    "the container {name} has used {peak} of memory, and would be OOM-killed at its limit of {limit}"
                );
                self.fail("memory limit below the usage", &why);
            }
        }

        if request < old_request || is_lower(&new.service.container) {
            match record.enough() {
                Ok(enough) if enough <= request => {}
                Err(reason) if record.peak() <= request => {
                    self.warn(&format!("less memory may not be enough: {}", reason.why));
                }
                _ => {
                    let [request, peak] = [request, record.peak()].map(in_words);
                    self.warn(&format!(
                        "pods have used {peak} of memory, so a request of {request} has too little margin, and a full node evicts them first"
                    ));
                }
            }
        } else if record.was_killed {
            self.warn("the main container was OOM-killed in the record");
        }
    }

    fn check_start(&mut self, today: Side<'_>, new: Side<'_>) {
        let is_recorded = today.service.record.start.read().is_some();
        let [old_request, old_limit] = today.late_starts();
        let [with_request, with_limit] = new.late_starts();

        let newly =
            |old: Option<Reason>, new: Option<Reason>| new.filter(|_| is_recorded && old.is_none());
        if let Some(reason) =
            newly(old_limit, with_limit).or_else(|| newly(old_request, with_request.clone()))
        {
            self.fail("a start no longer fits its probes", &reason.why);
        } else if new.values().cpu < today.values().cpu {
            self.warn_of(with_request.map_or(Ok(()), Err));
        }
    }

    fn check_objects(&mut self, today: Side<'_>, new: Side<'_>) {
        let service = new.service;
        let [old, values] = [today, new].map(Side::values);

        if (values.cpu, values.memory) != (old.cpu, old.memory) {
            self.warn_of(today.service.check_owned());
        }
        for (name, path, is_smaller) in [
            ("CPU", CPU_REQUEST, values.cpu < old.cpu),
            ("memory", MEMORY_REQUEST, values.memory < old.memory),
        ] {
            if is_smaller && service.check_unread_by_program(path).is_err() {
                self.warn(&format!(
                    "the program reads its {name} request, and may size itself by it"
                ));
            }
        }
        if today.service.is_guaranteed() && !service.is_guaranteed() {
            self.warn("the pods lose the QoS class Guaranteed");
        }

        self.warn_of(service.check_jvm(old, values));
        if today.service.check_ranges(old).is_ok() {
            self.warn_of(service.check_ranges(values));
        }
        if values.maximum > old.maximum || today.service.check_quotas(old, old).is_ok() {
            self.warn_of(service.check_quotas(values, values));
        }
    }

    fn check_load(&mut self, today: Side<'_>, new: Side<'_>) {
        let service = new.service;
        let [old, values] = [today, new].map(Side::values);
        let [old_policy, policy] = [today, new].map(|it| &it.world.autoscalers[0].policy);
        let metrics: Vec<_> = policy.metrics.iter().map(|it| &**it).collect();

        let is_same = old == values
            && today.world.autoscalers[0].hpa.spec == new.world.autoscalers[0].hpa.spec;
        let reads_cpu = old_policy.metrics.iter().any(|it| reads(it, "cpu"));
        if is_same || !reads_cpu || today.world.workloads[0].carries.is_some() {
            return;
        }

        for metric in metrics
            .iter()
            .filter(|it| values.cpu < old.cpu && reads(it, "cpu"))
        {
            if let Aim::Utilization(percent) = metric.aim() {
                self.warn_of(service.check_warm_up(float(values.cpu) * f64::from(percent) / 100.0));
            }
        }

        let [old_week, week] = [today, new].map(|it| it.week(1.0));
        let more = week.peak / old_week.peak.max(1.0);
        self.warn_of(service.check_memory_per_pod(values.memory, more));
        if today.service.check_silent(old, 1.0, &metrics).is_ok() {
            self.warn_of(service.check_silent(values, more, &metrics));
        }
        if old.cpu > 0 && values.cpu > 0 {
            self.warn_of(service.check_spread((old_week, old.cpu), (week, values.cpu)));
            self.warn_of(check_doubled(new.week(2.0), today.week(2.0)));
        }
    }
}
