//! A target is far away from what a pod requests.

use std::fmt::Write as _;

use flyball_api::pod::admitted::ResourceBound;

use super::{Check, Quantity, Rule, Severity, Subject, Violation};

pub(super) const RULE: Rule = Rule {
    id: "quantity-unit-suspicious",
    severity: Severity::Warning,
    summary: "A target is far away from what a pod requests",
    reason: "`averageValue: 500` for CPU means 500 cores, not 500 thousandths, and `500m` of memory is half a byte. The \
        workload then stays at its minimum, or goes to its maximum.",
    also: &[],
    bad: "\
spec:
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: AverageValue, averageValue: '500'}}
",
    good: "\
spec:
  metrics:
  - type: Resource
    resource: {name: cpu, target: {type: AverageValue, averageValue: 500m}}
",
    check: Check::Autoscaler(check),
};

/// A target that many times larger or smaller than the request was probably meant in another unit.
const FACTOR: i64 = 50;
/// What a pod plausibly uses, in thousandths of a core and of a byte.
const CPU: std::ops::Range<i64> = 1..200_000;
const MEMORY: std::ops::Range<i64> = 1_000_000_000..i64::MAX;

fn check<'r>(subject: &Subject<'r>) -> Vec<Violation<'r>> {
    let found = subject.metrics().filter_map(|metric| {
        let resource = metric.resource()?;
        let target = metric.target.average_value.as_ref()?;

        let request = subject
            .target
            .as_ref()
            .and_then(|it| match metric.container() {
                None => it.pod().total(ResourceBound::Request, resource),
                container => it.pod().request(resource, container),
            });
        let request = request.unwrap_or(0);

        let value = target.milli_value();
        let plausible = match (resource, request) {
            ("cpu", 0) => CPU,
            ("memory", 0) => MEMORY,
            (_, 0) => return None,
            // A pod may use much less than it requests, but hardly a thousandth of it.
            _ => request / FACTOR / FACTOR..request.saturating_mul(FACTOR),
        };

        let unit = if resource == "cpu" { "cores" } else { "bytes" };
        let amount = value as f64 / 1000.0;
        let mut text =
            format!("{resource} has a target of {target}, which means {amount} {unit} per pod");
        if request > 0 {
            let format = target.format();
            let request = Quantity::from_milli(request, format);
            let _ = write!(text, ", but a pod requests {request}");
        }

        let help = match (resource, value > request) {
            ("cpu", true) => format!("write {}m if thousandths of a core are meant", value / 1000),
            _ => "write the unit: m for thousandths of a core, Mi or Gi for memory".to_owned(),
        };
        let found = Violation::new(metric.target_field("averageValue"), text).help(help);
        (!plausible.contains(&value)).then_some(found)
    });
    found.collect()
}
