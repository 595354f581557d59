//! Ways to set a field without changing the key that decides it today: a value that wins over that key, or a patch.
//!
//! They are only candidates, in the order in which people would choose them. The proof decides.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_api::json::items;
use flyball_manifest::yaml;
use serde_json::{Value, json};

use super::Repository;
use super::edits::{Change, Edit};
use super::fields::{Field, Steps, at, entry, is_index, is_same, leaves, path, plain};
use super::key::Key;
use super::links::{Link, Owner};
use super::release::{Release, Source};
use super::search::Wish;
use crate::application::SINGLE_SOURCES;
use crate::chart::is_defaults;
use crate::gitops::{APPLICATION, HELM_RELEASE};
use crate::installation::{Installation, Layer};
use crate::kustomization::{Role, file_in};
use crate::options::Texts;
use crate::overlay::Kustomizations;
use crate::tree::{self, CHART};

/// **Bound:** the keys that are guessed for one field.
const GUESSES_MAX: usize = 4;
/// The keys under which charts have the settings of an autoscaler, in lower case.
const AUTOSCALING: [&str; 6] = [
    "autoscaling",
    "autoscale",
    "hpa",
    "horizontalpodautoscaler",
    "keda",
    "scaledobject",
];

/// A manifest or a patch in a release's files.
#[derive(Debug)]
pub(super) struct Document {
    file: PathBuf,
    /// Which object of the file it is.
    index: usize,
    kind: String,
    name: String,
    namespace: Option<String>,
}

impl Repository {
    /// For a release without a chart: ways to give one `rendered` object these fields.
    pub(super) fn patches(
        &self,
        release: &Arc<Release>,
        rendered: &Value,
        fields: &[Field],
    ) -> Vec<Edit> {
        let (object, own_fields) = (rendered.clone(), fields.to_vec());
        let put: Change = Arc::new(move |written| {
            own_fields
                .iter()
                .try_for_each(|it| it.put_into(written, &object))
        });
        let mut edits = self.in_documents(release, rendered, &put);

        let Source::Overlay { folder, .. } = &release.source else {
            return edits;
        };
        let [own, of_owner] = self.new_patches(release, rendered, fields);
        if let Some(file) = file_in(folder) {
            let add = |patch: Value| {
                self.in_file(
                    &file,
                    Arc::new(move |it| push(entry(it, "patches")?, &patch)),
                )
            };
            edits.extend(own.iter().cloned().filter_map(add));
        }

        if let Some((link, parent)) = release.link.as_ref().zip(release.parent.as_ref()) {
            // A patch without a target fails once its object is removed, and in an owner that only shows when it is deployed.
            let all = own.into_iter().chain(of_owner);
            for patch in all.filter(|it| it["target"].is_object()) {
                let release = release.clone();
                let add: Change = Arc::new(move |written| {
                    let settings = if release.is_owned_by(APPLICATION) {
                        entry(source_of(written, &release)?, "kustomize")?
                    } else {
                        written.get_mut("spec")?
                    };
                    push(entry(settings, "patches")?, &patch)
                });
                edits.extend(self.in_documents(parent, &link.written_owner(), &add));
            }
        }
        edits
    }

    /// Entries of `patches` that set these fields: for the name of the object in its file, and for its rendered name if that differs.
    fn new_patches(
        &self,
        release: &Release,
        rendered: &Value,
        fields: &[Field],
    ) -> [Vec<Value>; 2] {
        let name = plain(&rendered["metadata"]["name"]);
        let written = self.documents_of(release);
        let first = made_of(&written, rendered).pop();

        let with_name = |name: &str, namespace: Option<&str>| {
            let mut merged = json!({"apiVersion": rendered["apiVersion"], "kind": rendered["kind"], "metadata": {"name": name}});
            if let Some(namespace) = namespace {
                merged["metadata"]["namespace"] = namespace.into();
            }
            let is_merged = fields
                .iter()
                .all(|it| it.put_into(&mut merged, rendered).is_some());
            let merged = is_merged.then(|| yaml::write(&merged));

            // kustomize takes ten times as long for a merge patch that has a target.
            let target = json!({"kind": rendered["kind"], "name": name});
            let alone = merged.iter().map(|it| json!({"patch": it}));
            let targeted = merged
                .iter()
                .cloned()
                .chain([yaml::write(&operations(rendered, fields))]);
            alone
                .chain(targeted.map(|it| json!({"target": target, "patch": it})))
                .collect()
        };

        let own = first.map_or(name.as_str(), |it| &it.name);
        let of_owner = if own == name {
            Vec::new()
        } else {
            with_name(&name, None)
        };
        [
            with_name(own, first.and_then(|it| it.namespace.as_deref())),
            of_owner,
        ]
    }

    /// For a release with a chart: ways to set a field in its values, each with the key that it sets. `key` is the one that decides today.
    pub(super) fn overrides(&self, wish: &Wish, key: Option<&Key>) -> Vec<(Edit, String)> {
        let release = &wish.releases[0];
        let Some(installation) = release.installation() else {
            return Vec::new();
        };
        let mut keys = key.map_or_default(|it| it.in_values.clone());
        for guess in self.guesses(release, installation, wish) {
            if !keys.contains(&guess) {
                keys.push(guess);
            }
        }
        // A list in values replaces the whole list.
        keys.retain(|steps| !steps.iter().any(|it| is_index(it)));

        let with_key = |steps: &Steps| {
            let edits = self.in_values(release, installation, steps, &wish.field.new);
            let key = path(steps);
            edits.into_iter().map(move |edit| (edit, key.clone()))
        };
        keys.iter().flat_map(with_key).collect()
    }

    fn in_values(
        &self,
        release: &Arc<Release>,
        installation: &Installation,
        steps: &[String],
        value: &Value,
    ) -> Vec<Edit> {
        let (own_steps, own_value) = (steps.to_vec(), value.clone());
        let set: Change = Arc::new(move |values| {
            *own_steps
                .iter()
                .try_fold(values, |it, step| entry(it, step))? = own_value.clone();
            Some(())
        });
        let mut edits = Vec::new();

        let layers = installation.layers.iter().enumerate().rev();
        let last = layers.filter(|(index, _)| installation.unknown_from(*index).is_none());
        let mut last = last.filter_map(|(_, layer)| match layer {
            Layer::File(file) => Some(file.clone()),
            // A generator has made it of a file.
            Layer::ConfigMap(text) => {
                let mut files = release.parent.as_ref()?.files.iter();
                files.find(|it| *self.options.text(it) == **text).cloned()
            }
            Layer::Inline(_) | Layer::Unknown(_) => None,
        });
        let last = last.next().filter(|file| !is_defaults(file));
        edits.extend(last.and_then(|file| self.in_file(&file, set.clone())));

        if let Some((link, parent)) = release.link.as_ref().zip(release.parent.as_ref()) {
            let object = link.written_owner();
            if release.is_owned_by(HELM_RELEASE) {
                let steps = [&["spec".to_owned(), "values".to_owned()][..], steps].concat();
                let mut new = object.clone();
                if let Some(place) = steps.iter().try_fold(&mut new, |it, step| entry(it, step)) {
                    *place = value.clone();
                }
                edits.extend(self.patches(parent, &object, &Field::between(&object, &new)));
            } else {
                // Helm would take a dot in a key for the next step.
                let name: Vec<_> = steps.iter().map(|it| it.replace('.', r"\.")).collect();
                let parameter = json!({"name": path(&name), "value": plain(value)});
                let (release, set) = (release.clone(), set.clone());
                let add: Change = Arc::new(move |written| {
                    let helm = entry(source_of(written, &release)?, "helm")?;
                    match helm.get_mut("valuesObject") {
                        Some(values) => set(values),
                        None => push(entry(helm, "parameters")?, &parameter),
                    }
                });
                edits.extend(self.in_documents(parent, &object, &add));
            }
        }

        if let Source::Chart(folder, _) = &release.source
            && self.may_change_defaults(release)
        {
            edits.extend(self.in_file(&folder.join("values.yaml"), set));
        }
        edits
    }

    /// Whether the chart is only there for this release. Another file of values is a sign of one that a pipeline installs.
    pub(super) fn may_change_defaults(&self, release: &Release) -> bool {
        let Source::Chart(folder, installation) = &release.source else {
            return false;
        };
        let mut others = self
            .releases
            .iter()
            .filter(|it| it.folder == release.folder);
        let is_only = if release.is_named {
            others.count() <= 1
        } else {
            // An owner that only the cluster has, and that has its own values, probably has siblings in other clusters.
            let is_inline = |it: &Layer| matches!(it, Layer::Inline(_));
            let has_own =
                !installation.parameters.is_empty() || installation.layers.iter().any(is_inline);
            others.all(|it| it.is_same_as(release)) && (release.parent.is_some() || !has_own)
        };
        let description = BTreeSet::from([folder.join(CHART)]);
        is_only
            && !self
                .releases
                .iter()
                .flat_map(|it| &it.reach)
                .any(|it| it.has_any(&description))
            && self.chart(folder).other_values().is_empty()
            && installation.files().all(|file| is_defaults(file))
            && installation.unknown_from(0).is_none()
            && !self.has_unread_values(folder)
    }

    /// Whether a file outside all charts, which no release reads, has mostly keys of this chart's values.
    fn has_unread_values(&self, chart: &Path) -> bool {
        let values = |file: PathBuf| self.values(&Layer::File(file), &Texts::new());
        let defaults = values(chart.join("values.yaml"));

        let is_unread = |file: &PathBuf| {
            !self.has_objects(file)
                && !file.ancestors().any(|it| it.join(CHART).exists())
                && !self.releases.iter().any(|it| it.files.contains(file))
        };
        let real = self.manifests().iter().filter(|it| tree::is_manifest(it));
        let real = real.flat_map(|it| self.tree.inside(it));
        real.filter(is_unread).map(values).any(|values| {
            let keys = values.as_object().into_iter().flat_map(|it| it.keys());
            let (known, others): (Vec<_>, Vec<_>) = keys.partition(|it| defaults.get(it).is_some());
            !known.is_empty() && known.len() >= others.len()
        })
    }

    /// Keys that charts usually have for a field, below those that the chart or the release has.
    fn guesses(&self, release: &Release, installation: &Installation, wish: &Wish) -> Vec<Steps> {
        let field = &wish.field;
        let name = format!(
            "{} {}",
            field.object.name,
            wish.container.as_deref().unwrap_or_default()
        );
        let name = name.to_lowercase().replace('-', "");

        let resources = field.steps.iter().position(|it| it == "resources");
        let behavior = field.steps.iter().position(|it| it == "behavior");
        let own = match resources {
            Some(at) => &field.steps[at + 1..],
            None => &field.steps[behavior.unwrap_or(field.steps.len() - 1)..],
        };
        let is_parent = |step: &String| match resources {
            Some(_) => step == "resources",
            None => AUTOSCALING.contains(&step.to_lowercase().as_str()),
        };

        let mut guesses = BTreeSet::new();
        for (above, values) in self.all_values(release, installation) {
            for (steps, leaf) in leaves(&values) {
                let Some(end) = steps.iter().rposition(is_parent) else {
                    continue;
                };
                // The keys of a component come first if the object or the container has its name.
                let parent = [&above[..], &steps[..=end]].concat();
                let is_foreign = |it: &&String| !name.contains(&it.to_lowercase().replace('-', ""));
                let foreign = parent.iter().filter(is_foreign).count();

                if resources.is_none() && !leaf.is_null() && is_same(leaf, &field.old) {
                    guesses.insert((foreign, 1, [&above[..], &steps].concat()));
                }
                guesses.insert((foreign, 0, [&parent[..], own].concat()));
            }
        }
        let best = guesses.into_iter().map(|(.., steps)| steps);
        best.take(GUESSES_MAX).collect()
    }

    /// The values of a release and the defaults of its charts, each with the keys above them.
    fn all_values(&self, release: &Release, installation: &Installation) -> Vec<(Steps, Value)> {
        let charts = match &release.source {
            Source::Chart(folder, _) => self.chart(folder).with_subcharts(),
            Source::OutsideChart(address, _) => {
                let copy = self.outside_chart(address);
                copy.map_or_default(|it| it.chart(&self.options).with_subcharts())
            }
            _ => Vec::new(),
        };
        let defaults = charts.into_iter();
        let defaults =
            defaults.map(|(folder, keys)| (keys, Layer::File(folder.join("values.yaml"))));
        let own = installation
            .layers
            .iter()
            .map(|it| (Vec::new(), it.clone()));
        let all = defaults.chain(own);
        all.map(|(keys, layer)| (keys, self.values(&layer, &Texts::new())))
            .collect()
    }

    /// The one that is applied last comes first.
    fn documents_of(&self, release: &Release) -> Arc<Vec<Document>> {
        self.documents.get(release.id.clone(), || {
            let files = match &release.source {
                Source::Files(files) => files.clone(),
                Source::Overlay { folder, added, .. } => {
                    let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
                    let overlay = all.overlay(folder);
                    let files = overlay
                        .files(Role::Resource)
                        .chain(overlay.files(Role::Patch));
                    files.cloned().collect()
                }
                _ => Vec::new(),
            };

            let all = files.iter().rev().flat_map(|file| {
                self.written([file], &release.texts)
                    .into_iter()
                    .map(|object| Document {
                        file: file.clone(),
                        index: object.index(),
                        name: object.name().to_owned(),
                        namespace: object.value["metadata"]["namespace"]
                            .as_str()
                            .map(Into::into),
                        kind: object.kind,
                    })
            });
            Arc::new(all.collect())
        })
    }

    fn in_documents(&self, release: &Release, rendered: &Value, change: &Change) -> Vec<Edit> {
        let documents = self.documents_of(release);
        let edits = made_of(&documents, rendered)
            .into_iter()
            .map(|it| Edit::Document {
                file: it.file.clone(),
                object: Some(it.index),
                change: change.clone(),
            });
        edits.collect()
    }

    /// For a file that has one document, or none.
    fn in_file(&self, file: &Path, change: Change) -> Option<Edit> {
        Some(Edit::Document {
            file: self.tree.inside(file).ok()?,
            object: None,
            change,
        })
    }
}

/// The documents of which a rendered object may be made.
fn made_of<'d>(documents: &'d [Document], rendered: &Value) -> Vec<&'d Document> {
    let [kind, name] = [&rendered["kind"], &rendered["metadata"]["name"]].map(plain);
    let found = documents
        .iter()
        .filter(|it| it.kind == kind && name.contains(&it.name));
    let mut found: Vec<_> = found.collect();

    // `web` is also a part of `web-admin`.
    let longest = found.iter().map(|it| it.name.len()).max();
    found.retain(|it| Some(it.name.len()) == longest);
    found
}

impl Link {
    /// Its owner as an object, without its other metadata.
    fn written_owner(&self) -> Value {
        let Owner {
            kind, name, spec, ..
        } = &self.owner;
        let version = self.object().map(|it| &it.api_version);
        json!({"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec})
    }
}

/// The source of a written Application that is the one of this release.
fn source_of<'v>(application: &'v mut Value, release: &Release) -> Option<&'v mut Value> {
    let spec = application.get_mut("spec")?;
    if !spec["sources"].is_array() {
        let single = SINGLE_SOURCES
            .iter()
            .find(|it| spec.pointer(it).is_some())?;
        return spec.pointer_mut(single);
    }

    let is_own = |source: &Value| match (&release.folder, &release.source) {
        (_, Source::OutsideChart(address, _)) => plain(&source["chart"]).ends_with(address.name()),
        (Some(folder), _) => {
            let path = source["path"].as_str();
            path.is_some_and(|it| folder.ends_with(it.trim_start_matches("./")))
        }
        (None, _) => false,
    };
    let index = items(&spec["sources"]).position(is_own)?;
    spec["sources"].get_mut(index)
}

fn push(list: &mut Value, element: &Value) -> Option<()> {
    if list.is_null() {
        *list = json!([]);
    }
    list.as_array_mut()?.push(element.clone());
    Some(())
}

/// A JSON patch. It tests what each element of a list is, so that it fails if the base gets another order.
fn operations(rendered: &Value, fields: &[Field]) -> Value {
    let pointer = |steps: &[String]| {
        let escaped = steps
            .iter()
            .map(|it| it.replace('~', "~0").replace('/', "~1"));
        format!("/{}", escaped.collect::<Vec<_>>().join("/"))
    };

    let mut all = Vec::new();
    let mut object = rendered.clone();
    for field in fields {
        let steps = &field.steps;
        for end in (0..steps.len()).filter(|at| is_index(&steps[*at])) {
            let mut names = leaves(at(rendered, &steps[..=end]));
            names.retain(|(it, _)| it.last().is_some_and(|it| it == "name" || it == "type"));
            let name = names
                .iter()
                .min_by_key(|(it, _)| (it.last().cloned(), it.len()));
            let test = name.map(|(below, value)| {
                json!({"op": "test", "path": pointer(&[&steps[..=end], below].concat()), "value": value})
            });
            all.extend(test.filter(|it| !all.contains(it)));
        }

        let missing = (1..steps.len()).find(|end| at(&object, &steps[..*end]).is_null());
        let steps = &steps[..missing.unwrap_or(steps.len())];
        let operation = if field.old.is_null() {
            "add"
        } else {
            "replace"
        };
        field.put_into(&mut object, rendered);
        all.push(json!({"op": operation, "path": pointer(steps), "value": at(&object, steps)}));
    }
    all.into()
}
