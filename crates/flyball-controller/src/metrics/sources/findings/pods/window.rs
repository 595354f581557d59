//! Lengthens the window of a rate while the pods of an autoscaler have few events.
//!
//! All pods get the same window, and the events of pods that have left still count. So scaling does not change the sum of the rates.

use std::borrow::Cow;

use flyball_api::selector::Selector;
use flyball_api::time::UnixMs;
use flyball_series::Measurement;
use flyball_series::history::events::{ENOUGH_EVENTS, Events, LONGEST_WINDOW_MS, longer_window_ms};

use super::{Pod, PodsFindings, Reading, Trouble};

/// The window of one metric for some pods.
pub(super) struct Window<'r> {
    reading: Reading<'r>,
    round_ms: UnixMs,
    /// `None` for the usual window.
    longer_ms: Option<i64>,
    /// For each running pod, its share of the events of the pods that have left.
    inherited: f64,
}

impl Window<'_> {
    /// The value of a pod in this window, and when it was requested.
    pub(super) fn measurement<'p>(
        &self,
        pod: &'p Pod,
    ) -> Result<(Cow<'p, Measurement>, UnixMs), Trouble> {
        let (usual, at_ms) = pod.measurement(self.reading)?;
        let mut measured = Cow::Borrowed(usual);

        if let Some(window_ms) = self.longer_ms
            && let Some(events) = self.events(pod)
        {
            let longer = measured.to_mut();
            longer.value = (events.count(window_ms) + self.inherited) * 1000.0 / window_ms as f64;
            longer.window_seconds = (window_ms / 1000) as u32;
        }
        Ok((measured, at_ms))
    }

    /// `None` if the counter shows no single events, or has only just begun again.
    fn events<'p>(&self, pod: &'p Pod) -> Option<PodEvents<'p>> {
        let events = Events::of(&pod.history, self.reading.index)?;
        let margin_ms = self.reading.window_ms / 2;
        let used_ms = pod
            .unused_until_ms
            .map_or(i64::MAX, |until_ms| self.round_ms - until_ms);
        let is_whole_life = used_ms <= events.span_ms() + margin_ms;

        (is_whole_life || events.span_ms() >= margin_ms).then_some(PodEvents {
            events,
            used_ms,
            is_whole_life,
        })
    }

    /// The longest window that a pod allows. If its events begin after it was not ready, as after a restart, other pods may have had its
    /// load in that time. To estimate its earlier events would count them twice.
    fn limit_ms(&self, pod: &Pod) -> Option<i64> {
        let unready_ms = pod.unready_ms?;
        let had_load = pod
            .unused_until_ms
            .is_none_or(|until_ms| until_ms < unready_ms);
        let is_recent = self.round_ms - unready_ms < LONGEST_WINDOW_MS;
        let is_whole_life = self.events(pod).is_some_and(|own| own.is_whole_life);

        let events = Events::of(&pod.history, self.reading.index)?;
        (had_load && is_recent && !is_whole_life).then_some(events.span_ms())
    }
}

#[derive(Clone, Copy)]
struct PodEvents<'p> {
    events: Events<'p>,
    /// The longest time for which the pod can have had load.
    used_ms: i64,
    /// Whether the pod has had no load before them.
    is_whole_life: bool,
}

impl PodEvents<'_> {
    /// The events in a window. A part of the pod's life that is not known counts like the rest.
    fn count(self, window_ms: i64) -> f64 {
        let known = self.events.count(window_ms);
        let used_ms = window_ms.min(self.used_ms);

        if self.is_whole_life || used_ms <= self.events.span_ms() {
            return known;
        }
        known * used_ms as f64 / self.events.span_ms() as f64
    }
}

impl PodsFindings {
    /// The window for the pods that a selector matches.
    pub(super) fn window<'r>(&self, reading: Reading<'r>, selector: &Selector) -> Window<'r> {
        let mut window = Window {
            reading,
            round_ms: self.round_ms,
            longer_ms: None,
            inherited: 0.0,
        };
        if reading.metric.rate.is_none() || reading.metric.window_seconds.is_some() {
            return window;
        }

        let is_selected = |pod: &&Pod| selector.matches(&pod.labels);
        let running = self.pods.values().filter(is_selected);
        let running = running.filter(|pod| pod.measurement(reading).is_ok());
        let limits = running.clone().filter_map(|pod| window.limit_ms(pod));
        let limit_ms = limits.min().unwrap_or(LONGEST_WINDOW_MS);

        let running: Vec<_> = running.filter_map(|pod| window.events(pod)).collect();
        if running.is_empty() {
            return window;
        }

        let departed = self.departed.iter().map(|(pod, _)| pod).filter(is_selected);
        let departed = departed.filter_map(|pod| Events::of(&pod.history, reading.index));
        let departed: Vec<_> = departed.map(|events| events.until(self.round_ms)).collect();

        let all = running.iter().map(|pod| &pod.events).chain(&departed);
        let known_ms = all.map(|events| events.span_ms()).max().unwrap_or_default();
        let of_running = |window_ms| running.iter().map(|pod| pod.count(window_ms)).sum::<f64>();
        let of_departed = |window_ms| departed.iter().map(|pod| pod.count(window_ms)).sum::<f64>();

        window.longer_ms =
            longer_window_ms(reading.window_ms, known_ms.min(limit_ms), |window_ms| {
                of_running(window_ms) + of_departed(window_ms)
            });
        window.inherited = window.longer_ms.map_or(0.0, of_departed) / running.len() as f64;
        window
    }

    /// Whether the user has set a window that has too few events, now and on average. Idle pods have no such problem.
    pub(super) fn has_few_events(&self, reading: Reading<'_>) -> bool {
        if reading.metric.window_seconds.is_none() || reading.window_ms >= LONGEST_WINDOW_MS {
            return false;
        }

        let mut latest = 0.0;
        let mut average = 0.0;
        for events in self
            .pods
            .values()
            .filter_map(|pod| Events::of(&pod.history, reading.index))
        {
            let span_ms = events.span_ms().max(1);
            latest += events.count(reading.window_ms);
            average += events.count(span_ms) * reading.window_ms as f64 / span_ms as f64;
        }
        average > 0.0 && f64::max(latest, average) < ENOUGH_EVENTS
    }
}
