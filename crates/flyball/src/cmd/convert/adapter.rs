//! `flyball convert --to metricsources`. `flyball-manifest` translates the rules.

use std::path::{Path, PathBuf};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_manifest::adapter::AdapterConfig;
use flyball_manifest::objects::Contents;
use flyball_manifest::yaml;
use serde::Deserialize as _;

use super::WouldLose;
use crate::adapter_files::{RULES_HELP, read_file};
use crate::exit::UsageError;
use crate::output;

#[derive(Debug, clap::Args)]
pub(super) struct AdapterArgs {
    /// With --to metricsources: the ConfigMap of prometheus-adapter, the config.yaml in it, or the values of its chart
    #[arg(long, value_name = "FILE", required_if_eq("to", "metricsources"))]
    pub(super) adapter_config: Option<PathBuf>,

    /// Prometheus' response to `/api/v1/label/__name__/values`, for rules that select series by a pattern
    #[arg(long, value_name = "FILE", requires = "adapter_config")]
    series_names: Option<PathBuf>,

    /// The name that the controller has for the adapter's Prometheus server
    #[arg(
        long,
        value_name = "NAME",
        default_value = "main",
        requires = "adapter_config"
    )]
    prometheus_name: String,

    /// The namespace of autoscalers whose manifest has none
    #[arg(short, long, requires = "adapter_config")]
    namespace: Option<String>,
}

impl AdapterArgs {
    /// Prints the sources for the autoscalers in `manifests`. Unless it `allows_loss`, it prints none if a metric gets none.
    pub(super) fn print_sources(
        &self,
        config: &Path,
        manifests: &str,
        allows_loss: bool,
    ) -> crate::Result<()> {
        let mut config = read_file(config, RULES_HELP, AdapterConfig::read)?;
        if let Some(file) = &self.series_names {
            let help = "give Prometheus' response to /api/v1/label/__name__/values";
            read_file(file, help, |text| config.read_series_names(text))?;
        }

        let translation = config.translate(&self.autoscalers(manifests)?, &self.prometheus_name);
        for note in &translation.notes {
            output::to_stderr(format_args!("note: {}", output::harmless(note)));
        }
        for failure in &translation.failures {
            output::to_stderr(output::harmless(failure));
        }

        if !translation.failures.is_empty() && !allows_loss {
            return Err(WouldLose.into());
        }

        for source in translation.sources.values() {
            output::verbatim(&format!("---\n{}", yaml::write(source)))?;
        }
        Ok(())
    }

    fn autoscalers(&self, manifests: &str) -> Result<Vec<HorizontalPodAutoscaler>, UsageError> {
        let objects = Contents::read("", manifests.as_bytes()).objects;
        let objects = objects
            .iter()
            .filter(|one| one.kind == "HorizontalPodAutoscaler");

        let mut autoscalers = Vec::new();
        for object in objects {
            let refusal =
                |why: &str| UsageError(output::harmless(&format!("{}: {why}", object.name())));
            let mut hpa = HorizontalPodAutoscaler::deserialize(&object.value)
                .map_err(|error| refusal(&error.to_string()))?;

            if hpa.metadata.namespace.is_empty() {
                let why =
                    "its queries need its namespace, but the manifest has none; give --namespace";
                hpa.metadata.namespace = self.namespace.clone().ok_or_else(|| refusal(why))?;
            }
            autoscalers.push(hpa);
        }

        if autoscalers.is_empty() {
            return Err(UsageError(
                "the files have no HPA; give the output of `kubectl get hpa -A -o yaml`".to_owned(),
            ));
        }
        Ok(autoscalers)
    }
}
