//! The `apiVersion` and `kind` of a body, and how upstream's decoder treats a type that it does not
//! expect. Source: apimachinery runtime/serializer/json `Decode`.

use flyball_api::InputError;
use flyball_manifest::schema::decode::{json_kind, syntax};
use flyball_manifest::schema::{Gvk, Schema};
use serde::Deserialize;
use serde_json::Value;

/// The Go type that upstream decodes them into, as Go prints it.
const STRUCT: &str = r#"struct { APIVersion string "json:\"apiVersion,omitempty\""; Kind string "json:\"kind,omitempty\"" }"#;
/// The name of the type registry in upstream's messages.
const SCHEME: &str = r#"in scheme "pkg/runtime/scheme.go:111""#;

/// The type fields of a body.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct TypeMeta {
    api_version: String,
    kind: String,
}

/// How a decoder treats them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Said<'a> {
    /// The expected type.
    Expected,
    /// No version: upstream decodes into its internal type, which has no JSON fields.
    Unversioned,
    /// Another type, which is known.
    Other(Gvk<'a>),
    /// An unknown type, with the error.
    Unregistered(String),
}

impl TypeMeta {
    /// Reads the type fields of a JSON text; missing ones are empty.
    ///
    /// # Errors
    /// Why it cannot be read, in upstream's words.
    pub(super) fn read(json: &[u8]) -> Result<Self, InputError> {
        #[derive(Deserialize)]
        struct Fields {
            #[serde(default, rename = "apiVersion")]
            api_version: Value,
            #[serde(default)]
            kind: Value,
        }

        let problem = |why: String| format!("couldn't get version/kind; json parse error: {why}");
        let syntax = |error: serde_json::Error| {
            problem(syntax::problem(json).unwrap_or_else(|| error.to_string()))
        };

        if first_byte(json) != Some(b'{') {
            let document: Value = serde_json::from_slice(json).map_err(syntax)?;
            if document.is_null() {
                return Ok(Self::default());
            }
            let kind = json_kind(&document);
            let why = format!("json: cannot unmarshal {kind} into Go value of type {STRUCT}");
            return Err(problem(why).into());
        }

        let fields: Fields = serde_json::from_slice(json).map_err(syntax)?;
        let text = |field: &str, value: Value| match value {
            Value::Null => Ok::<_, InputError>(String::new()),
            Value::String(text) => Ok(text),
            other => Err(problem(format!(
                "json: cannot unmarshal {} into Go struct field .{field} of type string",
                json_kind(&other)
            ))
            .into()),
        };

        let said = Self {
            api_version: text("apiVersion", fields.api_version)?,
            kind: text("kind", fields.kind)?,
        };
        if said.api_version.matches('/').count() > 1 {
            return Err(format!("unexpected GroupVersion string: {}", said.api_version).into());
        }
        Ok(said)
    }

    /// How a decoder that expects `expected` treats it.
    pub(super) fn beside<'s>(&'s self, expected: Gvk<'s>, missing: Missing) -> Said<'s> {
        let kind = if self.kind.is_empty() {
            expected.kind
        } else {
            &self.kind
        };
        let (group, version) = self.group_and_version();
        let group = if self.api_version.is_empty() {
            expected.group
        } else {
            group
        };

        if version.is_empty() && group == expected.group && missing == Missing::Unversioned {
            return unversioned(expected, kind);
        }
        let version = if version.is_empty() {
            expected.version
        } else {
            version
        };

        let gvk = Gvk::new(group, version, kind);
        if gvk == expected {
            Said::Expected
        } else if Schema::builtin().kind(gvk).is_some() {
            Said::Other(gvk)
        } else {
            Said::Unregistered(unregistered(kind, &self.api_version_or(expected)))
        }
    }

    /// Refuses any kind but that of `gvk`, whatever its version.
    ///
    /// # Errors
    /// Why, in upstream's words.
    pub(super) fn check_kind(&self, gvk: Gvk<'_>) -> Result<(), InputError> {
        if self.kind.is_empty() || self.kind == gvk.kind {
            return Ok(());
        }
        Err(unregistered(&self.kind, &self.api_version_or(gvk)).into())
    }

    /// `Deployment in version "v1"`, the start of the error for a body.
    pub(super) fn named(&self, expected: Gvk<'_>) -> String {
        let kind = if self.kind.is_empty() {
            expected.kind
        } else {
            &self.kind
        };
        let (_, version) = self.group_and_version();
        let version = if version.is_empty() {
            expected.version
        } else {
            version
        };
        format!("{kind} in version {version:?}")
    }

    fn group_and_version(&self) -> (&str, &str) {
        self.api_version
            .split_once('/')
            .unwrap_or(("", &self.api_version))
    }

    fn api_version_or(&self, expected: Gvk<'_>) -> String {
        match (self.api_version.as_str(), expected.group) {
            ("", "") => expected.version.to_owned(),
            ("", group) => format!("{group}/{}", expected.version),
            (said, _) => said.to_owned(),
        }
    }
}

/// What a missing version means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Missing {
    /// The expected one.
    Expected,
    /// None at all.
    Unversioned,
}

fn unversioned<'s>(expected: Gvk<'s>, kind: &'s str) -> Said<'s> {
    let known = Schema::builtin().has_kind(expected.group, kind);
    if kind == expected.kind {
        Said::Unversioned
    } else if known {
        let from = format!("{}.{kind}", expected.package());
        Said::Unregistered(unknown_conversion(&from, expected))
    } else {
        Said::Unregistered(format!(
            "no kind {kind:?} is registered for the internal version of group {:?} {SCHEME}",
            expected.group
        ))
    }
}

fn unregistered(kind: &str, api_version: &str) -> String {
    format!("no kind {kind:?} is registered for version {api_version:?} {SCHEME}")
}

/// The error for an object of another type that was decoded but cannot be converted: `converting (v1.Secret) to (core.ConfigMap): unknown conversion`.
pub(super) fn inconvertible(from: Gvk<'_>, expected: Gvk<'_>) -> String {
    unknown_conversion(&format!("{}.{}", from.version, from.kind), expected)
}

fn unknown_conversion(from: &str, expected: Gvk<'_>) -> String {
    let package = expected.package();
    let kind = expected.kind;
    format!("converting ({from}) to ({package}.{kind}): unknown conversion")
}

fn first_byte(json: &[u8]) -> Option<u8> {
    json.iter()
        .copied()
        .find(|byte| !byte.is_ascii_whitespace())
}

#[cfg(test)]
mod tests {
    use super::*;

    const DEPLOYMENT: Gvk<'static> = Gvk::new("apps", "v1", "Deployment");

    #[test]
    fn what_is_left_out_is_expected() {
        for (json, missing, said) in [
            ("{}", Missing::Expected, Said::Expected),
            ("null", Missing::Expected, Said::Expected),
            (
                r#"{"apiVersion":"apps/v1"}"#,
                Missing::Unversioned,
                Said::Expected,
            ),
            ("{}", Missing::Unversioned, Said::Unversioned),
            (
                r#"{"kind":"Deployment"}"#,
                Missing::Unversioned,
                Said::Unversioned,
            ),
            (
                r#"{"kind":"Secret","apiVersion":"v1"}"#,
                Missing::Expected,
                Said::Other(Gvk::new("", "v1", "Secret")),
            ),
            (
                r#"{"kind":"Secret"}"#,
                Missing::Expected,
                Said::Unregistered(
                    "no kind \"Secret\" is registered for version \"apps/v1\" in scheme \
                     \"pkg/runtime/scheme.go:111\""
                        .into(),
                ),
            ),
            (
                r#"{"kind":"DaemonSet"}"#,
                Missing::Unversioned,
                Said::Unregistered(
                    "converting (apps.DaemonSet) to (apps.Deployment): unknown conversion".into(),
                ),
            ),
        ] {
            let read = TypeMeta::read(json.as_bytes()).unwrap();
            assert_eq!(read.beside(DEPLOYMENT, missing), said, "{json}");
        }
    }

    #[test]
    fn a_body_without_a_type_has_upstreams_error() {
        for (json, why) in [
            (
                "[]",
                "cannot unmarshal array into Go value of type struct {",
            ),
            (
                r#"{"kind":5}"#,
                "cannot unmarshal number into Go struct field .kind of type string",
            ),
            (
                r#"{"apiVersion":"a/b/c"}"#,
                "unexpected GroupVersion string: a/b/c",
            ),
            ("{", "json parse error: unexpected end of JSON input"),
        ] {
            let error = TypeMeta::read(json.as_bytes()).unwrap_err();
            assert!(error.0.contains(why), "{error}");
        }
    }
}
