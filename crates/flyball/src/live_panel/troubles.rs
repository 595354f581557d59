//! Makes the table of the live view. It reads the cluster as `flyball explain -A` does.

use std::convert::Infallible;
use std::time::Duration;

use flyball_api::selector::Selector;
use flyball_clock::Clock;
use flyball_cluster::client::connect::{server_info, while_connected};
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::collect::reader::Reader;
use flyball_cluster::diagnosis::{compare_statuses, diagnose};
use flyball_core::release::Release;
use flyball_explain::report::scaled_object::report_without_hpa;
use flyball_explain::report::{Options, Report};
use flyball_panel::Live;

/// The pause between two searches is a second for each autoscaler, within these bounds.
const PAUSE_MIN: Duration = Duration::from_secs(3);
const PAUSE_MAX: Duration = Duration::from_secs(15);
/// If no page has asked for this time, none is open.
const SILENCE: Duration = Duration::from_secs(10);
/// A login that takes longer is probably waiting for the user.
const QUIET_LOGIN: Duration = Duration::from_secs(5);

/// Looks for trouble that the decisions of a controller don't show.
pub(crate) struct Troubles {
    pub(super) cluster: Cluster,
    /// `None` while no page is open, so that nothing is watched.
    pub(super) reader: Option<Reader>,
    pub(super) live: Live,
    pub(super) options: Options,
    /// `None` for all.
    pub(super) namespace: Option<String>,
}

impl Troubles {
    /// Searches again and again, while a page is open.
    pub(crate) async fn keep_current(mut self) -> Infallible {
        let clock = Clock::system();
        loop {
            tokio::select! {
                biased;
                () = self.live.looked_at() => {
                    let pause = self.search().await;
                    self.pause(pause).await;
                }
                () = clock.sleep(SILENCE) => self.reader = None,
            }
        }
    }

    /// Makes the table once, and returns the pause before the next search.
    pub(crate) async fn search(&mut self) -> Duration {
        let login = show_long_login(self.cluster.clone(), self.live.clone());
        let reports = tokio::select! {
            biased;
            reports = Box::pin(self.reports()) => reports,
            never = login => match never {},
        };

        match reports {
            Ok(reports) => {
                self.live.show_reports(&reports, Clock::system().now_ms());
                Duration::from_secs(reports.len() as u64).clamp(PAUSE_MIN, PAUSE_MAX)
            }
            Err(error) => {
                self.fail(&error);
                PAUSE_MIN
            }
        }
    }

    /// Waits for the next search, unless the connection is lost before.
    pub(crate) async fn pause(&mut self, time: Duration) {
        if let Err(error) = while_connected(&self.cluster, Clock::system().sleep(time)).await {
            self.fail(&error.into());
        }
    }

    fn fail(&mut self, error: &ClusterError) {
        self.live
            .show_failure(error.to_string(), Clock::system().now_ms());
        self.reader = None;
    }

    async fn reports(&mut self) -> Result<Vec<Report>, ClusterError> {
        let reader = self
            .reader
            .get_or_insert_with(|| Reader::watching(&self.cluster, true));
        let namespace = self.namespace.as_deref();
        let collected = reader
            .connected(async |reader| reader.overview(namespace, &Selector::everything()).await)
            .await??;

        self.options.release = server_info(&self.cluster)
            .minor_version
            .map(Release::nearest);
        self.options.at = Some(collected.read_at());
        compare_statuses(&collected, &mut self.options);

        let found = collected.map(|objects| diagnose(objects, &self.options).ok());
        let mut reports: Vec<_> = found.into_iter().flatten().collect();
        reports.extend(collected.without_hpa().iter().map(report_without_hpa));
        Ok(reports)
    }
}

/// No time limit ends a login, and the user is looking at the browser.
async fn show_long_login(cluster: Cluster, live: Live) -> Infallible {
    let clock = Clock::system();

    loop {
        clock.sleep(QUIET_LOGIN).await;

        if cluster.transport().is_logging_in() {
            let why = "the login is not finished. Look at the terminal in which Flyball runs.";
            live.show_failure(why.to_owned(), clock.now_ms());
        }
    }
}
