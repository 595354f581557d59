//! Writes the settings of a scenario as the annotations from which the embedded API server reads
//! them.

use flyball_api::time::{self, UnixMs};
use flyball_workloads::load::LOAD;
use flyball_workloads::load::sample::SCRAPE;
use flyball_workloads::odd::ODD_PODS;
use serde_json::{Map, Value, json};

use super::{Scrape, Stage, Workload};

impl Workload {
    /// The Deployment as the embedded API server needs it, with annotations for its load and the
    /// behaviour of its pods. The load begins at `epoch`, a time such as 2026-01-01T00:00:00Z.
    pub fn annotated(&self, epoch: &str, seed: u64) -> Value {
        let mut settings = self.life(time::parse(epoch).unwrap_or(0), seed);
        if let Some(load) = self.load_with_defaults(epoch, seed) {
            settings.push((LOAD, load.to_string()));
        }
        if let Some(scrape) = &self.scrape {
            settings.push((SCRAPE, scrape.annotation().to_string()));
        }
        let mut deployment = self.deployment.clone();
        let metadata = child(&mut deployment, "metadata");
        let annotations = child(metadata, "annotations");
        for (key, text) in settings {
            annotations[key] = text.into();
        }
        deployment
    }

    /// The annotations for the behaviour of its pods. The scenario begins at `epoch_ms`.
    fn life(&self, epoch_ms: UnixMs, seed: u64) -> Vec<(&'static str, String)> {
        let mut annotations = vec![("flyball.dev/seed", seed.to_string())];
        let stages = self.stages();
        let waits = [
            ("flyball.dev/pending-seconds", stages.pending),
            ("flyball.dev/start-seconds", stages.start),
            ("flyball.dev/ready-seconds", stages.ready),
        ];
        annotations.extend(
            waits
                .into_iter()
                .filter_map(|(key, wait)| Some((key, wait?.annotation()))),
        );

        if let Some(shutdown) = self.shutdown {
            annotations.push(("flyball.dev/termination-seconds", shutdown.0.to_string()));
        }
        if let Some(nodes) = &self.nodes {
            annotations.push(("flyball.dev/places", nodes.places.to_string()));
            let delay = nodes
                .delay
                .map(|delay| ("flyball.dev/place-seconds", delay.0.to_string()));
            annotations.extend(delay);
        }
        if !self.odd_pods.is_empty() {
            let odd = self.odd_pods.iter().map(|odd| odd.entry(epoch_ms));
            annotations.push((ODD_PODS, odd.collect::<Value>().to_string()));
        }

        annotations
    }
}

impl Scrape {
    fn annotation(&self) -> Value {
        let gaps = self.gaps.iter().map(|(from, to)| json!([from.0, to.0]));
        json!({
            "intervalSeconds": self.interval.0,
            "lagSeconds": self.lag.0,
            "windowSeconds": self.window.0,
            "from": match self.from {
                Some(Stage::Ready) => "Ready",
                Some(Stage::Running) | None => "Running",
            },
            "gaps": gaps.collect::<Vec<_>>(),
        })
    }
}

/// The object in a field, which is created if it is missing.
fn child<'v>(object: &'v mut Value, field: &str) -> &'v mut Value {
    let child = &mut object[field];
    if !child.is_object() {
        *child = Map::new().into();
    }
    child
}
