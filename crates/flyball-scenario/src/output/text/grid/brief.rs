//! The short table of a sweep: overload, cost and scaling actions, as a single run reports them.

use std::ops::Range;

use flyball_api::InputError;
use flyball_sim::figures::capacity::{Basis, Capacity, Line, overload_words};
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::usage::mean::mean_usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::run::Replay;
use flyball_sim::timing::{has_means, needs_timings, timings_note};
use flyball_sim::world::World;
use flyball_text::screen::Screen;

use super::{columns, plain, short};
use crate::output::text::amount;
use crate::sweep::{Sweep, SweepError};

/// The headings of the results. Each is as wide as its column.
const RESULTS: [&str; 2] = ["                overload", "pod-hours"];

/// The further headings of a sweep that changes requests.
const REQUESTED: [&str; 2] = ["core-hours", "GiB-hours"];

/// Parts of the paths that change at which load an autoscaler settles.
const OF_TARGET: [&str; 3] = [".target", ".triggers[", ".tolerance"];

/// What the results of a sweep are, if it compares periods.
pub fn note_on_timing(sweep: &Sweep<'_>) -> Option<String> {
    let note = if needs_timings(&sweep.base) {
        timings_note()
    } else {
        "each result is from one run, so a single jump of the load may fall on a sync by luck"
            .to_owned()
    };
    sweep.compares_periods().then_some(note)
}

/// The short table of a sweep, for one autoscaler.
#[derive(Debug)]
pub struct SweepTable<'s> {
    sweep: &'s Sweep<'s>,
    autoscaler: usize,
    yardstick: Yardstick,
    /// The capacity of all rows, if they have other targets or tolerances, and no request or limit gives it. A load can then stay
    /// just above it, so the time alone says little.
    shared_line: Option<Line>,
    /// Whether there is room for the scaling actions.
    has_actions: bool,
}

impl<'s> SweepTable<'s> {
    /// The table for the autoscaler with this index.
    ///
    /// # Errors
    /// Those of [`Capacity::of`].
    pub fn new(
        sweep: &'s Sweep<'s>,
        autoscaler: usize,
        yardstick: Yardstick,
    ) -> Result<Self, InputError> {
        let has_autoscaler = autoscaler < sweep.base.autoscalers.len();
        let capacity = has_autoscaler.then(|| Capacity::of(&sweep.base, autoscaler, &yardstick));
        let line = capacity.transpose()?.and_then(|it| it.main().cloned());

        let moves_target = sweep
            .axes
            .iter()
            .any(|axis| OF_TARGET.iter().any(|part| axis.path.contains(part)));
        Ok(Self {
            sweep,
            autoscaler,
            yardstick,
            shared_line: line
                .filter(|it| moves_target && !it.is_queue)
                .filter(|it| matches!(it.basis, Basis::Target | Basis::Given)),
            has_actions: true,
        })
    }

    /// Leaves out the scaling actions if the rows are too wide for a terminal.
    #[must_use]
    pub fn fitted(self, screen: Screen) -> Self {
        let width = self.head().trim_end().chars().count();
        Self {
            has_actions: screen.columns.is_none_or(|columns| width <= columns),
            ..self
        }
    }

    /// What overload is, if the rows don't show that.
    pub fn legend(&self) -> Option<String> {
        let line = self
            .shared_line
            .as_ref()
            .filter(|it| it.basis == Basis::Target)?;
        Some(format!(
            "in all rows, overload is {}; --capacity says what a pod can serve",
            line.describe()
        ))
    }

    /// The line with the headings.
    pub fn head(&self) -> String {
        let swept = self.sweep.axes.iter().map(|axis| short(&axis.path));
        self.line(swept.chain(self.headings()).map(str::to_owned))
    }

    /// Runs these points, and returns a line for each.
    ///
    /// # Errors
    /// The scenario is invalid with one of the values.
    pub fn rows(&self, points: Range<usize>) -> Result<String, SweepError> {
        let rows = self.sweep.map(points, |_, values, world| {
            let results = self
                .results(world)
                .unwrap_or_else(|| self.headings().map(|_| "unknown".to_owned()).collect());
            self.line(values.iter().map(plain).chain(results))
        })?;
        Ok(rows.concat())
    }

    fn changes_requests(&self) -> bool {
        self.sweep
            .axes
            .iter()
            .any(|axis| axis.path.contains(".resources"))
    }

    fn headings<'h>(&self) -> impl Iterator<Item = &'h str> {
        let requested = REQUESTED.into_iter().filter(|_| self.changes_requests());
        let excess = self.shared_line.as_ref().map(|_| "excess load");
        let actions = self.has_actions.then_some("scaling actions");
        RESULTS
            .into_iter()
            .chain(actions)
            .chain(excess)
            .chain(requested)
    }

    fn results(&self, world: &World) -> Option<Vec<String>> {
        world.autoscalers.get(self.autoscaler)?;
        let capacity = Capacity::of(world, self.autoscaler, &self.yardstick).ok()?;
        let usage = if self.sweep.compares_periods() || has_means(world) {
            mean_usage(world, self.autoscaler, &capacity)
        } else {
            Replay::of(world, self.autoscaler, &[]).usage(world, &capacity, 0..world.end + 1)
        };

        let overload = match (&usage.line, usage.seconds_before_settling()) {
            (None, _) => "unknown".to_owned(),
            (Some(_), Some(seconds)) => format!("{seconds} s, then tolerated"),
            (Some(line), None) => {
                format!("{} s {}", usage.overload_duration(), overload_words(line))
            }
        };
        let is_about_queue =
            usage.overload_seconds == 0 || usage.line.as_ref().is_some_and(|it| it.is_queue);
        let waits = usage.waits.filter(|_| is_about_queue);

        let mut cells = vec![
            waits.map_or(overload, |it| it.late_in_brief()),
            amount(usage.pod_hours()),
        ];

        if self.has_actions {
            cells.push(usage.changes.to_string());
        }
        if self.shared_line.is_some() {
            cells.push(format!("{}%", amount(usage.overload_percent)));
        }
        if self.changes_requests() {
            let [size, today] =
                [world, &self.sweep.base].map(|it| PodSize::of_target(it, self.autoscaler));
            let requested = size.requested(usage.pod_hours(), today);
            cells.extend([requested.core_hours, requested.gib_hours].map(amount));
        }
        Some(cells)
    }

    fn line(&self, cells: impl Iterator<Item = String>) -> String {
        columns(
            self.sweep.axes,
            self.headings().map(str::len),
            &cells.collect::<Vec<_>>(),
        )
    }
}
