//! How large the tables of a scenario's loads will be, so that it can be refused before they take
//! all memory.

use flyball_workloads::load::Load;

use super::Scenario;

/// **Bound:** days of all loads of a scenario together. Their tables then take 1.4 GB.
pub(super) const LOAD_DAYS_MAX: i64 = 2000;

impl Scenario {
    /// The days of all loads together: each series of each workload counts for the whole duration,
    /// and for the time that samples look back.
    pub fn load_days(&self) -> i64 {
        let seconds = self.workloads.iter().map(|workload| {
            let series = workload
                .load(self.seed)
                .ok()
                .flatten()
                .map_or(1, |load| series(&load));
            let seconds = i64::from(self.duration.0) + workload.scrape().past_seconds();
            seconds.saturating_mul(i64::try_from(series).unwrap_or(i64::MAX))
        });
        seconds.fold(0, i64::saturating_add) / 86_400
    }
}

fn series(load: &Load) -> usize {
    let metrics = load.objects.values().chain([&load.pods, &load.external]);
    let of_metrics: usize = metrics.flatten().map(|(_, series)| series.len()).sum();
    of_metrics + load.resources.len() + load.each.len() + load.queues.len()
}
