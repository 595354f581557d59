//! When marks are removed: if no scale-down has wanted them for a while, as after a scale-down that
//! was given up or after a crash, and when the controller stops.

use std::collections::BTreeSet;
use std::time::Duration;

use flyball_api::protobuf::{self, Malformed};
use flyball_client::api_client::Rate;
use flyball_client::path;
use futures::future::join_all;
use tokio_util::sync::CancellationToken;

use super::pods::{Annotated, MARK};
use super::{HEAD_START, MARK_LIFE, Mark, Marker};
use crate::cache::watch::{Change, FromProtobuf, Sink, Source, Watched};
use crate::sync::gather::Gatherer;

const EVERY: Duration = Duration::from_secs(10);
/// A stop may take only ten seconds, and the usual limit allows only 200 writes in that time.
const LAST_RATE: Rate = Rate {
    per_second: 200.0,
    burst: 200,
};

impl Marker {
    /// Finds the marks of earlier leaders in these namespaces (empty: in all), and removes marks until the controller stops.
    pub(crate) async fn sweep(self, namespaces: BTreeSet<String>, rate: Rate, gatherer: Gatherer) {
        let stop = self.stop.clone();
        // With a limit of its own, so that no scale-down waits for it.
        let client = self.client.with_rate(rate);
        let finds = namespaces.iter().filter(|_| self.may_mark);
        let finds = finds.map(|namespace| {
            let pods = path::collection("", "v1", namespace, "pods");
            let source = Source::new(client.clone(), self.clock.clone(), pods, "pods");
            let listed = stop.child_token();
            source.run(Finder(self.clone(), listed.clone()), listed)
        });
        let removals = async {
            while !stop.is_cancelled() {
                self.clock.sleep(EVERY).await;
                let now = self.clock.elapsed();
                self.state().ahead.retain(|_, next| now < *next);
                self.state().loads.retain(|_, memory| memory.is_needed(now));
                self.unmark(&client, &gatherer, now).await;
            }
        };
        tokio::select! {
            biased;
            () = stop.cancelled() => {}
            _ = futures::future::join(join_all(finds), removals) => {}
        }
    }

    /// Called after the last sync. There may be no next leader that would remove the marks.
    pub(crate) async fn finish(&self, gatherer: &Gatherer) {
        if self.state().marked.is_empty() {
            return;
        }
        // Writes that the stop has cancelled may still be on their way.
        self.clock.sleep(HEAD_START).await;
        let client = self.client.with_rate(LAST_RATE);
        self.unmark(&client, gatherer, Duration::MAX).await;
    }

    /// Remembers a mark. It stays for the usual time, because its step may have been made a moment ago.
    fn note(&self, pod: (String, String)) {
        let until = self.clock.elapsed() + MARK_LIFE;
        let mut state = self.state();
        let target = None;
        state
            .marked
            .entry(pod)
            .or_insert(Mark { until, target })
            .until = until;
    }
}

/// Namespace and name of a pod, if it has a mark.
struct MarkedPod(Option<(String, String)>);

impl Watched for MarkedPod {
    const FROM_PROTOBUF: Option<FromProtobuf<Self>> = Some(from_protobuf);

    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        let Annotated { metadata } = serde_json::from_str(json)?;
        let has_mark = metadata.annotations.contains_key(MARK);
        Ok(Self(
            has_mark.then_some((metadata.namespace, metadata.name)),
        ))
    }
}

/// The numbers are those of `ObjectMeta`: name 1, namespace 3, annotations 12.
fn from_protobuf(pod: &[u8]) -> Result<MarkedPod, Malformed> {
    let metadata = protobuf::bytes(pod, 1)?;
    for annotation in protobuf::repeated(metadata, 12) {
        if protobuf::text(annotation?, 1)? == MARK {
            let text = |number| protobuf::text(metadata, number).map(str::to_owned);
            return Ok(MarkedPod(Some((text(3)?, text(1)?))));
        }
    }
    Ok(MarkedPod(None))
}

/// Notes the marks in one list, and then ends its source.
struct Finder(Marker, CancellationToken);

impl Sink<MarkedPod> for Finder {
    fn take(&mut self, change: Change<MarkedPod>, _version: &str) {
        if let Change::Replaced(mut pods) = change {
            self.take_early(&mut pods);
            self.1.cancel();
        }
    }

    fn take_early(&mut self, pods: &mut Vec<MarkedPod>) {
        for pod in pods.drain(..).filter_map(|MarkedPod(pod)| pod) {
            self.0.note(pod);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A short field with a text or a message.
    fn field(number: u8, content: &[u8]) -> Vec<u8> {
        [&[number << 3 | 2, content.len() as u8], content].concat()
    }

    #[test]
    fn a_mark_is_found_in_protobuf() {
        for (annotation, expected) in [(MARK, Some(("shop".into(), "web".into()))), ("team", None)]
        {
            let annotation = [field(1, annotation.as_bytes()), field(2, b"-1")].concat();
            let metadata = [field(1, b"web"), field(3, b"shop"), field(12, &annotation)];
            assert_eq!(
                from_protobuf(&field(1, &metadata.concat())).unwrap().0,
                expected
            );
        }
    }
}
