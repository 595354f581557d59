//! One report in each form.

use flyball_text::screen::Screen;

use super::{github, junit, sarif};
use crate::config::Config;
use crate::output::json::json;
use crate::output::text::findings_on_screen;
use crate::{Report, lint};

const FILE: &str = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 4
  maxReplicas: 4 # <all>
---
kind: [
";

fn report() -> Report {
    let read = |_: &str| Ok(FILE.as_bytes().to_vec());
    lint(&["a b.yaml".to_owned()], &read, &Config::default())
}

#[test]
fn text_has_the_line_and_what_to_do() {
    let expected = "\
a b.yaml:7:3: warning[no-room-to-scale]
  minReplicas and maxReplicas are both 4, so the number of pods never changes
    7 |   maxReplicas: 4 # <all>
  help: raise maxReplicas, or remove the autoscaler and write spec.replicas
";
    assert_eq!(
        findings_on_screen(&report().findings, Screen::PIPE),
        expected
    );
}

#[test]
fn github_gets_an_annotation_per_finding_and_per_unreadable_document() {
    let text = github(&report());
    let lines: Vec<&str> = text.lines().collect();
    assert!(
        lines[0].starts_with(
            "::warning file=a b.yaml,line=7,col=3,title=no-room-to-scale::minReplicas"
        )
    );
    assert!(
        lines[1].starts_with("::error file=a b.yaml,line="),
        "{}",
        lines[1]
    );
    assert_eq!(lines.len(), 2);
}

#[test]
fn junit_has_a_failed_case_per_finding() {
    let text = junit(&report(), &["a b.yaml".to_owned(), "c.yaml".to_owned()]);
    assert!(
        text.contains("<testsuites name=\"flyball lint\" tests=\"3\" failures=\"2\">"),
        "{text}"
    );
    assert!(
        text.contains("<testcase classname=\"c.yaml\" name=\"lint\"/>"),
        "{text}"
    );
}

#[test]
fn json_and_sarif_have_the_same_findings() {
    let report = report();
    let json = json(&report);
    let sarif = sarif(&report, "1.2.3");
    assert_eq!(json["findings"][0]["rule"], "no-room-to-scale");
    let result = &sarif["runs"][0]["results"][0];
    assert_eq!(result["ruleId"], "no-room-to-scale");
    let place = &result["locations"][0]["physicalLocation"];
    assert_eq!(place["artifactLocation"]["uri"], "a%20b.yaml");
    assert_eq!(place["region"]["startLine"], 7);
    assert_eq!(json["unreadable"].as_array().map(Vec::len), Some(1));
}
