//! Turns the options in the annotations of an autoscaler into inputs of the core. Every command that decides uses both functions:
//! [`add_rules`] before the metrics are read, and [`in_force`] for `flyball_core::options::apply` after the decision.

use flyball_api::options::names::{BUSY_ABOVE, SCHEDULE};
use flyball_api::options::{Annotated, ScaleDownHold};
use flyball_api::time;
use flyball_core::options::busy::Busy;
use flyball_core::options::{Fallback, HeldReplicas, InForce, Minimum, Override, Pause};
use flyball_core::policy::Settings;
use flyball_core::safer::{SaferRule, SaferRules};
use flyball_core::time::{Instant, Span};

fn rules(options: &Annotated) -> impl Iterator<Item = SaferRule> {
    let names = options.safer_rules.iter();
    names.filter_map(|name| SaferRule::parse(name))
}

/// Adds the safer rules of one autoscaler to those of the controller.
pub fn add_rules(settings: &mut Settings, options: &Annotated) {
    let all = &mut settings.options.safer;
    *all = rules(options).fold(*all, SaferRules::with);
}

/// The options at the time `now`. `busy_pods` is their number, if they were counted.
pub fn in_force(options: &Annotated, now: Instant, busy_pods: Option<i32>) -> InForce {
    let open = options.schedule.as_ref().and_then(|one| one.at(now.0));
    let pause = options
        .pause
        .filter(|one| one.until.is_none_or(|end| now.0 < end));
    let busy = options.least_loaded.as_ref().and_then(|one| one.busy);
    let minimum = open.map(|open| Minimum::new(open.replicas, open.until.into()));
    let fallback = options
        .fallback
        .map(|one| Fallback::new(one.replicas, Span(one.after_ms)));
    let busy = busy.map(|one| {
        let timeout = Span(one.timeout_ms);
        let busy =
            busy_pods.map_or_else(|| Busy::uncounted(timeout), |pods| Busy::new(pods, timeout));
        if one.has_own_timeout {
            busy
        } else {
            busy.until_jobs_end()
        }
    });
    let pause = pause.map(|one| {
        let until = one.until.map(|end| time::print(end).into());
        Pause::new(one.up, one.down, until)
    });

    InForce {
        safer: rules(options).collect(),
        minimum,
        fallback,
        busy,
        held: options.hold.as_ref().map(held_replicas),
        pause,
    }
}

fn held_replicas(hold: &ScaleDownHold) -> HeldReplicas {
    HeldReplicas {
        replicas: hold.replicas,
        option: match hold.option {
            SCHEDULE => Override::Schedule,
            BUSY_ABOVE => Override::Busy,
            _ => Override::Pause,
        },
        message: hold.describe().into(),
    }
}

/// A time after `now` before which [`in_force`] stays the same.
pub fn same_until(options: &Annotated, now: Instant) -> Instant {
    let schedule = options.schedule.as_ref().map(|one| one.same_until(now.0));
    let pause = options
        .pause
        .and_then(|one| one.until)
        .filter(|end| now.0 < *end);
    Instant(schedule.into_iter().chain(pause).min().unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use flyball_api::options::names::{PAUSED, PAUSED_UNTIL, RULES};
    use serde_json::json;

    use super::*;

    #[test]
    fn an_annotation_can_name_each_rule_of_the_core() {
        assert_eq!(RULES, SaferRule::ALL.map(SaferRule::name));
    }

    #[test]
    fn a_pause_ends_at_its_time() {
        let annotations = json!({PAUSED: "all", PAUSED_UNTIL: "1970-01-01T00:00:01Z"});
        let hpa = serde_json::from_value(json!({"metadata": {"annotations": annotations}}));
        let options = Annotated::of(&hpa.unwrap());
        let is_paused = |now| in_force(&options, Instant(now), None).pause.is_some();
        assert_eq!([999, 1000].map(is_paused), [true, false]);
        let ends = [999, 1000].map(|now| same_until(&options, Instant(now)).0);
        assert_eq!(ends, [1000, i64::MAX]);
    }
}
