//! What KEDA does beside the autoscaler: it scales between 0 and 1, pauses, and falls back to a fixed size.
//!
//! Source: kedacore/keda `apis/keda/v1alpha1` and `pkg/scaling/executor`.

mod change;
mod waking;
mod zero;

use flyball_api::keda::pauses::KedaPauses;
use flyball_core::metric::Aim;
use flyball_manifest::keda::{Concern, ScaledObject};
use serde_json::{Value, json};

use super::Finding;
use super::choice::Obstacle;
use super::subject::{Subject, condition, items, kubectl, quoted, text};
use super::trial::giving;
use crate::change::Next;
use crate::evidence::keda::{is_cron, owner, trigger_index};
use crate::input::gaps::Gap;
use crate::input::served::Answer;
use crate::input::trigger;
use crate::report::cluster_cause::ClusterCause;
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::{count, number};

pub(super) use change::{remove_trigger, set_metrics};
pub(super) use waking::wakes_often;

const PAUSED: &str = "autoscaling.keda.sh/paused";
const PAUSED_REPLICAS: &str = "autoscaling.keda.sh/paused-replicas";
const ONE_WAY: [(&str, &str); 2] = [
    ("autoscaling.keda.sh/paused-scale-out", "scale up"),
    ("autoscaling.keda.sh/paused-scale-in", "scale down"),
];

/// A ScaledObject, as far as it is known.
struct Scaled<'a> {
    /// What the sentences begin with.
    subject: &'a str,
    name: &'a str,
    namespace: &'a str,
    /// Null if it was not read.
    object: &'a Value,
    annotations: &'a Value,
    /// Its HPA, if the input has it.
    autoscaler: Option<&'a Subject<'a>>,
}

/// KEDA and not the autoscaler has set the replica count.
pub(super) fn stopped(subject: &Subject<'_>) -> Option<Finding> {
    let scaled = Scaled::of(subject)?;
    let at_zero = || {
        scaled
            .broken("is at 0 replicas, and KEDA may not wake it")
            .or_else(|| scaled.one_way(&ONE_WAY[..1]))
            .or_else(|| failing(subject))
            .unwrap_or_else(|| scaled.asleep())
    };
    scaled
        .paused()
        .or_else(|| subject.is_at_zero().then(at_zero))
}

/// The autoscaler doesn't get the values of the triggers.
pub(super) fn failing(subject: &Subject<'_>) -> Option<Finding> {
    let scaled = Scaled::of(subject).filter(|_| !subject.lacks_scale())?;
    other_adapter(subject)
        .or_else(|| scaled.fallback())
        .or_else(|| scaled.broken("has a KEDA error"))
}

/// A cluster has only one server of external metrics, so another adapter can displace KEDA's.
pub(super) fn other_adapter(subject: &Subject<'_>) -> Option<Finding> {
    const NAME: &str = "v1beta1.external.metrics.k8s.io";

    owner(subject.hpa)?;
    let service = &subject.object("APIService", NAME)?["spec"]["service"];
    let service = format!(
        "{}/{}",
        text(&service["namespace"]),
        service["name"].as_str()?
    );
    let has_failed = subject.present.metrics.iter().any(|metric| {
        metric.metric.is_external()
            && (metric.failure.is_some() || matches!(metric.answer, Answer::Unavailable(_)))
    });
    if !has_failed || service.contains("keda") {
        return None;
    }

    let text = format!(
        "{} gets no values from KEDA: the external metrics API is served by the Service {service}, which by its name is not KEDA's.",
        subject.name
    );
    let advice = "Only one adapter can serve that API. Turn it off in the other adapter, and install KEDA again. \
                  The HPAs of the other adapter then get no external metrics, so prepare ScaledObjects for them. This shows who has registered it:";
    let next = Next::new(Id::KedaNotServing, advice).run(&[
        "kubectl",
        "get",
        "apiservice",
        NAME,
        "-o",
        "yaml",
    ]);
    let cause = format!(
        "The external metrics API is served by the Service {service}, which by its name is not KEDA's."
    );
    let finding = Finding::new(
        State::Failing,
        "another adapter displaces KEDA",
        text,
        next.clone(),
    );
    Some(finding.of_cluster(Some(ClusterCause::new(cause, next))))
}

/// A pause of scale-downs has no effect while the load needs more than the maximum.
pub(super) fn paused_one_way(subject: &Subject<'_>) -> Option<Finding> {
    let is_full = subject.sync.explanation.state == State::AtMaximum;
    Scaled::of(subject)?.one_way(if is_full { &ONE_WAY[..1] } else { &ONE_WAY })
}

/// KEDA and the HPA fight over an idle workload, because the HPA only stops at 0 replicas.
pub(super) fn idle_above_zero(subject: &Subject<'_>) -> Option<Finding> {
    let scaled = Scaled::of(subject)
        .filter(|scaled| condition(scaled.object, "Active")["status"] == "False")?;
    let min = subject.status.min?;
    let idle = scaled.object["spec"]["idleReplicaCount"]
        .as_i64()
        .filter(|idle| (1..min.into()).contains(idle))?;

    let text = format!(
        "{} has another writer: KEDA sets the replica count to idleReplicaCount {idle}, and the HPA raises it to {min} again.",
        subject.name
    );
    let advice = "Remove idleReplicaCount, because only 0 works there.";
    let next = giving(
        Next::new(Id::KedaIdleAboveZero, advice),
        subject.trial_from(min),
    );
    let next = scaled.set(next, "idleReplicaCount", &Value::Null);
    Some(Finding::new(
        State::Overridden,
        "idleReplicaCount is above 0",
        text,
        next,
    ))
}

/// Why KEDA has not scaled to zero, if the HPA has done its part and no work keeps the pods.
pub(super) fn above_zero(subject: &Subject<'_>) -> Option<Finding> {
    let scaled = Scaled::of(subject).filter(Scaled::may_reach_zero)?;
    let min = subject.status.min?;
    let is_idle = condition(scaled.object, "Active")["status"] == "False";
    let is_lowest = subject.status.current == Some(min)
        && subject.replicas_needed().is_none_or(|needed| needed == min);
    let has_work = subject
        .present
        .metrics
        .iter()
        .any(|one| one.metric.is_external() && one.replicas > Some(min));
    let is_doubted = divided_average(subject).is_some();

    scaled
        .awake()
        .filter(|_| (is_idle && !has_work || is_lowest) && !is_doubted)
}

/// `the redis trigger is at 3 (active above activationListLength 5)`, for the triggers that keep the workload above zero.
pub(crate) fn active_triggers(subject: &Subject<'_>) -> Option<String> {
    Scaled::of(subject)?.active_triggers()
}

/// A trigger that names the wrong queue reads 0, just as one for an empty queue does.
pub(super) fn never_active(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::KedaNeverActive;

    let scaled = Scaled::of(subject)
        .filter(|scaled| was_never_active(scaled.object) && !scaled.may_reach_zero())?;
    let metric = subject.present.metrics.iter().find(|metric| {
        metric.metric.is_external()
            && !is_cron(metric.spec)
            && metric.first.is_some_and(|one| one.usage == 0)
    })?;

    let text = format!(
        "No trigger of ScaledObject {} has ever been active.",
        scaled.name
    );
    let advice = format!(
        "If there is work, check what {} reads: a queue that doesn't exist or a query without a \
         result can also give 0. This shows the triggers:",
        metric.name()
    );
    let said = Statement::new(ID, text).field(scaled.field("triggers"));
    Some(Finding::risk(
        "no trigger was ever active",
        said,
        Some(scaled.describe(Next::new(ID, advice))),
    ))
}

/// Whether a ScaledObject lets KEDA remove all pods.
pub(crate) fn may_reach_zero(object: &Value) -> bool {
    Scaled::alone(object).may_reach_zero()
}

/// Whether a whole ScaledObject from a cluster has no `lastActiveTime`.
pub(crate) fn was_never_active(object: &Value) -> bool {
    object["metadata"]["uid"].is_string()
        && Scaled::alone(object).has_settings()
        && condition(object, "Active")["status"] == "False"
        && object["status"]["lastActiveTime"].is_null()
}

/// The HPA of a manifest has a minimum of at least 1, whatever the ScaledObject has.
pub(super) fn manifest_reaches_zero(subject: &Subject<'_>) -> Option<Finding> {
    let scaled = Scaled::of(subject)
        .filter(|scaled| subject.status.is_manifest() && scaled.may_reach_zero())?;
    let mut text = "KEDA itself scales it to zero while no trigger is active.".to_owned();
    if subject
        .hpa
        .spec
        .metrics
        .iter()
        .any(|metric| metric.external.is_none())
    {
        text += " A cpu trigger can't keep the pods then, and neither can a memory trigger.";
    }
    scaled
        .has_waking_trigger()
        .then(|| Finding::note(Statement::new(Id::KedaActivity, text)))
}

/// The query of a trigger is an average, and the HPA divides it by the replicas once more.
pub(super) fn divided_average(subject: &Subject<'_>) -> Option<Finding> {
    const ID: Id = Id::AverageDividedByPods;

    let scaled = Scaled::of(subject)?;
    subject.present.metrics.iter().find_map(|metric| {
        let index = trigger_index(metric.spec)
            .filter(|index| trigger::is_average(&scaled.object["spec"]["triggers"][index]))?;
        let threshold = metric
            .spec
            .external
            .as_ref()?
            .target
            .average_value
            .as_ref()?;
        let trial = subject.trial_with(
            &metric.target_path(),
            &json!({"type": "Value", "value": threshold}),
        )?;
        if trial.replicas <= subject.replicas_needed()?.max(subject.present.from()) {
            return None;
        }

        let text = format!(
            "The query gives {} and is an average already, but the metricType \
             AverageValue divides it by the {}.",
            number(metric.first?.usage as f64 / 1000.0),
            count(subject.present.from(), "replica")
        );
        let said =
            Statement::new(ID, text).field(scaled.field(&format!("triggers[{index}].metricType")));
        let next = giving(
            Next::new(
                ID,
                "If it is an average over the pods, set metricType: Value.",
            ),
            Some(trial),
        );
        Some(Finding::risk(
            "an average is divided by pods",
            said,
            Some(scaled.set_in_trigger(next, index, &[("metricType", "Value")])),
        ))
    })
}

/// The step for a lag that the number of partitions may cap.
pub(super) fn capped_lag(subject: &Subject<'_>) -> Option<Next> {
    const ID: Id = Id::LagCappedByPartitions;

    let advice = "Look up the real lag of the consumer group. If it is higher, make the pods \
                  faster, because a pod without a partition gets no work. Or add partitions, \
                  which can't be undone and moves keys to other partitions.";
    let is_doubted = subject.sync.explanation.answer.has(ID);
    is_doubted.then(|| Next::new(ID, advice))
}

/// A status shows only the quotient, which people compare with the result of their query.
pub(super) fn division(subject: &Subject<'_>) -> Option<Finding> {
    let is_divided = subject.present.metrics.iter().any(|metric| {
        trigger_index(metric.spec).is_some()
            && matches!(metric.metric.aim(), Aim::AverageValue(_))
            && matches!(metric.answer, Answer::InStatus(_))
    });
    let is_visible = subject.status.current != Some(1)
        && subject.status.figures().any(|figure| figure.value > 0);

    let text = "the HPA shows the value of a trigger divided by the replicas; a query that is an average already needs metricType: Value";
    (is_divided && is_visible && divided_average(subject).is_none() && !subject.lacks(Gap::Sources))
        .then(|| Finding::note(Statement::new(Id::DividedByPods, text)))
}

/// Why a ScaledObject has no autoscaler: KEDA deletes it for a pause, and creates none for a ScaledObject with errors.
pub(crate) fn without_autoscaler(object: &Value) -> Option<Finding> {
    let scaled = Scaled::alone(object);
    scaled
        .paused()
        .or_else(|| scaled.broken("has no autoscaler"))
        .or_else(|| scaled.displaced())
}

/// A ScaledObject in a cluster that has no HPA, and no reason for that. It may be only seconds old.
pub(crate) fn unprocessed(object: &Value) -> Finding {
    let scaled = Scaled::alone(object);
    let text = format!(
        "{} has no autoscaler, and KEDA has reported no error.",
        scaled.name
    );
    let advice = "If that lasts, check that KEDA's operator runs and watches this namespace. This shows what it did:";

    let next = scaled.describe(Next::new(Id::KedaNoAutoscaler, advice));
    Finding::risk("no HPA from KEDA yet", next.statement(text), Some(next))
}

/// What a ScaledObject shows if the input lacks its HPA. `None` for a manifest of which KEDA would make one.
pub(crate) fn alone(object: &Value) -> Option<Finding> {
    let scaled = Scaled::alone(object);
    if items(&object["status"]["conditions"]).next().is_none() {
        return scaled.paused().or_else(|| scaled.refused());
    }

    scaled
        .paused()
        .or_else(|| scaled.fallback())
        .or_else(|| scaled.broken("has a KEDA error"))
        .or_else(|| scaled.one_way(&ONE_WAY))
        .or_else(|| Some(scaled.activity()))
}

impl<'a> Scaled<'a> {
    fn alone(object: &'a Value) -> Self {
        let metadata = &object["metadata"];
        Self {
            subject: text(&metadata["name"]),
            name: text(&metadata["name"]),
            namespace: text(&metadata["namespace"]),
            object,
            annotations: &metadata["annotations"],
            autoscaler: None,
        }
    }

    fn of(subject: &'a Subject<'a>) -> Option<Self> {
        let name = owner(subject.hpa)?;
        let object = subject.object("ScaledObject", name);
        // KEDA copies the annotations to the autoscaler.
        let annotated = object.unwrap_or(subject.raw);
        Some(Self {
            subject: subject.name,
            name,
            namespace: subject.namespace(),
            object: object.unwrap_or(&Value::Null),
            annotations: &annotated["metadata"]["annotations"],
            autoscaler: Some(subject),
        })
    }

    fn title(&self) -> String {
        format!("scaledobject/{}", self.name)
    }

    fn describe(&self, next: Next) -> Next {
        kubectl(next, self.namespace, &["describe", &self.title()])
    }

    fn pauses(&self) -> KedaPauses {
        KedaPauses::read(|name| self.annotations[name].as_str())
    }

    fn resume(&self, annotations: &[&str]) -> Next {
        let removed: Vec<_> = annotations.iter().map(|one| format!("{one}-")).collect();
        let title = self.title();
        let mut words = vec!["annotate", &title];
        words.extend(removed.iter().map(String::as_str));
        let next = Next::new(Id::KedaPaused, "To end the pause:");
        kubectl(next, self.namespace, &words)
    }

    fn paused(&self) -> Option<Finding> {
        let pauses = self.pauses();
        let set = [
            pauses.replicas.as_ref().map(|_| PAUSED_REPLICAS),
            pauses.all.then_some(PAUSED),
        ];
        let set: Vec<_> = set.into_iter().flatten().collect();
        if set.is_empty() {
            return self.paused_by_condition();
        }

        let size = match pauses.replicas.transpose() {
            Ok(size) => size,
            Err(invalid) => {
                let text = format!(
                    "{} has an invalid pause: {PAUSED_REPLICAS} of ScaledObject {} is \
                     {invalid:?}, which is no replica count.",
                    self.subject, self.name
                );
                return Some(Finding::new(
                    State::Failing,
                    "invalid paused-replicas",
                    text,
                    self.resume(&set),
                ));
            }
        };
        if let Some(finding) = super::flagger::paused(self.object).filter(|_| size == Some(0)) {
            return Some(finding);
        }

        let text = format!(
            "{} is paused{}: ScaledObject {} has the annotation {}.",
            self.subject,
            size.map_or_else(String::new, |size| format!(" at a replica count of {size}")),
            self.name,
            set.first()?
        );
        Some(Finding::new(
            State::Off,
            "its ScaledObject is paused",
            text,
            self.resume(&set),
        ))
    }

    /// A table has the condition, but no annotations.
    fn paused_by_condition(&self) -> Option<Finding> {
        // With an HPA and without an annotation, the condition is only out of date.
        let is_stale = self.autoscaler.is_some() && !self.is_row();
        if is_stale
            || condition(self.object, "Paused")["status"] != "True"
            || self.one_way(&ONE_WAY).is_some()
        {
            return None;
        }

        let text = format!(
            "{} is paused: the condition Paused of ScaledObject {} is True.",
            self.subject, self.name
        );
        let advice = format!(
            "Remove each annotation that begins with {PAUSED}. If there is none, the condition is out of date. This shows them:"
        );
        Some(Finding::new(
            State::Off,
            "its ScaledObject is paused",
            text,
            self.describe(Next::new(Id::KedaPaused, advice)),
        ))
    }

    fn one_way(&self, pauses: &[(&str, &str)]) -> Option<Finding> {
        let set = self.pauses();
        let mut pauses = pauses.iter().zip([set.scale_out, set.scale_in]);
        let ((annotation, verb), _) = pauses.find(|(_, is_set)| *is_set)?;
        let Self { subject, name, .. } = self;
        let text = format!(
            "{subject} may not {verb}: ScaledObject {name} has the annotation {annotation}."
        );
        Some(
            Finding::new(
                State::Off,
                format!("paused: may not {verb}"),
                text,
                self.resume(&[annotation]),
            )
            .with_obstacle(set.scale_out.then_some(Obstacle::Overruled)),
        )
    }

    fn broken(&self, effect: &str) -> Option<Finding> {
        let ready = condition(self.object, "Ready");
        if ready["status"] != "False" && ready["reason"] != "PartialTriggerError" {
            return None;
        }
        let Self { subject, name, .. } = self;
        let why = quoted(self.error().unwrap_or_else(|| &ready["message"]));
        let text = format!("{subject} {effect}: ScaledObject {name} is not ready{why}.");
        Some(Finding::new(
            State::Failing,
            "its ScaledObject is not ready",
            text,
            self.see_events(Id::KedaNotReady),
        ))
    }

    fn fallback(&self) -> Option<Finding> {
        let Self { subject, name, .. } = self;
        if condition(self.object, "Fallback")["status"] != "True" {
            return None;
        }

        let why = self.error().map_or_default(quoted);
        let text = format!(
            "{subject} uses its fallback: a trigger of ScaledObject {name} fails{why}, and KEDA reports the value for spec.fallback."
        );
        Some(Finding::new(
            State::Failing,
            "a trigger fails; uses fallback",
            text,
            self.see_events(Id::KedaFallback),
        ))
    }

    /// KEDA finds an HPA only by its name. If two ScaledObjects have the same, the last one to write it becomes its owner.
    fn displaced(&self) -> Option<Finding> {
        let hpa = self.object["status"]["hpaName"].as_str()?;

        let text = format!(
            "{} has no autoscaler: its HPA {hpa} has another owner, or was deleted.",
            self.name
        );
        let advice = "If another ScaledObject has the same horizontalPodAutoscalerConfig.name, \
                      give each its own, and create both again. This shows the names:";
        let columns = "custom-columns=NAME:.metadata.name,HPA:.status.hpaName";
        let next = kubectl(
            Next::new(Id::KedaHpaTaken, advice),
            self.namespace,
            &["get", "scaledobjects", "-o", columns],
        );
        Some(Finding::new(
            State::Failing,
            "its HPA is taken or deleted",
            text,
            next,
        ))
    }

    /// All reasons for which KEDA would refuse the manifest.
    fn refused(&self) -> Option<Finding> {
        let read = ScaledObject::read(self.object);
        let reasons: Vec<_> = read
            .about(Concern::Refused)
            .map(|one| one.message.as_str())
            .collect();
        let advice: Vec<_> = read
            .about(Concern::Refused)
            .map(|one| format!("For {}, {}.", one.field, one.advice))
            .collect();

        let text = format!(
            "{} scales nothing, because KEDA refuses the ScaledObject: {}.",
            self.name,
            reasons.join("; ")
        );
        (!reasons.is_empty()).then(|| {
            Finding::new(
                State::Failing,
                "refused by KEDA",
                text,
                Next::new(Id::KedaRefuses, advice.join(" ")),
            )
        })
    }

    /// The newest error of a trigger. The condition Ready only says that there is one.
    fn error(&self) -> Option<&'a Value> {
        let is_error =
            |event: &Value| event["reason"] == "KEDAScalerFailed" && event["message"].is_string();
        Some(
            &self
                .autoscaler?
                .event("ScaledObject", self.name, is_error)?["message"],
        )
    }

    fn see_events(&self, id: Id) -> Next {
        let advice = match self.error() {
            Some(_) => {
                "Correct the trigger, or repair the service that it queries. This shows the triggers and all errors:"
            }
            None => "Correct the cause of the error. This shows the ScaledObject:",
        };
        self.describe(Next::new(id, advice))
    }

    fn field(&self, path: &str) -> String {
        format!("ScaledObject/{} spec.{path}", self.name)
    }
}
