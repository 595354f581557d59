//! What the user and the calling command ask of advice.

use flyball_sim::figures::yardstick::Yardstick;

use crate::Start;
use crate::sized_value::SizedValue;

/// The seeds with which `flyball tune` and the web UI search, unless the user gives a number.
pub const SEEDS: u64 = 5;

/// The wishes for one case.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Goal {
    /// The autoscaler, as `NAME` or `NAMESPACE/NAME`. Required if there are several.
    pub autoscaler: Option<String>,
    /// What overload is, and what pods cost.
    pub yardstick: Yardstick,
    /// Whether the cluster supports `spec.syncPeriodSeconds`, even if the autoscaler doesn't have the field.
    pub has_period: bool,
    /// Whether other settings of the autoscaler are searched. Default: true
    pub wants_settings: bool,
    /// Whether other requests and a lower minimum are searched. Default: true
    pub wants_sizes: bool,
    /// The highest load that a saving may give a pod, in percent of its request, or of its capacity if it
    /// requests nothing. With it, the target is also advised for a load of less than a day, and above 75%. Above 100, it also
    /// raises the capacity, up to the CPU limit.
    pub peak_percent: Option<i64>,
    /// The number of seeds for each short scenario that depends on the seed. Default: 1
    pub seeds: u64,
    /// The paths of `--keep`: fields that must stay as they are, with all below them, such as `spec.metrics[1]`.
    pub fixed: Vec<String>,
    /// Further such paths, each with its reason as a clause.
    pub fixed_by_others: Vec<(String, String)>,
    /// The amounts below which advice takes no value.
    pub floors: Vec<Floor>,
    /// Fields of which the load can't show what other values would do, as paths in an HPA. They stay as they are, and no alternative
    /// changes them.
    pub unknown: Vec<String>,
    /// Whether the load was recorded until the end of the run. Otherwise a constant one may only repeat its last value.
    pub is_whole_record: bool,
    /// What decides the replicas at second 0.
    pub start: Start,
    /// What a change may do.
    pub allowed: Allowances,
}

/// The least amount of a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Floor {
    /// Which value.
    pub value: SizedValue,
    /// In pods, thousandths of a core, or bytes.
    pub amount: i64,
    /// Its reason, as a clause.
    pub why: String,
}

/// The limits of the flags `--allow-overload`, `--allow-cost` and `--allow-rule`.
#[derive(Clone, Debug, PartialEq)]
pub struct Allowances {
    /// How much longer the overload of the recorded load may get.
    pub overload_seconds: i64,
    /// How much more a proposal may cost, in percent.
    pub cost_percent: f64,
    /// The names of the rules that don't fail a proposal.
    pub rules: Vec<String>,
}

impl Default for Goal {
    fn default() -> Self {
        Self {
            autoscaler: None,
            yardstick: Yardstick::default(),
            has_period: false,
            wants_settings: true,
            wants_sizes: true,
            peak_percent: None,
            seeds: 1,
            fixed: Vec::new(),
            fixed_by_others: Vec::new(),
            floors: Vec::new(),
            unknown: Vec::new(),
            is_whole_record: false,
            start: Start::default(),
            allowed: Allowances::DEFAULT,
        }
    }
}

impl Allowances {
    /// The limits without any flag.
    pub const DEFAULT: Self = Self {
        overload_seconds: 60,
        cost_percent: 10.0,
        rules: Vec::new(),
    };
}

impl Default for Allowances {
    fn default() -> Self {
        Self::DEFAULT
    }
}
