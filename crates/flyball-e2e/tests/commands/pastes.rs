//! `flyball explain` with text that people paste.

mod damage;
mod evidence;
mod several_files;

use std::fs;

use flyball_e2e::process::{flyball, run, workspace};
use serde_json::Value;

/// A Deployment and its autoscaler, as manifests.
const WEB: &str = include_str!("../../files/repositories/overlays/base/web.yaml");

fn paste(name: &str) -> String {
    let path = format!("crates/flyball-e2e/tests/commands/pastes/{name}.txt");
    fs::read_to_string(workspace().join(path)).unwrap()
}

/// The exit code and both outputs of `flyball explain -f` for a text.
fn explain(text: &str, flags: &[&str]) -> (Option<i32>, String, String) {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, text).unwrap();
    run(flyball()
        .args(["explain", "-f"])
        .arg(file.path())
        .args(flags))
}

#[track_caller]
fn answers(text: &str) -> Vec<Value> {
    let (_, out, error) = explain(text, &["-o", "json"]);
    serde_json::from_str(&out).unwrap_or_else(|_| panic!("no answer for\n{text}\n{error}"))
}

#[track_caller]
fn answer(text: &str) -> Value {
    let [answer] = answers(text).try_into().expect("one autoscaler");
    answer
}

/// Checks the state, that the first line has all of `first`, and that some single statement or step has all of `other`.
#[track_caller]
fn check(answer: &Value, state: &str, first: &[&str], other: &[&str]) {
    let has = |said: &Value, parts: &[&str]| {
        let text = format!("{} {}", said["text"], said["command"]);
        parts.iter().all(|part| text.contains(part))
    };
    assert_eq!(answer["state"], state, "{answer:#}");
    assert!(has(&answer["answer"], first), "{first:?}\n{answer:#}");
    let lists = ["steps", "changes", "notes", "next"].map(|list| answer[list].as_array());
    let mut all = lists
        .into_iter()
        .flatten()
        .flatten()
        .chain([&answer["answer"]]);
    assert!(all.any(|said| has(said, other)), "{other:?}\n{answer:#}");
}

/// Checks that the text that people read has none of these.
#[track_caller]
fn never(text: &str, parts: &[&str]) {
    let (_, out, _) = explain(text, &["--details"]);
    let words = out.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(!words.contains(part), "{part}\n{out}");
    }
}

#[test]
fn a_policy_that_holds_the_size_is_not_taken_for_the_window() {
    let text = paste("policy-holds-not-the-window");
    let step = [
        "1 pod in 10 min",
        "3 min ago",
        "in about 7 min",
        "3 are reached in about 1 h 47 min",
    ];
    check(
        &answer(&text),
        "unknown",
        &["stays at 14", "recommends 3", "polic"],
        &step,
    );
    never(&text, &["delays", "the window", "Window", "UTC"]);
}

#[test]
fn a_refused_write_is_a_failure_also_if_only_its_event_is_shown() {
    let text = paste("new-size-is-refused");
    let whole = answer(&text);
    check(
        &whole,
        "failing",
        &["stays at 4", "freeze.example.com"],
        &[],
    );
    let facts = whole["facts"].to_string();
    assert!(facts.contains("97 times, last 11 s ago: New size: 8"));

    let event = text.lines().last().unwrap();
    let tried = ["97 times in 24 min", "to 8"];
    check(&answer(event), "failing", &["freeze.example.com"], &tried);
}

#[test]
fn the_status_counts_where_the_figures_do_not_lead_to_it() {
    let text = paste("at-the-maximum-below-the-target");
    check(
        &answer(&text),
        "at-maximum",
        &["stays at 12", "pods that count"],
        &["--pods"],
    );
    never(&text, &["window", "goes to 6", "UTC"]);
}

#[test]
fn no_request_is_made_up() {
    let text = paste("request-of-one-mebibyte");
    check(
        &answer(&text),
        "at-maximum",
        &["memory is at 300% (target 70%)"],
        &["about 96Mi"],
    );
    never(&text, &[" 1Mi", "of 100)"]);
}

#[test]
fn an_average_that_was_rounded_up_gives_the_size_of_the_status() {
    let text = paste("average-was-rounded-up");
    check(&answer(&text), "unknown", &["from 3 to 4"], &[]);
    never(&text, &["to 5", "recommends 5"]);
}

#[test]
fn a_size_that_is_not_shown_is_not_zero() {
    let text = paste("paste-without-the-size");
    let found = answer(&text);
    assert!(
        found["from"].is_null() && found["lastSync"]["to"].is_null(),
        "{found:#}"
    );
    assert!(
        found["answer"]["text"]
            .to_string()
            .contains("150% (target 50%)"),
        "{found:#}"
    );
    never(&text, &["at 0", "0 replicas"]);
}

#[test]
fn a_description_gets_the_same_answer_however_it_was_copied() {
    let text = paste("paste-without-indentation");
    let first = [
        "stays at 4",
        "memory is at 58% (target 70%)",
        "rounded up to 4",
    ];
    check(&answer(&text), "unknown", &first, &["52% or less gives 3"]);
    for text in [
        text,
        paste("policy-holds-not-the-window"),
        paste("no-metrics-server"),
    ] {
        let each = |change: &dyn Fn(&str) -> String| text.lines().map(change).collect::<String>();
        let broken = |line: &str, width: usize| {
            let pieces = line.as_bytes().chunks(width).map(String::from_utf8_lossy);
            pieces
                .map(|piece| piece.into_owned() + "\n")
                .collect::<String>()
        };
        let expected = answer(&text);
        for copy in [
            text.replace(": ", ":\t"),
            text.replace('\n', "\r\n\r\n"),
            text.replace('<', "&lt;").replace("  ", "\u{a0} "),
            format!("Why is that?\n\n```console\n{text}```\nThank you!"),
            each(&|line| format!("> {line}\n")),
            each(&|line| format!("{}\n", line.trim())),
            each(&|line| broken(line, 80)),
            each(&|line| broken(line, 72)),
        ] {
            assert_eq!(answer(&copy), expected, "{copy}");
        }
    }
}

#[test]
fn a_metric_that_can_not_be_read_is_not_replaced_by_the_default() {
    let text = paste("paste-without-indentation").replace("/ 70%", "/ seventy");
    check(&answer(&text), "unknown", &["stays at 4"], &[]);
    never(&text, &["cpu", "80%"]);
}

#[test]
fn a_part_of_a_description_or_of_a_dump_is_enough() {
    let five = answer(&paste("five-lines-of-a-description"));
    check(
        &five,
        "at-maximum",
        &["at 24", "target 20", "maxReplicas is 12"],
        &["averageValue 20", "gives 2 replicas"],
    );
    let status = answer(&paste("status-of-a-dump"));
    check(
        &status,
        "unknown",
        &["stays at 7", "stabilization window"],
        &[],
    );
    let whole = paste("no-metrics-server");
    let conditions = &whole[whole.find("Conditions:").unwrap()..whole.find("Events:").unwrap()];
    let message = &conditions[conditions.find("the HPA was unable").unwrap()..];
    let logged = message.replace(
        "the HPA was unable to compute the replica count",
        "failed to compute desired number of replicas based on listed metrics for Deployment/shop/gallery",
    );
    for part in [conditions, message, &logged, whole.lines().last().unwrap()] {
        check(&answer(part), "failing", &[], &["metrics-server"]);
    }
}

#[test]
fn each_row_of_a_table_gets_its_answer_with_or_without_heading_and_namespace() {
    let text = paste("table-of-four-autoscalers");
    let rows: Vec<_> = text.lines().skip(2).collect();
    let of_all_namespaces = format!("shop   {}", rows.join("\nshop   "));
    assert_eq!(answers(&of_all_namespaces), answers(&text));
    for text in [text.clone(), rows.join("\n")] {
        let [basket, portal, mailer, quotes] = answers(&text).try_into().unwrap();
        check(
            &basket,
            "unknown",
            &["is at 3", "74% (target 70%)", "10%"],
            &[],
        );
        check(
            &portal,
            "at-maximum",
            &["memory is at 112%", "recommends 13", "maxReplicas is 9"],
            &[],
        );
        check(
            &mailer,
            "unknown",
            &["is at 2", "4.5 per pod", "target 5"],
            &[],
        );
        check(&quotes, "failing", &["cpu has no value"], &["quotes"]);
    }
}

#[test]
fn kubectl_top_shows_where_the_percentage_comes_from() {
    let found = answer(&paste("top-beside-an-old-table"));
    let first = ["30% (target 20%)", "recommends 5", "maxReplicas is 3"];
    check(
        &found,
        "at-maximum",
        &first,
        &["60m of cpu", "if the metric is cpu", "about 200m"],
    );
    check(
        &found,
        "at-maximum",
        &first,
        &["wiki-7f6b9c4d5-m4z7t uses 160m of the 180m"],
    );
}

#[test]
fn a_manifest_names_the_metric_of_an_old_table_unless_it_differs() {
    let text = paste("question-with-a-manifest");
    check(
        &answer(&text),
        "at-maximum",
        &["is at 6", "memory is at 120% (target 60%)"],
        &[],
    );
    never(
        &text.replace("Utilization: 60", "Utilization: 75"),
        &["memory"],
    );
}

#[test]
fn events_show_another_writer() {
    let text = paste("raised-to-the-minimum-58-times");
    let first = ["below minReplicas", "to 4 again 58 times in 2 h 54 min"];
    check(
        &answer(&text),
        "overridden",
        &first,
        &["spec.replicas", "-n shop get deployment intake"],
    );
    check(
        &answer(&text.replace("(x58 over 174m)", "")),
        "unknown",
        &["stays at 4"],
        &[],
    );
}

#[test]
fn events_beside_a_watch_show_flapping() {
    let found = answer(&paste("watched-rows-and-events"));
    let first = ["rose about 7 times in 55 min", "at most 4 replicas"];
    check(&found, "flapping", &first, &["is at 2", "68% (target 70%)"]);
    let step = ["patch hpa/thumb", r#"stabilizationWindowSeconds\":600"#];
    check(&found, "flapping", &first, &step);
    check(
        &found,
        "flapping",
        &first,
        &["2, 4, 2 replicas", "last row"],
    );
}

#[test]
fn a_failing_metric_has_a_cause_and_a_step() {
    let new = answer(&paste("no-metrics-server"));
    check(
        &new,
        "failing",
        &["stays at 1"],
        &["metrics-server", "kubectl get apiservice"],
    );
    let external = answer(&paste("command-for-another-api"));
    check(
        &external,
        "failing",
        &["stays at 8", "scale up but not down"],
        &["/apis/external.metrics.k8s.io/v1beta1/namespaces/shop/parcels_waiting"],
    );
    never(&paste("command-for-another-api"), &["/apis/metrics.k8s.io"]);
    check(
        &answer(&paste("first-kubectl")),
        "failing",
        &["request", "blog"],
        &[],
    );
}

#[test]
fn a_question_without_an_autoscaler_is_answered_with_what_to_paste() {
    let (code, _, error) = explain("It fails: see this:\n```\n$ kubectl get pods\n```\n", &[]);
    assert_ne!(code, Some(0));
    assert!(error.contains("kubectl describe hpa"), "{error}");
}

#[test]
fn an_old_warning_is_no_failure_of_today() {
    let text = paste("no-metrics-server");
    let event = text.lines().last().unwrap().replace("6s (", "12m (");
    check(
        &answer(&event),
        "unknown",
        &["FailedGetResourceMetric 12 min ago"],
        &[],
    );
}

#[test]
fn a_target_that_keda_has_put_to_sleep_is_not_woken_by_hand() {
    let text = paste("put-to-sleep-by-keda");
    let found = answer(&text);
    assert!(
        found["answer"]["text"].to_string().contains("KEDA"),
        "{found:#}"
    );
    assert!(
        found["next"].to_string().contains("scaledobject"),
        "{found:#}"
    );
    never(&text, &["a user or another", "--replicas"]);
    let without_marks = &text[text.find("Reference:").unwrap()..];
    never(without_marks, &["--replicas"]);
    check(&answer(without_marks), "off", &[], &["get scaledobjects"]);
}

#[test]
fn a_size_of_zero_from_another_moment_than_the_conditions_is_not_claimed() {
    let text = "\
kubectl get hpa -n <namespace>
NAME   REFERENCE       TARGETS               MINPODS   MAXPODS   REPLICAS   AGE
mail   Consumer/mail   <unknown>/100 (avg)   1         50        0          28m

Conditions:
  Type           Status  Reason             Message
  ----           ------  ------             -------
  AbleToScale    True    SucceededGetScale  the HPA controller was able to get the target's current scale
  ScalingActive  False   InvalidSelector    the HPA target's scale is missing a selector
";
    let step = ["labelSelectorPath", "kubectl get consumer/mail"];
    check(&answer(text), "failing", &["no selector"], &step);
    never(text, &["stays at", "<namespace"]);
}

#[test]
fn a_maximum_is_not_said_to_hold_back_a_figure_that_asks_for_fewer_pods() {
    let first = ["but the controller recommended more replicas, and maxReplicas is 12"];
    let answer = answer(&paste("at-the-maximum-below-the-target"));
    check(&answer, "at-maximum", &first, &first);
}

#[test]
fn manifests_without_a_status_give_no_size_and_no_status() {
    let text = &WEB.replace("minReplicas: 2", "minReplicas: 1");
    assert_eq!(answer(text)["nextSync"], Value::Null);
    never(text, &["desiredReplicas", "0 pods"]);
}

#[test]
fn a_row_without_a_namespace_is_not_said_to_be_in_default() {
    let row = "mail   Deployment/mail   20%/80%   1   5   1   8d\n\n";
    let text = row.to_owned() + &paste("at-the-maximum-below-the-target");
    assert_eq!(answers(&text).len(), 2);
    never(&text, &["default/"]);
}

#[test]
fn an_autoscaler_that_has_left_its_bounds_itself_has_no_other_writer() {
    let event = |text| {
        format!(
            "  Normal  SuccessfulRescale  1m (x22 over 50m)  horizontal-pod-autoscaler  New size: {text}\n"
        )
    };
    let back = event("5; reason: Current number of replicas below Spec.MinReplicas");
    assert_eq!(answer(&back)["state"], "overridden");
    let both = event("1; reason: All metrics below target") + &back;
    never(&both, &["another writer", "something else"]);
}

#[test]
fn a_manifest_does_not_hide_a_new_warning_and_one_condition_is_read() {
    let (_, hpa) = WEB.split_once("---").unwrap();
    let event = "Warning  FailedGetResourceMetric  3s (x2 over 18s)  horizontal-pod-autoscaler  missing request for cpu";
    let text = format!("{event}\n```yaml{hpa}```\n");
    check(&answer(&text), "failing", &["no cpu request"], &[]);
    let text = "ScalingLimited  True  TooFewReplicas  the desired replica count is less than the minimum replica count";
    check(
        &answer(text),
        "unknown",
        &["fewer pods than minReplicas"],
        &[],
    );
}

#[test]
fn a_failure_does_not_rule_out_scaling_while_other_metrics_are_not_shown() {
    let row = "mail   Deployment/mail   <unknown>/1k, <unknown>/10 + 1 more...   1   10   1   2m";
    check(&answer(row), "failing", &["not shown may have one"], &[]);
    let events = "\
Warning  FailedComputeMetricsReplicas  9m (x13 over 4h)  horizontal-pod-autoscaler  missing request for cpu
Warning  FailedGetResourceMetric       3m (x21 over 4h)
";
    let first = ["has reported a failure", "no cpu request"];
    check(&answer(events), "failing", &first, &[]);
}

#[test]
fn a_target_that_is_printed_as_zero_decides_nothing() {
    let row = "web   Deployment/web   0/0   1   10   1   2m45s";
    check(&answer(row), "unknown", &["too little of its status"], &[]);
}

#[test]
fn a_table_keeps_the_unit_of_a_target_in_bytes() {
    let row = "ledger Deployment/ledger 209715200333m/600Mi, 4%/70% 3 12 3 2d";
    let (_, out, _) = explain(row, &[]);
    assert!(out.contains("200Mi (target 600Mi)"), "{out}");
    assert!(!out.contains("629145600"), "{out}");
}

#[test]
fn a_pasted_event_says_which_metric_was_above_its_target() {
    let event = "2m Normal SuccessfulRescale horizontalpodautoscaler/web New size: 6; reason: pods metric sessions above target";
    let (_, out, _) = explain(event, &["-o", "json"]);
    assert!(out.contains("sessions was above its target"), "{out}");
}
