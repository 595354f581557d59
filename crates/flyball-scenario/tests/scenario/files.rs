//! Tests with the scenarios of the project, and the errors for invalid ones.
#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use std::path::{Path, PathBuf};
use std::{fs, thread};

use boon::{Compiler, Schemas};
use flyball_scenario::output::report::Report;
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_sim::recording::Recording;
use serde_json::Value;

fn files() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scenarios");
    let entries = fs::read_dir(folder).unwrap();
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|ending| ending == "yaml"));
    files.sort();
    files
}

fn read(text: &str) -> Document {
    Document::read(
        text.as_bytes(),
        &|_| Err("there is no such file".to_owned()),
    )
    .unwrap()
}

/// A report of at most one day, which is long enough for any rule.
fn report(scenario: &Scenario) -> String {
    let mut world = scenario.world().unwrap();
    world.end = world.end.min(86_400);
    serde_json::to_string(&Report::of(&world, &Recording::of(&world))).unwrap()
}

#[test]
fn every_file_runs_and_gives_the_same_bytes_on_any_thread() {
    for file in files() {
        let scenario = read(&fs::read_to_string(&file).unwrap())
            .scenario()
            .unwrap();
        let twice = thread::scope(|scope| {
            let runs = [0, 1].map(|_| scope.spawn(|| report(&scenario)));
            runs.map(|run| run.join().unwrap())
        });
        assert!(twice[0] == twice[1], "{}", file.display());
        assert!(twice[0].len() > 1000, "{}", file.display());
    }
}

#[test]
fn every_file_fits_the_published_schema() {
    let mut schemas = Schemas::new();
    let mut compiler = Compiler::new();
    let schema = schemars::schema_for!(Scenario).to_value();
    compiler.add_resource("scenario.json", schema).unwrap();
    let schema = compiler.compile("scenario.json", &mut schemas).unwrap();
    for file in files() {
        let written: Value =
            serde_json::from_str(&read(&fs::read_to_string(&file).unwrap()).to_string()).unwrap();
        if let Err(error) = schemas.validate(&written, schema) {
            unreachable!("{}: {error}", file.display());
        }
    }
}

#[test]
fn what_is_wrong_is_reported_with_its_place_and_what_to_do() {
    let manifests = "  deployment:\n    apiVersion: apps/v1\n    kind: Deployment\n    metadata: {name: web}\n    spec:\n      selector: {matchLabels: {app: web}}\n      template:\n        metadata: {labels: {app: web}}\n        spec: {containers: [{name: app, image: a}]}\n";
    for (head, expected) in [
        (
            "duration: 10m\nworkload: []\n",
            "2:1 workload: unknown field `workload`, expected one of `description`, `duration`, `seed`, `controller`, `workloads` (did you mean workloads?)",
        ),
        (
            "duration: soon\nworkloads:\n- load: {cpu: 1}\n",
            "1:1 duration: \"soon\" is not a time such as 90s or 1m30s",
        ),
        (
            "duration: 10m\nworkloads:\n- load: {cpu: {rampe: {}}}\n",
            "3:10 workloads[0].load.cpu: unknown field \"rampe\"",
        ),
        (
            "duration: 10m\nworkloads:\n- startup: 3m..20s\n",
            "3:3 workloads[0].startup: ",
        ),
    ] {
        let text = if head.contains("workload: ") {
            head.to_owned()
        } else if head.ends_with("}\n") || head.ends_with("s\n") {
            format!("{head}{manifests}")
        } else {
            head.to_owned()
        };
        let refused = read(&text).scenario().unwrap_err();
        let problem = &refused.0[0];
        let printed = format!(
            "{}:{} {}: {} ({})",
            problem.line, problem.column, problem.field, problem.message, problem.advice
        );
        assert!(printed.starts_with(expected), "{printed}");
    }
}

#[test]
fn a_manifest_is_judged_as_a_server_does_and_a_changed_value_too() {
    let ramp = include_str!("../../../../scenarios/article-ramp.yaml");
    let mut document = read(ramp);
    document
        .set("hpa.spec.maxReplicas", Value::from(2))
        .unwrap();
    let refused = document.scenario().unwrap_err();
    let line = ramp
        .lines()
        .position(|line| line.contains("maxReplicas"))
        .unwrap()
        + 1;
    assert_eq!(
        (refused.0[0].line, refused.0[0].field.as_str()),
        (line, "spec.maxReplicas")
    );
}

#[test]
fn the_parts_of_a_scenario_have_the_results_of_the_whole() {
    let scenarios = files()
        .into_iter()
        .map(|file| read(&fs::read_to_string(file).unwrap()).scenario().unwrap());
    let scenarios: Vec<_> = scenarios.collect();
    let results = |scenario: &Scenario| {
        let report = Report::run(&scenario.world().unwrap());
        flyball_scenario::output::text::detailed(
            &report,
            None,
            flyball_scenario::output::text::Log::All,
            72,
            1,
            2,
        )
    };
    // Workloads in one namespace can select the same pods and read each other's metrics.
    for in_a_namespace in [1, 2] {
        let mut whole = Scenario {
            workloads: Vec::new(),
            ..scenarios[0].clone()
        };
        for (index, scenario) in scenarios.iter().enumerate() {
            for mut workload in scenario.workloads.clone() {
                for object in [&mut workload.deployment, &mut workload.hpa]
                    .into_iter()
                    .filter(|one| one.is_object())
                {
                    object["metadata"]["namespace"] = format!("n{}", index / in_a_namespace).into();
                }
                whole.workloads.push(workload);
            }
        }
        let parts = whole.clone().split().unwrap();
        assert!(parts.len() >= scenarios.len() / in_a_namespace);
        assert_eq!(
            parts.iter().map(results).collect::<String>(),
            results(&whole)
        );
    }
}
