//! The habits of kubectl, in every command that reads files.

mod fields;

use flyball_e2e::process::{Process, flyball, run};
use flyball_e2e::project::{HPA, REPORT, fails, printed, project, typed};
use flyball_e2e::words::words;
use serde_json::Value;

#[test]
fn files_are_the_same_as_arguments_and_after_f() {
    let folder = project();
    for command in [
        "lint",
        "validate",
        "convert --to v1",
        "capacity",
        "simulate --load x2",
    ] {
        let expected = typed(folder.path(), &format!("{command} k8s"));
        assert_eq!(expected.0, Some(0), "{command}: {expected:?}");
        for line in [
            format!("{command} -f k8s"),
            format!("{command} -R --filename=k8s"),
            format!("-f k8s/hpa.yaml {command} -f k8s/web.yaml"),
            format!("{command} -f k8s/hpa.yaml k8s/web.yaml"),
        ] {
            assert_eq!(typed(folder.path(), &line), expected, "{line}");
        }
    }
    let report = printed(folder.path(), "shadow report report.json");
    assert!(report.contains(" of 1 HPA agree"), "{report}");
    assert_eq!(
        printed(folder.path(), "shadow report -f report.json"),
        report
    );
    fails(folder.path(), "validate", 2, "required");
    fails(folder.path(), "tune -f nowhere.yaml", 6, "nowhere.yaml");
}

#[test]
fn the_flags_of_the_panel_may_follow_a_file() {
    let folder = project();
    std::fs::write(folder.path().join("day.csv"), "0,1\n60,2\n120,1\n").unwrap();
    let help = printed(folder.path(), "panel k8s --help");
    assert!(help.contains("Usage: flyball panel"), "{help}");
    for line in ["panel k8s --load day.csv", "panel -f k8s --load day.csv"] {
        let mut command = flyball();
        command.args(words(line)).current_dir(&folder);
        let panel = Process::start(&mut command, &folder.path().join("stderr"));
        assert!(panel.line().starts_with("http://127.0.0.1:"), "{line}");
    }
}

#[test]
fn each_result_is_also_printed_as_yaml_and_wide() {
    let folder = project();
    for (command, line) in [
        ("explain -f k8s", "autoscaler: default/web"),
        ("lint k8s", "autoscalers: 1"),
        ("validate k8s", "[]"),
        ("capacity k8s", "autoscalers: 1"),
        ("simulate k8s --load x2", "profile: upstream"),
        ("shadow report report.json", "agreed: 4"),
        ("version", "traceSchema: 1"),
    ] {
        let [json, yaml, wide] = ["json", "yaml", "wide"]
            .map(|format| printed(folder.path(), &format!("{command} -o {format}")));
        assert!(serde_json::from_str::<Value>(&json).is_ok(), "{json}");
        let mut lines = yaml.lines().map(|line| line.trim_start_matches([' ', '-']));
        assert!(lines.any(|one| one == line), "{command}: {yaml}");
        assert!(serde_json::from_str::<Value>(&wide).is_err(), "{wide}");
    }
}

#[test]
fn the_help_begins_with_the_everyday_commands() {
    let help = printed(project().path(), "--help");
    assert!(help.contains("Check manifests:\n  lint "), "{help}");

    let visible: Vec<_> = help.lines().take(23).collect();
    for command in ["explain", "timeline", "lint", "simulate", "backtest"] {
        let row = format!("  {command} ");
        assert!(visible.iter().any(|it| it.starts_with(&row)), "{help}");
    }
}

#[test]
fn the_help_names_the_pages_with_the_flags_that_it_leaves_out() {
    let folder = project();
    let help = printed(folder.path(), "tune --help");

    for (page, flag) in [
        ("help cluster", "--as-group"),
        ("help charts", "--helm-set"),
        ("help loads", "--load-unit"),
        ("help tune", "--seeds"),
    ] {
        assert!(help.contains(page) && !help.contains(flag), "{help}");
        assert!(printed(folder.path(), page).contains(flag), "{page}");
    }
}

#[test]
fn a_simulation_without_an_input_lists_the_scenarios() {
    for command in ["simulate", "tune --details"] {
        fails(project().path(), command, 2, "scenarios: article-ramp, ");
    }
}

#[test]
fn the_advice_for_the_oversized_week_saves_a_third_without_overload() {
    let lines = printed(project().path(), "tune oversized-week -o json");
    let search: Value = serde_json::from_str(lines.lines().next().unwrap()).unwrap();
    let result = |settings: &str, name: &str| search["advice"][settings][name].as_i64().unwrap();

    assert!(result("advised", "pod_seconds") * 3 < result("today", "pod_seconds") * 2);
    assert_eq!(result("advised", "overload_seconds"), 0);
}

#[test]
fn a_change_that_adds_a_behavior_says_what_else_that_changes() {
    let has_note = |scenario: &str| {
        let (_, _, error) = run(flyball().args(["simulate", scenario, "--set", "down-window=300"]));
        error.contains("adding spec.behavior")
    };

    assert!(has_note("article-spike"));
    assert!(!has_note("short-period-behavior"));
}

#[test]
fn a_part_of_a_short_name_leads_to_the_whole() {
    for flag in ["--set", "--sweep"] {
        let line = format!("simulate article-spike {flag} window=0");
        fails(
            project().path(),
            &line,
            6,
            "did you mean up-window or down-window?",
        );
    }
}

#[test]
fn a_named_template_that_was_not_checked_is_no_success() {
    let folder = project();
    let template = HPA.replace("maxReplicas: 9,", "\n{{- if .Values.most }}\n");
    std::fs::write(folder.path().join("template.yaml"), template).unwrap();
    fails(folder.path(), "lint template.yaml", 2, "template");
}

#[test]
fn an_argument_that_is_no_file_gets_a_hint_at_what_to_give_instead() {
    let folder = project();
    for (line, code, advice) in [
        ("simulate -f hpa/web", 6, "flyball bundle hpa/NAME"),
        (
            "simulate hpa/web --kubeconfig none",
            5,
            "hpa/web can be an autoscaler or a path",
        ),
        ("tune k8s -n shop", 2, "such as hpa/web"),
        ("simulate ramp", 6, "; did you mean article-ramp?\n"),
        ("simulate k8s/missing", 6, "built-in scenarios"),
    ] {
        fails(folder.path(), line, code, advice);
    }

    let help = printed(folder.path(), "simulate --help");
    assert!(help.contains("[OPTIONS] <FILE|DIR|NAME|->...\n"), "{help}");
    assert!(help.contains("slow-jvm"), "{help}");
}

#[test]
fn a_command_with_nothing_to_print_says_why() {
    let folder = project();
    let write = |name, text: String| std::fs::write(folder.path().join(name), text).unwrap();

    write("empty.json", REPORT.replace(": 4", ": 0"));
    assert!(printed(folder.path(), "shadow report empty.json").starts_with("no decisions yet"));

    write(
        "wrong.yaml",
        HPA.replace("maxReplicas: 9", "minReplicas: 10, maxReplicas: 9"),
    );
    fails(folder.path(), "lint --fix wrong.yaml", 1, "no safe fix");
}

#[test]
fn up_takes_the_flags_that_its_notes_on_manifests_advise() {
    let folder = project();
    let line = "up --data-dir data --scenario k8s --load 900m --no-delays";

    let mut command = flyball();
    command.args(words(line)).current_dir(folder.path());
    let notes = folder.path().join("stderr");
    let up = Process::start(&mut command, &notes);

    assert!(up.line().contains("web "));
    let notes = std::fs::read_to_string(notes).unwrap();
    assert!(!notes.contains("no load was given"), "{notes}");
    assert!(!notes.contains("assuming the delays"), "{notes}");

    for flag in ["--load x3", "--no-delays", "--no-render"] {
        let line = format!("up --data-dir data {flag}");
        fails(folder.path(), &line, 2, "--scenario");
    }
}
