//! HTTP/2 connections in memory, in virtual time.

use std::sync::Arc;

use http::{Method, Request, Response};
use http_body_util::BodyExt;
use hyper_util::rt::TokioIo;
use prometheus::Registry;
use tokio::io::DuplexStream;
use tokio::sync::mpsc;

use super::*;
use crate::api_client::{ApiClient, Call, ClientMetrics, Rate};
use crate::api_error::Asked;
use crate::transport::Transport;

/// A client, and the other ends of the connections that it opens.
fn client() -> (HttpClient, mpsc::UnboundedReceiver<DuplexStream>) {
    let (opened, ends) = mpsc::unbounded_channel();
    let dialer = service_fn(move |_: Uri| {
        let (near, far) = tokio::io::duplex(1 << 16);
        let opened = opened.send(far);
        async move {
            opened?;
            Ok::<_, BoxError>(Wire {
                stream: Box::new(TokioIo::new(near)),
                speaks_http2: true,
                is_proxied: false,
            })
        }
    });
    (http(BoxCloneSyncService::new(dialer)), ends)
}

#[tokio::test(start_paused = true)]
async fn a_server_that_falls_silent_is_noticed_after_45_seconds() {
    let (client, mut ends) = client();
    let server = tokio::spawn(async move {
        let end = ends.recv().await.expect("a connection");
        let mut connection = h2::server::handshake(end).await.expect("HTTP/2");
        let request = connection.accept().await.expect("a request");
        let (_, mut respond) = request.expect("a request");
        let body = respond.send_response(Response::new(()), false);
        // Sends the headers of the response, and nothing after that.
        let idle = tokio::time::timeout(Duration::from_secs(1), connection.accept());
        assert!(idle.await.is_err(), "there is one request");
        (connection, body)
    });
    let request = Request::get("https://api/watch").body(Full::default());
    let response = client.request(request.expect("a request")).await;
    let _silent = server.await.expect("no panic");
    let clock = Clock::starting_at(0);
    let frame = response.expect("an answer").into_body().frame().await;
    assert!(frame.expect("no regular end").is_err());
    assert!(
        clock.elapsed() <= PING_AFTER + PING_LIMIT,
        "{:?}",
        clock.elapsed()
    );
}

/// Sends a request to a server that ends the first attempt with `reason`. Returns whether it was
/// sent again and succeeded.
async fn is_sent_again(method: Method, reason: h2::Reason) -> bool {
    let (client, mut ends) = client();
    tokio::spawn(async move {
        let end = ends.recv().await.expect("a connection");
        let mut connection = h2::server::handshake(end).await.expect("HTTP/2");
        let mut is_first = true;
        while let Some(Ok((_, mut respond))) = connection.accept().await {
            if std::mem::take(&mut is_first) {
                respond.send_reset(reason);
            } else {
                let sent = respond.send_response(Response::new(()), true);
                sent.expect("an answer");
            }
        }
    });
    let client = Arc::new(client);
    let transport = Transport::in_process(service_fn(move |mut request: Request<_>| {
        *request.uri_mut() = Uri::from_static("https://api/x");
        client.request(request)
    }));
    let metrics = ClientMetrics::register(&Registry::new()).expect("a fresh registry");
    let rate = Rate {
        per_second: -1.0,
        burst: 1,
    };
    let asked = Asked {
        resource: "",
        name: "",
    };
    let call = Call {
        method,
        ..Call::get("/x", asked)
    };
    let client = ApiClient::new(transport, Clock::starting_at(0), rate, metrics);
    client.call(call).await.is_ok()
}

#[tokio::test(start_paused = true)]
async fn a_write_is_sent_again_only_if_the_server_refused_it_unread() {
    for (method, reason, expected) in [
        (Method::PUT, h2::Reason::REFUSED_STREAM, true),
        (Method::PUT, h2::Reason::INTERNAL_ERROR, false),
        (Method::GET, h2::Reason::INTERNAL_ERROR, true),
    ] {
        let again = is_sent_again(method.clone(), reason).await;
        assert_eq!(again, expected, "{method} {reason}");
    }
}
