//! Calls `population`, the Go program that creates the objects of a benchmark and serves their metrics.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use serde_json::{Value, json};

use super::controller::{Controller, PERIOD_SECONDS};
use super::statistics::{numbers, percentile};
use super::{Configuration, PODS};
use crate::project;

pub(super) struct Population {
    program: PathBuf,
    flags: Vec<String>,
}

impl Population {
    /// Its metrics will be on `port`.
    pub(super) fn new(
        bin: &Path,
        run: &Path,
        port: u16,
        configuration: &Configuration,
        autoscalers: u32,
    ) -> Self {
        let mut flags = vec![
            format!("-kubeconfig={}", run.join("kubeconfig").display()),
            format!("-address=127.0.0.1:{port}"),
            format!("-autoscalers={autoscalers}"),
            format!("-idle={}", autoscalers * configuration.idle_percent / 100),
            format!("-pods={PODS}"),
            format!("-over={PERIOD_SECONDS}s"),
        ];
        flags.extend(configuration.flags.iter().map(ToString::to_string));

        let program = bin.join("population");
        Self { program, flags }
    }

    pub(super) fn command(&self, name: &str) -> Command {
        let mut command = Command::new(&self.program);
        command.arg(name).args(&self.flags);
        command
    }

    pub(super) fn run(&self, name: &str) -> Result<String> {
        project::stdout(&mut self.command(name))
    }

    /// The requests for metrics that a controller has sent since the last call.
    pub(super) fn requests(&self, controller: Controller) -> Result<Value> {
        let mut command = self.command("requests");
        command.arg(format!("-user={}", controller.user()));
        Ok(serde_json::from_str(&project::stdout(&mut command)?)?)
    }

    /// Doubles some loads, and measures the time until their workloads have more replicas.
    pub(super) fn reactions(&self) -> Result<Value> {
        let seconds: Value = serde_json::from_str(&self.run("rise")?)?;
        let alone = numbers(&seconds["alone"]);

        let together = numbers(&seconds["together"]);
        let first_and_last = percentile(&together, 0).zip(percentile(&together, 100));

        Ok(json!({
            "reactionSecondsMean": alone.iter().sum::<f64>() / alone.len() as f64,
            "tenthSeconds": first_and_last.map(|(first, last)| last - first),
            "missedScaleUps": seconds["missed"],
        }))
    }
}
