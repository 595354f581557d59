//! `backtest --write`, `--with` for a repository, and what a change during the record has done.

use std::fmt::Write as _;
use std::fs;

use flyball_e2e::process::{run, workspace};
use flyball_e2e::repository::{Ended, Repository};
use serde_json::{Value, json};

use super::server::Prometheus;
use super::{number, row};
use crate::kubectl::Cluster;
use crate::tools::monitoring::tool;
use crate::tools::repositories::places::{texts, words};

/// 2026-03-02T00:00:00Z, at which a backtest of these tests ends.
const END: i32 = 1_772_409_600;
const HOURS: i32 = 6;

/// Half of a record.
#[derive(Clone, Copy)]
struct Half {
    pods: u8,
    bounds: [u8; 2],
    /// What all pods use together.
    cores: f64,
}

const STUCK: Half = Half {
    pods: 3,
    bounds: [2, 3],
    cores: 2.25,
};

fn record(services: &[(&str, &str, [Half; 2])]) -> Prometheus {
    let mut samples = String::new();
    for (namespace, name, halves) in services {
        let mut used = [0.0; 8];
        for at in (END - HOURS * 3600 - 600..=END).step_by(30) {
            let half = halves[usize::from(at >= END - HOURS * 1800)];
            let mut add = |series: &str, labels: &str, value: f64| {
                let place = format!(r#"cluster="full",namespace="{namespace}""#);
                writeln!(samples, "{series}{{{place},{labels}}} {value} {at}").unwrap();
            };

            for (series, value) in [
                ("status_desired", half.pods),
                ("status_current", half.pods),
                ("spec_min", half.bounds[0]),
                ("spec_max", half.bounds[1]),
            ] {
                let hpa = format!(r#"horizontalpodautoscaler="{name}""#);
                add(
                    &format!("kube_horizontalpodautoscaler_{series}_replicas"),
                    &hpa,
                    value.into(),
                );
            }
            for (letter, used) in "bcdfghjk".chars().zip(&mut used).take(half.pods.into()) {
                *used += 30.0 * half.cores / f64::from(half.pods);
                let pod = format!(r#"pod="{name}-7d9f8b6c54-x2x4{letter}",container="app""#);
                add("container_cpu_usage_seconds_total", &pod, *used);
            }
        }
    }

    serve(samples)
}

/// Two days in which `prod/web` uses so little that it gets a smaller CPU request.
fn quiet_days() -> Prometheus {
    let mut samples = String::new();
    let start = END - 2 * 86_400;
    for at in (start..=END).step_by(60) {
        let place = r#"cluster="full",namespace="prod""#;
        for count in ["desired", "current"] {
            let series = format!("kube_horizontalpodautoscaler_status_{count}_replicas");
            let labels = format!(r#"{place},horizontalpodautoscaler="web""#);
            writeln!(samples, "{series}{{{labels}}} 2 {at}").unwrap();
        }

        let seconds = f64::from(at - start);
        let wave = (seconds * std::f64::consts::TAU / 86_400.0).sin();
        let used = 0.06 * seconds + 250.0 * wave;
        for letter in ['b', 'c'] {
            let labels = format!(r#"{place},pod="web-7d9f8b6c54-x2x4{letter}",container="app""#);
            let series = "container_cpu_usage_seconds_total";
            writeln!(samples, "{series}{{{labels}}} {used} {at}").unwrap();
        }
    }
    serve(samples)
}

fn serve(samples: String) -> Prometheus {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("samples"), samples + "# EOF\n").unwrap();
    let arguments = "tsdb create-blocks-from --max-block-duration=500h openmetrics samples data";
    let (code, _, error) = run(tool("promtool")
        .current_dir(&folder)
        .args(arguments.split(' ')));
    assert_eq!(code, Some(0), "{error}");
    Prometheus::start(folder, "", &["--storage.tsdb.retention.time=50y"])
}

fn deployment(namespace: &str, name: &str) -> Value {
    let labels = json!({"app": name});
    let app = json!({"name": "app", "image": "web", "resources": {"requests": {"cpu": "0.5", "memory": "512Mi"}}});
    json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "namespace": namespace}, "spec": {
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": [app]}},
    }})
}

fn definition(group: &str, kind: &str) -> Value {
    let plural = format!("{}s", kind.to_lowercase());
    let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
    json!({
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": format!("{plural}.{group}")},
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": true, "storage": true, "schema": schema}],
        },
    })
}

/// A cluster with the objects of a case in `files/repositories/writing`.
fn cluster_of(case: &str) -> Cluster {
    cluster_with(&fs::read_to_string(folder_of(case).join("live.yaml")).unwrap())
}

fn cluster_with(objects: &str) -> Cluster {
    let cluster = Cluster::plane();
    cluster.apply(&definition("kustomize.toolkit.fluxcd.io", "Kustomization").to_string());
    cluster.apply(&definition("argoproj.io", "Application").to_string());

    for namespace in ["flux-system", "shop", "prod"] {
        cluster.ok(&format!("create namespace {namespace}"));
        cluster.apply(&deployment(namespace, "web").to_string());
    }
    cluster.apply(objects);
    cluster
}

fn folder_of(case: &str) -> std::path::PathBuf {
    workspace()
        .join("crates/flyball-e2e/files/repositories/writing")
        .join(case)
}

fn backtest(
    prometheus: &Prometheus,
    cluster: &Cluster,
    repository: &Repository,
    words: &str,
) -> Ended {
    let config = cluster.data().join("kubeconfig");
    let words = format!(
        "-A --since {HOURS}h --kubeconfig {} {words}",
        config.display()
    );
    repository.run(prometheus.backtest(&words), "")
}

fn stuck() -> Prometheus {
    record(&[("shop", "web", [STUCK; 2]), ("prod", "web", [STUCK; 2])])
}

#[test]
fn the_live_owner_chooses_the_environment_and_a_second_run_changes_nothing() {
    let case = "only-the-cluster-knows";
    let prometheus = stuck();
    let cluster = cluster_of(case);
    let repository = Repository::of(&format!("writing/{case}/input"));
    let write = format!("--write {}", repository.at("").display());
    let run = |words| backtest(&prometheus, &cluster, &repository, words);

    let unchanged = run("--with .");
    assert!(
        unchanged.code == 0 && unchanged.out.contains("same settings"),
        "{unchanged:?}"
    );

    let mut expected = texts(&repository.at(""));
    expected.extend(texts(&folder_of(case).join("expected")));
    for words in [
        "| 3 | 6 | `apps/prod/web.yaml` |",
        "already has the advice for `shop/web`",
    ] {
        let ended = run(&write);
        assert!(ended.code == 0 && ended.out.contains(words), "{ended:?}");
        assert_eq!(texts(&repository.at("")), expected);
    }

    let checked = run("--with . --allow-cost 200");
    assert!(
        checked.code == 0 && checked.out.contains("acceptable"),
        "{checked:?}"
    );
}

#[test]
fn nothing_is_written_without_a_certain_source_that_equals_the_cluster() {
    let prometheus = stuck();
    for case in [
        "drift-looks-like-staging",
        "repository-differs",
        "remote-chart",
    ] {
        let cluster = cluster_of(case);
        let repository = Repository::of(&format!("writing/{case}/input"));
        let before = texts(&repository.at(""));

        let ended = backtest(&prometheus, &cluster, &repository, "--write");

        let (_, refusal) = ended.out.split_once("### Not written").expect(&ended.error);
        for name in words(&folder_of(case), "names") {
            assert!(refusal.contains(&name), "{case}: {name}: {refusal}");
        }
        assert_eq!((ended.code, texts(&repository.at(""))), (1, before));
    }
}

#[test]
fn a_named_cluster_is_the_source_and_a_copy_of_a_remote_chart_is_the_proof() {
    let prometheus = stuck();
    let chart = folder_of("argo-values-object").join("input/chart");
    for (case, words, file) in [
        (
            "drift-looks-like-staging",
            "--write clusters/staging".to_owned(),
            "apps/staging/web.yaml",
        ),
        (
            "remote-chart",
            format!("--write --chart {}", chart.display()),
            "apps/prod.yaml",
        ),
    ] {
        let repository = Repository::of(&format!("writing/{case}/input"));
        let mut expected = texts(&repository.at(""));
        expected.insert(
            file.to_owned(),
            repository
                .read(file)
                .replace("maxReplicas: 3", "maxReplicas: 6"),
        );

        let ended = backtest(&prometheus, &cluster_of(case), &repository, &words);

        assert_eq!(texts(&repository.at("")), expected, "{ended:?}");
    }
}

const CHART: (&str, &str) = (
    "chart/Chart.yaml",
    "{apiVersion: v2, name: web, version: 1.0.0}",
);
const TRACKED: &str = "argocd.argoproj.io/tracking-id: 'web:autoscaling/HPA:shop/web'";
const OF_HELM: &str = "meta.helm.sh/release-name: web";

/// `metadata` has its other fields, each with a comma before it.
fn autoscaler(metadata: &str) -> String {
    format!(
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web{metadata}}}\nspec:\n  \
         scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}\n  minReplicas: 2\n  maxReplicas: 3\n"
    )
}

/// The autoscaler in `shop`, and an Application with this `source` if there is one.
fn live(annotations: &str, source: Option<&str>) -> String {
    let application = source.map(|it| {
        format!(
            "---\n{{apiVersion: argoproj.io/v1, kind: Application, metadata: {{name: web, namespace: shop}}, \
             spec: {{destination: {{namespace: shop}}, source: {{{it}}}}}}}"
        )
    });
    let metadata = format!(", namespace: shop, annotations: {{{annotations}}}");
    autoscaler(&metadata) + &application.unwrap_or_default()
}

/// Each row has a file that looks right, but that other environments use, or that deploys nothing.
#[test]
fn a_file_stays_if_the_repository_does_not_show_all_of_its_readers() {
    let prometheus = stuck();
    let plain = autoscaler("");
    let generated = format!("# Made by a script. DO NOT EDIT.\n{plain}");
    let template = plain.replace(": 3", ": {{ .Values.most }}");
    let chart = [
        CHART,
        ("chart/templates/hpa.yaml", &template),
        ("chart/values.yaml", "most: 3\nimage: web\n"),
    ];
    let with_chart = |files: &[(&'static str, &'static str)]| [&chart[..], files].concat();
    let in_both = ["shop", "prod"].map(|it| autoscaler(&format!(", namespace: {it}")));

    let two_files = "path: chart, helm: {valueFiles: [../all.yaml, ../prod.yaml]}";
    let parameter = "path: chart, helm: {parameters: [{name: image, value: prod}]}";
    let rows = [
        (
            live(TRACKED, Some(two_files)),
            with_chart(&[("all.yaml", "most: 3\n"), ("prod.yaml", "image: prod\n")]),
            Ok("prod.yaml"),
        ),
        (
            live(TRACKED, Some("path: chart")),
            with_chart(&[]),
            Ok("chart/values.yaml"),
        ),
        (
            live(TRACKED, Some(parameter)),
            with_chart(&[]),
            Err("most in chart/values.yaml:1"),
        ),
        (
            live(OF_HELM, None),
            with_chart(&[("envs/staging.yaml", "image: staging\n")]),
            Err("most in chart/values.yaml:1"),
        ),
        (
            live(OF_HELM, None),
            vec![("old/hpa.yaml", plain.as_str())],
            Err("give --values and --release"),
        ),
        (
            live(&format!("{OF_HELM}, {TRACKED}"), Some("path: web")),
            vec![("web/hpa.yaml", plain.as_str())],
            Ok("web/hpa.yaml"),
        ),
        (
            live(TRACKED, Some("path: web")),
            vec![("web/hpa.yaml", generated.as_str())],
            Err("must not be edited"),
        ),
        (
            in_both.join("---\n"),
            vec![("web/hpa.yaml", plain.as_str())],
            Err("can also be the source of prod/web"),
        ),
    ];

    for (objects, files, expected) in rows {
        let repository = Repository::new(&files);
        let before = texts(&repository.at(""));

        let ended = backtest(&prometheus, &cluster_with(&objects), &repository, "--write");

        let mut changed = texts(&repository.at(""));
        changed.retain(|file, text| before[file] != *text);
        let changed: Vec<_> = changed.keys().map(String::as_str).collect();
        assert_eq!(changed, expected.ok().as_slice(), "{objects}: {ended:?}");
        assert!(
            ended.out.contains(expected.unwrap_or_else(|words| words)),
            "{objects}: {ended:?}"
        );
    }
}

#[test]
fn clusters_only_change_together_if_the_named_folder_chooses_them() {
    let prometheus = stuck();
    let labels = ", namespace: shop, labels: {kustomize.toolkit.fluxcd.io/name: apps}";
    let cluster = cluster_with(&autoscaler(labels));
    let owner = "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: apps}, \
                 spec: {path: gitops/apps, sourceRef: {kind: GitRepository, name: flux-system}}}";
    let repository = Repository::new(&[
        ("gitops/apps/hpa.yaml", &autoscaler(", namespace: shop")),
        ("gitops/clusters/eu/apps.yaml", owner),
        ("gitops/clusters/us/apps.yaml", owner),
    ]);

    for (words, is_written) in [("--write gitops", false), ("--write gitops/clusters", true)] {
        let ended = backtest(&prometheus, &cluster, &repository, words);
        let text = repository.read("gitops/apps/hpa.yaml");
        assert_eq!(text.contains("maxReplicas: 6"), is_written, "{ended:?}");
    }
}

#[test]
fn an_unproven_proposal_has_the_sizes_too() {
    let case = "remote-chart";
    let repository = Repository::of(&format!("writing/{case}/input"));
    let cluster = cluster_of(case);
    let file = "apps/prod.yaml";
    repository.write(
        file,
        &(repository.read(file) + "        resources: {requests: {cpu: 500m}}\n"),
    );
    let prometheus = quiet_days();
    let config = cluster.data().join("kubeconfig");
    let words = format!(
        "-n prod --since 47h --search-time 0s --kubeconfig {} --write",
        config.display()
    );

    let ended = repository.run(prometheus.backtest(&words), "");

    let proposal = format!("An unproven proposal: set resources.requests.cpu in {file}");
    assert!(ended.out.contains(&proposal), "{ended:?}");
}

#[test]
fn a_new_option_in_the_repository_is_another_setting() {
    let case = "only-the-cluster-knows";
    let repository = Repository::of(&format!("writing/{case}/input"));
    let file = "apps/prod/web.yaml";
    let head = "kind: HorizontalPodAutoscaler\nmetadata:\n";
    let option = "  annotations: {autoscaling.flyball.dev/sync-period-seconds: '5'}\n";
    let text = repository.read(file);
    repository.write(file, &text.replace(head, &format!("{head}{option}")));

    let ended = backtest(&stuck(), &cluster_of(case), &repository, "--with .");

    assert!(ended.out.contains("shop/web"), "{ended:?}");
}

#[test]
fn a_new_budget_in_the_repository_fails_if_it_blocks_a_drain() {
    let case = "only-the-cluster-knows";
    let repository = Repository::of(&format!("writing/{case}/input"));
    let file = "apps/prod/web.yaml";
    let budget = "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {selector: {}, maxUnavailable: 0}}";
    repository.write(file, &format!("{}\n---\n{budget}\n", repository.read(file)));

    let ended = backtest(&stuck(), &cluster_of(case), &repository, "--with .");

    assert!(
        ended.code == 1 && ended.out.contains("blocks a drain"),
        "{ended:?}"
    );
}

#[test]
fn a_change_is_measured_on_the_same_load_and_harm_comes_first() {
    let half = |pods, bounds, cores| Half {
        pods,
        bounds,
        cores,
    };
    let services = [
        (
            "shop",
            "halved",
            [half(8, [8, 9], 0.4), half(4, [4, 9], 0.4)],
        ),
        // Only its load has fallen.
        (
            "shop",
            "quieter",
            [half(8, [2, 9], 3.2), half(4, [2, 8], 1.6)],
        ),
        (
            "shop",
            "capped",
            [half(6, [2, 9], 2.4), half(3, [2, 3], 2.4)],
        ),
        (
            "shop",
            "padded",
            [half(2, [2, 9], 0.4), half(4, [4, 9], 0.4)],
        ),
    ];
    let prometheus = record(&services);
    let items = services.iter().flat_map(|(namespace, name, [_, today])| {
        let spec = json!({
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
            "minReplicas": today.bounds[0],
            "maxReplicas": today.bounds[1],
        });
        let metadata = json!({"name": name, "namespace": namespace});
        let hpa = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": spec});
        [deployment(namespace, name), hpa]
    });
    let list = json!({"apiVersion": "v1", "kind": "List", "items": items.collect::<Vec<_>>()});
    fs::write(prometheus.path("today.json"), list.to_string()).unwrap();

    let words = format!("-A -f today.json --since {HOURS}h");
    let report = prometheus.report(&words);
    for (name, expected) in [
        ("halved", [8.0, 4.0]),
        ("quieter", [4.0, 4.0]),
        ("capped", [6.0, 3.0]),
    ] {
        let pods = |with| {
            number(
                row(&report, name),
                &format!("/past_change/with_{with}_settings/reserved/pods"),
            )
        };
        for (with, expected) in ["old", "new"].into_iter().zip(expected) {
            assert!((pods(with) - expected).abs() < 0.5, "{name}, {with}");
        }
    }
    // 15 pods instead of 20.
    assert!(
        (number(&report, "/total/past_changes/saved_percent") - 25.0).abs() < 1.0,
        "{report:#}"
    );
    assert_eq!(report["total"]["past_changes"]["harmful"], 2);

    let (_, text, _) = run(&mut prometheus.backtest(&format!("{words} --report report.html")));
    let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.starts_with("The change of shop/capped"), "{text}");
    for words in [
        "longer above the request. Restore maxReplicas 9.",
        "more cost. Restore minReplicas 2.",
    ] {
        assert!(text.contains(words), "{text}");
    }
    let page = fs::read_to_string(prometheus.path("report.html")).unwrap();
    assert!(page.contains("have saved 25% of the cost"));
}
