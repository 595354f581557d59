//! A genuine cluster with autoscalers, on which one controller after the other runs for a while.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::controller::{Controller, HIGH_LIMITS, PERIOD_SECONDS};
use super::options::Options;
use super::window::{self, Metrics, SYNCS};
use super::{Configuration, PODS};
use crate::realplane::{self, Processes};
use crate::{project, tools};

/// How long a controller may take to start, in quarters of a second.
const READY_TRIES: usize = 240;
/// Periods after its start in which a controller fills its caches.
const WARM_UP: u32 = 2;
/// With the default limits, writing each status once takes 50 seconds.
const WARM_UP_LIMITED: u32 = 4;
/// The time between two looks at the number of syncs.
const PAUSE: Duration = Duration::from_millis(500);
/// After so many looks without a new sync, a round of syncs has ended.
const QUIET: u32 = 5;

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
        let population = |command: &str| {
            let mut population = Command::new(bin.join("population"));
            population
                .arg(command)
                .arg(format!("-autoscalers={}", options.autoscalers))
                .arg(format!("-pods={PODS}"))
                .args(configuration.flags);
            population
        };
        let mut serve = population("serve");
        serve.arg(format!("-address=127.0.0.1:{metrics_port}"));
        cluster.processes.start("population", &mut serve)?;
        cluster.register_metrics(metrics_port)?;
        project::stdout(
            population("create")
                .arg("-kubeconfig")
                .arg(&cluster.kubeconfig),
        )?;
        Ok(cluster)
    }

    /// Makes the API server forward requests for metrics to this port.
    fn register_metrics(&self, port: u16) -> Result<()> {
        let name = "v1beta1.metrics.k8s.io";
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
                "group": "metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
                "insecureSkipTLSVerify": true, "service": place,
            },
        });
        let file = self.run.join("metrics.json");
        let list = json!({"apiVersion": "v1", "kind": "List", "items": [service, api]});
        fs::write(&file, list.to_string())?;
        self.kubectl(&["create", "-f", &file.to_string_lossy()])?;
        let wait = [
            "wait",
            "--for=condition=Available",
            "--timeout=60s",
            "apiservice",
            name,
        ];
        self.kubectl(&wait)
    }

    fn kubectl(&self, args: &[&str]) -> Result<()> {
        let mut command = Command::new(tools::kubectl()?);
        command.arg("--kubeconfig").arg(&self.kubeconfig).args(args);
        project::stdout(&mut command).map(drop)
    }

    /// Runs a controller and measures it for one window.
    pub(super) fn measure(&mut self, controller: Controller) -> Result<Value> {
        let name = controller.name();
        let (program, flags) = match controller {
            Controller::Genuine => (self.bin.join(name), &[][..]),
            Controller::Flyball => (self.options.flyball.clone(), &self.options.flags[..]),
        };
        let port = self.ports[controller as usize];
        let mut command = controller.command(&program, self.run, port);
        if !self.configuration.is_limited {
            command.args(HIGH_LIMITS);
        }
        if self.configuration.has_fewer_statuses && matches!(controller, Controller::Flyball) {
            command.arg("--status-min-interval=60s");
        }
        let id = self.processes.start(name, command.args(flags))?;
        let answers = || controller.metrics(port).is_ok();
        self.processes.wait(name, READY_TRIES, answers)?;
        let periods = if self.configuration.is_limited {
            WARM_UP_LIMITED
        } else {
            WARM_UP
        };
        sleep(Duration::from_secs((periods * PERIOD_SECONDS).into()));
        let read = || controller.metrics(port).map(Metrics);
        wait_for_pause(&read)?;
        let server = self.processes.id("kube-apiserver");
        let server = server.context("kube-apiserver has ended")?;
        let window = window::measure([id, server], self.options, &read)?;
        self.processes.stop_last();
        Ok(window)
    }
}

/// Waits until a round of syncs has ended, so that a window has only whole rounds. If syncs are spread over the period, there
/// is no pause and nothing to wait for.
fn wait_for_pause(read: &dyn Fn() -> Result<Metrics>) -> Result<()> {
    let (mut last, mut quiet) = (0.0, 0);
    for _ in 0..4 * PERIOD_SECONDS {
        let syncs = read()?.total(SYNCS);
        quiet = if syncs > last { 0 } else { quiet + 1 };
        if quiet == QUIET {
            break;
        }
        last = syncs;
        sleep(PAUSE);
    }
    Ok(())
}
