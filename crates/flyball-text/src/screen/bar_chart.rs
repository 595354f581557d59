//! Draws a series as bars of block characters. The caller adds labels and axes.

const EIGHTHS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const UNKNOWN: char = '·';

/// Bars that start at zero. A column shows the highest of its values, so no peak is lost.
#[derive(Clone, Copy, Debug)]
pub struct BarChart<'v> {
    /// The values at even intervals; `None` where one is not known.
    pub values: &'v [Option<f64>],
    /// The value of a full bar.
    pub top: f64,
    /// The number of columns.
    pub width: usize,
    /// The number of rows.
    pub height: usize,
}

impl BarChart<'_> {
    /// The rows from the top down.
    pub fn rows(&self) -> Vec<String> {
        let bars: Vec<_> = (0..self.width).map(|column| self.eighths(column)).collect();

        let row = |level: usize| {
            let cells = bars.iter().map(|bar| match bar {
                Some(eighths) => EIGHTHS[eighths.saturating_sub(level * 8).min(8)],
                None if level == 0 => UNKNOWN,
                None => ' ',
            });
            cells.collect()
        };
        (0..self.height).rev().map(row).collect()
    }

    /// The height of a bar in eighths of a row. Only zero has no bar.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_precision_loss,
        reason = "a chart has few rows, and a negative value gets no bar"
    )]
    fn eighths(&self, column: usize) -> Option<usize> {
        let from = column * self.values.len() / self.width;
        let to = (column + 1) * self.values.len() / self.width;
        let values = self.values.get(from..to.max(from + 1))?;
        let highest = values.iter().flatten().copied().reduce(f64::max)?;

        let eighths = (highest / self.top * (self.height * 8) as f64).round() as usize;
        Some(eighths.max(usize::from(highest > 0.0)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peaks_small_values_zeros_and_gaps_can_be_told_apart() {
        let rows = |width, height| {
            let chart = BarChart {
                values: &[Some(0.1), Some(75.0), Some(0.0), None],
                top: 100.0,
                width,
                height,
            };
            chart.rows()
        };

        assert_eq!(rows(4, 2), [" ▄  ", "▁█ ·"]);
        assert_eq!(rows(2, 1), ["▆ "]);
        assert_eq!(rows(8, 1), ["▁▁▆▆  ··"]);
    }
}
