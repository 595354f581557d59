//! The result of a search, with its figures and its sentences.

use flyball_scenario::output::text::amount;
use flyball_scenario::output::text::compare_requested;
use flyball_scenario::scenario::scaled::written;
use flyball_sim::figures::cost::MONTH_HOURS;
use flyball_sim::figures::request_usage::RequestUsage;
use flyball_sim::figures::usage::Usage;
use flyball_sim::number::{float, integer};
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use super::memory::in_words;
use super::record::Reading;
use super::search::{Choice, Found, Search};
use super::{FromTo, Held, Hold, Size, Sizes, Values};
use crate::study::difference::Difference;
use crate::study::minimum::availability;
use crate::study::verdict::Verdict;

/// What an answer with a saving says once.
pub const UNSEEN: &str = "Requests only save money if nodes go away. No week shows monthly jobs, failovers, the next release, the \
    connections that a database allows, or latency on fuller nodes, so change a few services at a time.";

impl Size {
    /// Such as `CPU request`.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Request => "CPU request",
            Self::Memory => "memory request",
            Self::Minimum => "minimum",
            Self::Maximum => "maximum",
        }
    }
}

impl Hold {
    /// The rule in a few words.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Kept => "values that you keep",
            Self::Unread => "what can't be read",
            Self::ShortRecord => "too little history",
            Self::RecentChange => "a change in the last week",
            Self::CpuLimit => "pods at their CPU limit",
            Self::Metric => "the kind of metric",
            Self::SetByOthers => "requests that others set",
            Self::Guaranteed => "the QoS class Guaranteed",
            Self::ReadByProgram => "programs that read their request",
            Self::Jvm => "JVMs without a CPU limit",
            Self::StatefulSet => "StatefulSets",
            Self::LimitRange => "LimitRanges",
            Self::Quota => "quotas",
            Self::Availability => "drains, rollouts and zones",
            Self::Start => "slow starts",
            Self::WarmUp => "the warm-up of new pods",
            Self::IdleUsage => "idle CPU usage",
            Self::UnevenLoad => "one pod with much of the load",
            Self::Overload => "more overload",
            Self::TwiceTheLoad => "overload with twice the load",
            Self::MorePods => "more pods than today's maximum",
            Self::MemoryGrows => "growing memory",
            Self::OomKill => "OOM kills",
            Self::MemoryPerPod => "the memory of busier pods",
            Self::MemoryTarget => "memory targets",
            Self::NothingToSave => "nothing to save",
        }
    }
}

impl Sizes {
    /// The changes in a few words, such as `CPU request 1 -> 500m, maximum 10 -> 20`.
    pub fn brief(&self) -> String {
        let amounts = [
            (Size::Request.words(), &self.request),
            (Size::Memory.words(), &self.memory),
            ("CPU limit", &self.cpu_limit),
        ];
        let amounts = amounts.into_iter().filter_map(|(name, it)| {
            it.as_ref()
                .map(|it| format!("{name} {} -> {}", it.from, it.to))
        });

        let bounds = [(Size::Minimum, self.minimum), (Size::Maximum, self.maximum)];
        let bounds = bounds.into_iter().filter_map(|(size, it)| {
            it.map(|it| format!("{} {} -> {}", size.words(), it.from, it.to))
        });
        let target = self
            .target
            .iter()
            .map(|it| format!("target {} -> {}", it.from, it.to));
        amounts
            .chain(bounds)
            .chain(target)
            .collect::<Vec<_>>()
            .join(", ")
    }

    /// Why values stay, with one sentence for each reason. That an unused maximum is free needs none.
    pub fn reasons(&self) -> Vec<String> {
        let mut groups: Vec<Vec<&Held>> = Vec::new();
        for held in self.held.iter().filter(|it| it.value != Size::Maximum) {
            match groups.iter_mut().find(|group| group[0].why == held.why) {
                Some(group) => group.push(held),
                None => groups.push(vec![held]),
            }
        }

        let sentence = |group: Vec<&Held>| {
            let names: Vec<_> = group.iter().map(|it| it.value.words()).collect();
            let verb = if names.len() > 1 { "stay" } else { "stays" };
            format!(
                "The {} {verb}, because {}.",
                names.join(" and the "),
                group[0].why
            )
        };
        groups.into_iter().map(sentence).collect()
    }
}

/// Such as `2 to 5`.
fn replicas(week: RequestUsage) -> String {
    if week.fewest < week.most {
        format!("{} to {}", week.fewest, week.most)
    } else {
        week.most.to_string()
    }
}

fn changed<T: PartialEq>(from: T, to: T) -> Option<FromTo<T>> {
    (from != to).then_some(FromTo { from, to })
}

impl Search<'_> {
    /// The `verdict` has the settings of the choice.
    pub(super) fn result(&self, found: &Found, verdict: &Verdict) -> Sizes {
        let Self {
            study,
            service,
            today,
            ..
        } = *self;
        let choice = &found.choice;
        let new = choice.values;

        let usage = self
            .usage(choice)
            .unwrap_or_else(|| verdict.advised.clone());
        let [old_pod, new_pod] = [today, new].map(|it| service.size_with(it));
        let monthly = |pod, usage: &Usage| {
            let pods = float(usage.pod_seconds) / float(usage.seconds.max(1));
            Some(study.goal.yardstick.price_after(old_pod, pod)? * pods * MONTH_HOURS)
        };
        let monthly = monthly(old_pod, study.today()).zip(monthly(new_pod, &usage));

        // The share must be that of the user's prices.
        let mut weighted = self.weighted(new, usage.clone());
        if let Some((old, new)) = monthly.filter(|(old, _)| *old > 0.0) {
            weighted.pod_seconds = integer(float(study.today().pod_seconds) * new / old);
        }

        let cores = |milli: i64| written(float(milli));
        let [old_limit, new_limit] = [today, new].map(|it| cores(it.cpu_limit.unwrap_or(0)));
        let advised = study.with(&choice.set).spec;
        let mut sizes = Sizes {
            container: service.container.clone(),
            request: changed(cores(today.cpu), cores(new.cpu)),
            memory: changed(in_words(float(today.memory)), in_words(float(new.memory))),
            cpu_limit: changed(old_limit, new_limit),
            minimum: changed(today.minimum, new.minimum)
                .filter(|it| Some(it.to) != advised.min_replicas),
            maximum: changed(today.maximum, new.maximum).filter(|it| it.to != advised.max_replicas),
            target: found.lower_target.clone(),
            held: self.held(found),
            before: old_pod.requested(study.today().pod_hours(), old_pod),
            after: new_pod.requested(usage.pod_hours(), old_pod),
            monthly: monthly.map(|(from, to)| FromTo { from, to }),
            overload_seconds: usage.overload_seconds,
            gain: Difference::of(&weighted, study.today()).to_string(),
            notes: Vec::new(),
            checks: self.checks(new),
            by_hand: None,
            pod: new_pod,
            values: new,
            usage,
        };

        if sizes.cpu_limit.is_some() {
            let time = duration_in_words(self.real.at_limit);
            sizes.gain = format!("room for pods that were at their CPU limit for {time}");
        }
        if new.memory <= today.memory
            && let Some(note) = self.idle_pods_note()
        {
            sizes.by_hand = Some("raise the memory request or the memory target".to_owned());
            sizes.checks.insert(0, note);
        }
        if sizes.is_change() {
            sizes.notes = self.notes(&sizes, choice);
        }
        sizes
    }

    /// `None` if the replicas are those of the advice alone.
    fn usage(&self, choice: &Choice) -> Option<Usage> {
        let new = choice.values;
        let fields = self.fields(&choice.set, new);
        let hpa = self.study.with(&fields);

        if new.cpu != self.today.cpu || new.memory > self.today.memory {
            Some(self.resized(new)?.given(&hpa, |_, _| {}))
        } else {
            (fields != choice.set).then(|| self.study.usage_of(&hpa))
        }
    }

    fn notes(&self, sizes: &Sizes, choice: &Choice) -> Vec<String> {
        let with = if choice.set.len() == usize::from(sizes.target.is_some()) {
            "New sizes"
        } else {
            "That change with new sizes"
        };
        let container = match sizes.resources().len() {
            0 => String::new(),
            _ => format!(" for the container {}", harmless(&sizes.container)),
        };
        let mut notes = vec![format!(
            "{with}{container}: {}. Together: {}.",
            sizes.brief(),
            sizes.gain
        )];

        if sizes.cpu_limit.is_some() {
            notes.push(
                "That only helps a program with several threads, on a node with free CPU."
                    .to_owned(),
            );
            return notes;
        }
        if choice.values.memory > self.today.memory {
            notes.push("Today the memory target holds idle pods, and the larger memory request lets them go.".to_owned());
        }

        notes.push(compare_requested(sizes.before, sizes.after));
        notes.extend(sizes.monthly.map(|it| {
            format!(
                "A month costs {} instead of {}.",
                amount(it.to),
                amount(it.from)
            )
        }));

        let [new, old] = [choice.week, self.real].map(replicas);
        if new != old {
            notes.push(format!("The replica count is then {new} (today {old})."));
        }
        notes.extend(choice.added.map(added_overload));
        if sizes.minimum.is_some() {
            notes.push(self.reserve(&sizes.usage, choice.values.minimum));
        }
        notes
    }

    /// What is left of the reserve with a lower minimum.
    fn reserve(&self, new: &Usage, minimum: i32) -> String {
        let (availability, _) = availability(self.world, self.at);
        let survivors = availability.survivors(minimum).max(1);

        format!(
            "A pod peaks at {:.0}% of its {} instead of {:.0}%, and at {:.0}% if {} at that time.",
            new.peak(),
            new.peak_unit(),
            self.study.today().peak(),
            new.peak() * f64::from(minimum) / f64::from(survivors),
            availability.failure()
        )
    }

    fn checks(&self, new: Values) -> Vec<String> {
        let Self { service, today, .. } = *self;
        let record = &service.record;

        let has_busier_pods = new.minimum < today.minimum || new.cpu > today.cpu;
        let (availability, _) = availability(self.world, self.at);
        let sentences = [
            (
                record.memory.read().is_some_and(|it| it.was_killed),
                "The main container was OOM-killed: raise its memory limit, or find its leak.",
            ),
            (
                new.cpu < today.cpu && matches!(record.start, Reading::Absent),
                "Not checked, because no start of a pod is recorded: whether pods start in time with the smaller CPU request, and what \
                 they use to warm up.",
            ),
            (
                has_busier_pods && matches!(record.memory, Reading::Absent),
                "Not checked, because the input has no memory usage: whether fewer, busier pods fit their memory.",
            ),
            (
                new.memory < today.memory && service.is_jvm() && service.heap_ceiling().is_none(),
                "Not checked, because the pod doesn't show the JVM's flags: whether the heap may grow above the new memory request.",
            ),
            (
                new.cpu > today.cpu,
                "Each pod gets more traffic: check that it has the threads for that.",
            ),
            (
                new.minimum < today.minimum && !availability.has_budget(),
                "No PodDisruptionBudget was found for these pods.",
            ),
        ];
        let sentences = sentences.into_iter().filter(|(applies, _)| *applies);
        let mut checks: Vec<_> = sentences.map(|(_, text)| text.to_owned()).collect();

        let heap = service
            .heap_ceiling()
            .filter(|it| new.memory < today.memory && *it > float(new.memory));
        checks.extend(heap.map(|it| {
            format!("Its flags let the heap grow to {} in a rare surge, which is above the new memory request.", in_words(it))
        }));

        if self.is_at_limit()
            && let Err(reason) = self.with_twice_the_limit(today)
        {
            checks.push(format!(
                "The CPU limit stays, because {}.",
                harmless(&reason.why)
            ));
        }
        checks
    }
}

/// The rules let a slight overload pass, so it is named.
fn added_overload([given, doubled]: [i64; 2]) -> String {
    let [in_record, with_twice] = [given, doubled].map(|it| duration_in_words(it.max(0)));

    match (given > 0, doubled > 0) {
        (false, false) => "It adds no overload, even with twice the load.".to_owned(),
        (false, true) => format!("With twice the load, it adds {with_twice} above the request."),
        (true, _) => {
            format!("It adds {in_record} above the request, and {with_twice} with twice the load.")
        }
    }
}
