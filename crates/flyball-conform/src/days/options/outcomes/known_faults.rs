//! Where Flyball is worse than the manual says. The comparison fails if one of these problems exceeds its limit, or is gone.
//!
//! `cargo xtask conform outcomes 1 SEED CASE` prints the day of an example.

use super::comparison::Limit::{self, Any, MorePerDay, Percent};
use super::comparison::Measure::{Interrupted, PodTime, Waiting};
use super::comparison::Problem::{NoGain, RepeatedReset, SilentReset};

pub(super) struct KnownFault {
    pub(super) name: &'static str,
    /// Each case in which it occurs, with its problems there.
    pub(super) cases: &'static [(&'static str, &'static [Limit])],
}

pub(super) const KNOWN_FAULTS: &[KnownFault] = &[
    // Flyball looks for a reset only at its next sync. If the built-in controller has scaled up by then, Flyball misses the reset
    // and keeps writing, or it blames that controller. With the default period, that is the usual order.
    //
    // InFlight/SelfHealInFall/Managed, seed 104: the replicas are 8 6 2 6 5 2 6 4 2 6, without a warning.
    // Latency/SelfHeal/Write, seed 111: the warning names kube-controller-manager.
    KnownFault {
        name: "missed-reset",
        cases: &[
            ("AllJobs/SelfHeal/Managed", &[Any(SilentReset)]),
            ("InFlight/SelfHeal/Managed", &[Any(SilentReset)]),
            ("Latency/SelfHeal/Managed", &[Any(SilentReset)]),
            ("Latency/SelfHeal/Write", &[Any(SilentReset)]),
            ("Cpu/SelfHeal/Managed", &[Any(SilentReset)]),
            ("Cpu/SelfHeal/ManagedWake", &[Any(SilentReset)]),
            ("Cpu/SelfHeal/ManagedWrite", &[Any(SilentReset)]),
            (
                "AllJobs/SelfHealInFall/Managed",
                &[
                    Any(SilentReset),
                    Any(RepeatedReset),
                    MorePerDay(Interrupted, 6),
                    MorePerDay(Waiting, 150),
                ],
            ),
            (
                "InFlight/SelfHealInFall/Managed",
                &[
                    Any(SilentReset),
                    Any(RepeatedReset),
                    MorePerDay(Interrupted, 11),
                    MorePerDay(Waiting, 60),
                ],
            ),
        ],
    },
    // Early scale-ups and managed scale-down each have their own `Restraint`. After a reset, one holds back and the other writes.
    //
    // InFlight/SelfHealInFall/ManagedWrite, seed 104: the replicas are 8 6 2 8 2 6, with five seconds between the resets.
    KnownFault {
        name: "write-while-holding-back",
        cases: &[
            ("WaitingJobs/SelfHeal/ManagedWrite", &[Any(RepeatedReset)]),
            ("InFlight/SelfHeal/ManagedWrite", &[Any(RepeatedReset)]),
            ("Latency/SelfHeal/ManagedWrite", &[Any(RepeatedReset)]),
            (
                "AllJobs/SelfHeal/ManagedWrite",
                &[Any(RepeatedReset), MorePerDay(Interrupted, 6)],
            ),
            (
                "AllJobs/SelfHealInFall/ManagedWrite",
                &[
                    Any(RepeatedReset),
                    MorePerDay(Interrupted, 7),
                    MorePerDay(Waiting, 160),
                ],
            ),
            (
                "InFlight/SelfHealInFall/ManagedWrite",
                &[Any(RepeatedReset), MorePerDay(Waiting, 60)],
            ),
        ],
    },
    // While the load falls, hardly anything waits without Flyball. So a single reset adds far more than the manual's 150%.
    //
    // AllJobs/SelfHealInFall/ManagedWake, seed 117: jobs wait for 105 seconds in all, instead of 0.
    KnownFault {
        name: "waiting-after-one-reset",
        cases: &[
            ("AllJobs/SelfHealInFall/Write", &[MorePerDay(Waiting, 25)]),
            (
                "AllJobs/SelfHealInFall/ManagedWake",
                &[MorePerDay(Waiting, 80)],
            ),
            (
                "InFlight/SelfHealInFall/ManagedWake",
                &[MorePerDay(Waiting, 20)],
            ),
        ],
    },
    // The backlog after a reset causes a scale-up. Those pods stay, because nothing scales down while Flyball holds back.
    //
    // AllJobs/SelfHealInFall/ManagedWake, seed 117: the replicas are 8 7 2 6 10, and stay there. Without Flyball, they end at 4.
    KnownFault {
        name: "pods-stay-after-a-reset",
        cases: &[
            (
                "AllJobs/SelfHealInFall/ManagedWake",
                &[Percent(PodTime, 40)],
            ),
            (
                "AllJobs/SelfHealInFall/ManagedWrite",
                &[Percent(PodTime, 50)],
            ),
        ],
    },
    // With `Disabled` but no annotation, nothing scales down. And each time that both lines are back, Flyball has forgotten its
    // recommendations, and waits for a whole new window.
    //
    // Seed 113: the workload is back at 4 replicas after 5:17 minutes, instead of 3:15.
    KnownFault {
        name: "edits-delay-scale-down",
        cases: &[("AllJobs/FallWithEdits/Managed", &[Percent(PodTime, 35)])],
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
