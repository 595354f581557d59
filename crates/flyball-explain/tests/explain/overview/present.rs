//! The table of `explain -A` and `doctor`.

use flyball_explain::doctor::diagnosis::Examination;
use flyball_explain::print::overview::Row;
use flyball_explain::print::scope::Scope;
use flyball_explain::print::summary::{WebRow, row_of_report};
use flyball_explain::print::table::{Listing, Table};
use flyball_explain::report::group::Group;
use flyball_explain::state::State;
use flyball_testkit::Dice;
use flyball_text::screen::Screen;

use super::workload::{CALM, DAY, Workload};
use super::{
    HEIGHT, INCIDENTS, SCREEN, assert_few_rows, assert_first_screen, clusters, listed, names,
};

const OFF: Workload = Workload {
    replicas: 0,
    ..CALM
};
const FIXED: Workload = Workload {
    min: 3,
    max: 3,
    used: 10,
    lint: Some("no-room-to-scale"),
    ..CALM
};
const EMPTY_QUEUE: Workload = Workload {
    queue: Some(0),
    min: 3,
    ..CALM
};
const KILLED: Workload = Workload {
    killed: Some((9, 100)),
    ..CALM
};
const LONG_AT_MAX: Workload = Workload {
    max: 3,
    used: 425,
    ..CALM
};
const THROTTLED: Workload = Workload {
    max: 3,
    used: 1495,
    since: 480,
    ..CALM
};

#[rustfmt::skip]
fn incident(dice: &mut Dice) -> Workload {
    let since = 300 + dice.below(7200) as i64;
    let used = 600 + dice.below(800) as i64;

    *dice.pick(&[
        KILLED,
        THROTTLED,
        Workload { max: 3, used, since, ..CALM },
        Workload { unready: 2, since, ..CALM },
        Workload { used, ..EMPTY_QUEUE },
        Workload { queue: Some(900), since, ..OFF },
        Workload { since: 600, ..OFF },
        Workload { peak: Some(20), since: 300, ..CALM },
    ])
}

/// One in fifty was turned off this evening, and so keeps its row.
#[rustfmt::skip]
fn healthy(index: usize, dice: &mut Dice) -> Workload {
    if index.is_multiple_of(50) {
        return Workload { since: DAY / 8, ..OFF };
    }

    let idle = 5 + dice.below(100) as i64;
    *dice.pick(&[
        CALM,
        OFF,
        FIXED,
        Workload { killed: Some((3, 30 * idle)), killed_pods: 1, last_run: 9 * DAY, ..CALM },
        Workload { starting: 1, since: 5 * idle, ..CALM },
        Workload { applies_replicas: true, ..CALM },
        Workload { min: 3, used: idle, ..CALM },
        Workload { lint: Some("target-above-limit"), ..CALM },
        Workload { killed: Some((4, 3 * DAY)), ..CALM },
        Workload { replicas: 7, peak: Some(8), since: 300, ..CALM },
        Workload { request: 10, used: idle, ..EMPTY_QUEUE },
    ])
}

pub(crate) fn table(
    workloads: impl IntoIterator<Item = Workload>,
    names: &[impl AsRef<str>],
) -> Table {
    let pairs = workloads.into_iter().zip(names);
    let rows = pairs.map(|(one, name)| row_of_report(&one.report(name.as_ref())));
    Table::new(rows.collect(), Some(Scope::default()), Listing::Findings)
}

pub(crate) fn text_of(workload: Workload) -> String {
    table([workload], &["web"]).text(Screen::PIPE)
}

#[test]
fn none_of_200_queue_workers_has_a_row_although_half_of_them_wait_for_io() {
    let mut dice = Dice::new(1, 0);
    let names = names(200, &mut dice);

    let workers = (0..200).map(|index| Workload {
        queue: Some(195 + dice.below(35) as i64),
        used: if index % 2 == 0 { 5 } else { 300 },
        ..CALM
    });
    let text = table(workers, &names).text(Screen::PIPE);
    assert!(listed(&text).is_empty(), "{text}");
}

#[test]
fn three_incidents_are_the_first_rows_and_few_healthy_autoscalers_have_one() {
    for (size, mut dice) in clusters() {
        let names = names(size, &mut dice);
        let faulty = INCIDENTS + size * 3 / 100;
        let old_faults = [LONG_AT_MAX, Workload { unready: 1, ..CALM }];

        let workloads = (0..size).map(|index| match index {
            ..INCIDENTS => incident(&mut dice),
            _ if index < faulty => *dice.pick(&old_faults),
            _ => healthy(index, &mut dice),
        });
        let table = table(workloads, &names);

        assert_first_screen(
            &table.first_screen(Some(HEIGHT), SCREEN),
            &names[..INCIDENTS],
        );

        let piped = table.first_screen(None, Screen::PIPE);
        assert_few_rows(&piped, &names[faulty..]);
        assert!(
            names[..faulty]
                .iter()
                .all(|name| listed(&piped).contains(&&**name)),
            "{piped}"
        );
    }
}

#[test]
fn a_row_has_the_size_and_the_age_of_its_symptom() {
    for (workload, phrase) in [
        (KILLED, "3 of 3 pods OOMKilled (27 restarts)"),
        (THROTTLED, "At maximum  8m "),
        (LONG_AT_MAX, "At maximum  30d "),
        (LONG_AT_MAX, "needs at least 4 replicas; 1.2x target"),
        (Workload { unready: 2, ..CALM }, "  2 of 3 pods not ready\n"),
    ] {
        let text = text_of(workload);
        assert!(text.contains(phrase), "{text}");
    }
}

#[test]
#[rustfmt::skip]
fn a_backlog_and_a_short_wait_for_a_node_rank_below_overloaded_pods() {
    let waiting = Workload { unready: 1, lacks_nodes: true, since: 90, ..CALM };
    let worst_first = [
        Workload { since: 1800, ..waiting },
        Workload { used: 510, since: 600, ..LONG_AT_MAX },
        Workload { queue: Some(3000), since: 600, max: 3, ..CALM },
        waiting,
    ];

    let names = ["d", "c", "b", "a"];
    let text = table(worst_first, &names).text(Screen::PIPE);
    assert_eq!(listed(&text), names, "{text}");
}

#[test]
fn the_web_ui_also_puts_a_harmful_risk_above_an_old_problem() {
    assert!(WebRow::of(&KILLED.report("b")) < WebRow::of(&LONG_AT_MAX.report("a")));
}

#[test]
fn zero_replicas_are_a_problem_unless_they_are_old_and_no_work_waits() {
    for (since, queue, problems) in [
        (DAY + 60, None, 0),
        (DAY + 60, Some(0), 0),
        (DAY + 60, Some(5), 1),
        (DAY - 60, None, 1),
    ] {
        let workload = Workload {
            queue,
            since,
            ..OFF
        };
        let report = workload.report("web");
        let doctor = Examination {
            rows: Some(vec![row_of_report(&report)]),
            ..Examination::default()
        };

        assert_eq!(report.explanation.state, State::Off);
        assert_eq!(doctor.report().problems, problems, "{since} {queue:?}");
        assert_eq!(listed(&text_of(workload)).len(), problems);
    }
}

#[test]
fn a_fixed_size_is_only_routine_without_a_symptom() {
    assert!(text_of(FIXED).contains("Not listed: 1 at risk, with a fixed size"));

    for hurt in [
        Workload { used: 900, ..FIXED },
        Workload {
            killed: KILLED.killed,
            ..FIXED
        },
    ] {
        assert_eq!(listed(&text_of(hurt)), ["web"]);
    }
}

#[test]
fn only_large_swings_are_flapping() {
    for (peak, state) in [(23, State::Fine), (55, State::Flapping)] {
        let workload = Workload {
            replicas: 20,
            peak: Some(peak),
            since: 300,
            ..CALM
        };
        assert_eq!(workload.report("web").explanation.state, state);
    }
}

#[test]
fn idle_pods_above_a_tiny_request_do_not_contradict_an_empty_queue() {
    for request in [1, 10, 50, 100] {
        for (used, group) in [
            (20, Group::Healthy),
            (150, Group::Healthy),
            (200, Group::Risk),
        ] {
            let workload = Workload {
                request,
                used,
                ..EMPTY_QUEUE
            };
            assert_eq!(
                Group::of(&workload.report("web")),
                group,
                "{used}m of {request}m"
            );
        }
    }
}

#[test]
fn rows_of_explanations_have_no_empty_column() {
    let row = Row::new(&THROTTLED.report("web").explanation);
    let text = Table::new(vec![row], None, Listing::Details).text(Screen::PIPE);
    let lines: Vec<_> = text
        .lines()
        .skip_while(|it| !it.contains("STATE"))
        .collect();

    let headings: Vec<_> = lines[0].split_whitespace().collect();
    assert_eq!(headings, ["AUTOSCALER", "STATE", "FINDING"]);
    assert!(lines[1].ends_with("limited by maxReplicas"), "{text}");
}

#[test]
#[rustfmt::skip]
fn one_event_is_one_row_and_a_worse_later_or_different_case_keeps_its_own() {
    let hit = |replicas| Workload { replicas, unready: 1, since: 600 + replicas, ..CALM };
    let others = [
        Workload { unready: 8, ..hit(9) },
        Workload { since: 310, ..hit(3) },
        Workload { max: 4, used: 425, ..hit(4) },
    ];

    let names: Vec<_> = ('a'..='z').map(String::from).collect();
    let text = table(others.into_iter().chain((3..12).map(hit)), &names).text(Screen::PIPE);

    assert_eq!(listed(&text), ["a", "b", "c"], "{text}");
    assert!(text.contains("\n9 autoscalers  Failing  10m "), "{text}");
    assert!(text.contains("(shop/d); on node node-0; in namespace shop"), "{text}");
}

#[test]
#[rustfmt::skip]
fn a_shared_row_has_one_reason_and_is_never_cut() {
    let hit = Workload { replicas: 9, unready: 1, since: 600, ..CALM };
    let others = [
        Workload { unready: 0, crashing: 1, ..hit },
        Workload { killed: Some((9, 100)), ..hit },
    ];
    let workloads = others.into_iter().chain([hit; 6]).chain([THROTTLED; 30].map(|one| Workload { unready: 3, since: 30 * DAY, ..one }));

    let names: Vec<_> = (0..38).map(|number| format!("web-{number}")).collect();
    let text = table(workloads, &names).first_screen(Some(HEIGHT), SCREEN);

    assert!(text.contains(" more; -o wide"), "{text}");
    assert!(text.contains("\n6 autoscalers "), "{text}");
}
