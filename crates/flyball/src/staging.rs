//! Runs a scenario on the embedded API server: creates its objects, starts its loads, and does its
//! rollouts at their times. It does not start the server or a controller.

use std::time::Duration;

use flyball_api::time::Time;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_scenario::scenario::{Placed, Scenario};
use serde_json::{Value, json};

/// Most pods need about two seconds; if some take much longer, the scenario starts without them.
const READY_WITHIN: Duration = Duration::from_secs(10);
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// Creates the objects, and starts the loads as soon as there are pods, as in the simulator.
/// Objects of an earlier run with the same names get the settings of the scenario.
pub(crate) async fn begin(cluster: &Cluster, scenario: &Scenario) -> Result<(), ClusterError> {
    let clock = &cluster.clock;
    let workloads = || scenario.workloads_at(&Time::from_millis(clock.now_ms()).to_string());
    for placed in workloads() {
        put(cluster, &placed).await?;
    }
    let deployments: Vec<_> = workloads().into_iter().filter(is_deployment).collect();
    let paths: Vec<String> = deployments.iter().map(of).collect();
    first_pods(cluster, &paths).await?;
    for placed in workloads() {
        put(cluster, &placed).await?;
    }
    // Created last, so that their first syncs find pods.
    for placed in scenario.autoscalers() {
        match cluster.delete(&of(&placed), &json!({})).await {
            Ok(()) | Err(ClusterError::Missing(_)) => {}
            Err(error) => return Err(error),
        }
        cluster.create(&placed.path, &placed.object).await?;
    }
    Ok(())
}

/// Creates the object, or gives the one of an earlier run its settings.
async fn put(cluster: &Cluster, placed: &Placed) -> Result<(), ClusterError> {
    let object = &placed.object;
    match cluster.create(&placed.path, object).await {
        Err(ClusterError::Exists) => {}
        created => return created.map(drop),
    }
    let annotations = &object["metadata"]["annotations"];
    let change = json!({"metadata": {"annotations": annotations}, "spec": object["spec"]});
    match cluster.merge(&of(placed), &change).await {
        Err(ClusterError::Refused(why)) => Err(ClusterError::Earlier(why)),
        merged => merged.map(drop),
    }
}

/// Waits until the Deployments at `paths` have all their pods.
pub(crate) async fn first_pods(cluster: &Cluster, paths: &[String]) -> Result<(), ClusterError> {
    let clock = &cluster.clock;
    let until = clock
        .now_ms()
        .saturating_add(READY_WITHIN.as_millis() as i64);
    let is_short = |found: &Value| {
        let ready = found["status"]["readyReplicas"].as_i64().unwrap_or(0);
        ready < found["spec"]["replicas"].as_i64().unwrap_or(1)
    };
    for path in paths {
        let mut found = cluster.read(path).await?;
        while is_short(&found) && clock.now_ms() < until {
            clock.sleep(LOOK_EVERY).await;
            found = cluster.read(path).await?;
        }
    }
    // Samples include them from the next second on.
    let second = clock.now_ms().div_euclid(1000) + 1;
    clock.sleep_until(second * 1000).await;
    Ok(())
}

/// Creates the object if it is missing.
pub(crate) async fn make(
    cluster: &Cluster,
    path: &str,
    object: &Value,
) -> Result<(), ClusterError> {
    match cluster.create(path, object).await {
        Ok(_) | Err(ClusterError::Exists) => Ok(()),
        Err(error) => Err(error),
    }
}

/// Changes the templates at the scenario's times, counted from now. Ends after the last one.
pub(crate) async fn roll_out(cluster: Cluster, scenario: Scenario) {
    let clock = &cluster.clock;
    let begun_ms = clock.now_ms();
    let deployments = scenario.workloads_at("").into_iter().filter(is_deployment);
    let mut rollouts: Vec<(i32, String)> = Vec::new();
    for (workload, placed) in scenario.workloads.iter().zip(deployments) {
        rollouts.extend(workload.rollouts.iter().map(|at| (at.0, of(&placed))));
    }
    rollouts.sort();
    for (at, path) in rollouts {
        clock
            .sleep_until(begun_ms + Duration::from_secs(at as u64).as_millis() as i64)
            .await;
        let version = json!({"rollout": clock.now_ms().to_string()});
        let change = json!({"spec": {"template": {"metadata": {"annotations": version}}}});
        // The user may have deleted the Deployment.
        if let Err(error) = cluster.merge(&path, &change).await {
            tracing::warn!(%path, %error, "a rollout of the scenario could not start");
        }
    }
}

fn is_deployment(placed: &Placed) -> bool {
    placed.object["kind"] == "Deployment"
}

/// The path of the object.
fn of(Placed { path, object }: &Placed) -> String {
    let name = object["metadata"]["name"].as_str().unwrap_or_default();
    format!("{path}/{name}")
}

#[cfg(test)]
mod tests {
    use flyball_apiserver::{Config, Plane};
    use flyball_client::transport::Transport;
    use flyball_clock::Clock;
    use flyball_scenario::scenario::read::Document;

    use super::*;

    const SCENARIO: &str = include_str!("../../../scenarios/article-ramp.yaml");

    #[tokio::test(start_paused = true)]
    async fn an_object_of_an_earlier_run_gets_the_settings_of_the_scenario() {
        let clock = Clock::starting_at(1_767_225_600_000);
        let plane = Plane::open(Config::in_memory(1), clock.clone()).await;
        let plane = plane.unwrap();
        let cluster = Cluster::new(Transport::in_process(plane.service()), clock);
        for (replicas, target) in [(4, 80), (6, 50)] {
            let document = Document::read(SCENARIO.as_bytes(), &|_| Err(String::new()));
            let mut scenario = document.unwrap().scenario().unwrap();
            let workload = &mut scenario.workloads[0];
            workload.deployment["spec"]["replicas"] = json!(replicas);
            let metric = "/spec/metrics/0/resource/target/averageUtilization";
            *workload.hpa.pointer_mut(metric).unwrap() = json!(target);
            begin(&cluster, &scenario).await.unwrap();
            let deployment = of(&scenario.workloads_at("")[0]);
            let deployment = cluster.read(&deployment).await.unwrap();
            assert_eq!(deployment["spec"]["replicas"], replicas);
            let hpa = of(&scenario.autoscalers()[0]);
            let hpa = cluster.read(&hpa).await.unwrap();
            assert_eq!(hpa.pointer(metric), Some(&json!(target)));
        }
        plane.shutdown().await;
    }
}
