//! Draws a bar chart with a title and a linear scale that starts at zero.

use std::fmt;

use flyball_text::screen::bar_chart::BarChart;

/// One series, scaled to the size of the chart.
pub(super) struct Chart<'a> {
    pub title: &'a str,
    pub values: &'a [Option<f64>],
    pub width: usize,
    pub height: usize,
}

impl fmt::Display for Chart<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let top = self.values.iter().flatten().copied().fold(1.0, f64::max);
        let bars = BarChart {
            values: self.values,
            top,
            width: self.width,
            height: self.height,
        };

        writeln!(f, "{}", self.title)?;
        let mut label = Some(format!("{top:.0}"));
        for row in bars.rows() {
            let label = label.take().unwrap_or_default();
            writeln!(f, "{label:>5} │{}", row.trim_end())?;
        }
        writeln!(f, "    0 └{}", "─".repeat(self.width))
    }
}
