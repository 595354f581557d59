//! Reads and writes the text of one ConfigMap of the history, within a time limit. Its labels and annotations may be those of a
//! chart, and must stay.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use flyball_client::api_client::{ApiClient, Call};
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_clock::Clock;
use http::Method;
use serde::Deserialize;
use serde_json::json;

use crate::config::HistoryPlace;

const KEY: &str = "history.json";
/// Syncs wait for a read or a write, with all its attempts.
const TIME_LIMIT: Duration = Duration::from_secs(5);
const ATTEMPTS: u32 = 3;
const READ_AGAIN_AFTER: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) struct ConfigMap {
    client: ApiClient,
    clock: Clock,
    namespace: String,
    name: String,
    /// Each write names the version before it, so that one that arrives late changes nothing. `None` if it is not known.
    version: Option<String>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Object {
    metadata: Meta,
    data: BTreeMap<String, String>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Meta {
    resource_version: String,
}

impl ConfigMap {
    pub(super) fn new(client: ApiClient, clock: Clock, place: &HistoryPlace, number: u64) -> Self {
        Self {
            client,
            clock,
            namespace: place.namespace.clone(),
            name: format!("{}-{number}", place.name),
            version: None,
        }
    }

    /// The text; empty if there is none.
    pub(super) async fn read(&mut self) -> Result<String, String> {
        let clock = self.clock.clone();
        let attempts = async {
            for _ in 1..ATTEMPTS {
                match self.get().await {
                    Err(error) if error.code() != Some(403) => clock.sleep(READ_AGAIN_AFTER).await,
                    result => return result,
                }
            }
            self.get().await
        };
        let read = limited(&clock, attempts).await;
        read.map_err(|why| format!("{self} can't be read: {why}"))
    }

    pub(super) async fn write(&mut self, text: &str) -> Result<(), String> {
        let clock = self.clock.clone();
        let attempts = async {
            for _ in 1..ATTEMPTS {
                match self.put(text).await {
                    Err(error) if matches!(error.code(), Some(404 | 409)) => {}
                    result => return result,
                }
            }
            self.put(text).await
        };
        let written = limited(&clock, attempts).await;
        written.map_err(|why| format!("{self} can't be written: {why}"))
    }

    async fn get(&mut self) -> Result<String, ApiError> {
        match self.send(Method::GET, None).await {
            Ok(mut object) => Ok(object.data.remove(KEY).unwrap_or_default()),
            Err(error) if error.is_not_found() => Ok(String::new()),
            Err(error) => Err(error),
        }
    }

    async fn put(&mut self, text: &str) -> Result<(), ApiError> {
        if self.version.is_none() {
            self.get().await?;
        }
        let (method, content_type, metadata) = match self.version.take() {
            Some(version) => (
                Method::PATCH,
                "application/merge-patch+json",
                json!({"resourceVersion": version}),
            ),
            None => (Method::POST, "application/json", json!({"name": self.name})),
        };
        let object = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {KEY: text}});
        let body = (content_type, object.to_string().into_bytes());
        self.send(method, Some(body)).await.map(drop)
    }

    async fn send(
        &mut self,
        method: Method,
        body: Option<(&'static str, Vec<u8>)>,
    ) -> Result<Object, ApiError> {
        let mut path = path::collection("", "v1", &self.namespace, "configmaps");
        if method != Method::POST {
            path = format!("{path}/{}", path::segment(&self.name));
        }
        let call = Call {
            method,
            path: &path,
            asked: Asked {
                resource: "configmaps",
                name: &self.name,
            },
            body,
        };
        let object: Object = self.client.object(call).await?;
        self.version = Some(object.metadata.resource_version.clone());
        Ok(object)
    }
}

impl fmt::Display for ConfigMap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the ConfigMap {}/{}", self.namespace, self.name)
    }
}

async fn limited<T>(
    clock: &Clock,
    requests: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, String> {
    tokio::select! {
        biased;
        result = requests => result.map_err(|error| error.to_string()),
        () = clock.sleep(TIME_LIMIT) => Err(format!("no answer within {} s", TIME_LIMIT.as_secs())),
    }
}
