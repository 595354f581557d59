//! A table of quantities with upstream's results, then properties for any text.

use std::cmp::Ordering;

use proptest::prelude::*;

use super::*;
use Format::{BinarySI, DecimalExponent, DecimalSI};

fn quantity(text: &str) -> Quantity {
    Quantity::parse(text).expect("the text of a test is a quantity")
}

/// Text, printed form, thousandths, whole units, format: the results of apimachinery v0.37.2.
fn check(text: &str, printed: &str, milli: i64, units: i64, format: Format) {
    let q = quantity(text);
    let seen = (q.to_string(), q.milli_value(), q.value(), q.format());
    assert_eq!(seen, (printed.to_owned(), milli, units, format), "{text}");
}

#[test]
fn canonical_text_is_kept_and_other_text_becomes_canonical() {
    check("+1", "+1", 1000, 1, DecimalSI);
    check("0010m", "0010m", 10, 1, DecimalSI);
    check("1.", "1.", 1000, 1, DecimalSI);
    check("1000m", "1", 1000, 1, DecimalSI);
    check("1.5e3", "1500", 1_500_000, 1500, DecimalExponent);
    check("1e100", "10e99", 0, 0, DecimalExponent);
    check("1000Ki", "1000Ki", 1_024_000_000, 1_024_000, BinarySI);
    check("1024Ki", "1Mi", 1_048_576_000, 1_048_576, BinarySI);
    check("1.5Ki", "1536", 1_536_000, 1536, BinarySI);
    check("0.1Ki", "102400m", 102_400, 103, BinarySI);
    check("0.0001Ki", "102400u", 103, 1, DecimalSI);
}

#[test]
fn texts_without_digits_read_as_zero_where_upstream_reads_them_so() {
    for text in [".", "-", "+", "m", "-Ki", "0m", "00", "e5"] {
        check(text, "0", 0, 0, quantity(text).format());
    }
}

#[test]
fn amounts_below_a_nano_round_away_from_zero() {
    check("0.1n", "1n", 1, 1, DecimalSI);
    check("-0.1n", "-1n", 1, 1, DecimalSI);
    check("0.1234567891", "123456790n", 124, 1, DecimalSI);
    check("-0.0005", "-500u", -1, -1, DecimalSI);
}

#[test]
fn negative_amounts_in_the_long_form_round_up() {
    check("-0.1234567891", "-123456790n", -122, 1, DecimalSI);
    check(
        "-1234567890.1234567891",
        "-1234567890123456790n",
        -1_234_567_890_122,
        -1_234_567_889,
        DecimalSI,
    );
    // Below -2^63 nano, upstream's integer has already wrapped before it is divided.
    check(
        "-12345678901.1234567891",
        "-12345678901123456790n",
        6_101_065_172_587,
        6_101_065_173,
        DecimalSI,
    );
}

#[test]
fn amounts_beyond_sixty_four_bits_wrap_as_upstream() {
    check("1E", "1E", 0, 1_000_000_000_000_000_000, DecimalSI);
    check("1Ei", "1Ei", i64::MIN, 1 << 60, BinarySI);
    check(
        "9223372036854775807",
        "9223372036854775807",
        -1000,
        i64::MAX,
        DecimalSI,
    );
    check(
        "9223372036854775808",
        "9223372036854775808",
        0,
        i64::MIN,
        DecimalSI,
    );
    check(
        "9223372036854775807k",
        "9223372036854775807k",
        -1_000_000,
        -1000,
        DecimalSI,
    );
    check(
        "123456789012345678901234567890",
        "123456789012345678901234567890",
        8_982_045_596_877_734_992,
        -4_362_896_299_872_285_998,
        DecimalSI,
    );
    check("-1e30", "-1e30", 0, 0, DecimalExponent);
}

#[test]
fn binary_amounts_are_capped_and_decimal_ones_are_not() {
    check("9Ei", "9223372036854775807", -1000, i64::MAX, BinarySI);
    check("-9Ei", "-9223372036854775807", 1000, -i64::MAX, BinarySI);
    check("100E", "100E", 0, 0, DecimalSI);
}

#[test]
fn a_power_without_a_suffix_is_printed_without_one_as_upstream_does() {
    check("1000E", "1", 0, 0, DecimalSI);
    let mut sum = quantity("4096Pi");
    for _ in 0..8 {
        let other = sum.clone();
        sum += &other;
    }
    assert_eq!(sum.to_string(), "1", "1024Ei has no suffix");
}

#[test]
fn exponents_wrap_at_thirty_two_bits_as_upstream() {
    check("1e4294967296", "1e4294967296", 1000, 1, DecimalExponent);
    check(
        "1e4294967299",
        "1e4294967299",
        1_000_000,
        1000,
        DecimalExponent,
    );
}

#[test]
fn huge_exponents_cost_no_time() {
    check("1e1000000000", "10e999999999", 0, 0, DecimalExponent);
    check("1e-1000000000", "1e-9", 1, 1, DecimalExponent);
    check(
        "1234567890123456789e1000000000",
        "12345678901234567890e999999999",
        0,
        0,
        DecimalExponent,
    );
    let mut sum = quantity("1Ki");
    sum += &quantity("1e1000000000");
    assert_eq!(
        sum,
        quantity("1e1000000000"),
        "the smaller part is lost past the bound"
    );
    assert_ne!(sum.to_string(), "");
    assert!(quantity("1e1000000000") > quantity("9e999999999"));
}

#[test]
fn each_malformed_text_has_its_error() {
    use ParseQuantityError as E;
    let rows = [
        ("", E::Format),
        ("1 ", E::Format),
        ("1 Ki", E::Format),
        ("1..5", E::Format),
        ("--1", E::Suffix),
        ("5%", E::Format),
        ("\u{661}", E::Format),
        ("1K", E::Suffix),
        ("1mi", E::Suffix),
        ("1e", E::Suffix),
        ("1e99999999999999999999", E::Suffix),
        ("+e-20", E::Numeric),
        (".e-20", E::Numeric),
    ];
    for (text, error) in rows {
        assert_eq!(Quantity::parse(text).expect_err(text), error, "{text}");
    }
}

#[test]
fn amounts_made_from_numbers_are_printed_canonically() {
    let rows = [
        (Quantity::from_milli(1500, DecimalSI), "1500m"),
        (Quantity::from_milli(2000, DecimalSI), "2"),
        (
            Quantity::from_milli(i64::MIN, DecimalSI),
            "-9223372036854775808m",
        ),
        (Quantity::from_milli(104_857_600_000, BinarySI), "100Mi"),
        (Quantity::from_milli(1_000_500, BinarySI), "1000500m"),
        (Quantity::from_units(1000, BinarySI), "1k"),
        (Quantity::from_units(1025, BinarySI), "1025"),
        (Quantity::from_units(540_000_000, BinarySI), "540000000"),
        (Quantity::from_units(0, BinarySI), "0"),
        (Quantity::default(), "0"),
    ];
    for (q, printed) in rows {
        assert_eq!(q.to_string(), printed);
    }
}

#[test]
fn sums_take_the_notation_of_the_first_amount_that_is_not_zero() {
    let rows = [
        ("0", "1Ki", "1Ki"),
        ("1", "1Ki", "1025"),
        ("1500m", "1500m", "3"),
        ("9223372036854775807", "1", "9223372036854775808"),
        ("1", "-1", "0"),
        ("5", "-7n", "4999999993n"),
        ("1e30", "1", "1000000000000000000000000000001"),
        ("-9Ei", "1n", "-9223372036854775806999999999n"),
    ];
    for (a, b, sum) in rows {
        let mut q = quantity(a);
        q += &quantity(b);
        assert_eq!(q.to_string(), sum, "{a} + {b}");
    }
}

#[test]
fn comparison_is_by_value() {
    use Ordering::{Equal, Greater, Less};
    let rows = [
        ("1", "1000m", Equal),
        ("1Ki", "1024", Equal),
        ("9223372036854775808", "9223372036854775807", Greater),
        ("-1n", "0", Less),
        ("-2", "-1", Less),
        ("1e30", "1e-9", Greater),
        ("0Ki", "0.0Ki", Equal),
        ("-0", "0", Equal),
    ];
    for (a, b, order) in rows {
        assert_eq!(quantity(a).cmp(&quantity(b)), order, "{a} {b}");
    }
}

#[test]
fn approximate_floats_follow_the_served_text() {
    let rows = [
        ("50m", 0.05),
        ("700m", 0.700_000_000_000_000_1),
        ("0.7", 0.700_000_000_000_000_1),
        ("9m", 0.009_000_000_000_000_001),
        ("500m", 0.5),
        ("1e400", f64::INFINITY),
        ("1Ei", 1_152_921_504_606_847_000.0),
        ("3", 3.0),
    ];
    for (text, float) in rows {
        assert_eq!(
            quantity(text).approximate_f64().to_bits(),
            f64::to_bits(float),
            "{text}"
        );
    }
}

#[test]
fn json_holds_a_string_and_reads_numbers_too() {
    let rows = [
        (r#""250m""#, "250m"),
        (r#"" 250m ""#, "250m"),
        ("3", "3"),
        ("-3", "-3"),
        ("18446744073709551615", "18446744073709551615"),
        ("0.5", "500m"),
        ("1e25", "10e24"),
    ];
    for (json, printed) in rows {
        let q: Quantity = serde_json::from_str(json).expect("the row is a quantity");
        assert_eq!(
            serde_json::to_value(&q).expect("a quantity serialises"),
            printed,
            "{json}"
        );
    }
}

#[test]
fn json_errors_carry_the_text_of_the_parser() {
    let error = serde_json::from_value::<Quantity>("1x".into()).expect_err("1x is no quantity");
    assert_eq!(error.to_string(), ParseQuantityError::Format.to_string());
    let error =
        serde_json::from_value::<Quantity>("1\n".into()).expect_err("a newline is not trimmed");
    assert_eq!(error.to_string(), ParseQuantityError::Format.to_string());
}

/// Quantities whose power has a suffix. Others cannot be read back from their printed text.
fn printable() -> impl Strategy<Value = String> {
    let suffix = "(|n|u|m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi|e3|E-3|e-9|e20)";
    (r"[+-]?", r"[0-9]{1,12}", r"(\.[0-9]{0,12})?", suffix)
        .prop_map(|(a, b, c, d)| a + &b + &c + &d)
}

fn sum(a: &Quantity, b: &Quantity) -> Quantity {
    let mut sum = a.clone();
    sum += b;
    sum
}

proptest! {
    #[test]
    fn printing_and_reading_keeps_the_value(text in printable()) {
        let q = quantity(&text);
        let canonical = Quantity { text: None, ..q.clone() };
        prop_assert_eq!(quantity(&canonical.to_string()), q.clone());
        prop_assert_eq!(quantity(&q.to_string()), q);
    }

    #[test]
    fn canonical_text_is_a_fixed_point(text in printable()) {
        let once = Quantity { text: None, ..quantity(&text) }.to_string();
        let twice = Quantity { text: None, ..quantity(&once) }.to_string();
        prop_assert_eq!(once, twice);
    }

    #[test]
    fn order_is_total_and_addition_keeps_it(a in printable(), b in printable(), c in printable()) {
        let (a, b, c) = (quantity(&a), quantity(&b), quantity(&c));
        prop_assert_eq!(a.cmp(&b), b.cmp(&a).reverse());
        prop_assert!(!(a <= b && b <= c) || a <= c);
        prop_assert_eq!(sum(&a, &c).cmp(&sum(&b, &c)), a.cmp(&b));
        prop_assert_eq!(sum(&a, &b), sum(&b, &a));
    }

    #[test]
    fn no_text_panics(text in r"(\PC{0,40}|[+-]?[0-9.]{0,60}[eEinumkKMGTP]{0,3}[-+]?[0-9]{0,20})", other in printable()) {
        if let Ok(q) = Quantity::parse(&text) {
            let sum = sum(&q, &quantity(&other));
            let _ = (sum.to_string(), sum.milli_value(), sum.value(), sum.approximate_f64(), sum.cmp(&q));
        }
    }
}
