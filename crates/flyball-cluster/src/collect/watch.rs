//! Keeps a list current with a watch. After any error the list is given up, and the next reading downloads it again.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_client::path::with_query;
use http_body_util::BodyExt as _;
use serde::Deserialize;
use serde_json::value::RawValue;
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;

use super::list::{List, Metadata};
use crate::client::Cluster;

/// The server ends each watch after this time. That shows that the connection still works.
const SECONDS: &str = "60";
/// A watch that is still open by then has stalled.
const WATCH_MAX: Duration = Duration::from_secs(75);
/// A watch that ends sooner has failed. Otherwise, requests could follow each other without a pause.
const WATCH_MIN: Duration = Duration::from_secs(1);
/// **Bound:** the size of one event, in bytes.
const EVENT_MAX: usize = 32 << 20;

/// A list that follows the cluster until this is dropped.
pub(super) struct WatchedList {
    list: SharedList,
    task: AbortOnDropHandle<Option<()>>,
}

/// A reading gets the inner `Arc`, so later changes don't affect it.
#[derive(Clone)]
struct SharedList {
    objects: Arc<Mutex<Arc<List>>>,
    /// Whether the server has ever responded to the watch. Some proxies hold that response back.
    has_opened: Arc<AtomicBool>,
}

#[derive(Deserialize)]
struct Event<'a> {
    r#type: &'a str,
    object: &'a RawValue,
}

impl WatchedList {
    pub(super) fn start(cluster: &Cluster, path: &str, list: Arc<List>) -> Self {
        let list = SharedList {
            objects: Arc::new(Mutex::new(list)),
            has_opened: Arc::default(),
        };
        let task = tokio::spawn(list.clone().follow(cluster.clone(), path.to_owned()));

        Self {
            list,
            task: AbortOnDropHandle::new(task),
        }
    }

    /// The present objects; `None` if the watch does not work.
    pub(super) fn current(&self) -> Option<Arc<List>> {
        let works = self.list.has_opened.load(Ordering::Relaxed) && !self.task.is_finished();
        works.then(|| self.list.lock().clone())
    }
}

impl SharedList {
    fn lock(&self) -> MutexGuard<'_, Arc<List>> {
        self.objects.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn follow(self, cluster: Cluster, path: String) -> Option<()> {
        loop {
            let started = cluster.clock.elapsed();
            timeout(WATCH_MAX, self.watch(&cluster, &path))
                .await
                .ok()??;

            if cluster.clock.elapsed() < started + WATCH_MIN {
                return None;
            }
        }
    }

    /// Applies the events of one watch; `None` if it fails.
    async fn watch(&self, cluster: &Cluster, path: &str) -> Option<()> {
        let version = self.lock().version.clone();
        let query = [
            ("watch", "true"),
            ("allowWatchBookmarks", "true"),
            ("resourceVersion", &version),
            ("timeoutSeconds", SECONDS),
        ];
        let mut body = cluster
            .stream(&with_query(path.to_owned(), &query))
            .await
            .ok()?;
        self.has_opened.store(true, Ordering::Relaxed);

        let mut line = Vec::new();
        while let Some(frame) = body.frame().await {
            let data = frame.ok()?.into_data().unwrap_or_default();

            for part in data.split_inclusive(|byte| *byte == b'\n') {
                line.extend_from_slice(part);
                if part.ends_with(b"\n") {
                    self.apply(&std::mem::take(&mut line))?;
                }
            }
            if line.len() > EVENT_MAX {
                return None;
            }
        }
        line.is_empty().then_some(())
    }

    fn apply(&self, line: &[u8]) -> Option<()> {
        let event: Event<'_> = serde_json::from_slice(line).ok()?;
        let metadata = Metadata::of(event.object.get()).ok()?;

        let mut shared = self.lock();
        let list = Arc::make_mut(&mut shared);
        match event.r#type {
            "ADDED" | "MODIFIED" => drop(list.insert(event.object.get(), &|_| true).ok()?),
            "DELETED" => list.remove(&metadata),
            "BOOKMARK" => {}
            _ => return None,
        }

        list.version = metadata.resource_version;
        Some(())
    }
}
