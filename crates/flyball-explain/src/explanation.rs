//! The whole explanation: the answer, the way to it, what would change it, and what else is worth knowing.

use std::collections::BTreeSet;

use flyball_api::time::Time;
use serde::Serialize;

use crate::change::safer::{Safer, rules};
use crate::change::{Change, changes};
use crate::input::inputs::{Inputs, Verdict};
use crate::input::served::Answer;
use crate::input::situation::{Memory, Situation};
use crate::notes::notes;
use crate::pods::{self, PodRow};
use crate::sentences::answer::answer;
use crate::sentences::steps::{Step, steps};
use crate::startup::DeadTime;
use crate::state::State;
use crate::statement::Statement;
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
    /// When the sync runs.
    pub at: String,
    /// `spec.replicas` of the target before; absent if it can't be read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<i32>,
    /// The same afterwards.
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
    /// At most five further statements, the most important first.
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
    /// Explains the next sync of a situation.
    pub fn new(situation: &Situation) -> Self {
        let inputs = Inputs::new(situation);
        let verdict = inputs.decide();
        Self::of(situation, &inputs, &verdict)
    }

    /// The same, with a row for each pod.
    pub fn with_pods(situation: &Situation) -> Self {
        let inputs = Inputs::new(situation);
        let verdict = inputs.decide();
        let pods = pods::rows(&View::new(situation, &inputs, &verdict));
        Self {
            pods,
            ..Self::of(situation, &inputs, &verdict)
        }
    }

    /// Explains a decision that was made already.
    pub fn of(situation: &Situation, inputs: &Inputs, verdict: &Verdict) -> Self {
        let view = View::new(situation, inputs, verdict);
        let (answer, steps, changes) = (answer(&view), steps(&view), changes(&view));
        let statements = steps
            .iter()
            .map(|step| &step.said)
            .chain(changes.iter().map(|change| &change.said));
        let said: BTreeSet<_> = statements
            .chain([&answer])
            .flat_map(|said| said.ids.iter().copied())
            .collect();
        let metadata = &situation.hpa.metadata;
        let notes = notes(&view, &said);
        let all = notes.iter().flat_map(|note| note.ids.iter().copied());
        let state = State::new(&view, &all.chain(said).collect());
        Self {
            schema: SCHEMA,
            autoscaler: format!("{}/{}", metadata.namespace, metadata.name),
            at: Time::from_millis(situation.now.0).to_string(),
            from: verdict.from,
            to: verdict.to,
            hold: verdict.outcome.hold.map(flyball_core::step::Hold::id),
            state,
            notes,
            pods: Vec::new(),
            dead_time: None,
            safer: rules(&view),
            missing: missing(&view),
            answer,
            steps,
            changes,
        }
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

/// What a complete answer would need.
fn missing(view: &View<'_>) -> Vec<String> {
    let situation = view.situation;
    let mut missing = Vec::new();
    if matches!(situation.memory, Memory::Unknown)
        && view.recommended.is_some_and(|wanted| wanted < view.from())
    {
        missing.push(
            "what the controller recommended before: the built-in controller shows that to nobody, so a window may end earlier than said here".to_owned(),
        );
    }
    let (namespace, hpa) = (&situation.hpa.metadata.namespace, &situation.hpa);
    let from_status = view
        .metrics
        .iter()
        .any(|metric| matches!(metric.answer, Answer::InStatus(_)));
    let unknown = view
        .metrics
        .iter()
        .any(|metric| matches!(metric.answer, Answer::Unknown));
    if from_status || unknown {
        let raw =
            format!("kubectl get --raw /apis/metrics.k8s.io/v1beta1/namespaces/{namespace}/pods");
        let what = if unknown {
            "the values of the metrics"
        } else {
            "newer values than those in the status"
        };
        missing.push(format!("{what}: {raw}"));
    }
    if situation.around.lacks_targets
        || situation.scale.is_err() && situation.around.other_group.is_none()
    {
        let target = &hpa.spec.scale_target_ref;
        let kind = target.kind.to_lowercase();
        missing.push(format!(
            "the target, if it exists: kubectl get {kind} {} -n {namespace} -o yaml",
            target.name
        ));
    }
    if situation.pods.is_empty()
        && situation
            .scale
            .as_ref()
            .is_ok_and(|scale| scale.status.replicas > 0)
    {
        missing.push(format!("the pods: kubectl get pods -n {namespace} -o yaml"));
    }
    missing
}
