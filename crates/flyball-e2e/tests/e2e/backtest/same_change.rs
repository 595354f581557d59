//! `explain`, `tune` and `backtest` name the same object and field: for each scaler, each API version, and an owned object.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;

use flyball_api::quantity::Quantity;
use flyball_e2e::pod_forms::as_list;
use flyball_e2e::process::{run, workspace};
use flyball_e2e::project::typed;
use serde_json::{Value, json};

use super::server::Prometheus;
use crate::tools::monitoring::tool;

/// 2026-03-01T00:00:00Z.
const START: usize = 1_772_323_200;
const REPLICAS: i32 = 8;

/// What all commands should tell the user.
#[derive(Clone, Copy)]
enum Expected {
    /// Another target in the trigger, because the pods can serve three times as much.
    Target,
    /// A patch of this object and field, because the pods are overloaded at the maximum.
    Maximum(&'static str, &'static str),
    /// This sentence in place of that patch.
    Sentence(&'static str),
}

/// An autoscaler with one external metric, in a namespace of its own.
struct Row {
    /// As autoscaling/v2, and with a status.
    hpa: Value,
    /// What the user has, if that is not only this HPA.
    objects: Vec<Value>,
    expected: Expected,
}

impl Row {
    fn new(mut hpa: Value, expected: Expected, objects: impl FnOnce(&Value) -> Vec<Value>) -> Self {
        let external = hpa["spec"]["metrics"][0]["external"].clone();
        let target = amount(&external["target"]["averageValue"]).unwrap();
        let value = if matches!(expected, Expected::Target) {
            target
        } else {
            2.0 * target
        };

        let current =
            json!({"metric": external["metric"], "current": {"averageValue": value.to_string()}});
        hpa["status"] = json!({"currentReplicas": REPLICAS, "desiredReplicas": REPLICAS,
            "currentMetrics": [{"type": "External", "external": current}]});
        if !matches!(expected, Expected::Target) {
            hpa["status"]["conditions"] = json!([
                {"type": "AbleToScale", "status": "True", "reason": "ReadyForNewScale"},
                {"type": "ScalingActive", "status": "True", "reason": "ValidMetricFound"},
                {"type": "ScalingLimited", "status": "True", "reason": "TooManyReplicas"},
            ]);
        }
        hpa["metadata"]["uid"] = "1".into();
        Self {
            objects: objects(&hpa),
            hpa,
            expected,
        }
    }

    fn metric(&self) -> &str {
        self.hpa["spec"]["metrics"][0]["external"]["metric"]["name"]
            .as_str()
            .unwrap()
    }

    fn value(&self) -> f64 {
        let current = &self.hpa["status"]["currentMetrics"][0]["external"]["current"];
        amount(&current["averageValue"]).unwrap()
    }
}

fn amount(quantity: &Value) -> Option<f64> {
    Some(Quantity::parse(quantity.as_str()?).ok()?.approximate_f64())
}

fn hpa(name: &str, spec: &Value) -> Value {
    json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": name}, "spec": spec})
}

/// The ScaledObject of a recording of KEDA, with the HPA that KEDA has made of it.
fn of_keda(recorded: &Value, expected: Expected) -> Row {
    let mut hpa = hpa("keda-hpa-web", &recorded["hpa"]["spec"]);
    hpa["metadata"]["labels"] = json!({"scaledobject.keda.sh/name": "web"});
    let mut scaled = recorded["object"].clone();
    scaled["metadata"] =
        json!({"name": "web", "uid": "2", "annotations": {"flyball.dev/metric-kind": "load"}});

    if !matches!(expected, Expected::Target) {
        hpa["spec"]["maxReplicas"] = REPLICAS.into();
        scaled["spec"]["maxReplicaCount"] = REPLICAS.into();
    }
    Row::new(hpa, expected, |hpa| vec![hpa.clone(), scaled])
}

/// Each scaler with one metric that has a target for each pod: once, or once for each set of fields if it has several for its target.
fn scalers() -> Vec<Value> {
    let text =
        fs::read_to_string(workspace().join("conformance/keda/recorded/hpas.jsonl")).unwrap();
    let mut seen = BTreeSet::new();

    let is_wanted = |recorded: &Value| {
        let trigger = &recorded["object"]["spec"]["triggers"][0];
        let kind = trigger["type"].as_str().unwrap_or_default();
        let metrics = &recorded["hpa"]["spec"]["metrics"];
        let target = amount(&metrics[0]["external"]["target"]["averageValue"]);

        let has_fixed_target = ["cron", "forgejo-runner", "selenium-grid"].contains(&kind);
        let has_choice = [
            "datadog",
            "gcp-pubsub",
            "rabbitmq",
            "redis-streams",
            "solace",
        ]
        .iter()
        .any(|it| kind.starts_with(it));
        let fields = trigger["metadata"].as_object().filter(|_| has_choice);
        let fields: Vec<_> = fields
            .into_iter()
            .flatten()
            .map(|(name, _)| name.clone())
            .collect();

        // In a file, `$Default` is taken for a variable. The other name has the namespace of the recording.
        let has_unfit_name = metrics.to_string().contains('$') || kind == "kubernetes-workload";

        recorded["name"] == kind
            && !has_unfit_name
            && !has_fixed_target
            && metrics[1].is_null()
            && target.is_some_and(|it| it < 1e6)
            && seen.insert((kind.to_owned(), fields))
    };
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .filter(is_wanted)
        .collect()
}

fn rows() -> Vec<Row> {
    let metric = json!({"metric": {"name": "requests"}, "target": {"type": "AverageValue", "averageValue": "10"}});
    let plain = hpa(
        "web",
        &json!({"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
        "minReplicas": 2, "maxReplicas": REPLICAS, "metrics": [{"type": "External", "external": metric}]}),
    );
    let old_metrics = json!([{"type": "External", "external": {"metricName": "requests", "targetAverageValue": "10"}}]);
    let old_values = json!([{"type": "External", "external": {"metricName": "requests", "currentAverageValue": "20"}}]);

    let in_version = |version: &str, object| {
        Row::new(
            plain.clone(),
            Expected::Maximum(object, "maxReplicas"),
            |hpa| {
                let mut hpa = hpa.clone();
                hpa["apiVersion"] = version.into();
                if version == "autoscaling/v2beta1" {
                    hpa["spec"]["metrics"] = old_metrics.clone();
                    hpa["status"]["currentMetrics"] = old_values.clone();
                } else if version == "autoscaling/v1" {
                    hpa["spec"].as_object_mut().unwrap().remove("metrics");
                    let status = hpa["status"].as_object_mut().unwrap();
                    status.remove("currentMetrics");
                    let conditions = status.remove("conditions").unwrap();
                    hpa["metadata"]["annotations"] = json!({"autoscaling.alpha.kubernetes.io/metrics": old_metrics.to_string(),
                    "autoscaling.alpha.kubernetes.io/current-metrics": old_values.to_string(),
                    "autoscaling.alpha.kubernetes.io/conditions": conditions.to_string()});
                }
                vec![hpa]
            },
        )
    };
    let versions = ["v1", "v2beta1", "v2beta2", "v2"]
        .map(|it| in_version(&format!("autoscaling/{it}"), "hpa/web"));

    let scalers = scalers();
    let owned = |mut row: Row, sentence| {
        let owner = json!({"apiVersion": "example.com/v1", "kind": "InferenceService", "name": "chat", "uid": "3", "controller": true});
        row.objects.last_mut().unwrap()["metadata"]["ownerReferences"] = json!([owner]);
        row.expected = Expected::Sentence(sentence);
        row
    };
    let scaled = || {
        of_keda(
            &scalers[0],
            Expected::Maximum("scaledobject/web", "maxReplicaCount"),
        )
    };

    let others = [
        in_version("autoscaling.flyball.dev/v2", "fhpa/web"),
        scaled(),
        owned(
            in_version("autoscaling/v2", ""),
            "Make that change in InferenceService chat: it controls hpa/web,",
        ),
        owned(
            scaled(),
            "Make that change in InferenceService chat: it controls scaledobject/web,",
        ),
    ];
    let targets = scalers.iter().map(|it| of_keda(it, Expected::Target));
    versions.into_iter().chain(others).chain(targets).collect()
}

/// Nothing changes for two hours.
fn record(rows: &[Row]) -> Prometheus {
    let mut samples = String::new();
    for series in ["desired_replicas", "current_replicas", "target_metric"] {
        for (index, row) in rows.iter().enumerate() {
            let mut labels = format!(
                r#"namespace="row-{index}",horizontalpodautoscaler={}"#,
                row.hpa["metadata"]["name"]
            );
            let mut value = f64::from(REPLICAS);
            if series == "target_metric" {
                write!(
                    labels,
                    r#",metric_name="{}",metric_target_type="average""#,
                    row.metric()
                )
                .unwrap();
                value = row.value();
            }
            for second in (START..=START + 7200).step_by(60) {
                writeln!(
                    samples,
                    "kube_horizontalpodautoscaler_status_{series}{{{labels}}} {value} {second}"
                )
                .unwrap();
            }
        }
    }

    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("samples"), samples + "# EOF\n").unwrap();
    let arguments = "tsdb create-blocks-from openmetrics samples data".split(' ');
    let (code, _, error) = run(tool("promtool").current_dir(&folder).args(arguments));
    assert_eq!(code, Some(0), "{error}");

    Prometheus::start(folder, "", &[])
}

#[test]
fn explain_tune_and_backtest_name_the_same_object_and_field() {
    let rows = rows();
    let prometheus = record(&rows);
    assert!(rows.len() > 60, "{}", rows.len());

    for (index, row) in rows.iter().enumerate() {
        let mut objects = row.objects.clone();
        for object in &mut objects {
            object["metadata"]["namespace"] = format!("row-{index}").into();
        }
        fs::write(prometheus.path("web.json"), as_list(&objects)).unwrap();
        let printed = |line: &str| {
            let (_, out, error) = typed(prometheus.folder.path(), line);
            (out + &error)
                .split_whitespace()
                .collect::<Vec<_>>()
                .join(" ")
        };

        let mut flags = "--keep spec.behavior --keep spec.minReplicas".to_owned();
        if matches!(row.expected, Expected::Target) {
            write!(
                flags,
                " --peak 100 --capacity '{}={}'",
                row.metric(),
                3.0 * row.value()
            )
            .unwrap();
        }
        let explained = printed("explain -f web.json --details");
        let load = format!("{}={}", row.metric(), f64::from(REPLICAS) * row.value());
        let tuned = printed(&format!(
            "tune web.json --load '{load}' --candidates 10 {flags}"
        ));
        let tested = printed(&format!(
            "backtest -f web.json -A --until 2026-03-01T02:00:00Z --since 100m --search-time 0s --prometheus http://{} -o json {flags}",
            prometheus.address
        ));

        let all = format!(
            "{}\n\n{explained}\n\n{tuned}\n\n{tested}",
            as_list(&objects)
        );
        let report = serde_json::Deserializer::from_str(&tested)
            .into_iter::<Value>()
            .next();
        let report = report
            .and_then(Result::ok)
            .unwrap_or_else(|| panic!("{all}"));
        let patch = &report["autoscalers"][0]["patch"];

        match row.expected {
            Expected::Target => {
                let operations = patch.as_array().into_iter().flatten();
                let changed: Vec<_> = operations
                    .filter_map(|one| {
                        one["path"]
                            .as_str()?
                            .strip_prefix("/spec/triggers/0/metadata/")
                    })
                    .collect();
                let [field] = changed[..] else {
                    panic!("{all}")
                };

                assert!(explained.contains(&format!("({field} ")), "{all}");
                assert!(tuned.contains("patch scaledobject/web"), "{all}");
                assert!(
                    tuned.contains(&format!("\"/spec/triggers/0/metadata/{field}\"")),
                    "{all}"
                );
            }
            Expected::Maximum(object, field) => {
                let command = format!("patch {object} --type=merge -p '{{\"spec\":{{\"{field}\":");
                assert!(tuned.contains(&command), "{all}");

                // The status of an external metric in autoscaling/v1 also has a total of 0, so `explain` can't try a value.
                let is_first = objects[0]["apiVersion"] == "autoscaling/v1";
                let named = if is_first {
                    format!("Field: spec.{field}")
                } else {
                    command
                };
                assert!(explained.contains(&named), "{all}");

                let user = objects.last().unwrap();
                assert_eq!(
                    [&patch["kind"], &patch["metadata"]["name"]],
                    [&user["kind"], &json!("web")],
                    "{all}"
                );
                assert!(patch["spec"][field].is_i64(), "{all}");
            }
            Expected::Sentence(sentence) => {
                assert!(
                    [&explained, &tuned, &tested]
                        .iter()
                        .all(|it| it.contains(sentence)),
                    "{all}"
                );
                assert!(!all.contains(" patch ") && patch.is_null(), "{all}");
            }
        }
    }
}
