//! Which source, series and namespace a value comes from, and that trouble in one of them stays there.

use super::*;

/// A source whose query `load` has these further fields.
fn query_with(name: &str, server: &str, mut metric: Json) -> Json {
    metric["name"] = json!("load");
    metric["query"] = json!("load");
    source(
        name,
        &json!({"prometheus": server, "periodSeconds": 3, "metrics": [metric]}),
    )
}

/// The source `a` has `absentAsZero` and other pods. The source `b` asks the returned server.
fn two_queries(fields_of_b: Json) -> (Scene, Scripted) {
    let server = Scripted::default();
    let mut settings = Settings::default();
    let client = Prometheus::through(server.transport(), "", Clock::starting_at(0));
    settings.servers.insert("other".to_owned(), client);

    let sources = [
        query_with("a", "main", json!({"absentAsZero": true})),
        query_with("b", "other", fields_of_b),
    ];
    let scene = Scene::with(settings, &sources);
    scene.result(&[(json!({"pod": "api-0"}), "1")]);
    (scene, server)
}

impl Scene {
    fn reasons(&self) -> Vec<String> {
        let catalog = lock(&self.sources.shared.catalog);
        let problems = catalog
            .all()
            .flat_map(|entry| status::status(entry, self.clock.now_ms()).problems);
        problems.map(|problem| problem.reason).collect()
    }
}

#[tokio::test(start_paused = true)]
async fn absent_as_zero_does_not_reach_the_pods_of_another_query() {
    let (scene, other) = two_queries(json!({}));
    other.refuse(QUERY);
    assert!(!scene.pods("").await.contains("=0"));

    other.serve(QUERY, vector(&[(json!({"pod": "web-0"}), "7")]));
    scene.wait(4).await;
    assert_eq!(scene.pods("").await, "web-0=7000");
    assert_eq!(scene.reasons(), [] as [&str; 0]);

    scene.result(&[(json!({"pod": "web-0"}), "1")]);
    scene.wait(7).await;
    assert_eq!(scene.pods("").await, "web-0=1000 web-1=0");
    assert_eq!(scene.reasons(), ["Overlap"]);
}

#[tokio::test(start_paused = true)]
async fn the_pods_of_a_failed_query_do_not_become_zero() {
    let (scene, other) = two_queries(json!({}));
    scene.result(&[(json!({"pod": "web-0"}), "1")]);
    other.serve(QUERY, vector(&[(json!({"pod": "web-1"}), "7")]));
    assert_eq!(scene.pods("").await, "web-0=1000 web-1=7000");

    other.refuse(QUERY);
    scene.wait(60).await;
    assert_eq!(scene.pods("").await, "web-0=1000");
}

#[tokio::test(start_paused = true)]
async fn a_failed_query_keeps_only_its_own_series_from_later_sources() {
    let (scene, other) = two_queries(json!({}));
    let rows = ["shared", "own"].map(|queue| (json!({"queue": queue}), "1"));
    scene.result(&rows[..1]);
    other.serve(QUERY, vector(&rows));
    scene.wait(4).await;
    scene.prometheus.refuse(QUERY);
    scene.wait(60).await;

    for (selector, has_value) in [("queue=shared", false), ("queue=own", true)] {
        let series = Selector::parse(selector).unwrap();
        let request = Request {
            namespace: "shop",
            subject: Subject::External,
            metric: "load",
            series,
        };
        assert_eq!(
            scene
                .sources
                .total(&request, KeptValues::Used)
                .await
                .unwrap()
                .is_ok(),
            has_value
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_query_does_not_take_the_pods_that_a_source_scrapes() {
    let scraped = json!({"pods": {"selector": {}, "port": 80}, "metrics": [{"name": "load", "gauge": "load"}]});
    let scene = Scene::start(&[
        query_with(
            "a",
            "main",
            json!({"absentAsZero": true, "forSelector": ""}),
        ),
        source("b", &scraped),
    ]);
    scene.result(&[(json!({"pod": "api-0"}), "1")]);
    assert_eq!(scene.pods("").await, Trouble::NoPods.to_string());
}

#[tokio::test(start_paused = true)]
async fn a_selector_needs_its_label_in_the_result_or_a_metric_that_is_made_for_it() {
    let (scene, other) = two_queries(json!({"forSelector": "verb = GET"}));
    other.serve(QUERY, vector(&[(json!({"pod": "web-0"}), "7")]));
    assert_eq!(scene.pods("verb=GET").await, "web-0=7000");
    assert!(scene.pods("verb=PUT").await.contains("add verb to its `by"));
}

#[tokio::test(start_paused = true)]
async fn a_source_can_drop_its_last_value_as_soon_as_a_query_fails() {
    for keeps in [true, false] {
        let scene = Scene::start(&[query_with("a", "main", json!({"keepLastValue": keeps}))]);
        scene.result(&[(json!({"pod": "web-0"}), "7")]);
        assert_eq!(scene.pods("").await, "web-0=7000");

        scene.prometheus.answer(QUERY, 503, json!("not ready"));
        scene.wait(16).await;
        assert_eq!(scene.pods("").await == "web-0=7000", keeps);
    }
}

#[tokio::test(start_paused = true)]
async fn the_case_of_an_external_metric_is_ignored() {
    let mut source = query_with("a", "main", json!({}));
    source["spec"]["metrics"][0]["name"] = json!("Load");
    let scene = Scene::start(&[source]);
    scene.result(&[(json!({}), "7")]);

    let request = Request {
        namespace: "shop",
        subject: Subject::External,
        metric: "load",
        series: Selector::everything(),
    };
    assert_eq!(
        scene
            .sources
            .total(&request, KeptValues::Used)
            .await
            .unwrap()
            .unwrap()
            .milli,
        7000
    );
    assert!(
        scene
            .sources
            .pods("shop", "load", &request.series, &request.series)
            .await
            .is_none()
    );
}

#[tokio::test(start_paused = true)]
async fn nan_is_zero_if_the_source_says_so() {
    for (field, expected) in [
        ("nanAsZero", "web-0=0"),
        ("absentAsZero", "web-0=0 web-1=0"),
    ] {
        let scene = Scene::start(&[query_with("a", "main", json!({field: true}))]);
        scene.result(&[(json!({"pod": "web-0"}), "NaN")]);
        assert_eq!(scene.pods("").await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn absent_as_zero_waits_ten_minutes_for_a_request_to_end_also_after_a_restart() {
    let latency = |number| vector(&[(json!({"pod": "web-0"}), number)]);

    // If the first result is NaN, the second answer is about the past.
    for answers in [["90", "NaN"], ["NaN", "90"]] {
        let scene = Scene::start(&[query_with("a", "main", json!({"absentAsZero": true}))]);
        let answers = answers.map(|number| Answer::Reply(200, latency(number).to_string()));
        scene.prometheus.serve(QUERY, latency("NaN"));
        scene.prometheus.first(QUERY, answers);

        scene.wait(590).await;
        assert_eq!(scene.pods("").await, "web-1=0");
        assert_eq!(scene.reasons(), ["NotANumber"]);

        scene.wait(20).await;
        assert_eq!(scene.pods("").await, "web-0=0 web-1=0");
    }
}

#[tokio::test(start_paused = true)]
async fn an_invalid_for_selector_affects_no_other_query() {
    let mut source = query("");
    source["spec"]["metrics"] = json!([{"name": "new", "query": "new", "forSelector": "a in"}, {"name": "load", "query": "load"}]);
    let scene = Scene::start(&[source]);
    scene.result(&[(json!({}), "5")]);

    assert_eq!(scene.total().await, "=5000");
    assert_eq!(scene.reasons(), ["Invalid"]);
}

#[tokio::test(start_paused = true)]
async fn an_object_gets_the_series_with_its_name_and_only_in_the_namespace_of_the_source() {
    let object = json!({"object": {"resource": "services", "label": "service"}});
    let scene = Scene::start(&[query_with("a", "main", object)]);
    scene.result(&[
        (json!({"service": "web"}), "1"),
        (json!({"service": "api"}), "2"),
    ]);

    for (namespace, resource, name, expected) in [
        ("shop", "services", "api", "=2000"),
        (
            "shop",
            "services",
            "db",
            "the result of the query has no such series",
        ),
        ("shop", "deployments.apps", "api", "not served"),
        ("bank", "services", "api", "not served"),
    ] {
        let subject = Subject::Object {
            resource: resource.to_owned(),
            name,
        };
        let request = Request {
            namespace,
            subject,
            metric: "load",
            series: Selector::everything(),
        };
        let total = scene.sources.total(&request, KeptValues::Used).await;
        let found = text(total.map(|total| total.map(|total| vec![total])));
        assert!(found.starts_with(expected), "{request:?}: {found}");
    }
    assert_eq!(scene.pods("").await, "not served");
}

#[tokio::test(start_paused = true)]
async fn a_source_chooses_its_confinement_among_what_the_operator_allows() {
    for (is_unconfined, field, value, sent, reason) in [
        (true, "confined", json!(null), "query=load&", "Unconfined"),
        (true, "confined", json!(false), "query=load&", ""),
        (true, "confined", json!(true), "shop", ""),
        (false, "confined", json!(false), "", "Invalid"),
        (false, "namespaceLabel", json!("exported"), "exported", ""),
        (false, "namespaceLabel", json!("job"), "", "Invalid"),
    ] {
        let mut settings = Settings::default();
        settings
            .unconfined
            .extend(is_unconfined.then(|| "shop".to_owned()));
        settings
            .other_namespace_labels
            .insert("exported".to_owned());
        let mut source = query("load");
        source["spec"][field] = value;

        let scene = Scene::with(settings, &[source]);
        scene.result(&[(json!({}), "1")]);
        scene.wait(1).await;

        let requests = scene.prometheus.requests().concat();
        assert!(requests.contains(sent), "{requests}");
        assert_eq!(requests.is_empty(), sent.is_empty());
        assert_eq!(scene.reasons().concat(), reason);
    }
}

#[tokio::test(start_paused = true)]
async fn an_edit_that_adds_an_invalid_query_leaves_the_others_with_their_values() {
    let scene = Scene::start(&[query("load")]);
    scene.result(&[(json!({}), "5")]);
    scene.wait(1).await;

    let mut edited = query("load");
    edited["metadata"]["generation"] = json!(2);
    edited["spec"]["metrics"] =
        json!([{"name": "new", "query": "sum(a"}, {"name": "load", "query": "load"}]);
    scene.prometheus.first(QUERY, [Answer::Silent]);
    scene.api.send(SOURCES, "MODIFIED", &edited);

    for seconds in [1, 60] {
        scene.wait(seconds).await;
        assert_eq!(scene.total().await, "=5000");
        assert_eq!(scene.reasons(), ["Invalid"]);
    }
    assert_eq!(scene.sources.not_ready().get(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_slow_query_delays_no_other() {
    let mut source = query("");
    source["spec"]["metrics"] =
        json!([{"name": "slow", "query": "slow"}, {"name": "load", "query": "load"}]);
    let scene = Scene::start(&[source]);
    scene.prometheus.first(QUERY, [Answer::Silent]);

    for number in ["1", "2"] {
        scene.result(&[(json!({}), number)]);
        scene.wait(4).await;
        assert_eq!(scene.total().await, format!("={number}000"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_replica_gets_ready_without_one_of_its_namespaces_but_not_without_all() {
    for (namespaces, is_ready) in [(["shop", "gone"], true), (["lost", "gone"], false)] {
        let settings = Settings {
            namespaces: namespaces.map(str::to_owned).into(),
            ..Settings::default()
        };
        let scene = Scene::with(settings, &[query("load")]);
        scene.wait(61).await;
        assert_eq!(scene.sources.is_ready(), is_ready);
        assert!(!scene.sources.is_listed("gone"));
    }
}
