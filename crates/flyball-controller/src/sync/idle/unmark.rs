//! Removes marks, except for those that a written scale-down still needs. A ReplicaSet obeys a cost as long as the pod lives.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_client::api_client::ApiClient;
use flyball_client::api_error::ApiError;
use futures::{StreamExt as _, stream};

use super::pods::{Cost, Pod, Pods};
use super::sets::Set;
use super::{AT_ONCE, MARK_LIFE, Marker};
use crate::cache::hpa_cache::key_of;
use crate::sync::gather::Gatherer;

/// A workload whose pods were marked.
#[derive(Debug)]
pub(super) struct Target {
    hpa: HorizontalPodAutoscaler,
    selector: Selector,
    /// The names of the pods that it had then, and its replica count.
    pods: BTreeSet<String>,
    replicas: i32,
}

impl Target {
    pub(super) fn new(
        hpa: &HorizontalPodAutoscaler,
        selector: &Selector,
        pods: &[Pod],
        replicas: i32,
    ) -> Self {
        Self {
            hpa: hpa.clone(),
            selector: selector.clone(),
            pods: pods.iter().map(|pod| pod.name.clone()).collect(),
            replicas,
        }
    }

    /// The `pods` whose marks no scale-down needs. A scale-down to `replicas` may be written, and
    /// not carried out yet.
    fn unneeded<'p>(&self, pods: &'p [Pod], replicas: i32) -> Vec<&'p Pod> {
        let sets = Set::all(pods, replicas);
        // A rollout always has more pods than replicas. There, the scale-down is carried out once a pod has gone.
        let old = pods.iter().filter(|pod| self.pods.contains(&pod.name));
        let is_pending =
            sets.len() == 1 || (replicas < self.replicas && old.count() == self.pods.len());
        let pending = if is_pending {
            pods.len().saturating_sub(replicas.max(0) as usize)
        } else {
            0
        };
        let of_set = |mut set: Set<'p>| {
            set.pods.retain(|pod| pod.has_mark);
            set.pods
                .sort_by_key(|pod| (!matches!(pod.cost, Cost::Ours(_)), pod.cost.value()));
            set.pods.into_iter().skip(pending)
        };
        sets.into_iter().flat_map(of_set).collect()
    }
}

/// The namespace and the name of a pod.
type Name = (String, String);
/// A workload and its marked pods.
type MarkedTarget = (Arc<Target>, Vec<Name>);

impl Marker {
    /// Removes the marks that are wanted at most until `time`. Those that have to stay get the usual time once more.
    pub(super) async fn unmark(&self, client: &ApiClient, gatherer: &Gatherer, time: Duration) {
        let (targets, inherited) = self.expired(time);
        let of_target = |(target, pods): MarkedTarget| async move {
            let staying = self.unmark_target(client, gatherer, &target, time).await;
            let staying = staying.inspect_err(log).ok();
            for pod in pods {
                let stays = staying.as_ref().is_none_or(|names| names.contains(&pod.1));
                self.note_removal(&pod, !stays, time);
            }
        };

        let of_pod = |pod: Name| async move {
            let api = Pods::new(client, &pod.0);
            let removed = match api.named(&pod.1).await {
                Ok(Some(found)) if !self.is_wanted(&pod, time) => api.set_cost(&found, None).await,
                other => other.map(drop),
            };
            self.note_removal(&pod, removed.inspect_err(log).is_ok(), time);
        };

        stream::iter(targets)
            .for_each_concurrent(AT_ONCE, of_target)
            .await;
        stream::iter(inherited)
            .for_each_concurrent(AT_ONCE, of_pod)
            .await;
    }

    /// The pods whose marks are wanted at most until `time`: by workload, and those that an earlier leader has marked.
    fn expired(&self, time: Duration) -> (Vec<MarkedTarget>, Vec<Name>) {
        let state = self.state();
        let mut marks: Vec<_> = state
            .marked
            .iter()
            .filter(|(_, mark)| mark.until <= time)
            .collect();
        // The newest mark knows most about its workload.
        marks.sort_by_key(|(_, mark)| Reverse(mark.until));
        let mut targets = BTreeMap::<_, MarkedTarget>::new();
        let mut inherited = Vec::new();
        for (pod, mark) in marks {
            let pods = match &mark.target {
                Some(target) => {
                    let marked = targets.entry(key_of(&target.hpa));
                    &mut marked.or_insert_with(|| (target.clone(), Vec::new())).1
                }
                None => &mut inherited,
            };
            pods.push(pod.clone());
        }
        (targets.into_values().collect(), inherited)
    }

    /// Returns the names of the pods that keep their marks.
    async fn unmark_target(
        &self,
        client: &ApiClient,
        gatherer: &Gatherer,
        target: &Target,
        time: Duration,
    ) -> Result<BTreeSet<String>, ApiError> {
        let namespace = &target.hpa.metadata.namespace;
        let api = &Pods::new(client, namespace);
        let pods = api.of_target(&target.hpa, &target.selector).await?;
        let marked = pods.iter().filter(|pod| pod.has_mark);
        let mut staying: BTreeSet<_> = marked.map(|pod| pod.name.clone()).collect();
        if staying.is_empty() {
            return Ok(staying);
        }

        // Without the scale, it is unknown which marks are needed.
        let Ok(found) = gatherer.scale(&target.hpa).await else {
            return Ok(staying);
        };
        let unneeded = target.unneeded(&pods, found.scale.spec.replicas);

        let remove = |pod: Pod| async move {
            let is_wanted = self.is_wanted(&(namespace.clone(), pod.name.clone()), time);
            let is_removed = !is_wanted && api.set_cost(&pod, None).await.inspect_err(log).is_ok();
            is_removed.then_some(pod.name)
        };
        let removals = stream::iter(unneeded.into_iter().cloned().collect::<Vec<_>>()).map(remove);
        let removed: Vec<_> = removals.buffer_unordered(4 * AT_ONCE).collect().await;
        for name in removed.into_iter().flatten() {
            staying.remove(&name);
        }
        Ok(staying)
    }

    /// Whether a sync has marked the pod again meanwhile.
    fn is_wanted(&self, pod: &Name, after: Duration) -> bool {
        (self.state().marked.get(pod)).is_some_and(|mark| mark.until > after)
    }

    fn note_removal(&self, pod: &Name, is_removed: bool, time: Duration) {
        let marked = &mut self.state().marked;
        match marked.get_mut(pod).filter(|mark| mark.until <= time) {
            Some(_) if is_removed => drop(marked.remove(pod)),
            Some(mark) => mark.until = self.clock.elapsed() + MARK_LIFE,
            None => {}
        }
    }
}

fn log(error: &ApiError) {
    tracing::warn!("The deletion cost of a pod is not removed yet: {error}");
}

#[cfg(test)]
mod tests {
    use super::super::choice::tests::pods;
    use super::*;

    #[test]
    fn only_the_marks_of_pods_that_are_about_to_go_stay() {
        let one = "a:0,ours=-1 b:0,ours=-2 c:1";
        let rollout = "a:0,ours=-1 b:0,ours=-2 c:1 d:0,new,unready";
        for (text, replicas, expected) in [
            (one, 3, "ba"),
            (one, 2, "a"),
            (one, 1, ""),
            (rollout, 3, "ba"),
            (rollout, 2, ""),
        ] {
            let mut pods: Vec<_> = pods(text).into_iter().map(|(pod, _)| pod).collect();
            for pod in &mut pods {
                pod.has_mark = pod.cost != Cost::Unset;
            }
            let target = Target::new(
                &HorizontalPodAutoscaler::default(),
                &Selector::nothing(),
                &pods,
                3,
            );
            let names = target
                .unneeded(&pods, replicas)
                .into_iter()
                .map(|pod| pod.name.as_str());
            assert_eq!(names.collect::<String>(), expected, "{text} at {replicas}");
        }
    }

    #[test]
    fn a_rollout_that_begins_after_a_scale_down_keeps_no_mark() {
        let pods = |text| -> Vec<_> { pods(text).into_iter().map(|(pod, _)| pod).collect() };
        let hpa = HorizontalPodAutoscaler::default();
        let before = pods("a:0 b:0 c:1");
        let target = Target::new(&hpa, &Selector::nothing(), &before, 3);
        let mut after = pods("b:0,ours=-1 c:1 d:0,new,unready");
        after[0].has_mark = true;
        assert_eq!(target.unneeded(&after, 2).len(), 1);
    }
}
