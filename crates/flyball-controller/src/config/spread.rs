//! `--spread`: HPAs that are created at the same time and have the same period are otherwise always
//! synced at the same time. With this option, each namespace has its own place in the period.
//! Upstream has no such option; it is off by default. The first periodic delay is longer
//! ([`crate::schedule::queue`]). It does not apply to the HPAs of a round.

use std::hash::Hasher as _;

use siphasher::sip::SipHasher13;

/// The whole interval, in millionths.
pub(crate) const WHOLE_PPM: u32 = 1_000_000;

/// The largest part of its period by which the first periodic sync of an HPA is delayed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Spread {
    percent: u8,
}

impl Spread {
    /// Up to `percent` of the period, at most 100. With 100 the syncs are spread over all of it.
    pub fn of_percent(percent: u8) -> Option<Self> {
        (percent <= 100).then_some(Self { percent })
    }

    /// How much later the first periodic sync of the HPAs in `namespace` runs, in millionths of
    /// their period. It is the same for all HPAs of a namespace and after each restart.
    pub(crate) fn lateness_ppm(self, namespace: &str) -> u32 {
        place_ppm(namespace) * u32::from(self.percent) / 100
    }
}

/// The place of a name in an interval, in millionths. It never changes, and different names are spread evenly.
pub(crate) fn place_ppm(name: &str) -> u32 {
    // Not the standard library's default hasher, which may change with any release of Rust.
    let mut hasher = SipHasher13::new();
    hasher.write(name.as_bytes());
    hasher.write_u8(0xff);

    (hasher.finish() % u64::from(WHOLE_PPM)) as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    fn places(percent: u8) -> Vec<u32> {
        let spread = Spread::of_percent(percent).expect("no more than all");
        let namespaces = (0..1000).map(|number| format!("team-{number}"));
        namespaces
            .map(|namespace| spread.lateness_ppm(&namespace))
            .collect()
    }

    #[test]
    fn without_the_option_no_hpa_is_delayed() {
        assert_eq!(places(0), [0; 1000]);
        assert_eq!(Spread::default().lateness_ppm("team-1"), 0);
        assert_eq!(Spread::of_percent(101), None);
    }

    #[test]
    fn a_namespace_keeps_its_place_whatever_builds_the_controller() {
        let spread = Spread::of_percent(100).expect("no more than all");
        let places = ["default", "team-1", "kube-system"].map(|name| spread.lateness_ppm(name));
        assert_eq!(places, [106_657, 611_468, 111_832]);
    }

    #[test]
    fn namespaces_are_spread_evenly_over_the_requested_part_of_the_period() {
        for percent in [10, 50, 100] {
            let most = u32::from(percent) * 10_000;
            let places = places(percent);
            assert!(places.iter().all(|place| *place < most));
            for quarter in 0..4 {
                let range = most / 4 * quarter..most / 4 * (quarter + 1);
                let count = places.iter().filter(|place| range.contains(place)).count();
                assert!((200..300).contains(&count), "{count} of {range:?}");
            }
        }
    }
}
