//! What an answer leaves open: the flags that it assumes, what is not known, and the command that shows it.
//!
//! Only what could change this answer is listed.

use flyball_api::autoscaling::TWIN;
use flyball_core::behavior::stabilize::Held;
use flyball_core::step::Hold;
use flyball_core::time::Span;
use flyball_hpa::settings::Controller;
use flyball_text::command_line::CommandLine;

use super::Report;
use crate::change::{Kind, Next};
use crate::evidence::status::{End, Status};
use crate::input::gaps::Gap;
use crate::input::served::Answer;
use crate::input::situation::{Situation, own_period};
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::number;

pub(super) fn list(
    report: &mut Report,
    situation: &Situation,
    status: &Status<'_>,
    view: Option<&View<'_>>,
) {
    report.assumed = assumed(report, situation, status);

    let is_live = report.next_sync.is_some() || report.last_sync.is_none();
    match (view, &report.last_sync) {
        (Some(view), _) if is_live => report.explanation.missing = missing(view),
        (_, Some(_)) => report
            .next
            .extend(check(status, &report.explanation.answer)),
        _ => {}
    }

    let fitting = report.last_sync.as_ref();
    if let Some(tolerance) = fitting.and_then(|last| last.fitting_tolerance)
        && view.is_some_and(View::are_pods_steady)
    {
        let text = format!(
            "Look up the flags of your controller and give them to this command, such as --horizontal-pod-autoscaler-tolerance={}.",
            number(tolerance)
        );
        report.next.push(Next::new(Id::FlagsDiffer, text));
    }
}

/// The controller's flags that a statement rests on, and that the user has not given.
fn assumed(report: &Report, situation: &Situation, status: &Status<'_>) -> Vec<String> {
    let own = &situation.controller;
    let usual = Controller::default();
    let settings = &own.settings;
    let defaults = &usual.settings;
    let explanation = &report.explanation;
    let says = |ids: &[Id]| explanation.statements().any(|one| one.has_any(ids));

    let behavior = status.policy.behavior.as_ref();
    let has_own_tolerance =
        behavior.is_some_and(|one| one.up.tolerance.is_some() && one.down.tolerance.is_some());
    let predicts = report.next_sync.as_ref();
    let predicts = predicts.is_some_and(|next| next.to != Some(next.from));
    let uses_tolerance = predicts && !says(&[Id::ClampBypassesPolicies])
        || says(&[Id::InsideTolerance, Id::PodsDiffer, Id::FlagsDiffer])
        || explanation.changes.iter().any(|one| one.kind == Kind::Load);

    let uses_window = says(&[Id::StabilizationWindowHolds])
        && status.end() != End::Kept(Some(Held::Up))
        && !status.gaps.has(Gap::Behavior)
        && behavior.is_none_or(|one| one.down.window.is_none());
    let uses_period = explanation.changes.iter().any(|one| one.kind == Kind::Time)
        || report.next_sync.is_some() && says(&[Id::StabilizationWindowHolds]);
    let seconds = |span: Span| format!("{}s", span.whole_seconds());
    let flags = [
        (
            uses_tolerance && !has_own_tolerance,
            "tolerance",
            [settings, defaults].map(|one| number(one.tolerance)),
        ),
        (
            uses_window,
            "downscale-stabilization",
            [settings, defaults].map(|one| seconds(one.downscale_window)),
        ),
        (
            says(&[Id::StartupCpuSetAside, Id::AllPodsUnready]),
            "cpu-initialization-period",
            [settings, defaults].map(|one| seconds(one.cpu_initialization)),
        ),
        (
            uses_period && own_period(&situation.hpa).is_none(),
            "sync-period",
            [own, &usual].map(|one| seconds(one.sync_period)),
        ),
    ];
    // A controller ignores the stored field while its own feature gate is off. A twin needs no gate.
    let hpa = &situation.hpa;
    let needs_gate = hpa.spec.sync_period_seconds.is_some() && hpa.api_version != TWIN;
    let gate = needs_gate.then(|| "--feature-gates=HPAConfigurableSyncPeriod=true".to_owned());

    let assumed = flags
        .into_iter()
        .filter(|(is_used, _, [own, usual])| *is_used && own == usual);
    assumed
        .map(|(_, flag, [value, _])| format!("--horizontal-pod-autoscaler-{flag}={value}"))
        .chain(gate)
        .collect()
}

/// The command that shows which of the possible causes it is.
fn check(status: &Status<'_>, answer: &Statement) -> Option<Next> {
    let is_about_pods = answer.has(Id::PodsDiffer);
    let is_open = status.end() == End::Unknown || answer.has(Id::SeveralCauses);
    if !is_open && !is_about_pods {
        return None;
    }

    let metadata = &status.hpa.metadata;
    let is_named = !status.gaps.has(Gap::Name);
    let name = if is_named { &metadata.name } else { "NAME" };
    let (id, text, mut words) = if status.end() == End::Unknown {
        let text = "To see what the controller decided, give the output of this command to `flyball explain -f -`.";
        (Id::SeeMore, text, vec!["kubectl", "describe", "hpa", name])
    } else if status.current.is_none() || !is_about_pods {
        let text = "Give the whole autoscaler to `flyball explain -f -`.";
        (
            Id::SeeMore,
            text,
            vec!["kubectl", "get", "hpa", name, "-o", "yaml"],
        )
    } else {
        let words = vec!["flyball", "explain", name, "--pods"];
        (Id::SeePods, "See which pods count.", words)
    };

    if !status.gaps.has(Gap::Namespace) {
        words.extend(["-n", &metadata.namespace]);
    }
    Some(Next::new(id, text).run(&words))
}

/// What a decision on pods and metrics lacks.
pub(crate) fn missing(view: &View<'_>) -> Vec<String> {
    let situation = view.situation;
    let mut missing = Vec::new();

    let waits = matches!(
        view.hold(),
        Some(Hold::StabilizationWindow | Hold::RateLimit)
    );
    let is_at_min = view.from() == view.inputs.policy.min() && view.recommended < Some(view.from());
    if !view.knows_history() && (view.range.is_some() || waits && !is_at_min) {
        missing.push(
            "what the controller recommended in earlier syncs: the status doesn't have \
             it; --history reads it from the records of `flyball controller`"
                .to_owned(),
        );
    }

    let namespace = &situation.hpa.metadata.namespace;
    let hpa = &situation.hpa;
    let is_unknown = |metric: &MetricView<'_>| matches!(metric.answer, Answer::Unknown);
    if !view.knows_pods() && view.recommended.is_some() || view.metrics.iter().any(is_unknown) {
        let command = CommandLine::new("flyball explain").args([view.name(), "-n", namespace]);
        missing.push(format!("the present values of the metrics: {command}"));
    }

    let around = &situation.around;
    let target = &hpa.spec.scale_target_ref;
    let is_absent =
        around.lacks_targets || situation.scale.is_err() && around.other_group.is_none();
    if is_absent && !target.name.is_empty() {
        let kind = target.kind.to_lowercase();
        let command = CommandLine::new("kubectl get").args([&kind, &target.name, "-n", namespace]);
        missing.push(format!("the target, if it exists: {command} -o yaml"));
    }

    let scale = situation.scale.as_ref();
    if situation.pods.is_empty() && scale.is_ok_and(|scale| scale.status.replicas > 0) {
        let command = CommandLine::new("kubectl get pods -n").arg(namespace);
        missing.push(format!("the pods: {command} -o yaml"));
    }

    missing
}
