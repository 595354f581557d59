//! Puts the settings that `flyball tune` recommends into the texts of the files from which the autoscaler comes. If that can't be done, it says why,
//! and makes a patch.

use std::path::Path;

use flyball_advice::Fields;
use flyball_advice::selection::workload_of;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_lint::fix::valid::new_problem;
use flyball_manifest::change::Change;
use flyball_manifest::objects::Object;
use flyball_manifest::{Node, Report};
use flyball_render::repository::place::Wanted;
use flyball_scenario::scenario::read::Refused;
use serde_json::Value;

use crate::manifest_files;
use crate::scenario_file::{self, Origin, ScenarioArgs, Source, manifest_of_workload};
use crate::text_file::ChangedFile;

const ALIASES: &str =
    "the file has aliases that prevent the change: replace them with their values";

const STANDARD_INPUT: &str = "the manifest was read from the standard input: name its file";

/// How the user gets the new settings.
pub(super) enum Delivery {
    /// The files with the new fields.
    Files(Vec<ChangedFile>),
    /// The change of an object for which [`placed`] has yet to find the files.
    Unplaced(Box<Unplaced>),
    /// No file can be changed. There may be a line with a patch, or with what to do instead.
    Unwritten { why: String, patch: Option<String> },
    /// The autoscaler is in a cluster, and this command changes it.
    Command(String),
}

pub(super) struct Unplaced {
    pub object: Object,
    pub change: Change,
    /// What to print if it has no place.
    pub patch: String,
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

/// The change of the autoscaler `hpa`. An exported one gets a command, unless the user `wants_file`.
pub(super) fn of(
    args: &ScenarioArgs,
    source: &Source,
    hpa: &HorizontalPodAutoscaler,
    set: &Fields,
    wants_file: bool,
) -> crate::Result<Delivery> {
    let Some(workload) = workload_of(source.document.value(), hpa) else {
        return Ok(not_in_files());
    };

    match &source.origin {
        Origin::BuiltIn(name) => Ok(Delivery::impossible(format!(
            "{name} is a built-in scenario, and no file"
        ))),
        Origin::File(file) if file.as_os_str() == "-" => Ok(Delivery::impossible(STANDARD_INPUT)),
        Origin::File(file) => of_scenario(workload, file, set),
        Origin::Manifests(objects) => match manifest_of_workload(objects, workload) {
            None => Ok(not_in_files()),
            Some(object) if needs_command(args, &object.value, wants_file) => {
                Ok(of_live_object(args, object, set))
            }
            Some(object) => Ok(of_manifest(object, set)),
        },
    }
}

fn not_in_files() -> Delivery {
    Delivery::impossible("the tuned autoscaler is not in the files: check the flags --set")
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

fn of_scenario(workload: usize, file: &Path, set: &Fields) -> crate::Result<Delivery> {
    let old = text(file)?;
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
    let path = file.to_owned();
    Ok(Delivery::Files(vec![ChangedFile { path, old, new }]))
}

fn of_manifest(object: &Object, set: &Fields) -> Delivery {
    let unplaced = |change: Change| Unplaced {
        object: object.clone(),
        patch: change.patch().sentence(),
        change,
    };
    changed(&object.whole(), set).map_or_else(
        |instead| instead,
        |it| Delivery::Unplaced(Box::new(unplaced(it))),
    )
}

/// Puts all of these changes into the files from which their objects come, or else offers their patches.
pub(super) fn placed(args: &ScenarioArgs, changes: &[Unplaced]) -> crate::Result<Delivery> {
    let unwritten = |why: String| {
        let patches: Vec<_> = changes.iter().map(|it| it.patch.as_str()).collect();
        Delivery::Unwritten {
            why,
            patch: Some(patches.join("\n\n")),
        }
    };
    if changes.iter().any(|it| &*it.object.file == "-") {
        return Ok(unwritten(STANDARD_INPUT.to_owned()));
    }

    let mut why = format!("{} is no ordinary file", changes[0].object.file);
    let first = &changes[0].object;
    let linter = args.linter()?.only_for(
        first.value["metadata"]["namespace"]
            .as_str()
            .unwrap_or_default(),
        first.name(),
    );
    for repository in linter.repositories() {
        let wanted = changes.iter().map(|it| {
            Ok(Wanted {
                releases: repository.releases_of(&it.object)?,
                change: it.change.clone(),
            })
        });
        match wanted.collect::<Result<Vec<_>, String>>() {
            Err(reason) => why = reason,
            wanted => {
                let revision = wanted
                    .iter()
                    .flatten()
                    .find_map(|it| repository.other_revision(it));
                let revision = revision.map(|it| {
                    format!("its Application follows {it}, so the change has to reach that")
                });

                let mut placed = repository.place(&[wanted], &new_problem);
                let notes = placed
                    .unparsed
                    .iter()
                    .map(|it| format!("{it} can't be parsed, so no file that it names is changed"));
                manifest_files::notes(&notes.chain(revision).collect::<Vec<_>>());
                return Ok(placed
                    .services
                    .remove(0)
                    .map_or_else(unwritten, |_| Delivery::Files(placed.files)));
            }
        }
    }
    Ok(unwritten(why))
}
