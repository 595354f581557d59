//! The rules that an API server of 1.37.2 generates from the types instead of checking them by
//! hand, and how both lists of errors are joined. Only the rules that are enforced are here:
//! `minReplicas`, `maxReplicas` and sync period of an autoscaler, and the replicas of a Scale. They
//! are the same in both versions.
//!
//! Upstream: pkg/apis/autoscaling/v2/zz_generated.validations.go, apiserver registry/rest/validate.go
//! `ValidateDeclarativelyWithMigrationChecks`, with the default gates.

use crate::autoscaling::v2::HorizontalPodAutoscaler;
use crate::field::{FieldError, FieldPath};
use crate::options::SYNC_PERIOD_SECONDS;
#[cfg(test)]
use crate::scale::Scale;
use std::collections::BTreeSet;

/// Problems of `minReplicas`, `maxReplicas` and the sync period. An update is checked only where it
/// changes them.
pub(crate) fn check(
    new: &HorizontalPodAutoscaler,
    old: Option<&HorizontalPodAutoscaler>,
    min_replicas_lower_bound: i32,
) -> Vec<FieldError> {
    let path = FieldPath::new("spec");
    let new = &new.spec;
    let old = old.map(|old| &old.spec);

    let mut problems = Vec::new();
    if old.is_none_or(|old| old.min_replicas != new.min_replicas) {
        let bound = min_replicas_lower_bound;
        let path = path.child("minReplicas");
        problems.extend(new.min_replicas.and_then(|min| at_least(min, bound, &path)));
    }

    if old.is_none_or(|old| old.max_replicas != new.max_replicas) {
        let path = path.child("maxReplicas");
        if new.max_replicas == 0 {
            problems.push(FieldError::required(&path, ""));
        } else {
            problems.extend(at_least(new.max_replicas, 1, &path));
        }
    }

    if old.is_none_or(|old| old.sync_period_seconds != new.sync_period_seconds)
        && let Some(period) = new.sync_period_seconds
    {
        let path = path.child("syncPeriodSeconds");
        problems.extend(at_least(period, *SYNC_PERIOD_SECONDS.start(), &path));
        problems.extend(at_most(period, *SYNC_PERIOD_SECONDS.end(), &path));
    }

    problems
}

/// Problems of the replicas in a Scale that replaces `old`.
#[cfg(test)]
pub(crate) fn check_scale(new: &Scale, old: &Scale) -> Vec<FieldError> {
    let path = FieldPath::new("spec").child("replicas");
    let problem = at_least(new.spec.replicas, 0, &path);
    problem
        .filter(|_| new.spec.replicas != old.spec.replicas)
        .into_iter()
        .collect()
}

fn at_least(value: i32, bound: i32, path: &FieldPath) -> Option<FieldError> {
    let detail = format!("must be greater than or equal to {bound}");
    (value < bound).then(|| FieldError::invalid(path, value, detail))
}

fn at_most(value: i32, bound: i32, path: &FieldPath) -> Option<FieldError> {
    let detail = format!("must be less than or equal to {bound}");
    (value > bound).then(|| FieldError::invalid(path, value, detail))
}

/// The errors that the API server returns: first the hand-written ones, without duplicates and
/// without those that a declarative rule reports too; then the declarative ones. Upstream:
/// api/validate/errors.go `FilterCoveredHandwrittenErrors`.
pub(crate) fn merge(by_hand: Vec<FieldError>, declarative: Vec<FieldError>) -> Vec<FieldError> {
    let mut seen = BTreeSet::new();
    let same = |a: &FieldError, b: &FieldError| (a.kind, &a.field) == (b.kind, &b.field);
    let is_replaced = |problem: &FieldError| {
        problem.covered_by_declarative && declarative.iter().any(|other| same(problem, other))
    };
    let kept = by_hand
        .into_iter()
        .filter(|problem| seen.insert(problem.to_string()) && !is_replaced(problem));
    let mut answer: Vec<FieldError> = kept.collect();
    answer.extend(declarative);
    answer
}
