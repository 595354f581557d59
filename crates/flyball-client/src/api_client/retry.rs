//! Decides whether a failed request is sent again, and when. A write is repeated only if the server
//! certainly did not execute it, or asks for another attempt.
//!
//! Source: client-go rest/with_retry.go and rest/request.go; Go's net/http (errServerClosedIdle,
//! REFUSED_STREAM). Unlike client-go, a read is also repeated if its response ends early.

use std::error::Error;
use std::io;
use std::time::Duration;

use http::{HeaderMap, Method, StatusCode, header};
use tower::BoxError;

use crate::causes::causes;

/// **Bound:** how often one request is sent again.
const REPEATS: u32 = 10;
/// The wait after a lost connection. The first repetition has none: most connections are lost
/// because they were idle too long, and a new one works.
const PAUSE: Duration = Duration::from_secs(1);
/// **Bound:** if a server asks for a longer wait, the request fails. The next sync tries again.
const WAIT_MAX: Duration = Duration::from_mins(1);

/// Why an attempt failed, as far as it matters for the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    /// The server responded and asks for another attempt after this time.
    Later(Duration),
    /// The server did not execute the request; another attempt may succeed.
    NotBegun,
    /// The connection was lost before the response was complete.
    Lost,
    /// The server accepts no connections.
    Unreachable,
    /// Another attempt would fail too, or the cause is unknown.
    Final,
}

/// The attempts of one request.
#[derive(Debug, Default)]
pub(super) struct Repeats {
    done: u32,
    was_lost: bool,
}

impl Repeats {
    /// The wait before the next attempt; `None` if there must not be one.
    pub(super) fn next(&mut self, method: &Method, cause: Cause) -> Option<Duration> {
        let is_read = *method == Method::GET;
        let pause = if self.done == 0 {
            Duration::ZERO
        } else {
            PAUSE
        };
        let wait = match cause {
            Cause::Later(wait) if wait <= WAIT_MAX => wait,
            Cause::NotBegun => pause,
            Cause::Lost if is_read => pause,
            // A connection was lost just before, so the server is probably restarting.
            Cause::Unreachable if is_read && self.was_lost => PAUSE,
            _ => return None,
        };
        self.was_lost |= cause == Cause::Lost;
        self.done += 1;
        (self.done <= REPEATS).then_some(wait)
    }
}

impl Cause {
    /// The cause of a response with an error. As in client-go, a date in `Retry-After` is ignored.
    pub(super) fn of_answer(code: StatusCode, headers: &HeaderMap) -> Self {
        if code != StatusCode::TOO_MANY_REQUESTS && !code.is_server_error() {
            return Self::Final;
        }
        let seconds = headers.get(header::RETRY_AFTER).and_then(|value| {
            let seconds: i64 = value.to_str().ok()?.parse().ok()?;
            Some(seconds.max(0).unsigned_abs())
        });
        seconds.map_or(Self::Final, |seconds| {
            Self::Later(Duration::from_secs(seconds))
        })
    }

    /// The cause of an error without a response.
    pub(super) fn of_error(error: &BoxError) -> Self {
        let connects = error.downcast_ref::<hyper_util::client::legacy::Error>();
        let connects = connects.is_some_and(hyper_util::client::legacy::Error::is_connect);
        for error in causes(error) {
            match Self::of_link(error) {
                // A timeout while connecting is not a lost connection.
                Some(Self::Lost) if connects && is_timeout(error) => return Self::Final,
                Some(cause) => return cause,
                None => {}
            }
        }
        Self::Final
    }

    /// The cause of one error in a chain, by itself.
    fn of_link(error: &(dyn Error + 'static)) -> Option<Self> {
        use io::ErrorKind::{
            BrokenPipe, ConnectionAborted, ConnectionRefused, ConnectionReset, TimedOut,
            UnexpectedEof,
        };

        if let Some(error) = error.downcast_ref::<h2::Error>() {
            let refused = match error.reason() {
                Some(h2::Reason::REFUSED_STREAM) => error.is_reset(),
                // Requests that the server has started to execute fail in another way.
                Some(h2::Reason::NO_ERROR) => error.is_go_away(),
                _ => false,
            };
            if error.is_remote() {
                return Some(if refused { Self::NotBegun } else { Self::Lost });
            }
        }

        if let Some(error) = error.downcast_ref::<hyper::Error>() {
            let lost = error.is_incomplete_message() || error.is_timeout() || error.is_canceled();
            return (lost || error.is_closed()).then_some(Self::Lost);
        }

        match error.downcast_ref::<io::Error>()?.kind() {
            ConnectionRefused => Some(Self::Unreachable),
            BrokenPipe | ConnectionAborted | ConnectionReset | TimedOut | UnexpectedEof => {
                Some(Self::Lost)
            }
            _ => None,
        }
    }
}

fn is_timeout(error: &(dyn Error + 'static)) -> bool {
    let error = error.downcast_ref::<io::Error>();
    error.is_some_and(|error| error.kind() == io::ErrorKind::TimedOut)
}
