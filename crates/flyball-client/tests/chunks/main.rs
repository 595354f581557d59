//! The reader of chunks, with an answer of Prometheus 3.5 and with changed copies of it.

mod entry;

use flyball_client::prometheus::chunks::ChunkError;
use proptest::prelude::*;

/// One frame with the [`SAMPLES`] of `up{job="a"}`, whose pauses need each length of a change.
const ANSWER: &[u8] = include_bytes!("../../../../fuzz/corpus/chunks/answer");
/// The bytes of that frame before its message.
const HEAD: usize = 6;

const SAMPLES: [(f64, f64); 10] = [
    (7200.0, 1.0),
    (7230.0, 1.0),
    (7260.0, 1.5),
    (7298.192, 1.25),
    (7328.193, -0.1),
    (7408.193, 1e300),
    (7438.193, 0.0),
    (7868.193, 123_456.789),
    (10_868.193, 123_457.001),
    (10_868.194, 5e-324),
];

#[test]
fn an_answer_has_the_samples_that_were_stored() {
    let series = entry::read(ANSWER, 1).unwrap();

    assert_eq!((series.len(), &*series[0].labels["job"]), (1, "a"));
    assert_eq!(series[0].points, SAMPLES);
}

#[test]
fn a_part_of_a_frame_or_a_huge_length_is_an_error() {
    for length in 1..ANSWER.len() {
        assert_eq!(entry::read(&ANSWER[..length], 9), Err(ChunkError::Damaged));
    }
    for length in [[0xff, 0xff, 0xff, 0x7f], [0x80; 4]] {
        assert_eq!(entry::read(&length, 9), Err(ChunkError::TooLarge));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(flyball_testkit::cases(3000)))]

    #[test]
    fn a_changed_message_gives_finite_samples_or_an_error_however_it_is_split(
        changes in prop::collection::vec((0..ANSWER.len() - HEAD, any::<u8>()), 0..5),
    ) {
        let mut message = ANSWER[HEAD..].to_vec();
        for (at, byte) in changes {
            message[at] = byte;
        }
        entry::chunks(&message);
    }
}
