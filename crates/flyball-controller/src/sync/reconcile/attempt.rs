//! One attempt to sync an autoscaler. This file has the order of its steps, and so of its writes.
//!
//! Everything that takes time comes before the write of the replica count: reading the load of
//! pods, marking them, storing the history. Then `preconditions` checks that the decision is
//! still current.
//!
//! Steps that most syncs skip are boxed, which keeps the future of a sync small.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_core::outcome::WriteResult;
use flyball_core::policy::Policy;
use flyball_core::snapshot::Previous;
use flyball_hpa::options::add_rules;
use flyball_hpa::write_record::{ScaleWrite, WriteKind};
use flyball_hpa::{lower, outdated};

use super::Reconciler;
use super::decide::{Conclusion, Draft, Facts};
use super::managed::ManagedSync;
use super::options::EffectiveOptions;
use super::preconditions::{Outdated, PendingWrite};
use super::read::TargetScale;
use crate::sync::history::StoredHistory;
use crate::sync::idle::TargetPods;
use crate::sync::remembered::Remembered;
use crate::sync::report::SyncReport;

/// What stays the same during one attempt.
pub(super) struct Attempt<'a> {
    pub(super) reconciler: &'a Reconciler,
    pub(super) hpa: &'a Arc<HorizontalPodAutoscaler>,
    /// What the cache had when the attempt began: `hpa`, or an older version.
    pub(super) cached: &'a Arc<HorizontalPodAutoscaler>,
    /// `hpa` with the result of a trial in its status, if one was due.
    pub(super) after_trial: Arc<HorizontalPodAutoscaler>,
    pub(super) options: EffectiveOptions,
    pub(super) policy: Policy,
    /// The status of `after_trial`, as the core uses it.
    pub(super) previous: Previous,
    /// The elapsed time of the clock when the attempt began.
    pub(super) started: Duration,
    /// Set if assist mode manages scale-down.
    pub(super) managed: Option<&'a ManagedSync>,
}

impl<'a> Attempt<'a> {
    /// Finds the options and the policy of `hpa`, and runs its trial if one is due.
    pub(super) async fn begin(
        reconciler: &'a Reconciler,
        hpa: &'a Arc<HorizontalPodAutoscaler>,
        cached: &'a Arc<HorizontalPodAutoscaler>,
        report: &mut SyncReport,
    ) -> Result<Self, Outdated> {
        let started = reconciler.clock.elapsed();

        let mut options = reconciler.effective_options(hpa);
        reconciler.warn_about_options(hpa, &options, report);
        if options.is_unknown {
            Box::pin(reconciler.wait_for_options(hpa)).await?;
        }

        let mut policy = lower::policy(hpa, &reconciler.settings);
        add_rules(&mut policy.settings, &options.values);
        let after_trial = reconciler.with_trial(hpa, &policy).await;
        outdated::hold_scale_downs(&after_trial, &mut options.values);

        Ok(Self {
            reconciler,
            hpa,
            cached,
            previous: lower::previous(&after_trial.status),
            after_trial,
            options,
            policy,
            started,
            managed: None,
        })
    }

    /// Scales the target if that is due, and then writes the events and the status.
    pub(super) async fn run(&self, report: &mut SyncReport) -> Result<(), Outdated> {
        let mut remembered = self.recall(report).await;
        let conclusion = match self.scale(&mut remembered, report).await {
            Ok(conclusion) => conclusion,
            Err(outdated) => {
                // The next attempt must not restore the stored history again.
                self.reconciler
                    .remembered()
                    .insert(report.hpa.clone(), remembered);
                return Err(outdated);
            }
        };

        self.finish(conclusion, remembered, report).await;
        Ok(())
    }

    /// The steps from the first read to the write of the replica count.
    async fn scale(
        &self,
        remembered: &mut Remembered,
        report: &mut SyncReport,
    ) -> Result<Conclusion, Outdated> {
        let mut facts = self.read(remembered, &report.hpa).await;
        self.check_for_reset(&facts, report).await;

        let mut draft = self.decide(&facts);

        // A watch can be late, and a write must follow from the current scale.
        if draft.decision.scale_to.is_some() && facts.target.is_from_watch() {
            facts.target = Box::pin(self.read_again(facts.target)).await;
            self.check_for_reset(&facts, report).await;
            draft = self.decide(&facts);
        }
        facts.target.add_to(report);
        if let Some(managed) = self.managed {
            managed.add_findings(self, &facts.target, report);
        }

        if draft.scale_down_to().is_some() {
            draft = Box::pin(self.prepare_scale_down(draft, &mut facts, report)).await?;
        } else {
            self.survey_pods(&facts.target);
        }

        let mut written = WriteResult::NotAsked;
        if let Some(replicas) = draft.decision.scale_to
            && let Ok(TargetScale::Read(scale)) = facts.target.scale
        {
            if let Some(stored) = self.stored_history() {
                Box::pin(stored.announce(&draft.decision, report)).await;
            }
            let from = scale.scale.spec.replicas;
            if let Some(managed) = self.managed {
                Box::pin(managed.announce(self, replicas - from, report)).await;
            }
            Box::pin(self.check_stored_options()).await?;

            let write = PendingWrite {
                attempt: self,
                key: report.hpa.clone(),
                replicas,
                busy: &facts.busy,
                has_slow_metrics: facts.target.has_slow_metrics,
            };
            written = Box::pin(write.send(*scale, report)).await?;
            if written == WriteResult::Written {
                self.record_write(from, replicas, report);
                if let Some(pods) = &facts.busy.pods {
                    pods.warn_if_removed(replicas, &self.policy, report);
                }
            }
        }

        Ok(draft.conclude(written, self.reconciler.now(), facts.target.readings))
    }

    async fn check_for_reset(&self, facts: &Facts<'_>, report: &SyncReport) {
        let replicas = facts.target.view().ok().map(|scale| scale.spec);
        self.reconciler.check_for_reset(&report.hpa, replicas).await;
    }

    fn record_write(&self, from: i32, to: i32, report: &SyncReport) {
        let write = ScaleWrite {
            from,
            to,
            at: self.reconciler.now(),
            kind: WriteKind::Sync,
        };

        if self.managed.is_some() {
            self.reconciler.follow_write(self.hpa, write);
        } else if self.reconciler.actor.mode.acts() {
            self.reconciler.writes().wrote(&report.hpa, write, None);
        }
    }

    /// Reads what only a scale-down needs, and marks the idle pods. Returns the decision to write:
    /// with `busy-above`, it removes only as many pods as is safe with the marks that were set.
    async fn prepare_scale_down<'f>(
        &'f self,
        mut draft: Draft,
        facts: &mut Facts<'f>,
        report: &mut SyncReport,
    ) -> Result<Draft, Outdated> {
        // The scale-downs of earlier leaders, and the number of busy pods, can limit this one.
        let inherited = self
            .stored_history()
            .and_then(|stored| stored.for_scale_down(&report.hpa, &facts.history));
        let pods = self.read_pod_loads(&facts.target).await;
        facts.busy.count = pods.as_ref().and_then(TargetPods::protected);
        let has_new_facts = inherited.is_some() || facts.busy.count.is_some();
        if let Some(history) = inherited {
            facts.history = Cow::Owned(history);
        }
        if has_new_facts {
            draft = self.decide(facts);
        }
        let Some(mut pods) = pods else {
            return Ok(draft);
        };

        pods.warn_about_loads(&draft.decision, &self.policy, report);
        let Some(wanted) = draft.scale_down_to() else {
            return Ok(draft);
        };

        // Plan the scale-down as if all marks could be set.
        let listed = pods.list().await;
        if let Some(safe) = pods.safe_replicas_once_marked(&listed) {
            facts.busy.safe_replicas = Some(safe);
            draft = self.decide(facts);
        }
        let Some(to) = draft.scale_down_to() else {
            pods.warn_about_obstacle(&listed, wanted, report);
            return Ok(draft);
        };

        pods.mark(&listed, to, report).await;
        if self.reconciler.stop.is_cancelled() {
            return Err(Outdated::default());
        }

        // A mark may have been refused, pods may have come and gone, and a marked one may have taken a job.
        if let Some((safe, loads)) = pods.read_again().await {
            pods.loads = loads;
            if safe > to {
                facts.busy.count = pods.protected();
                facts.busy.safe_replicas = Some(safe);
                draft = self.decide(facts);
            }
        }

        facts.busy.pods = Some(Box::new(pods));
        Ok(draft)
    }

    /// What earlier syncs have left, in this process or else in the stored history.
    async fn recall(&self, report: &mut SyncReport) -> Remembered {
        let own = self.reconciler.remembered().get(&report.hpa).cloned();
        let is_first_sync = own.is_none();
        let mut remembered = own.unwrap_or_default();

        if let Some(stored) = self.stored_history() {
            if is_first_sync {
                remembered.history = Box::pin(stored.restore(report)).await;
            }
            stored.inherit_scale_ups(&report.hpa, &mut remembered.history);
        }

        if let Some(history) = self.reconciler.observer.history(&report.hpa) {
            remembered.history = history;
        }
        remembered
    }

    /// `None` without `--keep-history`, and in assist mode.
    pub(super) fn stored_history(&self) -> Option<StoredHistory<'_>> {
        Some(StoredHistory {
            keeper: self
                .reconciler
                .keeper
                .as_ref()
                .filter(|_| self.managed.is_none())?,
            actor: &self.reconciler.actor,
            hpa: self.hpa,
            policy: &self.policy,
        })
    }
}
