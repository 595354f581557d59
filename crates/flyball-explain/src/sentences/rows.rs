//! Why the replicas may not follow the metrics, if no condition says so: from earlier rows of a table, and from `spec.behavior`.

use flyball_core::behavior::stabilize::Held;

use super::{observed, window};
use crate::evidence::status::{Figure, Reading, Status};
use crate::input::gaps::Gap;
use crate::input::paste::beside::{Beside, Row};
use crate::statement::{Id, Statement};
use crate::words::{count, span};

/// A sentence without its full stop. `is_down` if the metrics ask for fewer replicas than there are.
pub(super) fn why_unchanged(status: &Status<'_>, is_down: bool) -> Statement {
    if let Some(said) = earlier_peak(status).filter(|_| is_down) {
        return said;
    }
    let may_have_behavior = status.gaps.has(Gap::Behavior) || status.policy.behavior.is_some();
    let causes = match (may_have_behavior, is_down) {
        (true, _) => "a stabilization window, a scaling policy, ",
        (false, true) => "a stabilization window, ",
        (false, false) => "",
    };
    let text = format!(
        "If the replica count doesn't follow, {causes}pods that don't count or a failure can be why; the conditions would say which"
    );
    Statement::of(&[], text)
}

/// The newest earlier row that asks for at least the present replicas, unless the ages show that the window has passed.
fn earlier_peak(status: &Status<'_>) -> Option<Statement> {
    let pods = status.current?;
    let length = window::of_policy(&status.policy, Held::Down);
    let rows = Beside::of(status.hpa).earlier;

    let is_recent = |row: &&Row| length.0 > 0 && row.seconds_since < Some(length.whole_seconds());
    let (figure, replicas, asked) = rows.iter().take_while(is_recent).find_map(|row| {
        let replicas = row.replicas.filter(|replicas| *replicas > 0)?;
        status
            .readings
            .iter()
            .zip(&row.values)
            .find_map(|(reading, value)| {
                let Reading::Known(figure) = reading else {
                    return None;
                };
                let figure = Figure {
                    value: (*value)?,
                    ..figure.clone()
                };
                let asked = figure.asks(replicas, status.band());
                (*asked.start() >= pods).then_some((figure, replicas, asked))
            })
    })?;

    let usual = if status.gaps.has(Gap::Behavior) {
        " by default"
    } else {
        ""
    };
    let text = format!(
        "But in an earlier row {}, which with {} recommends {}, and the stabilization window delays a scale-down for {} after that{usual}",
        observed::compare(&figure),
        count(replicas, "pod"),
        observed::sizes(&asked),
        span(length)
    );
    Some(Statement::new(Id::EarlierRowInWindow, text))
}
