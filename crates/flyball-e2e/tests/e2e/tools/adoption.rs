//! `flyball adopt` with a plane and a controller that handles both kinds of HPA.

use std::collections::BTreeSet;
use std::process::Command;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{Process, flyball, run};
use serde_json::Value;

use crate::kubectl::Cluster;
use crate::tools::sync_period::{ON, Place, workload_with};

const SOON: Duration = Duration::from_mins(1);

impl Cluster {
    /// A plane that serves both kinds, with the Deployment `web` at one pod and its native autoscaler.
    fn with_web() -> Self {
        let cluster = Self::plane_with(ON);
        cluster.define_twin();
        cluster.apply(&workload_with("web", Some(3), Place::Annotation));
        cluster.ok("wait --for=condition=Available deploy/web");
        cluster
    }

    fn serve_both_kinds(&self) -> Process {
        self.controller_of("native,twin", "1s", ON)
    }

    fn adopting(&self, arguments: &[&str]) -> Command {
        let mut command = flyball();
        let config = self.data().join("kubeconfig");
        command.arg("adopt").args(arguments);
        command.arg("--kubeconfig").arg(config);
        command
    }

    #[track_caller]
    fn adopt(&self, arguments: &[&str]) -> String {
        let (code, printed, error) = run(&mut self.adopting(arguments));
        assert_eq!(code, Some(0), "{error}");
        printed
    }

    /// Waits until a field of an object has this value; it is printed with jsonpath.
    #[track_caller]
    fn until_field(&self, object: &str, field: &str, expected: &str) {
        until(SOON, || {
            let (_, now, error) = self.run(&format!("get {object} -o jsonpath={{{field}}}"));
            (now == expected).then_some(()).ok_or(now + &error)
        });
    }

    /// Waits until an autoscaler is active.
    #[track_caller]
    fn until_active(&self, autoscaler: &str) {
        let able = ".status.conditions[?(@.type==\"AbleToScale\")].status";
        self.until_field(autoscaler, able, "True");
    }

    fn has(&self, object: &str) -> bool {
        self.run(&format!("get {object}")).0 == Some(0)
    }
}

#[test]
fn an_autoscaler_becomes_a_twin_and_native_again_while_its_target_is_not_written() {
    let cluster = Cluster::with_web();
    let _controller = cluster.serve_both_kinds();
    cluster.until_active("hpa/web");
    let generation = || cluster.object("deploy web")["metadata"]["generation"].clone();
    let before = generation();

    let printed = cluster.adopt(&["hpa/web", "--dry-run"]);
    assert_eq!(
        printed,
        "hpa/web in default would become fhpa/web in default\n"
    );
    assert!(!cluster.has("fhpa/web"));

    let printed = cluster.adopt(&["hpa/web"]);
    assert!(
        printed.ends_with("back: flyball adopt hpa/web -n default --to native\n"),
        "{printed}"
    );
    assert!(!cluster.has("hpa/web"));
    cluster.until_active("fhpa/web");
    assert_eq!(cluster.object("fhpa web")["spec"]["syncPeriodSeconds"], 3);
    assert_eq!(
        cluster.adopt(&["hpa/web"]),
        printed,
        "a second run changes nothing"
    );

    cluster.adopt(&["-A", "--to=native"]);
    assert!(!cluster.has("fhpa/web"));
    cluster.until_active("hpa/web");
    assert_eq!(generation(), before);
}

#[test]
fn no_twin_returns_while_a_pause_holds_the_replicas_of_one() {
    let cluster = Cluster::with_web();
    cluster.apply(&workload_with("api", Some(3), Place::Twin));
    let _controller = cluster.serve_both_kinds();
    cluster.adopt(&["hpa/web"]);
    cluster.ok("annotate fhpa web autoscaling.flyball.dev/paused=down");
    let reported = ".status.conditions[?(@.type==\"ScalingOverridden\")].type";
    cluster.until_field("fhpa/web", reported, "ScalingOverridden");
    cluster.ok("scale deploy web --replicas=14");

    for strategy in ["--dry-run=server", "--dry-run=none"] {
        let (code, _, error) = run(&mut cluster.adopting(&["-A", "--to=native", strategy]));

        assert_eq!(code, Some(6), "{error}");
        assert!(error.contains("fhpa/web in default:"), "{error}");
        assert!(!cluster.has("hpa/api") && !cluster.has("hpa/web"));
    }

    cluster.adopt(&["-A", "--to=native", "--force"]);
    assert!(!cluster.has("fhpa/api") && !cluster.has("fhpa/web"));
}

#[test]
fn without_a_controller_the_old_autoscaler_stays_and_a_killed_run_is_continued() {
    let cluster = Cluster::with_web();
    let first = Process::start(&mut cluster.adopting(&["hpa/web"]), &cluster.path("adopt"));
    until(SOON, || {
        cluster
            .has("fhpa/web")
            .then_some(())
            .ok_or_else(String::new)
    });
    first.kill_9();
    assert!(cluster.has("hpa/web"));

    let _controller = cluster.serve_both_kinds();
    cluster.adopt(&["hpa/web"]);
    assert!(!cluster.has("hpa/web"));
    cluster.until_active("fhpa/web");
}

#[test]
fn on_a_cluster_without_twins_the_error_says_how_to_install_them() {
    let cluster = Cluster::plane_with(ON);
    cluster.apply(&workload_with("web", None, Place::Field));
    let (code, _, error) = run(&mut cluster.adopting(&["hpa/web"]));
    assert_eq!(code, Some(6));
    assert!(error.contains("apply -f deploy/crds"), "{error}");
}

#[test]
fn another_twin_of_the_same_name_is_not_changed() {
    let cluster = Cluster::with_web();
    cluster.apply(&workload_with("web", Some(60), Place::Twin));
    let (code, _, error) = run(&mut cluster.adopting(&["hpa/web"]));
    assert_eq!(code, Some(6));
    assert!(
        error.contains("fhpa/web in default exists already and has a different spec"),
        "{error}"
    );
    assert!(cluster.has("hpa/web") && cluster.has("fhpa/web"));
}

#[test]
fn one_that_belongs_to_something_holds_up_no_other() {
    let cluster = Cluster::with_web();
    let _controller = cluster.serve_both_kinds();
    cluster.apply(&workload_with("owned", None, Place::Annotation));
    let uid = cluster.object("deploy owned")["metadata"]["uid"].clone();
    let owner = format!(
        r#"[{{"apiVersion":"apps/v1","kind":"Deployment","name":"owned","uid":{uid},"controller":true}}]"#
    );
    cluster.ok(&format!(
        "patch hpa owned --type=merge -p '{{\"metadata\":{{\"ownerReferences\":{owner}}}}}'"
    ));
    let (code, done, error) = run(&mut cluster.adopting(&["--all"]));
    assert_eq!(code, Some(6));
    assert!(done.starts_with("fhpa/web in default takes over"), "{done}");
    assert!(error.contains("belongs to Deployment/owned"), "{error}");
    assert!(error.contains("1 of 2 autoscalers stay"), "{error}");
    assert!(cluster.has("hpa/owned") && !cluster.has("hpa/web"));
}

#[test]
fn a_target_that_was_scaled_to_zero_wakes_up_for_its_new_autoscaler() {
    let cluster = Cluster::with_web();
    let load = |queue: u32| {
        let load = format!("{{\"external\":{{\"web\":{queue}}}}}");
        cluster.ok(&format!(
            "annotate deploy web --overwrite 'flyball.dev/load={load}'"
        ));
    };
    let patch =
        r#"{"spec":{"minReplicas":0,"behavior":{"scaleDown":{"stabilizationWindowSeconds":0}}}}"#;
    cluster.ok(&format!("patch hpa web --type=merge -p '{patch}'"));
    load(0);
    let _controller = cluster.serve_both_kinds();
    cluster.until_field("deploy/web", ".spec.replicas", "0");
    cluster.adopt(&["hpa/web"]);
    load(1);
    cluster.until_field("deploy/web", ".spec.replicas", "1");
}

/// Each Deployment with its replicas and its generation, which grows with every change of the
/// replicas.
fn sizes(cluster: &Cluster) -> Vec<String> {
    let list = cluster.object("deploy");
    let items = list["items"].as_array().unwrap().iter();
    let row = |item: &Value| {
        let metadata = &item["metadata"];
        let size = &item["spec"]["replicas"];
        format!("{} {} {size}", metadata["name"], metadata["generation"])
    };
    items.map(row).collect()
}

/// The names of the autoscalers of a kind, and of the active ones.
fn autoscalers(cluster: &Cluster, kind: &str) -> (BTreeSet<String>, BTreeSet<String>) {
    let list = cluster.object(kind);
    let is_able = |item: &&Value| {
        let conditions = item["status"]["conditions"].as_array();
        let mut conditions = conditions.into_iter().flatten();
        conditions.any(|one| one["type"] == "AbleToScale" && one["status"] == "True")
    };
    let name = |item: &Value| item["metadata"]["name"].as_str().unwrap().to_owned();
    let items = list["items"].as_array().unwrap();
    (
        items.iter().map(name).collect(),
        items.iter().filter(is_able).map(name).collect(),
    )
}

#[test]
fn a_hundred_loaded_targets_keep_their_sizes_and_one_autoscaler_however_often_a_run_is_killed() {
    let cluster = Cluster::plane_with(ON);
    cluster.define_twin();
    let names: BTreeSet<_> = (0..100).map(|number| format!("web-{number:02}")).collect();
    // Three messages in each queue, which need three pods.
    let loaded = |name: &String| {
        workload_with(name, Some(3), Place::Annotation).replace(r#"\":1}"#, r#"\":3}"#)
    };
    let objects: Vec<_> = names.iter().map(loaded).collect();
    cluster.apply(&objects.join("\n---\n"));
    let _controller = cluster.serve_both_kinds();
    let before = until(SOON, || {
        let sizes = sizes(&cluster);
        let is_settled = sizes.iter().all(|row| row.ends_with(" 3"));
        if is_settled {
            Ok(sizes)
        } else {
            Err(sizes.join("\n"))
        }
    });

    // Each run is killed later than the one before, in a different step.
    for runs in 1.. {
        let adopt = cluster.adopting(&["-A"]);
        let mut mortal = Command::new("timeout");
        mortal.args(["-s", "KILL", &format!("{:.2}", 0.2 * f64::from(runs))]);
        mortal.arg(adopt.get_program()).args(adopt.get_args());
        let ended = mortal.output().unwrap();
        let code = ended.status.code();
        let error = String::from_utf8_lossy(&ended.stderr);

        // In this order, because the last request of a killed run may still be executed: a twin
        // acts only after the native HPA is gone.
        let (twins, acting) = autoscalers(&cluster, "fhpa");
        let (native, _) = autoscalers(&cluster, "hpa");
        assert_eq!(&native | &twins, names, "a target has none");
        assert!(native.is_disjoint(&acting), "a target has two that act");
        if code == Some(0) {
            assert!(native.is_empty());
            assert!(runs > 3, "it was hardly ever killed");
            break;
        }
        assert_eq!(code, None, "{error}");
    }
    until(SOON, || {
        let (_, acting) = autoscalers(&cluster, "fhpa");
        (acting == names)
            .then_some(())
            .ok_or_else(|| format!("{acting:?}"))
    });
    assert_eq!(sizes(&cluster), before);
}
