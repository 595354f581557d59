//! `flyball lint --fix`: it changes what it says and nothing else, or nothing at all.

use std::fs;
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::process::Command;

use flyball_e2e::fixes::{WEB, in_folder, metric, web};
use flyball_e2e::process::{flyball, run};
use serde_json::Value;

/// The text after `--fix --write`, and the messages. JSON must announce a fix exactly if there is one, and a second run
/// must find none.
#[track_caller]
fn fixed(text: &str) -> (String, String) {
    let folder = tempfile::tempdir().unwrap();
    let (folder, file) = (folder.path(), folder.path().join("web.yaml"));
    fs::write(&file, text).unwrap();
    let (_, json, _) = in_folder(folder, "lint web.yaml -o json");
    let json: Value = serde_json::from_str(&json).unwrap();
    let mut findings = json["findings"].as_array().unwrap().iter();
    let is_announced = findings.any(|finding| finding["fixable"] == true);
    let (_, _, messages) = in_folder(folder, "lint web.yaml --fix --write");
    let after = fs::read_to_string(&file).unwrap();
    assert_eq!(is_announced, after != text, "{json:#}{messages}");
    assert_eq!(in_folder(folder, "lint web.yaml --fix").1, "");
    (after, messages)
}

#[track_caller]
fn check(before: &str, after: &str) {
    let (found, messages) = fixed(before);
    assert_eq!(found, after, "{messages}");
}

#[test]
fn a_stateful_set_of_another_group_is_a_target_like_any_other() {
    let text = web().replace("apps/v1", "apps.kruise.io/v1beta1");
    let text = text.replace("Deployment", "StatefulSet");
    let (_, alone) = text.split_once("---\n").unwrap();
    for text in [&text, alone] {
        check(text, text);
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("web.yaml"), text).unwrap();
        let (code, out, _) = in_folder(folder.path(), "lint web.yaml");
        assert_eq!((code, out.as_str()), (Some(0), ""));
    }
}

#[test]
fn a_misspelled_field_keeps_its_place_and_its_comments() {
    let text = web()
        + "  # slow down, see the runbook
  behaviour:
    scaleDown:
      # ten minutes, because of the cache
      stabilizationWindowSeconds: 600  # agreed
";
    check(&text, &text.replace("behaviour", "behavior"));
}

#[test]
fn a_scaled_object_gets_the_spelling_of_its_own_fields_if_it_is_then_valid() {
    let text = "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {name: web}\nspec:
  scaleTargetRef: {name: web}
  maxReplicasCount: 9 # agreed
  triggers: [{type: cpu, metricType: Utilization, metadata: {value: '70'}}]\n";
    check(text, &text.replace("ReplicasCount", "ReplicaCount"));
    let invalid = format!("{text}  minReplica: 2\n");
    check(&invalid, &invalid);
}

#[test]
fn metrics_of_the_first_beta_keep_their_comments_and_line_ends() {
    let text = |version: &str, target: &str| {
        let metric = "  # cpu first\n  - type: Resource\n    resource:\n      name: cpu\n";
        let text = format!("{WEB}{metric}      {target}: 80 # measured\n");
        text.replace("autoscaling/v2", version)
            .replace('\n', "\r\n")
    };
    let target = "target:\n        type: Utilization\n        averageUtilization";

    // Many have changed only the version.
    for version in ["autoscaling/v2beta1", "autoscaling/v2"] {
        check(
            &text(version, "targetAverageUtilization"),
            &text("autoscaling/v2", target),
        );
    }
}

fn with_metrics(numbers: &[u8]) -> String {
    let metrics = numbers.iter().map(|one| metric(&format!("m{one}"), "10"));
    WEB.to_owned() + &metrics.collect::<String>()
}

const TWO_TWICE: [u8; 12] = [0, 1, 1, 3, 4, 5, 6, 7, 8, 9, 9, 11];

#[test]
fn of_more_than_ten_metrics_only_the_repeated_ones_are_removed() {
    let once = with_metrics(&[0, 1, 3, 4, 5, 6, 7, 8, 9, 11]);
    check(&with_metrics(&TWO_TWICE), &once);
}

#[test]
fn metrics_that_differ_in_a_wrong_value_are_both_kept() {
    let text = [WEB, &metric("size", "1MB"), &metric("size", "2MB")].concat();
    check(&text, &text.replace("MB", "M"));
}

#[test]
fn an_old_deployment_gets_the_selector_that_was_its_default() {
    let without = web().replace("  selector:\n    matchLabels: {app: web}\n", "");
    let selector = "  selector:\n    matchLabels:\n      app: web\n---";
    check(
        &without.replace("apps/v1", "extensions/v1beta1"),
        &without.replace("---", selector),
    );
}

#[test]
fn an_object_that_a_fix_would_leave_invalid_or_change_in_other_ways_stays_as_it_is() {
    let old = web().replace("autoscaling/v2", "autoscaling/v2beta2");
    let list = "apiVersion: v1\nkind: List\nitems:
- {apiVersion: a.example/v1, kind: Note, metadata: {name: a}, text: &kind deployment}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a},
   spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: *kind, name: a}}}\n";
    let rollback = web().replacen("apps/v1", "extensions/v1beta1", 1);
    for (text, why) in [
        (
            web().replace("minReplicas: 2", "minReplica: 200"),
            "web.yaml:26: HorizontalPodAutoscaler/web is not fixed: it would not be valid: spec.maxReplicas",
        ),
        (
            web().replace("minReplicas: 2", "minReplica: 2\n  minreplicas: 3"),
            "unknown field",
        ),
        (
            rollback.replacen("spec:\n", "spec:\n  rollbackTo: {}\n", 1),
            "rollbackTo",
        ),
        (old.replace("80}", "80%}"), "it would not be valid"),
        (
            old + "---\n{{- if .Values.more }}\nkind: A\n{{- end }}\n",
            "template",
        ),
        (list.to_owned(), "alias"),
    ] {
        let (after, messages) = fixed(&text);
        assert_eq!(after, text);
        assert!(messages.contains(why), "{messages}");
    }
}

#[test]
fn what_has_two_possible_meanings_gets_advice_only() {
    let budget = "---\napiVersion: policy/v1beta1\nkind: PodDisruptionBudget\nmetadata: {name: all}
spec: {maxUnavailable: 1, selector: {}}\n";
    let set = web().replace("Deployment", "StatefulSet");
    for text in [
        web().replace("minReplicas", "mixReplicas"),
        WEB.to_owned() + &metric("size", "100mB"),
        web() + budget,
        set.replacen("apps/v1", "apps/v1beta1", 1),
    ] {
        check(&text, &text);
    }
}

#[test]
fn a_file_keeps_its_permissions_and_links() {
    let folder = tempfile::tempdir().unwrap();
    let [file, link] = ["web.txt", "link.yaml"].map(|name| folder.path().join(name));
    fs::write(&file, web().replace("minReplicas", "minReplica")).unwrap();
    fs::set_permissions(&file, fs::Permissions::from_mode(0o750)).unwrap();
    symlink("web.txt", &link).unwrap();
    in_folder(folder.path(), "lint link.yaml --fix --write");
    assert_eq!(fs::read_to_string(&file).unwrap(), web());
    assert_eq!(file.metadata().unwrap().permissions().mode() & 0o777, 0o750);
    assert!(link.is_symlink());
}

/// A limit for the size of files fails like a full disk.
#[test]
fn if_the_disk_is_full_the_file_stays_as_it_is_also_with_a_hard_link() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("web.yaml");
    let before = with_metrics(&TWO_TWICE);
    fs::write(&file, &before).unwrap();
    for links in 1..=2 {
        let script = "trap '' XFSZ; ulimit -f 1; exec \"$0\" lint --fix --write \"$1\"";
        let mut command = Command::new("bash");
        command.args(["-c", script]).arg(flyball().get_program());
        let (code, _, messages) = run(command.arg(&file));
        assert_eq!(code, Some(1), "{messages}");
        assert!(messages.contains("all files are unchanged"), "{messages}");
        assert_eq!(fs::read_to_string(&file).unwrap(), before);
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), links);
        fs::hard_link(&file, folder.path().join(format!("link-{links}"))).unwrap();
    }
}

#[cfg(unix)]
#[test]
fn an_interrupt_leaves_only_whole_files() {
    use std::os::unix::process::ExitStatusExt as _;
    use std::time::Duration;

    use flyball_e2e::deadline::until;
    use flyball_e2e::process::{Process, flyball};
    use flyball_e2e::repository::{Repository, WEB};

    const FILES: usize = 300;
    let manifest = |number: usize| WEB.replace("web", &format!("web-{number}"));
    let old = |number| manifest(number).replace("autoscaling/v2", "autoscaling/v2beta2");

    for signal in ["INT", "TERM"] {
        let repository = Repository::new(&[]);
        for number in 0..FILES {
            repository.write(&format!("all/{number}.yaml"), &old(number));
        }

        let mut command = flyball();
        command
            .args(["lint", "--fix", "--write", "all"])
            .current_dir(repository.at(""));
        let process = Process::start(&mut command, &repository.at("../log"));
        until(Duration::from_mins(1), || {
            let log = process.stderr();
            log.contains("changed").then_some(()).ok_or(log)
        });
        process.signal(signal);

        // On a fast disk, it may have finished.
        let status = process.wait();
        assert!(
            status.signal().is_some() || status.code() == Some(1),
            "{status}"
        );

        assert_eq!(fs::read_dir(repository.at("all")).unwrap().count(), FILES);
        for number in 0..FILES {
            let text = repository.read(&format!("all/{number}.yaml"));
            assert!(text == old(number) || text == manifest(number), "{text}");
        }
    }
}
