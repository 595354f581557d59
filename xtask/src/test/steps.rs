//! What each step of the tests does.

use std::env;
use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::conform::{self, Referee};
use crate::step::Log;
use crate::{
    browser, chart, dependencies, faults, golang, input_cost, oracle, panel, project, python,
    realplane, recorder, selection, sim_cost, suite, sync_cost, tidy, tools, workflows,
};

type Work = fn(&Log) -> Result<()>;

pub(super) const ALL: &[(&str, Work)] = &[
    // For every day.
    ("format", |log| {
        log.run(&mut project::cargo(&["fmt", "--all", "--check"]))
    }),
    ("tidy", |_| tidy::check()),
    ("build", build),
    ("unit", libraries),
    ("commands", |log| {
        selected(log, &programs(&["commands"]), &[], LONG_COMMANDS)
    }),
    ("conform", recorded_results),
    ("doc-tests", |log| log.run(&mut selection::examples()?)),
    // The full run.
    ("tools", |_| tools::install_for_full_run()),
    ("build-full", build_full),
    ("clippy", clippy),
    ("python", python::check),
    ("go", golang::check),
    ("javascript", panel::lint),
    ("dependencies", dependencies::check),
    ("workflows", workflows::check),
    ("page", panel::page),
    ("wasm-check", browser::check),
    ("virtual-time", |log| log.run(&mut tests(&[RECORDED_DAYS]))),
    ("worlds", |log| worlds(log, "12")),
    ("chart", |_| chart::check()),
    ("e2e", |log| e2e(log, LONG_E2E)),
    ("backtest", |log| backtest(log, LONG_BACKTEST)),
    ("writes", |log| writes(log, "4")),
    ("faults", |log| faults::check(&[], &mut log.file()?)),
    ("aggregator", |log| compare(log, conform::AGGREGATOR, &[])),
    ("native", |log| compare(log, conform::NATIVE, &[])),
    ("scraping", |log| compare(log, conform::SCRAPING, &[])),
    ("manual", |log| compare(log, conform::MANUAL, &[])),
    ("suite", suite::check),
    ("browser", panel::quick_browser_tests),
    // The long run.
    ("all-cases", |log| log.run(&mut tests(&[]))),
    ("recorder", |_| recorder::run().map(drop)),
    ("sync-cost", |_| sync_cost::run().map(drop)),
    ("sim-cost", |_| sim_cost::run().map(drop)),
    ("input-cost", |_| input_cost::run().map(drop)),
    ("worlds-all", |log| worlds(log, "60")),
    ("large", |log| log.run(tests(&LARGE).arg("--features=long"))),
    ("outcomes", |log| {
        log.run(&mut conform::vectors(&["outcomes"])?)
    }),
    ("oracle", |log| log.run(&mut conform::all_timelines()?)),
    ("timelines", oracle::check),
    ("recordings", oracle::check_recordings),
    ("generated", generated),
    ("go-vet", golang::vet_with_servers),
    ("fuzz", fuzz),
    ("wasm", |log| log.run(&mut browser::compare()?)),
    ("e2e-all", |log| {
        e2e(log, &[]).and_then(|()| backtest(log, &[]))
    }),
    ("writes-all", |log| writes(log, "100")),
    ("plane", |log| {
        compare(log, conform::PLANE, &RANDOM_REQUESTS)
    }),
    ("controllers", |log| {
        compare(log, conform::CONTROLLERS, &RANDOM_SCRIPTS)
    }),
    ("kubectl", |log| compare(log, conform::KUBECTL, &[])),
    ("install", |log| compare(log, conform::INSTALL, &[])),
    ("outages", |log| compare(log, conform::OUTAGES, &[])),
    ("newest-servers", newest_servers),
    ("neighbours", neighbours),
    ("browser-all", panel::all_browser_tests),
    ("suite-long", suite::check_long),
];

// The random cases have fixed seeds, so they must always agree. New seeds can find differences that are not fixed yet; use
// `cargo xtask conform plane` and the like for them.

/// Random requests to the real and the embedded API server.
const RANDOM_REQUESTS: [&str; 4] = ["--seed", "5", "--random", "10000"];
/// Random scripts for the workload controllers.
const RANDOM_SCRIPTS: [&str; 4] = ["--seed", "1", "--random", "20"];

/// The test program that replays the recorded decisions of Kubernetes.
const RECORDED_DAYS: &str = "oracle";
/// The test programs that compute for a minute or more, in virtual time. Only the long run has the other two.
const VIRTUAL_TIME: [&str; 3] = ["changes", "days", RECORDED_DAYS];

// The tests for which the full run has no time, by the steps that skip them. `all-cases` and `e2e-all` run them.

const LONG_UNIT: &[&str] = &[
    "a_fault_at_any_operation_loses",
    "a_higher_minimum_is_no_saving_without",
    "a_watch_from_before_the_history",
    "both_properties_hold_for_services_with",
    "clients_that_go_away_leave_no_memory",
    "collect::tests::own_trouble::",
    "collect::tests::same_verdict::",
    "no_point_of_a_coarse_grid",
    "overload::short_periods::",
    "overview::present::three_incidents",
    "overview::size::",
    "run::tests::backends::a_list_that_keeps_failing",
    "run::tests::busy_adapter::",
    "run::tests::pod_metrics::faulty_exporters",
    "run::tests::pod_metrics::random_arrivals",
    "run::tests::protection::an_unready_pod",
    "run::tests::protection::no_busy_or_paused_pod",
    "run::tests::shared_reads::rounds::",
    "run::tests::shared_reads::shared_reads_change",
    "verdict::a_healthy_moment",
    "verdict::demand_that_is_unserved",
    "weeks::",
];
const LONG_COMMANDS: &[&str] = &[
    "advice::pods::each_form_of_a_pod",
    "advice::pods::tune_and_explain_advise_one",
    "advice::properties::an_overload_without_advice",
    "advice::queue_reserve::a_saving_survives",
    "command_line::a_closed_pipe_ends",
    "command_line::a_measured_load_may_have",
    "fixes::an_interrupt_leaves_only",
    "keda::recorded::lint_knows_each_field",
    "same_everywhere::assumptions::a_simulation_takes",
    "advice::minimum::only_its_own_flag",
    "advice::properties::advice_keeps_its_promises",
    "advice::queues::the_flags_that_a_backlog",
    "annotations::each_annotation_gives_the_same_result",
    "pastes::damage::a_damaged_paste",
    "same_everywhere::the_annotation_and_the_field_give",
    "wrong_types::the_engine_of_the_web_ui_never_panics",
];
const LONG_E2E: &[&str] = &[
    "adoption::a_hundred_loaded_targets",
    "adoption::a_target_that_was_scaled_to_zero",
    "adoption::no_twin_returns_while",
    "adoption::without_a_controller",
    "autoscaling::a_stateful_set_grows",
    "autoscaling::scaling_continues_after",
    "autoscaling::two_autoscalers_for_the_same",
    "confined::one_huge_allocation",
    "confined::time_memory_and_output",
    "contexts::the_namespace_is_that",
    "explain::lists_of_the_whole_cluster",
    "fixes_of_overlays::the_version_of_a_base_stays",
    "habits::every_name::",
    "habits::terminal::neither_does_the_log",
    "handover::a_release_of_helm_3",
    "handover::helm_installs_upgrades",
    "metric_kinds::each_kind_of_metric_scales",
    "monitoring::alerts_fire_only",
    "options::every_command_agrees_on_each_option",
    "overlays::all_kinds_of_references",
    "random_fixes::",
    "referee::no_answer_contradicts",
    "referee::the_advice_for_queues",
    "same_simulation::each_kind_and_each_annotation",
    "staging::with_changes_the_first_line",
    "writes::a_shared_base_is_only_written",
    "written_results::",
];
const LONG_BACKTEST: &[&str] = &[
    "repository::a_file_stays_if",
    "secrets::planted_secrets",
    "timeline::victoria_metrics_gives",
    "same_change::explain_tune_and_backtest",
    "services::queries_shrink_until_they_are_within",
    "services::victoria_metrics_gives_the_answers",
    "timeline::a_day_with_a_daily_wave",
    "timeline::with_each_stacks_defaults",
    "timeline::no_certain_cause_contradicts",
    "timeline::a_healthy_day_with_a_rollout",
];

/// The test programs with large clusters or a whole day.
const LARGE: [&str; 3] = ["allocations", "large", "leaks"];

pub(super) fn named(name: &str) -> Result<Work> {
    let found = ALL.iter().find(|(known, _)| *known == name);
    found.map(|(_, work)| *work).with_context(|| {
        let names: Vec<_> = ALL.iter().map(|(name, _)| *name).collect();
        format!(
            "there is no step {name}; the steps are {}",
            names.join(", ")
        )
    })
}

/// Cargo's arguments for the test programs with these names, or for all tests if there is no name.
fn programs(names: &[impl AsRef<str>]) -> Vec<String> {
    let cargo = ["test", "--workspace", "--no-fail-fast"].map(str::to_owned);
    let flags = names.iter().map(|name| format!("--test={}", name.as_ref()));
    cargo.into_iter().chain(flags).collect()
}

/// The same for the unit tests, and for the test programs except those with these names.
fn programs_without(others: &[&str]) -> Result<Vec<String>> {
    let mut names = project::test_programs()?;
    names.retain(|name| !others.contains(&name.as_str()));
    Ok([
        programs(&names),
        vec!["--lib".to_owned(), "--bins".to_owned()],
    ]
    .concat())
}

fn tests(names: &[&str]) -> Command {
    project::cargo(&words(&programs(names)))
}

/// Runs those tests of the `programs` that the `arguments` select, apart from the `skipped` ones.
fn selected(
    log: &Log,
    programs: &[impl AsRef<str>],
    arguments: &[&str],
    skipped: &[&str],
) -> Result<()> {
    let skips: Vec<_> = skipped
        .iter()
        .map(|name| format!("--skip={name}"))
        .collect();
    let arguments = [arguments, &words(&skips)].concat();
    log.run(&mut selection::tests(&words(programs), &arguments)?)
}

fn words(texts: &[impl AsRef<str>]) -> Vec<&str> {
    texts.iter().map(AsRef::as_ref).collect()
}

fn build(log: &Log) -> Result<()> {
    let programs = programs_without(&VIRTUAL_TIME)?;
    log.run(project::cargo(&words(&programs)).arg("--no-run"))?;
    project::program("flyball").map(drop)
}

/// A build locks `target`, and would hold up the steps that run alongside it. So all that they need is built before.
fn build_full(log: &Log) -> Result<()> {
    log.run(tests(&[RECORDED_DAYS]).arg("--no-run"))?;
    selection::e2e(&[]).map(drop)
}

fn libraries(log: &Log) -> Result<()> {
    let programs = programs_without(&[&["commands"][..], &VIRTUAL_TIME].concat())?;
    selected(log, &programs, &[], LONG_UNIT)
}

/// Compares with the recorded results of Kubernetes and of the article.
fn recorded_results(log: &Log) -> Result<()> {
    for arguments in [&[][..], &["cases"], &["lint"], &["panel"]] {
        log.run(&mut conform::vectors(arguments)?)?;
    }
    Ok(())
}

fn clippy(log: &Log) -> Result<()> {
    let mut clippy = project::check(&["clippy", "--all-features", "--all-targets"]);
    log.run(clippy.args(["--", "-Dwarnings"]))
}

/// Runs so many random scenarios in both engines of the simulator. Each takes almost a second of one processor.
fn worlds(log: &Log, count: &str) -> Result<()> {
    log.run(&mut conform::vectors(&["worlds", count, "1"])?)
}

/// The tests with kubectl and Helm. Some of them wait for minutes without using a processor.
fn e2e(log: &Log, skipped: &[&str]) -> Result<()> {
    let arguments = ["tools::", "--skip=tools::neighbours::", "--test-threads=4"];
    selected(log, &selection::WHOLE_PROCESSES, &arguments, skipped)
}

/// The backtest with a past that the upstream controller has made. Its live run is in `cargo xtask conform neighbours`.
fn backtest(log: &Log, skipped: &[&str]) -> Result<()> {
    tools::kubectl()?;
    tools::helm()?;
    tools::prometheus()?;
    tools::victoria_metrics()?;
    tools::botocore()?;

    let arguments = ["backtest::", "--skip=backtest::live::"];
    selected(log, &selection::WHOLE_PROCESSES, &arguments, skipped)
}

/// Makes so many random repositories, writes a change into each, and renders all of its environments.
fn writes(log: &Log, count: &str) -> Result<()> {
    let kubectl = tools::kubectl()?;
    tools::helm()?;
    let path = env::var_os("PATH").unwrap_or_default();
    let folders = kubectl
        .parent()
        .map(Path::to_owned)
        .into_iter()
        .chain(env::split_paths(&path));

    let mut python = Command::new("python3");
    python.env("PATH", env::join_paths(folders)?).arg("-B");
    python.arg(project::root().join("conformance/writes/random_repositories.py"));
    python.arg("--flyball").arg(project::program("flyball")?);
    log.run(python.args(["--seed=0", "--jobs=2", "--count", count]))
}

fn compare(log: &Log, referee: Referee, arguments: &[&str]) -> Result<()> {
    referee.compare(arguments, |command| log.run(command))
}

/// Repeats what the full run tries on released servers.
fn newest_servers(log: &Log) -> Result<()> {
    [
        conform::AGGREGATOR,
        conform::NATIVE,
        conform::SCRAPING,
        conform::MANUAL,
    ]
    .into_iter()
    .try_for_each(|referee| compare(log, referee.on(realplane::NEWEST), &[]))
}

/// Argo CD's health checks. Building kube-state-metrics takes minutes, so only `cargo xtask conform neighbours` has its test.
fn neighbours(log: &Log) -> Result<()> {
    tools::argocd_health()?;
    log.run(&mut selection::e2e(&["neighbours::argo_cd"])?)
}

/// Only fuzzing itself needs a nightly compiler.
fn fuzz(log: &Log) -> Result<()> {
    let mut cargo = Command::new("cargo");
    cargo.current_dir(project::root().join("fuzz"));
    log.run(cargo.args(["clippy", "--target-dir=../target/fuzz", "--", "-Dwarnings"]))
}

/// Checks that the files generated from Kubernetes' sources are up to date.
fn generated(log: &Log) -> Result<()> {
    for generator in ["gen-schema.py", "gen-go-types.py", "gen-protobuf.py"] {
        let mut check = Command::new("python3");
        check
            .arg(project::root().join("tools").join(generator))
            .arg("--check")
            .env("PATH", golang::path()?)
            .env("GOTOOLCHAIN", golang::TOOLCHAIN);
        log.run(&mut check)?;
    }
    Ok(())
}
