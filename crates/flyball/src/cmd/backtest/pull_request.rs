//! The text for a pull request, in Markdown. It has the changed values and no others: no lines around them, and no messages of tools.

use std::collections::BTreeSet;

use flyball_advice::advice::sizes::UNSEEN;
use flyball_backtest::Report;
use flyball_backtest::advised::Advised;
use flyball_render::repository::place::{Placed, PlacedField};
use flyball_scenario::output::text::amount;
use serde_json::Value;

use crate::output::harmless;

/// The most names in one sentence.
const NAMED_MAX: usize = 8;

/// How a mention, the number of an issue or an address begins.
const LINKS: [&str; 6] = ["#", "@", "www", ":/", "GH-", "gh-"];

/// What has become of the advice for a service.
pub(super) struct Outcome<'o> {
    pub service: &'o Advised<'o>,
    pub placed: &'o Result<Vec<PlacedField>, String>,
    /// Whether it has no autoscaler, and the repository lacks it. Most clusters have such workloads, so that is no failure.
    pub is_elsewhere: bool,
    /// The branch or tag that its Application follows, unless that is a main branch.
    pub revision: Option<String>,
}

pub(super) fn markdown(
    report: &Report,
    outcomes: &[Outcome<'_>],
    of_operators: &[Advised<'_>],
    all: &Placed,
) -> String {
    let placed = outcomes
        .iter()
        .filter_map(|it| Some((it, it.placed.as_ref().ok()?)));
    let (present, written): (Vec<_>, Vec<_>) = placed.partition(|(_, it)| it.is_empty());
    let mut parts = vec!["## Autoscaling advice from Flyball".to_owned()];

    let unjudged: Vec<_> = report
        .unjudged()
        .map(|(title, why)| format!("{}: {}.", code(&title), escaped(why)))
        .collect();
    parts.extend(
        match (outcomes.len() + of_operators.len(), unjudged.len()) {
            (0, 0) => Some(
                "No change is advised. Without --write, `flyball backtest` says why.".to_owned(),
            ),
            (0, count) if count < report.rows().len() => {
                Some("No change is advised for the services that could be judged.".to_owned())
            }
            _ => None,
        },
    );
    if !written.is_empty() {
        let services: Vec<_> = written.iter().map(|(it, _)| it.service).collect();
        parts.push(total(report, &services));
        parts.extend(raises(&services));
        parts.push(table(&written));
        parts.extend(list(
            "Check before you merge",
            [checks(&written), unparsed(all)].concat(),
        ));
    }

    let (elsewhere, refused): (Vec<_>, Vec<_>) = outcomes.iter().partition(|it| it.is_elsewhere);
    let refused = refused
        .into_iter()
        .filter_map(|it| Some(unwritten(it.service, it.placed.as_ref().err()?)));
    parts.extend(list("Not written", refused.collect()));

    let elsewhere = elsewhere
        .into_iter()
        .filter_map(|it| Some((it.service, it.placed.as_ref().err()?.clone())));
    let of_operators = of_operators.iter().filter_map(|service| {
        Some((
            service,
            format!(
                "an operator makes it from {}, so change it there",
                service.operator?
            ),
        ))
    });
    let elsewhere = elsewhere.chain(of_operators).map(|(service, why)| {
        format!(
            "{} The advice: {}.",
            unwritten(service, &why),
            escaped(service.summary)
        )
    });
    parts.extend(list("Not in this repository", elsewhere.collect()));

    let reported = report
        .only_reported()
        .map(|(title, text)| format!("{}: {}", code(&title), escaped(text)));
    parts.extend(list("Too small, but not raised", reported.collect()));
    parts.extend(list("Not judged", unjudged));

    if !present.is_empty() {
        let names: Vec<_> = present
            .iter()
            .map(|(it, _)| code(&it.service.title))
            .collect();
        parts.push(format!(
            "The repository already has the advice for {}.",
            names.join(", ")
        ));
    }
    parts.extend(offers(report));
    if !written.is_empty() {
        parts.push(proof(&all.compared));
    }
    parts.join("\n\n") + "\n"
}

fn total(report: &Report, services: &[&Advised<'_>]) -> String {
    let (cost, percent) = report.cost_with(services);
    let [since, until] = report.time();
    let verb = if percent < 0.0 { "add" } else { "save" };

    let monthly = cost.before.monthly.zip(cost.after.monthly);
    let monthly = monthly
        .map(|(old, new)| format!(" A month costs {} instead of {}.", amount(new), amount(old)));
    let all = match report.rows().len() {
        1 => "this workload".to_owned(),
        count => format!("all {count} workloads"),
    };
    format!(
        "On the load from {since} to {until}, these changes {verb} {:.0}% of the cost of {all}.{}",
        percent.abs(),
        monthly.unwrap_or_default()
    )
}

/// The price of what was too small.
fn raises(services: &[&Advised<'_>]) -> Option<String> {
    let price = Report::raises(services)?;
    let monthly = price
        .monthly
        .map_or_default(|monthly| format!(", or {} a month", amount(monthly)));
    Some(format!(
        "That includes the price of raising what was too small: on average {} cores and {} GiB{monthly}.",
        amount(price.cores),
        amount(price.gib)
    ))
}

fn offers(report: &Report) -> Option<String> {
    let names: Vec<_> = report.offered().map(|title| code(&title)).collect();
    (!names.is_empty()).then(|| format!("A first HPA would save more for {}. `--write` never adds one; `--patches DIR` writes them into `DIR/offers`.", first_names(names)))
}

fn unwritten(service: &Advised<'_>, why: &str) -> String {
    format!(
        "{} ({}): {}.",
        code(&service.title),
        escaped(&service.gain),
        escaped(why)
    )
}

fn table(written: &[(&Outcome<'_>, &Vec<PlacedField>)]) -> String {
    let mut lines = vec![
        "| service | effect | pods restart | field | old | new | file | key |".to_owned(),
        "|---|---|---|---|---|---|---|---|".to_owned(),
    ];
    for (outcome, placed) in written {
        let restarts = placed.iter().any(|it| it.path.starts_with("spec.template"));
        let mut first = Some([
            code(&outcome.service.title),
            escaped(&outcome.service.gain),
            if restarts { "yes" } else { "no" }.to_owned(),
        ]);

        for PlacedField {
            path,
            container,
            old,
            new,
            file,
            key,
        } in *placed
        {
            let field = match (path.rsplit_once(".resources."), container) {
                (Some((_, resource)), Some(name))
                    if outcome.service.main_container != Some(name) =>
                {
                    format!("{} of {}", code(resource), code(name))
                }
                (Some((_, resource)), _) => code(resource),
                (None, _) => code(path.trim_start_matches("spec.")),
            };
            let own = [field, value(old), value(new), code(file), code(key)];
            let cells = [&first.take().unwrap_or_default()[..], &own].concat();
            lines.push(format!("| {} |", cells.join(" | ")));
        }
    }
    lines.join("\n")
}

fn checks(written: &[(&Outcome<'_>, &Vec<PlacedField>)]) -> Vec<String> {
    let mut all = Vec::new();
    for (
        Outcome {
            service, revision, ..
        },
        _,
    ) in written
    {
        let revision = revision.as_ref().map(|it| {
            format!(
                "Its Application follows {}, so the change has to reach that.",
                code(it)
            )
        });
        let own = service.checks.iter().map(|it| escaped(it)).chain(revision);
        all.extend(own.map(|it| format!("{}: {it}", code(&service.title))));
    }

    let is_resized = written
        .iter()
        .any(|(it, _)| !it.service.workload_patch.is_null());
    all.extend(is_resized.then(|| escaped(UNSEEN)));
    all
}

fn unparsed(all: &Placed) -> Vec<String> {
    let files = all.unparsed.iter();
    files
        .map(|it| {
            format!(
                "{} can't be parsed, so no file that it names was changed.",
                code(it)
            )
        })
        .collect()
}

fn proof(compared: &BTreeSet<String>) -> String {
    format!(
        "Flyball has rendered each release that reads a changed file, before and after, and only these fields differ. \
         It can't see readers in other repositories or in CI scripts. Compared: {}.",
        first_names(compared.iter().map(|it| escaped(it)).collect())
    )
}

fn first_names(mut names: Vec<String>) -> String {
    if names.len() > NAMED_MAX {
        let more = names.split_off(NAMED_MAX).len();
        names.push(format!("and {more} more"));
    }
    names.join(", ")
}

fn list(heading: &str, items: Vec<String>) -> Option<String> {
    let items: Vec<_> = items.into_iter().map(|it| format!("- {it}")).collect();
    (!items.is_empty()).then(|| format!("### {heading}\n\n{}", items.join("\n")))
}

fn value(value: &Value) -> String {
    match value {
        Value::Null => "none".to_owned(),
        Value::String(text) => escaped(text),
        Value::Array(_) | Value::Object(_) => code(&value.to_string()),
        _ => value.to_string(),
    }
}

fn code(text: &str) -> String {
    format!("`{}`", harmless(text).replace('`', "'").replace('|', "\\|"))
}

/// Text that stays text: no markup, no link, and no mention of a user or an issue.
fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for letter in harmless(text).chars() {
        match letter {
            '<' => escaped += "&lt;",
            '&' => escaped += "&amp;",
            '\\' | '`' | '*' | '_' | '[' | '|' | '~' | '$' => escaped.extend(['\\', letter]),
            _ => escaped.push(letter),
        }
    }

    // GitHub finds these after it has removed backslashes, but not across a space without width.
    LINKS.iter().fold(escaped, |text, start| {
        text.replace(start, &format!("{start}&#8203;"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_from_a_repository_stay_text() {
        assert_eq!(code("a`b|c"), r"`a'b\|c`");
        assert_eq!(
            escaped("<b>[a](b) *c* @d `e` Closes #12 www.a.example https://b"),
            r"&lt;b>\[a](b) \*c\* @&#8203;d \`e\` Closes #&#8203;12 www&#8203;.a.example https:/&#8203;/b"
        );
    }
}
