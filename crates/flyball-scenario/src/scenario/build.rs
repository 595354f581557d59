//! Converts a scenario to a world that can run: autoscalers become policies of the core, and loads
//! become tables.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::autoscaling;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::pod::availability::Availability;
use flyball_api::pod::{Pod, PodSpec};
use flyball_api::selector::{LabelSelector, Selector};
use flyball_api::target::is_kind;
use flyball_core::policy::{self, Settings};
use flyball_core::time::Span;
use flyball_manifest::keda::{COMPOSITE_METRIC, SCALED_OBJECT};
use flyball_sim::Second;
use flyball_sim::figures::old_targets::OldTargets;
use flyball_sim::number::second;
use flyball_sim::queue::tabulate;
use flyball_sim::setup::Setup;
use flyball_sim::table::Loads;
use flyball_sim::timing::Timing;
use flyball_sim::world::{Autoscaler, Container, Workload, World};
use flyball_workloads::load::LoadError;
use flyball_workloads::pod_life::pace::Pace;
use serde::Deserialize;
use serde_json::{Value, json};
use thiserror::Error;

use super::keda::Managed;
use super::unit::Seconds;
use super::{Controller, MissingPods, Profile, Scenario};
use crate::scenario::read::Document;

/// Why a scenario can't be run although its manifests are valid.
#[derive(Debug, Error)]
pub enum BuildError {
    /// The load of a workload can't be read.
    #[error(transparent)]
    Load(#[from] LoadError),
    /// A manifest can't be read as its kind.
    #[error("the {kind} of workloads[{index}] can't be read: {cause}")]
    Manifest {
        /// Its kind.
        kind: &'static str,
        /// The index of its workload.
        index: usize,
        /// What is wrong.
        cause: serde_json::Error,
    },
    /// The target of an autoscaler is not in the scenario.
    #[error(
        "the autoscaler {autoscaler} scales {target}, but the scenario has {known}: add the target, or correct its kind, name or namespace"
    )]
    Target {
        /// The name of the autoscaler.
        autoscaler: String,
        /// The kind, name and namespace of the target.
        target: String,
        /// The kind, name and namespace of each workload.
        known: String,
    },
}

impl Scenario {
    /// The world of this scenario.
    ///
    /// # Errors
    /// A load can't be read, or the target of an autoscaler is missing.
    pub fn world(&self) -> Result<World, BuildError> {
        let end = self.duration.0;
        let mut workloads: Vec<_> = self
            .workloads
            .iter()
            .enumerate()
            .map(|(index, described)| workload(described, index, end, self.seed).map(Arc::new))
            .collect::<Result<_, BuildError>>()?;
        let hpas = self.workloads.iter().map(|workload| &workload.hpa);
        let autoscalers = autoscalers(&self.controller, hpas, &workloads)?;

        for Autoscaler {
            hpa, keda, target, ..
        } in &autoscalers
        {
            let workload = &mut workloads[*target];
            let result = keda
                .as_ref()
                .and_then(|plan| plan.composite_load(hpa, workload, end));
            if let Some(result) = result {
                let external = &mut Arc::make_mut(workload).loads.external;
                external.insert(COMPOSITE_METRIC.to_owned(), vec![result]);
            }
        }

        Ok(World {
            end,
            workloads,
            autoscalers,
        })
    }
}

impl Document {
    /// The world of this scenario, if it only differs from that of `base` in autoscalers and the
    /// controller's flags. Loads and pods are copied.
    ///
    /// # Errors
    /// An autoscaler can't be read, or its target is missing.
    pub(crate) fn world_like(&self, base: &World) -> Result<World, BuildError> {
        let unreadable = |cause| BuildError::Manifest {
            kind: "controller",
            index: 0,
            cause,
        };

        let flags = &self.value["controller"];
        let controller = if flags.is_null() {
            Controller::default()
        } else {
            Controller::deserialize(flags).map_err(unreadable)?
        };

        let workloads = self.value["workloads"].as_array().into_iter().flatten();
        let hpas = workloads.map(|workload| &workload["hpa"]);
        // A ScaledObject renames loads and can add one for its formula, so the loads can't be
        // copied.
        if hpas.clone().any(|hpa| hpa["kind"] == SCALED_OBJECT) {
            let mut scenario = Scenario::deserialize(&self.value).map_err(unreadable)?;
            scenario.convert_scaled_objects();
            scenario.complete_queues();
            return scenario.world();
        }

        Ok(World {
            end: base.end,
            workloads: base.workloads.clone(),
            autoscalers: autoscalers(&controller, hpas, &base.workloads)?,
        })
    }

    /// The targets that a scenario has now. An autoscaler that can't be read has none.
    pub fn old_targets(&self) -> OldTargets {
        let workloads = self.value["workloads"].as_array().into_iter().flatten();
        let hpas = workloads.filter_map(|workload| {
            let manifest = workload.get("hpa")?;
            match Managed::of(manifest) {
                Some(managed) => autoscaling::stored(&managed.ok()?.hpa()).ok(),
                None => autoscaling::stored(manifest).ok(),
            }
        });
        OldTargets(hpas.collect())
    }
}

/// Reads the autoscalers from manifests in the order of the workloads; null means that a workload
/// has none.
fn autoscalers<'m>(
    controller: &Controller,
    hpas: impl Iterator<Item = &'m Value>,
    workloads: &[Arc<Workload>],
) -> Result<Vec<Autoscaler>, BuildError> {
    let settings = controller.settings();
    let usual = flyball_hpa::settings::Controller::default().sync_period;
    let period = controller
        .sync_period
        .map_or_else(|| second(usual.whole_seconds()), |period| period.0.max(1));

    let read = |(index, manifest)| {
        let unreadable = |cause| BuildError::Manifest {
            kind: "HorizontalPodAutoscaler",
            index,
            cause,
        };
        let hpa = autoscaling::stored(manifest).map_err(unreadable)?;
        let mut settings = settings.clone();
        if let Some(release) = controller.release().or_else(|| Setup::of(&hpa).release) {
            settings.gates = settings.gates.in_release(release);
            flyball_hpa::release::limit_to(&mut settings, &hpa, release);
        }
        autoscaler(hpa, workloads, &settings, period)
    };

    hpas.enumerate()
        .filter(|(_, manifest)| !manifest.is_null())
        .map(read)
        .collect()
}

impl Controller {
    /// The settings of the decision.
    pub fn settings(&self) -> Settings {
        let mut settings = Settings::default();
        let span = |flag: Option<Seconds>, default| {
            flag.map_or(default, |flag| Span::seconds(i64::from(flag.0)))
        };
        settings.tolerance = self.tolerance.unwrap_or(settings.tolerance);
        settings.downscale_window = span(self.downscale_stabilization, settings.downscale_window);
        settings.cpu_initialization =
            span(self.cpu_initialization_period, settings.cpu_initialization);
        settings.readiness_delay = span(self.initial_readiness_delay, settings.readiness_delay);
        settings.profile = match self.profile {
            None | Some(Profile::Upstream | Profile::Release(_)) => policy::Profile::Upstream,
            Some(Profile::Upstream132) => policy::Profile::Upstream132,
            Some(Profile::Fraction) => policy::Profile::Fraction,
        };
        settings.options.missing_pods = match self.missing_pods {
            None | Some(MissingPods::Count) => policy::MissingPods::Count,
            Some(MissingPods::Ignore) => policy::MissingPods::Ignore,
        };
        settings
    }
}

fn autoscaler(
    hpa: HorizontalPodAutoscaler,
    workloads: &[Arc<Workload>],
    settings: &Settings,
    default_period: Second,
) -> Result<Autoscaler, BuildError> {
    let namespace = &hpa.metadata.namespace;
    let reference = &hpa.spec.scale_target_ref;
    let is_target = |workload: &Arc<Workload>| {
        is_kind(&reference.kind, &workload.kind)
            && *workload.name == *reference.name
            && *workload.namespace == **namespace
    };

    let described =
        |kind: &str, name: &str, namespace: &str| format!("{kind} {name} in {namespace}");
    let target = workloads.iter().position(is_target).ok_or_else(|| {
        let known = workloads.iter();
        let known = known.map(|one| described(&one.kind, &one.name, &one.namespace));
        BuildError::Target {
            autoscaler: hpa.metadata.name.clone(),
            target: described(&reference.kind, &reference.name, namespace),
            known: known.collect::<Vec<_>>().join(", "),
        }
    })?;

    Ok(Autoscaler::new(hpa, settings, default_period, target))
}

/// For an API server, a field without a value is absent. Templates often leave such fields, as in
/// `namespace:`.
fn without_nulls(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let set = fields.iter().filter(|(_, value)| !value.is_null());
            set.map(|(name, value)| (name, without_nulls(value)))
                .collect()
        }
        Value::Array(items) => items.iter().map(without_nulls).collect(),
        other => other.clone(),
    }
}

/// The fields of a Deployment, or of another kind with pods, that a scenario uses.
#[derive(Deserialize)]
struct Deployment {
    #[serde(default)]
    kind: String,
    metadata: Metadata,
    spec: Spec,
}

#[derive(Deserialize)]
struct Metadata {
    name: String,
    #[serde(default)]
    namespace: String,
    #[serde(default)]
    annotations: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Spec {
    replicas: Option<i32>,
    #[serde(default)]
    min_ready_seconds: Second,
    #[serde(default)]
    selector: Value,
    template: Template,
    #[serde(default)]
    pod_management_policy: String,
}

impl Spec {
    /// The selector for its pods. A ReplicationController only has labels. Without a selector, the
    /// labels of the template are used.
    fn selector(&self) -> Selector {
        let fields = self.selector.as_object();
        let is_current = fields.is_some_and(|fields| {
            fields.contains_key("matchLabels") || fields.contains_key("matchExpressions")
        });
        let selector = if is_current {
            self.selector.clone()
        } else if fields.is_some_and(|fields| !fields.is_empty()) {
            json!({"matchLabels": self.selector})
        } else {
            json!({"matchLabels": self.template.metadata.labels})
        };
        let selector = LabelSelector::deserialize(&selector).ok();
        selector
            .and_then(|selector| LabelSelector::compile(Some(&selector)).ok())
            .unwrap_or_else(Selector::nothing)
    }
}

#[derive(Deserialize)]
struct Template {
    #[serde(default)]
    metadata: Labels,
    spec: Value,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Labels {
    labels: BTreeMap<String, String>,
}

fn workload(
    described: &super::Workload,
    index: usize,
    end: Second,
    seed: u64,
) -> Result<Workload, BuildError> {
    let manifest = &without_nulls(&described.deployment);
    let unreadable = |cause| BuildError::Manifest {
        kind: "Deployment",
        index,
        cause,
    };
    let deployment = Deployment::deserialize(manifest).map_err(unreadable)?;
    let template = &deployment.spec.template.spec;
    let admitted = AdmittedPod::new(PodSpec::deserialize(template).map_err(unreadable)?);
    let pod = Pod {
        spec: admitted.spec().clone(),
        ..Pod::default()
    };

    let load = described.load(seed)?;
    let shares = load.as_ref().map(|load| load.shares.clone());
    let scrape = described.scrape();
    let namespace = if deployment.metadata.namespace.is_empty() {
        "default"
    } else {
        &deployment.metadata.namespace
    };

    let annotation = |key: &str| deployment.metadata.annotations.get(key).map(String::as_str);
    let stop = annotation("flyball.dev/termination-seconds").and_then(|text| text.parse().ok());
    let stop = described.shutdown.map(|time| time.0).or(stop);
    let grace = deployment.spec.template.spec["terminationGracePeriodSeconds"].as_i64();

    Ok(Workload {
        namespace: namespace.into(),
        name: deployment.metadata.name.as_str().into(),
        kind: deployment.kind.as_str().into(),
        is_ordered: deployment.kind == "StatefulSet"
            && deployment.spec.pod_management_policy != "Parallel",
        selector: deployment.spec.selector(),
        labels: deployment.spec.template.metadata.labels,
        replicas: deployment.spec.replicas.unwrap_or(1),
        requests: Arc::new(flyball_hpa::pod::requests(&pod)),
        containers: Container::all(&admitted, &shares.unwrap_or_default()),
        pace: described.pace(Pace::of(annotation, template), seed),
        timing: Timing::of(annotation),
        availability: Availability::in_scenario(manifest),
        quota: described.quota,
        pool: described
            .nodes
            .as_ref()
            .and_then(|nodes| nodes.pool.as_deref().map(Into::into)),
        rollouts: described.rollouts.iter().map(|at| at.0).collect(),
        min_ready: deployment.spec.min_ready_seconds,
        manifest: Arc::new(manifest.clone()),
        stop: stop.unwrap_or(1).min(second(grace.unwrap_or(30))),
        carries: load
            .as_ref()
            .filter(|load| !load.rules().is_empty())
            .map(|load| {
                let mut load = load.clone();
                let seed = load.rules().seed;
                tabulate(&mut load, end, seed);
                Arc::new(load)
            }),
        loads: load.map_or_default(|load| Loads::of(&load, second(scrape.past_seconds()), end)),
        scrape,
    })
}
