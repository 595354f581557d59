//! Hands an autoscaler over to the other kind. At any time at most one of the two acts, so the target's replicas do not change. Each
//! step checks what an earlier run has done. It does not decide which of the two acts; `flyball-controller` does.

use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscalerSpec;
use flyball_controller::api_client::FIELD_MANAGER;
use flyball_controller::config::Kind;
use flyball_controller::period::ANNOTATION;
use serde_json::{Value, json};
use thiserror::Error;

use crate::{Cluster, ClusterError};

/// How long a controller may take to sync a new autoscaler. It does so at once.
const SEEN_WITHIN: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(250);
/// An autoscaler's status may be written during the handover. Then it is read again, up to this
/// many times.
const ATTEMPTS: u32 = 5;

/// Why a handover did not succeed. Both autoscalers may exist then, and one of them acts.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum HandoverError {
    /// It exists in neither kind.
    #[error("{0} does not exist")]
    Missing(String),
    /// The definition of the twin is not installed.
    #[error("the cluster does not know twins: `kubectl apply -f deploy/crds` first")]
    Undefined,
    /// It has an owner that would create it again.
    #[error("{object} belongs to {owner}, which would create it again")]
    Owned {
        /// The autoscaler.
        object: String,
        /// Kind and name.
        owner: String,
    },
    /// The other kind has a different autoscaler of the same name.
    #[error("{0} exists already and has a different spec: delete one of the two")]
    Differs(String),
    /// No controller would act.
    #[error("no controller handles {0}: {1}")]
    Unserved(String, &'static str),
    /// The status is written too often.
    #[error("{0} changes all the time: try again")]
    Busy(String),
    /// The spec can't be read.
    #[error("the spec of an autoscaler cannot be read")]
    Spec(#[from] serde_json::Error),
    /// A request failed.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
}

/// Namespace and name of every autoscaler of a kind, in one namespace or in all.
pub async fn every(
    cluster: &Cluster,
    kind: Kind,
    namespace: Option<&str>,
) -> Result<Vec<(String, String)>, ClusterError> {
    let place = namespace.map(|namespace| format!("namespaces/{namespace}/"));
    let path = format!(
        "/apis/{}/{}horizontalpodautoscalers",
        kind.api_version(),
        place.unwrap_or_default()
    );
    let list = match cluster.read(&path).await {
        // Without their definition there are no twins.
        Err(ClusterError::Missing(_)) if kind == Kind::Twin => return Ok(Vec::new()),
        list => list?,
    };
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let items = list["items"].as_array().into_iter().flatten();
    let names = items.map(|item| &item["metadata"]);
    Ok(names
        .map(|metadata| (text(&metadata["namespace"]), text(&metadata["name"])))
        .collect())
}

/// The handover of one autoscaler.
#[derive(Debug)]
pub struct Handover<'a> {
    cluster: &'a Cluster,
    namespace: String,
    name: String,
    from: Kind,
    to: Kind,
}

impl<'a> Handover<'a> {
    /// The handover of the autoscaler `name` from one kind to the other.
    pub fn new(
        cluster: &'a Cluster,
        namespace: String,
        name: String,
        (from, to): (Kind, Kind),
    ) -> Self {
        Self {
            cluster,
            namespace,
            name,
            from,
            to,
        }
    }

    /// Asks the server whether it would accept the new autoscaler, and changes nothing. Returns a line for the user.
    pub async fn rehearse(&self) -> Result<String, HandoverError> {
        let Some(source) = self.find(self.from).await? else {
            return self.done().await;
        };
        self.counterpart(&source, "?dryRun=All").await?;
        let (from, to) = (self.id(self.from), self.id(self.to));
        Ok(format!("{from} would become {to}"))
    }

    /// Creates the new autoscaler and deletes the old one. Returns a line for the user.
    pub async fn perform(&self) -> Result<String, HandoverError> {
        for _ in 0..ATTEMPTS {
            let Some(source) = self.find(self.from).await? else {
                return self.done().await;
            };
            self.counterpart(&source, "").await?;
            let seen = self.seen().await?;
            let gone = async {
                self.stay_asleep(&source, &seen).await?;
                // Delete it only if it has not changed since it was read, because a change would be lost.
                let known = json!({"preconditions": {
                    "uid": source["metadata"]["uid"],
                    "resourceVersion": source["metadata"]["resourceVersion"],
                }});
                self.cluster.delete(&self.path(self.from), &known).await
            };
            match gone.await {
                Ok(()) => return self.done().await,
                Err(ClusterError::Conflict(_)) => {}
                Err(error) => return Err(error.into()),
            }
        }
        Err(HandoverError::Busy(self.id(self.from)))
    }

    /// The message after the old one was deleted.
    async fn done(&self) -> Result<String, HandoverError> {
        if self.find(self.to).await?.is_none() {
            return Err(HandoverError::Missing(self.id(self.from)));
        }
        let (to, back) = match self.to {
            Kind::Twin => ("twin", "native"),
            Kind::Native => ("v2", "twin"),
        };
        Ok(format!(
            "{} takes over; its manifest: flyball convert --to {to}; back: flyball adopt hpa/{} -n {} --to {back}",
            self.id(self.to),
            self.name,
            self.namespace
        ))
    }

    /// Creates the new one, unless an earlier run has, and checks that it has the same spec.
    async fn counterpart(&self, source: &Value, query: &str) -> Result<(), HandoverError> {
        let owners = source["metadata"]["ownerReferences"].as_array();
        let owner = owners
            .into_iter()
            .flatten()
            .find(|owner| owner["controller"] == true);
        if let Some(owner) = owner {
            let text = |field: &str| owner[field].as_str().unwrap_or_default();
            let (object, owner) = (
                self.id(self.from),
                format!("{}/{}", text("kind"), text("name")),
            );
            return Err(HandoverError::Owned { object, owner });
        }
        let wanted = copy(source, self.to);
        let made = if let Some(made) = self.find(self.to).await? {
            made
        } else {
            let all = format!("{}{query}", self.collection(self.to));
            match self.cluster.create(&all, &wanted).await {
                // Its namespace exists, so the kind does not.
                Err(ClusterError::Missing(_)) => return Err(HandoverError::Undefined),
                made => made?,
            }
        };
        let spec = |object: &Value| {
            serde_json::from_value::<HorizontalPodAutoscalerSpec>(object["spec"].clone())
        };
        if spec(&made)? != spec(&wanted)? {
            return Err(HandoverError::Differs(self.id(self.to)));
        }
        Ok(())
    }

    /// Waits until a controller has synced the new one, because without a controller none would act.
    async fn seen(&self) -> Result<Value, HandoverError> {
        let clock = &self.cluster.clock;
        let start = clock.elapsed();
        while clock.elapsed().saturating_sub(start) < SEEN_WITHIN {
            let made = self.cluster.read(&self.path(self.to)).await?;
            if condition(&made, "AbleToScale").is_some() {
                return Ok(made);
            }
            clock.sleep(PAUSE).await;
        }
        let advice = match self.to {
            Kind::Twin => "run `flyball controller --kinds=twin` and try again",
            Kind::Native => "turn one on for autoscaling/v2 and try again",
        };
        Err(HandoverError::Unserved(self.id(self.to), advice))
    }

    /// Only the status shows that the autoscaler itself scaled to zero and that the target is not paused, so copy it.
    async fn stay_asleep(&self, source: &Value, made: &Value) -> Result<(), ClusterError> {
        const ASLEEP: &str = "ScaledToZero";
        let Some(asleep) = condition(source, ASLEEP).filter(|asleep| asleep["status"] == "True")
        else {
            return Ok(());
        };
        let conditions = made["status"]["conditions"].as_array();
        let others = conditions.into_iter().flatten();
        let others = others.filter(|condition| condition["type"] != ASLEEP);
        let conditions: Vec<_> = others.chain([asleep]).collect();
        let path = format!("{}/status?fieldManager={FIELD_MANAGER}", self.path(self.to));
        let change = json!({
            "metadata": {"resourceVersion": made["metadata"]["resourceVersion"]},
            "status": {"conditions": conditions},
        });
        self.cluster.merge(&path, &change).await?;
        Ok(())
    }

    async fn find(&self, kind: Kind) -> Result<Option<Value>, ClusterError> {
        match self.cluster.read(&self.path(kind)).await {
            Ok(found) => Ok(Some(found)),
            Err(ClusterError::Missing(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn collection(&self, kind: Kind) -> String {
        let (version, namespace) = (kind.api_version(), &self.namespace);
        format!("/apis/{version}/namespaces/{namespace}/horizontalpodautoscalers")
    }

    fn path(&self, kind: Kind) -> String {
        format!("{}/{}", self.collection(kind), self.name)
    }

    fn id(&self, kind: Kind) -> String {
        format!("{}/{} in {}", kind.short_name(), self.name, self.namespace)
    }
}

fn condition<'a>(object: &'a Value, name: &str) -> Option<&'a Value> {
    let conditions = object["status"]["conditions"].as_array()?;
    conditions
        .iter()
        .find(|condition| condition["type"] == name)
}

/// The same autoscaler as the other kind. Its own sync period is a field of the twin; the native
/// kind has an annotation for it, because most servers do not know the field.
fn copy(source: &Value, to: Kind) -> Value {
    let (metadata, mut spec) = (&source["metadata"], source["spec"].clone());
    let mut annotations = metadata["annotations"]
        .as_object()
        .cloned()
        .unwrap_or_default();
    // kubectl would compare with it, but it is of the other kind.
    annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
    match to {
        Kind::Twin => {
            let annotated = annotations.get(ANNOTATION).and_then(Value::as_str);
            // If it is not a number, keep the annotation, so that the twin reports it, too.
            if let Some(seconds) = annotated.and_then(|text| text.parse::<i32>().ok()) {
                annotations.remove(ANNOTATION);
                if spec["syncPeriodSeconds"].is_null() {
                    spec["syncPeriodSeconds"] = seconds.into();
                }
            }
        }
        Kind::Native => {
            let fields = spec.as_object_mut();
            if let Some(period) = fields.and_then(|fields| fields.remove("syncPeriodSeconds")) {
                annotations.insert(ANNOTATION.to_owned(), period.to_string().into());
            }
        }
    }
    json!({
        "apiVersion": to.api_version(),
        "kind": "HorizontalPodAutoscaler",
        "metadata": {
            "name": metadata["name"],
            "namespace": metadata["namespace"],
            "labels": metadata["labels"],
            "annotations": annotations,
        },
        "spec": spec,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_period_is_a_field_of_the_twin_and_an_annotation_of_the_native_kind() {
        let object = |spec: Value, annotations: Value| json!({"metadata": {"name": "web", "annotations": annotations}, "spec": spec});
        let (field, annotation) = (
            object(
                json!({"maxReplicas": 3, "syncPeriodSeconds": 5}),
                json!({"a": "b"}),
            ),
            object(
                json!({"maxReplicas": 3}),
                json!({"a": "b", ANNOTATION: "5"}),
            ),
        );
        for (source, to, expected) in [
            (&annotation, Kind::Twin, &field),
            (&field, Kind::Twin, &field),
            (&field, Kind::Native, &annotation),
            (&annotation, Kind::Native, &annotation),
        ] {
            let copied = copy(source, to);
            assert_eq!(copied["apiVersion"], to.api_version());
            assert_eq!(copied["spec"], expected["spec"]);
            assert_eq!(
                copied["metadata"]["annotations"],
                expected["metadata"]["annotations"]
            );
        }
    }
}
