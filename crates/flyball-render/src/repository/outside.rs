//! Charts and dependencies that are not in the repository. They are only rendered if the user gives a copy, or allows downloads.

use std::ffi::OsString;
use std::io;
use std::path::Path;
use std::sync::Arc;

use flyball_api::json::text;
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use crate::chart::Chart;
use crate::installation::{Installation, Layer};
use crate::private_folder::PrivateFolder;
use crate::tool::Tool;
use crate::tree::Tree;
use crate::{NotRendered, Options, dependencies};

/// Where an owner gets its chart.
#[derive(Clone, Debug)]
pub(super) struct Address {
    /// That of a repository of charts; empty for any other source.
    url: String,
    name: String,
    pub version: String,
}

/// A chart outside the repository.
#[derive(Debug)]
pub(super) struct ChartCopy {
    tree: Tree,
    _download: Option<PrivateFolder>,
}

impl Address {
    pub(super) fn of_application(source: &Value) -> Self {
        let url = text(&source["repoURL"]);
        let (url, name) = match source["chart"].as_str() {
            // Argo CD leaves out the scheme of a registry.
            Some(chart) if !url.contains("://") => (format!("oci://{url}"), chart),
            Some(chart) => (url.to_owned(), chart),
            None => (String::new(), text(&source["path"])),
        };
        Self::new(url, name, &source["targetRevision"])
    }

    /// `source` is the object of the `reference`; null if it is not known.
    pub(super) fn of_flux(chart: &Value, reference: &Value, source: &Value) -> Self {
        let url = text(&source["spec"]["url"]);
        match (text(&reference["kind"]), url.rsplit_once('/')) {
            ("HelmRepository", _) => {
                Self::new(url.into(), text(&chart["chart"]), &chart["version"])
            }
            ("OCIRepository", Some((url, name))) => {
                Self::new(url.into(), name, &source["spec"]["ref"]["tag"])
            }
            _ => {
                let name = chart["chart"]
                    .as_str()
                    .or_else(|| reference["name"].as_str());
                Self::new(String::new(), name.unwrap_or_default(), &Value::Null)
            }
        }
    }

    fn new(url: String, path: &str, version: &Value) -> Self {
        let name = path.trim_end_matches('/');
        Self {
            name: if url.is_empty() {
                last_step(name)
            } else {
                name
            }
            .to_owned(),
            version: text(version).to_owned(),
            url,
        }
    }

    pub(super) fn name(&self) -> &str {
        last_step(&self.name)
    }

    /// Whether it names one version of a packed chart, and no range or branch.
    fn is_exact(&self) -> bool {
        let numbers = self
            .version
            .trim_start_matches('v')
            .split(['-', '+'])
            .next();
        let numbers: Vec<_> = numbers.unwrap_or_default().split('.').collect();
        numbers.len() == 3 && numbers.iter().all(|it| it.parse::<u64>().is_ok())
    }
}

fn last_step(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}

impl ChartCopy {
    fn new(folder: &Path, download: Option<PrivateFolder>) -> Result<Self, NotRendered> {
        let mut options = Options::default();
        options.repository = Some(folder.to_owned());
        Ok(Self {
            tree: Tree::new(folder, &options).map_err(|error| unusable(&error))?,
            _download: download,
        })
    }

    pub(super) fn chart<'c>(&'c self, options: &'c Options) -> Chart<'c> {
        Chart {
            folder: &self.tree.folder,
            tree: &self.tree,
            options,
        }
    }
}

fn unusable(error: &io::Error) -> NotRendered {
    NotRendered::Unknown(format!("the copy of its chart can't be used: {error}"))
}

impl Repository {
    pub(super) fn outside_chart(&self, address: &Address) -> Result<Arc<ChartCopy>, NotRendered> {
        let find = || self.given(address).unwrap_or_else(|| self.pull(address));
        self.results()
            .charts
            .get(format!("{address:?}"), || find().map(Arc::new))
    }

    /// The copy that the user has given, if one has this name.
    fn given(&self, address: &Address) -> Option<Result<ChartCopy, NotRendered>> {
        let mut other = None;
        for copy in self
            .options
            .charts
            .iter()
            .flat_map(|it| ChartCopy::new(it, None))
        {
            let description = copy.chart(&self.options).description(&copy.tree.folder);
            if description["name"] != address.name() {
                continue;
            }
            let [own, wanted] = [text(&description["version"]), &address.version];
            if !address.is_exact() || own.trim_start_matches('v') == wanted.trim_start_matches('v')
            {
                return Some(Ok(copy));
            }
            let why = format!("it installs version {wanted} of its chart, but --chart has {own}");
            other = Some(Err(NotRendered::Unknown(why)));
        }
        other
    }

    fn pull(&self, address: &Address) -> Result<ChartCopy, NotRendered> {
        let Address { url, name, version } = address;
        let can_download = address.is_exact()
            && ["oci://", "https://", "http://"]
                .iter()
                .any(|it| url.starts_with(it));
        if !can_download || !self.options.allows_downloads {
            let download = if can_download {
                ", or add --allow-downloads"
            } else {
                ""
            };
            return Err(NotRendered::Unknown(format!(
                "the chart {name} is not in this repository; give a copy with --chart DIR{download}"
            )));
        }

        let folder = PrivateFolder::new().map_err(|error| unusable(&error))?;
        let mut arguments = vec![
            "pull".to_owned(),
            "--untar".to_owned(),
            format!("--untardir={}", folder.path().display()),
            format!("--version={version}"),
        ];
        if url.starts_with("oci://") {
            arguments.push(format!("{}/{name}", url.trim_end_matches('/')));
        } else {
            arguments.extend([format!("--repo={url}"), "--".to_owned(), name.clone()]);
        }
        self.download(
            &arguments
                .into_iter()
                .map(OsString::from)
                .collect::<Vec<_>>(),
        )?;
        ChartCopy::new(&folder.path().join(address.name()), Some(folder))
    }

    /// Renders a chart of the repository. If it lacks dependencies that may be downloaded, a copy gets them.
    pub(super) fn install(
        &self,
        chart: &Chart<'_>,
        installation: &Installation,
    ) -> Result<Vec<Object>, NotRendered> {
        match chart.objects(installation) {
            Err(NotRendered::Failed { why, .. })
                if self.options.allows_downloads && why.contains("missing in charts/") => {}
            other => return other,
        }

        let complete = self
            .results()
            .charts
            .get(chart.folder.display().to_string(), || {
                let scratch = PrivateFolder::new().map_err(|error| unusable(&error))?;
                let folder = dependencies::copy(&self.chart(chart.folder), &scratch)?;
                let verb = if folder.join("Chart.lock").exists() {
                    "build"
                } else {
                    "update"
                };
                self.download(&["dependency".into(), verb.into(), folder.clone().into()])?;
                ChartCopy::new(&folder, Some(scratch)).map(Arc::new)
            })?;

        // The copy has the chart's values as they are on the disk.
        let mut installation = installation.clone();
        let defaults = Layer::File(chart.folder.join("values.yaml"));
        if chart.folder.join("values.yaml").exists() {
            installation.layers.insert(0, defaults);
        }
        complete.chart(chart.options).objects(&installation)
    }

    fn download(&self, arguments: &[OsString]) -> Result<String, NotRendered> {
        let mut helm = Tool::find(&["helm"], &self.options)?;
        helm.is_trusted = true;
        helm.run(arguments)
    }
}
