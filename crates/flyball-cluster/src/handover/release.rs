//! Finds the twins that a Helm release of Flyball scales, for the chart's hook before a rollback.

use flyball_hpa::kind::Kind;

use super::every;
use crate::client::{Cluster, ClusterError};
use crate::helm_release::Arguments;

/// Namespace and name of each twin that the controller of `release` scales, except those in the namespaces `kept`. `home` is the
/// namespace of the release.
///
/// # Errors
/// A list can't be read. If that of twins is refused, the error has the command that returns them.
pub async fn twins_of_release(
    cluster: &Cluster,
    home: &str,
    release: &str,
    kept: &[String],
) -> Result<Vec<(String, String)>, ClusterError> {
    let controllers = Arguments::of_release(cluster, home, release).await?;
    let scaled: Vec<_> = controllers
        .iter()
        .filter(|one| scales_twins(one))
        .flat_map(Arguments::namespaces)
        .collect();

    let mut twins = Vec::new();
    for namespace in scaled {
        match every(cluster, Kind::Twin, namespace).await {
            Ok(found) => twins.extend(found),
            Err(ClusterError::NoNamespace(_)) => {}
            Err(ClusterError::Refused(why)) => return Err(refusal(&why, namespace)),
            Err(error) => return Err(error),
        }
    }

    twins.retain(|(namespace, _)| !kept.contains(namespace));
    Ok(twins)
}

fn refusal(why: &str, namespace: Option<&str>) -> ClusterError {
    let scope = namespace.map_or_else(|| "-A".to_owned(), |name| format!("--all -n {name}"));
    ClusterError::Refused(format!(
        "twins may lose their controller, but they can't be listed ({why}); return them with `flyball adopt --to native {scope}`, \
         then roll back with --no-hooks: first to the revision that Helm applied last, and then to the one that you want"
    ))
}

/// For upgrades, `deploy/chart/templates/_twins.tpl` has the same rule.
fn scales_twins(arguments: &Arguments) -> bool {
    let modes = arguments.values("--mode");
    let has_twins = arguments.values("--kinds").contains(&"twin") || modes.contains(&"twin");
    has_twins && !modes.contains(&"shadow")
}
