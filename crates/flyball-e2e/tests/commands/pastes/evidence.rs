//! Nothing that a text shows is dropped, and no step asks for what it has.

use super::{WEB, answer, check, explain};

const UNKNOWN: &str = "NAME REFERENCE TARGETS MINPODS MAXPODS REPLICAS AGE\nweb Deployment/web cpu: <unknown>/60% 2 10 2 1h\n";

fn paste(name: &str) -> String {
    super::paste(&format!("evidence/{name}"))
}

#[test]
fn an_earlier_row_shows_what_is_in_the_window() {
    let text = paste("figure-of-an-earlier-row");
    let first = ["earlier row gpu_busy is at 27.4", "stabilization window"];
    check(&answer(&text), "unknown", &first, &["27400m", "is 27.4"]);
    let later = answer(&format!(
        "{text}upscaler Deployment/upscaler 1/15 1 6 6 59m\n"
    ));
    let later = later["answer"]["text"].as_str().unwrap();
    assert!(
        !later.contains("earlier row") && !later.contains("policy"),
        "{later}"
    );
}

#[test]
fn a_manifest_next_to_a_table_shows_the_missing_request() {
    let with_requests = answer(&format!("{}\n{UNKNOWN}", WEB.split("---").next().unwrap()));
    assert!(
        !with_requests.to_string().contains("missing-request"),
        "{with_requests:#}"
    );
    let deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  template:\n    spec:\n      containers: [{name: app}]\n";
    for (manifest, who) in [
        (deployment, "container app"),
        ("resources: {}\n", "the pasted resources"),
    ] {
        check(
            &answer(&format!("{manifest}\n{UNKNOWN}")),
            "failing",
            &[who, "no cpu request"],
            &["top pods"],
        );
    }
}

#[test]
fn values_that_mislead_are_doubted_and_no_higher_maximum_is_advised() {
    for (name, doubt) in [
        ("lag-is-capped", "number of partitions"),
        ("latency-divided-by-pods", "6.9 over 4 pods"),
    ] {
        let answer = answer(&paste(name));
        assert!(
            answer["answer"]["text"].as_str().unwrap().contains(doubt),
            "{answer:#}"
        );
        assert!(
            !answer.to_string().contains("raise-max-replicas"),
            "{answer:#}"
        );
    }
}

#[test]
fn messages_are_found_in_logs() {
    let answer_in_log = answer(&paste("event-in-a-log-line"));
    assert_eq!(answer_in_log["autoscaler"], "shop/basket");
    check(
        &answer_in_log,
        "failing",
        &["new or not ready"],
        &["-n shop get pods"],
    );
    let keda = r#"ERROR scale_handler error getting scale decision {"scaledObject.Namespace": "post", "scaledObject.Name": "mail", "error": "connection refused"}"#;
    check(
        &answer(keda),
        "failing",
        &["ScaledObject mail", "connection refused"],
        &["-n post get scaledobject/mail"],
    );
}

#[test]
fn no_step_repeats_a_pasted_command_or_has_a_placeholder() {
    let answer = answer(&paste("query-of-datadog-has-no-value"));
    check(
        &answer,
        "failing",
        &["booking"],
        &["-n travel describe datadogmetric front-hits"],
    );
    let steps = answer["next"].to_string();
    assert!(
        !steps.contains("describe hpa") && !steps.contains("NAME"),
        "{steps}"
    );
}

#[test]
fn lost_indentation_is_named() {
    let (code, _, error) = explain(&paste("manifest-without-indentation"), &[]);
    assert!(
        code == Some(6) && error.contains("lost its indentation"),
        "{error}"
    );
}

#[test]
fn lint_rules_run_on_what_any_form_shows() {
    let manifest = "apiVersion: autoscaling/v1\nkind: HorizontalPodAutoscaler\nmetadata: {name: web}\n\
        spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 3, maxReplicas: 3}\n";
    check(
        &answer(manifest),
        "unknown",
        &["no status", "both 3"],
        &["no-room-to-scale"],
    );
    let has_finding = |text: &str| answer(text).to_string().contains("no-room-to-scale");
    assert!(has_finding("web Deployment/web cpu: 5%/60% 1 1 1 1h\n"));
    // The minimum is not shown, and its placeholder is 1.
    assert!(!has_finding(
        "Max replicas: 1\nDeployment pods: 1 current / 1 desired\n"
    ));
}
