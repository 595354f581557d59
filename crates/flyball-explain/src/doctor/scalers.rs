//! Which targets have several autoscalers?

pub mod argo_cd;
mod twins;

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::json::text;
use flyball_api::keda::{self, SCALED_OBJECT as KEDA};
use flyball_api::target::Reference;
use serde_json::Value;

use super::Finding;
use crate::words::list;

const TWIN: &str = "autoscaling.flyball.dev/";

/// The object that something scales. In a cluster, its group is certain, so that counts, too.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Target {
    namespace: String,
    group: String,
    kind: String,
    name: String,
}

impl Target {
    /// The target of a reference in `owner`. KEDA's may leave out the kind.
    fn of(owner: &Value, reference: &Value) -> Self {
        let reference = match Reference::read(reference) {
            core if core.kind == "ReplicationController" => core,
            other => other.with_defaults(),
        };
        let (kind, name) = reference.key();
        Self {
            namespace: text(&owner["metadata"]["namespace"]).to_owned(),
            group: reference.group().to_owned(),
            kind,
            name,
        }
    }

    fn itself(object: &Value) -> Self {
        let own = serde_json::json!({
            "apiVersion": object["apiVersion"], "kind": object["kind"], "name": object["metadata"]["name"],
        });
        Self::of(object, &own)
    }

    /// `deployment/web in namespace shop`.
    fn title(&self) -> String {
        format!(
            "{}/{} in namespace {}",
            self.kind, self.name, self.namespace
        )
    }
}

/// The autoscalers can't be read, and `why`.
pub fn unreadable(why: &str) -> Finding {
    let text =
        format!("The autoscalers can't be read, so nothing is known of their targets: {why}.");
    let next = "Ask for the ClusterRole view, or name a namespace that you may read with -n.";
    Finding::problem("scalers", text, next)
}

/// The namespace that was to be examined does not exist.
pub fn no_namespace(name: &str) -> Finding {
    let next = "Name another one with -n; `kubectl get namespaces` lists them.";
    Finding::problem("scalers", format!("There is no namespace {name}."), next)
}

/// A problem for each target with several autoscalers. `around` has lists of ScaledObjects.
pub(crate) fn conflicts(autoscalers: &[Value], around: &[Value]) -> Vec<Finding> {
    if autoscalers.is_empty() {
        let text = "There are no HPAs here; -A checks all namespaces.";
        return vec![Finding::fine("scalers", text)];
    }

    let scaled = around
        .iter()
        .flat_map(items)
        .filter(|object| object["kind"] == KEDA);
    let scalers: Vec<_> = autoscalers.iter().chain(scaled.clone()).collect();
    let mut findings = shared(autoscalers, scaled);
    findings.extend(twins::findings(&scalers));

    if findings.is_empty() {
        findings.push(Finding::fine("scalers", "No target has two autoscalers."));
    }
    findings
}

/// Targets with several autoscalers.
fn shared<'a>(autoscalers: &'a [Value], scaled: impl Iterator<Item = &'a Value>) -> Vec<Finding> {
    // Of a twin and a native one only one acts, which is another finding.
    let mut by_target: BTreeMap<(Target, bool), BTreeSet<String>> = BTreeMap::new();
    let references = autoscalers
        .iter()
        .chain(scaled)
        .map(|one| (one, &one["spec"]["scaleTargetRef"]));
    for (one, reference) in references {
        let is_twin = text(&one["apiVersion"]).starts_with(TWIN);
        let key = (Target::of(one, reference), is_twin);
        by_target.entry(key).or_default().insert(scaler(one));
    }

    let shared = by_target
        .into_iter()
        .filter(|(_, scalers)| scalers.len() > 1);
    let findings = shared.map(|((target, _), scalers)| {
        let scalers: Vec<_> = scalers.into_iter().collect();
        let text = format!(
            "{} scale {} against each other.",
            list(&scalers),
            target.title()
        );
        let next = "Put all metrics into one of them, and delete the others: the highest \
            recommendation is used.";
        Finding::problem("scalers", text, next)
    });
    findings.collect()
}

/// The autoscaler that people know: KEDA makes one for each ScaledObject.
fn scaler(object: &Value) -> String {
    let name = text(&object["metadata"]["name"]);
    if object["kind"] == KEDA {
        return format!("{KEDA} {name}");
    }
    keda::owner_of_object(object).map_or_else(|| title(object), |owner| format!("{KEDA} {owner}"))
}

/// `hpa/web`.
fn title(hpa: &Value) -> String {
    format!("hpa/{}", text(&hpa["metadata"]["name"]))
}

/// An object, or the objects in a list.
fn items(object: &Value) -> Vec<&Value> {
    object["items"]
        .as_array()
        .map_or_else(|| vec![object], |items| items.iter().collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// An autoscaler of the Deployment web, which a ScaledObject may own.
    fn hpa(name: &str, version: &str, owner: &str) -> Value {
        let kind = if owner.is_empty() { "" } else { KEDA };
        json!({
            "apiVersion": version, "kind": "HorizontalPodAutoscaler",
            "metadata": {"name": name, "namespace": "shop", "ownerReferences": [{"kind": kind, "name": owner}]},
            "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}},
        })
    }

    fn scaled(name: &str, target: &Value) -> Value {
        json!({"kind": KEDA, "metadata": {"name": name, "namespace": "shop"}, "spec": {"scaleTargetRef": target}})
    }

    #[test]
    fn one_target_has_one_autoscaler() {
        let native = "autoscaling/v2";
        let web = json!({"name": "web"});
        let keda = hpa("keda-hpa-web", native, "web");
        for (why, autoscalers, around, scalers) in [
            ("one", vec![hpa("a", native, "")], vec![], None),
            (
                "two",
                vec![hpa("a", native, ""), hpa("b", native, "")],
                vec![],
                Some("hpa/a and hpa/b"),
            ),
            (
                "KEDA alone",
                vec![keda.clone()],
                vec![scaled("web", &web)],
                None,
            ),
            (
                "KEDA too",
                vec![hpa("a", native, ""), keda],
                vec![scaled("web", &web)],
                Some("ScaledObject web and hpa/a"),
            ),
            (
                "KEDA without its own",
                vec![hpa("a", native, "")],
                vec![scaled("x", &web)],
                Some("ScaledObject x and hpa/a"),
            ),
            (
                "KEDA elsewhere",
                vec![hpa("a", native, "")],
                vec![scaled("x", &json!({"name": "db"}))],
                None,
            ),
        ] {
            let around = [json!({"kind": "ScaledObjectList", "items": around})];
            let found = conflicts(&autoscalers, &around);
            let wanted = scalers.map_or_else(
                || "No target has two autoscalers.".to_owned(),
                |scalers| {
                    format!("{scalers} scale deployment/web in namespace shop against each other.")
                },
            );
            assert_eq!(found[0].text, wanted, "{why}");
            assert_eq!(
                (found.len(), found[0].is_problem()),
                (1, scalers.is_some()),
                "{why}"
            );
        }
    }

    #[test]
    fn a_twin_beside_another_scaler_is_a_problem() {
        let native = "autoscaling/v2";
        let twin = hpa("a", "autoscaling.flyball.dev/v2", "");
        let keda = [scaled("x", &json!({"name": "web"}))];
        let mut idle = hpa("b", native, "");
        idle["status"] = json!({"conditions": [{"type": "AbleToScale", "reason": "TargetTaken"}]});
        for (other, around, begin, next) in [
            (
                Some(hpa("b", native, "")),
                &[][..],
                "fhpa/a does not act, because hpa/b has the same target",
                "flyball convert --to twin",
            ),
            (
                Some(idle),
                &[],
                "hpa/b does not act, because fhpa/a has the same target",
                "flyball convert --to twin",
            ),
            (
                Some(hpa("keda-hpa-x", native, "x")),
                &keda,
                "fhpa/a and ScaledObject x have",
                "pauses",
            ),
            (None, &keda, "fhpa/a and ScaledObject x have", "pauses"),
        ] {
            let autoscalers: Vec<_> = other.into_iter().chain([twin.clone()]).collect();
            let found = conflicts(&autoscalers, around);
            assert_eq!(found.len(), 1, "{found:?}");
            assert!(found[0].text.starts_with(begin), "{found:?}");
            assert!(
                format!("{found:?}").contains(next) && found[0].is_problem(),
                "{found:?}"
            );
        }
        assert!(!conflicts(&[twin], &[])[0].is_problem());
    }
}
