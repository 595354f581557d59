//! Lets a pod that answers slowly rest between scrapes, because a scrape may occupy one of its workers all that time.

use flyball_api::time::UnixMs;

/// A faster response causes no rest.
const SLOW_MS: i64 = 500;
/// The time from one scrape to the next is this multiple of the response time.
const FACTOR: i64 = 10;

#[derive(Debug, Default)]
pub(super) struct Rest {
    sent_ms: UnixMs,
    /// The last two response times. One slow response may be the start of an overload, which must be seen at once.
    took_ms: [i64; 2],
    skips_rounds: bool,
}

impl Rest {
    /// Takes note of a scrape.
    pub(super) fn add(&mut self, sent_ms: UnixMs, received_ms: UnixMs) {
        self.sent_ms = sent_ms;
        self.took_ms = [self.took_ms[1], received_ms - sent_ms];
        self.skips_rounds &= self.usual_ms() >= SLOW_MS;
    }

    /// Whether the pod takes part in a round that begins now.
    pub(super) fn is_over(&mut self, now_ms: UnixMs, longest_ms: i64) -> bool {
        let usual_ms = self.usual_ms();
        let is_over =
            usual_ms < SLOW_MS || now_ms >= self.sent_ms + longest_ms.min(FACTOR * usual_ms);
        self.skips_rounds |= !is_over;
        is_over
    }

    pub(super) const fn skips_rounds(&self) -> bool {
        self.skips_rounds
    }

    fn usual_ms(&self) -> i64 {
        self.took_ms[0].min(self.took_ms[1])
    }
}
