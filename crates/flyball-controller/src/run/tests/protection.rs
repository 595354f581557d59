//! Each option that protects pods, in each mode in which Flyball scales down. The metric recommends one of four pods.

use flyball_hpa::assist::Way;
use flyball_hpa::kind::Kind;

use super::*;

const OWN_PODS: &str = "/api/v1/namespaces/shop/pods";
const JOBS: &str = "GET /apis/custom.metrics.k8s.io/v1beta2/namespaces/shop/pods/";
const NAMES: [&str; 4] = ["web-1", "web-2", "web-3", "web-4"];
const MINUTE: Duration = Duration::from_mins(1);

const METRIC: (&str, &str) = ("scale-down-metric", "jobs");
const BUSY: (&str, &str) = ("busy-above", "0");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scaler {
    Twin,
    Replace,
    ManagedScaleDown,
}

impl Scaler {
    const ALL: [Self; 3] = [Self::Twin, Self::Replace, Self::ManagedScaleDown];

    /// What the chart's default arguments give.
    fn config(self) -> Config {
        let mut config = Config::default();
        match self {
            Self::Twin => config.kinds = [Kind::Twin].into(),
            Self::Replace => config.ownership = Ownership::TakeOver,
            Self::ManagedScaleDown => {
                config.mode = Mode::Assist {
                    way: Way::Wake,
                    manages_scale_down: true,
                };
            }
        }
        config
    }

    fn cluster(self, options: &[(&str, &str)]) -> Scripted {
        let mut hpa = hpa(1, 10);
        let policies = json!([{"type": "Percent", "value": 100, "periodSeconds": 15}]);
        hpa["spec"]["behavior"] = json!({"scaleDown": {"stabilizationWindowSeconds": 0, "selectPolicy": "Max", "policies": policies}});
        for (name, value) in options {
            hpa["metadata"]["annotations"][format!("autoscaling.flyball.dev/{name}")] =
                json!(value);
        }

        match self {
            Self::Twin => {
                hpa["apiVersion"] = flyball_api::autoscaling::TWIN.into();
                return World::cluster(Vec::new(), vec![hpa]);
            }
            Self::Replace => {}
            Self::ManagedScaleDown => leave_scale_down(&mut hpa),
        }
        World::cluster(vec![hpa], Vec::new())
    }
}

/// Adds both lines, and the status of a built-in controller that would scale down.
fn leave_scale_down(hpa: &mut Value) {
    hpa["metadata"]["annotations"]["autoscaling.flyball.dev/manage-scale-down"] = json!("true");
    hpa["spec"]["behavior"]["scaleDown"]["selectPolicy"] = json!("Disabled");
    hpa["status"] = json!({
        "observedGeneration": 1, "currentReplicas": 4, "desiredReplicas": 4,
        "currentMetrics": [{"type": "Resource", "resource": {"name": "cpu", "current": {"averageUtilization": 1}}}],
        "conditions": [
            {"type": "ScalingLimited", "status": "True", "reason": "ScaleDownLimit"},
            {"type": "AbleToScale", "status": "True", "reason": "ReadyForNewScale"},
        ],
    });
}

/// The first `jobs` pods are busy. The API server refuses each mark.
async fn start(
    scaler: Scaler,
    options: &[(&str, &str)],
    jobs: usize,
    is_first_ready: bool,
) -> World {
    let server = scaler.cluster(options);
    server.serve(&format!("GET {SCALE}"), scale(4));

    let mut pods = NAMES.map(pod);
    for pod in &mut pods {
        pod["metadata"]["ownerReferences"] =
            json!([{"kind": "ReplicaSet", "name": "web-a", "controller": true}]);
    }
    if !is_first_ready {
        pods[0]["status"]["conditions"][0]["status"] = json!("False");
    }
    let pods = json!({"metadata": {"resourceVersion": "10"}, "items": pods});
    server.serve(&format!("GET {PODS}"), pods.clone());
    server.serve(&format!("GET {OWN_PODS}"), pods);

    let mut samples = Vec::new();
    let mut loads = Vec::new();
    for (index, name) in NAMES.into_iter().enumerate() {
        let mut sample = usage(1)["items"][0].take();
        sample["metadata"]["name"] = name.into();
        samples.push(sample);
        let value = u8::from(index < jobs).to_string();
        loads.push(json!({"describedObject": {"name": name}, "value": value}));

        let refusal = failure(403, "Forbidden", r#"User "a" cannot patch resource "pods""#);
        server.answer(&format!("PATCH {OWN_PODS}/{name}"), 403, refusal);
    }
    server.serve(&format!("GET {METRICS}"), json!({"items": samples}));
    let version = json!({"version": "v1beta2"});
    let group = json!({"versions": [version], "preferredVersion": version});
    server.serve("GET /apis/custom.metrics.k8s.io", group);
    server.serve(&format!("{JOBS}%2A/jobs"), json!({"items": loads}));

    World::with_config(server, scaler.config(), 946_684_800_000).await
}

impl World {
    /// The lowest replica count that is written within `time`, or the present one.
    async fn fewest_replicas(&self, time: Duration) -> i64 {
        self.clock.sleep(time).await;
        let bodies = self.server.bodies().into_iter();
        let written = bodies.filter_map(|body| body["spec"]["replicas"].as_i64());
        written.min().unwrap_or(4)
    }

    fn held_autoscalers(&self) -> usize {
        let families = self.registry.gather();
        let held = families
            .iter()
            .find(|family| family.name().ends_with("scale_down_held"));
        held.map_or(0, |family| family.get_metric().len())
    }
}

#[tokio::test(start_paused = true)]
async fn no_busy_or_paused_pod_is_removed() {
    type Options<'a> = &'a [(&'a str, &'a str)];

    #[rustfmt::skip]
    let table: &[(Options<'_>, usize, i64, bool)] = &[
        // The options, the busy pods, the replicas that stay, and whether that is a hold.
        (&[], 2, 1, false),
        (&[("pause", "all")], 2, 1, false),
        (&[("paused", "false")], 2, 1, false),
        (&[("paused", "true")], 0, 4, false),
        (&[("paused", "down")], 0, 4, false),
        (&[("paused", "yes")], 0, 4, true),
        (&[("paused", "down"), ("paused-until", "2h")], 0, 4, false),
        (&[METRIC, BUSY], 0, 1, false),
        (&[METRIC, BUSY], 2, 4, false),
        (&[METRIC, BUSY, ("scale-down-order", "least-loaded")], 2, 4, false),
        (&[METRIC, BUSY, ("scale-down-order", "idle")], 2, 4, false),
        (&[METRIC, BUSY, ("busy-timeout", "1")], 2, 4, false),
        (&[METRIC, ("busy-above", "none")], 2, 4, true),
        (&[("scale-down-metric", "a/b"), BUSY], 2, 4, true),
        (&[("schedule", "3 from 0 0 * * * to 0 1 * * * in UTC")], 0, 3, false),
        (&[("schedule", "3 from 0 0 * * * to 0 1 * * * in Berlin")], 0, 3, true),
        (&[("schedule", "8 from 0 0 * * * to 0 1 * * * in Berlin")], 0, 4, true),
    ];

    for scaler in Scaler::ALL {
        for (options, jobs, replicas, is_held) in table {
            let world = start(scaler, options, *jobs, true).await;

            let found = (
                world.fewest_replicas(MINUTE).await,
                world.held_autoscalers(),
            );

            assert_eq!(
                found,
                (*replicas, usize::from(*is_held)),
                "{scaler:?} {options:?}"
            );
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_unready_pod_with_a_job_holds_a_scale_down_for_an_hour() {
    for scaler in Scaler::ALL {
        let world = start(scaler, &[METRIC, BUSY], 1, false).await;

        assert_eq!(world.fewest_replicas(59 * MINUTE).await, 4, "{scaler:?}");
        assert_eq!(world.fewest_replicas(3 * MINUTE).await, 1, "{scaler:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_hold_stops_no_scale_up_and_the_status_and_an_event_say_why() {
    let mut hpa = hpa(1, 10);
    hpa["metadata"]["annotations"] = json!({"autoscaling.flyball.dev/paused": "yes"});
    let server = World::cluster(vec![hpa], Vec::new());
    let world = World::with_config(server, Config::default(), 946_684_800_000).await;

    let report = world.pass(MINUTE).await.remove(0);

    let why = r#"Flyball makes no scale-down, because "yes" is not valid for paused"#;
    assert_eq!(report.replicas_after, Some(4));
    assert!(report.events[0].message.starts_with(why), "{report:?}");
    let conditions = report.status_written.unwrap().conditions;
    assert!(conditions.iter().any(|one| one.message == why));
}
