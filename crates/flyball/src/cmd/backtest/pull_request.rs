//! The text for a pull request, in Markdown. It has the changed values and no others: no lines around them, and no messages of tools.

use std::collections::BTreeSet;

use flyball_advice::advice::sizes::UNSEEN;
use flyball_advice::case::record::cuts::WAITING_DAYS;
use flyball_backtest::Report;
use flyball_backtest::advised::Advised;
use flyball_backtest::cuts::file::NAME as CUTS;
use flyball_render::repository::place::{Placed, PlacedField};
use flyball_scenario::output::text::amount;
use serde_json::Value;

use crate::output::harmless;

/// The most names in one sentence.
const NAMED_MAX: usize = 8;

/// How a mention, the number of an issue or an address begins.
const LINKS: [&str; 6] = ["#", "@", "www", ":/", "GH-", "gh-"];

/// What has become of the advice of a report.
pub(super) struct PullRequest<'p> {
    pub report: &'p Report,
    pub placed: &'p Placed,
    pub written: Vec<Written<'p>>,
    pub refused: Vec<Unwritten>,
    /// Workloads without an autoscaler that the repository lacks. Most clusters have some, so they are no failure.
    pub elsewhere: Vec<Unwritten>,
    /// The names of the workloads with a value that a person has changed since the last run.
    pub changed_by_hand: &'p [String],
    /// The names of those with a cut that only the record has shown.
    pub cut_in_record: &'p [String],
}

/// Advice that the files have afterwards.
pub(super) struct Written<'w> {
    pub service: &'w Advised<'w>,
    /// Those that they did not have before.
    pub fields: &'w [PlacedField],
    /// The branch or tag that its Application follows, unless that is a main branch.
    pub revision: Option<String>,
    /// Better advice for which they have no place.
    pub given_up: Option<Unwritten>,
}

/// Advice that a person would have to write.
#[derive(Clone)]
pub(super) struct Unwritten {
    title: String,
    gain: String,
    summary: String,
    why: String,
}

impl Unwritten {
    pub(super) fn new(service: &Advised<'_>, why: &str) -> Self {
        Self {
            title: service.title.clone(),
            gain: service.gain.clone(),
            summary: service.summary.to_owned(),
            why: why.to_owned(),
        }
    }

    pub(super) fn add_reason(&mut self, why: &str) {
        if !self.why.contains(why) {
            self.why.extend([". Also, ", why]);
        }
    }

    fn item(&self) -> String {
        let [gain, why, summary] = [&self.gain, &self.why, &self.summary].map(|text| escaped(text));
        format!(
            "{} ({gain}): {why}. The advice: {summary}.",
            code(&self.title)
        )
    }
}

impl PullRequest<'_> {
    pub(super) fn markdown(&self) -> String {
        let report = self.report;
        let (present, written): (Vec<_>, Vec<_>) =
            self.written.iter().partition(|it| it.fields.is_empty());
        let mut parts = vec!["## Autoscaling advice from Flyball".to_owned()];

        let unjudged: Vec<_> = report
            .unjudged()
            .map(|(title, why)| format!("{}: {}.", code(&title), escaped(why)))
            .collect();
        parts.extend(
            match (
                self.written.len() + self.refused.len() + self.elsewhere.len(),
                unjudged.len(),
            ) {
                (0, 0) => Some(
                    "No change is advised. Without --write, `flyball backtest` says why."
                        .to_owned(),
                ),
                (0, count) if count < report.rows().len() => {
                    Some("No change is advised for the services that could be judged.".to_owned())
                }
                _ => None,
            },
        );
        if !written.is_empty() {
            let services: Vec<_> = written.iter().map(|it| it.service).collect();
            parts.push(total(report, &services));
            parts.extend(raises(&services));
            parts.push(table(&written));
            parts.extend(list(
                "Check before you merge",
                [checks(&written), unparsed(self.placed)].concat(),
            ));
        }

        let reported = report
            .only_reported()
            .map(|(title, text)| format!("{}: {}", code(&title), escaped(text)));
        parts.extend(list(
            "Limited by the repository",
            self.written.iter().filter_map(given_up).collect(),
        ));
        parts.extend(list(
            "Not written",
            self.refused.iter().map(Unwritten::item).collect(),
        ));
        parts.extend(list(
            "Not in this repository",
            self.elsewhere.iter().map(Unwritten::item).collect(),
        ));
        parts.extend(list("Too small, but not raised", reported.collect()));
        parts.extend(list("Not judged", unjudged));

        if !present.is_empty() {
            let names: Vec<_> = present.iter().map(|it| code(&it.service.title)).collect();
            parts.push(format!(
                "The repository already has the advice for {}.",
                names.join(", ")
            ));
        }
        parts.extend(self.remarks());
        if !written.is_empty() {
            parts.push(proof(&self.placed.compared));
        }
        parts.join("\n\n") + "\n"
    }

    /// A line each on what the file of cuts gets and holds back, and on offers.
    fn remarks(&self) -> impl Iterator<Item = String> {
        let recorded = named(self.cut_in_record.iter().cloned()).map(|names| {
            format!("The record shows an earlier cut of {names}. `{CUTS}` now remembers it.")
        });
        let by_hand = named(self.changed_by_hand.iter().cloned()).map(|names| {
            format!(
                "A person has changed a value of {names}. `{CUTS}` now says so, and Flyball won't undo that."
            )
        });
        let waiting = named(self.report.waiting()).map(|names| {
            format!(
                "A further cut of {names} waits until {WAITING_DAYS} days after the last change. To get it with the \
                 next run, delete the lines of that workload in `{CUTS}`."
            )
        });
        let offers = named(self.report.offered()).map(|names| {
            format!(
                "A first HPA would save more for {names}. `--write` never adds one; `--patches DIR` writes them into \
                 `DIR/offers`."
            )
        });
        [recorded, by_hand, waiting, offers].into_iter().flatten()
    }
}

/// What it costs that some advice has no place.
fn given_up(written: &Written<'_>) -> Option<String> {
    let first = written.given_up.as_ref()?;
    let [gain, first_gain, why, summary] = [
        &written.service.gain,
        &first.gain,
        &first.why,
        &first.summary,
    ]
    .map(|text| escaped(text));
    Some(format!(
        "{} gets {gain} instead of {first_gain}: {why}. The whole advice: {summary}.",
        code(&first.title)
    ))
}

/// The names of some workloads; `None` if there are none.
fn named(titles: impl Iterator<Item = String>) -> Option<String> {
    Some(first_names(titles.map(|title| code(&title)).collect())).filter(|names| !names.is_empty())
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

fn table(written: &[&Written<'_>]) -> String {
    let mut lines = vec![
        "| service | effect | pods restart | field | old | new | file | key |".to_owned(),
        "|---|---|---|---|---|---|---|---|".to_owned(),
    ];
    for Written {
        service, fields, ..
    } in written
    {
        let restarts = fields.iter().any(|it| it.path.starts_with("spec.template"));
        let mut first = Some([
            code(&service.title),
            escaped(&service.gain),
            if restarts { "yes" } else { "no" }.to_owned(),
        ]);

        for PlacedField {
            path,
            container,
            old,
            new,
            file,
            key,
        } in *fields
        {
            let field = match (path.rsplit_once(".resources."), container) {
                (Some((_, resource)), Some(name)) if service.main_container != Some(name) => {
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

fn checks(written: &[&Written<'_>]) -> Vec<String> {
    let mut all = Vec::new();
    for Written {
        service, revision, ..
    } in written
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
        .any(|it| !it.service.workload_patch.is_null());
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
