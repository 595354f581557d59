//! Recognizes objects that are not yet what a server would get: patches, and objects with variables that Flux, `envsubst` or
//! a pipeline fills in. It only looks at the object itself.

use flyball_api::json::text;
use serde_json::Value;

use crate::keda::SCALED_OBJECT;
use crate::nested::nested;
use crate::{Fault, Node, Problem, field, is_autoscaler};

/// Kinds whose whole specification decides about scaling, besides autoscalers.
const WHOLE: [&str; 4] = [
    SCALED_OBJECT,
    "PodDisruptionBudget",
    "VerticalPodAutoscaler",
    "LimitRange",
];
/// The fields that name an object.
const NAMES: [&str; 4] = [
    "/apiVersion",
    "/kind",
    "/metadata/name",
    "/metadata/namespace",
];
/// Further fields in which a word in capitals is never valid.
const NOT_IN_CAPITALS: [&str; 3] = [
    "/spec/scaleTargetRef/name",
    "/spec/minReplicas",
    "/spec/maxReplicas",
];
/// The fields of a workload that decide about scaling, besides those of its containers.
const OF_WORKLOADS: [&str; 2] = ["/spec/replicas", "/spec/selector"];

/// Whether an object is a strategic merge patch: it has a directive, or is a workload without the fields that each one needs.
pub(crate) fn is_patch(object: &Value) -> bool {
    let spec = &object["spec"];
    let version = text(&object["apiVersion"]);
    let lacks_pods = || {
        let containers = spec["template"]["spec"]["containers"].as_array();
        spec["template"]["metadata"]["labels"].is_null()
            || containers.is_none_or(|all| all.iter().any(|one| one["image"].is_null()))
    };
    // What a server has printed is whole, also if fields were left out afterwards.
    let of_server = ["/status", "/metadata/uid", "/metadata/ownerReferences"];
    let is_stored = of_server
        .iter()
        .any(|at| nested(object, at).is_some_and(|value| !value.is_null()));
    !object["$patch"].is_null()
        || version.starts_with("apps/") && !is_stored && spec["selector"].is_null() && lacks_pods()
}

/// The first text with a variable in a field that decides about scaling. Variables in commands and images don't count.
pub fn variable(object: &Value) -> Option<&str> {
    let kind = text(&object["kind"]);
    let is_whole = is_autoscaler(text(&object["apiVersion"]), kind)
        || WHOLE.contains(&kind)
        || crate::source::is_source(text(&object["apiVersion"]), kind)
        || !object["spec"]["scaleTargetRef"].is_null();
    let containers = nested(object, "/spec/template/spec/containers");
    let containers = containers.and_then(Value::as_array);
    let of_spec: &[&str] = match containers {
        _ if is_whole => &["/spec"],
        Some(_) => &OF_WORKLOADS,
        None => return None,
    };
    let fields = NAMES
        .iter()
        .chain(of_spec)
        .filter_map(|at| nested(object, at));
    let containers = containers.into_iter().flatten();
    let of_containers = containers.flat_map(|one| [&one["name"], &one["resources"]]);
    let strict = NAMES.iter().chain(&NOT_IN_CAPITALS).chain(&OF_WORKLOADS);
    let mut strict = strict.filter_map(|at| nested(object, at)?.as_str());
    let found = fields.chain(of_containers).find_map(first_variable);
    found.or_else(|| strict.find(|text| is_placeholder(text)))
}

/// Whether another tool makes an autoscaler of it: it holds the manifest of one, as with Crossplane, OpenShift's templates and
/// Ansible's tasks, or it is a resource of KEDA's add-on for HTTP.
pub fn holds_autoscaler(object: &Value) -> bool {
    let kind = text(&object["kind"]);
    let is_custom = text(&object["apiVersion"]).contains('.') || ["Template", ""].contains(&kind);
    kind == crate::keda::http::HTTP_SCALED_OBJECT
        || is_custom && !kind.ends_with("List") && has_autoscaler_below(object)
}

fn has_autoscaler_below(value: &Value) -> bool {
    let has_one = |inner: &Value| {
        inner["kind"].is_string() && inner["spec"]["scaleTargetRef"].is_object()
            || has_autoscaler_below(inner)
    };
    match value {
        Value::Array(items) => items.iter().any(has_one),
        Value::Object(fields) => fields.values().any(has_one),
        _ => false,
    }
}

/// A word such as `MAX_REPLICAS`, which a script replaces.
fn is_placeholder(text: &str) -> bool {
    let is_in_capitals = text.chars().all(|it| it.is_ascii_uppercase() || it == '_');
    is_in_capitals && text.len() > 4 && text.contains('_')
        || ["NAMESPACE", "PLACEHOLDER", "CHANGEME"].contains(&text)
}

/// Whether a line has a variable or an action that is no valid YAML.
pub(crate) fn breaks_syntax(line: &str) -> bool {
    ["${", "%{", "{%", "<%", "%("]
        .iter()
        .any(|sign| line.contains(sign))
        || has_marked_name(line)
}

/// Whether it is a template of ytt, which looks like YAML with comments in the place of values.
pub(crate) fn has_comment_values(text: &str) -> bool {
    let is_value = |line: &str| line.contains(": #@ ") && !line.trim_start().starts_with('#');
    text.contains("#@")
        && text
            .lines()
            .any(|line| is_value(line) || line.starts_with("#@overlay/"))
}

/// `%NAME%`, or Maven's `@name@`.
fn has_marked_name(text: &str) -> bool {
    let is_name = |name: &str| {
        name.starts_with(|first: char| first.is_ascii_alphabetic())
            && name
                .chars()
                .all(|it| it.is_ascii_alphanumeric() || "_.-".contains(it))
    };
    ['%', '@'].into_iter().any(|sign| {
        let before_last = text.rsplit_once(sign).map_or("", |(before, _)| before);
        before_last.split(sign).skip(1).any(is_name)
    })
}

/// Removes the problems of values that are variables, such as a label `${VERSION}` or a port `${PORT}`.
pub(crate) fn drop_guesses(problems: &mut Vec<Problem>, object: &Node) {
    if problems.is_empty() {
        return;
    }
    let object = object.to_value();
    problems.retain(|problem| match problem.fault {
        Fault::WrongType | Fault::Rule(_) => {
            let written = object.pointer(&field::pointer(&problem.field));
            // The field of a label is the whole map, and the message quotes the value.
            let quoted = problem.message.split('"').nth(1);
            let mut values = written.and_then(Value::as_str).into_iter().chain(quoted);
            !values.any(has_variable)
        }
        _ => true,
    });
}

fn first_variable(value: &Value) -> Option<&str> {
    match value {
        Value::String(text) => has_variable(text).then_some(text),
        Value::Array(items) => items.iter().find_map(first_variable),
        // YAML reads `{MAX_REPLICAS}` as a field without a value.
        Value::Object(fields)
            if fields.len() == 1
                && fields
                    .iter()
                    .all(|(name, value)| value.is_null() && is_placeholder(name)) =>
        {
            fields.keys().next().map(String::as_str)
        }
        Value::Object(fields) => {
            // Queries and formulas of KEDA have such signs of their own. `keda` finds the variables that matter there.
            let is_read = |(name, _): &(&String, _)| *name != "triggers" && *name != "formula";
            let mut fields = fields.iter().filter(is_read);
            fields.find_map(|(_, value)| first_variable(value))
        }
        _ => None,
    }
}

/// `${NAME}`, `$(NAME)`, `$NAME`, `{{ name }}`, `#{name}#`, `((name))`, `%NAME%`, `@name@`, `__NAME__` or `<NAME>`.
pub(crate) fn has_variable(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'/');
    if text.bytes().all(is_plain) {
        return false;
    }

    let begins_name = |rest: &str| {
        rest.starts_with(|next: char| "{(".contains(next) || next.is_ascii_alphabetic())
    };
    let is_between = |start: &str, end: &str| {
        let inner = text
            .strip_prefix(start)
            .and_then(|rest| rest.strip_suffix(end));
        inner.is_some_and(|inner| !inner.is_empty())
    };
    text.split('$').skip(1).any(begins_name)
        || crate::is_template(text)
        || text.contains("#{")
        || has_marked_name(text)
        || is_between("((", "))")
        || is_between("__", "__")
        || is_between("<", ">")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_variables_in_fields_that_decide_about_scaling_count() {
        let workload = |container: Value| json!({"kind": "Deployment", "spec": {"template": {"spec": {"containers": [container]}}}});
        let image = workload(json!({"name": "app", "image": "app:${TAG}"}));
        assert_eq!(variable(&image), None);
        let request = workload(json!({"resources": {"requests": {"cpu": "${CPU:=1}"}}}));
        assert_eq!(variable(&request), Some("${CPU:=1}"));
        let query = json!({"kind": SCALED_OBJECT, "spec": {"query": "up{pod=~\"^web$\"}"}});
        assert_eq!(variable(&query), None);
    }
}
