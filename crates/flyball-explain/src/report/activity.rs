//! What the statuses of all HPAs in an overview show about their controller. One old status alone can also mean that the load has just risen.

use std::collections::BTreeMap;

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::KIND;
use flyball_api::time;
use flyball_core::time::{Instant, Span};
use serde_json::Value;

use crate::input::bundle::Bundle;
use crate::report::{Options, Report};
use crate::statement::Id;

/// A younger status raises no doubt.
pub(crate) const SILENCE_MIN: Span = Span::seconds(300);
/// The loads of so many HPAs rarely rise within one period.
const OVERDUE_MIN: usize = 3;

#[derive(Clone, Debug)]
pub(crate) struct ControllerActivity {
    /// The age of the newest status of each field manager. Twins don't count, because they have another controller.
    status_ages: BTreeMap<String, Span>,
    /// Whether several HPAs are overdue, and none has a recent status.
    pub(crate) has_stopped: bool,
}

impl ControllerActivity {
    /// No other HPA was read.
    pub(crate) const UNKNOWN: Self = Self {
        status_ages: BTreeMap::new(),
        has_stopped: false,
    };

    fn of(autoscalers: &[Value], now: Instant) -> Self {
        let hpas = autoscalers.iter().filter(|one| one["apiVersion"] != TWIN);
        let entries = hpas.filter_map(|hpa| hpa["metadata"]["managedFields"].as_array());

        let mut activity = Self::UNKNOWN;
        for (manager, written) in entries.flatten().filter_map(status_write) {
            let age = now.since(written);
            let newest = activity
                .status_ages
                .entry(manager.to_owned())
                .or_insert(age);
            *newest = age.min(*newest);
        }
        activity
    }

    pub(crate) fn has_written_within(&self, manager: &str, time: Span) -> bool {
        self.status_ages.get(manager).is_some_and(|age| *age < time)
    }

    fn is_silent(&self) -> bool {
        self.status_ages.values().min() >= Some(&SILENCE_MIN)
    }
}

/// The manager and the time of an entry in `managedFields`, if it is one of the status.
fn status_write(entry: &Value) -> Option<(&str, Instant)> {
    let manager = entry["manager"].as_str()?;
    let written = Instant(time::parse(entry["time"].as_str()?)?);
    (entry["subresource"] == "status").then_some((manager, written))
}

/// Adds what these autoscalers show to `options`. If all statuses are old, `count_overdue` is asked for how many reports [`is_overdue`] is true.
pub fn add_activity(
    options: &mut Options,
    autoscalers: &[Value],
    now: Instant,
    count_overdue: impl FnOnce(&Options) -> usize,
) {
    options.activity = ControllerActivity::of(autoscalers, now);

    if options.activity.is_silent() && autoscalers.len() >= OVERDUE_MIN {
        options.activity.has_stopped = count_overdue(options) >= OVERDUE_MIN;
    }
}

/// The same for the autoscalers in files.
pub fn add_activity_of_bundle(options: &mut Options, bundle: &Bundle) {
    let Some(now) = options.at.or_else(|| bundle.newest_time()) else {
        return;
    };

    add_activity(options, bundle.of(KIND), now, |options| {
        let names = bundle.autoscalers();
        let reports = names
            .iter()
            .flat_map(|name| Report::new(bundle, name, options));
        reports.filter(is_overdue).count()
    });
}

/// Whether a scale-up is due, and the status is too old for that.
pub fn is_overdue(report: &Report) -> bool {
    let mut statements = report.explanation.statements();
    statements.any(|said| said.has(Id::StatusNotFollowing))
}
