//! One true sentence, and what it is about in a form for programs.

mod id;

use serde::Serialize;

pub(crate) use id::Id;

/// A sentence that the decision backs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Statement {
    /// What it says, by names that don't change between releases. A sentence can say several things.
    pub ids: Vec<&'static str>,
    /// The sentence.
    pub text: String,
    /// The field or flag to change, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub field: Option<String>,
    /// The pods that it is about, all of them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub pods: Vec<String>,
    /// The containers that it is about.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub containers: Vec<String>,
}

impl Statement {
    pub(crate) fn new(id: Id, text: impl Into<String>) -> Self {
        Self::of(&[id], text)
    }

    /// A sentence that says several things, or nothing that has a name.
    pub(crate) fn of(ids: &[Id], text: impl Into<String>) -> Self {
        Self {
            ids: ids.iter().map(|id| id.as_str()).collect(),
            text: text.into(),
            ..Self::default()
        }
    }

    pub(crate) fn has(&self, id: Id) -> bool {
        id.is_in(&self.ids)
    }

    pub(crate) fn has_any(&self, ids: &[Id]) -> bool {
        ids.iter().any(|id| self.has(*id))
    }

    pub(crate) fn also(mut self, condition: bool, id: Id) -> Self {
        if condition {
            self.ids.push(id.as_str());
        }
        self
    }

    pub(crate) fn reworded(mut self, reword: impl FnOnce(&str) -> String) -> Self {
        self.text = reword(&self.text);
        self
    }

    pub(crate) fn field(mut self, field: impl Into<String>) -> Self {
        self.field = Some(field.into());
        self
    }

    pub(crate) fn pods(mut self, pods: &[&str]) -> Self {
        self.pods = pods.iter().map(ToString::to_string).collect();
        self
    }

    pub(crate) fn containers(mut self, containers: &[&str]) -> Self {
        self.containers = containers.iter().map(ToString::to_string).collect();
        self
    }
}
