//! kubectl's `--request-timeout`, for the commands that read metrics.

use std::time::Duration;

use flyball_cluster::client::Cluster;

use crate::connection::KubeconfigArgs;
use crate::go_flag;

/// Stands for no limit. The API server ends a request long before.
const UNLIMITED: Duration = Duration::from_hours(24);

/// How long a command waits.
#[derive(Debug, Default, clap::Args)]
pub(crate) struct TimeoutArgs {
    /// How long to wait for a metric, such as 30s; 0 leaves that to the API server. A large list may take longer [default: 10s]
    #[arg(long, value_name = "DURATION", value_parser = parse)]
    request_timeout: Option<Duration>,
}

impl TimeoutArgs {
    /// Connects to the cluster, with this time limit.
    pub(crate) async fn connect(&self, config: &KubeconfigArgs) -> crate::Result<Cluster> {
        config.connect_within(self.request_timeout).await
    }
}

/// As in kubectl, a number without a unit means seconds.
fn parse(text: &str) -> Result<Duration, String> {
    let limit = match text.parse() {
        Ok(seconds) => Duration::from_secs(seconds),
        Err(_) => go_flag::duration(text)?,
    };

    Ok(if limit.is_zero() {
        UNLIMITED
    } else {
        limit.min(UNLIMITED)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_takes_what_kubectl_takes() {
        for (text, seconds) in [
            ("30", 30),
            ("30s", 30),
            ("1m", 60),
            ("0", 86_400),
            ("0s", 86_400),
        ] {
            assert_eq!(parse(text), Ok(Duration::from_secs(seconds)), "{text}");
        }
        assert!(parse("soon").is_err());
    }
}
