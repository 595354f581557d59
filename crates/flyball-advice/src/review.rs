//! Judges the manifests that a user proposes, with the same table of rules as advice.

use std::sync::Arc;

use flyball_api::InputError;
use flyball_manifest::scaled_workload::ScaledWorkload;
use flyball_sim::figures::capacity::{Basis, Capacity, without_queues};
use flyball_sim::figures::usage::Usage;
use flyball_sim::run::Replay;
use flyball_sim::world::World;
use serde::{Deserialize, Serialize};

use crate::Start;
use crate::candidate::{Candidate, Fields, Proposal};
use crate::case::Case;
use crate::case::backlog::FixedBacklog;
use crate::evaluate::KnownResults;
use crate::load::trial::Trial;
use crate::rules::change::Change;
use crate::rules::finding::{Finding, Objection};
use crate::rules::limits_of_flags::is_excused_by_advice;

/// What the rules say about a proposal.
#[derive(Clone, Debug)]
pub struct ProposalReview {
    /// The results of today's settings with the recorded load.
    pub today: Usage,
    /// The results of the proposal with the same load.
    pub proposed: Usage,
    /// The rules that have not passed, the worst first.
    pub rules: Vec<ReviewedRule>,
    /// The subjects that the input can't show, such as `OOM kills`.
    pub not_checked: Vec<String>,
    /// Whether a recorded backlog would be another one with the proposal. No replay shows anything then.
    pub changes_backlog: bool,
    /// Whether its cost only passes because Flyball's own advice costs as much.
    pub costs_like_advice: bool,
    candidate: Candidate,
}

/// A rule that a proposal has not passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReviewedRule {
    /// Its name, as `--allow-rule` takes it.
    pub rule: String,
    /// What that means for the proposal.
    pub result: RuleResult,
    /// What it has found, as a clause.
    pub why: String,
    /// The same in a few words.
    #[serde(skip)]
    pub brief: String,
}

/// What a rule that has not passed means for a proposal, from the worst on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum RuleResult {
    /// It does harm, and fails.
    Harm,
    /// A rule of harm lacks its input, so the proposal can't be judged.
    NotChecked,
    /// The user has allowed a rule of harm.
    Allowed,
    /// Flyball would not advise it, but knows of no harm.
    Caution,
}

/// Judges a proposal. Its `world` has one autoscaler, and the recorded load of the case.
///
/// # Errors
/// The user's capacity does not fit its pods.
pub fn review(
    case: &Case,
    world: World,
    workload: ScaledWorkload,
) -> Result<ProposalReview, InputError> {
    let has_backlog = FixedBacklog::of(&world, 0).is_some();
    let candidate = proposed_candidate(case, world, workload)?;
    let change = Change::of_user(case, &candidate);
    let changes_backlog = has_backlog && changes_replicas(change);

    let objections = change
        .findings()
        .filter(|objection| objection.stops() && !(changes_backlog && objection.rule.needs_replay));
    let mut rules: Vec<_> = objections
        .map(|objection| ReviewedRule::new(case, &objection))
        .collect();
    rules.sort_by_key(|rule| rule.result);
    let mut reasons = Vec::new();
    rules.retain(|rule| {
        // Rules that lack the same input give the same reason. Only those of harm need their own name.
        let is_repeated = rule.result == RuleResult::Caution && reasons.contains(&rule.why);
        reasons.push(rule.why.clone());
        !is_repeated
    });

    Ok(ProposalReview {
        today: case.compared_usage(&case.unchanged),
        proposed: case.compared_usage(&candidate),
        rules,
        not_checked: change.not_checked(),
        changes_backlog,
        costs_like_advice: !changes_backlog && is_excused_by_advice(change),
        candidate,
    })
}

/// Whether a proposal may have other replicas than today. Only a memory target follows the memory request, and CPU that the pods
/// never needed makes no job slower.
fn changes_replicas(change: Change<'_>) -> bool {
    let (case, candidate) = (change.case, change.new);
    let new = case.pod_size(candidate);
    let old = case.pod_size(&case.unchanged);
    let has_other_cpu = new.cores.total_cmp(&old.cores).is_ne();
    let drops_idle_cpu =
        || new.cores < old.cores && !candidate.has_cpu_target() && change.holds_at_minimum();

    *candidate.autoscaler.hpa != *case.hpa()
        || has_other_cpu && !drops_idle_cpu()
        || new != old && candidate.scales_on("memory")
}

pub(crate) fn proposed_candidate(
    case: &Case,
    world: World,
    workload: ScaledWorkload,
) -> Result<Candidate, InputError> {
    let capacity = capacity_of_proposal(case, &world)?;
    let autoscaler = world.autoscalers[0].clone();
    let trial =
        Trial::new(world, 0, capacity, Start::Fixed).timed(case.loads().compares_periods, true);

    Ok(Candidate {
        set: Fields::new(),
        autoscaler,
        has_autoscaler: workload.has_autoscaler(),
        containers: workload.resources(),
        proposal: Some(Arc::new(Proposal {
            workload,
            loads: case.loads().of_proposal(trial),
            known: KnownResults::default(),
        })),
    })
}

/// Other limits or requests change the capacity of a pod. Another target doesn't.
fn capacity_of_proposal(case: &Case, world: &World) -> Result<Capacity, InputError> {
    let today = &case.loads().given()[0];
    let yardstick = &case.goal.yardstick;

    match without_queues(today.capacity.clone())
        .main()
        .map(|line| line.basis)
    {
        // The proposal can read the queue with other metrics.
        None => Capacity::of(world, 0, yardstick),
        Some(Basis::Target) => Ok(today.capacity.clone()),
        Some(_) => {
            let pods = World {
                autoscalers: today.world.autoscalers.clone(),
                ..world.clone()
            };
            Capacity::of(&pods, 0, yardstick)
        }
    }
}

impl ProposalReview {
    /// The rule that fails the proposal, or else the one because of which it can't be judged.
    pub fn decisive_rule(&self) -> Option<&ReviewedRule> {
        self.rules
            .first()
            .filter(|rule| rule.result <= RuleResult::NotChecked)
    }

    /// The run of the proposal with the recorded load.
    pub fn replay(&self, case: &Case) -> Replay {
        case.evaluator.first_replay(&self.candidate)
    }

    /// One sentence for each rule. Caution is left out if the proposal fails anyway.
    pub fn sentences(&self) -> Vec<String> {
        let has_harm = self
            .rules
            .iter()
            .any(|rule| rule.result == RuleResult::Harm);
        let rules = self
            .rules
            .iter()
            .filter(|rule| !(has_harm && rule.result == RuleResult::Caution));

        let of_rules = rules.map(
            |ReviewedRule {
                 rule, result, why, ..
             }| match result {
                RuleResult::Harm => format!("It fails the rule {rule}, because {why}."),
                RuleResult::NotChecked => {
                    format!("The rule {rule} can't be checked, because {why}.")
                }
                RuleResult::Allowed => format!("--allow-rule {rule} lets it pass, although {why}."),
                RuleResult::Caution => format!("Flyball would not advise it, because {why}."),
            },
        );
        let of_cost = "Flyball's own advice costs more than today's settings, so --allow-cost counts from that advice.";
        of_rules
            .chain(self.costs_like_advice.then(|| of_cost.to_owned()))
            .collect()
    }
}

impl ReviewedRule {
    fn new(case: &Case, objection: &Objection) -> Self {
        let rule = objection.rule;
        let result = match (rule.harm, &objection.finding) {
            (None, _) => RuleResult::Caution,
            _ if case.goal.allowed.rules.iter().any(|name| name == rule.name) => {
                RuleResult::Allowed
            }
            (_, Finding::Failed(..)) => RuleResult::Harm,
            (_, Finding::NotChecked(_)) => RuleResult::NotChecked,
        };
        Self {
            rule: rule.name.to_owned(),
            result,
            why: objection.why(),
            brief: rule.harm.unwrap_or(rule.words).to_owned(),
        }
    }
}
