//! Finds settings of a scenario that have no effect. They are no errors in [`Document::scenario`],
//! because a metric without a load may be intended.

use std::collections::BTreeSet;

use flyball_api::autoscaling;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::names::{PAUSED_UNTIL, SCALE_DOWN_METRIC, SCHEDULE};
use flyball_api::options::schedule::Schedule;
use flyball_api::options::{Options, SYNC_PERIOD, sync_period_path};
use flyball_api::simulation::annotations::{Purpose, START_TIME, SimulationAnnotation};
use flyball_manifest::Problem;
use flyball_sim::clock;
use flyball_sim::clock::start_time;
use flyball_sim::scale_down::effective_options;
use flyball_sim::setup::Setup;
use jiff::tz::TimeZone;
use serde_json::{Value, json};

use super::Scenario;
use super::keda::{Managed, loaded};
use super::metric::Metric;
use super::model::seconds;
use super::read::problem;
use super::unit::Seconds;
use crate::scenario::read::Document;

/// A curve of a load, with its path.
struct Curve<'v> {
    path: String,
    value: &'v Value,
}

/// The field of a queue, which a metric of any type can read.
const ANY_FIELD: &str = "";

/// A series of a load.
struct Series<'v> {
    /// The field of a metric that reads the series: `pods`, `object` or `external`.
    field: &'static str,
    name: &'v str,
    object: &'v str,
    labels: Option<&'v Value>,
    path: String,
}

impl Document {
    /// Probable mistakes, in the order of the workloads, each with its place and what to do.
    pub fn doubts(&self, scenario: &Scenario) -> Vec<Problem> {
        let doubt = |(path, message, advice): (String, String, String)| {
            problem(&self.written, &path, message, advice)
        };
        let mut doubts: Vec<_> = self.twice().into_iter().collect();
        doubts.extend(unscaled(scenario).map(doubt));
        doubts.extend(invalid_periods(scenario).map(doubt));
        doubts.extend(too_new(scenario).map(doubt));
        doubts.extend(refused_periods(scenario).map(doubt));
        doubts.extend(options(scenario).map(doubt));
        doubts.extend(scaled_objects(&self.value).into_iter().map(doubt));
        doubts.extend(unshared(scenario).map(doubt));
        doubts.extend(unread(scenario).into_iter().map(doubt));
        doubts.extend(out_of_time(scenario).into_iter().map(doubt));
        doubts
    }
}

type Doubt = (String, String, String);

/// The advice for a time after the end of the scenario.
const LONGER: &str = "write a longer duration, or an earlier time";

/// A scenario without an autoscaler, which has no results.
fn unscaled(scenario: &Scenario) -> Option<Doubt> {
    let mut workloads = scenario.workloads.iter();
    workloads.all(|workload| workload.hpa.is_null()).then(|| {
        let message = "no workload has an autoscaler, so there are no results".to_owned();
        let advice = "add hpa: with your HorizontalPodAutoscaler to a workload".to_owned();
        ("workloads".to_owned(), message, advice)
    })
}

/// Annotations for the sync period that the controller would ignore.
fn invalid_periods(scenario: &Scenario) -> impl Iterator<Item = Doubt> {
    let workloads = scenario.workloads.iter().enumerate();
    workloads.filter_map(|(index, workload)| {
        let hpa = autoscaling::stored(&workload.hpa).ok()?;
        let (message, advice) = Options::of(&hpa).problem()?;
        let path = format!("workloads[{index}].hpa.{}", sync_period_path(&hpa));
        Some((path, message, advice))
    })
}

/// Fields that the scenario's release of Kubernetes drops or refuses.
fn too_new(scenario: &Scenario) -> impl Iterator<Item = Doubt> {
    let release = scenario.release();
    let workloads = scenario.workloads.iter().enumerate();
    workloads.flat_map(move |(index, workload)| {
        let both =
            release.and_then(|release| Some((autoscaling::stored(&workload.hpa).ok()?, release)));
        let all = both.map(|(hpa, release)| flyball_hpa::release::unsupported(&hpa, release));
        all.into_iter().flatten().map(move |one| {
            let path = format!("workloads[{index}].hpa.{}", one.field);
            (path, one.message, one.advice)
        })
    })
}

/// HPAs with `spec.syncPeriodSeconds`, if the scenario names a release. Only a twin has that field there.
fn refused_periods(scenario: &Scenario) -> impl Iterator<Item = Doubt> {
    let release = scenario.release();
    let workloads = scenario.workloads.iter().enumerate();

    workloads.filter_map(move |(index, workload)| {
        let release = release.filter(|_| workload.hpa["apiVersion"] != autoscaling::TWIN)?;
        let seconds = workload.hpa["spec"]["syncPeriodSeconds"].as_i64()?;

        let path = format!("workloads[{index}].hpa.spec.syncPeriodSeconds");
        let message = format!(
            "Kubernetes {release} refuses this field; the simulation syncs every {seconds} s, \
             as Flyball's controller would"
        );
        let advice = format!("with Flyball's controller, use the annotation {SYNC_PERIOD}");
        Some((path, message, advice))
    })
}

/// Options that the controller would ignore or that a simulation leaves out, and the time that the others begin at.
fn options(scenario: &Scenario) -> impl Iterator<Item = Doubt> {
    let workloads = scenario.workloads.iter().enumerate();
    workloads.flat_map(|(index, workload)| {
        let hpa = autoscaling::stored(&workload.hpa).ok();
        let doubts = hpa.as_ref().map_or_default(of_options);
        doubts.into_iter().map(move |(name, message, advice)| {
            let path = format!("workloads[{index}].hpa.metadata.annotations.{name}");
            (path, message, advice)
        })
    })
}

/// Doubts about the options of one autoscaler. Their paths are the names of annotations.
fn of_options(hpa: &HorizontalPodAutoscaler) -> Vec<Doubt> {
    let keda = Setup::of(hpa).keda;
    let options = effective_options(hpa);
    let problems = options.problems.iter().cloned();
    let mut doubts: Vec<_> = problems
        .map(|one| (one.annotation, one.message, one.advice))
        .collect();

    for (name, text) in &hpa.metadata.annotations {
        let listed =
            SimulationAnnotation::named(name).filter(|it| it.purpose == Purpose::Experiment);
        if let Some(Err(advice)) = listed.map(|it| (it.check)(text)) {
            let message = "this value can't be used, so it has no effect".to_owned();
            doubts.push((name.clone(), message, advice.0));
        }
    }

    let name = match (
        &options.schedule,
        options.pause.and_then(|pause| pause.until),
    ) {
        (Some(_), _) => SCHEDULE,
        (None, Some(_)) => PAUSED_UNTIL,
        (None, None) => return doubts,
    };

    let given = hpa.metadata.annotations.get(START_TIME);
    if given.is_none_or(|text| clock::parse(text, TimeZone::UTC).is_none()) {
        let start = start_time(hpa, keda.as_ref(), &options).strftime("%A %Y-%m-%d %H:%M");
        let zone = options.schedule.as_ref().map_or("UTC", Schedule::zone);
        let advice = format!("for another time, write {START_TIME}: \"2026-03-02T06:30\"");
        doubts.push((
            name.to_owned(),
            format!("0:00 is {start} in {zone}"),
            advice,
        ));
    }
    doubts
}

/// The remarks on the ScaledObjects of a scenario as it is written.
fn scaled_objects(scenario: &Value) -> Vec<Doubt> {
    let mut doubts = Vec::new();
    let workloads = scenario["workloads"].as_array().into_iter().flatten();
    for (index, workload) in workloads.enumerate() {
        let managed = Managed::of(&workload["hpa"]).and_then(Result::ok);
        for (field, message, mut advice) in managed.iter().flat_map(Managed::remarks) {
            if advice.is_empty() {
                advice.push_str("check in your cluster what this changes");
            }
            doubts.push((format!("workloads[{index}].hpa.{field}"), message, advice));
        }
    }
    doubts
}

/// Several workloads with a limited number of places, each on nodes of its own.
fn unshared(scenario: &Scenario) -> Option<Doubt> {
    let nodes = scenario.workloads.iter().enumerate();
    let nodes = nodes.filter_map(|(index, workload)| Some((index, workload.nodes.as_ref()?)));
    let nodes: Vec<_> = nodes.collect();
    let has_pool = nodes.iter().any(|(_, nodes)| nodes.pool.is_some());
    let (index, _) = nodes.get(1).filter(|_| !has_pool)?;
    let message =
        "this workload has its own nodes, and does not share those of other workloads".to_owned();
    let advice =
        "if they share the places, add the same pool: NAME to the nodes of each".to_owned();
    Some((format!("workloads[{index}].nodes"), message, advice))
}

/// Metrics without a load, and loads without a metric.
fn unread(scenario: &Scenario) -> Vec<Doubt> {
    let workloads = || scenario.workloads.iter().enumerate();
    let series = workloads().flat_map(|(index, workload)| series(index, &workload.load));
    let series: Vec<_> = series.collect();

    let mut doubts = Vec::new();
    let mut read = BTreeSet::new();
    for (index, workload) in workloads() {
        let metrics = loaded(&workload.hpa);
        let has_only_timetables =
            metrics.is_empty() && workload.hpa["spec"]["metrics"][0].is_object();
        if workload.load.is_null() && !has_only_timetables {
            let message = "there is no load, so the pods use nothing".to_owned();
            let advice = "write load: {cpu: 900m}, or add --load x3".to_owned();
            doubts.push((format!("workloads[{index}]"), message, advice));
            continue;
        }

        for (number, written) in metrics.iter().enumerate() {
            let metric = Metric::of(written);
            let doubt = if metric.is_of_resource() {
                unused_resource(&metric, &workload.load)
            } else {
                unmatched(&metric, &series, &mut read)
            };
            let path = format!("workloads[{index}].hpa.spec.metrics[{number}]");
            doubts.extend(doubt.map(|(message, advice)| (path, message, advice)));
        }

        if let Some(name) = workload.hpa["metadata"]["annotations"][SCALE_DOWN_METRIC].as_str()
            && !["cpu", "memory"].contains(&name)
        {
            let written = json!({"type": "Pods", "pods": {"metric": {"name": name}}});
            let doubt = unmatched(&Metric::of(&written), &series, &mut read);
            let path = format!("workloads[{index}].hpa.metadata.annotations.{SCALE_DOWN_METRIC}");
            doubts.extend(doubt.map(|(message, advice)| (path, message, advice)));
        }
    }

    let series = series.into_iter().enumerate();
    let unread = series.filter(|(at, _)| !read.contains(at));
    doubts.extend(unread.map(|(_, one)| {
        let message = format!("no metric reads the load {}", one.name);
        let advice = "add a metric for it to spec.metrics, or remove the load".to_owned();
        (one.path, message, advice)
    }));
    doubts
}

/// Checks a resource metric: whether the load has the resource.
fn unused_resource(metric: &Metric<'_>, load: &Value) -> Option<(String, String)> {
    let name = metric.name;
    if metric.is_unmeasured() {
        let message =
            format!("metrics-server measures only cpu and memory, so the metric for {name} fails");
        return Some((
            message,
            "remove it, or use a metric of the type Pods".to_owned(),
        ));
    }
    let is_used = !load[name].is_null() || !load["each"][name].is_null();
    (!is_used).then(|| {
        let message = format!("the load has no {name}, so the pods use almost none");
        (message, format!("add load.{name}"))
    })
}

/// Checks that a metric finds a series. The indices of the series that it finds, or that only have
/// other labels, are added to `read`.
fn unmatched(
    metric: &Metric<'_>,
    series: &[Series<'_>],
    read: &mut BTreeSet<usize>,
) -> Option<(String, String)> {
    let name = metric.name;
    let selector = metric.selector();
    let is_named = |one: &Series<'_>| {
        let is_object = one.object.is_empty() || one.object == metric.object();
        [&metric.field, ANY_FIELD].contains(&one.field) && one.name == name && is_object
    };
    let is_meant = |one: &Series<'_>| selector.matches_with(|key| one.labels?.get(key)?.as_str());

    let named = series.iter().enumerate().filter(|(_, one)| is_named(one));
    let named: Vec<_> = named.collect();
    if named.iter().any(|(_, one)| is_meant(one)) {
        let meant = named.into_iter().filter(|(_, one)| is_meant(one));
        read.extend(meant.map(|(at, _)| at));
        return None;
    }

    read.extend(named.iter().map(|(at, _)| *at));
    let message = if named.is_empty() {
        format!("the load does not have the metric {name}, so the autoscaler can't read it")
    } else {
        let labels = named.iter().map(|(_, one)| match one.labels {
            Some(labels) => labels.to_string(),
            None => "no labels".to_owned(),
        });
        let labels = labels.collect::<Vec<_>>().join(", ");
        format!(
            "no series of {name} has the labels {selector}, so the autoscaler can't read it; the load has {labels}"
        )
    };
    let advice = "write the same name and labels in the load and in the metric".to_owned();
    Some((message, advice))
}

/// The series of a load that autoscalers find by name.
fn series(index: usize, load: &Value) -> Vec<Series<'_>> {
    let mut found = Vec::new();
    for field in ["pods", "external"] {
        let path = format!("workloads[{index}].load.{field}");
        collect(&mut found, field, "", &load[field], &path);
    }
    for (object, metrics) in load["objects"].as_object().into_iter().flatten() {
        let path = format!("workloads[{index}].load.objects.{object}");
        collect(&mut found, "object", object, metrics, &path);
    }
    for (name, queue) in load["queues"].as_object().into_iter().flatten() {
        let running = queue["runningMetric"].as_str().filter(|it| it != name);
        found.extend(
            [name.as_str()]
                .into_iter()
                .chain(running)
                .map(|metric| Series {
                    field: ANY_FIELD,
                    name: metric,
                    object: "",
                    labels: queue.get("labels"),
                    path: format!("workloads[{index}].load.queues.{name}"),
                }),
        );
    }
    found
}

fn collect<'v>(
    found: &mut Vec<Series<'v>>,
    field: &'static str,
    object: &'v str,
    metrics: &'v Value,
    path: &str,
) {
    for (name, value) in metrics.as_object().into_iter().flatten() {
        let one = |labels| Series {
            field,
            name,
            object,
            labels,
            path: format!("{path}.{name}"),
        };
        match value {
            Value::Array(list) => found.extend(list.iter().map(|item| one(item.get("labels")))),
            _ => found.push(one(None)),
        }
    }
}

/// Times after the end of the scenario, and intervals that end before they begin.
fn out_of_time(scenario: &Scenario) -> Vec<Doubt> {
    let end = scenario.duration;
    let mut doubts = Vec::new();
    for (index, workload) in scenario.workloads.iter().enumerate() {
        let at = |field: &str| format!("workloads[{index}].{field}");
        let scrapes = workload.scrape.iter();
        let gaps = scrapes.map(|scrape| (at("scrape.gaps"), &scrape.gaps));
        let odd = workload.odd_pods.iter().enumerate();
        let unready = odd.map(|(odd, pod)| (at(&format!("oddPods[{odd}].unready")), &pod.unready));
        for (path, times) in gaps.chain(unready) {
            let times = times.iter().enumerate();
            doubts.extend(times.filter_map(|(number, (from, to))| {
                without_effect(format!("{path}[{number}]"), *from, *to, end)
            }));
        }

        for (number, rollout) in workload.rollouts.iter().enumerate() {
            if *rollout > end {
                let path = at(&format!("rollouts[{number}]"));
                doubts.push((
                    path,
                    format!("{rollout} is after the end at {end}"),
                    LONGER.to_owned(),
                ));
            }
        }

        let mut curves = vec![Curve {
            path: at("load"),
            value: &workload.load,
        }];
        while let Some(Curve { path, value }) = curves.pop() {
            if let Some(late) = late(value, end) {
                doubts.push((
                    path,
                    format!("{late} after the end at {end}"),
                    LONGER.to_owned(),
                ));
                continue;
            }
            match value {
                Value::Object(fields) => curves.extend(fields.iter().map(|(name, value)| Curve {
                    path: format!("{path}.{name}"),
                    value,
                })),
                Value::Array(parts) if parts.first().is_some_and(Value::is_object) => {
                    let parts = parts.iter().enumerate();
                    curves.extend(parts.map(|(index, value)| Curve {
                        path: format!("{path}[{index}]"),
                        value,
                    }));
                }
                _ => {}
            }
        }
    }

    doubts
}

/// An interval that ends before it begins, or begins after the end of the scenario.
fn without_effect(path: String, from: Seconds, to: Seconds, end: Seconds) -> Option<Doubt> {
    if from >= to {
        let message = format!("it ends at {to}, before it begins at {from}, so it has no effect");
        return Some((path, message, format!("write [{to}, {from}]")));
    }
    let message = format!("it begins at {from}, after the end at {end}");
    (from > end).then(|| (path, message, LONGER.to_owned()))
}

/// Describes the part of a curve that is after the end of the scenario.
fn late(curve: &Value, end: Seconds) -> Option<String> {
    let end = f64::from(end.0);
    for (form, value) in curve.as_object()? {
        match form.as_str() {
            "ramp" | "spike" => {
                let start = &value["start"];
                if seconds(start)? > end {
                    return Some(format!("its {form} begins at {start},"));
                }
            }
            "steps" | "points" if curve["repeatSeconds"].is_null() => {
                let points = value.as_array()?;
                let time = |point: &Value| seconds(&point[0]).unwrap_or(0.0);
                // The first point after the end still determines the line up to it.
                let beyond = points.iter().filter(|point| time(point) > end).count();
                if beyond > usize::from(form == "points") {
                    return Some(format!("{beyond} of its {} values are", points.len()));
                }
            }
            _ => {}
        }
    }
    None
}
