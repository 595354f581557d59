//! Answers "why not more?" and "why not fewer?" if no rule has a finding: the value at which each happens, and a step that lasts.

use std::cmp::Ordering;

use flyball_api::pod::availability::Availability;
use flyball_core::behavior::stabilize::Held;
use flyball_core::metric::Aim;
use flyball_core::policy::SelectPolicy;
use serde_json::Value;

use super::{Fact, meaning};
use crate::change::proviso;
use crate::change::threshold::{Threshold, recommendation, step};
use crate::evidence::keda;
use crate::evidence::pace::Pace;
use crate::input::gaps::Gap;
use crate::input::situation::leaves_scale_down;
use crate::report::symptoms::mismatch::Mismatch;
use crate::report::trouble::keda::{active_triggers, may_reach_zero};
use crate::report::trouble::low_target::{LowTargets, USUAL_TARGET};
use crate::report::trouble::quota;
use crate::report::trouble::subject::Subject;
use crate::sentences::window;
use crate::statement::Id;
use crate::words::{Unit, amount, count, in_prose, quantity, resource_amount, span};

/// A higher target leaves pods no room for a rise in load.
const UTILIZATION_MAX: i64 = 90;

struct Directions<'a> {
    subject: &'a Subject<'a>,
    current: i32,
    /// What the present values recommend, within the bounds.
    needed: i32,
    min: i32,
    max: i32,
}

/// None if the input shows too little, or if the controller doesn't decide as assumed.
pub(super) fn facts(subject: &Subject<'_>) -> Vec<Fact> {
    let Some(directions) = Directions::of(subject) else {
        return Vec::new();
    };

    let mut facts = Vec::from_iter(meaning::fact(subject));
    facts.extend(Fact::of_parts(Fact::MORE, directions.more()));
    facts.extend(Fact::of_parts(Fact::FEWER, directions.fewer()));
    facts
}

impl<'a> Directions<'a> {
    fn of(subject: &'a Subject<'a>) -> Option<Self> {
        let status = &subject.status;
        let last = subject.sync.last_sync.as_ref()?;
        let current = subject.present.from();

        // The values in a status are from before its scaling action.
        let has_values = subject.present.knows_pods()
            || subject.case.view.is_some() && last.from == last.to && !subject.lacks(Gap::Sources);
        if !has_values || last.fitting_tolerance.is_some() || current == 0 {
            return None;
        }

        Some(Self {
            subject,
            current,
            needed: subject.replicas_needed()?,
            min: status.min?,
            max: status.max?,
        })
    }

    fn more(&self) -> Vec<String> {
        let room = quota::room(self.subject);
        let allowed = room.allowed().filter(|allowed| allowed.pods <= self.max);
        let mut parts = self.more_without_quota();

        match allowed {
            Some(allowed) if allowed.pods <= self.current => {
                let name = allowed.quota;
                let limit = format!(
                    "the quota {name} allows no further pod, so first raise its limit for {}",
                    allowed.resource
                );
                parts.insert(0, limit);
            }
            Some(allowed) if allowed.pods < self.max => parts.push(format!(
                "the quota {} allows {} {}",
                allowed.quota,
                if allowed.is_upper_bound {
                    "at most"
                } else {
                    "only"
                },
                count(allowed.pods, "pod")
            )),
            _ => parts.extend(quota::doubt(self.subject, &room)),
        }
        parts
    }

    fn more_without_quota(&self) -> Vec<String> {
        if self.current >= self.max {
            let raise = self.advice("raise", "spec.maxReplicas", "the maximum");
            return vec![
                format!("not above the maximum of {}", self.max),
                format!("{raise}, and for more pods at this load also the minimum"),
            ];
        }

        let when = if self.is_disabled(Held::Up) {
            "not by the metrics, because scale-up is disabled".to_owned()
        } else if self.needed > self.current {
            return vec![self.under_way()];
        } else {
            self.value_for_more()
        };

        let mut raise = self.advice("raise", "spec.minReplicas", "the minimum");
        raise = format!("for more pods now, {raise} above {}", self.current);
        if !self.subject.scaled_object()["spec"]["idleReplicaCount"].is_null() {
            raise += ", and remove idleReplicaCount";
        }
        vec![when, raise]
    }

    fn value_for_more(&self) -> String {
        let view = self.subject.present;
        let of_load = view
            .metrics
            .iter()
            .filter(|metric| !keda::is_cron(metric.spec));
        let clauses: Vec<_> = of_load
            .filter_map(|metric| self.clause(&[Threshold::for_more(view, metric)?]))
            .collect();

        if clauses.is_empty() {
            "no load recommends more".to_owned()
        } else {
            clauses.join(", or ") + &self.conditions(Held::Up)
        }
    }

    fn fewer(&self) -> Vec<String> {
        let view = self.subject.present;
        if self.current <= self.min {
            return self.at_minimum();
        }
        if self.is_disabled(Held::Down) {
            let field = "spec.behavior.scaleDown.selectPolicy";
            return vec![
                "not by the metrics, because scale-down is disabled".to_owned(),
                self.advice("change", field, "that"),
            ];
        }
        if self.needed < self.current {
            return vec![self.under_way()];
        }

        let keeping = view
            .metrics
            .iter()
            .filter(|metric| metric.replicas >= Some(self.current));
        if keeping.clone().any(|metric| keda::is_cron(metric.spec)) {
            return vec![
                "not while the cron trigger is active".to_owned(),
                "lower its desiredReplicas".to_owned(),
            ];
        }

        let thresholds: Option<Vec<_>> = keeping
            .map(|metric| Threshold::for_fewer(view, metric))
            .collect();
        let thresholds = thresholds.unwrap_or_default();
        let Some(clause) = self.clause(&thresholds) else {
            return vec!["no value recommends fewer with the present pods".to_owned()];
        };

        let raise = match LowTargets::of(self.subject) {
            Some(low) => format!(
                "a usual target of {USUAL_TARGET}% gives {}",
                low.trial.replicas
            ),
            None => self.higher_targets(&thresholds),
        };
        vec![
            clause + &self.conditions(Held::Down),
            format!("if a pod can take more load, {raise}"),
        ]
    }

    fn higher_targets(&self, thresholds: &[Threshold<'_>]) -> String {
        match *thresholds {
            [only] => {
                self.higher_target(only)
                    .unwrap_or_else(|| match only.metric.metric.resource() {
                        Some(name) if only.metric.is_utilization() => {
                            format!("raise its {name} request")
                        }
                        _ => "raise the target".to_owned(),
                    })
            }
            _ => "raise those targets".to_owned(),
        }
    }

    fn at_minimum(&self) -> Vec<String> {
        if may_reach_zero(self.subject.scaled_object()) {
            let when = "only if KEDA scales it to zero, when no trigger has been active for cooldownPeriod";
            let active = active_triggers(self.subject);
            return [when.to_owned()].into_iter().chain(active).collect();
        }

        let mut parts = vec![format!("not below the minimum of {}", self.min)];
        let recommended = self
            .subject
            .present
            .recommended
            .map(|replicas| replicas.max(1));
        let lower = self.advice("lower", "spec.minReplicas", "the minimum");
        let mut metrics = self.subject.present.metrics.iter();
        let has_trigger = metrics.any(|metric| keda::trigger_index(metric.spec).is_some());

        if matches!(
            self.subject.symptoms.mismatch,
            Some(Mismatch::Working { .. })
        ) {
            return parts;
        }
        if let Some(fewer) = recommended.filter(|replicas| *replicas < self.min) {
            parts.extend(self.lower_minimum(fewer, &lower));
        } else if self.subject.present.recommended == Some(0) && has_trigger {
            parts.push(format!(
                "for zero pods, {lower} to 0, but only if a trigger can become active without pods"
            ));
        }
        parts
    }

    /// What the budgets and the zones leave of a minimum of `fewer`, as far as they were read. `lower` is the step.
    fn lower_minimum(&self, fewer: i32, lower: &str) -> Vec<String> {
        let subject = self.subject;
        let target = &subject.hpa.spec.scale_target_ref;
        let workload = subject.object(&target.kind, &target.name);
        let others = ["PodDisruptionBudget", "Pod"].into_iter();
        let others: Vec<_> = others.flat_map(|kind| subject.objects(kind)).collect();
        let availability = Availability::of(workload.unwrap_or(&Value::Null), others);

        let mut metrics = subject.present.metrics.iter();
        let cpu = metrics.find(|it| {
            it.is_utilization() && it.metric.resource().is_some_and(|name| &**name == "cpu")
        });
        let percent = cpu.and_then(|it| it.first).map_or(0.0, |it| it.value);
        let needed_pods = f64::from(self.current) * percent / 100.0;

        let Some(lowest) = availability.lowest(fewer..self.min, needed_pods) else {
            let why = availability.objection(self.min - 1, needed_pods);
            return Vec::from_iter(why.map(|why| format!("with fewer, {why}")));
        };
        let mut parts = vec![format!("the metrics would allow {lowest} if you {lower}")];
        if cpu.is_some() && self.min > Availability::LOWEST_SUGGESTED {
            parts.push("`flyball backtest` says which minimum is safe for a whole week".to_owned());
        }
        parts
    }

    /// The step to a target at which the present value recommends fewer replicas.
    fn higher_target(&self, threshold: Threshold<'_>) -> Option<String> {
        let metric = threshold.metric;
        // Many of KEDA's scalers take only whole numbers.
        let is_trigger = keda::trigger_index(metric.spec).is_some();
        let step = step(metric).max(if is_trigger { 1000 } else { 1 });
        let exact = metric.first?.target as f64 * threshold.excess()?;
        let target = ((exact / step as f64).ceil() as i64).checked_mul(step)?;

        let (field, value) = match metric.metric.aim() {
            Aim::Utilization(_) if target <= UTILIZATION_MAX => {
                ("averageUtilization", Value::from(target))
            }
            Aim::AverageValue(_) => ("averageValue", quantity(target, metric.unit()).into()),
            _ => return None,
        };
        let field = format!("{}.{field}", metric.target_path());
        let replicas = self
            .subject
            .replicas_with(&field, &value)
            .filter(|replicas| *replicas < self.current)?;

        let place = self
            .subject
            .owner_of(&self.subject.editable())
            .map(|owner| owner.to_string());
        let place = place.or_else(|| keda::owner(self.subject.hpa).map(|_| self.name(&field)));
        Some(format!(
            "a target of {}{} gives {replicas}",
            shown(Threshold {
                metric,
                value: target
            }),
            place.map_or_default(|place| format!(" in {place}"))
        ))
    }

    /// `CPU at 78% recommends 5 replicas`; `None` without a value.
    fn clause(&self, thresholds: &[Threshold<'_>]) -> Option<String> {
        let values: Vec<_> = thresholds
            .iter()
            .map(|one| {
                let metric = one.metric.metric;
                let scope = match metric.aim() {
                    Aim::AverageValue(_) if metric.is_external() || metric.is_object() => {
                        " in total"
                    }
                    Aim::AverageValue(_) => " per pod",
                    _ => "",
                };
                format!("{} at {}{scope}", in_prose(&one.metric.name()), shown(*one))
            })
            .collect();

        let replicas =
            recommendation(self.subject.present, thresholds).filter(|_| !values.is_empty())?;
        let replicas = replicas.min(self.max).max(self.min);
        Some(format!(
            "{} recommends {}",
            values.join(" with "),
            count(replicas, "replica")
        ))
    }

    fn under_way(&self) -> String {
        let view = self.subject.present;
        let needed = count(self.needed, "replica");
        let recommended = view.recommended.unwrap_or(self.needed);

        let goal = match recommended.cmp(&self.needed) {
            Ordering::Equal => format!("the metrics already recommend {needed}"),
            Ordering::Less => format!("the metrics already allow the minimum of {needed}"),
            Ordering::Greater => format!("the metrics already need the maximum of {needed}"),
        };

        let is_said = self
            .subject
            .sync
            .explanation
            .answer
            .has(Id::WindowEndStated);
        let pace = if is_said { None } else { Pace::of(view) };
        let pace = pace.map(|pace| format!("; {}", window::paced(pace)));
        goal + &proviso(view) + &pace.unwrap_or_default()
    }

    /// What else a change needs, as the end of a sentence.
    fn conditions(&self, direction: Held) -> String {
        let view = self.subject.present;
        let window = window::length(view, direction);

        if window.0 == 0 || self.subject.lacks(Gap::Behavior) {
            proviso(view)
        } else {
            format!(" (it must last {}){}", span(window), proviso(view))
        }
    }

    fn is_disabled(&self, direction: Held) -> bool {
        let behavior = self.subject.status.policy.behavior.as_ref();
        behavior.is_some_and(|behavior| match direction {
            Held::Up => behavior.up.select == SelectPolicy::Disabled,
            Held::Down => {
                behavior.down.select == SelectPolicy::Disabled
                    && !leaves_scale_down(self.subject.hpa)
            }
        })
    }

    /// Names the field, or the `setting` in the owner that would undo a change of the field.
    fn advice(&self, verb: &str, field: &str, setting: &str) -> String {
        match self.subject.owner_of(&self.subject.editable()) {
            Some(owner) => format!("{verb} {setting} in {owner}"),
            None => format!("{verb} {}", self.name(field)),
        }
    }

    fn name(&self, field: &str) -> String {
        keda::name(self.subject.hpa, self.subject.scaled_object(), field)
    }
}

/// The value without rounding.
fn shown(Threshold { metric, value }: Threshold<'_>) -> String {
    match metric.unit() {
        _ if metric.is_utilization() => format!("{value}%"),
        Unit::Cpu => resource_amount(value, Unit::Cpu),
        Unit::Memory => quantity(value, Unit::Memory),
        Unit::Plain => amount(value as f64, Unit::Plain),
    }
}
