//! Compares a decision of the controller with `flyball explain` on a bundle of the same moment.

use anyhow::{Context as _, Result};
use flyball_core::failure::ComputeError;
use flyball_core::time::Instant;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::export::share;
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::question::Question;
use flyball_explain::input::situation::Memory;
use flyball_explain::report::explanation::Explanation;
use flyball_hpa::settings::Controller;
use flyball_trace::record::DecisionRecord;
use serde_json::json;

use super::answer::metrics;
use super::world::State;

/// What differs; `None` if nothing does. A bundle has objects and metrics, so it can't show failed requests for the scale, or which
/// other autoscalers the controller has synced before. Decisions that follow from these are not compared.
pub(super) fn difference(
    state: &mut State,
    number: usize,
    record: &DecisionRecord,
) -> Result<Option<String>> {
    let then = record.inputs.as_ref().context("the record has no inputs")?;
    let is_ambiguous = matches!(then.selection, Err(ComputeError::Ambiguous { .. }));
    let (Ok(replicas), None, false) = (&then.scale, &then.write_error, is_ambiguous) else {
        return Ok(None);
    };
    // No API server stores an autoscaler without metrics, so a bundle adds the default.
    if then.hpa["spec"]["metrics"][0].is_null() {
        return Ok(None);
    }
    // The sync has changed the status and the scale, so these are taken from before.
    let mut hpa = then.hpa.clone();
    let mut scale = state.scale(number);
    hpa["kind"] = "HorizontalPodAutoscaler".into();
    scale["spec"]["replicas"] = replicas.spec.into();
    scale["status"]["replicas"] = replicas.status.into();
    let reference = &hpa["spec"]["scaleTargetRef"];
    let target = json!({"apiVersion": reference["apiVersion"], "kind": reference["kind"], "metadata": scale["metadata"]});
    let pods = json!({"kind": "PodList", "items": state.pod_journal.objects()});
    let selector = scale["status"]["selector"].as_str().unwrap_or_default();
    let questions = Question::all(&serde_json::from_value(hpa.clone())?, selector);
    let answers = questions.iter().map(|question| metrics(state, question));
    let objects: Vec<_> = answers.chain([hpa, scale, target, pods]).collect();
    let bundle = Bundle::new(share(&objects));
    let controller = Controller {
        settings: then.settings.clone(),
        ..Controller::default()
    };
    let memory = Memory::Known(then.history.clone());
    let situation = bundle.situation(None, Instant(record.at_ms), controller, memory)?;
    let verdict = Inputs::new(&situation).decide();
    let recommended = verdict
        .outcome
        .recommendation
        .as_ref()
        .map(|best| best.replicas);
    let is_same = (verdict.to, recommended)
        == (
            record.to,
            record.recommendation.as_ref().map(|best| best.replicas),
        )
        && verdict.outcome.hold.map(flyball_core::step::Hold::id) == record.hold.as_deref();
    Ok((!is_same).then(|| format!("explain says: {}", Explanation::new(&situation).answer.text)))
}
