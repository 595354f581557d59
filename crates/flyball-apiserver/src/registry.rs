//! The code for creating, reading, updating and deleting objects of any kind, in upstream's order
//! of steps. Source: apiserver registry/generic/registry/store.go. `verbs` handles HTTP, `kinds`
//! has the rules of each kind.

mod create;
mod delete;
mod update;

use std::sync::Arc;

use flyball_api::object;
use flyball_clock::Clock;
use flyball_manifest::kind::Kind;
use serde_json::Value;

use crate::admission::Policies;
use crate::apply::{self, Write};
use crate::entropy::Entropy;
use crate::refusal::Refusal;
use crate::serving::{Served, Serving};
use crate::store::{CommitError, Entry, Key, Revision, Store};

pub(crate) use delete::{DeleteOptions, Deleted, Propagation};
pub(crate) use update::{Part, Updated, check_uid};

/// How often a change is tried again if another writer was faster. Upstream tries forever, and
/// patches five times. With a queue of 1024 writers, 64 lost races in a row mean that something
/// writes in a loop.
pub(crate) const RACES_MAX: usize = 64;

/// Whether to make a change or only check it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mode {
    /// It is made.
    Commit,
    /// Only check it and return the result, `dryRun=All`.
    DryRun,
}

/// Who makes a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum By {
    /// Whoever has the token.
    Client,
    /// The controllers inside the embedded API server.
    Controller,
    /// The embedded API server itself, for objects that it needs; policies are not checked.
    Server,
}

/// The properties of a request that matter for policies and the store.
#[derive(Clone, Copy)]
pub(crate) struct Asked<'a> {
    /// Whether to make the change or only check it.
    pub mode: Mode,
    /// Who asks.
    pub by: By,
    /// The version of the request; empty for the stored one.
    pub version: &'a str,
    /// The subresource, empty if there is none.
    pub part: &'a str,
    /// Who is recorded as the manager of the changed fields.
    pub manager: &'a str,
    /// Server-side apply: it has recorded the managers itself, and creates a missing object.
    pub is_apply: bool,
    /// Makes the Scale of an object for the subresource `scale`, whose writes have recorded the managers themselves.
    pub scale: Option<&'a (dyn Fn(&Value) -> Value + Sync)>,
}

impl Asked<'_> {
    /// A change by the embedded API server itself.
    pub(crate) const fn by(by: By) -> Self {
        Self {
            mode: Mode::Commit,
            by,
            version: "",
            part: "",
            manager: match by {
                By::Client => "",
                By::Controller => "kube-controller-manager",
                By::Server => "kube-apiserver",
            },
            is_apply: false,
            scale: None,
        }
    }
}

/// The object that a request is about.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place<'a> {
    /// Its kind.
    pub kind: &'a Arc<Kind>,
    /// Its namespace, `""` when cluster-scoped.
    pub namespace: &'a str,
    /// Its name.
    pub name: &'a str,
}

impl Place<'_> {
    fn key(&self) -> Key {
        Key::new(&self.kind.stored, self.namespace, self.name)
    }
}

/// The objects and the rules for changing them.
#[derive(Debug)]
pub(crate) struct Registry {
    /// Where the objects are.
    pub store: Store,
    /// What they are.
    pub serving: Serving,
    /// The time that stamps them.
    pub clock: Clock,
    /// What names them.
    pub entropy: Entropy,
    /// What the cluster allows besides.
    pub policies: Policies,
}

impl Registry {
    /// The object at `place`.
    ///
    /// # Errors
    /// 404.
    pub(crate) fn get(&self, place: Place<'_>) -> Result<Entry, Refusal> {
        self.find(place)
            .ok_or_else(|| Refusal::not_found(place.kind.subject(place.name)))
    }

    fn find(&self, place: Place<'_>) -> Option<Entry> {
        self.store.read().get(&place.key()).cloned()
    }

    /// The kinds that are served now: the built-in kinds and those of the definitions in the store.
    pub(crate) fn served(&self) -> Arc<Served> {
        self.serving.now(&self.store)
    }

    /// A write of `part` as its record sees it.
    pub(crate) fn write<'a>(&self, kind: &'a Kind, part: Part, asked: Asked<'a>) -> Write<'a> {
        let stored = || {
            kind.stored_api_version
                .rsplit('/')
                .next()
                .unwrap_or_default()
        };
        Write {
            kind,
            version: if asked.version.is_empty() {
                stored()
            } else {
                asked.version
            },
            subresource: if part == Part::Status {
                "status"
            } else {
                asked.part
            },
            manager: asked.manager,
            now_ms: self.clock.now_ms(),
        }
    }

    /// The namespace of that name.
    pub(crate) fn namespace(&self, name: &str) -> Option<Arc<Value>> {
        let served = self.served();
        let kind = served.kinds.by_plural("", "namespaces")?;
        self.find(Place {
            kind,
            namespace: "",
            name,
        })
        .map(|entry| entry.object)
    }
}

/// The error for a change that failed for another reason than a faster writer.
pub(crate) fn failed(error: &CommitError) -> Refusal {
    match error {
        CommitError::Stopped => Refusal::unavailable("the server is shutting down"),
        CommitError::Doubtful(why) => {
            Refusal::internal(format!("{error}: {}; {ADVICE}", cause(why)))
        }
        CommitError::Suspended(why) => {
            Refusal::unavailable(format!("{error}: {}; {ADVICE}", cause(why)))
        }
        CommitError::Conflict { .. } => Refusal::internal(error),
    }
}

/// What to do if the disk fails.
const ADVICE: &str =
    "reads go on, and changes are taken again once the data folder's disk has room and works";

/// The innermost cause, which describes the fault.
fn cause(error: &dyn std::error::Error) -> String {
    error.source().map_or_else(|| error.to_string(), cause)
}

/// The `resourceVersion` of an object; `None` if it has none.
///
/// # Errors
/// 400 when it is not a number, as upstream's versioner.
fn revision_of(object: &Value) -> Result<Option<Revision>, Refusal> {
    match object::meta(object, "resourceVersion") {
        "" | "0" => Ok(None),
        text => text.parse().map(Some).map_err(|_| {
            Refusal::unknown(format!(
                "strconv.ParseUint: parsing {text:?}: invalid syntax"
            ))
        }),
    }
}

/// The `managedFields` of `new`, which replaces `old`; null if nothing is recorded. Objects that the embedded API server itself creates
/// are recorded once they have been applied: there are many of them, and hardly anybody applies them.
fn managed_fields(write: Write<'_>, asked: Asked<'_>, old: Option<&Value>, new: &Value) -> Value {
    match old {
        _ if asked.is_apply || asked.scale.is_some() => new["metadata"]["managedFields"].clone(),
        None if asked.by != By::Client => Value::Null,
        _ => apply::record(write, old, new),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::OpenError;

    #[test]
    fn a_failing_disk_is_named_with_what_becomes_of_the_change_and_what_to_do() {
        let full = || {
            Arc::new(OpenError::from(redb::Error::Io(
                std::io::ErrorKind::StorageFull.into(),
            )))
        };
        let table = [
            (CommitError::Doubtful(full()), 500, "is not made"),
            (CommitError::Suspended(full()), 503, "nothing was changed"),
        ];
        for (error, code, became) in table {
            let refusal = failed(&error);
            assert_eq!(refusal.code.as_u16(), code);
            for part in [
                became,
                "no storage space",
                "once the data folder's disk has room",
            ] {
                assert!(
                    refusal.message.contains(part),
                    "{part:?} in {:?}",
                    refusal.message
                );
            }
        }
    }
}
