//! All commands see the same pod, however it gets its resources. `e2e` tries the same forms with `backtest` and the test cluster.

use flyball_e2e::pod_forms::{PodForm, READ_AT, Scaling, as_list, pod_forms};
use flyball_e2e::repository::Repository;
use flyball_testkit::{Dice, cases};
use serde_json::{Value, json};

use super::{MAXIMUM, advice, export, first_json, manifests, number, printed, wave};

const SEED: u64 = 1;
const SETTLED: Scaling = Scaling {
    max: 20,
    target: 70,
    replicas: 4,
    used: 350,
};

fn saved(objects: &[Value]) -> Repository {
    Repository::new(&[("web.json", &as_list(objects))])
}

/// The highest and the last replica count.
fn replicas(repository: &Repository, arguments: &str) -> [usize; 2] {
    let run = first_json(repository, &format!("simulate web.json {arguments}"));
    ["max_replicas", "final_replicas"]
        .map(|key| number(&run["autoscalers"][0]["figures"][key]) as usize)
}

fn explained(repository: &Repository) -> String {
    let text = printed(repository, &format!("explain -f web.json --at {READ_AT}"));
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Its limit is ten times its request.
fn random_form(dice: &mut Dice) -> (PodForm, usize) {
    let request = 100 * (1 + dice.below(20));
    (
        dice.pick(&pod_forms(request, 10 * request)).clone(),
        request,
    )
}

#[test]
fn each_form_of_a_pod_gets_the_same_answer_from_each_command() {
    for form in pod_forms(500, 500) {
        let name = form.name;
        let least_input = |scaling| {
            saved(&if form.is_mutated {
                form.dump(scaling)
            } else {
                form.manifests(scaling)
            })
        };

        let settled = least_input(SETTLED);
        assert_eq!(replicas(&settled, "--load x3"), [11, 11], "{name}");

        let notes = settled.flyball("simulate web.json --load x1").error;
        assert_eq!(
            notes.contains("differ from the template"),
            form.is_mutated,
            "{name}: {notes}"
        );

        let tuned = advice(
            &least_input(Scaling { max: 5, ..SETTLED }),
            "web.json --load x3",
        );
        assert_eq!(tuned["set"][MAXIMUM], 12, "{name}");

        let findings = least_input(Scaling {
            target: 95,
            ..SETTLED
        })
        .flyball("lint web.json")
        .out;
        assert!(
            findings.contains("tolerance-reaches-limit") && !findings.contains("request-missing"),
            "{name}: {findings}"
        );

        for (used, phrase) in [(350, "No symptom found"), (500, "CPU limit")] {
            let text = explained(&saved(&form.dump(Scaling { used, ..SETTLED })));
            assert!(
                text.contains(&format!("CPU is at {}%", used / 5)) && text.contains(phrase),
                "{name}: {text}"
            );
        }
    }
}

#[test]
fn a_settled_workload_keeps_its_replicas_with_the_same_load() {
    for case in 0..cases(100) {
        let mut dice = Dice::new(SEED, case);
        let (form, request) = random_form(&mut dice);
        let target = 30 + dice.below(120);
        let scaling = Scaling {
            max: 40,
            target,
            replicas: 1 + dice.below(30),
            used: request * target * (95 + dice.below(12)) / 10_000,
        };

        let found = replicas(&saved(&form.dump(scaling)), "--load x1");
        assert_eq!(
            found, [scaling.replicas; 2],
            "seed {SEED}, case {case}: {} {scaling:?}",
            form.name
        );
    }
}

#[test]
fn a_metric_of_one_container_is_not_spread_over_its_sidecar() {
    for form in pod_forms(500, 5000)
        .iter()
        .filter(|it| it.divided(1).len() > 1)
    {
        let metric = |container: &str, field: &str, value: Value| json!({"type": "ContainerResource", "containerResource": {"name": "cpu", "container": container, field: value}});
        let target = |container| {
            metric(
                container,
                "target",
                json!({"type": "Utilization", "averageUtilization": 70}),
            )
        };
        let current =
            |(container, used)| metric(container, "current", json!({"averageValue": used}));

        for count in [1, 2] {
            let mut objects = form.dump(SETTLED);
            objects[0]["spec"]["metrics"] = json!(["app", "proxy"].map(target)[..count]);
            objects[0]["status"]["currentMetrics"] =
                json!([("app", "210m"), ("proxy", "20m")].map(current)[..count]);
            let repository = saved(&objects);

            repository.write(
                "hpa.csv",
                "seconds,cpu_percent,replicas\n0,68,4\n300,68,4\n600,68,4\n",
            );

            for (flags, expected) in [("x1", 4), ("hpa.csv", 4), ("x1 --set request=150m", 8)] {
                let found = replicas(&repository, &format!("--load {flags}"));
                assert_eq!(found, [expected; 2], "{} {count} {flags}", form.name);
            }
        }
    }
}

#[test]
fn tune_and_explain_advise_one_maximum_and_then_accept_it() {
    for case in 0..cases(60) {
        let mut dice = Dice::new(SEED, case);
        let (form, request) = random_form(&mut dice);
        let max = 2 + dice.below(12);
        let target = 30 + dice.below(60);
        let used = request * target * (120 + dice.below(250)) / 10_000;
        let stuck = Scaling {
            max,
            target,
            replicas: max,
            used,
        };
        println!(
            "seed {SEED}, case {case}: {} {request} {stuck:?}",
            form.name
        );

        let before = saved(&form.dump(stuck));
        let advised = number(&advice(&before, "web.json --load x1")["set"][MAXIMUM]) as usize;
        let text = explained(&before);
        assert!(
            text.contains(&format!(r#""maxReplicas":{advised}}}"#)),
            "{advised}: {text}"
        );

        let [_, replicas] = replicas(&before, &format!("--load x1 --set max={advised}"));
        let after = saved(&form.dump(Scaling {
            max: advised,
            target,
            replicas,
            used: used * max / replicas,
        }));
        let text = explained(&after);
        assert!(
            text.contains("stays at") && !text.contains("but maxReplicas"),
            "{text}"
        );
        assert_eq!(
            advice(&after, "web.json --load x1")["set"][MAXIMUM],
            Value::Null
        );
    }
}

#[test]
fn no_request_is_suggested_that_admission_would_overwrite() {
    let load = export("cpu (cores)", 86_400, 600, |second| {
        0.05 + 0.05 * wave(second, 86_400)
    });

    for form in pod_forms(2000, 4000).iter().filter(|it| it.is_mutated) {
        let repository = saved(&form.dump(SETTLED));
        repository.write("cpu.csv", &load);

        let advice = advice(&repository, "web.json --load cpu.csv");
        if form.name == "resized" {
            assert!(
                advice["sizes"]["held"]
                    .to_string()
                    .contains("other requests than the manifest"),
                "{advice}"
            );
        } else {
            assert_eq!(advice["sizes"]["request"]["from"], "1200m", "{advice}");
        }
    }
}

#[test]
fn containers_share_the_load_as_their_usage_shows_or_else_as_a_note_says() {
    let resources = json!({"requests": {"cpu": "200m"}, "limits": {"cpu": "200m"}});
    let web = manifests(&resources, 0, &json!({}));
    let mut objects: Vec<Value> = web
        .split("---")
        .map(|it| serde_json::from_str(it).unwrap())
        .collect();
    let proxy =
        json!({"name": "proxy", "image": "proxy", "resources": {"requests": {"cpu": "100m"}}});
    objects[0]["spec"]["template"]["spec"]["containers"]
        .as_array_mut()
        .unwrap()
        .push(proxy);

    for (app, most, note) in [
        ("web", 2, "right now: app 96%"),
        ("other", 5, "requests: app 67%"),
    ] {
        let usage = json!({"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics", "metadata": {"name": "web-0", "labels": {"app": app}},
            "containers": [{"name": "app", "usage": {"cpu": "150m"}}, {"name": "proxy", "usage": {"cpu": "6m"}}]});
        let repository = saved(&[&objects[..], &[usage]].concat());

        assert_eq!(replicas(&repository, "--load 1")[0], most, "{app}");
        let notes = repository.flyball("simulate web.json --load 1").error;
        assert!(notes.contains(note), "{notes}");
    }
}
