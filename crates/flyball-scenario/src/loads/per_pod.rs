//! Decides whether the values of a file are those of all pods or of an average one, such as a utilization, and makes totals of them.
//!
//! If neither the user nor the headings make that clear, it fails or warns, with the flags for each possible meaning.

use flyball_sim::number::signed;
use flyball_workloads::load::curve::{MILLI, Nano, UNIT};

use super::name::{Topic, Words};
use super::number::{self, Suffix};
use super::replicas::PodCounts;
use super::unit::{self, AVERAGE};
use super::{Meaning, MeasuredError, Reading, Remarks, Sample, Series, UnitCertainty, file, join};

/// Words of a value that is not that of an average pod, or of a percentage that is not one of the request.
const NOT_OF_A_POD: &str = "total sum max min peak node nodes host cluster system limit limits";
/// A utilization that stays below this may be a fraction, in which 1 is 100%.
const FRACTION_MAX: Nano = 5 * UNIT;
/// Numbers are not cores if a pod would use more than this many times its request, and more than so many cores.
const REQUESTS_MAX: Nano = 10;

/// What the manifests say about one pod, in the unit of the metric.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct PodAmounts {
    pub request: Option<Nano>,
    /// `None` unless this is the autoscaler's only metric that follows the traffic.
    pub target: Option<Nano>,
    /// For how long a new pod can be missing from the average.
    pub starting_ms: i64,
}

/// What the file has besides the load.
pub(super) struct Context<'c> {
    pub reading: &'c Reading,
    pub pods: Option<&'c PodCounts>,
    /// Whether the load is the sum of several series.
    pub is_sum: bool,
    /// Whether a column has a CPU target in percent.
    pub has_percent_target: bool,
}

impl Context<'_> {
    /// Returns the part that a series adds to the load. Its samples are in the order of time.
    pub(super) fn total(
        &self,
        series: Series,
        remarks: &mut Remarks,
    ) -> Result<Vec<Sample>, MeasuredError> {
        let mut reading = self.reading.clone();
        if unit::is_resource(&reading.metric) && series.name.is_unused(&reading.workload) {
            let rest = if reading.metric == "cpu" {
                "idle time"
            } else {
                "unused memory"
            };
            return Err(file(format!(
                "{} is {rest}, and not usage; export the {} that the pods use",
                series.name, reading.metric
            )));
        }
        if self.is_sum && reading.replicas.is_some() {
            let column = reading.option("column", &series.name.to_string());
            return Err(file(format!(
                "only one series can be multiplied by the replicas; choose it, as in {column}"
            )));
        }

        if reading.unit.is_none() && self.is_utilization(&series)? {
            reading.unit = Some("percent".to_owned());
            reading.replicas = self.pods.map(PodCounts::column);
            unit::check_percentage(&series, &reading)?;
        } else if self.is_average(&series) {
            reading.replicas = self.pods.map(PodCounts::column);
        }
        if reading.replicas.is_none() {
            self.check_total(&series)?;
        }

        let mut samples = unit::convert(series, &reading, remarks)?;
        let Some(pods) = self.pods.filter(|_| reading.replicas.is_some()) else {
            return Ok(samples);
        };

        let mut note = format!("multiplied by {}", pods.describe());
        if unit::is_share(&reading) && reading.factor.is_none() {
            let request = self.request()?;
            for sample in &mut samples {
                sample.value = sample.value.saturating_mul(request / MILLI) / 1000;
            }
            note.extend([", and by the request of ", &self.amount(request)]);
        }

        let totals = pods.multiply(&samples, reading.pod.starting_ms);
        remarks.note(note);
        remarks.averages = Some(samples);
        Ok(totals)
    }

    /// Warns if other columns contradict the load. `utilization` is from [`utilization_among`].
    pub(super) fn check(
        &self,
        totals: &[Sample],
        utilization: Option<&Series>,
        remarks: &mut Remarks,
    ) {
        let is_detected = self.reading.factor.is_none() && remarks.averages.is_none();
        let is_unchosen =
            is_detected && self.reading.columns.is_empty() && self.reading.unit.is_none();

        let doubt = utilization
            .filter(|_| is_unchosen)
            .and_then(|utilization| self.doubt_by_utilization(totals, utilization))
            .or_else(|| self.doubt_by_replicas(totals, remarks.averages.is_some()));
        if doubt.is_some() && is_detected {
            remarks.unit = UnitCertainty::Doubted;
        }
        remarks.warn(doubt);
    }

    /// A warning if the utilization gives a very different load.
    fn doubt_by_utilization(&self, totals: &[Sample], utilization: &Series) -> Option<String> {
        let percent = mean(
            &self
                .pods?
                .multiply(&utilization.samples, self.reading.pod.starting_ms),
        );
        let expected = percent.saturating_mul(self.reading.pod.request? / MILLI) / 100_000;
        let found = mean(totals);

        is_far_above(found.max(expected), found.min(expected)).then(|| {
            let name = &utilization.name.metric;
            let column = self.reading.option("column", name);
            format!("the load does not agree with {name}; if that is the HPA's utilization, add {column}")
        })
    }

    /// A warning if the load is much too low for the recorded replicas.
    fn doubt_by_replicas(&self, totals: &[Sample], is_multiplied: bool) -> Option<String> {
        let needed = peak(totals).checked_div(self.reading.pod.target?)? + 1;
        let recorded = self.pods?.highest_scale_up()?;

        let advice = if is_multiplied || self.is_sum {
            "check the unit, and that the manifests are those of the recording".to_owned()
        } else {
            format!(
                "if the values are those of an average pod, add {}",
                self.replicas_option()
            )
        };
        is_far_above(recorded - 1, needed).then(|| {
            format!("the file has {recorded} replicas, but its load only needs {needed}; {advice}")
        })
    }

    /// Whether it is clearly an average pod's usage in percent of its request. Fails if it may be that, and can't be a total.
    fn is_utilization(&self, series: &Series) -> Result<bool, MeasuredError> {
        let reading = self.reading;
        let name = &series.name.metric;
        let words = series.name.words();
        let [percent, fraction, millicores] =
            ["percent", "fraction", "millicores"].map(|it| reading.option("unit", it));
        let replicas = self.replicas_option();

        if !unit::is_percent(series, &reading.metric) {
            if !self.exceeds_cores(series) {
                return Ok(false);
            }
            if !self.has_percent_target {
                return Err(file(format!(
                    "{name} has no unit, and is too high for cores; if it is the HPA's utilization, add {percent} {replicas}; \
                     if it is millicores, add {millicores}, and for an average pod also {replicas}"
                )));
            }
        }

        if reading.replicas.is_none() && !self.may_be_of_average_pod(series, &words) {
            return Err(self.unclear_percentage(series));
        }

        let has_fractions = series.suffix == Suffix::None && !unit::has_plain_integers(series);
        if has_fractions && peak(&series.samples) < FRACTION_MAX {
            return Err(file(format!(
                "it is not clear whether 1 in {name} means 100% or 1%; add {replicas}, and {fraction} for the first or {percent} for the second"
            )));
        }
        Ok(true)
    }

    /// Whether its heading says that it is an amount for each pod. With a factor, the user has already counted the pods.
    fn is_average(&self, series: &Series) -> bool {
        let words = series.name.words();
        let is_resource = unit::is_resource(&self.reading.metric);
        let is_named = words.has(if is_resource { AVERAGE } else { "per-pod" });

        is_named && self.reading.factor.is_none() && self.may_be_of_average_pod(series, &words)
    }

    /// Fails if a series that nothing multiplies is called an average, which can be one over the pods or over time.
    fn check_total(&self, series: &Series) -> Result<(), MeasuredError> {
        let reading = self.reading;
        let words = series.name.words();
        let is_named = unit::is_resource(&reading.metric)
            && words.topic() == unit::topic(&reading.metric)
            && words.has(AVERAGE);
        let is_total = self.is_sum
            || series.name.pod().is_some()
            || matches!(words.each().next(), Some("sum" | "total"));
        let is_answered = reading.factor.is_some() || reading.answer(Meaning::Total).is_some();
        if !is_named || is_total || is_answered {
            return Ok(());
        }

        Err(file(format!(
            "{} can mean an average pod or all pods together; add {} with the column or the number of the pods, or {}",
            series.name.metric,
            self.replicas_option(),
            reading.option("as", Meaning::Total.name())
        )))
    }

    fn may_be_of_average_pod(&self, series: &Series, words: &Words) -> bool {
        let is_one_series = !self.is_sum && series.name.pod().is_none();
        self.pods.is_some() && is_one_series && may_name_a_pod(words, &self.reading.metric)
    }

    /// Whether it has numbers without a unit, which the recorded pods can't have used as cores.
    fn exceeds_cores(&self, series: &Series) -> bool {
        let reading = self.reading;
        let Some((pods, request)) = self.pods.zip(reading.pod.request) else {
            return false;
        };

        let is_bare =
            reading.metric == "cpu" && reading.factor.is_none() && unit::is_bare_cpu(series);
        is_bare
            && !self.is_sum
            && peak(&pods.divide(&series.samples)) > REQUESTS_MAX * request.max(UNIT)
    }

    fn unclear_percentage(&self, series: &Series) -> MeasuredError {
        let reading = self.reading;
        let name = &series.name.metric;
        let percent = reading.option("unit", "percent");
        let factor = reading.option("factor", "N");
        let of_fixed_amount = format!("add {percent} and {factor} with the amount that is 100%");

        let advice = if self.is_sum {
            format!("{of_fixed_amount} in each series, such as a pod's request")
        } else {
            let replicas = self.replicas_option();
            let which = if self.pods.is_some() {
                ""
            } else {
                " with the column or the number of the pods"
            };
            format!(
                "if it is that of an average pod, add {replicas}{which}, and {factor} unless 100% is its request; \
                 if it is the usage of all pods, {of_fixed_amount}"
            )
        };
        file(format!(
            "{name} is a percentage, but the file does not say of what; {advice}"
        ))
    }

    fn replicas_option(&self) -> String {
        let column = self.pods.map(PodCounts::column);
        self.reading
            .option("replicas", column.as_deref().unwrap_or("COLUMN"))
    }

    fn request(&self) -> Result<Nano, MeasuredError> {
        let reading = self.reading;

        reading.pod.request.ok_or_else(|| {
            file(format!(
                "the values are a utilization, but the pods' {} request is unknown; add the workload's manifest with it, or {} with the amount that is 100%",
                reading.metric,
                reading.option("factor", "N")
            ))
        })
    }

    fn amount(&self, amount: Nano) -> String {
        match self.reading.metric.as_str() {
            "memory" => format!("{}Mi", (amount / UNIT) >> 20),
            _ => format!("{}m", number::text(amount * 1000)),
        }
    }
}

/// Returns the first column that may have the HPA's utilization.
pub(super) fn utilization_among(all: &[Series], metric: &str) -> Option<Series> {
    let is_meant = |one: &&Series| {
        one.name.labels.is_empty()
            && unit::is_percent(one, metric)
            && may_name_a_pod(&one.name.words(), metric)
    };

    let mut found = all.iter().find(is_meant)?.clone();
    join::sort(&mut found.samples);
    Some(found)
}

/// Whether a heading may be that of an average pod's value for this metric.
fn may_name_a_pod(words: &Words, metric: &str) -> bool {
    [unit::topic(metric), Topic::Unknown].contains(&words.topic()) && !words.has(NOT_OF_A_POD)
}

/// Whether a series is a CPU target in percent, such as `cpu_target` with 50.
pub(super) fn is_percent_target(series: &Series) -> bool {
    let words = series.name.words();
    let is_named = words.has("target") && words.has("cpu utilization percent pct");

    is_named && (10 * UNIT..100 * UNIT).contains(&peak(&series.samples))
}

pub(super) fn peak(samples: &[Sample]) -> Nano {
    samples.iter().map(|sample| sample.value).max().unwrap_or(0)
}

fn mean(samples: &[Sample]) -> Nano {
    let count = Nano::from(signed(samples.len()));
    samples.iter().map(|sample| sample.value / count).sum()
}

/// Whether `high` is at least one and a half times `low`.
const fn is_far_above(high: Nano, low: Nano) -> bool {
    high > low && (high - low).saturating_mul(2) >= low
}
