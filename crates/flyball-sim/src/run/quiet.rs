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
    /// The only load that changes.
    load: &'w Table,
    end: Second,
    /// For each size, the lowest and the highest load that is known to be quiet. **Bound:**
    /// `maxReplicas` entries.
    bands: BTreeMap<i32, (f64, f64)>,
}

impl<'w> Quiet<'w> {
    /// `None` if decisions depend on more than one load and the size: on the time, on the past, or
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
        let mut changing = workload.loads.tables().filter(|it| !it.is_constant());
        let load = changing.next().or_else(|| workload.loads.tables().next())?;
        changing.next().is_none().then(|| Self {
            load,
            end: world.end,
            bands: BTreeMap::new(),
        })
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
        let is_content = wanted == size || wanted < size && size == autoscaler.policy.min();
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
        let loads = self.load.between(at - window, at + 1).iter().copied();
        let highest = loads.clone().reduce(f64::max)?;
        let lowest = loads.reduce(f64::min)?;
        let band = self.bands.entry(size).or_insert((highest, lowest));
        *band = (band.0.min(highest), band.1.max(lowest));

        let period = autoscaler.period;
        let end = fleet.due().min(self.end + 1);
        let from = scraped(now + period) - window;
        let loads = self.load.between(from, end).iter();
        let quiet = loads.take_while(|load| (band.0..=band.1).contains(*load));
        let until = from + count(quiet.count());
        let syncs = (1..).map(|number| now + number * period);
        syncs
            .take_while(|sync| *sync < end && scraped(*sync) < until)
            .last()
    }
}
