//! Where Flyball is worse than the manual says. The comparison fails if one of these problems exceeds its limit, or is gone.
//!
//! `cargo xtask conform outcomes 1 SEED CASE` prints the day of an example.

use super::comparison::Limit::{self, Any, MorePerDay, Percent};
use super::comparison::Measure::{PodTime, Waiting};
use super::comparison::Problem::NoGain;

pub(super) struct KnownFault {
    pub(super) name: &'static str,
    /// Each case in which it occurs, with its problems there.
    pub(super) cases: &'static [(&'static str, &'static [Limit])],
}

pub(super) const KNOWN_FAULTS: &[KnownFault] = &[
    // While the load falls, hardly anything waits without Flyball. So a single reset adds far more than the manual's 150%.
    //
    // AllJobs/SelfHealInFall/ManagedWake, seed 117: jobs wait for 105 seconds in all, instead of 0.
    KnownFault {
        name: "waiting-after-one-reset",
        cases: &[
            ("AllJobs/SelfHealInFall/Write", &[MorePerDay(Waiting, 25)]),
            (
                "AllJobs/SelfHealInFall/Managed",
                &[MorePerDay(Waiting, 150)],
            ),
            (
                "AllJobs/SelfHealInFall/ManagedWake",
                &[MorePerDay(Waiting, 150)],
            ),
            (
                "AllJobs/SelfHealInFall/ManagedWrite",
                &[MorePerDay(Waiting, 150)],
            ),
            (
                "InFlight/SelfHealInFall/Managed",
                &[MorePerDay(Waiting, 50)],
            ),
            (
                "InFlight/SelfHealInFall/ManagedWake",
                &[MorePerDay(Waiting, 50)],
            ),
            (
                "InFlight/SelfHealInFall/ManagedWrite",
                &[MorePerDay(Waiting, 50)],
            ),
        ],
    },
    // The backlog after a reset causes a scale-up. Those pods stay, because nothing scales down while Flyball holds back.
    //
    // AllJobs/SelfHealInFall/ManagedWake, seed 117: the replicas are 8 7 2 6 10, and stay there. Without Flyball, they end at 4.
    KnownFault {
        name: "pods-stay-after-a-reset",
        cases: &[
            ("AllJobs/SelfHeal/ManagedWrite", &[Percent(PodTime, 40)]),
            ("AllJobs/SelfHealInFall/Managed", &[Percent(PodTime, 60)]),
            (
                "AllJobs/SelfHealInFall/ManagedWake",
                &[Percent(PodTime, 60)],
            ),
            (
                "AllJobs/SelfHealInFall/ManagedWrite",
                &[Percent(PodTime, 60)],
            ),
        ],
    },
    // The early pods shorten the queue, so the built-in controller recommends fewer replicas and removes a busy pod. Flyball then
    // holds back, and jobs wait 4% longer on average than without it.
    //
    // Seed 100: the replicas are 4 5 6 5 9 11, instead of 4 6 8 9 10 12.
    KnownFault {
        name: "write-slows-a-queue",
        cases: &[("WaitingJobs/Rise/Write", &[Any(NoGain)])],
    },
];
