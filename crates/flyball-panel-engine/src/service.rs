//! Makes a scenario of dropped files, as `flyball simulate FILES --load EXPORT` does, and checks
//! them as `flyball lint` does. It reports what it has read and what it has assumed.

use std::io;

use flyball_api::InputError;
use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::simulation::annotations::ACCEPTABLE_WAIT;
use flyball_api::simulation::values::{parse_job_time, parse_jobs_per_pod, parse_wait};
use flyball_core::release::{self, Release};
use flyball_explain::evidence::period::unused::UnusedPeriods;
use flyball_explain::input::export::manifests::manifests_of_bundle;
use flyball_explain::input::export::minor_version;
use flyball_manifest::change::owner::copy_owner;
use flyball_manifest::objects::Object;
use flyball_manifest::resolve::read::FileOrigin;
use flyball_manifest::resolve::{Resolved, Scaler, read as reader};
use flyball_manifest::yaml;
use flyball_scenario::loads::{Meaning, Reading};
use flyball_scenario::scenario::load_argument::arrivals::QueueArgument;
use flyball_scenario::scenario::load_argument::doubts::LoadDoubts;
use flyball_scenario::scenario::load_argument::{Wish, Wishes};
use flyball_scenario::scenario::of_manifests::problems::{MADE, placed};
use flyball_scenario::scenario::of_manifests::{self, Missing};
use flyball_scenario::scenario::read::{Document, Refused};
use flyball_scenario::scenario::workers::GivenWorkers;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::background::Background;
use crate::file::{self, File};

/// The files, and the flags of `flyball simulate` for loads.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Question {
    files: Vec<File>,
    /// As `--load`, in addition to the exports among the files.
    load: Option<String>,
    /// One of the response's `autoscalers`. Default: all
    autoscaler: Option<String>,
    column: Option<String>,
    replicas: Option<String>,
    unit: Option<String>,
    factor: Option<f64>,
    /// As `--load-as`.
    meanings: Vec<String>,
    /// As the flags for a queue. With the time of a job, `load` or the export is its arrivals.
    job_time: Option<String>,
    jobs_per_pod: Option<String>,
    wait: Option<String>,
}

/// The response.
#[derive(Debug, Default, Serialize)]
pub(crate) struct ServiceResponse {
    /// What each file was taken for.
    roles: Vec<Role>,
    /// The names of the autoscalers in the manifests.
    autoscalers: Vec<String>,
    /// The scenario as YAML; `None` if there are problems.
    text: Option<String>,
    /// Whether its load is the recorded cpu of pods, which can't exceed their limits.
    is_recorded: bool,
    /// The time of second 0 in milliseconds since 1970, if an export has dates.
    start_ms: Option<i64>,
    /// Why the replicas of an export speak against the simulation.
    #[serde(skip_serializing_if = "Option::is_none")]
    contradiction: Option<String>,
    /// Whether a metric of the manifests is a backlog, so that the fields for a queue apply.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    has_backlog: bool,
    understood: Vec<String>,
    assumed: Vec<String>,
    problems: Vec<String>,
    /// As `flyball lint -o json` prints it; null without manifests.
    lint: Value,
    #[serde(skip)]
    background: Background,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum Role {
    Scenario,
    Manifests,
    Load,
}

impl Role {
    fn of(file: &File) -> Self {
        if reader::is_scenario(&file.bytes) {
            Self::Scenario
        } else if reader::mentions_kind(&String::from_utf8_lossy(&file.bytes)) {
            Self::Manifests
        } else {
            Self::Load
        }
    }
}

type Problems = Vec<String>;

/// The objects of all files, and what a bundle among them shows about its cluster.
#[derive(Default)]
struct Manifests {
    objects: Vec<Object>,
    periods: UnusedPeriods,
    minor_version: Option<u8>,
}

/// Reads the files.
pub(crate) fn read(question: &Question) -> ServiceResponse {
    let mut answer = ServiceResponse {
        roles: question.files.iter().map(Role::of).collect(),
        lint: question.lint(),
        ..ServiceResponse::default()
    };
    match answer.document(question) {
        Ok(document) if answer.roles.contains(&Role::Scenario) => {
            answer.text = Some(document.text());
        }
        Ok(document) => answer.text = Some(yaml::write(document.value())),
        Err(problems) => answer.problems = problems,
    }
    answer
}

impl Question {
    /// What the files show besides their scenario.
    pub(crate) fn background(&self) -> Result<Background, InputError> {
        let mut answer = ServiceResponse::default();
        answer
            .document(self)
            .map_err(|problems| problems.join("; "))?;
        Ok(answer.background)
    }

    fn with(&self, role: Role) -> impl Iterator<Item = &File> {
        self.files.iter().filter(move |file| Role::of(file) == role)
    }

    fn open(&self, name: &str) -> Result<String, String> {
        let found = self.files.iter().find(|file| file.name == name);
        let file = found.ok_or("it is not among the files; add it")?;
        let text = flyball_manifest::text::of_export(file.bytes.clone());
        text.ok_or_else(|| "it is not text; save it as CSV, or unpack it first".to_owned())
    }

    /// How the exports are read.
    fn reading(&self) -> Result<Reading, Problems> {
        let mut reading = Reading::default();
        if self.with(Role::Load).next().is_some() {
            let meanings = self.meanings.iter().map(|it| it.parse::<Meaning>());
            reading.meanings = meanings
                .collect::<Result<_, _>>()
                .map_err(|why| vec![why])?;
            reading.columns.extend(self.column.clone());
            reading.replicas.clone_from(&self.replicas);
            reading.unit.clone_from(&self.unit);
            reading.factor = self.factor.filter(|factor| *factor > 0.0);
        }
        Ok(reading)
    }

    /// The queue whose arrivals are the only one of these `loads`; `None` without the time of a job.
    fn queue(&self, loads: &[String]) -> Result<Option<QueueArgument>, Problems> {
        let Some(job_ms) = parsed(
            "the time of a job",
            self.job_time.as_deref(),
            parse_job_time,
        )?
        else {
            return Ok(None);
        };
        let [arrivals] = loads else {
            let why = "a queue needs its arrivals: give either the jobs per second, such as 2..10, or one export with them";
            return Err(vec![why.to_owned()]);
        };

        Ok(Some(QueueArgument {
            arrivals: arrivals.clone(),
            job_ms,
            workers: GivenWorkers {
                jobs_per_pod: parsed(
                    "the jobs per pod",
                    self.jobs_per_pod.as_deref(),
                    parse_jobs_per_pod,
                )?,
                ..GivenWorkers::default()
            },
        }))
    }

    fn lint(&self) -> Value {
        let names = self.with(Role::Manifests).map(|file| file.name.clone());
        let names: Vec<_> = names.collect();
        if names.is_empty() {
            return Value::Null;
        }
        let read = |name: &str| self.open(name).map(Vec::from).map_err(io::Error::other);
        let report = flyball_lint::lint(&names, &read, &flyball_lint::config::Config::default());
        flyball_lint::output::json::json(&report)
    }
}

impl ServiceResponse {
    fn document(&mut self, question: &Question) -> Result<Document, Problems> {
        let open = |name: &str| question.open(name);
        if let Some(file) = question.with(Role::Scenario).next() {
            let read = Document::read(&file.bytes, &open);
            let document = read.map_err(|refused| sentences(&file.name, &refused))?;
            self.understood.extend_from_slice(document.notes());
            return self.finish(document, |refused| sentences(&file.name, refused));
        }

        let Manifests {
            mut objects,
            periods,
            minor_version,
        } = self.manifests(question)?;
        self.choose(&mut objects, question.autoscaler.as_deref());
        let reading = question.reading()?;
        let wishes = self.wishes(question, &reading, &objects)?;
        let mut made =
            of_manifests::scenario(&objects, &wishes).map_err(|missing| match missing {
                Missing::Refused(problems) => {
                    let problems = problems.iter();
                    problems
                        .map(|(name, it)| file::sentence(name, it))
                        .collect()
                }
                missing => vec![missing.to_string()],
            })?;
        self.assumed.extend_from_slice(&made.notes);

        for (index, scaler) in Resolved::of_objects(&objects).scalers.iter().enumerate() {
            let hpa = &mut made.scenario["workloads"][index]["hpa"];
            copy_owner(&objects[scaler.manifest].value, hpa);
        }

        let document = made.document(&wishes);
        let mut document = document.map_err(|refused| sentences(MADE, &refused))?;

        for (path, value) in periods.changes(document.value(), &mut self.assumed) {
            document.set(&path, value).map_err(|why| vec![why])?;
        }

        self.assumed.extend(minor_version.and_then(release::caveat));
        let release = minor_version.map(Release::nearest);
        if let Some(release) = release.filter(|it| *it != Release::DEFAULT) {
            document
                .set("controller.profile", release.name().into())
                .map_err(|why| vec![why])?;
        }

        if let Some(wait) = parsed("the acceptable wait", question.wait.as_deref(), parse_wait)? {
            let path = format!("workloads[0].hpa.metadata.annotations.{ACCEPTABLE_WAIT}");
            document
                .set(&path, format!("{wait}s").into())
                .map_err(|why| vec![why])?;
        }

        let doubts = LoadDoubts::of(document.value(), &wishes);
        self.assumed.extend(doubts.warnings);
        self.background = Background::of(objects.clone(), &wishes, reading.factor.is_some());
        self.background.loads.unit_doubt = doubts.unit;
        self.is_recorded = self.background.loads.measured_cpu.is_some();
        self.start_ms = self.background.loads.start_ms;

        let scenario = document.value().clone();
        let document = self.finish(document, |Refused(problems)| {
            let problems = problems.iter().map(|it| placed(&objects, &scenario, it));
            problems
                .map(|(name, it)| file::sentence(&name, &it))
                .collect()
        })?;

        let mut loads = self.background.loads.clone();
        let fit = loads.compare(&document, None);
        self.assumed.extend(fit.map(|it| it.to_string()));
        self.contradiction = loads.contradiction;
        Ok(document)
    }

    fn manifests(&mut self, question: &Question) -> Result<Manifests, Problems> {
        let mut all = Manifests::default();
        for File { name, bytes } in question.with(Role::Manifests) {
            // People drop whole folders, too.
            let read = reader::objects(name, bytes, FileOrigin::Found);
            let read = read.map_err(|problems| sentences(name, &Refused(problems)))?;
            self.assumed.extend([read.templates, read.notes].concat());

            let version = read.objects.iter().find_map(|it| minor_version(&it.value));
            all.minor_version = all.minor_version.or(version);
            all.periods.extend(UnusedPeriods::of_objects(&read.objects));
            all.objects
                .extend(manifests_of_bundle(read.objects, &mut self.assumed));
        }

        let copies = Resolved::of_objects(&all.objects).remove_copies(&mut all.objects);
        self.assumed.extend(copies);
        Ok(all)
    }

    /// Lists the autoscalers, and removes all but the `wanted` one, if the objects have that.
    fn choose(&mut self, objects: &mut Vec<Object>, wanted: Option<&str>) {
        let scalers = Resolved::of_objects(objects).scalers;
        let name = |scaler: &Scaler| {
            let name = objects[scaler.manifest].name();
            let namespace = scaler.namespace.as_ref();
            namespace.map_or_else(|| name.to_owned(), |it| format!("{it}/{name}"))
        };
        self.autoscalers = scalers.iter().map(name).collect();

        let named = scalers.iter().zip(&self.autoscalers);
        let others: Vec<_> = named
            .filter(|(_, name)| Some(name.as_str()) != wanted)
            .collect();
        if others.len() < scalers.len() {
            let others = others
                .iter()
                .flat_map(|(it, _)| [Some(it.manifest), it.hpa]);
            let others: Vec<_> = others.collect();
            let mut indices = 0..;
            objects.retain(|_| !others.contains(&indices.next()));
        }
    }

    fn wishes(
        &mut self,
        question: &Question,
        reading: &Reading,
        objects: &[Object],
    ) -> Result<Vec<Wish>, Problems> {
        let exports = question.with(Role::Load).map(|file| file.name.clone());
        let mut texts: Vec<_> = exports.collect();
        texts.extend(question.load.clone());

        let today = of_manifests::today(objects);
        let hpa = &today["workloads"][0]["hpa"];
        let mut metrics = hpa["spec"]["metrics"].as_array().into_iter().flatten();
        self.has_backlog = metrics.any(|it| MetricKind::of(it, hpa) == MetricKind::Backlog);

        let queue = question.queue(&texts)?;
        if texts.is_empty() {
            texts.push("x3".to_owned());
            self.assumed
                .push("there is no load yet: the traffic triples".to_owned());
        }

        let open = |name: &str| question.open(name);
        let wishes = match queue {
            Some(queue) => queue.wish(&today, reading, &open).map(|it| vec![it]),
            None => Wishes::new(&texts, reading, &open)
                .for_manifests(&today)
                .map_err(InputError::new),
        };
        let wishes = wishes.map_err(|error| vec![error.to_string()])?;

        for wish in &wishes {
            let mut notes = wish.notes().cloned();
            self.understood.extend(notes.next());
            self.assumed.extend(notes);
        }

        Ok(wishes)
    }

    /// Checks the scenario, shortens it to what the web UI can run, and describes its workloads.
    fn finish(
        &mut self,
        mut document: Document,
        in_words: impl Fn(&Refused) -> Problems,
    ) -> Result<Document, Problems> {
        let scenario = document.scenario().map_err(|refused| in_words(&refused))?;
        self.background
            .shorten(&mut document)
            .map_err(|why| vec![why.0])?;
        if self.background.duration.is_some() {
            let note =
                "the chart shows the first seven days; the search for better settings takes all";
            self.assumed.push(note.to_owned());
        }
        let scaled = scenario.workloads.iter().filter(|it| !it.hpa.is_null());
        let described = scaled.map(|workload| describe(&workload.deployment, &workload.hpa));
        self.understood.splice(0..0, described);
        Ok(document)
    }
}

/// The value of a field that may be empty.
fn parsed<T>(
    what: &str,
    text: Option<&str>,
    parse: fn(&str) -> Result<T, InputError>,
) -> Result<Option<T>, Problems> {
    text.map(parse)
        .transpose()
        .map_err(|why| vec![format!("{what}: {why}")])
}

fn sentences(file: &str, Refused(problems): &Refused) -> Problems {
    problems.iter().map(|it| file::sentence(file, it)).collect()
}

fn title(object: &Value) -> String {
    let [kind, name] = [&object["kind"], &object["metadata"]["name"]].map(Value::as_str);
    format!("{} {}", kind.unwrap_or_default(), name.unwrap_or_default())
}

fn describe(workload: &Value, hpa: &Value) -> String {
    let replicas = |field: &Value| field.as_i64().unwrap_or(1);
    format!(
        "{} is scaled between {} and {} replicas, and starts with {}",
        title(workload),
        replicas(&hpa["spec"]["minReplicas"]),
        replicas(&hpa["spec"]["maxReplicas"]),
        replicas(&workload["spec"]["replicas"]),
    )
}
