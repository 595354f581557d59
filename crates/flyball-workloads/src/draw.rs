//! Reproducible random numbers: the result only depends on the seed, the number and the purpose,
//! not on earlier calls or the machine. Integers only.

/// What a random number is used for, so that a pod that starts slowly does not also become ready
/// slowly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// `flyball.dev/pending-seconds` of a pod.
    Pending = 1,
    /// `flyball.dev/start-seconds` of a pod.
    Start = 2,
    /// `flyball.dev/ready-seconds` of a pod.
    Ready = 3,
    /// A period of the noise in a load.
    Noise = 4,
}

/// The random number for pod or period `number`; every `u32` is equally likely.
pub fn draw(seed: u64, number: u64, purpose: Purpose) -> u32 {
    let stream = mix(seed ^ mix(purpose as u64));
    (mix(stream.wrapping_add(number)) >> 32) as u32
}

/// The generator `SplitMix64`, whose whole state is one number. It repeats only after 2^64 numbers.
#[derive(Clone, Debug)]
pub struct SplitMix(pub u64);

impl SplitMix {
    /// The next sixty-four bits.
    #[inline]
    pub const fn bits(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(GOLDEN_GAMMA);
        scramble(self.0)
    }

    /// The next number below `end`, which is above zero.
    pub const fn below(&mut self, end: u64) -> u64 {
        self.bits() % end
    }
}

/// The step of [`SplitMix`]. Its multiples are spread evenly over all numbers.
pub const GOLDEN_GAMMA: u64 = 0x9e37_79b9_7f4a_7c15;

/// Each bit of the result depends on each bit of `word`.
#[inline]
pub const fn scramble(word: u64) -> u64 {
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

const fn mix(state: u64) -> u64 {
    SplitMix(state).bits()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_numbers_never_change_between_versions() {
        // The first two numbers of splitmix64 with the seed 0, as its authors publish them.
        assert_eq!(mix(0), 0xe220_a839_7b1d_cdaf);
        assert_eq!(mix(0x9e37_79b9_7f4a_7c15), 0x6e78_9e6a_a1b9_65f4);
        let rows = [
            (0, 0, Purpose::Pending, 2_978_611_956),
            (0, 0, Purpose::Ready, 1_416_574_470),
            (0, 1, Purpose::Ready, 2_969_833_071),
            (7, 1, Purpose::Ready, 829_560_668),
        ];
        for (seed, number, purpose, expected) in rows {
            assert_eq!(draw(seed, number, purpose), expected, "{seed} {number}");
        }
    }

    #[test]
    fn random_numbers_of_successive_pods_are_spread_evenly() {
        for purpose in [Purpose::Pending, Purpose::Ready] {
            let mut tenths = [0; 10];
            for number in 0..10_000 {
                let drawn = u64::from(draw(1, number, purpose));
                tenths[((drawn * 10) >> 32) as usize] += 1;
            }
            assert!(
                tenths.iter().all(|count| (900..1100).contains(count)),
                "{tenths:?}"
            );
        }
    }
}
