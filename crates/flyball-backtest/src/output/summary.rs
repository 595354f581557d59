//! The first lines of a report: what the changes cost or save, which rules hold back most, and who is overloaded.

use std::collections::BTreeSet;

use flyball_advice::advice::sizes::{Action, Sizes, UNSEEN};
use flyball_advice::rules::words_for_id;
use flyball_scenario::output::text::amount;
use flyball_text::words::harmless;

use super::{NAMED_MAX, overload};
use crate::cost::{Cost, Reserved};
use crate::more_load::Peak;
use crate::{Outcome, Report, Row};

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
            raises(report),
            offers(report),
            left_out(report),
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
        (unknown > 0).then(|| format!("{unknown} of {all} {} could not be judged.", report.noun()));
    let past = total.past_changes.iter().flat_map(|it| it.lines(rows));
    past.map(|it| harmless(&it))
        .chain(known.into_iter().filter(|_| is_simulated))
        .chain(unknown)
        .collect()
}

/// What must be said once about savings by sizes.
pub(super) fn unseen(report: &Report) -> Option<String> {
    let mut sizes = report.rows().iter().filter_map(|row| row.new_sizes());
    sizes.any(Sizes::is_saving).then(|| UNSEEN.to_owned())
}

fn change_of_cost(report: &Report) -> String {
    let total = &report.total;
    let Cost { before, after } = total.with_left_out(total.cost);
    let count = |sign: f64| {
        report
            .rows()
            .iter()
            .filter(|row| {
                sign * row.saving() > 0.0 || row.saving() == 0.0 && sign * row.saved_hours() > 0.0
            })
            .count()
    };
    let [saving, adding] = [1.0, -1.0].map(count);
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
        "The changes for {} of {} {} {verb} {:.0}% of the cost: on average {}.",
        saving + adding,
        report.rows().len(),
        report.noun(),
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

/// Such as `1.2 cores and 3 GiB`, with the price of a month if that is known.
fn requests_in_words(reserved: Reserved) -> String {
    let requests = format!(
        "{} cores and {} GiB",
        amount(reserved.cores),
        amount(reserved.gib)
    );
    match reserved.monthly {
        Some(monthly) => format!("{requests}, or {} a month", amount(monthly)),
        None => requests,
    }
}

fn raises(report: &Report) -> Option<String> {
    let names = |is_meant: fn(Action) -> bool| {
        let rows = report.rows().iter().filter(|row| {
            row.sizes().is_some_and(|sizes| {
                sizes
                    .too_small
                    .iter()
                    .any(|finding| is_meant(finding.action))
            })
        });
        Some(first_names(rows.map(Row::title).collect())).filter(|names| !names.is_empty())
    };

    let raised =
        names(|action| action != Action::Reported).map(|names| match report.total.raises {
            Some(price) => format!(
                "Too small, and raised: {names}. That adds {}, which the total includes.",
                requests_in_words(price)
            ),
            None => format!("Too small, and raised: {names}."),
        });
    let reported = names(|action| action == Action::Reported)
        .map(|names| format!("Too small, but left to a person: {names}."));
    raised
        .into_iter()
        .chain(reported)
        .reduce(|one, other| format!("{one} {other}"))
}

fn offers(report: &Report) -> Option<String> {
    let percent = report.total.saved_percent_with_offers?;
    let names = first_names(
        report
            .rows()
            .iter()
            .filter(|row| row.offer().is_some())
            .map(Row::title)
            .collect(),
    );
    Some(format!(
        "With a first HPA for {names}, the saving would be {percent:.0}%. --patches DIR writes those into DIR/offers."
    ))
}

fn left_out(report: &Report) -> Option<String> {
    let total = &report.total;
    let all = total.with_left_out(total.cost).before.weight;
    let with_share = |what: &str, reserved: Option<Reserved>| match reserved.filter(|_| all > 0.0) {
        Some(reserved) => format!("{what} ({:.0}% of the cost)", 100.0 * reserved.weight / all),
        None => format!("{what} (their cost is unknown, and not in the total)"),
    };

    let groups = total
        .left_out
        .iter()
        .map(|group| with_share(&group.what, group.reserved));
    let groups: Vec<_> = groups
        .chain(
            total
                .injected_sidecars
                .map(|reserved| with_share("injected sidecars", Some(reserved))),
        )
        .collect();
    (!groups.is_empty()).then(|| format!("Not sized: {}.", harmless(&groups.join(", "))))
}

fn first_names(mut names: Vec<String>) -> String {
    if names.len() > NAMED_MAX {
        let more = names.split_off(NAMED_MAX).len();
        names.push(format!("and {more} more"));
    }
    harmless(&names.join(", "))
}

fn held_back(report: &Report) -> Option<String> {
    let rules = report.total.held_back.iter().take(RULES_MAX);
    let rules: Vec<_> = rules
        .map(|it| format!("{} ({})", words_for_id(&it.rule), it.autoscalers))
        .collect();

    (report.rows().len() > 1 && !rules.is_empty()).then(|| {
        format!(
            "What holds back most, and for how many {}: {}.",
            report.noun(),
            rules.join(", ")
        )
    })
}

fn overloaded(report: &Report) -> String {
    let rows = report.rows().iter().filter(|row| row.judgement.overloaded);
    let named = rows.filter_map(|row| {
        Some(format!(
            "{} ({})",
            row.title(),
            overload(row.judgement.today.as_ref()?)
        ))
    });

    let named = first_names(named.collect());

    if named.is_empty() {
        "No simulated workload is overloaded.".to_owned()
    } else {
        format!("Overloaded: {named}.")
    }
}

fn with_more_load(report: &Report, peak: &Peak) -> String {
    let rows = report.rows();

    format!(
        "With {} times the load, {} of {} {} are overloaded, and {} need a higher maximum.",
        peak.factor,
        report.total.overloaded,
        rows.len(),
        report.noun(),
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
