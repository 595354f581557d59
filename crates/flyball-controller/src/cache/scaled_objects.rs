//! The ScaledObjects of KEDA, for the options in their annotations.
//!
//! They are watched only after a KEDA HPA was seen, so a cluster without KEDA gets no request. While they can't be read, the
//! last known ones apply. If none were ever read, syncs wait for a while, because KEDA's HPA may lack a pause that its ScaledObject has.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::gates::Gates;
use flyball_api::keda::pauses::KedaPauses;
use flyball_client::api_client::ApiClient;
use flyball_client::path;
use flyball_clock::Clock;
use flyball_hpa::assist::triggers::limit_of_reads;
use flyball_hpa::keda::period::period_source;
use flyball_hpa::keda::{self, Owner};
use flyball_hpa::period::sync_period;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::cache::watch::{Change, Sink, Source, Watched};

/// How long a first list usually takes at most. All syncs wait this long, so that they begin with the right period.
const USUAL_WAIT: Duration = Duration::from_secs(1);
/// How long the KEDA HPAs wait for it. With one more sync, that is less than a minute.
const LONGEST_WAIT: Duration = Duration::from_secs(55);

/// For each list that has never arrived, by its namespace (empty for all): whether a request for it has failed.
type Unlisted = BTreeMap<String, bool>;

/// By namespace and name.
type Owners = BTreeMap<String, BTreeMap<String, Arc<Owner>>>;

impl Watched for Owner {
    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str(json)
    }
}

/// The cache. **Bound:** one entry per ScaledObject. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct ScaledObjects {
    owners: Arc<Mutex<Owners>>,
    /// Cancelled when the first KEDA HPA is seen.
    needed: CancellationToken,
    unlisted: watch::Sender<Unlisted>,
    /// When the first sync began to wait.
    waiting_since: Arc<OnceLock<Duration>>,
}

impl ScaledObjects {
    /// `hpa` with the options that count for it: for a KEDA HPA, those of its ScaledObject.
    ///
    /// Don't send the result to the API server: even a write of the status would store its annotations.
    pub(crate) fn with_options(
        &self,
        hpa: &Arc<HorizontalPodAutoscaler>,
    ) -> Arc<HorizontalPodAutoscaler> {
        self.changed(hpa).map_or_else(|| hpa.clone(), Arc::new)
    }

    /// Like [`Self::with_options`], but `None` if `hpa` has these options already.
    fn changed(&self, hpa: &HorizontalPodAutoscaler) -> Option<HorizontalPodAutoscaler> {
        keda::with_options(hpa, &self.owner(hpa)?.options)
    }

    /// The sync period of `hpa`, if it or its ScaledObject has one.
    pub(crate) fn sync_period(
        &self,
        hpa: &HorizontalPodAutoscaler,
        gates: Gates,
    ) -> Option<Duration> {
        let changed = self.changed(hpa);
        sync_period(period_source(hpa, changed.as_ref().unwrap_or(hpa)), gates)
    }

    /// The ScaledObject of `hpa`, if it has one and that is known.
    pub(crate) fn owner(&self, hpa: &HorizontalPodAutoscaler) -> Option<Arc<Owner>> {
        let name = keda::owner(hpa)?;
        let owners = self.owners();
        owners.get(&hpa.metadata.namespace)?.get(name).cloned()
    }

    /// KEDA's pauses of `hpa`; `None` if it has a ScaledObject that is unknown.
    pub(crate) fn pauses(&self, hpa: &HorizontalPodAutoscaler) -> Option<KedaPauses> {
        match keda::owner(hpa) {
            Some(_) => self.owner(hpa).map(|owner| owner.pauses.clone()),
            None => Some(KedaPauses::default()),
        }
    }

    /// Whether reading the metrics of `hpa` may hide Kafka lag from the controller that scales it. While its ScaledObject is
    /// unknown, that is true of every metric with a name like those of KEDA's Kafka scalers, and of a formula.
    pub(crate) fn may_hide_lag(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        if let Some(owner) = self.owner(hpa) {
            return limit_of_reads(&owner).is_some();
        }

        let mut external = hpa
            .spec
            .metrics
            .iter()
            .filter_map(|one| one.external.as_ref());
        keda::owner(hpa).is_some()
            && external.any(|one| {
                one.metric.name.contains("-kafka-") || one.metric.name == "composite-metric"
            })
    }

    /// Starts the watches if `change` has a KEDA HPA.
    pub(crate) fn notice(&self, change: &Change<HorizontalPodAutoscaler>) {
        let hpas = match change {
            Change::Replaced(hpas) => hpas.as_slice(),
            Change::Applied(hpa) => std::slice::from_ref(hpa),
            Change::Deleted(_) | Change::Reached => &[],
        };
        if hpas.iter().any(|hpa| keda::owner(hpa).is_some()) {
            self.needed.cancel();
        }
    }

    /// Watches `namespace`, or all if it is empty, from when it is needed until `stop`.
    pub(crate) fn follow(
        &self,
        client: ApiClient,
        clock: Clock,
        namespace: &str,
        stop: CancellationToken,
    ) -> impl Future<Output = ()> + Send + use<> {
        let all = path::collection(keda::GROUP, "v1alpha1", namespace, "scaledobjects");
        let source = Source::new(client, clock, all, "scaledobjects.keda.sh").optional();
        let list = List {
            cache: self.clone(),
            namespace: namespace.to_owned(),
        };
        (self.unlisted).send_modify(|all| all.extend([(namespace.to_owned(), false)]));
        async move {
            let needed = stop.run_until_cancelled(list.cache.needed.cancelled());
            if needed.await.is_some() {
                source.run(list, stop).await;
            }
        }
    }

    /// If ScaledObjects are needed, waits a moment until each first list has arrived or failed.
    pub(crate) async fn listed(&self, clock: &Clock) {
        if self.needed.is_cancelled() {
            let have_failed = |all: &Unlisted| all.values().all(|has_failed| *has_failed);
            self.wait_until(have_failed, clock.sleep(USUAL_WAIT)).await;
        }
    }

    /// Whether `hpa` has a ScaledObject, and those of its namespace were never read.
    pub(crate) fn is_unknown(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        keda::owner(hpa).is_some() && lacks(&self.unlisted.borrow(), hpa)
    }

    /// How much longer syncs wait for ScaledObjects that are unknown.
    pub(crate) fn time_left(&self, clock: &Clock) -> Duration {
        let since = *self.waiting_since.get_or_init(|| clock.elapsed());
        (since + LONGEST_WAIT).saturating_sub(clock.elapsed())
    }

    /// Waits until the ScaledObject of `hpa` is known, or no time is left.
    pub(crate) async fn wait_for(&self, hpa: &HorizontalPodAutoscaler, clock: &Clock) {
        let end = clock.sleep(self.time_left(clock));
        self.wait_until(|all| !lacks(all, hpa), end).await;
    }

    async fn wait_until(&self, is_done: impl Fn(&Unlisted) -> bool, end: impl Future<Output = ()>) {
        let mut unlisted = self.unlisted.subscribe();
        tokio::select! {
            biased;
            _ = unlisted.wait_for(is_done) => {}
            () = end => {}
        }
    }

    fn owners(&self) -> MutexGuard<'_, Owners> {
        self.owners.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn lacks(unlisted: &Unlisted, hpa: &HorizontalPodAutoscaler) -> bool {
    unlisted.contains_key("") || unlisted.contains_key(&hpa.metadata.namespace)
}

/// Receives the changes of one list.
struct List {
    cache: ScaledObjects,
    /// Empty for all.
    namespace: String,
}

impl List {
    fn has_arrived(&self) {
        (self.cache.unlisted).send_if_modified(|all| all.remove(&self.namespace).is_some());
    }
}

impl Sink<Owner> for List {
    fn take(&mut self, change: Change<Owner>, _version: &str) {
        let mut owners = self.cache.owners();
        let added = match change {
            Change::Replaced(all) => {
                owners.retain(|of, _| !self.namespace.is_empty() && *of != self.namespace);
                all
            }
            Change::Applied(owner) => vec![owner],
            Change::Deleted(owner) => {
                let of_namespace = owners.entry(owner.namespace).or_default();
                of_namespace.remove(&owner.name);
                owners.retain(|_, of_namespace| !of_namespace.is_empty());
                Vec::new()
            }
            Change::Reached => Vec::new(),
        };
        for owner in added {
            let of_namespace = owners.entry(owner.namespace.clone()).or_default();
            of_namespace.insert(owner.name.clone(), Arc::new(owner));
        }
        self.has_arrived();
    }

    /// Without their CustomResourceDefinition, there are no ScaledObjects to wait for.
    fn absent(&mut self) {
        self.has_arrived();
    }

    fn lost(&mut self) {
        self.cache.unlisted.send_modify(|all| {
            all.entry(self.namespace.clone())
                .and_modify(|has_failed| *has_failed = true);
        });
    }
}

#[cfg(test)]
mod tests {
    use flyball_api::options::{Options, SYNC_PERIOD};
    use flyball_client::scripted::{Scripted, failure};
    use serde_json::{Value, json};

    use super::*;

    const ALL: &str = "/apis/keda.sh/v1alpha1/scaledobjects";

    /// An HPA with a period of 60 s that belongs to an object of this kind.
    fn hpa(owner: &str) -> HorizontalPodAutoscaler {
        let owner = json!({"apiVersion": "keda.sh/v1alpha1", "kind": owner, "name": "jobs"});
        let annotations = json!({SYNC_PERIOD: "60"});
        let metadata =
            json!({"namespace": "shop", "ownerReferences": [owner], "annotations": annotations});
        serde_json::from_value(json!({"metadata": metadata})).unwrap()
    }

    fn scaled_object(annotations: &Value) -> Value {
        json!({"metadata": {"namespace": "shop", "name": "jobs", "resourceVersion": "2", "annotations": annotations}})
    }

    async fn started(server: &Scripted, owner: &str) -> (ScaledObjects, Clock) {
        let cache = ScaledObjects::default();
        let clock = Clock::starting_at(0);
        tokio::spawn(cache.follow(
            server.client(&clock),
            clock.clone(),
            "",
            CancellationToken::new(),
        ));
        cache.notice(&Change::Applied(hpa(owner)));
        cache.listed(&clock).await;
        assert_eq!(clock.elapsed(), Duration::ZERO);
        (cache, clock)
    }

    fn period(cache: &ScaledObjects) -> Option<i32> {
        Options::of(&cache.with_options(&Arc::new(hpa("ScaledObject")))).sync_period_seconds
    }

    #[tokio::test(start_paused = true)]
    async fn without_an_autoscaler_of_keda_there_is_no_request() {
        let server = Scripted::default();
        let (_, clock) = started(&server, "Other").await;
        clock.sleep(Duration::from_mins(5)).await;
        assert_eq!(server.requests(), [""; 0]);
    }

    #[tokio::test(start_paused = true)]
    async fn each_change_of_the_annotation_counts() {
        let server = Scripted::default();
        let items = [scaled_object(&json!({SYNC_PERIOD: "3"}))];
        server.serve(
            &format!("GET {ALL}"),
            json!({"metadata": {"resourceVersion": "1"}, "items": items}),
        );
        let (cache, clock) = started(&server, "ScaledObject").await;
        assert_eq!(period(&cache), Some(3));
        clock.sleep(Duration::from_secs(1)).await;
        for (kind, annotations, expected) in [
            ("MODIFIED", json!({SYNC_PERIOD: "5"}), Some(5)),
            ("MODIFIED", json!({}), None),
            ("DELETED", json!({}), Some(60)),
        ] {
            server.send(ALL, kind, &scaled_object(&annotations));
            clock.sleep(Duration::from_millis(1)).await;
            assert_eq!(period(&cache), expected, "{kind} {annotations}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn without_the_permission_the_annotation_of_the_autoscaler_counts() {
        let server = Scripted::default();
        server.answer(&format!("GET {ALL}"), 403, failure(403, "Forbidden", "no"));
        let (cache, _) = started(&server, "ScaledObject").await;
        assert_eq!(period(&cache), Some(60));
        assert!(cache.is_unknown(&hpa("ScaledObject")) && !cache.is_unknown(&hpa("Other")));
    }

    #[tokio::test(start_paused = true)]
    async fn without_their_definition_no_scaled_object_is_unknown() {
        let (cache, _) = started(&Scripted::default(), "ScaledObject").await;
        assert!(!cache.is_unknown(&hpa("ScaledObject")));
    }
}
