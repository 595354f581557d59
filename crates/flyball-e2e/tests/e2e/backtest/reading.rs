//! How samples are read: as chunks or as JSON, with whichever series a store has, and without any series of an autoscaler.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::sync::mpsc;
use std::time::UNIX_EPOCH;

use flyball_e2e::process::run;
use serde_json::{Value, json};

use super::row;
use super::server::{Prometheus, Request, VictoriaMetrics, response};
use super::written::{DAY, END, HOUR, MIB, Record, SCRAPE, field, workload};

const TODAY: &str = "-A -f today.json --since 6h";
const FIRST: i64 = END - 8 * DAY;
/// Its pods use 198m. They need 60 CPU seconds to start, in two minutes, after they have waited ten for a node.
const SMALLER_CPU: &str = "CPU request 2 -> 400m";

/// Two pods without an autoscaler, which request 2 cores and 2 GiB.
#[derive(Clone, Copy)]
struct Service {
    name: &'static str,
    kind: &'static str,
    /// The seconds before the end at which new pods are ready.
    deploys: &'static [i64],
    /// The values of the label `job`, each with a copy of all series.
    jobs: &'static [&'static str],
    /// The series that shows when a pod is ready.
    readiness: &'static str,
    /// The working set in MiB, and more series of memory.
    mib: f64,
    memory: &'static [(&'static str, f64)],
}

const WEB: Service = Service {
    name: "web",
    kind: "Deployment",
    deploys: &[3 * HOUR],
    jobs: &["kubelet"],
    readiness: "kube_pod_status_ready_time",
    mib: 500.0,
    memory: &[],
};

/// Its pods keep their names, and their series have no `id`. So only the resets of the counters show that no container gets old.
const STORE: Service = Service {
    name: "store",
    kind: "StatefulSet",
    deploys: &[7 * DAY, 5 * DAY, 3 * DAY, DAY, 3 * HOUR],
    ..WEB
};

impl Service {
    fn write(self, record: &mut Record, job: &str) {
        let name = self.name;
        let wanted = match self.kind {
            "Deployment" => Some(format!(
                "kube_deployment_spec_replicas job={job},deployment={name}"
            )),
            "StatefulSet" => Some(format!(
                "kube_statefulset_replicas job={job},statefulset={name}"
            )),
            _ => None,
        };
        if let Some(wanted) = wanted {
            record.add(&wanted, &(FIRST..END), |_| 2.0);
        }

        let deploys = self.deploys.iter().map(|ago| END - ago);
        let readies: Vec<_> = [FIRST - DAY].into_iter().chain(deploys).collect();
        for (version, ready) in readies.iter().copied().enumerate() {
            let gone = readies.get(version + 1).map_or(END, |next| next - 120);
            let since = |at: i64| at.max(FIRST)..gone;

            for (index, letter) in ['b', 'c'].into_iter().enumerate() {
                let pod = match self.kind {
                    "StatefulSet" => format!("job={job},pod={name}-{index}"),
                    _ => format!("job={job},pod={name}-7d9f8b6c5{}-x2x4{letter}", version + 4),
                };

                let readiness = format!("{} {pod},uid={version}{letter}", self.readiness);
                match self.readiness {
                    "kube_pod_status_ready_time" => {
                        record.add(&readiness, &since(ready), |_| ready as f64);
                    }
                    "kube_pod_status_ready" => record.add(
                        &(readiness + ",condition=false"),
                        &since(ready - 720),
                        |at| (at < ready).into(),
                    ),
                    _ => record.add(&(readiness + ",container=app"), &since(ready - 120), |at| {
                        (at >= ready).into()
                    }),
                }

                // The sample after a staleness marker must be a later one.
                let running = since(ready - 120 + SCRAPE);
                let used = |at: i64| {
                    0.5 * (at.min(ready) - ready + 120) as f64 + 0.198 * (at - ready).max(0) as f64
                };
                record.add(
                    &format!("container_cpu_usage_seconds_total {pod},container=app"),
                    &running,
                    used,
                );
                for (series, mib) in [("working_set_bytes", self.mib)].iter().chain(self.memory) {
                    record.add(
                        &format!("container_memory_{series} {pod},container=app"),
                        &running,
                        |_| mib * MIB,
                    );
                }
                record.add(&format!("kube_pod_container_status_restarts_total {pod},uid={version}{letter},container=app"), &running, |_| 0.0);
            }
        }
    }
}

fn record(services: &[Service], config: &str) -> (Record, Prometheus) {
    let mut record = Record::default();
    for service in services {
        for job in service.jobs {
            service.write(&mut record, job);
        }
    }

    let sizes = [("app", 2.0, [2048.0, 8192.0])];
    let objects = services.iter().map(|it| workload(it.kind, it.name, &sizes));
    let prometheus = record.serve(&Vec::from_iter(objects), config);
    (record, prometheus)
}

fn summary<'r>(report: &'r Value, name: &str) -> &'r str {
    row(report, name)["summary"].as_str().unwrap()
}

/// The chunks with which Prometheus answers.
fn chunks(request: &Request) -> Vec<u8> {
    let mut stream = TcpStream::connect(&request.behind).unwrap();
    let length = request.body.len();
    write!(
        stream,
        "POST /api/v1/read HTTP/1.0\r\ncontent-length: {length}\r\n\r\n"
    )
    .unwrap();
    stream.write_all(&request.body).unwrap();

    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap();
    let head = answer.windows(4).position(|it| it == b"\r\n\r\n").unwrap();
    answer.split_off(head + 4)
}

/// A response with these chunks, which claims to have so many bytes.
fn streamed(chunks: &[u8], length: Option<usize>) -> Vec<u8> {
    let length = length.map_or_default(|it| format!("\r\ncontent-length: {it}"));
    let status = format!("200 OK\r\ncontent-type: application/x-streamed-protobuf{length}");
    [response(&status, "").as_bytes(), chunks].concat()
}

fn whole(chunks: &[u8]) -> Vec<u8> {
    streamed(chunks, Some(chunks.len()))
}

/// The report through a gateway that gives each request for chunks to `answer`, and the paths of all requests.
fn through(
    prometheus: &Prometheus,
    flags: &str,
    mut answer: impl FnMut(&Request) -> Vec<u8> + Send + 'static,
) -> (Value, Vec<String>) {
    let (sender, paths) = mpsc::channel();
    let front = prometheus.front(move |request| {
        sender.send(request.path.clone()).unwrap();
        match &*request.path {
            "/api/v1/read" => answer(request),
            _ => request.pass_on("").into_bytes(),
        }
    });

    let report = prometheus.report(&format!("{TODAY} {flags} --prometheus {front}"));
    (report, paths.try_iter().collect())
}

fn count(paths: &[String], part: &str) -> usize {
    paths.iter().filter(|path| path.contains(part)).count()
}

#[test]
fn chunks_json_and_victoria_metrics_agree_despite_resets_markers_and_copies() {
    let twice = Service {
        name: "web-api",
        jobs: &["kubelet", "cadvisor"],
        ..WEB
    };
    // Remote read treats a matcher for an external label in its own way.
    let (record, prometheus) = record(
        &[WEB, twice, STORE],
        "global: {external_labels: {cluster: full}}",
    );

    let (of_chunks, paths) = through(&prometheus, "", |request| whole(&chunks(request)));
    assert_eq!(count(&paths, "pod%3D"), 0, "{paths:#?}");
    let (of_json, paths) = through(&prometheus, "--prometheus-json", |_| Vec::new());
    assert_eq!(count(&paths, "/api/v1/read"), 0);
    assert_eq!(of_chunks, of_json);

    let victoria = VictoriaMetrics::start(&prometheus);
    record.send(&prometheus, &victoria.address);
    victoria.wait_for(record.samples);
    let of_victoria =
        prometheus.report(&format!("{TODAY} --prometheus http://{}", victoria.address));

    let with_memory = format!("{SMALLER_CPU}, memory request 2Gi -> 1Gi");
    for report in [of_chunks, of_victoria] {
        let summaries = ["web", "web-api", "store"].map(|name| summary(&report, name));
        assert_eq!(
            summaries,
            [&with_memory, &with_memory, SMALLER_CPU],
            "{report:#}"
        );
    }
}

#[test]
fn after_a_failure_of_remote_read_all_else_is_json() {
    type Answer = fn(&Request) -> Vec<u8>;

    let (_, prometheus) = record(&[WEB], "");
    let expected = prometheus.report(TODAY);

    let failures: [(&str, Answer); 8] = [
        ("forbidden", |_| response("403 Forbidden", "").into()),
        ("a page", |_| {
            response("200 OK\r\ncontent-length: 0", "").into()
        }),
        ("closed", |_| Vec::new()),
        ("cut before a frame", |_| streamed(&[], Some(100))),
        ("without a known end", |_| streamed(&[], None)),
        ("cut in a frame", |it| {
            whole(chunks(it).split_last().unwrap().1)
        }),
        ("damaged", |it| {
            let mut bytes = chunks(it);
            *bytes.last_mut().unwrap() ^= 1;
            whole(&bytes)
        }),
        ("an unknown encoding", |_| {
            let chunk = [&[0x18, 4][..], &field(4, &[0, 0])].concat();
            let message = field(1, &field(2, &chunk));
            let checksum = crc32c::crc32c(&message).to_be_bytes();
            whole(&[&[message.len() as u8][..], &checksum, &message].concat())
        }),
    ];
    for (name, answer) in failures {
        let (report, paths) = through(&prometheus, "", answer);
        assert_eq!(count(&paths, "/api/v1/read"), 1, "{name}");
        assert_eq!(report, expected, "{name}");
    }
}

#[test]
fn a_busy_server_is_asked_for_chunks_again() {
    let (_, prometheus) = record(&[WEB], "");
    let mut is_busy = [true, false].into_iter().cycle();

    let (report, paths) = through(&prometheus, "", move |request| match is_busy.next() {
        Some(true) => response("429 Too Many Requests", "").into(),
        _ => whole(&chunks(request)),
    });
    assert!(count(&paths, "/api/v1/read") > 10, "{paths:#?}");
    assert_eq!(report, prometheus.report(TODAY));
}

#[test]
fn a_start_is_found_with_each_series_of_readiness_also_before_the_replay() {
    for readiness in [
        WEB.readiness,
        "kube_pod_status_ready",
        "kube_pod_container_status_ready",
    ] {
        let service = |name, deploys| Service {
            name,
            deploys,
            readiness,
            ..WEB
        };
        let services = [
            service("web", WEB.deploys),
            service("earlier", &[2 * DAY]),
            service("never", &[]),
        ];
        let report = record(&services, "").1.report(TODAY);

        let is_smaller = services.map(|it| summary(&report, it.name).contains(SMALLER_CPU));
        assert_eq!(is_smaller, [true, true, false], "{readiness}\n{report:#}");
    }
}

#[test]
fn page_cache_alone_raises_no_request() {
    let full = |name, memory| Service {
        name,
        mib: 3000.0,
        memory,
        ..WEB
    };

    for services in [
        [
            full("cached", &[("rss", 1000.0)]),
            full("web", &[("rss", 2900.0)]),
        ],
        [
            full("cached", &[("cache", 2000.0)]),
            full("web", &[("cache", 100.0)]),
        ],
    ] {
        let report = record(&services, "").1.report(TODAY);
        let is_raised =
            services.map(|it| summary(&report, it.name).contains("memory request 2Gi ->"));
        assert_eq!(is_raised, [false, true], "{report:#}");
    }
}

#[test]
fn the_pods_of_a_rollout_are_counted_and_no_series_of_an_hpa_is_missed() {
    let rollout = Service {
        name: "web-api",
        kind: "Rollout",
        ..WEB
    };
    let report = record(&[WEB, rollout], "").1.report(TODAY);

    assert!(
        summary(&report, "web-api").contains(SMALLER_CPU),
        "{report:#}"
    );
    assert_eq!(row(&report, "web-api")["cost"]["before"]["pods"], 2.0);
    assert!(
        !report["missing"].to_string().contains("autoscaler"),
        "{report:#}"
    );
}

#[test]
fn without_an_hpa_other_pods_show_another_cluster() {
    let now = UNIX_EPOCH.elapsed().unwrap().as_secs() as i64;
    let mut record = Record::default();
    for series in [
        "kube_deployment_spec_replicas deployment=web",
        "kube_pod_status_phase pod=web-7d9f8b6c54-bbbbb,phase=Running",
    ] {
        record.add(series, &(now - HOUR..now), |_| 1.0);
    }
    let prometheus = record.serve(&[], "");

    for (pod, expected) in [("web-7d9f8b6c54-bbbbb", 0), ("web-7d9f8b6c54-ccccc", 5)] {
        let status = json!({"phase": "Running", "startTime": "2025-01-01T00:00:00Z"});
        let api_server = prometheus.front(move |request| {
            let items = match request.path.split('?').next().unwrap() {
                "/apis/apps/v1/namespaces/shop/deployments" => {
                    json!([workload("Deployment", "web", &[("app", 1.0, [64.0; 2])])])
                }
                "/api/v1/namespaces/shop/pods" => {
                    json!([{"metadata": {"name": pod}, "status": status}])
                }
                path if path.contains("/namespaces/shop/") => json!([]),
                _ => return request.pass_on("/nothing"),
            };
            response("200 OK", &json!({"items": items}).to_string())
        });
        let kubeconfig = json!({
            "current-context": "test",
            "contexts": [{"name": "test", "context": {"cluster": "test"}}],
            "clusters": [{"name": "test", "cluster": {"server": api_server}}],
        });
        fs::write(prometheus.path("kubeconfig"), kubeconfig.to_string()).unwrap();

        let words = format!(
            "-n shop --since 1h --kubeconfig kubeconfig --prometheus http://{}",
            prometheus.address
        );
        let (code, _, error) = run(&mut prometheus.command(&words));
        assert_eq!(code, Some(expected), "{error}");
        assert_eq!(
            error.contains("shop/web has other pods"),
            expected == 5,
            "{error}"
        );
    }
}
