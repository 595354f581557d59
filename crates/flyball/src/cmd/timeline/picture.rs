//! The number of replicas over time as an SVG file.

use std::collections::BTreeMap;

use flyball_api::time::Time;
use flyball_trace::record::DecisionRecord;
use plotters::prelude::*;

use crate::drawing::{COLOURS, failed};
use crate::exit::UsageError;
use crate::output;

const SIZE: (u32, u32) = (1000, 400);
/// **Bound:** bytes of all names and points; some 500,000 changes of size.
const BYTES_MAX: usize = 16 << 20;
/// About what a line needs in memory and in the picture, apart from its name and points.
const LINE_BYTES: usize = 1024;

/// The time in milliseconds, and the replicas.
type Point = (i64, i32);
/// The replicas of a point that is not drawn.
const UNKNOWN: i32 = -1;

/// A line for each autoscaler.
#[derive(Default)]
pub(super) struct Picture {
    lines: BTreeMap<String, Vec<Point>>,
    bytes: usize,
}

impl Picture {
    /// Takes the next decision.
    pub(super) fn add(&mut self, record: &DecisionRecord) -> Result<(), UsageError> {
        let (Some(from), Some(to)) = (record.from, record.to) else {
            return Ok(());
        };

        let autoscaler = &record.autoscaler;
        let name = format!("{}/{}", autoscaler.namespace, autoscaler.name);
        self.add_point(&name, record.at_ms, Some(from))?;
        self.add_point(&name, record.at_ms, Some(to))
    }

    /// Takes the next replica count of an autoscaler. An unknown one interrupts its line. Only the corners of a line are kept.
    pub(super) fn add_point(
        &mut self,
        name: &str,
        at_ms: i64,
        replicas: Option<i32>,
    ) -> Result<(), UsageError> {
        let line = self.lines.entry(output::harmless(name));
        let points = line.or_insert_with_key(|name| {
            self.bytes += LINE_BYTES + name.len();
            Vec::new()
        });

        let size = replicas.unwrap_or(UNKNOWN);
        match &mut points[..] {
            [.., before, last] if before.1 == size && last.1 == size => last.0 = at_ms,
            _ => {
                points.push((at_ms, size));
                self.bytes += size_of::<Point>();
            }
        }

        if self.bytes > BYTES_MAX {
            let text = "too many decisions for one picture: name an autoscaler, or a later time with --since";
            return Err(UsageError(text.to_owned()));
        }
        Ok(())
    }

    pub(super) fn svg(self) -> crate::Result<String> {
        let points = || self.lines.values().flatten();
        let begin = points().map(|(at_ms, _)| *at_ms).min().unwrap_or(0);
        let end = points().map(|(at_ms, _)| *at_ms).max().unwrap_or(0);
        let top = points().map(|(_, size)| *size).max().unwrap_or(1);
        let times = begin..end.max(begin.saturating_add(1));
        let sizes = 0..top.saturating_add(1);

        let mut picture = String::new();
        {
            let area = SVGBackend::with_string(&mut picture, SIZE).into_drawing_area();
            area.fill(&WHITE).map_err(failed)?;
            let mut chart = ChartBuilder::on(&area)
                .caption("replicas", ("sans-serif", 16))
                .margin(10)
                .x_label_area_size(24)
                .y_label_area_size(44)
                .build_cartesian_2d(times, sizes)
                .map_err(failed)?;

            let clock = |at_ms: &i64| {
                let text = Time::from_millis(*at_ms).to_string();
                text.get(11..16).unwrap_or_default().to_owned()
            };
            chart
                .configure_mesh()
                .light_line_style(WHITE)
                .x_label_formatter(&clock)
                .draw()
                .map_err(failed)?;

            let colours = COLOURS.iter().cycle().copied();
            for ((name, points), colour) in self.lines.into_iter().zip(colours) {
                let parts = points.split(|(_, size)| *size == UNKNOWN);
                let parts = parts.filter(|part| !part.is_empty());
                let line = parts.map(|part| PathElement::new(part, colour.stroke_width(2)));
                chart
                    .draw_series(line)
                    .map_err(failed)?
                    .label(name)
                    .legend(move |(x, y)| {
                        PathElement::new([(x, y), (x + 16, y)], colour.stroke_width(2))
                    });
            }

            chart
                .configure_series_labels()
                .background_style(WHITE)
                .border_style(BLACK.mix(0.2))
                .draw()
                .map_err(failed)?;
            area.present().map_err(failed)?;
        }
        Ok(picture)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::timeline::runs::tests::record;

    #[test]
    fn a_picture_has_only_the_corners_of_lines_and_a_limit() {
        let mut picture = Picture::default();
        for (second, size) in [(0, 1), (1, 1), (2, 1), (3, 2), (4, 2)] {
            picture.add(&record(second, "a", size)).unwrap();
        }
        let corners = [(0, 1), (2000, 1), (3000, 2), (4000, 2)];
        assert_eq!(picture.lines["default/a"], corners);
        let mut long = record(5, "b", 1);
        long.autoscaler.name = "x".repeat(BYTES_MAX);
        assert!(picture.add(&long).is_err());
    }
}
