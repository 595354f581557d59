//! Programs that probably create autoscalers, such as those of Terraform and Pulumi. They are not run, only named.

use std::path::{Path, PathBuf};

use flyball_manifest::resolve::read::mentions_autoscaler;

use crate::tree::{self, Tree};
use crate::unchecked::{Cause, Warning};
use crate::{Options, Reading};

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

/// Adds the files of these tools in the named folder that mention an autoscaler.
pub(crate) fn add(
    reading: &mut Reading,
    tree: &Tree,
    options: &Options,
    is_excluded: &dyn Fn(&str) -> bool,
) {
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

    for (tool, endings, mark, advice) in TOOLS {
        let marked = files
            .iter()
            .filter(|file| mark.is_some_and(|mark| file.ends_with(mark)));
        let folders: Vec<_> = marked.map(|file| tree::parent(file)).collect();
        let is_own = |file: &&PathBuf| {
            tree::has_ending(file, endings)
                && (mark.is_none() || folders.iter().any(|folder| file.starts_with(folder)))
        };

        let mut names = Vec::new();
        for file in files.iter().filter(is_own) {
            let name = tree.name(file);
            let text = options.text(file);
            if creates_autoscaler(&text) && !is_excluded(&name) {
                reading.skipped.extend(Warning::of_source(&name, &text));
                names.push(name);
            }
        }

        let why = format!("these {tool} files probably have autoscalers, which were not checked");
        reading
            .unchecked
            .extend(Cause::Shared { why, advice }.of(names));
    }
}

fn creates_autoscaler(text: &str) -> bool {
    mentions_autoscaler(text)
        || ["horizontal_pod_autoscaler", "kubectl autoscale"]
            .iter()
            .any(|words| text.contains(words))
}
