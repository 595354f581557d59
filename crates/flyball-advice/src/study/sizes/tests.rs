//! For each rule, a service that gets a change without it, and one difference that makes this rule alone prevent the change.

use flyball_scenario::scenario::of_manifests::shown::Shown;
use flyball_scenario::scenario::read::Document;
use flyball_sim::number::{float, signed};
use flyball_sim::world::World;
use serde_json::{Value, json};

use super::memory::{MIB, MemoryRecord, RECORD_HOURS};
use super::record::{CpuRecord, Reading, Record};
use super::review::{Review, Side};
use super::service::Service;
use super::spread::SpreadRecord;
use super::start::StartRecord;
use super::{Hold, Size, Sizes};
use crate::study::verdict::Verdict;
use crate::study::{Fields, Goal, Study};

const TARGET: &str = "spec.metrics[0].resource.target.averageUtilization";

/// A row of a test: the rule, and how the service differs.
type Row = (Hold, fn(&mut Case));

#[derive(Clone)]
struct Case {
    hpa: Value,
    workload: Value,
    load: Value,
    days: i32,
    others: Vec<Value>,
    record: Record,
    keep: Vec<String>,
    unknown: Vec<String>,
    advice: Fields,
}

fn memory(mib: impl Fn(usize) -> f64, hours: usize) -> MemoryRecord {
    let hourly: Vec<_> = (0..hours).map(|hour| mib(hour) * MIB).collect();
    MemoryRecord {
        peaks: [("app".to_owned(), hourly.iter().copied().fold(0.0, f64::max))].into(),
        oldest: hourly.clone(),
        hourly_peaks: hourly,
        was_killed: false,
    }
}

fn utilization(resource: &str, percent: i32) -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": percent});
    json!({"type": "Resource", "resource": {"name": resource, "target": target}})
}

/// A load that rises at once for ten minutes.
fn burst(base: &str, peak: &str) -> Value {
    json!({"spike": {"base": base, "peak": peak, "start": "600m", "end": "610m"}})
}

impl Case {
    /// Three pods of one core and 2Gi, which each use up to 200m and 500Mi.
    fn idle() -> Self {
        let labels = json!({"app": "web"});
        let resources =
            json!({"requests": {"cpu": "1", "memory": "2Gi"}, "limits": {"memory": "4Gi"}});
        let app = json!({"name": "app", "image": "web", "resources": resources});
        let template = json!({"metadata": {"labels": labels}, "spec": {"containers": [app]}});
        let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
        let start = StartRecord {
            seconds: 30.0,
            cpu_seconds: 10.0,
            warm_up_cores: 0.0,
        };

        Self {
            hpa: json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"},
                "spec": {"scaleTargetRef": target, "minReplicas": 3, "maxReplicas": 10, "metrics": [utilization("cpu", 70)]}}),
            workload: json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
                "spec": {"replicas": 3, "selector": {"matchLabels": labels}, "template": template}}),
            load: json!({"cpu": {"sine": {"low": "200m", "high": "600m", "period": "24h"}}}),
            days: 1,
            others: Vec::new(),
            record: Record {
                memory: Reading::Read(memory(|_| 500.0, RECORD_HOURS)),
                start: Reading::Read(start),
                ..Record::default()
            },
            keep: Vec::new(),
            unknown: Vec::new(),
            advice: Fields::new(),
        }
    }

    /// A week of twelve such pods, whose requests stay.
    fn with_many_pods() -> Self {
        let mut case = Self::idle();
        case.set_pods(12, 20);
        case.days = 7;
        case.keep.push("resources".to_owned());
        case
    }

    fn set_pods(&mut self, minimum: i32, maximum: i32) {
        self.hpa["spec"]["minReplicas"] = minimum.into();
        self.hpa["spec"]["maxReplicas"] = maximum.into();
        self.workload["spec"]["replicas"] = minimum.into();
    }

    fn app(&mut self) -> &mut Value {
        &mut self.workload["spec"]["template"]["spec"]["containers"][0]
    }

    fn add(&mut self, kind: &str, spec: &Value) {
        self.others
            .push(json!({"kind": kind, "metadata": {"name": "team"}, "spec": spec}));
    }

    fn add_unread(&mut self, resource: &str) {
        self.others
            .push(json!({"kind": "UnreadResource", "metadata": {"name": resource}}));
    }

    fn add_pod(&mut self, change: impl Fn(&mut Value)) {
        let mut pod = self.workload["spec"]["template"].clone();
        pod["kind"] = "Pod".into();
        pod["status"] = json!({"phase": "Running"});
        change(&mut pod);
        self.others.push(pod);
    }

    fn pass_to_program(&mut self, request: &str) {
        let source = json!({"resourceFieldRef": {"resource": request}});
        self.app()["env"] = json!([{"name": "SIZE", "valueFrom": source}]);
    }

    fn set_start(&mut self, cpu_seconds: f64, warm_up_cores: f64) {
        self.record.start = Reading::Read(StartRecord {
            seconds: 30.0,
            cpu_seconds,
            warm_up_cores,
        });
    }

    fn set_spread(&mut self, extra_cores: f64, earlier_peak: f64) {
        self.record.spread = Reading::Read(SpreadRecord {
            extra_cores,
            earlier_peak,
        });
    }

    fn add_memory_target(&mut self, percent: i32, mib: i32) {
        self.hpa["spec"]["metrics"] =
            json!([utilization("cpu", 70), utilization("memory", percent)]);
        self.load["each"] = json!({"memory": format!("{mib}Mi")});
        self.record.memory = Reading::Read(memory(|_| mib.into(), RECORD_HOURS));
    }

    fn world(&self) -> World {
        let mut workload = self.workload.clone();
        flyball_api::pod::availability::Availability::of(&self.workload, &self.others)
            .write_to(&mut workload);

        let entry = json!({"deployment": workload, "hpa": self.hpa, "load": self.load, "startup": 30, "scrape": Shown::default().scrape()});
        let text = json!({"duration": self.days * 86_400, "workloads": [entry]}).to_string();
        let document = Document::read(text.as_bytes(), &|_| Err(String::new())).unwrap();
        document.scenario().unwrap().world().unwrap()
    }

    fn service(&self) -> Service {
        let mut service = Service::of(&self.hpa, &self.workload, &self.others).unwrap();
        service.record = self.record.clone();
        service
    }

    fn verdict(&self) -> Verdict {
        let mut goal = Goal::default();
        goal.yardstick.is_recorded = true;
        goal.fixed.clone_from(&self.keep);
        goal.unknown.clone_from(&self.unknown);

        let study = Study::new(self.world(), &goal).unwrap();
        let mut verdict = study.verdict_of_today();
        verdict.set.clone_from(&self.advice);
        study.size(&mut verdict, &self.service());
        verdict
    }

    fn sizes(&self) -> Sizes {
        self.verdict().sizes.unwrap()
    }

    fn changed(&self, change: impl Fn(&mut Self)) -> Self {
        let mut case = self.clone();
        change(&mut case);
        case
    }

    #[track_caller]
    fn assert_held(&self, value: Size, rows: &[Row]) {
        for (index, (rule, change)) in rows.iter().enumerate() {
            let sizes = self.changed(change).sizes();
            let held = sizes.held.iter().find(|it| it.value == value);
            assert_eq!(
                held.map(|it| it.rule),
                Some(*rule),
                "row {index}: {} {held:?}",
                sizes.brief()
            );
        }
    }
}

#[test]
fn a_run_at_most_halves_the_requests_and_the_maximum_keeps_the_capacity() {
    assert_eq!(
        Case::idle().sizes().brief(),
        "CPU request 1 -> 500m, memory request 2Gi -> 1Gi, maximum 10 -> 20"
    );
}

#[test]
fn the_margin_of_memory_depends_on_the_length_of_the_record() {
    for (days, expected) in [(14, Some("1312Mi")), (7, Some("1504Mi")), (6, None)] {
        let case = Case::idle()
            .changed(|it| it.record.memory = Reading::Read(memory(|_| 1000.0, days * 24)));
        assert_eq!(case.sizes().memory.map(|it| it.to).as_deref(), expected);
    }
}

#[test]
fn a_slow_leak_fits_the_request_for_three_weeks_without_a_deploy() {
    // Deploys every five days hide that a container gains 15Mi a day.
    let mib = |hour: usize| 900.0 + 15.0 * float(signed(hour % 120)) / 24.0;
    let mut record = memory(mib, RECORD_HOURS);
    record.oldest.truncate(120);

    let case = Case::idle().changed(|it| it.record.memory = Reading::Read(record.clone()));
    assert_eq!(case.sizes().memory.unwrap().to, "1456Mi");
}

#[test]
fn each_rule_alone_holds_both_requests() {
    let rows: [Row; 13] = [
        (Hold::Kept, |it| {
            it.keep.push("resources.requests".to_owned());
        }),
        (Hold::Unread, |it| it.add_unread("pods")),
        (Hold::SetByOthers, |it| {
            it.add_pod(|pod| {
                pod["metadata"]["annotations"] = json!({"autopilot.gke.io/warden-version": "1"});
            });
        }),
        (Hold::SetByOthers, |it| {
            it.workload["spec"]["template"]["spec"]["resources"] =
                json!({"limits": {"memory": "4Gi"}});
        }),
        (Hold::Kept, |it| it.keep.push("requests".to_owned())),
        (Hold::Unread, |it| it.add_unread("limitranges")),
        (Hold::Unread, |it| {
            it.add_unread("verticalpodautoscalers.autoscaling.k8s.io");
        }),
        (Hold::RecentChange, |it| it.record.was_changed = true),
        (Hold::Guaranteed, |it| {
            it.app()["resources"]["limits"] = json!({"cpu": "1", "memory": "2Gi"});
        }),
        (Hold::SetByOthers, |it| {
            it.add(
                "VerticalPodAutoscaler",
                &json!({"targetRef": {"kind": "Deployment", "name": "web"}}),
            );
        }),
        (Hold::SetByOthers, |it| {
            it.add_pod(|pod| pod["spec"]["nodeName"] = "fargate-ip-10-0-0-1".into());
        }),
        (Hold::SetByOthers, |it| {
            it.add_pod(|pod| {
                pod["spec"]["containers"][0]["resources"]["requests"]["memory"] = "3Gi".into();
            });
        }),
        (Hold::LimitRange, |it| {
            it.add("LimitRange", &json!({"limits": [{"min": {"cpu": "1"}, "maxLimitRequestRatio": {"memory": "2"}}]}));
        }),
    ];

    Case::idle().assert_held(Size::Request, &rows);
    Case::idle().assert_held(Size::Memory, &rows);
}

#[test]
fn each_rule_alone_holds_the_memory_request() {
    fn with(case: &mut Case, change: fn(&mut MemoryRecord)) {
        let mut record = memory(|_| 500.0, RECORD_HOURS);
        change(&mut record);
        case.record.memory = Reading::Read(record);
    }

    Case::idle().assert_held(
        Size::Memory,
        &[
            (Hold::Unread, |it| it.record.memory = Reading::Failed),
            (Hold::ReadByProgram, |it| {
                it.pass_to_program("requests.memory");
            }),
            (Hold::OomKill, |it| {
                with(it, |record| record.was_killed = true);
            }),
            (Hold::ShortRecord, |it| {
                with(it, |record| record.oldest.truncate(59));
            }),
            (Hold::MemoryGrows, |it| {
                with(it, |record| record.hourly_peaks[168..].fill(560.0 * MIB));
            }),
            (Hold::MemoryGrows, |it| {
                with(it, |record| {
                    record.oldest = [[470.0 * MIB; 48], [500.0 * MIB; 48]].concat();
                });
            }),
            (Hold::NothingToSave, |it| {
                with(it, |record| record.hourly_peaks[3] = 1450.0 * MIB);
            }),
            (Hold::MemoryTarget, |it| it.add_memory_target(38, 500)),
        ],
    );
}

#[test]
fn each_rule_alone_holds_the_cpu_request() {
    Case::idle().assert_held(
        Size::Request,
        &[
            (Hold::Kept, |it| it.keep.push("spec.maxReplicas".to_owned())),
            (Hold::Unread, |it| it.record.start = Reading::Failed),
            (Hold::Unread, |it| it.add_unread("resourcequotas")),
            (Hold::ReadByProgram, |it| it.pass_to_program("requests.cpu")),
            (Hold::Jvm, |it| it.app()["command"] = json!(["java", "-jar", "app.jar"])),
            (Hold::Metric, |it| it.hpa["spec"]["metrics"] = json!([utilization("cpu", 150)])),
            (Hold::Quota, |it| it.add("ResourceQuota", &json!({"hard": {"limits.memory": "64Gi"}}))),
            (Hold::MorePods, |it| it.app()["ports"] = json!([{"containerPort": 80, "hostPort": 80}])),
            (Hold::MorePods, |it| it.set_pods(3, 3)),
            (Hold::MorePods, |it| {
                let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}});
                it.workload["spec"]["template"]["spec"]["affinity"] =
                    json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}});
            }),
            (Hold::Start, |it| {
                it.set_start(45.0, 0.0);
                it.workload["spec"]["progressDeadlineSeconds"] = 50.into();
            }),
            (Hold::WarmUp, |it| it.set_start(10.0, 0.6)),
            (Hold::Unread, |it| it.record.spread = Reading::Failed),
            (Hold::UnevenLoad, |it| it.set_spread(0.7, 1.0)),
            (Hold::ShortRecord, |it| it.set_spread(0.0, 2.0)),
            (Hold::Start, |it| {
                it.set_start(45.0, 0.0);
                it.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30});
            }),
            (Hold::Start, |it| {
                it.record.start = Reading::Absent;
                it.app()["startupProbe"] = json!({"tcpSocket": {"port": 80}, "failureThreshold": 50});
            }),
            (Hold::Overload, |it| it.load["cpu"] = burst("300m", "2900m")),
            (Hold::TwiceTheLoad, |it| it.load["cpu"] = burst("300m", "1450m")),
            (Hold::MorePods, |it| {
                it.set_pods(3, 4);
                it.load["cpu"] = json!({"steps": [[0, "200m"], [36_000, "1"], [37_000, "1500m"], [38_000, "2"], [39_000, "2600m"], [40_000, "200m"]]});
            }),
        ],
    );
}

#[test]
fn a_target_stays_above_what_a_pod_may_use_without_any_load() {
    let case = Case::idle().changed(|it| {
        it.hpa["spec"]["metrics"] = json!([utilization("cpu", 20)]);
        it.load["cpu"] = json!({"sine": {"low": "345m", "high": "350m", "period": "24h"}});
    });

    // Four pods of 500m would share that load, but each may use its 115m by itself.
    assert_eq!(case.sizes().request.unwrap().to, "550m");
}

#[test]
fn the_request_has_room_for_the_busiest_pod() {
    // Each pod uses up to 200m, and the leader 420m more.
    let case = Case::idle().changed(|it| it.set_spread(0.42, 1.4));
    assert_eq!(case.sizes().request.unwrap().to, "650m");
}

#[test]
fn a_heap_without_a_known_ceiling_is_named_as_not_checked() {
    let checks = |command: Value| {
        let case = Case::idle().changed(|it| it.app()["command"] = command.clone());
        case.sizes().checks.concat()
    };
    assert!(checks(json!(["java"])).contains("doesn't show the JVM's flags"));
    assert!(!checks(json!(["java", "-Xmx600m"])).contains("heap"));
}

#[test]
fn the_request_of_an_idle_sidecar_is_no_reserve() {
    let case = Case::idle().changed(|it| {
        let proxy =
            json!({"name": "proxy", "image": "proxy", "resources": {"requests": {"cpu": "1"}}});
        let app = it.app().clone();
        it.workload["spec"]["template"]["spec"]["containers"] = json!([app, proxy]);
        it.load["cpu"] = burst("300m", "2900m");
    });

    assert_eq!(
        case.changed(|it| it.record.main_share = Some(0.2))
            .sizes()
            .request
            .unwrap()
            .to,
        "500m"
    );
    case.assert_held(
        Size::Request,
        &[(Hold::Overload, |it| it.record.main_share = Some(1.0))],
    );
}

#[test]
fn the_maximums_of_a_namespace_share_its_quota() {
    let with_quota = |pods: i32| {
        Case::idle().changed(|it| {
            let [mut hpa, mut workload] = [it.hpa.clone(), it.workload.clone()];
            hpa["spec"]["scaleTargetRef"]["name"] = "mail".into();
            workload["metadata"]["name"] = "mail".into();
            it.others.extend([hpa, workload]);
            it.add("ResourceQuota", &json!({"hard": {"pods": pods}}));
        })
    };

    // Today each needs 13 pods with its rollout.
    assert_eq!(with_quota(50).sizes().maximum.unwrap().to, 20);
    assert_eq!(with_quota(28).sizes().maximum, None);
}

#[test]
fn each_rule_alone_holds_the_minimum() {
    let case = Case::with_many_pods();
    assert_eq!(case.sizes().brief(), "minimum 12 -> 6");

    case.assert_held(
        Size::Minimum,
        &[
            (Hold::Kept, |it| it.keep.push("spec.minReplicas".to_owned())),
            (Hold::Metric, |it| {
                it.unknown.push("spec.minReplicas".to_owned());
            }),
            (Hold::ShortRecord, |it| it.days = 6),
            (Hold::ShortRecord, |it| it.record.cpu = CpuRecord::Coarse),
            (Hold::Unread, |it| {
                it.add_unread("poddisruptionbudgets.policy");
            }),
            (Hold::Availability, |it| {
                it.add(
                    "PodDisruptionBudget",
                    &json!({"selector": {}, "minAvailable": 11}),
                );
            }),
            (Hold::MemoryPerPod, |it| {
                it.record.memory = Reading::Read(memory(
                    |hour| if hour == 3 { 1700.0 } else { 500.0 },
                    RECORD_HOURS,
                ));
            }),
            (Hold::MemoryPerPod, |it| {
                let resources = json!({"requests": {"cpu": "10m"}, "limits": {"memory": "100Mi"}});
                let proxy = json!({"name": "proxy", "image": "proxy", "resources": resources});
                let app = it.app().clone();
                it.workload["spec"]["template"]["spec"]["containers"] = json!([app, proxy]);

                let mut record = memory(|_| 500.0, RECORD_HOURS);
                record.peaks.insert("proxy".to_owned(), 80.0 * MIB);
                it.record.memory = Reading::Read(record);
            }),
            (Hold::MemoryTarget, |it| it.add_memory_target(29, 500)),
            (Hold::UnevenLoad, |it| it.set_spread(0.96, 1.0)),
            (Hold::ShortRecord, |it| it.set_spread(0.0, 2.0)),
        ],
    );
}

#[test]
fn a_lower_target_can_replace_the_reserve_if_starts_are_recorded() {
    let case = Case::with_many_pods().changed(|it| {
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
    assert_eq!(case.sizes().brief(), "minimum 12 -> 6, target 70 -> 60");

    let unknown = case.changed(|it| it.record.start = Reading::Absent);
    assert_eq!(unknown.sizes().brief(), "minimum 12 -> 7");
}

#[test]
fn a_maximum_that_is_rounded_up_does_not_pay_for_slower_scale_ups() {
    // With twice the load, the long step is just above today's maximum, and just below the new one.
    let case = Case::idle().changed(|it| {
        it.set_pods(24, 30);
        it.days = 7;
        it.app()["resources"]["requests"]["cpu"] = "500m".into();
        it.keep.push("spec.minReplicas".to_owned());

        let day = |day: i32| {
            [
                (0, "2"),
                (10_000, "5500m"),
                (11_000, "2"),
                (20_000, "5500m"),
                (21_000, "2"),
                (30_000, "7550m"),
                (33_600, "2"),
            ]
            .map(|(at, cores)| json!([day * 86_400 + at, cores]))
        };
        it.load["cpu"] = json!({"steps": (0..7).flat_map(day).collect::<Vec<_>>()});
    });

    let sizes = case.sizes();
    let held = sizes.held.iter().find(|it| it.value == Size::Request);
    assert!(
        held.is_some_and(|it| it.why.contains("during scale-ups")),
        "{} {held:?}",
        sizes.brief()
    );
}

#[test]
fn busier_pods_keep_their_memory_request() {
    let case = Case::with_many_pods().changed(|it| it.keep = vec!["requests.cpu".to_owned()]);
    case.assert_held(Size::Memory, &[(Hold::MemoryPerPod, |_| {})]);
}

#[test]
fn pods_at_their_limit_get_twice_the_limit_and_no_saving() {
    let throttled = Case::idle().changed(|it| {
        it.app()["resources"]["limits"]["cpu"] = "1".into();
        it.set_pods(3, 3);
        it.load["cpu"] = burst("300m", "3");
    });
    assert_eq!(throttled.sizes().brief(), "CPU limit 1 -> 2");

    let range = json!({"limits": [{"max": {"cpu": "1500m"}}]});
    assert!(
        !throttled
            .changed(|it| it.add("LimitRange", &range))
            .sizes()
            .is_change()
    );
}

#[test]
fn a_memory_target_that_holds_idle_pods_gets_a_larger_request_or_a_hint() {
    let held = Case::idle().changed(|it| it.add_memory_target(80, 1950));
    assert_eq!(held.sizes().brief(), "memory request 2Gi -> 3584Mi");

    let limited = held.changed(|it| it.app()["resources"]["limits"]["memory"] = "3Gi".into());
    assert_eq!(
        limited.verdict().sentence(),
        "raise the memory request or the memory target"
    );
}

#[test]
fn a_memory_target_without_another_metric_is_compared_with_a_cpu_target() {
    let mut case = Case::idle().changed(|it| it.add_memory_target(80, 1950));
    case.hpa["spec"]["metrics"] = json!([utilization("memory", 80)]);
    case.load["cpu"] = "4".into();

    let checks = case.sizes().checks.concat();
    assert!(
        checks.contains("holds 10.0 pods on average, and without it there would be 5.0")
            && checks.contains("scale on CPU"),
        "{checks}"
    );
}

#[test]
fn a_higher_target_must_bear_twice_the_load() {
    let case = Case::idle().changed(|it| {
        it.hpa["spec"]["metrics"] = json!([utilization("cpu", 30)]);
        it.set_pods(3, 60);
        it.keep.push("resources".to_owned());
        it.advice.insert(TARGET.to_owned(), 75.into());
        it.load["cpu"] = json!({"sine": {"low": "1400m", "high": "1500m", "period": "24h"}});
    });
    assert_eq!(case.verdict().set, case.advice);

    let bursts = case
        .changed(|it| it.load["cpu"] = burst("1400m", "2900m"))
        .verdict();
    assert!(
        bursts.set.is_empty() && bursts.notes.concat().contains("with twice the load"),
        "{bursts}"
    );
}

#[test]
fn a_proposal_only_fails_for_the_harm_that_it_causes() {
    let today = Case::idle().changed(|it| {
        it.set_start(45.0, 0.0);
        it.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30});
        it.add(
            "PodDisruptionBudget",
            &json!({"selector": {}, "minAvailable": 2}),
        );
    });
    let review = |today: &Case, change: fn(&mut Case)| {
        let [old, new] =
            [today.clone(), today.changed(change)].map(|it| (it.service(), it.world()));
        let [old, new] = [&old, &new].map(|(service, world)| Side { service, world });
        let review = Review::of(old, new);
        (
            review.failures.first().map(|(brief, _)| *brief),
            review.warnings.len(),
        )
    };

    let small_limit = |it: &mut Case| {
        it.app()["resources"] = json!({"requests": {"cpu": "1"}, "limits": {"memory": "400Mi"}});
    };
    let small_request =
        |it: &mut Case| it.app()["resources"]["requests"]["memory"] = "400Mi".into();
    let less_cpu = |it: &mut Case| it.app()["resources"]["requests"]["cpu"] = "700m".into();
    assert_eq!(review(&today, |_| {}), (None, 0));
    assert_eq!(
        review(&today, small_limit).0,
        Some("memory limit below the usage")
    );
    assert_eq!(review(&today, small_request), (None, 1));
    assert_eq!(
        review(&today, less_cpu).0,
        Some("a start no longer fits its probes")
    );
    assert_eq!(
        review(&today, |it| it.set_pods(2, 10)).0,
        Some("blocks a drain")
    );

    assert_eq!(
        review(&today.changed(|it| it.set_start(60.0, 0.0)), less_cpu),
        (None, 1)
    );
    assert_eq!(
        review(&today.changed(|it| it.set_pods(2, 10)), |it| it
            .set_pods(2, 12)),
        (None, 0)
    );
}
