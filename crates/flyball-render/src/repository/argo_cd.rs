//! The releases that the Applications of Argo CD deploy.
//!
//! Source: argoproj/argo-cd `reposerver/repository/repository.go`.

use std::path::{Path, PathBuf};
use std::slice;
use std::sync::Arc;

use flyball_api::json::{items, text};
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::links::{Link, Via};
use super::outside::Address;
use super::release::{Release, Source};
use super::roots::added_fields;
use crate::application::{Application, override_source, sources};
use crate::application_set;
use crate::gitops::{APPLICATION, APPLICATION_SET};
use crate::installation::Installation;
use crate::kustomization::file_in;
use crate::options::Texts;
use crate::patterns::{self, has_placeholder, is_match};
use crate::tree::{self, CHART};

impl Repository {
    /// One for each source of an Application, or of those of a set.
    pub(super) fn links_of_argo_cd(&self, object: &Object, namespace: &str) -> Vec<Link> {
        let object = Arc::new(object.clone());
        let applications = Application::all(&object, &self.tree, &|file| self.options.text(file));

        let mut links = Vec::new();
        for application in applications.into_iter().map(Arc::new) {
            let kind = match application.why_template {
                Some(_) => APPLICATION_SET,
                None => APPLICATION,
            };
            for source in sources(&application.spec).flat_map(|it| self.repeated(&object, it)) {
                let via = Via::ArgoCd(object.clone(), application.clone(), source);
                links.push(Link::new(
                    kind,
                    [namespace, &application.name],
                    &application.spec,
                    via,
                ));
            }
        }
        links
    }

    /// A source for each folder that the template of a set deploys more than once. Any other source stays as it is.
    fn repeated(&self, set: &Object, source: &Value) -> Vec<Value> {
        let path = text(&source["path"]);
        let generators = items(&set.value["spec"]["generators"]);
        let mut combined = generators.flat_map(|it| items(&it["matrix"]["generators"]));

        // A matrix repeats a folder unless its path depends on both generators.
        let is_repeated = combined
            .any(|it| !it["clusters"].is_null() || !it["git"]["directories"].is_null())
            && path.matches("{{").count() == 1;
        if !is_repeated {
            return vec![source.clone()];
        }

        let with_path = |folder: &PathBuf| {
            let mut source = source.clone();
            source["path"] = tree::relative(&self.tree.root, folder).into();
            source
        };
        self.folders_of_template(set, path)
            .iter()
            .map(with_path)
            .collect()
    }

    /// The folders that a `path` with placeholders can mean.
    fn folders_of_template(&self, set: &Object, path: &str) -> Vec<PathBuf> {
        let tree = &self.tree;
        let generated = application_set::folders(&set.value["spec"]["generators"], tree);

        let names_folder = path.starts_with("{{")
            && path
                .split("}}")
                .next()
                .is_some_and(|it| it.contains("path"));
        let mut all = match path.split_once("}}") {
            Some((_, rest)) if names_folder && !generated.is_empty() => {
                let below = generated
                    .iter()
                    .map(|it| patterns::meanings(tree, it, rest));
                below.flatten().collect()
            }
            _ if path.contains('/') => {
                patterns::matches(tree, &tree.root, &patterns::with_wildcards(path))
            }
            _ => patterns::meanings(tree, &tree.root, path),
        };
        all.retain(|it| it.is_dir());
        all.iter().flat_map(|it| tree.inside(it)).collect()
    }

    pub(super) fn of_application(
        &self,
        release: &mut Release,
        application: &Application,
        mut source: Value,
        texts: &Texts,
    ) {
        let namespace = application.spec["destination"]["namespace"].as_str();
        release.namespace = namespace.filter(|it| !has_placeholder(it)).map(Into::into);

        let url = text(&source["repoURL"]);
        let path = text(&source["path"]).to_owned();
        let is_here =
            source["chart"].is_null() && (self.tree.may_be_clone_of(url) || has_placeholder(url));
        let folder = source["path"]
            .as_str()
            .filter(|_| is_here)
            .and_then(|it| self.tree.folder_at(it));
        release.folder.clone_from(&folder);

        let own = release.owner().map_or("", |it| &it.namespace);
        let overriding = folder
            .iter()
            .flat_map(|it| application.overriding_files(own, it));
        let overriding: Vec<_> = overriding.flat_map(|it| self.tree.inside(&it)).collect();
        for file in &overriding {
            if override_source(&mut source, &self.text(file, texts)).is_none() {
                release.doubt = Some(format!("{} can't be parsed", self.name(file)));
            }
        }

        let installation =
            Installation::of(application, &source, is_here, folder.as_deref(), &self.tree);
        let others = [&source["plugin"], &source["helm"]["fileParameters"]].map(Value::to_string);
        let unresolved = [
            &installation.unresolved[..],
            &others,
            slice::from_ref(&application.patch),
        ]
        .concat();
        let mut starts = Vec::from_iter(folder.clone());

        match folder.as_deref() {
            Some(folder) if file_in(folder).is_some() => {
                self.set_overlay(release, folder, added_fields(&source["kustomize"]));
                if let Some(namespace) = source["kustomize"]["namespace"].as_str() {
                    release.namespace = Some(namespace.to_owned());
                    release.replaces_namespaces = true;
                }
            }
            Some(folder) if !folder.join(CHART).exists() => {
                let files = self.directory(folder, &source["directory"]);
                release.files = Arc::new(files.iter().cloned().collect());
                release.source = Source::Files(files);
            }
            None if is_here && has_placeholder(&path) => {
                let set = release.link.as_ref().and_then(|it| it.object());
                starts = set.map_or_default(|it| self.folders_of_template(it, &path));
                // Other folders are releases of their own, but a chart is only that with its defaults.
                starts.retain(|it| it.join(CHART).exists());
                let charts = starts
                    .iter()
                    .map(|it| self.files_of_chart(Some(it), &installation));
                self.may_read(
                    release,
                    charts.flat_map(|it| it.iter().cloned().collect::<Vec<_>>()),
                );
                release.source =
                    Source::Unknown("its path has a placeholder".to_owned(), Some(installation));
            }
            None if is_here => {
                let why = format!("its path {path} is no folder of this repository");
                release.source = Source::Unknown(why, Some(installation));
            }
            None if source["chart"].is_null() && source["helm"].is_null() => {}
            _ => self.set_chart(release, Address::of_application(&source), installation),
        }
        Arc::make_mut(&mut release.files).extend(overriding);
        self.may_read(
            release,
            self.files_named_in(&unresolved.join("\n"), &starts),
        );

        if !source["plugin"].is_null() && release.installation().is_none() {
            release.doubt = Some("a plugin of Argo CD renders it".to_owned());
        }
        if let Some(why) = &application.why_template {
            let mut fields = ["path", "chart", "helm"].iter();
            as_template(
                release,
                why,
                fields.any(|it| source[it].to_string().contains("{{")),
            );
        }
    }

    /// The manifests of a folder that Argo CD deploys with these settings.
    fn directory(&self, folder: &Path, settings: &Value) -> Vec<PathBuf> {
        let is_deployed = |file: &&PathBuf| {
            let path = file.strip_prefix(folder).unwrap_or(file).to_string_lossy();
            let matches = |field: &str| {
                let pattern = settings[field].as_str().filter(|it| !it.is_empty())?;
                let mut all = pattern.trim_matches(['{', '}']).split(',');
                Some(all.any(|one| is_match(&one.trim().replace("**", "*"), &path)))
            };
            tree::is_manifest(file)
                && matches("include") != Some(false)
                && matches("exclude") != Some(true)
        };

        let pattern = if settings["recurse"] == true {
            "**/*"
        } else {
            "*"
        };
        let files = patterns::matches(&self.tree, folder, pattern);
        files
            .iter()
            .filter(is_deployed)
            .flat_map(|it| self.tree.inside(it))
            .collect()
    }
}

/// Notes that a release stands for Applications of a set that are not known. It can't be rendered if its
/// source `has_placeholders`.
fn as_template(release: &mut Release, why: &str, has_placeholders: bool) {
    let why = format!("the Applications of its ApplicationSet are not known, because {why}");
    if has_placeholders {
        release.source = Source::Unknown(why.clone(), release.known_values().cloned());
    }
    release.doubt = Some(why);
}
