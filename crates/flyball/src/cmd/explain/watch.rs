//! `--watch`: reads a cluster again and again, also after the connection was lost.

use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::collect::reader::Reader;

use crate::exit::Exit;
use crate::progress::while_reading;
use crate::{CommandError, output};

/// The default sync period of the built-in controller.
const EVERY: Duration = Duration::from_secs(15);

/// Gives `show` the result of each reading, or `None` before it prints why there is none. The first reading must work.
pub(super) async fn repeat<T>(
    cluster: &Cluster,
    read: impl AsyncFn(&mut Reader) -> crate::Result<T>,
    mut show: impl FnMut(Option<T>) -> crate::Result<()>,
) -> crate::Result<()> {
    let mut reader = Reader::watching(cluster, true);
    show(Some(
        while_reading(cluster, Box::pin(read(&mut reader))).await?,
    ))?;

    let mut failing_since = None;
    loop {
        Clock::system().sleep(EVERY).await;
        let result = while_reading(cluster, Box::pin(reader.connected(&read))).await;

        match result.unwrap_or_else(|error| Err(error.into())) {
            Ok(result) => {
                failing_since = None;
                show(Some(result))?;
            }
            Err(error) if is_final(&error) => return Err(error),
            Err(error) => {
                let since = failing_since
                    .get_or_insert_with(|| flyball_api::time::print(Clock::system().now_ms()));
                show(None)?;
                output::to_stderr(format_args!(
                    "the cluster can't be read since {since}, trying again: {error}"
                ));
            }
        }
    }
}

/// Whether the cluster was read, and the named autoscaler is gone or can't be explained.
fn is_final(error: &CommandError) -> bool {
    error.exit == Exit::Object && error.downcast_ref::<ClusterError>().is_none()
}
