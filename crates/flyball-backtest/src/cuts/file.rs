//! The file of a repository that remembers what `--write` has done to each request and minimum. It has one sorted line for each, so
//! that people can read and merge it. This module only has its text.

use std::collections::BTreeMap;

use flyball_advice::sized_value::{Resource, SizedValue};
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::quantity::{Format, Quantity};
use flyball_api::time::{self, Time};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Entries, Entry, Event, amount_in, amount_of, recorded_cuts};
use crate::Report;
use crate::subject::Subject;

/// Argo CD, Flux and kubectl only take files with other extensions for manifests.
pub const NAME: &str = "flyball-cuts.txt";

const VERSION: u32 = 1;
const HEAD: &str = "\
# `flyball backtest --write` remembers here what it has changed, so that it can take a cut back.
# Delete the lines of a workload to allow its next cut at once. Other comments are not kept.
# source,workload,value,event,before,after,time
";
const MINIMUM: &str = "minReplicas";
const REQUESTS: [Resource; 2] = [Resource::CpuRequest, Resource::MemoryRequest];

/// The entries by their workload, and then by its source in the repository.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CutsFile(BTreeMap<String, BTreeMap<String, Entries>>);

#[derive(Serialize, Deserialize)]
struct Line {
    source: String,
    workload: String,
    value: String,
    event: Event,
    before: String,
    after: String,
    time: Time,
}

impl CutsFile {
    /// After a merge that keeps both sides, a value can have two lines. The later one counts. The error follows the name of the file.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut file = Self::default();
        let mut has_version = false;

        let lines = (1..).zip(text.lines().map(str::trim));
        for (number, line) in
            lines.filter(|(_, line): &(usize, _)| !line.is_empty() && !line.starts_with('#'))
        {
            let damaged = |why: &str| {
                format!(
                    "is damaged in line {number}: {why}; mend that line, or restore the file from Git"
                )
            };
            match line
                .strip_prefix("version ")
                .map(|version| version.trim().parse())
            {
                Some(Ok(VERSION)) => has_version = true,
                Some(Ok(newer)) if newer > VERSION => {
                    return Err(format!(
                        "has version {newer}, and this Flyball only knows version {VERSION}; upgrade Flyball"
                    ));
                }
                None if has_version => file.add_line(line).map_err(damaged)?,
                _ => return Err(damaged(&format!("it should be `version {VERSION}`"))),
            }
        }
        Ok(file)
    }

    fn add_line(&mut self, text: &str) -> Result<(), &'static str> {
        let mut reader = csv::ReaderBuilder::new()
            .has_headers(false)
            .trim(csv::Trim::All)
            .from_reader(text.as_bytes());
        let line: Line =
            reader.deserialize().next().and_then(Result::ok).ok_or(
                "it needs a source, a workload, a value, an event, two amounts and a time",
            )?;

        let value = value_named(&line.value).ok_or("its value is no request and no minimum")?;
        let amount = |text: String| {
            amount_of(&value, &text.into())
                .filter(|amount| *amount >= 0)
                .ok_or("an amount is no quantity")
        };
        let entry = Entry {
            event: line.event,
            before: amount(line.before)?,
            after: amount(line.after)?,
            at: line.time.millis() / 1000,
        };

        add_if_later(
            self.0
                .entry(line.workload)
                .or_default()
                .entry(line.source)
                .or_default(),
            value,
            entry,
        );
        Ok(())
    }

    /// Its whole text. Git merges changes of two workloads by itself if an empty line is between them.
    pub fn text(&self) -> String {
        let mut paragraphs = BTreeMap::new();
        for (workload, sources) in &self.0 {
            for (source, entries) in sources {
                let lines = entries.iter().map(|(value, entry)| Line {
                    source: source.clone(),
                    workload: workload.clone(),
                    value: name_of(value),
                    event: entry.event,
                    before: quantity(value, entry.before),
                    after: quantity(value, entry.after),
                    time: Time::from_millis(entry.at * 1000),
                });
                paragraphs.insert((source, workload), paragraph(lines));
            }
        }
        format!(
            "{HEAD}version {VERSION}\n{}",
            paragraphs.into_values().collect::<String>()
        )
    }

    /// Whether any source has a workload with the name of this one.
    pub fn may_have(&self, subject: &Subject) -> bool {
        self.0.contains_key(&workload_of(subject))
    }

    /// Lets the entries of a subject follow a folder that was moved. They are those of a source that `is_gone`, and have today's amounts.
    pub fn follow(
        &mut self,
        subject: &Subject,
        sources: &[String],
        is_gone: impl Fn(&str) -> bool,
    ) {
        if !self.entries(subject, sources).is_empty() {
            return;
        }

        let is_moved = |source: &String, entries: &mut Entries| {
            is_gone(source)
                && entries
                    .iter()
                    .all(|(value, entry)| entry.after == subject.amount(value))
        };
        let by_source = self.0.get_mut(&workload_of(subject));
        if let Some((_, entries)) = by_source.and_then(|all| all.extract_if(.., is_moved).next()) {
            self.set(subject, sources, &entries);
        }
    }

    /// Gives a subject its entries. `sources` are the names of its releases, and `rendered` its autoscaler and its workload there. Returns
    /// whether a person has changed a value since the last run.
    pub fn recall(
        &mut self,
        subject: &mut Subject,
        sources: &[String],
        rendered: &[Value; 2],
        now: i64,
    ) -> bool {
        let [autoscaler, workload] = rendered;
        let pod = AdmittedPod::of_template(workload, []);
        let mut entries = self.entries(subject, sources);

        let mut is_changed = false;
        for (value, entry) in &mut entries {
            let written = amount_in(value, autoscaler, &pod);
            if written != entry.after {
                *entry = Entry {
                    event: Event::ChangedByHand,
                    before: entry.after,
                    after: written,
                    at: now,
                };
                is_changed = true;
            }
        }
        self.set(subject, sources, &entries);

        // Until a change is deployed, the cluster gets the same advice again, and the repository refuses any other.
        let live = AdmittedPod::of_spec(subject.pod());
        entries.retain(|value, entry| entry.after == amount_in(value, &subject.manifest, &live));
        subject.entries = entries;
        is_changed
    }

    /// Whether the record of a subject has a cut, which the file should know after it has left the record.
    pub fn has_recorded_cut(subject: &Subject, report: &Report) -> bool {
        !cuts_in(report, subject).is_empty()
    }

    /// Remembers the cuts in the record of a subject, and then the new amounts that are `written` for it. Returns whether any of those cuts was unknown.
    pub fn remember<'w>(
        &mut self,
        subject: &Subject,
        sources: &[String],
        report: &Report,
        written: impl Iterator<Item = (SizedValue, &'w Value)>,
    ) -> bool {
        let mut entries = cuts_in(report, subject);
        let known = self.entries(subject, sources);
        let has_unknown = entries.keys().any(|value| !known.contains_key(value));
        entries.extend(known);
        let now = time::parse(&report.until).unwrap_or_default() / 1000;

        for (value, new) in written {
            let is_limit = matches!(&value, SizedValue::Container(_, resource) if !REQUESTS.contains(resource));
            if let Some(new) = amount_of(&value, new).filter(|_| !is_limit) {
                let entry = Entry::of_write(
                    entries.get(&value).copied(),
                    subject.amount(&value),
                    new,
                    now,
                );
                entries.insert(value, entry);
            }
        }
        self.set(subject, sources, &entries);
        has_unknown
    }

    fn entries(&self, subject: &Subject, sources: &[String]) -> Entries {
        let by_source = self.0.get(&workload_of(subject));
        let mut entries = Entries::new();
        for (value, entry) in sources
            .iter()
            .filter_map(|source| by_source?.get(source))
            .flatten()
        {
            add_if_later(&mut entries, value.clone(), *entry);
        }
        entries
    }

    fn set(&mut self, subject: &Subject, sources: &[String], entries: &Entries) {
        for source in sources.iter().filter(|_| !entries.is_empty()) {
            self.0
                .entry(workload_of(subject))
                .or_default()
                .insert(source.clone(), entries.clone());
        }
    }
}

fn cuts_in(report: &Report, subject: &Subject) -> Entries {
    let row = report.rows().iter().find(|row| row.is_of(subject));
    recorded_cuts(subject, row.and_then(|row| row.past_change.as_ref()))
}

fn add_if_later(entries: &mut Entries, value: SizedValue, entry: Entry) {
    if entries.get(&value).is_none_or(|known| known.at <= entry.at) {
        entries.insert(value, entry);
    }
}

/// Such as `shop/deployment/web`. It stays the same if the workload gets another autoscaler.
fn workload_of(subject: &Subject) -> String {
    let (kind, name) = subject.target();
    format!("{}/{kind}/{name}", subject.namespace())
}

/// Such as `app/requests.cpu`.
fn name_of(value: &SizedValue) -> String {
    match value {
        SizedValue::Minimum => MINIMUM.to_owned(),
        SizedValue::Container(name, resource) => format!("{name}/{}", resource.path()),
    }
}

fn value_named(name: &str) -> Option<SizedValue> {
    let Some((container, path)) = name.split_once('/') else {
        return (name == MINIMUM).then_some(SizedValue::Minimum);
    };
    let resource = REQUESTS
        .into_iter()
        .find(|resource| resource.path() == path)?;
    Some(SizedValue::Container(container.to_owned(), resource))
}

/// Unlike the amounts in sentences, it is exact.
fn quantity(value: &SizedValue, amount: i64) -> String {
    match value {
        SizedValue::Minimum => amount.to_string(),
        _ if value.is_of_cpu() => Quantity::from_milli(amount, Format::DecimalSI).to_string(),
        SizedValue::Container(..) => {
            Quantity::from_milli(amount.saturating_mul(1000), Format::BinarySI).to_string()
        }
    }
}

/// The lines after an empty one.
fn paragraph(lines: impl Iterator<Item = Line>) -> String {
    let mut writer = csv::WriterBuilder::new()
        .has_headers(false)
        .comment(Some(b'#'))
        .from_writer(vec![b'\n']);
    for line in lines {
        // Writing to memory can't fail.
        let _ = writer.serialize(line);
    }
    String::from_utf8_lossy(&writer.into_inner().unwrap_or_default()).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    const CUT: &str =
        "apps/prod,shop/deployment/web,app/requests.cpu,cut,1500m,400m,2026-03-02T00:00:00Z";

    #[test]
    fn a_text_is_sorted_and_keeps_each_amount_and_name() {
        let others = "\"#a,b\",shop/deployment/web,minReplicas,taken-back,6,4,2026-03-02T00:00:00Z\n\
                      \"#a,b\",shop/deployment/web,app/requests.memory,raised,1000000001,1536Mi,2026-03-02T00:00:00Z\n";
        let file = CutsFile::parse(&format!(
            "version 1\r\n  {}\r\n{others}",
            CUT.replace(',', " , ")
        ))
        .unwrap();

        assert_eq!(file.text(), format!("{HEAD}version 1\n\n{others}\n{CUT}\n"));
    }

    #[test]
    fn a_merge_that_keeps_both_sides_has_the_later_line() {
        let later = CUT.replace("cut,", "taken-back,").replace("03-02", "03-09");
        let both = format!("{HEAD}version 1\n{later}\n{HEAD}version 1\n{CUT}\n");

        assert_eq!(
            CutsFile::parse(&both),
            CutsFile::parse(&format!("version 1\n{later}"))
        );
    }

    #[test]
    fn what_is_not_understood_is_refused_with_its_line() {
        for (text, expected) in [
            ("version 2\nanything".to_owned(), "has version 2"),
            (
                format!("# version 1\n{CUT}"),
                "line 2: it should be `version 1`",
            ),
            (
                format!("version 1\n<<<<<<< HEAD\n{CUT}"),
                "line 2: it needs a source",
            ),
            (
                format!("version 1\n{}", CUT.replace("cut,", "cat,")),
                "line 2: it needs a source",
            ),
            (
                format!("version 1\n{}", CUT.replace("requests", "limits")),
                "no request",
            ),
            (
                format!("version 1\n{}", CUT.replace("1500m", "-1")),
                "no quantity",
            ),
        ] {
            let why = CutsFile::parse(&text).unwrap_err();
            assert!(why.contains(expected), "{text}: {why}");
        }
    }
}
