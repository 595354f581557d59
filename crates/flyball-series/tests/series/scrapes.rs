//! From the responses of a pod to the values of its metrics.

#![allow(clippy::unwrap_used, reason = "tests")]

use flyball_series::history::History;
use flyball_series::plan::Plan;
use flyball_series::{Format, Scrape};
use serde_json::{Value, from_value, json};

/// The value of a metric after the last of these responses, each with its time in seconds; or the start of why there is none.
fn value(mut metric: Value, format: Format, responses: &[(i64, &str)]) -> String {
    metric["name"] = json!("m");
    let spec = json!({"pods": {"selector": {}, "port": 80}, "metrics": [metric]});
    let plan = Plan::of(&from_value(json!({"spec": spec})).unwrap()).unwrap();
    let mut history = History::default();
    let mut last = String::new();
    for (seconds, body) in responses {
        let mut scrape = Scrape::new(&plan, format);
        last = match scrape.feed(body.as_bytes()).and_then(|()| scrape.finish()) {
            Ok(samples) => match history.add(&plan, &samples, seconds * 1000)[0] {
                Ok(value) => format!("{value:.2}"),
                Err(why) => format!("{why:?}"),
            },
            Err(error) => format!("{error:?}"),
        };
    }
    last.split('(').next().unwrap().to_owned()
}

#[test]
fn a_gauge_is_the_sum_of_the_series_in_the_last_response() {
    for (body, expected) in [
        (
            "a{b=\"1\"} 1\n# HELP a\na{b=\"2\"} 2\nab 4\na{b=\"x\"} 8",
            "3.00",
        ),
        (
            "a{b=\"1\",c=\"2\"} 1\na{c=\"2\",d=\"\",b=\"1\"} 2\n",
            "1.00",
        ),
        ("other 1\n{\"a\"} 2\n", "2.00"),
        ("a 1\nother{ broken\n", "1.00"),
        ("other 1\na{ broken\n", "Malformed"),
        ("other 1\na", "Malformed"),
        ("other 1\n", "NoSeries"),
        ("a 1\na{b=\"1\"} NaN\n", "NotANumber"),
        ("a +Inf\n", "NotANumber"),
        ("a 1 701000\n", "1.00"),
        ("a 1 700000\n", "Stale"),
        (
            "a{quantile=\"0.5\"} 1\na{quantile=\"0.9\"} 2\n",
            "SeveralQuantiles",
        ),
    ] {
        let responses = [(997, "a 100\n"), (1000, body)];
        assert_eq!(
            value(json!({"gauge": "a{b!='x'}"}), Format::Text, &responses),
            expected,
            "{body}"
        );
    }
}

#[test]
fn zero_needs_a_sign_that_the_application_has_answered_and_that_the_selector_can_match() {
    for (selector, body, expected) in [
        // Only a sidecar has answered, or a library for Go has nothing to print yet.
        ("a_total", "other 1\n", "NoSeries"),
        ("a_total", "", "NoSeries"),
        ("a_total", "# TYPE a_total_other counter\n", "NoSeries"),
        // Libraries for Python and Node.js name an unused family.
        (
            "a_total",
            "# HELP a_total A.\n# TYPE a_total counter\nother 1\n",
            "0.00",
        ),
        (
            "a_total{b='c'}",
            "# TYPE a counter\n# TYPE a_more gauge\na_more 1\n",
            "0.00",
        ),
        // The family is in use, under another name.
        ("a", "# TYPE a counter\na_total 1\n", "NoSeries"),
        (
            "a_bucket",
            "# HELP a A.\n# TYPE a summary\na_count 1\n",
            "NoSeries",
        ),
        ("a{path!='/healthz'}", "a{path=\"/healthz\"} 1\n", "0.00"),
        ("a{code=~'5..',job=~'.*'}", "a{code=\"200\"} 1\n", "0.00"),
        (
            "a{code='200',job='web'}",
            "# TYPE a gauge\na{code=\"200\"} 1\n",
            "NoLabel",
        ),
        ("a{job!=''}", "a 1\n", "NoLabel"),
        ("a", "# TYPE a gauge\na 1 -400000\n", "Stale"),
        ("a", "a NaN\n", "NotANumber"),
        ("a", "<!doctype html>\n", "Malformed"),
        ("a", "ok", "Malformed"),
    ] {
        for function in ["gauge", "rate"] {
            let metric = json!({function: selector, "absentAsZero": true});
            let found = value(metric, Format::Text, &[(0, body)]);
            assert_eq!(found, expected, "{function}: {selector} in {body}");
        }
    }
    let without_switch = value(
        json!({"gauge": "a"}),
        Format::Text,
        &[(0, "# TYPE a gauge\n")],
    );
    assert_eq!(without_switch, "NoMatch");
}

#[test]
fn open_metrics_has_times_in_seconds_and_must_be_complete() {
    for (body, expected) in [("a 1 999.5\n# EOF\n", "1.00"), ("a 1\n", "Incomplete")] {
        assert_eq!(
            value(json!({"gauge": "a"}), Format::OpenMetrics, &[(1000, body)]),
            expected
        );
    }
}

#[test]
fn a_rate_covers_the_time_in_which_the_pod_responded() {
    for (responses, expected) in [
        (&[(0, "a 1000")][..], "OneSample"),
        (&[(0, "a 1000"), (3, "a 1030")], "10.00"),
        // What a process had counted between the last scrape and its end is lost.
        (&[(0, "a 1000"), (3, "a 5")], "Reset"),
        (
            &[(0, "a 1000"), (3, "a 5"), (6, "a 35"), (9, "a 65")],
            "10.00",
        ),
        // A response that was cut off in a number.
        (
            &[(0, "a 1000"), (3, "a 10"), (6, "a 1060"), (9, "a 1090")],
            "10.00",
        ),
        (&[(0, "a 1000"), (3, "a NaN"), (6, "a 1060")], "10.00"),
        // Responses that take longer than the window.
        (&[(0, "a 1000"), (20, "a 1200")], "10.00"),
        (&[(0, "a 1000"), (20, "a 1200"), (23, "a 1230")], "10.00"),
        // After a long gap, a restart may be hidden.
        (
            &[(0, "a 1000"), (3, "a 1030"), (100, "a 1100")],
            "OneSample",
        ),
        // The first increase has left the window.
        (
            &[(0, "a 0"), (6, "a 900"), (12, "a 960"), (18, "a 1020")],
            "10.00",
        ),
        // A series that is gone for a while has counted on.
        (&[(0, "a 1000"), (3, "a 1030"), (6, "")], "NoSeries"),
        (
            &[(0, "a 1000"), (3, "a 1030"), (12, ""), (16, "a 1160")],
            "10.00",
        ),
        // A sample that is exported twice counts once.
        (&[(0, "a 0 0"), (3, "a 30 3000"), (6, "a 30 3000")], "10.00"),
    ] {
        assert_eq!(
            value(json!({"rate": "a"}), Format::Text, responses),
            expected,
            "{responses:?}"
        );
    }
}

#[test]
fn the_reset_of_one_counter_is_not_hidden_by_another() {
    let responses = [
        (0, "a{b=\"1\"} 10\na{b=\"2\"} 10"),
        (2, "a{b=\"1\"} 4\na{b=\"2\"} 30"),
    ];
    assert_eq!(
        value(json!({"rate": "a"}), Format::Text, &responses),
        "12.00"
    );
}

#[test]
fn a_quantile_is_that_of_the_observations_in_the_window() {
    let buckets = |[one, two]: [u32; 2]| {
        format!(
            "a_bucket{{le=\"1\"}} {one}\na_bucket{{le=\"2.0\"}} {two}\na_bucket{{le=\"+Inf\"}} {two}\na_count {two}\n"
        )
    };
    for (before, after, absent_as_zero, expected) in [
        (1000, [1000, 1010], false, "1.50"),
        (1000, [1000, 1000], true, "OneSample"),
        (0, [0, 0], false, "NoObservations"),
        (0, [0, 0], true, "0.00"),
    ] {
        let metric = json!({"histogram": "a", "quantile": 0.5, "absentAsZero": absent_as_zero});
        let responses = [(0, &*buckets([before; 2])), (15, &*buckets(after))];
        assert_eq!(value(metric, Format::Text, &responses), expected);
    }
}

#[test]
fn too_many_series_or_a_bad_line_only_concern_their_own_metric() {
    let series = |count: u32| {
        (0..count)
            .map(|id| format!("a{{id=\"{id}\"}} 1\n"))
            .collect::<Vec<_>>()
            .concat()
    };
    let long = "x".repeat(70_000);
    let metrics = json!([{"name": "a", "gauge": "a"}, {"name": "b", "gauge": "b"}]);
    let spec = json!({"pods": {"selector": {}, "port": 80}, "metrics": metrics});
    let plan = Plan::of(&from_value(json!({"spec": spec})).unwrap()).unwrap();
    for (body, expected) in [
        (series(1000), "Ok(1000.0)"),
        (series(1001), "Err(TooManySeries(1000))"),
        (
            format!("# {long}\nother{{c=\"{long}\"}} 1\na 1\n"),
            "Ok(1.0)",
        ),
        (format!("a{{c=\"{long}\"}} 1\n"), "Err(LongLine(1))"),
        ("a NaN\n".to_owned(), "Err(NotANumber)"),
        ("a 1\na{ 1\n".to_owned(), "Err(Malformed(2, "),
    ] {
        for size in [1000, usize::MAX] {
            let mut scrape = Scrape::new(&plan, Format::Text);
            let body = format!("{body}b 2\n");
            body.as_bytes()
                .chunks(size)
                .for_each(|piece| scrape.feed(piece).unwrap());
            let values = History::default().add(&plan, &scrape.finish().unwrap(), 0);
            assert!(
                format!("{:?}", values[0]).starts_with(expected),
                "{values:?}"
            );
            assert_eq!(values[1], Ok(2.0));
        }
    }
}
