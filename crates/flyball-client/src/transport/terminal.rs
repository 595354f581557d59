//! The terminal of a user who runs a command. A credential plugin may have it for as long as the user needs.

use std::time::Duration;

use flyball_clock::Clock;
use tokio::sync::watch;

/// Clones share their state.
#[derive(Clone)]
pub(super) struct Terminal {
    /// Gets `true` before a plugin starts, and `false` after it has ended.
    on_login: fn(bool),
    is_lent: watch::Sender<bool>,
}

impl Terminal {
    pub(super) fn new(on_login: fn(bool)) -> Self {
        Self {
            on_login,
            is_lent: watch::Sender::new(false),
        }
    }

    pub(super) async fn lend_to<T>(&self, login: impl Future<Output = T>) -> T {
        self.set_lent(true);
        let result = login.await;
        self.set_lent(false);
        result
    }

    pub(super) fn is_lent(&self) -> bool {
        *self.is_lent.borrow()
    }

    /// Waits until this time has passed outside logins.
    pub(super) async fn sleep_outside_logins(&self, clock: &Clock, mut left: Duration) {
        let mut is_lent = self.is_lent.subscribe();

        loop {
            // It can't fail, because `self` has a sender.
            let _ = is_lent.wait_for(|is_lent| !is_lent).await;
            let started = clock.elapsed();

            tokio::select! {
                biased;
                _ = is_lent.changed() => left = (started + left).saturating_sub(clock.elapsed()),
                () = clock.sleep(left) => return,
            }
        }
    }

    fn set_lent(&self, is_lent: bool) {
        (self.on_login)(is_lent);
        self.is_lent.send_replace(is_lent);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_time_limit_stands_still_during_a_login() {
        let clock = Clock::starting_at(0);
        let terminal = Terminal::new(|_| ());
        let login = async {
            clock.sleep(Duration::from_secs(4)).await;
            terminal.lend_to(clock.sleep(Duration::from_mins(10))).await;
        };

        tokio::join!(
            login,
            terminal.sleep_outside_logins(&clock, Duration::from_secs(10))
        );

        assert_eq!(clock.elapsed().as_secs(), 610);
    }
}
