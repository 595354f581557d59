//! The releases of a helmfile. They are never rendered, but a chart that one of them installs is not taken for one with its defaults.

use std::path::Path;

use flyball_api::json::{items, text};
use flyball_manifest::objects::Contents;
use serde_json::{Value, json};

use super::Repository;
use super::links::{Link, Via};
use super::release::{Release, Source};
use crate::installation::{Installation, Layer};
use crate::tree::{self, CHART};

/// The kind of the owner.
pub(super) const HELMFILE: &str = "helmfile";

impl Repository {
    pub(super) fn links_of_helmfile(&self, file: &Path) -> Vec<Link> {
        let whole = self.options.text(file);
        let (documents, _) = Contents::documents("", whole.as_bytes());
        let mut releases: Vec<_> = documents
            .iter()
            .flat_map(|it| items(&it["releases"]))
            .cloned()
            .collect();

        // A helmfile is often a template, which can only be read line by line.
        if releases.is_empty() {
            let has_values = ["values:", "set:"].iter().any(|key| whole.contains(key));
            let charts = whole.lines().filter_map(|line| {
                let rest = line.trim_start_matches([' ', '-']).strip_prefix("chart:")?;
                Some(rest.split_whitespace().next()?.trim_matches(['"', '\'']))
            });
            releases.extend(
                charts.map(|chart| json!({"chart": chart, "set": has_values.then_some(true)})),
            );
        }

        let name = self.name(file);
        let link = |release| {
            Link::new(
                HELMFILE,
                ["", &name],
                release,
                Via::Helmfile(file.to_owned()),
            )
        };
        releases.iter().map(link).collect()
    }

    /// `spec` is an entry of `releases` in the `file`.
    pub(super) fn of_helmfile(&self, release: &mut Release, file: &Path, spec: &Value) {
        let real = |path: &Value| {
            self.tree
                .inside(&tree::parent(file).join(path.as_str()?))
                .ok()
        };
        let layer = |entry: &Value| match real(entry) {
            Some(file) => Layer::File(file),
            None if entry.is_object() => Layer::Inline(entry.to_string()),
            None => Layer::Unknown(text(entry).to_owned()),
        };
        let installation = Installation {
            layers: items(&spec["values"]).map(layer).collect(),
            hidden: spec
                .get("set")
                .filter(|it| !it.is_null())
                .map(|_| "its set".to_owned()),
            ..Installation::default()
        };

        release.folder = real(&spec["chart"]).filter(|it| it.join(CHART).exists());
        self.may_read(release, installation.files().cloned());
        release.source = Source::Unknown(
            "Flyball does not run Helmfile".to_owned(),
            Some(installation),
        );
    }
}
