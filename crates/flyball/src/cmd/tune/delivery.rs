//! Puts the settings that `flyball tune` recommends into the texts of the files from which the autoscaler comes. If that can't be done, it says why,
//! and makes a patch.

use std::path::{Path, PathBuf};

use flyball_advice::selection::is_manifest_of;
use flyball_advice::study::Fields;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_lint::fix::difference;
use flyball_lint::fix::valid::new_problem;
use flyball_manifest::change::Change;
use flyball_manifest::keda::{SCALED_OBJECT, ScaledObject};
use flyball_manifest::objects::Object;
use flyball_manifest::{Node, Report};
use flyball_render::repository::place::Wanted;
use flyball_scenario::scenario::read::Refused;
use serde_json::Value;

use super::Changes;
use crate::manifest_files;
use crate::scenario_file::{self, Origin, ScenarioArgs, Source, manifest_of_workload};

const ALIASES: &str =
    "the file has aliases that prevent the change: replace them with their values";

const STANDARD_INPUT: &str = "the manifest was read from the standard input: name its file";

/// How the user gets the new settings.
pub(super) enum Delivery {
    /// Each file, its text, and its text with the new fields.
    Files(Vec<(PathBuf, String, String)>),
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

/// The diff of a file. Lines that are added after a last line without a line break change that one, too. It can have a password, so it is left out.
pub(super) fn printed_diff(name: &str, old: &str, new: &str) -> String {
    let diff = difference(name, old, new);
    let last = old.rsplit('\n').next().unwrap_or_default();
    let pair = |text: &str| format!("\n-{text}\n\\ No newline at end of file\n+{text}");
    let hidden = pair("(the last line)");
    let diff = diff.replace(&(pair(last) + "\n"), &format!("{hidden}\n"));
    diff.replace(&(pair(last) + "\r\n"), &format!("{hidden}\n"))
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
    Ok(Delivery::Files(vec![(file.to_owned(), old, new)]))
}

fn of_manifest(
    args: &ScenarioArgs,
    object: &Object,
    set: &Fields,
    earlier: &Changes,
) -> crate::Result<Delivery> {
    match changed(&object.whole(), set) {
        Ok(change) => {
            let patch = change.patch().sentence();
            in_files(args, object, change, patch, earlier)
        }
        Err(instead) => Ok(instead),
    }
}

/// Puts the change of an object into the files from which it comes, after the `earlier` changes, or else offers the `patch`.
pub(super) fn in_files(
    args: &ScenarioArgs,
    object: &Object,
    change: Change,
    patch: String,
    earlier: &Changes,
) -> crate::Result<Delivery> {
    let unwritten = |why: String| Delivery::Unwritten {
        why,
        patch: Some(patch),
    };
    if &*object.file == "-" {
        return Ok(unwritten(STANDARD_INPUT.to_owned()));
    }

    let name = |file: &Path| file.display().to_string();
    let texts = earlier.files.iter();
    let texts = texts
        .map(|(file, _, new)| (name(file), new.clone()))
        .collect();

    let mut why = format!("{} is no ordinary file", object.file);
    for mut repository in args.linter()?.repositories() {
        let releases = match repository.releases_of(object) {
            Ok(releases) => releases,
            Err(reason) => {
                why = reason;
                continue;
            }
        };

        repository.assume(&texts);
        if let Err(why) = repository.place(&[Wanted { releases, change }], &new_problem) {
            return Ok(unwritten(why));
        }
        let files = repository.changed_files().into_iter().map(|file| {
            let old = earlier.text_of(&file.path).map_or(file.old, str::to_owned);
            (file.path, old, file.new)
        });
        return Ok(Delivery::Files(
            files.filter(|(_, old, new)| old != new).collect(),
        ));
    }
    Ok(unwritten(why))
}
