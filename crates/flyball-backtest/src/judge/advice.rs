//! Asks for the advice for a replayed workload, and gives it the form of a row.

use flyball_advice::advice::sizes::Sizes;
use flyball_advice::advice::{Advice, Request, Tradeoffs, advise};
use flyball_advice::case::Case;
use flyball_advice::case::goal::Goal;
use flyball_advice::case::queue::QueueSummary;
use flyball_advice::case::record::Record;
use flyball_sim::figures::cost::PodSize;

use super::replay::Replayed;
use super::{Effort, Judge, sentence};
use crate::Outcome;
use crate::fit::tenths;
use crate::past_change::PastChange;
use crate::row::{Figures, Judged, Judgement, Surge};

/// The candidates that each autoscaler gets.
const QUICK: usize = 9;

impl Judge<'_> {
    pub(super) fn advise(
        &self,
        replayed: &Replayed<'_>,
        past_change: Option<&PastChange>,
        effort: &Effort<'_>,
    ) -> Result<Judgement, String> {
        let backlog = replayed.backlog.as_ref();
        let obstacle = backlog
            .map(|backlog| backlog.why.clone())
            .or_else(|| self.check_advisable(&replayed.model.metrics).err());
        Ok(self
            .advise_with(replayed, obstacle.as_deref(), past_change, effort)?
            .with_backlog(backlog))
    }

    /// Many sizes need no replay of other settings, so they are also judged if those have an `obstacle`.
    fn advise_with(
        &self,
        replayed: &Replayed<'_>,
        obstacle: Option<&str>,
        past_change: Option<&PastChange>,
        effort: &Effort<'_>,
    ) -> Result<Judgement, String> {
        let today = &replayed.model;
        let goal = Goal {
            wants_settings: obstacle.is_none(),
            ..self.goal(&today.metrics)
        };
        let case = self.case(today.world()?, self.workload.clone(), goal)?;

        // Ten candidates find nothing for a queue, whose fields only work together.
        let (advice, searched) = search(
            &case,
            if today.queue.is_some() || obstacle.is_some() || !self.subject.has_autoscaler() {
                &Effort::Full(&|| true)
            } else {
                effort
            },
        );
        let sizes = advice.new_sizes();
        let mut fields = advice.set.clone();
        fields.extend(sizes.map_or_default(Sizes::fields));

        let changed = match sizes {
            Some(sizes) => Some((&sizes.usage, sizes.pod)),
            None => (!advice.set.is_empty()).then(|| (&advice.advised, PodSize::of(&today.pod))),
        };
        let (outcome, summary) = self.outcome_of(&advice, obstacle, past_change);
        let patch = self.patch_of_settings(&advice.set)?;
        let patches = sizes
            .map(|sizes| self.patches_of_sizes(&fields, sizes))
            .transpose()?;

        let mut notes = match obstacle {
            Some(why) => Vec::from_iter(
                sizes.map(|_| sentence(&format!("its settings get no advice: {why}"))),
            ),
            None => advice.notes.clone(),
        };
        notes.extend(
            patch
                .as_ref()
                .err()
                .or_else(|| patches.as_ref()?.as_ref().err())
                .cloned(),
        );

        let of_sizes = sizes.map_or(0.0, |sizes| {
            advice.advised.pod_hours() - sizes.after.weighted_pod_hours
        });
        Ok(Judgement {
            judged: (today.queue.is_none() && !advice.set.is_empty()).then(|| self.judged(&advice)),
            gain: tenths(advice.gain * advice.today.pod_hours() + of_sizes.max(0.0)),
            searched: searched && outcome != Outcome::NoAdvice,
            patch: patch.ok().flatten(),
            gains: advice
                .changes
                .iter()
                .map(|change| format!("{}: {}", change.brief(), change.gain))
                .collect(),
            held_back: held_back(&advice).filter(|_| obstacle.is_none()),
            surge: advice
                .surge
                .as_ref()
                .filter(|_| obstacle.is_none())
                .map(|surge| Surge {
                    today: surge.today.summary.clone(),
                    changed: (!advice.set.is_empty()).then(|| surge.advised.summary.clone()),
                }),
            fields,
            sizes: advice.sizes.clone(),
            raises: sizes.and_then(|sizes| self.reserved_part(sizes.raised)),
            offer: advice
                .offer
                .as_ref()
                .filter(|_| self.subject.operator().is_none())
                .map(|offer| {
                    self.offered(
                        offer,
                        sizes.map_or_else(|| PodSize::of(&today.pod), |sizes| sizes.pod),
                    )
                }),
            patches: patches.and_then(Result::ok),
            not_checked: advice.not_checked.clone(),
            notes,
            chart: replayed.chart(
                changed
                    .is_some()
                    .then_some((today, &|| advice.replay(&case))),
            ),
            ..self.with_results(outcome, summary, case.today(), changed)
        })
    }

    /// The sizes that need no replay, for an autoscaler whose replay is a `misfit`; `None` if they all stay. Its simulated results mean nothing.
    pub(super) fn advise_without_replay(
        &self,
        replayed: &Replayed<'_>,
        misfit: &str,
    ) -> Option<Judgement> {
        let record = Record {
            is_misfit: true,
            unexplained_pods: Some(
                self.past.desired.iter().sum::<f64>() / self.past.desired.len() as f64,
            ),
            ..self.record.clone()
        };
        let judge = Judge {
            record: &record,
            ..*self
        };
        let judgement = judge
            .advise_with(replayed, Some(misfit), None, &Effort::Quick)
            .ok()?;

        (judgement.outcome == Outcome::Change).then_some(Judgement {
            today: None,
            changed: None,
            overloaded: false,
            ..judgement
        })
    }

    /// The outcome of a row, and its summary.
    fn outcome_of(
        &self,
        advice: &Advice,
        obstacle: Option<&str>,
        past_change: Option<&PastChange>,
    ) -> (Outcome, String) {
        let of_settings = (!advice.set.is_empty()).then(|| advice.brief());
        let changes: Vec<_> = of_settings
            .into_iter()
            .chain(advice.new_sizes().map(Sizes::brief))
            .collect();
        if !changes.is_empty() {
            return (Outcome::Change, changes.join(", "));
        }
        if self.failed_query.is_some() {
            return (
                Outcome::Unknown,
                "no change was found with the part of its record that could be read".to_owned(),
            );
        }
        if let Some(why) = obstacle {
            return (Outcome::NoAdvice, why.to_owned());
        }

        let restore = past_change
            .filter(|change| change.harm.is_some())
            .map(|change| format!("restore {}", change.old_values()));
        let kills = advice.queue.as_ref().and_then(QueueSummary::kills);
        let by_hand = advice
            .sizes
            .as_ref()
            .and_then(|sizes| sizes.by_hand.clone());
        (
            Outcome::Keep,
            restore.or(kills).or(by_hand).unwrap_or_else(|| {
                if self.subject.has_autoscaler() {
                    "keep the settings"
                } else {
                    "keep the sizes"
                }
                .to_owned()
            }),
        )
    }

    fn judged(&self, advice: &Advice) -> Judged {
        let price = self.options.yardstick.price_of(PodSize::of(&self.past.pod));
        Judged {
            on: advice.judged.on.clone(),
            today: Figures::of(&advice.judged.today, None, price),
            changed: Figures::of(&advice.judged.advised, None, price),
        }
    }
}

/// The advice, and whether the full search has run to its end.
fn search(case: &Case, effort: &Effort<'_>) -> (Advice, bool) {
    let (candidates, go_on): (_, &dyn Fn() -> bool) = match effort {
        Effort::Quick => (QUICK, &|| true),
        Effort::Full(go_on) => (case.usual_candidates(), go_on),
    };

    let mut has_time = true;
    let advice = advise(
        case,
        Request {
            candidates,
            tradeoffs: Tradeoffs::IfMentioned,
            has_levers: false,
        },
        &mut |_| {
            has_time = go_on();
            has_time
        },
    );
    (advice, has_time && matches!(effort, Effort::Full(_)))
}

/// Why better settings are not advised. `--point` is only a flag of `flyball tune`.
fn held_back(advice: &Advice) -> Option<String> {
    let why = advice.held_back()?;

    Some(match &advice.alternative {
        Some(other) if other.lifts_rule => format!("{why} {}", other.remedy),
        Some(_) => format!("{why} --with compares a manifest that has it with today's."),
        None => why,
    })
}
