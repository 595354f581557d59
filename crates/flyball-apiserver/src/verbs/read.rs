//! GET of one object, and the shapes in which objects and lists can be returned.

use std::sync::Arc;

use bytes::Bytes;
use flyball_api::object;
use flyball_manifest::schema::Gvk;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use super::scale::SCALE;
use super::{Call, Content, WholeResponse};
use crate::negotiation::{MetaVersion, Shape};
use crate::refusal::Refusal;
use crate::respond;
use crate::store::Entry;
use crate::table::{self, Headers, IncludeObject, Item, Options, Printer};

impl Call {
    pub(super) fn get(&self) -> Result<WholeResponse, Refusal> {
        if self.query.flag("export") {
            return Err(Refusal::bad_request(
                "the export parameter, deprecated since v1.14, is no longer supported",
            ));
        }
        let entry = self.read_one()?;
        Ok(WholeResponse::ok(Content::Object(entry.object)))
    }

    /// The object of the request, which may require a minimum revision.
    pub(super) fn read_one(&self) -> Result<Entry, Refusal> {
        if let Some(asked) = self.query.get("resourceVersion") {
            self.check_not_newer(asked)
                .map_err(|refusal| self.unread(refusal))?;
        }
        self.api.registry.get(self.place())
    }

    /// Upstream's error for an invalid resourceVersion. For kinds without a watch cache it is the
    /// same for lists and objects; for the others upstream returns the parser's error.
    fn unread(&self, mut refusal: Refusal) -> Refusal {
        if refusal.code != http::StatusCode::BAD_REQUEST {
            return refusal;
        }
        if !self.is_cached() {
            refusal.message.insert_str(0, "invalid resource version: ");
            return refusal;
        }
        Refusal::unknown(refusal.message)
    }

    /// Whether upstream keeps a watch cache of the kind.
    pub(super) fn is_cached(&self) -> bool {
        *self.kind.stored != *"events"
    }

    /// Refuses a revision that does not exist yet. Upstream waits three seconds for it; here every
    /// assigned revision is in memory.
    pub(super) fn check_not_newer(&self, asked: &str) -> Result<u64, Refusal> {
        let Ok(asked) = asked.parse::<u64>() else {
            return Err(Refusal::bad_request(format!(
                "resourceVersion: Invalid value: {asked:?}: strconv.ParseUint: parsing {asked:?}: invalid syntax"
            )));
        };
        let current = self.api.registry.store.read().revision();
        if asked > current {
            let refusal = Refusal::resource_version_too_large(asked, current);
            // Upstream's cache could still catch up with the storage, so the error differs.
            Err(if self.is_cached() {
                refusal.retry_after(1)
            } else {
                refusal
            })
        } else {
            Ok(asked)
        }
    }

    /// The content in the accepted shape; a table describes its columns if `headers` says so.
    pub(super) fn shaped(&self, content: &Content, headers: Headers) -> Result<Value, Refusal> {
        let shaped = match (content, self.form.shape) {
            (Content::Plain(value), _)
            | (Content::Scale(value), Shape::Object | Shape::Discovery) => value.clone(),
            (_, Shape::Table) => self.table(content, headers)?,
            (Content::Object(object), Shape::Metadata) => metadata_of(object),
            (Content::Scale(scale), Shape::Metadata) => metadata_of(scale),
            // Upstream returns null for the items of an empty list.
            (Content::List(metadata, objects), Shape::MetadataList) if objects.is_empty() => {
                json!({
                    "kind": "PartialObjectMetadataList",
                    "apiVersion": META,
                    "metadata": metadata,
                    "items": null,
                })
            }
            (Content::List(metadata, objects), Shape::MetadataList) => json!({
                "kind": "PartialObjectMetadataList",
                "apiVersion": META,
                "metadata": metadata,
                "items": objects.iter().map(|object| metadata_of(object)).collect::<Vec<_>>(),
            }),
            (Content::List(..), Shape::Metadata) => {
                return Err(Refusal::other_shape(&format!(
                    "you requested PartialObjectMetadata, but the requested object is a list (*{})",
                    self.go_type(content)
                )));
            }
            (Content::Object(_) | Content::Scale(_), Shape::MetadataList) => {
                return Err(Refusal::other_shape(&format!(
                    "you requested PartialObjectMetadataList, but the requested object is not a list (*{})",
                    self.go_type(content)
                )));
            }
            (Content::Object(object), Shape::Object | Shape::Discovery) => self.served(object),
            (Content::List(metadata, objects), Shape::Object | Shape::Discovery) => {
                self.list_of(metadata, objects)
            }
        };

        Ok(match self.form.version {
            MetaVersion::V1 => shaped,
            MetaVersion::V1beta1 => in_beta(shaped),
        })
    }

    /// The internal type of upstream, as Go prints it.
    fn go_type(&self, content: &Content) -> String {
        let is_list = matches!(content, Content::List(..));
        let list = if is_list { "List" } else { "" };
        let gvk = match content {
            Content::Scale(_) => SCALE,
            _ => Gvk::new(&self.kind.group, &self.version.name, &self.kind.kind),
        };
        match self.kind.custom {
            Some(_) => format!("unstructured.Unstructured{list}"),
            None => format!("{}.{}{list}", gvk.package(), gvk.kind),
        }
    }

    /// How much of each object a table's row contains.
    ///
    /// # Errors
    /// 400.
    pub(super) fn include_object(&self) -> Result<IncludeObject, Refusal> {
        let asked = self.query.get("includeObject").unwrap_or_default();
        IncludeObject::parse(asked).ok_or_else(|| {
            Refusal::bad_request(format!(
                "Unable to convert to Table as requested: includeObject: Invalid value: \
                 {asked:?}: must be 'Metadata', 'Object', 'None', or empty"
            ))
        })
    }

    fn table(&self, content: &Content, headers: Headers) -> Result<Value, Refusal> {
        let include = self.include_object()?;
        let options = Options {
            include,
            headers,
            now_ms: self.api.registry.clock.now_ms(),
        };

        let (metadata, objects) = match content {
            Content::Object(object) => (revision_of(object), std::slice::from_ref(object)),
            Content::List(metadata, objects) => (metadata.clone(), objects.as_slice()),
            Content::Scale(scale) => {
                let metadata = revision_of(scale);
                let item = Item {
                    printed: scale,
                    served: scale,
                };
                return Ok(Printer::of(SCALE).table(&[item], &metadata, options));
            }
            Content::Plain(value) => return Ok(value.clone()),
        };

        let served: Vec<Value> = objects.iter().map(|object| self.served(object)).collect();
        let items: Vec<Item<'_>> = objects
            .iter()
            .zip(&served)
            .map(|(printed, served)| Item { printed, served })
            .collect();

        let gvk = Gvk::new(&self.kind.group, &self.version.name, &self.kind.kind);
        if let Some(columns) = self.kind.strategy.columns(&self.version.name) {
            return Ok(table::custom(columns, &items, &metadata, options));
        }
        Ok(Printer::of(gvk).table(&items, &metadata, options))
    }

    /// Upstream leaves kind and version out of the items of a list of built-in objects.
    fn item(&self, object: &Value) -> Value {
        let mut item = self.served(object);
        if self.kind.custom.is_none() {
            let fields = object::fields(&mut item);
            fields.remove("kind");
            fields.remove("apiVersion");
        }
        item
    }

    fn list_of(&self, metadata: &Value, objects: &[Arc<Value>]) -> Value {
        let items = objects.iter().map(|object| self.item(object)).collect();
        let mut list = json!({
            "kind": self.kind.list_kind(),
            "apiVersion": self.kind.api_version(&self.version.name),
            "metadata": self.list_metadata(metadata),
        });
        object::fields(&mut list).insert("items".to_owned(), Value::Array(items));
        list
    }

    /// Upstream writes an empty continue token in lists of custom resources, whose lists have no type.
    fn list_metadata(&self, metadata: &Value) -> Value {
        let mut metadata = metadata.clone();
        if self.kind.custom.is_some() {
            object::default_field(object::fields(&mut metadata), "continue", "");
        }
        metadata
    }

    /// The JSON of [`Self::list_of`], made object by object, so that a list of a hundred thousand does not need a second copy in memory.
    pub(super) fn list_line(&self, metadata: &Value, objects: &[Arc<Value>]) -> Bytes {
        respond::line(&List {
            api_version: self.kind.api_version(&self.version.name),
            items: Items(self, objects),
            kind: self.kind.list_kind(),
            metadata: &self.list_metadata(metadata),
        })
    }
}

/// A list, with its fields in the order of their names as in every other answer.
#[derive(Serialize)]
struct List<'a> {
    #[serde(rename = "apiVersion")]
    api_version: String,
    items: Items<'a>,
    kind: String,
    metadata: &'a Value,
}

struct Items<'a>(&'a Call, &'a [Arc<Value>]);

impl Serialize for Items<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self(call, objects) = self;
        serializer.collect_seq(objects.iter().map(|object| call.item(object)))
    }
}

/// The version of the shapes.
const META: &str = "meta.k8s.io/v1";

/// A table or metadata in version v1beta1, which has the same fields.
fn in_beta(mut shaped: Value) -> Value {
    fn rename(value: &mut Value) {
        if value["apiVersion"] == META {
            value["apiVersion"] = "meta.k8s.io/v1beta1".into();
        }
    }
    rename(&mut shaped);
    for (list, inner) in [("items", ""), ("rows", "/object")] {
        let entries = shaped.get_mut(list).and_then(Value::as_array_mut);
        for object in entries.into_iter().flatten() {
            object.pointer_mut(inner).into_iter().for_each(rename);
        }
    }
    shaped
}

/// The metadata of a table of one object, which has no revision before it is stored.
fn revision_of(object: &Value) -> Value {
    match object::meta(object, "resourceVersion") {
        "" => json!({}),
        revision => json!({"resourceVersion": revision}),
    }
}

fn metadata_of(object: &Value) -> Value {
    json!({
        "kind": "PartialObjectMetadata",
        "apiVersion": META,
        "metadata": object.get("metadata").cloned().unwrap_or_default(),
    })
}
