//! The message of the event `SyncsLate`. The CLI that parses it can be of another release than the controller, so its form is a format.

use std::fmt;

const BEFORE_CAUSE: &str = ", because ";
const BEFORE_REMEDY: &str = "; ";

/// The parts of the message. Only the remedy may contain a semicolon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LateSyncsMessage<'m> {
    /// For example `synced every 50s instead of every 15s`.
    pub delay: &'m str,
    /// Why, without the word "because".
    pub cause: &'m str,
    /// What to do, without a full stop.
    pub remedy: &'m str,
}

impl<'m> LateSyncsMessage<'m> {
    /// `None` if a message has another form.
    pub fn parse(message: &'m str) -> Option<Self> {
        let (delay, rest) = message.split_once(BEFORE_CAUSE)?;
        let (cause, remedy) = rest.split_once(BEFORE_REMEDY)?;

        Some(Self {
            delay,
            cause,
            remedy,
        })
    }
}

impl fmt::Display for LateSyncsMessage<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            delay,
            cause,
            remedy,
        } = self;

        write!(f, "{delay}{BEFORE_CAUSE}{cause}{BEFORE_REMEDY}{remedy}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Released CLIs split the message at the same places.
    #[test]
    fn the_message_of_each_release_is_read_and_written_again() {
        for (message, cause) in [
            (
                "synced every 50s instead of every 15s, because the controller has more work than its limits allow or an API is slow; \
                 `flyball capacity -A` prints the limits that it needs",
                "the controller has more work than its limits allow or an API is slow",
            ),
            (
                "synced every 9s instead of every 3s, because its requests wait for Flyball's own rate limit; raise --adapter-qps (in \
                 the Helm chart: requestsPerSecond.adapters)",
                "its requests wait for Flyball's own rate limit",
            ),
        ] {
            let parsed = LateSyncsMessage::parse(message).unwrap();

            assert_eq!(parsed.cause, cause);
            assert_eq!(parsed.to_string(), message);
        }
    }
}
