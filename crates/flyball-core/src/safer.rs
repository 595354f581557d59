//! Rules that are safer than those of Kubernetes. Each is off by default, and has its own file.
//! Some choose the pods that are counted; the others limit what a metric may recommend.

pub mod container_present;
pub mod extraneous_samples;
pub mod granted_request;
pub(crate) mod growth_below_target;
pub(crate) mod inside_band;
pub(crate) mod negative_values;
pub mod owned_pods;
pub(crate) mod shrinking_above_target;

use crate::metric::per_pod::Proposal;

/// A rule that departs from Kubernetes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(rename_all = "kebab-case")
)]
pub enum SaferRule {
    /// Count only pods that the target owns.
    CountOwnedPodsOnly,
    /// Leave out pods that lack the container a metric names, instead of failing.
    SkipPodsWithoutContainer,
    /// Divide by the request that the node granted, not by the one that is wanted.
    DivideByGrantedRequest,
    /// Leave out values whose pod doesn't exist.
    DropExtraneousSamples,
    /// Treat a negative value as a failed metric.
    RejectNegativeValues,
    /// Inside the tolerance keep the wanted number of replicas, whatever number exists.
    InsideBandReturnSpec,
    /// Never scale up for a metric that is below its target.
    NoGrowthBelowTarget,
    /// Never scale down for a metric that is above its target.
    NoShrinkAboveTarget,
}

impl SaferRule {
    /// Every rule, in the order in which they apply.
    pub const ALL: [Self; 8] = [
        Self::CountOwnedPodsOnly,
        Self::SkipPodsWithoutContainer,
        Self::DivideByGrantedRequest,
        Self::DropExtraneousSamples,
        Self::RejectNegativeValues,
        Self::InsideBandReturnSpec,
        Self::NoGrowthBelowTarget,
        Self::NoShrinkAboveTarget,
    ];

    /// The name on the command line and in explanations.
    pub const fn name(self) -> &'static str {
        match self {
            Self::CountOwnedPodsOnly => "count-owned-pods-only",
            Self::SkipPodsWithoutContainer => "skip-pods-without-container",
            Self::DivideByGrantedRequest => "divide-by-granted-request",
            Self::DropExtraneousSamples => "drop-extraneous-samples",
            Self::RejectNegativeValues => "reject-negative-values",
            Self::InsideBandReturnSpec => "inside-band-return-spec",
            Self::NoGrowthBelowTarget => "no-growth-below-target",
            Self::NoShrinkAboveTarget => "no-shrink-above-target",
        }
    }

    /// The rule with this name.
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|rule| rule.name() == name)
    }
}

/// A set of rules. The default has none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(from = "Vec<SaferRule>", into = "Vec<SaferRule>")
)]
pub struct SaferRules(u16);

impl From<Vec<SaferRule>> for SaferRules {
    fn from(on: Vec<SaferRule>) -> Self {
        on.into_iter().fold(Self::default(), Self::with)
    }
}

impl From<SaferRules> for Vec<SaferRule> {
    fn from(rules: SaferRules) -> Self {
        let all = SaferRule::ALL.into_iter();
        all.filter(|rule| rules.has(*rule)).collect()
    }
}

impl SaferRules {
    /// Whether no rule is on.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Whether `rule` is on.
    pub const fn has(self, rule: SaferRule) -> bool {
        self.0 & (1 << rule as u16) != 0
    }

    /// The set with `rule` on.
    #[must_use]
    pub const fn with(self, rule: SaferRule) -> Self {
        Self(self.0 | (1 << rule as u16))
    }
}

impl FromIterator<SaferRule> for SaferRules {
    fn from_iter<I: IntoIterator<Item = SaferRule>>(rules: I) -> Self {
        rules.into_iter().fold(Self::default(), Self::with)
    }
}

/// What a metric may recommend at a replica count of `current`; `None` if no rule changes it.
pub(crate) fn correct(
    rules: SaferRules,
    proposal: &Proposal,
    current: i32,
) -> Option<(SaferRule, i32)> {
    let corrections = [
        (
            SaferRule::InsideBandReturnSpec,
            inside_band::replicas(proposal.hold, current),
        ),
        (
            SaferRule::NoGrowthBelowTarget,
            growth_below_target::replicas(proposal.ratio, proposal.replicas, current),
        ),
        (
            SaferRule::NoShrinkAboveTarget,
            shrinking_above_target::replicas(proposal.ratio, proposal.replicas, current),
        ),
    ];
    let on = corrections.into_iter().filter(|(rule, _)| rules.has(*rule));
    let mut corrected = on.filter_map(|(rule, replicas)| Some((rule, replicas?)));
    corrected.find(|(_, replicas)| *replicas != proposal.replicas)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_rule_is_found_by_its_name_and_stands_alone_in_a_set() {
        for rule in SaferRule::ALL {
            assert_eq!(SaferRule::parse(rule.name()), Some(rule));
            let set = SaferRules::default().with(rule);
            let on: Vec<_> = SaferRule::ALL
                .into_iter()
                .filter(|one| set.has(*one))
                .collect();
            assert_eq!(on, [rule]);
        }
        assert!(SaferRules::default().is_empty());
    }
}
