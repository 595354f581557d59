//! Requests that fail for the reader, while the cluster is as it was.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::selector::Selector;
use flyball_explain::doctor::Finding;
use flyball_explain::doctor::diagnosis::doctor_options;
use flyball_explain::report::group::Group;
use flyball_explain::state::State;
use serde_json::{Value, json};

use super::server::Fault;
use super::workloads::{HPA, NOW, many, on_cpu, on_queues, recorded};
use super::{Reader, Server};
use crate::client::ClusterError;
use crate::diagnosis::diagnose;
use crate::doctor::examination::examination;

const FAULTS: [Fault; 4] = [
    Fault::Status(401),
    Fault::Status(429),
    Fault::Status(503),
    Fault::LostConnection,
];

type Verdicts = BTreeMap<String, Group>;

async fn verdicts(server: &Server) -> Result<Verdicts, ClusterError> {
    // Virtual time has passed in earlier readings, but the objects are as old as they were.
    let mut reader = Reader::new(&server.cluster());
    let collected = reader.overview(None, &Selector::everything()).await?;
    let options = doctor_options(None, None, server.started_at());

    // The others only fill the cluster, and diagnoses take most of the time.
    let reports = collected
        .each()
        .filter(|objects| objects[HPA]["metadata"]["name"] != "other")
        .map(|objects| diagnose(objects, &options).unwrap());
    Ok(reports
        .map(|report| (report.explanation.autoscaler.clone(), Group::of(&report)))
        .collect())
}

/// Fails each request of an overview in turn, in each way. Returns the changes of a verdict that `is_allowed` doesn't accept.
async fn wrong_changes(
    server: &Server,
    faults: &[Fault],
    is_allowed: fn(Group, Group) -> bool,
) -> Vec<String> {
    let before = verdicts(server).await.unwrap();
    let requests = BTreeSet::from_iter(server.state().requests.clone());
    let mut wrong = Vec::new();

    for request in requests {
        for &fault in faults {
            server.state().fault = Some((request.clone(), fault));

            let Ok(after) = verdicts(server).await else {
                assert!(request.contains("/horizontalpodautoscalers"), "{request}");
                continue;
            };
            for (name, before) in &before {
                let after = after.get(name).copied();
                if !after.is_some_and(|after| after == *before || is_allowed(*before, after)) {
                    wrong.push(format!(
                        "{name}: {before:?} to {after:?} by {fault:?} for {request}"
                    ));
                }
            }
        }
    }
    wrong
}

pub(super) fn at_maximum(name: &str) -> Vec<Value> {
    let mut objects = on_cpu("shop", name);
    objects.last_mut().unwrap()["items"][0]["containers"][0]["usage"]["cpu"] = "400m".into();

    let hpa = &mut objects[HPA];
    hpa["spec"]["minReplicas"] = 1.into();
    hpa["spec"]["maxReplicas"] = 1.into();
    hpa["status"]["currentMetrics"][0]["resource"]["current"]["averageUtilization"] = 200.into();
    hpa["status"]["conditions"][2] =
        json!({"type": "ScalingLimited", "status": "True", "reason": "TooManyReplicas"});
    objects
}

async fn problems_of_cluster(server: &Server) -> Vec<Finding> {
    let found = Box::pin(examination(&server.cluster(), "", None, None)).await;
    found
        .of_cluster
        .into_iter()
        .filter(Finding::is_problem)
        .collect()
}

#[tokio::test(start_paused = true)]
async fn healthy_autoscalers_are_at_worst_unknown_and_a_maximum_keeps_its_row() {
    let mut twin = at_maximum("twin");
    twin[HPA]["apiVersion"] = flyball_api::autoscaling::TWIN.into();

    let mut widget = on_cpu("shop", "widget");
    for (field, value) in [("apiVersion", "example.com/v1"), ("kind", "Widget")] {
        widget[HPA]["spec"]["scaleTargetRef"][field] = value.into();
        widget[1][field] = value.into();
    }
    widget.push(json!({
        "apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": widget[1]["metadata"],
        "spec": {"replicas": 1}, "status": {"replicas": 1, "selector": "app=widget"},
    }));
    let few = [
        at_maximum("checkout"),
        twin,
        widget,
        on_cpu("shop", "web"),
        on_queues("shop", "mail"),
    ]
    .concat();

    // From 17 autoscalers on, they share their requests.
    for count in [0, 13] {
        let server = Server::new(NOW, [few.clone(), many(count, on_cpu, "other")].concat());
        let before = verdicts(&server).await.unwrap();
        assert_eq!(before["shop/checkout"], Group::Problem(State::AtMaximum));
        assert_eq!(before["shop/widget"], Group::Healthy);

        let wrong = wrong_changes(&server, &FAULTS, |before, after| {
            (before, after) == (Group::Healthy, Group::Unknown)
        })
        .await;

        assert!(wrong.is_empty(), "{wrong:#?}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_recorded_incident_becomes_healthy_and_nothing_else_becomes_a_problem() {
    let is_allowed = |before, after| match after {
        Group::Healthy => false,
        Group::Problem(_) => matches!(before, Group::Problem(_)),
        Group::Unknown => true,
        _ => before != Group::Healthy,
    };
    let mut wrong = BTreeMap::new();

    for cause in recorded() {
        let server = Server::new(cause.now_ms, cause.objects);
        let changes = wrong_changes(&server, &[Fault::Status(503)], is_allowed).await;
        wrong.insert(cause.name, changes);
    }

    wrong.retain(|_, changes| !changes.is_empty());
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[tokio::test(start_paused = true)]
async fn doctor_finds_no_problem_of_the_cluster_in_its_own_failed_request() {
    // The values stay fresh while a lost connection is tried again.
    let new_server = || Server::new(NOW - 100_000, on_queues("shop", "mail"));
    let healthy = new_server();
    assert_eq!(problems_of_cluster(&healthy).await, []);

    let mut requests = BTreeSet::from_iter(healthy.state().requests.clone());
    requests.retain(|request| !request.contains("/horizontalpodautoscalers"));
    for request in requests {
        for fault in FAULTS {
            let server = new_server();
            server.state().fault = Some((request.clone(), fault));

            assert_eq!(
                problems_of_cluster(&server).await,
                [],
                "{fault:?} for {request}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_api_is_down_if_its_api_service_or_the_statuses_say_so_too() {
    let mut by_api_service = many(20, on_cpu, "web");
    by_api_service.push(json!({
        "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1beta1.metrics.k8s.io"},
        "status": {"conditions": [{"type": "Available", "status": "False", "reason": "MissingEndpoints"}]},
    }));

    let message = "unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API: \
                   the server is currently unable to handle the request";
    let mut by_status = many(20, on_cpu, "web");
    for hpa in by_status
        .iter_mut()
        .filter(|one| one["kind"] == "HorizontalPodAutoscaler")
    {
        hpa["status"]["conditions"][1] = json!({"type": "ScalingActive", "status": "False", "reason": "FailedGetResourceMetric", "message": message});
    }

    for objects in [by_api_service, by_status] {
        let server = Server::new(NOW, objects);
        server.state().fault = Some((
            "/metrics.k8s.io/v1beta1/pods".to_owned(),
            Fault::Status(503),
        ));

        let groups: Vec<_> = verdicts(&server).await.unwrap().into_values().collect();
        let problems = problems_of_cluster(&server).await;

        assert_eq!(groups, [Group::Problem(State::Failing); 20]);
        assert!(
            matches!(&problems[..], [only] if only.id == "metrics.k8s.io"),
            "{problems:?}"
        );
    }
}
