//! Server-side apply, and the record of who has set which fields (`metadata.managedFields`). Source: apimachinery
//! `util/managedfields`, structured-merge-diff `merge/update.go`.
//!
//! Every write by a client is recorded, from the creation of an object. What the embedded API server's own controllers create is recorded
//! from the first apply on; what it had until then belongs to `before-first-apply`, as for objects that upstream does not
//! record from the start.

mod check;
mod compare;
mod conflict;
mod fields;
mod managers;
mod merge;
pub(crate) mod scale;
mod schema;
mod versions;

use flyball_api::time::{Time, UnixMs};
use flyball_api::{go_text, object};
use flyball_manifest::kind::Kind;
use serde_json::{Value, json};

use crate::refusal::Refusal;
use compare::{Difference, fields_of};
use conflict::Conflict;
use fields::Fields;
use managers::{Entry, Managers, Operation};
use schema::Type;
use versions::{Change, in_version, type_name};

/// The manager of the fields that an object had before anybody was recorded.
const BEFORE: &str = "before-first-apply";
/// The manager that takes over what `kubectl apply` has set from the client's side.
const KUBECTL: &str = "kubectl";
/// Where `kubectl apply` keeps the configuration that it applied last.
const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// A write, as far as it matters for the record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Write<'a> {
    /// The kind of the object.
    pub(crate) kind: &'a Kind,
    /// The version of the request: `v1`.
    pub(crate) version: &'a str,
    /// The subresource, empty for the object itself.
    pub(crate) subresource: &'a str,
    /// Who writes.
    pub(crate) manager: &'a str,
    /// When.
    pub(crate) now_ms: UnixMs,
}

impl Write<'_> {
    fn api_version(&self) -> String {
        self.kind.api_version(self.version)
    }

    fn entry(&self, operation: Operation, fields: Fields) -> Entry {
        Entry {
            manager: if self.manager.is_empty() {
                "unknown"
            } else {
                self.manager
            }
            .to_owned(),
            operation,
            api_version: self.api_version(),
            subresource: self.subresource.to_owned(),
            time: None,
            fields,
        }
    }

    fn time(&self) -> String {
        Time::from_millis(self.now_ms).to_string()
    }
}

/// The `managedFields` of `new` after a create, update or patch of `old`; null if the object is not recorded. Both objects
/// are in the stored form.
pub(crate) fn record(write: Write<'_>, old: Option<&Value>, new: &Value) -> Value {
    let sent = &new["metadata"]["managedFields"];
    let is_reset = *sent == json!([]) || *sent == json!([{}]);
    let stored = || old.and_then(managers::read).unwrap_or_default();
    // A client may change the record itself, but not through a subresource.
    let managers = match managers::read(new).filter(|sent| !sent.is_empty()) {
        _ if !write.subresource.is_empty() => stored(),
        _ if is_reset => Managers::new(),
        Some(sent) => sent,
        None => stored(),
    };
    if managers.is_empty() && old.is_some() {
        return Value::Null;
    }
    let mut new = new.clone();
    write.kind.print(&mut new);
    let old = versions::live(write, old);
    let new = in_version(write.kind, write.version, &new);
    managers::write(updated(write, managers, &old, &new))
}

/// The entries after `old` was replaced by `new`, both in the version of the request.
fn updated(write: Write<'_>, mut managers: Managers, old: &Value, new: &Value) -> Managers {
    let mut change = Change::new(write, old, new);
    let difference = change.difference(&write.api_version());
    let mut set = difference.map_or_else(Fields::default, |found| found.changed.clone());
    set.remove(versions::unrecorded());
    conflict::release(&mut managers, &mut change, None);
    if !set.is_empty() {
        let mut entry = write.entry(Operation::Update, set);
        let previous = managers.iter().position(|one| one.is_of(&entry));
        let previous = previous.map(|at| managers.swap_remove(at));
        entry.time = Some(write.time());
        if let Some(previous) = previous {
            entry.fields.add(&previous.fields);
        }
        managers.push(entry);
    }
    managers::limit(&mut managers);
    managers
}

/// Sets the `managedFields` of an object, or removes them if they are null.
pub(crate) fn set_managed(object: &mut Value, managed: Value) {
    match managed {
        Value::Null => object::remove_meta(object, "managedFields"),
        managed => object::set_meta(object, "managedFields", managed),
    }
}

/// Restores the stored times in the `managedFields` of `new` if nothing else differs, so that a
/// write without a change stores nothing.
pub(crate) fn keep_times(new: &mut Value, old: &Value) {
    let now = &new["metadata"]["managedFields"];
    let before = &old["metadata"]["managedFields"];
    let (Some(now), Some(before)) = (now.as_array(), before.as_array()) else {
        return;
    };

    let is_same = |(now, before): (&Value, &Value)| {
        let fields = [
            "manager",
            "operation",
            "apiVersion",
            "subresource",
            "fieldsV1",
        ];
        fields.iter().all(|field| now[field] == before[field])
    };
    if now.len() != before.len() || now == before || !now.iter().zip(before).all(is_same) {
        return;
    }

    // Try the stored times, and put the new ones back if the objects still differ.
    let now = now.clone();
    let before = before.clone();
    object::set_meta(new, "managedFields", before);
    if new != old {
        object::set_meta(new, "managedFields", now);
    }
}

/// Applies `config` to the stored object `live`, which is missing if the object is created. Returns the object in the version
/// of the request, with its `managedFields`.
///
/// # Errors
/// 400 for a configuration of another type, 409 if fields belong to others and `force` is not set, 500 if it does not fit its
/// schema.
pub(crate) fn apply(
    write: Write<'_>,
    force: bool,
    live: Option<&Value>,
    config: &Value,
) -> Result<Value, Refusal> {
    let found = type_name(config);
    if found != versions::type_of(write) {
        return Err(Refusal::bad_request(format!(
            "invalid object type: {found}"
        )));
    }
    let of = Type::of(write.kind, write.version, live)
        .ok_or_else(|| Refusal::unknown(format!("no corresponding type for {found}")))?;

    let shown = versions::live(write, live);
    let mut managers = managers::read(&shown).unwrap_or_default();
    if managers.is_empty() && live.is_some() {
        let before = Write {
            manager: BEFORE,
            ..write
        };
        managers = updated(before, managers, &versions::live(write, None), &shown);
    }

    if !config["metadata"]["managedFields"].is_null() {
        return Err(Refusal::bad_request("metadata.managedFields must be nil"));
    }
    if let Some(problems) = check::problems(of, config) {
        let namespace = object::namespace(config);
        let name = object::name(config);
        return Err(Refusal::unknown(format!(
            "failed to create typed patch object ({namespace}/{name}; {found}): {problems}"
        )));
    }

    let applied = Applied {
        write,
        of,
        live: &shown,
        config,
    };
    let conflicts = match applied.merge(managers.clone(), force) {
        Ok(object) => return Ok(object),
        Err(conflicts) => conflicts,
    };

    // kubectl may take over the fields that it had set with a client-side apply.
    let allowed = (write.manager == KUBECTL)
        .then(|| applied.last_applied())
        .flatten();
    let conflicts = conflict::except(conflicts, &allowed.unwrap_or_default());
    if conflicts.is_empty() {
        return applied
            .merge(managers, true)
            .map_err(|rest| conflict::refusal(&rest));
    }
    Err(conflict::refusal(&conflicts))
}

/// A configuration and the object that it is applied to, in the same version.
struct Applied<'a> {
    write: Write<'a>,
    of: Type<'a>,
    live: &'a Value,
    config: &'a Value,
}

impl Applied<'_> {
    /// The object with the configuration.
    ///
    /// # Errors
    /// The fields with another value that belong to others, if `force` is not set.
    fn merge(&self, mut managers: Managers, force: bool) -> Result<Value, Vec<Conflict>> {
        let mut fields = fields_of(self.of, self.config);
        fields.remove_trees(&versions::reset(self.write));
        let mut entry = self.write.entry(Operation::Apply, fields);
        let previous = managers.iter().position(|one| one.is_of(&entry));
        let previous = previous.map(|at| managers.swap_remove(at));
        entry.time = previous.as_ref().and_then(|one| one.time.clone());

        let merged = merge::merge(self.of, Some(self.live), Some(self.config));
        let mut object = merged.unwrap_or_default();
        managers.push(entry.clone());
        if let Some(previous) = previous {
            object = versions::prune(self.write, object, &managers, &previous);
        }

        let mut change = Change::new(self.write, self.live, &object);
        let conflicts = conflict::release(&mut managers, &mut change, Some(&entry));
        if !force && !conflicts.is_empty() {
            return Err(conflicts);
        }

        let is_changed = object != *self.live;
        managers.retain_mut(|one| {
            if one.is_of(&entry) {
                one.fields.remove(versions::unrecorded());
                if is_changed {
                    one.time = Some(self.write.time());
                }
            }
            !one.fields.is_empty()
        });

        self.renew_annotation(&mut object);
        set_managed(&mut object, managers::write(managers));
        Ok(object)
    }

    /// Keeps the annotation of client-side apply up to date, so that its users can go on with it.
    fn renew_annotation(&self, object: &mut Value) {
        let annotation = &object["metadata"]["annotations"][LAST_APPLIED];
        if self.write.manager != KUBECTL || annotation.as_str().is_none_or(str::is_empty) {
            return;
        }
        let mut config = self.config.clone();
        if let Some(Value::Object(annotations)) = config["metadata"].get_mut("annotations") {
            annotations.remove(LAST_APPLIED);
        }
        let text = go_text::json(&config.to_string());
        object["metadata"]["annotations"][LAST_APPLIED] = format!("{text}\n").into();
    }

    /// The fields that client-side apply has set and nobody has changed since. Server-side apply by kubectl takes them over.
    fn last_applied(&self) -> Option<Fields> {
        let text = self.live["metadata"]["annotations"][LAST_APPLIED].as_str()?;
        let last: Value = serde_json::from_str(text).ok()?;
        if last["apiVersion"] != self.live["apiVersion"]
            || check::problems(self.of, &last).is_some()
        {
            return None;
        }
        let mut fields = fields_of(self.of, &last);
        let difference = Difference::between(self.of, &last, self.live);
        fields.remove(&difference.changed);
        fields.remove(&difference.removed);
        Some(fields)
    }
}
