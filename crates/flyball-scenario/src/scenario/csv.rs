//! Reads measured loads: `{csv: traffic.csv}` is replaced by the samples in the file.

use serde_json::{Map, Value, json};

use super::recorded::pod_amounts;
use crate::loads::Reading;

/// Returns the text of a file that is named in a scenario.
pub(crate) type Open<'a> = dyn Fn(&str) -> Result<String, String> + 'a;

/// Replaces every curve that names a file, and adds a note on how each file was read. The error has
/// the path of the field.
pub(super) fn inline(
    value: &mut Value,
    path: &str,
    open: &Open<'_>,
    notes: &mut Vec<String>,
) -> Result<(), (String, String)> {
    replace(value, path, &Value::Null, open, notes)
}

/// Replaces the names of CSV files with their points, in a part of the workload with these manifests.
fn replace(
    value: &mut Value,
    path: &str,
    workload: &Value,
    open: &Open<'_>,
    notes: &mut Vec<String>,
) -> Result<(), (String, String)> {
    let own = value
        .get("deployment")
        .map(|it| json!({"deployment": it, "hpa": value["hpa"]}));
    let workload = own.as_ref().unwrap_or(workload);

    match value {
        Value::Array(items) => items.iter_mut().enumerate().try_for_each(|(index, item)| {
            replace(item, &format!("{path}[{index}]"), workload, open, notes)
        }),
        Value::Object(fields) => {
            if let Some(Value::String(file)) = fields.remove("csv") {
                let read = options(fields).and_then(|options| {
                    let reading = Reading {
                        metric: load_of(path).to_owned(),
                        workload: flyball_api::object::name(&workload["deployment"]).to_owned(),
                        pod: pod_amounts(workload, load_of(path)),
                        is_of_arrivals: path.contains(".arrivals"),
                        ..options
                    };
                    reading.read(&open(&file)?).map_err(|why| why.to_string())
                });
                let export = read.map_err(|why| (path.to_owned(), format!("{file}: {why}")))?;
                notes.extend(export.notes(&file));
                fields.insert("points".to_owned(), export.measured.points());
                return Ok(());
            }

            fields.iter_mut().try_for_each(|(name, field)| {
                let path = if path.is_empty() {
                    name.clone()
                } else {
                    format!("{path}.{name}")
                };
                replace(field, &path, workload, open, notes)
            })
        }
        _ => Ok(()),
    }
}

/// Takes the fields that say how the file is read out of a curve.
fn options(fields: &mut Map<String, Value>) -> Result<Reading, String> {
    let mut take = |field: &str| fields.remove(field).unwrap_or_default();
    let [columns, meanings] = ["column", "as"].map(|field| {
        let texts = match take(field) {
            Value::Null => Ok(Vec::new()),
            Value::String(one) => Ok(vec![one]),
            several => serde_json::from_value(several),
        };
        texts.map_err(|_| format!("{field} must be a text, or a list of them"))
    });
    let meanings: Result<_, String> = meanings?.iter().map(|name| name.parse()).collect();
    let factor = serde_json::from_value::<Option<f64>>(take("factor")).ok();
    let factor = factor.filter(|factor| factor.is_none_or(|factor| factor > 0.0));
    let replicas = match take("replicas") {
        Value::Null => None,
        Value::String(column) => Some(column),
        number => Some(number.to_string()),
    };

    Ok(Reading {
        replicas,
        columns: columns?,
        meanings: meanings.map_err(|why| format!("as: {why}"))?,
        unit: serde_json::from_value(take("unit")).map_err(|_| "unit must be a text")?,
        factor: factor.ok_or("factor must be a number above 0")?,
        is_in_scenario: true,
        ..Reading::default()
    })
}

/// The name of the load at a path: `cpu` for `workloads[0].load.cpu.sum[1]`, `orders` for
/// `workloads[0].load.queues.orders.arrivals`.
fn load_of(path: &str) -> &str {
    let (_, load) = path.rsplit_once("load.").unwrap_or(("", path));
    let mut names = load.split(['.', '[']);
    let first = names.next().unwrap_or_default();
    let depth = match first {
        "pods" | "external" | "queues" | "each" => 0,
        "objects" => 1,
        _ => return first,
    };
    names.nth(depth).unwrap_or(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Value, (String, String)> {
        let mut load = json!({"cpu": {"sum": [1, {"csv": "a.csv", "shape": "step"}]}});
        let open = |file: &str| {
            if file == "a.csv" {
                Ok(text.to_owned())
            } else {
                Err("missing".to_owned())
            }
        };
        inline(&mut load, "load", &open, &mut Vec::new())?;
        Ok(load["cpu"]["sum"][1].clone())
    }

    #[test]
    fn a_file_is_replaced_by_its_points() {
        let expected = json!({"points": [[0, "2.4"], [15.5, "3"]], "shape": "step"});
        assert_eq!(
            read("seconds,cpu\n0,2400m\n\n15.5, 3\n"),
            Ok(expected.clone())
        );
        assert_eq!(read("0,2400m\n15.5,3"), Ok(expected));
    }

    #[test]
    fn the_field_that_an_error_names_chooses_a_reading() {
        let open = |_: &str| Ok("time,cpu\n00:00,1\n00:30,2\n".to_owned());
        let read =
            |mut load: Value| inline(&mut load, "load.cpu", &open, &mut Vec::new()).map(|()| load);

        let (_, why) = read(json!({"csv": "a.csv"})).unwrap_err();
        assert!(why.ends_with("add as: hh:mm or as: mm:ss"), "{why}");
        let expected = json!({"points": [[0, "1"], [30, "2"]]});
        assert_eq!(read(json!({"csv": "a.csv", "as": "mm:ss"})), Ok(expected));
    }

    #[test]
    fn an_error_has_the_file_and_the_line() {
        let at = "load.cpu.sum[1]".to_owned();
        let (path, why) = read("0,1\n60,x").unwrap_err();
        assert_eq!(path, at);
        assert!(
            why.starts_with("a.csv: line 2: \"x\" is not a number"),
            "{why}"
        );
    }

    #[test]
    fn a_load_has_the_name_of_its_field_or_metric() {
        for (path, expected) in [
            ("workloads[0].load.cpu.sum[1]", "cpu"),
            ("workloads[0].load.memory", "memory"),
            ("workloads[0].load.queues.orders.arrivals", "orders"),
            ("workloads[0].load.pods.hits", "hits"),
            ("workloads[0].load.external.lag[0].value", "lag"),
            ("workloads[0].load.objects.Service/web.rate", "rate"),
        ] {
            assert_eq!(load_of(path), expected);
        }
    }
}
