//! AWS Signature Version 4, in the headers of a request.
//!
//! Source: the IAM User Guide, "Create a signed AWS API request".
//!
//! aws-sigv4 would replace about 120 lines of a format that never changes, and add 23 crates to every build. A test compares the
//! signatures with botocore's.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use http::request::Parts;
use http::{HeaderMap, HeaderValue, Uri, header};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, percent_encode};
use ring::{digest, hmac};
use tower::BoxError;

use super::credentials::AccessKey;

const ALGORITHM: &str = "AWS4-HMAC-SHA256";
/// All but the unreserved characters of RFC 3986.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'~');

/// What a signature is valid for.
pub(super) struct Scope<'a> {
    pub(super) region: &'a str,
    pub(super) service: &'a str,
    pub(super) now_ms: i64,
}

/// Adds the headers of the signature to a request whose path will follow the URL `base`.
pub(super) fn sign(
    head: &mut Parts,
    base: &Uri,
    body: &[u8],
    key: &AccessKey,
    scope: &Scope<'_>,
) -> Result<(), BoxError> {
    let now = jiff::Timestamp::from_millisecond(scope.now_ms)?;
    let time = now.strftime("%Y%m%dT%H%M%SZ").to_string();
    let day = now.strftime("%Y%m%d").to_string();

    // HTTP/1 would leave out a default port and HTTP/2 would not, so the header is set here.
    let host = base.authority().ok_or("the address has no host")?;
    head.headers.insert(header::HOST, host.as_str().try_into()?);
    head.headers.insert("x-amz-date", time.as_str().try_into()?);
    if let Some(token) = &key.session_token {
        head.headers
            .insert("x-amz-security-token", sensitive(token)?);
    }

    let headers = signed_headers(&head.headers)?;
    let names = headers.keys().copied().collect::<Vec<_>>().join(";");
    let lines = headers.iter().map(|(name, it)| format!("{name}:{it}"));
    let request = [
        head.method.as_str(),
        &canonical_path(&[base.path(), head.uri.path()].concat()),
        &canonical_query(head.uri.query().unwrap_or_default()),
        &lines.collect::<Vec<_>>().join("\n"),
        "",
        &names,
        &hash(body),
    ];

    let steps = [&day, scope.region, scope.service, "aws4_request"];
    let credential = steps.join("/");
    let request = hash(request.join("\n").as_bytes());
    let message = [ALGORITHM, &time, &credential, &request].join("\n");

    // Each result is the key for the next step.
    let secret = format!("AWS4{}", key.secret).into_bytes();
    let signing_key = steps.iter().fold(secret, |key, step| mac(&key, step));
    let signature = hex(&mac(&signing_key, &message));

    let authorization = format!(
        "{ALGORITHM} Credential={}/{credential}, SignedHeaders={names}, Signature={signature}",
        key.id
    );
    head.headers
        .insert(header::AUTHORIZATION, sensitive(&authorization)?);
    Ok(())
}

/// The headers that must be signed. A proxy may change the others.
fn signed_headers(headers: &HeaderMap) -> Result<BTreeMap<&str, String>, BoxError> {
    let mut signed = BTreeMap::new();

    for name in headers.keys().map(http::HeaderName::as_str) {
        if name.starts_with("x-amz-") || ["host", "content-type"].contains(&name) {
            let mut values = Vec::new();
            for value in headers.get_all(name) {
                values.push(
                    value
                        .to_str()?
                        .split_whitespace()
                        .collect::<Vec<_>>()
                        .join(" "),
                );
            }
            signed.insert(name, values.join(","));
        }
    }
    Ok(signed)
}

/// The path is encoded a second time, as for each service but S3.
fn canonical_path(path: &str) -> String {
    let segments = path.split('/').filter(|segment| !segment.is_empty());
    let segments = segments.map(|segment| percent_encode(segment.as_bytes(), ENCODED).to_string());

    format!("/{}", segments.collect::<Vec<_>>().join("/"))
}

fn canonical_query(query: &str) -> String {
    let encoded =
        |text| percent_encode(&percent_decode_str(text).collect::<Vec<_>>(), ENCODED).to_string();

    let pairs = query.split('&').filter(|pair| !pair.is_empty());
    let pairs = pairs.map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    let mut pairs: Vec<_> = pairs
        .map(|(name, value)| [encoded(name), encoded(value)])
        .collect();
    pairs.sort();

    pairs
        .iter()
        .map(|pair| pair.join("="))
        .collect::<Vec<_>>()
        .join("&")
}

fn sensitive(text: &str) -> Result<HeaderValue, BoxError> {
    let mut value = HeaderValue::try_from(text)?;
    value.set_sensitive(true);
    Ok(value)
}

fn mac(key: &[u8], message: &str) -> Vec<u8> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, key);
    hmac::sign(&key, message.as_bytes()).as_ref().to_vec()
}

fn hash(bytes: &[u8]) -> String {
    hex(digest::digest(&digest::SHA256, bytes).as_ref())
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    })
}
