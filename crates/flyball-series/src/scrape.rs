//! Reads one response of a pod while it arrives, and keeps the samples that a plan needs.
//!
//! Lines of other metrics are skipped after their first bytes, so a mistake in one of them does no harm. One in a line that a metric
//! needs only concerns that metric.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use thiserror::Error;

use crate::measurement::NoValue;
use crate::plan::{Function, Plan, Recipe};
use crate::selector::SeriesSelector;
use crate::text::{Line, Malformed, is_in_name, split_name};

/// **Bound:** the series of one response that one metric uses, by default.
pub const SERIES_MAX: usize = 1000;
/// **Bound:** bytes of a line.
const LINE_MAX: usize = 64 * 1024;

/// The format of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// The Prometheus text format.
    Text,
    /// OpenMetrics, which has times in seconds and ends with `# EOF`.
    OpenMetrics,
}

impl Format {
    /// The format with this `Content-Type`. As in Prometheus 2, any other type counts as text.
    pub fn of(content_type: &[u8]) -> Self {
        if content_type.starts_with(b"application/openmetrics-text") {
            Self::OpenMetrics
        } else {
            Self::Text
        }
    }
}

/// Why a response cannot be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ScrapeError {
    /// The first line that is no comment is no sample either.
    #[error("the response is not in the Prometheus text format: line {0}: {1}")]
    Malformed(usize, Malformed),
    /// The first line is too long.
    #[error("line {0} of the response has more than {LINE_MAX} bytes")]
    LongLine(usize),
    /// OpenMetrics without its last line.
    #[error("the response does not end with `# EOF`")]
    Incomplete,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Sample {
    /// The index of the recipe, and a hash of the labels.
    pub(crate) series: (usize, u64),
    /// The label `le` of a bucket.
    pub(crate) bound: f64,
    pub(crate) value: f64,
    pub(crate) at_ms: Option<i64>,
}

/// What a response shows of one metric, beside the samples that match.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Signs {
    matches: usize,
    /// `# TYPE` or `# HELP` names its family, which has no sample.
    is_unused: bool,
    /// If it has series that don't match, their [`SeriesSelector::labels_of`] together.
    other_labels: Option<u64>,
    /// A series that matches has the label `quantile`.
    pub(crate) has_quantile: bool,
    failure: Option<NoValue>,
}

impl Signs {
    /// Fails unless the samples are complete. To have none is only complete if the application has answered, and the selector can match.
    pub(crate) fn check(self, selector: &SeriesSelector) -> Result<(), NoValue> {
        match (self.failure, self.other_labels) {
            (Some(failure), _) => Err(failure),
            _ if self.matches > 0 => Ok(()),
            (_, Some(labels)) if selector.needed_labels() & !labels != 0 => Err(NoValue::NoLabel),
            (_, None) if !self.is_unused => Err(NoValue::NoSeries),
            _ => Ok(()),
        }
    }
}

/// The samples of a whole response, for [`History::measure`](crate::history::History::measure).
#[derive(Clone, Debug)]
pub struct Samples {
    /// Ordered by their series.
    samples: Vec<Sample>,
    signs: Vec<Signs>,
}

impl Samples {
    /// Those of the metric at `index`.
    pub(crate) fn of(&self, index: usize) -> (&[Sample], Signs) {
        let [start, end] = [index, index + 1].map(|next| {
            self.samples
                .partition_point(|sample| sample.series.0 < next)
        });
        let signs = self.signs.get(index).copied().unwrap_or_default();
        (&self.samples[start..end], signs)
    }
}

/// A response that is being read.
#[derive(Debug)]
pub struct Scrape<'p> {
    plan: &'p Plan,
    format: Format,
    /// The start of a line whose end has not arrived yet.
    partial: Vec<u8>,
    lines: usize,
    has_sample: bool,
    has_ended: bool,
    samples: Vec<Sample>,
    signs: Vec<Signs>,
    /// One bit for each metric whose family the last comment has named, until a sample follows.
    declared: u32,
}

impl<'p> Scrape<'p> {
    /// The start of a response.
    pub const fn new(plan: &'p Plan, format: Format) -> Self {
        Self {
            plan,
            format,
            partial: Vec::new(),
            lines: 0,
            has_sample: false,
            has_ended: false,
            samples: Vec::new(),
            signs: Vec::new(),
            declared: 0,
        }
    }

    /// Reads the next bytes, which may end anywhere.
    pub fn feed(&mut self, bytes: &[u8]) -> Result<(), ScrapeError> {
        self.signs.resize(self.plan.recipes.len(), Signs::default());
        let mut start = 0;
        for end in memchr::memchr_iter(b'\n', bytes) {
            if self.partial.is_empty() {
                self.line(&bytes[start..end])?;
            } else {
                self.keep(&bytes[start..end]);
                let line = std::mem::take(&mut self.partial);
                self.line(&line)?;
            }
            start = end + 1;
        }
        self.keep(&bytes[start..]);
        Ok(())
    }

    /// Ends the response.
    pub fn finish(mut self) -> Result<Samples, ScrapeError> {
        self.feed(b"\n")?;
        if self.format == Format::OpenMetrics && !self.has_ended {
            return Err(ScrapeError::Incomplete);
        }
        // As in Prometheus, the first of two samples of a series counts.
        self.samples.sort_by_key(|sample| sample.series);
        self.samples.dedup_by_key(|sample| sample.series);
        Ok(Samples {
            samples: self.samples,
            signs: self.signs,
        })
    }

    /// Of a line that is too long, the start is enough.
    fn keep(&mut self, bytes: &[u8]) {
        let room = (LINE_MAX + 1).saturating_sub(self.partial.len());
        self.partial
            .extend_from_slice(&bytes[..bytes.len().min(room)]);
    }

    fn line(&mut self, line: &[u8]) -> Result<(), ScrapeError> {
        self.lines += 1;
        let is_long = line.len() > LINE_MAX;
        let line = line[..line.len().min(LINE_MAX)].trim_ascii();

        match line {
            [] => return Ok(()),
            [b'#', comment @ ..] => {
                self.has_ended = line == b"# EOF";
                self.comment(comment);
                return Ok(());
            }
            _ => self.has_ended = false,
        }

        if self.declared != 0 {
            self.first_of_family(line);
        }

        // The first sample is always parsed, so that a web page is reported as what it is.
        let is_first = !std::mem::replace(&mut self.has_sample, true);
        let is_needed = |recipe| may_need(recipe, line);
        if !is_first && !self.plan.recipes.iter().any(is_needed) {
            return Ok(());
        }

        let text = String::from_utf8_lossy(line);
        match Line::parse(&text) {
            Err(_) if is_long && is_first && split_name(&text).0.is_empty() => {
                return Err(ScrapeError::LongLine(self.lines));
            }
            _ if is_long => self.fail(line, NoValue::LongLine(self.lines)),
            Ok(line) => self.sample(&line),
            Err(why) if is_first => return Err(ScrapeError::Malformed(self.lines, why)),
            Err(why) => self.fail(line, NoValue::Malformed(self.lines, why)),
        }
        Ok(())
    }

    fn metrics(&mut self) -> impl Iterator<Item = (usize, (&'p Recipe, &mut Signs))> {
        self.plan.recipes.iter().zip(&mut self.signs).enumerate()
    }

    fn comment(&mut self, comment: &[u8]) {
        let ([b' ', b'T', b'Y', b'P', b'E', b' ', rest @ ..]
        | [b' ', b'H', b'E', b'L', b'P', b' ', rest @ ..]) = comment
        else {
            return;
        };
        let rest = rest.strip_prefix(b"\"").unwrap_or(rest);
        let mut declared = 0;
        for (index, (recipe, signs)) in self.metrics() {
            let selector = &recipe.selector;
            if has_name(rest, &selector.name) || has_name(rest, selector.family()) {
                signs.is_unused = true;
                declared |= 1 << index;
            }
        }
        self.declared = declared;
    }

    /// A family with samples is not unused, even if they have another ending than the one that the selector names.
    fn first_of_family(&mut self, line: &[u8]) {
        let declared = std::mem::take(&mut self.declared);
        let line = line.strip_prefix(b"{\"").unwrap_or(line);
        for (index, (recipe, signs)) in self.metrics() {
            if declared >> index & 1 == 1 && line.starts_with(recipe.selector.family().as_bytes()) {
                signs.is_unused = false;
            }
        }
    }

    fn fail(&mut self, line: &[u8], why: NoValue) {
        for (_, (recipe, signs)) in self.metrics() {
            if may_need(recipe, line) {
                signs.failure.get_or_insert(why);
            }
        }
    }

    fn sample(&mut self, line: &Line<'_>) {
        let millis = match self.format {
            Format::Text => 1.0,
            Format::OpenMetrics => 1000.0,
        };

        let metrics = self.plan.recipes.iter().zip(&mut self.signs);
        for (index, (recipe, signs)) in metrics.enumerate() {
            let selector = &recipe.selector;
            if !selector.matches(line) {
                if signs.matches == 0 && line.name == selector.name {
                    *signs.other_labels.get_or_insert(0) |= selector.labels_of(line);
                }
                continue;
            }

            let bound = match recipe.function {
                Function::Quantile(_) => line.label("le").parse().ok(),
                Function::Gauge | Function::Rate => Some(0.0),
            };
            // Prometheus ignores a bucket without a bound, too.
            let Some(bound) = bound else { continue };

            signs.matches += 1;
            if signs.matches > self.plan.series_max {
                signs.failure = Some(NoValue::TooManySeries(self.plan.series_max));
                continue;
            }

            signs.has_quantile |=
                recipe.function == Function::Gauge && !line.label("quantile").is_empty();
            self.samples.push(Sample {
                series: (index, identity(line)),
                bound,
                value: line.value,
                at_ms: line.time.map(|time| (time * millis) as i64),
            });
        }
    }
}

/// Whether a line may be a sample of a metric. One that begins with a brace has its name among the labels.
fn may_need(recipe: &Recipe, line: &[u8]) -> bool {
    line.starts_with(b"{") || has_name(line, &recipe.selector.name)
}

fn has_name(text: &[u8], name: &str) -> bool {
    !text.get(name.len()).is_some_and(|next| is_in_name(*next)) && text.starts_with(name.as_bytes())
}

/// A hash of the labels that does not depend on their order.
fn identity(line: &Line<'_>) -> u64 {
    line.labels().fold(0, |sum, label| {
        let mut hasher = DefaultHasher::new();
        label.hash(&mut hasher);
        sum.wrapping_add(hasher.finish())
    })
}
