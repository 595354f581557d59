//! Metrics that fail, each with its next step. What the API answers now counts before what the controller has reported.

use flyball_api::autoscaling::v2::MetricSpec;
use flyball_api::pod::{Pod, PodContainer};
use flyball_api::quantity::Quantity;
use flyball_core::failure::Failure;
use flyball_core::metric::Aim;
use flyball_core::request::RequestProblem;
use serde_json::{Value, json};

use super::subject::{Subject, text};
use super::trial::{Trial, giving};
use super::{Finding, adapter_rules, controller, keda, pasted, pods, refused, server, sources};
use crate::change::Next;
use crate::evidence::keda::owner;
use crate::evidence::owner::is_own;
use crate::evidence::usage;
use crate::input::gaps::Gap;
use crate::input::metric_error::{Cause, Unread};
use crate::input::question::{Question, api, group};
use crate::input::served::{Answer, identifier};
use crate::input::unanswered::{failed_request, is_unknown};
use crate::report::cluster_cause::ClusterCause;
use crate::report::short;
use crate::sentences::answer::is_fetch;
use crate::sentences::failure::{self, Lacking};
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::view::{MetricView, View};
use crate::words::{Unit, amount, quantity};

/// The id of a step for a metric of which only the failure is known.
const UNKNOWN: Id = Id::MetricFailed;
const NO_SAMPLES: Id = Id::NoSamplesYet;
/// Advised requests are a multiple of these: 50m of cpu, 32Mi of memory.
const CPU_STEP: i64 = 50;
const MEMORY_STEP: i64 = 32 * 1_048_576_000;
/// A pod that uses fewer millicores has no load.
const IDLE_CPU: i64 = 20;

/// Why a metric fails, and what to do.
struct FailedMetric {
    /// The part of a sentence.
    said: Statement,
    short: String,
    next: Next,
    cluster_cause: Option<ClusterCause>,
}

impl FailedMetric {
    fn new(name: &str, said: Statement, next: Next) -> Self {
        Self {
            short: short::of_failed_metric(name, &said),
            said,
            next,
            cluster_cause: None,
        }
    }
}

pub(super) fn problems(subject: &Subject<'_>) -> Vec<Finding> {
    let view = subject.present;
    let failed = view
        .metrics
        .iter()
        .filter_map(|metric| of_source(subject, metric).or_else(|| live(subject, view, metric)));
    let mut found: Vec<_> = failed.collect();
    if found.is_empty() && !subject.lacks_scale() {
        found.extend(reported(subject));
    }
    found.dedup_by(|one, other| {
        one.next == other.next
            || one.cluster_cause.is_some() && one.cluster_cause == other.cluster_cause
    });

    // Pods that don't run have no values, and an adapter lacks the metrics of KEDA or of a source that it can't reach.
    found.retain(|FailedMetric { next, .. }| {
        if next.is_for_any(&[Id::MetricNotFound, Id::MetricError, Id::NoSeriesIsNotZero]) {
            keda::other_adapter(subject).is_none() && !pasted::has_network_error(subject)
        } else {
            next.id != NO_SAMPLES || !are_pods_missing(subject)
        }
    });

    let may_work = |one: &MetricView<'_>| {
        one.first.is_some() || is_unknown(subject.case.bundle, subject.hpa, one.index)
    };
    let has_working_metric = view.metrics.len() > 1
        && (view.metrics.iter().any(may_work)
            || !view.knows_pods() && subject.status.figures().next().is_some());
    let effect = if has_working_metric {
        "can't scale down"
    } else {
        "can't scale"
    };
    let problems = found.into_iter().map(|failed| {
        let said = failed
            .said
            .reworded(|text| format!("{} {effect}: {text}.", subject.name));
        let said = said.also(
            view.recommended > view.verdict.from,
            Id::PartialFailureBlocksScaleDown,
        );
        let is_early = failed.next.id == NO_SAMPLES && are_all_pods_new(view);
        let state = if is_early {
            State::Unknown
        } else {
            State::Failing
        };
        Finding::of(state, failed.short, said, Some(failed.next)).of_cluster(failed.cluster_cause)
    });
    problems.collect()
}

fn are_pods_missing(subject: &Subject<'_>) -> bool {
    [controller::absent, refused::problem, pods::problem]
        .iter()
        .any(|rule| rule(subject).is_some())
}

/// Whether the target counts pods, although its selector finds none.
fn has_unmatched_pods(subject: &Subject<'_>) -> bool {
    let scale = subject.case.situation.scale.as_ref();
    subject.case.bundle.is_collected() && scale.is_ok_and(|scale| scale.status.replicas > 0)
}

fn are_all_pods_new(view: &View<'_>) -> bool {
    let pods = &view.situation.pods;
    let is_new = |pod: &Pod| {
        usage::age(view, pod).map_or(pod.status.phase == "Pending", |age| age < usage::AGE_MAX)
    };
    !pods.is_empty() && pods.iter().all(is_new)
}

/// Whether the metrics only fail because the pods are too new to have values.
pub(super) fn await_first_values(subject: &Subject<'_>) -> bool {
    are_all_pods_new(subject.present)
        && problems(subject).iter().map(|one| one.state).min() == Some(State::Unknown)
}

fn adapter(view: &View<'_>, metric: &MetricView<'_>) -> Option<Statement> {
    let kind = &metric.spec.r#type;
    let adapters = match api(kind) {
        "custom" => "prometheus-adapter",
        "external" => "prometheus-adapter or KEDA",
        _ => return None,
    };
    metric.failure.filter(|failure| is_fetch(failure))?;
    if matches!(metric.answer, Answer::Unknown) || !view.served_names(kind).is_empty() {
        return None;
    }

    let group = group(api(kind));
    let text = format!(
        "metrics of type {kind} need an adapter that serves {group}, such as {adapters}; \
         metrics-server doesn't"
    );
    Some(Statement::new(Id::NeedsAdapter, text).field(format!("APIService {group}")))
}

/// A note for a metric that fails, if nothing shows why.
pub(super) fn needs_adapter(subject: &Subject<'_>) -> Option<Finding> {
    let view = subject.case.view?;
    let note = view
        .metrics
        .iter()
        .find_map(|metric| adapter(view, metric))?;
    let is_open = problems(subject)
        .iter()
        .any(|one| one.is_for_any(&[UNKNOWN]));
    is_open.then(|| Finding::note(note))
}

/// A metric of a MetricSource that the last sync could not read.
fn of_source(subject: &Subject<'_>, metric: &MetricView<'_>) -> Option<FailedMetric> {
    let name = &identifier(metric.spec)?.name;
    let status = subject.hpa.status.current_metrics.get(metric.index);
    let has_failed = match subject.failed("ScalingActive") {
        Some(failed) => failed.reason.starts_with("FailedGet") && failed.message.contains(name),
        None => status.is_some_and(|status| status.r#type.is_empty()),
    };
    if !has_failed || subject.lacks_scale() {
        return None;
    }
    let (said, next) = sources::failure(subject, metric.spec, last_error(subject, name).as_ref())?;
    Some(FailedMetric::new(name, said, next))
}

fn live(subject: &Subject<'_>, view: &View<'_>, metric: &MetricView<'_>) -> Option<FailedMetric> {
    let failure = metric.failure?;
    let is_failing = subject
        .symptoms
        .failing
        .iter()
        .any(|one| one.index == metric.index);
    if !is_failing || subject.lacks(Gap::Metrics) {
        return None;
    }

    let api = api(&metric.spec.r#type);
    let name = metric.metric_name();
    let said = failure::of(view, metric);
    if let Some((value, field)) = failure::meant(view, metric).zip(said.field.as_deref()) {
        let next = Next::new(
            Id::MetricInvalid,
            format!("If {value} is meant, correct the name:"),
        );
        let next = subject.replace(next, field, &json!(value));
        return Some(FailedMetric::new(name, said, next));
    }

    let next = match failure {
        _ if said.has(Id::ContainerNotInSample) => container_not_in_sample(subject),
        _ if said.has(Id::IncompleteSample) => {
            let advice = "The metrics server must list only containers that have all values, so \
                          no finished init container. This shows what it lists:";
            let next = Next::new(Id::IncompleteSample, advice);
            subject.kubectl(next, &["get", "podmetrics", "-o", "yaml"])
        }
        Failure::Fetch { error, .. } => {
            let unread = if error.starts_with("no metrics returned") {
                Some(Unread::new(api, name, error))
            } else {
                refusal(subject, api, name)
            };
            match unread.or_else(|| last_error(subject, name)) {
                Some(unread) => return Some(explained(subject, &unread)),
                None => served(
                    subject,
                    Next::new(UNKNOWN, "This shows what the API serves:"),
                    api,
                ),
            }
        }
        Failure::Request(found) => match &found.problem {
            RequestProblem::Container { container, .. } => foreign_pod(view, &found.pod)
                .unwrap_or_else(|| request(subject, container, name, Some(metric))),
            _ => edit(subject),
        },
        Failure::NoRequests => match only_container(view, metric) {
            Some(container) => request(subject, container, name, Some(metric)),
            None => requests_for_all(subject, name),
        },
        Failure::NoPods | Failure::NoReadyPods if has_unmatched_pods(subject) => {
            let advice = "The target has pods, so correct the selector of its scale \
                          subresource, or their labels. This shows the labels:";
            let next = Next::new(Id::SelectorMatchesNothing, advice);
            subject.kubectl(next, &["get", "pods", "--show-labels"])
        }
        Failure::NoSamples | Failure::NoPods | Failure::NoReadyPods if said.field.is_none() => {
            wait(subject)
        }
        _ => edit(subject),
    };
    Some(FailedMetric::new(name, said, next))
}

/// What the last sync has reported. If another metric was enough to decide, only an empty entry in the status shows the failure.
fn reported(subject: &Subject<'_>) -> Option<FailedMetric> {
    if let Some(failed) = subject.failed("ScalingActive") {
        if !failed.reason.starts_with("FailedGet") {
            return None;
        }
        return Some(of_message(subject, &failed.reason, &failed.message));
    }

    if !subject.has_reason("ValidMetricFound")
        || subject.failed("AbleToScale").is_some()
        || subject.lacks(Gap::Sources)
    {
        return None;
    }

    let mut metrics = subject
        .hpa
        .spec
        .metrics
        .iter()
        .zip(&subject.hpa.status.current_metrics);
    let (spec, _) = metrics.find(|(_, status)| status.r#type.is_empty())?;
    let name = name(spec)?;
    if let Some(unread) = last_error(subject, name) {
        return Some(explained(subject, &unread));
    }

    let is_about_metric = |event: &Value| {
        let mut words = text(&event["message"]).split([' ', ':', ',', '/']);
        text(&event["reason"]).starts_with("FailedGet") && words.any(|word| word == name)
    };
    if let Some(event) = subject.event("HorizontalPodAutoscaler", subject.name, is_about_metric) {
        let [reason, message] = ["reason", "message"].map(|field| text(&event[field]));
        return Some(of_message(subject, reason, message));
    }

    let said = Statement::new(UNKNOWN, format!("the last sync could not read {name}"));
    let next = Next::new(UNKNOWN, "The events have the reason:");
    let next = subject.kubectl(next, &["describe", &subject.itself()]);
    Some(FailedMetric::new(name, said, next))
}

/// The failure that a condition or an event reports.
fn of_message(subject: &Subject<'_>, reason: &str, message: &str) -> FailedMetric {
    if let Some(unread) = Unread::reported(message) {
        return explained(subject, &unread);
    }

    let said = failure::reported_metric(message);
    if let Some(next) = server::unavailable(message) {
        return FailedMetric::new("a metric", said, next);
    }

    let lacking = Lacking::reported(message);
    let name = lacking.as_ref().map_or("a metric", |one| one.resource);
    let next = match lacking {
        Some(Lacking {
            resource,
            container: Some(container),
        }) => request(subject, container, resource, None),
        Some(Lacking { resource, .. }) => requests_for_all(subject, resource),
        None if said.has(NO_SAMPLES) => wait(subject),
        None if said.has(Id::ContainerNotInSample) => container_not_in_sample(subject),
        None => {
            let kind = reason
                .trim_start_matches("FailedGet")
                .trim_end_matches("Metric");
            let next = Next::new(Id::MetricError, "The controller passes this message on.");
            server::sender(next, api(kind))
        }
    };
    FailedMetric::new(name, said, next)
}

fn name(spec: &MetricSpec) -> Option<&str> {
    let resource = spec.resource.as_ref().map(|one| &one.name);
    let resource = resource.or_else(|| spec.container_resource.as_ref().map(|one| &one.name));
    resource
        .or_else(|| identifier(spec).map(|one| &one.name))
        .map(String::as_str)
}

/// Why the request for a metric has just failed.
pub(super) fn refusal(subject: &Subject<'_>, api: &'static str, name: &str) -> Option<Unread> {
    Unread::of_status(api, name, failed_request(subject.case.bundle, api, name)?)
}

/// The error of the controller for a metric: from the condition, or else from the newest event.
fn last_error(subject: &Subject<'_>, name: &str) -> Option<Unread> {
    let read = |message: &str| Unread::reported(message).filter(|unread| unread.name == name);
    let condition = subject.failed("ScalingActive");
    condition
        .and_then(|failed| read(&failed.message))
        .or_else(|| {
            let is_error = |event: &Value| read(text(&event["message"])).is_some();
            let event = subject.event("HorizontalPodAutoscaler", subject.name, is_error)?;
            read(text(&event["message"]))
        })
}

fn explained(subject: &Subject<'_>, unread: &Unread) -> FailedMetric {
    FailedMetric {
        said: unread.statement(),
        short: unread.short_finding(),
        next: adapter_rules::next(subject, unread).unwrap_or_else(|| step_for(subject, unread)),
        cluster_cause: server::cluster_cause(subject, unread),
    }
}

fn step_for(subject: &Subject<'_>, unread: &Unread) -> Next {
    let api = unread.api;
    let next = |advice: &str| Next::new(unread.id(), advice);
    let keda = owner(subject.hpa).filter(|_| api == "external");
    let server = match (api, keda) {
        ("resource", _) => "metrics-server",
        (_, Some(_)) => "KEDA's metrics server",
        _ => "an adapter such as prometheus-adapter",
    };

    match (unread.cause, keda) {
        (Cause::NoApi, _) => server::install(subject, unread, server),
        (Cause::Down, _) => asked(subject, next(&server::how_to_revive(subject, api)), unread),
        (Cause::NoResponse, _) => asked(
            subject,
            next(&server::why_no_response(subject, api)),
            unread,
        ),
        (Cause::Denied, _) => permit(subject, next, unread),
        (Cause::UnknownKind, _) => {
            next("Correct apiVersion and kind in describedObject. This lists those of the cluster:")
                .run(&["kubectl", "api-resources"])
        }
        (Cause::Other | Cause::NoMetric, _)
            if (keda.is_some() || unread.is_for_keda)
                && !unread.is_from_keda()
                && subject.objects("APIService").next().is_none() =>
        {
            let advice = "The metric is KEDA's, but the error doesn't have the form of KEDA's. So \
                          another adapter may have answered: only one can serve external metrics.";
            server::sender(next(advice), api)
        }
        (_, Some(owner)) => {
            let next = next("The events of the ScaledObject name the error of the trigger:");
            subject.kubectl(next, &["describe", &format!("scaledobject/{owner}")])
        }
        _ if unread.is_for_keda => {
            let next = next("The events of its ScaledObject name the error of the trigger:");
            subject.kubectl(next, &["describe", "scaledobjects"])
        }
        (Cause::NoValues, _) if api == "resource" => wait(subject),
        _ if unread.name.starts_with("datadogmetric@") => server::datadog(next, &unread.name),
        (Cause::NoMetric, _) => served(
            subject,
            next(
                "Correct the name, or the rule of the adapter. This lists the metrics that it has:",
            ),
            api,
        ),
        (Cause::NoValues, _) => {
            let advice = "The rule of the adapter must find a series in this namespace that matches the selector. For pods, its result needs the label with their names.";
            asked(subject, next(advice), unread)
        }
        (Cause::Other, _) => {
            let group = group(api);
            let version = version(subject, api);
            let advice = format!(
                "Look at the log of the server behind {group}; `kubectl get apiservice {version}.{group}` names its Service."
            );
            let advice = server::where_to_look(subject, api).unwrap_or(advice);
            asked(subject, next(&advice), unread)
        }
    }
}

/// The step for a controller that may not read an API.
fn permit(subject: &Subject<'_>, next: impl Fn(&str) -> Next, unread: &Unread) -> Next {
    let group = group(unread.api);
    let advice =
        format!("Give the account in the message a ClusterRole that may get and list {group}.");
    let Some(user) = unread.user() else {
        return next(&advice);
    };
    let next = next(&format!("{advice} This shows what it may do now:"));
    subject.kubectl(next, &["auth", "can-i", "--list", &format!("--as={user}")])
}

/// The version of an API that has answered, or else the one that most adapters have.
fn version<'a>(subject: &Subject<'a>, api: &str) -> &'a str {
    let begin = format!("/apis/{}/", group(api));
    let version = subject.objects("Status").find_map(|status| {
        let rest = text(&status["metadata"]["selfLink"]).strip_prefix(&begin)?;
        rest.split('/').next()
    });
    version.unwrap_or("v1beta1")
}

/// The step with the request that lists what an API serves.
fn served(subject: &Subject<'_>, next: Next, api: &str) -> Next {
    let path = format!("/apis/{}/{}", group(api), version(subject, api));
    next.run(&["kubectl", "get", "--raw", &path])
}

/// The step with the request of the controller for a metric, for all pods of the namespace.
fn asked(subject: &Subject<'_>, mut next: Next, unread: &Unread) -> Next {
    let version = version(subject, unread.api);
    let mut questions = Question::all(subject.hpa, "").into_iter();
    let question = questions.find(|one| {
        one.api.group == group(unread.api)
            && (unread.api == "resource" || one.path(version).ends_with(&[&unread.name]))
    });
    let Some(question) = question.filter(|_| !subject.namespace().is_empty()) else {
        next.text += " This shows what the API serves:";
        return served(subject, next, unread.api);
    };
    next.text += " This command requests the metric:";
    let query = question.query.iter().find(|(_, value)| !value.is_empty());
    let query = query.map(|(key, value)| format!("?{key}={}", value.replace(' ', "%20")));
    let path = format!(
        "/{}{}",
        question.path(version).join("/"),
        query.unwrap_or_default()
    );
    next.run(&["kubectl", "get", "--raw", &path])
}

fn wait(subject: &Subject<'_>) -> Next {
    let advice = "A pod has values about a minute after it is ready. If the pods are older, look at the log of the metrics server. This shows their age:";
    subject.kubectl(Next::new(NO_SAMPLES, advice), &["get", "pods"])
}

fn container_not_in_sample(subject: &Subject<'_>) -> Next {
    let advice = "Nothing, if it ends with the rollout. From Kubernetes 1.33 on, such a pod only counts as one without metrics. If it lasts, compare the container's name with these:";
    subject.kubectl(
        Next::new(Id::ContainerNotInSample, advice),
        &["top", "pods", "--containers"],
    )
}

fn edit(subject: &Subject<'_>) -> Next {
    let next = Next::new(Id::MetricInvalid, "Correct the metric:");
    subject.kubectl(next, &["edit", &subject.editable()])
}

/// The container that a metric measures, unless there are several.
fn only_container<'a>(view: &View<'a>, metric: &MetricView<'a>) -> Option<&'a str> {
    if let Some(container) = metric.metric.container() {
        return Some(container);
    }

    let mut containers = usage::containers(view.situation.pods.first()?);
    let first = containers.next()?;
    containers.next().is_none().then_some(&first.name)
}

fn requests_for_all(subject: &Subject<'_>, resource: &str) -> Next {
    let advice = format!(
        "Give every container of the pods a {resource} request, sidecars too. This shows what they use:"
    );
    let next = Next::new(Id::MissingRequest, advice);
    subject.kubectl(next, &["top", "pods", "--containers"])
}

/// The step if the pod that fails a metric belongs to another workload, whose requests are not the cause.
fn foreign_pod(view: &View<'_>, name: &str) -> Option<Next> {
    let mut pods = view.situation.pods.iter();
    let pod = pods.find(|pod| pod.metadata.name == name && !is_own(view, pod))?;
    pod.metadata.controller()?;

    let advice = format!(
        "Pod {name} belongs to another workload. {}",
        super::misleading::SEPARATE
    );
    Some(Next::new(Id::MissingRequest, advice))
}

/// The step for a container without a request. It has a value only if the usage of the container is known.
fn request(
    subject: &Subject<'_>,
    container: &str,
    resource: &str,
    metric: Option<&MetricView<'_>>,
) -> Next {
    let next = |advice: String| Next::new(Id::MissingRequest, advice);

    let template = subject.case.situation.around.template.as_ref();
    let own = template.map(|template| {
        let mut containers = template.containers.iter().chain(&template.init_containers);
        containers.find(|one| one.name == container)
    });
    let has_request = |own: &PodContainer| {
        let request = own.resources.requests.get(resource);
        request.is_some_and(|request| request.sign() > 0)
    };
    match own {
        Some(None) => return injected(subject, container, resource),
        Some(Some(own)) if has_request(own) => {
            let next =
                next("The pod template has the request, so old pods must be replaced:".to_owned());
            return subject.kubectl(next, &["get", &subject.target()]);
        }
        _ => {}
    }

    if resource == "cpu" && are_pods_idle(subject) {
        return next(format!(
            "Give container {container} a cpu request for what it uses under load. The pods are idle now, so their usage doesn't show that."
        ));
    }

    let Some((used, needed, unit)) = metric.and_then(|metric| usage(subject, container, metric))
    else {
        let next = next(format!(
            "Give container {container} a {resource} request. This shows what it uses:"
        ));
        return subject.kubectl(next, &["top", "pods", "--containers"]);
    };

    let used = match used {
        0 => format!("almost no {resource}"),
        used => amount(used as f64, unit),
    };
    let needed = quantity(needed, unit);
    let advice = format!("Container {container} uses {used}, so give it a request of {needed}.");

    let strategy = subject.workload().map(|it| &it["spec"]["strategy"]["type"]);
    if strategy.is_some_and(|strategy| strategy == "Recreate") {
        return next(format!(
            "{advice} With the strategy Recreate, that stops all pods at once, so choose a quiet time."
        ));
    }
    let is_stateful = subject.target_kind() == "statefulset";
    if is_stateful && subject.symptoms.ready() < 2 {
        return next(format!(
            "{advice} That restarts the only ready pod, so first add a replica."
        ));
    }
    let next = next(if is_stateful {
        format!(
            "{advice} That restarts the pods in turn. If the others can't take the load of one, first add a replica:"
        )
    } else {
        format!("{advice} That replaces the pods:")
    });

    let next = giving(
        next,
        trial_with_request(subject, container, resource, &needed),
    );
    if !subject.has_apps_target() {
        return subject.kubectl(next, &["edit", &subject.target()]);
    }
    let requests = format!("--requests={resource}={needed}");
    let target = subject.target();
    let words = ["set", "resources", &target, "-c", container, &requests];
    subject.kubectl(next, &words)
}

/// A request that fits idle pods would turn any load into the maximum.
fn are_pods_idle(subject: &Subject<'_>) -> bool {
    let pods = &subject.symptoms.usage;
    !pods.is_empty() && pods.iter().all(|pod| pod.used < IDLE_CPU)
}

fn trial_with_request(
    subject: &Subject<'_>,
    container: &str,
    resource: &str,
    request: &str,
) -> Option<Trial> {
    let request = Quantity::parse(request).ok()?;
    subject.trial(|changed| {
        let specs = changed.pods.iter_mut().map(|pod| &mut pod.spec);
        let containers =
            specs.flat_map(|spec| spec.containers.iter_mut().chain(&mut spec.init_containers));
        for one in containers.filter(|one| one.name == container) {
            one.resources
                .requests
                .insert(resource.to_owned(), request.clone());
        }
    })
}

/// The step for a container without a request that was added to the pods. If the template has one container with the request, a
/// metric of that container works.
fn injected(subject: &Subject<'_>, container: &str, resource: &str) -> Next {
    let next = |rest: &str| {
        let advice = format!(
            "Container {container} is not in the pod template. Give it a {resource} request where it is added, or use a metric of type ContainerResource{rest}"
        );
        Next::new(Id::MissingRequest, advice)
    };

    let template = subject.case.situation.around.template.as_ref();
    let only = match template.map(|template| &template.containers[..]) {
        Some([only]) if only.resources.requests.contains_key(resource) => &only.name,
        _ => return subject.kubectl(next(":"), &["edit", &subject.editable()]),
    };

    let mut metrics = subject.hpa.spec.metrics.iter().enumerate();
    let found = metrics.find_map(|(index, spec)| {
        let source = spec.resource.as_ref().filter(|one| one.name == resource)?;
        Some((index, source))
    });
    let Some((index, source)) = found else {
        return next(".");
    };

    let source = json!({"name": resource, "container": only, "target": source.target});
    let metric = json!({"type": "ContainerResource", "containerResource": source});
    let next = next(&format!(" for container {only}."));
    subject.replace(next, &format!("spec.metrics[{index}]"), &metric)
}

/// What a container uses on average, and the next round request with which that is not above the target.
fn usage(
    subject: &Subject<'_>,
    container: &str,
    metric: &MetricView<'_>,
) -> Option<(i64, i64, Unit)> {
    let Aim::Utilization(percent @ 1..) = metric.metric.aim() else {
        return None;
    };

    let list = subject.case.situation.served.resource.as_ref()?;
    let samples = list.samples(metric.metric_name(), Some(container));
    let total = samples
        .values()
        .try_fold(0_i64, |sum, one| sum.checked_add(one.value))?;
    let used = total
        .checked_div(samples.len() as i64)
        .filter(|used| *used >= 0)?;

    let unit = metric.unit();
    let step = if unit == Unit::Memory {
        MEMORY_STEP
    } else {
        CPU_STEP
    };
    let steps = used.checked_mul(100)? / i64::from(percent) / step + 1;
    Some((used, steps.checked_mul(step)?, unit))
}
