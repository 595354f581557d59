//! One list of pod metrics for many HPAs, which is cheaper for everybody than a request for each.
//!
//! A list is used for a second. Then the pods of the next HPA are read alone. metrics-server replaces all its figures at once, so
//! if these are still those of the list, the list is used for another second.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_bridge::metrics_list::Samples;
use flyball_clock::Clock;
use tokio_util::sync::CancellationToken;

use super::all_pods::AllPods;
use crate::client::api_client::{ApiClient, TRY_LIMIT};
use crate::client::api_error::Asked;
use crate::client::path;
use crate::schedule::lanes;

/// How long a list is used after it was read or checked.
const USED_FOR: Duration = Duration::from_secs(1);
/// **Bound:** an older list is read again, whatever a check would find.
const AGE_MAX: Duration = Duration::from_secs(15);
/// A request costs controller and API server about as much as this number of pods in a list.
const PODS_A_REQUEST: usize = 50;
/// The wait after a list has failed.
const PAUSE: Duration = Duration::from_mins(1);
/// For this time, syncs that wait for a list keep their seats, so that not all others start only to wait as well.
const SEATED_FOR: Duration = Duration::from_millis(250);
/// How long syncs wait for a list before they send their own requests: this time, and more for each pod.
const PATIENCE: Duration = Duration::from_secs(2);
const PATIENCE_A_POD: Duration = Duration::from_micros(100);

/// **Bound:** one list for all namespaces, or one for each namespace that the controller serves. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct SharedLists {
    client: ApiClient,
    clock: Clock,
    is_cluster_wide: bool,
    state: Arc<Mutex<State>>,
}

#[derive(Debug, Default)]
struct State {
    /// How long syncs wait for a list; `None` if lists are not read.
    patience: Option<Duration>,
    /// By namespace, which is empty for all.
    scopes: BTreeMap<String, Scope>,
}

#[derive(Debug, Default)]
struct Scope {
    list: Option<List>,
    refresh: Option<Refresh>,
    /// What the last list has cost, in pods.
    cost: usize,
    /// How much more the lists have cost than the requests that they saved, in pods.
    debt: usize,
    paused_until: Duration,
}

#[derive(Debug)]
struct List {
    pods: AllPods,
    read: Duration,
    checked: Duration,
}

/// A check or a read of a list that has not ended yet.
#[derive(Clone, Debug)]
struct Refresh {
    started: Duration,
    ended: CancellationToken,
}

impl SharedLists {
    pub(super) fn new(client: ApiClient, clock: Clock, is_cluster_wide: bool) -> Self {
        Self {
            client,
            clock,
            is_cluster_wide,
            state: Arc::default(),
        }
    }

    /// Lists are only read if there are not too many pods for each HPA.
    pub(super) fn plan(&self, hpas: Option<usize>, pods: usize) {
        let mut state = self.state();
        if hpas.is_some_and(|hpas| pods <= hpas * PODS_A_REQUEST) {
            state.patience = Some(PATIENCE + PATIENCE_A_POD * pods as u32);
        } else {
            *state = State::default();
        }
    }

    /// The samples of some pods, if there is a current list. `usage` is the resource and the container. It is also `None` without
    /// any sample, because only a request of its own has the right error.
    pub(crate) fn samples(
        &self,
        (namespace, pods): (&str, &Selector),
        usage: (&str, Option<&str>),
    ) -> Option<Samples> {
        let mut state = self.state();
        let scope = state.scopes.get_mut(self.scope(namespace))?;
        let samples = scope
            .current(self.clock.elapsed())?
            .samples((namespace, pods), usage)?;
        scope.debt = scope.debt.saturating_sub(PODS_A_REQUEST);
        Some(samples)
    }

    /// Waits for a current list, and then calls `read`. Returns `None` at once if a request for these pods alone is better.
    pub(crate) async fn after_refresh<T>(
        &self,
        pods: (&str, &Selector),
        read: impl FnOnce() -> Option<T>,
    ) -> Option<T> {
        let (refresh, patience) = self.begin(pods)?;
        let has_ended_within = async |time: Duration| {
            let left = (refresh.started + time).saturating_sub(self.clock.elapsed());
            !left.is_zero()
                && refresh
                    .ended
                    .run_until_cancelled(self.clock.sleep(left))
                    .await
                    .is_none()
        };
        if has_ended_within(SEATED_FOR).await {
            return read();
        }
        lanes::without_seat(async { has_ended_within(patience).await.then(read)? }).await
    }

    /// Starts a refresh, or joins one. It has its own task, because a sync can be cancelled.
    fn begin(&self, (namespace, pods): (&str, &Selector)) -> Option<(Refresh, Duration)> {
        let (patience, now) = (self.state().patience?, self.clock.elapsed());
        self.change(namespace, |scope| {
            if scope.refresh.is_none() && scope.needs_refresh(now) {
                let ended = CancellationToken::new();
                let (lists, guard) = (self.clone(), ended.clone().drop_guard());
                let (namespace, pods) = (namespace.to_owned(), pods.to_string());
                scope.refresh = Some(Refresh {
                    started: now,
                    ended,
                });
                tokio::spawn(async move {
                    lists.refresh(&namespace, &pods).await;
                    lists.change(&namespace, |scope| scope.refresh = None);
                    drop(guard);
                });
            }
            let refresh = scope
                .refresh
                .clone()
                .filter(|refresh| now < refresh.started + patience);
            Some((refresh?, patience))
        })
    }

    async fn refresh(&self, namespace: &str, pods: &str) {
        let old = self.change(namespace, |scope| scope.list.take());
        let old = old.filter(|old| {
            old.pods.count > PODS_A_REQUEST && self.clock.elapsed() < old.read + AGE_MAX
        });
        if let Some(mut old) = old {
            let some = self.read(namespace, pods).await;
            if some.as_ref().is_none_or(|some| old.pods.contains(some)) {
                // Pods without figures show nothing. The next sync checks with its own.
                if some.is_some() {
                    old.checked = self.clock.elapsed();
                }
                return self.change(namespace, |scope| scope.list = Some(old));
            }
        }
        if !self.change(namespace, |scope| scope.pays()) {
            return;
        }
        let pods = self.read(self.scope(namespace), "").await;
        let now = self.clock.elapsed();
        self.change(namespace, |scope| scope.replace(pods, now));
    }

    /// `None` if the request fails, or if there are no pods with labels.
    async fn read(&self, namespace: &str, selector: &str) -> Option<AllPods> {
        let path = path::collection("metrics.k8s.io", "v1beta1", namespace, "pods");
        let path = path::with_query(path, &[("labelSelector", selector)]);
        let asked = Asked {
            resource: "pods.metrics.k8s.io",
            name: "",
        };
        self.client.wait_for_token().await;
        let read = async { AllPods::read(self.client.stream(&path, asked).await.ok()?).await };
        tokio::select! {
            biased;
            pods = read => pods,
            () = self.clock.sleep(TRY_LIMIT) => None,
        }
    }

    fn scope<'a>(&self, namespace: &'a str) -> &'a str {
        if self.is_cluster_wide { "" } else { namespace }
    }

    fn change<T>(&self, namespace: &str, change: impl FnOnce(&mut Scope) -> T) -> T {
        change(
            self.state()
                .scopes
                .entry(self.scope(namespace).to_owned())
                .or_default(),
        )
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Scope {
    fn current(&self, now: Duration) -> Option<&AllPods> {
        let list = self.list.as_ref()?;
        (now < list.checked + USED_FOR).then_some(&list.pods)
    }

    /// One or two lists that few HPAs have used are chance, such as those just before a measurement.
    fn pays(&self) -> bool {
        self.debt <= 2 * self.cost
    }

    fn needs_refresh(&mut self, now: Duration) -> bool {
        if self.list.is_some() {
            return self.current(now).is_none();
        }
        // So lists are tried again, and waste at most a tenth of what the single requests cost.
        self.debt = self.debt.saturating_sub(PODS_A_REQUEST / 10);
        self.pays() && now >= self.paused_until
    }

    fn replace(&mut self, pods: Option<AllPods>, now: Duration) {
        let Some(pods) = pods else {
            self.paused_until = now + PAUSE;
            return;
        };
        self.cost = pods.count.max(PODS_A_REQUEST);
        self.debt += self.cost;
        self.list = Some(List {
            pods,
            read: now,
            checked: now,
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::scripted::Scripted;
    use serde_json::{Value, json};

    const ALL: &str = "GET /apis/metrics.k8s.io/v1beta1/pods";
    const SOME: &str = "GET /apis/metrics.k8s.io/v1beta1/namespaces/shop/pods";

    fn metrics(pods: usize, cpu: i64, labels: &Value) -> Value {
        let pod = |number: usize| {
            json!({
                "metadata": {"namespace": "shop", "name": format!("web-{number}"), "labels": labels},
                "timestamp": "2000-01-01T00:00:05Z", "window": "30s",
                "containers": [{"name": "app", "usage": {"cpu": format!("{cpu}m")}}],
            })
        };
        json!({"items": (0..pods).map(pod).collect::<Vec<_>>()})
    }

    fn start() -> (Scripted, SharedLists) {
        let (server, clock) = (Scripted::default(), Clock::starting_at(0));
        let shared = SharedLists::new(server.client(&clock), clock, true);
        shared.plan(Some(20), 500);
        (server, shared)
    }

    fn measure(server: &Scripted, cpu: i64) {
        server.serve(ALL, metrics(500, cpu, &json!({"app": "web"})));
        server.serve(SOME, metrics(2, cpu, &json!({"app": "web"})));
    }

    /// The usage that a sync gets from a list.
    async fn usage(shared: &SharedLists) -> Option<i64> {
        let web = Selector::parse("app=web").unwrap();
        let read = || Some(shared.samples(("shop", &web), ("cpu", None))?["web-0"].value);
        match read() {
            None => shared.after_refresh(("shop", &web), read).await,
            known => known,
        }
    }

    /// The lists that were read since the last call.
    fn lists(server: &Scripted) -> usize {
        server.requests().iter().filter(|one| *one == ALL).count()
    }

    #[tokio::test(start_paused = true)]
    async fn each_measurement_is_listed_once_and_used_at_once() {
        let (server, shared) = start();
        for (cpu, seconds) in [(1, 14), (2, 3), (3, 9), (4, 1), (5, 15)] {
            measure(&server, cpu);
            for _ in 0..seconds {
                assert_eq!([usage(&shared).await, usage(&shared).await], [Some(cpu); 2]);
                shared.clock.sleep(USED_FOR).await;
            }
            assert_eq!(lists(&server), 1);
        }
        usage(&shared).await;
        assert_eq!(lists(&server), 1, "the list was too old");
    }

    #[tokio::test(start_paused = true)]
    async fn lists_that_few_syncs_use_become_rare() {
        let (server, shared) = start();
        for cpu in 0..100 {
            measure(&server, cpu);
            assert!(usage(&shared).await.is_none_or(|used| used == cpu));
            shared.clock.sleep(USED_FOR).await;
        }
        assert_eq!(lists(&server), 4);
    }

    #[tokio::test(start_paused = true)]
    async fn few_hpas_among_many_pods_read_no_list() {
        let (server, shared) = start();
        measure(&server, 1);
        shared.plan(Some(20), 5_000);
        assert_eq!((usage(&shared).await, lists(&server)), (None, 0));
    }

    #[tokio::test(start_paused = true)]
    async fn a_list_that_cannot_be_used_is_not_read_again_soon() {
        let faults: [fn(&Scripted); 3] = [
            |_| {},
            |server| server.serve(ALL, metrics(3, 1, &Value::Null)),
            |server| server.hang(ALL),
        ];
        for fault in faults {
            let (server, shared) = start();
            fault(&server);
            assert_eq!([usage(&shared).await, usage(&shared).await], [None; 2]);
            assert_eq!(lists(&server), 1);
            assert!(shared.clock.elapsed() < PATIENCE * 2);
            measure(&server, 7);
            shared.clock.sleep(PAUSE * 3).await;
            assert_eq!(usage(&shared).await, Some(7));
        }
    }
}
