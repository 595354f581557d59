//! Compares the simulator's reports with the published figures of the reference scenario, and with
//! other statements of its article.

use std::fs;
use std::io::Write;
use std::path::Path;

use anyhow::{Context as _, Result};
use flyball_scenario::output::report::{AutoscalerReport, FiguresReport, Report, SyncReport};
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::read::Document;
use flyball_sim::recording::Recording;
use serde_json::{Map, Value, json};

use crate::report::{Tally, Verdict};

/// The two traffics of the article, as scenarios.
const RAMP: &str = include_str!("../../../scenarios/article-ramp.yaml");
const SPIKE: &str = include_str!("../../../scenarios/article-spike.yaml");

/// The arithmetic of the article's own panel.
const ARTICLE: &str = "fraction";

/// Parameters of the figures' scenarios, and the fields of our scenario that they belong to.
const FIELDS: [(&str, &str); 3] = [
    ("tolerance", "controller.tolerance"),
    ("window", "controller.downscaleStabilization"),
    ("startup", "startup"),
];

/// Runs every scenario of a file of figures with every profile, and checks the other statements of
/// the article.
pub fn run(figures: &Path, out: &mut dyn Write) -> Result<Tally> {
    let scenarios = read(figures)?;
    let mut tally = Tally::default();
    let mut note = |name: String, verdict: Verdict| -> Result<()> {
        tally.count(&verdict);
        if let Verdict::Failed(difference) = verdict {
            writeln!(out, "{name}: differs (- expected, + actual)\n{difference}")?;
        }
        Ok(())
    };
    for (name, scenario) in &scenarios {
        let parameters = &scenario["parameters"];
        for (profile, expected) in scenario["expected"].as_object().into_iter().flatten() {
            let verdict = judge(parameters, profile, expected, |figures| figures);
            note(format!("{name}, {profile}"), verdict)?;
        }
        if scenario["article"].is_object() {
            let verdict = judge(parameters, ARTICLE, &scenario["article"], printed);
            note(format!("{name}, article"), verdict)?;
        }
    }
    for (name, fact) in FACTS {
        note((*name).to_owned(), fact())?;
    }
    Ok(tally)
}

/// The runs of a file of figures with each of these profiles, by name.
pub fn runs(figures: &Path, profiles: &[&str]) -> Result<Vec<(String, Scenario)>> {
    let read = read(figures)?;
    let mut runs = Vec::new();
    for profile in profiles {
        for (name, run) in &read {
            let scenario = scenario(&run["parameters"], profile)?;
            runs.push((format!("{name}, {profile}"), scenario));
        }
    }
    Ok(runs)
}

fn read(figures: &Path) -> Result<Map<String, Value>> {
    let text = fs::read_to_string(figures)
        .with_context(|| format!("cannot read {}", figures.display()))?;
    serde_json::from_str(&text).with_context(|| format!("{} holds no figures", figures.display()))
}

/// Compares the expected figures; `read` rounds ours as the article does.
fn judge(parameters: &Value, profile: &str, expected: &Value, read: fn(Value) -> Value) -> Verdict {
    let figures = match simulate(parameters, profile) {
        Ok(reported) => read(named(&reported.figures)),
        Err(error) => return Verdict::unreadable(error),
    };
    let known = expected.as_object().into_iter().flatten();
    let same = known.map(|(name, _)| (name.clone(), figures[name].clone()));
    Verdict::equal(expected, &same.collect::<Map<_, _>>().into())
}

/// Our figures, with the names of the file.
fn named(figures: &FiguresReport) -> Value {
    let held = |hold: &str| figures.holds.get(hold).copied().unwrap_or(0);
    json!({
        "seconds_above_target": figures.seconds_above_target,
        "peak_utilization": figures.peak_percent,
        "pod_seconds": figures.pod_seconds,
        "scaling_actions": figures.scaling_actions,
        "max_replicas": figures.max_replicas,
        "final_replicas": figures.final_replicas,
        "holds": {
            "dead_band": held("inside-tolerance"),
            "metricless": held("inside-tolerance-after-refill") + held("direction-flip"),
        },
    })
}

/// The article prints whole percent.
fn printed(mut figures: Value) -> Value {
    let peak = figures["peak_utilization"].as_f64().unwrap_or(f64::NAN);
    figures["peak_utilization"] = json!(peak.round() as i64);
    figures
}

/// The simulator's report for the scenario with these parameters.
fn simulate(parameters: &Value, profile: &str) -> Result<AutoscalerReport> {
    report(&scenario(parameters, profile)?)
}

/// The scenario with these parameters.
fn scenario(parameters: &Value, profile: &str) -> Result<Scenario> {
    let file = if parameters["traffic"] == "spike" {
        SPIKE
    } else {
        RAMP
    };
    let mut changes = vec![("controller.profile", json!(profile))];
    let given = FIELDS
        .iter()
        .filter(|(name, _)| !parameters[name].is_null());
    changes.extend(given.map(|(name, field)| (*field, parameters[name].clone())));
    if parameters["count_missing"] == false {
        changes.push(("controller.missingPods", json!("ignore")));
    }
    changed(file, &changes)
}

fn changed(file: &str, changes: &[(&str, Value)]) -> Result<Scenario> {
    let mut document =
        Document::read(file.as_bytes(), &|_| Err("no file is read here".to_owned()))?;
    for (path, value) in changes {
        document
            .set(path, value.clone())
            .map_err(anyhow::Error::msg)?;
    }
    Ok(document.scenario()?)
}

fn report(scenario: &Scenario) -> Result<AutoscalerReport> {
    let world = scenario.world()?;
    let mut report = Report::of(&world, &Recording::of(&world));
    report
        .autoscalers
        .pop()
        .context("the scenario has no autoscaler")
}

/// A statement of the article: its name, and the comparison.
type Fact = (&'static str, fn() -> Verdict);

const FACTS: &[Fact] = &[
    (
        "the first pod is added at 2:15, when the ratio leaves the tolerance",
        || {
            holds(
                &[],
                "ramp",
                |syncs| {
                    let reported = [105, 120, 135].map(|at| sync(syncs, at));
                    reported
                        .iter()
                        .map(|sync| json!([ratio(sync.ratio), sync.to]))
                        .collect()
                },
                &json!([[0.975, 4], [1.05, 4], [1.125, 5]]),
            )
        },
    ),
    (
        "missing pods bring the ratio back to exactly 1 while the running ones are overloaded",
        || {
            holds(
                &[],
                "spike",
                |syncs| {
                    let reported = [90, 105].map(|at| sync(syncs, at));
                    reported
                        .iter()
                        .map(|sync| {
                            json!([
                                sync.existing,
                                sync.reporting,
                                ratio(sync.ratio),
                                ratio(sync.ratio_refilled),
                                sync.to
                            ])
                        })
                        .collect()
                },
                &json!([[12, 4, 3.0, 1.0, 12], [12, 8, 1.5, 1.0, 12]]),
            )
        },
    ),
    (
        "without spec.behavior the edge of the window counts: it scales down at 9:00",
        || holds(&[], "spike", |syncs| json!(drops(syncs)), &json!([540])),
    ),
    (
        "with spec.behavior and the same window it scales down one sync earlier",
        || {
            let window = json!({"scaleDown": {"stabilizationWindowSeconds": 300}});
            holds(
                &[("hpa.spec.behavior", window)],
                "spike",
                |syncs| json!(drops(syncs)),
                &json!([525]),
            )
        },
    ),
    (
        "the last sync that recommends 12 is at 3:45, and the window holds eight pods for 300 s",
        || {
            holds(
                &[],
                "spike",
                |syncs| {
                    let last = syncs
                        .iter()
                        .rfind(|sync| sync.recommendation == Some(12))
                        .map(|sync| sync.at);
                    let surplus: i32 = syncs
                        .iter()
                        .filter(|sync| sync.at >= 240 && sync.to == 12)
                        .map(|sync| sync.existing - 4)
                        .sum();
                    json!([last, surplus * 15])
                },
                &json!([225, 2400]),
            )
        },
    ),
    (
        "missing pods counted as busy prevent scaling down for four syncs",
        || {
            let changes = [
                ("controller.downscaleStabilization", json!(0)),
                ("startup", json!(240)),
            ];
            holds(
                &changes,
                "spike",
                |syncs| {
                    let first = sync(syncs, 240);
                    let held = syncs.iter().filter(|sync| {
                        sync.at >= 240 && sync.to == 12 && sync.ratio_refilled.is_some()
                    });
                    let held: Vec<i32> = held.map(|sync| sync.at).collect();
                    json!([
                        first.reporting,
                        first.existing,
                        ratio(first.ratio),
                        ratio(first.ratio_refilled),
                        first.to,
                        held
                    ])
                },
                &json!([4, 12, 0.75, 1.083, 12, [240, 255, 270, 285]]),
            )
        },
    ),
    ("the same with Kubernetes' whole percent", || {
        let changes = [
            ("controller.downscaleStabilization", json!(0)),
            ("startup", json!(240)),
            ("controller.profile", json!("upstream")),
        ];
        holds(
            &changes,
            "spike",
            |syncs| json!(ratio(sync(syncs, 240).ratio_refilled)),
            &json!(1.075),
        )
    }),
    ("the start-up time of pods changes no replica count", || {
        let sizes = |startup: i32| {
            let changes = [
                ("controller.profile", json!(ARTICLE)),
                ("startup", json!(startup)),
            ];
            let report = changed(RAMP, &changes).and_then(|scenario| report(&scenario));
            report.map_or_default(|report| {
                report.syncs.iter().map(|sync| sync.to).collect::<Vec<_>>()
            })
        };
        let [short, rest @ ..] = [5, 45, 120, 240].map(sizes);
        Verdict::equal(&json!(vec![short; 3]), &json!(rest))
    }),
];

/// Compares the result of `read` for the syncs of one run.
fn holds(
    changes: &[(&str, Value)],
    traffic: &str,
    read: fn(&[SyncReport]) -> Value,
    expected: &Value,
) -> Verdict {
    let file = if traffic == "spike" { SPIKE } else { RAMP };
    let mut all = vec![("controller.profile", json!(ARTICLE))];
    all.extend(changes.iter().cloned());
    match changed(file, &all).and_then(|scenario| report(&scenario)) {
        Ok(report) => Verdict::equal(expected, &read(&report.syncs)),
        Err(error) => Verdict::unreadable(error),
    }
}

fn sync(syncs: &[SyncReport], at: i32) -> &SyncReport {
    syncs.iter().find(|sync| sync.at == at).unwrap_or(&syncs[0])
}

/// A ratio as the article prints it.
fn ratio(ratio: Option<flyball_trace::real::Real>) -> Value {
    json!(ratio.map(|ratio| (ratio.0 * 1000.0).round() / 1000.0))
}

/// The times at which it scaled down.
fn drops(syncs: &[SyncReport]) -> Vec<i32> {
    syncs
        .iter()
        .filter(|sync| sync.to < sync.from)
        .map(|sync| sync.at)
        .collect()
}
