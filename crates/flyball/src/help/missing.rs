//! The error for a command that has got no input.

use clap::CommandFactory as _;
use clap::error::{ContextKind, ContextValue, ErrorKind};

use crate::{Cli, output, scenario_file};

/// The commands that also take a built-in scenario.
const WITH_SCENARIOS: [&str; 2] = ["simulate", "tune"];

/// `None` unless the files of `command` are missing. clap would name both of their forms inside one pair of brackets.
pub(super) fn for_missing_files(command: &str, refusal: &clap::Error) -> Option<String> {
    if refusal.kind() != ErrorKind::MissingRequiredArgument {
        return None;
    }
    let message = refusal.render().to_string();
    let (before, form) = message.split_once("|--filename <")?;
    let (_, after) = form.split_once('>')?;

    let missing = refusal.get(ContextKind::InvalidArg)?;
    if matches!(missing, ContextValue::Strings(all) if all.len() > 1) {
        return Some(format!("{before}{after}"));
    }

    let program = Cli::command();
    let examples = program.find_subcommand(command)?.get_after_help()?;
    if !WITH_SCENARIOS.contains(&command) {
        return Some(format!(
            "error: a file or folder is required, or - for the standard input\n\n{examples}"
        ));
    }

    let scenarios = output::stderr_screen().paragraph("", &scenario_file::list_of_built_in());
    Some(format!(
        "error: a scenario, a file or an autoscaler is required\n\n\
         {scenarios}\n{examples}\n  flyball {command} article-ramp"
    ))
}
