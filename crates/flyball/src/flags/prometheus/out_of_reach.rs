//! What to type if Prometheus is out of reach, for the failure that was seen.

use flyball_backtest::BacktestError;
use flyball_client::prometheus::QueryError;
use flyball_text::command_line::CommandLine;

use super::{ADDRESS_VARIABLE, TOKEN_VARIABLE, service};

const ADDRESS: &str = "Give its address with --prometheus URL.";
const GRAFANA: &str = "Or go through Grafana, with the token of a service account: \
    --prometheus https://GRAFANA/api/datasources/proxy/uid/UID --prometheus-token-file FILE";
const TENANT: &str = "Name your tenant with --prometheus-tenant NAME. Unless tenants were set up, that of Mimir is anonymous.";
const TOKEN: &str = "Put a valid token into a file, and add --prometheus-token-file FILE.";
const PASSWORD: &str = "For a password, as with Grafana Cloud, leave out --prometheus and set FLYBALL_PROMETHEUS to https://USER:PASSWORD@HOST/PATH.";
const CERTIFICATE: &str = "Name the authority of its certificate with --prometheus-ca-file FILE.";
const CHECK_URL: &str = "Check the URL, and that a port-forward or VPN that it needs is running.";
/// Its querier needs a token, which the API server does not pass on.
const OPENSHIFT: &str = "On OpenShift, give the URL of the route thanos-querier in openshift-monitoring with --prometheus, \
    and the token of `oc whoami -t` with --prometheus-token-file. You need the role cluster-monitoring-view.";
const AMAZON: &str = "Check the region, this machine's clock, and that the user of `aws sts get-caller-identity` may use aps:QueryMetrics in this workspace.";

/// A part of a managed service's address, and how to log in there.
const LOGINS: [(&str, &[&str]); 4] = [
    ("openshift-monitoring", &[OPENSHIFT]),
    (
        "googleapis.com",
        &[TOKEN, "`gcloud auth print-access-token` prints one."],
    ),
    (
        "monitor.azure.com",
        &[
            TOKEN,
            "`az account get-access-token --resource https://prometheus.monitor.azure.com --query accessToken -o tsv` prints one.",
        ],
    ),
    (
        "/workspaces/ws-",
        &[
            "Amazon needs signed requests. Leave out other credentials, and add --prometheus-aws-region REGION.",
        ],
    ),
];

/// Returns the lines to print; none if Prometheus was reached. `address` is the one that the user gave, or empty.
pub(super) fn steps(
    error: &BacktestError,
    address: &str,
    is_signed: bool,
    kubectl_flags: &[String],
) -> Vec<String> {
    let mut steps = match (error, service(address)) {
        (BacktestError::Services(_) | BacktestError::NotFound(_), _) => owned(&[ADDRESS, GRAFANA]),
        (BacktestError::Query(error) | BacktestError::OutOfReach(_, error), _)
            if lacks_tenant(error) =>
        {
            return owned(&[TENANT]);
        }
        (BacktestError::Query(QueryError::Denied(_)), None) if is_signed => {
            return owned(&[AMAZON]);
        }
        (BacktestError::OutOfReach(place, _), _) => for_service(place, kubectl_flags),
        (BacktestError::Query(error), Some(place)) if is_out_of_reach(error) => {
            for_service(place, kubectl_flags)
        }
        (BacktestError::Query(error), None) if is_out_of_reach(error) && !address.is_empty() => {
            for_url(error, address)
        }
        _ => return Vec::new(),
    };

    steps.push(format!(
        "{ADDRESS_VARIABLE} and {TOKEN_VARIABLE} can hold the address and the file."
    ));
    steps
}

const fn is_out_of_reach(error: &QueryError) -> bool {
    matches!(
        error,
        QueryError::Unreachable(_)
            | QueryError::Denied(_)
            | QueryError::TimedOut(_)
            | QueryError::Busy(_)
            | QueryError::Unreadable(_)
    )
}

fn lacks_tenant(error: &QueryError) -> bool {
    error.to_string().contains("no org id")
}

/// `place` is `NAMESPACE/NAME:PORT`, which a path may follow.
fn for_service(place: &str, kubectl_flags: &[String]) -> Vec<String> {
    let (namespace, rest) = place.split_once('/').unwrap_or_default();
    if namespace == "openshift-monitoring" {
        return owned(&[OPENSHIFT]);
    }

    let (name, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
    let (name, port) = name.rsplit_once(':').unwrap_or((name, "9090"));
    let (scheme, name) = name.split_once(':').unwrap_or(("http", name));

    let forward = CommandLine::new("kubectl")
        .args(kubectl_flags)
        .args(["-n", namespace, "port-forward"])
        .args([format!("service/{name}"), format!("9090:{port}")]);
    let flag = CommandLine::new("--prometheus").arg(format!("{scheme}://127.0.0.1:9090{path}"));

    vec![
        format!("In another terminal, run: {forward}"),
        format!("Then add {flag}"),
        GRAFANA.to_owned(),
    ]
}

fn for_url(error: &QueryError, url: &str) -> Vec<String> {
    let login = LOGINS.iter().find(|(part, _)| url.contains(part));

    owned(match error {
        QueryError::Denied(_) => login.map_or(&[TOKEN, PASSWORD], |(_, steps)| steps),
        QueryError::Unreachable(why) if why.contains("certificate") => &[CERTIFICATE],
        _ => &[CHECK_URL, GRAFANA],
    })
}

fn owned(steps: &[&str]) -> Vec<String> {
    steps.iter().map(ToString::to_string).collect()
}
