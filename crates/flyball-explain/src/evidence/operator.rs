//! Who controls an object, and so can undo a change of it. Steps, facts and `lint` all ask here.

use std::fmt;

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
        let owners = object["metadata"]["ownerReferences"].as_array()?;
        let owner = owners.iter().find(|owner| owner["controller"] == true)?;

        Some(Self {
            kind: owner["kind"].as_str()?,
            name: owner["name"].as_str()?,
        })
    }
}

impl fmt::Display for ControllingOwner<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.name)
    }
}
