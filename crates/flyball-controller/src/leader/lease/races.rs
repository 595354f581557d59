//! Three replicas compete for one Lease, while requests are slow, lost or refused. Two of them must
//! never be allowed to write at the same time. Time is virtual, and a seed determines everything.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use flyball_client::api_client::{ClientMetrics, Rate};
use flyball_client::scripted::failure;
use flyball_client::transport::Transport;
use flyball_testkit::Dice;
use http::{Request, Response, StatusCode};
use http_body_util::{BodyExt, Full};
use prometheus::Registry;
use serde_json::json;
use tower::{BoxError, service_fn};

use super::*;

const SEEDS: u64 = 8;
/// How often each run checks who may write: four times per second of virtual time.
const LOOKS: u64 = 4 * 1800;

/// The server: the Lease, its version, and what happens to requests.
struct Server {
    lease: Option<Value>,
    version: u64,
    chance: Dice,
    /// Whether requests may take long or fail.
    rough: bool,
}

impl Server {
    fn begin(seed: u64, rough: bool) -> Shared {
        Arc::new(Mutex::new(Self {
            lease: None,
            version: 0,
            chance: Dice::from_state(seed),
            rough,
        }))
    }

    fn answer(&mut self, method: &Method, body: &Bytes) -> (u16, Value) {
        let body: Value = serde_json::from_slice(body).unwrap_or_default();
        match (method.as_str(), &self.lease) {
            ("GET", Some(lease)) => return (200, lease.clone()),
            ("GET" | "PUT", None) => return (404, failure(404, "NotFound", "no lease")),
            ("POST", Some(_)) => return (409, failure(409, "AlreadyExists", "a lease")),
            ("PUT", Some(lease))
                if lease["metadata"]["resourceVersion"] != body["metadata"]["resourceVersion"] =>
            {
                return (409, failure(409, "Conflict", "modified"));
            }
            _ => {}
        }
        (200, self.store(body))
    }

    fn store(&mut self, mut lease: Value) -> Value {
        self.version += 1;
        lease["metadata"]["resourceVersion"] = json!(self.version.to_string());
        self.lease = Some(lease.clone());
        lease
    }

    /// How long a request or a response takes; usually not long.
    fn delay(&mut self) -> Duration {
        let kinds = if self.rough { 6 } else { 1 };
        let most_ms = [20, 20, 20, 20, 3_000, 40_000][self.chance.below(kinds)];
        Duration::from_millis(self.chance.below(most_ms) as u64)
    }
}

type Shared = Arc<Mutex<Server>>;

/// A transport whose requests continue even if the caller has cancelled them.
fn transport(server: &Shared, clock: &Clock) -> Transport {
    let server = server.clone();
    let clock = clock.clone();
    Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
        let server = server.clone();
        let clock = clock.clone();
        let exchange = async move {
            let (parts, body) = request.into_parts();
            let body = body.collect().await.expect("in memory").to_bytes();
            let (there, back) = {
                let mut server = server.lock().expect("no panic");
                (server.delay(), server.delay())
            };
            clock.sleep(there).await;
            let (code, answer) = {
                let mut server = server.lock().expect("no panic");
                match server.chance.below(20) {
                    0 if server.rough => (503, failure(503, "ServiceUnavailable", "later")),
                    _ => server.answer(&parts.method, &body),
                }
            };
            clock.sleep(back).await;
            let mut response = Response::new(Full::from(answer.to_string()));
            *response.status_mut() = StatusCode::from_u16(code).expect("a code");
            response
        };
        async move { Ok::<_, BoxError>(tokio::spawn(exchange).await?) }
    }))
}

fn candidate(server: &Shared, clock: &Clock, identity: &str) -> Candidate {
    let metrics = ClientMetrics::register(&Registry::new()).expect("a fresh registry");
    let rate = Rate {
        per_second: -1.0,
        burst: 1,
    };
    let client = ApiClient::new(transport(server, clock), clock.clone(), rate, metrics);
    let settings = LeaseSettings::new("kube-system", "flyball", identity);
    Candidate::new(client, clock.clone(), settings)
}

/// A replica that starts again with a new identity whenever it has ended. `terms` gets the term of
/// each start.
async fn replica(server: Shared, clock: Clock, name: u32, terms: Arc<Mutex<Vec<Term>>>) {
    for start in 0..u32::MAX {
        let mut candidate = candidate(&server, &clock, &format!("{name}-{start}"));
        terms.lock().expect("no panic").push(candidate.term());
        candidate.acquire(&CancellationToken::new()).await;
        let stop = CancellationToken::new();
        let life = server.lock().expect("no panic").chance.below(300) as u64;
        let end = stop.clone();
        let sleeper = clock.clone();
        tokio::spawn(async move {
            sleeper.sleep(Duration::from_secs(life)).await;
            end.cancel();
        });
        candidate.hold(&stop).await;
    }
}

#[tokio::test(start_paused = true)]
async fn two_replicas_never_write_at_the_same_time() {
    for seed in 0..SEEDS {
        let server = Server::begin(seed, true);
        let clock = Clock::starting_at(0);
        let terms = Arc::new(Mutex::new(Vec::<Term>::new()));
        let replicas = [0, 1, 2]
            .map(|name| tokio::spawn(replica(server.clone(), clock.clone(), name, terms.clone())));
        let mut led = BTreeSet::new();
        for _ in 0..LOOKS {
            clock.sleep(Duration::from_millis(250)).await;
            let terms = terms.lock().expect("no panic");
            let open = (0..terms.len()).filter(|start| terms[*start].is_open());
            let open: Vec<_> = open.collect();
            assert!(
                open.len() < 2,
                "seed {seed}, {} ms: {open:?}",
                clock.now_ms()
            );
            led.extend(open);
        }
        assert!(led.len() > 3, "seed {seed}: only {} starts led", led.len());
        replicas.iter().for_each(tokio::task::JoinHandle::abort);
    }
}

#[tokio::test(start_paused = true)]
async fn whatever_somebody_does_to_the_lease_its_leader_goes_on_alone() {
    let server = Server::begin(0, false);
    let clock = Clock::starting_at(0);
    let stop = CancellationToken::new();
    let mut leader = candidate(&server, &clock, "leader");
    let mut other = candidate(&server, &clock, "other");
    let terms = (leader.term(), other.term());
    assert!(leader.acquire(&stop).await);
    let never = stop.clone();
    tokio::spawn(async move { leader.hold(&never).await });
    let never = stop.clone();
    tokio::spawn(async move { other.acquire(&never).await });
    let spec = |field: &'static str, value: Value| (field, Some(value));
    for (field, value) in [
        ("all of it", None),
        spec("holderIdentity", json!(null)),
        spec("holderIdentity", json!("")),
        spec("holderIdentity", json!("somebody")),
        spec("leaseDurationSeconds", json!(5)),
        spec("leaseDurationSeconds", json!(-1)),
        spec("leaseDurationSeconds", json!(i32::MAX)),
        spec("renewTime", json!("2999-01-01T00:00:00.000000Z")),
        spec("leaseTransitions", json!(i64::MAX)),
    ] {
        // Right after a renewal, because then it takes longest until the leader reads the Lease again.
        let renewed = |server: &Shared| server.lock().expect("no panic").version;
        let before = renewed(&server);
        while renewed(&server) == before {
            clock.sleep(Duration::from_millis(1)).await;
        }
        {
            let mut server = server.lock().expect("no panic");
            let lease = server.lease.take().expect("a lease");
            if let Some(value) = &value {
                let mut lease = lease;
                lease["spec"][field] = value.clone();
                server.store(lease);
            }
        }
        for _ in 0..600 {
            clock.sleep(Duration::from_millis(50)).await;
            assert!(terms.0.is_open() && !terms.1.is_open(), "{field} {value:?}");
        }
        let lease = server.lock().expect("no panic").lease.clone();
        let spec = lease.expect("the leader has made it again")["spec"].clone();
        assert_eq!(spec["holderIdentity"], "leader", "{field} {value:?}");
        assert_eq!(spec["leaseDurationSeconds"], 15, "{field} {value:?}");
    }
}
