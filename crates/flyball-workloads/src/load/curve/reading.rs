//! Reads curves and quantities from JSON. Errors describe the problem, and the part of the curve
//! with it.

use flyball_api::InputError;
use flyball_api::duration::written::parse_duration;
use flyball_api::quantity::Quantity;
use serde_json::{Map, Value};

use super::line::{Line, Point, Shape};
use super::noise::Noise;
use super::sine::Sine;
use super::{Form, MILLI, Nano, UNIT};

/// The maximum number of points of a curve: two years with one point per minute.
const POINTS: usize = 1_100_000;
const DAY_MS: i64 = 86_400_000;
/// The forms of a curve that is not a constant.
const FORMS: &str =
    "a curve is a quantity or has points, steps, ramp, spike, sine, daily, noise or sum";

/// Reads an amount of a curve.
type Amount = fn(&Value) -> Result<Nano, InputError>;

pub(super) fn form(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let Some(object) = value.as_object() else {
        let points = vec![Point {
            at_ms: 0,
            value: amount(value)?,
        }];
        return Ok(once(points, Shape::Step));
    };
    if object.contains_key("points") {
        return points_of(object, amount);
    }

    let mut fields = object.iter();
    let (Some((name, value)), None) = (fields.next(), fields.next()) else {
        return Err(format!("{value} is not a curve; {FORMS}").into());
    };

    let read = match name.as_str() {
        "steps" => return Ok(once(list("steps", value, amount)?, Shape::Step)),
        "ramp" => ramp(value, amount),
        "spike" => spike(value, amount),
        "sine" => sine(value, amount),
        "daily" => daily(value, amount),
        "noise" => noise(value, amount),
        "sum" => sum(value, amount),
        _ => return Err(format!("unknown field \"{name}\"; {FORMS}").into()),
    };
    read.map_err(|why| why.at(name))
}

fn once(points: Vec<Point>, shape: Shape) -> Form {
    Form::Line(Line {
        points,
        shape,
        repeat_ms: None,
    })
}

fn points_of(object: &Map<String, Value>, amount: Amount) -> Result<Form, InputError> {
    let known = ["points", "shape", "repeatSeconds"];
    if let Some(stray) = object.keys().find(|key| !known.contains(&key.as_str())) {
        return Err(format!(
            "unknown field \"{stray}\"; alongside points there may be shape and repeatSeconds"
        )
        .into());
    }
    let points = list("points", &object["points"], amount)?;
    let shape = match object.get("shape").map(Value::as_str) {
        None | Some(Some("linear")) => Shape::Linear,
        Some(Some("step")) => Shape::Step,
        Some(_) => return Err("shape must be linear or step".into()),
    };
    let repeat = object.get("repeatSeconds");
    Ok(Form::Line(Line {
        points,
        shape,
        repeat_ms: repeat
            .map(|value| positive("repeatSeconds", value))
            .transpose()?,
    }))
}

fn list(name: &str, value: &Value, amount: Amount) -> Result<Vec<Point>, InputError> {
    let listed = value
        .as_array()
        .ok_or_else(|| format!("{name} must be a list of [seconds, quantity]"))?;
    if listed.is_empty() || listed.len() > POINTS {
        return Err(format!("{name} must have 1 to {POINTS} entries").into());
    }
    let points = listed
        .iter()
        .map(|entry| point(entry, amount))
        .collect::<Result<Vec<Point>, InputError>>()?;
    if points.windows(2).any(|pair| pair[0].at_ms > pair[1].at_ms) {
        return Err(format!("{name} must be in the order of time").into());
    }
    Ok(points)
}

fn point(entry: &Value, amount: Amount) -> Result<Point, InputError> {
    match entry.as_array().map(Vec::as_slice) {
        Some([at, value]) => Ok(Point {
            at_ms: time(at)?,
            value: amount(value)?,
        }),
        _ => Err(format!("{entry} is no [seconds, quantity]").into()),
    }
}

fn ramp(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let [from, to, start, end] = fields(value, ["from", "to", "start", "end"])?;
    let (start, end) = span(start, end)?;
    let points = vec![
        Point {
            at_ms: start,
            value: amount(from)?,
        },
        Point {
            at_ms: end,
            value: amount(to)?,
        },
    ];
    Ok(once(points, Shape::Linear))
}

fn spike(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let [base, peak, start, end] = fields(value, ["base", "peak", "start", "end"])?;
    let (start, end) = span(start, end)?;
    let base = amount(base)?;
    let points = vec![
        Point {
            at_ms: i64::MIN,
            value: base,
        },
        Point {
            at_ms: start,
            value: amount(peak)?,
        },
        Point {
            at_ms: end,
            value: base,
        },
    ];
    Ok(once(points, Shape::Step))
}

fn sine(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let [low, high, period, peak] = fields(value, ["low", "high", "period", "peak"])?;
    Ok(Form::Sine(Sine {
        low: amount(low)?,
        high: amount(high)?,
        period_ms: positive("period", period)?,
        peak_ms: time(peak)?,
    }))
}

fn noise(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let [amplitude, every] = fields(value, ["amplitude", "every"])?;
    Ok(Form::Noise(Noise {
        amplitude: amount(amplitude)?,
        every_ms: positive("every", every)?,
    }))
}

fn sum(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let parts = value.as_array().ok_or("must be a list of curves")?;
    let parts = parts
        .iter()
        .map(|part| form(part, amount))
        .collect::<Result<_, InputError>>()?;
    Ok(Form::Sum(parts))
}

fn daily(value: &Value, amount: Amount) -> Result<Form, InputError> {
    let entries = value.as_object().filter(|entries| !entries.is_empty());
    let entries = entries.ok_or("must have a quantity for at least one time such as 09:00")?;

    let mut points = entries
        .iter()
        .map(|(at, value)| {
            Ok(Point {
                at_ms: time_of_day(at)?,
                value: amount(value)?,
            })
        })
        .collect::<Result<Vec<Point>, InputError>>()?;
    points.sort_by_key(|point| point.at_ms);

    // Between the last point of a day and the first of the next, the line continues across
    // midnight.
    let first = points[0];
    let last = points[points.len() - 1];
    points.insert(
        0,
        Point {
            at_ms: last.at_ms - DAY_MS,
            ..last
        },
    );
    points.push(Point {
        at_ms: first.at_ms + DAY_MS,
        ..first
    });

    Ok(Form::Line(Line {
        points,
        shape: Shape::Linear,
        repeat_ms: Some(DAY_MS),
    }))
}

fn time_of_day(text: &str) -> Result<i64, InputError> {
    let number = |digits: &str, below: i64| -> Option<i64> {
        let number = digits.parse().ok().filter(|number| *number < below);
        number.filter(|_| digits.len() == 2 && digits.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let time = text.split_once(':').and_then(|(hours, minutes)| {
        Some((number(hours, 24)? * 60 + number(minutes, 60)?) * 60_000)
    });
    time.ok_or_else(|| format!("\"{text}\" is not a time of day such as 09:00").into())
}

/// The values of these fields; there must be no others.
fn fields<'a, const N: usize>(
    value: &'a Value,
    names: [&str; N],
) -> Result<[&'a Value; N], InputError> {
    let complete = value.as_object().filter(|object| {
        object.len() == names.len() && names.iter().all(|name| object.contains_key(*name))
    });
    let object = complete.ok_or_else(|| format!("must have {} and no more", names.join(", ")))?;
    Ok(names.map(|name| &object[name]))
}

fn span(start: &Value, end: &Value) -> Result<(i64, i64), InputError> {
    let start = time(start)?;
    let end = time(end)?;
    if start > end {
        return Err("start must not be after end".into());
    }
    Ok((start, end))
}

fn positive(name: &str, value: &Value) -> Result<i64, InputError> {
    let span = time(value)?;
    if span <= 0 {
        return Err(format!("{name} must be positive").into());
    }
    Ok(span)
}

/// A time in milliseconds, from a number of seconds or a text such as `1m30s`.
pub(crate) fn time(value: &Value) -> Result<i64, InputError> {
    let millis = match value {
        Value::String(text) => parse_duration(text),
        _ => value
            .as_f64()
            .filter(|seconds| seconds.abs() < 1e12)
            .map(|seconds| (seconds * 1000.0).round() as i64),
    };
    millis.ok_or_else(|| format!("{value} is not a number of seconds").into())
}

/// A quantity from a string or number, in steps of 10^-3 units.
pub(crate) fn read_amount(value: &Value) -> Result<Nano, InputError> {
    Ok(Nano::from(quantity(value)?.milli_value()) * MILLI)
}

/// Like [`read_amount`], but a small amount keeps its billionths.
pub(crate) fn read_exact_amount(value: &Value) -> Result<Nano, InputError> {
    match quantity(value)?.approximate_f64() {
        small @ ..1e6 => Ok((small * UNIT as f64).round() as Nano),
        _ => read_amount(value),
    }
}

fn quantity(value: &Value) -> Result<Quantity, InputError> {
    let text = match value {
        Value::String(text) => text.clone(),
        Value::Number(number) => number.to_string(),
        other => return Err(format!("{other} is not a quantity").into()),
    };
    let quantity = Quantity::parse(&text).map_err(|error| format!("\"{text}\": {error}"))?;
    if quantity.sign() < 0 {
        return Err(format!("\"{text}\" must not be negative").into());
    }
    Ok(quantity)
}

/// [`read_amount`] with the error as text.
pub fn amount(value: &Value) -> Result<Nano, String> {
    Ok(read_amount(value)?)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_error_for_an_invalid_curve_describes_the_problem() {
        let rows = [
            (json!(null), "null is not a quantity"),
            (json!("x"), "\"x\": "),
            (json!("-1"), "\"-1\" must not be negative"),
            (
                json!({"points": []}),
                "points must have 1 to 1100000 entries",
            ),
            (json!({"points": [[0]]}), "[0] is no [seconds, quantity]"),
            (
                json!({"points": [["soon", 1]]}),
                "\"soon\" is not a number of seconds",
            ),
            (
                json!({"points": [[9, 1], [0, 1]]}),
                "points must be in the order of time",
            ),
            (
                json!({"points": [[0, 1]], "shape": "round"}),
                "shape must be linear or step",
            ),
            (
                json!({"points": [[0, 1]], "repeatSeconds": 0}),
                "repeatSeconds must be positive",
            ),
            (
                json!({"points": [[0, 1]], "every": 0}),
                "unknown field \"every\"; alongside points",
            ),
            (json!({"point": []}), "unknown field \"point\"; a curve is"),
            (
                json!({"steps": [[0, 1]], "sum": []}),
                "{\"steps\":[[0,1]],\"sum\":[]} is not a curve",
            ),
            (json!({"steps": 1}), "steps must be a list"),
            (
                json!({"ramp": {"from": 1, "to": 2, "start": 0}}),
                "ramp: must have from, to, start, end and no more",
            ),
            (
                json!({"spike": {"base": 1, "peak": 2, "start": "2m", "end": 60}}),
                "spike: start must not be after end",
            ),
            (
                json!({"sine": {"low": 1, "high": 2, "period": 0, "peak": 0}}),
                "sine: period must be positive",
            ),
            (json!({"daily": {}}), "daily: must have a quantity for"),
            (
                json!({"daily": {"9:00": 1}}),
                "daily: \"9:00\" is not a time of day",
            ),
            (
                json!({"daily": {"24:00": 1}}),
                "daily: \"24:00\" is not a time of day",
            ),
            (
                json!({"sum": [{"noise": {"amplitude": 1, "every": -1}}]}),
                "sum: noise: every must be positive",
            ),
        ];
        for (curve, expected) in rows {
            let error = form(&curve, read_amount).unwrap_err();
            assert!(error.0.starts_with(expected), "{curve}: {error}");
        }
    }
}
