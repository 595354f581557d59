//! A metrics adapter with limited capacity, and the sources behind it.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use flyball_clock::Clock;
use flyball_testkit::Dice;

/// How the source of one metric responds. That takes none of the adapter's capacity. Times are in milliseconds.
#[derive(Clone, Copy, Debug)]
pub(super) enum Source {
    Takes(u64),
    Between(u64, u64),
    /// 0.8 s in the median; nine of ten responses take between 0.4 and 1.5 s.
    Hosted,
    /// The first time until this second, and then the other one for good.
    Slower(u64, u64, u64),
    TimesOut(u64),
}

impl Source {
    fn time(self, dice: &mut Dice, now: Duration) -> Duration {
        let ms = match self {
            Self::Between(least, most) => least + dice.below((most - least) as usize) as u64,
            Self::Hosted => {
                // The sum of twelve shares is close to a normal distribution.
                let sum: usize = (0..12).map(|_| dice.below(1000)).sum();
                let normal = sum as f64 / 1000.0 - 6.0;
                (800.0 * (0.4 * normal).exp()).min(2900.0) as u64
            }
            Self::Slower(ms, second, _) if now.as_secs() < second => ms,
            Self::Takes(ms) | Self::TimesOut(ms) | Self::Slower(_, _, ms) => ms,
        };
        Duration::from_millis(ms)
    }
}

/// Which requests the sources refuse.
#[derive(Clone, Copy, Debug)]
pub(super) enum Refusals {
    None,
    /// Those above this number in each minute.
    AboveQuota(usize),
    OneIn(usize),
    /// All from the first of these seconds to the other.
    Outage(u64, u64),
    /// The same, and again after each such number of seconds.
    Outages(u64, u64, u64),
}

impl Refusals {
    pub(super) fn is_outage(self, second: u64) -> bool {
        match self {
            Self::Outage(from, to) => (from..to).contains(&second),
            Self::Outages(from, to, every) => second >= from && (second - from) % every < to - from,
            Self::None | Self::AboveQuota(_) | Self::OneIn(_) => false,
        }
    }
}

pub(super) struct Response {
    pub(super) after: Duration,
    pub(super) has_value: bool,
}

/// It serves one request after the other. Cheap to clone.
#[derive(Clone, Debug)]
pub(super) struct Adapter {
    clock: Clock,
    state: Arc<Mutex<State>>,
}

#[derive(Debug)]
struct State {
    per_second: f64,
    refusals: Refusals,
    dice: Dice,
    free_at: Duration,
    minute: u64,
    requests_in_minute: usize,
}

impl State {
    fn refuses(&mut self, now: Duration) -> bool {
        if self.minute != now.as_secs() / 60 {
            self.minute = now.as_secs() / 60;
            self.requests_in_minute = 0;
        }
        self.requests_in_minute += 1;

        match self.refusals {
            Refusals::None => false,
            Refusals::AboveQuota(quota) => self.requests_in_minute > quota,
            Refusals::OneIn(times) => self.dice.chance(times),
            Refusals::Outage(..) | Refusals::Outages(..) => self.refusals.is_outage(now.as_secs()),
        }
    }
}

impl Adapter {
    pub(super) fn new(per_second: f64, refusals: Refusals, seed: u64, clock: Clock) -> Self {
        let state = State {
            per_second,
            refusals,
            dice: Dice::new(seed, 1),
            free_at: Duration::ZERO,
            minute: 0,
            requests_in_minute: 0,
        };
        Self {
            clock,
            state: Arc::new(Mutex::new(state)),
        }
    }

    pub(super) fn set_capacity(&self, per_second: f64) {
        self.state.lock().unwrap().per_second = per_second;
    }

    pub(super) fn serve(&self, source: Source) -> Response {
        let now = self.clock.elapsed();
        let mut state = self.state.lock().unwrap();

        let start = state.free_at.max(now);
        state.free_at = start + Duration::from_secs_f64(state.per_second.recip());
        Response {
            after: state.free_at.saturating_sub(now) + source.time(&mut state.dice, now),
            has_value: !state.refuses(now) && !matches!(source, Source::TimesOut(_)),
        }
    }
}
