//! Schedules and cron triggers go by the dates of a measured load.

use flyball_e2e::repository::{Repository, WEB};
use serde_json::{Value, json};

use super::first_json;

/// A cron trigger and a schedule, each with 8 pods from 08:00 in Berlin.
fn autoscalers() -> [Value; 2] {
    let cpu = json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "70"}});
    let cron = json!({"type": "cron", "metadata": {"timezone": "Europe/Berlin", "start": "0 8 * * *", "end": "0 17 * * *", "desiredReplicas": "8"}});
    let schedule = json!({"autoscaling.flyball.dev/schedule": "8 from 0 8 * * * to 0 17 * * * in Europe/Berlin"});

    [(json!([cpu, cron]), json!({})), (json!([cpu]), schedule)].map(|(triggers, annotations)| {
        json!({
            "apiVersion": "keda.sh/v1alpha1",
            "kind": "ScaledObject",
            "metadata": {"name": "web", "annotations": annotations},
            "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 2, "triggers": triggers},
        })
    })
}

#[test]
fn a_window_opens_at_its_local_time() {
    let (deployment, _) = WEB.split_once("---").unwrap();

    for (day, zone, expected_hour) in [
        ("2026-11-09", "Z", 7),
        ("2026-11-09", "+01:00", 8),
        ("2026-11-09", "", 8),
        // Summer time begins during this night.
        ("2026-03-29", "Z", 6),
    ] {
        for autoscaler in autoscalers() {
            let rows = (0..10).map(|hour| format!("{day}T0{hour}:00:00{zone},0.5"));
            let load = format!("time,cpu cores\n{}", rows.collect::<Vec<_>>().join("\n"));
            let repository = Repository::new(&[
                ("web.yaml", &format!("{deployment}---\n{autoscaler}")),
                ("cpu.csv", &load),
            ]);

            let report = first_json(&repository, "simulate web.yaml --load cpu.csv");
            let mut syncs = report["autoscalers"][0]["syncs"].as_array().unwrap().iter();
            let opening = syncs.find(|sync| sync["to"] == 8).unwrap();
            assert_eq!(
                opening["at"].as_i64().unwrap() / 3600,
                expected_hour,
                "{day}{zone} {autoscaler}"
            );
        }
    }
}

#[test]
fn an_ambiguous_date_is_only_refused_if_a_schedule_goes_by_it() {
    let (deployment, _) = WEB.split_once("---").unwrap();
    let load = "time,cpu cores\n3/7/2026 0:00,0.5\n3/7/2026 0:10,0.5\n";
    let command = "simulate web.yaml --load cpu.csv";

    let plain = Repository::new(&[("web.yaml", WEB), ("cpu.csv", load)]);
    assert_eq!(first_json(&plain, command)["start_ms"], Value::Null);

    for autoscaler in autoscalers() {
        let manifests = format!("{deployment}---\n{autoscaler}");
        let repository = Repository::new(&[("web.yaml", &manifests), ("cpu.csv", load)]);

        let ended = repository.flyball(command);
        let readings =
            "3 July 2026 or 7 March 2026; add --load-as day/month or --load-as month/day";
        assert!(
            ended.code == 6 && ended.error.contains(readings),
            "{ended:?}"
        );

        let report = first_json(&repository, &format!("{command} --load-as month/day"));
        let march_7_ms: i64 = 1_772_841_600_000;
        assert_eq!(report["start_ms"], march_7_ms);
    }
}
