//! The releases that Applications, Flux's Kustomizations and HelmReleases deploy. Each is taken from its rendered owner.
//!
//! Source: argoproj/argo-cd `reposerver/repository/repository.go`; fluxcd/pkg `kustomize/kustomize_generator.go`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_api::json::text;
use flyball_manifest::objects::Object;
use serde_json::{Value, json};

use super::Repository;
use super::outside::Address;
use super::release::{Release, Source};
use crate::application::{Application, matching};
use crate::gitops::{self, is_of_flux, list};
use crate::installation::Installation;
use crate::kustomization::file_in;
use crate::options::Texts;
use crate::tree::{self, CHART};

pub(super) const APPLICATION: &str = "Application";
pub(super) const APPLICATION_SET: &str = "ApplicationSet";
pub(super) const KUSTOMIZATION: &str = "Kustomization";
pub(super) const HELM_RELEASE: &str = "HelmRelease";

/// The fields of a kustomization, and what Flux and Argo CD call them.
const ADDED: [(&str, &str); 8] = [
    ("components", "components"),
    ("namePrefix", "namePrefix"),
    ("nameSuffix", "nameSuffix"),
    ("namespace", "namespace"),
    ("namespace", "targetNamespace"),
    ("patches", "patches"),
    ("patchesJson6902", "patchesJson6902"),
    ("patchesStrategicMerge", "patchesStrategicMerge"),
];

/// What deploys a release.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Owner {
    pub kind: &'static str,
    pub namespace: String,
    pub name: String,
    pub spec: Value,
}

impl Owner {
    /// Whether an Application deploys to the same cluster, wherever Argo CD runs.
    pub(super) fn names_its_cluster(&self) -> bool {
        let cluster = ["name", "server"].map(|field| text(&self.spec["destination"][field]));
        !cluster.contains(&"in-cluster") && !cluster[1].contains("kubernetes.default.svc")
    }
}

/// An owner, and one of its sources.
pub(super) struct Link {
    /// That of the release.
    pub id: String,
    object: Object,
    /// For Argo CD.
    source: Option<(Arc<Application>, Value)>,
    /// Whether the owner is as it is written, because its own release can't be rendered.
    is_unrendered: bool,
}

/// The kind of an object that deploys others.
pub(super) fn owner_kind(object: &Object) -> Option<&'static str> {
    let kinds: &[&str] = if is_of_flux(&object.api_version) {
        &[KUSTOMIZATION, HELM_RELEASE]
    } else if object.api_version.starts_with("argoproj.io/") {
        &[APPLICATION, APPLICATION_SET]
    } else {
        &[]
    };
    kinds.iter().copied().find(|kind| *kind == object.kind)
}

impl Repository {
    /// The owners among the objects of a release.
    pub(super) fn links(&self, parent: &Release, texts: &Texts) -> Vec<Link> {
        let with_owners = self.inputs.get(format!("owners {}", parent.id), || {
            let has_owner = |file: &&PathBuf| gitops::is_mentioned(&self.options.text(file));
            Arc::new(parent.files.iter().filter(has_owner).cloned().collect())
        });
        if with_owners.is_empty() || matches!(parent.source, Source::OutsideChart(..)) {
            return Vec::new();
        }

        let rendered = self.objects(parent, texts);
        let is_unrendered = rendered.is_err();
        let objects = rendered.unwrap_or_else(|_| Arc::new(self.written(&*with_owners, texts)));

        let mut seen = BTreeMap::<_, usize>::new();
        let mut links = Vec::new();
        for mut link in objects.iter().flat_map(|object| self.links_of(object)) {
            // An owner often deploys the folder in which it is itself.
            let is_loop = parent.owners().any(|above| {
                let own = link.owner();
                (above.kind, &above.name, &above.spec) == (own.kind, &own.name, &own.spec)
            });
            if !is_loop {
                let count = seen.entry(link.id.clone()).or_default();
                *count += 1;
                link.id = format!("{}{} {count}\n", parent.id, link.id);
                link.is_unrendered = is_unrendered;
                links.push(link);
            }
        }
        links
    }

    /// Those of an owner in the cluster.
    pub(super) fn live_links(&self, owner: &Object) -> Vec<Link> {
        let mut links = self.links_of(owner);
        for (index, link) in links.iter_mut().enumerate() {
            link.id = format!("live {} {index}\n", link.id);
        }
        links
    }

    fn links_of(&self, object: &Object) -> Vec<Link> {
        let link = |name: &str, source| Link {
            id: format!("{} {}/{name}", object.kind, object.namespace()),
            object: object.clone(),
            source,
            is_unrendered: false,
        };
        match owner_kind(object) {
            None => Vec::new(),
            Some(KUSTOMIZATION | HELM_RELEASE) => vec![link(object.name(), None)],
            Some(_) => {
                let mut links = Vec::new();
                for application in Application::all(object, &self.tree)
                    .into_iter()
                    .map(Arc::new)
                {
                    let sources = application.sources();
                    let sources = sources.flat_map(|it| self.folders_of_template(object, it));
                    let with = |it| link(&application.name, Some((application.clone(), it)));
                    links.extend(sources.map(with));
                }
                links
            }
        }
    }

    /// A source for each folder that the template of an ApplicationSet can deploy more than once. The others are roots anyway.
    fn folders_of_template(&self, set: &Object, source: &Value) -> Vec<Value> {
        let path = text(&source["path"]);
        if !path.contains("{{") {
            return vec![source.clone()];
        }

        let generators = list(&set.value["spec"]["generators"]);
        let combined: Vec<_> = generators
            .flat_map(|it| list(&it["matrix"]["generators"]))
            .collect();
        let has_clusters = combined.iter().any(|it| !it["clusters"].is_null());
        let directories = combined
            .iter()
            .flat_map(|it| list(&it["git"]["directories"]));
        let mut patterns: Vec<_> = directories.map(|it| text(&it["path"]).to_owned()).collect();

        // A matrix repeats a folder unless its path depends on both generators.
        let is_repeated = (has_clusters || !patterns.is_empty()) && path.matches("{{").count() == 1;
        if !is_repeated || patterns.is_empty() {
            patterns = vec![wildcards(path)];
        }

        let found = patterns
            .iter()
            .filter_map(|it| matching(&self.tree.root, it));
        let shared = found
            .flatten()
            .filter(|folder| is_repeated || self.tree.root.join(folder).join(CHART).exists());
        let with_path = |folder: String| {
            let mut source = source.clone();
            source["path"] = folder.into();
            source
        };
        shared.map(with_path).collect()
    }

    /// The release of a link. Without a `parent`, its owner is from the cluster.
    pub(super) fn deployed(
        &self,
        parent: Option<&Arc<Release>>,
        link: Link,
        texts: &Texts,
    ) -> Arc<Release> {
        let mut release = Release {
            owner: Some(link.owner()),
            id: link.id,
            parent: parent.cloned(),
            source: Source::Unknown("its source is not in this repository".to_owned()),
            folder: None,
            files: Arc::default(),
            namespace: None,
            doubt: parent.and_then(|parent| parent.doubt.clone()),
            is_named: false,
        };
        if let Some(parent) = parent.filter(|_| link.is_unrendered) {
            let why = self.objects(parent, texts).err();
            let why = why.map_or_default(|it| it.without_values());
            release.doubt = Some(format!("{} can't be rendered: {why}", self.title(parent)));
        }

        match &link.source {
            Some((application, source)) => self.of_application(&mut release, application, source),
            None if link.object.kind == HELM_RELEASE => {
                self.of_helm_release(&mut release, &link.object, texts);
            }
            None => self.of_kustomization(&mut release, &link.object, texts),
        }
        Arc::new(release)
    }

    fn of_application(&self, release: &mut Release, application: &Application, source: &Value) {
        let namespace = application.spec["destination"]["namespace"].as_str();
        release.namespace = namespace.filter(|it| !it.contains("{{")).map(Into::into);

        let url = text(&source["repoURL"]);
        let is_here = source["chart"].is_null()
            && (self.tree.may_be_clone_of(url) || application.is_template && url.contains("{{"));
        let folder = self.folder(&source["path"]).filter(|_| is_here);
        release.folder.clone_from(&folder);

        match folder.as_deref() {
            Some(folder) if !folder.join(CHART).exists() || file_in(folder).is_some() => {
                if file_in(folder).is_some() {
                    self.set_overlay(release, folder, added(&source["kustomize"]));
                } else {
                    let files = self.directory(folder, &source["directory"]);
                    release.files = Arc::new(files.iter().cloned().collect());
                    release.source = Source::Files(files);
                }
                if !source["plugin"].is_null() {
                    release.doubt = Some("a plugin of Argo CD renders it".to_owned());
                }
            }
            None if source["chart"].is_null() && source["helm"].is_null() => {}
            folder => {
                let address = Address::of_application(source);
                let installation = Installation::of(application, source, folder, &self.tree);
                self.set_chart(release, address, installation);
            }
        }

        let overrides = [String::new(), format!("-{}", application.name)];
        let overrides = overrides.map(|name| format!(".argocd-source{name}.yaml"));
        let mut overrides = folder
            .iter()
            .flat_map(|it| overrides.iter().map(|name| it.join(name)));
        if let Some(file) = overrides.rfind(|file| file.exists()) {
            release.doubt = Some(format!("{} can override it", self.name(&file)));
        }

        if application.is_template {
            let why = format!(
                "it is not known which Applications the ApplicationSet {} makes",
                application.name
            );
            if release.installation().is_some() {
                release.source = Source::Unknown(why.clone());
            }
            release.doubt = Some(why);
        }
    }

    fn of_kustomization(&self, release: &mut Release, object: &Object, texts: &Texts) {
        let spec = &object.value["spec"];
        let path = spec.get("path").cloned().unwrap_or_else(|| ".".into());
        let is_here = self.is_this_repository(&spec["sourceRef"], release, texts);
        let Some(folder) = self.folder(&path).filter(|_| is_here) else {
            return;
        };

        let mut added = added(spec);
        if file_in(&folder).is_none() {
            let entries = self.entries(&folder).into_iter();
            added["resources"] = entries.map(|it| tree::relative(&folder, &it)).collect();
        }
        self.set_overlay(release, &folder, added);
        release.namespace = spec["targetNamespace"].as_str().map(str::to_owned);
        release.folder = Some(folder);

        let mut read = BTreeSet::new();
        let found = self.variables(&spec["postBuild"], release, texts, &mut read);
        if let Source::Overlay { variables, .. } = &mut release.source {
            *variables = found;
        }
        Arc::make_mut(&mut release.files).extend(read);
    }

    fn of_helm_release(&self, release: &mut Release, object: &Object, texts: &Texts) {
        let spec = &object.value["spec"];
        let chart = &spec["chart"]["spec"];
        let is_here = chart["sourceRef"]["kind"] == "GitRepository"
            && self.is_this_repository(&chart["sourceRef"], release, texts);
        let folder = self.folder(&chart["chart"]);
        let folder = folder.filter(|folder| is_here && folder.join(CHART).exists());

        let mut read = BTreeSet::new();
        let mut values_from = |entry: &Value| {
            let found = self.referenced(entry, release, texts, &mut read)?;
            let key = entry["valuesKey"].as_str().unwrap_or("values.yaml");
            let text = found["data"][key].as_str();
            text.filter(|_| entry["kind"] == "ConfigMap")
                .map(Into::into)
        };
        let installation =
            Installation::of_flux(object, folder.as_deref(), &self.tree, &mut values_from);

        let reference = spec.get("chartRef").unwrap_or_else(|| &chart["sourceRef"]);
        let source = self.referenced(reference, release, texts, &mut BTreeSet::new());
        let address = Address::of_flux(chart, reference, &source.unwrap_or_default());

        release.namespace.clone_from(&installation.namespace);
        release.folder = folder;
        self.set_chart(release, address, installation);
        Arc::make_mut(&mut release.files).extend(read);
    }

    fn set_overlay(&self, release: &mut Release, folder: &Path, added: Value) {
        release.files = self.files_of_overlay(folder, &added);
        release.source = Source::Overlay {
            folder: folder.to_owned(),
            added,
            variables: None,
        };
    }

    fn set_chart(&self, release: &mut Release, address: Address, mut installation: Installation) {
        // It has a line number, and a line that moves is no other input.
        installation.application.clear();
        if let Some(what) = &installation.hidden {
            release.doubt = Some(format!("{what} can override it"));
        }

        release.files = self.files_of_chart(release.folder.as_deref(), &installation);
        release.source = match &release.folder {
            Some(folder) => Source::Chart(folder.clone(), installation),
            None => Source::OutsideChart(address, installation),
        };
    }

    /// False if a source of Flux is clearly something else.
    fn is_this_repository(&self, reference: &Value, release: &Release, texts: &Texts) -> bool {
        let source = self.referenced(reference, release, texts, &mut BTreeSet::new());
        source.is_none_or(|source| {
            let url = text(&source["spec"]["url"]);
            // A pipeline can push this repository as an artifact.
            reference["name"] == "flux-system"
                || url.contains("${")
                || self.tree.may_be_clone_of(url)
        })
    }

    /// Paths begin at the root of the repository.
    fn folder(&self, path: &Value) -> Option<PathBuf> {
        let path = self.tree.root.join(path.as_str()?.trim_start_matches('/'));
        self.tree.inside(&path).ok().filter(|real| real.is_dir())
    }

    /// The manifests of a folder that Argo CD deploys with these settings.
    fn directory(&self, folder: &Path, settings: &Value) -> Vec<PathBuf> {
        let is_deployed = |file: &&PathBuf| {
            let Ok(path) = file.strip_prefix(folder) else {
                return false;
            };
            let matches = |field: &str| {
                let pattern = settings[field].as_str().filter(|it| !it.is_empty())?;
                let mut all = pattern.trim_matches(['{', '}']).split(',');
                Some(all.any(|one| is_match(one.trim(), &path.to_string_lossy())))
            };
            (settings["recurse"] == true || tree::parent(file) == folder)
                && matches("include") != Some(false)
                && matches("exclude") != Some(true)
        };
        let files = self.manifests.iter().filter(is_deployed);
        files.filter_map(|it| self.tree.inside(it).ok()).collect()
    }

    /// What Flux lists for a folder without a kustomization.
    fn entries(&self, folder: &Path) -> Vec<PathBuf> {
        let all = fs::read_dir(folder).into_iter().flatten().flatten();
        let all = all.filter(|entry| !entry.file_name().to_string_lossy().starts_with('.'));

        let mut found = Vec::new();
        for path in all.map(|entry| entry.path()) {
            if !path.is_dir() {
                let is_yaml = tree::has_ending(&path, &["yaml", "yml"]);
                let is_inside = self.tree.inside(&path).is_ok();
                found.extend((is_yaml && is_inside && self.has_objects(&path)).then_some(path));
            } else if file_in(&path).is_some() {
                found.push(path);
            } else if !path.is_symlink() && !path.join(CHART).exists() {
                found.extend(self.entries(&path));
            }
        }
        found.sort();
        found
    }
}

impl Link {
    pub(super) fn owner(&self) -> Owner {
        let object = &self.object;
        let (kind, name, spec) = match &self.source {
            Some((it, _)) if it.is_template => (APPLICATION_SET, it.name.as_str(), &it.spec),
            Some((it, _)) => (APPLICATION, it.name.as_str(), &it.spec),
            None if object.kind == HELM_RELEASE => {
                (HELM_RELEASE, object.name(), &object.value["spec"])
            }
            None => (KUSTOMIZATION, object.name(), &object.value["spec"]),
        };
        Owner {
            kind,
            namespace: text(&object.value["metadata"]["namespace"]).to_owned(),
            name: name.to_owned(),
            spec: spec.clone(),
        }
    }
}

/// The fields that the settings of Flux or Argo CD add to a kustomization.
fn added(settings: &Value) -> Value {
    let mut added = json!({});
    for (field, name) in ADDED {
        if !settings[name].is_null() {
            added[field] = settings[name].clone();
        }
    }
    // Flux has these as objects, and kustomize as texts.
    if let Some(Value::Array(patches)) = added.get_mut("patchesStrategicMerge") {
        for patch in patches {
            *patch = patch.to_string().into();
        }
    }
    added
}

/// A path with `*` in place of each step that has a placeholder.
fn wildcards(path: &str) -> String {
    let steps = path.trim_start_matches("./").split('/');
    let steps = steps.map(|step| if step.contains("{{") { "*" } else { step });
    steps.collect::<Vec<_>>().join("/")
}

/// As in Argo CD, `*` also matches a slash.
fn is_match(pattern: &str, text: &str) -> bool {
    let Some((start, rest)) = pattern.split_once('*') else {
        return pattern == text;
    };
    let (middle, end) = rest.rsplit_once('*').unwrap_or(("", rest));
    let inner = text.strip_prefix(start).and_then(|it| it.strip_suffix(end));
    let mut parts = middle.split('*');
    parts
        .try_fold(inner.unwrap_or_default(), |text, part| {
            Some(&text[text.find(part)? + part.len()..])
        })
        .is_some()
        && inner.is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_of_a_directory_match_as_in_argo_cd() {
        for (pattern, path, expected) in [
            ("*.yaml", "web/hpa.yaml", true),
            ("prod-*.yaml", "staging-web.yaml", false),
            ("*/prod/*", "web/prod/hpa.yaml", true),
            ("*/prod/*", "web/staging/hpa.yaml", false),
            ("web.yaml", "web.yaml", true),
            ("a*a", "a", false),
        ] {
            assert_eq!(is_match(pattern, path), expected, "{pattern} {path}");
        }
    }
}
