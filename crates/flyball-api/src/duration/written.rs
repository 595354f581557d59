//! Durations and rates as people write them, such as `4 mins` or `600/5m`. All flags and simulations read their times here. The
//! controller's options only take Go's form, because other releases read them, too.
//!
//! jiff's parser doesn't fit: it refuses `1.5d` and Go's `.5s` and `0`, and reads `1,500 s` as 1.5 seconds.

use super::parse_millis;

/// The words for each unit, and its milliseconds.
const UNITS: [(&str, i64); 6] = [
    ("ms msec msecs millisecond milliseconds", 1),
    ("s sec secs second seconds", 1000),
    ("m min mins minute minutes", 60_000),
    ("h hr hrs hour hours", 3_600_000),
    ("d day days", 86_400_000),
    ("w week weeks", 604_800_000),
];

/// Reads a text such as `1m30s`, `4 mins` or `1 day 2 h` as milliseconds. `None` unless each number has a known unit.
pub fn parse_duration(text: &str) -> Option<i64> {
    if let Ok(millis) = parse_millis(text) {
        return Some(millis);
    }

    let mut rest = Some(text.trim()).filter(|it| !it.is_empty())?;
    let mut total: i64 = 0;
    while !rest.is_empty() {
        let (number, after) = split_while(rest, |it| it.is_ascii_digit() || it == '.');
        let (word, after) = split_while(after, char::is_alphabetic);

        // As seconds, the number gives its thousandths without a rounding error.
        let thousandths = parse_millis(&format!("{number}s")).ok()?;
        let is_number = number.parse::<f64>().is_ok();
        let millis = thousandths.checked_mul(unit_millis(word).filter(|_| is_number)?)? / 1000;

        total = total.checked_add(millis)?;
        rest = after;
    }
    Some(total)
}

/// Splits a rate such as `300/hr`, `600/5m` or `6 per minute` into its amount and the milliseconds of its time. `None` if the text
/// doesn't end with such a time.
pub fn split_rate(text: &str) -> Option<(&str, i64)> {
    let (amount, time) = text
        .rsplit_once('/')
        .or_else(|| text.rsplit_once(" per "))?;

    let millis = unit_millis(time.trim()).or_else(|| parse_duration(time))?;
    (millis > 0).then_some((amount.trim(), millis))
}

fn unit_millis(word: &str) -> Option<i64> {
    let has_word = |words: &str| words.split(' ').any(|it| it.eq_ignore_ascii_case(word));
    let (_, millis) = UNITS.iter().find(|(words, _)| has_word(words))?;
    Some(*millis)
}

/// The beginning that has only such characters, and the rest without its first spaces.
fn split_while(text: &str, belongs: impl Fn(char) -> bool) -> (&str, &str) {
    let (start, rest) = text.split_at(text.find(|it| !belongs(it)).unwrap_or(text.len()));
    (start, rest.trim_start())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_is_a_whole_word() {
        for (text, expected) in [
            ("4 mins", Some(240_000)),
            ("4mins", Some(240_000)),
            ("240 Secs", Some(240_000)),
            ("4ms", Some(4)),
            ("1 min 30 s", Some(90_000)),
            ("1.5 hours", Some(5_400_000)),
            ("1d2h", Some(93_600_000)),
            ("4 m s", None),
            ("1 30 s", None),
            ("1,5 h", None),
            ("4 months", None),
            ("1 min 30", None),
            ("99999999999999999999 days", None),
            ("", None),
        ] {
            assert_eq!(parse_duration(text), expected, "{text}");
        }
    }

    #[test]
    fn a_rate_ends_with_a_unit_or_a_duration() {
        for (text, expected) in [
            ("300/hr", Some(("300", 3_600_000))),
            ("600 / 5m", Some(("600", 300_000))),
            ("6 per minute", Some(("6", 60_000))),
            ("6/0s", None),
            ("exports/mail.csv", None),
        ] {
            assert_eq!(split_rate(text), expected, "{text}");
        }
    }
}
