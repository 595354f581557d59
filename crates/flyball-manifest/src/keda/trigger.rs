//! Makes metrics of the triggers of a ScaledObject. Fields that only say how to reach a service are not checked, because they can
//! also come from a TriggerAuthentication.

use std::collections::BTreeSet;

use flyball_api::quantity::{Format, Quantity};
use flyball_text::command_line::CommandLine;
use serde_json::{Value, json};

use super::http::Reference;
use super::scalers::{self, SCALERS, Scaler};
use super::{Concern, Find, Metric, Remarks, Schedule, Timetable, Trigger, has_formula, text};
use crate::advice::spellings;

/// Fields of the metadata that KEDA has removed: type of the trigger, field, release, and what to do.
const REMOVED: [(&str, &str, &str, &str); 8] = [
    ("cpu", "type", "2.18", METRIC_TYPE),
    ("memory", "type", "2.18", METRIC_TYPE),
    ("gcp-pubsub", "subscriptionSize", "2.20", "write value"),
    ("huawei-cloudeye", "minMetricValue", "2.20", ACTIVATION),
    ("influxdb", "authToken", "2.20", "write authTokenFromEnv"),
    ("temporal", "buildId", "2.21", WORKER),
    ("temporal", "selectAllActive", "2.21", WORKER),
    ("temporal", "selectUnversioned", "2.21", WORKER),
];
const METRIC_TYPE: &str = "write metricType next to metadata";
const ACTIVATION: &str = "write activationTargetMetricValue";
const WORKER: &str = "remove it, or write workerDeploymentName and workerDeploymentBuildId";

/// Scalers that never ask for more pods than their source has partitions.
const PARTITIONED: [&str; 5] = [
    "apache-kafka",
    "azure-cosmosdb",
    "azure-eventhub",
    "kafka",
    "liiklus",
];

/// One entry of `spec.triggers` while it is read.
struct Reader<'r> {
    object: &'r Value,
    index: usize,
    trigger: &'r Value,
    kind: &'r str,
    metadata: &'r Value,
    remarks: &'r mut Remarks,
}

/// `spec.triggers`.
pub(super) fn written(spec: &Value) -> &[Value] {
    spec["triggers"].as_array().map_or(&[], Vec::as_slice)
}

/// Whether KEDA has removed this field from the metadata of a type of trigger.
pub(super) fn is_removed(kind: &str, field: &str) -> bool {
    REMOVED
        .iter()
        .any(|(of, name, ..)| *of == kind && *name == field)
}

pub(super) fn is_resource(trigger: &Value) -> bool {
    trigger["type"] == "cpu" || trigger["type"] == "memory"
}

/// Whether the metric with this name, such as `s0-kafka-orders`, is that of a scaler which by default reports at most its target
/// times the number of partitions, however large the lag is.
pub fn is_capped_by_partitions(metric: &str) -> bool {
    let name = metric
        .split_once('-')
        .filter(|(index, _)| index.starts_with('s'));
    name.is_some_and(|(_, name)| PARTITIONED.iter().any(|kind| name.starts_with(kind)))
}

/// The metrics of all triggers. The external ones are also added to `triggers`.
pub(super) fn all(
    object: &Value,
    find: Find<'_, '_>,
    triggers: &mut Vec<Trigger>,
    remarks: &mut Remarks,
) -> Vec<Metric> {
    let mut metrics = Vec::new();
    let mut names = BTreeSet::new();
    for (index, trigger) in written(&object["spec"]).iter().enumerate() {
        let mut reader = Reader {
            object,
            index,
            trigger,
            kind: trigger["type"].as_str().unwrap_or_default(),
            metadata: &trigger["metadata"],
            remarks,
        };

        if text(&trigger["name"]).is_some_and(|name| !names.insert(name)) {
            let message = "another trigger has the same name";
            reader.remark(Concern::Refused, ".name", message, "rename one of them");
        }
        reader.check();

        let origin = reader.path("");
        if is_resource(trigger) {
            metrics.extend(reader.resource().map(|metric| (origin, metric)));
            continue;
        }
        for (trigger, metric) in reader.externals(find).unwrap_or_default() {
            triggers.push(trigger);
            metrics.push((origin.clone(), metric));
        }
    }
    metrics
}

/// An external metric that KEDA serves, with a target in thousandths for all pods or for each.
pub(super) fn external(object: &Value, name: &str, milli: i64, is_total: bool) -> Value {
    let amount = Quantity::from_milli(milli, Format::DecimalSI).to_string();
    let target = if is_total {
        json!({"type": "Value", "value": amount})
    } else {
        json!({"type": "AverageValue", "averageValue": amount})
    };
    let owner = text(&object["metadata"]["name"]).unwrap_or_default();
    let selector = json!({"matchLabels": {flyball_api::keda::NAME_LABEL: owner}});
    json!({
        "type": "External",
        "external": {"metric": {"name": name, "selector": selector}, "target": target},
    })
}

impl Reader<'_> {
    fn path(&self, rest: &str) -> String {
        format!("spec.triggers[{}]{rest}", self.index)
    }

    fn remark(&mut self, concern: Concern, rest: &str, message: impl Into<String>, advice: &str) {
        let field = self.path(rest);
        self.remarks.add(concern, &field, message, advice);
    }

    fn field(&self, name: &str) -> Option<String> {
        text(&self.metadata[name])
    }

    /// Parses a field of the metadata that must be there.
    fn required<T>(
        &mut self,
        name: &str,
        parse: impl FnOnce(&str) -> Option<T>,
        advice: &str,
    ) -> Option<T> {
        let Some(written) = self.field(name) else {
            let message = format!("the trigger {} needs {name}", self.kind);
            let advice = format!("add {name}; {advice}");
            self.remark(Concern::Refused, ".metadata", message, &advice);
            return None;
        };
        let parsed = parse(&written);
        if parsed.is_none() {
            let field = self.path(&format!(".metadata.{name}"));
            self.remarks.unusable(&field, &written, advice);
        }
        parsed
    }

    /// Remarks that don't depend on the target.
    fn check(&mut self) {
        let kind = self.kind;
        for (of, name, release, advice) in REMOVED {
            if of == kind && self.field(name).is_some() {
                let message = format!("KEDA refuses the field {name} since release {release}");
                let field = format!(".metadata.{name}");
                self.remark(Concern::Removed, &field, message, advice);
            }
        }

        let has_no_cache = is_resource(self.trigger) || kind == "cron";
        if has_no_cache && self.trigger["useCachedMetrics"] == true {
            let message = format!("the trigger {kind} can't use cached metrics");
            self.remark(Concern::Refused, ".useCachedMetrics", message, "remove it");
        }

        if kind == "rabbitmq" && self.field("mode").is_some() != self.field("value").is_some() {
            let message = "the trigger rabbitmq has only one of mode and value";
            let advice = "write both, such as mode: QueueLength and value: \"20\"";
            self.remark(Concern::Refused, ".metadata", message, advice);
        }

        if PARTITIONED.contains(&kind) && self.metadata["allowIdleConsumers"] != "true" {
            let message = format!(
                "the trigger {kind} recommends at most one pod for each partition, but their number is unknown"
            );
            self.remark(Concern::Simplified, "", message, "");
        }
        if ["etcd", "external-push"].contains(&kind) && !self.is_pushed() {
            let message = format!("the trigger {kind} can become active between two polls");
            self.remark(Concern::Simplified, "", message, "");
        }
    }

    /// The metric of a trigger for cpu or memory.
    fn resource(&mut self) -> Option<Value> {
        let kind = text(&self.trigger["metricType"]).or_else(|| self.field("type"));
        let target = match kind.as_deref() {
            Some("Utilization") => {
                let percent = |text: &str| text.parse().ok().filter(|percent: &i32| *percent > 0);
                let percent = self.required("value", percent, "write a whole number of percent")?;
                json!({"type": kind, "averageUtilization": percent})
            }
            Some("AverageValue") => {
                let amount = |text: &str| Quantity::parse(text).ok().map(|_| text.to_owned());
                let amount = self.required("value", amount, "write an amount such as 500m")?;
                json!({"type": kind, "averageValue": amount})
            }
            other => {
                let field = self.path(".metricType");
                let advice = "write metricType: Utilization, or AverageValue";
                if let Some(other) = other {
                    self.remarks.unusable(&field, other, advice);
                } else {
                    let message = format!("the trigger {} needs metricType", self.kind);
                    self.remarks.add(Concern::Refused, &field, message, advice);
                }
                return None;
            }
        };

        let name = self.kind;
        Some(match self.field("containerName") {
            None => json!({"type": "Resource", "resource": {"name": name, "target": target}}),
            Some(container) => json!({
                "type": "ContainerResource",
                "containerResource": {"name": name, "container": container, "target": target},
            }),
        })
    }

    /// The metrics of any other trigger.
    fn externals(&mut self, find: Find<'_, '_>) -> Option<Vec<(Trigger, Value)>> {
        if self.trigger["metricType"] == "Utilization" {
            let message = "only cpu and memory have a utilization";
            let advice = "write AverageValue, or Value";
            self.remark(Concern::Refused, ".metricType", message, advice);
            return None;
        }

        if let Some(reference) = Reference::of(self.trigger) {
            return self.of_http_add_on(&reference, find);
        }
        let scalers = Scaler::of_type(self.kind);
        if scalers.is_empty() {
            return Some(vec![self.foreign()?]);
        }
        self.check_names(&scalers);

        let scalers = Scaler::in_force(self.kind, self.metadata);
        scalers.iter().map(|scaler| self.of(scaler)).collect()
    }

    fn of(&mut self, scaler: &Scaler) -> Option<(Trigger, Value)> {
        let is_set = |name: &&str| text(&self.metadata[*name]).is_some();
        let fields = scaler.target_fields(self.metadata);
        let target_field = fields.iter().copied().find(is_set);
        let activation_field = scaler.activation.fields.iter().copied().find(is_set);

        let needs_target = !has_formula(&self.object["spec"]);
        let target = match (target_field, scaler.target.default) {
            (None, Some(default)) => scaler.milli(default)?,
            (None, None) if !needs_target => 0,
            (name, _) => {
                let parse = |text: &str| scaler.milli(text).filter(|it| *it > 0 || !needs_target);
                let advice = format!("{}, and above zero", scaler.advice());
                self.required(name.or_else(|| fields.last().copied())?, parse, &advice)?
            }
        };

        let activation = match activation_field {
            Some(name) => self.required(name, |text| scaler.milli(text), scaler.advice())?,
            // It is active from its target on.
            None if self.kind == "github-runner" => target - 1,
            None => scaler.milli(scaler.activation.default.unwrap_or("0"))?,
        };

        let namespace = self.object["metadata"]["namespace"].as_str();
        let name = scaler.metric_name(self.index, self.metadata, namespace.unwrap_or("default"));
        let (mut trigger, metric) = self.metric(name, target, activation);
        if self.kind == "cron" {
            trigger.timetable = Some(self.timetable()?);
        }
        Some((trigger, metric))
    }

    fn metric(&self, name: String, target: i64, activation_milli: i64) -> (Trigger, Value) {
        let is_total = match self.kind {
            "pulsar" => false,
            "splunk-observability" => true,
            _ => self.trigger["metricType"] == "Value",
        };
        let metric = external(self.object, &name, target, is_total);
        let trigger = Trigger {
            index: self.index,
            name: text(&self.trigger["name"]).unwrap_or_default(),
            metric: name,
            activation_milli,
            is_cached: self.trigger["useCachedMetrics"] == true,
            is_pushed: self.is_pushed(),
            timetable: None,
        };
        (trigger, metric)
    }

    /// Other scalers that push have their own rules for when they do.
    fn is_pushed(&self) -> bool {
        self.kind == "external-push" && Reference::of(self.trigger).is_some()
    }

    /// The metrics of a trigger of the HTTP add-on, whose targets are in the object that it names.
    fn of_http_add_on(
        &mut self,
        reference: &Reference,
        find: Find<'_, '_>,
    ) -> Option<Vec<(Trigger, Value)>> {
        let Reference { field, kind, name } = reference;
        let field = format!(".metadata.{field}");
        let Some(found) = find(kind, name) else {
            if has_formula(&self.object["spec"]) || self.field("targetValue").is_some() {
                return Some(vec![self.foreign()?]);
            }
            let message = format!("its target is in the {kind} {name}, which is missing");
            let command = CommandLine::new("kubectl get")
                .arg(kind.to_lowercase())
                .arg(name);
            let advice = format!("add it, for example from `{command} -o yaml`");
            self.remark(Concern::Unknown, &field, message, &advice);
            return None;
        };

        let namespace = self.object["metadata"]["namespace"].as_str();
        let metrics = reference.metrics(&found["spec"], namespace.unwrap_or("default"));
        if metrics.is_empty() {
            let message = format!("the {kind} {name} has no valid target");
            let advice = "give its spec.scalingMetric.concurrency or requestRate a targetValue of at least 1";
            self.remark(Concern::Unknown, &field, message, advice);
        }

        if self.field("targetValue").is_some() {
            let message =
                format!("the HTTP add-on ignores targetValue, and uses that of the {kind} {name}");
            self.remark(
                Concern::Ineffective,
                ".metadata.targetValue",
                message,
                "remove it",
            );
        }
        for window in metrics.iter().filter_map(|metric| metric.window.as_ref()) {
            let message = format!(
                "the add-on averages the request rate over {window}; the load stands for that average, so a real spike shows later"
            );
            self.remark(Concern::Simplified, "", message, "");
        }

        let metrics = metrics.iter().map(|metric| {
            let name = format!("s{}-{}", self.index, metric.name);
            self.metric(name, metric.target * 1000, 0)
        });
        Some(metrics.collect())
    }

    /// An external scaler, or a type that KEDA 2.21 does not have. A field that is the target of any other scaler is used as its target.
    fn foreign(&mut self) -> Option<(Trigger, Value)> {
        let kind = self.kind;
        let why = if kind.starts_with("external") {
            format!("the trigger {kind} gets its target from its own service")
        } else {
            format!("KEDA 2.21 has no trigger of the type {kind:?}")
        };
        let name = format!("s{}-{kind}", self.index).replace(['/', '%'], "-");
        if has_formula(&self.object["spec"]) {
            return Some(self.metric(name, 0, 0));
        }

        let mut fields = SCALERS.iter().flat_map(|one| &one.target.fields);
        let found = fields.find_map(|field| {
            let target = scalers::decimal(&self.field(field)?)?;
            (target > 0).then_some((field, target))
        });
        let Some((field, target)) = found else {
            let advice = "to simulate it, add the target for one pod as targetValue";
            self.remark(Concern::Unknown, ".type", why, advice);
            return None;
        };

        let message = format!("{why}; assuming that {field} is the target for one pod");
        self.remark(Concern::Simplified, ".type", message, "");
        Some(self.metric(name, target, 0))
    }

    fn timetable(&mut self) -> Option<Timetable> {
        let advice = "write minute, hour, day, month and weekday from 0 to 6, such as 0 7 * * 1-5";
        let schedule = |text: &str| Schedule::try_from(text.to_owned()).ok();
        let start = self.required("start", schedule, advice);
        let end = self.required("end", schedule, advice);
        if start.is_some() && start == end {
            let message = "the timetable ends when it starts";
            self.remark(
                Concern::Refused,
                ".metadata.end",
                message,
                "write a later end",
            );
            return None;
        }

        let zone = |text: &str| Some(text.to_owned());
        let zone = self.required("timezone", zone, "write a name such as Europe/Berlin");
        let advice = "a cron trigger can only add pods: write the hours in which they are needed, and at least 1";
        let count = |text: &str| text.parse().ok().filter(|count: &i32| *count != 0);
        Some(Timetable {
            replicas: self.required("desiredReplicas", count, advice)?,
            start: start?,
            end: end?,
            zone: zone?,
        })
    }

    /// KEDA ignores fields that a scaler does not know. Finds those that look like a target or an activation threshold.
    fn check_names(&mut self, scalers: &[&'static Scaler]) {
        let metadata = self.metadata;
        let targets = scalers.iter().flat_map(|one| one.target_fields(metadata));
        let targets: Vec<&str> = targets.copied().collect();
        let activations = scalers.iter().flat_map(|one| &one.activation.fields);
        let activations: Vec<&str> = activations.copied().collect();

        let has_target = targets.iter().any(|name| self.field(name).is_some());
        let is_like_a_target = |name: &str| {
            let is_near = !spellings(name, targets.iter().copied()).is_empty();
            let mut others = SCALERS.iter().flat_map(|one| &one.target.fields);
            is_near || others.any(|other| *other == name)
        };

        for (name, _) in metadata.as_object().into_iter().flatten() {
            let own = name.strip_suffix("FromEnv").unwrap_or(name);
            let meant = if own.starts_with("activation") {
                &activations
            } else if !has_target && is_like_a_target(own) {
                &targets
            } else {
                continue;
            };

            let field = format!(".metadata.{name}");
            if !meant.contains(&own) {
                let message = format!("the trigger {} ignores {name}", self.kind);
                let advice = meant.first().map(|meant| format!("write {meant}"));
                let advice = advice.as_deref().unwrap_or("remove it");
                self.remark(Concern::Ineffective, &field, message, advice);
            } else if own != name {
                let message = format!("{own} comes from the environment; assuming its default");
                self.remark(Concern::Simplified, &field, message, "");
            }
        }
    }
}
