//! The field in the API: both versions have it, with the same rules, and the API server returns the
//! same value in both.

use anyhow::{Result, ensure};
use bytes::Bytes;
use flyball_api::autoscaling::{v1, v2};
use flyball_api::strategy::{check_create, check_update, prepare_create, prepare_update};
use flyball_apiserver::{Config, Plane, Service};
use flyball_clock::Clock;
use http::{Method, Request};
use http_body_util::{BodyExt as _, Full};
use serde::Deserialize;
use serde_json::{Value, json};

use super::bench::in_virtual_time;
use super::outcome;
use crate::report::{Verdict, checked};
use crate::suite::conversion::{Step, Trip};
use crate::suite::manifest::{GateCase, either_version};
use crate::suite::validation::Expected;
use crate::vectors::Outcome;

#[derive(Deserialize)]
struct TripCase {
    start: Start,
    steps: Vec<Step>,
    expected: Value,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Start {
    version: String,
    sync_period_seconds: Option<i32>,
}

pub(super) fn check_round_trip(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: TripCase| {
        let mut trip = Trip::default();
        let own = case.start.sync_period_seconds;
        if case.start.version == "v1" {
            trip.served.spec.sync_period_seconds = own;
        } else {
            trip.hub.spec.sync_period_seconds = own;
        }
        for step in case.steps {
            if let Err(error) = trip.step(step, None) {
                return Verdict::unreadable(error);
            }
        }
        let v1: &v1::HorizontalPodAutoscaler = &trip.served;
        let v2: &v2::HorizontalPodAutoscaler = &trip.hub;
        let found = json!({"v1": v1.spec.sync_period_seconds, "v2": v2.spec.sync_period_seconds});
        Verdict::equal(&case.expected, &found)
    })
    .into()
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct RuleCase {
    #[serde(default)]
    feature_gates: GateCase,
    manifest: Value,
    old_manifest: Option<Value>,
    expected: Expected,
}

/// The errors of an API server for a new or changed object.
pub(super) fn check_validation(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: RuleCase| {
        let gates = case.feature_gates.gates();
        let judge = || -> serde_json::Result<_> {
            let mut object = either_version(&case.manifest)?;
            let Some(old) = &case.old_manifest else {
                prepare_create(&mut object, gates);
                return Ok(check_create(&object, gates));
            };
            let old = either_version(old)?;
            prepare_update(&mut object, &old, gates);
            Ok(check_update(&object, &old, gates))
        };
        match judge() {
            Ok(problems) => case.expected.check(&problems),
            Err(error) => Verdict::unreadable(error),
        }
    })
    .into()
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ServedCase {
    feature_gates: GateCase,
    requests: Vec<Ask>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Ask {
    r#do: String,
    version: String,
    sync_period_seconds: Option<i32>,
    expect_sync_period_seconds: Option<i32>,
}

/// Sends requests to the embedded API server in both versions.
pub(super) fn check_served(_: &Value, case: &Value) -> Outcome {
    checked(case, |case: ServedCase| {
        outcome(in_virtual_time(case.run()))
    })
    .into()
}

impl ServedCase {
    async fn run(&self) -> Result<Verdict> {
        let config = Config {
            gates: self.feature_gates.gates(),
            ..Config::in_memory(1)
        };
        let plane = Plane::open(config, Clock::starting_at(0)).await?;
        let service = plane.service();
        let mut expected = Vec::new();
        let mut found = Vec::new();
        for ask in &self.requests {
            let all = format!(
                "/apis/autoscaling/{}/namespaces/default/horizontalpodautoscalers",
                ask.version
            );
            let one = format!("{all}/web");
            let own = json!(ask.sync_period_seconds);
            match ask.r#do.as_str() {
                "create" => {
                    let target =
                        json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
                    let spec = json!({"scaleTargetRef": target, "maxReplicas": 5, "syncPeriodSeconds": own});
                    let object = json!({"metadata": {"name": "web"}, "spec": spec});
                    send(&service, Method::POST, &all, &object).await?;
                }
                "update" => {
                    let mut object = send(&service, Method::GET, &one, &Value::Null).await?;
                    object["spec"]["syncPeriodSeconds"] = own;
                    send(&service, Method::PUT, &one, &object).await?;
                }
                _ => {
                    let object = send(&service, Method::GET, &one, &Value::Null).await?;
                    expected.push(json!([ask.version, ask.expect_sync_period_seconds]));
                    found.push(json!([ask.version, object["spec"]["syncPeriodSeconds"]]));
                }
            }
        }
        plane.shutdown().await;
        Ok(Verdict::equal(&json!(expected), &json!(found)))
    }
}

/// The object in the response to a request.
async fn send(service: &Service, method: Method, path: &str, body: &Value) -> Result<Value> {
    let body = if body.is_null() {
        Bytes::new()
    } else {
        Bytes::from(body.to_string())
    };
    let request = Request::builder().method(method).uri(path);
    let request = request.header("content-type", "application/json");
    let answer = service.answer(request.body(Full::new(body))?).await;
    let status = answer.status();
    let body = answer.into_body().collect().await;
    let body = body.map_or_default(http_body_util::Collected::to_bytes);
    let text = String::from_utf8_lossy(&body);
    ensure!(
        status.is_success(),
        "the API server answers {status}: {text}"
    );
    Ok(serde_json::from_slice(&body)?)
}
