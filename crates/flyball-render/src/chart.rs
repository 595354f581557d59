//! Renders a chart with `helm template`, as for a cluster of today. It evaluates no template itself.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use flyball_api::json::items;
use flyball_manifest::objects::{Contents, Object, origin};
use flyball_manifest::resolve::read::mentions_autoscaler;
use serde_json::Value;

use crate::dependencies;
use crate::installation::Installation;
use crate::private_folder::PrivateFolder;
use crate::tool::Tool;
use crate::tree::{self, CHART, Tree};
use crate::unchecked::TARGET_FIELD;
use crate::values::Values;
use crate::{NotRendered, Options};

/// The APIs that charts ask for, with their kinds. Without a cluster, Helm knows no kinds and no extensions.
const APIS: [(&str, &[&str]); 10] = [
    (
        "apps/v1",
        &["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"],
    ),
    ("autoscaling/v1", &["HorizontalPodAutoscaler"]),
    ("autoscaling/v2", &["HorizontalPodAutoscaler"]),
    ("autoscaling.k8s.io/v1", &["VerticalPodAutoscaler"]),
    ("batch/v1", &["Job", "CronJob"]),
    (
        "keda.sh/v1alpha1",
        &["ScaledObject", "ScaledJob", "TriggerAuthentication"],
    ),
    ("metrics.k8s.io/v1beta1", &["PodMetrics"]),
    (
        "networking.k8s.io/v1",
        &["Ingress", "IngressClass", "NetworkPolicy"],
    ),
    ("policy/v1", &["PodDisruptionBudget"]),
    (
        "rbac.authorization.k8s.io/v1",
        &["Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"],
    ),
];
/// **Bound:** the subcharts of a chart that are looked into. They can form a loop.
const SUBCHARTS_MAX: usize = 200;
/// What Helm prints before the output of each template.
const SOURCE: &str = "---\n# Source: ";
/// The folders that belong to a chart.
const FOLDERS: [&str; 3] = ["templates", "charts", "crds"];

/// A folder with a `Chart.yaml`.
#[derive(Debug)]
pub(crate) struct Chart<'c> {
    pub folder: &'c Path,
    pub tree: &'c Tree,
    pub options: &'c Options,
}

/// A template that can have an autoscaler.
#[derive(Debug)]
pub(crate) struct Template {
    pub name: String,
    /// The key of the value that turns it on, if that is easy to see.
    pub switch: Option<String>,
}

/// The key in a first line such as `{{- if .Values.autoscaling.enabled }}`, or the first of several that must all be true.
fn switch(template: &str) -> Option<String> {
    let line = template.trim_start().lines().next()?;
    let starts = ["if .Values.", "if and .Values."];
    let (_, rest) = starts.iter().find_map(|start| line.split_once(start))?;
    let key = rest.split([' ', '}']).next()?;

    // A second autoscaler can be in the `else`.
    (template.matches(TARGET_FIELD).count() < 2).then(|| key.to_owned())
}

/// Whether a file is a part of the chart in `folder`, and no manifest of its own.
pub(crate) fn owns(folder: &Path, file: &Path) -> bool {
    let is_own = tree::parent(file) == folder && (file.ends_with(CHART) || is_values(file));
    is_own
        || FOLDERS
            .iter()
            .any(|name| file.starts_with(folder.join(name)))
}

/// Whether it has the default values of a chart.
pub(crate) fn is_defaults(file: &Path) -> bool {
    file.ends_with("values.yaml") && file.with_file_name(CHART).exists()
}

fn is_values(file: &Path) -> bool {
    file.file_name()
        .is_some_and(|name| name.to_string_lossy().contains("values"))
}

/// The real paths of all files that Helm would load from a folder. It follows links, so none may leave the repository.
pub(crate) fn files(folder: &Path, tree: &Tree) -> Result<Vec<PathBuf>, NotRendered> {
    let mut files = Vec::new();
    let mut open = vec![folder.to_owned()];
    let mut seen = BTreeSet::new();
    while let Some(folder) = open.pop() {
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            let mut path = entry.path();
            if path.is_symlink() {
                path = match tree.inside(&path) {
                    Err(NotRendered::Missing(_)) => continue,
                    real => real?,
                };
            }
            if path.is_file() {
                files.push(path);
            } else if seen.insert(path.clone()) {
                open.push(path);
            }
        }
    }
    files.sort();
    Ok(files)
}

impl Chart<'_> {
    pub(crate) fn description(&self, folder: &Path) -> Value {
        let file = self.tree.inside(&folder.join(CHART));
        let text = file.map_or_default(|file| self.options.text(&file));
        Contents::documents("", text.as_bytes())
            .0
            .pop()
            .unwrap_or_default()
    }

    /// Whether it only has parts for other charts.
    pub(crate) fn is_library(&self) -> bool {
        self.description(self.folder)["type"] == "library"
    }

    pub(crate) fn has_dependencies(&self) -> bool {
        self.folder.join("charts").is_dir()
            || !self.description(self.folder)["dependencies"][0].is_null()
    }

    /// Whether templates of it are packed, have to be downloaded, or are outside the repository.
    pub(crate) fn has_unseen(&self) -> bool {
        let charts = self.with_subcharts();
        let listed = charts
            .iter()
            .map(|(folder, _)| items(&self.description(folder)["dependencies"]).count());
        listed.sum::<usize>() >= charts.len() || files(self.folder, self.tree).is_err()
    }

    /// The first template that can have an autoscaler.
    pub(crate) fn autoscaler_template(&self) -> Option<Template> {
        self.autoscaler_templates().next()
    }

    fn autoscaler_templates(&self) -> impl Iterator<Item = Template> {
        let own = ["templates", "charts"].map(|name| self.tree.inside(&self.folder.join(name)));
        let linked = dependencies::local(self, self.folder).unwrap_or_default();
        let folders = own.into_iter().flatten().chain(linked);
        let all = folders.filter_map(|folder| files(&folder, self.tree).ok());
        let templates = all
            .flatten()
            .filter(|file| file.iter().any(|step| step == "templates"));
        let found = templates.filter(|file| mentions_autoscaler(&self.options.text(file)));
        found.map(|file| Template {
            name: self.tree.name(&file),
            switch: switch(&self.options.text(&file))
                .filter(|_| file.starts_with(self.folder.join("templates"))),
        })
    }

    /// Whether a value turns off each template that can have an autoscaler, and no other file of values turns one on.
    pub(crate) fn has_autoscalers_off(&self) -> bool {
        let values = self.values();
        let is_off = |template: Template| template.switch.is_some_and(|it| values.turn_off(&it));

        self.autoscaler_templates().all(is_off) && self.other_values_with_autoscaling().is_none()
    }

    /// Files with other values than the defaults.
    pub(crate) fn other_values(&self) -> Vec<String> {
        self.other_values_files()
            .map(|file| self.tree.name(&file))
            .collect()
    }

    /// The first of them that turns autoscaling on.
    pub(crate) fn other_values_with_autoscaling(&self) -> Option<String> {
        let mut files = self.other_values_files().peekable();
        files.peek()?;

        let usual = self.values();
        let found = files.find(|file| {
            let mut values = usual.clone();
            if let Ok(real) = self.tree.inside(file) {
                values.add_file(&real, self.options);
            }
            values.turn_on_autoscaling()
        });
        found.map(|file| self.tree.name(&file))
    }

    /// Its default values, with those of the user.
    pub(crate) fn values(&self) -> Values {
        Installation::of_flags(self.options).values(self.defaults(), self.options)
    }

    pub(crate) fn defaults(&self) -> Values {
        let mut values = Values::default();
        if let Ok(file) = self.tree.inside(&self.folder.join("values.yaml")) {
            values.add_file(&file, self.options);
        }
        values
    }

    fn other_values_files(&self) -> impl Iterator<Item = PathBuf> {
        let all = tree::files(&[self.folder.to_owned()]).into_iter();
        all.filter(|file| {
            let is_yaml = file.extension().is_some_and(|ending| ending != "json");
            let is_part = FOLDERS
                .iter()
                .any(|name| file.starts_with(self.folder.join(name)));
            let path = file.strip_prefix(self.folder).unwrap_or(file);
            let has_values = path.to_string_lossy().contains("values");
            has_values && is_yaml && !is_part && *file != self.folder.join("values.yaml")
        })
    }

    /// The real paths of its files, with those of its dependencies.
    pub(crate) fn all_files(&self) -> Vec<PathBuf> {
        let charts = self.with_subcharts();
        let all = charts.iter().flat_map(|(folder, _)| {
            let all = files(folder, self.tree).unwrap_or_default().into_iter();
            // Helm loads other files too, but only uses them if a template asks for them.
            all.filter(move |file| {
                !is_values(file)
                    || file.ends_with("values.yaml") && tree::parent(file) == folder
                    || file.starts_with(folder.join("templates"))
            })
        });
        all.filter(|file| !file.iter().any(|step| step == ".git"))
            .collect()
    }

    /// Its folder and those of its unpacked subcharts, each with the keys under which it gets its values.
    pub(crate) fn with_subcharts(&self) -> Vec<(PathBuf, Vec<String>)> {
        let mut all = vec![(self.folder.to_owned(), Vec::new())];
        let mut next = 0;
        while let Some((folder, keys)) = all.get(next).filter(|_| next < SUBCHARTS_MAX).cloned() {
            next += 1;
            let description = self.description(&folder);
            let linked = dependencies::local(self, &folder).unwrap_or_default();
            let inner = dependencies::vendored(&folder).chain(linked);

            for inner in inner.filter_map(|it| self.tree.inside(&it).ok()) {
                let name = self.description(&inner)["name"].clone();
                let listed = items(&description["dependencies"]).filter(|one| one["name"] == name);
                let mut names: Vec<_> = listed.map(|it| it.get("alias").unwrap_or(&name)).collect();
                if names.is_empty() {
                    names.push(&name);
                }
                for name in names.into_iter().filter_map(Value::as_str) {
                    all.push((inner.clone(), [&keys[..], &[name.to_owned()]].concat()));
                }
            }
        }
        all
    }

    /// The objects that would be deployed.
    pub(crate) fn objects(&self, installation: &Installation) -> Result<Vec<Object>, NotRendered> {
        files(self.folder, self.tree)?;
        let helm = Tool::find(&["helm"], self.options)?;

        let failed = |error: io::Error| helm.failure(error.to_string());
        let scratch = PrivateFolder::new().map_err(failed)?;
        let mut arguments = self.arguments(installation, &scratch).map_err(failed)?;
        arguments.push(dependencies::complete(self, &scratch)?.into());
        let output = format!("\n{}", helm.run(&arguments)?);

        let mut objects = Vec::new();
        let mut templates = BTreeMap::new();
        for part in output.split(&format!("\n{SOURCE}")).skip(1) {
            let (source, text) = part.split_once('\n').unwrap_or((part, ""));
            let file = self.template(source);
            // Helm names the template again for each of its objects.
            let template = templates.entry(source).or_insert_with(|| {
                let text = file.as_ref().map(|file| self.options.text(file));
                Arc::new(origin::Template::new(&text.unwrap_or_default()))
            });
            let name = self
                .tree
                .name(&file.unwrap_or_else(|| self.folder.join(CHART)));

            let contents = Contents::read(&name, format!("{text}\n").as_bytes());
            if let Some(problem) = contents.problems.first() {
                return Err(helm.failure(format!("the output of {name} {}", problem.message)));
            }

            let rendered = contents
                .objects
                .into_iter()
                .filter(|object| !object.kind.is_empty());
            objects.extend(rendered.map(|object| object.of_template(template.clone())));
        }

        Ok(objects)
    }

    /// All but the last one, which is the chart's folder.
    fn arguments(
        &self,
        installation: &Installation,
        scratch: &PrivateFolder,
    ) -> io::Result<Vec<OsString>> {
        let options = self.options;
        let apis = APIS.iter().flat_map(|(version, kinds)| {
            let kinds = kinds.iter().map(move |kind| format!("{version}/{kind}"));
            kinds.chain([(*version).to_owned()])
        });

        let mut all = vec![
            "template".to_owned(),
            // A schema can refer to URLs and to files anywhere.
            "--skip-schema-validation".to_owned(),
            // Only `helm test` creates these pods.
            "--skip-tests".to_owned(),
            format!("--namespace={}", installation.namespace),
            format!("--kube-version={}", options.kube_version),
        ];
        all.extend(apis.map(|api| format!("--api-versions={api}")));
        all.extend(installation.flags(scratch, options)?);
        all.extend(["--".to_owned(), installation.name.clone()]);

        Ok(all.into_iter().map(OsString::from).collect())
    }

    /// The file of a source such as `shop/charts/db/templates/a.yaml`, which has names and aliases of charts, not of folders.
    /// `None` if it is in a packed chart.
    fn template(&self, source: &str) -> Option<PathBuf> {
        let mut folder = self.folder.to_owned();
        let mut rest = source.split_once('/')?.1;
        while let Some(inner) = rest.strip_prefix("charts/") {
            let (alias, inner) = inner.split_once('/')?;
            let description = self.description(&folder);
            let mut dependencies = description["dependencies"].as_array().into_iter().flatten();
            let aliased = dependencies.find(|one| one["alias"] == alias);
            let name = aliased
                .and_then(|one| one["name"].as_str())
                .unwrap_or(alias);
            let linked = dependencies::local(self, &folder).ok()?;
            folder = dependencies::vendored(&folder)
                .chain(linked)
                .filter(|chart| self.description(chart)["name"] == name)
                .min()?;
            rest = inner;
        }
        self.tree.inside(&folder.join(rest)).ok()
    }
}
