//! What `kubectl describe hpa` prints, read back. Lines are known by their first words and not by their indentation, so any
//! part of a description can be read. A list counts as complete only if the lines before and after it are there.

use flyball_api::options::names::{PAUSED, PAUSED_UNTIL};
use flyball_api::options::scale_down::MANAGE_SCALE_DOWN;
use flyball_core::message::Reason;
use flyball_core::options::{METRICS_FAILING, OVERRIDDEN, PODS_BUSY, SAFER_RULES};
use serde_json::{Value, json};

use crate::input::paste::event::Event;
use crate::input::paste::metric::{Figure, Metric};
use crate::input::paste::shown::{Form, Shown, is_name, reference, replicas};

/// What a line is, in the order of a description.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    Name,
    Namespace,
    Labels,
    Annotations,
    Created,
    Reference,
    Metrics,
    Metric,
    CpuTarget,
    CpuCurrent,
    Min,
    Max,
    Behavior,
    ScaleUp,
    ScaleDown,
    Pods,
    Condition,
    Event,
    // These have no fixed place.
    Window,
    Select,
    Tolerance,
    Policies,
    Policy,
    Heading,
    /// A line of the description of another kind.
    Foreign,
    Other,
}

const KEYS: [(&str, Key); 35] = [
    ("Name:", Key::Name),
    ("Namespace:", Key::Namespace),
    ("Labels:", Key::Labels),
    ("Annotations:", Key::Annotations),
    ("CreationTimestamp:", Key::Created),
    ("Reference:", Key::Reference),
    ("Metrics:", Key::Metrics),
    ("Target CPU utilization:", Key::CpuTarget),
    ("Current CPU utilization:", Key::CpuCurrent),
    ("Min replicas:", Key::Min),
    ("Min pods:", Key::Min),
    ("Max replicas:", Key::Max),
    ("Max pods:", Key::Max),
    ("Behavior:", Key::Behavior),
    ("Scale Up:", Key::ScaleUp),
    ("Scale Down:", Key::ScaleDown),
    ("Stabilization Window:", Key::Window),
    ("Select Policy:", Key::Select),
    ("Tolerance:", Key::Tolerance),
    ("Policies:", Key::Policies),
    ("- Type:", Key::Policy),
    ("* Type:", Key::Policy),
    ("\u{2022} Type:", Key::Policy),
    ("Conditions:", Key::Heading),
    ("Events:", Key::Heading),
    ("Type Status", Key::Heading),
    ("Type Reason", Key::Heading),
    ("----", Key::Heading),
    ("API Version:", Key::Foreign),
    ("Selector:", Key::Foreign),
    ("Replicas:", Key::Foreign),
    ("Node:", Key::Foreign),
    ("Roles:", Key::Foreign),
    ("Status:", Key::Foreign),
    ("Containers:", Key::Foreign),
];
/// The keys that kubectl never prints without a value.
const HAVE_VALUES: [Key; 7] = [
    Key::Name,
    Key::Namespace,
    Key::Reference,
    Key::Metrics,
    Key::Min,
    Key::Max,
    Key::Pods,
];
const CONDITIONS: [&str; 8] = [
    "AbleToScale",
    "ScalingActive",
    "ScalingLimited",
    "ScaledToZero",
    OVERRIDDEN,
    SAFER_RULES,
    METRICS_FAILING,
    PODS_BUSY,
];

/// The key of a plain line, and the text after it.
pub(super) fn key(line: &str) -> (Key, &str) {
    let mut keys = KEYS.iter();
    if let Some(found) = keys.find_map(|(text, key)| Some((*key, line.strip_prefix(text)?.trim())))
    {
        return found;
    }
    let (first, rest) = line.split_once(' ').unwrap_or((line, ""));
    let is_about = |words: &[&str]| words.iter().any(|word| rest.contains(word));
    if first == "resource" && is_about(&[" on pods", " of container \""])
        || first.starts_with('"') && (rest.starts_with("on ") || rest.starts_with("(target"))
    {
        (Key::Metric, line)
    } else if first.starts_with(char::is_alphabetic) && rest.starts_with("pods:") {
        (Key::Pods, rest["pods:".len()..].trim())
    } else if CONDITIONS.contains(&first) && (rest.starts_with("True") || rest.starts_with("False"))
    {
        (Key::Condition, line)
    } else {
        (Key::Other, line)
    }
}

/// The lines of one description.
#[derive(Debug, Default)]
pub(super) struct Description<'t> {
    lines: Vec<(Key, &'t str)>,
    /// The last key with a fixed place.
    place: Option<Key>,
    /// The types of the conditions so far.
    types: Vec<&'t str>,
    pub(super) events: Vec<Event>,
    /// The namespace and the name in the command before it.
    pub(super) named: (Option<String>, Option<String>),
}

impl<'t> Description<'t> {
    /// Whether this line can't be part of it, because its place is further up.
    pub(super) fn ends_before(&self, key: Key, text: &str) -> bool {
        match key {
            Key::Foreign => true,
            Key::Condition if self.types.contains(&first_word(text)) => true,
            Key::Metric | Key::Condition | Key::Event => self.place > Some(key),
            _ => self.place >= Some(key),
        }
    }

    pub(super) fn push(&mut self, key: Key, text: &'t str) {
        match (key, self.lines.last_mut()) {
            // The line was broken between its key and its value.
            (Key::Other, Some((before, value @ ""))) if HAVE_VALUES.contains(before) => {
                *value = text;
            }
            _ => self.lines.push((key, text)),
        }
        if key <= Key::Event {
            self.place = Some(key);
        }
        if key == Key::Condition {
            self.types.push(first_word(text));
        }
    }

    /// `None` if nothing in it is special to an autoscaler.
    pub(super) fn shown(self) -> Option<Shown> {
        let name = |key| self.value(key).filter(|text| is_name(text));
        let number = |key| self.value(key).and_then(replicas);

        let sizes = self.value(Key::Pods).unwrap_or_default();
        let (current, desired) = sizes.split_once(" current").unwrap_or_default();
        let desired = desired.strip_prefix(" / ").unwrap_or_default();

        let conditions: Vec<_> = self.values(Key::Condition).filter_map(condition).collect();
        let (mut metrics, is_complete) = self.metrics();
        let has_all_metrics = fit_conditions(&mut metrics, &conditions) && is_complete;

        let shown = Shown {
            form: Form::Description,
            rest: json!({"metadata": self.metadata()}),
            name: name(Key::Name)
                .map(str::to_owned)
                .or_else(|| self.named.1.clone()),
            namespace: name(Key::Namespace)
                .map(str::to_owned)
                .or_else(|| self.named.0.clone()),
            target: self.value(Key::Reference).and_then(reference),
            min: number(Key::Min),
            max: number(Key::Max),
            current: replicas(current),
            desired: desired.strip_suffix(" desired").and_then(replicas),
            metrics,
            has_all_metrics,
            metrics_from: Form::Description,
            behavior: self.behavior(),
            has_tolerances: self.value(Key::Tolerance).is_some(),
            conditions,
            events: self.events,
            age: None,
        };

        let has_numbers = shown.max.or(shown.current).is_some();
        let has_rows = shown.metrics.len() + shown.conditions.len() + shown.events.len() > 0;
        (has_numbers || has_rows || shown.name.is_some() && shown.target.is_some()).then_some(shown)
    }

    fn values(&self, key: Key) -> impl Iterator<Item = &'t str> {
        let lines = self.lines.iter().filter(move |line| line.0 == key);
        lines.map(|line| line.1)
    }

    fn value(&self, key: Key) -> Option<&'t str> {
        self.values(key).next()
    }

    /// The lines between two others, if both are there.
    fn between(&self, first: Key, last: Key) -> Option<&[(Key, &'t str)]> {
        let index = |key| self.lines.iter().position(|line| line.0 == key);
        self.lines.get(index(first)? + 1..index(last)?)
    }

    /// The labels, and the annotations of KEDA, a pause and managed scale-down. Other annotations are often shortened.
    fn metadata(&self) -> Value {
        let lines = |title: Key| {
            let lines = self.lines.iter().skip_while(move |line| line.0 != title);
            let lines = lines.take_while(move |line| line.0 == title || line.0 == Key::Other);
            lines.map(|line| line.1)
        };
        let labels = lines(Key::Labels).flat_map(|line| line.split(','));
        let labels = labels.filter_map(|pair| pair.split_once('='));
        let labels: Value = labels.filter(|(key, _)| !key.contains(' ')).collect();
        let is_whole = |name: &str| {
            name.starts_with("autoscaling.keda.sh/")
                || [PAUSED, PAUSED_UNTIL, MANAGE_SCALE_DOWN].contains(&name)
        };
        let annotations = lines(Key::Annotations).filter_map(|line| line.split_once(": "));
        let annotations: Value = annotations.filter(|(name, _)| is_whole(name)).collect();
        json!({"labels": labels, "annotations": annotations})
    }

    /// The metrics that can be read, and whether these are all.
    fn metrics(&self) -> (Vec<Metric>, bool) {
        if let Some(target) = self.value(Key::CpuTarget) {
            // In autoscaling/v1, further metrics are in an annotation.
            let annotations = self.between(Key::Labels, Key::CpuTarget);
            let is_more = |line: &(Key, &str)| line.1.contains("kubernetes.io/metrics");
            let is_all = annotations.is_some_and(|lines| !lines.iter().any(is_more));
            let cpu = Metric::of_cpu(self.value(Key::CpuCurrent).unwrap_or_default(), target);
            let is_all = is_all && cpu.is_some();
            return (cpu.into_iter().collect(), is_all);
        }
        let metrics = self.values(Key::Metric).filter_map(Metric::of_line);
        let metrics: Vec<_> = metrics.collect();
        let lines = self.between(Key::Metrics, Key::Min);
        let is_all = lines.is_some_and(|lines| !lines.is_empty() && lines.len() == metrics.len());
        (metrics, is_all)
    }

    fn behavior(&self) -> Option<Value> {
        // autoscaling/v1 has no behavior to print.
        if self.value(Key::CpuTarget).is_some() {
            return None;
        }
        match self.between(Key::Max, Key::Pods)? {
            [] => Some(Value::Null),
            [(Key::Behavior, _), (Key::ScaleUp, _), (Key::Window, _), ..] => {
                let up = rules(self.between(Key::ScaleUp, Key::ScaleDown)?)?;
                let down = rules(self.between(Key::ScaleDown, Key::Pods)?)?;
                Some(json!({"scaleUp": up, "scaleDown": down}))
            }
            _ => None,
        }
    }
}

fn first_word(text: &str) -> &str {
    text.split(' ').next().unwrap_or_default()
}

/// The rules of one direction; `None` if a line is damaged, or one is missing that kubectl always prints.
fn rules(lines: &[(Key, &str)]) -> Option<Value> {
    let seconds = |text: &str| text.strip_suffix(" seconds").and_then(replicas);
    let mut rules = json!({});
    let mut policies = Vec::new();

    for (key, text) in lines {
        match (key, *text) {
            (Key::Window, _) => rules["stabilizationWindowSeconds"] = seconds(text)?.into(),
            (Key::Select, "Max" | "Min" | "Disabled") => rules["selectPolicy"] = (*text).into(),
            (Key::Tolerance, _) => {
                flyball_api::quantity::Quantity::parse(text).ok()?;
                rules["tolerance"] = (*text).into();
            }
            (Key::Policies, _) => {}
            (Key::Policy, _) => {
                let (kind, rest) = text.split_once(" Value: ")?;
                let (value, period) = rest.split_once(" Period: ")?;
                let kind = ["Pods", "Percent"].into_iter().find(|it| *it == kind)?;
                let value = replicas(value)?;
                let period = seconds(period)?;
                policies.push(json!({"type": kind, "value": value, "periodSeconds": period}));
            }
            _ => return None,
        }
    }

    let is_complete = !policies.is_empty() && rules["selectPolicy"].is_string();
    rules["policies"] = policies.into();
    is_complete.then_some(rules)
}

/// A row of the conditions; `None` if no controller writes this reason with this type and status.
fn condition(row: &str) -> Option<Value> {
    let mut words = row.splitn(4, ' ');
    let kind = words.next()?;
    let status = words.next()?;
    let reason = words.next()?;
    let fits = match Reason::ALL.iter().find(|known| known.name() == reason) {
        Some(known) => known.occasion().starts_with(&format!("{kind}={status}")),
        // Other versions and other controllers have further reasons.
        None => match (kind, status) {
            ("AbleToScale", "False") => reason.starts_with("Backoff"),
            ("ScalingActive", "False") => reason.starts_with("Failed"),
            (OVERRIDDEN | SAFER_RULES | METRICS_FAILING | PODS_BUSY, _) => true,
            _ => false,
        },
    };
    let message = words.next().unwrap_or_default();
    (fits && matches!(status, "True" | "False"))
        .then(|| json!({"type": kind, "status": status, "reason": reason, "message": message}))
}

/// Whether the metric that the conditions speak of is among these. Some versions of kubectl print `<unknown>` for a metric
/// from which the size was computed; its figure is then not shown.
fn fit_conditions(metrics: &mut [Metric], conditions: &[Value]) -> bool {
    let with = |reason: &str| conditions.iter().find(|one| one["reason"] == reason);
    let message = with("ValidMetricFound").and_then(|one| one["message"].as_str());
    let Some((_, source)) = message.and_then(|text| text.split_once(" count from ")) else {
        return true;
    };
    let is_named = |metric: &&mut Metric| source.contains(metric.name());
    let named: Vec<_> = metrics.iter_mut().filter(is_named).collect();
    let has_computed = [
        "ReadyForNewScale",
        "ScaleUpStabilized",
        "ScaleDownStabilized",
    ]
    .into_iter()
    .any(|reason| with(reason).is_some());
    let is_there = !named.is_empty();
    if has_computed && named.iter().all(|metric| metric.figure == Figure::Unknown) {
        for metric in named {
            metric.figure = Figure::Unread;
        }
    }
    is_there
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::gaps::{Gap, Gaps};

    const TEXT: &str = r#"$ kubectl describe hpa web
Name:                                                  web
Namespace:                                             shop
Labels:                                                app=web
                                                       team=sales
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
  ScalingActive   True    ValidMetricFound  the HPA was able to successfully calculate a replica count from cpu resource
Events:           <none>
"#;

    fn objects(text: &str) -> Vec<Value> {
        crate::input::files::pasted(text).unwrap_or_default()
    }

    #[test]
    fn a_description_is_read_back() {
        let [hpa] = objects(TEXT).try_into().expect("one autoscaler");
        assert_eq!(hpa["status"]["desiredReplicas"], 4);
        assert_eq!(hpa["metadata"]["namespace"], "shop");
        assert_eq!(hpa["metadata"]["labels"]["team"], "sales");
        let metrics = hpa["spec"]["metrics"].as_array().expect("metrics");
        let types: Vec<_> = metrics.iter().map(|one| &one["type"]).collect();
        assert_eq!(types, ["Resource", "Pods", "Object", "External"]);
        assert_eq!(metrics[2]["object"]["describedObject"]["name"], "front");
        assert_eq!(hpa["spec"]["behavior"]["scaleDown"]["selectPolicy"], "Min");
        let figures = &hpa["status"]["currentMetrics"];
        assert_eq!(figures[0]["resource"]["current"]["averageUtilization"], 83);
        assert_eq!(figures[1], json!({"type": ""}));
        assert_eq!(hpa["status"]["conditions"][0]["reason"], "ReadyForNewScale");
    }

    #[test]
    fn a_missing_or_damaged_line_leaves_a_gap() {
        let has = |text: &str, gap| {
            let hpa = flyball_api::autoscaling::stored(&objects(text)[0]);
            Gaps::of(&hpa.expect("an autoscaler")).has(gap)
        };
        for (from, to, gap) in [
            (" web\nName: ", "\n", Gap::Name),
            ("  2\n", "  -2\n", Gap::MinReplicas),
            ("  10\n", "  1\n", Gap::MaxReplicas),
            ("4 desired", "4", Gap::DesiredReplicas),
            ("900m / 4", "900m", Gap::Metrics),
            ("from cpu", "from memory", Gap::Metrics),
            ("Select Policy: Min", "", Gap::Behavior),
            ("Scale Down:", "", Gap::Behavior),
        ] {
            assert!(!has(TEXT, gap), "{from}");
            assert!(has(&TEXT.replace(from, to), gap), "{from}");
        }
    }

    #[test]
    fn other_texts_hold_nothing() {
        assert_eq!(objects("Name: web\nNamespace: shop\n"), [] as [Value; 0]);
        assert_eq!(objects("apiVersion: v1\nkind: Pod\n"), [] as [Value; 0]);
    }
}
