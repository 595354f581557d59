//! What a timeline from Prometheus lacks, and what it assumes.

use super::PastQuestion;
use super::moment::Moment;
use super::scrape::Scrapes;
use super::sentences::distinct_metrics;
use super::times;

pub(super) fn all(
    question: &PastQuestion,
    scrapes: &Scrapes,
    moments: &[Moment<'_>],
) -> Vec<String> {
    let mut notes = Vec::new();

    if !scrapes.missing.is_empty() {
        notes.push(format!(
            "Prometheus lacks series, so some reasons are unknown. Keep these in the scrape of kube-state-metrics 2.7 or later: {}.",
            scrapes.missing.join(", ")
        ));
    }

    for metric in distinct_metrics(moments) {
        if metric.is_ambiguous {
            notes.push(format!(
                "{} has the same name as another metric. Prometheus keeps only one of them, so both values are unknown.",
                metric.name
            ));
        }
    }

    if let Some(created) = question.hpa.metadata.creation_timestamp
        && (question.since_ms..question.until_ms).contains(&created.millis())
    {
        let time = times::whole(created.millis());
        notes.push(format!("Today's HPA was created at {time}."));
    }

    if question.has_options() {
        let text = "No series shows what Flyball's options did. Read the controller's own decisions with --record or --address.";
        notes.push(text.to_owned());
    }

    let assumed = "spec.behavior and the controller's flags are assumed unchanged. A change between two scrapes may be another writer's.";
    notes.push(assumed.to_owned());
    notes
}
