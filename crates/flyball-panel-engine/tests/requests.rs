//! Requests as the page sends them. `flyball-panel` tests more of them through its server.
#![expect(clippy::unwrap_used, reason = "a test fails by a panic")]

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flyball_panel_engine::{Background, presets, respond, respond_with};
use serde_json::{Value, json};

const RAMP: &str = include_str!("../../../scenarios/article-ramp.yaml");

/// Everything that must stay on the machine has the word `secret`.
const WORKER: &str = "
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker, labels: {team: secret}, annotations: {owner: secret}}
spec:
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker, customer: secret}, annotations: {vault: secret}}
    spec:
      serviceAccountName: secret
      containers:
      - name: app
        image: secret.example/app
        args: [--token=secret]
        env: [{name: KEY, value: secret}]
        resources: {requests: {cpu: 500m}, limits: {cpu: 1}}
        readinessProbe: {httpGet: {path: /secret, port: 80}, initialDelaySeconds: 40}
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: worker}
spec:
  scaleTargetRef: {name: worker, envSourceContainerName: secret}
  minReplicaCount: 2
  advanced: {horizontalPodAutoscalerConfig: {behavior: {scaleDown: {stabilizationWindowSeconds: 60}}}}
  triggers:
  - type: prometheus
    authenticationRef: {name: secret}
    metadata: {serverAddress: 'http://secret.example', query: sum(secret), threshold: '20'}
";

fn ask(route: &str, request: Value) -> Value {
    serde_json::from_str(&respond(route, request).unwrap().text).unwrap()
}

/// The first twenty minutes of a run.
fn results(text: &str) -> [Value; 2] {
    let mut answer = ask(
        "simulate",
        json!({"text": text, "changes": {"duration": 1200}}),
    );
    assert_eq!(answer["problems"], json!([]), "{text}");
    ["run", "outcomes"].map(|field| answer[field].take())
}

fn linked(text: &str) -> String {
    respond("export/link", json!({"text": text})).unwrap().text
}

fn service(files: &[(&str, &str)]) -> Value {
    let file = |(name, text): &(&str, &str)| json!({"name": name, "base64": STANDARD.encode(text)});
    ask(
        "service",
        json!({"files": files.iter().map(file).collect::<Value>()}),
    )
}

#[test]
fn the_scenario_of_a_link_gives_the_same_run() {
    for preset in presets(None) {
        let is_same = results(&linked(&preset.text)) == results(&preset.text);
        assert!(is_same, "{}", preset.name);
    }
}

#[test]
fn a_link_keeps_the_annotations_of_the_simulator() {
    let text = include_str!("../../../fixtures/options/resizing.yaml");
    assert_eq!(results(&linked(text)), results(text));
    let without = text.replace("flyball.dev/", "example.com/");
    assert_ne!(results(&without), results(text));
}

#[test]
fn a_link_has_nothing_that_a_simulation_does_not_read() {
    let made = service(&[("worker.yaml", WORKER)]);
    let text = made["text"].as_str().unwrap();
    let link = linked(text);
    assert!(
        text.contains("secret") && !link.contains("secret"),
        "{link}"
    );
    assert_eq!(results(&link), results(text));
}

#[test]
fn a_curve_has_the_figures_that_its_slider_gives() {
    let run = json!({"text": RAMP, "changes": {"tolerance": 0.2}});
    let sliders = json!({"startup": [5, 240], "target": [50, 0]});
    let curves = ask(
        "curves",
        json!({"run": run, "autoscaler": 0, "sliders": sliders}),
    );
    for (name, index) in [("startup", 0), ("startup", 1), ("target", 0)] {
        let mut moved = run.clone();
        moved["changes"][name] = sliders[name][index].clone();
        let figures = &ask("simulate", moved)["outcomes"][0]["figures"];
        for figure in ["overload_seconds", "pod_seconds"] {
            assert_eq!(curves[name][index][figure], figures[figure], "{name}");
        }
    }
    assert!(
        curves["target"][1].is_null(),
        "a target of 0 is not allowed"
    );
}

#[test]
fn too_many_points_of_curves_are_refused() {
    let sliders = json!({"startup": vec![5; 201]});
    let request = json!({"run": {"text": RAMP}, "autoscaler": 0, "sliders": sliders});
    assert!(respond("curves", request).is_err());
}

#[test]
fn each_setting_of_a_search_gives_its_figures_also_after_controls_were_moved() {
    let changes = json!({"target": 95, "window": 600, "traffic": "spike"});
    let found = &ask("better", json!({"run": {"text": RAMP, "changes": changes}}))["found"];
    let others = found["others"].as_array().unwrap();
    assert_ne!(others.len(), 0);
    let named = [&found["today"], &found["advised"]];
    // There is no advice if today's settings should be kept.
    for setting in others.iter().chain(named).filter(|it| !it.is_null()) {
        let answer = ask(
            "simulate",
            json!({"text": RAMP, "changes": setting["changes"]}),
        );
        for figure in ["overload_seconds", "pod_seconds", "changes"] {
            let shown = &answer["outcomes"][0]["figures"][figure];
            assert_eq!(*shown, setting["figures"][figure], "{setting}");
        }
    }
}

#[test]
fn of_a_long_export_a_week_is_simulated_and_that_is_said() {
    let rows = (0..9 * 24).map(|hour| format!("{},40\n", 1_767_225_600 + hour * 3600));
    let export = format!("time,value\n{}", rows.collect::<String>());
    let made = service(&[("worker.yaml", WORKER), ("load.csv", &export)]);
    assert_eq!(made["roles"], json!(["manifests", "load"]));
    assert!(made["assumed"].to_string().contains("seven days"), "{made}");
    assert_eq!(made["start_ms"], json!(1_767_225_600_000_i64));
    assert!(made["text"].as_str().unwrap().contains("duration: 168h"));
}

#[test]
fn a_link_keeps_the_two_lines_that_leave_scale_down_to_flyball() {
    let final_replicas = |value: &str| {
        let annotation = "autoscaling.flyball.dev/manage-scale-down";
        let spike = include_str!("../../../scenarios/article-spike.yaml");
        let mut scenario =
            flyball_scenario::scenario::read::Document::read(spike.as_bytes(), &|_| {
                Err(String::new())
            })
            .unwrap();
        scenario
            .set(
                &format!("hpa.metadata.annotations.{annotation}"),
                json!(value),
            )
            .unwrap();
        scenario
            .set(
                "hpa.spec.behavior.scaleDown.selectPolicy",
                json!("Disabled"),
            )
            .unwrap();

        let link = respond("export/link", json!({"text": scenario.text()}))
            .unwrap()
            .text;
        let answer = respond("simulate", json!({"text": link})).unwrap().text;
        let answer: Value = serde_json::from_str(&answer).unwrap();
        answer["run"]["autoscalers"][0]["figures"]["final_replicas"]
            .as_i64()
            .unwrap()
    };

    assert!(final_replicas("true") < final_replicas("false"));
}

#[test]
fn the_slider_of_a_target_does_not_move_the_capacity() {
    let run = json!({"text": WORKER, "changes": {"externalTarget": 80}});
    let figures = &ask("simulate", run.clone())["outcomes"][0]["figures"];
    assert_eq!(figures["line"]["per_pod_milli"], 20_000);

    let curves = ask(
        "curves",
        json!({"run": run, "autoscaler": 0, "sliders": {"externalTarget": [80]}}),
    );
    assert_eq!(
        curves["externalTarget"][0]["overload_seconds"],
        figures["overload_seconds"]
    );
}

/// A scenario that has these manifests as they are written.
fn scenario_of(manifests: &str, load: u32) -> String {
    let indented = manifests.replace('\n', "\n    ").replace("  ---", "hpa:");
    format!(
        "duration: 5m\nworkloads:\n- load: {{external: {{s0-prometheus: {load}}}}}\n  deployment:{indented}"
    )
}

#[test]
fn a_backlog_gets_no_advice_also_from_a_link_without_its_query() {
    let backlog = WORKER.replace("sum(secret)", "sum(secret_backlog)");
    let link = linked(&scenario_of(&backlog, 9000));
    assert!(!link.contains("secret"), "{link}");

    let found = &ask("better", json!({"run": {"text": link}}))["found"];
    assert_eq!(
        found["verdict"]["backlog"]["metric"], "s0-prometheus",
        "{found}"
    );
    assert!(found["advised"].is_null());
}

/// The patch for a target of 80 and a minimum of 3.
fn patch_of(text: &str) -> String {
    let tuned =
        json!({"spec.metrics[0].external.target.averageValue": "80", "spec.minReplicas": 3});
    let changes = json!({"tuned": tuned, "duration": 300});

    let response = ask("better", json!({"run": {"text": text, "changes": changes}}));
    let patch = &response["found"]["today"]["patch"];
    assert!(patch.is_string(), "{response}");

    patch.as_str().unwrap().to_owned()
}

fn changes_nothing(patch: &str) -> bool {
    patch.lines().all(|line| line.starts_with('#'))
}

#[test]
fn the_patch_for_a_trigger_names_only_the_changed_field() {
    let scenario = scenario_of(WORKER, 90);

    for patch in [patch_of(&scenario), patch_of(&linked(&scenario))] {
        assert!(
            changes_nothing(&patch) && !patch.contains("secret"),
            "{patch}"
        );
        assert!(
            patch.contains("spec.triggers[0].metadata.threshold: \"80\""),
            "{patch}"
        );
    }
}

#[test]
fn a_link_has_the_name_of_a_metric_but_not_the_url_that_it_is_made_of() {
    let (start, _) = WORKER.split_once("  - type: prometheus").unwrap();
    let queue =
        "{queueURL: 'https://sqs.example/secret/mail', queueLength: '5', awsRegion: secret}";
    let manifests = format!("{start}  - {{type: aws-sqs-queue, metadata: {queue}}}\n");
    let scenario = scenario_of(&manifests, 40).replace("s0-prometheus", "s0-aws-sqs-mail");

    let link = linked(&scenario);

    assert!(!link.contains("secret"), "{link}");
    assert_eq!(results(&link), results(&scenario));
}

#[test]
fn a_shared_scenario_has_the_changes_of_the_controls() {
    let request = json!({"text": RAMP, "changes": {"tolerance": 0.25}});

    let shared = respond("export/link", request).unwrap().text;

    assert!(shared.contains("tolerance: 0.25"), "{shared}");
}

#[test]
fn a_pasted_scaled_object_gets_no_patch_for_an_hpa() {
    let patch = patch_of(WORKER);

    assert!(changes_nothing(&patch), "{patch}");
    assert!(patch.contains("spec.minReplicaCount: 3"), "{patch}");
}

#[test]
fn the_target_of_a_pasted_scaled_object_is_named_by_its_trigger() {
    // KEDA sorts the metrics, so the first metric is that of the second trigger.
    let cpu = "  triggers:\n  - {type: cpu, metricType: Utilization, metadata: {value: '70'}}\n";
    let patch = patch_of(&WORKER.replace("  triggers:\n", cpu));

    assert!(
        patch.contains("spec.triggers[1].metadata.<threshold>: \"80\""),
        "{patch}"
    );
}

#[test]
fn an_export_whose_replicas_contradict_the_run_is_named() {
    for (replicas, is_contradicted) in [(10, false), (4, true)] {
        let export = format!("seconds,value,replicas\n0,200,{replicas}\n600,200,{replicas}\n");
        let made = service(&[("worker.yaml", WORKER), ("load.csv", &export)]);
        assert_eq!(made["contradiction"].is_string(), is_contradicted, "{made}");
    }
}

#[test]
fn a_search_reports_its_progress_and_ends_when_it_is_told_to() {
    let mut reported = Vec::new();
    let mut go_on = |percent| {
        reported.push(percent);
        percent == 0
    };
    let request = json!({"run": {"text": RAMP}});

    let response = respond_with("better", request, &Background::default(), &mut go_on).unwrap();

    assert_eq!(response.text, r#"{"problem":"the search was stopped"}"#);
    assert!(matches!(reported[..], [0, 1..90]), "{reported:?}");
}
