//! Determines which objects a controller manages: it keeps those that match its selector, adopts
//! matching ones without a controller, and releases those that no longer match (upstream
//! controller.BaseControllerRefManager.ClaimObject).

use std::sync::Arc;

use flyball_api::object::{is_being_deleted, name, namespace, uid};
use serde_json::{Value, json};

use super::object::{controller_reference, is_controlled_by, owners, put};
use super::selector::selects;
use super::view::{Kind, View, Write};

/// The outcome of claiming.
pub(crate) struct Claim {
    /// The objects that the owner manages; adopted ones already have the new owner reference.
    pub objects: Vec<Arc<Value>>,
    /// Adoptions and releases to write.
    pub writes: Vec<Write>,
}

/// Determines the objects of `kind` that `owner` manages. Objects that it controls are kept while
/// `selector` matches them. Objects without a controller are adopted if `selector` and `fits`
/// match. An owner that is being deleted neither adopts nor releases.
pub(crate) fn claim(view: &dyn View, owner: &Value, kind: &Kind, rule: &Rule<'_>) -> Claim {
    let place = namespace(owner);
    let mut claim = Claim {
        objects: Vec::new(),
        writes: Vec::new(),
    };
    let wanted = |object: &Value| selects(rule.selector, object) && (rule.fits)(object);
    let is_considered = |object: &Value| (rule.considers)(object);

    for object in view.owned_by(kind, place, uid(owner)) {
        if !is_controlled_by(&object, owner) || !is_considered(&object) {
            continue;
        }
        if wanted(&object) {
            claim.objects.push(object);
        } else if !is_being_deleted(owner) {
            claim.writes.push(Write::Update(released(&object, owner)));
        }
    }

    if is_being_deleted(owner) {
        return claim;
    }

    for object in view.uncontrolled(kind, place) {
        if is_considered(&object) && wanted(&object) && !is_being_deleted(&object) {
            let adopted = adopted(&object, owner);
            claim.writes.push(Write::Update(adopted.clone()));
            claim.objects.push(Arc::new(adopted));
        }
    }

    claim
        .objects
        .sort_by(|left, right| name(left).cmp(name(right)));
    claim
}

/// What an owner claims.
pub(crate) struct Rule<'a> {
    /// A LabelSelector object.
    pub selector: &'a Value,
    /// Which objects are examined; the others keep their owner. For example, a terminating pod
    /// stays with its StatefulSet.
    pub considers: &'a dyn Fn(&Value) -> bool,
    /// A further condition, such as "has my name and an ordinal". Objects that do not meet it are
    /// released.
    pub fits: &'a dyn Fn(&Value) -> bool,
}

/// Upstream patches the list by uid, which puts what is new before what is there.
fn adopted(object: &Value, owner: &Value) -> Value {
    let others = owners(object)
        .iter()
        .filter(|entry| entry["uid"] != uid(owner))
        .cloned();
    let references: Vec<Value> = std::iter::once(controller_reference(owner))
        .chain(others)
        .collect();
    with_owners(object, &references)
}

fn released(object: &Value, owner: &Value) -> Value {
    let references: Vec<Value> = owners(object)
        .iter()
        .filter(|entry| entry["uid"] != uid(owner))
        .cloned()
        .collect();
    with_owners(object, &references)
}

fn with_owners(object: &Value, references: &[Value]) -> Value {
    let mut object = object.clone();
    put(
        &mut object,
        &["metadata", "ownerReferences"],
        json!(references),
    );
    object
}
