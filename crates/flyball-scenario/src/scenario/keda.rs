//! Puts a ScaledObject into a scenario: as its HPA with a [`Plan`], with the metrics that need a
//! load, and with notes on what the simulation does with it.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::json::text;
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_api::simulation::annotations::{METRIC_NAMES, Purpose, START_TIME, annotations_for};
use flyball_api::simulation::values::parse_start_time;
use flyball_hpa::assist::triggers::limit_of_reads;
use flyball_manifest::keda::{
    COMPOSITE_METRIC, Concern, Operator, Remark, SCALED_OBJECT, ScaledObject, Timetable,
};
use flyball_manifest::objects::Object;
use flyball_sim::clock;
use flyball_sim::keda::Plan;
use flyball_sim::number::{float, integer};
use flyball_sim::setup::Setup;
use jiff::ZonedDateTime;
use jiff::civil::{DateTime, date};
use serde_json::{Map, Value, json};

use super::metric::{Metric, milli};
use super::scaled::written;
use super::unit::Seconds;
use super::{Scenario, Workload};
use crate::scenario::load_argument::Wish;

/// A remark on a ScaledObject: the path of a field, a message, and what to do.
pub(super) type Note = (String, String, String);

/// A ScaledObject that can be simulated.
pub(super) struct Managed {
    scaled: ScaledObject,
    /// In the time zone of the first cron trigger.
    start: ZonedDateTime,
    /// The annotations that count for its autoscaler.
    options: Map<String, Value>,
    /// See [`Plan::needs_cache`].
    needs_cache: bool,
    /// See [`Plan::has_one_reader`].
    has_one_reader: bool,
}

impl Scenario {
    /// Whether an autoscaler is that of a ScaledObject. Outside of the simulator, only that
    /// autoscaler runs, without KEDA.
    pub fn has_scaled_object(&self) -> bool {
        let mut workloads = self.workloads.iter();
        workloads.any(|workload| is_of_scaled_object(&workload.hpa))
    }

    /// Replaces each ScaledObject with its autoscaler. One that can't be simulated stays.
    pub(super) fn convert_scaled_objects(&mut self) {
        for workload in &mut self.workloads {
            if let Some(Ok(managed)) = Managed::of(&workload.hpa) {
                managed.replace(workload);
            }
        }
    }
}

/// Whether this HPA of a scenario stands for a ScaledObject.
pub fn is_of_scaled_object(hpa: &Value) -> bool {
    Setup::of_manifest(hpa).keda.is_some()
}

/// If KEDA has created this HPA, takes its new `minReplicas` as `minReplicaCount`. Otherwise KEDA's operator would keep the old minimum.
pub(super) fn share_minimum(hpa: &mut Value) {
    let mut setup = Setup::of_manifest(hpa);
    let min = hpa["spec"]["minReplicas"]
        .as_u64()
        .and_then(|min| i32::try_from(min).ok());
    let (Some(plan), Some(min)) = (&mut setup.keda, min) else {
        return;
    };

    plan.operator.min = min;
    setup.add_to(hpa);

    // KEDA itself scales between zero and one replica.
    hpa["spec"]["minReplicas"] = min.max(1).into();
}

/// The HPA after [`share_minimum`].
pub fn with_shared_minimum(hpa: HorizontalPodAutoscaler) -> HorizontalPodAutoscaler {
    let mut manifest = json!(hpa);
    share_minimum(&mut manifest);
    serde_json::from_value(manifest).unwrap_or(hpa)
}

/// Lets KEDA's `operator` run alongside a recorded HPA, from the time `start` on. The record has only the result of a formula, so
/// that becomes the only trigger.
pub fn add_operator(hpa: &mut Value, mut operator: Operator, start: String) {
    if let Some(composite) = operator.composite.take() {
        operator.triggers.truncate(1);
        for trigger in &mut operator.triggers {
            COMPOSITE_METRIC.clone_into(&mut trigger.metric);
            trigger.activation_milli = composite.activation_milli;
            trigger.timetable = None;
        }
    }

    let plan = Plan {
        operator,
        start,
        needs_cache: false,
        has_one_reader: false,
    };
    let setup = Setup {
        keda: Some(plan),
        ..Setup::default()
    };
    setup.add_to(hpa);
}

/// The name of a load in a scenario, for the name of a trigger or of its metric. `None` if the scenario has no such trigger.
pub(super) fn load_of_trigger(scenario: &Value, name: &str, loads: &[String]) -> Option<String> {
    let workloads = scenario["workloads"].as_array()?.iter();
    let operators = workloads.filter_map(|workload| match Managed::of(&workload["hpa"]) {
        Some(managed) => Some(managed.ok()?.scaled.operator),
        None => Some(Setup::of_manifest(&workload["hpa"]).keda?.operator),
    });

    let triggers = operators.flat_map(|operator| operator.triggers);
    let names = triggers.map(|trigger| [trigger.name, trigger.metric]);
    let mut meant = names
        .filter(|names| names.iter().any(|it| it == name))
        .flatten();
    meant.find(|name| loads.contains(name))
}

/// Whether a trigger of this ScaledObject would give wrong values to a second reader without `useCachedMetrics`.
fn needs_cache(manifest: &Value) -> bool {
    let mut uncached = manifest.clone();
    let triggers = uncached
        .pointer_mut("/spec/triggers")
        .and_then(Value::as_array_mut);
    for trigger in triggers
        .into_iter()
        .flatten()
        .filter_map(Value::as_object_mut)
    {
        trigger.remove("useCachedMetrics");
    }

    has_one_reader(&uncached)
}

/// Whether Flyball must not read the triggers of this ScaledObject alongside the built-in controller.
pub(crate) fn has_one_reader(manifest: &Value) -> bool {
    serde_json::from_value(manifest.clone()).is_ok_and(|owner| limit_of_reads(&owner).is_some())
}

impl Managed {
    /// `None` for other kinds.
    pub(super) fn of(manifest: &Value) -> Option<Result<Self, Note>> {
        (manifest["kind"] == SCALED_OBJECT).then(|| Self::read(manifest, &[]))
    }

    /// The `others` can have the target of a trigger.
    pub(super) fn read(manifest: &Value, others: &[Object]) -> Result<Self, Note> {
        let mut scaled = ScaledObject::read_among(manifest, others.iter().map(|one| &one.value));
        rename_metrics(
            &mut scaled,
            text(&manifest["metadata"]["annotations"][METRIC_NAMES]),
        );
        if let Some(obstacle) = scaled.obstacle() {
            return Err(note(obstacle));
        }
        if scaled.unpaused["spec"]["scaleTargetRef"]["name"] == "" {
            let message = "name is missing";
            let advice = "write the name of the workload";
            let field = "spec.scaleTargetRef.name".to_owned();
            return Err((field, message.to_owned(), advice.to_owned()));
        }

        let mut triggers = scaled.operator.triggers.iter();
        let timetable = triggers.find_map(|trigger| trigger.timetable.as_ref());
        let zone = clock::zone(timetable.map_or("UTC", |first| &first.zone));

        let start = match manifest["metadata"]["annotations"][START_TIME].as_str() {
            Some(text) => parse_start_time(text, zone).map_err(|advice| {
                let field = format!("metadata.annotations.{START_TIME}");
                (field, format!("{text:?} is not a time"), advice.0)
            })?,
            None => first_day(&scaled)
                .to_zoned_datetime(zone)
                .unwrap_or_default(),
        };

        let mut options = annotations_for(manifest, Purpose::is_simulated);
        options.retain(|_, text| text.is_string());

        // The HPA lacks the triggers, which show the kinds of its metrics.
        if let Some(kinds) = MetricKind::annotation(&scaled.unpaused, manifest) {
            options.insert(METRIC_KIND.to_owned(), kinds.into());
        }

        Ok(Self {
            scaled,
            start,
            options,
            needs_cache: needs_cache(manifest),
            has_one_reader: has_one_reader(manifest),
        })
    }

    fn timetables(&self) -> impl Iterator<Item = &Timetable> + use<'_> {
        let triggers = self.scaled.operator.triggers.iter();
        triggers.filter_map(|trigger| trigger.timetable.as_ref())
    }

    pub(super) fn has_timetable(&self) -> bool {
        self.timetables().next().is_some()
    }

    /// The autoscaler with its plan.
    pub(super) fn hpa(&self) -> Value {
        let plan = Plan {
            operator: self.scaled.operator.clone(),
            start: self.start.timestamp().to_string(),
            needs_cache: self.needs_cache,
            has_one_reader: self.has_one_reader,
        };
        let setup = Setup {
            keda: Some(plan),
            ..Setup::default()
        };

        let mut hpa = self.scaled.autoscaler();
        hpa["metadata"]["annotations"] = self.options.clone().into();
        setup.add_to(&mut hpa);
        hpa
    }

    /// Converts a workload whose `hpa` is this ScaledObject. Its loads need no labels, and may have
    /// the names of the triggers.
    fn replace(&self, workload: &mut Workload) {
        workload.hpa = self.hpa();
        let metrics = workload.hpa["spec"]["metrics"].as_array_mut();
        for metric in metrics.into_iter().flatten() {
            if let Some(Value::Object(fields)) = metric.pointer_mut("/external/metric") {
                fields.remove("selector");
            }
        }
        for part in ["external", "queues"] {
            let Some(Value::Object(loads)) = workload.load.get_mut(part) else {
                continue;
            };
            for trigger in &self.scaled.operator.triggers {
                if let Some(load) = loads.remove(&trigger.name) {
                    loads.insert(trigger.metric.clone(), load);
                }
                for name in loads
                    .values_mut()
                    .filter_map(|it| it.get_mut("runningMetric"))
                {
                    if *name == trigger.name {
                        *name = trigger.metric.as_str().into();
                    }
                }
            }
        }
    }

    /// The load with the name of a metric, if it has that of its trigger.
    pub(super) fn wish(&self, wish: &Wish) -> Wish {
        let mut triggers = self.scaled.operator.triggers.iter();
        let named = triggers.find(|trigger| Some(&trigger.name) == wish.metric.as_ref());
        let mut wish = wish.clone();
        if let Some(trigger) = named {
            wish.metric = Some(trigger.metric.clone());
        }
        wish
    }

    /// The replica count at the start, if KEDA determines it. `is_empty`: whether the load begins
    /// at zero.
    pub(super) fn first_size(&self, is_empty: bool) -> Option<i64> {
        let operator = &self.scaled.operator;
        let has_only_timetables = self.timetables().count() == operator.triggers.len();
        let rest = operator.rest().filter(|_| is_empty || has_only_timetables);
        let size = operator.pause.map_or(rest, |pause| pause.replicas);
        size.map(i64::from)
    }

    /// What is wrong with it, and what a simulation leaves out. The advice may be empty.
    pub(super) fn remarks(&self) -> Vec<Note> {
        let remark = |remark: &Remark| match (remark.concern, note(remark)) {
            (Concern::Unknown, (field, message, advice)) => {
                (field, format!("{message}, so it is left out"), advice)
            }
            (_, note) => note,
        };
        let mut notes: Vec<Note> = self.scaled.remarks.iter().map(remark).collect();
        let zone = self.timetables().next().map(|first| &first.zone);
        if let Some(zone) = zone {
            let start = self.start.strftime("%A %Y-%m-%d %H:%M");
            let message = format!("for cron triggers, 0:00 is {start} in {zone}");
            let advice = format!("the annotation {START_TIME} sets another time");
            notes.push(("spec.triggers".to_owned(), message, advice));
        }
        notes
    }

    /// What KEDA does alongside the autoscaler, for a run that has only a load.
    pub(super) fn keda_notes(&self) -> Vec<String> {
        let operator = &self.scaled.operator;
        if operator.pause.is_some() {
            return vec!["an annotation pauses KEDA, so there is no autoscaler".to_owned()];
        }

        let rest = operator.rest().map(|rest| {
            let polling = Seconds(operator.polling);
            let cooldown = Seconds(operator.cooldown);
            let notices = if operator.triggers.iter().any(|trigger| trigger.is_pushed) {
                "KEDA notices the first request at once".to_owned()
            } else {
                format!("KEDA polls every {polling}")
            };
            format!("{notices}, and scales to {rest} after {cooldown} without an active trigger")
        });

        let annotated = [
            (operator.is_scale_out_paused, "pauses scaling out"),
            (operator.is_scale_in_paused, "pauses scaling in"),
            (operator.is_forced, "keeps it active"),
        ];
        let annotated = annotated.into_iter().filter(|(is_set, _)| *is_set);
        let fallback = operator.fallback.map(|_| {
            "no trigger fails, so the fallback is not used; scrape.gaps in a scenario \
             makes them fail"
                .to_owned()
        });

        let annotated = annotated.map(|(_, effect)| format!("an annotation {effect}"));
        rest.into_iter().chain(annotated).chain(fallback).collect()
    }
}

/// Gives the external metrics these `names`, which are separated by spaces.
fn rename_metrics(scaled: &mut ScaledObject, names: &str) {
    let metrics = scaled.unpaused["spec"]["metrics"].as_array_mut();
    let metrics = metrics.into_iter().flatten();
    let derived = metrics.filter_map(|metric| metric.pointer_mut("/external/metric/name"));

    for (old, new) in derived.zip(names.split_whitespace()) {
        for trigger in &mut scaled.operator.triggers {
            if *old == trigger.metric {
                new.clone_into(&mut trigger.metric);
            }
        }
        *old = new.into();
    }
}

/// Midnight of the first day of 2026 on which the first timetable starts.
fn first_day(scaled: &ScaledObject) -> DateTime {
    let eve = date(2025, 12, 31).at(23, 59, 0, 0);
    let mut triggers = scaled.operator.triggers.iter();
    let first = triggers.find_map(|trigger| trigger.timetable.as_ref()?.start.next(eve));
    first.unwrap_or(eve).start_of_day()
}

fn note(remark: &Remark) -> Note {
    let remark = remark.clone();
    (remark.field, remark.message, remark.advice)
}

/// The metrics of an autoscaler that need a load. For a ScaledObject they are in the order of its
/// triggers, without timetables, and with the triggers of a formula in place of its result.
pub(super) fn loaded(hpa: &Value) -> Vec<Value> {
    let all = hpa["spec"]["metrics"].as_array().cloned();
    let all = all.unwrap_or_default();
    let Some(plan) = Setup::of_manifest(hpa).keda else {
        return all;
    };
    let named = |name: &str| all.iter().find(|one| Metric::of(one).name == name);
    let composite = named(COMPOSITE_METRIC).map(|composite| of_each_trigger(&plan, composite));
    let mut loaded = all.clone();
    loaded.retain(|metric| metric["type"] != "External");
    for trigger in &plan.operator.triggers {
        if let Some(mut metric) = composite
            .as_ref()
            .or_else(|| named(&trigger.metric))
            .cloned()
        {
            metric["external"]["metric"]["name"] = trigger.metric.as_str().into();
            loaded.insert(trigger.index.min(loaded.len()), metric);
        }
    }
    loaded.retain(|metric| !plan.is_timetable(Metric::of(metric).name));
    loaded
}

/// The metric of a formula with the target that each of its triggers would have, if all had the
/// same value and the formula were linear.
fn of_each_trigger(plan: &Plan, composite: &Value) -> Value {
    let mut metric = composite.clone();
    let formula = plan.operator.formula();
    let count = plan.operator.triggers.len();
    for field in ["averageValue", "value"] {
        let Some(amount) = metric["external"]["target"].get_mut(field) else {
            continue;
        };
        let target = milli(amount).unwrap_or(0.0);
        let values = std::iter::repeat_n(Some(integer(target)), count);
        let result = formula.as_ref().and_then(|it| it.milli(values, None));
        if let Some(result) = result.filter(|result| *result > 0) {
            *amount = written(target * target / float(result)).into();
        }
    }
    metric
}
