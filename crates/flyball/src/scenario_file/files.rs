//! Reads scenarios and manifests from files. All manifests together make one scenario.

use std::path::{Path, PathBuf};

use flyball_explain::evidence::period::unused::UnusedPeriods;
use flyball_explain::input::export;
use flyball_explain::input::export::manifests::manifests_of_bundle;
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::resolve::read::{FileOrigin, Manifests, is_scenario};
use flyball_manifest::resolve::{Entry, Resolved, read as reader};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::load_argument::Wish;
use flyball_scenario::scenario::of_manifests::Missing;
use flyball_scenario::scenario::read::{Document, Refused};
use flyball_scenario::sweep::variants::Variants;

use super::annotations::Tried;
use super::built_in::{built_in, help_for_missing};
use super::load::{self, LoadArgs, Loads};
use super::notes::{print_notes, print_problems, with_assumptions};
use super::source::{Origin, Source, reviewed};
use super::{manifests, names};
use crate::exit::{FileError, UsageError};
use crate::flags::{self, Arguments};
use crate::manifest_files::{self, Input};
use crate::output;

/// The advice for a user who has named an object of a cluster where only files are read.
const ONLY_FILES: &str = "only files are read here, so save the autoscaler first: flyball bundle hpa/NAME -n NAMESPACE > bundle.json";

/// The scenario in a file. For manifests without a load, the traffic triples.
pub(crate) fn scenario(file: &Path, load: &LoadArgs) -> crate::Result<Scenario> {
    let sources = watched(&Arguments::of_path(file), load)?;
    let [source] = sources.as_slice() else {
        return Err(UsageError(format!("{} is not one scenario", file.display())).into());
    };
    source.scenario()
}

/// Like [`sources`], but without a load the traffic of manifests triples.
pub(crate) fn watched(arguments: &Arguments, load: &LoadArgs) -> crate::Result<Vec<Source>> {
    let found = sources(arguments, load);
    let is_loadless =
        |error: &crate::CommandError| error.downcast_ref::<manifests::NoLoad>().is_some();
    match found {
        Err(error) if is_loadless(&error) => {
            output::to_stderr(
                "no load was given: assuming that the traffic triples within five minutes",
            );
            let mut load = load.clone();
            load.texts.push("x3".to_owned());
            sources(arguments, &load)
        }
        found => found,
    }
}

/// The scenarios in the files of a command line.
fn sources(arguments: &Arguments, load: &LoadArgs) -> crate::Result<Vec<Source>> {
    with_assumptions(|assumed| read_all(arguments, load, None, assumed))
}

/// Like [`sources`]. Of manifests, only the workload of the autoscaler `hpa` is used.
pub(super) fn read_all(
    arguments: &Arguments,
    load: &LoadArgs,
    hpa: Option<&str>,
    assumed: &mut Vec<String>,
) -> crate::Result<Vec<Source>> {
    let loads = Loads::new(load);
    let read = of_arguments(arguments, &loads, hpa, &[], assumed)?;

    Ok(reviewed(read, &loads, assumed))
}

/// Like [`read_files`]. A name among the arguments chooses the autoscaler, as `hpa` does.
pub(super) fn of_arguments(
    arguments: &Arguments,
    loads: &Loads<'_>,
    hpa: Option<&str>,
    tried: &[Tried],
    assumed: &mut Vec<String>,
) -> crate::Result<Vec<(Source, Vec<Wish>)>> {
    arguments.refuse_cluster_flags()?;

    let name = arguments.name_in_files();
    if let (Some(_), Some(hpa)) = (&name, hpa) {
        let twice = UsageError(format!("--hpa {hpa} already names one"));
        return Err(arguments.with_path_reading(twice.into()));
    }

    let read = read_files(
        &arguments.paths,
        loads,
        name.as_deref().or(hpa),
        tried,
        assumed,
    );
    let lacks_input = match &read {
        Ok(sources) => sources.is_empty(),
        Err(error) => error.downcast_ref::<Missing>().is_some(),
    };
    if lacks_input {
        arguments.note_name_reading();
    }

    let read = read?;
    if name.is_some() && !read.iter().any(|(source, _)| names::has_chosen(source)) {
        let missing = UsageError("the files have none of that name".to_owned());
        return Err(arguments.with_path_reading(missing.into()));
    }
    Ok(read)
}

/// The scenarios in these files, each with its loads from the command line.
fn read_files(
    paths: &[PathBuf],
    loads: &Loads<'_>,
    hpa: Option<&str>,
    tried: &[Tried],
    assumed: &mut Vec<String>,
) -> crate::Result<Vec<(Source, Vec<Wish>)>> {
    let mut sources = Vec::new();
    let mut objects = Vec::new();
    let mut is_manifest = false;
    let mut deployed = 0;
    let mut minor_version = None;
    let mut unused_periods = UnusedPeriods::default();

    for input in manifest_files::of_one_cluster(paths, &loads.args.render, hpa)? {
        let file = match input {
            Input::File(file) => file,
            Input::Rendered(rendered) => {
                deployed += rendered.len();
                objects.extend(rendered);
                is_manifest = true;
                continue;
            }
        };

        let (bytes, origin) = match built_in(&file) {
            Some((name, text)) => (text.as_bytes().to_vec(), Origin::BuiltIn(name.to_owned())),
            None => (bytes(&file)?, Origin::File(file.clone())),
        };
        let naming = manifest_files::origin(&file, paths);
        if let Some(read) = manifests_in(&file, &bytes, naming)? {
            print_notes(&read.templates);
            manifest_files::notes(&read.notes);
            is_manifest |= naming == FileOrigin::Named
                || !(read.objects.is_empty() && read.templates.is_empty());
            let stored = (read.objects.iter()).find_map(|one| export::minor_version(&one.value));
            minor_version = minor_version.or(stored);
            unused_periods.extend(UnusedPeriods::of_objects(&read.objects));
            objects.extend(manifests_of_bundle(read.objects, assumed));
        } else {
            let mut document = read(&file, &bytes)?;
            let wishes = loads.apply(&mut document)?;
            let source = Source {
                export: loads.finish(&mut document, &[], &wishes)?,
                sizes_before_set: Vec::new(),
                old_targets: document.old_targets(),
                hpa: hpa
                    .map(|word| names::in_scenario(word, &document))
                    .transpose()?,
                document,
                origin,
                minor_version: None,
                unused_periods: UnusedPeriods::default(),
                annotated: None,
                variants: Variants::default(),
            };
            sources.push((source, wishes));
        }
    }

    if is_manifest {
        let entries = objects.iter().enumerate();
        let entries = entries.map(|(index, one)| Entry::of_object(one, index < deployed));
        manifest_files::notes(&Resolved::new(entries).remove_copies(&mut objects));

        sources.push(Source::of_objects(
            objects,
            minor_version,
            unused_periods,
            loads,
            hpa,
            tried,
            assumed,
        )?);
    }
    Ok(sources)
}

/// The manifests in a file; `None` if it is a scenario.
fn manifests_in(
    file: &Path,
    bytes: &[u8],
    origin: FileOrigin,
) -> crate::Result<Option<Manifests<Object>>> {
    if is_scenario(bytes) {
        return Ok(None);
    }
    let read = reader::objects(&file.display().to_string(), bytes, origin);
    // A named file without any kind is a scenario in JSON, or one that lacks its workloads.
    let lacks_kind = || {
        let contents = Contents::read("", bytes);
        contents.problems.is_empty() && contents.objects.iter().all(|one| one.kind.is_empty())
    };
    let is_kindless =
        !reader::mentions_kind(&String::from_utf8_lossy(bytes)) || read.is_err() && lacks_kind();
    if origin == FileOrigin::Named && is_kindless {
        return Ok(None);
    }
    let read = read.map_err(|problems| manifest_files::refuse(file, &problems))?;
    Ok(Some(read))
}

fn bytes(file: &Path) -> crate::Result<Vec<u8>> {
    let typed = file.to_string_lossy();
    let is_autoscaler = flags::autoscaler_name(&typed) != typed;

    let bytes = manifest_files::read(file).map_err(|cause| FileError {
        file: file.to_owned(),
        cause,
        help: if is_autoscaler {
            ONLY_FILES.to_owned()
        } else {
            help_for_missing(file)
        },
    })?;
    Ok(bytes)
}

/// Reads the text of a scenario, which may still have problems.
fn read(file: &Path, bytes: &[u8]) -> crate::Result<Document> {
    let document = document(file, bytes).map_err(|refused| print_problems(file, &refused))?;
    print_notes(document.notes());
    Ok(document)
}

pub(super) fn document(file: &Path, bytes: &[u8]) -> Result<Document, Refused> {
    let folder = file.parent().unwrap_or_else(|| Path::new("."));
    let open = |named: &str| match built_in(file) {
        Some(_) => flyball_panel_engine::scenario_data(named),
        None => load::text(&folder.join(named)),
    };
    Document::read(bytes, &open)
}
