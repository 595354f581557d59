//! Reads numbers in usual notations: `2.4`, `2,4`, `1,234.5`, `1.2 K`, `400Mi`, `2400m`, `45%/70%`.

use flyball_workloads::load::curve::{Nano, UNIT};

use super::name::is_in;

/// Letters after a number that multiply it, with numerator and denominator. Longer ones come first.
const PREFIXES: [(&str, Nano, Nano); 14] = [
    ("Mil", 1_000_000, 1),
    ("Bil", 1_000_000_000, 1),
    ("Ki", 1 << 10, 1),
    ("Mi", 1 << 20, 1),
    ("Gi", 1 << 30, 1),
    ("Ti", 1 << 40, 1),
    ("", 1, 1),
    ("K k", 1000, 1),
    ("M", 1_000_000, 1),
    ("G", 1_000_000_000, 1),
    ("T", 1_000_000_000_000, 1),
    ("m", 1, 1000),
    ("u µ", 1, 1_000_000),
    ("n", 1, 1_000_000_000),
];

/// Units that dashboards write after a number, and what the number is divided by.
const UNITS: [(&str, Nano); 2] = [
    (
        "B bytes core cores CPU cpu vCPU req/s reqps rps ops/s ops c/s cps rd/s wr/s io/s msg/s mps \
        evt/s eps p/s /s B/s",
        1,
    ),
    ("req/m req/min rpm ops/m ops/min opm c/m cpm /min", 60),
];

/// What follows the digits of a number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Suffix {
    /// Nothing, or only thousands or millions.
    #[default]
    None,
    /// A unit, so a unit in the heading does not apply.
    Unit,
    Percent,
}

/// The decimal separator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Decimal {
    Point,
    Comma,
}

impl Decimal {
    /// The digits as Rust parses them.
    pub(super) fn without_groups(self, digits: &str) -> String {
        let group = if self == Self::Point { ',' } else { '.' };
        let is_group = |c: char| c.is_whitespace() || "'’".contains(c) || c == group;

        digits.replace(is_group, "").replace(',', ".")
    }
}

/// What a number shows about the decimal separator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sign {
    /// Only this separator is possible.
    Only(Decimal),
    /// `1.234` may be 1.234 or 1234.
    Unclear,
    /// The number has no separator.
    Absent,
}

/// Whether a cell means that there is no value.
pub(super) fn is_gap(text: &str) -> bool {
    let words = "- nan na null none n/a #n/a undefined inf +inf infinity <unknown> <none> unknown <unknown>% %";
    let text = without_target(text);
    let mut words = words.split(' ');
    text.is_empty() || words.any(|word| word.eq_ignore_ascii_case(text))
}

/// Whether a cell seems to be a number, even if its unit is not known. Addresses and hashes don't.
pub(super) fn seems_one(text: &str) -> bool {
    let (digits, unit) = split(text);
    let is_address =
        digits.matches('.').count() == 3 && digits.split('.').skip(1).any(|it| it.len() != 3);
    digits.contains(|c: char| c.is_ascii_digit())
        && !is_address
        && !unit.contains(|c: char| c.is_ascii_digit())
}

/// Scripts often log a utilization as kubectl prints it: `cpu: 45%/70%`.
fn without_target(text: &str) -> &str {
    let text = text.trim();
    let parts = text.strip_suffix('%').and_then(|both| both.split_once('/'));

    match parts {
        Some((value, target)) if value.ends_with(['%', '>']) && target.parse::<u32>().is_ok() => {
            value.trim_start_matches("cpu:").trim_start()
        }
        _ => text,
    }
}

/// The digits of a number with sign, separators and exponent, and the rest.
fn split(text: &str) -> (&str, &str) {
    let text = without_target(text);
    let is_digit = |(at, c): &(usize, char)| match c {
        'e' | 'E' => {
            let rest = text[at + 1..].trim_start_matches(['+', '-']);
            *at > 0 && rest.starts_with(|c: char| c.is_ascii_digit())
        }
        '+' | '-' => *at == 0 || text[..*at].ends_with(['e', 'E']),
        _ => c.is_ascii_digit() || c.is_whitespace() || ".,'’".contains(*c),
    };
    let end = text.char_indices().find(|one| !is_digit(one));
    text.split_at(end.map_or(text.len(), |(at, _)| at))
}

/// What a number shows about the decimal separator.
pub(super) fn sign(text: &str) -> Sign {
    let digits = text.trim_start_matches(['+', '-']);
    let end = digits.find(|c: char| !c.is_ascii_digit() && !".,' \u{a0}\u{202f}".contains(c));
    let digits = digits[..end.unwrap_or(digits.len())].trim_end();
    let (Some(last), count) = (digits.rfind(['.', ',']), digits.matches(['.', ',']).count()) else {
        return Sign::Absent;
    };

    let found = if digits[last..].starts_with('.') {
        Decimal::Point
    } else {
        Decimal::Comma
    };
    let other = if found == Decimal::Point {
        Decimal::Comma
    } else {
        Decimal::Point
    };

    let same = digits.matches(&digits[last..=last]).count();
    if same > 1 {
        // In 1.234.567, the separator occurs twice, so it groups thousands.
        return Sign::Only(other);
    }

    let whole = &digits[..last];
    let fraction = &digits[last + 1..];
    let may_be_thousands =
        fraction.len() == 3 && !whole.is_empty() && whole.len() <= 3 && !whole.starts_with('0');
    if count == 1 && may_be_thousands {
        Sign::Unclear
    } else {
        Sign::Only(found)
    }
}

/// The value of a number with a known decimal separator; `None` if it is negative or no number.
pub(super) fn read(text: &str, decimal: Decimal) -> Option<(Nano, Suffix)> {
    let (digits, letters) = split(text);
    let value = nano(decimal.without_groups(digits).parse().ok()?)?;

    if letters == "%" {
        return Some((value, Suffix::Percent));
    }

    PREFIXES.into_iter().find_map(|(prefixes, times, divisor)| {
        let mut prefixes = prefixes.split(' ');
        let unit = prefixes
            .find_map(|prefix| letters.strip_prefix(prefix))?
            .trim();
        let per = UNITS.into_iter().find(|(names, _)| is_in(names, unit));
        let per = per
            .map(|(_, per)| per)
            .or_else(|| unit.is_empty().then_some(1))?;
        let is_count = unit.is_empty() && divisor == 1 && (times == 1 || times % 1000 == 0);
        let suffix = if is_count { Suffix::None } else { Suffix::Unit };
        Some((value.checked_mul(times)? / divisor / per, suffix))
    })
}

/// A number in billionths; `None` if it is negative or larger than any quantity.
pub(super) fn nano(number: f64) -> Option<Nano> {
    // The shortest decimal form has no errors of binary rounding.
    let text = (0.0..1e19)
        .contains(&number)
        .then(|| number.abs().to_string())?;
    let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
    format!("{whole}{fraction:0<9.9}").parse().ok()
}

/// The shortest text with the same value.
pub(super) fn text(value: Nano) -> String {
    let whole = value / UNIT;
    let rest = value % UNIT;
    if rest == 0 {
        return whole.to_string();
    }
    let text = format!("{whole}.{rest:09}");
    text.trim_end_matches('0').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_decimal_separator_is_detected_if_the_number_shows_it() {
        use Decimal::{Comma, Point};
        for (text, expected) in [
            ("24", Sign::Absent),
            ("2.4", Sign::Only(Point)),
            ("2,4", Sign::Only(Comma)),
            ("0.123", Sign::Only(Point)),
            ("1.234", Sign::Unclear),
            ("1,234", Sign::Unclear),
            ("1,234.5", Sign::Only(Point)),
            ("1.234.567", Sign::Only(Comma)),
            ("12 345,67", Sign::Only(Comma)),
            ("1234.567", Sign::Only(Point)),
            ("1.2 K", Sign::Only(Point)),
        ] {
            assert_eq!(sign(text), expected, "{text}");
        }
    }

    #[test]
    fn numbers_are_read_in_all_usual_notations() {
        for (text, decimal, milli) in [
            ("2.4", Decimal::Point, 2400),
            ("2,4", Decimal::Comma, 2400),
            ("2400m", Decimal::Point, 2400),
            ("1,234.5", Decimal::Point, 1_234_500),
            ("1 234,5", Decimal::Comma, 1_234_500),
            ("1.2 K", Decimal::Point, 1_200_000),
            ("2.4e-1", Decimal::Point, 240),
            ("1 KiB", Decimal::Point, 1_024_000),
            ("+3 cores", Decimal::Point, 3000),
            ("1.44K req/s", Decimal::Point, 1_440_000),
            ("90 req/min", Decimal::Point, 1500),
            ("250 mCPU", Decimal::Point, 250),
            ("2 Mil", Decimal::Point, 2_000_000_000),
            ("7000000n", Decimal::Point, 7),
        ] {
            let value = read(text, decimal).map(|(value, _)| value);
            assert_eq!(value, Some(milli * UNIT / 1000), "{text}");
        }
        for text in ["-1", "12 ms", "x", "1 2 apples"] {
            assert_eq!(read(text, Decimal::Point), None, "{text}");
        }
    }

    #[test]
    fn a_value_is_printed_in_its_shortest_exact_form() {
        for (nano, expected) in [
            (2 * UNIT, "2"),
            (2 * UNIT + UNIT / 2, "2.5"),
            (1, "0.000000001"),
        ] {
            assert_eq!(text(nano), expected);
        }
    }
}
