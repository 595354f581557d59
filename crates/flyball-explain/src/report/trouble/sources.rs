//! Metrics that come from a MetricSource: why one fails, and how many pods answered.

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::MetricSpec;
use flyball_series::source::MetricSource;

use super::subject::Subject;
use super::{Finding, metrics};
use crate::change::Next;
use crate::input::metric_error::{Cause, Unread};
use crate::input::served::identifier;
use crate::input::sources::Sources;
use crate::sentences::sources::{NOT_READ, problems, state};
use crate::statement::{Id, Statement};

const FAILURES: [Id; 4] = [
    Id::MetricSourceMissesPods,
    Id::MetricSourceNotRead,
    Id::MetricSourceNotServed,
    Id::MetricSourceFailed,
];

/// Why a metric has failed, if a source has its name. `unread` is the error of the controller, if that is one of a metrics API.
pub(super) fn failure(
    subject: &Subject<'_>,
    spec: &MetricSpec,
    unread: Option<&Unread>,
) -> Option<(Statement, Next)> {
    let sources = Sources::new(subject.case.bundle, subject.case.situation);
    let name = &identifier(spec)?.name;
    let own = sources.serving(spec);
    let source = own.or_else(|| sources.naming(spec))?;

    let title = &source.metadata.name;
    let object = object(source);
    let (id, text, advice, words): (_, _, _, &[&str]) = match unread.map(|unread| unread.cause) {
        _ if own.is_none() => (
            Id::MetricSourceMissesPods,
            format!("MetricSource {title} has {name}, but does not select these pods"),
            "Correct spec.pods.selector:",
            &["edit", &object],
        ),
        Some(Cause::Down | Cause::NoResponse | Cause::Denied) => return None,
        Some(Cause::NoApi | Cause::NoMetric) if source.status.observed_generation == 0 => (
            Id::MetricSourceNotRead,
            format!("{name} comes from MetricSource {title}, which no controller has read"),
            NOT_READ,
            &[],
        ),
        Some(Cause::NoApi | Cause::NoMetric) => (
            Id::MetricSourceNotServed,
            format!(
                "{name} comes from MetricSource {title}, but the controller asks a metrics API that doesn't have it"
            ),
            if spec.r#type == "External" {
                "Let Flyball serve external.metrics.k8s.io (in the chart: podMetrics.serve.external). If KEDA has that API, use the type Object, or `flyball adopt`."
            } else {
                "Let Flyball serve custom.metrics.k8s.io (in the chart: podMetrics.serve.enabled), or hand the autoscaler to it with `flyball adopt`."
            },
            &[],
        ),
        _ => (
            Id::MetricSourceFailed,
            format!("{name} has no value from {}", state(source, Some(name))),
            "This shows what is read, and why it fails:",
            &["describe", &object],
        ),
    };

    let next = match words {
        [] => Next::new(id, advice),
        words => subject.kubectl(Next::new(id, advice), words),
    };
    Some((Statement::of(&[Id::MetricFailed, id], text), next))
}

/// Says where the values come from, unless a failure does.
pub(super) fn notes(subject: &Subject<'_>) -> Vec<Finding> {
    let sources = Sources::new(subject.case.bundle, subject.case.situation);
    let is_explained = || {
        metrics::problems(subject)
            .iter()
            .any(|one| one.is_for_any(&FAILURES))
    };

    let notes = subject.hpa.spec.metrics.iter().filter_map(|spec| {
        let source = sources.serving(spec).filter(|_| !is_explained())?;
        let name = identifier(spec)?.name.as_str();
        let state = state(source, Some(name));

        // The built-in controller may read an adapter that has a metric of the same name.
        let condition = if subject.hpa.api_version == TWIN {
            ""
        } else {
            "if Flyball and not another adapter serves it (see `kubectl get apiservices`), "
        };
        let text = format!("{condition}{name} comes from {state}");

        let note = Statement::new(Id::MetricSource, text);
        let has_problems = !problems(source, Some(name)).is_empty();
        Some(Finding::note(
            note.also(has_problems, Id::MetricSourceIncomplete),
        ))
    });
    notes.collect()
}

fn object(source: &MetricSource) -> String {
    format!("metricsource/{}", source.metadata.name)
}
