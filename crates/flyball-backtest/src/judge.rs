//! Makes the row of an autoscaler from its past: first the replay, and only if that agrees with the record, advice or the verdict on
//! a proposal. It reads nothing.

use flyball_advice::study::backlog::assumed_kind;
use flyball_advice::study::minimum::warning_on_minimum;
use flyball_advice::study::queue::QueueSummary;
use flyball_advice::study::sizes::review::{Review, Side};
use flyball_advice::study::sizes::service::Service;
use flyball_advice::study::verdict::Verdict;
use flyball_advice::study::{Goal, Rule, Study};
use flyball_api::options::names::SCHEDULE;
use flyball_api::pod::admitted::{AdmittedPod, ResourceBound};
use flyball_manifest::change::Change;
use flyball_scenario::output::text::compare_requested;
use flyball_sim::figures::capacity::{Basis, Capacity, without_queues};
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::{Usage, waits};
use flyball_sim::queue::assumed_count;
use flyball_sim::run::Replay;
use flyball_sim::start::start_at_target;
use flyball_sim::world::World;
use flyball_text::screen::duration::duration_in_words;

use crate::cause::{Causes, Reach};
use crate::chart::Chart;
use crate::fit::{Comparison, tenths};
use crate::metric::{Aim, Metric, MetricType};
use crate::model::{self, Model};
use crate::past::{IDLE_PERCENT, Past, Throttling};
use crate::queue::jobs::Jobs;
use crate::queue::judge::{misses_wait, refuse_backlog};
use crate::queue::{Queue, QueueMetrics, judge as queue};
use crate::read::missing;
use crate::read::query::{CpuRate, PERIODS, THROTTLED};
use crate::row::{Figures, Judged, Surge};
use crate::subject::Subject;
use crate::{Options, Outcome, Row};

/// The candidates that each autoscaler gets.
const QUICK: usize = 9;
/// The shortest past from which advice is given, in seconds.
const ADVICE_FROM: i32 = 3600;
/// The same for a queue whose user has said how long a job may wait.
const ADVICE_WITH_WAIT_FROM: i32 = 600;
/// A workload is overloaded if it is above its capacity for this percentage of the time, or with this percentage of its load.
const OVERLOADED: (f64, f64) = (1.0, 0.1);
/// An autoscaler is often a little above its target. If that is all the capacity that is known, this percentage of the load counts.
const FAR_ABOVE_TARGET: f64 = 5.0;

/// Judges one autoscaler.
pub(crate) struct Judge<'j> {
    pub subject: &'j Subject,
    pub past: &'j Past,
    /// What the rules for sizes read; `None` if its workload is not known.
    pub service: Option<&'j Service>,
    /// The jobs of its queue, if that has a counter. The error says why they can't be simulated.
    pub jobs: Result<Option<&'j Jobs>, &'j str>,
    pub options: &'j Options,
    pub cpu_rate: CpuRate,
}

/// How long to look for better settings.
pub(crate) enum Effort<'e> {
    Quick,
    /// The full search, for as long as this returns true. If it is stopped, its row does not count as searched.
    Full(&'e dyn Fn() -> bool),
}

impl Judge<'_> {
    pub(crate) fn row(&self, effort: &Effort<'_>) -> Row {
        let mut row = Row::unknown(self.subject, String::new());
        if let Err(why) = self.fill(&mut row, effort) {
            row.summary = why;
        }
        self.add_past_change(&mut row);
        row
    }

    /// The model of today's autoscaler.
    pub(crate) fn today(&self) -> Result<Model<'_>, String> {
        self.model(self.subject, self.past.pod.clone())
    }

    fn model<'m>(&'m self, subject: &'m Subject, pod: AdmittedPod) -> Result<Model<'m>, String> {
        if self.past.places.is_empty() {
            return Err("there is no time in which it had pods and a recorded load".to_owned());
        }
        let metrics = Metric::all(&subject.hpa)?;
        let lacks = |it: &&Metric| it.aim == Aim::Utilization && model::request(&pod, it).is_none();
        if let Some(Metric { name, .. }) = metrics.iter().find(lacks) {
            return Err(format!(
                "neither the record nor the manifests have a {name} request for each container"
            ));
        }

        let queue = self
            .jobs?
            .map(|jobs| Ok::<_, String>((jobs, QueueMetrics::of(subject)?)));
        Ok(Model {
            queue: queue.transpose()?,
            subject,
            metrics,
            pod,
            past: self.past,
            options: self.options,
        })
    }

    /// After an error, the row has what was found until then.
    fn fill(&self, row: &mut Row, effort: &Effort<'_>) -> Result<(), String> {
        let past = self.past;
        if self.jobs.is_err() {
            row.outcome = Outcome::NoAdvice;
        }

        let today = self.today()?;
        let jobs = self.jobs?;
        let (world, edits) = today.replay()?;
        let sizes = &past.replicas(&Replay::of(&world, 0, &edits));
        let reach = Reach::of(&world, past.grid.step);

        let comparison = Comparison { past, sizes };
        let (fit, is_good) = if jobs.is_some() {
            let fit = queue::fit(&comparison);
            (fit, queue::is_good(fit))
        } else {
            (comparison.fit(), comparison.fit().is_good())
        };

        row.fit = Some(fit);
        row.cost = Some(
            self.unchanged_cost(past.desired.iter().sum::<f64>() * past.grid.step as f64 / 3600.0),
        );
        row.queue = jobs.map(|jobs| jobs.summary.clone());
        row.smoothed = self.cpu_rate == CpuRate::Smoothed;
        row.startup_seconds = Some(today.startup());
        row.notes = self.notes();
        row.chart = self.options.has_charts.then(|| Chart::of(&today, sizes));

        if !is_good {
            row.outcome = Outcome::NoFit;
            // The cause of the misfit says more, but the row keeps the way to advice.
            let _ = refuse_backlog(row, self.subject, &world);

            let causes = Causes {
                comparison,
                reach,
                metrics: &today.metrics,
                jobs,
            };
            return Err(causes.text());
        }
        drop(world);

        row.notes.extend(self.doubts(&today));
        row.outcome = Outcome::NoAdvice;
        match (&self.subject.proposal, self.options.load_factor) {
            (Some(proposal), _) => self.compare(row, &today, proposal),
            (None, Some(factor)) => self.with_more_load(row, &today, factor),
            (None, None) => self.advise(row, &today, effort),
        }
    }

    fn advise(&self, row: &mut Row, today: &Model<'_>, effort: &Effort<'_>) -> Result<(), String> {
        let mut world = today.world()?;
        let study = Study::new(world.clone(), &self.goal(&today.metrics));
        let study = study.map_err(|why| why.to_string())?;
        self.set_today(row, study.today());

        // The memory request needs no replay of other settings.
        let advisable = refuse_backlog(row, self.subject, &world);
        if let Err(why) = advisable.and_then(|()| self.check_advisable(&today.metrics)) {
            let mut verdict = study.verdict_of_today();
            self.size(row, &study, &mut verdict)?;
            if row.new_sizes().is_none() {
                return Err(why);
            }
            row.searched = true;
            row.notes
                .insert(0, sentence(&format!("its settings get no advice: {why}")));
            return Ok(());
        }

        // Ten candidates find nothing for a queue, whose fields only work together.
        let effort = if today.queue.is_some() {
            &Effort::Full(&|| true)
        } else {
            effort
        };
        let mut verdict = match effort {
            Effort::Quick => study.search(QUICK, &mut |_| true),
            Effort::Full(go_on) => {
                row.searched = true;
                study.search(study.usual_candidates(), &mut |_| {
                    row.searched = go_on();
                    row.searched
                })
            }
        };
        self.size(row, &study, &mut verdict)?;
        explain(row, &verdict);

        if let Some(chart) = row
            .chart
            .as_mut()
            .filter(|_| row.outcome == Outcome::Change)
        {
            world.autoscalers[0] = world.autoscalers[0].with(study.with(&row.fields));
            if let Some((sizes, service)) = verdict.new_sizes().zip(self.service) {
                service.resize(&mut world, sizes);
            }
            chart.add_changed(today, &Replay::of(&world, 0, &[]));
        }

        if row.outcome != Outcome::Change {
            row.outcome = Outcome::Keep;
            let kills = QueueSummary::of_verdict(&verdict).and_then(QueueSummary::kills);
            let by_hand = row.sizes().and_then(|it| it.by_hand.clone());
            row.summary = kills
                .or(by_hand)
                .unwrap_or_else(|| "keep the settings".to_owned());
        }
        if verdict.set.is_empty() {
            return Ok(());
        }

        let change = Change::in_cluster(&self.subject.manifest, &verdict.set)?;
        match change.obstacle() {
            Some(obstacle) if row.notes.contains(&obstacle) => {}
            Some(obstacle) => row.notes.push(obstacle),
            None => row.patch = Some(change.named_patch(&row.namespace)),
        }

        row.judged = today.queue.is_none().then(|| Judged {
            today: self.figures(&verdict.judged.today),
            changed: self.figures(&verdict.judged.advised),
            on: verdict.judged.on.clone(),
        });
        Ok(())
    }

    /// Adds the sizes to the verdict. If anything changes, the row gets the whole result.
    fn size(&self, row: &mut Row, study: &Study, verdict: &mut Verdict) -> Result<(), String> {
        if let Some(service) = self.service {
            study.size(verdict, service);
        }
        row.sizes.clone_from(&verdict.sizes);
        row.fields.clone_from(&verdict.set);

        let mut parts = Vec::new();
        if !verdict.set.is_empty() {
            parts.push(verdict.brief());
            row.gain = tenths(verdict.gain * verdict.today.pod_hours());
            self.set_changed(row, &verdict.advised, PodSize::of(&self.past.pod));
        }

        if let Some(sizes) = verdict.new_sizes() {
            parts.push(sizes.brief());
            row.fields.extend(sizes.fields());
            self.set_changed(row, &sizes.usage, sizes.pod);
            self.add_patches(row, sizes)?;

            let of_sizes = verdict.advised.pod_hours() - sizes.after.weighted_pod_hours;
            row.gain = tenths(row.gain + of_sizes.max(0.0));
        }

        if !parts.is_empty() {
            row.outcome = Outcome::Change;
            row.summary = parts.join(", ");
        }
        Ok(())
    }

    pub(crate) fn goal(&self, metrics: &[Metric]) -> Goal {
        let mut goal = Goal::default();
        goal.yardstick = self.options.yardstick.clone();
        goal.may_save = self.past.throttling == Throttling::Rare;
        goal.is_whole_record = true;
        goal.peak_percent = self.options.peak_percent;
        goal.fixed.clone_from(&self.options.keep);
        goal.set_manifest(&self.subject.manifest);

        let fixed = metrics.iter().enumerate();
        let fixed = fixed.filter(|(_, metric)| metric.why_fixed().is_some());
        goal.unknown = fixed.map(|(at, _)| format!("spec.metrics[{at}]")).collect();
        if self.subject.may_sleep() && self.queue().is_none() {
            goal.unknown.push("spec.minReplicas".to_owned());
        }
        goal
    }

    /// Fails if a replay can't show what other settings would do.
    pub(crate) fn check_advisable(&self, metrics: &[Metric]) -> Result<(), String> {
        let total = metrics.iter().find(|metric| metric.aim == Aim::Value);
        let are_all_fixed = metrics.iter().all(|metric| metric.why_fixed().is_some());
        let unfit = total.or_else(|| metrics.first().filter(|_| are_all_fixed));
        if let Some(why) = unfit.and_then(Metric::why_fixed) {
            return Err(why.to_owned());
        }

        let (least, why) = match self.queue().map(|queue| queue.wait) {
            None => (ADVICE_FROM, "less than an hour is recorded"),
            Some(None) => (
                ADVICE_FROM,
                "less than an hour is recorded; with --wait, ten minutes are enough",
            ),
            Some(Some(_)) => (ADVICE_WITH_WAIT_FROM, "less than ten minutes are recorded"),
        };
        if self.past.second(self.past.places.len()) < least {
            return Err(why.to_owned());
        }
        Ok(())
    }

    fn queue(&self) -> Option<&Queue> {
        Some(&self.jobs.ok()??.queue)
    }

    /// The pod-hours of the advice.
    fn advised_pod_hours(&self, today: &Model<'_>, world: World) -> Result<f64, String> {
        let study = Study::new(world, &self.goal(&today.metrics)).map_err(|why| why.to_string())?;
        let verdict = study.search_for_first_screen(study.usual_candidates(), &mut |_| true);
        Ok(verdict.advised.pod_hours())
    }

    /// Runs today's manifests and the proposed ones on the same load.
    fn compare(&self, row: &mut Row, today: &Model<'_>, proposal: &Subject) -> Result<(), String> {
        let [old, new] =
            [self.subject, proposal].map(|one| one.admitted_pod(&self.subject.request_policies));
        let proposed = self.model(proposal, today.pod.after_edit(&old, &new))?;
        let mut loads = today.metrics.iter().filter(|it| !today.is_simulated(it));
        if let Some(lost) = loads.find(|it| !proposed.metrics.iter().any(|new| new.shares_load(it)))
        {
            let name = &lost.name;
            return Err(format!(
                "the proposal has no metric {name}, so its overload can't be compared"
            ));
        }

        let world = today.world()?;
        let mut changed = proposed.world()?;
        let [old_size, new_size] = [today, &proposed].map(|it| PodSize::of(&it.pod));

        // The recorded replicas don't suit pods of another size.
        let changes_utilization = |it: &Metric| {
            it.source == MetricType::Cpu
                && model::request(&today.pod, it) != model::request(&proposed.pod, it)
        };
        if proposed.metrics.iter().any(changes_utilization) {
            start_at_target(&mut changed, 0);
        }

        // Changed limits or requests change the capacity of a pod. A changed target doesn't.
        let capacity = |pods: &World| {
            let mut pods = pods.clone();
            pods.autoscalers.clone_from(&world.autoscalers);
            let capacity = Capacity::of(&pods, 0, &self.options.yardstick);
            capacity.map(without_queues).map_err(|why| why.to_string())
        };
        let present = capacity(&world)?;
        let is_target = present.main().is_none_or(|it| it.basis == Basis::Target);
        let future = if today.queue.is_some() && present.main().is_none() {
            // The proposal can read the queue with other metrics.
            let capacity = Capacity::of(&changed, 0, &self.options.yardstick);
            capacity
                .map(without_queues)
                .map_err(|why| why.to_string())?
        } else if is_target {
            present.clone()
        } else {
            capacity(&changed)?
        };

        let before = run(&world, &present).0;
        let (after, replay) = run(&changed, &future);
        self.set_today(row, &before);
        // An unchanged autoscaler leaves the same backlog.
        if proposal.hpa != self.subject.hpa || new_size != old_size {
            refuse_backlog(row, proposal, &changed)?;
        }
        row.notes.extend(assumed_kind(&changed, 0));
        row.notes.extend(assumed_count(&changed, 0));
        self.set_changed(row, &after, new_size);

        let old_cost = old_size.requested(before.pod_hours(), old_size);
        let new_cost = new_size.requested(after.pod_hours(), old_size);
        if new_size != old_size {
            row.notes.insert(0, compare_requested(old_cost, new_cost));
        }

        if let Some(chart) = &mut row.chart {
            chart.add_changed(&proposed, &replay);
        }

        let review = self.review(&proposed, &world, &changed);
        let minimum = changed.autoscalers[0].policy.min();
        if minimum < world.autoscalers[0].policy.min() && review.failures.is_empty() {
            row.notes
                .splice(..0, warning_on_minimum(&changed, 0, minimum));
        }

        let sentences = review.failures.iter().map(|(_, it)| it.clone());
        row.notes.splice(..0, sentences.chain(review.warnings));

        let reasons = proposed.metrics.iter().filter_map(Metric::why_fixed);
        row.notes.extend(reasons.map(sentence));

        // Settings that miss the wait are too cheap to be a measure.
        let mut usual_cost = old_cost.weighted_pod_hours;
        if misses_wait(&before) && !misses_wait(&after) {
            usual_cost = usual_cost.max(self.advised_pod_hours(today, world)?);
            let note = "With today's settings, jobs wait too long. So --allow-cost counts from the cheapest settings with which they \
                don't.";
            row.notes.insert(0, note.to_owned());
        }

        let extra_cost_percent = (new_cost.weighted_pod_hours / usual_cost - 1.0) * 100.0;
        let extra_overload_seconds = after.overload_seconds - before.overload_seconds;
        let options = self.options;
        let may_be_throttled = self.past.throttling != Throttling::Rare;
        let [old_limit, new_limit] =
            [today, &proposed].map(|it| it.pod.total(ResourceBound::Limit, "cpu"));
        let has_same_cpu = new_size == old_size && new_limit == old_limit;
        (row.outcome, row.summary) = if let Some((brief, _)) = review.failures.first() {
            (Outcome::Worse, format!("worse: {brief}"))
        } else if misses_wait(&after) {
            (Outcome::Worse, "jobs wait too long".to_owned())
        } else if extra_overload_seconds > options.more_overload.as_secs() as i64 {
            (Outcome::Worse, "worse: more overload".to_owned())
        } else if extra_cost_percent > options.more_cost_percent {
            let unit = if new_size == old_size {
                "pod-hours"
            } else {
                "cost"
            };
            (Outcome::Worse, format!("worse: more {unit}"))
        } else if may_be_throttled && extra_cost_percent < -1.0 && has_same_cpu {
            return Err(
                "it has fewer pods, but the real load may be higher than the recorded one"
                    .to_owned(),
            );
        } else {
            (Outcome::Acceptable, "acceptable".to_owned())
        };
        Ok(())
    }

    /// What the rules for sizes have against a proposal. `world` and `changed` are today's and its own.
    fn review(&self, proposed: &Model<'_>, world: &World, changed: &World) -> Review {
        let Some((service, mut new)) = self.service.zip(self.subject.proposed_service()) else {
            return Review::default();
        };
        new.set_recorded_pod(&proposed.pod);
        new.record = service.record.clone();

        Review::of(
            Side { service, world },
            Side {
                service: &new,
                world: changed,
            },
        )
    }

    /// What is assumed or left out.
    fn notes(&self) -> Vec<String> {
        let past = self.past;
        let mut notes = match past.throttling {
            Throttling::Rare => Vec::new(),
            Throttling::Often(share) => vec![format!(
                "Pods were throttled in {:.0}% of the time, so the real load was higher, and no saving is advised. \
                 More pods cost at least what is shown.",
                share * 100.0
            )],
            Throttling::Unknown => vec![format!(
                "Pods have cpu limits, but {THROTTLED} or {PERIODS} is missing, so no saving is advised: {}.",
                missing::remedy(THROTTLED)
            )],
        };

        match self.jobs {
            Ok(Some(jobs)) => notes.extend(jobs.notes()),
            _ if self.options.jobs.counter.is_some() => {
                notes.push("No metric is a queue, so --finished-jobs is not used.".to_owned());
            }
            _ => {}
        }

        if self.cpu_rate == CpuRate::Smoothed {
            notes.push(format!(
                "The replay only fits with CPU averaged over {} s. That hides shorter peaks, so \
                 overload may be higher than shown.",
                self.cpu_rate.window(past.grid.step)
            ));
        }

        let time = |steps: usize| duration_in_words(past.grid.step * steps as i64);
        if past.recorded * 10 < past.grid.count * 9 {
            notes.push(format!(
                "Prometheus has only {} of it.",
                time(past.recorded)
            ));
        }
        let left = past.grid.count - past.places.last().map_or(0, |last| last + 1);
        if left > past.grid.steps(120) && past.asleep == 0 {
            notes.push(format!(
                "Prometheus has nothing of its last {}.",
                time(left)
            ));
        }
        if past.asleep > 0 {
            notes.push(format!(
                "It had no pods for {}; that time is left out.",
                time(past.asleep)
            ));
        }

        let mut subjects = [self.subject]
            .into_iter()
            .chain(self.subject.proposal.as_deref());
        let has_schedule =
            subjects.any(|it| it.hpa["metadata"]["annotations"][SCHEDULE].is_string());
        let skipped: usize = past
            .places
            .windows(2)
            .map(|pair| pair[1] - pair[0] - 1)
            .sum();
        if has_schedule && skipped > 0 {
            notes.push(format!(
                "The replay skips gaps in the record, so its schedule is up to {} late.",
                time(skipped)
            ));
        }

        let proposed = self.subject.proposal.as_deref().unwrap_or(self.subject);
        let ignored = proposed.ignored_options.as_deref();
        notes.extend(ignored.map(|why| format!("Options are left out, because {why}.")));

        if past.startups.is_empty() {
            notes.push("Start-up times are unknown, so they follow from the probes.".to_owned());
        }

        notes
    }

    /// What the record does not show, and that can add overload or cost.
    fn doubts(&self, today: &Model<'_>) -> Vec<String> {
        let cpu = today.metrics.iter().find(|it| it.source == MetricType::Cpu);
        let is_assumed = self.options.metric_resolution.is_none()
            && self.subject.shown.window.is_none()
            && today.metrics.iter().any(Metric::is_resource);
        let reasons = [
            cpu.map(|_| "new pods need extra CPU to warm up"),
            is_assumed.then_some(
                "metrics-server samples less often than every 15 s (--metric-resolution)",
            ),
        ];
        let reasons: Vec<_> = reasons.into_iter().flatten().collect();
        let limits = today
            .pod
            .containers()
            .filter(|it| it.resources.limits.contains_key("cpu"));
        let is_summed = cpu.is_some_and(|it| it.container.is_empty())
            && limits.count() > 1
            && today.pod.limit("cpu", None).is_some();
        let notes = [
            (!reasons.is_empty()).then(|| {
                format!(
                    "Overload may be higher than shown if {}.",
                    reasons.join(", or if ")
                )
            }),
            cpu.and_then(|it| self.past.idle(it)).map(|_| {
                format!(
                    "The record does not show what a pod uses without load. Up to {IDLE_PERCENT}% \
                     of its CPU request is assumed; if it is more, a higher maximum costs more \
                     than shown."
                )
            }),
            is_summed.then(|| {
                "The CPU limits of its containers are added up, so one of them may be near \
                 its own limit sooner."
                    .to_owned()
            }),
        ];
        notes.into_iter().flatten().collect()
    }

    pub(crate) fn set_today(&self, row: &mut Row, usage: &Usage) {
        let time = 100.0 * usage.overload_seconds as f64 / usage.seconds.max(1) as f64;
        row.overloaded = match usage.line.as_ref().map(|line| line.basis) {
            _ if waits(usage).is_some() => misses_wait(usage),
            Some(Basis::Target) => usage.overload_percent >= FAR_ABOVE_TARGET,
            _ => time >= OVERLOADED.0 || usage.overload_percent >= OVERLOADED.1,
        };
        row.today = Some(self.figures(usage));
        row.cost = Some(self.unchanged_cost(usage.pod_hours()));
    }

    /// Sets the results with the change, whose pods have this `size`.
    pub(crate) fn set_changed(&self, row: &mut Row, usage: &Usage, size: PodSize) {
        let old = PodSize::of(&self.past.pod);
        let requested = (size != old).then(|| size.requested(usage.pod_hours(), old));

        let price = self.options.yardstick.price_after(old, size);
        row.changed = Some(Figures::of(usage, requested, price));
        if let Some(today) = &mut row.today {
            today.requested = requested.map(|_| old.requested(today.pod_hours, old));
        }
        if let Some(cost) = &mut row.cost {
            cost.after = self.reserved(usage.pod_hours(), size);
        }
    }

    fn figures(&self, usage: &Usage) -> Figures {
        let price = self.options.yardstick.price_of(PodSize::of(&self.past.pod));
        Figures::of(usage, None, price)
    }
}

/// Adds the reasons for a verdict to a row.
fn explain(row: &mut Row, verdict: &Verdict) {
    let gains = verdict.changes.iter();
    row.gains = gains
        .map(|it| format!("{}: {}", it.brief(), it.gain))
        .collect();

    // Another minimum would be a part of new sizes, and no alternative to them.
    let mut rules = verdict.alternative.iter().map(|it| it.rule);
    let is_part = verdict.new_sizes().is_some() && rules.any(|rule| rule == Rule::Minimum);

    // The other flags are those of `flyball tune`.
    let remedy = verdict.alternative.as_ref().map(|it| match it.rule {
        Rule::Kept | Rule::Peak | Rule::OneCore | Rule::UnknownCapacity => {
            format!(" {}", it.remedy())
        }
        _ => " --with compares a manifest that has it with today's.".to_owned(),
    });
    row.held_back = verdict
        .held_back()
        .filter(|_| !is_part)
        .map(|why| why + &remedy.unwrap_or_default());

    row.surge = verdict.surge.as_ref().map(|surge| Surge {
        today: surge.today.summary.clone(),
        changed: (!verdict.set.is_empty()).then(|| surge.advised.summary.clone()),
    });

    row.notes.splice(..0, verdict.notes.iter().cloned());
}

fn run(world: &World, capacity: &Capacity) -> (Usage, Replay) {
    let replay = Replay::of(world, 0, &[]);
    (replay.usage(world, capacity, 0..world.end + 1), replay)
}

/// A clause as a sentence.
pub(crate) fn sentence(clause: &str) -> String {
    let mut letters = clause.chars();
    let first = letters.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(letters).chain(['.']).collect()
}
