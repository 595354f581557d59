//! One list of pod metrics for the HPAs of a round, which is cheaper for everybody than a request for each. `run/rounds.rs` reads it
//! once in each sync period.
//!
//! Each HPA uses a list for one sync. Any other sync sends its own request, so none gets older values than those of its round.
//! An HPA that has done so while a list was on its way doesn't get that list, whose values could be older.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_client::api_client::ApiClient;
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_clock::Clock;
use thiserror::Error;

use super::all_pods::AllPods;
use crate::cache::pod_index::Census;
use crate::key::ObjectKey;

/// A request costs controller and API server about as much as this number of pods in a list.
const PODS_A_REQUEST: usize = 50;
/// prometheus-adapter sends as many queries for each namespace of a list as for a request of one HPA.
const NAMESPACES_AN_HPA: usize = 2;
/// **Bound:** each set of labels takes some kilobytes in a list, and each pod of a Job has its own.
const LABEL_SETS_MAX: usize = 40_000;
/// The rounds without a list after one has failed: at first, and at most. A list may have ended the server, which needs time to return.
const FIRST_WAIT_ROUNDS: u32 = 4;
const LONGEST_WAIT_ROUNDS: u32 = 256;

/// **Bound:** one list for all namespaces, or one for each namespace that the controller serves, and the next one while it is read.
/// Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct SharedLists {
    client: ApiClient,
    clock: Clock,
    is_cluster_wide: bool,
    /// By namespace, which is empty for all. A round is removed after its last sync.
    rounds: Arc<Mutex<BTreeMap<String, Round>>>,
    /// For each scope whose list is on its way: the HPAs that have synced without a list meanwhile.
    synced_alone: Arc<Mutex<BTreeMap<String, BTreeSet<ObjectKey>>>>,
    /// The scopes whose last list has failed.
    failing: Arc<Mutex<BTreeMap<String, Wait>>>,
}

/// The rounds until the next list.
#[derive(Debug)]
struct Wait {
    rounds: u32,
    left: u32,
}

#[derive(Debug, Error)]
enum ListError {
    #[error(transparent)]
    Api(#[from] ApiError),
    #[error("the response is incomplete, or has no pod with labels")]
    Unusable,
    #[error("it takes longer than a sync period")]
    TooSlow,
}

#[derive(Debug)]
struct Round {
    pods: Arc<AllPods>,
    unsynced: BTreeSet<ObjectKey>,
}

/// Whether a list costs less than the requests of so many HPAs.
pub(crate) fn is_list_cheaper(hpas: usize, census: Census) -> bool {
    census.pods <= hpas * PODS_A_REQUEST
        && census.namespaces <= hpas * NAMESPACES_AN_HPA
        && census.label_sets <= LABEL_SETS_MAX
}

impl SharedLists {
    pub(super) fn new(client: ApiClient, clock: Clock, is_cluster_wide: bool) -> Self {
        Self {
            client,
            clock,
            is_cluster_wide,
            rounds: Arc::default(),
            synced_alone: Arc::default(),
            failing: Arc::default(),
        }
    }

    /// The name of the list that has the pods of a namespace.
    pub(crate) fn scope<'a>(&self, namespace: &'a str) -> &'a str {
        if self.is_cluster_wide { "" } else { namespace }
    }

    /// Reads the list of a round; `None` if that fails twice or exceeds `time_limit`, and for ever more rounds after that.
    pub(crate) async fn read(&self, scope: &str, time_limit: Duration) -> Option<AllPods> {
        if let Some(wait) = self.failing().get_mut(scope).filter(|wait| wait.left > 0) {
            wait.left -= 1;
            return None;
        }

        self.synced_alone()
            .insert(scope.to_owned(), BTreeSet::new());

        let twice = async {
            match self.request(scope).await {
                Err(_) => self.request(scope).await,
                pods => pods,
            }
        };

        let pods = tokio::select! {
            biased;
            pods = twice => pods,
            () = self.clock.sleep(time_limit) => Err(ListError::TooSlow),
        };

        match pods {
            Ok(pods) => {
                self.failing().remove(scope);
                Some(pods)
            }
            Err(error) => {
                self.synced_alone().remove(scope);

                let mut failing = self.failing();
                let doubled = |last: &Wait| (2 * last.rounds).min(LONGEST_WAIT_ROUNDS);
                let rounds = failing.get(scope).map_or(FIRST_WAIT_ROUNDS, doubled);
                failing.insert(
                    scope.to_owned(),
                    Wait {
                        rounds,
                        left: rounds,
                    },
                );

                tracing::warn!(namespace = scope, %error, "cannot list the metrics of all pods; for the next {rounds} periods, each sync sends its own request");
                None
            }
        }
    }

    /// Gives a list to the next sync of each of these HPAs, in place of the last one.
    pub(crate) fn share(&self, scope: String, pods: AllPods, mut unsynced: BTreeSet<ObjectKey>) {
        let synced_alone = self.synced_alone().remove(&scope).unwrap_or_default();
        unsynced.retain(|hpa| !synced_alone.contains(hpa));

        let pods = Arc::new(pods);
        self.rounds().insert(scope, Round { pods, unsynced });
    }

    /// Drops the lists of other scopes.
    pub(crate) fn retain(&self, is_kept: impl Fn(&str) -> bool) {
        self.rounds().retain(|scope, _| is_kept(scope));
    }

    /// What `find` finds in the list for an HPA, if its sync of the present round has not ended yet. After `None`, that sync
    /// counts as one without a list.
    pub(crate) fn look_up<T>(
        &self,
        hpa: &ObjectKey,
        find: impl FnOnce(&AllPods) -> Option<T>,
    ) -> Option<T> {
        let list = self.of(hpa)?;

        let found = find(&list);
        if found.is_none() {
            self.leave_round(hpa);
        }
        found
    }

    /// A sync of this HPA has ended.
    pub(crate) fn synced(&self, hpa: &ObjectKey) {
        if let Some(synced_alone) = self.synced_alone().get_mut(self.scope(&hpa.namespace))
            && self.of(hpa).is_none()
        {
            synced_alone.insert(hpa.clone());
        }

        self.leave_round(hpa);
    }

    fn of(&self, hpa: &ObjectKey) -> Option<Arc<AllPods>> {
        let rounds = self.rounds();
        let round = rounds.get(self.scope(&hpa.namespace))?;
        round.unsynced.contains(hpa).then(|| round.pods.clone())
    }

    fn leave_round(&self, hpa: &ObjectKey) {
        let scope = self.scope(&hpa.namespace);
        let mut rounds = self.rounds();

        if let Some(round) = rounds.get_mut(scope)
            && round.unsynced.remove(hpa)
            && round.unsynced.is_empty()
        {
            rounds.remove(scope);
        }
    }

    async fn request(&self, scope: &str) -> Result<AllPods, ListError> {
        let path = path::collection("metrics.k8s.io", "v1beta1", scope, "pods");
        let asked = Asked {
            resource: "pods.metrics.k8s.io",
            name: "",
        };

        self.client.wait_for_token().await;
        let body = self.client.stream(&path, asked).await?;
        AllPods::read(body).await.ok_or(ListError::Unusable)
    }

    fn synced_alone(&self) -> MutexGuard<'_, BTreeMap<String, BTreeSet<ObjectKey>>> {
        self.synced_alone
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    fn failing(&self) -> MutexGuard<'_, BTreeMap<String, Wait>> {
        self.failing.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn rounds(&self) -> MutexGuard<'_, BTreeMap<String, Round>> {
        self.rounds.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_list_is_read_among_too_many_pods_namespaces_or_labels() {
        for (hpas, pods, namespaces, label_sets, expected) in [
            (100, 5000, 200, 5000, true),
            (100, 5001, 200, 5000, false),
            (100, 5000, 201, 5000, false),
            (1000, 50_000, 1, 40_001, false),
        ] {
            let census = Census {
                pods,
                namespaces,
                label_sets,
            };
            assert_eq!(is_list_cheaper(hpas, census), expected, "{census:?}");
        }
    }
}
