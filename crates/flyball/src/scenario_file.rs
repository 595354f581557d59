//! Reads the arguments of `simulate`, `tune` and `panel`: scenario files, names of built-in
//! scenarios, or manifests or objects of a cluster with a load. Prints problems in the format of `validate`.

mod cluster;
mod fields;
mod load;
mod manifests;
mod measure;
mod names;
mod units;

use std::path::{Path, PathBuf};

use flyball_explain::share;
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::resolve::read::{self as reader, FileOrigin, Manifests, is_scenario};
use flyball_manifest::resolve::{Entry, Resolved};
use flyball_manifest::{Fault, Problem, Report};
use flyball_sim::figures::Yardstick;
use flyball_sim::internal::{Assumption, Start};
use flyball_sim::scenario::{Document, Refused, Scenario, Wish};
use flyball_sim::sweep::{self, Axis};
use flyball_sim::tune::TuneError;

pub(crate) use self::load::LoadArgs;
use self::load::{Export, Loads};
pub(crate) use self::measure::{MeasureArgs, WeightArgs};
pub(crate) use self::names::manifest_of_workload;
use crate::cmd::lint::Linter;
use crate::connection::ClusterArgs;
use crate::exit::{FileError, ManifestsRefused, UsageError};
use crate::flags::{self, FileArgs, NameArgs};
use crate::manifest_files::Input;
use crate::release::{self, Named};
use crate::{manifest_files, output};

/// The advice for a user who has named an object of a cluster where only files are read.
const ONLY_FILES: &str = "only files are read here, so save the autoscaler first: flyball bundle hpa/NAME -n NAMESPACE > bundle.json";

const NO_CLUSTER: &str = "the flags for a cluster need the name of an autoscaler in place of files, such as hpa/web; \
    in files, --hpa NAMESPACE/NAME chooses one";

/// A scenario, with changes.
#[derive(Debug, clap::Args)]
#[command(mut_group("files", |files| files.required(true)))]
#[command(mut_arg("paths", |paths| paths.value_name("FILE|DIR|NAME|-").help("A scenario file, the name of a built-in scenario such as article-ramp, or manifests or hpa/NAME of a cluster with --load; - reads the standard input")))]
pub(crate) struct ScenarioArgs {
    #[command(flatten)]
    files: FileArgs,

    #[command(flatten)]
    load: LoadArgs,

    /// The autoscaler as NAME or NAMESPACE/NAME, if there are several
    #[arg(long, value_name = "NAME", value_parser = flags::autoscaler_name)]
    pub(crate) hpa: Option<String>,

    #[command(flatten)]
    cluster: ClusterArgs,

    #[command(flatten)]
    measure: MeasureArgs,

    /// Change a field or an option, such as target=60, min=4, tolerance=0, startup=45s, paused=down or spec.maxReplicas=20
    #[arg(long = "set", visible_alias = "option", value_name = "PATH=VALUE")]
    set: Vec<String>,

    /// Decide as this release of Kubernetes: 1.31 to 1.38, or cluster for that of a bundle. Also upstream (1.37.2), upstream-1.32 or
    /// fraction (not rounded)
    #[arg(long, value_name = "NAME", value_parser = release::profile)]
    profile: Option<Named>,
}

/// A scenario and its origin.
#[derive(Debug)]
pub(crate) struct Source {
    pub(crate) document: Document,
    pub(crate) origin: Origin,
    pub(crate) export: Export,
    /// That of the cluster, if the scenario is made of its objects or of a bundle.
    minor_version: Option<u8>,
}

#[derive(Debug)]
pub(crate) enum Origin {
    /// A scenario file.
    File(PathBuf),
    /// A built-in scenario.
    BuiltIn(String),
    /// The manifests from which it was made.
    Manifests(Vec<Object>),
}

impl ScenarioArgs {
    /// The only scenario, with its changes. What it assumes about manifests is added to `assumed`, and
    /// the paths of `swept` become those of the scenario.
    pub(crate) fn source(
        &self,
        assumed: &mut Vec<String>,
        swept: &mut [Axis],
    ) -> crate::Result<Source> {
        let mut sources = self.sources_assuming(assumed, swept)?;
        if sources.is_empty() {
            let why = "there is nothing to simulate in it: give manifests with an autoscaler, or a scenario";
            return Err(UsageError(why.to_owned()).into());
        }
        if sources.len() > 1 {
            let found = sources.len();
            let why =
                format!("there are {found} scenarios: give one; --compare FILE runs a second one");
            return Err(UsageError(why).into());
        }
        Ok(sources.remove(0))
    }

    /// All scenarios, with their changes. What they assume about manifests is added to `assumed`.
    pub(crate) fn sources(&self, assumed: &mut Vec<String>) -> crate::Result<Vec<Source>> {
        self.sources_assuming(assumed, &mut [])
    }

    /// Whether the arguments name an autoscaler of a cluster.
    pub(crate) fn reads_cluster(&self) -> bool {
        self.live_name().is_some()
    }

    /// The flags with which kubectl reaches the same cluster.
    pub(crate) fn kubectl_flags(&self) -> Vec<String> {
        self.cluster.config.kubectl_flags()
    }

    fn live_name(&self) -> Option<NameArgs> {
        cluster::named(self.files.only_arguments()?)
    }

    fn sources_assuming(
        &self,
        assumed: &mut Vec<String>,
        swept: &mut [Axis],
    ) -> crate::Result<Vec<Source>> {
        let loads = Loads::new(&self.load);
        let hpa = self.hpa.as_deref();

        let mut read = match self.live_name() {
            Some(name) => {
                let live = cluster::read(&name, &self.cluster)?;
                vec![of_objects(
                    live.objects,
                    live.minor_version,
                    &loads,
                    assumed,
                )?]
            }
            None if self.cluster.is_given() => return Err(UsageError(NO_CLUSTER.to_owned()).into()),
            None => read_files(&self.files.paths(), &loads, hpa, assumed)?,
        };

        if !assumed.is_empty() && !self.set.is_empty() {
            assumed.push("these notes describe the manifests before --set".to_owned());
        }
        for (source, _) in &mut read {
            self.apply_changes(source, swept)?;
        }
        let mut sources = reviewed(read, &loads, assumed);

        let choice = self.load.render.choice(self.profile);

        for source in &mut sources {
            let Source {
                document,
                minor_version,
                ..
            } = source;
            let has_own = !document.value()["controller"]["profile"].is_null();
            if (self.profile.is_some() || !has_own)
                && let Some(profile) = choice.scenario_profile(choice.release(*minor_version)?)
            {
                document
                    .set("controller.profile", profile.into())
                    .map_err(UsageError)?;
            }
        }
        Ok(sources)
    }

    /// Applies `--set`. A problem that the scenario did not have before is reported for the flag, and not for a line of a file.
    /// The paths of `swept` become those of the scenario.
    fn apply_changes(&self, source: &mut Source, swept: &mut [Axis]) -> crate::Result<()> {
        if self.set.is_empty() {
            return Ok(fields::resolve(source, self.hpa.as_deref(), swept)?);
        }
        let unchanged = source.document.clone();

        // All are resolved together, because one of them can change the version or the kind of the autoscaler.
        let mut changes = swept.to_vec();
        for text in &self.set {
            let (path, value) = text
                .split_once('=')
                .ok_or_else(|| UsageError(format!("--set {text}: write PATH=VALUE")))?;
            changes.push(Axis {
                path: path.to_owned(),
                values: vec![sweep::scalar(value)],
            });
        }
        fields::resolve(source, self.hpa.as_deref(), &mut changes)?;

        for Axis { path, mut values } in changes.split_off(swept.len()) {
            if path.ends_with("deployment.spec.replicas") {
                source.export.start = Start::Fixed;
            }

            let result = source.document.set(&path, values.remove(0));
            result.map_err(|why| UsageError(format!("--set {why}")))?;
        }
        swept.clone_from_slice(&changes);

        match source.document.scenario() {
            Err(refused) if unchanged.scenario().is_ok() => Err(refuse_flag(
                &format!("--set {}", self.set.join(" --set ")),
                &refused,
            )),
            _ => Ok(()),
        }
    }

    /// For each autoscaler of a scenario, whether its results are wanted.
    pub(crate) fn wanted(&self, scenario: &Scenario) -> impl Iterator<Item = bool> {
        let hpas = scenario.workloads.iter().map(|workload| &workload.hpa);
        hpas.filter(|hpa| !hpa.is_null())
            .map(|hpa| self.hpa.is_none() || names::selects(self.hpa.as_deref(), hpa))
    }

    /// The number of autoscalers whose results are wanted. The error: `--hpa` names none of them.
    pub(crate) fn count(&self, scenario: &Scenario) -> Result<usize, TuneError> {
        let known: Vec<_> = autoscaler_names(scenario).map(str::to_owned).collect();
        match (
            self.wanted(scenario).filter(|is_wanted| *is_wanted).count(),
            self.hpa.clone(),
        ) {
            (0, Some(wanted)) => Err(TuneError::Autoscaler { wanted, known }),
            (count, _) => Ok(count),
        }
    }

    /// The index of the first autoscaler whose results are wanted. The error is that of [`Self::count`].
    pub(crate) fn first_wanted(&self, scenario: &Scenario) -> Result<usize, TuneError> {
        self.count(scenario)?;
        Ok(self
            .wanted(scenario)
            .position(|is_wanted| is_wanted)
            .unwrap_or(0))
    }

    /// Checks the same files as `flyball lint` would without a configuration.
    pub(crate) fn linter(&self) -> std::io::Result<Linter> {
        let options = self.load.render.options();
        Linter::of_paths(self.files.paths(), options, flyball_lint::Config::default())
    }

    /// What overload is, and what pods cost.
    pub(crate) fn yardstick(&self, source: &Source) -> Yardstick {
        self.measure.yardstick(source.export.is_usage)
    }

    /// Another scenario with the same load.
    pub(crate) fn other(&self, file: &Path) -> crate::Result<Scenario> {
        let sources = with_assumptions(|assumed| {
            read_all(&[file.to_owned()], &self.load, self.hpa.as_deref(), assumed)
        })?;
        let first = sources.into_iter().next();
        let nothing = || UsageError(format!("{} has no scenario", file.display()));
        first.ok_or_else(nothing)?.scenario()
    }
}

impl Source {
    /// Checks the scenario and returns it.
    pub(crate) fn scenario(&self) -> crate::Result<Scenario> {
        let scenario = self.document.scenario().map_err(|Refused(problems)| {
            for problem in &problems {
                output::to_stderr(self.text(problem));
            }
            let problems = problems.len();
            ManifestsRefused { problems }
        })?;
        for doubt in self.document.doubts(&scenario) {
            output::to_stderr(format_args!("note: {}", self.text(&doubt)));
        }
        Ok(scenario)
    }

    /// A problem with its place in the user's files.
    fn text(&self, problem: &Problem) -> String {
        match &self.origin {
            Origin::File(file) => output::problem(&file.display().to_string(), problem),
            Origin::BuiltIn(name) => output::problem(name, problem),
            Origin::Manifests(objects) => {
                let (file, problem) = manifests::placed(objects, self.document.value(), problem);
                output::problem(&file, &problem)
            }
        }
    }
}

fn autoscaler_names(scenario: &Scenario) -> impl Iterator<Item = &str> {
    scenario
        .workloads
        .iter()
        .filter_map(|workload| workload.hpa["metadata"]["name"].as_str())
}

/// The scenario in a file. For manifests without a load, the traffic triples.
pub(crate) fn scenario(file: &Path, load: &LoadArgs) -> crate::Result<Scenario> {
    let sources = watched(&[file.to_owned()], load)?;
    let [source] = sources.as_slice() else {
        return Err(UsageError(format!("{} is not one scenario", file.display())).into());
    };
    source.scenario()
}

/// Like [`sources`], but without a load the traffic of manifests triples.
pub(crate) fn watched(paths: &[PathBuf], load: &LoadArgs) -> crate::Result<Vec<Source>> {
    let found = sources(paths, load);
    let is_loadless =
        |error: &crate::CommandError| error.downcast_ref::<manifests::NoLoad>().is_some();
    match found {
        Err(error) if is_loadless(&error) => {
            output::to_stderr(
                "no load was given: assuming that the traffic triples within five minutes",
            );
            let mut load = load.clone();
            load.texts.push("x3".to_owned());
            sources(paths, &load)
        }
        found => found,
    }
}

/// The scenarios at these paths. All manifests together make one scenario.
pub(crate) fn sources(paths: &[PathBuf], load: &LoadArgs) -> crate::Result<Vec<Source>> {
    with_assumptions(|assumed| read_all(paths, load, None, assumed))
}

/// Like [`sources`]. Of manifests, only the workload of the autoscaler `hpa` is used.
fn read_all(
    paths: &[PathBuf],
    load: &LoadArgs,
    hpa: Option<&str>,
    assumed: &mut Vec<String>,
) -> crate::Result<Vec<Source>> {
    let loads = Loads::new(load);
    let read = read_files(paths, &loads, hpa, assumed)?;

    Ok(reviewed(read, &loads, assumed))
}

/// Warns about loads that don't fit their scenarios, and adds the times that are assumed for manifests. Both depend on `--set`, so this
/// comes last.
fn reviewed(
    read: Vec<(Source, Vec<Wish>)>,
    loads: &Loads<'_>,
    assumed: &mut Vec<String>,
) -> Vec<Source> {
    let review = |(mut source, wishes): (Source, Vec<Wish>)| {
        source.export.doubts_unit = loads.doubt(&source.document, &wishes);

        if let Origin::Manifests(_) = source.origin {
            let scenario = source.document.value();
            let times = [
                Assumption::of_load(scenario),
                Assumption::of_startup(scenario),
            ];
            let times = times.into_iter().flatten();
            assumed.extend(times.map(|it| format!("{}; {}", it.text, it.flag)));
        }
        source
    };
    read.into_iter().map(review).collect()
}

/// The scenarios in these files, each with its loads from the command line.
fn read_files(
    paths: &[PathBuf],
    loads: &Loads<'_>,
    hpa: Option<&str>,
    assumed: &mut Vec<String>,
) -> crate::Result<Vec<(Source, Vec<Wish>)>> {
    let mut sources = Vec::new();
    let mut objects = Vec::new();
    let mut is_manifest = false;
    let mut deployed = 0;
    let mut minor_version = None;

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
            let stored = (read.objects.iter()).find_map(|one| share::minor_version(&one.value));
            minor_version = minor_version.or(stored);
            objects.extend(share::as_manifests(read.objects));
        } else {
            let mut document = read(&file, &bytes)?;
            let wishes = loads.apply(&mut document)?;
            let source = Source {
                export: loads.finish(&mut document, &wishes)?,
                document,
                origin,
                minor_version: None,
            };
            sources.push((source, wishes));
        }
    }

    if is_manifest {
        let entries = objects.iter().enumerate();
        let entries = entries.map(|(index, one)| Entry::of_object(one, index < deployed));
        manifest_files::notes(&Resolved::new(entries).remove_copies(&mut objects));
        if let Some(name) = hpa {
            names::keep_autoscaler(&mut objects, name);
        }

        sources.push(of_objects(objects, minor_version, loads, assumed)?);
    }
    Ok(sources)
}

/// The scenario that is made of these objects, and its loads.
fn of_objects(
    objects: Vec<Object>,
    minor_version: Option<u8>,
    loads: &Loads<'_>,
    assumed: &mut Vec<String>,
) -> crate::Result<(Source, Vec<Wish>)> {
    let (mut document, wishes) = manifests::document(&objects, loads, assumed)?;
    let export = Export {
        start: Start::of_manifests(&wishes),
        ..loads.finish(&mut document, &wishes)?
    };

    let source = Source {
        document,
        origin: Origin::Manifests(objects),
        export,
        minor_version,
    };
    Ok((source, wishes))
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

/// The built-in scenario with this name, unless there is a file with the same name.
fn built_in(name: &Path) -> Option<(&'static str, &'static str)> {
    if name.exists() || name.as_os_str() == "-" {
        return None;
    }
    let wanted = name.to_str()?;
    let wanted = wanted.strip_prefix("scenarios/").unwrap_or(wanted);
    let wanted = wanted.strip_suffix(".yaml").unwrap_or(wanted);
    let mut known = flyball_panel::scenarios();
    known.find(|(name, _)| *name == wanted)
}

fn bytes(file: &Path) -> crate::Result<Vec<u8>> {
    let bytes = manifest_files::read(file).map_err(|cause| FileError {
        file: file.to_owned(),
        cause,
        help: help_for_missing(file),
    })?;
    Ok(bytes)
}

/// What the user may have meant by a file that can't be read.
fn help_for_missing(file: &Path) -> String {
    let typed = file.to_string_lossy();
    let is_object = flags::autoscaler_name(&typed).is_ok_and(|name| name != typed);
    if is_object {
        return ONLY_FILES.to_owned();
    }

    let stem = file.file_stem().unwrap_or_default().to_string_lossy();
    let mut names = flyball_panel::scenarios().map(|(name, _)| name);
    match names.find(|name| !stem.is_empty() && name.contains(&*stem)) {
        Some(near) => format!("did you mean {near}?"),
        None => {
            "name a file, or one of the built-in scenarios that `flyball simulate --help` lists"
                .to_owned()
        }
    }
}

/// The end of the help of `simulate`.
pub(crate) fn list_of_built_in() -> String {
    let names: Vec<_> = flyball_panel::scenarios().map(|(name, _)| name).collect();
    format!("Built-in scenarios: {}.", names.join(", "))
}

/// The problems of a scenario; `None` for any other file. Settings without an effect are printed as
/// notes, because they may be intended.
pub(crate) fn check(file: &Path, bytes: &[u8]) -> Option<Report> {
    if !is_scenario(bytes) {
        return None;
    }

    let checked = document(file, bytes).and_then(|document| {
        print_notes(document.notes());
        Loads::new(&LoadArgs::default()).doubt(&document, &[]);
        let scenario = document.scenario()?;
        Ok((document.doubts(&scenario), scenario))
    });

    let mut report = Report::default();
    match checked {
        Ok((doubts, scenario)) => {
            let is_twice = |doubt: &Problem| doubt.fault == Fault::DuplicateField;
            let (twice, doubts): (Vec<_>, Vec<_>) = doubts.into_iter().partition(is_twice);
            for doubt in &doubts {
                note(file, doubt);
            }
            report.problems = twice;
            report.autoscalers = scenario.autoscalers().len();
        }
        Err(Refused(problems)) => report.problems = problems,
    }
    Some(report)
}

/// Runs `work`, and then prints what it has assumed, also if it fails.
pub(crate) fn with_assumptions<T>(work: impl FnOnce(&mut Vec<String>) -> T) -> T {
    let mut assumed = Vec::new();
    let result = work(&mut assumed);

    print_notes(&assumed);
    result
}

/// Prints lines that have names from files.
fn print_notes(lines: &[String]) {
    for line in lines {
        output::to_stderr(output::harmless(line));
    }
}

fn note(file: &Path, doubt: &Problem) {
    let text = output::problem(&file.display().to_string(), doubt);
    output::to_stderr(format_args!("note: {text}"));
}

/// Reads the text of a scenario, which may still have problems.
fn read(file: &Path, bytes: &[u8]) -> crate::Result<Document> {
    let document = document(file, bytes).map_err(|refused| print_problems(file, &refused))?;
    print_notes(document.notes());
    Ok(document)
}

fn document(file: &Path, bytes: &[u8]) -> Result<Document, Refused> {
    let folder = file.parent().unwrap_or_else(|| Path::new("."));
    let open = |named: &str| match built_in(file) {
        Some(_) => flyball_panel::scenario_data(named),
        None => load::text(&folder.join(named)),
    };
    Document::read(bytes, &open)
}

/// Prints the problems of a scenario or of manifests. The returned error therefore has no message of its own.
pub(crate) fn print_problems(file: &Path, refused: &Refused) -> crate::CommandError {
    manifest_files::refuse(file, &refused.0).into()
}

/// Prints the problems that `flag`, a `--set` or `--sweep` with its value, has caused.
pub(crate) fn refuse_flag(flag: &str, refused: &Refused) -> crate::CommandError {
    for problem in &refused.0 {
        let without_line = Problem {
            line: 0,
            ..units::in_plain_words(problem.clone())
        };
        output::to_stderr(output::problem(flag, &without_line));
    }
    output::to_stderr(format_args!("    note: {}", fields::HELP));

    ManifestsRefused {
        problems: refused.0.len(),
    }
    .into()
}
