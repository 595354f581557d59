//! Compares the decisions of a shadow with those of the controller that acts.
//!
//! The other controller's decision becomes visible when it writes an HPA's status: the replicas
//! before and after, and the value of each metric. The shadow makes the same decision again, with
//! these values and the pods that it saw itself. A sync that changes nothing writes no status, so
//! until the status changes, each decision of the shadow is compared with the last one.
//!
//! ```text
//! watch ─► published ─► replay ─► agree, or cause
//!              └──────► past ───► the history of the shadow's next sync
//! ```

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::time::Time;
use flyball_clock::Clock;
use flyball_core::failure::SyncError;
use flyball_core::history::History;
use flyball_core::outcome::Metrics;
use flyball_core::policy::Settings;
use flyball_core::release::Release;
use flyball_core::snapshot::ScaleView;
use flyball_core::time::{Instant, Span};
use flyball_hpa::kind::Kind;

use crate::cache::hpa_cache::key_of;
use crate::cache::watch::Change;
use crate::config::Config;
use crate::key::ObjectKey;
use crate::metrics::totals::KnownTotal;
use crate::sync::report::{Course, SyncReport};

pub(crate) mod cause;
pub(crate) mod past;
mod pods;
pub(crate) mod published;
mod record;
mod release;
pub(crate) mod replay;
pub mod report;
mod rhythm;
pub(crate) mod settings;
pub(crate) mod watching;

use cause::Cause;
use past::Past;
use published::Published;
use record::{Common, Record};
use replay::Sight;
use report::{Autoscaler, Difference, Example, OtherSetting, ShadowReport};
use rhythm::Rhythm;
use settings::{Evidence, Setting};

/// The comparison of all HPAs. **Bound:** one record for each HPA, removed with it.
#[derive(Debug)]
pub struct Shadow {
    settings: Settings,
    period: Span,
    clock: Clock,
    since: Instant,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    records: BTreeMap<ObjectKey, Record>,
    evidence: [Evidence; 2],
    rhythm: Rhythm,
    /// The cluster's release, or the shadow's own until that is known.
    release: Release,
}

impl State {
    /// The record of an HPA, and the data that all records share.
    fn record(&mut self, key: &ObjectKey, period: Span) -> Option<(&mut Record, Common<'_>)> {
        let record = self.records.get_mut(key)?;
        // The other controller of a twin is Flyball's, whatever the release of the cluster is.
        let release = match key.kind {
            Kind::Native => self.release,
            Kind::Twin => record.policy.settings.release(),
        };
        let common = Common {
            period,
            other_is_slower: self.rhythm.is_slower(period.max(record.pace)),
            evidence: &mut self.evidence,
            release,
        };
        Some((record, common))
    }
}

impl Shadow {
    /// Starts a comparison. `config` is the shadow's configuration.
    pub fn new(config: &Config, clock: Clock) -> Self {
        Self {
            settings: config.settings(),
            period: Span(i64::try_from(config.sync_period.as_millis()).unwrap_or(i64::MAX)),
            since: Instant(clock.now_ms()),
            clock,
            state: Mutex::new(State {
                records: BTreeMap::new(),
                evidence: [
                    Evidence::new(Setting::Tolerance),
                    Evidence::new(Setting::DownscaleStabilization),
                ],
                rhythm: Rhythm::default(),
                release: config.settings().release(),
            }),
        }
    }

    /// Sets the release of the cluster, so that the report can name it as the cause of a difference.
    pub fn set_cluster(&self, release: Release) {
        self.state().release = release;
    }

    /// The history that the shadow decides with: the recommendations and changes of the other
    /// controller.
    pub fn history(&self, hpa: &ObjectKey) -> Option<History> {
        let state = self.state();
        let record = state.records.get(hpa)?;
        Some(record.past.history().clone())
    }

    /// The value of the metric with this `index` for the shadow's next sync; `None` if it has to read that itself.
    pub fn known_total(&self, hpa: &HorizontalPodAutoscaler, index: usize) -> Option<KnownTotal> {
        self.state()
            .records
            .get(&key_of(hpa))?
            .known_total(hpa, index)
    }

    /// Call this with every change of the HPAs.
    pub fn watched(&self, change: &Change<HorizontalPodAutoscaler>) {
        match change {
            Change::Replaced(hpas) => hpas.iter().for_each(|hpa| self.seen(hpa)),
            Change::Applied(hpa) => self.seen(hpa),
            Change::Deleted(hpa) => {
                self.state().records.remove(&key_of(hpa));
            }
            Change::Reached => {}
        }
    }

    fn seen(&self, hpa: &HorizontalPodAutoscaler) {
        let key = key_of(hpa);
        let now = Instant(self.clock.now_ms());
        let published = Published::read(hpa);
        let policy = flyball_hpa::lower::policy(hpa, &self.settings);
        let mut state = self.state();
        let is_hidden = (published.as_ref()).is_some_and(|one| one.hides_value_in(state.release))
            || published::is_overridden(&hpa.status);
        let published = published.filter(|_| !is_hidden);

        let Some((record, mut common)) = state.record(&key, self.period) else {
            let is_new = hpa.status.conditions.is_empty();
            let past = Past::starting(&policy, hpa.status.desired_replicas, now, is_new);
            let mut record = Record::new(policy, hpa.status.clone(), past, now);
            record.last = published;
            state.records.insert(key, record);
            return;
        };

        // Before Kubernetes 1.37 an HPA has no generation.
        if record.policy != policy {
            record.edit(policy, now);
        }
        if record.status == hpa.status {
            return;
        }

        let mut interval = None;
        match published {
            Some(published)
                if record.unseen_edit.is_some() || record.last.as_ref() != Some(&published) =>
            {
                let is_regular = record.changed_at.is_none_or(|at| at < record.last_at);
                interval = is_regular.then(|| now.since(record.last_at));
                record.publish(published, now, &mut common);
            }
            Some(_) => {}
            None => record.withdraw(),
        }

        record.has_gap |= is_hidden;
        record.status.clone_from(&hpa.status);
        let own = self.period.max(record.pace);
        if let Some(interval) = interval {
            state.rhythm.note(interval, own);
        }
    }

    /// Call this with the report of every sync of the shadow.
    pub fn synced(&self, report: &SyncReport) {
        let mut state = self.state();
        if matches!(report.course, Course::Gone | Course::Foreign) {
            state.records.remove(&report.hpa);
            return;
        }
        if report.course == Course::Stale {
            if let Some(record) = state.records.get_mut(&report.hpa) {
                record.skip();
            }
            return;
        }

        let (Some((record, mut common)), Some(outcome)) =
            (state.record(&report.hpa, self.period), &report.outcome)
        else {
            return;
        };

        let size = record.status.desired_replicas;
        let sight = Sight {
            scale: report.scale.unwrap_or(ScaleView {
                spec: size,
                status: size,
            }),
            readings: report.readings.clone(),
            values: match &outcome.status.metrics {
                Metrics::Slots(slots) => slots.clone(),
                Metrics::Kept | Metrics::None => Vec::new(),
            },
        };

        let error = outcome.error.as_deref();
        let has_decided = error.is_none_or(|error| matches!(error, SyncError::Partial(_)));
        let desired = has_decided.then_some(outcome.status.desired);
        record.sync(sight, desired, Instant(report.started_ms), &mut common);
    }

    /// The report up to now.
    pub fn report(&self) -> ShadowReport {
        let state = self.state();
        let mut autoscalers: Vec<Autoscaler> = state
            .records
            .iter()
            .map(|(key, record)| autoscaler(key, record))
            .collect();
        // A stable sort: HPAs with equally many differences stay in order of names.
        autoscalers.sort_by_key(|one| std::cmp::Reverse(one.decisions - one.agreed));
        ShadowReport {
            since: print(self.since),
            until: print(Instant(self.clock.now_ms())),
            decisions: autoscalers.iter().map(|one| one.decisions).sum(),
            agreed: autoscalers.iter().map(|one| one.agreed).sum(),
            settings: self.other_settings(&state),
            autoscalers,
            not_compared: state.records.values().map(|one| one.not_compared).sum(),
        }
    }

    fn other_settings(&self, state: &State) -> Vec<OtherSetting> {
        let window = self.settings.downscale_window.whole_seconds();
        let own = [format!("{}", self.settings.tolerance), format!("{window}s")];
        let explained = state.evidence.iter().zip(own).filter_map(|(one, shadow)| {
            let (other_from, other_to) = one.range()?;
            Some((one.cause(), shadow, other_from, other_to))
        });
        let period = state.rhythm.other_period(self.period).map(|other| {
            let seconds = |span: Span| format!("{}s", (span.0 + 500) / 1000);
            let own = seconds(self.period);
            let other = seconds(other);
            (Cause::SyncPeriod, own, other.clone(), other)
        });
        let all = explained.chain(period);
        let all = all.filter_map(|(cause, shadow, other_from, other_to)| {
            Some(OtherSetting {
                flag: cause.flag()?.to_owned(),
                shadow,
                other_from,
                other_to,
            })
        });
        self.other_profile(state).into_iter().chain(all).collect()
    }

    fn other_profile(&self, state: &State) -> Option<OtherSetting> {
        let mut causes = (state.records.values()).flat_map(|record| record.differences.keys());
        let is_cause = causes.any(|cause| matches!(cause, Cause::Release(_)));
        is_cause.then(|| OtherSetting {
            flag: "--profile".to_owned(),
            shadow: self.settings.profile_name().to_owned(),
            other_from: state.release.to_string(),
            other_to: state.release.to_string(),
        })
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn autoscaler(key: &ObjectKey, record: &Record) -> Autoscaler {
    let name = match key.kind {
        Kind::Native => key.name.clone(),
        Kind::Twin => format!("{}/{}", key.kind.short_name(), key.name),
    };

    let differences = record
        .differences
        .iter()
        .map(|(&cause, (count, last))| Difference {
            cause,
            text: cause.text(),
            count: *count,
            last: Example {
                at: print(last.at),
                from: last.from,
                other: last.other,
                shadow: last.shadow,
            },
        });

    Autoscaler {
        namespace: key.namespace.clone(),
        name,
        since: print(record.since),
        decisions: record.decisions,
        agreed: record.agreed,
        values_from_status: record
            .policy
            .metrics
            .iter()
            .any(|one| one.is_external() || one.is_object()),
        differences: differences.collect(),
    }
}

fn print(at: Instant) -> String {
    Time::from_millis(at.0).in_whole_seconds().to_string()
}

#[cfg(test)]
mod tests;
