//! Loads as tables with one value per second, so that a run does not evaluate curves.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_workloads::draw::{GOLDEN_GAMMA, SplitMix};
use flyball_workloads::load::curve::{Curve, MILLI, Nano};
use flyball_workloads::load::{self, Load};
use serde_json::{Map, Value};

use crate::Second;
use crate::figures::larger;
use crate::number::{self, float, integer};
use crate::world::instant;

/// Values in thousandths for each second of a scenario, and for some time before it, because
/// samples look back.
///
/// **Invariant:** all values are integers up to 2^53. They are stored as `f64`, because processors
/// compare those faster.
#[derive(Clone, Debug, PartialEq)]
pub struct Table {
    from: Second,
    values: Vec<f64>,
    most: f64,
}

/// From here on, `f64` can't represent every integer. In thousandths this is 9 TB of memory.
const WHOLE_MAX: i64 = 1 << 53;

impl Table {
    /// The values of a load from second `from` up to and including `to`.
    pub fn of(load: impl Fn(Second) -> Nano, from: Second, to: Second) -> Self {
        let value = |second| float(milli(load(second)).min(WHOLE_MAX));
        Self::of_values(from, (from..=to).map(value).collect())
    }

    /// The same for `values` that each hold for `step` seconds, from second 0 on. Before that, the first one holds.
    pub fn of_steps(values: &[Nano], step: Second, from: Second) -> Self {
        let mut seconds =
            Vec::with_capacity(values.len() * number::index(step) + number::index(-from));
        for (index, value) in values.iter().enumerate() {
            let length = if index == 0 { step - from } else { step };
            seconds.resize(
                seconds.len() + number::index(length),
                float(milli(*value).min(WHOLE_MAX)),
            );
        }
        Self::of_values(from, seconds)
    }

    /// The largest value.
    pub const fn most(&self) -> f64 {
        self.most
    }

    /// Whether all values are the same.
    pub(crate) fn is_constant(&self) -> bool {
        self.values.iter().all(|value| *value >= self.most)
    }

    /// The smallest value.
    pub fn least(&self) -> f64 {
        self.values.iter().copied().fold(self.most, f64::min)
    }

    /// Whether the values from this second on differ.
    pub fn changes_after(&self, second: Second) -> bool {
        let later = self.values.get(number::index(second - self.from)..);
        let mut pairs = later.unwrap_or_default().windows(2);

        pairs.any(|pair| pair[0].total_cmp(&pair[1]).is_ne())
    }

    /// A copy in which each value is so many times as high, and rounded to an integer.
    #[must_use]
    pub fn times(&self, factor: f64) -> Self {
        let changed = |value: &f64| (factor * value).round().min(float(WHOLE_MAX));
        Self::of_values(self.from, self.values.iter().map(changed).collect())
    }

    /// The value at a second. Outside of the table, it is the first or the last value.
    pub fn at(&self, second: Second) -> i64 {
        let index = number::index(second - self.from);
        let last = self.values.len().saturating_sub(1);
        self.values
            .get(index.min(last))
            .map_or(0, |value| integer(*value))
    }

    /// The values from second `from` up to, but not including, `to`.
    pub fn between(&self, from: Second, to: Second) -> &[f64] {
        let index = |second: Second| number::index(second - self.from).min(self.values.len());
        self.values.get(index(from)..index(to)).unwrap_or_default()
    }
}

/// The highest change of a varied load, as a fraction of its largest value.
const VARIATION: f64 = 0.05;

impl Table {
    /// A copy with a random change for each minute.
    fn varied(&self, seed: u64) -> Self {
        let vary = |(index, value): (usize, &f64)| {
            let minute = (index / 60) as u64;
            let draw = draw(seed ^ minute.wrapping_mul(GOLDEN_GAMMA));
            (value + (draw * 2.0 - 1.0) * VARIATION * self.most)
                .max(0.0)
                .round()
        };
        Self::of_values(
            self.from,
            self.values.iter().enumerate().map(vary).collect(),
        )
    }
}

/// How the same load might be on another day.
#[derive(Clone, Copy, Debug)]
pub struct Variation {
    level: f64,
    delay: u8,
}

impl Variation {
    /// All values are multiplied by `level`, and come `delay` seconds later. Each delay has its own
    /// noise.
    pub const fn new(level: f64, delay: u8) -> Self {
        Self { level, delay }
    }
}

impl Table {
    /// The load on another day. Each minute also differs by up to 5% of its own values.
    #[must_use]
    pub fn like(&self, variation: Variation) -> Self {
        let value = |index: usize| {
            let earlier = index.saturating_sub(variation.delay.into());
            let draw = draw((u64::from(variation.delay) << 32) + (earlier / 60) as u64);
            let factor = variation.level + (draw * 2.0 - 1.0) * VARIATION;
            (self.values[earlier] * factor)
                .round()
                .min(float(WHOLE_MAX))
        };
        Self::of_values(self.from, (0..self.values.len()).map(value).collect())
    }

    fn of_values(from: Second, values: Vec<f64>) -> Self {
        Self {
            from,
            most: values.iter().fold(0.0, |most, value| larger(*value, most)),
            values,
        }
    }
}

/// A random number from 0 to 1.
#[expect(clippy::cast_precision_loss, reason = "neither number is above 2^53")]
pub(crate) fn draw(seed: u64) -> f64 {
    (SplitMix(seed).bits() >> 11) as f64 / (1_u64 << 53) as f64
}

/// One series of a metric.
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// Its labels.
    pub labels: Map<String, Value>,
    /// Its values.
    pub table: Arc<Table>,
}

/// The loads of one workload.
#[derive(Clone, Debug, PartialEq, Default)]
pub struct Loads {
    /// Totals of `cpu` and `memory`, which the ready pods share.
    pub resources: BTreeMap<String, Arc<Table>>,
    /// The usage of each running pod in addition to its share.
    pub each: BTreeMap<String, Arc<Table>>,
    /// The usage of a pod without a share, in thousandths.
    pub idle: BTreeMap<String, i64>,
    /// Totals of the metrics of pods.
    pub pods: BTreeMap<String, Vec<Series>>,
    /// Metrics of objects, by `Kind.group/name`.
    pub objects: BTreeMap<String, BTreeMap<String, Vec<Series>>>,
    /// External metrics.
    pub external: BTreeMap<String, Vec<Series>>,
}

impl Loads {
    /// The tables of a load, from `past` seconds before the start up to `end`.
    pub fn of(load: &Load, past: Second, end: Second) -> Self {
        let table = |curve: &Curve| {
            Arc::new(Table::of(
                |second| load.value(curve, instant(second).0),
                -past,
                end,
            ))
        };
        let tables = |curves: &BTreeMap<String, Curve>| {
            curves
                .iter()
                .map(|(name, curve)| (name.clone(), table(curve)))
                .collect()
        };
        let all_series = |metrics: &BTreeMap<String, Vec<load::Series>>| {
            let series = |one: &load::Series| Series {
                labels: one.labels.clone(),
                table: table(&one.curve),
            };
            metrics
                .iter()
                .map(|(name, list)| (name.clone(), list.iter().map(series).collect()))
                .collect()
        };

        Self {
            resources: tables(&load.resources),
            each: tables(&load.each),
            idle: load
                .idle
                .iter()
                .map(|(name, idle)| (name.clone(), i64::try_from(idle / MILLI).unwrap_or(0)))
                .collect(),
            pods: all_series(&load.pods),
            objects: load
                .objects
                .iter()
                .map(|(object, metrics)| (object.clone(), all_series(metrics)))
                .collect(),
            external: all_series(&load.external),
        }
    }

    /// For each load, the highest total in each `step` seconds.
    pub fn peaks(&self, end: Second, step: Second) -> BTreeMap<String, Vec<i64>> {
        let resources = self
            .resources
            .iter()
            .map(|(name, table)| (name, vec![table]));
        let metrics = self
            .pods
            .iter()
            .chain(&self.external)
            .map(|(name, series)| (name, series.iter().map(|one| &one.table).collect()));

        let sum = |tables: &[&Arc<Table>], at| tables.iter().map(|table| table.at(at)).sum::<i64>();
        let most =
            |tables: &[_], at: Second| (at..at + step).map(|at| sum(tables, at)).max().unwrap_or(0);
        let series = |tables: Vec<_>| {
            (0..=end)
                .step_by(number::index(step))
                .map(|at| most(&tables, at))
                .collect()
        };

        resources
            .chain(metrics)
            .map(|(name, tables)| (name.clone(), series(tables)))
            .collect()
    }

    /// All tables.
    pub fn tables(&self) -> impl Iterator<Item = &Table> {
        let metrics = self.pods.values().chain(self.external.values());
        let objects = self.objects.values().flat_map(BTreeMap::values);
        let series = metrics.chain(objects).flatten().map(|one| &one.table);
        let resources = self.resources.values().chain(self.each.values());
        resources.chain(series).map(|table| &**table)
    }

    /// Changes every total slightly, see [`crate::world::World::varied`].
    pub(crate) fn vary(&mut self, seed: u64) {
        self.change(|table| table.varied(seed));
    }

    /// Replaces every total.
    pub fn change(&mut self, changed: impl Fn(&Table) -> Table) {
        let metrics = self.pods.values_mut().chain(self.external.values_mut());
        let objects = self.objects.values_mut().flat_map(BTreeMap::values_mut);
        let series = metrics.chain(objects).flatten().map(|one| &mut one.table);
        for table in self.resources.values_mut().chain(series) {
            *table = Arc::new(changed(table));
        }
    }
}

/// The value in thousandths, rounded down.
pub(crate) fn milli(value: Nano) -> i64 {
    // A division of 64 bits is many times faster.
    match i64::try_from(value) {
        Ok(small) => small / 1_000_000,
        Err(_) => i64::try_from(value / MILLI).unwrap_or(i64::MAX),
    }
}
