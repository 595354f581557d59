//! How a sentence says a length of time.

/// The two largest units of so many seconds, rounded down: `40 s`, `2 min 30 s`, `45 min`, `3 h 20 min`, `7 days`.
///
/// Minutes are not `m`, because `148m` looks like an amount of CPU.
pub fn duration_in_words(seconds: impl Into<i64>) -> String {
    let seconds = seconds.into();
    if seconds <= 0 {
        return "0 s".to_owned();
    }

    let days = seconds / 86_400;
    let parts = [
        (days, if days == 1 { "day" } else { "days" }),
        (seconds / 3600 % 24, "h"),
        (seconds / 60 % 60, "min"),
        (seconds % 60, "s"),
    ];

    let largest = parts.iter().skip_while(|(count, _)| *count == 0).take(2);
    let words: Vec<_> = largest
        .filter(|(count, _)| *count > 0)
        .map(|(count, unit)| format!("{count} {unit}"))
        .collect();
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_has_two_units_at_most() {
        for (seconds, text) in [
            (-1, "0 s"),
            (40, "40 s"),
            (150, "2 min 30 s"),
            (300, "5 min"),
            (3605, "1 h"),
            (12_000, "3 h 20 min"),
            (90_061, "1 day 1 h"),
            (604_800, "7 days"),
        ] {
            assert_eq!(duration_in_words(seconds), text);
        }
    }
}
