//! Builds the sizes of a choice, with their numbers and their sentences.

use flyball_manifest::scaled_workload::ObjectSource;
use flyball_scenario::output::text::amount;
use flyball_scenario::output::text::compare_requested;
use flyball_sim::figures::cost::{MONTH_HOURS, PodSize};
use flyball_sim::number::{float, integer, integer32};
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::harmless;

use super::held::held_values;
use super::{ContainerSizes, FromTo, LowerTarget, Size, Sizes, TooSmall, changed};
use crate::candidate::Candidate;
use crate::case::Case;
use crate::case::record::memory::memory_in_words;
use crate::cost::mean_pods;
use crate::evaluate::Measured;
use crate::knob::{self, Part};
use crate::propose::sizes::Choice;
use crate::propose::sizes::fixes::Fix;
use crate::sized_value::Resource;
use crate::text::difference::Difference;
use crate::text::not_checked_sentence;

/// What an answer with a saving says once.
pub const UNSEEN: &str = "Requests only save money if nodes go away. No week shows monthly jobs, failovers, the next release, the \
    connections that a database allows, or latency on fuller nodes, so change a few services at a time.";

impl Sizes {
    /// The changes in a few words, such as `CPU request 1 -> 500m, maximum 10 -> 20`.
    pub fn brief(&self) -> String {
        let amounts = self.resized_containers().flat_map(|container| {
            let whose = if *container == self.main {
                String::new()
            } else {
                format!(" of {}", harmless(&container.container))
            };
            container
                .changes()
                .map(move |(resource, FromTo { from, to })| {
                    format!("{}{whose} {from} -> {to}", resource.words())
                })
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

    /// `None` if the input can't say anything about any size.
    pub(in crate::advice) fn new(
        case: &Case,
        choice: &Choice,
        not_checked: &[String],
    ) -> Option<Self> {
        if !case.is_sized() {
            return None;
        }

        let Choice {
            settings, whole, ..
        } = choice;
        let today = &case.unchanged;
        let (old, new) = (today.main(), whole.main());
        let usage = case.usage(whole);
        let (old_pod, new_pod) = (case.pod_size(today), case.pod_size(whole));

        let monthly = |pod, usage| {
            Some(case.goal.yardstick.price_after(old_pod, pod)? * mean_pods(usage) * MONTH_HOURS)
        };
        let monthly = monthly(old_pod, case.today())
            .zip(monthly(new_pod, &usage))
            .map(|(from, to)| FromTo { from, to });
        let idle_pods = idle_pods_note(case).filter(|_| new.memory_request <= old.memory_request);

        let mut containers = case
            .declared_containers()
            .filter_map(|own| Some(ContainerSizes::new(own, whole.container(own.name())?)));
        let figures = Self {
            main: containers.next()?,
            sidecars: containers.collect(),
            too_small: choice.fixes.iter().map(TooSmall::new).collect(),
            raised: raised(case, choice),
            minimum: changed(today.minimum(), whole.minimum())
                .filter(|minimum| minimum.to != settings.minimum()),
            maximum: changed(today.maximum(), whole.maximum())
                .filter(|maximum| maximum.to != settings.maximum()),
            target: lower_target(case, choice),
            held: held_values(case, choice),
            before: old_pod.requested(case.today().pod_hours(), old_pod),
            after: new_pod.requested(usage.pod_hours(), old_pod),
            overload_seconds: usage.overload_seconds,
            gain: gain(case, whole, monthly),
            monthly,
            notes: Vec::new(),
            by_hand: match (&idle_pods, choice.fixes.iter().all(Fix::is_applied)) {
                (Some(_), _) => Some("raise the memory request or the memory target".to_owned()),
                (None, false) => Some("too small, and needs a person".to_owned()),
                (None, true) => None,
            },
            checks: choice
                .fixes
                .iter()
                .map(|fix| TooSmall::new(fix).text)
                .chain(idle_pods)
                .chain(not_checked_sentence(not_checked).filter(|_| whole != settings))
                .chain(reminders(case, choice))
                .collect(),
            pod: new_pod,
            usage,
        };
        Some(Self {
            notes: figures.sentences(case, choice),
            ..figures
        })
    }

    /// The result in sentences; none if nothing changes.
    fn sentences(&self, case: &Case, choice: &Choice) -> Vec<String> {
        if !self.is_change() {
            return Vec::new();
        }

        let with = if choice.settings.set.is_empty() {
            "New sizes"
        } else {
            "That change with new sizes"
        };
        let container = match self.main.changes().next() {
            None => String::new(),
            Some(_) => format!(" for the container {}", harmless(&self.main.container)),
        };
        let mut notes = vec![format!(
            "{with}{container}: {}. Together: {}.",
            self.brief(),
            self.gain
        )];

        if self.main.cpu_limit.is_some() {
            notes.push("A higher CPU limit only helps a program with several threads, on a node with free CPU.".to_owned());
        }
        if self.before == self.after {
            return notes;
        }
        if choice.whole.main().memory_request > choice.reference.main().memory_request {
            notes.push("Today the memory target holds idle pods, and the larger memory request lets them go.".to_owned());
        }

        notes.push(compare_requested(self.before, self.after));
        notes.extend(self.monthly.map(|cost| {
            format!(
                "A month costs {} instead of {}.",
                amount(cost.to),
                amount(cost.from)
            )
        }));

        let new = replicas(&case.recorded(&choice.whole));
        let old = replicas(&case.recorded(&case.unchanged));
        if new != old {
            notes.push(format!("The replica count is then {new} (today {old})."));
        }
        notes.extend(twice_the_load(case, choice));
        notes.extend(self.minimum.map(|_| reserve(case, &choice.whole)));
        notes
    }
}

/// Such as `2 to 5`.
fn replicas(measured: &Measured) -> String {
    match measured.fewest_replicas {
        Some(fewest) if fewest < measured.most_settled_replicas => {
            format!("{fewest} to {}", measured.most_settled_replicas)
        }
        _ => measured.most_settled_replicas.to_string(),
    }
}

/// What the fixes add to the requests of all pods together, on average.
fn raised(case: &Case, choice: &Choice) -> PodSize {
    let (today, new) = (&case.unchanged, &choice.whole);
    if !choice.fixes.iter().any(Fix::is_applied) {
        return PodSize::default();
    }

    let added = |resource: Resource| {
        let pairs = new.containers.iter().zip(&today.containers);
        float(
            pairs
                .map(|(new, old)| (resource.of(new) - resource.of(old)).max(0))
                .sum(),
        )
    };
    let pods = mean_pods(&case.usage(new));
    let more_pods = if new.minimum() > choice.settings.minimum() {
        (pods - mean_pods(case.today())).max(0.0)
    } else {
        0.0
    };
    let old = case.pod_size(today);

    PodSize {
        cores: pods * added(Resource::CpuRequest) / 1000.0 + more_pods * old.cores,
        bytes: pods * added(Resource::MemoryRequest) + more_pods * old.bytes,
    }
}

/// The target that is only there for the sizes.
fn lower_target(case: &Case, choice: &Choice) -> Option<LowerTarget> {
    let mut targets = case
        .knobs
        .iter()
        .filter(|knob| matches!(knob.part, Part::Target(_)));
    let knob = targets.find(|knob| {
        choice.whole.set.contains_key(&knob.field) && !choice.settings.set.contains_key(&knob.field)
    })?;

    Some(LowerTarget {
        field: knob.field.clone(),
        from: integer32(knob::amount(&knob.today)),
        to: integer32(knob.amount_in(&choice.whole.set)),
    })
}

/// How the results differ from today's. With prices, the share is that of the `monthly` cost.
fn gain(case: &Case, whole: &Candidate, monthly: Option<FromTo<f64>>) -> String {
    if let Some(seconds) = case
        .seconds_at_cpu_limit()
        .filter(|_| whole.main().cpu_limit != case.unchanged.main().cpu_limit)
    {
        return format!(
            "room for pods that were at their CPU limit for {}",
            duration_in_words(seconds)
        );
    }

    if case.pod_size(&case.unchanged).weight() == 0.0 && case.pod_size(whole).weight() > 0.0 {
        return "pods that reserve what they use".to_owned();
    }

    let cost = case.cost(whole);
    let priced = monthly
        .filter(|monthly| monthly.from > 0.0)
        .map(|monthly| float(case.today().pod_seconds) * monthly.to / monthly.from);

    let mut weighted = case.usage(whole);
    weighted.pod_seconds = integer(priced.unwrap_or(cost.pods));
    weighted.missing_pod_seconds = cost.missing_pods;
    Difference::of(&weighted, case.today()).to_string()
}

/// What is left of the reserve with a lower minimum.
fn reserve(case: &Case, whole: &Candidate) -> String {
    let availability = case.availability(whole);
    let survivors = availability.survivors(whole.minimum()).max(1);
    let new = case.usage(whole);

    format!(
        "A pod peaks at {:.0}% of its {} instead of {:.0}%, and at {:.0}% if {} at that time.",
        new.peak(),
        new.peak_unit(),
        case.today().peak(),
        new.peak() * f64::from(whole.minimum()) / f64::from(survivors),
        availability.failure()
    )
}

/// What the user should do about a memory metric that holds idle pods, in sentences.
fn idle_pods_note(case: &Case) -> Option<String> {
    let needed = case.pods_without_memory_metric()?;
    let request = case.memory_request_for_idle_pods().map(|bytes| {
        format!(
            "raise the memory request to {}, ",
            memory_in_words(float(bytes))
        )
    });

    Some(format!(
        "The memory target holds {:.1} pods on average, and without it there would be {needed:.1}: more pods don't lower \
         the memory of each. To let them go, {}raise the memory target, or {}.",
        mean_pods(case.today()),
        request.unwrap_or_default(),
        if case.scales_only_on_memory() {
            "scale on CPU instead"
        } else {
            "remove that metric"
        }
    ))
}

/// What the user should look at, although no rule is against the sizes.
fn reminders(case: &Case, choice: &Choice) -> Vec<String> {
    let Choice {
        settings, whole, ..
    } = choice;
    let (old, new) = (case.unchanged.main(), whole.main());
    let jvm = case
        .workload
        .main()
        .map(|main| &main.jvm)
        .filter(|jvm| jvm.is_present && new.memory_request < old.memory_request);
    let lacks_budget =
        case.workload.source == ObjectSource::Cluster && !case.availability(whole).has_budget();

    let of_heap = jvm.and_then(|jvm| match jvm.largest_heap(new.memory_limit) {
        None => Some("The pod doesn't show how far the heap of its JVM may grow: check that against the new memory request.".to_owned()),
        Some(heap) => (heap > float(new.memory_request)).then(|| {
            format!("Its flags let the heap grow to {} in a rare surge, which is above the new memory request.", memory_in_words(heap))
        }),
    });

    let sentences = [
        (new.memory_limit.is_none() && case.was_oom_killed(&new.name)).then(|| {
            "The main container was OOM-killed without a memory limit, so its node was full."
                .to_owned()
        }),
        (new.cpu_request > choice.reference.main().cpu_request).then(|| {
            "Each pod gets more traffic: check that it has the threads for that.".to_owned()
        }),
        (whole.minimum() < settings.minimum() && lacks_budget)
            .then(|| "No PodDisruptionBudget was found for these pods.".to_owned()),
        of_heap,
    ];
    sentences.into_iter().flatten().collect()
}

/// What smaller or fewer pods do with twice the load. The rules let a slight overload pass, so it is named.
fn twice_the_load(case: &Case, choice: &Choice) -> Option<String> {
    let (new, old) = (&choice.whole, &choice.reference);
    let has_less_cpu = new
        .containers
        .iter()
        .zip(&old.containers)
        .any(|(new, old)| new.cpu_request < old.cpu_request);

    match choice.change(case).seconds_above_request() {
        Some(seconds @ 1..) => Some(format!(
            "With twice the load, the busiest pod is above its request for {}.",
            duration_in_words(seconds)
        )),
        Some(_) => Some("It has no overload, even with twice the load.".to_owned()),
        None => has_less_cpu.then(|| {
            "The pods hold twice their usual peak of CPU without any further pod.".to_owned()
        }),
    }
}
