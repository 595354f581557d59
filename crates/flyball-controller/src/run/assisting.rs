//! Connects the parts of `--assist`. The controller then queues no HPA; its caches and clients serve [`Assistant`].

use std::sync::Arc;

use flyball_client::api_client::ApiClient;
use flyball_hpa::assist::Way;
use prometheus::Registry;

use super::{Loops, Parts};
use crate::assist::{AssistMetrics, Assistant, TurnDelays};
use crate::config::{Config, Mode};
use crate::schedule::lanes::Lanes;
use crate::schedule::lateness::Lateness;

/// What `--assist` needs before the parts are connected.
pub(super) struct AssistParts {
    way: Way,
    pub(super) manages_scale_down: bool,
    metrics: AssistMetrics,
}

impl AssistParts {
    /// In assist mode, registers the metrics, and leaves all HPAs to the built-in controller.
    pub(super) fn prepare(
        config: &mut Config,
        registry: &Registry,
    ) -> prometheus::Result<Option<Self>> {
        let Mode::Assist {
            way,
            manages_scale_down,
        } = config.mode
        else {
            return Ok(None);
        };
        config.kinds.clear();
        let metrics = AssistMetrics::register(registry)?;
        Ok(Some(Self {
            way,
            manages_scale_down,
            metrics,
        }))
    }
}

impl Parts {
    /// The work of `--assist`, if it is on. It ends after the controller has stopped.
    pub(super) fn assist(
        &self,
        lanes: &Lanes,
        loops: &Loops,
    ) -> Option<impl Future<Output = ()> + Send + use<>> {
        let AssistParts {
            way,
            manages_scale_down,
            metrics,
        } = self.assisting.as_ref()?;
        let transport = self.transport.clone();
        let requests = self.client_metrics.clone();
        let queue_metrics = self.handler.queue.metrics();
        let assistant = Arc::new(Assistant {
            way: *way,
            manages_scale_down: *manages_scale_down,
            reconciler: self.reconciler.clone(),
            tasks: loops.tasks.clone(),
            built_in: self.config.controller(),
            hpas: self.handler.cache.clone(),
            gatherer: self.reconciler.gatherer.clone(),
            lanes: lanes.clone(),
            lateness: Lateness::new(queue_metrics.clone(), self.config.mode),
            delays: TurnDelays::new(queue_metrics.clone()),
            client: ApiClient::new(transport, self.clock.clone(), self.config.rate, requests),
            recorder: self.reconciler.actor.recorder.clone(),
            marker: self
                .reconciler
                .marker
                .clone()
                .filter(|marker| marker.may_mark),
            metrics: metrics.clone(),
            clock: self.clock.clone(),
        });

        if self.config.shares_reads() {
            let mut watches = self.scale_watches(loops);
            let assistant = assistant.clone();
            loops.every(self.config.sync_period, move || {
                watches.start(&assistant.assisted());
            });
        }
        Some(assistant.run(loops.stop.clone()))
    }
}
