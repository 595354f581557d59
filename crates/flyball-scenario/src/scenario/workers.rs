//! What the user says about the workers of a queue, in flags and in annotations.

use flyball_api::InputError;
use flyball_api::simulation::annotations::{JOBS_PER_POD, PREFETCH};
use flyball_api::simulation::values::parse_jobs_per_pod;
use flyball_workloads::load::jobs::JobVariation;
use serde_json::Value;

/// How the pods work on their jobs. `None` is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GivenWorkers {
    /// The jobs that a pod runs at once.
    pub jobs_per_pod: Option<i64>,
    /// The jobs that a pod holds, including the running ones.
    pub prefetch: Option<i64>,
    /// How much the times of the jobs differ.
    pub variation: Option<JobVariation>,
}

impl GivenWorkers {
    /// Fills each gap from the first of these autoscalers that has its annotation.
    ///
    /// # Errors
    /// Such an annotation is invalid, or a pod would hold fewer jobs than it runs.
    pub fn or_annotated(self, autoscalers: &[&Value]) -> Result<Self, InputError> {
        let read = |flag: Option<i64>, name: &str| {
            let mut values = autoscalers
                .iter()
                .map(|it| &it["metadata"]["annotations"][name]);
            let text = match values.find(|it| !it.is_null()).filter(|_| flag.is_none()) {
                None => return Ok(flag),
                Some(Value::String(text)) => text.clone(),
                Some(other) => other.to_string(),
            };
            parse_jobs_per_pod(&text)
                .map(Some)
                .map_err(|why| why.at(name))
        };

        let jobs_per_pod = read(self.jobs_per_pod, JOBS_PER_POD)?;
        let prefetch = read(self.prefetch, PREFETCH)?;
        match prefetch.zip(jobs_per_pod) {
            Some((held, running)) if held < running => Err(format!(
                "the prefetch of {held} is less than the {running} jobs that a pod runs at once; give all jobs that a pod holds, \
                 including the running ones"
            )
            .into()),
            _ => Ok(Self {
                jobs_per_pod,
                prefetch,
                ..self
            }),
        }
    }

    /// Sets their fields in the queue of a scenario.
    pub fn add_to(self, queue: &mut Value) {
        queue["jobsPerPod"] = self.jobs_per_pod.unwrap_or(1).into();
        if let Some(held) = self.prefetch {
            queue["prefetch"] = held.into();
        }
        if let Some(variation) = self.variation {
            queue["variation"] = variation.word().into();
        }
    }

    /// What a simulation assumes in place of what is unknown, one clause each.
    pub(super) fn assumptions(self, is_prefetch_usual: bool) -> Vec<String> {
        let jobs = match self.variation {
            None => "assuming that jobs arrive at random, all take the same time, and none fails",
            Some(_) => "assuming that jobs arrive at random, and none fails",
        };
        let all = [
            (
                self.jobs_per_pod.is_none(),
                "assuming that a pod runs one job at a time; --jobs-per-pod changes it",
            ),
            (
                self.prefetch.is_none() && is_prefetch_usual,
                "assuming that a pod holds only the jobs that it runs; --prefetch changes it",
            ),
            (true, jobs),
        ];

        let assumed = all.into_iter().filter(|(is_assumed, _)| *is_assumed);
        assumed.map(|(_, text)| text.to_owned()).collect()
    }
}
