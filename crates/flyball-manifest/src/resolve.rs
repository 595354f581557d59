//! Turns the objects of files into autoscalers with their targets. Every command and the web UI do that here, so that the same
//! files mean the same to all of them.
//!
//! It opens no file and prints nothing. It returns the positions of objects, so it also works for dumps without line numbers.
//!
//! A new rule needs a row in the test `same_everywhere/references.rs`.

mod keda;
pub mod read;
mod target;

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::autoscaling::TWIN;
use flyball_api::object;
use flyball_api::target::Reference;
use serde_json::Value;

use crate::keda::SCALED_OBJECT;
use crate::objects::Object;
use target::Workloads;

pub use target::{Match, Workload};

/// An object with the name of its file.
#[derive(Clone, Copy, Debug)]
pub struct Entry<'o> {
    file: &'o str,
    api_version: &'o str,
    kind: &'o str,
    /// Empty if it is not written.
    namespace: &'o str,
    value: &'o Value,
    is_rendered: bool,
}

impl<'o> Entry<'o> {
    /// An object that has its `apiVersion` and `kind`. One that `is_rendered` by kustomize or Helm takes precedence over plain files.
    pub fn new(file: &'o str, value: &'o Value, is_rendered: bool) -> Self {
        let text = |field: &str| value[field].as_str().unwrap_or_default();
        Self {
            file,
            api_version: text("apiVersion"),
            kind: text("kind"),
            namespace: object::namespace(value),
            value,
            is_rendered,
        }
    }

    /// An object of a file, which may have its type from its list.
    pub fn of_object(object: &'o Object, is_rendered: bool) -> Self {
        Self {
            api_version: &object.api_version,
            kind: &object.kind,
            ..Self::new(&object.file, &object.value, is_rendered)
        }
    }

    /// The same object as `kubectl --namespace` would apply it.
    #[must_use]
    pub const fn or_in(mut self, namespace: &'o str) -> Self {
        if self.namespace.is_empty() {
            self.namespace = namespace;
        }
        self
    }

    fn name(&self) -> &'o str {
        object::name(self.value)
    }

    const fn namespace_or_default(&self) -> &'o str {
        or_default(self.namespace)
    }

    /// Objects that an API server has stored all exist, so none hides another.
    fn is_stored(&self) -> bool {
        !object::uid(self.value).is_empty()
    }

    fn is_scaler(&self) -> bool {
        self.kind == SCALED_OBJECT || crate::is_autoscaler(self.api_version, self.kind)
    }

    fn target(&self) -> Reference<'o> {
        let reference = Reference::read(&self.value["spec"]["scaleTargetRef"]);
        if self.kind == SCALED_OBJECT {
            reference.with_defaults()
        } else {
            reference
        }
    }
}

/// An HPA, or a ScaledObject together with its HPA. Numbers are positions among the objects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scaler {
    /// What the user edits: the HPA or the ScaledObject.
    pub manifest: usize,
    /// The HPA; `None` for a ScaledObject whose HPA is not among the objects.
    pub hpa: Option<usize>,
    /// Its own namespace, or else that of its target; `None` if neither has one.
    pub namespace: Option<String>,
    /// What it scales; `None` if that is not among the objects.
    pub target: Option<Workload>,
    /// The [key](Reference::key) of the target.
    reference: (String, String),
}

impl Scaler {
    /// Equal for autoscalers that scale the same workload, also if that is not among the objects.
    pub fn target_key(&self) -> (&str, &str, &str) {
        let namespace = self.namespace.as_deref().unwrap_or("default");
        (namespace, &self.reference.0, &self.reference.1)
    }
}

/// What some objects mean.
#[derive(Clone, Debug, Default)]
pub struct Resolved {
    /// In the order of the objects.
    pub scalers: Vec<Scaler>,
    /// A sentence for each object that is left out in favour of a different one with the same name.
    pub notes: Vec<String>,
    /// Further copies of autoscalers and targets.
    left_out: BTreeSet<usize>,
}

impl Resolved {
    /// Finds the autoscalers and their targets.
    ///
    /// Of several manifests of one autoscaler, the first is used. An object without a namespace can be in any.
    pub fn new<'o>(objects: impl IntoIterator<Item = Entry<'o>>) -> Self {
        let objects: Vec<_> = objects.into_iter().collect();

        let mut first = BTreeMap::new();
        let mut copies = BTreeMap::new();
        let mut scalers = Vec::new();
        for (index, one) in objects
            .iter()
            .enumerate()
            .filter(|(_, one)| one.is_scaler())
        {
            let identity = (
                one.kind,
                one.api_version == TWIN,
                one.namespace_or_default(),
                one.name(),
            );
            let used = *first.entry((identity, one.is_stored())).or_insert(index);
            if used == index || one.is_stored() {
                scalers.push(index);
            } else {
                copies.insert(index, used);
            }
        }

        let mut workloads = Workloads::new(&objects, &scalers);
        let scalers = keda::pairs(&objects, &scalers)
            .into_iter()
            .map(|(manifest, hpa)| {
                let reference = objects[manifest].target();
                let own = [Some(manifest), hpa].into_iter().flatten();
                let mut namespaces = own.map(|index| objects[index].namespace);
                let own = namespaces.find(|name| !name.is_empty());
                let target = workloads.target(manifest, own.unwrap_or_default());
                let of_target = target.map(|target| objects[target.object].namespace);
                Scaler {
                    manifest,
                    hpa,
                    namespace: own
                        .or(of_target)
                        .filter(|name| !name.is_empty())
                        .map(str::to_owned),
                    target,
                    reference: reference.key(),
                }
            });
        let scalers = scalers.collect();

        copies.extend(workloads.copies());
        let notes = copies.iter().filter_map(|(copy, used)| {
            let copy = &objects[*copy];
            let used = &objects[*used];
            (copy.value["spec"] != used.value["spec"]).then(|| {
                format!(
                    "{}: {}/{} is left out, because {} has one with the same name; name \
                     single files to choose",
                    copy.file,
                    copy.kind,
                    copy.name(),
                    used.file
                )
            })
        });

        Self {
            scalers,
            notes: notes.collect(),
            left_out: copies.into_keys().collect(),
        }
    }

    /// The same for objects with line numbers, none of which takes precedence.
    pub fn of_objects(objects: &[Object]) -> Self {
        Self::new(objects.iter().map(|one| Entry::of_object(one, false)))
    }

    /// The same for objects whose files are not known.
    pub fn of_values<'o>(objects: impl IntoIterator<Item = &'o Value>) -> Self {
        Self::new(
            objects
                .into_iter()
                .map(|one| Entry::new("the text", one, false)),
        )
    }

    /// Removes the further copies of autoscalers and targets from the list that was resolved, and returns the notes about them.
    pub fn remove_copies<T>(self, objects: &mut Vec<T>) -> Vec<String> {
        let mut positions = 0..;
        objects.retain(|_| {
            positions
                .next()
                .is_some_and(|index| !self.left_out.contains(&index))
        });
        self.notes
    }

    /// Writes the namespace of its target into each autoscaler without one, and returns a sentence for each. `objects` is the list
    /// that was resolved.
    pub fn fill_namespaces(&self, objects: &mut [Value]) -> Vec<String> {
        let mut notes = Vec::new();
        for scaler in &self.scalers {
            let Some(namespace) = scaler
                .namespace
                .as_deref()
                .filter(|name| *name != "default")
            else {
                continue;
            };
            for index in [Some(scaler.manifest), scaler.hpa].into_iter().flatten() {
                let one = &mut objects[index];
                if object::namespace(one).is_empty() {
                    object::set_meta(one, "namespace", namespace);
                    let kind = one["kind"].as_str().unwrap_or_default();
                    let name = object::name(one);
                    notes.push(format!(
                        "{kind}/{name} has no namespace: assuming that it is applied in \
                         {namespace}, like its target"
                    ));
                }
            }
        }
        notes
    }
}

const fn or_default(namespace: &str) -> &str {
    if namespace.is_empty() {
        "default"
    } else {
        namespace
    }
}

#[cfg(test)]
mod tests;
