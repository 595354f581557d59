//! The script of the scheduled workflow, with a real Git repository and a stand-in for `gh`.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use flyball_e2e::process::{flyball, run, workspace};

use super::fixed::{IDLE, add, deployment};
use super::server::Prometheus;
use super::written::Record;

/// It notes each change of a pull request, and knows whether one is open.
const GH: &str = r#"#!/bin/sh
cd "$HOME"
case $2 in
    list) test ! -f open || echo 7; exit ;;
    create) touch open ;;
    close) rm open ;;
esac
printf '%s' "$2" >> calls
"#;

/// Runs shell commands in the folder of the test, which is also the home, and returns the exit code and the output.
fn shell(prometheus: &Prometheus, commands: &str) -> (i32, String) {
    let home = prometheus.folder.path();
    let binary = flyball();
    let own = [home, Path::new(binary.get_program()).parent().unwrap()];
    let others = env::var_os("PATH").unwrap();
    let path = own
        .map(Path::to_owned)
        .into_iter()
        .chain(env::split_paths(&others));

    let mut command = Command::new("sh");
    command
        .args(["-ec", commands])
        .current_dir(home)
        .env_clear();
    command
        .env("HOME", home)
        .env("PATH", env::join_paths(path).unwrap())
        .env(
            "SCRIPT",
            workspace().join("deploy/weekly/flyball-pull-request.sh"),
        );
    let (code, out, error) = run(&mut command);
    (code.unwrap(), out + &error)
}

#[test]
fn one_pull_request_is_opened_updated_left_alone_and_closed() {
    let mut record = Record::default();
    add(&mut record, "web", &[IDLE]);
    let web = deployment("web", "1", "4Gi");
    let prometheus = record.serve(std::slice::from_ref(&web), "");

    fs::write(prometheus.path("web.json"), format!("{web:#}\n")).unwrap();
    fs::write(prometheus.path("gh"), GH).unwrap();
    fs::set_permissions(prometheus.path("gh"), fs::Permissions::from_mode(0o755)).unwrap();
    let must = |commands: &str| {
        let (code, out) = shell(&prometheus, commands);
        assert_eq!(code, 0, "{out}");
        out
    };
    must(
        "git config --global user.name owner; git config --global user.email owner@localhost
         git init -qb main origin; cd origin; cp ../web.json .; git add .; git commit -qm first",
    );

    let weekly = |hour: u32, flags: &str| {
        let script = format!(
            r#"rm -rf clone; : > calls; git clone -q --depth 1 "file://$HOME/origin" clone; cd clone
            "$SCRIPT" -A -f ../today.json --prometheus http://{} --until 2026-03-01T{hour}:00:00Z --write {flags}"#,
            prometheus.address
        );
        let (code, out) = shell(&prometheus, &script);
        let calls = fs::read_to_string(prometheus.path("calls")).unwrap();
        ((code, calls), out)
    };
    let expect = |hour, flags, code, calls: &str| {
        let (ended, out) = weekly(hour, flags);
        assert_eq!(ended, (code, calls.to_owned()), "{out}");
    };
    let pushed = || must("git -C origin log --format=%H -p main..flyball/sizes");

    expect(20, "--keep requests.memory", 0, "create");
    let first = pushed();
    assert!(
        first.contains("400m") && first.contains("flyball-cuts.txt") && !first.contains("2Gi"),
        "{first}"
    );

    expect(21, "", 0, "edit");
    let second = pushed();
    assert!(
        second.contains("400m") && second.contains("2Gi"),
        "{second}"
    );

    // Neither the same advice nor a failure changes the pull request.
    expect(22, "", 0, "");
    expect(22, "--cluster-label cluster=other", 5, "");
    assert_eq!(pushed(), second);

    must(
        "cd origin; git switch -q flyball/sizes; git commit -q --allow-empty -m review; git switch -q main",
    );
    let reviewed = pushed();
    expect(22, "--keep requests.memory", 0, "");
    assert_eq!(pushed(), reviewed);

    must("git -C origin branch -f flyball/sizes flyball/sizes^");
    expect(22, "--keep requests.cpu --keep requests.memory", 0, "close");
}
