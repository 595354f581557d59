//! Splits the body of a watch into events. In JSON each is a line; in protobuf each follows its length.

use bytes::{Bytes, BytesMut};
use flyball_client::transport::Body;
use http_body_util::BodyExt;

use super::RoundError;

/// **Bound:** if an event is longer than this, the watch is closed.
pub(super) const FRAME_MAX: usize = 32 << 20;

/// One event, not yet parsed.
pub(super) enum Frame {
    Json(Bytes),
    Protobuf(Bytes),
}

pub(super) struct Frames {
    body: Body,
    buffer: BytesMut,
}

impl Frames {
    pub(super) fn new(body: Body) -> Self {
        let buffer = BytesMut::new();
        Self { body, buffer }
    }

    /// The next event; `None` when the watch has ended.
    pub(super) async fn next(&mut self) -> Result<Option<Frame>, RoundError> {
        loop {
            match self.split() {
                Some(Frame::Json(line)) if line.trim_ascii().is_empty() => continue,
                Some(frame) => return Ok(Some(frame)),
                None if self.buffer.len() > FRAME_MAX => return Err(RoundError::FrameTooLong),
                None => {}
            }
            match self.body.frame().await {
                None if self.buffer.trim_ascii().is_empty() => return Ok(None),
                None => return Ok(Some(Frame::Json(self.buffer.split().freeze()))),
                Some(Err(error)) => return Err(RoundError::Broken(error)),
                Some(Ok(frame)) => {
                    if let Ok(data) = frame.into_data() {
                        self.buffer.extend_from_slice(&data);
                    }
                }
            }
        }
    }

    /// Takes the first event from the buffer, if all of it is there.
    fn split(&mut self) -> Option<Frame> {
        // A length below the limit begins with a byte that JSON never contains.
        if *self.buffer.first()? < b'\t' {
            let length = u32::from_be_bytes(*self.buffer.first_chunk()?) as usize;
            let is_whole = self.buffer.len() >= 4 + length;
            return is_whole
                .then(|| Frame::Protobuf(self.buffer.split_to(4 + length).freeze().slice(4..)));
        }
        let end = memchr::memchr(b'\n', &self.buffer)?;
        Some(Frame::Json(self.buffer.split_to(end + 1).freeze()))
    }
}
