//! Finds the owners among the rendered objects of a release. Each of them deploys another release.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use flyball_api::json::text;
use flyball_manifest::objects::Object;
use serde_json::Value;

use super::Repository;
use super::helmfile::HELMFILE;
use super::possible::UNPARSED;
use super::release::{Release, Source};
use crate::application::Application;
use crate::gitops::{
    APPLICATION, APPLICATION_SET, KUSTOMIZATION, is_helmfile, mentions_owner, owner_kind,
};
use crate::options::Texts;
use crate::overlay::Kustomizations;

/// What deploys a release.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Owner {
    pub kind: &'static str,
    pub namespace: String,
    pub name: String,
    pub spec: Value,
}

/// An owner, and one of its sources.
#[derive(Debug)]
pub(super) struct Link {
    /// That of the release.
    pub id: String,
    pub owner: Owner,
    pub via: Via,
    /// Why the owner may differ from what is written.
    doubt: Option<String>,
}

#[derive(Debug)]
pub(super) enum Via {
    Flux(Object),
    /// The Application or its set, the Application, and the source.
    ArgoCd(Arc<Object>, Arc<Application>, Value),
    /// The real path of a helmfile. The owner's `spec` is one of its releases.
    Helmfile(PathBuf),
    /// The real path of a file with an owner that can't be parsed.
    Unparsed(PathBuf),
}

impl Owner {
    /// Whether an Application deploys to the same cluster, wherever Argo CD runs.
    pub(super) fn names_its_cluster(&self) -> bool {
        let cluster = ["name", "server"].map(|field| text(&self.spec["destination"][field]));
        !cluster.contains(&"in-cluster") && !cluster[1].contains("kubernetes.default.svc")
    }

    /// Whether it is a file, and no object of Argo CD or Flux. Its name is then that of the file.
    pub(super) fn is_file(&self) -> bool {
        [HELMFILE, UNPARSED].contains(&self.kind)
    }
}

impl Link {
    pub(super) fn new(
        kind: &'static str,
        [namespace, name]: [&str; 2],
        spec: &Value,
        via: Via,
    ) -> Self {
        Self {
            id: format!("{kind} {namespace}/{name}"),
            owner: Owner {
                kind,
                namespace: namespace.to_owned(),
                name: name.to_owned(),
                spec: spec.clone(),
            },
            via,
            doubt: None,
        }
    }

    pub(super) fn object(&self) -> Option<&Object> {
        match &self.via {
            Via::Flux(object) => Some(object),
            Via::ArgoCd(object, ..) => Some(object),
            Via::Helmfile(_) | Via::Unparsed(_) => None,
        }
    }
}

impl Repository {
    pub(super) fn links(&self, parent: &Release) -> Vec<Arc<Link>> {
        let with = |is_in: fn(&str) -> bool| {
            let files = parent.files.iter();
            files.filter(move |file| is_in(&self.options.text(file)))
        };

        let mut links = Vec::new();
        if matches!(parent.source, Source::Files(_)) {
            links.extend(with(is_helmfile).flat_map(|file| self.links_of_helmfile(file)));
        }
        let with_owners: Vec<_> = with(mentions_owner).collect();
        if !with_owners.is_empty()
            && matches!(
                parent.source,
                Source::Files(_) | Source::Overlay { .. } | Source::Chart(..)
            )
        {
            links.extend(self.links_in(parent, &with_owners));
        }

        // An owner often deploys the folder in which it is itself.
        links.retain(|Link { owner: own, .. }| {
            let mut above = parent.owners();
            !above.any(|it| (it.kind, &it.name, &it.spec) == (own.kind, &own.name, &own.spec))
        });

        let mut seen = BTreeMap::<_, usize>::new();
        let numbered = links.into_iter().map(|mut link| {
            let count = seen.entry(link.id.clone()).or_default();
            *count += 1;
            link.id = format!("{}{} {count}\n", parent.id, link.id);
            Arc::new(link)
        });
        numbered.collect()
    }

    /// If the parent can't be rendered, its `files` with owners are taken as they are written.
    fn links_in(&self, parent: &Release, files: &[&PathBuf]) -> Vec<Link> {
        let rendered = self.objects(parent);
        let objects = match &rendered {
            Ok(objects) => objects.clone(),
            Err(_) => Arc::new(self.written(files.iter().copied(), &parent.texts)),
        };
        let mut links: Vec<_> = objects.iter().flat_map(|it| self.links_of(it)).collect();

        if let Err(why) = &rendered {
            let doubt = format!(
                "{} can't be rendered: {}",
                self.title(parent),
                why.without_values()
            );
            let may_change = self.may_change(parent);
            for link in links
                .iter_mut()
                .filter(|it| it.object().is_some_and(&may_change))
            {
                link.doubt = Some(doubt.clone());
            }
        }
        if rendered.is_err() || matches!(parent.source, Source::Files(_)) {
            links.extend(
                files
                    .iter()
                    .filter_map(|file| self.link_of_unparsed(parent, file)),
            );
        }
        links
    }

    /// Whether rendering a release could change one of its written objects.
    fn may_change(&self, release: &Release) -> impl Fn(&Object) -> bool {
        let patched: Option<Vec<_>> = match &release.source {
            Source::Overlay { folder, added, .. } => {
                let all = Kustomizations::deployed(folder, added, &self.tree, &self.options);
                Some(all.overlay(folder).patched().cloned().collect())
            }
            _ => None,
        };
        move |object| {
            patched
                .as_ref()
                .is_none_or(|all| all.iter().any(|it| it.covers(object)))
        }
    }

    /// Those of an owner in the cluster.
    pub(super) fn live_links(&self, owner: &Object) -> Vec<Arc<Link>> {
        let numbered = self
            .links_of(owner)
            .into_iter()
            .enumerate()
            .map(|(index, mut link)| {
                link.id = format!("live {} {index}\n", link.id);
                Arc::new(link)
            });
        numbered.collect()
    }

    fn links_of(&self, object: &Object) -> Vec<Link> {
        let namespace = text(&object.value["metadata"]["namespace"]);
        let kind = match owner_kind(object) {
            None => return Vec::new(),
            Some(APPLICATION | APPLICATION_SET) => return self.links_of_argo_cd(object, namespace),
            Some(kind) => kind,
        };
        let via = Via::Flux(object.clone());
        vec![Link::new(
            kind,
            [namespace, object.name()],
            &object.value["spec"],
            via,
        )]
    }

    /// The release of a link. Without a `parent`, its owner is from the cluster.
    pub(super) fn deployed(
        &self,
        parent: Option<&Arc<Release>>,
        link: &Arc<Link>,
        texts: &Texts,
    ) -> Arc<Release> {
        let mut release = Release {
            id: link.id.clone(),
            parent: parent.cloned(),
            link: Some(link.clone()),
            doubt: link.doubt.clone().or_else(|| parent?.doubt.clone()),
            ..Release::default()
        };

        match &link.via {
            Via::Flux(object) if object.kind == KUSTOMIZATION => {
                self.of_kustomization(&mut release, &link.owner.spec, texts);
            }
            Via::Flux(object) => self.of_helm_release(&mut release, object, texts),
            Via::ArgoCd(_, application, source) => {
                self.of_application(&mut release, application, source.clone(), texts);
            }
            Via::Helmfile(file) => self.of_helmfile(&mut release, file, &link.owner.spec),
            Via::Unparsed(file) => self.of_unparsed(&mut release, file),
        }
        Arc::new(release.with_texts(texts))
    }
}
