//! For each rule, a change that it alone stops, and one for which its input is missing. Each row starts from an idle service.

use std::collections::BTreeSet;

use flyball_manifest::scaled_workload::{Input, ObjectSource};
use serde_json::{Value, json};

use super::RULES;
use super::change::Change;
use super::finding::{Finding, Objection, Unchecked};
use crate::candidate::{Candidate, MAXIMUM, MINIMUM};
use crate::case::Case;
use crate::case::record::cuts::CutState;
use crate::case::record::memory::{MIB, MemoryRecord, RECORD_HOURS};
use crate::case::record::{CpuRecord, RecordGap};
use crate::propose::first_autoscaler;
use crate::review::proposed_candidate;
use crate::service::{Service, burst, memory, noisy, utilization, wave};
use crate::sized_value::Resource;

const TARGET: &str = "spec.metrics[0].resource.target.averageUtilization";
const QUEUE_TARGET: &str = "spec.metrics[0].external.target.averageValue";
const DOWN_WINDOW: &str = "spec.behavior.scaleDown.stabilizationWindowSeconds";
const UP_WINDOW: &str = "spec.behavior.scaleUp.stabilizationWindowSeconds";

/// The names of the rules that must not pass, how the service differs from an idle one, and the change.
type Row = (
    &'static str,
    fn(&mut Service),
    fn(&Service) -> Vec<Objection>,
);

/// A row has further names only if nothing can break its first rule without breaking those, too.
#[rustfmt::skip]
const DECIDING: &[Row] = &[
    ("kept", |it| it.keep.push("requests.cpu".to_owned()), less_cpu),
    ("kept", |it| { it.keep.push("spec.maxReplicas".to_owned()); it.set_pods(3, 4); }, less_cpu),
    ("kept", |it| it.workload["metadata"]["annotations"] = json!({"flyball.dev/keep": "spec.behavior, requests.cpu"}), less_cpu),
    ("kept", |it| it.workload["metadata"]["annotations"] = json!({"flyball.dev/keep": "request.memory"}), less_cpu),
    ("kept", |it| { with_sidecar(it); it.keep.push("containers.proxy".to_owned()); }, smaller_sidecar),
    ("kept", |it| { fixed(it); it.keep.push("all".to_owned()); }, offer),
    ("kept", |it| { wasteful(it); it.keep.push("spec.metrics".to_owned()); }, higher_target),

    ("at-maximum", |it| { busy(it); it.set_pods(3, 5); }, |it| step(it, &[(MAXIMUM, json!(10))])),
    ("slower-scale-up", wasteful, |it| step(it, &[(TARGET, json!(40)), (UP_WINDOW, json!(30))])),
    ("other-minimum", |it| { it.goal.yardstick.overload_weight = Some(5000.0); it.load["cpu"] = burst("300m", "3500m"); }, |it| step(it, &[(MINIMUM, json!(4))])),
    ("more-missing-pods", |it| { with_capacity(it); it.load["cpu"] = json!({"spike": {"base": "6", "peak": "80", "start": "10h", "end": "11h"}}); }, higher_target),
    ("no-gain small-gain", busy, |it| step(it, &[(TARGET, json!(68))])),
    ("small-gain", busy, |it| step(it, &[(TARGET, json!(71))])),
    ("saving", |it| { wasteful(it); it.set_throttled(); }, higher_target),
    ("flaps", |it| { wasteful(it); it.set_target(20); it.hpa["spec"]["behavior"] = json!({"scaleDown": {"stabilizationWindowSeconds": 3600}}); it.load["cpu"] = noisy("6", "2"); },
        |it| step(it, &[(DOWN_WINDOW, json!(60))])),
    ("other-load", |it| { with_capacity(it); it.days = 3; it.load["cpu"] = json!({"spike": {"base": "6", "peak": "18", "start": "60h", "end": "61h"}}); }, higher_target),
    ("unknown-capacity", |it| {
        let target = json!({"type": "AverageValue", "averageValue": "10"});
        it.set_pods(3, 60);
        it.hpa["spec"]["metrics"] = json!([{"type": "Pods", "pods": {"metric": {"name": "requests_per_second"}, "target": target}}]);
        it.load = json!({"pods": {"requests_per_second": noisy("200", "100")}});
    }, |it| step(it, &[("spec.metrics[0].pods.target.averageValue", json!("8"))])),
    ("fields", wasteful, |it| step(it, &[(TARGET, json!(40)), ("spec.behavior.scaleDown.tolerance", json!(0.05))])),
    ("peak", |it| { wasteful(it); it.goal.peak_percent = Some(35); }, higher_target),
    ("one-pod", |it| { wasteful(it); it.set_pods(1, 60); it.load["cpu"] = wave("340m", "380m"); it.set_memory(memory(|_| 100.0, RECORD_HOURS)); }, higher_target),
    ("short-load", |it| { wasteful(it); it.load["cpu"] = "4".into(); }, higher_target),
    ("one-core", |it| { wasteful(it); it.app()["resources"]["requests"]["cpu"] = "2500m".into(); }, higher_target),

    ("other-metrics", |it| {
        queue(it);
        it.goal.allowed.overload_seconds = 86_400;
        it.hpa["spec"]["metrics"] = json!([it.hpa["spec"]["metrics"][0], utilization("cpu", 70)]);
        it.hpa["spec"]["metrics"][0]["external"]["target"]["averageValue"] = "400m".into();
        it.load["cpu"] = burst("1", "24");
    }, |it| step(it, &[(QUEUE_TARGET, json!("600m"))])),
    ("guess", queue, |it| step(it, &[(QUEUE_TARGET, json!("50"))])),

    ("lowest-minimum", |it| { many_pods(it); it.set_pods(3, 20); }, |it| minimum(it, 2)),
    ("pod-template", |it| it.app()["image"] = "omitted".into(), less_memory),
    ("unknown-pods", scaled_on_native_sidecar, lower_memory_limit),
    ("vertical-autoscaler", |it| it.add("VerticalPodAutoscaler", &json!({"targetRef": {"kind": "Deployment", "name": "web"}})), less_memory),
    ("set-by-others", |it| it.add_pod(|pod| pod["spec"]["nodeName"] = "fargate-ip-10-0-0-1".into()), less_memory),
    ("set-by-others", |it| it.add_pod(|pod| pod["metadata"]["annotations"] = json!({"autopilot.gke.io/warden-version": "1"})), less_memory),
    ("set-by-others", |it| it.record.platform = Input::Read(flyball_manifest::scaled_workload::platform::Platform::of_node("gk3-a")), less_memory),
    ("set-by-others", |it| it.workload["spec"]["template"]["spec"]["resources"] = json!({"limits": {"memory": "4Gi"}}), less_memory),
    ("set-by-others", |it| it.add_pod(|pod| pod["spec"]["containers"][0]["resources"]["requests"]["memory"] = "3Gi".into()), less_memory),
    ("guaranteed", |it| it.app()["resources"]["limits"] = json!({"cpu": "1", "memory": "2Gi"}), less_memory),
    ("read-by-program", |it| it.pass_to_program("requests.memory"), less_memory),
    ("read-by-program", |it| it.pass_to_program("requests.cpu"), less_cpu),
    ("stored-data", |it| it.app()["volumeMounts"] = json!([{"name": "data", "mountPath": "/data"}]), less_memory),
    ("stored-data", |it| { it.app()["volumeMounts"] = json!([{"name": "data", "mountPath": "/data"}]); it.workload["spec"]["template"]["spec"]["volumes"] = json!([{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]); }, less_memory),
    ("stateful-set", |it| { many_pods(it); it.workload["kind"] = "StatefulSet".into(); it.hpa["spec"]["scaleTargetRef"]["kind"] = "StatefulSet".into(); }, half_the_pods),

    ("first-autoscaler", |it| { fixed(it); it.imbalance = Some(1.6); }, offer),
    ("first-autoscaler", |it| { fixed(it); it.add_sidecar(&json!({})); }, offer),
    ("first-autoscaler", |it| { fixed(it); it.add("VerticalPodAutoscaler", &json!({"targetRef": {"kind": "Deployment", "name": "web"}})); }, offer),

    ("metric", |it| it.set_target(150), less_cpu),
    ("metric", |it| { many_pods(it); it.record.is_misfit = true; }, half_the_pods),
    ("short-record", |it| { it.imbalance = None; it.load["cpu"] = wave("20m", "60m"); }, |it| cpu(it, 400)),
    ("short-record", |it| { it.remove_autoscaler(3); it.imbalance = None; }, less_cpu),
    ("metric", |it| { many_pods(it); it.unknown.push(MINIMUM.to_owned()); }, half_the_pods),
    ("short-record", |it| { many_pods(it); it.days = 6; }, half_the_pods),
    ("short-record", |it| { many_pods(it); it.record.cpu = CpuRecord::Coarse; }, half_the_pods),
    ("more-pods", |it| { it.set_pods(3, 4); it.app()["ports"] = json!([{"containerPort": 80, "hostPort": 80}]); }, less_cpu),
    ("more-pods", |it| { it.set_pods(3, 3); it.set_target(30); }, less_cpu),
    ("more-pods", |it| {
        it.set_pods(3, 4);
        let term = json!({"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}});
        it.workload["spec"]["template"]["spec"]["affinity"] = json!({"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}});
    }, less_cpu),
    ("smallest-request", |it| { it.app()["resources"]["requests"]["cpu"] = "80m".into(); it.load["cpu"] = wave("10m", "20m"); }, less_cpu),
    ("smallest-request", |it| it.add_recorded_sidecar(&json!({"requests": {"cpu": "10m"}}), 0.001, 40.0), smaller_sidecar),
    ("cpu-use", |it| { it.remove_autoscaler(3); it.imbalance = Some(1.5); }, less_cpu),
    ("cpu-use", |it| { it.remove_autoscaler(3); it.add_recorded_sidecar(&json!({"requests": {"cpu": "300m"}}), 0.08, 40.0); }, smaller_sidecar),
    ("cpu-limit", Service::set_throttled, less_cpu),
    ("missing-peak", |it| it.record.gaps = vec![RecordGap { start: 0, seconds: 3600, is_busiest: true }], less_memory),
    ("earlier-cut", |it| it.add_cut(Resource::CpuRequest, 2000, CutState::Stands), less_cpu),
    ("earlier-cut", |it| it.add_cut(Resource::MemoryRequest, 2048 << 20, CutState::Ended), less_memory),
    ("recent-change", |it| it.record.was_changed = true, less_memory),

    ("oom-kill", Service::set_killed, less_memory),
    ("oom-kill", |it| it.add_pod(|pod| pod["status"]["containerStatuses"] = json!([{"name": "app", "lastState": {"terminated": {"reason": "OOMKilled"}}}])), less_memory),
    ("memory-record memory-grows memory-margin", |it| edit_memory(it, |record| record.oldest.truncate(59)), less_memory),
    ("memory-grows", |it| edit_memory(it, |record| record.hourly_peaks[168..].fill(560.0 * MIB)), less_memory),
    ("memory-grows", |it| edit_memory(it, |record| record.oldest = [[470.0 * MIB; 48], [500.0 * MIB; 48]].concat()), less_memory),
    ("heap", |it| it.app()["command"] = json!(["java", "-Xms1g"]), |it| proposal(it, |new| new.app()["command"] = json!(["java", "-Xms3g"]))),
    ("memory-margin", |it| edit_memory(it, |record| record.hourly_peaks[3] = 900.0 * MIB), less_memory),
    ("memory-usage", |it| it.app()["resources"]["requests"]["memory"] = "300Mi".into(), |it| proposal(it, |new| new.app()["resources"]["limits"]["memory"] = "400Mi".into())),

    ("drain", |it| { many_pods(it); it.add("PodDisruptionBudget", &json!({"selector": {}, "minAvailable": 11})); }, half_the_pods),
    ("availability", |it| { many_pods(it); it.workload["spec"]["strategy"] = json!({"rollingUpdate": {"maxUnavailable": 6}}); }, half_the_pods),
    ("jvm", |it| it.app()["command"] = json!(["java", "-jar", "app.jar"]), less_cpu),
    ("start", slow_start, less_cpu),
    ("start", |it| { it.set_start(45.0, 0.0); it.workload["spec"]["progressDeadlineSeconds"] = 50.into(); }, less_cpu),
    ("warm-up", |it| it.set_start(10.0, 0.6), less_cpu),
    ("request-above-limit", |it| it.app()["resources"]["limits"]["cpu"] = "1500m".into(), |it| advised(it, |case| case.unchanged.resized(|main| main.cpu_request = 2000))),
    ("limit-range", |it| it.add("LimitRange", &json!({"limits": [{"type": "Container", "min": {"cpu": "1"}}]})), less_cpu),
    ("limit-range", |it| {
        it.add_sidecar(&json!({"requests": {"cpu": "10m", "memory": "1Gi"}, "limits": {"memory": "5Gi"}}));
        it.add("LimitRange", &json!({"limits": [{"type": "Pod", "maxLimitRequestRatio": {"memory": "4"}}]}));
    }, less_memory),
    ("quota", |it| it.add("ResourceQuota", &json!({"hard": {"pods": 20}})), |it| proposal(it, |new| new.set_pods(3, 40))),
    ("shared-quota", |it| {
        let (mut hpa, mut workload) = (it.hpa.clone(), it.workload.clone());
        hpa["spec"]["scaleTargetRef"]["name"] = "mail".into();
        workload["metadata"]["name"] = "mail".into();
        it.others.extend([hpa, workload]);
        it.set_pods(3, 4);
        it.add("ResourceQuota", &json!({"hard": {"pods": 21}}));
    }, less_cpu),
    ("shared-quota", |it| {
        it.remove_autoscaler(3);
        let mut workload = it.workload.clone();
        workload["metadata"]["name"] = "mail".into();
        it.others.push(workload);
        it.add_node("8", "32Gi");
        it.add("ResourceQuota", &json!({"hard": {"requests.memory": "20Gi"}}));
    }, raise_memory),
    ("node-size", |it| it.add_node("4", "3200Mi"), raise_memory),

    ("untried-pods", |it| { it.set_pods(3, 4); it.load["cpu"] = wave("200m", "2"); }, less_cpu),
    ("memory-per-pod", |it| { many_pods(it); edit_memory(it, |record| record.hourly_peaks[3] = 1700.0 * MIB); }, half_the_pods),
    ("memory-per-pod", |it| {
        many_pods(it);
        it.add_sidecar(&json!({"requests": {"cpu": "10m"}, "limits": {"memory": "100Mi"}}));
        it.past("proxy").memory = Input::Read(memory(|_| 80.0, RECORD_HOURS));
    }, half_the_pods),
    ("memory-limit", |it| { it.add_memory_target(80, 1950); edit_memory(it, |record| record.hourly_peaks[3] = 1950.0 * MIB); }, more_memory),
    ("memory-target", |it| it.add_memory_target(38, 500), less_memory),
    ("twice-the-load", |it| it.load["cpu"] = burst("300m", "1450m"), less_cpu),
    ("twice-the-load", |it| it.imbalance = Some(2.0), less_cpu),
    ("twice-the-load", |it| { it.load["cpu"] = burst("300m", "600m"); it.earlier_load = 2.4; }, less_cpu),
    ("twice-the-load", |it| { it.set_target(30); it.add_recorded_sidecar(&json!({"requests": {"cpu": "50m"}}), 0.1, 40.0); }, less_cpu),
    ("idle-usage", |it| { it.set_target(20); it.load["cpu"] = wave("345m", "350m"); }, less_cpu),
    ("request-alone", |it| { it.set_pods(1, 10); it.app()["resources"]["requests"]["cpu"] = "300m".into(); it.load["cpu"] = wave("300m", "350m"); },
        |it| advised(it, |case| case.candidate([(TARGET.to_owned(), json!(30))].into()).resized(|main| main.cpu_request = 600))),

    ("late-jobs", queue, |it| proposal(it, |new| new.set_pods(1, 5))),
    ("overload", |it| { busy(it); it.goal.yardstick.capacity = vec!["300m".parse().unwrap()]; it.set_target(25); }, |it| proposal(it, |new| new.set_target(30))),
    ("cost", |_| {}, |it| proposal(it, |new| new.set_pods(4, 10))),
];

/// An input that is forbidden, unreadable or needed stops the change.
#[rustfmt::skip]
const STOPPED_BY_MISSING_INPUT: &[Row] = &[
    ("saving", |it| { wasteful(it); it.set_throttled(); }, higher_target),
    ("pod-template", |it| it.app()["image"] = "omitted".into(), less_cpu),
    ("unknown-pods", scaled_on_native_sidecar, lower_memory_limit),
    ("vertical-autoscaler", |it| it.add_unread("verticalpodautoscalers.autoscaling.k8s.io"), less_memory),
    ("set-by-others", |it| it.add_unread("pods"), less_memory),
    ("short-record cpu-use", |it| { it.imbalance = None; it.load["cpu"] = "300m".into(); }, less_cpu),
    ("cpu-limit", Service::set_throttled, less_memory),
    ("missing-peak", |it| it.record.gaps = vec![RecordGap { start: 0, seconds: 3600, is_busiest: true }], less_cpu),
    ("oom-kill", |it| it.past("app").oom_kills = failed(), less_memory),
    ("memory-record memory-grows memory-margin memory-usage", |it| it.past("app").memory = failed(), less_memory),
    ("memory-record memory-grows memory-margin", |it| it.past("app").memory = Input::Absent, less_memory),
    ("heap", |it| it.app()["env"] = json!([{"name": "JAVA_OPTS", "valueFrom": {"configMapKeyRef": {"name": "flags", "key": "heap"}}}]), less_memory),
    ("drain", |it| { many_pods(it); it.add_unread("poddisruptionbudgets.policy"); }, half_the_pods),
    ("start warm-up", |it| it.past("app").start = failed(), less_cpu),
    ("start", |it| { slow_start(it); it.past("app").start = Input::Absent; }, less_cpu),
    ("limit-range", |it| it.add_unread("limitranges"), less_memory),
    ("quota shared-quota", |it| it.add_unread("resourcequotas"), raise_memory),
    ("node-size", |it| it.add_unread("nodes"), raise_memory),
    ("short-record cpu-use", |it| { it.imbalance = None; it.past("app").cpu = failed(); }, less_cpu),
    ("first-autoscaler", |it| { fixed(it); it.add_unread("verticalpodautoscalers.autoscaling.k8s.io"); }, offer),
    ("memory-per-pod", |it| { many_pods(it); it.past("app").memory = failed(); }, half_the_pods),
    ("memory-per-pod", |it| { many_pods(it); it.past("app").oom_kills = failed(); }, half_the_pods),
    ("memory-limit", |it| { it.add_memory_target(80, 1950); it.past("app").memory = Input::Absent; }, more_memory),
    ("memory-target", |it| { it.add_memory_target(80, 500); it.past("app").memory = Input::Absent; it.hpa["spec"]["metrics"][0] = utilization("cpu", 30); }, less_cpu),
];

/// What the input can't show is named, and the change goes on.
#[rustfmt::skip]
const NAMED_AS_NOT_CHECKED: &[Row] = &[
    ("vertical-autoscaler set-by-others limit-range quota shared-quota node-size", |it| it.source = ObjectSource::Files, raise_memory),
    ("vertical-autoscaler set-by-others unseen-autoscaler limit-range", |it| { it.remove_autoscaler(3); it.source = ObjectSource::Files; }, less_cpu),
    ("drain", |it| { many_pods(it); it.source = ObjectSource::Files; }, half_the_pods),
    ("missing-peak", |it| it.record.gaps = vec![RecordGap { start: 0, seconds: 3600, is_busiest: false }], less_cpu),
    ("quota", |it| it.add("ResourceQuota", &json!({"hard": {"requests.memory": "4GB"}})), |it| proposal(it, |new| new.set_pods(3, 12))),
    ("oom-kill", |it| it.past("app").oom_kills = Input::Absent, less_memory),
    ("heap", |it| it.app()["envFrom"] = json!([{"configMapRef": {"name": "settings"}}]), less_memory),
    ("jvm", |it| it.app()["envFrom"] = json!([{"configMapRef": {"name": "settings"}}]), less_cpu),
    ("memory-usage", |it| it.past("app").memory = Input::Absent, less_memory),
    ("start warm-up", |it| it.past("app").start = Input::Absent, less_cpu),
    ("cpu-use", |it| it.imbalance = None, less_cpu),
    ("memory-per-pod", |it| { many_pods(it); it.past("app").memory = Input::Absent; }, half_the_pods),
];

/// These rules only read what each case has: the flags, the manifests and a replay.
const WITHOUT_OPTIONAL_INPUT: &str = "kept at-maximum slower-scale-up other-minimum more-missing-pods no-gain small-gain flaps other-load \
    unknown-capacity fields peak one-pod short-load one-core other-metrics guess lowest-minimum guaranteed read-by-program stateful-set metric \
    more-pods smallest-request earlier-cut recent-change availability untried-pods twice-the-load idle-usage request-alone late-jobs \
    overload cost request-above-limit stored-data";

fn busy(service: &mut Service) {
    service.set_pods(3, 60);
    service.load["cpu"] = wave("3", "9");
}

fn wasteful(service: &mut Service) {
    busy(service);
    service.set_target(30);
}

/// The user has said what a pod can serve, so no rule asks for a reserve.
fn with_capacity(service: &mut Service) {
    wasteful(service);
    service.goal.yardstick.capacity = vec!["1".parse().unwrap()];
    service.goal.allowed.overload_seconds = 86_400;
}

fn many_pods(service: &mut Service) {
    *service = Service::with_many_pods();
}

fn fixed(service: &mut Service) {
    service.remove_autoscaler(8);
    service.days = 7;
}

fn with_sidecar(service: &mut Service) {
    service.add_recorded_sidecar(
        &json!({"requests": {"cpu": "300m", "memory": "256Mi"}}),
        0.02,
        40.0,
    );
}

fn slow_start(service: &mut Service) {
    service.set_start(45.0, 0.0);
    service.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": 30});
}

fn scaled_on_native_sidecar(service: &mut Service) {
    let proxy = json!({"name": "proxy", "image": "proxy", "restartPolicy": "Always", "resources": {"requests": {"cpu": "1"}}});
    let metric = json!({"name": "cpu", "container": "proxy", "target": {"type": "Utilization", "averageUtilization": 70}});
    service.workload["spec"]["template"]["spec"]["initContainers"] = json!([proxy]);
    service.hpa["spec"]["metrics"] =
        json!([{"type": "ContainerResource", "containerResource": metric}]);
}

fn lower_memory_limit(service: &Service) -> Vec<Objection> {
    proposal(service, |new| {
        new.app()["resources"]["limits"]["memory"] = "3Gi".into();
    })
}

/// Jobs that keep ten workers busy.
fn queue(service: &mut Service) {
    let target = json!({"type": "AverageValue", "averageValue": "1"});
    service.set_pods(1, 30);
    service.goal.yardstick.wait = Some(60);
    service.hpa["spec"]["metrics"] =
        json!([{"type": "External", "external": {"metric": {"name": "jobs"}, "target": target}}]);
    service.load =
        json!({"queues": {"jobs": {"arrivals": 1, "jobTime": "10s", "countsRunning": true}}});
}

fn edit_memory(service: &mut Service, edit: impl Fn(&mut MemoryRecord)) {
    let mut record = memory(|_| 500.0, RECORD_HOURS);
    edit(&mut record);
    service.set_memory(record);
}

fn failed<T>() -> Input<T> {
    Input::Unread("the query has failed".to_owned())
}

fn advised(service: &Service, candidate: impl Fn(&Case) -> Candidate) -> Vec<Objection> {
    let case = service.case();
    Change::advised(&case, &case.unchanged, &candidate(&case))
        .findings()
        .collect()
}

fn step(service: &Service, fields: &[(&str, Value)]) -> Vec<Objection> {
    let case = service.case();
    let new = case.candidate(
        fields
            .iter()
            .map(|(field, value)| ((*field).to_owned(), value.clone()))
            .collect(),
    );
    Change::step(&case, &case.unchanged, &new)
        .findings()
        .collect()
}

fn proposal(service: &Service, edit: impl Fn(&mut Service)) -> Vec<Objection> {
    let case = service.case();
    let edited = service.changed(edit);
    let new = proposed_candidate(&case, edited.world(), service.workload_after(&edited)).unwrap();
    Change::of_user(&case, &new).findings().collect()
}

fn higher_target(service: &Service) -> Vec<Objection> {
    step(service, &[(TARGET, json!(40))])
}

fn less_cpu(service: &Service) -> Vec<Objection> {
    advised(service, |case| {
        case.with_cpu_request(
            &case.unchanged,
            "app",
            case.unchanged.main().cpu_request / 2,
        )
    })
}

fn cpu(service: &Service, milli: i64) -> Vec<Objection> {
    advised(service, |case| {
        case.with_cpu_request(&case.unchanged, "app", milli)
    })
}

fn smaller_sidecar(service: &Service) -> Vec<Objection> {
    advised(service, |case| {
        case.with_cpu_request(
            &case.unchanged,
            "proxy",
            case.unchanged.containers[1].cpu_request / 2,
        )
    })
}

/// A fix is its own reference.
fn raise_memory(service: &Service) -> Vec<Objection> {
    let case = service.case();
    let raised = case.unchanged.resized(|main| main.memory_request = 3 << 30);
    Change::advised(&case, &raised, &raised)
        .findings()
        .collect()
}

fn offer(service: &Service) -> Vec<Objection> {
    advised(service, |case| {
        first_autoscaler::candidate(&case.unchanged, 4, 70).unwrap()
    })
}

fn less_memory(service: &Service) -> Vec<Objection> {
    advised(service, |case| {
        case.unchanged.resized(|main| main.memory_request /= 2)
    })
}

fn more_memory(service: &Service) -> Vec<Objection> {
    advised(service, |case| {
        case.unchanged
            .resized(|main| main.memory_request = 3584 << 20)
    })
}

fn minimum(service: &Service, pods: i32) -> Vec<Objection> {
    advised(service, |case| {
        case.with_bounds(&case.unchanged, pods, case.unchanged.maximum())
    })
}

fn half_the_pods(service: &Service) -> Vec<Objection> {
    minimum(service, 6)
}

/// Fails unless each row has exactly its rules among the findings that `count`.
#[track_caller]
fn assert_rows(rows: &[Row], counts: fn(&Objection) -> bool) {
    let wrong = rows.iter().filter_map(|(expected, differ, change)| {
        let findings = change(&Service::idle().changed(differ));
        let names: Vec<_> = findings
            .iter()
            .filter(|objection| counts(objection))
            .map(|objection| objection.rule.name)
            .collect();
        let reasons: Vec<_> = findings
            .iter()
            .map(|objection| format!("{}: {}", objection.rule.name, objection.why()))
            .collect();
        (names.join(" ") != *expected)
            .then(|| format!("expected {expected:?}, but got {reasons:?}"))
    });

    let wrong: Vec<_> = wrong.collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn the_changes_of_the_rows_pass_every_rule_for_a_usual_service() {
    assert_rows(
        &[
            ("", |_| {}, less_cpu),
            ("", |_| {}, less_memory),
            (
                "",
                |it| {
                    it.add_memory_target(80, 1950);
                    it.add_node("8", "32Gi");
                },
                more_memory,
            ),
            ("", |it| it.add_node("8", "32Gi"), raise_memory),
            ("", |it| it.remove_autoscaler(3), less_cpu),
            ("", with_sidecar, smaller_sidecar),
            ("", fixed, offer),
            ("", many_pods, half_the_pods),
            ("", wasteful, higher_target),
            ("", queue, |it| proposal(it, |_| {})),
        ],
        |_| true,
    );
}

#[test]
fn each_rule_alone_stops_a_change() {
    assert_rows(DECIDING, Objection::stops);
}

#[test]
fn an_unreadable_input_stops_the_change() {
    assert_rows(STOPPED_BY_MISSING_INPUT, |objection| {
        objection.stops() && matches!(objection.finding, Finding::NotChecked(_))
    });
}

#[test]
fn what_no_input_can_show_is_named() {
    assert_rows(NAMED_AS_NOT_CHECKED, |objection| {
        matches!(
            objection.finding,
            Finding::NotChecked(Unchecked::BeyondInput(_))
        )
    });
}

#[test]
fn each_rule_has_its_rows() {
    let all: BTreeSet<_> = RULES.iter().map(|rule| rule.name).collect();
    // `unseen-autoscaler` only ever names what was not checked.
    let deciding = DECIDING
        .iter()
        .filter_map(|(names, ..)| names.split(' ').next());
    let deciding: BTreeSet<_> = deciding.chain(["unseen-autoscaler"]).collect();
    let missing = STOPPED_BY_MISSING_INPUT
        .iter()
        .chain(NAMED_AS_NOT_CHECKED)
        .map(|(names, ..)| *names);
    let missing: BTreeSet<_> = missing
        .chain([WITHOUT_OPTIONAL_INPUT])
        .flat_map(str::split_whitespace)
        .collect();

    assert_eq!(all.len(), RULES.len(), "two rules have the same name");
    assert_eq!(
        Vec::from_iter(all.symmetric_difference(&deciding)),
        [&""; 0],
        "these rules need a row in DECIDING"
    );
    assert_eq!(
        Vec::from_iter(all.symmetric_difference(&missing)),
        [&""; 0],
        "these rules need a row in which their input is missing, or belong in WITHOUT_OPTIONAL_INPUT"
    );
}

#[test]
fn a_proposal_only_fails_for_the_harm_that_it_causes() {
    fn blocked(service: &mut Service) {
        service.add(
            "PodDisruptionBudget",
            &json!({"selector": {}, "minAvailable": 3}),
        );
    }
    fn too_slow(service: &mut Service) {
        slow_start(service);
        service.set_start(60.0, 0.0);
    }
    let smaller = |it: &Service| {
        proposal(it, |new| {
            new.app()["resources"]["requests"]["cpu"] = "700m".into();
        })
    };

    assert_rows(
        &[
            ("start", slow_start, smaller),
            ("", too_slow, smaller),
            ("drain", |_| {}, |it| proposal(it, blocked)),
            ("", blocked, |it| proposal(it, |new| new.set_pods(3, 12))),
            (
                "",
                |it| it.add("ResourceQuota", &json!({"hard": {"pods": 5}})),
                |it| proposal(it, |new| new.set_target(75)),
            ),
            (
                "",
                |it| it.app()["command"] = json!(["java", "-Xms3g"]),
                |it| proposal(it, |new| new.set_target(75)),
            ),
            (
                "memory-usage",
                |_| {},
                |it| {
                    proposal(it, |new| {
                        new.app()["resources"]["requests"]["memory"] = "400Mi".into();
                    })
                },
            ),
        ],
        Objection::is_known_harm,
    );
}

#[test]
#[rustfmt::skip]
fn harm_is_found_in_any_part_of_a_proposal() {
    fn add_init_container(service: &mut Service, resources: &Value) {
        service.workload["spec"]["template"]["spec"]["initContainers"] = json!([{"name": "setup", "image": "web", "resources": resources}]);
    }
    fn limit_memory(service: &mut Service, field: &str, amount: &str) {
        service.add("LimitRange", &json!({"limits": [{"type": "Container", field: {"memory": amount}}]}));
    }
    fn with_full_quota(service: &mut Service) {
        service.add_pod(|_| {});
        service.add("ResourceQuota", &json!({"hard": {"requests.memory": "26Gi"}}));
    }

    assert_rows(
        &[
            ("quota", with_full_quota, |it| proposal(it, |new| new.add_sidecar(&json!({"requests": {"cpu": "1m", "memory": "700Mi"}})))),
            ("quota", with_full_quota, |it| proposal(it, |new| add_init_container(new, &json!({"requests": {"memory": "3Gi"}})))),
            ("", with_full_quota, |it| proposal(it, |new| new.set_target(75))),
            ("limit-range", |_| {}, |it| proposal(it, |new| limit_memory(new, "max", "3Gi"))),
            ("limit-range", |it| limit_memory(it, "max", "4Gi"), |it| proposal(it, |new| add_init_container(new, &json!({"limits": {"memory": "5Gi"}})))),
            ("request-above-limit limit-range", |it| { it.app()["resources"]["limits"] = json!({}); limit_memory(it, "default", "2Gi"); },
                |it| proposal(it, |new| new.app()["resources"]["requests"]["memory"] = "2100Mi".into())),
            ("heap", |it| it.app()["command"] = json!(["java", "-Xms3500m"]), lower_memory_limit),
            ("memory-usage", |_| {}, |it| proposal(it, |new| {
                new.app()["name"] = "web".into();
                new.app()["resources"]["requests"]["memory"] = "400Mi".into();
            })),
            ("start", |it| { it.set_start(10.0, 0.0); it.app()["livenessProbe"] = json!({"tcpSocket": {"port": 80}, "periodSeconds": 5}); },
                |it| proposal(it, |new| new.app()["resources"]["requests"]["cpu"] = "300m".into())),
        ],
        Objection::is_known_harm,
    );
}
