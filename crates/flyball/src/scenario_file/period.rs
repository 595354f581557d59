//! Gives the autoscalers of a cluster the sync periods that they really have there.

use flyball_api::object;
use flyball_api::options::SYNC_PERIOD;
use flyball_explain::evidence::period::unused::UnusedPeriod;
use flyball_hpa::settings::Controller;
use serde_json::Value;

use super::Source;
use crate::exit::UsageError;

/// Removes each period that the cluster doesn't use, and adds those that only KEDA's HPA has. Each gets a note in `assumed`.
pub(super) fn as_in_cluster(
    source: &mut Source,
    assumed: &mut Vec<String>,
) -> Result<(), UsageError> {
    let workloads = source.document.value()["workloads"].as_array();
    let periods = &source.unused_periods;
    let mut changes = Vec::new();

    for (index, workload) in workloads.into_iter().flatten().enumerate() {
        let hpa = &workload["hpa"];
        let name = object::name(hpa);
        let text = |field: &str| hpa[field].as_str().unwrap_or_default();
        let annotation = format!("workloads[{index}].hpa.metadata.annotations.{SYNC_PERIOD}");

        if let Some(unused) = periods.get(text("apiVersion"), text("kind"), hpa) {
            assumed.push(note(name, unused));
            changes.push((annotation, Value::Null));
            changes.push((
                format!("workloads[{index}].hpa.spec.syncPeriodSeconds"),
                Value::Null,
            ));
        } else if let Some(seconds) = periods.only_on_keda_hpa(hpa) {
            assumed.push(format!(
                "{name} syncs every {seconds} s, because that is set on KEDA's HPA"
            ));
            changes.push((annotation, seconds.into()));
        }
    }

    for (path, value) in changes {
        source.document.set(&path, value).map_err(UsageError)?;
    }
    Ok(())
}

fn note(name: &str, unused: UnusedPeriod) -> String {
    let why = match unused {
        UnusedPeriod::Ignored => "it has no effect in the cluster; `flyball explain` says why",
        UnusedPeriod::NeedsAssist => {
            "no event shows that Flyball assists; `flyball simulate --assist` uses it"
        }
    };

    let usual = Controller::default().sync_period.whole_seconds();
    format!("the sync period of {name} is left out, and it syncs every {usual} s, because {why}")
}
