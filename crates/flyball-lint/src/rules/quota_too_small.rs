//! A ResourceQuota allows fewer pods than the autoscaler can ask for.

use flyball_api::pod::quota::{AllowedPods, QuotaRoom};
use serde_json::{Value, json};

use super::{Check, Rule, Severity, Subject, Violation};
use crate::repository::{self, Item, Key};

/// **Bound:** the other workloads and autoscalers that count. Each autoscaler reads them all, so with more, none does.
const NEIGHBOURS_MAX: usize = 100;

pub(super) const RULE: Rule = Rule {
    id: "quota-too-small",
    severity: Severity::Warning,
    summary: "A ResourceQuota allows fewer pods than the minimum or the maximum",
    reason: "The autoscaler raises the replica count, but the API server refuses the new pods. A rollout can need further pods, \
        and a quota for CPU or memory refuses all pods that lack that value. In manifests, other workloads count with their \
        replicas or their minimum, so the quota can allow even fewer.",
    also: &[],
    bad: "\
kind: ResourceQuota
spec:
  hard: {requests.cpu: 1}
",
    good: "\
kind: ResourceQuota
spec:
  hard: {requests.cpu: 4}
",
    check: Check::Autoscaler(check),
};

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let Some(room) = room(subject) else {
        return Vec::new();
    };
    Vec::from_iter(lacking_value(&room).or_else(|| too_few_pods(subject, &room)))
}

fn lacking_value(room: &QuotaRoom) -> Option<Violation<'static>> {
    let (quota, resource) = room.required()?;
    let text = format!(
        "the ResourceQuota {quota} refuses all new pods, because it limits {resource}, and a container doesn't set that"
    );
    let help =
        "set it in each container; if the cluster adds a default, add its LimitRange to the files";
    Some(Violation::new("spec.scaleTargetRef", text).help(help))
}

fn too_few_pods(subject: &Subject<'_>, room: &QuotaRoom) -> Option<Violation<'static>> {
    let AllowedPods {
        pods,
        quota,
        resource,
        is_upper_bound,
    } = room.allowed()?;

    let [min_name, max_name] = subject.bound_names();
    let (field, name, bound) = if subject.min() > pods {
        ("spec.minReplicas", min_name, subject.min())
    } else if !room.is_enough_for(subject.max()) {
        ("spec.maxReplicas", max_name, subject.max())
    } else {
        return None;
    };

    let rollout = match room.rollout(bound).needed {
        1 if bound == pods => ", and a rollout needs one more".to_owned(),
        0 | 1 => String::new(),
        needed => format!(", and a rollout needs {needed} more"),
    };
    let text = format!(
        "{name} is {bound}{rollout}, but the ResourceQuota {quota} allows {} {pods} of these pods",
        if is_upper_bound { "at most" } else { "only" }
    );
    let help = format!("raise {resource} in the quota, or lower {name}");
    Some(Violation::new(field, text).help(help))
}

fn room(subject: &Subject<'_>) -> Option<QuotaRoom> {
    let target = subject.target.as_ref()?;
    let owner = target.template.filter(|item| !item.is_unknown)?;

    let of_kind = |kind: &&str| {
        let found = subject
            .repository
            .beside(subject.item, &Key::Kind((*kind).to_owned()));
        found.filter(|item| !item.is_unknown)
    };
    of_kind(&"ResourceQuota").next()?;

    let (policies, others) = QuotaRoom::KINDS.split_at(2);
    let mut neighbours: Vec<_> = others
        .iter()
        .flat_map(of_kind)
        .take(NEIGHBOURS_MAX + 1)
        .collect();
    if neighbours.len() > NEIGHBOURS_MAX || target.item.is_stored() {
        neighbours.clear();
    }
    let objects: Vec<_> = policies
        .iter()
        .flat_map(of_kind)
        .chain(neighbours)
        .map(with_kind)
        .collect();

    let running = owner.running_pod.as_ref().map(|pod| {
        let mut spec = json!(pod.spec());
        spec["priorityClassName"] = json!(owner.running_priority_class);
        json!({"spec": spec})
    });

    let scaled = target.item;
    let mut spec = scaled.value["spec"].as_object()?.clone();
    spec.insert("template".to_owned(), repository::template(owner)?.clone());
    let workload = json!({"kind": scaled.kind, "metadata": scaled.value["metadata"], "spec": spec});
    Some(QuotaRoom::new(
        &workload,
        running.as_ref(),
        scaled.existing_pods,
        objects.iter().chain(&owner.terminating_pods),
    ))
}

fn with_kind(item: &Item) -> Value {
    let value = &item.value;
    json!({"kind": item.kind, "metadata": value["metadata"], "spec": value["spec"], "status": value["status"]})
}

#[cfg(test)]
mod tests {
    use crate::example;
    use crate::rules::tests::findings;

    #[test]
    fn neighbours_rollouts_and_required_values_count() {
        let neighbour = "kind: Deployment\n---\nkind: ReplicaSet\nmetadata: {name: search}\nspec: {replicas: 7}";
        let careful = "kind: Deployment\nspec: {strategy: {rollingUpdate: {maxUnavailable: 0}}}";

        let with_volume = "kind: Deployment\nspec: {template: {spec: {volumes: [{name: a, ephemeral: {volumeClaimTemplate: {spec: {}}}}]}}}";
        let blue_green = "spec: {scaleTargetRef: {apiVersion: argoproj.io/v1alpha1, kind: Rollout}}\n---\nkind: Rollout\n\
            apiVersion: argoproj.io/v1alpha1\nmetadata: {name: web, namespace: shop}\n\
            spec: {workloadRef: {apiVersion: apps/v1, kind: Deployment, name: web}, strategy: {blueGreen: {}}}";

        for (hard, other, phrase) in [
            ("persistentvolumeclaims: 6", with_volume, "at most 6 of"),
            ("pods: 19", blue_green, "a rollout needs 10 more"),
            ("pods: 10", neighbour, "allows at most 3 of"),
            ("pods: 10", careful, "a rollout needs one more"),
            (
                "limits.cpu: 40",
                "kind: Deployment",
                "because it limits limits.cpu",
            ),
        ] {
            let lines = format!("kind: ResourceQuota\nspec: {{hard: {{{hard}}}}}\n---\n{other}");
            let found = findings(&example::complete(&lines));

            assert!(
                found.iter().any(|one| one.message.contains(phrase)),
                "{found:#?}"
            );
        }
    }
}
