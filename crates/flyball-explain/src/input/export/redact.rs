//! `flyball bundle --redact`: replaces the words in objects by meaningless ones.
//!
//! Only these stay: quantities and times in the fields for them, valid options, the words of Kubernetes in `words.txt`, and in messages the
//! phrases in `phrases.txt`. Nothing may be derived from a word, so that it can't be guessed from its replacement.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use flyball_api::autoscaling::v2::HorizontalPodAutoscalerSpec;
use flyball_api::duration;
use flyball_api::metric_kind::kind::METRIC_KIND;
use flyball_api::options::{Annotated, names};
use flyball_api::quantity::Quantity;
use flyball_api::simulation::annotations::{LARGEST_ZONE, SIMULATION_ANNOTATIONS};
use flyball_api::time::Time;
use flyball_manifest::keda::scalers::{is_target_field, target_fields};
use flyball_series::source::request::plural;
use serde_json::{Map, Value};

use crate::input::REVISION;

/// Fields whose keys are resources, and whose values are quantities.
const RESOURCES: [&str; 11] = [
    "requests",
    "limits",
    "usage",
    "overhead",
    "hard",
    "used",
    "default",
    "defaultRequest",
    "min",
    "max",
    "maxLimitRequestRatio",
];
/// Other fields whose keys a user has chosen. A selector may also have fields of its own.
const LABELS: [&str; 5] = [
    "labels",
    "annotations",
    "matchLabels",
    "metricLabels",
    "selector",
];

/// In lower case, with their plurals.
static WORDS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let words = entries(include_str!("redact/words.txt")).flat_map(str::split_whitespace);
    let forms = words.flat_map(|word| [word.to_lowercase(), plural(word)]);
    forms.collect()
});

static PHRASES: LazyLock<Vec<&str>> =
    LazyLock::new(|| entries(include_str!("redact/phrases.txt")).collect());

fn entries(file: &str) -> impl Iterator<Item = &str> {
    file.lines()
        .filter(|line| !line.is_empty() && !line.starts_with("//"))
}

/// Gets a word and the field that it is in, and returns the new word.
type Rename<'r> = dyn FnMut(&str, &str) -> String + 'r;

/// Replaces every word that a user may have chosen, also in messages. The same word gets the same new word everywhere, so
/// that selectors still match and pods still belong to their owners.
pub fn redact(objects: &mut [Value]) {
    let mut words = BTreeSet::new();
    let mut kinds = BTreeSet::new();
    for object in objects.iter_mut() {
        visit(object, "", &mut |word, field| {
            if field == "kind" {
                words.insert(word.to_lowercase());
                kinds.insert(word.to_owned());
            }
            words.insert(word.to_owned());
            word.to_owned()
        });
    }

    let width = words.len().to_string().len();
    let numbered = words.into_iter().enumerate();
    let mut names: BTreeMap<String, String> = numbered
        .map(|(number, word)| (word, name(number, width)))
        .collect();

    // A server finds a kind in lower case, too, and paths have its plural.
    for kind in kinds {
        let new = names[&kind.to_lowercase()].clone();
        names.insert(plural(&kind), plural(&new));
        if kind != kind.to_lowercase() {
            names.insert(kind, new.replacen('x', "X", 1));
        }
    }

    for object in objects {
        visit(object, "", &mut |word, _| names[word].clone());
    }
}

/// New words keep the order of the old ones. Two letters at the end make them so different that none is taken for a
/// misspelling of another.
fn name(number: usize, width: usize) -> String {
    let letter = |modulus: usize| char::from(b'a' + (number % modulus) as u8);
    format!("x{number:0width$}{}{}", letter(23), letter(19))
}

fn visit(value: &mut Value, field: &str, rename: &mut Rename<'_>) {
    match value {
        Value::String(text) if !is_figure(field, text) => *text = replaced(text, field, rename),
        Value::Array(items) => {
            for item in items {
                visit(item, field, rename);
            }
        }
        Value::Object(fields) => {
            let is_map = !fields.values().any(|one| one.is_object() || one.is_array())
                && (RESOURCES.contains(&field) || LABELS.contains(&field));
            let valid = if field == "annotations" {
                valid_options(fields)
            } else {
                Vec::new()
            };

            for (key, mut value) in std::mem::take(fields) {
                if valid.contains(&key.as_str()) {
                    fields.insert(key, value);
                    continue;
                }

                let is_option = field == "annotations" && key.starts_with("autoscaling.");
                let (new, inner) = match is_map {
                    false if field == "triggersActivity" => (replaced(&key, "", rename), ""),
                    false => (key.clone(), key.as_str()),
                    true if is_option || RESOURCES.contains(&field) => {
                        (replaced(&key, "", rename), "value")
                    }
                    true => (replaced(&key, "", rename), ""),
                };
                visit(&mut value, inner, rename);
                fields.insert(new, value);
            }
        }
        _ => {}
    }
}

/// The options and the revision among annotations, if their values are valid, and so have only numbers, times and words of Flyball.
fn valid_options(annotations: &Map<String, Value>) -> Vec<&'static str> {
    let annotations: BTreeMap<_, _> =
        serde_json::from_value(annotations.clone().into()).unwrap_or_default();
    let problems = Annotated::read(&annotations, &HorizontalPodAutoscalerSpec::default()).problems;
    let is_valid = |name: &&str| {
        annotations.contains_key(*name) && problems.iter().all(|one| one.annotation != *name)
    };
    let fixed = names::OPTIONS
        .iter()
        .copied()
        .filter(|name| *name != names::SCALE_DOWN_METRIC);

    // The kinds of metrics can have their names.
    let simulated = SIMULATION_ANNOTATIONS.iter().filter(|it| {
        let is_readable = |text: &String| (it.check)(text).is_ok();
        (it.purpose.is_simulated() || it.name == LARGEST_ZONE)
            && it.name != METRIC_KIND
            && annotations.get(it.name).is_some_and(is_readable)
    });
    let revision = annotations
        .get(REVISION)
        .filter(|text| text.parse::<u32>().is_ok());

    fixed
        .filter(is_valid)
        .chain(simulated.map(|it| it.name))
        .chain(revision.map(|_| REVISION))
        .collect()
}

/// Whether a text is the quantity, duration or time that its field is for, or the type of one of KEDA's scalers.
fn is_figure(field: &str, text: &str) -> bool {
    match field {
        "type" => !target_fields(text).is_empty(),
        "value" | "averageValue" | "tolerance" | "target" => Quantity::parse(text).is_ok(),
        _ if field.starts_with("activation") || is_target_field(field) => {
            Quantity::parse(text).is_ok()
        }
        "maxSurge" | "maxUnavailable" | "minAvailable" => text
            .strip_suffix('%')
            .is_some_and(|it| it.parse::<u16>().is_ok()),
        "window" => duration::parse_millis(text).is_ok(),
        "time" | "timestamp" | "startedAt" => Time::parse(text).is_ok(),
        _ => (field.ends_with("Time") || field.ends_with("Timestamp")) && Time::parse(text).is_ok(),
    }
}

/// Signs beyond ASCII count as letters, because they can carry a meaning as well.
fn is_letter(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || !letter.is_ascii()
}

fn replaced(text: &str, field: &str, rename: &mut Rename<'_>) -> String {
    let mut result = String::new();
    let mut rest = text;
    while let Some(start) = rest.find(is_letter) {
        result.push_str(&rest[..start]);
        rest = &rest[start..];
        let phrases = PHRASES.iter().filter(|_| field == "message");
        let phrase = phrases.filter_map(|phrase| length(phrase, rest)).max();
        let end = phrase.or_else(|| rest.find(|letter| !is_letter(letter)));
        let word;
        (word, rest) = rest.split_at(end.unwrap_or(rest.len()));
        if phrase.is_some() || is_public(word) {
            result.push_str(word);
        } else {
            result.push_str(&rename(word, field));
        }
    }
    result + rest
}

/// Whether it is a word of Kubernetes, a version such as `v1beta1`, or the number of a trigger of KEDA such as `s0`.
fn is_public(word: &str) -> bool {
    let shape = word.replace(|letter: char| letter.is_ascii_digit(), "#");
    ["v#", "v#alpha#", "v#beta#", "s#"].contains(&shape.as_str())
        || WORDS.contains(&word.to_lowercase())
}

/// The length of a phrase at the start of a text. `#` in the phrase stands for a quantity.
fn length(phrase: &str, text: &str) -> Option<usize> {
    let mut end = 0;
    for (index, part) in phrase.split('#').enumerate() {
        if index > 0 {
            let rest = &text[end..];
            let size = rest.find(|letter| !is_letter(letter)).unwrap_or(rest.len());
            if !rest.starts_with(|letter: char| letter.is_ascii_digit()) {
                return None;
            }
            Quantity::parse(&rest[..size]).ok()?;
            end += size;
        }
        let found = text.get(end..end + part.len());
        end += found.filter(|it| it.eq_ignore_ascii_case(part))?.len();
    }
    (!text[end..].starts_with(is_letter)).then_some(end)
}
