//! The two rate limits of syncs, and which one applies to a request.
//!
//! Priority and Fairness protects the API server. It doesn't protect a metrics adapter or the queues behind KEDA, so those can
//! have a lower limit.

use flyball_client::api_client::Rate;

use crate::schedule::lanes::{Backend, MetricsApi};

/// A rate limit, named after its flag.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RateLimit {
    KubeApi,
    Adapter,
}

impl RateLimit {
    pub(crate) const ALL: [Self; 2] = [Self::KubeApi, Self::Adapter];

    /// The flag without its dashes.
    pub(crate) fn flag(self) -> &'static str {
        match self {
            Self::KubeApi => "kube-api-qps",
            Self::Adapter => "adapter-qps",
        }
    }

    /// The value of the Helm chart that sets the flag.
    pub(crate) fn chart_value(self) -> &'static str {
        match self {
            Self::KubeApi => "requestsPerSecond.apiServer",
            Self::Adapter => "requestsPerSecond.adapters",
        }
    }
}

/// The values of both limits.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Rates {
    pub(crate) kube_api: Rate,
    /// `None` if `kube_api` applies to adapters, too.
    pub(crate) adapter: Option<Rate>,
}

impl Rates {
    /// The limit for requests to a backend, and its value.
    pub(crate) fn of(self, backend: &Backend) -> (RateLimit, Rate) {
        match backend.adapter().and(self.adapter) {
            Some(rate) => (RateLimit::Adapter, rate),
            None => (RateLimit::KubeApi, self.kube_api),
        }
    }
}

/// How long one sync has waited for each limit and for spare capacity, in milliseconds.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Throttled {
    limits_ms: [i64; 2],
    yielding_ms: i64,
    /// An adapter that it has needed, if that was busy.
    busy_adapter: Option<MetricsApi>,
}

impl Throttled {
    pub(crate) fn add(&mut self, limit: RateLimit, waited_ms: i64) {
        self.limits_ms[limit as usize] += waited_ms;
    }

    pub(crate) fn add_yielding(&mut self, waited_ms: i64) {
        self.yielding_ms += waited_ms;
    }

    pub(crate) fn note_adapter(&mut self, api: MetricsApi, is_busy: bool) {
        self.busy_adapter = self.busy_adapter.or_else(|| is_busy.then_some(api));
    }

    pub(crate) const fn busy_adapter(self) -> Option<MetricsApi> {
        self.busy_adapter
    }

    pub(crate) const fn yielding_ms(self) -> i64 {
        self.yielding_ms
    }

    pub(crate) fn total_ms(self) -> i64 {
        self.limits_ms.iter().sum::<i64>() + self.yielding_ms
    }

    /// Whether the wait for spare capacity explains at least half of a delay.
    pub(crate) const fn has_yielded_for(self, late_ms: i64) -> bool {
        2 * self.yielding_ms >= late_ms
    }

    /// The limit that explains at least half of a delay, if one does.
    pub(crate) fn cause_of(self, late_ms: i64) -> Option<RateLimit> {
        let waited_ms = |limit: &RateLimit| self.limits_ms[*limit as usize];
        let longest = RateLimit::ALL.into_iter().max_by_key(waited_ms);
        longest.filter(|limit| 2 * waited_ms(limit) >= late_ms)
    }
}
