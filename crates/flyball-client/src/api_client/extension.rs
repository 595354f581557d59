//! What only Flyball's own crates do with a client.

use std::sync::PoisonError;

use bytes::Bytes;

use super::{ApiClient, Call, TRY_LIMIT, Tries, read};
use crate::api_error::ApiError;

/// Methods of [`ApiClient`] that are not released.
pub trait ApiClientExt {
    /// The same client, which prefers protobuf to JSON. Callers must be able to read both.
    #[must_use]
    fn with_protobuf(&self) -> Self;

    /// The same client, to which `/api` and `/apis` return all resources.
    #[must_use]
    fn with_aggregated_discovery(&self) -> Self;

    /// Sends a request that can become wrong while it waits to be sent, or sent again. Returns
    /// `None` as soon as `is_wanted` is false before an attempt.
    fn call_while(
        &self,
        call: Call<'_>,
        is_wanted: impl Fn() -> bool,
    ) -> impl Future<Output = Result<Option<Bytes>, ApiError>>;

    /// Waits until the rate limit allows a request.
    fn wait_for_token(&self) -> impl Future<Output = ()>;
}

impl ApiClientExt for ApiClient {
    fn with_protobuf(&self) -> Self {
        Self {
            accept: "application/vnd.kubernetes.protobuf,application/json",
            ..self.clone()
        }
    }

    fn with_aggregated_discovery(&self) -> Self {
        Self {
            accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
            ..self.clone()
        }
    }

    async fn call_while(
        &self,
        call: Call<'_>,
        is_wanted: impl Fn() -> bool,
    ) -> Result<Option<Bytes>, ApiError> {
        self.wait_for_token().await;
        let mut tries = Tries::new(&self.clock);
        while is_wanted() {
            let left = self
                .left(&tries)
                .map_or(TRY_LIMIT, |left| left.min(TRY_LIMIT));
            let whole = async {
                let body = self.answer(&call).await?.into_body();
                read(&call, body).await
            };
            match self.limit(&call, Some(left), whole).await {
                Ok(body) => return Ok(Some(body)),
                Err(failure) => self.wait_for_next(&mut tries, &call, failure).await?,
            }
        }
        Ok(None)
    }

    async fn wait_for_token(&self) {
        let now_ms = self.clock.now_ms();
        let wait = self
            .bucket
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .reserve(now_ms);
        if !wait.is_zero() {
            self.clock.sleep(wait).await;
        }
    }
}
