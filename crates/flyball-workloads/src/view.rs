//! The interface between workload controllers and the store: controllers read objects from a
//! [`View`] and return [`Write`]s.

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

use flyball_api::time::UnixMs;
use serde_json::Value;

/// A kind of objects, identified by API group and kind, without version. The core group is `""`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Kind {
    /// API group, `""` for core.
    pub group: Cow<'static, str>,
    /// Kind as in manifests: `ReplicaSet`.
    pub kind: Cow<'static, str>,
}

impl Kind {
    /// core/Namespace (cluster-scoped).
    pub(crate) const NAMESPACE: Self = Self::known("", "Namespace");
    /// core/Node (cluster-scoped). Only exists when the objects of another cluster are copied.
    pub const NODE: Self = Self::known("", "Node");
    /// core/Pod.
    pub const POD: Self = Self::known("", "Pod");
    /// core/ReplicationController.
    pub const REPLICATION_CONTROLLER: Self = Self::known("", "ReplicationController");
    /// core/ServiceAccount.
    pub(crate) const SERVICE_ACCOUNT: Self = Self::known("", "ServiceAccount");
    /// core/ResourceQuota.
    pub(crate) const RESOURCE_QUOTA: Self = Self::known("", "ResourceQuota");
    /// core/Event.
    pub const EVENT: Self = Self::known("", "Event");
    /// apps/Deployment.
    pub const DEPLOYMENT: Self = Self::known("apps", "Deployment");
    /// apps/ReplicaSet.
    pub const REPLICA_SET: Self = Self::known("apps", "ReplicaSet");
    /// apps/StatefulSet.
    pub const STATEFUL_SET: Self = Self::known("apps", "StatefulSet");
    /// apps/ControllerRevision.
    pub(crate) const CONTROLLER_REVISION: Self = Self::known("apps", "ControllerRevision");

    const fn known(group: &'static str, kind: &'static str) -> Self {
        Self {
            group: Cow::Borrowed(group),
            kind: Cow::Borrowed(kind),
        }
    }

    /// The kind for an `apiVersion` (`apps/v1`, `v1`) and a `kind`.
    pub fn of(api_version: &str, kind: &str) -> Self {
        let group = api_version.split_once('/').map_or("", |(group, _)| group);
        Self {
            group: Cow::Owned(group.to_owned()),
            kind: Cow::Owned(kind.to_owned()),
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.kind)?;
        if self.group.is_empty() {
            Ok(())
        } else {
            write!(f, ".{}", self.group)
        }
    }
}

/// Identifies an object. `namespace` is `""` for cluster-scoped kinds.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ObjectKey {
    /// Group and kind.
    pub kind: Kind,
    /// Namespace, `""` when cluster-scoped.
    pub namespace: String,
    /// Name.
    pub name: String,
}

impl ObjectKey {
    /// The key of `kind` `namespace`/`name`.
    pub fn new(kind: Kind, namespace: &str, name: &str) -> Self {
        Self {
            kind,
            namespace: namespace.to_owned(),
            name: name.to_owned(),
        }
    }

    /// The key from an object's `apiVersion`, `kind` and `metadata`.
    pub fn of(object: &Value) -> Self {
        let text = |pointer| {
            object
                .pointer(pointer)
                .and_then(Value::as_str)
                .unwrap_or_default()
        };
        Self::new(
            Kind::of(text("/apiVersion"), text("/kind")),
            text("/metadata/namespace"),
            text("/metadata/name"),
        )
    }
}

impl fmt::Display for ObjectKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}/{}", self.kind, self.namespace, self.name)
    }
}

/// Read access to the current objects of the store, including all completed writes.
///
/// Every returned object has `apiVersion`, `kind` and
/// `metadata.{name,uid,resourceVersion,creationTimestamp}`, and every returned list is sorted by
/// namespace and name. The controllers rely on both.
pub trait View {
    /// The object with that name, or `None`.
    fn get(&self, kind: &Kind, namespace: &str, name: &str) -> Option<Arc<Value>>;

    /// All objects of `kind`, in one namespace or in all. The controllers only ask for one
    /// namespace.
    fn list(&self, kind: &Kind, namespace: Option<&str>) -> Vec<Arc<Value>>;

    /// The objects of `kind` in `namespace` with an owner reference (controller or not) to
    /// `owner_uid`. Must be fast: use an index.
    fn owned_by(&self, kind: &Kind, namespace: &str, owner_uid: &str) -> Vec<Arc<Value>>;

    /// The objects of `kind` in `namespace` without a controller, which can be adopted. Must be
    /// fast: use an index.
    fn uncontrolled(&self, kind: &Kind, namespace: &str) -> Vec<Arc<Value>>;

    /// The objects of every kind and namespace with an owner reference to `owner_uid`. Must be
    /// fast: use an index.
    fn dependents(&self, owner_uid: &str) -> Vec<Arc<Value>>;

    /// The objects of every kind in `namespace`, without the Namespace object. Only called while
    /// the namespace is being deleted.
    fn contents(&self, namespace: &str) -> Vec<Arc<Value>>;

    /// The number of objects of `resource`, such as `deployments.apps`, in `namespace`; `None` if
    /// there is no such resource.
    fn count(&self, resource: &str, namespace: &str) -> Option<usize>;

    /// The plural name of `kind`, such as `configmaps`; `None` if the kind is not served.
    fn plural(&self, kind: &Kind) -> Option<String>;

    /// True if `kind` is served. If the kind of an owner is not served, the owner is never
    /// considered deleted.
    fn serves(&self, kind: &Kind) -> bool;
}

/// One change of one object. At least one of the two states is present.
#[derive(Clone, Debug)]
pub struct Change {
    /// The state before; `None` if the object was created.
    pub old: Option<Arc<Value>>,
    /// The state after; `None` if the object was deleted.
    pub new: Option<Arc<Value>>,
}

/// What happens to dependents when an object is deleted (`propagationPolicy`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Propagation {
    /// The object is deleted first, then its dependents.
    Background,
    /// The dependents are deleted first; until then, the object has the finalizer
    /// `foregroundDeletion`.
    Foreground,
    /// The dependents are released first; until then, the object has the finalizer `orphan`.
    Orphan,
}

/// A request to the store. The caller applies the writes of a step in order, and stops at the first
/// that is refused. Then the object is processed again (immediately after a conflict, otherwise
/// later), so a step never has to undo anything.
#[derive(Clone, Debug, PartialEq)]
pub enum Write {
    /// Creates the object. It must have a name. The store adds UID, resourceVersion,
    /// creationTimestamp, defaults, and the phase Pending for pods.
    Create(Value),
    /// Replaces the object except for its status. Fails with a conflict if
    /// `metadata.resourceVersion` is not the current one. If this removes the last finalizer of an
    /// object that is being deleted, the store deletes the object. For namespaces, these are the
    /// finalizers in `spec.finalizers`, as with upstream's subresource `finalize`.
    Update(Value),
    /// Replaces the object's status and annotations, but not `spec` and labels. Upstream does the
    /// same: the revision of a Deployment is written with its status. Fails with a conflict if
    /// `metadata.resourceVersion` is not the current one.
    UpdateStatus(Value),
    /// Deletes the object if its UID is `uid`. Succeeds if the object does not exist or has another
    /// UID.
    Delete {
        /// Which object.
        key: ObjectKey,
        /// Precondition.
        uid: String,
        /// The grace period in seconds. If `None`, it is `spec.terminationGracePeriodSeconds` for a
        /// scheduled pod, and 0 otherwise. With a grace period, the store sets `deletionTimestamp`
        /// (now + grace period) and `deletionGracePeriodSeconds`, and keeps the object.
        grace_seconds: Option<i64>,
        /// What happens to its dependents.
        propagation: Propagation,
    },
    /// Records an event. The module `event` creates or updates the Event object.
    Event(EventRecord),
}

/// An event that is not yet stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRecord {
    /// The object it is about.
    pub regarding: ObjectKey,
    /// Its uid.
    pub uid: String,
    /// Its served version, `apps/v1`.
    pub api_version: String,
    /// `Normal` or `Warning`.
    pub severity: Severity,
    /// Machine-readable reason, such as `ScalingReplicaSet`.
    pub reason: &'static str,
    /// The message, the same as upstream's.
    pub message: String,
    /// The reporting component, such as `deployment-controller`.
    pub component: &'static str,
}

/// The `type` of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Severity {
    /// Nothing to worry about.
    Normal,
    /// A problem that a user may have to solve.
    Warning,
}

/// What one step asks for.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Step {
    /// The writes, in the order in which they must be applied.
    pub writes: Vec<Write>,
    /// When the controller must process the object again even if nothing changes; `None` for never.
    pub next_due: Option<UnixMs>,
}
