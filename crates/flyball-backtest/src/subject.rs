//! A workload with its autoscaler, as they are today, and with a proposed change of them. It reads nothing itself.

pub(crate) mod stand_in;

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::{self, TWIN};
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::pod::availability::Availability;
use flyball_api::pod::quota::QuotaRoom;
use flyball_api::pod::running::RunningPods;
use flyball_api::pod::start::Start;
use flyball_api::simulation::annotations::{Purpose, annotations_for};
use flyball_hpa::shown::ScaledBy;
use flyball_manifest::change::owner::ControllingOwner;
use flyball_manifest::keda::{Operator, SCALED_OBJECT, ScaledObject};
use flyball_manifest::objects::AUTOSCALER;
use flyball_manifest::resolve::{Entry, Resolved};
use flyball_manifest::scaled_workload::{
    AutoscalerObjects, ObjectSource, ScaledWorkload, WorkloadObjects,
};
use flyball_scenario::scenario::of_manifests::shown::{Shown, drop_ignored_options};
use flyball_workloads::object::text;
use serde::Serialize;
use serde_json::{Value, json};

use crate::cuts::Entries;
use crate::unwritable::Unwritable;

/// The kinds that decide which requests a pod may have. The last marks a resource that can't be listed.
const REQUEST_POLICIES: [&str; 4] = [
    "LimitRange",
    "VerticalPodAutoscaler",
    "Namespace",
    "UnreadResource",
];

/// A workload to test.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Subject {
    /// The HPA in version 2 with defaults; for a ScaledObject, the one that KEDA creates. Without an autoscaler, it is a [`stand_in`].
    pub(crate) hpa: Value,
    /// What the user edits: the HPA or the ScaledObject; null if the workload has neither.
    pub(crate) manifest: Value,
    /// The `spec` of its target; null if that is not known.
    pub(crate) workload: Value,
    /// The API version, the kind and the name of the object that has that `spec`.
    pub(crate) template: Value,
    /// The `metadata` of that object.
    pub(crate) metadata: Value,
    /// The pods and ConfigMaps of its namespace that were read. If that has a quota, also the quotas, the workloads and their autoscalers.
    #[serde(skip)]
    neighbours: Arc<Vec<Value>>,
    #[serde(skip)]
    pub(crate) quota_room: QuotaRoom,
    /// Its namespace with the LimitRanges, and the VPAs of its target.
    pub(crate) request_policies: Vec<Value>,
    /// The pods that the ResourceQuotas of its namespace allow today.
    pub(crate) quota: Option<i32>,
    /// The disruption budgets and the zones of its target.
    pub(crate) availability: Availability,
    /// What the objects show about its cluster.
    pub(crate) shown: Shown,
    pub(crate) scaled_by: ScaledBy,
    /// The note on the options that its controller ignores.
    pub(crate) ignored_options: Option<String>,
    /// The seconds that its pods among the objects took to start.
    pub(crate) startups: Vec<f64>,
    /// What the file of its repository remembers about its values, as far as that is deployed.
    #[serde(skip)]
    pub(crate) entries: Entries,
    #[serde(skip)]
    pub(crate) unwritable: Unwritable,
    /// Why it can't be tested.
    pub(crate) obstacle: Option<String>,
    /// The same workload with the proposed manifests.
    pub(crate) proposal: Option<Box<Self>>,
}

/// Objects by kind in lower case, namespace and name, so that a proposal can be laid over the present.
type Index<'o> = BTreeMap<[String; 3], &'o Value>;

/// The seconds that these pods took to start.
pub(crate) fn startups<'p>(pods: impl IntoIterator<Item = &'p Value>) -> Vec<f64> {
    let starts = Start::of_pods(pods);
    starts.iter().map(|it| it.seconds() as f64).collect()
}

/// What the user edits: the HPA or the ScaledObject.
pub const fn manifest_of(subject: &Subject) -> &Value {
    &subject.manifest
}

impl Subject {
    /// The autoscalers and ScaledObjects among `objects`, and the workloads without one, by namespace and name. Objects without a namespace are in `namespace`; if that is
    /// `default`, an autoscaler is in the namespace of its target.
    pub fn all(objects: &[Value], namespace: &str) -> Vec<Self> {
        let mut subjects = Self::of_index(&index(objects, namespace), namespace);
        Self::add_surroundings(&mut subjects, &Vec::from_iter(objects));
        subjects
    }

    /// The subjects are sorted by their namespace.
    fn add_surroundings<'s>(subjects: impl IntoIterator<Item = &'s mut Self>, objects: &[&Value]) {
        let mut subjects = Vec::from_iter(subjects);
        let is_policy = |object: &&Value| REQUEST_POLICIES.contains(&text(object, "/kind"));

        for group in subjects.chunk_by_mut(|one, next| one.namespace() == next.namespace()) {
            let namespace = group[0].namespace().to_owned();
            let all: Vec<_> = objects
                .iter()
                .copied()
                .filter(|object| namespace_of(object, &namespace) == namespace)
                .filter(|object| {
                    object["kind"] != "Namespace" || text(object, "/metadata/name") == namespace
                })
                .collect();
            let has_quota = all.iter().any(|object| object["kind"] == "ResourceQuota");

            let is_neighbour = |object: &&Value| match text(object, "/kind") {
                "Pod" | "ConfigMap" => true,
                kind => has_quota && !is_policy(object) && QuotaRoom::KINDS.contains(&kind),
            };
            let neighbours = Arc::new(
                all.iter()
                    .copied()
                    .filter(is_neighbour)
                    .cloned()
                    .collect::<Vec<_>>(),
            );
            let policies: Vec<_> = all.into_iter().filter(is_policy).collect();

            for subject in group {
                let is_own = |policy: &&Value| {
                    policy["spec"]["targetRef"]["name"]
                        .as_str()
                        .is_none_or(|name| name == subject.target().1)
                };
                subject.request_policies =
                    policies.iter().copied().filter(is_own).cloned().collect();
                subject.neighbours = neighbours.clone();
            }
        }
    }

    /// The quotas and ConfigMaps of its namespace, without what changes all the time.
    pub(crate) fn shared_settings(&self) -> Vec<[&Value; 2]> {
        let shared = self
            .neighbours
            .iter()
            .filter(|object| object["kind"] == "ResourceQuota" || object["kind"] == "ConfigMap");
        shared
            .map(|object| [&object["spec"], &object["data"]])
            .collect()
    }

    /// Its workload as the rules see it, and the same with the proposed manifests. The `live` objects are its pods and ConfigMaps.
    pub(crate) fn scaled_workloads(
        &self,
        live: &[Value],
        source: ObjectSource,
        recorded_pod: &AdmittedPod,
    ) -> (ScaledWorkload, Option<ScaledWorkload>) {
        let today = self.with_objects(live.iter(), source, |objects| {
            ScaledWorkload::new(WorkloadObjects {
                recorded_pod: Some(recorded_pod),
                ..objects
            })
        });
        let config_maps = live.iter().filter(|object| object["kind"] == "ConfigMap");
        let proposed = self.proposal.as_ref().map(|proposal| {
            proposal.with_objects(config_maps, source, |objects| today.after_edit(objects))
        });
        (today, proposed)
    }

    fn with_objects<'o>(
        &'o self,
        live: impl Iterator<Item = &'o Value>,
        source: ObjectSource,
        parse: impl FnOnce(WorkloadObjects<'_>) -> ScaledWorkload,
    ) -> ScaledWorkload {
        let target = &self.hpa["spec"]["scaleTargetRef"];
        let metadata = json!({"name": target["name"], "namespace": self.namespace(), "annotations": self.metadata["annotations"]});

        parse(WorkloadObjects {
            workload: &json!({"kind": target["kind"], "metadata": metadata, "spec": self.workload}),
            autoscaler: self.has_autoscaler().then_some(AutoscalerObjects {
                manifest: &self.manifest,
                hpa: &self.hpa,
            }),
            others: &self
                .neighbours
                .iter()
                .chain(&self.request_policies)
                .chain(live)
                .collect::<Vec<_>>(),
            source,
            recorded_pod: None,
        })
    }

    /// The workloads that `proposal` changes or names, each with its proposed form. One that exists only there has an obstacle.
    pub fn proposed(objects: &[Value], proposal: &[Value], namespace: &str) -> Vec<Self> {
        let mut all = index(objects, namespace);
        let present = Self::of_index(&all, namespace);

        // Applying a manifest leaves the status, such as the used part of a quota.
        let with_status = |(key, proposed): ([String; 3], &Value)| {
            let mut applied = proposed.clone();
            if let Some(status) = all
                .get(&key)
                .and_then(|present| present.get("status"))
                .filter(|_| applied["kind"] != AUTOSCALER)
            {
                applied["status"] = status.clone();
            }
            applied
        };
        let applied: Vec<_> = index(proposal, namespace)
            .into_iter()
            .map(with_status)
            .collect();
        let changes = index(&applied, namespace);
        let named = Self::of_index(&changes, namespace);

        for one in named.iter().filter(|one| one.has_autoscaler()) {
            // The HPA that KEDA has made of the present ScaledObject would hide the proposed one.
            all.remove(&key(AUTOSCALER, one.namespace(), one.name()));
        }
        all.extend(changes);

        let pair = |mut new: Self| {
            let is_first_autoscaler = |old: &&Self| {
                !old.has_autoscaler()
                    && (old.namespace(), old.target()) == (new.namespace(), new.target())
            };
            let old = present.iter().find(|old| old.key() == new.key());
            let old = old.or_else(|| present.iter().find(is_first_autoscaler));
            let is_named = named.iter().any(|one| one.key() == new.key());
            let Some(mut old) = old.cloned() else {
                let obstacle = Some("it does not exist yet, so it has no past".to_owned());
                return Some(Self { obstacle, ..new });
            };

            new.set_controller(old.scaled_by);
            let is_meant = is_named || old != new;
            old.obstacle = old
                .obstacle
                .clone()
                .or_else(|| new.obstacle.clone())
                .or_else(|| new.lost_target(&old, proposal, namespace));
            old.proposal = Some(Box::new(new));
            is_meant.then_some(old)
        };

        let proposed = Self::of_index(&all, namespace).into_iter();
        let mut subjects: Vec<_> = proposed.filter_map(pair).collect();
        Self::add_surroundings(&mut subjects, &Vec::from_iter(objects));

        // The present pods don't have the proposed template.
        let after: Vec<_> = all
            .values()
            .copied()
            .filter(|object| object["kind"] != "Pod")
            .collect();
        Self::add_surroundings(
            subjects
                .iter_mut()
                .filter_map(|subject| subject.proposal.as_deref_mut()),
            &after,
        );
        subjects
    }

    /// Why this proposed form doesn't have the workload that its author means. `default` is the namespace of manifests without one.
    fn lost_target(&self, today: &Self, proposal: &[Value], default: &str) -> Option<String> {
        let target = &self.hpa["spec"]["scaleTargetRef"];
        let (kind, name) = (text(target, "/kind"), text(target, "/name"));
        if self.workload.is_null() && !today.workload.is_null() {
            return Some(format!(
                "the proposal scales the {kind} {name}, which does not exist"
            ));
        }

        let mut namesakes = proposal
            .iter()
            .filter(|object| object["kind"] == kind && text(object, "/metadata/name") == name);
        let namespace = self.namespace();
        let is_misplaced = namesakes
            .clone()
            .all(|object| namespace_of(object, default) != namespace)
            && namesakes.any(|object| text(object, "/metadata/namespace").is_empty());
        is_misplaced.then(|| {
            format!("the {kind} {name} of the proposal has no namespace; add -n {namespace}")
        })
    }

    fn of_index(index: &Index<'_>, default: &str) -> Vec<Self> {
        let objects: Vec<_> = index.values().copied().collect();
        let given = if default == "default" { "" } else { default };
        let resolve = |objects: &[&Value]| {
            Resolved::new(
                objects
                    .iter()
                    .map(|one| Entry::new("", one, false).or_in(given)),
            )
            .scalers
        };

        let stand_ins = stand_in::for_unscaled(&objects, &resolve(&objects));
        let first_stand_in = objects.len();
        let objects: Vec<_> = objects.into_iter().chain(&stand_ins).collect();

        let mut policies = objects[..first_stand_in].to_vec();
        policies.retain(|one| {
            let kind = text(one, "/kind");
            QuotaRoom::KINDS.contains(&kind)
                || ["Pod", "Node", "PodDisruptionBudget", "UnreadResource"].contains(&kind)
        });

        let shown = Shown::of(objects[..first_stand_in].iter().copied());
        let running = RunningPods::new(objects.iter().copied().filter(|it| it["kind"] == "Pod"));

        let scalers = resolve(&objects).into_iter().filter_map(|scaler| {
            let manifest = objects[scaler.manifest];
            let hpa = scaler.hpa.map(|hpa| objects[hpa]);
            let namespace = scaler.namespace.as_deref().unwrap_or(default);
            let with_target = |mut subject: Self| {
                if let Some(target) = scaler.target {
                    let [scaled, template] = [target.object, target.template].map(|it| objects[it]);
                    subject.set_target(scaled, template, &policies);
                    subject.startups = startups(running.of(template));
                }
                subject.shown = shown;
                subject
            };
            if scaler.manifest >= first_stand_in {
                return Some(with_target(Self {
                    manifest: Value::Null,
                    ..Self::of(manifest, namespace)
                }));
            }
            if manifest["kind"] != SCALED_OBJECT {
                return (manifest["kind"] == AUTOSCALER)
                    .then(|| with_target(Self::of(manifest, namespace)));
            }

            let scaled = ScaledObject::read_among(manifest, objects.iter().copied());
            let derived = scaled.autoscaler();
            let mut subject = with_target(Self::of(hpa.unwrap_or(&derived), namespace));
            if hpa.is_none() {
                subject.obstacle = scaled
                    .obstacle()
                    .map(|remark| format!("{}: {}", remark.field, remark.message));
            }

            let owner = json!([{"kind": SCALED_OBJECT, "name": manifest["metadata"]["name"]}]);
            subject.hpa["metadata"]["ownerReferences"] = owner;
            subject.hpa["metadata"]["annotations"] = options_of(manifest, &scaled);
            subject.manifest = manifest.clone();
            Some(subject)
        });

        let mut subjects: Vec<_> = scalers.collect();
        for subject in &mut subjects {
            subject.set_controller(subject.scaled_by);
        }
        subjects.sort_by_cached_key(Self::key);
        subjects
    }

    /// Leaves out the options that this controller ignores.
    fn set_controller(&mut self, scaled_by: ScaledBy) {
        let note = drop_ignored_options(&mut self.hpa, scaled_by);
        self.ignored_options = note.or_else(|| self.ignored_options.take());
        self.scaled_by = scaled_by;
    }

    /// `template` is the object that has the pod template of the `scaled` one.
    fn set_target(&mut self, scaled: &Value, template: &Value, policies: &[&Value]) {
        let existing = scaled["status"]["replicas"].as_i64();
        let existing = existing.and_then(|pods| pods.try_into().ok());
        let room = QuotaRoom::new(template, None, existing, policies.iter().copied());

        self.workload = template["spec"].clone();
        self.quota = room.allowed().map(|allowed| allowed.pods);
        self.quota_room = room;
        self.template = json!({
            "apiVersion": template["apiVersion"],
            "kind": template["kind"],
            "metadata": {"name": template["metadata"]["name"]},
        });

        // A Rollout has its own strategy, also if its template is that of a Deployment.
        let mut whole = template.clone();
        if scaled["kind"] != template["kind"] {
            whole["kind"] = scaled["kind"].clone();
            whole["spec"]["strategy"] = scaled["spec"]["strategy"].clone();
        }
        self.availability = Availability::of(&whole, policies.iter().copied());
        self.metadata = template["metadata"].clone();
    }

    fn of(manifest: &Value, namespace: &str) -> Self {
        let is_twin = manifest["apiVersion"] == TWIN;
        let mut hpa = json!({
            "apiVersion": if is_twin { TWIN } else { "autoscaling/v2" },
            "kind": AUTOSCALER,
            "metadata": {"name": text(manifest, "/metadata/name"), "namespace": namespace},
        });
        let stored = autoscaling::stored(manifest);
        if let Ok(stored) = &stored {
            hpa["metadata"]["annotations"] =
                annotations_for(&json!(stored), Purpose::is_backtested).into();
            hpa["spec"] = json!(stored.spec);
        }
        Self {
            manifest: manifest.clone(),
            workload: Value::Null,
            shown: Shown::default(),
            scaled_by: stored.as_ref().map_or(ScaledBy::Unknown, ScaledBy::of),
            ignored_options: None,
            startups: Vec::new(),
            obstacle: stored.err().map(|why| format!("it can't be read: {why}")),
            proposal: None,
            entries: Entries::new(),
            unwritable: Unwritable::default(),
            template: Value::Null,
            neighbours: Arc::default(),
            quota_room: QuotaRoom::default(),
            request_policies: Vec::new(),
            quota: None,
            availability: Availability::default(),
            metadata: Value::Null,
            hpa,
        }
    }

    /// The HPA, with the ScaledObject as its owner if it has one. For a workload without an autoscaler, it only names that.
    pub const fn autoscaler(&self) -> &Value {
        &self.hpa
    }

    /// Whether the workload has an autoscaler.
    pub fn has_autoscaler(&self) -> bool {
        !self.manifest.is_null()
    }

    /// Its namespace.
    pub fn namespace(&self) -> &str {
        text(&self.hpa, "/metadata/namespace")
    }

    /// The name of the HPA.
    pub(crate) fn name(&self) -> &str {
        text(&self.hpa, "/metadata/name")
    }

    /// An HPA and workloads without one can all have the same name.
    fn key(&self) -> (String, String, Option<String>) {
        let kind = (!self.has_autoscaler()).then(|| self.target().0);
        (self.namespace().to_owned(), self.name().to_owned(), kind)
    }

    /// The kind and the name of its HPA or ScaledObject, or else those of the workload.
    pub(crate) fn kind_and_name(&self) -> [&str; 2] {
        if self.has_autoscaler() {
            ["/kind", "/metadata/name"].map(|path| text(&self.manifest, path))
        } else {
            ["kind", "name"].map(|field| {
                self.hpa["spec"]["scaleTargetRef"][field]
                    .as_str()
                    .unwrap_or_default()
            })
        }
    }

    /// If an operator controls the workload: its kind and name, and the sentence that takes the place of a patch.
    pub(crate) fn operator(&self) -> Option<(String, String)> {
        let workload = json!({"metadata": self.metadata});
        let name = format!(
            "{}/{}",
            text(&self.template, "/kind").to_lowercase(),
            text(&self.metadata, "/name")
        );
        ControllingOwner::of(&workload).map(|owner| (owner.to_string(), owner.advice(&name)))
    }

    /// Whether it has no autoscaler, and only its operator can change it.
    pub fn is_of_operator(&self) -> bool {
        !self.has_autoscaler() && self.operator().is_some()
    }

    /// Whether the command must judge it to succeed. Without an autoscaler, that only holds if a proposal changes its size or its replicas.
    pub(crate) fn needs_verdict(&self) -> bool {
        let is_resized = |new: &Self| {
            new.hpa["spec"] != self.hpa["spec"] || new.admitted_pod() != self.admitted_pod()
        };
        self.has_autoscaler()
            || self.operator().is_none() && self.proposal.as_deref().is_some_and(is_resized)
    }

    /// The kind of its target in lower case, and the name.
    pub(crate) fn target(&self) -> (String, &str) {
        let kind = text(&self.hpa, "/spec/scaleTargetRef/kind");
        let name = text(&self.hpa, "/spec/scaleTargetRef/name");
        (kind.to_lowercase(), name)
    }

    /// The `spec` of its pods; null if that is not known.
    pub(crate) fn pod(&self) -> &Value {
        &self.workload["template"]["spec"]
    }

    /// The pod of its template, with the defaults of the LimitRanges.
    pub(crate) fn admitted_pod(&self) -> AdmittedPod {
        let ranges = self
            .request_policies
            .iter()
            .filter(|it| it["kind"] == "LimitRange");
        AdmittedPod::of_template(&json!({"spec": self.workload}), ranges)
    }

    /// The HPA with the kinds of its metrics, which only the triggers of a ScaledObject show.
    pub(crate) fn hpa_with_kinds(&self) -> Value {
        let mut hpa = self.hpa.clone();
        if let Some(kinds) = MetricKind::annotation(&hpa, &self.manifest) {
            hpa["metadata"]["annotations"][METRIC_KIND] = kinds.into();
        }
        hpa
    }

    /// Whether KEDA or the HPA itself may scale it to zero.
    pub(crate) fn may_sleep(&self) -> bool {
        self.hpa["spec"]["minReplicas"] == 0 || self.waking_operator().is_some()
    }

    /// KEDA's operator, if that scales it to zero and back.
    pub(crate) fn waking_operator(&self) -> Option<Operator> {
        let is_scaled = self.manifest["kind"] == SCALED_OBJECT;
        let operator = is_scaled.then(|| ScaledObject::read(&self.manifest).operator);
        operator.filter(|it| it.rest().is_some())
    }
}

fn key(kind: &str, namespace: &str, name: &str) -> [String; 3] {
    [kind.to_lowercase(), namespace.to_owned(), name.to_owned()]
}

fn namespace_of<'o>(object: &'o Value, default: &'o str) -> &'o str {
    match text(object, "/metadata/namespace") {
        "" => default,
        own => own,
    }
}

/// Of an HPA and a twin with one name, the later one is kept, because their series have the same labels.
fn index<'o>(objects: &'o [Value], default: &str) -> Index<'o> {
    let entry = |object: &'o Value| {
        let kind = text(object, "/kind");
        let name = text(object, "/metadata/name");
        (key(kind, namespace_of(object, default), name), object)
    };
    objects.iter().map(entry).collect()
}

/// The annotations of a ScaledObject that take effect. The copies on its HPA can be out of date.
fn options_of(manifest: &Value, scaled: &ScaledObject) -> Value {
    let mut options = annotations_for(manifest, |_| false);
    options.retain(|_, value| value.is_string());

    if scaled.operator.is_scale_in_paused {
        options.remove(MANAGE_SCALE_DOWN);
    }
    options.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scaled(max: i32) -> Value {
        let triggers =
            json!([{"type": "cpu", "metricType": "Utilization", "metadata": {"value": "60"}}]);
        let spec = json!({"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "maxReplicaCount": max, "triggers": triggers});
        json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"}, "spec": spec})
    }

    #[test]
    fn a_scaled_object_leaves_scale_down_to_flyball_unless_keda_has_paused_it() {
        for (paused, expected) in [("false", json!("true")), ("true", Value::Null)] {
            let annotations =
                json!({MANAGE_SCALE_DOWN: "true", "autoscaling.keda.sh/paused-scale-in": paused});
            let trigger =
                json!({"type": "cpu", "metricType": "Utilization", "metadata": {"value": "70"}});
            let object = json!({
                "apiVersion": "keda.sh/v1alpha1",
                "kind": SCALED_OBJECT,
                "metadata": {"name": "web", "annotations": annotations},
                "spec": {"scaleTargetRef": {"name": "web"}, "minReplicaCount": 1, "triggers": [trigger]},
            });

            let hpa = &Subject::all(&[object], "default")[0].hpa;
            assert_eq!(hpa["metadata"]["annotations"][MANAGE_SCALE_DOWN], expected);
        }
    }

    #[test]
    fn a_scaled_object_and_its_hpa_are_one_subject_that_a_proposal_replaces() {
        let objects = [scaled(9), ScaledObject::read(&scaled(7)).autoscaler()];
        let [subject] = &Subject::proposed(&objects, &[scaled(20)], "shop")[..] else {
            panic!("not one subject");
        };
        assert_eq!(subject.key(), ("shop".into(), "keda-hpa-web".into(), None));
        assert_eq!(subject.manifest, scaled(9));
        assert_eq!(subject.hpa["spec"]["maxReplicas"], 7);
        let proposal = subject.proposal.as_ref().unwrap();
        assert_eq!(proposal.hpa["spec"]["maxReplicas"], 20);
    }

    #[test]
    fn a_proposal_whose_workload_is_elsewhere_or_nowhere_has_an_obstacle() {
        let in_shop = |mut object: Value| {
            object["metadata"]["namespace"] = "shop".into();
            object
        };
        let workload = json!({"kind": "Deployment", "metadata": {"name": "web"}, "spec": {"template": {"spec": {}}}});
        let mut typo = in_shop(scaled(9));
        typo["spec"]["scaleTargetRef"]["name"] = "wbe".into();

        let obstacle = |proposal: &[Value], namespace| {
            let today = [in_shop(scaled(9)), in_shop(workload.clone())];
            Subject::proposed(&today, proposal, namespace)
                .remove(0)
                .obstacle
                .unwrap_or_default()
        };
        let without_namespace = [in_shop(scaled(9)), workload.clone()];
        assert_eq!(obstacle(&without_namespace, "shop"), "");
        assert!(obstacle(&without_namespace, "default").ends_with("add -n shop"));
        assert!(obstacle(&[typo], "shop").ends_with("wbe, which does not exist"));
    }

    #[test]
    fn a_proposed_workload_selects_its_autoscaler_and_no_other() {
        let workload = |name| json!({"kind": "Deployment", "metadata": {"name": name}, "spec": {"replicas": 1}});
        let count = |name| Subject::proposed(&[scaled(9)], &[workload(name)], "shop").len();
        assert_eq!([count("web"), count("other")], [1, 0]);
    }
}
