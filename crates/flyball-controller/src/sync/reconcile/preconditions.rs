//! The one check before a replica count is written: that the HPA, its options and the target's replica count are still those
//! that the decision used. If they aren't, the sync begins again.
//!
//! Upstream has no such check, because it writes right after its decision, and has no pause. So an HPA without options is only
//! checked after a wait that upstream doesn't have.

use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, KIND};
use flyball_api::options::names::OPTIONS;
use flyball_client::api_client::Call;
use flyball_client::api_error::Asked;
use flyball_client::path;
use flyball_core::outcome::WriteResult;
use flyball_core::release::Change;
use flyball_hpa::keda::{self, Owner};
use flyball_hpa::kind::kind_of;
use futures::future::join;
use serde::Deserialize;
use serde_json::value::RawValue;

use super::attempt::Attempt;
use super::decide::BusyPodFacts;
use crate::cache::watch::Watched;
use crate::key::ObjectKey;
use crate::sync::act::Preconditions;
use crate::sync::built_in_status::BuiltInStatus;
use crate::sync::gather::FoundScale;
use crate::sync::report::SyncReport;

/// How long a write waits for the API server's version of the HPA and its ScaledObject. After that the cache has to do.
const READ_MAX: Duration = Duration::from_secs(2);

/// A decision must not be written, because what it was based on has changed.
#[derive(Default)]
pub(super) struct Outdated {
    /// The HPA, if the API server has shown a change that the cache may not have yet.
    pub(super) newer: Option<Arc<HorizontalPodAutoscaler>>,
}

/// A replica count that is about to be written, and what its decision was based on.
pub(super) struct PendingWrite<'a> {
    pub(super) attempt: &'a Attempt<'a>,
    pub(super) key: ObjectKey,
    pub(super) replicas: i32,
    pub(super) busy: &'a BusyPodFacts<'a>,
    pub(super) has_slow_metrics: bool,
}

#[derive(Default, Deserialize)]
struct List {
    items: Vec<Box<RawValue>>,
}

impl Attempt<'_> {
    /// For an HPA with options, checks that the API server still has the same spec and options.
    ///
    /// A user may pause an autoscaler and then scale by hand. If the watch is late, only this read
    /// shows the pause.
    pub(super) async fn check_stored_options(&self) -> Result<(), Outdated> {
        if !self.options.source().is_some_and(has_options) {
            return Ok(());
        }

        let (hpa, owner) = join(self.stored_hpa(), self.stored_owner()).await;
        let newer = hpa.filter(|hpa| !self.is_same(hpa));
        let cached_owner = self.reconciler.cache.scaled_objects.owner(self.hpa);
        let has_owner_changed = owner.zip(cached_owner).is_some_and(|(stored, cached)| {
            stored.options != cached.options || stored.pauses != cached.pauses
        });

        if newer.is_some() || has_owner_changed {
            return Err(Outdated { newer });
        }
        Ok(())
    }

    /// Whether `latest` has the spec and the options that the decision used. It compares the specs,
    /// because an HPA has no generation before Kubernetes 1.37.
    fn is_same(&self, latest: &Arc<HorizontalPodAutoscaler>) -> bool {
        let latest = self.with_options(latest);
        let source = self.options.source().unwrap_or(self.hpa);

        // A managed scale-down also rests on the status.
        let scales_down_from = |hpa| BuiltInStatus(hpa).scales_down_from();
        let used = self.managed.and_then(|_| scales_down_from(self.hpa));

        latest.metadata.uid == self.hpa.metadata.uid
            && used.is_none_or(|from| scales_down_from(&latest) == Some(from))
            && latest.spec == self.hpa.spec
            && options(&latest).eq(options(source))
    }

    fn with_options(&self, hpa: &Arc<HorizontalPodAutoscaler>) -> Arc<HorizontalPodAutoscaler> {
        self.reconciler.cache.scaled_objects.with_options(hpa)
    }

    async fn stored_hpa(&self) -> Option<Arc<HorizontalPodAutoscaler>> {
        let kind = kind_of(self.hpa);
        let name = &self.hpa.metadata.name;
        let hpas = self
            .stored(kind.group(), "v2", "horizontalpodautoscalers", name)
            .await;
        let mut hpa = hpas
            .into_iter()
            .find(|hpa: &HorizontalPodAutoscaler| hpa.metadata.name == *name)?;

        // The items in a list of native HPAs have no apiVersion and no kind.
        kind.api_version().clone_into(&mut hpa.api_version);
        KIND.clone_into(&mut hpa.kind);
        Some(Arc::new(hpa))
    }

    async fn stored_owner(&self) -> Option<Owner> {
        let name = keda::owner(self.hpa)?;
        let owners = self
            .stored(keda::GROUP, "v1alpha1", "scaledobjects", name)
            .await;
        owners.into_iter().find(|owner: &Owner| owner.name == name)
    }

    /// The object with this name as the API server has it now; empty if it can't be read. This is a list, because the controller
    /// needs that permission anyway.
    async fn stored<T: Watched>(
        &self,
        group: &str,
        version: &str,
        resource: &str,
        name: &str,
    ) -> Vec<T> {
        let all = path::collection(group, version, &self.hpa.metadata.namespace, resource);
        let path = path::with_query(all, &[("fieldSelector", &format!("metadata.name={name}"))]);
        let client = self.reconciler.actor.statuses.with_time_limit(READ_MAX);
        let list = client
            .object(Call::get(&path, Asked { resource, name: "" }))
            .await;
        let List { items } = list.unwrap_or_default();
        items
            .iter()
            .filter_map(|item| T::decode(item.get()).ok())
            .collect()
    }
}

impl PendingWrite<'_> {
    /// Writes the replica count. The preconditions are checked before each request.
    pub(super) async fn send(
        &self,
        scale: FoundScale,
        report: &mut SyncReport,
    ) -> Result<WriteResult, Outdated> {
        let actor = &self.attempt.reconciler.actor;
        let written = actor.set_scale_if(self.attempt.hpa, scale, self.replicas, self, report);
        written.await.ok_or_else(Outdated::default)
    }

    /// The newest version of the HPA that the controller knows; `None` if it was deleted.
    fn latest(&self) -> Option<Arc<HorizontalPodAutoscaler>> {
        let cached = self.attempt.reconciler.cache.get(&self.key)?;
        let has_changed = !Arc::ptr_eq(&cached, self.attempt.cached);
        Some(if has_changed {
            cached
        } else {
            self.attempt.hpa.clone()
        })
    }
}

impl Preconditions for PendingWrite<'_> {
    fn is_hpa_unchanged(&self) -> bool {
        if self
            .attempt
            .managed
            .is_some_and(|managed| !managed.is_wanted(self.attempt))
        {
            return false;
        }

        let is_checked = self.has_slow_metrics || self.need_same_replicas();
        !is_checked
            || self
                .latest()
                .is_some_and(|latest| self.attempt.is_same(&latest))
    }

    fn need_same_replicas(&self) -> bool {
        self.attempt.reconciler.keeper.is_some()
            || self.attempt.options.source().is_some_and(has_options)
            || (self.latest())
                .is_some_and(|latest| has_options(&self.attempt.with_options(&latest)))
    }

    fn is_retried(&self) -> bool {
        let release = self.attempt.policy.settings.release();
        release.has(Change::ConflictRetry) || self.need_same_replicas()
    }

    async fn are_busy_pods_safe(&self) -> bool {
        let Some((before, pods)) = self.busy.safe_replicas.zip(self.busy.pods.as_ref()) else {
            return true;
        };
        let safe = pods.read_again().await.map(|(safe, _)| safe);

        // After `busy-timeout`, the decision is below the safe count already.
        safe <= Some(before.max(self.replicas))
    }
}

fn options(hpa: &HorizontalPodAutoscaler) -> impl Iterator<Item = (&String, &String)> {
    let annotations = hpa.metadata.annotations.iter();
    annotations.filter(|(name, _)| OPTIONS.contains(&name.as_str()))
}

fn has_options(hpa: &HorizontalPodAutoscaler) -> bool {
    options(hpa).next().is_some()
}
