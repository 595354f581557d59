//! Which object a reference means if several have its name, or if a namespace is left out.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use flyball_api::target::{self, Reference};

use super::{Entry, or_default};

/// The target of an autoscaler. Numbers are positions among the objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Workload {
    /// The object that is scaled.
    pub object: usize,
    /// The object with the pod template: another one if a Rollout has a `workloadRef`.
    pub template: usize,
    /// Whether the controller would find it.
    pub matched: Match,
}

/// How well a reference fits an object with its name. Each command decides what to say about one that is nearly right.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Match {
    /// The controller finds the object.
    Exact,
    /// The reference names another API group.
    WrongGroup,
    /// The kind is spelled in a way that the controller does not know, such as `DEPLOYMENT`.
    WrongCase,
}

/// The kind in lower case, and the name.
type Key<'o> = (String, &'o str);

/// All objects, as references find them.
pub(super) struct Workloads<'w, 'o> {
    objects: &'w [Entry<'o>],
    /// Positions by namespace, which is empty if it is not written.
    positions: BTreeMap<Key<'o>, BTreeMap<&'o str, Vec<usize>>>,
    /// The namespaces of the autoscalers of each target.
    claimed: BTreeSet<(Key<'o>, &'o str)>,
    chosen: BTreeSet<usize>,
    /// For each candidate, the first object that was chosen among it and others.
    candidates: BTreeMap<usize, usize>,
}

impl<'w, 'o> Workloads<'w, 'o> {
    pub(super) fn new(objects: &'w [Entry<'o>], scalers: &[usize]) -> Self {
        let mut positions = BTreeMap::<_, BTreeMap<_, Vec<_>>>::new();
        for (index, one) in objects
            .iter()
            .enumerate()
            .filter(|(_, one)| one.kind != "Pod" && !one.is_scaler())
        {
            let namesakes = positions
                .entry((one.kind.to_lowercase(), one.name()))
                .or_default();
            namesakes.entry(one.namespace).or_default().push(index);
        }
        let claims = scalers.iter().map(|index| &objects[*index]);
        Self {
            objects,
            positions,
            claimed: claims
                .map(|one| (key(one.target()), one.namespace))
                .collect(),
            chosen: BTreeSet::new(),
            candidates: BTreeMap::new(),
        }
    }

    /// The target of the autoscaler at this position.
    pub(super) fn target(&mut self, scaler: usize, namespace: &'o str) -> Option<Workload> {
        let from = self.objects[scaler];
        let object = self.choose(from.target(), from.file, namespace)?;
        let found = self.objects[object];
        let namespace = if namespace.is_empty() {
            found.namespace
        } else {
            namespace
        };
        let reference = Reference::read(&found.value["spec"]["workloadRef"]);
        Some(Workload {
            object,
            template: self
                .choose(reference, found.file, namespace)
                .unwrap_or(object),
            matched: matched(from.target(), &found),
        })
    }

    /// The manifests that no reference means, each with the namesake that was chosen in its place.
    pub(super) fn copies(&self) -> impl Iterator<Item = (usize, usize)> {
        let all = self.candidates.iter().map(|(copy, used)| (*copy, *used));
        all.filter(|(copy, _)| !self.chosen.contains(copy) && !self.objects[*copy].is_stored())
    }

    /// The object that fits best, of those that can be in this namespace.
    fn choose(
        &mut self,
        reference: Reference<'o>,
        file: &str,
        namespace: &'o str,
    ) -> Option<usize> {
        let key = key(reference);
        let namesakes = self
            .positions
            .get(&key)
            .filter(|_| !reference.name.is_empty())?;
        let candidates: Vec<usize> = match namespace {
            "" => namesakes.values().flatten().copied().collect(),
            _ => [namespace, ""]
                .iter()
                .filter_map(|name| namesakes.get(name))
                .flatten()
                .copied()
                .collect(),
        };

        let best = candidates.iter().copied().min_by_key(|index| {
            let one = &self.objects[*index];
            let is_elsewhere = one.namespace_or_default() != or_default(namespace);
            // Another autoscaler names the very namespace of this object.
            let is_taken = is_elsewhere && self.claimed.contains(&(key.clone(), one.namespace));
            let nearness = Reverse(shared_steps(one.file, file));
            (
                matched(reference, one),
                is_taken,
                !one.is_rendered,
                nearness,
                is_elsewhere,
                *index,
            )
        })?;

        self.chosen.insert(best);
        for index in candidates {
            self.candidates.entry(index).or_insert(best);
        }
        Some(best)
    }
}

fn key(reference: Reference<'_>) -> Key<'_> {
    (reference.kind.to_lowercase(), reference.name)
}

fn matched(reference: Reference<'_>, object: &Entry<'_>) -> Match {
    // A Deployment of the removed group is read as one of `apps`.
    let group = match target::group(object.api_version) {
        "extensions" => "apps",
        group => target::serving_group(group, object.kind),
    };
    if !target::is_kind(reference.kind, object.kind) {
        Match::WrongCase
    } else if reference.group() == group {
        Match::Exact
    } else {
        Match::WrongGroup
    }
}

/// How many folders and names two paths have in common at their beginning.
fn shared_steps(one: &str, other: &str) -> usize {
    let steps = Path::new(one).iter().zip(Path::new(other));
    steps.take_while(|(one, other)| one == other).count()
}
