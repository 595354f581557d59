//! Computes CPU and memory from the pods' usage and requests, for a store that drops the HPA's own values.

use std::collections::BTreeMap;
use std::ops::Range;

use flyball_client::prometheus::QueryError;
use flyball_explain::report::past::scrape::{Scrapes, TARGET_TYPES};

use super::{ScrapeReader, assemble};
use crate::metric::Metric;
use crate::read::query::Queries;
use crate::read::range::Grid;
use crate::read::samples::Labels;
use crate::subject::Subject;

/// Adds them to the scrapes that have no values. `time` is in Unix seconds.
pub(super) async fn add_values(
    scrapes: &mut Scrapes,
    source: &ScrapeReader,
    subject: &Subject,
    time: Range<i64>,
) -> Result<(), QueryError> {
    let queries = Queries::new(subject, &source.inventory.place);
    let grid = Grid::around(&time, source.inventory.step);

    for metric in Metric::all(&subject.hpa).unwrap_or_default() {
        let Some(query) = queries.computed_value(&metric, grid.step) else {
            continue;
        };

        let mut values = BTreeMap::new();
        let take = |_: &Labels, index, value| {
            values.insert(grid.time(index) * 1000, value);
        };
        source.ranges(grid).each(&query, 1, take).await?;

        fill(scrapes, &metric, &values);
    }
    Ok(())
}

fn fill(scrapes: &mut Scrapes, metric: &Metric, values: &BTreeMap<i64, f64>) {
    let kind = TARGET_TYPES.iter().position(|it| *it == metric.aim.label());

    for index in 0..scrapes.all.len() {
        let value = scrapes.nearest(values, scrapes.all[index].at_ms);
        let scrape = &mut scrapes.all[index];
        let Some(kind) = kind.filter(|_| value.is_some() && !scrape.has_values()) else {
            continue;
        };

        // Whether its target has the label of a container depends on the version of kube-state-metrics.
        let target = scrape.metrics.iter().find(|it| *it.name == *metric.name);
        let container = target.map_or_default(|it| it.container.clone());
        assemble::metric(scrape, &metric.name, &container).computed[kind] = value;
    }
}
