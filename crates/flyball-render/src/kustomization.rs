//! Reads one kustomization, and finds every field with which kustomize would read a file or a URL.
//!
//! kustomize never sees the user's text, but a copy in which each reference has been replaced with a path inside the
//! repository. So it can't understand a reference in another way than this file does. Nothing is rendered here.

use std::mem;
use std::path::{Path, PathBuf};

use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use crate::patched::Patched;
use crate::tree::{self, KUSTOMIZATIONS, Tree};
use crate::{NotRendered, Options};

/// Fields that change no object. All names of fields are in lower case, because kustomize ignores the case.
const INERT: [&str; 4] = ["apiversion", "kind", "metadata", "resources"];
/// Other fields that have no reference.
const WITHOUT_FILES: [&str; 13] = [
    "buildmetadata",
    "commonannotations",
    "commonlabels",
    "generatoroptions",
    "images",
    "imagetags",
    "labels",
    "nameprefix",
    "namespace",
    "namesuffix",
    "replicas",
    "sortoptions",
    "vars",
];
/// **Bound:** how many files and folders the generators and transformers of a kustomization may be in.
const PLUGINS_MAX: usize = 1000;

/// What a kustomization does with a file or folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// A folder with another kustomization.
    Base,
    /// A file with objects.
    Resource,
    /// A file with patches.
    Patch,
    /// Any other file.
    Data,
}

/// A kustomization whose references have been checked.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Kustomization {
    /// The real path of its file.
    pub file: PathBuf,
    /// What kustomize gets to read in its place.
    pub copy: Value,
    /// Names and texts of further files that the copy refers to.
    pub added: Vec<(String, String)>,
    /// Real paths, in the order of the fields.
    pub references: Vec<(Role, PathBuf)>,
    /// The objects that it may change in other ways than names, labels and images.
    pub patched: Vec<Patched>,
    /// The first reason why kustomize must not get it.
    pub refusal: Option<NotRendered>,
    /// Whether that reason is its syntax, so that none of its references is known.
    pub is_unparsed: bool,
    /// The names of files with objects or values that don't exist, and that the copy is without.
    pub absent: Vec<String>,
    /// Whether it copies values from one object to another.
    pub has_replacements: bool,
    /// Whether objects come from elsewhere than its files.
    pub has_unseen: bool,
    /// Whether it does nothing but list resources.
    pub only_lists: bool,
}

impl Kustomization {
    /// The kustomization in a folder, if there is one.
    pub(crate) fn read(folder: &Path, tree: &Tree, options: &Options) -> Option<Self> {
        file_in(folder)?;
        Self::with_fields(folder, &Value::Null, tree, options)
    }

    /// The same with further fields, for which the folder needs no kustomization. Their lists are appended to its own.
    pub(crate) fn with_fields(
        folder: &Path,
        added: &Value,
        tree: &Tree,
        options: &Options,
    ) -> Option<Self> {
        let file = file_in(folder);
        let mut reader = Reader {
            folder,
            tree,
            options,
            plugins: 0,
            found: Self {
                file: file
                    .clone()
                    .unwrap_or_else(|| folder.join(KUSTOMIZATIONS[0])),
                only_lists: true,
                ..Self::default()
            },
        };
        let mut copy = match file {
            Some(_) => reader.fields_of(folder)?,
            None => Value::Null,
        };
        for (name, value) in added.as_object().into_iter().flatten() {
            match (&mut copy[name], value) {
                (Value::Array(own), Value::Array(more)) => own.extend(more.clone()),
                (own, _) => *own = value.clone(),
            }
        }

        for (name, value) in fields(&mut copy) {
            reader.found.only_lists &= INERT.contains(&name.as_str());
            reader.field(&name, value);
        }
        Some(Self {
            copy,
            ..reader.found
        })
    }

    /// Whether it is only meant as a part of other kustomizations.
    pub(crate) fn is_component(&self) -> bool {
        self.copy["kind"] == "Component"
    }
}

pub(crate) fn file_in(folder: &Path) -> Option<PathBuf> {
    let mut files = KUSTOMIZATIONS.iter().map(|name| folder.join(name));
    files.find(|file| file.is_file())
}

struct Reader<'r> {
    folder: &'r Path,
    tree: &'r Tree,
    options: &'r Options,
    plugins: usize,
    found: Kustomization,
}

impl Reader<'_> {
    /// The kustomization in a folder as it is written; null if it can't be read. `None` if its file is something else.
    fn fields_of(&mut self, folder: &Path) -> Option<Value> {
        let file = file_in(folder)?;
        let name = self.tree.name(&file);
        let text = self.checked(self.tree.inside(&file));
        let text = text.map_or_default(|real| self.options.text(&real));
        let (documents, contents) = Contents::documents(&name, text.as_bytes());
        let first = documents.into_iter().next().unwrap_or_default();
        // Flux has objects of this kind, too.
        if first["apiVersion"]
            .as_str()
            .is_some_and(|version| version.contains("fluxcd.io"))
        {
            return None;
        }
        self.found.is_unparsed |= !contents.problems.is_empty() || !first.is_object();
        if let Some(problem) = contents.problems.first() {
            self.unknown(format!("{name}:{} {}", problem.line, problem.message));
        } else if !first.is_object() {
            self.unknown(format!("{name} is no kustomization"));
        }
        Some(Some(first).filter(Value::is_object).unwrap_or_default())
    }

    fn field(&mut self, name: &str, value: &mut Value) {
        match name {
            "resources" | "bases" => {
                let is_file = |text: &&str| tree::is_manifest(Path::new(text));
                self.found.has_unseen |= self.drop_absent(value, |text| Some(text).filter(is_file));
                each(value, |one| {
                    self.found.has_unseen |= self.path(one, Role::Resource).is_none();
                });
            }
            "components" => each(value, |one| {
                if self.path(one, Role::Resource).is_none() {
                    self.found.patched.push(Patched::default());
                }
            }),
            "crds" | "configurations" => self.data(value),
            "openapi" => self.below(value, &["path"]),
            "patchesstrategicmerge" => each(value, |one| self.merge_patch(one)),
            "patches" | "patchesjson6902" => each(value, |one| self.patch(one)),
            "replacements" => each(value, |one| self.replacement(one)),
            "configmapgenerator" | "secretgenerator" => each(value, |one| self.generator(one)),
            "generators" | "transformers" | "validators" => each(value, |one| self.plugin(one)),
            "helmcharts" | "helmglobals" | "helmchartinflationgenerator" => self.charts(value),
            _ if INERT.contains(&name) || WITHOUT_FILES.contains(&name) => {}
            _ => {
                let file = self.tree.name(&self.found.file);
                self.unknown(format!("{file} has the unknown field {name}"));
            }
        }
    }

    /// Checks a reference and replaces it. Returns its real path.
    fn path(&mut self, reference: &mut Value, role: Role) -> Option<PathBuf> {
        let text = reference.as_str().filter(|text| !text.is_empty())?;
        if is_remote(text) && self.tree.inside(&self.folder.join(text)).is_err() {
            self.found.only_lists = false;
            if !self.options.allows_downloads {
                self.refuse(NotRendered::Download(text.to_owned()));
            }
            return None;
        }

        let real = self.checked(self.tree.inside(&self.folder.join(text)))?;
        let is_base = role == Role::Resource && file_in(&real).is_some();
        if !is_base && !real.is_file() {
            let wanted = if role == Role::Resource {
                real.join(KUSTOMIZATIONS[0])
            } else {
                real
            };
            self.refuse(NotRendered::Missing(format!(
                "the file {}",
                self.tree.name(&wanted)
            )));
            return None;
        }

        *reference = tree::relative(self.folder, &real).into();
        let role = if is_base { Role::Base } else { role };
        self.found.references.push((role, real.clone()));
        Some(real)
    }

    /// Removes from a list the files that don't exist, and returns whether there were any. Those with secrets are often kept out of Git.
    fn drop_absent(&mut self, list: &mut Value, file: impl Fn(&str) -> Option<&str>) -> bool {
        let before = self.found.absent.len();
        let Some(list) = list.as_array_mut() else {
            return false;
        };
        list.retain(|one| {
            let path = one.as_str().filter(|text| !is_remote(text)).and_then(&file);
            let real = path.map(|path| self.tree.inside(&self.folder.join(path)));
            let Some(Err(NotRendered::Missing(name))) = real else {
                return true;
            };
            self.found.absent.push(name);
            false
        });
        self.found.absent.len() > before
    }

    fn data(&mut self, references: &mut Value) {
        each(references, |one| drop(self.path(one, Role::Data)));
    }

    /// Checks the references in the fields with these names.
    fn below(&mut self, value: &mut Value, names: &[&str]) {
        for (_, references) in fields(value).filter(|(name, _)| names.contains(&name.as_str())) {
            self.data(references);
        }
    }

    /// A path, or the patch itself. kustomize tries both, so a patch is moved into a file.
    fn merge_patch(&mut self, patch: &mut Value) {
        let text = match inline(patch) {
            Some(text) => {
                *patch = self.add(text.clone());
                Some(text)
            }
            None => self
                .path(patch, Role::Patch)
                .map(|real| self.options.text(&real).to_string()),
        };
        self.merged(text.as_deref());
    }

    fn patch(&mut self, patch: &mut Value) {
        if patch.is_string() {
            return self.merge_patch(patch);
        }
        let mut text = None;
        let mut target = None;
        for (name, value) in fields(patch) {
            match name.as_str() {
                "path" => {
                    text = self
                        .path(value, Role::Patch)
                        .map(|real| self.options.text(&real).to_string());
                }
                "patch" | "patches" => text = value.as_str().map(str::to_owned),
                "target" => target = Some(Patched::of_selector(value)),
                _ => {}
            }
        }
        match target {
            Some(target) => self.found.patched.push(target),
            None => self.merged(text.as_deref()),
        }
    }

    /// Remembers the objects that strategic merge patches name; all, if the text is not known.
    fn merged(&mut self, text: Option<&str>) {
        let patches = objects(text.unwrap_or_default());
        if patches.is_empty() {
            self.found.patched.push(Patched::default());
        }
        self.found
            .patched
            .extend(patches.iter().map(Patched::of_patch));
    }

    fn replacement(&mut self, replacement: &mut Value) {
        self.found.has_replacements = true;
        self.below(replacement, &["path"]);
        match replacement["targets"].as_array() {
            Some(targets) => {
                let selectors = targets.iter().map(|target| &target["select"]);
                self.found
                    .patched
                    .extend(selectors.map(Patched::of_selector));
            }
            None => self.found.patched.push(Patched::default()),
        }
    }

    fn generator(&mut self, generator: &mut Value) {
        for (name, list) in fields(generator) {
            if name == "envs" {
                self.drop_absent(list, |path| Some(path));
            } else if name == "files" {
                self.drop_absent(list, |text| text.splitn(2, '=').last());
            }
        }
        self.below(generator, &["env", "envs"]);
        for (_, files) in fields(generator).filter(|(name, _)| name == "files") {
            each(files, |file| {
                let text = file.as_str().unwrap_or_default().to_owned();
                let name = text.rsplit('/').next().unwrap_or_default();
                let (key, path) = text.split_once('=').unwrap_or((name, &text));
                let mut path = Value::from(path);
                self.path(&mut path, Role::Data);
                *file = format!("{key}={}", path.as_str().unwrap_or_default()).into();
            });
        }
    }

    /// Replaces a generator or transformer with a file that has its checked configurations.
    fn plugin(&mut self, plugin: &mut Value) {
        let mut configurations = Vec::new();
        match inline(plugin) {
            Some(text) => configurations = objects(&text),
            None => self.plugin_files(self.folder, plugin, &mut configurations),
        }
        let texts = configurations
            .iter()
            .map(|one| format!("---\n{}\n", self.built_in(one)));
        let text = texts.collect::<Vec<_>>().concat();
        *plugin = self.add(text);
    }

    /// A folder must only list configurations: patches could put references into them.
    fn plugin_files(&mut self, folder: &Path, reference: &Value, into: &mut Vec<Object>) {
        let text = reference.as_str().unwrap_or_default();
        self.plugins += 1;
        if self.plugins > PLUGINS_MAX || is_remote(text) {
            return self.unknown(format!(
                "the transformers or generators in {text} can't be checked"
            ));
        }

        let Some(real) = self.checked(self.tree.inside(&folder.join(text))) else {
            return self.found.patched.push(Patched::default());
        };

        let name = self.tree.name(&real);
        if real.is_file() {
            let contents = Contents::read(&name, self.options.text(&real).as_bytes());
            if !contents.problems.is_empty() || !contents.notes.is_empty() {
                self.unknown(format!("{name} cannot be read"));
            }
            into.extend(contents.objects);
            return self.found.references.push((Role::Data, real));
        }

        let mut listing = self.fields_of(&real).unwrap_or_default();
        if !listing.is_object()
            || fields(&mut listing).any(|(name, _)| !INERT.contains(&name.as_str()))
        {
            return self.unknown(format!(
                "{name} does not only list transformers or generators"
            ));
        }

        for (_, listed) in fields(&mut listing).filter(|(name, _)| name == "resources") {
            each(listed, |one| self.plugin_files(&real, one, into));
        }
    }

    /// The configuration of a built-in generator or transformer, with checked references.
    fn built_in(&mut self, configuration: &Object) -> Value {
        let mut value = configuration.whole();
        let kind = configuration.kind.as_str();
        let is_known = kind.ends_with("Transformer")
            || ["ConfigMapGenerator", "SecretGenerator"].contains(&kind);
        if configuration.api_version != "builtin" || !is_known {
            self.unknown(format!("it uses the plugin {kind}"));
        }
        if kind.starts_with("Patch") && value["paths"].is_null() {
            self.patch(&mut value);
        } else {
            self.below(&mut value, &["path"]);
        }
        self.generator(&mut value);
        for (name, inner) in fields(&mut value) {
            match name.as_str() {
                "paths" => each(inner, |one| self.merge_patch(one)),
                "replacements" => each(inner, |one| self.replacement(one)),
                "targetfilepath" => self.data(inner),
                _ => {}
            }
        }
        value
    }

    /// Charts can read and download more than is checked here, so the user must ask for them.
    fn charts(&mut self, charts: &mut Value) {
        self.found.has_unseen = true;
        if !self.options.allows_downloads {
            return self.refuse(NotRendered::Download("its helmCharts".to_owned()));
        }
        let home = charts["chartHome"].as_str().unwrap_or("charts");
        if let Ok(home) = self.tree.inside(&self.folder.join(home)) {
            let files = self
                .checked(crate::chart::files(&home, self.tree))
                .unwrap_or_default();
            self.found
                .references
                .extend(files.into_iter().map(|file| (Role::Data, file)));
        }
        each(charts, |chart| {
            self.below(chart, &["valuesfile", "additionalvaluesfiles", "values"]);
        });
    }

    /// Puts a file beside the copy, and returns the reference to it.
    fn add(&mut self, text: String) -> Value {
        let name = format!("./.inline-{}.yaml", self.found.added.len());
        self.found.added.push((name.clone(), text));
        name.into()
    }

    fn checked<T>(&mut self, result: Result<T, NotRendered>) -> Option<T> {
        result.map_err(|why| self.refuse(why)).ok()
    }

    /// Refuses the kustomization because of something that may change any object.
    fn unknown(&mut self, what: String) {
        self.found.patched.push(Patched::default());
        self.refuse(NotRendered::Unknown(what));
    }

    fn refuse(&mut self, why: NotRendered) {
        self.found.refusal.get_or_insert(why);
    }
}

/// The fields of an object that are not null, with their names as Go's decoder compares them.
fn fields(value: &mut Value) -> impl Iterator<Item = (String, &mut Value)> {
    let fields = value.as_object_mut().into_iter().flatten();
    let fields = fields.filter(|(_, value)| !value.is_null());
    fields.map(|(name, value)| (name.to_uppercase().to_lowercase(), value))
}

/// Visits the elements of a list, or a single value. kustomize takes numbers for names of files.
fn each(value: &mut Value, visit: impl FnMut(&mut Value)) {
    let all = match value {
        Value::Array(items) => items.as_mut_slice(),
        one => std::slice::from_mut(one),
    };
    for number in all.iter_mut().filter(|one| one.is_number()) {
        *number = mem::take(number).to_string().into();
    }
    all.iter_mut().for_each(visit);
}

fn inline(value: &Value) -> Option<String> {
    let text = value.as_str()?;
    (text.trim().contains('\n') || text.starts_with('{')).then(|| text.to_owned())
}

fn objects(text: &str) -> Vec<Object> {
    Contents::read("", text.as_bytes()).objects
}

/// Whether a reference looks like a URL or a Git repository. Others are never passed on unless they exist.
fn is_remote(reference: &str) -> bool {
    let text = reference.to_lowercase();
    let is_url = text.contains("://") && !text.contains("file://");
    let starts = ["github.com", "git@", "git::"];
    is_url && text.starts_with(char::is_alphabetic)
        || starts.iter().any(|start| text.starts_with(start))
}
