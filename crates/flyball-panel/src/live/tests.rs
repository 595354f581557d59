//! Tests with the decisions of a simulated run, passed on as those of a controller.

use flyball_scenario::output::report::Report;
use flyball_scenario::scenario::read::Document;
use flyball_sim::recording::Recording;
use serde_json::json;

use super::*;

const SPIKE: &str = include_str!("../../../../scenarios/article-spike.yaml");

fn scenario(text: &str) -> Document {
    Document::read(text.as_bytes(), &|_| Err(String::new())).unwrap()
}

/// The records of a run, and its report.
fn decided(text: &str) -> (Vec<DecisionRecord>, Value) {
    let world = scenario(text).scenario().unwrap().world().unwrap();
    let recording = Recording::of(&world);
    let records = recording.syncs[0]
        .iter()
        .map(|decided| decided.record.clone());
    (records.collect(), json!(Report::of(&world, &recording)))
}

/// A [`Live`] with these decisions.
fn live(records: Vec<DecisionRecord>) -> Live {
    let read: ReadManifests = Box::new(|_, _| {
        let document = scenario(SPIKE);
        let workload = &document.value()["workloads"][0];
        let mut manifests = (workload["hpa"].clone(), workload["deployment"].clone());
        manifests.1["metadata"]["uid"] = "1".into();
        manifests.1["status"] = json!({"replicas": 12});
        manifests.1["spec"]["replicas"] = 12.into();
        Box::pin(async { Ok(manifests) })
    });
    let live = Live::new(Token::generate().unwrap(), 5, read);
    for record in records {
        live.decided(record);
    }
    live
}

#[tokio::test]
async fn live_decisions_have_the_same_report_as_their_simulated_run() {
    let (records, report) = decided(SPIKE);
    let live = live(records);
    let sight = live.look(&Look::default()).await;
    assert_eq!(
        (sight.count, sight.autoscaler.as_deref()),
        (41, Some("default/web"))
    );
    let seen = &sight.run.unwrap()["autoscalers"][0];

    // Past live decisions are kept without their inputs, so they can't name `minReplicas` in place of a window.
    let mut simulated = report["autoscalers"][0].clone();
    let mut renamed = 0;
    for sync in simulated["syncs"].as_array_mut().unwrap() {
        if let Some(line) = sync["text"]
            .as_str()
            .unwrap()
            .strip_suffix(", but minReplicas is 4")
        {
            sync["text"] = format!("{line} (stabilization-window)").into();
            sync["hold"] = "stabilization-window".into();
            renamed += 1;
        }
    }

    let holds = simulated["figures"]["holds"].as_object_mut().unwrap();
    for (hold, more) in [("stabilization-window", renamed), ("bound-min", -renamed)] {
        let count = holds.get(hold).and_then(Value::as_i64).unwrap_or(0);
        holds.insert(hold.to_owned(), (count + more).into());
    }
    holds.retain(|_, count| *count != 0);

    for field in ["syncs", "target_percent", "band_percent", "period_seconds"] {
        assert_eq!(seen[field], simulated[field], "{field}");
    }
    for figure in ["scaling_actions", "max_replicas", "final_replicas", "holds"] {
        assert_eq!(
            seen["figures"][figure], simulated["figures"][figure],
            "{figure}"
        );
    }
    let at = sight.origin_ms + 90_000;
    let explained = live.explain("default/web", at).unwrap();
    assert!(
        json!(explained)["line"]
            .as_str()
            .unwrap()
            .starts_with("web stays at 12")
    );
}

#[tokio::test]
async fn a_decision_is_found_by_its_second() {
    let (mut records, _) = decided(SPIKE);
    for (late_ms, record) in records.iter_mut().enumerate() {
        record.at_ms += 990 + late_ms as i64;
    }
    let live = live(records);
    let sight = live.look(&Look::default()).await;
    let run = sight.run.unwrap();
    for sync in run["autoscalers"][0]["syncs"].as_array().unwrap() {
        let at = sync["at"].as_i64().unwrap();
        let explained = live.explain("default/web", sight.origin_ms + at * 1000);
        assert!(explained.is_some(), "{at}");
    }
}

#[tokio::test]
async fn a_scenario_from_live_decisions_gives_the_same_decisions() {
    let (records, before) = decided(SPIKE);
    let live = live(records);
    let text = live.scenario("default/web").await.unwrap();
    assert!(!text.contains("uid") && !text.contains("status"), "{text}");
    let (_, after) = decided(&text);
    for figure in ["max_replicas", "final_replicas"] {
        let figures = |report: &Value| report["autoscalers"][0]["figures"][figure].clone();
        assert_eq!(figures(&after), figures(&before), "{figure}");
    }
}

#[test]
fn the_oldest_decisions_are_removed_first() {
    let (records, _) = decided(SPIKE);
    let live = live(Vec::new());
    for count in 0..=REMEMBERED_MAX {
        let mut record = records[0].clone();
        record.at_ms = count as i64;
        live.decided(record);
    }
    let decisions = live.decisions();
    assert_eq!((decisions.len(), decisions[0].at_ms), (REMEMBERED_MAX, 1));
}

/// A run whose sync period and tolerance are not the defaults, up to the second 100. By then it has
/// grown from 4 to 6 pods.
fn growing() -> Vec<DecisionRecord> {
    let mut document = scenario(SPIKE);
    for (field, value) in [
        ("controller.syncPeriod", json!("10s")),
        ("controller.tolerance", json!(0.2)),
        ("hpa.spec.maxReplicas", json!(6)),
        ("duration", json!("100s")),
    ] {
        document.set(field, value).unwrap();
    }
    decided(&document.text()).0
}

#[tokio::test]
async fn a_scenario_from_live_decisions_starts_with_their_first_replica_count_and_flags() {
    let mut records = growing();
    // The first decision after a start often has no metrics yet.
    records[0].steps.clear();
    let live = live(records);
    let text = live.scenario("default/web").await.unwrap();
    let made = scenario(&text);
    let value = made.value();
    assert_eq!(value["workloads"][0]["deployment"]["spec"]["replicas"], 4);
    assert_eq!(
        value["controller"],
        json!({"syncPeriod": "10s", "tolerance": 0.2, "profile": "upstream"})
    );
    assert!(made.scenario().unwrap().world().is_ok());
}

#[tokio::test]
async fn an_autoscaler_whose_metrics_ask_for_more_than_its_maximum_is_stuck() {
    let records = growing();
    let grown = records.iter().position(|record| record.to == Some(6));
    let grown = grown.unwrap();
    let origin = records[0].at_ms;
    let since = (records[grown].at_ms - origin) / 1000;
    for (seen, stuck) in [
        (&records[..grown], Value::Null),
        (&records[..], json!({"replicas": 6, "since": since})),
        // It may have been stuck for longer than the decisions reach back.
        (
            &records[grown + 1..],
            json!({"replicas": 6, "since": Value::Null}),
        ),
    ] {
        let sight = live(seen.to_vec()).look(&Look::default()).await;
        let names: &[&str] = if stuck.is_null() {
            &[]
        } else {
            &["default/web"]
        };
        assert_eq!(sight.stuck, names);
        assert_eq!(sight.run.unwrap()["autoscalers"][0]["stuck"], stuck);
    }
}

#[tokio::test]
async fn a_paused_autoscaler_names_the_pause_and_is_not_stuck_at_its_maximum() {
    let mut document = scenario(SPIKE);
    for (field, value) in [
        (
            "hpa.metadata.annotations.autoscaling.flyball.dev/paused",
            json!("all"),
        ),
        ("hpa.spec.maxReplicas", json!(6)),
        ("duration", json!("100s")),
    ] {
        document.set(field, value).unwrap();
    }
    let (records, _) = decided(&document.text());
    let last = records.len() - 1;

    let sight = live(records).look(&Look::default()).await;

    assert_eq!(sight.stuck, [] as [&str; 0]);
    assert_eq!(
        sight.run.unwrap()["autoscalers"][0]["otherwise"][last],
        json!({"kind": "without-option", "option": "option-paused", "replicas": 6})
    );
}

#[tokio::test]
async fn the_table_of_a_reader_ignores_decisions_and_outlasts_a_failure() {
    let scaled = json!({"kind": "ScaledObject", "metadata": {"namespace": "shop", "name": "mail"}});
    let reports = [flyball_explain::report::scaled_object::report_without_hpa(
        &scaled,
    )];
    let live = live(growing());
    let seen = async || json!(live.look(&Look::default()).await);

    live.show_cluster("prod".to_owned());
    assert_eq!(seen().await["rows"], json!([]));

    live.show_reports(&reports, 10);
    let before = seen().await;
    live.show_failure("refused".to_owned(), 20);
    live.show_failure("silent".to_owned(), 30);

    let during = seen().await;
    assert_eq!(during["rows"][0]["autoscaler"], "shop/mail");
    assert_eq!(during["rows"], before["rows"]);
    let state = ["cluster", "read_ms", "failing_since_ms", "error"].map(|key| &during[key]);
    assert_eq!(json!(state), json!(["prod", 10, 20, "silent"]));

    live.show_reports(&reports, 40);
    assert_eq!(seen().await["error"], Value::Null);
}

/// The most replicas of the spike with these metrics, and of the scenario that is made of its decisions, and that scenario.
fn simulated_again(metrics: &Value, load: Value) -> (Value, Value, String) {
    let mut document = scenario(SPIKE);
    document.set("hpa.spec.metrics", metrics.clone()).unwrap();
    document.set("load", load).unwrap();
    let requests = json!({"requests": {"cpu": "500m", "memory": "1Gi"}});
    let container = |name| json!({"name": name, "image": name, "resources": requests});
    let containers = json!([container("app"), container("proxy")]);
    document
        .set("deployment.spec.template.spec.containers", containers)
        .unwrap();

    let (records, before) = decided(&document.text());
    let workload = &document.value()["workloads"][0];
    let text = scenario::of(
        workload["hpa"].clone(),
        workload["deployment"].clone(),
        &records,
        None,
    )
    .unwrap();
    let most = |report: &Value| report["autoscalers"][0]["figures"]["max_replicas"].clone();
    (most(&before), most(&decided(&text).1), text)
}

#[test]
fn a_scenario_from_live_decisions_has_the_load_of_each_metric_or_names_what_it_lacks() {
    let target = json!({"type": "Utilization", "averageUtilization": 80});
    let average = json!({"type": "AverageValue", "averageValue": "10"});
    let resource = |name| json!({"type": "Resource", "resource": {"name": name, "target": target}});
    let of_app = json!({"type": "ContainerResource", "containerResource": {"name": "cpu", "container": "app", "target": target}});
    let pods = json!({"type": "Pods", "pods": {"metric": {"name": "requests"}, "target": average}});
    let external =
        json!({"type": "External", "external": {"metric": {"name": "orders"}, "target": average}});
    let rise = |from: &str, to: &str| json!({"steps": [[0, from], [60, to]]});
    let cpu = json!({"cpu": rise("2", "6400m"), "memory": "1Gi"});

    for (metrics, load, left_out) in [
        (
            json!([resource("memory"), resource("cpu")]),
            cpu.clone(),
            None,
        ),
        (json!([of_app]), cpu.clone(), None),
        (
            json!([resource("memory"), pods]),
            json!({"memory": "1Gi", "pods": {"requests": rise("20", "80")}}),
            None,
        ),
        (
            json!([external]),
            json!({"external": {"orders": rise("20", "80")}}),
            None,
        ),
        (
            json!([resource("cpu"), external]),
            cpu.clone(),
            Some("orders"),
        ),
        (
            json!([of_app, resource("cpu")]),
            cpu,
            Some("cpu of container app"),
        ),
    ] {
        let (before, after, text) = simulated_again(&metrics, load);
        assert_eq!((before, after), (json!(8), json!(8)), "{metrics}");
        let description = scenario(&text).value()["description"].to_string();
        assert_eq!(
            description.contains("left out"),
            left_out.is_some(),
            "{description}"
        );
        assert!(
            description.contains(left_out.unwrap_or_default()),
            "{description}"
        );
    }
}
