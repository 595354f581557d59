//! Reads the options that only annotations can set. An option with a wrong value is left out, and a [`Problem`] says so. If that option
//! protects pods, a [`ScaleDownHold`] takes its place. A wrong duration or end leaves its option on.

use std::collections::BTreeMap;

use super::doubts;
use super::hold::ScaleDownHold;
use super::names::{
    self, BUSY_ABOVE, BUSY_TIMEOUT, FALLBACK_AFTER, FALLBACK_REPLICAS, PAUSED, PAUSED_UNTIL, RULES,
    SAFER_RULES, SCALE_DOWN_METRIC, SCALE_DOWN_ORDER, SCHEDULE, short,
};
use super::problem::Problem;
use super::scale_down::{self, MANAGE_SCALE_DOWN, ManagedScaleDown, disables_scale_down};
use super::schedule::{Schedule, WINDOWS_MAX, Window};
use crate::autoscaling::v2::{HorizontalPodAutoscaler, HorizontalPodAutoscalerSpec};
use crate::duration;
use crate::quantity::Quantity;
use crate::time::{self, UnixMs};

const FALLBACK_AFTER_DEFAULT_MS: i64 = 3 * 60_000;
const BUSY_TIMEOUT_DEFAULT_MS: i64 = 60 * 60_000;

/// **Bound:** the problems of one autoscaler, and the characters of a value that a message repeats.
const PROBLEMS_MAX: usize = 20;
const QUOTED_MAX: usize = 80;

/// The options that the annotations of an autoscaler set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Annotated {
    /// Names of safer rules, from [`RULES`].
    pub safer_rules: Vec<&'static str>,
    /// The size for metrics that fail.
    pub fallback: Option<Fallback>,
    /// A minimum by the clock.
    pub schedule: Option<Schedule>,
    /// A pause, which may have ended.
    pub pause: Option<Pause>,
    /// Set if a scale-down is to remove the pods with the least load.
    pub least_loaded: Option<LeastLoaded>,
    /// Set if an option that protects pods can't work. Of several, this is the one that keeps the most replicas.
    pub hold: Option<ScaleDownHold>,
    /// What was left out, and why.
    pub problems: Vec<Problem>,
    /// Set if it has both lines that leave scale-down to assist mode.
    pub(super) scale_down: Option<ManagedScaleDown>,
}

/// The size for metrics that fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fallback {
    /// The least size; above zero.
    pub replicas: i32,
    /// How long a metric must have failed, in milliseconds.
    pub after_ms: i64,
}

/// A pause of one direction, or of both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pause {
    /// Whether scaling up is paused.
    pub up: bool,
    /// Whether scaling down is paused.
    pub down: bool,
    /// When it ends by itself.
    pub until: Option<UnixMs>,
}

/// How the pods with the least load are found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeastLoaded {
    /// `cpu`, `memory` or a custom metric of pods; `None` for the autoscaler's first metric of pods, which then exists.
    pub metric: Option<String>,
    /// Set if a scale-down waits for busy pods.
    pub busy: Option<BusyPods>,
}

/// When a scale-down waits for a pod.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BusyPods {
    /// A pod with a higher load is busy; in thousandths.
    pub above_milli: i64,
    /// The longest wait in milliseconds.
    pub timeout_ms: i64,
    /// Whether the user has set that timeout. The default is only for pods whose load is unknown.
    pub has_own_timeout: bool,
}

impl Annotated {
    /// The options in the annotations of the autoscaler itself.
    pub fn of(hpa: &HorizontalPodAutoscaler) -> Self {
        Self::read(&hpa.metadata.annotations, &hpa.spec)
    }

    /// The options of an autoscaler with this `spec`. For one of KEDA, the annotations are those of its ScaledObject.
    pub fn read(
        annotations: &BTreeMap<String, String>,
        spec: &HorizontalPodAutoscalerSpec,
    ) -> Self {
        let mut reader = Reader {
            annotations,
            hold: None,
            problems: Vec::new(),
        };
        reader.misspelled();
        Self {
            safer_rules: reader.safer_rules(),
            fallback: reader.fallback(),
            schedule: reader.schedule(),
            pause: reader.pause(),
            least_loaded: reader.least_loaded(spec),
            scale_down: reader.scale_down(spec),
            hold: reader.hold,
            problems: reader.problems,
        }
    }

    /// What is left at the time `now`. A pause that has ended becomes a problem: if a user pauses again, and forgets the end of
    /// the last pause, nothing else shows that the new one has no effect.
    #[must_use]
    pub fn at(mut self, now: UnixMs) -> Self {
        let has_ended = |pause: &mut Pause| pause.until.is_some_and(|end| end <= now);
        if let Some(end) = self.pause.take_if(has_ended).and_then(|pause| pause.until) {
            let why = format!("the pause ended at {}", time::print(end));
            let advice =
                "to pause again, change or remove paused-until; otherwise remove both annotations";
            self.problems
                .push(Problem::without_effect(PAUSED, &why, advice));
        }
        self
    }

    /// What is left if the built-in controller makes the decisions: only the order of a scale-down. The others become problems.
    ///
    /// If assist mode manages scale-down, all options that keep or add pods are left.
    #[must_use]
    pub fn beside_built_in(mut self) -> Self {
        if self.scale_down.is_some() {
            return self.without_limits_on_scale_up();
        }

        let busy = self.least_loaded.as_mut().and_then(|one| one.busy.take());
        let dropped = [
            (
                SAFER_RULES,
                !std::mem::take(&mut self.safer_rules).is_empty(),
            ),
            (FALLBACK_REPLICAS, self.fallback.take().is_some()),
            (SCHEDULE, self.schedule.take().is_some()),
            (PAUSED, self.pause.take().is_some()),
            (BUSY_ABOVE, busy.is_some()),
        ];
        let held = self.hold.take().map(|hold| hold.option);
        let was_set = |(name, is_valid): &(&str, bool)| *is_valid || held == Some(*name);
        for (name, _) in dropped.into_iter().filter(was_set) {
            let advice = if name == SAFER_RULES {
                "let Flyball make the decisions with `flyball adopt`, or remove the annotation"
            } else {
                "use the option manage-scale-down or `flyball adopt`, or remove the annotation"
            };
            let why = "the built-in controller scales this autoscaler";
            self.problems
                .push(Problem::without_effect(name, why, advice));
        }
        self
    }

    fn without_limits_on_scale_up(mut self) -> Self {
        if !std::mem::take(&mut self.safer_rules).is_empty() {
            let why = "Flyball must recommend the same as the built-in controller, which scales up";
            self.problems.push(Problem::without_effect(
                SAFER_RULES,
                why,
                "remove the annotation",
            ));
        }

        if let Some(pause) = self.pause.filter(|pause| pause.up) {
            let message = "the option paused can't stop scale-ups, because the built-in controller makes them";
            let advice =
                "set behavior.scaleUp.selectPolicy to Disabled, or use one of KEDA's pauses";
            self.problems
                .push(Problem::new(PAUSED, message.to_owned(), advice.to_owned()));
            self.pause = pause.down.then_some(Pause { up: false, ..pause });
        }
        self
    }

    /// What is left if the controller may not change pods. The order of a scale-down becomes a problem, but a scale-down still waits
    /// for busy pods.
    #[must_use]
    pub fn without_marks(mut self) -> Self {
        let order = self.least_loaded.take_if(|order| order.busy.is_none());
        if order.is_some() {
            let advice = "start it with --idle-pods-first (in the chart: idlePodsFirst.enabled)";
            let why = "the controller does not mark pods";
            self.problems
                .push(Problem::without_effect(SCALE_DOWN_ORDER, why, advice));
        }
        self
    }
}

/// What follows from a wrong value of the annotation `name`, which belongs to `option`.
fn consequence(name: &str, option: &str) -> String {
    match name {
        PAUSED_UNTIL => "the pause has no end".to_owned(),
        FALLBACK_AFTER => "the default of 3m applies".to_owned(),
        BUSY_TIMEOUT => "a scale-down waits for as long as pods are busy".to_owned(),
        SCALE_DOWN_ORDER => "it has no effect".to_owned(),
        _ => format!("the option {} is off", short(option)),
    }
}

fn is_metric_name(text: &str) -> bool {
    let is_wrong = |c: char| "/%".contains(c) || c.is_whitespace();
    !["", ".", ".."].contains(&text) && !text.contains(is_wrong)
}

fn has_metric_of_pods(spec: &HorizontalPodAutoscalerSpec) -> bool {
    let of_pods = ["Pods", "Resource", "ContainerResource"];
    let mut types = spec.metrics.iter().map(|metric| metric.r#type.as_str());

    // Without any metric, an autoscaler gets one for cpu.
    spec.metrics.is_empty() || types.any(|one| of_pods.contains(&one))
}

fn quoted(text: &str) -> String {
    let start: String = text.chars().take(QUOTED_MAX).collect();
    let rest = if start.len() < text.len() { "..." } else { "" };
    format!("{start:?}{rest}")
}

/// A value that is set, but wrong.
struct Invalid;

struct Reader<'a> {
    annotations: &'a BTreeMap<String, String>,
    hold: Option<ScaleDownHold>,
    problems: Vec<Problem>,
}

impl<'a> Reader<'a> {
    fn add(&mut self, problem: Problem) {
        if self.problems.len() < PROBLEMS_MAX {
            self.problems.push(problem);
        }
    }

    fn report(&mut self, name: &str, message: String, advice: String) {
        self.add(Problem::new(name, message, advice));
    }

    /// Reports the annotation `name`, and puts a hold in the place of its option.
    fn hold(&mut self, name: &str, hold: ScaleDownHold) {
        self.report(name, hold.describe(), hold.advice.clone());
        if (self.hold.as_ref()).is_none_or(|other| hold.replicas > other.replicas) {
            self.hold = Some(hold);
        }
    }

    /// Like [`Self::value`], for an annotation without which `option` can't protect any pod.
    fn protecting_value<T>(
        &mut self,
        name: &str,
        option: &'static str,
        parse: impl FnOnce(&'a str) -> Option<T>,
        valid: &str,
    ) -> Result<Option<T>, Invalid> {
        let Some(text) = self.text(name) else {
            return Ok(None);
        };
        if let Some(value) = parse(text) {
            return Ok(Some(value));
        }

        let hold = ScaleDownHold {
            option,
            replicas: ScaleDownHold::ALL_REPLICAS,
            cause: format!("{} is not valid for {}", quoted(text), short(name)),
            advice: format!("write {valid}"),
        };
        self.hold(name, hold);
        Err(Invalid)
    }

    fn text(&self, name: &str) -> Option<&'a str> {
        self.annotations.get(name).map(|text| text.trim())
    }

    /// The value of the annotation `name`. It only takes effect if the annotation `option` is set.
    /// `valid` describes the valid values, for the advice.
    fn value<T>(
        &mut self,
        name: &str,
        option: &str,
        parse: impl FnOnce(&'a str) -> Option<T>,
        valid: &str,
    ) -> Result<Option<T>, Invalid> {
        let Some(text) = self.text(name) else {
            return Ok(None);
        };

        if self.text(option).is_none() {
            let why = format!("{} is not set", short(option));
            self.add(Problem::without_effect(
                name,
                &why,
                &format!("add {option}"),
            ));
            return Err(Invalid);
        }

        if let Some(value) = parse(text) {
            return Ok(Some(value));
        }

        let text = quoted(text);
        let own = short(name);
        let result = consequence(name, option);
        let message = format!("{text} is not valid for {own}, so {result}");
        self.report(name, message, format!("write {valid}"));
        Err(Invalid)
    }

    fn misspelled(&mut self) {
        let all = self.annotations.keys();
        for name in all.filter(|name| names::is_misspelled(name)) {
            let message = format!(
                "the annotation {} is not known, and has no effect",
                quoted(name)
            );
            let advice = names::meant(name)
                .map_or_else(|| "remove it".to_owned(), |meant| format!("write {meant}"));
            self.report(name, message, advice);
        }
    }

    fn safer_rules(&mut self) -> Vec<&'static str> {
        let mut rules = Vec::new();
        let list = self.text(SAFER_RULES).unwrap_or_default();
        for name in list.split(',').map(str::trim) {
            if let Some(rule) = RULES.iter().copied().find(|rule| *rule == name) {
                rules.push(rule);
            } else if !name.is_empty() {
                let advice = names::nearest(name, RULES.iter().copied()).map_or_else(
                    || {
                        format!(
                            "write some of {}, with commas between them",
                            RULES.join(", ")
                        )
                    },
                    |meant| format!("write {meant}"),
                );
                let message = format!("{} is not a safer rule, so it is left out", quoted(name));
                self.report(SAFER_RULES, message, advice);
            }
        }

        rules
    }

    fn fallback(&mut self) -> Option<Fallback> {
        let replicas = self.value(
            FALLBACK_REPLICAS,
            FALLBACK_REPLICAS,
            |text| text.parse().ok().filter(|replicas: &i32| *replicas > 0),
            "a whole number above 0 in quotes, such as \"5\"",
        );
        let after = self.value(
            FALLBACK_AFTER,
            FALLBACK_REPLICAS,
            |text| duration::parse_millis(text).ok().filter(|ms| *ms >= 0),
            "a duration with a unit, such as 90s or 3m",
        );
        Some(Fallback {
            replicas: replicas.ok()??,
            after_ms: after.ok().flatten().unwrap_or(FALLBACK_AFTER_DEFAULT_MS),
        })
    }

    fn schedule(&mut self) -> Option<Schedule> {
        let texts = self.text(SCHEDULE)?.split([';', '\n']).map(str::trim);
        let mut texts = texts.filter(|text| !text.is_empty());

        let mut windows = Vec::new();
        for text in texts.by_ref().take(WINDOWS_MAX) {
            match Window::parse(text) {
                Ok(window) => windows.push(window),
                Err(why) => self.leave_out_windows(
                    Window::named_replicas(text),
                    format!("the window {} is left out: {why}", quoted(text)),
                    "write a window such as \"10 from 0 8 * * MON-FRI to 0 18 * * * in Europe/Berlin\"",
                ),
            }
        }

        if let Some(replicas) = texts.map(Window::named_replicas).max() {
            let cause = format!("only the first {WINDOWS_MAX} windows of the schedule count");
            self.leave_out_windows(replicas, cause, "combine or remove windows");
        }
        Schedule::new(windows)
    }

    /// Such a window may be open at any time, so the `replicas` that it names stay.
    fn leave_out_windows(&mut self, replicas: Option<i32>, cause: String, advice: &str) {
        let advice = advice.to_owned();
        let Some(replicas) = replicas else {
            return self.report(SCHEDULE, cause, advice);
        };

        let hold = ScaleDownHold {
            option: SCHEDULE,
            replicas,
            cause,
            advice,
        };
        self.hold(SCHEDULE, hold);
    }

    fn pause(&mut self) -> Option<Pause> {
        // KEDA's annotation of the same name has "true" and "false".
        let directions = |text: &str| match text.to_ascii_lowercase().as_str() {
            "all" | "true" => Some((true, true)),
            "up" => Some((true, false)),
            "down" => Some((false, true)),
            "false" => Some((false, false)),
            _ => None,
        };
        let valid = r#""false" for no pause, or all, up or down for the direction to pause"#;
        let directions = self.protecting_value(PAUSED, PAUSED, directions, valid);
        let until = self.value(
            PAUSED_UNTIL,
            PAUSED,
            time::parse,
            "a time with its zone, such as 2026-03-02T18:00:00Z or 2026-03-02T19:00:00+01:00",
        );

        let (up, down) = directions.ok()??;
        let until = until.ok().flatten();
        (up || down).then_some(Pause { up, down, until })
    }

    fn least_loaded(&mut self, spec: &HorizontalPodAutoscalerSpec) -> Option<LeastLoaded> {
        let order = self.value(
            SCALE_DOWN_ORDER,
            SCALE_DOWN_ORDER,
            |text| (text == "least-loaded").then_some(()),
            "least-loaded",
        );
        let metric = self.load_metric();
        let busy = self.busy();

        // Return only after all annotations are read, so that each of their problems is reported.
        let has_order = matches!(order, Ok(Some(())));
        let metric = metric.ok().filter(|_| has_order || busy.is_some())?;

        if busy.is_none() && spec.scale_target_ref.kind == "StatefulSet" {
            let why =
                "a StatefulSet removes the pods with the highest ordinals, whatever their load";
            let advice = "remove the annotation";
            self.add(Problem::without_effect(SCALE_DOWN_ORDER, why, advice));
            return None;
        }
        if metric.is_none() && !has_metric_of_pods(spec) {
            self.lacks_load_metric(busy.is_some());
            return None;
        }

        let metric = metric.map(str::to_owned);
        let order = LeastLoaded { metric, busy };
        self.problems.extend(doubts::of_load(&order, spec));
        Some(order)
    }

    fn load_metric(&mut self) -> Result<Option<&'a str>, Invalid> {
        let parse = |text: &'a str| is_metric_name(text).then_some(text);
        let valid = "cpu, memory or the name of a custom metric of pods";

        if self.text(BUSY_ABOVE).is_some() {
            self.protecting_value(SCALE_DOWN_METRIC, BUSY_ABOVE, parse, valid)
        } else {
            self.value(SCALE_DOWN_METRIC, SCALE_DOWN_ORDER, parse, valid)
        }
    }

    fn lacks_load_metric(&mut self, keeps_busy_pods: bool) {
        let why = "no metric of the autoscaler has a value for each pod";
        let advice = format!("name one in {SCALE_DOWN_METRIC}");
        if !keeps_busy_pods {
            return self.add(Problem::without_effect(SCALE_DOWN_ORDER, why, &advice));
        }

        let hold = ScaleDownHold {
            option: BUSY_ABOVE,
            replicas: ScaleDownHold::ALL_REPLICAS,
            cause: format!("busy-above is set, and {why}"),
            advice,
        };
        self.hold(BUSY_ABOVE, hold);
    }

    fn scale_down(&mut self, spec: &HorizontalPodAutoscalerSpec) -> Option<ManagedScaleDown> {
        if self.text(MANAGE_SCALE_DOWN)?.eq_ignore_ascii_case("false") {
            return None;
        }

        let valid = "\"true\", \"false\" or Min";
        let managed = self.value(
            MANAGE_SCALE_DOWN,
            MANAGE_SCALE_DOWN,
            ManagedScaleDown::parse,
            valid,
        );
        let managed = managed.ok()??;

        self.problems.extend(scale_down::problem(spec));
        disables_scale_down(spec).then_some(managed)
    }

    fn busy(&mut self) -> Option<BusyPods> {
        let above = self.protecting_value(
            BUSY_ABOVE,
            BUSY_ABOVE,
            |text| Quantity::parse(text).ok().filter(|load| load.sign() >= 0),
            "a quantity in quotes that an idle pod stays at or below, such as \"100m\" for CPU or \"0\" for a count of jobs",
        );
        let timeout = self.value(
            BUSY_TIMEOUT,
            BUSY_ABOVE,
            |text| duration::parse_millis(text).ok().filter(|ms| *ms > 0),
            "a duration above 0 with a unit, such as 30m",
        );
        let timeout = timeout.ok().flatten();

        Some(BusyPods {
            above_milli: above.ok()??.milli_value(),
            timeout_ms: timeout.unwrap_or(BUSY_TIMEOUT_DEFAULT_MS),
            has_own_timeout: timeout.is_some(),
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::options::PREFIX;

    /// `name=value` for each annotation; a name without a prefix gets ours.
    fn annotations(pairs: &[&str]) -> BTreeMap<String, String> {
        let pair = |text: &&str| {
            let (name, value) = text.split_once('=').unwrap();
            let prefix = if name.contains('/') { "" } else { PREFIX };
            (format!("{prefix}{name}"), value.to_owned())
        };
        pairs.iter().map(pair).collect()
    }

    fn read(pairs: &[&str]) -> Annotated {
        Annotated::read(&annotations(pairs), &HorizontalPodAutoscalerSpec::default())
    }

    const ALL: &[&str] = &[
        "safer-rules=no-shrink-above-target, reject-negative-values",
        "fallback-replicas=5",
        "schedule=3 from 0 8 * * * to 0 9 * * * in UTC;\n4 from 0 9 * * * to 0 10 * * * in UTC\n",
        "paused=down",
        "paused-until=1970-01-01T01:00:01+01:00",
        "scale-down-order=least-loaded",
        "busy-above=100m",
    ];

    #[test]
    fn all_options_are_read_with_their_defaults() {
        let options = read(ALL);
        assert_eq!(options.problems, []);
        assert_eq!(
            options.safer_rules,
            ["no-shrink-above-target", "reject-negative-values"]
        );
        let fallback = options.fallback.unwrap();
        assert_eq!((fallback.replicas, fallback.after_ms), (5, 180_000));
        assert_eq!(options.schedule.unwrap().most_replicas(), 4);
        let pause = options.pause.unwrap();
        assert_eq!(
            (pause.up, pause.down, pause.until),
            (false, true, Some(1000))
        );
        let busy = options.least_loaded.unwrap().busy.unwrap();
        assert_eq!((busy.above_milli, busy.timeout_ms), (100, 3_600_000));
    }

    #[test]
    fn a_wrong_value_or_name_is_one_problem_and_no_option() {
        #[rustfmt::skip]
        let table: &[(&[&str], &str)] = &[
            (&["paused-until=2026-03-02T18:00:00Z"], "because paused is not set"),
            (&["pause=all"], "write autoscaling.flyball.dev/paused"),
            (&["flyball.dev/paused=all"], "write autoscaling.flyball.dev/paused"),
            (&["autoscaling.flybal.dev/paused=all"], "write autoscaling.flyball.dev/paused"),
            (&["colour=red"], "remove it"),
            (&["fallback-replicas=0"], "above 0"),
            (&["fallback-after=3m"], "add autoscaling.flyball.dev/fallback-replicas"),
            (&["safer-rules=no-shrink-above-targt"], "write no-shrink-above-target"),
            (&["schedule=0 8 * * *"], "does not have the form"),
            (&["schedule=30 8 * * *"], "does not have the form"),
            (&["scale-down-order=idle"], "write least-loaded"),
            (&["scale-down-order=least-loaded", "scale-down-metric=a/b"], "cpu, memory or"),
            (&["scale-down-metric=cpu"], "because scale-down-order is not set"),
            (&["busy-timeout=1h"], "because busy-above is not set"),
        ];
        for (pairs, expected) in table {
            let mut options = read(pairs);
            let problems = std::mem::take(&mut options.problems);
            assert_eq!(
                (options, problems.len()),
                (Annotated::default(), 1),
                "{pairs:?}"
            );
            assert!(
                problems[0].to_string().contains(expected),
                "{}",
                problems[0]
            );
        }
    }

    #[test]
    fn a_protection_that_cannot_work_holds_scale_downs() {
        const ALL_REPLICAS: i32 = ScaleDownHold::ALL_REPLICAS;
        let too_many = format!(
            "schedule={}7 from 0 8 * * * to 0 9 * * * in UTC",
            "2 from 0 8 * * * to 0 9 * * * in UTC;".repeat(WINDOWS_MAX)
        );

        #[rustfmt::skip]
        let table: &[(&[&str], &str, i32)] = &[
            (&["paused=yes"], PAUSED, ALL_REPLICAS),
            (&["paused="], PAUSED, ALL_REPLICAS),
            (&["busy-above=none"], BUSY_ABOVE, ALL_REPLICAS),
            (&["busy-above=-1", "scale-down-order=least-loaded"], BUSY_ABOVE, ALL_REPLICAS),
            (&["busy-above=0", "scale-down-metric=a/b"], BUSY_ABOVE, ALL_REPLICAS),
            (&["schedule=9 from 0 0 * * jan to 0 9 * * * in UTC"], SCHEDULE, 9),
            (&["schedule=4 from 8:00 to 18:00; 6 from noon"], SCHEDULE, 6),
            (&["schedule=4 from 8:00 to 18:00", "paused=yes"], PAUSED, ALL_REPLICAS),
            (&[&too_many], SCHEDULE, 7),
        ];
        for (pairs, option, replicas) in table {
            let options = read(pairs);
            let hold = options.hold.clone().unwrap();
            assert_eq!((hold.option, hold.replicas), (*option, *replicas));
            let mut problems = options.problems.iter();
            assert!(problems.any(|problem| problem.message == hold.describe()));

            let beside = options.beside_built_in();
            assert_eq!(beside.hold, None);
            let last = beside.problems.last().unwrap();
            assert!(last.message.contains("has no effect"), "{last}");
        }
    }

    #[test]
    fn a_pause_takes_the_values_of_keda() {
        assert_eq!(read(&["paused=true"]), read(&["paused=all"]));
        assert_eq!(read(&["paused=True"]), read(&["paused=all"]));
        assert_eq!(read(&["paused=false"]), Annotated::default());
    }

    #[test]
    fn busy_above_implies_its_order_and_needs_no_marks() {
        let whole = read(&["scale-down-order=least-loaded", "busy-above=0"]);
        let misspelled = read(&["scale-down-order=idle", "busy-above=0"]);

        assert_eq!(read(&["busy-above=0"]), whole);
        assert_eq!(misspelled.least_loaded, whole.least_loaded);
        assert_eq!(whole.clone().without_marks(), whole);
    }

    #[test]
    fn busy_above_works_for_a_stateful_set_and_holds_without_a_metric_of_pods() {
        let read = |spec| {
            let spec = serde_json::from_value(spec).unwrap();
            Annotated::read(&annotations(&["busy-above=0"]), &spec)
        };

        let stateful = read(json!({"scaleTargetRef": {"kind": "StatefulSet"}}));
        assert!(stateful.least_loaded.unwrap().busy.is_some());
        let external = read(json!({"metrics": [{"type": "External"}]}));
        assert_eq!(external.hold.unwrap().option, BUSY_ABOVE);
    }

    #[test]
    fn a_wrong_duration_or_end_is_a_problem_and_leaves_the_protection_on() {
        let busy = ["scale-down-order=least-loaded", "busy-above=0"];
        for (valid, wrong, expected) in [
            (&["paused=all"][..], "paused-until=2h", "has no end"),
            (&["fallback-replicas=5"], "fallback-after=300", "of 3m"),
            (&busy, "busy-timeout=1d", "as long as pods are busy"),
        ] {
            let mut options = read(&[valid, &[wrong]].concat());
            let problems = std::mem::take(&mut options.problems);
            assert_eq!((options, problems.len()), (read(valid), 1), "{wrong}");
            assert!(problems[0].message.contains(expected), "{}", problems[0]);
        }
    }

    #[test]
    fn a_pause_that_has_ended_is_a_problem() {
        assert_eq!(read(ALL).at(999), read(ALL));
        let ended = read(ALL).at(1000);
        assert_eq!(ended.pause, None);
        assert_eq!(
            ended.problems[0].message,
            "the option paused has no effect, because the pause ended at 1970-01-01T00:00:01Z"
        );
    }

    #[test]
    fn annotations_of_flyball_itself_and_of_others_are_no_problem() {
        let pairs = [
            "trial=1",
            "sync-period-seconds=5",
            "autoscaling.keda.sh/paused=true",
            "flyball.dev/start-time=2026-03-02T06:30",
        ];
        assert_eq!(read(&pairs), Annotated::default());
    }

    #[test]
    fn valid_rules_and_windows_count_beside_wrong_ones() {
        let windows = "2 from 0 8 * * * to 0 9 * * * in UTC;".repeat(WINDOWS_MAX);
        let schedule = format!("schedule=soon;{windows}");
        let options = read(&["safer-rules=x,reject-negative-values", &schedule]);
        assert_eq!(options.safer_rules, ["reject-negative-values"]);
        assert_eq!(options.schedule.unwrap().most_replicas(), 2);
        assert_eq!(options.problems.len(), 3);
    }

    #[test]
    fn the_order_of_a_scale_down_needs_a_metric_of_pods_and_no_stateful_set() {
        let order = annotations(&["scale-down-order=least-loaded"]);
        for (spec, why) in [
            (
                json!({"scaleTargetRef": {"kind": "StatefulSet"}}),
                "ordinals",
            ),
            (json!({"metrics": [{"type": "External"}]}), "for each pod"),
        ] {
            let options = Annotated::read(&order, &serde_json::from_value(spec).unwrap());
            assert_eq!(options.least_loaded, None);
            assert!(options.problems[0].message.contains(why));
        }
    }

    #[test]
    fn beside_the_built_in_controller_only_the_order_of_a_scale_down_is_left() {
        let mut options = read(ALL).beside_built_in();
        let problems = std::mem::take(&mut options.problems);
        let names: Vec<_> = problems.iter().map(|one| &one.annotation).collect();
        assert_eq!(
            names,
            [SAFER_RULES, FALLBACK_REPLICAS, SCHEDULE, PAUSED, BUSY_ABOVE]
        );
        assert_eq!(options, read(&["scale-down-order=least-loaded"]));
        assert_eq!(options.without_marks().problems.len(), 1);
    }
}
