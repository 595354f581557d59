//! Reads samples from `/api/v1/read`, as the compressed chunks in which Prometheus stores them. The server sends those without decoding
//! them, which costs it a fiftieth of the same samples as JSON.
//!
//! Source: docs/querying/remote_read_api.md, prompb/remote.proto and storage/remote/chunked.go of Prometheus 3.5.

mod request;
mod xor;

use std::ops::Range;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use flyball_api::protobuf::{self, Malformed};
use http::{Request, Response, StatusCode, Version, header};
use http_body_util::{BodyExt as _, Full};
use thiserror::Error;

use super::{Prometheus, Series};
use crate::transport::Body;

const MEDIA_TYPE: &str = "application/x-streamed-protobuf";
/// The only encoding of chunks that is read. The others are those of native histograms, and of newer releases.
const XOR: i64 = 1;

/// **Bound:** the bytes of one frame. Servers begin a new one after 1 MiB.
const FRAME_MAX: usize = 16 << 20;
/// **Bound:** the bytes that give the length of a frame.
const LENGTH_BYTES_MAX: usize = 4;
const CHECKSUM_BYTES: usize = 4;
/// **Bound:** the samples of one series. 35 days have 3 million at one in each second.
const SERIES_SAMPLES_MAX: usize = 4_000_000;
/// **Bound:** the series of an answer, and the points that are kept of them.
const SERIES_MAX: usize = 500_000;
const POINTS_MAX: usize = 20_000_000;

/// Makes the points of a series from all of its samples.
pub type Keep<'k> = &'k (dyn Fn(&[(f64, f64)]) -> Vec<(f64, f64)> + Sync);

/// Why there are no chunks. The query API is asked instead, and has the better messages.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ChunkError {
    /// The server, or a gateway before it, has no streamed remote read for this client.
    #[error("remote read is refused")]
    Refused,
    /// The server has too many requests.
    #[error("the server is busy")]
    Busy,
    /// The selector has a form that only the server can read.
    #[error("the selector can't be sent")]
    Selector,
    /// The answer has ended early, or is damaged.
    #[error("the answer is incomplete or damaged")]
    Damaged,
    /// A chunk is no XOR chunk.
    #[error("a chunk has an unknown encoding")]
    Encoding,
    /// The answer is above a limit of this reader.
    #[error("the answer is too large")]
    TooLarge,
}

impl From<Malformed> for ChunkError {
    fn from(_: Malformed) -> Self {
        Self::Damaged
    }
}

impl Prometheus {
    /// The same client, which never tries remote read.
    #[must_use]
    pub fn without_chunks(self) -> Self {
        self.lacks_chunks.store(true, Ordering::Relaxed);
        self
    }

    /// The series of a selector after the start of `time` and up to its end, in Unix seconds. Each has the points that `keep` makes of its finite
    /// samples, so it has no staleness marker.
    ///
    /// After a failure that would happen again, this client and its clones send no more of these requests.
    pub async fn chunks(
        &self,
        selector: &str,
        time: Range<i64>,
        keep: Keep<'_>,
    ) -> Result<Vec<Series>, ChunkError> {
        if self.lacks_chunks.load(Ordering::Relaxed) {
            return Err(ChunkError::Refused);
        }
        let body = request::body(selector, &time).ok_or(ChunkError::Selector)?;

        let result = tokio::select! {
            biased;
            result = self.stream(body, ChunkReader::new(time, keep)) => result,
            () = self.clock.sleep(self.time_limit) => Err(ChunkError::Refused),
        };
        if let Err(why) = result.as_ref()
            && *why != ChunkError::Busy
        {
            tracing::debug!(%why, "samples are read as JSON from now on");
            self.lacks_chunks.store(true, Ordering::Relaxed);
        }
        result
    }

    async fn stream(
        &self,
        body: Vec<u8>,
        mut reader: ChunkReader<'_>,
    ) -> Result<Vec<Series>, ChunkError> {
        let mut request = Request::post(format!("{}/api/v1/read", self.prefix))
            .header(header::CONTENT_TYPE, "application/x-protobuf")
            .header(header::CONTENT_ENCODING, "snappy")
            .header("x-prometheus-remote-read-version", "0.1.0")
            .header(header::USER_AGENT, "flyball")
            .body(Full::new(Bytes::from(body)))
            .map_err(|_| ChunkError::Refused)?;
        request.headers_mut().extend(self.headers.clone());

        let response = self.transport.send(request).await;
        let mut body = accepted(response.map_err(|_| ChunkError::Refused)?)?;
        while let Some(frame) = body.frame().await {
            let frame = frame.map_err(|_| ChunkError::Damaged)?;
            reader.push(frame.data_ref().map_or(&[], |data| &data[..]))?;
        }
        reader.finish()
    }
}

/// The body of a response with chunks. The stream has no mark at its end, so HTTP must tell that end from a lost connection.
fn accepted(response: Response<Body>) -> Result<Body, ChunkError> {
    let headers = response.headers();
    let kind = headers.get(header::CONTENT_TYPE);
    let has_chunks = kind.is_some_and(|it| it.as_bytes().starts_with(MEDIA_TYPE.as_bytes()));
    let has_end = response.version() >= Version::HTTP_2
        || headers.contains_key(header::CONTENT_LENGTH)
        || headers.contains_key(header::TRANSFER_ENCODING);

    match response.status() {
        StatusCode::OK if has_chunks && has_end => Ok(response.into_body()),
        StatusCode::TOO_MANY_REQUESTS => Err(ChunkError::Busy),
        _ => Err(ChunkError::Refused),
    }
}

/// Reads the frames of an answer while they arrive. Only one series at a time has all of its samples in memory.
pub struct ChunkReader<'k> {
    time_ms: Range<i64>,
    keep: Keep<'k>,
    /// The beginning of the next frame.
    rest: Vec<u8>,
    /// The series that is arriving. It can have several frames.
    open: Series,
    found: Vec<Series>,
    points: usize,
}

impl<'k> ChunkReader<'k> {
    /// The arguments are those of [`Prometheus::chunks`].
    pub fn new(time: Range<i64>, keep: Keep<'k>) -> Self {
        Self {
            time_ms: request::millis(&time),
            keep,
            rest: Vec::new(),
            open: Series::default(),
            found: Vec::new(),
            points: 0,
        }
    }

    /// Takes the next bytes.
    pub fn push(&mut self, data: &[u8]) -> Result<(), ChunkError> {
        let mut bytes = std::mem::take(&mut self.rest);
        bytes.extend_from_slice(data);

        let mut unread = &bytes[..];
        while let Some(message) = next_frame(&mut unread)? {
            for series in protobuf::repeated(message, 1) {
                self.add(series?)?;
            }
        }

        bytes.drain(..bytes.len() - unread.len());
        self.rest = bytes;
        Ok(())
    }

    /// Returns the series that have any point.
    pub fn finish(mut self) -> Result<Vec<Series>, ChunkError> {
        if !self.rest.is_empty() {
            return Err(ChunkError::Damaged);
        }
        self.close()?;
        Ok(self.found)
    }

    /// Adds a `ChunkedSeries`.
    fn add(&mut self, series: &[u8]) -> Result<(), ChunkError> {
        let label = |label: Result<&[u8], Malformed>| {
            let text = |number| protobuf::text(label?, number).map(str::to_owned);
            Ok((text(1)?, text(2)?))
        };
        let labels = protobuf::repeated(series, 1).map(label);
        let labels = labels.collect::<Result<_, Malformed>>()?;
        if labels != self.open.labels {
            self.close()?;
            self.open.labels = labels;
        }

        let samples = &mut self.open.points;
        for chunk in protobuf::repeated(series, 2) {
            if protobuf::integer(chunk?, 3)? != Some(XOR) {
                return Err(ChunkError::Encoding);
            }

            // The chunks of two blocks can overlap.
            let mut last = samples.last().map_or(f64::NEG_INFINITY, |(at, _)| *at);
            let take = |at_ms: i64, value: f64| {
                let at = at_ms as f64 / 1000.0;
                if self.time_ms.contains(&at_ms) && at > last && value.is_finite() {
                    samples.push((at, value));
                    last = at;
                }
            };
            xor::decode(protobuf::bytes(chunk?, 4)?, take).ok_or(ChunkError::Damaged)?;

            if samples.len() > SERIES_SAMPLES_MAX {
                return Err(ChunkError::TooLarge);
            }
        }
        Ok(())
    }

    fn close(&mut self) -> Result<(), ChunkError> {
        let points = (self.keep)(&self.open.points);
        self.open.points.clear();

        self.points += points.len();
        if !points.is_empty() {
            let labels = std::mem::take(&mut self.open.labels);
            self.found.push(Series { labels, points });
        }

        if self.points > POINTS_MAX || self.found.len() > SERIES_MAX {
            return Err(ChunkError::TooLarge);
        }
        Ok(())
    }
}

/// Takes the message of the first frame from `bytes`; `None` if that frame is not whole yet. It has a length, a checksum, and the message.
fn next_frame<'b>(bytes: &mut &'b [u8]) -> Result<Option<&'b [u8]>, ChunkError> {
    let Some(last) = bytes
        .iter()
        .take(LENGTH_BYTES_MAX)
        .position(|it| *it < 0x80)
    else {
        let is_too_long = bytes.len() >= LENGTH_BYTES_MAX;
        return if is_too_long {
            Err(ChunkError::TooLarge)
        } else {
            Ok(None)
        };
    };
    let (length, rest) = bytes.split_at(last + 1);
    let length = length
        .iter()
        .rfold(0, |sum, byte| sum << 7 | usize::from(byte & 0x7f));
    if length > FRAME_MAX {
        return Err(ChunkError::TooLarge);
    }

    let Some((frame, rest)) = rest.split_at_checked(CHECKSUM_BYTES + length) else {
        return Ok(None);
    };
    let (checksum, message) = frame.split_at(CHECKSUM_BYTES);
    if checksum != crc32c::crc32c(message).to_be_bytes() {
        return Err(ChunkError::Damaged);
    }

    *bytes = rest;
    Ok(Some(message))
}
