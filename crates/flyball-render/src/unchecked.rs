//! The one list of what a repository deploys that was not checked. Its notes, warnings and summaries all come from here.

use std::collections::BTreeSet;
use std::path::PathBuf;

use flyball_api::json::items;
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::partial::holds_autoscaler;
use flyball_manifest::resolve::read::mentions_autoscaler;

use crate::Reading;
use crate::cluster::{is_autoscaler, listed};

/// The field that every autoscaler has.
pub const TARGET_FIELD: &str = "scaleTargetRef";
const HAS_PLACEHOLDER: &str = "an autoscaler in this file has a placeholder, so it was not checked";
const NEEDS_TOOL: &str = "another tool makes an autoscaler of this file, so it was not checked";
/// With this annotation, KEDA's HTTP add-on leaves the ScaledObject to the user.
const OWN_SCALED_OBJECT: &str = "httpscaledobject.keda.sh/skip-scaledobject-creation";

/// An overlay, chart, release or file whose autoscalers are not known.
#[derive(Debug)]
pub(crate) struct Unchecked {
    /// How a list names it.
    pub name: String,
    pub cause: Cause,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// A folder has an autoscaler or was named, but can't be rendered as it is deployed. The text is its note.
    AutoscalerNotRendered(String),
    /// The same for a folder or a patch that only may have one.
    NotRead(String),
    /// A chart whose values turn its autoscalers off. Only the values of whoever installs it can turn them on.
    TurnedOff(String),
    /// All with this cause are listed in one note, between these two texts.
    Shared { why: String, advice: &'static str },
}

impl Cause {
    /// Those of `names` with this cause.
    pub(crate) fn of(self, names: Vec<String>) -> impl Iterator<Item = Unchecked> {
        names.into_iter().map(move |name| Unchecked {
            name,
            cause: self.clone(),
        })
    }
}

/// A folder or a file whose result must not look like a pass.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Warning {
    /// As the user would write it.
    pub path: String,
    /// What was not checked, without a full stop.
    pub message: String,
}

impl Warning {
    /// With this path and this message.
    pub fn new(path: &str, message: &str) -> Self {
        Self {
            path: path.to_owned(),
            message: message.to_owned(),
        }
    }

    /// For a template or a program. `None` if it only mentions an autoscaler.
    pub(crate) fn of_source(file: &str, text: &str) -> Option<Self> {
        let signs = [
            TARGET_FIELD,
            "ScaleTargetRef",
            "scale_target_ref",
            "kubectl autoscale",
        ];
        let has_autoscaler = signs.iter().any(|sign| text.contains(sign));
        has_autoscaler.then(|| Self::new(file, NEEDS_TOOL))
    }

    /// For a file of manifests. `None` if all its autoscalers can be checked.
    fn of_manifests(file: &str, text: &str) -> Option<Self> {
        let contents = Contents::read(file, text.as_bytes());
        let objects = || contents.objects.iter();

        let readable = objects().filter(|one| is_autoscaler(one)).count();
        let is_in_template = !contents.notes.is_empty()
            && (readable == 0 || text.matches(TARGET_FIELD).count() > readable);

        if is_in_template || objects().any(has_placeholder) {
            Some(Self::new(file, HAS_PLACEHOLDER))
        } else {
            let needs_tool = objects().any(becomes_autoscaler);
            needs_tool.then(|| Self::new(file, NEEDS_TOOL))
        }
    }
}

fn has_placeholder(object: &Object) -> bool {
    is_autoscaler(object) && object.variable_note().is_some()
}

/// Whether a tool has yet to make an autoscaler of it. In a cluster, it has done that.
fn becomes_autoscaler(object: &Object) -> bool {
    let metadata = &object.value["metadata"];
    metadata["uid"].is_null()
        && metadata["annotations"][OWN_SCALED_OBJECT] != "true"
        && holds_autoscaler(&object.value)
}

/// One warning for each folder or file with an autoscaler that was skipped. The other causes are normal in a repository with
/// add-ons, so they only get a warning if no autoscaler was checked at all.
/// `partly_read` are the names and texts of the files in which the caller has left something out.
pub fn warnings(
    reading: &Reading,
    has_checked_autoscaler: bool,
    partly_read: &[(String, String)],
) -> Vec<Warning> {
    let mut warnings = Vec::new();
    for cluster in &reading.clusters {
        if let Some(Cause::AutoscalerNotRendered(note)) = &cluster.unchecked {
            warnings.push(Warning::new(&cluster.name, note));
        }
    }

    let suspects = partly_read
        .iter()
        .filter(|(_, text)| mentions_autoscaler(text));
    let of_files = suspects
        .clone()
        .filter_map(|(file, text)| Warning::of_manifests(file, text));

    let rendered = reading
        .clusters
        .iter()
        .flat_map(|one| one.groups.iter().flatten());
    let of_rendered = rendered
        .filter(|one| has_placeholder(one))
        .map(|one| Warning::new(&one.file, HAS_PLACEHOLDER));

    warnings.extend(
        reading
            .skipped
            .iter()
            .cloned()
            .chain(of_files)
            .chain(of_rendered),
    );
    let mut seen = BTreeSet::new();
    warnings.retain(|one| seen.insert(one.clone()));
    if has_checked_autoscaler || !warnings.is_empty() {
        return warnings;
    }

    let folders = reading
        .clusters
        .iter()
        .filter(|one| !matches!(one.unchecked, None | Some(Cause::TurnedOff(_))));
    let names: Vec<_> = folders
        .map(|one| &one.name)
        .chain(reading.unchecked.iter().map(|one| &one.name))
        .chain(suspects.map(|(file, _)| file))
        .cloned()
        .collect();

    let folder = reading.first_folder.as_deref().unwrap_or(".");
    let message = format!(
        "no autoscaler was checked, but these may have one: {}",
        listed(&names)
    );
    Vec::from_iter((!names.is_empty()).then(|| Warning::new(folder, &message)))
}

/// Whether a file has a Kubernetes object or a scenario.
pub fn is_input(bytes: &[u8]) -> bool {
    let (documents, _) = Contents::documents("", bytes);
    let mut all = documents.iter().flat_map(|it| items(it).chain([it]));
    all.any(|it| {
        it["kind"].is_string() && it["apiVersion"].is_string() || it["workloads"].is_array()
    })
}

/// The warning for named paths none of whose files [`is_input`]. A mistyped folder, or a tool that has printed nothing, must not pass.
pub fn empty_input(reading: &Reading, paths: &[PathBuf]) -> Option<Warning> {
    let path = paths.first().filter(|_| !reading.has_release)?;
    let message = "nothing was checked, because the input has no Kubernetes object and no scenario; check the path, or the command that prints the input";
    Some(Warning::new(&path.display().to_string(), message))
}

/// One note for each shared cause. A folder has its own note.
pub(crate) fn notes(all: &[Unchecked]) -> Vec<String> {
    let mut causes = Vec::new();
    for one in all {
        if !causes.contains(&&one.cause) {
            causes.push(&one.cause);
        }
    }

    let notes = causes.into_iter().map(|cause| match cause {
        Cause::AutoscalerNotRendered(note) | Cause::NotRead(note) | Cause::TurnedOff(note) => {
            note.clone()
        }
        Cause::Shared { why, advice } => {
            let alike = all.iter().filter(|one| one.cause == *cause);
            let names: Vec<_> = alike.map(|one| one.name.clone()).collect();
            format!("{why}: {}; {advice}", listed(&names))
        }
    });
    notes.collect()
}
