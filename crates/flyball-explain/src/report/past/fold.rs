//! Chooses which stretches share a line, so that any length of time fits on a screen.

use std::collections::BTreeSet;
use std::ops::Range;

use super::concern::Episode;
use super::stretch::Stretch;

/// **Bound:** with the first lines, the chart and the notes, that makes about 30.
pub(super) const LINES_MAX: usize = 18;

/// Returns the positions of the stretches of each line. `episodes` has the weightiest first.
pub(super) fn lines(stretches: &[Stretch], episodes: &[Episode]) -> Vec<Range<usize>> {
    let mut cuts = BTreeSet::from([0, stretches.len()]);

    // The worst episode of each concern comes first, so that a frequent concern can't hide the others.
    let mut seen = BTreeSet::new();
    let worst = episodes.iter().filter(|one| seen.insert(one.concern));
    for episode in worst.chain(episodes) {
        if cuts.len() < LINES_MAX {
            cuts.extend([episode.stretches.start, episode.stretches.end]);
        }
    }

    // The remaining lines go where the replica count moves most.
    while cuts.len() <= LINES_MAX {
        let movement = |line: &Range<usize>| movement(&stretches[line.clone()]);
        let widest = between(&cuts).into_iter().max_by_key(movement);
        let Some(line) = widest.filter(|line| movement(line) > 0) else {
            break;
        };
        cuts.insert(line.start + middle(&stretches[line]));
    }
    between(&cuts)
}

fn between(cuts: &BTreeSet<usize>) -> Vec<Range<usize>> {
    let pairs = cuts.iter().zip(cuts.iter().skip(1));
    pairs.map(|(start, end)| *start..*end).collect()
}

/// Returns the lowest and the highest replica count.
pub(super) fn extremes(stretches: &[Stretch]) -> Option<(i32, i32)> {
    let counts = stretches.iter().filter_map(|stretch| stretch.counts);
    let counts = counts.flat_map(<[i32; 2]>::from);
    counts.clone().min().zip(counts.max())
}

/// Returns their time multiplied by the range of their replica counts, or 0 if they can't be divided.
fn movement(stretches: &[Stretch]) -> i64 {
    match (stretches, extremes(stretches)) {
        ([first, .., last], Some((low, high))) => {
            (last.until_ms - first.since_ms).saturating_mul((high - low).into())
        }
        _ => 0,
    }
}

/// Returns the position that divides the time of two or more stretches in half.
fn middle(stretches: &[Stretch]) -> usize {
    let last = stretches.len() - 1;
    let middle_ms = i64::midpoint(stretches[0].since_ms, stretches[last].until_ms);
    let position = stretches.partition_point(|stretch| stretch.until_ms <= middle_ms);
    position.clamp(1, last)
}
