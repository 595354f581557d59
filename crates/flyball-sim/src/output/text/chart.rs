//! Draws a bar chart with a title, a scale and a horizontal line.

use std::fmt;

use flyball_api::internal::BarChart;

/// One series, scaled to the size of the chart.
pub(super) struct Chart<'a> {
    pub title: &'a str,
    pub values: &'a [Option<f64>],
    /// The value at which to draw a line.
    pub line: Option<f64>,
    pub width: usize,
    pub height: u8,
}

impl fmt::Display for Chart<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let known = self.values.iter().flatten().copied();
        let top = known.chain(self.line).fold(1.0, f64::max);
        let step = top / f64::from(self.height);
        let bars = BarChart {
            values: self.values,
            top,
            width: self.width,
            height: self.height.into(),
        };

        // A line in the top row takes the place of the highest value on the scale.
        if self
            .line
            .is_some_and(|line| (top - step..top).contains(&line))
        {
            writeln!(f, "{}; highest {top:.0}", self.title)?;
        } else {
            writeln!(f, "{}", self.title)?;
        }

        for (level, row) in (0..self.height).rev().zip(bars.rows()) {
            let floor = step * f64::from(level);
            let line = self
                .line
                .filter(|line| (floor..floor + step).contains(line));

            match line {
                Some(line) => writeln!(f, "{line:>5.0} │{}", row.replace(' ', "╌"))?,
                None if level + 1 == self.height => writeln!(f, "{top:>5.0} │{}", row.trim_end())?,
                None => writeln!(f, "      │{}", row.trim_end())?,
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_column_shows_its_largest_value_and_the_line_is_drawn_where_it_is_empty() {
        let values = [0.0, 60.0, 120.0, 30.0, 0.0, 0.0].map(Some);
        let chart = Chart {
            title: "load",
            values: &values,
            line: Some(80.0),
            width: 3,
            height: 6,
        };
        let expected = concat!(
            "load\n",
            "  120 │ █\n",
            "   80 │╌█╌\n",
            "      │ █\n",
            "      │██\n",
            "      │██\n",
            "      │██\n",
        );
        assert_eq!(chart.to_string(), expected);

        let low = Chart { height: 1, ..chart };
        assert_eq!(low.to_string(), "load; highest 120\n   80 │▄█╌\n");
    }
}
