//! Loads in short form, as `--load` accepts them:
//!
//! | text | meaning |
//! |---|---|
//! | `x3` | three times today's load, after five minutes |
//! | `900m` | this amount all the time: cores, bytes, or the unit of the metric |
//! | `900m..2700m`, `900m..x3` | today's amount, and another one after five minutes |
//! | `x3..x1`, `900m..2700m..900m` | a spike: the second amount at once, and the first again after five minutes |
//! | `x3@10s` | a rise or a spike with another time than five minutes |
//! | `export.csv` | a measured load, see [`crate::loads`] |
//!
//! A name in front, as in `queue_length=40`, selects the metric.

pub mod arrivals;
pub mod doubts;
mod list;
mod shape;

use std::sync::Arc;

use flyball_api::InputError;
use flyball_api::simulation::annotations::MEAN_OF_TIMINGS;
use flyball_sim::recorded_pods::RecordedPods;
use flyball_text::words::harmless;
use flyball_workloads::load::curve::{MILLI, amount};
use jiff::Timestamp;
use serde_json::{Map, Value, json};
use thiserror::Error;

use self::arrivals::Jobs;
pub use self::list::Wishes;
use flyball_sim::Second;
use flyball_sim::timing::LOAD_CHANGE;

use self::shape::Shape;
use super::csv::Open;
use super::scaled::{scaled, written};
use super::unit::{SECONDS_MAX, Seconds};
use crate::loads::{Reading, UnitCertainty};
use crate::scenario::read::Document;

/// The simulated time in seconds, unless the load has its own.
pub(super) const WATCHED: Second = 1800;

/// A load in short form.
#[derive(Clone, Debug, PartialEq)]
pub struct Wish {
    /// The name of the metric. Default: the one that grows with the traffic.
    pub metric: Option<String>,
    pub(super) form: Form,
    shape: Shape,
    /// How the file of a measured load was read.
    pub note: Option<String>,
    /// Reasons to doubt that the file was read as it is meant, one line each.
    warnings: Vec<String>,
    /// The simulated time that it needs.
    watched: Second,
    start_ms: Option<i64>,
    lacks_zone: bool,
    /// The question for the user, if the day on which the file begins is ambiguous.
    pub(super) unclear_date: Option<String>,
    unit: UnitCertainty,
    pub(super) pods: Option<Arc<RecordedPods>>,
    /// Set if the load is the arrivals of a queue.
    pub jobs: Option<Jobs>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Form {
    /// Today's load times this factor.
    Times(f64),
    /// A constant amount.
    Constant(Value),
    /// A change from today's amount to another one.
    Change { from: Value, to: Value },
    /// A measured load.
    Measured(Value),
}

/// Why a text is not a load.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("--load {}: {}", harmless(.text), harmless(.why))]
pub struct WishError {
    text: String,
    why: String,
}

impl Wish {
    /// Parses one of the forms in the table above. `open` returns the text of a file.
    ///
    /// # Errors
    /// It is neither a factor, nor an amount, nor a file with a load.
    pub fn parse(text: &str, open: &Open<'_>) -> Result<Self, WishError> {
        let (metric, _) = split(text);
        let reading = Reading {
            metric: metric.unwrap_or("cpu").to_owned(),
            ..Reading::default()
        };
        Self::read(text, open, &reading)
    }

    fn read(text: &str, open: &Open<'_>, reading: &Reading) -> Result<Self, WishError> {
        let error = |why: String| WishError {
            text: text.to_owned(),
            why,
        };

        let (metric, load) = split(text);
        let (load, shape) = Shape::split(load).map_err(error)?;
        let mut notes = Vec::new();
        let mut watched = shape.watched();
        let mut start_ms = None;
        let mut lacks_zone = false;
        let mut unclear_date = None;
        let mut pods = None;
        let has_suffix = load
            .split("..")
            .any(|amount| is_amount(amount) && amount.ends_with(char::is_alphabetic));
        let mut unit = if has_suffix {
            UnitCertainty::Given
        } else {
            UnitCertainty::Assumed
        };

        let form = if let Some(factor) = factor(load) {
            Form::Times(factor)
        } else if let Some((from, to)) = load.split_once("..").filter(|(from, _)| is_amount(from)) {
            let from = Value::from(from);
            let to = match factor(to) {
                Some(factor) => scaled(&from, factor),
                None if is_amount(to) => to.into(),
                None => return Err(error(format!("{to:?} is neither an amount nor a factor"))),
            };
            match reading.growth {
                Some(growth) => Form::Change {
                    from: scaled(&from, growth),
                    to: scaled(&to, growth),
                },
                None => Form::Change { from, to },
            }
        } else if is_amount(load) {
            let from = Value::from(load);
            match reading.growth {
                Some(growth) => Form::Change {
                    to: scaled(&from, growth),
                    from,
                },
                None => Form::Constant(from),
            }
        } else {
            let text = open(load).map_err(|why| {
                error(format!(
                    "it is neither a file ({why}) nor a load such as x3 (three times \
                     today's), 900m, 900m..2700m (a rise) or 900m..2700m..900m (a spike)"
                ))
            })?;
            let mut export = reading.read(&text).map_err(|why| error(why.to_string()))?;
            export.keep_last((SECONDS_MAX / 86_400).into());
            notes = export.notes(load);
            start_ms = export.start_ms;
            lacks_zone = export.lacks_zone;
            unclear_date = export
                .unclear_date
                .map(|it| harmless(&format!("{load}: {it}")));
            unit = export.unit;
            pods = export.pods.map(Arc::new);
            let measured = export.measured;
            let last = measured.samples.last().map_or(0, |last| last.at_ms / 1000);
            watched =
                Second::try_from(last).map_or(SECONDS_MAX, |last| last.clamp(60, SECONDS_MAX));
            Form::Measured(json!({"points": measured.points()}))
        };

        let mut notes = notes.into_iter();
        Ok(Self {
            metric: metric.map(str::to_owned),
            form,
            shape,
            note: notes.next(),
            warnings: notes.collect(),
            watched,
            start_ms,
            lacks_zone,
            unclear_date,
            unit,
            pods,
            jobs: None,
        })
    }

    /// The lines for the user: how the file was read, and warnings about it.
    pub fn notes(&self) -> impl Iterator<Item = &String> {
        self.note.iter().chain(&self.warnings)
    }

    /// The time of second 0 in milliseconds since 1970, if it is a measured load with dates.
    pub const fn start_ms(&self) -> Option<i64> {
        self.start_ms
    }

    /// The same as the start of the run's clock. Dates without a time zone are in that of the schedule.
    pub(super) fn start_time(&self) -> Option<String> {
        let start = Timestamp::from_millisecond(self.start_ms?).ok()?;
        let zone = if self.lacks_zone { "" } else { "Z" };

        Some(format!("{}{zone}", start.strftime("%Y-%m-%dT%H:%M:%S")))
    }

    /// Whether it is relative to today's load.
    pub const fn is_factor(&self) -> bool {
        matches!(self.form, Form::Times(_))
    }

    /// The simulated time in seconds.
    pub(super) const fn watched(&self) -> Second {
        self.watched
    }

    /// The amount at the beginning, in thousandths; `None` if only today's load determines it.
    pub fn first(&self) -> Option<i64> {
        let first = match &self.form {
            Form::Change { from, .. } => from,
            Form::Measured(curve) => &curve["points"][0][1],
            Form::Times(_) | Form::Constant(_) => return None,
        };
        i64::try_from(amount(first).ok()? / MILLI).ok()
    }

    /// The curve, if today's load is `today` thousandths.
    pub(super) fn curve(&self, today: f64) -> Value {
        match &self.form {
            Form::Times(factor) => {
                let [from, to] = [today, today * factor].map(|milli| written(milli).into());
                self.shape.curve(&from, &to)
            }
            Form::Constant(amount) => amount.clone(),
            Form::Change { from, to } => self.shape.curve(from, to),
            Form::Measured(curve) => curve.clone(),
        }
    }

    /// Whether the user has said how long its rise or its spike takes.
    pub const fn has_time(&self) -> bool {
        self.shape.has_time
    }

    /// Whether it makes a rise or a spike of a constant load.
    pub(super) fn has_shape(&self) -> bool {
        match self.form {
            Form::Times(_) => self.form != Form::Times(1.0),
            Form::Change { .. } => true,
            Form::Constant(_) | Form::Measured(_) => false,
        }
    }

    /// The curve that replaces the curve `today`.
    fn instead_of(&self, today: &Value) -> Value {
        match self.form {
            Form::Times(factor) if today.is_object() => scaled(today, factor),
            Form::Times(factor) => self.shape.curve(today, &scaled(today, factor)),
            _ => self.curve(0.0),
        }
    }
}

/// Lets the change of a load in short form fall between two syncs of this workload's autoscaler.
pub(super) fn mark_change(workload: &mut Value) {
    let annotations = &workload["metadata"]["annotations"];
    if workload["metadata"].is_object() && (annotations.is_null() || annotations.is_object()) {
        workload["metadata"]["annotations"][LOAD_CHANGE] = shape::START.to_string().into();
        workload["metadata"]["annotations"][MEAN_OF_TIMINGS] = "true".into();
    }
}

/// Changes the load of a scenario. A factor multiplies every load that grows with the traffic;
/// anything else replaces one load.
///
/// # Errors
/// The scenario has no such load. The text lists those that it has.
pub fn apply(document: &mut Document, wish: &Wish) -> Result<(), InputError> {
    let workloads = document.value()["workloads"].as_array();
    let mut loads: Vec<Value> = workloads
        .into_iter()
        .flatten()
        .map(|workload| workload["load"].clone())
        .collect();

    let mut found = 0;
    let mut known = Vec::new();
    let mut shaped = Vec::new();
    for (index, load) in loads.iter_mut().enumerate() {
        for (name, curve) in curves(load) {
            let is_meant = match &wish.metric {
                Some(wanted) => *wanted == name,
                None => name != "memory" && (wish.is_factor() || name == "cpu"),
            };
            if is_meant && wish.is_factor() && wish.shape != Shape::USUAL && curve.is_object() {
                let name = harmless(&name);
                return Err(format!(
                    "--load: {name} has its own shape, which a factor keeps: write amounts, as in 1..3@10s"
                )
                .into());
            }
            if is_meant && wish.has_shape() && !(wish.is_factor() && curve.is_object()) {
                shaped.push(index);
            }
            if is_meant {
                *curve = wish.instead_of(curve);
                found += 1;
            }
            known.push(name);
        }
    }

    if found == 0 || found > 1 && !wish.is_factor() {
        known.sort();
        let known = known.join(", ");
        return Err(format!(
            "--load: write the name of one of the scenario's loads, as in --load \
             NAME=900m; it has {known}"
        )
        .into());
    }

    for (index, load) in loads.into_iter().enumerate() {
        document.try_set(&format!("workloads[{index}].load"), load)?;
    }
    for index in shaped {
        if let Some(workload) = document.value["workloads"][index].get_mut("deployment") {
            mark_change(workload);
        }
    }
    if let Form::Measured(_) = wish.form {
        document.try_set("duration", Seconds(wish.watched).to_string().into())?;
    }
    Ok(())
}

/// The curves of a load, with the names of their metrics.
pub(super) fn curves(load: &mut Value) -> Vec<(String, &mut Value)> {
    let mut found = Vec::new();
    for (field, value) in load.as_object_mut().into_iter().flatten() {
        match (field.as_str(), value) {
            ("cpu" | "memory", curve) => found.push((field.clone(), curve)),
            ("pods" | "external", Value::Object(metrics)) => series(metrics, &mut found),
            ("objects", Value::Object(objects)) => {
                let objects = objects.values_mut().filter_map(Value::as_object_mut);
                objects.for_each(|metrics| series(metrics, &mut found));
            }
            ("queues", Value::Object(queues)) => {
                let queues = queues.iter_mut();
                found.extend(
                    queues.filter_map(|(name, queue)| {
                        Some((name.clone(), queue.get_mut("arrivals")?))
                    }),
                );
            }
            _ => {}
        }
    }
    found
}

fn series<'v>(metrics: &'v mut Map<String, Value>, found: &mut Vec<(String, &'v mut Value)>) {
    for (name, value) in metrics {
        match value {
            Value::Array(list) => {
                let curves = list.iter_mut().filter_map(|one| one.get_mut("value"));
                found.extend(curves.map(|curve| (name.clone(), curve)));
            }
            curve => found.push((name.clone(), curve)),
        }
    }
}

/// The name of the metric, if there is one, and the load.
fn split(text: &str) -> (Option<&str>, &str) {
    match text.split_once('=') {
        Some((name, load)) if !name.is_empty() => (Some(name), load),
        _ => (None, text),
    }
}

/// Parses `x3`, `3x` or `x1.5`.
fn factor(text: &str) -> Option<f64> {
    let signs = ['x', 'X', '×'];
    let number = text
        .strip_prefix(signs)
        .or_else(|| text.strip_suffix(signs))?;
    let factor: f64 = number.trim().parse().ok()?;
    (factor.is_finite() && factor >= 0.0).then_some(factor)
}

/// The factor of a load that has no amounts, whatever its shape is.
fn factor_of(load: &str) -> Option<f64> {
    factor(Shape::split(load).ok()?.0)
}

fn is_amount(text: &str) -> bool {
    !text.is_empty() && amount(&text.into()).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Wish, WishError> {
        Wish::parse(text, &|file| match file {
            "a.csv" => Ok("seconds,cpu\n0,2\n120,4\n".to_owned()),
            _ => Err("not found".to_owned()),
        })
    }

    #[test]
    fn a_load_is_a_factor_or_amount_or_change_or_file() {
        let ramp = |from: &str, to: &str| json!({"ramp": {"from": from, "to": to, "start": "1m", "end": "6m"}});
        let spike = |base: &str, peak: &str, end: &str| json!({"spike": {"base": base, "peak": peak, "start": "1m", "end": end}});
        for (text, expected) in [
            ("x3", ramp("1500m", "4500m")),
            ("1.5x", ramp("1500m", "2250m")),
            ("900m", json!("900m")),
            ("900m..x3", ramp("900m", "2700m")),
            ("900m..3", ramp("900m", "3")),
            ("x1..x3", ramp("1500m", "4500m")),
            ("x3..x1", spike("1500m", "4500m", "6m")),
            ("900m..x2..900m", spike("900m", "1800m", "6m")),
            ("1..3..1000m@30s", spike("1", "3", "1m30s")),
            (
                "1..3@10s",
                json!({"ramp": {"from": "1", "to": "3", "start": "1m", "end": "1m10s"}}),
            ),
            ("a.csv", json!({"points": [[0, "2"], [120, "4"]]})),
        ] {
            assert_eq!(read(text).unwrap().curve(1500.0), expected, "{text}");
        }
        assert_eq!(read("queue=40").unwrap().metric.as_deref(), Some("queue"));
        assert_eq!(read("a.csv").unwrap().watched(), 120);
    }

    #[test]
    fn an_invalid_load_is_an_error_with_the_possible_forms() {
        let error = read("lots").unwrap_err().to_string();
        assert!(
            error.starts_with("--load lots: it is neither a file"),
            "{error}"
        );
        assert!(error.contains("x3"), "{error}");
    }
}
