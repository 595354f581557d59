//! Reads the load of pods for a scale-down, which must tell fresh values from those that are only kept.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_series::internal::Request;
use futures::future::join_all;

use super::catalog::Offer;
use super::{Sources, choice, lock};
use crate::schedule::lanes;

/// Which values count as fresh.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Freshness {
    /// Those of a new scrape or query.
    ReadNow,
    /// All that are kept. This causes no request.
    Kept,
}

/// What one read has found.
#[derive(Debug, Default)]
pub(crate) struct LoadValues {
    /// The last value of each pod that has one, in thousandths.
    pub(crate) last: BTreeMap<Arc<str>, i64>,
    /// The pods whose value is fresh.
    pub(crate) fresh: BTreeSet<Arc<str>>,
    /// Why a pod has no fresh value, if there is such a pod.
    pub(crate) cause: String,
}

impl Sources {
    /// The values of `pods`; `None` if no source serves the metric for them.
    pub(crate) async fn pod_loads(
        &self,
        request: &Request<'_>,
        pods: &Selector,
        freshness: Freshness,
    ) -> Option<LoadValues> {
        let shared = &self.shared;
        self.first_lists(request.namespace).await;
        let label_sets = lock(&shared.targets).label_sets(request.namespace, pods);
        let mut offers = lock(&shared.catalog).offers(request, &label_sets);
        let source = offers.first()?.entry.source.metadata.name.clone();

        let since_ms = (freshness == Freshness::ReadNow).then(|| shared.clock.now_ms());
        if since_ms.is_some() {
            let rounds = offers
                .iter()
                .map(|offer| offer.entry.pacer.refresh(&shared.clock));
            lanes::without_seat(join_all(rounds)).await;
        }

        let targets = lock(&shared.targets).select(request.namespace, pods);
        let now_ms = shared.clock.now_ms();
        let values = |offers: &[Offer]| -> BTreeMap<_, _> {
            let found = choice::of_pods(offers, request, pods, targets.clone(), now_ms);
            let found = found.and_then(Result::ok).into_iter().flatten();
            found.map(|value| (value.pod, value.milli)).collect()
        };

        let last = values(&offers);
        let missing = targets
            .iter()
            .find(|pod| pod.is_ready && !last.contains_key(&pod.name));
        let failure = missing.and_then(|pod| {
            choice::of_pods(&offers, request, pods, vec![pod.clone()], now_ms)?.err()
        });
        let cause = failure.map_or_else(
            || format!("MetricSource {source} has got no new value for {} in time; a pod must also answer during a job", request.metric),
            |why| why.to_string(),
        );

        for offer in &mut offers {
            offer.since_ms = since_ms;
        }
        let fresh = values(&offers).into_keys().collect();

        Some(LoadValues { last, fresh, cause })
    }
}
