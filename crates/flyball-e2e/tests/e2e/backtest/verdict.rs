//! What a report says besides its table: the totals, the reasons for each verdict, and the charts.

use std::fs;

use serde_json::json;

use super::server::Prometheus;
use super::{number, row};

#[test]
fn a_report_begins_with_the_total_and_the_overloaded_workloads() {
    let prometheus = Prometheus::with_history(&[]);
    let report = prometheus.report("web throttled by-hand --peak 80 --report report.html");
    let hours = |which: &str| number(row(&report, "web"), &format!("/{which}/pod_hours"));
    let saved = number(&report, "/total/saved/pod_hours");
    assert!(saved > 0.0 && (hours("today") - hours("changed") - saved).abs() < 0.1);
    assert_eq!(report["autoscalers"][0]["name"], "throttled");
    let page = fs::read_to_string(prometheus.path("report.html")).unwrap();
    let (top, _) = page.split_once("<table>").unwrap();
    let share = number(&report, "/total/saved_percent").abs();
    let saving = format!("{share:.0}% of the cost");
    for words in [
        &saving,
        "Overloaded: shop/throttled (",
        "1 of 3 autoscalers could not",
    ] {
        assert!(top.contains(words), "{words}\n{top}");
    }
    for part in [
        "Highest utilization of cpu",
        "<path class=target",
        ">18:00</text>",
    ] {
        assert_eq!(page.matches(part).count(), 3, "{part}");
    }
    // It scales between 2 and 8 cores with a target of 50%, and has at least 10 pods.
    let lines = &row(&report, "web")["chart"]["utilization"];
    let recorded = lines["recorded"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(serde_json::Value::as_f64);
    let highest = recorded.fold(0.0, f64::max);
    assert!(
        lines["target"][9] == 50.0 && (50.0..70.0).contains(&highest),
        "{highest}"
    );
}

#[test]
fn a_kept_field_stays_and_the_verdict_says_what_it_would_gain() {
    let report = Prometheus::with_history(&[]).report("throttled --keep spec.maxReplicas");
    let throttled = row(&report, "throttled");
    assert_eq!(
        [&throttled["outcome"], &throttled["overloaded"]],
        [&json!("keep"), &json!(true)]
    );
    let why = throttled["held_back"].as_str().unwrap();
    assert!(
        why.contains("is max ") && why.ends_with("Leave out --keep spec.maxReplicas to get it."),
        "{why}"
    );
}

#[test]
fn a_slower_metrics_server_is_simulated_or_named_as_a_doubt() {
    let prometheus = Prometheus::with_history(&[]);
    for (flag, every) in [("", "15s"), ("--metric-resolution 30s", "30s")] {
        let report = prometheus.report(&format!("web --scenarios saved {flag}"));
        let notes = row(&report, "web")["notes"].to_string();
        assert!(notes.contains("Overload may be higher"), "{notes}");
        assert_eq!(notes.contains("metrics-server"), flag.is_empty(), "{notes}");
        let scenario = fs::read_to_string(prometheus.path("saved/shop_hpa_web.json")).unwrap();
        assert!(scenario.contains(&format!("\"interval\":\"{every}\"")));
    }
}
