//! What has changed in the last hour, in the order of time: rollouts, scaling, other writers, and the first failure.
//!
//! It names no cause. Kubernetes drops frequent events, so changes can be missing.

use std::cmp::Reverse;
use std::fmt;

use flyball_core::time::Span;
use flyball_hpa::writer::replicas_entry;

use super::symptoms::lasting::Lasting;
use super::symptoms::rollout::Rollout;
use super::trouble::subject::{Subject, condition};
use super::trouble::{events, resets};
use crate::evidence::events::Event;
use crate::evidence::writer::Writers;
use crate::input::rescales::{LATELY, Why};
use crate::report::impact::age::unready_for;
use crate::words::{ago, in_prose, span};

/// A longer list loses its oldest scaling actions.
const SHOWN_MAX: usize = 5;
/// A failure or a further scaling action follows a change closely within this time.
const SOON: Span = Span::seconds(600);

/// The oldest first.
pub(crate) struct Changes<'a>(Vec<Change<'a>>);

struct Change<'a> {
    age: Option<Span>,
    what: What<'a>,
}

enum What<'a> {
    Rollout(Rollout<'a>),
    Scaling(Scaling<'a>),
    FirstFailure,
    Other(String),
}

/// Scaling actions in a row, with the same direction and the same writer.
#[derive(Clone, Copy)]
struct Scaling<'a> {
    from: Option<i32>,
    to: i32,
    why: Why,
    /// The one of several metrics that has recommended it.
    metric: Option<&'a str>,
    /// Words for a writer other than the HPA.
    writer: &'static str,
    is_maximum: bool,
    /// An event has only the time of its last repetition.
    is_repeated: bool,
}

impl<'a> Changes<'a> {
    pub(crate) fn of(subject: &Subject<'a>) -> Self {
        let mut all = scalings(subject);
        let others = others(subject, all.is_empty());
        all.extend(others.into_iter().filter(|it| is_observed(subject, it.age)));
        all.extend(Rollout::all(subject).into_iter().map(|rollout| Change {
            age: Some(rollout.age),
            what: What::Rollout(rollout),
        }));
        let failure = first_failure(subject).filter(|age| is_observed(subject, Some(*age)));
        all.extend(failure.map(|age| Change {
            age: Some(age),
            what: What::FirstFailure,
        }));

        all.sort_by_key(|change| Reverse(change.age));
        all.dedup_by(|later, earlier| earlier.absorbs(later));
        Self(all)
    }

    /// The entries of the list for people. The highest replica count always stays in it.
    pub(crate) fn entries(&self) -> Vec<String> {
        let highest = self.0.iter().enumerate();
        let highest = highest.max_by_key(|(_, one)| one.scaling().map(|it| it.to));
        let highest = highest.map(|(index, _)| index);
        let mut excess = self.0.len().saturating_sub(SHOWN_MAX);

        let entries = self.0.iter().enumerate().map(|(index, change)| {
            let is_ordinary = change.scaling().is_some_and(|it| it.writer != FOREIGN);
            if excess > 0 && is_ordinary && Some(index) != highest {
                excess -= 1;
                return "...".to_owned();
            }
            format!("{} ({})", change.what, ago(change.age))
        });
        let mut entries: Vec<_> = entries.collect();
        entries.dedup();
        entries
    }

    /// The rollout that the first failure has followed closely.
    pub(crate) fn rollout_before_failure(&self) -> Option<&Rollout<'a>> {
        match &self.before_failure()?.0.what {
            What::Rollout(rollout) => Some(rollout),
            _ => None,
        }
    }

    /// A sentence, if the first failure has followed a change closely.
    pub(crate) fn coincidence(&self) -> Option<String> {
        let (change, gap) = self.before_failure()?;
        let change = match &change.what {
            What::Rollout(_) => format!("the {}", change.what),
            what => format!("it was {what}"),
        };
        let minutes = Span::seconds(60 * (gap.whole_seconds() / 60 + 1));
        Some(format!(
            "The first known failure came less than {} after {change}.",
            span(minutes)
        ))
    }

    /// The last rollout shortly before the first failure, or else the last scaling, with the time between them.
    fn before_failure(&self) -> Option<(&Change<'a>, Span)> {
        let is_failure = |one: &Change<'_>| matches!(one.what, What::FirstFailure);
        let position = self.0.iter().position(is_failure)?;
        let failed = self.0[position].age?;

        let earlier = self.0[..position].iter();
        earlier
            .filter_map(|one| Some((one, Span(one.age?.0 - failed.0))))
            .filter(|(one, gap)| *gap < SOON && !matches!(one.what, What::Other(_)))
            .max_by_key(|(one, _)| matches!(one.what, What::Rollout(_)))
    }
}

impl<'a> Change<'a> {
    const fn scaling(&self) -> Option<&Scaling<'a>> {
        match &self.what {
            What::Scaling(scaling) => Some(scaling),
            _ => None,
        }
    }

    /// Makes one entry of two steps of the same rise or fall.
    fn absorbs(&mut self, later: &Self) -> bool {
        let is_soon = (self.age.zip(later.age)).is_some_and(|(one, next)| one.0 - next.0 < SOON.0);
        let (What::Scaling(first), Some(next)) = (&mut self.what, later.scaling()) else {
            return false;
        };

        let kind = |it: &Scaling<'a>| (it.why, it.writer, it.metric, it.is_repeated);
        let goes_on = match next.why {
            Why::Grow => next.to > first.to,
            Why::Shrink => next.to < first.to,
            _ => false,
        };
        if !is_soon || !goes_on || kind(first) != kind(next) {
            return false;
        }

        let from = first.from;
        *first = Scaling { from, ..*next };
        self.age = later.age;
        true
    }
}

/// The newest time in a file stands for the present, however long ago it really was.
fn is_observed(subject: &Subject<'_>, age: Option<Span>) -> bool {
    subject.case.bundle.is_collected() || age > Some(Span(0))
}

const FOREIGN: &str = ", not by the HPA";

/// The HPA, KEDA and the Deployment can each have an event for the same one.
fn scalings<'a>(subject: &Subject<'a>) -> Vec<Change<'a>> {
    let scaling = |to, why| Scaling {
        from: None,
        to,
        why,
        metric: None,
        writer: "",
        is_maximum: subject.status.max == Some(to),
        is_repeated: false,
    };

    let mut all = Vec::new();
    for write in events::writes(subject) {
        let own = Scaling {
            metric: write.metric.filter(|_| subject.hpa.spec.metrics.len() > 1),
            is_repeated: write.count > 1,
            ..scaling(write.size, write.why)
        };
        all.extend(write.error.is_none().then_some((write.age, own)));
    }

    let foreign = resets::unexplained(subject);
    let is_of_keda = |event: &Event<'_>| event.reason.starts_with("KEDAScaleTarget");
    let of_keda = subject.own_events().into_iter();
    let of_keda = of_keda.filter(|event| is_of_keda(event) && !event.is_warning);

    for event in of_keda
        .rev()
        .chain(resets::of_deployment(subject).into_iter().rev())
    {
        let from = event.replicas_after("from");
        let Some(to) = event.replicas_after("to") else {
            continue;
        };
        let is_same = |(age, known): &&mut (_, Scaling<'_>)| {
            known.to == to && resets::is_same_change(*age, event.age)
        };
        if let Some((_, known)) = all.iter_mut().find(is_same) {
            known.from = from;
            continue;
        }

        let is_foreign = |one: &Event<'_>| one.message == event.message;
        let writer = match event {
            _ if is_of_keda(&event) => " by KEDA",
            _ if foreign.iter().any(is_foreign) => FOREIGN,
            _ => "",
        };
        let why = if from < Some(to) {
            Why::Grow
        } else {
            Why::Shrink
        };
        let other = Scaling {
            from,
            writer,
            is_repeated: event.count > 1,
            ..scaling(to, why)
        };
        all.push((event.age, other));
    }

    let change = |(age, scaling)| Change {
        age,
        what: What::Scaling(scaling),
    };
    all.into_iter().map(change).collect()
}

/// What the objects show without an event.
fn others<'a>(subject: &Subject<'a>, lacks_events: bool) -> Vec<Change<'a>> {
    let mut all = Vec::new();
    let mut add = |age: Option<Span>, text: &str| {
        let what = What::Other(text.to_owned());
        all.extend(age.is_some().then_some(Change { age, what }));
    };

    // An HPA alone has no time that is close to the present.
    if lacks_events && subject.case.bundle.is_collected() {
        let scaled = subject.age(&subject.raw["status"]["lastScaleTime"]);
        add(scaled, "last scaled by the HPA");
    }

    let scaled = subject.scaled_object();
    if condition(scaled, "Active")["status"] == "False" {
        let active = subject.age(&scaled["status"]["lastActiveTime"]);
        add(active, "a trigger was last active");
    }

    let hpa = subject.raw;
    if let Some(target) = subject.workload()
        && let writers = (Writers { hpa, target })
        && let Some(manager) =
            (writers.later()).or_else(|| writers.other().filter(|_| subject.is_at_zero()))
    {
        let written = replicas_entry(target).and_then(|entry| subject.age(&entry["time"]));
        add(written, &format!("{manager} set spec.replicas"));
    }
    all
}

/// The age of the oldest sign of the failures that go on; `None` if they began before the last hour.
fn first_failure(subject: &Subject<'_>) -> Option<Span> {
    let symptoms = &subject.symptoms;
    let mut ages = vec![subject.age_of_failure()];
    ages.extend(symptoms.failing_pods().map(|pod| unready_for(subject, pod)));
    if let Some(Lasting::Unready(age)) = symptoms.lasting {
        ages.push(Some(age));
    }

    for restart in &symptoms.restarts {
        let events = subject.events_of("Pod", restart.pod).into_iter();
        let back_offs = events.filter(|event| event.reason == "BackOff");
        ages.extend(back_offs.map(|event| event.first_age));
        ages.push(Some(restart.first_known()));
    }
    ages.into_iter().max()?.filter(|age| *age <= LATELY)
}

impl fmt::Display for What<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rollout(rollout) => match rollout.revision {
                Some(number) => write!(f, "rollout of revision {number}"),
                None => f.write_str("rollout"),
            },
            Self::Scaling(scaling) => scaling.fmt(f),
            Self::FirstFailure => f.write_str("first known failure"),
            Self::Other(text) => f.write_str(text),
        }
    }
}

impl fmt::Display for Scaling<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.from, self.why) {
            (Some(from), _) => write!(f, "scaled from {from}"),
            (None, Why::Grow) => f.write_str("scaled up"),
            (None, Why::Shrink) => f.write_str("scaled down"),
            (None, Why::BelowMinimum) => f.write_str("scaled from below the minimum"),
            (None, Why::AboveMaximum) => f.write_str("scaled from above the maximum"),
            (None, Why::Unknown) => f.write_str("scaled"),
        }?;

        let bound = if self.is_maximum {
            "the maximum of "
        } else {
            ""
        };
        write!(f, " to {bound}{}{}", self.to, self.writer)?;
        if let Some(metric) = self.metric {
            write!(f, " for {}", in_prose(metric))?;
        }
        f.write_str(if self.is_repeated { ", repeatedly" } else { "" })
    }
}
