//! The rate limits of the Helm chart. It has a higher one than the flag, which a user who copied a flag would lower, and a second one
//! for adapters.

use std::fmt;

use serde::Serialize;

use super::arithmetic::{Demand, is_adapter};

/// Requests per second. It prints as the arguments for Helm.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ChartLimits {
    kube_api_qps: u32,
    adapter_qps: u32,
}

const DEFAULTS: ChartLimits = ChartLimits {
    kube_api_qps: 500,
    adapter_qps: 20,
};

impl ChartLimits {
    /// The lowest with which no request waits.
    pub(super) fn needed(demand: &Demand) -> Self {
        Self {
            kube_api_qps: demand.needed_for(|what| !is_adapter(what)),
            adapter_qps: demand.needed_for(is_adapter),
        }
    }

    pub(super) fn raises_api_server(self) -> bool {
        self.kube_api_qps > DEFAULTS.kube_api_qps
    }
}

impl fmt::Display for ChartLimits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut values = Vec::new();
        if self.raises_api_server() {
            values.push(format!("requestsPerSecond.apiServer={}", self.kube_api_qps));
        }
        if self.adapter_qps > DEFAULTS.adapter_qps {
            values.push(format!("requestsPerSecond.adapters={}", self.adapter_qps));
        }

        if values.is_empty() {
            f.write_str("the default rate limits are enough")
        } else {
            write!(f, "--set {}", values.join(","))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_defaults_are_those_of_the_chart() {
        let rendered = std::fs::read_to_string("../../deploy/yaml/assist/flyball.yaml").unwrap();

        assert!(rendered.contains(&format!("--kube-api-qps={}\n", DEFAULTS.kube_api_qps)));
        assert!(rendered.contains(&format!("--adapter-qps={}\n", DEFAULTS.adapter_qps)));
    }

    #[test]
    fn only_limits_above_the_defaults_are_set() {
        for (kube_api_qps, adapter_qps, expected) in [
            (500, 20, "the default rate limits are enough"),
            (501, 1, "--set requestsPerSecond.apiServer=501"),
            (
                667,
                21,
                "--set requestsPerSecond.apiServer=667,requestsPerSecond.adapters=21",
            ),
        ] {
            assert_eq!(
                ChartLimits {
                    kube_api_qps,
                    adapter_qps
                }
                .to_string(),
                expected
            );
        }
    }
}
