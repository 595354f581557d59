//! The objects of one kind in memory, and how they are downloaded.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use flyball_api::selector::Labels;
use flyball_api::wire::nullable;
use flyball_client::api_error::ApiError;
use flyball_client::path::with_query;
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;
use tokio_util::task::AbortOnDropHandle;

use super::failure::Failure;
use super::kind::Kind;
use super::trimmed::Trim;
use crate::client::Cluster;

/// The number of objects in a page, as in kubectl.
const PAGE: usize = 500;

/// Says whether an object is needed.
pub(super) type Filter<'a> = &'a (dyn Fn(&Metadata) -> bool + Sync);

/// What an object is found by.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Metadata {
    pub(super) name: String,
    pub(super) namespace: String,
    pub(super) resource_version: String,
    #[serde(deserialize_with = "nullable")]
    pub(super) labels: Labels,
    uid: String,
}

impl Metadata {
    pub(super) fn of(object: &str) -> serde_json::Result<Self> {
        #[derive(Deserialize)]
        struct Head {
            metadata: Metadata,
        }

        serde_json::from_str(object).map(|head: Head| head.metadata)
    }
}

/// An object stays JSON text until it is used, which takes a tenth of the memory.
pub(super) struct Object {
    pub(super) metadata: Metadata,
    kind: Arc<Kind>,
    json: Box<str>,
}

impl Object {
    /// Whether its JSON has this text anywhere. That is much cheaper than [`Self::value`].
    pub(super) fn has_text(&self, text: &str) -> bool {
        self.json.contains(text)
    }

    pub(super) fn value(&self) -> Value {
        let mut object = Value::Object(serde_json::from_str(&self.json).unwrap_or_default());
        object["apiVersion"] = self.kind.api_version().into();
        object["kind"] = self.kind.name.as_ref().into();
        object
    }
}

/// An object that exists.
#[derive(Clone)]
pub(super) struct Entry {
    pub(super) uid: String,
    /// `None` if it is not needed.
    pub(super) object: Option<Arc<Object>>,
}

/// Objects by namespace and name.
#[derive(Clone)]
pub(super) struct List {
    pub(super) kind: Arc<Kind>,
    /// The resourceVersion from which a watch continues.
    pub(super) version: String,
    /// `None` if the objects stay whole.
    trim: Option<Trim>,
    entries: BTreeMap<String, BTreeMap<String, Entry>>,
}

/// One response to a list.
#[derive(Deserialize)]
pub(super) struct Page<'a> {
    #[serde(default, deserialize_with = "nullable")]
    metadata: PageMetadata,
    #[serde(borrow, default, deserialize_with = "nullable")]
    pub(super) items: Vec<&'a RawValue>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct PageMetadata {
    resource_version: String,
    #[serde(rename = "continue", deserialize_with = "nullable")]
    token: String,
    remaining_item_count: Option<usize>,
}

impl List {
    pub(super) fn new(kind: &Kind, trim: Option<Trim>) -> Self {
        Self {
            kind: Arc::new(kind.clone()),
            version: String::new(),
            trim,
            entries: BTreeMap::new(),
        }
    }

    /// Adds the objects at `path`. Returns `None` if the server says that they are more than `length_max`; learning that costs one object.
    pub(super) async fn download(
        mut self,
        cluster: &Cluster,
        path: &str,
        length_max: Option<usize>,
        is_needed: Filter<'_>,
    ) -> Result<Option<Self>, Failure> {
        let mut limit = length_max;
        let first_size = if limit.is_some() { 1 } else { PAGE };
        let mut next = Some(request_page(cluster, path, first_size, ""));

        while let Some(request) = next.take() {
            let body = request.await.map_err(|error| Failure {
                code: None,
                message: error.to_string(),
            })??;
            let Page { metadata, items } = serde_json::from_slice(&body)?;
            if limit
                .take()
                .is_some_and(|limit| metadata.remaining_item_count > Some(limit))
            {
                return Ok(None);
            }

            // The server works on the next page while this one is parsed.
            if !metadata.token.is_empty() {
                next = Some(request_page(cluster, path, PAGE, &metadata.token));
            }

            self.version = metadata.resource_version;
            for item in items {
                self.insert(item.get(), is_needed)?;
            }
        }
        Ok(Some(self))
    }

    /// Adds or replaces an object, and returns it if it is needed.
    pub(super) fn insert(
        &mut self,
        json: &str,
        is_needed: Filter<'_>,
    ) -> serde_json::Result<Option<Arc<Object>>> {
        let metadata = Metadata::of(json)?;
        let namespace = metadata.namespace.clone();
        let name = metadata.name.clone();
        let uid = metadata.uid.clone();

        let mut object = None;
        if is_needed(&metadata) {
            let json = match self.trim {
                Some(trim) => trim(json)?.to_string().into(),
                None => json.into(),
            };
            let kind = self.kind.clone();
            object = Some(Arc::new(Object {
                metadata,
                kind,
                json,
            }));
        }

        let entry = Entry {
            uid,
            object: object.clone(),
        };
        self.entries
            .entry(namespace)
            .or_default()
            .insert(name, entry);
        Ok(object)
    }

    pub(super) fn remove(&mut self, object: &Metadata) {
        if let Some(entries) = self.entries.get_mut(&object.namespace) {
            entries.remove(&object.name);
        }
    }

    pub(super) fn entry(&self, namespace: &str, name: &str) -> Option<&Entry> {
        self.entries.get(namespace)?.get(name)
    }

    /// All names of a namespace, in order.
    pub(super) fn entries(
        &self,
        namespace: &str,
    ) -> impl Iterator<Item = (&String, &Entry)> + use<'_> {
        self.entries.get(namespace).into_iter().flatten()
    }

    /// The needed objects of a namespace, by name.
    pub(super) fn objects(&self, namespace: &str) -> impl Iterator<Item = &Arc<Object>> + use<'_> {
        self.entries(namespace)
            .filter_map(|(_, entry)| entry.object.as_ref())
    }

    /// The needed objects of all namespaces.
    pub(super) fn all(&self) -> impl Iterator<Item = &Arc<Object>> {
        self.entries
            .keys()
            .flat_map(|namespace| self.objects(namespace))
    }
}

fn request_page(
    cluster: &Cluster,
    path: &str,
    size: usize,
    token: &str,
) -> AbortOnDropHandle<Result<Bytes, ApiError>> {
    let cluster = cluster.clone();
    let path = with_query(
        path.to_owned(),
        &[("limit", &size.to_string()), ("continue", token)],
    );

    AbortOnDropHandle::new(tokio::spawn(async move { cluster.bytes(&path).await }))
}
