//! `cargo xtask bench pod-metrics`: the time from a jump of a gauge in the pods to the new size of their Deployment, on the real
//! etcd and API server, and what that costs. Once with MetricSources, and once with Prometheus, an adapter and the built-in controller.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::{scope, sleep};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};

use super::cluster::{kubectl, register_metrics};
use super::controller::{Controller, PERIOD_SECONDS};
use super::options::number;
use super::statistics::percentile;
use super::window::{cpu_ms, idle_seconds, memory_mib, uptime_seconds};
use super::{NO_RATE_LIMIT, PODS, machine, programs, write};
use crate::realplane::{self, Processes};
use crate::{project, tools};

const USAGE: &str = "\
usage: cargo xtask bench pod-metrics [OPTIONS]

  --flyball FILE  the program to measure (default: FLYBALL_BINARY, or else a release build)
  --hpas N        autoscalers with a MetricSource (default: 1000)
  --usual N       autoscalers with Prometheus and prometheus-adapter; 0 to leave that out (default: 100)
  --seconds N     time over which the jumps are spread (default: 60)";

/// The sync period with MetricSources, which is also their default period.
const FAST_SECONDS: u32 = 3;
/// How long a program may take to start, in quarters of a second.
const READY_TRIES: usize = 240;

const PROMETHEUS: &str = "\
global: {scrape_interval: 15s}
scrape_configs:
- {job_name: pods, file_sd_configs: [{files: [targets.json]}]}
";
const ADAPTER: &str = "\
rules:
- seriesQuery: requests_in_flight
  resources: {template: <<.Resource>>}
  metricsQuery: sum(<<.Series>>{<<.LabelMatchers>>}) by (<<.GroupBy>>)
";

struct Options {
    flyball: Option<PathBuf>,
    autoscalers: u32,
    usual: u32,
    seconds: u32,
}

impl Options {
    fn parse(args: &[&str]) -> Result<Self> {
        let mut options = Self {
            flyball: std::env::var_os("FLYBALL_BINARY").map(PathBuf::from),
            autoscalers: 1000,
            usual: 100,
            seconds: 60,
        };
        for pair in args.chunks(2) {
            match *pair {
                ["--flyball", file] => options.flyball = Some(file.into()),
                [flag @ "--hpas", value] => options.autoscalers = number(flag, value)?,
                ["--usual", "0"] => options.usual = 0,
                [flag @ "--usual", value] => options.usual = number(flag, value)?,
                [flag @ "--seconds", value] => options.seconds = number(flag, value)?,
                _ => bail!(USAGE),
            }
        }
        Ok(options)
    }

    fn program(&self) -> Result<PathBuf> {
        let Some(file) = &self.flyball else {
            project::stdout(&mut project::cargo(&[
                "build",
                "--release",
                "-p",
                "flyball",
            ]))?;
            return Ok(project::root().join("target/release/flyball"));
        };
        // The servers run in another folder.
        let found = file.canonicalize();
        found.with_context(|| format!("cannot find {}", file.display()))
    }
}

pub(super) fn run(args: &[&str]) -> Result<()> {
    let options = Options::parse(args)?;
    let flyball = options.program()?;
    let bin = programs()?;
    let mut result = realplane::measured(|processes, run| {
        let mut cluster = Cluster::fill(processes, run, &bin, options.autoscalers)?;
        let ids = cluster.with_sources(&flyball)?;
        cluster.measure(&ids, FAST_SECONDS, options.seconds)
    })?;
    let version = project::stdout(Command::new(&flyball).arg("version"))?;
    result["flyball"] = version.lines().next().into();
    result["machine"] = machine()?.into();
    result["kubernetes"] = realplane::KUBERNETES_VERSION.into();
    let file = project::root().join("target/bench/pod-metrics.json");
    write(&file, &result)?;
    if options.usual > 0 {
        let prometheus = tools::prometheus()?;
        let adapter = tools::prometheus_adapter()?;
        result["usual"] = realplane::measured(|processes, run| {
            let mut cluster = Cluster::fill(processes, run, &bin, options.usual)?;
            let ids = cluster.with_adapter(&prometheus, &adapter)?;
            cluster.measure(&ids, PERIOD_SECONDS, options.seconds)
        })?;
        write(&file, &result)?;
    }
    println!("{result:#}");
    Ok(())
}

/// A real cluster whose pods export a gauge.
struct Cluster<'a> {
    processes: &'a mut Processes,
    run: &'a Path,
    bin: &'a Path,
    autoscalers: u32,
    /// Of the pods, the controller, Prometheus and the adapter.
    ports: [u16; 4],
}

impl<'a> Cluster<'a> {
    fn fill(
        processes: &'a mut Processes,
        run: &'a Path,
        bin: &'a Path,
        autoscalers: u32,
    ) -> Result<Self> {
        eprintln!("creating {autoscalers} Deployments with {PODS} pods each");
        let cluster = Self {
            processes,
            run,
            bin,
            autoscalers,
            ports: realplane::free_ports()?,
        };
        let mut export = cluster.population("export");
        cluster.processes.start("population", &mut export)?;
        project::stdout(&mut cluster.population("create"))?;
        Ok(cluster)
    }

    fn population(&self, command: &str) -> Command {
        let mut population = Command::new(self.bin.join("population"));
        population
            .arg(command)
            .arg(format!(
                "-kubeconfig={}",
                self.run.join("kubeconfig").display()
            ))
            .arg(format!("-autoscalers={}", self.autoscalers))
            .arg(format!("-pods={PODS}"))
            .arg(format!("-port={}", self.ports[0]));
        population
    }

    /// Starts Flyball, and returns its process id.
    fn with_sources(&mut self, flyball: &Path) -> Result<Vec<u32>> {
        let definition = project::root().join("deploy/chart/files/metric-source.yaml");
        kubectl(self.run, &["create", "-f", &definition.to_string_lossy()])?;
        kubectl(
            self.run,
            &["wait", "--for=condition=Established", "crd", "--all"],
        )?;
        project::stdout(&mut self.population("sources"))?;
        let mut command =
            Controller::Flyball.with_period(FAST_SECONDS, flyball, self.run, self.ports[1]);
        command.args(["--pod-metrics", "--pod-metrics-host-network"]);
        // As in the chart. Without the spread, many scrapes begin together and end after their syncs have stopped waiting.
        command.args([
            "--concurrent-horizontal-pod-autoscaler-syncs=20",
            "--spread=100",
        ]);
        Ok(vec![self.start(Controller::Flyball, command)?])
    }

    /// Starts Prometheus, the adapter and the built-in controller, and returns their process ids.
    fn with_adapter(&mut self, prometheus: &Path, adapter: &Path) -> Result<Vec<u32>> {
        let [_, own, source, port] = self.ports;
        let targets = project::stdout(&mut self.population("targets"))?;
        for (name, text) in [
            ("targets.json", &*targets),
            ("prometheus.yaml", PROMETHEUS),
            ("adapter.yaml", ADAPTER),
        ] {
            fs::write(self.run.join(name), text)?;
        }
        let mut command = Command::new(prometheus);
        command
            .args([
                "--config.file=prometheus.yaml",
                "--storage.tsdb.path=series",
            ])
            .arg(format!("--web.listen-address=127.0.0.1:{source}"));
        let prometheus = self.processes.start("prometheus", &mut command)?;
        let mut command = Command::new(adapter);
        command
            .args([
                "--config=adapter.yaml",
                "--cert-dir=adapter-pki",
                "--bind-address=127.0.0.1",
            ])
            .arg("--metrics-relist-interval=30s")
            .args(
                ["lister", "authentication", "authorization"]
                    .map(|part| format!("--{part}-kubeconfig=kubeconfig")),
            )
            .arg(format!("--prometheus-url=http://127.0.0.1:{source}"))
            .arg(format!("--secure-port={port}"));
        let adapter = self.processes.start("prometheus-adapter", &mut command)?;
        register_metrics(self.run, "custom.metrics.k8s.io", port)?;
        let program = self.bin.join(Controller::Genuine.name());
        let command = Controller::Genuine.command(&program, self.run, own);
        Ok(vec![
            prometheus,
            adapter,
            self.start(Controller::Genuine, command)?,
        ])
    }

    fn start(&mut self, controller: Controller, mut command: Command) -> Result<u32> {
        let name = controller.name();
        let id = self.processes.start(name, command.args(NO_RATE_LIMIT))?;
        let answers = || controller.metrics(self.ports[1]).is_ok();
        self.processes.wait(name, READY_TRIES, answers)?;
        Ok(id)
    }

    /// Creates the autoscalers, lets each workload's gauge jump once within `seconds`, and measures these programs together meanwhile.
    fn measure(&self, programs: &[u32], period: u32, seconds: u32) -> Result<Value> {
        project::stdout(
            self.population("autoscalers")
                .arg(format!("-over={period}s")),
        )?;
        project::stdout(&mut self.population("settle"))?;
        // What the start has left to do is not part of the measurement.
        sleep(Duration::from_secs(10));
        eprintln!("measuring");
        let sum =
            |of: fn(u32) -> Result<f64>| programs.iter().map(|id| of(*id)).sum::<Result<f64>>();
        let mut jump = self.population("jump");
        jump.arg(format!("-over={seconds}s"));
        let before = uptime_seconds()?;
        let idle_before = idle_seconds()?;
        let (printed, cpu, memory) = scope(|scope| {
            let jumps = scope.spawn(|| project::stdout(&mut jump));
            let before = sum(cpu_ms)?;
            let mut memory = 0.0_f64;
            for _ in 0..seconds {
                sleep(Duration::from_secs(1));
                memory = memory.max(sum(memory_mib)?);
            }
            let cpu = sum(cpu_ms)? - before;
            let printed = jumps.join().ok().context("the jumps have failed")??;
            anyhow::Ok((printed, cpu, memory))
        })?;
        let idle = (idle_seconds()? - idle_before) / (uptime_seconds()? - before);
        let jumps: Value = serde_json::from_str(&printed)?;
        let reactions: Vec<f64> = serde_json::from_value(jumps["reactions"].clone())?;
        let missing = self.autoscalers as usize - reactions.len();
        ensure!(missing == 0, "{missing} Deployments did not grow");
        Ok(json!({
            "autoscalers": self.autoscalers,
            "pods": PODS,
            "periodSeconds": period,
            "windowSeconds": seconds,
            "responseBytes": jumps["responseBytes"],
            "responseLines": jumps["responseLines"],
            "scrapesPerSecond": jumps["scrapesPerSecond"],
            "reactionP50Seconds": percentile(&reactions, 50),
            "reactionP99Seconds": percentile(&reactions, 99),
            "reactionMaxSeconds": percentile(&reactions, 100),
            "cores": cpu / 1000.0 / f64::from(seconds),
            "idleCores": idle,
            "memoryMib": memory,
        }))
    }
}
