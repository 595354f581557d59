//! The totals with which a report begins: what the changes save, and which workloads are overloaded.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::cost::{Cost, Reserved};
use crate::fit::tenths;
use crate::left_out::LeftOut;
use crate::more_load::Peak;
use crate::past_change::PastChanges;
use crate::{Outcome, Row};

/// The sums over all workloads.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Total {
    /// Today's pod-hours of those that were simulated.
    pub pod_hours: f64,
    /// The changes that cost less, and those that cost more.
    pub saved: Sum,
    pub added: Sum,
    /// What all recorded pods reserve, and those of each namespace.
    pub cost: Cost,
    pub namespaces: BTreeMap<String, Cost>,
    /// The other pods of the chosen namespaces.
    pub left_out: Vec<LeftOut>,
    /// The part of the cost of all those pods that all changes together save; negative if they add to it.
    pub saved_percent: f64,
    /// The part of `cost` that injected sidecars have.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub injected_sidecars: Option<Reserved>,
    /// The price of raising what is too small. The saving is what remains after it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub raises: Option<Reserved>,
    /// What the changes save together with the first HPAs that are offered, in percent.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub saved_percent_with_offers: Option<f64>,
    /// The rules that keep sizes as they are, those that hold back most first.
    pub held_back: Vec<HeldBack>,
    /// Only for a multiple of the load.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub peak: Option<Peak>,
    /// Only if settings have changed during the record.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub past_changes: Option<PastChanges>,
    /// The number of overloaded workloads.
    pub overloaded: usize,
    /// The number of workloads that could not be judged.
    pub unknown: usize,
}

/// The size of some changes.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Sum {
    pub autoscalers: usize,
    /// Negative if the pod-hours move against the cost, as they can with other requests.
    pub pod_hours: f64,
    /// The same in hours of today's pods.
    pub weighted_pod_hours: f64,
    /// With a price.
    pub cost: Option<f64>,
}

/// What one rule keeps from being saved.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct HeldBack {
    /// Its id.
    pub rule: String,
    pub autoscalers: usize,
    /// An upper limit, in the unit by which costs are compared.
    #[serde(skip)]
    weight: f64,
}

fn held_back(rows: &[Row]) -> Vec<HeldBack> {
    let mut all = BTreeMap::<&str, HeldBack>::new();

    for (sizes, cost) in rows
        .iter()
        .filter_map(|row| row.sizes().zip(row.judgement.cost))
    {
        let per_hour = cost.before.weight / sizes.before.weighted_pod_hours.max(0.1);
        let mut counted = Vec::new();

        for held in sizes.held.iter().filter(|it| it.withheld_hours > 0.0) {
            let rule = held.rule.as_str();
            let sum = all.entry(rule).or_insert_with(|| HeldBack {
                rule: rule.to_owned(),
                autoscalers: 0,
                weight: 0.0,
            });
            sum.autoscalers += usize::from(!counted.contains(&rule));
            sum.weight += held.withheld_hours * per_hour;
            counted.push(rule);
        }
    }

    let mut all: Vec<_> = all.into_values().collect();
    all.sort_by(|one, other| other.weight.total_cmp(&one.weight));
    all
}

fn with_left_out(cost: Cost, left_out: &[LeftOut]) -> Cost {
    let others = left_out.iter().filter_map(|group| group.reserved);
    [cost]
        .into_iter()
        .chain(others.map(|reserved| Cost {
            before: reserved,
            after: reserved,
        }))
        .sum()
}

/// If no pod has requests, only their number counts.
pub(crate) fn saved_percent(Cost { before, after }: Cost) -> f64 {
    let part = match (before.weight, before.pods) {
        (0.0, 0.0) => 1.0,
        (0.0, pods) => after.pods / pods,
        (weight, _) => after.weight / weight,
    };
    tenths(100.0 * (1.0 - part))
}

impl Total {
    /// A cost of rows together with the pods that were left out.
    pub(crate) fn with_left_out(&self, cost: Cost) -> Cost {
        with_left_out(cost, &self.left_out)
    }

    pub(crate) fn of(rows: &[Row], left_out: Vec<LeftOut>, peak: Option<Peak>) -> Self {
        let mut saved = Sum::default();
        let mut added = Sum::default();
        let changes = rows.iter().filter_map(|row| {
            row.judgement
                .today
                .as_ref()
                .zip(row.judgement.changed.as_ref())
        });
        for (today, changed) in changes {
            let extra = changed.weighted_hours() - today.weighted_hours();
            let sum = match extra {
                0.0 => continue,
                ..0.0 => &mut saved,
                _ => &mut added,
            };

            sum.autoscalers += 1;
            sum.pod_hours =
                tenths(sum.pod_hours + (changed.pod_hours - today.pod_hours) * extra.signum());
            sum.weighted_pod_hours = tenths(sum.weighted_pod_hours + extra.abs());
            if let Some((before, after)) = today.cost.zip(changed.cost) {
                let cost = sum.cost.unwrap_or(0.0) + (after - before).abs();
                sum.cost = Some((cost * 100.0).round() / 100.0);
            }
        }

        let hours = rows
            .iter()
            .filter_map(|row| Some(row.judgement.today.as_ref()?.pod_hours));
        let is_unknown = |row: &&Row| row.judgement.outcome >= Outcome::NoAdvice;

        let cost = rows.iter().filter_map(|row| row.judgement.cost).sum();
        let with_offers = rows.iter().filter_map(|row| {
            let cost = row.judgement.cost?;
            Some(Cost {
                after: row.offer().map_or(cost.after, |offer| offer.reserved),
                ..cost
            })
        });
        let mut namespaces = BTreeMap::<String, Cost>::new();
        for (row, cost) in rows
            .iter()
            .filter_map(|row| Some((row, row.judgement.cost?)))
        {
            let sum = namespaces.entry(row.namespace.clone()).or_default();
            *sum = [*sum, cost].into_iter().sum();
        }

        Self {
            pod_hours: tenths(hours.sum()),
            saved,
            added,
            cost,
            namespaces,
            saved_percent: saved_percent(with_left_out(cost, &left_out)),
            injected_sidecars: rows
                .iter()
                .filter_map(|row| row.injected_sidecars)
                .reduce(Reserved::plus),
            raises: rows
                .iter()
                .filter_map(|row| row.judgement.raises)
                .reduce(Reserved::plus),
            saved_percent_with_offers: rows
                .iter()
                .any(|row| row.offer().is_some())
                .then(|| saved_percent(with_left_out(with_offers.sum(), &left_out))),
            left_out,
            held_back: held_back(rows),
            peak,
            past_changes: PastChanges::of(rows),
            overloaded: rows.iter().filter(|row| row.judgement.overloaded).count(),
            unknown: rows.iter().filter(is_unknown).count(),
        }
    }
}
