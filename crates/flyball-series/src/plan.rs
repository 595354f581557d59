//! What is computed from the responses of a MetricSource's pods, in the form that a scrape needs.

use crate::scrape::SERIES_MAX;
use crate::selector::SeriesSelector;
use crate::source::validation::{is_usable, metric_errors};
use crate::source::{Metric, MetricSource};

/// The metrics of a MetricSource, in their order.
#[derive(Clone, Debug, PartialEq)]
pub struct Plan {
    pub(crate) recipes: Vec<Recipe>,
    pub(crate) series_max: usize,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Recipe {
    pub(crate) selector: SeriesSelector,
    pub(crate) function: Function,
    pub(crate) window_ms: i64,
    /// Whether the user has set the window.
    pub(crate) is_window_fixed: bool,
    pub(crate) absent_as_zero: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Function {
    Gauge,
    Rate,
    Quantile(f64),
}

impl Plan {
    /// `None` if the source has queries, or if [`MetricSource::validate`] finds a problem.
    pub fn of(source: &MetricSource) -> Option<Self> {
        plan_of_valid_metrics(source).filter(|_| metric_errors(source).is_empty())
    }

    /// The same plan with another limit than [`SERIES_MAX`].
    #[must_use]
    pub fn with_series_max(self, series_max: usize) -> Self {
        Self { series_max, ..self }
    }

    /// For each metric, the index of one in an earlier plan that computes the same from the same series, in any window.
    pub fn origins(&self, earlier: &Self) -> Vec<Option<usize>> {
        let origin = |new: &Recipe| {
            let is_like = |old: &Recipe| {
                (&old.selector, old.function, old.absent_as_zero)
                    == (&new.selector, new.function, new.absent_as_zero)
            };
            let same = earlier.recipes.iter().position(|old| old == new);
            same.or_else(|| earlier.recipes.iter().position(is_like))
        };
        self.recipes.iter().map(origin).collect()
    }
}

/// Like [`Plan::of`], but an invalid metric among valid ones keeps its index, and never has a value.
pub fn plan_of_valid_metrics(source: &MetricSource) -> Option<Plan> {
    if !is_usable(source) {
        return None;
    }

    let errors = metric_errors(source);
    let recipes = source
        .spec
        .metrics
        .iter()
        .enumerate()
        .map(|(index, metric)| {
            if errors.contains_key(&index) {
                Some(Recipe::nothing())
            } else {
                recipe(source, metric)
            }
        });
    Some(Plan {
        recipes: recipes.collect::<Option<_>>()?,
        series_max: SERIES_MAX,
    })
}

impl Recipe {
    fn nothing() -> Self {
        Self {
            selector: SeriesSelector::nothing(),
            function: Function::Gauge,
            window_ms: 0,
            is_window_fixed: false,
            absent_as_zero: false,
        }
    }
}

fn recipe(source: &MetricSource, metric: &Metric) -> Option<Recipe> {
    let (series, function) = match (&metric.gauge, &metric.rate, &metric.histogram) {
        (Some(series), ..) => (series, Function::Gauge),
        (_, Some(series), _) => (series, Function::Rate),
        (.., series) => (series.as_ref()?, Function::Quantile(metric.quantile?)),
    };
    let mut selector = SeriesSelector::parse(series).ok()?;
    if metric.histogram.is_some() && !selector.name.ends_with("_bucket") {
        selector.name.push_str("_bucket");
    }
    Some(Recipe {
        selector,
        function,
        window_ms: i64::from(source.window_seconds(metric).unwrap_or_default()) * 1000,
        is_window_fixed: metric.window_seconds.is_some(),
        absent_as_zero: metric.absent_as_zero,
    })
}
