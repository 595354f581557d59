//! One scrape in the light of those before it: its sync, the edits since the last one, and whether pods or syncs are overdue.

use flyball_api::autoscaling::v2::HorizontalPodAutoscalerStatus;
use flyball_core::behavior::stabilize::Windows;
use flyball_core::policy::Policy;
use flyball_core::ratio::Band;

use super::PastQuestion;
use super::metric::PastMetric;
use super::period::Period;
use super::scrape::{Scrape, Scrapes};
use super::sync::{Clues, KnownWorlds, ScrapedSync, keeps_count};
use super::times::MINUTE_MS;
use crate::evidence::status::{Reading, Status};
use crate::evidence::symptom::{MISSING_MAX, START_MAX};

/// Few loads give exactly the same values for this long.
const FROZEN_MS: i64 = 15 * MINUTE_MS;

#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct Moment<'a> {
    pub(super) scrape: &'a Scrape,
    /// The time that it stands for.
    pub(super) period: Period,
    pub(super) metrics: Vec<PastMetric>,
    pub(super) band: Band,
    pub(super) sync: ScrapedSync,
    /// What has changed in the spec since the last scrape, as clauses.
    pub(super) edits: Vec<String>,
    /// Whether the status is that of the last scrape.
    pub(super) is_repeat: bool,
    /// Whether it stays the same for so long that the controller may have stopped.
    pub(super) is_frozen: bool,
    /// The replicas that have had time to start.
    pub(super) due_pods: i32,
    /// Whether pods have had time to start, and are not ready.
    pub(super) lacks_pods: bool,
    /// What its sync has recommended at least, whatever its pods were.
    pub(super) sure_recommendation: Option<i32>,
    /// The latest one within the scale-down window that is at least the present replica count.
    pub(super) high_recommendation: Option<Recommendation>,
    /// Whether no scrape explains for a long time why the window should keep the replicas.
    pub(super) is_scale_down_overdue: bool,
    /// Whether the status may be older than the last edit.
    may_precede_edit: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Recommendation {
    pub(super) at_ms: i64,
    pub(super) replicas: i32,
}

/// What is the same for all moments.
struct Context<'a> {
    question: &'a PastQuestion,
    scrapes: &'a Scrapes,
    are_conditions_kept: bool,
    known_worlds: KnownWorlds,
}

impl<'a> Moment<'a> {
    pub(super) fn all(question: &PastQuestion, scrapes: &'a Scrapes) -> Vec<Self> {
        let mut hpa = question.hpa.clone();
        hpa.status = HorizontalPodAutoscalerStatus::default();
        let mut status = Status::new(&hpa, &question.controller.settings);

        let mut today = status.policy.clone();
        forget_recorded_tolerances(&mut today, &scrapes.all);

        let context = Context {
            question,
            scrapes,
            are_conditions_kept: scrapes.all.iter().any(|one| one.is_able.is_some()),
            known_worlds: KnownWorlds::default(),
        };

        let mut moments = Vec::with_capacity(scrapes.all.len());
        for scrape in &scrapes.all {
            let metrics = PastMetric::all(scrape, &today);
            rebuild(&mut status, &today, scrape, &metrics);
            moments.push(Self::new(&context, &status, scrape, metrics, &moments));
        }

        for equal in moments.chunk_by_mut(|_, next| next.is_repeat) {
            // An empty queue is often constant.
            let has_load = equal[0].scrape.values().any(|value| value > 0.0);
            let is_long = equal.len() as i64 * scrapes.interval_ms > FROZEN_MS;
            for moment in equal {
                moment.is_frozen = has_load && is_long && moment.sync.counts.is_some();
            }
        }

        // What turns out to be overdue was so from the start.
        for index in (1..moments.len()).rev() {
            if let [previous, next] = &mut moments[index - 1..=index] {
                previous.lacks_pods |= next.lacks_pods && previous.too_few_ready().is_some();
                previous.is_scale_down_overdue |=
                    next.is_scale_down_overdue && previous.high_recommendation.is_none();
            }
        }
        moments
    }

    fn new(
        context: &Context<'_>,
        status: &Status<'_>,
        scrape: &'a Scrape,
        metrics: Vec<PastMetric>,
        earlier: &[Self],
    ) -> Self {
        let question = context.question;
        let previous = earlier.last();
        let repeated = previous.filter(|previous| previous.scrape.has_status_of(scrape));
        let edits = previous.map_or_else(Vec::new, |old| old.edits_until(scrape, &metrics));
        let may_precede_edit = previous.is_none()
            || !edits.is_empty()
            || repeated.is_some_and(|old| old.may_precede_edit && earlier.len() > 1);

        let window = Windows::of_policy(&status.policy).down;
        let kept = scrape.current.min(scrape.desired);
        let high_recommendation =
            latest_recommendation(since(earlier, scrape.at_ms - window.0), kept);

        // The scrapes miss many recommendations, so one window without a high one says little.
        let two_windows = since(earlier, scrape.at_ms - 2 * window.0);
        let is_scale_down_overdue = two_windows.len() < earlier.len()
            && two_windows
                .iter()
                .all(|one| one.likely_recommendation() < Some(kept));

        let clues = Clues {
            previous_desired: previous.map(|previous| previous.scrape.desired),
            known_worlds: &context.known_worlds,
            are_conditions_kept: context.are_conditions_kept,
            is_scale_down_overdue,
            are_settings_doubtful: may_precede_edit
                || question.has_options()
                || scrape.min.and(scrape.max).is_none()
                || metrics.iter().any(|metric| !metric.is_target_recorded),
            sync_period_ms: question.sync_period_ms(),
        };
        let mut sync = ScrapedSync::new(status, scrape, &clues);
        if let Some(previous) = repeated.filter(|old| old.sync.counts != sync.counts)
            && previous.sync.counts.is_some()
        {
            // The same status still shows the same sync, whatever has happened to the spec or the workload.
            sync = previous.sync.clone();
            sync.probable.append(&mut sync.certain);
        }

        if let Some(ratio) = highest_computed_ratio(&metrics, &status.policy) {
            sync.estimate(status, scrape, ratio);
        }

        let due_pods = due_pods(scrape, &sync, earlier);
        Self {
            scrape,
            period: context.scrapes.period_until(scrape.at_ms),
            band: status.band(),
            sure_recommendation: sure_recommendation(status, scrape, &sync, previous)
                .filter(|_| !may_precede_edit && scrape.has_values()),
            due_pods,
            metrics,
            sync,
            edits,
            is_repeat: repeated.is_some(),
            is_frozen: false,
            lacks_pods: scrape.ready.is_some_and(|ready| ready < due_pods),
            high_recommendation,
            is_scale_down_overdue,
            may_precede_edit,
        }
    }

    /// Returns the workload's replica count at the scrape.
    pub(super) fn replicas(&self) -> Option<i32> {
        self.scrape.replicas.or_else(|| self.sync.to())
    }

    /// Returns the ready pods if they are fewer than the replicas.
    pub(super) fn too_few_ready(&self) -> Option<i32> {
        self.scrape
            .ready
            .filter(|ready| Some(*ready) < self.replicas())
    }

    /// Whether the replica count has changed after the sync.
    pub(super) fn is_sync_outdated(&self) -> bool {
        self.sync.counts.is_some() && self.sync.to() != self.replicas()
    }

    /// Returns the value of a metric, unless the sync may have left an old one in the status.
    pub(super) fn value_of(&self, metric: &PastMetric) -> Option<i64> {
        self.metric_like(metric)?.value
    }

    /// The same as a multiple of the target of that time.
    pub(super) fn ratio_of(&self, metric: &PastMetric) -> Option<f64> {
        let own = self.metric_like(metric).filter(|own| own.target > 0)?;
        Some(own.value? as f64 / own.target as f64)
    }

    fn metric_like(&self, metric: &PastMetric) -> Option<&PastMetric> {
        self.sync.counts?;
        self.metrics.iter().find(|own| own.is_like(metric))
    }

    /// Returns what its sync has recommended at least, if all pods counted.
    fn likely_recommendation(&self) -> Option<i32> {
        let (from, to) = self.sync.counts?;
        let recommended = self.sync.recommended?;

        if to > from {
            Some(to)
        } else if self.scrape.has_steady_pods() {
            Some(recommended)
        } else {
            Some(recommended.min(from))
        }
    }

    fn edits_until(&self, scrape: &Scrape, metrics: &[PastMetric]) -> Vec<String> {
        let mut edits = Vec::new();

        for (field, old, new) in [
            ("minReplicas", self.scrape.min, scrape.min),
            ("maxReplicas", self.scrape.max, scrape.max),
        ] {
            if let Some((old, new)) = old.zip(new).filter(|(old, new)| old != new) {
                edits.push(format!("{field} changed from {old} to {new}"));
            }
        }

        for (direction, old, new) in [
            ("up", self.scrape.tolerance_up, scrape.tolerance_up),
            ("down", self.scrape.tolerance_down, scrape.tolerance_down),
        ] {
            if old != new {
                let new = new.map_or_else(|| "the default".to_owned(), |new| new.to_string());
                edits.push(format!("the scale-{direction} tolerance changed to {new}"));
            }
        }

        edits.extend(edits_of_metrics(&self.metrics, metrics));
        edits
    }
}

/// Returns `None` unless each metric of the autoscaler has a computed value.
fn highest_computed_ratio(metrics: &[PastMetric], policy: &Policy) -> Option<f64> {
    let ratios = metrics.iter().filter_map(PastMetric::computed_ratio);
    let has_all = ratios.clone().count() == policy.metrics.len();

    ratios.reduce(f64::max).filter(|_| has_all)
}

/// Returns the replicas that have had time to start, or that were ready before.
fn due_pods(scrape: &Scrape, sync: &ScrapedSync, earlier: &[Moment<'_>]) -> i32 {
    // Without a ready pod, nothing serves the load during a start.
    let patience = if scrape.ready == Some(0) {
        MISSING_MAX
    } else {
        START_MAX
    };
    let lately = since(earlier, scrape.at_ms - patience.0).iter();
    let with_time = lately.filter_map(Moment::replicas).fold(i32::MAX, i32::min);

    let started = earlier.last().map_or(0, |previous| {
        let ready = previous.scrape.ready.min(previous.replicas());
        previous.due_pods.max(ready.unwrap_or(0))
    });

    let counts = sync.to().into_iter().chain(scrape.replicas);
    counts
        .fold(scrape.current, i32::min)
        .min(with_time.max(started))
}

/// Most metrics multiply their ratio by the ready pods, so a high value with few of them recommends few replicas.
fn sure_recommendation(
    status: &Status<'_>,
    scrape: &Scrape,
    sync: &ScrapedSync,
    previous: Option<&Moment<'_>>,
) -> Option<i32> {
    let (from, to) = sync.counts?;
    let recommended = sync.recommended?;

    if status.readings.iter().any(|one| keeps_count(status, one)) {
        return Some(from);
    }

    // The sync came between two scrapes.
    let ready = scrape.ready?.min(previous?.scrape.ready?).min(from);
    let of_ready = (i64::from(recommended) * i64::from(ready)).checked_div(from.into())?;
    Some((of_ready as i32).min(from.max(to)))
}

fn edits_of_metrics(before: &[PastMetric], after: &[PastMetric]) -> Vec<String> {
    let [before, after] = [before, after].map(|all| {
        let recorded = all.iter().filter(|metric| metric.is_target_recorded);
        recorded.collect::<Vec<_>>()
    });
    if before.is_empty() || after.is_empty() {
        return Vec::new();
    }

    let mut edits = Vec::new();
    for new in &after {
        let named = before.iter().filter(|old| old.name == new.name);
        match named.max_by_key(|old| old.is_like(new)) {
            Some(old) if old.is_like(new) && old.target == new.target => {}
            Some(old) => edits.push(format!(
                "the target of {} changed from {} to {}",
                new.name,
                old.amount(old.target),
                new.amount(new.target)
            )),
            None => edits.push(format!("the metric {} was added", new.name)),
        }
    }

    for old in before {
        if after.iter().all(|new| new.name != old.name) {
            edits.push(format!("the metric {} was removed", old.name));
        }
    }
    edits
}

/// If kube-state-metrics records tolerances, a scrape without one means that there was none.
fn forget_recorded_tolerances(today: &mut Policy, scrapes: &[Scrape]) {
    let has_tolerance = |scrape: &Scrape| scrape.tolerance_up.or(scrape.tolerance_down).is_some();

    if let Some(behavior) = &mut today.behavior
        && scrapes.iter().any(has_tolerance)
    {
        behavior.up.tolerance = None;
        behavior.down.tolerance = None;
    }
}

/// Makes `status` that of the scrape, with today's settings where it has none.
fn rebuild(status: &mut Status<'_>, today: &Policy, scrape: &Scrape, metrics: &[PastMetric]) {
    let mut policy = today.clone();
    policy.replicas_min = scrape.min.or(today.replicas_min);
    policy.replicas_max = scrape.max.unwrap_or(today.replicas_max);
    if let Some(behavior) = &mut policy.behavior {
        behavior.up.tolerance = scrape.tolerance_up.or(behavior.up.tolerance);
        behavior.down.tolerance = scrape.tolerance_down.or(behavior.down.tolerance);
    }

    status.current = Some(scrape.current);
    status.desired = Some(scrape.desired);
    status.min = Some(policy.min());
    status.max = Some(policy.replicas_max);
    status.policy = policy;

    let readings = metrics.iter().map(|metric| metric.reading(scrape, today));
    status.readings = readings.collect();
    if metrics.is_empty() {
        status.readings.push(Reading::Unknown);
    }
}

/// Returns each metric of these moments once.
pub(super) fn distinct_metrics<'m>(moments: &'m [Moment<'_>]) -> Vec<&'m PastMetric> {
    let mut distinct: Vec<&PastMetric> = Vec::new();
    for metric in moments.iter().flat_map(|moment| &moment.metrics) {
        if !distinct.iter().any(|known| known.is_like(metric)) {
            distinct.push(metric);
        }
    }
    distinct
}

/// Returns the moments from this time on.
pub(super) fn since<'m, 'a>(moments: &'m [Moment<'a>], since_ms: i64) -> &'m [Moment<'a>] {
    &moments[moments.partition_point(|moment| moment.scrape.at_ms < since_ms)..]
}

fn latest_recommendation(moments: &[Moment<'_>], at_least: i32) -> Option<Recommendation> {
    moments.iter().rev().find_map(|moment| {
        let replicas = moment
            .sure_recommendation
            .filter(|count| *count >= at_least)?;
        let at_ms = moment.scrape.at_ms;
        Some(Recommendation { at_ms, replicas })
    })
}
