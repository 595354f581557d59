//! Finds the harm of one cut.

use flyball_advice::sized_value::SizedValue;

use super::sized_value;
use crate::judge::Judge;
use crate::past_change::PastChange;
use crate::past_change::cuts::FAILED_PROBES_MIN;
use crate::past_change::values::Resource;

impl Judge<'_> {
    /// Such as `3 OOM kills of app`. The cut was written at the time `at`, and `change` is the last one in the record.
    pub(super) fn harm_of_cut(
        &self,
        value: &SizedValue,
        at: i64,
        change: Option<&PastChange>,
    ) -> Option<String> {
        let has_the_cut = |change: &&PastChange| {
            change.values.iter().any(|changed| {
                changed.is_cut() && sized_value(&changed.setting).as_ref() == Some(value)
            })
        };
        let harms = match change.filter(has_the_cut) {
            Some(change) => harms_of_change(value, change),
            None => self.harms_since(value, at),
        };
        (!harms.is_empty()).then(|| harms.join(", "))
    }

    /// For a cut whose time before is not replayed, so that each trouble counts as new. A cut of CPU that causes overload has worn out,
    /// and the rules see that themselves.
    fn harms_since(&self, value: &SizedValue, at: i64) -> Vec<String> {
        let is_own = |container: &str| match value {
            SizedValue::Minimum => true,
            SizedValue::Container(name, _) => name == container,
        };
        let troubles = &self.past.troubles;

        if value.is_of_cpu() {
            let probes = troubles.failed_probes.read().into_iter().flatten();
            let count = probes
                .filter(|probe| probe.at > at && is_own(&probe.container))
                .count();
            return Vec::from_iter(
                (count >= FAILED_PROBES_MIN).then(|| format!("{count} failed probes")),
            );
        }

        let containers = self.record.containers.iter();
        let kills = containers.filter_map(|(name, container)| {
            let mut kills = container.oom_kills.read()?.iter();
            (is_own(name) && kills.any(|kill| kill.at > at))
                .then(|| format!("an OOM kill of {name}"))
        });
        let mut evictions = troubles.evictions.read().into_iter().flatten();
        let is_evicted = evictions.any(|eviction| eviction.at > at);

        kills
            .chain(is_evicted.then(|| "an eviction".to_owned()))
            .collect()
    }
}

/// The harms of a whole change that a lower `value` can have caused.
fn harms_of_change(value: &SizedValue, change: &PastChange) -> Vec<String> {
    let resource = if value.is_of_cpu() {
        Resource::Cpu
    } else {
        Resource::Memory
    };
    let own = change.harms.iter().filter(|harm| {
        let is_of_other_container = matches!((value, &harm.container), (SizedValue::Container(name, _), Some(harmed)) if name != harmed);
        harm.resource == Some(resource) && !is_of_other_container
    });
    own.map(|harm| harm.text.clone()).collect()
}
