//! The syncs of a run as CSV.

use std::fmt::Write as _;

use flyball_scenario::output::report::{Report, SyncReport};

const HEAD: &str =
    "autoscaler,second,from,to,recommendation,asked,ratio,ratio_refilled,reporting,existing,hold\n";

/// One row for each sync of each autoscaler.
pub(crate) fn csv(report: &Report) -> String {
    let mut text = HEAD.to_owned();
    for autoscaler in &report.autoscalers {
        for sync in &autoscaler.syncs {
            let SyncReport { at, from, to, .. } = sync;
            let cells = [
                cell(sync.recommendation),
                cell(sync.asked),
                cell(sync.ratio),
                cell(sync.ratio_refilled),
                cell(sync.reporting),
                cell(Some(sync.existing)),
                cell(sync.hold.as_ref()),
            ];

            // Writing to a `String` can't fail.
            let _ = writeln!(
                text,
                "{},{at},{from},{to},{}",
                autoscaler.name,
                cells.join(",")
            );
        }
    }
    text
}

fn cell(value: Option<impl ToString>) -> String {
    value.map_or_default(|value| value.to_string())
}
