//! What `kubectl describe hpa` prints, read back as objects. It shows the figures of the last sync but no pods, so the target is
//! known by its size alone.

use serde_json::{Map, Value, json};

/// The first line of every description.
const BEGIN: &str = "Name:";

/// The autoscalers in a pasted text; nothing if it is no such text.
pub fn objects(text: &str) -> Vec<Value> {
    let lines: Vec<&str> = text.lines().map(str::trim_end).collect();
    // A paste often begins with the command or is indented.
    let begins = |line: &&str| line.trim_start().starts_with(BEGIN);
    let starts: Vec<_> = (0..lines.len())
        .filter(|index| begins(&lines[*index]))
        .collect();
    let ends = starts.iter().skip(1).copied().chain([lines.len()]);
    let parts = starts.iter().copied().zip(ends);
    parts
        .filter_map(|(start, end)| autoscaler(&lines[start..end]))
        .collect()
}

fn autoscaler(lines: &[&str]) -> Option<Value> {
    let (kind, name) = value(lines, "Reference:")?.split_once('/')?;
    let namespace = value(lines, "Namespace:").unwrap_or("default");
    let number = |key| value(lines, key).and_then(|text| text.parse::<i32>().ok());
    let sizes = lines.iter().find_map(|line| {
        let (what, counts) = line.split_once(" pods:")?;
        let (current, desired) = counts.split_once(" current / ")?;
        let desired = desired.trim_end_matches(" desired").trim();
        (what.trim() == kind).then_some((
            current.trim().parse::<i32>().ok()?,
            desired.parse::<i32>().ok()?,
        ))
    });
    let (current, desired) = sizes.unwrap_or((0, 0));
    let metrics = block(lines, "Metrics:").into_iter().filter_map(metric);
    let (specs, statuses): (Vec<_>, Vec<_>) = metrics.unzip();
    let api_version = match kind {
        "Deployment" | "StatefulSet" | "ReplicaSet" => "apps/v1",
        _ => "v1",
    };
    let mut spec = json!({
        "scaleTargetRef": {"apiVersion": api_version, "kind": kind, "name": name},
        "minReplicas": number("Min replicas:").unwrap_or(1),
        "maxReplicas": number("Max replicas:")?,
        "metrics": specs,
    });
    if let Some(behavior) = behavior(lines) {
        spec["behavior"] = behavior;
    }
    let hpa = json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": value(lines, BEGIN)?, "namespace": namespace},
        "spec": spec,
        "status": {
            "currentReplicas": current,
            "desiredReplicas": desired,
            "currentMetrics": statuses,
            "conditions": conditions(lines),
        },
    });
    Some(hpa)
}

fn value<'a>(lines: &[&'a str], key: &str) -> Option<&'a str> {
    lines
        .iter()
        .find_map(|line| Some(line.trim_start().strip_prefix(key)?.trim()))
}

/// The lines below `title`, which are further to the right.
fn block<'a>(lines: &[&'a str], title: &str) -> Vec<&'a str> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let Some(start) = lines
        .iter()
        .position(|line| line.trim_start().starts_with(title))
    else {
        return Vec::new();
    };
    let own = indent(lines[start]);
    let below = lines[start + 1..]
        .iter()
        .take_while(|line| indent(line) > own);
    below.map(|line| line.trim()).collect()
}

/// One line such as `resource cpu on pods  (as a percentage of request):  42% (84m) / 60%`.
fn metric(line: &str) -> Option<(Value, Value)> {
    let (what, figures) = line.rsplit_once(":  ").or_else(|| line.rsplit_once(": "))?;
    let (current, target) = figures.trim().rsplit_once(" / ")?;
    let (current, what) = (current.trim(), what.trim());
    let is_known = !current.starts_with('<');
    let value = |key: &str, text: &str| json!({key: text.trim()});
    if let Some(rest) = what.strip_prefix("resource ") {
        let resource = rest.split(' ').next()?;
        let container = rest.split('"').nth(1);
        let (target, status) = if let Some(percent) = target.trim().strip_suffix('%') {
            let (now, average) = current.split_once('%').unwrap_or((current, ""));
            let average = average.trim().trim_start_matches('(').trim_end_matches(')');
            let status =
                json!({"averageUtilization": now.parse::<i32>().ok(), "averageValue": average});
            (
                json!({"type": "Utilization", "averageUtilization": percent.parse::<i32>().ok()?}),
                status,
            )
        } else {
            (
                json!({"type": "AverageValue", "averageValue": target.trim()}),
                value("averageValue", current),
            )
        };
        let (kind, field) = match container {
            Some(_) => ("ContainerResource", "containerResource"),
            None => ("Resource", "resource"),
        };
        let mut source = json!({"name": resource});
        if let Some(container) = container {
            source["container"] = container.into();
        }
        return Some(pair(kind, field, &source, (target, status), is_known));
    }
    let name = what.split('"').nth(1)?;
    let rest = what.rsplit('"').next()?.trim();
    let is_average = !rest.ends_with("(target value)");
    let key = if is_average { "averageValue" } else { "value" };
    let mut aim = value(key, target);
    aim["type"] = if is_average { "AverageValue" } else { "Value" }.into();
    let metric = json!({"metric": {"name": name}});
    let figures = (aim, value(key, current));
    if rest == "on pods" {
        return Some(pair("Pods", "pods", &metric, figures, is_known));
    }
    if let Some(described) = rest.strip_prefix("on ") {
        let (kind, object) = described.split(' ').next()?.split_once('/')?;
        let mut source = metric;
        source["describedObject"] = json!({"kind": kind, "name": object});
        return Some(pair("Object", "object", &source, figures, is_known));
    }
    Some(pair("External", "external", &metric, figures, is_known))
}

/// A metric of the specification and of the status.
fn pair(
    kind: &str,
    field: &str,
    source: &Value,
    (target, current): (Value, Value),
    is_known: bool,
) -> (Value, Value) {
    let with = |key: &str, value: Value| {
        let mut source = source.clone();
        source[key] = value;
        let mut metric = Map::from_iter([("type".to_owned(), Value::from(kind))]);
        metric.insert(field.to_owned(), source);
        Value::from(metric)
    };
    let status = if is_known {
        with("current", current)
    } else {
        json!({"type": ""})
    };
    (with("target", target), status)
}

fn behavior(lines: &[&str]) -> Option<Value> {
    let behavior = block(lines, "Behavior:");
    if behavior.is_empty() {
        return None;
    }
    let rules = |title: &str| {
        let lines = block(lines, title);
        let policies = lines.iter().filter_map(|line| {
            let line = line.strip_prefix("- Type:")?;
            let (kind, rest) = line.split_once("Value:")?;
            let (value, period) = rest.split_once("Period:")?;
            let period = period.trim().trim_end_matches(" seconds").parse::<i32>().ok()?;
            Some(json!({"type": kind.trim(), "value": value.trim().parse::<i32>().ok()?, "periodSeconds": period}))
        });
        let mut rules = json!({"policies": policies.collect::<Vec<_>>()});
        if let Some(window) = value(&lines, "Stabilization Window:") {
            rules["stabilizationWindowSeconds"] = window
                .trim_end_matches(" seconds")
                .parse::<i32>()
                .ok()
                .into();
        }
        if let Some(select) = value(&lines, "Select Policy:") {
            rules["selectPolicy"] = select.into();
        }
        if let Some(tolerance) = value(&lines, "Tolerance:") {
            rules["tolerance"] = tolerance.into();
        }
        rules
    };
    Some(json!({"scaleUp": rules("Scale Up:"), "scaleDown": rules("Scale Down:")}))
}

fn conditions(lines: &[&str]) -> Vec<Value> {
    let rows = block(lines, "Conditions:").into_iter().skip(2);
    let rows = rows.filter_map(|row| {
        let mut columns = row.split_whitespace();
        let (kind, status, reason) = (columns.next()?, columns.next()?, columns.next()?);
        let message = columns.collect::<Vec<_>>().join(" ");
        Some(json!({"type": kind, "status": status, "reason": reason, "message": message}))
    });
    rows.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::bundle::Bundle;
    use crate::{Controller, Explanation, Memory};
    use flyball_core::time::Instant;

    const TEXT: &str = r#"$ kubectl describe hpa web
Name:                                                  web
Namespace:                                             shop
Labels:                                                <none>
Reference:                                             Deployment/web
Metrics:                                               ( current / target )
  resource cpu on pods  (as a percentage of request):  83% (166m) / 80%
  "sessions" on pods:                                  <unknown> / 100
  "hits" on Ingress/front (target value):              2k / 10k
  "backlog" (target average value):                    900m / 4
Min replicas:                                          2
Max replicas:                                          10
Behavior:
  Scale Up:
    Stabilization Window: 0 seconds
    Select Policy: Max
    Policies:
      - Type: Pods     Value: 4    Period: 15 seconds
  Scale Down:
    Select Policy: Min
    Policies:
      - Type: Percent  Value: 100  Period: 15 seconds
Deployment pods:                                       4 current / 4 desired
Conditions:
  Type            Status  Reason            Message
  ----            ------  ------            -------
  AbleToScale     True    ReadyForNewScale  recommended size matches current size
Events:           <none>
"#;

    #[test]
    fn a_description_is_read_back() {
        let [hpa] = objects(TEXT).try_into().expect("one autoscaler");
        assert_eq!(hpa["status"]["desiredReplicas"], 4);
        assert_eq!(hpa["metadata"]["namespace"], "shop");
        let types = hpa["spec"]["metrics"]
            .as_array()
            .expect("metrics")
            .iter()
            .map(|one| &one["type"]);
        assert_eq!(
            types.collect::<Vec<_>>(),
            ["Resource", "Pods", "Object", "External"]
        );
        assert_eq!(
            hpa["spec"]["metrics"][2]["object"]["describedObject"]["name"],
            "front"
        );
        assert_eq!(hpa["spec"]["behavior"]["scaleDown"]["selectPolicy"], "Min");
        assert_eq!(
            hpa["status"]["currentMetrics"][0]["resource"]["current"]["averageUtilization"],
            83
        );
        assert_eq!(hpa["status"]["conditions"][0]["reason"], "ReadyForNewScale");
    }

    #[test]
    fn a_description_is_enough_for_an_answer() {
        let text = TEXT.replace(
            "  \"sessions\" on pods:                                  <unknown> / 100\n",
            "",
        );
        let bundle = Bundle::of_files(objects(&text));
        let situation = bundle.situation(None, Instant(0), Controller::default(), Memory::Unknown);
        let explanation = Explanation::new(&situation.expect("a situation"));
        let answer = "web stays at 4: cpu is at 83 % of 80 %, and changes below 10 % are ignored.";
        assert_eq!(explanation.answer.text, answer);
        assert!(!explanation.missing.is_empty());
    }

    #[test]
    fn other_texts_hold_nothing() {
        assert!(objects("Name: web\nNamespace: shop\n").is_empty());
        assert!(objects("apiVersion: v1\nkind: Pod\n").is_empty());
    }
}
