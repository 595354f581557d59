//! The days on which settings are tested: each scenario, with several seeds if it depends on the
//! seed.

use std::sync::Arc;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_scenario::scenario::Scenario;
use flyball_sim::figures::Figures;
use flyball_sim::world::World;

use super::problem::Options;
use super::score::{Pain, Score};
use crate::error::TuneError;
use crate::evaluate::all_figures;
use crate::seeds::{depends_on_seed, seeded};
use crate::selection::find;

/// The number of days with a slightly different load on which settings are tested as well.
const VARIATIONS: u64 = 2;

/// The worlds of all days, each with the index of the tuned autoscaler.
#[derive(Clone, Debug)]
pub(crate) struct Days {
    pub worlds: Vec<(World, usize)>,
    pain: Pain,
    /// Whether settings with different sync periods are tried.
    pub compares_periods: bool,
}

impl Days {
    pub(crate) fn of(scenarios: &[Scenario], options: &Options) -> Result<Self, TuneError> {
        let mut worlds = Vec::new();
        for scenario in scenarios {
            let seeds = if depends_on_seed(scenario)? {
                options.seeds.max(1)
            } else {
                1
            };
            for later in 0..seeds {
                let mut world = seeded(scenario, later).world()?;
                let at = find(&world, options.autoscaler.as_deref())?;
                let autoscaler = &mut world.autoscalers[at];
                autoscaler.measure = Some(Arc::new(autoscaler.clone()));
                worlds.push((world, at));
            }
        }

        let has_period = |(world, at): &(World, usize)| {
            let own = flyball_api::options::Options::of(&world.autoscalers[*at].hpa);
            own.sync_period_seconds.is_some()
        };
        Ok(Self {
            compares_periods: options.has_period || worlds.iter().any(has_period),
            worlds,
            pain: options.pain,
        })
    }

    /// A copy for another thread, see [`World::unshared`].
    pub(crate) fn unshared(&self) -> Self {
        let worlds = self.worlds.iter();
        Self {
            worlds: worlds.map(|(world, at)| (world.unshared(), *at)).collect(),
            ..*self
        }
    }

    /// Runs an autoscaler on every day.
    pub(crate) fn score(&mut self, hpa: &HorizontalPodAutoscaler) -> Score {
        let pain = self.pain;
        Score::of(&self.figures(hpa), pain)
    }

    pub(crate) fn figures(&mut self, hpa: &HorizontalPodAutoscaler) -> Vec<Figures> {
        let days = self.worlds.iter_mut().map(|(world, at)| {
            world.autoscalers[*at] = world.autoscalers[*at].with(hpa.clone());
            all_figures(world, self.compares_periods).swap_remove(*at)
        });
        days.collect()
    }

    /// The first day with slightly different loads.
    pub(crate) fn varied(&self) -> Self {
        let first = self.worlds.first().into_iter();
        let worlds = first
            .flat_map(|(world, at)| (1..=VARIATIONS).map(move |seed| (world.varied(seed), *at)));
        Self {
            worlds: worlds.collect(),
            ..*self
        }
    }
}
