//! The rules of prometheus-adapter. `cargo xtask suite adapter` compares them with the real one.

use flyball_manifest::adapter::AdapterConfig;
use futures::future::join_all;

use super::*;
use crate::metrics::rules::RuleSettings;

const SERIES: &str = "GET /api/v1/series";
const PLAIN: &str = "<<.Series>>{<<.LabelMatchers>>}";

/// One rule with this query for each of the series `load` and `jobs`, in both APIs.
fn config(query: &str) -> AdapterConfig {
    let rules = ["load", "jobs"].map(|series| json!({"seriesQuery": series, "resources": {"template": "<<.Resource>>"}, "metricsQuery": query}));
    let file = json!({"rules": rules, "externalRules": rules});
    AdapterConfig::read(file.to_string().as_bytes()).unwrap()
}

impl Scene {
    fn with_rules(series: &[&str]) -> Self {
        Self::with_rules_or_preview(series, false)
    }

    fn with_rules_or_preview(series: &[&str], is_preview: bool) -> Self {
        let scene = Self::start(&[]);
        scene.api.serve("GET /api", json!({"items": []}));
        scene.api.serve("GET /apis", json!({"items": []}));
        scene.list(series);

        let settings = RuleSettings {
            prometheus: scene.sources.shared.settings.servers["main"].clone(),
            relist_interval: Duration::from_mins(1),
            max_age: Duration::from_mins(10),
            accepts_partial_answers: false,
            is_preview,
        };
        scene.sources.start_rules(config(PLAIN), settings);
        scene
    }

    fn list(&self, names: &[&str]) {
        let series = |name| json!({"__name__": name, "namespace": "shop", "pod": "web-0"});
        let data: Json = names.iter().map(series).collect();
        self.prometheus
            .serve(SERIES, json!({"status": "success", "data": data}));
    }

    async fn by_rule(&self, subject: Subject<'_>, metric: &str) -> String {
        let request = Request {
            namespace: "shop",
            subject,
            metric,
            series: Selector::everything(),
        };

        match self
            .sources
            .by_rule(&request, &Selector::everything())
            .await
        {
            Ok(Some(found)) => {
                let values = found
                    .values
                    .iter()
                    .map(|one| format!("{}={} ", one.object, one.milli));
                let end = found.why_empty.as_ref().unwrap_or(&found.query);
                values.chain([end.replace('"', "'")]).collect()
            }
            Ok(None) => "none".to_owned(),
            Err(why) => why.to_string(),
        }
    }

    fn rule_problems(&self) -> Vec<String> {
        let problems = self.sources.rules().unwrap().problems().into_iter();
        problems
            .map(|one| format!("{}: {}", one.cause.as_str(), one.message))
            .collect()
    }

    async fn load(&self) -> String {
        self.by_rule(Subject::Pods, "load").await
    }
}

#[tokio::test(start_paused = true)]
async fn the_query_names_only_the_selected_pods_and_nothing_is_added_up() {
    let scene = Scene::with_rules(&["load"]);
    let of = |pod: &str, job: &str| json!({"pod": pod, "job": job});
    scene.result(&[
        (of("web-0", "a"), "3"),
        (of("web-0", "b"), "1.9999"),
        (of("other", "a"), "9"),
    ]);

    assert_eq!(
        scene.load().await,
        "web-0=1999 load{namespace='shop',pod=~'web-0|web-1'}"
    );
    assert_eq!(
        scene.by_rule(Subject::External, "load").await,
        "=3000 =1999 =9000 load{namespace='shop'}"
    );
}

#[tokio::test(start_paused = true)]
async fn only_nan_of_an_object_is_zero() {
    let scene = Scene::with_rules(&["load"]);

    for (number, of_pods) in [("NaN", "web-0=0 "), ("+Inf", "not a number")] {
        scene.result(&[(json!({"pod": "web-0"}), number)]);
        assert!(scene.load().await.contains(of_pods), "{number}");
        assert!(
            scene
                .by_rule(Subject::External, "load")
                .await
                .ends_with("not a number")
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_failed_query_is_an_error_with_its_rule_and_never_an_old_value() {
    let scene = Scene::with_rules(&["load"]);
    scene.result(&[(json!({"pod": "web-0"}), "3")]);
    assert!(scene.load().await.starts_with("web-0=3000"));

    scene.prometheus.hang(QUERY);
    let error = scene.load().await;
    assert!(
        error.starts_with("Flyball's rules[0] sent `load{"),
        "{error}"
    );
    assert!(error.contains("--pod-metrics-timeout"), "{error}");
}

#[tokio::test(start_paused = true)]
async fn a_new_series_is_served_after_the_next_listing_and_a_failed_listing_keeps_it() {
    let scene = Scene::with_rules(&[]);
    scene.result(&[(json!({"pod": "web-0"}), "3")]);
    assert_eq!(scene.load().await, "none");

    scene.list(&["load"]);
    scene.wait(61).await;
    assert!(scene.load().await.starts_with("web-0=3000"));

    scene.prometheus.answer(SERIES, 500, json!("down"));
    scene.api.answer("GET /apis", 500, json!("down"));
    scene.wait(600).await;
    assert!(scene.load().await.starts_with("web-0=3000"));
}

#[tokio::test(start_paused = true)]
async fn a_replica_is_ready_when_its_first_listing_times_out_and_only_rules_fail() {
    let scene = Scene::with_rules(&[]);
    scene.prometheus.hang(SERIES);
    scene.wait(59).await;
    assert!(!scene.sources.is_ready());

    scene.wait(2).await;
    assert!(scene.sources.is_ready());
    assert!(
        scene
            .load()
            .await
            .contains("can't list its series: the query timed out")
    );
    assert_eq!(scene.by_rule(Subject::Pods, "other").await, "none");
}

#[tokio::test(start_paused = true)]
async fn a_slow_rule_has_a_limit_and_delays_no_other() {
    let scene = Scene::with_rules(&["load", "jobs"]);
    scene.result(&[(json!({"pod": "web-0"}), "3")]);
    scene.wait(1).await;
    scene.prometheus.requests();
    scene.prometheus.first(QUERY, vec![Answer::Silent; 32]);

    let slow = join_all((0..300).map(|_| scene.load()));
    let other = async {
        scene.wait(1).await;
        assert_eq!(scene.prometheus.requests().len(), 32);

        let start = scene.clock.elapsed();
        assert!(
            scene
                .by_rule(Subject::Pods, "jobs")
                .await
                .starts_with("web-0=3000")
        );
        assert_eq!(scene.clock.elapsed(), start);
    };

    let (results, ()) = tokio::join!(slow, other);
    let refused = results
        .iter()
        .filter(|one| one.contains("256 requests wait"));
    assert_eq!(refused.count(), 300 - 256);
}

#[tokio::test(start_paused = true)]
async fn changed_rules_begin_with_the_last_listing() {
    let scene = Scene::with_rules(&["load"]);
    scene.result(&[(json!({"pod": "web-0"}), "3")]);
    scene.wait(1).await;

    scene.prometheus.answer(SERIES, 500, json!("down"));
    let rules = scene.sources.rules().unwrap();
    rules.replace(config(&format!("2 * {PLAIN}"))).await;
    assert!(scene.load().await.starts_with("web-0=3000 2 * load"));
}

#[tokio::test(start_paused = true)]
async fn a_long_query_is_posted() {
    let scene = Scene::with_rules(&["load"]);
    let long = format!("{PLAIN} # {}", "a".repeat(70_000));
    scene.sources.rules().unwrap().replace(config(&long)).await;

    let result = vector(&[(json!({"pod": "web-0"}), "3")]);
    scene.prometheus.serve("POST /api/v1/query", result);
    assert!(scene.load().await.starts_with("web-0=3000"));
}

#[tokio::test(start_paused = true)]
async fn an_empty_list_has_its_reason_without_the_values_of_labels() {
    let scene = Scene::with_rules(&["load"]);

    for (result, expected) in [
        (vec![], "its result is empty"),
        (
            vec![(json!({"team": "secret"}), "1")],
            "no label pod (its labels: team)",
        ),
        (
            vec![(json!({"pod": "secret"}), "1")],
            "only has other names in the label pod",
        ),
    ] {
        scene.result(&result);
        let why = scene.load().await;
        assert!(why.contains(expected) && !why.contains("secret"), "{why}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_does_not_wait_for_a_server_that_is_not_ready() {
    let scene = Scene::with_rules(&["load"]);
    scene.wait(1).await;
    scene.prometheus.requests();

    scene.prometheus.answer(QUERY, 503, json!("starting"));
    assert!(scene.load().await.contains("not ready"));
    assert_eq!(scene.prometheus.requests().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_partial_answer_is_an_error_that_names_the_flag() {
    let scene = Scene::with_rules(&["load"]);
    let mut answer = vector(&[(json!({"pod": "web-0"}), "3")]);
    answer["warnings"] = json!(["store {a} is down"]);

    scene.prometheus.serve(QUERY, answer);
    assert!(scene.load().await.contains("--adapter-partial-responses"));
}

#[tokio::test(start_paused = true)]
async fn problems_are_found_without_a_request_and_end_with_their_cause() {
    let scene = Scene::with_rules(&["load"]);
    scene.prometheus.answer(QUERY, 400, json!("parse error"));
    scene.wait(1).await;
    assert!(scene.rule_problems()[0].starts_with("rule: rules[0] has a metricsQuery that fails"));

    scene.prometheus.answer(SERIES, 503, json!("starting"));
    scene.wait(60).await;
    assert!(matches!(&scene.rule_problems()[..], [only] if only.starts_with("prometheus: ")));

    scene.list(&["load"]);
    scene.result(&[]);
    scene.wait(60).await;
    assert_eq!(scene.rule_problems(), [] as [&str; 0]);

    let rules = scene.sources.rules().unwrap();
    rules.refuse("a typo".to_owned());
    assert_eq!(
        scene.rule_problems(),
        ["rule: The changed rules are not in force: a typo"]
    );

    rules.replace(config(PLAIN)).await;
    assert_eq!(scene.rule_problems(), [] as [&str; 0]);
}

#[tokio::test(start_paused = true)]
async fn no_earlier_rule_answers_in_place_of_a_catch_all_that_fails() {
    let rules = ["load", "{a='b'}"].map(|series| json!({"seriesQuery": series, "resources": {"template": "<<.Resource>>"}, "metricsQuery": PLAIN}));
    let file = json!({"rules": rules}).to_string();

    for code in [400, 500, 503] {
        let scene = Scene::with_rules(&["load"]);
        scene.result(&[(json!({"pod": "web-0"}), "3")]);
        scene.wait(1).await;

        scene.prometheus.answer(SERIES, code, json!("no"));
        let config = AdapterConfig::read(file.as_bytes()).unwrap();
        scene.sources.rules().unwrap().replace(config).await;
        let answer = scene.load().await;
        assert!(
            answer.contains("rules[1] can't list its series"),
            "{code}: {answer}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn during_a_preview_the_rules_are_served_but_the_controller_does_not_read_them() {
    for is_preview in [true, false] {
        let scene = Scene::with_rules_or_preview(&["load"], is_preview);
        scene.result(&[(json!({"pod": "web-0"}), "3")]);
        scene.wait(1).await;
        let request = Request {
            namespace: "shop",
            subject: Subject::Pods,
            metric: "load",
            series: Selector::everything(),
        };

        let pods = Selector::everything();
        let own = scene.sources.by_rule_unless_preview(&request, &pods).await;

        assert_eq!(own.unwrap().is_none(), is_preview);
        assert!(scene.load().await.starts_with("web-0=3000"));
    }
}
