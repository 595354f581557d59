//! The history of a fake cluster, and the watches that follow it.

use std::collections::BTreeSet;
use std::fmt::Display;

use bytes::Bytes;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};

use crate::Request;

/// One change of an object.
#[derive(Clone, Debug)]
pub struct Change {
    /// The resource as it is named in paths, such as `pods`.
    pub resource: &'static str,
    /// The resourceVersion. The first change has 1.
    pub version: usize,
    pub(crate) event: Bytes,
}

/// The changes that one watch has yet to send to its client.
#[derive(Debug)]
pub struct Watch(pub(crate) UnboundedReceiver<Change>);

/// All changes so far. A watch can start at any version since the last [`Changes::compact`].
#[derive(Debug, Default)]
pub struct Changes {
    log: Vec<Change>,
    /// The number of changes before those in the log.
    compacted: usize,
    watchers: Vec<Watcher>,
    /// The resources whose watches get nothing at present.
    stalled: BTreeSet<&'static str>,
}

#[derive(Debug)]
struct Watcher {
    resource: String,
    /// The version up to which it has got the changes.
    version: usize,
    sender: UnboundedSender<Change>,
}

impl Changes {
    /// The version of the last change.
    pub fn version(&self) -> usize {
        self.compacted + self.log.len()
    }

    /// The version that the next change will have.
    pub fn next_version(&self) -> usize {
        self.version() + 1
    }

    /// The changes after `version`, oldest first.
    pub fn after(&self, version: usize) -> &[Change] {
        let known = version.saturating_sub(self.compacted);
        self.log.get(known..).unwrap_or_default()
    }

    /// Frees the memory of all changes so far. A watch that is stalled or closed at this moment misses them.
    pub fn compact(&mut self) {
        self.compacted = self.version();
        self.log = Vec::new();
    }

    /// Adds a change of a type such as `MODIFIED`. `object` is one line of JSON, and must have [`Self::next_version`].
    pub fn publish(&mut self, resource: &'static str, event_type: &str, object: impl Display) {
        self.log.push(Change {
            resource,
            version: self.next_version(),
            event: event(event_type, object),
        });
        self.send();
    }

    /// Opens a watch of all objects of the request's resource, from the request's resourceVersion on.
    pub fn watch(&mut self, request: &Request) -> Watch {
        let version = request
            .parameter("resourceVersion")
            .and_then(|text| text.parse().ok());
        let (sender, receiver) = unbounded_channel();

        self.watchers.push(Watcher {
            resource: request.resource().to_owned(),
            version: version.unwrap_or(0),
            sender,
        });
        self.send();

        Watch(receiver)
    }

    /// Keeps the watches of `resource` open, but sends them nothing until [`Self::resume`].
    pub fn stall(&mut self, resource: &'static str) {
        self.stalled.insert(resource);
    }

    /// Lets the watches of `resource` catch up.
    pub fn resume(&mut self, resource: &str) {
        self.stalled.remove(resource);
        self.send();
    }

    /// Ends the open watches of `resource`.
    pub fn close(&mut self, resource: &str) {
        self.watchers.retain(|watcher| watcher.resource != resource);
    }

    /// Sends each watch what it lacks, and forgets those that the client has closed.
    fn send(&mut self) {
        self.watchers.retain_mut(|watcher| {
            if self.stalled.contains(watcher.resource.as_str()) {
                return true;
            }

            let known = watcher.version.saturating_sub(self.compacted);
            let news = self.log.iter().skip(known);
            watcher.version = self.compacted + self.log.len();

            news.filter(|change| change.resource == watcher.resource)
                .all(|change| watcher.sender.send(change.clone()).is_ok())
        });
    }
}

/// One line in the body of a watch.
pub(crate) fn event(event_type: &str, object: impl Display) -> Bytes {
    format!("{{\"type\":\"{event_type}\",\"object\":{object}}}\n").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn versions(watch: &mut Watch) -> Vec<usize> {
        let changes = std::iter::from_fn(|| watch.0.try_recv().ok());
        changes.map(|change| change.version).collect()
    }

    #[test]
    fn a_watch_starts_at_its_version_stalls_catches_up_and_ends() {
        let mut changes = Changes::default();
        for resource in ["pods", "deployments", "pods"] {
            changes.publish(resource, "ADDED", "{}");
        }

        let mut watch = changes.watch(&Request {
            method: http::Method::GET,
            body: serde_json::Value::Null,
            sent: std::time::Duration::ZERO,
            uri: "/api/v1/pods?watch=true&resourceVersion=1".parse().unwrap(),
        });
        assert_eq!(versions(&mut watch), [3]);

        changes.stall("pods");
        changes.publish("pods", "DELETED", "{}");
        assert!(watch.0.is_empty());

        changes.resume("pods");
        assert_eq!(versions(&mut watch), [4]);

        changes.close("pods");
        assert!(watch.0.is_closed());
    }
}
