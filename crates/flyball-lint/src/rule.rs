//! What a rule is. Each one is a file in `rules`.

use flyball_manifest::Problem;

use crate::finding::{Severity, Violation};
use crate::rules;
use crate::subject::Subject;

/// A rule. Its examples are its first tests, and the reference is written from it.
#[derive(Debug)]
pub struct Rule {
    /// Its name in output, configuration and suppressions. It never changes.
    pub id: &'static str,
    /// How much its findings matter.
    pub severity: Severity,
    /// What it finds, in one sentence without its full stop.
    pub summary: &'static str,
    /// Why that is a problem, in full sentences.
    pub reason: &'static str,
    /// The names of the same check in kube-linter, kube-score and Polaris.
    pub also: &'static [&'static str],
    /// Lines of manifests with the problem; `example` has what is around them.
    pub bad: &'static str,
    /// The same without it.
    pub good: &'static str,
    pub(crate) check: Check,
}

/// How a rule finds something.
#[derive(Debug)]
pub(crate) enum Check {
    /// Looks at an autoscaler, its target and its neighbours.
    Autoscaler(for<'r> fn(&Subject<'r>) -> Vec<Violation<'r>>),
    /// Says whether a problem that an API server finds is one of this rule. The first such rule counts.
    Refused(fn(&Problem, &Subject<'_>) -> Option<Violation<'static>>),
    /// The linter finds it when all other rules are done.
    Suppressions,
    /// The command finds it when it renders a folder.
    Rendering,
}

impl Rule {
    /// The rule with this id, or with this name in another linter.
    pub fn named(name: &str) -> Option<&'static Self> {
        let own = rules::ALL.iter().find(|rule| rule.id == name);
        let also = || rules::ALL.iter().find(|rule| rule.also.contains(&name));
        own.or_else(also).copied()
    }

    /// The id that is most like `name`.
    pub(crate) fn like(name: &str) -> Option<&'static str> {
        let ids = rules::ALL.iter().map(|rule| rule.id);
        let near = ids.map(|id| (strsim::jaro_winkler(id, name), id));
        let best = near.max_by(|a, b| a.0.total_cmp(&b.0))?;
        (best.0 > 0.85).then_some(best.1)
    }
}
