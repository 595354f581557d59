//! Scripts for the comparison of controllers: request scripts (`plane::script`) with two more kinds
//! of steps, which wait until both sides have settled, or act as a kubelet.
//! `conformance/controllers/FORMAT.md` describes them.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::plane::script;
use crate::scripts;

/// One file of scripts.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct File {
    /// What the scripts are about, one sentence.
    #[expect(dead_code, reason = "it is for people, and each file must have it")]
    pub about: String,
    /// Bodies that steps refer to as `{"use": NAME}` or with further fields, which are merged over them.
    #[serde(default)]
    pub bodies: BTreeMap<String, Value>,
    /// The scripts, each in its own namespace.
    pub scripts: Vec<Script>,
}

/// Steps that are executed on both sides, in order.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Script {
    /// What it shows, one sentence.
    pub name: String,
    /// The steps.
    pub steps: Vec<Step>,
}

/// One request, one wait, or one action of a kubelet.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// Method and path.
    #[serde(rename = "do", skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
    /// The body of a request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub body: Option<Value>,
    /// Content-Type of a request.
    #[serde(rename = "as", skip_serializing_if = "Option::is_none")]
    pub content_type: Option<String>,
    /// Names for values of the response, as JSON pointers.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub keep: BTreeMap<String, String>,
    /// The status code that both must return; without it, any below 300.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub want: Option<u16>,
    /// Waits until both sides have settled, and compares them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub settle: Option<Kubelet>,
    /// The object that the real side must have before it counts as settled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Until>,
    /// How many seconds the two sides may take to agree.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub within: Option<u64>,
    /// Acts on pods after both sides have settled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pods: Option<Act>,
}

/// What happens to pods while a step waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Kubelet {
    /// Nothing.
    Still,
    /// One after the other they end or become ready, until nothing changes any more.
    Plays,
}

/// A condition on one object.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Until {
    /// `Kind/name`.
    pub object: String,
    /// A part of the object: its fields must be equal, and each element of a list must be in the
    /// object's list. `None` if the object must not exist.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub has: Option<Value>,
}

/// An action on some pods.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Act {
    /// A part that the chosen pods have, as in [`Until::has`].
    #[serde(rename = "where", skip_serializing_if = "Option::is_none")]
    pub which: Option<Value>,
    /// How many, in the order of the state; all if it is not set.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<usize>,
    /// At most this many; there may be none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub up_to: Option<usize>,
    /// Their new phase.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub be: Option<Life>,
    /// A merge patch of their status.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<Value>,
    /// A merge patch of the pods.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub patch: Option<Value>,
    /// Gives each of them another deletion cost, so that a controller has no choice which to delete.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rank: bool,
}

/// A phase that a kubelet brings a pod into.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Life {
    /// Its containers run, and it is not ready.
    Running,
    /// It runs and has just become ready.
    Ready,
    /// Its containers have failed.
    Failed,
    /// Its containers have ended without an error.
    Succeeded,
    /// It is deleted by a client, with its grace period.
    Deleted,
    /// It is deleted without a grace period, as a kubelet does at the end of a deletion.
    Gone,
}

/// A script and its file.
pub type Placed = scripts::Placed<Script>;

/// Every script below `folder`, ordered by file.
///
/// # Errors
/// A file that cannot be read, with its path, line and column, and a step that is not exactly one action.
pub fn read_all(folder: &Path) -> Result<Vec<Placed>> {
    scripts::read_all(folder, |text| Ok(parse(text)?.scripts))
}

/// Parses the text of one file, and inserts the bodies that its steps refer to.
///
/// # Errors
/// As [`read_all`].
pub(crate) fn parse(text: &str) -> Result<File> {
    let mut file: File = serde_saphyr::from_str(text)?;
    for script in &mut file.scripts {
        for (index, step) in script.steps.iter_mut().enumerate() {
            let place = || format!("script {:?}, step {}", script.name, index + 1);
            let given = [
                step.request.is_some(),
                step.settle.is_some(),
                step.pods.is_some(),
            ];
            if given.iter().filter(|given| **given).count() != 1 {
                bail!("{}: give one of `do`, `settle` and `pods`", place());
            }
            if let Some(body) = &mut step.body {
                *body = expanded(body, &file.bodies).with_context(place)?;
            }
        }
    }
    Ok(file)
}

/// A body, merged with the one that it refers to.
fn expanded(body: &Value, bodies: &BTreeMap<String, Value>) -> Result<Value> {
    let Some(name) = body.get("use").and_then(Value::as_str) else {
        return Ok(body.clone());
    };
    let base = bodies
        .get(name)
        .with_context(|| format!("there is no body {name:?}"))?;
    let mut whole = expanded(base, bodies)?;
    let mut over = body.clone();
    if let Some(fields) = over.as_object_mut() {
        fields.remove("use");
    }
    merge(&mut whole, over);
    Ok(whole)
}

/// A JSON merge patch.
fn merge(into: &mut Value, over: Value) {
    match (into, over) {
        (Value::Object(fields), Value::Object(over)) => {
            for (name, value) in over {
                if value.is_null() {
                    fields.remove(&name);
                } else {
                    merge(fields.entry(name).or_insert(Value::Null), value);
                }
            }
        }
        (into, over) => *into = over,
    }
}

impl Step {
    /// The request as a step of a request script.
    pub(crate) fn asked(&self) -> script::Step {
        script::Step {
            request: self.request.clone(),
            body: self.body.clone(),
            content_type: self.content_type.clone().map(Some),
            keep: self.keep.clone(),
            want: self.want,
            ..script::Step::default()
        }
    }

    /// A description for messages.
    pub(crate) fn title(&self) -> String {
        match (&self.request, self.settle, &self.pods) {
            (Some(request), _, _) => request.clone(),
            (None, Some(kubelet), _) => format!("settle: {kubelet:?}").to_lowercase(),
            (None, None, Some(act)) => {
                let count = act
                    .count
                    .map_or_else(|| "all".to_owned(), |count| count.to_string());
                format!("pods: {count} {:?}", act.be)
            }
            (None, None, None) => String::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_body_that_uses_another_is_merged_over_it() {
        let file = parse(
            "about: a\nbodies: {x: {a: 1, b: {c: 2, d: 3}}}\nscripts: [{name: n, steps: \
             [{do: POST /, body: {use: x, b: {c: 4, d: ~}}}]}]",
        )
        .unwrap();
        assert_eq!(
            file.scripts[0].steps[0].body,
            Some(json!({"a": 1, "b": {"c": 4}}))
        );
    }

    #[test]
    fn the_error_names_a_step_that_is_not_exactly_one_action() {
        for step in ["{want: 200}", "{do: GET /, settle: still}"] {
            let error = parse(&format!(
                "about: a\nscripts: [{{name: n, steps: [{step}]}}]"
            ))
            .unwrap_err();
            assert!(error.to_string().contains("step 1"), "{error}");
        }
    }
}
