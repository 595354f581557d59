//! The parsers with changed examples and random labels.

mod entry;

use flyball_series::text::Line;
use proptest::prelude::*;

const EXAMPLE: &[u8] = b"a{b=~\"x.*|.+y\",c!='z'}\n# TYPE a counter\na{b=\"x\\\"\\n\"} 1 1000\na_bucket{b=\"x\",le=\"1\"} 2\n\
a_bucket{b=\"x\",le=\"+Inf\"} 3 # {id=\"1\"} 1\n# EOF\n\0{\"a\",b=\"x\\\"\\n\"} 5e3 2000\na_bucket{b=\"x\",le=\"1\"} 4\na_bucket{b=\"x\",le=\"+Inf\"} 9\n# EOF\n";

proptest! {
    #![proptest_config(ProptestConfig::with_cases(flyball_testkit::cases(3000)))]

    #[test]
    fn a_changed_response_gives_finite_values_or_an_error_however_it_is_split(
        changes in prop::collection::vec((0..EXAMPLE.len(), prop_oneof![any::<u8>(), prop::sample::select(EXAMPLE)], any::<bool>()), 0..5),
    ) {
        let mut bytes = EXAMPLE.to_vec();
        for (at, byte, replaces) in changes {
            bytes.splice(at..at + usize::from(replaces), [byte]);
        }
        entry::exposition(&bytes);
    }

    #[test]
    fn any_label_value_is_read_as_it_was_written(
        letters in prop::collection::vec(prop_oneof![any::<char>(), prop::sample::select(&['\\', '"', 'n', '\n', ',', '}'][..])], 1..12),
    ) {
        let value: String = letters.into_iter().collect();
        let escaped = value.replace('\\', r"\\").replace('"', "\\\"").replace('\n', r"\n");
        let line = format!("a{{b=\"{escaped}\"}} 1");
        let labels: Vec<_> = Line::parse(&line).unwrap().labels().collect();
        prop_assert_eq!(labels, [("b".into(), value.into())]);
    }
}
