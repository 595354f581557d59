//! Why a workload is still at zero, or not at zero. KEDA's operator decides that, and not the HPA.
//!
//! Source: kedacore/keda `pkg/scaling/executor/scale_scaledobjects.go`.

use flyball_core::time::Span;
use flyball_manifest::keda::ScaledObject;
use flyball_manifest::keda::scalers::Activation;
use serde_json::{Value, json};

use super::Scaled;
use crate::change::Next;
use crate::evidence::keda::trigger_index;
use crate::input::served::Answer;
use crate::report::symptoms::busy::PodUsage;
use crate::report::trouble::Finding;
use crate::report::trouble::subject::{condition, items, kubectl, text};
use crate::report::trouble::trial::{Trial, giving};
use crate::state::State;
use crate::statement::{Id, Statement};
use crate::words::{list, number, rounded, span};

const FORCED: &str = "autoscaling.keda.sh/force-activation";
/// KEDA's default `cooldownPeriod` in seconds.
pub(super) const COOLDOWN: i64 = 300;
/// KEDA's default `pollingInterval` in seconds.
const POLLING: i64 = 30;

/// A trigger that can wake the workload.
struct Trigger<'a> {
    index: usize,
    kind: &'a str,
    activation: Option<Activation>,
    /// Its present value in thousandths.
    value: Option<i64>,
    is_active: Option<bool>,
}

impl Trigger<'_> {
    /// `the redis trigger is at 3 (active above activationListLength 5)`.
    fn clause(&self) -> String {
        let show = |milli: i64| number(milli as f64 / 1000.0);
        let state = match (
            self.value.filter(|_| self.activation.is_some()),
            self.is_active,
        ) {
            (Some(value), _) => format!("is at {}", show(value)),
            (None, Some(true)) => "is active".to_owned(),
            (None, Some(false)) => "is not active".to_owned(),
            (None, None) => "has a value that is not shown".to_owned(),
        };
        let threshold = self
            .activation
            .map(|one| format!(" (active above {} {})", one.field, show(one.milli)));
        format!(
            "the {} trigger {state}{}",
            self.kind,
            threshold.unwrap_or_default()
        )
    }

    fn is_below_activation(&self) -> bool {
        self.value
            .zip(self.activation)
            .is_some_and(|(value, activation)| (1..=activation.milli).contains(&value))
    }
}

impl Scaled<'_> {
    pub(super) fn may_reach_zero(&self) -> bool {
        let operator = ScaledObject::read(self.object).operator;
        self.object["spec"].is_object() && operator.idle.unwrap_or(operator.min) == 0
    }

    /// Why the workload is at 0 replicas.
    pub(super) fn asleep(&self) -> Finding {
        const ID: Id = Id::KedaAsleep;

        let Self { subject, name, .. } = self;
        if self.has_settings() && !self.may_reach_zero() {
            let text = format!(
                "{subject} is at 0 replicas, but with the minimum of ScaledObject {name}, KEDA doesn't set that."
            );
            let advice = "If KEDA has not restored the minimum after its next poll, check that its operator runs. If the zero returns, \
                look for another writer, such as a downscaler or a deploy. This shows KEDA's events:";
            let next = self.describe(Next::new(ID, advice));
            return Finding::new(State::Unknown, "at zero, below its minimum", text, next);
        }

        let triggers = self.triggers();
        let mut details = self.details(&triggers);
        if triggers.len() < items(&self.object["spec"]["triggers"]).count() {
            details += " A cpu or memory trigger neither wakes it nor keeps it awake.";
        }
        let is_due = triggers.iter().any(|one| one.is_active == Some(true));
        let is_failing = self
            .autoscaler
            .is_some_and(|it| !it.symptoms.failing.is_empty());
        if condition(self.object, "Active")["status"] != "False" || is_due || is_failing {
            let text = format!(
                "{subject} is at 0 replicas, where KEDA decides: it wakes the target when a trigger of ScaledObject {name} is active.{details}"
            );
            let advice = if is_due {
                "KEDA notices that at its next poll. If it doesn't, check that its operator runs. This shows pollingInterval:"
            } else {
                "The conditions Ready and Active show whether it will:"
            };
            return Finding::new(
                State::Unknown,
                "at zero; KEDA may wake it",
                text,
                self.describe(Next::new(ID, advice)),
            );
        }

        let text = format!(
            "{subject} is asleep: KEDA keeps the target at 0 replicas until a trigger of ScaledObject {name} is active.{details}"
        );
        if let Some(waiting) = triggers.iter().find(|one| one.is_below_activation()) {
            let next = Next::new(
                Id::KedaBelowActivation,
                "If this work should not wait, set the activation threshold to 0.",
            );
            let said = Statement::of(&[ID, Id::KedaBelowActivation], text);
            let next = giving(next, self.trial_when_awake());
            return Finding::risk(
                "work waits below activation",
                said,
                self.without_activation(next, waiting),
            );
        }

        let step = |change| {
            let advice = format!("Nothing, if there is no work. To keep it awake, {change}.");
            giving(Next::new(ID, advice), self.trial_when_awake())
        };
        let next = if self.object["spec"]["idleReplicaCount"].is_null() {
            self.set(
                step("set minReplicaCount to 1"),
                "minReplicaCount",
                &json!(1),
            )
        } else {
            self.set(
                step("remove idleReplicaCount"),
                "idleReplicaCount",
                &Value::Null,
            )
        };
        Finding::advice(text, next)
    }

    /// Why a workload that may have 0 replicas has more.
    pub(super) fn awake(&self) -> Option<Finding> {
        let Self { subject, name, .. } = self;
        if ScaledObject::read(self.object).operator.is_forced {
            let text = format!(
                "{subject} does not scale to zero: ScaledObject {name} has the annotation {FORCED}."
            );
            let words = ["annotate", &self.title(), &format!("{FORCED}-")];
            let next = kubectl(
                Next::new(Id::KedaForced, "To let the triggers decide:").leading_to(0),
                self.namespace,
                &words,
            );
            return Some(Finding::advice(text, next));
        }

        match text(&condition(self.object, "Active")["status"]) {
            "True" => self.always_active(),
            "False" => Some(self.cooling_down()),
            _ => None,
        }
    }

    /// The answer if the replica count is not known.
    pub(super) fn activity(&self) -> Finding {
        let name = self.name;
        let active = condition(self.object, "Active");
        let is_awake = active["status"] == "True" || active["reason"] == "ScalerCooldown";
        let awake = (is_awake && self.may_reach_zero()).then(|| {
            let said = self.awake().and_then(|awake| awake.said);
            said.unwrap_or_else(|| self.active())
        });

        let said = awake.unwrap_or_else(|| {
            let text = if !self.may_reach_zero() {
                let unless = if self.is_row() {
                    ", unless it has idleReplicaCount"
                } else {
                    ""
                };
                let inactive = if active["status"] == "False" {
                    " No trigger is active, but that only matters for zero: the HPA still scales."
                } else {
                    ""
                };
                format!(
                    "{name} does not scale to zero{unless}: minReplicaCount is {}.{inactive}",
                    self.object["spec"]["minReplicaCount"]
                )
            } else if active["status"] == "False" {
                let details = self.details(&self.triggers());
                format!(
                    "{name} has no active trigger: after cooldownPeriod, KEDA keeps the \
                     target at 0 replicas until a value is above its activation \
                     threshold.{details}"
                )
            } else {
                format!("{name} has a status that doesn't say whether a trigger is active.")
            };
            Statement::new(Id::KedaActivity, text)
        });

        let advice = "The HPA has the values, and decides above zero. Give the output of this command \
            to `flyball explain -f -`.";
        let next = kubectl(
            Next::new(Id::SeeMore, advice),
            self.namespace,
            &["get", "scaledobjects,hpa", "-o", "yaml"],
        );
        Finding::of(
            State::Unknown,
            "its HPA is not in the input",
            said,
            Some(next),
        )
    }

    fn always_active(&self) -> Option<Finding> {
        if self.has_waking_trigger() || !self.object["spec"]["triggers"][0].is_object() {
            return None;
        }

        let Self { subject, name, .. } = self;
        let text = format!(
            "{subject} does not scale to zero: ScaledObject {name} has only cpu or memory triggers, which are always active."
        );
        let advice = "Add a trigger that has a value without pods, such as the length of a queue.";
        Some(Finding::advice(text, Next::new(Id::KedaActive, advice)))
    }

    fn active(&self) -> Statement {
        let Self { subject, name, .. } = self;
        let mut triggers = self.triggers();
        triggers.retain(|one| one.is_active != Some(false));

        let text = format!(
            "{subject} does not scale to zero while a trigger of ScaledObject {name} is active.{}",
            self.details(&triggers)
        );
        Statement::new(Id::KedaActive, text)
    }

    pub(super) fn active_triggers(&self) -> Option<String> {
        if self.has_formula() {
            let threshold = self.activation_target();
            return Some(format!(
                "its formula is active above activationTarget {threshold}"
            ));
        }

        let triggers = self.triggers();
        let active = triggers.iter().filter(|one| one.is_active == Some(true));
        let clauses: Vec<_> = active.map(Trigger::clause).collect();
        (!clauses.is_empty()).then(|| list(&clauses))
    }

    fn cooling_down(&self) -> Finding {
        const ID: Id = Id::KedaCooldown;

        let spec = &self.object["spec"];
        let last_active = &self.object["status"]["lastActiveTime"];
        let is_initial = last_active.is_null() && spec["initialCooldownPeriod"].as_i64() > Some(0);
        let (field, since) = if is_initial {
            (
                "initialCooldownPeriod",
                &self.object["metadata"]["creationTimestamp"],
            )
        } else {
            ("cooldownPeriod", last_active)
        };

        let seconds = spec[field]
            .as_i64()
            .or_else(|| self.has_settings().then_some(COOLDOWN));
        let period = seconds.map(|seconds| Span(seconds.saturating_mul(1000)));
        let passed = self.autoscaler.and_then(|subject| subject.age(since));
        if period.zip(passed).is_some_and(|(period, passed)| {
            self.is_overdue(Span(passed.0.saturating_sub(period.0)))
        }) {
            let text = format!(
                "{} is not at 0 replicas, although no trigger is active and {field} is over.",
                self.subject
            );
            let next = self.describe(Next::new(
                Id::KedaOverdue,
                "Check that KEDA's operator runs, and that nothing else sets the replicas. \
                 This shows what KEDA did:",
            ));
            return Finding::risk(
                "not at zero after the cooldown",
                next.statement(text),
                Some(next),
            );
        }

        let length = match (period, passed) {
            (Some(period), Some(passed)) => {
                format!(" ({}, which began {} ago)", span(period), rounded(passed))
            }
            (Some(period), None) => format!(" ({})", span(period)),
            (None, _) => String::new(),
        };

        let pods = match self.autoscaler.map(|subject| subject.present.from()) {
            Some(1) => "the last pod",
            _ => "all pods at once",
        };
        let begin = match self.autoscaler {
            Some(_) => "No".to_owned(),
            None => format!("{} is not at 0 replicas yet: no", self.subject),
        };
        let text = format!(
            "{begin} trigger is active, and KEDA waits for {field}{length} before it removes {pods}."
        );

        // Pods that are fully busy are a symptom, which has its own step.
        let has_symptom = self.autoscaler.is_some_and(|it| it.symptoms.busy.is_some());
        let next = self.unnoticed_work().filter(|_| !has_symptom).map(|pod| {
            let advice = format!(
                "{} still uses {}m of CPU. If it works on a job, let the trigger count the jobs in \
                 progress, or make {field} longer than a job.",
                pod.pod, pod.used
            );
            Next::new(ID, advice)
        });
        Finding::note_with_step(Statement::new(ID, text).field(self.field(field)), next)
    }

    /// A pod that uses half of its CPU request or more, although no trigger is active.
    pub(super) fn unnoticed_work(&self) -> Option<PodUsage<'_>> {
        let is_inactive = condition(self.object, "Active")["status"] == "False";
        let subject = self.autoscaler.filter(|_| is_inactive)?;

        subject
            .symptoms
            .usage
            .iter()
            .copied()
            .find(PodUsage::has_work)
    }

    /// Whether KEDA has had two polls and the HPA a sync in this time.
    fn is_overdue(&self, time: Span) -> bool {
        let polling = self.object["spec"]["pollingInterval"]
            .as_i64()
            .unwrap_or(POLLING);
        time.whole_seconds() / 2 > polling.max(POLLING)
    }

    /// Whether it is from a row of `kubectl get`.
    pub(super) fn is_row(&self) -> bool {
        self.object["spec"]["triggers"].is_null()
    }

    /// Whether a setting that is absent has its default. Rows and older bundles have neither the cooldown nor thresholds.
    pub(super) fn has_settings(&self) -> bool {
        items(&self.object["spec"]["triggers"]).any(|one| {
            one["metadata"].as_object().is_some_and(|fields| {
                fields.len() != 1 || !fields.contains_key("excludePersistentLag")
            })
        })
    }

    pub(super) fn has_waking_trigger(&self) -> bool {
        !self.triggers().is_empty()
    }

    fn has_formula(&self) -> bool {
        self.object["spec"]["advanced"]["scalingModifiers"]["target"]
            .as_str()
            .is_some_and(|target| !target.is_empty())
    }

    fn activation_target(&self) -> &str {
        let modifiers = &self.object["spec"]["advanced"]["scalingModifiers"];
        modifiers["activationTarget"].as_str().unwrap_or("0")
    }

    fn triggers(&self) -> Vec<Trigger<'_>> {
        let all = items(&self.object["spec"]["triggers"]).enumerate();
        let waking = all.filter(|(_, one)| !["cpu", "memory"].contains(&text(&one["type"])));
        let triggers = waking.map(|(index, one)| {
            let activation = Activation::of(one).filter(|_| self.has_settings());
            let value = self.value(index);
            let by_value = value
                .zip(activation)
                .map(|(value, activation)| value > activation.milli);
            Trigger {
                index,
                kind: text(&one["type"]),
                activation,
                value,
                is_active: by_value.or_else(|| self.reported_activity(index)),
            }
        });
        triggers.collect()
    }

    /// Only newer releases of KEDA report it for each trigger.
    fn reported_activity(&self, index: usize) -> Option<bool> {
        let mut all = self.object["status"]["triggersActivity"]
            .as_object()?
            .iter();
        let (_, own) = all.find(|(metric, _)| metric.starts_with(&format!("s{index}-")))?;
        Some(own["isActive"] == true)
    }

    fn value(&self, index: usize) -> Option<i64> {
        let mut metrics = self.autoscaler?.present.metrics.iter();
        let metric = metrics.find(|metric| trigger_index(metric.spec) == Some(index))?;
        match &metric.answer {
            Answer::External(series) => series
                .iter()
                .map(|one| one.value)
                .reduce(i64::saturating_add),
            _ => Some(metric.first?.usage),
        }
    }

    /// A sentence about the triggers, with a space in front; empty if nothing is known about them.
    fn details(&self, triggers: &[Trigger<'_>]) -> String {
        if self.has_formula() {
            let threshold = self.activation_target();
            return format!(
                " That is so while its formula gives more than activationTarget {threshold}."
            );
        }

        let known = triggers
            .iter()
            .filter(|one| one.activation.is_some() || one.is_active.is_some());
        let (measured, reported): (Vec<_>, Vec<_>) =
            known.partition(|one| one.value.is_some() && one.activation.is_some());

        let sentence = |begin: &str, triggers: Vec<&Trigger<'_>>| {
            let clauses: Vec<_> = triggers.into_iter().map(Trigger::clause).collect();
            (!clauses.is_empty()).then(|| format!(" {begin} {}.", list(&clauses)))
        };
        let sentences = [
            sentence("Now", measured),
            sentence("In KEDA's last status,", reported),
        ];
        sentences.into_iter().flatten().collect()
    }

    fn without_activation(&self, next: Next, trigger: &Trigger<'_>) -> Option<Next> {
        let path = format!("metadata.{}", trigger.activation?.field);
        Some(self.set_in_trigger(next, trigger.index, &[(&path, "0")]))
    }

    /// What the HPA decides after KEDA has started the first pods.
    fn trial_when_awake(&self) -> Option<Trial> {
        let subject = self.autoscaler?;
        subject.trial_from(subject.status.min?)
    }
}
