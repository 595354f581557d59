//! Reads on which nodes a workload has lost pods.

use std::collections::BTreeSet;

use super::ScrapeReader;
use crate::BacktestError;
use crate::read::query::Queries;
use crate::read::range::Grid;
use crate::read::samples::Labels;
use crate::subject::Subject;

/// This has at least one scrape after the start of a symptom.
const SECONDS: i64 = 120;
const STEP_SECONDS: i64 = 30;

impl ScrapeReader {
    /// Returns the nodes with pods that were ready before this Unix time, and unready soon after it; none if Prometheus lacks the series.
    pub async fn nodes_of_lost_pods(
        &self,
        subject: &Subject,
        at_ms: i64,
    ) -> Result<Vec<String>, BacktestError> {
        let query = query(&Queries::new(subject, &self.inventory.place));
        let at = at_ms / 1000;
        let grid = Grid::around(&(at..at + SECONDS), STEP_SECONDS);

        let mut nodes = BTreeSet::new();
        let take = |labels: &Labels, _, _| {
            // A scrape job can put the node of kube-state-metrics itself into `node`.
            let node = labels.get("exported_node").or_else(|| labels.get("node"));
            nodes.extend(node.cloned());
        };
        self.ranges(grid).each(&query, 1, take).await?;

        Ok(nodes.into_iter().collect())
    }
}

fn query(queries: &Queries<'_>) -> String {
    let unready = queries.of_pods("kube_pod_status_ready", r#",condition="false""#);
    let lost = queries.with_own_labels(format!(
        "{unready} == 1 and min_over_time({unready}[15m]) == 0"
    ));
    let pods = queries.with_own_labels(queries.of_pods("kube_pod_info", ""));

    format!(
        "count by (node, exported_node) ({pods} and on (pod) ({}))",
        queries.of_own_pods(&lost)
    )
}
