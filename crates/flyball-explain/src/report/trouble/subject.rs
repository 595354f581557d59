//! The autoscaler with the objects around it, as the checks read them, and how kubectl names them. It judges nothing.

use flyball_api::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerCondition};
use flyball_api::autoscaling::zero::reports_scaling_disabled;
pub(crate) use flyball_api::json::{items, text};
use flyball_api::metric_kind::kind::MetricKind;
use flyball_api::time;
use flyball_core::behavior::bounds::Limit;
use flyball_core::time::{Instant, Span};
use flyball_hpa::reading::group_of;
use flyball_manifest::change::owner::ControllingOwner;
use flyball_manifest::change::patch::Patch;
use flyball_manifest::field::pointer;
use flyball_text::command_line::patch_argument;
use serde_json::{Value, json};

use super::trial::{giving, refused};
use crate::change::Next;
use crate::evidence::events::Event;
use crate::evidence::keda;
use crate::evidence::onset;
use crate::evidence::status::Status;
use crate::input::edit::last_edit;
use crate::input::gaps::{Gap, Gaps};
use crate::report::symptoms::Symptoms;
use crate::report::symptoms::lasting::Lasting;
use crate::report::{Case, Report};
use crate::view::{MetricView, View};

pub(crate) struct Subject<'a> {
    pub(crate) case: &'a Case<'a>,
    /// The report about the sync alone.
    pub(crate) sync: &'a Report,
    /// A decision on the present values. Its metrics and its recommendation are valid whatever the history is.
    pub(crate) present: &'a View<'a>,
    pub(crate) status: Status<'a>,
    pub(crate) hpa: &'a HorizontalPodAutoscaler,
    pub(crate) name: &'a str,
    /// The autoscaler as it was read.
    pub(crate) raw: &'a Value,
    pub(crate) symptoms: Symptoms<'a>,
    /// When the objects were read. Files may be newer than this, so ages are never too high.
    now: Option<Instant>,
}

impl<'a> Subject<'a> {
    pub(crate) fn new(case: &'a Case<'a>, sync: &'a Report, present: &'a View<'a>) -> Self {
        let hpa = &case.situation.hpa;
        let mut subject = Self {
            case,
            sync,
            present,
            status: Status::new(hpa, &case.situation.controller.settings),
            hpa,
            name: &hpa.metadata.name,
            raw: &Value::Null,
            symptoms: Symptoms::default(),
            now: Some(case.situation.now).filter(|now| *now != Instant::default()),
        };
        let raw = subject.object("HorizontalPodAutoscaler", subject.name);
        subject.raw = raw.unwrap_or(&Value::Null);
        subject.symptoms = Symptoms::of(&subject);
        subject.symptoms.lasting = Lasting::of(&subject);
        subject
    }

    /// The objects of a kind in the namespace of the autoscaler.
    pub(crate) fn objects(&self, kind: &'a str) -> impl Iterator<Item = &'a Value> + use<'a> {
        let namespace = &self.hpa.metadata.namespace;
        let found = self.case.bundle.in_namespace(kind, namespace, None);
        found.into_iter()
    }

    pub(crate) fn object(&self, kind: &'a str, name: &str) -> Option<&'a Value> {
        let namespace = &self.hpa.metadata.namespace;
        let found = self.case.bundle.in_namespace(kind, namespace, Some(name));
        found.first().copied()
    }

    pub(crate) fn is_twin(&self) -> bool {
        text(&self.raw["apiVersion"]).starts_with("autoscaling.flyball.dev/")
    }

    /// Whether a pasted text has left this out.
    pub(crate) fn lacks(&self, gap: Gap) -> bool {
        Gaps::of(self.hpa).has(gap)
    }

    /// The decision that steps rest on. At the maximum, it doesn't matter that a paste lacks the tolerance.
    pub(crate) fn view(&self) -> Option<&'a View<'a>> {
        let status = &self.status;
        let is_certain = status.gaps.lacks_only_tolerance()
            && status.has_all_figures()
            && status.limit() == Some(Limit::Max);
        self.case
            .view
            .or_else(|| is_certain.then_some(self.present))
    }

    pub(crate) fn kind_of(&self, metric: &MetricView<'_>) -> MetricKind {
        let manifest = match self.scaled_object() {
            Value::Null => self.raw,
            scaled_object => scaled_object,
        };
        MetricKind::of(&json!(metric.spec), manifest)
    }

    /// The condition of this type, if it is False.
    pub(crate) fn failed(&self, kind: &str) -> Option<&'a HorizontalPodAutoscalerCondition> {
        let mut conditions = self.hpa.status.conditions.iter();
        conditions.find(|one| one.r#type == kind && one.status == "False")
    }

    pub(crate) fn has_reason(&self, reason: &str) -> bool {
        let mut conditions = self.hpa.status.conditions.iter();
        conditions.any(|one| one.reason == reason)
    }

    /// Whether the target was looked for, and not found.
    pub(crate) fn is_target_missing(&self) -> bool {
        let situation = self.case.situation;
        situation.scale.is_err() && !situation.around.lacks_targets
    }

    /// Whether the target can't be read. The rest of the status is then left over from an earlier sync.
    pub(crate) fn lacks_scale(&self) -> bool {
        self.is_target_missing() || self.has_reason("FailedGetScale")
    }

    /// Whether the target has 0 replicas.
    pub(crate) fn is_at_zero(&self) -> bool {
        let situation = self.case.situation;
        match &situation.scale {
            Ok(scale) if !situation.around.lacks_targets => scale.spec.replicas == 0,
            _ => reports_scaling_disabled(&self.hpa.status) && !self.lacks_scale(),
        }
    }

    /// The newest event about an object that is `wanted`.
    pub(crate) fn event(
        &self,
        kind: &str,
        name: &str,
        wanted: impl Fn(&Value) -> bool,
    ) -> Option<&'a Value> {
        let events = self
            .case
            .bundle
            .events_about(&self.hpa.metadata.namespace, name);
        let events =
            events.filter(|event| event["involvedObject"]["kind"] == kind && wanted(event));
        events.max_by_key(|event| {
            let times = [
                &event["lastTimestamp"],
                &event["eventTime"],
                &event["series"]["lastObservedTime"],
            ];
            times.into_iter().map(text).max()
        })
    }

    /// The events of the last hour about an object, the newest first.
    pub(crate) fn events_of(&self, kind: &str, name: &str) -> Vec<Event<'a>> {
        let all = self
            .case
            .bundle
            .events_about(&self.hpa.metadata.namespace, name);
        Event::recent(all, kind, self.case.situation.now)
    }

    /// The same for the autoscaler and its ScaledObject.
    pub(crate) fn own_events(&self) -> Vec<Event<'a>> {
        let mut events = self.events_of("HorizontalPodAutoscaler", self.name);
        if let Some(owner) = keda::owner(self.hpa) {
            events.extend(self.events_of("ScaledObject", owner));
        }
        events.sort_by_key(|event| event.age);
        events
    }

    /// Its ScaledObject; null if it has none, or if that was not read.
    pub(crate) fn scaled_object(&self) -> &'a Value {
        let object = keda::owner(self.hpa).and_then(|name| self.object("ScaledObject", name));
        object.unwrap_or(&Value::Null)
    }

    /// When the objects were read, if that is known.
    pub(crate) const fn now(&self) -> Option<Instant> {
        self.now
    }

    /// How long ago a timestamp of an object was.
    pub(crate) fn age(&self, timestamp: &Value) -> Option<Span> {
        Some(self.now?.since(Instant(time::parse(timestamp.as_str()?)?)))
    }

    /// How long ago a pod was created.
    pub(crate) fn age_of_pod(&self, name: &str) -> Option<Span> {
        self.age(&self.object("Pod", name)?["metadata"]["creationTimestamp"])
    }

    pub(crate) fn time_since(&self, at: Option<Instant>) -> Option<Span> {
        Some(self.now?.since(at?))
    }

    /// For how long the autoscaler has failed. Each refused write renews the time of its condition, so only the events show the first.
    pub(crate) fn age_of_failure(&self) -> Option<Span> {
        let age = self.time_since(onset::of_failure(self.hpa))?;
        let mut refusals = self.events_of("HorizontalPodAutoscaler", self.name);
        refusals.retain(|it| it.reason == "FailedRescale" && self.has_reason("FailedUpdateScale"));

        refusals.first().and_then(|it| it.first_age).max(Some(age))
    }

    /// How long ago the autoscaler was created or last edited.
    pub(crate) fn age_of_edit(&self) -> Option<Span> {
        Some(self.now?.since(Instant(last_edit(self.hpa)?.millis())))
    }

    /// The kind of the target for kubectl: `deployment`, `rollout.argoproj.io`.
    pub(crate) fn target_kind(&self) -> String {
        let target = &self.hpa.spec.scale_target_ref;
        match group_of(&target.api_version).unwrap_or_default() {
            "" | "apps" | "extensions" => target.kind.to_lowercase(),
            group => format!("{}.{group}", target.kind.to_lowercase()),
        }
    }

    /// Whether `kubectl set` knows the kind of the target.
    pub(crate) fn has_apps_target(&self) -> bool {
        matches!(&*self.target_kind(), "deployment" | "statefulset")
    }

    /// The target for kubectl: `deployment/web`.
    pub(crate) fn target(&self) -> String {
        let name = &self.hpa.spec.scale_target_ref.name;
        format!("{}/{name}", self.target_kind())
    }

    /// The autoscaler for kubectl: `hpa/web`.
    pub(crate) fn itself(&self) -> String {
        let kind = if self.is_twin() { "fhpa" } else { "hpa" };
        if self.lacks(Gap::Name) {
            return kind.to_owned();
        }
        format!("{kind}/{}", self.name)
    }

    /// The namespace; empty if the input doesn't name it.
    pub(crate) fn namespace(&self) -> &'a str {
        if self.lacks(Gap::Namespace) {
            return "";
        }
        text(&self.raw["metadata"]["namespace"])
    }

    /// The step with a command of kubectl in the namespace of the autoscaler.
    pub(crate) fn kubectl(&self, next: Next, words: &[&str]) -> Next {
        kubectl(next, self.namespace(), words)
    }

    /// The name of a field for people, and a step that sets it: in the ScaledObject, if there is one.
    pub(crate) fn set(&self, field: &str, value: Value, next: impl FnOnce(&str) -> Next) -> Next {
        self.set_with(json!({}), field, value, next)
    }

    /// The same, with a command that also applies `patch`.
    pub(crate) fn set_with(
        &self,
        patch: Value,
        field: &str,
        value: Value,
        next: impl FnOnce(&str) -> Next,
    ) -> Next {
        let is_valid = self.spec_with(field, &value).is_some();
        let next = self.set_unchecked(patch, field, value, next);

        if is_valid {
            next
        } else {
            refused(&next, &self.editable_field(field).1)
        }
    }

    /// The same for a value that may only be valid together with `patch`.
    pub(super) fn set_unchecked(
        &self,
        mut patch: Value,
        field: &str,
        value: Value,
        next: impl FnOnce(&str) -> Next,
    ) -> Next {
        let (object, field) = self.editable_field(field);
        *field
            .split('.')
            .fold(&mut patch, |outer, key| &mut outer[key]) = value;
        let next = next(field.trim_start_matches("spec."));

        if self.lacks(Gap::Name) {
            return next;
        }
        self::patch(next, self.namespace(), &object, &Patch::Merge(patch))
    }

    /// The object and the field in which people write a field of the autoscaler.
    fn editable_field(&self, field: &str) -> (String, String) {
        match keda::owner(self.hpa).zip(keda::metrics(self.hpa, self.scaled_object()).path(field)) {
            Some((owner, field)) => (format!("scaledobject/{owner}"), field),
            None => (self.itself(), field.to_owned()),
        }
    }

    /// The step with its result, and with a command that replaces a field of a metric.
    pub(crate) fn replace(&self, next: Next, field: &str, value: &Value) -> Next {
        let Some(spec) = self.spec_with(field, value) else {
            return refused(&next, field);
        };

        let next = giving(next, self.trial_with(field, value));
        if keda::owner(self.hpa).is_some() {
            return super::keda::set_metrics(self, &next, &spec.metrics).unwrap_or(next);
        }
        self.patch_metrics(
            next,
            vec![json!({"op": "replace", "path": pointer(field), "value": value})],
        )
    }

    /// The step with a command for the operations of a JSON patch. Without one if KEDA makes the metrics, or if their
    /// positions are not certain.
    pub(crate) fn patch_metrics(&self, next: Next, operations: Vec<Value>) -> Next {
        if keda::owner(self.hpa).is_some() || self.lacks(Gap::Name) || self.lacks(Gap::Metrics) {
            return next;
        }
        let operations = Patch::Json(operations.into());
        patch(next, self.namespace(), &self.itself(), &operations)
    }

    /// The step with a command that scales the target.
    pub(crate) fn scale(&self, next: Next, replicas: i32) -> Next {
        self.kubectl(
            next,
            &["scale", &self.target(), &format!("--replicas={replicas}")],
        )
    }

    /// An object that a step names, such as `hpa/web`.
    pub(super) fn named(&self, object: &str) -> Option<&'a Value> {
        match object.split_once('/')? {
            _ if object == self.itself() => Some(self.raw),
            _ if object == self.target() => self.workload(),
            ("scaledobject", _) => Some(self.scaled_object()),
            ("resourcequota", name) => self.object("ResourceQuota", name),
            _ => None,
        }
    }

    /// Who controls such an object.
    pub(crate) fn owner_of(&self, object: &str) -> Option<ControllingOwner<'a>> {
        ControllingOwner::of(self.named(object)?)
    }

    /// The step without its command, if an operator can undo that.
    pub(super) fn through_owner(&self, next: &Next) -> Option<Next> {
        let object = next.changed_object.as_ref()?;
        let owner = self.owner_of(object)?;

        Some(next.instead(&next.text).and(&owner.advice(object)))
    }

    /// The object in which people write the settings, for kubectl.
    pub(crate) fn editable(&self) -> String {
        keda::owner(self.hpa).map_or_else(|| self.itself(), |owner| format!("scaledobject/{owner}"))
    }

    /// The target as it was read.
    pub(crate) fn workload(&self) -> Option<&'a Value> {
        let target = &self.hpa.spec.scale_target_ref;
        self.object(&target.kind, &target.name)
    }
}

/// The step with a command of kubectl; without a namespace, that of the context counts.
pub(crate) fn kubectl(mut next: Next, namespace: &str, words: &[&str]) -> Next {
    if let ["patch" | "scale" | "edit", object, ..]
    | ["set", _, object, ..]
    | ["rollout", "undo", object, ..] = words
    {
        next.changed_object = Some((*object).to_owned());
    }

    let flag = ["-n", namespace];
    let flag = if namespace.is_empty() { &[][..] } else { &flag };
    next.run(&[&["kubectl"], flag, words].concat())
}

/// The step with a command that patches an object.
pub(crate) fn patch(next: Next, namespace: &str, object: &str, patch: &Patch) -> Next {
    let value = patch_argument(patch.value());
    kubectl(
        next,
        namespace,
        &["patch", object, patch.flag(), "-p", &value],
    )
}

/// The condition of this type in the status of an object; null if there is none.
pub(crate) fn condition<'v>(object: &'v Value, kind: &str) -> &'v Value {
    let mut conditions = items(&object["status"]["conditions"]);
    conditions
        .find(|one| one["type"] == kind)
        .unwrap_or(&Value::Null)
}

/// A message in brackets, with a space in front; nothing if there is none.
pub(crate) fn quoted(message: &Value) -> String {
    match text(message).trim().replace('\n', " ").as_str() {
        "" => String::new(),
        message => format!(" (\"{message}\")"),
    }
}
