//! Searches for better settings as `flyball tune` does, and returns them as changes that the web UI
//! can apply, with a patch for the user's manifest.

use std::collections::BTreeMap;

use flyball_api::InputError;
use flyball_manifest::change::Change;
use flyball_sim::engine::figures::usage::Usage;
use flyball_sim::tune::selection::full_name;
use flyball_sim::tune::study::backlog::FixedBacklog;
use flyball_sim::tune::study::sizes::ALL_RESOURCES;
use flyball_sim::tune::study::sizes::service::Service;
use flyball_sim::tune::study::{Goal, Rule, Study, Surge};
use serde::Serialize;
use serde_json::Value;

use crate::answer::{Figures, Question};
use crate::control::{self, Changes};
use crate::patch;
use crate::prepared::Prepared;

/// The response.
#[derive(Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum AdviceResponse {
    /// The result of the search.
    Found(Box<Found>),
    /// Why a search is not possible.
    Problem(String),
}

#[derive(Debug, Serialize)]
pub(crate) struct Found {
    /// The advice, as `flyball tune` words it.
    sentence: String,
    /// Each changed field in a few words, with what it gains.
    gains: Vec<(String, String)>,
    /// Why today's settings should be kept, or far better ones are not advised.
    held_back: Option<String>,
    /// What today's settings and the advice do if the peak load doubles within a minute.
    surge: Option<Surge>,
    notes: Vec<String>,
    /// The backlog because of which there is no advice.
    #[serde(skip_serializing_if = "Option::is_none")]
    backlog: Option<FixedBacklog>,
    /// The load that the search has not seen, with the results of today's settings and of the
    /// advice on it.
    judged: (String, Figures, Figures),
    /// The number of settings that were tried.
    tried: usize,
    today: Setting,
    /// `None` if today's settings should be kept.
    advised: Option<Setting>,
    /// The advice with a lower minimum, and the sentences that suggest it.
    #[serde(skip_serializing_if = "Option::is_none")]
    minimum: Option<(Setting, Vec<String>)>,
    /// Other trade-offs between overload and cost, the cheapest first.
    others: Vec<Setting>,
    /// What changes outside the autoscaler would gain.
    levers: Vec<(String, Figures)>,
    /// What their results are, if they are means.
    #[serde(skip_serializing_if = "Option::is_none")]
    levers_note: Option<String>,
}

#[derive(Debug, Serialize)]
struct Setting {
    /// The changes with which the web UI can request it.
    changes: Changes,
    /// The fields that differ from today's.
    fields: BTreeMap<String, Value>,
    figures: Figures,
    /// A merge patch for the manifest as it was given, in YAML.
    patch: String,
    /// Why it is not advised, in a few words.
    drawback: Option<String>,
}

/// Searches for the autoscaler of the first workload, which the controls change as well.
pub(crate) fn search(question: &Question, _go_on: &mut dyn FnMut(u8) -> bool) -> AdviceResponse {
    let found = found(question).map(Box::new);
    found.map_or_else(|why| AdviceResponse::Problem(why.0), AdviceResponse::Found)
}

fn found(question: &Question) -> Result<Found, InputError> {
    let manifest = |changes: &Changes| -> Result<Value, InputError> {
        let mut document = Prepared::unchanged(&question.text)?;
        control::apply(&mut document, changes)?;
        Ok(document.value()["workloads"][0]["hpa"].clone())
    };

    let prepared = Prepared::of(&question.text, &question.changes);
    let yardstick = question.yardstick(&prepared);
    let (document, world) = prepared.checked()?;
    let written = manifest(&Changes::new())?;
    let today = &document.value()["workloads"][0]["hpa"];
    if today.is_null() {
        return Err("the first workload has no autoscaler: add one".into());
    }

    let mut goal = Goal::default();
    goal.autoscaler = Some(full_name(&world.autoscalers[0]));
    goal.yardstick = yardstick;
    goal.set_manifest(today);
    goal.fixed.push(ALL_RESOURCES.to_owned());
    let study = Study::new(world, &goal).map_err(InputError::new)?;
    let mut verdict = study.search(study.usual_candidates(), &mut |_| true);
    if let Some(service) = Service::of_scenario(&document.value()["workloads"][0], &[], None) {
        study.size(&mut verdict, &service);
    }
    let suggestion = verdict.new_sizes().cloned();

    let setting = |fields: &BTreeMap<String, Value>, usage: &Usage| {
        let change = Change {
            old: written.clone(),
            new: flyball_manifest::change::patched(today, fields)?,
        };
        Ok::<_, InputError>(Setting {
            changes: control::tuned(&question.changes, 0, fields),
            fields: fields.clone(),
            figures: Figures::of(usage.clone()),
            patch: patch::text(&change),
            drawback: None,
        })
    };

    let advised = (!verdict.set.is_empty()).then(|| setting(&verdict.set, &verdict.advised));
    let minimum = suggestion.map(|suggestion| {
        let mut fields = verdict.set.clone();
        fields.extend(suggestion.fields());
        let usage = study.usage_of(&study.with(&fields));
        setting(&fields, &usage).map(|it| (it, suggestion.notes))
    });
    let others = verdict.points.iter();
    let others = others.filter(|point| !point.set.is_empty() && point.set != verdict.set);
    let others = others.map(|point| {
        let drawback = point.drawback();
        setting(&point.set, &point.usage).map(|it| Setting { drawback, ..it })
    });

    let remedy = verdict.alternative.as_ref().map(|it| match it.rule {
        Rule::UnknownCapacity => format!(
            " You can select it below, or run flyball tune with {}.",
            it.flag
        ),
        Rule::Peak | Rule::OneCore => format!(
            " If they can, select it below, or run flyball tune with {}.",
            it.flag
        ),
        _ => " You can select it below.".to_owned(),
    });

    let gains = verdict.changes.iter();
    let levers = study.levers();
    Ok(Found {
        sentence: verdict.sentence(),
        gains: gains.map(|it| (it.brief(), it.gain.clone())).collect(),
        held_back: verdict
            .held_back()
            .map(|why| why + &remedy.unwrap_or_default()),
        surge: verdict.surge.clone(),
        notes: verdict.notes.clone(),
        backlog: FixedBacklog::of_verdict(&verdict).cloned(),
        judged: (
            verdict.judged.on.clone(),
            Figures::of(verdict.judged.today.clone()),
            Figures::of(verdict.judged.advised.clone()),
        ),
        tried: verdict.tried,
        today: setting(&BTreeMap::new(), &verdict.today)?,
        advised: advised.transpose()?,
        minimum: minimum.transpose()?,
        others: others.collect::<Result<_, _>>()?,
        levers_note: flyball_sim::tune::study::levers::note_on_levers(&levers),
        levers: levers
            .into_iter()
            .map(|it| (it.what, Figures::of(it.usage)))
            .collect(),
    })
}
