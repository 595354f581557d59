//! The client with a scripted server: which errors it returns, and what it repeats.

use serde_json::json;

use super::*;
use crate::scripted::{Answer, Scripted};

const NOTHING: Asked<'_> = Asked {
    resource: "",
    name: "",
};

#[tokio::test(start_paused = true)]
async fn a_call_that_is_never_answered_fails_in_the_end() {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    server.hang("GET /slow");
    let error = server
        .client(&clock)
        .call(Call::get("/slow", NOTHING))
        .await;
    let error = error.expect_err("no answer");
    assert_eq!(error.to_string(), "Get \"/slow\": no answer within 70 s");
    assert_eq!((clock.now_ms(), error.is_transient()), (70_000, true));
}

#[tokio::test(start_paused = true)]
async fn a_lost_connection_and_an_invalid_response_give_different_errors() {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    let client = server.client(&clock);
    server.refuse("GET /a");
    let error = client
        .call(Call::get("/a", NOTHING))
        .await
        .expect_err("refused");
    assert_eq!(error.to_string(), "Get \"/a\": connection refused");
    server.serve("GET /a", json!("no JSON"));
    let error = client
        .object::<Vec<u8>>(Call::get("/a", NOTHING))
        .await
        .expect_err("text");
    assert!(!error.is_transient());
    assert!(
        error
            .to_string()
            .starts_with("cannot read the answer to Get \"/a\": ")
    );
}

#[tokio::test(start_paused = true)]
async fn requests_are_counted_by_code_and_method() {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    let registry = Registry::new();
    let metrics = ClientMetrics::register(&registry).expect("a fresh registry");
    let rate = Rate {
        per_second: 1.0,
        burst: 2,
    };
    let client = ApiClient::new(server.transport(), clock.clone(), rate, metrics);
    server.refuse("GET /b");
    for path in ["/a", "/a", "/b"] {
        assert!(client.call(Call::get(path, NOTHING)).await.is_err());
    }
    assert_eq!(clock.now_ms(), 1_000, "the third waits for a token");
    let text = prometheus::TextEncoder::new().encode_to_string(&registry.gather());
    let text = text.expect("printable");
    let line = |code, count| {
        format!(
            "rest_client_requests_total{{code=\"{code}\",host=\"kubernetes\",method=\"GET\"}} {count}"
        )
    };
    assert!(
        text.contains(&line("404", 2)) && text.contains(&line("<error>", 1)),
        "{text}"
    );
}

/// Sends a request for `/x` until there is a result. Returns it with the seconds it took and the
/// number of requests.
async fn ask(method: Method, first: &[Answer], limit: Option<u64>) -> (String, i64, usize) {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    let request = format!("{method} /x");
    server.serve(&request, json!("done"));
    server.first(&request, first.iter().cloned());
    let mut client = server.client(&clock);
    if let Some(limit) = limit {
        client = client.with_time_limit(Duration::from_secs(limit));
    }
    let call = Call {
        method,
        ..Call::get("/x", NOTHING)
    };
    let result = client.call(call).await;
    let text = result.map_or_else(
        |error| error.to_string(),
        |body| String::from_utf8_lossy(&body).into_owned(),
    );
    (text, clock.now_ms() / 1000, server.requests().len())
}

#[tokio::test(start_paused = true)]
async fn any_request_is_repeated_ten_times_when_the_server_says_when() {
    let later = |code| Answer::Later(code, "2");
    for method in [Method::GET, Method::PUT, Method::POST] {
        let tries = ask(method.clone(), &[later(429), later(503), later(500)], None).await;
        assert_eq!(tries, ("done".to_owned(), 6, 4), "{method}");
        let (_, seconds, requests) = ask(method, &vec![later(429); 20], None).await;
        assert_eq!((seconds, requests), (20, 11));
    }
}

#[tokio::test(start_paused = true)]
async fn a_failure_without_a_time_to_come_back_is_final() {
    let failed = Answer::Reply(503, "no".to_owned());
    let date = Answer::Later(503, "Fri, 31 Dec 1999 23:59:59 GMT");
    for answer in [
        failed,
        date,
        Answer::Later(404, "1"),
        Answer::Later(503, "3600"),
    ] {
        let (_, seconds, requests) = ask(Method::GET, &[answer], None).await;
        assert_eq!((seconds, requests), (0, 1));
    }
}

#[tokio::test(start_paused = true)]
async fn a_read_survives_lost_connections_and_a_write_is_never_sent_twice() {
    for lost in [Answer::Reset, Answer::Cut] {
        let once = ask(Method::GET, std::slice::from_ref(&lost), None).await;
        assert_eq!(once, ("done".to_owned(), 0, 2), "{lost:?}");
        let (_, seconds, requests) = ask(Method::GET, &vec![lost.clone(); 20], None).await;
        assert_eq!((seconds, requests), (9, 11), "{lost:?}");
        for method in [Method::PUT, Method::POST, Method::PATCH, Method::DELETE] {
            let (text, _, requests) = ask(method, std::slice::from_ref(&lost), None).await;
            assert_eq!(requests, 1);
            assert!(text.ends_with("connection reset"), "{text}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_time_limit_counts_for_all_tries_together() {
    let later = vec![Answer::Later(503, "2"); 20];
    let (text, seconds, requests) = ask(Method::PUT, &later, Some(5)).await;
    assert_eq!((seconds, requests), (4, 3));
    assert!(text.contains("unable to handle the request"), "{text}");
    let hangs = [Answer::Later(503, "2"), Answer::Silent];
    let expected = "Get \"/x\": no answer within 3 s".to_owned();
    assert_eq!(ask(Method::GET, &hangs, Some(5)).await, (expected, 5, 2));
}

#[tokio::test(start_paused = true)]
async fn a_watch_is_opened_again_after_a_lost_connection_and_takes_no_token() {
    let server = Scripted::default();
    let clock = Clock::starting_at(0);
    server.first("GET /x", [Answer::Reset, Answer::Later(429, "3")]);
    server.serve("GET /x", json!("event"));
    let rate = Rate {
        per_second: 0.001,
        burst: 3,
    };
    let client = server.client(&clock).with_rate(rate);
    assert!(client.stream("/x", NOTHING).await.is_ok());
    assert_eq!((clock.now_ms(), server.requests().len()), (3_000, 3));
    assert!(client.call(Call::get("/x", NOTHING)).await.is_ok());
    assert_eq!(
        clock.now_ms(),
        3_000,
        "two of three tokens were taken, for repetitions"
    );
}
