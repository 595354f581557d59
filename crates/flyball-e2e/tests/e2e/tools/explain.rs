//! `flyball explain` and `flyball bundle` on a running cluster.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{flyball, run};
use flyball_e2e::words::words;
use serde_json::{Value, json};

use crate::kubectl::Cluster;

/// What `flyball` prints for this cluster.
#[track_caller]
fn asked(cluster: &Cluster, line: &str) -> String {
    let mut command = flyball();
    command
        .args(words(line))
        .env("KUBECONFIG", cluster.data().join("kubeconfig"));
    let (code, out, error) = run(&mut command);
    assert_eq!(code, Some(0), "{line}\n{out}{error}");
    out
}

/// The words of a text without clock times, and without the lines that have ages.
fn without_times(text: &str) -> Vec<&str> {
    let labels = ["  Pods:", "  Changes:", "  Warning:", &" ".repeat(13)];
    let lines = text
        .lines()
        .filter(|line| !labels.iter().any(|label| line.starts_with(label)));
    lines
        .flat_map(str::split_whitespace)
        .filter(|word| word.matches(':').count() != 2)
        .collect()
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
        let is_settled = text
            .starts_with("2 autoscalers: 1 with problems, 1 with no problem found\n")
            && !text.contains("default/idle");
        is_settled.then_some(()).ok_or(text)
    });

    cluster.ok("label hpa idle team=till");
    let selected = asked(&cluster, "explain -A -l team=till --details");
    assert!(
        selected.contains("default/idle") && !selected.contains("shop"),
        "{selected}"
    );

    let live = asked(&cluster, "explain hpa/shop --pods");
    let first = live.replace('\n', " ");
    assert!(
        first.starts_with("shop stays at 2: container shop has no cpu request in 2 pods"),
        "{live}"
    );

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
            assert_eq!(without_times(&out), without_times(&live));
        } else {
            assert!(
                out.replace('\n', " ").contains("has no cpu request"),
                "{out}"
            );
        }
    }
}

#[test]
fn lists_of_the_whole_cluster_give_the_answers_of_single_requests() {
    let cluster = Cluster::plane();
    let mut items = Vec::new();
    for number in 0..50 {
        let name = format!("web-{number}");
        let labels = json!({"app": number.to_string()});
        // The first has no request, the second no target, and the third that of the fourth.
        let container = json!({"name": "app", "image": "app", "resources": {"requests": (number > 0).then(|| json!({"memory": "16Mi"}))}});
        let target = match number {
            1 => "missing",
            2 => "web-3",
            _ => &name,
        };
        let metric = json!({"type": "Resource", "resource": {"name": "memory", "target": {"type": "Utilization", "averageUtilization": 100}}});
        items.push(json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": name},
            "spec": {
                "selector": {"matchLabels": labels},
                "template": {
                    "metadata": {"labels": labels},
                    "spec": {"containers": [container]},
                },
            },
        }));
        items.push(json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": name},
            "spec": {
                "scaleTargetRef": {
                    "apiVersion": "apps/v1",
                    "kind": "Deployment",
                    "name": target,
                },
                "maxReplicas": 5,
                "metrics": [metric],
            },
        }));
    }
    let file = cluster.path("all.json");
    std::fs::write(
        &file,
        json!({"apiVersion": "v1", "kind": "List", "items": items}).to_string(),
    )
    .unwrap();
    cluster.ok(&format!("create -f {}", file.display()));
    // No controller runs here, which would be reported after four periods.
    let explain = "explain --horizontal-pod-autoscaler-sync-period=1h";
    let table = until(Duration::from_mins(1), || {
        let text = asked(&cluster, &format!("{explain} -A --details"));
        let is_settled =
            text.starts_with("50 autoscalers: 4 with problems, 46 with no problem found\n");
        if is_settled { Ok(text) } else { Err(text) }
    });
    assert!(
        !table.contains("scale down"),
        "they are at minReplicas: {table}"
    );

    let verdicts = |which: &str| -> Vec<Value> {
        let reports: Vec<Value> =
            serde_json::from_str(&asked(&cluster, &format!("{explain} {which} -o json"))).unwrap();
        reports
            .iter()
            .map(|one| {
                json!([
                    one["autoscaler"],
                    one["state"],
                    one["answer"]["ids"],
                    one["next"]
                ])
            })
            .collect()
    };
    let all = verdicts("-A");
    for number in 0..5 {
        let single = verdicts(&format!("web-{number}")).remove(0);
        assert!(all.contains(&single), "{single}");
    }
}
