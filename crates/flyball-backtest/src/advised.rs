//! The advice of a report with the live objects that it is for, so that it can be written into their sources.

use flyball_advice::Fields;
use flyball_advice::advice::sizes::{Action, Sizes};
use flyball_advice::rules::EARLIER_CUT;
use flyball_advice::text::not_checked_sentence;
use serde_json::Value;

use crate::cost::{Cost, Reserved};
use crate::subject::Subject;
use crate::total::saved_percent;
use crate::{Outcome, Report, Row};

/// A service that should change.
#[derive(Debug)]
pub struct Advised<'a> {
    /// Its position among the subjects.
    pub subject: usize,
    /// `NAMESPACE/NAME`.
    pub title: String,
    /// The HPA or the ScaledObject; null if it has neither.
    pub autoscaler: Value,
    /// Null if it is not known.
    pub workload: Value,
    /// The new fields of the autoscaler.
    pub fields: &'a Fields,
    /// A strategic merge patch; null if the pods stay as they are.
    pub workload_patch: Value,
    /// The name of its main container, if any size changes.
    pub main_container: Option<&'a String>,
    /// Such as `-40% cost`.
    pub gain: String,
    /// Such as `CPU request 1 -> 500m`.
    pub summary: &'a str,
    /// If an operator makes the workload and it has no autoscaler, the kind and the name of that operator's object.
    pub operator: Option<&'a str>,
    /// What a reviewer should check, a sentence each.
    pub checks: Vec<String>,
    row: &'a Row,
}

impl Subject {
    /// Its HPA or ScaledObject, and its workload. Each is null, or has its namespace.
    pub fn objects(&self) -> [Value; 2] {
        let mut workload = Value::Null;
        if !self.workload.is_null() {
            workload = self.template.clone();
            workload["metadata"] = self.metadata.clone();
            workload["spec"] = self.workload.clone();
        }

        let mut both = [self.manifest.clone(), workload];
        for object in both.iter_mut().filter(|it| it.is_object()) {
            object["metadata"]["namespace"] = self.namespace().into();
        }
        both
    }
}

impl Row {
    pub(crate) fn is_of(&self, subject: &Subject) -> bool {
        subject.namespace() == self.namespace && subject.kind_and_name() == [&self.kind, &self.name]
    }
}

impl Report {
    /// The services with advice, in the order of the table.
    pub fn advised<'a>(&'a self, subjects: &[Subject]) -> Vec<Advised<'a>> {
        let changes = self
            .rows()
            .iter()
            .filter(|it| it.outcome() == Outcome::Change);
        let advised = changes.filter_map(|row| {
            let subject = subjects.iter().position(|it| row.is_of(it))?;
            let [autoscaler, workload] = subjects[subject].objects();
            let sizes = row.new_sizes();

            Some(Advised {
                subject,
                title: row.title(),
                autoscaler,
                workload,
                fields: &row.judgement.fields,
                workload_patch: sizes.and_then(Sizes::workload_patch).unwrap_or_default(),
                main_container: sizes.map(|sizes| &sizes.main.container),
                gain: crate::output::gain_of(row).unwrap_or_default(),
                summary: &row.judgement.summary,
                operator: row.owner.as_deref().filter(|_| row.is_of_operator()),
                checks: sizes.map_or_else(
                    || Vec::from_iter(not_checked_sentence(&row.judgement.not_checked)),
                    |sizes| {
                        let others = sizes
                            .checks
                            .iter()
                            .filter(|check| only_reported(sizes).all(|text| text != *check));
                        others.cloned().collect()
                    },
                ),
                row,
            })
        });
        advised.collect()
    }

    /// The cost of all pods if only these change, and the percentage that this saves.
    pub fn cost_with(&self, changed: &[&Advised<'_>]) -> (Cost, f64) {
        let costs = self.rows().iter().filter_map(|row| {
            let cost = row.judgement.cost?;
            let is_changed = changed.iter().any(|it| std::ptr::eq(it.row, row));
            let after = if is_changed { cost.after } else { cost.before };
            Some(Cost { after, ..cost })
        });
        let cost = self.total.with_left_out(costs.sum());
        (cost, saved_percent(cost))
    }

    /// What the raises among these changes add to the cost.
    pub fn raises(changed: &[&Advised<'_>]) -> Option<Reserved> {
        changed
            .iter()
            .filter_map(|it| it.row.judgement.raises)
            .reduce(Reserved::plus)
    }

    /// What is too small but gets no higher value, each after the name of its workload.
    pub fn only_reported(&self) -> impl Iterator<Item = (String, &str)> {
        self.rows().iter().flat_map(|row| {
            row.sizes()
                .into_iter()
                .flat_map(only_reported)
                .map(|text| (row.title(), text))
        })
    }

    /// The names of the workloads whose next cut waits because of an earlier one.
    pub fn waiting(&self) -> impl Iterator<Item = String> {
        let waits = |row: &&Row| {
            row.sizes()
                .is_some_and(|sizes| sizes.held.iter().any(|held| held.rule == EARLIER_CUT))
        };
        self.rows().iter().filter(waits).map(Row::title)
    }

    /// The names of the workloads that are offered a first HPA.
    pub fn offered(&self) -> impl Iterator<Item = String> {
        self.rows()
            .iter()
            .filter(|row| row.offer().is_some())
            .map(Row::title)
    }

    /// The start and the end of the replayed time.
    pub fn time(&self) -> [&str; 2] {
        [&self.since, &self.until]
    }
}

fn only_reported(sizes: &Sizes) -> impl Iterator<Item = &str> {
    let reported = sizes
        .too_small
        .iter()
        .filter(|finding| finding.action == Action::Reported);
    reported.map(|finding| finding.text.as_str())
}
