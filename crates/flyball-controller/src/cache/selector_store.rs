//! The pod selectors of all HPAs, to find HPAs that select the same pods.
//!
//! Source: pkg/controller/podautoscaler/hpa_selector_store.go, v1.37.2. Upstream has two stores;
//! here there is one, and the gate `HPAOptimizedSelectorStore` only decides whether a search stops
//! at its limit. Upstream returns the HPAs in random order, this in order of names.

use std::collections::{BTreeMap, BTreeSet};

use flyball_api::selector::Selector;
use flyball_hpa::kind::Kind;

use crate::cache::labelled::ByLabel;
use crate::key::ObjectKey;

/// When a search ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Search {
    /// At the given limit (gate on).
    Limited,
    /// After checking every selector (gate off).
    Complete,
}

/// The store. **Bound:** one selector per HPA that exists.
#[derive(Debug)]
pub struct SelectorStore {
    search: Search,
    namespaces: BTreeMap<String, Namespace>,
}

/// The name and kind of an HPA.
type Name = (String, Kind);

/// A single HPA need not be in the indices, which would take more memory than the HPA itself.
#[derive(Debug, Default)]
struct Namespace {
    selectors: BTreeMap<Name, Selector>,
    /// The HPAs whose selector requires a label, by the first such label.
    by_label: ByLabel<Name>,
    /// The other HPAs.
    others: BTreeSet<Name>,
}

impl Namespace {
    /// Sets the selector of an HPA.
    fn set(&mut self, hpa: &Name, selector: Selector) {
        if self.selectors.get(hpa) == Some(&selector) {
            return;
        }
        self.remove(hpa);
        self.selectors.insert(hpa.clone(), selector);
        let new = match self.selectors.len() {
            1 => return,
            2 => self.selectors.range::<Name, _>(..),
            _ => self.selectors.range(hpa..=hpa),
        };
        for (hpa, selector) in new {
            match selector.required_labels().next() {
                Some((label, value)) => self.by_label.insert(label, value, hpa.clone()),
                None => drop(self.others.insert(hpa.clone())),
            }
        }
    }

    fn remove(&mut self, hpa: &Name) {
        if let Some(old) = self.selectors.remove(hpa) {
            match old.required_labels().next() {
                Some((label, value)) => self.by_label.remove(label, value, hpa),
                None => drop(self.others.remove(hpa)),
            }
        }
    }

    /// The HPAs that may select a pod with these labels.
    fn candidates(&self, labels: &BTreeMap<String, String>) -> impl Iterator<Item = &Name> {
        let by_label = labels
            .iter()
            .filter_map(|(label, value)| self.by_label.get(label, value));
        let only = self
            .selectors
            .keys()
            .take(usize::from(self.selectors.len() == 1));
        by_label.flatten().chain(&self.others).chain(only)
    }
}

impl SelectorStore {
    /// An empty store.
    pub fn new(search: Search) -> Self {
        Self {
            search,
            namespaces: BTreeMap::new(),
        }
    }

    /// Adds an HPA; returns false if it was there already.
    pub fn put_if_absent(&mut self, hpa: &ObjectKey, selector: Selector) -> bool {
        let namespace = self.namespaces.entry(hpa.namespace.clone()).or_default();
        let hpa = (hpa.name.clone(), hpa.kind);
        let absent = !namespace.selectors.contains_key(&hpa);
        if absent {
            namespace.set(&hpa, selector);
        }
        absent
    }

    /// Changes the selector of an HPA; returns false if it is not there.
    pub fn put_if_present(&mut self, hpa: &ObjectKey, selector: Selector) -> bool {
        let name = (hpa.name.clone(), hpa.kind);
        let namespace = self.namespaces.get_mut(&hpa.namespace);
        let known = namespace.filter(|namespace| namespace.selectors.contains_key(&name));
        known
            .map(|namespace| namespace.set(&name, selector))
            .is_some()
    }

    /// Whether an HPA has this selector already, and is the only one in its namespace.
    pub(crate) fn is_alone_with(&self, hpa: &ObjectKey, selector: &Selector) -> bool {
        self.namespaces
            .get(&hpa.namespace)
            .is_some_and(|namespace| {
                let mut all = namespace.selectors.iter();
                all.all(|((name, kind), known)| {
                    (name, *kind, known) == (&hpa.name, hpa.kind, selector)
                })
            })
    }

    /// Removes an HPA.
    pub fn delete(&mut self, hpa: &ObjectKey) {
        if let Some(namespace) = self.namespaces.get_mut(&hpa.namespace) {
            namespace.remove(&(hpa.name.clone(), hpa.kind));
            if namespace.selectors.is_empty() {
                self.namespaces.remove(&hpa.namespace);
            }
        }
    }

    /// The HPAs of `namespace` whose selector matches one of these sets of labels, by name. If
    /// searches are limited and `limit` is above zero, at most that many.
    pub fn matching<L: AsRef<BTreeMap<String, String>>>(
        &self,
        namespace: &str,
        label_sets: &[L],
        limit: usize,
    ) -> Vec<ObjectKey> {
        let Some(of_namespace) = self.namespaces.get(namespace) else {
            return Vec::new();
        };

        let mut found = BTreeSet::new();
        for labels in label_sets {
            let candidates = of_namespace.candidates(labels.as_ref());
            found.extend(candidates.filter(|name| {
                let selector = of_namespace.selectors.get(name);
                selector.is_some_and(|selector| selector.matches(labels.as_ref()))
            }));
        }

        let limit = if self.search == Search::Limited && limit > 0 {
            limit
        } else {
            usize::MAX
        };
        let keys = found.into_iter().map(|(name, kind)| ObjectKey {
            kind: *kind,
            ..ObjectKey::new(namespace, name.clone())
        });
        keys.take(limit).collect()
    }

    /// Whether any HPA of `namespace` is in the store.
    pub fn has_namespace(&self, namespace: &str) -> bool {
        self.namespaces.contains_key(namespace)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

    fn selector(text: &str) -> Selector {
        Selector::parse(text).expect("a selector")
    }

    fn labels(value: &str) -> [Arc<BTreeMap<String, String>>; 1] {
        [Arc::new(BTreeMap::from([(
            "app".to_owned(),
            value.to_owned(),
        )]))]
    }

    fn three(search: Search) -> SelectorStore {
        let mut store = SelectorStore::new(search);
        for name in ["c", "a", "b"] {
            assert!(store.put_if_absent(&ObjectKey::new("ns", name), selector("app=web")));
        }
        store.put_if_absent(&ObjectKey::new("ns", "0"), Selector::nothing());
        store
    }

    #[test]
    fn a_search_stops_at_its_limit_in_order_of_names() {
        let found = three(Search::Limited).matching("ns", &labels("web"), 2);
        assert_eq!(
            found,
            [ObjectKey::new("ns", "a"), ObjectKey::new("ns", "b")]
        );
    }

    #[test]
    fn without_the_gate_a_search_has_no_limit() {
        assert_eq!(
            three(Search::Complete)
                .matching("ns", &labels("web"), 2)
                .len(),
            3
        );
        assert_eq!(
            three(Search::Limited)
                .matching("ns", &labels("web"), 0)
                .len(),
            3
        );
    }

    #[test]
    fn known_selectors_are_changed_and_not_replaced_by_an_addition() {
        let mut store = three(Search::Limited);
        let key = ObjectKey::new("ns", "a");
        assert!(!store.put_if_absent(&key, selector("app=other")));
        assert_eq!(store.matching("ns", &labels("other"), 0), []);
        assert!(store.put_if_present(&key, selector("app=other")));
        assert_eq!(store.matching("ns", &labels("other"), 0), [key]);
        assert!(!store.put_if_present(&ObjectKey::new("ns", "z"), selector("app=other")));
    }

    #[test]
    fn namespaces_do_not_mix_and_end_with_their_last_hpa() {
        let mut store = SelectorStore::new(Search::Limited);
        let key = ObjectKey::new("one", "a");
        store.put_if_absent(&key, selector("app=web"));
        assert_eq!(store.matching("two", &labels("web"), 0), []);
        assert!(store.has_namespace("one"));
        store.delete(&key);
        assert!(!store.has_namespace("one"));
    }

    #[test]
    fn no_pods_match_nothing() {
        let none: [Arc<BTreeMap<String, String>>; 0] = [];
        assert_eq!(three(Search::Limited).matching("ns", &none, 2), []);
    }
}
