//! Reads request bodies: limits their size, parses JSON, YAML or protobuf, and decodes an object of
//! the expected type. Source: apiserver endpoints/handlers/{create,update,rest}.go.

use bytes::Bytes;
use flyball_api::field::FieldError;
use flyball_api::go_text::quote;
use flyball_api::object;
use flyball_manifest::kind::{Kind, Version};
use flyball_manifest::schema::decode::{DecodeError, Decoded, Origin, strict_error, unreadable};
use flyball_manifest::schema::{Gvk, Schema};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use serde_json::{Map, Value};

use crate::protobuf;
use crate::refusal::Refusal;
use crate::request::Query;
use crate::respond::BoxError;
use type_meta::{Missing, Said, TypeMeta};

mod type_meta;

/// A body larger than this is refused with 413. Upstream: `MaxRequestBodyBytes`.
pub(crate) const BYTES_MAX: usize = 3 << 20;

const YAML: &str = "application/yaml";
const ACCEPTED: &str = "application/json, application/yaml, application/vnd.kubernetes.protobuf";

/// The option `fieldValidation`: what happens to unknown fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Strictness {
    Ignore,
    Warn,
    Strict,
}

impl Strictness {
    /// Read from the query; `Warn` by default.
    ///
    /// # Errors
    /// Another word.
    pub(crate) fn of(query: &Query) -> Result<Self, FieldError> {
        match query.get("fieldValidation") {
            None | Some("Warn") => Ok(Self::Warn),
            Some("Ignore") => Ok(Self::Ignore),
            Some("Strict") => Ok(Self::Strict),
            Some(other) => {
                let supported = ["", "Ignore", "Strict", "Warn"];
                Err(flyball_manifest::field::not_supported(
                    "fieldValidation",
                    other,
                    &supported,
                ))
            }
        }
    }
}

/// The outcome of a patch.
#[derive(Clone, Debug)]
pub(crate) struct Patched {
    /// Its JSON, in the order in which upstream reads it.
    pub(crate) text: String,
    /// The value that an error shows; `None` for the text.
    pub(crate) shown: Option<String>,
    /// Determines the message for a wrong type.
    pub(crate) origin: Origin,
    /// Problems of the patch itself, which are reported first.
    pub(crate) strict: Vec<String>,
}

impl Patched {
    /// The object, of the type `gvk` of `schema`.
    ///
    /// # Errors
    /// 422 with upstream's reason.
    pub(crate) fn decode(&self, schema: &Schema, gvk: Gvk<'_>) -> Result<Decoded, Refusal> {
        let json = self.text.as_bytes();
        let mut decoded = match self.said(schema, gvk)? {
            Said::Unversioned => unversioned(&self.text),
            _ => schema
                .decode_from(gvk, json, self.origin)
                .map_err(|error| self.refusal(&error.to_string()))?,
        };
        decoded.strict.splice(..0, self.strict.iter().cloned());
        Ok(decoded)
    }

    /// The type in the text, if it can be used. Upstream ignores it for results of its own merge.
    fn said(&self, schema: &Schema, gvk: Gvk<'_>) -> Result<Said<'static>, Refusal> {
        if self.origin == Origin::Merged || schema.kind(gvk).is_none() {
            return Ok(Said::Expected);
        }
        let json = self.text.as_bytes();
        let found = TypeMeta::read(json).map_err(|why| self.refusal(&why.0))?;
        match found.beside(gvk, Missing::Unversioned) {
            Said::Expected => Ok(Said::Expected),
            Said::Unversioned => Ok(Said::Unversioned),
            Said::Unregistered(why) => Err(self.refusal(&why)),
            Said::Other(other) => Err(match Schema::builtin().decode(other, json) {
                Ok(_) => self.refusal(&type_meta::inconvertible(other, gvk)),
                Err(error) => self.refusal(&error.to_string()),
            }),
        }
    }

    /// 422 for the reason `why`.
    pub(crate) fn refusal(&self, why: &str) -> Refusal {
        let shown = self.shown.as_ref().unwrap_or(&self.text);
        let error = flyball_manifest::field::invalid("patch", shown.clone(), why);
        let nothing = crate::refusal::Subject {
            group: "",
            resource: "",
            name: "",
        };
        Refusal::invalid(nothing, &[error])
    }
}

/// An object without a version: upstream decodes it into its internal type, which has no JSON fields.
fn unversioned(json: &str) -> Decoded {
    let object: Map<String, Value> = serde_json::from_str(json).unwrap_or_default();
    let unknown = object
        .keys()
        .filter(|name| !["kind", "apiVersion"].contains(&name.as_str()));
    Decoded {
        strict: unknown
            .map(|name| format!("unknown field {}", quote(name)))
            .collect(),
        object: Value::Object(Map::new()),
    }
}

/// The refusal of options of a request.
pub(crate) fn invalid_options(options_kind: &str, errors: &[FieldError]) -> Refusal {
    let subject = crate::refusal::Subject {
        group: "meta.k8s.io",
        resource: options_kind,
        name: "",
    };
    Refusal::invalid(subject, errors)
}

/// Reads a whole body.
///
/// # Errors
/// 413 if it is too large, 400 if it is incomplete.
pub(crate) async fn read<B>(body: B) -> Result<Bytes, Refusal>
where
    B: http_body::Body<Data = Bytes>,
    B::Error: Into<BoxError>,
{
    match Box::pin(Limited::new(body, BYTES_MAX).collect()).await {
        Ok(collected) => Ok(collected.to_bytes()),
        Err(error) if error.is::<LengthLimitError>() => Err(Refusal::too_large(BYTES_MAX)),
        Err(error) => Err(Refusal::bad_request(error.to_string())),
    }
}

/// The JSON text of a body that is JSON, YAML or protobuf.
///
/// # Errors
/// 415 for another media type, 400 for a body that cannot be read.
pub(crate) fn json(media_type: &str, bytes: &Bytes) -> Result<Bytes, Refusal> {
    match media_type {
        "" | "application/json" => Ok(bytes.clone()),
        YAML => {
            let value: Value = yaml(bytes)?;
            Ok(serde_json::to_vec(&value)
                .expect("a JSON value has string keys only")
                .into())
        }
        protobuf::MEDIA_TYPE => {
            let value =
                protobuf::decode(bytes).map_err(|error| Refusal::bad_request(error.to_string()))?;
            Ok(serde_json::to_vec(&value)
                .expect("a JSON value has string keys only")
                .into())
        }
        _ => Err(Refusal::unsupported_media_type(format!(
            "the body of the request was in an unknown format - accepted media types include: {ACCEPTED}"
        ))),
    }
}

/// A YAML document as a value. kubectl and upstream read YAML 1.1, hence the octal numbers.
pub(crate) fn yaml(bytes: &[u8]) -> Result<Value, Refusal> {
    let options = serde_saphyr::options! { legacy_octal_numbers: true };
    flyball_manifest::yaml::read(bytes, options)
        .map_err(|error| Refusal::bad_request(format!("error converting YAML to JSON: {error}")))
}

/// The type that a body must have.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Expected<'a> {
    pub(crate) kind: &'a Kind,
    pub(crate) version: &'a Version,
    pub(crate) schema: &'static Schema,
}

impl<'a> Expected<'a> {
    /// The type from the request's path.
    pub(crate) fn gvk(&self) -> Gvk<'a> {
        Gvk::new(&self.kind.group, &self.version.name, &self.kind.kind)
    }

    /// Decodes a body into the stored form, with the warnings that go with it.
    ///
    /// # Errors
    /// 400 with upstream's reason.
    pub(crate) fn decode(
        &self,
        json: &[u8],
        strictness: Strictness,
    ) -> Result<(Value, Vec<String>), Refusal> {
        let gvk = self.gvk();
        if let Some(other) = self.other_version(json) {
            return Err(self.mismatched(other, json, strictness));
        }
        let decoded = typed(self.schema, gvk, json)?;
        self.settle(decoded, strictness, |why| {
            Refusal::bad_request(unreadable(gvk, why))
        })
    }

    /// The other served version that is in the body.
    fn other_version(&self, json: &[u8]) -> Option<&'a Version> {
        let found = TypeMeta::read(json).ok()?;
        self.version_of(&found.beside(self.gvk(), Missing::Expected))
    }

    /// The served version that this is.
    fn version_of(&self, said: &Said<'_>) -> Option<&'a Version> {
        let Said::Other(gvk) = said else {
            return None;
        };
        let is_kind = gvk.kind == self.kind.kind && gvk.group == self.kind.group;
        let mut versions = self.kind.versions.iter();
        versions.find(|one| is_kind && one.name == gvk.version)
    }

    /// The error for a body of another version. The body is decoded first, because its errors take precedence.
    fn mismatched(&self, other: &'a Version, json: &[u8], strictness: Strictness) -> Refusal {
        let kind = self.kind;
        let expected = self.version;
        let gvk = Self {
            version: other,
            ..*self
        }
        .gvk();
        let read = typed(self.schema, gvk, json).and_then(|decoded| {
            judged(decoded.strict, strictness, |why| {
                Refusal::bad_request(unreadable(gvk, why))
            })
        });
        match read {
            Ok(warnings) => Refusal::bad_request(format!(
                "the API version in the data ({}) does not match the expected API version ({})",
                kind.api_version(&other.name),
                kind.api_version(&expected.name)
            ))
            .warned(&warnings),
            Err(refusal) => refusal,
        }
    }

    /// Decodes the result of a patch into the stored form, with the warnings that go with it.
    ///
    /// # Errors
    /// 422 with upstream's reason.
    pub(crate) fn decode_patched(
        &self,
        patched: &Patched,
        strictness: Strictness,
    ) -> Result<(Value, Vec<String>), Refusal> {
        let refuse = |why: &str| patched.refusal(why);
        let version = match patched.origin {
            Origin::Document if self.kind.custom.is_none() => {
                let said = TypeMeta::read(patched.text.as_bytes()).map_err(|why| refuse(&why.0))?;
                self.version_of(&said.beside(self.gvk(), Missing::Unversioned))
            }
            // Upstream goes on with the type it has, whatever the object says that it is.
            Origin::Document | Origin::Merged => None,
        };
        let expected = Self {
            version: version.unwrap_or(self.version),
            ..*self
        };
        let decoded = patched.decode(self.schema, expected.gvk())?;
        expected.settle(decoded, strictness, refuse)
    }

    fn settle(
        &self,
        decoded: Decoded,
        strictness: Strictness,
        refuse: impl Fn(&str) -> Refusal,
    ) -> Result<(Value, Vec<String>), Refusal> {
        let Decoded {
            mut object,
            mut strict,
        } = decoded;
        let unknown = self.kind.strategy.read(&self.version.name, &mut object);
        let unknown = unknown.map_err(|why| refuse(&why.0))?;
        strict.extend(
            unknown
                .iter()
                .map(|path| format!("unknown field {}", quote(path))),
        );
        let warnings = judged(strict, strictness, &refuse)?;
        let object = self.kind.decode(self.version, object);
        let object = object.map_err(|why| refuse(&why.0).warned(&warnings))?;
        Ok((object, warnings))
    }
}

/// Reads a body as an object of the type `gvk` of `schema`, whose type fields may be missing.
///
/// # Errors
/// 400 with upstream's reason.
pub(crate) fn typed(schema: &Schema, gvk: Gvk<'_>, json: &[u8]) -> Result<Decoded, Refusal> {
    let found = TypeMeta::read(json).map_err(|why| unrecognized(gvk.kind, &why.0, json))?;
    let handled = |why: &str| {
        let named = found.named(gvk);
        Refusal::bad_request(format!(
            "{named} cannot be handled as a {}: {why}",
            gvk.kind
        ))
    };

    match found.beside(gvk, Missing::Expected) {
        Said::Expected | Said::Unversioned => {}
        Said::Unregistered(why) => return Err(handled(&why)),
        Said::Other(other) => {
            return Err(match Schema::builtin().decode(other, json) {
                Ok(_) => handled(&type_meta::inconvertible(other, gvk)),
                Err(error) => handled(&error.to_string()),
            });
        }
    }

    schema.decode(gvk, json).map_err(|error| match error {
        DecodeError::Syntax(why) => {
            let why = format!("couldn't get version/kind; json parse error: {why}");
            unrecognized(gvk.kind, &why, json)
        }
        DecodeError::Mismatch(why) => Refusal::bad_request(unreadable(gvk, &why)),
    })
}

/// Like [`typed`], for the options of a request, whose errors upstream returns unchanged.
///
/// # Errors
/// 400 with upstream's reason.
pub(crate) fn options(gvk: Gvk<'_>, json: &[u8]) -> Result<Value, Refusal> {
    let found = TypeMeta::read(json).map_err(Refusal::bad_request)?;
    // Every group has its own type for options; they are all the same as this one.
    let shared = Gvk {
        group: "meta.k8s.io",
        ..gvk
    };
    found.check_kind(shared).map_err(Refusal::bad_request)?;
    Schema::builtin()
        .decode(gvk, json)
        .map(|decoded| decoded.object)
        .map_err(|error| Refusal::bad_request(error.to_string()))
}

/// Handles unknown fields: warnings, nothing, or an error.
///
/// # Errors
/// Whatever `refuse` makes of them.
pub(crate) fn judged(
    problems: Vec<String>,
    strictness: Strictness,
    refuse: impl Fn(&str) -> Refusal,
) -> Result<Vec<String>, Refusal> {
    match strictness {
        Strictness::Strict if !problems.is_empty() => Err(refuse(&strict_error(&problems))),
        Strictness::Strict | Strictness::Ignore => Ok(Vec::new()),
        Strictness::Warn => Ok(problems),
    }
}

/// Upstream: `transformDecodeError` for a body whose type could not be found.
fn unrecognized(kind: &str, why: &str, json: &[u8]) -> Refusal {
    use std::fmt::Write as _;
    const SHOWN: usize = 30;
    let shown = &json[..json.len().min(SHOWN)];
    let mut summary = match shown.first() {
        None => "<empty>".to_owned(),
        Some(b'{') => String::from_utf8_lossy(shown).into_owned(),
        Some(_) => shown.iter().fold(String::new(), |mut text, byte| {
            let _ = write!(text, "{byte:02x}");
            text
        }),
    };
    if json.len() > SHOWN {
        summary.push_str(" ...");
    }
    Refusal::bad_request(format!(
        "the object provided is unrecognized (must be of type {kind}): {why} ({summary})"
    ))
}

/// Checks that the name in an object, if there is one, is the name in the path. Upstream: rest.go `checkName`.
///
/// # Errors
/// 400.
pub(crate) fn check_name(object: &Value, name: &str) -> Result<(), Refusal> {
    match object::name(object) {
        "" => Err(Refusal::bad_request(format!(
            "the name of the object ({name} based on URL) was undeterminable: name must be provided"
        ))),
        found if found == name => Ok(()),
        found => Err(Refusal::bad_request(format!(
            "the name of the object ({found}) does not match the name on the URL ({name})"
        ))),
    }
}
