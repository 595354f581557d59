//! What `flyball simulate` calls overload, and the advice of `flyball tune`, for manifests and generated loads.

use std::fmt::Write as _;
use std::fs;

use flyball_e2e::process::{flyball, run, workspace};
use flyball_e2e::words::words;
use serde_json::Value;
use tempfile::TempDir;

const DEPLOYMENT: &str = "apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: app
        image: example/web:1
        readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 30}
        resources: {requests: {cpu: 250m}, limits: {cpu: 500m}}
";

const HPA: &str = "apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2 # one for each zone
  maxReplicas: 100
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
";

const SCALED_OBJECT: &str = "apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web}
spec:
  scaleTargetRef: {name: web}
  minReplicaCount: 2 # one for each zone
  triggers:
  - type: cpu
    metricType: Utilization
    metadata: {value: '70'}
";

struct Files(TempDir);

impl Files {
    /// `web.yaml` with the Deployment and this autoscaler.
    fn new(autoscaler: &str) -> Self {
        let files = Self(TempDir::new().unwrap());
        files.write("web.yaml", &format!("{DEPLOYMENT}---\n{autoscaler}"));
        files
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.path().join(name), text).unwrap();
    }

    /// `load.csv`, which begins on 2026-03-02 at 06:00 and has the cores for each of its seconds.
    fn export(&self, seconds: usize, step: usize, cores: impl Fn(usize) -> f64) {
        let mut text = "time,cpu cores\n".to_owned();
        for second in (0..=seconds).step_by(step) {
            writeln!(text, "{},{:.3}", 1_772_431_200 + second, cores(second)).unwrap();
        }
        self.write("load.csv", &text);
    }

    fn ran(&self, line: &str) -> (Option<i32>, String, String) {
        run(flyball().current_dir(&self.0).args(words(line)))
    }

    #[track_caller]
    fn out(&self, line: &str) -> String {
        let (code, out, messages) = self.ran(line);
        assert_eq!(code, Some(0), "{line}\n{messages}");
        out
    }

    #[track_caller]
    fn json(&self, line: &str) -> Value {
        let out = self.out(&format!("{line} -o json"));
        serde_json::from_str(out.lines().next().unwrap()).unwrap()
    }
}

/// Four cores, and ten for four minutes in every twenty.
fn bursts(second: usize) -> f64 {
    if (600..840).contains(&(second % 1200)) {
        10.0
    } else {
        4.0
    }
}

#[test]
fn the_first_line_says_what_overload_is_measured_against() {
    let files = Files::new(HPA);
    files.export(3600, 60, bursts);
    let without_limit = DEPLOYMENT.replace(", limits: {cpu: 500m}", "");
    let tight = DEPLOYMENT.replace("cpu: 250m", "cpu: 500m");
    files.write("tight.yaml", &format!("{tight}---\n{HPA}"));
    files.write("bare.yaml", &format!("{without_limit}---\n{HPA}"));
    for (arguments, first, line) in [
        (
            "tight.yaml --load 1..1200m",
            "; never overloaded",
            "above its limit of 500m",
        ),
        (
            "web.yaml --load 1..3 --capacity 80%",
            "; overloaded for",
            "above the given capacity of 200m",
        ),
        (
            "tight.yaml --load load.csv",
            "; near the limit for",
            "above 80% of its limit of 500m",
        ),
        (
            "tight.yaml --load load.csv --load-factor 0.5 --set max=6",
            "; overloaded for",
            "above its limit of 500m",
        ),
        (
            "bare.yaml --load load.csv",
            "; above the request for",
            "above its request of 250m",
        ),
    ] {
        let out = files.out(&format!("simulate {arguments}"));
        assert!(
            out.lines().next().unwrap().contains(first),
            "{arguments}\n{out}"
        );
        assert!(out.contains(line), "{arguments}\n{out}");
    }
    for (capacity, why) in [
        ("much", "write what one pod can serve"),
        ("hits=4", "the loads of web are cpu"),
    ] {
        let (code, _, messages) = files.ran(&format!(
            "simulate web.yaml --load x2 --capacity {capacity}"
        ));
        assert!(code == Some(2) && messages.contains(why), "{messages}");
    }
}

#[test]
fn a_lower_target_has_less_overload_and_costs_more() {
    let files = Files::new(HPA);
    files.export(3600, 60, bursts);
    let [low, high] = [50, 90].map(|target| {
        let line = format!(
            "simulate web.yaml --load load.csv --capacity 250m --price 0.5 --set target={target}"
        );
        files.json(&line)["results"][0].take()
    });
    assert!(low["overload_seconds"].as_i64().unwrap() < high["overload_seconds"].as_i64().unwrap());
    assert!(low["cost"].as_f64().unwrap() > high["cost"].as_f64().unwrap());
    assert_eq!(low["cost"], low["pod_seconds"].as_f64().unwrap() / 7200.0);
}

#[test]
fn a_long_run_prints_its_summary_with_the_times_of_the_export() {
    let files = Files::new(HPA);
    files.export(86_400, 300, bursts);
    let (_, out, messages) = files.ran("simulate web.yaml --load load.csv");
    assert!(out.lines().count() < 60, "{out}");
    assert!(
        out.contains("2026-03-02 06:00:00") && out.contains("2026-03-03 06:00:00"),
        "{out}"
    );
    assert!(
        messages.contains("peaks shorter than 5 min can't be seen"),
        "{messages}"
    );
    assert!(
        messages.contains("assuming the delays of metrics-server"),
        "{messages}"
    );
    let (_, out, messages) =
        files.ran("simulate web.yaml --load load.csv --details --log all --no-delays");
    assert!(out.contains("\n2026-03-02 12:00:15 ") && out.contains("scrape 0 s"));
    assert!(!messages.contains("delays"), "{messages}");
}

/// The seconds were measured with `conformance/node`, in three steps from 55m to 140m and back.
#[test]
fn the_default_simulation_is_within_one_period_of_a_real_node() {
    let files = Files::new(HPA);
    let shop = workspace().join("conformance/node/shop.yaml");
    files.write("web.yaml", &fs::read_to_string(shop).unwrap());
    files.write(
        "load.csv",
        "seconds,cpu\n0,55m\n299,55m\n300,140m\n419,140m\n420,55m\n600,55m\n",
    );
    let report = files.json("simulate web.yaml --load load.csv");
    let syncs = report["autoscalers"][0]["syncs"].as_array().unwrap();
    let after = |step: i64, is_size: fn(i64) -> bool| {
        let sizes = syncs
            .iter()
            .map(|sync| ["at", "to"].map(|it| sync[it].as_i64().unwrap()));
        let mut later = sizes.filter(|[at, size]| *at >= step && is_size(*size));
        later.next().unwrap()[0] - step
    };
    for (simulated, real) in [
        (after(300, |size| size > 2), [41, 26, 19]),
        (after(300, |size| size == 4), [41, 26, 34]),
        (after(420, |size| size == 2), [88, 71, 81]),
    ] {
        assert!(
            real.iter().all(|it| (it - simulated).abs() <= 15),
            "{simulated} s, and really {real:?}"
        );
    }
}

#[test]
fn the_first_line_names_a_quota_that_allows_fewer_pods() {
    let out = Files::new(HPA).out("simulate quota-bound");
    assert!(
        out.starts_with("Needs 15 pods, but the quota allows 6; "),
        "{out}"
    );
}

#[test]
fn one_of_several_autoscalers_is_selected_by_its_name() {
    let files = Files::new(HPA);
    files.write(
        "api.yaml",
        &format!("{DEPLOYMENT}---\n{SCALED_OBJECT}").replace("web", "api"),
    );
    let out = files.out("simulate . --hpa api --load 1..9 --set max=7");
    assert!(
        out.contains("to 7 pods, its maximum") && !out.contains("web"),
        "{out}"
    );
    let out = files.out("tune . --hpa web --load 1..9 --set max=7 --candidates 9");
    assert!(
        out.contains("web is stuck at its maximum of 7 pods"),
        "{out}"
    );
    let (code, _, messages) = files.ran("simulate . --hpa shop --load x2");
    assert!(
        code != Some(0) && messages.contains("there is no autoscaler shop"),
        "{messages}"
    );
}

#[test]
fn the_written_manifest_has_the_promised_results() {
    for autoscaler in [HPA, SCALED_OBJECT] {
        let files = Files::new(autoscaler);
        files.export(3 * 3600, 60, bursts);
        // The given replicas apply to all settings, whatever their target.
        let flags = "web.yaml --load load.csv --load-unit cores --capacity 300m --set deployment.spec.replicas=23";
        let advice = files.json(&format!("tune {flags} --peak 400"))["advice"].take();
        assert!(advice["gain"].as_f64() > Some(0.0), "{advice}");
        let out = files.out(&format!("tune {flags} --peak 400 --details --write"));
        assert!(
            out.contains("+++ web.yaml") && out.contains("a sync every 3 s"),
            "{out}"
        );
        let written = fs::read_to_string(files.0.path().join("web.yaml")).unwrap();
        assert!(written.contains("# one for each zone"), "{written}");
        let simulated = files.json(&format!("simulate {flags}"))["results"][0].take();
        for figure in ["pod_seconds", "overload_seconds", "changes", "flaps"] {
            assert_eq!(
                simulated[figure], advice["advised"][figure],
                "{figure}\n{written}"
            );
        }
    }
}

#[test]
fn settings_that_are_good_are_kept() {
    let files = Files::new(HPA);
    let out = files.out("tune web.yaml --load 300m --write");
    assert!(
        out.starts_with("web: keep your settings\n") && !out.contains("+++"),
        "{out}"
    );
}

#[test]
fn a_cron_trigger_follows_the_times_of_the_export() {
    let cron = "  - {type: cron, metadata: {timezone: Etc/UTC, start: 30 6 * * *, end: 0 9 * * *, desiredReplicas: '4'}}\n";
    let files = Files::new(&format!("{SCALED_OBJECT}{cron}"));
    files.export(3600, 60, |_| 0.1);
    let out = files.out("simulate web.yaml --load load.csv --log changes");
    let growth = out.lines().find(|line| line.contains("2 -> 4"));
    assert!(growth.unwrap().starts_with("2026-03-02 06:30:"), "{out}");
}
