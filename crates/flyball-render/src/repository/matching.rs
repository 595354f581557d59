//! Finds the release from which a live object comes, and the changes that its advice needs there. Equal values may veto a match, but never choose one:
//! after a change that is not deployed yet, only staging may equal the cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use flyball_api::autoscaling;
use flyball_api::json::{items, text};
use flyball_manifest::change::Change;
use flyball_manifest::keda::{SCALED_OBJECT, ScaledObject};
use flyball_manifest::objects::origin::place_to_change;
use flyball_manifest::objects::{Contents, Object};
use serde_json::{Value, json};

use super::Repository;
use super::applied::gap;
use super::fields::{CONTAINERS, Field, Identity, at, is_same, leaves, plain};
use super::links::Owner;
use super::named::without_replaced;
use super::place::Wanted;
use super::release::{Release, Source};
use super::roots::marks;
use crate::NotRendered;
use crate::application::sources;
use crate::cluster::{is_autoscaler, listed};
use crate::gitops::{APPLICATION, APPLICATION_SET, HELM_RELEASE, KUSTOMIZATION};
use crate::installation::Installation;
use crate::values::Values;

/// **Bound:** the owners of a live object that are followed. They can form a loop.
const CLAIMS_MAX: usize = 8;
const AUTOSCALERS: [&str; 2] = ["HorizontalPodAutoscaler", SCALED_OBJECT];
const SETTINGS: [&str; 3] = ["minReplicas", "maxReplicas", "metrics"];

/// The advice for a service of a cluster.
#[derive(Debug)]
pub struct Advice<'a> {
    /// The live HPA or ScaledObject; null if the workload has neither.
    pub autoscaler: &'a Value,
    /// The live workload; null if it is not known.
    pub workload: &'a Value,
    /// New values by their paths in an HPA of autoscaling/v2.
    pub fields: &'a BTreeMap<String, Value>,
    /// A strategic merge patch with new resources for containers; null if there are none.
    pub workload_patch: &'a Value,
    /// All live autoscalers and workloads that are known, also those without advice.
    pub all_objects: &'a [Value],
}

/// An owner that a live object names in its labels or annotations.
struct Claim {
    kind: &'static str,
    name: String,
    /// Empty if it is not known.
    namespace: String,
    /// Null if the owner could not be read.
    spec: Value,
}

impl Repository {
    /// Takes note of the cluster's Applications, Kustomizations and HelmReleases. Those that only the cluster has become releases, too.
    pub fn add_live_owners(&mut self, owners: &[Value]) {
        let read = |it: &Value| Contents::read("", it.to_string().as_bytes()).objects;
        self.live = owners.iter().flat_map(read).collect();

        let mut links: Vec<_> = self
            .live
            .iter()
            .flat_map(|it| self.live_links(it))
            .collect();
        while let Some(link) = links.pop() {
            let own = &link.owner;
            let mut known = self.releases.iter().filter(|it| it.parent.is_some());
            if known.any(|it| {
                it.owner()
                    .is_some_and(|it| it.is_like(own.kind, &own.name, &own.spec))
            }) {
                continue;
            }

            let release = self.deployed(None, &link, &self.options.texts);
            let family = self.with_descendants(release, None);
            let files: BTreeSet<_> = family.iter().flat_map(|it| it.files.iter()).collect();
            if !files.is_empty() {
                let is_covered = |root: &Release| {
                    root.link.is_none() && marks(root).iter().all(|it| files.contains(it))
                };
                self.releases.retain(|it| !is_covered(it.top()));
                self.releases.extend(family);
            }
        }
    }

    /// The changes that the advice for a service needs in the repository. The error says why they are not known.
    pub fn wanted_for(&self, advice: &Advice<'_>) -> Result<Vec<Wanted>, String> {
        if advice.autoscaler.is_null() {
            let releases = self.releases_of_live(advice.workload)?;
            self.check_namesakes(&releases[0], advice.workload, advice.all_objects)?;
            self.check_same_pods(&releases[0], advice.workload)?;
            return Ok(vec![self.wanted_for_workload(releases, advice)?]);
        }

        let of_autoscaler = self.wanted_for_autoscaler(advice)?;
        match self.releases_of_workload(of_autoscaler.releases.clone(), advice.workload) {
            // The autoscaler's advice also holds for a workload that is deployed from elsewhere.
            Err(_) if advice.workload_patch.is_null() => Ok(vec![of_autoscaler]),
            releases => Ok(vec![
                of_autoscaler,
                self.wanted_for_workload(releases?, advice)?,
            ]),
        }
    }

    fn wanted_for_autoscaler(&self, advice: &Advice<'_>) -> Result<Wanted, String> {
        let releases = self.releases_of_live(advice.autoscaler)?;
        self.check_namesakes(&releases[0], advice.autoscaler, advice.all_objects)?;

        let rendered = self.rendered_or_live(&releases[0], advice.autoscaler)?;
        let advised = Change::in_cluster(advice.autoscaler, advice.fields).map_err(|it| it.0)?;
        if let Some(object) = &rendered {
            self.check_rivals(&releases[0], object)?;
            let all = [&object.whole(), &advised.old, &advised.new].map(settings);
            self.check_equal(&releases[0], object, &all)?;
        }

        let manifest = rendered.map_or_else(|| advice.autoscaler.clone(), |it| it.whole());
        let change = Change::of_manifest(&manifest, advice.fields).map_err(|it| it.0)?;
        self.check_applied(&releases, advice.autoscaler, &change)?;
        Ok(Wanted { releases, change })
    }

    fn wanted_for_workload(
        &self,
        releases: Vec<Arc<Release>>,
        advice: &Advice<'_>,
    ) -> Result<Wanted, String> {
        let rendered = self.rendered_or_live(&releases[0], advice.workload)?;
        let advised = resized(advice.workload, advice.workload_patch)?;
        if let Some(object) = &rendered {
            let all = [&object.whole(), advice.workload, &advised].map(resources);
            self.check_equal(&releases[0], object, &all)?;
        }

        let old = rendered.map_or_else(|| advice.workload.clone(), |it| it.whole());
        let new = resized(&old, advice.workload_patch)?;
        let change = Change { old, new };
        self.check_applied(&releases, advice.workload, &change)?;
        Ok(Wanted { releases, change })
    }

    /// Whether the repository has the manifest of a live object. It lacks those of other repositories, and of charts that are not at hand.
    pub fn has(&self, live: &Value) -> bool {
        let is_elsewhere = |release: &Arc<Release>| match self.objects(release) {
            Ok(_) => false,
            Err(why) => release.folder.is_none() || matches!(why, NotRendered::Download(_)),
        };
        !self.candidates(live).iter().all(is_elsewhere)
    }

    /// Fails if the next deploy would give the load of a live `workload` without an autoscaler to other pods than those that were sized.
    fn check_same_pods(&self, release: &Release, workload: &Value) -> Result<(), String> {
        let differs = |what: String| {
            Err(format!(
                "the repository differs from the cluster: {what}; deploy or undo that first"
            ))
        };
        let place = |object: &Object| object.location("").trim_start_matches("./").to_owned();
        if let Some(autoscaler) = self.autoscaler_of(release, workload) {
            return differs(format!(
                "it has an autoscaler in {}, and none in the cluster",
                place(&autoscaler)
            ));
        }

        let Some(rendered) = self.rendered_or_live(release, workload)? else {
            return Ok(());
        };
        match (
            applied_replicas(release, &rendered.value, workload),
            workload["spec"]["replicas"].as_i64(),
        ) {
            (Some(written), Some(live)) if written < live => differs(format!(
                "spec.replicas is {written} in {}, and {live} in the cluster",
                place(&rendered)
            )),
            _ => Ok(()),
        }
    }

    /// The autoscaler that the repository has for a live `workload` of this release: next to it, or in another release of the same cluster.
    pub(super) fn autoscaler_of(&self, release: &Release, workload: &Value) -> Option<Object> {
        let Identity {
            kind,
            namespace,
            name,
        } = Identity::of(workload);
        let siblings = self
            .releases
            .iter()
            .map(AsRef::as_ref)
            .filter(|it: &&Release| {
                it.top().id == release.top().id
                    && self.may_scale(it)
                    && self.can_spell(it, &namespace, &name)
            });

        [release].into_iter().chain(siblings).find_map(|other| {
            let scales_it = |object: &&Object| {
                let target = &object.value["spec"]["scaleTargetRef"];
                let own_namespace = text(&object.value["metadata"]["namespace"]);
                is_autoscaler(object)
                    && target["name"] == name
                    && target["kind"].as_str().unwrap_or("Deployment") == kind
                    && (own_namespace == namespace
                        || own_namespace.is_empty() && other.id == release.id)
            };
            self.objects(other).ok()?.iter().find(scales_it).cloned()
        })
    }

    /// Fails if a label or an annotation that only the `live` object has keeps its owner from applying a change.
    fn check_applied(
        &self,
        releases: &[Arc<Release>],
        live: &Value,
        change: &Change,
    ) -> Result<(), String> {
        let release = &releases[0];
        for field in Field::between(&change.old, &change.new) {
            let gap = release
                .owner()
                .and_then(|owner| gap(owner, live, &field.steps));
            if let Some(gap) = gap.filter(|it| !it.comes_with_others) {
                let (title, path, object) =
                    (self.title(release), field.path(), field.object.title());
                return Err(format!(
                    "{title} would not apply {path} of {object}, because {}",
                    gap.why
                ));
            }
        }
        Ok(())
    }

    /// Whether Argo CD or Flux deploy anything from below the named folder.
    pub fn has_owners(&self) -> bool {
        let mut deployed = self
            .releases
            .iter()
            .filter(|it| it.parent.is_some() && it.owner().is_some_and(|it| !it.is_file()));
        deployed.any(|it| it.top().folder.as_ref().is_some_and(|it| self.is_named(it)))
    }

    /// The branch or tag that the Application of a change follows, unless that is a usual main branch.
    pub fn other_revision(&self, wanted: &Wanted) -> Option<String> {
        let release = &*wanted.releases[0];
        let twins = self.twins_of(release).filter(|_| release.is_named);
        let owner = [release]
            .into_iter()
            .chain(twins)
            .find_map(|it| it.owners().find(|it| it.kind == APPLICATION))?;

        let own = sources(&owner.spec).filter(|it| it["chart"].is_null());
        let mut revisions = own.map(|it| text(&it["targetRevision"]));
        let other = revisions.find(|it| !["", "HEAD", "main", "master"].contains(it));
        other.map(str::to_owned)
    }

    /// `None` if the release can't be rendered.
    fn rendered_or_live(&self, release: &Release, live: &Value) -> Result<Option<Object>, String> {
        let is_rendered = self.objects(release).is_ok();
        is_rendered
            .then(|| self.object(release, &Identity::of(live)))
            .transpose()
    }

    /// A workload is usually in the releases of its autoscaler.
    pub(super) fn releases_of_workload(
        &self,
        of_autoscaler: Vec<Arc<Release>>,
        workload: &Value,
    ) -> Result<Vec<Arc<Release>>, String> {
        if workload.is_null() {
            return Err("its workload is not known".to_owned());
        }
        match self.rendered_or_live(&of_autoscaler[0], workload) {
            Ok(_) => Ok(of_autoscaler),
            Err(_) => self.releases_of_live(workload),
        }
    }

    /// The releases from which a live object can come.
    pub(super) fn candidates(&self, live: &Value) -> Vec<Arc<Release>> {
        let identity = Identity::of(live);
        let claims = self.claims(live);

        let is_narrowed = !self.named.contains(&self.tree.root);
        let mut all = if self.flags.has_values() {
            self.named_releases()
        } else {
            let is_below = |release: &Release| {
                let files = release
                    .installation()
                    .into_iter()
                    .flat_map(Installation::files);
                let mut own = release.chain().flat_map(|it| &it.folder).chain(files);
                !is_narrowed || own.any(|it| self.is_named(it))
            };
            let below = self.releases.iter().filter(|it| is_below(it));
            below.cloned().collect()
        };

        // Helm's annotation stays when Argo CD or a Kustomization takes an object over, so their marks count first.
        let is_of_helm = live["metadata"]["annotations"]["meta.helm.sh/release-name"].is_string();
        match claims.first() {
            None if is_of_helm => {
                all.retain(|it| it.installation().is_some() && it.link.is_none());
            }
            Some(claim) if claim.kind == HELM_RELEASE => {
                all.retain(|it| it.installation().is_some());
            }
            _ => {}
        }

        let is_claimed =
            |it: &Arc<Release>| !claims.is_empty() && it.link.is_some() && agrees(it, &claims);
        let has_claimed = all.iter().any(is_claimed);
        if has_claimed {
            all.retain(is_claimed);
        } else if let Some(claim) = claims.first().filter(|_| !self.flags.has_values()) {
            // An owner that could be read, and that reads this repository, would be a release.
            let is_open = |it: &Owner| it.kind == APPLICATION_SET;
            all.retain(|it| claim.spec.is_null() && it.owner().is_none_or(is_open));
        }

        all.retain(|it| is_workload(live) || has_claimed || self.may_scale(it));
        let is_candidate = |release: &Release| match self.objects(release) {
            Ok(objects) => objects.iter().any(|it| identity.can_be_that_of(it)),
            Err(_) => has_claimed || self.may_have(release, &identity),
        };
        without_replaced(self.search_by_name(
            all,
            [&identity.namespace, &identity.name],
            &is_candidate,
        ))
    }

    /// The releases of one installation, or of the clusters below a named folder.
    pub(super) fn releases_of_live(&self, live: &Value) -> Result<Vec<Arc<Release>>, String> {
        let found = self.candidates(live);
        let Some(first) = found.first() else {
            return Err(self.why_absent(live));
        };

        // A folder that also has what its clusters deploy is the whole GitOps tree of a larger repository, and chooses nothing.
        let is_of_named_cluster = |release: &Arc<Release>| {
            let is_named = |it: &Release| it.folder.as_ref().map(|it| self.is_named(it));
            is_named(release.top()) == Some(true)
                && release.chain().any(|it| is_named(it) == Some(false))
        };
        let clusters: BTreeSet<_> = found.iter().map(|it| &it.top().id).collect();
        let are_named_clusters =
            clusters.len() == found.len() && found.iter().all(is_of_named_cluster);
        if are_named_clusters || found.iter().all(|it| it.is_same_as(first)) {
            return Ok(found);
        }
        let titles: Vec<_> = found.iter().map(|it| self.title(it)).collect();
        Err(format!(
            "it can come from {}; name the right folder with --write DIR",
            listed(&titles)
        ))
    }

    fn why_absent(&self, live: &Value) -> String {
        let claims = self.claims(live);
        let owner = claims
            .first()
            .map(|it| format!(" of the {} {}", it.kind, it.name));
        let identity = Identity::of(live);
        let absent = format!(
            "no release here has {}{}",
            identity.title(),
            owner.unwrap_or_default()
        );

        let mut likely = self.releases.iter().filter(|it| {
            (is_workload(live) || self.vocabulary(it).mentions_autoscaler)
                && self.can_spell(it, &identity.namespace, &identity.name)
        });
        let failed =
            likely.find_map(|it| Some((self.title(it), self.objects(it).err()?.without_values())));
        let mut owners = self.releases.iter().filter_map(|it| it.owner());

        match (failed, owners.find(|it| it.kind == APPLICATION_SET)) {
            (Some((title, why)), _) => format!("{absent}, but {title} can't be rendered: {why}"),
            (None, Some(set)) => format!(
                "{absent}; the Applications of the ApplicationSet {} are only known if you may list them in the cluster",
                set.name
            ),
            (None, None) => format!(
                "{absent}; for a chart that a pipeline installs, give --values and --release"
            ),
        }
    }

    /// The same as [`Self::may_have`] for an HPA or a ScaledObject with this `[namespace, name]`.
    pub(super) fn may_have_autoscaler(
        &self,
        release: &Release,
        [namespace, name]: [&str; 2],
    ) -> bool {
        AUTOSCALERS.iter().any(|kind| {
            let [kind, namespace, name] = [kind, namespace, name].map(str::to_owned);
            self.may_have(
                release,
                &Identity {
                    kind,
                    namespace,
                    name,
                },
            )
        })
    }

    /// Whether a release that can't be rendered shows signs of an object.
    fn may_have(&self, release: &Release, identity: &Identity) -> bool {
        let is_like = |name: &str| !name.is_empty() && identity.name.contains(name);
        let is_other =
            |namespace: &str| !identity.namespace.is_empty() && namespace != identity.namespace;
        if release.namespace.as_deref().is_some_and(is_other) {
            return false;
        }

        let Some(installation) = release.installation() else {
            let written = self.written(&*release.files, &release.texts);
            let mut kustomizations = written.iter().filter(|it| it.kind == KUSTOMIZATION);
            let is_elsewhere = kustomizations.any(|it| {
                let is_top = Path::new(&*it.file)
                    .canonicalize()
                    .is_ok_and(|it| it.parent() == release.folder.as_deref());
                is_top && it.value["namespace"].as_str().is_some_and(is_other)
            });
            return !is_elsewhere
                && written
                    .iter()
                    .any(|it| it.kind == identity.kind && is_like(it.name()));
        };

        let values = installation.values(Values::default(), &self.options);
        let chart = match &release.source {
            Source::OutsideChart(address, _) => address.name(),
            _ => release
                .folder
                .as_ref()
                .and_then(|it| it.file_name()?.to_str())
                .unwrap_or_default(),
        };
        is_like(&installation.name)
            || is_like(chart)
            || AUTOSCALERS.contains(&identity.kind.as_str()) && values.turn_on_autoscaling()
    }

    /// The owners of a live object, the nearest one first.
    fn claims(&self, object: &Value) -> Vec<Claim> {
        let mut claims = Vec::<Claim>::new();
        let mut next = Some(object);
        while let Some(mut claim) = next.and_then(|it| self.claim(&it["metadata"])) {
            let is_known = claims
                .iter()
                .any(|it| (it.kind, &it.name) == (claim.kind, &claim.name));
            if is_known || claims.len() == CLAIMS_MAX {
                break;
            }

            let mut live = self
                .live
                .iter()
                .filter(|it| claim.is_of(&it.kind, it.namespace(), it.name()));
            next = live
                .next()
                .filter(|_| live.next().is_none())
                .map(|it| &it.value);
            claim.spec = next.map_or_default(|it| it["spec"].clone());
            claims.push(claim);
        }
        claims
    }

    fn claim(&self, metadata: &Value) -> Option<Claim> {
        let labels = &metadata["labels"];
        let claim = |kind, namespace: &str, name: &str| Claim {
            kind,
            name: name.to_owned(),
            namespace: namespace.to_owned(),
            spec: Value::Null,
        };
        for (kind, group) in [(HELM_RELEASE, "helm"), (KUSTOMIZATION, "kustomize")] {
            let label = |name: &str| labels[format!("{group}.toolkit.fluxcd.io/{name}")].as_str();
            if let Some(name) = label("name") {
                return Some(claim(kind, label("namespace").unwrap_or_default(), name));
            }
        }

        // Charts set this label, too, so only the name of a live Application counts.
        let is_of_helm = metadata["annotations"]["meta.helm.sh/release-name"].is_string();
        let instance = labels["app.kubernetes.io/instance"]
            .as_str()
            .filter(|name| {
                !is_of_helm
                    && self
                        .live
                        .iter()
                        .any(|it| it.kind == APPLICATION && it.name() == *name)
            });
        let tracking = metadata["annotations"]["argocd.argoproj.io/tracking-id"].as_str();
        let name = tracking
            .and_then(|it| it.split(':').next())
            .or_else(|| labels["argocd.argoproj.io/instance"].as_str())
            .or(instance)?;
        let (namespace, name) = name.split_once('_').unwrap_or(("", name));
        Some(claim(APPLICATION, namespace, name))
    }

    /// Fails if the `rendered` settings are neither the live ones nor the advised ones.
    fn check_equal(
        &self,
        release: &Release,
        object: &Object,
        [rendered, live, advised]: &[Value; 3],
    ) -> Result<(), String> {
        let mut others = differences(rendered, live);
        others.retain(|it| !is_same(&it.old, at(advised, &it.steps)));
        let Some(other) = others.first() else {
            return Ok(());
        };

        let words = |value: &Value| match value {
            Value::Null => "none".to_owned(),
            Value::Array(all) => format!("{} entries", all.len()),
            Value::Object(_) => "other fields".to_owned(),
            // The names of metrics can have addresses.
            _ if super::fields::amount(&plain(value)).is_none() => "another text".to_owned(),
            _ => plain(value),
        };
        let path = other.path();
        let place = match &release.source {
            Source::Files(_) | Source::Overlay { .. } => place_to_change(object, &path),
            _ => self.title(release),
        };
        Err(format!(
            "the repository differs from the cluster: {path} is {} in {}, and {} in the cluster; deploy or undo that first",
            words(&other.old),
            place.trim_start_matches("./"),
            words(&other.new)
        ))
    }

    /// Fails if a manifest without a namespace may have been applied to several.
    fn check_namesakes(
        &self,
        release: &Release,
        live: &Value,
        all_objects: &[Value],
    ) -> Result<(), String> {
        let own = Identity::of(live);
        let is_namesake = |other: &&Value| {
            let it = Identity::of(other);
            (&it.kind, &it.name) == (&own.kind, &own.name)
                && it.namespace != own.namespace
                && self.candidates(other).iter().any(|it| it.id == release.id)
        };
        let Ok(object) = self.object(release, &own) else {
            return Ok(());
        };
        if !Identity::of(&object.whole()).namespace.is_empty() {
            return Ok(());
        }

        match all_objects.iter().find(is_namesake) {
            None => Ok(()),
            Some(other) => Err(format!(
                "{} has no namespace, and can also be the source of {}/{}; change it by hand if both may change",
                object.location("").trim_start_matches("./"),
                Identity::of(other).namespace,
                own.name
            )),
        }
    }

    fn check_rivals(&self, release: &Release, autoscaler: &Object) -> Result<(), String> {
        let target = |it: &Object| {
            (
                it.namespace().to_owned(),
                it.value["spec"]["scaleTargetRef"]["name"].clone(),
            )
        };
        let objects = self.objects(release).unwrap_or_default();
        let rivals = objects
            .iter()
            .filter(|it| is_autoscaler(it) && target(it) == target(autoscaler));
        match rivals.count() {
            0 | 1 => Ok(()),
            _ => Err(format!(
                "{} has two autoscalers for its target; keep only one",
                self.title(release)
            )),
        }
    }
}

impl Claim {
    fn is_of(&self, kind: &str, namespace: &str, name: &str) -> bool {
        (self.kind, self.name.as_str()) == (kind, name)
            && (self.namespace.is_empty() || namespace.is_empty() || self.namespace == namespace)
    }
}

impl Owner {
    /// Whether it has this kind and name, and deploys the same files to the same place as an owner with this `spec`.
    fn is_like(&self, kind: &str, name: &str, spec: &Value) -> bool {
        (self.kind, self.name.as_str()) == (kind, name) && origin(&self.spec) == origin(spec)
    }
}

/// The replicas that a deploy of this release would give a `live` workload; `None` if it leaves them as they are.
pub(super) fn applied_replicas(release: &Release, rendered: &Value, live: &Value) -> Option<i64> {
    let steps = ["spec", "replicas"].map(str::to_owned);
    let gap = release.owner().and_then(|owner| gap(owner, live, &steps));
    at(rendered, &steps)
        .as_i64()
        .filter(|_| gap.is_none_or(|gap| gap.comes_with_others))
}

fn is_workload(object: &Value) -> bool {
    !object["spec"]["template"].is_null()
}

/// The fields of an owner that tell environments apart, other than values.
fn origin(spec: &Value) -> Value {
    let path = |it: &Value| {
        text(it)
            .trim_start_matches(['.', '/'])
            .trim_end_matches('/')
            .to_owned()
    };
    let hydrated = &spec["sourceHydrator"]["drySource"];
    let sources =
        items(&spec["sources"]).chain([&spec["source"], hydrated, &spec["chart"]["spec"], spec]);
    let sources = sources.map(|it| {
        let files = items(&it["helm"]["valueFiles"]).chain(items(&it["valuesFiles"]));
        json!([
            path(&it["path"]),
            path(&it["chart"]),
            files.collect::<Vec<_>>()
        ])
    });
    let destination = ["name", "server", "namespace"].map(|it| text(&spec["destination"][it]));
    json!([
        sources.collect::<Vec<_>>(),
        destination,
        text(&spec["targetNamespace"])
    ])
}

/// Whether the owners of a release are those of a live object, as far as both are known.
fn agrees(release: &Release, claims: &[Claim]) -> bool {
    release.owners().zip(claims).all(|(owner, claim)| {
        claim.is_of(owner.kind, &owner.namespace, &owner.name)
            && (claim.spec.is_null() || owner.is_like(claim.kind, &claim.name, &claim.spec))
    })
}

/// The `spec` of an HPA in version 2 with its defaults, also for a ScaledObject.
pub(super) fn hpa_spec(autoscaler: &Value) -> Value {
    let mut hpa = autoscaler.clone();
    if hpa["kind"] == SCALED_OBJECT {
        hpa = ScaledObject::read(autoscaler).unpaused;
    }
    flyball_manifest::upgrade(&mut hpa);
    autoscaling::stored(&hpa).map_or_else(|_| hpa["spec"].clone(), |it| json!(it.spec))
}

/// The bounds and the metrics.
pub(super) fn settings(autoscaler: &Value) -> Value {
    let spec = hpa_spec(autoscaler);
    let mut own: Value = SETTINGS.iter().map(|it| (*it, spec[it].clone())).collect();
    if autoscaler["kind"] == SCALED_OBJECT {
        // KEDA's HPA never has a minimum of 0.
        own["minReplicas"] = autoscaler["spec"]["minReplicaCount"]
            .as_i64()
            .unwrap_or(0)
            .into();
    }
    json!({"spec": own})
}

/// The requests and limits of CPU and memory, by the names of the containers.
pub(super) fn resources(workload: &Value) -> Value {
    let amounts = containers(workload).map(|(_, container)| {
        let mut own = json!({});
        for (steps, value) in leaves(&container["resources"]) {
            if let [bound, resource] = &steps[..]
                && ["cpu", "memory"].contains(&resource.as_str())
            {
                own[bound][resource] = value.clone();
            }
        }
        (text(&container["name"]), own)
    });
    amounts.collect()
}

pub(super) fn differences(rendered: &Value, live: &Value) -> Vec<Field> {
    let mut all = Field::between(rendered, live);
    all.retain(|it| !is_same(&it.old, &it.new));
    all
}

/// The workload with the resources of a strategic merge patch.
fn resized(workload: &Value, patch: &Value) -> Result<Value, String> {
    let mut new = workload.clone();
    for (list, changed) in containers(patch) {
        let name = text(&changed["name"]);
        let all = new
            .pointer_mut(&format!("/spec/template/spec/{list}"))
            .and_then(Value::as_array_mut);
        let container = all.into_iter().flatten().find(|it| it["name"] == name);
        let container = container.ok_or_else(|| format!("its workload has no container {name}"))?;

        let resources = json!({"resources": changed["resources"]});
        for field in Field::between(&Value::Null, &resources) {
            if !field.is_in(container) {
                field.put_into(container, &Value::Null);
            }
        }
    }
    Ok(new)
}

/// Each container of a workload's template, after the name of its list.
fn containers(workload: &Value) -> impl Iterator<Item = (&'static str, &Value)> {
    let of_list = move |list| {
        items(&workload["spec"]["template"]["spec"][list]).map(move |container| (list, container))
    };
    CONTAINERS.into_iter().flat_map(of_list)
}
