//! Prints the points of a sweep: one row each, or, with two axes, a table of one result.

pub mod brief;

use flyball_sim::figures::Figures;
use flyball_sim::number::float;
use flyball_text::screen::Screen;
use flyball_text::words;
use serde_json::{Map, Value, json};

use crate::part::Part;
use crate::sweep::{self, Axis, Point};

/// A result of a sweep: its name, and how to read it.
pub type Figure = (&'static str, fn(&Figures) -> f64);

/// The results of a point, with their names in reports. For all but the last, lower is better.
pub const FIGURES: [Figure; 8] = [
    ("seconds_above_target", |figures| {
        float(figures.seconds_above_target)
    }),
    ("peak_percent", |figures| {
        (figures.peak_percent * 10.0).round() / 10.0
    }),
    ("pod_seconds", |figures| float(figures.pod_seconds)),
    ("unserved_core_seconds", |figures| {
        float(figures.unserved_milli) / 1000.0
    }),
    ("scaling_actions", |figures| float(figures.actions)),
    ("flaps", |figures| float(figures.flaps)),
    ("reaction_seconds", |figures| {
        f64::from(figures.reaction_seconds)
    }),
    ("max_replicas", |figures| f64::from(figures.replicas_max)),
];

/// The format of a sweep's output: a head, then a row for each point with its values and results.
/// Rows can be written as soon as they are computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rows {
    /// Lines of JSON with the results of all autoscalers. The first line has the fields of the
    /// sweep and the number of the part.
    Json(Part),
    /// CSV, with the results of the first autoscaler.
    Csv,
    /// Aligned columns, with the results of the first autoscaler.
    Columns,
}

impl Rows {
    /// The results that a row has. In a terminal, those are the first ones that fit.
    pub fn shown(self, axes: &[Axis], screen: Screen) -> &'static [Figure] {
        let mut shown: &[Figure] = &FIGURES;
        let Some(columns) = screen.columns.filter(|_| self == Self::Columns) else {
            return shown;
        };

        while shown.len() > 1 && self.head_with(axes, shown).trim_end().chars().count() > columns {
            shown = &shown[..shown.len() - 1];
        }
        shown
    }

    /// The text above the rows. A table has only the results `shown`. JSON always has all.
    pub fn head_with(self, axes: &[Axis], shown: &[Figure]) -> String {
        let names = |name: fn(&str) -> String| -> Vec<String> {
            let swept = axes.iter().map(|axis| name(&axis.path));
            swept
                .chain(shown.iter().map(|(figure, _)| name(figure)))
                .collect()
        };

        match self {
            Self::Json(part) => {
                let paths: Vec<_> = axes.iter().map(|axis| &axis.path).collect();
                let rows = sweep::points(axes, part).len();
                format!(
                    "{{\"flyball\":\"sweep\",\"schema\":1,{},\"paths\":{}}}\n",
                    part.written(Some(rows)),
                    json!(paths)
                )
            }
            Self::Csv => names(ToOwned::to_owned).join(",") + "\n",
            Self::Columns => columns(
                axes,
                widths(shown),
                &names(|name| short(name).replace('_', " ")),
            ),
        }
    }

    /// The row of a point below [`Self::head_with`].
    pub fn row_with(self, axes: &[Axis], point: &Point, shown: &[Figure]) -> String {
        if let Self::Json(_) = self {
            let named = |figures| {
                FIGURES
                    .iter()
                    .map(|(name, of)| ((*name).to_owned(), json!(of(figures))))
                    .collect::<Map<_, _>>()
            };
            let figures: Vec<_> = point.figures.iter().map(named).collect();
            return json!({"values": point.values, "figures": figures}).to_string() + "\n";
        }
        let figures = point.figures.first().cloned().unwrap_or_default();
        let values = point.values.iter().map(plain);
        let cells: Vec<String> = values
            .chain(shown.iter().map(|(_, of)| of(&figures).to_string()))
            .collect();
        if self == Self::Csv {
            cells.join(",") + "\n"
        } else {
            columns(axes, widths(shown), &cells)
        }
    }
}

fn widths(shown: &[Figure]) -> impl Iterator<Item = usize> {
    shown.iter().map(|(name, _)| name.len())
}

/// Aligned cells. The width of a column depends on its name and the values of the axis.
fn columns(
    axes: &[Axis],
    result_widths: impl IntoIterator<Item = usize>,
    cells: &[String],
) -> String {
    let swept = axes.iter().map(|axis| {
        let values = axis.values.iter().map(|value| plain(value).chars().count());
        values
            .chain([short(&axis.path).chars().count()])
            .max()
            .unwrap_or(0)
    });
    let widths = swept.chain(result_widths);
    words::row(cells, &widths.collect::<Vec<_>>(), 0) + "\n"
}

/// One result for all combinations of two axes: the first is shown downwards, the second to the
/// right. The lowest value is marked.
pub fn map(axes: &[Axis; 2], points: &[Point], figure: &Figure) -> String {
    let [down, right] = axes;
    let value = |point: &Point| point.figures.first().map_or(f64::NAN, figure.1);
    let lowest = points.iter().map(value).fold(f64::INFINITY, f64::min);

    let head = std::iter::once(String::new())
        .chain(right.values.iter().map(plain))
        .collect();
    let mut rows: Vec<Vec<String>> = vec![head];
    for (index, name) in down.values.iter().enumerate() {
        let cells = points
            .iter()
            .filter(|point| point.index / right.values.len() == index)
            .map(|point| {
                let value = value(point);
                let mark = if value <= lowest { "*" } else { "" };
                format!("{mark}{value}")
            });
        rows.push(std::iter::once(plain(name)).chain(cells).collect());
    }

    let down = short(&down.path);
    let right = short(&right.path);
    format!(
        "{} by {down} (down) and {right} (to the right); * is the lowest\n{}",
        figure.0.replace('_', " "),
        aligned(&rows)
    )
}

/// The last two names of a path. Where those would make a table too wide, it is the name that `--sweep` takes for it.
fn short(path: &str) -> &str {
    const NAMES: [(&str, &str); 4] = [
        ("scaleUp.stabilizationWindowSeconds", "up-window"),
        ("scaleDown.stabilizationWindowSeconds", "down-window"),
        ("target.averageUtilization", "target"),
        ("target.averageValue", "target"),
    ];
    if let Some((_, name)) = NAMES.iter().find(|(end, _)| path.ends_with(end)) {
        return name;
    }

    let mut dots = path.rmatch_indices('.');
    dots.nth(1).map_or(path, |(at, _)| &path[at + 1..])
}

fn plain(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), ToOwned::to_owned)
}

fn aligned(rows: &[Vec<String>]) -> String {
    let widths = words::widths(rows);
    let line = |row: &Vec<String>| words::row(row, &widths, 0) + "\n";
    rows.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn axis(path: &str, values: &Value) -> Axis {
        Axis {
            path: path.to_owned(),
            values: values.as_array().cloned().unwrap(),
        }
    }

    #[test]
    fn only_a_terminal_leaves_out_the_results_that_do_not_fit() {
        let axes = [axis(
            "hpa.spec.behavior.scaleDown.stabilizationWindowSeconds",
            &json!([0]),
        )];
        let head = |rows: Rows, screen| rows.head_with(&axes, rows.shown(&axes, screen));

        assert_eq!(
            head(Rows::Columns, Screen::terminal(80)),
            "down-window  seconds above target  peak percent  pod seconds\n"
        );
        assert!(head(Rows::Columns, Screen::PIPE).ends_with("max replicas\n"));
        assert!(head(Rows::Csv, Screen::terminal(80)).ends_with("max_replicas\n"));
    }

    #[test]
    fn a_table_of_two_axes_marks_the_lowest_value() {
        let axes = [
            axis("controller.tolerance", &json!([0, 0.1])),
            axis("hpa.spec.maxReplicas", &json!([5, 10])),
        ];
        let figures = |pod_seconds| {
            vec![Figures {
                pod_seconds,
                ..Figures::default()
            }]
        };
        let costs = [40, 10, 20, 30].into_iter().enumerate();
        let points: Vec<Point> = costs
            .map(|(index, cost)| Point {
                index,
                values: Vec::new(),
                figures: figures(cost),
            })
            .collect();
        let expected = concat!(
            "pod seconds by controller.tolerance (down) and spec.maxReplicas (to the right); * is the lowest\n",
            "      5   10\n",
            "  0  40  *10\n",
            "0.1  20   30\n",
        );
        assert_eq!(map(&axes, &points, &FIGURES[2]), expected);
    }
}
