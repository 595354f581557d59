//! A check that was not made, was interrupted, or could not print its result is no pass.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::os::unix::process::ExitStatusExt as _;
use std::process::Stdio;

use flyball_e2e::process::flyball;

use super::{Repository, WEB};

/// The Deployment in a base, and the HPA in an overlay whose kustomization has this text.
fn overlay(web: &str, kustomization: &str) -> Repository {
    let (deployment, hpa) = web.split_once("---\n").unwrap();
    Repository::new(&[
        ("base/web.yaml", deployment),
        ("base/kustomization.yaml", "resources: [web.yaml]"),
        ("prod/hpa.yaml", hpa),
        ("prod/kustomization.yaml", kustomization),
    ])
}

#[test]
fn a_broken_overlay_fails_in_every_format() {
    let repository = overlay(WEB, "resources: [../base]\npatches: [{path: hpa.yaml}]");

    for format in ["text", "json", "yaml", "sarif", "junit", "github"] {
        let ended = repository.flyball(&format!("lint . -o {format}"));
        assert!(
            ended.code == 7 && ended.out.contains("./prod was not rendered"),
            "{ended:?}"
        );
    }
    for command in ["lint .", "validate ."] {
        let ended = repository.flyball(command);
        assert!(
            ended.code == 7 && ended.error.contains("not checked: 1"),
            "{ended:?}"
        );
    }
}

#[test]
fn without_kustomize_an_overlay_is_still_checked_together_with_its_base() {
    let web = WEB.replace("{cpu: \"1\"}", "{}");
    let repository =
        overlay(&web, "resources: [../base, hpa.yaml]\nnamespace: prod").without_tools();

    let (findings, _) = repository.lint(".");

    assert_eq!(
        findings,
        [
            "./base/web.yaml:15 request-missing",
            "./prod:0 folder-not-checked"
        ]
    );
}

#[test]
fn a_closed_output_changes_neither_the_exit_code_nor_what_is_written() {
    let invalid = WEB.replace("minReplicas: 2", "minReplicas: 20");
    let repository = Repository::new(&[("web.yaml", WEB), ("invalid.yaml", &invalid)]);

    for (arguments, expected) in [
        ("lint invalid.yaml", 1),
        ("validate invalid.yaml", 6),
        ("lint -o json web.yaml", 0),
        ("tune web.yaml --load x9 --write", 0),
    ] {
        let (_, closed) = std::io::pipe().unwrap();
        let mut command = flyball();
        command
            .args(arguments.split(' '))
            .current_dir(repository.at(""));

        let status = command
            .stdout(closed)
            .stderr(Stdio::null())
            .status()
            .unwrap();
        assert_eq!(status.code(), Some(expected), "{arguments}");
    }
    assert_ne!(repository.read("web.yaml"), WEB);
}

#[test]
fn temporary_copies_are_private_and_a_signal_removes_them() {
    for signal in [2, 15] {
        let repository = overlay(WEB, "resources: [../base, hpa.yaml]\nnamespace: prod");
        let scratch = repository.at("../scratch");
        fs::create_dir(&scratch).unwrap();

        // It stands in for kustomize, and signals the command while the copy exists.
        let script = format!(
            "#!/bin/sh\n/bin/ls -ld ../scratch/flyball-* > ../listed\nkill -{signal} $PPID\n"
        );
        repository.write("../bin/kustomize", &script);
        fs::set_permissions(
            repository.at("../bin/kustomize"),
            Permissions::from_mode(0o755),
        )
        .unwrap();

        let mut command = flyball();
        command.args(["lint", "."]).current_dir(repository.at(""));
        command
            .env("PATH", repository.at("../bin"))
            .env("TMPDIR", &scratch);
        assert_eq!(command.output().unwrap().status.signal(), Some(signal));

        let listed = repository.read("../listed");
        assert!(
            !listed.is_empty() && listed.lines().all(|line| line.starts_with("drwx------")),
            "{listed}"
        );
        assert_eq!(fs::read_dir(scratch).unwrap().count(), 0);
    }
}

#[test]
fn an_overlap_names_a_few_workloads_and_counts_the_others() {
    let copies: Vec<_> = (0..10)
        .map(|number| WEB.replace("name: web", &format!("name: web-{number}")))
        .collect();
    let (_, report) = Repository::new(&[("all.yaml", &copies.join("---\n"))]).lint(".");

    let message = report["findings"][0]["message"].as_str().unwrap();
    assert!(
        message.ends_with("Deployment/web-3 and 6 more"),
        "{message}"
    );
}
