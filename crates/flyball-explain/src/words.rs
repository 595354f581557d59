//! How figures, times and names are written in sentences.

use flyball_api::quantity::{Format, Quantity};
use flyball_core::time::Span;
use flyball_text::screen::duration::duration_in_words;

/// How many names a sentence lists before it only counts them.
const NAMES_MAX: usize = 3;

/// At most three decimals, without zeros at the end: `0.957`, `2.45`, `12`.
pub(crate) fn number(value: f64) -> String {
    if !value.is_finite() {
        return "no number".to_owned();
    }
    let text = format!("{value:.3}");
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// What a figure counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unit {
    /// Cores: `450m`.
    Cpu,
    /// Bytes: `1.7Gi`.
    Memory,
    /// Anything else: `4.1`.
    Plain,
}

/// Thousandths of a unit as people write them.
pub(crate) fn amount(milli: f64, unit: Unit) -> String {
    const SIZES: [(f64, &str); 4] = [
        (1_099_511_627_776.0, "Ti"),
        (1_073_741_824.0, "Gi"),
        (1_048_576.0, "Mi"),
        (1024.0, "Ki"),
    ];
    let whole = milli / 1000.0;
    let size = SIZES.iter().find(|(size, _)| whole.abs() >= *size);
    match (unit, size) {
        (Unit::Cpu, _) if whole.fract() != 0.0 => format!("{}m", number(milli)),
        (Unit::Memory, Some((size, name))) => {
            let text = format!("{:.1}", whole / size);
            format!("{}{name}", text.trim_end_matches(".0"))
        }
        _ => number(whole),
    }
}

/// Thousandths as a specification has them: `400m`, `1`, `2125Mi`.
pub(crate) fn quantity(milli: i64, unit: Unit) -> String {
    let format = if unit == Unit::Memory {
        Format::BinarySI
    } else {
        Format::DecimalSI
    };
    Quantity::from_milli(milli, format).to_string()
}

/// `40 s`, `5 min`, `2 min 30 s`, `45 min`, `3 h 20 min`.
pub(crate) fn span(span: Span) -> String {
    duration_in_words(span.0 / 1000)
}

/// A usage, request or limit as `kubectl top` prints it, so CPU is always in millicores.
pub(crate) fn resource_amount(milli: i64, unit: Unit) -> String {
    match unit {
        Unit::Cpu => format!("{milli}m"),
        _ => amount(milli as f64, unit),
    }
}

/// `1 pod`, `3 pods`.
pub(crate) fn count(count: impl Into<i64>, thing: &str) -> String {
    let count = count.into();
    let ending = if count == 1 { "" } else { "s" };
    format!("{count} {thing}{ending}")
}

/// `1 is`, `2 are`.
pub(crate) fn are(count: impl Into<i64>) -> String {
    let count = count.into();
    let verb = if count == 1 { "is" } else { "are" };
    format!("{count} {verb}")
}

/// `1 was`, `2 were`.
pub(crate) fn were(count: i32) -> String {
    let verb = if count == 1 { "was" } else { "were" };
    format!("{count} {verb}")
}

/// `a`, `a and b`, `a, b, c and 5 more`.
pub(crate) fn list<T: AsRef<str>>(names: &[T]) -> String {
    let shown: Vec<_> = names.iter().take(NAMES_MAX).map(AsRef::as_ref).collect();
    let more = names.len() - shown.len();
    match shown.as_slice() {
        _ if more > 0 => format!("{} and {more} more", shown.join(", ")),
        [before @ .., last] if !before.is_empty() => format!("{} and {last}", before.join(", ")),
        _ => shown.concat(),
    }
}

/// Returns a metric's name as a sentence spells it: `cpu` becomes `CPU`.
pub(crate) fn in_prose(name: &str) -> String {
    match name.strip_prefix("cpu") {
        Some(rest) if rest.is_empty() || rest.starts_with(' ') => format!("CPU{rest}"),
        _ => name.to_owned(),
    }
}

/// Whole minutes, so that an answer doesn't change with every second.
pub(crate) fn rounded(age: Span) -> String {
    let rest = if age.0 < 60_000 { 0 } else { age.0 % 60_000 };
    span(Span(age.0 - rest))
}

/// An age for a column, as kubectl prints it: `8m`, `5h`, `30d`.
pub(crate) fn short_age(age: Span) -> String {
    match age.whole_seconds() / 60 {
        ..1 => "<1m".to_owned(),
        minutes @ 1..120 => format!("{minutes}m"),
        minutes @ 120..2880 => format!("{}h", minutes / 60),
        minutes => format!("{}d", minutes / 1440),
    }
}

/// `40 s ago`, `19 min ago`.
pub(crate) fn ago(age: Option<Span>) -> String {
    age.map_or_else(
        || "at an unknown time".to_owned(),
        |age| format!("{} ago", rounded(age)),
    )
}

/// `2m to 995m`, or one value if both ends read the same; `None` without values.
pub(crate) fn range<T: Ord + Copy>(values: &[T], show: impl Fn(T) -> String) -> Option<String> {
    let lowest = show(*values.iter().min()?);
    let highest = show(*values.iter().max()?);
    Some(if lowest == highest {
        lowest
    } else {
        format!("{lowest} to {highest}")
    })
}

/// At most so many characters. The middle is left out, because an error ends with its cause.
pub(crate) fn shortened(text: &str, length_max: usize) -> String {
    const GAP: &str = " ... ";

    let length = text.chars().count();
    if length <= length_max {
        return text.to_owned();
    }

    let half = length_max.saturating_sub(GAP.len()) / 2;
    let begin: String = text.chars().take(half).collect();
    let end: String = text.chars().skip(length - half).collect();

    let begin = begin.rsplit_once(' ').map_or(&*begin, |(words, _)| words);
    let end = end.split_once(' ').map_or(&*end, |(_, words)| words);
    format!("{begin}{GAP}{end}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_verb_agrees_with_its_number() {
        assert_eq!([0, 1, 2].map(are), ["0 are", "1 is", "2 are"]);
        assert_eq!([0, 1, 2].map(were), ["0 were", "1 was", "2 were"]);
    }

    #[test]
    fn figures_are_short() {
        for (value, text) in [
            (0.9571, "0.957"),
            (2.45, "2.45"),
            (12.0, "12"),
            (100.0, "100"),
            (f64::NAN, "no number"),
        ] {
            assert_eq!(number(value), text);
        }
        assert_eq!(amount(450.0, Unit::Cpu), "450m");
        assert_eq!(amount(4100.0, Unit::Plain), "4.1");
        assert_eq!(amount(1_782_579_200_000.0, Unit::Memory), "1.7Gi");
        assert_eq!(quantity(2_228_224_000_000, Unit::Memory), "2125Mi");
    }

    #[test]
    fn long_lists_end_with_a_count() {
        assert_eq!(list(&["a"]), "a");
        assert_eq!(list(&["a", "b"]), "a and b");
        assert_eq!(list(&["a", "b", "c", "d", "e"]), "a, b, c and 2 more");
    }
}
