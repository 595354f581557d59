//! The network between the replicas and the API server. Requests and responses are delayed, lost, refused or cut.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use flyball_client::transport::{Body, Transport};
use flyball_testkit::Dice;
use futures::stream;
use http::{Request, Response, StatusCode, header, response};
use http_body::Frame;
use http_body_util::{BodyExt as _, Full, StreamBody};
use serde_json::json;
use tokio::sync::{mpsc, oneshot};
use tower::{BoxError, service_fn};

use super::hash;
use super::process::Time;

/// How long a host waits for packets of another one before it closes the connection.
const SILENCE_MAX: Duration = Duration::from_secs(35);
/// How often a host checks that the other one still responds.
const PROBE_EVERY: Duration = Duration::from_secs(15);
/// The longest delay of a request. A leader stops writing five seconds before another replica may lead, so a
/// request that takes longer could arrive after the first write of the next leader.
pub(super) const DELAY_MAX_MS: usize = 4000;

/// How bad the network is: how many of 1000 requests have each fault, and the longest delay in each direction.
#[derive(Clone, Copy, Debug)]
pub(super) struct Weather {
    pub(super) lost: usize,
    pub(super) refused: usize,
    pub(super) cut: usize,
    pub(super) delay_ms: usize,
}

impl Weather {
    pub(super) const FINE: Self = Self {
        lost: 0,
        refused: 0,
        cut: 0,
        delay_ms: 5,
    };
}

/// A request on its way to the server.
pub(super) struct Letter {
    pub(super) sender: Arc<str>,
    /// Sender, method and path, and how many requests before this one had the same.
    pub(super) name: (String, u64),
    pub(super) request: Request<Full<Bytes>>,
    /// When it arrives.
    pub(super) due_ms: u64,
    /// How long each part of the response takes.
    pub(super) back_ms: u64,
    pub(super) answer: oneshot::Sender<Answer>,
}

/// A response on its way back.
pub(super) struct Answer {
    pub(super) due_ms: u64,
    pub(super) head: response::Parts,
    pub(super) pieces: mpsc::UnboundedReceiver<Piece>,
}

/// A part of a response's body.
pub(super) enum Piece {
    Data { due_ms: u64, bytes: Bytes },
    End,
}

enum Fate {
    Arrives,
    Lost,
    Refused(u16),
}

struct Route {
    fate: Fate,
    there_ms: u64,
    back_ms: u64,
    /// After this time, the connection is lost in the middle of the next part of the body.
    cut_after_ms: Option<u64>,
}

struct State {
    server: Option<mpsc::UnboundedSender<Letter>>,
    weather: (Weather, u64),
    /// Until when each replica reaches nobody.
    parted_until_ms: [u64; 2],
    seed: u64,
    /// How many requests there were of each name.
    sent: BTreeMap<String, u64>,
    is_busy: bool,
}

/// Cheap to clone; all clones are the same network.
#[derive(Clone)]
pub(super) struct Network(Arc<Mutex<State>>);

impl Network {
    pub(super) fn new(seed: u64) -> Self {
        Self(Arc::new(Mutex::new(State {
            server: None,
            weather: (Weather::FINE, 0),
            parted_until_ms: [0; 2],
            seed,
            sent: BTreeMap::new(),
            is_busy: false,
        })))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The requests to a server that starts now.
    pub(super) fn listen(&self) -> mpsc::UnboundedReceiver<Letter> {
        let (sender, letters) = mpsc::unbounded_channel();
        self.state().server = Some(sender);
        letters
    }

    pub(super) fn worsen(&self, weather: Weather, until_ms: u64) {
        self.state().weather = (weather, until_ms);
    }

    pub(super) fn part(&self, replica: usize, until_ms: u64) {
        self.state().parted_until_ms[replica] = until_ms;
    }

    /// Whether there were requests since the last call.
    pub(super) fn was_busy(&self) -> bool {
        std::mem::take(&mut self.state().is_busy)
    }

    /// Everything works again.
    pub(super) fn mend(&self) {
        let mut state = self.state();
        state.weather.1 = 0;
        state.parted_until_ms = [0; 2];
    }

    /// The connection of a process to the server.
    pub(super) fn transport(&self, replica: usize, sender: Arc<str>, time: Time) -> Transport {
        let link = Link {
            network: self.clone(),
            replica,
            sender,
            time,
        };
        Transport::in_process(service_fn(move |request| link.clone().exchange(request)))
    }
}

impl State {
    /// The name of a request.
    fn name(&mut self, sender: &str, request: &Request<Full<Bytes>>) -> (String, u64) {
        self.is_busy = true;
        let name = format!("{sender} {} {}", request.method(), request.uri());
        let sent = self.sent.entry(name.clone()).or_default();
        *sent += 1;
        (name, *sent)
    }

    /// What happens to a request. It depends on its name and not on earlier requests, because tokio wakes the tasks of a
    /// client in a random order.
    fn route(&self, (name, number): &(String, u64), is_watch: bool, now_ms: u64) -> Route {
        let (weather, until_ms) = self.weather;
        let weather = if now_ms < until_ms {
            weather
        } else {
            Weather::FINE
        };
        let dice = &mut Dice::new(self.seed ^ hash(name.as_bytes()), *number);
        let codes: &[u16] = if is_watch {
            &[410, 500, 503]
        } else {
            &[429, 500, 503]
        };
        let roll = dice.below(1000);
        let fate = if roll < weather.lost {
            Fate::Lost
        } else if roll < weather.lost + weather.refused {
            Fate::Refused(*dice.pick(codes))
        } else {
            Fate::Arrives
        };
        let is_cut = dice.below(1000) < weather.cut;
        let watched_ms = if is_watch { dice.below(60_000) } else { 0 };
        Route {
            fate,
            there_ms: 1 + dice.below(weather.delay_ms) as u64,
            back_ms: 1 + dice.below(weather.delay_ms) as u64,
            cut_after_ms: is_cut.then_some(watched_ms as u64),
        }
    }
}

#[derive(Clone)]
struct Link {
    network: Network,
    replica: usize,
    sender: Arc<str>,
    time: Time,
}

impl Link {
    async fn exchange(self, request: Request<Full<Bytes>>) -> Result<Response<Body>, BoxError> {
        self.reach().await?;
        let now_ms = self.time.now_ms();
        let is_watch = request.uri().query().is_some_and(is_watch);
        let (name, route) = {
            let mut state = self.network.state();
            let name = state.name(&self.sender, &request);
            let route = state.route(&name, is_watch, now_ms);
            (name, route)
        };
        match route.fate {
            Fate::Arrives => {}
            Fate::Lost => {
                self.time.clock().sleep(SILENCE_MAX).await;
                return Err(lost(ErrorKind::TimedOut));
            }
            Fate::Refused(code) => {
                let due_ms = now_ms + route.there_ms + route.back_ms;
                self.time.sleep_until(due_ms).await;
                return refusal(code);
            }
        }
        let (answer, answered) = oneshot::channel();
        let letter = Letter {
            sender: self.sender.clone(),
            name,
            request,
            due_ms: now_ms + route.there_ms,
            back_ms: route.back_ms,
            answer,
        };
        let server = self.network.state().server.clone();
        if server.is_none_or(|server| server.send(letter).is_err()) {
            return Err(lost(ErrorKind::ConnectionRefused));
        }
        let answer = answered
            .await
            .map_err(|_| lost(ErrorKind::ConnectionReset))?;
        self.time.sleep_until(answer.due_ms).await;
        self.reach().await?;
        let reader = Reader {
            cut_ms: route.cut_after_ms.map(|after| now_ms + after),
            link: self,
            pieces: answer.pieces,
            is_over: false,
        };
        let frames = stream::unfold(reader, |mut reader| async move {
            Some((reader.next().await?, reader))
        });
        let body = StreamBody::new(frames).boxed_unsync();
        Ok(Response::from_parts(answer.head, body))
    }

    /// Waits until the server can be reached; fails if that takes too long.
    async fn reach(&self) -> Result<(), BoxError> {
        let asked_ms = self.time.now_ms();
        let until_ms = self.network.state().parted_until_ms[self.replica];
        let limit_ms = asked_ms + SILENCE_MAX.as_millis() as u64;
        self.time.sleep_until(until_ms.min(limit_ms)).await;
        if until_ms > limit_ms {
            return Err(lost(ErrorKind::TimedOut));
        }
        Ok(())
    }
}

/// Reads the body of a response.
struct Reader {
    link: Link,
    pieces: mpsc::UnboundedReceiver<Piece>,
    cut_ms: Option<u64>,
    is_over: bool,
}

impl Reader {
    async fn next(&mut self) -> Option<Result<Frame<Bytes>, BoxError>> {
        if self.is_over {
            return None;
        }
        let read = self.read().await.transpose();
        self.is_over = !matches!(read, Some(Ok(_)));
        read
    }

    async fn read(&mut self) -> Result<Option<Frame<Bytes>>, BoxError> {
        let (time, clock) = (self.link.time.clone(), self.link.time.clock());
        if self.cut_ms == Some(0) {
            return Err(lost(ErrorKind::ConnectionReset));
        }
        let piece = loop {
            tokio::select! {
                biased;
                piece = self.pieces.recv() => break piece,
                () = clock.sleep(PROBE_EVERY) => self.link.reach().await?,
            }
        };
        // Without an end, the server was killed.
        let (due_ms, mut bytes) = match piece.ok_or_else(|| lost(ErrorKind::ConnectionReset))? {
            Piece::Data { due_ms, bytes } => (due_ms, bytes),
            Piece::End => return Ok(None),
        };
        time.sleep_until(due_ms).await;
        self.link.reach().await?;
        if self.cut_ms.is_some_and(|cut_ms| cut_ms <= time.now_ms()) {
            bytes.truncate(bytes.len() / 2);
            self.cut_ms = Some(0);
        }
        Ok(Some(Frame::data(bytes)))
    }
}

pub(super) fn is_watch(query: &str) -> bool {
    query.contains("watch=true")
}

fn lost(kind: ErrorKind) -> BoxError {
    io::Error::from(kind).into()
}

/// A response of something in front of the server, which never gets the request.
fn refusal(code: u16) -> Result<Response<Body>, BoxError> {
    let reason = if code == 410 { "Expired" } else { "Refused" };
    let status = json!({"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": reason, "code": code, "message": "a fault of this day"});
    let mut response = Response::builder().status(StatusCode::from_u16(code)?);
    if code == 429 {
        response = response.header(header::RETRY_AFTER, "1");
    }
    let body = Full::new(Bytes::from(status.to_string()));
    Ok(response.body(body.map_err(Into::into).boxed_unsync())?)
}
