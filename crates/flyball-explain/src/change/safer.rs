//! What each safer rule that is off would have made of this sync.

use flyball_core::pod::PodFacts;
use flyball_core::safer::{SaferRule, SaferRules};
use flyball_hpa::pod::PodDetail;
use serde::Serialize;

use crate::input::inputs::Inputs;
use crate::input::situation::Situation;
use crate::view::View;

/// A rule and the size that it would give.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Safer {
    /// The name of the rule, as `--safer-rules` takes it.
    pub rule: &'static str,
    /// The size.
    pub replicas: i32,
}

/// The rules that would give another size.
pub(crate) fn rules(view: &View<'_>) -> Vec<Safer> {
    // The rules look at single pods.
    if !view.knows_pods() {
        return Vec::new();
    }

    let pods = view.situation.lowered();
    let on = view.inputs.policy.settings.options.safer;
    let off = SaferRule::ALL.into_iter().filter(|rule| !on.has(*rule));
    let sizes = off.filter_map(|rule| {
        let replicas = size_of_pods(view.situation, &pods, on.with(rule))?;
        Some(Safer {
            rule: rule.name(),
            replicas,
        })
    });
    sizes
        .filter(|safer| view.verdict.to != Some(safer.replicas))
        .collect()
}

fn size_of_pods(
    situation: &Situation,
    pods: &[(PodFacts, PodDetail)],
    rules: SaferRules,
) -> Option<i32> {
    let mut settings = situation.controller.settings.clone();
    settings.options.safer = rules;
    Inputs::of_pods(situation, pods, &situation.hpa, &settings).size()
}
