//! Joins the diagnosis of the autoscalers with the checks of the cluster, so that the two don't contradict each other.

use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_hpa::settings::Controller;
use flyball_text::screen::Screen;
use serde_json::Value;

use super::{Finding, PASSED, Report, SCOPE, autoscalers, server};
use crate::input::unread::{GET_PERMISSIONS, OTHER_AUTOSCALERS, WhyNotRead};
use crate::print::overview::Row;
use crate::print::scope::Scope;
use crate::print::table::{Listing, Table};
use crate::report::Options;
use crate::report::cluster_cause::ClusterCause;
use crate::words::count;

/// The id of a finding about a rule that has no value, but need not be wrong.
pub const RULE_WARNING: &str = "adapter-rule-warning";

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

/// Targets with several autoscalers. `around` has lists of ScaledObjects.
pub fn shared_targets(autoscalers: &[Value], around: &[Value]) -> Vec<Finding> {
    super::scalers::conflicts(autoscalers, around)
}

/// The flags that short sync periods need. `around` has lists of ScaledObjects.
pub fn assisted_periods(autoscalers: &[Value], around: &[Value]) -> Vec<Finding> {
    super::assist::needed_flags(autoscalers, around)
}

/// The finding for autoscalers that got no diagnosis.
pub fn not_understood(autoscalers: i64) -> Finding {
    Finding::not_checked(format!(
        "{} could not be checked, because an object is invalid. `flyball lint --live` says which.",
        count(autoscalers, "autoscaler")
    ))
}

/// All that `flyball doctor` has found.
#[derive(Debug, Default)]
pub struct Examination {
    /// What is not about one autoscaler.
    pub of_cluster: Vec<Finding>,
    /// The rows of `flyball explain`; `None` if the autoscalers were not checked.
    pub rows: Option<Vec<Row>>,
    /// What the user may not read. Only programs get these findings, because the scope lists the same.
    pub refusals: Vec<Finding>,
    /// Where it looked, and what it could not read.
    pub scope: Scope,
}

impl Examination {
    /// Gives the commands flags such as `--context prod`.
    pub fn add_flags(&mut self, flags: &[String]) {
        let mut report = Report::new(std::mem::take(&mut self.of_cluster));
        report.add_flags(flags);
        self.of_cluster = report.findings;

        for row in self.rows.iter_mut().flatten() {
            row.add_flags(flags);
        }
    }

    /// The form for programs.
    pub fn report(&self) -> Report {
        let mut findings = [&self.of_cluster[..], &self.refusals].concat();
        if let Some(rows) = &self.rows {
            findings.extend(autoscalers::findings(rows.clone()));
            findings.extend(self.unchecked(rows));
            findings.push(Finding::fine(SCOPE, self.scope.text(rows)));
        }
        Report::new(findings)
    }

    /// The finding if an autoscaler may have a problem that was not seen.
    fn unchecked(&self, rows: &[Row]) -> Option<Finding> {
        let rows: Vec<_> = rows.iter().filter(|row| row.is_unchecked()).collect();
        let mut unlisted = self.scope.unread.iter();
        let unlisted = unlisted.find(|one| OTHER_AUTOSCALERS.contains(&one.name.as_str()));

        let what = match unlisted {
            _ if !rows.is_empty() => count(rows.len() as i64, "autoscaler"),
            Some(resource) => format!("The {}", resource.name),
            None => return None,
        };

        let mut unread = rows.iter().flat_map(|row| &row.unread).chain(unlisted);
        let advice = if unread.any(|one| one.why == WhyNotRead::Forbidden) {
            GET_PERMISSIONS
        } else {
            "`flyball explain` says what is missing"
        };
        Some(Finding::not_checked(format!(
            "{what} could not be checked; {advice}."
        )))
    }

    /// The checks of the cluster, and then the table of `flyball explain`.
    pub fn text(&self, listing: Listing, screen: Screen) -> String {
        self.first_screen(listing, None, screen)
    }

    /// The same for a terminal of this height. Only checks without a problem may scroll away.
    pub fn first_screen(&self, listing: Listing, height: Option<usize>, screen: Screen) -> String {
        let checks = Report::new(self.of_cluster.clone()).on_screen(screen);
        let Some(mut rows) = self.rows.clone() else {
            return checks;
        };

        for row in &mut rows {
            row.cluster_cause.take_if(|cause| self.has_found(cause));
        }

        let table = Table::new(rows, Some(self.scope.clone()), listing);
        let has_problem = self.of_cluster.iter().any(Finding::is_problem);
        let Some(height) = height.filter(|_| has_problem && listing == Listing::Findings) else {
            return [checks, table.first_screen(height, screen)].join("\n");
        };

        let checks = self.failed_checks(screen);
        let room = height.saturating_sub(screen.height(&checks) + 1);
        let table = table.text_within(room, screen);
        if screen.height(&table) <= room {
            [checks, table].join("\n")
        } else {
            [table, checks].join("\n")
        }
    }

    /// The checks of the cluster, with one line for all that have passed.
    fn failed_checks(&self, screen: Screen) -> String {
        let all = self.of_cluster.iter().cloned();
        let (passed, others): (Vec<_>, Vec<_>) = all.partition(|one| one.section() == PASSED);

        let line = format!(
            "{} passed; -o wide lists all.",
            count(passed.len() as i64, "other check")
        );
        Report::new(others).on_screen(screen) + &screen.line("", &line)
    }

    /// Whether a check of the cluster reports the same cause.
    fn has_found(&self, cause: &ClusterCause) -> bool {
        let mut problems = self.of_cluster.iter().filter(|one| one.is_problem());
        problems.any(|one| Some(one.id) == cause.api_group.as_deref())
    }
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
