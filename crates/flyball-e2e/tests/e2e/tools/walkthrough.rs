//! Kubernetes' own walkthrough of the autoscaler on `flyball up`, with the published objects and
//! commands. Only the load is different: pods run nothing here, so `flyball load` replaces the load
//! generator.

use std::time::Duration;

use flyball_e2e::deadline::until;
use serde_json::json;

use crate::kubectl::Cluster;

/// Metrics show a change within seconds.
const SOON: Duration = Duration::from_mins(1);

/// `application/php-apache.yaml` of the documentation, with the short name of its image.
fn application() -> String {
    let deployment = json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "php-apache"},
        "spec": {
            "selector": {"matchLabels": {"run": "php-apache"}},
            "template": {
                "metadata": {"labels": {"run": "php-apache"}},
                "spec": {"containers": [{
                    "name": "php-apache",
                    "image": "hpa-example",
                    "ports": [{"containerPort": 80}],
                    "resources": {"limits": {"cpu": "500m"}, "requests": {"cpu": "200m"}},
                }]},
            },
        },
    });
    let service = json!({
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "php-apache", "labels": {"run": "php-apache"}},
        "spec": {"ports": [{"port": 80}], "selector": {"run": "php-apache"}},
    });
    format!("{deployment}\n---\n{service}\n")
}

#[test]
fn the_walkthrough_of_the_kubernetes_documentation_works_as_written() {
    let cluster = Cluster::autoscaled();
    let manifest = cluster.path("php-apache.yaml");
    std::fs::write(&manifest, application()).unwrap();
    let applied = cluster.ok(&format!("apply -f {}", manifest.display()));
    assert_eq!(
        applied,
        "deployment.apps/php-apache created\nservice/php-apache created\n"
    );
    let made = cluster.ok("autoscale deployment php-apache --cpu=50% --min=1 --max=10");
    assert_eq!(
        made,
        "horizontalpodautoscaler.autoscaling/php-apache autoscaled\n"
    );
    cluster.until_size("deploy php-apache", "php-apache", 1);
    cluster.ok(
        "run load-generator --image=busybox:1.28 --restart=Never -- /bin/sh -c \
         'while sleep 0.01; do wget -q -O- http://php-apache; done'",
    );
    // One pod uses at most its limit of 500m, which leads to five pods. Then each of the five uses 140m, which leads to seven.
    cluster.load("deploy/php-apache", "700m");
    cluster.until_size("deploy php-apache", "php-apache", 7);
    until(SOON, || {
        let shown = cluster.ok("get hpa php-apache --no-headers");
        if shown.contains("cpu: 50%/50%   1     10    7 ") {
            Ok(())
        } else {
            Err(shown)
        }
    });
    cluster.ok("delete pod load-generator");
    cluster.load("deploy/php-apache", "0");
    cluster.until_size("deploy php-apache", "php-apache", 1);
    let yaml = cluster.ok("get hpa php-apache -o yaml");
    assert!(yaml.contains("averageUtilization: 50"), "{yaml}");
    cluster.ok("delete deployment.apps/php-apache service/php-apache \
        horizontalpodautoscaler.autoscaling/php-apache");
}
