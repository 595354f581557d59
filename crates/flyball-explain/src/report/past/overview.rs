//! The past of many autoscalers: the greatest harm first. It counts short and harmless symptoms.

use std::cmp::Reverse;

use flyball_core::time::Span;
use flyball_text::command_line::CommandLine;
use flyball_text::screen::Screen;
use serde::Serialize;

use super::PastQuestion;
use super::chart::Curve;
use super::concern::{self, Concern};
use super::facts::{Facts, WITHOUT_SYMPTOM};
use super::history::History;
use super::impact::PastImpact;
use super::notes::Lacks;
use super::scrape::Scrapes;
use super::times::{self, TimeFormat, as_time};
use crate::evidence::harm::Harm;
use crate::evidence::symptom::START_MAX;
use crate::fit;
use crate::fit::shared_row::{self, OwnRow, Shareable};
use crate::input::unread::{NotRead, not_checked};
use crate::report::routine::Routine;
use crate::words::{count, list};

/// The start of a symptom that was there from the beginning.
const BEFORE: &str = "before";
const CHART_COLUMNS: usize = 16;
/// A narrower terminal gets no column for the replicas.
const WIDE_COLUMNS: usize = 100;
/// Gaps of up to so many seconds and a tenth of the time don't make the rest unknown.
const GAP_SECONDS_MAX: i64 = 300;

/// What happened to the autoscalers of a namespace or a cluster. `docs/reference/timeline-output.md` describes its JSON.
#[derive(Debug, Serialize)]
pub struct PastOverview {
    namespace: Option<String>,
    #[serde(rename = "since", serialize_with = "as_time")]
    since_ms: i64,
    #[serde(rename = "until", serialize_with = "as_time")]
    until_ms: i64,
    /// The one with the greatest harm first.
    autoscalers: Vec<PastRow>,
    /// What is unknown, as sentences.
    pub notes: Vec<String>,
    /// The note that even a short text has.
    #[serde(skip)]
    not_checked: Option<String>,
}

/// What remains of one autoscaler's scrapes.
#[derive(Debug, Default, Serialize)]
pub struct PastRow {
    autoscaler: String,
    /// `None` without samples.
    facts: Option<Facts>,
    /// The worst first.
    #[serde(skip)]
    impacts: Vec<PastImpact>,
    /// When the worst began.
    #[serde(skip)]
    since: String,
    #[serde(skip)]
    chart: String,
    #[serde(skip)]
    lacks: Lacks,
    /// The nodes that had its unready pods at [`Self::lost_pods_at_ms`]. A shared row can name them.
    #[serde(skip)]
    pub nodes: Vec<String>,
}

impl PastRow {
    /// The scrapes may be empty.
    pub fn new(question: &PastQuestion, scrapes: &Scrapes) -> Self {
        let autoscaler = question.key();
        let Some(history) = History::new(question, scrapes, &[]) else {
            return Self {
                autoscaler,
                ..Self::default()
            };
        };

        let episodes = concern::episodes(&history);
        let facts = Facts::new(&history, &episodes);
        let impacts = PastImpact::all(&history, &episodes, &facts);

        let since = match impacts.first().map(|worst| worst.period.since_ms) {
            Some(at_ms) if at_ms > question.since_ms => TimeFormat::of(question).time(at_ms),
            Some(_) => BEFORE.to_owned(),
            None => String::new(),
        };

        Self {
            autoscaler,
            facts: Some(facts),
            impacts,
            since,
            chart: Curve::of_ready_pods(&history).bars(CHART_COLUMNS),
            lacks: Lacks::of(&history),
            nodes: Vec::new(),
        }
    }

    /// When its worst symptom began, if that is a lack of ready pods, and gives it a row.
    pub fn lost_pods_at_ms(&self) -> Option<i64> {
        let worst = self.impacts.first().filter(|_| self.is_listed())?;
        let is_of_pods = matches!(
            worst.concern,
            Concern::NoReadyPod | Concern::UnreadyPods | Concern::PendingPods
        );
        is_of_pods.then_some(worst.period.since_ms)
    }

    fn has_symptom(&self) -> bool {
        let mut totals = self.facts.iter().flat_map(|facts| &facts.symptoms);
        totals.any(|one| one.concern.is_symptom())
    }

    fn is_listed(&self) -> bool {
        PastImpact::are_notable(&self.impacts)
    }

    fn seconds_with(&self, concern: &Concern) -> Option<i64> {
        Some(self.facts.as_ref()?.total(concern)?.seconds)
    }

    /// Returns the words with which it is counted, if it has a symptom but no row.
    fn routine(&self) -> Option<&'static str> {
        if self.is_listed() || !self.has_symptom() {
            None
        } else if self.seconds_with(&Concern::Off).is_some() {
            Some(Routine::LongOff.words())
        } else if self.seconds_with(&Concern::AtMax).is_some() {
            Some("at maxReplicas, with no lasting load above the target")
        } else {
            Some("with only short, small symptoms")
        }
    }

    /// A terminal only has room for the worst symptom and its cause.
    fn seen(&self, screen: Screen, is_wide: bool) -> String {
        if is_wide {
            return self.facts.as_ref().map_or_default(Facts::clauses);
        }

        let cause = self
            .impacts
            .iter()
            .position(|one| one.may_cause(&self.impacts[0]));
        let is_shown = |index| screen.columns.is_none() || index == 0 || Some(index) == cause;
        let shown = self
            .impacts
            .iter()
            .enumerate()
            .filter(|(index, _)| is_shown(*index));
        let mut clauses: Vec<_> = shown.map(|(_, one)| one.text.clone()).collect();

        let more = self.impacts.len() - clauses.len();
        clauses.extend((more > 0).then(|| format!("{more} more")));
        clauses.join("; ")
    }
}

impl Shareable for PastRow {
    /// A notable symptom at another time has another cause. Of what began before, only a failure is likely to have a common one.
    fn kind(&self) -> Option<impl Ord> {
        let worst = self.impacts.first()?;
        let apart = self.impacts.iter().filter(|one| {
            !one.period.is_near(worst.period, START_MAX)
                || !worst.period.is_near(one.period, START_MAX)
        });
        let is_failure = matches!(
            worst.concern,
            Concern::FailingMetrics | Concern::FailingScale | Concern::KedaErrors | Concern::Off
        );

        // A long failure must not hide what happened to the pods meanwhile.
        let of_others = if is_failure {
            PastImpact::harm(&self.impacts[1..])
        } else {
            PastImpact::harm(apart)
        };
        let can_share = of_others < Harm::NOTABLE && (is_failure || self.since != BEFORE);
        can_share.then_some(&worst.concern)
    }

    fn own_row(&self) -> OwnRow<'_> {
        let worst = self.impacts.first();
        OwnRow {
            autoscaler: &self.autoscaler,
            finding: worst.map_or("", |worst| &worst.text),
            harm: PastImpact::harm(&self.impacts),
            age: worst.map(|worst| Span(-worst.period.since_ms)),
            nodes: &self.nodes,
        }
    }
}

/// Each row is for one or more autoscalers.
fn table(rows: &[Vec<&PastRow>], screen: Screen, is_wide: bool) -> String {
    const REPLICAS: usize = 2;

    let cells = |alike: &Vec<&PastRow>| match alike[..] {
        [row] => [
            row.autoscaler.clone(),
            row.chart.clone(),
            row.facts
                .as_ref()
                .and_then(Facts::replicas)
                .unwrap_or_default(),
            row.since.clone(),
            row.seen(screen, is_wide),
        ],
        _ => [
            count(alike.len() as i64, "autoscaler"),
            String::new(),
            String::new(),
            shared_row::earliest(alike).since.clone(),
            shared_row::finding(alike),
        ],
    };

    let headings = ["NAME", "READY PODS", "REPLICAS", "SINCE", "SEEN"].map(String::from);
    let headings = (!rows.is_empty()).then_some(headings).into_iter();
    let mut lines: Vec<_> = headings
        .chain(rows.iter().map(cells))
        .map(Vec::from)
        .collect();

    if screen.width() < WIDE_COLUMNS && !is_wide {
        for line in &mut lines {
            line.remove(REPLICAS);
        }
    }
    screen.table(&lines)
}

impl PastOverview {
    /// `namespace` is `None` for all. The times are Unix milliseconds.
    pub fn new(
        namespace: Option<&str>,
        since_ms: i64,
        until_ms: i64,
        mut rows: Vec<PastRow>,
    ) -> Self {
        rows.sort_by_cached_key(|row| {
            let rank = (
                row.is_listed(),
                PastImpact::harm(&row.impacts),
                row.has_symptom(),
            );
            (Reverse(rank), row.autoscaler.clone())
        });

        Self {
            namespace: namespace.map(str::to_owned),
            since_ms,
            until_ms,
            notes: notes(&rows),
            not_checked: None,
            autoscalers: rows,
        }
    }

    /// Returns the text for people, within the height of a terminal. `is_wide` gives every autoscaler a row. `flags` are those that
    /// a command for one row needs.
    pub fn text(
        &self,
        screen: Screen,
        height: Option<usize>,
        is_wide: bool,
        flags: &[String],
    ) -> String {
        let mut listed = Vec::from_iter(&self.autoscalers);
        listed.retain(|row| row.is_listed() || is_wide && row.facts.is_some());
        let rows = if is_wide {
            listed.iter().map(|row| vec![*row]).collect()
        } else {
            shared_row::grouped(&listed)
        };

        let [since, until] = [self.since_ms, self.until_ms].map(times::whole);
        let heading = screen.bold(&screen.line("", &self.summary()))
            + &screen.line("", &format!("From Prometheus, {since} to {until}."));

        let mut end = if is_wide { Vec::new() } else { self.routine() };
        end.extend(self.shown_notes(height.is_some() && !is_wide && !rows.is_empty()));
        end.extend(listed.first().map(|row| self.next_step(row, flags)));

        fit::within(height.filter(|_| !is_wide), screen, |most| {
            let shown = shared_row::shown(&rows, most);
            let mut paragraphs = vec![
                heading.clone(),
                table(&shown, screen, is_wide) + &fit::left_out(rows.len() - shown.len(), screen),
                end.iter().map(|line| screen.line("", line)).collect(),
            ];
            paragraphs.retain(|paragraph| !paragraph.is_empty());
            paragraphs.join("\n")
        })
    }

    /// Returns one line for each kind of routine.
    fn routine(&self) -> Vec<String> {
        fit::not_listed(self.autoscalers.iter().filter_map(PastRow::routine))
    }

    /// The whole notes can fill a terminal, and would push the rows out of it.
    fn shown_notes(&self, is_short: bool) -> Vec<String> {
        if !is_short || self.notes.is_empty() {
            return self.notes.clone();
        }

        let mut others = self
            .notes
            .iter()
            .filter(|note| Some(*note) != self.not_checked.as_ref());
        let text = if others.all(|note| note == WITHOUT_SYMPTOM) {
            "The checks can miss trouble. -o wide says which, and lists all autoscalers."
        } else {
            "Some data is missing. -o wide says which, and lists all autoscalers."
        };
        self.not_checked
            .iter()
            .cloned()
            .chain([text.to_owned()])
            .collect()
    }

    /// Adds the note about what the store has refused, and what was not read `of_cluster`.
    pub fn name_unchecked(&mut self, of_cluster: Vec<NotRead>) {
        let refused = self.autoscalers.iter().flat_map(|row| row.lacks.refused());

        self.not_checked = not_checked(&refused.chain(of_cluster).collect::<Vec<_>>());
        self.notes.extend(self.not_checked.clone());
    }

    fn summary(&self) -> String {
        let place = match &self.namespace {
            Some(name) => format!("namespace {name}"),
            None => "all namespaces".to_owned(),
        };
        let all = count(self.autoscalers.len() as i64, "autoscaler");

        let marked = self.autoscalers.partition_point(PastRow::has_symptom);
        let others = &self.autoscalers[marked..];
        let gap_max = GAP_SECONDS_MAX.min((self.until_ms - self.since_ms) / 1000 / 10);
        let is_unknown =
            |row: &&PastRow| row.facts.is_none() || row.seconds_with(&Concern::Gap) > Some(gap_max);
        let unknown = others.iter().filter(is_unknown).count();

        let parts = [
            (marked, "with a symptom or at maxReplicas"),
            (others.len() - unknown, "with no symptom in the samples"),
            (unknown, "unknown"),
        ];
        let parts = parts.iter().filter(|(number, _)| *number > 0);
        let parts: Vec<_> = parts.map(|(all, what)| format!("{all} {what}")).collect();
        format!("{all} in {place}: {}.", parts.join(", "))
    }

    fn next_step(&self, row: &PastRow, flags: &[String]) -> String {
        let (namespace, name) = row.autoscaler.split_once('/').unwrap_or_default();
        let command = CommandLine::new("flyball timeline")
            .arg(format!("hpa/{name}"))
            .args(["-n", namespace])
            .args(["--since", &flyball_api::time::print(self.since_ms)])
            .args(["--until", &flyball_api::time::print(self.until_ms)])
            .args(flags);
        format!("For the details: {command}")
    }
}

fn notes(rows: &[PastRow]) -> Vec<String> {
    let names = |is_meant: fn(&PastRow) -> bool| {
        let meant = rows.iter().filter(|row| is_meant(row));
        let names: Vec<_> = meant.map(|row| &row.autoscaler).collect();
        (!names.is_empty()).then(|| list(&names))
    };

    let mut notes = Vec::new();
    if rows.iter().any(|row| !row.is_listed()) {
        notes.push(WITHOUT_SYMPTOM.to_owned());
    }

    if let Some(names) = names(|row| row.facts.is_none()) {
        notes.push(format!("Prometheus has no samples of {names}."));
    }
    if let Some(names) = names(|row| row.seconds_with(&Concern::Gap).is_some()) {
        notes.push(format!("The samples of {names} have gaps."));
    }

    if let Some(names) = names(|row| !row.lacks.is_empty()) {
        notes.push(format!("Symptoms of {names} may be missing."));
        notes.extend(Lacks::union(rows.iter().map(|row| &row.lacks)).sentences());
    }
    notes
}
