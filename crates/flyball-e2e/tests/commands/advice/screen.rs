//! What `simulate` and `tune` print by default, and what they say that they assume.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flyball_e2e::repository::{Repository, WEB};
use serde_json::{Value, json};

use super::{CHECKOUT, advice, number, printed, simulated};

fn assumptions(repository: &Repository, line: &str) -> Vec<String> {
    let ended = repository.flyball(line);
    let lines = ended.error.lines().filter(|it| it.starts_with("assuming "));

    lines
        .map(|it| it.split(';').next().unwrap().to_owned())
        .collect()
}

#[test]
fn the_advice_for_a_rise_fits_on_one_screen() {
    let repository = Repository::new(&[("web.yaml", WEB)]);

    let ended = repository.flyball("tune web.yaml --load 6000m..x2");
    let screen = ended.out + &ended.error;

    assert!(screen.contains("+  maxReplicas: 15"), "{screen}");
    let rows = screen.lines().map(|line| line.len().div_ceil(80).max(1));
    assert!(rows.sum::<usize>() <= 24, "{screen}");

    let details = printed(&repository, "tune web.yaml --load 6000m..x2 --details");
    for part in ["Trade-offs", "checked on", "doubles within a minute"] {
        assert!(details.contains(part) && !screen.contains(part), "{part}");
    }
}

#[test]
fn the_peak_is_that_of_simulate_although_the_limit_is_not_the_request() {
    let repository = Repository::new(&[("web.yaml", CHECKOUT)]);
    let arguments = "web.yaml --load 1..4";

    let report = printed(&repository, &format!("simulate {arguments}"));
    let row = report.lines().find(|line| line.contains("%  peak "));
    let peak = row.unwrap().split_whitespace().next().unwrap();

    let out = printed(&repository, &format!("tune {arguments}"));
    let today = out.lines().find(|line| line.starts_with("    today"));
    assert!(
        today.unwrap().contains(&format!(" {peak} ")),
        "{peak}\n{out}"
    );
}

#[test]
fn both_commands_and_the_web_ui_state_the_rise_and_the_start_up_time() {
    let repository = Repository::new(&[("web.yaml", CHECKOUT)]);

    let stated = assumptions(&repository, "simulate web.yaml --load 1..x3");
    assert_eq!(
        stated,
        [
            "assuming the delays of metrics-server",
            "assuming that the load rises within 5 min",
            "assuming that pods start in 1 min 1 s (from probes)",
        ]
    );
    assert_eq!(
        assumptions(&repository, "tune web.yaml --load 1..x3"),
        stated
    );

    let request = json!({"files": [{"name": "web.yaml", "base64": STANDARD.encode(CHECKOUT)}], "load": "1..x3"});
    let answer = flyball_panel_engine::respond("service", request).unwrap();
    let answer: Value = serde_json::from_str(&answer.text).unwrap();
    let run = flyball_panel_engine::respond("simulate", json!({"text": answer["text"]})).unwrap();
    let run: Value = serde_json::from_str(&run.text).unwrap();
    let shown = [&answer, &run]
        .into_iter()
        .flat_map(|it| it["assumed"].as_array().unwrap());
    let shown = shown.map(|it| it.as_str().unwrap().split(';').next().unwrap());
    assert_eq!(shown.collect::<Vec<_>>(), stated);
}

#[test]
fn the_flags_that_the_assumptions_name_change_them_and_the_result() {
    let repository = Repository::new(&[("web.yaml", WEB)]);
    let overload = |flags: &str| {
        number(&simulated(&repository, &format!("web.yaml {flags}"))["overload_seconds"])
    };

    let sudden = "--load x3@10s --set startup=90s";
    assert!(overload(sudden) > overload("--load x3") + 90.0);

    let stated = assumptions(&repository, &format!("simulate web.yaml {sudden}"));
    assert_eq!(
        stated[1..],
        ["assuming that CPU grows in proportion to the traffic"]
    );
}

#[test]
fn a_spike_ends_and_its_advice_can_be_written() {
    let repository = Repository::new(&[("web.yaml", WEB)]);

    for load in ["1600m..4800m..1600m", "x3..x1", "1600m..x3..x1@2m"] {
        let out = printed(&repository, &format!("simulate web.yaml --load {load}"));
        assert!(
            out.starts_with("Scales up from 2 to 6 pods and back down to 2;"),
            "{out}"
        );
    }

    let spike = advice(&repository, "web.yaml --load 1600m..20..1600m@20m");
    assert!(spike["set"]["spec.maxReplicas"].is_number(), "{spike}");
}

#[test]
fn a_shape_that_can_have_no_effect_is_refused() {
    let repository = Repository::new(&[("web.yaml", WEB)]);

    for (arguments, why) in [
        ("web.yaml --load 1..3..2", "a spike ends where it began"),
        ("web.yaml --load 2@10s", "a time needs a change"),
        ("web.yaml --load x3@soon", "is not a time"),
        ("web.yaml --load x3@0s", "at least 1s"),
        ("web.yaml --load 2 --load x3@10s", "write one load"),
        ("web.yaml --load spike", "900m..2700m..900m (a spike)"),
        ("article-ramp --load x3@10s", "has its own shape"),
    ] {
        let ended = repository.flyball(&format!("simulate {arguments}"));
        assert!(ended.code == 2 && ended.error.contains(why), "{ended:?}");
    }
}
