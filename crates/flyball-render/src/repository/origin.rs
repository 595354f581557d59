//! Names the source of a live service, so that a later run can tell it from the same service in other clusters and environments.

use std::path::Path;

use serde_json::Value;

use super::Repository;
use super::release::Release;

/// Where a live service comes from.
#[derive(Debug)]
pub struct Origin {
    /// A name for each of its releases, such as `clusters/prod:apps:web`.
    pub sources: Vec<String>,
    /// Its autoscaler and its workload as they are rendered. One that the repository lacks is the live one.
    pub rendered: [Value; 2],
}

impl Repository {
    /// `None` if it is not known. `autoscaler` is null if the workload has none.
    pub fn origin_of(&self, autoscaler: &Value, workload: &Value) -> Option<Origin> {
        let releases = self
            .releases_of_live(if autoscaler.is_null() {
                workload
            } else {
                autoscaler
            })
            .ok()?;
        self.objects(&releases[0]).ok()?;
        let sources = releases
            .iter()
            .map(|release| self.source_of(release))
            .collect();

        let rendered = [autoscaler, workload].map(|live| {
            let releases = self.releases_of_workload(releases.clone(), live).ok();
            let rendered =
                releases.and_then(|releases| self.rendered_like(&releases[0], live).ok());
            rendered.unwrap_or_else(|| live.clone())
        });
        Some(Origin { sources, rendered })
    }

    /// Whether the folder in which a source begins has been moved or removed.
    pub fn is_gone(&self, source: &str) -> bool {
        source
            .split(':')
            .next()
            .is_some_and(|folder| !self.tree.root.join(folder).exists())
    }

    /// The folder in which its chain begins, the last file of values there, and the owners below. An owner that only the cluster has is left
    /// out, because not every user may list it.
    fn source_of(&self, release: &Release) -> String {
        let top = release.top();
        let values = top
            .installation()
            .and_then(|installation| installation.files().last());
        let paths = top
            .folder
            .iter()
            .chain(values)
            .map(|path| self.path_from_root(path));

        let owned = release.chain().filter(|link| link.parent.is_some());
        let owners: Vec<_> = owned
            .filter_map(|link| Some(link.owner()?.name.clone()))
            .collect();
        paths
            .chain(owners.into_iter().rev())
            .collect::<Vec<_>>()
            .join(":")
    }

    /// It is the same on every machine. Of a file outside the repository, only the name counts.
    fn path_from_root(&self, real: &Path) -> String {
        let inside = real.strip_prefix(&self.tree.root).ok();
        let steps = inside
            .or_else(|| real.file_name().map(Path::new))
            .into_iter()
            .flatten();
        let steps: Vec<_> = steps
            .map(|step| step.to_string_lossy().replace(char::is_control, "?"))
            .collect();
        if steps.is_empty() {
            ".".to_owned()
        } else {
            steps.join("/")
        }
    }
}
