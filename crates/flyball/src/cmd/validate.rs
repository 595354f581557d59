//! `flyball validate`: checks the autoscalers in files with the rules of an API server.

use std::collections::BTreeSet;
use std::path::Path;

use flyball_api::gates::{Gate, Gates, Lack};
use flyball_core::release::Release;
use flyball_explain::input::unread::SCALED_JOB;
use flyball_lint::rules::folder_not_checked::SCALED_JOB_NOT_CHECKED;
use flyball_manifest::keda::{self, SCALED_OBJECT};
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::resolve::read::mentions_autoscaler;
use flyball_manifest::source::is_source;
use flyball_manifest::{Checker, Fault, Problem, Report};
use flyball_render::Reading;
use flyball_render::cluster::is_autoscaler;
use flyball_render::unchecked::{TARGET_FIELD, Warning, empty_input, is_input, warnings};
use serde_json::{Value, json};

use crate::exit::{ManifestsRefused, NotChecked};
use crate::flags::OutputArgs;
use crate::manifest_files::{self, RenderArgs, Skipped};
use crate::{output, scenario_file};

/// Check HPAs in manifests as an API server does, and report each problem with its line and a fix. Also checks scenarios
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Exit codes: 0 passed; 2 wrong usage; 6 there are problems; 7 an autoscaler was not checked.")]
#[command(mut_arg("helm_set", |arg| arg.visible_alias("set")))]
pub(crate) struct Args {
    #[command(flatten)]
    manifests: manifest_files::ManifestArgs,

    #[command(flatten)]
    output: OutputArgs,

    #[command(flatten)]
    render: RenderArgs,
}

pub(crate) fn run(args: &Args) -> crate::Result<()> {
    let release = args.render.choice(None).release(None)?;
    let gates = args.manifests.gates(release);
    let checker = Checker::new(gates);
    let reading = Reading::new(&args.manifests.paths(), &args.render.options(), &|_| false);

    let mut unchecked = Unchecked::default();
    let groups = reading.clusters.iter().flat_map(|cluster| &cluster.groups);
    for object in groups.flatten() {
        let mut sides = object.value["spec"]["behavior"]
            .as_object()
            .into_iter()
            .flatten();
        unchecked.has_tolerance |= sides.any(|(_, rules)| !rules["tolerance"].is_null());
        unchecked.has_keda |= object.kind == SCALED_OBJECT;
    }

    let mut jobs = scaled_jobs(
        reading
            .clusters
            .iter()
            .flat_map(|it| it.groups.iter().flatten()),
    );
    let mut autoscalers = 0;
    let mut found = Vec::new();
    let mut skipped = Skipped::default();
    let mut partly_read = Vec::new();
    let mut has_input = false;
    for path in reading.files.iter().chain(reading.unreadable()) {
        let file = path.display().to_string();
        let mut report = match manifest_files::read(path) {
            Ok(bytes) => {
                let text = String::from_utf8_lossy(&bytes);
                unchecked.add(&text);

                let report = check(path, &bytes, &checker);
                has_input = has_input || report.autoscalers > 0 || is_input(&bytes);
                if text.contains(SCALED_JOB) {
                    jobs.extend(scaled_jobs(&Contents::read(&file, &bytes).objects));
                }
                if is_partly_read(&text, &report) {
                    partly_read.push((file.clone(), text.into_owned()));
                }
                report
            }
            Err(error) => Report::of_unreadable(&error),
        };
        let others = std::mem::take(&mut report.skipped);
        args.manifests
            .sort(path, others, &mut report.problems, &mut skipped);
        autoscalers += report.autoscalers;
        for problem in report.problems {
            found.push((file.clone(), problem));
        }
    }

    let (rendered, unknown) = check_rendered(&reading, &checker, &mut found);
    autoscalers += rendered;

    let mut warnings = warnings(&reading, autoscalers > 0, &partly_read);
    warnings.extend(jobs);
    if warnings.is_empty() && found.is_empty() && !has_input {
        warnings.extend(empty_input(&reading, &args.manifests.paths()));
    }
    let is_warning = |note: &&String| warnings.iter().any(|one| one.message == **note);

    print(&found, args)?;
    let notes = reading.all_notes().chain(&unknown);
    manifest_files::notes(notes.filter(|note| !is_warning(note)));
    skipped.report();
    unchecked.print(release, gates);
    for Warning { path, message } in &warnings {
        output::to_stderr(output::harmless(&format!("{path}: warning: {message}")));
    }

    let problems = found.len();
    if problems > 0 {
        return Err(ManifestsRefused { problems }.into());
    }
    if !warnings.is_empty() {
        return Err(NotChecked(format!(
            "autoscalers checked: {autoscalers}, not checked: {}; remove the cause, or pipe the \
             rendered objects to `flyball validate -`",
            warnings.len()
        ))
        .into());
    }

    output::to_stderr(format_args!(
        "autoscalers checked: {autoscalers}, no problem"
    ));
    Ok(())
}

/// One warning for each file that has any.
fn scaled_jobs<'o>(objects: impl IntoIterator<Item = &'o Object>) -> BTreeSet<Warning> {
    let jobs = objects.into_iter().filter(|it| it.kind == SCALED_JOB);
    jobs.map(|it| Warning::new(&it.file, SCALED_JOB_NOT_CHECKED))
        .collect()
}

/// Whether a file may have more autoscalers than were checked.
fn is_partly_read(text: &str, report: &Report) -> bool {
    let has_skipped = !report.skipped.is_empty() && mentions_autoscaler(text);
    has_skipped || text.matches(TARGET_FIELD).count() > report.autoscalers
}

/// Adds the problems of overlays and charts. Returns how many autoscalers they have, and notes on those with unknown values.
fn check_rendered(
    reading: &Reading,
    checker: &Checker,
    found: &mut Vec<(String, Problem)>,
) -> (usize, BTreeSet<String>) {
    let mut autoscalers = 0;
    let mut unknown = BTreeSet::new();
    let mut seen = BTreeSet::new();

    for cluster in &reading.clusters {
        let objects = cluster.groups.iter().flatten();
        for object in objects {
            let is_autoscaler = is_autoscaler(object);
            if !is_autoscaler && !is_source(&object.api_version, &object.kind) {
                continue;
            }
            if let Some(note) = object.variable_note() {
                unknown.insert(note);
                continue;
            }

            autoscalers += usize::from(is_autoscaler);
            for (file, mut problem) in problems_of(object, checker) {
                if problem.line == 0 {
                    problem.advice = format!(
                        "{} (as rendered in {})",
                        problem.advice,
                        output::harmless(&cluster.name)
                    );
                }
                // Overlays share their bases.
                if seen.insert(output::problem(&file, &problem)) {
                    found.push((file, problem));
                }
            }
        }
    }
    (autoscalers, unknown)
}

/// What the files seem to have that only `flyball lint` checks.
#[derive(Default)]
struct Unchecked {
    has_keda: bool,
    has_tolerance: bool,
}

impl Unchecked {
    fn add(&mut self, text: &str) {
        self.has_keda |= text.contains("kind: ScaledObject");
        self.has_tolerance |= text.contains("tolerance");
    }

    fn print(&self, release: Option<Release>, gates: Gates) {
        if self.has_keda {
            manifest_files::note(
                "only the fields of ScaledObjects were checked; `flyball lint` also finds what KEDA would refuse",
            );
        }
        let is_dropped =
            !gates.enabled(Gate::ConfigurableTolerance) && !gates.lacks(Lack::ToleranceField);
        if let Some(release) = release.filter(|_| self.has_tolerance && is_dropped) {
            manifest_files::note(&format!(
                "Kubernetes {release} drops `tolerance` from an HPA without a warning; `flyball lint` shows where"
            ));
        }
    }
}

fn check(path: &Path, bytes: &[u8], checker: &Checker) -> Report {
    let mut report = scenario_file::check(path, bytes).unwrap_or_else(|| checker.check(bytes));
    if !manifest_files::may_be_input(bytes) {
        let unreadable = report
            .problems
            .extract_if(.., |one| one.fault == Fault::Unreadable);
        report.skipped.extend(unreadable);
    }

    if String::from_utf8_lossy(bytes).contains(SCALED_OBJECT) {
        let objects = Contents::read("", bytes).objects;
        let scaled = objects
            .iter()
            .filter(|one| one.kind == SCALED_OBJECT && one.variable_note().is_none());
        for object in scaled {
            report.autoscalers += 1;
            report.problems.extend(keda::problems(object.node()));
        }
    }
    report
}

fn print(found: &[(String, Problem)], args: &Args) -> crate::Result<()> {
    if !args.output.is_text() {
        let listed: Value = found
            .iter()
            .map(|(file, problem)| object(file, problem))
            .collect();
        return Ok(args.output.data(&listed)?);
    }
    for (file, problem) in found {
        output::line(output::problem(file, problem))?;
    }
    Ok(())
}

/// The problems of an autoscaler of an overlay or chart, each with the file that has the field.
fn problems_of(object: &Object, checker: &Checker) -> Vec<(String, Problem)> {
    let whole = object.whole();
    let problems = if object.kind == SCALED_OBJECT {
        keda::problems(object.node())
    } else if whole == object.value {
        checker.object(object.node())
    } else {
        checker.object(&object.node().with_value(&whole))
    };
    let traced = problems.into_iter().map(|mut problem| {
        let source = object.source_of(&problem.field);
        if object.is_rendered() {
            problem.line = source.place.line;
            problem.column = source.place.column;
        }
        (source.file.to_string(), problem)
    });
    traced.collect()
}

fn object(file: &str, problem: &Problem) -> Value {
    json!({
        "file": file,
        "line": problem.line,
        "column": problem.column,
        "object": problem.object,
        "field": problem.field,
        "type": problem.fault.to_string(),
        "message": problem.message,
        "help": problem.advice,
    })
}
