//! One replica of the controller: it syncs autoscalers only while it leads, and ends its work before
//! another one may lead.

use std::sync::Arc;
use std::time::Duration;

use flyball_clock::Clock;
use tokio_util::sync::CancellationToken;

use crate::config::Config;
use crate::leader::lease::{Candidate, Ended};
use crate::run::{Controller, Surroundings};

/// How long syncs in progress may take after the process was asked to end. Kubernetes kills a pod after 30 s.
const WIND_DOWN_MAX: Duration = Duration::from_secs(10);

/// Waits until `candidate` leads, then runs the controller until `stop`, or until the leadership is
/// lost. `started` gets the controller. Without a candidate it runs immediately.
///
/// After [`Ended::Lost`] the process has to end: its syncs may still run, but their writes are refused.
pub async fn run_replica(
    config: Config,
    mut surroundings: Surroundings,
    mut candidate: Option<Candidate>,
    stop: CancellationToken,
    started: impl FnOnce(Arc<Controller>) + Send,
) -> prometheus::Result<Ended> {
    if let Some(candidate) = &mut candidate {
        surroundings.transport = candidate.term().guard(surroundings.transport);
        if !candidate.acquire(&stop).await {
            return Ok(Ended::Stopped);
        }
    }

    let clock = surroundings.clock.clone();
    let controller = Arc::new(Controller::start(config, surroundings)?);
    started(controller.clone());

    let idle = CancellationToken::new();
    tokio::spawn(wind_down(controller, clock, stop, idle.clone()));
    let Some(candidate) = &mut candidate else {
        idle.cancelled().await;
        return Ok(Ended::Stopped);
    };

    // After losing the leadership, don't wait for syncs in progress: another replica may already act.
    Ok(candidate.hold(&idle).await)
}

/// Ends the work after `stop`, and cancels `idle` when that is done or has taken too long.
async fn wind_down(
    controller: Arc<Controller>,
    clock: Clock,
    stop: CancellationToken,
    idle: CancellationToken,
) {
    let _idle = idle.drop_guard();
    stop.cancelled().await;
    tokio::select! {
        biased;
        () = controller.stop() => {}
        () = clock.sleep(WIND_DOWN_MAX) => {
            tracing::warn!("syncs in progress are cancelled after {} s", WIND_DOWN_MAX.as_secs());
        }
    }
}
