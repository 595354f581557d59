//! `cargo xtask bench cluster`: compares `flyball controller` with the real kube-controller-manager. Both sync the same
//! autoscalers on the real etcd and API server. Flyball runs as the chart installs it.

mod assist;
mod chart;
mod cluster;
mod controller;
mod large;
mod options;
mod periods;
mod pod_metrics;
mod population;
mod statistics;
mod table;
mod window;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};

use crate::{golang, project, realplane};
use cluster::{Cluster, Contender};
use controller::{Controller, PERIOD_SECONDS};
use options::{Options, USAGE};

/// What the autoscalers of a measurement have in common.
#[derive(Debug)]
struct Configuration {
    name: &'static str,
    what: &'static str,
    /// Flags of `population`.
    flags: &'static [&'static str],
    /// The share of the workloads that are at zero replicas.
    idle_percent: u32,
    /// The values of the chart.
    chart: &'static str,
    /// The controllers of each turn. kube-controller-manager is first, because only the creation of the autoscalers spreads its syncs.
    turn: &'static [Contender<'static>],
    /// Whether they log each sync. That shows their periods, but adds to their costs.
    logs_syncs: bool,
    /// Flags of Flyball after those of the chart.
    flyball: &'static [&'static str],
    /// Flags of kube-controller-manager that raise its limits.
    genuine: &'static [&'static str],
}

/// So many requests that a controller never waits for its own rate limit.
const NO_RATE_LIMIT: &[&str] = &["--kube-api-qps=2000", "--kube-api-burst=2000"];
const FEWER_STATUSES: &str = "--status-min-interval=60s";
/// The defaults of the flags that the chart raises.
const DEFAULT_LIMITS: [&str; 3] = [
    "--kube-api-qps=20",
    "--kube-api-burst=30",
    "--concurrent-horizontal-pod-autoscaler-syncs=5",
];

const UPSTREAM: Contender<'_> = Contender {
    controller: Controller::Genuine,
    flags: &[],
    has_rises: false,
};
const FLYBALL: Contender<'_> = Contender {
    controller: Controller::Flyball,
    ..UPSTREAM
};

const STEADY: Configuration = Configuration {
    name: "steady",
    what: "a namespace for each, steady load",
    flags: &[],
    idle_percent: 0,
    chart: "mode=replace,crds.install=false",
    turn: &[UPSTREAM, FLYBALL],
    logs_syncs: false,
    flyball: &[],
    genuine: NO_RATE_LIMIT,
};

const REALISTIC: Configuration = Configuration {
    name: "realistic",
    what: "cpu of pods with a sidecar",
    flags: &["-moving", "-uneven"],
    turn: &[
        UPSTREAM,
        Contender {
            flags: &[FEWER_STATUSES],
            ..FLYBALL
        },
        Contender {
            has_rises: true,
            ..FLYBALL
        },
    ],
    ..STEADY
};

/// How many of the configurations are measured by default, and are in the manual.
const PUBLISHED: usize = 2;

const CONFIGURATIONS: [Configuration; 8] = [
    REALISTIC,
    Configuration {
        name: "external",
        what: "an external metric for each",
        flags: &["-moving", "-uneven", "-external"],
        flyball: &["--adapter-qps=2000"],
        ..STEADY
    },
    STEADY,
    Configuration {
        name: "moving",
        what: "a namespace for each, moving load",
        flags: &["-moving"],
        ..STEADY
    },
    Configuration {
        name: "fewer-writes",
        what: "moving load, `--status-min-interval=60s`",
        flags: &["-moving"],
        flyball: &[FEWER_STATUSES],
        ..STEADY
    },
    Configuration {
        name: "one-namespace",
        what: "steady load, all in one namespace",
        flags: &["-one-namespace"],
        ..STEADY
    },
    Configuration {
        name: "limited",
        what: "steady load, default limits",
        flyball: &DEFAULT_LIMITS,
        genuine: &[],
        ..STEADY
    },
    Configuration {
        name: "limited-moving",
        what: "moving load, `--status-min-interval=60s`, default limits",
        flags: &["-moving"],
        flyball: &[
            FEWER_STATUSES,
            DEFAULT_LIMITS[0],
            DEFAULT_LIMITS[1],
            DEFAULT_LIMITS[2],
        ],
        genuine: &[],
        ..STEADY
    },
];

/// The name of the controller in a window without one.
const NO_CONTROLLER: &str = "none";

/// Pods of each autoscaler.
const PODS: u32 = 10;

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    match args {
        ["cluster", rest @ ..] => compare(&Options::parse(rest)?)?,
        ["large", rest @ ..] => large::run(&Options::parse(&[&large::DEFAULTS, rest].concat())?)?,
        ["assist", rest @ ..] => assist::run(&Options::parse(rest)?)?,
        ["pod-metrics", rest @ ..] => pod_metrics::run(rest)?,
        ["page"] => table::write_page(&results(&CONFIGURATIONS.each_ref()[..PUBLISHED])?)?,
        _ => bail!(USAGE),
    }
    Ok(ExitCode::SUCCESS)
}

/// The result of the last measurement of a configuration.
fn file(configuration: &Configuration) -> PathBuf {
    project::root().join(format!("target/bench/{}.json", configuration.name))
}

/// The last results of these configurations as one.
fn results(configurations: &[&Configuration]) -> Result<Value> {
    let mut all = Value::Null;
    let mut windows = Vec::new();
    for configuration in configurations {
        let run = format!(
            "run `cargo xtask bench cluster --only {}`",
            configuration.name
        );
        let mut result: Value =
            serde_json::from_slice(&fs::read(file(configuration)).context(run.clone())?)?;
        windows.extend(serde_json::from_value::<Vec<Value>>(
            result["windows"].take(),
        )?);
        ensure!(
            all.is_null() || all == result,
            "{run} with the options of the others"
        );
        all = result;
    }
    all["windows"] = windows.into();
    Ok(all)
}

fn compare(options: &Options) -> Result<()> {
    let version = project::stdout(Command::new(&options.flyball).arg("version"))?;
    let bin = programs()?;
    let mut result = json!({
        "machine": machine()?,
        "kubernetes": realplane::KUBERNETES_VERSION,
        "flyball": version.lines().next(),
        "flags": options.flags,
        "autoscalers": options.autoscalers,
        "pods": PODS,
        "periodSeconds": PERIOD_SECONDS,
        "windowCount": options.windows,
        "windowSeconds": options.seconds,
    });
    for configuration in &options.only {
        let mut windows = Vec::new();
        eprintln!("{}: {}", configuration.name, configuration.what);
        realplane::measured(|processes, run| {
            let mut cluster = Cluster::fill((processes, run), &bin, configuration, options)?;
            let mut record = |window: Value| {
                windows.push(window);

                // After each window, so that an interrupted measurement has a result.
                result["windows"] = windows.clone().into();
                write(&file(configuration), &result)
            };

            // In turns, because the speed of a machine changes over minutes.
            for _ in 0..options.windows {
                for contender in configuration.turn {
                    record(cluster.costs(*contender)?)?;
                }
                record(cluster.costs_without_controller()?)?;
            }
            Ok(())
        })?;
    }
    println!("{}", table::text(&results(&options.only)?));
    Ok(())
}

/// Builds the servers and `population`, and returns their folder.
fn programs() -> Result<PathBuf> {
    let bin = realplane::build()?;
    let kube = realplane::modules().join("kube");
    golang::build(&kube, "./population", "-s -w", &bin.join("population"))?;
    Ok(bin)
}

/// Prints the windows of a configuration that has its own command, and stores them.
fn report(
    configuration: &Configuration,
    options: &Options,
    windows: &[Value],
    rows: &[table::Row],
) -> Result<()> {
    print!("{}", table::by_controller(windows, rows));

    let result = json!({
        "machine": machine()?,
        "autoscalers": options.autoscalers,
        "windowSeconds": options.seconds,
        "rows": windows,
    });
    write(&file(configuration), &result)
}

fn write(file: &Path, result: &Value) -> Result<()> {
    fs::create_dir_all(file.parent().unwrap_or(file))?;
    fs::write(file, format!("{result:#}\n"))
        .with_context(|| format!("cannot write {}", file.display()))
}

/// The processor and the number of its cores.
fn machine() -> Result<String> {
    let text = fs::read_to_string("/proc/cpuinfo")?;
    let model = text
        .lines()
        .find_map(|line| line.strip_prefix("model name"));
    let model = model.map_or("unknown", |model| {
        model.trim_start_matches([' ', '\t', ':'])
    });
    Ok(format!(
        "{model}, {} cores",
        std::thread::available_parallelism()?
    ))
}
