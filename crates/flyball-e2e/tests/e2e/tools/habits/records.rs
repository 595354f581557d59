//! Recorded decisions: where they come from, which of them are meant, and files of any size.

use std::path::Path;
use std::process::Command;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};

use super::{SOON, fails, printed};
use crate::kubectl::Cluster;

/// A decision in 1970 on the autoscaler `shop/NAME` of the Deployment `web`.
pub(super) fn record(minute: i64, name: &str) -> String {
    let record = json!({
        "schema": 1, "at_ms": minute * 60_000, "profile": "upstream", "action": "none", "metrics": [], "conditions": [], "events": [],
        "autoscaler": {"namespace": "shop", "name": name}, "target": {"kind": "Deployment", "name": "web"},
        "from": 2, "to": 2, "hold": "same-count",
    });
    format!("{record}\n")
}

#[test]
fn decisions_are_chosen_by_any_name_and_finding_none_is_an_error() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let records = [0, 10, 70, 80].map(|minute| record(minute, "scaler"));
    std::fs::write(folder.join("rec"), records.concat()).unwrap();
    let last_hour =
        "1970-01-01T01:10:00Z  shop/scaler stays at 2: same-count (and 1 more until 01:20:00Z)\n";
    for arguments in [
        "rec",
        "rec -A",
        "rec deploy/web",
        "rec hpa scaler -n shop",
        "--record rec hpa/scaler",
        "deploy web -f rec",
    ] {
        let line = format!("timeline {arguments}");
        assert_eq!(printed(folder, &line), last_hour, "{line}");
    }
    let yaml = printed(folder, "timeline rec -o yaml --since 1970-01-01T00:05:00Z");
    assert_eq!(yaml.matches("---\naction: none\n").count(), 3, "{yaml}");
    for command in ["timeline", "replay"] {
        let fails =
            |arguments, code, text| fails(folder, &format!("{command} {arguments}"), code, text);
        fails("rec deploy/api", 6, "no decision on deployment/api");
        fails("rec --since 10m", 6, "no decision at that time");
        fails("missing", 4, "records are written by `flyball controller");
        fails("", 2, "records are written by `flyball controller");
    }
}

#[test]
fn a_past_decision_has_the_sentences_of_a_present_one_and_a_controller_has_one_address() {
    let mut cluster = Cluster::empty();
    let folder = cluster.path("");
    cluster.start(&["up", "--record", cluster.path("rec").to_str().unwrap()]);
    cluster
        .process()
        .decision_that(|line| line.starts_with("web "));
    let port = std::fs::read_to_string(cluster.data().join("metrics-port")).unwrap();
    until(SOON, || {
        match super::typed(&folder, "timeline rec --since 10m") {
            (Some(0), ..) => Ok(()),
            other => Err(format!("{other:?}")),
        }
    });
    for address in [
        format!("http://127.0.0.1:{port}"),
        format!("127.0.0.1:{port}"),
    ] {
        for line in [
            format!("timeline {address} deploy/web --since 10m"),
            format!("timeline deploy/web --address {address}"),
            format!("explain deploy/web --address {address}"),
            format!("explain deploy/web --record {address}"),
        ] {
            assert!(printed(&folder, &line).contains("web "), "{line}");
        }
        // This controller is no shadow, and says so.
        for flag in ["", "--address"] {
            let line = format!("shadow report {flag} {address}");
            fails(&folder, &line, 5, "the answer to /shadow is 404");
        }
    }
    let past = printed(&folder, "explain web --record rec");
    assert!(past.contains("\nHow it was decided\n"), "{past}");
    // The flags of the controller are in its records, so none is assumed.
    let present = printed(&folder, "explain web --history rec -o json");
    let assumed = &serde_json::from_str::<Value>(&present).unwrap()[0]["assumed"];
    assert!(
        assumed.is_array() && !assumed.to_string().contains("tolerance"),
        "{present}"
    );
    fails(
        &folder,
        "explain web --history nowhere",
        4,
        "nowhere has no records",
    );
    let record = printed(&folder, "explain web --record rec -o json");
    assert_eq!(serde_json::from_str::<Value>(&record).unwrap()["schema"], 1);
    fails(
        &folder,
        "explain web --record rec --at 1h",
        2,
        "no decision",
    );
}

/// Runs `timeline` with at most 256 MiB of data.
fn timeline_in_little_memory(file: &Path) -> (Option<i32>, String, String) {
    let script = "ulimit -d 262144; exec \"$0\" timeline \"$1\"";
    let mut command = Command::new("bash");
    // Each thread has a stack, which counts as data.
    command
        .args(["-c", script])
        .env("TOKIO_WORKER_THREADS", "2");
    run(command.arg(flyball().get_program()).arg(file))
}

#[test]
fn a_line_that_is_longer_than_the_memory_is_no_record() {
    use std::io::Write as _;

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("rec");
    let options = std::fs::File::options()
        .create(true)
        .append(true)
        .open(&path);
    let mut file = options.unwrap();
    // The zeros take no room on the disk.
    file.set_len(300 << 20).unwrap();
    write!(file, "\n{}", record(0, "web")).unwrap();
    let (code, out, error) = timeline_in_little_memory(&path);
    assert_eq!((code, out.lines().count()), (Some(0), 1), "{out}{error}");
    assert_eq!(error, "lines that are no records: 1\n");
}
