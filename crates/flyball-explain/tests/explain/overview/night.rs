//! What kube-state-metrics has recorded of one workload, with a scrape each minute.

use std::ops::Range;

use flyball_api::autoscaling;
use flyball_explain::report::past::PastQuestion;
use flyball_explain::report::past::overview::PastRow;
use flyball_explain::report::past::scrape::{Scrape, ScrapedMetric, Scrapes};
use flyball_explain::report::past::topic::{Topic, TopicSeries};
use flyball_hpa::settings::Controller;
use serde_json::json;

use super::workload::{CALM, NOW_MS, TARGET, Workload};

pub(crate) const MINUTES: usize = 120;
pub(crate) const SINCE_MS: i64 = NOW_MS - MINUTES as i64 * 60_000;
pub(crate) const MAX: i32 = 40;

#[derive(Clone, Copy)]
pub(crate) struct Minute {
    pub(crate) replicas: i32,
    pub(crate) unready: i32,
    /// In percent of the request; `None` if the metric fails.
    pub(crate) cpu: Option<i32>,
    pub(crate) restarts: i32,
    pub(crate) is_scraped: bool,
}

pub(crate) struct Night {
    minutes: Vec<Minute>,
    is_of_keda: bool,
    /// Whether `cpu` stands for the jobs that wait for each pod.
    has_queue: bool,
}

impl Night {
    pub(crate) fn at(replicas: i32) -> Self {
        let minute = |index| Minute {
            replicas,
            unready: 0,
            cpu: Some(64 + index as i32 % 7),
            restarts: 0,
            is_scraped: true,
        };
        Self {
            minutes: (0..=MINUTES).map(minute).collect(),
            is_of_keda: false,
            has_queue: false,
        }
    }

    pub(crate) fn asleep() -> Self {
        Self {
            is_of_keda: true,
            ..Self::at(0)
        }
    }

    pub(crate) fn of_queue() -> Self {
        Self {
            has_queue: true,
            ..Self::at(MAX)
        }
    }

    pub(crate) fn with(mut self, minutes: Range<usize>, change: impl FnMut(&mut Minute)) -> Self {
        self.minutes[minutes].iter_mut().for_each(change);
        self
    }

    /// A time with more replicas, which ends after a stabilization window.
    pub(crate) fn scaled(self, minutes: Range<usize>, replicas: i32) -> Self {
        self.with(minutes.end - 6..minutes.end, |it| it.cpu = Some(5))
            .with(minutes, |it| it.replicas = replicas)
    }

    pub(crate) fn row(&self, name: &str) -> PastRow {
        PastRow::new(&self.question(name), &self.scrapes())
    }

    pub(crate) fn question(&self, name: &str) -> PastQuestion {
        let today = Workload {
            replicas: self.minutes[MINUTES].replicas.into(),
            queue: self.has_queue.then_some(0),
            ..CALM
        };
        let mut hpa = today.hpa(name);
        if self.is_of_keda {
            hpa["metadata"]["ownerReferences"] =
                json!([{"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": name}]);
        }

        PastQuestion {
            hpa: autoscaling::stored(&hpa).unwrap(),
            controller: Controller::default(),
            since_ms: SINCE_MS,
            until_ms: NOW_MS,
            at_ms: None,
            is_detailed: false,
        }
    }

    pub(crate) fn scrapes(&self) -> Scrapes {
        let timed = self.minutes.iter().zip((SINCE_MS..).step_by(60_000));
        let timed = timed.filter(|(minute, _)| minute.is_scraped);

        let with_restarts = timed.clone().filter(|(minute, _)| minute.restarts > 0);
        let restarts = TopicSeries {
            topic: Topic::Restarts,
            pod: "web-0".to_owned(),
            container: "app".to_owned(),
            detail: "OOMKilled".to_owned(),
            points: with_restarts
                .map(|(minute, at_ms)| (at_ms, minute.restarts.into()))
                .collect(),
        };

        Scrapes {
            all: timed
                .map(|(minute, at_ms)| minute.scrape(at_ms, self.has_queue))
                .collect(),
            interval_ms: 60_000,
            topics: vec![restarts],
            ..Scrapes::default()
        }
    }
}

impl Minute {
    fn scrape(&self, at_ms: i64, has_queue: bool) -> Scrape {
        let cpu = self.cpu.filter(|_| self.replicas > 0);
        let mut metric = ScrapedMetric {
            name: "cpu".into(),
            targets: [None, Some(TARGET as f64), None],
            values: [None, cpu.map(f64::from), None],
            ..ScrapedMetric::default()
        };
        if has_queue {
            metric.name = "jobs".into();
            metric.targets.swap(0, 1);
            metric.values.swap(0, 1);
        }

        Scrape {
            at_ms,
            current: self.replicas,
            desired: self.replicas,
            min: Some(1),
            max: Some(MAX),
            is_able: Some(true),
            is_active: Some(cpu.is_some()),
            is_limited: Some(self.replicas == MAX && cpu > Some(77)),
            metrics: vec![metric],
            replicas: Some(self.replicas),
            pods: Some(self.replicas),
            ready: Some(self.replicas - self.unready),
            ..Scrape::default()
        }
    }
}
