//! Which lower minimum `tune` suggests for a week of CPU usage, and when it writes that.

use flyball_e2e::repository::Repository;
use serde_json::{Value, json};

use super::{advice, export, manifests, printed, simulated, wave};

const WEEK: u32 = 7 * 86_400;
const FILES: &str = "web.yaml --load cpu.csv";
const LOAD: &str = "web.yaml --load cpu.csv --lower-minimum";

/// Twelve pods of 500m.
fn idle_service() -> String {
    let resources = json!({"requests": {"cpu": "500m", "memory": "8Gi"}});
    manifests(&resources, 30, &json!({"minReplicas": 12}))
}

fn daily_wave(second: u32) -> f64 {
    0.5 + 0.5 * wave(second, 86_400)
}

fn with_week(web: &str, cores: fn(u32) -> f64) -> Repository {
    let load = export("cpu (cores)", WEEK, 60, cores);
    Repository::new(&[("web.yaml", web), ("cpu.csv", &load)])
}

fn with_budget(min_available: i32) -> String {
    let spec = json!({"minAvailable": min_available, "selector": {"matchLabels": {"app": "web"}}});
    let budget = json!({"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "web"}, "spec": spec});
    format!("{}---\n{budget}\n", idle_service())
}

fn in_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn only_its_own_flag_writes_the_minimum_and_simulate_confirms_the_saving() {
    let repository = with_week(&idle_service(), daily_wave);
    let suggested = advice(&repository, LOAD);
    assert_eq!(suggested["sizes"]["minimum"]["to"], 6, "{suggested:#}");
    assert_eq!(suggested["sizes"]["request"], Value::Null);

    let pod_seconds = || {
        simulated(&repository, FILES)["pod_seconds"]
            .as_i64()
            .unwrap()
    };
    let before = pod_seconds();
    repository.flyball(&format!("tune {FILES} --write"));
    assert_eq!(pod_seconds(), before);

    printed(&repository, &format!("tune {LOAD} --write"));
    assert!((2 * pod_seconds() - before).abs() < before / 100);

    let both = repository.flyball(&format!("tune {LOAD} --write --resize"));
    assert_eq!(both.code, 2, "{both:?}");
}

#[test]
fn even_a_slight_overload_with_twice_the_load_is_named() {
    let one_burst = |second| {
        if (400_000..400_600).contains(&second) {
            2.2
        } else {
            0.5
        }
    };
    let text = printed(
        &with_week(&idle_service(), one_burst),
        &format!("tune {LOAD}"),
    );

    let text = in_one_line(&text);
    assert!(
        text.contains("With twice the load, the busiest pod is above its request for"),
        "{text}"
    );
}

#[test]
fn a_line_names_the_rule_that_prevents_a_saving() {
    let idle = idle_service();
    let stateful = idle.replace("Deployment", "StatefulSet");
    let other_budget = with_budget(1)
        .replace(&idle, "")
        .replace(r#"{"name":"web"}"#, r#"{"name":"all"}"#);
    let two_budgets = with_budget(2) + &other_budget;

    for (web, seconds, step, expected) in [
        (&idle, WEEK, 300, "at least every minute"),
        (&idle, WEEK / 7, 60, "a week of CPU usage"),
        (&stateful, WEEK, 60, "StatefulSet"),
        (&with_budget(11), WEEK, 60, "pods, the PodDisruptionBudget"),
        (
            &two_budgets,
            WEEK,
            60,
            "already today 2 PodDisruptionBudgets",
        ),
    ] {
        let load = export("cpu (cores)", seconds, step, daily_wave);
        let repository = Repository::new(&[("web.yaml", web), ("cpu.csv", &load)]);

        let text = in_one_line(&printed(&repository, &format!("tune {LOAD}")));
        let (_, why) = text.split_once("The minimum stays, because").expect(&text);
        assert!(why.contains(expected), "{text}");
    }
}

#[test]
fn resize_writes_all_values_of_the_one_result() {
    let repository = with_week(&idle_service(), daily_wave);
    let sizes = advice(&repository, FILES)["sizes"].take();
    assert!(
        sizes["checks"]
            .to_string()
            .contains("the memory of busier pods"),
        "{sizes:#}"
    );

    printed(&repository, &format!("tune {FILES} --write --resize"));
    let written = repository.read("web.yaml");
    for part in [
        r#""minReplicas": 6"#,
        r#""maxReplicas": 100"#,
        r#""cpu": "340m""#,
    ] {
        assert!(written.contains(part), "{part}\n{written}");
    }
}

#[test]
fn a_multiplied_week_gets_no_minimum_and_the_way_that_it_names_does() {
    let repository = with_week(&idle_service(), daily_wave);

    let out = printed(&repository, &format!("tune {FILES} --load-factor 1.2"));
    assert!(
        in_one_line(&out).contains("--load-factor has multiplied"),
        "{out}"
    );

    let suggested = advice(&repository, &format!("{LOAD} --load x1.2"));
    assert_eq!(suggested["sizes"]["minimum"]["to"], 6, "{suggested:#}");
}
