//! Gives the inputs of `flyball tune` to its search, and returns the result as changes that the web UI can show, with patches for the user's
//! manifests. It decides nothing itself.

use flyball_advice::advice::sizes::{Sizes, UNSEEN};
use flyball_advice::advice::{Advice, Request, Tradeoffs, advise, note_on_levers};
use flyball_advice::case::Case;
use flyball_advice::case::goal::{Goal, SEEDS};
use flyball_advice::case::scenarios::Scenarios;
use flyball_advice::load_facts::LoadFacts;
use flyball_advice::selection::full_name;
use flyball_advice::{Fields, Start};
use flyball_api::InputError;
use flyball_manifest::change::{Change, patched};
use flyball_manifest::objects::Object;
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::load_argument::doubts::UnitDoubt;
use flyball_scenario::scenario::read::Document;
use flyball_sim::figures::cost::{MONTH_HOURS, PodSize, UnitPrices};
use flyball_sim::figures::usage::Usage;
use flyball_sim::figures::yardstick::Yardstick;
use flyball_sim::world::World;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::answer::{self, Figures};
use crate::background::Background;
use crate::control::{self, Changes};
use crate::{link, patch, prepared, service};

/// The percentage of a search that is done when all settings have been tried. The sizes and the levers follow.
const TRIED_PERCENT: usize = 90;

const ABSURD_UNIT: &str = "nothing was tried, because the unit of the load is in doubt: set “Unit”, or set “Factor” to 1 if the \
    values of the file are right as they are";

/// A run with the user's own settings.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Question {
    run: answer::Question,
    /// The index of the autoscaler.
    #[serde(default)]
    autoscaler: usize,
    /// The files that the scenario was made of.
    #[serde(default)]
    service: Option<service::Question>,
    /// Whether the scenario is the one that was given to `flyball panel`.
    #[serde(default)]
    is_of_command: bool,
    /// The prices of a core and of a GiB for an hour.
    #[serde(default)]
    prices: Option<[f64; 2]>,
}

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
    /// As `advice` of `flyball tune -o json`.
    #[serde(rename = "verdict")]
    advice: Advice,
    /// The advice, as `flyball tune` words it.
    sentence: String,
    /// Each changed field in a few words, with what it gains.
    gains: Vec<(String, String)>,
    /// Why today's settings should be kept, or far better ones are not advised.
    held_back: Option<String>,
    /// The results of today's settings and of the advice on the load that the search has not seen.
    judged: [Figures; 2],
    today: Setting,
    /// `None` if the autoscaler's settings should be kept.
    advised: Option<Setting>,
    /// The advice together with new sizes.
    sized: Option<Setting>,
    /// Why sizes stay, and what no load shows about new ones.
    size_reasons: Vec<String>,
    /// Whether the scenario is from a link, and so gets no sizes.
    is_from_link: bool,
    /// Other trade-offs between overload and cost, the cheapest first.
    others: Vec<Setting>,
    /// What changes outside the autoscaler would gain.
    levers: Vec<(String, Figures)>,
    /// What their results are, if they are means.
    levers_note: Option<String>,
}

#[derive(Debug, Serialize)]
struct Setting {
    /// The changes with which the web UI can request it.
    changes: Changes,
    /// The fields that differ from today's.
    fields: Fields,
    figures: Figures,
    /// What a month with this load costs, if the user has given prices.
    monthly: Option<f64>,
    /// A merge patch for the autoscaler as it was given, in YAML.
    patch: String,
    /// A strategic merge patch for the workload, if its resources change.
    workload_patch: Option<String>,
    /// Why it is not advised, in a few words.
    drawback: Option<String>,
}

/// What a search starts from.
struct Today<'q> {
    question: &'q Question,
    objects: &'q [Object],
    /// Those of the load with the changes of the controls.
    loads: LoadFacts,
    /// The scenario before the controls change it.
    written: Document,
    document: Document,
    scenario: Scenario,
    world: World,
    /// The index of the autoscaler's workload.
    workload: usize,
}

/// Searches for better settings. `go_on` gets each new percentage, and can end the search.
pub(crate) fn search(
    question: &Question,
    of_command: &Background,
    go_on: &mut dyn FnMut(u8) -> bool,
) -> AdviceResponse {
    let found = found(question, of_command, go_on).map(Box::new);
    found.map_or_else(|why| AdviceResponse::Problem(why.0), AdviceResponse::Found)
}

fn found(
    question: &Question,
    of_command: &Background,
    go_on: &mut dyn FnMut(u8) -> bool,
) -> Result<Found, InputError> {
    let (written, pasted) = prepared::unchanged(&question.run.text)?;
    let background = match &question.service {
        Some(service) => service.background()?,
        None if question.is_of_command => of_command.clone(),
        None => pasted.background,
    };
    // So many pods would also take minutes to simulate.
    if background.loads.unit_doubt >= Some(UnitDoubt::Absurd) {
        return Err(ABSURD_UNIT.into());
    }
    let today = Today::new(question, &background, written)?;

    let scenarios = Scenarios {
        all: std::slice::from_ref(&today.scenario),
        document: today.document.value(),
        objects: today.objects,
        is_from_cluster: false,
        facts: &today.loads,
    };
    let case = Case::of_scenarios(scenarios, today.goal()).map_err(InputError::new)?;

    today.described(advice(&case, go_on).ok_or("the search was stopped")?)
}

/// `None` if `go_on` has ended the search.
fn advice(case: &Case, go_on: &mut dyn FnMut(u8) -> bool) -> Option<Advice> {
    let candidates = case.usual_candidates();
    let mut reported = 0;
    let mut goes_on = go_on(0);

    let advice = goes_on.then(|| {
        advise(
            case,
            Request {
                candidates,
                tradeoffs: Tradeoffs::All,
                has_levers: true,
            },
            &mut |count| {
                let percent = (count.min(candidates) * TRIED_PERCENT / candidates.max(1)) as u8;
                if goes_on && percent > reported {
                    reported = percent;
                    goes_on = go_on(percent);
                }
                goes_on
            },
        )
    });
    advice.filter(|_| goes_on && go_on(TRIED_PERCENT as u8))
}

impl<'q> Today<'q> {
    fn new(
        question: &'q Question,
        background: &'q Background,
        mut written: Document,
    ) -> Result<Self, InputError> {
        // What is too large for a chart is too large for a search, too.
        let mut document = written.clone();
        control::apply(&mut document, &question.run.changes)?;
        prepared::world(&document).map_err(prepared::first)?;

        if let Some(duration) = background
            .duration
            .filter(|_| !question.run.changes.contains_key("duration"))
        {
            for it in [&mut written, &mut document] {
                it.try_set("duration", duration.to_string().into())?;
            }
        }
        let scenario = document
            .scenario()
            .map_err(|refused| prepared::first(refused.0))?;
        let workload = answer::scaled_workloads(document.value()).nth(question.autoscaler);
        let workload = workload.ok_or("the scenario has no autoscaler: add one")?;

        let changes = &question.run.changes;
        let is_changed = |name| changes.contains_key(&control::for_workload(workload, name));
        let mut loads = if is_changed("traffic") {
            LoadFacts::default()
        } else {
            background.loads.clone()
        };
        if is_changed("replicas") {
            loads.start = Start::Fixed;
        }
        loads.compare(&document, (!changes.is_empty()).then_some(&written));

        Ok(Self {
            question,
            objects: &background.objects,
            loads,
            workload,
            world: scenario.world().map_err(InputError::new)?,
            written,
            document,
            scenario,
        })
    }

    fn manifests(&self) -> &Value {
        &self.document.value()["workloads"][self.workload]
    }

    fn is_from_link(&self) -> bool {
        self.objects.is_empty() && link::is_reduced(self.manifests())
    }

    /// That of `flyball tune` without flags. The controls are like `--set`.
    fn goal(&self) -> Goal {
        Goal {
            autoscaler: Some(full_name(&self.world.autoscalers[self.question.autoscaler])),
            yardstick: self.yardstick(),
            seeds: SEEDS,
            // A link lacks what can forbid other sizes, such as the recorded replicas or a VerticalPodAutoscaler.
            wants_sizes: !self.is_from_link(),
            ..Goal::default()
        }
    }

    fn yardstick(&self) -> Yardstick {
        let prices = self.question.prices;
        let mut yardstick = Yardstick {
            is_recorded: self.question.run.recorded,
            old_targets: self.written.old_targets(),
            unit_prices: prices.map(|[core, gib]| UnitPrices { core, gib }),
            ..Yardstick::default()
        };
        self.loads.apply_to(&mut yardstick);
        yardstick
    }

    fn described(&self, advice: Advice) -> Result<Found, InputError> {
        let advised =
            (!advice.set.is_empty()).then(|| self.setting(&advice.set, None, &advice.advised));
        let sized = advice.new_sizes().map(|sizes| {
            let mut fields = advice.set.clone();
            fields.extend(sizes.fields());
            self.setting(&fields, Some(sizes), &sizes.usage)
        });
        let others = advice.points.iter();
        let others = others.filter(|point| !point.set.is_empty() && point.set != advice.set);
        let others = others.map(|point| {
            let drawback = point.drawback.clone();
            self.setting(&point.set, None, &point.usage)
                .map(|it| Setting { drawback, ..it })
        });

        let saves = advice.new_sizes().is_some_and(Sizes::is_saving);
        let reasons = advice.sizes.iter().flat_map(Sizes::reasons);
        let levers = advice.levers.iter();
        Ok(Found {
            sentence: advice.sentence(),
            gains: advice
                .changes
                .iter()
                .map(|it| (it.brief(), it.gain.clone()))
                .collect(),
            held_back: advice.held_back(),
            judged: [&advice.judged.today, &advice.judged.advised]
                .map(|it| Figures::of(it.clone())),
            today: self.setting(&Fields::new(), None, &advice.today)?,
            advised: advised.transpose()?,
            sized: sized.transpose()?,
            size_reasons: reasons.chain(saves.then(|| UNSEEN.to_owned())).collect(),
            is_from_link: self.is_from_link(),
            others: others.collect::<Result<_, _>>()?,
            levers_note: note_on_levers(&advice.levers),
            levers: levers
                .map(|it| (it.what.clone(), Figures::of(it.usage.clone())))
                .collect(),
            advice,
        })
    }

    fn setting(
        &self,
        fields: &Fields,
        sizes: Option<&Sizes>,
        usage: &Usage,
    ) -> Result<Setting, InputError> {
        let change = Change {
            old: self.written.value()["workloads"][self.workload]["hpa"].clone(),
            new: patched(&self.manifests()["hpa"], fields)?,
        };
        let workload_patch = sizes.and_then(Sizes::workload_patch);

        Ok(Setting {
            changes: self.changes(fields, sizes)?,
            fields: fields.clone(),
            figures: Figures::of(usage.clone()),
            monthly: sizes.map_or_else(|| self.monthly(usage), |it| Some(it.monthly?.to)),
            patch: patch::text(&change),
            workload_patch: workload_patch.as_ref().map(flyball_manifest::yaml::write),
            drawback: None,
        })
    }

    /// The cost of a month with today's requests.
    fn monthly(&self, usage: &Usage) -> Option<f64> {
        let pod = PodSize::of_manifest(&self.manifests()["deployment"]);
        let pods = usage.pod_seconds as f64 / usage.seconds.max(1) as f64;
        Some(self.yardstick().price_of(pod)? * pods * MONTH_HOURS)
    }

    /// The changes that give the chart the run that the search has judged.
    fn changes(&self, fields: &Fields, sizes: Option<&Sizes>) -> Result<Changes, InputError> {
        let mut changes = control::tuned(&self.question.run.changes, self.workload, fields);
        let resources = sizes.and_then(|sizes| sizes.resources_in(&self.manifests()["deployment"]));
        for (path, amount) in resources.unwrap_or_default() {
            control::set_in_workload(
                &mut changes,
                self.workload,
                &format!("deployment.{path}"),
                amount.into(),
            );
        }

        // Only the first second counts here.
        let mut document = self.written.clone();
        control::apply(&mut document, &changes)?;
        document.try_set("duration", "1m".into())?;
        let world = prepared::world(&document).map_err(prepared::first)?;

        let index = self.question.autoscaler;
        let replicas = self.loads.start.replicas_in(&self.world, &world, index);
        if replicas != self.world.workloads[self.world.autoscalers[index].target].replicas {
            control::set_in_workload(
                &mut changes,
                self.workload,
                "deployment.spec.replicas",
                replicas.into(),
            );
        }
        Ok(changes)
    }
}
