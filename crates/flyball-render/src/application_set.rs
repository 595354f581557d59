//! The Applications that an ApplicationSet makes, as far as the repository shows them.
//!
//! Source: argoproj/argo-cd `applicationset/generators`, and `applicationset/controllers/template`.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use flyball_api::json::{items, text};
use flyball_manifest::objects::{Contents, Object};
use serde_json::Value;

use crate::application::Application;
use crate::patterns;
use crate::tree::{self, Tree};
use crate::values::flat;

/// **Bound:** the Applications of one ApplicationSet. Each can start Helm.
const APPLICATIONS_MAX: usize = 1000;
/// **Bound:** the bytes of one of them.
const BYTES_MAX: usize = 1 << 20;
/// The fields of an Application that decide what it renders.
const DECIDING: [&str; 5] = [
    "/metadata/name",
    "/spec/source",
    "/spec/sources",
    "/spec/sourceHydrator",
    "/spec/destination/namespace",
];

/// Returns the text of a file.
pub(crate) type Read<'r> = &'r dyn Fn(&Path) -> Arc<str>;
/// The values that a generator gives to a template, by names such as `path.basename`.
type Parameters = BTreeMap<String, String>;
/// The error says why they are not known, as the end of a sentence about the set.
type Generated = Result<Vec<Parameters>, String>;

/// If the generators can't be followed, the template stands for all Applications.
pub(crate) fn applications(set: &Object, tree: &Tree, read: Read<'_>) -> Vec<Application> {
    let spec = &set.value["spec"];
    let generators = items(&spec["generators"]).map(|it| parameters(it, tree, read));
    let generated = generators.collect::<Result<Vec<_>, _>>();

    match generated.and_then(|all| limited(all.concat())) {
        Ok(all) => all.iter().map(|it| filled(set, it)).collect(),
        Err(why) => vec![Application {
            name: set.name().to_owned(),
            spec: spec["template"]["spec"].clone(),
            why_template: Some(why),
            patch: deciding_patch(spec).to_owned(),
        }],
    }
}

/// The folders that the Git generators of a set can name, also inside a matrix.
pub(crate) fn folders(generators: &Value, tree: &Tree) -> Vec<PathBuf> {
    let of_one = |generator: &Value| {
        let git = &generator["git"];
        let files = chosen(&git["files"], tree, patterns::meanings);
        let files = files.iter().map(|file| tree::parent(file).to_owned());

        let mut all = chosen(&git["directories"], tree, patterns::matches);
        all.extend(files.chain(folders(&generator["matrix"]["generators"], tree)));
        all
    };
    items(generators).flat_map(of_one).collect()
}

fn limited(all: Vec<Parameters>) -> Generated {
    match all.len() {
        0 => Err("its generators find nothing here".to_owned()),
        1..=APPLICATIONS_MAX => Ok(all),
        _ => Err(too_many()),
    }
}

fn too_many() -> String {
    format!("it makes more than {APPLICATIONS_MAX} Applications")
}

/// The `templatePatch`, unless it only changes such things as labels and automatic syncs.
fn deciding_patch(spec: &Value) -> &str {
    let patch = text(&spec["templatePatch"]);
    let keys = ["source", "destination", "ignoreDifferences", "Respect"];
    if keys.iter().any(|key| patch.contains(key)) {
        patch
    } else {
        ""
    }
}

fn filled(set: &Object, parameters: &Parameters) -> Application {
    let spec = &set.value["spec"];
    let is_go = spec["goTemplate"] == true;
    let fill =
        |template: &Value| fill(template, parameters, is_go).unwrap_or_else(|| template.clone());

    let mut made = fill(&spec["template"]);
    let mut patch = text(&fill(&deciding_patch(spec).into())).to_owned();
    if !patch.contains("{{")
        && let [plain] = &Contents::documents("", patch.as_bytes()).0[..]
    {
        json_patch::merge(&mut made, plain);
        patch.clear();
    }

    let mut deciding = DECIDING.iter().filter_map(|field| made.pointer(field));
    let why_template = if !patch.is_empty() {
        Some("its templatePatch needs functions of Go templates")
    } else if deciding.any(|value| value.to_string().contains("{{")) {
        Some("its template needs functions of Go templates, or a parameter that is missing")
    } else {
        None
    };

    let name = Some(text(&made["metadata"]["name"])).filter(|it| !it.contains("{{"));
    Application {
        name: name.unwrap_or_else(|| set.name()).to_owned(),
        spec: made["spec"].clone(),
        why_template: why_template.map(str::to_owned),
        patch,
    }
}

/// Replaces each placeholder that only names a parameter.
fn fill(template: &Value, parameters: &Parameters, is_go: bool) -> Option<Value> {
    // JSON itself never has two opening braces in a row.
    let template = template.to_string();
    let mut parts = template.split("{{");
    let mut text = parts.next()?.to_owned();

    for part in parts {
        let known = part.split_once("}}").and_then(|(name, rest)| {
            let name = match name.trim() {
                name if is_go => of_go(name)?,
                name => name.to_owned(),
            };
            let quoted = Value::from(parameters.get(&name)?.as_str()).to_string();
            Some(quoted[1..quoted.len() - 1].to_owned() + rest)
        });
        text += &known.unwrap_or_else(|| "{{".to_owned() + part);

        if text.len() > BYTES_MAX {
            return None;
        }
    }
    serde_json::from_str(&text).ok()
}

/// The parameter that an expression of a Go template names.
fn of_go(expression: &str) -> Option<String> {
    match expression.strip_prefix("index .path.segments ") {
        Some(index) => Some(format!("path[{index}]")),
        None => expression.strip_prefix('.').map(str::to_owned),
    }
}

fn parameters(generator: &Value, tree: &Tree, read: Read<'_>) -> Generated {
    let fields: Vec<_> = generator.as_object().into_iter().flatten().collect();
    let [(kind, settings)] = fields[..] else {
        return Err("a generator has a selector".to_owned());
    };
    let known: &[&str] = match kind.as_str() {
        "list" => &["elements"],
        "git" => &[
            "repoURL",
            "revision",
            "directories",
            "files",
            "requeueAfterSeconds",
        ],
        "matrix" => &["generators"],
        "clusters" => return Err("only Argo CD knows the clusters of its generator".to_owned()),
        _ => return Err(format!("Flyball does not follow its generator {kind}")),
    };
    let mut names = settings.as_object().into_iter().flat_map(|it| it.keys());
    if let Some(other) = names.find(|name| !known.contains(&name.as_str())) {
        return Err(format!(
            "Flyball does not follow the field {other} of its generator {kind}"
        ));
    }

    let part = |index: usize| parameters(&settings["generators"][index], tree, read);
    match kind.as_str() {
        "list" => Ok(items(&settings["elements"]).map(flat).collect()),
        "git" => of_git(settings, tree, read),
        _ if settings["generators"][1]["git"].to_string().contains("{{") => {
            Err("one generator of its matrix depends on the other".to_owned())
        }
        _ => combined(&part(0)?, &part(1)?),
    }
}

/// Each pair of both. If a name is in both, the first generator wins.
fn combined(first: &[Parameters], second: &[Parameters]) -> Generated {
    if first.len() * second.len() > APPLICATIONS_MAX {
        return Err(too_many());
    }

    let pairs = first.iter().flat_map(|one| {
        let with = move |other: &Parameters| other.clone().into_iter().chain(one.clone()).collect();
        second.iter().map(with)
    });
    Ok(pairs.collect())
}

fn of_git(settings: &Value, tree: &Tree, read: Read<'_>) -> Generated {
    if !tree.may_be_clone_of(text(&settings["repoURL"])) {
        return Err("its generator reads another repository".to_owned());
    }

    let folders = chosen(&settings["directories"], tree, patterns::matches);
    let is_visible =
        |it: &&PathBuf| it.is_dir() && !it.is_symlink() && !file_name(it).starts_with('.');
    let folders = folders.iter().filter(is_visible);
    let mut all: Vec<_> = folders.map(|it| of_folder(it, tree)).collect();

    // By default, Argo CD lets Git match these patterns, for which `*` also matches a slash.
    for file in chosen(&settings["files"], tree, patterns::meanings) {
        let Ok(inside) = tree.inside(&file) else {
            continue;
        };
        let (documents, contents) = Contents::documents("", read(&inside).as_bytes());
        if !contents.problems.is_empty() || !contents.notes.is_empty() {
            return Err(format!("{} can't be parsed", tree.name(&file)));
        }

        let elements = documents
            .iter()
            .flat_map(|it| items(it).chain(it.is_object().then_some(it)));
        all.extend(elements.map(|element| {
            let mut own = flat(element);
            own.extend(of_folder(tree::parent(&file), tree));
            own.insert("path.filename".to_owned(), file_name(&file));
            own
        }));
    }
    Ok(all)
}

/// What the entries of a Git generator include and don't exclude.
fn chosen(
    entries: &Value,
    tree: &Tree,
    find: fn(&Tree, &Path, &str) -> Vec<PathBuf>,
) -> Vec<PathBuf> {
    let found = |is_excluded: bool| -> Vec<_> {
        let own = items(entries).filter(|it| (it["exclude"] == true) == is_excluded);
        own.flat_map(|it| find(tree, &tree.root, text(&it["path"])))
            .collect()
    };

    let [mut included, excluded] = [false, true].map(found);
    included.sort();
    included.dedup();
    included.retain(|path| !excluded.contains(path));
    included
}

fn of_folder(folder: &Path, tree: &Tree) -> Parameters {
    let steps = folder.strip_prefix(&tree.root).unwrap_or(folder).iter();
    let steps: Vec<_> = steps.map(|it| it.to_string_lossy().into_owned()).collect();
    let name = file_name(folder);
    let normalized = name
        .to_lowercase()
        .replace(|it: char| !it.is_ascii_alphanumeric() && it != '.', "-");

    let fixed = [
        ("path", steps.join("/")),
        ("path.path", steps.join("/")),
        ("path.basename", name),
        ("path.basenameNormalized", normalized),
    ];
    let numbered = (0..)
        .zip(steps)
        .map(|(index, step): (usize, _)| (format!("path[{index}]"), step));
    let fixed = fixed.map(|(key, value)| (key.to_owned(), value));
    fixed.into_iter().chain(numbered).collect()
}

fn file_name(path: &Path) -> String {
    path.file_name()
        .unwrap_or_default()
        .to_string_lossy()
        .into_owned()
}
