//! Compares the simulator with the upstream controller: everything that each sync of a run has read
//! is written as a scenario for `conformance/oracle`, and the upstream controller must arrive at the
//! same recommendations and replica counts.
//!
//! Some scenarios are left out: options that differ from Kubernetes, and workloads that share pods,
//! because a simulated pod has no labels.

use std::io::{BufRead as _, BufReader, Write};
use std::path::Path;
use std::process::{Command, Stdio};
use std::thread;

use anyhow::{Context as _, Result, ensure};
use flyball_core::metric::Source;
use flyball_core::outcome::Action;
use flyball_core::pod::{Phase, ReadyState};
use flyball_core::step::Silent;
use flyball_core::time::Instant;
use flyball_scenario::scenario::{MissingPods, Profile, Scenario};
use flyball_sim::run::{Sync, Watcher, run as simulate};
use flyball_sim::seen::{Seen, SeenPod};
use flyball_sim::world::{Autoscaler, START, World};
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::report::{Tally, Verdict, difference};

/// One autoscaler of a run in the form that the program reads, with the simulator's results.
struct Question {
    name: String,
    scenario: Value,
    ours: String,
}

/// Gives every scenario that can be compared to `program`, the compiled `conformance/oracle`.
pub fn run(program: &Path, worlds: &[(String, Scenario)], out: &mut dyn Write) -> Result<Tally> {
    let results: Vec<_> = worlds
        .par_iter()
        .map(|(name, scenario)| questions(name, scenario))
        .collect();
    let questions: Vec<Question> = results
        .into_iter()
        .collect::<Result<Vec<_>>>()?
        .into_iter()
        .flatten()
        .collect();
    let answers = ask(program, &questions)?;
    let mut tally = Tally::default();
    for (question, answer) in questions.iter().zip(&answers) {
        let theirs = lines_of_genuine(answer);
        let verdict = if theirs == question.ours {
            Verdict::Passed
        } else {
            Verdict::Failed(difference(&theirs, &question.ours))
        };
        tally.count(&verdict);
        if let Verdict::Failed(difference) = verdict {
            let name = &question.name;
            writeln!(
                out,
                "{name}: differs (- the upstream controller, + the simulator)\n{difference}"
            )?;
        }
    }
    Ok(tally)
}

/// The program's results, in the order of the questions.
fn ask(program: &Path, questions: &[Question]) -> Result<Vec<Value>> {
    let mut child = Command::new(program)
        .arg("run")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .with_context(|| format!("cannot start {}", program.display()))?;
    let input = child.stdin.take();
    let output = child.stdout.take();
    let (mut input, output) = input.zip(output).context("the program has no pipes")?;
    // It writes results while it reads.
    let answers = thread::scope(|scope| {
        scope.spawn(move || {
            // If the program stops reading, there are too few results, which is noticed below.
            let mut lines = questions.iter().map(|question| &question.scenario);
            lines.try_for_each(|line| writeln!(input, "{line}"))
        });
        let lines = BufReader::new(output).lines();
        lines
            .map(|line| Ok(serde_json::from_str(&line?)?))
            .collect::<Result<Vec<Value>>>()
    })?;
    let status = child.wait()?;
    ensure!(
        status.success() && answers.len() == questions.len(),
        "{} of {} questions answered, then {status}",
        answers.len(),
        questions.len()
    );
    Ok(answers)
}

/// One line for each sync: the time, the replicas before and after, and the recommendation.
fn line(at: i64, before: i64, after: i64, proposal: Option<i64>) -> String {
    let proposal = proposal.map_or_else(|| "nothing".to_owned(), |proposal| proposal.to_string());
    format!("{at} s: {before} -> {after}, {proposal} proposed\n")
}

fn lines_of_genuine(answer: &Value) -> String {
    let syncs = answer["out"]["tl"].as_array().into_iter().flatten();
    let lines = syncs.map(|sync| {
        let number = |key: &str| sync[key].as_i64().unwrap_or(-1);
        line(
            number("t") / 1000,
            number("b"),
            number("a"),
            sync["prop"][0].as_i64(),
        )
    });
    lines.collect()
}

/// The autoscalers of a scenario that the upstream controller can also decide about.
fn questions(name: &str, scenario: &Scenario) -> Result<Vec<Question>> {
    let controller = &scenario.controller;
    if !matches!(controller.profile, None | Some(Profile::Upstream))
        || controller.missing_pods == Some(MissingPods::Ignore)
    {
        return Ok(Vec::new());
    }
    let world = scenario.world()?;
    let syncs = vec![(Vec::new(), String::new()); world.autoscalers.len()];
    let mut notes = Notes {
        world: &world,
        seen: None,
        syncs,
    };
    simulate(&world, &mut notes);
    let seconds =
        |value: Option<flyball_scenario::scenario::unit::Seconds>| value.map(|value| value.0);
    let mut questions = Vec::new();
    for (autoscaler, (steps, ours)) in world.autoscalers.iter().zip(notes.syncs) {
        if !is_alone(&world, autoscaler) {
            continue;
        }
        let workload = &world.workloads[autoscaler.target];
        let mut spec = json!(autoscaler.hpa.spec);
        // Kubernetes 1.37 does not know this field; the flag has the same effect.
        if let Some(fields) = spec.as_object_mut() {
            fields.remove("syncPeriodSeconds");
        }
        let name = format!("{name}, {}", workload.name);
        let mut flags = json!({
            "period": autoscaler.period,
            "stab": seconds(controller.downscale_stabilization),
            "tol": controller.tolerance,
            "cpuInit": seconds(controller.cpu_initialization_period),
            "readyDelay": seconds(controller.initial_readiness_delay),
        });
        if let Some(flags) = flags.as_object_mut() {
            flags.retain(|_, flag| !flag.is_null());
        }
        let scenario = json!({
            "name": name,
            "flags": flags,
            "spec": spec,
            "r": workload.replicas,
            "ctr": containers(&workload.manifest),
            "steps": steps,
        });
        questions.push(Question {
            name,
            scenario,
            ours,
        });
    }
    Ok(questions)
}

/// Whether its selector matches only the pods of its target.
fn is_alone(world: &World, autoscaler: &Autoscaler) -> bool {
    let target = &world.workloads[autoscaler.target];
    let found = world.workloads.iter().filter(|workload| {
        workload.namespace == target.namespace && target.selector.matches(&workload.labels)
    });
    found.count() == 1
}

/// The containers of a Deployment's pods, with what they request.
fn containers(deployment: &Value) -> Value {
    let listed = deployment["spec"]["template"]["spec"]["containers"].as_array();
    let containers = listed.into_iter().flatten().map(|container| {
        let requests = &container["resources"]["requests"];
        let mut entry = json!({"n": container["name"]});
        for (key, resource) in [("cpu", "cpu"), ("mem", "memory")] {
            match &requests[resource] {
                Value::Null => {}
                Value::String(text) => entry[key] = json!(text),
                number => entry[key] = json!(number.to_string()),
            }
        }
        entry
    });
    containers.collect()
}

/// Records what each sync has read, and its result.
struct Notes<'w> {
    world: &'w World,
    seen: Option<Seen>,
    syncs: Vec<(Vec<Value>, String)>,
}

impl Watcher for Notes<'_> {
    type Voice = Silent;

    fn saw(&mut self, look: impl FnOnce() -> Seen) {
        self.seen = Some(look());
    }

    fn synced(&mut self, sync: Sync<'_, Silent>) {
        let Some(seen) = self.seen.take() else { return };
        let outcome = sync.outcome;
        let before = seen.scale.spec;
        let after = match outcome.action {
            Action::None => before,
            _ => outcome.status.desired,
        };
        let proposal = outcome.recommendation.as_ref().map(|best| best.replicas);
        let (steps, ours) = &mut self.syncs[sync.autoscaler];
        steps.push(step(
            &self.world.autoscalers[sync.autoscaler],
            &seen,
            sync.at.into(),
        ));
        ours.push_str(&line(
            sync.at.into(),
            before.into(),
            after.into(),
            proposal.map(i64::from),
        ));
    }
}

/// Everything that one sync reads.
fn step(autoscaler: &Autoscaler, seen: &Seen, now: i64) -> Value {
    let mut step = json!({"sr": seen.scale.status, "ext": {}, "obj": {}});
    let mut pods: Vec<Value> = Vec::new();
    for (metric, read) in autoscaler.policy.metrics.iter().zip(&seen.metrics) {
        if pods.is_empty() {
            pods = read.pods.iter().map(|one| pod(one, now)).collect();
        }
        let one_each = pods.iter_mut().zip(&read.pods);
        match &metric.source {
            Source::Object { name, .. } => {
                if let [value] = read.totals.as_slice() {
                    step["obj"][&**name] = json!(value);
                }
            }
            Source::External { name, .. } if !read.totals.is_empty() => {
                step["ext"][&**name] = json!(read.totals);
            }
            Source::Pods { name } => {
                for (entry, pod) in one_each {
                    if let Some(sample) = &pod.sample {
                        entry["v"][&**name] = json!(sample.value);
                    }
                }
            }
            Source::Resource { resource } | Source::ContainerResource { resource, .. } => {
                for (entry, pod) in one_each {
                    for (container, used) in &pod.containers {
                        // Cpu in thousandths, and memory in whole bytes.
                        let place = &mut entry["u"][&**container];
                        if place.is_null() {
                            *place = json!([0, 0]);
                        }
                        match &**resource {
                            "cpu" => place[0] = json!(used),
                            _ => place[1] = json!(used / 1000),
                        }
                    }
                }
            }
            Source::External { .. } | Source::Unknown { .. } => {}
        }
    }
    step["pods"] = pods.into();
    step
}

/// A pod in the format of the scenario, with the age of its sample.
fn pod(pod: &SeenPod, now: i64) -> Value {
    let second = |at: Instant| (at.0 - START.0) / 1000;
    let facts = &pod.facts;
    let mut entry = json!({
        "ph": if facts.phase == Phase::Running { "Running" } else { "Pending" },
        "del": facts.terminating,
        "rdy": facts.ready.as_ref().map(|ready| ready.state == ReadyState::True),
    });
    match facts.start {
        Some(start) => entry["st"] = json!(second(start)),
        None => entry["nost"] = json!(true),
    }
    if let Some(ready) = &facts.ready {
        entry["rt"] = json!(second(ready.since));
    }
    if let Some(sample) = &pod.sample {
        entry["age"] = json!(now - second(sample.timestamp));
        entry["win"] = json!(sample.window.whole_seconds());
    }
    entry
}
