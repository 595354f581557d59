//! `flyball controller` with an API server in another process, as in a cluster. `leadership` tests
//! several controllers.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::http::get;
use flyball_e2e::process::{Process, flyball, run, workspace};

use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(1);

fn start(cluster: &Cluster) -> Process {
    let mut command = flyball();
    command
        .args(["controller", "--admin-address=127.0.0.1:0"])
        .arg("--horizontal-pod-autoscaler-sync-period=1s")
        .arg("--kubeconfig")
        .arg(cluster.data().join("kubeconfig"))
        .args(["--leader-elect=false", "--explain-events"])
        .arg("--record")
        .arg(cluster.path("records"));
    Process::start(&mut command, &cluster.path("controller"))
}

/// The response of the admin endpoint.
fn admin(controller: &Process, path: &str) -> Result<String, String> {
    Ok(get(&admin_address(controller)?, path))
}

/// The address of the admin endpoint, which is printed on stderr.
pub(crate) fn admin_address(controller: &Process) -> Result<String, String> {
    let talk = controller.stderr();
    let after = talk.split("http://").nth(1);
    let address = after.and_then(|rest| rest.lines().next());
    address
        .map(str::to_owned)
        .ok_or_else(|| "no address yet".to_owned())
}

#[test]
fn it_scales_and_shows_its_metrics() {
    let cluster = Cluster::plane();
    let controller = start(&cluster);
    cluster.ok("apply -f shop.yaml");
    cluster.until_size("deploy shop", "shop", 5);
    until(SOON, || {
        let answer = admin(&controller, "/readyz")?;
        if answer.contains(" 200 OK") {
            Ok(())
        } else {
            Err(answer)
        }
    });
    let metrics = admin(&controller, "/metrics").unwrap();
    let scaled = "horizontal_pod_autoscaler_controller_reconciliations_total{action=\"scale_up\",error=\"none\"} ";
    assert!(metrics.contains(scaled), "{metrics}");
    let reference = workspace().join("docs/reference/controller-metrics.md");
    let reference = std::fs::read_to_string(reference).unwrap();
    for shown in metrics.lines().filter_map(|l| l.strip_prefix("# TYPE ")) {
        let (name, kind) = shown.split_once(' ').unwrap();
        let row = format!("| `{name}` | {kind} |");
        assert!(reference.contains(&row), "no row {row}");
    }
    controller.signal("TERM");
    assert_eq!(controller.wait().code(), Some(0));
}

#[test]
fn its_records_show_when_and_why_it_scaled() {
    let cluster = Cluster::plane();
    let _controller = start(&cluster);
    cluster.ok("apply -f shop.yaml");
    cluster.until_size("deploy shop", "shop", 5);
    let records = cluster.path("records").display().to_string();
    let print = |words: &[&str]| run(flyball().args(words));
    let (_, text, _) = until(SOON, || {
        let printed = print(&["timeline", &records, "hpa/shop"]);
        let is_there = printed.1.contains(" -> 5 ");
        is_there.then(|| printed.clone()).ok_or(printed.1)
    });
    let scaled = text.lines().find(|line| line.contains(" -> 5 ")).unwrap();
    let (time, decision) = scaled.split_once("  ").unwrap();
    let ask = [
        "explain", "hpa/shop", "--record", &records, "-owide", "--at",
    ];
    // Times are printed without fractions, and the decision is later in this second.
    let end = time.replace('Z', ".999Z");
    let (code, explained, error) = print(&[&ask[..], &[&end]].concat());
    assert_eq!(code, Some(0), "{error}");
    assert!(
        explained.starts_with(&format!("At {time}:\nshop "))
            && explained.contains(&format!("\nAs recorded: {decision}\n  scale: ")),
        "{explained}"
    );
    let (_, picture, _) = print(&["timeline", &records, "--output=svg"]);
    assert!(picture.contains("default/shop"), "{picture}");
}

#[test]
fn its_decisions_can_be_computed_again_and_with_other_settings() {
    let cluster = Cluster::plane();
    let controller = start(&cluster);
    cluster.ok("apply -f shop.yaml");
    cluster.until_size("deploy shop", "shop", 5);
    let events = until(SOON, || {
        let events = cluster.ok("events --for=hpa/shop");
        let is_there = events.contains("Explained") && events.contains("shop stays at 5: ");
        is_there.then(|| events.clone()).ok_or(events)
    });
    assert!(events.contains(" -> 5  CPU "), "{events}");
    let address = format!("http://{}", admin_address(&controller).unwrap());
    let (code, recent, error) = run(flyball().args(["timeline", &address]));
    assert_eq!(code, Some(0), "{error}");
    assert!(recent.contains(" -> 5  CPU "), "{recent}");

    // The last line of the file may be half written while the controller runs.
    controller.signal("TERM");
    controller.wait();
    let records = cluster.path("records");
    let (code, same, error) = run(flyball().arg("replay").arg(&records));
    assert_eq!((code, error.as_str()), (Some(0), ""), "{same}");
    assert!(
        same.starts_with("decisions that are the same: ") && same.lines().count() == 1,
        "{same}"
    );
    let manifest = workspace().join("crates/flyball-e2e/tests/e2e/manifests/shop.yaml");
    let manifest = std::fs::read_to_string(manifest).unwrap();
    let smaller = cluster.path("smaller.yaml");
    std::fs::write(
        &smaller,
        manifest.replace("maxReplicas: 5", "maxReplicas: 2"),
    )
    .unwrap();
    let (code, other, error) = run(flyball()
        .arg("replay")
        .arg(&records)
        .arg("--with")
        .arg(&smaller));
    assert_eq!(code, Some(0), "{error}");
    assert!(
        other.contains("with these settings: shop 1 -> 2"),
        "{other}"
    );
}

#[test]
fn it_outlives_its_api_server() {
    let mut cluster = Cluster::plane();
    let controller = start(&cluster);
    cluster.ok("apply -f shop.yaml");
    cluster.until_size("deploy shop", "shop", 5);
    cluster.take_process().kill_9();
    cluster.serve_again();
    cluster.ok("patch hpa shop -p '{\"spec\":{\"maxReplicas\":2}}'");
    until(SOON, || {
        let replicas = cluster.object("deploy shop")["spec"]["replicas"].clone();
        if replicas == 2 {
            Ok(())
        } else {
            Err(controller.stderr())
        }
    });
}
