//! Gives the autoscalers of a cluster the sync periods that they really have there.

use super::Source;
use crate::exit::UsageError;

/// Removes each period that the cluster doesn't use, and adds those that only KEDA's HPA has. Each gets a note in `assumed`.
pub(super) fn as_in_cluster(
    source: &mut Source,
    assumed: &mut Vec<String>,
) -> Result<(), UsageError> {
    let scenario = source.document.value();
    for (path, value) in source.unused_periods.changes(scenario, assumed) {
        source.document.set(&path, value).map_err(UsageError)?;
    }
    Ok(())
}
