//! Updates objects, or only their status. Source: apiserver registry/generic/registry/store.go `Update`,
//! registry/rest/update.go.

use std::sync::Arc;

use flyball_api::field::FieldError;
use flyball_api::object;
use flyball_manifest::field;
use flyball_manifest::kind::{Kind, PutRule};
use serde_json::Value;

use super::{Asked, Mode, Place, RACES_MAX, Registry, failed, managed_fields, revision_of};
use crate::admission::{self, Operation};
use crate::kinds::surroundings::{self, Surroundings};
use crate::refusal::Refusal;
use crate::store::{Action, Change, CommitError, Entry};
use crate::{apply, metadata};

/// Which part of an object a request changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    /// Everything but the status.
    Main,
    /// The status and the metadata.
    Status,
}

/// The outcome of a write.
#[derive(Clone, Debug)]
pub(crate) struct Updated {
    /// The updated object, or its last state if the update removed it.
    pub object: Arc<Value>,
    /// True when it was created.
    pub created: bool,
    /// Warnings for the client.
    pub warnings: Vec<String>,
}

impl Registry {
    /// Updates `part` of the object at `place`. `make` returns the new object for the current one
    /// (`None` if there is none and the kind allows a PUT to create it). It is called again if
    /// another writer was faster. Both objects are in the stored form.
    ///
    /// # Errors
    /// 404, 409 if the new object has another resourceVersion, 422 if it is invalid, and errors of `make` and of policies.
    pub(crate) async fn update(
        &self,
        place: Place<'_>,
        part: Part,
        asked: Asked<'_>,
        mut make: impl FnMut(Option<&Value>) -> Result<Value, Refusal> + Send,
    ) -> Result<Updated, Refusal> {
        for _ in 0..RACES_MAX {
            let Some(current) = self.find(place) else {
                return self.put_new(place, asked, make(None)).await;
            };

            let wanted = make(Some(&current.object))?;
            let write = self.write(place.kind, part, asked);
            let managed = managed_fields(write, asked, Some(&current.object), &wanted);
            let mut new = self.settle(place, part, wanted, &current.object)?;
            apply::set_managed(&mut new, managed);
            apply::keep_times(&mut new, &current.object);

            let change = admission::Change {
                operation: Operation::Update,
                kind: place.kind,
                asked,
                object: Some(&new),
                old: Some(&current.object),
            };
            let warnings = self.admit(change)?;

            let updated = |object| Updated {
                object,
                created: false,
                warnings,
            };
            if new == *current.object || asked.mode == Mode::DryRun {
                return Ok(updated(Arc::new(new)));
            }
            if let Some(object) = self.replace(place, &current, new).await? {
                return Ok(updated(object));
            }
        }

        Err(Refusal::modified(place.kind.subject(place.name)))
    }

    async fn put_new(
        &self,
        place: Place<'_>,
        asked: Asked<'_>,
        wanted: Result<Value, Refusal>,
    ) -> Result<Updated, Refusal> {
        let may_create = !matches!(
            place.kind.put,
            PutRule::Unconditional | PutRule::Conditional
        );
        if !may_create && !asked.is_apply {
            return Err(Refusal::not_found(place.kind.subject(place.name)));
        }

        let mut wanted = wanted?;
        revision_of(&wanted)?;
        let revision = object::meta(&wanted, "resourceVersion").to_owned();
        object::remove_meta(&mut wanted, "resourceVersion");
        let mut created = self
            .create(place.kind, place.namespace, wanted, asked)
            .await?;

        // A dry run stores nothing, so there is no new resourceVersion.
        if asked.mode == Mode::DryRun && !revision.is_empty() {
            let created = Arc::make_mut(&mut created.object);
            object::set_meta(created, "resourceVersion", revision);
        }
        Ok(created)
    }

    /// Prepares a new object that replaces `old`, and validates it.
    fn settle(
        &self,
        place: Place<'_>,
        part: Part,
        mut new: Value,
        old: &Value,
    ) -> Result<Value, Refusal> {
        let kind = place.kind;
        metadata::normalize(&mut new);
        metadata::settle_namespace(kind, &mut new, place.namespace)?;
        check_revision(place, &mut new, old)?;

        let errors = match part {
            Part::Main => {
                let around = Surroundings {
                    state: &self.store.read(),
                    entropy: &self.entropy,
                };
                surroundings::admit_update(kind, &mut new, old, &around);
                settle_main(kind, &mut new, old)
            }
            Part::Status => settle_status(kind, &mut new, old),
        };
        if !errors.is_empty() {
            return Err(Refusal::invalid(kind.kind_subject(place.name), &errors));
        }

        if is_finished(&new, old) {
            // It is returned but not stored.
            kind.print(&mut new);
        } else {
            kind.settle(&mut new);
        }
        Ok(new)
    }

    /// Replaces `current` by `new`; returns `None` if another writer was faster.
    async fn replace(
        &self,
        place: Place<'_>,
        current: &Entry,
        new: Value,
    ) -> Result<Option<Arc<Value>>, Refusal> {
        let action = if is_finished(&new, &current.object) {
            Action::Remove
        } else {
            Action::Put
        };
        let change = Change {
            key: place.key(),
            expected: Some(current.revision),
            object: new.clone(),
            action,
        };

        match self.store.commit(change).await {
            // If the update removed the object, the response has the requested object, without the resourceVersion of the removal.
            Ok(_) if action == Action::Remove => Ok(Some(Arc::new(new))),
            Ok(event) => Ok(Some(event.object)),
            Err(CommitError::Conflict { .. }) => Ok(None),
            Err(error) => Err(failed(&error)),
        }
    }
}

/// Whether an object that is being deleted has no finalizer left and its grace period is over, so that it is removed now.
fn is_finished(new: &Value, old: &Value) -> bool {
    let list = new.pointer("/spec/finalizers").and_then(Value::as_array);
    object::is_being_deleted(old)
        && object::finalizers(new).is_empty()
        && list.is_none_or(Vec::is_empty)
        && old
            .pointer("/metadata/deletionGracePeriodSeconds")
            .and_then(Value::as_i64)
            .unwrap_or(0)
            == 0
}

fn settle_main(kind: &Kind, new: &mut Value, old: &Value) -> Vec<FieldError> {
    if kind.strategy.has_own_status() {
        object::take_field(new, old, "status");
    }
    take_generation(new, old);
    kind.strategy.prepare_update(new, old);
    if kind.strategy.has_generation() && is_change(kind, new, old) {
        object::set_meta(new, "generation", object::generation(old) + 1);
    }
    metadata::carry_over(new, old);
    let mut errors = metadata::validate_update(kind, new, old);
    errors.extend(kind.problems(new, Some(old)));
    errors
}

/// Whether the generation grows. It does not if the stored object stays the same.
fn is_change(kind: &Kind, new: &Value, old: &Value) -> bool {
    if !kind.strategy.counts_as_change(new, old) {
        return false;
    }
    let mut settled = new.clone();
    kind.settle(&mut settled);
    kind.strategy.counts_as_change(&settled, old)
}

fn settle_status(kind: &Kind, new: &mut Value, old: &Value) -> Vec<FieldError> {
    let strangers: Vec<String> = new
        .as_object()
        .into_iter()
        .chain(old.as_object())
        .flat_map(|fields| fields.keys())
        .filter(|field| !matches!(field.as_str(), "metadata" | "status"))
        .cloned()
        .collect();
    for field in strangers {
        object::take_field(new, old, &field);
    }
    take_generation(new, old);
    kind.strategy.prepare_status(new, old);
    metadata::carry_over(new, old);
    let mut errors = metadata::validate_update(kind, new, old);
    errors.extend(kind.strategy.validate_status(new, old));
    errors
}

fn take_generation(new: &mut Value, old: &Value) {
    match old.pointer("/metadata/generation") {
        Some(generation) => object::set_meta(new, "generation", generation.clone()),
        None => object::remove_meta(new, "generation"),
    }
}

/// Refuses the update if `new` has another uid than the stored object, as the storage does for a PUT.
///
/// # Errors
/// 409.
pub(crate) fn check_uid(
    place: Place<'_>,
    mode: Mode,
    new: &Value,
    old: &Value,
) -> Result<(), Refusal> {
    let asked = object::uid(new);
    let found = object::uid(old);
    if asked.is_empty() || asked == found {
        return Ok(());
    }

    let folder = place.kind.registry_folder();
    let namespace = place.namespace;
    let name = place.name;
    let path = [folder, namespace, name]
        .into_iter()
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join("/");
    // Upstream's storage adds this prefix to the key. In a dry run, the key has none.
    let root = if mode == Mode::Commit {
        "/registry"
    } else {
        ""
    };

    let why = format!(
        "StorageError: invalid object, Code: 4, Key: {root}/{path}, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: {asked}, UID in object meta: {found}"
    );
    Err(Refusal::conflict(place.kind.subject(name), &why))
}

fn check_revision(place: Place<'_>, new: &mut Value, old: &Value) -> Result<(), Refusal> {
    match revision_of(new)? {
        None if matches!(
            place.kind.put,
            PutRule::Conditional | PutRule::ConditionalOrCreate
        ) =>
        {
            let error = field::invalid(
                "metadata.resourceVersion",
                0,
                "must be specified for an update",
            );
            Err(Refusal::invalid(place.kind.subject(place.name), &[error]))
        }
        None => {
            object::set_meta(new, "resourceVersion", object::meta(old, "resourceVersion"));
            Ok(())
        }
        Some(asked) if Some(asked) == revision_of(old)? => Ok(()),
        Some(_) => Err(Refusal::modified(place.kind.subject(place.name))),
    }
}
