//! The findings of a source that scrapes pods: the value of each pod, and their total.

mod rest;
mod total;
mod window;

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::selector::{Labels, Selector};
use flyball_api::time::UnixMs;
use flyball_series::history::History;
use flyball_series::history::events::LONGEST_WINDOW_MS;
use flyball_series::plan::Plan;
use flyball_series::source::MetricSource;
use flyball_series::{Caveat, Measurement, NoValue, Samples};

use super::{LastResult, PodValues, Reading, Trouble, Value, value};
use crate::metrics::sources::targets::Target;
use rest::Rest;

/// An incomplete value counts if it is within this factor of the complete values of other pods.
const PLAUSIBLE_FACTOR: f64 = 2.0;

#[derive(Debug, Default)]
pub(in crate::metrics::sources) struct PodsFindings {
    /// The running pods, by name.
    pods: BTreeMap<Arc<str>, Pod>,
    /// For each metric, as of the start of the last round.
    peers: Vec<Peers>,
    /// For each metric, the highest total that an estimate may give.
    ceilings: Vec<Option<f64>>,
    /// Pods that no longer run, each with the time since then. **Bound:** those of the longest window.
    departed: Vec<(Pod, UnixMs)>,
    /// When the last round began.
    round_ms: UnixMs,
}

#[derive(Debug)]
struct Pod {
    uid: Arc<str>,
    labels: Arc<Labels>,
    is_ready: bool,
    was_ready: bool,
    /// If it appeared when other pods were already being scraped: until when it was absent or not ready yet.
    unused_until_ms: Option<UnixMs>,
    /// The last round in which it was not ready.
    unready_ms: Option<UnixMs>,
    rest: Rest,
    /// Why its last scrape has failed.
    trouble: Option<Trouble>,
    history: History,
    /// One for each metric.
    values: Vec<LastResult<Measurement>>,
}

/// What the pods with a complete value show of one metric.
#[derive(Clone, Copy, Debug, Default)]
struct Peers {
    /// The lowest and the highest value.
    range: Option<(f64, f64)>,
    has_steps: bool,
}

impl Peers {
    fn add(&mut self, measured: &Measurement) {
        if let Some(Caveat::FirstWindow | Caveat::AfterReset | Caveat::Unchanged) = measured.caveat
        {
            return;
        }
        let (lowest, highest) = self.range.unwrap_or((measured.value, measured.value));
        self.range = Some((lowest.min(measured.value), highest.max(measured.value)));
        self.has_steps |= matches!(measured.caveat, Some(Caveat::Steps { .. }));
    }

    /// A part of a window can have a whole batch, or none. But to wait for the windows of all new pods would slow a scale-up down. So
    /// their values count early if other pods confirm them.
    fn admit(self, measured: Measurement) -> Result<Measurement, Trouble> {
        let why = match measured.caveat {
            Some(Caveat::FirstWindow) => Trouble::FirstWindow,
            Some(Caveat::Unchanged) if self.has_steps => Trouble::FirstWindow,
            // After an outage, no stabilization window would delay the scale-down: it has no recommendations from that time.
            Some(Caveat::Unchanged) if measured.has_counted && self.range.is_none() => {
                Trouble::FirstWindow
            }
            Some(Caveat::AfterReset) => NoValue::Reset.into(),
            _ => return Ok(measured),
        };
        let is_plausible = self.range.is_some_and(|(lowest, highest)| {
            (lowest / PLAUSIBLE_FACTOR..=highest * PLAUSIBLE_FACTOR).contains(&measured.value)
        });
        is_plausible.then_some(measured).ok_or(why)
    }
}

impl Pod {
    /// Whether its process has ended, as far as a scrape can tell.
    const fn is_down(&self) -> bool {
        !self.is_ready && matches!(self.trouble, Some(Trouble::Unreachable(_)))
    }

    fn measurement(&self, reading: Reading<'_>) -> Result<(&Measurement, UnixMs), Trouble> {
        let found = self.values[reading.index].get(reading.since_ms);
        found.map_err(|why| self.trouble.clone().unwrap_or(why))
    }

    fn value(&self, reading: Reading<'_>, name: &Arc<str>) -> Result<Value, Trouble> {
        let (measured, at_ms) = self.measurement(reading)?;
        value(name, measured.value, at_ms, measured.window_seconds)
    }
}

impl PodsFindings {
    /// Begins a round with the pods that run now, each with the reason if it can't be scraped.
    pub(in crate::metrics::sources) fn begin_round<'t>(
        &mut self,
        targets: impl Iterator<Item = (&'t Target, Option<Trouble>)>,
        source: &MetricSource,
        since_ms: UnixMs,
        now_ms: UnixMs,
    ) {
        let metrics = source.spec.metrics.len();
        let ceilings =
            (0..metrics).map(|index| self.ceiling(Reading::new(source, index, since_ms)));
        self.ceilings = ceilings.collect();
        self.round_ms = now_ms;

        let mut before = std::mem::take(&mut self.pods);
        let is_added = !before.is_empty();
        self.peers = vec![Peers::default(); metrics];

        for (target, trouble) in targets {
            let known = before
                .remove(&target.name)
                .filter(|pod| pod.uid == target.uid);
            let mut pod = known.unwrap_or_else(|| Pod {
                uid: target.uid.clone(),
                is_ready: false,
                was_ready: false,
                labels: target.labels.clone(),
                unused_until_ms: is_added.then_some(now_ms),
                unready_ms: None,
                rest: Rest::default(),
                trouble: Some(Trouble::Starting),
                history: History::default(),
                values: vec![LastResult::default(); metrics],
            });
            if !pod.was_ready {
                pod.unused_until_ms = pod.unused_until_ms.and(Some(now_ms));
            }
            if !target.is_ready {
                pod.unready_ms = Some(now_ms);
            }
            pod.labels = target.labels.clone();
            pod.is_ready = target.is_ready;
            pod.was_ready |= target.was_ready;
            pod.trouble = trouble.or(pod.trouble);

            for (peers, kept) in self.peers.iter_mut().zip(&pod.values) {
                if let Ok((measured, _)) = kept.get(since_ms) {
                    peers.add(measured);
                }
            }
            self.pods.insert(target.name.clone(), pod);
        }

        self.departed
            .retain(|(_, left_ms)| now_ms - left_ms < LONGEST_WINDOW_MS);
        self.departed
            .extend(before.into_values().map(|pod| (pod, now_ms)));
    }

    /// Whether a pod is scraped in this round. A slow one is left out for at most `rest_max_ms`.
    pub(in crate::metrics::sources) fn is_due(&mut self, name: &str, rest_max_ms: i64) -> bool {
        let pod = self.pods.get_mut(name);
        pod.is_some_and(|pod| pod.rest.is_over(self.round_ms, rest_max_ms))
    }

    /// Takes the result of a scrape. Returns whether the pod should be scraped again in a moment.
    pub(in crate::metrics::sources) fn add(
        &mut self,
        name: &str,
        uid: &str,
        plan: &Plan,
        result: Result<Samples, Trouble>,
        sent_ms: UnixMs,
        received_ms: UnixMs,
    ) -> bool {
        let Some(pod) = self.pods.get_mut(name).filter(|pod| &*pod.uid == uid) else {
            return false;
        };
        pod.rest.add(sent_ms, received_ms);
        let Ok(samples) = result else {
            pod.trouble = result.err();
            return false;
        };

        pod.trouble = None;
        let results = pod.history.measure(plan, &samples, (sent_ms, received_ms));
        for ((kept, peers), result) in pod.values.iter_mut().zip(&self.peers).zip(results) {
            let result = result.map_err(Trouble::from);
            kept.update(
                result.and_then(|measured| peers.admit(measured)),
                sent_ms,
                received_ms,
            );
        }

        pod.history.needs_confirmation()
    }

    /// Prepares for another plan. `origins` is the result of its [`Plan::origins`].
    pub(in crate::metrics::sources) fn carry_over(&mut self, origins: &[Option<usize>]) {
        self.peers.clear();
        let ceiling = |origin: &Option<usize>| *self.ceilings.get((*origin)?)?;
        self.ceilings = origins.iter().map(ceiling).collect();

        let departed = self.departed.iter_mut().map(|(pod, _)| pod);
        for pod in self.pods.values_mut().chain(departed) {
            pod.history.carry_over(origins);
            let old = |origin: &Option<usize>| origin.map(|index| pod.values[index].clone());
            pod.values = origins
                .iter()
                .map(|origin| old(origin).unwrap_or_default())
                .collect();
        }
    }

    /// Each running pod, and why its last scrape has failed.
    pub(in crate::metrics::sources) fn scrapes(
        &self,
    ) -> impl ExactSizeIterator<Item = (&str, Option<&Trouble>)> {
        self.pods
            .iter()
            .map(|(name, pod)| (&**name, pod.trouble.as_ref()))
    }

    /// The running pods that a selector matches.
    pub(super) fn of_pods(&self, reading: Reading<'_>, selector: &Selector) -> PodValues {
        let window = self.window(reading, selector);
        let of_pod = |name: &Arc<str>, pod: &Pod| {
            // Its requests now go to other pods, so its last value would count them twice.
            let is_replaced = pod.is_down() || !pod.is_ready && reading.metric.rate.is_some();
            if let Some(trouble) = pod.trouble.as_ref().filter(|_| is_replaced) {
                return Err(trouble.clone());
            }

            let (measured, at_ms) = window.measurement(pod)?;
            value(name, measured.value, at_ms, measured.window_seconds)
        };

        let selected = self
            .pods
            .iter()
            .filter(|(_, pod)| selector.matches(&pod.labels));
        selected
            .map(|(name, pod)| (name.clone(), of_pod(name, pod)))
            .collect()
    }

    /// See [`Findings::check`](super::Findings::check). A failed scrape concerns all metrics, and is not reported here.
    pub(super) fn check(
        &self,
        reading: Reading<'_>,
        report: &mut dyn FnMut(&Trouble, Option<&str>),
    ) -> bool {
        let mut has_value = false;
        for (name, pod) in &self.pods {
            let kept = &pod.values[reading.index];
            let value = pod.value(reading, name);
            has_value |= value.is_ok();
            let caveat = || Trouble::of_caveat(kept.last.as_ref()?.content.caveat?);
            let trouble = kept.trouble.clone().or_else(|| value.err()).or_else(caveat);
            let trouble =
                trouble.or_else(|| pod.rest.skips_rounds().then_some(Trouble::RareScrapes));
            if let (Some(trouble), None) = (trouble, &pod.trouble) {
                report(&trouble, Some(name));
            }
        }

        if has_value && self.has_few_events(reading) {
            report(&Trouble::FewEvents, None);
        }
        has_value
    }
}

#[cfg(test)]
mod tests {
    use flyball_series::source::request::{Request, Subject};
    use flyball_series::{Format, Scrape};
    use serde_json::{Value as Json, from_value, json};

    use super::*;
    use crate::metrics::sources::findings::{Filter, Findings};

    const READY: (&str, &str) = ("True", "2000-01-01T00:00:09Z");
    const WAS_READY: (&str, &str) = ("False", "2000-01-01T00:01:00Z");
    const NEVER_READY: (&str, &str) = ("False", "2000-01-01T00:00:00Z");

    struct Scene {
        source: MetricSource,
        pods: PodsFindings,
        now_ms: UnixMs,
    }

    impl Scene {
        fn new(metric: &Json) -> Self {
            let spec = json!({"pods": {"selector": {}, "port": 80}, "metrics": [metric]});
            Self {
                source: from_value(json!({"spec": spec})).unwrap(),
                pods: PodsFindings::default(),
                now_ms: 0,
            }
        }

        /// Each pod has its condition `Ready` and its response. Values are only kept for one round.
        fn round(&mut self, pods: &[((&str, &str), &str)]) {
            self.now_ms += 3000;
            let targets = pods
                .iter()
                .enumerate()
                .map(|(number, ((ready, since), _))| {
                    let ready =
                        json!({"type": "Ready", "status": ready, "lastTransitionTime": since});
                    let status = json!({"startTime": NEVER_READY.1, "conditions": [ready]});
                    let pod = json!({"metadata": {"name": number.to_string()}, "status": status});
                    Target::decode(&pod.to_string()).unwrap()
                });
            let targets: Vec<_> = targets.collect();
            let plan = Plan::of(&self.source).unwrap();
            (self.pods).begin_round(
                targets.iter().map(|one| (one, None)),
                &self.source,
                self.now_ms - 3000,
                self.now_ms,
            );
            for (target, (_, body)) in targets.iter().zip(pods) {
                let mut scrape = Scrape::new(&plan, Format::Text);
                scrape.feed(body.as_bytes()).unwrap();
                let samples = Ok(scrape.finish().unwrap());
                (self.pods).add(&target.name, "", &plan, samples, self.now_ms, self.now_ms);
            }
        }

        fn reading(&self) -> Reading<'_> {
            Reading::new(&self.source, 0, self.now_ms)
        }
    }

    #[test]
    fn in_a_total_a_silent_pod_is_the_average_if_it_was_ready_and_nothing_if_it_never_was() {
        for (condition, before, expected) in [
            (READY, "a 9", "6000"),
            (WAS_READY, "a 9", "6000"),
            // The controller has started after the pod fell silent.
            (WAS_READY, "", "2: no series has this name"),
            // The average would be more than the pods have ever had together.
            (WAS_READY, "a 1", "5000"),
            (NEVER_READY, "", "4000"),
            (READY, "", "2: no series has this name"),
        ] {
            let mut scene = Scene::new(&json!({"name": "a", "gauge": "a"}));
            for third in [before, ""] {
                scene.round(&[(READY, "a 1"), (READY, "a 3"), (condition, third)]);
            }
            let total = scene.pods.total(scene.reading());
            let found = total.map_or_else(|why| why, |total| total.milli.to_string());
            assert!(
                found.starts_with(expected),
                "{condition:?} {before}: {found}"
            );
        }
    }

    #[test]
    fn an_estimate_does_not_bring_back_the_total_from_before_a_scale_down() {
        let mut scene = Scene::new(&json!({"name": "a", "gauge": "a"}));
        scene.round(&[(READY, "a 1"); 8]);
        scene.round(&[(READY, "a 1"); 2]);
        scene.round(&[(READY, "a 2"), (WAS_READY, "")]);
        assert_eq!(scene.pods.total(scene.reading()).unwrap().milli, 2000);
    }

    /// The load is always one event a second.
    #[test]
    fn a_lengthened_window_does_not_count_the_load_of_a_restarted_pod_twice() {
        let mut scene = Scene::new(&json!({"name": "a", "rate": "a"}));
        for count in 0..40 {
            scene.round(&[(READY, &format!("a {}", 3 * count)), (WAS_READY, "")]);
        }
        for count in 0..10 {
            scene.round(&[
                (READY, &format!("a {}", 120 + count)),
                (READY, &format!("a {}", 2 * count)),
            ]);
        }
        assert_eq!(scene.pods.total(scene.reading()).unwrap().milli, 1000);
    }

    /// The load is always one event a second.
    #[test]
    fn a_new_pod_whose_series_appears_late_has_no_events_from_before_its_start() {
        let mut scene = Scene::new(&json!({"name": "a", "rate": "a"}));
        for count in 0..40 {
            scene.round(&[(READY, &format!("a {}", 3 * count))]);
        }
        for count in 0..12 {
            let late = if count < 4 {
                String::new()
            } else {
                format!("a {}", 2 * count)
            };
            scene.round(&[(READY, &format!("a {}", 120 + count)), (READY, &late)]);
        }
        assert_eq!(scene.pods.total(scene.reading()).unwrap().milli, 1000);
    }

    #[test]
    fn new_pods_that_crash_do_not_raise_a_total() {
        let mut scene = Scene::new(&json!({"name": "a", "gauge": "a"}));
        scene.round(&[(READY, "a 1"), (READY, "a 3")]);
        scene.round(&[(READY, "a 1"), (READY, "a 3"), (WAS_READY, "")]);
        assert_eq!(scene.pods.total(scene.reading()).unwrap().milli, 4000);
    }

    #[test]
    fn a_used_counter_that_stands_still_is_only_idle_when_its_step_is_overdue() {
        let mut scene = Scene::new(&json!({"name": "a", "rate": "a", "windowSeconds": 9}));
        for (rounds, expected) in [(20, None), (5, Some(0))] {
            (0..rounds).for_each(|_| scene.round(&[(READY, "a 600")]));
            let total = scene.pods.total(scene.reading());
            assert_eq!(total.ok().map(|total| total.milli), expected);
        }
    }

    #[test]
    fn the_quantiles_of_summaries_have_no_total() {
        let mut scene = Scene::new(&json!({"name": "a", "gauge": "a"}));
        scene.round(&[(READY, "a{quantile=\"0.9\"} 1"); 2]);
        assert_eq!(
            scene.pods.total(scene.reading()),
            Err(Trouble::SumOfQuantiles.to_string())
        );
    }

    #[test]
    fn the_first_window_of_a_pod_only_counts_if_complete_ones_confirm_it() {
        let mut scene = Scene::new(&json!({"name": "a", "rate": "a", "windowSeconds": 9}));
        let rate = |scene: &Scene, pod: &str| {
            let found = scene
                .pods
                .of_pods(scene.reading(), &Selector::everything())
                .remove(pod)
                .unwrap();
            found.ok().map(|value| value.milli / 1000)
        };
        for (count, expected) in [("a 0", None), ("a 30", None), ("a 60", Some(10))] {
            scene.round(&[(READY, count)]);
            assert_eq!(rate(&scene, "0"), expected);
        }
        scene.round(&["a 90", "a 0", "a 0", "a 0"].map(|body| (READY, body)));
        scene.round(&["a 120", "a 36", "a 100", "a 0"].map(|body| (READY, body)));
        assert_eq!(
            ["1", "2", "3"].map(|pod| rate(&scene, pod)),
            [Some(12), None, None]
        );
    }

    #[test]
    fn a_selector_for_scraped_series_is_refused() {
        let scene = Scene::new(&json!({"name": "a"}));
        let series = Selector::parse("queue=a").unwrap();
        let request = Request {
            namespace: "",
            subject: Subject::External,
            metric: "a",
            series,
        };
        let filter = Filter::new(&request, &scene.source.spec.metrics[0]);
        let total = Findings::Pods(PodsFindings::default()).total(
            scene.reading(),
            filter,
            crate::metrics::sources::KeptValues::Used,
        );
        assert!(
            total
                .unwrap_err()
                .starts_with("the autoscaler's metric has a selector")
        );
    }
}
