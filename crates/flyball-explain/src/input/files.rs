//! The objects to explain in the text of a file: what kubectl printed, or manifests. The command line and the web page both read
//! with it. It opens no file and prints nothing.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use flyball_api::gates::{Gate, Gates};
use flyball_api::{list, object};
use flyball_manifest::keda::ScaledObject;
use flyball_manifest::objects::{AUTOSCALER, Contents, Object};
use flyball_manifest::resolve::Resolved;
use flyball_manifest::resolve::read::{self, FileOrigin, Manifests};
use flyball_manifest::{Checker, Problem, old_deployment, upgrade};
use read::removed_version;
use serde_json::Value;

use crate::input::export::COLLECTED;
use crate::input::paste;
use crate::input::unread::{NotRead, SCALED_JOB, not_checked};

/// The objects in the text of a file, whether that has manifests, a dump or pasted output.
///
/// # Errors
/// It shows no autoscaler in any of these ways, and can't be read as manifests.
pub fn read(
    file: &str,
    bytes: &[u8],
    origin: FileOrigin,
) -> Result<Manifests<Value>, Vec<Problem>> {
    // Only a dump in JSON may be larger. Anything else is refused there, before it is parsed.
    if bytes.len() > flyball_manifest::BYTES_MAX {
        return read::values(file, bytes, origin);
    }

    let text = String::from_utf8_lossy(bytes);
    // Text after a manifest is a mistake in a repository, and a question in a file that the user has named.
    let is_manifest = begins_as_manifest(&text) && !text.contains("AbleToScale");
    if is_manifest && origin == FileOrigin::Found {
        return read::values(file, bytes, origin);
    }

    if let Some(objects) = pasted(&text) {
        let mut read = Manifests::of(objects);
        let problems = is_manifest.then(|| Contents::documents("", bytes).1.problems);
        if let Some(Problem { line, message, .. }) = problems.iter().flatten().next() {
            read.notes.push(format!(
                "{file}:{line}: read as pasted text, because as a manifest it {message}"
            ));
        }
        if text
            .split("\n\n")
            .any(flyball_manifest::has_lost_indentation)
        {
            read.notes.push(format!(
                "{file}: a manifest in it is not read, because it has lost its indentation; \
                 copy the original"
            ));
        }
        return Ok(read);
    }

    let read = read::values(file, bytes, origin);
    let has_objects =
        |read: &Manifests<Value>| read.objects.iter().any(|one| one["apiVersion"].is_string());
    if origin == FileOrigin::Found || read.as_ref().is_ok_and(has_objects) {
        return read;
    }
    match paste::messages(&text) {
        Some(objects) => Ok(Manifests::of(objects)),
        None if read.is_err() && is_prose(&text) => Ok(Manifests::of(Vec::new())),
        None => read,
    }
}

/// Whether the text has no manifest, so that a syntax error would be no help.
fn is_prose(text: &str) -> bool {
    // Text in another encoding can have a manifest that these words don't find.
    let signs = ["apiVersion", "kind:", "\"kind\"", "\0"];
    !signs.iter().any(|sign| text.contains(sign))
}

fn begins_as_manifest(text: &str) -> bool {
    let first = text.lines().find(|line| !flyball_manifest::is_empty(line));
    first.is_some_and(|line| line.starts_with("apiVersion:") || line.starts_with("kind:"))
}

/// Makes the objects of files those of a cluster: each autoscaler exists once and has its namespace, and each ScaledObject has its HPA.
///
/// Returns what `stopped` makes of the ScaledObjects that have no HPA because they are paused or broken, and a sentence for each
/// assumption and for each object that is left out.
pub fn resolve<Row>(
    objects: &mut Vec<Value>,
    stopped: impl Fn(&Value) -> Option<Row>,
) -> (Vec<Row>, Vec<String>) {
    let resolved = Resolved::of_values(&*objects);
    if resolved.scalers.is_empty() {
        objects.extend(paste::autoscalers_of_events(objects));
    }
    let mut notes = refusals(objects);
    notes.extend(resolved.fill_namespaces(objects));
    let (rows, left_out) = add_hpas(objects, &resolved, stopped);
    notes.extend(left_out);
    notes.extend(resolved.remove_copies(objects));

    let jobs = objects.iter().filter(|one| one["kind"] == SCALED_JOB);
    notes.extend(not_checked(&NotRead::scaled_jobs(jobs.count())));
    notes.extend(several_bundles(objects));
    (rows, notes)
}

/// Each bundle is about one autoscaler at one moment, and their objects can't be told apart.
fn several_bundles(objects: &[Value]) -> Option<String> {
    let bundles = objects.iter().filter(|one| one["kind"] == COLLECTED);
    let count = bundles.count();

    (count > 1).then(|| {
        format!(
            "the input has {count} bundles, which are read as one, so autoscalers can be missing or mixed up; \
             give one bundle at a time"
        )
    })
}

/// The objects that a pasted text shows; `None` if it is an ordinary file of YAML or JSON.
pub fn pasted(text: &str) -> Option<Vec<Value>> {
    let Some((scaled, rest)) = paste::scaled::split(text) else {
        return paste::objects(text, &piece);
    };

    let mut objects = paste::objects(&rest, &piece)
        .or_else(|| piece(&rest))
        .unwrap_or_default();
    objects.retain(|one| one["kind"].is_string());
    paste::scaled::join(&mut objects, scaled);
    Some(objects)
}

/// The objects in a piece of YAML or JSON that is part of a pasted text.
fn piece(text: &str) -> Option<Vec<Value>> {
    let (documents, contents) = Contents::documents("", text.as_bytes());
    let objects = documents.into_iter().flat_map(list::objects);
    let mut objects: Vec<_> = objects.collect();
    objects.iter_mut().for_each(upgrade);
    let is_read = contents.problems.is_empty() && contents.notes.is_empty();
    (is_read && !flyball_manifest::has_lost_indentation(text)).then_some(objects)
}

/// Upgrades old Deployments. Returns a sentence for each such target, and for each autoscaler that a server would refuse.
/// Objects with a status are left alone: a server has accepted them.
pub(crate) fn refusals(objects: &mut [Value]) -> Vec<String> {
    // It is not known which gates the server has.
    let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
    let checker = LazyCell::new(|| Checker::new(gates));

    let references = objects.iter().map(|one| &one["spec"]["scaleTargetRef"]);
    let targets = references.filter_map(|one| one["name"].as_str().map(str::to_owned));
    let targets: BTreeSet<_> = targets.collect();

    let manifests = objects.iter_mut().filter(|one| one["status"].is_null());
    let notes = manifests.filter_map(|object| {
        let note = if object["kind"] == AUTOSCALER {
            // Most have no problem, and need not be parsed again.
            let whole = Object::patched(object.clone(), "", None, Vec::new());
            if checker.object(whole.node()).is_empty() {
                return None;
            }

            let problems = checker.check(object.to_string().as_bytes()).problems;
            // The version has a note of its own.
            let is_other =
                |one: &&Problem| one.field != "apiVersion" || removed_version(object).is_none();
            let first = &problems.iter().find(is_other)?.message;
            format!("a server would refuse it ({first}); `flyball lint` lists its problems")
        } else {
            old_deployment::upgrade(object).filter(|_| targets.contains(object::name(object)))?
        };
        let kind = object["kind"].as_str()?;
        let name = object::name(object);
        Some(format!("{kind}/{name}: {note}"))
    });
    notes.collect()
}

/// Adds the HPAs that KEDA would create for the ScaledObjects of manifests. For an object of a cluster it makes none up.
pub(crate) fn add_hpas<Row>(
    objects: &mut Vec<Value>,
    resolved: &Resolved,
    stopped: impl Fn(&Value) -> Option<Row>,
) -> (Vec<Row>, Vec<String>) {
    let mut rows = Vec::new();
    let mut left_out = Vec::new();

    for scaler in resolved.scalers.iter().filter(|one| one.hpa.is_none()) {
        let object = &objects[scaler.manifest];
        let scaled = ScaledObject::read_among(object, &*objects);
        let name = object::name(object);
        let why = if let Some(row) = stopped(object) {
            rows.push(row);
            continue;
        } else if object["status"]["hpaName"].is_string() {
            "its autoscaler is not in the files; `kubectl get hpa -o yaml` prints it".to_owned()
        } else if let Some(remark) = scaled.obstacle() {
            format!("{}: {}; {}", remark.field, remark.message, remark.advice)
        } else {
            objects.push(scaled.owned_autoscaler(name));
            continue;
        };
        left_out.push(format!("ScaledObject/{name} is left out: {why}"));
    }
    (rows, left_out)
}
