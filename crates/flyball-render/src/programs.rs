//! Programs that probably create autoscalers, such as those of Terraform and Pulumi. They are not run, only named in a note.

use std::path::{Path, PathBuf};

use flyball_manifest::resolve::read::mentions_autoscaler;

use crate::Options;
use crate::tree::{self, Tree};
use crate::unchecked::{Cause, Unchecked};

const IN_CLUSTER: &str = "after deploying them, run `flyball lint -A`";
const CODE: &[&str] = &["ts", "js", "py", "go", "java", "cs"];
/// The name of a tool, the extensions of its files, the file that marks its folders if any language is possible, and how to check them.
const TOOLS: [(&str, &[&str], Option<&str>, &str); 6] = [
    ("Terraform", &["tf", "tofu"], None, IN_CLUSTER),
    ("Pulumi", CODE, Some("Pulumi.yaml"), IN_CLUSTER),
    ("AWS CDK", CODE, Some("cdk.json"), IN_CLUSTER),
    (
        "cdk8s",
        CODE,
        Some("cdk8s.yaml"),
        "run `cdk8s synth`, and check its output",
    ),
    (
        "configuration",
        &["dhall", "pkl", "nix", "k", "bicep"],
        None,
        "render them, and pipe the result to `flyball lint -`",
    ),
    ("shell", &["sh"], None, IN_CLUSTER),
];
/// Folders with the code of others.
const DEPENDENCIES: [&str; 5] = [".terraform", "vendor", "venv", ".venv", "imports"];

/// The files of these tools in the named folder that mention an autoscaler.
pub(crate) fn with_autoscalers(
    tree: &Tree,
    options: &Options,
    is_excluded: &dyn Fn(&str) -> bool,
) -> Vec<Unchecked> {
    let is_wanted = |file: &Path| {
        let has_tool = TOOLS.iter().any(|(_, endings, mark, _)| {
            tree::has_ending(file, endings) || mark.is_some_and(|mark| file.ends_with(mark))
        });
        let mut steps = file.strip_prefix(&tree.folder).unwrap_or(file).iter();
        has_tool
            && !file.is_symlink()
            && !steps.any(|step| DEPENDENCIES.iter().any(|name| step == *name))
    };

    let mut files = Vec::new();
    tree::walk(&tree.folder, &is_wanted, &mut files);

    let found = TOOLS.iter().flat_map(|(tool, endings, mark, advice)| {
        let marked = files
            .iter()
            .filter(|file| mark.is_some_and(|mark| file.ends_with(mark)));
        let folders: Vec<_> = marked.map(|file| tree::parent(file)).collect();
        let is_own = |file: &&PathBuf| {
            tree::has_ending(file, endings)
                && (mark.is_none() || folders.iter().any(|folder| file.starts_with(folder)))
        };

        let own = files
            .iter()
            .filter(is_own)
            .filter(|file| creates_autoscaler(&options.text(file)));
        let names: Vec<_> = own
            .map(|file| tree.name(file))
            .filter(|name| !is_excluded(name))
            .collect();

        let why = format!("these {tool} files probably have autoscalers, which were not checked");
        Cause::Shared { why, advice }.of(names)
    });
    found.collect()
}

fn creates_autoscaler(text: &str) -> bool {
    mentions_autoscaler(text)
        || ["horizontal_pod_autoscaler", "kubectl autoscale"]
            .iter()
            .any(|words| text.contains(words))
}
