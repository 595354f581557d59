//! Reads the load of pods for a scale-down, which must tell fresh values from those that are only kept.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use flyball_series::source::request::Request;
use futures::future::{join_all, select};

use super::catalog::Offer;
use super::pace::REFRESH_WAIT_MS;
use super::targets::Target;
use super::{Sources, choice, lock};
use crate::schedule::lanes;

/// How often a read looks whether the values that it waits for have arrived.
const POLL: Duration = Duration::from_millis(50);

/// Which values count as fresh.
#[derive(Clone, Copy)]
pub(crate) enum Freshness<'f> {
    /// Those of a new scrape or query. The function says whether a pod with this name and last value is worth one.
    Renewed(&'f (dyn Fn(&str, i64) -> bool + Sync)),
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
        freshness: Freshness<'_>,
    ) -> Option<LoadValues> {
        let shared = &self.shared;
        self.first_lists(request.namespace).await;
        let label_sets = shared.pods().label_sets(request.namespace, pods);
        let offers = lock(&shared.catalog).offers(request, &label_sets);
        let targets = shared.pods().targets(request.namespace, pods);
        let read = LoadRead {
            offers,
            request,
            pods,
            targets,
            clock: &shared.clock,
        };

        let since_ms = match freshness {
            Freshness::Renewed(is_wanted) => Some(read.renew(is_wanted).await),
            Freshness::Kept => None,
        };

        // A value that arrives between these two lines must not make the one before it count as fresh.
        let fresh = read.values(since_ms).into_keys().collect();
        let last = read.values(None);

        let cause = read.cause(&last)?;
        Some(LoadValues { last, fresh, cause })
    }
}

struct LoadRead<'a> {
    offers: Vec<Offer>,
    request: &'a Request<'a>,
    pods: &'a Selector,
    targets: Vec<Arc<Target>>,
    clock: &'a Clock,
}

impl LoadRead<'_> {
    /// Gets new values for the wanted pods, and returns the time before that. Waiting for other pods would let those values age.
    async fn renew(&self, is_wanted: impl Fn(&str, i64) -> bool) -> UnixMs {
        let began_ms = self.clock.now_ms();
        let mut wanted = self.values(None);
        wanted.retain(|pod, value| is_wanted(pod, *value));
        if wanted.is_empty() {
            return began_ms;
        }

        let rounds = self
            .offers
            .iter()
            .map(|offer| offer.entry.pacer.refresh(self.clock));
        let rounds = join_all(rounds);
        let arrival = async {
            while !wanted.is_empty() {
                self.clock.sleep(POLL).await;
                let fresh = self.values(Some(began_ms));
                wanted.retain(|pod, _| !fresh.contains_key(pod));
            }
        };

        lanes::without_seat(select(rounds, pin!(arrival))).await;
        began_ms
    }

    /// The values that have arrived since this time, or all that are kept.
    fn values(&self, since_ms: Option<UnixMs>) -> BTreeMap<Arc<str>, i64> {
        let offers: Vec<_> = self
            .offers
            .iter()
            .map(|offer| offer.since(since_ms))
            .collect();
        let found = choice::of_pods(
            &offers,
            self.request,
            self.pods,
            self.targets.clone(),
            self.clock.now_ms(),
        );

        let values = found.and_then(Result::ok).into_iter().flatten();
        values.map(|value| (value.pod, value.milli)).collect()
    }

    /// Why a ready pod has no `last` value, or else why one is old. `None` without a source.
    fn cause(&self, last: &BTreeMap<Arc<str>, i64>) -> Option<String> {
        let source = &self.offers.first()?.entry.source.metadata.name;
        let missing = self
            .targets
            .iter()
            .find(|pod| pod.is_ready && !last.contains_key(&pod.name));

        if let Some(pod) = missing
            && let Err(why) = choice::of_pods(
                &self.offers,
                self.request,
                self.pods,
                vec![pod.clone()],
                self.clock.now_ms(),
            )?
        {
            return Some(why.to_string());
        }

        let metric = self.request.metric;
        let seconds = REFRESH_WAIT_MS / 1000;
        Some(format!(
            "MetricSource {source} has got no new value for {metric} within {seconds} seconds"
        ))
    }
}
