//! Finds the targets that select a pod. To try each selector on each pod would take quadratic time in a large namespace.

use std::collections::BTreeMap;

use flyball_api::selector::{Labels, Selector};

/// The selectors of one namespace with their owners, each under one label that it requires.
pub(super) struct SelectorIndex<'a, T> {
    /// By label and value.
    by_label: BTreeMap<&'a str, BTreeMap<&'a str, Selectors<'a, T>>>,
    /// Those that require no particular value.
    others: Selectors<'a, T>,
}

type Selectors<'a, T> = Vec<(&'a Selector, T)>;

impl<'a, T: Copy> SelectorIndex<'a, T> {
    pub(super) const fn new() -> Self {
        Self {
            by_label: BTreeMap::new(),
            others: Vec::new(),
        }
    }

    pub(super) fn insert(&mut self, owner: T, selector: &'a Selector) {
        let rarest = selector
            .required_labels()
            .min_by_key(|(label, value)| self.under(label, value).map(Vec::len));

        let selectors = match rarest {
            Some((label, value)) => self
                .by_label
                .entry(label)
                .or_default()
                .entry(value)
                .or_default(),
            None => &mut self.others,
        };
        selectors.push((selector, owner));
    }

    /// The owners of the selectors that match these labels.
    pub(super) fn matching(&self, labels: &Labels) -> Vec<T> {
        let matching = self
            .candidates(labels)
            .filter(|(selector, _)| selector.matches(labels));
        matching.map(|(_, owner)| *owner).collect()
    }

    fn candidates(&self, labels: &Labels) -> impl Iterator<Item = &(&'a Selector, T)> {
        let indexed = labels
            .iter()
            .filter_map(|(label, value)| self.under(label, value));
        indexed.flatten().chain(&self.others)
    }

    fn under(&self, label: &str, value: &str) -> Option<&Selectors<'a, T>> {
        self.by_label.get(label)?.get(value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shared_label_does_not_make_each_target_a_candidate() {
        let own = (0..100).map(|number| format!("app=shop,part={number}"));
        let texts = own.chain(["part in (7,8)".to_owned()]);
        let selectors: Vec<_> = texts.map(|text| Selector::parse(&text).unwrap()).collect();

        let mut index = SelectorIndex::new();
        for (number, selector) in selectors.iter().enumerate() {
            index.insert(number, selector);
        }

        let labels = Labels::from([("app".into(), "shop".into()), ("part".into(), "7".into())]);
        assert_eq!(index.candidates(&labels).count(), 3);
        assert_eq!(index.matching(&labels), [7, 100]);
    }
}
