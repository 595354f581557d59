//! How old the value of a metric is. The user's annotation comes first, then the service that its scaler, query, address or name shows.
//!
//! Sources: KEDA 2.21.0, `pkg/scalers`, and the providers' lists of metrics.

use std::fmt;

use serde_json::Value;

use super::{without_selectors, words};
use crate::InputError;
use crate::duration::written::parse_duration;

/// The annotation that states the age of an autoscaler's custom and external metrics, such as `interval=1m,lag=2m`.
pub const METRIC_DELAY: &str = "flyball.dev/metric-delay";

/// Cloud Monitoring samples Google's services each minute, and shows the sample up to two minutes later.
const CLOUD_MONITORING: MetricAge = each_minute("Cloud Monitoring", 120);
/// Azure states no delay for all of its metrics, so they get the longest one that is known of a cloud.
const AZURE_MONITOR: MetricAge = each_minute("Azure Monitor", 120);
/// Amazon's services report each minute, and a minute can be read when it is over.
const CLOUD_WATCH: MetricAge = each_minute("CloudWatch", 60);

/// A guess for any other service to which values are sent.
const HOSTED: MetricAge = each_minute("a hosted service", 60);
/// A guess for an adapter or a Prometheus: the interval of kube-prometheus.
const SCRAPED: MetricAge = MetricAge {
    source: "Prometheus",
    interval: 30,
    window: 0,
    lag: 0,
};

/// Parts of the addresses at which Google, Amazon, Azure and Grafana serve PromQL.
const HOSTED_ADDRESSES: &str =
    "monitoring.googleapis.com aps-workspaces. prometheus.monitor.azure.com .grafana.net";
/// How the scalers of hosted services begin.
const HOSTED_SCALERS: &str =
    "datadog dynatrace huawei-cloudeye new-relic solarwinds splunk sumologic";
/// How the scalers begin that ask a store of samples. All others ask the source itself.
const STORE_SCALERS: &str = "graphite influxdb loki predictkube prometheus";

/// **Bound:** the seconds of each part, so that a run needs little of the past.
const SECONDS_MAX: i64 = 3600;

/// How late a metric shows the truth. All times are seconds. It prints as the value of [`METRIC_DELAY`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MetricAge {
    /// The service that causes the delay.
    pub source: &'static str,
    /// The time between two samples.
    pub interval: i64,
    /// The time over which a sample is averaged.
    pub window: i64,
    /// The time until a sample can be read.
    pub lag: i64,
}

const fn each_minute(source: &'static str, lag: i64) -> MetricAge {
    MetricAge {
        source,
        interval: 60,
        window: 0,
        lag,
    }
}

impl MetricAge {
    /// That which the annotation of an autoscaler states.
    pub fn annotated(manifest: &Value) -> Option<Self> {
        Self::parse(manifest["metadata"]["annotations"][METRIC_DELAY].as_str()?).ok()
    }

    /// Reads the value of [`METRIC_DELAY`]. A part that is left out is zero.
    pub(crate) fn parse(text: &str) -> Result<Self, InputError> {
        let mut age = Self {
            interval: 0,
            ..each_minute("its metric", 0)
        };
        let set = |entry: &str| {
            let (name, time) = entry.split_once('=')?;
            let part = match name.trim() {
                "interval" => &mut age.interval,
                "window" => &mut age.window,
                "lag" => &mut age.lag,
                _ => return None,
            };
            *part = parse_duration(time.trim())? / 1000;
            (0..=SECONDS_MAX).contains(part).then_some(())
        };

        let read = text.split(',').try_for_each(set);
        read.map(|()| age).ok_or_else(|| {
            "write interval, window or lag with times up to 1h, such as interval=1m,lag=2m".into()
        })
    }

    /// The sum of its parts, by which two ages are compared.
    pub const fn seconds(self) -> i64 {
        self.interval + self.window + self.lag
    }

    /// `None` if no delay is known. For KEDA's metrics, `name` begins with the scaler. The trigger is null if only the HPA is known.
    pub(super) fn of(name: &str, trigger: &Value) -> Option<Self> {
        let metadata = &trigger["metadata"];
        let text = |field: &str| metadata[field].as_str().unwrap_or_default();
        let is_scaler = |list| begins_with_any(name, list);

        // Exporters and adapters keep the names of a cloud, with other separators.
        let series = [name, text("filter"), &without_selectors(text("query"))].join(" ");
        let series = words(&series).concat();
        let names = |parts: &str| parts.split(' ').any(|it| series.contains(it));
        let address = text("serverAddress");

        if is_scaler("aws-cloudwatch") {
            Some(of_cloud_watch(metadata))
        } else if is_scaler("gcp-ps- gcp-pubsub gcp-ct- gcp-cloudtasks")
            || names("googleapiscom stackdriver")
        {
            Some(CLOUD_MONITORING)
        } else if names("approximatenumberofmessages cloudwatch") {
            Some(CLOUD_WATCH)
        } else if is_scaler("azure-app-insights azure-log-analytics") || names("azuremonitor") {
            Some(AZURE_MONITOR)
        } else {
            let is_hosted = HOSTED_ADDRESSES.split(' ').any(|it| address.contains(it));
            is_hosted.then_some(HOSTED)
        }
    }

    /// A plausible age for a metric whose own is not known; `None` if its scaler asks the source itself.
    pub(super) fn guess(name: &str, is_of_keda: bool) -> Option<Self> {
        if begins_with_any(name, HOSTED_SCALERS) {
            Some(HOSTED)
        } else {
            (!is_of_keda || begins_with_any(name, STORE_SCALERS)).then_some(SCRAPED)
        }
    }
}

impl fmt::Display for MetricAge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "interval={}s,window={}s,lag={}s",
            self.interval, self.window, self.lag
        )
    }
}

fn begins_with_any(name: &str, list: &str) -> bool {
    list.split(' ').any(|it| name.starts_with(it))
}

/// KEDA reads the last whole period, by default as an average.
fn of_cloud_watch(metadata: &Value) -> MetricAge {
    let seconds = |field: &str, usual: i64| {
        let written = metadata[field].as_str().and_then(|it| it.parse().ok());
        written.unwrap_or(usual).clamp(0, SECONDS_MAX)
    };
    let period = seconds("metricStatPeriod", 300);

    MetricAge {
        interval: period,
        window: period,
        lag: seconds("metricEndTimeOffset", 0),
        ..CLOUD_WATCH
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn times(age: MetricAge) -> [i64; 3] {
        [age.interval, age.window, age.lag]
    }

    #[test]
    fn the_scaler_the_query_the_address_or_the_name_shows_a_slow_service() {
        let google = Some([60, 0, 120]);
        let minute = Some([60, 0, 60]);

        #[rustfmt::skip]
        let rows = [
            ("gcp-ps-mail", "", "", google),
            ("gcp-ct-mail", "", "", google),
            ("gcp-stackdriver-shop", "", "", google),
            ("azure-monitor-ActiveMessages", "", "", google),
            ("pubsub.googleapis.com|subscription|num_undelivered_messages", "", "", google),
            ("prometheus", "query", "pubsub_googleapis_com:subscription_num_undelivered_messages", google),
            ("prometheus", "query", r#"{"__name__"="pubsub.googleapis.com/subscription/x","a"="b"}"#, google),
            ("prometheus", "query", r#"sum({"cloudtasks.googleapis.com/queue/depth"})"#, google),
            ("prometheus", "query", "aws_sqs_approximate_number_of_messages_visible_average", minute),
            ("prometheus", "serverAddress", "https://aps-workspaces.eu-west-1.amazonaws.com/w", minute),
            ("ApproximateNumberOfMessagesVisible", "", "", minute),
            ("aws-cloudwatch", "", "", Some([300, 300, 0])),
            ("aws-cloudwatch", "metricStatPeriod", "60", Some([60, 60, 0])),
            ("aws-cloudwatch", "metricEndTimeOffset", "30", Some([300, 300, 30])),
            ("prometheus", "query", r#"sum(waiting{host="storage.googleapis.com"})"#, None),
            ("aws-sqs-mail", "", "", None),
        ];
        for (name, field, value, expected) in rows {
            let trigger = json!({"metadata": {field: value}});
            let found = MetricAge::of(name, &trigger).map(times);
            assert_eq!(found, expected, "{name} {value}");
        }
    }

    #[test]
    fn only_a_scaler_that_asks_the_source_needs_no_guess() {
        for (name, is_of_keda, expected) in [
            ("redis-mail", true, None),
            ("prometheus", true, Some(SCRAPED)),
            ("redis_list_length", false, Some(SCRAPED)),
            ("datadog-sum-jobs", true, Some(HOSTED)),
        ] {
            assert_eq!(MetricAge::guess(name, is_of_keda), expected, "{name}");
        }
    }

    #[test]
    fn the_annotation_has_any_of_the_parts() {
        for (text, expected) in [
            ("interval=1m, lag=2m", Some([60, 0, 120])),
            ("lag=0s", Some([0, 0, 0])),
            (&CLOUD_WATCH.to_string(), Some([60, 0, 60])),
            ("2m", None),
            ("lag=2h", None),
            ("delay=1m", None),
        ] {
            assert_eq!(MetricAge::parse(text).ok().map(times), expected, "{text}");
        }
    }
}
