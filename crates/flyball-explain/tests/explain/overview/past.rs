//! The table of `timeline -A`.

use flyball_explain::report::past::overview::{PastOverview, PastRow};
use flyball_explain::report::past::timeline::Timeline;
use flyball_testkit::Dice;
use flyball_text::screen::Screen;

use super::night::{MAX, MINUTES, Night, SINCE_MS};
use super::workload::NOW_MS;
use super::{
    HEIGHT, INCIDENTS, SCREEN, assert_few_rows, assert_first_screen, clusters, listed, names,
};

fn incident(dice: &mut Dice) -> Night {
    let start = 10 + dice.below(40);
    let long = start..start + 20 + dice.below(20);

    match dice.below(8) {
        0 => Night::at(4).with(long, |it| it.unready = 4),
        1 => Night::at(4).with(start..start + 2, |it| it.unready = 4),
        2 => Night::at(9).with(long, |it| it.unready = 5),
        3 => Night::at(3).scaled(long, 30),
        4 => Night::at(MAX).with(long, |it| it.cpu = Some(150)),
        5 => Night::at(4).with(long, |it| it.restarts = 1),
        6 => Night::at(4).with(long, |it| it.replicas = 0),
        _ => Night::at(4).with(long, |it| it.cpu = None),
    }
}

/// One in fifty is turned off for the night, and so keeps its row.
fn healthy(index: usize, dice: &mut Dice) -> Night {
    let start = 10 + dice.below(40);
    let short = start..start + 2 + dice.below(2);

    match dice.below(8) {
        _ if index.is_multiple_of(50) => Night::at(1)
            .with(0..start, |it| it.cpu = Some(6))
            .with(start..MINUTES + 1, |it| it.replicas = 0),
        0 => Night::at(0),
        1 => Night::at(4).with(short, |it| it.unready = 1),
        2 => Night::at(3).with(start..start + 1, |it| it.restarts = 1),
        3 => Night::at(30).scaled(start..start + 40, MAX),
        4 => Night::at(4)
            .scaled(start..start + 30, 7)
            .with(short, |it| it.cpu = Some(100)),
        5 => Night::asleep()
            .scaled(start..start + 20, 12)
            .with(start..start + 8, |it| it.cpu = Some(300))
            .with(short, |it| it.unready = 12),
        _ => Night::at(5),
    }
}

fn overview(nights: impl Iterator<Item = Night>, names: &[String]) -> PastOverview {
    let rows = nights.zip(names).map(|(night, name)| night.row(name));
    PastOverview::new(None, SINCE_MS, NOW_MS, rows.collect())
}

fn piped(nights: impl IntoIterator<Item = Night>) -> String {
    let names: Vec<_> = ('a'..='z').map(String::from).collect();
    overview(nights.into_iter(), &names).text(Screen::PIPE, None, false, &[])
}

#[test]
fn three_incidents_are_the_first_rows_and_few_healthy_autoscalers_have_one() {
    for (size, mut dice) in clusters() {
        let names = names(size, &mut dice);
        let nights = (0..size).map(|index| {
            let night = match index {
                ..INCIDENTS => incident(&mut dice),
                _ => healthy(index, &mut dice),
            };
            // metrics-server and kube-state-metrics restart.
            night
                .with(100..101, |it| it.cpu = None)
                .with(110..112, |it| it.is_scraped = false)
        });
        let overview = overview(nights, &names);

        let screen = overview.text(SCREEN, Some(HEIGHT), false, &[]);
        assert_first_screen(&screen, &names[..INCIDENTS]);
        assert!(!screen.contains("unknown"), "{screen}");
        assert_few_rows(
            &overview.text(Screen::PIPE, None, false, &[]),
            &names[INCIDENTS..],
        );
    }
}

#[test]
fn an_outage_leads_its_row_and_its_timeline() {
    let night = Night::at(4)
        .with(30..50, |it| it.unready = 4)
        .with(30..70, |it| it.cpu = None);

    let timeline = Timeline::of_scrapes(&night.question("a"), &night.scrapes(), &[]).unwrap();
    let text = timeline.text(Screen::PIPE, None);
    assert!(
        text.starts_with("a: at worst 0 of 4 pods ready at 06:30;"),
        "{text}"
    );
    assert!(text.contains("Seen: no ready pod for 20 min;"), "{text}");
    assert!(text.contains("\nready  "), "{text}");

    let text = piped([night]);
    assert!(text.contains("06:29  no ready pod for 20 min"), "{text}");
}

#[test]
fn a_jump_is_a_symptom_unless_keda_wakes_the_workload() {
    let woken = Night::asleep().with(28..53, |it| it.replicas = 3);
    let text = piped([Night::at(3), woken, Night::at(10)].map(|night| night.scaled(30..50, 30)));

    assert_eq!(listed(&text), ["a"], "{text}");
    assert!(text.contains("replicas jumped from 3 to 30"), "{text}");
}

#[test]
fn a_queue_that_grows_ranks_above_an_overload_and_one_that_is_worked_off_below() {
    let queue = |mut jobs: i32, change: i32| {
        Night::of_queue().with(30..70, |it| {
            jobs += change;
            it.cpu = Some(jobs);
        })
    };
    let overload = Night::at(MAX).with(30..70, |it| it.cpu = Some(110));

    let text = piped([queue(900, -20), overload, queue(100, 20)]);
    assert_eq!(listed(&text), ["c", "b", "a"], "{text}");
}

#[test]
fn a_small_symptom_has_a_row_if_it_lasts_or_has_not_ended() {
    let times = [30..60, MINUTES - 2..MINUTES + 1, 30..33];
    let text = piped(times.map(|time| Night::at(9).with(time, |it| it.unready = 1)));

    assert_eq!(listed(&text), ["a", "b"], "{text}");
    assert!(text.contains("Not listed: 1 with only short"), "{text}");
}

#[test]
fn a_failure_that_many_had_at_the_same_time_has_one_row() {
    let starts = [70, 20, 20, 21, 20, 20];
    let text = piped(starts.map(|start| Night::at(4).with(start..start + 30, |it| it.cpu = None)));

    assert_eq!(listed(&text), ["a"], "{text}");
    assert!(text.contains("\n5 autoscalers  "), "{text}");
}

#[test]
fn what_began_before_is_old_if_the_status_says_so() {
    let overload = Night::at(MAX).with(0..MINUTES + 1, |it| it.cpu = Some(300));
    let incident = Night::at(9).with(30..60, |it| it.unready = 4);

    for (reason, order) in [
        ("TooManyReplicas", ["b", "a"]),
        ("DesiredWithinRange", ["a", "b"]),
    ] {
        let mut question = overload.question("a");
        question.hpa.status.conditions[2].reason = reason.into();

        let rows = vec![
            PastRow::new(&question, &overload.scrapes()),
            incident.row("b"),
        ];
        let text =
            PastOverview::new(None, SINCE_MS, NOW_MS, rows).text(Screen::PIPE, None, false, &[]);
        assert_eq!(listed(&text), order, "{text}");
    }
}

#[test]
fn pods_that_many_lost_at_the_same_time_have_one_row_unless_more_happened() {
    let hit = |replicas| Night::at(replicas).with(30..60, |it| it.unready = 2);
    let twice = hit(4).with(90..110, |it| it.cpu = None);
    let text = piped([hit(2), twice].into_iter().chain((5..11).map(hit)));

    assert_eq!(listed(&text), ["a", "b"], "{text}");
    assert!(text.contains("\n6 autoscalers  "), "{text}");
    assert!(text.contains("in namespace shop"), "{text}");
}
