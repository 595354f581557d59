//! Arguments that mean the same in cmd, Windows PowerShell 5 and PowerShell 7. Double quotes are all that those have in common.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;

/// The text as one argument.
pub(super) fn quoted(word: &str) -> String {
    // PowerShell splits a flag at a dot or a colon.
    let marks = if word.starts_with('-') {
        "-_="
    } else {
        r"-_=./:\"
    };
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || marks.contains(letter);
    if !word.is_empty() && word.chars().all(is_plain) {
        return word.to_owned();
    }

    // A backslash would escape the closing quote. In a path, a slash means the same.
    match literal(word).as_str() {
        path if let Some(folder) = path.strip_suffix('\\') => format!("\"{folder}/\""),
        text => format!("\"{text}\""),
    }
}

/// Replaces what a shell would interpret between double quotes, because no escape works in all of them. No name of a Kubernetes
/// object has these characters.
fn literal(text: &str) -> String {
    let is_interpreted = |letter, rest: &str| match letter {
        '"' | '“' | '”' | '„' | '`' => true,
        '$' => !rest.is_empty() && !rest.starts_with(['\\', '/']),
        // The escapes of a URL, such as `%3D`, name no variable.
        '%' => rest.contains('%') && !rest.starts_with(|next: char| next.is_ascii_digit()),
        _ => false,
    };

    let safe = |(at, letter): (usize, char)| {
        if is_interpreted(letter, &text[at + letter.len_utf8()..]) {
            char::REPLACEMENT_CHARACTER
        } else {
            letter
        }
    };
    text.char_indices().map(safe).collect()
}

/// The patch as YAML, which needs no double quotes. Without the tag, kubectl would take a leading brace for JSON.
pub(super) fn patch(patch: &Value) -> String {
    match patch.as_object() {
        Some(fields) if fields.len() == 1 => fields.iter().map(field).collect(),
        Some(_) => format!("!!map {}", yaml(patch)),
        None => yaml(patch),
    }
}

fn yaml(value: &Value) -> String {
    match value {
        Value::String(text) => yaml_string(text),
        Value::Array(items) => format!("[{}]", joined(items.iter().map(yaml))),
        Value::Object(fields) => format!("{{{}}}", joined(fields.iter().map(field))),
        other => other.to_string(),
    }
}

fn joined(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(", ")
}

fn field((name, value): (&String, &Value)) -> String {
    format!("{}: {}", yaml_string(name), yaml(value))
}

/// A patch must arrive unchanged, so a text that a shell could change is encoded. kubectl decodes it.
fn yaml_string(text: &str) -> String {
    let is_plain = |letter| matches!(letter, ' '..='~') && !"\"'`$%".contains(letter);
    if text.chars().all(is_plain) {
        format!("'{text}'")
    } else {
        format!("!!binary {}", STANDARD.encode(text))
    }
}

pub(super) fn exports(name: &str, value: &str) -> [String; 2] {
    let value = literal(value);
    [
        format!("in PowerShell: $env:{name}=\"{value}\""),
        format!("in cmd: set \"{name}={value}\""),
    ]
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_argument_has_nothing_that_a_shell_interprets() {
        for (word, expected) in [
            ("hpa/web", "hpa/web"),
            (r"C:\load.csv", r"C:\load.csv"),
            ("-a.b", r#""-a.b""#),
            ("me@prod & it's", r#""me@prod & it's""#),
            (r"\\wsl$\my files\", r#""\\wsl$\my files/""#),
            ("?a%3Db%2Cc=80%", r#""?a%3Db%2Cc=80%""#),
            ("%PATH%", r#""�PATH%""#),
            ("\"$(dir)`”", r#""��(dir)��""#),
        ] {
            assert_eq!(quoted(word), expected);
        }
    }

    #[test]
    fn a_patch_needs_no_double_quotes_and_begins_with_no_brace() {
        for (value, expected) in [
            (
                json!({"spec": {"maxReplicas": 30}}),
                "'spec': {'maxReplicas': 30}",
            ),
            (json!({"a": null, "b": "3"}), "!!map {'a': null, 'b': '3'}"),
            (
                json!([{"value": "\"$x\""}]),
                "[{'value': !!binary IiR4Ig==}]",
            ),
        ] {
            assert_eq!(patch(&value), expected);
        }
    }
}
