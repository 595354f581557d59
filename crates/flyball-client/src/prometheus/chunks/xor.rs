//! Decodes an XOR chunk. It has the change of each pause between two samples, and the bits in which each value differs from the one before.
//!
//! Source: tsdb/docs/format/chunks.md and tsdb/chunkenc/xor.go of Prometheus 3.5. The only crate for this, rusty-chunkenc, is at 0.1, and
//! collects the samples of each chunk in a new list.

/// The bits of the change of a pause, by the number of ones before it.
const CHANGE_BITS: [u32; 5] = [0, 14, 17, 20, 64];

/// Calls `take` with the Unix milliseconds and the value of each sample; `None` if the chunk is malformed.
///
/// **Bound:** a chunk has at most 65,535 samples.
pub(super) fn decode(chunk: &[u8], mut take: impl FnMut(i64, f64)) -> Option<()> {
    let (count, bytes) = chunk.split_first_chunk()?;
    let count = u16::from_be_bytes(*count);
    if count == 0 {
        return Some(());
    }
    let mut bits = Bits { bytes, position: 0 };

    let zigzag = bits.varint()?;
    let mut at = (zigzag >> 1).cast_signed() ^ -(zigzag & 1).cast_signed();
    let mut value = bits.take(64)?;
    take(at, f64::from_bits(value));

    let mut pause = 0_i64;
    let mut significant = 64;
    let mut trailing = 0;
    for index in 1..count {
        pause = pause.wrapping_add(if index == 1 {
            bits.varint()?.cast_signed()
        } else {
            bits.change_of_pause()?
        });
        at = at.wrapping_add(pause);

        if bits.take(1)? == 1 {
            if bits.take(1)? == 1 {
                let leading = bits.take(5)? as u32;
                significant = match bits.take(6)? {
                    0 => 64,
                    length => length as u32,
                };
                trailing = 64_u32.checked_sub(leading + significant)?;
            }
            value ^= bits.take(significant)? << trailing;
        }
        take(at, f64::from_bits(value));
    }
    Some(())
}

/// Reads bits, the highest of each byte first.
struct Bits<'b> {
    bytes: &'b [u8],
    /// The number of bits that were read.
    position: usize,
}

impl Bits<'_> {
    /// The next 64 bits, with zeros after the end.
    #[inline]
    fn peek(&self) -> u64 {
        let rest = self.bytes.get(self.position / 8..).unwrap_or_default();
        let window = rest.first_chunk().copied().unwrap_or_else(|| {
            let mut padded = [0; 16];
            padded[..rest.len()].copy_from_slice(rest);
            padded
        });
        (u128::from_be_bytes(window) << (self.position % 8) >> 64) as u64
    }

    /// `count` is from 1 to 64.
    #[inline]
    fn take(&mut self, count: u32) -> Option<u64> {
        let bits = self.peek() >> (64 - count);
        self.position += count as usize;
        (self.position <= 8 * self.bytes.len()).then_some(bits)
    }

    fn varint(&mut self) -> Option<u64> {
        let mut number = 0;
        for shift in (0..64).step_by(7) {
            let byte = self.take(8)?;
            number |= (byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(number);
            }
        }
        None
    }

    fn change_of_pause(&mut self) -> Option<i64> {
        // A zero ends the ones, unless there are four.
        let ones = self.peek().leading_ones().min(4);
        self.take((ones + 1).min(4))?;

        Some(match CHANGE_BITS[ones as usize] {
            0 => 0,
            64 => self.take(64)?.cast_signed(),
            // Unlike in a two's complement, the number with only the highest bit is positive.
            count => match self.take(count)?.cast_signed() {
                change if change > 1 << (count - 1) => change - (1 << count),
                change => change,
            },
        })
    }
}
