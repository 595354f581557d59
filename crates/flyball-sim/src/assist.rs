//! `flyball controller --assist` alongside an autoscaler. The autoscaler syncs at the period of its
//! controller. Between those syncs, Flyball checks the metrics at its own period. Such a check,
//! here called a look, causes a sync or writes the replica count if that adds pods.
//!
//! In the simulation, Flyball knows the history of the autoscaler. In a cluster, it has to estimate
//! it.

use std::collections::BTreeMap;

use flyball_api::options::Options;
use flyball_core::behavior::rate::Rate;
use flyball_core::history::{History, store_event};
use flyball_core::outcome::{Action, Outcome};
use flyball_core::policy::Policy;
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::period::assisted_period;
use flyball_hpa::assist::scale_up::{ScaleUpSeries, due_scale_up};
use flyball_hpa::assist::{Limit, Way};
use flyball_hpa::write_record::{Direction, ScaleWrite, WriteKind, WriteRecord};
use flyball_hpa::writer::Writer;

use crate::Second;
use crate::number::index;
use crate::timing::Timing;
use crate::world::{Autoscaler, World, instant};

/// What becomes of a decision.
pub(crate) enum Turn {
    /// Nothing: Flyball has only read the metrics.
    Look,
    /// It is a sync of the built-in controller.
    Sync,
    /// Flyball writes this replica count, and the built-in controller doesn't learn why.
    Write(i32),
}

/// The state of assist mode for one autoscaler.
pub(crate) struct Assist {
    way: Way,
    series: ScaleUpSeries,
    writes: WriteRecord,
    /// The scale-ups of both controllers. The autoscaler's history lacks Flyball's writes.
    history: History,
    built_in: Second,
    period: Second,
    next_sync: Second,
    next_look: Second,
    /// Whether the next look removes a mark, which causes a sync in any case.
    is_marked: bool,
}

impl Assist {
    /// The times of all assisted autoscalers, by their indices.
    pub(crate) fn all(world: &World) -> BTreeMap<usize, Self> {
        let timed = |(at, autoscaler): (usize, &Autoscaler)| {
            let mut assist = Self::of(autoscaler)?;
            assist.start(world.workloads[autoscaler.target].timing);
            Some((at, assist))
        };
        world
            .autoscalers
            .iter()
            .enumerate()
            .filter_map(timed)
            .collect()
    }

    /// Sets the first sync and the first look. A look needs an earlier sync.
    fn start(&mut self, timing: Timing) {
        self.next_sync = timing.first_sync(self.built_in);

        if self.next_look != Second::MAX {
            let mut looks = (timing.first_poll(self.period)..).step_by(index(self.period.max(1)));
            self.next_look = looks
                .find(|look| *look > self.next_sync)
                .unwrap_or(Second::MAX);
        }
    }

    fn of(autoscaler: &Autoscaler) -> Option<Self> {
        let way = autoscaler.assist?;
        if is_left_to_its_controller(autoscaler) {
            return None;
        }

        let period = autoscaler.period;
        let built_in = autoscaler.default_period;
        // If Flyball manages scale-down, nothing undoes its write, which then has the same effect as a wake.
        let is_managed = autoscaler.has_managed_scale_down();

        Some(Self {
            way: if is_managed { Way::Wake } else { way },
            series: ScaleUpSeries::default(),
            writes: WriteRecord::default(),
            history: History::default(),
            built_in,
            period,
            next_sync: 0,
            next_look: if left_out(autoscaler, way).is_some() {
                Second::MAX
            } else {
                period
            },
            is_marked: false,
        })
    }

    /// The second of the next sync or look.
    pub(crate) fn due(&self) -> Second {
        self.next_sync.min(self.next_look)
    }

    /// What becomes of the decision at `second`.
    pub(crate) fn turn(&mut self, outcome: &Outcome, policy: &Policy, second: Second) -> Turn {
        let now = instant(second);
        let is_periodic = second >= self.next_sync;
        let is_look = second >= self.next_look;
        self.schedule(outcome, second);

        let from = outcome.status.current;
        let best = outcome.recommendation.as_ref();
        let built_in = Span::seconds(self.built_in.into());
        let due = best
            .filter(|_| {
                grows(outcome) && !is_periodic && self.writes.backoff(Direction::Up, now).is_none()
            })
            .and_then(|best| due_scale_up(from, outcome.status.desired, best));
        let would_compound =
            best.is_some_and(|best| self.series.would_compound(best, built_in, now));
        if would_compound && !is_periodic {
            return Turn::Look;
        }

        if self.way == Way::Write
            && let Some(to) = due.map(|due| due.min(self.up_limit(from, policy, now)))
            && to > from
        {
            self.scaled_early(from, to, now);
            self.count_scale_up(to - from, policy, now);
            return Turn::Write(to);
        }

        let wakes = self.way == Way::Wake && is_look && (self.is_marked || due.is_some());
        self.is_marked ^= wakes;
        if !(is_periodic || wakes) {
            return Turn::Look;
        }

        self.observe_sync(outcome, policy, now);
        if let Some(to) = due {
            self.scaled_early(from, to, now);
        }
        Turn::Sync
    }

    /// Sets the times of the next sync and the next look.
    fn schedule(&mut self, outcome: &Outcome, now: Second) {
        let is_periodic = now >= self.next_sync;
        if is_periodic {
            self.next_sync = now + self.built_in;
        }

        let is_look = now >= self.next_look;
        if is_look {
            self.next_look = now + self.period;
        }

        if outcome.error.is_some() {
            // No look until the autoscaler itself has read the metrics again.
            self.next_look = self.next_look.max(self.next_sync + self.period);
        } else if is_periodic && grows(outcome) && !is_look {
            // That step takes the place of the next wake.
            self.next_look = self.next_look.saturating_add(self.period);
        }
    }

    fn observe_sync(&mut self, outcome: &Outcome, policy: &Policy, now: Instant) {
        let to = outcome.status.desired;

        if grows(outcome) {
            self.series.grown(now);
            self.count_scale_up(to - outcome.status.current, policy, now);
        } else if outcome.action == Action::ScaleDown {
            self.writes.saw(to, Writer::BuiltIn, policy, now);
        }
    }

    fn scaled_early(&mut self, from: i32, to: i32, at: Instant) {
        let kind = WriteKind::EarlyScaleUp {
            way: self.way,
            built_in: Span::seconds(self.built_in.into()),
        };

        self.series.grown(at);
        self.writes.wrote(ScaleWrite { from, to, at, kind });
    }

    fn count_scale_up(&mut self, added: i32, policy: &Policy, now: Instant) {
        if let Some(behavior) = &policy.behavior {
            store_event(
                &mut self.history.ups,
                behavior.up.longest_period(),
                added,
                now,
            );
        }
    }

    /// The most replicas that the scaling policies let Flyball write.
    fn up_limit(&self, from: i32, policy: &Policy, now: Instant) -> i32 {
        let limit = |behavior| Rate::new(policy, behavior, &self.history, now).up_limit(from);
        policy.behavior.as_ref().map_or(i32::MAX, limit)
    }
}

fn grows(outcome: &Outcome) -> bool {
    outcome.action == Action::ScaleUp && outcome.status.current > 0
}

/// When an assisted autoscaler is read, in words.
pub fn pace(autoscaler: &Autoscaler) -> Option<String> {
    let assist = Assist::of(autoscaler)?;
    let syncs = format!("a sync every {} s", assist.built_in);
    Some(match left_out(autoscaler, autoscaler.assist?) {
        Some(_) => syncs,
        None => format!(
            "{syncs}, and every {} s if a scale-up is due",
            assist.period
        ),
    })
}

/// Whether the autoscaler has a period that is not for assist mode. Its own controller then syncs at that period.
pub fn is_left_to_its_controller(autoscaler: &Autoscaler) -> bool {
    Options::of(&autoscaler.hpa).sync_period_seconds.is_some()
        && assisted_period(&autoscaler.hpa).is_none()
}

/// Why an autoscaler is not assisted.
pub fn left_out(autoscaler: &Autoscaler, way: Way) -> Option<Limit> {
    let [period, built_in] =
        [autoscaler.period, autoscaler.default_period].map(|seconds| Span::seconds(seconds.into()));
    let no_wake = Limit::of_release(autoscaler.policy.settings.release());
    let must_write = no_wake.is_some() && autoscaler.has_managed_scale_down();
    let way = if must_write { Way::Write } else { way };
    let has_one_reader = autoscaler
        .keda
        .as_deref()
        .is_some_and(|plan| plan.has_one_reader);

    Limit::of_spec(&autoscaler.policy, period, built_in, way)
        .or_else(|| has_one_reader.then_some(Limit::ReadsHideLag))
        .or_else(|| no_wake.filter(|_| way == Way::Wake))
}
