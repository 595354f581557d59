//! Reads the answer to a query: its series, or the kind of its error. It sends nothing.
//!
//! Source: Prometheus docs/querying/api.md; Thanos docs/components/query.md; Mimir's runbooks, for the `err-mimir-` codes; Cortex's
//! pkg/frontend/transport/handler.go, whose messages Amazon's service has, too.

use std::collections::BTreeMap;

use flyball_text::words::harmless;
use http::StatusCode;
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;
use thiserror::Error;

/// **Bound:** the characters of a server's message that an error keeps.
const MESSAGE_MAX: usize = 300;

/// Parts of the messages with which servers refuse a query that needs too much.
const LIMITS: [&str; 12] = [
    "exceeded maximum resolution",
    "too many samples",
    "err-mimir-max-",
    "-search.max",
    "exceeded series limit",
    "exceeded chunks limit",
    "exceeded bytes limit",
    " violated (got ",
    "ResourceExhausted",
    "the query hit the max number of",
    "the query hit the aggregated",
    "the query time range exceeds the limit",
];

/// One series of a result.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Series {
    /// Its labels, with `__name__` unless the query has dropped it.
    pub labels: BTreeMap<String, String>,
    /// Unix seconds and value, in the order of time. A value may be NaN or infinite. Steps without a value are missing.
    pub points: Vec<(f64, f64)>,
}

/// The result of a query.
#[derive(Debug)]
pub struct QueryResult {
    /// `vector`, `matrix` or `scalar`.
    pub kind: String,
    /// Its series.
    pub series: Vec<Series>,
}

/// What becomes of an answer that lacks the data of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PartialAnswers {
    Refused,
    Accepted,
}

/// Reads the body of one response.
pub(super) trait ResponseReader: Default + Send {
    type Output: Send;

    /// Takes the next bytes. `size_limit` is for a body that must be kept whole.
    fn push(&mut self, data: &[u8], size_limit: usize) -> Result<(), QueryError>;

    fn finish(self, code: StatusCode, partial: PartialAnswers) -> Result<Self::Output, QueryError>;
}

#[derive(Default)]
pub(super) struct ResultReader(Vec<u8>);

impl ResponseReader for ResultReader {
    type Output = QueryResult;

    fn push(&mut self, data: &[u8], size_limit: usize) -> Result<(), QueryError> {
        if self.0.len() + data.len() > size_limit {
            let why = format!("the answer has more than {size_limit} bytes");
            return Err(QueryError::TooLarge(why));
        }
        self.0.extend_from_slice(data);
        Ok(())
    }

    fn finish(self, code: StatusCode, partial: PartialAnswers) -> Result<QueryResult, QueryError> {
        read(code, &self.0, partial)
    }
}

/// Why a query has no result. Each variant has the message of the server or of the connection.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum QueryError {
    /// There is no connection, or it was lost.
    #[error("Prometheus can't be reached: {0}")]
    Unreachable(String),
    /// The credentials or the tenant are missing or wrong.
    #[error("access to Prometheus is denied: {0}")]
    Denied(String),
    /// The query is not valid.
    #[error("Prometheus refuses the query: {0}")]
    Invalid(String),
    /// The query needs more than the server or the client allows. A smaller one may succeed.
    #[error("the query is too large: {0}")]
    TooLarge(String),
    /// The query took too long. A smaller one may succeed.
    #[error("the query timed out: {0}")]
    TimedOut(String),
    /// The server still had too many requests, or was not ready, after some waits.
    #[error("Prometheus is busy or not ready: {0}")]
    Busy(String),
    /// The server could only read a part of its data.
    #[error("the answer of Prometheus is incomplete: {0}")]
    Partial(String),
    /// The server has reported another error.
    #[error("the query failed: {0}")]
    Failed(String),
    /// The answer is not one of the query API.
    #[error("the answer is not from the query API of Prometheus; check the path of the URL: {0}")]
    Unreadable(String),
}

impl QueryError {
    /// Whether the server has refused the request because it doesn't know this parameter.
    pub(super) fn rejects(&self, parameter: &str) -> bool {
        let Self::Invalid(message) = self else {
            return false;
        };
        let message = message.to_lowercase();
        let words = message.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let words: Vec<_> = words.collect();
        let is_unknown = |word| ["unknown", "unrecognized", "unsupported"].contains(word);
        words.contains(&parameter) && words.iter().any(is_unknown)
    }
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct QueryResponse<'a> {
    status: String,
    error_type: String,
    /// A text; in the errors of Google's APIs, an object with a `message`.
    error: Value,
    /// Of a Status object, if the API server's proxy has failed.
    message: String,
    warnings: Option<Vec<String>>,
    /// Of VictoriaMetrics.
    is_partial: bool,
    #[serde(borrow)]
    data: Option<&'a RawValue>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Data<'a> {
    result_type: String,
    #[serde(borrow)]
    result: &'a RawValue,
}

/// A time and a value. The value is a text, because JSON has no NaN.
type Point<'a> = (f64, &'a str);

#[derive(Deserialize)]
struct Row<'a> {
    #[serde(default)]
    metric: BTreeMap<String, String>,
    #[serde(default, borrow)]
    value: Option<Point<'a>>,
    #[serde(default, borrow)]
    values: Vec<Point<'a>>,
}

/// The `data` of a response, unless the server has failed or has left out a part that it must not.
pub(super) fn accepted_data(
    code: StatusCode,
    body: &[u8],
    partial: PartialAnswers,
) -> Result<&RawValue, QueryError> {
    let answer: QueryResponse<'_> = serde_json::from_slice(body).unwrap_or_default();
    let is_success = code.is_success() && answer.status == "success";
    let Some(data) = answer.data.filter(|_| is_success) else {
        return Err(failure(code, &answer, body));
    };
    if partial == PartialAnswers::Accepted {
        return Ok(data);
    }

    // The other warnings are about the query. These say that a store could not be read.
    let mut warnings = answer.warnings.iter().flatten();
    if let Some(warning) = warnings.find(|warning| !warning.starts_with("PromQL ")) {
        return Err(QueryError::Partial(short(warning)));
    }
    if answer.is_partial {
        return Err(QueryError::Partial("a storage node is down".to_owned()));
    }
    Ok(data)
}

pub(super) fn read(
    code: StatusCode,
    body: &[u8],
    partial: PartialAnswers,
) -> Result<QueryResult, QueryError> {
    let unreadable = |error: serde_json::Error| QueryError::Unreadable(short(&error.to_string()));
    let data = accepted_data(code, body, partial)?;
    let data: Data<'_> = serde_json::from_str(data.get()).map_err(unreadable)?;

    let text = data.result.get();
    let rows: serde_json::Result<Option<Vec<Row<'_>>>> = match data.result_type.as_str() {
        "vector" | "matrix" => serde_json::from_str(text),
        "scalar" => serde_json::from_str(text).map(|point| {
            Some(vec![Row {
                metric: BTreeMap::new(),
                value: Some(point),
                values: Vec::new(),
            }])
        }),
        other => {
            let why = format!("its result is a {}, not a number", short(other));
            return Err(QueryError::Invalid(why));
        }
    };

    let rows = rows.map_err(unreadable)?.into_iter().flatten();
    Ok(QueryResult {
        series: rows.map(series).collect::<Result<_, _>>()?,
        kind: data.result_type,
    })
}

fn series(row: Row<'_>) -> Result<Series, QueryError> {
    let point = |(at, text): Point<'_>| match text.parse() {
        Ok(value) => Ok((at, value)),
        Err(_) => Err(QueryError::Unreadable(format!(
            "{} is not a number",
            short(text)
        ))),
    };
    let points = row.value.into_iter().chain(row.values).map(point);
    Ok(Series {
        labels: row.metric,
        points: points.collect::<Result<_, _>>()?,
    })
}

fn failure(code: StatusCode, answer: &QueryResponse<'_>, body: &[u8]) -> QueryError {
    let said = [
        answer.error.as_str(),
        answer.error["message"].as_str(),
        Some(&answer.message),
    ];
    let said = said.into_iter().flatten().find(|text| !text.is_empty());
    let said = said.map(str::to_owned);
    let said = said.unwrap_or_else(|| format!("{code}: {}", String::from_utf8_lossy(body)));
    let is_limit = LIMITS.iter().any(|limit| said.contains(limit));
    let kind = match (code.as_u16(), answer.error_type.as_str()) {
        (401 | 403, _) => QueryError::Denied,
        (429, _) => QueryError::Busy,
        (504, _) | (_, "timeout") => QueryError::TimedOut,
        // Amazon has no type of its own for that.
        (_, "execution") if said.contains("timed out") => QueryError::TimedOut,
        (413, _) => QueryError::TooLarge,
        _ if is_limit => QueryError::TooLarge,
        (502 | 503, _) => QueryError::Busy,
        (400, "") | (_, "bad_data") => QueryError::Invalid,
        (200..=399 | 404 | 405, "") => QueryError::Unreadable,
        _ => QueryError::Failed,
    };
    kind(short(&said))
}

/// The beginning of a text that a server has sent, on one line.
fn short(text: &str) -> String {
    let start: String = text.chars().take(MESSAGE_MAX).collect();
    harmless(&start.split_whitespace().collect::<Vec<_>>().join(" "))
}
