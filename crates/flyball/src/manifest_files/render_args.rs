//! The flags of all commands that render kustomizations and charts.

use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::Duration;
use std::{fs, io};

use flyball_render::Options;

use crate::release::{Choice, Named};
use crate::{signal, text_file};

const HEADING: &str = "Kustomizations and charts";

/// How kustomizations and charts are rendered.
#[derive(Clone, Debug, Default, clap::Args)]
pub(crate) struct RenderArgs {
    /// Values for charts, as for helm
    #[arg(long, value_name = "FILE", value_parser = existing, help_heading = HEADING)]
    values: Vec<PathBuf>,

    /// A value for charts, as with helm --set
    #[arg(long, value_name = "KEY=VALUE", help_heading = HEADING)]
    helm_set: Vec<String>,

    /// Name of the release of a chart [default: release-name]
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    release: Option<String>,

    /// Namespace of that release [default: default]
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    release_namespace: Option<String>,

    /// Kubernetes version to assume, also for rendering charts [default: the version of the cluster or bundle, or else 1.37.2]
    #[arg(long, value_name = "VERSION")]
    kube_version: Option<String>,

    /// Nothing outside this folder is read [default: the Git repository, or else the current folder]
    #[arg(long, value_name = "DIR", value_parser = existing, help_heading = HEADING)]
    repository: Option<PathBuf>,

    /// A copy of a chart that the repository installs from elsewhere, to check it or to prove a change of its values; can be repeated
    #[arg(long, value_name = "DIR", value_parser = existing, help_heading = HEADING)]
    chart: Vec<PathBuf>,

    /// Let kustomize and Helm download bases and charts, with your environment. Only for repositories that you trust
    #[arg(long, help_heading = HEADING)]
    allow_downloads: bool,

    /// Start neither kustomize nor helm, and leave out what depends on them
    #[arg(long, help_heading = HEADING)]
    no_render: bool,

    /// Seconds that kustomize or helm may take for one folder [default: 60]
    #[arg(long, value_name = "SECONDS", help_heading = HEADING)]
    render_timeout: Option<u32>,

    /// They keep what has been read, so that all steps of a command see the same files.
    #[arg(skip)]
    options: OnceLock<Options>,
}

/// Otherwise a mistyped path would only lead to a note, and a check would pass.
fn existing(text: &str) -> io::Result<PathBuf> {
    fs::metadata(text).map(|_| text.into())
}

impl RenderArgs {
    /// What `--kube-version` and a command's `--profile` say about the release of Kubernetes.
    pub(crate) fn choice(&self, profile: Option<Named>) -> Choice<'_> {
        Choice {
            profile,
            kube_version: self.kube_version.as_deref(),
        }
    }

    /// These flags with the environment of this process. Rendering makes temporary copies, so from now on Ctrl-C removes those.
    pub(crate) fn options(&self) -> Options {
        signal::clean_up_on_signal();
        self.options.get_or_init(|| self.new_options()).clone()
    }

    fn new_options(&self) -> Options {
        let flags = self.clone();
        let mut options = Options::default();
        options.values = flags.values;
        options.set = flags.helm_set;
        options.release = flags.release.unwrap_or(options.release);
        options.namespace = flags.release_namespace.unwrap_or(options.namespace);
        options.kube_version = flags.kube_version.unwrap_or(options.kube_version);
        options.repository = flags.repository;
        options.charts = flags.chart;
        options.allows_downloads = flags.allow_downloads;
        options.renders = !flags.no_render;
        let timeout = flags
            .render_timeout
            .map(|seconds| Duration::from_secs(seconds.into()));
        options.timeout = timeout.unwrap_or(options.timeout);
        options.environment = crate::environment::variables();
        options.decode = text_file::plain;
        options
    }
}
