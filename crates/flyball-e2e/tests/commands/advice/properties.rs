//! What is true of the advice for any manifest and load. Each promise is checked by running a command on the written files.

use std::collections::BTreeSet;

use flyball_e2e::repository::Repository;
use flyball_testkit::{Dice, cases, tries_all_cases};
use serde_json::{Value, json};

use super::{
    DOWN_WINDOW, MAXIMUM, TARGET, UP_WINDOW, advice, cpu_target, export, manifests, number,
    printed, simulated, slow_scale_up, wave,
};

const SEED: u64 = 1;
const CASES: u64 = 40;

const KEEP_MAXIMUM: &str = "--keep spec.maxReplicas";

/// A workload with its load, and what `tune` says about it.
struct Case {
    repository: Repository,
    /// The flags of `tune` besides the load.
    flags: &'static str,
    has_days: bool,
    advice: Value,
    /// The output of `tune --write`.
    text: String,
}

fn random_manifests(dice: &mut Dice) -> String {
    let behaviors = [
        json!({}),
        json!({"scaleDown": {"stabilizationWindowSeconds": 60}}),
        json!({"scaleDown": {"stabilizationWindowSeconds": 1800}}),
        slow_scale_up(),
    ];
    let mut fields = json!({
        "minReplicas": dice.pick(&[1, 2, 4]),
        "maxReplicas": dice.pick(&[6, 20, 200, 200]),
        "metrics": cpu_target(*dice.pick(&[30, 40, 50, 70, 90, 120])),
    });
    if !dice.chance(4) {
        fields["behavior"] = dice.pick(&behaviors).clone();
    }

    let limits = [json!({}), json!({"cpu": "1"}), json!({"cpu": "4"})];
    let resources = json!({"requests": {"cpu": "500m"}, "limits": dice.pick(&limits)});
    manifests(&resources, *dice.pick(&[5, 30, 90]), &fields)
}

/// A wave with noise and bursts.
fn random_load(dice: &mut Dice, has_days: bool) -> String {
    let level = *dice.pick(&[0.2, 2.0, 6.0]);
    let height = *dice.pick(&[0.2, 0.5, 2.0]);
    let noise = *dice.pick(&[0.0, 0.1, 0.6]);
    let has_bursts = dice.chance(3);

    let seconds = if has_days { 2 * 86_400 } else { 7200 };
    let step = if has_days { 300 } else { 60 };

    export("cpu (cores)", seconds, step, |second| {
        let burst = if has_bursts && dice.chance(25) {
            2.5
        } else {
            1.0
        };
        let random = dice.below(100) as f64 / 100.0;

        level * (1.0 + height * wave(second, seconds / 2)) * (1.0 + noise * random) * burst
    })
}

impl Case {
    /// Without `flags`, they are random, too.
    fn random(number: u64, flags: Option<&'static str>) -> Self {
        let mut dice = Dice::new(SEED, number);
        let has_days = number.is_multiple_of(2);

        let web = random_manifests(&mut dice);
        let load = random_load(&mut dice, has_days);
        let flags = flags.unwrap_or_else(|| *dice.pick(&["", "", "", "--peak 120", KEEP_MAXIMUM]));
        Self::new(&web, &load, flags, has_days)
    }

    /// A shorter scale-down window rarely passes all guards on a random load.
    fn with_long_window() -> Self {
        let resources = json!({"requests": {"cpu": "500m"}, "limits": {"cpu": "4"}});
        let fields = json!({"behavior": {"scaleDown": {"stabilizationWindowSeconds": 3600}}});
        let load = export("cpu (cores)", 2 * 86_400, 300, |second| {
            2.0 + 4.0 * wave(second, 6 * 3600)
        });

        Self::new(&manifests(&resources, 5, &fields), &load, "", true)
    }

    /// `before.yaml` keeps today's settings, and `web.yaml` gets the advice.
    fn new(web: &str, load: &str, flags: &'static str, has_days: bool) -> Self {
        let repository =
            Repository::new(&[("before.yaml", web), ("web.yaml", web), ("cpu.csv", load)]);

        let arguments = format!("web.yaml --load cpu.csv {flags}");
        Self {
            advice: advice(&repository, &arguments),
            text: printed(&repository, &format!("tune {arguments} --write")),
            repository,
            flags,
            has_days,
        }
    }

    fn fields(&self) -> Vec<String> {
        let set = self.advice["set"].as_object().unwrap();
        set.keys().cloned().collect()
    }

    fn first_line(&self) -> &str {
        self.text.lines().next().unwrap()
    }

    /// The capacity of `tune`, which depends on `--peak` and on today's target, as a flag for `simulate`.
    fn capacity(&self) -> String {
        format!(
            "--capacity {}m",
            self.advice["today"]["line"]["per_pod_milli"]
        )
    }

    /// The simulated results before and after the advice.
    fn results(&self, more_flags: &str) -> [Value; 2] {
        ["before.yaml", "web.yaml"].map(|file| {
            simulated(
                &self.repository,
                &format!("{file} --load cpu.csv {} {more_flags}", self.capacity()),
            )
        })
    }

    fn check_fields(&self) {
        let changes = self.advice["changes"].as_array().unwrap();
        assert!(changes.len() <= 3);

        for change in changes {
            let is_higher = change["to"].as_f64() > change["from"].as_f64();
            let is_allowed = match change["field"].as_str().unwrap() {
                MAXIMUM => is_higher && !self.flags.contains("--keep"),
                UP_WINDOW => !is_higher,
                DOWN_WINDOW => self.has_days,
                TARGET => self.has_days || self.flags.contains("--peak"),
                field => field == "spec.behavior.scaleUp.policies",
            };
            assert!(is_allowed, "{change}");
        }
    }

    fn check_second_run(&self) {
        let arguments = format!("web.yaml --load cpu.csv {}", self.flags);
        let second = advice(&self.repository, &arguments);

        // Only the old settings show that the limit cut off this load, so a second run may save.
        if self.text.contains("measured at their CPU limit") {
            assert_eq!(second["set"].get(MAXIMUM), None);
        } else {
            assert_eq!(second["set"], json!({}));
        }
    }

    /// Returns whether the advice is a saving.
    fn check_results(&self) -> bool {
        let [before, after] = self.results("");
        let missing = number(&after["missing_pod_seconds"]);
        let cost = number(&after["pod_seconds"]) / number(&before["pod_seconds"]);

        let slight = number(&after["pod_seconds"]) / 10_000.0;
        assert!(missing <= number(&before["missing_pod_seconds"]).max(slight));

        let extra_percent = ((cost - 1.0) * 100.0).round();
        let extra = format!("{extra_percent}% more cost");
        assert!(extra_percent < 1.0 || self.first_line().contains(&extra));

        cost < 1.0
    }

    fn check_saving_holds_at_half_the_load(&self) {
        let [before, after] = self.results("--load x0.5");
        let cost = number(&after["pod_seconds"]) / number(&before["pod_seconds"]);

        assert!(cost <= 1.02, "{cost}");
    }

    /// Returns whether there is an overload.
    fn check_no_overload_is_hidden(&self) -> bool {
        let today = simulated(
            &self.repository,
            &format!("web.yaml --load cpu.csv {}", self.capacity()),
        );
        let is_overloaded = number(&today["overload_seconds"]) > 0.0;

        let words = [
            "near the limit for ",
            "above the request for ",
            "overloaded for ",
            "until the end",
        ];
        let is_named = words.iter().any(|it| self.first_line().contains(it));
        assert_eq!(is_named, is_overloaded);

        let matters = number(&today["overload_percent"]) > 0.1;
        assert!(!(matters && self.text.contains("keep your settings")));

        is_overloaded
    }

    /// Does what the text advises for the alternative. Returns its rule.
    fn check_remedy(&self) -> Option<String> {
        let alternative = &self.advice["alternative"];
        let flag = alternative["flag"].as_str()?;
        let rule = alternative["rule"].as_str()?;
        assert!(self.text.contains(flag));

        let flags = match rule {
            "kept" => String::new(),
            "peak" if self.flags.contains("--peak") => flag.to_owned(),
            _ => format!("{} {flag}", self.flags),
        };
        let lifted = advice(
            &self.repository,
            &format!("web.yaml --load cpu.csv {flags}"),
        );

        if flag.starts_with("--point") {
            assert_eq!(lifted["set"], alternative["set"]);
        } else {
            assert_ne!(lifted["set"], json!({}));
        }
        Some(rule.to_owned())
    }
}

#[test]
fn advice_keeps_its_promises_for_generated_manifests_and_loads() {
    let mut seen = BTreeSet::new();

    let random = (0..cases(CASES)).map(|number| Case::random(number, None));
    for (number, case) in random.chain([Case::with_long_window()]).enumerate() {
        println!("seed {SEED}, case {number} {}\n{}", case.flags, case.text);

        let fields = case.fields();
        case.check_fields();

        if fields.is_empty() {
            case.check_no_overload_is_hidden();
            seen.extend(case.check_remedy());
            continue;
        }

        if fields.len() <= 2 {
            case.check_second_run();
            seen.insert(format!("{} fields", fields.len()));
        }
        if case.check_results() {
            case.check_saving_holds_at_half_the_load();
            seen.insert("saving".to_owned());
        }
        seen.extend(fields);
    }

    if tries_all_cases() {
        let fields = [MAXIMUM, TARGET, UP_WINDOW, DOWN_WINDOW];
        let outcomes = ["2 fields", "saving", "minimum"];

        for kind in fields.into_iter().chain(outcomes) {
            assert!(seen.contains(kind), "no case has {kind}: {seen:?}");
        }
    }
}

/// With random flags, nearly every overload gets advice.
#[test]
fn an_overload_without_advice_is_named_with_its_remedy() {
    let mut rules = BTreeSet::new();

    // The odd cases have short loads.
    for number in (1..CASES).step_by(2) {
        let case = Case::random(number, Some(KEEP_MAXIMUM));
        println!("seed {SEED}, case {number}\n{}", case.text);

        if case.fields().is_empty() && case.check_no_overload_is_hidden() {
            rules.extend(case.check_remedy());
        }
    }

    assert!(rules.contains("kept"), "{rules:?}");
}
