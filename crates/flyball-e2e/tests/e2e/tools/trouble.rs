//! Causes outside the formula, in `flyball explain` and `flyball doctor`. The next steps are run as they are printed.

use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process::{flyball, run};
use serde_json::{Value, json};

use crate::kubectl::Cluster;

const SOON: Duration = Duration::from_mins(1);
/// The three ways to ask about the autoscaler `shop`.
const COMMANDS: [&str; 3] = ["explain shop", "explain -A --details", "doctor --details"];

/// Waits until the command prints all these phrases, and returns its exit code and its output.
#[track_caller]
fn says(cluster: &Cluster, command: &str, phrases: &[&str]) -> (Option<i32>, String) {
    until(SOON, || {
        let (code, out, error) = run(&mut cluster.shell(&format!("flyball {command}")));
        let is_said = phrases
            .iter()
            .all(|phrase| unwrapped(&out).contains(phrase));
        let missed = format!("{command} lacks one of {phrases:?}:\n{out}{error}");
        is_said.then_some((code, out)).ok_or(missed)
    })
}

/// The first line of `explain`, the overview and `doctor` name the problem and the step. Returns the output of `explain`.
#[track_caller]
fn all_say(cluster: &Cluster, problem: &str, step: &str) -> String {
    let [(_, one), (_, all), (code, _)] =
        COMMANDS.map(|command| says(cluster, command, &[problem, step]));
    let (first, _) = one.split_once("Next:").unwrap();
    assert!(unwrapped(first).contains(problem), "{one}");
    assert!(all.contains(": 1 with problems"), "{all}");
    assert_eq!(code, Some(5));
    one
}

fn unwrapped(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Runs the first command of kubectl in an output, and returns what it prints.
#[track_caller]
fn paste(cluster: &Cluster, output: &str) -> String {
    let mut lines = output.lines();
    let line = lines.find(|line| line.trim_start().starts_with("kubectl "));
    let (code, out, error) = run(&mut cluster.shell(line.expect(output)));
    assert_eq!(code, Some(0), "{line:?}\n{out}{error}");
    out
}

fn create(cluster: &Cluster, object: &Value) {
    let file = cluster.path("object.json");
    std::fs::write(&file, object.to_string()).unwrap();
    cluster.ok(&format!("create -f {}", file.display()));
}

/// The Deployment `shop` with pods of 500m and its autoscaler, which wants 8 pods and may have 5.
fn shop() -> Cluster {
    let cluster = Cluster::autoscaled();
    cluster.ok("create -f shop.yaml");
    cluster
}

#[test]
fn a_quota_is_named_with_the_limit_that_is_enough() {
    let cluster = Cluster::autoscaled();
    cluster.ok("create quota few --hard=pods=2");
    cluster.ok("create -f shop.yaml");
    let problem = "shop should have 5 pods but has 2, because the quota few allows no more.";
    let out = all_say(&cluster, problem, "so also raise it to pods=10.");

    for command in ["explain -A", "doctor"] {
        let (_, table) = says(
            &cluster,
            command,
            &["default/shop Failing", "quota few allows no more pods"],
        );
        assert!(!table.contains("Next:"), "{table}");
    }

    paste(&cluster, &out);
    cluster.until_size("deploy shop", "shop", 8);
    says(&cluster, "explain shop", &["No symptom found"]);
}

#[test]
fn the_maximum_that_is_enough_leaves_an_answer_without_warnings() {
    let cluster = shop();
    cluster.until_size("deploy shop", "shop", 5);
    let out = all_say(
        &cluster,
        "maxReplicas is 5",
        "maxReplicas must be at least 8",
    );
    // The step goes to the cluster that was asked about.
    let config = cluster.data().join("kubeconfig").display().to_string();
    for command in COMMANDS {
        let step = format!("kubectl --kubeconfig {config} -n default patch hpa/shop");
        says(
            &cluster,
            &format!("{command} --kubeconfig {config}"),
            &[&step],
        );
    }
    paste(&cluster, &out);
    cluster.until_size("deploy shop", "shop", 8);
    says(&cluster, "explain -A", &["1 with no problem found"]);
    assert_eq!(
        says(&cluster, "doctor", &["1 with no problem found"]).0,
        Some(0)
    );
}

#[test]
fn an_autoscaler_that_no_controller_syncs_gets_no_prediction() {
    let cluster = Cluster::plane();
    cluster.ok("create -f shop.yaml");
    // A controller is missed after four periods.
    cluster.ok("annotate hpa shop autoscaling.flyball.dev/sync-period-seconds=3");
    let out = all_say(
        &cluster,
        "shop scales nothing: no controller has synced it for",
        "Flyball in the mode replace",
    );
    assert!(
        !out.contains("goes from") && !out.contains("minReplicas is"),
        "{out}"
    );
    paste(&cluster, &out);

    // This is a cause of the whole cluster, so the table has its step.
    for command in ["explain -A --context flyball", "doctor --context flyball"] {
        let (_, table) = says(
            &cluster,
            command,
            &["This affects 1 autoscaler.", "kubectl --context flyball"],
        );
        assert_eq!(table.matches("Next:").count(), 1, "{table}");
    }
}

#[test]
fn a_metric_that_does_not_exist_is_named_beside_one_that_works() {
    let cluster = shop();
    let orders = json!({"type": "External", "external": {"metric": {"name": "orders"}, "target": {"type": "AverageValue", "averageValue": "10"}}});
    // Five pods are exactly right for this load.
    cluster.load("deploy/shop", "2");
    cluster.until_size("deploy shop", "shop", 5);
    let patch = json!([{"op": "add", "path": "/spec/metrics/-", "value": orders}]);
    cluster.ok(&format!("patch hpa shop --type=json -p '{patch}'"));
    let problem = "the external metrics API has no metric orders (\"the server could not find the metric orders for namespaces\")";
    let out = all_say(&cluster, problem, "This lists the metrics");
    assert!(!unwrapped(&out).contains("need an adapter"), "{out}");
    assert!(paste(&cluster, &out).contains("APIResourceList"));
}

#[test]
fn doctor_counts_a_missing_request_and_a_misspelled_target_and_their_steps_solve_them() {
    let cluster = Cluster::autoscaled();
    cluster.ok("create deployment logs --image=example/logs");
    cluster.load("deploy/logs", "120m");
    cluster.ok("autoscale deployment logs --cpu=50% --max=5");
    cluster.ok("create -f shop.yaml");
    cluster
        .ok(r#"patch hpa shop -p '{"spec":{"maxReplicas":9,"scaleTargetRef":{"name":"shpo"}}}'"#);
    let phrases = [
        "2 autoscalers: 2 with problems",
        "has no cpu request",
        "uses 120m, so give it a request of 250m",
        "shpo",
        "If shop is meant",
    ];
    let (code, out) = says(&cluster, "doctor -A --details", &phrases);
    assert_eq!(code, Some(5));
    assert!(!unwrapped(&out).contains("you can't read it"), "{out}");
    for line in out.lines().filter(|line| line.contains("  kubectl ")) {
        paste(&cluster, line);
    }
    says(&cluster, "doctor -A", &["2 with no problem found"]);
}

#[test]
fn the_step_for_a_container_that_does_not_exist_corrects_its_name() {
    let cluster = shop();
    let source = json!({"name": "cpu", "container": "main", "target": {"type": "Utilization", "averageUtilization": 80}});
    let patch =
        json!({"spec": {"metrics": [{"type": "ContainerResource", "containerResource": source}]}});
    cluster.ok(&format!("patch hpa shop --type=merge -p '{patch}'"));
    paste(
        &cluster,
        &all_say(&cluster, "no pod has a container main", "If app is meant"),
    );
    says(
        &cluster,
        "explain shop",
        &["maxReplicas must be at least 8"],
    );
}

#[test]
fn a_workload_at_zero_is_switched_off_unless_it_is_of_keda() {
    let cluster = shop();
    cluster.until_size("deploy shop", "shop", 5);
    cluster.ok("scale deploy/shop --replicas=0");
    paste(
        &cluster,
        &all_say(&cluster, "0 replicas", "takes over again"),
    );
    cluster.until_size("deploy shop", "shop", 5);

    cluster.ok("apply -f scaled-object-definition.yaml");
    cluster.ok("wait crd/scaledobjects.keda.sh --for=condition=Established");
    let status = |ready: &str, message: &str| json!({"conditions": [{"type": "Ready", "status": ready, "message": message}, {"type": "Active", "status": "False"}]});
    let spec = json!({"scaleTargetRef": {"name": "shop"}, "maxReplicaCount": 5});
    create(
        &cluster,
        &json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "till"}, "spec": spec, "status": status("True", "")}),
    );
    let scaled = || cluster.object("scaledobject till");
    let owner = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": "till", "uid": scaled()["metadata"]["uid"]});
    cluster.ok(&format!(
        "patch hpa shop -p '{}'",
        json!({"metadata": {"ownerReferences": [owner]}})
    ));
    let (_, out) = says(
        &cluster,
        "explain shop --details",
        &[
            "maxReplicaCount must be at least 8",
            "ScaledObject/till spec.maxReplicaCount",
        ],
    );
    paste(&cluster, &out);
    assert_eq!(scaled()["spec"]["maxReplicaCount"], 8);

    // KEDA would do this.
    cluster.ok(r#"patch hpa shop -p '{"spec":{"maxReplicas":8}}'"#);
    cluster.ok("scale deploy/shop --replicas=0");
    let asleep = "shop is asleep: KEDA keeps the target at 0 replicas";
    says(
        &cluster,
        "explain -A --details",
        &["1 with no problem found", asleep],
    );
    paste(&cluster, &says(&cluster, "explain shop", &[asleep]).1);
    assert_eq!(scaled()["spec"]["minReplicaCount"], 1);

    let broken = json!({"status": status("False", "Triggers defined in ScaledObject are not working correctly")});
    cluster.ok(&format!(
        "patch scaledobject till --type=merge -p '{broken}'"
    ));
    paste(
        &cluster,
        &all_say(
            &cluster,
            "KEDA may not wake it: ScaledObject till is not ready (\"Triggers",
            "describe",
        ),
    );

    // KEDA deletes the autoscaler for a pause.
    cluster.ok("annotate scaledobject till autoscaling.keda.sh/paused-replicas=0");
    cluster.ok("delete hpa shop");
    let paused = "till is paused at a replica count of 0";
    assert_eq!(
        says(&cluster, "doctor", &["default/till", "paused"]).0,
        Some(5)
    );
    paste(
        &cluster,
        &says(&cluster, "explain default/till", &[paused]).1,
    );
    assert!(
        !scaled()
            .to_string()
            .contains("\"autoscaling.keda.sh/paused-replicas\"")
    );
}

#[test]
fn pods_that_stay_unready_are_a_problem_and_pods_that_start_are_none() {
    let cluster = Cluster::autoscaled();
    cluster.ok("create deployment shop --image=example/shop --replicas=0");
    cluster.ok("set resources deployment shop --requests=cpu=100m");
    let never_ready = r#"[{"every": 2, "readySeconds": "never"}]"#;
    cluster.ok(&format!(
        "annotate deployment shop 'flyball.dev/odd-pods={never_ready}'"
    ));
    cluster.ok("autoscale deployment shop --cpu=50% --min=4 --max=9");
    cluster.ok("scale deploy/shop --replicas=4");
    cluster.ok("wait deployment/shop --for=jsonpath={.status.readyReplicas}=2");
    let (_, now) = says(&cluster, "explain shop", &["shop"]);
    assert!(!unwrapped(&now).contains("not been ready"), "{now}");
    let file = cluster.path("shop.yaml").display().to_string();
    says(&cluster, &format!("bundle shop > {file}"), &[]);
    let later = format!("explain -f {file} --at $(date -u -d '7 min 10 sec' +%FT%TZ)");
    let (_, out) = says(&cluster, &later, &["probe fails"]);
    assert!(
        out.starts_with("shop has 4 pods, and 2 have not been ready for 7 min."),
        "{out}"
    );
    assert!(paste(&cluster, &out).contains("example/shop"));
}

/// Objects as a real cluster has them at 10:10: an autoscaler of cpu, and three pods whose values cover different times.
fn objects() -> Value {
    let labels = json!({"app": "web"});
    let container =
        json!({"name": "app", "resources": {"requests": {"cpu": "500m", "memory": "256Mi"}}});
    let metric = json!({"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}}});
    let owner = json!({"kind": "StatefulSet", "name": "web", "controller": true});
    let metadata = |number: usize| json!({"name": format!("web-{number}"), "namespace": "shop", "labels": labels, "creationTimestamp": "2026-03-02T10:00:00Z", "ownerReferences": [owner]});
    let pods = (0..3).map(|number| {
        let ready = json!({
            "type": "Ready",
            "status": "True",
            "lastTransitionTime": "2026-03-02T10:00:10Z",
        });
        let status = json!({
            "phase": "Running",
            "startTime": "2026-03-02T10:00:00Z",
            "conditions": [ready],
        });
        json!({
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": metadata(number),
            "spec": {"containers": [container]},
            "status": status,
        })
    });
    let values = ["11.2s", "19s", "28.4s"]
        .into_iter()
        .enumerate()
        .map(|(number, window)| {
            json!({
                "metadata": metadata(number),
                "timestamp": "2026-03-02T10:09:50Z",
                "window": window,
                "containers": [{"name": "app", "usage": {"cpu": "400m"}}],
            })
        });
    let own = json!({"name": "web", "namespace": "shop"});
    json!({
        "hpa": {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": own, "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "web"}, "maxReplicas": 9, "metrics": [metric]}},
        "target": {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": own, "spec": {"replicas": 3, "selector": {"matchLabels": labels}}, "status": {"replicas": 3}},
        "pods": {"apiVersion": "v1", "kind": "List", "items": pods.collect::<Value>()},
        "values": {"kind": "PodMetricsList", "items": values.collect::<Value>()},
    })
}

/// What `explain -f` prints for [`objects`] after a change.
fn explained(change: impl FnOnce(&mut Value)) -> String {
    let mut objects = objects();
    change(&mut objects);
    let folder = tempfile::tempdir().unwrap();
    for (name, object) in objects.as_object().unwrap() {
        std::fs::write(
            folder.path().join(format!("{name}.json")),
            object.to_string(),
        )
        .unwrap();
    }
    let words = ["explain", "--details", "--at", "2026-03-02T10:10:00Z", "-f"];
    let (code, out, error) = run(flyball().args(words).arg(folder.path()));
    assert_eq!(code, Some(0), "{error}");
    unwrapped(&out)
}

#[test]
fn a_healthy_autoscaler_gets_no_warning_and_a_ready_pod_is_called_ready() {
    let out = explained(|_| {});
    assert!(
        !out.contains("Worth knowing") && !out.contains("Next:"),
        "{out}"
    );
    let out = explained(|all| {
        let status = &mut all["pods"]["items"][2]["status"];
        status["startTime"] = "2026-03-02T10:09:30Z".into();
        status["conditions"][0]["lastTransitionTime"] = "2026-03-02T10:09:40Z".into();
    });
    assert!(
        out.contains("1 pod is ready, but left out") && !out.contains("not ready"),
        "{out}"
    );
}

#[test]
fn pods_that_do_not_start_are_named_with_the_reason() {
    let full = "0/3 nodes are available: 3 Insufficient cpu.";
    let unschedulable = json!({"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": full});
    let waiting = json!([{"name": "app", "state": {"waiting": {"reason": "ImagePullBackOff"}}}]);
    for (status, first) in [
        (
            json!({"phase": "Pending", "conditions": [unschedulable]}),
            format!("has been Pending for 10 min, because no node fits (\"{full}\")."),
        ),
        (
            json!({"phase": "Pending", "containerStatuses": waiting}),
            "is not ready, because container app is in ImagePullBackOff.".to_owned(),
        ),
        (
            json!({"phase": "Pending"}),
            "has been Pending for 10 min.".to_owned(),
        ),
    ] {
        let out = explained(|all| all["pods"]["items"][2]["status"] = status);
        assert!(
            out.starts_with(&format!("web has 3 pods, and 1 {first}")),
            "{out}"
        );
        assert!(out.contains("kubectl -n shop describe pod/web-2"), "{out}");
    }
}

#[test]
fn the_step_for_a_quota_raises_every_limit_that_the_missing_pods_would_exceed() {
    let out = explained(|all| {
        all["target"]["spec"]["replicas"] = 7.into();
        let message = "Create Pod web-3 in StatefulSet web failed error: pods \"web-3\" is forbidden: exceeded quota: team, \
            requested: requests.cpu=500m, used: requests.cpu=1700m, limited: requests.cpu=2";
        all["event"] = json!({"apiVersion": "v1", "kind": "Event", "involvedObject": {"kind": "StatefulSet", "name": "web"},
            "reason": "FailedCreate", "message": message, "lastTimestamp": "2026-03-02T10:08:00Z"});
        all["quota"] = json!({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team"},
            "spec": {"hard": {"requests.cpu": "2", "requests.memory": "1536Mi", "pods": "20"}},
            "status": {"used": {"requests.cpu": "1800m", "requests.memory": "1Gi", "pods": "4"}}});
    });
    assert!(
        out.starts_with("web should have 7 pods but has 3, because the quota team allows no more."),
        "{out}"
    );
    assert!(
        out.contains(r#"'{"spec":{"hard":{"requests.cpu":"3800m","requests.memory":"2Gi"}}}'"#),
        "{out}"
    );
}

#[test]
fn an_api_that_is_down_and_one_that_is_not_installed_get_their_own_steps() {
    for (code, message, said, step) in [
        (
            503,
            "the server is currently unable to handle the request",
            "the resource metrics API is down",
            "usually metrics-server",
        ),
        (
            404,
            "the server could not find the requested resource",
            "nothing serves the resource metrics API",
            "Install metrics-server",
        ),
    ] {
        let place = "/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods";
        let reported = format!(
            "unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API: {message}"
        );
        let failed = json!({"type": "ScalingActive", "status": "False", "reason": "FailedGetResourceMetric", "message": reported});

        let out = explained(|all| {
            all["hpa"]["status"] = json!({"currentReplicas": 3, "conditions": [failed]});
            all["values"] = json!({"kind": "Status", "code": code, "message": message, "metadata": {"selfLink": place}});
        });
        assert!(
            out.starts_with(&format!(
                "web can't scale: cpu can't be read, because {said} (\"{message}\")."
            )),
            "{out}"
        );
        assert!(out.contains(step), "{out}");
        assert_eq!(
            out.contains(&format!("kubectl get --raw {place}")),
            code == 503,
            "{out}"
        );
    }
}

#[test]
fn the_step_for_a_refused_controller_shows_its_permissions() {
    let message = r#"the HPA was unable to compute the replica count: failed to get cpu utilization: unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API: pods.metrics.k8s.io is forbidden: User "system:serviceaccount:ops:hpa" cannot list resource "pods""#;
    let failed = json!({"type": "ScalingActive", "status": "False", "reason": "FailedGetResourceMetric", "message": message});
    let out = explained(|all| {
        all["hpa"]["status"] = json!({"currentReplicas": 3, "conditions": [failed]});
        all.as_object_mut().unwrap().remove("values");
    });
    let step = "kubectl -n shop auth can-i --list --as=system:serviceaccount:ops:hpa";
    assert!(out.contains(step), "{out}");
}

#[test]
fn the_step_for_an_injected_sidecar_changes_to_a_metric_of_the_own_container() {
    let inject = |all: &mut Value| {
        all["target"]["spec"]["template"]["spec"] = all["pods"]["items"][0]["spec"].clone();
        for pod in all["pods"]["items"].as_array_mut().unwrap() {
            let containers = pod["spec"]["containers"].as_array_mut().unwrap();
            containers.push(json!({"name": "proxy"}));
        }
    };
    let out = explained(inject);
    let patch = out.split_once("--type=json -p '").expect(&out).1;
    let patch: Value = serde_json::from_str(patch.split_once('\'').unwrap().0).unwrap();
    let out = explained(|all| {
        inject(all);
        let field = patch[0]["path"].as_str().unwrap();
        *all["hpa"].pointer_mut(field).unwrap() = patch[0]["value"].clone();
    });
    assert!(!out.contains("can't scale"), "{out}");
}

#[test]
fn a_target_that_may_not_be_read_is_not_called_missing() {
    let out = explained(|all| {
        all["target"] = json!({"kind": "Status", "code": 403, "details": {"kind": "StatefulSet", "name": "web"}});
        all["for"] = json!({"kind": "CollectedAutoscaler", "metadata": {"name": "web"}});
    });
    assert!(
        out.starts_with("web can't be explained: you may not read statefulset/web."),
        "{out}"
    );
}

#[test]
fn a_metric_that_failed_before_the_target_was_lost_is_not_the_problem() {
    let out = explained(|all| {
        let old =
            "unable to get metrics for resource cpu: no metrics returned from resource metrics API";
        all["target"]["metadata"]["name"] = "other".into();
        all["hpa"]["status"] = json!({"currentReplicas": 3, "desiredReplicas": 3, "conditions": [
            {"type": "AbleToScale", "status": "False", "reason": "FailedGetScale", "message": "statefulsets.apps \"web\" not found"},
            {"type": "ScalingActive", "status": "False", "reason": "FailedGetResourceMetric", "message": old},
        ]});
    });
    assert!(
        out.contains("Create the target") && !out.contains("no cpu values"),
        "{out}"
    );
}

#[test]
fn a_spec_that_no_controller_has_seen_for_minutes_is_reported() {
    for (time, is_missed) in [("10:02:00", true), ("10:09:50", false)] {
        let out = explained(|all| {
            let hpa = &mut all["hpa"];
            hpa["metadata"]["generation"] = 2.into();
            hpa["metadata"]["managedFields"] =
                json!([{"manager": "kubectl", "time": format!("2026-03-02T{time}Z")}]);
            hpa["status"] =
                json!({"observedGeneration": 1, "currentReplicas": 3, "desiredReplicas": 3});
        });
        let said = "web scales nothing: no controller has synced it for 8 min, since its spec was changed.";
        assert_eq!(out.starts_with(said), is_missed, "{out}");
    }
}

#[test]
fn negative_and_huge_values_get_no_advice_about_the_load() {
    for value in ["-5", "-9223372036854775", "9223372036854775"] {
        let out = explained(|all| {
            let target = json!({"type": "AverageValue", "averageValue": "10"});
            all["hpa"]["spec"]["metrics"] = json!([{"type": "External", "external": {"metric": {"name": "jobs"}, "target": target}}]);
            all["values"] = json!({"kind": "ExternalMetricValueList", "items": [{"metricName": "jobs", "value": value}]});
        });
        assert!(
            !out.contains(" or more gives") && !out.contains(" or less gives"),
            "{out}"
        );
    }
}
