//! What holds a value before any candidate is tried, and which rule is named for one that stays.

use flyball_api::metric_kind::kind::MetricKind;
use flyball_core::metric::Aim;
use flyball_scenario::scenario::scaled::written;
use flyball_sim::number::float;
use flyball_text::words::harmless;

use super::{Found, Search};
use crate::study::minimum::{LOWEST, SHARDS, availability, reads};
use crate::study::sizes::week::WEEK;
use crate::study::sizes::{
    CPU_REQUEST, Held, Hold, MEMORY_REQUEST, Reason, Size, Values, keeps_resource,
};
use crate::study::{MAXIMUM, MINIMUM};

/// A week of which a twentieth may be missing.
const ALMOST_A_WEEK: f64 = 0.95 * WEEK;

const KEPT: &str = "you asked for that";

impl Search<'_> {
    /// Fails if a value can't be lowered, whatever a replay shows.
    pub(super) fn check_value(&self, value: Size) -> Result<(), Reason> {
        match value {
            Size::Request => self.check_smaller_request(),
            Size::Memory => self.check_request(MEMORY_REQUEST, self.today.memory),
            Size::Minimum => self.check_minimum(),
            Size::Maximum => Err(Hold::NothingToSave.because("pods that don't run cost nothing")),
        }
    }

    pub(super) fn check_not_kept(&self, resource: &str) -> Result<(), Reason> {
        let mut paths = self.study.goal.fixed.iter();
        Hold::Kept.refuse_if(paths.any(|it| keeps_resource(it, resource)), || {
            KEPT.to_owned()
        })
    }

    fn check_request(&self, resource: &str, today: i64) -> Result<(), Reason> {
        self.check_not_kept(resource)?;
        Hold::NothingToSave.refuse_if(today <= 0, || "there is none".to_owned())?;

        self.service.check_resources()?;
        self.service.check_unread_by_program(resource)
    }

    /// Fails unless a replay shows what other pods would do with the load.
    fn check_usage(&self) -> Result<(), Reason> {
        let study = self.study;
        let is_queue = study.queue.is_some() || study.kinds.contains(&MetricKind::Backlog);
        Hold::Metric.refuse_if(is_queue, || {
            "a metric is a backlog, which depends on the pods".to_owned()
        })?;
        Hold::Metric.refuse_if(!self.reads("cpu") || self.today.cpu <= 0, || {
            "another one needs a CPU metric and a CPU request".to_owned()
        })?;

        let mut of_cpu = self.metrics.iter().filter(|it| reads(it, "cpu"));
        let is_above = of_cpu.any(|it| matches!(it.aim(), Aim::Utilization(101..)));
        Hold::Metric.refuse_if(is_above, || {
            "the target is above 100%, so the request doesn't show what a pod can serve".to_owned()
        })?;
        Hold::ShortRecord.refuse_if(!self.has_usage, || {
            "another one needs at least a day of measured CPU usage".to_owned()
        })
    }

    /// Fails if the CPU request may be neither smaller nor larger.
    pub(in crate::study::sizes) fn check_other_request(&self) -> Result<(), Reason> {
        self.check_request(CPU_REQUEST, self.today.cpu)?;
        self.check_usage()?;

        let mut of_cpu = self.metrics.iter().filter(|it| reads(it, "cpu"));
        let follows = of_cpu.any(|it| matches!(it.aim(), Aim::Utilization(_)));
        Hold::Metric.refuse_if(!follows, || {
            "the CPU target is an amount, which would not follow the request".to_owned()
        })
    }

    fn check_smaller_request(&self) -> Result<(), Reason> {
        self.check_other_request()?;
        self.service.check_room_for_more_pods()?;

        let smallest = self.service.smallest_cpu();
        Hold::NothingToSave.refuse_if(self.today.cpu <= smallest, || {
            format!(
                "few programs start well with less than {}",
                written(float(smallest))
            )
        })?;
        Hold::Kept.refuse_if(self.study.goal.keeps(MAXIMUM), || {
            "a smaller one needs a higher maximum, and you asked to keep that".to_owned()
        })?;
        Hold::MorePods.refuse_if(self.today.maximum <= self.today.minimum.max(1), || {
            "a smaller one needs a higher maximum, and a fixed number of pods usually has a reason".to_owned()
        })
    }

    fn check_minimum(&self) -> Result<(), Reason> {
        let target = &self.world.workloads[self.study.autoscaler.target];

        Hold::NothingToSave.refuse_if(self.today.minimum <= LOWEST, || {
            format!("none below {LOWEST} is advised")
        })?;
        let goal = &self.study.goal;
        Hold::Kept.refuse_if(goal.keeping(MINIMUM).is_some(), || KEPT.to_owned())?;
        Hold::StatefulSet.refuse_if(&*target.kind == "StatefulSet", || SHARDS.to_owned())?;
        self.check_usage()?;
        Hold::Metric.refuse_if(goal.is_unknown(MINIMUM), || {
            "it can scale to zero, and a replay leaves out that time".to_owned()
        })?;

        Hold::Unread.refuse_if(target.availability.has_unread_budgets, || {
            "the PodDisruptionBudgets can't be read; you need the permission to list them"
                .to_owned()
        })?;
        Hold::ShortRecord.refuse_if(self.real.seconds < ALMOST_A_WEEK, || {
            "a lower one needs a week of CPU usage".to_owned()
        })?;
        match self.service.record.cpu.obstacle() {
            Some(why) => Err(Hold::ShortRecord.because(why)),
            None => Ok(()),
        }
    }

    /// What a budget, a rollout or the loss of a zone has against so many pods with this CPU request.
    pub(super) fn objection(&self, minimum: i32, cpu: i64) -> Option<String> {
        let (availability, needed_pods) = availability(self.world, self.at);
        availability.objection(minimum, self.pods_like(needed_pods, cpu))
    }

    /// The lowest minimum from this one up to today's without such an objection, for today's request.
    pub(super) fn lowest_available(&self, lowest: i32) -> Option<i32> {
        let (availability, needed_pods) = availability(self.world, self.at);
        availability.lowest(lowest..self.today.minimum, needed_pods.unwrap_or(0.0))
    }

    /// So many of today's pods, as pods with this CPU request.
    fn pods_like(&self, pods: Option<f64>, cpu: i64) -> f64 {
        let [today, new] =
            [self.today, Values { cpu, ..self.today }].map(|it| self.service.size_with(it));
        pods.unwrap_or(0.0) * today.cores / new.cores.max(0.001)
    }

    /// The values that stay, each with its rule.
    pub(in crate::study::sizes) fn held(&self, found: &Found) -> Vec<Held> {
        let today = self.today;
        let new = found.choice.values;

        let halved = [
            (
                Size::Request,
                new.cpu == today.cpu,
                Values {
                    cpu: new.cpu / 2,
                    maximum: new.maximum.saturating_mul(2),
                    ..new
                },
            ),
            (
                Size::Memory,
                new.memory == today.memory,
                Values {
                    memory: new.memory / 2,
                    ..new
                },
            ),
            (
                Size::Minimum,
                new.minimum == today.minimum,
                Values {
                    minimum: (new.minimum / 2).max(LOWEST).min(new.minimum),
                    ..new
                },
            ),
            (Size::Maximum, new.maximum == today.maximum, new),
        ];
        let staying = halved.into_iter().filter(|(_, stays, _)| *stays);

        let estimate = |values| self.estimate(&found.choice.set, values);
        let held = staying.map(|(value, _, half)| {
            let Reason { rule, why } = self.reason(value, found);
            let withheld = match rule {
                Hold::NothingToSave => 0.0,
                _ => (estimate(new) - estimate(half)).max(0.0),
            };

            Held {
                value,
                rule,
                why: harmless(&why),
                withheld_hours: (withheld / 360.0).round() / 10.0,
            }
        });
        held.collect()
    }

    fn reason(&self, value: Size, found: &Found) -> Reason {
        let chosen = found.choice.values;
        if let Some(reason) = self
            .check_value(value)
            .err()
            .or_else(|| found.no_saving.clone())
        {
            return reason;
        }

        // The candidate that is nearest to the result says best what is in the way.
        let rejected = found.rejected.iter().filter(|(it, reason)| {
            let is_lower = match value {
                Size::Request => it.cpu < chosen.cpu,
                _ => it.minimum < chosen.minimum,
            };
            is_lower && reason.rule != Hold::NothingToSave
        });
        let nearest = rejected.min_by_key(|(it, _)| {
            let cpu = (it.cpu - chosen.cpu).abs();
            let pods = i64::from((it.minimum - chosen.minimum).abs());
            if value == Size::Request {
                (pods, cpu)
            } else {
                (cpu, pods)
            }
        });

        let reason = match value {
            Size::Memory => self.memory_for(&found.choice).err(),
            _ => nearest.map(|(_, reason)| reason.clone()),
        };
        reason.unwrap_or_else(|| Hold::NothingToSave.because("less would save too little"))
    }
}
