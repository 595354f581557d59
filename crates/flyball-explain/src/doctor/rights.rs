//! Are the rights of a user enough? The API server says of each one whether the user has it.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::{Finding, Trouble};
use crate::words::list;

/// Permission for one verb on one resource.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Right {
    /// API group; empty for the core group.
    pub group: String,
    /// Resource, with a subresource after a slash.
    pub resource: String,
    /// Verb in the notation of RBAC.
    pub verb: String,
    /// The name of the object, if it is for one object.
    pub name: String,
    /// The namespace; empty for all.
    pub namespace: String,
    /// What happens without it.
    pub without: String,
}

/// Who needs the rights.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum User {
    /// Somebody who runs `flyball explain` and `flyball lint`.
    Reader,
    /// `flyball controller`.
    Controller,
}

/// What `flyball explain` and `flyball lint` read besides autoscalers and metrics: group, resource, verb, and what is not seen
/// without it.
const READ: [(&str, &str, &str, &str); 11] = [
    ("", "pods", "list", PODS),
    ("apps", "deployments", "get", TARGETS),
    ("apps", "deployments/scale", "get", TARGETS),
    ("apps", "statefulsets", "get", TARGETS),
    ("apps", "statefulsets/scale", "get", TARGETS),
    (
        "",
        "events",
        "list",
        "`flyball explain` does not see how often the replica count changes",
    ),
    ("", "limitranges", "list", NEIGHBOURS),
    ("policy", "poddisruptionbudgets", "list", NEIGHBOURS),
    (
        "autoscaling.k8s.io",
        "verticalpodautoscalers",
        "list",
        NEIGHBOURS,
    ),
    ("keda.sh", "scaledobjects", "list", NEIGHBOURS),
    ("argoproj.io", "rollouts", "list", NEIGHBOURS),
];
const PODS: &str = "`flyball explain` does not see which pods count";
const TARGETS: &str = "`flyball explain` does not see what is scaled";
const NEIGHBOURS: &str = "`flyball lint` does not compare autoscalers with them";

/// The rights of a reader in `namespace` (empty for all), as far as the server has these API groups.
pub fn of_reader(namespace: &str, has_group: impl Fn(&str) -> bool) -> Vec<Right> {
    let rows = READ.into_iter();
    let rows = rows.filter(|(group, ..)| group.is_empty() || has_group(group));
    let rights = rows.map(|(group, resource, verb, without)| Right {
        group: group.to_owned(),
        resource: resource.to_owned(),
        verb: verb.to_owned(),
        name: String::new(),
        namespace: namespace.to_owned(),
        without: without.to_owned(),
    });
    rights.collect()
}

impl Right {
    /// The question to the API server, whose answer goes into [`is_allowed`].
    pub fn review(&self) -> Value {
        let (resource, subresource) = self
            .resource
            .split_once('/')
            .unwrap_or((&self.resource, ""));
        json!({
            "apiVersion": "authorization.k8s.io/v1",
            "kind": "SelfSubjectAccessReview",
            "spec": {"resourceAttributes": {
                "group": self.group, "resource": resource, "subresource": subresource,
                "verb": self.verb, "name": self.name, "namespace": self.namespace,
            }},
        })
    }

    /// `deployments.apps/scale`.
    fn object(&self) -> String {
        let (resource, subresource) = self
            .resource
            .split_once('/')
            .unwrap_or((&self.resource, ""));
        let mut text = resource.to_owned();
        for (mark, part) in [
            (".", self.group.as_str()),
            ("/", subresource),
            (" ", self.name.as_str()),
        ] {
            if !part.is_empty() {
                text = format!("{text}{mark}{part}");
            }
        }
        text
    }
}

/// What the API server answered to a review.
pub fn is_allowed(answer: &Value) -> bool {
    answer["status"]["allowed"] == true
}

/// A resource, and what may not be done with it.
type Refused<'a> = (String, Vec<&'a str>);

/// One sentence for each thing that doesn't work, or one if no permission is missing. What a reader may not do is no problem of
/// the cluster.
pub fn findings(user: User, checked: &[(Right, Result<bool, Trouble>)]) -> Vec<Finding> {
    let (id, commands, next) = match user {
        User::Reader => ("rights", "`flyball explain` and `flyball lint`", None),
        User::Controller => (
            "controller-rights",
            "`flyball controller`",
            Some(
                "`kubectl apply -f deploy/rbac/cluster/native.yaml` creates an account with these \
                 permissions. So does the Helm chart.",
            ),
        ),
    };

    let failed = checked
        .iter()
        .find_map(|(_, allowed)| allowed.as_ref().err());
    if let Some(why) = failed {
        return vec![Finding::problem(
            id,
            format!("The permissions for {commands} could not be checked: {why}."),
            "`kubectl auth can-i --list` prints the permissions that you have.",
        )];
    }

    let mut missing: BTreeMap<(&str, &str), Vec<Refused<'_>>> = BTreeMap::new();
    for (right, _) in checked.iter().filter(|(_, allowed)| *allowed == Ok(false)) {
        let key = (right.without.as_str(), right.namespace.as_str());
        let objects = missing.entry(key).or_default();
        let object = right.object();
        match objects.last_mut().filter(|(last, _)| *last == object) {
            Some((_, verbs)) => verbs.push(&right.verb),
            None => objects.push((object, vec![&right.verb])),
        }
    }
    if missing.is_empty() {
        return vec![Finding::fine(
            id,
            format!("Your permissions are enough for {commands}."),
        )];
    }

    let findings = missing.into_iter().map(|((without, namespace), objects)| {
        let rights = objects.iter();
        let rights = rights.map(|(object, verbs)| format!("{} {object}", list(verbs)));
        let rights: Vec<_> = rights.collect();
        let place = if namespace.is_empty() {
            "in all namespaces".to_owned()
        } else {
            format!("in namespace {namespace}")
        };
        let text = format!("You may not {} {place}, so {without}.", list(&rights));
        Finding {
            id,
            text,
            next: next.map(str::to_owned),
        }
    });
    findings.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn checked(refused: &[&str]) -> Vec<(Right, Result<bool, Trouble>)> {
        let rights = of_reader("shop", |group| group != "keda.sh").into_iter();
        let answer = |right: Right| {
            let allowed = !refused.contains(&right.resource.as_str());
            (right, Ok(allowed))
        };
        rights.map(answer).collect()
    }

    #[test]
    fn what_does_not_work_is_said_once_with_all_missing_rights() {
        for (refused, texts) in [
            (
                &[][..],
                &["Your permissions are enough for `flyball explain` and `flyball lint`."][..],
            ),
            (
                &["pods", "deployments", "statefulsets"],
                &[
                    "You may not list pods in namespace shop, so `flyball explain` does not see which pods count.",
                    "You may not get deployments.apps and get statefulsets.apps in namespace shop, so `flyball explain` does not see what is scaled.",
                ],
            ),
        ] {
            let findings = findings(User::Reader, &checked(refused));
            let mut found: Vec<_> = findings.iter().map(|one| one.text.as_str()).collect();
            found.sort_unstable_by_key(|text| texts.iter().position(|one| one == text));
            assert_eq!(found, texts);
            assert!(!findings[0].is_problem());
        }
    }

    #[test]
    fn verbs_on_the_same_resource_are_named_together() {
        let right = |verb: &str| Right {
            resource: "leases".to_owned(),
            verb: verb.to_owned(),
            without: "nothing is scaled".to_owned(),
            ..Right::default()
        };
        let checked = ["get", "update"].map(|verb| (right(verb), Ok(false)));
        assert_eq!(
            findings(User::Controller, &checked)[0].text,
            "You may not get and update leases in all namespaces, so nothing is scaled."
        );
    }

    #[test]
    fn rights_for_kinds_that_the_server_does_not_have_are_not_needed() {
        assert!(
            checked(&[])
                .iter()
                .all(|(right, _)| right.group != "keda.sh")
        );
    }

    #[test]
    fn a_review_that_fails_says_nothing_about_the_rights() {
        let mut checked = checked(&["pods"]);
        checked[3].1 = Err(Trouble::Failed("etcd is down".to_owned()));
        let findings = findings(User::Controller, &checked);
        assert_eq!(findings.len(), 1);
        assert!(
            findings[0]
                .text
                .ends_with("could not be checked: etcd is down."),
            "{findings:?}"
        );
    }

    #[test]
    fn a_review_has_the_subresource_apart() {
        let right = Right {
            group: "apps".to_owned(),
            resource: "deployments/scale".to_owned(),
            verb: "update".to_owned(),
            ..Right::default()
        };
        let asked = right.review();
        let asked = &asked["spec"]["resourceAttributes"];
        assert_eq!(
            [&asked["resource"], &asked["subresource"]],
            ["deployments", "scale"]
        );
    }
}
