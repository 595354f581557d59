//! Bundles of random clusters in which every text that a user chooses has a marker.

use flyball_core::time::Instant;
use flyball_hpa::settings::Controller;
use serde_json::json;

use super::redact::redact;
use super::*;
use crate::input::bundle::Bundle;
use crate::input::export::manifests::manifests_of_bundle;
use crate::input::question::Question;
use crate::input::situation::Memory;
use crate::report::explanation::Explanation;

const CLUSTERS: u64 = 120;
const NOW: &str = "2026-03-01T12:00:00Z";
const EARLIER: &str = "2026-03-01T11:30:00Z";
/// Every marked text has one of these, in any case.
const MARKERS: [&str; 3] = ["zq", "7700", "ж"];

struct Random(u64);

impl Random {
    fn below(&mut self, limit: u64) -> u64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) % limit
    }

    /// A new word, in one of the forms that names have.
    fn word(&mut self) -> String {
        let number = self.below(1_000_000_000);
        match self.below(4) {
            0 => format!("zq{number}"),
            1 => format!("Zq{number}Bank"),
            2 => format!("3{number}zq"),
            _ => format!("7700{number}"),
        }
    }

    fn name(&mut self) -> String {
        format!("{}-{}", self.word(), self.word()).to_lowercase()
    }
}

/// An autoscaler with metrics of each type, and everything that is collected for it.
fn cluster(random: &mut Random) -> Vec<Value> {
    let [name, namespace, container, route] = [(); 4].map(|()| random.name());
    let [key, value, hits, rate, backlog, hash, group] = [(); 7].map(|()| random.word());
    let [kind, route_kind] = [(); 2].map(|()| format!("Zq{}y", random.below(1000)));
    let (version, kind) = match random.below(2) {
        0 => ("apps/v1".to_owned(), "Deployment".to_owned()),
        _ => (format!("{}.example/v1", group.to_lowercase()), kind),
    };
    let labels = json!({&key: value});
    let size = 1 + random.below(4);
    let selector = json!({"matchLabels": labels});
    let expression =
        json!({"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]});
    let average = json!({"type": "AverageValue", "averageValue": "10"});
    let percent = json!({"type": "Utilization", "averageUtilization": 60});
    let mut metrics = vec![
        json!({"type": "Resource", "resource": {"name": "cpu", "target": percent}}),
        json!({"type": "ContainerResource", "containerResource": {"name": "cpu", "container": container, "target": percent}}),
        json!({"type": "Pods", "pods": {"metric": {"name": hits}, "target": average}}),
        json!({"type": "External", "external": {"metric": {"name": backlog, "selector": expression}, "target": average}}),
        json!({"type": "Object", "object": {"metric": {"name": rate}, "target": average,
            "describedObject": {"apiVersion": version, "kind": route_kind, "name": route}}}),
    ];
    let kept = 1 + random.below(31);
    let mut bits = (0..).map(|bit| kept >> bit & 1 == 1);
    metrics.retain(|_| bits.next() == Some(true));
    let metadata = json!({"name": name, "namespace": namespace});
    let target = json!({"apiVersion": version, "kind": kind, "name": name});
    let hpa = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata,
        "spec": {"scaleTargetRef": target, "maxReplicas": 4 + random.below(20), "metrics": metrics},
        "status": {"currentReplicas": size, "desiredReplicas": size, "conditions": [{"type": "ScalingActive", "status": "True",
            "reason": "ValidMetricFound", "message": format!("the HPA was able to successfully calculate a replica count from {hits}")}]}});
    let spec =
        json!({"containers": [{"name": container, "resources": {"requests": {"cpu": "500m"}}}]});
    let pods: Vec<String> = (0..size)
        .map(|at| format!("{name}-{hash}-zq{at}"))
        .collect();
    let mut objects = vec![
        json!({"apiVersion": version, "kind": kind, "metadata": metadata, "status": {"replicas": size},
            "spec": {"replicas": size, "selector": selector, "template": {"metadata": {"labels": labels}, "spec": spec}}}),
        json!({"kind": "Scale", "metadata": metadata, "spec": {"replicas": size}, "status": {"replicas": size, "selector": format!("{key}={value}")}}),
        json!({"kind": "VerticalPodAutoscaler", "metadata": metadata, "spec": {"targetRef": target,
            "updatePolicy": {"updateMode": if random.below(2) == 0 { "Off" } else { "Auto" }}}}),
    ];
    objects.extend(
        [
            format!("{hits} above target"),
            "All metrics below target".to_owned(),
        ]
        .map(|why| {
            json!({
                "kind": "Event",
                "reason": "SuccessfulRescale",
                "message": format!("New size: 3; reason: {why}"),
                "count": random.below(6),
                "lastTimestamp": NOW,
                "involvedObject": {
                    "kind": "HorizontalPodAutoscaler",
                    "name": name,
                    "namespace": namespace,
                },
            })
        }),
    );
    objects.extend(pods.iter().map(|pod| {
        let ready = if random.below(5) == 0 {
            "False"
        } else {
            "True"
        };
        json!({
            "kind": "Pod",
            "spec": spec,
            "metadata": {
                "name": pod,
                "namespace": namespace,
                "labels": {&key: value, "pod-template-hash": hash},
                "ownerReferences": [
                    {
                        "kind": "ReplicaSet",
                        "name": format!("{name}-{hash}"),
                        "controller": true,
                    },
                ],
            },
            "status": {
                "phase": "Running",
                "startTime": EARLIER,
                "conditions": [
                    {"type": "Ready", "status": ready, "lastTransitionTime": EARLIER},
                ],
            },
        })
    }));
    objects.extend(answers(&hpa, &pods, &container, random));
    objects.push(hpa);
    objects
}

/// The responses of the metrics APIs, of which some fail.
fn answers(hpa: &Value, pods: &[String], container: &str, random: &mut Random) -> Vec<Value> {
    let questions = Question::all(&serde_json::from_value(hpa.clone()).unwrap(), "");
    let answer = |question: &Question| {
        let path = question.path("v1beta1");
        let count = if path.contains(&"pods") {
            pods.len()
        } else {
            1
        };
        let items = pods[..count].iter().map(|pod| {
            let value = random.below(900);
            if path.last() == Some(&"pods") {
                json!({
                    "metadata": {"name": pod},
                    "timestamp": NOW,
                    "window": "30s",
                    "containers": [
                        {"name": container, "usage": {"cpu": format!("{value}m")}},
                    ],
                })
            } else {
                json!({
                    "describedObject": {"name": pod},
                    "timestamp": NOW,
                    "value": (value / 30).to_string(),
                })
            }
        });
        let list = json!({"items": items.collect::<Vec<_>>()});
        question.answered(
            "v1beta1",
            if random.below(8) == 0 {
                Err(503)
            } else {
                Ok(list)
            },
        )
    };
    questions.iter().map(answer).collect()
}

/// Adds a field that no rule allows to every object that has fields and not labels.
fn add_fields(value: &mut Value, field: &str) {
    let maps = "labels matchLabels requests usage";
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| add_fields(item, field)),
        Value::Object(fields) if !maps.split(' ').any(|map| map == field) => {
            fields
                .iter_mut()
                .for_each(|(name, it)| add_fields(it, name));
            fields.insert("private".to_owned(), json!({"name": "private"}));
        }
        _ => {}
    }
}

/// Adds a marker to some texts, even where a server would refuse it.
fn add_markers(value: &mut Value, random: &mut Random) {
    match value {
        Value::String(text) if random.below(3) == 0 => {
            text.extend([
                [" ", "zq", "/", " Жук "][random.below(4) as usize],
                &random.word(),
            ]);
        }
        Value::Array(items) => items.iter_mut().for_each(|it| add_markers(it, random)),
        Value::Object(fields) => fields.values_mut().for_each(|it| add_markers(it, random)),
        _ => {}
    }
}

fn is_marked(text: &str) -> bool {
    MARKERS.iter().any(|one| text.to_lowercase().contains(one))
}

/// The words and figures of the explanation, without the names.
fn explained(objects: &[Value]) -> Vec<String> {
    let bundle = Bundle::of_files(objects.to_vec());
    let now = Instant(flyball_api::time::Time::parse(NOW).unwrap().millis());
    let situation = bundle.situation(None, now, Controller::default(), Memory::Unknown);
    let text = json!(Explanation::with_pods(&situation.unwrap())).to_string();
    let is_new = |word: &str| {
        let rest = word.strip_prefix(['x', 'X']);
        rest.is_some_and(|rest| rest.starts_with(|letter: char| letter.is_ascii_digit()))
    };
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    let words = words.filter(|word| !is_marked(word) && !is_new(word) && *word != "example");
    words.map(str::to_owned).collect()
}

#[test]
fn a_bundle_has_no_other_fields_and_the_same_explanation_also_without_its_names() {
    for seed in 0..CLUSTERS {
        let objects = cluster(&mut Random(seed));
        let expected = explained(&objects);
        let mut shared = objects;
        for object in &mut shared {
            add_fields(object, "");
        }
        let mut shared = share(&shared);
        assert!(
            !json!(shared).to_string().contains("private"),
            "seed {seed}"
        );
        assert_eq!(explained(&shared), expected, "seed {seed}");
        redact(&mut shared);
        let text = json!(shared).to_string();
        assert!(!is_marked(&text), "seed {seed}: {text}");
        assert_eq!(explained(&shared), expected, "seed {seed}");
    }
}

#[test]
fn no_marker_is_left_in_any_text() {
    for seed in 0..CLUSTERS {
        let random = &mut Random(seed);
        let mut objects = cluster(random);
        for object in &mut objects {
            add_markers(object, random);
        }
        let mut objects = share(&objects);
        redact(&mut objects);
        let text = json!(objects).to_string();
        assert!(!is_marked(&text), "seed {seed}: {text}");
    }
}

fn share_one(object: Value) -> Value {
    share(&[object]).remove(0)
}

fn pod() -> Value {
    json!({
        "apiVersion": "v1", "kind": "Pod",
        "metadata": {
            "name": "checkout-7b9d-0", "namespace": "acme", "labels": {"app": "checkout", "acme.example/team": "payments"},
            "annotations": {"token": "s3cret"}, "managedFields": [],
        },
        "spec": {"nodeName": "ip-10-0-0-1", "containers": [{
            "name": "app", "image": "registry.acme.example/checkout:1", "args": ["--password=s3cret"], "env": [{"name": "KEY", "value": "s3cret"}],
            "resources": {"requests": {"cpu": "250m"}},
            "readinessProbe": {"httpGet": {"httpHeaders": [{"name": "Authorization", "value": "s3cret"}]}, "periodSeconds": 5},
        }]},
        "status": {"phase": "Running", "podIP": "10.0.0.7"},
    })
}

#[test]
fn nothing_is_shared_that_does_not_decide_about_replicas() {
    assert_eq!(
        share_one(json!({"kind": "List", "selector": "app=checkout", "items": [pod()]}))["items"]
            [0],
        json!({
            "apiVersion": "v1", "kind": "Pod",
            "metadata": {
                "name": "checkout-7b9d-0", "namespace": "acme",
                "labels": {"app": "checkout"},
            },
            "spec": {"containers": [{
                "name": "app", "resources": {"requests": {"cpu": "250m"}}, "readinessProbe": {"periodSeconds": 5},
            }]},
            "status": {"phase": "Running"},
        })
    );
}

#[test]
fn a_label_stays_only_if_a_selector_uses_it_or_it_names_a_revision() {
    let labels =
        json!({"a": "1", "b": "1", "c": "1", "d": "1", "customer": "1", "pod-template-hash": "1"});
    let template = json!({"metadata": {"labels": labels}});
    let expression = json!({"matchExpressions": [{"key": "b", "operator": "Exists"}]});

    let shared = share(&[
        json!({"kind": "Pod", "metadata": {"labels": labels}}),
        json!({"kind": "Deployment", "spec": {"selector": {"matchLabels": {"a": "1"}}, "template": template}}),
        json!({"kind": "PodDisruptionBudget", "spec": {"selector": expression}}),
        json!({"kind": "Scale", "status": {"selector": "c in (1,2),!d"}}),
    ]);

    let kept = json!({"a": "1", "b": "1", "c": "1", "d": "1", "pod-template-hash": "1"});
    assert_eq!(shared[0]["metadata"]["labels"], kept);
    assert_eq!(shared[1]["spec"]["template"]["metadata"]["labels"], kept);
}

#[test]
fn pods_of_an_earlier_template_are_still_told_apart_without_their_version() {
    use flyball_api::pod::running::RunningPods;

    let metadata =
        |version: &str| json!({"name": "web", "labels": {"app": "web", "version": version}});
    let pod = |version: &str| json!({"kind": "Pod", "metadata": metadata(version), "status": {"phase": "Running"}});
    let spec = json!({"selector": {"matchLabels": {"app": "web"}}, "template": {"metadata": metadata("private-2")}});
    let workload = json!({"kind": "Deployment", "spec": spec});

    for (versions, has_own_pod) in [
        (["private-1"; 2], false),
        (["private-1", "private-2"], true),
    ] {
        let [one, other] = versions.map(pod);
        let shared = share(&[workload.clone(), one, other]);

        let usual = RunningPods::new(&shared[1..]).usual(&shared[0]);
        assert_eq!(usual.is_some(), has_own_pod);
        assert!(!json!(shared).to_string().contains("private"));
    }
}

#[test]
fn the_same_word_gets_the_same_name_everywhere() {
    let hpa = json!({
        "kind": "HorizontalPodAutoscaler", "metadata": {"name": "checkout"},
        "status": {"conditions": [{"message": "New size: 3; reason: checkout 471100 above target"}]},
    });
    let scale = json!({"kind": "Scale", "status": {"selector": "app,acme.example/team"}});
    let mut objects = share(&[pod(), hpa, scale]);
    redact(&mut objects);
    let text = serde_json::to_string(&objects).unwrap();
    for word in ["checkout", "acme", "payments", "team", "471100"] {
        assert!(!text.contains(word), "{word} in {text}");
    }
    let name = objects[1]["metadata"]["name"].as_str().unwrap();
    assert_eq!(objects[0]["metadata"]["labels"]["app"], name);
    let pod = objects[0]["metadata"]["name"].as_str().unwrap();
    assert!(pod.starts_with(&format!("{name}-")), "{pod}");
    let message = &objects[1]["status"]["conditions"][0]["message"];
    let message = message.as_str().unwrap();
    assert!(message.starts_with(&format!("New size: 3; reason: {name} x")));
    assert!(message.ends_with(" above target"), "{message}");
    assert_eq!(
        objects[0]["spec"]["containers"][0]["resources"]["requests"]["cpu"],
        "250m"
    );
}

#[test]
fn the_reason_why_keda_refuses_a_trigger_stays_without_its_message() {
    let ready = json!({"type": "Ready", "reason": "ScaledObjectCheckFailed", "message": "amqp://a:secret@b"});

    let shared =
        share_one(json!({"kind": "ScaledObject", "status": {"conditions": [ready]}})).to_string();

    assert!(
        shared.contains("CheckFailed") && !shared.contains("secret"),
        "{shared}"
    );
}

#[test]
fn the_kind_of_a_metric_is_shared_and_follows_its_new_name() {
    use flyball_api::metric_kind::kind::{METRIC_KIND, MetricKind};

    let mut objects = [share_one(json!({
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"annotations": {METRIC_KIND: "acme_orders=backlog"}},
        "spec": {"metrics": [{"external": {"metric": {"name": "acme_orders"}}}]},
    }))];
    redact(&mut objects);

    let [hpa] = objects;
    assert!(!hpa.to_string().contains("acme"), "{hpa}");
    assert_eq!(
        MetricKind::of(&hpa["spec"]["metrics"][0], &hpa),
        MetricKind::Backlog,
        "{hpa}"
    );
}

#[test]
fn a_limit_range_keeps_its_amounts_also_without_its_name() {
    let limits = json!([{"type": "Container", "default": {"cpu": "600m"}, "defaultRequest": {"memory": "1Gi"}, "max": {"cpu": "2"}}]);
    let range = json!({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "private"}, "spec": {"limits": limits}});
    let collected = json!({"kind": COLLECTED, "metadata": {"name": "web"}});
    let hpa = json!({"kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"}});

    let mut bundle = [collected, hpa, share_one(range)];
    redact(&mut bundle);
    let text = json!({"kind": "List", "items": bundle}).to_string();
    let objects = flyball_manifest::objects::Contents::read("", text.as_bytes()).objects;
    let manifests = manifests_of_bundle(objects, &mut Vec::new());

    assert!(!text.contains("private"), "{text}");
    assert_eq!(manifests[0].value["spec"]["limits"], limits);
}

#[test]
fn a_workload_keeps_its_revision_and_its_strategy_also_without_its_name() {
    let annotations = json!({"deployment.kubernetes.io/revision": "12"});
    let strategy =
        json!({"type": "RollingUpdate", "rollingUpdate": {"maxSurge": "50%", "maxUnavailable": 0}});
    let metadata = json!({"name": "private", "annotations": annotations});

    let mut bundle = [share_one(
        json!({"kind": "Deployment", "metadata": metadata, "spec": {"strategy": strategy}}),
    )];
    redact(&mut bundle);

    assert_eq!(bundle[0]["metadata"]["annotations"], annotations);
    assert_eq!(bundle[0]["spec"]["strategy"], strategy);
}
