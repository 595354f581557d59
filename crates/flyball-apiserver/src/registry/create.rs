//! Creating objects. Source: apiserver registry/generic/registry/store.go `Create`, registry/rest/create.go,
//! admission plugin namespace/lifecycle.

use std::sync::Arc;

use flyball_api::object;
use flyball_manifest::kind::Kind;
use serde_json::{Value, json};

use super::{Asked, Mode, Part, Place, Registry, Updated, failed, managed_fields, revision_of};
use crate::admission::{self, Operation};
use crate::kinds::surroundings::{self, Surroundings};
use crate::refusal::Refusal;
use crate::store::{Action, Change, CommitError, Key};
use crate::{apply, metadata};

/// How often another suffix is tried for a `generateName`. Upstream: `maxNameGenerationCreateAttempts`.
const NAMES_MAX: usize = 8;
/// A longer `generateName` is cut, so that the name with its suffix fits into a label. Upstream: names/generate.go.
const PREFIX_BYTES_MAX: usize = 58;

impl Registry {
    /// Creates `object`, which must be in its stored form, and returns the stored object.
    ///
    /// # Errors
    /// 400, 403 or 404 for its namespace, 409 if the name is in use, 422 if the object is invalid, or the error of a policy.
    pub(crate) async fn create(
        &self,
        kind: &Arc<Kind>,
        namespace: &str,
        mut object: Value,
        asked: Asked<'_>,
    ) -> Result<Updated, Refusal> {
        metadata::wipe_new(&mut object);
        let write = self.write(kind, Part::Main, asked);
        let managed = managed_fields(write, asked, None, &object);
        metadata::normalize(&mut object);
        metadata::settle_namespace(kind, &mut object, namespace)?;
        self.admit_namespace(kind, &object)?;

        // A generated name may be in use already; then another one is tried.
        let prefix = object::meta(&object, "generateName").to_owned();
        let generated = object::name(&object).is_empty() && !prefix.is_empty();
        for _ in 0..NAMES_MAX {
            let mut attempt = object.clone();
            if generated {
                object::set_meta(&mut attempt, "name", self.name_from(&prefix));
            }
            match self.create_named(kind, attempt, &managed, asked).await {
                Err(refusal) if generated && refusal.reason == "AlreadyExists" => {}
                answer => return answer,
            }
        }

        Err(Refusal::no_unique_name(kind.subject(&prefix)))
    }

    async fn create_named(
        &self,
        kind: &Arc<Kind>,
        object: Value,
        managed: &Value,
        asked: Asked<'_>,
    ) -> Result<Updated, Refusal> {
        let mut object = self.settle_new(kind, object)?;
        apply::set_managed(&mut object, managed.clone());

        let change = admission::Change {
            operation: Operation::Create,
            kind,
            asked,
            object: Some(&object),
            old: None,
        };
        let warnings = self.admit(change)?;
        let counted = self.count(kind, &object, asked).await;
        counted.map_err(|refusal| refusal.warned(&warnings))?;

        self.put_settled(kind, object, asked.mode)
            .await
            .map_err(|refusal| refusal.warned(&warnings))
            .map(|object| Updated {
                object,
                created: true,
                warnings,
            })
    }

    async fn put_settled(
        &self,
        kind: &Arc<Kind>,
        object: Value,
        mode: Mode,
    ) -> Result<Arc<Value>, Refusal> {
        let place = Place {
            kind,
            namespace: object::namespace(&object),
            name: object::name(&object),
        };
        if let Some(found) = self.find(place) {
            return Err(taken(kind, &found.object));
        }
        if mode == Mode::DryRun {
            return Ok(Arc::new(object));
        }

        let key = Key::new(&kind.stored, place.namespace, place.name);
        let change = Change {
            key,
            expected: None,
            object,
            action: Action::Put,
        };
        match self.store.commit(change).await {
            Ok(event) => Ok(event.object),
            Err(CommitError::Conflict { key, .. }) => {
                Err(Refusal::already_exists(kind.subject(&key.name)))
            }
            Err(error) => Err(failed(&error)),
        }
    }

    /// Sets all fields of a new object that the server sets, except its resourceVersion, and validates it.
    pub(super) fn settle_new(&self, kind: &Kind, mut object: Value) -> Result<Value, Refusal> {
        metadata::fill_new(&mut object, &self.entropy, self.clock.now_ms());
        surroundings::admit(
            kind,
            &mut object,
            &Surroundings {
                state: &self.store.read(),
                entropy: &self.entropy,
            },
        )?;

        match kind.strategy.empty_status() {
            Some(status) => {
                object::fields(&mut object).insert("status".to_owned(), status);
            }
            None if !kind.strategy.has_own_status() => {}
            None => {
                object::fields(&mut object).remove("status");
            }
        }
        if kind.strategy.has_generation() {
            object::set_meta(&mut object, "generation", 1);
        }
        kind.strategy.prepare_create(&mut object);

        let errors = metadata::validate_new(kind, &object);
        if !errors.is_empty() {
            return Err(Refusal::invalid(
                kind.kind_subject(object::name(&object)),
                &errors,
            ));
        }
        // An invalid resourceVersion counts as missing here.
        if matches!(revision_of(&object), Ok(Some(_))) {
            return Err(Refusal::unknown(
                "resourceVersion should not be set on objects to be created",
            ));
        }

        object::remove_meta(&mut object, "resourceVersion");
        kind.settle(&mut object);
        Ok(object)
    }

    /// Checks that the object's namespace exists and is not being deleted.
    pub(super) fn admit_namespace(&self, kind: &Kind, object: &Value) -> Result<(), Refusal> {
        if !kind.is_namespaced() {
            return Ok(());
        }

        let name = object::namespace(object);
        let missing = crate::refusal::Subject {
            group: "",
            resource: "namespaces",
            name,
        };
        let namespace = self
            .namespace(name)
            .ok_or_else(|| Refusal::not_found(missing))?;
        if !object::is_being_deleted(&namespace) {
            return Ok(());
        }

        let why = format!(
            "unable to create new content in namespace {name} because it is being terminated"
        );
        let mut refusal = Refusal::forbidden(kind.subject(object::name(object)), &why);
        let cause = json!([{
            "reason": "NamespaceTerminating",
            "message": format!("namespace {name} is being terminated"),
            "field": "metadata.namespace",
        }]);
        refusal
            .details
            .get_or_insert_default()
            .insert("causes".to_owned(), cause);
        Err(refusal)
    }

    fn name_from(&self, prefix: &str) -> String {
        let mut end = prefix.len().min(PREFIX_BYTES_MAX);
        while !prefix.is_char_boundary(end) {
            end -= 1;
        }
        format!("{}{}", &prefix[..end], self.entropy.suffix())
    }
}

fn taken(kind: &Kind, found: &Value) -> Refusal {
    let mut refusal = Refusal::already_exists(kind.subject(object::name(found)));
    if object::is_being_deleted(found) {
        refusal.message = format!("object is being deleted: {}", refusal.message);
    }
    refusal
}
