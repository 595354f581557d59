//! The name, namespace and values with which an Argo CD Application or a Flux HelmRelease installs a chart.
//!
//! Source: argoproj/argo-cd `docs/user-guide/helm.md`, and `cleanSetParameters` in `util/helm/cmd.go`; fluxcd/helm-controller
//! `docs/spec/v2/helmreleases.md`.

use std::io;
use std::path::{Path, PathBuf};

use flyball_api::json::{items, text};
use flyball_manifest::objects::Object;
use serde_json::Value;

use crate::application::Application;
use crate::options::{NAMESPACE, RELEASE};
use crate::patterns::{self, has_placeholder, has_wildcard};
use crate::private_folder::PrivateFolder;
use crate::tree::Tree;
use crate::values::Values;
use crate::{NotRendered, Options, chart};

/// One installation of a chart.
#[derive(Clone, Debug)]
pub(crate) struct Installation {
    pub name: String,
    pub namespace: String,
    /// A later one wins.
    pub layers: Vec<Layer>,
    /// Helm's flags for single values, which win over all layers.
    pub parameters: Vec<String>,
    /// Something unknown that wins over the parameters, too.
    pub hidden: Option<String>,
    /// The paths of files of values that have a placeholder. They begin at the chart, or with a slash at the root.
    pub unresolved: Vec<String>,
}

/// Values of a chart.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Layer {
    /// A real path.
    File(PathBuf),
    /// YAML from a ConfigMap.
    ConfigMap(String),
    /// YAML in the Application or HelmRelease itself.
    Inline(String),
    /// What has values that the repository does not show.
    Unknown(String),
}

/// The chart's defaults.
impl Default for Installation {
    fn default() -> Self {
        Self {
            name: RELEASE.to_owned(),
            namespace: NAMESPACE.to_owned(),
            layers: Vec::new(),
            parameters: Vec::new(),
            hidden: None,
            unresolved: Vec::new(),
        }
    }
}

impl Installation {
    /// That of the user's flags.
    pub(crate) fn of_flags(options: &Options) -> Self {
        let files = options.values.iter();
        let files = files.map(|file| file.canonicalize().unwrap_or_else(|_| file.clone()));
        let parameters = options.set.iter().map(|value| format!("--set={value}"));
        Self {
            name: options.release.clone(),
            namespace: options.namespace.clone(),
            layers: files.map(Layer::File).collect(),
            parameters: parameters.collect(),
            ..Self::default()
        }
    }

    /// That of a `source` whose chart is in this repository if it `is_here`. `folder` is that of the chart, if it is known.
    pub(crate) fn of(
        application: &Application,
        source: &Value,
        is_here: bool,
        folder: Option<&Path>,
        tree: &Tree,
    ) -> Self {
        let spec = &application.spec;
        let helm = &source["helm"];
        let mut own = Self::default();

        let entries = items(&helm["valueFiles"]).map(text);
        let paths: Vec<_> = entries
            .map(|it| (it, values_path(it, spec, source, is_here, tree)))
            .collect();
        let named: Vec<_> = paths
            .iter()
            .filter_map(|(_, path)| path.as_deref())
            .filter(|it| !has_wildcard(it))
            .collect();
        let named: Vec<_> = named
            .iter()
            .flat_map(|it| files_at(it, folder, tree))
            .collect();

        for (entry, path) in &paths {
            let is_optional = helm["ignoreMissingValueFiles"] == true;
            let mut layers = own.layers_of_file(entry, path.as_deref(), folder, is_optional, tree);
            // A pattern leaves out the files that another entry has.
            if has_wildcard(entry) {
                let is_named =
                    |layer: &Layer| named.iter().any(|it| *layer == Layer::File(it.clone()));
                layers.retain(|it| !is_named(it) && !own.layers.contains(it));
            }
            own.layers.append(&mut layers);
        }
        own.layers.extend(match &helm["valuesObject"] {
            Value::Null => helm["values"].as_str().map(|it| Layer::Inline(it.into())),
            object => Some(Layer::Inline(object.to_string())),
        });
        own.parameters = items(&helm["parameters"]).filter_map(parameter).collect();

        let others = [
            (!helm["fileParameters"].is_null(), "its fileParameters"),
            (!source["plugin"].is_null(), "its plugin"),
            (!application.patch.is_empty(), "its templatePatch"),
        ];
        own.hidden = others
            .iter()
            .find(|(is_there, _)| *is_there)
            .map(|(_, what)| (*what).to_owned());

        let name = helm["releaseName"].as_str().unwrap_or(&application.name);
        own.with_names(name, text(&spec["destination"]["namespace"]))
    }

    /// The same for a HelmRelease. `values_from` returns the text of an entry of that field.
    pub(crate) fn of_flux(
        object: &Object,
        folder: Option<&Path>,
        tree: &Tree,
        values_from: &mut dyn FnMut(&Value) -> Option<String>,
    ) -> Self {
        let spec = &object.value["spec"];
        let chart = &spec["chart"]["spec"];
        let mut own = Self::default();

        let is_here = folder.is_some() || has_placeholder(text(&chart["chart"]));
        for entry in items(&chart["valuesFiles"]).map(text) {
            let path = is_here.then(|| format!("/{entry}"));
            let is_optional = chart["ignoreMissingValuesFiles"] == true;
            let mut layers = own.layers_of_file(entry, path.as_deref(), folder, is_optional, tree);
            own.layers.append(&mut layers);
        }

        // These files replace the chart's own values, which Helm always reads.
        let defaults = folder.map(|folder| folder.join("values.yaml"));
        let defaults = defaults.and_then(|file| tree.inside(&file).ok());
        let lacks_defaults = defaults.is_some_and(|file| !own.files().any(|it| *it == file));
        if !chart["valuesFile"].is_null()
            || !own.layers.is_empty() && (lacks_defaults || folder.is_none())
        {
            own.hidden = Some("its valuesFiles, which replace the chart's values".to_owned());
        }

        for entry in items(&spec["valuesFrom"]) {
            let [kind, name] = ["kind", "name"].map(|it| text(&entry[it]));
            let what = format!("the {kind} {name} of valuesFrom");
            if entry["targetPath"].is_null() {
                own.layers
                    .push(values_from(entry).map_or(Layer::Unknown(what), Layer::ConfigMap));
            } else {
                own.hidden = Some(format!("{what}, which has a targetPath"));
            }
        }
        own.layers
            .extend(spec.get("values").map(|it| Layer::Inline(it.to_string())));

        let renderers = items(&spec["postRenderers"]).filter_map(|it| it["kustomize"].as_object());
        if renderers
            .flat_map(|it| it.keys())
            .any(|field| field != "images")
        {
            own.hidden = Some("its postRenderers".to_owned());
        }

        let target = spec["targetNamespace"].as_str();
        let name = match (spec["releaseName"].as_str(), target) {
            (Some(name), _) => name.to_owned(),
            (None, Some(target)) => format!("{target}-{}", object.name()),
            (None, None) => object.name().to_owned(),
        };
        own.with_names(&name, target.unwrap_or_else(|| object.namespace()))
    }

    /// Helm would refuse a name with a placeholder, so its default stays in that case.
    fn with_names(mut self, name: &str, namespace: &str) -> Self {
        for (own, given) in [(&mut self.name, name), (&mut self.namespace, namespace)] {
            if !given.is_empty() && !has_placeholder(given) {
                given.clone_into(own);
            }
        }
        self
    }

    /// The layers of an `entry` in a list of files. It has no `path` if it is not in this repository.
    fn layers_of_file(
        &mut self,
        entry: &str,
        path: Option<&str>,
        folder: Option<&Path>,
        is_optional: bool,
        tree: &Tree,
    ) -> Vec<Layer> {
        // A URL can have a password.
        let entry = if entry.contains("://") {
            "at a URL"
        } else {
            entry
        };
        let unknown = vec![Layer::Unknown(format!("the file of values {entry}"))];

        let Some(path) = path else {
            return unknown;
        };
        if has_placeholder(path) || folder.is_none() && !path.starts_with('/') {
            self.unresolved.push(path.to_owned());
            return unknown;
        }

        let files = files_at(path, folder, tree);
        let is_outside = matches!(
            tree.inside(&start_of(path, folder, tree).join(path.trim_start_matches('/'))),
            Err(NotRendered::Outside { .. })
        );
        if is_outside
            || files.is_empty() && !is_optional
            || !files.iter().all(|it| is_values_file(it))
        {
            return unknown;
        }
        files.into_iter().map(Layer::File).collect()
    }

    /// What the repository does not show of its values, as a clause.
    pub(crate) fn why_unknown(&self, options: &Options) -> Option<String> {
        if let Some(what) = &self.hidden {
            return Some(format!("Flyball does not apply {what}"));
        }
        if let Some(what) = self.unknown_from(0) {
            return Some(format!("the repository does not show {what}"));
        }
        let values = self.values(Values::default(), options);
        let path = values.with_variable()?;
        Some(format!(
            "the value {path} is a variable that the repository does not show"
        ))
    }

    /// The known values, on top of the `defaults`.
    pub(crate) fn values(&self, mut defaults: Values, options: &Options) -> Values {
        for layer in &self.layers {
            match layer {
                Layer::File(file) => defaults.add_file(file, options),
                Layer::ConfigMap(text) | Layer::Inline(text) => defaults.add_text(text),
                Layer::Unknown(_) => {}
            }
        }

        let flags = self
            .parameters
            .iter()
            .filter_map(|flag| flag.split_once('='));
        let settings = flags.flat_map(|(_, all)| all.split(','));
        for (path, value) in settings.filter_map(|one| one.split_once('=')) {
            defaults.set(path, value);
        }
        defaults
    }

    /// What has unknown values, in the layer with this index or above it.
    pub(crate) fn unknown_from(&self, index: usize) -> Option<&str> {
        self.layers
            .iter()
            .skip(index)
            .find_map(|layer| match layer {
                Layer::Unknown(what) => Some(what.as_str()),
                _ => None,
            })
    }

    /// Whether it may differ from the chart's defaults.
    pub(crate) fn has_values(&self) -> bool {
        let is_own =
            |layer: &Layer| !matches!(layer, Layer::File(file) if chart::is_defaults(file));
        self.layers.iter().any(is_own) || !self.parameters.is_empty() || self.hidden.is_some()
    }

    pub(crate) fn files(&self) -> impl Iterator<Item = &PathBuf> {
        self.layers.iter().filter_map(|layer| match layer {
            Layer::File(file) => Some(file),
            _ => None,
        })
    }

    /// Helm's flags for the values. Those that are in no file are written into `scratch`.
    pub(crate) fn flags(
        &self,
        scratch: &PrivateFolder,
        options: &Options,
    ) -> io::Result<Vec<String>> {
        let mut flags = Vec::new();
        for (index, layer) in self.layers.iter().enumerate() {
            let copy = |text: &str| scratch.write(Path::new(&format!("values-{index}.yaml")), text);
            let file = match layer {
                Layer::File(file) => options
                    .replaced(file)
                    .map_or_else(|| Ok(file.clone()), copy)?,
                Layer::ConfigMap(text) | Layer::Inline(text) => copy(text)?,
                Layer::Unknown(_) => continue,
            };
            flags.push(format!("--values={}", file.display()));
        }
        flags.extend(self.parameters.clone());
        Ok(flags)
    }
}

/// Helm splits its flag at commas, and would read the rest as another path or a URL.
fn is_values_file(real: &Path) -> bool {
    real.is_file() && !real.to_string_lossy().contains([',', '"', '\n'])
}

/// The folder at which the path of a file of values begins.
fn start_of<'p>(path: &str, folder: Option<&'p Path>, tree: &'p Tree) -> &'p Path {
    folder
        .filter(|_| !path.starts_with('/'))
        .unwrap_or(&tree.root)
}

/// The real paths of the files that a path or a pattern means.
fn files_at(path: &str, folder: Option<&Path>, tree: &Tree) -> Vec<PathBuf> {
    let found = patterns::matches(tree, start_of(path, folder, tree), path);
    let real = found.iter().flat_map(|it| tree.inside(it));
    real.filter(|it| it.is_file()).collect()
}

/// An entry of `valueFiles` without its `$ref`, which becomes a slash. `None` for a URL, and for a file of another repository.
fn values_path(
    entry: &str,
    spec: &Value,
    source: &Value,
    is_here: bool,
    tree: &Tree,
) -> Option<String> {
    // The plugin helm-secrets decrypts such a file. Its keys are readable.
    let entry = entry.trim_start_matches("secrets://");

    let (name, path) = entry.split_once('/').unwrap_or_default();
    let is_it = |other: &&Value| name.strip_prefix('$').is_some_and(|it| other["ref"] == it);
    let Some(other) = items(&spec["sources"]).find(is_it) else {
        // A variable has capitals. Any other name is that of a source which has been forgotten.
        let is_ref = name
            .strip_prefix('$')
            .is_some_and(|it| it.starts_with(char::is_lowercase));
        let path = if is_ref {
            format!("/{path}")
        } else {
            entry.to_owned()
        };
        return (is_ref || is_here && !entry.contains("://")).then_some(path);
    };

    let address = text(&other["repoURL"]);
    let is_own = if is_here {
        other["repoURL"] == source["repoURL"] || tree.is_clone_of(address)
    } else {
        tree.may_be_clone_of(address)
    };
    (is_own || has_placeholder(address)).then(|| format!("/{path}"))
}

/// Helm's flag for an entry of `parameters`.
fn parameter(entry: &Value) -> Option<String> {
    let name = entry["name"].as_str()?;
    let value = entry["value"].as_str()?;
    // Argo CD ignores the case of a key, and the Image Updater writes this one in lower case.
    let flag = if entry["forceString"] == true || entry["forcestring"] == true {
        "--set-string"
    } else {
        "--set"
    };

    let is_list = value.starts_with('{') && value.ends_with('}');
    let value = if is_list {
        value.to_owned()
    } else {
        value.replace(r"\,", ",").replace(',', r"\,")
    };
    Some(format!("{flag}={name}={value}"))
}
