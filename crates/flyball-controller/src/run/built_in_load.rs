//! Counts how many metrics the built-in controller reads from each adapter. With more reads, the same delay makes its syncs later.

use flyball_hpa::kind::Kind;

use super::Parts;
use crate::schedule::adapter_budget::reads::reads_of_sync;
use crate::schedule::lanes::{Lanes, MetricsApi};

impl Parts {
    /// A function that counts the reads; `None` if Flyball replaces the built-in controller.
    pub(super) fn built_in_load(&self, lanes: &Lanes) -> Option<impl Fn() + Send + use<>> {
        if self.replaces_built_in() {
            return None;
        }

        let cache = self.handler.cache.clone();
        let lanes = lanes.clone();
        Some(move || {
            let hpas = cache.all(Kind::Native);

            for api in MetricsApi::ADAPTERS {
                let reads = hpas.iter().map(|hpa| reads_of_sync(hpa, api));
                lanes.set_built_in_reads(api, reads.sum());
            }
        })
    }
}
