//! Reports autoscalers that have not finished a sync lately, in a metric and in the log: those of this controller, and twins that
//! have lost theirs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::time::UnixMs;
use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_hpa::kind::Kind;
use flyball_hpa::messages::heartbeat::Heartbeat;
use flyball_hpa::outdated::scales_nothing;
use prometheus::IntGauge;
use serde::Deserialize;
use serde_json::Value;

use super::{Loops, Parts};
use crate::cache::hpa_cache::key_of;
use crate::key::ObjectKey;

const CHECK_EVERY: Duration = Duration::from_mins(1);
const RESOURCE: &str = "horizontalpodautoscalers";

impl Parts {
    pub(super) fn report_unfinished_syncs(&self, loops: &Loops) {
        let reconciler = self.reconciler.clone();
        let monitor = self.handler.monitor.clone();
        let gates = self.config.gates;
        let default_period = self.config.sync_period;
        let mut alarm = Alarm::new(
            monitor.unsynced("late"),
            "look for errors about it or its backends in this log",
        );
        let mut deadlines = BTreeMap::<ObjectKey, UnixMs>::new();

        loops.every(CHECK_EVERY, move || {
            let now_ms = reconciler.clock.now_ms();
            let finished = monitor.take_finished();
            let earlier = std::mem::take(&mut deadlines);

            for hpa in reconciler.served() {
                let key = key_of(&hpa);
                let own_period = reconciler.cache.scaled_objects.sync_period(&hpa, gates);
                let period = own_period.unwrap_or(default_period);
                let until_ms = match earlier.get(&key) {
                    Some(until_ms) if !finished.contains(&key) => *until_ms,
                    _ => Heartbeat::new(now_ms, period).until_ms,
                };
                deadlines.insert(key, until_ms);
            }

            let late = deadlines.iter().filter(|(_, until_ms)| now_ms > **until_ms);
            alarm.set(late.map(|(key, _)| key.clone()).collect());
        });
    }

    pub(super) fn report_twins_without_controller(&self, loops: &Loops) {
        let scales_twins = self.config.mode.acts() && self.config.kinds.contains(&Kind::Twin);
        let Some(transport) = self.twin_search.clone().filter(|_| !scales_twins) else {
            return;
        };

        let clock = self.clock.clone();
        let client = ApiClient::new(
            transport,
            clock.clone(),
            self.config.rate,
            self.client_metrics.clone(),
        );
        let client = client.with_time_limit(CHECK_EVERY);
        let namespaces = self.namespaces();
        let mut alarm = Alarm::new(
            self.handler.monitor.unsynced("no-controller"),
            "no controller scales this twin: use the mode twin, or return it with `flyball adopt --to native`",
        );

        let search = async move {
            loop {
                clock.sleep(CHECK_EVERY).await;
                alarm.set(abandoned_twins(&client, &namespaces, clock.now_ms()).await);
            }
        };
        let stop = loops.stop.clone();
        loops.tasks.spawn(async move {
            stop.run_until_cancelled(search).await;
        });
    }
}

/// The autoscalers that are not synced for one cause.
struct Alarm {
    gauge: IntGauge,
    advice: &'static str,
    logged: BTreeSet<ObjectKey>,
}

impl Alarm {
    fn new(gauge: IntGauge, advice: &'static str) -> Self {
        Self {
            gauge,
            advice,
            logged: BTreeSet::new(),
        }
    }

    fn set(&mut self, unsynced: BTreeSet<ObjectKey>) {
        for hpa in unsynced.difference(&self.logged) {
            tracing::error!(%hpa, "No sync has finished for more than five minutes; {}", self.advice);
        }

        self.gauge
            .set(unsynced.len().try_into().unwrap_or(i64::MAX));
        self.logged = unsynced;
    }
}

/// The twins that have missed a heartbeat, as far as they can be listed.
async fn abandoned_twins(
    client: &ApiClient,
    namespaces: &BTreeSet<String>,
    now_ms: UnixMs,
) -> BTreeSet<ObjectKey> {
    let mut abandoned = BTreeSet::new();

    // Discovery needs no permission, so a cluster without twins sees no refused request.
    let discovery = path::group_version(Kind::Twin.group(), "v2");
    if client.object::<Value>(get(&discovery)).await.is_err() {
        return abandoned;
    }

    for namespace in namespaces {
        match abandoned_in(client, namespace, now_ms).await {
            Ok(twins) => abandoned.extend(twins),
            Err(error) => tracing::debug!(%error, namespace, "Twins can't be listed"),
        }
    }
    abandoned
}

#[derive(Deserialize)]
struct Page {
    metadata: Value,
    items: Vec<HorizontalPodAutoscaler>,
}

async fn abandoned_in(
    client: &ApiClient,
    namespace: &str,
    now_ms: UnixMs,
) -> Result<Vec<ObjectKey>, ApiError> {
    let all = path::collection(Kind::Twin.group(), "v2", namespace, RESOURCE);
    let mut abandoned = Vec::new();
    let mut token = String::new();

    loop {
        let path = path::with_query(all.clone(), &[("limit", "250"), ("continue", &token)]);
        let page: Page = client.object(get(&path)).await?;

        let missed = page
            .items
            .iter()
            .filter(|twin| !scales_nothing(twin) && Heartbeat::missed(twin, now_ms).is_some());
        abandoned.extend(missed.map(key_of));

        match page.metadata["continue"].as_str() {
            None | Some("") => return Ok(abandoned),
            Some(next) => next.clone_into(&mut token),
        }
    }
}

fn get(path: &str) -> Call<'_> {
    Call::get(
        path,
        Asked {
            resource: RESOURCE,
            name: "",
        },
    )
}
