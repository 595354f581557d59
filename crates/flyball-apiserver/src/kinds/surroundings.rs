//! Rules that need other objects: the service account of a pod, the addresses of a service, and
//! resources whose definition is being deleted. Rules for the object alone are in `kind::Strategy`.

use flyball_api::object;
use flyball_manifest::kind::Kind;
use serde_json::Value;

use super::{pod_admission, service};
use crate::entropy::Entropy;
use crate::refusal::Refusal;
use crate::store::{Key, ResourceName, State};

/// What these rules read, in addition to the object.
pub(crate) struct Surroundings<'a> {
    /// All stored objects.
    pub(crate) state: &'a State,
    /// The source of random names and numbers.
    pub(crate) entropy: &'a Entropy,
}

impl<'a> Surroundings<'a> {
    /// An object by its kind's name in the store, which is the plural for core kinds.
    pub(crate) fn object(&self, stored: &str, namespace: &str, name: &str) -> Option<&'a Value> {
        let key = Key::new(&ResourceName::from(stored), namespace, name);
        self.state.get(&key).map(|entry| &*entry.object)
    }

    /// All objects of a core kind.
    pub(crate) fn objects(&self, plural: &str) -> impl Iterator<Item = &'a Value> {
        self.state
            .range(&ResourceName::from(plural), None, None)
            .map(|(_, entry)| &*entry.object)
    }

    /// A random suffix of five characters.
    pub(crate) fn suffix(&self) -> String {
        self.entropy.suffix()
    }

    /// A random number below `end`.
    pub(crate) fn number_below(&self, end: u32) -> u32 {
        self.entropy.number_below(end)
    }
}

/// Changes a new object before its own rules are applied.
///
/// # Errors
/// Upstream's admission plugins would reject the object.
pub(crate) fn admit(
    kind: &Kind,
    object: &mut Value,
    around: &Surroundings<'_>,
) -> Result<(), Refusal> {
    match (&*kind.group, &*kind.kind) {
        ("", "Pod") => pod_admission::admit(object, around),
        ("", "Service") => {
            service::allocate(object::child(object, "spec"), &Value::Null, around);
            Ok(())
        }
        _ if kind.custom.is_some() => has_live_definition(kind, around),
        _ => Ok(()),
    }
}

/// Changes an updated object before its own rules are applied.
pub(crate) fn admit_update(
    kind: &Kind,
    object: &mut Value,
    old: &Value,
    around: &Surroundings<'_>,
) {
    match (&*kind.group, &*kind.kind) {
        ("", "Pod") => pod_admission::admit_update(object, old),
        ("", "Service") => {
            service::allocate(object::child(object, "spec"), &old["spec"], around);
        }
        _ => {}
    }
}

/// Rejects a new custom resource if its definition is being deleted.
fn has_live_definition(kind: &Kind, around: &Surroundings<'_>) -> Result<(), Refusal> {
    let definition = around.object(
        "customresourcedefinitions.apiextensions.k8s.io",
        "",
        &kind.stored,
    );
    if definition.is_some_and(object::is_being_deleted) {
        let mut refusal = Refusal::method_not_allowed();
        "create not allowed while custom resource definition is terminating"
            .clone_into(&mut refusal.message);
        return Err(refusal);
    }
    Ok(())
}
