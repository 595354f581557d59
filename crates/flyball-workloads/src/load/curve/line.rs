//! Points in time, joined by lines or steps.

use super::{Nano, cut};

/// Before the first point the value is that of the first point, after the last point that of the
/// last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    /// Sorted by time; at least one.
    pub points: Vec<Point>,
    pub shape: Shape,
    /// The time after which the curve is repeated.
    pub repeat_ms: Option<i64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Point {
    pub at_ms: i64,
    pub value: Nano,
}

/// How the curve continues from one point to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// On a straight line.
    Linear,
    /// The value of a point applies until the next point.
    Step,
}

impl Line {
    /// If two points have the same time, the later one in the list applies.
    pub(super) fn at(&self, at_ms: i64) -> Nano {
        let at_ms = self
            .repeat_ms
            .map_or(at_ms, |repeat| at_ms.rem_euclid(repeat));
        let next = self.points.partition_point(|point| point.at_ms <= at_ms);
        let Some(before) = next.checked_sub(1).map(|index| self.points[index]) else {
            return self.points.first().map_or(0, |point| point.value);
        };
        match self.points.get(next) {
            Some(after) if self.shape == Shape::Linear => between(before, *after, at_ms),
            _ => before.value,
        }
    }
}

fn between(before: Point, after: Point, at_ms: i64) -> Nano {
    let gone = Nano::from(at_ms - before.at_ms);
    let span = Nano::from(after.at_ms - before.at_ms);
    cut(before.value + (after.value - before.value) * gone / span)
}
