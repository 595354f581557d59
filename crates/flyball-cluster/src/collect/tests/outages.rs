//! Metrics APIs that hang, and lists that are slow.

use std::time::Duration;

use flyball_explain::report::group::Group;
use flyball_explain::state::State;
use serde_json::json;

use super::workloads::{HPA, NOW, many, on_cpu, on_queues};
use super::{Reader, Server, again, groups, overview, reports};
use crate::client::waits::awaited;
use crate::collect::metrics::queue::AT_ONCE;
use crate::doctor::examination::examination;

const EXTERNAL: &str = "/external.metrics.k8s.io/v1beta1/namespaces/";
const RESOURCE: &str = "/metrics.k8s.io/";
const FOREVER: u64 = 3600;

/// So many namespaces, each with `web` on CPU and `mail` on queues.
fn mixed(count: usize, delay: (&'static str, u64)) -> Server {
    let server = Server::new(
        NOW,
        [many(count, on_cpu, "web"), many(count, on_queues, "mail")].concat(),
    );
    server.state().delays.push(delay);
    server
}

#[tokio::test(start_paused = true)]
async fn a_hanging_api_costs_one_wait_and_affects_only_its_readers() {
    for (api, reader, other) in [(EXTERNAL, "mail", "web"), (RESOURCE, "web", "mail")] {
        for count in [1, 8, 100] {
            let server = mixed(count, (api, FOREVER));

            let collected = overview(&server).await;

            assert!(server.clock.elapsed().as_secs() <= 12, "{api} {count}");
            assert!(server.count(api) <= AT_ONCE as usize);
            assert_eq!(groups(&collected, other), vec![Group::Healthy; count]);
            assert_eq!(groups(&collected, reader), vec![Group::Unknown; count]);
            for report in reports(&collected, reader) {
                assert!(
                    report
                        .explanation
                        .missing
                        .concat()
                        .contains("--request-timeout")
                );
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn one_hanging_trigger_hides_no_other() {
    let server = mixed(50, ("/team-0/mail-a", FOREVER));

    let found = groups(&overview(&server).await, "mail");

    assert_eq!(found[0], Group::Unknown);
    assert_eq!(found[1..], [Group::Healthy; 49]);
}

#[tokio::test(start_paused = true)]
async fn triggers_that_also_hang_for_the_controller_are_failing_and_are_asked_last() {
    let message = "unable to get external metric shop/stuck-a/nil: unable to fetch metrics from external metrics API: \
                   the server was unable to return a response in the time allotted";
    let mut stuck = many(40, on_queues, "stuck");
    for hpa in stuck
        .iter_mut()
        .filter(|one| one["kind"] == "HorizontalPodAutoscaler")
    {
        hpa["status"]["conditions"][1] = json!({"type": "ScalingActive", "status": "False", "reason": "FailedGetExternalMetric", "message": message});
    }
    let server = Server::new(NOW, [stuck, many(40, on_queues, "mail")].concat());
    server.state().delays.push(("/stuck-", FOREVER));

    let collected = overview(&server).await;

    assert_eq!(groups(&collected, "mail"), [Group::Healthy; 40]);
    assert_eq!(
        groups(&collected, "stuck"),
        [Group::Problem(State::Failing); 40]
    );
    for report in reports(&collected, "stuck") {
        assert!(report.explanation.answer.text.contains("did not respond"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_longer_time_limit_gets_the_values_of_a_slow_api() {
    let cluster = mixed(2, (EXTERNAL, 12)).cluster();
    let cluster = cluster.with_request_timeout(Duration::from_secs(30));

    assert_eq!(
        groups(&again(&mut Reader::new(&cluster)).await, "mail"),
        [Group::Healthy; 2]
    );
}

#[tokio::test(start_paused = true)]
async fn the_time_limit_cuts_off_no_large_list() {
    for list in [
        "/api/v1/pods",
        "/api/v1/events",
        "/metrics.k8s.io/v1beta1/pods",
    ] {
        let cluster = mixed(20, (list, 2)).cluster();
        let cluster = cluster.with_request_timeout(Duration::from_millis(500));

        let found = reports(&again(&mut Reader::new(&cluster)).await, "web");

        assert_eq!(Group::of(&found[0]), Group::Healthy, "{list}");
        assert!(found[0].explanation.missing.is_empty(), "{list}");
    }
}

#[tokio::test(start_paused = true)]
async fn doctor_waits_once_names_the_api_and_still_checks_the_autoscalers() {
    for (path, api) in [
        (EXTERNAL, "external.metrics.k8s.io"),
        ("/external.", "external.metrics.k8s.io"),
        (RESOURCE, "metrics.k8s.io"),
    ] {
        let server = mixed(20, (path, FOREVER));

        let found = Box::pin(examination(&server.cluster(), "", None, None)).await;

        assert!(server.clock.elapsed().as_secs() <= 12, "{path}");
        assert_eq!(found.rows.unwrap().len(), 40);
        for finding in found
            .of_cluster
            .iter()
            .filter(|one| one.id.ends_with("metrics.k8s.io"))
        {
            // The metrics work for the controller.
            assert!(!finding.is_problem(), "{finding:?}");
            assert_eq!(
                finding.text.contains("did not respond"),
                finding.id == api,
                "{finding:?}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn only_open_requests_are_awaited() {
    let server = mixed(1, (EXTERNAL, FOREVER));
    let cluster = server.cluster();
    let mut reader = Reader::new(&cluster);
    let hpas = [on_queues("team-0", "mail").remove(HPA)];
    let later = async {
        server.clock.sleep(Duration::from_secs(1)).await;
        awaited(&cluster)
    };

    let (_, meanwhile) = tokio::join!(reader.named(&hpas), later);

    assert_eq!(meanwhile, ["external.metrics.k8s.io"]);
    assert_eq!(awaited(&cluster), [] as [&str; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_hanging_metric_does_not_hide_the_error_of_another() {
    let mut objects = on_queues("shop", "mail");
    // The API no longer has the last queue.
    objects[HPA]["status"]["currentMetrics"][2] = json!({"type": ""});
    let last = objects.last_mut().unwrap();
    last["code"] = 404.into();
    last["message"] = "the server could not find the metric".into();
    let server = Server::new(NOW, objects);
    server.state().delays.push(("/mail-a", FOREVER));

    let report = reports(&overview(&server).await, "mail").remove(0);

    let answer = &report.explanation.answer.text;
    assert_eq!(Group::of(&report), Group::Problem(State::Failing));
    assert!(
        answer.contains("has no metric mail-c") && !answer.contains("mail-a"),
        "{answer}"
    );
}

#[tokio::test(start_paused = true)]
async fn pods_whose_whole_list_times_out_are_read_for_each_autoscaler() {
    let server = mixed(20, ("/api/v1/pods", FOREVER));

    overview(&server).await;

    assert_eq!(server.state().sent_pods, 40);
}

#[tokio::test(start_paused = true)]
async fn a_watch_without_a_response_is_not_trusted() {
    let server = mixed(20, ("watch=true", FOREVER));
    let mut reader = Reader::watching(&server.cluster(), true);

    again(&mut reader).await;
    server.clock.sleep(Duration::from_secs(15)).await;
    again(&mut reader).await;

    assert_eq!(server.state().sent_pods, 2 * 40);
}

#[tokio::test(start_paused = true)]
async fn without_the_scale_of_a_custom_resource_its_pods_are_not_read() {
    let mut objects = on_cpu("shop", "web");
    for (field, value) in [("apiVersion", "example.com/v1"), ("kind", "Widget")] {
        objects[HPA]["spec"]["scaleTargetRef"][field] = value.into();
        objects[1][field] = value.into();
    }
    let server = Server::new(NOW, objects);
    server.state().delays.push(("/web/scale", FOREVER));

    let collected = overview(&server).await;

    assert_eq!(server.count("/web/scale"), 1);
    assert_eq!(groups(&collected, "web"), [Group::Unknown]);
}
