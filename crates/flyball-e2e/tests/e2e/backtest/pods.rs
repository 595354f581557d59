//! Each form of a pod, in a backtest and in the test cluster.

use std::fmt::Write as _;
use std::fs;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::pod_forms::{PodForm, Scaling, as_list, pod_forms};
use flyball_e2e::process::run;

use super::server::Prometheus;
use crate::kubectl::Cluster;
use crate::tools::monitoring::tool;

/// 2026-03-01T00:00:00Z.
const START: usize = 1_772_323_200;
const STUCK: Scaling = Scaling {
    max: 2,
    target: 50,
    replicas: 2,
    used: 700,
};

/// Two hours. Requests are only recorded if the manifests don't show them.
fn samples(form: &PodForm) -> String {
    let mut samples = String::new();

    for second in (0..=7200).step_by(60) {
        let mut add = |series: &str, labels: &str, milli: usize| {
            let labels = format!(r#"cluster="full",namespace="{}",{labels}"#, form.name);
            writeln!(
                samples,
                "{series}{{{labels}}} {milli}e-3 {}",
                START + second
            )
            .unwrap();
        };

        for count in ["desired", "current"] {
            let series = format!("kube_horizontalpodautoscaler_status_{count}_replicas");
            add(
                &series,
                r#"horizontalpodautoscaler="web""#,
                1000 * STUCK.replicas,
            );
        }

        for pod in ["web-7d9f8b6c54-x2x4b", "web-7d9f8b6c54-x2x4c"] {
            for (container, request) in form.divided(500) {
                let labels = format!(r#"pod="{pod}",container="{container}""#);
                add(
                    "container_cpu_usage_seconds_total",
                    &labels,
                    second * STUCK.used * request / 500,
                );
                if form.is_mutated {
                    add(
                        "kube_pod_container_resource_requests",
                        &format!(r#"{labels},resource="cpu""#),
                        request,
                    );
                }
            }
        }
    }
    samples
}

#[test]
fn each_form_gets_the_same_maximum() {
    let forms = pod_forms(500, 5000);
    let manifests: Vec<_> = forms
        .iter()
        .flat_map(|form| form.manifests(STUCK))
        .collect();

    let folder = tempfile::tempdir().unwrap();
    fs::write(
        folder.path().join("samples"),
        forms.iter().map(samples).collect::<String>() + "# EOF\n",
    )
    .unwrap();
    fs::write(folder.path().join("today.json"), as_list(&manifests)).unwrap();
    let arguments = "tsdb create-blocks-from openmetrics samples data".split(' ');
    let (code, _, error) = run(tool("promtool").current_dir(&folder).args(arguments));
    assert_eq!(code, Some(0), "{error}");

    let report = Prometheus::start(folder, "", &[])
        .report("-A -f today.json --since 100m --until 2026-03-01T02:00:00Z");
    let rows = report["autoscalers"].as_array().unwrap();

    assert_eq!(rows.len(), forms.len());
    for row in rows {
        assert_eq!(row["patch"]["spec"]["maxReplicas"], 6, "{row}");
    }
}

#[test]
fn in_the_test_cluster_each_form_uses_up_to_its_limit() {
    let cluster = Cluster::plane();

    for form in pod_forms(500, 750) {
        // That cluster has no webhooks and no LimitRanges.
        let mut deployment = form.manifests(STUCK).swap_remove(1);
        deployment["spec"]["template"]["spec"] = form.pod.clone();
        deployment["metadata"]["annotations"]["flyball.dev/load"] = r#"{"cpu": "9"}"#.into();

        cluster.ok(&format!("create namespace {}", form.name));
        cluster.apply(&deployment.to_string());
    }

    until(Duration::from_mins(1), || {
        let (_, table, _) = cluster.run("top pods -A");
        let at_limit = table.matches(" 750m ").count();
        (at_limit == STUCK.replicas * pod_forms(500, 750).len())
            .then_some(())
            .ok_or(table)
    });
}
