//! The requests of the web UI by their names. It knows nothing about how they arrive.

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use thiserror::Error;

use crate::background::Background;
use crate::{answer, better, curves, link, paste, preset, service};

/// The answer to a request.
#[derive(Debug)]
pub struct Response {
    /// Its media type.
    pub kind: &'static str,
    /// Its content.
    pub text: String,
}

/// Why a request has no answer. Problems of a user's input are part of an answer instead.
#[derive(Debug, Error)]
pub enum Refusal {
    /// There is no such route, or the scenario doesn't have what was asked for.
    #[error("the scenario has problems, or does not have what was asked for")]
    NotFound,
    /// The request does not have the fields of its route.
    #[error("the request can't be read: {0}")]
    Malformed(#[from] serde_json::Error),
}

/// Answers a request. `route` is a name such as `simulate` or `export/csv`.
pub fn respond(route: &str, request: Value) -> Result<Response, Refusal> {
    respond_with(route, request, &Background::default(), &mut |_| true)
}

/// [`respond`], during which a search calls `go_on` with each new percentage of its progress. It ends early if that returns false.
/// `of_command` belongs to the scenario that was given to `flyball panel`.
pub fn respond_with(
    route: &str,
    request: Value,
    of_command: &Background,
    go_on: &mut dyn FnMut(u8) -> bool,
) -> Result<Response, Refusal> {
    const YAML: &str = "application/yaml";
    match route {
        "presets" => json(&preset::presets(None)),
        "simulate" => json(&answer::answer(&read(request)?)),
        "decision" => json(&answer::explain(&read(request)?).ok_or(Refusal::NotFound)?),
        "curves" => json(&curves::of(&read(request)?).ok_or(Refusal::NotFound)?),
        "explain" => json(&paste::explain(&read(request)?)),
        "service" => json(&service::read(&read(request)?)),
        "better" => json(&better::search(&read(request)?, of_command, go_on)),
        "export/csv" => text("text/csv; charset=utf-8", answer::csv(&read(request)?)),
        "export/hpa" => text(YAML, answer::autoscalers(&read(request)?)),
        "export/link" => text(YAML, link::scenario(&read(request)?)),
        _ => Err(Refusal::NotFound),
    }
}

fn read<Q: DeserializeOwned>(request: Value) -> Result<Q, Refusal> {
    Ok(serde_json::from_value(request)?)
}

fn json(answer: &impl Serialize) -> Result<Response, Refusal> {
    text("application/json", Some(serde_json::to_string(answer)?))
}

fn text(kind: &'static str, text: Option<String>) -> Result<Response, Refusal> {
    let text = text.ok_or(Refusal::NotFound)?;
    Ok(Response { kind, text })
}
