//! The answer about the past, for people and for programs.

use std::collections::BTreeSet;

use flyball_api::internal::Screen;
use flyball_api::time;
use flyball_core::time::Span;
use serde::{Serialize, Serializer};

use super::chart::Chart;
use super::concern::{self, Concern, Episode};
use super::moment::{self, Moment};
use super::reason::Reason;
use super::scrape::{Scrape, Scrapes};
use super::sentences::Narrator;
use super::stretch::{self, Kind, Stretch};
use super::times::{self, TimeFormat};
use super::{PastQuestion, fold, notes};
use crate::evidence::last_sync::Cause;
use crate::words::span;

/// What happened to one autoscaler. `docs/reference/timeline.md` describes its JSON.
#[derive(Debug, Serialize)]
pub struct Timeline {
    /// `namespace/name`.
    pub autoscaler: String,
    source: &'static str,
    #[serde(rename = "since", serialize_with = "as_time")]
    since_ms: i64,
    #[serde(rename = "until", serialize_with = "as_time")]
    until_ms: i64,
    pub(super) summary: String,
    #[serde(rename = "stretches")]
    pub(super) lines: Vec<Line>,
    syncs: Vec<SyncCauses>,
    pub(super) notes: Vec<String>,
    #[serde(skip)]
    pub(super) origin: String,
    #[serde(skip)]
    chart: Option<Chart>,
    #[serde(skip)]
    format: TimeFormat,
}

#[derive(Debug, Serialize)]
pub(super) struct Line {
    #[serde(rename = "since", serialize_with = "as_time")]
    pub(super) since_ms: i64,
    #[serde(rename = "until", serialize_with = "as_time")]
    pub(super) until_ms: i64,
    pub(super) kind: &'static str,
    pub(super) from: Option<i32>,
    pub(super) to: Option<i32>,
    pub(super) title: String,
    pub(super) text: String,
}

/// The sync that one scrape shows.
#[derive(Debug, Serialize)]
struct SyncCauses {
    #[serde(rename = "scraped", serialize_with = "as_time")]
    scraped_ms: i64,
    from: Option<i32>,
    to: Option<i32>,
    causes: BTreeSet<Cause>,
    probable: BTreeSet<Cause>,
}

impl Timeline {
    pub(super) fn empty(question: &PastQuestion, source: &'static str) -> Self {
        let metadata = &question.hpa.metadata;
        Self {
            autoscaler: format!("{}/{}", metadata.namespace, metadata.name),
            source,
            since_ms: question.since_ms,
            until_ms: question.until_ms,
            summary: String::new(),
            lines: Vec::new(),
            syncs: Vec::new(),
            notes: Vec::new(),
            origin: String::new(),
            chart: None,
            format: TimeFormat::of(question),
        }
    }

    /// Returns what the scrapes show; `None` if they show nothing of the question's time.
    pub fn of_scrapes(question: &PastQuestion, scrapes: &Scrapes) -> Option<Self> {
        let moments = Moment::all(question, scrapes);
        let shown = moment::since(&moments, question.since_ms);
        let stretches = stretch::all(question, scrapes, &moments);
        if stretches.iter().all(|stretch| stretch.kind == Kind::Gap) {
            return None;
        }

        let mut timeline = Self::empty(question, "prometheus");
        timeline.notes = notes::all(question, scrapes, shown);
        timeline.origin = format!(
            "From Prometheus, {}, with a scrape every {}.",
            timeline.period(),
            span(Span(scrapes.interval_ms + 500))
        );

        let narrator = Narrator {
            moments: &moments,
            format: timeline.format,
            has_values: scrapes.all.iter().any(Scrape::has_values),
        };
        let episodes = concern::episodes(&stretches);
        let line = |some: &[Stretch]| Line::new(some, &narrator);
        if question.is_detailed || stretches.len() <= fold::LINES_MAX {
            timeline.lines = stretches.chunks(1).filter_map(line).collect();
        } else {
            let folded = fold::lines(&stretches, &episodes).into_iter();
            timeline.lines = folded.filter_map(|one| line(&stretches[one])).collect();
            let note = format!("-o wide prints all {} stretches.", stretches.len());
            timeline.notes.push(note);
        }

        let answer = if let Some(at_ms) = question.at_ms {
            let last = moments.iter().rfind(|one| one.scrape.at_ms <= at_ms);
            let last = last.filter(|last| !scrapes.is_gap(last.scrape.at_ms, at_ms));
            timeline.syncs.extend(last.map(SyncCauses::of));
            match last {
                Some(last) => at_scrape(last, Reason::of(last, question, scrapes), &narrator),
                None => format!(
                    "what happened at {} is unknown, because Prometheus has no sample of that time",
                    times::whole(at_ms)
                ),
            }
        } else {
            timeline.syncs.extend(shown.iter().map(SyncCauses::of));
            timeline.chart = Some(Chart::new(question, scrapes.interval_ms, shown));
            worst(&stretches, &episodes, scrapes, timeline.format)
        };
        timeline.summary = format!("{}: {answer}.", question.hpa.metadata.name);
        Some(timeline)
    }

    pub(super) fn period(&self) -> String {
        [self.since_ms, self.until_ms]
            .map(times::whole)
            .join(" to ")
    }

    /// Returns the corners of the replica count over time. A count is `None` where it is unknown.
    pub fn replicas(&self) -> Vec<(i64, Option<i32>)> {
        let corners = |line: &Line| match line.kind {
            "stay" => [(line.since_ms, line.from), (line.until_ms, line.to)],
            _ => [(line.until_ms, line.from), (line.until_ms, line.to)],
        };
        let lines = self.lines.iter().filter(|line| line.kind != "edit");
        lines.flat_map(corners).collect()
    }

    /// Returns the text for people.
    pub fn text(&self, screen: Screen) -> String {
        let cells = |line: &Line| {
            let time = self.format.interval(line.since_ms, line.until_ms);
            vec![time, line.title.clone(), line.text.clone()]
        };
        let rows: Vec<_> = self.lines.iter().map(cells).collect();

        let mut paragraphs = vec![
            screen.bold(&screen.line("", &self.summary)) + &screen.line("", &self.origin),
            self.chart.iter().map(|chart| chart.text(screen)).collect(),
            screen.table(&rows),
            self.notes
                .iter()
                .map(|note| screen.line("", note))
                .collect(),
        ];
        paragraphs.retain(|paragraph| !paragraph.is_empty());
        paragraphs.join("\n")
    }
}

impl Line {
    fn new(stretches: &[Stretch], narrator: &Narrator<'_>) -> Option<Self> {
        let counts = || stretches.iter().filter_map(|stretch| stretch.counts);
        let from = counts().next().map(|(from, _)| from);
        let to = counts().next_back().map(|(_, to)| to);

        let kind = match stretches.first()?.kind {
            Kind::Stay { .. } => "stay",
            Kind::Change(_) => "change",
            Kind::Edit => "edit",
            Kind::Gap | Kind::Pause => "gap",
        };
        let title = match from.zip(to) {
            Some((from, _)) if counts().all(|(from, to)| from == to) => format!("stays at {from}"),
            Some((from, to)) => format!("{from} -> {to}"),
            None if kind == "edit" => "edited".to_owned(),
            None => "unknown".to_owned(),
        };

        Some(Self {
            since_ms: stretches.iter().map(|one| one.since_ms).min()?,
            until_ms: stretches.last()?.until_ms,
            kind,
            from,
            to,
            title,
            text: narrator.line(stretches),
        })
    }
}

impl SyncCauses {
    fn of(moment: &Moment<'_>) -> Self {
        let (from, to) = moment.sync.counts.unzip();
        Self {
            scraped_ms: moment.scrape.at_ms,
            from,
            to,
            causes: moment.sync.certain.clone(),
            probable: moment.sync.probable.clone(),
        }
    }
}

/// Names the worst stretch, and says what could hide a worse one.
fn worst(
    stretches: &[Stretch],
    episodes: &[Episode],
    scrapes: &Scrapes,
    format: TimeFormat,
) -> String {
    let trouble = episodes.iter().find(|one| one.concern.is_trouble());
    let trouble = trouble.and_then(|episode| {
        let own = &stretches[episode.stretches.clone()];
        let time = format.interval(own.first()?.since_ms, own.last()?.until_ms);
        let what = episode.concern.clause(own)?;
        Some(format!("the worst stretch was {time} UTC: {what}"))
    });

    let blind = [Concern::Gap, Concern::Pause, Concern::Frozen].into_iter();
    let mut doubts: Vec<_> = blind.filter_map(|one| one.clause(stretches)).collect();
    if !scrapes.missing.is_empty() {
        doubts.push("Prometheus lacks some series".to_owned());
    }

    match (trouble, doubts.join(", and ").as_str()) {
        (Some(trouble), "") => trouble,
        (Some(trouble), doubts) => format!("{trouble}. Also, {doubts}"),
        (None, "") => "no scrape shows a failure or a blocked scale-up".to_owned(),
        (None, doubts) => format!("the worst stretch is unknown, because {doubts}"),
    }
}

/// Explains one scrape.
fn at_scrape(moment: &Moment<'_>, reason: Reason, narrator: &Narrator<'_>) -> String {
    let stay = || narrator.stay(reason, std::slice::from_ref(moment));

    let (what, mut clauses) = match (moment.sync.counts, moment.replicas()) {
        (Some((from, to)), _) if from != to && !moment.is_sync_outdated() && !moment.is_frozen => (
            format!("it had gone from {from} to {to}"),
            narrator.action(moment),
        ),
        (_, Some(replicas)) => (format!("it stayed at {replicas}"), stay()),
        (_, None) => ("its replica count is unknown".to_owned(), stay()),
    };
    if let Some(count) = moment
        .sync
        .recommended
        .filter(|_| reason != Reason::Unsynced)
    {
        clauses.push(format!("the values recommend {count} if every pod counts"));
    }

    let time = times::whole(moment.scrape.at_ms);
    format!("at the scrape of {time}, {what}: {}", clauses.join("; "))
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
fn as_time<S: Serializer>(at_ms: &i64, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&time::print(*at_ms))
}
