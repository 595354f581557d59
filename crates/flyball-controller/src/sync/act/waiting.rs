//! The statuses that wait for the background writer, because they only have new values.
//!
//! **Invariant:** a waiting status is never written over a newer one. Each write names the resourceVersion on which it is based, and
//! only steps over the versions that the background writer itself has made.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus};
use flyball_clock::Clock;
use tokio::sync::{Mutex as AsyncMutex, Notify, OwnedMutexGuard};

use crate::key::ObjectKey;

/// When a status is due, as the time since the start, and a number that keeps the order of equal times.
type Place = (Duration, u64);

/// Whoever writes the status of an HPA holds this lock, so that two writes don't conflict.
pub(super) type WriteLock = Arc<AsyncMutex<BackgroundWrites>>;
pub(super) type WriteGuard = OwnedMutexGuard<BackgroundWrites>;

/// **Bound:** one status and one lock for each HPA, removed with it. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(crate) struct WaitingStatuses {
    state: Arc<Mutex<State>>,
    added: Arc<Notify>,
}

#[derive(Debug, Default)]
struct State {
    is_on: bool,
    statuses: BTreeMap<Place, WaitingStatus>,
    places: BTreeMap<ObjectKey, Place>,
    locks: BTreeMap<ObjectKey, WriteLock>,
    last_order: u64,
}

#[derive(Debug)]
pub(super) struct WaitingStatus {
    pub(super) key: ObjectKey,
    /// The version that its sync has read.
    pub(super) hpa: Arc<HorizontalPodAutoscaler>,
    pub(super) status: HorizontalPodAutoscalerStatus,
    /// Since when the HPA has had a waiting status, as the time since the start.
    pub(super) since: Duration,
}

/// The resourceVersion that a sync has read, and those that background writes have made of it. The cache may have any of them.
#[derive(Debug, Default)]
pub(super) struct BackgroundWrites {
    versions: Vec<String>,
}

impl BackgroundWrites {
    /// The resourceVersion for a write by a sync that has read `read`.
    pub(super) fn version_for<'a>(&'a self, read: &'a str) -> &'a str {
        let is_known = self.versions.iter().any(|version| version == read);
        self.versions
            .last()
            .filter(|_| is_known)
            .map_or(read, String::as_str)
    }

    /// The status of such a sync was written. No later sync reads an older version.
    pub(super) fn wrote(&mut self, read: &str, written: String) {
        match self.versions.iter().position(|version| version == read) {
            Some(index) => drop(self.versions.drain(..index)),
            None => self.versions = vec![read.to_owned()],
        }
        self.versions.push(written);
    }
}

impl WaitingStatuses {
    /// Whether syncs leave statuses to the background writer.
    pub(super) fn is_on(&self) -> bool {
        self.state().is_on
    }

    pub(crate) fn set_on(&self, is_on: bool) {
        self.state().is_on = is_on;
    }

    /// Adds a status. If one of the same HPA waits already, it takes the place of that one.
    pub(super) fn add(&self, mut waiting: WaitingStatus, due: Duration) {
        let mut state = self.state();
        state.last_order += 1;

        let new = (due, state.last_order);
        let place = *state.places.entry(waiting.key.clone()).or_insert(new);
        if let Some(earlier) = state.statuses.get(&place) {
            waiting.since = earlier.since;
        }
        state.statuses.insert(place, waiting);

        drop(state);
        self.added.notify_one();
    }

    /// Drops the waiting status of an HPA. Returns its lock, if the background writer has ever taken one.
    pub(super) fn withdraw(&self, key: &ObjectKey) -> Option<WriteLock> {
        let mut state = self.state();
        if let Some(place) = state.places.remove(key) {
            state.statuses.remove(&place);
        }
        state.locks.get(key).cloned()
    }

    /// How long the oldest status has waited by `now`; zero if none waits.
    pub(crate) fn longest_wait(&self, now: Duration) -> Duration {
        let oldest = self.state().statuses.values().map(|one| one.since).min();
        now.saturating_sub(oldest.unwrap_or(now))
    }

    /// The HPA is gone.
    pub(crate) fn forget(&self, key: &ObjectKey) {
        self.withdraw(key);
        self.state().locks.remove(key);
    }

    /// Waits until a status is due, and takes the oldest one with the lock of its HPA.
    pub(super) async fn next(&self, clock: &Clock) -> (WaitingStatus, WriteGuard) {
        loop {
            let wait = match self.take(clock.elapsed()) {
                Ok(taken) => {
                    // Another one may be due, too, and another task idle.
                    self.added.notify_one();
                    return taken;
                }
                Err(wait) => wait,
            };

            match wait {
                None => self.added.notified().await,
                Some(wait) => tokio::select! {
                    biased;
                    () = self.added.notified() => {}
                    () = clock.sleep(wait) => {}
                },
            }
        }
    }

    /// Fails with the time until the first status is due, if any waits.
    ///
    /// A status stays while an earlier one of its HPA is being written. That writer finds it afterwards.
    fn take(&self, now: Duration) -> Result<(WaitingStatus, WriteGuard), Option<Duration>> {
        let state = &mut *self.state();
        let first_unlocked = state.statuses.iter().find_map(|(place, waiting)| {
            let lock = state.locks.entry(waiting.key.clone()).or_default();
            Some((*place, lock.clone().try_lock_owned().ok()?))
        });
        let (place, guard) = first_unlocked.ok_or(None)?;

        let (due, _) = place;
        if due > now {
            return Err(Some(due.saturating_sub(now)));
        }

        let waiting = state.statuses.remove(&place).ok_or(None)?;
        state.places.remove(&waiting.key);
        Ok((waiting, guard))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newer_status_continues_the_wait_of_the_one_that_it_replaces() {
        let statuses = WaitingStatuses::default();
        let key = ObjectKey::new("shop", "web");
        let now = Duration::from_secs(40);

        for since in [10, 25].map(Duration::from_secs) {
            let waiting = WaitingStatus {
                key: key.clone(),
                hpa: Arc::default(),
                status: HorizontalPodAutoscalerStatus::default(),
                since,
            };
            statuses.add(waiting, since);
        }
        assert_eq!(statuses.longest_wait(now), Duration::from_secs(30));

        statuses.withdraw(&key);
        assert_eq!(statuses.longest_wait(now), Duration::ZERO);
    }

    #[test]
    fn a_write_steps_over_background_writes_only() {
        let mut writes = BackgroundWrites::default();
        writes.wrote("1", "2".to_owned());
        writes.wrote("1", "3".to_owned());

        let versions = ["1", "2", "3", "7"].map(|read| writes.version_for(read));
        assert_eq!(versions, ["3", "3", "3", "7"]);

        writes.wrote("7", "8".to_owned());
        assert_eq!(writes.version_for("3"), "3");
    }
}
