//! Requests as the page sends them, without a socket.

use std::fs;
use std::path::Path;

use axum::body::Body;
use axum::http::Request;
use axum::http::header::{HOST, ORIGIN};
use flyball_scenario::scenario::read::Document;
use http_body_util::BodyExt as _;
use tower::ServiceExt as _;

use super::*;

const RAMP: &str = include_str!("../../../../scenarios/article-ramp.yaml");

async fn send(request: Request<Body>) -> (StatusCode, Vec<u8>) {
    let response = router(Sights::default(), &Options::default())
        .oneshot(request)
        .await
        .unwrap();
    let status = response.status();
    let body = response.into_body().collect().await.unwrap();
    (status, body.to_bytes().to_vec())
}

async fn ask(path: &str, question: &Value) -> Value {
    let request = Request::post(path)
        .header(HOST, "127.0.0.1:4000")
        .header(ORIGIN, "http://127.0.0.1:4000")
        .header(CONTENT_TYPE, "application/json");
    let request = request.body(question.to_string().into()).unwrap();
    let (status, body) = send(request).await;
    assert_eq!(status, StatusCode::OK, "{}", String::from_utf8_lossy(&body));
    serde_json::from_slice(&body).unwrap()
}

/// The results that the article publishes, computed with the controls.
#[tokio::test]
async fn the_controls_give_the_figures_of_the_article() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/panel/figures.json");
    let published: Value = serde_json::from_slice(&fs::read(file).unwrap()).unwrap();
    for (name, case) in published.as_object().unwrap() {
        for profile in ["fraction", "upstream", "upstream-1.32"] {
            let mut changes = json!({"traffic": "ramp", "profile": profile});
            for (parameter, value) in case["parameters"].as_object().unwrap() {
                let (control, value) = match parameter.as_str() {
                    "count_missing" => (
                        "missing",
                        json!(if value == true { "count" } else { "ignore" }),
                    ),
                    other => (other, value.clone()),
                };
                changes[control] = value;
            }
            let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
            let figures = &answer["run"]["autoscalers"][0]["figures"];
            let expected = &case["expected"][profile];
            for (ours, theirs) in [
                ("seconds_above_target", "seconds_above_target"),
                ("peak_percent", "peak_utilization"),
                ("pod_seconds", "pod_seconds"),
                ("scaling_actions", "scaling_actions"),
                ("max_replicas", "max_replicas"),
                ("final_replicas", "final_replicas"),
            ] {
                assert_eq!(figures[ours], expected[theirs], "{name} {profile} {ours}");
            }
        }
    }
}

fn get(path: &str) -> axum::http::request::Builder {
    Request::get(path).header(HOST, "localhost:4000")
}

#[tokio::test]
async fn only_pages_of_this_server_are_accepted() {
    let foreign = [
        Request::get("/api/presets").header(HOST, "flyball.example:4000"),
        Request::get("/api/presets").header(HOST, "127.0.0.1.example"),
        Request::get("/api/presets"),
        get("/api/presets").header(ORIGIN, "http://flyball.example"),
        get("/api/presets").header(ORIGIN, "http://localhost:4001"),
        get("/api/presets").header(ORIGIN, "null"),
    ];
    for request in foreign {
        let request = request.body(Body::empty()).unwrap();
        let shown = format!("{request:?}");
        assert_eq!(send(request).await.0, StatusCode::FORBIDDEN, "{shown}");
    }
    for host in ["127.0.0.1:80", "localhost", "[::1]:4000", "[::1]"] {
        let request = Request::get("/").header(HOST, host).body(Body::empty());
        assert_eq!(send(request.unwrap()).await.0, StatusCode::OK, "{host}");
    }
}

#[tokio::test]
async fn the_page_may_only_load_its_own_files() {
    let request = get("/").body(Body::empty()).unwrap();
    let response = router(Sights::default(), &Options::default())
        .oneshot(request)
        .await
        .unwrap();
    let policy = response.headers()["content-security-policy"]
        .to_str()
        .unwrap();
    assert!(policy.starts_with("default-src 'none'; script-src 'self';"));
    assert!(!policy.contains("unsafe"));
}

#[tokio::test]
async fn a_request_above_the_limit_is_refused() {
    let request = Request::post("/api/simulate")
        .header(HOST, "localhost")
        .header(CONTENT_TYPE, "application/json")
        .body(" ".repeat(BODY_MAX + 1).into());
    assert_eq!(
        send(request.unwrap()).await.0,
        StatusCode::PAYLOAD_TOO_LARGE
    );
}

#[tokio::test]
async fn problems_have_their_places_in_the_changed_text() {
    let changes = json!({"tolerance": 0.2, "downWindow": 9000, "min": -1});
    let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
    let text: Vec<_> = answer["text"].as_str().unwrap().lines().collect();
    let problems = answer["problems"].as_array().unwrap();
    let marked = problems.iter().map(|problem| {
        let line = problem["line"].as_u64().unwrap() as usize;
        text[line - 1].trim()
    });
    assert_eq!(
        marked.collect::<Vec<_>>(),
        ["minReplicas: -1", "stabilizationWindowSeconds: 9000"]
    );
    assert!(answer["run"].is_null());
}

#[tokio::test]
async fn invalid_requests_are_reported_as_problems() {
    let loads = "a: 1\nload: {cpu: {csv: /etc/passwd}}\n";
    let with_series = |count: usize| {
        let mut scenario: Value = serde_saphyr::from_str(RAMP).unwrap();
        scenario["duration"] = "720h".into();
        scenario["workloads"][0]["load"]["external"] =
            (0..count).map(|number| (format!("m{number}"), 1)).collect();
        json!({"text": scenario.to_string()})
    };
    for (question, why) in [
        (with_series(10), "200 days of all loads"),
        (with_series(100), "the limit is 2000"),
        (json!({"text": ""}), "the file is empty"),
        (json!({"text": "a: [1"}), "unclosed bracket"),
        (json!({"text": loads}), "the web UI can't open files"),
        (
            json!({"text": RAMP, "changes": {"size": 3}}),
            "there is no control size",
        ),
        (
            json!({"text": RAMP, "changes": {"startup": "soon"}}),
            "is not a time",
        ),
        (
            json!({"text": RAMP, "changes": {"duration": 700_000}}),
            "more than 40320 syncs",
        ),
    ] {
        let answer = ask("/api/simulate", &question).await;
        let message = answer["problems"][0]["message"].as_str().unwrap();
        assert!(message.contains(why), "{message}");
    }
}

#[tokio::test]
async fn each_control_shows_the_value_that_it_has_set() {
    let policies = json!([{"type": "Pods", "value": 2, "periodSeconds": 60}]);
    let changes = json!({
        "traffic": "wave", "target": 60, "tolerance": 0.2, "startup": 90, "window": 60, "missing": "ignore",
        "profile": "fraction", "period": 30, "initialization": 60, "readiness": 10, "min": 2, "max": 50,
        "ownPeriod": 5, "upWindow": 30, "upTolerance": 0.05, "upSelect": "Min", "upPolicies": policies,
        "downWindow": 60, "downTolerance": 0.3, "downSelect": "Disabled", "downPolicies": policies,
        "replicas": 3, "request": 0.5, "shutdown": 5, "scrapeInterval": 15, "scrapeLag": 5, "duration": 900, "seed": 7,
    });
    let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
    assert_eq!(answer["problems"], json!([]));
    for (name, value) in changes.as_object().unwrap() {
        let control = &answer["controls"][name];
        assert_eq!(control["value"], *value, "{name}");
        assert_eq!(control["is_set"], true, "{name}");
    }
    let bare = json!({"behavior": null, "upWindow": null});
    let answer = ask(
        "/api/simulate",
        &json!({"text": answer["text"], "changes": bare}),
    )
    .await;
    assert_eq!(
        answer["run"]["autoscalers"][0]["has_behavior"],
        json!(false)
    );
}

/// The page shows the reason at the field.
#[tokio::test]
async fn a_control_with_a_value_that_is_not_allowed_says_why() {
    for (changes, control, why) in [
        (json!({"min": -3}), "min", "greater than or equal to"),
        (json!({"min": 9, "max": 5}), "max", "minReplicas"),
        (
            json!({"replicas": -1}),
            "replicas",
            "greater than or equal to",
        ),
        (json!({"target": 0}), "target", "greater than 0"),
        (json!({"downWindow": 9000}), "downWindow", "3600"),
    ] {
        let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
        let problem = &answer["controls"][control]["problem"];
        let problem = problem.as_str().unwrap_or_default();
        assert!(problem.contains(why), "{changes}: {problem}");
    }
}

/// The values for the slider "Scale-down window" with and without `behavior`.
#[tokio::test]
async fn the_scale_down_window_is_the_one_that_applies() {
    let own = json!({"scaleDown": {"stabilizationWindowSeconds": 600}});
    let longer = |changes: Value| async move {
        let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
        let text = answer["text"].as_str().unwrap().to_owned();
        (answer["controls"]["window"]["value"].clone(), text)
    };
    let (value, _) = longer(json!({"behavior": own})).await;
    assert_eq!(value, 600);
    for (changes, line) in [
        (
            json!({"behavior": own, "window": 60}),
            "stabilizationWindowSeconds: 60",
        ),
        (json!({"window": 60}), "downscaleStabilization: 1m"),
        (
            json!({"behavior": null, "window": 60}),
            "downscaleStabilization: 1m",
        ),
    ] {
        let (value, text) = longer(changes).await;
        assert_eq!(value, 60);
        assert!(text.contains(line), "{text}");
    }
}

#[tokio::test]
async fn a_deployment_and_its_autoscaler_can_be_pasted() {
    let document = Document::read(RAMP.as_bytes(), &|_| Err(String::new())).unwrap();
    let workload = &document.value()["workloads"][0];
    let deployment = &workload["deployment"];
    let hpa = &workload["hpa"];
    let list = json!({"apiVersion": "v1", "kind": "List", "items": [hpa, deployment]});
    for text in [format!("{deployment}\n---\n{hpa}\n"), list.to_string()] {
        let answer = ask("/api/simulate", &json!({"text": text})).await;
        assert_eq!(answer["problems"], json!([]));
        assert_eq!(answer["run"]["autoscalers"][0]["name"], "web");
    }
}

#[tokio::test]
async fn the_differences_of_two_runs_are_their_results_and_syncs() {
    let spike = json!({"traffic": "spike", "window": 0});
    let question = json!({"text": RAMP, "changes": spike, "other": {"traffic": "spike"}});
    let answer = ask("/api/simulate", &question).await;
    let [difference] = answer["differences"].as_array().unwrap().as_slice() else {
        panic!("there is one autoscaler");
    };
    assert_eq!(difference["figures"]["pod_seconds"], json!(-2400.0));
    let syncs: Vec<_> = difference["syncs"]
        .as_array()
        .unwrap()
        .iter()
        .filter_map(Value::as_i64)
        .collect();
    assert!(
        syncs.contains(&240) && syncs.contains(&540) && !syncs.contains(&120),
        "{syncs:?}"
    );
}

#[tokio::test]
async fn two_runs_with_different_targets_use_those_of_the_second() {
    let question = json!({"text": RAMP, "changes": {"target": 60}, "other": {}});
    let answer = ask("/api/simulate", &question).await;
    let found = &answer["run"]["autoscalers"][0];
    let seconds = found["utilization_percent"].as_array().unwrap();
    let above = seconds
        .iter()
        .filter(|percent| percent.as_f64() > Some(80.0));
    assert_eq!(
        json!(above.count()),
        found["figures"]["seconds_above_target"]
    );
    assert_eq!(found["target_percent"], json!(60.0));
}

#[tokio::test]
async fn a_decision_has_its_steps_and_a_run_its_table() {
    let question = json!({"text": RAMP, "autoscaler": 0, "at": 135});
    let shown = ask("/api/decision", &question).await;
    assert_eq!(
        shown["line"],
        json!("web 4 -> 5  CPU is at 90% (target 80%): above target")
    );
    assert_eq!(
        shown["steps"].as_array().unwrap().last().unwrap(),
        "decision: 4 -> 5"
    );

    for (form, expected) in [
        ("csv", "web,135,4,5,5,5,1.125,,4,4,\n"),
        ("hpa", "kind: HorizontalPodAutoscaler"),
    ] {
        let request = Request::post(format!("/api/export/{form}"))
            .header(HOST, "localhost")
            .header(CONTENT_TYPE, "application/json")
            .body(json!({"text": RAMP}).to_string().into());
        let (_, body) = send(request.unwrap()).await;
        let text = String::from_utf8(body).unwrap();
        assert!(text.contains(expected), "{text}");
    }
}

#[tokio::test]
async fn a_week_has_all_changes_and_some_of_the_other_syncs() {
    let changes = json!({"traffic": "wave", "duration": 600_000});
    let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
    let found = &answer["run"]["autoscalers"][0];
    let syncs = found["syncs"].as_array().unwrap();
    let actions = syncs
        .iter()
        .filter(|sync| sync["from"] != sync["to"])
        .count();
    assert_eq!(json!(actions), found["figures"]["scaling_actions"]);
    assert!(syncs.len() <= actions + 600, "{}", syncs.len());
    assert_eq!(answer["every"], json!(67));
}

/// The response to each movement of a slider must be small, even with a hundred pods and a sync
/// each three seconds.
#[tokio::test]
async fn a_response_for_a_hundred_pods_every_three_seconds_is_small() {
    let changes = json!({"ownPeriod": 3, "request": 0.05, "replicas": 60, "min": 40, "max": 120});
    let answer = ask("/api/simulate", &json!({"text": RAMP, "changes": changes})).await;
    assert!(answer["run"]["autoscalers"][0]["figures"]["max_replicas"].as_i64() >= Some(100));
    let bytes = answer.to_string().len();
    assert!(bytes <= 300_000, "{bytes} bytes");
}

#[tokio::test]
async fn only_a_request_with_the_token_gets_the_own_scenario() {
    const PASSWORD: &str = "made-up-password";
    let token = Token::generate().unwrap();

    let document = Document::read(RAMP.as_bytes(), &|_| Err(String::new())).unwrap();
    let mut scenario = document.value().clone();
    let pod = &mut scenario["workloads"][0]["deployment"]["spec"]["template"]["spec"];
    pod["containers"][0]["env"] = json!([{"name": "DB", "value": PASSWORD}]);

    let mut broken = scenario.clone();
    broken["duration"] = "long".into();

    for (scenario, shown, first, has_password) in [
        (&scenario, token.text(), "own", true),
        (&scenario, "another", "article-ramp", false),
        (&broken, token.text(), "own", true),
        (&broken, "another", "article-ramp", false),
    ] {
        let own = Some(Preset {
            name: "own".to_owned(),
            text: scenario.to_string(),
        });
        let options = Options {
            token: Some(token.clone()),
            ..Options::default()
        };
        let request = Request::get("/api/presets")
            .header(HOST, "localhost")
            .header("authorization", format!("Bearer {shown}"));

        let server = router(Sights { own, live: None }, &options);
        let response = server.oneshot(request.body(Body::empty()).unwrap()).await;
        let body = response.unwrap().into_body().collect().await.unwrap();
        let presets: Value = serde_json::from_slice(&body.to_bytes()).unwrap();

        assert_eq!(presets[0]["name"], first);
        assert_eq!(presets.to_string().contains(PASSWORD), has_password);
    }
}
