//! The embedded API server's random numbers for uids and name suffixes, from one seed. Secrets do not use it.

use std::sync::Mutex;

use flyball_workloads::draw::{SplitMix, scramble};

/// Letters of generated names. Upstream: apimachinery util/rand, without vowels and letters that look alike.
const ALPHABET: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";

/// A seeded source; the same seed gives the same names in the same order of requests.
#[derive(Debug)]
pub(crate) struct Entropy {
    state: Mutex<SplitMix>,
}

impl Entropy {
    /// A source from `seed`. `revision` is the store's at the start, so that a plane with the same
    /// data and the same seed does not repeat earlier uids.
    pub(crate) fn new(seed: u64, revision: u64) -> Self {
        Self {
            state: Mutex::new(SplitMix(
                scramble(seed) ^ scramble(revision.wrapping_add(1)),
            )),
        }
    }

    /// A random-looking uid in the form of a version 4 UUID.
    pub(crate) fn uid(&self) -> String {
        let high = self.next();
        let low = self.next();
        format!(
            "{:08x}-{:04x}-4{:03x}-{:04x}-{:012x}",
            high >> 32,
            (high >> 16) & 0xffff,
            high & 0xfff,
            0x8000 | ((low >> 48) & 0x3fff),
            low & 0xffff_ffff_ffff
        )
    }

    /// Five letters or digits for a `generateName`.
    pub(crate) fn suffix(&self) -> String {
        let mut bits = self.next();
        let letters = ALPHABET.len() as u64;
        (0..5)
            .map(|_| {
                let index = (bits % letters) as usize;
                bits /= letters;
                char::from(ALPHABET[index])
            })
            .collect()
    }

    /// A number below `end`, which is above zero.
    pub(crate) fn number_below(&self, end: u32) -> u32 {
        (self.next() % u64::from(end)) as u32
    }

    fn next(&self) -> u64 {
        let mut state = self.state.lock().expect("no holder of this lock panics");
        state.bits()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_fixes_the_sequence_and_a_restart_continues_elsewhere() {
        let one = Entropy::new(1, 0);
        let same = Entropy::new(1, 0);
        let later = Entropy::new(1, 9);
        let first = one.uid();
        assert_eq!(first, same.uid());
        assert_ne!(first, later.uid());
        assert_ne!(first, one.uid());
        assert_eq!((first.len(), &first[14..15]), (36, "4"));
        assert_eq!(one.suffix().len(), 5);
    }
}
