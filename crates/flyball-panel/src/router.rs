//! The routes, and the limits for simultaneous simulations.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{DefaultBodyLimit, FromRequestParts, Query, State};
use axum::http::header::CONTENT_TYPE;
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use axum::routing::{get, post};
use axum::{Json, Router, middleware};
use flyball_apiserver::Token;
use flyball_panel_engine::{Background, Preset, Refusal};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::{Semaphore, mpsc};

use crate::live::{self, Live};
use crate::{guard, page};

/// **Bound:** the size of a request. The page takes files of 16 MiB, and a request can have their scenario twice, for a pinned run.
const BODY_MAX: usize = 48 << 20;

/// **Bound:** simultaneous simulations. With one, there is a processor left for a controller in the
/// same process. Requests that the page has cancelled are not started.
const RUNS_MAX: usize = 1;

/// **Bound:** simultaneous searches, and the same for the curves of sliders. They have limits of
/// their own, so that simulations don't wait for them.
const SEARCHES_MAX: usize = 1;

/// What a panel shows in addition to the built-in scenarios.
#[derive(Debug, Default)]
pub struct Sights {
    /// The scenario that is shown first.
    pub own: Option<Preset>,
    /// A running controller.
    pub live: Option<Live>,
}

/// What else the page needs to know.
#[derive(Debug, Default)]
pub struct Options {
    /// Where the static page is hosted. Links that the page makes lead there.
    pub page_url: Option<String>,
    /// What belongs to [`Sights::own`].
    pub background: Background,
    /// With it, only requests that show it get [`Sights::own`].
    pub token: Option<Token>,
}

/// The state that all requests share.
#[derive(Clone)]
struct Panel {
    /// For requests with the token, or for all if there is none.
    whole: Arc<Offer>,
    /// For other users of the machine: only the built-in scenarios.
    public: Arc<Offer>,
    token: Option<Token>,
    live: Option<Live>,
    runs: Turns,
    searches: Turns,
    curves: Turns,
}

/// What the page begins with.
struct Offer {
    presets: Vec<Preset>,
    /// The options.
    about: Value,
    background: Background,
}

/// Limits how many requests of a type run at once; others wait.
#[derive(Clone)]
struct Turns(Arc<Semaphore>);

/// Serves the panel until the task is cancelled.
///
/// # Errors
/// The socket fails.
pub async fn serve(listener: TcpListener, sights: Sights, options: &Options) -> io::Result<()> {
    axum::serve(listener, router(sights, options)).await
}

fn router(sights: Sights, options: &Options) -> Router {
    let panel = Panel {
        public: Offer::new(None, options),
        whole: Offer::new(sights.own, options),
        token: options.token.clone(),
        live: sights.live,
        runs: Turns::new(RUNS_MAX),
        searches: Turns::new(SEARCHES_MAX),
        curves: Turns::new(SEARCHES_MAX),
    };

    Router::new()
        .route("/api/presets", get(presets))
        .route("/api/about", get(about))
        .route("/api/better", post(search))
        .route("/api/{*route}", post(ask))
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

async fn presets(State(panel): State<Panel>, headers: HeaderMap) -> Response {
    Json(&panel.offer(&headers).presets).into_response()
}

async fn about(State(panel): State<Panel>, headers: HeaderMap) -> Response {
    Json(&panel.offer(&headers).about).into_response()
}

impl Panel {
    fn offer(&self, headers: &HeaderMap) -> &Arc<Offer> {
        match &self.token {
            Some(token) if !token.is_shown_in(headers) => &self.public,
            _ => &self.whole,
        }
    }
}

impl Offer {
    fn new(own: Option<Preset>, options: &Options) -> Arc<Self> {
        let background = own.as_ref().map_or_default(|_| options.background.clone());
        let about = json!({
            "address": options.page_url,
            "own": own.as_ref().map(|own| &own.name),
            "recorded": background.loads.measured_cpu.is_some(),
            "is_service": !background.objects.is_empty(),
        });
        let presets = flyball_panel_engine::presets(own);

        Arc::new(Self {
            presets,
            about,
            background,
        })
    }
}

/// Passes a request to the engine.
async fn ask(State(panel): State<Panel>, uri: Uri, Json(request): Json<Value>) -> Response {
    let route = uri.path().trim_start_matches("/api/").to_owned();
    let turns = match route.as_str() {
        "curves" => &panel.curves,
        _ => &panel.runs,
    };
    let respond = move || match flyball_panel_engine::respond(&route, request) {
        Ok(response) => ([(CONTENT_TYPE, response.kind)], response.text).into_response(),
        Err(why @ Refusal::NotFound) => (StatusCode::NOT_FOUND, why.to_string()).into_response(),
        Err(why) => (StatusCode::UNPROCESSABLE_ENTITY, why.to_string()).into_response(),
    };
    turns.run(respond).await
}

/// Passes a search to the engine. The response has a line for each percent of its progress, and then one with `+` and the result, or with
/// `-` and why there is none. The search ends if the page closes the response.
async fn search(
    State(panel): State<Panel>,
    headers: HeaderMap,
    Json(request): Json<Value>,
) -> Response {
    let offer = Arc::clone(panel.offer(&headers));
    // It has at most 102 lines.
    let (lines, mut received) = mpsc::unbounded_channel();
    let work = move || {
        let mut go_on = |percent: u8| lines.send(format!("{percent}\n")).is_ok();
        let last = match flyball_panel_engine::respond_with(
            "better",
            request,
            &offer.background,
            &mut go_on,
        ) {
            Ok(response) => format!("+{}", response.text),
            Err(why) => format!("-{why}"),
        };
        // Nobody may be waiting any more.
        let _ = lines.send(last);
        Response::default()
    };
    tokio::spawn(async move { panel.searches.run(work).await });

    let next = move |context: &mut std::task::Context<'_>| {
        received
            .poll_recv(context)
            .map(|line| line.map(Ok::<_, Infallible>))
    };
    let body = Body::from_stream(futures::stream::poll_fn(next));
    ([(CONTENT_TYPE, "text/plain; charset=utf-8")], body).into_response()
}

/// Live decisions are only available with the token.
impl FromRequestParts<Panel> for Live {
    type Rejection = (StatusCode, &'static str);

    async fn from_request_parts(parts: &mut Parts, panel: &Panel) -> Result<Self, Self::Rejection> {
        let live = panel.live.clone();
        let live = live.ok_or((
            StatusCode::NOT_FOUND,
            "the web UI is not connected to a controller",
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
    async fn run(&self, write: impl FnOnce() -> Response + Send + 'static) -> Response {
        let Ok(turn) = Arc::clone(&self.0).acquire_owned().await else {
            return StatusCode::SERVICE_UNAVAILABLE.into_response();
        };
        let work = move || {
            let response = write();
            drop(turn);
            response
        };
        let response = tokio::task::spawn_blocking(work).await;
        response.unwrap_or_else(|_| StatusCode::INTERNAL_SERVER_ERROR.into_response())
    }
}

#[cfg(test)]
mod tests;
