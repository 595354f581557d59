//! Parses flag values as kube-controller-manager does, and accepts its other spellings of flags.

use std::any::TypeId;
use std::time::Duration;

use clap::Arg;
use flyball_api::duration::format_millis;
use flyball_api::duration::written::parse_duration;
use flyball_api::gates;

/// Accepts a flag as kube-controller-manager does: with underscores in its name (`--kube_api_qps`),
/// and with Go's spellings of true and false. For `Command::mut_args`.
pub(crate) fn as_in_go(flag: Arg) -> Arg {
    // An argument that takes hyphens would swallow all flags after it.
    if flag.is_positional() {
        return flag;
    }
    let flag = if flag.get_value_parser().type_id() == TypeId::of::<bool>() {
        flag.value_parser(boolean)
    } else {
        // `--flag -5m` gives a value there.
        flag.allow_hyphen_values(true)
    };
    let name = flag.get_long().filter(|name| name.contains('-'));
    match name.map(|name| name.replace('-', "_")) {
        // clap needs names that exist until the program ends. There are only some dozens of them.
        Some(name) => flag.alias(&*name.leak()),
        None => flag,
    }
}

/// A boolean, parsed as by Go's `strconv.ParseBool`: `true`, `T`, `1` and so on.
pub(crate) fn boolean(text: &str) -> Result<bool, String> {
    gates::parse_bool(text).ok_or_else(|| "must be true or false".to_owned())
}

/// A whole number as Go's flags accept it: `100`, `1_000` or `0x64`.
fn whole(text: &str) -> Result<i32, String> {
    let digits = text.trim_start_matches(['+', '-']);
    let sign = &text[..text.len() - digits.len()];
    let digits = digits.to_lowercase().replace('_', "");
    let prefixes = [("0x", 16), ("0o", 8), ("0b", 2), ("0", 8)];
    let mut marked = prefixes.iter().filter_map(|(prefix, radix)| {
        let rest = digits.strip_prefix(prefix)?;
        let has_digits = rest.starts_with(|first: char| first.is_ascii_alphanumeric());
        has_digits.then_some((rest, *radix))
    });
    let (digits, radix) = marked.next().unwrap_or((&digits, 10));
    let number = i32::from_str_radix(&format!("{sign}{digits}"), radix);
    number.map_err(|_| "must be a whole number".to_owned())
}

/// A whole number of at least 1. A larger one than 65535 counts as 65535, because no server handles more at the same time.
pub(crate) fn count(text: &str) -> Result<u16, String> {
    let count = u32::try_from(whole(text)?).ok().filter(|count| *count > 0);
    let count = count.ok_or_else(|| "must be a whole number of at least 1".to_owned())?;
    Ok(u16::try_from(count).unwrap_or(u16::MAX))
}

/// Requests per second. Zero means client-go's default of 5, and a negative number no limit.
pub(crate) fn rate(text: &str) -> Result<f64, String> {
    let rate = number(text)?;
    Ok(if rate == 0.0 { 5.0 } else { rate })
}

/// The burst of requests. It may be negative, because people write that if there is no limit; then it is not used.
pub(crate) fn burst(text: &str) -> Result<u32, String> {
    Ok(u32::try_from(whole(text)?).unwrap_or_default().max(1))
}

/// A duration such as `5m0s`, `90min` or `2 days`. A negative one counts as zero, which gives Kubernetes' decisions.
pub(crate) fn duration(text: &str) -> Result<Duration, String> {
    let millis =
        parse_duration(text).ok_or("must be a duration with a unit, such as 15s, 5m or 2 days")?;
    Ok(Duration::from_millis(millis.try_into().unwrap_or(0)))
}

/// A duration as the default of a flag. clap needs a text that exists until the program ends.
pub(crate) fn printed(duration: Duration) -> &'static str {
    format_millis(duration.as_millis() as i64).leak()
}

/// A sync period. Kubernetes accepts zero and less: the next sync then follows at once.
pub(crate) fn period(text: &str) -> Result<Duration, String> {
    Ok(duration(text)?.max(Duration::from_millis(1)))
}

/// A duration above zero.
pub(crate) fn positive_duration(text: &str) -> Result<Duration, String> {
    let length = duration(text)?;
    if length.is_zero() {
        return Err("must be longer than 0s".to_owned());
    }
    Ok(length)
}

/// A finite number.
pub(crate) fn number(text: &str) -> Result<f64, String> {
    let value: Option<f64> = text.parse().ok();
    let finite = value.filter(|value| value.is_finite());
    finite.ok_or_else(|| "must be a number".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lengths_are_written_as_in_go() {
        assert_eq!(duration("5m0s"), Ok(Duration::from_mins(5)));
        assert_eq!(duration("0"), Ok(Duration::ZERO));
        assert_eq!(duration("-1s"), Ok(Duration::ZERO));
        assert_eq!(period("0s"), Ok(Duration::from_millis(1)));
        assert_eq!(
            duration("15"),
            Err("must be a duration with a unit, such as 15s, 5m or 2 days".to_owned())
        );
        assert!(positive_duration("0s").is_err());
        for (text, millis) in [("1.5h", 5_400_000), ("1h15m", 4_500_000), ("300ms", 300)] {
            assert_eq!(duration(text), Ok(Duration::from_millis(millis)));
        }
    }

    #[test]
    fn truth_values_are_those_of_go() {
        for text in ["1", "t", "T", "true", "TRUE", "True"] {
            assert_eq!(boolean(text), Ok(true), "{text}");
        }
        for text in ["0", "f", "F", "false", "FALSE", "False"] {
            assert_eq!(boolean(text), Ok(false), "{text}");
        }
        for text in ["", "yes", "tRUE", "2"] {
            assert!(boolean(text).is_err(), "{text}");
        }
    }

    #[test]
    fn whole_numbers_are_those_of_go() {
        for (text, number) in [
            ("100", 100),
            ("+7", 7),
            ("-5", -5),
            ("1_000", 1_000),
            ("0x64", 100),
            ("010", 8),
            ("0", 0),
        ] {
            assert_eq!(whole(text), Ok(number), "{text}");
        }
        for text in [
            "",
            "-",
            "--5",
            "0x",
            "0x-5",
            "1e2",
            "1.0",
            "2147483648",
            "09",
        ] {
            assert!(whole(text).is_err(), "{text}");
        }
        assert_eq!(
            (count("5"), burst("-1"), burst("30")),
            (Ok(5), Ok(1), Ok(30))
        );
        assert!(count("0").is_err() && count("-1").is_err());
        assert_eq!(count("100000"), Ok(u16::MAX));
        assert_eq!(number("1e2"), Ok(100.0));
        assert_eq!((rate("0"), rate("-1")), (Ok(5.0), Ok(-1.0)));
    }
}
