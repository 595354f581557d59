//! The name, namespace and values with which an Argo CD Application or a Flux HelmRelease installs a chart.
//!
//! Source: argoproj/argo-cd `docs/user-guide/helm.md`, and `cleanSetParameters` in `util/helm/cmd.go`; fluxcd/helm-controller
//! `docs/spec/v2/helmreleases.md`.

use std::io;
use std::path::{Path, PathBuf};

use flyball_manifest::objects::Object;
use serde_json::Value;

use crate::application::Application;
use crate::gitops::list;
use crate::private_folder::PrivateFolder;
use crate::tree::Tree;
use crate::{NotRendered, Options};

/// One installation of a chart.
#[derive(Clone, Debug, Default)]
pub(crate) struct Installation {
    /// The Application or HelmRelease with its place, for messages.
    pub application: String,
    pub name: String,
    pub namespace: Option<String>,
    /// A later one wins.
    pub layers: Vec<Layer>,
    /// Helm's flags for single values, which win over all layers.
    pub parameters: Vec<String>,
    /// Something unknown that wins over the parameters, too.
    pub hidden: Option<String>,
    /// Whether small things are left out that only concern other values, such as a variable in a parameter.
    is_approximate: bool,
}

/// Values of a chart.
#[derive(Clone, Debug)]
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

impl Installation {
    /// One with the chart's defaults.
    pub(crate) fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ..Self::default()
        }
    }

    /// That of the user's flags.
    pub(crate) fn of_flags(options: &Options) -> Self {
        let files = options.values.iter();
        let files = files.map(|file| file.canonicalize().unwrap_or_else(|_| file.clone()));
        let parameters = options.set.iter().map(|value| format!("--set={value}"));
        Self {
            name: options.release.clone(),
            namespace: Some(options.namespace.clone()),
            layers: files.map(Layer::File).collect(),
            parameters: parameters.collect(),
            ..Self::default()
        }
    }

    /// That of a `source` whose chart is in `folder`, or else in another repository.
    pub(crate) fn of(
        application: &Application,
        source: &Value,
        folder: Option<&Path>,
        tree: &Tree,
    ) -> Self {
        let spec = &application.spec;
        let helm = &source["helm"];

        let mut layers = Vec::new();
        let mut is_approximate = application.is_template;
        for entry in list(&helm["valueFiles"]) {
            // The plugin helm-secrets decrypts such a file. Its keys are readable.
            let entry = entry.as_str().unwrap_or_default();
            let plain = entry.trim_start_matches("secrets://");
            is_approximate |= plain != entry;

            match values_path(plain, spec, source, folder, tree).map(|path| tree.inside(&path)) {
                Some(Ok(real)) if is_values_file(&real) => layers.push(Layer::File(real)),
                Some(Err(NotRendered::Missing(_))) if helm["ignoreMissingValueFiles"] == true => {}
                _ => layers.push(Layer::Unknown("an entry of valueFiles".to_owned())),
            }
        }
        layers.extend(match &helm["valuesObject"] {
            Value::Null => helm["values"].as_str().map(|it| Layer::Inline(it.into())),
            object => Some(Layer::Inline(object.to_string())),
        });

        let parameters: Vec<_> = list(&helm["parameters"]).filter_map(parameter).collect();
        is_approximate |= parameters.len() != list(&helm["parameters"]).count()
            || parameters.iter().any(|flag| flag.contains('$'));
        let others = [
            (&helm["fileParameters"], "its fileParameters"),
            (&source["plugin"], "its plugin"),
        ];
        let hidden = others.iter().find(|(value, _)| !value.is_null());

        Self {
            application: format!("Application {} in {}", application.name, application.place),
            name: helm["releaseName"]
                .as_str()
                .unwrap_or(&application.name)
                .to_owned(),
            namespace: spec["destination"]["namespace"].as_str().map(str::to_owned),
            layers,
            parameters,
            hidden: hidden.map(|(_, what)| (*what).to_owned()),
            is_approximate,
        }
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
        let mut hidden = None;

        let real = |file: &Value| tree.inside(&tree.root.join(file.as_str()?)).ok();
        let layer = |file| match real(file).filter(|it| folder.is_some() && is_values_file(it)) {
            Some(real) => Layer::File(real),
            None => Layer::Unknown("an entry of valuesFiles".to_owned()),
        };
        let mut layers: Vec<_> = list(&chart["valuesFiles"]).map(layer).collect();

        // These files replace the chart's own values, which Helm always reads.
        let own = folder.map(|folder| folder.join("values.yaml"));
        let is_own =
            |layer: &Layer| matches!(layer, Layer::File(file) if Some(file) == own.as_ref());
        if !chart["valuesFile"].is_null() || !layers.is_empty() && !layers.iter().any(is_own) {
            hidden = Some("its valuesFiles, which replace the chart's values".to_owned());
        }

        for entry in list(&spec["valuesFrom"]) {
            let [kind, name] = ["kind", "name"].map(|it| entry[it].as_str().unwrap_or_default());
            let what = format!("the {kind} {name} of valuesFrom");
            if entry["targetPath"].is_null() {
                layers.push(values_from(entry).map_or(Layer::Unknown(what), Layer::ConfigMap));
            } else {
                hidden = Some(format!("{what}, which has a targetPath"));
            }
        }
        layers.extend(spec.get("values").map(|it| Layer::Inline(it.to_string())));

        if !spec["postRenderers"].is_null() {
            hidden = Some("its postRenderers".to_owned());
        }

        let target = spec["targetNamespace"].as_str();
        let name = match (spec["releaseName"].as_str(), target) {
            (Some(name), _) => name.to_owned(),
            (None, Some(target)) => format!("{target}-{}", object.name()),
            (None, None) => object.name().to_owned(),
        };
        let namespace = target.or_else(|| object.value["metadata"]["namespace"].as_str());

        Self {
            application: format!("HelmRelease {} in {}", object.name(), object.location("")),
            name,
            namespace: namespace.map(str::to_owned),
            layers,
            parameters: Vec::new(),
            hidden,
            is_approximate: object.value.to_string().contains("${"),
        }
    }

    /// Whether the repository shows all of its values.
    pub(crate) fn is_known(&self) -> bool {
        self.hidden.is_none() && !self.is_approximate && self.unknown_from(0).is_none()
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
        !self.layers.is_empty() || !self.parameters.is_empty()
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
            let copy = |text| scratch.write(Path::new(&format!("values-{index}.yaml")), text);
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

/// The path of an entry of `valueFiles`. `None` for a URL, a pattern, a variable, and a file of another repository.
fn values_path(
    entry: &str,
    spec: &Value,
    source: &Value,
    folder: Option<&Path>,
    tree: &Tree,
) -> Option<PathBuf> {
    let is_here = |other: &Value| match folder {
        Some(_) if other["repoURL"] == source["repoURL"] => true,
        Some(_) => tree.is_clone_of(other["repoURL"].as_str().unwrap_or_default()),
        None => tree.may_be_clone_of(other["repoURL"].as_str().unwrap_or_default()),
    };

    let (start, path) = if let Some(rest) = entry.strip_prefix('$') {
        let (name, path) = rest.split_once('/')?;
        list(&spec["sources"]).find(|other| other["ref"] == name && is_here(other))?;
        (tree.root.as_path(), path)
    } else if let Some(path) = entry.strip_prefix('/') {
        (folder.and(Some(tree.root.as_path()))?, path)
    } else {
        (folder?, entry)
    };
    (!path.contains([':', '$', '*', '?', '[', '{'])).then(|| start.join(path))
}

/// Helm's flag for an entry of `parameters`.
fn parameter(entry: &Value) -> Option<String> {
    let name = entry["name"].as_str()?;
    let value = entry["value"].as_str()?;
    let flag = if entry["forceString"] == true {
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
