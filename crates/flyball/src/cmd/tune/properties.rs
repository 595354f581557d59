//! The rules of advice, checked on the command's output for generated manifests and loads.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;

use flyball_sim::figures::Usage;
use flyball_sim::tune::Fields;
use serde_json::{Value, json};

use super::tests::args;
use super::*;

const CASES: u64 = 48;

const MIN: &str = "spec.minReplicas";
const MAX: &str = "spec.maxReplicas";
const DOWN_WINDOW: &str = "spec.behavior.scaleDown.stabilizationWindowSeconds";
const UP_WINDOW: &str = "spec.behavior.scaleUp.stabilizationWindowSeconds";

/// A linear congruential generator.
struct Dice(u64);

impl Dice {
    fn part(&mut self) -> f64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005);
        self.0 = self.0.wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 11) as f64 / (1_u64 << 53) as f64
    }

    fn pick<T: Clone>(&mut self, values: &[T]) -> T {
        values[(self.part() * values.len() as f64) as usize].clone()
    }
}

/// A workload with its autoscaler and its load, in files.
struct Case {
    _folder: tempfile::TempDir,
    manifest: PathBuf,
    line: String,
    is_long: bool,
    keeps_maximum: bool,
}

fn manifests(dice: &mut Dice) -> String {
    let slow = json!({"stabilizationWindowSeconds": 60, "policies": [{"type": "Pods", "value": 1, "periodSeconds": 60}]});
    let behavior = dice.pick(&[
        Value::Null,
        Value::Null,
        json!({"scaleDown": {"stabilizationWindowSeconds": 60}}),
        json!({"scaleDown": {"stabilizationWindowSeconds": 1800}}),
        json!({"scaleUp": slow}),
    ]);
    let target =
        json!({"type": "Utilization", "averageUtilization": dice.pick(&[30, 50, 70, 90, 120])});
    let hpa = json!({"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"}, "spec": {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
        "minReplicas": dice.pick(&[1, 2, 4]),
        "maxReplicas": dice.pick(&[6, 20, 200, 200]),
        "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": target}}],
        "behavior": behavior,
    }});
    let limits = dice.pick(&[json!({}), json!({"cpu": "1"}), json!({"cpu": "4"})]);
    let probe = json!({"tcpSocket": {"port": 80}, "initialDelaySeconds": dice.pick(&[5, 30, 90])});
    let app = json!({"name": "app", "image": "web", "readinessProbe": probe, "resources": {"requests": {"cpu": "500m"}, "limits": limits}});
    let labels = json!({"app": "web"});
    let deployment = json!({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": [app]}},
    }});
    let [deployment, hpa] = [deployment, hpa].map(|it| flyball_manifest::yaml::write(&it));
    format!("{deployment}---\n{hpa}").replace("  behavior: null\n", "")
}

/// A wave with noise and bursts.
fn load(dice: &mut Dice, rows: u32, step: u32) -> String {
    let level = dice.pick(&[0.2, 2.0, 6.0]);
    let wave = dice.pick(&[0.0, 0.5, 2.0]);
    let noise = dice.pick(&[0.0, 0.1, 0.6]);
    let bursts = dice.pick(&[0.0, 0.0, 0.04]);
    let mut text = "time,cpu\n".to_owned();
    for row in 0..=rows {
        let height = 1.0 - (f64::from(row % 120) / 60.0 - 1.0).abs();
        let burst = if dice.part() < bursts { 2.5 } else { 1.0 };
        let cores = level * (1.0 + wave * height) * (1.0 + noise * dice.part()) * burst;
        writeln!(text, "{},{cores:.3}", 1_772_409_600 + row * step).unwrap();
    }
    text
}

impl Case {
    fn new(seed: u64) -> Self {
        let mut dice = Dice(seed.wrapping_mul(0x9E37_79B9_7F4A_7C15));
        let folder = tempfile::tempdir().unwrap();
        let manifest = folder.path().join("web.yaml");
        let export = folder.path().join("cpu.csv");
        let is_long = seed.is_multiple_of(8);
        let (rows, step) = if is_long { (576, 300) } else { (120, 60) };
        fs::write(&manifest, manifests(&mut dice)).unwrap();
        fs::write(&export, load(&mut dice, rows, step)).unwrap();
        let keeps_maximum = dice.part() < 0.25;
        let keep = if keeps_maximum {
            " --keep spec.maxReplicas"
        } else {
            ""
        };
        Self {
            line: format!(
                "flyball tune {} --load {}{keep}",
                manifest.display(),
                export.display()
            ),
            _folder: folder,
            manifest,
            is_long,
            keeps_maximum,
        }
    }

    fn study(&self) -> Study {
        let args = args(&self.line);
        let sources = args.scenario.sources().unwrap();
        let scenario = sources[0].scenario().unwrap();
        Study::of_scenarios(&[scenario], &goal(&args, sources.first())).unwrap()
    }
}

fn advice(line: &str) -> Value {
    let text = output_of(&args(&format!("{line} -o json"))).unwrap().text;
    let mut header: Value = serde_json::from_str(text.lines().next().unwrap()).unwrap();
    header["advice"].take()
}

/// What the command says about a case, and a simulator to check it with.
struct Answer {
    case: Case,
    study: Study,
    advice: Value,
    set: Fields,
    text: String,
}

impl Answer {
    fn usage(&self, set: &Fields) -> Usage {
        self.study.usage_of(&self.study.with(set))
    }

    fn check_fields(&self) {
        let text = &self.text;
        let with = self.usage(&self.set);
        assert!(self.set.len() <= 3, "{text}");
        for change in self.advice["changes"].as_array().unwrap() {
            let [field, gain] = ["field", "gain"].map(|key| change[key].as_str().unwrap());
            assert!(text.contains(&format!("\n    {gain}\n")), "{text}");
            let mut others = self.set.clone();
            others.remove(field);
            let without = self.usage(&others);
            let gains = with.pod_hours() < 0.995 * without.pod_hours()
                || with.missing_pod_seconds < without.missing_pod_seconds
                || with.flaps < without.flaps
                || with.changes < without.changes
                || with.peak_percent + 2.0 < without.peak_percent;
            assert!(gains, "{field} gains nothing\n{text}");
            let from = || change["from"].as_i64().unwrap();
            let to = || change["to"].as_i64().unwrap();
            let is_allowed = match field {
                MIN | MAX => to() > from(),
                UP_WINDOW => to() < from(),
                DOWN_WINDOW => to() > from() || self.case.is_long && to() >= 60,
                "spec.behavior.scaleUp.policies" => change["to"].to_string().contains("Percent"),
                _ => field.ends_with("averageUtilization"),
            };
            assert!(is_allowed, "{field}\n{text}");
        }
    }

    /// Compared with today's settings and the advised maximum.
    fn check_results(&self) {
        let mut maximum = self.set.clone();
        maximum.retain(|field, _| field == MAX);
        let new = self.usage(&self.set);
        let old = self.usage(&maximum);
        let removes_most = new.missing_pod_seconds < old.missing_pod_seconds / 2.0;
        let cost_percent = if removes_most { 105 } else { 100 };
        let is_no_worse = new.pod_seconds * 100 <= old.pod_seconds * cost_percent
            && new.missing_pod_seconds <= old.missing_pod_seconds
            && new.flaps <= old.flaps;
        assert!(is_no_worse, "{}", self.text);
    }

    fn check_maximum(&self) {
        let text = &self.text;
        let today = self.study.today().missing_pod_seconds;
        let unbounded = self.usage(&[(MAX.to_owned(), json!(10_000))].into());
        let is_raised = self.set.contains_key(MAX);
        if self.case.keeps_maximum || unbounded.missing_pod_seconds >= today {
            assert!(!is_raised, "{text}");
        } else if unbounded.missing_pod_seconds < 0.95 * today {
            assert!(is_raised, "{text}");
        }
        assert!(!text.contains("raise"), "{text}");
    }

    fn check_words(&self) {
        let text = &self.text;
        let today = self.study.today();
        let first = text.lines().next().unwrap();
        if today.overload_seconds * 1000 < today.seconds {
            assert!(
                !first.contains("% less overload") && !first.contains("% less load"),
                "{text}"
            );
        }
        let (_, surge) = text.split_once("doubles within a minute:").unwrap();
        for which in ["today", "advised"] {
            let reaction = &self.advice["surge"][which];
            assert!(
                surge.contains(reaction["summary"].as_str().unwrap()),
                "{text}"
            );
            assert!(
                reaction["replicas_after"].as_i64().unwrap()
                    >= reaction["replicas_before"].as_i64().unwrap()
            );
        }
        for point in self.advice["points"].as_array().unwrap() {
            let window = point["set"][UP_WINDOW].as_i64();
            let today = self.study.with(&Fields::new()).spec.behavior;
            let today = today.and_then(|it| it.scale_up?.stabilization_window_seconds);
            let delay = window.map(|it| it - i64::from(today.unwrap_or(0)));
            if let Some(delay @ 1..) = delay {
                assert!(
                    text.contains(&format!("(scales up {delay} s later)")),
                    "{text}"
                );
            }
        }
    }

    /// Returns the rule that holds the best alternative back.
    fn check_keep(&self) -> String {
        let text = &self.text;
        let alternative = &self.advice["alternative"];
        let Some(flag) = alternative["flag"].as_str() else {
            assert!(text.contains("None has less cost"), "{text}");
            return "none".to_owned();
        };
        let summary = alternative["summary"].as_str().unwrap();
        assert!(text.contains(summary) && text.contains(flag), "{text}");
        let line = &self.case.line;
        let rule = alternative["rule"].as_str().unwrap();
        let lifted = match rule {
            "kept" => advice(&line.replace(&format!(" {flag}"), "")),
            _ => advice(&format!("{line} {flag}")),
        };
        match rule {
            "kept" | "peak" => assert_ne!(lifted["set"], json!({}), "{text}"),
            "minimum" => assert!(
                lifted["today"]["pod_seconds"].as_i64().unwrap() < self.study.today().pod_seconds
            ),
            _ => assert_eq!(lifted["set"], alternative["set"], "{text}"),
        }
        rule.to_owned()
    }
}

#[test]
fn advice_keeps_its_rules_for_generated_manifests_and_loads() {
    let mut seen: BTreeMap<String, u32> = BTreeMap::new();
    for seed in 0..flyball_testkit::cases(CASES) {
        println!("seed {seed}");
        let case = Case::new(seed);
        let output = output_of(&args(&case.line)).unwrap();
        let advice = advice(&case.line);
        let answer = Answer {
            set: serde_json::from_value(advice["set"].clone()).unwrap(),
            study: case.study(),
            text: output.text,
            advice,
            case,
        };
        answer.check_fields();
        answer.check_results();
        answer.check_maximum();
        answer.check_words();
        let mut kinds: Vec<_> = answer.set.keys().cloned().collect();
        if let Some((_, _, new)) = output.changed.first() {
            fs::write(&answer.case.manifest, new).unwrap();
            let written = answer.case.study().with(&Fields::new());
            assert_eq!(
                written.spec,
                answer.study.with(&answer.set).spec,
                "{}",
                answer.text
            );
        } else {
            assert!(
                answer.text.starts_with("web: keep your settings\n"),
                "{}",
                answer.text
            );
            kinds.push(answer.check_keep());
        }
        kinds.extend(
            answer
                .text
                .contains("s later)")
                .then(|| "slower".to_owned()),
        );
        for kind in kinds {
            *seen.entry(kind).or_default() += 1;
        }
    }

    if flyball_testkit::tries_all_cases() {
        for kind in [MAX, DOWN_WINDOW, "peak", "kept", "minimum", "slower"] {
            assert!(seen.contains_key(kind), "no case has {kind}: {seen:?}");
        }
    }
}
