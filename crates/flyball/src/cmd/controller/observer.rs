//! Receives the reports of syncs: writes them to the log, and compares the decisions of a shadow.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_controller::cache::watch::Change;
use flyball_controller::config::{Config, Mode};
use flyball_controller::key::ObjectKey;
use flyball_controller::metrics::totals::KnownTotal;
use flyball_controller::shadow::Shadow;
use flyball_controller::shadow::report::PATH;
use flyball_controller::sync::report::{Observer, SyncReport};
use flyball_core::history::History;
use flyball_trace::text;

use crate::journal::Journal;
use crate::journal::recent::{self, Recent};

/// The observer of a controller with this configuration. `journal` gets each decision.
pub(crate) fn observer(
    config: &Config,
    cluster: Cluster,
    clock: Clock,
    journal: Option<Journal>,
) -> Arc<dyn Observer> {
    let observer: Arc<dyn Observer> = match config.mode {
        Mode::Act | Mode::Assist { .. } => Arc::new(Logged),
        Mode::Shadow => {
            let shadow = Arc::new(Shadow::new(config, clock.clone()));
            tokio::spawn(super::release::follow(shadow.clone(), cluster, clock));
            Arc::new(Compared(shadow))
        }
    };
    recorded(observer, journal)
}

/// `observer` with the page of the last decisions. `journal` gets each decision.
pub(crate) fn recorded(observer: Arc<dyn Observer>, journal: Option<Journal>) -> Arc<dyn Observer> {
    Arc::new(Recorded {
        observer,
        recent: Recent::default(),
        journal,
    })
}

/// Also keeps the last decisions, and writes them to the disk if there is a journal.
struct Recorded {
    observer: Arc<dyn Observer>,
    recent: Recent,
    journal: Option<Journal>,
}

impl Observer for Recorded {
    fn synced(&self, report: SyncReport) {
        if let Some(record) = &report.record {
            self.recent.add(record);
            if let Some(journal) = &self.journal {
                journal.write(record);
            }
        }
        self.observer.synced(report);
    }

    fn watched(&self, change: &Change<HorizontalPodAutoscaler>) {
        self.observer.watched(change);
    }

    fn history(&self, hpa: &ObjectKey) -> Option<History> {
        self.observer.history(hpa)
    }

    fn known_total(&self, hpa: &HorizontalPodAutoscaler, index: usize) -> Option<KnownTotal> {
        self.observer.known_total(hpa, index)
    }

    fn page(&self, path: &str) -> Option<serde_json::Value> {
        if path == recent::PATH {
            return Some(self.recent.page());
        }
        self.observer.page(path)
    }
}

/// Writes each recorded decision to the log.
struct Logged;

impl Observer for Logged {
    fn synced(&self, report: SyncReport) {
        if let Some(record) = report.record {
            tracing::debug!("{}", text::line(&record));
        }
    }
}

/// Writes what a shadow would do to the log, and compares it with the other controller's decisions.
struct Compared(Arc<Shadow>);

impl Observer for Compared {
    fn synced(&self, report: SyncReport) {
        self.0.synced(&report);
        if let Some(record) = report.record {
            tracing::info!("would: {}", text::line(&record));
        }
    }

    fn watched(&self, change: &Change<HorizontalPodAutoscaler>) {
        self.0.watched(change);
    }

    fn history(&self, hpa: &ObjectKey) -> Option<History> {
        self.0.history(hpa)
    }

    fn known_total(&self, hpa: &HorizontalPodAutoscaler, index: usize) -> Option<KnownTotal> {
        self.0.known_total(hpa, index)
    }

    fn page(&self, path: &str) -> Option<serde_json::Value> {
        let page = (path == PATH).then(|| self.0.report())?;
        serde_json::to_value(page).ok()
    }
}
