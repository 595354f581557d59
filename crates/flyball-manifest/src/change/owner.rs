//! Who controls an object, and so can undo a change of it.

use std::fmt;

use flyball_api::json::{annotate, items};
use flyball_api::simulation::annotations::CONTROLLED_BY;
use serde_json::Value;

/// The object from which an operator or a controller makes another one. It prints as `InferenceService chat`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ControllingOwner<'a> {
    /// Its kind.
    pub kind: &'a str,
    /// Its name.
    pub name: &'a str,
}

impl<'a> ControllingOwner<'a> {
    /// `None` if nothing controls the object. Other owners only decide when it is deleted.
    pub fn of(object: &'a Value) -> Option<Self> {
        let metadata = &object["metadata"];
        let (kind, name) =
            match items(&metadata["ownerReferences"]).find(|it| it["controller"] == true) {
                Some(owner) => (owner["kind"].as_str()?, owner["name"].as_str()?),
                None => metadata["annotations"][CONTROLLED_BY]
                    .as_str()?
                    .split_once(' ')?,
            };
        Some(Self { kind, name })
    }

    /// The sentence that takes the place of a patch for its `object`, such as `hpa/web`.
    pub fn advice(self, object: &str) -> String {
        format!("Make that change in {self}: it controls {object}, and can undo a direct change.")
    }
}

/// Lets the copy of an object in a scenario show who controls it. With an owner reference, a test cluster would delete the copy.
pub fn copy_owner(object: &Value, copy: &mut Value) {
    if let Some(owner) = ControllingOwner::of(object) {
        annotate(copy, CONTROLLED_BY, owner.to_string());
    }
}

impl fmt::Display for ControllingOwner<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}
