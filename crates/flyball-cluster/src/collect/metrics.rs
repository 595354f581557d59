//! Reads the metrics of autoscalers. Each API has its own queue, so one that hangs delays no other.

pub(super) mod queue;
mod request;
pub(crate) mod usage;

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::autoscaling::zero::reports_scaling_disabled;
use flyball_core::time::Instant;
use flyball_explain::doctor::apis::Api;
use flyball_explain::input::question::Question;
use flyball_explain::input::unanswered::{OWN_TIMEOUT, has_working_metrics};
use serde::Deserialize as _;
use serde_json::Value;

use super::failure::Failure;
use super::pods::{Pods, TargetPods};
use super::targets::Reference;
use crate::client::Cluster;
use crate::client::connect::server_time;
use usage::Usage;

/// The responses of the metrics APIs.
pub(super) struct Metrics {
    /// When the first requests were sent, by the server's clock.
    pub(super) asked_at: Instant,
    /// The usage of all pods, if it was listed.
    pub(super) usage: Option<Result<Usage, Failure>>,
    /// For each autoscaler.
    needs: Vec<Vec<Need>>,
}

/// A metric that an autoscaler needs.
struct Need {
    question: Question,
    /// Lower ones are requested first.
    rank: Rank,
    /// `None` if the list of all usage has it.
    answer: Option<Value>,
}

/// Keeps requests that hang from taking all slots before the others were sent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    fails_for_controller: bool,
    /// Autoscalers with similar names often share a source, so they are mixed with the others.
    hash_of_name: u64,
}

impl Metrics {
    /// `usage_scope` is the namespace whose whole usage is listed; empty for all.
    pub(super) async fn read(
        cluster: &Cluster,
        autoscalers: &[&Value],
        pods: &Pods,
        usage_scope: Option<&str>,
    ) -> Self {
        let asked_at = server_time(cluster);

        let mut needs: Vec<_> = autoscalers
            .iter()
            .map(|one| Need::all(one, pods).unwrap_or_default())
            .collect();

        let mut resource = Vec::new();
        let mut custom = Vec::new();
        let mut external = Vec::new();
        for (autoscaler, needs) in autoscalers.iter().zip(&mut needs) {
            for need in needs {
                match need.question.api.group {
                    group if group == Api::Custom.group() => custom.push(need),
                    group if group == Api::External.group() => external.push(need),
                    _ => resource.push((Reference::of(autoscaler), need)),
                }
            }
        }

        let (usage, (), ()) = futures::join!(
            read_usage(cluster, usage_scope, pods, resource),
            ask(cluster, custom),
            ask(cluster, external)
        );
        Self {
            asked_at,
            usage,
            needs,
        }
    }

    /// One object for each question of the autoscaler at this position.
    pub(super) fn objects(
        &self,
        position: usize,
        namespace: &str,
        pods: &TargetPods,
    ) -> Vec<Value> {
        let listed = |question: &Question| {
            let usage = self.usage.as_ref()?.as_ref().ok()?;
            Some(question.answered(usage::VERSION, Ok(usage.of_pods(namespace, pods.names()))))
        };

        let needs = self.needs[position].iter();
        needs
            .filter_map(|need| need.answer.clone().or_else(|| listed(&need.question)))
            .collect()
    }

    /// The answers that are not part of the list of all usage.
    pub(super) fn answers(&self) -> impl Iterator<Item = &Value> {
        self.needs
            .iter()
            .flatten()
            .filter_map(|need| need.answer.as_ref())
    }
}

impl Need {
    fn all(autoscaler: &Value, pods: &Pods) -> Option<Vec<Self>> {
        let selector = &pods.by_target.get(&Reference::of(autoscaler))?.selector;
        let hpa = HorizontalPodAutoscaler::deserialize(autoscaler).ok()?;
        let rank = Rank {
            fails_for_controller: !has_working_metrics(&hpa)
                && !reports_scaling_disabled(&hpa.status),
            hash_of_name: BuildHasherDefault::<DefaultHasher>::new()
                .hash_one((&hpa.metadata.namespace, &hpa.metadata.name)),
        };

        let questions = Question::all(&hpa, &selector.to_string()).into_iter();
        Some(
            questions
                .map(|question| Self {
                    question,
                    rank,
                    answer: None,
                })
                .collect(),
        )
    }
}

/// Lists the usage of a scope, and asks for what that list doesn't answer.
async fn read_usage(
    cluster: &Cluster,
    scope: Option<&str>,
    pods: &Pods,
    needs: Vec<(Reference, &mut Need)>,
) -> Option<Result<Usage, Failure>> {
    let mut usage = None;
    if let Some(scope) = scope {
        let small_list = needs
            .first()
            .map(|(_, need)| request::path(&need.question, usage::VERSION));
        usage = Some(Usage::list(cluster, scope, small_list).await);
    }

    let mut open = Vec::new();
    for (target, need) in needs {
        match &usage {
            Some(Ok(usage)) if is_covered(usage, &target.namespace, &pods.by_target[&target]) => {}
            Some(Err(failure)) if is_of_whole_api(failure) => {
                need.answer = Some(request::failed(&need.question, usage::VERSION, failure));
            }
            _ => open.push(need),
        }
    }

    ask(cluster, open).await;
    usage
}

/// If no pod of a target has any usage, only its own request shows why.
fn is_covered(usage: &Usage, namespace: &str, pods: &TargetPods) -> bool {
    pods.names().next().is_none() || pods.names().any(|pod| usage.get(namespace, pod).is_some())
}

/// Whether a smaller request would fail in the same way.
fn is_of_whole_api(failure: &Failure) -> bool {
    matches!(failure.code, Some(404 | 503 | OWN_TIMEOUT))
}

/// Answers these needs, which are all of one API.
async fn ask(cluster: &Cluster, mut needs: Vec<&mut Need>) {
    needs.sort_by_key(|need| need.rank);

    let requests = needs
        .iter()
        .map(|need| request::answer(cluster, &need.question))
        .collect();
    let mut answers = queue::run(&cluster.clock, cluster.request_timeout, requests)
        .await
        .into_iter();

    for need in needs {
        need.answer = Some(
            answers
                .next()
                .unwrap_or_else(|| request::skipped(&need.question)),
        );
    }
}
