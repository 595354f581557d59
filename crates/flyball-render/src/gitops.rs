//! What Flux, Argo CD and Helmfile add to the folders of a repository. Only the local values of an Application or a HelmRelease are applied.
//! The rest is named, and the objects that it may change are not checked.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use crate::Options;
use crate::application::Application;
use crate::argo::Applications;
use crate::installation::Installation;
use crate::kustomization::Kustomization;
use crate::patched::Patched;
use crate::tree::{self, CHART, Tree};
use crate::unchecked::Warning;
use crate::values::Values;

/// The objects of these tools in a repository.
#[derive(Debug, Default)]
pub(crate) struct GitOps {
    /// Whether there are any. Several folders then share a cluster.
    pub is_used: bool,
    /// The releases and Applications that are not checked as they are installed, with their places.
    pub unchecked: Vec<String>,
    pub applications: Applications,
    /// The installations whose values turn autoscaling on.
    pub autoscaled: Vec<Autoscaled>,
    /// The real paths of the files of values that these tools name.
    pub values_files: BTreeSet<PathBuf>,
    /// For the real path of a chart, the Applications and HelmReleases that install it with known values.
    releases: BTreeMap<PathBuf, Vec<Installation>>,
    /// For the real path of a folder, who changes which of its objects.
    changes: BTreeMap<PathBuf, Vec<(String, Patched)>>,
}

/// An installation of a chart with values that turn autoscaling on.
#[derive(Debug)]
pub(crate) struct Autoscaled {
    /// The real path of the chart, if it is in the named folder.
    pub chart: Option<PathBuf>,
    /// What to report unless that chart is rendered.
    pub warning: Warning,
}

/// The warnings for a file that the user has named. No chart is rendered for it.
pub(crate) fn unrendered_in(file: &Path, tree: &Tree, options: &Options) -> Vec<Warning> {
    let real = tree.folder.join(file.file_name().unwrap_or_default());
    if !is_mentioned(&options.text(&real)) {
        return Vec::new();
    }

    let gitops = GitOps::of(&[&real], Vec::new(), tree, options);
    gitops
        .autoscaled
        .into_iter()
        .map(|one| one.warning)
        .collect()
}

/// Whether a text can have objects of Flux or Argo CD, or releases of Helmfile.
pub(crate) fn is_mentioned(text: &str) -> bool {
    is_of_flux(text)
        || text.contains("argoproj.io/") && text.contains("Application")
        || is_helmfile(text)
}

/// Whether a text names an API group of Flux. Early versions of Flux 1 had `weave.works`.
pub(crate) fn is_of_flux(text: &str) -> bool {
    text.contains(".fluxcd.io/") || text.contains(".weave.works/")
}

fn is_helmfile(text: &str) -> bool {
    text.contains("chart:") && text.lines().any(|line| line.trim_end() == "releases:")
}

impl GitOps {
    /// Reads these files. `patched` are the objects that the repository's kustomizations may change.
    pub(crate) fn of(
        files: &[&PathBuf],
        mut patched: Vec<Patched>,
        tree: &Tree,
        options: &Options,
    ) -> Self {
        let mut gitops = Self::default();
        let mut helm_releases = Vec::new();
        for file in files {
            helm_releases.extend(gitops.add(file, tree, options));
        }

        for (folder, changes) in &gitops.changes {
            if !folder.join(CHART).exists() {
                patched.extend(changes.iter().map(|(_, one)| one.clone()));
            }
        }

        for object in &helm_releases {
            let is_patched = patched.iter().any(|one| one.covers(object));
            gitops.add_helm_release(object, is_patched, tree, options);
            gitops.add_values_of_helm_release(object, tree, options);
        }
        gitops
    }

    /// Returns the file's HelmReleases, which have to wait until all patches are known.
    fn add(&mut self, file: &Path, tree: &Tree, options: &Options) -> Vec<Object> {
        let mut helm_releases = Vec::new();
        let text = options.text(file);
        if is_helmfile(&text) {
            self.add_helmfile(file, &text, tree, options);
            self.add_values_of_helmfile(file, &text, tree, options);
        }

        for object in Contents::read(&tree.name(file), text.as_bytes()).objects {
            let version = &object.api_version;
            let spec = &object.value["spec"];

            match object.kind.as_str() {
                "Kustomization" if is_of_flux(version) => {
                    self.add_changes(
                        &title(&object),
                        &spec["path"],
                        patched(spec, tree, options),
                        tree,
                    );
                }
                "HelmRelease" if is_of_flux(version) => helm_releases.push(object),
                "Application" | "ApplicationSet" if version.starts_with("argoproj.io/") => {
                    for application in Application::all(&object, tree) {
                        self.add_application(&application, tree, options);
                        self.add_values_of_application(&application, &object.file, tree, options);
                    }
                }
                _ => continue,
            }
            self.is_used = true;
        }
        helm_releases
    }

    fn add_helm_release(
        &mut self,
        object: &Object,
        is_patched: bool,
        tree: &Tree,
        options: &Options,
    ) {
        let spec = &object.value["spec"];
        let path = &spec["chart"]["spec"]["chart"];

        if !is_patched
            && !options.has_values()
            && let Some(chart) = local_chart(path, tree)
            && spec["chart"]["spec"]["sourceRef"]["kind"] == "GitRepository"
            && let release = Installation::of_flux(object, Some(&chart), tree, &mut |_| None)
            && release.is_known()
        {
            self.releases.entry(chart).or_default().push(release);
            return;
        }

        let who = title(object);
        let has_values = is_patched || !spec["values"].is_null() || !spec["valuesFrom"].is_null();
        self.add_changes(&who, path, changed_by_values(has_values, options), tree);
        self.unchecked.push(who);
    }

    fn add_application(&mut self, application: &Application, tree: &Tree, options: &Options) {
        let who = application.title();
        let mut is_checked = true;
        self.applications.add(&application.spec, tree);

        for source in application.sources() {
            if !options.has_values() && self.add_release(application, source, tree) {
                continue;
            }

            let helm = source["helm"].as_object().into_iter().flatten();
            let mut helm = helm.filter(|(_, value)| **value != serde_json::json!(["values.yaml"]));
            let has_values =
                helm.any(|(name, _)| name.starts_with("value") || name == "parameters");
            let mut changes = patched(&source["kustomize"], tree, options);
            is_checked &= !has_values && changes.is_empty() && is_plain_folder(source, tree);

            changes.extend(changed_by_values(has_values, options));
            self.add_changes(&who, &source["path"], changes, tree);
        }

        if !is_checked {
            self.unchecked.push(who);
        }
    }

    /// Reads the values that the repository has, even if others are missing.
    fn add_values_of_application(
        &mut self,
        application: &Application,
        file: &str,
        tree: &Tree,
        options: &Options,
    ) {
        for source in application.sources() {
            let helm = &source["helm"];
            let files = list(&helm["valueFiles"]).filter_map(|entry| {
                let entry = entry.as_str()?;
                let path = if entry.starts_with(['$', '/']) {
                    tree.root.join(entry.split_once('/')?.1)
                } else {
                    folder(&source["path"], tree)?.join(entry)
                };
                tree.inside(&path).ok()
            });

            let mut values = self.read_values(files, options);
            match &helm["valuesObject"] {
                Value::Null => values.add_text(helm["values"].as_str().unwrap_or_default()),
                object => values.add(object),
            }
            for parameter in list(&helm["parameters"]) {
                let text = |field: &str| parameter[field].as_str().unwrap_or_default();
                values.set(text("name"), text("value"));
            }

            let chart = local_chart(&source["path"], tree);
            self.add_if_autoscaled(&values, chart, file, &application.title());
        }
    }

    fn add_values_of_helm_release(&mut self, object: &Object, tree: &Tree, options: &Options) {
        let spec = &object.value["spec"];
        let chart = &spec["chart"]["spec"];

        let files = list(&chart["valuesFiles"]).filter_map(|file| folder(file, tree));
        let mut values = self.read_values(files, options);
        values.add(&spec["values"]);

        let chart = local_chart(&chart["chart"], tree);
        self.add_if_autoscaled(&values, chart, &object.file, &title(object));
    }

    /// Only for a helmfile that is plain YAML.
    fn add_values_of_helmfile(&mut self, file: &Path, text: &str, tree: &Tree, options: &Options) {
        let name = tree.name(file);
        let real = |path: &Value| tree.inside(&tree::parent(file).join(path.as_str()?)).ok();

        let (documents, _) = Contents::documents(&name, text.as_bytes());
        for release in documents.iter().flat_map(|one| list(&one["releases"])) {
            let mut values = self.read_values(list(&release["values"]).filter_map(real), options);
            list(&release["values"]).for_each(|inline| values.add(inline));

            let who = format!(
                "the release {}",
                release["name"].as_str().unwrap_or_default()
            );
            let chart = real(&release["chart"]).filter(|it| it.starts_with(&tree.folder));
            self.add_if_autoscaled(&values, chart, &name, &who);
        }
    }

    fn read_values(&mut self, files: impl Iterator<Item = PathBuf>, options: &Options) -> Values {
        let mut values = Values::default();
        for file in files {
            values.add_file(&file, options);
            self.values_files.insert(file);
        }
        values
    }

    fn add_if_autoscaled(
        &mut self,
        values: &Values,
        chart: Option<PathBuf>,
        file: &str,
        who: &str,
    ) {
        if values.turn_on_autoscaling() {
            let message = format!(
                "{who} has values that turn autoscaling on, but its chart was not rendered"
            );
            let warning = Warning::new(file, &message);
            self.autoscaled.push(Autoscaled { chart, warning });
        }
    }

    fn add_changes(&mut self, who: &str, path: &Value, changes: Vec<Patched>, tree: &Tree) {
        if let Some(folder) = folder(path, tree) {
            let changes = changes.into_iter().map(|one| (who.to_owned(), one));
            self.changes.entry(folder).or_default().extend(changes);
        }
    }

    /// Returns whether the source is a chart in the named folder whose values are all known.
    fn add_release(&mut self, application: &Application, source: &Value, tree: &Tree) -> bool {
        if let Some(chart) = local_chart(&source["path"], tree)
            && let release = Installation::of(application, source, Some(&chart), tree)
            && release.is_known()
        {
            self.releases.entry(chart).or_default().push(release);
            return true;
        }
        false
    }

    /// Who installs a chart with other values than its defaults.
    pub(crate) fn installers_of(&self, folder: &Path) -> Vec<String> {
        let releases = self.releases.get(folder).into_iter().flatten();
        let known = releases
            .filter(|release| release.has_values())
            .map(|release| format!("the {}", release.application));

        let changes = self.changes.get(folder).into_iter().flatten();
        let mut all: Vec<_> = known.chain(changes.map(|(who, _)| who.clone())).collect();
        all.dedup();
        all
    }

    /// The ways in which a chart is rendered. `None` stands for its default values, or the user's.
    pub(crate) fn releases_of(&self, folder: &Path) -> Vec<Option<&Installation>> {
        let mut releases: Vec<_> = self
            .releases
            .get(folder)
            .into_iter()
            .flatten()
            .map(Some)
            .collect();
        if releases.is_empty() || self.changes_folder(folder) {
            releases.push(None);
        }
        releases
    }

    /// Whether a tool deploys a folder with patches or values that are not applied here.
    pub(crate) fn changes_folder(&self, folder: &Path) -> bool {
        self.changes
            .get(folder)
            .is_some_and(|changes| !changes.is_empty())
    }

    /// A helmfile is often a template, so it is read line by line.
    fn add_helmfile(&mut self, file: &Path, text: &str, tree: &Tree, options: &Options) {
        let who = format!("the releases in {}", tree.name(file));
        self.is_used = true;
        self.unchecked.push(who.clone());
        if options.has_values() || !["values:", "set:"].iter().any(|key| text.contains(key)) {
            return;
        }
        for line in text.lines() {
            let chart = line.trim_start_matches([' ', '-']).strip_prefix("chart:");
            let chart = chart.and_then(|rest| rest.split_whitespace().next());
            let path = chart.map(|path| tree::parent(file).join(path.trim_matches(['"', '\''])));
            if let Some(folder) = path.and_then(|path| tree.inside(&path).ok()) {
                let changes = self.changes.entry(folder).or_default();
                changes.push((who.clone(), Patched::default()));
            }
        }
    }

    /// Who may change this object of a folder.
    pub(crate) fn changer(&self, folder: &Path, object: &Object) -> Option<&str> {
        let mut changes = self.changes.get(folder)?.iter();
        let (who, _) = changes.find(|(_, patched)| patched.covers(object))?;
        Some(who)
    }
}

/// An object with its place, for messages.
fn title(object: &Object) -> String {
    format!(
        "the {} {} ({}:{})",
        object.kind,
        object.name(),
        object.file,
        object.line
    )
}

/// The real path of a chart in the named folder.
fn local_chart(path: &Value, tree: &Tree) -> Option<PathBuf> {
    folder(path, tree)
        .filter(|folder| folder.starts_with(&tree.folder) && folder.join(CHART).exists())
}

/// Values can change any object of a chart. The user's own values take their place.
fn changed_by_values(has_values: bool, options: &Options) -> Vec<Patched> {
    Vec::from_iter((has_values && !options.has_values()).then(Patched::default))
}

/// Whether a source of an Application is below the named folder, and is rendered as Flyball renders it.
fn is_plain_folder(source: &Value, tree: &Tree) -> bool {
    let other_inputs = [
        "/chart",
        "/plugin",
        "/helm/fileParameters",
        "/kustomize/replicas",
    ];

    folder(&source["path"], tree).is_some_and(|folder| folder.starts_with(&tree.folder))
        && tree.may_be_clone_of(source["repoURL"].as_str().unwrap_or_default())
        && other_inputs
            .iter()
            .all(|field| source.pointer(field).is_none())
}

/// The objects that the patches and components of a specification may change.
fn patched(spec: &Value, tree: &Tree, options: &Options) -> Vec<Patched> {
    let mut all = Vec::new();
    for patch in list(&spec["patches"]).chain(list(&spec["patchesJson6902"])) {
        if patch["target"].is_null() {
            let text = patch["patch"].as_str().unwrap_or_default();
            all.extend(
                Contents::read("", text.as_bytes())
                    .objects
                    .iter()
                    .map(Patched::of_patch),
            );
        } else {
            all.push(Patched::of_selector(&patch["target"]));
        }
    }

    all.extend(list(&spec["patchesStrategicMerge"]).map(|patch| {
        Patched::of_selector(
            &serde_json::json!({"kind": patch["kind"], "name": patch["metadata"]["name"]}),
        )
    }));

    for component in list(&spec["components"]) {
        let path = folder(&spec["path"], tree).zip(component.as_str());
        let real = path.and_then(|(folder, component)| tree.inside(&folder.join(component)).ok());
        let found = real.and_then(|real| Kustomization::read(&real, tree, options));
        all.extend(found.map_or_else(|| vec![Patched::default()], |one| one.patched));
    }

    all
}

/// Paths begin at the root of the repository.
fn folder(path: &Value, tree: &Tree) -> Option<PathBuf> {
    tree.inside(&tree.root.join(path.as_str()?.trim_start_matches('/')))
        .ok()
}

pub(crate) fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}
