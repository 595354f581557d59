//! Takes the cheapest candidate that passes all rules as a whole. A run at most halves a value.

mod checks;
mod holds;

use std::cell::OnceCell;

use flyball_api::defaults;
use flyball_core::metric::Metric;
use flyball_sim::demand::Demand;
use flyball_sim::figures::request_usage::RequestUsage;
use flyball_sim::idle_usage::make_lowest_usage_idle;
use flyball_sim::number::{float, integer, integer32, signed};
use flyball_sim::world::{Container, World};
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use super::memory::{MORE_LOAD, MemoryRecord, in_words, rounded};
use super::pods;
use super::record::Reading;
use super::service::Service;
use super::week::exceeds;
use super::{CPU_LIMIT, Hold, LowerTarget, Reason, Size, Values};
use crate::knob::{Part, Way};
use crate::study::choices::amount;
use crate::study::minimum::{LOWEST, reads};
use crate::study::surge::BEFORE;
use crate::study::trials::cpu_target_milli;
use crate::study::{Fields, MAXIMUM, MINIMUM, Study};

/// The candidates, as parts of today's CPU request and minimum. With only 50% and 75%, a near miss would lose half of the saving.
const CPU_PARTS: [f64; 7] = [0.5, 0.55, 0.6, 0.65, 0.7, 0.75, 0.8];
const MINIMUM_PARTS: [f64; 5] = [0.5, 0.5625, 0.625, 0.6875, 0.75];

/// A lower CPU target adds pods sooner, and so can replace a part of the reserve. These parts of today's are tried,
const TARGET_PARTS: [f64; 2] = [0.875, 0.75];
/// and must leave at most this part of the cost without them.
const WORTH_A_TARGET: f64 = 0.95;

/// A change must leave at most this part of the cost. Smaller savings are near the load, and did harm in later weeks.
const WORTH_A_CHANGE: f64 = 0.9;

/// Recorded usage can't exceed the limit, so a pod is at it from this part on,
const AT_LIMIT: f64 = 0.95;
/// and that matters from so many seconds a week on.
const THROTTLED_SECONDS: f64 = 600.0;

/// The seconds between the loads from which a cost is estimated.
const ESTIMATE_STEP: usize = 300;
/// With the usual tolerance, a pod gets up to this many times its target.
const TOLERATED: f64 = 1.1;

pub(super) struct Search<'s> {
    pub study: &'s Study,
    pub service: &'s Service,
    pub world: &'s World,
    pub at: usize,
    pub metrics: Vec<&'s Metric>,
    pub today: Values,
    /// The replay of today's settings as they ran.
    pub real: RequestUsage,
    /// Whether there is a day of measured CPU usage that other pods would get, too.
    pub has_usage: bool,
    /// The pod-seconds without the memory metric, if that holds idle pods.
    pub without_memory: Option<f64>,
    doubled: OnceCell<World>,
    idle: OnceCell<World>,
}

/// Settings of the autoscaler, with the four values.
#[derive(Clone, Debug)]
pub(super) struct Choice {
    pub set: Fields,
    pub values: Values,
    pub week: RequestUsage,
    /// The seconds above the request that it adds with the recorded load and with twice as much, if that was checked.
    pub added: Option<[i64; 2]>,
}

/// The end of a search.
pub(super) struct Found {
    pub choice: Choice,
    /// The target in the settings of the choice that is only there for its sizes.
    pub lower_target: Option<LowerTarget>,
    /// Why the choice lacks fields of the advice, as a clause.
    pub withdrawn: Option<String>,
    /// Why nothing may be saved at all.
    pub no_saving: Option<Reason>,
    /// The candidates that a rule has stopped.
    pub rejected: Vec<(Values, Reason)>,
}

impl Found {
    /// What is left of the advice for the autoscaler.
    pub(super) fn advice(&self) -> Fields {
        let mut set = self.choice.set.clone();
        if let Some(target) = &self.lower_target {
            set.remove(&target.field);
        }
        set
    }
}

impl<'s> Search<'s> {
    /// `None` if there is nothing to say about any value.
    pub(super) fn new(study: &'s Study, service: &'s Service) -> Option<Self> {
        let (world, at) = study.trials.first();
        let policy = &study.autoscaler.policy;
        let yardstick = &study.goal.yardstick;

        let is_measured = yardstick.is_recorded && !yardstick.is_from_status;
        let is_load =
            !study.trials.has_feedback() && study.backlog.is_none() && study.queue.is_none();
        let mut search = Self {
            study,
            service,
            world,
            at,
            metrics: policy.metrics.iter().map(|it| &**it).collect(),
            today: service.values(policy.min(), policy.replicas_max),
            real: RequestUsage::default(),
            has_usage: false,
            without_memory: None,
            doubled: OnceCell::new(),
            idle: OnceCell::new(),
        };
        search.has_usage =
            is_measured && is_load && study.trials.has_a_day() && search.reads("cpu");

        let has_memory = !matches!(service.record.memory, Reading::Absent);
        let may_hold_pods = is_load && search.reads("memory");
        if study.is_paused || !(search.has_usage || has_memory || may_hold_pods) {
            return None;
        }

        search.real = search.measure(world, search.today);
        search.without_memory = may_hold_pods
            .then(|| search.pods_without_memory())
            .flatten();
        (search.has_usage || has_memory || search.without_memory.is_some()).then_some(search)
    }

    /// `advice` is that for the autoscaler. If the user has `selected` it, it stays whole.
    pub(super) fn run(&self, advice: &Fields, selected: bool) -> Found {
        let cheaper = self.cheaper_fields(advice, selected);
        let without = |fields: &[&String]| {
            let mut set = advice.clone();
            set.retain(|field, _| !fields.contains(&field));
            set
        };
        let plain = self.unchanged(without(&cheaper));

        let mut found = Found {
            choice: plain.clone(),
            lower_target: None,
            withdrawn: None,
            no_saving: self.check_may_save().err(),
            rejected: Vec::new(),
        };

        let mut against_advice = found.no_saving.clone();
        if self.is_at_limit() {
            found.choice.values = self
                .with_twice_the_limit(plain.values)
                .unwrap_or(plain.values);
        } else if let Some(choice) = self.with_silent_memory(&plain) {
            found.choice = choice;
        } else if found.no_saving.is_none() {
            // The whole advice comes first, and then the advice without one of its cheaper fields.
            let partial = cheaper.iter().map(|field| without(&[field]));
            let sets = [advice.clone()].into_iter().chain(partial);
            for set in sets.filter(|set| *set != plain.set) {
                match self.check_settings(set) {
                    Ok(choice) => {
                        found.choice = choice;
                        break;
                    }
                    Err(reason) => against_advice = against_advice.or(Some(reason)),
                }
            }
            self.save(&mut found, &plain);
        }

        let others = || "the new sizes save more with the reserve that it needs".to_owned();
        found.withdrawn = (found.advice() != *advice)
            .then(|| against_advice.map_or_else(others, |it| harmless(&it.why)));
        found
    }

    /// The fields of the advice that leave the pods less reserve. A user who names a peak or a capacity has set that limit already.
    fn cheaper_fields<'f>(&self, advice: &'f Fields, selected: bool) -> Vec<&'f String> {
        let goal = &self.study.goal;
        if selected
            || !self.has_usage
            || goal.peak_percent.is_some()
            || !goal.yardstick.capacity.is_empty()
        {
            return Vec::new();
        }

        let fields = self.study.knobs.iter().filter_map(|knob| {
            let (field, value) = advice.get_key_value(&knob.field)?;
            let is_cheaper = match knob.part {
                Part::Target(_) => amount(value) > amount(&knob.today),
                Part::Window(Way::Down) => amount(value) < amount(&knob.today),
                _ => false,
            };
            is_cheaper.then_some(field)
        });
        fields.collect()
    }

    /// Improves on settings that have passed. `plain` are those without the cheaper fields.
    fn save(&self, found: &mut Found, plain: &Choice) {
        let settings = found.choice.clone();
        let mut bases = vec![(settings.set.clone(), None), (plain.set.clone(), None)];
        bases.dedup();
        for target in self.lower_targets(&plain.set) {
            let mut set = plain.set.clone();
            set.insert(target.field.clone(), target.to.into());
            bases.push((set, Some(target)));
        }

        let less_memory = Values {
            memory: self.memory_for(&settings).unwrap_or(self.today.memory),
            ..settings.values
        };
        let is_worth = self.weight(less_memory) <= WORTH_A_CHANGE;
        if is_worth
            && self
                .service
                .check_silent(less_memory, self.more_load(&settings), &self.metrics)
                .is_ok()
        {
            found.choice.values = less_memory;
        }

        let mut goal = WORTH_A_CHANGE * self.cost(&found.choice);
        let mut is_smaller = false;
        let comparisons = checks::Comparisons::new(self, plain);

        for (set, lower_target) in bases {
            if lower_target.is_some() {
                let mut rules = found.rejected.iter().map(|(_, reason)| reason.rule);
                if !rules.any(|rule| matches!(rule, Hold::Overload | Hold::TwiceTheLoad)) {
                    break;
                }
                goal = goal.min(WORTH_A_TARGET * self.cost(&found.choice));
            }

            for mut open in self.candidates(plain.values) {
                open.retain(|it| self.estimate(&set, *it) < goal);

                // A larger request hardly ever breaks a rule that a smaller one keeps, so this is a binary search. It begins with the
                // ends, because most services are idle or busy.
                let mut next = 0;
                let mut is_first = true;
                while let Some(values) = open.get(next).copied() {
                    match comparisons.check(&set, values, goal) {
                        Ok(choice) => {
                            goal = self.cost(&choice);
                            found.choice = choice;
                            found.lower_target.clone_from(&lower_target);
                            is_smaller = true;
                            open.truncate(next);
                        }
                        Err(reason) if reason.rule == Hold::NothingToSave => open.truncate(next),
                        Err(reason) => {
                            found.rejected.push((values, reason));
                            open.drain(..=next);
                        }
                    }
                    next = if is_first {
                        open.len().saturating_sub(1)
                    } else {
                        open.len() / 2
                    };
                    is_first = false;
                }
            }
        }

        if !is_smaller && let Some(larger) = self.larger(&settings, &found.choice) {
            found.choice = larger;
        }
    }

    /// They rely on new pods coming in time, so only a record of starts allows them.
    fn lower_targets(&self, set: &Fields) -> Vec<LowerTarget> {
        let knob = self.study.knobs.iter().find(|knob| {
            let reads_cpu = |at: usize| self.metrics.get(at).is_some_and(|it| reads(it, "cpu"));
            let is_of_cpu = matches!(knob.part, Part::Target(at) if reads_cpu(at));
            let is_free = !set.contains_key(&knob.field) && !self.study.goal.keeps(&knob.field);
            is_of_cpu && is_free && knob.is_utilization() && !knob.values.is_empty()
        });
        let Some(knob) = knob.filter(|_| self.service.record.start.read().is_some()) else {
            return Vec::new();
        };

        let today = amount(&knob.today);
        let targets = TARGET_PARTS.into_iter().map(|part| LowerTarget {
            field: knob.field.clone(),
            from: integer32(today),
            to: 5 * integer32(today * part / 5.0),
        });
        targets.filter(|it| it.to > 0).collect()
    }

    /// For each minimum the CPU requests, both from the smallest. Each has the smallest memory request that it may get.
    fn candidates(&self, base: Values) -> Vec<Vec<Values>> {
        let mut requests = Vec::new();
        if self.check_value(Size::Request).is_ok() {
            let of_part = |part: f64| integer((float(base.cpu) * part / 10.0 - 1e-9).ceil()) * 10;
            let smallest = self.service.smallest_cpu();
            requests.extend(CPU_PARTS.map(|it| of_part(it).max(smallest).min(base.cpu)));
        }
        requests.push(base.cpu);
        requests.dedup();

        let mut minimums = Vec::new();
        if self.check_value(Size::Minimum).is_ok() && base.minimum == self.today.minimum {
            minimums.extend(MINIMUM_PARTS.map(|part| {
                let lowest = integer32((f64::from(base.minimum) * part).ceil()).max(LOWEST);
                self.lowest_available(lowest).unwrap_or(lowest)
            }));
        }
        minimums.push(base.minimum);
        minimums.dedup();

        let with_minimum = |minimum: i32| {
            let memory = self.smaller_memory(minimum).unwrap_or(base.memory);
            let changed = requests
                .iter()
                .filter(|cpu| **cpu < base.cpu || minimum < base.minimum);

            let with_request = |cpu: &i64| {
                let maximum = f64::from(base.maximum) * float(base.cpu) / float((*cpu).max(1));
                Values {
                    cpu: *cpu,
                    memory,
                    minimum,
                    maximum: integer32(maximum.ceil()).max(base.maximum),
                    ..base
                }
            };
            changed.map(with_request).collect()
        };
        minimums.into_iter().map(with_minimum).collect()
    }

    fn smaller_memory(&self, minimum: i32) -> Result<i64, Reason> {
        self.check_value(Size::Memory)?;
        self.service
            .smaller_memory(self.today, minimum, &self.metrics)
    }

    /// The smaller memory request for a choice.
    pub(super) fn memory_for(&self, choice: &Choice) -> Result<i64, Reason> {
        let memory = self.smaller_memory(choice.values.minimum)?;

        let more = self.more_load(choice);
        Hold::MemoryPerPod.refuse_if(more > MORE_LOAD, || {
            format!(
                "a pod gets {:.0}% more load than in the record",
                (more - 1.0) * 100.0
            )
        })?;
        Ok(memory)
    }

    /// How many times the recorded load a pod gets at its peak.
    pub(super) fn more_load(&self, choice: &Choice) -> f64 {
        choice.week.peak / self.real.peak.max(1.0)
    }

    pub(super) fn is_at_limit(&self) -> bool {
        self.has_usage && exceeds(self.real, self.real.at_limit, THROTTLED_SECONDS)
    }

    fn check_may_save(&self) -> Result<(), Reason> {
        Hold::CpuLimit.refuse_if(self.is_at_limit(), || {
            format!(
                "the pods were at their CPU limit for {}",
                duration_in_words(self.real.at_limit)
            )
        })?;
        Hold::CpuLimit.refuse_if(!self.study.goal.may_save, || {
            "a CPU limit may have hidden a part of the load".to_owned()
        })?;
        Hold::RecentChange.refuse_if(self.service.record.was_changed, || {
            "a request or a bound has changed; wait until you have a whole week with today's"
                .to_owned()
        })
    }

    /// For pods that are at a limit which leaves them little room above their request.
    pub(super) fn with_twice_the_limit(&self, old: Values) -> Result<Values, Reason> {
        let limit = old.cpu_limit.unwrap_or(0);
        Hold::NothingToSave.refuse_if(limit >= 2 * old.cpu, || {
            "it is twice the request or more already".to_owned()
        })?;
        self.check_not_kept(CPU_LIMIT)?;
        self.service.check_resources()?;

        let new = Values {
            cpu_limit: Some(2 * limit),
            ..old
        };
        self.service.check_ranges(new)?;
        self.service.check_read("resourcequotas")?;

        // A quota that is too small already is no reason to leave the pods throttled, unless the limit is what it counts.
        if self.service.has_quota_of_cpu_limits() {
            self.service.check_quotas(self.today, new)?;
        }
        Ok(new)
    }

    /// A memory metric holds idle pods if each pod has its own memory, and far fewer would serve the load as well.
    fn pods_without_memory(&self) -> Option<f64> {
        let mut world = self.world.clone();
        let loads = &world.workloads[world.autoscalers[self.at].target].loads;
        if loads.resources.contains_key("memory") || !loads.each.contains_key("memory") {
            return None;
        }
        let has_cpu = loads.resources.contains_key("cpu") && self.today.cpu > 0;

        let mut hpa = self.study.with(&Fields::new());
        let mut metrics = self.metrics.iter();
        hpa.spec
            .metrics
            .retain(|_| metrics.next().is_some_and(|it| !reads(it, "memory")));

        // An autoscaler without metrics gets a CPU target. If there is no CPU load either, nothing shows a need for more pods.
        let pod_seconds = if hpa.spec.metrics.is_empty() && !has_cpu {
            f64::from(self.today.minimum) * self.real.seconds
        } else {
            defaults::apply(&mut hpa);
            world.autoscalers[self.at] = world.autoscalers[self.at].with(hpa);
            self.measure(&world, self.today).pod_seconds
        };
        (pod_seconds < WORTH_A_CHANGE * self.real.pod_seconds).then_some(pod_seconds)
    }

    /// The memory request with which the memory target lets go of idle pods; `None` if no request does that.
    pub(super) fn silent_memory(&self) -> Option<i64> {
        let loads = &self.world.workloads[self.world.autoscalers[self.at].target].loads;
        let of_load = || Some(loads.each.get("memory")?.most() / 1000.0);
        let peak = self
            .service
            .record
            .memory
            .read()
            .map(MemoryRecord::peak)
            .or_else(of_load)?;

        let bytes = self
            .service
            .silent_request(peak, self.today.minimum, &self.metrics);
        (bytes.is_finite() && bytes > float(self.today.memory)).then(|| rounded(bytes))
    }

    /// The choice with that request, if it is safe and cheaper.
    fn with_silent_memory(&self, plain: &Choice) -> Option<Choice> {
        self.without_memory
            .filter(|_| self.has_usage && self.study.goal.may_save)?;
        let record = self.service.record.memory.read()?;
        let values = Values {
            memory: self.silent_memory()?,
            ..plain.values
        };

        self.check_value(Size::Memory).ok()?;
        self.service.check_ranges(values).ok()?;
        self.service.check_quotas(self.today, values).ok()?;

        // The metric still adds pods if fewer ones need more memory, but the limit must bear that until then.
        let choice = checks::Comparisons::new(self, plain)
            .check_overload(&plain.set, values)
            .ok()?;
        let peak = record.peak_with(self.more_load(&choice), record.lowest());
        let fits = self
            .service
            .memory_limit()
            .is_none_or(|limit| peak.max(float(values.memory)) <= limit);

        (fits && self.cost(&choice) < self.cost(plain)).then_some(choice)
    }

    /// What the user should do about a memory metric that holds idle pods, in sentences.
    pub(super) fn idle_pods_note(&self) -> Option<String> {
        let [needed, today] =
            [self.without_memory?, self.real.pod_seconds].map(|it| it / self.real.seconds);
        let request = self
            .silent_memory()
            .map(|it| format!("raise the memory request to {}, ", in_words(float(it))));

        let is_alone = self.metrics.iter().all(|it| reads(it, "memory"));
        let last = if is_alone {
            "scale on CPU instead"
        } else {
            "remove that metric"
        };

        Some(format!(
            "The memory target holds {today:.1} pods on average, and without it there would be {needed:.1}: more pods don't lower \
             the memory of each. To let them go, {}raise the memory target, or {last}.",
            request.unwrap_or_default()
        ))
    }

    pub(super) fn reads(&self, resource: &str) -> bool {
        self.metrics.iter().any(|it| reads(it, resource))
    }

    /// The cost of a pod, relative to today's.
    pub(super) fn weight(&self, values: Values) -> f64 {
        let [new, today] = [values, self.today].map(|it| self.service.size_with(it));
        new.requested(1.0, today).weighted_pod_hours
    }

    /// In seconds of today's pods.
    pub(super) fn cost(&self, choice: &Choice) -> f64 {
        choice.week.pod_seconds * self.weight(choice.values)
    }

    /// No replay costs much less.
    pub(super) fn estimate(&self, set: &Fields, values: Values) -> f64 {
        let world = self.configured(self.world, set, values);
        let demand =
            Demand::of_resource("cpu", &world.workloads[world.autoscalers[self.at].target]);
        let Some((demand, target)) = demand.zip(cpu_target_milli(&world, self.at)) else {
            return self.real.pod_seconds * self.weight(values);
        };

        let seconds = (0..=world.end).step_by(ESTIMATE_STEP);
        let pods: Vec<_> = seconds
            .map(|second| {
                demand
                    .between(None, 0, second, second + 1)
                    .iter()
                    .sum::<f64>()
            })
            .map(|load| integer32((load / (TOLERATED * target)).ceil()))
            .map(|pods| f64::from(pods.min(values.maximum).max(values.minimum)))
            .collect();
        let mean = pods.iter().sum::<f64>() / float(signed(pods.len()));

        mean * self.real.seconds * self.weight(values)
    }

    /// These settings with today's requests.
    fn unchanged(&self, set: Fields) -> Choice {
        let spec = self.study.with(&set).spec;
        let values = Values {
            minimum: spec.min_replicas.unwrap_or(1),
            maximum: spec.max_replicas,
            ..self.today
        };

        let week = if set.is_empty() {
            self.real
        } else {
            self.measure(&self.configured(self.world, &set, values), values)
        };
        Choice {
            set,
            values,
            week,
            added: None,
        }
    }

    /// The settings with the bounds of these values.
    pub(super) fn fields(&self, set: &Fields, values: Values) -> Fields {
        let mut fields = set.clone();
        for (field, new, today) in [
            (MINIMUM, values.minimum, self.today.minimum),
            (MAXIMUM, values.maximum, self.today.maximum),
        ] {
            if new != today {
                fields.insert(field.to_owned(), new.into());
            }
        }
        fields
    }

    pub(super) fn configured(&self, world: &World, set: &Fields, values: Values) -> World {
        let mut world = world.clone();
        let hpa = self.study.with(&self.fields(set, values));

        world.autoscalers[self.at] = world.autoscalers[self.at].with(hpa);
        pods::resize(
            &mut world,
            self.at,
            &self.service.container,
            self.today,
            values,
        );
        world
    }

    /// Replays a load with pods that start with no more CPU than they request.
    pub(super) fn replay(&self, world: &World, set: &Fields, values: Values) -> RequestUsage {
        let mut world = self.configured(world, set, values);

        let start = self.service.record.start.read();
        let delay = start.map_or(0.0, |it| it.seconds_with(values.cpu) - it.seconds);
        if delay >= 1.0 && values.cpu > 0 {
            pods::delay_start(&mut world, self.at, delay);
        }
        self.measure(&world, values)
    }

    fn measure(&self, world: &World, values: Values) -> RequestUsage {
        let containers = &world.workloads[world.autoscalers[self.at].target].containers;
        let assumed = Container::pod_factor(containers, Some(&self.service.container));
        let recorded = self
            .service
            .record
            .main_share
            .map(|share| 1.0 / share.max(0.01));

        // A simulation only guesses the parts of the containers, so the main one may have to serve the whole load.
        let is_named = self
            .metrics
            .iter()
            .any(|it| reads(it, "cpu") && it.container().is_some());
        let of_request = recorded.unwrap_or(if is_named { assumed } else { 1.0 });
        let limit = values
            .cpu_limit
            .map_or(f64::INFINITY, |it| AT_LIMIT * float(it));

        RequestUsage::of(
            world,
            self.at,
            of_request * float(values.cpu),
            recorded.unwrap_or(assumed) * limit,
        )
    }

    fn doubled(&self) -> &World {
        self.doubled.get_or_init(|| self.world.with_load_times(2.0))
    }

    /// The load if the lowest usage of a pod is all idle usage.
    fn idle(&self) -> &World {
        self.idle.get_or_init(|| {
            let mut world = self.world.clone();
            make_lowest_usage_idle(&mut world, self.at, BEFORE);
            world
        })
    }
}
