//! The present policies. They are compiled again when they or their bindings have changed and a
//! change has to be checked.

use std::sync::{Arc, Mutex};

use tokio::sync::watch;

use super::policy::Policy;
use crate::store::{ResourceName, Revision, Store};

const POLICIES: &str = "validatingadmissionpolicies.admissionregistration.k8s.io";
const BINDINGS: &str = "validatingadmissionpolicybindings.admissionregistration.k8s.io";

/// The compiled policies, kept up to date with the store.
#[derive(Debug)]
pub(crate) struct Policies {
    changed: [watch::Receiver<Revision>; 2],
    /// The revisions of policies and bindings that were compiled last, and the result. Never locked across an await.
    last: Mutex<([Revision; 2], Arc<[Policy]>)>,
}

impl Policies {
    /// The policies in `store`.
    pub(crate) fn new(store: &Store) -> Self {
        let changed =
            [POLICIES, BINDINGS].map(|resource| store.subscribe(&ResourceName::from(resource)));
        let newest = changed.each_ref().map(|changed| *changed.borrow());
        Self {
            changed,
            last: Mutex::new((newest, made(store))),
        }
    }

    /// The policies that have a binding, by name. Called for every write, and cheap if nothing has changed.
    pub(crate) fn now(&self, store: &Store) -> Arc<[Policy]> {
        let newest = self.changed.each_ref().map(|changed| *changed.borrow());
        let mut last = self.last.lock().expect("no holder of this lock panics");
        if last.0 != newest {
            *last = (newest, made(store));
        }
        Arc::clone(&last.1)
    }
}

fn made(store: &Store) -> Arc<[Policy]> {
    let state = store.read();
    let all = |resource: &str| {
        let resource = ResourceName::from(resource);
        let entries = state.range(&resource, None, None);
        entries
            .map(|(_, entry)| Arc::clone(&entry.object))
            .collect::<Vec<_>>()
    };
    let bindings = all(BINDINGS);
    let policies = all(POLICIES).into_iter().filter_map(|policy| {
        let mine = |binding: &&Arc<_>| {
            let binding: &serde_json::Value = binding;
            binding["spec"]["policyName"] == policy["metadata"]["name"]
        };
        let mine: Vec<_> = bindings.iter().filter(mine).cloned().collect();
        (!mine.is_empty()).then(|| Policy::new(policy, mine))
    });
    policies.collect()
}
