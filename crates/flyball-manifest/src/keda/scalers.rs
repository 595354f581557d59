//! The table of KEDA's scalers, `scalers.txt`, and the names that they give their metrics. What the metric of a queue
//! counts is in `api/metric_kind/queue_scalers.rs`.

use std::fmt::Write as _;
use std::sync::LazyLock;

use serde_json::Value;

use super::text;
use super::trigger::is_removed;

/// One metric of a scaler.
pub(crate) struct Scaler {
    pub kind: &'static str,
    pub target: Setting,
    /// `whole`, `decimal` or `MiB`.
    numbers: &'static str,
    pub activation: Setting,
    name: &'static str,
}

/// A number in the metadata of a trigger.
pub(crate) struct Setting {
    /// Its fields. The first one that is set counts.
    pub fields: Vec<&'static str>,
    pub default: Option<&'static str>,
}

pub(crate) static SCALERS: LazyLock<Vec<Scaler>> = LazyLock::new(|| {
    let lines = include_str!("scalers.txt").lines();
    let lines = lines.filter(|line| !line.starts_with('#'));
    lines.filter_map(Scaler::of_line).collect()
});

/// The fields of a trigger's metadata that may hold its target, for a type of trigger.
pub fn target_fields(kind: &str) -> Vec<&'static str> {
    let scalers = Scaler::of_type(kind).into_iter();
    scalers.flat_map(|one| one.target.fields.clone()).collect()
}

/// For each metric of a trigger, the field that has its target or would get one. `None` if its target is fixed.
pub(crate) fn targets_in_force(trigger: &Value) -> Vec<Option<&'static str>> {
    let metadata = &trigger["metadata"];
    let scalers = Scaler::in_force(trigger["type"].as_str().unwrap_or_default(), metadata);
    if scalers.is_empty() {
        // Scalers of other projects often call it that.
        return vec![text(&metadata["value"]).map(|_| "value")];
    }

    // An earlier field would select another metric or need a further field, as `lagCount` and RabbitMQ's `value` do.
    let field = |scaler: &&'static Scaler| {
        let fields = scaler.target_fields(metadata).iter().copied();
        let written = fields.clone().find(|name| text(&metadata[*name]).is_some());
        written.or_else(|| fields.rev().find(|name| !is_removed(scaler.kind, name)))
    };
    scalers.iter().map(field).collect()
}

/// Whether any scaler has its target in a field of this name.
pub fn is_target_field(name: &str) -> bool {
    SCALERS.iter().any(|one| one.target.fields.contains(&name))
}

/// The value above which a trigger is active.
#[derive(Clone, Copy, Debug)]
pub struct Activation {
    /// Its field in the metadata of the trigger.
    pub field: &'static str,
    /// The value in thousandths.
    pub milli: i64,
}

impl Activation {
    /// `None` unless the trigger has one metric, and a field for this with a known value.
    pub fn of(trigger: &Value) -> Option<Self> {
        let [scaler] = Scaler::of_type(trigger["type"].as_str()?)[..] else {
            return None;
        };
        let Setting { fields, default } = &scaler.activation;
        let written = |field: &str| text(&trigger["metadata"][field]);

        let field = *fields
            .iter()
            .find(|field| written(field).is_some())
            .or_else(|| fields.first())?;
        let milli = scaler.milli(written(field).as_deref().or(*default).unwrap_or("0"))?;
        (scaler.numbers != "MiB").then_some(Self { field, milli })
    }
}

impl Setting {
    fn of(column: &'static str) -> Self {
        let mut parts = column.split('=');
        let fields = parts.next().unwrap_or_default().split_terminator('|');
        Self {
            fields: fields.collect(),
            default: parts.next(),
        }
    }
}

impl Scaler {
    fn of_line(line: &'static str) -> Option<Self> {
        let mut columns = line.split_whitespace();
        Some(Self {
            kind: columns.next()?,
            target: Setting::of(columns.next()?),
            numbers: columns.next()?,
            activation: Setting::of(columns.next()?),
            name: columns.next()?,
        })
    }

    /// The metrics that a type of trigger can have; none if the type is unknown.
    pub(super) fn of_type(kind: &str) -> Vec<&'static Self> {
        let kind = match kind {
            "redis-cluster" | "redis-sentinel" => "redis",
            "redis-cluster-streams" | "redis-sentinel-streams" => "redis-streams",
            other => other,
        };
        SCALERS.iter().filter(|one| one.kind == kind).collect()
    }

    /// Those of them that a trigger with this metadata has. Of several, these are the ones whose targets are set.
    pub(super) fn in_force(kind: &str, metadata: &Value) -> Vec<&'static Self> {
        let is_set = |one: &&Self| {
            let mut targets = one
                .target
                .fields
                .iter()
                .filter_map(|name| text(&metadata[*name]));
            targets.any(|target| target != "0")
        };

        let mut scalers = Self::of_type(kind);
        if scalers.iter().any(is_set) {
            scalers.retain(is_set);
        } else {
            scalers.truncate(1);
        }
        scalers
    }

    /// The fields of the target that count with this metadata.
    pub(super) fn target_fields(&self, metadata: &Value) -> &[&'static str] {
        let fields = self.target.fields.as_slice();
        match (self.kind, text(&metadata["consumerGroup"])) {
            ("redis-streams", None) => &fields[2..],
            ("redis-streams", Some(_)) if metadata["lagCount"] == "0" => &fields[1..2],
            ("redis-streams", Some(_)) => &fields[..2],
            _ => fields,
        }
    }

    /// Parses a target or an activation threshold to thousandths. KEDA reads them as JSON.
    pub(super) fn milli(&self, written: &str) -> Option<i64> {
        let whole = || serde_json::from_str::<i64>(written).ok();
        match self.numbers {
            "whole" => whole()?.checked_mul(1000),
            "MiB" => whole()?.checked_mul(1000 << 20),
            _ => decimal(written),
        }
    }

    /// How its numbers are written.
    pub(super) fn advice(&self) -> &'static str {
        if self.numbers == "decimal" {
            "write a number without a unit"
        } else {
            "write a whole number without a unit"
        }
    }

    /// The name of the metric. A part that comes from a Secret or from the environment is left out.
    pub(super) fn metric_name(&self, index: usize, metadata: &Value, namespace: &str) -> String {
        let field = |name: &str| text(&metadata[name]).unwrap_or_default();
        if self.kind == "datadog" && field("useClusterAgentProxy") == "true" {
            let namespace = field("datadogMetricNamespace");
            let name = field("datadogMetricName");
            return format!("datadogmetric@{namespace}:{name}");
        }

        let mut name = String::new();
        for template in self.name.split('|') {
            let mut is_complete = true;
            name.clear();
            for (at, piece) in template.split(['{', '}']).enumerate() {
                let is_field = at % 2 == 1;
                match is_field.then(|| self.part(piece, metadata, namespace)) {
                    None => name.push_str(piece),
                    Some(Some(part)) => name.push_str(&part),
                    Some(None) => {
                        is_complete = false;
                        // The dash before it.
                        name.pop();
                    }
                }
            }
            if is_complete {
                break;
            }
        }

        format!("s{index}-{name}").replace(['/', '.', ':', '%', '(', ')'], "-")
    }

    /// What a field adds to the name of the metric.
    fn part(&self, field: &str, metadata: &Value, namespace: &str) -> Option<String> {
        let written = text(&metadata[field]);
        let written = match (self.kind, field) {
            ("kubernetes-workload", _) => namespace.to_owned(),
            ("temporal", "namespace") => written.unwrap_or_else(|| "default".to_owned()),
            ("influxdb", "database") if metadata["influxVersion"] != "3" => return None,
            _ => written?,
        };

        let mut list = written.split(',').map(str::trim);
        Some(match (self.kind, field) {
            ("apache-kafka", "topic") => list.collect::<Vec<_>>().join(","),
            ("ibmmq", _) => list.next()?.to_owned(),
            ("aws-sqs-queue", _) => written.rsplit('/').next()?.to_owned(),
            ("azure-servicebus", _) if metadata["useRegex"] == "true" => {
                field.replace("Name", "-regex")
            }
            ("beanstalkd" | "rabbitmq", _) => escaped(&written),
            ("datadog", _) => written.split('{').next()?.to_owned(),
            ("kubernetes-resource", "resourceKind") => written.to_lowercase(),
            ("cron", "start" | "end") => {
                let signs = [(" ", ""), ("*", "x"), ("/", "Sl"), ("?", "Qm"), (",", "Cm")];
                let replace = |text: String, (sign, word): (&str, &str)| text.replace(sign, word);
                signs.into_iter().fold(written.clone(), replace)
            }
            _ => written.clone(),
        })
    }
}

/// A number of JSON in thousandths, rounded to the nearest.
pub(super) fn decimal(written: &str) -> Option<i64> {
    serde_json::from_str::<f64>(written).ok()?;
    let rounded = format!("{:.3}", written.parse::<f64>().ok()?);
    rounded.replace('.', "").parse().ok()
}

/// As Go's `url.QueryEscape`.
fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for byte in text.bytes() {
        match byte {
            b' ' => escaped.push('+'),
            _ if byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) => {
                escaped.push(byte.into());
            }
            _ => {
                let _ = write!(escaped, "%{byte:02X}");
            }
        }
    }
    escaped
}
