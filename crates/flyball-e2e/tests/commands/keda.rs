//! ScaledObjects in `simulate`, `tune` and `lint`. `recorded` compares them with KEDA's own code.

mod recorded;

use std::fs;

use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};

const DEPLOYMENT: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: app, image: example/app:1, resources: {requests: {cpu: '1'}}}
---
";

const TIMETABLE: &str = "\
minReplicaCount: 3
  maxReplicaCount: 40
  triggers:
  - type: cron
    metadata: {timezone: Etc/UTC, start: 0 7 * * *, end: 0 19 * * *, desiredReplicas: '30'}
  - {type: cpu, metricType: Utilization, metadata: {value: '70'}}";

/// A ScaledObject with these fields in its spec.
fn scaled(spec: &str) -> String {
    let head = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}";
    format!("{head}\nspec:\n  scaleTargetRef: {{name: web}}\n  {spec}\n")
}

/// The same with annotations, separated by commas.
fn annotated(spec: &str, annotations: &str) -> String {
    let metadata = format!("{{name: web, annotations: {{{annotations}}}}}");
    scaled(spec).replacen("{name: web}", &metadata, 1)
}

/// Runs a command on a file with this text: exit code, stdout, stderr.
fn on_file(text: &str, words: &str) -> (Option<i32>, String, String) {
    let file = tempfile::Builder::new().suffix(".yaml").tempfile().unwrap();
    fs::write(&file, text).unwrap();
    run(flyball().args(words.split(' ')).arg(file.path()))
}

/// The report of a simulation, and its notes.
fn simulate(text: &str, flags: &str) -> (Value, String) {
    let (code, out, notes) = on_file(text, format!("simulate -o json {flags}").trim());
    assert_eq!(code, Some(0), "{text}\n{notes}");
    (serde_json::from_str(&out).unwrap(), notes)
}

/// The findings of `lint` as `rule field: help`, and its notes.
fn lint(text: &str) -> (Vec<String>, String) {
    let (_, out, notes) = on_file(text, "lint -o json");
    let report: Value = serde_json::from_str(&out).unwrap();
    let line = |finding: &Value| {
        let text = |name: &str| finding[name].as_str().unwrap();
        format!("{} {}: {}", text("rule"), text("field"), text("help"))
    };
    let findings = report["findings"].as_array().unwrap().iter().map(line);
    (findings.collect(), notes)
}

/// Each second after which the replica count was different, with that count.
fn sizes(report: &Value) -> Value {
    let syncs = report["autoscalers"][0]["syncs"].as_array().unwrap();
    let seconds = syncs.chunk_by(|one, next| one["at"] == next["at"]);
    let changes = seconds.filter_map(|all| {
        let first = all.first()?;
        let last = all.last()?;
        (first["from"] != last["to"]).then(|| json!([last["at"], last["to"]]))
    });
    changes.collect()
}

fn summary(report: &Value) -> &str {
    report["autoscalers"][0]["summary"].as_str().unwrap()
}

#[test]
fn the_target_of_pulsar_is_its_backlog() {
    let spec = "triggers: [{type: pulsar, metadata: {topic: orders, subscription: web, msgBacklogThreshold: '20'}}]";
    let text = DEPLOYMENT.to_owned() + &scaled(spec);
    let (report, _) = simulate(&text, "--load 20..60");
    let summary = summary(&report);
    assert!(
        summary.starts_with("Scales up from 1 to 3 pods"),
        "{summary}"
    );
    let (_, notes) = lint(&text);
    assert!(!notes.contains("not checked"), "{notes}");
}

#[test]
fn a_scaled_object_gets_as_many_pods_as_with_keda() {
    let jobs =
        "triggers: [{type: prometheus, name: jobs, metadata: {query: sum(jobs), threshold: '10'}}]";
    let formula =
        format!("advanced: {{scalingModifiers: {{formula: jobs, target: '50'}}}}\n  {jobs}");
    let kafka = "triggers: [{type: kafka, metadata: {topic: jobs}}]";
    let activemq = "triggers: [{type: activemq, metadata: {targetQueueSize: '20'}}]";
    let workload = DEPLOYMENT.replace("  selector:", "  replicas: 2\n  selector:");

    for (spec, annotations, with_keda) in [
        (jobs, "", 20.0),
        (&formula, "", 4.0),
        (jobs, "autoscaling.keda.sh/paused-scale-out: 'true'", 2.0),
        (kafka, "", 20.0),
        (activemq, "", 10.0),
    ] {
        let scaled = annotated(&format!("minReplicaCount: 2\n  {spec}"), annotations);
        let (report, _) = simulate(&format!("{workload}{scaled}"), "--load 20..200");

        // The tolerance can leave a tenth fewer.
        let most = &report["autoscalers"][0]["figures"]["max_replicas"];
        let right = with_keda / 1.1..=with_keda;
        assert!(right.contains(&most.as_f64().unwrap()), "{most}: {scaled}");
    }
}

#[test]
fn lint_warns_if_keda_scales_to_zero_in_spite_of_an_option_and_only_then() {
    let busy = "autoscaling.flyball.dev/scale-down-order: least-loaded, \
        autoscaling.flyball.dev/scale-down-metric: jobs, autoscaling.flyball.dev/busy-above: '0'";
    let schedule = "autoscaling.flyball.dev/schedule: 9 from 0 0 * * * to 0 18 * * * in UTC";
    let trigger = "{type: redis, name: waiting, metadata: {address: 'r:1', listName: mail, listLength: '10'}}";
    // The queue runs empty, and three workers stay busy.
    let load = "{external: {waiting: {steps: [[0, 80], [1m, 0]]}}, pods: {jobs: 3}}";
    let workload = DEPLOYMENT.replace("---\n", "").replace('\n', "\n    ");

    for option in [busy, schedule] {
        for (minimum, goes_to_zero) in [("", true), ("minReplicaCount: 1\n  ", false)] {
            let annotations = format!("{option}, flyball.dev/start-time: '2026-03-02T08:00'");
            let scaled = annotated(&format!("{minimum}triggers: [{trigger}]"), &annotations);
            let hpa = scaled.replace('\n', "\n    ");
            let scenario = format!(
                "duration: 12m\nworkloads:\n- load: {load}\n  deployment:\n    {workload}\n  hpa:\n    {hpa}\n"
            );

            let (report, _) = simulate(&scenario, "");
            let left = &report["autoscalers"][0]["figures"]["final_replicas"];
            assert_eq!(left == 0, goes_to_zero, "{left}: {scaled}");

            let (_, out, _) = on_file(&format!("{DEPLOYMENT}{scaled}"), "lint");
            let warns = out.contains("warning[option-bypassed-by-keda]");
            assert_eq!(warns, goes_to_zero, "{out}");
        }
    }
}

#[test]
fn fields_that_a_scaled_object_does_not_have_are_reported() {
    let spec = "\
minReplicaCount: 2
  maxReplicas: 9
  advanced:
    horizontalPodAutoscalerConfig:
      behavior: {scaleDown: {stabilisationWindowSeconds: 600}}
  triggers: [{type: cpu, metricType: Utilization, metadata: {value: '70'}}]";
    let text = DEPLOYMENT.to_owned() + &scaled(spec);
    let (mut findings, _) = lint(&text);
    findings.retain(|finding| finding.starts_with("unknown-field"));
    assert_eq!(
        findings,
        [
            "unknown-field spec.maxReplicas: write maxReplicaCount",
            "unknown-field spec.advanced.horizontalPodAutoscalerConfig.behavior.scaleDown.stabilisationWindowSeconds: write stabilizationWindowSeconds",
        ]
    );
    // A server drops such fields.
    let (report, notes) = simulate(&text, "--load x2");
    assert_eq!(report["autoscalers"][0]["replicas_max"], 100);
    assert!(notes.contains("write maxReplicaCount"), "{notes}");
}

#[test]
fn a_timetable_that_asks_for_no_pods_is_the_only_finding() {
    let night = "\
minReplicaCount: 0
  maxReplicaCount: 1
  triggers:
  - type: cron
    metadata: {timezone: Etc/UTC, start: 0 20 * * *, end: 0 6 * * *, desiredReplicas: '0'}";
    let (findings, _) = lint(&scaled(night));
    assert_eq!(
        findings,
        [
            "keda-refuses spec.triggers[0].metadata.desiredReplicas: a cron trigger can only add pods: write the hours in which they are needed, and at least 1"
        ]
    );
    let day = night.replace("start: 0 20 * * *, end: 0 6", "start: 0 6 * * *, end: 0 20");
    let day = scaled(&day.replace("'0'", "'1'"));
    assert_eq!(lint(&day).0, [""; 0]);
    // It needs no load. The last poll in its hours is at 19:59:30.
    let (report, _) = simulate(&day, "");
    assert_eq!(sizes(&report), json!([[6 * 3600, 1], [20 * 3600 + 270, 0]]));
}

#[test]
fn a_timetable_is_simulated_for_a_day_and_is_no_load() {
    let (report, notes) = simulate(&scaled(TIMETABLE), "--load x1");
    assert_eq!(
        summary(&report),
        "Scales up from 3 to 30 pods and back down to 3; never above the request"
    );
    assert_eq!(sizes(&report)[0], json!([7 * 3600, 6]));
    let start = "0:00 is Thursday 2026-01-01 00:00 in Etc/UTC";
    assert!(notes.contains(start), "{notes}");
    assert!(!notes.contains("s0-cron"), "{notes}");
    let (_, out, _) = on_file(&scaled(TIMETABLE), "lint --show info");
    assert!(
        out.contains("from 28 pods on, 30 is within the tolerance"),
        "{out}"
    );
}

#[test]
fn a_load_may_have_the_name_of_its_trigger() {
    let spec = "\
advanced: {scalingModifiers: {formula: mail + jobs / 2, target: '10'}}
  triggers:
  - {type: prometheus, name: jobs, metadata: {query: sum(jobs)}}
  - {type: redis, name: mail, metadata: {listName: mail}}";
    let (report, _) = simulate(&scaled(spec), "--load mail=0..30 --load jobs=0..400");
    let last = report["autoscalers"][0]["figures"]["final_replicas"].as_i64();
    assert!((21..=23).contains(&last.unwrap()), "{last:?}");
    assert!(summary(&report).starts_with("Scales up from 0 to 2"));
}

#[test]
fn a_load_without_a_name_is_for_the_first_trigger() {
    let spec = "\
minReplicaCount: 1
  triggers:
  - {type: cpu, metricType: Utilization, metadata: {value: '50'}}
  - {type: redis, metadata: {listName: mail}}";
    let (report, _) = simulate(&(DEPLOYMENT.to_owned() + &scaled(spec)), "--load 4");
    assert_eq!(report["workloads"][0]["demand_milli"]["cpu"][0], 4000);
}

#[test]
fn what_cannot_be_simulated_is_named() {
    let kafka = "{type: kafka, name: lag, metadata: {topic: orders}}";
    let external = "{type: external, metadata: {scalerAddress: 'scaler:9090'}}";
    let both = scaled(&format!("triggers: [{kafka}, {external}]"));
    let (_, notes) = simulate(&both, "--load 20..200");
    for part in [
        "one pod for each partition",
        "its own service, so it is left out",
    ] {
        assert!(notes.contains(part), "{notes}");
    }
    let (_, notes) = lint(&both);
    let unchecked = "spec.triggers[1].type of the ScaledObject web is not checked";
    assert!(notes.contains(unchecked), "{notes}");

    let formula = "advanced: {scalingModifiers: {formula: 'bitand(int(lag), 3)', target: '1'}}";
    for (spec, why) in [
        (format!("triggers: [{external}]"), "its own service"),
        (
            format!("{formula}\n  triggers: [{kafka}]"),
            "bitand is not supported",
        ),
    ] {
        let (code, _, error) = on_file(&scaled(&spec), "simulate --load 20");
        assert!(code != Some(0) && error.contains(why), "{error}");
        let (findings, _) = lint(&scaled(&spec));
        assert!(!findings.concat().contains("keda-refuses"), "{findings:?}");
    }
}

#[test]
fn only_a_variable_in_a_target_keeps_a_trigger_from_being_checked() {
    let hub = "triggers: [{type: azure-eventhub, metadata: {consumerGroup: $Default, unprocessedEventThreshold: '9'}}]";
    let (report, _) = simulate(&scaled(hub), "--load 9..27");
    assert!(summary(&report).starts_with("Scales up from 1 to 3 pods"));
    let (findings, notes) = lint(&scaled(&hub.replace("'9'", "$LAG")));
    assert_eq!(findings, [""; 0]);
    assert!(notes.contains("is the variable $LAG"), "{notes}");
}

#[test]
fn a_sweep_changes_the_fields_of_a_scaled_object_in_a_scenario() {
    let workload = DEPLOYMENT.replace("---\n", "").replace('\n', "\n    ");
    let hpa = scaled("triggers: [{type: redis, name: mail, metadata: {listName: mail}}]");
    let hpa = hpa.replace('\n', "\n    ");
    let load = "{queues: {mail: {arrivals: {steps: [[0, 0], [40, 0.1], [100, 0]]}, serves: 1}}}";
    let scenario = format!(
        "duration: 20m\nworkloads:\n- load: {load}\n  deployment:\n    {workload}\n  hpa:\n    {hpa}\n"
    );
    let words = "simulate --sweep hpa.spec.cooldownPeriod=60,660 -o csv";
    let (code, out, notes) = on_file(&scenario, words);
    assert_eq!(code, Some(0), "{notes}");
    let rows: Vec<Vec<&str>> = out.lines().map(|row| row.split(',').collect()).collect();
    let cost = rows[0]
        .iter()
        .position(|name| *name == "pod_seconds")
        .unwrap();
    let cost = |row: usize| rows[row][cost].parse::<i64>().unwrap();
    assert_eq!(cost(2) - cost(1), 600, "{out}");
}

#[test]
fn tune_leaves_the_target_of_a_timetable_alone() {
    let spec = TIMETABLE
        .replace("0 7 * * *", "2 * * * *")
        .replace("0 19 * * *", "9 * * * *");
    let workload = DEPLOYMENT.replace("---\n", "").replace('\n', "\n    ");
    let hpa = scaled(&spec).replace('\n', "\n    ");
    let scenario = format!(
        "duration: 20m\nworkloads:\n- load: {{cpu: 2}}\n  deployment:\n    {workload}\n  hpa:\n    {hpa}\n"
    );
    let (code, out, notes) = on_file(&scenario, "tune --runs 200");
    assert_eq!(code, Some(0), "{notes}");
    assert!(!out.contains("averageValue"), "{out}");
}

#[test]
fn an_object_of_keda_1_is_refused_for_that_and_not_for_its_fields() {
    let trigger =
        "triggers: [{type: azure-servicebus, metadata: {queueName: a, queueLength: '5'}}]";
    let renamed = scaled(trigger).replace("Ref: {name:", "Ref: {deploymentName:");
    let old = renamed.replace("keda.sh", "keda.k8s.io");
    let (findings, _) = lint(&format!("{DEPLOYMENT}{old}"));
    let errors = findings.iter().filter(|one| one.starts_with("keda-"));
    let errors: Vec<_> = errors.filter_map(|one| one.split(',').next()).collect();
    assert_eq!(errors, ["keda-refuses apiVersion: write keda.sh/v1alpha1"]);
    for (text, why) in [(old, "KEDA 1"), (renamed, "name is missing")] {
        let (code, out, notes) = on_file(&text, "simulate --load x3");
        assert_eq!(code, Some(6));
        assert!((out + &notes).contains(why), "{notes}");
        assert!(!notes.contains("image"), "{notes}");
    }
}

#[test]
fn the_http_add_on_takes_its_target_from_the_route_and_none_is_guessed() {
    let spec = "triggers: [{type: external-push, metadata: {interceptorRoute: shop}}]";
    let fast = "{name: web, annotations: {autoscaling.flyball.dev/sync-period-seconds: '3'}}\nspec";
    let alone = DEPLOYMENT.to_owned() + &scaled(spec).replacen("{name: web}\nspec", fast, 1);
    let route = "---\napiVersion: http.keda.sh/v1beta1\nkind: InterceptorRoute\nmetadata: {name: shop}\n\
                 spec: {scalingMetric: {concurrency: {targetValue: 20}}}\n";
    let (report, _) = simulate(&(alone.clone() + route), "--load 20..100");
    assert_eq!(report["autoscalers"][0]["figures"]["final_replicas"], 5);
    let (code, _, why) = on_file(&alone, "simulate --load 20..100");
    assert!(code == Some(6) && why.contains("is missing"), "{why}");
    let (findings, notes) = lint(&alone);
    assert!(notes.contains("InterceptorRoute shop"), "{notes}");
    let findings = findings.concat();
    assert!(!findings.contains("below-metric-window"), "{findings}");
}
