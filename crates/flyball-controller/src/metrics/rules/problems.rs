//! What is wrong with rules, whether or not an autoscaler uses them. `doctor` and the alerts report that.

use std::collections::BTreeMap;

use flyball_client::prometheus::QueryError;
use flyball_manifest::adapter::catalog::outline::RuleOutline;

use super::query::describe;

/// One thing that an operator must correct.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleProblem {
    /// Where the mistake is.
    pub cause: ProblemCause,
    /// A sentence without its full stop.
    pub message: String,
}

/// Where the mistake is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProblemCause {
    /// In a rule, or in its file.
    Rule,
    /// In Prometheus, its address, or the credentials.
    Prometheus,
}

impl ProblemCause {
    /// Both of them.
    pub const ALL: [Self; 2] = [Self::Rule, Self::Prometheus];

    /// Its name in metrics and responses.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Rule => "rule",
            Self::Prometheus => "prometheus",
        }
    }
}

/// How the last requests in the background have ended. One that has never ended is missing.
#[derive(Debug, Default)]
pub(super) struct Outcomes {
    /// By `seriesQuery`.
    pub(super) listings: BTreeMap<String, Result<(), QueryError>>,
    /// By trial query.
    pub(super) trials: BTreeMap<String, Result<(), QueryError>>,
}

impl Outcomes {
    /// At most one is about Prometheus.
    pub(super) fn problems(&self, rules: &[RuleOutline]) -> Vec<RuleProblem> {
        let all = rules.iter().filter_map(|rule| self.problem(rule));
        let (of_rules, of_server): (Vec<_>, Vec<_>) =
            all.partition(|one| one.cause == ProblemCause::Rule);
        of_server.into_iter().take(1).chain(of_rules).collect()
    }

    pub(super) fn problem(&self, rule: &RuleOutline) -> Option<RuleProblem> {
        let of_rule = |what: &str, why: &str| RuleProblem {
            cause: ProblemCause::Rule,
            message: format!("{} {what}: {why}", rule.title),
        };
        if let Some(mistake) = &rule.mistake {
            return Some(of_rule("is invalid for Flyball", mistake));
        }

        let (what, error) = if let Err(error) = self.listings.get(&rule.series_query)? {
            ("has a seriesQuery that fails", error)
        } else {
            let trial = self.trials.get(rule.trial_query.as_ref()?)?;
            ("has a metricsQuery that fails", trial.as_ref().err()?)
        };

        if is_about_query(error, self.has_listed_any()) {
            return Some(of_rule(what, &describe(error)));
        }
        Some(RuleProblem {
            cause: ProblemCause::Prometheus,
            message: format!("Requests to Prometheus fail: {}", describe(error)),
        })
    }

    fn has_listed_any(&self) -> bool {
        self.listings.values().any(Result::is_ok)
    }
}

/// Whether the query is the cause of an error, and not the server.
pub(super) const fn is_about_query(error: &QueryError, server_works: bool) -> bool {
    match error {
        QueryError::Invalid(_) | QueryError::TooLarge(_) => true,
        QueryError::TimedOut(_) | QueryError::Failed(_) => server_works,
        _ => false,
    }
}
