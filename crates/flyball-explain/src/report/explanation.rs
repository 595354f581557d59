//! The whole explanation: the answer, the way to it, what would change it, and what else is worth knowing.

use flyball_api::time::Time;
use flyball_core::step::Hold;
use serde::{Serialize, Serializer};

use crate::change::safer::{Safer, rules};
use crate::change::{Change, changes};
use crate::evidence::doubts;
use crate::input::inputs::{Inputs, Verdict};
use crate::input::situation::Situation;
use crate::report::pods::PodRow;
use crate::report::{Report, open};
use crate::sentences::answer;
use crate::sentences::steps::{Step, steps};
use crate::startup::DeadTime;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::view::View;

/// Version of the JSON form. Fields may be added to a version, nothing else changes.
const SCHEMA: u32 = 1;

/// Why an autoscaler scaled, or didn't. As JSON it is a stable interface.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Explanation {
    /// Version of this form.
    pub schema: u32,
    /// `namespace/name` of the autoscaler.
    pub autoscaler: String,
    /// When the objects were read; empty, and `null` in JSON, if they have no time.
    #[serde(serialize_with = "null_if_empty")]
    pub at: String,
    /// `spec.replicas` of the target before; absent if it can't be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<i32>,
    /// The same afterwards; absent if that is not known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<i32>,
    /// Why the size stays, by the name that records use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hold: Option<&'static str>,
    /// Whether somebody has to do something.
    pub state: State,
    /// The answer in one sentence.
    pub answer: Statement,
    /// How the decision came about.
    pub steps: Vec<Step>,
    /// The smallest changes that give another size.
    pub changes: Vec<Change>,
    /// Further statements, the most important first.
    pub notes: Vec<Statement>,
    /// Safer rules that are off and would give another size.
    pub safer: Vec<Safer>,
    /// What isn't known, and how to get it.
    pub missing: Vec<String>,
    /// Every pod, if that was asked for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub pods: Vec<PodRow>,
    /// How long a new pod takes until it helps; absent if it was not measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dead_time: Option<DeadTime>,
}

impl Explanation {
    /// Explains a situation as [`Report::new`] does, but without the objects around it.
    pub fn new(situation: &Situation) -> Self {
        Report::of(situation).explanation
    }

    /// The same, with a row for each pod.
    #[cfg(test)]
    pub(crate) fn with_pods(situation: &Situation) -> Self {
        Self {
            pods: super::pods::rows(situation),
            ..Self::new(situation)
        }
    }

    /// Explains a decision that was made already.
    pub fn of(situation: &Situation, inputs: &Inputs, verdict: &Verdict) -> Self {
        let view = View::new(situation, inputs, verdict);
        let mut explanation = Self::shown(&view, answer::coming(&view, false));
        explanation.missing = open::missing(&view);
        explanation.add_changes(&view);

        let sync = Report::around(explanation);
        sync.diagnosed_alone(situation, Some(&view)).explanation
    }

    /// An answer with the steps of a decision.
    pub(crate) fn shown(view: &View<'_>, answer: Statement) -> Self {
        Self::with(view.situation, Some(view), answer, steps(view))
    }

    /// Only an answer. `autoscaler` is `namespace/name`.
    pub(super) const fn of_answer(autoscaler: String, answer: Statement) -> Self {
        Self {
            schema: SCHEMA,
            autoscaler,
            at: String::new(),
            from: None,
            to: None,
            hold: None,
            state: State::Fine,
            answer,
            steps: Vec::new(),
            changes: Vec::new(),
            notes: Vec::new(),
            safer: Vec::new(),
            missing: Vec::new(),
            pods: Vec::new(),
            dead_time: None,
        }
    }

    /// Only an answer and its steps.
    pub(super) fn of_steps(situation: &Situation, answer: Statement, steps: Vec<Step>) -> Self {
        let metadata = &situation.hpa.metadata;
        let at = Some(situation.now.0).filter(|at| *at > 0);
        Self {
            at: at.map_or_else(String::new, |at| Time::from_millis(at).to_string()),
            steps,
            ..Self::of_answer(format!("{}/{}", metadata.namespace, metadata.name), answer)
        }
    }

    /// An answer and its steps, with what follows from a decision if one fits them.
    pub(crate) fn with(
        situation: &Situation,
        view: Option<&View<'_>>,
        answer: Statement,
        steps: Vec<Step>,
    ) -> Self {
        let metadata = &situation.hpa.metadata;
        let mut found = Self::of_steps(situation, answer, steps);

        // Doubts about a value come first: they matter more than what follows from the value.
        for doubt in doubts::doubts(situation, view).into_iter().rev() {
            found.state = found.state.min(state_with_doubt(&doubt));

            let answer = &mut found.answer;
            if !doubt.ids.iter().all(|id| answer.ids.contains(id)) {
                answer.text = format!(
                    "{} has a doubtful metric: {}. {}",
                    metadata.name, doubt.text, answer.text
                );
                answer.ids.extend(doubt.ids);
            }
            if !answer.has(Id::Doubtful) {
                answer.ids.push(Id::Doubtful.as_str());
            }
        }
        found.notes.extend(doubts::thousandths(situation, view));

        let Some(view) = view else {
            return found;
        };
        found.from = view.verdict.from;
        if view.range.is_none() {
            found.to = view.verdict.to;
            found.hold = view.hold().map(Hold::id);
        }

        found.state = found.state.min(State::new(view, &found.ids()));
        found
    }

    /// Adds what would give another size. No verdict depends on that.
    pub(super) fn add_changes(&mut self, view: &View<'_>) {
        self.changes = changes(view);
        if view.range.is_none() {
            self.safer = rules(view);
        }
    }

    fn ids(&self) -> Vec<&'static str> {
        let ids = self.statements().flat_map(|said| &said.ids);
        ids.copied().collect()
    }

    /// Every statement, in the order of the text.
    pub fn statements(&self) -> impl Iterator<Item = &Statement> {
        let steps = self.steps.iter().map(|step| &step.said);
        let changes = self.changes.iter().map(|change| &change.said);
        [&self.answer]
            .into_iter()
            .chain(steps)
            .chain(changes)
            .chain(&self.notes)
    }
}

fn null_if_empty<S: Serializer>(text: &str, serializer: S) -> Result<S::Ok, S::Error> {
    Some(text)
        .filter(|text| !text.is_empty())
        .serialize(serializer)
}

/// The best state that an autoscaler with this doubt can have. An overflow is certainly a fault.
fn state_with_doubt(doubt: &Statement) -> State {
    if doubt.has_any(&doubts::OVERFLOWS) {
        State::Failing
    } else {
        State::Unknown
    }
}

#[cfg(test)]
mod tests {
    use flyball_core::time::Instant;
    use flyball_hpa::settings::Controller;
    use serde_json::json;

    use super::*;
    use crate::input::bundle::Bundle;
    use crate::input::situation::Memory;

    #[test]
    fn a_given_decision_is_explained_instead_of_a_new_one() {
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        let bundle = Bundle::of_files([json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": "web", "namespace": "shop"},
            "spec": {"scaleTargetRef": target, "maxReplicas": 5},
            "status": {"currentReplicas": 8, "desiredReplicas": 8},
        })]);
        let situation = bundle
            .situation(None, Instant(0), Controller::default(), Memory::Unknown)
            .unwrap();
        let mut inputs = Inputs::new(&situation);
        inputs.policy.replicas_max = 3;

        let explanation = Explanation::of(&situation, &inputs, &inputs.decide());

        assert_eq!((explanation.from, explanation.to), (Some(8), Some(3)));
        let answer = explanation.answer.text;
        assert!(answer.contains("maxReplicas is 3"), "{answer}");
    }
}
