//! Makes the table of the live view. It reads the cluster as `flyball explain -A` does, and only while a page is open.

use std::convert::Infallible;
use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::internal::diagnose;
use flyball_cluster::{Cluster, collect};
use flyball_core::release::Release;
use flyball_core::time::Instant;
use flyball_explain::internal::report_without_hpa;
use flyball_explain::{Controller, Options, Report};
use flyball_panel::Live;
use flyball_panel::internal::show_reports;

/// The pause between two searches is a second for each autoscaler, within these bounds.
const PAUSE_MIN: Duration = Duration::from_secs(3);
const PAUSE_MAX: Duration = Duration::from_secs(15);
/// If no page has asked for this time, none is open.
const SILENCE: Duration = Duration::from_secs(10);

pub(super) async fn find(
    cluster: Cluster,
    live: Live,
    controller: Controller,
    namespace: Option<String>,
) -> Infallible {
    let clock = Clock::system();
    let mut options = Options::new(controller);
    loop {
        tokio::select! {
            biased;
            () = live.looked_at() => {}
            () = clock.sleep(SILENCE) => {
                live.set_troubles(&[]);
                continue;
            }
        }

        options.release = cluster.minor_version().await.map(Release::nearest);
        options.at = Some(Instant(clock.now_ms()));
        let pause = if let Some(reports) = reports(&cluster, namespace.as_deref(), &options).await {
            show_reports(&live, &reports);
            Duration::from_secs(reports.len() as u64).clamp(PAUSE_MIN, PAUSE_MAX)
        } else {
            // The page reports that the decisions have stopped.
            live.set_troubles(&[]);
            PAUSE_MAX
        };
        clock.sleep(pause).await;
    }
}

/// `None` if the cluster can't be read.
async fn reports(
    cluster: &Cluster,
    namespace: Option<&str>,
    options: &Options,
) -> Option<Vec<Report>> {
    let found = collect::all(cluster, namespace, false, |_, objects| {
        diagnose(objects, options).ok()
    });
    let mut reports: Vec<_> = found.await.ok()?.into_iter().flatten().collect();

    let alone = collect::without_autoscaler(cluster, namespace).await;
    reports.extend(alone.iter().map(report_without_hpa));
    Some(reports)
}
