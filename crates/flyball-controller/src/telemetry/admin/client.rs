//! Reads a page from the admin endpoint of another process.
//!
//! hyper-util's client would only replace the handshake, and would put its own words before the cause of an error.

use std::time::Duration;

use flyball_clock::Clock;
use http::{Request, StatusCode, Uri, header};
use http_body_util::{BodyExt as _, Empty, Limited};
use hyper::body::Bytes;
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use thiserror::Error;
use tokio::net::TcpStream;

/// How long the whole request may take.
const PATIENCE: Duration = Duration::from_secs(10);
/// **Bound:** the longest page that is read, in bytes: some 100,000 HPAs.
const PAGE_MAX: usize = 64 << 20;

/// Why a page could not be read.
#[derive(Debug, Error)]
pub enum PageError {
    /// The address is not an HTTP address.
    #[error("{0} is not the address of an admin endpoint; use one like http://127.0.0.1:8357")]
    Address(String),
    /// No connection, or it was lost.
    #[error(transparent)]
    Broken(Box<dyn std::error::Error + Send + Sync>),
    /// No complete response in time.
    #[error("no answer within {} seconds", PATIENCE.as_secs())]
    Late,
    /// A status code other than 200.
    #[error("the answer to {path} is {status}: {text}")]
    Refused {
        /// The path of the request.
        path: String,
        /// The status code.
        status: StatusCode,
        /// The response body.
        text: String,
    },
}

/// Reads the page at `path` from the endpoint at `address`, such as `http://127.0.0.1:8357`.
pub async fn read(address: &str, path: &str, clock: &Clock) -> Result<Bytes, PageError> {
    tokio::select! {
        biased;
        page = ask(address, path) => page,
        () = clock.sleep(PATIENCE) => Err(PageError::Late),
    }
}

async fn ask(address: &str, path: &str) -> Result<Bytes, PageError> {
    let unusable = || PageError::Address(address.to_owned());
    let plain = address.strip_prefix("http://").unwrap_or(address);
    let uri: Uri = plain
        .trim_end_matches('/')
        .parse()
        .map_err(|_| unusable())?;
    let authority = uri.authority().ok_or_else(unusable)?;
    let host = authority.host().trim_matches(['[', ']']);
    let port = authority.port_u16().unwrap_or(80);

    let stream = TcpStream::connect((host, port)).await.map_err(broken)?;
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream))
        .await
        .map_err(broken)?;
    // The task ends with the response.
    tokio::spawn(connection);

    let request = Request::get(path)
        .header(header::HOST, authority.as_str())
        .header(header::CONNECTION, "close")
        .body(Empty::<Bytes>::new())
        .map_err(broken)?;
    let response = sender.send_request(request).await.map_err(broken)?;
    let status = response.status();
    let body = Limited::new(response.into_body(), PAGE_MAX).collect().await;
    let body = body.map_err(PageError::Broken)?.to_bytes();

    if status == StatusCode::OK {
        return Ok(body);
    }
    Err(PageError::Refused {
        path: path.to_owned(),
        status,
        text: String::from_utf8_lossy(&body).into_owned(),
    })
}

fn broken(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> PageError {
    PageError::Broken(error.into())
}
