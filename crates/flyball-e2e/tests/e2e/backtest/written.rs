//! A record that is sent to a real server with remote write. Unlike a backfill, that can have staleness markers.

use std::fs;
use std::ops::Range;

use serde_json::{Value, json};

use super::server::{Prometheus, curl};

/// 2026-03-02T00:00:00Z, at which a backtest of these tests ends.
pub(super) const END: i64 = 1_772_409_600;
pub(super) const HOUR: i64 = 3600;
pub(super) const DAY: i64 = 24 * HOUR;
pub(super) const MIB: f64 = 1_048_576.0;
pub(super) const SCRAPE: i64 = 60;

const STALE: u64 = 0x7ff0_0000_0000_0002;

/// Series in the namespace `shop`, as a `WriteRequest`.
#[derive(Default)]
pub(super) struct Record {
    request: Vec<u8>,
    /// Without the markers.
    pub(super) samples: usize,
}

impl Record {
    /// Adds a series such as `up job=a,pod=b`, with a sample for each scrape of this time, and a marker if it ends before the record.
    ///
    /// Prometheus accepts nothing that is an hour older than the first sample of all.
    pub(super) fn add(&mut self, series: &str, time: &Range<i64>, value: impl Fn(i64) -> f64) {
        let (name, labels) = series.split_once(' ').unwrap();
        let labels = format!("__name__={name},cluster=full,namespace=shop,{labels}");
        let mut labels: Vec<_> = labels
            .split(',')
            .filter_map(|it| it.split_once('='))
            .collect();
        labels.sort_unstable();

        let mut message = Vec::new();
        for (name, value) in labels {
            message.extend(field(
                1,
                &[field(1, name.as_bytes()), field(2, value.as_bytes())].concat(),
            ));
        }

        // No real scrape falls on a full second, and their times are uneven.
        let scrapes = time.clone().step_by(SCRAPE as usize);
        let samples = scrapes.map(|at| (at, value(at).to_bits()));
        self.samples += samples.clone().count();
        for (at, bits) in samples.chain((time.end < END).then_some((time.end, STALE))) {
            let at_ms = varint((at * 1000 + 1 + at % 7) as u64);
            message.extend(field(
                2,
                &[&[0x09][..], &bits.to_le_bytes(), &[0x10], &at_ms].concat(),
            ));
        }
        self.request.extend(field(1, &message));
    }

    /// A Prometheus with the record, and with these objects in `today.json`.
    pub(super) fn serve(&self, objects: &[Value], config: &str) -> Prometheus {
        let flags = [
            "--web.enable-remote-write-receiver",
            "--storage.tsdb.min-block-duration=500h",
            "--storage.tsdb.retention.time=50y",
        ];
        let prometheus = Prometheus::start(tempfile::tempdir().unwrap(), config, &flags);
        let list = json!({"apiVersion": "v1", "kind": "List", "items": objects});
        fs::write(prometheus.path("today.json"), list.to_string()).unwrap();

        self.send(&prometheus, &prometheus.address);
        prometheus
    }

    /// Sends it to the server at an address, from the folder of a test.
    pub(super) fn send(&self, test: &Prometheus, address: &str) {
        let packed = snap::raw::Encoder::new().compress_vec(&self.request);
        let file = test.path("request");
        fs::write(&file, packed.unwrap()).unwrap();

        let body = format!("@{}", file.display());
        let flags = [
            "-Hcontent-type: application/x-protobuf",
            "-Hcontent-encoding: snappy",
            "--data-binary",
            &body,
        ];
        curl(address, "/api/v1/write", &flags).unwrap();
    }
}

/// A workload with two replicas. Each container has its name, its CPU request, and its request and limit of memory in MiB.
pub(super) fn workload(kind: &str, name: &str, containers: &[(&str, f64, [f64; 2])]) -> Value {
    let labels = json!({"app": name});
    let containers = containers.iter().map(|(name, cores, [request, limit])| {
        let resources = json!({
            "requests": {"cpu": cores.to_string(), "memory": format!("{request}Mi")},
            "limits": {"memory": format!("{limit}Mi")},
        });
        let probe = json!({"tcpSocket": {"port": 80}, "periodSeconds": 60, "failureThreshold": 5});
        json!({"name": name, "image": "web", "resources": resources, "livenessProbe": probe})
    });

    let version = if kind == "Rollout" {
        "argoproj.io/v1alpha1"
    } else {
        "apps/v1"
    };
    json!({"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "shop"}, "spec": {
        "replicas": 2,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": Vec::from_iter(containers)}},
    }})
}

/// A text or a message of protobuf.
pub(super) fn field(number: u8, bytes: &[u8]) -> Vec<u8> {
    [&[number << 3 | 2][..], &varint(bytes.len() as u64), bytes].concat()
}

fn varint(mut value: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    while value >= 0x80 {
        bytes.push(value as u8 | 0x80);
        value >>= 7;
    }
    bytes.push(value as u8);
    bytes
}
