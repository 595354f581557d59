//! The advice for each problem: one sentence, without a full stop.

use flyball_api::field::{FieldError, FieldErrorKind as Kind};
use flyball_api::quantity::Quantity;
use serde_json::Value;

use crate::schema::node::{Node, Shape};

pub(super) const TWICE: &str = "remove one of them; only the last one is used";
pub(super) const SYNTAX: &str = "correct the syntax here";
pub(super) const TEMPLATE: &str = "render it first: helm template . | flyball validate -";
pub(super) const EMPTY: &str = "check the command that should have written it";
pub(super) const SPACE: &str = "replace it with an ordinary space, here and in all other lines";
pub(super) const NO_KIND: &str =
    "a manifest has a kind; a failed download may have left an error message instead";
pub(super) const ALIASES: &str = "replace aliases and merge keys with their values";
pub(super) const SPLIT: &str = "split the file";
pub(super) const SAVE_AS_UTF_8: &str = "save the file as UTF-8";
pub(super) const OTHER_FILE: &str = "give a readable file with manifests in UTF-8";

const SOURCES: [&str; 5] = [
    "object",
    "pods",
    "resource",
    "containerResource",
    "external",
];

/// Fields of other versions, with their form in autoscaling/v2.
const ELSEWHERE: &[(&str, &str)] = &[
    (
        "targetCPUUtilizationPercentage",
        "this is a field of autoscaling/v1; write metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: N}}}]",
    ),
    (
        "targetAverageUtilization",
        "write target: {type: Utilization, averageUtilization: N}",
    ),
    (
        "targetAverageValue",
        "write target: {type: AverageValue, averageValue: N}",
    ),
    ("targetValue", "write target: {type: Value, value: N}"),
    ("metricName", "write metric: {name: NAME}"),
    ("metricSelector", "write it as metric.selector"),
    (
        "syncPeriodSeconds",
        "no release of Kubernetes up to 1.38 has this field; with Flyball's controller, use the annotation autoscaling.flyball.dev/sync-period-seconds, or apiVersion: autoscaling.flyball.dev/v2",
    ),
    (
        "behavior",
        "move it into spec, with apiVersion: autoscaling/v2",
    ),
    (
        "metrics",
        "move it into spec, with apiVersion: autoscaling/v2",
    ),
];

/// Broken rules, by the end of the field's path.
const RULES: &[(&str, Kind, &str)] = &[
    (
        "spec.minReplicas",
        Kind::Invalid,
        "write 1 or more; 0 needs the feature gate HPAScaleToZero",
    ),
    (
        "spec.maxReplicas",
        Kind::Required,
        "add the highest number of replicas; it has no default",
    ),
    (
        "spec.maxReplicas",
        Kind::Invalid,
        "write 1 or more, and not less than minReplicas",
    ),
    ("spec.syncPeriodSeconds", Kind::Invalid, "write 3 to 3600"),
    (
        "spec.metrics",
        Kind::Forbidden,
        "write minReplicas: 1, or add an Object or External metric",
    ),
    (
        ".apiVersion",
        Kind::Invalid,
        "write group and version, such as apps/v1 for a Deployment",
    ),
    (
        ".stabilizationWindowSeconds",
        Kind::Invalid,
        "write 0 to 3600",
    ),
    (".periodSeconds", Kind::Invalid, "write 1 to 1800"),
    (
        ".policies",
        Kind::Required,
        "add a policy, or remove the list to use the defaults",
    ),
    (".tolerance", Kind::Invalid, "write 0 or more, such as 0.1"),
    (
        ".averageUtilization",
        Kind::Invalid,
        "write 1 or more: the percentage of the pods' requests",
    ),
    (".averageValue", Kind::Invalid, "write more than 0"),
    (".value", Kind::Invalid, "write more than 0"),
    (
        ".pods.target.averageValue",
        Kind::Required,
        "write target: {type: AverageValue, averageValue: N}",
    ),
    (
        ".target.averageValue",
        Kind::Required,
        "write target: {type: AverageValue, averageValue: N} or {type: Value, value: N}; only Resource and ContainerResource can have Utilization",
    ),
    (
        ".target.averageUtilization",
        Kind::Required,
        "write target: {type: Utilization, averageUtilization: N} or {type: AverageValue, averageValue: N}",
    ),
    (
        ".target.averageValue",
        Kind::Forbidden,
        "keep either averageUtilization or averageValue",
    ),
    (
        ".target.value",
        Kind::Forbidden,
        "keep either value or averageValue",
    ),
    (
        ".target.type",
        Kind::Required,
        "write Utilization, Value or AverageValue",
    ),
    (
        ".target.type",
        Kind::Invalid,
        "write Utilization, Value or AverageValue",
    ),
    (
        ".type",
        Kind::Required,
        "write the type of the metric, such as Resource",
    ),
    ("metadata.name", Kind::Required, "write a name"),
    (
        "metadata.name",
        Kind::Invalid,
        "write a name of lower-case letters, digits and dashes",
    ),
];

/// The advice for a field that the type at `root` does not have. It never is to remove the field, because the setting
/// would be lost.
pub(super) fn unknown(root: Node<'_>, path: &str) -> String {
    let (around, name) = path.rsplit_once('.').unwrap_or(("", path));
    let known = fields_at(root, around);
    let meant = spellings(name, known.iter().copied());
    if !meant.is_empty() {
        return format!("write {}", meant.join(" or "));
    }

    let other = spellings(name, ELSEWHERE.iter().map(|(field, _)| *field));
    if let Some((field, advice)) = ELSEWHERE.iter().find(|(field, _)| other.contains(field)) {
        return if *field == name {
            (*advice).to_owned()
        } else {
            format!("{field} is probably meant; {advice}")
        };
    }

    if let Some(place) = place_of(root, around, name) {
        return format!("move it into {place}");
    }

    let similar = known.iter().filter(|known| is_similar(known, name));
    match similar.copied().collect::<Vec<_>>().as_slice() {
        [] => format!(
            "check its spelling and indentation; the possible fields are {}",
            known.join(", ")
        ),
        similar => format!("write {}", similar.join(" or ")),
    }
}

fn fields_at<'s>(root: Node<'s>, path: &str) -> Vec<&'s str> {
    let node = node_at(root, path);
    node.into_iter().flat_map(Node::field_names).collect()
}

/// The known names that `name` is a misspelling of: those that need the fewest changes of letters, if these are at most
/// two, or one for a short name.
pub fn spellings<'n>(name: &str, known: impl Iterator<Item = &'n str>) -> Vec<&'n str> {
    let name = letters(name);
    let most = if name.len() > 4 { 2 } else { 1 };
    let known = known.map(|known| (strsim::osa_distance(&letters(known), &name), known));
    let near: Vec<_> = known.filter(|(distance, _)| *distance <= most).collect();
    let least = near.iter().map(|(distance, _)| *distance).min();
    let nearest = near.iter().filter(|(distance, _)| Some(*distance) == least);
    nearest.map(|(_, known)| *known).collect()
}

/// Whether a name is a part of a known one, or has most of its letters, as `maxReplicaCount` and `maxReplicas`.
fn is_similar(known: &str, name: &str) -> bool {
    let known = letters(known);
    let name = letters(name);
    name.len() > 2 && known.contains(&name) || strsim::jaro_winkler(&known, &name) > 0.9
}

fn letters(name: &str) -> String {
    name.to_lowercase().replace(['_', '-', ' '], "")
}

/// Where a field with the wrong indentation belongs: one level further in, or further out.
fn place_of(root: Node<'_>, around: &str, name: &str) -> Option<String> {
    let mut inner = fields_at(root, around);
    inner.retain(|field| *field != "status");
    let inner = inner.into_iter();
    let inner = inner.map(|field| format!("{around}.{field}").trim_matches('.').to_owned());
    let outer = around
        .rmatch_indices('.')
        .map(|(at, _)| around[..at].to_owned());
    let has_it = |place: &String| fields_at(root, place).contains(&name);
    let places: Vec<_> = inner.chain(outer).filter(has_it).collect();
    (!places.is_empty()).then(|| places.join(" or "))
}

/// The advice for a value of a wrong type.
pub(super) fn mismatch(root: Node<'_>, path: &str, written: &Value) -> String {
    let Some(node) = node_at(root, path) else {
        return "write a value of the type in the message".to_owned();
    };
    if let Some(meant) = meant(node.shape(), written) {
        return format!("write {meant} instead of {written}");
    }

    match node.shape() {
        Shape::Struct => {
            let known: Vec<_> = node.field_names().collect();
            return format!("write an object with the fields {}", known.join(", "));
        }
        Shape::Map => "write an object with names and values",
        Shape::List => "write a list: each element begins with a dash",
        Shape::Int32 | Shape::Int64 => "write a whole number without quotes",
        Shape::Double => "write a number without quotes",
        Shape::Boolean => "write true or false without quotes",
        Shape::Quantity => "write a quantity such as 500m, 100M or 100Mi",
        Shape::Time | Shape::MicroTime => "write a time such as 2026-01-31T12:00:00Z",
        Shape::String | Shape::Bytes | Shape::IntOrString | Shape::Opaque => {
            "write a string; numbers, true and false need quotes"
        }
    }
    .to_owned()
}

/// What was probably meant: a quantity with a unit such as `MB`, or a whole number in quotes or with
/// a percent sign.
fn meant(shape: Shape, written: &Value) -> Option<String> {
    let text = written.as_str()?;
    match shape {
        Shape::Quantity => {
            let meant = text.strip_suffix(['b', 'B'])?;
            // `mb` may be a million bytes, but `m` is a thousandth.
            let has_unit = meant.ends_with(|last: char| last.is_ascii_uppercase() || last == 'i');
            (has_unit && Quantity::parse(meant).is_ok()).then(|| meant.to_owned())
        }
        Shape::Int32 | Shape::Int64 => {
            let number = text.strip_suffix('%').unwrap_or(text).trim();
            Some(number.parse::<i32>().ok()?.to_string())
        }
        _ => None,
    }
}

/// The advice for a broken rule.
pub(super) fn rule(error: &FieldError) -> String {
    let known = RULES
        .iter()
        .find(|(end, kind, _)| *kind == error.kind && error.field.ends_with(end));
    if let Some((_, _, advice)) = known {
        return (*advice).to_owned();
    }
    let name = error.field.rsplit('.').next().unwrap_or_default();
    match error.kind {
        Kind::Required if SOURCES.contains(&name) => {
            "add the field for this type, or change the type"
        }
        Kind::Forbidden if SOURCES.contains(&name) => "remove it, or change the type",
        kind => in_general(kind),
    }
    .to_owned()
}

/// What to do about a broken rule of any kind of object.
pub(super) const fn in_general(kind: Kind) -> &'static str {
    match kind {
        Kind::Required => "add it",
        Kind::Forbidden => "remove it",
        Kind::NotSupported => "write one of these values exactly",
        Kind::Duplicate => "remove one of them",
        Kind::TypeInvalid => "write decimal numbers in quotes, and remove null",
        _ => "write a value that follows this rule",
    }
}

/// The type at `path`, such as `spec.metrics[0].type`.
fn node_at<'s>(root: Node<'s>, path: &str) -> Option<Node<'s>> {
    let mut steps = path.split(['.', '[']).filter(|step| !step.is_empty());
    steps.try_fold(root, |node, step| match node.shape() {
        Shape::List => node.element(),
        Shape::Map => node.value(),
        _ => node.field(step),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::{Gvk, Schema};

    #[test]
    fn an_unknown_field_gets_its_spelling_or_its_place() {
        for (version, path, expected) in [
            ("v2", "spec.behaviour", "write behavior"),
            ("v2", "spec.max_replicas", "write maxReplicas"),
            ("v2", "Spec", "write spec"),
            ("v2", "spec.mixReplicas", "write maxReplicas or minReplicas"),
            ("v2", "spec.maxReplicaCount", "write maxReplicas"),
            ("v2", "spec.metrics[0].pods.metrics", "write metric"),
            (
                "v2",
                "spec.behavior.scaleUp.stabilizationWindow",
                "write stabilizationWindowSeconds",
            ),
            ("v2", "spec.scaleDown", "move it into spec.behavior"),
            ("v2", "spec.scaleTargetRef.maxReplicas", "move it into spec"),
            (
                "v1",
                "spec.behaviour",
                "behavior is probably meant; move it into spec, with apiVersion: autoscaling/v2",
            ),
            (
                "v2",
                "spec.behavior.speed",
                "check its spelling and indentation; the possible fields are scaleDown, scaleUp",
            ),
        ] {
            let root = Schema::builtin().kind(Gvk::new("autoscaling", version, crate::KIND));
            assert_eq!(unknown(root.unwrap(), path), expected);
        }
    }
}
