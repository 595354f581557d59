//! Puts the settings that `flyball tune` recommends into the text of the file with the autoscaler. If that can't be done, it says why,
//! and makes a patch.

use std::path::{Path, PathBuf};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_lint::fix::plan::why_unsafe;
use flyball_manifest::change::Change;
use flyball_manifest::change::keda::path_in_scaled_object;
use flyball_manifest::keda::{SCALED_OBJECT, ScaledObject};
use flyball_manifest::objects::origin::place_to_change;
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::{Node, Report};
use flyball_sim::scenario::read::Refused;
use flyball_sim::tune::selection::is_manifest_of;
use flyball_sim::tune::study::Fields;
use serde_json::Value;

use super::Changes;
use crate::manifest_files;
use crate::scenario_file::{self, Origin, ScenarioArgs, Source, manifest_of_workload};

const ALIASES: &str =
    "the file has aliases that prevent the change: replace them with their values";

const STANDARD_INPUT: &str = "the manifest was read from the standard input: name its file";

/// How the user gets the new settings.
pub(super) enum Delivery {
    /// A file, its text, and its text with the new fields.
    File(PathBuf, String, String),
    /// No file can be changed. There may be a line with a patch, or with what to do instead.
    Unwritten { why: String, patch: Option<String> },
    /// The autoscaler is in a cluster, and this command changes it.
    Command(String),
}

impl Delivery {
    pub(super) fn impossible(why: impl Into<String>) -> Self {
        Self::Unwritten {
            why: why.into(),
            patch: None,
        }
    }

    /// What is printed in place of a change that the user must not make; `None` for any other.
    pub(super) fn of_obstacle(change: &Change) -> Option<Self> {
        let patch = Some(change.obstacle()?);
        let why = change.owner().map_or_else(
            || "KEDA would refuse the result".to_owned(),
            |owner| format!("{owner} controls {}", change.object()),
        );
        Some(Self::Unwritten { why, patch })
    }

    /// The command that makes a change in the cluster.
    pub(super) fn command(args: &ScenarioArgs, change: &Change) -> Self {
        Self::Command(change.command(&args.kubectl_flags()).to_string())
    }
}

/// Whether the user gets a command for this object, and no change of a file. Only an API server sets a UID or a resource version.
pub(super) fn needs_command(args: &ScenarioArgs, manifest: &Value, wants_file: bool) -> bool {
    let mut fields = ["uid", "resourceVersion"].into_iter();
    args.reads_cluster()
        || !wants_file && fields.any(|field| manifest["metadata"][field].is_string())
}

/// The change of the autoscaler `hpa`, after the `earlier` ones. An exported one gets a command, unless the user `wants_file`.
pub(super) fn of(
    args: &ScenarioArgs,
    source: &Source,
    hpa: &HorizontalPodAutoscaler,
    set: &Fields,
    earlier: &Changes,
    wants_file: bool,
) -> crate::Result<Delivery> {
    let Some(workload) = workload_of(source, hpa) else {
        return Ok(not_in_files());
    };

    let mut all = earlier.set.clone();
    all.extend(set.clone());

    match &source.origin {
        Origin::BuiltIn(name) => Ok(Delivery::impossible(format!(
            "{name} is a built-in scenario, and no file"
        ))),
        Origin::File(file) if file.as_os_str() == "-" => Ok(Delivery::impossible(STANDARD_INPUT)),
        Origin::File(file) => of_scenario(workload, file, set, earlier),
        Origin::Manifests(objects) => match manifest_of_workload(objects, workload) {
            None => Ok(not_in_files()),
            Some(object) if needs_command(args, &object.value, wants_file) => {
                Ok(of_live_object(args, object, set))
            }
            Some(object) => of_manifest(args, object, &all, earlier),
        },
    }
}

/// The index of the scenario's workload with this autoscaler.
pub(super) fn workload_of(source: &Source, hpa: &HorizontalPodAutoscaler) -> Option<usize> {
    let workloads = source.document.value()["workloads"].as_array()?;
    workloads
        .iter()
        .position(|workload| is_tuned(hpa, &workload["hpa"]))
}

/// The HPA or ScaledObject in which the user has written this autoscaler.
pub(super) fn manifest<'s>(source: &'s Source, hpa: &HorizontalPodAutoscaler) -> Option<&'s Value> {
    let workload = workload_of(source, hpa)?;

    Some(match &source.origin {
        Origin::Manifests(objects) => &manifest_of_workload(objects, workload)?.value,
        Origin::File(_) | Origin::BuiltIn(_) => {
            &source.document.value()["workloads"][workload]["hpa"]
        }
    })
}

fn not_in_files() -> Delivery {
    Delivery::impossible("the tuned autoscaler is not in the files: check the flags --set")
}

/// Whether a manifest is this autoscaler, or the ScaledObject of which it is made.
fn is_tuned(hpa: &HorizontalPodAutoscaler, manifest: &Value) -> bool {
    if manifest["kind"] == SCALED_OBJECT {
        is_manifest_of(&ScaledObject::read(manifest).unpaused, hpa)
    } else {
        is_manifest_of(manifest, hpa)
    }
}

fn text(file: &Path) -> crate::Result<String> {
    Ok(String::from_utf8(manifest_files::read(file)?)?)
}

fn refused(file: &Path, report: Report) -> crate::CommandError {
    scenario_file::print_problems(file, &Refused(report.problems))
}

/// The change of a manifest in a file, or else what is printed in its place.
fn changed(manifest: &Value, set: &Fields) -> Result<Change, Delivery> {
    let change = Change::of_manifest(manifest, set).map_err(|why| Delivery::impossible(why.0))?;
    if let Some(obstacle) = Delivery::of_obstacle(&change) {
        return Err(obstacle);
    }

    if let Some(version) = manifest["apiVersion"]
        .as_str()
        .filter(|old| change.new["apiVersion"] != *old)
    {
        manifest_files::note(&format!(
            "{version} lacks a field of this change, so the change also converts the HPA to autoscaling/v2"
        ));
    }
    Ok(change)
}

fn of_live_object(args: &ScenarioArgs, object: &Object, set: &Fields) -> Delivery {
    match Change::in_cluster(&object.whole(), set) {
        Ok(change) => {
            Delivery::of_obstacle(&change).unwrap_or_else(|| Delivery::command(args, &change))
        }
        Err(why) => Delivery::impossible(why.0),
    }
}

fn of_scenario(
    workload: usize,
    file: &Path,
    set: &Fields,
    earlier: &Changes,
) -> crate::Result<Delivery> {
    let edited = earlier.text_of(file).map(str::to_owned);
    let old = edited.map_or_else(|| text(file), Ok)?;
    let value = |text: &str| {
        let node = Node::of_file(text.as_bytes()).map_err(|report| refused(file, report))?;
        crate::Result::Ok(node.to_value())
    };
    let mut wanted = value(&old)?;
    let Some(manifest) = wanted.pointer_mut(&format!("/workloads/{workload}/hpa")) else {
        return Ok(not_in_files());
    };
    *manifest = match changed(manifest, set) {
        Ok(change) => change.new,
        Err(instead) => return Ok(instead),
    };

    let new = Node::rewrite(old.as_bytes(), &wanted).map_err(|report| refused(file, report))?;
    if value(&new)? != wanted {
        return Err(refused(file, Report::of_unreadable(&ALIASES)));
    }
    Ok(Delivery::File(file.to_owned(), old, new))
}

fn of_manifest(
    args: &ScenarioArgs,
    object: &Object,
    set: &Fields,
    earlier: &Changes,
) -> crate::Result<Delivery> {
    let written = object.as_written();
    let change = match changed(&written.unwrap_or(object).whole(), set) {
        Ok(change) => change,
        Err(instead) => return Ok(instead),
    };

    let patch = change.patch().sentence();
    match written {
        Some(written) => in_file(args, written, change.new, patch, earlier),
        None => Ok(Delivery::Unwritten {
            why: why_rendered(object, set, "autoscaler"),
            patch: Some(patch),
        }),
    }
}

/// Replaces an object in its file, after the `earlier` changes, or else offers the `patch`.
pub(super) fn in_file(
    args: &ScenarioArgs,
    written: &Object,
    mut wanted: Value,
    patch: String,
    earlier: &Changes,
) -> crate::Result<Delivery> {
    let unwritten = |why: String| Delivery::Unwritten {
        why,
        patch: Some(patch),
    };
    if &*written.file == "-" {
        return Ok(unwritten(STANDARD_INPUT.to_owned()));
    }

    // The items of a list need not have a kind.
    if let Some(fields) = wanted
        .as_object_mut()
        .filter(|_| written.value["kind"].is_null())
    {
        fields.retain(|name, _| name != "kind" && name != "apiVersion");
    }

    let file = PathBuf::from(&*written.file);
    let on_disk = text(&file)?;
    let old = earlier.text_of(&file).unwrap_or(&on_disk).to_owned();

    // An earlier change can have moved the object.
    let objects = Contents::read(&written.file, old.as_bytes()).objects;
    let new = objects
        .get(written.index())
        .and_then(|it| it.rewritten(&old, &wanted));
    let new = new.ok_or_else(|| refused(&file, Report::of_unreadable(&ALIASES)))?;

    let why = why_unsafe(&args.linter()?, &written.file, &on_disk, &new);
    Ok(match why {
        Some(why) => unwritten(format!("{}: {why}", written.file)),
        None => Delivery::File(file, old, new),
    })
}

/// Why the fields of an object that a tool has rendered are left to the user, and where they come from.
pub(super) fn why_rendered(object: &Object, set: &Fields, noun: &str) -> String {
    let place = |field: &String| {
        let field = path_in_scaled_object(&object.value, field).unwrap_or_else(|| field.clone());
        format!("{field} in {}", place_to_change(object, &field))
    };
    let places: Vec<_> = set.keys().map(place).collect();
    let places = places.join(", ");

    if object.is_of_template() {
        format!("the {noun} comes from a template: change its values, or {places}")
    } else {
        format!("a kustomization changes the {noun}: add the patch to it, or change {places}")
    }
}
