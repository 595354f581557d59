//! How late periodic syncs are, and what remains after an autoscaler was deleted.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::Result;
use flyball_api::gates::Gate;
use flyball_controller::schedule::queue::{DelaySample, Origin, PeriodSource};
use flyball_controller::schedule::queue_metrics::QueueMetrics;
use prometheus::Registry;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use super::bench::{Bench, RATIO, Start, in_virtual_time};
use super::{SUPERSEDED, is_superseded, outcome};
use crate::report::{Verdict, checked};
use crate::suite::manifest::GateCase;
use crate::vectors::Outcome;

const FIRST: &str = "KEP-6003 does not count the first periodic sync";
const DELETED: &str = "KEP-6003 forgets the timing of a deleted autoscaler";
const UNGATED: &str =
    "delays are counted without the feature gate, too, for the alerts that read them";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Case {
    feature_gates: GateCase,
    global_period_seconds: f64,
    sync_period_seconds: Option<i32>,
    steps: Vec<Step>,
    #[serde(default)]
    samples_from_seconds: f64,
    expected: Expected,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Step {
    at_seconds: f64,
    r#do: Do,
    /// The new period of a change, under `syncPeriodSeconds`; missing if the change does not affect it.
    #[serde(flatten)]
    change: Map<String, Value>,
}

#[derive(Clone, Copy, Deserialize, PartialEq)]
#[serde(rename_all = "camelCase")]
enum Do {
    Create,
    Sync,
    Due,
    UpdateSpec,
    Delete,
    SyncDuringWhichDeleted,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Expected {
    samples: Vec<Sample>,
    queued_by_deletion: Option<bool>,
    #[serde(default)]
    history_kept_after_syncs: Vec<bool>,
}

#[derive(Deserialize, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
struct Sample {
    at_seconds: f64,
    period_source: String,
    ratio: f64,
}

/// Checks the measured delays of a script, and their metric.
pub(super) fn check_ratio(file: &Value, case: &Value) -> Outcome {
    if let Some(facts) = file.get("metric") {
        let facts = checked(facts, |expected: Facts| {
            outcome(Facts::found().map(|found| Verdict::equal(&json!(expected), &json!(found))))
        });
        if matches!(facts, Verdict::Failed(_)) {
            return Outcome::Ran(facts);
        }
    }
    check_deletion(file, case)
}

/// The same, and whether a deletion queues the autoscaler, and what is remembered after it.
pub(super) fn check_deletion(_: &Value, case: &Value) -> Outcome {
    if is_superseded(case) {
        return Outcome::Skipped(SUPERSEDED);
    }
    let mut overruled = None;
    let verdict = checked(case, |case: Case| {
        let played = in_virtual_time(case.play());
        outcome(played.map(|played| {
            if !case
                .feature_gates
                .gates()
                .enabled(Gate::ConfigurableSyncPeriod)
            {
                overruled = Some(UNGATED);
                return played.check_ungated();
            }
            overruled = played.overrule(&case);
            played.compare(&case)
        }))
    });
    match (verdict, overruled) {
        (Verdict::Passed, Some(reason)) => Outcome::Skipped(reason),
        (verdict, _) => Outcome::Ran(verdict),
    }
}

/// The result of a script.
#[derive(Default)]
struct Played {
    samples: Vec<Sample>,
    queued_by_deletion: Option<bool>,
    history_kept: Vec<bool>,
    /// Times at which the KEP takes no sample, with the reason.
    unsampled: Vec<(f64, &'static str)>,
}

impl Case {
    async fn play(&self) -> Result<Played> {
        let own = self.sync_period_seconds;
        let mut bench = Bench::new(&self.feature_gates, self.global_period_seconds, own)?;
        let mut played = Played::default();
        let mut ran_periodically = false;
        for step in &self.steps {
            bench.sleep_until(step.at_seconds).await;
            match step.r#do {
                Do::Create => bench.apply_spec(own),
                // Handled by the next worker that is free.
                Do::Due => {}
                Do::UpdateSpec => {
                    let own = match step.change.get("syncPeriodSeconds") {
                        Some(own) => Option::deserialize(own)?,
                        None => bench.stored().spec.sync_period_seconds,
                    };
                    bench.apply_spec(own);
                }
                Do::Delete => played.delete(&mut bench),
                Do::Sync | Do::SyncDuringWhichDeleted => {
                    let (run, start) = bench.take(Duration::ZERO).await?;
                    if step.r#do == Do::SyncDuringWhichDeleted {
                        played.delete(&mut bench);
                    }
                    bench.finish(&run).await;
                    let is_periodic = start.origin != Origin::Event;
                    if is_periodic && !std::mem::replace(&mut ran_periodically, true) {
                        played.unsampled.push((start.at_seconds, FIRST));
                    }
                    played.note(start);
                    played.history_kept.push(bench.has_history());
                }
            }
        }
        Ok(played)
    }
}

impl Played {
    fn delete(&mut self, bench: &mut Bench) {
        let before = bench.depth();
        bench.delete();
        self.queued_by_deletion = Some(bench.depth() > before);
    }

    fn note(&mut self, start: Start) {
        if self.queued_by_deletion.is_some() {
            self.unsampled.push((start.at_seconds, DELETED));
        }
        self.samples
            .extend(start.ratio.map(|(source, ratio)| Sample {
                at_seconds: start.at_seconds,
                period_source: source,
                ratio,
            }));
    }

    /// Without the feature gate, only the global period is used.
    fn check_ungated(&self) -> Verdict {
        let samples = self.samples.iter();
        let own: Vec<_> = samples
            .filter(|sample| sample.period_source != "global")
            .collect();
        Verdict::equal(&json!([]), &json!(own))
    }

    /// The reason if the case expects a sample where the KEP has none.
    fn overrule(&self, case: &Case) -> Option<&'static str> {
        let expected = case.samples(&case.expected.samples);
        let mut reasons = expected.filter_map(|sample| self.unsampled(sample));
        reasons.next()
    }

    fn unsampled(&self, sample: &Sample) -> Option<&'static str> {
        let same = |(at, _): &&(f64, &str)| (at - sample.at_seconds).abs() < 1e-3;
        self.unsampled.iter().rfind(same).map(|(_, reason)| *reason)
    }

    fn compare(&self, case: &Case) -> Verdict {
        let expected = &case.expected;
        let samples = case.samples(&expected.samples);
        let samples: Vec<_> = samples
            .filter(|sample| self.unsampled(sample).is_none())
            .collect();
        let found: Vec<_> = case.samples(&self.samples).collect();
        let mut wanted = json!({"samples": samples});
        let mut actual = json!({"samples": found});
        if expected.queued_by_deletion.is_some() {
            wanted["queuedByDeletion"] = json!(expected.queued_by_deletion);
            actual["queuedByDeletion"] = json!(self.queued_by_deletion);
            wanted["historyKeptAfterSyncs"] = json!(expected.history_kept_after_syncs);
            actual["historyKeptAfterSyncs"] = json!(self.history_kept);
        }
        Verdict::equal(&wanted, &actual)
    }
}

impl Case {
    /// The samples that the case checks.
    fn samples<'a>(&self, all: &'a [Sample]) -> impl Iterator<Item = &'a Sample> {
        let from = self.samples_from_seconds;
        all.iter().filter(move |sample| sample.at_seconds >= from)
    }
}

/// Name, kind, labels and buckets of the metric.
#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
struct Facts {
    name: String,
    r#type: String,
    stability: String,
    label_values: BTreeMap<String, Vec<String>>,
    buckets: Vec<f64>,
}

impl Facts {
    fn found() -> Result<Self> {
        let registry = Registry::new();
        let metrics = QueueMetrics::register(&registry)?;
        for source in [PeriodSource::Global, PeriodSource::Spec] {
            let observed_ms = 1;
            let asked_ms = 1;
            metrics.observe_delay(&DelaySample {
                observed_ms,
                asked_ms,
                source,
            });
        }
        let families = registry.gather();
        let families = families.iter().filter(|family| family.name() == RATIO);
        let mut facts = Self {
            name: String::new(),
            r#type: String::new(),
            stability: String::new(),
            label_values: BTreeMap::new(),
            buckets: Vec::new(),
        };
        for family in families {
            family.name().clone_into(&mut facts.name);
            facts.r#type = format!("{:?}", family.get_field_type()).to_lowercase();
            let level = family.help().trim_start_matches('[').split(']').next();
            level.unwrap_or_default().clone_into(&mut facts.stability);
            for metric in family.get_metric() {
                for label in metric.get_label() {
                    let values = facts.label_values.entry(label.name().to_owned());
                    values.or_default().push(label.value().to_owned());
                }
                let bounds = metric.get_histogram().get_bucket().iter();
                let bounds = bounds.map(prometheus::proto::Bucket::upper_bound);
                facts.buckets = bounds.filter(|bound| bound.is_finite()).collect();
            }
        }
        Ok(facts)
    }
}
