//! The objects of all files, indexed by what rules look for. Only the fields that rules read are kept, so that thousands of files need
//! little memory; places are looked up again in the files with findings.

mod index;
mod prune;
mod scaled_objects;
mod unscaled;

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::pod::running::RunningPods;
use flyball_api::simulation::kinds::CONTROLLER_FLAGS;
use flyball_explain::evidence::period::unused::{UnusedPeriod, UnusedPeriods};
use flyball_explain::input::export::COLLECTED;
use flyball_explain::input::unread;
use flyball_hpa::shown::{ControllerFlags, ScaledBy};
use flyball_manifest::change::owner::ControllingOwner;
use flyball_manifest::keda::{self, Concern, Remark, SCALED_OBJECT, ScaledObject};
use flyball_manifest::nested::nested;
use flyball_manifest::objects::{AUTOSCALER, Contents, Object};
use flyball_manifest::target::SimilarNames;
use flyball_manifest::{Checker, Problem, Target, partial, source, yaml};
use serde_json::{Value, json};

use crate::config::STORED;
use crate::suppress::{self, Comment};
use index::{Index, Location, folder, folders};
use prune::pruned;

/// Kinds of which there can be thousands, and which no rule reads.
const IGNORED: [&str; 6] = [
    "Pod",
    "PodMetrics",
    "ConfigMap",
    "Secret",
    "Event",
    CONTROLLER_FLAGS,
];

/// An object of a file.
#[derive(Debug, Default)]
pub(crate) struct Item {
    pub file: Arc<str>,
    /// Which object of the file it is, from 0.
    pub index: usize,
    pub api_version: String,
    pub kind: String,
    pub value: Value,
    /// The autoscaler that it stands for, if it isn't one itself: that of a ScaledObject, or of an old version.
    pub stands_for: Option<Value>,
    /// The usual pod of a workload, if its file has running ones.
    pub running_pod: Option<Box<AdmittedPod>>,
    /// The `priorityClassName` of that pod.
    pub running_priority_class: Option<String>,
    /// Its terminating pods, which a quota counts only for a while.
    pub terminating_pods: Vec<Value>,
    /// The `status.replicas` of a workload from a cluster.
    pub existing_pods: Option<i32>,
    /// What an API server would report.
    pub problems: Vec<Problem>,
    /// Whether it has variables or is a patch, so that nothing may be claimed about it.
    pub is_unknown: bool,
    /// The whole object if it was rendered: it knows where its fields are written.
    pub rendered: Option<Box<Object>>,
    /// Why its cluster doesn't use the sync period in its annotation.
    pub unused_period: Option<UnusedPeriod>,
    /// Whether the status of a ScaledObject names its HPA. `value` has no status.
    pub has_keda_hpa: bool,
    /// The flags of an autoscaler's controller, as far as its file shows them.
    pub controller_flags: ControllerFlags,
}

/// What is read of one file.
#[derive(Debug, Default)]
pub(crate) struct FileContents {
    pub items: Vec<Item>,
    pub comments: Vec<Comment>,
    pub unreadable: Vec<(Arc<str>, Problem)>,
    pub notes: Vec<String>,
    /// File and line.
    pub without_kind: Vec<(Arc<str>, usize)>,
    /// The file, if it has nothing but templates.
    pub template: Option<Arc<str>>,
}

impl FileContents {
    pub(crate) fn read(checker: &Checker, file: &str, text: &[u8]) -> Self {
        // Folders also have values, workflows and settings of other tools.
        let has = |word: &[u8]| text.windows(word.len()).any(|part| part == word);
        if !has(b"apiVersion") && !has(b"kind") {
            return Self {
                without_kind: vec![(file.into(), 1)],
                ..Self::default()
            };
        }

        let name: Arc<str> = file.into();
        let contents = Contents::read(file, text);
        let is_stored =
            file == crate::CLUSTER || contents.objects.iter().any(|one| one.kind == COLLECTED);
        let checker = if is_stored { &STORED } else { checker };

        let mut found = Self::of_objects(checker, &contents.objects);
        Item::mark_periods(
            &mut found.items,
            &UnusedPeriods::of_objects(&contents.objects),
        );

        let without_kind = contents.without_kind();
        found.without_kind = without_kind.map(|one| (name.clone(), one.line)).collect();

        if has(b"containers") && !(contents.notes.is_empty() && contents.problems.is_empty()) {
            found
                .items
                .push(Item::unread(name.clone(), contents.objects.len()));
        }

        found.comments = suppress::comments(&name, &String::from_utf8_lossy(text));
        let is_template = contents.objects.is_empty() && !contents.notes.is_empty();
        found.template = is_template.then(|| name.clone());
        let problems = contents.problems.into_iter();
        found.unreadable = problems.map(|problem| (name.clone(), problem)).collect();
        found.notes.splice(..0, contents.notes);
        found
    }

    /// Only items and notes.
    pub(crate) fn of_objects(checker: &Checker, objects: &[Object]) -> Self {
        let (unknown, known): (Vec<_>, Vec<_>) = objects
            .iter()
            .partition(|object| object.variable_note().is_some());

        let scaled = known
            .into_iter()
            .filter(|object| object.kind == SCALED_OBJECT);
        let unread = scaled.flat_map(|object| {
            let remarks = ScaledObject::read(&object.value).remarks.into_iter();
            let unknown = remarks.filter(|remark| {
                // Another file can have the object that a trigger of the HTTP add-on names.
                remark.concern == Concern::Unknown && !keda::http::is_reference(&remark.field)
            });
            unknown.map(move |Remark { field, message, .. }| {
                let place = object.location(&field);
                let name = object.name();
                format!("{place}: {field} of the ScaledObject {name} is not checked: {message}")
            })
        });
        let unknown = unknown.into_iter().filter_map(Object::variable_note);

        let holders = objects
            .iter()
            .filter(|one| partial::holds_autoscaler(&one.value));
        let held = holders.map(|one| {
            let place = one.location("");
            let kind = &one.kind;
            let name = one.name();
            match kind.as_str() {
                "Template" => format!(
                    "{place}: this OpenShift Template is not checked; run `oc process --local \
                     -f FILE | flyball lint -`"
                ),
                "" => format!(
                    "{place}: the autoscaler in this file of another tool is not checked; run \
                     `flyball lint --live` after deploying it"
                ),
                _ => format!(
                    "{place}: the autoscaler that an operator makes of {kind}/{name} is not \
                     checked"
                ),
            }
        });

        Self {
            items: Item::all(objects, |object| Item::new(checker, object)),
            notes: unknown.chain(unread).chain(held).collect(),
            ..Self::default()
        }
    }
}

impl Item {
    /// The items for an explanation. A server has accepted a stored object, so its slow validation is left out.
    pub(crate) fn to_explain(checker: &Checker, objects: &[Object]) -> Vec<Self> {
        let item = |object: &Object| {
            let item = Self::unchecked(checker, object);
            if item.is_stored() {
                item
            } else {
                item.checked(checker, object)
            }
        };
        Self::all(objects, item)
    }

    fn all(objects: &[Object], item: impl Fn(&Object) -> Self) -> Vec<Self> {
        let pods = objects.iter().filter(|object| object.kind == "Pod");
        let running = RunningPods::new(pods.map(|pod| &pod.value));

        let shown = ControllerFlags::of(objects.iter().map(|object| &object.value)).unusual();
        let flags_of = |object: &Object| {
            let is_open = object.kind == AUTOSCALER && shown != ControllerFlags::UNKNOWN;
            let hpa = is_open.then(|| flyball_api::autoscaling::stored(&object.whole()).ok());
            let scaled_by = hpa
                .flatten()
                .as_ref()
                .map_or(ScaledBy::Unknown, ScaledBy::of);
            ControllerFlags::in_force(ControllerFlags::UNKNOWN, shown, scaled_by)
        };

        let kept = objects
            .iter()
            .filter(|object| !IGNORED.contains(&object.kind.as_str()));
        let items = kept.map(|object| {
            let spec = running.usual(&object.value).map(|pod| &pod["spec"]);
            let terminating = running.terminating(&object.value);
            let class = spec.and_then(|spec| spec["priorityClassName"].as_str());
            Self {
                running_pod: spec.map(|spec| AdmittedPod::of_spec(spec).into()),
                running_priority_class: class.map(str::to_owned),
                terminating_pods: terminating.into_iter().cloned().collect(),
                controller_flags: flags_of(object),
                ..item(object)
            }
        });
        items.collect()
    }

    pub(crate) fn mark_periods(items: &mut [Self], unused: &UnusedPeriods) {
        for item in items {
            item.unused_period = unused.get(&item.api_version, &item.kind, &item.value);
        }
    }

    fn new(checker: &Checker, object: &Object) -> Self {
        Self::unchecked(checker, object).checked(checker, object)
    }

    fn unchecked(checker: &Checker, object: &Object) -> Self {
        let mut item = Self {
            file: object.file.clone(),
            index: object.index(),
            api_version: object.api_version.clone(),
            kind: object.kind.clone(),
            value: pruned(object),
            stands_for: None,
            running_pod: None,
            running_priority_class: None,
            controller_flags: ControllerFlags::UNKNOWN,
            terminating_pods: Vec::new(),
            existing_pods: object.value["status"]["replicas"]
                .as_i64()
                .and_then(|pods| pods.try_into().ok()),
            problems: Vec::new(),
            is_unknown: partial::variable(&object.value).is_some()
                || !object.value["$patch"].is_null(),
            rendered: object.is_rendered().then(|| Box::new(object.clone())),
            unused_period: None,
            has_keda_hpa: object.value["status"]["hpaName"].is_string(),
        };

        if !item.is_unknown && item.is_autoscaler() && item.api_version == "autoscaling/v2beta1" {
            item.stands_for = converted(checker, &object.whole());
        }
        item
    }

    /// Adds what a server would refuse.
    fn checked(mut self, checker: &Checker, object: &Object) -> Self {
        if self.is_unknown {
            return self;
        }

        if self.is_autoscaler() {
            let whole = object.whole();
            self.problems = if whole == object.value {
                checker.object(object.node())
            } else {
                checker.object(&object.node().with_value(&whole))
            };
        } else if self.kind == SCALED_OBJECT {
            self.problems = keda::problems(object.node());
        } else if source::is_source(&self.api_version, &self.kind) {
            self.problems = source::problems(object.node());
        } else if (&*self.api_version, &*self.kind) == ("apps/v1", "Deployment")
            && !self.is_stored()
            && !self.is_patch()
        {
            self.problems = checker.object(object.node());
        }

        self
    }

    /// Stands for a workload in a template, or in a document that can't be read.
    fn unread(file: Arc<str>, index: usize) -> Self {
        Self {
            file,
            index,
            value: json!({"spec": {"template": {"spec": {"containers": []}}}}),
            is_unknown: true,
            ..Self::default()
        }
    }

    pub(crate) fn is_autoscaler(&self) -> bool {
        is_autoscaler(&self.api_version, &self.kind)
    }

    /// Whether it is an autoscaler or a ScaledObject.
    pub(crate) fn is_scaler(&self) -> bool {
        self.is_autoscaler() || self.kind == SCALED_OBJECT
    }

    pub(crate) fn name(&self) -> &str {
        self.text("/metadata/name")
    }

    /// `""` if it isn't written.
    pub(crate) fn namespace(&self) -> &str {
        self.text("/metadata/namespace")
    }

    pub(crate) fn text(&self, pointer: &str) -> &str {
        let value = nested(&self.value, pointer);
        value.and_then(Value::as_str).unwrap_or_default()
    }

    /// `Kind/name`.
    pub(crate) fn title(&self) -> String {
        format!("{}/{}", self.kind, self.name())
    }

    /// Whether an API server has stored it, so that others may have written some of its fields.
    pub(crate) fn is_stored(&self) -> bool {
        !self.text("/metadata/uid").is_empty()
    }

    /// The object that manages it.
    pub(crate) fn owner(&self) -> Option<ControllingOwner<'_>> {
        ControllingOwner::of(&self.value)
    }

    /// Whether it is a custom resource that is no autoscaler.
    fn is_custom(&self) -> bool {
        let group = self.api_version.split('/').next().unwrap_or_default();
        group.contains('.') && !group.ends_with("k8s.io") && !self.is_scaler()
    }

    /// Whether it is only a part that Kustomize puts into another object.
    fn is_patch(&self) -> bool {
        let has = |pointer: &str| nested(&self.value, pointer).is_some();
        // The first beta takes the labels of the pods for the selector.
        let is_optional =
            self.api_version == "apps/v1beta1" && has("/spec/template/metadata/labels");
        self.api_version.starts_with("apps/") && !has("/spec/selector") && !is_optional
    }
}

/// Also if the kind is misspelt. Documents without a kind are handled separately.
fn is_autoscaler(api_version: &str, kind: &str) -> bool {
    !kind.is_empty() && flyball_manifest::is_autoscaler(api_version, kind)
}

/// What objects are found by.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Key {
    Kind(String),
    /// The kind in lower case, and the name. Patches of workloads are not found.
    Object(String, String),
    /// Workloads with variables or in templates, and releases of charts.
    Unknown,
    /// The name of a custom resource, of which an operator may make workloads.
    Custom(String),
    /// The name of what an autoscaler scales, horizontally or vertically.
    Target(String),
    /// Everything that makes pods, without ReplicaSets and Jobs that another object manages.
    Workload,
    /// The same by a label of the pods.
    PodLabel(String, String),
    /// Disruption budgets by the first label that they select, if there is one.
    BudgetLabel(Option<(String, String)>),
}

impl Key {
    pub(crate) fn object(kind: &str, name: &str) -> Self {
        Self::Object(kind.to_lowercase(), name.to_owned())
    }
}

/// What the objects of a repository have to do with each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    /// They are in folders, which may be for different clusters.
    Folders,
    /// They are deployed together, with others that are not known.
    Part,
    /// They are all that is deployed together.
    Whole,
}

/// The objects of all files, or of one overlay or chart.
#[derive(Debug)]
pub(crate) struct Repository {
    pub items: Vec<Item>,
    pub scope: Scope,
    /// What could not be checked, because another object is missing.
    pub notes: Vec<String>,
    index: Index,
    /// Folders with a `kustomization.yaml`.
    kustomized: BTreeSet<String>,
    /// The workloads that no autoscaler scales, and their names. Made when a target is missing.
    unscaled: OnceLock<(Index, SimilarNames)>,
}

impl Repository {
    /// `files` are the names of all files, also of those without objects.
    pub(crate) fn new(items: Vec<Item>, files: &[String], scope: Scope) -> Self {
        let is_list = |file: &&String| {
            file[folder(file).len()..]
                .to_lowercase()
                .starts_with("kustomization")
        };
        let lists = files.iter().filter(is_list);
        let mut index = Index::default();
        for (number, item) in items.iter().enumerate() {
            for key in keys(item) {
                index.add(key, scope.location(item), number);
            }
        }
        let mut repository = Self {
            items,
            scope,
            index,
            unscaled: OnceLock::new(),
            kustomized: lists.map(|file| folder(file).to_owned()).collect(),
            notes: Vec::new(),
        };
        repository.read_scaled_objects();
        repository
    }

    pub(crate) fn all<'r>(
        &'r self,
        key: &Key,
    ) -> impl ExactSizeIterator<Item = &'r Item> + use<'r> {
        self.index
            .all(key)
            .iter()
            .map(|number| &self.items[*number])
    }

    /// The mark that the objects of a resource such as `pods` could not be read. Their absence is then no evidence.
    pub(crate) fn unread(&self, resource: &str) -> Option<&Item> {
        self.all(&Key::object(unread::KIND, resource)).next()
    }

    /// Objects that name exactly this namespace, in any folder.
    pub(crate) fn in_namespace<'r>(
        &'r self,
        key: &Key,
        namespace: &str,
    ) -> impl Iterator<Item = &'r Item> + use<'r> {
        self.index
            .in_namespace(key, namespace)
            .map(|number| &self.items[number])
    }

    /// Objects in the same namespace that can be in the same cluster: those of a neighbouring folder may be for another one.
    pub(crate) fn beside<'r>(
        &'r self,
        one: &'r Item,
        key: &Key,
    ) -> impl Iterator<Item = &'r Item> + use<'r> {
        let numbers = self.index.beside(key, self.scope.location(one));
        numbers.into_iter().map(|number| &self.items[number])
    }

    /// Whether two objects are surely applied together.
    pub(crate) fn are_together(&self, one: &Item, other: &Item) -> bool {
        self.scope.location(one).file == self.scope.location(other).file
    }

    /// The object of this kind and name that is nearest to `from`, also if it has variables.
    pub(crate) fn nearest(&self, from: &Item, kind: &str, name: &str) -> Option<&Item> {
        let number = self
            .index
            .nearest(&Key::object(kind, name), self.scope.location(from))?;
        Some(&self.items[number])
    }

    /// The same, if its values are known.
    pub(crate) fn named<'r>(&'r self, from: &Item, kind: &str, name: &str) -> Option<&'r Item> {
        self.nearest(from, kind, name)
            .filter(|item| !item.is_unknown)
    }

    /// A note for each of these targets of autoscalers that has a different namesake in its folder, unless that is a target, too.
    pub(crate) fn namesake_notes(&self, targets: &[&Item]) -> BTreeSet<String> {
        let checked: BTreeSet<_> = targets
            .iter()
            .map(|one| (&one.file, one.index, one.name()))
            .collect();
        let notes = targets.iter().filter_map(|used| {
            let other = self
                .beside(used, &Key::object(&used.kind, used.name()))
                .find(|other| {
                    folder(&other.file) == folder(&used.file)
                        && other.value["spec"] != used.value["spec"]
                        && !checked.contains(&(&other.file, other.index, other.name()))
                })?;
            Some(format!(
                "{}: {} is not checked, because {} has one with the same name",
                other.file,
                used.title(),
                used.file
            ))
        });
        notes.collect()
    }

    /// Whether an autoscaler is a part that Kustomize puts into a complete one, or has variables.
    pub(crate) fn is_patch(&self, item: &Item) -> bool {
        let is_incomplete = |one: &Item| {
            let lacks = |field: &str| one.value["spec"].get(field).is_none();
            lacks("scaleTargetRef") || one.kind == SCALED_OBJECT && lacks("triggers")
        };
        let mut same = self.all(&Key::object(&item.kind, item.name()));
        item.is_unknown
            || self.scope == Scope::Folders
                && is_incomplete(item)
                && (folders(&item.file).any(|outer| self.kustomized.contains(outer))
                    || same.any(|other| !is_incomplete(other)))
    }
}

impl Scope {
    /// The namespace and the file by which an object is found.
    fn location(self, item: &Item) -> Location<'_> {
        let has_folders = self == Self::Folders;
        Location {
            namespace: item.namespace(),
            file: if has_folders { &item.file } else { "" },
        }
    }
}

fn keys(item: &Item) -> Vec<Key> {
    let mut keys = vec![Key::Kind(item.kind.clone())];
    keys.extend((!item.is_patch()).then(|| Key::object(&item.kind, item.name())));
    keys.extend((item.kind == "HelmRelease").then_some(Key::Unknown));
    keys.extend(
        item.is_custom()
            .then(|| Key::Custom(item.name().to_owned())),
    );

    if item.is_unknown {
        keys.extend(template(item).map(|_| Key::Unknown));
        return keys;
    }

    for pointer in ["/spec/scaleTargetRef/name", "/spec/targetRef/name"] {
        let name = nested(&item.value, pointer).and_then(Value::as_str);
        keys.extend(name.map(|name| Key::Target(name.to_owned())));
    }

    let labels = |labels: &Value| -> Vec<(String, String)> {
        let labels = labels.as_object().into_iter().flatten();
        let text =
            |(name, value): (&String, &Value)| Some((name.clone(), value.as_str()?.to_owned()));
        labels.filter_map(text).collect()
    };
    if let Some(template) = template(item).filter(|_| item.owner().is_none()) {
        keys.push(Key::Workload);
        let labels = labels(&template["metadata"]["labels"]).into_iter();
        keys.extend(labels.map(|(name, value)| Key::PodLabel(name, value)));
    }
    if item.kind == "PodDisruptionBudget" {
        let selected = labels(&item.value["spec"]["selector"]["matchLabels"]);
        keys.push(Key::BudgetLabel(selected.into_iter().next()));
    }

    keys
}

/// The pod template of a workload: its metadata and its specification.
pub(crate) fn template(item: &Item) -> Option<&Value> {
    let of_job = nested(&item.value, "/spec/jobTemplate/spec/template");
    let template = nested(&item.value, "/spec/template").or(of_job)?;
    nested(template, "/spec/containers")
        .is_some()
        .then_some(template)
}

/// An autoscaler of the first beta as autoscaling/v2.
fn converted(checker: &Checker, object: &Value) -> Option<Value> {
    let converted = checker.convert(object.to_string().as_bytes(), Target::V2);
    yaml::read(converted.ok()?.text.as_bytes(), yaml::Options::default()).ok()
}
