//! Objects from files as situations: what `kubectl get -o yaml` prints, and answers of the metrics APIs beside them.
//!
//! What `flyball bundle` writes into a file, and what it redacts, is in `export`.

mod answers;
mod index;
pub(crate) mod manifests;
mod settings;
mod times;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::pod::{Pod, PodSpec};
use flyball_api::scale::{Scale, ScaleSpec, ScaleStatus};
use flyball_api::selector::{LabelSelector, Selector};
use flyball_api::target::{self, is_kind};
use flyball_api::wire::nullable;
use flyball_api::{autoscaling, list, vertical};
use flyball_core::failure::ScaleProblem;
use flyball_core::time::Instant;
use flyball_hpa::reading::group_of;
use flyball_hpa::settings::Controller;
use flyball_manifest::nested::nested;
use flyball_manifest::target::SimilarNames;
use serde::Deserialize;
use serde_json::{Value, json};
use thiserror::Error;

use crate::input::export::{self, COLLECTED};
use crate::input::gaps::{Gap, Gaps};
use crate::input::rescales::Rescales;
use crate::input::situation::{Around, Memory, Situation};
use crate::input::unread::{NotRead, WhyNotRead, request_for_target};
use index::{By, Index};
use settings::target_in_status;
use times::newest;

const KIND: &str = "HorizontalPodAutoscaler";

/// Why a bundle gives no situation.
#[derive(Debug, Error)]
pub enum BundleError {
    /// There is no autoscaler.
    #[error(
        "there is no HorizontalPodAutoscaler in it: give the output of `kubectl describe hpa NAME` or of `kubectl get hpa NAME -o yaml`"
    )]
    NoAutoscaler,
    /// The one that is meant isn't there.
    #[error("there is no HorizontalPodAutoscaler {0} in it")]
    NotFound(String),
    /// An object can't be read.
    #[error("{kind} {name} can't be read: {cause}")]
    Unreadable {
        /// Its kind.
        kind: String,
        /// Its name.
        name: String,
        /// What is wrong.
        cause: serde_json::Error,
    },
}

/// Objects by kind. Lists are taken apart, and messages lose their credentials and addresses, because reports quote them.
#[derive(Clone, Debug, Default)]
pub struct Bundle {
    kinds: BTreeMap<String, Vec<Value>>,
    /// The manifests of workloads next to the status of an autoscaler, by kind in lower case and name. Only their templates count.
    manifests: BTreeMap<(String, String), Value>,
    lacks_targets: bool,
    /// Whether the objects are those of files, so that a cluster may have others.
    is_part: bool,
    /// Made when it is first needed, after the last object was added.
    index: OnceLock<Index>,
    /// The autoscalers that select each pod, by their positions. Made like the index.
    claims: OnceLock<BTreeMap<usize, Vec<usize>>>,
    /// The names of the workloads by kind in lower case, and by namespace. Made like the index.
    names: OnceLock<BTreeMap<String, BTreeMap<String, SimilarNames>>>,
    /// The newest time in the objects. Made like the index.
    newest: OnceLock<Option<Instant>>,
}

/// What is read of a workload, whatever its kind.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Workload {
    #[serde(deserialize_with = "nullable")]
    spec: WorkloadSpec,
    #[serde(deserialize_with = "nullable")]
    status: WorkloadStatus,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct WorkloadSpec {
    replicas: Option<i32>,
    selector: Option<Value>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Template {
    #[serde(deserialize_with = "nullable")]
    spec: PodSpec,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct WorkloadStatus {
    #[serde(deserialize_with = "nullable")]
    replicas: i32,
}

impl Bundle {
    /// The objects of these documents.
    pub fn new(documents: impl IntoIterator<Item = Value>) -> Self {
        let mut bundle = Self::default();
        for document in documents {
            bundle.add(document);
        }
        bundle
    }

    fn add(&mut self, document: Value) {
        for mut object in list::objects(document) {
            export::messages::clean_object(&mut object);
            let kind = text(&object, "/kind");
            if Gaps::of_object(&object).has(Gap::Status) {
                self.manifests.insert(manifests::key(&object), object);
            } else if !kind.is_empty() {
                self.kinds.entry(kind.to_owned()).or_default().push(object);
            }
        }
    }

    /// The objects of files. If these have no workloads, that does not mean that the targets don't exist: their sizes are
    /// then taken from the statuses. Their selectors are not known, so pods and metrics can't be used.
    pub fn of_files(documents: impl IntoIterator<Item = Value>) -> Self {
        let mut bundle = Self::new(documents);
        bundle.is_part = bundle.subject().is_none();
        if bundle.is_part {
            bundle.drop_manifests_of_live_hpas();
            bundle.set_manifests_aside();
        }

        // Databases and the like have replicas, too.
        let scaled = bundle.of(KIND).iter();
        let scaled = scaled.filter_map(|hpa| hpa["spec"]["scaleTargetRef"]["kind"].as_str());
        let scaled: BTreeSet<_> = scaled.map(str::to_lowercase).collect();
        let is_workload = |one: &Value| {
            let kind = one["kind"].as_str().unwrap_or_default();
            one["spec"]["template"].is_object()
                || one["spec"]["replicas"].is_number() && scaled.contains(&kind.to_lowercase())
        };
        bundle.lacks_targets = bundle.is_part && !bundle.objects().any(is_workload);

        if bundle.lacks_targets {
            bundle.kinds.retain(|kind, _| {
                [KIND, "Event", "ScaledObject", "MetricSource"].contains(&kind.as_str())
            });
            let targets: Vec<_> = bundle
                .hpas()
                .flatten()
                .filter_map(|hpa| target_in_status(&hpa))
                .collect();
            for target in targets {
                bundle.add(target);
            }
        }
        bundle
    }

    /// All objects, sorted by kind.
    pub fn objects(&self) -> impl Iterator<Item = &Value> + Clone {
        self.kinds.values().flatten()
    }

    /// The autoscalers as the API server would store them, in the order of the files. An error is one that can't be read.
    pub fn hpas(&self) -> impl Iterator<Item = Result<HorizontalPodAutoscaler, BundleError>> {
        self.of(KIND).iter().map(autoscaler)
    }

    /// The autoscalers, as `namespace/name`, in the order of the files.
    pub fn autoscalers(&self) -> Vec<String> {
        self.of(KIND).iter().map(key).collect()
    }

    /// The autoscaler that the objects were collected for, if a file names it.
    pub fn subject(&self) -> Option<&str> {
        Some(text(self.of(COLLECTED).first()?, "/metadata/name"))
    }

    /// The minor version of the cluster that the objects were collected from, if a file has it.
    pub fn minor_version(&self) -> Option<u8> {
        self.of(COLLECTED).first().and_then(export::minor_version)
    }

    /// The newest time that the objects speak of, which is close to when they were read.
    pub(crate) fn newest_time(&self) -> Option<Instant> {
        let find = || self.objects().filter_map(newest).max();
        *self.newest.get_or_init(find)
    }

    /// What a sync of the autoscaler `wanted` (`namespace/name`, or a name alone) sees at `now`.
    ///
    /// # Errors
    /// There is no such autoscaler, or one of the objects that it needs can't be read.
    pub fn situation(
        &self,
        wanted: Option<&str>,
        now: Instant,
        controller: Controller,
        memory: Memory,
    ) -> Result<Situation, BundleError> {
        self.situation_of(self.autoscaler(wanted)?, now, controller, memory)
    }

    /// The same for an autoscaler that may differ from the one in the bundle.
    pub(crate) fn situation_of(
        &self,
        hpa: HorizontalPodAutoscaler,
        now: Instant,
        controller: Controller,
        memory: Memory,
    ) -> Result<Situation, BundleError> {
        let namespace = hpa.metadata.namespace.clone();
        let scale = self.scale(&hpa);

        let is_target_read = self.unread_target(&hpa).is_none();
        let selector = selector_of(scale.as_ref().ok().filter(|_| is_target_read));
        let selected = self.selected(&namespace, selector.as_ref());
        let pods = selected
            .iter()
            .map(|pod| read::<Pod>(&self.of("Pod")[*pod]));
        let mut pods = pods.collect::<Result<Vec<_>, _>>()?;
        pods.sort_by(|a, b| a.metadata.name.cmp(&b.metadata.name));

        let mut served = self.served(&namespace, selector.as_ref())?;
        if !is_target_read || super::unread::resources(self).any(|resource| resource == "pods") {
            served.use_status();
        }

        let around = self.around(&hpa, &selected, &pods, now);
        Ok(Situation {
            now,
            hpa,
            controller,
            memory,
            scale,
            pods,
            served,
            around,
        })
    }

    /// The autoscaler `wanted` as the API server would store it; without a name the first one.
    ///
    /// # Errors
    /// There is no such autoscaler, or it can't be read.
    pub fn autoscaler(&self, wanted: Option<&str>) -> Result<HorizontalPodAutoscaler, BundleError> {
        let all = self.of(KIND);
        let found = match wanted {
            None => all.first().ok_or(BundleError::NoAutoscaler)?,
            Some(wanted) => {
                let position = self.index().autoscaler(wanted);
                &all[position.ok_or_else(|| BundleError::NotFound(wanted.to_owned()))?]
            }
        };
        autoscaler(found)
    }

    /// Whether the objects were read from a cluster together.
    pub(crate) const fn is_collected(&self) -> bool {
        !self.is_part
    }

    /// Whether the events were read from a cluster, so that one that is absent doesn't exist.
    pub(crate) fn has_all_events(&self) -> bool {
        !self.is_part && super::unread::resources(self).all(|resource| resource != "events")
    }

    pub(crate) fn of(&self, kind: &str) -> &[Value] {
        self.kinds.get(kind).map_or(&[], Vec::as_slice)
    }

    /// The object that an autoscaler scales. One of a cluster comes before a manifest, and one that names its namespace before one without.
    fn target(&self, hpa: &HorizontalPodAutoscaler, group: &str) -> Option<&Value> {
        let reference = &hpa.spec.scale_target_ref;
        let serving = |group| target::serving_group(group, &reference.kind);
        let named = self.in_namespace(
            &reference.kind,
            &hpa.metadata.namespace,
            Some(&reference.name),
        );
        let found = named.into_iter().filter(|object| {
            is_kind(&reference.kind, text(object, "/kind"))
                && serving(target::group(text(object, "/apiVersion"))) == serving(group)
        });
        found.min_by_key(|object| {
            (
                !manifests::is_live(object),
                text(object, "/metadata/namespace").is_empty(),
            )
        })
    }

    /// Whether the missing target of a manifest may come from a chart, an operator or other files. A workload with nearly its
    /// name is the sign of a mistake.
    fn may_be_elsewhere(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let namespace = &hpa.metadata.namespace;
        let target = &hpa.spec.scale_target_ref;
        let kinds = [target.kind.as_str(), "Deployment", "StatefulSet"].into_iter();
        self.is_part
            && hpa.status.conditions.is_empty()
            && hpa.status.current_replicas == 0
            && kinds
                .flat_map(|kind| self.similar_names(kind, namespace, &target.name))
                .next()
                .is_none()
            && !self.index().has(&target.kind, &target.name)
    }

    /// The target as the status shows it, if its request has failed, or the files don't have it.
    fn unread_target(&self, hpa: &HorizontalPodAutoscaler) -> Option<Value> {
        let is_unread = request_for_target(self, hpa).is_some() || self.lacks_target(hpa);
        is_unread.then(|| target_in_status(hpa))?
    }

    /// Whether the files may only have left out the target. They can have any choice of objects. But if they have live ones of its
    /// kind, that needs a sign that it exists: a condition from a sync.
    fn lacks_target(&self, hpa: &HorizontalPodAutoscaler) -> bool {
        let target = &hpa.spec.scale_target_ref;
        let named = |name| self.in_namespace(&target.kind, &hpa.metadata.namespace, name);
        let lists_kind = || named(None).into_iter().any(manifests::is_live);

        self.is_part
            && named(Some(&target.name)).is_empty()
            && (!hpa.status.conditions.is_empty() || !lists_kind())
    }

    fn lacks_kind(&self, kind: &str) -> bool {
        self.is_part && !self.kinds.keys().any(|own| own.eq_ignore_ascii_case(kind))
    }

    /// What a diagnosis needs, and the files don't have.
    pub(crate) fn absent(&self) -> Vec<NotRead> {
        let kinds = [
            ("Event", "events"),
            ("Pod", "pods"),
            ("PodMetrics", "pod metrics"),
        ];
        let kinds = kinds.into_iter().filter(|(kind, _)| self.lacks_kind(kind));
        let kinds = kinds.map(|(_, name)| name.to_owned());

        let hpas = self.hpas().flatten();
        let hpas = hpas.filter(|hpa| self.lacks_targets || self.lacks_target(hpa));
        let targets = hpas.filter(|hpa| !Gaps::of(hpa).has(Gap::Target));
        let targets = targets.map(|hpa| hpa.spec.scale_target_ref);
        let targets = targets.filter(|one| {
            !self
                .manifests
                .contains_key(&(one.kind.to_lowercase(), one.name.clone()))
        });
        let targets = targets.map(|one| format!("{}/{}", one.kind, one.name));

        let all = kinds.chain(targets);
        all.map(|name| NotRead::new(WhyNotRead::NotInFiles, name))
            .collect()
    }

    /// The scale subresource: given as an object of its own, or made of the target.
    fn scale(&self, hpa: &HorizontalPodAutoscaler) -> Result<Scale, ScaleProblem> {
        let reference = &hpa.spec.scale_target_ref;
        let group = group_of(&reference.api_version)
            .map_err(|error| ScaleProblem::ApiVersion(error.0.into()))?;

        let absent = || {
            let text = format!(
                "there is no {} {} ({}) in namespace {}",
                reference.kind,
                reference.name,
                if group.is_empty() {
                    "v1"
                } else {
                    &reference.api_version
                },
                hpa.metadata.namespace
            );
            ScaleProblem::Unreadable(text.into())
        };
        let unread = self.unread_target(hpa);
        let target = self
            .target(hpa, group)
            .or(unread.as_ref())
            .ok_or_else(absent)?;

        let unreadable = |error: BundleError| ScaleProblem::Unreadable(error.to_string().into());
        let by = By::Name(reference.name.clone());
        if let Some(given) = self.find("Scale", &hpa.metadata.namespace, &by).next() {
            return read(given).map_err(unreadable);
        }

        let Workload {
            mut spec,
            mut status,
        } = read(target).map_err(unreadable)?;
        if self.is_part && !manifests::is_live(target) && target_in_status(hpa).is_some() {
            spec.replicas = Some(hpa.status.current_replicas);
            status.replicas = hpa.status.current_replicas;
        }

        let selector = spec.selector.unwrap_or_default();
        let selector = if text(target, "/kind") == "ReplicationController" {
            json!({"matchLabels": selector})
        } else {
            selector
        };
        let selector: Option<LabelSelector> = serde_json::from_value(selector).unwrap_or_default();
        let selector = LabelSelector::compile(selector.as_ref())
            .map_err(|error| ScaleProblem::Unreadable(error.to_string().into()))?;

        Ok(Scale {
            spec: ScaleSpec {
                replicas: spec.replicas.unwrap_or(1),
                ..ScaleSpec::default()
            },
            status: ScaleStatus {
                replicas: status.replicas,
                selector: selector.to_string(),
                ..ScaleStatus::default()
            },
            ..Scale::default()
        })
    }

    /// The positions of the pods that a selector selects.
    fn selected(&self, namespace: &str, selector: Option<&Selector>) -> Vec<usize> {
        let Some(selector) = selector else {
            return Vec::new();
        };
        let mut pods = self.index().pods(namespace, selector);
        pods.retain(|pod| matches(selector, &self.of("Pod")[*pod]));
        pods
    }

    /// The autoscalers of the same kind and namespace that select one of these pods, as `namespace/name`. A twin and a native
    /// one don't stop each other: one of them acts.
    fn claimants(&self, of: &HorizontalPodAutoscaler, pods: &[usize]) -> Vec<String> {
        if pods.is_empty() {
            return Vec::new();
        }

        let claims = self.claims.get_or_init(|| {
            let mut claims: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for (position, hpa) in self.hpas().enumerate() {
                let Some(hpa) = hpa.ok().filter(|hpa| self.unread_target(hpa).is_none()) else {
                    continue;
                };
                let selector = selector_of(self.scale(&hpa).ok().as_ref());
                for pod in self.selected(&hpa.metadata.namespace, selector.as_ref()) {
                    claims.entry(pod).or_default().push(position);
                }
            }
            claims
        });

        let positions: BTreeSet<_> = pods
            .iter()
            .filter_map(|pod| claims.get(pod))
            .flatten()
            .collect();

        let namespace = &of.metadata.namespace;
        let is_twin = of.api_version == autoscaling::TWIN;
        let keys = positions
            .into_iter()
            .map(|position| &self.of(KIND)[*position])
            .filter(|other| (other["apiVersion"] == autoscaling::TWIN) == is_twin)
            .map(key);
        let is_own = |key: &String| key.split_once('/').is_some_and(|(own, _)| own == namespace);
        let mut keys: Vec<_> = keys.filter(is_own).collect();
        keys.sort();
        keys
    }

    fn around(
        &self,
        hpa: &HorizontalPodAutoscaler,
        selected: &[usize],
        pods: &[Pod],
        now: Instant,
    ) -> Around {
        let namespace = &hpa.metadata.namespace;
        let target = &hpa.spec.scale_target_ref;
        let own_group = group_of(&target.api_version).unwrap_or_default();
        let found = self.target(hpa, own_group);
        let pasted = self
            .manifests
            .get(&(target.kind.to_lowercase(), target.name.clone()));
        let mut templates = found.into_iter().chain(pasted);
        let template =
            templates.find_map(|one| read::<Template>(nested(one, "/spec/template")?).ok());
        let elsewhere = || {
            let others = self.in_namespace(&target.kind, namespace, Some(&target.name));
            let other = others
                .into_iter()
                .find(|one| is_kind(&target.kind, text(one, "/kind")))?;
            Some(text(other, "/apiVersion").to_owned())
        };

        let containers = template
            .iter()
            .flat_map(|template| &template.spec.containers);
        let containers: Vec<_> = containers.map(|one| one.name.as_str()).collect();
        let verticals = self.find(
            "VerticalPodAutoscaler",
            namespace,
            &By::Subject(target.name.clone()),
        );
        let verticals = verticals.filter(|one| {
            text(one, "/spec/targetRef/kind") == target.kind
                && !vertical::conflicts(one, &hpa.spec.metrics, &containers).is_empty()
        });
        let verticals = verticals.map(|one| text(one, "/metadata/name").to_owned());
        let verticals = verticals.collect();

        let events = self.events_about(namespace, &hpa.metadata.name);
        let events: Vec<_> = events.cloned().collect();

        let owners = pods.iter().flat_map(|pod| &pod.metadata.owner_references);
        let owners: BTreeSet<_> = owners.map(|owner| By::Name(owner.name.clone())).collect();
        let sets = owners
            .iter()
            .flat_map(|by| self.find("ReplicaSet", namespace, by));
        let owned = sets.filter_map(|set| {
            let owner = set.pointer("/metadata/ownerReferences/0")?;
            let owner = format!("{}/{}", text(owner, "/kind"), text(owner, "/name"));
            Some((text(set, "/metadata/name").to_owned(), owner))
        });

        Around {
            claimants: self.claimants(hpa, selected),
            lacks_targets: self.lacks_targets
                || self.unread_target(hpa).is_some()
                || request_for_target(self, hpa).is_some()
                || found.is_none() && self.may_be_elsewhere(hpa),
            template: template.map(|template| template.spec),
            verticals,
            replica_sets: owned.collect(),
            other_group: if found.is_none() { elsewhere() } else { None },
            rescales: Rescales::of(&events, namespace, &hpa.metadata.name, now),
        }
    }
}

/// `None` if there is none, or it is empty.
fn selector_of(scale: Option<&Scale>) -> Option<Selector> {
    let text = Some(&scale?.status.selector).filter(|text| !text.is_empty())?;
    Selector::parse(text).ok()
}

/// The autoscaler as the API server would store it.
fn autoscaler(object: &Value) -> Result<HorizontalPodAutoscaler, BundleError> {
    let mut hpa = autoscaling::stored(object).map_err(|cause| unreadable(object, cause))?;
    flyball_hpa::assist::mark::forget(&mut hpa);
    Ok(hpa)
}

fn read<'a, T: Deserialize<'a>>(object: &'a Value) -> Result<T, BundleError> {
    T::deserialize(object).map_err(|cause| unreadable(object, cause))
}

fn unreadable(object: &Value, cause: serde_json::Error) -> BundleError {
    BundleError::Unreadable {
        kind: text(object, "/kind").to_owned(),
        name: text(object, "/metadata/name").to_owned(),
        cause,
    }
}

fn text<'a>(object: &'a Value, pointer: &str) -> &'a str {
    nested(object, pointer)
        .and_then(Value::as_str)
        .unwrap_or_default()
}

fn key(object: &Value) -> String {
    let namespace = Some(text(object, "/metadata/namespace")).filter(|one| !one.is_empty());
    format!(
        "{}/{}",
        namespace.unwrap_or("default"),
        text(object, "/metadata/name")
    )
}

fn matches(selector: &Selector, object: &Value) -> bool {
    selector.matches_with(|label| object["metadata"]["labels"][label].as_str())
}
