//! The size under a safer rule, or with other metrics.

use anyhow::{Context as _, Result};
use flyball_api::defaults;
use flyball_core::safer::{SaferRule, SaferRules};
use flyball_explain::input::inputs::Inputs;
use flyball_explain::input::situation::Situation;
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
struct Safer {
    rule: String,
    replicas: i32,
    /// Other metrics for the autoscaler, where the rule is a way to write it.
    metrics: Option<Value>,
}

pub(super) fn check(
    expected: &Value,
    situation: &Situation,
    differences: &mut Vec<String>,
) -> Result<()> {
    let Safer {
        rule,
        replicas,
        metrics,
    } = Safer::deserialize(expected).context("expected.safer can't be read")?;
    let mut situation = situation.clone();
    if let Some(rule) = SaferRule::parse(&rule) {
        situation.controller.settings.options.safer = SaferRules::default().with(rule);
    } else if let Some(metrics) = metrics {
        situation.hpa.spec.metrics = serde_json::from_value(metrics)?;
        defaults::apply(&mut situation.hpa);
    } else {
        differences.push(format!("  safer: there is no rule {rule}"));
    }
    let found = Inputs::new(&situation).size();
    if found != Some(replicas) {
        differences.push(format!(
            "  safer: {rule} gives {found:?}, expected {replicas}"
        ));
    }
    Ok(())
}
