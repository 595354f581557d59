//! A disruption budget forbids every eviction at the minimum.

use flyball_api::pod::availability::kept_by_budget;

use super::selectors_overlap::{other_workloads, selector};
use super::{Check, Item, Rule, Severity, Subject, Violation};
use crate::repository::{Key, template};

pub(super) const RULE: Rule = Rule {
    id: "disruption-budget-blocks",
    severity: Severity::Warning,
    summary: "A disruption budget forbids every eviction at the minimum",
    reason: "When the workload is at `minReplicas`, no pod may be evicted. Nodes can't be drained, and upgrades of the \
        cluster stop.",
    also: &[
        "pdb-min-available",
        "pdb-max-unavailable",
        "pdbMinAvailableGreaterThanHPAMinReplicas",
        "pdbDisruptionsIsZero",
    ],
    bad: "\
spec: {minReplicas: 2}
---
kind: PodDisruptionBudget
spec: {minAvailable: 2}
",
    good: "\
spec: {minReplicas: 2}
---
kind: PodDisruptionBudget
spec: {maxUnavailable: 1}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let min = subject.min();
    let found = budgets(subject).into_iter().filter_map(|budget| {
        let (field, kept) = kept_by_budget(&budget.value["spec"], min)?;
        let [min_name, _] = subject.bound_names();
        let title = budget.title();
        let found = if field == "spec" {
            let text = format!("{title} has neither minAvailable nor maxUnavailable, so no pod can be evicted");
            Violation::new(field, text).help("write maxUnavailable: 1")
        } else {
            let text = format!(
                "{title} keeps {kept} pods, and at {min_name} there are only {min}, so none can be evicted"
            );
            Violation::new(field, text).help(format!("write maxUnavailable: 1, or raise {min_name}"))
        };
        let found = found.of(budget);
        (min > 0 && kept >= min && !may_count_other_pods(subject, budget)).then_some(found)
    });
    found.collect()
}

/// Whether the pods of another workload can leave room for an eviction. A budget counts all pods that it selects.
fn may_count_other_pods<'r>(subject: &Subject<'r>, budget: &'r Item) -> bool {
    // Of so many pods, only 100%, a maxUnavailable of 0, or no number keep all.
    const MANY: i32 = 1_000_000;

    let kept = kept_by_budget(&budget.value["spec"], MANY);
    let keeps_all = kept.is_some_and(|(_, kept)| kept >= MANY);
    let has_lasting_pods =
        |other: &Item| !other.kind.ends_with("Job") && other.value["spec"]["replicas"] != 0;

    !keeps_all && other_workloads(subject, budget).any(has_lasting_pods)
}

/// The disruption budgets of the pods.
pub(super) fn budgets<'r>(subject: &Subject<'r>) -> Vec<&'r Item> {
    let target = subject.target.as_ref().and_then(|target| target.template);
    let Some(template) = target.and_then(template) else {
        return Vec::new();
    };
    let labels = &template["metadata"]["labels"];
    let pairs = labels.as_object().into_iter().flatten();
    let pairs = pairs.map(|(name, value)| Some((name.clone(), value.as_str()?.to_owned())));
    let keys = pairs.chain([None]).map(Key::BudgetLabel);
    let budgets = keys.flat_map(|key| subject.repository.beside(subject.item, &key));
    let selects = |item: &&Item| {
        selector(item).is_some_and(|selector| selector.matches_with(|label| labels[label].as_str()))
    };
    budgets.filter(selects).collect()
}

#[cfg(test)]
mod tests {
    use crate::example;
    use crate::rules::tests::findings;

    #[test]
    fn a_budget_without_a_number_allows_no_eviction() {
        let found = findings(&example::complete("kind: PodDisruptionBudget"));

        assert!(
            found.iter().any(|one| one.message.contains("has neither")),
            "{found:#?}"
        );
    }
}
