//! How many requests a second the syncs of autoscalers cause, and which limits that needs.
//!
//! Both controllers have separate limits for scales, for each metrics API and for statuses. A sync needs:
//!
//! | | kube-controller-manager | Flyball |
//! |---|---|---|
//! | scale | one request | one request; none if a watch reports the scale (`flyball-controller/src/run/scale_watches.rs`) |
//! | each metric | one request | one request at most: one list of pod metrics can answer for many autoscalers |
//! | status | one request, if it changes | the same |

use std::collections::BTreeMap;
use std::time::Duration;

/// From this number of autoscalers on, Flyball watches the kind that they scale (the default of `--shared-reads-from`).
const WATCHED_FROM: usize = 20;
/// The kinds that it can watch, all in the API group `apps`.
const WATCHED: [&str; 3] = ["Deployment", "ReplicaSet", "StatefulSet"];

pub(super) const RESOURCE_METRICS: &str = "resource metrics";
pub(super) const CUSTOM_METRICS: &str = "custom metrics";
pub(super) const EXTERNAL_METRICS: &str = "external metrics";

/// Whether requests of this kind go to a metrics adapter.
pub(super) fn is_adapter(what: &str) -> bool {
    [CUSTOM_METRICS, EXTERNAL_METRICS].contains(&what)
}

/// What the arithmetic needs of an autoscaler.
#[derive(Clone, Debug, Default)]
pub(super) struct Autoscaler {
    /// Whether it is of Flyball's own kind, which kube-controller-manager does not know.
    pub(super) is_twin: bool,
    /// Its own sync period, which only Flyball reads.
    pub(super) own_period: Option<Duration>,
    /// How often assist mode reads its metrics, if at all.
    pub(super) assisted_period: Option<Duration>,
    /// Whether its status says that the target has no replicas.
    pub(super) is_at_zero: bool,
    /// `apiVersion` and `kind` of what it scales.
    pub(super) target: (String, String),
    /// `type` of each metric.
    pub(super) metrics: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Controller {
    Genuine,
    Flyball,
}

impl Controller {
    pub(super) const BOTH: [Self; 2] = [Self::Genuine, Self::Flyball];
}

/// Limits of a controller.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Limits {
    /// `--kube-api-qps`; below zero for no limit.
    pub(super) requests: f64,
    /// `--concurrent-horizontal-pod-autoscaler-syncs`
    pub(super) workers: u32,
}

/// What the autoscalers of a controller ask for.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Demand {
    pub(super) controller: Controller,
    /// Number of autoscalers by sync period.
    pub(super) periods: BTreeMap<Duration, usize>,
    /// Requests per second, by what they read or write. Each has its own limit.
    pub(super) requests: BTreeMap<String, f64>,
}

impl Demand {
    /// `period` is the sync period of autoscalers that don't set their own.
    pub(super) fn new(controller: Controller, all: &[Autoscaler], period: Duration) -> Self {
        let is_upstream = controller == Controller::Genuine;
        let scale_request = scale_requests(all.iter());

        let mut demand = Self::empty(controller);
        for autoscaler in all.iter().filter(|one| !is_upstream || !one.is_twin) {
            let own = autoscaler.own_period.filter(|_| !is_upstream);
            let period = own.unwrap_or(period);
            demand.add_syncs(autoscaler, period);

            let scale = match controller {
                Controller::Genuine => Some("scales".to_owned()),
                Controller::Flyball => scale_request(autoscaler),
            };
            demand.add_requests(scale, period);
            demand.add_requests(["statuses".to_owned()], period);
        }

        demand
    }

    /// Flyball's requests in assist mode, where it writes no status. It reads only the scale of a workload that doesn't run.
    pub(super) fn assisting(all: &[Autoscaler], runs: impl Fn(&Autoscaler) -> bool) -> Self {
        let native = all.iter().filter(|one| !one.is_twin);
        let assisted = native.filter_map(|one| Some((one, one.assisted_period?)));
        let scale_request = scale_requests(assisted.clone().map(|(one, _)| one));

        let mut demand = Self::empty(Controller::Flyball);
        for (autoscaler, period) in assisted {
            demand.add_requests(scale_request(autoscaler), period);
            if runs(autoscaler) {
                demand.add_syncs(autoscaler, period);
            }
        }

        demand
    }

    const fn empty(controller: Controller) -> Self {
        Self {
            controller,
            periods: BTreeMap::new(),
            requests: BTreeMap::new(),
        }
    }

    /// Adds an autoscaler with the requests for its metrics.
    fn add_syncs(&mut self, autoscaler: &Autoscaler, period: Duration) {
        *self.periods.entry(period).or_default() += 1;

        let metrics = autoscaler.metrics.iter().map(|of| api(of).to_owned());
        self.add_requests(metrics, period);
    }

    fn add_requests(&mut self, requests: impl IntoIterator<Item = String>, period: Duration) {
        for what in requests {
            *self.requests.entry(what).or_default() += 1.0 / period.as_secs_f64();
        }
    }

    pub(super) fn autoscalers(&self) -> usize {
        self.periods.values().sum()
    }

    /// Syncs per second.
    pub(super) fn syncs(&self) -> f64 {
        let periods = self.periods.iter();
        periods
            .map(|(period, count)| *count as f64 / period.as_secs_f64())
            .sum()
    }

    /// The most requests per second that count for one limit.
    fn busiest(&self) -> f64 {
        self.requests.values().copied().fold(0.0, f64::max)
    }

    /// How many workers wait for a response on average, if each request takes so long.
    pub(super) fn busy_workers(&self, request: Duration) -> f64 {
        self.requests.values().sum::<f64>() * request.as_secs_f64()
    }

    /// The least `--kube-api-qps` with which all syncs are on time.
    pub(super) fn needed_requests(&self) -> u32 {
        whole(self.busiest())
    }

    /// The least rate limit for some kinds of requests.
    pub(super) fn needed_for(&self, is_limited: impl Fn(&str) -> bool) -> u32 {
        let limited = self.requests.iter().filter(|(what, _)| is_limited(what));
        whole(limited.map(|(_, rate)| *rate).fold(0.0, f64::max))
    }

    /// The least `--concurrent-horizontal-pod-autoscaler-syncs`.
    pub(super) fn needed_workers(&self, request: Duration) -> u32 {
        whole(self.busy_workers(request))
    }

    /// How many autoscalers like these the limits are enough for.
    pub(super) fn fitting(&self, limits: Limits, request: Duration) -> usize {
        let by_workers = f64::from(limits.workers) / self.busy_workers(request);
        let by_requests = limits.requests / self.busiest();
        let share = if limits.requests < 0.0 {
            by_workers
        } else {
            by_workers.min(by_requests)
        };
        (share * self.autoscalers() as f64 + ROUNDING) as usize
    }
}

/// Sums of fractions such as 1/15 are not exact.
const ROUNDING: f64 = 1e-6;

/// The next whole number, at least 1.
fn whole(number: f64) -> u32 {
    (number - ROUNDING).ceil().max(1.0) as u32
}

/// Returns a function that names Flyball's request for the scale of one of these autoscalers, unless a watch reports it.
fn scale_requests<'a>(
    all: impl Iterator<Item = &'a Autoscaler>,
) -> impl Fn(&Autoscaler) -> Option<String> {
    let mut targets: BTreeMap<&str, usize> = BTreeMap::new();
    for autoscaler in all {
        *targets.entry(&autoscaler.target.1).or_default() += usize::from(can_watch(autoscaler));
    }

    move |autoscaler| {
        let kind = &autoscaler.target.1;
        let is_watched = can_watch(autoscaler) && targets[kind.as_str()] >= WATCHED_FROM;
        (!is_watched).then(|| format!("scales of {kind}"))
    }
}

fn can_watch(autoscaler: &Autoscaler) -> bool {
    let (version, kind) = &autoscaler.target;
    version.starts_with("apps/") && WATCHED.contains(&kind.as_str())
}

/// The API that has metrics of this type.
fn api(metric_type: &str) -> &'static str {
    match metric_type {
        "Pods" | "Object" => CUSTOM_METRICS,
        "External" => EXTERNAL_METRICS,
        _ => RESOURCE_METRICS,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PERIOD: Duration = Duration::from_secs(15);
    const REQUEST: Duration = Duration::from_millis(25);

    fn autoscalers(
        count: usize,
        own_seconds: Option<u64>,
        kind: &str,
        metrics: &str,
    ) -> Vec<Autoscaler> {
        let autoscaler = Autoscaler {
            own_period: own_seconds.map(Duration::from_secs),
            target: ("apps/v1".to_owned(), kind.to_owned()),
            metrics: metrics.split(' ').map(str::to_owned).collect(),
            ..Autoscaler::default()
        };
        vec![autoscaler; count]
    }

    fn requests(controller: Controller, all: &[Autoscaler]) -> String {
        let demand = Demand::new(controller, all, PERIOD);
        let requests = demand.requests.iter();
        let requests: Vec<_> = requests
            .map(|(what, rate)| format!("{what} {rate:.1}"))
            .collect();
        requests.join(", ")
    }

    #[test]
    fn each_sync_reads_the_scale_and_each_metric_and_can_write_the_status() {
        use Controller::{Flyball, Genuine};
        let few = autoscalers(15, None, "Deployment", "Resource");
        let many = autoscalers(30, None, "Deployment", "Resource Resource External");
        let others = autoscalers(30, None, "Rollout", "Object Pods");
        let fast = autoscalers(30, Some(3), "StatefulSet", "ContainerResource");
        for (controller, all, wanted) in [
            (
                Genuine,
                &few,
                "resource metrics 1.0, scales 1.0, statuses 1.0",
            ),
            (
                Flyball,
                &few,
                "resource metrics 1.0, scales of Deployment 1.0, statuses 1.0",
            ),
            (
                Genuine,
                &many,
                "external metrics 2.0, resource metrics 4.0, scales 2.0, statuses 2.0",
            ),
            (
                Flyball,
                &many,
                "external metrics 2.0, resource metrics 4.0, statuses 2.0",
            ),
            (
                Flyball,
                &others,
                "custom metrics 4.0, scales of Rollout 2.0, statuses 2.0",
            ),
            (
                Genuine,
                &fast,
                "resource metrics 2.0, scales 2.0, statuses 2.0",
            ),
            (Flyball, &fast, "resource metrics 10.0, statuses 10.0"),
        ] {
            assert_eq!(requests(controller, all), wanted);
        }
    }

    #[test]
    fn twins_are_only_synced_by_flyball() {
        let mut twins = autoscalers(2, None, "Deployment", "Resource");
        twins[0].is_twin = true;
        let counts = Controller::BOTH.map(|one| Demand::new(one, &twins, PERIOD).autoscalers());
        assert_eq!(counts, [1, 2]);
    }

    #[test]
    fn the_default_limits_are_enough_for_300_autoscalers_every_15_seconds() {
        for (count, metrics, (requests, workers), needs, fitting) in [
            (300, "Resource", (20.0, 5), (20, 2), 300),
            (1000, "Resource", (20.0, 5), (67, 5), 300),
            (1000, "Resource Resource", (20.0, 5), (134, 7), 150),
            (1, "Resource", (20.0, 5), (1, 1), 300),
            (1000, "Resource", (-1.0, 5), (67, 5), 1000),
            (1000, "Resource", (99.0, 1), (67, 5), 200),
        ] {
            let all = autoscalers(count, None, "Deployment", metrics);
            let demand = Demand::new(Controller::Genuine, &all, PERIOD);
            let needed = (demand.needed_requests(), demand.needed_workers(REQUEST));
            let limits = Limits { requests, workers };
            let found = (needed, demand.fitting(limits, REQUEST));
            assert_eq!(found, (needs, fitting), "{count} {metrics} {limits:?}");
        }
    }
}
