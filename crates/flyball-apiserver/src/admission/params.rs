//! The parameters of a binding: objects of the policy's kind of parameters. Source: apiserver admission/plugin/policy/generic
//! `CollectParams`.

use std::sync::Arc;

use flyball_api::InputError;
use flyball_manifest::kind::Kind;
use serde_json::Value;

use super::Change;
use super::matching::selects;
use crate::registry::Registry;
use crate::store::Key;

/// A kind of parameters.
pub(super) struct ParamKind {
    kind: Arc<Kind>,
    version: String,
}

impl ParamKind {
    /// The kind in `said`, the ParamKind of a policy.
    ///
    /// # Errors
    /// It is not served.
    pub(super) fn of(registry: &Registry, said: &Value) -> Result<Self, InputError> {
        let text = |field: &str| said[field].as_str().unwrap_or_default();
        let api_version = text("apiVersion");
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        let kind = registry
            .served()
            .kinds
            .by_kind(group, text("kind"))
            .cloned();
        let served = kind.filter(|kind| kind.version(version).is_some());
        let version = version.to_owned();
        served.map(|kind| Self { kind, version }).ok_or_else(|| {
            format!(
                "failed to find resource referenced by paramKind: '{}, Kind={}'",
                api_version,
                text("kind")
            )
            .into()
        })
    }

    /// The parameter objects of `reference`, the ParamRef of a binding.
    ///
    /// # Errors
    /// The reference is invalid, or there are no parameters although they are required.
    pub(super) fn find(
        &self,
        registry: &Registry,
        change: Change<'_>,
        reference: &Value,
    ) -> Result<Vec<Value>, InputError> {
        let text = |field: &str| reference[field].as_str().unwrap_or_default();
        let namespace = match (text("namespace"), self.kind.is_namespaced()) {
            ("", false) => "",
            (_, false) => {
                return Err(
                    "paramRef.namespace must not be provided for a cluster-scoped `paramKind`"
                        .into(),
                );
            }
            ("", true) => change.namespace(),
            (namespace, true) => namespace,
        };
        if namespace.is_empty() && self.kind.is_namespaced() {
            return Err(
                "cannot use namespaced paramRef in policy binding that matches cluster-scoped \
                 resources"
                    .into(),
            );
        }

        let state = registry.store.read();
        let found: Vec<Arc<Value>> = match text("name") {
            "" => {
                let all = state.range(&self.kind.stored, Some(namespace), None);
                let all = all.map(|(_, entry)| Arc::clone(&entry.object));
                all.filter(|object| selects(&reference["selector"], object))
                    .collect()
            }
            name => {
                let key = Key::new(&self.kind.stored, namespace, name);
                state
                    .get(&key)
                    .map(|entry| Arc::clone(&entry.object))
                    .into_iter()
                    .collect()
            }
        };
        drop(state);

        if found.is_empty() && text("parameterNotFoundAction") == "Deny" {
            return Err(
                "no params found for policy binding with `Deny` parameterNotFoundAction".into(),
            );
        }

        let version = self.kind.version(&self.version);
        let shown = |object: Arc<Value>| version.map(|version| self.kind.encode(version, &object));
        Ok(found.into_iter().filter_map(shown).collect())
    }
}
