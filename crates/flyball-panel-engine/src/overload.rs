//! What explains the overload of the headline: its causes, and its line in the chart.

use flyball_scenario::output::report::Report;
use flyball_sim::figures::capacity::Capacity;
use flyball_sim::figures::overload::{line_percent, load_by_line};
use flyball_sim::figures::usage::{Usage, overload_before_settling};
use flyball_sim::recording::Recording;
use flyball_sim::run::Replay;
use flyball_sim::world::World;
use serde::Serialize;

use crate::causes::{Causes, Times};

#[derive(Debug, Default, Serialize)]
pub(crate) struct Overload {
    /// They add up to the time in the headline.
    overload_causes: Causes,
    /// The capacity in the unit of the chart; `None` if the chart shows another metric.
    line_percent: Option<f64>,
}

impl Overload {
    /// `usage` is that of the autoscaler with this index and capacity. `report` must still have all syncs.
    pub(crate) fn of(
        world: &World,
        recording: &Recording,
        report: &Report,
        index: usize,
        capacity: &Capacity,
        usage: &Usage,
    ) -> Self {
        let Some(line) = &usage.line else {
            return Self::default();
        };

        let line_percent = line_percent(world, index, &recording.figures[index], line);
        let percents = line_percent.zip(report.autoscalers[index].target_percent);
        // If the syncs measure something else, none has seen this load.
        let ratio = percents.map_or(f64::INFINITY, |(line, target)| line / target);

        let replay = Replay::of_recording(world, recording, index);
        let multiples = load_by_line(world, &replay, capacity, line);
        let times = Times::of_load(&multiples, overload_before_settling(usage), ratio);

        Self {
            overload_causes: Causes::of_times(world, recording, report, index, &times),
            line_percent,
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use crate::answer::answer;
    use crate::preset::presets;

    fn outcomes(text: &str) -> Vec<Value> {
        let question = serde_json::from_value(json!({"text": text})).unwrap();
        serde_json::from_value(json!(answer(&question))["outcomes"].take()).unwrap()
    }

    #[test]
    fn the_causes_add_up_to_the_headline_of_each_short_scenario() {
        for preset in presets(None)
            .iter()
            .filter(|it| !it.name.ends_with("-week"))
        {
            for outcome in outcomes(&preset.text) {
                let figure = |name: &str| outcome["figures"][name].as_i64().unwrap_or(0);
                let headline = figure("overload_seconds") - figure("settled_seconds");

                let parts = outcome["overload_causes"]["parts"].as_array().unwrap();
                let sum: i64 = parts.iter().map(|part| part[1].as_i64().unwrap()).sum();
                assert_eq!(sum, headline.min(figure("seconds") - 1), "{}", preset.name);
            }
        }
    }

    #[test]
    fn a_tolerance_that_ends_below_the_request_is_no_cause_of_overload() {
        let ramp = presets(None)
            .into_iter()
            .find(|it| it.name == "article-ramp");

        let outcome = outcomes(&ramp.unwrap().text).remove(0);

        assert_eq!(outcome["line_percent"], 100.0);
        assert_eq!(
            outcome["overload_causes"]["parts"],
            json!([["starting", 50]])
        );
    }
}
