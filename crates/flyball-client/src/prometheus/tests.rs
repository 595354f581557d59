//! The client against scripted servers. The tests of `flyball backtest` use it with a real Prometheus.

use crate::scripted::{Answer, Scripted, failure};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

use super::*;

const QUERY: &str = "GET /api/v1/query";

fn success(kind: &str, result: &Value) -> Value {
    json!({"status": "success", "data": {"resultType": kind, "result": result}})
}

fn server() -> (Scripted, Prometheus, Clock) {
    let server = Scripted::default();
    let clock = Clock::system();
    server.serve(QUERY, success("scalar", &json!([5, "1.5"])));
    let client = Prometheus::through(server.transport(), "", clock.clone());
    (server, client, clock)
}

#[tokio::test]
async fn a_range_has_labels_and_values_that_json_cannot_write() {
    let server = Scripted::default();
    let rows = json!([{"metric": {"pod": "a"}, "values": [[10, "0.5"], [40.5, "+Inf"]]}]);
    server.serve("GET /proxy/api/v1/query_range", success("matrix", &rows));
    let client = Prometheus::through(server.transport(), "/proxy/", Clock::system());
    let series = client.range("a{b=\"&\"}", 10, 70, 30).await.unwrap();
    assert_eq!(series[0].labels["pod"], "a");
    assert_eq!(series[0].points, [(10.0, 0.5), (40.5, f64::INFINITY)]);
    let sent = "GET /proxy/api/v1/query_range?query=a%7Bb%3D%22%26%22%7D&start=10&end=70&step=30\
                &timeout=120&partial_response=false&deny_partial_response=1";
    assert_eq!(server.requests(), [sent]);
}

#[tokio::test(start_paused = true)]
async fn a_busy_server_is_asked_again_after_the_time_that_it_names() {
    let (server, client, clock) = server();
    let start = clock.elapsed();
    let starting = Answer::Reply(503, "Service Unavailable".to_owned());
    server.first(QUERY, [Answer::Reset, Answer::Later(429, "7"), starting]);
    let series = client.instant("1.5", None).await.unwrap();
    assert_eq!(series[0].points, [(5.0, 1.5)]);
    assert_eq!(clock.elapsed().saturating_sub(start).as_secs(), 7 + 2);
}

#[tokio::test(start_paused = true)]
async fn repetitions_time_and_size_are_limited() {
    let (server, client, _) = server();
    let small = client.clone().with_size_limit(10).instant("a", None).await;
    assert!(matches!(small, Err(QueryError::TooLarge(_))), "{small:?}");
    server.first(QUERY, [Answer::Later(429, "600")]);
    let late = client.instant("a", None).await;
    assert!(matches!(late, Err(QueryError::Busy(_))), "{late:?}");
    server.requests();
    server.answer(QUERY, 429, json!("too many outstanding requests"));
    let busy = client.instant("a", None).await;
    assert!(matches!(busy, Err(QueryError::Busy(_))), "{busy:?}");
    assert_eq!(server.requests().len(), 7);
    server.hang(QUERY);
    let silent = client.instant("a", None).await;
    assert!(matches!(silent, Err(QueryError::TimedOut(_))), "{silent:?}");
}

#[tokio::test(start_paused = true)]
async fn a_client_without_waits_only_replaces_a_lost_connection() {
    let (server, client, _) = server();
    let client = client.without_waits();

    for (answer, requests) in [
        (Answer::Reply(503, String::new()), 1),
        (Answer::Later(429, "0"), 1),
        (Answer::Reset, 2),
    ] {
        server.first(QUERY, [answer]);
        assert_eq!(client.instant("a", None).await.is_ok(), requests == 2);
        assert_eq!(server.requests().len(), requests);
    }
}

#[tokio::test]
async fn partial_answers_can_be_left_to_the_server() {
    let (server, client, _) = server();
    let mut answer = success("scalar", &json!([5, "1"]));
    answer["warnings"] = json!(["store down"]);
    server.serve(QUERY, answer);

    client
        .with_partial_answers()
        .instant("a", None)
        .await
        .unwrap();
    assert_eq!(server.requests(), [format!("{QUERY}?query=a&timeout=120")]);
}

/// The response of Google's service to a parameter that it doesn't know.
fn unknown_name(name: &str) -> Answer {
    let message = format!(
        "Invalid JSON payload received. Unknown name \"{name}\": Cannot bind query parameter."
    );
    let error = json!({"error": {"code": 400, "message": message, "status": "INVALID_ARGUMENT"}});
    Answer::Reply(400, error.to_string())
}

#[tokio::test]
async fn a_parameter_is_left_out_once_the_server_has_rejected_it() {
    let (server, client, _) = server();
    server.first(
        QUERY,
        ["deny_partial_response", "partial_response"].map(unknown_name),
    );
    client.instant("a", None).await.unwrap();
    client.clone().instant("a", None).await.unwrap();
    let ends = [
        "&partial_response=false&deny_partial_response=1",
        "&partial_response=false",
        "",
        "",
    ];
    assert_eq!(
        server.requests(),
        ends.map(|end| format!("{QUERY}?query=a&timeout=120{end}"))
    );
}

#[tokio::test]
async fn other_errors_do_not_allow_partial_data() {
    let (server, client, _) = server();
    let error = |code, kind, text| {
        Answer::Reply(
            code,
            json!({"status": "error", "errorType": kind, "error": text}).to_string(),
        )
    };
    for (query, answer) in [
        ("a", unknown_name("step")),
        (
            "a",
            error(
                422,
                "execution",
                "unknown store is down, and partial_response is false",
            ),
        ),
        (
            "partial_response(a)",
            error(
                400,
                "bad_data",
                "unknown function with name \"partial_response\"",
            ),
        ),
    ] {
        server.first(QUERY, [answer]);
        client.instant(query, None).await.unwrap_err();
        client.instant("a", None).await.unwrap();
        let requests = server.requests();
        let is_guarded =
            |it: &String| it.ends_with("&partial_response=false&deny_partial_response=1");
        assert!(
            requests.len() == 2 && requests.iter().all(is_guarded),
            "{requests:?}"
        );
    }
}

#[test]
fn answers_without_a_whole_result_are_errors_of_their_kind() {
    let error = |kind, text| json!({"status": "error", "errorType": kind, "error": text});
    let with = |field: &str, value| {
        let mut answer = success("vector", &json!([]));
        answer[field] = value;
        answer
    };
    let samples = "query processing would load too many samples into memory in query execution";
    let points = "exceeded maximum resolution of 11,000 points per timeseries";
    let length = "the total query time range exceeds the limit (err-mimir-max-total-query-length)";
    let chunks =
        "expanding series: the query hit the max number of chunks limit (limit: 20000000 chunks)";
    let data =
        "expanding series: the query hit the aggregated data size limit (limit: 5000000000 bytes)";
    let range = "the query time range exceeds the limit (query length: 840h0m0s, limit: 768h0m0s)";
    let note = json!(["PromQL info: metric might not be a counter"]);
    for (code, body, kind) in [
        (400, error("bad_data", "parse error"), "Err(Invalid"),
        (400, error("bad_data", points), "Err(TooLarge"),
        (400, error("bad_data", length), "Err(TooLarge"),
        (422, error("execution", samples), "Err(TooLarge"),
        (422, error("execution", chunks), "Err(TooLarge"),
        (422, error("execution", data), "Err(TooLarge"),
        (400, error("bad_data", range), "Err(TooLarge"),
        (422, error("execution", "duplicate series"), "Err(Failed"),
        (503, error("timeout", "query timed out"), "Err(TimedOut"),
        (422, error("execution", "query timed out"), "Err(TimedOut"),
        (401, json!("no org id"), "Err(Denied"),
        (403, failure(403, "Forbidden", "no proxy"), "Err(Denied"),
        (302, json!("sign in"), "Err(Unreadable"),
        (200, json!("<html>"), "Err(Unreadable"),
        (200, with("warnings", json!(["store down"])), "Err(Partial"),
        (200, with("isPartial", json!(true)), "Err(Partial"),
        (200, success("string", &json!([1, "a"])), "Err(Invalid"),
        (200, success("scalar", &json!([1, "a"])), "Err(Unreadable"),
        (200, with("warnings", note), "Ok([])"),
        (200, success("matrix", &Value::Null), "Ok([])"),
    ] {
        let code = StatusCode::from_u16(code).unwrap();
        let read = answer::read(code, body.to_string().as_bytes(), PartialAnswers::Refused);
        let read = format!("{:?}", read.map(|result| result.series));
        assert!(read.starts_with(kind), "{body}: {read}");
    }
}

/// What a server on this machine receives from a client for the endpoint that `change` makes of its address.
async fn received(change: impl FnOnce(&mut Endpoint)) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut endpoint = Endpoint {
        url: format!("{}/prefix/", listener.local_addr().unwrap()),
        ..Endpoint::default()
    };
    change(&mut endpoint);
    let client = Prometheus::at(&endpoint, &Environment::default(), Clock::system()).unwrap();
    let client = client.with_header("X-Scope-OrgID: shop").unwrap();
    let serve = async {
        let (mut stream, _) = listener.accept().await.unwrap();
        let mut asked = vec![0; 4096];
        let length = stream.read(&mut asked).await.unwrap();
        let answer = b"HTTP/1.1 401 No\r\ncontent-length: 0\r\n\r\n";
        stream.write_all(answer).await.unwrap();
        String::from_utf8_lossy(&asked[..length]).into_owned()
    };
    tokio::join!(serve, client.instant("up", None)).0
}

#[tokio::test]
async fn a_server_gets_only_the_credentials_of_its_endpoint() {
    let plain = received(|_| {}).await;
    assert!(plain.starts_with("GET /prefix/api/v1/query?"), "{plain}");
    assert!(plain.contains("x-scope-orgid: shop"), "{plain}");
    assert!(!plain.contains("authorization"), "{plain}");

    let basic = received(|endpoint| {
        endpoint.url = format!("http://me:p%40ss@{}", endpoint.url);
        assert!(!format!("{endpoint:?}").contains("p%40ss"));
    });
    assert!(basic.await.contains("authorization: Basic bWU6cEBzcw=="));

    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "secret\n").unwrap();
    let token = received(|endpoint| endpoint.token_file = Some(file.path().to_owned()));
    assert!(token.await.contains("authorization: Bearer secret\r\n"));
}

#[tokio::test]
async fn an_answer_is_compressed_and_its_unpacked_size_is_limited() {
    let answer = success("scalar", &json!([5, "1.5"])).to_string() + &" ".repeat(1 << 20);
    let server = crate::scripted::serving_gzip(answer.as_bytes(), |_| ());
    let client = Prometheus::through(server, "", Clock::system());

    let whole = client.instant("a", None).await;
    let limited = client.with_size_limit(1 << 19).instant("a", None).await;

    assert_eq!(whole.unwrap()[0].points, [(5.0, 1.5)]);
    assert!(
        matches!(limited, Err(QueryError::TooLarge(_))),
        "{limited:?}"
    );
}
