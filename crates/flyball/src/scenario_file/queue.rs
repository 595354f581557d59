//! The flags that describe the jobs of a queue.

use flyball_api::simulation::values::{parse_job_time, parse_jobs_per_pod};
use flyball_scenario::scenario::workers::GivenWorkers;
use flyball_workloads::load::jobs::JobVariation;

/// The time of a job, and how the pods work on the jobs.
#[derive(Clone, Copy, Debug, Default, clap::Args)]
pub(crate) struct JobArgs {
    /// For a queue: the mean time that a job takes, such as 20s. Only backtest can do without it
    #[arg(long, value_name = "DURATION", value_parser = |text: &str| parse_job_time(text).map_err(String::from))]
    pub(crate) job_time: Option<i64>,

    /// For a queue: how much the times of the jobs differ: none, moderate (exponential), or high (one job in twenty takes ten times
    /// the mean) [default: none is simulated, and a saving must hold for all three]
    #[arg(long, value_name = "AMOUNT", value_parser = |text: &str| JobVariation::parse(text).map_err(String::from))]
    job_variation: Option<JobVariation>,

    /// For a queue: the jobs that a pod runs at once [default: the annotation flyball.dev/jobs-per-pod, else 1]
    #[arg(long, value_name = "N", value_parser = |text: &str| parse_jobs_per_pod(text).map_err(String::from))]
    jobs_per_pod: Option<i64>,

    /// For a queue: the jobs that a pod holds, including the running ones [default: the annotation flyball.dev/prefetch, else only those]
    #[arg(long, value_name = "N", value_parser = |text: &str| parse_jobs_per_pod(text).map_err(String::from))]
    prefetch: Option<i64>,
}

impl JobArgs {
    pub(crate) const fn workers(self) -> GivenWorkers {
        GivenWorkers {
            jobs_per_pod: self.jobs_per_pod,
            prefetch: self.prefetch,
            variation: self.job_variation,
        }
    }
}
