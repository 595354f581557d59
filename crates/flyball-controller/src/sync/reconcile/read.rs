//! The part of a sync that reads the target, and decides whether a watched scale is good enough.
//!
//! An old replica count is harmful even if nothing is written: it hides a scaling action that is
//! due, and it becomes a recommendation that a later sync can write. So whenever there is a doubt,
//! the scale is read from the API server.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::selector::Selector;
use flyball_core::failure::{ComputeError, ScaleProblem};
use flyball_core::needs::{Needs, needs};
use flyball_core::snapshot::ScaleView;
use flyball_hpa::kind::kind_of;

use super::Reconciler;
use super::attempt::Attempt;
use super::decide::{BusyPodFacts, Facts};
use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;
use crate::scale::watched::WatchedScale;
use crate::sync::gather::{FoundScale, TimedReading};
use crate::sync::idle::{LoadReader, TargetPods};
use crate::sync::remembered::{Gist, Remembered};
use crate::sync::report::SyncReport;
use crate::sync::twin_conflict::first_of_other_kind;

/// A scale that was read longer ago is read again before the decision, because a slow metrics API
/// can take minutes.
const SCALE_AGE_MAX: Duration = Duration::from_secs(5);
/// If the read of a scale before a write takes longer, as it can behind a rate limit, the metrics are read again.
const READINGS_AGE_MAX: Duration = Duration::from_secs(1);

/// Where a scale may come from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ScaleSource {
    /// From a watch, if there is one.
    Watch,
    /// From the API server.
    Server,
}

impl ScaleSource {
    /// For the first read of a sync. A watch may not show the write of the last sync yet, nor a
    /// replica count that was set together with a new or changed HPA.
    fn first(hpa: &HorizontalPodAutoscaler, last: Option<Gist>) -> Self {
        let observed = hpa.status.observed_generation;
        let is_new = hpa.status.conditions.is_empty()
            || observed.is_some_and(|observed| observed != hpa.metadata.generation);
        if is_new || last.is_some_and(|last| !last.keeps_size() || last.is_of_other_spec(hpa)) {
            Self::Server
        } else {
            Self::Watch
        }
    }
}

/// The scale of a target.
pub(super) enum TargetScale {
    Watched(Arc<WatchedScale>),
    Read(Box<FoundScale>),
}

impl TargetScale {
    fn view(&self) -> ScaleView {
        match self {
            Self::Watched(scale) => scale.replicas,
            Self::Read(found) => ScaleView {
                spec: found.scale.spec.replicas,
                status: found.scale.status.replicas,
            },
        }
    }

    pub(super) fn selector(&self) -> &str {
        match self {
            Self::Watched(scale) => &scale.selector,
            Self::Read(found) => &found.scale.status.selector,
        }
    }
}

/// The scale and the metrics of a target.
pub(super) struct TargetState {
    pub(super) scale: Result<TargetScale, ScaleProblem>,
    pub(super) selection: Result<(), ComputeError>,
    pub(super) readings: Vec<TimedReading>,
    /// Whether reading the metrics took so long that the scale was read again.
    pub(super) has_slow_metrics: bool,
}

impl TargetState {
    pub(super) fn is_from_watch(&self) -> bool {
        matches!(self.scale, Ok(TargetScale::Watched(_)))
    }

    /// Notes the replica count in `report`, as unchanged so far.
    pub(super) fn add_to(&self, report: &mut SyncReport) {
        report.scale = self.view().ok();
        report.replicas_before = report.scale.map(|scale| scale.spec);
        report.replicas_after = report.replicas_before;
    }

    pub(super) fn view(&self) -> Result<ScaleView, ScaleProblem> {
        self.scale
            .as_ref()
            .map(TargetScale::view)
            .map_err(Clone::clone)
    }
}

impl Attempt<'_> {
    /// Reads the scale, and the metrics if they are needed.
    pub(super) async fn read<'f>(
        &self,
        remembered: &'f mut Remembered,
        key: &ObjectKey,
    ) -> Facts<'f> {
        let source = ScaleSource::first(&self.after_trial, remembered.last);
        let scale = self.reconciler.scale(self.hpa, source).await;
        let target = self.with_metrics(scale, source).await;

        if let Some(stored) = self.stored_history()
            && let Ok(scale) = target.view()
        {
            stored.notice_replicas(key, scale.spec, &mut remembered.history);
        }

        Facts {
            target,
            history: Cow::Borrowed(&remembered.history),
            last: remembered.last,
            busy: BusyPodFacts::default(),
        }
    }

    /// Replaces a watched scale by the current one. Keeps the readings if they are recent, and
    /// are of the same pods.
    pub(super) async fn read_again(&self, target: TargetState) -> TargetState {
        let clock = &self.reconciler.clock;
        let started = clock.elapsed();
        let scale = self.reconciler.scale(self.hpa, ScaleSource::Server).await;

        if clock.elapsed() < started + READINGS_AGE_MAX
            && self.selector_for_metrics(&scale) == self.selector_for_metrics(&target.scale)
        {
            return TargetState { scale, ..target };
        }
        self.with_metrics(scale, ScaleSource::Server).await
    }

    /// Reads the load of each pod. Returns `None` unless idle pods are to be removed first.
    pub(super) async fn read_pod_loads(&self, target: &TargetState) -> Option<TargetPods<'_>> {
        let replicas = target.view().ok()?.spec;
        let reader = self.load_reader(target)?;

        Some(TargetPods {
            loads: Box::pin(reader.read_fresh()).await,
            reader,
            actor: &self.reconciler.actor,
            replicas,
        })
    }

    /// Looks for pods without a value in the background, if that is due.
    pub(super) fn survey_pods(&self, target: &TargetState) {
        if let Some(reader) = self.load_reader(target) {
            reader.survey(&self.reconciler.actor.recorder);
        }
    }

    fn load_reader(&self, target: &TargetState) -> Option<LoadReader> {
        let marker = self.reconciler.marker.as_ref()?;
        let order = self.options.values.least_loaded.as_ref()?;
        let scale = target.scale.as_ref().ok()?;

        // An empty selector would match all pods of the namespace.
        if scale.selector().is_empty() || scale.view().spec == 0 {
            return None;
        }

        Some(LoadReader {
            marker: marker.clone(),
            gatherer: self.reconciler.gatherer.clone(),
            hpa: self.hpa.clone(),
            selector: Selector::parse(scale.selector()).ok()?,
            order: order.clone(),
        })
    }

    async fn with_metrics(
        &self,
        mut scale: Result<TargetScale, ScaleProblem>,
        source: ScaleSource,
    ) -> TargetState {
        let reconciler = self.reconciler;
        let started = reconciler.clock.elapsed();
        let wanted = self.selector_for_metrics(&scale).zip(scale.as_ref().ok());
        let (selection, readings) = match (wanted, self.managed) {
            (Some((selector, scale)), None) => {
                reconciler
                    .metrics(self.hpa, &self.policy, selector, scale.view())
                    .await
            }
            (Some((selector, _)), Some(managed)) => Box::pin(managed.metrics(self, selector)).await,
            (None, _) => (Ok(()), Vec::new()),
        };

        let has_slow_metrics = reconciler.clock.elapsed().saturating_sub(started) >= SCALE_AGE_MAX;
        if has_slow_metrics && let Ok(latest) = reconciler.scale(self.hpa, source).await {
            scale = Ok(latest);
        }

        TargetState {
            scale,
            selection,
            readings,
            has_slow_metrics,
        }
    }

    /// The selector of the pods, if a decision on this scale needs metrics.
    fn selector_for_metrics<'s>(
        &self,
        scale: &'s Result<TargetScale, ScaleProblem>,
    ) -> Option<&'s str> {
        let scale = scale.as_ref().ok()?;
        let needs = needs(&self.policy, &scale.view(), &self.previous);
        (needs == Needs::Metrics).then(|| scale.selector())
    }
}

impl Reconciler {
    /// The scale, unless an HPA of the other kind scales the target.
    async fn scale(
        &self,
        hpa: &HorizontalPodAutoscaler,
        source: ScaleSource,
    ) -> Result<TargetScale, ScaleProblem> {
        let others = self.cache.mixed(&hpa.metadata.namespace);
        if let Some(first) = first_of_other_kind(hpa, &others, |other| self.serves(other)) {
            // An HPA that does not scale its target must not make the selectors of others ambiguous.
            let mut selectors = self.records.selectors();
            selectors.put_if_present(&key_of(hpa), Selector::nothing());
            let first = format!("{}/{}", kind_of(first).short_name(), first.metadata.name);
            return Err(ScaleProblem::Taken(first.into()));
        }

        let namespace = &hpa.metadata.namespace;
        let target = &hpa.spec.scale_target_ref;
        if source == ScaleSource::Watch
            && let Some(scale) = self.gatherer.scales.watched().get(namespace, target)
            && self.pods_agree(namespace, &scale)
        {
            return Ok(TargetScale::Watched(scale));
        }

        let found = self.gatherer.scale_in_lane(hpa).await?;
        Ok(TargetScale::Read(Box::new(found)))
    }

    /// Whether the workload has as many pods as a watched scale says. Pods have a watch of their
    /// own, so they show what another client has written while the watch of the scale is open but
    /// late.
    fn pods_agree(&self, namespace: &str, scale: &WatchedScale) -> bool {
        let ScaleView { spec, status } = scale.replicas;
        spec == status
            && scale.pods().is_some_and(|selector| {
                let active = self.gatherer.pods.lock().active(namespace, selector);
                active.is_none_or(|active| i32::try_from(active) == Ok(spec))
            })
    }
}
