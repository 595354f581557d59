//! Finds the targets that may select a pod. To try each selector on each pod would take quadratic time in a large namespace.

use std::collections::BTreeMap;

use flyball_api::selector::Selector;
use serde_json::{Map, Value};

/// References to targets, each under one label that its selector requires.
#[derive(Default)]
pub(super) struct SelectorIndex {
    /// By `label=value`.
    by_label: BTreeMap<String, Vec<String>>,
    /// Those whose selectors require no particular value.
    others: Vec<String>,
}

impl SelectorIndex {
    pub(super) fn insert(&mut self, reference: &str, selector: &Selector) {
        let labels = selector
            .required_labels()
            .map(|(label, value)| format!("{label}={value}"));
        let rarest = labels.min_by_key(|label| self.by_label.get(label).map(Vec::len));

        let references = match rarest {
            Some(label) => self.by_label.entry(label).or_default(),
            None => &mut self.others,
        };
        references.push(reference.to_owned());
    }

    /// All targets that select these labels, and some that don't.
    pub(super) fn candidates(&self, labels: &Map<String, Value>) -> impl Iterator<Item = &String> {
        let indexed = labels.iter().filter_map(|(label, value)| {
            self.by_label.get(&format!("{label}={}", value.as_str()?))
        });
        indexed.flatten().chain(&self.others)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_shared_label_does_not_make_each_target_a_candidate() {
        let mut index = SelectorIndex::default();
        let own = (0..100).map(|number| format!("app=shop,part={number}"));
        for text in own.chain(["part in (7,8)".to_owned()]) {
            index.insert(&text, &Selector::parse(&text).unwrap());
        }

        let labels = json!({"app": "shop", "part": "7"});
        let found: Vec<_> = index.candidates(labels.as_object().unwrap()).collect();
        assert_eq!(
            found,
            ["app=shop,part=0", "app=shop,part=7", "part in (7,8)"]
        );
    }
}
