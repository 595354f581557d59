//! The sizes, the totals, the check of a proposal and a multiple of the load, for a day of CPU usage and two weeks of memory.

use std::fmt::Write as _;
use std::fs;
use std::sync::mpsc;

use flyball_e2e::process::run;
use serde_json::{Value, json};

use super::server::{Prometheus, response};
use super::{number, row};
use crate::tools::monitoring::tool;

/// 2026-03-02T00:00:00Z, at which a backtest of these tests ends.
const END: i32 = 1_772_409_600;
const DAY: i32 = 86_400;
const TODAY: &str = "-A -f today.json --since 24h";

/// A service that has had its `pods` all the time.
#[derive(Clone, Copy)]
struct Service {
    name: &'static str,
    pods: usize,
    /// What each pod uses.
    cores: f64,
    /// What it uses in addition, in the first two minutes of each hour.
    burst_cores: f64,
    mib: u64,
    requests: [&'static str; 2],
    /// Its third pod was created at noon, and used so many cores in the three minutes until it was ready.
    startup_cores: f64,
}

const IDLE: Service = Service {
    name: "idle",
    pods: 3,
    cores: 0.1,
    burst_cores: 0.0,
    mib: 420,
    requests: ["1", "512Mi"],
    startup_cores: 0.2,
};

/// Its CPU is well used, and its memory is not.
const LARGE: Service = Service {
    name: "large",
    cores: 1.3,
    mib: 900,
    requests: ["2", "8Gi"],
    ..IDLE
};

impl Service {
    fn manifests(self) -> [Value; 2] {
        let metadata = json!({"name": self.name, "namespace": "shop"});
        let labels = json!({"app": self.name});
        let probe = json!({"tcpSocket": {"port": 80}, "periodSeconds": 5, "failureThreshold": 48});
        let requests = json!({"cpu": self.requests[0], "memory": self.requests[1]});
        let app = json!({"name": "app", "image": "web", "startupProbe": probe, "resources": {"requests": requests}});
        let target = json!({"type": "Utilization", "averageUtilization": 75});

        [
            json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": {
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": {"containers": [app]}},
            }}),
            json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": self.name},
                "minReplicas": self.pods,
                "maxReplicas": 4,
                "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
            }}),
        ]
    }

    fn write_samples(self, samples: &mut String) {
        let mut add = |series: &str, labels: &str, value: f64, at: i32| {
            writeln!(
                samples,
                r#"{series}{{cluster="full",namespace="shop",{labels}}} {value} {at}"#
            )
            .unwrap();
        };

        let hpa = format!(r#"horizontalpodautoscaler="{}""#, self.name);
        for at in (END - DAY - 600..=END).step_by(60) {
            for count in ["desired", "current"] {
                add(
                    &format!("kube_horizontalpodautoscaler_status_{count}_replicas"),
                    &hpa,
                    self.pods as f64,
                    at,
                );
            }
        }

        let noon = END - DAY / 2;
        let long_ago = END - 15 * DAY;
        for (letter, created, gone) in [
            ('b', long_ago, END),
            ('c', long_ago, END),
            ('d', long_ago, noon),
            ('f', noon - 180, END),
        ] {
            let pod = format!(
                r#"pod="{}-7d9f8b6c54-x2x4{letter}",container="app""#,
                self.name
            );
            let ready = created + 180;

            for at in (created..END - DAY - 600).step_by(1800) {
                add(
                    "container_memory_working_set_bytes",
                    &pod,
                    (self.mib << 20) as f64,
                    at,
                );
            }
            for at in (created.max(END - DAY - 600)..=gone).step_by(60) {
                let bursts = |until: i32| (until - long_ago) / 3600 * 120 + (until % 3600).min(120);
                let used = self.burst_cores * f64::from(bursts(at.max(ready)) - bursts(ready))
                    + self.startup_cores * f64::from(at.min(ready) - created)
                    + self.cores * f64::from((at - ready).max(0));
                add("container_cpu_usage_seconds_total", &pod, used, at);
                add(
                    "container_memory_working_set_bytes",
                    &pod,
                    (self.mib << 20) as f64,
                    at,
                );
                add(
                    "kube_pod_status_ready",
                    &format!(r#"{pod},condition="false""#),
                    (at < ready).into(),
                    at,
                );
                add("kube_pod_created", &pod, created.into(), at);
                if at >= ready {
                    add("kube_pod_status_ready_time", &pod, ready.into(), at);
                }
            }
        }
    }
}

fn write(prometheus: &Prometheus, file: &str, items: &[Value]) {
    let list = json!({"apiVersion": "v1", "kind": "List", "items": items});
    fs::write(prometheus.path(file), list.to_string()).unwrap();
}

fn record(services: &[Service]) -> Prometheus {
    let mut samples = String::new();
    for service in services {
        service.write_samples(&mut samples);
    }

    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("samples"), samples + "# EOF\n").unwrap();
    let arguments = "tsdb create-blocks-from --max-block-duration=500h openmetrics samples data";
    let (code, _, error) = run(tool("promtool")
        .current_dir(&folder)
        .args(arguments.split(' ')));
    assert_eq!(code, Some(0), "{error}");

    let prometheus = Prometheus::start(folder, "", &["--storage.tsdb.retention.time=50y"]);
    let manifests: Vec<_> = services.iter().flat_map(|it| it.manifests()).collect();
    write(&prometheus, "today.json", &manifests);
    prometheus
}

fn printed(prometheus: &Prometheus, words: &str) -> (Option<i32>, String) {
    let (code, out, error) = run(&mut prometheus.backtest(words));
    (
        code,
        (out + &error)
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" "),
    )
}

#[test]
fn text_csv_json_and_patches_have_the_same_result_and_weigh_by_the_requests() {
    let prometheus = record(&[
        Service {
            cores: 0.33,
            ..IDLE
        },
        LARGE,
    ]);
    let flags = format!("{TODAY} --price core=0.04,gib=0.005 --csv table.csv --patches patches");
    let report = prometheus.report(&flags);
    let (_, text) = printed(&prometheus, &flags);
    let csv = fs::read_to_string(prometheus.path("table.csv")).unwrap();

    for (name, change) in [
        ("idle", "CPU request 1 -> 500m, maximum 4 -> 8"),
        ("large", "memory request 8Gi -> 4Gi"),
    ] {
        let row = row(&report, name);
        assert!(
            row["summary"] == change && number(row, "/gain") > 0.0,
            "{row:#}"
        );
        assert!(
            text.contains(change) && csv.contains(change),
            "{text}\n{csv}"
        );
    }

    // With 8 GiB as a core, the pods are 12.19 cores, and each service saves 1.5.
    let first = "The changes for 2 of 2 autoscalers save 25% of the cost: on average 1.50 of 9.01 cores, and 12.0 of 25.5 GiB. \
        A month costs 269 instead of 356.";
    assert!(
        text.starts_with(first) && text.contains("large 263.17 219.3"),
        "{text}"
    );
    assert_eq!(text.matches("if nodes go away").count(), 1, "{text}");

    let line = text
        .split("kubectl -n shop patch hpa/idle")
        .nth(1)
        .expect(&text);
    assert!(
        line.contains("&& kubectl -n shop patch deployment/idle"),
        "{text}"
    );
    for (file, value) in [
        ("1-autoscaler", "maxReplicas: 8"),
        ("2-workload", "cpu: 500m"),
    ] {
        let patch = fs::read_to_string(
            prometheus.path(&format!("patches/sizes/shop_hpa_idle.{file}.yaml")),
        );
        assert!(patch.unwrap().contains(value), "{file}");
    }

    prometheus.report(&format!("{flags} --lower-minimum"));
    assert_eq!(
        fs::read_dir(prometheus.path("patches/sizes"))
            .unwrap()
            .count(),
        0
    );
}

#[test]
fn each_share_follows_the_prices_of_the_user() {
    let flags = format!("{TODAY} --price core=0.01,gib=0.01");
    let (_, text) = printed(&record(&[LARGE]), &flags);

    // A pod of 2 cores and 8 GiB loses 4 GiB.
    for words in ["save 40% of the cost", "-40% cost", "40% less cost"] {
        assert!(text.contains(words), "{words}\n{text}");
    }
}

#[test]
fn a_start_must_fit_its_probe_with_only_the_request() {
    let starting = |name, startup_cores| Service {
        name,
        startup_cores,
        ..IDLE
    };
    let report = record(&[starting("slow", 0.8), starting("slower", 1.2)]).report(TODAY);

    // 144 CPU seconds take 232 s with 620m, and the probe allows 235 s.
    assert_eq!(row(&report, "slow")["sizes"]["request"]["to"], "620m");
    assert_eq!(row(&report, "slower")["sizes"]["held"][0]["rule"], "start");
}

#[test]
fn a_request_stays_if_the_memory_cannot_be_read_and_a_failed_query_fails_the_command() {
    let prometheus = record(&[LARGE]);

    for (status, kind, expected, words) in [
        (
            "400 Bad Request",
            "bad_data",
            0,
            "Prometheus refuses the query for the memory usage",
        ),
        (
            "422 Unprocessable Entity",
            "execution",
            5,
            "A query has failed, so a part of it is not judged",
        ),
    ] {
        let front = prometheus.front(move |request| {
            if request.path.contains("min_over_time%28container_memory") {
                response(
                    status,
                    &json!({"status": "error", "errorType": kind, "error": "no"}).to_string(),
                )
            } else {
                request.pass_on("")
            }
        });

        let (code, text) = printed(&prometheus, &format!("{TODAY} --prometheus {front}"));
        assert!(
            code == Some(expected) && text.contains(words) && !text.contains("8Gi ->"),
            "{text}"
        );
        assert_eq!(text.contains("keep the settings"), expected == 0, "{text}");
    }
}

#[test]
fn a_proposal_fails_for_known_harm_unless_its_rule_is_allowed() {
    let prometheus = record(&[LARGE]);
    let with_request = |memory: &str| json!({"requests": {"cpu": "2", "memory": memory}});

    for (resources, flags, expected, words) in [
        (
            json!({"requests": {"cpu": "2"}, "limits": {"memory": "2Gi"}}),
            "",
            0,
            "acceptable shop/large: Not checked",
        ),
        (
            with_request("1Gi"),
            "",
            0,
            "Flyball would not advise it, because pods use up to 900Mi",
        ),
        (
            with_request("800Mi"),
            "",
            1,
            "It fails the rule memory-usage",
        ),
        (
            with_request("800Mi"),
            " --allow-rule heap",
            1,
            "It fails the rule memory-usage",
        ),
        (
            with_request("800Mi"),
            " --allow-rule memory-usage",
            0,
            "lets it pass, although",
        ),
        (
            with_request("800Mi"),
            " --allow-rule memory",
            2,
            "possible values",
        ),
        (
            json!({"requests": {"cpu": "2"}, "limits": {"memory": "800Mi"}}),
            "",
            1,
            "OOM-killed",
        ),
    ] {
        let [mut workload, _] = LARGE.manifests();
        workload["spec"]["template"]["spec"]["containers"][0]["resources"] = resources;
        write(&prometheus, "new.json", &[workload]);

        let (code, text) = printed(&prometheus, &format!("{TODAY} --with new.json{flags}"));
        assert!(code == Some(expected) && text.contains(words), "{text}");
    }
}

#[test]
fn a_proposal_is_judged_with_its_own_config_map() {
    let prometheus = record(&[LARGE]);
    let [mut workload, _] = LARGE.manifests();
    workload["spec"]["template"]["spec"]["containers"][0]["envFrom"] =
        json!([{"configMapRef": {"name": "flags"}}]);

    for (heap, expected) in [("-Xms4g", 0), ("-Xms9g", 1)] {
        let flags = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "flags", "namespace": "shop"}, "data": {"JAVA_OPTS": heap}});
        write(&prometheus, "new.json", &[workload.clone(), flags]);

        let (code, text) = printed(&prometheus, &format!("{TODAY} --with new.json"));
        assert_eq!(code, Some(expected), "{text}");
    }
}

#[test]
fn another_load_fails_for_a_service_that_is_not_judged() {
    let prometheus = record(&[IDLE]);
    write(&prometheus, "more.json", &LARGE.manifests());

    let (code, text) = printed(&prometheus, &format!("{TODAY} -f more.json --load x3"));
    assert!(
        code == Some(6) && text.contains("the totals leave out"),
        "{text}"
    );
}

#[test]
fn three_times_the_load_names_the_overloaded_with_their_maximum_and_the_small_quota() {
    let prometheus = record(&[IDLE, LARGE]);
    let quota = json!({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team", "namespace": "shop"},
        "spec": {"hard": {"requests.cpu": "15"}}});
    write(&prometheus, "quota.json", &[quota]);

    let flags = format!("{TODAY} -f quota.json --load x3 --patches patches");
    let (_, text) = printed(&prometheus, &flags);
    for words in [
        "With 3 times the load, 1 of 2 autoscalers are overloaded",
        "request up to 19.0 cores",
        "too small: shop/team",
        "max 4 -> 8",
    ] {
        assert!(text.contains(words), "{words}\n{text}");
    }

    let patch = fs::read_to_string(prometheus.path("patches/shop_hpa_large.yaml")).unwrap();
    assert!(patch.contains("maxReplicas: 8"), "{patch}");
}

#[test]
fn a_burst_that_ends_before_new_pods_are_ready_gets_no_higher_maximum() {
    let bursts = Service {
        burst_cores: 0.6,
        ..IDLE
    };
    let report = record(&[bursts]).report(&format!("{TODAY} --load x3"));

    let row = row(&report, "idle");
    assert_eq!(row["summary"], "a higher maximum doesn't help", "{row:#}");
}

#[test]
fn the_full_search_does_not_read_the_record_again() {
    let prometheus = record(&[IDLE]);
    let (sender, paths) = mpsc::channel();
    let front = prometheus.front(move |request| {
        sender.send(request.path.clone()).unwrap();
        request.pass_on("")
    });

    let report = prometheus.report(&format!("{TODAY} --search-time 10m --prometheus {front}"));
    assert_eq!(row(&report, "idle")["searched"], true);
    assert_eq!(
        paths
            .try_iter()
            .filter(|it| it.contains("rate%28container_cpu"))
            .count(),
        1
    );
}
