//! Does the API server answer, which release is it, and does its clock agree with the one of this machine?

use flyball_api::time;
use flyball_core::release::{self, Release};
use flyball_core::time::{Instant, Span};
use flyball_hpa::assist::Limit;

use super::{Finding, Trouble};
use crate::words::span;

/// Clocks that differ by less do no harm: metrics are older than that.
const DIFFERENCE_MAX: Span = Span::seconds(5);
/// The header has whole seconds.
const SECOND: Span = Span::seconds(1);
const MONTHS: [&str; 12] = [
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
];

/// Whether the first request had a response.
pub fn reached(reply: &Result<(), Trouble>) -> Finding {
    match reply {
        Err(Trouble::Silent(why)) => Finding::problem(
            "server",
            format!("The API server does not answer: {why}."),
            "`kubectl cluster-info` prints its address; check the network, a VPN or a proxy on the way.",
        ),
        Err(Trouble::LoggedOut) => Finding::problem(
            "server",
            "The API server does not accept your credentials.",
            "Log in again, or name another kubeconfig with --kubeconfig.",
        ),
        Err(Trouble::Failed(why)) => Finding::problem(
            "server",
            format!("The API server answers with an error: {why}."),
            "`kubectl get --raw /readyz?verbose` shows which part of it isn't ready.",
        ),
        // Some clusters allow nobody to read the version.
        Ok(()) | Err(Trouble::Missing | Trouble::Forbidden) => {
            Finding::fine("server", "The API server answers.")
        }
    }
}

/// What is special about Kubernetes `1.minor`; `None` for the release that Flyball follows by default.
pub(crate) fn release(minor: u8) -> Option<Finding> {
    let release = Release::nearest(minor);
    let mut text = format!(
        "The cluster has Kubernetes 1.{minor}. Flyball's controller decides as {} unless it has `--profile cluster` or manages scale-down.",
        Release::DEFAULT
    );
    if Limit::of_release(release).is_some() {
        text += " Flyball can't make the built-in controller sync early here, so assist mode needs managed scale-down or `assist.way=write`.";
    }
    text.extend(release::caveat(minor).map(|caveat| format!(" {caveat}.")));
    (release != Release::DEFAULT).then(|| Finding::fine("release", text))
}

/// How far the server's clock is ahead of this machine's, at least. `date` is the header `Date` of a response to a request that
/// was sent and answered between these times. `None` if the header can't be read.
pub fn ahead(date: &str, sent: Instant, answered: Instant) -> Option<Span> {
    let date = Instant(http_date(date)?);
    Some(if date > answered {
        date.since(answered)
    } else {
        Span(date.plus(SECOND).since(sent).0.min(0))
    })
}

/// Whether the clocks agree, from the result of [`ahead`].
pub fn clocks(ahead: Option<Span>) -> Finding {
    let Some(ahead) = ahead else {
        return Finding::fine(
            "clocks",
            "The API server does not say what time it is, so clocks were not compared.",
        );
    };
    if ahead.0.abs() <= DIFFERENCE_MAX.0 {
        return Finding::fine("clocks", "The clocks of this machine and the server agree.");
    }
    let side = if ahead.0 < 0 { "ahead of" } else { "behind" };
    let text = format!(
        "The clock of this machine is {} {side} that of the API server. Ages use the server's time.",
        span(Span(ahead.0.abs()))
    );
    Finding::fine("clocks", text)
}

/// Reads `Wed, 23 Dec 2026 04:14:42 GMT` as milliseconds since 1970.
fn http_date(text: &str) -> Option<i64> {
    let words: Vec<_> = text.split(' ').collect();
    let [_, day, month, year, clock, "GMT"] = words.as_slice() else {
        return None;
    };
    let month = MONTHS.iter().position(|name| name == month)? + 1;
    time::parse(&format!("{year}-{month:02}-{day}T{clock}Z"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOON: &str = "Thu, 01 Jan 2026 12:00:00 GMT";

    #[test]
    fn the_time_of_the_request_and_the_missing_fraction_are_no_difference() {
        let noon = 1_767_268_800_000;
        for (sent, answered, expected) in [
            (0, 10, 0),
            (900, 950, 0),
            (-3000, 200, 0),
            (-8000, -7000, 7000),
            (61_000, 61_500, -60_000),
        ] {
            let found = ahead(NOON, Instant(noon + sent), Instant(noon + answered));
            assert_eq!(found, Some(Span(expected)), "{sent} {answered}");
        }
        assert_eq!(ahead("yesterday", Instant(0), Instant(0)), None);
    }

    #[test]
    fn a_difference_is_named_but_is_no_problem_of_the_cluster() {
        for (ahead, words) in [
            (None, None),
            (Some(5000), None),
            (Some(90_000), Some("1 min 30 s behind")),
            (Some(-6000), Some("6 s ahead of")),
        ] {
            let finding = clocks(ahead.map(Span));
            assert!(!finding.is_problem(), "{ahead:?}");
            assert!(
                finding.text.contains(words.unwrap_or_default()),
                "{finding:?}"
            );
        }
    }

    #[test]
    fn a_server_that_forbids_to_read_its_version_is_reached() {
        for (reply, is_problem) in [
            (Ok(()), false),
            (Err(Trouble::Forbidden), false),
            (Err(Trouble::LoggedOut), true),
            (Err(Trouble::Failed("etcd is down".to_owned())), true),
            (Err(Trouble::Silent("connection refused".to_owned())), true),
        ] {
            assert_eq!(reached(&reply).is_problem(), is_problem, "{reply:?}");
        }
    }
}
