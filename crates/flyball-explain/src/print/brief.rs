//! One autoscaler on one screen: the answer, the facts, and the next step.

use flyball_text::screen::Screen;
use flyball_text::words::harmless;

use super::opening::{Opening, with_short_quotes};
use crate::change::{Kind, Next, Purpose};
use crate::report::Report;
use crate::report::facts::Fact;
use crate::report::group::Group;
use crate::statement::Id;
use crate::words::shortened;

/// The label of the command for what is older than the events.
const EARLIER: &str = "Earlier";
const UNSEEN: &str = "latency, errors or the duration of jobs";
/// An answer fits a terminal of this height.
const LINES_MAX: usize = 24;
/// **Bound:** only an input with enormous names or messages makes a text so long.
const TEXT_MAX: usize = 1500;

/// The report without the arithmetic, ending with a newline. Only a list of pods makes it longer than a screen.
pub fn brief_text(report: &Report, screen: Screen) -> String {
    let short = |text: &str| shortened(&with_short_quotes(text), TEXT_MAX);
    let answer = short(&report.explanation.answer.text);
    let mut facts = facts_of_screen(report);
    for fact in &mut facts {
        fact.text = short(&fact.text);
    }
    let mut steps = shown_steps(report);

    let verdict = match Group::of(report) {
        Group::Healthy => {
            screen.paragraph("", &format!("No symptom found, but {}.", unseen(report)))
        }
        _ => String::new(),
    };

    let all = facts.len() + steps.len();
    while screen.height(&(first_paragraph(&answer, &facts, &steps, screen) + &verdict)) >= LINES_MAX
    {
        if let Some(index) = further_step(&steps) {
            steps.remove(index);
        } else if let Some(index) = least_important(&facts) {
            facts.remove(index);
        } else if steps.len() > 1 {
            steps.pop();
        } else {
            break;
        }
    }

    let mut out = first_paragraph(&answer, &facts, &steps, screen) + &verdict;
    out += &screen.lines(&last_line(report, all - facts.len() - steps.len()));
    super::text::pod_section(&mut out, &report.explanation, screen);
    out
}

fn unseen(report: &Report) -> String {
    match report.unseen {
        "" => format!("Flyball can't see {UNSEEN}"),
        first => format!("Flyball can't see {UNSEEN}. First check {first}"),
    }
}

/// The last step that is neither relief, the first for a cause, nor a command that repairs one. Those stay on the screen, even if facts must go.
fn further_step(steps: &[&Next]) -> Option<usize> {
    let repairs =
        |it: &Next| it.purpose == Purpose::Cause && it.command.is_some() && !it.only_reads;
    let first_cause = steps.iter().position(|it| it.purpose == Purpose::Cause)?;
    let last = steps
        .iter()
        .rposition(|it| it.purpose >= Purpose::Cause && !repairs(it))?;
    (last > first_cause).then_some(last)
}

/// The lines between the answer and the next step, for the web UI.
pub fn shown_facts(report: &Report) -> Vec<Fact> {
    let mut facts = facts_of_screen(report);
    if Group::of(report) == Group::Healthy {
        facts.push(Fact::new("Not seen", unseen(report)));
    }
    facts
}

fn facts_of_screen(report: &Report) -> Vec<Fact> {
    let mut facts = report.facts.clone();
    add_changes(report, &mut facts);
    with_findings(report, facts)
}

/// Adds further findings, what is not known, and where to look.
pub(super) fn with_findings(report: &Report, mut facts: Vec<Fact>) -> Vec<Fact> {
    let explanation = &report.explanation;
    let answer = &explanation.answer;

    let others = report.findings.iter().filter(|one| !one.is_in_answer);
    facts.extend(
        others.map(|one| Fact::new(if one.is_harm { "Problem" } else { "Risk" }, &one.text)),
    );

    if Group::of_explanation(explanation) == Group::Unknown || !report.unread.is_empty() {
        facts.extend(
            explanation
                .missing
                .iter()
                .map(|text| Fact::new("Not known", text)),
        );
    }
    let timeline = report.timeline.iter().flat_map(|next| &next.command);
    facts.extend(timeline.map(|command| Fact::new(EARLIER, command)));
    facts.extend(answer.field.iter().map(|field| Fact::new("Field", field)));
    facts
}

/// Adds when a delay ends, and the setting that overcomes the tolerance, to the line of their direction.
fn add_changes(report: &Report, facts: &mut Vec<Fact>) {
    let explanation = &report.explanation;
    let is_tolerated =
        explanation.answer.has(Id::InsideTolerance) && shown_steps(report).is_empty();
    let has_time = explanation.answer.has(Id::WindowEndStated);

    for change in &explanation.changes {
        let label = if Some(change.replicas) > explanation.to.or(explanation.from) {
            Fact::MORE
        } else {
            Fact::FEWER
        };
        let line = facts.iter_mut().find(|fact| fact.about == label);
        let is_shown = match change.kind {
            Kind::Time => !has_time,
            // That line has a target already.
            Kind::Setting if label == Fact::FEWER && line.is_some() => {
                is_tolerated && change.said.has(Id::ToleranceCanBeSet)
            }
            Kind::Setting => is_tolerated,
            Kind::Load => false,
        };

        match line {
            _ if !is_shown => {}
            Some(line) => line.text = format!("{}; {}", line.text, change.said.text),
            None => facts.push(Fact::new(label, &change.said.text)),
        }
    }
}

/// The next steps, without the offers of safer rules.
pub fn shown_steps(report: &Report) -> Vec<&Next> {
    report
        .next
        .iter()
        .filter(|next| next.id != Id::SetSaferRule)
        .collect()
}

/// Gives all commands of a report flags such as `--context prod`.
pub fn add_flags(report: &mut Report, flags: &[String]) {
    let of_cluster = report.cluster_cause.as_mut().map(|cause| &mut cause.next);
    let steps = report.next.iter_mut().chain(&mut report.timeline);

    for next in steps.chain(of_cluster) {
        next.add_flags(flags);
    }
}

pub(super) fn first_paragraph(
    answer: &str,
    facts: &[Fact],
    steps: &[&Next],
    screen: Screen,
) -> String {
    let Opening { sentence, rest } = Opening::of(answer);
    let mut out = screen.bold(&screen.paragraph("", &sentence));
    if !rest.is_empty() {
        out += &screen.paragraph("", &rest);
    }

    for Fact { about, text } in facts {
        let label = format!("  {:11}", format!("{about}:"));
        // A command is not wrapped, so that it can be pasted.
        out += &if *about == EARLIER {
            label + &harmless(text) + "\n"
        } else {
            screen.paragraph(&label, text)
        };
    }

    out.extend(steps.iter().map(|next| next.print("", screen)));
    out
}

/// A note, or else the last line of the most frequent label. Risks, gaps, and the ways to more and fewer pods go last.
fn least_important(facts: &[Fact]) -> Option<usize> {
    (0..facts.len()).max_by_key(|index| {
        let about = facts[*index].about;
        (
            about == Fact::NOTE,
            facts.iter().filter(|one| one.about == about).count(),
            ![Fact::MORE, Fact::FEWER, "Risk", "Not known"].contains(&about),
        )
    })
}

fn last_line(report: &Report, hidden: usize) -> String {
    match hidden {
        0 if report.explanation.steps.is_empty() => String::new(),
        0 => "--details shows the arithmetic.\n".to_owned(),
        _ => format!("--details shows {hidden} more, and the arithmetic.\n"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_repair_stays_on_the_screen_after_a_step_that_only_reads() {
        let step =
            |verb| Next::new(Id::SeeMore, "").run(&["kubectl", "-n", "shop", verb, "pod/web"]);
        let [look, repair] = ["describe", "patch"].map(step);

        assert_eq!(further_step(&[&look, &repair]), None);
        assert_eq!(further_step(&[&look, &look, &repair]), Some(1));
    }
}
