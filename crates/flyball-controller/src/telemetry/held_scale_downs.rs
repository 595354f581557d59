//! The gauge of the autoscalers whose scale-downs are held, because an option that protects their pods can't work.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, PoisonError};

use prometheus::{IntGaugeVec, Opts};

use crate::key::ObjectKey;

/// **Bound:** one series for each such autoscaler. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct HeldScaleDowns {
    pub(super) gauge: IntGaugeVec,
    /// Spares the syncs of all other autoscalers a search of the gauge.
    held: Arc<Mutex<BTreeSet<ObjectKey>>>,
}

impl HeldScaleDowns {
    pub(super) fn new(options: Opts) -> prometheus::Result<Self> {
        Ok(Self {
            gauge: IntGaugeVec::new(options, &["hpa_namespace", "hpa_name"])?,
            held: Arc::default(),
        })
    }

    pub(crate) fn set(&self, hpa: &ObjectKey, is_held: bool) {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        let labels = [&hpa.namespace, &hpa.name];

        if is_held {
            held.insert(hpa.clone());
            self.gauge.with_label_values(&labels).set(1);
        } else if held.remove(hpa) {
            // A twin and an HPA of the same name share the series, so it may be gone.
            let _ = self.gauge.remove_label_values(&labels);
        }
    }
}
