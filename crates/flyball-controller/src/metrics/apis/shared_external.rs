//! HPAs that read the same external metric within a second share one request. Adapters often pay for each query.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_clock::Clock;

use super::MetricsError;

/// How long a response is used.
const USED_FOR: Duration = Duration::from_secs(1);

/// The last response and its time. It is locked while a request is on its way.
type Response = Arc<tokio::sync::Mutex<Option<(Duration, Vec<i64>)>>>;
/// By path; `None` if requests are not shared.
type Responses = Option<BTreeMap<String, Response>>;

/// **Bound:** one entry for each query of the last sync period. Cheap to clone.
#[derive(Clone, Debug)]
pub(super) struct SharedExternal {
    clock: Clock,
    responses: Arc<Mutex<Responses>>,
}

impl SharedExternal {
    pub(super) fn new(clock: Clock) -> Self {
        let responses = Arc::default();
        Self { clock, responses }
    }

    /// Turns sharing on or off, and forgets old responses.
    pub(super) fn plan(&self, is_on: bool) {
        let mut responses = self.responses();
        let mut kept = responses.take().unwrap_or_default();
        kept.retain(|_, one| {
            one.try_lock()
                .map_or(true, |last| self.fresh(last.as_ref()).is_some())
        });
        *responses = is_on.then_some(kept);
    }

    /// The values, if they need neither a request nor a wait.
    pub(super) fn known(&self, path: &str) -> Option<Vec<i64>> {
        self.fresh(
            self.responses()
                .as_ref()?
                .get(path)?
                .try_lock()
                .ok()?
                .as_ref(),
        )
    }

    /// The values of another request for this path, or else of `request`. Errors are not shared.
    pub(super) async fn values(
        &self,
        path: &str,
        request: impl Future<Output = Result<Vec<i64>, MetricsError>>,
    ) -> Result<Vec<i64>, MetricsError> {
        let response = self
            .responses()
            .as_mut()
            .map(|all| all.entry(path.to_owned()).or_default().clone());
        let Some(response) = response else {
            return request.await;
        };
        let Ok(mut last) = response.try_lock() else {
            // The other request may never end, so the wait for it is short.
            let shared = tokio::select! {
                biased;
                last = response.lock() => self.fresh(last.as_ref()),
                () = self.clock.sleep(USED_FOR / 2) => None,
            };
            return if let Some(values) = shared {
                Ok(values)
            } else {
                request.await
            };
        };
        if let Some(values) = self.fresh(last.as_ref()) {
            return Ok(values);
        }
        let values = request.await?;
        *last = Some((self.clock.elapsed(), values.clone()));
        Ok(values)
    }

    fn fresh(&self, last: Option<&(Duration, Vec<i64>)>) -> Option<Vec<i64>> {
        let (read, values) = last?;
        (self.clock.elapsed() < *read + USED_FOR).then(|| values.clone())
    }

    fn responses(&self) -> MutexGuard<'_, Responses> {
        self.responses
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}
