//! The text that is printed for real decisions. The expected text is in `printers.txt`.

use std::fmt::Write as _;
use std::path::PathBuf;

use flyball_core::failure::ScaleProblem;
use flyball_core::outcome::WriteResult;
use flyball_trace::record::{Aim, DecisionRecord};
use flyball_trace::step::{Compared, Step};
use flyball_trace::{convert, text};

use crate::sample::{Answer, Sync, every_step, measured, two_metrics};

fn with(mut sync: Sync, change: impl FnOnce(&mut Sync)) -> DecisionRecord {
    change(&mut sync);
    sync.record()
}

fn decisions() -> Vec<(&'static str, DecisionRecord)> {
    let same = |_: &mut Sync| {};
    let full = measured(4, &[960; 4]);
    let unwritten = with(full, |s| {
        s.write = WriteResult::Failed("the server is not there".into());
    });
    vec![
        ("growth", with(measured(4, &[960; 4]), same)),
        ("growth, cut", with(measured(4, &[4000; 4]), same)),
        ("within the tolerance", with(measured(4, &[840; 4]), same)),
        (
            "within the tolerance with missing pods",
            with(measured(5, &[1000, 1000, 1000, 1000, -1]), same),
        ),
        ("a window", with(measured(4, &[400; 4]), same)),
        ("at the maximum", with(measured(10, &[960; 10]), same)),
        ("above the maximum", with(measured(12, &[]), same)),
        ("paused", with(measured(0, &[]), same)),
        (
            "no metrics",
            with(measured(4, &[]), |s| s.answer = Answer::Unavailable),
        ),
        (
            "no selector",
            with(measured(4, &[]), |s| s.answer = Answer::Unselectable),
        ),
        (
            "no scale",
            with(measured(4, &[]), |s| {
                s.replicas = Err(ScaleProblem::Unreadable(
                    "deployments.apps \"web\" not found".into(),
                ));
            }),
        ),
        ("not written", unwritten),
        (
            "elsewhere",
            with(measured(4, &[960; 4]), |s| {
                s.policy.target.namespace = "shop".into();
            }),
        ),
    ]
}

/// Compares with `printers.txt`, or writes it if `UPDATE_EXPECT` is set.
#[track_caller]
fn check(name: &str, text: &str) {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .join("tests/trace")
        .join(name);

    expect_test::expect_file![path].assert_eq(text);
}

#[test]
fn a_decision_is_printed_as_one_line_and_its_steps_are_indented() {
    let mut text = String::new();
    for (title, record) in decisions() {
        let line = text::line(&record);
        let steps = text::steps(&record);
        write!(text, "# {title}\n{line}\n{steps}\n").unwrap();
    }
    let mut every = measured(4, &[960; 4]).record();
    every.steps = every_step()
        .iter()
        .map(|s| convert::step(&two_metrics(), s))
        .collect();
    every.metrics = convert_metrics();
    write!(text, "# one step of each kind\n{}", text::steps(&every)).unwrap();
    check("printers.txt", &text);
}

fn convert_metrics() -> Vec<flyball_trace::record::Metric> {
    let sync = with(measured(4, &[]), |s| s.policy = two_metrics());
    sync.metrics
}

#[test]
fn a_total_is_not_divided_by_zero_replicas() {
    let mut record = measured(4, &[840; 4]).record();
    record.hold = Some("unchanged".to_owned());
    record.metrics[0].aim = Some(Aim::AverageValueMilli(5000));
    for step in &mut record.steps {
        if let Step::Ratio { measure, .. } = step {
            measure.entries = 0;
            measure.usage_milli = 0;
            measure.ratio.0 = f64::NAN;
            measure.compared = Compared::Milli {
                value: measure.ratio,
                target: 5000,
            };
        }
    }

    let printed = format!("{}{}", text::line(&record), text::steps(&record));

    assert!(printed.contains("is at 0 (target 5 per pod)"), "{printed}");
    assert!(!printed.contains("NaN"), "{printed}");
}
