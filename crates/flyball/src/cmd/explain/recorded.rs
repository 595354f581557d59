//! Explains a decision of the past, from the records of the controller.

use flyball_api::time::Time;
use flyball_explain::print::text::detailed_text;
use flyball_explain::report::Report;
use flyball_trace::text;

use super::Args;
use crate::exit::UsageError;
use crate::journal::choice::Choice;
use crate::journal::source::Source;
use crate::output;

/// Prints the last decision on an autoscaler until `--at`, in the sentences of a present one. For programs it is the record itself.
pub(super) async fn run(source: Source, args: &Args) -> crate::Result<()> {
    let names = args.autoscaler.names()?;
    if names.len() != 1 {
        return Err(UsageError("name one autoscaler, such as hpa/web".to_owned()).into());
    }
    let namespace = args.named_namespace().map(str::to_owned);
    let mut choice = Choice::open(source, names, namespace).await?;
    choice.until = args.at;
    let record = choice.newest()?;
    let record = record.ok_or_else(|| UsageError(choice.nothing().to_string()))?;
    if !args.output.is_text() {
        return Ok(args.output.lines(&record.to_json_line())?);
    }
    let at = Time::from_millis(record.at_ms);
    let shown = output::harmless_copy(&record)?;
    let steps = format!("{}\n{}", text::line(&shown), text::steps(&shown));
    let screen = output::screen();
    let text = match Report::recorded(&record).map(|report| detailed_text(&report, screen)) {
        Ok(text) if args.output.is_wide() => {
            format!("At {at}:\n{text}\n") + &screen.lines(&format!("As recorded: {steps}"))
        }
        Ok(text) => format!("At {at}:\n{text}"),
        // An earlier version did not record what the sentences are made of.
        Err(_) => screen.lines(&format!("{at}  {steps}")),
    };
    Ok(output::text(&text)?)
}
