//! The command with which a reader goes on after a timeline.

use flyball_text::command_line::CommandLine;

use super::concern::Concern;
use super::facts::Facts;

/// How other commands reach the same autoscaler.
#[derive(Debug)]
pub struct PastArguments {
    /// Its name, and the flags for its namespace and cluster.
    pub autoscaler: Vec<String>,
    /// The flags for its Prometheus.
    pub prometheus: Vec<String>,
}

/// Returns a sentence that ends with a command; `None` without a symptom. The timeline ends at `until_ms`.
pub(super) fn of(facts: &Facts, until_ms: i64, arguments: &PastArguments) -> Option<String> {
    let concerns = facts.symptoms.iter().map(|one| &one.concern);
    let mut symptoms = concerns.filter(|one| one.is_symptom()).peekable();
    symptoms.peek()?;

    let has_other_cause = symptoms
        .clone()
        .any(|one| one.is_cause() && !depends_on_settings(one));

    Some(if !has_other_cause && symptoms.any(depends_on_settings) {
        let command = CommandLine::new("flyball backtest")
            .args(&arguments.autoscaler)
            .args(["--until", &flyball_api::time::print(until_ms)])
            .args(&arguments.prometheus);
        format!("Next, look for better settings: {command}")
    } else {
        let command = CommandLine::new("flyball explain").args(&arguments.autoscaler);
        format!("Next, see whether it goes on, and what to do: {command}")
    })
}

const fn depends_on_settings(concern: &Concern) -> bool {
    matches!(
        concern,
        Concern::AtMax | Concern::AboveTarget(_) | Concern::Flapping
    )
}
