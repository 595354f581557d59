//! How fast a backend has responded lately, for one namespace and as a whole.

use std::sync::Arc;

use flyball_api::time::UnixMs;

use super::Lane;

/// A response within this time is fast ("prompt").
pub(super) const PROMPT_MS: i64 = 1_000;
/// A backend without any response for this time is down.
pub(super) const DOWN_MS: i64 = 15_000;

/// The state of a lane, or of a whole backend, that is slow or down.
#[derive(Clone, Debug, Default)]
pub(super) struct Record {
    /// When the first request after the last response was sent.
    silent_since_ms: Option<UnixMs>,
    /// Whether the last response was slow and no fast one came while it was pending.
    late: bool,
}

impl Record {
    pub(super) fn sent(&mut self, now_ms: UnixMs) {
        self.silent_since_ms.get_or_insert(now_ms);
    }

    pub(super) fn is_slow(&self, now_ms: UnixMs) -> bool {
        self.late || self.silent_ms(now_ms) >= PROMPT_MS
    }

    pub(super) fn is_down(&self, now_ms: UnixMs) -> bool {
        self.silent_ms(now_ms) >= DOWN_MS
    }

    /// How long there has been no response.
    pub(super) fn silent_ms(&self, now_ms: UnixMs) -> i64 {
        self.silent_since_ms.map_or(0, |since_ms| now_ms - since_ms)
    }

    fn silence_ends(&mut self) {
        self.silent_since_ms = None;
    }

    pub(super) fn answered(&mut self, answer: Promptness) {
        match answer {
            Promptness::Prompt => *self = Self::default(),
            Promptness::Late => {
                self.silent_since_ms = None;
                self.late = true;
            }
            Promptness::None => {}
        }
    }
}

/// The result of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Promptness {
    Prompt,
    Late,
    None,
}

impl Promptness {
    /// If a response takes as long as it takes to call a backend down, it comes from a proxy that
    /// gave up.
    pub(super) fn after(took_ms: i64) -> Self {
        match took_ms {
            ..PROMPT_MS => Self::Prompt,
            PROMPT_MS..DOWN_MS => Self::Late,
            DOWN_MS.. => Self::None,
        }
    }
}

/// The state of a backend as a whole. A problem in a single namespace says nothing about the
/// others, so slow and pending requests count here only when they affect a second namespace.
#[derive(Clone, Debug, Default)]
pub(super) struct Whole {
    pub(super) record: Record,
    asked_in: Option<Arc<Lane>>,
    late_in: Option<Arc<Lane>>,
    /// When the last fast response came.
    prompt_ms: UnixMs,
}

impl Whole {
    pub(super) fn sent(&mut self, lane: &Arc<Lane>, now_ms: UnixMs) {
        if self.asked_in.get_or_insert_with(|| lane.clone()) != lane {
            self.record.sent(now_ms);
        }
    }

    pub(super) fn answered(&mut self, lane: &Arc<Lane>, sent_ms: UnixMs, now_ms: UnixMs) {
        match Promptness::after(now_ms - sent_ms) {
            Promptness::Prompt => {
                *self = Self {
                    prompt_ms: now_ms,
                    ..Self::default()
                }
            }
            Promptness::Late => {
                self.asked_in = None;
                self.record.silence_ends();
                let elsewhere = self.late_in.get_or_insert_with(|| lane.clone()) != lane;
                if elsewhere && self.prompt_ms < sent_ms {
                    self.record.answered(Promptness::Late);
                }
            }
            Promptness::None => {}
        }
    }
}
