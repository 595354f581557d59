//! The rules that need a candidate: first those of the objects, and then those of its replays.

use std::cell::OnceCell;

use flyball_core::metric::Aim;
use flyball_sim::figures::request_usage::RequestUsage;
use flyball_sim::number::float;
use flyball_sim::world::World;

use super::{Choice, Search};
use crate::study::Fields;
use crate::study::minimum::reads;
use crate::study::sizes::week::{check_bursts, check_doubled, check_recorded};
use crate::study::sizes::{Hold, Reason, Values};

/// The replays with which candidates are compared. If the advice removes overload, they must not bring that back.
pub(super) struct Comparisons<'c> {
    search: &'c Search<'c>,
    /// The advice without its cheaper fields, with today's requests.
    set: &'c Fields,
    values: Values,
    recorded: OnceCell<RequestUsage>,
    doubled: OnceCell<RequestUsage>,
    idle: OnceCell<RequestUsage>,
}

impl Search<'_> {
    /// Fails unless cheaper settings pass with today's requests. Plain `--write` applies them alone.
    pub(super) fn check_settings(&self, set: Fields) -> Result<Choice, Reason> {
        let today = self.unchanged(Fields::new());
        let choice = self.unchanged(set);
        self.service
            .check_memory_per_pod(self.today.memory, self.more_load(&choice))?;

        let checked = Comparisons::new(self, &today).check_overload(&choice.set, choice.values)?;
        Ok(Choice {
            added: checked.added,
            ..choice
        })
    }

    /// What the objects and the recorded starts have against a candidate.
    fn check_without_replay(&self, set: &Fields, new: Values) -> Result<(), Reason> {
        let Self { service, today, .. } = *self;

        // What is wrong with today's pods doesn't hold their request.
        let was_objected = || self.objection(today.minimum, today.cpu);
        match (
            self.objection(new.minimum, new.cpu),
            new.minimum < today.minimum,
        ) {
            (Some(why), true) => {
                let already = was_objected().map(|why| format!("already today {why}"));
                let why = already.unwrap_or_else(|| format!("with {} pods, {why}", new.minimum));
                return Err(Hold::Availability.because(why));
            }
            (Some(why), false) if was_objected().is_none() => {
                return Err(Hold::Availability.because(format!("with a smaller one, {why}")));
            }
            _ => {}
        }
        if new.cpu == today.cpu {
            return Ok(());
        }

        service.check_jvm(today, new)?;
        service.check_start(new.cpu)?;

        let autoscaler = self.study.autoscaler.with(self.study.with(set));
        for metric in autoscaler
            .policy
            .metrics
            .iter()
            .filter(|it| reads(it, "cpu"))
        {
            if let Aim::Utilization(percent) = metric.aim() {
                service.check_warm_up(float(new.cpu) * f64::from(percent) / 100.0)?;
            }
        }

        // A replay may leave the memory request as it is.
        let largest = Values {
            memory: today.memory,
            ..new
        };
        service.check_ranges(largest)?;
        service.check_quotas(today, largest)
    }
}

impl<'c> Comparisons<'c> {
    pub(super) fn new(search: &'c Search<'c>, base: &'c Choice) -> Self {
        Self {
            search,
            set: &base.set,
            values: base.values,
            recorded: OnceCell::new(),
            doubled: OnceCell::new(),
            idle: OnceCell::new(),
        }
    }

    /// Returns the candidate with its final memory request, if it passes each rule and costs less than the `goal`.
    pub(super) fn check(&self, set: &Fields, values: Values, goal: f64) -> Result<Choice, Reason> {
        let search = self.search;
        let Search { service, today, .. } = *search;
        search.check_without_replay(set, values)?;

        let mut choice = self.with_recorded_load(set, values)?;
        let tried = today
            .maximum
            .max(self.old(&self.recorded, search.world).most);
        Hold::MorePods.refuse_if(choice.week.most > tried, || {
            format!(
                "the recorded load would need {} pods, and nobody has tried more than {tried}",
                choice.week.most
            )
        })?;

        let more = search.more_load(&choice);
        choice.values.memory = search.memory_for(&choice).unwrap_or(today.memory);
        service.check_memory_per_pod(choice.values.memory, more)?;
        if service
            .check_silent(choice.values, more, &search.metrics)
            .is_err()
        {
            choice.values.memory = today.memory;
            service.check_silent(choice.values, more, &search.metrics)?;
        }

        Hold::NothingToSave.refuse_if(search.cost(&choice) >= goal, String::new)?;
        let choice = self.with_twice_the_load(choice)?;
        if values.cpu < today.cpu {
            self.check_idle_usage(&choice)?;
        }
        Ok(choice)
    }

    /// Fails if a candidate adds overload, with the recorded load or with twice as much.
    pub(super) fn check_overload(&self, set: &Fields, values: Values) -> Result<Choice, Reason> {
        self.with_twice_the_load(self.with_recorded_load(set, values)?)
    }

    fn with_recorded_load(&self, set: &Fields, values: Values) -> Result<Choice, Reason> {
        let world = self.search.world;
        let week = self.search.replay(world, set, self.replayed(values));
        let old = self.old(&self.recorded, world);
        check_recorded(week, old)?;

        let service = self.search.service;
        service.check_spread((old, self.values.cpu), (week, values.cpu))?;

        Ok(Choice {
            set: set.clone(),
            values,
            week,
            added: None,
        })
    }

    fn with_twice_the_load(&self, mut choice: Choice) -> Result<Choice, Reason> {
        let world = self.search.doubled();
        let week = self
            .search
            .replay(world, &choice.set, self.replayed(choice.values));
        let old = self.old(&self.doubled, world);
        check_doubled(week, old)?;
        if choice.values.minimum < self.values.minimum {
            check_bursts(week, old)?;
        }

        let recorded = self.old(&self.recorded, self.search.world);
        choice.added = Some([choice.week.above - recorded.above, week.above - old.above]);
        Ok(choice)
    }

    /// More pods don't lower idle usage. If that is near the target, the autoscaler runs away to its maximum.
    fn check_idle_usage(&self, choice: &Choice) -> Result<(), Reason> {
        let search = self.search;
        let world = search.idle();
        let week = search.replay(world, &choice.set, self.replayed(choice.values));
        let old = self.old(&self.idle, world);

        let runs_away = week.most >= choice.values.maximum && old.most < self.values.maximum;
        let saves = week.pod_seconds * search.weight(choice.values) < old.pod_seconds;
        Hold::IdleUsage.refuse_if(runs_away || !saves || check_recorded(week, old).is_err(), || {
            "a pod may use much of a smaller target without any load, and more pods don't lower that".to_owned()
        })
    }

    /// A smaller memory request is only chosen if its target stays silent, so replays keep today's.
    fn replayed(&self, values: Values) -> Values {
        Values {
            memory: values.memory.max(self.search.today.memory),
            ..values
        }
    }

    fn old(&self, known: &OnceCell<RequestUsage>, world: &World) -> RequestUsage {
        *known.get_or_init(|| self.search.replay(world, self.set, self.values))
    }
}
