//! `cargo xtask conform`: compiles flyball-conform and runs it with the given arguments.

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, ExitStatus};

use anyhow::{Context as _, Result};

use crate::{project, realplane, selection, tools};

pub(crate) fn run(args: &[&str]) -> Result<ExitCode> {
    status(&mut vectors(args)?).map(ended)
}

fn status(command: &mut Command) -> Result<ExitStatus> {
    command.status().context("cannot start cargo")
}

fn ended(status: ExitStatus) -> ExitCode {
    if status.success() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// A comparison with the real control plane, which is started for it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Referee {
    asks: Asks,
    /// The release of Kubernetes.
    release: &'static str,
    /// The controllers of kube-controller-manager to run, separated by commas; empty for only an API server.
    controllers: &'static str,
}

/// What runs the comparison.
#[derive(Clone, Copy, Debug)]
enum Asks {
    /// A run of flyball-conform, by name.
    Conform(&'static str),
    /// The tests of flyball-e2e that these arguments choose.
    Tests(&'static [&'static str]),
}

/// The same requests to the real kube-apiserver and to the embedded API server.
pub(crate) const PLANE: Referee = Referee {
    asks: Asks::Conform("plane"),
    release: realplane::NEWEST,
    controllers: "",
};

/// The same objects for the real kube-controller-manager and for the embedded API server's workload controllers.
pub(crate) const CONTROLLERS: Referee = Referee {
    asks: Asks::Conform("controllers"),
    release: realplane::NEWEST,
    controllers: "deployment-controller,replicaset-controller,statefulset-controller,\
        replicationcontroller-controller,garbage-collector-controller,namespace-controller,\
        serviceaccount-controller",
};

/// The transcripts of stock kubectl, which other tests compare with the embedded API server.
pub(crate) const KUBECTL: Referee = Referee {
    asks: Asks::Tests(&["transcript::"]),
    release: realplane::NEWEST,
    controllers: "deployment-controller,replicaset-controller,statefulset-controller,\
        replicationcontroller-controller,garbage-collector-controller,namespace-controller,\
        serviceaccount-controller",
};

/// The metrics server behind the real aggregator, the upstream autoscaler with its metrics, and a shadow.
pub(crate) const AGGREGATOR: Referee = Referee {
    asks: Asks::Tests(&["aggregator::", "shadowing::", "--test-threads=1"]),
    release: realplane::RELEASED,
    controllers: "deployment-controller,replicaset-controller,garbage-collector-controller,namespace-controller,\
        serviceaccount-controller,horizontal-pod-autoscaler-controller",
};

/// The controller instead of the upstream autoscaler: its syncs, elections and permissions.
pub(crate) const NATIVE: Referee = Referee {
    asks: Asks::Tests(&["native::", "elections::", "rights::", "--test-threads=1"]),
    release: realplane::RELEASED,
    controllers: "deployment-controller,replicaset-controller,garbage-collector-controller,namespace-controller,\
        serviceaccount-controller",
};

/// The chart's pods in an empty root directory, alongside the upstream autoscaler.
pub(crate) const INSTALL: Referee = Referee {
    asks: Asks::Tests(&["install::", "--test-threads=1"]),
    release: realplane::NEWEST,
    controllers: "deployment-controller,replicaset-controller,garbage-collector-controller,namespace-controller,\
        serviceaccount-controller,job-controller,horizontal-pod-autoscaler-controller",
};

/// Scrapes and queries of MetricSources. The tests mostly wait, so they all run at the same time.
pub(crate) const SCRAPING: Referee = Referee {
    asks: Asks::Tests(&["scraping::", "--test-threads=9"]),
    release: realplane::RELEASED,
    controllers: "serviceaccount-controller",
};

/// The commands of the README and the other pages.
pub(crate) const MANUAL: Referee = Referee {
    asks: Asks::Tests(&["manual::", "--test-threads=1"]),
    release: realplane::RELEASED,
    ..INSTALL
};

/// The benchmark of which pods a scale-down removes. Its tests mostly wait, so they all run at the same time.
pub(crate) const IDLE_PODS: Referee = Referee {
    asks: Asks::Tests(&["idle_pods::", "--test-threads=8", "--nocapture"]),
    release: realplane::NEWEST,
    ..AGGREGATOR
};

/// The controller while the servers fail. The tests mostly wait, so they all run at the same time.
pub(crate) const OUTAGES: Referee = Referee {
    asks: Asks::Tests(&["outages::", "--test-threads=12"]),
    release: realplane::NEWEST,
    controllers: "deployment-controller,replicaset-controller,garbage-collector-controller,namespace-controller,\
        serviceaccount-controller",
};

impl Referee {
    /// The same comparison with the servers of another release.
    pub(crate) const fn on(self, release: &'static str) -> Self {
        Self { release, ..self }
    }

    /// Runs the comparison in the foreground.
    pub(crate) fn run(self, args: &[&str]) -> Result<ExitCode> {
        self.compare(args, status).map(ended)
    }

    /// Starts the real servers and runs the comparison with `ask`.
    pub(crate) fn compare<T>(
        self,
        args: &[&str],
        ask: impl FnOnce(&mut Command) -> Result<T>,
    ) -> Result<T> {
        realplane::with(self.release, self.controllers, |state| match self.asks {
            Asks::Conform(run) => {
                let mut command = vectors(&[run, "--real"])?;
                ask(command.arg(state).args(args))
            }
            Asks::Tests(modules) => {
                tools::kubectl()?;
                let mut command = selection::e2e(modules)?;
                ask(command.args(args).env("FLYBALL_GENUINE", state))
            }
        })
    }
}

/// Runs the tests with the programs that read autoscalers.
pub(crate) fn neighbours() -> Result<ExitCode> {
    tools::kubectl()?;
    tools::kube_state_metrics()?;
    tools::argocd_health()?;
    tools::prometheus()?;

    status(&mut selection::e2e(&["neighbours::", "backtest::live::"])?).map(ended)
}

/// The call of flyball-conform with these arguments; without arguments it runs the project's own vectors.
pub(crate) fn vectors(args: &[&str]) -> Result<Command> {
    let mut command = Command::new(project::program("flyball-conform")?);
    command.args(args);
    Ok(command)
}

/// The replay of every timeline in the project.
pub(crate) fn all_timelines() -> Result<Command> {
    timelines(&project::root().join("fixtures/oracle"))
}

/// The replay of every timeline in a folder.
pub(crate) fn timelines(folder: &Path) -> Result<Command> {
    let mut files = Vec::new();
    for entry in folder
        .read_dir()
        .with_context(|| format!("cannot read {}", folder.display()))?
    {
        files.push(entry?.path());
    }
    files.retain(|path: &PathBuf| path.extension().is_some_and(|end| end == "jsonl"));
    files.sort();
    let mut command = vectors(&["oracle"])?;
    command.args(files);
    Ok(command)
}
