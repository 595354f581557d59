//! A cluster, its export and its bundle give the same simulation, for each kind and each annotation that a simulation reads.

use std::fs;
use std::time::Duration;

use flyball_api::simulation::annotations::SIMULATION_ANNOTATIONS;
use flyball_api::simulation::kinds::SIMULATED_KINDS;
use flyball_e2e::deadline::until;
use flyball_e2e::pod_forms::as_list;
use flyball_e2e::process::{flyball, run};
use flyball_e2e::words::words;
use serde_json::{Value, json};

use crate::kubectl::Cluster;

const CPU: &str = "simulate --load 900m..4";
const QUEUE: &str = "simulate --arrivals 1..4 --job-time 20s";

/// The objects of one namespace, and a command whose result depends on the entry of a list that they are about.
struct Row {
    entry: &'static str,
    objects: Vec<Value>,
    command: &'static str,
}

fn object(api_version: &str, kind: &str, spec: &Value) -> Value {
    json!({"apiVersion": api_version, "kind": kind, "metadata": {"name": "web"}, "spec": spec})
}

fn deployment(containers: &Value) -> Value {
    let template =
        json!({"metadata": {"labels": {"app": "web"}}, "spec": {"containers": containers}});
    let spec =
        json!({"replicas": 2, "selector": {"matchLabels": {"app": "web"}}, "template": template});
    object("apps/v1", "Deployment", &spec)
}

fn container(name: &str, resources: &Value) -> Value {
    json!({"name": name, "image": "web", "resources": resources})
}

fn hpa(metric: &Value) -> Value {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
    let spec = json!({"scaleTargetRef": target, "maxReplicas": 30, "metrics": [metric]});
    object("autoscaling/v2", "HorizontalPodAutoscaler", &spec)
}

fn external(name: &str) -> Value {
    let target = json!({"type": "AverageValue", "averageValue": "5"});
    json!({"type": "External", "external": {"metric": {"name": name}, "target": target}})
}

/// A ScaledObject, and the HPA with this metric that KEDA would make of it.
fn of_keda(metric: &str, triggers: &Value, advanced: &Value) -> [Value; 2] {
    let spec = json!({"scaleTargetRef": {"name": "web"}, "maxReplicaCount": 30, "triggers": triggers, "advanced": advanced});
    let mut hpa = hpa(&external(metric));
    hpa["metadata"] =
        json!({"name": "keda-hpa-web", "labels": {"scaledobject.keda.sh/name": "web"}});
    [object("keda.sh/v1alpha1", "ScaledObject", &spec), hpa]
}

fn rows() -> Vec<Row> {
    let requests = json!({"requests": {"cpu": "500m"}});
    let web = deployment(&json!([container("app", &requests)]));
    let cpu = hpa(
        &json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 60}}}),
    );
    let row = |entry, command, objects: &[&Value]| Row {
        entry,
        command,
        objects: objects.iter().copied().cloned().collect(),
    };

    let rabbitmq = json!([{"type": "rabbitmq", "metadata": {"host": "amqp://hidden", "queueName": "mail", "mode": "QueueLength", "value": "5"}}]);
    let [mail, mail_hpa] = of_keda("s0-rabbitmq-mail", &rabbitmq, &json!({}));
    let query = json!([{"type": "prometheus", "metadata": {"query": "sum(hidden_jobs_waiting) + sum(hidden_jobs_running)", "threshold": "5"}}]);
    let [mut jobs, jobs_hpa] = of_keda("s0-prometheus", &query, &json!({}));
    jobs["metadata"]["annotations"] = json!({"flyball.dev/finished-jobs": "hidden_total"});

    let quota = object("v1", "ResourceQuota", &json!({"hard": {"pods": "4"}}));
    let budget = json!({"minAvailable": 5, "selector": {"matchLabels": {"app": "web"}}});
    let budget = object("policy/v1", "PodDisruptionBudget", &budget);
    let mut idle = cpu.clone();
    idle["spec"]["minReplicas"] = 8.into();
    let target =
        json!({"targetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}});
    let vertical = object("autoscaling.k8s.io/v1", "VerticalPodAutoscaler", &target);
    let rate = json!({"prometheus": "main", "periodSeconds": 20, "metrics": [{"name": "hits", "rate": "hidden_total"}]});
    let source = object("metrics.flyball.dev/v1", "MetricSource", &rate);

    let limited = json!({"requests": {"cpu": "250m"}, "limits": {"cpu": "400m"}});
    let mut measured = deployment(&json!([
        container("app", &limited),
        container("proxy", &limited)
    ]));
    measured["metadata"]["annotations"] =
        json!({"flyball.dev/load": r#"{"cpu": "500m", "shares": {"app": 9, "proxy": 1}}"#});

    let mut rows = vec![
        row(
            "ScaledObject",
            "simulate --load s0-rabbitmq-mail=0..40..0",
            &[&web, &mail, &mail_hpa],
        ),
        row(
            "flyball.dev/finished-jobs",
            QUEUE,
            &[&web, &jobs, &jobs_hpa],
        ),
        row("ResourceQuota", CPU, &[&web, &cpu, &quota]),
        row(
            "PodDisruptionBudget",
            "tune --load 100m..200m --details",
            &[&web, &idle, &budget],
        ),
        row(
            "VerticalPodAutoscaler",
            "tune --load 100m..200m --candidates 5",
            &[&web, &cpu, &vertical],
        ),
        row(
            "MetricSource",
            "simulate --load 10..60",
            &[&web, &hpa(&external("hits")), &source],
        ),
        row("Pod", "simulate --load 900m..4 --details", &[&web, &cpu]),
        row("PodMetrics", CPU, &[&measured, &cpu]),
    ];

    for annotation in SIMULATION_ANNOTATIONS
        .iter()
        .filter(|it| it.purpose.is_simulated())
    {
        let mut values = ["8", "5m", "waiting+running", "2026-03-02T06:30", "lag=1m"].into_iter();
        let mut annotated = hpa(&external("things"));
        annotated["metadata"]["annotations"] =
            json!({annotation.name: values.find(|it| (annotation.check)(it).is_ok())});
        rows.push(row(annotation.name, QUEUE, &[&web, &annotated]));
    }
    rows
}

/// A cluster that also has the custom resources among these objects.
fn cluster() -> Cluster {
    let cluster = Cluster::plane();
    let custom = SIMULATED_KINDS.iter().filter_map(|kind| {
        let (group, version) = kind.api_version.split_once('/').filter(|_| kind.plural != "pods")?;
        let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
        let spec = json!({"group": group, "scope": "Namespaced", "names": {"plural": kind.plural, "kind": kind.kind},
            "versions": [{"name": version, "served": true, "storage": true, "schema": schema}]});

        let mut definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", &spec);
        definition["metadata"] = json!({"name": format!("{}.{group}", kind.plural),
            "annotations": {"api-approved.kubernetes.io": "unapproved"}});
        Some(definition)
    });

    apply(&cluster, "default", &custom.collect::<Vec<_>>());
    cluster
}

fn apply(cluster: &Cluster, namespace: &str, objects: &[Value]) {
    let file = cluster.path("applied.json");
    fs::write(&file, as_list(objects)).unwrap();
    cluster.ok(&format!("apply -n {namespace} -f {}", file.display()));
}

/// The stdout and the stderr of a command that must succeed.
fn typed(cluster: &Cluster, line: &str) -> (String, String) {
    let mut command = flyball();
    command.args(words(line)).current_dir(cluster.path(""));

    let (code, out, notes) = run(command.env("KUBECONFIG", cluster.data().join("kubeconfig")));
    assert_eq!(code, Some(0), "{line}\n{notes}");
    (out, notes)
}

#[test]
fn each_kind_and_each_annotation_has_the_same_effect_in_a_cluster_an_export_and_a_bundle() {
    let rows = rows();
    // The embedded API server has no LimitRanges. The tests of bundles in `flyball-explain` have one.
    let mut kinds = SIMULATED_KINDS.iter().filter(|it| it.kind != "LimitRange");
    assert!(kinds.all(|it| rows.iter().any(|row| row.entry == it.kind)));

    let cluster = cluster();
    for (index, row) in rows.iter().enumerate() {
        cluster.ok(&format!("create namespace row-{index}"));
        apply(&cluster, &format!("row-{index}"), &row.objects);
    }

    for (
        index,
        Row {
            entry,
            objects,
            command,
        },
    ) in rows.iter().enumerate()
    {
        let autoscaler = objects
            .iter()
            .find(|it| it["kind"] == "HorizontalPodAutoscaler")
            .unwrap();
        let name = format!(
            "hpa/{} -n row-{index}",
            autoscaler["metadata"]["name"].as_str().unwrap()
        );
        let kinds = "deployments,hpa,scaledobjects,resourcequotas,poddisruptionbudgets,verticalpodautoscalers,metricsources,pods,pods.metrics.k8s.io";

        // The pods may not have their metrics yet.
        until(Duration::from_mins(1), || {
            let (bundle, _) = typed(&cluster, &format!("bundle {name}"));
            assert!(!bundle.contains("hidden"), "{bundle}");
            if *entry == "PodMetrics" && bundle.matches("usage:").count() < 4 {
                return Err(bundle);
            }
            fs::write(cluster.path("bundle.yaml"), bundle).unwrap();
            fs::write(
                cluster.path("export.yaml"),
                cluster.ok(&format!("get {kinds} -n row-{index} -o yaml")),
            )
            .unwrap();

            let [live, export, bundle] = [&name, "export.yaml", "bundle.yaml"]
                .map(|input| typed(&cluster, &format!("{command} {input}")).0);
            if live == export && live == bundle {
                Ok(())
            } else {
                Err(format!("{entry}\n{live}\n{export}\n{bundle}"))
            }
        });
    }
}

#[test]
fn a_bundle_scales_to_zero_without_its_names_and_says_that_it_lacks_a_formula() {
    let trigger = |name| json!({"type": "redis", "name": name, "metadata": {"listName": "hidden", "listLength": "5"}});
    let formula = json!({"scalingModifiers": {"formula": "mail + post * 471100", "target": "5"}});
    let cluster = cluster();

    for (metric, triggers, advanced, has_warning) in [
        ("s0-redis-list", json!([trigger("mail")]), json!({}), false),
        (
            "composite-metric",
            json!([trigger("mail"), trigger("post")]),
            formula,
            true,
        ),
    ] {
        let [scaled, hpa] = of_keda(metric, &triggers, &advanced);
        let web = deployment(&json!([container("app", &json!({}))]));
        apply(&cluster, "default", &[web, scaled, hpa]);

        for flag in ["", "--redact"] {
            let (bundle, _) = typed(&cluster, &format!("bundle hpa/keda-hpa-web {flag}"));
            assert!(
                !bundle.contains("hidden") && !bundle.contains("471100"),
                "{bundle}"
            );
            fs::write(cluster.path("bundle.yaml"), bundle).unwrap();

            let (out, notes) = typed(&cluster, "simulate bundle.yaml --load x0 -o json");
            let report: Value = serde_json::from_str(&out).unwrap();
            let last = report["autoscalers"][0]["syncs"]
                .as_array()
                .unwrap()
                .last()
                .unwrap();
            assert_eq!(last["to"], 0, "{metric} {flag}\n{notes}");
            assert_eq!(notes.contains("lacks the formula"), has_warning, "{notes}");
        }
    }
}
