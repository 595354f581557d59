//! Finds the autoscalers that names stand for, in a cluster or among the objects of files. If there is none, the error says where one of
//! that name exists.

use std::collections::BTreeSet;

use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::collect;
use flyball_cluster::collect::scaled_objects::summary_scope;
use flyball_cluster::pod_owners::owners_of_pod;
use flyball_explain::input::unread::{NotRead, not_checked};
use flyball_hpa::kind::Kind;
use serde_json::Value;
use thiserror::Error;

use super::names::{Name, NameArgs, Type, is_scaled_object};
use crate::connection::ClusterArgs;
use crate::exit::UsageError;
use crate::output;

/// How many other namespaces an error names.
const NAMESPACES_MAX: usize = 5;

/// No autoscaler has that name, that target or that owner.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct NotFound(pub(crate) String);

crate::exit::exit_code!(Object: NotFound);

impl NotFound {
    /// The message, and then what was not checked.
    pub(crate) fn beside(text: String, unread: &[NotRead]) -> Self {
        match not_checked(unread) {
            Some(sentence) => Self(format!("{text}. {sentence}")),
            None => Self(text),
        }
    }
}

/// Finds autoscalers in a cluster. KEDA deletes its HPA during a pause, and "not found" would hide that reason. So a result can also be
/// a ScaledObject that has no HPA.
pub(crate) struct Lookup<'a> {
    cluster: &'a Cluster,
    flags: &'a ClusterArgs,
    all_namespaces: bool,
}

impl<'a> Lookup<'a> {
    pub(crate) const fn new(
        cluster: &'a Cluster,
        flags: &'a ClusterArgs,
        all_namespaces: bool,
    ) -> Self {
        Self {
            cluster,
            flags,
            all_namespaces,
        }
    }

    /// The autoscalers of these names.
    pub(crate) async fn all(&self, names: &NameArgs) -> crate::Result<Vec<Value>> {
        let mut found = Vec::new();
        for name in names.names()? {
            found.extend(self.find(&name).await?);
        }
        Ok(found)
    }

    /// The same for a command that can't work with a ScaledObject alone.
    pub(crate) async fn hpas(&self, names: &NameArgs) -> crate::Result<Vec<Value>> {
        let found = self.all(names).await?;
        if let Some(scaled) = found.iter().find(|one| is_scaled_object(one)) {
            let text = format!(
                "ScaledObject {} has no HPA; `flyball explain` says why",
                key(scaled)
            );
            return Err(NotFound(output::harmless(&text)).into());
        }
        Ok(found)
    }

    /// The autoscaler, for a command that works on exactly one.
    pub(crate) async fn one(&self, names: &NameArgs) -> crate::Result<Value> {
        match <[_; 1]>::try_from(self.all(names).await?) {
            Ok([one]) => Ok(one),
            Err(found) => Err(not_one(&found).into()),
        }
    }

    /// At least one autoscaler. `shop/web` leaves the namespace of the context, but not that of `--namespace`.
    pub(crate) async fn find(&self, name: &Name) -> crate::Result<Vec<Value>> {
        if self.all_namespaces || self.flags.namespace.is_some() {
            let namespace = self.flags.scope(self.cluster, self.all_namespaces);
            let found = self.read(name, namespace).await?;
            return self.or_not_found(found, name, namespace).await;
        }

        let here = self
            .read(name, Some(self.cluster.transport().namespace()))
            .await;
        let may_be_elsewhere = match &here {
            Ok(found) => found.is_empty(),
            Err(error) => !matches!(
                error,
                ClusterError::NoAnswer(_) | ClusterError::Connection(_)
            ),
        };

        if may_be_elsewhere && let Some(reading) = name.with_namespace() {
            let namespace = reading.namespace.as_deref();
            match self.read(&reading, namespace).await {
                Ok(found) if !found.is_empty() => return Ok(found),
                Err(ClusterError::NoNamespace(_)) => {}
                // A word that is no known type was most likely meant as a namespace.
                there if matches!(name.of, Type::Other(_)) => {
                    return self.or_not_found(there?, &reading, namespace).await;
                }
                _ => {}
            }
        }

        let namespace = self.flags.namespace(self.cluster);
        self.or_not_found(here?, name, Some(namespace)).await
    }

    /// What the name means in a namespace, or in all.
    async fn read(&self, name: &Name, namespace: Option<&str>) -> Result<Vec<Value>, ClusterError> {
        let kinds: &[Kind] = match (&name.of, namespace) {
            (Type::Autoscaler, Some(_)) => &[Kind::Native, Kind::Twin],
            (Type::Twin, Some(_)) => &[Kind::Twin],
            _ => &[],
        };

        // Get it by name first, which needs no permission to list.
        for (index, kind) in kinds.iter().enumerate() {
            let namespace = namespace.unwrap_or_default();
            match self.cluster.autoscaler(*kind, namespace, &name.name).await {
                Ok(found) => return Ok(vec![found]),
                Err(ClusterError::Missing(_)) => {}
                // Where twins are not installed, few users have permission to read them.
                Err(ClusterError::Refused(_) | ClusterError::Gateway(_)) if index > 0 => {}
                Err(error) => return Err(error),
            }
        }

        let mut all = match collect::all_autoscalers::autoscalers(self.cluster, namespace).await {
            Err(ClusterError::Refused(_)) if !kinds.is_empty() => Vec::new(),
            listed => listed?,
        };
        if !all.iter().any(|one| name.matches(one)) {
            all.extend(collect::scaled_objects::without_autoscaler(self.cluster, namespace).await);
        }

        let all: Vec<_> = all.iter().collect();
        let mut found = name.select(&all);
        if found.is_empty() && name.of == Type::POD {
            for owner in owners_of_pod(self.cluster, namespace, &name.name).await? {
                found.extend(Name::of_owner(owner).select(&all));
            }
        }
        Ok(found.into_iter().cloned().collect())
    }

    async fn or_not_found(
        &self,
        found: Vec<Value>,
        name: &Name,
        namespace: Option<&str>,
    ) -> crate::Result<Vec<Value>> {
        if !found.is_empty() {
            return Ok(found);
        }

        let mut anywhere = name.clone();
        anywhere.namespace = None;

        // This list only improves the message, so it is fine if the user may not read it.
        let elsewhere = match namespace {
            Some(_) => self.read(&anywhere, None).await.unwrap_or_default(),
            None => Vec::new(),
        };
        let elsewhere: Vec<_> = elsewhere.iter().collect();
        let NotFound(text) = name.not_found(namespace, "the cluster", &elsewhere);

        // It may be a ScaledJob, or a paused ScaledObject that this user can't see.
        let unread = summary_scope(self.cluster, namespace).await.unread;
        Err(NotFound::beside(text, &unread).into())
    }
}

/// The error of a command that works on one autoscaler, and has found these.
pub(crate) fn not_one<'a>(found: impl IntoIterator<Item = &'a Value>) -> UsageError {
    let names: BTreeSet<_> = found.into_iter().map(key).collect();
    let names: Vec<_> = names.into_iter().collect();

    UsageError(output::harmless(&match &names[..] {
        [] => "name one autoscaler, such as hpa/web".to_owned(),
        [both] => {
            format!("name one autoscaler: for {both}, write hpa/NAME, or fhpa/NAME for its twin")
        }
        _ => format!("name one autoscaler: {}", names.join(" or ")),
    }))
}

impl Name {
    /// Those of `autoscalers` that it stands for. One without a namespace is in any. `place` says in the error where they are from.
    pub(crate) fn among<'a>(
        &self,
        autoscalers: &[&'a Value],
        namespace: Option<&str>,
        place: &str,
    ) -> Result<Vec<&'a Value>, NotFound> {
        let (here, elsewhere): (Vec<_>, Vec<_>) = autoscalers
            .iter()
            .copied()
            .partition(|one| is_in(one, namespace));

        let found = self.select(&here);
        if found.is_empty() {
            return Err(self.not_found(namespace, place, &self.select(&elsewhere)));
        }
        Ok(found)
    }

    fn not_found(&self, namespace: Option<&str>, place: &str, elsewhere: &[&Value]) -> NotFound {
        let what = match self.of {
            Type::Autoscaler | Type::Twin => format!("{self} not found"),
            _ => format!("no autoscaler of {self} found"),
        };
        let place = namespace.map_or_else(|| place.to_owned(), |one| format!("namespace {one}"));
        let others = elsewhere.iter().map(|one| metadata(one, "namespace"));
        let others: BTreeSet<_> = others.collect();
        let others: Vec<_> = others.into_iter().take(NAMESPACES_MAX).collect();
        let advice = match others.first() {
            Some(first) if self.namespace.is_some() => {
                format!("did you mean {first}/{}?", self.name)
            }
            Some(first) => format!("there is one in {}: add -n {first}", others.join(", ")),
            None => "`flyball explain` without a name lists the autoscalers".to_owned(),
        };
        NotFound(output::harmless(&format!("{what} in {place}; {advice}")))
    }
}

/// Whether an object is in a namespace; `None` means all. Manifests often leave theirs out.
pub(crate) fn is_in(object: &Value, namespace: Option<&str>) -> bool {
    namespace.is_none_or(|one| [one, ""].contains(&metadata(object, "namespace")))
}

/// An autoscaler as `namespace/name`.
pub(crate) fn key(autoscaler: &Value) -> String {
    let namespace = Some(metadata(autoscaler, "namespace")).filter(|one| !one.is_empty());
    let name = metadata(autoscaler, "name");
    format!("{}/{name}", namespace.unwrap_or("default"))
}

/// A field of `metadata`, or the empty text.
pub(crate) fn metadata<'a>(object: &'a Value, field: &str) -> &'a str {
    object["metadata"][field].as_str().unwrap_or_default()
}
