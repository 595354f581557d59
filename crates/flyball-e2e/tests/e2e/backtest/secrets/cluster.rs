//! A cluster that has [`MARK`] wherever passwords and addresses are found in real ones, and a server for it that never changes.

use flyball_api::time;
use flyball_e2e::static_cluster;
use serde_json::{Value, json};

/// Each planted text has this word, and then the place where it is planted.
pub(super) const MARK: &str = "planted";
pub(super) const IP_ADDRESS: &str = "10.42.7.19";
/// What each error says besides its secrets.
pub(super) const DIAGNOSIS: &str = "i/o timeout";

pub(super) fn pod_names(workload: &str) -> impl Iterator<Item = String> {
    ("bcdfghjklm".chars()).map(move |letter| format!("{workload}-7d9f8b6c54-x2x4{letter}"))
}

pub(super) fn error(place: &str) -> String {
    format!(
        "Get \"https://me:{MARK}-{place}-password@{MARK}-{place}-host.example/q?key={MARK}-{place}-key\": \
         dial tcp {IP_ADDRESS}:443: {DIAGNOSIS}"
    )
}

fn metadata(name: &str) -> Value {
    let annotations = json!({"example.com/hook": format!("https://example.com/{MARK}-annotation")});
    json!({"name": name, "namespace": "shop", "annotations": annotations})
}

fn template(name: &str) -> Value {
    let mut metadata = metadata(name);
    metadata["labels"] = json!({"app": name, "customer": format!("{MARK}-label")});
    let container = json!({
        "name": "app",
        "image": format!("example.com/{MARK}-image:1"),
        "args": [format!("--token={MARK}-argument")],
        "env": [{"name": "PASSWORD", "value": format!("{MARK}-environment")}],
        "resources": {"requests": {"cpu": "500m"}},
    });
    json!({"metadata": metadata, "spec": {"containers": [container]}})
}

fn deployment(name: &str) -> Value {
    let spec = json!({"replicas": 10, "selector": {"matchLabels": {"app": name}}, "template": template(name)});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata(name), "spec": spec})
}

fn hpa(name: &str, target: &str, external: &str) -> Value {
    let cpu = json!({"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 30}});
    let external = json!({"metric": {"name": external}, "target": {"type": "AverageValue", "averageValue": "10"}});
    json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata(name),
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": target},
            "minReplicas": 2, "maxReplicas": 40,
            "metrics": [{"type": "External", "external": external}, {"type": "Resource", "resource": cpu}],
        },
    })
}

/// A Deployment `mail` with a ScaledObject.
pub(super) fn keda_manifests() -> [Value; 2] {
    let host = format!("amqp://me:{MARK}-trigger-password@{MARK}-trigger-host.example:5672/");
    let queue = json!({"host": host, "queueName": "mail", "mode": "QueueLength", "value": "10"});
    let triggers = json!([
        {"type": "cpu", "metricType": "Utilization", "metadata": {"value": "30"}},
        {"type": "rabbitmq", "metadata": queue},
    ]);
    let scaled = json!({
        "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": metadata("mail"),
        "spec": {"scaleTargetRef": {"name": "mail"}, "minReplicaCount": 2, "maxReplicaCount": 40, "triggers": triggers},
    });
    [deployment("mail"), scaled]
}

/// A Deployment `web` with an HPA.
pub(super) fn hpa_manifests() -> [Value; 2] {
    [deployment("web"), hpa("web", "web", "jobs")]
}

/// Both workloads as they run at this time. Their external metrics fail.
pub(super) fn objects(now_ms: i64) -> Vec<Value> {
    let now = time::print(now_ms);
    let earlier = time::print(now_ms - 1_200_000);
    let condition = |kind: &str, status: &str, reason: &str, message: &str| json!({"type": kind, "status": status, "reason": reason, "message": message, "lastTransitionTime": earlier});
    let event = |kind: &str, name: &str, reason: &str, message: &str| {
        json!({
            "apiVersion": "v1", "kind": "Event", "metadata": {"name": format!("{name}.1"), "namespace": "shop"},
            "involvedObject": {"kind": kind, "name": name, "namespace": "shop"},
            "type": "Warning", "reason": reason, "message": message,
            "count": 80, "firstTimestamp": earlier, "lastTimestamp": now,
        })
    };

    let [mail, mut scaled] = keda_manifests();
    let [web, own] = hpa_manifests();
    let ready = condition("Ready", "False", "TriggerError", &error("keda"));
    scaled["status"] = json!({"hpaName": "keda-hpa-mail", "conditions": [ready]});
    let mut of_keda = hpa("keda-hpa-mail", "mail", "s1-rabbitmq-mail");
    of_keda["metadata"]["labels"] = json!({"scaledobject.keda.sh/name": "mail"});
    of_keda["metadata"]["ownerReferences"] = json!([
        {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "mail", "uid": "mail", "controller": true},
    ]);

    let available = condition("Available", "False", "FailedDiscoveryCheck", &error("api"));
    let mut all = vec![
        scaled,
        event("ScaledObject", "mail", "KEDAScalerFailed", &error("scaler")),
        json!({
            "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService",
            "metadata": {"name": "v1beta1.external.metrics.k8s.io"},
            "spec": {"service": {"namespace": "keda", "name": "metrics"}},
            "status": {"conditions": [available]},
        }),
    ];

    for (mut workload, mut hpa) in [(mail, of_keda), (web, own)] {
        let metric = &hpa["spec"]["metrics"][0]["external"]["metric"]["name"];
        let failure = |place| {
            format!(
                "unable to get external metric shop/{}/nil: unable to fetch metrics from external metrics API: {}",
                metric.as_str().unwrap(),
                error(place)
            )
        };
        let reason = "FailedGetExternalMetric";
        let name = hpa["metadata"]["name"].as_str().unwrap();
        let kind = "HorizontalPodAutoscaler";
        all.push(event(kind, name, reason, &failure("event")));
        let conditions = [
            condition("AbleToScale", "True", "SucceededGetScale", ""),
            condition("ScalingActive", "False", reason, &failure("condition")),
        ];
        hpa["status"] =
            json!({"currentReplicas": 10, "desiredReplicas": 10, "conditions": conditions});

        workload["status"] = json!({"replicas": 10, "readyReplicas": 10, "updatedReplicas": 10});
        for name in pod_names(workload["metadata"]["name"].as_str().unwrap()) {
            let template = &workload["spec"]["template"];
            let mut metadata = template["metadata"].clone();
            metadata["name"] = name.into();
            let ready = condition("Ready", "True", "", "");
            let status = json!({"phase": "Running", "podIP": IP_ADDRESS, "startTime": earlier, "conditions": [ready]});

            all.push(json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"], "status": status}));
            all.push(json!({
                "apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics", "metadata": metadata, "timestamp": now, "window": "15s",
                "containers": [{"name": "app", "usage": {"cpu": "100m"}}],
            }));
        }
        all.extend([workload, hpa]);
    }

    for object in &mut all {
        let metadata = &mut object["metadata"];
        metadata["uid"] = metadata["name"].clone();
        metadata["resourceVersion"] = "1".into();
        metadata["creationTimestamp"] = time::print(now_ms - 400_000_000).into();
    }
    all
}

/// Serves the objects on loopback, and returns the URL.
pub(super) fn serve(objects: Vec<Value>) -> String {
    static_cluster::serve(objects, error)
}
