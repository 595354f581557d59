//! The messages of options that the CLI parses. It can be of another release than the controller, so their words are a format.

/// Comes before the replica count without options.
const OTHERWISE: &str = "; otherwise the replica count would be ";
/// The same, as the controller of 0.1.0 writes it.
const OTHERWISE_EARLIER: &str = "; otherwise the size would be ";

const LOAD_OF: &str = "the load of ";
const IS_UNKNOWN: &str = " is unknown";

/// The message if options have changed a decision. `asked` says what they require.
pub(super) fn overridden(asked: &str, without_options: i32) -> String {
    format!("{asked}{OTHERWISE}{without_options}")
}

/// The replica count that a sync would have given without options, if its message says that they have changed it.
pub fn replicas_without_options(message: &str) -> Option<i32> {
    let (_, replicas) = message
        .split_once(OTHERWISE)
        .or_else(|| message.split_once(OTHERWISE_EARLIER))?;

    replicas.parse().ok()
}

/// Today's message without that replica count.
pub fn what_options_require(message: &str) -> &str {
    message
        .split_once(OTHERWISE)
        .map_or(message, |(asked, _)| asked)
}

/// Says that the load of some pods is unknown. `pods` is such as `1 pod` or `2 of 5 pods`.
pub fn unknown_load(pods: &str) -> String {
    format!("{LOAD_OF}{pods}{IS_UNKNOWN}")
}

/// Whether the message of a condition or an event says that a scale-down waits for pods with an unknown load.
pub fn mentions_unknown_load(message: &str) -> bool {
    let count = message.split_once(LOAD_OF);
    count.is_some_and(|(_, rest)| rest.contains(IS_UNKNOWN))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Released CLIs search for these words.
    #[test]
    fn the_messages_keep_their_released_words() {
        assert_eq!(
            overridden("scaling is paused", 4),
            "scaling is paused; otherwise the replica count would be 4"
        );
        assert_eq!(unknown_load("2 pods"), "the load of 2 pods is unknown");
    }

    #[test]
    fn the_replica_count_is_read_from_the_message_of_each_release() {
        for (message, replicas) in [
            ("scaling is paused; otherwise the size would be 4", Some(4)),
            ("a; b; otherwise the replica count would be 12", Some(12)),
            ("scaling is paused", None),
        ] {
            assert_eq!(replicas_without_options(message), replicas, "{message}");
        }
    }

    #[test]
    fn an_unknown_load_is_found_in_each_released_message() {
        for (message, is_found) in [
            ("the load of 1 pod is unknown", true),
            (
                "2 pods are busy and the load of 3 pods is unknown; such a pod",
                true,
            ),
            ("the load of 1 of 5 pods is unknown: no value", true),
            ("2 pods are busy", false),
        ] {
            assert_eq!(mentions_unknown_load(message), is_found, "{message}");
        }
    }
}
