//! Mixes incidents into the routine of a large cluster, and looks at the first screen: now, and for a night.

#![expect(clippy::unwrap_used, reason = "a test that can't continue fails")]
#![expect(clippy::print_stdout, reason = "it prints its seeds and results")]

mod directions;
mod night;
mod past;
mod present;
mod size;
mod workload;

use flyball_testkit::{Dice, cases};
use flyball_text::screen::Screen;

const SEED: u64 = 1;
const SCREEN: Screen = Screen::terminal(80);
/// Of 24 lines, the prompt takes one.
const HEIGHT: usize = 23;
const INCIDENTS: usize = 3;

/// The size of each cluster that is tried, with its dice.
fn clusters() -> impl Iterator<Item = (usize, Dice)> {
    let small = (1..=cases(10)).map(|number| (100, number));
    small.chain([(1000, 0)]).map(|(size, number)| {
        println!("seed {SEED}, cluster {number}");
        (size, Dice::new(SEED, number))
    })
}

/// Returns different names, whose alphabetical order says nothing.
fn names(size: usize, dice: &mut Dice) -> Vec<String> {
    (0..size)
        .map(|index| format!("app-{}-{index}", dice.below(1000)))
        .collect()
}

/// The names of the autoscalers that have a row.
fn listed(text: &str) -> Vec<&str> {
    let rows = text.lines().filter_map(|line| line.strip_prefix("shop/"));
    rows.filter_map(|row| row.split(' ').next()).collect()
}

#[track_caller]
fn assert_first_screen(text: &str, incidents: &[String]) {
    assert!(SCREEN.height(text) <= HEIGHT, "{text}");

    let listed = listed(text);
    let first = &listed[..incidents.len().min(listed.len())];
    assert!(
        incidents.iter().all(|name| first.contains(&&**name)),
        "{incidents:?}\n{text}"
    );
}

#[track_caller]
fn assert_few_rows(text: &str, healthy: &[String]) {
    let listed = listed(text);
    let own = healthy
        .iter()
        .filter(|name| listed.contains(&name.as_str()));
    let shared = text
        .lines()
        .filter_map(|line| line.split_once(" autoscalers  ")?.0.parse::<usize>().ok());
    let rows = own.count() + shared.sum::<usize>();

    println!(
        "{rows} of {} healthy autoscalers have or share a row",
        healthy.len()
    );
    assert!(rows <= healthy.len() / 20, "{text}");
}
