//! A shadow and another controller in virtual time. Both use the core to decide, each with its own
//! settings and at its own times. New pods are ready immediately.

use std::time::Duration;

use flyball_core::conclude::conclude;
use flyball_core::decide::decide;
use flyball_core::groups::{Class, GroupRule, Groups, Member};
use flyball_core::outcome::{Outcome, WriteResult};
use flyball_core::policy::{Gate, Policy};
use flyball_core::snapshot::{Reading, ScaleView, Snapshot};
use flyball_hpa::metrics_list::PodMetricsList;
use flyball_hpa::reading::Gathered;
use flyball_hpa::{pod, reading};
use serde_json::{Value, json};

use super::cause::Cause;
use super::*;
use crate::sync::gather::TimedReading;

/// Time from a sync of the other controller to the next one of the shadow.
const LATER: Duration = Duration::from_secs(6);
/// The load in each minute, in thousandths of the target load of one pod.
const LOADS: [i64; 10] = [2000, 5300, 5400, 3100, 9000, 1000, 4450, 4900, 500, 7700];

struct World {
    clock: Clock,
    shadow: Shadow,
    other: Settings,
    other_history: History,
    hpa: HorizontalPodAutoscaler,
    replicas: i32,
    load: i64,
    /// The number of pods at the last measurement; newer ones have no sample. `None` if all pods always have one.
    measured: Option<i32>,
    /// Whether the shadow has permission to read metrics.
    reads: bool,
    /// The container of the last pod, if it is not `app`.
    renamed: Option<&'static str>,
}

fn hpa(metric: &Value, behavior: &Value) -> HorizontalPodAutoscaler {
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
    let hpa = json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"namespace": "shop", "name": "web", "generation": 1},
        "spec": {"scaleTargetRef": target, "minReplicas": 1, "maxReplicas": 12, "metrics": [metric], "behavior": behavior},
        "status": {"currentMetrics": null, "desiredReplicas": 0},
    });
    serde_json::from_value(hpa).expect("an HPA")
}

fn cpu() -> Value {
    let target = json!({"type": "Utilization", "averageUtilization": 50});
    json!({"type": "Resource", "resource": {"name": "cpu", "target": target}})
}

impl World {
    fn new(hpa: HorizontalPodAutoscaler, own: &Config, other: Settings) -> Self {
        let clock = Clock::starting_at(1_000_000_000_000);
        let shadow = Shadow::new(own, clock.clone());
        shadow.watched(&Change::Applied(hpa.clone()));
        Self {
            shadow,
            clock,
            other,
            other_history: History::default(),
            hpa,
            replicas: 2,
            load: LOADS[0],
            measured: None,
            reads: true,
            renamed: None,
        }
    }

    /// The value that a controller reads; the load is spread evenly over the pods.
    fn reading(&self, policy: &Policy) -> Gathered {
        let metric = &policy.metrics[0];
        if let Some(name) = self.renamed {
            return self.with_renamed_container(policy, name);
        }
        let mut groups = Groups::new(GroupRule::new(metric, &policy.settings));
        let pods = i64::from(self.replicas);
        let count = self.measured.map_or(pods, i64::from);
        let member = Member {
            name: "".into(),
            class: Class::Counted,
            usage: Some(self.load * 50 / count.max(1)),
            request: Ok(100_000),
            running_and_ready: true,
        };
        groups.add_alike(&member, count.min(pods));
        let unmeasured = Member {
            class: Class::Missing,
            usage: None,
            ..member
        };
        groups.add_alike(&unmeasured, (pods - count).max(0));

        if metric.is_object() {
            Gathered::Object(self.load, groups)
        } else if metric.is_external() {
            Gathered::External(vec![self.load], groups)
        } else {
            Gathered::PerPod(groups)
        }
    }

    fn with_renamed_container(&self, policy: &Policy, name: &str) -> Gathered {
        let names = (1..=self.replicas).map(|n| if n < self.replicas { "app" } else { name });
        let mut pods = Vec::new();
        let mut items = Vec::new();
        for (number, name) in names.enumerate() {
            let metadata = json!({"name": format!("web-{number}")});
            let usage = json!({"cpu": format!("{}m", self.load / 2 / i64::from(self.replicas))});
            items.push(json!({
                "metadata": metadata,
                "timestamp": "2001-09-09T00:00:00Z",
                "containers": [{"name": name, "usage": usage}],
            }));
            let container = json!({"name": name, "resources": {"requests": {"cpu": "1"}}});
            let time = "2001-01-01T00:00:00Z";
            let spec = json!({"containers": [container]});
            let ready = json!({"type": "Ready", "status": "True", "lastTransitionTime": time});
            let status = json!({"phase": "Running", "startTime": time, "conditions": [ready]});
            let pod = json!({"metadata": metadata, "spec": spec, "status": status});
            let pod = serde_json::from_value(pod).expect("a pod");
            pods.push(pod::lower(&pod, pod::requests(&pod).into()));
        }
        let list: PodMetricsList = serde_json::from_value(json!({"items": items})).expect("a list");
        let metric = &policy.metrics[0];
        let detail = pod::PodDetail::default();
        if let Some(error) = reading::container_error(metric, policy, &list) {
            return Gathered::Unavailable(error);
        }
        let samples = list.samples("cpu", Some("app"));
        let now = Instant(self.clock.now_ms());
        let pods = pods.iter().map(|facts| (facts, &detail));
        Gathered::PerPod(reading::groups(metric, policy, pods, &samples, now))
    }

    /// A cluster of this release, whose HPAs have no generation. The shadow has the profile `own`.
    fn older(mut hpa: HorizontalPodAutoscaler, minor: u8, own: Option<u8>) -> Self {
        hpa.metadata.generation = 0;
        let config = |minor: Option<u8>| Config::default().in_release(minor.map(Release::nearest));
        let mut other = config(Some(minor)).settings();
        other.gates = other.gates.without(Gate::Generation);
        let world = Self::new(hpa, &config(own), other);
        world.shadow.set_cluster(Release::nearest(minor));
        world
    }

    fn decide(&self, policy: &Policy, reading: &Gathered, history: &History) -> Outcome {
        let now = Instant(self.clock.now_ms());
        let snapshot = Snapshot {
            now,
            scale: Ok(self.scale()),
            previous: &flyball_hpa::lower::previous(&self.hpa.status),
            generation: self.hpa.metadata.generation,
            selection: Ok(()),
            readings: &[Reading::clone(&reading.as_reading())],
        };
        conclude(
            decide(policy, &snapshot, history),
            &WriteResult::Written,
            now,
        )
    }

    fn scale(&self) -> ScaleView {
        ScaleView {
            spec: self.replicas,
            status: self.replicas,
        }
    }

    /// The other controller decides and writes, and the shadow sees the new status.
    fn other_syncs(&mut self) {
        let policy = flyball_hpa::lower::policy(&self.hpa, &self.other);
        let outcome = self.decide(&policy, &self.reading(&policy), &self.other_history);
        let status = flyball_hpa::raise::status(&outcome.status, &self.hpa.spec, &self.hpa.status);
        if outcome.error.is_none() {
            self.replicas = outcome.status.desired;
        }
        self.other_history = outcome.history;
        if status != self.hpa.status {
            self.hpa.status = status;
            self.shadow.watched(&Change::Applied(self.hpa.clone()));
        }
    }

    /// The shadow decides and writes nothing.
    fn shadow_syncs(&self) {
        let key = key_of(&self.hpa);
        let policy = flyball_hpa::lower::policy(&self.hpa, &self.shadow.settings);
        let known = self.shadow.known_total(&self.hpa, 0);
        let total = known.map(|known| known.value(&policy.metrics[0], self.scale()));
        let gathered = match (total, self.reading(&policy)) {
            (Some(Some(total)), Gathered::Object(_, pods)) => Gathered::Object(total, pods),
            (Some(Some(total)), Gathered::External(_, pods)) => {
                Gathered::External(vec![total], pods)
            }
            (None, reading) if self.reads => reading,
            _ => Gathered::Unavailable("forbidden".into()),
        };
        let history = self.shadow.history(&key).unwrap_or_default();
        let outcome = self.decide(&policy, &gathered, &history);
        let mut report = SyncReport::new(key, self.clock.now_ms(), Course::Reconciled);
        report.scale = Some(self.scale());
        report.outcome = Some(outcome);
        let took = Duration::ZERO;
        report.readings = std::sync::Arc::new(vec![TimedReading { gathered, took }]);
        self.shadow.synced(&report);
    }

    /// Both sync every 15 seconds, and the load changes every minute.
    async fn run(&mut self, minutes: usize) {
        for minute in 0..minutes {
            for quarter in 0..4 {
                self.other_syncs();
                let change = quarter == minute % 4;
                self.clock.sleep(LATER / 2).await;
                if change && minute % 2 == 0 {
                    self.load = LOADS[minute % LOADS.len()];
                }
                self.clock.sleep(LATER / 2).await;
                self.shadow_syncs();
                if change && minute % 2 == 1 {
                    self.load = LOADS[minute % LOADS.len()];
                }
                self.clock
                    .sleep(Duration::from_secs(15).saturating_sub(LATER))
                    .await;
            }
        }
    }

    fn causes(&self) -> Vec<Cause> {
        let page = self.shadow.report();
        let all = page.autoscalers.iter().flat_map(|one| &one.differences);
        // As programs see them, for which several are `Unexplained`.
        all.map(|one| serde_json::from_value(json!(one.cause)).expect("a cause"))
            .collect()
    }
}

/// Every kind of metric; its target is the load that one pod should have.
fn metrics() -> Vec<Value> {
    let average = json!({"type": "AverageValue", "averageValue": "50"});
    let total = json!({"type": "Value", "value": "2"});
    let each = json!({"type": "AverageValue", "averageValue": "1"});
    let rate = json!({"name": "rate"});
    let object = json!({"kind": "Service", "name": "web"});
    vec![
        cpu(),
        json!({"type": "Resource", "resource": {"name": "cpu", "target": average}}),
        json!({"type": "ContainerResource", "containerResource": {"name": "cpu", "container": "app",
            "target": {"type": "Utilization", "averageUtilization": 50}}}),
        json!({"type": "Pods", "pods": {"metric": rate, "target": average}}),
        json!({"type": "Object", "object": {"metric": rate, "describedObject": object, "target": total}}),
        json!({"type": "Object", "object": {"metric": rate, "describedObject": object, "target": each}}),
        json!({"type": "External", "external": {"metric": rate, "target": total}}),
        json!({"type": "External", "external": {"metric": rate, "target": each}}),
    ]
}

fn behaviors() -> Vec<Value> {
    let policy =
        |kind: &str, value: i32| json!([{"type": kind, "value": value, "periodSeconds": 60}]);
    vec![
        Value::Null,
        json!({"scaleDown": {"stabilizationWindowSeconds": 60, "policies": policy("Percent", 50)},
            "scaleUp": {"stabilizationWindowSeconds": 0, "policies": policy("Pods", 2)}}),
        json!({"scaleDown": {"policies": policy("Pods", 1)},
            "scaleUp": {"stabilizationWindowSeconds": 45, "policies": policy("Percent", 100)}}),
    ]
}

#[tokio::test(start_paused = true)]
async fn controllers_with_the_same_settings_agree_on_every_kind_of_metric() {
    for metric in metrics() {
        for behavior in behaviors() {
            let hpa = hpa(&metric, &behavior);
            let mut world = World::new(hpa, &Config::default(), Settings::default());
            world.run(40).await;
            let page = world.shadow.report();
            assert!(page.decisions >= 100, "{page}");
            assert_eq!(page.agreed, page.decisions, "{metric} {behavior}\n{page}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_decision_is_repeated_with_the_pods_from_before_its_own_change() {
    let config = Config {
        downscale_stabilization: Duration::ZERO,
        ..Config::default()
    };
    let mut world = World::new(hpa(&cpu(), &Value::Null), &config, config.settings());

    for (load, replicas) in [(2000, 2), (4000, 4), (5600, 6), (7600, 8), (3600, 4)] {
        world.load = load;
        world.measured = Some(world.replicas);
        world.other_syncs();
        world.clock.sleep(LATER).await;
        world.shadow_syncs();
        world
            .clock
            .sleep(config.sync_period.saturating_sub(LATER))
            .await;

        assert_eq!(world.replicas, replicas);
        assert_eq!(world.causes(), [], "to {replicas}");
    }
    assert_eq!(world.shadow.report().agreed, 5);
}

#[tokio::test(start_paused = true)]
async fn a_sync_just_before_a_new_status_does_not_extend_the_old_recommendation() {
    let config = Config {
        downscale_stabilization: Duration::from_secs(20),
        ..Config::default()
    };
    let mut world = World::new(hpa(&cpu(), &Value::Null), &config, config.settings());
    world.replicas = 8;

    for load in [8000, 6000, 4000, 2000] {
        world.load = load;
        world.shadow_syncs();
        world.other_syncs();
        world.shadow_syncs();
        world.clock.sleep(config.sync_period).await;
    }

    assert_eq!(world.replicas, 4);
    assert_eq!(world.causes(), []);
}

#[tokio::test(start_paused = true)]
async fn another_tolerance_is_named_with_its_value() {
    for (own, other) in [(0.5, 0.1), (0.1, 0.5)] {
        let config = Config {
            tolerance: own,
            ..Config::default()
        };
        let settings = Settings {
            tolerance: other,
            ..Settings::default()
        };
        let mut world = World::new(hpa(&cpu(), &Value::Null), &config, settings);
        world.run(40).await;
        let page = world.shadow.report();
        assert!(world.causes().contains(&Cause::Tolerance), "{page}");
        assert!(!world.causes().contains(&Cause::Unexplained), "{page}");
        let setting = &page.settings[0];
        assert_eq!(setting.flag, "--horizontal-pod-autoscaler-tolerance");
        let bounds = [&setting.other_from, &setting.other_to];
        let [from, to] = bounds.map(|text| text.parse::<f64>().expect("a number"));
        assert!(from <= other && other <= to, "{page}");
        assert!(!(from..=to).contains(&own), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn another_stabilization_window_is_named() {
    for (own, other) in [(300, 60), (60, 300)] {
        let config = Config {
            downscale_stabilization: Duration::from_secs(own),
            ..Config::default()
        };
        let settings = Settings {
            downscale_window: Span::seconds(other),
            ..Settings::default()
        };
        let mut world = World::new(hpa(&cpu(), &Value::Null), &config, settings);
        world.run(40).await;
        let page = world.shadow.report();
        let causes = world.causes();
        assert!(causes.contains(&Cause::DownscaleStabilization), "{page}");
        assert!(!causes.contains(&Cause::Unexplained), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_shadow_that_starts_later_has_not_seen_the_window_and_says_so_until_it_ends() {
    let hpa = hpa(&cpu(), &Value::Null);
    let mut world = World::new(hpa, &Config::default(), Settings::default());
    world.load = 9000;
    for _ in 0..8 {
        world.other_syncs();
        world.clock.sleep(Duration::from_secs(15)).await;
    }
    // A recommendation that the shadow does not know about keeps the replica count.
    world.load = 1000;
    world.other_syncs();
    world.clock.sleep(Duration::from_secs(15)).await;
    let clock = world.clock.clone();
    world.shadow = Shadow::new(&Config::default(), clock);
    world
        .shadow
        .watched(&Change::Replaced(vec![world.hpa.clone()]));
    world.run(20).await;
    let causes = world.causes();
    let allowed = |cause: &Cause| *cause == Cause::WindowNotSeen;
    assert!(causes.iter().all(allowed), "{}", world.shadow.report());
}

#[tokio::test(start_paused = true)]
async fn a_metric_that_only_the_other_controller_can_read_is_named() {
    for metric in metrics() {
        let hpa = hpa(&metric, &Value::Null);
        let mut world = World::new(hpa, &Config::default(), Settings::default());
        world.reads = false;
        world.run(5).await;
        assert_eq!(world.causes(), [Cause::MissingMetric], "{metric}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_total_is_read_once_for_each_spec_and_not_while_the_other_controller_fails() {
    let target = json!({"type": "AverageValue", "averageValue": "1"});
    let queue =
        json!({"type": "External", "external": {"metric": {"name": "queue"}, "target": target}});
    let mut world = World::new(
        hpa(&queue, &Value::Null),
        &Config::default(),
        Settings::default(),
    );
    let known = |world: &World| world.shadow.known_total(&world.hpa, 0);
    assert_eq!(known(&world), None);

    world.run(1).await;
    assert!(matches!(known(&world), Some(KnownTotal::Average { .. })));

    world.hpa.spec.max_replicas += 1;
    world.shadow.watched(&Change::Applied(world.hpa.clone()));
    assert_eq!(known(&world), None);

    world.load = 3333;
    world.shadow_syncs();
    assert_eq!(known(&world), Some(KnownTotal::Exact(3333)));

    world.hpa.status.current_metrics = serde_json::from_value(json!([{"type": ""}])).unwrap();
    assert_eq!(known(&world), Some(KnownTotal::Failed));
}

#[tokio::test(start_paused = true)]
async fn a_controller_that_has_stopped_does_not_agree() {
    let hpa = hpa(&cpu(), &Value::Null);
    let mut world = World::new(hpa, &Config::default(), Settings::default());
    world.run(3).await;
    let agreed = world.shadow.report().agreed;
    world.load = 9000;
    for _ in 0..10 {
        world.shadow_syncs();
        world.clock.sleep(Duration::from_secs(15)).await;
    }
    assert_eq!(world.shadow.report().agreed, agreed);
    assert_eq!(world.causes(), [Cause::OtherSample]);
}

#[tokio::test(start_paused = true)]
async fn a_person_who_scales_the_target_is_named_if_the_other_controller_does_not_correct_it() {
    let hpa = hpa(&cpu(), &Value::Null);
    let mut world = World::new(hpa, &Config::default(), Settings::default());
    world.run(3).await;
    world.replicas = 7;
    for _ in 0..3 {
        world.shadow_syncs();
        world.clock.sleep(Duration::from_secs(15)).await;
    }
    assert_eq!(world.causes(), [Cause::ScaledByOther]);
}

#[tokio::test(start_paused = true)]
async fn edits_without_a_generation_are_no_differences() {
    for behavior in behaviors() {
        let mut world = World::older(hpa(&cpu(), &behavior), 34, Some(34));
        for (target, max) in [(20, 12), (80, 12), (85, 12), (30, 5), (30, 30), (60, 3)] {
            world.run(3).await;
            let cpu = world.hpa.spec.metrics[0].resource.as_mut().expect("cpu");
            (cpu.target.average_utilization, world.hpa.spec.max_replicas) = (Some(target), max);
            world.shadow.watched(&Change::Applied(world.hpa.clone()));
            // The shadow syncs at once, and the other controller doesn't.
            world.shadow_syncs();
            world.shadow_syncs();
        }
        world.run(10).await;
        let page = world.shadow.report();
        assert!(page.decisions >= 80, "{page}");
        assert_eq!(page.agreed, page.decisions, "{behavior}\n{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_decision_that_only_one_release_can_make_is_a_difference_with_its_profile() {
    for (cluster, own, text) in [
        (34, None, "fails if one pod lacks the container"),
        (32, Some(34), "whose sample lacks the container"),
        (37, Some(34), "fails if one pod lacks the container"),
    ] {
        let hpa = hpa(&metrics()[2], &Value::Null);
        let mut world = World::older(hpa.clone(), cluster, own);
        world.renamed = Some("main");
        world.run(5).await;
        let page = world.shadow.report();
        assert!(page.decisions >= 10 && page.agreed == 0, "{page}");
        let printed = page.to_string();
        assert!(printed.contains(text), "{page}");
        let advice = format!("here; 1.{cluster} explains");
        assert!(
            printed.contains("--profile is") && printed.contains(&advice),
            "{page}"
        );

        let mut world = World::older(hpa, cluster, Some(cluster));
        world.renamed = Some("main");
        world.run(5).await;
        assert_eq!(world.causes(), []);
    }
}

#[tokio::test(start_paused = true)]
async fn the_release_is_named_if_the_same_values_give_other_replicas() {
    let mut at_zero = hpa(&metrics()[6], &Value::Null);
    at_zero.spec.min_replicas = Some(0);
    for (hpa, replicas, load, text) in [
        (
            hpa(&metrics()[7], &Value::Null),
            4,
            1 << 50,
            "a huge or negative external metric",
        ),
        (at_zero, 0, 6000, "a workload at zero replicas"),
    ] {
        let mut world = World::older(hpa, 32, None);
        (world.replicas, world.load) = (replicas, load);
        world.shadow_syncs();
        world.other_syncs();
        world.shadow_syncs();
        let page = world.shadow.report();
        assert!(page.to_string().contains(text), "{page}");
    }
}

#[test]
fn a_summary_comes_first_and_percentages_are_rounded_down() {
    let example = Example {
        at: "2026-01-01T00:00:00Z".to_owned(),
        from: 2,
        other: 3,
        shadow: 2,
    };
    let one = |name: &str, agreed: u64| Autoscaler {
        namespace: "shop".to_owned(),
        name: name.to_owned(),
        since: String::new(),
        decisions: 2000,
        agreed,
        values_from_status: name == "api",
        differences: Vec::new(),
    };
    let mut page = ShadowReport {
        since: "2026-01-01T00:00:00Z".to_owned(),
        until: "2026-01-01T01:00:00Z".to_owned(),
        decisions: 4000,
        agreed: 3999,
        settings: Vec::new(),
        autoscalers: vec![one("web", 1999), one("api", 2000)],
        not_compared: 0,
    };
    page.autoscalers[0].differences.push(Difference {
        cause: Cause::Tolerance,
        text: Cause::Tolerance.text(),
        count: 1,
        last: example,
    });
    let text = page.to_string();
    let first = text.lines().next();
    let summary = "99.9% of 4,000 decisions of 2 HPAs agree; 1 HPA differs";
    assert_eq!(first, Some(summary));
    assert!(text.contains("for 1 HPA, it took External and Object values from the status"));
    let read: ShadowReport =
        serde_json::from_str(&serde_json::to_string(&page).expect("json")).expect("it");
    assert_eq!(read, page);
}

mod options;

#[tokio::test(start_paused = true)]
async fn skipped_syncs_are_counted_and_neither_agree_nor_differ() {
    let hpa = hpa(&metrics()[0], &behaviors()[0]);
    let mut world = World::new(hpa, &Config::default(), Settings::default());
    world.run(2).await;
    let before = world.shadow.report();

    for load in LOADS {
        let key = key_of(&world.hpa);
        let skipped = SyncReport::new(key, world.clock.now_ms(), Course::Stale);
        world.shadow.synced(&skipped);

        world.load = load;
        world.other_syncs();
        world.clock.sleep(Duration::from_secs(15)).await;
    }

    let report = world.shadow.report();
    assert_eq!(report.autoscalers, before.autoscalers);
    assert_eq!(report.not_compared, LOADS.len() as u64);
    assert!(report.to_string().contains(" syncs were not compared, "));

    // The report of an older shadow lacks the count.
    let mut old = json!(before);
    old.as_object_mut().unwrap().remove("notCompared").unwrap();
    assert_eq!(serde_json::from_value::<ShadowReport>(old).unwrap(), before);
}

#[tokio::test(start_paused = true)]
async fn skipped_syncs_cause_no_difference_later() {
    for behavior in behaviors() {
        for skipped in 1..=6 {
            let hpa = hpa(&cpu(), &behavior);
            let mut world = World::new(hpa, &Config::default(), Settings::default());

            // The shadow skips the first syncs of every eight, until the load is steady.
            for sync in 0..200 {
                world.load = LOADS[sync.min(140) * 2 / 3 % LOADS.len()];
                world.other_syncs();
                world.clock.sleep(LATER).await;

                if sync < 140 && sync % 8 < skipped {
                    let key = key_of(&world.hpa);
                    let report = SyncReport::new(key, world.clock.now_ms(), Course::Stale);
                    world.shadow.synced(&report);
                } else {
                    world.shadow_syncs();
                }
                let rest = Duration::from_secs(15).saturating_sub(LATER);
                world.clock.sleep(rest).await;
            }

            let page = world.shadow.report();
            assert_eq!(page.agreed, page.decisions, "{behavior} {skipped} {page:?}");
            assert!(page.agreed >= 20);
        }
    }
}
