//! A scenario with what the commands need to know about it: where it is from, and which of its autoscalers is meant.

use std::path::PathBuf;

use flyball_advice::error::TuneError;
use flyball_advice::load_facts::LoadFacts;
use flyball_explain::evidence::period::unused::UnusedPeriods;
use flyball_manifest::Problem;
use flyball_manifest::objects::Object;
use flyball_scenario::scenario::Scenario;
use flyball_scenario::scenario::assumptions::Assumption;
use flyball_scenario::scenario::load_argument::Wish;
use flyball_scenario::scenario::of_manifests::problems::placed;
use flyball_scenario::scenario::read::{Document, Refused};
use flyball_scenario::sweep::variants::Variants;
use flyball_sim::figures::cost::PodSize;
use flyball_sim::figures::old_targets::OldTargets;
use serde_json::Value;

use super::annotations::{self, Tried};
use super::load::Loads;
use super::{manifests, names};
use crate::exit::ManifestsRefused;
use crate::output;

/// A scenario and its origin.
#[derive(Debug)]
pub(crate) struct Source {
    pub(crate) document: Document,
    pub(crate) origin: Origin,
    pub(crate) export: LoadFacts,
    /// That of the cluster, if the scenario is made of its objects or of a bundle.
    pub(super) minor_version: Option<u8>,
    /// The sync periods that this cluster doesn't use.
    pub(super) unused_periods: UnusedPeriods,
    /// The autoscaler that the user has chosen, as `NAME` or `NAMESPACE/NAME`.
    pub(crate) hpa: Option<String>,
    /// The pods of each wanted autoscaler before `--set`; empty without that flag.
    pub(crate) sizes_before_set: Vec<PodSize>,
    /// The targets before `--set` and `--sweep`.
    pub(super) old_targets: OldTargets,
    /// Its manifests with the annotations of `--set`, if there are any. Those of `origin` stay as the user has written them.
    pub(super) annotated: Option<Vec<Object>>,
    /// The scenarios for the annotations of `--sweep`.
    pub(crate) variants: Variants,
}

#[derive(Debug)]
pub(crate) enum Origin {
    /// A scenario file.
    File(PathBuf),
    /// A built-in scenario.
    BuiltIn(String),
    /// The manifests from which it was made.
    Manifests(Vec<Object>),
}

impl Source {
    /// The scenario that is made of these objects, and its loads. With `typed_hpa`, it has only that autoscaler.
    pub(super) fn of_objects(
        mut objects: Vec<Object>,
        minor_version: Option<u8>,
        unused_periods: UnusedPeriods,
        loads: &Loads<'_>,
        typed_hpa: Option<&str>,
        tried: &[Tried],
        assumed: &mut Vec<String>,
    ) -> crate::Result<(Self, Vec<Wish>)> {
        let hpa = typed_hpa
            .map(|word| names::in_objects(word, &objects))
            .transpose()?;
        if let Some((name, word)) = hpa.as_deref().zip(typed_hpa) {
            assumed.extend(names::keep_autoscaler(&mut objects, name, word));
        }

        let annotated = annotations::added(&objects, tried)?;
        let simulated = annotated.as_ref().unwrap_or(&objects);
        let (mut document, wishes) = manifests::document(simulated, loads, assumed)?;
        let export = loads.finish(&mut document, simulated, &wishes)?;

        let source = Self {
            old_targets: document.old_targets(),
            document,
            origin: Origin::Manifests(objects),
            export,
            minor_version,
            unused_periods,
            hpa,
            sizes_before_set: Vec::new(),
            annotated,
            variants: Variants::default(),
        };
        Ok((source, wishes))
    }

    /// The scenario of the same manifests with other annotations.
    pub(super) fn with_annotations(
        &self,
        loads: &Loads<'_>,
        tried: &[Tried],
    ) -> crate::Result<Self> {
        let (source, _) = Self::of_objects(
            self.objects().to_vec(),
            self.minor_version,
            self.unused_periods.clone(),
            loads,
            self.hpa.as_deref(),
            tried,
            &mut Vec::new(),
        )?;
        Ok(source)
    }

    /// Its manifests as the user has written them; none for a scenario file.
    pub(crate) fn objects(&self) -> &[Object] {
        match &self.origin {
            Origin::Manifests(objects) => objects,
            Origin::File(_) | Origin::BuiltIn(_) => &[],
        }
    }

    /// The manifests that it simulates, with the annotations of `--set`. `None` for a scenario file.
    pub(crate) fn simulated_objects(&self) -> Option<&[Object]> {
        match &self.origin {
            Origin::Manifests(objects) => Some(self.annotated.as_ref().unwrap_or(objects)),
            Origin::File(_) | Origin::BuiltIn(_) => None,
        }
    }

    /// For each autoscaler of a scenario, whether its results are wanted.
    pub(crate) fn wanted(&self, scenario: &Scenario) -> impl Iterator<Item = bool> {
        let hpas = scenario.workloads.iter().map(|workload| &workload.hpa);
        hpas.filter(|hpa| !hpa.is_null())
            .map(|hpa| self.hpa.is_none() || names::selects(self.hpa.as_deref(), hpa))
    }

    /// The number of autoscalers whose results are wanted. The error: `--hpa` names none of them.
    pub(crate) fn count(&self, scenario: &Scenario) -> Result<usize, TuneError> {
        let known: Vec<_> = autoscaler_names(scenario).map(str::to_owned).collect();
        match (
            self.wanted(scenario).filter(|is_wanted| *is_wanted).count(),
            self.hpa.clone(),
        ) {
            (0, Some(wanted)) => Err(TuneError::Autoscaler { wanted, known }),
            (count, _) => Ok(count),
        }
    }

    /// The index of the first autoscaler whose results are wanted. The error is that of [`Self::count`].
    pub(crate) fn first_wanted(&self, scenario: &Scenario) -> Result<usize, TuneError> {
        self.count(scenario)?;
        Ok(self
            .wanted(scenario)
            .position(|is_wanted| is_wanted)
            .unwrap_or(0))
    }

    /// The HPA or ScaledObject in which the user has written the first autoscaler whose results are wanted.
    pub(crate) fn manifest(&self) -> Option<&Value> {
        let workloads = self.document.value()["workloads"].as_array()?;
        let is_wanted = |workload: &Value| names::selects(self.hpa.as_deref(), &workload["hpa"]);
        let is_any = |workload: &Value| !workload["hpa"].is_null();
        let index = workloads
            .iter()
            .position(is_wanted)
            .or_else(|| workloads.iter().position(is_any))?;

        match self.simulated_objects() {
            Some(objects) => Some(&names::manifest_of_workload(objects, index)?.value),
            None => Some(&workloads[index]["hpa"]),
        }
    }

    /// Checks the scenario and returns it.
    pub(crate) fn scenario(&self) -> crate::Result<Scenario> {
        let scenario = self.document.scenario().map_err(|Refused(problems)| {
            for problem in &problems {
                output::to_stderr(self.text(problem));
            }
            let problems = problems.len();
            ManifestsRefused { problems }
        })?;
        for doubt in self.document.doubts(&scenario) {
            output::to_stderr(format_args!("note: {}", self.text(&doubt)));
        }
        Ok(scenario)
    }

    /// A problem with its place in the user's files.
    fn text(&self, problem: &Problem) -> String {
        match &self.origin {
            Origin::File(file) => output::problem(&file.display().to_string(), problem),
            Origin::BuiltIn(name) => output::problem(name, problem),
            Origin::Manifests(objects) => {
                let (file, problem) = placed(objects, self.document.value(), problem);
                output::problem(&file, &problem)
            }
        }
    }
}

fn autoscaler_names(scenario: &Scenario) -> impl Iterator<Item = &str> {
    scenario
        .workloads
        .iter()
        .filter_map(|workload| workload.hpa["metadata"]["name"].as_str())
}

/// Warns about loads that don't fit their scenarios, and adds the times that are assumed for manifests. Both depend on `--set`, so this
/// comes last.
pub(super) fn reviewed(
    read: Vec<(Source, Vec<Wish>)>,
    loads: &Loads<'_>,
    assumed: &mut Vec<String>,
) -> Vec<Source> {
    let review = |(mut source, wishes): (Source, Vec<Wish>)| {
        source.export.unit_doubt = loads.doubt(&source.document, &wishes);

        if let Origin::Manifests(_) = source.origin {
            let scenario = source.document.value();
            let times = [
                Assumption::of_load(scenario).filter(|_| !wishes.iter().any(Wish::has_time)),
                Assumption::of_startup(scenario),
            ];
            let times = times.into_iter().flatten();
            assumed.extend(times.map(|it| format!("{}; {}", it.text, it.flag)));
        }
        source
    };
    read.into_iter().map(review).collect()
}
