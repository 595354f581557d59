//! The two controllers that are compared, with the same settings.

use std::path::Path;
use std::process::Command;

use anyhow::Result;

use crate::{project, tools};

pub(super) const PERIOD_SECONDS: u32 = 15;

#[derive(Clone, Copy, Debug)]
pub(super) enum Controller {
    Genuine,
    Flyball,
}

impl Controller {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Genuine => "kube-controller-manager",
            Self::Flyball => "flyball",
        }
    }

    /// Its name for the API server.
    pub(super) fn user(self) -> &'static str {
        match self {
            Self::Genuine => "system:kube-controller-manager",
            Self::Flyball => "system:serviceaccount:flyball:flyball",
        }
    }

    /// Starts `program` in the folder `run`. Its metrics are on `port`.
    pub(super) fn command(self, program: &Path, run: &Path, port: u16) -> Command {
        self.with_period(PERIOD_SECONDS, program, run, port)
    }

    /// The same with another sync period.
    pub(super) fn with_period(
        self,
        seconds: u32,
        program: &Path,
        run: &Path,
        port: u16,
    ) -> Command {
        let mut command = Command::new(program);
        match self {
            Self::Genuine => command
                .arg("--controllers=horizontal-pod-autoscaler-controller")
                .arg("--bind-address=127.0.0.1")
                .arg(format!("--secure-port={port}"))
                .arg(format!(
                    "--cert-dir={}",
                    run.join("controllers-pki").display()
                ))
                .arg("--authorization-always-allow-paths=/metrics"),
            Self::Flyball => command
                .args(["controller", "--take-over"])
                .arg(format!("--admin-address=127.0.0.1:{port}")),
        };
        let kubeconfig = run.join("controllers.kubeconfig");
        command
            .arg(format!("--kubeconfig={}", kubeconfig.display()))
            .arg(format!(
                "--horizontal-pod-autoscaler-sync-period={seconds}s"
            ))
            .arg("--leader-elect=false");
        command
    }

    /// The flag with which it logs each sync.
    pub(super) fn logs_syncs(self) -> &'static str {
        match self {
            Self::Genuine => "--vmodule=horizontal=4",
            Self::Flyball => "--v=4",
        }
    }

    /// The page with its metrics.
    pub(super) fn metrics(self, port: u16) -> Result<String> {
        let scheme = match self {
            Self::Genuine => "https",
            Self::Flyball => "http",
        };
        let mut ask = Command::new(tools::kubectl()?);
        ask.arg(format!("--server={scheme}://127.0.0.1:{port}"))
            // Not the user's kubeconfig. Without any credentials, kubectl would ask for a password.
            .args([
                "--kubeconfig=/dev/null",
                "--token=none",
                "--insecure-skip-tls-verify",
            ])
            .args(["--request-timeout=60s", "get", "--raw", "/metrics"]);
        project::stdout(&mut ask)
    }
}
