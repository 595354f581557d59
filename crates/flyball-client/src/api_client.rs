//! Sends requests to an API server, with a rate limit and metrics. Returns bytes or a typed error,
//! and repeats a request where that is safe.

mod retry;

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use flyball_clock::Clock;
use http::{HeaderValue, Method, Request, Response, header};
use http_body_util::{BodyExt, Full};
use prometheus::core::Collector;
use prometheus::{HistogramOpts, HistogramVec, IntCounterVec, Opts, Registry};
use tower::BoxError;

use crate::api_error::{ApiError, Asked, failure};
use crate::failures::Failures;
use crate::token_bucket::TokenBucket;
use crate::transport::{Body, CredentialsRenewed, Transport};
use retry::{Cause, Repeats};

/// The time limit of one attempt; the API server itself gives up after 60 s.
pub(crate) const TRY_LIMIT: Duration = Duration::from_secs(70);

/// User agent. The server takes the part before the slash as the field manager of what this client
/// writes.
const USER_AGENT: &str = "flyball/horizontal-pod-autoscaler";

/// The field manager of what this client writes.
pub const FIELD_MANAGER: &str = "flyball";

/// Request counters under client-go's names (component-base/metrics/prometheus/restclient, v0.37.2).
#[derive(Clone, Debug)]
pub struct ClientMetrics {
    results: IntCounterVec,
    seconds: HistogramVec,
    /// The requests whose last attempt has failed.
    pub failures: Failures,
}

impl ClientMetrics {
    /// Registers the metrics.
    pub fn register(registry: &Registry) -> prometheus::Result<Self> {
        let metrics = Self {
            results: IntCounterVec::new(
                Opts::new(
                    "rest_client_requests_total",
                    "[ALPHA] Number of HTTP requests, partitioned by status code, method, and host.",
                ),
                &["code", "method", "host"],
            )?,
            seconds: HistogramVec::new(
                HistogramOpts::new(
                    "rest_client_request_duration_seconds",
                    "[ALPHA] Request latency in seconds. Broken down by verb, and host.",
                )
                .buckets(vec![
                    0.005, 0.025, 0.1, 0.25, 0.5, 1.0, 2.0, 4.0, 8.0, 15.0, 30.0, 60.0,
                ]),
                &["verb", "host"],
            )?,
            failures: Failures::default(),
        };

        for collector in metrics.collectors() {
            registry.register(collector)?;
        }
        Ok(metrics)
    }

    /// All metrics.
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.results.clone()),
            Box::new(self.seconds.clone()),
        ]
    }
}

/// Requests per second and burst of one client.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rate {
    /// `--kube-api-qps`
    pub per_second: f64,
    /// `--kube-api-burst`
    pub burst: u32,
}

/// A client with its own rate limit. Cheap to clone; clones share the limit.
#[derive(Clone, Debug)]
pub struct ApiClient {
    transport: Transport,
    clock: Clock,
    bucket: Arc<Mutex<TokenBucket>>,
    metrics: ClientMetrics,
    host: Arc<str>,
    time_limit: Option<Duration>,
    accept: &'static str,
}

/// One call.
#[derive(Clone, Debug)]
pub struct Call<'a> {
    /// HTTP method.
    pub method: Method,
    /// Path and query, percent-encoded.
    pub path: &'a str,
    /// What is requested, as generic error messages name it.
    pub asked: Asked<'a>,
    /// Content type and body, if there is one.
    pub body: Option<(&'static str, Vec<u8>)>,
}

impl<'a> Call<'a> {
    /// A GET of `path`.
    pub fn get(path: &'a str, asked: Asked<'a>) -> Self {
        Self {
            method: Method::GET,
            path,
            asked,
            body: None,
        }
    }
}

impl ApiClient {
    /// A client over `transport`; `host` is the label of its metrics.
    pub fn new(transport: Transport, clock: Clock, rate: Rate, metrics: ClientMetrics) -> Self {
        let bucket = TokenBucket::new(rate.per_second, rate.burst, clock.now_ms());
        let bucket = Arc::new(Mutex::new(bucket));
        Self {
            transport,
            clock,
            bucket,
            metrics,
            host: "kubernetes".into(),
            time_limit: None,
            accept: "application/json",
        }
    }

    /// A client for the same server with its own rate limit.
    #[must_use]
    pub fn with_rate(&self, rate: Rate) -> Self {
        let bucket = TokenBucket::new(rate.per_second, rate.burst, self.clock.now_ms());
        Self {
            bucket: Arc::new(Mutex::new(bucket)),
            ..self.clone()
        }
    }

    /// The same client with a time limit for each call, including its repetitions and the waits
    /// between them. The wait for the rate limit before the first attempt does not count.
    #[must_use]
    pub fn with_time_limit(&self, limit: Duration) -> Self {
        Self {
            time_limit: Some(limit),
            ..self.clone()
        }
    }

    /// Sends the request and reads the whole response. It returns an error if the server does not
    /// respond.
    pub async fn call(&self, call: Call<'_>) -> Result<Bytes, ApiError> {
        let body = self.call_while(call, || true).await?;
        Ok(body.unwrap_or_default())
    }

    /// Sends the request and parses the response as an object.
    pub async fn object<T: serde::de::DeserializeOwned>(
        &self,
        call: Call<'_>,
    ) -> Result<T, ApiError> {
        let method = call.method.clone();
        let path = call.path;
        let body = self.call(call).await?;
        serde_json::from_slice(&body).map_err(|cause| ApiError::Unreadable {
            method,
            path: path.to_owned(),
            cause,
        })
    }

    /// Opens a stream, such as a watch. As in client-go, it does not count for the rate limit.
    /// Without a time limit it can wait forever, because some servers send nothing before the first
    /// event.
    pub async fn stream(&self, path: &str, asked: Asked<'_>) -> Result<Body, ApiError> {
        let call = Call::get(path, asked);
        let mut tries = Tries::new(&self.clock);
        loop {
            let answer = self.limit(&call, self.left(&tries), self.answer(&call));
            match answer.await {
                Ok(response) => return Ok(response.into_body()),
                Err(failure) => self.wait_for_next(&mut tries, &call, failure).await?,
            }
        }
    }

    /// The rest of the time limit.
    fn left(&self, tries: &Tries) -> Option<Duration> {
        let used = self.clock.elapsed().saturating_sub(tries.started);
        self.time_limit.map(|limit| limit.saturating_sub(used))
    }

    /// Waits before the next attempt; fails if there must not be one.
    async fn wait_for_next(
        &self,
        tries: &mut Tries,
        call: &Call<'_>,
        failure: Failure,
    ) -> Result<(), ApiError> {
        let wait = tries.repeats.next(&call.method, failure.cause);
        let left = self.left(tries);
        // If the wait is longer than the time that is left, fail now.
        let Some(wait) = wait.filter(|wait| left.is_none_or(|left| *wait < left)) else {
            return Err(failure.error);
        };
        let seconds = wait.as_secs();
        let error = failure.error;
        tracing::debug!(path = call.path, %error, seconds, "request will be sent again");
        self.clock.sleep(wait).await;
        self.wait_for_token().await;
        Ok(())
    }

    /// Ends an attempt after `limit`.
    async fn limit<T>(
        &self,
        call: &Call<'_>,
        limit: Option<Duration>,
        attempt: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let Some(limit) = limit else {
            return attempt.await;
        };
        tokio::select! {
            biased;
            result = attempt => result,
            () = self.transport.time_limit(&self.clock, limit) => {
                let seconds = (limit.as_secs_f64() * 100.0).round() / 100.0;
                let cause = format!("no answer within {seconds} s");
                Err(Failure::new(call, Cause::Final, cause.into()))
            }
        }
    }

    /// Makes one attempt; returns the response if it is a success.
    async fn answer(&self, call: &Call<'_>) -> Result<Response<Body>, Failure> {
        let started = self.clock.elapsed();
        let result = self.transport.send(request(call, self.accept)?).await;
        self.observe(call, result.as_ref().ok(), started);
        let response =
            result.map_err(|error| Failure::new(call, Cause::of_error(&error), error))?;
        let code = response.status();
        if code.is_success() {
            return Ok(response);
        }
        let cause = match response.extensions().get::<CredentialsRenewed>() {
            Some(_) => Cause::NotBegun,
            None => Cause::of_answer(code, response.headers()),
        };
        let body = read(call, response.into_body()).await?;
        let error = failure(code, &call.method, call.asked, &body);
        Err(Failure { error, cause })
    }

    fn observe(&self, call: &Call<'_>, response: Option<&Response<Body>>, started: Duration) {
        let now = self.clock.elapsed();
        let status = response.map(Response::status);
        self.metrics.failures.observe(call, status, now);

        let method = &call.method;
        let code = status.as_ref().map_or("<error>", http::StatusCode::as_str);
        let labels = [code, method.as_str(), self.host.as_ref()];
        self.metrics.results.with_label_values(&labels).inc();
        self.metrics
            .seconds
            .with_label_values(&[method.as_str(), self.host.as_ref()])
            .observe(now.saturating_sub(started).as_secs_f64());
    }

    /// The same client, which prefers protobuf to JSON. Callers must be able to read both.
    #[must_use]
    pub fn with_protobuf(&self) -> Self {
        Self {
            accept: "application/vnd.kubernetes.protobuf,application/json",
            ..self.clone()
        }
    }

    /// The same client, to which `/api` and `/apis` return all resources.
    #[must_use]
    pub(crate) fn with_aggregated_discovery(&self) -> Self {
        Self {
            accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
            ..self.clone()
        }
    }

    /// Sends a request that can become wrong while it waits to be sent, or sent again. Returns
    /// `None` as soon as `is_wanted` is false before an attempt.
    pub async fn call_while(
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

    /// Waits until the rate limit allows a request.
    pub async fn wait_for_token(&self) {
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

/// The attempts of one call.
struct Tries {
    started: Duration,
    repeats: Repeats,
}

impl Tries {
    fn new(clock: &Clock) -> Self {
        Self {
            started: clock.elapsed(),
            repeats: Repeats::default(),
        }
    }
}

/// A failed attempt.
struct Failure {
    error: ApiError,
    cause: Cause,
}

impl Failure {
    /// There was no response, or only part of it.
    fn new(call: &Call<'_>, cause: Cause, error: BoxError) -> Self {
        let error = ApiError::NoAnswer {
            method: call.method.clone(),
            path: call.path.to_owned(),
            cause: error,
        };
        Self { error, cause }
    }
}

fn request(call: &Call<'_>, accept: &'static str) -> Result<Request<Full<Bytes>>, Failure> {
    let mut request = Request::builder()
        .method(call.method.clone())
        .uri(call.path)
        .header(header::ACCEPT, HeaderValue::from_static(accept))
        .header(header::USER_AGENT, HeaderValue::from_static(USER_AGENT));
    let mut body = Bytes::new();
    if let Some((content_type, bytes)) = &call.body {
        request = request.header(header::CONTENT_TYPE, *content_type);
        body = Bytes::copy_from_slice(bytes);
    }
    let request = request.body(Full::new(body));
    request.map_err(|error| Failure::new(call, Cause::Final, error.into()))
}

/// Reads a response to its end. If it ends early, whatever the reason, that counts as a lost
/// connection.
async fn read(call: &Call<'_>, mut body: Body) -> Result<Bytes, Failure> {
    // `collect` would keep all frames and then copy them, so a long list would be in memory twice.
    let mut read = Vec::new();
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|error| Failure::new(call, Cause::Lost, error))?;
        if let Some(data) = frame.data_ref() {
            read.extend_from_slice(data);
        }
    }
    Ok(read.into())
}

#[cfg(test)]
mod tests;
