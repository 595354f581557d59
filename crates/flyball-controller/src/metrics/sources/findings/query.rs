//! The findings of one query: its result by pod, and its total.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::selector::Labels;
use flyball_api::time::UnixMs;

use super::{Filter, KeptValues, LastResult, PodValues, Reading, Trouble, Value, value};

/// One series of a result, with its value.
pub(in crate::metrics::sources) type Row = (Labels, f64);

#[derive(Clone, Debug, Default)]
pub(in crate::metrics::sources) struct QueryFindings {
    result: LastResult<Vec<Row>>,
    /// The last series of pods that the result no longer has, each with the time when it was received.
    /// **Bound:** those of the time for which a value is kept.
    vanished: Vec<(Row, UnixMs)>,
}

impl QueryFindings {
    /// Takes the result of a query that was sent and answered at these times.
    pub(in crate::metrics::sources) fn add(
        &mut self,
        reading: Reading<'_>,
        result: Result<Vec<Row>, Trouble>,
        sent_ms: UnixMs,
        received_ms: UnixMs,
    ) {
        let result = result.and_then(|rows| {
            let is_result = !rows.is_empty() || reading.metric.absent_as_zero;
            is_result.then_some(rows).ok_or(Trouble::EmptyResult)
        });
        if reading.metric.keep_last_value == Some(false)
            && let Some(last) = &mut self.result.last
        {
            last.received_ms = UnixMs::MIN;
        }

        if let (Ok(rows), Some(last)) = (&result, self.result.last.as_mut()) {
            let pods: BTreeSet<_> = rows.iter().filter_map(|row| row.0.get("pod")).collect();
            let earlier = last.content.drain(..).map(|row| (row, last.received_ms));
            self.vanished.extend(earlier);
            self.vanished.retain(|((labels, _), received_ms)| {
                *received_ms >= reading.since_ms
                    && labels.get("pod").is_some_and(|pod| !pods.contains(pod))
            });
        }
        self.result.update(result, sent_ms, received_ms);
    }

    /// The last result and when it was requested. Fails if the query has summed away a label that the filter needs.
    fn rows(&self, reading: Reading<'_>, filter: Filter<'_>) -> Result<(&[Row], UnixMs), Trouble> {
        let (rows, at_ms) = self.result.get(reading.since_ms)?;
        let is_lost = |label: &&str| !rows.iter().any(|(labels, _)| labels.contains_key(*label));
        match filter.needed_labels().find(is_lost) {
            Some(label) if !rows.is_empty() => Err(Trouble::LabelNotInResult(label.to_owned())),
            _ => Ok((rows, at_ms)),
        }
    }

    /// Whether its last result has such a series, however old that is. True if no result is known.
    pub(in crate::metrics::sources) fn may_have(
        &self,
        is_wanted: impl Fn(&Labels) -> bool,
    ) -> bool {
        match &self.result.last {
            Some(last) => last.content.iter().any(|(labels, _)| is_wanted(labels)),
            None => self.result.trouble != Some(Trouble::EmptyResult),
        }
    }

    pub(super) fn pod_names(&self) -> Vec<Arc<str>> {
        let rows = self.result.last.iter().flat_map(|last| &last.content);
        rows.filter_map(|(labels, _)| Some(labels.get("pod")?.as_str().into()))
            .collect()
    }

    pub(super) fn of_pods(
        &self,
        reading: Reading<'_>,
        filter: Filter<'_>,
    ) -> Result<PodValues, Trouble> {
        let (rows, at_ms) = self.rows(reading, filter)?;
        let kept = self
            .vanished
            .iter()
            .filter(|(_, received_ms)| *received_ms >= reading.since_ms);
        let rows = rows.iter().chain(kept.map(|(row, _)| row));

        let mut by_pod = BTreeMap::<&str, Vec<&Row>>::new();
        let mut has_other_series = false;
        for row in rows.filter(|(labels, _)| filter.matches(labels)) {
            match row.0.get("pod") {
                Some(pod) => by_pod.entry(pod).or_default().push(row),
                None => has_other_series = true,
            }
        }
        if by_pod.is_empty() && has_other_series {
            return Err(Trouble::LabelNotInResult("pod".to_owned()));
        }

        let values = by_pod.into_iter().map(|(name, own)| {
            let name = Arc::from(name);
            let value = sum(reading, &own).and_then(|sum| value(&name, sum, at_ms, 0));
            (name, value)
        });
        Ok(values.collect())
    }

    pub(super) fn total(
        &self,
        reading: Reading<'_>,
        filter: Filter<'_>,
    ) -> Result<Option<Value>, Trouble> {
        if let (KeptValues::Refused, Some(trouble)) = (reading.kept, &self.result.trouble) {
            return Err(trouble.clone());
        }

        let (rows, at_ms) = self.rows(reading, filter)?;
        let rows: Vec<_> = rows
            .iter()
            .filter(|(labels, _)| filter.matches(labels))
            .collect();
        if rows.is_empty() {
            return Ok(None);
        }
        value(&Arc::default(), sum(reading, &rows)?, at_ms, 0).map(Some)
    }

    /// See [`Findings::check`](super::Findings::check).
    pub(super) fn check(
        &self,
        reading: Reading<'_>,
        report: &mut dyn FnMut(&Trouble, Option<&str>),
    ) -> bool {
        let found = self.result.get(reading.since_ms);
        if let Some(trouble) = self
            .result
            .trouble
            .as_ref()
            .or_else(|| found.as_ref().err())
        {
            report(trouble, None);
        }

        let Ok((rows, at_ms)) = found else {
            return false;
        };
        let mut has_value = rows.is_empty();
        for (labels, number) in rows {
            match without_nan(reading, *number)
                .and_then(|number| value(&Arc::default(), number, at_ms, 0))
            {
                Ok(_) => has_value = true,
                Err(trouble) => report(&trouble, labels.get("pod").map(String::as_str)),
            }
        }
        has_value
    }
}

fn sum(reading: Reading<'_>, rows: &[&Row]) -> Result<f64, Trouble> {
    let query = reading.metric.query.as_deref().unwrap_or_default();
    // This finds the functions, and a selector for the label of a summary.
    let is_quantile =
        |(labels, _): &&Row| query.contains("quantile") || labels.contains_key("quantile");
    if rows.len() > 1 && rows.iter().any(is_quantile) {
        return Err(Trouble::SumOfQuantiles);
    }
    rows.iter()
        .map(|(_, number)| without_nan(reading, *number))
        .sum()
}

const fn without_nan(reading: Reading<'_>, number: f64) -> Result<f64, Trouble> {
    if !number.is_nan() {
        Ok(number)
    } else if reading.metric.nan_as_zero {
        Ok(0.0)
    } else {
        Err(Trouble::ResultIsNan)
    }
}
