//! Keeps the list of all kinds of the cluster current. They say which labels of a series name objects.

use std::sync::Arc;
use std::time::Duration;

use flyball_client::api_client::ApiClient;
use flyball_client::object_kinds::read_kinds;
use flyball_clock::Clock;
use flyball_manifest::adapter::kinds::Kinds;
use tokio::sync::watch;

use super::repeat;

/// After a failure, the last list stays.
pub(super) async fn keep_current(
    client: ApiClient,
    kinds: watch::Sender<Option<Result<Arc<Kinds>, String>>>,
    interval: Duration,
    clock: Clock,
) {
    let list = || async {
        let result = read_kinds(&client).await.map(Arc::new);
        let has_succeeded = result.is_ok();

        if has_succeeded || !matches!(*kinds.borrow(), Some(Ok(_))) {
            kinds.send_replace(Some(result.map_err(|error| error.to_string())));
        }
        has_succeeded
    };
    repeat(interval, &clock, list).await;
}
