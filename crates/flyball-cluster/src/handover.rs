//! Hands an autoscaler over to the other kind. It does not decide which of the two acts; `flyball-controller` does.
//!
//! The old autoscaler is deleted last, after a controller has shown that the new autoscaler works (`flyball_hpa::trial`). So a
//! handover can end at any request, and the next one goes on from there.

mod copy;
mod held;
pub mod release;
#[cfg(test)]
mod tests;
mod warnings;

use std::time::Duration;

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec};
use flyball_api::options::names::OPTIONS;
use flyball_api::options::scale_down::ManagedScaleDown;
use flyball_client::api_client::FIELD_MANAGER;
use flyball_client::path::{collection, segment};
use flyball_explain::doctor::scalers::argo_cd::argo_cd_advice;
use flyball_hpa::kind::Kind;
use flyball_hpa::trial;
use flyball_hpa::trial::Failure;
use serde::Deserialize as _;
use serde_json::{Value, json};
use thiserror::Error;

use crate::client::{Cluster, ClusterError};

const RESOURCE: &str = "horizontalpodautoscalers";
/// How long a controller may take to try the new autoscaler. It begins at once.
const TRIED_WITHIN: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(250);
/// An autoscaler's status may be written during the handover. Then it is read again, up to this
/// many times.
const ATTEMPTS: u32 = 5;

/// Why a handover did not succeed.
#[derive(Debug, Error)]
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
    /// A Canary of Flagger names it.
    #[error(
        "{object} is the autoscalerRef of Canary/{canary}, and Flagger would stop its releases without it"
    )]
    Needed {
        /// The autoscaler.
        object: String,
        /// The name of the Canary.
        canary: String,
    },
    /// Argo CD may reset the replicas that Flyball writes; with the advice.
    #[error(
        "{0} stays. {1} Once Argo CD ignores Flyball's changes, repeat this command with --force"
    )]
    MayBeReset(String, String),
    /// The other kind has a different autoscaler of the same name.
    #[error("{0} exists already and has a different spec or other options: delete one of the two")]
    Differs(String),
    /// No controller has tried the new autoscaler; with what to do.
    #[error("no controller handles {0}: {1}")]
    Unserved(String, &'static str),
    /// The new autoscaler would not work; with the reason.
    #[error("{0} would not work: {1}; correct that and try again")]
    Unable(String, String),
    /// The status is written too often.
    #[error("{0} changes all the time: try again")]
    Busy(String),
    /// Both autoscalers exist, and one of them acts.
    #[error("{left}")]
    Unfinished {
        /// What is left, and how to remove it.
        left: String,
        /// Another variant of this error.
        source: Box<dyn std::error::Error + Send + Sync>,
    },
    /// An autoscaler can't be read.
    #[error("an autoscaler cannot be read")]
    Unreadable(#[from] serde_json::Error),
    /// A request failed.
    #[error(transparent)]
    Cluster(#[from] ClusterError),
}

/// The result of a handover, for the user.
#[derive(Debug)]
pub struct Done {
    /// What has happened, in one line.
    pub line: String,
    /// Which options end with it, and which tool can undo it: one line each.
    pub warning: Option<String>,
}

/// Namespace and name of every autoscaler of a kind, in one namespace or in all.
pub async fn every(
    cluster: &Cluster,
    kind: Kind,
    namespace: Option<&str>,
) -> Result<Vec<(String, String)>, ClusterError> {
    let path = collection(kind.group(), "v2", namespace.unwrap_or_default(), RESOURCE);
    let list = match cluster.read(&path).await {
        // Without their definition there are no twins.
        Err(ClusterError::Missing(_)) if kind == Kind::Twin => return Ok(Vec::new()),
        list => list?,
    };
    if list["items"].get(0).is_none() {
        cluster.check_namespace(namespace).await?;
    }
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
    /// Names the trial of this run, so that the result of an earlier one does not count.
    trial: String,
    is_forced: bool,
}

impl<'a> Handover<'a> {
    /// The handover of the autoscaler `name` from one kind to the other.
    pub fn new(
        cluster: &'a Cluster,
        namespace: String,
        name: String,
        (from, to): (Kind, Kind),
    ) -> Self {
        let trial = cluster.clock.now_ms().to_string();
        Self {
            cluster,
            namespace,
            name,
            from,
            to,
            trial,
            is_forced: false,
        }
    }

    /// With `true`, the user has confirmed that Argo CD leaves Flyball's changes of the replicas alone.
    #[must_use]
    pub fn forced(self, is_forced: bool) -> Self {
        Self { is_forced, ..self }
    }

    /// Asks the server whether it would accept the new autoscaler, and changes nothing. No controller tries it.
    pub async fn rehearse(&self) -> Result<Done, HandoverError> {
        let Some(old) = self.find(self.from).await? else {
            return self.done(None).await;
        };
        if let Some(skipped) = self.skip_outdated(&old) {
            return Ok(skipped);
        }

        self.check_is_free(&old).await?;
        let new = self.counterpart(&old, "?dryRun=All").await?;
        Ok(Done {
            line: format!("{} would become {}", self.id(self.from), self.id(self.to)),
            warning: self.warning(&old, &new),
        })
    }

    /// Creates the new autoscaler, waits for its trial, and deletes the old one.
    pub async fn perform(&self) -> Result<Done, HandoverError> {
        for _ in 0..ATTEMPTS {
            let Some(old) = self.find(self.from).await? else {
                self.confirm_outdated().await?;
                return self.done(None).await;
            };
            if let Some(skipped) = self.skip_outdated(&old) {
                return Ok(skipped);
            }

            self.check_is_free(&old).await?;
            let new = self.counterpart(&old, "").await?;
            match self.replace(&old, &new).await {
                Ok(()) => return self.done(self.warning(&old, &new)).await,
                Err(HandoverError::Cluster(ClusterError::Conflict(_))) => {}
                Err(error @ HandoverError::Unserved(..)) if self.take_back(&new).await => {
                    return Err(error);
                }
                Err(error) => return Err(self.unfinished(error).await),
            }
        }
        Err(self
            .unfinished(HandoverError::Busy(self.id(self.from)))
            .await)
    }

    /// The result for an outdated twin. It removes no pod, but an HPA with its spec would.
    fn skip_outdated(&self, old: &Value) -> Option<Done> {
        is_outdated(old).then(|| Done {
            line: format!("{} is not handed over", self.id(self.from)),
            warning: Some(format!(
                "its spec is outdated, because an HPA with a newer spec had replaced it; \
                 `kubectl delete fhpa {} -n {}` removes it",
                self.name, self.namespace
            )),
        })
    }

    /// Lets an outdated twin scale down again.
    async fn confirm_outdated(&self) -> Result<(), HandoverError> {
        if let Some(twin) = self.find(self.to).await?.filter(is_outdated) {
            self.renew(&twin, &twin).await?;
            self.proven(&twin).await?;
        }
        Ok(())
    }

    /// Fails if another controller owns or needs the old autoscaler, or would work against the new one.
    async fn check_is_free(&self, old: &Value) -> Result<(), HandoverError> {
        let object = self.id(self.from);
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        if let Some(owner) = owners(old).find(|owner| owner["controller"] == true) {
            let owner = format!("{}/{}", text(&owner["kind"]), text(&owner["name"]));
            return Err(HandoverError::Owned { object, owner });
        }

        if self.from != Kind::Native {
            return Ok(());
        }
        let options = flyball_api::options::Annotated::of(&flyball_api::autoscaling::stored(old)?);
        if ManagedScaleDown::of(&options).is_some() {
            let why = "a twin ignores the annotation manage-scale-down, and never scales down with selectPolicy Disabled";
            return Err(HandoverError::Unable(self.id(self.to), why.to_owned()));
        }

        if !self.is_forced
            && let Some(advice) = self.argo_cd_advice(old).await
        {
            return Err(HandoverError::MayBeReset(object, advice));
        }

        // Discovery first, because few users have permission to list a kind that is not installed.
        let Some(kind) = self.cluster.mapping("flagger.app", "Canary").await? else {
            return Ok(());
        };

        let all = collection(&kind.group, &kind.version, &self.namespace, &kind.resource);
        let canaries = self.cluster.read(&all).await?;
        let canary = canaries["items"]
            .as_array()
            .into_iter()
            .flatten()
            .find(|canary| {
                let reference = &canary["spec"]["autoscalerRef"];
                reference["name"] == *self.name && reference["kind"] != "ScaledObject"
            });
        canary.map_or(Ok(()), |canary| {
            let canary = text(&canary["metadata"]["name"]);
            Err(HandoverError::Needed { object, canary })
        })
    }

    /// The advice for a target that Argo CD deploys. There is none if the user may not read the target.
    async fn argo_cd_advice(&self, old: &Value) -> Option<String> {
        let hpa = HorizontalPodAutoscaler::deserialize(old).ok()?;
        argo_cd_advice([&self.read_target(&hpa, "").await.ok()??])
    }

    /// The autoscaler's target, or a `subresource` of it such as `/scale`; `None` if the target doesn't exist.
    async fn read_target(
        &self,
        autoscaler: &HorizontalPodAutoscaler,
        subresource: &str,
    ) -> Result<Option<Value>, ClusterError> {
        let target = &autoscaler.spec.scale_target_ref;
        let (group, _) = target.api_version.split_once('/').unwrap_or_default();
        let Some(kind) = self.cluster.mapping(group, &target.kind).await? else {
            return Ok(None);
        };

        let all = collection(&kind.group, &kind.version, &self.namespace, &kind.resource);
        let path = format!("{all}/{}{subresource}", segment(&target.name));
        self.read_if_present(&path).await
    }

    /// Creates the new one, unless it exists, and checks that it has the same spec.
    async fn counterpart(&self, old: &Value, query: &str) -> Result<Value, HandoverError> {
        let existing = self.find(self.to).await?;
        let mut wanted = self.wanted(old, existing.as_ref()).await;
        wanted["metadata"]["annotations"][trial::ANNOTATION] = self.trial.as_str().into();
        let new = if let Some(new) = existing {
            new
        } else {
            let all = format!("{}{query}", self.collection(self.to));
            match self.cluster.create(&all, &wanted).await {
                // Its namespace exists, so the kind does not.
                Err(ClusterError::Missing(_)) => return Err(HandoverError::Undefined),
                new => new?,
            }
        };

        if self.to == Kind::Native && copy::lacks_tolerances(&new) {
            copy::remove_tolerances(&mut wanted);
        }

        let spec = |object: &Value| HorizontalPodAutoscalerSpec::deserialize(&object["spec"]);
        // A user may have paused the old one since the twin was made. The built-in controller ignores options anyway.
        let has_other_options = self.to == Kind::Twin && !options(&new).eq(options(old));
        if spec(&new)? != spec(&wanted)? || has_other_options {
            return Err(HandoverError::Differs(self.id(self.to)));
        }
        Ok(new)
    }

    /// The new autoscaler. An HPA keeps `spec.syncPeriodSeconds` if the server stores that field, and else gets the annotation.
    async fn wanted(&self, old: &Value, existing: Option<&Value>) -> Value {
        if self.to == Kind::Twin || !copy::has_period_field(old) {
            return copy::copy(old, self.to);
        }

        let with_field = copy::with_same_spec(old, self.to);
        let is_stored = if let Some(existing) = existing {
            copy::has_period_field(existing)
        } else {
            // A server that doesn't know the field drops it. The annotation is accepted everywhere, so an error is no reason to stop.
            let all = format!("{}?dryRun=All", self.collection(self.to));
            let tried = self.cluster.create(&all, &with_field).await;
            tried.is_ok_and(|tried| copy::has_period_field(&tried))
        };

        if is_stored {
            with_field
        } else {
            copy::copy(old, self.to)
        }
    }

    /// Deletes a twin that this run has created and that nothing has written to since. Returns whether it did.
    async fn take_back(&self, new: &Value) -> bool {
        let is_ours = new["metadata"]["annotations"][trial::ANNOTATION] == *self.trial;
        if self.to != Kind::Twin || !is_ours {
            return false;
        }

        // If the old one was deleted in the meantime, the twin has the only copy of its settings.
        matches!(self.find(self.from).await, Ok(Some(_)))
            && self.delete_unchanged(self.to, new).await.is_ok()
    }

    /// Deletes an autoscaler only if it has not changed since it was `read`, because a change would be lost.
    async fn delete_unchanged(&self, kind: Kind, read: &Value) -> Result<(), ClusterError> {
        let options = json!({"preconditions": {
            "uid": read["metadata"]["uid"],
            "resourceVersion": read["metadata"]["resourceVersion"],
        }});
        self.cluster.delete(&self.path(kind), &options).await
    }

    async fn replace(&self, old: &Value, new: &Value) -> Result<(), HandoverError> {
        self.renew(old, new).await?;
        let new = self.proven(old).await?;
        self.stay_asleep(old, &new).await?;
        Ok(self.delete_unchanged(self.from, old).await?)
    }

    /// If the new one was not made by this run, asks for its trial, and gives it the owners of the old one.
    async fn renew(&self, old: &Value, new: &Value) -> Result<(), ClusterError> {
        let metadata = &new["metadata"];
        if metadata["annotations"][trial::ANNOTATION] == *self.trial {
            return Ok(());
        }
        let mut change = json!({"annotations": {trial::ANNOTATION: self.trial}});
        let is_missing = |owner: &&Value| owners(new).all(|own| own["uid"] != owner["uid"]);
        let missing: Vec<_> = owners(old).filter(is_missing).collect();
        if !missing.is_empty() {
            change["ownerReferences"] = owners(new).chain(missing).cloned().collect();
        }
        self.cluster
            .merge(&self.path(self.to), &json!({"metadata": change}))
            .await?;
        Ok(())
    }

    /// Waits until a controller has shown that the new autoscaler works, and returns it.
    async fn proven(&self, old: &Value) -> Result<Value, HandoverError> {
        let clock = &self.cluster.clock;
        let id = self.id(self.to);
        let start = clock.elapsed();
        while clock.elapsed().saturating_sub(start) < TRIED_WITHIN {
            let new = self.cluster.read(&self.path(self.to)).await?;
            if !new["metadata"]["deletionTimestamp"].is_null() {
                return Err(HandoverError::Unable(id, "it is being deleted".to_owned()));
            }

            let Some(result) = trial::result(&HorizontalPodAutoscaler::deserialize(&new)?) else {
                clock.sleep(PAUSE).await;
                continue;
            };
            return match result.err().and_then(|failure| self.loss(failure, old)) {
                Some(why) => Err(HandoverError::Unable(id, why)),
                None => Ok(new),
            };
        }

        let advice = match self.to {
            Kind::Twin => {
                "upgrade the Helm chart with `--set mode=twin`, or run `flyball controller --mode=twin`, not older than this CLI, and try again"
            }
            Kind::Native => "turn one on for autoscaling/v2 and try again",
        };
        Err(HandoverError::Unserved(id, advice))
    }

    /// The text of a failure of the new one, unless the old one is no better.
    fn loss(&self, failure: Failure, old: &Value) -> Option<String> {
        let has =
            |name, status: &str| condition(old, name).is_some_and(|one| one["status"] == status);
        let mut metrics = old["status"]["currentMetrics"]
            .as_array()
            .into_iter()
            .flatten();
        // The entry of a metric that fails has no type.
        let is_read = |metric: &Value| metric["type"].as_str().is_some_and(|name| !name.is_empty());
        let reads_metrics = has("ScalingActive", "True") && metrics.all(is_read);
        match failure {
            // A twin that does not work must not prevent the removal of Flyball.
            _ if self.to == Kind::Native && has("AbleToScale", "False") => None,
            Failure::Metric(why) => reads_metrics.then_some(why),
            Failure::Scale(why) => Some(why),
        }
    }

    /// Only the status shows that the autoscaler itself scaled to zero and that the target is not paused, so copy it.
    async fn stay_asleep(&self, old: &Value, new: &Value) -> Result<(), ClusterError> {
        const ASLEEP: &str = "ScaledToZero";
        let Some(asleep) = condition(old, ASLEEP).filter(|asleep| asleep["status"] == "True")
        else {
            return Ok(());
        };
        let others = new["status"]["conditions"].as_array().into_iter().flatten();
        let others = others.filter(|condition| condition["type"] != ASLEEP);
        let conditions: Vec<_> = others.chain([asleep]).collect();
        let path = format!("{}/status?fieldManager={FIELD_MANAGER}", self.path(self.to));
        let change = json!({
            "metadata": {"resourceVersion": new["metadata"]["resourceVersion"]},
            "status": {"conditions": conditions},
        });
        self.cluster.merge(&path, &change).await?;
        Ok(())
    }

    /// The result after the old one was deleted.
    async fn done(&self, warning: Option<String>) -> Result<Done, HandoverError> {
        if self.find(self.to).await?.is_none() {
            self.cluster.check_namespace(Some(&self.namespace)).await?;
            return Err(HandoverError::Missing(self.id(self.from)));
        }
        let name = &self.name;
        let namespace = &self.namespace;
        let to = self.form();
        let back = match self.to {
            Kind::Twin => "native",
            Kind::Native => "twin",
        };
        let line = format!(
            "{} takes over; its manifest: flyball convert --to {to}; back: flyball adopt hpa/{name} -n {namespace} --to {back}",
            self.id(self.to),
        );
        Ok(Done { line, warning })
    }

    /// The error with what is left, if that is certain. A deletion without a response may still be executed.
    async fn unfinished(&self, error: HandoverError) -> HandoverError {
        let is_certain = !matches!(
            error,
            HandoverError::Cluster(
                ClusterError::NoAnswer(_) | ClusterError::Connection(_) | ClusterError::Missing(_)
            )
        );
        if !is_certain || !matches!(self.find(self.from).await, Ok(Some(_))) {
            return error;
        }
        let name = &self.name;
        let namespace = &self.namespace;
        let new = self.to.short_name();
        let left = format!(
            "{} stays, and {new}/{name} is left alongside it (`kubectl delete {new} {name} -n {namespace}` removes that)",
            self.id(self.from),
        );
        HandoverError::Unfinished {
            left,
            source: error.into(),
        }
    }

    /// The new kind, as `flyball convert` names it.
    fn form(&self) -> &'static str {
        match self.to {
            Kind::Twin => "twin",
            Kind::Native => "v2",
        }
    }

    async fn find(&self, kind: Kind) -> Result<Option<Value>, ClusterError> {
        self.read_if_present(&self.path(kind)).await
    }

    async fn read_if_present(&self, path: &str) -> Result<Option<Value>, ClusterError> {
        match self.cluster.read(path).await {
            Ok(found) => Ok(Some(found)),
            Err(ClusterError::Missing(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn collection(&self, kind: Kind) -> String {
        collection(kind.group(), "v2", &self.namespace, RESOURCE)
    }

    fn path(&self, kind: Kind) -> String {
        format!("{}/{}", self.collection(kind), segment(&self.name))
    }

    fn id(&self, kind: Kind) -> String {
        format!("{}/{} in {}", kind.short_name(), self.name, self.namespace)
    }
}

fn is_outdated(autoscaler: &Value) -> bool {
    HorizontalPodAutoscaler::deserialize(autoscaler)
        .is_ok_and(|twin| flyball_hpa::outdated::is_outdated(&twin))
}

fn owners(object: &Value) -> impl Iterator<Item = &Value> {
    object["metadata"]["ownerReferences"]
        .as_array()
        .into_iter()
        .flatten()
}

/// The names and values of the annotations that set options.
fn options(object: &Value) -> impl Iterator<Item = (&str, &Value)> {
    let annotations = &object["metadata"]["annotations"];
    OPTIONS
        .iter()
        .filter_map(|name| Some((*name, annotations.get(name)?)))
}

fn condition<'a>(object: &'a Value, name: &str) -> Option<&'a Value> {
    let mut conditions = object["status"]["conditions"].as_array()?.iter();
    conditions.find(|condition| condition["type"] == name)
}
