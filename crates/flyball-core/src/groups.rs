//! The sums that a decision reads instead of the pods. `rule` says what each pod counts as.
//! Invariant: the sums equal those over the present pods, whatever was added and removed before.

mod rule;

use std::collections::{BTreeMap, BTreeSet};

use crate::pod::{Phase, PodFacts, Sample};
use crate::policy::Text;
use crate::release::{self, Change, Changes, Release};
use crate::request::{PodRequestProblem, RequestProblem};
use crate::time::Instant;

pub use rule::{Class, GroupRule, Member, RequestRule};

/// Sums over the pods of one class. They wrap on overflow, as upstream's do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Tally {
    /// How many.
    pub count: i64,
    /// Sum of samples in thousandths.
    pub usage: i64,
    /// Sum of requests in thousandths.
    pub request: i64,
    /// The usage assumed for these pods when scaling down, in thousandths; rounded down for each
    /// pod, as upstream does.
    pub assumed: i64,
}

impl Tally {
    fn put(&mut self, one: Self) {
        self.count = self.count.wrapping_add(one.count);
        self.usage = self.usage.wrapping_add(one.usage);
        self.request = self.request.wrapping_add(one.request);
        self.assumed = self.assumed.wrapping_add(one.assumed);
    }

    const fn times(self, count: i64) -> Self {
        Self {
            count: self.count.wrapping_mul(count),
            usage: self.usage.wrapping_mul(count),
            request: self.request.wrapping_mul(count),
            assumed: self.assumed.wrapping_mul(count),
        }
    }

    fn take(&mut self, one: Self) {
        self.count = self.count.wrapping_sub(one.count);
        self.usage = self.usage.wrapping_sub(one.usage);
        self.request = self.request.wrapping_sub(one.request);
        self.assumed = self.assumed.wrapping_sub(one.assumed);
    }
}

/// Everything that a decision reads of [`Groups`], for records.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Sums {
    /// Pods whose sample is part of the average.
    pub counted: Tally,
    /// Pods that have a sample but are not ready.
    pub unready: Tally,
    /// Pods without a sample.
    pub missing: Tally,
    /// Pods that are being deleted or have failed.
    pub ignored: Tally,
    /// Samples whose pod doesn't exist.
    pub stray: Tally,
    /// Number of pods that are running and ready.
    pub running_and_ready: i64,
    /// The first pod without a request.
    pub problem: Option<PodRequestProblem>,
}

/// The pods that match the selector, sorted and summed for one metric.
#[derive(Clone, Debug, Eq)]
pub struct Groups {
    rule: GroupRule,
    counted: Tally,
    unready: Tally,
    missing: Tally,
    ignored: Tally,
    stray: Tally,
    running_and_ready: i64,
    /// Pods without a request, by name. Bound: one entry for each listed pod.
    problems: BTreeMap<Text, RequestProblem>,
    depends_on: Changes,
}

/// `depends_on` is left out: it is only known if the pods were added all at once, and no decision
/// reads it.
impl PartialEq for Groups {
    fn eq(&self, other: &Self) -> bool {
        self.rule == other.rule && self.sums() == other.sums() && self.problems == other.problems
    }
}

impl Groups {
    /// No pods yet.
    pub fn new(rule: GroupRule) -> Self {
        Self {
            rule,
            counted: Tally::default(),
            unready: Tally::default(),
            missing: Tally::default(),
            ignored: Tally::default(),
            stray: Tally::default(),
            running_and_ready: 0,
            problems: BTreeMap::new(),
            depends_on: Changes::default(),
        }
    }

    /// Sorts and sums all pods with their samples. A sample whose pod doesn't exist is counted
    /// apart.
    pub fn fold<'a>(
        release: Release,
        rule: GroupRule,
        pods: impl IntoIterator<Item = &'a PodFacts>,
        samples: &BTreeMap<Text, Sample>,
        now: Instant,
    ) -> Self {
        let mut groups = Self::new(rule);
        let mut usage = 0_i128;

        // Pods usually come in the order of their names. Then this neither searches nor allocates.
        let mut unclaimed = samples.iter().peekable();
        let mut searched = BTreeSet::new();
        for pod in pods {
            let next = unclaimed.next_if(|(name, _)| **name == pod.name);
            let sample = next.map(|(_, sample)| sample).or_else(|| {
                searched.insert(&pod.name);
                samples.get(&pod.name)
            });

            let member = Member::new(release, &groups.rule, pod, sample, now);
            groups.note_changes(release, pod, &member);
            groups.add(&member);
            if member.class == Class::Counted {
                usage += i128::from(member.usage.unwrap_or(0));
            }
        }

        if release.has(Change::AllCapped) {
            // Differs from upstream: its sum is exact. The nearest number recommends the most
            // replicas, too.
            let nearest = if usage < 0 { i64::MIN } else { i64::MAX };
            groups.counted.usage = i64::try_from(usage).unwrap_or(nearest);
        }

        for (_, sample) in unclaimed.filter(|(name, _)| !searched.contains(name)) {
            groups.add_stray(sample.value);
        }

        groups
    }

    fn note_changes(&mut self, release: Release, pod: &PodFacts, member: &Member) {
        if pod.phase == Phase::Succeeded && !pod.terminating {
            self.depends_on.add(Change::SucceededIgnored);
        }
        let requests = &*pod.requests;
        let is_usual = matches!(member.request, Ok(1..))
            && requests.pod_level.is_none()
            && requests.overhead.is_empty();
        let Some(rule) = self.rule.request.as_ref().filter(|_| !is_usual) else {
            return;
        };
        for change in release::request::CHANGES {
            if release::request::of(requests, rule, release.toggled(change)) != member.request {
                self.depends_on.add(change);
            }
        }
    }

    /// The changes between releases with which [`Groups::fold`] would have counted one of the pods
    /// differently.
    pub const fn depends_on(&self) -> Changes {
        self.depends_on
    }

    /// The groups that these sums were taken of.
    pub fn of_sums(rule: GroupRule, sums: Sums) -> Self {
        let problem = sums.problem.map(|found| (found.pod, found.problem));
        Self {
            rule,
            counted: sums.counted,
            unready: sums.unready,
            missing: sums.missing,
            ignored: sums.ignored,
            stray: sums.stray,
            running_and_ready: sums.running_and_ready,
            problems: problem.into_iter().collect(),
            depends_on: Changes::default(),
        }
    }

    /// What a decision reads.
    pub fn sums(&self) -> Sums {
        Sums {
            counted: self.counted,
            unready: self.unready,
            missing: self.missing,
            ignored: self.ignored,
            stray: self.stray,
            running_and_ready: self.running_and_ready,
            problem: self.request_problem(),
        }
    }

    /// Removes all pods and keeps the rule.
    pub fn clear(&mut self) {
        for tally in [
            &mut self.counted,
            &mut self.unready,
            &mut self.missing,
            &mut self.ignored,
            &mut self.stray,
        ] {
            *tally = Tally::default();
        }
        self.running_and_ready = 0;
        self.problems.clear();
        self.depends_on = Changes::default();
    }

    /// The same pods, but the counted ones use `usage` thousandths in total. For questions such as
    /// "what if the load doubled?"
    #[must_use]
    pub fn with_counted_usage(&self, usage: i64) -> Self {
        let mut groups = self.clone();
        groups.counted.usage = usage;
        groups
    }

    /// The rule that sorts the pods.
    pub const fn rule(&self) -> &GroupRule {
        &self.rule
    }

    /// Adds a pod.
    pub fn add(&mut self, member: &Member) {
        self.add_alike(member, 1);
    }

    /// Adds `count` pods that equal `member` except for their names.
    pub fn add_alike(&mut self, member: &Member, count: i64) {
        let all = self.tally_of(member).times(count);
        self.class_mut(member.class).put(all);
        self.running_and_ready = self
            .running_and_ready
            .wrapping_add(i64::from(member.running_and_ready).wrapping_mul(count));
        if let Err(problem) = &member.request {
            self.problems.insert(member.name.clone(), problem.clone());
        }
    }

    /// Removes a pod; `member` must be the value it was added with.
    pub fn remove(&mut self, member: &Member) {
        let one = self.tally_of(member);
        self.class_mut(member.class).take(one);
        self.running_and_ready = self
            .running_and_ready
            .wrapping_sub(i64::from(member.running_and_ready));
        if member.request.is_err() {
            self.problems.remove(&member.name);
        }
    }

    /// Adds a sample whose pod doesn't exist.
    pub fn add_stray(&mut self, usage: i64) {
        self.stray.put(Tally {
            count: 1,
            usage,
            ..Tally::default()
        });
    }

    /// Number of pods that match the selector, of every class.
    pub const fn listed(&self) -> i64 {
        self.counted
            .count
            .wrapping_add(self.unready.count)
            .wrapping_add(self.missing.count)
            .wrapping_add(self.ignored.count)
    }

    /// Pods whose sample is part of the average.
    pub const fn counted(&self) -> &Tally {
        &self.counted
    }

    /// Pods that have a sample but are not ready.
    pub const fn unready(&self) -> &Tally {
        &self.unready
    }

    /// Pods without a sample.
    pub const fn missing(&self) -> &Tally {
        &self.missing
    }

    /// Pods that are being deleted or have failed.
    pub const fn ignored(&self) -> &Tally {
        &self.ignored
    }

    /// Samples whose pod doesn't exist.
    pub const fn stray(&self) -> &Tally {
        &self.stray
    }

    /// Number of pods that are running and ready, including those being deleted.
    pub const fn running_and_ready(&self) -> i64 {
        self.running_and_ready
    }

    /// The first pod, by name, without a request. Upstream names a random one.
    pub(crate) fn request_problem(&self) -> Option<PodRequestProblem> {
        let (pod, problem) = self.problems.first_key_value()?;
        Some(PodRequestProblem {
            pod: pod.clone(),
            problem: problem.clone(),
        })
    }

    fn tally_of(&self, member: &Member) -> Tally {
        let request = *member.request.as_ref().unwrap_or(&0);
        let percent = self.rule.request.as_ref().map_or(0, |r| r.assumed_percent);
        Tally {
            count: 1,
            usage: member.usage.unwrap_or(0),
            request,
            assumed: request.wrapping_mul(percent) / 100,
        }
    }

    const fn class_mut(&mut self, class: Class) -> &mut Tally {
        match class {
            Class::Counted => &mut self.counted,
            Class::Unready => &mut self.unready,
            Class::Missing => &mut self.missing,
            Class::Ignored => &mut self.ignored,
        }
    }
}
