//! The task that runs the loop of one HPA. It sleeps between its turns, and is woken if the HPA or its ScaledObject changes.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_hpa::keda::Owner;
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

use super::Assistant;
use super::assisted_hpa::AssistedHpa;
use crate::cache::hpa_cache::HpaCache;
use crate::key::ObjectKey;

pub(super) struct HpaTask {
    pub(super) handle: JoinHandle<()>,
    changed: Arc<Notify>,
    /// What the cache had at the last check.
    hpa: Option<Arc<HorizontalPodAutoscaler>>,
    owner: Option<Arc<Owner>>,
}

impl HpaTask {
    pub(super) fn start(
        shared: Arc<Assistant>,
        hpa: &Arc<HorizontalPodAutoscaler>,
        stop: CancellationToken,
    ) -> Self {
        let changed = Arc::new(Notify::new());
        let owner = shared.hpas.scaled_objects.owner(hpa);
        let assisted = AssistedHpa::new(shared, hpa, changed.clone());

        Self {
            handle: tokio::spawn(assisted.run(stop)),
            changed,
            hpa: Some(hpa.clone()),
            owner,
        }
    }

    pub(super) fn wake_if_changed(&mut self, cache: &HpaCache, key: &ObjectKey) {
        let hpa = cache.get(key);
        let owner = hpa.as_ref().and_then(|hpa| cache.scaled_objects.owner(hpa));

        let is_same_hpa = hpa.as_ref().map(Arc::as_ptr) == self.hpa.as_ref().map(Arc::as_ptr);
        if !is_same_hpa || owner != self.owner {
            self.changed.notify_one();
        }

        self.hpa = hpa;
        self.owner = owner;
    }
}
