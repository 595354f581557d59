//! What a reading requests and downloads.

use std::collections::BTreeSet;
use std::time::Duration;

use flyball_explain::report::group::Group;
use serde_json::json;

use super::workloads::{HPA, NOW, POD, many, on_cpu, restart};
use super::{Reader, Server, again, groups, overview};

/// The request for the built-in controller's flags.
const FLAGS: &str = "/namespaces/kube-system/pods?labelSelector=";

#[tokio::test(start_paused = true)]
async fn an_overview_lists_each_kind_once_and_compressed() {
    let mut lost = on_cpu("team-0", "lost");
    lost.truncate(1);
    let objects = [many(200, on_cpu, "web"), lost].concat();
    let size = json!(objects).to_string().len();
    let server = Server::new(NOW, objects);

    let collected = overview(&server).await;

    assert_eq!(groups(&collected, "web"), [Group::Healthy; 200]);
    assert_eq!(
        ["/namespaces/", FLAGS, "replicasets"].map(|path| server.count(path)),
        [1, 1, 0]
    );

    let state = server.state();
    assert_eq!(
        state.requests.iter().collect::<BTreeSet<_>>().len(),
        state.requests.len()
    );
    assert_eq!(state.sent_pods, 200);
    assert!(
        state.sent_bytes < size / 5,
        "{} of {size}",
        state.sent_bytes
    );
}

#[tokio::test(start_paused = true)]
async fn a_few_autoscalers_among_many_pods_get_only_their_own() {
    for (count, pods_to_learn_the_size) in [(3, 0), (20, 1)] {
        let other = |number| json!({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": format!("job-{number}")}});
        let server = Server::new(
            NOW,
            (0..2500)
                .map(other)
                .chain(many(count, on_cpu, "web"))
                .collect(),
        );

        let collected = overview(&server).await;

        assert_eq!(groups(&collected, "web"), vec![Group::Healthy; count]);
        assert_eq!(server.state().sent_pods, count + pods_to_learn_the_size);
    }
}

#[tokio::test(start_paused = true)]
async fn a_named_autoscaler_needs_only_its_namespace_and_its_own_pods() {
    let objects: Vec<_> = (0..100)
        .flat_map(|number| on_cpu("shop", &format!("web-{number}")))
        .collect();
    let twice = [objects[HPA].clone(), objects[HPA].clone()];
    let server = Server::new(NOW, objects);

    let collected = Reader::new(&server.cluster()).named(&twice).await;

    assert_eq!(groups(&collected, "web-0"), [Group::Healthy; 2]);
    assert_eq!(server.state().sent_pods, 1);
    assert_eq!(
        ["/", "/namespaces/shop/", FLAGS].map(|path| server.count(path)),
        [14, 13, 1]
    );
}

#[tokio::test(start_paused = true)]
async fn lists_that_are_forbidden_for_the_cluster_are_read_in_each_namespace() {
    let server = Server::new(NOW, many(20, on_cpu, "web"));
    server.state().forbidden = vec!["/v1/pods", "/v1/deployments", "/v1/events"];

    assert_eq!(
        groups(&overview(&server).await, "web"),
        [Group::Healthy; 20]
    );
}

#[tokio::test(start_paused = true)]
async fn later_readings_follow_a_watch_and_list_again_when_it_fails() {
    let mut pod = on_cpu("team-0", "web").remove(POD);
    restart(&mut pod);
    let server = Server::new(NOW, many(20, on_cpu, "web"));
    let mut reader = Reader::watching(&server.cluster(), true);
    let pause = || server.clock.sleep(Duration::from_millis(100));
    again(&mut reader).await;

    for (event, own_pods, is_healthy, sent_pods) in [
        ("MODIFIED", 1, false, 20),
        ("DELETED", 0, false, 20),
        ("ERROR", 1, true, 40),
    ] {
        pause().await;
        let watch = server.state().watches["/api/v1/pods"].clone();
        watch
            .unbounded_send(json!({"type": event, "object": pod}))
            .unwrap();
        pause().await;

        let collected = again(&mut reader).await;

        let pods = collected
            .each()
            .flatten()
            .find(|one| one["kind"] == "PodList")
            .unwrap();
        assert_eq!(pods["items"].as_array().unwrap().len(), own_pods, "{event}");
        assert_eq!(
            groups(&collected, "web")[0] == Group::Healthy,
            is_healthy,
            "{event}"
        );
        assert_eq!(server.state().sent_pods, sent_pods, "{event}");
    }
    assert_eq!(server.count("deployments?limit=500"), 1);
    assert_eq!(server.count(FLAGS), 1);

    drop(reader);
    pause().await;
    assert!(server.state().watches["/api/v1/pods"].is_closed());
}
