//! The fields of each kind that a bundle, a link or a shared scenario has. If an explanation or a simulation begins to read another field, add it here.
//!
//! `redact/words.txt` and `redact/phrases.txt` list what `--redact` keeps. If an explanation begins to read another message, add it there.

use flyball_api::autoscaling::annotations::decides;
use flyball_api::json::annotate;
use flyball_api::list;
use flyball_api::metric_kind::age::METRIC_DELAY;
use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};
use flyball_api::options::names;
use flyball_api::simulation::annotations::{LARGEST_ZONE, Purpose, SimulationAnnotation};
use flyball_api::simulation::kinds::CONTROLLER_FLAGS;
use flyball_hpa::keda::period::fields_of_period;
use flyball_manifest::keda::{ANNOTATION_PREFIX, ScaledObject};
use serde_json::{Map, Value};

use self::Keep::{Conditions, Fields, Pairs, Plain, Selector};
use super::messages::clean_object;
use crate::input::REVISION;
use crate::input::trigger::trigger_without_secrets;

/// What is kept of a value. For a list, it applies to each element.
#[derive(Clone, Copy, Debug)]
pub(super) enum Keep {
    /// A text, a number or a boolean.
    Plain,
    /// The same for a diagnosis in a cluster. A bundle leaves it out.
    NotShared,
    /// A map of those, such as labels.
    Pairs,
    /// These fields. Names with the same rule are separated by spaces.
    Fields(&'static [(&'static str, Keep)]),
    /// That there is a text, but not which.
    Hidden,
    /// These annotations: Flyball's options, those that a simulation reads, and KEDA's pauses.
    Options,
    /// The annotations that change the simulation of a scenario.
    Simulated,
    /// Everything below it.
    Whole,
    /// Of a manager's fields, those that show who has set a sync period.
    PeriodWriter,
    /// Of a list of volumes, the claims of the ephemeral ones.
    EphemeralVolumes,
    /// A KEDA trigger.
    Trigger,
    /// Any field, with this rule.
    Each(&'static Keep),
    /// A selector in any of its forms.
    Selector,
    /// Conditions, with a message only for this type. Other messages can name images and addresses.
    Conditions(&'static str),
    /// Conditions, without a message that quotes the error of a trigger, which can have its connection string.
    KedaConditions,
}

const REFERENCE: Keep = Fields(&[("apiVersion kind name namespace uid controller", Plain)]);
const LABEL_SELECTOR: Keep = Fields(&[
    ("matchLabels", Pairs),
    (
        "matchExpressions",
        Fields(&[("key operator values", Plain)]),
    ),
]);
const CONDITION: Keep = Fields(&[(
    "type status reason message lastTransitionTime observedGeneration",
    Plain,
)]);

const IDENTITY: &str = "name namespace uid generation creationTimestamp deletionTimestamp selfLink";
const METADATA: Keep = Fields(&[(IDENTITY, Plain), ("ownerReferences", REFERENCE)]);
/// Of objects that selectors choose.
const LABELLED: Keep = Fields(&[
    (IDENTITY, Plain),
    ("ownerReferences", REFERENCE),
    ("labels", Pairs),
]);
const PAUSES: &str = "autoscaling.keda.sh/paused autoscaling.keda.sh/paused-replicas \
    autoscaling.keda.sh/paused-scale-in autoscaling.keda.sh/paused-scale-out autoscaling.keda.sh/force-activation";
const OF_AUTOSCALER: Keep = Fields(&[
    (IDENTITY, Plain),
    ("ownerReferences", REFERENCE),
    ("labels", Fields(&[("scaledobject.keda.sh/name", Plain)])),
    ("annotations", Keep::Options),
    (
        "managedFields",
        Fields(&[
            ("manager operation subresource time", Plain),
            ("fieldsV1", Keep::PeriodWriter),
        ]),
    ),
]);

const METRIC_NAME: Keep = Fields(&[("name", Plain), ("selector", Selector)]);
const METRIC: Keep = Fields(&[
    ("type", Plain),
    (
        "resource containerResource pods object external",
        Fields(&[
            ("name container", Plain),
            ("metric", METRIC_NAME),
            ("describedObject", REFERENCE),
            (
                "target current",
                Fields(&[("type value averageValue averageUtilization", Plain)]),
            ),
        ]),
    ),
]);
const RULES: Keep = Fields(&[
    ("stabilizationWindowSeconds selectPolicy tolerance", Plain),
    ("policies", Fields(&[("type value periodSeconds", Plain)])),
]);
const AUTOSCALER: Keep = Fields(&[
    ("metadata", OF_AUTOSCALER),
    (
        "spec",
        Fields(&[
            ("minReplicas maxReplicas syncPeriodSeconds", Plain),
            ("targetCPUUtilizationPercentage", Plain),
            ("scaleTargetRef", REFERENCE),
            ("metrics", METRIC),
            ("behavior", Fields(&[("scaleUp scaleDown", RULES)])),
        ]),
    ),
    (
        "status",
        Fields(&[
            ("currentReplicas desiredReplicas lastScaleTime", Plain),
            ("observedGeneration currentCPUUtilizationPercentage", Plain),
            ("currentMetrics", METRIC),
            ("conditions", CONDITION),
        ]),
    ),
]);

const SCALED_OBJECT: Keep = Fields(&[
    ("metadata", OF_AUTOSCALER),
    (
        "spec",
        Fields(&[
            ("minReplicaCount maxReplicaCount idleReplicaCount", Plain),
            ("scaleTargetRef", REFERENCE),
            (
                "pollingInterval cooldownPeriod initialCooldownPeriod",
                Plain,
            ),
            ("triggers", Keep::Trigger),
            (
                "fallback",
                Fields(&[("failureThreshold replicas behavior", Plain)]),
            ),
            ("advanced", ADVANCED),
        ]),
    ),
    (
        "status",
        Fields(&[
            ("hpaName lastActiveTime", Plain),
            ("conditions", Keep::KedaConditions),
            (
                "triggersActivity",
                Keep::Each(&Fields(&[("isActive", Plain)])),
            ),
        ]),
    ),
]);
const ADVANCED: Keep = Fields(&[
    (
        "scalingModifiers",
        Fields(&[("target activationTarget metricType", Plain)]),
    ),
    (
        "horizontalPodAutoscalerConfig",
        Fields(&[
            ("name", Plain),
            ("behavior", Fields(&[("scaleUp scaleDown", RULES)])),
        ]),
    ),
]);
const API_SERVICE: Keep = Fields(&[
    ("metadata", METADATA),
    (
        "spec",
        Fields(&[("service", REFERENCE), ("versionPriority", Plain)]),
    ),
    ("status", Fields(&[("conditions", CONDITION)])),
]);

/// Its queries and messages can have any text.
const METRIC_SOURCE: Keep = Fields(&[
    ("metadata", METADATA),
    (
        "spec",
        Fields(&[
            ("prometheus periodSeconds", Plain),
            ("pods", Fields(&[("selector", LABEL_SELECTOR)])),
            (
                "metrics",
                Fields(&[
                    ("name windowSeconds onlyFor forSelector", Plain),
                    ("gauge rate histogram query", Keep::Hidden),
                    ("object", Fields(&[("resource label name", Plain)])),
                ]),
            ),
        ]),
    ),
    (
        "status",
        Fields(&[
            ("observedGeneration pods answered", Plain),
            ("problems", Fields(&[("reason metric pods", Plain)])),
        ]),
    ),
]);

const CONTAINER_POLICY: Keep = Fields(&[("containerName mode controlledResources", Plain)]);
const VERTICAL: Keep = Fields(&[
    ("metadata", METADATA),
    (
        "spec",
        Fields(&[
            ("targetRef", REFERENCE),
            ("updatePolicy", Fields(&[("updateMode", Plain)])),
            (
                "resourcePolicy",
                Fields(&[("containerPolicies", CONTAINER_POLICY)]),
            ),
        ]),
    ),
]);

const RESOURCES: Keep = Fields(&[("requests limits", Pairs)]);
const PROBE: Keep = Fields(&[(
    "initialDelaySeconds periodSeconds timeoutSeconds successThreshold failureThreshold",
    Plain,
)]);
const CONTAINER: Keep = Fields(&[
    ("name restartPolicy", Plain),
    ("resources", RESOURCES),
    ("readinessProbe startupProbe", PROBE),
]);
const POD_SPEC: Keep = Fields(&[
    ("resources", RESOURCES),
    ("overhead", Pairs),
    ("terminationGracePeriodSeconds", Plain),
    ("activeDeadlineSeconds priorityClassName", Plain),
    ("nodeName", Keep::NotShared),
    ("containers initContainers", CONTAINER),
]);
const TEMPLATE_SPEC: Keep = Fields(&[
    ("resources", RESOURCES),
    ("overhead", Pairs),
    ("terminationGracePeriodSeconds", Plain),
    ("activeDeadlineSeconds priorityClassName", Plain),
    ("containers initContainers", CONTAINER),
    ("topologySpreadConstraints", SPREAD),
    ("volumes", Keep::EphemeralVolumes),
    ("affinity", Fields(&[("podAntiAffinity", ANTI_AFFINITY)])),
]);
const SPREAD: Keep = Fields(&[("topologyKey maxSkew whenUnsatisfiable", Plain)]);
const ANTI_AFFINITY: Keep = Fields(&[
    ("requiredDuringSchedulingIgnoredDuringExecution", SPREAD),
    (
        "preferredDuringSchedulingIgnoredDuringExecution",
        Fields(&[("weight", Plain), ("podAffinityTerm", SPREAD)]),
    ),
]);
const CONTAINER_STATUS: Keep = Fields(&[
    ("name restartCount", Plain),
    (
        "lastState",
        Fields(&[(
            "terminated",
            Fields(&[("startedAt finishedAt reason", Plain)]),
        )]),
    ),
    ("resources", RESOURCES),
    (
        "state",
        Fields(&[("running waiting", Fields(&[("startedAt reason", Plain)]))]),
    ),
]);
/// A diagnosis in a cluster has no other fields either.
pub(super) const POD: Keep = Fields(&[
    ("metadata", LABELLED),
    ("spec", POD_SPEC),
    (
        "status",
        Fields(&[
            ("phase startTime", Plain),
            ("resources", RESOURCES),
            (
                "extraNodeAllocatableResources",
                Fields(&[("containerName", Plain), ("requests limits", Pairs)]),
            ),
            ("conditions", Conditions("PodScheduled")),
            ("containerStatuses initContainerStatuses", CONTAINER_STATUS),
        ]),
    ),
]);

const MAIN_CONTAINER: Keep = Fields(&[("kubectl.kubernetes.io/default-container", Plain)]);
const TEMPLATE: Keep = Fields(&[
    (
        "metadata",
        Fields(&[("labels", Pairs), ("annotations", MAIN_CONTAINER)]),
    ),
    ("spec", TEMPLATE_SPEC),
]);
/// A field manager, and whether it has `spec.replicas`.
const MANAGER: Keep = Fields(&[
    ("manager operation subresource time", Plain),
    (
        "fieldsV1",
        Fields(&[("f:spec", Fields(&[("f:replicas", Fields(&[]))]))]),
    ),
]);
const STRATEGY: Keep = Fields(&[
    ("type", Plain),
    (
        "rollingUpdate canary blueGreen",
        Fields(&[
            ("maxSurge maxUnavailable dynamicStableScale", Plain),
            ("trafficRouting", Fields(&[("maxTrafficWeight", Plain)])),
            (
                "steps",
                Fields(&[("setWeight", Plain), ("setCanaryScale", Fields(&[]))]),
            ),
        ]),
    ),
]);
const CLAIM: Keep = Fields(&[("storageClassName", Plain), ("resources", RESOURCES)]);
const EPHEMERAL: Keep = Fields(&[(
    "ephemeral",
    Fields(&[("volumeClaimTemplate", Fields(&[("spec", CLAIM)]))]),
)]);
const WORKLOAD_SPEC: Keep = Fields(&[
    ("replicas minReadySeconds podManagementPolicy", Plain),
    ("progressDeadlineSeconds", Plain),
    ("strategy updateStrategy", STRATEGY),
    ("volumeClaimTemplates", Fields(&[("spec", CLAIM)])),
    (
        "persistentVolumeClaimRetentionPolicy",
        Fields(&[("whenScaled", Plain)]),
    ),
    ("selector", Selector),
    ("workloadRef", REFERENCE),
    ("template", TEMPLATE),
]);
/// Of any kind that can be scaled, and of its scale.
const WORKLOAD: Keep = Fields(&[
    (
        "metadata",
        Fields(&[
            (IDENTITY, Plain),
            ("ownerReferences", REFERENCE),
            ("managedFields", MANAGER),
            (
                "annotations",
                Fields(&[(REVISION, Plain), (LARGEST_ZONE, Plain)]),
            ),
        ]),
    ),
    ("spec", WORKLOAD_SPEC),
    (
        "status",
        Fields(&[
            ("replicas readyReplicas updatedReplicas", Plain),
            ("selector", Selector),
            ("conditions", Conditions("ReplicaFailure")),
        ]),
    ),
]);

/// An item in a response of a metrics API.
const SAMPLE: Keep = Fields(&[
    ("timestamp window windowSeconds metricName value", Plain),
    ("metadata", LABELLED),
    ("containers", Fields(&[("name", Plain), ("usage", Pairs)])),
    ("describedObject", REFERENCE),
    ("metric", METRIC_NAME),
    ("metricLabels", Pairs),
]);
const EVENT: Keep = Fields(&[
    ("type reason message count", Plain),
    ("series", Fields(&[("count lastObservedTime", Plain)])),
    ("firstTimestamp lastTimestamp eventTime", Plain),
    ("metadata", METADATA),
    ("involvedObject", REFERENCE),
]);
const QUOTA: Keep = Fields(&[
    ("metadata", METADATA),
    (
        "spec status",
        Fields(&[
            ("hard used", Pairs),
            ("scopes", Plain),
            ("scopeSelector", Fields(&[("matchExpressions", SCOPE)])),
        ]),
    ),
]);
const SCOPE: Keep = Fields(&[("scopeName operator values", Plain)]);
const BUDGET: Keep = Fields(&[
    ("metadata", METADATA),
    (
        "spec",
        Fields(&[
            ("minAvailable maxUnavailable", Plain),
            ("selector", LABEL_SELECTOR),
        ]),
    ),
]);
const LIMIT_RANGE: Keep = Fields(&[
    ("metadata", METADATA),
    ("spec", Fields(&[("limits", LIMIT)])),
]);
const LIMIT: Keep = Fields(&[
    ("type", Plain),
    ("default defaultRequest min max maxLimitRequestRatio", Pairs),
]);
const FLAGS: Keep = Fields(&[("metadata", METADATA), ("spec", Pairs)]);
/// A request that has failed.
const STATUS: Keep = Fields(&[
    ("code message", Plain),
    ("metadata", METADATA),
    ("details", REFERENCE),
]);
/// A response of a metrics API has the selector of its request.
const LIST: Keep = Fields(&[("metadata", METADATA), ("selector", Selector)]);

const SCENARIO_METADATA: Keep =
    Fields(&[("name namespace", Plain), ("annotations", Keep::Simulated)]);
const SCENARIO_SCALED_OBJECT: Keep = Fields(&[
    ("minReplicaCount maxReplicaCount idleReplicaCount", Plain),
    (
        "pollingInterval cooldownPeriod initialCooldownPeriod",
        Plain,
    ),
    ("scaleTargetRef", REFERENCE),
    ("triggers fallback advanced", Keep::Whole),
]);

/// The allowed fields of a manifest in a scenario.
pub(super) fn allowed_in_scenario(manifest: &Value) -> Value {
    let spec = match manifest["kind"].as_str() {
        // It can have any API version, and each of its fields is a setting.
        Some("HorizontalPodAutoscaler") => Keep::Whole,
        Some("ScaledObject") => SCENARIO_SCALED_OBJECT,
        _ => WORKLOAD_SPEC,
    };

    let rules = [
        ("apiVersion", Plain),
        ("kind", Plain),
        ("metadata", SCENARIO_METADATA),
        ("spec", spec),
    ];
    let kept = rules.map(|(name, keep)| Some((name, keep.of(manifest.get(name)?)?)));
    kept.into_iter().flatten().collect()
}

/// The allowed fields of an object or a list. `listed` is its kind if it names none.
pub(super) fn allowed(object: &Value, listed: &str) -> Value {
    let kind = object["kind"].as_str().unwrap_or(listed);
    let of_items = list::item_type("", kind).filter(|_| object.get("items").is_some());
    let keep = match kind {
        _ if of_items.is_some() => LIST,
        "HorizontalPodAutoscaler" => AUTOSCALER,
        "ScaledObject" => SCALED_OBJECT,
        "VerticalPodAutoscaler" => VERTICAL,
        "MetricSource" => METRIC_SOURCE,
        "Pod" => POD,
        "PodMetrics" | "MetricValue" | "ExternalMetricValue" => SAMPLE,

        "Event" => EVENT,
        "APIService" => API_SERVICE,
        "ResourceQuota" => QUOTA,
        "LimitRange" => LIMIT_RANGE,
        "PodDisruptionBudget" => BUDGET,
        CONTROLLER_FLAGS => FLAGS,
        "Status" | "UnreadResource" => STATUS,
        _ => WORKLOAD,
    };

    let Some(Value::Object(mut kept)) = keep.of(object) else {
        return Value::Null;
    };
    for field in ["apiVersion", "kind"] {
        kept.extend(Plain.of(&object[field]).map(|it| (field.to_owned(), it)));
    }

    if kind == "Event" && !has_harmless_message(object) {
        kept.remove("message");
    }

    if let Some((_, kind)) = of_items {
        let items = object["items"].as_array().into_iter().flatten();
        let items = items.map(|item| allowed(item, kind));
        kept.insert("items".to_owned(), items.collect());
    }

    let mut kept = kept.into();
    clean_object(&mut kept);
    if let Some(kinds) = metric_kinds(object) {
        annotate(&mut kept, METRIC_KIND, kinds);
    }
    if let Some(delay) = metric_delay(object) {
        annotate(&mut kept, METRIC_DELAY, delay);
    }
    kept
}

/// The age of a ScaledObject's oldest metric, which only its whole triggers show.
fn metric_delay(object: &Value) -> Option<String> {
    let scaled = (object["kind"] == "ScaledObject").then(|| ScaledObject::read(object))?;
    let metrics = scaled.unpaused["spec"]["metrics"].as_array()?.iter();
    let ages = metrics.filter_map(|metric| MetricKind::age(metric, object));

    Some(ages.max_by_key(|age| age.seconds())?.to_string())
}

/// The kinds of a ScaledObject's metrics, which only its whole triggers show.
fn metric_kinds(object: &Value) -> Option<String> {
    let scaled = (object["kind"] == "ScaledObject").then(|| ScaledObject::read(object))?;
    let kinds = MetricKind::annotation(&scaled.unpaused, object)?;

    // The rest of a name such as `s0-datadog-...` can be a part of a query. The number of the trigger is enough to find it.
    let by_number = |entry: &str| {
        let mut triggers = scaled.operator.triggers.iter();
        let found = triggers
            .find_map(|it| Some((it.index, entry.strip_prefix(&it.metric)?.strip_prefix('=')?)));
        found.map_or_else(
            || entry.to_owned(),
            |(index, kind)| format!("s{index}-metric={kind}"),
        )
    };
    Some(
        kinds
            .split(',')
            .map(by_number)
            .collect::<Vec<_>>()
            .join(","),
    )
}

/// The error of a trigger can quote its connection string, and other warnings name images and addresses.
fn has_harmless_message(event: &Value) -> bool {
    let reasons = [
        "FailedCreate",
        "FailedBinding",
        "NotTriggerScaleUp",
        "ScalingReplicaSet",
        "KEDAScaleTargetActivated",
        "KEDAScaleTargetDeactivated",
    ];
    event["involvedObject"]["kind"] == "HorizontalPodAutoscaler"
        || reasons.iter().any(|reason| event["reason"] == *reason)
}

/// The rule of [`Keep::Fields`] for one field; `None` if it is dropped.
pub(super) fn rule_for(rules: &[(&str, Keep)], name: &str) -> Option<Keep> {
    let has = |names: &str| {
        names
            .as_bytes()
            .split(|byte| *byte == b' ')
            .any(|one| one == name.as_bytes())
    };
    let found = rules.iter().find(|(names, _)| has(names));
    found.map(|(_, keep)| *keep)
}

impl Keep {
    /// What is left of a value; `None` if it has another form than this rule expects.
    pub(super) fn of(self, value: &Value) -> Option<Value> {
        let each = |fields: &Map<String, Value>, rule: &dyn Fn(&str) -> Option<Self>| {
            let kept = fields
                .iter()
                .filter_map(|(name, value)| Some((name.clone(), rule(name)?.of(value)?)));
            Some(Value::Object(kept.collect()))
        };

        match (self, value) {
            (Self::Whole, _) => Some(value.clone()),
            (Self::EphemeralVolumes, Value::Array(volumes)) => {
                let ephemeral = volumes.iter().filter(|it| it["ephemeral"].is_object());
                let kept: Vec<_> = ephemeral.filter_map(|it| EPHEMERAL.of(it)).collect();
                (!kept.is_empty()).then(|| kept.into())
            }
            (_, Value::Array(items)) => Some(items.iter().filter_map(|it| self.of(it)).collect()),
            (Plain | Selector, Value::String(_) | Value::Number(_) | Value::Bool(_)) => {
                Some(value.clone())
            }
            (Selector, Value::Object(fields)) if !fields.values().all(Value::is_string) => {
                LABEL_SELECTOR.of(value)
            }
            (Pairs | Selector, Value::Object(fields)) => each(fields, &|_| Some(Plain)),
            (Fields(rules), Value::Object(fields)) => each(fields, &|name| rule_for(rules, name)),
            (Self::Hidden, Value::String(_)) => Some("...".into()),
            (Self::PeriodWriter, _) => fields_of_period(value),
            (Self::Trigger, Value::Object(_)) => Some(trigger_without_secrets(value)),
            (Self::Each(keep), Value::Object(fields)) => each(fields, &|_| Some(*keep)),
            (Self::Options, Value::Object(fields)) => each(fields, &|name| {
                let is_simulated =
                    SimulationAnnotation::named(name).is_some_and(|it| it.purpose.is_simulated());
                let is_pause = PAUSES.split_whitespace().any(|pause| pause == name);
                (is_simulated || is_pause || names::is_option(name)).then_some(Plain)
            }),
            (Self::Simulated, Value::Object(fields)) => each(fields, &|name| {
                let is_listed = SimulationAnnotation::named(name)
                    .is_some_and(|it| it.purpose != Purpose::Query);
                (is_listed || decides(name) || name.starts_with(ANNOTATION_PREFIX)).then_some(Plain)
            }),
            (Self::KedaConditions, Value::Object(_))
                if value["reason"] == "ScaledObjectCheckFailed" =>
            {
                Fields(&[("type status reason", Plain)]).of(value)
            }
            (Self::KedaConditions, _) => CONDITION.of(value),
            (Conditions(explained), Value::Object(_)) => {
                let mut kept = CONDITION.of(value)?;
                if value["type"] != explained {
                    kept.as_object_mut()?.remove("message");
                }
                Some(kept)
            }
            _ => None,
        }
    }
}
