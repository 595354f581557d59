//! The requests of one reading for stored objects. It chooses between one list of a kind and a small request for each
//! autoscaler. Both give the same objects in the same form, so no verdict depends on that choice.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use flyball_api::selector::Selector;
use flyball_client::path::{segment, with_query};
use serde_json::Value;
use tokio::sync::{OnceCell, Semaphore};

use super::Reader;
use super::failure::{Failure, in_time};
use super::kind::{Kind, PODS};
use super::list::{Filter, List, Object};
use super::watch::WatchedList;
use crate::client::Cluster;

/// **Bound:** requests at the same time. Up to this many autoscalers, each gets its own requests.
const AT_ONCE: usize = 16;
/// A list with more objects for each autoscaler costs more than their own requests, although those are not compressed.
const OBJECTS_FOR_EACH: usize = 10;
/// The same for pods, of which each autoscaler needs several.
const PODS_FOR_EACH: usize = 100;
/// **Bound:** open watches. A connection has room for about 100 requests.
const WATCHES_MAX: usize = 24;

pub(super) type Listed = Result<Arc<List>, Failure>;

pub(super) struct Requests<'a> {
    pub(super) reader: &'a Reader,
    /// The namespace of all autoscalers; empty if they are in several.
    pub(super) scope: &'a str,
    slots: Semaphore,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The kinds that were listed for the whole scope.
    whole: BTreeMap<Kind, Arc<List>>,
    /// Smaller lists, by their path.
    parts: BTreeMap<String, Arc<OnceCell<Listed>>>,
    /// The kinds that are not installed, or for which the server does not respond.
    hopeless: BTreeMap<Kind, Failure>,
    /// The watches that this reading has used, by their path.
    watches: BTreeMap<String, Arc<WatchedList>>,
}

impl<'a> Requests<'a> {
    pub(super) fn new(reader: &'a Reader, scope: &'a str) -> Self {
        Self {
            reader,
            scope,
            slots: Semaphore::new(AT_ONCE),
            state: Mutex::default(),
        }
    }

    pub(super) const fn cluster(&self) -> &'a Cluster {
        &self.reader.cluster
    }

    /// The watches for the next reading.
    pub(super) fn into_watches(self) -> BTreeMap<String, Arc<WatchedList>> {
        std::mem::take(&mut self.state().watches)
    }

    /// Lists a kind for the whole scope, if that is cheaper than requests for this many autoscalers. Later requests are
    /// answered from that list.
    pub(super) async fn list_if_cheaper(
        &self,
        kind: &Kind,
        autoscalers: usize,
        is_needed: Filter<'_>,
    ) -> Option<Arc<List>> {
        if autoscalers <= AT_ONCE {
            return None;
        }

        let for_each = if *kind == PODS {
            PODS_FOR_EACH
        } else {
            OBJECTS_FOR_EACH
        };
        let length_max = kind.is_counted().then_some(autoscalers * for_each);
        self.list_whole(kind, length_max, is_needed).await.ok()?
    }

    /// Lists a kind for the whole scope; `None` if it has more objects than `length_max`.
    pub(super) async fn list_whole(
        &self,
        kind: &Kind,
        length_max: Option<usize>,
        is_needed: Filter<'_>,
    ) -> Result<Option<Arc<List>>, Failure> {
        let path = kind.path(self.scope);
        let list = self.list_at(kind, &path, length_max, is_needed).await;

        // The server may only have given up because of the size.
        if list.as_ref().is_err_and(Failure::is_silence) {
            self.state().hopeless.remove(kind);
        }

        let list = list?;
        if let Some(list) = &list {
            self.watch(&path, list);
            self.state().whole.insert(kind.clone(), list.clone());
        }
        Ok(list)
    }

    /// A list with at least the objects of a namespace that match a selector.
    pub(super) async fn list(&self, kind: &Kind, namespace: &str, selector: &Selector) -> Listed {
        if let Some(list) = self.state().whole.get(kind) {
            return Ok(list.clone());
        }

        let path = with_query(
            kind.path(namespace),
            &[("labelSelector", &selector.to_string())],
        );
        let download = async {
            let list = self.list_at(kind, &path, None, &|_| true).await?;
            let list = list.unwrap_or_else(|| Arc::new(self.empty(kind)));

            // Even one workload can have a thousand pods.
            if *kind == PODS {
                self.watch(&path, &list);
            }
            Ok(list)
        };

        let part = self.state().parts.entry(path.clone()).or_default().clone();
        part.get_or_init(|| download).await.clone()
    }

    /// One object; `None` if it doesn't exist.
    pub(super) async fn get(
        &self,
        kind: &Kind,
        namespace: &str,
        name: &str,
    ) -> Result<Option<Arc<Object>>, Failure> {
        if let Some(list) = self.state().whole.get(kind) {
            match list.entry(namespace, name) {
                None => return Ok(None),
                Some(entry) if entry.object.is_some() => return Ok(entry.object.clone()),
                Some(_) => {}
            }
        }

        match self.json(kind, namespace, &segment(name)).await {
            Ok(object) => Ok(self.empty(kind).insert(&object.to_string(), &|_| true)?),
            Err(failure) if failure.is_not_found() => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// The scale subresource of an object.
    pub(super) async fn scale(
        &self,
        kind: &Kind,
        namespace: &str,
        name: &str,
    ) -> Result<Value, Failure> {
        self.json(kind, namespace, &format!("{}/scale", segment(name)))
            .await
    }

    /// Whether the server may have a kind. It also refuses to list one that is not installed.
    pub(super) async fn may_have(&self, kind: &Kind) -> bool {
        kind.group().is_empty()
            || !matches!(
                self.cluster().mapping(kind.group(), &kind.name).await,
                Ok(None)
            )
    }

    async fn json(&self, kind: &Kind, namespace: &str, rest: &str) -> Result<Value, Failure> {
        let path = format!("{}/{rest}", kind.path(namespace));
        let request = in_time(self.cluster(), self.cluster().get(&path));
        self.send(kind, Box::pin(request)).await
    }

    async fn list_at(
        &self,
        kind: &Kind,
        path: &str,
        length_max: Option<usize>,
        is_needed: Filter<'_>,
    ) -> Result<Option<Arc<List>>, Failure> {
        if let Some(watch) = self.reader.watches.get(path)
            && let Some(list) = watch.current()
        {
            self.state().watches.insert(path.to_owned(), watch.clone());
            return Ok(Some(list));
        }

        // A later reading can have other autoscalers, which need other objects.
        let is_kept: Filter<'_> = if self.reader.keeps_watching {
            &|_| true
        } else {
            is_needed
        };
        let download = self
            .empty(kind)
            .download(self.cluster(), path, length_max, is_kept);
        let list = self.send(kind, Box::pin(download)).await;

        if let Err(failure) = &list
            && failure.is_not_found()
        {
            self.state().hopeless.insert(kind.clone(), failure.clone());
        }
        Ok(list?.map(Arc::new))
    }

    async fn send<T>(
        &self,
        kind: &Kind,
        request: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let _slot = self.slots.acquire().await;
        if let Some(failure) = self.state().hopeless.get(kind) {
            return Err(failure.clone());
        }

        let result = self.cluster().waits.during(&kind.resource, request).await;
        if let Err(failure) = &result
            && failure.is_silence()
        {
            self.state().hopeless.insert(kind.clone(), failure.clone());
        }
        result
    }

    /// Keeps a list current for the next reading, if there will be one.
    fn watch(&self, path: &str, list: &Arc<List>) {
        let watches = &mut self.state().watches;
        if !self.reader.keeps_watching || list.kind.changes_often() || watches.len() >= WATCHES_MAX
        {
            return;
        }

        let start = || Arc::new(WatchedList::start(self.cluster(), path, list.clone()));
        watches.entry(path.to_owned()).or_insert_with(start);
    }

    fn empty(&self, kind: &Kind) -> List {
        List::new(kind, self.reader.trimming.of(kind))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
