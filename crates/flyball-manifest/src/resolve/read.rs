//! The complete objects in the text of one file, or why it can't be used.

use flyball_api::{list, object};
use flyball_text::command_line::CommandLine;
use serde_json::Value;

use crate::keda::http::HTTP_SCALED_OBJECT;
use crate::objects::{AUTOSCALER, Contents, Object};
use crate::{Problem, partial, upgrade};

/// How a file became an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileOrigin {
    /// The user has named it, so it must be readable.
    Named,
    /// It is in a named folder, where files of other tools are normal.
    Found,
}

/// What can be used of a file.
#[derive(Debug)]
pub struct Manifests<T> {
    /// Without patches, and without objects that have variables.
    pub objects: Vec<T>,
    /// What was left out or is read in another way, one sentence each.
    pub notes: Vec<String>,
    /// A sentence for each document that is a template.
    pub templates: Vec<String>,
}

impl<T> Manifests<T> {
    /// Objects about which there is nothing to say.
    pub const fn of(objects: Vec<T>) -> Self {
        Self {
            objects,
            notes: Vec::new(),
            templates: Vec::new(),
        }
    }

    /// Fails if `contents` has problems that matter. Otherwise a file with problems is skipped.
    fn new(
        file: &str,
        bytes: &[u8],
        origin: FileOrigin,
        objects: Vec<T>,
        contents: Contents,
    ) -> Result<Self, Vec<Problem>> {
        let mut read = Self::of(objects);
        read.templates = contents.notes;
        if let Some(Problem { line, message, .. }) = contents.problems.first() {
            let text = String::from_utf8_lossy(bytes);
            if origin == FileOrigin::Named
                || text.contains("containers")
                || mentions_autoscaler(&text)
            {
                return Err(contents.problems);
            }
            read.notes
                .push(format!("{file}:{line}: skipped, because it {message}"));
            read.objects.clear();
        }
        Ok(read)
    }
}

/// Reads manifests with their line numbers.
///
/// # Errors
/// A document can't be read, and the file was named or may have an autoscaler or a workload.
pub fn objects(
    file: &str,
    bytes: &[u8],
    origin: FileOrigin,
) -> Result<Manifests<Object>, Vec<Problem>> {
    let mut contents = Contents::read(file, bytes);
    let without_kind: Vec<_> = contents.without_kind().collect();

    // The files of other tools need no note.
    let skipped = contents
        .objects
        .iter()
        .find(|object| object.kind.is_empty() && object.value["spec"].is_object());
    let skipped =
        skipped.map(|first| format!("{file}:{}: skipped, because it has no kind", first.line));

    let mut objects = std::mem::take(&mut contents.objects);
    objects.retain(|object| !object.kind.is_empty());
    if origin == FileOrigin::Named {
        contents.problems.extend(without_kind);
    }
    let mut read = Manifests::new(file, bytes, origin, objects, contents)?;
    read.notes.extend(skipped);
    read.notes.extend(keep_complete(&mut read.objects));
    Ok(read)
}

/// Reads manifests or a dump without line numbers. Autoscalers of `autoscaling/v2beta1` get the fields of version 2.
///
/// # Errors
/// As for [`objects`].
pub fn values(
    file: &str,
    bytes: &[u8],
    origin: FileOrigin,
) -> Result<Manifests<Value>, Vec<Problem>> {
    let (documents, contents) = documents(file, bytes);
    let objects = documents.into_iter().flat_map(list::objects).collect();
    let mut read = Manifests::new(file, bytes, origin, objects, contents)?;
    read.objects.retain_mut(|object| {
        let why = why_incomplete(object).map(|why| format!("{file}: {why}"));
        let is_complete = why.is_none() || object["kind"] == HTTP_SCALED_OBJECT;
        read.notes.extend(why.or_else(|| removed_version(object)));
        upgrade(object);
        is_complete
    });
    Ok(read)
}

/// The documents of a file as they are, and its problems.
pub(crate) fn documents(file: &str, bytes: &[u8]) -> (Vec<Value>, Contents) {
    // A dump of thousands of pods is JSON, which needs no limits against aliases.
    match serde_json::from_slice(bytes) {
        Ok(dump) => (vec![dump], Contents::default()),
        Err(_) => Contents::documents(file, bytes),
    }
}

/// Removes patches and objects with variables. Returns a sentence for each of them, and for each removed API version.
pub fn keep_complete(objects: &mut Vec<Object>) -> Vec<String> {
    let mut notes = Vec::new();
    objects.retain(|object| {
        let why =
            why_incomplete(&object.value).map(|why| format!("{}: {why}", object.location("")));
        let is_complete = why.is_none() || object.kind == HTTP_SCALED_OBJECT;
        notes.extend(why.or_else(|| removed_version(&object.value)));
        is_complete
    });
    notes
}

/// A note for the manifest of an autoscaler in a version that servers no longer have.
pub fn removed_version(object: &Value) -> Option<String> {
    let version = object["apiVersion"].as_str()?;
    let name = object::name(object);
    (version.starts_with("autoscaling/v2beta") && object["status"].is_null()).then(|| {
        format!(
            "{AUTOSCALER}/{name}: servers no longer have {version}, so it is read as \
             autoscaling/v2; `flyball lint` says what to change"
        )
    })
}

/// Why an object is left out, if it is a patch, has a variable, or only contains an autoscaler.
pub fn why_incomplete(object: &Value) -> Option<String> {
    let why = match partial::variable(object) {
        Some(variable) => {
            format!("the value of {variable} is not known; fill it in, for example with envsubst")
        }
        None if partial::is_patch(object) => "it is a patch, or lacks its selector".to_owned(),
        None if !partial::holds_autoscaler(object) => return None,
        None if object["kind"] == HTTP_SCALED_OBJECT => {
            let name = object::name(object);
            let command = CommandLine::new("kubectl get scaledobject")
                .arg(name)
                .fixed("-o yaml");
            return Some(format!(
                "{HTTP_SCALED_OBJECT}/{name} only gives the target to its ScaledObject, which `{command}` prints"
            ));
        }
        None if object["kind"] == "Template" => {
            return Some(
                "an OpenShift Template is left out; pipe the output of `oc process --local -f \
                 FILE` to flyball"
                    .to_owned(),
            );
        }
        None if object["kind"].is_null() => {
            return Some("an autoscaler inside a file of another tool is left out".to_owned());
        }
        None => "an operator makes an autoscaler of it".to_owned(),
    };

    let kind = object["kind"].as_str().unwrap_or_default();
    Some(format!(
        "{kind}/{} is left out, because {why}",
        object::name(object)
    ))
}

/// Whether a text is a scenario of the simulator.
pub fn is_scenario(bytes: &[u8]) -> bool {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    lines.any(|line| line.starts_with(b"workloads:"))
}

/// Whether a text can have manifests.
pub fn mentions_kind(text: &str) -> bool {
    ["apiVersion", "\"kind\"", "kind: "]
        .iter()
        .any(|word| text.contains(word))
}

/// Whether a text can have an autoscaler.
pub fn mentions_autoscaler(text: &str) -> bool {
    let words = [
        "HorizontalPodAutoscaler",
        "ScaledObject",
        "scaleTargetRef",
        "autoscaling/v",
    ];
    words.iter().any(|word| text.contains(word))
}
