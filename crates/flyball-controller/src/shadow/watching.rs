//! Passes every change of the HPAs to an observer before the cache gets it.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;

use crate::cache::watch::{Change, Sink};
use crate::sync::report::Observer;

/// A sink that calls an observer first.
pub(crate) struct Watching<S> {
    /// Receives the changes after the observer.
    pub sink: S,
    /// Receives the changes first.
    pub observer: Arc<dyn Observer>,
}

impl<S: Sink<HorizontalPodAutoscaler>> Sink<HorizontalPodAutoscaler> for Watching<S> {
    fn take(&mut self, change: Change<HorizontalPodAutoscaler>, version: &str) {
        self.observer.watched(&change);
        self.sink.take(change, version);
    }
}
