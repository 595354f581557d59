//! `flyball explain` and `flyball bundle` on a running cluster.

use std::time::Duration;

use serde_json::Value;

use crate::deadline::until;
use crate::kubectl::{Cluster, words};
use crate::process::{flyball, run};

/// What `flyball` prints for this cluster.
#[track_caller]
fn asked(cluster: &Cluster, line: &str) -> String {
    let mut command = flyball();
    command
        .args(words(line))
        .arg("--kubeconfig")
        .arg(cluster.data().join("kubeconfig"));
    let (code, out, error) = run(&mut command);
    assert_eq!(code, Some(0), "{line}\n{out}{error}");
    out
}

#[test]
fn a_cluster_and_a_bundle_of_it_get_the_same_answer() {
    let cluster = Cluster::autoscaled();
    for (name, request) in [("shop", ""), ("idle", "100m")] {
        cluster.ok(&format!(
            "create deployment {name} --image=example/{name} --replicas=2"
        ));
        if !request.is_empty() {
            cluster.ok(&format!(
                "set resources deployment {name} --requests=cpu={request}"
            ));
        }
        cluster.ok(&format!(
            "autoscale deployment {name} --cpu=50% --min=2 --max=5"
        ));
    }
    // The controller ignores the version of a target, so old manifests still work.
    cluster.ok(r#"patch hpa idle -p '{"spec":{"scaleTargetRef":{"apiVersion":"apps/v1beta2"}}}'"#);
    until(Duration::from_mins(1), || {
        let text = asked(&cluster, "explain");
        let is_settled = text.starts_with("autoscalers: 2, with problems: 1\n\nFailing\n")
            && text.contains("\n\nFine\n  - default/idle stays at 2: ");
        is_settled.then_some(()).ok_or(text)
    });
    let live = asked(&cluster, "explain hpa/shop --pods");
    let first = live.replace('\n', " ");
    assert!(
        first.starts_with("shop stays at 2: container shop of pod shop-"),
        "{live}"
    );
    assert!(first.contains("has no cpu request"), "{live}");

    let all = asked(&cluster, "explain -A -o json");
    let all: Value = serde_json::from_str(&all).unwrap();
    let states = [&all[0]["state"], &all[1]["state"]];
    assert_eq!(states, ["failing", "fine"]);

    let bundle = cluster.path("bundle.yaml");
    for (options, is_same) in [("", true), (" --redact", false)] {
        let text = asked(&cluster, &format!("bundle hpa/shop{options}"));
        assert_eq!(text.contains("shop"), is_same, "{text}");
        std::fs::write(&bundle, text).unwrap();
        let (code, out, error) = run(flyball().args(["explain", "--pods", "-f"]).arg(&bundle));
        assert_eq!(code, Some(0), "{error}");
        if is_same {
            assert_eq!(out, live);
        } else {
            assert!(
                out.replace('\n', " ").contains("has no cpu request"),
                "{out}"
            );
        }
    }
}
