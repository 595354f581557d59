//! The answer about the past, for people and for programs.

use std::collections::BTreeSet;

use flyball_core::time::Span;
use flyball_text::screen::Screen;
use serde::Serialize;
use serde_json::Value;

use super::chart::Chart;
use super::events::{self, PastEvent};
use super::facts::Facts;
use super::history::History;
use super::line::Line;
use super::moment::Moment;
use super::next_step::{self, PastArguments};
use super::reason::Reason;
use super::scrape::{Scrape, Scrapes};
use super::sentences::Narrator;
use super::stretch::Stretch;
use super::times::{self, TimeFormat, as_time};
use super::{PastQuestion, concern, fold, notes, observation};
use crate::evidence::last_sync::Cause;

/// **Bound:** more stretches than this are merged, also in a pipe.
const LINES_MAX: usize = 12;
/// So many lines show the time before an incident, the incident, and the time after it.
const LINES_MIN: usize = 3;

const SHORTENED: &str = "--details prints each change and event.";

/// What happened to one autoscaler. `docs/reference/timeline-output.md` describes its JSON.
#[derive(Debug, Serialize)]
pub struct Timeline {
    /// `namespace/name`.
    pub autoscaler: String,
    source: &'static str,
    #[serde(rename = "since", serialize_with = "as_time")]
    since_ms: i64,
    #[serde(rename = "until", serialize_with = "as_time")]
    until_ms: i64,
    summary: String,
    facts: Option<Facts>,
    #[serde(rename = "stretches")]
    lines: Vec<Line>,
    /// The lines about the workload, its pods and KEDA, and the warnings.
    around: Vec<Line>,
    syncs: Vec<SyncCauses>,
    /// What is unknown or assumed, as sentences.
    pub notes: Vec<String>,
    /// The stretches on fewer and fewer lines, for a terminal that is too low for `lines`.
    #[serde(skip)]
    fewer_lines: Vec<Vec<Line>>,
    /// The notes for such a terminal; `None` if nothing may be left out.
    #[serde(skip)]
    short_notes: Option<Vec<String>>,
    /// The sentences of the summary.
    #[serde(skip)]
    heading: Vec<String>,
    #[serde(skip)]
    origin: String,
    #[serde(skip)]
    chart: Option<Chart>,
    #[serde(skip)]
    format: TimeFormat,
    #[serde(skip)]
    next_step: Option<String>,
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
    fn new(question: &PastQuestion, source: &'static str, heading: Vec<String>) -> Self {
        Self {
            autoscaler: question.key(),
            source,
            since_ms: question.since_ms,
            until_ms: question.until_ms,
            summary: heading.join(" "),
            facts: None,
            lines: Vec::new(),
            around: Vec::new(),
            syncs: Vec::new(),
            notes: Vec::new(),
            fewer_lines: Vec::new(),
            short_notes: None,
            heading,
            origin: String::new(),
            chart: None,
            format: TimeFormat::of(question),
            next_step: None,
        }
    }

    /// Returns the events of the question's time. `lack` says why there are no scrapes, and can have several lines.
    pub fn of_events(question: &PastQuestion, events: &[Value], lack: &str) -> Self {
        let (own, others): (Vec<_>, Vec<_>) = PastEvent::all(events)
            .into_iter()
            .partition(PastEvent::is_of_hpa);

        // A repeated event outlives the others of its first time, so only last times show how far events reach.
        let reach = match own.first().map(|oldest| oldest.period.until_ms) {
            Some(at_ms) => format!("its events only reach back to {}", times::whole(at_ms)),
            None => "it has no events either".to_owned(),
        };
        let name = &question.hpa.metadata.name;
        let summary =
            format!("{name}: much is unknown without samples from Prometheus, and {reach}.");

        let mut timeline = Self::new(question, "events", vec![summary]);
        timeline.origin = format!("From events, {}.", timeline.period());
        timeline.lines = own.iter().filter_map(|one| one.line(question)).collect();
        timeline.add_around(events::warnings(&others, question));

        let expiry = "Kubernetes keeps events for an hour by default. They don't show the load, or why the replicas stayed.";
        timeline.notes = lack.lines().chain([expiry]).map(str::to_owned).collect();
        timeline
    }

    /// Returns what the scrapes and the events show; `None` if the scrapes show nothing of the question's time.
    pub fn of_scrapes(
        question: &PastQuestion,
        scrapes: &Scrapes,
        events: &[Value],
    ) -> Option<Self> {
        let events = PastEvent::all(events);
        let history = History::new(question, scrapes, &events)?;
        let episodes = concern::episodes(&history);
        let facts = Facts::new(&history, &episodes);
        let narrator = Narrator {
            moments: &history.moments,
            episodes: &episodes,
            events: &events,
            format: TimeFormat::of(question),
            has_values: scrapes.all.iter().any(Scrape::has_values),
            is_of_keda: question.is_of_keda(),
        };

        let mut timeline = match question.at_ms {
            Some(at_ms) => Self::of_moment(&history, at_ms, &narrator),
            None => Self {
                syncs: history.shown().iter().map(SyncCauses::of).collect(),
                chart: Some(Chart::new(&history)),
                ..Self::new(question, "prometheus", facts.sentences(&history))
            },
        };

        timeline.origin = format!("From Prometheus, {}", timeline.period());
        if question.is_detailed {
            let interval = times::length(Span(scrapes.interval_ms));
            timeline
                .origin
                .extend([", with a scrape every ", &interval]);
        }
        timeline.origin.push('.');

        timeline.notes = notes::all(&history, false);
        timeline.short_notes = (!question.is_detailed).then(|| notes::all(&history, true));
        timeline.add_around(observed(&history));
        timeline.add_around(events::warnings(&events, question));
        timeline.add_stretches(&history, &narrator);
        timeline.facts = Some(facts);
        Some(timeline)
    }

    /// Explains the last scrape until this time.
    fn of_moment(history: &History<'_>, at_ms: i64, narrator: &Narrator<'_>) -> Self {
        let last = history
            .moments
            .iter()
            .rfind(|one| one.scrape.at_ms <= at_ms);
        let last = last.filter(|last| !history.scrapes.is_gap(last.scrape.at_ms, at_ms));

        let answer = match last {
            Some(last) => at_scrape(last, Reason::of(last, history), narrator),
            None => format!(
                "what happened at {} is unknown, because Prometheus has no sample of that time",
                times::whole(at_ms)
            ),
        };
        let summary = format!("{}: {answer}.", history.question.hpa.metadata.name);

        Self {
            syncs: Vec::from_iter(last.map(SyncCauses::of)),
            ..Self::new(history.question, "prometheus", vec![summary])
        }
    }

    fn add_around(&mut self, lines: Vec<Line>) {
        self.around.extend(lines);
        self.around.sort_by_key(|line| line.since_ms);
    }

    fn add_stretches(&mut self, history: &History<'_>, narrator: &Narrator<'_>) {
        let stretches = &history.stretches;
        let line = |some: &[Stretch]| Line::of_stretches(some, narrator);
        let folded = |lines_max| {
            let parts = fold::lines(stretches, narrator.episodes, lines_max).into_iter();
            parts.filter_map(|part| line(&stretches[part])).collect()
        };

        if history.question.is_detailed || stretches.len() <= LINES_MAX {
            self.lines = stretches.chunks(1).filter_map(line).collect();
        } else {
            self.lines = folded(LINES_MAX);
            self.notes.push(SHORTENED.to_owned());
        }

        if self.short_notes.is_some() {
            let limits = (LINES_MIN..self.lines.len()).rev();
            self.fewer_lines = limits.map(folded).collect();
        }
    }

    fn period(&self) -> String {
        [self.since_ms, self.until_ms]
            .map(times::whole)
            .join(" to ")
    }

    /// Lets the text end with the command that helps with its symptoms, if it has any.
    pub fn add_next_step(&mut self, arguments: &PastArguments) {
        let facts = self.facts.as_ref();
        self.next_step = facts.and_then(|facts| next_step::of(facts, self.until_ms, arguments));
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

    /// Returns the text for people. In a terminal of this height, it leaves out what matters least: the names of missing series, the
    /// single stretches, the lines about the workload, and the chart.
    pub fn text(&self, screen: Screen, height: Option<usize>) -> String {
        let chart = self.chart.as_ref();
        let mut text = self.text_of(screen, chart, &self.lines, &self.around, &self.notes);
        let Some((height, notes)) = height.zip(self.short_notes.as_ref()) else {
            return text;
        };

        let notes = [notes, &[SHORTENED.to_owned()][..]].concat();
        for (chart, around) in [(chart, &self.around[..]), (chart, &[]), (None, &[])] {
            for lines in [&self.lines].into_iter().chain(&self.fewer_lines) {
                if screen.height(&text) <= height {
                    return text;
                }
                text = self.text_of(screen, chart, lines, around, &notes);
            }
        }
        text
    }

    fn text_of(
        &self,
        screen: Screen,
        chart: Option<&Chart>,
        stretches: &[Line],
        around: &[Line],
        notes: &[String],
    ) -> String {
        let cells = |line: &Line| {
            let time = self.format.interval(line.since_ms, line.until_ms);
            vec![time, line.title.clone(), line.text.clone()]
        };

        // The stretches keep their order, although a change can begin before the line above it.
        let mut around = around.iter().peekable();
        let mut rows = Vec::new();
        for line in stretches {
            while let Some(earlier) = around.next_if(|one| one.since_ms <= line.since_ms) {
                rows.push(cells(earlier));
            }
            rows.push(cells(line));
        }
        rows.extend(around.map(cells));

        let lines =
            |all: &[String]| -> String { all.iter().map(|one| screen.line("", one)).collect() };
        let mut paragraphs = vec![
            screen.bold(&lines(&self.heading)) + &screen.line("", &self.origin),
            chart.iter().map(|chart| chart.text(screen)).collect(),
            screen.table(&rows),
            lines(notes) + &lines(self.next_step.as_slice()),
        ];
        paragraphs.retain(|paragraph| !paragraph.is_empty());
        paragraphs.join("\n")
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

/// Returns the lines for the observations of the question's time.
fn observed(history: &History<'_>) -> Vec<Line> {
    let whole = history.question.period();

    let mut shown = history.observations.clone();
    shown.retain(|one| one.period.until_ms > whole.since_ms);
    if !history.question.is_detailed {
        shown = observation::shortened(&shown);
    }

    let lines = shown.iter().filter_map(|one| {
        let id = one.topic.id();
        Some(Line::new(one.period.within(whole)?, id, id, one.text()))
    });
    lines.collect()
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
