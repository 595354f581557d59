//! The sample of `flyball up`: a Deployment whose load triples and falls again, and its autoscaler.

use flyball_api::time::Time;
use flyball_clock::Clock;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_workloads::load::LOAD;
use serde_json::{Value, json};

use crate::staging;

/// The description of the sample.
const STORY: &str =
    "deployment web, 2 pods at 80% of their cpu request; in 10 s its load triples for 80 s";

const DEPLOYMENTS: &str = "/apis/apps/v1/namespaces/default/deployments";
const AUTOSCALERS: &str = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";

/// 400m on each of two pods, three times that, and back. The first sync after the rise comes within
/// one period, so the first scale-up is visible 25 s after the start. With the window below, there
/// are two pods again in the third minute.
fn load(epoch_ms: i64) -> Value {
    json!({
        "epoch": Time::from_millis(epoch_ms).to_string(),
        "cpu": {"points": [[0, "800m"], [10, "2400m"], [90, "800m"]], "shape": "step"},
    })
}

fn deployment(load: &Value) -> Value {
    let container = json!({
        "name": "app",
        "image": "example/web:1",
        "resources": {"requests": {"cpu": "500m", "memory": "128Mi"}},
    });
    json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "web", "annotations": {LOAD: load.to_string()}},
        "spec": {
            "replicas": 2,
            "selector": {"matchLabels": {"app": "web"}},
            "template": {
                "metadata": {"labels": {"app": "web"}},
                "spec": {"containers": [container]},
            },
        },
    })
}

/// Every 15 s half of the pods can be removed, if there was no higher recommendation in the last 30 s.
fn autoscaler() -> Value {
    let down = json!({
        "stabilizationWindowSeconds": 30,
        "policies": [{"type": "Percent", "value": 50, "periodSeconds": 15}],
    });
    let target = json!({"type": "Utilization", "averageUtilization": 80});
    json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": "web"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": 2,
            "maxReplicas": 10,
            "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
            "behavior": {"scaleDown": down},
        },
    })
}

/// Creates missing objects of the sample and restarts its load. If a user has changed the load, it is kept. Returns what will
/// happen, in lines.
pub(crate) async fn begin(cluster: &Cluster, clock: &Clock) -> Result<Vec<String>, ClusterError> {
    let web = format!("{DEPLOYMENTS}/web");
    staging::make(cluster, DEPLOYMENTS, &deployment(&load(clock.now_ms()))).await?;
    staging::first_pods(cluster, std::slice::from_ref(&web)).await?;
    let found = cluster.read(&web).await?;
    let is_ours = is_ours(&found);
    if is_ours {
        let annotations = json!({LOAD: load(clock.now_ms()).to_string()});
        let patch = json!({"metadata": {"annotations": annotations}});
        cluster.merge(&web, &patch).await?;
    }
    // Created last, so that its first sync finds pods.
    staging::make(cluster, AUTOSCALERS, &autoscaler()).await?;
    let story = if is_ours {
        [STORY, "it is back at 2 pods in the third minute"]
    } else {
        [
            "deployment web, with the load that was set in an earlier run",
            "--reset restores the load that triples",
        ]
    };
    Ok(story.map(str::to_owned).into())
}

/// Whether the load is still that of the sample, whenever it started.
fn is_ours(deployment: &Value) -> bool {
    let current = deployment["metadata"]["annotations"][LOAD].as_str();
    let current = current.and_then(|text| serde_json::from_str::<Value>(text).ok());
    current.is_some_and(|current| current["cpu"] == load(0)["cpu"])
}

#[cfg(test)]
mod tests {
    use std::sync::{Arc, Mutex};
    use std::time::Duration;

    use flyball_apiserver::Plane;
    use flyball_client::transport::Transport;
    use flyball_controller::config::Config;
    use flyball_controller::run::{Controller, Surroundings};
    use flyball_controller::sync::report::{Observer, SyncReport};

    use super::*;

    /// The replica count that the last sync has decided on.
    #[derive(Default)]
    struct Desired(Mutex<Option<i32>>);

    impl Observer for Desired {
        fn synced(&self, report: SyncReport) {
            *self.0.lock().unwrap() = report.outcome.map(|outcome| outcome.status.desired);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_sample_grows_within_25_seconds_and_is_back_in_the_third_minute() {
        let clock = Clock::starting_at(1_767_225_600_000);
        let in_memory = flyball_apiserver::Config::in_memory(1);
        let plane = Plane::open(in_memory, clock.clone()).await.unwrap();
        let transport = Transport::in_process(plane.service());
        let cluster = Cluster::new(transport.clone(), clock.clone());
        begin(&cluster, &clock).await.unwrap();

        let desired = Arc::new(Desired::default());
        let surroundings = Surroundings::new(
            transport,
            clock.clone(),
            prometheus::Registry::new(),
            desired.clone(),
        );
        let _controller = Controller::start(Config::default(), surroundings).unwrap();

        for (second, replicas) in [(9, 2), (25, 6), (90, 6), (179, 2)] {
            let wait = Duration::from_secs(second).saturating_sub(clock.elapsed());
            clock.sleep(wait).await;
            assert_eq!(*desired.0.lock().unwrap(), Some(replicas), "at {second} s");
        }
    }

    #[test]
    fn a_load_that_was_changed_is_nobody_elses() {
        assert!(is_ours(&deployment(&load(1_700_000_000_000))));
        assert!(!is_ours(&deployment(&json!({"cpu": "6"}))));
        assert!(!is_ours(&json!({"metadata": {}})));
    }
}
