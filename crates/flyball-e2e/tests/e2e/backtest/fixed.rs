//! `--write` and `--with` for the workloads of a repository that have no autoscaler, and advice that does without what can't be written.

use std::fs;
use std::ops::Range;

use flyball_e2e::repository::{Ended, Repository};
use serde_json::{Value, json};

use super::server::Prometheus;
use super::written::{DAY, END, HOUR, MIB, Record, workload};
use crate::tools::repositories::places::texts;

/// Two pods in the namespace `shop`, whose containers are all alike.
#[derive(Clone)]
pub(super) struct Pods {
    pub time: Range<i64>,
    pub containers: &'static [&'static str],
    /// In cores and MiB; 0 for none.
    pub requests: [f64; 2],
    pub usage: [f64; 2],
    /// Whether they are OOM-killed a day before their end.
    pub are_killed: bool,
}

/// They need 400m and less than half of their memory.
pub(super) const IDLE: Pods = Pods {
    time: END - 8 * DAY..END,
    containers: &["app"],
    requests: [1.0, 4096.0],
    usage: [0.199, 100.0],
    are_killed: false,
};

/// Adds a Deployment that had these pods, one kind after the other.
pub(super) fn add(record: &mut Record, name: &str, versions: &[Pods]) {
    record.add(
        &format!("kube_deployment_spec_replicas deployment={name}"),
        &(versions[0].time.start..END),
        |_| 2.0,
    );

    for (pods, hash) in versions.iter().zip(["7d9f8b6c54", "5c6d7f8b9d"]) {
        let Pods {
            time,
            requests,
            usage,
            ..
        } = pods;
        let kills = |at: i64| f64::from(pods.are_killed && at > time.end - DAY);

        for (letter, container) in ['b', 'c']
            .into_iter()
            .flat_map(|letter| pods.containers.iter().map(move |it| (letter, it)))
        {
            let mut add = |series: &str, more: &str, value: &dyn Fn(i64) -> f64| {
                record.add(
                    &format!(
                        "{series} pod={name}-{hash}-x2x4{letter},container={container},{more}"
                    ),
                    time,
                    value,
                );
            };
            add("container_cpu_usage_seconds_total", "", &|at| {
                usage[0] * (at - time.start) as f64
            });
            add("container_memory_working_set_bytes", "", &|_| {
                usage[1] * MIB
            });
            add("kube_pod_container_status_restarts_total", "", &kills);
            add(
                "kube_pod_container_status_last_terminated_reason",
                "reason=OOMKilled",
                &kills,
            );
            for (resource, amount) in [
                ("resource=cpu", requests[0]),
                ("resource=memory", requests[1] * MIB),
            ] {
                if amount > 0.0 {
                    add("kube_pod_container_resource_requests", resource, &|_| {
                        amount
                    });
                }
            }
        }
    }
}

/// One with these requests for its container `app`, and without limits.
pub(super) fn deployment(name: &str, cpu: &str, memory: &str) -> Value {
    let mut deployment = workload("Deployment", name, &[]);
    let app = json!({"name": "app", "image": "web", "resources": {"requests": {"cpu": cpu, "memory": memory}}});
    deployment["spec"]["template"]["spec"]["containers"] = json!([app]);
    deployment
}

pub(super) fn pod(workload: &mut Value) -> &mut Value {
    &mut workload["spec"]["template"]["spec"]
}

/// `flyball backtest` in a repository, for a cluster with these objects. It replays a week, unless `words` say otherwise.
pub(super) fn backtest(
    prometheus: &Prometheus,
    repository: &Repository,
    live: &[Value],
    words: &str,
) -> Ended {
    let file = prometheus.path("live.json");
    fs::write(
        &file,
        json!({"apiVersion": "v1", "kind": "List", "items": live}).to_string(),
    )
    .unwrap();

    let since = if words.contains("--since") {
        ""
    } else {
        "--since 7d"
    };
    repository.run(
        prometheus.backtest(&format!("-A -f {} {since} {words}", file.display())),
        "",
    )
}

pub(super) fn manifest(repository: &Repository, file: &str) -> Value {
    serde_json::from_str(&repository.read(file)).unwrap()
}

fn serve(workloads: &[(&str, Pods)]) -> Prometheus {
    let mut record = Record::default();
    for (name, pods) in workloads {
        add(&mut record, name, std::slice::from_ref(pods));
    }
    record.serve(&[], "")
}

#[test]
fn each_declared_container_is_written_and_a_workload_from_elsewhere_is_only_listed() {
    let containers = &["app", "proxy", "logs"];
    let prometheus = serve(&[
        ("web", Pods { containers, ..IDLE }),
        (
            "bare",
            Pods {
                requests: [0.0; 2],
                ..IDLE
            },
        ),
        ("database", IDLE),
        ("foreign", IDLE),
    ]);

    let [mut web, mut bare, mut database, foreign] =
        ["web", "bare", "database", "foreign"].map(|name| deployment(name, "1", "4Gi"));
    let [app, proxy, mut logs] = containers.map(|name| {
        let mut container = pod(&mut web)["containers"][0].clone();
        container["name"] = name.into();
        container
    });
    logs["restartPolicy"] = "Always".into();
    *pod(&mut web) = json!({"initContainers": [logs], "containers": [app, proxy]});
    pod(&mut bare)["containers"][0] = json!({"name": "app", "image": "web"});
    database["metadata"]["ownerReferences"] = json!([{"apiVersion": "example.com/v1", "kind": "Database", "name": "main", "uid": "1", "controller": true}]);

    let in_base = format!("{web}\n---\n{bare}\n---\n{database}\n");
    let repository = Repository::new(&[
        ("base/all.yaml", &in_base),
        ("base/kustomization.yaml", "resources: [all.yaml]\n"),
        ("prod/kustomization.yaml", "resources: [../base]\n"),
        ("staging/kustomization.yaml", "resources: [../base]\n"),
    ]);

    let ended = backtest(
        &prometheus,
        &repository,
        &[web, bare, database, foreign],
        "--write prod",
    );

    assert_eq!(
        (ended.code, repository.read("base/all.yaml")),
        (0, in_base),
        "{ended:?}"
    );
    let rendered = repository.tool("kubectl", "kustomize prod").out;
    let counts =
        ["cpu: 400m", "memory: 2Gi", "memory: 4Gi"].map(|words| rendered.matches(words).count());
    assert_eq!(counts, [4, 3, 1], "{rendered}{ended:?}");

    let (written, elsewhere) = ended.out.split_once("### Not in this repository").unwrap();
    assert!(
        written.contains("`requests.cpu` of `logs`")
            && written.contains("the price of raising what was too small: on average 0.800 cores"),
        "{written}"
    );
    assert!(
        elsewhere.contains("no release here has Deployment/foreign")
            && elsewhere.contains("an operator makes it from"),
        "{elsewhere}"
    );
}

const CHART: (&str, &str) = (
    "chart/Chart.yaml",
    "{apiVersion: v2, name: web, version: 1.0.0}",
);

/// A chart whose Deployments all read the keys `cpu` and `memory`.
fn chart_of(live: &[Value]) -> Repository {
    let template: Vec<_> = live.iter().map(Value::to_string).collect();
    let template = template
        .join("\n---\n")
        .replace(r#""cpu":"1""#, r#""cpu": "{{ .Values.cpu }}""#)
        .replace(r#""4Gi""#, r#""{{ .Values.memory }}""#);
    Repository::new(&[
        CHART,
        ("chart/templates/all.yaml", &template),
        ("prod.yaml", "cpu: 1000m\nmemory: 4Gi\n"),
    ])
}

const WRITE_CHART: &str = "--write chart --values prod.yaml --release web --release-namespace shop";

#[test]
fn a_key_that_also_sets_a_limit_stays_and_the_text_says_what_that_costs() {
    let mut web = deployment("web", "1", "4Gi");
    pod(&mut web)["containers"][0]["resources"]["limits"] = json!({"memory": "4Gi"});
    let repository = chart_of(std::slice::from_ref(&web));

    let ended = backtest(&serve(&[("web", IDLE)]), &repository, &[web], WRITE_CHART);

    assert_eq!(
        (ended.code, &*repository.read("prod.yaml")),
        (0, "cpu: 400m\nmemory: 4Gi\n"),
        "{ended:?}"
    );
    let (_, limited) = ended
        .out
        .split_once("### Limited by the repository")
        .unwrap();
    for words in [
        "% cost instead of -",
        "memory in prod.yaml:2",
        "memory request 4Gi -> 2Gi",
    ] {
        assert!(limited.contains(words), "{limited}");
    }
}

#[test]
fn a_key_for_several_workloads_gets_the_lowest_value_that_suits_them_all() {
    let using = |usage| Pods { usage, ..IDLE };
    let prometheus = serve(&[
        ("web", IDLE),
        ("busier", using([0.299, 100.0])),
        ("full", using([0.5, 3600.0])),
    ]);

    for (other, code, expected) in [
        ("busier", 0, "cpu: 600m\nmemory: 2Gi\n"),
        ("full", 1, "cpu: 1000m\nmemory: 4Gi\n"),
    ] {
        let live = ["web", other].map(|name| deployment(name, "1", "4Gi"));
        let repository = chart_of(&live);

        let ended = backtest(&prometheus, &repository, &live, WRITE_CHART);

        assert_eq!(
            (ended.code, &*repository.read("prod.yaml")),
            (code, expected),
            "{ended:?}"
        );
        assert!(ended.out.contains("cpu in prod.yaml:1"), "{ended:?}");
    }
}

#[test]
fn a_root_application_that_deploys_itself_is_one_source() {
    let application = |name: &str, path: &str, more: &str| {
        format!(
            "{{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {{name: {name}}}, \
             spec: {{source: {{path: {path}}}, destination: {{name: in-cluster}}{more}}}}}"
        )
    };
    let web = deployment("web", "1", "4Gi");
    let repository = Repository::new(&[
        ("bootstrap/root.yaml", &application("root", "argocd", "")),
        (
            "argocd/root.yaml",
            &application("root", "argocd", ", project: own"),
        ),
        ("argocd/web.yaml", &application("web", "web", "")),
        ("web/web.json", &web.to_string()),
    ]);

    let ended = backtest(&serve(&[("web", IDLE)]), &repository, &[web], "--write");

    assert!(
        ended.code == 0 && repository.read("web/web.json").contains("400m"),
        "{ended:?}"
    );
}

#[test]
fn a_sidecar_without_a_request_gets_it_from_the_key_with_its_name() {
    let mut web = deployment("web", "400m", "128Mi");
    let app = pod(&mut web)["containers"][0].clone();
    pod(&mut web)["containers"] =
        json!([app, {"name": "proxy", "image": "proxy", "resources": {}}]);
    let template = web.to_string().replace(
        r#""resources":{}"#,
        r#""resources": {{ toJson .Values.proxy.resources }} "#,
    );
    let defaults = ["a", "b", "c", "d", "proxy"]
        .map(|key| format!("{key}: {{resources: {{}}}}\n"))
        .concat();
    let repository = Repository::new(&[
        CHART,
        ("chart/templates/web.yaml", &template),
        ("chart/values.yaml", &defaults),
        ("prod.yaml", "image: web\n"),
    ]);
    let prometheus = serve(&[(
        "web",
        Pods {
            containers: &["app", "proxy"],
            requests: [0.0; 2],
            ..IDLE
        },
    )]);

    let ended = backtest(&prometheus, &repository, &[web], WRITE_CHART);

    assert!(
        ended.code == 0
            && ended
                .out
                .contains("| `prod.yaml` | `proxy.resources.requests.cpu` |"),
        "{ended:?}"
    );
}

/// A repository in which Flux deploys the folder `apps` with these objects.
fn deploying(objects: &[Value]) -> Repository {
    let owner = "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: apps}, \
                 spec: {path: apps, sourceRef: {kind: GitRepository, name: flux-system}}}";
    let repository = Repository::new(&[("clusters/prod/apps.yaml", owner)]);
    for (number, object) in objects.iter().enumerate() {
        repository.write(&format!("apps/{number}.yaml"), &object.to_string());
    }
    repository
}

pub(super) fn first_autoscaler(most: i32) -> Value {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
    json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"scaleTargetRef": target, "minReplicas": most.min(2), "maxReplicas": most}})
}

fn with_replicas(workload: &Value, replicas: i32) -> Value {
    let mut workload = workload.clone();
    workload["spec"]["replicas"] = replicas.into();
    workload
}

#[test]
fn a_repository_is_judged_for_its_replicas_a_first_autoscaler_and_a_removed_field() {
    let prometheus = serve(&[(
        "web",
        Pods {
            time: END - 2 * DAY..END,
            usage: [0.7, 100.0],
            ..IDLE
        },
    )]);
    let with_probe = |probe: Value| {
        let mut web = deployment("web", "1", "4Gi");
        pod(&mut web)["containers"][0]["livenessProbe"] = probe;
        web
    };
    let web = with_probe(json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 120}));
    let with_defaults = with_probe(
        json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 120, "periodSeconds": 10, "failureThreshold": 3}),
    );
    let live = [with_defaults, deployment("foreign", "1", "4Gi")];

    for (objects, code, words) in [
        (vec![web.clone()], 0, "same settings"),
        (vec![with_replicas(&web, 1)], 1, "more overload"),
        (vec![web.clone(), first_autoscaler(1)], 1, "more overload"),
        (vec![web.clone(), first_autoscaler(4)], 0, "acceptable"),
        (
            vec![with_probe(json!({"tcpSocket": {"port": 80}}))],
            0,
            "start",
        ),
    ] {
        let ended = backtest(
            &prometheus,
            &deploying(&objects),
            &live,
            "--since 24h --with .",
        );

        assert!(
            ended.code == code && ended.out.contains(words),
            "{objects:?}: {ended:?}"
        );
        assert!(
            ended.error.contains("doesn't have them: shop/foreign"),
            "{ended:?}"
        );
    }
}

#[test]
fn no_request_is_cut_if_the_next_deploy_would_give_the_load_to_other_pods() {
    let prometheus = serve(&[(
        "web",
        Pods {
            time: END - 7 * DAY - HOUR..END,
            ..IDLE
        },
    )]);
    let web = deployment("web", "1", "4Gi");

    for (objects, words) in [
        (vec![with_replicas(&web, 1)], "spec.replicas is 1"),
        (
            vec![web.clone(), first_autoscaler(4)],
            "it has an autoscaler in apps/1.yaml",
        ),
    ] {
        let repository = deploying(&objects);
        let before = texts(&repository.at(""));

        let ended = backtest(
            &prometheus,
            &repository,
            std::slice::from_ref(&web),
            "--write",
        );

        assert!(ended.code == 1 && ended.out.contains(words), "{ended:?}");
        assert_eq!(texts(&repository.at("")), before);
    }
}
