//! What is tuned: one autoscaler, the days on which it is tested, and the fields that may be
//! changed.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::defaults;
use flyball_core::request::PodLevel;
use flyball_core::step::Hold;
use flyball_manifest::change::patched;
use flyball_scenario::scenario::Scenario;
use flyball_sim::demand::Demand;
use flyball_sim::figures::Figures;
use flyball_sim::timing::{needs_timings, timings_note};
use flyball_sim::world::Workload;
use serde_json::Value;

use super::days::Days;
use super::found::Found;
use super::score::{Pain, Score};
use crate::ceiling::Ceiling;
use crate::error::TuneError;
use crate::knob::{Knob, Room, Setting, knobs};
use crate::selection::{check_alike, is_manifest_of};

/// Options of a search.
#[derive(Clone, Debug)]
pub struct Options {
    /// How overload is measured.
    pub pain: Pain,
    /// The number of seeds for each scenario that depends on the seed.
    pub seeds: u64,
    /// Whether the cluster supports `spec.syncPeriodSeconds`, even if the autoscaler doesn't have
    /// the field.
    pub has_period: bool,
    /// The highest load that a pod may have in any run, in percent of its request; as with today's
    /// setting if `None`. It is needed because seconds above the target don't show how far above it
    /// the load was.
    pub peak_percent: Option<i64>,
    /// The name of the autoscaler. Required if there are several.
    pub autoscaler: Option<String>,
}

/// One autoscaler and the days on which it is tested.
#[derive(Clone, Debug)]
pub struct Problem {
    /// The fields that may be changed.
    pub knobs: Vec<Knob>,
    /// How overload is measured.
    pub pain: Pain,
    /// The highest load that a pod may have, in percent of its request.
    pub peak_percent: i64,
    days: Days,
    /// Days with a slightly different load.
    other_days: Days,
    /// The results of today's setting on those days.
    other_today: Others,
    today: Score,
    hpa: Arc<HorizontalPodAutoscaler>,
}

/// The results of a setting on days with a slightly different load.
#[derive(Clone, Copy, Debug)]
struct Others {
    flaps: i64,
    pain: i64,
}

/// What the results of a search are, if they are means.
pub fn note_on_search(problem: &Problem) -> Option<String> {
    let days = &problem.days;
    let is_short = days.worlds.iter().any(|(world, _)| needs_timings(world));

    (days.compares_periods && is_short).then(timings_note)
}

impl Problem {
    /// Tunes an autoscaler that all scenarios have in common.
    ///
    /// # Errors
    /// There is no such autoscaler, or its settings can't be compared.
    pub fn new(scenarios: &[Scenario], options: &Options) -> Result<Self, TuneError> {
        if scenarios.is_empty() {
            return Err(TuneError::Nothing);
        }

        let mut days = Days::of(scenarios, options)?;
        check_alike(scenarios, &days.worlds)?;
        let (world, at) = &days.worlds[0];
        let autoscaler = world.autoscalers[*at].clone();
        let workload = &world.workloads[autoscaler.target];
        if options.pain == Pain::Above && Demand::all(&autoscaler, workload).is_empty() {
            return Err(TuneError::Unmeasured);
        }

        let cpu_percent = cpu_percent(workload);
        let cpu_milli = workload.cpu_capacity();
        let today = days.figures(&autoscaler.hpa);
        let is_stuck = today.iter().any(|day| day.held(Hold::BoundMax) > 0);
        let ceilings = if is_stuck {
            Ceiling::all(&days.worlds)
        } else {
            Vec::new()
        };

        let mut other_days = days.varied();
        let other_today = Others::of(&other_days.figures(&autoscaler.hpa), options.pain);
        let room = Room {
            ceilings: &ceilings,
            cpu_percent,
            cpu_milli,
            replicas_max: today.iter().map(|day| day.replicas_max).max().unwrap_or(0),
            has_period: days.compares_periods,
        };

        Ok(Self {
            knobs: knobs(&autoscaler, room),
            other_days,
            other_today,
            today: Score::of(&today, options.pain),
            pain: options.pain,
            peak_percent: options
                .peak_percent
                .unwrap_or_else(|| Score::of(&today, options.pain).peak_percent),
            hpa: autoscaler.hpa,
            days,
        })
    }

    /// The name of the autoscaler.
    pub fn name(&self) -> &str {
        &self.hpa.metadata.name
    }

    /// The number of days on which a setting is tested.
    pub fn days(&self) -> usize {
        self.days.worlds.len()
    }

    /// The autoscaler with a setting.
    pub fn with(&self, setting: &Setting) -> HorizontalPodAutoscaler {
        let mut hpa = (*self.hpa).clone();
        for (knob, choice) in self.knobs.iter().zip(setting) {
            if let Some(value) = knob.value(*choice) {
                knob.assign(&mut hpa.spec, value);
            }
        }
        defaults::apply(&mut hpa);
        hpa
    }

    /// The fields that a setting changes, with their values.
    pub fn fields(&self, setting: &Setting) -> BTreeMap<String, Value> {
        Knob::fields(&self.knobs, setting)
    }

    /// The setting that changes these fields.
    ///
    /// # Errors
    /// The search does not try one of these fields or values.
    pub fn setting(&self, fields: &BTreeMap<String, Value>) -> Result<Setting, TuneError> {
        let mut setting = Setting::default();
        for (field, value) in fields {
            let found = self.knobs.iter().enumerate().find_map(|(index, knob)| {
                let choice = knob.choice(value)?;
                (knob.field == *field).then_some((index, choice))
            });
            let (index, choice) = found.ok_or(TuneError::OtherPoints)?;
            setting[index] = choice;
        }
        Ok(setting)
    }

    /// Writes these fields into the autoscaler's manifest in a scenario.
    pub fn write(&self, scenario: &mut Value, fields: &BTreeMap<String, Value>) {
        let workloads = scenario["workloads"].as_array_mut().into_iter().flatten();
        let mut manifests = workloads.map(|workload| &mut workload["hpa"]);
        let Some(manifest) = manifests.find(|hpa| is_manifest_of(hpa, &self.hpa)) else {
            return;
        };
        if let Ok(new) = patched(manifest, fields) {
            *manifest = new;
        }
    }

    /// Runs a setting on every day.
    pub fn score(&self, setting: &Setting) -> Score {
        self.days.clone().score(&self.with(setting))
    }

    /// The score of any autoscaler on these days.
    pub(crate) fn score_of(&self, hpa: &HorizontalPodAutoscaler) -> Score {
        self.days.clone().score(hpa)
    }

    /// Checks that a search was one for this problem.
    ///
    /// # Errors
    /// Today's setting had other results in it.
    pub fn check(&self, found: &Found) -> Result<(), TuneError> {
        let is_same = self.today.is_like(&found.header.today);
        is_same.then_some(()).ok_or(TuneError::OtherPoints)
    }

    /// Whether a setting also works on days with a slightly different load: it must not have more
    /// flaps there than today's setting. If it does not have more overload than today's, this must
    /// hold there, too.
    pub(crate) fn is_steady(
        &self,
        other_days: &mut Days,
        setting: &Setting,
        score: &Score,
    ) -> bool {
        let figures = other_days.figures(&self.with(setting));
        let others = Others::of(&figures, self.pain);
        let today = self.other_today;
        let hurts_more = score.pain > self.today.pain;
        others.flaps <= today.flaps && (hurts_more || others.pain <= today.pain)
    }

    /// A copy of the days with a slightly different load, for another thread.
    pub(crate) fn other_days(&self) -> Days {
        self.other_days.unshared()
    }

    /// A copy of the days for another thread.
    pub(crate) fn own_days(&self) -> Days {
        self.days.unshared()
    }
}

impl Others {
    fn of(days: &[Figures], pain: Pain) -> Self {
        Self {
            flaps: days.iter().map(|day| day.flaps).sum(),
            pain: Score::of(days, pain).pain,
        }
    }
}

/// The cpu that a pod may use, in percent of its request.
fn cpu_percent(workload: &Workload) -> i64 {
    let request = workload
        .requests
        .of(&"cpu".into(), None, PodLevel::Honoured)
        .unwrap_or(0);
    if request > 0 {
        workload.cpu_capacity() * 100 / request
    } else {
        100
    }
}
