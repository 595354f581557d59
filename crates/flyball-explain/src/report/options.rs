//! Explains the syncs of an autoscaler whose options can change the replica count.
//!
//! No option counts unless the status shows that Flyball's controller scales the autoscaler.

use std::borrow::Cow;
use std::collections::BTreeSet;

use flyball_api::autoscaling::is_scaling_disabled;
use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition};
use flyball_api::options::Annotated;
use flyball_api::options::names::RULES;
use flyball_core::behavior::bounds::Limit;
use flyball_core::options::messages::{replicas_without_options, what_options_require};
use flyball_core::options::{OVERRIDDEN, Override, SAFER_RULES};
use flyball_hpa::options::{add_rules, in_force};
use flyball_hpa::outdated;
use flyball_hpa::shown::ScaledBy;

use super::explanation::Explanation;
use super::{Report, Shown, has_values};
use crate::change::Kind;
use crate::evidence::keda;
use crate::evidence::last_sync::{Cause, LastSync};
use crate::evidence::next_sync::{NextSync, predict};
use crate::evidence::status::{End, Status};
use crate::input::bundle::Bundle;
use crate::input::situation::Situation;
use crate::sentences::steps::{Step, steps};
use crate::sentences::{failure, observed};
use crate::state::State;
use crate::statement::{Id, Statement};

/// The options of an autoscaler, and whether they count.
pub(super) struct Chosen {
    pub(super) options: Annotated,
    pub(super) scaled_by: ScaledBy,
}

/// What the options make of the sizes that a decision can give.
struct Altered {
    sizes: BTreeSet<i32>,
    /// The option that changes one of them, and what it asks for.
    cause: Option<(Override, String)>,
}

/// What to say about the last sync.
pub(super) struct Past {
    state: State,
    said: Statement,
    steps: Vec<Step>,
    hold: Option<&'static str>,
    sync: Option<LastSync>,
}

/// The next sync before the options are applied.
struct Coming {
    decision: Shown,
    sync: NextSync,
}

impl Coming {
    /// `None` without pods and metrics.
    fn predict(
        situation: &Situation,
        status: &Status<'_>,
        last: Option<&LastSync>,
    ) -> Option<Self> {
        let (inputs, verdict, sync) =
            has_values(situation, status).then(|| predict(situation, status, last))?;
        Some(Self {
            sync: sync?,
            decision: Shown::new(situation.clone(), inputs, verdict),
        })
    }

    const fn range(&self) -> [i32; 2] {
        [self.sync.at_least, self.sync.at_most]
    }
}

/// Gives an autoscaler of KEDA the options of its ScaledObject, if that was read.
pub(super) fn take_from_owner(bundle: &Bundle, hpa: &mut HorizontalPodAutoscaler) {
    let find = |name| bundle.in_namespace("ScaledObject", &hpa.metadata.namespace, Some(name));
    let owner = keda::owner(hpa).and_then(|name| find(name).first().copied());
    let changed = owner.and_then(|owner| {
        let annotations = serde_json::from_value(owner["metadata"]["annotations"].clone());
        flyball_hpa::keda::with_options(hpa, &annotations.unwrap_or_default())
    });
    if let Some(changed) = changed {
        *hpa = changed;
    }
}

fn condition<'h>(
    hpa: &'h HorizontalPodAutoscaler,
    kind: &str,
) -> Option<&'h HorizontalPodAutoscalerCondition> {
    hpa.status.conditions.iter().find(|one| one.r#type == kind)
}

impl Chosen {
    pub(super) fn of(hpa: &HorizontalPodAutoscaler) -> Self {
        let scaled_by = ScaledBy::of(hpa);
        let mut options = Annotated::of(hpa);
        if !outdated::scales_nothing(hpa) {
            outdated::hold_scale_downs(hpa, &mut options);
        }
        // A pasted text may lack the annotation.
        if let Some(listed) = condition(hpa, SAFER_RULES)
            && options.safer_rules.is_empty()
            && scaled_by == ScaledBy::Flyball
        {
            let rules = RULES.iter().filter(|rule| listed.message.contains(*rule));
            options.safer_rules.extend(rules);
        }
        Self { options, scaled_by }
    }

    /// The situation with the autoscaler's safer rules among the settings, if they count.
    pub(super) fn with_rules<'s>(&self, situation: &'s Situation) -> Cow<'s, Situation> {
        let mut situation = Cow::Borrowed(situation);
        if self.scaled_by == ScaledBy::Flyball && !self.options.safer_rules.is_empty() {
            add_rules(&mut situation.to_mut().controller.settings, &self.options);
        }
        situation
    }

    /// Whether an option can change the size that a decision gives.
    pub(super) fn can_override(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let options = &self.options;
        let is_set = options.pause.is_some()
            || options.schedule.is_some()
            || options.fallback.is_some()
            || options.hold.is_some();
        self.scaled_by != ScaledBy::BuiltIn
            && (is_set || self.waits_for_pods() || condition(hpa, OVERRIDDEN).is_some())
    }

    fn waits_for_pods(&self) -> bool {
        let order = self.options.least_loaded.as_ref();
        order.is_some_and(|order| order.busy.is_some())
    }

    /// Returns the report about the syncs, and the decision behind it.
    pub(super) fn explain(
        &self,
        situation: &Situation,
        status: &Status<'_>,
    ) -> (Report, Option<Shown>) {
        let Some(past) = Past::overridden(status) else {
            return self.after_ordinary_sync(situation, status);
        };

        // The replica counts say nothing about the recommendations. Only one that was raised freely rules out higher ones.
        let is_raised = without_options(status)
            .zip(status.desired)
            .is_some_and(|(plain, desired)| plain < desired);
        let is_free = status.limit() != Some(Limit::UpRate);
        let evidence = (status.is_evidence() && !(is_raised && is_free)).then(|| LastSync {
            to: None,
            ..LastSync::new(status)
        });

        match Coming::predict(situation, status, evidence.as_ref()) {
            Some(coming) => self.both(past, coming),
            None => (past.report(situation), None),
        }
    }

    /// No option has changed the last sync. If none changes the next one either, the usual report is true, except for
    /// the advice that an option would overrule.
    fn after_ordinary_sync(
        &self,
        situation: &Situation,
        status: &Status<'_>,
    ) -> (Report, Option<Shown>) {
        let (mut usual, shown) = Report::without_options(situation, status);
        let explanation = &mut usual.explanation;

        let Some(mut coming) = Coming::predict(situation, status, usual.last_sync.as_ref()) else {
            // A status doesn't say what time it is, so it is open which options apply.
            explanation
                .changes
                .retain(|_| has_values(situation, status));
            return (usual, shown);
        };
        coming.sync = usual.next_sync.clone().unwrap_or(coming.sync);

        let is_free = |size: i32| self.altered(&coming.decision, &[size]).cause.is_none();
        if coming.range().into_iter().all(is_free) {
            explanation
                .changes
                .retain(|one| one.kind != Kind::Time && is_free(one.replicas));
            explanation.safer.retain(|one| is_free(one.replicas));
            return (usual, shown);
        }

        let name = &status.hpa.metadata.name;
        let said = usual.last_sync.as_ref().map_or_else(
            || Statement::of(&[], format!("{name} is at {}.", coming.sync.from)),
            |last| observed::answer(status, last),
        );
        let past = Past {
            state: explanation.state,
            said,
            steps: Vec::new(),
            hold: None,
            sync: usual.last_sync,
        };
        self.both(past, coming)
    }

    /// The next sync is within one `period`, in which a window can open or a pause can end.
    fn altered(&self, decision: &Shown, decided: &[i32]) -> Altered {
        let inputs = &decision.inputs;
        let period = decision.situation.sync_period();

        let mut sizes = BTreeSet::new();
        let mut cause = None;
        let mut later = inputs.clone();
        let from = inputs.scale.as_ref().map_or(0, |one| one.spec);

        for now in [inputs.now, inputs.now.plus(period)] {
            later.now = now;
            let options = in_force(&self.options, now, None);
            for size in decided {
                let (to, why) = later.overridden(*size, &options);
                sizes.insert(to);
                cause = cause.or(why);
            }
        }

        if self.waits_for_pods() && sizes.first().is_some_and(|least| *least < from) {
            sizes.insert(from);
            cause.get_or_insert_with(|| {
                (
                    Override::Busy,
                    "a scale-down waits for busy pods".to_owned(),
                )
            });
        }
        if self.scaled_by == ScaledBy::Unknown {
            sizes.extend(decided);
        }
        Altered { sizes, cause }
    }

    /// The report about the last sync and the next one.
    fn both(&self, past: Past, coming: Coming) -> (Report, Option<Shown>) {
        let Altered { sizes, cause } = self.altered(&coming.decision, &coming.range());
        let plain = coming.sync;
        let decision = Shown {
            sizes: Some((plain.at_least, plain.at_most)),
            ..coming.decision
        };

        let from = plain.from;
        let at_least = *sizes.first().unwrap_or(&from);
        let at_most = *sizes.last().unwrap_or(&from);
        let to = (at_least == at_most).then_some(at_least);
        let next = NextSync {
            from,
            to,
            at_least,
            at_most,
        };

        let option = cause.as_ref().map(|(by, message)| {
            let is_exact = plain.to.is_some() && to.is_some();
            let text = if is_exact {
                message
            } else {
                what_options_require(message)
            };
            Statement::new(Id::Option(*by), text)
        });
        let answer = self.answer(past.said, &next, option.as_ref());
        let mut steps = steps(&decision.view());
        steps.extend(option.map(|said| Step {
            about: "options".to_owned(),
            said,
        }));

        let last = past.sync.as_ref().filter(|last| last.to.is_some());
        let next_hold = cause.filter(|_| to == Some(from)).map(|(by, _)| by.id());
        let explanation = Explanation {
            from: last.map_or(Some(from), |last| last.from),
            to: last.map_or(to, |last| last.to),
            hold: last.map_or(next_hold, |_| past.hold),
            state: past.state,
            ..Explanation::of_steps(&decision.situation, answer, steps)
        };

        let report = Report {
            last_sync: past.sync,
            next_sync: Some(next),
            ..Report::around(explanation)
        };
        (report, Some(decision))
    }

    /// The sentence about the last sync, and one about the next unless that only repeats it.
    fn answer(
        &self,
        mut last: Statement,
        next: &NextSync,
        option: Option<&Statement>,
    ) -> Statement {
        let new_option = option.filter(|option| !option.ids.iter().all(|id| last.ids.contains(id)));
        let why = match option {
            Some(option) if self.scaled_by == ScaledBy::Unknown => {
                format!(": if Flyball's controller scales it, {}", option.text)
            }
            Some(option) if new_option.is_some() => format!(": {}", option.text),
            Some(_) if next.to == Some(next.from) => return last,
            _ => String::new(),
        };
        let does = match next.to {
            Some(to) if to == next.from => format!("keeps {to}"),
            Some(to) => format!("goes from {} to {to}", next.from),
            None => format!("gives {} to {}", next.at_least, next.at_most),
        };

        if let Some(option) = new_option {
            last.ids.extend(&option.ids);
        }
        last.reworded(|text| format!("{text} With the newest values, the next sync {does}{why}."))
    }
}

/// The size that the last sync would have given without options, if they have changed it.
fn without_options(status: &Status<'_>) -> Option<i32> {
    replicas_without_options(&status.condition(OVERRIDDEN)?.message)
}

impl Past {
    /// The last sync, if an option has changed its replica count.
    pub(super) fn overridden(status: &Status<'_>) -> Option<Self> {
        let reported = status
            .condition(OVERRIDDEN)
            .filter(|one| one.status == "True")?;
        let by = Override::of_reason(&reported.reason)?;

        let name = &status.hpa.metadata.name;
        let end = status.end();
        let from = status.current;
        let is_scaled = status.reason("AbleToScale") == "SucceededRescale";
        let to = if is_scaled { status.desired } else { from };
        let (begin, is_known) = match from.zip(to) {
            _ if end == End::Unwritten => ("could not be scaled".to_owned(), true),
            Some((from, to)) if is_scaled && from != to => {
                (format!("went from {from} to {to}"), true)
            }
            Some((from, _)) if end != End::Unknown => (format!("stays at {from}"), true),
            _ => ("is scaled by an option".to_owned(), false),
        };
        let mut said = Statement::new(
            Id::Option(by),
            format!("{name} {begin}: {}.", reported.message),
        );

        // A size outside the bounds reads no metrics, so their failure would be that of an earlier sync.
        let has_read = status.is_clamped() != Some(true);
        let inactive = status
            .condition("ScalingActive")
            .filter(|one| has_read && one.status == "False" && !is_scaling_disabled(&one.reason));
        let failed = status
            .failure()
            .filter(|_| end == End::Unwritten)
            .or(inactive);
        let has_failed = failed.is_some() || has_read && !status.failed().is_empty();

        let mut steps: Vec<_> = status
            .figures()
            .map(|figure| Step {
                about: figure.name.clone(),
                said: Statement::of(&[], observed::compare(figure)),
            })
            .collect();
        if let Some(failed) = failed {
            let why = failure::reported(status.hpa, failed);
            said.text = format!("{} Also, {}.", said.text, why.text.trim_end_matches('.'));
            said.ids.extend(&why.ids);
            steps.push(Step {
                about: "sync".to_owned(),
                said: why,
            });
        }

        let state = match by {
            _ if has_failed => State::Failing,
            Override::Pause => State::Off,
            _ => State::Fine,
        };

        let causes = [
            Some(Cause::Option),
            has_failed.then_some(Cause::Failure),
            is_scaled.then_some(Cause::Scaled),
        ];
        let to = to.filter(|_| is_known);
        let sync = LastSync {
            from,
            to,
            causes: causes.into_iter().flatten().collect(),
            possible: BTreeSet::new(),
            fitting_tolerance: None,
        };

        Some(Self {
            state,
            said,
            steps,
            hold: (is_known && from == to && end != End::Unwritten).then_some(by.id()),
            sync: Some(sync),
        })
    }

    /// The report if nothing is known about the next sync.
    pub(super) fn report(self, situation: &Situation) -> Report {
        let explanation = Explanation {
            from: self.sync.as_ref().and_then(|last| last.from),
            to: self.sync.as_ref().and_then(|last| last.to),
            hold: self.hold,
            state: self.state,
            ..Explanation::of_steps(situation, self.said, self.steps)
        };
        Report {
            last_sync: self.sync,
            ..Report::around(explanation)
        }
    }
}
