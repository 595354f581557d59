//! Explains a decision of the past, from the records of the controller.

use std::path::Path;

use flyball_core::time::Instant;
use flyball_trace::{DecisionRecord, text};

use super::name_of;
use crate::exit::UsageError;
use crate::journal;
use crate::output::{self, Form};

/// Prints the last decision on an autoscaler until `at`, with its steps.
pub(super) async fn run(
    folder: &Path,
    (namespace, autoscaler): (Option<&str>, &str),
    at: Option<Instant>,
    form: Form,
) -> anyhow::Result<()> {
    let name = name_of(autoscaler);
    let is_wanted = |record: &DecisionRecord| {
        record.autoscaler.name == name
            && namespace.is_none_or(|one| record.autoscaler.namespace == one)
            && at.is_none_or(|at| record.at_ms <= at.0)
    };
    let newest = journal::read(folder, |records| records.newest(is_wanted)).await?;
    let Some(record) = newest else {
        let text = format!(
            "{} has no decision on {name} until then: `flyball timeline` lists what there is",
            folder.display()
        );
        return Err(UsageError(text).into());
    };
    match form {
        Form::Json => output::data(record.to_json_line())?,
        Form::Text => {
            let at = flyball_api::time::Time::from_millis(record.at_ms);
            let text = format!("{at}  {}\n{}", text::line(&record), text::steps(&record));
            let lines = text.lines().map(|line| output::harmless(line) + "\n");
            output::text(&lines.collect::<String>())?;
        }
    }
    Ok(())
}
