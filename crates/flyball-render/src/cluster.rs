//! The objects of one overlay or chart, as far as they are known, and the notes about what is not.

use std::collections::BTreeSet;
use std::path::PathBuf;

use flyball_manifest::keda::SCALED_OBJECT;
use flyball_manifest::objects::Object;

use crate::chart::{Chart, Template};
use crate::options::RELEASE;
use crate::overlay::Overlay;
use crate::unchecked::Cause;
use crate::{NotRendered, Options};

/// Kinds that can be large, and that don't decide about scaling.
const DROPPED: [&str; 3] = ["ConfigMap", "Secret", "CustomResourceDefinition"];

/// What one overlay or chart deploys.
#[derive(Debug, Default)]
pub struct Cluster {
    /// Its folder, as the user would write it.
    pub name: String,
    /// Whether the user has named this very folder.
    pub is_named: bool,
    /// Its objects. If it was not rendered, there can be several groups: one for each kustomization, whose namespaces may differ.
    pub groups: Vec<Vec<Object>>,
    /// Whether no other objects are deployed with these.
    pub is_whole: bool,
    /// Whether autoscalers or their workloads may be missing, because it is not known what they would be.
    pub lacks_objects: bool,
    /// Files of it that are no valid YAML. Reading them reports where.
    pub unreadable: Vec<PathBuf>,
    /// What was not checked and why, one sentence each.
    pub notes: Vec<String>,
    /// Why it was not rendered as it is deployed.
    pub(crate) unchecked: Option<Cause>,
    /// The Application, Kustomization or HelmRelease with whose values or patches it was rendered, with its place.
    owner: Option<String>,
}

/// The folder, with the owner whose values or patches it has.
pub fn title(cluster: &Cluster) -> String {
    match &cluster.owner {
        Some(owner) => format!("{} ({owner})", cluster.name),
        None => cluster.name.clone(),
    }
}

/// Whether it is a HorizontalPodAutoscaler, or makes one.
pub fn is_autoscaler(object: &Object) -> bool {
    object.kind == SCALED_OBJECT
        || flyball_manifest::is_autoscaler(&object.api_version, &object.kind)
}

impl Cluster {
    /// Whether it has an autoscaler.
    pub fn has_autoscaler(&self) -> bool {
        self.groups.iter().flatten().any(is_autoscaler)
    }

    /// A chart with an autoscaler, which `who` installs with values that are not known.
    pub(crate) fn not_checked(name: String, who: &str, why: &str) -> Self {
        let note = format!(
            "{name} was not checked as {who} installs it, because {why}. Name its folder, and give the values with --values"
        );
        let mut cluster = Self {
            name,
            lacks_objects: true,
            ..Self::default()
        };
        cluster.set_unchecked(note, true);
        cluster
    }

    fn add(&mut self, mut objects: Vec<Object>) {
        objects.retain(|object| !DROPPED.contains(&object.kind.as_str()));
        self.groups.push(objects);
    }

    /// Records that it was not rendered as it is deployed. The first cause that fails a check is kept.
    fn set_unchecked(&mut self, note: String, fails_check: bool) {
        if !self.notes.contains(&note) {
            self.notes.insert(0, note.clone());
        }

        self.unchecked = match self.unchecked.take() {
            kept @ Some(Cause::AutoscalerNotRendered(_)) => kept,
            _ if fails_check => Some(Cause::AutoscalerNotRendered(note)),
            _ => Some(Cause::NotRead(note)),
        };
    }

    /// `render` returns the objects of the overlay.
    pub(crate) fn of_overlay(
        name: String,
        owner: Option<String>,
        overlay: &Overlay<'_>,
        render: &dyn Fn() -> Result<Vec<Object>, NotRendered>,
        options: &Options,
    ) -> Self {
        let mut cluster = Self {
            name,
            owner,
            ..Self::default()
        };
        match (!overlay.is_component()).then(render) {
            Some(Ok(objects)) => {
                cluster.is_whole = true;
                cluster.add(objects);
            }
            Some(Err(why)) => cluster = cluster.with_written(&why.to_string(), overlay, options),
            None => {
                cluster = cluster.with_written(
                    "it is a Component that no kustomization here uses",
                    overlay,
                    options,
                );
            }
        }

        for file in overlay.absent() {
            let note = format!("{file} does not exist, so what it would contain was not checked");
            cluster.notes.push(note);
            cluster.is_whole &= !overlay.has_unseen();
        }
        cluster
    }

    /// Takes the objects of an overlay that was not rendered from its files.
    fn with_written(self, why: &str, overlay: &Overlay<'_>, options: &Options) -> Self {
        let mut cluster = self;

        let written = overlay.written(options);
        let all = || written.iter().flatten().map(|(_, contents)| contents);
        // Defaults of requests apply to the objects of the other kustomizations, too.
        let objects = all().flat_map(|contents| &contents.objects);
        let ranges: Vec<_> = objects
            .filter(|one| one.kind == "LimitRange")
            .cloned()
            .collect();
        cluster
            .notes
            .extend(all().flat_map(|contents| contents.notes.clone()));

        for files in written {
            let mut objects = ranges.clone();
            for (file, contents) in files {
                if !contents.problems.is_empty() {
                    cluster.unreadable.push(overlay.tree.path(file));
                    continue;
                }
                objects.extend(contents.objects);
            }
            cluster.add(objects);
        }

        if !overlay.sets_bases_apart() {
            cluster.join_groups(ranges);
        }

        let left_out = cluster.leave_out(|object| overlay.patched().any(|one| one.covers(object)));
        let rest = if left_out.is_empty() {
            String::new()
        } else {
            format!(
                ", except for what patches may change: {}",
                listed(&left_out)
            )
        };
        let note = format!(
            "{} was not rendered: {why}. Its files are read as they are{rest}",
            title(&cluster)
        );
        let has_autoscaler = !overlay.is_component() && overlay.has_autoscaler(options);
        cluster.lacks_objects |=
            has_autoscaler && !cluster.has_autoscaler() && cluster.unreadable.is_empty();

        let is_named = !overlay.is_component() && overlay.folder == overlay.tree.folder;
        cluster.set_unchecked(
            note,
            has_autoscaler || is_named || overlay.has_autoscaled_chart(),
        );
        cluster
    }

    /// Makes one group of all, if their names fit together as they are written. Each group has a copy of the LimitRanges `ranges`.
    fn join_groups(&mut self, ranges: Vec<Object>) {
        let objects = || {
            self.groups
                .iter()
                .flatten()
                .filter(|one| one.kind != "LimitRange")
        };

        let mut seen = BTreeSet::new();
        let are_distinct = objects().all(|one| seen.insert((&one.kind, one.name())));
        let names: BTreeSet<_> = objects()
            .filter(|one| !is_autoscaler(one))
            .map(Object::name)
            .collect();
        let mut targets =
            objects().filter_map(|one| one.value["spec"]["scaleTargetRef"]["name"].as_str());

        if are_distinct && targets.all(|name| names.contains(name)) {
            self.groups = vec![objects().cloned().chain(ranges).collect()];
        }
    }

    pub(crate) fn of_chart(
        name: String,
        owner: Option<String>,
        chart: &Chart<'_>,
        rendered: Result<Vec<Object>, NotRendered>,
    ) -> Self {
        let template = chart.autoscaler_template();
        let template = template.as_ref();
        let has_owner = owner.is_some();
        let mut cluster = Self {
            name,
            owner,
            ..Self::default()
        };

        let advice = || {
            let others = chart.other_values();
            let files = if others.is_empty() {
                String::new()
            } else {
                format!(" ({})", listed(&others))
            };
            format!(
                "Give values with --values FILE{files} or --helm-set KEY=VALUE, or the release's name with --release"
            )
        };

        let why = match rendered {
            // Such a chart is only ever deployed with values.
            Ok(objects) if !chart.options.has_values() && objects.iter().any(is_nameless) => {
                cluster.lacks_objects = true;
                format!("its autoscaler has no valid name. {}", advice())
            }
            Ok(objects) => {
                cluster.is_whole = true;
                cluster.add(objects);
                if !cluster.has_autoscaler() {
                    let has_values = has_owner || chart.options.has_values();
                    if let Some(template) = template {
                        cluster.note_turned_off(chart, template, &advice(), has_values);
                    }
                    if !has_values && let Some(file) = chart.other_values_with_autoscaling() {
                        let note = format!(
                            "{file} turns autoscaling on, but the chart was rendered without it; give it with --values"
                        );
                        cluster.set_unchecked(note, true);
                    }
                }
                cluster.doubt_release();
                return cluster;
            }
            Err(error) => match &error {
                NotRendered::Failed { why, .. } if why.contains("missing in charts/ directory") => {
                    "its dependencies are missing. Run `helm dependency build` first, which \
                     downloads them"
                        .to_owned()
                }
                NotRendered::Failed { why, .. } if !why.starts_with("it ") => {
                    format!("{error}. {}", advice())
                }
                _ => error.to_string(),
            },
        };

        let note = format!("the chart {} was not checked: {why}", title(&cluster));
        cluster.lacks_objects |= template.is_some();

        // The values of an Application are not among those of the chart.
        let is_off = !has_owner && chart.has_autoscalers_off();

        let fails_check = cluster.lacks_objects && !is_off
            || chart.folder == chart.tree.folder
            || chart.values().turn_on_autoscaling()
            || chart.other_values_with_autoscaling().is_some();
        cluster.set_unchecked(note, fails_check);
        cluster
    }

    /// Without `has_values`, the chart may be installed with values that turn the autoscaler on.
    fn note_turned_off(
        &mut self,
        chart: &Chart<'_>,
        template: &Template,
        advice: &str,
        has_values: bool,
    ) {
        let switch = match &template.switch {
            Some(key) => format!("; it depends on the value {key}"),
            None => String::new(),
        };
        let values = match &self.owner {
            Some(owner) => format!(" for the {owner}"),
            None => String::new(),
        };

        let note = format!(
            "{} rendered no autoscaler{values}, so it was not checked{switch}. {advice}",
            template.name
        );
        if has_values {
            self.notes.push(note);
        } else if chart.has_autoscalers_off() {
            self.notes.push(note.clone());
            self.unchecked = Some(Cause::TurnedOff(note));
        } else {
            self.set_unchecked(note, false);
        }
    }

    /// A target is not missing if another name of the release would make it exist.
    fn doubt_release(&mut self) {
        let objects = || self.groups.iter().flatten();
        let workloads = objects().filter(|one| one.value["spec"]["template"].is_object());
        let names: BTreeSet<_> = workloads.map(Object::name).collect();

        let can_become = |name: &str, other: &str| {
            let rest = name
                .strip_prefix(RELEASE)
                .filter(|_| !other.contains(RELEASE));
            rest.is_some_and(|rest| other.ends_with(rest.trim_start_matches('-')))
        };

        let references = objects().map(|one| &one.value["spec"]["scaleTargetRef"]["name"]);
        let mut missing = references
            .filter_map(|name| name.as_str())
            .filter(|name| !names.contains(name));
        let doubted = missing.find(|target| {
            names
                .iter()
                .any(|name| can_become(name, target) || can_become(target, name))
        });

        if let Some(target) = doubted {
            let note = format!(
                "{}: whether the target {target} exists depends on the release's name; give it with --release",
                self.name
            );
            self.notes.push(note);
            self.is_whole = false;
        }
    }

    /// Removes objects, and returns the names of the autoscalers and workloads among them.
    fn leave_out(&mut self, mut is_unknown: impl FnMut(&Object) -> bool) -> Vec<String> {
        let mut names = Vec::new();
        let is_scaled = self.has_autoscaler();
        for group in &mut self.groups {
            // Without a LimitRange, requests would seem to be missing.
            let unknown = group.extract_if(.., |object| {
                object.kind != "LimitRange" && is_unknown(object)
            });
            let missed = unknown
                .filter(|one| is_autoscaler(one) || one.value["spec"]["template"].is_object());
            names.extend(missed.map(|one| format!("{}/{}", one.kind, one.name())));
        }
        self.lacks_objects |= is_scaled && !names.is_empty();
        names
    }
}

/// Also if a value has given it a placeholder such as `changeMe`. A wrong name in the template itself is a finding.
fn is_nameless(object: &Object) -> bool {
    let name = object.name();
    let is_placeholder =
        || name.contains(char::is_uppercase) && object.line_of("metadata.name") == 0;
    is_autoscaler(object) && (name.is_empty() || is_placeholder())
}

/// The first few different names, and how many more there are.
pub(crate) fn listed(names: &[String]) -> String {
    const SHOWN: usize = 5;
    let mut seen = BTreeSet::new();
    let names: Vec<_> = names
        .iter()
        .map(String::as_str)
        .filter(|it| seen.insert(*it))
        .collect();

    let shown = names[..names.len().min(SHOWN)].join(", ");
    match names.len().saturating_sub(SHOWN) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}
