//! A real cluster with autoscalers, on which one controller after the other runs for a while.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::controller::{Controller, PERIOD_SECONDS};
use super::options::Options;
use super::population::Population;
use super::window::{self, Metrics};
use super::{Configuration, NO_CONTROLLER, chart, periods};
use crate::realplane::{self, Processes};
use crate::{project, tools};

/// How often a controller is asked whether it has started or synced, about once a second.
const READY_TRIES: usize = 240;
/// How long it gets to list the pods, before there are autoscalers.
const START: Duration = Duration::from_secs(10);
/// Caches fill, connections are made, and `--spread` lengthens the first period of each autoscaler. The extra seconds put both
/// ends of a window between two rounds, so that it counts whole ones.
const WARM_UP: Duration = Duration::from_secs(2 * PERIOD_SECONDS as u64 + 6);

/// The API server finishes its last requests.
const COOL_DOWN: Duration = Duration::from_secs(2);

/// One controller's part of a turn.
#[derive(Clone, Copy, Debug)]
pub(super) struct Contender<'a> {
    pub(super) controller: Controller,
    /// After those of the configuration.
    pub(super) flags: &'a [&'a str],
    /// Whether loads rise after the window, to time its scale-ups.
    pub(super) has_rises: bool,
}

impl Contender<'_> {
    pub(super) fn name(&self) -> String {
        let name = self.controller.name();
        match self.flags {
            [] => name.to_owned(),
            flags => format!("{name} `{}`", flags.join(" ")),
        }
    }
}

pub(super) struct Cluster<'a> {
    processes: &'a mut Processes,
    run: &'a Path,
    bin: &'a Path,
    configuration: &'a Configuration,
    options: &'a Options,
    population: Population,
    has_autoscalers: bool,

    /// For the metrics of each controller. One that has just ended can still hold its port.
    ports: [u16; 2],
}

impl<'a> Cluster<'a> {
    /// Creates the objects except the autoscalers, and serves the metrics of their pods.
    pub(super) fn fill(
        (processes, run): (&'a mut Processes, &'a Path),
        bin: &'a Path,
        configuration: &'a Configuration,
        options: &'a Options,
    ) -> Result<Self> {
        let [genuine, own, metrics_port] = realplane::free_ports()?;
        let population =
            Population::new(bin, run, metrics_port, configuration, options.autoscalers);

        processes.start("population", &mut population.command("serve"))?;
        for group in ["metrics.k8s.io", "external.metrics.k8s.io"] {
            register_metrics(run, group, metrics_port)?;
        }
        population.run("create")?;
        chart::install(run, configuration.chart)?;

        Ok(Self {
            processes,
            run,
            bin,
            configuration,
            options,
            population,
            has_autoscalers: false,
            ports: [genuine, own],
        })
    }

    /// Runs a controller and measures one window. If it ends or stops responding, that is its result.
    pub(super) fn costs(&mut self, contender: Contender<'_>) -> Result<Value> {
        let id = self.start(contender)?;
        let measured = self.measure(contender, id);
        self.stop();
        self.server()?;

        if contender.has_rises {
            self.population.run("calm")?;
        }

        let mut result = measured.unwrap_or_else(|error| json!({"failure": format!("{error:#}")}));
        result["configuration"] = self.configuration.name.into();
        result["controller"] = contender.name().into();
        eprintln!("{result}");
        Ok(result)
    }

    /// Deletes the autoscalers. Returns what the API server then costs in one period, for each sync that a controller would make.
    pub(super) fn costs_without_controller(&mut self) -> Result<Value> {
        self.population.run("remove")?;
        self.has_autoscalers = false;
        sleep(COOL_DOWN);

        let server = self.server()?;
        let before = window::cpu_ms(server)?;
        sleep(Duration::from_secs(PERIOD_SECONDS.into()));
        let used = window::cpu_ms(server)? - before;

        Ok(json!({
            "configuration": self.configuration.name,
            "controller": NO_CONTROLLER,
            "serverCpuMsPerSync": used / f64::from(self.options.autoscalers),
        }))
    }

    fn measure(&self, contender: Contender<'_>, id: u32) -> Result<Value> {
        let controller = contender.controller;
        self.wait_for_syncs(controller, 1)?;
        sleep(WARM_UP);

        let log = self.processes.log(controller.name());
        let earlier = fs::read_to_string(&log)?.lines().count();

        let read = || self.metrics(controller);
        let requests = || self.population.requests(controller);
        let mut result = window::measure([id, self.server()?], self.options, &read, &requests)?;

        if self.configuration.logs_syncs {
            extend(
                &mut result,
                periods::of(&fs::read_to_string(&log)?, earlier),
            );
        }
        if contender.has_rises {
            extend(&mut result, self.population.reactions()?);
        }
        Ok(result)
    }

    /// Waits until the controller that was started last has finished so many syncs.
    pub(super) fn wait_for_syncs(&self, controller: Controller, count: u32) -> Result<()> {
        self.processes.wait(controller.name(), READY_TRIES, || {
            // Each request starts kubectl, which takes time from a controller that is still starting.
            sleep(Duration::from_secs(1));
            self.metrics(controller)
                .is_ok_and(|page| page.syncs() >= count.into())
        })
    }

    fn metrics(&self, controller: Controller) -> Result<Metrics> {
        controller
            .metrics(self.ports[controller as usize])
            .map(Metrics)
    }

    /// The process id of the API server.
    fn server(&self) -> Result<u32> {
        self.processes
            .id("kube-apiserver")
            .context("kube-apiserver has ended")
    }

    /// Starts a controller, and returns its id. If there are no autoscalers, it then creates them within one period, which spreads
    /// their syncs over it.
    pub(super) fn start(&mut self, contender: Contender<'_>) -> Result<u32> {
        let controller = contender.controller;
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
        command.args(contender.flags);
        if self.configuration.logs_syncs {
            command.arg(controller.logs_syncs());
        }

        let id = self.processes.start(name, &mut command)?;
        self.wait_for_syncs(controller, 0)?;

        if !self.has_autoscalers {
            sleep(START);
            self.population.run("autoscalers")?;
            self.has_autoscalers = true;
        }
        Ok(id)
    }

    /// Ends the controller that was started last.
    pub(super) fn stop(&mut self) {
        self.processes.stop_last();

        // Flyball leaves an HPA alone whose status another controller has written since its start.
        sleep(COOL_DOWN);
    }
}

fn extend(result: &mut Value, more: Value) {
    if let (Value::Object(result), Value::Object(more)) = (result, more) {
        result.extend(more);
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
