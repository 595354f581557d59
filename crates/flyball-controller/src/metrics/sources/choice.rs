//! Chooses among the sources that offer a metric. Workloads often share the name of a metric, each with its own source.
//!
//! A query offers its metric for the whole namespace, and only its result shows what it is about. So `absentAsZero` applies last.

use std::sync::Arc;

use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_series::source::request::Request;

use super::catalog::Offer;
use super::findings::Filter;
use super::targets::Target;
use super::trouble::Trouble;
use super::{KeptValues, Unavailable, Value};

/// The values of `pods`, which `selector` has selected. Each is from the first source that scrapes the pod or has it in its result.
/// An error if no pod has a value; `None` without offers.
pub(super) fn of_pods(
    offers: &[Offer],
    request: &Request<'_>,
    selector: &Selector,
    mut pods: Vec<Arc<Target>>,
    now_ms: UnixMs,
) -> Option<Result<Vec<Value>, Unavailable>> {
    let first = offers.first()?;
    if pods.is_empty() {
        return Some(Err(first.unavailable(&Trouble::NoPods)));
    }

    let mut values = Vec::new();
    let mut failure = None;
    // The queries whose result has some of the pods.
    let mut related = Vec::new();
    let mut has_related_failure = false;

    for offer in offers {
        let filter = Filter::new(request, offer.metric());
        let found = offer.read(now_ms, |found, reading| {
            found.of_pods(reading, filter, selector)
        });
        let mut found = found.unwrap_or_else(|why| {
            failure.get_or_insert(why);
            let is_left = |name: &String| pods.iter().any(|pod| *pod.name == **name);
            has_related_failure |= offer.may_have(|labels| labels.get("pod").is_some_and(is_left));
            [].into()
        });

        let is_query = offer.metric().query.is_some();
        let is_own = |pod: &mut Arc<Target>| {
            if is_query {
                found.contains_key(&pod.name)
            } else {
                offer.entry.selector.matches(&pod.labels)
            }
        };
        let own: Vec<_> = pods.extract_if(.., is_own).collect();
        related.extend((is_query && !own.is_empty()).then_some(offer));

        for pod in own {
            match found.remove(&pod.name) {
                Some(Ok(value)) => values.push(value),
                Some(Err(why)) => {
                    failure.get_or_insert_with(|| {
                        offer.unavailable(&format_args!("{}: {why}", pod.name))
                    });
                }
                None => {}
            }
        }
    }

    // Without a related query, any of them may be the one for these pods, also one that has failed.
    if related.is_empty() && failure.is_none() {
        related.extend(offers.iter().filter(|offer| offer.metric().query.is_some()));
    }
    let is_zero = !related.is_empty() && related.iter().all(|offer| offer.metric().absent_as_zero);
    if is_zero && !has_related_failure {
        values.extend(pods.iter().map(|pod| zero(pod.name.clone(), now_ms)));
    }

    if values.is_empty() {
        let why = if pods.is_empty() {
            Trouble::NoPods
        } else {
            Trouble::EmptyResult
        };
        return Some(Err(failure.unwrap_or_else(|| first.unavailable(&why))));
    }
    Some(Ok(values))
}

/// The offers that can have a total. If the request does not select among series, the total of a later source would be another value.
pub(super) fn for_total<'o>(offers: &'o [Offer], request: &Request<'_>) -> &'o [Offer] {
    match offers.first() {
        Some(first) if Filter::new(request, first.metric()).is_everything() => &offers[..1],
        _ => offers,
    }
}

/// The total of the first source that has series for the request; `None` without offers.
pub(super) fn total(
    offers: &[Offer],
    request: &Request<'_>,
    kept: KeptValues,
    now_ms: UnixMs,
) -> Option<Result<Value, Unavailable>> {
    let mut failure = None;
    for offer in offers {
        let filter = Filter::new(request, offer.metric());
        let why = match offer.read(now_ms, |found, reading| found.total(reading, filter, kept)) {
            Ok(Some(total)) => return Some(Ok(total)),
            Ok(None) if offer.metric().absent_as_zero => continue,
            Ok(None) => offer.unavailable(&Trouble::EmptyResult),
            // The total of a later source would be another value.
            Err(why) if offer.may_have(|labels| filter.matches(labels)) => return Some(Err(why)),
            Err(why) => why,
        };
        failure.get_or_insert(why);
    }

    (!offers.is_empty()).then(|| failure.map_or_else(|| Ok(zero(Arc::default(), now_ms)), Err))
}

const fn zero(pod: Arc<str>, at_ms: UnixMs) -> Value {
    Value {
        pod,
        milli: 0,
        at_ms,
        window_seconds: 0,
    }
}
