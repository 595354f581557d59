//! What has become of Flyball's changes of one replica count: whether another client has reset one, and for how long assist mode
//! then holds back. The controller and the simulator both use these rules.

use flyball_core::behavior::stabilize::Windows;
use flyball_core::policy::{Policy, SelectPolicy};
use flyball_core::time::{Instant, Span};

use crate::assist::Way;
use crate::assist::scale_up::longest_gap;
use crate::writer::Writer;

/// A change after this time, and after the scale-down window, is not taken for a reaction to a write.
const REACTION_MAX: Span = Span::seconds(300);
/// A tool that resets two writes within this time will probably reset the next one, too.
const RESET_AGAIN: Span = Span::seconds(3600);
/// How long assist mode holds back for the first time, and at most.
const FIRST_BACKOFF: Span = Span::seconds(600);
const LONGEST_BACKOFF: Span = Span::seconds(24 * 3600);

/// A change of the replica count that Flyball has made or caused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScaleWrite {
    /// The replica count before.
    pub from: i32,
    /// The replica count after.
    pub to: i32,
    /// Its time.
    pub at: Instant,
    /// What has led to it.
    pub kind: WriteKind,
}

/// What has led to a change of the replica count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WriteKind {
    /// A sync of Flyball.
    Sync,
    /// Assist mode has scaled up before the built-in controller would have.
    EarlyScaleUp {
        /// How it has done that.
        way: Way,
        /// The sync period of the built-in controller.
        built_in: Span,
    },
}

/// Each direction has its own backoff.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    /// Scale-ups.
    Up,
    /// Scale-downs.
    Down,
}

impl ScaleWrite {
    /// Whether `replicas` is below this change, or takes back a scale-down. A count that new bounds require does neither.
    fn is_undone_by(self, replicas: i32, policy: &Policy) -> bool {
        let is_lower = replicas < self.to.min(policy.replicas_max);
        let is_higher = replicas > self.to.max(policy.min());

        is_lower || (is_higher && self.to < self.from)
    }
}

/// The record of one autoscaler.
#[derive(Debug, Default)]
pub struct WriteRecord {
    /// The last write, until it is reset or the workload is turned off.
    last: Option<ScaleWrite>,
    /// The last replica count that was seen since then.
    replicas: i32,
    last_reset: Option<Instant>,
    up: Backoff,
    down: Backoff,
}

/// The length of the last backoff, and its end.
#[derive(Debug, Default)]
struct Backoff {
    length: Span,
    until: Option<Instant>,
}

impl Backoff {
    /// Begins one that is twice as long as the last one, and `at_least` this long.
    fn begin(&mut self, at_least: Span, now: Instant) {
        // After a day without trouble, this is a new incident.
        if (self.until).is_some_and(|end| now.since(end) > LONGEST_BACKOFF) {
            self.length = Span(0);
        }

        self.length = Span(2 * self.length.0)
            .clamp(FIRST_BACKOFF, LONGEST_BACKOFF)
            .max(at_least);
        self.until = Some(now.plus(self.length));
    }
}

impl WriteRecord {
    /// Records a write. Early scale-ups that follow each other within one period of the built-in controller count as one.
    pub fn wrote(&mut self, mut write: ScaleWrite) {
        if let WriteKind::EarlyScaleUp { built_in, .. } = write.kind
            && let Some(last) = self.last.filter(|last| write.at.since(last.at) < built_in)
        {
            write.from = write.from.min(last.from);
        }

        self.last = Some(write);
        self.replicas = write.to;
    }

    /// The last write, if a change at the time `now` could be a reaction to it.
    pub fn recent_write(&self, policy: &Policy, now: Instant) -> Option<ScaleWrite> {
        let reaction = || Windows::of_policy(policy).down.max(REACTION_MAX);
        self.last.filter(|write| now.since(write.at) < reaction())
    }

    /// Whether it still follows a write, and has last seen another count than `replicas`.
    pub fn is_new_count(&self, replicas: i32) -> bool {
        self.last.is_some() && replicas != self.replicas
    }

    /// Stops asking what becomes of the last write.
    pub fn forget_write(&mut self) {
        self.last = None;
    }

    /// Whether it depends on its writer if this replica count is a reset.
    pub fn may_be_reset(&self, replicas: i32, policy: &Policy, now: Instant) -> bool {
        // Zero is how KEDA and users turn a workload off.
        replicas > 0
            && self.is_new_count(replicas)
            && self
                .recent_write(policy, now)
                .is_some_and(|write| write.is_undone_by(replicas, policy))
    }

    /// Records that `writer` has set this replica count. Returns whether that resets the last write.
    ///
    /// In assist mode, `policy` is that of the built-in controller.
    pub fn saw(&mut self, replicas: i32, writer: Writer, policy: &Policy, now: Instant) -> bool {
        let undone = self
            .last
            .filter(|_| self.may_be_reset(replicas, policy, now));
        let reset = undone.filter(|write| is_reset(*write, replicas, writer, policy, now));

        self.saw_intended(replicas);
        if let Some(write) = reset {
            self.forget_write();
            self.count_reset(write, writer, policy, now);
        }
        reset.is_some()
    }

    /// Records a replica count that is no reset, whoever has set it.
    pub fn saw_intended(&mut self, replicas: i32) {
        self.replicas = replicas;
        if replicas == 0 {
            self.forget_write();
        }
    }

    /// The whole time for which assist mode makes no write in this direction, if it holds back now.
    pub fn backoff(&self, direction: Direction, now: Instant) -> Option<Span> {
        let backoff = match direction {
            Direction::Up => &self.up,
            Direction::Down => &self.down,
        };
        (now < backoff.until?).then_some(backoff.length)
    }

    /// Argo CD resets each write, possibly to far too few pods. Another tool may just have deployed once, and a user doesn't scale
    /// after each write. But a workload can do without early scale-ups, so one reset of those is enough.
    fn count_reset(&mut self, write: ScaleWrite, writer: Writer, policy: &Policy, now: Instant) {
        let is_repeated = writer != Writer::User
            && self
                .last_reset
                .replace(now)
                .is_some_and(|at| now.since(at) < RESET_AGAIN);

        let is_early = write.kind != WriteKind::Sync;
        let is_down = write.to < write.from;
        // Argo CD would reset a write in the other direction, too, and remove pods that Kubernetes keeps.
        let is_any = writer == Writer::ArgoCd;

        if is_early {
            self.up.begin(Windows::of_policy(policy).down, now);
        } else if is_any || (is_repeated && !is_down) {
            self.up.begin(Span(0), now);
        }
        if is_any || (is_repeated && is_down) {
            self.down.begin(Span(0), now);
        }
    }
}

/// Whether `replicas`, which undoes `write`, is more than an ordinary decision of the autoscaler.
fn is_reset(
    write: ScaleWrite,
    replicas: i32,
    writer: Writer,
    policy: &Policy,
    now: Instant,
) -> bool {
    let WriteKind::EarlyScaleUp { way, built_in } = write.kind else {
        return !writer.is_autoscaler();
    };

    // Without scale-downs of its own, the built-in controller can only have repeated an older scale-up after a conflict.
    let behavior = policy.behavior.as_ref();
    if behavior.is_some_and(|behavior| behavior.down.select == SelectPolicy::Disabled) {
        return !writer.is_autoscaler();
    }

    // While a backlog shrinks, the built-in controller reads a lower value than Flyball did, and corrects the count a little.
    let is_correction = write.to - replicas < replicas - write.from;
    let is_next_sync = now.since(write.at) < longest_gap(built_in);
    let is_in_window = now.since(write.at) < Windows::of_policy(policy).down;
    let is_premature = (is_next_sync || is_in_window) && !is_correction;

    match writer {
        // After a wake, the scale-up was its own decision. But without a window, the next wake can take it back within seconds.
        Writer::BuiltIn => is_premature && (way == Way::Write || is_next_sync),
        Writer::Unknown => is_premature,
        _ => !writer.is_autoscaler(),
    }
}

#[cfg(test)]
mod tests {
    use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
    use flyball_core::policy::Settings;

    use super::*;

    fn policy() -> Policy {
        let mut hpa = HorizontalPodAutoscaler::default();
        hpa.spec.max_replicas = 10;
        crate::lower::policy(&hpa, &Settings::default())
    }

    /// The backoff in minutes after each of several scale-downs, which `writer` resets in these minutes.
    fn backoffs<const N: usize>(writer: Writer, minutes: [i64; N]) -> [i64; N] {
        let policy = policy();
        let mut record = WriteRecord::default();

        minutes.map(|minute| {
            let at = Instant(minute * 60_000);
            record.wrote(ScaleWrite {
                from: 8,
                to: 6,
                at,
                kind: WriteKind::Sync,
            });
            assert!(!record.saw(7, Writer::BuiltIn, &policy, at));
            assert!(record.saw(2, writer, &policy, at));

            record
                .backoff(Direction::Down, at)
                .map_or(0, |time| time.whole_seconds() / 60)
        })
    }

    #[test]
    fn the_backoff_doubles_and_starts_again_after_a_quiet_day() {
        assert_eq!(
            backoffs(Writer::ArgoCd, [0, 60, 120, 1800]),
            [10, 20, 40, 10]
        );
    }

    #[test]
    fn only_the_direction_that_was_undone_is_paused_unless_argo_cd_has_done_that() {
        let early = WriteKind::EarlyScaleUp {
            way: Way::Write,
            built_in: Span::seconds(15),
        };

        for (kind, to, writer, expected) in [
            (early, 9, Writer::User, [true, false]),
            (early, 9, Writer::ArgoCd, [true, true]),
            (WriteKind::Sync, 9, Writer::Other, [true, false]),
            (WriteKind::Sync, 6, Writer::Other, [false, true]),
            (WriteKind::Sync, 6, Writer::ArgoCd, [true, true]),
        ] {
            let mut record = WriteRecord::default();
            let at = Instant(0);
            for _ in 0..2 {
                let from = 8;
                record.wrote(ScaleWrite { from, to, at, kind });
                record.saw(2, writer, &policy(), at);
            }

            let is_paused = |direction| record.backoff(direction, at).is_some();
            let paused = [Direction::Up, Direction::Down].map(is_paused);
            assert_eq!(paused, expected, "{kind:?} to {to}, {writer:?}");
        }
    }

    #[test]
    fn another_tool_needs_two_resets_in_an_hour_and_a_user_causes_no_backoff() {
        assert_eq!(backoffs(Writer::Other, [0, 60, 119]), [0, 0, 10]);
        assert_eq!(backoffs(Writer::Unknown, [0, 1]), [0, 10]);
        assert_eq!(backoffs(Writer::User, [0, 1]), [0, 0]);
    }
}
