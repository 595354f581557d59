//! What is too small today, and what the advice does about it.

use serde::{Deserialize, Serialize};

use crate::propose::sizes::fixes::Fix;

/// One finding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TooSmall {
    /// What the advice does.
    pub action: Action,
    /// What shows it, and why nothing changes if that is so, in sentences.
    pub text: String,
}

/// What advice does about something that is too small.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// It gets a higher value.
    Raised,
    /// An earlier cut is taken back, wholly or in part.
    TakenBack,
    /// Nothing: no size helps, or a rule is against a higher one.
    Reported,
}

impl TooSmall {
    pub(super) fn new(fix: &Fix) -> Self {
        let action = match (fix.is_applied(), fix.is_take_back) {
            (false, _) => Action::Reported,
            (true, false) => Action::Raised,
            (true, true) => Action::TakenBack,
        };
        let amounts = fix
            .amounts
            .iter()
            .map(|(value, amount)| format!("{} for {}", value.quantity(*amount), value.words()));

        let text = match &fix.obstacle {
            None => fix.finding.clone(),
            Some(why) => format!(
                "{} Flyball would advise {}, but {why}.",
                fix.finding,
                amounts.collect::<Vec<_>>().join(", and ")
            ),
        };
        Self { action, text }
    }
}

#[cfg(test)]
mod tests {
    use flyball_manifest::scaled_workload::Input;
    use flyball_sim::number::{float, signed};
    use serde_json::json;

    use super::Action::{self, Raised, Reported, TakenBack};
    use crate::case::record::container::OomKill;
    use crate::case::record::cuts::CutState;
    use crate::case::record::memory::RECORD_HOURS;
    use crate::service::{MIB, Service, memory, wave};
    use crate::sized_value::Resource::{CpuRequest, MemoryRequest};

    /// How three fixed pods of the right size differ, their new sizes, and what is done.
    type Row = (fn(&mut Service), &'static str, &'static [Action]);

    fn set_cpu(service: &mut Service, request: &str) {
        service.app()["resources"]["requests"]["cpu"] = request.into();
    }

    #[track_caller]
    fn assert_rows(rows: &[Row]) {
        let base = Service::fixed(3).changed(|it| {
            set_cpu(it, "400m");
            it.set_memory(memory(|_| 1500.0, RECORD_HOURS));
            it.add_node("4", "16Gi");
        });

        for (number, (differ, brief, actions)) in rows.iter().enumerate() {
            let sizes = base.changed(differ).sizes();
            let found: Vec<_> = sizes
                .too_small
                .iter()
                .map(|finding| finding.action)
                .collect();
            assert_eq!(
                (&*sizes.brief(), &*found),
                (*brief, *actions),
                "row {number}: {:?}",
                sizes.too_small
            );
        }
    }

    #[test]
    #[rustfmt::skip]
    fn what_is_too_small_rises_as_far_as_it_may() {
        assert_rows(&[
            (|_| {}, "", &[]),
            (|it| set_cpu(it, "100m"), "CPU request 100m -> 400m", &[Raised]),
            (|it| set_cpu(it, "190m"), "CPU request 190m -> 400m", &[Raised]),
            (|it| set_cpu(it, "199m"), "", &[]),
            (|it| { set_cpu(it, "100m"); it.app()["resources"]["limits"]["cpu"] = "300m".into(); }, "CPU request 100m -> 300m", &[Raised]),
            (|it| it.set_memory(memory(|_| 2100.0, RECORD_HOURS)), "memory request 2Gi -> 2736Mi", &[Raised]),
            (|it| it.set_memory(memory(|_| 3900.0, RECORD_HOURS)), "memory request 2Gi -> 4Gi", &[Raised]),
            (|it| { it.set_memory(memory(|_| 3900.0, RECORD_HOURS)); it.past("app").peak_without_cache = Input::Read(900.0 * MIB); }, "", &[]),
            (Service::set_killed, "memory request 2Gi -> 6Gi, memory limit 4Gi -> 6Gi", &[Raised]),
            (|it| it.past("app").oom_kills = Input::Read(vec![OomKill { at: 0, limit: Some(2048.0 * MIB) }]), "", &[]),
            (|it| { it.set_killed(); it.app()["resources"] = json!({"limits": {"cpu": "1", "memory": "4Gi"}}); }, "memory request 4Gi -> 6Gi, memory limit 4Gi -> 6Gi", &[Raised]),
            (|it| { it.set_killed(); it.set_memory(memory(|hour| 500.0 + 100.0 * float(signed(hour)), 12)); }, "", &[Reported]),
        ]);
    }

    #[test]
    #[rustfmt::skip]
    fn a_raise_that_does_not_fit_is_only_reported() {
        assert_rows(&[
            (|it| { it.set_killed(); it.add("LimitRange", &json!({"limits": [{"type": "Container", "max": {"memory": "5Gi"}}]})); }, "", &[Reported]),
            (|it| { it.set_killed(); it.add("ResourceQuota", &json!({"hard": {"limits.memory": "17Gi"}})); }, "", &[Reported]),
            (|it| { it.set_killed(); it.others.clear(); it.add_node("4", "6Gi"); }, "", &[Reported]),
            (|it| { it.set_killed(); it.keep.push("limits.memory".to_owned()); }, "", &[Reported]),
        ]);
    }

    #[test]
    #[rustfmt::skip]
    fn a_cut_that_did_harm_or_has_worn_out_is_taken_back() {
        assert_rows(&[
            (|it| it.add_cut(CpuRequest, 1000, CutState::Stands), "", &[]),
            (|it| it.add_cut(CpuRequest, 1000, CutState::DidHarm("failed probes".to_owned())), "CPU request 400m -> 1", &[TakenBack]),
            (|it| it.add_cut(MemoryRequest, 3 << 30, CutState::DidHarm("an eviction".to_owned())), "memory request 2Gi -> 3Gi", &[TakenBack]),
            (|it| { it.add_cut(CpuRequest, 1000, CutState::Stands); it.load["cpu"] = wave("300m", "780m"); }, "", &[]),
            (|it| { it.add_cut(CpuRequest, 1000, CutState::Stands); it.load["cpu"] = wave("300m", "900m"); }, "CPU request 400m -> 600m", &[TakenBack]),
            (|it| { it.add_cut(CpuRequest, 500, CutState::Stands); it.load["cpu"] = wave("300m", "900m"); }, "CPU request 400m -> 500m", &[TakenBack]),
            (|it| { it.add_cut(CpuRequest, 1000, CutState::Ended); it.load["cpu"] = wave("300m", "900m"); }, "", &[]),
            (|it| { it.add_cut(MemoryRequest, 4 << 30, CutState::Stands); it.set_memory(memory(|_| 1900.0, RECORD_HOURS)); }, "memory request 2Gi -> 2480Mi", &[TakenBack]),
        ]);
    }

    #[test]
    fn a_second_cut_of_cpu_waits_for_ninety_days() {
        let after = |days: i64| {
            let service = Service::fixed(3).changed(|it| {
                it.add_cut(CpuRequest, 2000, CutState::Stands);
                it.record.cuts[0].days_ago = days;
            });
            service.sizes().main.request.map(|request| request.to)
        };
        assert_eq!([after(89), after(90)], [None, Some("400m".to_owned())]);
    }
}
