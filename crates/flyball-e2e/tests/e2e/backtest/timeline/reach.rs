//! How a timeline reaches Prometheus, and what it says if it can't.

use std::fs;

use flyball_e2e::http::get;

use super::night::{Night, printed, typed, typed_with};
use super::{assert_says, bad_night};
use crate::backtest::server::response;

#[test]
fn replicas_that_scrape_at_other_times_fill_each_others_gaps() {
    let scrapes = |first_second, recorded: [bool; 3]| {
        let mut night = Night::empty();
        night.second = first_second;

        for (restarts, is_recorded) in recorded.into_iter().enumerate() {
            if is_recorded {
                night.scrapes(20, &format!("ready=4 b.restarts={restarts}"));
                night.scrapes(20, &format!("ready=4 b.restarts={}", restarts + 1));
            } else {
                night.second += 1200;
            }
        }
        night
    };
    let night = scrapes(0, [false, true, true]);
    let replicas = [
        night.serve(&[]),
        scrapes(13, [true, false, true]).serve(&[]),
    ];

    for order in [&[0, 1][..], &[1, 1, 0], &[0, 0, 0, 1]] {
        let addresses = replicas.each_ref().map(|one| one.address.clone());
        let mut turns = order.iter().cycle();
        let service =
            replicas[0].front(move |it| get(&addresses[*turns.next().unwrap()], &it.path));

        let out = printed(
            &replicas[0],
            &format!("{} --prometheus {service}", night.command()),
        );
        assert_says(
            &out,
            &["Seen: 3 restarts.", "CPU 70%"],
            &["lacks", "restarts_total"],
        );
    }
}

#[test]
fn a_store_that_refuses_a_pattern_for_the_name_gives_the_same_timeline() {
    let night = bad_night();
    let prometheus = night.serve(&[]);
    let managed = prometheus.front(|request| {
        if request.path.contains("__name__") {
            response(
                "400 Bad Request",
                "=~ is an unsupported matchtype for the __name__ label",
            )
        } else {
            request.pass_on("")
        }
    });

    let line = format!("{} --prometheus {managed}", night.command());
    assert_eq!(
        printed(&prometheus, &line),
        printed(&prometheus, &night.command())
    );
}

#[test]
fn each_refusal_names_the_flag_that_gets_past_it() {
    let night = bad_night();
    let prometheus = night.serve(&[]);
    fs::write(prometheus.path("token"), "secret").unwrap();

    let path = "/api/datasources/proxy/uid/main";
    let grafana = prometheus.front(|request| {
        let has = |line: &str| request.head.iter().any(|one| one == line);
        if !has("authorization: Bearer secret") {
            response("401 Unauthorized", "")
        } else if !has("x-scope-orgid: anonymous") {
            response("401 Unauthorized", "no org id")
        } else {
            request.pass_on(path)
        }
    }) + path;

    let mut line = format!("{} --prometheus {grafana}", night.command());
    for (flag, value) in [
        ("--prometheus-token-file", "token"),
        ("--prometheus-tenant", "anonymous"),
    ] {
        let (code, _, error) = typed(&prometheus, &line);
        assert!(code == Some(5) && error.contains(flag), "{error}");
        line = format!("{line} {flag} {value}");
    }
    let expected = printed(&prometheus, &line);

    let line = format!("{} --prometheus-tenant anonymous", night.command());
    let token = ("FLYBALL_PROMETHEUS_TOKEN_FILE", "token");
    let (_, out, error) = typed_with(
        &prometheus,
        &line,
        &[token, ("FLYBALL_PROMETHEUS", &grafana)],
    );
    let note = "note: the cluster does not tell its release, so Kubernetes 1.37 is assumed";
    assert_eq!(
        (out, error),
        (expected, format!("{note}\nusing --prometheus {grafana}\n"))
    );

    // The token belongs to the address of the environment.
    let variables = [token, ("FLYBALL_PROMETHEUS", &prometheus.address)];
    for variables in [&variables[..], &[token]] {
        let line = format!("{line} --prometheus {grafana}");
        let (_, _, error) = typed_with(&prometheus, &line, variables);
        assert!(error.contains("denied"), "{error}");
    }
}

#[test]
fn a_service_that_does_not_answer_gets_a_port_forward() {
    let line = "timeline -A --context test --prometheus service/watch/mimir:8080/prometheus";
    let (code, _, error) = typed(&bad_night().serve(&[]), line);

    let expected = [
        "kubectl --context test -n watch port-forward service/mimir 9090:8080",
        "--prometheus http://127.0.0.1:9090/prometheus",
    ];
    assert_says(&error, &expected, &[]);
    assert_eq!(code, Some(5));
}
