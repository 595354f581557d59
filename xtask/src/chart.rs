//! `cargo xtask chart`: what is made from the Helm chart and for it. Its own files come from elsewhere in `deploy`; `deploy/yaml` has the
//! same objects for kubectl and Kustomize, without the definition of twins, which must outlive them. The tests fail while either differs. Not here: how the chart behaves (`flyball-e2e`).

use std::fs;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use anyhow::{Context as _, Result, ensure};

use crate::{project, tools};

const METRIC_SOURCE: &str = "../crates/flyball-series/src/source/definition.yaml";

/// Files that the chart has a copy of: a chart is packed without what lies around it.
const COPIES: [(&str, &str); 4] = [
    (METRIC_SOURCE, "metric-source.yaml"),
    (
        "crds/horizontalpodautoscalers.autoscaling.flyball.dev.yaml",
        "twin.yaml",
    ),
    ("monitoring/rules.yaml", "rules.yaml"),
    ("monitoring/dashboard.json", "dashboard.json"),
];

pub(crate) const MODES: [&str; 4] = ["shadow", "assist", "twin", "replace"];

const HEAD: &str = "# Written by `cargo xtask chart`; docs/install.md says how to use it.\n";

/// The namespace of everything, as the chart's user would make it.
const NAMESPACE: &str = r#"extraObjects=[{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"flyball","labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}]"#;

const KUSTOMIZATION: &str = "\
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - flyball.yaml
";

pub(crate) fn run() -> Result<ExitCode> {
    for (path, text) in files()? {
        let folder = path.parent().context("a file lies in a folder")?;
        fs::create_dir_all(folder)?;
        fs::write(&path, text)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Fails while a file is not what `run` would write.
pub(crate) fn check() -> Result<()> {
    for (path, text) in files()? {
        let kept = fs::read_to_string(&path).unwrap_or_default();
        ensure!(
            kept == text,
            "{} differs; `cargo xtask chart` writes it",
            path.display()
        );
    }
    Ok(())
}

fn files() -> Result<Vec<(PathBuf, String)>> {
    let deploy = project::root().join("deploy");
    let mut files = Vec::new();
    for (from, to) in COPIES {
        let from = deploy.join(from);
        let text =
            fs::read_to_string(&from).with_context(|| format!("cannot read {}", from.display()))?;
        files.push((deploy.join("chart/files").join(to), text));
    }
    let definition = fs::read_to_string(deploy.join(METRIC_SOURCE))?;
    let copy = deploy.join("crds/metricsources.metrics.flyball.dev.yaml");
    files.push((copy, format!("{HEAD}{definition}")));
    for mode in MODES {
        let folder = deploy.join("yaml").join(mode);
        let text = rendered(&format!("crds.install=false,mode={mode}"))?;
        files.push((folder.join("flyball.yaml"), text));
        files.push((
            folder.join("kustomization.yaml"),
            format!("{HEAD}{KUSTOMIZATION}"),
        ));
    }
    Ok(files)
}

/// The objects for these values of `--set`, without what only Helm reads.
pub(crate) fn rendered(values: &str) -> Result<String> {
    let mut command = Command::new(tools::helm()?);
    command
        .args(["template", "flyball"])
        .arg(project::root().join("deploy/chart"))
        .args(["--namespace=flyball", "--no-hooks", "--set-json", NAMESPACE])
        // The mode assist wakes the built-in controller, and Helm assumes an earlier release.
        .arg("--kube-version=1.37.0")
        .arg(format!("--set=image.repository=flyball,{values}"));
    let text = project::stdout(&mut command)?;
    let is_helms = |line: &&str| {
        let line = line.trim_start();
        [
            "# Source:",
            "helm.sh/chart:",
            "app.kubernetes.io/managed-by:",
        ]
        .iter()
        .any(|begin| line.starts_with(begin))
    };
    let lines: Vec<&str> = text
        .lines()
        .filter(|line| !is_helms(line) && !line.trim().is_empty())
        .collect();
    Ok(format!("{HEAD}{}\n", lines.join("\n")))
}
