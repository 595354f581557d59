//! The one table of rules that accepts advice and judges a user's proposal.
//!
//! A rule passes, fails, or is not checked ([`finding`]). Any failure withholds advice. A proposal only fails for a rule of harm.
//!
//! To add a rule, write its check in the file for its subject, add its row here, and add its rows to `rules/tests.rs`.

pub(crate) mod change;
mod earlier_cuts;
pub(crate) mod finding;
mod first_autoscaler;
pub(crate) mod hidden_load;
pub(crate) mod limits_of_flags;
pub(crate) mod memory;
mod policies;
pub(crate) mod queue;
pub(crate) mod replicas;
pub(crate) mod reserve;
pub(crate) mod speed;
pub(crate) mod start;
pub(crate) mod steps;
mod usage_record;
mod when;
mod workload;

#[cfg(test)]
mod tests;

use self::change::Change;
use self::finding::Check;

/// The names by which other code tells some rules apart.
pub(crate) const KEPT: &str = "kept";
pub(crate) const OTHER_MINIMUM: &str = "other-minimum";
pub(crate) const SHORT_LOAD: &str = "short-load";
pub(crate) const TWICE_THE_LOAD: &str = "twice-the-load";

/// The rule that makes a cut wait because of an earlier one.
pub const EARLIER_CUT: &str = "earlier-cut";

/// The id of the rules that only say that a value is as low as it may be.
pub(crate) const NOTHING_TO_SAVE: &str = "nothing-to-save";
/// The id that takes the place of a rule's own if its input can't be read.
pub(crate) const UNREAD: &str = "unread";

/// Of several rules against a change, an answer names the first. Among the rules for sizes, those that need more replays come later.
#[rustfmt::skip]
pub(crate) static RULES: &[Rule] = &[
    Rule::caution(KEPT, "values that you keep", when::is_advice, workload::check_kept),

    // One step of the search for settings.
    Rule::caution("at-maximum", "stays at its maximum", when::is_step_with_maximum, steps::check_at_maximum).with_replay(),
    Rule::caution("slower-scale-up", "scales up later", when::is_step, steps::check_speed),
    Rule::caution(OTHER_MINIMUM, "another minimum", when::is_step, steps::check_minimum).with_id("minimum"),
    Rule::caution("more-missing-pods", "more overload", when::is_step, steps::check_missing_pods).with_id("overload").with_replay(),
    Rule::caution("no-gain", "costs more than it gains", when::is_step, steps::check_cost).with_id("cost").with_replay(),
    Rule::caution("small-gain", "small gain for its cost", when::is_step, steps::check_gain).with_replay(),
    Rule::caution("saving", "the load may be higher", when::is_saving_step, hidden_load::check_saving_step).with_replay(),
    Rule::caution("flaps", "more flaps", when::is_step, steps::check_flaps).with_replay(),
    Rule::caution("other-load", "fails the check", when::is_step, steps::check_each_part).with_replay(),
    Rule::caution("unknown-capacity", "unknown capacity", when::is_step, steps::check_known_capacity),
    Rule::caution("fields", "larger patch", when::is_step, steps::check_fields),
    Rule::caution("peak", "higher peak", when::is_step, steps::check_peak).with_replay(),
    Rule::caution("one-pod", "leaves one pod", when::is_step, steps::check_one_pod).with_replay(),
    Rule::caution(SHORT_LOAD, "needs a day of load", when::is_step, steps::check_day_of_load),
    Rule::caution("one-core", "needs more than one core", when::is_step, steps::check_one_core).with_replay(),

    // One step of the search for a queue.
    Rule::caution("other-metrics", "more overload", when::is_queue_step, queue::check_other_metrics).with_id("overload").with_replay(),
    Rule::caution("guess", "rests on a guess", when::is_queue_step, queue::check_guesses).with_replay(),

    // What the workload's objects have against a change.
    Rule::caution("lowest-minimum", "nothing to save", when::lowers_minimum, replicas::check_lowest_minimum).with_id(NOTHING_TO_SAVE),
    Rule::caution("pod-template", "what can't be read", when::advises_resources, workload::check_template),
    Rule::harm("unknown-pods", "what can't be read", "changes unknown pods", when::proposes_other_pods, workload::check_known_containers),
    Rule::caution("vertical-autoscaler", "requests that others set", when::changes_resources, workload::check_vertical).with_id("set-by-others"),
    Rule::caution("set-by-others", "requests that others set", when::changes_resources, workload::check_platform_and_webhooks),
    Rule::caution("guaranteed", "the QoS class Guaranteed", when::changes_resources, workload::check_guaranteed),
    Rule::caution("read-by-program", "programs that read their request", when::changes_resources, workload::check_read_by_program),
    Rule::caution("stateful-set", "StatefulSets", when::lowers_minimum, replicas::check_stateful_set),
    Rule::caution("first-autoscaler", "workloads that suit no autoscaler", when::is_offer, first_autoscaler::check_suitable),
    Rule::caution("unseen-autoscaler", "what can't be read", when::advises_less_cpu_for_fixed_pods, first_autoscaler::check_none_exists),

    // Whether the record can show what a change does.
    Rule::caution("metric", "the kind of metric", when::advises_other_replicas, usage_record::check_metric),
    Rule::caution("short-record", "too little history", when::advises_other_pods, usage_record::check_length),
    Rule::caution("more-pods", "more pods than today's maximum", when::may_need_more_pods, replicas::check_room_for_more_pods),
    Rule::caution("smallest-request", "nothing to save", when::lowers_any_cpu, start::check_smallest_request).with_id(NOTHING_TO_SAVE),
    Rule::caution("cpu-use", "nothing to save", when::takes_reserve, reserve::check_use).with_id(NOTHING_TO_SAVE),
    Rule::harm("cpu-limit", "pods at their CPU limit", "the real load may be higher", when::saves_by_load, hidden_load::check_cpu_limit),
    Rule::harm("missing-peak", "gaps in the record", "the record lacks its busiest hours", when::saves, hidden_load::check_gaps).with_replay(),
    Rule::caution(EARLIER_CUT, "a cut in the last 90 days", when::advises_a_cut, earlier_cuts::check_waiting_time),
    Rule::caution("recent-change", "a change in the last week", when::advises_less_than_today, usage_record::check_recent_change),

    // Less memory.
    Rule::harm("oom-kill", "OOM kills", "less memory after an OOM kill", when::lowers_any_memory, memory::check_oom_kills),
    Rule::caution("memory-record", "too little history", when::lowers_memory_request, memory::check_record).with_id("short-record"),
    Rule::caution("stored-data", "persistent volumes", when::lowers_memory_request, memory::check_stored_data),
    Rule::caution("memory-grows", "growing memory", when::lowers_memory_request, memory::check_growth),
    Rule::harm("heap", "the heap of JVMs", "memory below the heap", when::may_outgrow_heap, memory::check_heap),
    Rule::caution("memory-margin", "nothing to save", when::lowers_memory_request, memory::check_margin).with_id(NOTHING_TO_SAVE),
    Rule::harm("memory-usage", "the usage of memory", "memory below the usage", when::lowers_any_memory, memory::check_usage).with_id("short-record"),

    // Fewer pods, less CPU, and the policies of the namespace.
    Rule::harm("drain", "drains, rollouts and zones", "blocks a drain", when::may_block_drain, replicas::check_drain).with_id("availability"),
    Rule::caution("availability", "drains, rollouts and zones", when::lowers_cpu_or_minimum, replicas::check_rollouts_and_zones),
    Rule::caution("jvm", "JVMs without a CPU limit", when::changes_resources, workload::check_jvm_processors),
    Rule::harm("start", "slow starts", "a start no longer fits its probes", when::may_fail_start, start::check_deadline),
    Rule::caution("warm-up", "the warm-up of new pods", when::lowers_cpu_target, start::check_warm_up),
    Rule::harm("request-above-limit", "limits", "a request is above its limit", when::changes_pods, policies::check_own_limits),
    Rule::harm("limit-range", "LimitRanges", "a LimitRange rejects the pods", when::may_break_limit_range, policies::check_limit_ranges),
    Rule::harm("quota", "quotas", "a quota is too small", when::may_exceed_quota, policies::check_quota),
    Rule::caution("shared-quota", "quotas", when::advises_resources, policies::check_shared_quota).with_id("quota"),
    Rule::caution("node-size", "the size of nodes", when::advises_untried_size, policies::check_nodes),

    // What replays show about smaller, fewer or busier pods.
    Rule::caution("untried-pods", "more pods than today's maximum", when::may_need_more_pods, replicas::check_untried_pods).with_id("more-pods").with_replay(),
    Rule::caution("memory-per-pod", "the memory of busier pods", when::may_have_busier_pods, memory::check_busier_pods).with_replay(),
    Rule::caution("memory-limit", "the memory of busier pods", when::advises_more_memory, memory::check_limit_of_fewer_pods).with_id("memory-per-pod").with_replay(),
    Rule::caution("memory-target", "memory targets", when::may_wake_memory_target, memory::check_target).with_replay(),
    Rule::caution(TWICE_THE_LOAD, "overload with twice the load", when::relies_on_new_pods, reserve::check_twice_the_load).with_replay(),
    Rule::caution("idle-usage", "idle CPU usage", when::has_smaller_target, reserve::check_idle_usage).with_replay(),
    Rule::caution("request-alone", "a request that needs other settings", when::advises_more_cpu, steps::check_request_alone).with_replay(),

    // The limits that flags set.
    Rule::harm("late-jobs", "late jobs", "jobs wait too long", when::is_proposal, limits_of_flags::check_late_jobs).with_replay(),
    Rule::harm("overload", "more overload", "more overload", when::has_overload_limit, limits_of_flags::check_overload).with_replay(),
    Rule::harm("cost", "more cost", "more cost", when::is_proposal, limits_of_flags::check_cost).with_replay(),
];

/// One row of the table.
#[derive(Debug)]
pub(crate) struct Rule {
    /// What `--allow-rule` and the JSON of a proposal call it. No two rules have the same.
    pub name: &'static str,
    /// What the JSON of advice calls it. Related rules can share one.
    pub id: &'static str,
    /// A few words for a list of what holds advice back.
    pub words: &'static str,
    /// For a rule of harm, what a proposal that fails it does, in a few words. `None` for a rule of caution.
    pub harm: Option<&'static str>,
    /// Whether it may simulate. A search asks the other rules first.
    pub needs_replay: bool,
    pub applies_to: fn(Change<'_>) -> bool,
    pub check: fn(Change<'_>) -> Check,
}

impl Rule {
    /// A rule that only withholds advice.
    const fn caution(
        name: &'static str,
        words: &'static str,
        applies_to: fn(Change<'_>) -> bool,
        check: fn(Change<'_>) -> Check,
    ) -> Self {
        Self {
            name,
            id: name,
            words,
            harm: None,
            needs_replay: false,
            applies_to,
            check,
        }
    }

    /// A rule that also fails a proposal. Its check must only fail for what the proposal causes: see [`Change::fail_if_caused`].
    const fn harm(
        name: &'static str,
        words: &'static str,
        harm: &'static str,
        applies_to: fn(Change<'_>) -> bool,
        check: fn(Change<'_>) -> Check,
    ) -> Self {
        Self {
            harm: Some(harm),
            ..Self::caution(name, words, applies_to, check)
        }
    }

    const fn with_id(self, id: &'static str) -> Self {
        Self { id, ..self }
    }

    const fn with_replay(self) -> Self {
        Self {
            needs_replay: true,
            ..self
        }
    }
}

/// The names of the rules that can fail a proposal.
pub fn names_of_harms() -> impl Iterator<Item = &'static str> {
    RULES
        .iter()
        .filter(|rule| rule.harm.is_some())
        .map(|rule| rule.name)
}

/// A few words for the rules with this id in JSON.
pub fn words_for_id(id: &str) -> &'static str {
    let rule = RULES.iter().find(|rule| rule.id == id);
    rule.map_or("what can't be read", |rule| rule.words)
}
