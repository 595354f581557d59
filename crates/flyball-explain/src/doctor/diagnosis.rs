//! Joins the diagnosis of the autoscalers with the checks of the cluster, so that the two don't contradict each other.

use flyball_core::release::Release;
use flyball_core::time::Instant;

use super::{Finding, SCOPE, autoscalers, server};
use crate::overview::Row;
use crate::print::summary::scope;
use crate::report::group::Group;
use crate::{Controller, Options, State};

/// The options of a diagnosis at `now`. `profile` is the release that the controller follows, if the user has given it.
pub fn doctor_options(cluster: Option<Release>, profile: Option<Release>, now: Instant) -> Options {
    let mut options = Options::new(Controller::default());
    options.at = Some(now);
    options.release = cluster;

    if let Some(release) = profile {
        let gates = &mut options.controller.settings.gates;
        *gates = gates.in_release(release);
        options.has_profile = true;
    }
    options
}

/// The finding about Kubernetes `1.minor`. Its details only matter to those who run Flyball's controller.
pub fn doctor_release(minor: u8, has_controller: bool) -> Option<Finding> {
    let mut finding = server::release(minor)?;
    if !has_controller {
        finding.text = format!("The cluster has Kubernetes 1.{minor}.");
    }
    Some(finding)
}

/// The findings of the rows, then those about other `scalers`, and then what was checked.
pub fn doctor_findings(
    rows: Vec<Row>,
    mut scalers: Vec<Finding>,
    namespace: Option<&str>,
) -> Vec<Finding> {
    let is_overridden = |row: &Row| {
        row.group == Group::Problem(State::Overridden)
            || row.next.iter().any(|next| next.id == "other-writer")
    };
    if rows.iter().any(is_overridden) {
        scalers.retain(|one| one.is_problem() || one.id != "scalers");
    }

    let scope = Finding::fine(SCOPE, scope(&rows, namespace));
    [autoscalers::findings(rows), scalers, vec![scope]].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_release_is_always_a_finding_but_names_profiles_only_for_the_controller() {
        for has_controller in [false, true] {
            let finding = doctor_release(34, has_controller).unwrap();

            assert_eq!(finding.id, "release");
            assert_eq!(finding.text.contains("--profile"), has_controller);
        }
    }
}
