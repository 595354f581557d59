//! The problems that are part of Flyball's design. "What it can cost" in docs/reference/modes.md has the same limits.
//!
//! Harm is excused by the setup and by what has happened in the cluster, never by a warning. A new problem is a known fault.

use super::case::{Mode, Story};
use super::comparison::Comparison;
use super::comparison::Limit::{self, Any, MorePerDay, Percent};
use super::comparison::Measure::{Interrupted, Peak, PodTime, Waiting};
use super::comparison::Problem::{NeedlessWarning, NoGain, Worse};
use crate::days::options::demand::Metric;

pub(super) struct Exception {
    pub(super) name: &'static str,
    pub(super) applies: fn(&Comparison) -> bool,
    pub(super) limits: &'static [Limit],
    /// A case that needs each of the limits. The comparison fails if it doesn't.
    pub(super) needed_by: &'static str,
}

pub(super) const EXCEPTIONS: &[Exception] = &[
    // Flyball learns only from the first scale-down that the built-in controller doesn't keep the early pods.
    Exception {
        name: "first-undone-write",
        applies: |days| {
            days.case.mode == Mode::Write
                && days.case.story.has_bursts()
                && days.case.metric == Metric::WaitingJobs
        },
        limits: &[MorePerDay(Interrupted, 3), Percent(Waiting, 30)],
        needed_by: "WaitingJobs/BurstsWithPolicy/Write",
    },
    // With such a metric, every controller removes busy pods. More reads find higher values, so there are more pods to remove.
    Exception {
        name: "queue-without-running-jobs",
        applies: |days| {
            days.case.metric == Metric::WaitingJobs
                && days.case.mode.has_short_period()
                && !days.case.story.has_bursts()
        },
        limits: &[MorePerDay(Interrupted, 2)],
        needed_by: "WaitingJobs/Restart/Write",
    },
    // If the early pods are ready before the next sync and don't lower the value, the ratio of 1.5 applies once more.
    Exception {
        name: "first-step-of-value-target",
        applies: |days| {
            days.case.metric.is_latency()
                && days.case.story == Story::Bursts
                && days.case.mode.has_short_period()
        },
        limits: &[Percent(PodTime, 50), Percent(Peak, 50)],
        needed_by: "Latency/Bursts/Write",
    },
    // Assist mode learns only from the first reset that Argo CD doesn't ignore its writes.
    Exception {
        name: "first-reset",
        applies: |days| days.was_reset() && days.case.mode.assists(),
        limits: &[
            MorePerDay(Interrupted, 5),
            Percent(Waiting, 150),
            Percent(Peak, 30),
        ],
        needed_by: "AllJobs/SelfHeal/Write",
    },
    // The only controller of a workload can't stop writing, so Argo CD resets each scale-up.
    Exception {
        name: "resets-of-the-only-controller",
        applies: |days| days.was_reset() && days.case.mode.replaces_built_in(),
        limits: &[Any(Worse(Interrupted)), Any(Worse(Waiting))],
        needed_by: "AllJobs/SelfHeal/Twin",
    },
    // CPU is measured no more often than the built-in controller syncs. So a short period only gains from several steps in one
    // period, which `behavior` forbids.
    Exception {
        name: "no-gain-with-cpu",
        applies: |days| days.case.metric == Metric::Cpu && days.case.mode.manages_scale_down(),
        limits: &[Any(NoGain)],
        needed_by: "Cpu/Rise/ManagedWake",
    },
    // This warning is about the spec, and comes on any day.
    Exception {
        name: "warning-about-cpu",
        applies: |days| {
            days.case.metric == Metric::Cpu
                && days.case.mode.has_short_period()
                && days.warns_only_of("metrics-server measures")
        },
        limits: &[Any(NeedlessWarning)],
        needed_by: "Cpu/Rise/Wake",
    },
    // The new pods take jobs, so the metric falls although the load lasts, and the built-in controller does undo a write.
    Exception {
        name: "warning-about-undone-write",
        applies: |days| {
            days.case.metric == Metric::WaitingJobs
                && days.case.mode == Mode::Write
                && days.warns_only_of("undone")
        },
        limits: &[Any(NeedlessWarning)],
        needed_by: "WaitingJobs/Rise/Write",
    },
];
