//! The days of one case with and without Flyball, and what must be true of them.

use std::fmt;

use super::case::{Case, Story};
use super::day::{ARGO_CD, Outcome};

/// How much worse a measure may be with Flyball, summed over the days of a case.
const ALLOWED_PERCENT: usize = 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Measure {
    Interrupted,
    Waiting,
    PodTime,
    Peak,
}

impl Measure {
    const ALL: [Self; 4] = [Self::Interrupted, Self::Waiting, Self::PodTime, Self::Peak];

    fn sum(self, days: &[Outcome]) -> usize {
        let of_day = |day: &Outcome| match self {
            Self::Interrupted => day.interrupted,
            Self::Waiting => day.waited_seconds,
            Self::PodTime => day.pod_seconds,
            Self::Peak => day.peak,
        };
        days.iter().map(of_day).sum()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Problem {
    Worse(Measure),
    /// A short period doesn't shorten the waiting in a lasting rise. Without this check, assist mode could pass by doing nothing.
    NoGain,
    /// Assist mode warns in a lasting rise, in which nothing goes wrong.
    NeedlessWarning,
    /// Managed scale-down prevents less than three quarters of the interruptions. It can't prevent all, because a job can start
    /// after the read of the loads.
    BusyPodsRemoved,
    /// On some day, assist mode has written again after a reset by Argo CD.
    RepeatedReset,
    /// On some day with such a reset, no warning has named Argo CD.
    SilentReset,
}

/// A problem, and how large it may be.
#[derive(Clone, Copy, Debug)]
pub(super) enum Limit {
    /// The measure may be so many percent higher with Flyball.
    Percent(Measure, usize),
    /// It may be higher by this number on an average day.
    MorePerDay(Measure, usize),
    Any(Problem),
}

impl Limit {
    pub(super) fn problem(self) -> Problem {
        match self {
            Self::Percent(measure, _) | Self::MorePerDay(measure, _) => Problem::Worse(measure),
            Self::Any(problem) => problem,
        }
    }
}

pub(super) struct Comparison {
    pub(super) case: Case,
    /// These three have an entry for each day.
    seeds: Vec<u64>,
    pub(super) alone: Vec<Outcome>,
    pub(super) with_flyball: Vec<Outcome>,
}

impl Comparison {
    pub(super) fn new(case: Case) -> Self {
        Self {
            case,
            seeds: Vec::new(),
            alone: Vec::new(),
            with_flyball: Vec::new(),
        }
    }

    pub(super) fn add(&mut self, seed: u64, alone: Outcome, with_flyball: Outcome) {
        self.seeds.push(seed);
        self.alone.push(alone);
        self.with_flyball.push(with_flyball);
    }

    /// All problems, including those that are allowed.
    pub(super) fn problems(&self) -> impl Iterator<Item = Problem> {
        let worse = Measure::ALL.map(Problem::Worse);
        let others = [
            Problem::NoGain,
            Problem::NeedlessWarning,
            Problem::BusyPodsRemoved,
            Problem::RepeatedReset,
            Problem::SilentReset,
        ];

        worse
            .into_iter()
            .chain(others)
            .filter(|problem| self.has(*problem))
    }

    pub(super) fn has(&self, problem: Problem) -> bool {
        let Case {
            metric,
            story,
            mode,
        } = self.case;
        let mut days = self.with_flyball.iter();

        match problem {
            Problem::Worse(measure) => !self.keeps(Limit::Percent(measure, ALLOWED_PERCENT)),
            Problem::NoGain => {
                story.is_lasting_rise() && mode.has_short_period() && !self.waits_less()
            }
            Problem::NeedlessWarning => {
                story.is_lasting_rise()
                    && mode.assists()
                    && days.any(|day| !day.warnings.is_empty())
            }
            Problem::BusyPodsRemoved => {
                let protects =
                    mode.manages_scale_down() && metric.is_queue() && story == Story::Fall;
                let [alone, with_flyball] = self.sums(Measure::Interrupted);
                protects && 4 * with_flyball > alone
            }
            Problem::RepeatedReset => mode.assists() && days.any(|day| day.resets > 1),
            Problem::SilentReset => {
                days.any(|day| day.resets > 0 && !day.warnings.concat().contains(ARGO_CD))
            }
        }
    }

    pub(super) fn keeps(&self, limit: Limit) -> bool {
        match limit {
            Limit::Percent(measure, percent) => {
                let [alone, with_flyball] = self.sums(measure);
                100 * with_flyball <= (100 + percent) * alone
            }
            Limit::MorePerDay(measure, more) => {
                let [alone, with_flyball] = self.sums(measure);
                with_flyball <= alone + more * self.seeds.len()
            }
            Limit::Any(_) => true,
        }
    }

    pub(super) fn was_reset(&self) -> bool {
        self.with_flyball.iter().any(|day| day.resets > 0)
    }

    /// Whether each warning contains `text`.
    pub(super) fn warns_only_of(&self, text: &str) -> bool {
        let mut warnings = self.with_flyball.iter().flat_map(|day| &day.warnings);
        warnings.all(|warning| warning.contains(text))
    }

    fn waits_less(&self) -> bool {
        let [alone, with_flyball] = self.sums(Measure::Waiting);
        with_flyball < alone
    }

    /// The sums without and with Flyball.
    fn sums(&self, measure: Measure) -> [usize; 2] {
        [measure.sum(&self.alone), measure.sum(&self.with_flyball)]
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let measures = Measure::ALL.map(|measure| {
            let [alone, with_flyball] = self.sums(measure);
            format!("{measure:?} {alone} -> {with_flyball}")
        });
        let measures = measures.join(", ");

        write!(f, "{}, seeds {:?}: {measures}", self.case, self.seeds)
    }
}
