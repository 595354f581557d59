//! Reads a kubeconfig file. An entry is only interpreted when it is chosen, so one that is not used can't get in the way.
//!
//! kube's reader refuses three kinds of files that kubectl takes: with a duplicate key, with an unused context that has no cluster, and
//! with `config: null`.
//!
//! A parser's message quotes its input, which has secrets. So errors only name a position or a field.

use std::path::{MAIN_SEPARATOR, Path, PathBuf};
use std::{fs, io};

use serde::de::DeserializeOwned;
use serde_json::Value;
use serde_saphyr::DuplicateKeyPolicy;
use tower::BoxError;

const LISTS: [&str; 3] = ["clusters", "contexts", "users"];
/// All other plain values are text.
const SWITCHES: [&str; 3] = [
    "insecure-skip-tls-verify",
    "disable-compression",
    "provideClusterInfo",
];
/// Fields whose paths are relative to the kubeconfig.
const PATHS: [&str; 4] = [
    "certificate-authority",
    "client-certificate",
    "client-key",
    "tokenFile",
];

/// One YAML document of a kubeconfig file.
pub(super) struct Document {
    pub(super) path: PathBuf,
    content: Value,
}

/// A cluster, a context or a user.
pub(super) struct Entry<'a> {
    pub(super) file: &'a Path,
    fields: &'a Value,
}

pub(super) fn read(path: &Path) -> io::Result<Vec<Document>> {
    let invalid = |why: String| io::Error::new(io::ErrorKind::InvalidData, why);
    let text = flyball_manifest::text::plain(fs::read(path)?);

    let options = serde_saphyr::options! {
        duplicate_keys: DuplicateKeyPolicy::LastWins,
        strict_booleans: true,
        leading_zero_numbers_as_strings: true,
        allow_numeric_underscores: false,
        lowercase_radix_prefixes_only: true,
        with_snippet: false,
    };
    let contents = flyball_manifest::yaml::read_all(&text, options).map_err(|error| {
        let position = error
            .location()
            .map(|at| format!(" at line {}, column {}", at.line(), at.column()));
        invalid(format!(
            "it is not valid YAML{}",
            position.unwrap_or_default()
        ))
    })?;

    let mut documents = Vec::new();
    for mut content in contents {
        normalize("", &mut content);

        let is_list = |name: &str| content.get(name).is_none_or(Value::is_array);
        if !content.is_object() || !LISTS.into_iter().all(is_list) {
            return Err(invalid(
                "it must have lists of clusters, contexts and users".to_owned(),
            ));
        }
        documents.push(Document {
            path: path.to_owned(),
            content,
        });
    }
    Ok(documents)
}

/// Gives the value of a field its type, and removes what is null or empty, because Go takes that as not set.
fn normalize(field: &str, value: &mut Value) {
    match value {
        // A plugin gets this as it is.
        _ if field == "extensions" => {}
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null() && *value != "");
            fields
                .iter_mut()
                .for_each(|(field, value)| normalize(field, value));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| normalize("", item)),
        Value::String(text) if SWITCHES.contains(&field) => match &*text.to_ascii_lowercase() {
            "true" | "yes" | "y" | "on" => *value = true.into(),
            "false" | "no" | "n" | "off" => *value = false.into(),
            _ => {}
        },
        Value::Bool(_) | Value::Number(_) if !SWITCHES.contains(&field) => {
            *value = value.to_string().into();
        }
        _ => {}
    }
}

impl Document {
    pub(super) fn current_context(&self) -> Option<&str> {
        self.content["current-context"].as_str()
    }

    /// Whether it has neither a cluster nor a context.
    pub(super) fn is_empty(&self) -> bool {
        self.content["clusters"][0].is_null() && self.content["contexts"][0].is_null()
    }

    /// `kind` is `cluster`, `context` or `user`.
    pub(super) fn entry(&self, kind: &str, name: &str) -> Option<Entry<'_>> {
        let mut all = self.content[format!("{kind}s")].as_array()?.iter();
        let named = all.find(|one| one["name"].as_str().unwrap_or_default() == name)?;

        Some(Entry {
            file: &self.path,
            fields: &named[kind],
        })
    }
}

impl Entry<'_> {
    /// Empty if the field is not set.
    pub(super) fn text(&self, field: &str) -> &str {
        self.fields[field].as_str().unwrap_or_default()
    }

    /// All fields, with paths that work in any folder.
    pub(super) fn parse<T: DeserializeOwned + Default>(&self) -> Result<T, BoxError> {
        if self.fields.is_null() {
            return Ok(T::default());
        }

        let mut fields = self.fields.clone();
        for field in PATHS {
            if let Some(Value::String(path)) = fields.get_mut(field) {
                *path = self.resolved(path);
            }
        }
        // A command without a folder is looked up in PATH.
        if let Some(Value::String(command)) = fields.pointer_mut("/exec/command")
            && command.contains(MAIN_SEPARATOR)
        {
            *command = self.resolved(command);
        }

        // Deeper parts of the path can be keys that the user has typed.
        serde_path_to_error::deserialize(fields).map_err(|error| match error.path().iter().next() {
            Some(field) => {
                format!("its field {field} is not valid: check the values and the indentation")
                    .into()
            }
            None => "it has no fields: check the colons and the indentation".into(),
        })
    }

    fn resolved(&self, path: &str) -> String {
        self.file
            .with_file_name("")
            .join(path)
            .display()
            .to_string()
    }
}
