//! Takes an HTTP/1 response apart while it arrives, and passes its body on to the parser. It does no I/O.

use flyball_series::plan::Plan;
use flyball_series::{Format, Samples, Scrape};

use crate::metrics::sources::trouble::Trouble;

/// **Bound:** bytes of all headers, or of the line before a chunk.
const HEAD_MAX: usize = 16_384;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Next {
    Head,
    Bytes(usize),
    UntilClosed,
    ChunkSize,
    Chunk(usize),
    ChunkEnd,
    Trailer,
    Nothing,
}

pub(super) struct Response<'p> {
    plan: &'p Plan,
    scrape: Scrape<'p>,
    next: Next,
    /// The start of the head or of a line.
    partial: Vec<u8>,
    received: usize,
    bytes_max: usize,
    keeps_connection: bool,
}

impl<'p> Response<'p> {
    pub(super) const fn new(plan: &'p Plan, bytes_max: usize) -> Self {
        Self {
            plan,
            scrape: Scrape::new(plan, Format::Text),
            next: Next::Head,
            partial: Vec::new(),
            received: 0,
            bytes_max,
            keeps_connection: false,
        }
    }

    pub(super) const fn has_begun(&self) -> bool {
        self.received > 0
    }

    pub(super) fn is_complete(&self) -> bool {
        self.next == Next::Nothing
    }

    pub(super) const fn keeps_connection(&self) -> bool {
        self.keeps_connection
    }

    /// The pod has closed the connection. Returns whether that ends the response as it should.
    pub(super) fn close(&mut self) -> bool {
        self.keeps_connection = false;
        std::mem::replace(&mut self.next, Next::Nothing) == Next::UntilClosed
    }

    pub(super) fn finish(self) -> Result<Samples, Trouble> {
        Ok(self.scrape.finish()?)
    }

    pub(super) fn feed(&mut self, mut bytes: &[u8]) -> Result<(), Trouble> {
        self.received += bytes.len();
        if self.received > self.bytes_max {
            return Err(Trouble::TooLarge(self.bytes_max));
        }
        while !bytes.is_empty() {
            let used = match self.next {
                Next::Bytes(left) => self.body(bytes, left, Next::Bytes, Next::Nothing)?,
                Next::Chunk(left) => self.body(bytes, left, Next::Chunk, Next::ChunkEnd)?,
                Next::UntilClosed => return Ok(self.scrape.feed(bytes)?),
                Next::Nothing => return Err(Trouble::NotHttp),
                Next::Head | Next::ChunkSize | Next::ChunkEnd | Next::Trailer => {
                    self.line(bytes)?
                }
            };
            bytes = &bytes[used..];
        }
        Ok(())
    }

    fn body(
        &mut self,
        bytes: &[u8],
        left: usize,
        more: fn(usize) -> Next,
        then: Next,
    ) -> Result<usize, Trouble> {
        let used = bytes.len().min(left);
        self.scrape.feed(&bytes[..used])?;
        self.next = if used == left {
            then
        } else {
            more(left - used)
        };
        Ok(used)
    }

    /// Reads up to the end of a line; returns how many bytes that were.
    fn line(&mut self, bytes: &[u8]) -> Result<usize, Trouble> {
        let end = bytes.iter().position(|byte| *byte == b'\n');
        let used = end.map_or(bytes.len(), |end| end + 1);
        self.partial.extend_from_slice(&bytes[..used]);

        let is_other = self.next == Next::Head
            && !self
                .partial
                .iter()
                .zip(b"HTTP/1.")
                .all(|(one, other)| one == other);
        if is_other || self.partial.len() > HEAD_MAX {
            return Err(Trouble::NotHttp);
        }

        let ends_head = self.partial.ends_with(b"\n\r\n") || self.partial.ends_with(b"\n\n");
        let is_empty = self.partial.trim_ascii().is_empty();
        self.next = match self.next {
            _ if end.is_none() => return Ok(used),
            Next::Head if !ends_head => return Ok(used),
            Next::Head => self.head()?,
            Next::ChunkSize => match httparse::parse_chunk_size(&self.partial) {
                Ok(httparse::Status::Complete((_, 0))) if !is_empty => Next::Trailer,
                Ok(httparse::Status::Complete((_, size @ 1..))) => {
                    Next::Chunk(size.try_into().unwrap_or(usize::MAX))
                }
                _ => return Err(Trouble::NotHttp),
            },
            Next::ChunkEnd if is_empty => Next::ChunkSize,
            Next::Trailer if is_empty => Next::Nothing,
            Next::Trailer => Next::Trailer,
            _ => return Err(Trouble::NotHttp),
        };

        self.partial.clear();
        Ok(used)
    }

    fn head(&mut self) -> Result<Next, Trouble> {
        let mut headers = [httparse::EMPTY_HEADER; 100];
        let mut head = httparse::Response::new(&mut headers);
        head.parse(&self.partial).map_err(|_| Trouble::NotHttp)?;
        match head.code.ok_or(Trouble::NotHttp)? {
            200 => {}
            code @ 300..400 => return Err(Trouble::Redirect(code)),
            code => return Err(Trouble::Status(code)),
        }

        let header = |name: &str| {
            let found = head
                .headers
                .iter()
                .find(|header| header.name.eq_ignore_ascii_case(name));
            found.map(|header| header.value.trim_ascii())
        };
        if header("content-encoding").is_some_and(|coding| coding.eq_ignore_ascii_case(b"gzip")) {
            return Err(Trouble::Compressed);
        }

        let closes = header("connection").is_some_and(|value| value.eq_ignore_ascii_case(b"close"));
        self.keeps_connection = head.version == Some(1) && !closes;
        self.scrape = Scrape::new(
            self.plan,
            Format::of(header("content-type").unwrap_or_default()),
        );

        let length = |text| str::from_utf8(text).ok()?.parse().ok();
        match (
            header("transfer-encoding"),
            header("content-length").map(length),
        ) {
            (Some(coding), _) if coding.eq_ignore_ascii_case(b"chunked") => Ok(Next::ChunkSize),
            (None, None) => Ok(Next::UntilClosed),
            (None, Some(Some(0))) => Ok(Next::Nothing),
            (None, Some(Some(length))) => Ok(Next::Bytes(length)),
            _ => Err(Trouble::NotHttp),
        }
    }
}

#[cfg(test)]
mod tests {
    use flyball_series::history::History;
    use proptest::prelude::*;
    use serde_json::{from_value, json};

    use super::*;

    const CHUNKED: &str = "HTTP/1.1 200 OK\r\ntransfer-encoding: Chunked\r\n\r\n3;x\r\na 1\r\n2\r\n2\n\r\n0\r\nA: b\r\n\r\n";

    /// The value of `a` and whether the connection can be kept, if the response arrives in pieces of `size`.
    fn read(bytes: &[u8], size: usize) -> String {
        let spec =
            json!({"pods": {"selector": {}, "port": 80}, "metrics": [{"name": "a", "gauge": "a"}]});
        let plan = Plan::of(&from_value(json!({"spec": spec})).unwrap()).unwrap();
        let mut response = Response::new(&plan, 200);
        let fed = bytes
            .chunks(size)
            .try_for_each(|piece| response.feed(piece));
        if fed.is_ok() && !response.is_complete() && !response.close() {
            return "lost".to_owned();
        }
        let keeps = response.keeps_connection();
        match fed.and_then(|()| response.finish()) {
            Ok(samples) => format!(
                "{:?} {keeps}",
                History::default().add(&plan, &samples, 0)[0]
            ),
            Err(trouble) => trouble.reason().to_owned(),
        }
    }

    #[test]
    fn each_form_of_a_response_is_read_however_it_is_split() {
        let long = format!("HTTP/1.1 200 OK\r\n\r\n{}", "a 1\n".repeat(50));
        for (text, expected) in [
            (
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\na 12\n",
                "Ok(12.0) true",
            ),
            (
                "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
                "Err(NoSeries) true",
            ),
            (
                "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 3\r\n\r\na 1",
                "Ok(1.0) false",
            ),
            ("HTTP/1.0 200 OK\n\na 12\n", "Ok(12.0) false"),
            (CHUNKED, "Ok(12.0) true"),
            (&CHUNKED[..58], "lost"),
            ("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\na 1", "lost"),
            (
                "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\na 12",
                "Malformed",
            ),
            ("HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n", "Malformed"),
            (
                "HTTP/1.1 200 OK\r\nContent-Type: application/openmetrics-text\r\n\r\na 1\n",
                "Malformed",
            ),
            (
                "HTTP/1.1 302 Found\r\nLocation: /other\r\n\r\n",
                "HTTPError",
            ),
            (
                "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\na 1\n",
                "Malformed",
            ),
            ("\x15\x03\x03", "Malformed"),
            (&long, "TooLarge"),
        ] {
            for size in [1, 7, 1000] {
                assert_eq!(
                    read(text.as_bytes(), size),
                    expected,
                    "{text:?} in pieces of {size}"
                );
            }
        }
    }

    proptest! {
        #[test]
        fn a_changed_response_has_one_result_however_it_is_split(at in 0..CHUNKED.len(), byte: u8, size in 1..9_usize) {
            let mut bytes = CHUNKED.as_bytes().to_vec();
            bytes[at] = byte;
            prop_assert_eq!(read(&bytes, size), read(&bytes, 1000));
        }
    }
}
