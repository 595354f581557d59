//! The settings of a scenario's workload as the types of `flyball_workloads`. What a scenario does not
//! set is taken from the annotations of the manifest.

use flyball_api::duration::written::parse_duration;
use flyball_api::time::{self, UnixMs};
use flyball_sim::number::{float, index};
use flyball_sim::world::START;
use flyball_workloads::load::sample::Scrape;
use flyball_workloads::load::{Load, LoadError};
use flyball_workloads::odd::OddPods;
use flyball_workloads::pod_life::pace::{Pace, Places};
use flyball_workloads::pod_life::spread::Readiness;
use serde_json::{Map, Value, json};

use super::unit::{Seconds, Wait};
use super::{OddPod, Stage, Stages, Startup, Workload};

impl Workload {
    /// Its load, if it has one.
    pub(super) fn load(&self, seed: u64) -> Result<Option<Load>, LoadError> {
        match self.load_with_defaults(&time::print(START.0), seed) {
            Some(load) => Load::from_json(&load, &self.deployment).map(Some),
            None => Load::of(&self.deployment),
        }
    }

    pub(super) fn scrape(&self) -> Scrape {
        let Some(scrape) = &self.scrape else {
            return Scrape::of(&self.deployment);
        };
        Scrape {
            interval_ms: millis(scrape.interval),
            lag_ms: millis(scrape.lag),
            window_ms: millis(scrape.window),
            needs_ready: scrape.from == Some(Stage::Ready),
            gaps_ms: scrape
                .gaps
                .iter()
                .map(|(from, to)| (millis(*from), millis(*to)))
                .collect(),
        }
    }

    /// How fast its pods start. `annotated` is what the manifest alone says.
    pub(super) fn pace(&self, annotated: Pace, seed: u64) -> Pace {
        let Stages {
            pending,
            start,
            ready,
        } = self.stages();
        let readiness = |wait: Wait| wait.spread().map_or(Readiness::Never, Readiness::After);
        let odd = self.odd_pods.iter().map(|odd| odd.entry(START.0));
        let odd = OddPods::from_json(&odd.collect()).unwrap_or_default();
        let places = self.nodes.as_ref().map(|nodes| Places {
            count: index(nodes.places),
            wait_ms: nodes
                .delay
                .map(millis)
                .or_else(|| annotated.places?.wait_ms),
        });

        Pace {
            pending: pending
                .and_then(|wait| wait.spread())
                .unwrap_or(annotated.pending),
            start: start
                .and_then(|wait| wait.spread())
                .unwrap_or(annotated.start),
            ready: ready.map_or(annotated.ready, readiness),
            seed,
            odd: if self.odd_pods.is_empty() {
                annotated.odd
            } else {
                odd
            },
            places: places.or(annotated.places),
        }
    }

    pub(super) fn stages(&self) -> Stages {
        match &self.startup {
            // As the probes of the pods say.
            None => Stages::default(),
            Some(Startup::Stages(stages)) => Stages {
                ready: Some(stages.ready.clone().unwrap_or_else(|| Wait::fixed(1))),
                ..stages.clone()
            },
            Some(Startup::Ready(ready)) => Stages {
                pending: None,
                start: Some(Wait::fixed(0)),
                ready: Some(ready.clone()),
            },
        }
    }

    /// The field `load` for a scenario that begins at `epoch`; `None` if it is not set.
    pub(super) fn load_with_defaults(&self, epoch: &str, seed: u64) -> Option<Value> {
        let mut load = with_peaks(&self.load);
        if let Value::Object(fields) = &mut load {
            fields.insert("epoch".to_owned(), epoch.into());
            fields.entry("seed").or_insert_with(|| seed.into());
        }
        (!load.is_null()).then_some(load)
    }
}

impl OddPod {
    /// Its entry in the list that [`OddPods`] reads.
    pub(super) fn entry(&self, epoch_ms: UnixMs) -> Value {
        let mut entry = json!(self);
        if let (Some(ready), Some(fields)) = (&self.ready, entry.as_object_mut()) {
            fields.remove("ready");
            fields.insert("readySeconds".to_owned(), ready.annotation().into());
        }
        if !self.unready.is_empty() {
            let time = |at: Seconds| time::print(epoch_ms + millis(at));
            let unready = self.unready.iter();
            entry["unready"] = unready
                .map(|(from, to)| json!([time(*from), time(*to)]))
                .collect();
        }
        entry
    }
}

fn millis(time: Seconds) -> i64 {
    i64::from(time.0) * 1000
}

/// Adds the default of `peak` to sine waves: they begin at the lowest value, and so are highest
/// after half a period.
fn with_peaks(load: &Value) -> Value {
    match load {
        Value::Array(parts) => parts.iter().map(with_peaks).collect(),
        Value::Object(fields) => {
            let fields = fields.iter();
            let mut fields: Map<_, _> = fields
                .map(|(name, value)| (name.clone(), with_peaks(value)))
                .collect();
            if let Some(Value::Object(wave)) = fields.get_mut("sine")
                && !wave.contains_key("peak")
                && let Some(period) = wave.get("period").and_then(seconds)
            {
                wave.insert("peak".to_owned(), (period / 2.0).into());
            }
            Value::Object(fields)
        }
        scalar => scalar.clone(),
    }
}

/// Parses seconds, or a duration such as `10m`.
pub(super) fn seconds(time: &Value) -> Option<f64> {
    match time {
        Value::String(text) => Some(float(parse_duration(text)?) / 1000.0),
        _ => time.as_f64(),
    }
}
