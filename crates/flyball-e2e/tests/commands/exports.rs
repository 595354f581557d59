//! Exports of dashboards and load tests as the load of `flyball simulate`.

use flyball_e2e::exports::{folder, ran, simulated};

/// A file with a value for each minute.
fn export(headings: &str, rows: &[&str]) -> tempfile::NamedTempFile {
    let rows = rows.iter().enumerate();
    let rows = rows.map(|(minute, row)| format!("2026-03-02 10:{minute:02}:00,{row}"));
    let file = tempfile::NamedTempFile::new().unwrap();
    let text = format!("Time,{headings}\n{}", rows.collect::<Vec<_>>().join("\n"));
    std::fs::write(&file, text).unwrap();
    file
}

const HUNDREDS: [&str; 8] = ["240", "240", "480", "480", "720", "720", "360", "360"];

#[test]
fn other_columns_and_units_give_the_result_of_the_plain_file() {
    let (expected, messages) = simulated("web.yaml --load load.csv");
    assert!(expected.contains("from 3 to 9 pods"), "{expected}");
    assert_eq!(
        messages,
        "load.csv: table: 8 samples, cpu, one every 1 min, 7 min in all; cpu from 2.4 to 7.2 cores\n\
         assuming that pods start in 2 s (no probes); --set startup=45s changes it\n"
    );
    for (file, note) in [
        ("requests-and-limits", "not used: CPU requests, CPU limits"),
        ("millicores", "converted from millicores"),
        ("address-column", "cpu from 2.4 to 7.2 cores"),
    ] {
        let (out, messages) = simulated(&format!("web.yaml --load {file}.csv"));
        assert_eq!(out, expected, "{file}");
        assert!(messages.contains(note), "{messages}");
        assert!(!messages.contains("warning"), "{messages}");
    }
}

#[test]
fn pods_and_load_tests_are_read_as_they_are_meant() {
    for (manifests, file, range, answer) in [
        ("web", "pod-replaced", "from 4 to 4 cores", "tays at 5 pods"),
        ("requests", "locust", "from 24 to 72", "from 3 to 8 pods"),
        ("requests", "k6", "from 1 to 1", "tays at 2 pods"),
        ("requests", "thousands-with-unit", "to 1440", "to 100 pods"),
    ] {
        let (out, messages) = simulated(&format!("{manifests}.yaml --load {file}.csv"));
        assert!(messages.contains(range), "{messages}");
        assert!(!messages.contains("warning"), "{messages}");
        assert!(out.contains(answer), "{file}: {out}");
    }
}

#[test]
fn flags_choose_the_column_and_the_unit_and_a_factor() {
    let (expected, _) = simulated("web.yaml --load load.csv");
    let rows = HUNDREDS.map(|value| format!("{value},{value}0"));
    let file = export("blue,green", &rows.each_ref().map(String::as_str));
    let load = format!("web.yaml --load {}", file.path().display());
    let (code, _, messages) = ran(&format!("simulate {load}"));
    assert_eq!(code, Some(2), "{messages}");
    assert!(messages.contains("blue, green; choose"), "{messages}");
    for flags in [
        "--load-column green --load-unit millicores",
        "--load-column blue --load-unit percent",
        "--load-column 'b*' --load-factor 0.01",
    ] {
        assert_eq!(simulated(&format!("{load} {flags}")).0, expected, "{flags}");
    }
    let (_, messages) = simulated(&format!("{load} --load-column '*' --load-unit m"));
    assert!(messages.contains("from 2.64 to 7.92 cores"), "{messages}");
}

#[test]
fn a_scenario_has_fields_for_the_same_and_every_command_prints_the_reading() {
    let manifests = std::fs::read_to_string(folder().join("web.yaml")).unwrap();
    let (workload, hpa) = manifests.split_once("---\n").unwrap();
    let [workload, hpa] = [workload, hpa].map(|text| text.replace('\n', "\n    "));
    let csv = folder().join("requests-and-limits.csv");
    let curve = format!(
        "{{csv: {}, column: CPU limits, unit: percent, factor: 50}}",
        csv.display()
    );
    let text = format!(
        "duration: 5m\nworkloads:\n- load: {{cpu: {curve}}}\n  deployment:\n    {workload}\n  hpa:\n    {hpa}"
    );
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    for command in ["simulate", "validate", "tune --runs 2000"] {
        let (code, _, messages) = ran(&format!("{command} {}", file.path().display()));
        assert_eq!(code, Some(0), "{messages}");
        assert!(messages.contains("cpu from 4 to 4 cores"), "{messages}");
    }
}

#[test]
fn a_load_that_is_absurd_for_the_workload_gets_a_warning_with_the_likely_unit() {
    let thousands = HUNDREDS.map(|value| format!("{value}0"));
    let unnamed = export("cpu", &thousands.each_ref().map(String::as_str));
    for (load, warning) in [
        (unnamed.path().to_str().unwrap(), "probably millicores"),
        ("900", "write m after the number"),
        ("2 --load memory=512", "write Mi after the number"),
    ] {
        let (_, messages) = simulated(&format!("two-metrics.yaml --load {load}"));
        let mut warnings = messages.lines().filter(|it| it.starts_with("warning: "));
        assert!(warnings.any(|it| it.contains(warning)), "{messages}");
    }
}

#[test]
fn a_factor_multiplies_a_measured_load_in_any_order() {
    let doubled = ["4.8", "4.8", "9.6", "9.6", "14.4", "14.4", "7.2", "7.2"];
    let doubled = export("cpu", &doubled);
    for source in ["web.yaml", "article-ramp"] {
        let (expected, _) = simulated(&format!("{source} --load {}", doubled.path().display()));
        for loads in ["load.csv --load x2", "x2 --load load.csv"] {
            let (out, messages) = simulated(&format!("{source} --load {loads}"));
            assert_eq!(out, expected, "{source} {loads}");
            assert!(messages.contains("from 4.8 to 14.4 cores"), "{messages}");
        }
    }
}

#[test]
fn a_load_or_flag_without_an_effect_is_an_error() {
    for (loads, why) in [
        ("load.csv --load 3", "cpu has a load already"),
        ("x2 --load-unit millicores", "are for a file"),
        ("load.csv --load-column web", "there is no column web"),
    ] {
        let (code, _, messages) = ran(&format!("simulate web.yaml --load {loads}"));
        assert_eq!(code, Some(2), "{messages}");
        assert!(messages.contains(why), "{messages}");
    }
}

#[test]
fn an_autoscaler_with_only_memory_takes_a_load_for_it() {
    let manifests = std::fs::read_to_string(folder().join("web.yaml")).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    let manifests = manifests.replace("cpu", "memory").replace("\"1\"", "1Gi");
    std::fs::write(&file, manifests).unwrap();
    let load = export("Memory (MiB)", &["2400", "2400"]);
    let file = file.path().display();
    let load = load.path().display();
    let (out, messages) = simulated(&format!("{file} --load memory={load}"));
    assert!(messages.contains("from 2400 to 2400 MiB"), "{messages}");
    assert!(out.contains("tays at 3 pods"), "{out}");
}

#[test]
fn no_workload_is_needed_if_no_metric_reads_requests() {
    let (out, messages) = simulated("external.yaml --load 300..500");
    assert!(out.contains("from 1 to 9 pods"), "{out}");
    assert!(messages.contains("has the type Value"), "{messages}");
    let (code, _, messages) = ran("tune external.yaml --load 300..390 --runs 2000");
    assert_eq!(code, Some(0), "{messages}");
}

#[test]
fn a_problem_in_manifests_has_the_file_and_line_of_its_object() {
    let manifests = std::fs::read_to_string(folder().join("web.yaml")).unwrap();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, manifests.replace("name: app", "name: App")).unwrap();
    let file = file.path().display();
    let (code, _, messages) = ran(&format!("simulate {file} --load x3"));
    assert_ne!(code, Some(0));
    assert!(messages.contains(&format!("{file}:13:")), "{messages}");
}

#[test]
fn the_present_load_is_that_of_the_pods_that_exist() {
    // A quota allows 3 of 12 pods, and each of them uses 1600m. That is the load of 6 pods.
    let dump = r"
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 12
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: app, image: web, resources: {requests: {cpu: 1}}}]}
status: {replicas: 3}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 200
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
status:
  currentReplicas: 12
  desiredReplicas: 12
  currentMetrics: [{type: Resource, resource: {name: cpu, current: {averageValue: 1600m}}}]
";
    let file = tempfile::NamedTempFile::with_suffix(".yaml").unwrap();
    std::fs::write(&file, dump).unwrap();
    let (out, _) = simulated(&format!("{} --load x3", file.path().display()));
    assert!(out.contains("from 12 to 18 pods"), "{out}");
}

#[test]
fn an_application_is_named_and_gets_no_second_autoscaler() {
    let file = tempfile::NamedTempFile::with_suffix(".yaml").unwrap();
    let text = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: shop}}";
    std::fs::write(&file, text).unwrap();

    let (code, _, messages) = ran(&format!("tune {} --load x3", file.path().display()));
    assert_eq!(code, Some(6), "{messages}");
    let cause = "the Application shop, but not the manifests that it installs";
    assert!(messages.contains(cause), "{messages}");
}

#[test]
fn a_run_whose_syncs_would_not_fit_into_memory_is_refused() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "days,cpu\n0,1\n10,1\n").unwrap();

    let load = file.path().display();
    let (code, _, messages) = ran(&format!(
        "simulate web.yaml --load {load} --set period=3 -o yaml"
    ));
    assert_eq!(code, Some(2), "{messages}");
    assert!(messages.contains("288000 syncs"), "{messages}");
}
