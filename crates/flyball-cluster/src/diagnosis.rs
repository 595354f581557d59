//! The one way from the objects of a cluster to a report, for `explain`, `doctor` and the web UI.

use flyball_api::object;
use flyball_explain::input::bundle::{Bundle, BundleError};
use flyball_explain::report::activity::{add_activity, is_overdue};
use flyball_explain::report::{Options, Report};
use serde_json::Value;

use crate::collect::collected::Collected;

/// Explains the autoscaler that is the first of the collected objects, with the findings of `lint`.
///
/// # Errors
/// There is no object, or one that the autoscaler needs can't be read.
pub fn diagnose(objects: Vec<Value>, options: &Options) -> Result<Report, BundleError> {
    let own = objects.first().ok_or(BundleError::NoAutoscaler)?;
    let key = format!("{}/{}", object::namespace(own), object::name(own));
    let bundle = Bundle::new(objects);

    let mut options = options.clone();
    flyball_lint::add_findings(&bundle, &mut options);
    Report::new(&bundle, &key, &options)
}

/// Adds to `options` what all collected statuses show about the controller. An overview calls this before [`diagnose`].
pub fn compare_statuses(collected: &Collected, options: &mut Options) {
    let count_overdue = |options: &Options| {
        let overdue =
            collected.map(|objects| diagnose(objects, options).as_ref().is_ok_and(is_overdue));
        overdue.into_iter().map(usize::from).sum()
    };
    add_activity(
        options,
        collected.autoscalers(),
        collected.read_at(),
        count_overdue,
    );
}
