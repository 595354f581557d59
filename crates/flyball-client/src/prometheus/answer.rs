//! Reads the answer to a query: its series, or the kind of its error. It passes over a good answer once, and sends nothing.
//!
//! Source: Prometheus docs/querying/api.md; Thanos docs/components/query.md; Mimir's runbooks, for the `err-mimir-` codes; Cortex's
//! pkg/frontend/transport/handler.go, whose messages Amazon's service has, too.

use std::collections::BTreeMap;
use std::fmt;

use flyball_text::words::harmless;
use http::StatusCode;
use serde::de::value::MapAccessDeserializer;
use serde::de::{self, DeserializeOwned, IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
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
#[serde(rename_all = "camelCase")]
struct QueryResponse<D> {
    #[serde(default)]
    status: String,
    #[serde(default)]
    error_type: String,
    /// A text; in the errors of Google's APIs, an object with a `message`.
    #[serde(default)]
    error: Value,
    /// Of a Status object, if the API server's proxy has failed.
    #[serde(default)]
    message: String,
    warnings: Option<Vec<String>>,
    /// Of VictoriaMetrics.
    #[serde(default)]
    is_partial: bool,
    data: Option<D>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Data {
    result_type: String,
    #[serde(deserialize_with = "Option::deserialize")]
    result: Option<Vec<Element>>,
}

/// An element of a result. A scalar has a time and a text, and the others have series. The type may only be named after them.
enum Element {
    Series(Series),
    Time(f64),
    Text(String),
}

#[derive(Deserialize)]
struct Row {
    #[serde(default)]
    metric: BTreeMap<String, String>,
    value: Option<(f64, Number)>,
    #[serde(default)]
    values: Vec<(f64, Number)>,
}

/// A value is a text, because JSON has no NaN.
#[derive(Clone, Copy)]
struct Number(f64);

impl<'de> Deserialize<'de> for Number {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        number(<&str>::deserialize(deserializer)?)
            .map(Self)
            .map_err(de::Error::custom)
    }
}

fn number(text: &str) -> Result<f64, String> {
    text.parse()
        .map_err(|_| format!("{} is not a number", short(text)))
}

impl<'de> Deserialize<'de> for Element {
    /// An untagged enum would first copy each series into a tree.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(ElementVisitor)
    }
}

struct ElementVisitor;

impl<'de> Visitor<'de> for ElementVisitor {
    type Value = Element;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a series, a time or a value")
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Element, A::Error> {
        let row = Row::deserialize(MapAccessDeserializer::new(map))?;
        let points = row.value.into_iter().chain(row.values);
        Ok(Element::Series(Series {
            labels: row.metric,
            points: points.map(|(at, value)| (at, value.0)).collect(),
        }))
    }

    fn visit_u64<E>(self, at: u64) -> Result<Element, E> {
        Ok(Element::Time(at as f64))
    }

    fn visit_f64<E>(self, at: f64) -> Result<Element, E> {
        Ok(Element::Time(at))
    }

    fn visit_str<E>(self, text: &str) -> Result<Element, E> {
        Ok(Element::Text(text.to_owned()))
    }
}

/// The `data` of a response, unless the server has failed or has left out a part that it must not.
pub(super) fn accepted_data<D: DeserializeOwned>(
    code: StatusCode,
    body: &[u8],
    partial: PartialAnswers,
) -> Result<D, QueryError> {
    let is_success = |status: &str| code.is_success() && status == "success";

    let (data, answer) = match serde_json::from_slice::<QueryResponse<D>>(body) {
        Ok(mut answer) if is_success(&answer.status) => match answer.data.take() {
            Some(data) => (data, answer),
            None => return Err(failure(code, &answer, body)),
        },
        Ok(answer) => return Err(failure(code, &answer, body)),
        Err(error) => {
            let answer: QueryResponse<IgnoredAny> =
                serde_json::from_slice(body).unwrap_or_default();
            return Err(if is_success(&answer.status) {
                QueryError::Unreadable(short(&error.to_string()))
            } else {
                failure(code, &answer, body)
            });
        }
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
    let data: Data = accepted_data(code, body, partial)?;
    let elements = data.result.unwrap_or_default();
    let malformed = || QueryError::Unreadable(format!("its result is no {}", data.result_type));

    let series = match (data.result_type.as_str(), &elements[..]) {
        ("vector" | "matrix", _) => {
            let series = elements.into_iter().map(|element| match element {
                Element::Series(series) => Ok(series),
                _ => Err(malformed()),
            });
            series.collect::<Result<_, _>>()?
        }
        ("scalar", [Element::Time(at), Element::Text(text)]) => vec![Series {
            labels: BTreeMap::new(),
            points: vec![(*at, number(text).map_err(QueryError::Unreadable)?)],
        }],
        ("scalar", _) => return Err(malformed()),
        (other, _) => {
            let why = format!("its result is a {}, not a number", short(other));
            return Err(QueryError::Invalid(why));
        }
    };

    Ok(QueryResult {
        series,
        kind: data.result_type,
    })
}

fn failure<D>(code: StatusCode, answer: &QueryResponse<D>, body: &[u8]) -> QueryError {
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
