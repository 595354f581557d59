//! An overlay: a kustomization with all that it refers to. It is rendered by kustomize, from a copy that has nothing but these
//! files. No patch is applied here.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{fs, io};

use flyball_api::json::{items, text};
use flyball_manifest::objects::{Contents, Object};
use flyball_manifest::resolve::read::mentions_autoscaler;
use serde_json::{Value, json};

use crate::cluster::is_autoscaler;
use crate::kustomization::{Kustomization, Role};
use crate::patched::Patched;
use crate::private_folder::PrivateFolder;
use crate::tool::Tool;
use crate::tree::{self, Tree};
use crate::values::Values;
use crate::{NotRendered, Options};

/// The annotation in which kustomize names the file of an object.
const ORIGIN: &str = "config.kubernetes.io/origin";
/// The kinds that kustomize can make without a manifest.
const GENERATED: [&str; 2] = ["ConfigMap", "Secret"];
/// **Bound:** the bytes that are copied for one overlay.
const COPIED_MAX: u64 = 256 << 20;

/// Rendered objects, each with the real path of its file if that is known.
type Traced = Vec<(Value, Option<PathBuf>)>;

/// Kustomizations by the real paths of their folders.
#[derive(Debug)]
pub(crate) struct Kustomizations<'k> {
    all: BTreeMap<PathBuf, Kustomization>,
    tree: &'k Tree,
}

impl<'k> Kustomizations<'k> {
    /// Those in these folders, and those that they refer to.
    pub(crate) fn read(mut folders: Vec<PathBuf>, tree: &'k Tree, options: &Options) -> Self {
        let mut all = BTreeMap::new();
        while let Some(folder) = folders.pop() {
            if !all.contains_key(&folder)
                && let Some(one) = Kustomization::read(&folder, tree, options)
            {
                folders.extend(with_role(&one, Role::Base).cloned());
                all.insert(folder, one);
            }
        }
        Self { all, tree }
    }

    /// The kustomization in `folder` as Flux or Argo CD change it with the fields `added`, and those that it refers to.
    pub(crate) fn deployed(
        folder: &Path,
        added: &Value,
        tree: &'k Tree,
        options: &Options,
    ) -> Self {
        let top = Kustomization::with_fields(folder, added, tree, options).unwrap_or_default();
        let mut found = Self::read(
            with_role(&top, Role::Base).cloned().collect(),
            tree,
            options,
        );
        found.all.insert(folder.to_owned(), top);
        found
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&PathBuf, &Kustomization)> {
        self.all.iter()
    }

    /// The overlays that no other one contains.
    pub(crate) fn overlays(&self) -> Vec<Overlay<'_>> {
        let bases = self.all.values().flat_map(|one| with_role(one, Role::Base));
        let bases: BTreeSet<_> = bases.collect();
        let is_base = |folder: &&PathBuf| bases.contains(folder);
        let (bases, roots): (Vec<_>, Vec<_>) = self.all.keys().partition(is_base);
        let mut overlays = Vec::new();
        let mut reached = BTreeSet::new();
        // A base that no root reaches is in a cycle, which kustomize reports.
        for folder in roots.into_iter().chain(bases) {
            if !reached.contains(folder) {
                let overlay = self.overlay(folder);
                reached.extend(overlay.members.iter().map(|(folder, _)| *folder));
                overlays.push(overlay);
            }
        }
        overlays
    }

    /// Whether the kustomization in `folder` is or uses a file, other than through a kustomization that `is_skipped`.
    pub(crate) fn uses(
        &self,
        folder: &Path,
        file: &Path,
        is_skipped: impl Fn(&Path) -> bool,
    ) -> bool {
        let mut open = vec![folder];
        let mut seen = BTreeSet::new();

        while let Some(folder) = open.pop() {
            if let Some(one) = self.all.get(folder)
                && !is_skipped(folder)
                && seen.insert(folder)
            {
                let is_its_own = one.file.canonicalize().is_ok_and(|it| it == file);
                if is_its_own || one.references.iter().any(|(_, path)| path == file) {
                    return true;
                }
                open.extend(with_role(one, Role::Base).map(PathBuf::as_path));
            }
        }
        false
    }

    pub(crate) fn overlay<'o>(&'o self, folder: &'o PathBuf) -> Overlay<'o> {
        let mut overlay = Overlay {
            folder,
            tree: self.tree,
            members: Vec::new(),
            is_irregular: false,
        };
        let mut open = vec![folder];
        let mut seen = BTreeSet::new();
        while let Some(folder) = open.pop() {
            match self.all.get(folder) {
                Some(one) if seen.insert(folder) => {
                    overlay.members.push((folder, one));
                    open.extend(with_role(one, Role::Base));
                }
                _ => overlay.is_irregular = true,
            }
        }
        overlay.members.reverse();
        overlay
    }
}

fn with_role(one: &Kustomization, wanted: Role) -> impl Iterator<Item = &PathBuf> {
    let references = one.references.iter();
    references.filter_map(move |(role, path)| (*role == wanted).then_some(path))
}

/// A kustomization with all that it refers to.
#[derive(Debug)]
pub(crate) struct Overlay<'o> {
    pub folder: &'o Path,
    pub tree: &'o Tree,
    /// Bases come before those that use them.
    members: Vec<(&'o PathBuf, &'o Kustomization)>,
    /// Whether a base is used twice, or is no kustomization.
    is_irregular: bool,
}

impl Overlay<'_> {
    pub(crate) fn kustomizations(&self) -> impl DoubleEndedIterator<Item = &Kustomization> {
        self.members.iter().map(|(_, one)| *one)
    }

    pub(crate) fn files(&self, role: Role) -> impl Iterator<Item = &PathBuf> {
        self.kustomizations()
            .flat_map(move |one| with_role(one, role))
    }

    pub(crate) fn is_component(&self) -> bool {
        self.kustomizations()
            .next_back()
            .is_some_and(Kustomization::is_component)
    }

    /// Whether one of its files has an autoscaler, or a patch for one. A file that can't be parsed only needs to mention one.
    pub(crate) fn has_autoscaler(&self, options: &Options) -> bool {
        self.files(Role::Resource)
            .chain(self.files(Role::Patch))
            .any(|file| {
                let contents = self.contents(file, options);
                let is_parsed = contents.problems.is_empty() && contents.notes.is_empty();
                contents.objects.iter().any(is_autoscaler)
                    || !is_parsed && mentions_autoscaler(&options.text(file))
            })
    }

    /// Whether the values of one of its `helmCharts` turn autoscaling on.
    pub(crate) fn has_autoscaled_chart(&self) -> bool {
        let mut charts = self
            .kustomizations()
            .flat_map(|one| items(&one.copy["helmCharts"]));
        charts.any(|chart| Values::of(&chart["valuesInline"]).turn_on_autoscaling())
    }

    /// Whether objects come from elsewhere than its files.
    pub(crate) fn has_unseen(&self) -> bool {
        self.kustomizations().any(|one| one.has_unseen)
    }

    /// The names of the files that it refers to, that don't exist, and that it is rendered without.
    pub(crate) fn absent(&self) -> Vec<String> {
        let all = self.kustomizations().flat_map(|one| one.absent.clone());
        all.collect()
    }

    pub(crate) fn patched(&self) -> impl Iterator<Item = &Patched> {
        self.kustomizations().flat_map(|one| &one.patched)
    }

    /// Whether it does nothing but list files, so that their objects are deployed as they are written.
    fn only_lists(&self) -> bool {
        let is_plain = |one: &Kustomization| one.only_lists && one.refusal.is_none();
        !self.is_irregular && self.kustomizations().all(is_plain)
    }

    /// Whether a base gives its own objects other names, namespaces or selectors than those of the overlay get.
    pub(crate) fn sets_bases_apart(&self) -> bool {
        const FIELDS: [&str; 6] = [
            "namespace",
            "namePrefix",
            "nameSuffix",
            "commonLabels",
            "labels",
            "transformers",
        ];

        let mut bases = self.kustomizations().rev().skip(1);
        bases.any(|base| FIELDS.iter().any(|field| !base.copy[field].is_null()))
    }

    fn contents(&self, file: &Path, options: &Options) -> Contents {
        Contents::read(&self.tree.name(file), options.text(file).as_bytes())
    }

    /// The files of each kustomization as they are written.
    pub(crate) fn written(&self, options: &Options) -> Vec<Vec<(&PathBuf, Contents)>> {
        let read = |one| {
            let files = with_role(one, Role::Resource);
            files
                .map(|file| (file, self.contents(file, options)))
                .collect()
        };
        self.kustomizations().map(read).collect()
    }

    /// The objects that would be deployed.
    pub(crate) fn objects(&self, options: &Options) -> Result<Vec<Object>, NotRendered> {
        let written: Vec<_> = self.written(options).into_iter().flatten().collect();
        if self.only_lists() && is_deployed_as_written(&written) {
            return Ok(written
                .into_iter()
                .flat_map(|(_, contents)| contents.objects)
                .collect());
        }

        let rendered = self.rendered_with_files(&written, options)?;
        let patches = self
            .files(Role::Patch)
            .flat_map(|file| self.contents(file, options).objects);
        let patches: Vec<_> = patches.collect();

        let mut bases = Bases::new();
        for (file, contents) in &written {
            for object in &contents.objects {
                bases
                    .entry((file.as_path(), object.kind.as_str()))
                    .or_default()
                    .insert(object.name(), object);
            }
        }

        let settings = self
            .kustomizations()
            .rev()
            .flat_map(|one| self.contents(&one.file, options).objects);
        let settings: Vec<_> = settings.collect();

        let objects = rendered.into_iter().map(|(value, file)| {
            let kind = value["kind"].as_str().unwrap_or_default();
            let name = value["metadata"]["name"].as_str().unwrap_or_default();
            let base = file.and_then(|file| base_of(&bases, &file, kind, name));

            let is_meant = |patch: &&Object| {
                patch.kind == kind
                    && (patch.name() == name
                        || base
                            .as_ref()
                            .is_some_and(|base| base.name() == patch.name()))
            };
            let patches = patches.iter().filter(is_meant).cloned().collect();

            let is_replaced = value["spec"]["replicas"].is_number()
                && base.as_ref().is_some_and(|base| {
                    base.value["spec"]["replicas"] != value["spec"]["replicas"]
                });
            let names = [Some(name), base.as_ref().map(Object::name)];
            let setter = is_replaced
                .then(|| replicas_setter(&settings, names))
                .flatten();

            let kustomization = self.last_to_patch(base.as_ref());
            let object = Object::patched(value, &kustomization, base, patches);
            match setter {
                Some((kustomization, field)) => object.with_replicas_from(kustomization, &field),
                None => object,
            }
        });

        Ok(objects.collect())
    }

    /// The file of the last kustomization that patches an object, or else the overlay's own.
    fn last_to_patch(&self, base: Option<&Object>) -> String {
        let covers = |patched: &Patched| base.is_some_and(|base| patched.covers(base));
        let last = self
            .kustomizations()
            .rfind(|one| one.patched.iter().any(covers));

        last.or_else(|| self.kustomizations().next_back())
            .map_or_default(|one| self.tree.name(&one.file))
    }

    /// The output of kustomize, with the real path of each object's file if that is known.
    ///
    /// kustomize takes a hundred times as long for each patch if it traces the files, so it only does that if the names don't show them.
    fn rendered_with_files(
        &self,
        written: &[(&PathBuf, Contents)],
        options: &Options,
    ) -> Result<Traced, NotRendered> {
        let objects = written.iter().flat_map(|(file, contents)| {
            contents
                .objects
                .iter()
                .map(move |it| ((it.kind.as_str(), it.name()), *file))
        });
        let files: BTreeMap<_, _> = objects.clone().collect();
        let renames = |one: &Kustomization| {
            ["namePrefix", "nameSuffix"]
                .iter()
                .any(|it| !one.copy[it].is_null())
        };

        if files.len() == objects.count()
            && !self.has_unseen()
            && !self.kustomizations().any(renames)
        {
            let with_file = |(value, _): (Value, _)| {
                let kind = text(&value["kind"]);
                let file = files
                    .get(&(kind, text(&value["metadata"]["name"])))
                    .map(|it| PathBuf::clone(it));
                (file.is_some() || GENERATED.contains(&kind)).then_some((value, file))
            };
            if let Some(all) = self
                .rendered(false, options)?
                .into_iter()
                .map(with_file)
                .collect()
            {
                return Ok(all);
            }
        }
        self.rendered(true, options)
    }

    fn rendered(&self, traces: bool, options: &Options) -> Result<Traced, NotRendered> {
        if let Some(refusal) = self
            .kustomizations()
            .rev()
            .find_map(|one| one.refusal.clone())
        {
            return Err(refusal);
        }
        // A replacement could take a value from such a file.
        if let Some(file) = self.absent().pop()
            && self.kustomizations().any(|one| one.has_replacements)
        {
            return Err(NotRendered::Missing(file));
        }

        let mut tool = Tool::find(&["kustomize", "kubectl"], options)?;
        tool.is_trusted = options.allows_downloads;

        let failed =
            |error: io::Error| NotRendered::Unknown(format!("its files can't be copied: {error}"));
        let copy = PrivateFolder::new().map_err(failed)?;
        let root = copy.path();
        self.copy(&copy, traces, options).map_err(failed)?;

        let verb = if tool.name == "kubectl" {
            "kustomize"
        } else {
            "build"
        };
        // Flux allows files outside the folder, and all are known to be inside the repository.
        let mut arguments: Vec<OsString> =
            vec![verb.into(), "--load-restrictor=LoadRestrictionsNone".into()];
        arguments.extend(options.allows_downloads.then(|| "--enable-helm".into()));
        arguments.push(root.join(self.in_repository(self.folder)).into());

        let output = tool.run(&arguments).map_err(|error| match error {
            NotRendered::Failed { why, .. } => tool.failure(why.replace(
                &root.display().to_string(),
                &self.tree.name(&self.tree.root),
            )),
            other => other,
        })?;

        let (documents, contents) = Contents::documents("", output.as_bytes());
        if let Some(problem) = contents.problems.first() {
            return Err(tool.failure(format!("its output {}", problem.message)));
        }

        let with_file = |mut value| {
            let file = take_origin(&mut value)
                .and_then(|path| self.tree.inside(&self.folder.join(path)).ok());
            (value, file)
        };
        Ok(documents.into_iter().map(with_file).collect())
    }

    /// A real path, from the root of the repository.
    fn in_repository<'p>(&self, real: &'p Path) -> &'p Path {
        real.strip_prefix(&self.tree.root)
            .unwrap_or_else(|_| Path::new(""))
    }

    /// Copies the files that are referred to. The kustomizations come last, so that no unchecked one takes their place.
    fn copy(&self, copy: &PrivateFolder, traces: bool, options: &Options) -> io::Result<()> {
        let files = [Role::Resource, Role::Patch, Role::Data].into_iter();
        let files = files.flat_map(|role| self.files(role));
        let mut bytes = 0;
        for file in files
            .filter(|file| !tree::is_called(file, &tree::KUSTOMIZATIONS))
            .collect::<BTreeSet<_>>()
        {
            bytes += file.metadata()?.len();
            if bytes > COPIED_MAX {
                return Err(io::Error::other(format!(
                    "they have more than {} MiB",
                    COPIED_MAX >> 20
                )));
            }

            match options.replaced(file) {
                Some(text) => copy.write(self.in_repository(file), text)?,
                None => copy.write(self.in_repository(file), fs::read(file)?)?,
            };
        }

        // Asking for origins makes kustomize fail if a kustomization writes that annotation itself.
        let can_trace = traces
            && !self
                .kustomizations()
                .any(|one| one.copy.to_string().contains(ORIGIN));
        for (folder, one) in &self.members {
            let mut fields = one.copy.clone();
            if can_trace && folder.as_path() == self.folder && fields["buildMetadata"].is_null() {
                fields["buildMetadata"] = json!(["originAnnotations"]);
            }
            copy.write(self.in_repository(&one.file), fields.to_string())?;
            for (name, text) in &one.added {
                copy.write(self.in_repository(&folder.join(name)), text)?;
            }
        }

        Ok(())
    }
}

/// Objects as they are written, by file, kind and name.
type Bases<'b> = BTreeMap<(&'b Path, &'b str), BTreeMap<&'b str, &'b Object>>;

/// The object of a file that has got this name, perhaps with a prefix or suffix.
fn base_of(bases: &Bases<'_>, file: &Path, kind: &str, name: &str) -> Option<Object> {
    let of_kind = bases.get(&(file, kind))?;
    let renamed = || {
        let parts = of_kind
            .iter()
            .filter(|(written, _)| name.contains(**written));
        parts
            .max_by_key(|(written, _)| written.len())
            .map(|(_, object)| object)
    };
    let only = || of_kind.values().next().filter(|_| of_kind.len() == 1);
    of_kind
        .get(name)
        .or_else(renamed)
        .or_else(only)
        .map(|object| (*object).clone())
}

/// Whether kustomize would neither refuse nor leave out one of these objects.
fn is_deployed_as_written(files: &[(&PathBuf, Contents)]) -> bool {
    let mut seen = BTreeSet::new();
    files.iter().all(|(_, contents)| {
        let mut objects = contents.objects.iter();
        contents.problems.is_empty()
            && contents.notes.is_empty()
            && objects.all(|object| {
                let annotations = &object.value["metadata"]["annotations"];
                !object.kind.is_empty()
                    && !object.name().is_empty()
                    && annotations["config.kubernetes.io/local-config"].is_null()
                    && seen.insert((&object.kind, object.namespace(), object.name()))
            })
    })
}

/// Removes the annotation with the file of an object, and returns the file's path unless it was downloaded.
fn take_origin(object: &mut Value) -> Option<String> {
    let metadata = object.get_mut("metadata")?.as_object_mut()?;
    let annotations = metadata.get_mut("annotations")?.as_object_mut()?;
    let origin = annotations.remove(ORIGIN)?;
    if annotations.is_empty() {
        metadata.remove("annotations");
    }
    let origin = Contents::documents("", origin.as_str()?.as_bytes())
        .0
        .pop()?;
    let path = origin["path"].as_str().filter(|_| origin["repo"].is_null());
    path.map(str::to_owned)
}

/// The outermost kustomization that sets the replicas of a workload with one of these names, and its field that does so.
fn replicas_setter<'k>(
    kustomizations: &'k [Object],
    names: [Option<&str>; 2],
) -> Option<(&'k Object, String)> {
    kustomizations.iter().find_map(|one| {
        let entries = |field: &str| items(&one.value[field]);
        let count = entries("replicas")
            .position(|entry| names.iter().flatten().any(|name| entry["name"] == *name));
        let patch = || {
            entries("patches").position(|entry| {
                let text = entry.to_string();
                let target = &entry["target"];
                let is_for_all = target.is_object() && target["name"].is_null();
                text.contains("replicas")
                    && (is_for_all || names.iter().flatten().any(|name| text.contains(name)))
            })
        };
        let field = count.map(|index| format!("replicas[{index}].count"));
        Some((
            one,
            field.or_else(|| patch().map(|index| format!("patches[{index}]")))?,
        ))
    })
}
