//! `flyball up` without kubectl.

use flyball_e2e::http::get;
use flyball_e2e::process::{Process, flyball, run};

#[test]
fn two_clusters_run_at_the_same_time_and_each_serves_the_metrics_of_its_controller() {
    let directory = tempfile::tempdir().unwrap();
    let start = |name: &str| {
        let folder = directory.path().join(name);
        let mut command = flyball();
        command.args(["up", "--data-dir"]).arg(&folder);
        Process::start(&mut command, &folder.with_extension("stderr"))
    };
    let addresses = ["one", "two"].map(start).map(|up| {
        up.decision_that(|line| line.starts_with("web "));
        let printed = up.stderr();
        let mut lines = printed.lines();
        let address = lines.find_map(|line| line.strip_prefix("metrics   http://"));
        let address = address.and_then(|address| address.strip_suffix("/metrics"));
        let address = address.unwrap().to_owned();
        let metrics = get(&address, "/metrics");
        let synced = "horizontal_pod_autoscaler_controller_reconciliations_total{";
        assert!(metrics.contains(synced), "{metrics}");
        (up, address)
    });
    assert_ne!(addresses[0].1, addresses[1].1);
}

#[test]
fn the_printed_command_for_the_timeline_shows_the_decisions() {
    let directory = tempfile::tempdir().unwrap();
    let mut command = flyball();
    command
        .args(["up", "--data-dir"])
        .arg(directory.path().join("data"));
    let up = Process::start(&mut command, &directory.path().join("stderr"));
    up.decision_that(|line| line.starts_with("web "));

    let printed = up.stderr();
    let line = printed
        .lines()
        .find(|line| line.contains("flyball timeline"));
    let (code, out, error) = run(flyball().args(line.unwrap().split_whitespace().skip(1)));

    assert!(code == Some(0) && out.contains("Z  web "), "{out}{error}");
}
