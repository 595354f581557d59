//! The one way from the objects of a cluster to a report, for `explain`, `doctor` and the web UI.

use std::cell::RefCell;

use flyball_api::object;
use flyball_api::selector::Selector;
use flyball_explain::{Bundle, BundleError, Options, Report};
use rayon::prelude::*;
use serde_json::Value;

use crate::{Cluster, ClusterError, collect};

/// **Bound:** autoscalers whose objects wait in memory to be explained together.
const BATCH: usize = 64;

/// Explains the autoscaler that is the first of the collected objects, with the findings of `lint`.
///
/// # Errors
/// There is no object, or one that the autoscaler needs can't be read.
pub fn diagnose(objects: Vec<Value>, options: &Options) -> Result<Report, BundleError> {
    let own = objects.first().ok_or(BundleError::NoAutoscaler)?;
    let key = format!("{}/{}", object::namespace(own), object::name(own));
    let bundle = Bundle::new(objects);

    let mut report = Report::new(&bundle, &key, options)?;
    flyball_lint::add_findings(&bundle, std::slice::from_mut(&mut report));
    Ok(report)
}

/// [`collect::all`] for the autoscalers whose labels match a selector. `reduce` runs on all cores, because explaining
/// takes longer than reading.
///
/// # Errors
/// The autoscalers can't be listed.
pub async fn selected<T: Send>(
    cluster: &Cluster,
    namespace: Option<&str>,
    selector: &Selector,
    whole_pods: bool,
    reduce: impl Fn(&str, Vec<Value>) -> T + Sync,
) -> Result<Vec<T>, ClusterError> {
    // The others can still select the same pods, so all are listed.
    let autoscalers = collect::autoscalers(cluster, namespace).await?;

    let waiting = RefCell::new(Vec::<(String, Vec<Value>)>::new());
    let reduce_waiting = || -> Vec<T> {
        let batch = waiting.take().into_par_iter();
        batch
            .map(|(name, objects)| reduce(&name, objects))
            .collect()
    };
    let add = |name: &str, objects| {
        waiting.borrow_mut().push((name.to_owned(), objects));
        let is_full = waiting.borrow().len() == BATCH;
        if is_full {
            reduce_waiting()
        } else {
            Vec::new()
        }
    };

    let batches = collect::each(cluster, namespace, autoscalers, selector, whole_pods, add).await;
    Ok(batches
        .into_iter()
        .flatten()
        .chain(reduce_waiting())
        .collect())
}
