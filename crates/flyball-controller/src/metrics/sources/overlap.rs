//! Finds sources that have the same metric for the same pod. Only their names then decide which one is used.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_series::source::request::{Subject, is_for, precedence};

use super::catalog::Entry;
use super::lock;

/// Updates [`Entry::overlaps`] of all sources, which are ordered by their names.
pub(super) fn mark(entries: &[Arc<Entry>]) {
    let mut owners_by_metric = BTreeMap::<_, BTreeMap<Arc<str>, &str>>::new();

    for entry in entries {
        let source = &entry.source;
        let name = source.metadata.name.as_str();
        let mut overlaps = BTreeMap::new();

        let metrics = source.spec.metrics.iter().enumerate();
        for (index, metric) in metrics.filter(|(_, metric)| is_for(source, metric, &Subject::Pods))
        {
            let rank = precedence(metric, &Subject::Pods);
            let key = (
                &source.metadata.namespace,
                &metric.name,
                metric.for_selector.as_deref().unwrap_or_default(),
                rank,
            );
            let owners = owners_by_metric.entry(key).or_default();

            let pods = lock(&entry.findings).pod_names(index);
            for pod in pods {
                let owner = *owners.entry(pod).or_insert(name);
                if owner != name {
                    overlaps.entry(index).or_insert_with(|| owner.to_owned());
                }
            }
        }

        *lock(&entry.overlaps) = overlaps;
    }
}
