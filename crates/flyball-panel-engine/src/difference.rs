//! The differences between two runs, for each of their autoscalers: the results, and the syncs with
//! another replica count or reason. The web UI itself computes nothing.

use flyball_scenario::output::report::{AutoscalerReport, Report, SyncReport};
use serde::Serialize;
use serde_json::{Map, Value, json};

/// The differences for one autoscaler.
#[derive(Debug, Serialize)]
pub(crate) struct Difference {
    /// The results of the first run minus those of the second.
    figures: Map<String, Value>,
    /// The seconds of the syncs with another result.
    syncs: Vec<flyball_sim::Second>,
}

impl Difference {
    /// The differences for each autoscaler that both runs have.
    pub(crate) fn between(run: &Report, other: &Report) -> Vec<Self> {
        let pairs = run.autoscalers.iter().zip(&other.autoscalers);
        pairs.map(|(run, other)| Self::of(run, other)).collect()
    }

    fn of(run: &AutoscalerReport, other: &AutoscalerReport) -> Self {
        let (Value::Object(figures), others) = (json!(run.figures), json!(other.figures)) else {
            return Self {
                figures: Map::new(),
                syncs: Vec::new(),
            };
        };

        let less = |(name, value): (String, Value)| {
            let tenths = (value.as_f64()? - others[&name].as_f64()?) * 10.0;
            let less = tenths.round() / 10.0;
            Some((name, json!(less)))
        };

        let end = |sync: &SyncReport| (sync.to, sync.hold.clone());
        let theirs = |at| other.syncs.binary_search_by_key(&at, |sync| sync.at);
        let differs = |sync: &&SyncReport| {
            theirs(sync.at).is_ok_and(|found| end(&other.syncs[found]) != end(sync))
        };

        Self {
            figures: figures.into_iter().filter_map(less).collect(),
            syncs: run
                .syncs
                .iter()
                .filter(differs)
                .map(|sync| sync.at)
                .collect(),
        }
    }
}
