//! The pods of one workload: how they start, become ready and are deleted, by the rules of
//! `flyball_workloads`. What they use is in `readings`.
//!
//! **Bound:** the history has one entry for each change of the ready pods, and ends with the run.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use flyball_core::snapshot::ScaleView;
use flyball_workloads::deployment::rollout::Rollout;
use flyball_workloads::pod_life::pace::Pace;
use flyball_workloads::ranking::{Phase, Standing};

use crate::Second;
use crate::carry::{Carried, Carry};
use crate::number::{self, index, signed};
use crate::run::Pods;
use crate::world::{Workload, instant, second_of};

/// The age in seconds of the pods that exist at the start: longer than any delay that a decision
/// considers.
pub(crate) const AGE: Second = 3600;

/// **Bound:** pods of one workload. Kubernetes supports 150,000 in a whole cluster. No more are
/// created, as with a quota.
pub const PODS_MAX: i32 = 150_000;

/// The time of a stage that a pod never reaches.
const NEVER: Second = Second::MAX;

/// One pod. The times are the seconds at which it reaches each stage; they may be in the future.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pod {
    /// Pods are numbered in the order of their creation.
    pub number: u32,
    /// When it was created.
    pub created: Second,
    /// When it is assigned to a node.
    pub node: Second,
    /// When its containers start.
    pub running: Second,
    /// When its start-up ends.
    pub started: Second,
    /// When it becomes ready and takes load. It changes each time its readiness probe fails.
    pub ready: Second,
    /// Since when it is not ready, if it is not: when it got its node, or its readiness probe
    /// failed.
    pub unready: Second,
    /// Its share of the load, as a multiple of an ordinary pod's.
    pub load: i64,
    /// The index of its ReplicaSet.
    set: usize,
}

/// The pods of one workload at one second.
#[derive(Clone, Debug)]
pub(crate) struct Fleet<'w> {
    pub workload: &'w Workload,
    /// `spec.replicas`.
    wanted: i32,
    /// Pods that are not being deleted, in the order of their numbers.
    pods: Vec<Pod>,
    /// Pods that are being deleted, each with the second at which it is gone.
    leaving: Vec<(Second, Pod)>,
    count: Pods,
    /// The sum of the ready pods' shares of the load, with the second from which it holds. It is
    /// kept because samples look back. A change by a sync shows in samples from the next second on.
    shares: Vec<(Second, i64)>,
    /// The next second at which something changes without a sync.
    due: Second,
    carry: Option<Carry>,
    /// The ReplicaSets of a Deployment for which the scenario has rollouts.
    rollout: Option<Rollout>,
    /// The number of rollouts that have begun.
    begun: usize,
    /// The number of places on its nodes that pods of other workloads have.
    taken: usize,
    /// The numbers of the pods with a negative deletion cost, the lowest first.
    marked: Vec<u32>,
    /// See [`Self::alike_since`].
    alike_since: Second,
}

impl<'w> Fleet<'w> {
    /// The pods at the start of a scenario.
    pub(crate) fn new(workload: &'w Workload) -> Self {
        let mut fleet = Self {
            workload,
            wanted: 0,
            pods: Vec::new(),
            leaving: Vec::new(),
            count: Pods::default(),
            shares: Vec::new(),
            due: NEVER,
            carry: workload
                .carries
                .clone()
                .map(|load| Carry::new(load, workload.replicas, workload.grace_seconds())),
            rollout: workload.rollouts.first().map(|_| {
                let mut rollout = Rollout::new(workload.bounds(workload.replicas));
                rollout.add();
                rollout
            }),
            begun: 0,
            taken: 0,
            marked: Vec::new(),
            alike_since: NEVER,
        };

        // The first pods are created long before second 0, so that the run doesn't begin with their
        // startup.
        fleet.resize(workload.replicas, -AGE);
        while fleet.due <= 0 {
            fleet.advance(fleet.due);
        }
        fleet
    }

    /// Pods that are not being deleted, in the order of their numbers.
    pub(crate) fn pods(&self) -> &[Pod] {
        &self.pods
    }

    /// A copy with only this pod, which keeps its share of the load.
    pub(crate) fn alone(&self, pod: &Pod) -> Self {
        Self {
            pods: vec![*pod],
            leaving: Vec::new(),
            ..self.clone()
        }
    }

    /// Pods that are being deleted.
    pub(crate) fn leaving(&self) -> impl Iterator<Item = &Pod> {
        self.leaving.iter().map(|(_, pod)| pod)
    }

    /// The workload's `scale` subresource.
    pub(crate) fn scale(&self) -> ScaleView {
        ScaleView {
            spec: self.wanted,
            status: number::count(self.pods.len()),
        }
    }

    /// The number of pods in each state.
    pub(crate) const fn count(&self) -> Pods {
        self.count
    }

    /// The next second at which something changes without a sync.
    pub(crate) const fn due(&self) -> Second {
        self.due
    }

    /// The second since which it has had the wanted pods and no others, all ready and with the same
    /// load; the largest second if it has not.
    pub(crate) const fn alike_since(&self) -> Second {
        self.alike_since
    }

    /// The number of its pods that have a place on a node.
    pub(crate) fn placed(&self, now: Second) -> usize {
        let places = self.workload.pace.places();
        // If no new nodes are added, a pod that knows its time already has a place.
        let is_fixed = places.is_some_and(|places| places.wait_ms().is_none());
        let last = if is_fixed { NEVER - 1 } else { now };
        self.pods.iter().filter(|pod| pod.node <= last).count() + self.leaving.len()
    }

    /// Sets the number of places that pods of other workloads have.
    pub(crate) fn share(&mut self, taken: usize, now: Second) {
        if taken < self.taken && self.pods.iter().any(|pod| pod.node > now) {
            self.due = self.due.min(now);
        }
        self.taken = taken;
    }

    /// Since when a pod was ready at a second; `None` if it was not.
    pub(crate) fn ready_since(&self, pod: &Pod, at: Second) -> Option<Second> {
        if pod.ready <= at {
            return Some(pod.ready);
        }
        let odd = self.workload.pace.odd();
        let started = instant(pod.started).0;
        odd.ready_since(pod.number.into(), started, instant(at).0)
            .map(second_of)
    }

    /// The sum of the ready pods' shares of the load at a second.
    pub(crate) fn shares_at(&self, second: Second) -> i64 {
        let mut past = self.shares.iter().rev();
        let found = past.find(|(since, _)| *since <= second);
        found
            .or_else(|| self.shares.first())
            .map_or(0, |(_, shares)| *shares)
    }

    /// Queues and retried requests so far; `None` if the load has neither.
    pub(crate) fn carried(&self) -> Option<&Carried> {
        self.carry.as_ref().map(|carry| &carry.carried)
    }

    /// Simulates the queues and retries for the seconds from `from` up to `to`, in which the pods
    /// do not change.
    pub(crate) fn pass(&mut self, from: Second, to: Second) {
        if let Some(carry) = &mut self.carry {
            carry.pass(from, to, self.count.ready);
        }
    }

    /// Brings all pods to the stages that they have reached at `now`.
    pub(crate) fn advance(&mut self, now: Second) {
        if now < self.due {
            return;
        }
        self.leaving.retain(|(gone, _)| *gone > now);
        let begun = self.workload.rollouts.partition_point(|at| *at <= now);
        if let Some(rollout) = self.rollout.as_mut().filter(|_| begun > self.begun) {
            rollout.add();
        }
        self.begun = begun;
        self.update(now, now);
    }

    /// Sets `spec.replicas` and creates or deletes pods accordingly.
    pub(crate) fn resize(&mut self, size: i32, now: Second) {
        self.wanted = size;
        if let Some(rollout) = &mut self.rollout {
            rollout.bounds = self.workload.bounds(size);
        }
        self.update(now, now + 1);
        self.marked.clear();
    }

    /// Lets the next [`Self::resize`] remove the pods with these numbers first, unless there is a
    /// rollout.
    pub(crate) fn mark(&mut self, numbers: Vec<u32>) {
        if self.pods.iter().all(|pod| pod.set == self.pods[0].set) {
            self.marked = numbers;
        }
    }

    /// When a rollout counts the pod as available.
    fn available(&self, pod: &Pod) -> Second {
        pod.ready.saturating_add(self.workload.min_ready)
    }

    /// Creates or deletes pods until every ReplicaSet has its size. Without rollouts there is only
    /// one, with the size of the workload.
    fn fill(&mut self, now: Second) {
        let Some(mut rollout) = self.rollout.take() else {
            if self.workload.is_ordered && now >= 0 {
                return self.fill_in_order(now);
            }
            return self.fill_set(0, self.wanted, now);
        };
        loop {
            for (index, set) in rollout.sets.iter_mut().enumerate() {
                self.fill_set(index, i32::try_from(set.replicas).unwrap_or(PODS_MAX), now);
                let pods = self.pods.iter();
                let available = pods.filter(|pod| pod.set == index && self.available(pod) <= now);
                set.available = signed(available.count());
            }
            rollout.pods = signed(self.pods.len());
            if !rollout.step() {
                break;
            }
        }
        self.rollout = Some(rollout);
    }

    /// Creates or deletes one pod at a time, as a StatefulSet does: the next one only if all others
    /// are ready and none is being deleted.
    fn fill_in_order(&mut self, now: Second) {
        loop {
            let size = number::count(self.pods.len());
            let is_settled =
                self.leaving.is_empty() && self.pods.iter().all(|pod| pod.ready <= now);
            if size == self.wanted || !is_settled {
                return;
            }
            self.fill_set(0, size + (self.wanted - size).signum(), now);
            if number::count(self.pods.len()) == size {
                // The quota allows no more pods.
                return;
            }
        }
    }

    /// Creates or deletes pods of one ReplicaSet, as far as the quota allows. New pods are assigned
    /// to nodes before the next ReplicaSet is handled.
    fn fill_set(&mut self, set: usize, size: i32, now: Second) {
        let missing = size - number::count(self.pods.iter().filter(|pod| pod.set == set).count());
        if missing < 0 {
            self.shrink(set, -missing, now);
        } else {
            let present = number::count(self.pods.len() + self.leaving.len());
            let quota = self
                .workload
                .quota
                .map_or(PODS_MAX, |quota| quota.min(PODS_MAX));
            let allowed = quota - present;
            self.grow(set, missing.min(allowed), now);
        }
        self.find_places(now);
    }

    fn grow(&mut self, set: usize, count: i32, now: Second) {
        if count <= 0 {
            return;
        }

        let pace = &self.workload.pace;
        let present = self.pods.iter().chain(self.leaving());
        let first = present.map(|pod| pod.number + 1).max().unwrap_or(0);
        let late = pace
            .places()
            .map_or(0, |places| places.wait_ms().map_or(NEVER, whole));

        self.pods.extend((first..).take(index(count)).map(|number| {
            let mut pod = Pod {
                number,
                created: now,
                node: NEVER,
                running: NEVER,
                started: NEVER,
                ready: NEVER,
                unready: NEVER,
                load: pace.odd().load_of(number.into()).into(),
                set,
            };
            pod.place(now.saturating_add(late), pace);
            pod
        }));
    }

    /// Deletes pods of one ReplicaSet, in the order of `flyball_workloads::ranking`.
    fn shrink(&mut self, set: usize, count: i32, now: Second) {
        let of_set = self.pods.iter().filter(|pod| pod.set == set);
        let mut going: Vec<Pod> = of_set.copied().collect();
        if self.workload.is_ordered {
            going.sort_by_key(|pod| Reverse(pod.number));
        } else {
            going.sort_by_cached_key(|pod| {
                let mut standing = pod.standing(now);
                let place = self.marked.iter().rev().position(|one| *one == pod.number);
                standing.deletion_cost = place.map_or(0, |place| -1 - number::count(place));
                (standing, Reverse(pod.number))
            });
        }
        going.truncate(index(count));
        let numbers: BTreeSet<u32> = going.iter().map(|pod| pod.number).collect();
        self.pods.retain(|pod| !numbers.contains(&pod.number));
        // A pod without a node is deleted immediately (upstream podStrategy.CheckGracefulDelete).
        let stop = self.workload.stop;
        let leaving = going.into_iter().filter(|pod| pod.node <= now && stop > 0);
        self.leaving.extend(leaving.map(|pod| (now + stop, pod)));
    }

    /// Assigns waiting pods to nodes with free places.
    fn find_places(&mut self, now: Second) {
        let pace = &self.workload.pace;
        let Some(places) = pace.places() else {
            return;
        };
        for index in 0..self.pods.len() {
            let pod = self.pods[index];
            let gone_first = self
                .leaving()
                .filter(|other| other.number < pod.number)
                .count();
            if pod.node > now && places.suffice(index + gone_first + self.taken) {
                self.pods[index].place(now, pace);
            }
        }
    }

    /// Makes pods unready whose readiness probe fails from now on. Returns when the next one does.
    fn lapse(&mut self, now: Second) -> Second {
        let odd = self.workload.pace.odd();
        if odd.has_outages() {
            for pod in self.pods.iter_mut().filter(|pod| pod.ready <= now) {
                let end = second_of(odd.ready_from(pod.number.into(), instant(now).0));
                if end > now {
                    pod.ready = end;
                    pod.unready = now;
                }
            }
        }
        odd.next_outage(instant(now).0).map_or(NEVER, second_of)
    }

    /// Assigns waiting pods to free places, creates or deletes pods, and counts them. Samples
    /// include the change from second `seen` on.
    fn update(&mut self, now: Second, seen: Second) {
        let next_outage = self.lapse(now);
        self.find_places(now);
        self.fill(now);

        let mut count = Pods::default();
        let mut shares = 0;
        let mut due = next_outage;
        let mut is_alike = self.leaving.is_empty();
        for pod in &self.pods {
            if pod.ready <= now {
                count.ready += 1;
                shares += pod.load;
                is_alike &= pod.load == 1;
                let available = self.available(pod);
                if self.rollout.is_some() && available > now {
                    due = due.min(available);
                }
            } else {
                count.starting += i32::from(pod.running <= now);
                let stages = [pod.node, pod.running, pod.ready];
                due = stages
                    .into_iter()
                    .filter(|stage| *stage > now)
                    .fold(due, Second::min);
            }
        }

        due = self
            .leaving
            .iter()
            .map(|(gone, _)| *gone)
            .fold(due, Second::min);
        count.existing = number::count(self.pods.len());
        count.leaving = number::count(self.leaving.len());
        let next = self.workload.rollouts.get(self.begun);
        due = next.copied().map_or(due, |next| due.min(next));
        self.count = count;
        self.due = due;

        is_alike &= count.ready == self.wanted && count.existing == self.wanted;
        self.alike_since = if is_alike { seen } else { NEVER };
        if self.shares.last().is_none_or(|(_, last)| *last != shares) {
            self.shares.push((seen, shares));
        }
    }
}

impl Pod {
    /// What determines the order in which pods are deleted.
    fn standing(&self, now: Second) -> Standing {
        let is_ready = self.ready <= now;
        let phase = if self.running <= now {
            Phase::Running
        } else {
            Phase::Pending
        };
        let ready_since_ms = if is_ready {
            instant(self.ready).0
        } else {
            i64::MAX
        };
        Standing {
            is_assigned: self.node <= now,
            phase,
            is_ready,
            ready_since_ms: Reverse(ready_since_ms),
            created_ms: Reverse(instant(self.created).0),
            number: Reverse(Some(self.number.into())),
            ..Standing::default()
        }
    }

    /// Sets the times of all stages for a pod that gets a node at `at`, unless it gets one earlier.
    fn place(&mut self, at: Second, pace: &Pace) {
        let number = self.number.into();
        let waits = pace.waits(number);
        let after = |at: Second, wait_ms| at.saturating_add(whole(wait_ms));
        let node = after(at, waits.pending_ms);
        if node >= self.node {
            return;
        }
        self.node = node;
        self.running = after(node, waits.start_ms);
        self.unready = node;
        self.started = waits
            .ready_ms
            .map_or(NEVER, |wait_ms| after(self.running, wait_ms));
        self.ready = second_of(pace.odd().ready_from(number, instant(self.started).0));
    }
}

/// Milliseconds as seconds. All times in scenarios are whole seconds.
fn whole(wait_ms: i64) -> Second {
    Second::try_from(wait_ms / 1000).unwrap_or(NEVER)
}
