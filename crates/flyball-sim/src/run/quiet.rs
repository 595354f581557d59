//! Skips syncs that can't change anything, so that a search is faster. The replica counts must be
//! exactly those of a run with every sync.
//!
//! A sync is quiet if all pods have been ready for its whole sample, and the metrics call for the
//! current replica count. This module repeats no rule of the decision. It only relies on two facts:
//!
//! - More load never calls for fewer pods. So a load between those of two quiet syncs at the same size is quiet, too.
//! - A stabilization window only needs the latest of equal recommendations. So the last sync of a quiet stretch replaces all others.
//!
//! It must not skip syncs of an autoscaler whose decisions depend on the time.

use std::collections::BTreeMap;

use flyball_api::metric_kind::kind::METRIC_KIND;
use flyball_api::options::SYNC_PERIOD;
use flyball_api::simulation::annotations::START_TIME;
use flyball_core::outcome::{Action, Outcome};
use flyball_core::policy::Options;

use crate::Second;
use crate::fleet::Fleet;
use crate::number::{count, second};
use crate::table::Table;
use crate::world::{Autoscaler, World, instant, second_of};

/// What the quiet syncs of a run have shown so far.
pub(super) struct Quiet<'w> {
    /// The only load that changes, apart from the memory of each pod.
    load: &'w Table,
    /// That memory if it changes, too, and its highest value that is known to be quiet at the minimum.
    memory: Option<(&'w Table, f64)>,
    /// The first second that is not skipped.
    stop: Second,
    /// For each size, the lowest and the highest load that is known to be quiet. **Bound:**
    /// `maxReplicas` entries.
    bands: BTreeMap<i32, (f64, f64)>,
}

impl<'w> Quiet<'w> {
    /// `None` if decisions depend on more than one load, the memory and the size: on the time, on the past, or
    /// on other workloads.
    pub(super) fn of(world: &'w World) -> Option<Self> {
        let ([workload], [autoscaler]) = (&world.workloads[..], &world.autoscalers[..]) else {
            return None;
        };
        // Options of an autoscaler and KEDA's operator are annotations.
        let mut annotations = autoscaler.hpa.metadata.annotations.keys();
        let is_plain = |name: &str| [SYNC_PERIOD, START_TIME, METRIC_KIND].contains(&name);
        let has_options = annotations.any(|it| it.contains("flyball.dev/") && !is_plain(it))
            || autoscaler.policy.settings.options != Options::default();
        if has_options || workload.carries.is_some() || !workload.scrape.gaps_ms.is_empty() {
            return None;
        }
        let loads = &workload.loads;
        let changing: Vec<_> = loads.tables().filter(|it| !it.is_constant()).collect();
        let own_memory = loads
            .each
            .get("memory")
            .filter(|_| !loads.resources.contains_key("memory"));
        let is_memory = |table: &Table| {
            own_memory.is_some_and(|memory| std::ptr::eq(table, &raw const **memory))
        };

        let (load, memory) = match changing[..] {
            [] => (loads.tables().next()?, None),
            [only] => (only, None),
            [load, memory] | [memory, load] if is_memory(memory) => (load, Some((memory, 0.0))),
            _ => return None,
        };
        Some(Self {
            load,
            memory,
            stop: world.end + 1,
            bands: BTreeMap::new(),
        })
    }

    /// Skips nothing from this second on.
    pub(super) const fn stop_at(&mut self, second: Second) {
        self.stop = second;
    }

    /// Forgets what was quiet with the earlier settings.
    pub(super) fn forget(&mut self) {
        self.bands.clear();
        self.memory = self.memory.map(|(table, _)| (table, 0.0));
    }

    /// Learns from the sync at `now`. Returns the second of the last sync that is sure to be quiet
    /// as well, if there is one.
    pub(super) fn last(
        &mut self,
        autoscaler: &Autoscaler,
        fleet: &Fleet<'_>,
        outcome: &Outcome,
        now: Second,
    ) -> Option<Second> {
        let size = fleet.scale().spec;
        let wanted = outcome.recommendation.as_ref()?.replicas;
        let is_at_minimum = size == autoscaler.policy.min();
        let is_fixed = is_at_minimum && size == autoscaler.policy.replicas_max;

        // Above the minimum, either of two loads can be the one that holds the pods.
        let is_content =
            wanted == size && self.memory.is_none() || wanted <= size && is_at_minimum || is_fixed;
        if !is_content || size == 0 || outcome.action != Action::None || outcome.error.is_some() {
            return None;
        }
        let scrape = &fleet.workload.scrape;
        let scraped = |sync: Second| second_of(scrape.instant(instant(sync).0));
        let window = second(scrape.window_seconds()) + 1;
        let at = scraped(now);
        if fleet.alike_since() > at - window {
            return None;
        }

        // The sample was at most the highest load of its window, and at least the lowest.
        let extremes = |table: &Table| {
            let loads = table.between(at - window, at + 1).iter().copied();
            loads.clone().reduce(f64::min).zip(loads.reduce(f64::max))
        };
        let (lowest, highest) = extremes(self.load)?;
        let band = self.bands.entry(size).or_insert((highest, lowest));
        *band = (
            band.0.min(if is_at_minimum { 0.0 } else { highest }),
            band.1.max(lowest),
        );

        let period = autoscaler.period;
        let end = fleet.due().min(self.stop);
        let from = scraped(now + period) - window;
        let is_in_band = |load: &&f64| (band.0..=band.1).contains(*load);
        let loads = self.load.between(from, end).iter();

        let until = match &mut self.memory {
            _ if is_fixed => end,
            None => from + count(loads.take_while(is_in_band).count()),
            Some((memory, most)) => {
                *most = most.max(extremes(memory)?.0);
                let both = loads.zip(memory.between(from, end));
                from + count(
                    both.take_while(|(load, bytes)| is_in_band(load) && **bytes <= *most)
                        .count(),
                )
            }
        };

        // A sample can be older than its sync, so the last quiet one is at most a few periods after the load has left the band.
        let is_quiet = |sync: &Second| *sync < end && scraped(*sync) < until;
        let surely_quiet = (until.min(end) - now - 1) / period;
        (surely_quiet.max(1)..=(end - now) / period)
            .map(|number| now + number * period)
            .take_while(is_quiet)
            .last()
    }
}
