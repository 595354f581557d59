//! One request to a metrics API, within the time limit.

use flyball_client::api_error::ApiError;
use flyball_client::path::{segment, with_query};
use flyball_explain::input::question::Question;
use flyball_explain::input::unanswered::SKIPPED;
use serde_json::Value;

use crate::client::Cluster;
use crate::collect::failure::{Failure, in_time};

/// The response of the first version of the API that knows the metric, or its error.
pub(super) async fn answer(cluster: &Cluster, question: &Question) -> Value {
    let mut asked = "";
    let request = async {
        let mut response = Ok(Value::Null);
        for version in question.api.versions {
            asked = version;
            response = cluster.get(&path(question, version)).await;
            if !response.as_ref().is_err_and(is_unserved) {
                break;
            }
        }
        response
    };

    match cluster
        .waits
        .during(question.api.group, in_time(cluster, request))
        .await
    {
        Ok(list) => question.answered(asked, Ok(list)),
        Err(failure) => failed(question, asked, &failure),
    }
}

/// An adapter that lacks the metric says more than the next version, which it may not serve.
fn is_unserved(error: &ApiError) -> bool {
    error.code() == Some(404) && !error.to_string().contains("could not find the metric")
}

/// The object for a question that was not asked.
pub(super) fn skipped(question: &Question) -> Value {
    let failure = Failure {
        code: None,
        message: SKIPPED.to_owned(),
    };
    failed(question, question.api.versions[0], &failure)
}

/// The object for a question that got no values.
pub(super) fn failed(question: &Question, version: &str, failure: &Failure) -> Value {
    let mut status = question.answered(version, Err(0));
    status["code"] = failure.code.into();
    status["message"] = failure.message.as_str().into();
    status
}

pub(super) fn path(question: &Question, version: &str) -> String {
    let segments: Vec<_> = question.path(version).into_iter().map(segment).collect();
    let query: Vec<_> = question
        .query
        .iter()
        .map(|(key, value)| (*key, value.as_str()))
        .collect();

    with_query(format!("/{}", segments.join("/")), &query)
}

#[cfg(test)]
mod tests {
    use flyball_client::transport::Transport;
    use flyball_clock::Clock;
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn an_adapter_with_the_older_version_is_found_and_errors_keep_their_code() {
        let server = tower::service_fn(|request: http::Request<_>| async move {
            let code = match request.uri().path() {
                "/apis/metrics.k8s.io/v1beta1/namespaces/shop/pods" => 503,
                "/apis/custom.metrics.k8s.io/v1beta1/namespaces/shop/gateways.example.com/front/hits" => {
                    200
                }
                _ => 404,
            };
            let body = json!({"code": code, "items": [{"value": "7"}]}).to_string();
            http::Response::builder().status(code).body(body)
        });
        let object = json!({"metric": {"name": "hits"}, "describedObject": {"apiVersion": "example.com/v1", "kind": "Gateway", "name": "front"}});
        let hpa = json!({"metadata": {"namespace": "shop"}, "spec": {"metrics": [{"type": "Object", "object": object}]}});
        let cluster = Cluster::new(Transport::in_process(server), Clock::starting_at(0));
        let questions = Question::all(&serde_json::from_value(hpa).unwrap(), "app=web");

        let found =
            futures::future::join_all(questions.iter().map(|one| answer(&cluster, one))).await;

        assert_eq!(found[0]["code"], 503);
        assert_eq!(
            found[0]["message"],
            "the server is currently unable to handle the request"
        );
        assert_eq!(found[1]["items"][0]["value"], "7");
    }
}
