//! How far the search for sizes goes. `rules/tests.rs` has each rule by itself.

use flyball_manifest::scaled_workload::Input;
use flyball_sim::number::{float, signed};
use serde_json::{Value, json};

use super::{Size, Sizes};
use crate::advice::Advice;
use crate::case::record::memory::RECORD_HOURS;
use crate::rules::change::Change;
use crate::service::{Service, burst, memory, utilization, wave};

const TARGET: &str = "spec.metrics[0].resource.target.averageUtilization";

impl Service {
    /// The advice for today's settings.
    fn sized_advice(&self) -> Advice {
        self.changed(|it| it.goal.wants_settings = false).advice()
    }

    pub(in crate::advice::sizes) fn sizes(&self) -> Sizes {
        self.sized_advice().sizes.unwrap()
    }

    fn rule_that_holds(&self, value: Size) -> String {
        self.sizes()
            .held
            .into_iter()
            .find(|held| held.value == value)
            .unwrap()
            .rule
    }
}

#[test]
fn an_idle_service_gets_twice_its_use_in_one_run_and_at_least_half_of_its_memory() {
    let service = Service::idle().changed(|it| it.load["cpu"] = wave("30m", "90m"));
    assert_eq!(
        service.sizes().brief(),
        "CPU request 1 -> 60m, memory request 2Gi -> 1Gi"
    );
}

#[test]
fn a_maximum_only_rises_until_it_holds_three_times_the_peak() {
    let maximum = |today: i32| {
        Service::idle()
            .changed(|it| it.set_pods(3, today))
            .sizes()
            .maximum
            .map(|it| it.to)
    };

    // 1800m at 70% of 400m need seven pods.
    assert_eq!([maximum(10), maximum(4), maximum(3)], [None, Some(7), None]);
}

#[test]
fn without_a_cpu_target_a_rare_peak_counts_less() {
    let request = |load| {
        Service::fixed(3)
            .changed(|it| {
                it.days = 7;
                it.load["cpu"] = Value::clone(&load);
            })
            .sizes()
            .main
            .request
            .unwrap()
            .to
    };
    assert_eq!(
        [request(json!("300m")), request(burst("300m", "1500m"))],
        ["200m", "600m"]
    );
}

#[test]
fn a_memory_target_does_not_hold_a_request_that_adds_no_pod() {
    let service = Service::idle().changed(|it| it.add_memory_target(80, 1200));
    assert_eq!(service.sizes().brief(), "CPU request 1 -> 400m");
}

#[test]
fn a_declared_sidecar_is_sized_in_its_own_list() {
    let mut service = Service::fixed(3).changed(|it| {
        it.add_recorded_sidecar(
            &json!({"requests": {"cpu": "300m", "memory": "256Mi"}}),
            0.002,
            40.0,
        );
    });
    let pod = &mut service.workload["spec"]["template"]["spec"];
    let mut proxy = pod["containers"].as_array_mut().unwrap().pop().unwrap();
    proxy["restartPolicy"] = "Always".into();
    pod["initContainers"] = json!([proxy]);

    let patch = service.sizes().workload_patch().unwrap();
    let resources = json!({"requests": {"cpu": "10m", "memory": "128Mi"}});
    assert_eq!(
        patch["spec"]["template"]["spec"]["initContainers"],
        json!([{"name": "proxy", "resources": resources}])
    );
}

#[test]
fn a_first_autoscaler_is_offered_on_top_of_the_sizes() {
    let service = Service::fixed(8).changed(|it| {
        it.days = 7;
        it.load["cpu"] = wave("400m", "2");
    });
    let advice = service.advice();
    let offer = advice.offer.unwrap();

    assert_eq!(advice.sizes.unwrap().main.request.unwrap().to, "500m");
    assert_eq!(
        (offer.minimum, offer.maximum, offer.target_percent),
        (4, 16, 70)
    );
    assert!((35.0..50.0).contains(&offer.saved_percent), "{offer:?}");
    assert_eq!(
        service
            .changed(|it| it.imbalance = Some(1.6))
            .advice()
            .offer,
        None
    );
}

#[test]
fn the_margin_of_memory_depends_on_the_length_of_the_record() {
    for (days, expected) in [(14, Some("1312Mi")), (7, Some("1504Mi")), (6, None)] {
        let service = Service::idle()
            .changed(|it| it.past("app").memory = Input::Read(memory(|_| 1000.0, days * 24)));
        assert_eq!(
            service.sizes().main.memory.map(|it| it.to).as_deref(),
            expected
        );
    }
}

#[test]
fn a_slow_leak_fits_the_request_for_three_weeks_without_a_deploy() {
    // Deploys every five days hide that a container gains 15Mi a day.
    let mib = |hour: usize| 900.0 + 15.0 * float(signed(hour % 120)) / 24.0;
    let mut record = memory(mib, RECORD_HOURS);
    record.oldest.truncate(120);

    let service = Service::idle().changed(|it| it.past("app").memory = Input::Read(record.clone()));
    assert_eq!(service.sizes().main.memory.unwrap().to, "1456Mi");
}

#[test]
fn a_target_stays_above_what_a_pod_may_use_without_any_load() {
    let service = Service::idle().changed(|it| {
        it.hpa["spec"]["metrics"] = json!([utilization("cpu", 20)]);
        it.load["cpu"] = json!({"sine": {"low": "345m", "high": "350m", "period": "24h"}});
    });

    // Four pods of 500m would share that load, but each may use its 115m by itself.
    assert_eq!(service.sizes().main.request.unwrap().to, "590m");
}

#[test]
fn the_request_has_room_for_the_busiest_pod() {
    // The mean pod uses up to 200m.
    let service = Service::idle().changed(|it| it.imbalance = Some(2.0));
    assert_eq!(service.sizes().main.request.unwrap().to, "800m");
}

#[test]
fn the_request_of_an_idle_sidecar_is_no_reserve() {
    let service = Service::idle().changed(|it| {
        it.add_sidecar(&json!({"requests": {"cpu": "1"}}));
        it.load["cpu"] = burst("300m", "2900m");
    });

    assert_eq!(
        service
            .changed(|it| it.record.main_share = Some(0.2))
            .sizes()
            .main
            .request
            .unwrap()
            .to,
        "390m"
    );
    assert_eq!(
        service
            .changed(|it| it.record.main_share = Some(1.0))
            .rule_that_holds(Size::Request),
        "twice-the-load"
    );
}

#[test]
fn the_maximums_of_a_namespace_share_its_quota() {
    let with_quota = |pods: i32| {
        Service::idle().changed(|it| {
            let [mut hpa, mut workload] = [it.hpa.clone(), it.workload.clone()];
            hpa["spec"]["scaleTargetRef"]["name"] = "mail".into();
            workload["metadata"]["name"] = "mail".into();
            it.others.extend([hpa, workload]);
            it.set_pods(3, 4);
            it.add("ResourceQuota", &json!({"hard": {"pods": pods}}));
        })
    };

    // The other one needs 13 pods with its rollout.
    assert_eq!(with_quota(50).sizes().maximum.unwrap().to, 7);
    assert_eq!(with_quota(19).sizes().maximum, None);
}

#[test]
fn a_lower_target_can_replace_the_reserve_if_starts_are_recorded() {
    let service = Service::with_many_pods().changed(|it| {
        let day = |day: i32| {
            [
                (0, "1"),
                (36_000, "2200m"),
                (37_200, "3100m"),
                (38_400, "1"),
            ]
            .map(|(at, cores)| json!([day * 86_400 + at, cores]))
        };
        it.load["cpu"] = json!({"steps": (0..7).flat_map(day).collect::<Vec<_>>()});
    });
    assert_eq!(service.sizes().brief(), "minimum 12 -> 6, target 70 -> 60");

    let unknown = service.changed(|it| it.past("app").start = Input::Absent);
    assert_eq!(unknown.sizes().brief(), "minimum 12 -> 7");
}

#[test]
fn busier_pods_keep_their_memory_request() {
    let service = Service::with_many_pods().changed(|it| it.keep = vec!["requests.cpu".to_owned()]);
    assert_eq!(service.rule_that_holds(Size::Memory), "memory-per-pod");
}

#[test]
fn pods_at_their_limit_get_twice_the_limit_and_no_saving() {
    let throttled = Service::idle().changed(|it| {
        it.app()["resources"]["limits"]["cpu"] = "1".into();
        it.set_pods(3, 3);
        it.load["cpu"] = burst("300m", "3");
    });
    assert_eq!(throttled.sizes().brief(), "CPU limit 1 -> 2");

    let range = json!({"limits": [{"type": "Container", "max": {"cpu": "1500m"}}]});
    assert!(
        !throttled
            .changed(|it| it.add("LimitRange", &range))
            .sizes()
            .is_change()
    );
}

#[test]
fn a_memory_target_that_holds_idle_pods_gets_a_larger_request_or_a_hint() {
    let held = Service::idle().changed(|it| it.add_memory_target(80, 1950));
    assert_eq!(held.sizes().brief(), "memory request 2Gi -> 3584Mi");

    let limited = held.changed(|it| {
        it.app()["resources"]["limits"]["memory"] = "3Gi".into();
        it.keep.push("requests.cpu".to_owned());
    });
    assert_eq!(
        limited.sized_advice().sentence(),
        "raise the memory request or the memory target"
    );
}

#[test]
fn a_memory_target_without_another_metric_is_compared_with_a_cpu_target() {
    let mut service = Service::idle().changed(|it| it.add_memory_target(80, 1950));
    service.hpa["spec"]["metrics"] = json!([utilization("memory", 80)]);
    service.load["cpu"] = "4".into();

    let checks = service.sizes().checks.concat();
    assert!(
        checks.contains("holds 10.0 pods on average, and without it there would be 5.0")
            && checks.contains("scale on CPU"),
        "{checks}"
    );
}

#[test]
fn a_memory_request_keeps_a_margin_above_a_committed_heap() {
    let with_flags = |flags: &str| {
        Service::idle()
            .changed(|it| {
                it.app()["command"] = json!(["java", flags]);
                it.app()["resources"]["requests"]["memory"] = "4Gi".into();
            })
            .sizes()
    };

    assert_eq!(with_flags("-Xms1800m").main.memory.unwrap().to, "2352Mi");
    assert_eq!(with_flags("-XX:InitialRAMPercentage=75").main.memory, None);
    assert!(
        with_flags("-Xmx3g")
            .checks
            .concat()
            .contains("let the heap grow to 3Gi")
    );
    assert!(!with_flags("-Xmx600m").checks.concat().contains("heap"));
}

#[test]
fn a_higher_target_must_bear_twice_the_load() {
    let service = Service::idle().changed(|it| {
        it.set_target(30);
        it.set_pods(3, 60);
        it.keep.push("resources".to_owned());
        it.load["cpu"] = wave("1400m", "1500m");
    });
    let rule = |service: &Service| {
        let case = service.case();
        let higher = case.candidate([(TARGET.to_owned(), 75.into())].into());
        Change::step(&case, &case.unchanged, &higher)
            .objection()
            .map(|objection| objection.id())
    };

    assert_eq!(rule(&service), None);
    assert_eq!(
        rule(&service.changed(|it| it.load["cpu"] = burst("1400m", "2900m"))),
        Some("twice-the-load")
    );
}
