//! `flyball convert`: converts the autoscalers in manifests to another version, or makes their MetricSources.

mod adapter;

use std::path::{Path, PathBuf};

use clap::ValueEnum;
use flyball_manifest::{Difference, Report, Target};
use flyball_render::patched_folder;
use thiserror::Error;

use crate::exit::{ManifestsRefused, UsageError, exit_code};
use crate::manifest_files::{self, RenderArgs, Skipped};
use crate::output;

/// Convert the HorizontalPodAutoscalers in manifests to another version, if they scale as before. Or make their MetricSources
/// from the rules of prometheus-adapter
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Version to convert to: autoscaling/v1, autoscaling/v2, or twin for
    /// autoscaling.flyball.dev/v2. With metricsources, it prints their MetricSources instead
    #[arg(long, value_enum, value_name = "VERSION")]
    to: Version,

    /// Convert even if an autoscaler could scale differently, or a metric gets no MetricSource
    #[arg(long)]
    allow_loss: bool,

    /// Also refuse changes that don't affect scaling, such as a field that becomes an annotation
    #[arg(long, conflicts_with = "allow_loss")]
    strict: bool,

    #[command(flatten)]
    adapter: adapter::AdapterArgs,

    #[command(flatten)]
    manifests: manifest_files::ManifestArgs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Version {
    V1,
    V2,
    Twin,
    Metricsources,
}

impl From<Version> for Target {
    fn from(version: Version) -> Self {
        match version {
            Version::V1 => Self::V1,
            Version::V2 | Version::Metricsources => Self::V2,
            Version::Twin => Self::Twin,
        }
    }
}

/// What would be lost has been printed.
#[derive(Debug, Error)]
#[error("nothing was converted, because scaling would change; --allow-loss converts anyway")]
struct WouldLose;

exit_code!(Object: WouldLose);

/// Prints nothing if any file has a problem.
pub(crate) fn run(args: &Args) -> crate::Result<()> {
    if args.adapter.adapter_config.is_some() && args.to != Version::Metricsources {
        return Err(UsageError("--adapter-config needs --to metricsources".to_owned()).into());
    }

    let checker = args.manifests.checker();
    let mut text = String::new();
    let mut problems = 0;
    let mut has_loss = false;
    let mut skipped = Skipped::default();

    for path in args.manifests.files() {
        let file = output::harmless(&path.to_string_lossy());
        let converted = match manifest_files::read(&path) {
            Ok(bytes) => checker.convert(&bytes, args.to.into()),
            Err(error) => Err(Report::of_unreadable(&error)),
        };

        let mut found = Vec::new();
        match converted {
            Ok(converted) => {
                // MetricSources leave the autoscalers as they are.
                let differences = converted.differences.iter();
                for (object, difference) in
                    differences.filter(|_| args.to != Version::Metricsources)
                {
                    let (Difference::Form(what) | Difference::Loss(what)) = difference;
                    output::to_stderr(format_args!(
                        "{file}: {}",
                        output::harmless(&format!("{object}: {what}"))
                    ));

                    has_loss |= matches!(difference, Difference::Loss(_));
                    problems += usize::from(args.strict);
                }
                join(&mut text, &converted.text);
                args.manifests
                    .sort(&path, converted.skipped, &mut found, &mut skipped);
            }
            Err(_) if is_left_out_as_patch(&path, &args.manifests.paths())? => {}
            Err(report) => {
                found = report.problems;
                args.manifests
                    .sort(&path, report.skipped, &mut found, &mut skipped);
            }
        }

        problems += found.len();
        for problem in &found {
            output::to_stderr(output::problem(&file, problem));
        }
    }

    skipped.report();
    if problems > 0 {
        return Err(ManifestsRefused { problems }.into());
    }

    if has_loss && !args.allow_loss {
        return Err(WouldLose.into());
    }

    if let Some(config) = &args.adapter.adapter_config {
        return args.adapter.print_sources(config, &text, args.allow_loss);
    }
    output::verbatim(&text)?;
    Ok(())
}

/// A patch has only a part of an autoscaler, so it can't be converted, and is not wrong. Prints a note for one in a folder.
///
/// # Errors
/// The user has named the patch itself.
fn is_left_out_as_patch(file: &Path, named: &[PathBuf]) -> Result<bool, UsageError> {
    let options = RenderArgs::default().options();
    let Some(folder) = patched_folder(file, named, &options) else {
        return Ok(false);
    };

    let text = format!(
        "{} was not converted, because it is a patch of {folder}; change it by hand, or convert \
         the output of `kubectl kustomize`",
        file.display()
    );
    if named.iter().any(|path| path == file) {
        return Err(UsageError(output::harmless(&text)));
    }

    manifest_files::note(&text);
    Ok(true)
}

/// Appends the text of a file as further YAML documents.
fn join(text: &mut String, next: &str) {
    if next.is_empty() {
        return;
    }
    if !text.is_empty() {
        if !text.ends_with('\n') {
            text.push('\n');
        }
        if !next.starts_with("---") {
            text.push_str("---\n");
        }
    }
    text.push_str(next);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_joined_as_yaml_documents() {
        let mut text = String::new();
        for next in ["a: 1", "---\nb: 1\n", "c: 1\n"] {
            join(&mut text, next);
        }
        assert_eq!(text, "a: 1\n---\nb: 1\n---\nc: 1\n");
    }
}
