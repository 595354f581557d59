//! What users are told about an annotation that does not do what they expect.

use std::collections::BTreeMap;
use std::fmt;

use super::names::{self, short};

/// An annotation that has no effect, or not its whole effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The name of the annotation.
    pub annotation: String,
    /// What is wrong, and what follows from that.
    pub message: String,
    /// What to do.
    pub advice: String,
}

impl Problem {
    /// The reason of the warning event.
    pub const REASON: &str = "InvalidOption";

    /// A problem of the annotation `name`. Neither text ends with a full stop.
    pub fn new(name: &str, message: String, advice: String) -> Self {
        Self {
            annotation: name.to_owned(),
            message,
            advice,
        }
    }

    /// The problem that the annotation `name` has no effect; `why` follows the word "because".
    pub fn without_effect(name: &str, why: &str, advice: &str) -> Self {
        let message = format!("the option {} has no effect, because {why}", short(name));
        Self::new(name, message, advice.to_owned())
    }

    /// The options among the annotations of an object that is no autoscaler. `place` names it, such as `Deployment web`.
    pub fn of_other_object(annotations: &BTreeMap<String, String>, place: &str) -> Vec<Self> {
        let why = format!("it is set on {place}");
        let advice = "move the annotation to the autoscaler, or with KEDA to the ScaledObject";
        let options = annotations.keys().filter(|name| names::is_option(name));
        options
            .map(|name| Self::without_effect(name, &why, advice))
            .collect()
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.message, self.advice)
    }
}
