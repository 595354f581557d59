//! Runs a scenario with many values of some fields, in parallel. Only the results are kept, in the
//! order of the grid.
//!
//! The results must not depend on the number of threads.

pub mod variants;

use std::ops::Range;

use flyball_api::InputError;
use flyball_sim::figures::Figures;
use flyball_sim::figures::mean::mean_figures;
use flyball_sim::number::{integer, integer32};
use flyball_sim::run;
use flyball_sim::timing::is_period;
use flyball_sim::world::World;
use rayon::prelude::*;
use serde_json::{Number, Value, json};
use thiserror::Error;

use crate::part::Part;
use crate::scenario::read::{Document, Refused};
use crate::scenario::unit::Seconds;
use crate::scenario::{BuildError, Scenario};
use variants::Variants;

/// One field and its values.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// The path of the field, as for [`Document::set`].
    pub path: String,
    /// The values.
    pub values: Vec<Value>,
}

/// One combination of values, with its results.
#[derive(Clone, Debug, PartialEq)]
pub struct Point {
    /// Its index in the grid.
    pub index: usize,
    /// The values, in the order of the axes.
    pub values: Vec<Value>,
    /// The results, in the order of the autoscalers.
    pub figures: Vec<Figures>,
}

/// Why a sweep can't run.
#[derive(Debug, Error)]
pub enum SweepError {
    /// A field can't be set in the scenario, or the text of an axis is invalid.
    #[error("{0}")]
    Axis(String),
    /// With one of the values, the scenario is invalid.
    #[error("with {path} = {value}: {refused}")]
    Refused {
        /// The path of the field.
        path: String,
        /// The value.
        value: Value,
        /// The problems of the scenario with this value.
        refused: Refused,
    },
    /// The scenario is invalid without a change, or only with a combination of values.
    #[error(transparent)]
    Scenario(#[from] Refused),
    /// The scenario can't be run.
    #[error(transparent)]
    Build(#[from] BuildError),
}

impl Axis {
    /// Parses `path=a..b/n` (n values from a to b, numbers or durations) or `path=a,b,c`.
    ///
    /// # Errors
    /// A description of the problem, with an example.
    pub fn read(text: &str) -> Result<Self, InputError> {
        let (path, values) = text.split_once('=').ok_or_else(|| {
            format!("{text:?} has no =; write for example controller.tolerance=0..0.3/4")
        })?;

        let values = match values.split_once("..") {
            _ if values.starts_with(['[', '{']) => lists_or_objects(values),
            None => values.split(',').map(scalar).collect(),
            Some((from, rest)) => {
                let (to, count) = rest.split_once('/').ok_or_else(|| {
                    format!("{text:?} needs the number of values after a /, as in 0..0.3/4")
                })?;
                let count = count
                    .parse()
                    .ok()
                    .filter(|count| (2..=10_000).contains(count));
                let count = count.ok_or_else(|| {
                    format!("{text:?}: the number of values after the / must be from 2 to 10000")
                })?;
                range(from, to, count).ok_or_else(|| {
                    format!("{text:?}: {from} and {to} must be two numbers or two times")
                })?
            }
        };

        Ok(Self {
            path: path.to_owned(),
            values,
        })
    }

    /// [`Self::read`] with the error as text.
    pub fn parse(text: &str) -> Result<Self, String> {
        Ok(Self::read(text)?)
    }

    /// Whether the field only belongs to an autoscaler or the controller's flags, so that loads and
    /// pods stay the same.
    fn is_light(&self) -> bool {
        let path = match self.path.strip_prefix("workloads[") {
            Some(rest) => rest.split_once("].").map_or("", |(_, path)| path),
            None => &self.path,
        };
        path.starts_with("hpa.") || self.path.starts_with("controller.")
    }
}

/// The indices of the points in a part, see [`Sweep::points`].
pub(crate) fn points(axes: &[Axis], part: Part) -> Range<usize> {
    let all: usize = axes.iter().map(|axis| axis.values.len()).product();
    part.index * all / part.of..(part.index + 1) * all / part.of
}

/// Parses a value: a number, `true` or `false`, or else a text.
pub fn scalar(text: &str) -> Value {
    match serde_json::from_str(text) {
        Ok(value @ (Value::Number(_) | Value::Bool(_))) => value,
        _ => text.into(),
    }
}

/// Splits at the commas that are outside of all brackets.
fn lists_or_objects(text: &str) -> Vec<Value> {
    let mut depth = 0;
    let is_separator = |letter| {
        match letter {
            '[' | '{' => depth += 1,
            ']' | '}' => depth -= 1,
            _ => {}
        }
        letter == ',' && depth == 0
    };
    text.split(is_separator)
        .map(|it| scalar(it.trim()))
        .collect()
}

fn range(from: &str, to: &str, count: u32) -> Option<Vec<Value>> {
    let parts = f64::from(count - 1);
    let between = |from: f64, to: f64, index: u32| from + (to - from) * f64::from(index) / parts;

    if let (Ok(from), Ok(to)) = (from.parse::<f64>(), to.parse::<f64>()) {
        let is_whole = from.fract() == 0.0 && to.fract() == 0.0 && (to - from) % parts == 0.0;
        let value = |index| {
            let value = between(from, to, index);
            // Rounded to twelve decimals, because sums of steps such as 0.1 have rounding errors.
            let value = (value * 1e12).round() / 1e12;
            if is_whole {
                json!(integer(value))
            } else {
                Number::from_f64(value).map_or(Value::Null, Value::Number)
            }
        };
        return Some((0..count).map(value).collect());
    }

    let from = Seconds::read(from).ok()?;
    let to = Seconds::read(to).ok()?;
    let value = |index| {
        Seconds(integer32(
            between(from.0.into(), to.0.into(), index).round(),
        ))
        .to_string()
        .into()
    };
    Some((0..count).map(value).collect())
}

/// A sweep whose axes have been checked.
#[derive(Debug)]
pub struct Sweep<'d> {
    document: &'d Document,
    pub(crate) axes: &'d [Axis],
    pub(crate) base: World,
    variants: Option<&'d Variants>,
}

impl<'d> Sweep<'d> {
    /// Checks the scenario, also with the first two and the last value of every axis.
    ///
    /// # Errors
    /// The scenario has no such field, or is invalid with one of these values.
    pub fn new(document: &'d Document, axes: &'d [Axis]) -> Result<Self, SweepError> {
        let base = document.scenario()?.world()?;
        for axis in axes {
            // The second value of a range shows that its step is not whole.
            for value in [axis.values.get(1), axis.values.first(), axis.values.last()]
                .into_iter()
                .flatten()
            {
                check(document, axis, value)?;
            }
        }
        Ok(Self {
            document,
            axes,
            base,
            variants: None,
        })
    }

    /// The indices of the points in a part. They are consecutive, so that the joined parts are in
    /// the order of the grid.
    pub fn points(&self, part: Part) -> Range<usize> {
        points(self.axes, part)
    }

    /// Runs some of the points, in parallel. All results are in memory afterwards, so a large grid
    /// should be run in several steps.
    ///
    /// # Errors
    /// The scenario is invalid with one of the values.
    pub fn run(&self, points: Range<usize>) -> Result<Vec<Point>, SweepError> {
        self.map(points, |index, values, world| Point {
            index,
            values,
            figures: if self.compares_periods() {
                mean_figures(world)
            } else {
                run::results(world)
            },
        })
    }

    /// Whether a field is a sync period or a polling interval. The results of a short run are then means of several timings.
    pub(crate) fn compares_periods(&self) -> bool {
        let mut axes = self.axes.iter();
        axes.any(|axis| is_period(&axis.path) && axis.values.len() > 1)
    }

    /// What `result` makes of the index, the values and the world of each point. The points run in parallel.
    pub(crate) fn map<T: Send>(
        &self,
        points: Range<usize>,
        result: impl Fn(usize, Vec<Value>, &World) -> T + Sync,
    ) -> Result<Vec<T>, SweepError> {
        let thread = || (self.document.clone(), self.base.unshared());
        let run_point = |(document, base): &mut (Document, World), index| {
            let values = values(self.axes, index);
            let world = match self.variants {
                Some(variants) => variants.document(self.axes, &values)?.scenario()?.world()?,
                None => changed(document, base, self.axes, &values)?,
            };
            Ok(result(index, values, &world))
        };

        points.into_par_iter().map_init(thread, run_point).collect()
    }
}

/// The values of the point with this index. The last axis changes first.
fn values(axes: &[Axis], mut index: usize) -> Vec<Value> {
    let mut values: Vec<Value> = Vec::with_capacity(axes.len());
    for axis in axes.iter().rev() {
        values.push(axis.values[index % axis.values.len()].clone());
        index /= axis.values.len();
    }
    values.reverse();
    values
}

fn check(document: &Document, axis: &Axis, value: &Value) -> Result<Scenario, SweepError> {
    let mut document = document.clone();
    document
        .set(&axis.path, value.clone())
        .map_err(SweepError::Axis)?;
    document.scenario().map_err(|refused| SweepError::Refused {
        path: axis.path.clone(),
        value: value.clone(),
        refused,
    })
}

/// The world at one point. If only autoscalers and flags differ, loads and pods are copied from
/// `base`.
fn changed(
    document: &mut Document,
    base: &World,
    axes: &[Axis],
    values: &[Value],
) -> Result<World, SweepError> {
    for (axis, value) in axes.iter().zip(values) {
        document
            .set(&axis.path, value.clone())
            .map_err(SweepError::Axis)?;
    }
    if axes.iter().all(Axis::is_light) {
        return Ok(document.world_like(base)?);
    }
    Ok(document.scenario()?.world()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_axis_is_a_range_or_a_list() {
        for (text, expected) in [
            ("a=0..0.3/4", json!([0.0, 0.1, 0.2, 0.3])),
            ("a=50..90/5", json!([50, 60, 70, 80, 90])),
            ("a=0s..10m/3", json!(["0s", "5m", "10m"])),
            ("a=1,x,true,1.5", json!([1, "x", true, 1.5])),
            (
                "a=[{b: 1, c: 2..3}], [4]",
                json!(["[{b: 1, c: 2..3}]", "[4]"]),
            ),
        ] {
            let axis = Axis::parse(text).unwrap();
            assert_eq!(
                (axis.path.as_str(), json!(axis.values)),
                ("a", expected),
                "{text}"
            );
        }
    }

    #[test]
    fn an_invalid_axis_is_an_error_with_the_cause() {
        for (text, why) in [
            ("a", "has no ="),
            ("a=0..1", "needs the number of values"),
            ("a=0..1/1", "from 2 to 10000"),
            ("a=x..1m/3", "must be two numbers or two times"),
        ] {
            let error = Axis::parse(text).unwrap_err();
            assert!(error.contains(why), "{error}");
        }
    }
}
