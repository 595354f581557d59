//! The flag with which a Job of the chart names itself.

use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::helm_release::JobCreator;

/// What a Job prints if kubectl has created it.
pub(crate) const NOTHING_TO_DO: &str = "This Job is for a command of Helm, but kubectl has created it, so it does nothing. \
                                        Run `helm template` with --no-hooks, and delete this Job and its roles.";

#[derive(Debug, clap::Args)]
pub(crate) struct HookJobArgs {
    /// For the chart's hooks: the Job that runs this command
    #[arg(long, hide = true, value_name = "NAMESPACE/NAME", value_parser = job)]
    job: Option<(String, String)>,
}

fn job(text: &str) -> Result<(String, String), &'static str> {
    let (namespace, name) = text.split_once('/').ok_or("must be NAMESPACE/NAME")?;
    Ok((namespace.to_owned(), name.to_owned()))
}

impl HookJobArgs {
    /// Who has created the Job; `None` outside a Job.
    pub(crate) async fn creator(
        &self,
        cluster: &Cluster,
    ) -> Result<Option<JobCreator>, ClusterError> {
        let Some((namespace, name)) = &self.job else {
            return Ok(None);
        };
        JobCreator::of_job(cluster, namespace, name).await.map(Some)
    }
}
