//! DELETE of objects and collections. Source: apiserver handlers/delete.go.

use bytes::Bytes;
use flyball_api::field::FieldError;
use flyball_manifest::kind::DeleteAnswer;
use flyball_manifest::schema::Gvk;
use http::StatusCode;
use serde_json::{Map, Value, json};

use super::{Call, Content, WholeResponse};
use crate::body::{self, invalid_options};
use crate::negotiation;
use crate::refusal::Refusal;
use crate::registry::{DeleteOptions, Deleted, Mode, Place, Propagation};

impl Call {
    pub(super) async fn delete(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        let asked = self.delete_options(body)?;
        let deleted = self
            .api
            .registry
            .delete(self.place(), &asked.options, self.asked(asked.mode))
            .await?;
        let code = if !deleted.removed && asked.cascades {
            StatusCode::ACCEPTED
        } else {
            StatusCode::OK
        };
        let content = self.deleted(deleted);
        Ok(WholeResponse {
            code,
            content,
            warnings: Vec::new(),
        })
    }

    pub(super) async fn delete_collection(&self, body: &Bytes) -> Result<WholeResponse, Refusal> {
        // Upstream validates the selection before the DeleteOptions.
        self.check_list_rules()?;
        self.choice()?;
        let asked = self.delete_options(body)?;

        let list = self.list()?;
        let objects = match &list.content {
            Content::List(_, objects) => objects.as_slice(),
            Content::Object(_) | Content::Scale(_) | Content::Plain(_) => &[],
        };

        for object in objects {
            let namespace = flyball_api::object::namespace(object);
            let name = flyball_api::object::name(object);
            let place = Place {
                kind: &self.kind,
                namespace,
                name,
            };
            match self
                .api
                .registry
                .delete(place, &asked.options, self.asked(asked.mode))
                .await
            {
                Ok(_) => {}
                // It was deleted after it was listed.
                Err(refusal) if refusal.code == StatusCode::NOT_FOUND => {}
                Err(refusal) => return Err(refusal),
            }
        }

        Ok(list)
    }

    fn deleted(&self, deleted: Deleted) -> Content {
        if !deleted.removed || self.kind.delete == DeleteAnswer::Object {
            return Content::Object(deleted.object);
        }
        let mut details = Map::new();
        details.insert("name".to_owned(), self.place().name.into());
        if !self.kind.group.is_empty() {
            details.insert("group".to_owned(), self.kind.group.as_ref().into());
        }
        details.insert("kind".to_owned(), self.kind.plural.as_ref().into());
        details.insert(
            "uid".to_owned(),
            flyball_api::object::uid(&deleted.object).into(),
        );
        Content::Plain(json!({
            "kind": "Status",
            "apiVersion": "v1",
            "metadata": {},
            "status": "Success",
            "details": details,
        }))
    }

    fn delete_options(&self, bytes: &Bytes) -> Result<Asked, Refusal> {
        let given = if bytes.is_empty() {
            self.options_of_query()?
        } else {
            let json = body::json(&negotiation::content_type(&self.headers), bytes)?;
            body::options(OPTIONS, &json)?
        };
        let text = |pointer: &str| given.pointer(pointer).and_then(Value::as_str);
        let orphans = given.get("orphanDependents").and_then(Value::as_bool);

        let mut errors = Vec::new();
        let propagation =
            propagation(text("/propagationPolicy"), orphans).unwrap_or_else(|error| {
                errors.push(error);
                None
            });

        let dry = given
            .get("dryRun")
            .and_then(Value::as_array)
            .filter(|words| !words.is_empty());
        if let Some(words) = dry.filter(|words| words.iter().any(|word| word != "All")) {
            errors.push(flyball_manifest::field::not_supported(
                "dryRun",
                words.clone(),
                &["All"],
            ));
        }
        if !errors.is_empty() {
            return Err(invalid_options("DeleteOptions", &errors));
        }

        let options = DeleteOptions {
            grace_seconds: given.get("gracePeriodSeconds").and_then(Value::as_i64),
            propagation,
            uid: text("/preconditions/uid").map(str::to_owned),
            resource_version: text("/preconditions/resourceVersion").map(str::to_owned),
        };
        Ok(Asked {
            options,
            mode: dry.map_or(Mode::Commit, |_| Mode::DryRun),
            cascades: orphans == Some(false),
        })
    }

    /// The options of a request without a body.
    fn options_of_query(&self) -> Result<Value, Refusal> {
        let mut given = Map::new();
        if let Some(text) = self.query.first("gracePeriodSeconds") {
            let seconds: i64 = text.parse().map_err(|_| {
                Refusal::bad_request(format!(
                    "strconv.ParseInt: parsing {text:?}: invalid syntax"
                ))
            })?;
            given.insert("gracePeriodSeconds".to_owned(), seconds.into());
        }
        if self.query.first("orphanDependents").is_some() {
            let flag = self.query.flag("orphanDependents");
            given.insert("orphanDependents".to_owned(), flag.into());
        }
        if let Some(policy) = self.query.first("propagationPolicy") {
            given.insert("propagationPolicy".to_owned(), policy.into());
        }

        let conditions = ["uid", "resourceVersion"];
        let conditions: Map<String, Value> = conditions
            .into_iter()
            .filter_map(|name| Some((name.to_owned(), self.query.get(name)?.into())))
            .collect();
        given.insert("preconditions".to_owned(), conditions.into());
        given.insert("dryRun".to_owned(), self.query.all("dryRun").into());
        Ok(given.into())
    }
}

/// The type of a deletion's options.
const OPTIONS: Gvk<'static> = Gvk::new("", "v1", "DeleteOptions");

struct Asked {
    options: DeleteOptions,
    mode: Mode,
    /// `orphanDependents: false`, the old option; it changes the status code.
    cascades: bool,
}

fn propagation(
    policy: Option<&str>,
    orphans: Option<bool>,
) -> Result<Option<Propagation>, FieldError> {
    match (policy, orphans) {
        (Some(policy), Some(_)) => Err(flyball_manifest::field::invalid(
            "propagationPolicy",
            policy,
            "orphanDependents and deletionPropagation cannot be both set",
        )),
        (None, None) => Ok(None),
        (None, Some(true)) | (Some("Orphan"), None) => Ok(Some(Propagation::Orphan)),
        (None, Some(false)) | (Some("Background"), None) => Ok(Some(Propagation::Background)),
        (Some("Foreground"), None) => Ok(Some(Propagation::Foreground)),
        (Some(other), None) => Err(flyball_manifest::field::not_supported(
            "propagationPolicy",
            other,
            &["Foreground", "Background", "Orphan", "nil"],
        )),
    }
}
