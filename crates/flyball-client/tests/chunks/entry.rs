//! What must hold for any bytes. The tests and the fuzzer both run it.

use flyball_client::prometheus::Series;
use flyball_client::prometheus::chunks::{ChunkError, ChunkReader};

/// Reads a stream that arrives in pieces of this size.
pub(crate) fn read(stream: &[u8], size: usize) -> Result<Vec<Series>, ChunkError> {
    let mut reader = ChunkReader::new(0..1 << 40, &|samples| samples.to_vec());
    stream.chunks(size).try_for_each(|it| reader.push(it))?;
    reader.finish()
}

/// The bytes are read as a stream, and as the message of a frame with the right checksum. Nothing panics, values are finite, times rise, and
/// it does not matter in which pieces a stream arrives.
pub(crate) fn chunks(bytes: &[u8]) {
    let length = [0, 7, 14].map(|shift| (bytes.len() >> shift) as u8 | 0x80);
    let checksum = crc32c::crc32c(bytes).to_be_bytes();
    let frame = [&length[..], &[0], &checksum, bytes].concat();

    for stream in [bytes, &frame] {
        let whole = read(stream, usize::MAX);
        assert_eq!(whole, read(stream, 1 + bytes.len() % 7));

        for series in whole.unwrap_or_default() {
            assert!(series.points.iter().all(|(_, value)| value.is_finite()));
            assert!(series.points.is_sorted_by(|one, next| one.0 < next.0));
        }
    }
}
