//! The routes, and the limits for simultaneous simulations.

use std::io;
use std::sync::Arc;

use axum::extract::{DefaultBodyLimit, FromRequestParts, Path, Query, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::request::Parts;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use axum::routing::{get, post};
use axum::{Json, Router, middleware};
use serde::Deserialize;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;

use crate::live::{self, Live};
use crate::preset::{self, Preset};
use crate::{answer, guard, page, tune};

/// **Bound:** the size of a request. Scenarios with a week of measured load have about 100 KB.
const BODY_MAX: usize = 1 << 20;

/// **Bound:** simultaneous simulations. With one, there is a processor left for a controller in the
/// same process. Requests that the page has cancelled are not started.
const RUNS_MAX: usize = 1;

/// **Bound:** simultaneous searches. They have a limit of their own, so that simulations don't wait
/// for them.
const SEARCHES_MAX: usize = 1;

/// What a panel shows in addition to the built-in scenarios.
#[derive(Debug, Default)]
pub struct Sights {
    /// The scenario that is shown first.
    pub own: Option<Preset>,
    /// A running controller.
    pub live: Option<Live>,
}

/// The state that all requests share.
#[derive(Clone)]
struct Panel {
    presets: Arc<[Preset]>,
    live: Option<Live>,
    runs: Turns,
    searches: Turns,
}

/// Limits how many requests of a type run at once; others wait.
#[derive(Clone)]
struct Turns(Arc<Semaphore>);

/// Serves the panel until the task is cancelled.
///
/// # Errors
/// The socket fails.
pub async fn serve(listener: TcpListener, sights: Sights) -> io::Result<()> {
    axum::serve(listener, router(sights)).await
}

fn router(sights: Sights) -> Router {
    let panel = Panel {
        presets: preset::presets(sights.own).into(),
        live: sights.live,
        runs: Turns::new(RUNS_MAX),
        searches: Turns::new(SEARCHES_MAX),
    };
    Router::new()
        .route("/api/presets", get(presets))
        .route("/api/simulate", post(simulate))
        .route("/api/tune", post(tune))
        .route("/api/decision", post(decision))
        .route("/api/export/{form}", post(export))
        .route("/api/live", get(look))
        .route("/api/live/decision", get(live_decision))
        .route("/api/live/scenario", get(live_scenario))
        .fallback(get(file))
        .layer(DefaultBodyLimit::max(BODY_MAX))
        .layer(middleware::from_fn(guard::guard))
        .with_state(panel)
}

async fn file(uri: Uri) -> Response {
    page::file(uri.path()).unwrap_or_else(|| StatusCode::NOT_FOUND.into_response())
}

async fn presets(State(panel): State<Panel>) -> Response {
    Json(&*panel.presets).into_response()
}

async fn simulate(State(panel): State<Panel>, Json(question): Json<answer::Question>) -> Response {
    panel
        .runs
        .run(question, |question| {
            Some(Json(answer::answer(question)).into_response())
        })
        .await
}

async fn tune(State(panel): State<Panel>, Json(question): Json<answer::Question>) -> Response {
    panel
        .searches
        .run(question, |question| {
            Some(Json(tune::search(question)).into_response())
        })
        .await
}

async fn decision(
    State(panel): State<Panel>,
    Json(question): Json<answer::DecisionQuestion>,
) -> Response {
    panel
        .runs
        .run(question, |question| {
            Some(Json(answer::explain(question)?).into_response())
        })
        .await
}

async fn export(
    State(panel): State<Panel>,
    Path(form): Path<String>,
    Json(question): Json<answer::Question>,
) -> Response {
    let (kind, write): (_, fn(&answer::Question) -> Option<String>) = match form.as_str() {
        "csv" => ("text/csv; charset=utf-8", answer::csv),
        "hpa" => ("application/yaml", answer::autoscalers),
        _ => return StatusCode::NOT_FOUND.into_response(),
    };
    let write =
        move |question: &_| Some(([(CONTENT_TYPE, kind)], write(question)?).into_response());
    panel.runs.run(question, write).await
}

/// Live decisions are only available with the token.
impl FromRequestParts<Panel> for Live {
    type Rejection = (StatusCode, &'static str);

    async fn from_request_parts(parts: &mut Parts, panel: &Panel) -> Result<Self, Self::Rejection> {
        let live = panel.live.clone();
        let live = live.ok_or((
            StatusCode::NOT_FOUND,
            "this panel is not connected to a controller",
        ))?;
        if live.lets_in(&parts.headers) {
            Ok(live)
        } else {
            let advice = "the token in this address is not valid any more: open the address that flyball has printed";
            Err((StatusCode::UNAUTHORIZED, advice))
        }
    }
}

async fn look(live: Live, Query(look): Query<live::Look>) -> Response {
    Json(live.look(&look).await).into_response()
}

/// The autoscaler, and the time of a decision.
#[derive(Deserialize)]
struct Which {
    autoscaler: String,
    #[serde(default)]
    at_ms: i64,
}

async fn live_decision(live: Live, Query(which): Query<Which>) -> Response {
    let explained = live.explain(&which.autoscaler, which.at_ms);
    explained.map_or_else(
        || {
            (
                StatusCode::NOT_FOUND,
                "this decision is not stored any more",
            )
                .into_response()
        },
        |explained| Json(explained).into_response(),
    )
}

async fn live_scenario(live: Live, Query(which): Query<Which>) -> Response {
    match live.scenario(&which.autoscaler).await {
        Ok(text) => text.into_response(),
        Err(why) => (StatusCode::CONFLICT, why.0).into_response(),
    }
}

impl Turns {
    fn new(most: usize) -> Self {
        Self(Arc::new(Semaphore::new(most)))
    }

    /// Runs `write` on a thread for blocking work as soon as the limit allows it.
    async fn run<Q: Send + 'static>(
        &self,
        question: Q,
        write: impl FnOnce(&Q) -> Option<Response> + Send + 'static,
    ) -> Response {
        let Ok(turn) = Arc::clone(&self.0).acquire_owned().await else {
            return StatusCode::SERVICE_UNAVAILABLE.into_response();
        };
        let work = move || {
            let response = write(&question);
            drop(turn);
            response
        };
        match tokio::task::spawn_blocking(work).await {
            Ok(Some(response)) => response,
            Ok(None) => StatusCode::NOT_FOUND.into_response(),
            Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        }
    }
}

#[cfg(test)]
mod tests;
