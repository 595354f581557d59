//! What is explained from the objects that people have: a dump of only the autoscaler, or the responses of the metrics APIs.

#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]

use flyball_core::time::Instant;
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::export::redact::redact;
use flyball_explain::input::export::share;
use flyball_explain::input::question::Question;
use flyball_explain::input::situation::Memory;
use flyball_explain::report::explanation::Explanation;
use flyball_explain::state::State;
use flyball_hpa::settings::Controller;
use serde_json::{Value, json};

/// Two metrics that differ only in their selector.
fn autoscaler(status: &Value) -> Value {
    let metrics = ["orders", "refunds"].map(|queue| {
        json!({
            "type": "External",
            "external": {
                "metric": {"name": "waiting", "selector": {"matchLabels": {"queue": queue}}},
                "target": {"type": "AverageValue", "averageValue": "10"},
            },
        })
    });
    json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web", "namespace": "shop"},
        "spec": {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 9, "metrics": metrics},
        "status": status})
}

fn at_the_target() -> Value {
    let figure = json!({"type": "External", "external": {"metric": {"name": "waiting"}, "current": {"averageValue": "10"}}});
    let conditions = [
        ("AbleToScale", "ReadyForNewScale"),
        ("ScalingLimited", "DesiredWithinRange"),
    ];
    let conditions = conditions.map(|(kind, reason)| json!({"type": kind, "reason": reason}));
    json!({"currentReplicas": 4, "desiredReplicas": 4, "currentMetrics": [figure, figure], "conditions": conditions})
}

/// The autoscaler, its target, and these responses for the two queues.
fn collected(responses: [Result<u32, u16>; 2]) -> Vec<Value> {
    let hpa = autoscaler(&at_the_target());
    let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"},
        "spec": {"replicas": 4, "selector": {"matchLabels": {"app": "web"}}}, "status": {"replicas": 4}});
    let questions = Question::all(&serde_json::from_value(hpa.clone()).unwrap(), "app=web");
    let answers = questions[1..]
        .iter()
        .zip(responses)
        .map(|(question, response)| {
            question.answered(
                "v1beta1",
                response.map(|value| json!({"items": [{"value": value}]})),
            )
        });
    answers.chain([hpa, target]).collect()
}

fn explained(objects: Vec<Value>) -> Explanation {
    let situation = Bundle::of_files(objects).situation(
        None,
        Instant(0),
        Controller::default(),
        Memory::Unknown,
    );
    Explanation::new(&situation.unwrap())
}

#[test]
fn an_autoscaler_alone_is_explained_as_far_as_its_status_allows() {
    let failed = json!({"conditions": [{"type": "AbleToScale", "status": "False", "reason": "FailedGetScale", "message": "not found"}]});
    for (status, state, begin) in [
        (
            at_the_target(),
            State::Fine,
            "web stays at 4: waiting is at",
        ),
        (
            json!({"currentReplicas": 4}),
            State::Unknown,
            "web is at 4, and its next replica count is not known",
        ),
        (json!({}), State::Unknown, "web has no status"),
        (
            failed,
            State::Failing,
            "web scales nothing: its target can't be read",
        ),
    ] {
        let found = explained(vec![autoscaler(&status)]);
        assert!(found.answer.text.starts_with(begin), "{:?}", found.answer);
        assert_eq!(found.state, state, "{begin}");
    }
}

#[test]
fn metrics_of_one_name_get_their_own_answers_also_after_their_selectors_are_redacted() {
    let mut objects = share(&collected([Ok(40), Ok(70)]));
    assert_eq!(explained(objects.clone()).to, Some(7));
    redact(&mut objects);
    assert!(!json!(objects).to_string().contains("refunds"));
    assert_eq!(explained(objects).to, Some(7));
}

#[test]
fn an_api_that_is_down_fails_for_the_controller_too_and_a_forbidden_one_does_not() {
    assert_eq!(explained(collected([Err(503); 2])).state, State::Failing);
    assert_eq!(explained(collected([Err(403); 2])).state, State::Fine);
}

#[test]
fn an_average_in_the_status_is_that_of_the_pods_before_the_last_change() {
    let mut status = at_the_target();
    status["currentReplicas"] = 2.into();
    status["conditions"][0]["reason"] = "SucceededRescale".into();
    status["currentMetrics"][0]["external"]["current"]["averageValue"] = "20".into();
    let alone = explained(vec![autoscaler(&status)]);
    assert_eq!((alone.from, alone.to), (Some(2), Some(4)));
    let target = collected([Err(403); 2]).pop().unwrap();
    let afterwards = explained(vec![autoscaler(&status), target]);
    assert_eq!(afterwards.answer, alone.answer);
}
