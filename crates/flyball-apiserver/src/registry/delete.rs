//! Deletes objects: finalizers, grace periods, preconditions. Source: apiserver
//! registry/generic/registry/store.go `Delete`, registry/rest/delete.go, core/namespace/storage.
//! The garbage collector deletes dependents.

use std::sync::Arc;

use flyball_api::{object, time};
use flyball_manifest::kind::{DeletionStart, Dependents, Kind};
use serde_json::Value;

use super::{Asked, Mode, Place, RACES_MAX, Registry, failed};
use crate::admission::{self, Operation};
use crate::refusal::Refusal;
use crate::store::{Action, Change, CommitError};

const ORPHAN: &str = "orphan";
const FOREGROUND: &str = "foregroundDeletion";
/// Namespaces that cannot be deleted. Upstream: admission plugin namespace/lifecycle.
const IMMORTAL: [&str; 3] = ["default", "kube-system", "kube-public"];

/// What happens to the dependents of a deleted object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Propagation {
    /// They go after it.
    Background,
    /// They go before it.
    Foreground,
    /// They stay.
    Orphan,
}

/// The options of a deletion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct DeleteOptions {
    /// The grace period in seconds; a negative one counts as 1.
    pub grace_seconds: Option<i64>,
    /// What happens to dependents; `None` keeps the object's finalizers as they are.
    pub propagation: Option<Propagation>,
    /// Only if the object has this uid.
    pub uid: Option<String>,
    /// Only if the object has this resourceVersion.
    pub resource_version: Option<String>,
}

/// The outcome of a deletion.
#[derive(Clone, Debug)]
pub(crate) struct Deleted {
    /// The object's last state, or its present state if it waits for finalizers or the end of its grace period.
    pub object: Arc<Value>,
    /// Whether it was removed.
    pub removed: bool,
}

impl Deleted {
    const fn new(object: Arc<Value>, removed: bool) -> Self {
        Self { object, removed }
    }
}

/// The effect of the deletion on the present object.
enum Verdict {
    /// It is removed as it is stored.
    Remove,
    /// It has no grace period, so it is marked as deleted and removed.
    MarkAndRemove(Value),
    /// It is marked.
    Mark(Value),
    /// It is marked already.
    Pending,
}

impl Registry {
    /// Deletes the object at `place`, or marks it as being deleted.
    ///
    /// # Errors
    /// 404, 403 for a namespace that cannot be deleted, 409 if a precondition is not met, or the error of a policy.
    pub(crate) async fn delete(
        &self,
        place: Place<'_>,
        options: &DeleteOptions,
        asked: Asked<'_>,
    ) -> Result<Deleted, Refusal> {
        if *place.kind.stored == *"namespaces" && IMMORTAL.contains(&place.name) {
            return Err(Refusal::forbidden(
                place.kind.subject(place.name),
                "this namespace may not be deleted",
            ));
        }

        // Set once this deletion has marked the object; the next round removes it.
        let mut marked: Option<Arc<Value>> = None;
        for _ in 0..RACES_MAX {
            let current = match (self.find(place), &marked) {
                (Some(entry), None) => entry,
                (Some(entry), Some(last)) if object::uid(&entry.object) == object::uid(last) => {
                    entry
                }
                (None, None) => return Err(Refusal::not_found(place.kind.subject(place.name))),
                (_, Some(last)) => return Ok(Deleted::new(Arc::clone(last), true)),
            };
            if marked.is_none() {
                check_preconditions(place, options, &current.object)?;
            }

            let (object, removed) = match self.verdict(place, options, &current.object) {
                Verdict::Pending => return Ok(Deleted::new(current.object, false)),
                Verdict::Remove => ((*current.object).clone(), true),
                Verdict::MarkAndRemove(object) => (object, true),
                Verdict::Mark(object) => (object, false),
            };

            // Admission can't stop a deletion that has already marked the object.
            if marked.is_none() {
                self.admit(admission::Change {
                    operation: Operation::Delete,
                    kind: place.kind,
                    asked,
                    object: None,
                    old: Some(&current.object),
                })?;
            }

            let changed = object != *current.object;
            if asked.mode == Mode::DryRun || (!removed && !changed) {
                return Ok(Deleted::new(Arc::new(object), removed));
            }

            // Upstream stores the deletionTimestamp before it removes the object, so watchers see both.
            let action = if changed { Action::Put } else { Action::Remove };
            let change = Change {
                key: place.key(),
                expected: Some(current.revision),
                object,
                action,
            };
            match self.store.commit(change).await {
                Ok(event) if removed && changed => marked = Some(event.object),
                Ok(event) => return Ok(Deleted::new(event.object, removed)),
                Err(CommitError::Conflict { .. }) => {}
                Err(error) => return Err(failed(&error)),
            }
        }

        Err(Refusal::modified(place.kind.subject(place.name)))
    }

    fn verdict(&self, place: Place<'_>, options: &DeleteOptions, current: &Value) -> Verdict {
        let now_ms = self.clock.now_ms();
        let mut object = current.clone();
        if !object::is_being_deleted(current)
            && place.kind.strategy.begin_deletion(&mut object, now_ms) == DeletionStart::Marked
        {
            return Verdict::Mark(object);
        }

        let asked = options
            .grace_seconds
            .map(|seconds| if seconds < 0 { 1 } else { seconds });
        let grace = match running_grace(current) {
            Some(running) if asked.is_none_or(|asked| asked >= running) => return Verdict::Pending,
            Some(running) => Some(shorten_grace(
                &mut object,
                running,
                asked.unwrap_or(0),
                now_ms,
            )),
            // A namespace waits until its content is deleted; another request changes nothing.
            None if is_going_namespace(place, current) => return Verdict::Pending,
            None if object::is_being_deleted(current) => None,
            None => place
                .kind
                .strategy
                .grace_seconds(current, asked)
                .inspect(|&seconds| {
                    let grace_ms = seconds.saturating_mul(1000);
                    mark(&mut object, now_ms.saturating_add(grace_ms), seconds);
                }),
        };

        set_collector_finalizers(
            &mut object,
            options
                .propagation
                .filter(|_| place.kind.dependents != Dependents::Unknown)
                .or_else(|| default_propagation(place.kind, current)),
        );

        let waits = !object::finalizers(&object).is_empty() || has_spec_finalizers(&object);
        match grace {
            Some(seconds) if seconds > 0 => Verdict::Mark(object),
            Some(_) if !waits => Verdict::MarkAndRemove(object),
            None if !waits => Verdict::Remove,
            Some(_) => Verdict::Mark(object),
            None => {
                mark_at_once(&mut object, now_ms);
                Verdict::Mark(object)
            }
        }
    }
}

fn is_going_namespace(place: Place<'_>, current: &Value) -> bool {
    *place.kind.stored == *"namespaces"
        && object::is_being_deleted(current)
        && has_spec_finalizers(current)
}

/// The grace that is still running, `None` if no deletion with a grace period is in progress.
fn running_grace(object: &Value) -> Option<i64> {
    let seconds = object
        .pointer("/metadata/deletionGracePeriodSeconds")?
        .as_i64()?;
    (object::is_being_deleted(object) && seconds > 0).then_some(seconds)
}

fn mark(object: &mut Value, at_ms: i64, grace_seconds: i64) {
    let generation = object::generation(object);
    if generation > 0 && !object::is_being_deleted(object) {
        object::set_meta(object, "generation", generation + 1);
    }
    object::set_meta(object, "deletionTimestamp", time::print(at_ms));
    object::set_meta(object, "deletionGracePeriodSeconds", grace_seconds);
}

/// Marks an object as deleted without a grace period; a namespace also gets the phase `Terminating`.
fn mark_at_once(object: &mut Value, now_ms: i64) {
    let past =
        time::parse(object::meta(object, "deletionTimestamp")).is_some_and(|at| at <= now_ms);
    if past {
        object::set_meta(object, "deletionGracePeriodSeconds", 0);
    } else {
        mark(object, now_ms, 0);
    }
    if object.get("kind").and_then(Value::as_str) == Some("Namespace") {
        object::child(object, "status").insert("phase".to_owned(), "Terminating".into());
        object::remove_meta(object, "deletionGracePeriodSeconds");
    }
}

/// Sets the end of a running grace period as if it had been `asked` from the start, but not in the past.
fn shorten_grace(object: &mut Value, running: i64, asked: i64, now_ms: i64) -> i64 {
    let end_ms = time::parse(object::meta(object, "deletionTimestamp")).unwrap_or(now_ms);
    let shortened_ms = (running - asked).saturating_mul(1000);
    let moved_ms = end_ms.saturating_sub(shortened_ms);
    let seconds = if moved_ms < now_ms && asked != 0 {
        1
    } else {
        asked
    };
    mark(object, moved_ms.max(now_ms), seconds);
    seconds
}

fn has_spec_finalizers(object: &Value) -> bool {
    let list = object.pointer("/spec/finalizers").and_then(Value::as_array);
    list.is_some_and(|list| !list.is_empty())
}

/// Upstream: store.go `shouldOrphanDependents`: a finalizer that is there already says more than the kind.
fn default_propagation(kind: &Kind, current: &Value) -> Option<Propagation> {
    let said = object::finalizers(current)
        .iter()
        .any(|one| one == ORPHAN || one == FOREGROUND);
    (kind.dependents == Dependents::Stay && !said).then_some(Propagation::Orphan)
}

fn set_collector_finalizers(object: &mut Value, propagation: Option<Propagation>) {
    let Some(propagation) = propagation else {
        return;
    };
    let mut finalizers = object::finalizers(object);
    finalizers.retain(|one| one != ORPHAN && one != FOREGROUND);
    match propagation {
        Propagation::Background => {}
        Propagation::Foreground => finalizers.push(FOREGROUND.to_owned()),
        Propagation::Orphan => finalizers.push(ORPHAN.to_owned()),
    }
    object::set_finalizers(object, finalizers);
}

fn check_preconditions(
    place: Place<'_>,
    options: &DeleteOptions,
    current: &Value,
) -> Result<(), Refusal> {
    let name = place.name;
    let uid = object::uid(current);
    let revision = object::meta(current, "resourceVersion");
    if *place.kind.stored == *"namespaces" {
        return check_namespace_preconditions(place, options, uid, revision);
    }

    // Upstream names the kind here, not the resource.
    let subject = place.kind.kind_subject(name);
    if let Some(asked) = options.uid.as_deref().filter(|asked| *asked != uid) {
        return Err(Refusal::conflict(
            subject,
            &format!(
                "the UID in the precondition ({asked}) does not match the UID in record ({uid}). The object might have been deleted and then recreated"
            ),
        ));
    }

    if let Some(asked) = options
        .resource_version
        .as_deref()
        .filter(|asked| *asked != revision)
    {
        return Err(Refusal::conflict(
            subject,
            &format!(
                "the ResourceVersion in the precondition ({asked}) does not match the ResourceVersion in record ({revision}). The object might have been modified"
            ),
        ));
    }

    Ok(())
}

/// Namespaces have their own deletion code upstream, with other messages. Source: registry/core/namespace/storage.
fn check_namespace_preconditions(
    place: Place<'_>,
    options: &DeleteOptions,
    uid: &str,
    revision: &str,
) -> Result<(), Refusal> {
    let checks = [
        ("UID", options.uid.as_deref(), uid),
        (
            "ResourceVersion",
            options.resource_version.as_deref(),
            revision,
        ),
    ];
    for (what, asked, found) in checks {
        if let Some(asked) = asked.filter(|asked| *asked != found) {
            let why = format!(
                "Precondition failed: {what} in precondition: {asked}, {what} in object meta: {found}"
            );
            return Err(Refusal::conflict(place.kind.subject(place.name), &why));
        }
    }
    Ok(())
}
