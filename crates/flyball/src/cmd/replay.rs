//! `flyball replay`: computes recorded decisions again, as they were or with other settings.

use std::fmt::Write as _;
use std::path::PathBuf;

use flyball_api::time::Time;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::replay::compare::{Difference, different_values};
use flyball_explain::replay::{self, Other, ReplayError};
use flyball_trace::record::DecisionRecord;
use flyball_trace::text;
use serde::Serialize;
use thiserror::Error;

use crate::flags::OutputArgs;
use crate::journal::choice::{Choice, ChoiceArgs};
use crate::manifest_files::{self, RenderArgs};
use crate::output;

/// **Bound:** differences that are printed in full.
const SHOWN_MAX: usize = 20;

/// **Bound:** values that are printed for one decision. The later ones mostly follow from the first.
const VALUES_MAX: usize = 5;

/// Recompute the decisions that `flyball controller --record DIR` has written, and report any difference.
///
/// With --with, it says what other settings would have decided, and when the number of replicas would first have been another one.
#[derive(Debug, clap::Args)]
#[command(mut_arg("helm_set", |arg| arg.visible_alias("set")))]
pub(crate) struct Args {
    #[command(flatten)]
    choice: ChoiceArgs,

    /// A manifest, kustomization or chart with the HorizontalPodAutoscaler to try. It can have other values for the same metrics
    #[arg(long, value_name = "FILE")]
    with: Option<PathBuf>,

    #[command(flatten)]
    output: OutputArgs,

    #[command(flatten)]
    render: RenderArgs,
}

/// Decisions were not the same when they were computed again.
#[derive(Debug, Error)]
#[error("decisions that differ: {0}; was another version of flyball running?")]
pub(crate) struct Different(usize);

crate::exit::exit_code!(Object: Different);

/// The result, as JSON a stable interface.
#[derive(Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct Outcome {
    /// Decisions that were the same.
    same: usize,
    /// Records that don't say what the decision was based on.
    without_inputs: usize,
    /// Lines that are no records.
    unreadable: usize,
    /// Decisions that were not the same. With other settings only the first one, because the pods and their load would have
    /// been others from then on.
    different: Vec<Pair>,
    /// Those that are only counted, because they are not printed.
    #[serde(skip)]
    further: usize,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Pair {
    /// The fields that differ.
    fields: Vec<&'static str>,
    /// The values that differ.
    differences: Vec<Difference>,
    recorded: DecisionRecord,
    computed: DecisionRecord,
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let mut choice = args.choice.open().await?;
    let outcome = match &args.with {
        None if args.output.is_text() => compare(&choice, SHOWN_MAX)?,
        None => compare(&choice, usize::MAX)?,
        Some(file) => {
            let bundle = Bundle::new(manifest_files::autoscalers(
                std::slice::from_ref(file),
                &args.render,
            )?);
            let wanted = bundle.autoscaler(None)?;
            let metadata = &wanted.metadata;
            choice.narrow(&metadata.namespace, &metadata.name);
            part(&choice, Other::new(wanted.spec))?
        }
    };

    args.output.print(&outcome, |screen| {
        screen.lines(&words(&outcome, args.with.is_some()))
    })?;

    if outcome.same + outcome.without_inputs + outcome.different.len() == 0 {
        return Err(choice.nothing().into());
    }
    if args.with.is_none() && !outcome.different.is_empty() {
        return Err(Different(outcome.different.len() + outcome.further).into());
    }
    Ok(())
}

/// Computes each decision again as it was, and keeps so many of those that differ.
fn compare(choice: &Choice, kept_max: usize) -> crate::Result<Outcome> {
    let mut outcome = Outcome::default();
    let unreadable = choice.each(|recorded| match replay::again(&recorded) {
        Err(_) => outcome.without_inputs += 1,
        Ok(computed) => {
            let fields = replay::compare::differences(&recorded, &computed);
            if fields.is_empty() {
                outcome.same += 1;
            } else if outcome.different.len() == kept_max {
                outcome.further += 1;
            } else {
                outcome.different.push(Pair {
                    fields,
                    differences: different_values(&recorded, &computed),
                    recorded,
                    computed,
                });
            }
        }
    });
    outcome.unreadable = unreadable?;
    Ok(outcome)
}

/// Computes the decisions of one autoscaler with other settings, until one gives another number of replicas.
fn part(choice: &Choice, mut other: Other) -> crate::Result<Outcome> {
    let mut outcome = Outcome::default();
    let mut refusal = None;
    let unreadable = choice.each(|recorded| {
        if refusal.is_some() || !outcome.different.is_empty() {
            return;
        }
        match other.decide(&recorded) {
            Err(ReplayError::NoInputs) => outcome.without_inputs += 1,
            Err(error) => refusal = Some(error),
            Ok(computed) if computed.to == recorded.to => outcome.same += 1,
            Ok(computed) => outcome.different.push(Pair {
                fields: vec!["to"],
                differences: different_values(&recorded, &computed),
                recorded,
                computed,
            }),
        }
    });
    outcome.unreadable = unreadable?;
    refusal.map_or(Ok(outcome), |error| Err(error.into()))
}

fn words(outcome: &Outcome, is_other: bool) -> String {
    let mut out = String::new();
    let numbers = [
        (outcome.same, "decisions that are the same"),
        (
            outcome.without_inputs,
            "records without the data they were based on",
        ),
        (outcome.unreadable, "lines that are no records"),
    ];
    for (index, (number, what)) in numbers.into_iter().enumerate() {
        if index == 0 || number > 0 {
            let _ = writeln!(out, "{what}: {number}");
        }
    }

    for pair in &outcome.different {
        let line = |record| output::harmless(&text::line(record).to_string());
        let at = Time::from_millis(pair.recorded.at_ms);
        let now = line(&pair.computed);
        let then = line(&pair.recorded);
        let word = if is_other {
            "with these settings"
        } else {
            "computed again"
        };
        let _ = writeln!(out, "\n{at}\n  recorded: {then}\n  {word}: {now}");
        if !is_other {
            write_values(&mut out, &pair.differences);
        }
    }
    if outcome.further > 0 {
        let _ = writeln!(out, "\nfurther ones that differ: {}", outcome.further);
    }

    if is_other && !outcome.different.is_empty() {
        out.push_str(
            "\nLater decisions can't be compared, because the number of pods would differ. \
             `flyball simulate` can show them.\n",
        );
    }
    out
}

/// The two lines of a decision can be equal, since they don't show all that was decided.
fn write_values(out: &mut String, differences: &[Difference]) {
    for Difference {
        path,
        recorded,
        computed,
    } in differences.iter().take(VALUES_MAX)
    {
        let line = format!("{path} was {recorded}, and is now {computed}");
        let _ = writeln!(out, "    {}", output::harmless(&line));
    }

    let more = differences.len().saturating_sub(VALUES_MAX);
    if more > 0 {
        let _ = writeln!(out, "    -o json prints {more} more");
    }
}
