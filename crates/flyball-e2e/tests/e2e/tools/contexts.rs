//! The flags of kubectl that choose cluster and namespace, in every command that reads a cluster.

use flyball_e2e::process::{flyball, run};
use flyball_e2e::words::words;
use serde_json::Value;

use crate::kubectl::Cluster;

/// Each command, and what it prints about the autoscaler `shop/web`.
const COMMANDS: [(&str, &str); 8] = [
    ("explain", "shop/web"),
    ("explain web -o json", "shop/web"),
    ("bundle web", "namespace: shop"),
    ("doctor", "shop/web"),
    ("capacity", "1 / 15 s"),
    ("lint --live", "request-missing"),
    ("adopt --all --dry-run", "hpa/web in shop"),
    ("adopt hpa/web --dry-run", "hpa/web in shop"),
];

/// The exit code, and all that the command prints.
fn asked(cluster: &Cluster, line: &str) -> (Option<i32>, String) {
    let config = cluster.data().join("kubeconfig");
    let (code, out, error) = run(flyball().args(words(line)).env("KUBECONFIG", config));
    (code, out + &error)
}

#[test]
fn the_namespace_is_that_of_the_flag_or_of_the_context() {
    let cluster = Cluster::plane();
    cluster.define_twin();
    cluster.ok("create namespace shop");
    cluster.ok("-n shop create deployment web --image=example/web");
    cluster.ok("-n shop autoscale deployment web --max=3 --cpu=50%");
    let config: Value = serde_json::from_str(&cluster.ok("config view -o json")).unwrap();
    let [server, user] =
        ["cluster", "user"].map(|key| config["contexts"][0]["context"][key].as_str().unwrap());
    cluster.ok(&format!(
        "config set-context other --cluster={server} --user={user} --namespace=shop"
    ));
    let finds_it = |line: fn(&str) -> String, is_named: bool| {
        for (command, expected) in COMMANDS
            .into_iter()
            .chain([("load deploy/web --cpu 1", "now has the load")])
        {
            let (_, printed) = asked(&cluster, &line(command));
            assert!(printed.contains(expected), "{}: {printed}", line(command));
            assert_eq!(
                printed.contains("namespace shop, from the kubeconfig"),
                is_named,
                "{printed}"
            );
        }
    };
    finds_it(|command| format!("-n shop {command}"), false);
    finds_it(|command| format!("{command} --context other"), true);
    cluster.ok("config use-context other");
    finds_it(str::to_owned, true);
    let (code, printed) = asked(&cluster, "--context=prod explain");
    assert_eq!(code, Some(5));
    assert!(
        printed.contains("--context names the context \"prod\", which does not exist"),
        "{printed}"
    );
}

#[test]
fn a_namespace_that_does_not_exist_is_an_error() {
    let cluster = Cluster::plane();
    for (command, _) in COMMANDS {
        let (code, printed) = asked(&cluster, &format!("{command} -n shpo"));
        assert_eq!(
            code,
            Some(if command == "doctor" { 5 } else { 6 }),
            "{command}"
        );
        assert!(
            printed.contains("here is no namespace shpo"),
            "{command}: {printed}"
        );
    }
    assert_eq!(
        asked(&cluster, "explain").0,
        Some(0),
        "an empty namespace is none"
    );
}
