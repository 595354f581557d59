//! A real cluster with autoscalers, on which one controller after the other runs for a while.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::controller::{Controller, PERIOD_SECONDS};
use super::options::Options;
use super::window::{self, Metrics};
use super::{Configuration, PODS, chart, periods};
use crate::realplane::{self, Processes};
use crate::{project, tools};

/// How long a controller may take to start, in quarters of a second.
const READY_TRIES: usize = 240;
/// How long it then gets to list the pods, before there are autoscalers.
const START: Duration = Duration::from_secs(10);
/// Caches fill, connections are made, and `--spread` lengthens the first period of each autoscaler.
const WARM_UP: Duration = Duration::from_secs(2 * PERIOD_SECONDS as u64);

/// The API server finishes the deletion of the autoscalers.
const COOL_DOWN: Duration = Duration::from_secs(2);

pub(super) struct Cluster<'a> {
    processes: &'a mut Processes,
    run: &'a Path,
    kubeconfig: PathBuf,
    bin: &'a Path,
    configuration: &'a Configuration,
    options: &'a Options,

    /// For the metrics of each controller. One that has just ended can still hold its port.
    ports: [u16; 2],
}

impl<'a> Cluster<'a> {
    /// Creates the objects and serves the metrics of their pods.
    pub(super) fn fill(
        (processes, run): (&'a mut Processes, &'a Path),
        bin: &'a Path,
        configuration: &'a Configuration,
        options: &'a Options,
    ) -> Result<Self> {
        let [genuine, own, metrics_port] = realplane::free_ports()?;
        let cluster = Self {
            processes,
            run,
            kubeconfig: run.join("kubeconfig"),
            bin,
            configuration,
            options,

            ports: [genuine, own],
        };
        let mut serve = cluster.population("serve");
        serve.arg(format!("-address=127.0.0.1:{metrics_port}"));
        cluster.processes.start("population", &mut serve)?;
        for group in ["metrics.k8s.io", "external.metrics.k8s.io"] {
            register_metrics(run, group, metrics_port)?;
        }
        project::stdout(&mut cluster.population("create"))?;
        chart::install(run)?;
        Ok(cluster)
    }

    fn population(&self, command: &str) -> Command {
        let mut population = Command::new(self.bin.join("population"));
        population
            .arg(command)
            .arg(format!("-kubeconfig={}", self.kubeconfig.display()))
            .arg(format!("-autoscalers={}", self.options.autoscalers))
            .arg(format!("-pods={PODS}"))
            .args(self.configuration.flags);
        population
    }

    /// Runs a controller and measures what it costs in one window.
    pub(super) fn costs(&mut self, controller: Controller) -> Result<Value> {
        let id = self.start(controller, &[])?;
        let window = self.window(controller, id)?;
        self.stop()?;
        Ok(window)
    }

    /// What the API server costs in one period without a controller, for each sync that a controller would make.
    pub(super) fn costs_without_controller(&self) -> Result<Value> {
        let server = self.server()?;
        sleep(COOL_DOWN);

        let before = window::cpu_ms(server)?;
        sleep(Duration::from_secs(PERIOD_SECONDS.into()));
        let used = window::cpu_ms(server)? - before;
        Ok(json!({"serverCpuMsPerSync": used / f64::from(self.options.autoscalers)}))
    }

    /// Measures costs and periods in the same window. The controller logs each sync, which adds to its costs.
    pub(super) fn costs_and_periods(
        &mut self,
        controller: Controller,
        flags: &[&str],
    ) -> Result<Value> {
        let id = self.start(controller, &[flags, &[controller.logs_syncs()]].concat())?;
        let log = self.processes.log(controller.name());
        let earlier = fs::read_to_string(&log)?.lines().count();
        let mut measured = self.window(controller, id)?;
        let periods = periods::of(&fs::read_to_string(&log)?, earlier)?;
        self.stop()?;
        for (key, value) in periods.as_object().into_iter().flatten() {
            measured[key] = value.clone();
        }
        Ok(measured)
    }

    fn window(&self, controller: Controller, id: u32) -> Result<Value> {
        let port = self.ports[controller as usize];
        let read = || controller.metrics(port).map(Metrics);
        window::measure([id, self.server()?], self.options, &read)
    }

    /// The process id of the API server.
    fn server(&self) -> Result<u32> {
        self.processes
            .id("kube-apiserver")
            .context("kube-apiserver has ended")
    }

    /// Starts a controller, and then creates the autoscalers within one period, which spreads their syncs over it. Returns its id
    /// after the warm-up.
    fn start(&mut self, controller: Controller, flags: &[&str]) -> Result<u32> {
        let name = controller.name();
        let port = self.ports[controller as usize];
        let mut command;
        match controller {
            Controller::Genuine => {
                command = controller.command(&self.bin.join(name), self.run, port);
                command.args(self.configuration.genuine);
            }
            Controller::Flyball => {
                command = chart::command(&self.options.flyball, self.run, port)?;
                command.args(self.configuration.flyball);
                command.args(&self.options.flags);
            }
        }
        command.args(flags);
        let id = self.processes.start(name, &mut command)?;
        let answers = || controller.metrics(port).is_ok();
        self.processes.wait(name, READY_TRIES, answers)?;
        sleep(START);
        let over = format!("-over={PERIOD_SECONDS}s");
        project::stdout(self.population("autoscalers").arg(over))?;
        sleep(WARM_UP);
        Ok(id)
    }

    fn stop(&mut self) -> Result<()> {
        self.processes.stop_last();
        project::stdout(&mut self.population("remove")).map(drop)
    }
}

/// Makes the API server forward requests for metrics to this port.
pub(super) fn register_metrics(run: &Path, group: &str, port: u16) -> Result<()> {
    let name = &format!("v1beta1.{group}");
    let place = json!({"namespace": "kube-system", "name": "metrics-server"});
    let service = json!({
        "apiVersion": "v1", "kind": "Service", "metadata": place,
        "spec": {"type": "ExternalName", "externalName": "localhost"},
    });
    let mut place = place;
    place["port"] = port.into();
    let api = json!({
        "apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": name},
        "spec": {
            "group": group, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
            "insecureSkipTLSVerify": true, "service": place,
        },
    });
    let file = run.join("metrics.json");
    let list = json!({"apiVersion": "v1", "kind": "List", "items": [service, api]});
    fs::write(&file, list.to_string())?;
    kubectl(run, &["apply", "-f", &file.to_string_lossy()])?;
    let wait = [
        "wait",
        "--for=condition=Available",
        "--timeout=60s",
        "apiservice",
        name,
    ];
    kubectl(run, &wait).map(drop)
}

pub(super) fn kubectl(run: &Path, args: &[&str]) -> Result<String> {
    let mut command = Command::new(tools::kubectl()?);
    command
        .arg("--kubeconfig")
        .arg(run.join("kubeconfig"))
        .args(args);
    project::stdout(&mut command)
}
