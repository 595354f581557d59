//! Reads the objects that autoscalers scale, and finds the selectors of their pods.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::object;
use flyball_api::selector::{LabelSelector, Selector};
use flyball_api::target::{group, is_kind};
use flyball_explain::input::unread::unread_resource;
use flyball_explain::report::trouble::flagger::flagger_primary_name;
use flyball_explain::report::trouble::target::meant_kind;
use flyball_explain::sentences::failure::is_similar;
use futures::future::join_all;
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::failure::Failure;
use super::kind::{Kind, PLAIN_TARGETS, PODS};
use super::list::{Metadata, Object};
use super::requests::Requests;
use crate::client::Cluster;

/// The names of other workloads that are kept for a target that doesn't exist.
const SIMILAR_MAX: usize = 5;

/// A `scaleTargetRef` with its namespace. The controller ignores its version.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Reference {
    pub(super) namespace: String,
    pub(super) name: String,
    group: String,
    kind: String,
}

impl Reference {
    pub(super) fn of(autoscaler: &Value) -> Self {
        let text = |field: &str| {
            autoscaler["spec"]["scaleTargetRef"][field]
                .as_str()
                .unwrap_or_default()
        };

        Self {
            namespace: object::namespace(autoscaler).to_owned(),
            name: text("name").to_owned(),
            group: group(text("apiVersion")).to_owned(),
            kind: text("kind").to_owned(),
        }
    }

    /// The workload that serves in its place, if Flagger manages it.
    pub(super) fn primary(&self) -> Self {
        Self {
            name: flagger_primary_name(&self.name),
            ..self.clone()
        }
    }

    /// Its kind, if that needs neither discovery nor a request for the scale.
    pub(super) fn plain_kind(&self) -> Option<&'static Kind> {
        PLAIN_TARGETS
            .iter()
            .find(|kind| kind.group() == self.group && is_kind(&self.kind, &kind.name))
    }

    /// Its kind, or else the one that is probably meant, so that the correction can be tried.
    async fn find_kind(&self, cluster: &Cluster) -> Result<Option<Kind>, Failure> {
        if let Some(kind) = self.plain_kind() {
            return Ok(Some(kind.clone()));
        }

        let mut found = cluster.mapping(&self.group, &self.kind).await;
        if let (Ok(None), Some(meant)) = (&found, meant_kind(&self.kind)) {
            found = cluster.mapping("apps", meant).await;
        }

        let found = found.map_err(|error| Failure {
            code: None,
            message: error.to_string(),
        })?;
        Ok(found.map(Kind::from))
    }
}

/// What is known of a scaled object.
#[derive(Default)]
pub(super) struct Target {
    workload: Option<Arc<Object>>,
    /// Its scale. Without a workload: the error, or workloads with a similar name.
    others: Vec<Value>,
    /// Of its pods; `None` if it has none.
    pub(super) selector: Option<Selector>,
    /// Whether it has fewer pods than it wants.
    pub(super) lacks_pods: bool,
    pub(super) is_at_zero: bool,
}

pub(super) type Targets = BTreeMap<Reference, Target>;

pub(super) async fn read(requests: &Requests<'_>, references: BTreeSet<Reference>) -> Targets {
    let mut targets = Targets::new();
    let mut kinds = BTreeMap::new();
    let mut by_kind = BTreeMap::<Kind, Vec<Reference>>::new();

    for reference in references {
        let written = (reference.group.clone(), reference.kind.clone());
        if !kinds.contains_key(&written) {
            kinds.insert(
                written.clone(),
                reference.find_kind(requests.cluster()).await,
            );
        }

        match &kinds[&written] {
            Ok(Some(kind)) => by_kind.entry(kind.clone()).or_default().push(reference),
            Ok(None) => {}
            Err(failure) => {
                let target = Target::unread(&reference, failure);
                targets.insert(reference, target);
            }
        }
    }

    let reads = by_kind
        .into_iter()
        .map(|(kind, references)| of_kind(requests, kind, references));
    targets.extend(join_all(reads).await.into_iter().flatten());
    targets
}

async fn of_kind(requests: &Requests<'_>, kind: Kind, references: Vec<Reference>) -> Targets {
    let names: BTreeSet<_> = references
        .iter()
        .map(|one| (&one.namespace, &one.name))
        .collect();
    let is_needed = |one: &Metadata| names.contains(&(&one.namespace, &one.name));
    requests
        .list_if_cheaper(&kind, references.len(), &is_needed)
        .await;

    let reads = references
        .iter()
        .map(|reference| Target::read(requests, &kind, reference));
    let targets = join_all(reads).await;
    references.into_iter().zip(targets).collect()
}

impl Target {
    pub(super) fn objects(&self) -> impl Iterator<Item = Value> {
        let workload = self.workload.as_deref().map(Object::value);
        workload.into_iter().chain(self.others.iter().cloned())
    }

    async fn read(requests: &Requests<'_>, kind: &Kind, reference: &Reference) -> Self {
        match requests
            .get(kind, &reference.namespace, &reference.name)
            .await
        {
            Ok(Some(workload)) => Self::of(requests, kind, workload).await,
            Ok(None) => Box::pin(Self::missing(requests, kind, reference)).await,
            Err(failure) => {
                let mut target = Self::unread(reference, &failure);
                target.others.extend(failure.mark(kind));
                target
            }
        }
    }

    async fn of(requests: &Requests<'_>, kind: &Kind, workload: Arc<Object>) -> Self {
        let value = workload.value();
        let replicas = |part: &str| value[part]["replicas"].as_i64().unwrap_or(0);
        let mut target = Self {
            workload: Some(workload.clone()),
            lacks_pods: replicas("status") < replicas("spec"),
            is_at_zero: value["spec"]["replicas"] == 0,
            ..Self::default()
        };

        if PLAIN_TARGETS.contains(kind) {
            let selector = LabelSelector::deserialize(&value["spec"]["selector"]).ok();
            target.selector =
                selector.and_then(|selector| LabelSelector::compile(Some(&selector)).ok());
            return target;
        }

        // Many targets can wait here at the same time.
        drop(value);

        let Metadata {
            namespace, name, ..
        } = &workload.metadata;
        match requests.scale(kind, namespace, name).await {
            Ok(mut scale @ Value::Object(_)) => {
                let selector = scale["status"]["selector"]
                    .as_str()
                    .filter(|text| !text.is_empty());
                target.selector = selector.and_then(|text| Selector::parse(text).ok());

                scale["kind"] = "Scale".into();
                target.others.push(scale);
            }
            // The kind has no scale.
            Err(Failure {
                code: Some(404), ..
            }) => {}
            // Only the scale says which pods are meant.
            result => {
                let name = format!("{}/scale", kind.resource);
                target.others.push(unread_resource("pods"));
                target
                    .others
                    .extend(result.err().and_then(|failure| failure.mark_as(&name)));
            }
        }
        target
    }

    /// The workloads with a similar name. If there is only one, it is read, so that the correction can be tried.
    async fn missing(requests: &Requests<'_>, kind: &Kind, reference: &Reference) -> Self {
        let namespace = &reference.namespace;
        let Ok(list) = requests
            .list(kind, namespace, &Selector::everything())
            .await
        else {
            return Self::default();
        };

        let similar = list
            .entries(namespace)
            .filter(|(name, _)| is_similar(name, &reference.name));
        let similar: Vec<_> = similar.take(SIMILAR_MAX).collect();
        if let [(name, _)] = similar[..]
            && let Ok(Some(meant)) = requests.get(kind, namespace, name).await
        {
            return Self::of(requests, kind, meant).await;
        }

        let heads = similar.into_iter().map(|(name, entry)| {
            // Without a uid, it would be taken for a patch in a file.
            let metadata = json!({"name": name, "uid": entry.uid});
            json!({"apiVersion": kind.api_version(), "kind": kind.name, "metadata": metadata})
        });
        Self {
            others: heads.collect(),
            ..Self::default()
        }
    }

    fn unread(reference: &Reference, failure: &Failure) -> Self {
        let details = json!({"kind": reference.kind, "name": reference.name});
        let status = json!({"kind": "Status", "code": failure.code, "message": failure.message, "details": details});

        // Only the target says which pods are meant.
        let pods = failure.mark(&PODS).filter(|_| failure.code != Some(403));

        Self {
            others: [status].into_iter().chain(pods).collect(),
            ..Self::default()
        }
    }
}
