//! The first lines of a report: what the changes cost or save, which rules hold back most, and who is overloaded.

use std::collections::BTreeSet;

use flyball_advice::advice::sizes::UNSEEN;
use flyball_advice::rules::words_for_id;
use flyball_scenario::output::text::amount;
use flyball_text::words::harmless;

use super::{NAMED_MAX, overload};
use crate::cost::{Cost, Reserved};
use crate::more_load::Peak;
use crate::{Outcome, Report};

/// The rules that the line on them names.
const RULES_MAX: usize = 3;

/// A few sentences for each subject.
pub(super) fn totals(report: &Report) -> Vec<String> {
    let total = &report.total;
    let rows = report.rows();

    let known = match &total.peak {
        Some(peak) => vec![with_more_load(report, peak), room(peak)],
        None => [
            Some(change_of_cost(report)),
            held_back(report),
            Some(overloaded(report)),
        ]
        .into_iter()
        .flatten()
        .collect(),
    };
    let is_simulated = rows
        .iter()
        .any(|row| row.judgement.today.is_some() || row.new_sizes().is_some());

    let unknown = total.unknown;
    let all = rows.len();
    let unknown =
        (unknown > 0).then(|| format!("{unknown} of {all} autoscalers could not be judged."));
    let past = total.past_changes.iter().flat_map(|it| it.lines(rows));
    past.map(|it| harmless(&it))
        .chain(known.into_iter().filter(|_| is_simulated))
        .chain(unknown)
        .collect()
}

/// What must be said once about savings by sizes.
pub(super) fn unseen(report: &Report) -> Option<String> {
    let mut sizes = report.rows().iter().filter_map(|row| row.new_sizes());
    sizes
        .any(|it| it.cpu_limit.is_none())
        .then(|| UNSEEN.to_owned())
}

fn change_of_cost(report: &Report) -> String {
    let total = &report.total;
    let Cost { before, after } = total.cost;
    let [saving, adding] = [&total.saved, &total.added].map(|it| it.autoscalers);
    if saving + adding == 0 {
        return "No saving was found.".to_owned();
    }

    let (verb, sign) = if total.saved_percent > 0.0 {
        ("save", 1.0)
    } else {
        ("add", -1.0)
    };
    let difference = |field: fn(&Reserved) -> f64, unit: &str| {
        let [old, new] = [&before, &after].map(field);
        let part = sign * (old - new) + 0.0;
        (old > 0.0).then(|| format!("{} of {} {unit}", amount(part), amount(old)))
    };
    let requests = [
        difference(|it| it.cores, "cores"),
        difference(|it| it.gib, "GiB"),
    ];
    let mut amounts: Vec<_> = requests.into_iter().flatten().collect();
    if amounts.is_empty() {
        amounts.extend(difference(|it| it.pods, "pods"));
    }

    let mut text = format!(
        "The changes for {} of {} autoscalers {verb} {:.0}% of the cost: on average {}.",
        saving + adding,
        report.rows().len(),
        total.saved_percent.abs(),
        amounts.join(", and ")
    );
    if saving > 0 && adding > 0 {
        text = format!("{text} That includes {adding} with more cost.");
    }
    if let Some((old, new)) = before.monthly.zip(after.monthly) {
        text = format!(
            "{text} A month costs {} instead of {}.",
            amount(new),
            amount(old)
        );
    }
    text
}

fn held_back(report: &Report) -> Option<String> {
    let rules = report.total.held_back.iter().take(RULES_MAX);
    let rules: Vec<_> = rules
        .map(|it| format!("{} ({})", words_for_id(&it.rule), it.autoscalers))
        .collect();

    (report.rows().len() > 1 && !rules.is_empty()).then(|| {
        format!(
            "What holds back most, and for how many autoscalers: {}.",
            rules.join(", ")
        )
    })
}

fn overloaded(report: &Report) -> String {
    let rows = report
        .rows()
        .iter()
        .filter(|row| row.judgement.overloaded)
        .take(NAMED_MAX);
    let named = rows.filter_map(|row| {
        Some(format!(
            "{} ({})",
            row.title(),
            overload(row.judgement.today.as_ref()?)
        ))
    });

    let mut named: Vec<_> = named.collect();
    if report.total.overloaded > NAMED_MAX {
        named.push(format!("and {} more", report.total.overloaded - NAMED_MAX));
    }

    if named.is_empty() {
        "No simulated workload is overloaded.".to_owned()
    } else {
        format!("Overloaded: {}.", harmless(&named.join(", ")))
    }
}

fn with_more_load(report: &Report, peak: &Peak) -> String {
    let rows = report.rows();

    format!(
        "With {} times the load, {} of {} autoscalers are overloaded, and {} need a higher maximum.",
        peak.factor,
        report.total.overloaded,
        rows.len(),
        rows.iter()
            .filter(|row| row.judgement.outcome == Outcome::Change)
            .count()
    )
}

/// Other pods use the nodes, too, so this never says that they are enough.
fn room(peak: &Peak) -> String {
    let nodes = match peak.nodes {
        None => "The nodes were not read.".to_owned(),
        Some(nodes) => {
            let verdict = if peak.cores > nodes.cores || peak.gib > nodes.gib {
                "which is too little"
            } else {
                "also for all other pods"
            };
            format!(
                "The nodes have {} cores and {} GiB, {verdict}.",
                amount(nodes.cores),
                amount(nodes.gib)
            )
        }
    };

    let small: Vec<_> = peak.small_quotas.iter().cloned().collect();
    let quotas = match small.join(", ") {
        names if !names.is_empty() => format!("These quotas are too small: {}.", harmless(&names)),
        _ if peak.has_unread_quotas => "The quotas can't be read.".to_owned(),
        _ => "No quota that was read is too small.".to_owned(),
    };
    format!(
        "Their pods then request up to {} cores and {} GiB. {nodes} {quotas}",
        amount(peak.cores),
        amount(peak.gib)
    )
}

/// With the prices of a core and of a GiB, a table with each namespace and its autoscalers, and its head.
pub(super) fn monthly_costs(report: &Report) -> Option<Vec<Vec<String>>> {
    let cells = |name: String, cost: Cost| {
        let [before, after] =
            [cost.before, cost.after].map(|it| format!("{:.2}", it.monthly.unwrap_or(0.0)));
        vec![harmless(&name), before, after]
    };

    let mut rows = vec![["A MONTH", "TODAY", "CHANGED"].map(str::to_owned).to_vec()];
    for (namespace, cost) in &report.total.namespaces {
        rows.push(cells(namespace.clone(), *cost));

        let own = report
            .rows()
            .iter()
            .filter(|row| row.namespace == *namespace);
        let own: BTreeSet<_> = own
            .filter_map(|row| Some(cells(format!("  {}", row.name), row.judgement.cost?)))
            .collect();
        rows.extend(own);
    }
    (report.has_unit_prices && rows.len() > 1).then_some(rows)
}
