//! A case as it is written, and the situation it describes.

use anyhow::{Context as _, Result};
use flyball_api::time::Time;
use flyball_core::history::{History, Recommendation, ScaleEvent};
use flyball_core::policy::{Gate, Settings};
use flyball_core::time::{Instant, Span};
use flyball_explain::input::bundle::Bundle;
use flyball_explain::input::situation::{Memory, Situation};
use flyball_explain::report::explanation::Explanation;
use flyball_explain::report::{Options, Report};
use flyball_hpa::settings::Controller;
use serde::Deserialize;
use serde_json::Value;

#[derive(Deserialize)]
pub(super) struct Case {
    pub(super) id: String,
    pub(super) title: String,
    pub(super) input: Input,
    #[serde(default)]
    hpa: String,
    now: String,
    #[serde(default)]
    controller: Settled,
    #[serde(default)]
    history: Past,
    pub(super) expected: Expected,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Input {
    /// Objects as a cluster has them.
    Cluster,
    /// Objects as somebody wrote them, which `conform validate` checks.
    Manifest,
}

#[derive(Deserialize)]
pub(super) struct Expected {
    pub(super) upstream: Option<Value>,
    pub(super) fresh: Option<Value>,
    #[serde(default)]
    pub(super) advice: Vec<Advice>,
    #[serde(default)]
    pub(super) must_not_say: Vec<String>,
    pub(super) safer: Option<Value>,
}

/// A statement that an explanation must make.
#[derive(Deserialize)]
pub(super) struct Advice {
    pub(super) id: String,
    #[serde(default)]
    pub(super) pods: Vec<String>,
    #[serde(default)]
    pub(super) containers: Vec<String>,
    #[serde(default)]
    pub(super) numbers: Value,
}

/// Settings of the controller; absent ones have their defaults.
#[derive(Default, Deserialize)]
struct Settled {
    sync_period_s: Option<f64>,
    downscale_stabilization_s: Option<f64>,
    tolerance: Option<f64>,
    cpu_initialization_period_s: Option<f64>,
    initial_readiness_delay_s: Option<f64>,
    scale_to_zero: Option<bool>,
}

/// What the controller remembers.
#[derive(Deserialize)]
#[serde(untagged)]
enum Past {
    /// `settled` or `fresh`.
    Word(String),
    Lists(Lists),
}

impl Default for Past {
    fn default() -> Self {
        Self::Word("settled".to_owned())
    }
}

#[derive(Default, Deserialize)]
struct Lists {
    #[serde(default)]
    recommendations: Vec<Recommended>,
    #[serde(default)]
    scale_ups: Vec<Changed>,
    #[serde(default)]
    scale_downs: Vec<Changed>,
}

#[derive(Deserialize)]
struct Recommended {
    replicas: i32,
    age_s: f64,
}

#[derive(Deserialize)]
struct Changed {
    change: i32,
    age_s: f64,
}

impl Case {
    pub(super) fn now(&self) -> Result<Instant> {
        let time = Time::parse(&self.now).with_context(|| format!("{:?} is no time", self.now))?;
        Ok(Instant(time.millis()))
    }

    /// What a sync sees of these objects at the time of the case.
    pub(super) fn situation(&self, objects: Vec<Value>) -> Result<Situation> {
        let now = self.now()?;
        let memory = self.memory(now);
        self.at(objects, now, memory)
    }

    /// The same at another time, with another memory.
    pub(super) fn at(
        &self,
        objects: Vec<Value>,
        now: Instant,
        memory: Memory,
    ) -> Result<Situation> {
        let bundle = Bundle::new(objects);
        Ok(bundle.situation(Some(&self.hpa), now, self.controller(), memory)?)
    }

    /// What `flyball explain -f` says of these objects if it has the controller's history.
    pub(super) fn explain(
        &self,
        objects: Vec<Value>,
        now: Instant,
        memory: Memory,
    ) -> Result<Explanation> {
        let mut options = Options::new(self.controller());
        (options.at, options.memory) = (Some(now), memory);
        Ok(Report::new(&Bundle::of_files(objects), &self.hpa, &options)?.explanation)
    }

    pub(super) fn memory(&self, now: Instant) -> Memory {
        let ago = |seconds: f64| now.minus(span(seconds));
        let event = |one: &Changed| ScaleEvent {
            change: one.change,
            at: ago(one.age_s),
            outdated: false,
        };
        let lists = match &self.history {
            Past::Word(word) if word == "fresh" => return Memory::Known(History::default()),
            Past::Word(_) => &Lists::default(),
            Past::Lists(lists) => lists,
        };
        let made = |one: &Recommended| Recommendation {
            replicas: one.replicas,
            at: ago(one.age_s),
        };
        Memory::Known(History {
            recommendations: Some(lists.recommendations.iter().map(made).collect()),
            ups: lists.scale_ups.iter().map(event).collect(),
            downs: lists.scale_downs.iter().map(event).collect(),
        })
    }

    fn controller(&self) -> Controller {
        let Settled {
            sync_period_s,
            downscale_stabilization_s,
            tolerance,
            cpu_initialization_period_s,
            initial_readiness_delay_s,
            scale_to_zero,
        } = self.controller;
        let mut settings = Settings::default();
        let set = |field: &mut Span, seconds: Option<f64>| {
            if let Some(seconds) = seconds {
                *field = span(seconds);
            }
        };
        set(&mut settings.downscale_window, downscale_stabilization_s);
        set(
            &mut settings.cpu_initialization,
            cpu_initialization_period_s,
        );
        set(&mut settings.readiness_delay, initial_readiness_delay_s);
        settings.tolerance = tolerance.unwrap_or(settings.tolerance);
        if scale_to_zero == Some(false) {
            settings.gates = settings.gates.without(Gate::ScaleToZero);
        }
        Controller {
            settings,
            sync_period: span(sync_period_s.unwrap_or(15.0)),
        }
    }
}

fn span(seconds: f64) -> Span {
    Span((seconds * 1000.0).round() as i64)
}
