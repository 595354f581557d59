//! Makes a scenario from manifests and a load. If the manifests lack something, a value is assumed,
//! and a note says so.

pub mod age;
mod document;
mod load;
pub mod measured;
pub mod problems;
mod queue;
mod quota;
mod shares;
pub mod shown;
mod sources;
mod target;

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::TWIN;
use flyball_api::metric_kind::divided_times;
use flyball_api::options::names::{PAUSED_UNTIL, SCHEDULE};
use flyball_api::pod::running::RunningPods;
use flyball_api::simulation::annotations::{LARGEST_ZONE, Purpose, START_TIME, annotations_for};
use flyball_api::target::Reference;
use flyball_hpa::shown::ScaledBy;
use flyball_manifest::objects::Object;
use flyball_manifest::resolve::{Resolved, Scaler};
use flyball_manifest::{Problem, Target, keda};
use flyball_sim::Second;
use flyball_text::command_line::CommandLine;
use serde_json::{Value, json};
use thiserror::Error;

use super::keda::{Managed, loaded};
use super::load_argument::{Form, WATCHED, Wish, mark_change};
use super::metric::Metric;
use super::read::SERVER;
use super::unit::Seconds;
use load::Today;
use queue::Queue;
use shown::Shown;

pub use document::today;

/// The shortest run with a cron trigger or a schedule, in seconds.
const DAY: Second = 86_400;

/// A scenario, with notes on assumed values.
#[derive(Clone, Debug)]
pub struct Made {
    /// The scenario as in a file.
    pub scenario: Value,
    /// Assumed values, one sentence each.
    pub notes: Vec<String>,
}

/// Why a scenario can't be made from the manifests.
#[derive(Debug, Error)]
pub enum Missing {
    /// No load was given.
    #[error(
        "add a load: --load x3 (three times today's traffic), --load 900m (the cpu of all pods together, see `kubectl top pods`) or --load export.csv"
    )]
    Load,
    /// Something else is missing. The text asks for it.
    #[error("{0}")]
    Asked(String),
    /// An autoscaler or its target is invalid. The problems have the names of their files.
    #[error("the autoscaler or its target is invalid; problems: {}", .0.len())]
    Refused(Vec<(Arc<str>, Problem)>),
}

/// An autoscaler, converted to autoscaling/v2.
struct Autoscaler<'o> {
    /// What the user edits: an HPA or a ScaledObject.
    object: &'o Object,
    scaler: Scaler,
    hpa: Value,
    /// The ScaledObject, if the autoscaler is that of one.
    managed: Option<Managed>,
    scaled_by: ScaledBy,
}

impl Autoscaler<'_> {
    /// The load with the name that its metric has here.
    fn wish(&self, wish: &Wish) -> Wish {
        let managed = self.managed.as_ref();
        managed.map_or_else(|| wish.clone(), |managed| managed.wish(wish))
    }

    /// Whether the load is for one of its metrics.
    fn takes(&self, wish: &Wish) -> bool {
        let wish = self.wish(wish);
        let metrics = metrics(&self.hpa);
        metrics
            .iter()
            .any(|one| load::is_meant(&Metric::of(one), &wish))
    }
}

/// The note of a scenario in which a workload has the default delays of metrics-server.
pub const DELAYS: &str = "assuming the delays of metrics-server; --no-delays leaves them out";

/// The note of a scenario whose CPU is multiplied by a factor for the traffic.
const PROPORTIONAL: &str = "assuming that CPU grows in proportion to the traffic";

/// Makes a workload of each autoscaler, with the given loads. It has what the objects show of their cluster, such as the
/// start of pods and the flags of the controller; `shown.rs` adds that.
///
/// # Errors
/// There is no autoscaler or no load, an autoscaler is invalid, or its workload is missing.
pub fn scenario(objects: &[Object], wishes: &[Wish]) -> Result<Made, Missing> {
    let Resolved {
        scalers, mut notes, ..
    } = Resolved::of_objects(objects);
    let start = wishes.iter().find_map(Wish::start_time);
    let mut autoscalers = autoscalers(objects, scalers, start.as_deref())?;

    if wishes.is_empty() && autoscalers.iter().any(|one| !metrics(&one.hpa).is_empty()) {
        return Err(Missing::Load);
    }
    if autoscalers.len() > 1 && !wishes.iter().all(Wish::is_factor) {
        let names: Vec<_> = autoscalers
            .iter()
            .map(|found| match &found.scaler.namespace {
                Some(namespace) => format!("{namespace}/{}", found.object.name()),
                None => found.object.name().to_owned(),
            })
            .collect();
        return Err(Missing::Asked(format!(
            "this load is for one autoscaler, but there are {}: choose one with --hpa, give only the files of one, or use a factor such as --load x3",
            names.join(", ")
        )));
    }

    let pods = objects.iter().filter(|one| one.kind == "Pod");
    let running = RunningPods::new(pods.map(|pod| &pod.value));

    let shown = Shown::of(objects.iter().map(|one| &one.value));
    for found in &mut autoscalers {
        let ignored = shown::drop_ignored_options(&mut found.hpa, found.scaled_by);
        notes.extend(ignored.map(|why| format!("warning: {why}; so does this simulation")));
    }

    notes.extend(shared_targets(&autoscalers));
    let counted = quota::counted(objects);
    let mut rooms = quota::Rooms::new(&counted, &running);
    notes.extend(quota::shared(objects, &mut rooms));

    let mut workloads = Vec::new();
    let is_used = |wish| autoscalers.iter().any(|found| found.takes(wish));
    let is_used: Vec<_> = wishes.iter().map(is_used).collect();
    for found in &autoscalers {
        if let Some(managed) = &found.managed {
            notes.extend(notes_on_keda(found.object, managed));
        }
        notes.extend(notes_on_times(found.object));

        // A load for the metrics of one autoscaler is no mistake for its neighbours.
        let own = wishes.iter().zip(&is_used);
        let own = own.filter(|(wish, is_used)| !**is_used || found.takes(wish));
        let wishes: Vec<_> = own.map(|(wish, _)| found.wish(wish)).collect();
        let mut made = workload(objects, &running, shown, found, &wishes, &mut notes)?;

        let target = found.scaler.target;
        let status = target.map_or(&Value::Null, |it| &objects[it.object].value["status"]);
        notes.extend(quota::apply(&mut rooms, status, &mut made));
        workloads.push(made);
    }

    if workloads.iter().any(|one| one["scrape"] == shown.scrape()) {
        notes.extend(shown.window.is_none().then(|| DELAYS.to_owned()));
        notes.extend(shown.note_on_window());
    }

    let changes_traffic =
        |it: &Wish| it.is_factor() && it.metric.is_none() && it.form != Form::Times(1.0);
    if wishes.iter().any(changes_traffic) && workloads.iter().any(|it| !it["load"]["cpu"].is_null())
    {
        notes.push(PROPORTIONAL.to_owned());
    }

    let mut watched = wishes.iter().map(Wish::watched).max().unwrap_or(WATCHED);
    let mut managed = autoscalers.iter().filter_map(|one| one.managed.as_ref());
    let mut annotations = autoscalers
        .iter()
        .map(|one| &one.hpa["metadata"]["annotations"]);
    let follows_clock =
        managed.any(Managed::has_timetable) || annotations.any(|it| it[SCHEDULE].is_string());
    let has_pause =
        |one: &Autoscaler<'_>| one.hpa["metadata"]["annotations"][PAUSED_UNTIL].is_string();
    if let Some(question) = wishes.iter().find_map(|wish| wish.unclear_date.as_ref())
        && (follows_clock || autoscalers.iter().any(has_pause))
    {
        let why = format!("the autoscaler goes by the date, which is ambiguous in {question}");
        return Err(Missing::Asked(why));
    }
    if follows_clock && wishes.iter().all(|wish| wish.note.is_none()) {
        watched = DAY;
    }

    let mut scenario = json!({"duration": Seconds(watched).to_string(), "workloads": workloads});
    let scaled_by = autoscalers.iter().map(|one| one.scaled_by);
    notes.extend(shown.add_controller(&mut scenario, scaled_by));
    Ok(Made { scenario, notes })
}

/// A warning for each autoscaler whose target has another one. Each gets a workload of its own.
fn shared_targets(autoscalers: &[Autoscaler<'_>]) -> Vec<String> {
    let mut seen = BTreeMap::new();
    let shared = autoscalers.iter().filter_map(
        |Autoscaler {
             object,
             scaler,
             hpa,
             ..
         }| {
            let reference = &hpa["spec"]["scaleTargetRef"];
            let kind = reference["kind"].as_str()?;
            let name = reference["name"].as_str()?;
            let first = seen.insert(scaler.target_key(), object)?;
            let [one, other] =
                [first, object].map(|it| format!("{} ({})", it.name(), it.location("")));
            Some(format!(
                "warning: {one} and {other} both scale {kind} {name}, which does not work, \
                 and its pods count twice here; keep only one"
            ))
        },
    );
    shared.collect()
}

/// The manifest with the date of the load's first sample as the start of its clock, unless it has
/// its own.
fn dated(mut manifest: Value, start: Option<&str>) -> Value {
    let annotations = &manifest["metadata"]["annotations"];
    let has_clock = manifest["kind"] == keda::SCALED_OBJECT
        || [SCHEDULE, PAUSED_UNTIL]
            .iter()
            .any(|option| annotations[option].is_string());
    let can_be_set =
        manifest["metadata"].is_object() && (annotations.is_null() || annotations.is_object());
    if let Some(start) =
        start.filter(|_| has_clock && can_be_set && annotations[START_TIME].is_null())
    {
        manifest["metadata"]["annotations"][START_TIME] = start.into();
    }
    manifest
}

fn autoscalers<'o>(
    objects: &'o [Object],
    scalers: Vec<Scaler>,
    start: Option<&str>,
) -> Result<Vec<Autoscaler<'o>>, Missing> {
    let mut found = Vec::new();
    for scaler in scalers {
        let object = &objects[scaler.manifest];
        let refused = |problems: Vec<Problem>| {
            Missing::Refused(
                problems
                    .into_iter()
                    .map(|one| (object.file.clone(), one))
                    .collect(),
            )
        };

        let (hpa, managed) = if object.kind == keda::SCALED_OBJECT {
            let managed = Managed::read(&dated(object.value.clone(), start), objects);
            let managed = managed.map_err(|(field, message, advice)| {
                refused(vec![object.problem(&field, message, advice)])
            })?;
            (managed.hpa(), Some(managed))
        } else {
            (dated(second_version(object).map_err(refused)?, start), None)
        };
        found.push(Autoscaler {
            scaled_by: shown::scaled_by(scaler.hpa.map(|hpa| &objects[hpa])),
            object,
            scaler,
            hpa,
            managed,
        });
    }

    if !found.is_empty() {
        return Ok(found);
    }

    if let Some(job) = objects.iter().find(|object| object.kind == "ScaledJob") {
        return Err(Missing::Asked(format!(
            "{} is a ScaledJob, which Flyball doesn't support: KEDA starts its Jobs without an HPA",
            job.name()
        )));
    }

    let installers = ["Application", "ApplicationSet", "HelmRelease"];
    if let Some(one) = objects.iter().find(|it| installers.contains(&&*it.kind)) {
        return Err(Missing::Asked(format!(
            "the files have the {} {}, but not the manifests that it installs: give its chart or \
             the output of `helm template`, or name the autoscaler in the cluster, as in hpa/NAME",
            one.kind,
            one.name()
        )));
    }

    let example = objects.iter().find(|object| is_scalable(object));
    Err(Missing::Asked(example.map_or_else(
        || "the files have no autoscaler: add a HorizontalPodAutoscaler".to_owned(),
        |object| {
            let kind = &object.kind;
            let name = object.name();
            let command = CommandLine::new("kubectl get hpa")
                .arg(name)
                .fixed("-o yaml");
            format!(
                "the files have no autoscaler for {kind} {name}: add its \
                 HorizontalPodAutoscaler, for example from `{command}`"
            )
        },
    )))
}

/// A warning for each metric that is simulated as traffic, although it is a time.
fn notes_on_times(object: &Object) -> impl Iterator<Item = String> {
    divided_times(&object.value).into_iter().map(|field| {
        format!(
            "warning: {field} of {} seems to be a time, but is divided by the replicas like \
             traffic, so these results mislead; `flyball lint` says what to change",
            object.name()
        )
    })
}

/// What is wrong with a ScaledObject, what is left out, and what KEDA does alongside its
/// autoscaler.
fn notes_on_keda(object: &Object, managed: &Managed) -> Vec<String> {
    let problems = keda::problems(object.node()).into_iter();
    let problems = problems.map(|problem| (problem.field, problem.message, problem.advice));
    let remarks = problems.chain(managed.remarks());
    let remarks = remarks.map(|(_, message, advice)| match advice.as_str() {
        "" => message,
        advice => format!("{message}; {advice}"),
    });
    let notes = remarks.chain(managed.keda_notes());
    notes
        .map(|note| format!("{}: {note}", object.name()))
        .collect()
}

/// The autoscaler as autoscaling/v2, without the fields that a server adds.
fn second_version(object: &Object) -> Result<Value, Vec<Problem>> {
    let value = plain(&object.whole());
    let is_current = ["autoscaling/v2", TWIN];
    let text = value.to_string();
    let shifted = |problems: Vec<Problem>| {
        let problems = problems.into_iter();
        let placed = problems.map(|problem| Problem {
            line: object.line_of(&problem.field),
            column: 1,
            ..problem
        });
        placed.collect::<Vec<_>>()
    };

    if is_current.contains(&object.api_version.as_str()) {
        let report = SERVER.check(text.as_bytes());
        return if report.problems.is_empty() {
            Ok(value)
        } else {
            Err(shifted(report.problems))
        };
    }

    let converted = SERVER
        .convert(text.as_bytes(), Target::V2)
        .map_err(|report| shifted(report.problems))?;
    Ok(serde_json::from_str(&converted.text).unwrap_or(value))
}

/// The manifest without its status and the metadata that a server adds.
fn plain(value: &Value) -> Value {
    let mut annotations = annotations_for(value, Purpose::is_simulated);
    let zone = value["metadata"]["annotations"].get(LARGEST_ZONE);
    annotations.extend(zone.map(|share| (LARGEST_ZONE.to_owned(), share.clone())));

    let mut value = value.clone();
    if let Some(fields) = value.as_object_mut() {
        fields.remove("status");
    }
    if let Some(metadata) = value["metadata"].as_object_mut() {
        metadata.retain(|name, _| ["name", "namespace", "labels"].contains(&name.as_str()));
        if !annotations.is_empty() {
            metadata.insert("annotations".to_owned(), annotations.into());
        }
    }
    value
}

/// Whether an object of this or any other kind has a pod template, like a Deployment.
fn is_scalable(object: &Object) -> bool {
    let template = &object.value["spec"]["template"]["spec"];
    template["containers"].is_array() && object.kind != "Job" && object.kind != "DaemonSet"
}

/// A workload for a target that is not in the files, unless the result depends on its real
/// requests.
fn assumed_target(
    hpa: &Value,
    metrics: &[Value],
    wishes: &[Wish],
    notes: &mut Vec<String>,
) -> Result<Value, Missing> {
    let Reference { kind, name, .. } = Reference::read(&hpa["spec"]["scaleTargetRef"]);
    let reads_requests = metrics.iter().any(|one| Metric::of(one).reads_requests());
    if reads_requests && !wishes.iter().all(Wish::is_factor) {
        let command = CommandLine::new("kubectl get")
            .arg(format!("{}/{name}", kind.to_lowercase()))
            .fixed("-o yaml");
        return Err(Missing::Asked(format!(
            "add the manifest of {kind} {name}, for example from `{command}`: the autoscaler compares the usage of the pods with their requests"
        )));
    }
    notes.push(format!(
        "{kind} {name} is not in the files: assuming that each pod requests one core and 1Gi"
    ));
    Ok(target::assumed(kind, name, metrics))
}

fn workload(
    objects: &[Object],
    running: &RunningPods<'_>,
    shown: Shown,
    found: &Autoscaler<'_>,
    wishes: &[Wish],
    notes: &mut Vec<String>,
) -> Result<Value, Missing> {
    let mut hpa = found.hpa.clone();
    let of_hpa = found
        .scaler
        .hpa
        .map_or(&Value::Null, |hpa| &objects[hpa].value["status"]);
    let mut metrics = metrics(&hpa);

    let (arrivals, wishes): (Vec<_>, Vec<_>) =
        wishes.iter().cloned().partition(|wish| wish.jobs.is_some());
    let queue = arrivals
        .first()
        .map(|wish| Queue::of(wish, &hpa, &found.object.value, notes));
    let queue = queue.transpose()?;
    if let Some(queue) = &queue {
        queue.take_metrics(&mut metrics, &wishes)?;
    }
    let wishes = &wishes[..];

    let (mut deployment, status) = if let Some(target) = found.scaler.target {
        target::check(objects, target)?;
        let mut manifest = target::manifest(objects, target, notes);
        notes.extend(target::follow_pods(&mut manifest, running));
        notes.extend(target::correct_reference(
            &mut hpa,
            target.matched,
            &manifest,
        ));
        (manifest, &objects[target.object].value["status"])
    } else {
        (
            assumed_target(&found.hpa, &metrics, wishes, notes)?,
            &Value::Null,
        )
    };

    notes.extend(target::disabled(&hpa, &deployment).filter(|_| found.managed.is_none()));
    if let Some(namespace) = found.scaler.namespace.as_deref() {
        deployment["metadata"]["namespace"] = namespace.into();
        hpa["metadata"]["namespace"] = namespace.into();
    }

    target::add_availability(objects, &mut deployment);

    let least = hpa["spec"]["minReplicas"].as_i64().unwrap_or(1).max(1);
    let most = hpa["spec"]["maxReplicas"].as_i64().unwrap_or(1).max(least);
    let known = [
        &of_hpa["currentReplicas"],
        &status["replicas"],
        &deployment["spec"]["replicas"],
    ];
    let known = known
        .into_iter()
        .filter_map(Value::as_i64)
        .find(|size| *size > 0);

    let mut today = Today {
        name: hpa["metadata"]["name"]
            .as_str()
            .unwrap_or_default()
            .to_owned(),
        replicas: known.unwrap_or(least).clamp(least, most),
        running: status["replicas"].as_i64().filter(|pods| *pods > 0),
        hpa: &hpa,
        deployment: &deployment,
        measured_shares: shares::measured(objects, &deployment, &metrics),
        measured: &of_hpa["currentMetrics"],
        has_queue: queue.is_some(),
        notes,
    };

    let settled = wishes.iter().find_map(|wish| today.settled(&metrics, wish));
    let settled = settled.max(queue.as_ref().map(Queue::first_pods));
    if let Some(settled) = settled {
        today.replicas = settled.clamp(least, most);
    }
    let load = today.load(&metrics, wishes)?;

    let managed = found.managed.as_ref();
    let of_keda = managed.and_then(|managed| managed.first_size(settled == Some(0)));
    let replicas = of_keda.unwrap_or(today.replicas);
    deployment["spec"]["replicas"] = replicas.into();

    // A factor only multiplies a measured load.
    if wishes.iter().any(Wish::has_shape) && wishes.iter().all(|wish| wish.note.is_none()) {
        mark_change(&mut deployment);
    }

    let mut workload = json!({"load": load, "deployment": deployment, "hpa": hpa});
    if let Some(queue) = queue {
        queue.add_to(&mut workload);
    }
    if metrics.iter().any(|one| Metric::of(one).is_of_resource()) {
        workload["scrape"] = shown.scrape();
    }
    notes.extend(shown::add_startup(running, &mut workload));
    notes.extend(age::apply_metric_age(&found.object.value, &mut workload));
    notes.extend(sources::apply(objects, &mut workload));
    Ok(workload)
}

/// The metrics of an autoscaler that need a load, or the default of a server.
pub(super) fn metrics(hpa: &Value) -> Vec<Value> {
    match hpa["spec"]["metrics"].as_array() {
        Some(metrics) if !metrics.is_empty() => {
            let all = loaded(hpa).into_iter();
            all.filter(|one| !Metric::of(one).is_unmeasured()).collect()
        }
        _ => vec![
            json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}}}),
        ],
    }
}
