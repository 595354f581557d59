//! Reads JSON: responses of Prometheus, Datadog, CloudWatch and Cloud Monitoring, exports of VictoriaMetrics, results
//! of k6, and lists of records.

use std::collections::BTreeMap;

use flyball_sim::number::integer;
use serde_json::{Deserializer, Value};

use super::cells::Row;
use super::name::{self, Name};
use super::number::{self, Decimal};
use super::{MeasuredError, ParsedFile, Reading, Sample, Series, file, requests, table, time};

const VICTORIA: &str = "VictoriaMetrics";

/// Whether a text is JSON. A Prometheus metric may begin with a brace as well.
pub(super) fn is_json(text: &str) -> bool {
    let text = text.trim_start();
    let inside = text.strip_prefix(['{', '[']).map(str::trim_start);
    inside.is_some_and(|rest| {
        rest.starts_with(['"', '{', '[', ']', '}'])
            && !rest.lines().next().is_some_and(|line| line.ends_with("=>"))
    })
}

/// Reads one document, or one object per line.
pub(super) fn read(text: &str, reading: &Reading) -> Result<ParsedFile, MeasuredError> {
    let mut found = ParsedFile::default();
    let mut records = Records::default();
    let mut requests = Vec::new();
    for document in Deserializer::from_str(text).into_iter::<Value>() {
        let document = document.map_err(|error| MeasuredError::Line {
            line: error.line() as u64,
            why: format!("invalid JSON ({error}); the file may be incomplete"),
        })?;
        if document["type"] == "Point" || document["type"] == "Metric" {
            if document["metric"] == requests::OF_K6 {
                requests.extend(document["data"]["time"].as_str().map(str::to_owned));
            }
        } else if !take(&document, reading, &mut found)? {
            records.add(&document);
        }
    }

    if !requests.is_empty() {
        let times: Vec<&str> = requests.iter().map(String::as_str).collect();
        let at_ms = time::column("", &times, Decimal::Point, reading)?.at_ms;
        return requests::count("k6", at_ms.into_iter().map(|at_ms| (at_ms, 1)));
    }
    if !records.rows.is_empty() {
        return records.read(reading);
    }

    if found.format == VICTORIA {
        // A series may be split over several lines.
        let mut joined: BTreeMap<String, Series> = BTreeMap::new();
        for Series { name, samples, .. } in found.series {
            let series = joined.entry(name.to_string());
            let series = series.or_insert_with(|| Series::new(name, Vec::new()));
            series.samples.extend(samples);
        }
        found.series = joined.into_values().collect();
    }
    Ok(found)
}

/// Adds the series of a document; `false` if its format is not known.
fn take(
    document: &Value,
    reading: &Reading,
    found: &mut ParsedFile,
) -> Result<bool, MeasuredError> {
    if document["status"] == "error" {
        let why = document["error"].as_str().unwrap_or("no reason given");
        return Err(file(format!(
            "the file has an error instead of data: {why}"
        )));
    }

    let result = ["/data/result", "/result"].map(|place| document.pointer(place));
    let result = result.into_iter().flatten().next().unwrap_or(document);
    let attributes = &document["data"]["attributes"];
    let series = &mut found.series;
    if result.is_array() && list(result).all(|one| one["metric"].is_object()) {
        found.format = "Prometheus";
        for one in list(result) {
            series.push(matrix(one)?);
        }
    } else if document["values"].is_array() && document["timestamps"].is_array() {
        found.format = VICTORIA;
        let samples = list(&document["timestamps"]).zip(list(&document["values"]));
        series.push(Series::new(name(&document["metric"]), pairs(samples, 1.0)?));
    } else if document["series"][0]["pointlist"].is_array() {
        found.format = "Datadog";
        for one in list(&document["series"]) {
            let points = list(&one["pointlist"]).map(|point| (&point[0], &point[1]));
            let metric = cell(&one["metric"]);
            let scope = cell(&one["scope"]);
            let mut name = Name::read(&format!("{metric}{{{scope}}}"));
            name.add("unit".to_owned(), &cell(&one["unit"][0]["name"]));
            series.push(Series::new(name, pairs(points, 1.0)?));
        }
    } else if attributes["times"].is_array() {
        found.format = "Datadog";
        for (index, values) in list(&attributes["values"]).enumerate() {
            let one = &attributes["series"][index];
            let tags: Vec<String> = list(&one["group_tags"]).map(cell).collect();
            let query = cell(&one["query_index"]);
            let tags = tags.join(",");
            let mut name = Name::read(&format!("query{query}{{{tags}}}"));
            name.add("unit".to_owned(), &cell(&one["unit"][0]["name"]));
            let samples = list(&attributes["times"]).zip(list(values));
            series.push(Series::new(name, pairs(samples, 1.0)?));
        }
    } else if document["MetricDataResults"].is_array() {
        found.format = "CloudWatch";
        for one in list(&document["MetricDataResults"]) {
            let samples = dated(list(&one["Timestamps"]), list(&one["Values"]), reading)?;
            series.push(Series::new(Name::plain(&cell(&one["Label"])), samples));
        }
    } else if document["timeSeries"].is_array() {
        found.format = "Cloud Monitoring";
        for one in list(&document["timeSeries"]) {
            series.push(of_cloud_monitoring(one, reading)?);
        }
    } else {
        return Ok(false);
    }
    Ok(true)
}

/// Combines times that are texts with values.
fn dated<'a>(
    times: impl Iterator<Item = &'a Value>,
    values: impl Iterator<Item = &'a Value>,
    reading: &Reading,
) -> Result<Vec<Sample>, MeasuredError> {
    let times: Vec<String> = times.map(cell).collect();
    let times: Vec<&str> = times.iter().map(String::as_str).collect();
    let times = Value::from(time::column("", &times, Decimal::Point, reading)?.at_ms);

    let values: Vec<&Value> = values.collect();
    pairs(list(&times).zip(values), 1.0)
}

/// One series in the format of Google's Cloud Monitoring.
fn of_cloud_monitoring(one: &Value, reading: &Reading) -> Result<Series, MeasuredError> {
    let field = match one["valueType"].as_str() {
        Some("INT64") => "int64Value",
        Some("DOUBLE") => "doubleValue",
        _ => {
            return Err(file(
                "a series has no numbers; distributions are not supported",
            ));
        }
    };
    let points = || list(&one["points"]);
    let times = points().map(|point| &point["interval"]["endTime"]);
    let samples = dated(times, points().map(|point| &point["value"][field]), reading)?;

    let mut found = name(&one["resource"]["labels"]);
    found.labels.extend(name(&one["metric"]["labels"]).labels);
    // In a name, a slash would mean "per".
    found.metric = cell(&one["metric"]["type"]).replace('/', ".");

    let unit = match one["metricKind"].as_str() {
        Some("DELTA") => "per-interval",
        Some("CUMULATIVE") => "cumulative",
        _ => "",
    };
    found.add("unit".to_owned(), unit);
    Ok(Series::new(found, samples))
}

/// Objects with the same fields, as the rows of a table.
#[derive(Default)]
struct Records {
    headings: Vec<String>,
    rows: Vec<Row>,
}

impl Records {
    /// **Bound:** the fields of all records together. Others are left out.
    const FIELDS_MAX: usize = 1000;

    /// Adds a record, or the records in the longest list of a document.
    fn add(&mut self, document: &Value) {
        let fields = document.as_object().into_iter().flatten();
        let lists = fields.map(|(_, value)| value).chain([document]);
        let lists = lists.filter_map(Value::as_array);
        let longest = lists.filter(|all| all.iter().all(Value::is_object));
        let longest = longest.max_by_key(|all| all.len());
        let records = longest.map_or_else(|| std::slice::from_ref(document), Vec::as_slice);
        for record in records {
            let mut cells = Vec::new();
            // CloudWatch has the name of the metric beside the list.
            self.flatten(cell(&document["Label"]).as_str(), record, &mut cells);
            let line = self.rows.len() as u64 + 1;
            self.rows.push(Row { line, cells });
        }
    }

    fn flatten(&mut self, path: &str, value: &Value, cells: &mut Vec<String>) {
        for (field, value) in value.as_object().into_iter().flatten() {
            let is_label = name::describes(&name::key(field)) && value.is_string();
            let path = if path.is_empty() || is_label {
                field.clone()
            } else {
                format!("{path} {field}")
            };
            if value.is_object() || value.is_array() {
                self.flatten(&path, value, cells);
                continue;
            }
            if !self.headings.contains(&path) && self.headings.len() < Self::FIELDS_MAX {
                self.headings.push(path.clone());
            }
            if let Some(column) = self.headings.iter().position(|one| *one == path) {
                cells.resize(cells.len().max(column + 1), String::new());
                cells[column] = cell(value);
            }
        }
    }

    fn read(self, reading: &Reading) -> Result<ParsedFile, MeasuredError> {
        let format = "JSON records";
        match table::of_rows(&self.headings, self.rows, None, reading) {
            Ok(found) => Ok(ParsedFile { format, ..found }),
            Err(error) => Err(file(format!(
                "the JSON is neither a response of Prometheus, VictoriaMetrics, Datadog, CloudWatch or Cloud Monitoring to a range query, nor a list of records with a time and a number ({error})"
            ))),
        }
    }
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// A value as the text of a cell.
fn cell(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        other => other.to_string(),
    }
}

/// One series in Prometheus' format.
fn matrix(one: &Value) -> Result<Series, MeasuredError> {
    let Some(values) = one["values"].as_array() else {
        let why = if one["value"].is_array() {
            "the file has values for a single time; use a range query (query_range)"
        } else {
            "a series has no values; histograms are not supported, so query a number"
        };
        return Err(file(why));
    };
    let samples = pairs(values.iter().map(|pair| (&pair[0], &pair[1])), 1000.0)?;
    Ok(Series::new(name(&one["metric"]), samples))
}

/// Combines times, in units of `millis` milliseconds, with values. A value that is not a finite
/// number is a gap.
fn pairs<'a>(
    pairs: impl Iterator<Item = (&'a Value, &'a Value)>,
    millis: f64,
) -> Result<Vec<Sample>, MeasuredError> {
    let mut samples = Vec::new();
    for (at, value) in pairs {
        let at = at
            .as_f64()
            .filter(|at| (at * millis).abs() < 1e15)
            .ok_or_else(|| file(format!("{at} is not a time")))?;

        let text = cell(value);
        if number::is_gap(&text) {
            continue;
        }

        let (value, _) = number::read(&text, Decimal::Point).ok_or_else(|| {
            file(format!(
                "{text:?} is not a load: it must be a number of at least 0"
            ))
        })?;
        samples.push(Sample {
            at_ms: integer((at * millis).round()),
            value,
        });
    }
    Ok(samples)
}

/// A series' name from its labels.
fn name(metric: &Value) -> Name {
    let mut name = Name::default();
    for (key, value) in metric.as_object().into_iter().flatten() {
        name.add(name::key(key), &cell(value));
    }
    name
}
