//! One list of pod metrics for many HPAs. If many of them are synced at the same time, one list of
//! all pods is cheaper for everybody than a request for each HPA. It is used until the metrics server measures again.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_bridge::metrics_list::Samples;
use flyball_clock::Clock;
use tokio::sync::Mutex;

use crate::api_client::{ApiClient, Call};
use crate::api_error::Asked;
use crate::metrics_client::all_pods::AllPods;
use crate::metrics_client::rhythm::Rhythm;
use crate::path;

/// How long a list is used at least.
const USED_FOR: Duration = Duration::from_secs(1);
/// So many requests within [`USED_FOR`] are sent on their own before a list is tried.
const ALONE: usize = 8;
/// A list costs as much as a request for one HPA if it has this many pods for each HPA that uses
/// it.
const PODS_FOR_EACH: usize = 30;
/// When a list that failed or did not pay is tried again.
const PAUSE: Duration = Duration::from_mins(10);

/// The lists. **Bound:** one for all namespaces, or one for each namespace that the controller
/// serves. Cheap to clone.
#[derive(Clone, Debug)]
pub(super) struct SharedMetrics {
    client: ApiClient,
    clock: Clock,
    is_cluster_wide: bool,
    lists: Arc<std::sync::Mutex<BTreeMap<String, Arc<Mutex<State>>>>>,
}

#[derive(Debug, Default)]
struct State {
    list: Option<List>,
    rhythm: Rhythm,
    /// Whether the last list was used by enough HPAs.
    pays: bool,
    /// The requests that were sent on their own, and since when they are counted.
    alone: usize,
    since: Duration,
    /// No list is tried before this time.
    paused_until: Duration,
}

#[derive(Debug)]
struct List {
    read: Duration,
    /// The metrics server does not measure before this time.
    good_until: Duration,
    used: usize,
    pods: AllPods,
}

impl SharedMetrics {
    pub(super) fn new(client: ApiClient, clock: Clock, is_cluster_wide: bool) -> Self {
        Self {
            client,
            clock,
            is_cluster_wide,
            lists: Arc::default(),
        }
    }

    /// The samples of the pods that `pods` selects, from a list. `None` if a request of its own is
    /// better, and if there are no samples, because only that request has the right error.
    pub(super) async fn samples(
        &self,
        (namespace, pods): (&str, &str),
        (resource, container): (&str, Option<&str>),
    ) -> Option<Samples> {
        let scope = if self.is_cluster_wide { "" } else { namespace };
        let state = self.state(scope);
        // The first sync that needs a new list reads it, and the others wait here.
        let mut state = state.lock().await;
        if !state.has_list(self.clock.elapsed()) {
            if !state.wants_list(self.clock.elapsed()) {
                return None;
            }
            let list = self.read(scope, &mut state.rhythm).await;
            state.replace(list, self.clock.elapsed());
        }
        state.list.as_mut()?.select(
            (namespace, &Selector::parse(pods).ok()?),
            (resource, container),
        )
    }

    /// The same if a list is there already: this sends no request and does not wait.
    pub(super) fn known(
        &self,
        (namespace, pods): (&str, &Selector),
        usage: (&str, Option<&str>),
    ) -> Option<Samples> {
        let scope = if self.is_cluster_wide { "" } else { namespace };
        let state = self.state(scope);
        let mut state = state.try_lock().ok()?;
        if !state.has_list(self.clock.elapsed()) {
            return None;
        }
        state.list.as_mut()?.select((namespace, pods), usage)
    }

    /// Uses the list of this namespace no longer than [`USED_FOR`], and returns whether this time is over.
    pub(super) fn expire(&self, namespace: &str) -> bool {
        let scope = if self.is_cluster_wide { "" } else { namespace };
        let state = self.state(scope);
        let Ok(mut state) = state.try_lock() else {
            // Somebody reads a new one.
            return true;
        };
        if let Some(list) = &mut state.list {
            list.good_until = Duration::ZERO;
        }
        !state.has_list(self.clock.elapsed())
    }

    fn state(&self, scope: &str) -> Arc<Mutex<State>> {
        let mut lists = self
            .lists
            .lock()
            .unwrap_or_else(std::sync::PoisonError::into_inner);
        if let Some(state) = lists.get(scope) {
            return state.clone();
        }
        lists.entry(scope.to_owned()).or_default().clone()
    }

    /// Reads all pods of `scope`; `None` if that fails, or if the pods have no labels.
    async fn read(&self, scope: &str, rhythm: &mut Rhythm) -> Option<List> {
        let path = path::collection("metrics.k8s.io", "v1beta1", scope, "pods");
        let asked = Asked {
            resource: "pods.metrics.k8s.io",
            name: "",
        };
        let body = self.client.call(Call::get(&path, asked)).await.ok()?;
        let pods = AllPods::parse(&body)?;
        let now = self.clock.elapsed();
        Some(List {
            read: now,
            good_until: rhythm.read(pods.newest, now),
            used: 0,
            pods,
        })
    }
}

impl List {
    fn select(&mut self, pods: (&str, &Selector), usage: (&str, Option<&str>)) -> Option<Samples> {
        self.used += 1;
        self.pods.samples(pods, usage)
    }
}

impl State {
    fn has_list(&self, now: Duration) -> bool {
        let list = self.list.as_ref();
        list.is_some_and(|list| now.saturating_sub(list.read) < USED_FOR || now < list.good_until)
    }

    /// Whether it is time for a new list; if not, counts a request that is sent on its own.
    fn wants_list(&mut self, now: Duration) -> bool {
        if let Some(old) = self.list.take() {
            self.pays = old.used * PODS_FOR_EACH >= old.pods.count;
            if !self.pays {
                self.paused_until = now + PAUSE;
            }
        }
        if now < self.paused_until {
            return false;
        }
        if now.saturating_sub(self.since) >= USED_FOR {
            (self.alone, self.since) = (0, now);
        }
        self.alone += 1;
        self.pays || self.alone > ALONE
    }

    fn replace(&mut self, list: Option<List>, now: Duration) {
        if list.is_none() {
            self.paused_until = now + PAUSE;
        }
        self.list = list;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::Scripted;
    use serde_json::json;

    const ALL: &str = "GET /apis/metrics.k8s.io/v1beta1/pods";

    fn metrics(pods: usize, labels: &serde_json::Value) -> serde_json::Value {
        let pod = |number: usize| {
            json!({
                "metadata": {"namespace": "shop", "name": format!("web-{number}"), "labels": labels},
                "timestamp": "2000-01-01T00:00:05Z", "window": "30s",
                "containers": [{"name": "app", "usage": {"cpu": "250m"}}],
            })
        };
        json!({"items": (0..pods).map(pod).collect::<Vec<_>>()})
    }

    async fn asked(shared: &SharedMetrics, times: usize) -> usize {
        let mut answered = 0;
        for _ in 0..times {
            let samples = shared.samples(("shop", "app=web"), ("cpu", None)).await;
            if let Some(samples) = samples {
                assert!(samples.values().all(|sample| sample.value == 250));
                answered += 1;
            }
        }
        answered
    }

    /// The lists that were read since the last call.
    fn lists(server: &Scripted) -> usize {
        let requests = server.requests();
        requests.iter().filter(|request| *request == ALL).count()
    }

    #[tokio::test(start_paused = true)]
    async fn many_syncs_at_once_share_a_list_and_few_do_not() {
        let (server, clock) = (Scripted::default(), Clock::starting_at(0));
        server.serve(ALL, metrics(100, &json!({"app": "web"})));
        let shared = SharedMetrics::new(server.client(&clock), clock.clone(), true);
        assert_eq!(asked(&shared, ALONE).await, 0);
        clock.sleep(USED_FOR * 2).await;
        assert_eq!(asked(&shared, ALONE).await, 0);
        assert_eq!((asked(&shared, 50).await, lists(&server)), (50, 1));
        clock.sleep(USED_FOR * 2).await;
        // The last list paid, so the next one is read at once.
        assert_eq!((asked(&shared, 2).await, lists(&server)), (2, 1));
        clock.sleep(USED_FOR * 2).await;
        // Two HPAs are too few for a hundred pods.
        assert_eq!((asked(&shared, 50).await, lists(&server)), (0, 0));
        clock.sleep(PAUSE).await;
        assert_eq!((asked(&shared, 50).await, lists(&server)), (50 - ALONE, 1));
    }

    #[tokio::test(start_paused = true)]
    async fn a_list_that_is_there_needs_no_request() {
        let (server, clock) = (Scripted::default(), Clock::starting_at(0));
        server.serve(ALL, metrics(100, &json!({"app": "web"})));
        let shared = SharedMetrics::new(server.client(&clock), clock.clone(), true);
        let web = Selector::parse("app=web").unwrap();
        let known = || shared.known(("shop", &web), ("cpu", None));
        assert!(known().is_none());
        asked(&shared, ALONE + 1).await;
        server.requests();
        assert_eq!(known().map(|samples| samples.len()), Some(100));
        clock.sleep(USED_FOR).await;
        assert!(known().is_none() && server.requests().is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn a_list_is_used_until_the_next_measurement_unless_pods_are_gone() {
        let (server, clock) = (Scripted::default(), Clock::starting_at(0));
        let shared = SharedMetrics::new(server.client(&clock), clock.clone(), true);
        for second in 0..100 {
            let mut list = metrics(100, &json!({"app": "web"}));
            let minute = second / 15;
            list["items"][0]["timestamp"] = json!(format!("2026-01-01T00:{minute:02}:00Z"));
            server.serve(ALL, list);
            asked(&shared, 50).await;
            clock.sleep(USED_FOR).await;
            if second == 69 {
                server.requests();
            }
        }
        assert_eq!(lists(&server), 6, "three for each measurement");
        let web = Selector::parse("app=web").unwrap();
        let known = || shared.known(("shop", &web), ("cpu", None));
        assert!(known().is_some());
        assert!(shared.expire("shop") && known().is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn a_list_that_cannot_be_used_is_not_read_again_soon() {
        for pods in [None, Some(metrics(3, &json!(null)))] {
            let (server, clock) = (Scripted::default(), Clock::starting_at(0));
            if let Some(pods) = pods {
                server.serve(ALL, pods);
            }
            let shared = SharedMetrics::new(server.client(&clock), clock.clone(), true);
            assert_eq!((asked(&shared, 50).await, lists(&server)), (0, 1));
        }
    }
}
