//! Checks that the outputs in the documentation are the real ones. Two kinds of ```` ```console
//! ```` blocks are compared with the program:
//!
//! - If its commands need no cluster, a block is run in a folder with `scenarios/` and `fixtures/`. `$ cat FILE`
//!   shows a file that later commands of the page read, and a line `...` stands for omitted lines.
//!   `UPDATE_EXPECT=1` writes new outputs.
//! - The blocks of `metrics.md` are run on a cluster with the scenario of that page
//!   (`metric_kinds`).
//!
//! The other blocks are run by `manual` and by `conformance/suite`.

use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use expect_test::expect_file;
use flyball_e2e::markdown::{END, OMITTED, blocks, commands};
use flyball_e2e::process::{flyball, workspace};
use flyball_e2e::words::words;

const BEGIN: &str = "```console\n";

/// The end of a line whose command continues on the next line.
const CONTINUED: &str = " \\\n  ";
/// Stands for [`CONTINUED`] while a block is run, so that each command is one line.
const JOINED: &str = "\0";

/// How the README starts the program.
const IN_A_CLONE: &str = "cargo run --locked --";

/// Commands that need no cluster.
const OFFLINE: [&str; 7] = [
    "cat ",
    "flyball simulate ",
    "flyball tune ",
    "flyball validate ",
    "flyball convert ",
    "flyball lint ",
    "flyball explain -f ",
];

#[test]
fn every_command_that_needs_no_cluster_prints_what_is_shown() {
    for page in pages() {
        let text = fs::read_to_string(&page).unwrap();

        expect_file![page].assert_eq(&printed(&text));
    }
}

fn pages() -> Vec<PathBuf> {
    let entries = ["docs", "docs/reference"]
        .into_iter()
        .flat_map(|folder| fs::read_dir(workspace().join(folder)).unwrap());
    let mut pages: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    pages.retain(|page| page.extension().is_some_and(|ending| ending == "md"));
    pages.push(workspace().join("README.md"));
    pages.sort();
    pages
}

/// The file `web.yaml` of the page about tuning, which other pages use, too.
fn first_manifests() -> String {
    let page = fs::read_to_string(workspace().join("docs/tuning.md")).unwrap();
    let mut all = blocks(&page, "console").flat_map(commands);
    let (_, manifests) = all.find(|(line, _)| *line == "cat web.yaml").unwrap();
    manifests.to_owned()
}

/// The page with each output as it is printed now.
fn printed(text: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    for name in ["scenarios", "fixtures"] {
        let source = workspace().canonicalize().unwrap().join(name);
        symlink(source, folder.path().join(name)).unwrap();
    }
    fs::write(folder.path().join("web.yaml"), first_manifests()).unwrap();

    let mut parts = text.split(BEGIN);
    let mut page = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (block, rest) = part.split_once(END).expect("the block has an end");
        let joined = block.replace(CONTINUED, JOINED);
        let commands = commands(&joined);
        let is_offline = |(line, _): &(&str, _)| {
            let line = line.replace(IN_A_CLONE, "flyball");
            let reads_cluster = line.split(' ').nth(2) == Some("hpa/web");
            !reads_cluster && OFFLINE.iter().any(|begin| line.starts_with(begin))
        };
        page += BEGIN;
        if commands.iter().all(is_offline) {
            page += &run_all(folder.path(), &commands).replace(JOINED, CONTINUED);
        } else {
            page += block;
        }
        page += END;
        page += rest;
    }
    page
}

fn run_all(folder: &Path, commands: &[(&str, &str)]) -> String {
    let run = |(line, shown): &(&str, &str)| {
        let shown = shown.trim_end().to_owned() + "\n";
        let output = match line.strip_prefix("cat ") {
            Some(file) => {
                fs::write(folder.join(file), &shown).unwrap();
                shown
            }
            None => match on_a_terminal(folder, &line.replace(JOINED, " ")) {
                printed if is_excerpt(&shown, &printed) => shown,
                printed => printed,
            },
        };
        format!("$ {line}\n{output}")
    };
    commands.iter().map(run).collect()
}

/// Whether `shown` marks omitted lines, and its other lines were printed in this order.
fn is_excerpt(shown: &str, printed: &str) -> bool {
    let mut printed = printed.lines();
    let mut kept = shown.lines().filter(|line| *line != OMITTED);
    shown.lines().any(|line| line == OMITTED) && kept.all(|line| printed.any(|found| found == line))
}

/// Stdout and stderr together, in the order in which they were written.
fn on_a_terminal(folder: &Path, line: &str) -> String {
    let screen = folder.join(".screen");
    let file = File::create(&screen).unwrap();
    flyball()
        .args(&words(&line.replace(IN_A_CLONE, "flyball"))[1..])
        .current_dir(folder)
        .stdin(Stdio::null())
        .stdout(file.try_clone().unwrap())
        .stderr(file)
        .status()
        .unwrap();
    fs::read_to_string(screen).unwrap()
}

#[test]
fn an_excerpt_has_a_mark_and_only_lines_that_were_printed() {
    for (shown, is_right) in [
        ("a\n...\nc\n", true),
        ("a\nc\n", false),
        ("c\n...\na\n", false),
        ("...\nd\n", false),
    ] {
        assert_eq!(is_excerpt(shown, "a\nb\nc\n"), is_right, "{shown:?}");
    }
}
