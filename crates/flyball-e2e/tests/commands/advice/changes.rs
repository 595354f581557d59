//! How `flyball tune` hands over its advice: in a file, as a command, or with the reason why it can't.

use flyball_e2e::repository::{Repository, WEB};

use super::{CHECKOUT, LUNCH, printed};

/// A rise for which only the maximum is too low.
const RISE: &str = "--load 6000m..x2";

/// The manifests as `kubectl get -o yaml` prints them, with these lines in the metadata.
fn exported(manifests: &str, metadata: &str) -> String {
    let server = "\nmetadata:\n  namespace: shop\n  resourceVersion: '7'\n";
    manifests.replace("\nmetadata:\n", &format!("{server}{metadata}"))
}

#[test]
fn advice_that_no_file_can_take_fails_write() {
    let repository = Repository::new(&[]);
    let line = "tune article-spike --set max=6";

    let shown = repository.flyball(line);
    assert!(
        shown.code == 0 && !shown.error.contains("--write"),
        "{shown:?}"
    );

    let written = repository.flyball(&format!("{line} --write"));
    assert_eq!(written.code, 1, "{written:?}");
    assert!(
        written
            .error
            .contains("nothing was written: article-spike is a built-in")
    );
}

#[test]
fn only_comments_next_to_a_changed_value_are_pointed_out() {
    let commented = CHECKOUT
        .replace("minReplicas: 3", "minReplicas: 3 # one for each zone")
        .replace("    scaleUp: {", "    # Ignore blips.\n    scaleUp: {")
        .replace("180}", "180} # 3 minutes")
        .replace("900}", "900} # 15 minutes");
    let repository = Repository::new(&[("web.yaml", &commented), ("lunch.csv", LUNCH)]);

    let ended = repository.flyball("tune web.yaml --load lunch.csv --write");

    let notes = ended
        .error
        .lines()
        .filter(|it| it.contains("check this comment"));
    let notes: Vec<_> = notes.collect();
    assert_eq!(notes.len(), 2, "{ended:?}");

    let written = repository.read("web.yaml");
    for (note, comment) in notes.iter().zip(["# Ignore blips.", "# 3 minutes"]) {
        let index = written.lines().position(|line| line.ends_with(comment));
        let place = format!("web.yaml:{}:", index.unwrap() + 1);
        assert!(note.contains(&place) && !note.contains(comment), "{note}");
    }
}

#[test]
fn an_exported_autoscaler_gets_a_command_unless_its_file_is_wanted() {
    let repository = Repository::new(&[("web.yaml", &exported(WEB, ""))]);

    let out = printed(&repository, &format!("tune web.yaml {RISE}"));
    let command = r#"kubectl -n shop patch hpa/web --type=merge -p '{"spec":{"maxReplicas":15}}'"#;
    assert!(out.contains(command) && !out.contains("+++"), "{out}");

    printed(&repository, &format!("tune web.yaml {RISE} --write"));
    assert!(repository.read("web.yaml").contains("maxReplicas: 15"));
}

#[test]
fn the_command_for_a_scaled_object_has_nothing_but_the_changed_field_of_a_trigger() {
    let scaled_object = "apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: mail
spec:
  scaleTargetRef: {name: mail}
  triggers:
  - {type: redis, metadata: {address: 'redis:6379', listName: secret, listLength: '10'}}
";
    let repository = Repository::new(&[("mail.yaml", &exported(scaled_object, ""))]);

    let out = printed(
        &repository,
        "tune mail.yaml --load 200..300 --capacity 40 --peak 80 --set metric-kind=load",
    );

    let command = out.lines().find(|it| it.starts_with("kubectl")).unwrap();
    assert!(
        command.contains("patch scaledobject/mail --type=json"),
        "{out}"
    );
    assert!(
        command.contains("/spec/triggers/0/metadata/listLength"),
        "{out}"
    );
    assert!(!command.contains("secret"), "{out}");
}

#[test]
fn an_exported_keda_hpa_gets_no_command_that_keda_would_undo() {
    let label = "  labels: {scaledobject.keda.sh/name: mail}\n";
    let repository = Repository::new(&[("web.yaml", &exported(WEB, label))]);

    let ended = repository.flyball(&format!("tune web.yaml {RISE}"));

    assert!(!ended.out.contains("kubectl"), "{ended:?}");
    assert!(
        ended.out.contains("Make that change in ScaledObject mail"),
        "{ended:?}"
    );
}

#[test]
fn a_file_comes_before_an_object_with_the_same_name() {
    let repository = Repository::new(&[("hpa/web", WEB)]);

    let out = printed(&repository, &format!("tune hpa/web {RISE}"));

    assert!(out.contains("+++ hpa/web"), "{out}");
}
