//! One list of pod metrics for many HPAs, which is cheaper for everybody than a request for each.
//!
//! A list is used for a second from its request. Then the pods of a few workloads are read alone. metrics-server replaces all its
//! figures at once, so if these are still those of the list, the list is used for another second.
//!
//! A check reads three to five workloads. Lists become rare if too few syncs use them, or if the server computes each response anew,
//! as prometheus-adapter does. If a list fails or is not allowed, each sync sends its own request.

mod budget;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_bridge::metrics_list::Samples;
use flyball_clock::Clock;
use futures::future::join_all;
use tokio_util::sync::CancellationToken;

use super::all_pods::{AllPods, WITNESSES_MAX};
use crate::cache::pod_index::Census;
use crate::client::api_client::{ApiClient, TRY_LIMIT};
use crate::client::api_error::Asked;
use crate::client::path;
use crate::schedule::lanes::{self, Backend, MetricsApi};
use budget::{Budget, PODS_A_REQUEST};

/// How long a list is used after it was requested or checked.
const USED_FOR: Duration = Duration::from_secs(1);
/// **Bound:** an older list is read again, whatever a check would find.
const AGE_MAX: Duration = Duration::from_secs(15);
/// A list counts as new for this time after it has arrived.
const NEW_FOR: Duration = Duration::from_secs(3);
/// The wait after a list has failed.
const PAUSE: Duration = Duration::from_mins(1);
/// How long syncs wait for a check or a list before they send their own requests. They keep their seats meanwhile, so that not all
/// others start only to wait as well.
const QUICK: Duration = Duration::from_millis(250);
/// How long they wait if their own requests would wait for the rate limit: this time, and more for each pod.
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
    budget: Budget,
    /// The number of checks so far.
    checks: usize,
    /// Whether the last list took longer than [`QUICK`].
    is_slow: bool,
    paused_until: Duration,
}

#[derive(Debug)]
struct List {
    pods: AllPods,
    requested: Duration,
    arrived: Duration,
    /// When the last request was sent that has shown these figures.
    checked: Duration,
}

/// A check or a read of a list that has not ended yet.
#[derive(Clone, Debug)]
struct Refresh {
    started: Duration,
    ended: CancellationToken,
    /// Cancelled at the end, or before if it is known to be slow.
    awaited: CancellationToken,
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

    /// Turns lists on if they can be worth it for this number of HPAs, and otherwise off.
    pub(super) fn plan(&self, hpas: Option<usize>, census: Census) {
        let mut state = self.state();
        if hpas.is_some_and(|hpas| budget::can_pay(hpas, census)) {
            state.patience = Some(PATIENCE + PATIENCE_A_POD * census.pods as u32);
        } else {
            *state = State::default();
        }
    }

    /// The samples of some pods, if there is a current list. It is also `None` without
    /// any sample, because only a request of its own has the right error.
    pub(crate) fn samples(
        &self,
        namespace: &str,
        pods: &Selector,
        resource: &str,
        container: Option<&str>,
    ) -> Option<Samples> {
        let mut state = self.state();
        let scope = state.scopes.get_mut(self.scope(namespace))?;
        let samples = scope
            .current(self.clock.elapsed())?
            .samples(namespace, pods, resource, container)?;
        scope.budget.saved_request();
        Some(samples)
    }

    /// Waits for a current list, and then calls `read`. Returns `None` as soon as a request for some pods alone is better.
    pub(crate) async fn after_refresh<T>(
        &self,
        namespace: &str,
        read: impl FnOnce() -> Option<T>,
    ) -> Option<T> {
        let (refresh, patience) = self.begin(namespace)?;
        let wait = async |token: &CancellationToken, time: Duration| {
            let left = (refresh.started + time).saturating_sub(self.clock.elapsed());
            if !left.is_zero() {
                token.run_until_cancelled(self.clock.sleep(left)).await;
            }
        };

        // Under overload, a request of its own would be as slow as the check, and would add to the load.
        let time = if lanes::is_overloaded() {
            USED_FOR
        } else {
            QUICK
        };
        wait(&refresh.awaited, time).await;
        if refresh.ended.is_cancelled() {
            return read();
        }

        if !lanes::is_busy(&Backend::Metrics(MetricsApi::Resource)) {
            return None;
        }
        lanes::without_seat(async {
            wait(&refresh.ended, patience).await;
            read()
        })
        .await
    }

    /// Starts a refresh, or joins one. It has its own task, because a sync can be cancelled.
    fn begin(&self, namespace: &str) -> Option<(Refresh, Duration)> {
        let patience = self.state().patience?;
        let now = self.clock.elapsed();
        self.change(namespace, |scope| {
            if scope.refresh.is_none() && scope.needs_refresh(now) {
                let ended = CancellationToken::new();
                let awaited = ended.child_token();
                let guard = ended.clone().drop_guard();
                let lists = self.clone();
                let namespace = namespace.to_owned();
                scope.refresh = Some(Refresh {
                    started: now,
                    ended,
                    awaited: awaited.clone(),
                });

                tokio::spawn(async move {
                    let list = lists.refreshed(&namespace, &awaited).await;
                    lists.change(&namespace, |scope| {
                        scope.list = list;
                        scope.refresh = None;
                    });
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

    /// The old list if it is still right, or else a new one if that is worth it.
    async fn refreshed(&self, namespace: &str, awaited: &CancellationToken) -> Option<List> {
        let old = self.change(namespace, |scope| scope.list.take());
        let mut old = old.filter(|old| self.clock.elapsed() < old.requested + AGE_MAX);
        // A short list costs less than its check.
        if let Some(long) = old.take_if(|old| old.pods.count > WITNESSES_MAX * PODS_A_REQUEST)
            && let Some(unchanged) = self.check(namespace, long).await
        {
            return Some(unchanged);
        }
        let new = self.list(namespace, awaited).await?;
        if let Some(old) = old {
            self.compared(namespace, &old, old.pods.agrees(&new.pods));
        }
        if new.arrived < new.requested + USED_FOR {
            return Some(new);
        }
        self.check(namespace, new).await
    }

    /// Reads a list, unless the last ones have cost more than they saved.
    async fn list(&self, namespace: &str, awaited: &CancellationToken) -> Option<List> {
        if self.change(namespace, |scope| {
            scope.budget.pays().then_some(scope.is_slow)
        })? {
            awaited.cancel();
        }
        let requested = self.clock.elapsed();
        let pods = self.read(self.scope(namespace), "").await;
        let arrived = self.clock.elapsed();
        self.change(namespace, |scope| {
            scope.is_slow = arrived > requested + QUICK;
            match &pods {
                Some(pods) => scope.budget.listed(pods.count, pods.namespaces()),
                None => scope.paused_until = arrived + PAUSE,
            }
        });
        Some(List {
            pods: pods?,
            requested,
            arrived,
            checked: requested,
        })
    }

    /// Returns the list if the metrics server still reports the same for some of its workloads.
    async fn check(&self, namespace: &str, mut list: List) -> Option<List> {
        list.checked = self.clock.elapsed();
        let turn = self.change(namespace, |scope| {
            scope.checks += 1;
            scope.checks
        });
        let pods = &list.pods;
        let answers = pods
            .witnesses(turn)
            .into_iter()
            .map(|(of, selector)| async move {
                let some = self.read(of, &selector.to_string()).await;
                let count = some.as_ref().map_or(0, |some| some.count);
                self.change(namespace, |scope| scope.budget.requested(count));
                some.is_some_and(|some| pods.agrees_on(&some, of, &selector))
            });
        let is_unchanged = !join_all(answers).await.contains(&false);
        self.compared(namespace, &list, is_unchanged);
        is_unchanged.then_some(list)
    }

    fn compared(&self, namespace: &str, list: &List, is_unchanged: bool) {
        let is_new = self.clock.elapsed() < list.arrived + NEW_FOR;
        self.change(namespace, |scope| {
            scope.budget.compared(is_unchanged, is_new);
        });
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

    fn needs_refresh(&mut self, now: Duration) -> bool {
        if self.list.is_some() {
            return self.current(now).is_none();
        }
        self.budget.went_without();
        self.budget.pays() && now >= self.paused_until
    }
}

#[cfg(test)]
mod tests;
