//! The properties of a kind for the generic code in `registry`: its names, versions, subresources
//! and rules ([`Strategy`]). The kinds themselves are in `kinds`.

mod listing;
mod strategy;
mod subject;

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use flyball_api::InputError;
use flyball_api::field::FieldError;
use flyball_api::validation::metadata::Scope;
use serde_json::{Value, json};

use crate::object;
use crate::schema::node::Node;
use crate::schema::zero::{self, Zeros};
use crate::schema::{Gvk, Schema, published};

pub use listing::Kinds;
pub use strategy::{Columns, DeletionStart, MetadataRules, Strategy};
pub use subject::Subject;

/// Text that is known at build time for built-in kinds.
pub type Text = Cow<'static, str>;

/// What a PUT may do besides replacing the version that the client has read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PutRule {
    /// Without a resourceVersion it replaces any version.
    Unconditional,
    /// It needs a resourceVersion.
    Conditional,
    /// Like `Unconditional`, but it also creates a missing object.
    UnconditionalOrCreate,
    /// It needs a resourceVersion, but creates a missing object.
    ConditionalOrCreate,
}

/// The response to a DELETE that removed the object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeleteAnswer {
    /// A Status of success.
    Status,
    /// The object's last state.
    Object,
}

/// What happens to the dependents of a deleted object if the request does not say it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dependents {
    /// They go after it.
    Follow,
    /// They stay.
    Stay,
    /// They are never deleted, whatever the request says. Upstream: `rest.Unsupported`.
    Unknown,
}

/// The form of the selector in a kind with a scale subresource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SelectorForm {
    /// `spec.selector` is a LabelSelector.
    LabelSelector,
    /// `spec.selector` is a map of labels.
    Map,
    /// The definition of the custom resource has the path of the selector, which is text.
    Text,
}

/// The translation between the stored form and one served version.
#[derive(Clone, Copy)]
pub struct Codec {
    /// Served to stored.
    ///
    /// # Errors
    /// Why it cannot be read.
    pub decode: fn(Value) -> Result<Value, InputError>,
    /// Stored to served.
    pub encode: fn(&Value) -> Value,
    /// Which defaults are used for missing fields.
    pub defaults: Defaults,
}

/// Which defaults are used for missing fields of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Defaults {
    /// The stored form's.
    Stored,
    /// Those of the version; its decoder has already set them.
    Decoder,
}

impl fmt::Debug for Codec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Codec")
    }
}

/// One served version of a kind.
#[derive(Clone, Debug)]
pub struct Version {
    /// `v1`.
    pub name: Text,
    /// `None` if this version is the stored one.
    pub codec: Option<Codec>,
}

impl Version {
    /// The version whose form is stored.
    pub fn stored(name: &'static str) -> Self {
        Self {
            name: Cow::Borrowed(name),
            codec: None,
        }
    }
}

/// The facts about one kind in one group.
#[derive(Debug)]
pub struct Kind {
    /// API group, `""` for core.
    pub group: Text,
    /// `Deployment`.
    pub kind: Text,
    /// `deployments`.
    pub plural: Text,
    /// `deployment`.
    pub singular: Text,
    /// `deploy`.
    pub short_names: Vec<Text>,
    /// `all`.
    pub categories: Vec<Text>,
    /// Namespaced or not.
    pub scope: Scope,
    /// Served versions, the preferred one first.
    pub versions: Vec<Version>,
    /// The name in the store; two kinds with the same name have the same objects.
    pub stored: Arc<str>,
    /// The `apiVersion` of the stored form.
    pub stored_api_version: Text,
    /// True when `/status` is served.
    pub has_status: bool,
    /// The form of the selector, if there is a scale subresource.
    pub scale: Option<SelectorForm>,
    /// What a PUT may do.
    pub put: PutRule,
    /// The response to a DELETE.
    pub delete: DeleteAnswer,
    /// What a DELETE does with dependents by default.
    pub dependents: Dependents,
    /// The kind's own rules.
    pub strategy: Box<dyn Strategy>,
    /// What only kinds of CustomResourceDefinitions have.
    pub custom: Option<Custom>,
}

/// The properties of a kind that come from its CustomResourceDefinition.
#[derive(Debug)]
pub struct Custom {
    /// `WidgetList`.
    pub list_kind: Text,
    /// The `openAPIV3Schema` of each version.
    pub schemas: BTreeMap<Text, Value>,
    /// `subresources.scale`, null if there is none.
    pub scale: Value,
}

impl Kind {
    /// A namespaced kind of `group`/`version` with the usual properties: no subresource,
    /// unconditional PUT, Status on DELETE.
    pub fn new(
        group: &'static str,
        version: &'static str,
        kind: &'static str,
        strategy: impl Strategy + 'static,
    ) -> Self {
        let singular = kind.to_lowercase();
        let plural = format!("{singular}s");
        let stored = if group.is_empty() {
            plural.clone()
        } else {
            format!("{plural}.{group}")
        };

        Self {
            group: group.into(),
            kind: kind.into(),
            plural: plural.into(),
            singular: singular.into(),
            short_names: Vec::new(),
            categories: Vec::new(),
            scope: Scope::Namespaced,
            versions: vec![Version::stored(version)],
            stored: stored.into(),
            stored_api_version: api_version(group, version).into(),
            has_status: false,
            scale: None,
            put: PutRule::Unconditional,
            delete: DeleteAnswer::Status,
            dependents: Dependents::Follow,
            strategy: Box::new(strategy),
            custom: None,
        }
    }

    /// Sets the short names.
    #[must_use]
    pub fn short(mut self, names: &[&'static str]) -> Self {
        self.short_names = names.iter().map(|name| Text::Borrowed(name)).collect();
        self
    }

    /// Puts the kind into the category `all`.
    #[must_use]
    pub fn in_all(mut self) -> Self {
        self.categories.push(Text::Borrowed("all"));
        self
    }

    /// Serves `/status`.
    #[must_use]
    pub fn with_status(mut self) -> Self {
        self.has_status = true;
        self
    }

    /// Serves `/scale`.
    #[must_use]
    pub fn with_scale(mut self, form: SelectorForm) -> Self {
        self.scale = Some(form);
        self
    }

    /// The folder of the objects below `/registry` in upstream's etcd; some messages contain it.
    pub fn registry_folder(&self) -> &str {
        match (self.group.as_ref(), self.plural.as_ref()) {
            ("", "services") => "services/specs",
            ("", "replicationcontrollers") => "controllers",
            ("", "nodes") => "minions",
            ("networking.k8s.io", "ingresses") => "ingress",
            ("apiregistration.k8s.io", "apiservices") => "apiregistration.k8s.io/apiservices",
            (_, plural) => plural,
        }
    }

    /// `DeploymentList`.
    pub fn list_kind(&self) -> String {
        match &self.custom {
            Some(custom) => custom.list_kind.to_string(),
            None => format!("{}List", self.kind),
        }
    }

    /// The served version of that name.
    pub fn version(&self, name: &str) -> Option<&Version> {
        self.versions.iter().find(|version| version.name == name)
    }

    /// True when objects live in namespaces.
    pub fn is_namespaced(&self) -> bool {
        self.scope == Scope::Namespaced
    }

    /// The subject of a refusal about an object, by resource.
    pub fn subject<'a>(&'a self, name: &'a str) -> Subject<'a> {
        Subject {
            group: &self.group,
            resource: &self.plural,
            name,
        }
    }

    /// The subject of a refusal about an invalid object, by kind; its group is that of the stored
    /// version.
    pub fn kind_subject<'a>(&'a self, name: &'a str) -> Subject<'a> {
        Subject {
            group: self
                .stored_api_version
                .split_once('/')
                .map_or("", |(group, _)| group),
            resource: &self.kind,
            name,
        }
    }

    /// `apps/v1`, or `v1` for the core group.
    pub fn api_version(&self, version: &str) -> String {
        api_version(&self.group, version)
    }

    /// The stored form of an object that was sent as `version`, with defaults.
    ///
    /// # Errors
    /// Why it can't be read.
    pub fn decode(&self, version: &Version, mut object: Value) -> Result<Value, InputError> {
        if let Some(node) = self.node(&self.group, &version.name) {
            zero::omit(node, &mut object, Zeros::Scalars);
        }
        let Some(codec) = version.codec else {
            let mut object = self.stored_type(object);
            self.strategy.default(&mut object);
            return Ok(object);
        };
        let mut object = self.stored_type((codec.decode)(object)?);
        if codec.defaults == Defaults::Stored {
            self.strategy.default(&mut object);
        }
        Ok(object)
    }

    /// The problems of an object that replaces `old`, if there is one: those found by the kind's
    /// own rules or, if it has none, by the published schema of its spec.
    pub fn problems(&self, object: &Value, old: Option<&Value>) -> Vec<FieldError> {
        let errors = match old {
            None => self.strategy.validate(object),
            Some(old) => self.strategy.validate_update(object, old),
        };
        let spec = self.stored_node().and_then(|node| node.field("spec"));
        match (spec, object.get("spec")) {
            (Some(node), Some(spec)) if errors.is_empty() => {
                published::problems(node, "spec", spec)
            }
            _ => errors,
        }
    }

    /// Converts an object before it is stored into the form that upstream's storage would return.
    pub fn settle(&self, object: &mut Value) {
        let Some(node) = self.stored_node() else {
            return self.strategy.refill(object);
        };
        zero::omit(node, object, Zeros::All);
        self.strategy.refill(object);
        zero::write(node, object);
    }

    /// Converts an object that was not stored into the form in which Go writes it.
    pub fn print(&self, object: &mut Value) {
        if let Some(node) = self.stored_node() {
            zero::omit(node, object, Zeros::All);
            zero::write(node, object);
        }
    }

    /// An object without content in a served version, as Go creates it before it reads one.
    pub fn empty(&self, version: &str) -> Value {
        let mut object = json!({"apiVersion": self.api_version(version), "kind": self.kind});
        if let Some(node) = self.node(&self.group, version) {
            zero::write(node, &mut object);
        }
        object
    }

    /// The type of the stored form; `None` for a custom resource.
    fn stored_node(&self) -> Option<Node<'static>> {
        let api_version = self.stored_api_version.as_ref();
        let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
        self.node(group, version)
    }

    fn node(&self, group: &str, version: &str) -> Option<Node<'static>> {
        if self.custom.is_some() {
            return None;
        }
        Schema::builtin().kind(Gvk::new(group, version, &self.kind))
    }

    /// The object with `apiVersion` and `kind` of the stored version.
    fn stored_type(&self, mut object: Value) -> Value {
        // Custom resources keep their version, because it determines their schema.
        if self.custom.is_some() {
            return object;
        }
        let fields = object::fields(&mut object);
        fields.insert(
            "apiVersion".to_owned(),
            self.stored_api_version.as_ref().into(),
        );
        fields.insert("kind".to_owned(), self.kind.as_ref().into());
        object
    }

    /// The object in the form of `version`.
    pub fn encode(&self, version: &Version, object: &Value) -> Value {
        let mut served = match version.codec {
            Some(codec) => (codec.encode)(object),
            None => object.clone(),
        };
        object::fields(&mut served).insert(
            "apiVersion".to_owned(),
            self.api_version(&version.name).into(),
        );
        self.strategy.show(&version.name, &mut served);
        served
    }
}

fn api_version(group: &str, version: &str) -> String {
    if group.is_empty() {
        version.to_owned()
    } else {
        format!("{group}/{version}")
    }
}
