//! Removes the differences that two correct responses may have: identities become numbers, recent
//! times become one word. One [`Normaliser`] handles all responses of one server in one script, so
//! that references between responses are still compared.

use std::collections::BTreeMap;

use http::HeaderMap;
use http::header::CONTENT_TYPE;
use serde_json::{Map, Value, json};

use crate::plane::server::Incoming;

/// Times within a day of the run are set by the server; older ones come from a script.
const RECENT_S: i64 = 86_400;

/// The start of the generated name of the volume with a pod's token.
const TOKEN_VOLUME: &str = "kube-api-access-";

/// Number of letters that the server adds to a prefix.
const SUFFIX: usize = 5;

/// Headers that are compared.
const HEADERS: [&str; 5] = [
    "content-type",
    "warning",
    "retry-after",
    "allow",
    "location",
];

/// The label of a Job's pods, and of the Job itself if it had no labels.
const JOB_LABEL: &str = "batch.kubernetes.io/controller-uid";

/// What one server has returned so far in one script.
#[derive(Debug)]
pub(crate) struct Normaliser {
    namespace: String,
    now_s: i64,
    uids: Ordinals,
    revisions: Ordinals,
    objects: BTreeMap<String, Seen>,
    names: Ordinals,
    ports: Ordinals,
    prefixes: Vec<String>,
}

/// Texts in the order in which they were first seen.
#[derive(Debug, Default)]
struct Ordinals(BTreeMap<String, usize>);

impl Ordinals {
    fn of(&mut self, text: &str) -> usize {
        let next = self.0.values().max().map_or(1, |last| last + 1);
        *self.0.entry(text.to_owned()).or_insert(next)
    }

    /// Gives `text` the same number as `known`.
    fn equate(&mut self, text: &str, known: &str) {
        let ordinal = self.of(known);
        self.0.insert(text.to_owned(), ordinal);
    }
}

/// An object as it was last returned.
#[derive(Debug)]
struct Seen {
    content: Value,
    managers: Option<Value>,
    revision: String,
}

impl Seen {
    /// The uid of an object, and the object without fields that depend on how it was read; `None`
    /// for anything else, and if there is only metadata.
    fn of(fields: &Map<String, Value>) -> Option<(String, Self)> {
        if fields
            .get("kind")
            .is_some_and(|kind| kind == "PartialObjectMetadata")
        {
            return None;
        }
        let mut content = fields.clone();
        // The objects of a list have no apiVersion and kind.
        content.remove("apiVersion");
        content.remove("kind");
        let metadata = content.get_mut("metadata")?.as_object_mut()?;
        let uid = metadata.get("uid")?.as_str()?.to_owned();
        let seen = Self {
            revision: metadata.remove("resourceVersion")?.as_str()?.to_owned(),
            managers: metadata.remove("managedFields"),
            content: content.into(),
        };
        Some((uid, seen))
    }

    /// Whether a newer resourceVersion may exist only because of `managedFields`, or of defaults that
    /// upstream fills in when it reads an object and stores with the next write.
    fn is_all_of(&self, next: &Self) -> bool {
        self.content == next.content && (self.managers != next.managers || next.is_filled_in())
    }

    /// Whether it is a Job that may have got its labels from its template, or a Secret with an
    /// empty value that may have been `null`.
    fn is_filled_in(&self) -> bool {
        let labels = &self.content["metadata"]["labels"];
        let data = &self.content["data"];
        let mut values = data.as_object().into_iter().flat_map(Map::values);
        labels.get(JOB_LABEL).is_some()
            || (self.content.get("type").is_some() && values.any(|value| value == ""))
    }
}

impl Normaliser {
    /// For responses about objects in `namespace`, around the instant `now_s` in seconds since 1970.
    pub(crate) fn new(namespace: &str, now_s: i64) -> Self {
        Self {
            namespace: namespace.to_owned(),
            now_s,
            uids: Ordinals::default(),
            revisions: Ordinals::default(),
            objects: BTreeMap::new(),
            names: Ordinals::default(),
            ports: Ordinals::default(),
            prefixes: Vec::new(),
        }
    }

    /// Announces that the server was asked to generate a name with this prefix.
    pub(crate) fn expect_generated(&mut self, prefix: &str) {
        if !prefix.is_empty() && !self.prefixes.iter().any(|known| known == prefix) {
            self.prefixes.push(prefix.to_owned());
        }
    }

    /// The response in the form that is compared: `status`, `headers`, `body`.
    pub(crate) fn answer(&mut self, answer: &Incoming) -> Value {
        json!({
            "status": answer.status.as_u16(),
            "headers": self.headers(&answer.headers),
            "body": self.body(answer),
        })
    }

    fn headers(&self, headers: &HeaderMap) -> Value {
        let mut compared = Map::new();
        for name in HEADERS {
            let values: Vec<Value> = headers
                .get_all(name)
                .iter()
                .map(|value| {
                    self.named(&String::from_utf8_lossy(value.as_bytes()))
                        .into()
                })
                .collect();
            if !values.is_empty() {
                compared.insert(name.to_owned(), values.into());
            }
        }
        compared.into()
    }

    fn body(&mut self, answer: &Incoming) -> Value {
        let text = String::from_utf8_lossy(&answer.body);
        let is_yaml = answer
            .headers
            .get(CONTENT_TYPE)
            .is_some_and(|form| form == "application/yaml");
        if is_yaml && let Ok(mut document) = serde_saphyr::from_str(&text) {
            self.value(&mut document);
            return document;
        }
        let documents: Result<Vec<Value>, _> = serde_json::Deserializer::from_str(&text)
            .into_iter()
            .collect();
        match documents {
            Ok(mut one) if one.len() == 1 => {
                let mut document = one.remove(0);
                self.value(&mut document);
                document
            }
            Ok(mut many) if !many.is_empty() => {
                for document in &mut many {
                    self.value(document);
                }
                many.into()
            }
            _ => self.text(&text).into(),
        }
    }

    fn value(&mut self, value: &mut Value) {
        match value {
            Value::String(text) => *text = self.text(text),
            Value::Array(items) => {
                for item in items {
                    self.value(item);
                }
            }
            Value::Object(fields) => self.fields(fields),
            _ => {}
        }
    }

    /// Gives a resourceVersion the same number as the one before it if only `managedFields` or
    /// upstream's defaults have changed.
    fn recognise(&mut self, fields: &Map<String, Value>) {
        let Some((uid, seen)) = Seen::of(fields) else {
            return;
        };
        if let Some(before) = self.objects.get(&uid) {
            if before.revision == seen.revision {
                // The result of a dry run is not stored.
                return;
            }
            if before.is_all_of(&seen) {
                self.revisions.equate(&seen.revision, &before.revision);
            }
        }
        self.objects.insert(uid, seen);
    }

    fn fields(&mut self, fields: &mut Map<String, Value>) {
        self.recognise(fields);
        let of_many = fields.contains_key("items") || fields.contains_key("columnDefinitions");
        // The objects of a list have no apiVersion and kind.
        let may_be_namespace = fields
            .get("kind")
            .is_none_or(|kind| kind == "Namespace" || kind == "PartialObjectMetadata");
        let is_bookmark = fields.get("type").is_some_and(|kind| kind == "BOOKMARK");
        if let Some(Value::Object(metadata)) = fields.get_mut("metadata") {
            Self::metadata(metadata);
            // When upstream deletes a finalizer of a namespace, it writes the others in the random order of a Go map.
            if may_be_namespace
                && let Some(Value::Array(finalizers)) = metadata.get_mut("finalizers")
            {
                finalizers.sort_by_cached_key(Value::to_string);
            }
            if of_many {
                Self::list_metadata(metadata);
            }
        }
        if is_bookmark
            && let Some(Value::Object(object)) = fields.get_mut("object")
            && let Some(Value::Object(metadata)) = object.get_mut("metadata")
        {
            metadata.insert("resourceVersion".to_owned(), "<rv>".into());
        }
        // Upstream lists the conflicts of an apply in the random order of a Go map.
        if let Some(Value::Array(causes)) = fields.get_mut("causes")
            && causes
                .iter()
                .any(|cause| cause["reason"] == "FieldManagerConflict")
        {
            causes.sort_by_cached_key(Value::to_string);
        }
        if let Some(Value::Array(cells)) = fields.get_mut("cells") {
            for cell in cells.iter_mut() {
                if cell.as_str().is_some_and(is_age) {
                    *cell = "<age>".into();
                }
            }
        }
        if let Some(Value::String(revision)) = fields.get_mut("resourceVersion")
            && is_number(revision)
        {
            *revision = format!("<rv:{}>", self.revisions.of(revision));
        }
        for name in ["nodePort", "healthCheckNodePort"] {
            let port = fields
                .get_mut(name)
                .filter(|port| is_node_port(&port.to_string()));
            if let Some(port) = port {
                *port = ordinal("port", self.ports.of(&port.to_string())).into();
            }
        }
        for value in fields.values_mut() {
            self.value(value);
        }
    }

    /// Two entries of `managedFields` are in the order of their times, which may differ by a second.
    fn metadata(metadata: &mut Map<String, Value>) {
        if let Some(Value::Array(entries)) = metadata.get_mut("managedFields") {
            entries.sort_by_cached_key(|entry| {
                ["operation", "manager", "apiVersion", "subresource"]
                    .map(|field| entry[field].to_string())
            });
        }
    }

    fn list_metadata(metadata: &mut Map<String, Value>) {
        if let Some(revision) = metadata.get_mut("resourceVersion") {
            *revision = "<rv>".into();
        }
        if let Some(token) = metadata.get_mut("continue") {
            *token = "<continue>".into();
        }
    }

    fn text(&mut self, text: &str) -> String {
        if let Some(word) = self.time(text) {
            return word.to_owned();
        }
        let text = without_addresses(text);
        let text = self.columned(&text);
        let text = self.quoted(&text);
        // First the uids, because a part of one can look like a generated name.
        let text = self.identities(&text);
        let text = self.generated(&text);
        if text.len() == TOKEN_VOLUME.len() + 5 && text.starts_with(TOKEN_VOLUME) {
            return format!("{TOKEN_VOLUME}<name>");
        }
        without_record(&self.named(&text))
    }

    /// Replaces the node port in each part of a table's `80:31844/TCP,81:31845/TCP`.
    fn columned(&mut self, text: &str) -> String {
        let port = |part: &str| {
            let (_, tail) = part.split_once(':')?;
            let (port, _) = tail.split_once('/')?;
            is_node_port(port).then(|| port.to_owned())
        };
        let parts = text.split(',').map(|part| match port(part) {
            Some(port) => part.replace(&port, &ordinal("port", self.ports.of(&port))),
            None => part.to_owned(),
        });
        parts.collect::<Vec<_>>().join(",")
    }

    /// Normalises an object that is quoted in a message.
    fn quoted(&mut self, text: &str) -> String {
        let Some((head, _)) = text.split_once("\"{\\\"") else {
            return text.to_owned();
        };
        let tail = &text[head.len()..];
        let mut strings = serde_json::Deserializer::from_str(tail).into_iter::<String>();
        let Some(Ok(inner)) = strings.next() else {
            return text.to_owned();
        };
        let Ok(mut object) = serde_json::from_str::<Value>(&inner) else {
            return text.to_owned();
        };
        self.value(&mut object);
        format!("{head}{object}{}", &tail[strings.byte_offset()..])
    }

    /// Replaces every name that the server has made by its number.
    fn generated(&mut self, text: &str) -> String {
        let mut out = String::with_capacity(text.len());
        let mut rest = text;
        while let Some(character) = rest.chars().next() {
            let end = self.prefixes.iter().find_map(|prefix| {
                let end = prefix.len() + SUFFIX;
                let suffix = rest.strip_prefix(prefix.as_str())?.get(..SUFFIX)?;
                suffix.bytes().all(is_generated).then_some(end)
            });
            let end = end.unwrap_or_else(|| character.len_utf8());
            if end > SUFFIX {
                out.push_str(&ordinal("name", self.names.of(&rest[..end])));
            } else {
                out.push(character);
            }
            rest = &rest[end..];
        }
        out
    }

    fn named(&self, text: &str) -> String {
        text.replace(&self.namespace, "<ns>")
    }

    fn time(&self, text: &str) -> Option<&'static str> {
        let instant: jiff::Timestamp = text.parse().ok()?;
        let is_recent = (instant.as_second() - self.now_s).abs() < RECENT_S;
        let word = if text.contains('.') {
            "<microtime>"
        } else {
            "<time>"
        };
        is_recent.then_some(word)
    }

    /// Replaces every uid in a text by its number.
    fn identities(&mut self, text: &str) -> String {
        let mut out = String::with_capacity(text.len());
        let mut rest = text;
        while let Some(character) = rest.chars().next() {
            if let Some(uid) = rest.get(..36).filter(|part| is_uid(part)) {
                out.push_str(&ordinal("uid", self.uids.of(uid)));
                rest = &rest[36..];
            } else {
                out.push(character);
                rest = &rest[character.len_utf8()..];
            }
        }
        out
    }
}

/// `<uid:1>`.
fn ordinal(what: &str, number: usize) -> String {
    format!("<{what}:{number}>")
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// A text without the addresses of services, because each server chooses any free one.
fn without_addresses(text: &str) -> String {
    const RANGE: &str = "10.96.";
    let mut parts = text.split(RANGE);
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.find(|c: char| !c.is_ascii_digit() && c != '.');
        let (address, rest) = part.split_at(end.unwrap_or(part.len()));
        let whole = format!("{RANGE}{address}");
        let is_address = whole.parse::<std::net::Ipv4Addr>().is_ok();
        out.push_str(if is_address { "<ip>" } else { &whole });
        out.push_str(rest);
    }
    out
}

/// Whether it is a node port, for which each server chooses any free one.
fn is_node_port(text: &str) -> bool {
    text.parse::<u16>()
        .is_ok_and(|port| (30_000..32_768).contains(&port))
}

/// A text without the object's resourceVersion, the only number in upstream's messages that differs between runs.
fn without_record(text: &str) -> String {
    const BEFORE: [&str; 5] = [
        "ResourceVersion in the precondition (",
        "ResourceVersion in precondition: ",
        "ResourceVersion in record (",
        "ResourceVersion in object meta: ",
        ", current: ",
    ];
    let mut text = text.to_owned();
    for before in BEFORE {
        if let Some((head, tail)) = text.split_once(before) {
            let rest = tail.trim_start_matches(|digit: char| digit.is_ascii_digit());
            text = format!("{head}{before}<rv>{rest}");
        }
    }
    text
}

/// Whether a cell is an age such as `5s` or `2m3s`, but not `<unknown>`.
fn is_age(cell: &str) -> bool {
    cell.ends_with(['s', 'm'])
        && cell.starts_with(|first: char| first.is_ascii_digit())
        && cell
            .bytes()
            .all(|byte| byte.is_ascii_digit() || matches!(byte, b's' | b'm'))
}

/// Whether a generated name can contain this letter: no vowels, and none that looks like another
/// one.
fn is_generated(letter: u8) -> bool {
    b"bcdfghjklmnpqrstvwxz2456789".contains(&letter)
}

fn is_uid(text: &str) -> bool {
    text.bytes().enumerate().all(|(index, byte)| match index {
        8 | 13 | 18 | 23 => byte == b'-',
        _ => byte.is_ascii_hexdigit(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn normalised(mut value: Value) -> Value {
        Normaliser::new("ns-1", 1_795_960_000).value(&mut value);
        value
    }

    #[test]
    fn equal_identities_stay_equal_and_different_ones_stay_different() {
        let uid = |end: char| format!("00000000-0000-4000-8000-00000000000{end}");
        let value = json!({"metadata": {"uid": uid('a'), "resourceVersion": "7"}, "object": {"metadata": {"uid": uid('b'), "resourceVersion": "9"}}, "message": format!("uid {} of ns-1", uid('a'))});
        assert_eq!(
            normalised(value),
            json!({"metadata": {"uid": "<uid:1>", "resourceVersion": "<rv:1>"}, "object": {"metadata": {"uid": "<uid:2>", "resourceVersion": "<rv:2>"}}, "message": "uid <uid:1> of <ns>"})
        );
    }

    #[test]
    fn a_resource_version_that_changes_only_managed_fields_counts_as_the_one_before() {
        let mut normaliser = Normaliser::new("ns-1", 1_795_960_000);
        let mut revision = |number: &str, manager: &str, data: &str| {
            let metadata =
                json!({"uid": "u", "resourceVersion": number, "managedFields": [manager]});
            let mut object = json!({"metadata": metadata, "data": data});
            normaliser.value(&mut object);
            object["metadata"]["resourceVersion"].clone()
        };
        assert_eq!(revision("4", "a", "x"), "<rv:1>");
        assert_eq!(revision("6", "b", "x"), "<rv:1>");
        assert_eq!(revision("7", "b", "x"), "<rv:2>", "nothing has changed");
        assert_eq!(revision("9", "c", "y"), "<rv:3>");
    }

    #[test]
    fn recent_times_are_replaced_and_old_ones_are_kept() {
        let value = json!([
            "2026-11-29T00:00:00Z",
            "2026-11-29T00:00:00.000001Z",
            "2001-01-01T00:00:00Z"
        ]);
        assert_eq!(
            normalised(value),
            json!(["<time>", "<microtime>", "2001-01-01T00:00:00Z"])
        );
    }

    #[test]
    fn node_ports_become_numbers() {
        let value = json!({"ports": [{"nodePort": 30_001}, {"nodePort": 1}], "cells": ["80:30001/TCP,81:30002/UDP"]});
        assert_eq!(
            normalised(value),
            json!({"ports": [{"nodePort": "<port:1>"}, {"nodePort": 1}], "cells": ["80:<port:1>/TCP,81:<port:2>/UDP"]})
        );
    }

    #[test]
    fn an_object_in_a_message_and_a_generated_name_are_normalised_too() {
        let mut normaliser = Normaliser::new("ns-1", 1_795_960_000);
        normaliser.expect_generated("g-");
        let inner = json!({"metadata": {"namespace": "ns-1", "resourceVersion": "4"}});
        let message = format!("of g-bcdf2: {:?}: no", inner.to_string());
        assert_eq!(
            normaliser.text(&message),
            r#"of <name:1>: {"metadata":{"namespace":"<ns>","resourceVersion":"<rv:1>"}}: no"#
        );
    }

    #[test]
    fn a_part_of_a_uid_is_not_taken_for_a_generated_name() {
        let mut normaliser = Normaliser::new("ns-1", 1_795_960_000);
        normaliser.expect_generated("a-");
        assert_eq!(
            normaliser.text("a-bc245 has d23e5ef8-6910-4a14-860a-bc2457d45fe5"),
            "<name:1> has <uid:1>"
        );
    }

    #[test]
    fn lists_lose_their_revision_and_items_keep_theirs() {
        let value = json!({"metadata": {"resourceVersion": "9", "continue": "x"}, "items": [{"metadata": {"resourceVersion": "9"}}]});
        assert_eq!(
            normalised(value),
            json!({"metadata": {"resourceVersion": "<rv>", "continue": "<continue>"}, "items": [{"metadata": {"resourceVersion": "<rv:1>"}}]})
        );
    }
}
