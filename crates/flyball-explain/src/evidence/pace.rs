//! How the scaling policies spread a change over time. The core decides one sync after another, while the total load stays the same.

use flyball_core::groups::{GroupRule, Groups};
use flyball_core::history::{History, Recommendation};
use flyball_core::metric::{Metric, Source, Target, TargetKind};
use flyball_core::policy::{Rules, SelectPolicy};
use flyball_core::snapshot::ScaleView;
use flyball_core::time::{Instant, Span};
use flyball_hpa::reading::Gathered;

use crate::evidence::witness::{Steps, history};
use crate::input::inputs::Inputs;
use crate::view::View;
use crate::words::rounded;

/// **Bound:** the time that is played.
const TIME_MAX: Span = Span::seconds(86_400);
/// **Bound:** a shorter sync period is played as this one.
const PERIOD_MIN: Span = Span::seconds(15);
/// A shorter delay is not worth a word.
const DELAY_MIN: Span = Span::seconds(60);

/// A change that the scaling policies slow down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pace {
    /// Where it ends. Small steps can end within the tolerance, before the recommendation is reached.
    pub(crate) replicas: i32,
    /// From now until then, with the stabilization window.
    pub(crate) time: Span,
}

impl Pace {
    /// `None` if the policies add no delay to the way to the present recommendation, or allow no change at all.
    pub(crate) fn of(view: &View<'_>) -> Option<Self> {
        let wanted = within_bounds(view.inputs, view.recommended?);
        let is_up = wanted > view.from();
        let rules = slow_rules(view, is_up).filter(|_| wanted != view.from() && view.from() > 0)?;

        let mut inputs = with_total_load(view)?;
        if !view.knows_history() {
            inputs.history = slowest_history(view, rules, is_up);
        }

        let pace = Self::played(inputs, view.situation.sync_period().max(PERIOD_MIN))?;
        let window = match rules.window {
            None if !is_up => view.inputs.policy.settings.downscale_window,
            window => window.unwrap_or(Span(0)),
        };
        (pace.time.0 - window.0 > DELAY_MIN.0).then_some(pace)
    }

    /// `about 4 min`.
    pub(crate) fn duration(self) -> String {
        if self.time >= TIME_MAX {
            "more than a day".to_owned()
        } else {
            format!("about {}", rounded(Span(self.time.0 + DELAY_MIN.0 / 2)))
        }
    }

    fn played(mut inputs: Inputs, period: Span) -> Option<Self> {
        let start = inputs.now;
        let mut reached = None;

        loop {
            let verdict = inputs.decide();
            let (from, to) = verdict.from.zip(verdict.to)?;
            let wanted = within_bounds(&inputs, verdict.outcome.recommendation?.replicas);
            let time = inputs.now.since(start);

            if time >= TIME_MAX {
                let replicas = wanted;
                return Some(Self { replicas, time });
            } else if to != from {
                reached = Some(Self { replicas: to, time });
            } else if to == wanted {
                return reached;
            }

            inputs.scale = Ok(ScaleView {
                spec: to,
                status: to,
            });
            inputs.history = verdict.outcome.history;
            inputs.now = inputs.now.plus(period);
        }
    }
}

fn within_bounds(inputs: &Inputs, replicas: i32) -> i32 {
    let policy = &inputs.policy;
    replicas.min(policy.replicas_max).max(policy.min())
}

/// The rules of one direction, unless they are the defaults or allow nothing.
fn slow_rules<'v>(view: &View<'v>, is_up: bool) -> Option<&'v Rules> {
    let behavior = view.inputs.policy.behavior.as_ref()?;
    let (rules, default) = if is_up {
        (&behavior.up, Rules::default_up())
    } else {
        (&behavior.down, Rules::default_down())
    };

    let is_default = rules.select == default.select && rules.policies == default.policies;
    (!is_default && rules.select != SelectPolicy::Disabled).then_some(rules)
}

/// The inputs with one metric in place of all: the pods that the load needs, before rounding.
fn with_total_load(view: &View<'_>) -> Option<Inputs> {
    let recommended = f64::from(view.recommended?);
    let exact = view.winner().and_then(|metric| metric.exact);
    let pods = exact.filter(|exact| (recommended - 1.0..=recommended).contains(exact));

    let metric = Metric {
        source: Source::External {
            name: "pods".into(),
            selector: "".into(),
        },
        target: Target {
            kind: TargetKind::AverageValue,
            value: None,
            average_value: Some(1000),
            average_utilization: None,
        },
    };

    let mut inputs = view.inputs.clone();
    let total = (pods.unwrap_or(recommended) * 1000.0).ceil() as i64;
    let no_pods = Groups::new(GroupRule::new(&metric, &inputs.policy.settings));
    inputs.readings = vec![Gathered::External(vec![total], no_pods)];
    inputs.policy.metrics = vec![metric.into()];
    inputs.scale = Ok(ScaleView {
        spec: view.from(),
        status: view.from(),
    });
    Some(inputs)
}

/// The window begins now, and the last scaling action has used up the policies.
fn slowest_history(view: &View<'_>, rules: &Rules, is_up: bool) -> History {
    let scaled = view.situation.hpa.status.last_scale_time;
    let scaled = scaled.map(|time| Instant(time.millis()));

    let mut history = match scaled.filter(|at| view.age(*at) < rules.longest_period()) {
        Some(at) => history(None, Steps::Spent(is_up), at),
        None => History::default(),
    };
    history.recommendations = Some(vec![Recommendation {
        replicas: view.from(),
        at: view.inputs.now,
    }]);
    history
}
