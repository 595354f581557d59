//! `flyball backtest` with a real Prometheus, whose history the upstream controller has made (`conformance/backtest`).

mod access;
mod backlog;
mod cuts;
mod fixed;
mod live;
mod pods;
mod reading;
mod repository;
mod requests;
mod same_change;
mod scheduled;
mod secrets;
mod server;
mod services;
mod sizes;
mod timeline;
mod verdict;
mod weekly;
mod whole_cluster;
mod written;

use std::fs;

use flyball_e2e::process::{flyball, run, workspace};
use serde_json::{Value, json};

use crate::kubectl::Cluster;
use server::{Prometheus, history};

/// The cases whose replays agree with the record.
const FITTING: [&str; 7] = [
    "web",
    "web-canary",
    "edited",
    "store",
    "throttled",
    "worker",
    "troubled",
];

fn row<'r>(report: &'r Value, name: &str) -> &'r Value {
    let lists = ["autoscalers", "workloads"].map(|list| report[list].as_array().unwrap());
    let mut rows = lists.into_iter().flatten();
    rows.find(|row| row["name"] == name).unwrap()
}

fn number(row: &Value, pointer: &str) -> f64 {
    let found = row.pointer(pointer).and_then(Value::as_f64);
    found.unwrap_or_else(|| panic!("no {pointer} in {row:#}"))
}

#[track_caller]
fn assert_fits(row: &Value) {
    assert!(number(row, "/fit/agreeing_percent") >= 95.0, "{row:#}");
    assert!(
        number(row, "/fit/pod_hours_percent").abs() <= 3.0,
        "{row:#}"
    );
}

/// The workload and the autoscaler of a case.
fn manifests(name: &str) -> Value {
    let file = history().join(format!("manifests/{name}.json"));
    serde_json::from_slice(&fs::read(file).unwrap()).unwrap()
}

#[test]
fn replays_agree_with_the_genuine_controller_or_name_the_cause() {
    let report = Prometheus::with_history(&[]).report("");
    assert_eq!(report["missing"], json!([]));
    for name in FITTING {
        assert_fits(row(&report, name));
        let startup = number(row(&report, name), "/startup_seconds");
        assert!((24.0..=36.0).contains(&startup), "{name}: {startup}");
    }
    for (name, cause) in [
        ("by-hand", "probably manual scaling"),
        ("new-behavior", "behavior was probably edited"),
        ("gaps", "the record has gaps"),
    ] {
        let row = row(&report, name);
        assert_eq!(row["outcome"], "no-fit", "{row:#}");
        assert!(
            row["summary"].as_str().unwrap().starts_with(cause),
            "{row:#}"
        );
        assert_eq!([&row["patch"], &row["today"]], [&Value::Null; 2]);
    }
}

#[test]
fn advice_leaves_alone_what_the_record_cannot_show() {
    let prometheus = Prometheus::with_history(&[]);
    let report = prometheus.report("throttled --since 90m --search-time 1h");
    let throttled = row(&report, "throttled");
    assert!(
        throttled["notes"].to_string().contains("no saving"),
        "{throttled:#}"
    );
    assert!(number(throttled, "/changed/pod_hours") >= number(throttled, "/today/pod_hours"));
    assert_eq!(throttled["today"]["overload"], "near the limit");
    assert_eq!(throttled["searched"], true);
    let report = prometheus.report("store worker");
    let memory = &row(&report, "store")["patch"]["spec"]["metrics"][0]["resource"];
    assert!(
        memory.is_null() || memory["target"]["averageValue"] == "800Mi",
        "{memory}"
    );
    let worker = row(&report, "worker");
    assert_eq!(
        [&worker["kind"], &worker["searched"]],
        [&json!("ScaledObject"), &json!(false)]
    );
    assert!(!worker["patch"].to_string().contains("minReplicaCount"));
}

#[test]
fn each_installation_gives_the_right_answer_or_names_what_is_missing() {
    const TARGET: &str = "kube_horizontalpodautoscaler_spec_target_metric";
    const READY: &str = "kube_pod_status_ready_time";
    let prometheus = Prometheus::with_history(&[]);
    let whole = number(row(&prometheus.report("web"), "web"), "/today/pod_hours");
    for (installation, step, missing) in [
        ("slow", 60, &[][..]),
        ("twice", 30, &[]),
        ("exported", 30, &[]),
        ("grafana", 60, &[TARGET, "kube_pod_status_ready", READY]),
        ("azure", 30, &[TARGET, READY]),
        ("openshift", 30, &[TARGET, "kube_pod_created", READY]),
        (
            "without-cadvisor",
            30,
            &["container_cpu_usage_seconds_total"],
        ),
    ] {
        let report = prometheus.report(&format!("web --cluster-label cluster={installation}"));
        let named = report["missing"].as_array().unwrap().iter();
        let named: Vec<_> = named.map(|one| one["series"].as_str().unwrap()).collect();
        assert_eq!(
            (&report["step_seconds"], &named[..]),
            (&json!(step), missing)
        );
        assert_fits(row(&report, "web"));
        let hours = number(row(&report, "web"), "/today/pod_hours");
        assert!(
            (hours / whole - 1.0).abs() < 0.03,
            "{installation}: {hours}"
        );
    }
    for (label, advice) in [
        ("cluster=without-state", "scrape kube-state-metrics"),
        ("job=kubelet", "choose one with --cluster-label"),
        (
            "cluster=two-clusters",
            "(east, west): choose one with --cluster-label k8s_cluster=NAME",
        ),
    ] {
        let (code, _, error) = run(&mut prometheus.backtest(&format!("--cluster-label {label}")));
        assert!(code == Some(5) && error.contains(advice), "{error}");
    }
}

#[test]
fn a_gap_at_the_end_is_left_out() {
    let prometheus = Prometheus::with_history(&[]);
    for until in ["00:04", "00:30"] {
        let report = prometheus.report(&format!("web --until 2026-03-02T{until}:00Z"));
        assert_eq!(
            [&report["step_seconds"], &report["missing"]],
            [&json!(30), &json!([])]
        );
        assert_fits(row(&report, "web"));
    }
}

#[test]
fn a_patch_for_a_cluster_gives_the_promised_figures() {
    let prometheus = Prometheus::with_history(&[]);
    let cluster = Cluster::plane();
    cluster.ok("create namespace shop");
    cluster.apply(&manifests("web").to_string());
    let live = format!(
        "-n shop --kubeconfig {}",
        cluster.data().join("kubeconfig").display()
    );
    let before = prometheus.report(&format!("{live} --peak 80 --patches patches"));
    assert_eq!(row(&before, "web")["outcome"], "change");
    let patch = prometheus.path("patches/shop_hpa_web.yaml");
    let patch = format!("--type merge --patch-file {}", patch.display());
    let changed = cluster.ok(&format!(
        "patch hpa web -n shop {patch} --dry-run=client -oyaml"
    ));
    fs::write(prometheus.path("new.yaml"), changed).unwrap();
    let after = prometheus.report(&format!("{live} --with new.yaml --allow-overload 1h"));
    assert_eq!(
        row(&after, "web")["changed"],
        row(&before, "web")["changed"]
    );
}

#[test]
fn a_proposal_decides_the_exit_code() {
    let prometheus = Prometheus::with_history(&[]);
    let limit = "/items/0/spec/template/spec/containers/0/resources/limits/cpu";
    for (name, field, value, expected, words) in [
        (
            "web",
            "/items/1/spec/minReplicas",
            json!(8),
            0,
            "acceptable",
        ),
        (
            "web",
            "/items/1/spec/minReplicas",
            json!(30),
            1,
            "more cost",
        ),
        (
            "web",
            "/items/1/spec/maxReplicas",
            json!(0),
            6,
            "It is invalid",
        ),
        (
            "web-canary",
            "/items/1/spec/maxReplicas",
            json!(2),
            1,
            "more overload",
        ),
        ("throttled", limit, json!("2"), 0, "acceptable"),
        (
            "by-hand",
            "/items/1/spec/minReplicas",
            json!(3),
            6,
            "does not fit",
        ),
        (
            "web",
            "/items/1/metadata/name",
            json!("new"),
            6,
            "has no past",
        ),
    ] {
        let mut proposal = manifests(name);
        *proposal.pointer_mut(field).unwrap() = value;
        fs::write(prometheus.path("new.json"), proposal.to_string()).unwrap();
        let (code, out, error) = run(&mut prometheus.backtest("--with new.json"));
        assert!(
            code == Some(expected) && out.contains(words),
            "{name} {field}: {code:?}\n{out}{error}"
        );
    }
}

#[test]
fn a_saved_scenario_has_the_recorded_load() {
    let prometheus = Prometheus::with_history(&[]);
    let report = prometheus.report("web --scenarios saved");
    let scenario = prometheus.path("saved/shop_hpa_web.json");
    let (code, out, error) = run(flyball().args(["simulate", "-ojson"]).arg(scenario));
    assert_eq!(code, Some(0), "{error}");
    let hours = number(row(&report, "web"), "/today/pod_hours");
    let simulated = number(&serde_json::from_str(&out).unwrap(), "/results/0/pod_hours");
    assert!((simulated - hours).abs() < 0.1, "{simulated} {hours}");
}

#[test]
fn names_stay_text_in_queries_and_reports() {
    let prometheus = Prometheus::with_history(&[]);
    let mut odd = manifests("web");
    odd["items"][1]["metadata"]["name"] = json!("=<b>\"} or up{a=\"\u{1b}");
    fs::write(prometheus.path("odd.json"), odd.to_string()).unwrap();
    let (code, out, error) =
        run(&mut prometheus.backtest("-f odd.json --report r.html --csv r.csv"));
    assert_eq!(code, Some(0), "{error}");
    assert!(
        out.contains("Prometheus has no") && !out.contains('\u{1b}'),
        "{out}"
    );
    let read = |name| fs::read_to_string(prometheus.path(name)).unwrap();
    assert!(read("r.html").contains("=&lt;b&gt;") && !read("r.html").contains("<b>"));
    assert!(read("r.csv").contains(",\"'=<b>"), "{}", read("r.csv"));
}

#[test]
fn the_manual_shows_the_real_table() {
    let names = "web store throttled by-hand --peak 80";
    let (_, out, error) = run(&mut Prometheus::with_history(&[]).backtest(names));
    // The page leaves out the notes below the table.
    let (end, _) = out.match_indices("\n\n").nth(1).expect(&error);
    let table = &out[..=end];

    let page = workspace().join("docs/backtest.md");
    let text = fs::read_to_string(&page).unwrap();
    let (before, rest) = text.split_once("```text\n").unwrap();
    let (_, after) = rest.split_once("```\n").unwrap();

    expect_test::expect_file![page]
        .assert_eq(&format!("{before}```text\n{table}...\n```\n{after}"));
}
