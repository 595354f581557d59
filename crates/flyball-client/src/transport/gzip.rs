//! Asks for compressed responses, and unpacks them while they arrive. Kubernetes compresses those above 128 KiB.
//!
//! tower-http's `Decompression` reads only the first member of a gzip stream. The exception for watches, the limit's message and the
//! yield to time limits would still be needed around it, and they are most of this file.

use std::io::Write as _;

use bytes::{Buf as _, Bytes};
use flate2::write::MultiGzDecoder;
use futures::stream;
use http::{HeaderValue, Request, Response, header};
use http_body::Frame;
use http_body_util::{BodyExt as _, Full, StreamBody};
use tower::BoxError;

use super::{Body, Transport};

const GZIP: &str = "gzip";

/// The same connection, with compression for everything but watches. A response fails once it has more unpacked bytes than
/// `size_limit`.
pub fn compressed(transport: Transport, size_limit: u64) -> Transport {
    transport.wrapped(move |inner, request| send(inner, request, size_limit))
}

async fn send(
    transport: Transport,
    mut request: Request<Full<Bytes>>,
    size_limit: u64,
) -> Result<Response<Body>, BoxError> {
    // Compression would hold back the events of a watch.
    let mut parameters = request.uri().query().unwrap_or_default().split('&');
    if !parameters.any(|parameter| parameter == "watch=true") {
        let accepted = request.headers_mut().entry(header::ACCEPT_ENCODING);
        accepted.or_insert_with(|| HeaderValue::from_static(GZIP));
    }

    let response = transport.send(request).await?;
    let encoding = response.headers().get(header::CONTENT_ENCODING);
    if !encoding.is_some_and(|name| name.as_bytes().eq_ignore_ascii_case(GZIP.as_bytes())) {
        return Ok(response);
    }

    Ok(response.map(|body| {
        let unpacker = Unpacker {
            body: Some(body),
            packed: Bytes::new(),
            decoder: MultiGzDecoder::new(Vec::new()),
            size: 0,
            size_limit,
        };
        StreamBody::new(stream::try_unfold(unpacker, Unpacker::next_part)).boxed_unsync()
    }))
}

struct Unpacker {
    /// `None` after its end.
    body: Option<Body>,
    /// What has arrived, and is not unpacked yet.
    packed: Bytes,
    decoder: MultiGzDecoder<Vec<u8>>,
    size: u64,
    size_limit: u64,
}

impl Unpacker {
    /// One write unpacks only some kilobytes, so a reader can stop before a small response has filled the memory.
    async fn next_part(mut self) -> Result<Option<(Frame<Bytes>, Self)>, BoxError> {
        let Some(body) = &mut self.body else {
            return Ok(None);
        };

        if !self.packed.is_empty() {
            let used = self.decoder.write(&self.packed)?;
            self.packed.advance(used);
        } else if let Some(frame) = body.frame().await {
            self.packed = frame?.into_data().unwrap_or_default();
        } else {
            self.decoder.try_finish()?;
            self.body = None;
        }

        let part = std::mem::take(self.decoder.get_mut());
        self.size += part.len() as u64;
        if self.size > self.size_limit {
            return Err(format!("the response is larger than {} bytes", self.size_limit).into());
        }

        // Lets time limits end a response whose data is all there.
        tokio::task::consume_budget().await;
        Ok(Some((Frame::data(part.into()), self)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scripted::serving_gzip;

    type Change = fn(&mut Vec<u8>);

    #[tokio::test]
    async fn only_a_whole_response_within_the_limit_is_read() {
        let rows: [(&str, Change, u64, Option<usize>); 5] = [
            ("whole", |_| (), 90_000, Some(90_000)),
            (
                "two members",
                |it| it.extend_from_within(..),
                u64::MAX,
                Some(180_000),
            ),
            ("too large", |_| (), 89_999, None),
            ("cut", |it| it.truncate(it.len() / 2), u64::MAX, None),
            (
                "with other bytes after it",
                |it| it.extend([7; 20]),
                u64::MAX,
                None,
            ),
        ];
        for (name, change, limit, expected) in rows {
            let transport = compressed(serving_gzip(&b"pod".repeat(30_000), change), limit);

            let response = transport.send(Request::default()).await.unwrap();
            let body = response.into_body().collect().await;

            assert_eq!(body.ok().map(|it| it.to_bytes().len()), expected, "{name}");
        }
    }
}
