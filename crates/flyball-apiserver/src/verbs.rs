//! The requests for objects: the meaning of a method at a path, options in the query, and responses
//! in the accepted format. Source: apiserver endpoints/installer.go, handlers/*.go.

mod apply;
mod delete;
mod frames;
mod list;
mod page;
mod read;
mod scale;
mod watch;
mod write;

pub(crate) use frames::Frames;

use std::sync::Arc;

use bytes::Bytes;
use flyball_api::field::FieldError;
use flyball_manifest::field;
use flyball_manifest::kind::{Kind, Version};
use http::{HeaderMap, Method, Response, StatusCode, header};
use serde_json::Value;

use crate::api::Api;
use crate::body::Strictness;
use crate::negotiation::{Encoding, Form, Shape, Streams};
use crate::refusal::Refusal;
use crate::registry::{Asked, By, Mode, Part, Place};
use crate::request::{Query, ResourcePath};
use crate::respond::{self, Body};
use crate::table::Headers;

/// The shapes in which objects can be returned.
const SHAPES: [Shape; 3] = [Shape::Table, Shape::Metadata, Shape::MetadataList];

/// The longest name of a field manager. Upstream: `FieldManagerMaxLength`.
const MANAGER_BYTES_MAX: usize = 128;

/// A request for objects, resolved: which kind, which version, which place.
#[derive(Debug)]
pub(crate) struct Call {
    pub(crate) api: Arc<Api>,
    pub(crate) kind: Arc<Kind>,
    pub(crate) version: Version,
    pub(crate) path: ResourcePath,
    pub(crate) query: Query,
    pub(crate) headers: HeaderMap,
    pub(crate) form: Form,
}

/// The subresource in a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sub {
    None,
    Status,
    Scale,
    /// For namespaces: an update that can remove the finalizers of the spec.
    Finalize,
}

/// The content of a response.
enum Content {
    /// An object in its stored form.
    Object(Arc<Value>),
    /// Objects in their stored form, and the metadata of their list.
    List(Value, Vec<Arc<Value>>),
    /// The scale of an object.
    Scale(Value),
    /// An object that is returned unchanged: a Status of success.
    Plain(Value),
}

/// A response that is not a stream.
struct WholeResponse {
    code: StatusCode,
    content: Content,
    warnings: Vec<String>,
}

impl WholeResponse {
    fn ok(content: Content) -> Self {
        Self {
            code: StatusCode::OK,
            content,
            warnings: Vec::new(),
        }
    }
}

/// Whether the response is a watch. For a single object only the deprecated path is one;
/// `watch=true` has no effect there.
pub(crate) fn is_watch(method: &Method, path: &ResourcePath, query: &Query) -> bool {
    method == Method::GET
        && path.rest.is_empty()
        && (path.watched || (path.name.is_none() && query.flag("watch")))
}

impl Call {
    /// Resolves a path; `None` if it is unknown.
    pub(crate) fn resolve(
        api: &Arc<Api>,
        path: ResourcePath,
        query: Query,
        headers: HeaderMap,
        method: &Method,
    ) -> Option<Result<Self, Refusal>> {
        let served = api.registry.served();
        let kind = served.kinds.by_plural(&path.served.group, &path.resource)?;
        let version = kind.version(&path.served.version)?.clone();
        if path.namespace.is_some() != kind.is_namespaced()
            && (path.namespace.is_some() || path.name.is_some())
        {
            return None;
        }

        let streams = match (method, &path.name) {
            (&Method::GET, None) => Streams::Possible,
            _ => Streams::Never,
        };
        let form = Form::check_routable(&headers, streams)
            .and_then(|()| Form::accepted(&headers, &SHAPES));
        Some(form.map(|form| Self {
            api: Arc::clone(api),
            kind: Arc::clone(kind),
            version,
            path,
            query,
            headers,
            form,
        }))
    }

    /// Answers the request.
    pub(crate) async fn answer(self, method: &Method, body: Bytes) -> Response<Body> {
        let Some(sub) = self.sub() else {
            return respond::refused(&self.unserved());
        };
        if is_watch(method, &self.path, &self.query) {
            return self.watch();
        }
        match self.run(method, sub, &body).await {
            Some(Ok(answer)) => self.render(&answer),
            Some(Err(refusal)) => self.refused(&refusal),
            None => respond::refused(&Refusal::method_not_allowed()),
        }
    }

    async fn run(
        &self,
        method: &Method,
        sub: Sub,
        body: &Bytes,
    ) -> Option<Result<WholeResponse, Refusal>> {
        if self.path.watched {
            return None;
        }

        let named = self.path.name.is_some();
        let one_namespace = !self.kind.is_namespaced() || self.path.namespace.is_some();
        Some(match (method.as_str(), named, sub) {
            ("GET", true, Sub::None | Sub::Status) => self.get(),
            ("GET", true, Sub::Scale) => self.get_scale(),
            ("GET", false, Sub::None) => self.list(),
            ("POST", false, Sub::None) if one_namespace => self.create(body).await,
            ("PUT", true, Sub::None) => self.put(Part::Main, body).await,
            ("PUT", true, Sub::Status) => self.put(Part::Status, body).await,
            ("PUT", true, Sub::Finalize) => self.finalize(body).await,
            ("PUT", true, Sub::Scale) => self.put_scale(body).await,
            ("PATCH", true, Sub::None) if self.applies() => self.apply(Part::Main, body).await,
            ("PATCH", true, Sub::Status) if self.applies() => self.apply(Part::Status, body).await,
            ("PATCH", true, Sub::Scale) if self.applies() => self.apply_scale(body).await,
            ("PATCH", true, Sub::None) => self.patch(Part::Main, body).await,
            ("PATCH", true, Sub::Status) => self.patch(Part::Status, body).await,
            ("PATCH", true, Sub::Scale) => self.patch_scale(body).await,
            ("DELETE", true, Sub::None) => self.delete(body).await,
            ("DELETE", false, Sub::None) if one_namespace => self.delete_collection(body).await,
            _ => return None,
        })
    }

    /// The refusal for a subresource that is not served.
    fn unserved(&self) -> Refusal {
        let of_containers = ["log", "exec", "attach", "portforward"];
        let is_asked = |name: &String| of_containers.contains(&name.as_str());
        if *self.kind.stored == *"pods" && self.path.rest.first().is_some_and(is_asked) {
            Refusal::simulated(
                "pods are simulated here: no container runs, so there are no logs and no shell; to put load on a workload, run `flyball load deploy/NAME --cpu 600m`",
            )
        } else {
            Refusal::no_such_path()
        }
    }

    fn sub(&self) -> Option<Sub> {
        match self
            .path
            .rest
            .iter()
            .map(String::as_str)
            .collect::<Vec<_>>()
            .as_slice()
        {
            [] => Some(Sub::None),
            ["status"] if self.kind.has_status => Some(Sub::Status),
            ["scale"] if self.kind.scale.is_some() => Some(Sub::Scale),
            ["finalize"] if *self.kind.stored == *"namespaces" => Some(Sub::Finalize),
            _ => None,
        }
    }

    fn place(&self) -> Place<'_> {
        Place {
            kind: &self.kind,
            namespace: self.path.namespace.as_deref().unwrap_or_default(),
            name: self.path.name.as_deref().unwrap_or_default(),
        }
    }

    /// The options `dryRun` and `fieldValidation` of a write.
    ///
    /// # Errors
    /// 422 with all problems of the options.
    fn write_options(&self, options_kind: &str) -> Result<(Mode, Strictness), Refusal> {
        let mut errors = self.manager_problems();
        if options_kind == "PatchOptions" {
            if !self.applies() && self.query.first("force").is_some() {
                let why = "may not be specified for non-apply patch";
                errors.insert(0, field::forbidden("force", why));
            }
            if self.applies() && self.query.get("fieldManager").is_none() {
                let why = "is required for apply patch";
                errors.insert(0, field::required("fieldManager", why));
            }
        }
        let mode = self.mode().map_err(|error| errors.push(error));
        let strictness = Strictness::of(&self.query).map_err(|error| errors.push(error));
        match (mode, strictness) {
            (Ok(mode), Ok(strictness)) if errors.is_empty() => Ok((mode, strictness)),
            _ => Err(crate::body::invalid_options(options_kind, &errors)),
        }
    }

    /// The problems of the field manager's name. Source: apimachinery meta/v1/validation `ValidateFieldManager`.
    fn manager_problems(&self) -> Vec<FieldError> {
        const FIELD: &str = "fieldManager";
        let name = self.query.get(FIELD).unwrap_or_default();
        let mut errors = Vec::new();
        if name.len() > MANAGER_BYTES_MAX {
            errors.push(field::too_long(FIELD, MANAGER_BYTES_MAX));
        }
        for (at, character) in name.char_indices().filter(|(_, one)| one.is_control()) {
            let code = u32::from(character);
            let why = format!("invalid character U+{code:04X} (at position {at})");
            errors.push(field::invalid(FIELD, name, why));
        }
        errors
    }

    /// The properties of the request for the registry.
    fn asked(&self, mode: Mode) -> Asked<'_> {
        Asked {
            mode,
            version: &self.version.name,
            part: self.path.rest.first().map_or("", String::as_str),
            manager: self.manager(),
            ..Asked::by(By::Client)
        }
    }

    /// The field manager of the request or, if it names none, the program that has sent it.
    fn manager(&self) -> &str {
        let agent = self.headers.get(header::USER_AGENT);
        let agent = agent
            .and_then(|agent| agent.to_str().ok())
            .unwrap_or_default();
        let program = agent.split('/').next().unwrap_or_default();
        let program = &program[..program.len().min(MANAGER_BYTES_MAX)];
        self.query.get("fieldManager").unwrap_or(program)
    }

    fn mode(&self) -> Result<Mode, FieldError> {
        let asked = self.query.all("dryRun");
        if asked.iter().any(|word| *word != "All") {
            return Err(field::not_supported("dryRun", asked, &["All"]));
        }
        Ok(if asked.is_empty() {
            Mode::Commit
        } else {
            Mode::DryRun
        })
    }

    fn served(&self, object: &Value) -> Value {
        self.kind.encode(&self.version, object)
    }

    fn refused(&self, refusal: &Refusal) -> Response<Body> {
        respond::refused_as(refusal, Form::of_refusals(&self.headers))
    }

    fn render(&self, answer: &WholeResponse) -> Response<Body> {
        let mut response = match (&answer.content, self.form.shape, self.form.encoding) {
            (Content::List(metadata, objects), Shape::Object, Encoding::Json) => {
                respond::json_line(answer.code, self.list_line(metadata, objects))
            }
            (content, _, encoding) => match self.shaped(content, Headers::Shown) {
                Ok(value) => respond::object(answer.code, &value, encoding),
                Err(refusal) => return self.refused(&refusal),
            },
        };
        respond::warn(&mut response, &answer.warnings);
        response
    }
}
