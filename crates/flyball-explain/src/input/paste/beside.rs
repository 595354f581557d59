//! What a text shows besides the state that is explained: `kubectl top`, the same autoscaler at other moments, KEDA errors,
//! parts of manifests, and the commands themselves. It travels in an annotation of the autoscaler. No decision is made from it.

use std::collections::BTreeSet;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::merge;
use super::message::KedaError;
use super::prompt::Command;
use super::shown::{Form, Shown};
use super::top::Usage;
use crate::statement::{Id, Statement};
use crate::words::{Unit, amount, count};

const ANNOTATION: &str = "explain.flyball.dev/beside";
/// How many of the last sizes a sentence lists.
const SIZES_MAX: usize = 8;
/// **Bound:** earlier rows that are kept: those of 15 minutes, if each sync prints one.
const ROWS_MAX: usize = 60;

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Beside {
    top: Vec<Usage>,
    /// The sizes in the order of the text, if they differ.
    sizes: Vec<i32>,
    /// Which of several differing places is explained.
    explained: Option<String>,
    /// The last rows before the one that is explained, the newest first.
    pub(crate) earlier: Vec<Row>,
    /// The `resources` of containers whose workload is not named.
    pub(crate) resources: Vec<Value>,
    pub(crate) keda_error: Option<KedaError>,
    /// The commands whose output the text has.
    pub(crate) commands: Vec<Command>,
}

/// An earlier row of a table.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Row {
    pub(crate) replicas: Option<i32>,
    /// For each metric of the autoscaler, in the unit of its target: percent, or thousandths.
    pub(crate) values: Vec<Option<i64>>,
    /// Seconds from the row after it to the one that is explained, by their ages.
    pub(crate) seconds_since: Option<i64>,
}

impl Beside {
    pub(super) fn new(group: &[&Shown], explained: &Shown, top: Vec<Usage>) -> Self {
        let mut sizes: Vec<_> = group.iter().filter_map(|shown| shown.current).collect();
        sizes.dedup();
        if sizes.len() < 2 {
            sizes.clear();
        }

        let differs = |shown: &&Shown| !merge::same_status(shown, explained);
        let place = match explained.form {
            Form::Row => "the last row",
            Form::Description => "the last description",
            Form::Document | Form::Mention => "the last object",
        };
        let is_one_of_several = !sizes.is_empty() || group.iter().any(differs);

        Self {
            top,
            sizes,
            explained: is_one_of_several.then(|| place.to_owned()),
            earlier: earlier_rows(group, explained),
            commands: group
                .iter()
                .filter_map(|shown| command_of(shown))
                .collect::<BTreeSet<_>>()
                .into_iter()
                .collect(),
            ..Self::default()
        }
    }

    /// What the text showed, if the autoscaler was read from one.
    pub(crate) fn of(hpa: &HorizontalPodAutoscaler) -> Self {
        let text = hpa.metadata.annotations.get(ANNOTATION);
        text.and_then(|text| serde_json::from_str(text).ok())
            .unwrap_or_default()
    }

    pub(super) fn attach(&self, hpa: &mut Value) {
        if *self != Self::default() {
            let text = serde_json::to_string(self).unwrap_or_default();
            hpa["metadata"]["annotations"][ANNOTATION] = text.into();
        }
    }

    /// The notes for an autoscaler that was read from a text.
    pub(crate) fn notes(hpa: &HorizontalPodAutoscaler) -> Vec<Statement> {
        let beside = Self::of(hpa);
        let notes = [beside.moments(), beside.usage(hpa), beside.uneven()];
        notes.into_iter().flatten().collect()
    }

    fn moments(&self) -> Option<Statement> {
        let place = self.explained.as_ref()?;
        let last = &self.sizes[self.sizes.len().saturating_sub(SIZES_MAX)..];
        let last: Vec<_> = last.iter().map(i32::to_string).collect();
        let sizes = match last.len() {
            0 => String::new(),
            shown if shown < self.sizes.len() => {
                format!(", at last with {} replicas", last.join(", "))
            }
            _ => format!(", with {} replicas", last.join(", ")),
        };
        let text =
            format!("the text shows it at several moments{sizes}; the answer is about {place}");
        Some(Statement::new(Id::SeveralMoments, text))
    }

    /// How the figures of `kubectl top` relate to the first metric of a resource.
    fn usage(&self, hpa: &HorizontalPodAutoscaler) -> Option<Statement> {
        let mut metrics = hpa.spec.metrics.iter().enumerate();
        let (index, source) = metrics.find_map(|(at, it)| Some((at, it.resource.as_ref()?)))?;

        let mean = |of: fn(&Usage) -> u32| {
            let all = self.top.iter().map(|usage| f64::from(of(usage)));
            Some(all.reduce(|sum, one| sum + one)? / self.top.len() as f64)
        };
        let cpu = mean(|usage| usage.millicores)?.round();
        let memory = mean(|usage| usage.mebibytes)? * 1024.0 * 1024.0 * 1000.0;
        let shown = format!(
            "kubectl top shows {} with {} of cpu and {} of memory on average",
            count(self.top.len() as i64, "pod"),
            amount(cpu, Unit::Cpu),
            amount(memory, Unit::Memory)
        );

        let (average, unit) = match source.name.as_str() {
            "memory" => (memory, Unit::Memory),
            "" if hpa.spec.metrics.len() > 1 => return Some(Statement::new(Id::TopAverage, shown)),
            _ => (cpu, Unit::Cpu),
        };

        let status = hpa.status.current_metrics.get(index);
        let current = status
            .and_then(|it| it.resource.as_ref())
            .map(|it| &it.current);
        let percent = current.and_then(|it| it.average_utilization.filter(|it| *it > 0));

        let text = match (current.and_then(|it| it.average_value.as_ref()), percent) {
            (Some(measured), _) => {
                let measured = amount(measured.milli_value() as f64, unit);
                format!("{shown}; the last sync had {measured}")
            }
            (None, Some(percent)) if average > 0.0 => {
                let request = amount((average * 100.0 / f64::from(percent)).round(), unit);
                let is_named = if source.name.is_empty() {
                    "the metric is cpu and "
                } else {
                    ""
                };
                format!(
                    "{shown}. {percent}% is the average over the pods in percent of their request: if {is_named}these are all pods at the same moment, each requests about {request}"
                )
            }
            _ => shown,
        };
        Some(Statement::new(Id::TopAverage, text))
    }

    /// One pod that uses far more cpu than all others together.
    fn uneven(&self) -> Option<Statement> {
        /// Less than this is noise.
        const MILLICORES_MIN: u64 = 50;
        let busiest = self.top.iter().max_by_key(|usage| usage.millicores)?;
        let most = u64::from(busiest.millicores);
        let all: u64 = self.top.iter().map(|it| u64::from(it.millicores)).sum();
        let text = format!(
            "in kubectl top, {} uses {most}m of the {all}m of all {} pods; the autoscaler sees only the average",
            busiest.pod,
            self.top.len()
        );
        (self.top.len() > 1 && most >= MILLICORES_MIN && most > 3 * (all - most))
            .then(|| Statement::new(Id::TopUneven, text).pods(&[&busiest.pod]))
    }
}

fn earlier_rows(group: &[&Shown], explained: &Shown) -> Vec<Row> {
    // Of other forms it is not known whether they are newer than the rows.
    let rows = group
        .iter()
        .rev()
        .filter(|one| one.form == Form::Row && explained.form == Form::Row);
    let pairs = rows.clone().skip(1).zip(rows).take(ROWS_MAX);
    let rows = pairs.map(|(row, next)| {
        let values = explained.metrics.iter().map(|metric| {
            let mut alike = row.metrics.iter().filter(|one| one.is_like(metric));
            alike.next().filter(|_| alike.next().is_none())?.current()
        });
        Row {
            replicas: row.current,
            values: values.collect(),
            seconds_since: explained.age.zip(next.age).map(|(last, next)| last - next),
        }
    });
    rows.collect()
}

/// The command that has printed this, if it is whole enough to be the output of one.
fn command_of(shown: &Shown) -> Option<Command> {
    let name = shown.name.as_ref()?;
    match shown.form {
        Form::Description if !shown.conditions.is_empty() => {
            Command::of(&format!("kubectl describe hpa {name}"))
        }
        Form::Document if !shown.conditions.is_empty() => {
            Command::of(&format!("kubectl get hpa {name} -o yaml"))
        }
        _ => None,
    }
}
