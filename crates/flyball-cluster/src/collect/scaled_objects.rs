//! Reads KEDA's ScaledObjects: those of the autoscalers, and those that have none.

use std::collections::BTreeSet;
use std::sync::Arc;

use flyball_api::keda::owner_of_object as owner;
use flyball_api::object;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::trigger::trigger_with_query;
use flyball_explain::input::unread::NotRead;
use flyball_explain::print::scope::Scope;
use serde_json::Value;

use super::Reader;
use super::failure::Failure;
use super::kind::SCALED_OBJECTS;
use super::list::{List, Object};
use super::requests::Requests;
use crate::client::Cluster;
use crate::collect::all_autoscalers::autoscalers;
use crate::unchecked::{scaled_jobs, unread_twins};

/// The ScaledObjects of a namespace, or of the cluster, that have no autoscaler. KEDA deletes it during a pause. Without KEDA,
/// or without the permission, there are none.
pub async fn without_autoscaler(cluster: &Cluster, namespace: Option<&str>) -> Vec<Value> {
    let reader = Reader::new(cluster);
    let scaled =
        ScaledObjects::list(&Requests::new(&reader, namespace.unwrap_or_default()), None).await;
    if scaled.all().next().is_none() {
        return Vec::new();
    }

    let autoscalers = autoscalers(cluster, namespace).await;
    autoscalers.map_or_default(|all| scaled.without_hpa(&all))
}

/// The scope of a summary of one namespace, or of all. It has the ScaledJobs, and says if [`without_autoscaler`] can't see the ScaledObjects.
pub async fn summary_scope(cluster: &Cluster, namespace: Option<&str>) -> Scope {
    let reader = Reader::new(cluster);
    let requests = Requests::new(&reader, namespace.unwrap_or_default());

    Box::pin(ScaledObjects::with_jobs(&requests, Some(0)))
        .await
        .scope
}

/// All ScaledObjects of a scope.
#[derive(Default)]
pub(super) struct ScaledObjects {
    list: Option<Arc<List>>,
    pub(super) scope: Scope,
}

impl ScaledObjects {
    /// The scope also says that the ScaledJobs are not checked, and whether the twins are.
    pub(super) async fn with_jobs(requests: &Requests<'_>, length_max: Option<usize>) -> Self {
        let namespace = Some(requests.scope).filter(|name| !name.is_empty());
        let (mut scaled, jobs, twins) = futures::join!(
            Self::list(requests, length_max),
            scaled_jobs(requests.cluster(), namespace),
            Box::pin(unread_twins(requests.cluster(), namespace))
        );

        scaled.scope.unread.extend(jobs.into_iter().chain(twins));
        scaled
    }

    async fn list(requests: &Requests<'_>, length_max: Option<usize>) -> Self {
        let list = requests
            .list_whole(&SCALED_OBJECTS, length_max, &|_| true)
            .await;
        let mark = list
            .as_ref()
            .err()
            .and_then(|failure| failure.mark(&SCALED_OBJECTS));

        let mut scope = Scope {
            namespace: Some(requests.scope.to_owned()).filter(|name| !name.is_empty()),
            ..Scope::default()
        };
        if mark.is_some() && requests.may_have(&SCALED_OBJECTS).await {
            scope.unread.extend(NotRead::in_bundle(&Bundle::new(mark)));
        }
        Self {
            list: list.unwrap_or_default(),
            scope,
        }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Arc<Object>> {
        self.list.iter().flat_map(|list| list.all())
    }

    /// Those that own none of these autoscalers.
    pub(super) fn without_hpa(&self, autoscalers: &[Value]) -> Vec<Value> {
        let owners = autoscalers
            .iter()
            .filter_map(|one| Some((object::namespace(one), owner(one)?)));
        let owners: BTreeSet<_> = owners.collect();

        let alone = self
            .all()
            .filter(|one| !owners.contains(&(&one.metadata.namespace, &one.metadata.name)));
        alone.map(|one| one.value()).collect()
    }
}

/// The ScaledObject of one autoscaler, if it has one.
pub(super) struct Owner(Result<Option<Arc<Object>>, Failure>);

impl Owner {
    pub(super) async fn read(requests: &Requests<'_>, autoscaler: &Value) -> Self {
        Self(match owner(autoscaler) {
            Some(name) => {
                requests
                    .get(&SCALED_OBJECTS, object::namespace(autoscaler), name)
                    .await
            }
            None => Ok(None),
        })
    }

    /// The object without the parts of its triggers that can have passwords, or the mark that it was not read.
    pub(super) fn object(&self) -> Option<Value> {
        let mut object = match &self.0 {
            Ok(found) => found.as_ref()?.value(),
            Err(failure) => return failure.mark(&SCALED_OBJECTS),
        };

        let triggers = object
            .pointer_mut("/spec/triggers")
            .and_then(Value::as_array_mut);
        for trigger in triggers.into_iter().flatten() {
            *trigger = trigger_with_query(trigger);
        }
        Some(object)
    }
}
