//! Finds objects by selector without looking at each of them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use flyball_api::selector::{Labels, Selector};

/// So many groups are compared with a selector one by one. Most namespaces have no more, and an
/// index would take more memory than their pods.
const UNINDEXED_MAX: usize = 8;

/// Keys by one of their labels.
#[derive(Clone, Debug)]
pub(crate) struct ByLabel<K> {
    keys: BTreeMap<String, BTreeMap<String, BTreeSet<K>>>,
}

impl<K> Default for ByLabel<K> {
    fn default() -> Self {
        let keys = BTreeMap::new();
        Self { keys }
    }
}

impl<K: Ord> ByLabel<K> {
    pub(crate) fn insert(&mut self, label: &str, value: &str, key: K) {
        let values = self.keys.entry(label.to_owned()).or_default();
        values.entry(value.to_owned()).or_default().insert(key);
    }

    pub(crate) fn remove(&mut self, label: &str, value: &str, key: &K) {
        let Some(values) = self.keys.get_mut(label) else {
            return;
        };
        if let Some(keys) = values.get_mut(value) {
            keys.remove(key);
            if keys.is_empty() {
                values.remove(value);
            }
        }
        if values.is_empty() {
            self.keys.remove(label);
        }
    }

    pub(crate) fn get(&self, label: &str, value: &str) -> Option<&BTreeSet<K>> {
        self.keys.get(label)?.get(value)
    }
}

impl ByLabel<Arc<Labels>> {
    fn insert_all(&mut self, labels: &Arc<Labels>) {
        for (label, value) in &**labels {
            self.insert(label, value, labels.clone());
        }
    }
}

/// Objects by their labels and name. Those with equal labels, such as the pods of a ReplicaSet, are
/// one group and share the labels, so a selector is compared once for all of them.
#[derive(Clone, Debug)]
pub(crate) struct Labelled<T> {
    groups: BTreeMap<Arc<Labels>, BTreeMap<Arc<str>, T>>,
    /// `None` until there have been [`UNINDEXED_MAX`] groups.
    by_label: Option<ByLabel<Arc<Labels>>>,
}

impl<T> Default for Labelled<T> {
    fn default() -> Self {
        Self {
            groups: BTreeMap::new(),
            by_label: None,
        }
    }
}

impl<T> Labelled<T> {
    /// Adds or replaces an object.
    pub(crate) fn insert(&mut self, labels: &Arc<Labels>, name: Arc<str>, object: T) {
        self.group_mut(labels).insert(name, object);
    }

    /// The objects with these labels, by name, to add some.
    pub(crate) fn group_mut(&mut self, labels: &Arc<Labels>) -> &mut BTreeMap<Arc<str>, T> {
        if self.by_label.is_none() && self.groups.len() >= UNINDEXED_MAX {
            let by_label = self.by_label.insert(ByLabel::default());
            self.groups
                .keys()
                .for_each(|known| by_label.insert_all(known));
        }
        self.groups.entry(labels.clone()).or_insert_with(|| {
            if let Some(by_label) = &mut self.by_label {
                by_label.insert_all(labels);
            }
            BTreeMap::new()
        })
    }

    /// Removes an object.
    pub(crate) fn remove(&mut self, labels: &Arc<Labels>, name: &str) {
        let Some(group) = self.groups.get_mut(labels) else {
            return;
        };
        group.remove(name);
        if group.is_empty() {
            self.groups.remove(labels);
            if let Some(by_label) = &mut self.by_label {
                for (label, value) in &**labels {
                    by_label.remove(label, value, labels);
                }
            }
        }
    }

    /// The objects with these labels, by name.
    pub(crate) fn group(&self, labels: &Arc<Labels>) -> Option<&BTreeMap<Arc<str>, T>> {
        self.groups.get(labels)
    }

    /// All objects, by labels and name.
    pub(crate) fn groups(
        &self,
    ) -> impl ExactSizeIterator<Item = (&Arc<Labels>, &BTreeMap<Arc<str>, T>)> {
        self.groups.iter()
    }

    /// The different sets of labels that `selector` matches.
    pub(crate) fn label_sets<'a>(
        &'a self,
        selector: &'a Selector,
    ) -> impl Iterator<Item = &'a Arc<Labels>> {
        let candidates = self.by_label.as_ref().and_then(|by_label| {
            selector
                .required_labels()
                .map(|(label, value)| by_label.get(label, value))
                .min_by_key(|found| found.map_or(0, BTreeSet::len))
        });
        let all = candidates.is_none().then(|| self.groups.keys());
        let candidates = candidates.into_iter().flatten().flatten();
        candidates
            .chain(all.into_iter().flatten())
            .filter(|labels| selector.matches(labels))
    }

    /// The objects that `selector` matches, by name.
    pub(crate) fn select<'a>(&'a self, selector: &'a Selector) -> Vec<(&'a Arc<str>, &'a T)> {
        let mut groups = 0;
        let sets = self.label_sets(selector).inspect(|_| groups += 1);
        let found = sets.filter_map(|labels| self.groups.get(labels));
        let mut found: Vec<_> = found.flatten().collect();
        if groups > 1 {
            found.sort_unstable_by_key(|(name, _)| *name);
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn labels(text: &str) -> Arc<Labels> {
        let pairs = text.split(',').filter_map(|pair| pair.split_once('='));
        Arc::new(pairs.map(|(k, v)| (k.to_owned(), v.to_owned())).collect())
    }

    fn names(objects: &Labelled<()>, selector: &str) -> Vec<String> {
        let selector = Selector::parse(selector).expect("a selector");
        let found = objects.select(&selector);
        found.iter().map(|(name, ())| name.to_string()).collect()
    }

    fn objects() -> Labelled<()> {
        let mut objects = Labelled::default();
        for (name, of) in [
            ("web-2", "app=web"),
            ("db-1", "app=db"),
            ("web-1", "app=web"),
            ("web-0", "app=web,track=canary"),
            ("bare", ""),
        ] {
            objects.insert(&labels(of), name.into(), ());
        }
        objects
    }

    /// The same objects, after there were so many others that they have an index.
    fn indexed() -> Labelled<()> {
        let mut objects = objects();
        let others = (0..UNINDEXED_MAX).map(|number| labels(&format!("app=job-{number}")));
        for other in others.clone() {
            objects.insert(&other, "job".into(), ());
        }
        for other in others {
            assert_eq!(names(&objects, &format!("app={}", other["app"])), ["job"]);
            objects.remove(&other, "job");
        }
        objects
    }

    #[test]
    fn every_kind_of_selector_finds_its_objects_by_name() {
        let objects = objects();
        let indexed = indexed();
        let all = ["bare", "db-1", "web-0", "web-1", "web-2"];
        for (selector, wanted) in [
            ("app=web", &["web-0", "web-1", "web-2"][..]),
            ("app=web,track=canary", &["web-0"]),
            ("app=web,!track", &["web-1", "web-2"]),
            ("app in (db)", &["db-1"]),
            ("app in (db,web),!track", &["db-1", "web-1", "web-2"]),
            ("app!=web", &["bare", "db-1"]),
            ("app=other", &[]),
            ("", &all),
        ] {
            assert_eq!(names(&objects, selector), wanted, "{selector}");
            assert_eq!(names(&indexed, selector), wanted, "{selector}");
        }
        assert_eq!(objects.select(&Selector::nothing()), []);
    }

    #[test]
    fn nothing_remains_of_removed_objects() {
        let mut objects = indexed();
        objects.remove(&labels("app=web"), "web-2");
        objects.remove(&labels("app=web"), "unknown");
        assert_eq!(names(&objects, "app=web"), ["web-0", "web-1"]);
        for (name, of) in [
            ("web-1", "app=web"),
            ("web-0", "app=web,track=canary"),
            ("db-1", "app=db"),
            ("bare", ""),
        ] {
            objects.remove(&labels(of), name);
        }
        assert!(objects.groups.is_empty() && objects.by_label.unwrap().keys.is_empty());
    }
}
