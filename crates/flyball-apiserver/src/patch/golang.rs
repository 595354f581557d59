//! Values as Go prints them: `%v` for values and `%s` for their types, which upstream's patch errors contain.

use serde_json::{Number, Value};

/// `%v` of a decoded value: `map[name:web ports:[80 443]]`. Upstream prints a strategic patch like this if its result is
/// invalid.
pub(crate) fn text(value: &Value) -> String {
    match value {
        Value::Null => "<nil>".into(),
        Value::Bool(one) => one.to_string(),
        Value::Number(one) => number(one),
        Value::String(one) => one.clone(),
        Value::Array(items) => format!("[{}]", join(items.iter().map(text))),
        Value::Object(fields) => {
            let pairs = fields
                .iter()
                .map(|(key, one)| format!("{key}:{}", text(one)));
            format!("map[{}]", join(pairs))
        }
    }
}

/// `%v` of a number: the shortest digits, with an exponent where `%g` has one.
fn number(number: &Number) -> String {
    match number.as_f64().filter(|_| number.is_f64()) {
        None => number.to_string(),
        Some(value) if value == 0.0 || (1e-4..1e21).contains(&value.abs()) => value.to_string(),
        Some(value) => {
            let text = format!("{value:e}");
            let (digits, exponent) = text.split_once('e').unwrap_or((&text, "0"));
            let (sign, exponent) = match exponent.strip_prefix('-') {
                Some(exponent) => ('-', exponent),
                None => ('+', exponent),
            };
            format!("{digits}e{sign}{exponent:0>2}")
        }
    }
}

/// `%s` of a decoded value's `reflect.Type`.
pub(crate) fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Null => "%!s(<nil>)",
        Value::Bool(_) => "bool",
        Value::Number(one) if one.is_f64() => "float64",
        Value::Number(_) => "int64",
        Value::String(_) => "string",
        Value::Array(_) => "[]interface {}",
        Value::Object(_) => "map[string]interface {}",
    }
}

fn join(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_written_as_go_writes_them() {
        for (json, printed) in [
            ("1", "1"),
            ("1.0", "1"),
            ("1.50", "1.5"),
            ("1e20", "100000000000000000000"),
            ("1e21", "1e+21"),
            ("2.5e-7", "2.5e-07"),
        ] {
            let value: Value = serde_json::from_str(json).unwrap();
            assert_eq!(text(&value), printed, "{json}");
        }
    }
}
