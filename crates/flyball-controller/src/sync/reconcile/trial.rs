//! Tries out whether an autoscaler could scale its target ([`flyball_hpa::trial`]). It changes nothing, also not the history or the
//! selectors of a sync, because another autoscaler still acts.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_api::time::Time;
use flyball_core::policy::Policy;
use flyball_core::snapshot::ScaleView;
use flyball_hpa::kind::{Kind, kind_of};
use flyball_hpa::reading::Gathered;
use flyball_hpa::trial::Failure;
use flyball_hpa::{outdated, trial};

use super::Reconciler;
use crate::scale::client::ScaleTarget;
use crate::sync::gather::FoundScale;
use crate::sync::twin_conflict::{first_of_other_kind, same_kind_and_target};

impl Reconciler {
    /// `hpa` with the conditions that say whether it can take over: the result of a trial if one is due, and whether it is
    /// outdated. A decision keeps them, so the sync writes them.
    pub(super) async fn with_trial(
        &self,
        hpa: &Arc<HorizontalPodAutoscaler>,
        policy: &Policy,
    ) -> Arc<HorizontalPodAutoscaler> {
        let hpa = &self.with_outdated(hpa);
        let Some(id) = trial::due(hpa).filter(|_| self.actor.mode.acts()) else {
            return hpa.clone();
        };
        let result = Box::pin(self.trial(hpa, policy)).await;
        let mut tried = HorizontalPodAutoscaler::clone(hpa);
        trial::report(&mut tried, id, &result, self.status_time());
        Arc::new(tried)
    }

    fn with_outdated(&self, hpa: &Arc<HorizontalPodAutoscaler>) -> Arc<HorizontalPodAutoscaler> {
        if kind_of(hpa) != Kind::Twin {
            return hpa.clone();
        }

        let others = self.cache.mixed(&hpa.metadata.namespace);
        let acting = first_of_other_kind(hpa, &others, |other| self.serves(other));
        outdated::marked(hpa, acting, self.status_time())
    }

    /// A status has whole seconds, so a replay of this sync would differ with milliseconds.
    fn status_time(&self) -> Time {
        Time::from_millis(self.clock.now_ms()).in_whole_seconds()
    }

    async fn trial(&self, hpa: &HorizontalPodAutoscaler, policy: &Policy) -> Result<(), Failure> {
        let namespace = &hpa.metadata.namespace;
        if let Some(other) = same_kind_and_target(hpa, &self.cache.mixed(namespace)) {
            let name = &other.metadata.name;
            return Err(Failure::Scale(format!(
                "{name} has the same kind and target, so both would stop"
            )));
        }

        let found = self.gatherer.scale(hpa).await;
        let FoundScale { mapping, scale } =
            found.map_err(|problem| Failure::Scale(problem.text().to_string()))?;
        let target = ScaleTarget {
            mapping: &mapping,
            namespace,
            name: &hpa.spec.scale_target_ref.name,
        };
        match self.gatherer.scales.dry_run(target, &scale).await {
            // The server checks permissions before it finds a conflict.
            Err(error) if !error.is_conflict() => return Err(Failure::Scale(error.to_string())),
            _ => {}
        }

        let selector = Selector::parse(&scale.status.selector).ok();
        let selector = selector.filter(|_| !scale.status.selector.is_empty());
        let selector = selector.ok_or_else(|| {
            Failure::Metric("the scale of the target has no valid selector".to_owned())
        })?;
        let view = ScaleView {
            spec: scale.spec.replicas,
            status: scale.status.replicas,
        };
        for reading in self.readings(hpa, policy, &selector, view).await {
            if let Gathered::Unavailable(why) | Gathered::BadSelector(why) = reading.gathered {
                return Err(Failure::Metric(why.to_string()));
            }
        }
        Ok(())
    }
}
