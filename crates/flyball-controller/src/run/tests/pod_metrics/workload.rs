//! Pods that share a known load evenly, and whose exporters have faults. Each pod is named by its number.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use flyball_api::time::UnixMs;
use flyball_clock::Clock;
use flyball_testkit::Dice;
use futures::future::BoxFuture;
use serde_json::{Value, json};

use crate::metrics::sources::ScriptedPods;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// Responses take up to this many seconds, and the counter is read at any time in between.
    Late(u64),
    /// Each response takes this many milliseconds.
    Slow(u64),
    /// The process ends, serves nothing, and begins again with its counter at zero.
    Restart,
    /// A sidecar responds without the application's series.
    SidecarOnly,
    /// Samples are this many seconds old, and have their timestamp.
    Old(i64),
    /// The pod is too busy for its scrapes and its readiness probe. It still has its share of the load.
    Unready,
    /// The counter is refreshed once in this many seconds.
    Steps(i64),
}

/// `jobs_total` counts one in this many requests, at random.
pub(super) const REQUESTS_PER_JOB: f64 = 250.0;
/// In each pod, `took` observes one long request in this time. Their median is 50.
const LONG_REQUEST_MS: i64 = 45_000;

#[derive(Debug)]
struct Pod {
    dice: Dice,
    /// The requests for which the dice were thrown, and the number of each request that was a job.
    requests: f64,
    jobs: Vec<f64>,
    /// Shifts the ends of its long requests.
    phase_ms: i64,
    scrapes: usize,
    fault: Option<Fault>,
    started_ms: UnixMs,
    /// From each time on: the counter, and its increase per second.
    course: Vec<(UnixMs, f64, f64)>,
}

impl Pod {
    /// The counter and its rate.
    fn at(&self, at_ms: UnixMs) -> (f64, f64) {
        let piece = self.course.iter().rfind(|piece| piece.0 <= at_ms);
        piece.map_or((0.0, 0.0), |(from_ms, count, rate)| {
            (count + rate * (at_ms - from_ms) as f64 / 1000.0, *rate)
        })
    }

    fn count_jobs(&mut self, requests: f64) -> usize {
        while self.requests < requests {
            self.requests += REQUESTS_PER_JOB / 25.0;
            self.jobs
                .extend(self.dice.chance(25).then_some(self.requests));
        }
        self.jobs.partition_point(|number| *number <= requests)
    }

    fn page(&mut self, now_ms: UnixMs) -> Option<String> {
        self.scrapes += 1;
        let (at_ms, stamp) = match self.fault {
            Some(Fault::Restart | Fault::Unready) => return None,
            Some(Fault::SidecarOnly) => return Some("sidecar_scrapes_total 7\n".to_owned()),
            Some(Fault::Old(age)) => (now_ms - age * 1000, (now_ms - age * 1000).to_string()),
            Some(Fault::Steps(step)) => (now_ms - now_ms % (step * 1000), String::new()),
            Some(Fault::Late(_) | Fault::Slow(_)) | None => (now_ms, String::new()),
        };
        let (count, rate) = self.at(at_ms);
        // A process has no samples from before its start.
        if matches!(self.fault, Some(Fault::Old(_))) && at_ms < self.started_ms {
            return Some(String::new());
        }

        let jobs = self.count_jobs(count);
        let ended = (at_ms + self.phase_ms) / LONG_REQUEST_MS;
        Some(format!(
            "requests_total {count:.0} {stamp}\nin_flight {rate} {stamp}\njobs_total {jobs} {stamp}\n\
             took_bucket{{le=\"100\"}} {ended} {stamp}\ntook_bucket{{le=\"+Inf\"}} {ended} {stamp}\n"
        ))
    }
}

#[derive(Debug)]
pub(super) struct Workload {
    clock: Clock,
    load: Mutex<f64>,
    pods: Mutex<BTreeMap<u32, Pod>>,
}

impl Workload {
    pub(super) fn new(clock: Clock, load: f64) -> Self {
        let load = Mutex::new(load);
        let pods = Mutex::default();
        Self { clock, load, pods }
    }

    fn pods(&self) -> MutexGuard<'_, BTreeMap<u32, Pod>> {
        self.pods.lock().unwrap()
    }

    pub(super) fn numbers(&self) -> Vec<u32> {
        self.pods().keys().copied().collect()
    }

    pub(super) fn scrapes(&self, number: u32) -> usize {
        self.pods()[&number].scrapes
    }

    pub(super) fn add(&self, number: u32, seed: u64) {
        let mut dice = Dice::new(seed, number.into());
        let pod = Pod {
            phase_ms: dice.below(LONG_REQUEST_MS as usize) as i64,
            dice,
            requests: 0.0,
            jobs: Vec::new(),
            scrapes: 0,
            fault: None,
            started_ms: self.clock.now_ms(),
            course: Vec::new(),
        };
        self.pods().insert(number, pod);
        self.share();
    }

    pub(super) fn remove(&self, number: u32) {
        self.pods().remove(&number);
        self.share();
    }

    pub(super) fn set_fault(&self, number: u32, fault: Option<Fault>) {
        self.pods().entry(number).and_modify(|pod| {
            if pod.fault == Some(Fault::Restart) {
                pod.started_ms = self.clock.now_ms();
                pod.phase_ms = -pod.started_ms;
                pod.requests = 0.0;
                pod.jobs.clear();
            }
            pod.fault = fault;
        });
        self.share();
    }

    pub(super) fn set_load(&self, load: f64) {
        *self.load.lock().unwrap() = load;
        self.share();
    }

    fn share(&self) {
        let mut pods = self.pods();
        let now_ms = self.clock.now_ms();
        let is_up = |pod: &Pod| pod.fault != Some(Fault::Restart);
        let serving = pods.values().filter(|pod| is_up(pod)).count();
        let share = *self.load.lock().unwrap() / serving as f64;
        for pod in pods.values_mut() {
            let (count, rate) = if is_up(pod) {
                (pod.at(now_ms).0, share)
            } else {
                (0.0, 0.0)
            };
            pod.course.push((now_ms, count, rate));
        }
    }

    /// The pod as the API server has it.
    pub(super) fn object(&self, number: u32) -> Value {
        let fault = self.pods().get(&number).and_then(|pod| pod.fault);
        let is_ready = !matches!(fault, Some(Fault::Restart | Fault::Unready));
        let mut pod = super::pod(&format!("web-{number}"));
        pod["metadata"]["uid"] = json!(number.to_string());
        pod["status"]["podIP"] = json!(Ipv4Addr::from(FIRST_ADDRESS + number));
        pod["status"]["conditions"][0]["status"] = json!(if is_ready { "True" } else { "False" });
        pod
    }
}

/// In 198.18.0.0/15, which is reserved for tests. No connection is made.
const FIRST_ADDRESS: u32 = 0xC612_0000;

impl ScriptedPods for Workload {
    fn respond(&self, address: SocketAddr) -> BoxFuture<'_, String> {
        let IpAddr::V4(ip) = address.ip() else {
            panic!("{address}")
        };
        let number = u32::from(ip) - FIRST_ADDRESS;
        Box::pin(async move {
            let fault = self.pods().get(&number).and_then(|pod| pod.fault);
            let noise = (self.clock.now_ms() as u64 + u64::from(number))
                .wrapping_mul(0x9E37_79B9_7F4A_7C15);
            let (before_ms, after_ms) = match fault {
                Some(Fault::Late(most)) => {
                    let delay_ms = (noise >> 40) % (most * 1000);
                    let before_ms = delay_ms * ((noise >> 20) % 3) / 2;
                    (before_ms, delay_ms - before_ms)
                }
                Some(Fault::Slow(delay_ms)) => (delay_ms, 0),
                _ => (0, 0),
            };
            self.clock.sleep(Duration::from_millis(before_ms)).await;
            let page = (self.pods().get_mut(&number)).and_then(|pod| pod.page(self.clock.now_ms()));
            self.clock.sleep(Duration::from_millis(after_ms)).await;
            page.map_or_else(
                || "HTTP/1.1 503 Service Unavailable\r\n\r\n".to_owned(),
                |page| format!("HTTP/1.1 200 OK\r\n\r\n{page}"),
            )
        })
    }
}
