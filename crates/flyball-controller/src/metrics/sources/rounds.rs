//! The loop of a source that scrapes pods. Each pod has at most one request in progress, and waits for no other pod.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use flyball_series::plan::Plan;
use flyball_series::source::Pods;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;

use super::catalog::Entry;
use super::findings::Findings;
use super::findings::pods::PodsFindings;
use super::http::Link;
use super::{Shared, lock};

/// The time until the scrape that confirms a jump. Readers still wait for the round then.
const CONFIRM_AFTER: Duration = Duration::from_millis(150);

/// The name and the UID of a pod.
type PodId = (Arc<str>, Arc<str>);

/// `None` while a request is in progress.
type Links = BTreeMap<PodId, Option<Link>>;

/// Never returns.
pub(super) async fn run(shared: &Shared, entry: &Entry, pods: &Pods, plan: &Plan) {
    let mut links = Links::new();
    let mut requests = FuturesUnordered::new();
    let scrape = |(pod, mut link, address): (PodId, Link, SocketAddr), round| async move {
        for is_last in [false, true] {
            let sent_ms = shared.clock.now_ms();
            let request = link.scrape(shared, address, pods.path(), plan);
            let result = shared.in_time(request).await;
            let received_ms = shared.clock.now_ms();
            let needs_confirmation = match &mut *lock(&entry.findings) {
                Findings::Pods(found) => {
                    found.add(&pod.0, &pod.1, plan, result, sent_ms, received_ms)
                }
                _ => false,
            };
            if is_last || !needs_confirmation {
                break;
            }
            shared.clock.sleep(CONFIRM_AFTER).await;
        }

        entry.pacer.finish(round);
        (pod, link)
    };

    loop {
        tokio::select! {
            biased;
            Some((pod, link)) = requests.next() => {
                if let Some(place @ None) = links.get_mut(&pod) {
                    *place = Some(link);
                }
            }
            () = entry.pacer.due(&shared.clock) => {
                let due = select(shared, entry, pods, &mut links);
                let round = entry.pacer.begin(shared.clock.now_ms(), due.len());
                requests.extend(due.into_iter().map(|one| scrape(one, round)));
            }
        }
    }
}

/// Brings links and findings in line with the pods that run now, and takes out the links for this round.
fn select(
    shared: &Shared,
    entry: &Entry,
    pods: &Pods,
    links: &mut Links,
) -> Vec<(PodId, Link, SocketAddr)> {
    let targets = shared
        .pods()
        .targets(&entry.source.metadata.namespace, &entry.selector);
    let mut before = std::mem::take(links);
    let mut due = Vec::new();
    let running = targets.iter().filter_map(|target| {
        let address = target.address(pods.port.as_ref()?, shared.settings.host_network)?;
        let pod = (target.name.clone(), target.uid.clone());
        let mut link = before.remove(&pod).unwrap_or_else(|| Some(Link::default()));
        if let Ok(address) = address {
            due.extend(link.take().map(|link| (pod.clone(), link, address)));
        }
        links.insert(pod, link);
        Some((&**target, address.err()))
    });

    let mut findings = lock(&entry.findings);
    if !matches!(*findings, Findings::Pods(_)) {
        *findings = Findings::Pods(PodsFindings::default());
    }
    if let Findings::Pods(found) = &mut *findings {
        let now_ms = shared.clock.now_ms();
        found.begin_round(running, &entry.source, entry.since_ms(now_ms), now_ms);

        // The next response must arrive while the last value is still kept.
        let rest_max_ms = if entry.pacer.is_forced() {
            0
        } else {
            shared.settings.keep.as_millis() as i64 / 2
        };
        let resting = due.extract_if(.., |((name, _), ..)| !found.is_due(name, rest_max_ms));
        links.extend(resting.map(|(pod, link, _)| (pod, Some(link))));
    }
    due
}
