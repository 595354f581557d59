//! One reading of a cluster: the order of its requests, and the objects that each autoscaler gets from them.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::{keda, object};
use flyball_core::time::Instant;
use flyball_explain::print::scope::Scope;
use futures::future::join_all;
use rayon::prelude::*;
use serde_json::Value;

use super::failure::Failure;
use super::kind::{EVENTS, NODE_SCALE_UPS, QUOTAS, REFUSALS, SOURCES, VERTICALS};
use super::metric_servers::MetricServers;
use super::metrics::Metrics;
use super::metrics::usage::Usage;
use super::pods::{Pods, TargetPods};
use super::related::Related;
use super::requests::Requests;
use super::scaled_objects::{Owner, ScaledObjects};
use super::targets::{self, Reference, Targets};
use super::{revisions, sources};

/// **Bound:** the scales of custom resources that are only read to see whether they select the same pods.
const OTHER_SCALES_MAX: usize = 50;

/// Everything that decides some autoscalers.
pub struct Collected {
    /// The wanted ones, and then those that may select the same pods. One can appear twice.
    autoscalers: Vec<Value>,
    /// The positions of the autoscalers of each target.
    by_target: BTreeMap<Reference, Vec<usize>>,
    /// For each wanted autoscaler.
    owners: Vec<Owner>,
    scaled_objects: ScaledObjects,
    events: Vec<Related>,
    verticals: Related,
    /// MetricSources by namespace.
    sources: BTreeMap<String, Vec<Value>>,
    workloads: Workloads,
    controller_flags: Option<Value>,
}

/// The targets, and what can only be read after them.
struct Workloads {
    targets: Targets,
    pods: Pods,
    metrics: Metrics,
    servers: MetricServers,
    quotas: Related,
    refusals: Related,
    /// Those to which a failing rollout could go back.
    replica_sets: BTreeMap<Reference, Vec<Value>>,
    node_scale_ups: Vec<Related>,
}

impl Collected {
    pub(super) async fn read(
        requests: &Requests<'_>,
        mut autoscalers: Vec<Value>,
        others: Vec<Value>,
        scaled_objects: ScaledObjects,
    ) -> Self {
        let wanted: Vec<_> = autoscalers.iter().collect();
        let with_sources: Vec<_> = autoscalers
            .iter()
            .filter(|one| sources::may_use(one))
            .collect();

        let (mut workloads, events, verticals, sources, owners, controller_flags) = futures::join!(
            Box::pin(Workloads::read(requests, &wanted, &others)),
            join_all(
                EVENTS
                    .iter()
                    .map(|kind| Related::read(requests, kind, &wanted))
            ),
            Related::read(requests, &VERTICALS, &wanted),
            Related::read(requests, &SOURCES, &with_sources),
            join_all(wanted.iter().map(|one| Owner::read(requests, one))),
            Box::pin(requests.reader.controller_flags()),
        );

        let rollouts = workloads.pods.by_target.iter().map(async |(target, pods)| {
            (
                target,
                revisions::of_rollout(requests, target, pods, &events).await,
            )
        });
        for (target, sets) in join_all(rollouts).await {
            workloads
                .replica_sets
                .entry(target.clone())
                .or_default()
                .extend(sets);
        }

        let namespaces: BTreeSet<_> = with_sources.into_iter().map(object::namespace).collect();
        let sources = namespaces
            .into_iter()
            .map(|name| (name.to_owned(), sources.of_namespace(name)))
            .collect();

        autoscalers.extend(others);
        let mut by_target = BTreeMap::<_, Vec<_>>::new();
        let mut seen = BTreeSet::new();
        for (position, autoscaler) in autoscalers.iter().enumerate() {
            if seen.insert(identity(autoscaler)) {
                by_target
                    .entry(Reference::of(autoscaler))
                    .or_default()
                    .push(position);
            }
        }

        Self {
            autoscalers,
            by_target,
            owners,
            scaled_objects,
            events,
            verticals,
            sources,
            workloads,
            controller_flags,
        }
    }

    /// When the pods had been read and the metrics were requested. Ages count from then, so that no wait adds to them.
    pub const fn read_at(&self) -> Instant {
        self.workloads.metrics.asked_at
    }

    /// For each wanted autoscaler, everything that decides it, beginning with itself.
    pub fn each(&self) -> impl Iterator<Item = Vec<Value>> {
        (0..self.owners.len()).map(|position| self.objects(position))
    }

    /// Reduces those of [`Self::each`] on all cores.
    pub fn map<T: Send>(&self, reduce: impl Fn(Vec<Value>) -> T + Sync) -> Vec<T> {
        let positions = (0..self.owners.len()).into_par_iter();
        positions
            .map(|position| reduce(self.objects(position)))
            .collect()
    }

    /// The ScaledObjects of an overview that have no HPA. KEDA deletes it during a pause.
    pub fn without_hpa(&self) -> Vec<Value> {
        self.scaled_objects.without_hpa(&self.autoscalers)
    }

    /// Where an overview has looked, and whether it lacks the ScaledObjects.
    pub fn scope(&self) -> Scope {
        self.scaled_objects.scope.clone()
    }

    pub(crate) fn autoscalers(&self) -> &[Value] {
        &self.autoscalers
    }

    pub(crate) fn scaled_objects(&self) -> impl Iterator<Item = Value> {
        self.scaled_objects.all().map(|one| one.value())
    }

    pub(crate) fn sources(&self) -> impl Iterator<Item = &Value> {
        self.sources.values().flatten()
    }

    /// The usage of all pods, if it was listed.
    pub(crate) const fn usage(&self) -> Option<&Result<Usage, Failure>> {
        self.workloads.metrics.usage.as_ref()
    }

    /// All other answers of the metrics APIs.
    pub(crate) fn answers(&self) -> impl Iterator<Item = &Value> {
        self.workloads.metrics.answers()
    }

    fn objects(&self, position: usize) -> Vec<Value> {
        let Workloads {
            targets,
            pods,
            metrics,
            servers,
            quotas,
            refusals,
            replica_sets,
            ..
        } = &self.workloads;
        let autoscaler = &self.autoscalers[position];
        let reference = Reference::of(autoscaler);
        let namespace = &reference.namespace;
        let pods = pods.by_target.get(&reference);

        let mut objects = vec![autoscaler.clone()];
        objects.extend(self.controller_flags.clone());
        objects.extend(self.verticals.mark(namespace));
        objects.extend(self.verticals.about(namespace, &reference.name));
        objects.extend(self.events(autoscaler, &reference, pods));
        objects.extend(self.owners[position].object());
        if let Some(all) = self.sources.get(namespace) {
            objects.extend(sources::named_by(all, autoscaler).into_iter().cloned());
        }

        if let Some(target) = targets.get(&reference) {
            objects.extend(target.objects());
            if target.is_at_zero
                && let Some(primary) = targets.get(&reference.primary())
            {
                objects.extend(primary.objects());
            }
            if target.lacks_pods {
                objects.extend(refusals.about(namespace, &reference.name));
            }
            objects.extend(quotas.mark(namespace));
            objects.extend(quotas.of_namespace(namespace));
        }

        if let Some(pods) = pods {
            let has_scaled_object = objects.iter().any(|one| one["kind"] == "ScaledObject");
            let answers = metrics.objects(position, namespace, pods);
            let servers = servers.objects(&answers, has_scaled_object);

            objects.extend(self.neighbours(autoscaler, &reference, pods));
            objects.extend(pods.object());
            objects.extend(replica_sets.get(&reference).into_iter().flatten().cloned());
            objects.extend(answers);
            objects.extend(servers);
        }
        objects
    }

    /// The events about an autoscaler, its ScaledObject, its target and its pods.
    fn events(
        &self,
        autoscaler: &Value,
        target: &Reference,
        pods: Option<&TargetPods>,
    ) -> Vec<Value> {
        let namespace = &target.namespace;
        let mut names = BTreeSet::from([object::name(autoscaler), &target.name]);
        names.extend(keda::owner_of_object(autoscaler));
        names.extend(pods.into_iter().flat_map(TargetPods::names));

        let mut found =
            Vec::from_iter(self.events.iter().find_map(|events| events.mark(namespace)));
        for name in names {
            found.extend(
                self.events
                    .iter()
                    .chain(&self.workloads.node_scale_ups)
                    .flat_map(|events| events.about(namespace, name)),
            );
        }
        found
    }

    /// The other autoscalers that select one of the pods, with their targets.
    fn neighbours(&self, autoscaler: &Value, own: &Reference, pods: &TargetPods) -> Vec<Value> {
        let mut found = Vec::new();

        for reference in &pods.claimants {
            let all = self.by_target[reference]
                .iter()
                .map(|position| &self.autoscalers[*position]);
            found.extend(
                all.filter(|other| identity(other) != identity(autoscaler))
                    .cloned(),
            );

            if reference != own {
                found.extend(self.workloads.targets[reference].objects());
            }
        }
        found
    }
}

impl Workloads {
    async fn read(requests: &Requests<'_>, wanted: &[&Value], others: &[Value]) -> Self {
        let own: BTreeSet<_> = wanted.iter().map(|one| Reference::of(one)).collect();
        let targets = targets::read(requests, with_neighbours(own.clone(), others)).await;

        let pods_and_metrics = async {
            let pods = Pods::read(requests, &targets, &own).await;
            let lists_usage = pods.are_all_listed || requests.reader.lists_all_usage;
            let metrics = Metrics::read(
                requests.cluster(),
                wanted,
                &pods,
                lists_usage.then_some(requests.scope),
            );

            let mut lacking_nodes = wanted.to_vec();
            lacking_nodes.retain(|one| {
                let own = pods.by_target.get(&Reference::of(one));
                own.is_some_and(TargetPods::lack_a_node)
            });
            let events = NODE_SCALE_UPS
                .iter()
                .map(|kind| Related::read(requests, kind, &lacking_nodes));

            let (metrics, node_scale_ups, replica_sets) =
                futures::join!(metrics, join_all(events), revisions::read(requests, &pods));
            (pods, metrics, node_scale_ups, replica_sets)
        };

        let mut lacking_pods = wanted.to_vec();
        lacking_pods.retain(|one| {
            targets
                .get(&Reference::of(one))
                .is_some_and(|target| target.lacks_pods)
        });
        let ((pods, metrics, node_scale_ups, replica_sets), quotas, refusals) = futures::join!(
            pods_and_metrics,
            Related::read(requests, &QUOTAS, wanted),
            Related::read(requests, &REFUSALS, &lacking_pods),
        );

        let servers = MetricServers::read(requests, &metrics).await;
        Self {
            targets,
            pods,
            metrics,
            servers,
            quotas,
            refusals,
            replica_sets,
            node_scale_ups,
        }
    }
}

/// Adds the targets of the other autoscalers in the same namespaces.
fn with_neighbours(mut references: BTreeSet<Reference>, others: &[Value]) -> BTreeSet<Reference> {
    let namespaces: BTreeSet<_> = references.iter().map(|one| one.namespace.clone()).collect();
    let mut scales = 0;

    for other in others
        .iter()
        .filter(|other| namespaces.contains(object::namespace(other)))
    {
        let reference = Reference::of(other);
        let mut conditions = other["status"]["conditions"]
            .as_array()
            .into_iter()
            .flatten();
        let shares_pods = conditions.any(|one| one["reason"] == "AmbiguousSelector");

        if reference.plain_kind().is_some() || shares_pods {
            references.insert(reference);
        } else if scales < OTHER_SCALES_MAX {
            scales += 1;
            references.insert(reference);
        }
    }
    references
}

/// A twin can have the name of an HPA.
fn identity(autoscaler: &Value) -> [&str; 3] {
    let version = autoscaler["apiVersion"].as_str().unwrap_or_default();
    [
        version,
        object::namespace(autoscaler),
        object::name(autoscaler),
    ]
}
