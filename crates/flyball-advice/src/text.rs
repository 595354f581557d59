//! Prints [`Advice`]. The first screen has the answer, today's state, the changes, and the results before and after. The details follow.

pub(crate) mod difference;
pub(crate) mod queue;

use std::collections::BTreeSet;
use std::fmt;

use flyball_scenario::output::text::amount;
use flyball_sim::figures::capacity::Basis;
use flyball_sim::figures::usage::Usage;
use flyball_text::screen::Screen;
use flyball_text::screen::duration::duration_in_words;
use flyball_text::words::{self, harmless};

use self::difference::{Difference, overloaded};
use crate::advice::notes::Place;
use crate::advice::sizes::Sizes;
use crate::advice::{Advice, Changed, Surge, note_on_levers};
use crate::candidate::{Fields, MAXIMUM, MINIMUM};
use crate::cells::{INDENT, brief, grouped, narrowed, table};
use crate::cost::has_slight_overload;

/// The number of trade-offs that are printed.
const ROWS: usize = 12;

/// The room that the settings of a trade-off need next to its results.
const SETTINGS_COLUMNS: usize = 28;

/// Short names of fields, by the ends of their paths.
const NAMES: [(&str, &str); 9] = [
    ("minReplicas", "min"),
    ("maxReplicas", "max"),
    ("syncPeriodSeconds", "period"),
    ("Up.tolerance", "up tolerance"),
    ("Down.tolerance", "down tolerance"),
    ("Up.stabilizationWindowSeconds", "up window"),
    ("Down.stabilizationWindowSeconds", "down window"),
    ("Up.policies", "up by"),
    ("Down.policies", "down by"),
];

/// Which results a table has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Columns {
    /// Those that fit on the first screen.
    Main,
    All,
}

impl Changed {
    /// The change in a few words, such as `target 70 -> 76`.
    pub fn brief(&self) -> String {
        let from = brief(&self.from);
        let to = brief(&self.to);
        format!("{} {from} -> {to}", name(&self.field))
    }
}

impl Advice {
    /// The answer, such as `never overloaded instead of for 87 s, but 3% more cost` or `keep your settings`. It names any overload
    /// that remains without a change.
    pub fn sentence(&self) -> String {
        let today = &self.today;
        let overload = today.overload();

        if let Some(summary) = &self.queue {
            queue::sentence(self, summary)
        } else if !self.set.is_empty() {
            Difference::of(&self.advised, today)
                .or_outcome(self.maximum_outcome.as_ref())
                .at_limit(self.is_at_limit)
                .to_string()
        } else if let Some(backlog) = &self.backlog {
            format!("no advice, because {}", backlog.reason())
        } else if self.is_paused {
            "no advice while scaling is paused".to_owned()
        } else if let Some(sizes) = self.new_sizes() {
            format!("{}, with {}", sizes.gain, sizes.brief())
        } else if let Some(by_hand) = self.sizes.as_ref().and_then(|it| it.by_hand.clone()) {
            by_hand
        } else if today.overload_seconds == 0 {
            "keep your settings".to_owned()
        } else if has_slight_overload(today)
            || today.settled_seconds > today.seconds_before_settling()
        {
            format!("keep your settings; {overload}")
        } else {
            format!("{overload}, but no change is advised")
        }
    }

    /// Why today's settings should be kept, or far better ones are not advised, without the flag that would change that.
    pub fn held_back(&self) -> Option<String> {
        let nothing = || match self.tried {
            0 => "No other setting is worth a try.".to_owned(),
            1 => "Tried 1 other setting, which is no better.".to_owned(),
            tried => format!("Tried {tried} other settings. None is better."),
        };

        let is_kept = self.set.is_empty()
            && self.selected.is_none()
            && self.new_sizes().is_none()
            && self.sizes.as_ref().is_none_or(|it| it.by_hand.is_none())
            && self.backlog.is_none()
            && self.queue.as_ref().is_none_or(|it| it.obstacle.is_none());
        let summary = self.alternative.as_ref().map(|it| harmless(&it.summary));
        summary.or_else(|| is_kept.then(nothing))
    }

    /// The sizes, if any of them changes.
    pub fn new_sizes(&self) -> Option<&Sizes> {
        self.sizes.as_ref().filter(|it| it.is_change())
    }

    /// The changes in one line, such as `target 70 -> 76, down window 300 -> 900`.
    pub fn brief(&self) -> String {
        let changes: Vec<_> = self.changes.iter().map(Changed::brief).collect();
        changes.join(", ")
    }

    fn head(&self, first: &str, columns: Columns) -> Vec<String> {
        let of_overload = || {
            [overloaded(&self.today), "excess load", "peak"]
                .map(str::to_owned)
                .into()
        };
        let results = queue::headings(&self.today).unwrap_or_else(of_overload);

        let mut names = vec![first];
        names.extend(results.iter().map(String::as_str));
        names.push("pod-hours");
        names.extend(self.price.map(|_| "cost"));
        names.extend((columns == Columns::All).then_some("scaling actions"));
        names.push("flaps");
        names.into_iter().map(str::to_owned).collect()
    }

    fn row(&self, name: &str, usage: &Usage, columns: Columns) -> Vec<String> {
        let of_overload = || {
            vec![
                duration_in_words(usage.overload_duration()),
                format!("{}%", amount(usage.overload_percent)),
                format!("{:.0}%", usage.peak()),
            ]
        };

        let mut row = vec![name.to_owned()];
        row.extend(queue::cells(usage).unwrap_or_else(of_overload));
        row.push(amount(usage.pod_hours()));
        row.extend(self.price.map(|price| amount(price * usage.pod_hours())));
        row.extend((columns == Columns::All).then(|| grouped(usage.changes)));
        row.push(grouped(usage.flaps));
        row
    }

    /// The notes of one place, in lines that fit a terminal.
    fn notes_at(&self, place: Place, screen: Screen) -> String {
        let notes = self.placed_notes.iter().filter(|note| note.place == place);
        notes.map(|note| screen.paragraph("", &note.text)).collect()
    }

    /// What holds better settings back, and what stops many flaps. Each flag has its own line, so that it can be copied.
    fn other_settings(&self, screen: Screen) -> String {
        let mut lines = Vec::new();

        lines.extend(self.held_back());
        lines.extend(self.alternative.as_ref().map(|other| other.remedy.clone()));
        lines.extend(
            self.calmer
                .map(|index| self.points[index].remedy_for_flaps(&self.set, &self.advised)),
        );
        lines.extend(
            self.calmer
                .map(|index| format!("--point {} selects it.", index + 1)),
        );

        lines
            .iter()
            .map(|line| screen.paragraph("", line))
            .collect()
    }

    /// What the new settings are called.
    fn title(&self) -> String {
        let selected = self.selected.map(|number| format!("alternative {number}"));
        selected.unwrap_or_else(|| "advice".to_owned())
    }

    /// The results on the load for checking, and those of the levers.
    fn more_results(&self, screen: Screen) -> String {
        let row = |name: &str, usage| self.row(name, usage, Columns::All);
        let mut rows = vec![self.head("", Columns::All), row("today", &self.today)];

        if !self.set.is_empty() {
            rows.push(row(&self.title(), &self.advised));
        }
        if !self.set.is_empty() && self.queue.is_none() {
            rows.push(vec![format!("checked on {}", self.judged.on)]);
            rows.push(row("today", &self.judged.today));
            rows.push(row(&self.title(), &self.judged.advised));
        }
        if !self.levers.is_empty() {
            rows.push(vec!["today's settings with".to_owned()]);
            rows.extend(self.levers.iter().map(|it| row(&it.what, &it.usage)));
            rows.extend(note_on_levers(&self.levers).map(|note| vec![format!("here, {note}")]));
        }
        table(rows, screen)
    }

    fn legend(&self) -> Option<String> {
        if self.queue.is_some() {
            return Some(queue::legend());
        }

        let line = self.today.line.as_ref()?;
        let advice = match line.basis {
            Basis::Given => "",
            _ => " --capacity says what a pod can serve.",
        };

        Some(format!(
            "Overload is the time with {}, and the excess load is the part of the load above that. \
             The peak is the highest load of a pod, in percent of its {}.{advice}",
            line.describe(),
            self.today.peak_unit()
        ))
    }

    fn write_surge(&self, f: &mut fmt::Formatter<'_>, screen: Screen) -> fmt::Result {
        let Some(Surge { today, advised }) = &self.surge else {
            let why = "What happens if the peak load doubles is unknown: that is only simulated \
                for a load that the pods share, without a queue or retries.";
            return write!(f, "\n{}", screen.paragraph("", why));
        };
        let mut rows = vec![vec!["    today".to_owned(), today.summary.clone()]];
        if !self.set.is_empty() {
            rows.push(vec![
                format!("    {}", self.title()),
                advised.summary.clone(),
            ]);
        }
        write!(f, "\n{}:\n\n{}", Surge::HEADING, screen.table(&rows))
    }

    fn tradeoffs(&self, f: &mut fmt::Formatter<'_>, screen: Screen) -> fmt::Result {
        let count = self.points.len();
        if count < 2 {
            return Ok(());
        }

        let spread = (0..ROWS.min(count)).map(|row| row * (count - 1) / (ROWS.min(count) - 1));
        let is_named = |set: &Fields| {
            *set == self.set
                || set.contains_key(MINIMUM)
                || set.keys().eq([MAXIMUM])
                || self.alternative.as_ref().is_some_and(|it| it.set == *set)
        };
        let named = (0..count).filter(|index| is_named(&self.points[*index].set));
        let named = named.chain(self.calmer);
        let shown: BTreeSet<_> = spread.chain(named).collect();

        let mut rows = vec![self.head("N", Columns::All)];
        let mut sets = vec!["settings".to_owned()];
        for (index, point) in shown.iter().map(|index| (index, &self.points[*index])) {
            let mark = if point.set == self.set { "*" } else { "" };
            rows.push(self.row(&format!("{mark}{}", index + 1), &point.usage, Columns::All));
            let drawback = point.drawback.as_ref().map(|words| format!(" ({words})"));
            sets.push(point.brief() + &drawback.unwrap_or_default());
        }

        let some = if count > shown.len() {
            format!(", {} of {count}", shown.len())
        } else {
            String::new()
        };
        writeln!(f, "\nTrade-offs{some}; --point N selects one:\n")?;
        let rows = narrowed(rows, screen, SETTINGS_COLUMNS);
        let widths = words::widths(&rows);
        for (row, set) in rows.iter().zip(sets) {
            let results = format!("{INDENT}{}  ", words::row(row, &widths, 0));
            f.write_str(&screen.line(&results, &set))?;
        }
        Ok(())
    }
}

/// The subjects that the input can't show, in a sentence; `None` if there are none.
pub fn not_checked_sentence(subjects: &[String]) -> Option<String> {
    match subjects {
        [] => None,
        [only] => Some(format!(
            "Not checked, because the input doesn't have it: {only}."
        )),
        _ => Some(format!(
            "Not checked, because the input doesn't have them: {}.",
            subjects.join(", ")
        )),
    }
}

/// Prints advice without its details.
#[derive(Debug)]
pub struct FirstScreen<'v>(pub &'v Advice, pub Screen);

impl fmt::Display for FirstScreen<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(advice, screen) = *self;
        let answer = format!("{}: {}", advice.autoscaler, advice.sentence());

        let mut changes = advice.notes_at(Place::BeforeChanges, screen);
        if advice.backlog.is_some() {
            return write!(f, "{}\n{changes}", screen.bold(&screen.line("", &answer)));
        }

        for it in &advice.changes {
            let field = it.field_in_manifest.as_ref().unwrap_or(&it.field);
            let change = format!("{field}: {} instead of {}", brief(&it.to), brief(&it.from));
            changes += &screen.paragraph("  ", &change);
        }

        let mut rows = vec![
            advice.head("", Columns::Main),
            advice.row("today", &advice.today, Columns::Main),
        ];
        if !advice.set.is_empty() {
            rows.push(advice.row(&advice.title(), &advice.advised, Columns::Main));
        }

        let contradiction = advice.contradiction.iter();
        let mut paragraphs = vec![
            contradiction
                .map(|it| screen.bold(&screen.paragraph("", it)))
                .collect(),
            screen.bold(&screen.line("", &answer)),
            changes,
            table(rows, screen),
            advice.notes_at(Place::AfterResults, screen),
            advice.other_settings(screen),
        ];
        paragraphs.retain(|paragraph| !paragraph.is_empty());
        f.write_str(&paragraphs.join("\n"))
    }
}

/// Prints advice with its details.
#[derive(Debug)]
pub struct DetailedAdvice<'v>(pub &'v Advice, pub Screen);

impl fmt::Display for DetailedAdvice<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(advice, screen) = *self;
        if advice.backlog.is_some() {
            return FirstScreen(advice, screen).fmt(f);
        }
        writeln!(f, "{}", FirstScreen(advice, screen))?;

        for change in &advice.changes {
            f.write_str(&screen.line("  ", &change.brief()))?;
            f.write_str(&screen.paragraph("    ", &change.gain))?;
        }
        f.write_str(&advice.notes_at(Place::Details, screen))?;
        if !advice.changes.is_empty() {
            writeln!(f)?;
        }

        f.write_str(&advice.more_results(screen))?;
        if let Some(legend) = advice.legend() {
            write!(f, "\n{}", screen.paragraph("", &legend))?;
        }

        advice.write_surge(f, screen)?;
        advice.tradeoffs(f, screen)
    }
}

impl fmt::Display for Advice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        DetailedAdvice(self, Screen::PIPE).fmt(f)
    }
}

fn name(field: &str) -> String {
    if let Some((_, name)) = NAMES.iter().find(|(end, _)| field.ends_with(end)) {
        return (*name).to_owned();
    }
    match field.split(['[', ']']).nth(1) {
        None | Some("0") => "target".to_owned(),
        Some(index) => format!("target of metrics[{index}]"),
    }
}

/// The fields in one line.
pub(crate) fn settings(set: &Fields) -> String {
    if set.is_empty() {
        return "today's".to_owned();
    }
    // Targets and bounds before behavior.
    let fields = set.iter().rev();
    let fields = fields.map(|(field, value)| format!("{} {}", name(field), brief(value)));
    fields.collect::<Vec<_>>().join(", ")
}
