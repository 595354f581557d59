//! Transcripts: commands of stock kubectl with their outputs. In a file, each line that begins with
//! `$` is followed by the expected output: stdout, then stderr, then the exit code if it is not 0.
//! `UPDATE_EXPECT=1` records new outputs; read the difference in review.
//!
//! The same file is compared with the embedded API server and, if `FLYBALL_GENUINE` is set (`genuine.rs`), with
//! the real servers.
//!
//! | line | meaning |
//! |---|---|
//! | `$ kubectl WORDS` | a command; it may start with variables such as `KUBE_EDITOR=…` |
//! | `… \| sort`, `\| last`, `\| quiet` | its lines are sorted, or only the last or none is kept, if order or number depend on timing |
//! | `… \| until refused`, `\| until done` | it is repeated until it fails or succeeds, because the real server applies a policy a moment later |
//! | `#` | a comment |
//! | `#! plane: REASON` | the next command runs only on the embedded API server |
//! | `#! plane from here: REASON` | so do all commands after this line |

use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::process;
use flyball_e2e::words::words;
use serde_json::Value;

use crate::kubectl::Cluster;
use crate::tools::redaction::redact;

/// How long a cluster may take to apply a change, on a busy machine, too.
const SOON: Duration = Duration::from_mins(1);

/// A part of a transcript.
#[derive(Debug, PartialEq, Eq)]
enum Part<'a> {
    /// A comment.
    Remark(&'a str),
    /// A command line with its expected output.
    Command {
        line: &'a str,
        golden: String,
        plane_only: bool,
    },
}

fn parts(text: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let mut next_only = false;
    let mut rest_only = false;
    for line in text.lines() {
        // A command's own output may have such lines, but not after an empty one.
        let ended = match parts.last() {
            Some(Part::Command { golden, .. }) => golden == "\n" || golden.ends_with("\n\n"),
            _ => true,
        };
        if ended && line.starts_with('#') {
            next_only |= line.starts_with("#! plane: ");
            rest_only |= line.starts_with("#! plane from here: ");
            parts.push(Part::Remark(line));
        } else if let Some(line) = line.strip_prefix("$ ") {
            parts.push(Part::Command {
                line,
                golden: String::new(),
                plane_only: next_only || rest_only,
            });
            next_only = false;
        } else if let Some(Part::Command { golden, .. }) = parts.last_mut() {
            writeln!(golden, "{line}").unwrap();
        }
    }
    parts
}

#[track_caller]
fn check(name: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/e2e/transcripts")
        .join(name);
    let golden = std::fs::read_to_string(&path).unwrap();
    let cluster = Cluster::referee_or_plane();
    let mut taken = String::new();
    for part in parts(&golden) {
        match part {
            Part::Remark(line) => writeln!(taken, "{line}").unwrap(),
            Part::Command {
                line,
                golden,
                plane_only: true,
            } if cluster.genuine_namespace().is_some() => {
                write!(taken, "$ {line}\n{golden}").unwrap();
            }
            Part::Command { line, .. } => {
                write!(taken, "$ {line}\n{}\n", answer(&cluster, line)).unwrap();
            }
        }
    }

    expect_test::expect_file![path].assert_eq(&taken);
}

fn answer(cluster: &Cluster, line: &str) -> String {
    let (line, filter) = line.split_once(" | ").unwrap_or((line, ""));
    let own = cluster.genuine_namespace().unwrap_or("default");
    let line = line.replace("namespaces/default", &format!("namespaces/{own}"));
    let mut words = words(&line);
    let named = words.iter().take_while(|word| *word != "kubectl").count();
    let mut kubectl = cluster.kubectl();
    for variable in words.drain(..=named).take(named) {
        let (name, value) = variable.split_once('=').unwrap();
        kubectl.env(name, value);
    }
    kubectl.args(&words);
    let (code, out, err) = until(SOON, || {
        let answer = process::run(&mut kubectl);
        match (filter, answer.0) {
            ("until refused", Some(0)) | ("until done", Some(1)) => Err(format!("{answer:?}")),
            _ => Ok(answer),
        }
    });
    let home = |text: String| match cluster.genuine_namespace() {
        Some(namespace) => text.replace(namespace, "default"),
        None => text,
    };
    let out = home(out);
    let err = home(err);
    let out = if words.contains(&"--raw".to_owned()) {
        sorted(&out)
    } else {
        out
    };
    // Texts of `kubectl explain` contain durations, which are not ages.
    let out = if words[0] == "explain" {
        out
    } else {
        redact(&out)
    };
    let mut lines: Vec<String> = out.lines().map(str::to_owned).collect();
    match filter {
        "" | "until refused" | "until done" => {}
        "quiet" => lines.clear(),
        "sort" => lines.sort(),
        "last" => drop(lines.drain(..lines.len().saturating_sub(1))),
        other => panic!("there is no filter {other:?}"),
    }
    let err = redact(&err);
    lines.extend(err.lines().filter(|line| !is_log(line)).map(str::to_owned));
    if code != Some(0) {
        lines.push(format!("(exit code {})", code.unwrap_or(-1)));
    }
    let mut text = String::new();
    for line in lines {
        writeln!(text, "{}", line.trim_end()).unwrap();
    }
    text
}

/// Whether this is a line of kubectl's own log, such as `I1217 08:39:42.016531 …`.
fn is_log(line: &str) -> bool {
    let mark: String = line
        .chars()
        .take(8)
        .map(|c| if c.is_ascii_digit() { '0' } else { c })
        .collect();
    mark == "I0000 00"
}

/// A JSON object with sorted fields, because their order has no meaning, and without
/// `managedFields`, which the embedded API server does not record for every object. Other text is returned unchanged.
fn sorted(text: &str) -> String {
    let Ok(mut value) = serde_json::from_str::<Value>(text) else {
        return text.to_owned();
    };
    forget_managers(&mut value);
    value.to_string()
}

fn forget_managers(value: &mut Value) {
    if let Some(metadata) = value["metadata"].as_object_mut() {
        metadata.remove("managedFields");
    }
    for item in value["items"].as_array_mut().into_iter().flatten() {
        forget_managers(item);
    }
}

#[test]
fn a_transcript_is_read_into_its_commands() {
    let text =
        "# About.\n$ kubectl a\none\n\n#! plane: why\n$ kubectl b\nx\n# no remark\n\n$ kubectl c\n";
    let command = |line, golden: &str, plane_only| Part::Command {
        line,
        golden: golden.to_owned(),
        plane_only,
    };
    assert_eq!(
        parts(text),
        [
            Part::Remark("# About."),
            command("kubectl a", "one\n\n", false),
            Part::Remark("#! plane: why"),
            command("kubectl b", "x\n# no remark\n\n", true),
            command("kubectl c", "", false),
        ]
    );
}

#[test]
fn a_line_of_kubectls_log_is_recognized() {
    assert!(is_log("I1217 08:39:42.016531   29631 reflector.go:664] x"));
    assert!(!is_log("Ingress one"));
}

#[test]
fn objects_are_applied_created_and_deleted() {
    check("apply.txt");
}

#[test]
fn objects_are_printed_in_every_form() {
    check("get.txt");
}

#[test]
fn objects_are_described() {
    check("describe.txt");
}

#[test]
fn objects_are_changed_by_every_verb() {
    check("change.txt");
}

#[test]
fn objects_are_edited_and_replaced() {
    check("edit.txt");
}

#[test]
fn rollouts_are_paused_restarted_and_taken_back() {
    check("rollout.txt");
}

#[test]
fn manifests_are_compared_dry_run_and_pruned() {
    check("declare.txt");
}

#[test]
fn lists_are_paged_sorted_and_filtered() {
    check("list.txt");
}

#[test]
fn labels_annotations_and_patches_are_put_on_objects() {
    check("attach.txt");
}

#[test]
fn dependents_are_deleted_with_their_owner_or_stay() {
    check("delete.txt");
}

#[test]
fn kubectl_creates_and_sets_without_manifests() {
    check("make.txt");
}

#[test]
fn a_cluster_lists_its_apis_and_its_events() {
    check("look.txt");
}

#[test]
fn a_custom_kind_is_defined_used_and_deleted() {
    check("custom.txt");
}

#[test]
fn sync_periods_are_limited_by_admission_policies() {
    check("policies.txt");
}
