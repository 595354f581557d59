//! The cost of other requests, and the clock of a replay, for a day of two oversized pods.

use std::fmt::Write as _;
use std::fs;

use flyball_e2e::process::run;
use serde_json::{Value, json};

use super::server::Prometheus;
use super::{number, row};
use crate::tools::monitoring::tool;

/// 2026-03-01T00:00:00Z.
const START: i32 = 1_772_323_200;
const NOON: i32 = 43_200;

/// Each pod uses about 100m. At noon one is replaced.
fn record() -> Prometheus {
    let mut samples = String::new();
    let mut add = |series: &str, labels: &str, value: f64, second: i32| {
        let at = START + second;
        writeln!(
            samples,
            r#"{series}{{cluster="full",namespace="shop",{labels}}} {value} {at}"#
        )
        .unwrap();
    };

    for second in (0..=2 * NOON).step_by(60) {
        for count in ["desired", "current"] {
            let series = format!("kube_horizontalpodautoscaler_status_{count}_replicas");
            add(&series, r#"horizontalpodautoscaler="web""#, 2.0, second);
        }
    }

    for (letter, from, ready, to) in [
        ('b', 0, 0, 2 * NOON),
        ('c', 0, 0, NOON),
        ('d', NOON - 180, NOON, 2 * NOON),
    ] {
        let pod = format!(r#"pod="web-7d9f8b6c54-x2x4{letter}",container="app""#);
        let mut used = 0.0;

        for second in (from..=to).step_by(60) {
            let is_starting = second < ready;
            let cores = if is_starting {
                0.1
            } else {
                0.1 + f64::from(second) / 1e7
            };
            used += 60.0 * cores;

            add("container_cpu_usage_seconds_total", &pod, used, second);
            add(
                "kube_pod_status_ready",
                &format!(r#"{pod},condition="false""#),
                is_starting.into(),
                second,
            );
        }
    }

    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("samples"), samples + "# EOF\n").unwrap();
    fs::write(
        folder.path().join("today.json"),
        manifests("2", "4Gi", 2).to_string(),
    )
    .unwrap();

    let arguments = "tsdb create-blocks-from openmetrics samples data".split(' ');
    let (code, _, error) = run(tool("promtool").current_dir(&folder).args(arguments));
    assert_eq!(code, Some(0), "{error}");
    Prometheus::start(folder, "", &[])
}

fn manifests(cpu: &str, memory: &str, minimum: i32) -> Value {
    let metadata = json!({"name": "web", "namespace": "shop"});
    let labels = json!({"app": "web"});
    let app = json!({"name": "app", "image": "web", "resources": {"requests": {"cpu": cpu, "memory": memory}}});

    json!({"apiVersion": "v1", "kind": "List", "items": [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [app]}},
        }},
        {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
            "minReplicas": minimum,
            "maxReplicas": 10,
        }},
    ]})
}

#[test]
fn the_cost_of_a_proposal_follows_its_requests() {
    let prometheus = record();

    for (cpu, memory, minimum, expected) in
        [("8", "16Gi", 1, 1), ("2", "32Gi", 2, 1), ("1", "2Gi", 4, 0)]
    {
        fs::write(
            prometheus.path("new.json"),
            manifests(cpu, memory, minimum).to_string(),
        )
        .unwrap();

        let (code, out, error) = run(&mut prometheus.backtest("-f today.json --with new.json"));
        assert!(
            code == Some(expected) && out.contains("GiB-hours"),
            "{out}{error}"
        );
    }
}

/// The new pod is first ready at a multiple of five minutes, where the query looks whether it has ever been.
#[test]
fn what_a_pod_uses_until_it_is_ready_is_no_load() {
    let report = record().report("-f today.json --since 24h");
    let web = row(&report, "web");

    assert!(number(web, "/today/pod_hours") < 48.05, "{web:#}");
    assert_eq!(web["today"]["overload_seconds"], 0, "{web:#}");
}

#[test]
fn a_schedule_goes_by_the_time_of_the_record() {
    let prometheus = record();

    // The replay has the second half of a Sunday in UTC.
    for (zone, extra_hours) in [("Asia/Tokyo", 0.0), ("America/New_York", 4.0)] {
        let schedule = format!("4 from 0 9 * * SUN to 0 11 * * * in {zone}");
        let mut proposal = manifests("2", "4Gi", 2);
        proposal["items"][1]["metadata"]["annotations"] =
            json!({"autoscaling.flyball.dev/schedule": schedule});
        fs::write(prometheus.path("new.json"), proposal.to_string()).unwrap();

        let report = prometheus.report("-f today.json --with new.json --allow-cost 100");
        let web = row(&report, "web");
        let extra = number(web, "/changed/pod_hours") - number(web, "/today/pod_hours");
        assert!((extra - extra_hours).abs() < 0.5, "{zone}: {extra}");
    }
}
