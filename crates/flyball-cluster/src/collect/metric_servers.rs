//! Reads the APIServices of the metrics APIs, if one of those gives no value. They show where to look.

use std::collections::BTreeSet;

use flyball_api::selector::Selector;
use flyball_explain::doctor::apis::Api;
use flyball_explain::input::api_service::is_of_flyball;
use flyball_explain::input::unanswered::api_of_answer;
use serde_json::Value;

use super::kind::API_SERVICES;
use super::metrics::Metrics;
use super::requests::Requests;

#[derive(Default)]
pub(super) struct MetricServers {
    api_services: Vec<Value>,
    /// That they were not read.
    mark: Option<Value>,
}

impl MetricServers {
    pub(super) async fn read(requests: &Requests<'_>, metrics: &Metrics) -> Self {
        let mut servers = Self::default();
        if !metrics
            .answers()
            .any(|answer| has_failed(answer) || lacks_external_value(answer))
        {
            return servers;
        }

        match requests
            .list(&API_SERVICES, "", &Selector::everything())
            .await
        {
            Ok(list) => servers
                .api_services
                .extend(list.all().map(|one| one.value())),
            Err(failure) => servers.mark = failure.mark(&API_SERVICES),
        }
        servers
    }

    /// The APIServices of the APIs that have failed for one autoscaler, and those of Flyball, which may be able to serve them.
    pub(super) fn objects(&self, answers: &[Value], has_scaled_object: bool) -> Vec<Value> {
        let mut groups: BTreeSet<_> = answers
            .iter()
            .filter(|answer| has_failed(answer))
            .map(api_of_answer)
            .collect();
        let mut objects = Vec::new();

        // Another adapter may have displaced KEDA's.
        if has_scaled_object && answers.iter().any(lacks_external_value) {
            groups.insert(Api::External.group());
            objects.extend(self.mark.clone());
        }

        let is_wanted = |api: &&Value| {
            let group = api["spec"]["group"].as_str().unwrap_or_default();
            groups.contains(group) || !groups.is_empty() && is_of_flyball(api)
        };
        objects.extend(self.api_services.iter().filter(is_wanted).cloned());
        objects
    }
}

fn has_failed(answer: &Value) -> bool {
    answer["kind"] == "Status" && answer["code"] != 403
}

fn lacks_external_value(answer: &Value) -> bool {
    api_of_answer(answer) == Api::External.group() && answer["items"][0].is_null()
}
