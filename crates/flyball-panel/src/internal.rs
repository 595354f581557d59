//! Items that only Flyball's own crates use. They promise nothing, and can change in any release.

use flyball_explain::Report;

use crate::{Live, Options};

/// Makes these reports the table of the live view. They are those of all autoscalers.
pub fn show_reports(live: &Live, reports: &[Report]) {
    live.set_diagnoses(reports, true);
}

/// Makes the web UI open its first scenario under "My service", and not under "Experiment".
pub fn show_as_service(options: &mut Options) {
    options.is_service = true;
}

/// Lets the live view open with this autoscaler, which is `namespace/name`. Only the first call has an effect.
pub fn show_first(live: &Live, autoscaler: String) {
    live.set_first(autoscaler);
}
