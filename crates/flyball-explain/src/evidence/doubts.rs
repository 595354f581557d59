//! Values that can't be right, or that mislead. These rules read the same facts from every input: the newest value of a metrics API
//! if there is one, and else that of the status, be it from a cluster, a description or a table.

use flyball_api::metric_kind::names_time;
use flyball_core::metric::Aim;
use flyball_core::release::Change;
use flyball_manifest::keda::is_capped_by_partitions;

use crate::evidence::status::{End, Status};
use crate::input::paste::beside::Beside;
use crate::input::served::{Answer, current, entry};
use crate::input::situation::Situation;
use crate::statement::{Id, Statement};
use crate::view::{self, View};
use crate::words::{Unit, amount, count, number, quantity};

/// From this many thousandths on, a total is the end of the range of an integer.
const OVERFLOW: f64 = 9.2e18;
/// The doubts about a value that overflows.
pub(crate) const OVERFLOWS: [Id; 3] = [
    Id::MetricOverflow,
    Id::ReplicaCountOverflows,
    Id::NegativeReadAsOverflow,
];
/// One Mi in thousandths of a byte.
pub(crate) const MEBIBYTE: i64 = 1_048_576_000;

/// Where a value is from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    MetricsApi,
    Status,
}

/// The value of a metric whose target is an amount. Amounts are in thousandths.
struct Fact {
    index: usize,
    name: String,
    /// The name in its API; empty if a table doesn't show it.
    api_name: String,
    unit: Unit,
    origin: Origin,
    /// What is compared with the target.
    value: f64,
    /// The largest amount that the API has served. The controller reads 0 for some that are out of range.
    largest: f64,
    target: i64,
    /// The pods that a total was divided by, for Object and External metrics with an AverageValue target.
    divided_by: Option<i32>,
    is_external: bool,
    /// The pods that the ratio to the target is multiplied by.
    pods: i32,
    /// The change without which a huge value asks for no pods, if the controller lacks it.
    lacks: Option<Change>,
}

impl Fact {
    fn all(situation: &Situation, view: Option<&View<'_>>) -> Vec<Self> {
        let status = Status::new(&situation.hpa, &situation.controller.settings);
        let metrics = status.policy.metrics.iter().enumerate();
        let release = status.policy.settings.release();
        let facts = metrics.filter_map(|(index, metric)| {
            let (target, is_average) = match metric.aim() {
                Aim::AverageValue(target) => (target, true),
                Aim::Value(target) => (target, false),
                _ => return None,
            };

            let is_divided = is_average && (metric.is_object() || metric.is_external());
            let live = view.and_then(|view| view.metrics.get(index));
            let pods = view.and_then(|view| view.inputs.scale.as_ref().ok());
            let pods = is_divided.then(|| pods.map_or(1, |scale| scale.status.max(1)));
            let of_total = |total: i64| {
                let value = total as f64 / f64::from(pods.unwrap_or(1));
                (Origin::MetricsApi, value, pods)
            };

            let (origin, value, divided_by) = match live.map(|live| &live.answer) {
                Some(Answer::Object(total, _)) => of_total(*total),
                Some(Answer::External(all)) if !all.is_empty() => {
                    of_total(all.iter().fold(0, |sum, one| sum.wrapping_add(one.value)))
                }
                Some(Answer::PerPod(_)) => (Origin::MetricsApi, live?.first?.value, None),
                // The values are left over from an earlier sync.
                _ if matches!(status.end(), End::NoScale | End::Paused)
                    || status.current == Some(0) =>
                {
                    return None;
                }
                _ => {
                    let current = current(entry(&situation.hpa, index)?)?;
                    let value = if is_average {
                        &current.average_value
                    } else {
                        &current.value
                    };
                    let pods = status.current.filter(|_| is_divided);
                    (Origin::Status, value.as_ref()?.milli_value() as f64, pods)
                }
            };

            Some(Self {
                index,
                name: view::name(metric),
                api_name: view::metric_name(metric).to_owned(),
                unit: view::unit(metric),
                origin,
                value,
                largest: 1000.0 * situation.served.largest(view::metric_name(metric)),
                target,
                divided_by,
                is_external: metric.is_external(),
                pods: divided_by.or(status.current).unwrap_or(1),
                lacks: Some(Change::cap_of(metric)).filter(|cap| !release.has(*cap)),
            })
        });
        facts.collect()
    }

    fn total(&self) -> f64 {
        self.value * f64::from(self.divided_by.unwrap_or(1))
    }

    fn overflow(&self) -> Option<Statement> {
        let text = format!(
            "{} is at the end of the range of numbers, so it is no measurement; look for a query that gives NaN, infinity or a negative value",
            self.name
        );
        let largest = self.largest.max(self.total().abs());
        (largest >= OVERFLOW).then(|| Statement::new(Id::MetricOverflow, text))
    }

    fn wrapping_count(&self) -> Option<Statement> {
        let text = format!(
            "{} is so far above its target that the replica count overflows, and the controller recommends 0 replicas; that ends with Kubernetes {}",
            self.name,
            self.lacks?.since()
        );
        let count = self.value / self.target as f64 * f64::from(self.pods);
        (count > f64::from(i32::MAX)).then(|| Statement::new(Id::ReplicaCountOverflows, text))
    }

    fn negative(&self) -> Option<Statement> {
        // A status that shows a negative average is from a controller that doesn't do that yet.
        let overflows = self.origin == Origin::MetricsApi
            && self.is_external
            && self.divided_by.is_some()
            && self.lacks.is_none();
        let read = if overflows {
            "takes for the largest number there is"
        } else {
            "reads as no need for pods"
        };
        let text = format!(
            "{} is negative ({}), which the controller {read}; a load can't be negative, so look at its query",
            self.name,
            amount(self.total(), self.unit)
        );
        (self.value < 0.0).then(|| {
            Statement::new(Id::NegativeMetric, text).also(overflows, Id::NegativeReadAsOverflow)
        })
    }

    fn target_in_bytes(&self) -> Option<Statement> {
        let meant = meant_in_mebibytes(self.target).filter(|_| self.unit == Unit::Memory)?;
        let bytes = number(self.target as f64 / 1000.0);
        let text = format!(
            "the target {} means {bytes} bytes per pod, while the pods use {}, so {meant} is probably meant",
            quantity(self.target, Unit::Plain),
            amount(self.value, self.unit)
        );
        Some(Statement::new(Id::QuantityUnitSuspicious, text))
    }

    fn divided_time(&self) -> Option<Statement> {
        let pods = self.divided_by?;
        let text = format!(
            "the target type AverageValue divides {} by the pods ({} over {}), and by its name it is a time, not a total; type Value compares it as it is",
            self.name,
            number(self.total() / 1000.0),
            count(pods, "pod")
        );
        names_time(&self.api_name).then(|| Statement::new(Id::TimeDividedByPods, text))
    }

    fn capped_lag(&self) -> Option<Statement> {
        self.divided_by?;
        let is_at_cap = is_capped_by_partitions(&self.api_name)
            && (self.value - self.target as f64).abs() < 1.0;
        let text = "a value of exactly the target can hide any larger lag, because this KEDA scaler reports at most the target times the \
                    number of partitions, unless allowIdleConsumers is set";
        is_at_cap.then(|| Statement::new(Id::LagCappedByPartitions, text))
    }

    fn doubt(&self) -> Option<Statement> {
        let rules = [
            Self::overflow,
            Self::wrapping_count,
            Self::negative,
            Self::target_in_bytes,
            Self::divided_time,
            Self::capped_lag,
        ];
        rules.iter().find_map(|rule| rule(self))
    }
}

/// What can't be right about the values, as clauses.
pub(crate) fn doubts(situation: &Situation, view: Option<&View<'_>>) -> Vec<Statement> {
    Fact::all(situation, view)
        .iter()
        .filter_map(Fact::doubt)
        .collect()
}

/// Whether the metric that decides asks for more than `maxReplicas` only because of a doubtful value, or of surplus pods.
pub(crate) fn is_demand_false(view: &View<'_>) -> bool {
    is_winner_doubted(view)
        || view
            .winner()
            .and_then(view::MetricView::ratio)
            .is_some_and(|ratio| ratio < 1.0)
}

/// Whether the metric that decides has a doubtful value.
pub(crate) fn is_winner_doubted(view: &View<'_>) -> bool {
    let facts = Fact::all(view.situation, Some(view));
    let is_doubted = |fact: &Fact| Some(fact.index) == view.winner && fact.doubt().is_some();
    facts.iter().any(is_doubted)
}

/// A note if kubectl prints a value of more than 1 in thousandths, which people take for a thousand times as much.
pub(crate) fn thousandths(situation: &Situation, view: Option<&View<'_>>) -> Option<Statement> {
    let earlier = Beside::of(&situation.hpa).earlier;
    Fact::all(situation, view).iter().find_map(|fact| {
        let earlier = earlier
            .iter()
            .filter_map(|row| *row.values.get(fact.index)?);
        let is_shown = fact.origin == Origin::Status || fact.unit == Unit::Memory;
        let mut values = is_shown
            .then_some(fact.value as i64)
            .into_iter()
            .chain(earlier);
        let value = values
            .find(|value| *value > 1000 && value % 1000 != 0 && (*value as f64) < OVERFLOW / 1e3)?;
        let whole = number(value as f64 / 1000.0);
        let text = match fact.unit {
            Unit::Cpu => return None,
            Unit::Plain => {
                format!("{value}m, as kubectl shows it, is {whole}: m means a thousandth")
            }
            Unit::Memory => format!(
                "{value}m, as kubectl shows it, is {whole} bytes or {}: m means a \
                 thousandth, and the average is no whole number of bytes",
                amount(value as f64, Unit::Memory)
            ),
        };
        Some(Statement::new(Id::MilliSuffix, text))
    })
}

/// The quantity that is probably meant by a memory target of less than 1Mi. People write both 200 and 200m for 200Mi.
pub(crate) fn meant_in_mebibytes(milli: i64) -> Option<String> {
    let meant = if milli % 1000 == 0 {
        milli / 1000
    } else {
        milli
    };
    (1..MEBIBYTE).contains(&milli).then(|| format!("{meant}Mi"))
}
