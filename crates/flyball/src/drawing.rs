//! Draws a run as an SVG file: utilization and target at the top, pods below. All numbers come from the report.

use flyball_scenario::output::report::{AutoscalerReport, Report};
use flyball_scenario::output::text::clock;
use plotters::prelude::*;

/// The width of the picture, and the height for each autoscaler.
const SIZE: (u32, u32) = (1000, 560);

/// Colours that colour-blind people can distinguish, too (Okabe and Ito).
const LOAD: RGBColor = RGBColor(0, 114, 178);
const TARGET: RGBColor = RGBColor(213, 94, 0);
const READY: RGBColor = RGBColor(0, 158, 115);
const EXISTING: RGBColor = RGBColor(204, 121, 167);

/// All of them, for any number of lines.
pub(crate) const COLOURS: [RGBColor; 4] = [LOAD, TARGET, READY, EXISTING];

/// The picture of a run.
pub(crate) fn svg(report: &Report) -> crate::Result<String> {
    let mut picture = String::new();
    let count = report.autoscalers.len().max(1);
    {
        let area = SVGBackend::with_string(&mut picture, (SIZE.0, SIZE.1 * count as u32))
            .into_drawing_area();
        area.fill(&WHITE).map_err(failed)?;

        let areas = area.split_evenly((count, 1));
        for (area, autoscaler) in areas.iter().zip(&report.autoscalers) {
            let percents = autoscaler.utilization_percent.iter();
            let utilization = series(report, percents.map(|percent| percent.unwrap_or(0.0)));
            let target = autoscaler
                .target_percent
                .map(|target| vec![(0, target), (report.seconds, target)]);
            let lines = [
                ("utilization, percent", LOAD, utilization),
                ("target", TARGET, target.unwrap_or_default()),
            ];

            let (above, below) = area.split_vertically(SIZE.1 / 2);
            draw(&above, report, &autoscaler.name, &lines)?;
            draw(&below, report, "pods", &pods(report, autoscaler))?;
        }

        area.present().map_err(failed)?;
    }
    Ok(picture)
}

type Line = (&'static str, RGBColor, Vec<(i32, f64)>);

fn series(report: &Report, values: impl Iterator<Item = f64>) -> Vec<(i32, f64)> {
    (0..)
        .step_by(report.step_seconds as usize)
        .zip(values)
        .collect()
}

/// The replicas as a step function.
fn pods(report: &Report, autoscaler: &AutoscalerReport) -> [Line; 2] {
    let spans = &report.workloads[autoscaler.workload].pods;
    let ends = spans
        .iter()
        .skip(1)
        .map(|span| span.at)
        .chain([report.seconds]);
    let mut ready = Vec::new();
    let mut existing = Vec::new();
    for (span, end) in spans.iter().zip(ends) {
        ready.extend([
            (span.at, f64::from(span.pods.ready)),
            (end, f64::from(span.pods.ready)),
        ]);
        existing.extend([
            (span.at, f64::from(span.pods.existing)),
            (end, f64::from(span.pods.existing)),
        ]);
    }
    [
        ("there are", EXISTING, existing),
        ("take load", READY, ready),
    ]
}

fn draw(
    area: &DrawingArea<SVGBackend<'_>, plotters::coord::Shift>,
    report: &Report,
    title: &str,
    lines: &[Line],
) -> crate::Result<()> {
    let values = lines
        .iter()
        .flat_map(|(_, _, points)| points.iter().map(|(_, value)| *value));
    let top = values.fold(1.0, f64::max) * 1.1;
    let mut chart = ChartBuilder::on(area)
        .caption(title, ("sans-serif", 16))
        .margin(10)
        .x_label_area_size(24)
        .y_label_area_size(44)
        .build_cartesian_2d(0..report.seconds, 0.0..top)
        .map_err(failed)?;

    chart
        .configure_mesh()
        .light_line_style(WHITE)
        .x_label_formatter(&|second| clock(*second).to_string())
        .draw()
        .map_err(failed)?;

    for (name, colour, points) in lines {
        let line = LineSeries::new(points.iter().copied(), colour.stroke_width(2));
        let colour = *colour;
        chart
            .draw_series(line)
            .map_err(failed)?
            .label(*name)
            .legend(move |(x, y)| PathElement::new([(x, y), (x + 16, y)], colour.stroke_width(2)));
    }

    chart
        .configure_series_labels()
        .background_style(WHITE)
        .border_style(BLACK.mix(0.2))
        .draw()
        .map_err(failed)
}

/// The library's errors borrow from the picture, so they are turned into text.
pub(crate) fn failed(error: impl std::fmt::Display) -> crate::CommandError {
    crate::exit::Unexpected(format!("the picture cannot be drawn: {error}")).into()
}
