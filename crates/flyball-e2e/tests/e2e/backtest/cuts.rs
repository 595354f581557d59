//! What followed a cut, for workloads without an autoscaler that have a sidecar.

use serde_json::{Value, json};

use super::row;
use super::written::{END, HOUR, MIB, Record, workload};

const FIRST: i64 = END - 12 * HOUR;
const CHANGE: i64 = END - 6 * HOUR;

/// The CPU request, and the request and the limit of memory in MiB. Each container uses 200m and 300 MiB.
type Sizes = (f64, [f64; 2]);
const OLD: Sizes = (1.0, [1024.0, 2048.0]);
const LESS_MEMORY: Sizes = (1.0, [512.0, 512.0]);
const LESS_CPU: Sizes = (0.5, OLD.1);

#[derive(Clone, Copy, PartialEq)]
enum Trouble {
    None,
    /// Every two hours, in each pod since the change.
    Kills,
    Crashes,
    FailedProbes,
    /// The same before the change, too.
    OldKills,
    /// Of one more pod, three hours after the change.
    Eviction,
    /// Only while the new pods start.
    EarlyProbes,
}

/// Only its container `proxy` changes, and has troubles.
fn write(record: &mut Record, name: &str, new: Sizes, trouble: Trouble) -> Value {
    record.add(
        &format!("kube_deployment_spec_replicas deployment={name}"),
        &(FIRST..END),
        |_| 2.0,
    );

    for (hash, time, sizes) in [
        ("7d9f8b6c54", FIRST..CHANGE, OLD),
        ("5c6d7f8b9d", CHANGE..END, new),
    ] {
        let is_new = time.start == CHANGE;
        let has = |one| trouble == one && is_new;
        let times = |at: i64| ((at - time.start) / (2 * HOUR)) as f64;

        for letter in ['b', 'c'] {
            let pod = format!("pod={name}-{hash}-x2x4{letter}");
            record.add(&format!("kube_pod_status_ready_time {pod}"), &time, |_| {
                time.start as f64
            });
            record.add(
                &format!("kube_pod_status_reason {pod},reason=Evicted"),
                &time,
                |_| 0.0,
            );

            for (container, (cores, [request, limit])) in [("app", OLD), ("proxy", sizes)] {
                let mut add = |series: &str, more: &str, value: &dyn Fn(i64) -> f64| {
                    record.add(
                        &format!("{series} {pod},container={container},{more}"),
                        &time,
                        value,
                    );
                };
                add("container_cpu_usage_seconds_total", "", &|at| {
                    0.2 * (at - time.start) as f64
                });
                add("container_memory_working_set_bytes", "", &|_| 300.0 * MIB);
                add(
                    "kube_pod_container_resource_requests",
                    "resource=cpu",
                    &|_| cores,
                );
                add(
                    "kube_pod_container_resource_requests",
                    "resource=memory",
                    &|_| request * MIB,
                );
                add(
                    "kube_pod_container_resource_limits",
                    "resource=memory",
                    &|_| limit * MIB,
                );

                let is_proxy = container == "proxy";
                let is_killed = is_proxy && (has(Trouble::Kills) || trouble == Trouble::OldKills);
                let restarts = f64::from(is_killed || is_proxy && has(Trouble::Crashes));
                add("kube_pod_container_status_restarts_total", "", &|at| {
                    restarts * times(at)
                });
                add(
                    "kube_pod_container_status_last_terminated_reason",
                    "reason=OOMKilled",
                    &|at| f64::from(is_killed) * times(at).min(1.0),
                );

                let early = f64::from(has(Trouble::EarlyProbes));
                let later = f64::from(is_proxy && has(Trouble::FailedProbes));
                add(
                    "prober_probe_total",
                    "probe_type=Readiness,result=failed",
                    &|at| 5.0 * (early + later * times(at)),
                );
            }
        }
    }

    if trouble == Trouble::Eviction {
        let series = format!("kube_pod_status_reason pod={name}-5c6d7f8b9d-x2x4d,reason=Evicted");
        record.add(&series, &(CHANGE..END), |at| {
            (at > CHANGE + 3 * HOUR).into()
        });
    }
    workload(
        "Deployment",
        name,
        &[("app", OLD.0, OLD.1), ("proxy", new.0, new.1)],
    )
}

#[test]
fn a_cut_does_harm_if_pods_then_lack_what_was_cut() {
    let harm = |resource, container: Option<&str>, text| json!([{"resource": resource, "container": container, "text": text}]);
    let proxy = Some("proxy");
    let cases = [
        (
            "killed",
            LESS_MEMORY,
            Trouble::Kills,
            harm("memory", proxy, "4 OOM kills of proxy"),
        ),
        (
            "evicted",
            LESS_MEMORY,
            Trouble::Eviction,
            harm("memory", None, "1 eviction"),
        ),
        (
            "unready",
            LESS_CPU,
            Trouble::FailedProbes,
            harm("cpu", proxy, "4 failed probes of proxy"),
        ),
        (
            "overloaded",
            (0.1, OLD.1),
            Trouble::None,
            harm("cpu", proxy, "6 h longer above the CPU request of proxy"),
        ),
        ("always-killed", LESS_MEMORY, Trouble::OldKills, json!([])),
        ("killed-anyway", LESS_CPU, Trouble::Kills, json!([])),
        ("starting", LESS_CPU, Trouble::EarlyProbes, json!([])),
        ("crashing", LESS_MEMORY, Trouble::Crashes, json!([])),
        ("raised", (4.0, OLD.1), Trouble::None, json!([])),
    ];

    let mut record = Record::default();
    let objects = cases
        .iter()
        .map(|(name, new, trouble, _)| write(&mut record, name, *new, *trouble));
    let objects: Vec<_> = objects.collect();
    let report = record.serve(&objects, "").report("-A -f today.json");

    for (name, _, _, harms) in &cases {
        let change = &row(&report, name)["past_change"];
        assert_eq!(
            (&change["harms"], &change["not_checked"]),
            (harms, &json!([])),
            "{name}: {change:#}"
        );
        assert_eq!(change["harm"], harms[0]["text"], "{name}");
        assert_eq!(
            change["other_restarts"],
            if *name == "crashing" { 4 } else { 0 },
            "{name}"
        );
    }

    let change = &row(&report, "unready")["past_change"];
    let value = json!({"name": "CPU request of proxy", "from": "1000m", "to": "500m", "before": 1.0, "after": 0.5,
        "setting": {"field": "container", "container": "proxy", "amount": "cpu-request"}});
    assert_eq!(
        (&change["values"], &change["at_seconds"]),
        (&json!([value]), &json!(CHANGE + 60))
    );
}
