//! One metric as kubectl prints it: a line of a description, or a cell of a table. A figure that is not exactly in one of
//! these forms is not read.
//!
//! Upstream: kubectl pkg/describe/describe.go `describeHorizontalPodAutoscalerV2`; for cells see `flyball_api::printing`.

use flyball_api::quantity::Quantity;
use serde_json::{Value, json};

const PERCENT: &str = "averageUtilization";
const AVERAGE: &str = "averageValue";
const TOTAL: &str = "value";
/// What kubectl of any version prints for a figure that the status lacks.
const UNKNOWN: [&str; 5] = [
    "<unknown>",
    "<unknown>%",
    "<waiting>",
    "<unset>",
    "<not available>",
];

/// A metric of the specification with its figure in the status.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::input) struct Metric {
    /// An element of `spec.metrics`.
    pub(super) spec: Value,
    pub(in crate::input) figure: Figure,
}

/// What a text shows of the current value.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::input) enum Figure {
    /// `current` of the status.
    Known(Value),
    /// The status has none.
    Unknown,
    /// The text does not show whether there is one.
    Unread,
}

/// The current value and the target of a metric, as kubectl prints them.
#[derive(Clone, Copy)]
struct PrintedValues<'t> {
    current: &'t str,
    target: &'t str,
}

impl Metric {
    /// A line such as `resource cpu on pods (as a percentage of request): 42% (84m) / 60%`.
    pub(in crate::input) fn of_line(line: &str) -> Option<Self> {
        let (what, figures) = line.rsplit_once(':')?;
        let (current, target) = figures.rsplit_once('/')?;
        let figures = PrintedValues {
            current: current.trim(),
            target: target.trim(),
        };

        if let Some(rest) = what.strip_prefix("resource ") {
            let (resource, rest) = rest.split_once(' ')?;
            let (container, rest) = match rest.strip_prefix("of container \"") {
                Some(rest) => rest.split_once("\" ").map(|(it, rest)| (Some(it), rest))?,
                None => (None, rest),
            };
            let field = match rest.strip_prefix("on pods")?.trim() {
                "" => AVERAGE,
                "(as a percentage of request)" => PERCENT,
                _ => return None,
            };

            let Some(container) = container else {
                return Self::new("Resource", json!({"name": resource}), field, figures);
            };
            let source = json!({"name": resource, "container": container});
            return Self::new("ContainerResource", source, field, figures);
        }

        let (name, rest) = what.strip_prefix('"')?.rsplit_once("\" ")?;
        let mut source = json!({"metric": {"name": name}});
        let (of, field) = match rest.split_once('(') {
            Some((of, "target average value)")) => (of.trim(), AVERAGE),
            Some((of, "target value)")) => (of.trim(), TOTAL),
            Some(_) => return None,
            None if rest == "on pods" => return Self::new("Pods", source, AVERAGE, figures),
            None => (rest, TOTAL),
        };
        if of.is_empty() {
            return Self::new("External", source, field, figures);
        }

        let (kind, object) = of.strip_prefix("on ")?.split_once('/')?;
        source["describedObject"] = json!({"kind": kind, "name": object});
        Self::new("Object", source, field, figures)
    }

    /// A cell such as `cpu: 42%/60%` or `4500m/5 (avg)`. It does not show the type, so this is one with the same arithmetic.
    pub(super) fn of_cell(cell: &str) -> Option<Self> {
        let (resource, figures) = cell.split_once(": ").unwrap_or(("", cell));
        let of_total = figures.strip_suffix(" (avg)");
        let (current, target) = of_total.unwrap_or(figures).split_once('/')?;
        let figures = PrintedValues {
            current: current.trim(),
            target: target.trim(),
        };
        let unnamed = json!({"metric": {"name": ""}});
        if figures.target == "0" {
            // Old servers print this for an Object metric with an average value.
            None
        } else if target.ends_with('%') {
            Self::new("Resource", json!({"name": resource}), PERCENT, figures)
        } else if current.contains('%') {
            None
        } else if !resource.is_empty() {
            Self::new("Resource", json!({"name": resource}), AVERAGE, figures)
        } else if of_total.is_some() {
            Self::new("External", unnamed, AVERAGE, figures)
        } else {
            Self::new("Pods", unnamed, AVERAGE, figures)
        }
    }

    /// The only metric of `autoscaling/v1`.
    pub(in crate::input) fn of_cpu(current: &str, target: &str) -> Option<Self> {
        let source = json!({"name": "cpu"});
        Self::new(
            "Resource",
            source,
            PERCENT,
            PrintedValues { current, target },
        )
    }

    /// The element of `spec.metrics` at `index`. Old servers have another order in `status.currentMetrics`.
    pub(super) fn of_object(spec: &Value, index: usize, statuses: &Value, absent: Figure) -> Self {
        let key = source_key(spec);
        let is_own =
            |status: &&Value| status[key].is_object() && name(&status[key]) == name(&spec[key]);
        let others = statuses.as_array().into_iter().flatten();
        let figure = match statuses.get(index) {
            Some(status) if status["type"] == "" => Figure::Unknown,
            status => {
                let own = status.into_iter().chain(others).find(is_own);
                let current = own
                    .map(|own| &own[key]["current"])
                    .filter(|it| it.is_object());
                current.cloned().map_or(absent, Figure::Known)
            }
        };
        let spec = spec.clone();
        Self { spec, figure }
    }

    fn new(kind: &str, mut source: Value, field: &str, figures: PrintedValues<'_>) -> Option<Self> {
        let PrintedValues { current, target } = figures;
        let (target_type, target) = match field {
            PERCENT => ("Utilization", percent(target).filter(|it| *it > 0)?.into()),
            AVERAGE => ("AverageValue", quantity(target)?),
            _ => ("Value", quantity(target)?),
        };
        source["target"] = json!({"type": target_type, field: target});
        let mut spec = json!({"type": kind});
        let key = source_key(&spec);
        spec[key] = source;
        let figure = figure(field, current);
        Some(Self { spec, figure })
    }

    fn source(&self) -> &Value {
        &self.spec[source_key(&self.spec)]
    }

    /// The name of the resource or metric; empty if the text has none.
    pub(in crate::input) fn name(&self) -> &str {
        name(self.source())
    }

    /// The field of the target that is set, and its value in thousandths or percent.
    fn target(&self) -> Option<(&'static str, i64)> {
        let target = &self.source()["target"];
        let mut fields = [AVERAGE, PERCENT, TOTAL].into_iter();
        fields.find_map(|field| Some((field, number(&target[field])?)))
    }

    /// The figure in the unit of the target.
    pub(super) fn current(&self) -> Option<i64> {
        let Figure::Known(current) = &self.figure else {
            return None;
        };
        number(&current[self.target()?.0])
    }

    /// Whether both can be the same metric of an autoscaler.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let aim = |it: &Self| it.target().map(|(field, value)| (field == PERCENT, value));
        let own = self.name();
        let others = other.name();
        aim(self) == aim(other) && (own == others || own.is_empty() || others.is_empty())
    }

    /// This figure for the same metric as `other` specifies it.
    pub(super) fn specified_as(&self, other: &Self) -> Self {
        let figure = match (&self.figure, self.target(), other.target()) {
            (Figure::Known(current), Some((own, _)), Some((field, _))) if own != field => {
                Figure::Known(json!({field: current[own]}))
            }
            (figure, ..) => figure.clone(),
        };
        let spec = other.spec.clone();
        Self { spec, figure }
    }

    /// The element of `status.currentMetrics`.
    pub(super) fn status(&self) -> Value {
        let current = match &self.figure {
            Figure::Known(current) => current.clone(),
            Figure::Unknown => return json!({"type": ""}),
            Figure::Unread => json!({}),
        };
        let mut source = self.source().as_object().cloned().unwrap_or_default();
        source.remove("target");
        source.insert("current".to_owned(), current);
        json!({"type": self.spec["type"], source_key(&self.spec): source})
    }
}

fn name(source: &Value) -> &str {
    let names = [&source["name"], &source["metric"]["name"]];
    names
        .into_iter()
        .find_map(Value::as_str)
        .unwrap_or_default()
}

fn source_key(spec: &Value) -> &'static str {
    match spec["type"].as_str() {
        Some("ContainerResource") => "containerResource",
        Some("Pods") => "pods",
        Some("Object") => "object",
        Some("External") => "external",
        _ => "resource",
    }
}

fn figure(field: &str, text: &str) -> Figure {
    if UNKNOWN.contains(&text) {
        return Figure::Unknown;
    }
    let current = if field == PERCENT {
        let (share, average) = text.split_once(" (").unwrap_or((text, ""));
        percent(share).map(|share| match average.strip_suffix(')').and_then(quantity) {
            Some(average) => json!({PERCENT: share, AVERAGE: average}),
            None => json!({PERCENT: share}),
        })
    } else {
        quantity(text).map(|value| json!({field: value}))
    };
    current.map_or(Figure::Unread, Figure::Known)
}

fn percent(text: &str) -> Option<i32> {
    text.strip_suffix('%')?.parse().ok()
}

/// Kubernetes also takes a unit without digits for a quantity, but never prints one.
fn quantity(text: &str) -> Option<Value> {
    let mut letters = text.trim_start_matches('-').chars();
    (letters.next()?.is_ascii_digit() && Quantity::parse(text).is_ok()).then(|| text.into())
}

fn number(value: &Value) -> Option<i64> {
    let milli = || Some(Quantity::parse(value.as_str()?).ok()?.milli_value());
    value.as_i64().or_else(milli)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_form_of_a_line_has_its_type_and_target() {
        for (line, kind, field) in [
            ("resource memory on pods: 1Gi / 2Gi", "Resource", AVERAGE),
            (
                "resource cpu of container \"app\" on pods (as a percentage of request): 5% (1m) / 9%",
                "ContainerResource",
                PERCENT,
            ),
            ("\"a:b/c\" on pods: -3 / 5", "Pods", AVERAGE),
            ("\"hits\" on Ingress/front: 2k / 10k", "Object", TOTAL),
            (
                "\"hits\" on Service/a (target average value): 2 / 1",
                "Object",
                AVERAGE,
            ),
            ("\"jobs\" (target value): 24 / 20", "External", TOTAL),
        ] {
            let metric = Metric::of_line(line).expect(line);
            assert_eq!(metric.spec["type"], kind);
            assert_eq!(metric.target().expect(line).0, field);
            assert!(metric.current().is_some(), "{line}");
        }
    }

    #[test]
    fn a_damaged_target_is_no_metric_and_a_damaged_figure_is_not_unknown() {
        let line = |end| format!("resource cpu on pods (as a percentage of request): {end}");
        for end in ["5% (1m) / 7", "5% (1m) /", "5% (1m) / -7%", "5% / <auto>"] {
            assert_eq!(Metric::of_line(&line(end)), None, "{end}");
        }
        let figure = |end| Metric::of_line(&line(end)).map(|metric| metric.figure);
        assert_eq!(figure("<unknown> / 7%"), Some(Figure::Unknown));
        assert_eq!(figure("/ 7%"), Some(Figure::Unread));
        assert_eq!(figure("99999999999% (1m) / 7%"), Some(Figure::Unread));
        assert_eq!(Metric::of_cell("30%/2"), None);
    }
}
