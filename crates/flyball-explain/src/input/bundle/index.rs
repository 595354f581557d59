//! Finds the objects of a bundle without looking at all others, so that the time for all autoscalers grows with their number.
//!
//! The index has only positions in the lists of each kind. They are returned in ascending order.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::json::items;
use flyball_api::selector::Selector;
use flyball_manifest::target::SimilarNames;
use serde_json::Value;

use super::{Bundle, KIND, key, text};

/// The name under which the index has the items of all PodMetricsLists, as if they were a kind.
const LISTED_USAGE: &str = "PodMetricsList.items";

/// What an object is found by.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum By {
    /// Nothing but its namespace.
    Namespace,
    /// Its name.
    Name(String),
    /// The name of the object that an event or a VerticalPodAutoscaler is about.
    Subject(String),
    /// A label as `name=value`.
    Label(String),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Index {
    /// By kind and namespace, which is empty if it isn't written.
    positions: BTreeMap<(String, String), BTreeMap<By, Vec<usize>>>,
    /// The first autoscaler with each `namespace/name` and with each name.
    autoscalers: BTreeMap<String, usize>,
    /// The kinds in lower case and the names of all objects but pods and events.
    names: BTreeSet<(String, String)>,
    /// For each position of [`LISTED_USAGE`], that of its list and its own in that list.
    listed_usage: Vec<(usize, usize)>,
}

impl Bundle {
    pub(super) fn index(&self) -> &Index {
        self.index.get_or_init(|| Index::new(&self.kinds))
    }

    /// Objects of a kind in a namespace, or without one.
    pub(super) fn find<'b>(
        &'b self,
        kind: &str,
        namespace: &str,
        by: &By,
    ) -> impl Iterator<Item = &'b Value> + use<'b> {
        let all = self.of(kind);
        let positions = self.index().find(kind, namespace, by);
        positions.into_iter().map(|position| &all[position])
    }

    /// The PodMetrics that a selector may select: those that are objects of their own, and the items of the lists that are `wanted`.
    pub(super) fn usage(
        &self,
        namespace: &str,
        selector: Option<&Selector>,
        is_wanted: impl Fn(&Value) -> bool,
    ) -> Vec<&Value> {
        let index = self.index();
        let of = |kind| index.candidates(kind, namespace, selector).into_iter();

        let loose = of("PodMetrics").map(|position| &self.of("PodMetrics")[position]);
        let listed = of(LISTED_USAGE).filter_map(|position| {
            let (list, item) = index.listed_usage[position];
            let list = &self.of("PodMetricsList")[list];
            is_wanted(list).then(|| &list["items"][item])
        });
        loose.chain(listed).collect()
    }

    /// The events of a namespace that are about an object with this name.
    pub(crate) fn events_about<'b>(
        &'b self,
        namespace: &str,
        name: &str,
    ) -> impl Iterator<Item = &'b Value> + use<'b> {
        self.find("Event", namespace, &By::Subject(name.to_owned()))
    }

    /// The objects of a kind, in any case, in a namespace or without one. With a name, only those that have it.
    pub(crate) fn in_namespace(
        &self,
        kind: &str,
        namespace: &str,
        name: Option<&str>,
    ) -> Vec<&Value> {
        let by = name.map_or(By::Namespace, |name| By::Name(name.to_owned()));
        let kinds = self
            .kinds
            .keys()
            .filter(|own| own.eq_ignore_ascii_case(kind));
        kinds
            .flat_map(|kind| self.find(kind, namespace, &by))
            .collect()
    }

    /// The names of the objects of a kind, in a namespace or without one, that a reference to `name` may mean.
    pub(crate) fn similar_names(&self, kind: &str, namespace: &str, name: &str) -> Vec<&str> {
        let names = self.names.get_or_init(|| {
            let of_kind = |objects: &[Value]| {
                let mut names = BTreeMap::<_, Vec<_>>::new();
                for object in objects {
                    names
                        .entry(text(object, "/metadata/namespace"))
                        .or_default()
                        .push(text(object, "/metadata/name"));
                }
                names
                    .into_iter()
                    .map(|(namespace, names)| (namespace.to_owned(), SimilarNames::new(names)))
                    .collect()
            };

            let kinds = self.kinds.iter().filter(|(kind, _)| is_workload_kind(kind));
            kinds
                .map(|(kind, objects)| (kind.to_lowercase(), of_kind(objects)))
                .collect()
        });

        let of_kind = names.get(&kind.to_lowercase());
        let namespaces = BTreeSet::from([namespace, ""]).into_iter();
        let lists = namespaces.filter_map(|namespace| of_kind?.get(namespace));
        lists.flat_map(|names| names.meant_by(name)).collect()
    }
}

fn is_workload_kind(kind: &str) -> bool {
    !["Pod", "Event", KIND].contains(&kind)
}

impl Index {
    pub(super) fn new(kinds: &BTreeMap<String, Vec<Value>>) -> Self {
        let mut index = Self::default();
        for (kind, objects) in kinds {
            for (position, object) in objects.iter().enumerate() {
                index.add(kind, object, position);

                if kind == "PodMetricsList" {
                    for (number, item) in items(&object["items"]).enumerate() {
                        index.add(LISTED_USAGE, item, index.listed_usage.len());
                        index.listed_usage.push((position, number));
                    }
                }

                if is_workload_kind(kind) {
                    index.names.insert((
                        kind.to_lowercase(),
                        text(object, "/metadata/name").to_owned(),
                    ));
                }

                if kind == KIND {
                    for name in [key(object), text(object, "/metadata/name").to_owned()] {
                        index.autoscalers.entry(name).or_insert(position);
                    }
                }
            }
        }
        index
    }

    fn add(&mut self, kind: &str, object: &Value, position: usize) {
        let namespace = text(object, "/metadata/namespace");
        let of_kind = self
            .positions
            .entry((kind.to_owned(), namespace.to_owned()))
            .or_default();
        for by in keys(kind, object) {
            of_kind.entry(by).or_default().push(position);
        }
    }

    pub(super) fn autoscaler(&self, wanted: &str) -> Option<usize> {
        self.autoscalers.get(wanted).copied()
    }

    /// Whether any namespace has such an object.
    pub(super) fn has(&self, kind: &str, name: &str) -> bool {
        self.names.contains(&(kind.to_lowercase(), name.to_owned()))
    }

    /// The objects in this namespace, and those that name none.
    pub(super) fn find(&self, kind: &str, namespace: &str, by: &By) -> Vec<usize> {
        let mut found = self.lists(kind, namespace, by).concat();
        found.sort_unstable();
        found.dedup();
        found
    }

    /// The pods that a selector may select.
    pub(super) fn pods(&self, namespace: &str, selector: &Selector) -> Vec<usize> {
        self.candidates("Pod", namespace, Some(selector))
    }

    /// The objects with the rarest of the labels that a selector requires.
    fn candidates(&self, kind: &str, namespace: &str, selector: Option<&Selector>) -> Vec<usize> {
        let text = selector.map_or_default(Selector::to_string);
        let required = text
            .split(',')
            .filter(|one| one.contains('=') && !one.contains('!'));
        let labels = required.map(|one| By::Label(one.replace("==", "=")));
        let count = |by: &By| {
            self.lists(kind, namespace, by)
                .map(<[usize]>::len)
                .iter()
                .sum::<usize>()
        };
        let rarest = labels.min_by_key(count);
        self.find(kind, namespace, &rarest.unwrap_or(By::Namespace))
    }

    fn lists(&self, kind: &str, namespace: &str, by: &By) -> [&[usize]; 2] {
        [namespace, ""].map(|namespace| {
            let of_kind = self.positions.get(&(kind.to_owned(), namespace.to_owned()));
            of_kind
                .and_then(|all| all.get(by))
                .map_or(&[][..], Vec::as_slice)
        })
    }
}

fn keys(kind: &str, object: &Value) -> Vec<By> {
    let mut keys = vec![
        By::Namespace,
        By::Name(text(object, "/metadata/name").to_owned()),
    ];
    match kind {
        "Event" => keys.push(By::Subject(text(object, "/involvedObject/name").to_owned())),
        "VerticalPodAutoscaler" => {
            keys.push(By::Subject(text(object, "/spec/targetRef/name").to_owned()));
        }
        "Pod" | "PodMetrics" | LISTED_USAGE => {
            let labels = object["metadata"]["labels"]
                .as_object()
                .into_iter()
                .flatten();
            let labels =
                labels.filter_map(|(name, value)| Some(format!("{name}={}", value.as_str()?)));
            keys.extend(labels.map(By::Label));
        }
        _ => {}
    }
    keys
}
