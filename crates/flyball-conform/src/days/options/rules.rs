//! What must be true on a day. Each rule has a name:
//!
//! - `current`: with an option set, no write is based on a spec, option or replica count that the controller has since seen change.
//! - `busy`: no scale-down by Flyball removes a ready pod that this decision read as busy, before `busy-timeout`, unless
//!   `maxReplicas` forces it. Idle pods do go.
//! - `still`: once nothing changes and all windows and pauses have ended, there is no more scaling, and no write to a pod or a spec.
//! - `clean`: after a clean stop, no mark is left. Pods go at once here, so no written scale-down still needs one.
//! - `neighbour`: no write of `--assist` makes the status of a scale to zero fail, or changes metrics that Argo CD tracks.
//!   It scales down only with both lines for that, and never to zero.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::options::SYNC_PERIOD;
use flyball_api::options::names::{BUSY_ABOVE, BUSY_TIMEOUT};
use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_api::{duration, time};
use flyball_controller::sync::report::SyncReport;
use flyball_core::condition::ConditionKind;
use flyball_sim::world::START;
use serde_json::{Value, json};

use super::Report;
use super::cluster::{Cluster, Resource};

/// A controller needs this long to find the marks of an earlier one.
const FIND_MARKS_MS: u64 = 20_000;
/// A controller needs this long to remove the marks that are left after a scale-down.
const REMOVE_MARKS_MS: u64 = 90_000;

#[derive(Default)]
pub(super) struct Rules {
    /// The `limits` of the spec and the options, by the version that set them.
    limits: BTreeMap<usize, Value>,
    options: BTreeMap<usize, Value>,
    /// The versions of HPAs and of ScaledObjects that the controller has got, and when.
    shown: [Vec<(u64, usize)>; 2],
    /// The pods that the last read of the loads has shown as busy.
    busy: BTreeSet<usize>,
    /// Whether no pod has changed since the controller listed them.
    is_list_current: bool,
    /// Since when a scale-down waits for busy pods. In assist mode, the status does not show that.
    waiting_since: Option<i64>,
    /// The write of the present sync.
    write: Option<ScaleWrite>,
    /// The versions of the HPA that Flyball has patched.
    patched: BTreeSet<usize>,
    /// When the controller started, and when it was asked to stop.
    started_ms: u64,
    stopped_ms: u64,
    pub(super) still_from_ms: Option<u64>,
    problems: BTreeMap<&'static str, String>,
}

struct ScaleWrite {
    from: usize,
    to: usize,
    seen: [usize; 2],
    /// How many pods it has removed that were read as busy.
    busy: usize,
    /// For how long the scale-down had waited.
    waited_ms: i64,
}

impl Rules {
    pub(super) fn stored(&mut self, resource: Resource, version: usize, object: &Value) {
        let remember = |all: &mut BTreeMap<usize, Value>, value: &Value| {
            if all.values().next_back() != Some(value) {
                all.insert(version, value.clone());
            }
        };
        if resource == Resource::Hpas {
            remember(&mut self.limits, &limits(object));
        }
        if object["metadata"]["ownerReferences"].is_null() {
            remember(&mut self.options, &options(object));
        }
    }

    pub(super) fn restart(&mut self, now_ms: u64) {
        (self.shown, self.write, self.started_ms) = (Default::default(), None, now_ms);
    }

    pub(super) fn pods_were_listed(&mut self) {
        self.is_list_current = true;
    }

    pub(super) fn pods_changed(&mut self) {
        self.is_list_current = false;
    }

    pub(super) fn is_list_current(&self) -> bool {
        self.is_list_current
    }
}

impl Cluster {
    fn fail(&mut self, rule: &'static str, what: &str) {
        if !self.rules.problems.contains_key(rule) {
            self.note(&format!("WRONG: {what}"));
            self.rules.problems.insert(rule, format!("{rule}: {what}"));
        }
    }

    pub(super) fn report(&mut self) -> Report {
        Report {
            problems: std::mem::take(&mut self.rules.problems)
                .into_values()
                .collect(),
            log: std::mem::take(&mut self.log),
        }
    }

    pub(super) fn was_shown(&mut self, resource: Resource, version: usize) {
        if resource != Resource::Pods {
            self.rules.shown[usize::from(resource == Resource::ScaledObjects)]
                .push((self.now_ms, version));
        }
    }

    /// The newest versions that the controller had had time to take in when it sent a request at `sent_ms`.
    pub(super) fn seen(&self, sent_ms: u64) -> [usize; 2] {
        self.rules.shown.each_ref().map(|shown| {
            let earlier = shown.iter().filter(|(at_ms, _)| *at_ms < sent_ms);
            earlier.map(|(_, version)| *version).max().unwrap_or(0)
        })
    }

    /// If the read has failed, all pods count as busy.
    pub(super) fn loads_were_read(&mut self, has_worked: bool) {
        let pods = self.workload.pods.iter();
        let busy = pods.filter(|(_, pod)| pod.is_busy || !has_worked);
        self.rules.busy = busy.map(|(number, _)| *number).collect();
    }

    pub(super) fn scale_was_written(
        &mut self,
        from: usize,
        to: usize,
        seen: Option<[usize; 2]>,
        removed: &BTreeSet<usize>,
    ) {
        self.check_is_not_still("the workload is scaled");
        let in_status = condition(&self.hpa, "PodsBusy")["lastTransitionTime"]
            .as_str()
            .and_then(time::parse);
        let since = if self.manages {
            self.rules.waiting_since
        } else {
            in_status
        };
        // In a rollout, the steps that are sure to keep the busy pods can be as small as one pod.
        if to < from && since.is_some() && self.workload.rollout.is_some() {
            let next_ms = self.now_ms + REMOVE_MARKS_MS;
            self.rules.still_from_ms = self.rules.still_from_ms.map(|ms| ms.max(next_ms));
        }

        let now = START.0 + self.now_ms as i64;
        let Some(seen) = seen else { return };
        self.rules.write = Some(ScaleWrite {
            from,
            to,
            seen,
            busy: if to < from {
                removed.intersection(&self.rules.busy).count()
            } else {
                0
            },
            waited_ms: since.map_or(0, |since| now - since),
        });
    }

    /// Compares the write of a sync with what its record says that it was based on.
    pub(super) fn check_sync(&mut self, report: &SyncReport) {
        if let Some(outcome) = &report.outcome {
            let mut conditions = outcome.status.conditions.iter();
            let waiting =
                conditions.find(|one| one.kind == ConditionKind::Other("PodsBusy".into()));
            self.rules.waiting_since = waiting.and_then(|one| Some(one.since?.0));
        }

        let inputs = report
            .record
            .as_ref()
            .and_then(|record| record.inputs.as_ref());
        let Some((write, inputs)) = self.rules.write.take().zip(inputs) else {
            return;
        };
        // An early scale-up is no part of a sync.
        if self.manages && write.to > write.from && report.replicas_after == report.replicas_before
        {
            return;
        }

        let used = options(&inputs.hpa);
        let has_both_lines =
            used[MANAGE_SCALE_DOWN] == "true" && select_policy(&inputs.hpa) == "Disabled";
        if self.assists && (write.to == 0 || !has_both_lines) {
            self.fail(
                "neighbour",
                &format!("assist mode must not write {}", write.to),
            );
        }

        let most = &inputs.hpa["spec"]["maxReplicas"];
        let seen_options = write.seen[usize::from(!self.scaled_object.is_null())];
        let known = since(&self.rules.options, seen_options);
        let known_limits = since(&self.rules.limits, write.seen[0]);
        let has_options = used != json!({}) || known.iter().all(|one| *one != json!({}));
        let replicas = inputs.scale.as_ref().map_or(-1, |scale| scale.spec) as usize;
        let outdated = [
            (seen_options > 0 && !known.contains(&used), "options"),
            (!known_limits.contains(&limits(&inputs.hpa)), "spec"),
            (
                replicas != write.from && write.from != write.to,
                "replica count",
            ),
        ];
        if let Some((_, what)) = outdated
            .iter()
            .find(|(is_outdated, _)| *is_outdated && has_options)
        {
            self.fail(
                "current",
                &format!("the write of {} is based on an outdated {what}", write.to),
            );
        }
        let timeout = used[BUSY_TIMEOUT]
            .as_str()
            .and_then(|text| duration::parse_millis(text).ok());
        let waits = used[BUSY_ABOVE].is_string() && Some(write.waited_ms) < timeout;
        if waits && write.busy > 0 && *most != write.to {
            self.fail(
                "busy",
                &format!("the write of {} removes {} busy pods", write.to, write.busy),
            );
        }
    }

    pub(super) fn check_is_not_still(&mut self, what: &str) {
        if self
            .rules
            .still_from_ms
            .is_some_and(|from_ms| self.now_ms >= from_ms)
        {
            self.fail("still", &format!("{what} long after the last change"));
        }
    }

    pub(super) fn hpa_was_patched(&mut self, patch: &Value) {
        self.rules.patched.insert(self.changes.version());
        self.check_is_not_still("the HPA is written");
        let is_tracked = self.hpa["metadata"]["managedFields"][0]["manager"] == "argocd-controller";
        if is_tracked && self.scaled_object.is_null() && !patch["spec"]["metrics"].is_null() {
            self.fail("neighbour", "Argo CD sees the mark");
        }
    }

    pub(super) fn status_had_conflict(&mut self, hpa: &Value) {
        let is_at_zero = |hpa| condition(hpa, "ScaledToZero")["status"] == "True";
        let version = hpa["metadata"]["resourceVersion"]
            .as_str()
            .and_then(|text| text.parse().ok());
        let later = self.changes.after(version.unwrap_or(0)).iter();
        let mut later = later.filter(|change| change.resource == Resource::Hpas.name());
        if is_at_zero(hpa)
            && !is_at_zero(&self.hpa)
            && later.all(|change| self.rules.patched.contains(&change.version))
        {
            self.fail(
                "neighbour",
                "a write of --assist leaves the workload at zero",
            );
        }
    }

    /// At the end of the day, a workload has no more pods than its load and its busy pods need.
    pub(super) fn check_goal(&mut self) {
        let busy = self
            .workload
            .pods
            .values()
            .filter(|pod| pod.is_busy)
            .count();
        // The tolerance is a tenth.
        let needed = (self.load * 10 / 9).max(busy).max(1);
        let replicas = self.workload.replicas;
        if replicas > needed && self.workload.rollout.is_none() {
            self.fail(
                "busy",
                &format!("{replicas} replicas stay, and {needed} would do"),
            );
        }
    }

    pub(super) fn begin_stop(&mut self) {
        self.note("the controller is asked to stop");
        (self.rules.stopped_ms, self.quiet_until_ms) =
            (self.now_ms, self.quiet_until_ms.max(self.now_ms + 10_000));
    }

    pub(super) fn check_stop(&mut self) {
        let Rules {
            started_ms,
            stopped_ms,
            ..
        } = self.rules;
        // A stop is not clean if requests fail, or if there was no time to find older marks.
        if stopped_ms < started_ms.max(self.faults.until_ms) + FIND_MARKS_MS {
            return;
        }
        let marked = self
            .workload
            .pods
            .values()
            .filter(|pod| !pod.annotations.is_empty())
            .count();
        if marked > 0 {
            self.fail("clean", &format!("{marked} pods keep their marks"));
        }
        let traces = format!(
            "{} {}",
            self.hpa["spec"], self.hpa["metadata"]["managedFields"]
        );
        // Removing the mark must wait while the built-in controller may scale to zero.
        let may_wait = self.hpa["spec"]["minReplicas"] == 0 && self.rules.still_from_ms.is_none();
        if (traces.contains("6003") || traces.contains("flyball")) && !may_wait {
            self.fail("clean", "the HPA keeps its mark");
        }
    }
}

/// The value at the version `seen`, and all later ones.
fn since(values: &BTreeMap<usize, Value>, seen: usize) -> Vec<Value> {
    let then = values.range(..=seen).next_back();
    then.into_iter()
        .chain(values.range(seen + 1..))
        .map(|(_, value)| value.clone())
        .collect()
}

fn limits(hpa: &Value) -> Value {
    json!([hpa["spec"]["maxReplicas"], select_policy(hpa)])
}

fn select_policy(hpa: &Value) -> &Value {
    &hpa["spec"]["behavior"]["scaleDown"]["selectPolicy"]
}

fn options(object: &Value) -> Value {
    let annotations = &object["metadata"]["annotations"];
    let mut options = annotations.as_object().cloned().unwrap_or_default();
    // A record doesn't have the period, because no decision depends on it.
    options.remove(SYNC_PERIOD);
    options.into()
}

fn condition<'h>(hpa: &'h Value, kind: &str) -> &'h Value {
    let mut conditions = hpa["status"]["conditions"].as_array().into_iter().flatten();
    conditions
        .find(|one| one["type"] == kind)
        .unwrap_or(&Value::Null)
}
