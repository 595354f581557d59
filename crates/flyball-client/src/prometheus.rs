//! The client for the query API of Prometheus, which Thanos, Mimir and VictoriaMetrics also have. It sends queries, waits when
//! the server asks for that, and says why a query failed. `chunks.rs` reads samples with remote read, where a server has that.
//!
//! It knows no metric and writes no PromQL. By default it returns no part of an answer. It follows no redirect.

mod answer;
pub mod chunks;
mod listing;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use flyball_clock::Clock;
use flyball_manifest::adapter::catalog::SeriesLabels;
use http::{HeaderMap, HeaderName, HeaderValue, Request, Response, StatusCode, header};
use http_body_util::{BodyExt, Full};
use tower::BoxError;

pub use self::answer::QueryResult;
use self::answer::{PartialAnswers, ResponseReader, ResultReader};
pub use self::answer::{QueryError, Series};
use crate::causes::reasons;
use crate::path::with_query;
use crate::transport::direct::{Endpoint, SetupError, connect_to};
use crate::transport::environment::Environment;
use crate::transport::gzip::compressed;
use crate::transport::{Body, Transport};

use self::listing::ListingReader;

/// **Bound:** how often a query is sent again to a server that is busy or starting.
const REPEATS: u32 = 6;
/// The first wait for such a server, if it names none. It doubles each time.
const FIRST_WAIT: Duration = Duration::from_millis(500);
/// A client that doesn't wait only tries a second connection if the first has failed within this time.
const AT_ONCE: Duration = Duration::from_millis(250);

/// The longest path that usual proxies accept.
const GET_MAX: usize = 8000;

/// Without these parameters, Thanos and VictoriaMetrics leave out the data of a store that is down. Most other servers ignore them.
const NO_PARTIAL: [(&str, &str); 2] = [
    ("partial_response", "false"),
    ("deny_partial_response", "1"),
];

/// A client of one server. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Prometheus {
    transport: Transport,
    prefix: String,
    headers: HeaderMap,
    clock: Clock,
    time_limit: Duration,
    size_limit: usize,
    /// Whether a request that is longer than [`GET_MAX`] is a POST.
    posts_long_requests: bool,
    /// Whether it waits for a server that is busy or starting.
    waits: bool,
    partial_answers: PartialAnswers,
    /// For each of [`NO_PARTIAL`], whether the server has rejected it as unknown, as Google's does.
    rejected: Arc<[AtomicBool; 2]>,
    /// Whether remote read has failed, or is not wanted.
    lacks_chunks: Arc<AtomicBool>,
}

impl Prometheus {
    /// A client for the server at a URL. It does not connect yet.
    pub fn at(
        endpoint: &Endpoint,
        environment: &Environment,
        clock: Clock,
    ) -> Result<Self, SetupError> {
        let transport = connect_to(endpoint, environment, clock.clone())?;
        Ok(Self::through(transport, "", clock))
    }

    /// A client for the server below the path `prefix` of another one, such as the API server's proxy for a Service.
    pub fn through(transport: Transport, prefix: &str, clock: Clock) -> Self {
        Self {
            // Each reader has its own limits, and gets the unpacked bytes.
            transport: compressed(transport, u64::MAX),
            prefix: prefix.trim_end_matches('/').to_owned(),
            headers: HeaderMap::new(),
            clock,
            time_limit: Duration::from_mins(2),
            size_limit: 64 << 20,
            posts_long_requests: false,
            waits: true,
            partial_answers: PartialAnswers::Refused,
            rejected: Arc::default(),
            lacks_chunks: Arc::default(),
        }
    }

    /// The same client, which also sends a header such as `X-Scope-OrgID: shop`. As in prometheus-adapter, `=` can stand for the colon.
    pub fn with_header(mut self, line: &str) -> Result<Self, SetupError> {
        let (name, value) = line.split_once([':', '=']).ok_or(SetupError::Header)?;
        let name = HeaderName::try_from(name.trim()).map_err(|_| SetupError::Header)?;
        let mut value = HeaderValue::try_from(value.trim()).map_err(|_| SetupError::Header)?;
        value.set_sensitive(true);
        self.headers.append(name, value);
        Ok(self)
    }

    /// The same client with another time limit for a query, including all waits. The default is two minutes.
    #[must_use]
    pub fn with_time_limit(self, time_limit: Duration) -> Self {
        Self { time_limit, ..self }
    }

    /// The same client with another limit for the unpacked bytes of an answer. The default is 64 MiB.
    #[must_use]
    pub fn with_size_limit(self, size_limit: usize) -> Self {
        Self { size_limit, ..self }
    }

    /// The same client, which can send queries that name thousands of pods.
    #[must_use]
    pub fn with_long_requests(self) -> Self {
        Self {
            posts_long_requests: true,
            ..self
        }
    }

    /// The same client for a caller that will ask again anyway. A wait would hold a worker of the autoscaler, or keep an old value in use.
    #[must_use]
    pub fn without_waits(self) -> Self {
        Self {
            waits: false,
            ..self
        }
    }

    /// The same client, which leaves it to the server whether an answer may lack the data of a store.
    #[must_use]
    pub fn with_partial_answers(self) -> Self {
        Self {
            partial_answers: PartialAnswers::Accepted,
            ..self
        }
    }

    /// How long a query may take.
    pub const fn time_limit(&self) -> Duration {
        self.time_limit
    }

    /// The result of `query` at the server's present time, with its type.
    pub async fn evaluate(&self, query: &str) -> Result<QueryResult, QueryError> {
        self.query("query", &[("query", query)]).await
    }

    /// The names and labels of the series that a selector has matched since a time in Unix seconds. The size limit does not apply.
    pub async fn series_labels(
        &self,
        selector: &str,
        since: i64,
    ) -> Result<SeriesLabels, QueryError> {
        let pairs = [("match%5B%5D", selector), ("start", &since.to_string())];
        self.ask::<ListingReader>("series", &pairs).await
    }

    /// The result of `query` at a time in Unix seconds, or at the server's present time. A scalar is one series without labels.
    pub async fn instant(&self, query: &str, at: Option<i64>) -> Result<Vec<Series>, QueryError> {
        let time = at.map_or_default(|at| at.to_string());
        let pairs = [("query", query), ("time", &time)];
        Ok(self.query("query", &pairs).await?.series)
    }

    /// The results of `query` every `step` seconds, from `start` up to and including `end`, in Unix seconds. Servers refuse more
    /// than 11,000 steps with [`QueryError::TooLarge`].
    pub async fn range(
        &self,
        query: &str,
        start: i64,
        end: i64,
        step: i64,
    ) -> Result<Vec<Series>, QueryError> {
        let [start, end, step] = [start, end, step].map(|number| number.to_string());
        let pairs = [
            ("query", query),
            ("start", &start),
            ("end", &end),
            ("step", &step),
        ];
        Ok(self.query("query_range", &pairs).await?.series)
    }

    async fn query(&self, route: &str, pairs: &[(&str, &str)]) -> Result<QueryResult, QueryError> {
        let timeout = self.time_limit.as_secs_f64().to_string();
        let pairs = [pairs, &[("timeout", &timeout)]].concat();
        self.ask::<ResultReader>(route, &pairs).await
    }

    async fn ask<R: ResponseReader>(
        &self,
        route: &str,
        pairs: &[(&str, &str)],
    ) -> Result<R::Output, QueryError> {
        let path = with_query(format!("{}/api/v1/{route}", self.prefix), pairs);
        let timeout = self.time_limit.as_secs_f64();
        tokio::select! {
            biased;
            result = self.ask_for_all_data::<R>(&path) => result,
            () = self.clock.sleep(self.time_limit) => {
                Err(QueryError::TimedOut(format!("no answer within {timeout} s")))
            }
        }
    }

    /// Sends those of [`NO_PARTIAL`] that the server has not rejected. **Bound:** one more request for each that it rejects.
    async fn ask_for_all_data<R: ResponseReader>(
        &self,
        path: &str,
    ) -> Result<R::Output, QueryError> {
        if self.partial_answers == PartialAnswers::Accepted {
            return self.repeat::<R>(path).await;
        }

        loop {
            let mut sent: Vec<_> = NO_PARTIAL.iter().zip(&*self.rejected).collect();
            sent.retain(|(_, is_rejected)| !is_rejected.load(Ordering::Relaxed));
            let pairs: Vec<_> = sent.iter().map(|(pair, _)| **pair).collect();
            let result = self.repeat::<R>(&with_query(path.to_owned(), &pairs)).await;
            // An error may quote the query, which may contain any word.
            sent.retain(|((name, _), _)| {
                !path.contains(name) && result.as_ref().is_err_and(|it| it.rejects(name))
            });
            if sent.is_empty() {
                return result;
            }
            for (_, is_rejected) in sent {
                is_rejected.store(true, Ordering::Relaxed);
            }
        }
    }

    async fn repeat<R: ResponseReader>(&self, path: &str) -> Result<R::Output, QueryError> {
        let patience = if self.waits { self.time_limit } else { AT_ONCE };
        let deadline = self.clock.elapsed() + patience;
        let mut repeats = 0;
        loop {
            let (result, asked) = match self.send(path).await {
                Ok(response) => {
                    let asked = retry_after(response.headers());
                    (self.read::<R>(response).await, asked)
                }
                Err(error) => (Err(unreachable(&error)), None),
            };
            let wait = match &result {
                Err(QueryError::Busy(_)) if self.waits => {
                    asked.unwrap_or_else(|| FIRST_WAIT * (1 << repeats))
                }
                // Most connections are lost because they were idle too long, and a new one works.
                Err(QueryError::Unreachable(_)) if repeats == 0 => Duration::ZERO,
                _ => return result,
            };
            if repeats == REPEATS || wait >= deadline.saturating_sub(self.clock.elapsed()) {
                return result;
            }
            repeats += 1;
            self.clock.sleep(wait).await;
        }
    }

    /// Prefers GET, because POST needs the permission to create on a Service's proxy.
    async fn send(&self, path: &str) -> Result<Response<Body>, BoxError> {
        let is_post = self.posts_long_requests && path.len() > GET_MAX;
        let (request, body) = match path.split_once('?').filter(|_| is_post) {
            Some((route, form)) => {
                let kind = "application/x-www-form-urlencoded";
                (
                    Request::post(route).header(header::CONTENT_TYPE, kind),
                    form,
                )
            }
            None => (Request::get(path), ""),
        };

        let mut request = request
            .header(header::ACCEPT, "application/json")
            .header(header::USER_AGENT, "flyball")
            .body(Full::new(Bytes::copy_from_slice(body.as_bytes())))?;
        request.headers_mut().extend(self.headers.clone());
        self.transport.send(request).await
    }

    async fn read<R: ResponseReader>(
        &self,
        response: Response<Body>,
    ) -> Result<R::Output, QueryError> {
        let code: StatusCode = response.status();
        let mut body = response.into_body();
        let mut reader = R::default();
        while let Some(frame) = body.frame().await {
            let frame = frame.map_err(|error| unreachable(&error))?;
            let data = frame.data_ref().map_or(&[][..], |data| &data[..]);
            reader.push(data, self.size_limit)?;
        }
        reader.finish(code, self.partial_answers)
    }
}

fn unreachable(error: &BoxError) -> QueryError {
    QueryError::Unreachable(reasons(error))
}

/// The wait that a server asks for. A date is ignored.
fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let seconds = headers.get(header::RETRY_AFTER)?.to_str().ok()?;
    seconds.parse().ok().map(Duration::from_secs)
}

#[cfg(test)]
mod tests;
