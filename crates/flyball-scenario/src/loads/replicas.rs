//! Finds the columns of a file that count the workload's pods. If they may be those of several workloads, it takes none.

use std::collections::VecDeque;

use flyball_sim::recorded_pods::value_at;
use flyball_workloads::load::curve::{Nano, UNIT};

use super::name::{Name, Topic, Words, is_in};
use super::unit::{has_plain_integers, is_resource};
use super::{MeasuredError, Reading, Sample, Series, file, join, number};

const COUNTS: &str = "replicas réplicas replica-count pods pod-count podcount instances";
const READY: &str = "ready available running";
const DESIRED: &str = "desired spec target";
/// Other words that don't say whose pods are counted.
const NEUTRAL: &str = "replica pod count num number n of total current curr cur actual active status \
    hpa kube k8s horizontalpodautoscaler deployment deploy statefulset";
/// Words of bounds, and of pods that don't serve.
const OTHERS: &str = "min max minimum maximum pending unready not notready unavailable failed terminating \
    updated predicted recommended expected required needed ideal optimal delta change per";

/// The HPA repeats a value until metrics-server has the next one, which can take a minute.
const REPEATED_MS: i64 = 59_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Desired,
    Current,
    Ready,
}

/// The columns that may count pods.
pub(super) struct Candidates(Vec<(Role, Series)>);

/// The pods of the workload over time. No series is empty.
pub(super) struct PodCounts {
    /// What is nearest to the autoscaler's decisions.
    pub(super) replicas: Series,
    /// The lowest of them has served the load: a status lags behind the ready pods, and those behind the replicas.
    serving: Vec<Series>,
}

impl Candidates {
    /// If the user has named a column or a number, that is the only one.
    pub(super) fn among(all: &[Series], reading: &Reading) -> Result<Self, MeasuredError> {
        let mut found = if let Some(given) = &reading.replicas {
            vec![(Role::Current, given_by_user(given, all, reading)?)]
        } else {
            let roles = all
                .iter()
                .filter_map(|one| Some((role(one, reading)?, one.clone())));
            roles.collect()
        };

        // Unless it is next to `desired`, the column `current` may be the value of the metric.
        let has_desired = found.iter().any(|(role, _)| *role == Role::Desired);
        if !has_desired && reading.replicas.is_none() {
            found.retain(|(role, one)| *role == Role::Ready || one.name.words().has(COUNTS));
        }

        // Next to `current_replicas`, the column `replicas` is that of the spec.
        found.sort_by_key(|(_, one)| !one.name.words().has("current"));
        for (_, series) in &mut found {
            join::sort(&mut series.samples);
        }
        Ok(Self(found))
    }

    /// Returns the pods that belong to these series, if that is clear.
    pub(super) fn of_load(mut self, load: &[Series], reading: &Reading) -> Option<PodCounts> {
        if reading.replicas.is_none() {
            self.keep_own(load, &reading.workload)?;
        }

        let of = |wanted| Some(self.0.iter().find(|(role, _)| *role == wanted)?.1.clone());
        let mut serving: Vec<_> = [Role::Current, Role::Ready]
            .into_iter()
            .filter_map(of)
            .collect();
        if serving.is_empty() {
            serving.push(of(Role::Desired)?);
        }

        // `desiredReplicas` is 0 until the HPA has metrics.
        let desired = of(Role::Desired).filter(|it| it.samples.iter().all(|one| one.value > 0));
        Some(PodCounts {
            replicas: desired.unwrap_or_else(|| serving[0].clone()),
            serving,
        })
    }

    /// Keeps the columns of one workload. Returns `None` if it is not clear which.
    fn keep_own(&mut self, load: &[Series], workload: &str) -> Option<()> {
        self.0
            .retain(|(_, one)| load.iter().all(|part| may_belong(&one.name, &part.name)));

        let known = Words::of(&format!("{} {workload}", load.first()?.name));
        let rank = |series: &Series| {
            let owner = owner(&series.name);
            if owner.iter().all(|word| known.has(word)) {
                Some(1 + owner.len())
            } else {
                // `load_pods` may be those of the load generator.
                series.name.words().has("replicas").then_some(0)
            }
        };
        let best = self.0.iter().filter_map(|(_, one)| rank(one)).max()?;
        self.0.retain(|(_, one)| rank(one) == Some(best));

        let first = &self.0.first()?.1.name;
        let is_alike = |other: &Name| owner(other) == owner(first) && other.labels == first.labels;
        self.0
            .iter()
            .all(|(_, one)| is_alike(&one.name))
            .then_some(())
    }
}

impl PodCounts {
    /// The column that a flag would name.
    pub(super) fn column(&self) -> String {
        self.serving[0].name.to_string()
    }

    /// What an average is multiplied by, for people.
    pub(super) fn describe(&self) -> String {
        match &self.serving[..] {
            [current, ready] => format!("the lower of {} and {}", current.name, ready.name),
            _ => self.column(),
        }
    }

    pub(super) fn has_column(&self, name: &str) -> bool {
        let mut all = self.serving.iter().chain([&self.replicas]);
        all.any(|one| one.name.metric == name || one.name.to_string() == name)
    }

    /// The highest count that a scale-up has reached.
    pub(super) fn highest_scale_up(&self) -> Option<Nano> {
        let pairs = self.replicas.samples.windows(2);
        let rises = pairs.filter(|pair| (1..pair[1].value).contains(&pair[0].value));
        rises.map(|pair| pair[1].value / UNIT).max()
    }

    /// Returns the totals for the values of an average pod. A new pod can be missing from the average for `starting_ms`.
    ///
    /// Without a count of ready pods, a total is then only known within a range. It gets the value that is nearest to the one before.
    pub(super) fn multiply(&self, averages: &[Sample], starting_ms: i64) -> Vec<Sample> {
        let times = |average: Nano, pods| average.saturating_mul(pods) / UNIT;
        let mut totals = self.combine(averages, times);
        if self.serving.iter().any(|one| one.name.words().has(READY)) {
            return totals;
        }

        let mut before = Nano::MAX;
        let started = lowest_within(&self.serving[0].samples, starting_ms);
        for (total, average) in totals.iter_mut().zip(averages) {
            let lowest = times(average.value, value_at(&started, average.at_ms).max(UNIT));

            total.value = before.max(lowest).min(total.value);
            before = total.value;
        }
        totals
    }

    /// Returns the values of an average pod for the totals.
    pub(super) fn divide(&self, totals: &[Sample]) -> Vec<Sample> {
        self.combine(totals, |total, pods| {
            total.saturating_mul(UNIT) / pods.max(UNIT)
        })
    }

    /// A repeated value belongs to the pods that there were when it first appeared, and not to those that it has caused.
    fn combine(&self, samples: &[Sample], combine: fn(Nano, Nano) -> Nano) -> Vec<Sample> {
        let mut combined = Vec::with_capacity(samples.len());

        for equal in samples.chunk_by(|one, next| one.value == next.value) {
            let first_ms = equal[0].at_ms;
            for &Sample { at_ms, value } in equal {
                let measured_ms = if at_ms - first_ms < REPEATED_MS {
                    first_ms
                } else {
                    at_ms
                };
                let counts = self
                    .serving
                    .iter()
                    .map(|one| value_at(&one.samples, measured_ms));

                let value = combine(value, counts.min().unwrap_or(0));
                combined.push(Sample { at_ms, value });
            }
        }
        combined
    }
}

/// Gives each sample the lowest value among those of the `span_ms` up to it. The last value is repeated after that time.
fn lowest_within(samples: &[Sample], span_ms: i64) -> Vec<Sample> {
    // The samples that can still become the lowest, in rising order.
    let mut rising = VecDeque::<Sample>::new();
    let end = samples.last().map(|last| Sample {
        at_ms: last.at_ms.saturating_add(span_ms),
        ..*last
    });

    let lowest = samples.iter().copied().chain(end).map(|sample| {
        rising.truncate(rising.partition_point(|it| it.value < sample.value));
        rising.push_back(sample);
        rising.drain(..rising.partition_point(|it| sample.at_ms - it.at_ms > span_ms));

        Sample {
            value: rising[0].value,
            ..sample
        }
    });
    lowest.collect()
}

fn given_by_user(given: &str, all: &[Series], reading: &Reading) -> Result<Series, MeasuredError> {
    let is_named = |one: &&Series| {
        one.name.metric.eq_ignore_ascii_case(given) || one.name.to_string() == given
    };
    let named: Vec<_> = all.iter().filter(is_named).collect();
    let count = given
        .parse()
        .ok()
        .and_then(number::nano)
        .filter(|count| *count > 0);

    let advice = match (&named[..], count) {
        ([one], _) => return one.fault.clone().map_or_else(|| Ok((*one).clone()), Err),
        ([], Some(value)) => {
            return Ok(Series::new(
                Name::plain(given),
                vec![Sample { at_ms: 0, value }],
            ));
        }
        ([], None) => {
            "there is no such column of numbers; write its heading, or the number of pods"
                .to_owned()
        }
        ([first, ..], _) => {
            let option = reading.option("replicas", &first.name.to_string());
            format!("several series have this name; choose one, as in {option}")
        }
    };
    Err(file(format!(
        "{}: {advice}",
        reading.option("replicas", given)
    )))
}

fn role(series: &Series, reading: &Reading) -> Option<Role> {
    let words = series.name.words();

    // In the file of a queue, `ready` may count messages.
    let is_bare = is_resource(&reading.metric)
        && words.has("ready desired current")
        && owner(&series.name).is_empty();
    let is_count = (words.has(COUNTS) || is_bare)
        && !words.has(OTHERS)
        && !matches!(words.topic(), Topic::Cpu | Topic::Memory);
    if !is_count || series.fault.is_some() || !has_plain_integers(series) {
        return None;
    }

    Some(if words.has(READY) {
        Role::Ready
    } else if words.has(DESIRED) {
        Role::Desired
    } else {
        Role::Current
    })
}

/// The words that may say whose pods are counted: `api` in `api_ready_replicas`.
fn owner(name: &Name) -> Vec<String> {
    let is_usual = |word: &str| {
        [COUNTS, READY, DESIRED, NEUTRAL]
            .iter()
            .any(|list| is_in(list, word))
    };
    let words = name.words();

    words
        .each()
        .filter(|word| !is_usual(word))
        .map(str::to_owned)
        .collect()
}

/// Whether a count is not the load itself, and no label says that it is of something else.
fn may_belong(count: &Name, load: &Name) -> bool {
    let mut labels = count.labels.iter();
    count != load && labels.all(|(key, value)| load.label(key).is_none_or(|own| own == value))
}
