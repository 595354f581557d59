//! One autoscaler as rules see it: its fields as they are written and as an API server completes them, its metrics, and its target.

use std::collections::BTreeMap;

use flyball_api::autoscaling::v1;
use flyball_api::autoscaling::v2::{
    HorizontalPodAutoscaler, HpaScalingRules, MetricSpec, MetricTarget,
};
use flyball_api::defaults;
use flyball_api::options::Options;
use flyball_api::pod::PodContainer;
use flyball_api::pod::admitted::AdmittedPod;
use flyball_api::quantity::Quantity;
use flyball_core::release::Release;
use flyball_explain::evidence::period::unused::UnusedPeriod;
use flyball_hpa::assist::{Way, mark};
use flyball_hpa::keda::Owner;
use flyball_hpa::{release, settings};
use flyball_manifest::keda::{Concern, SCALED_OBJECT, ScaledObject, field_of_scaled_object};
use flyball_manifest::{Fault, source};
use flyball_series::source::MetricSource;
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::config::Controller;
use crate::finding::Violation;
use crate::repository::{self, Item, Key, Repository};

/// An autoscaler and what is around it.
#[derive(Debug)]
pub(crate) struct Subject<'r> {
    pub repository: &'r Repository,
    pub controller: Controller,
    /// How Flyball works alongside the built-in controller, if the configuration says that it does.
    pub assist: Option<Way>,
    /// Whether the configuration names another mode than `assist`.
    pub has_other_mode: bool,
    /// The present time in Unix milliseconds, if it is known.
    pub now_ms: Option<i64>,
    /// The release of Kubernetes in the cluster.
    pub release: Release,
    /// The object with the autoscaler, or with what KEDA makes one of.
    pub item: &'r Item,
    /// As it is written, in version 2.
    pub written: HorizontalPodAutoscaler,
    /// With the defaults that an API server fills in.
    pub complete: HorizontalPodAutoscaler,
    pub target: Option<Workload<'r>>,
    /// What KEDA makes of the object, if it is a ScaledObject.
    pub scaled: Option<ScaledObject>,
}

/// The workload that an autoscaler scales.
#[derive(Debug)]
pub(crate) struct Workload<'r> {
    pub item: &'r Item,
    /// The object with the pod template: another one if a Rollout refers to a Deployment.
    pub template: Option<&'r Item>,
    /// The pod of that template, with the defaults of LimitRanges.
    of_template: AdmittedPod,
}

/// One metric of an autoscaler.
#[derive(Debug)]
pub(crate) struct Metric<'s> {
    pub index: usize,
    pub spec: &'s MetricSpec,
    /// The path of its source, such as `spec.metrics[0].resource`.
    pub path: String,
    pub target: &'s MetricTarget,
}

impl<'r> Subject<'r> {
    /// `None` if it is no autoscaler, or only a part of an autoscaler.
    pub(crate) fn new(
        repository: &'r Repository,
        controller: Controller,
        item: &'r Item,
    ) -> Option<Self> {
        let value = match &item.stands_for {
            Some(value) => value.clone(),
            None if item.is_autoscaler() && !repository.is_patch(item) => readable(item),
            None => return None,
        };

        // If it still can't be read, the API server's problems say why.
        let (mut written, mut complete) = if value["apiVersion"] == "autoscaling/v1" {
            let first = v1::HorizontalPodAutoscaler::deserialize(&value).unwrap_or_default();
            let mut filled = first.clone();
            v1::apply_defaults(&mut filled);
            (v1::convert::to_v2(first), v1::convert::to_v2(filled))
        } else {
            let second = HorizontalPodAutoscaler::deserialize(&value).unwrap_or_default();
            (second.clone(), second)
        };

        // An object from a cluster can be in the middle of a wake.
        mark::forget(&mut written);
        mark::forget(&mut complete);
        defaults::apply(&mut complete);

        let scaled = (item.kind == SCALED_OBJECT).then(|| repository.scaled_object(item));
        if scaled.is_some() {
            // If no trigger can be read, there is no default metric in their place.
            complete.spec.metrics.clone_from(&written.spec.metrics);
            let owner = Owner::deserialize(&item.value).unwrap_or_default();
            written.metadata.annotations = owner.options;
        }

        let reference = &written.spec.scale_target_ref;
        let target = repository
            .named(item, &reference.kind, &reference.name)
            .filter(|_| !reference.name.is_empty())
            .map(|target| Workload::new(repository, item, target));

        Some(Self {
            repository,
            controller,
            assist: None,
            has_other_mode: false,
            release: Release::default(),
            now_ms: None,
            item,
            written,
            complete,
            target,
            scaled,
        })
    }

    /// The names that `minReplicas` and `maxReplicas` have in the object.
    pub(crate) fn bound_names(&self) -> [String; 2] {
        ["spec.minReplicas", "spec.maxReplicas"]
            .map(|field| self.written_field(field).replacen("spec.", "", 1))
    }

    /// `spec.minReplicas`, with its default.
    pub(crate) fn min(&self) -> i32 {
        self.complete.spec.min_replicas.unwrap_or(1)
    }

    /// `spec.maxReplicas`.
    pub(crate) fn max(&self) -> i32 {
        self.complete.spec.max_replicas
    }

    /// What it asks of Flyball beyond Kubernetes.
    pub(crate) fn options(&self) -> Options<'_> {
        Options::of(&self.written)
    }

    /// Its own sync period in seconds, unless it is from a cluster that doesn't use it.
    pub(crate) fn period_in_force(&self) -> Option<i32> {
        match self.item.unused_period {
            Some(UnusedPeriod::Ignored) => None,
            Some(UnusedPeriod::NeedsAssist) if self.assist.is_none() => None,
            _ => self.options().sync_period_seconds,
        }
    }

    /// The metrics with their defaults.
    pub(crate) fn metrics(&self) -> impl Iterator<Item = Metric<'_>> {
        let specs = self.complete.spec.metrics.iter().enumerate();
        specs.filter_map(|(index, spec)| Metric::new(index, spec))
    }

    /// The MetricSources around it, if it has a metric that they could serve.
    pub(crate) fn sources(&self) -> impl Iterator<Item = &'r Item> + use<'r> {
        let can_use = self
            .metrics()
            .any(|metric| matches!(&*metric.spec.r#type, "Pods" | "Object" | "External"));
        let key = Key::Kind(flyball_series::source::KIND.to_owned());
        let found = can_use.then(|| self.repository.beside(self.item, &key));
        let found = found.into_iter().flatten();
        found.filter(|item| !item.is_unknown && source::is_source(&item.api_version, &item.kind))
    }

    /// Those of them that can be read.
    pub(crate) fn readable_sources(&self) -> Vec<MetricSource> {
        let read = |item: &Item| source::read(&item.value, self.item.namespace());
        self.sources().filter_map(read).collect()
    }

    /// The labels of its pods, if they are known.
    pub(crate) fn pod_labels(&self) -> Option<BTreeMap<String, String>> {
        let template = repository::template(self.target.as_ref()?.template?)?;
        BTreeMap::deserialize(&template["metadata"]["labels"]).ok()
    }

    /// The two directions of `spec.behavior` that are written, by their names.
    pub(crate) fn directions(&self) -> impl Iterator<Item = (&'static str, &HpaScalingRules)> {
        let behavior = self.written.spec.behavior.as_ref();
        let up = behavior.and_then(|behavior| behavior.scale_up.as_ref());
        let down = behavior.and_then(|behavior| behavior.scale_down.as_ref());
        let both = [("scaleUp", up), ("scaleDown", down)];
        both.into_iter()
            .filter_map(|(name, rules)| Some((name, rules?)))
    }

    /// The settings of the built-in controller for this autoscaler.
    pub(crate) fn built_in(&self) -> settings::Controller {
        let mut controller = self.controller.settings();
        let settings = &mut controller.settings;
        settings.gates = settings.gates.in_release(self.release);
        release::limit_to(settings, &self.complete, self.release);
        controller
    }

    /// Whether the cluster stores a tolerance in `spec.behavior`, so that it may be advised.
    pub(crate) fn takes_tolerance(&self) -> bool {
        release::takes_tolerance(&self.complete, self.release)
    }

    /// The tolerance for scaling up: its own, or that of the controller.
    pub(crate) fn tolerance_up(&self) -> f64 {
        let up = self.directions().find(|(side, _)| *side == "scaleUp");
        let own = up.and_then(|(_, rules)| rules.tolerance.as_ref());
        let own = own.filter(|_| self.takes_tolerance());
        own.map_or(self.controller.tolerance, Quantity::approximate_f64)
    }

    /// The remarks of one type on a ScaledObject.
    pub(crate) fn remarks(&self, concern: Concern) -> Vec<Violation<'r>> {
        let remarks = self.scaled.iter().flat_map(|scaled| scaled.about(concern));
        remarks
            .map(|remark| Violation::new(&remark.field, &remark.message).help(&remark.advice))
            .collect()
    }

    /// A finding with the field as the object has it, which isn't always an autoscaler of version 2.
    pub(crate) fn as_written<'f>(&self, mut found: Violation<'f>) -> Violation<'f> {
        if found.object.is_none() {
            let field = self.written_field(&found.field);
            if field != found.field {
                found.fix.clear();
            }
            found.field = field;
        }
        found
    }

    fn written_field(&self, field: &str) -> String {
        if let Some(scaled) = &self.scaled {
            let origin = field
                .strip_prefix("spec.metrics[")
                .and_then(|rest| rest.split_once(']')?.0.parse().ok())
                .and_then(|index: usize| scaled.origins.get(index));
            let own = origin.cloned().or_else(|| field_of_scaled_object(field));
            return own.unwrap_or_else(|| field.to_owned());
        }
        let is_metric = field.starts_with("spec.metrics[");
        if is_metric && self.item.api_version == "autoscaling/v1" {
            return "spec.targetCPUUtilizationPercentage".to_owned();
        }
        if is_metric && self.written.spec.metrics.is_empty() {
            return "spec.metrics".to_owned();
        }
        field.to_owned()
    }
}

/// The object without values that have a wrong type, so that all other fields can be checked.
fn readable(item: &Item) -> Value {
    let mut value = item.value.clone();
    value["apiVersion"] = item.api_version.as_str().into();
    let wrong = item
        .problems
        .iter()
        .filter(|problem| problem.fault == Fault::WrongType);
    for problem in wrong {
        crate::fix::set(&mut value, &problem.field, None);
    }
    value
}

impl<'r> Workload<'r> {
    fn new(repository: &'r Repository, autoscaler: &'r Item, item: &'r Item) -> Self {
        let own = Some(item).filter(|item| repository::template(item).is_some());
        let template = own.or_else(|| {
            let name = item.text("/spec/workloadRef/name");
            repository.named(item, item.text("/spec/workloadRef/kind"), name)
        });

        // A CronJob has its template elsewhere.
        let workload = json!({"spec": {"template": template.and_then(repository::template)}});
        let ranges = repository.beside(autoscaler, &Key::Kind("LimitRange".to_owned()));

        Self {
            item,
            template,
            of_template: AdmittedPod::of_template(&workload, ranges.map(|it| &it.value)),
        }
    }

    /// One of its running pods, or else that of its template.
    pub(crate) fn pod(&self) -> &AdmittedPod {
        let running = self.template.and_then(|item| item.running_pod.as_deref());
        running.unwrap_or(&self.of_template)
    }

    /// The containers that run as long as the pod does, with their paths in the object with the template.
    pub(crate) fn containers(&self) -> impl Iterator<Item = (String, &PodContainer)> {
        let of_job = self
            .template
            .is_some_and(|item| item.value.pointer("/spec/jobTemplate").is_some());
        let path = if of_job {
            "spec.jobTemplate.spec.template.spec"
        } else {
            "spec.template.spec"
        };
        let main = self.of_template.spec().containers.iter().enumerate();
        let main = main.map(move |(index, one)| (format!("{path}.containers[{index}]"), one));
        let init = self.of_template.spec().init_containers.iter().enumerate();
        let sidecars = init.filter(|(_, one)| one.restart_policy.as_deref() == Some("Always"));
        main.chain(
            sidecars.map(move |(index, one)| (format!("{path}.initContainers[{index}]"), one)),
        )
    }
}

impl<'s> Metric<'s> {
    fn new(index: usize, spec: &'s MetricSpec) -> Option<Self> {
        let sources = [
            ("resource", spec.resource.as_ref().map(|one| &one.target)),
            (
                "containerResource",
                spec.container_resource.as_ref().map(|one| &one.target),
            ),
            ("pods", spec.pods.as_ref().map(|one| &one.target)),
            ("object", spec.object.as_ref().map(|one| &one.target)),
            ("external", spec.external.as_ref().map(|one| &one.target)),
        ];
        let (source, target) = sources
            .into_iter()
            .find_map(|(source, target)| Some((source, target?)))?;
        let path = format!("spec.metrics[{index}].{source}");
        Some(Self {
            index,
            spec,
            path,
            target,
        })
    }

    /// The resource, if it is one of the pods: `cpu` or `memory`.
    pub(crate) fn resource(&self) -> Option<&'s str> {
        let container = self
            .spec
            .container_resource
            .as_ref()
            .map(|one| one.name.as_str());
        self.spec
            .resource
            .as_ref()
            .map(|one| one.name.as_str())
            .or(container)
    }

    /// The container that it is limited to.
    pub(crate) fn container(&self) -> Option<&'s str> {
        self.spec
            .container_resource
            .as_ref()
            .map(|one| one.container.as_str())
    }

    /// The target in percent of the requests.
    pub(crate) fn percent(&self) -> Option<i32> {
        self.resource()?;
        self.target.average_utilization
    }

    /// The name of the metric or of the resource.
    pub(crate) fn name(&self) -> &'s str {
        let spec = self.spec;
        let pods = spec.pods.as_ref().map(|one| &one.metric);
        let object = spec.object.as_ref().map(|one| &one.metric);
        let external = spec.external.as_ref().map(|one| &one.metric);
        let named = pods
            .or(object)
            .or(external)
            .map(|metric| metric.name.as_str());
        named.or_else(|| self.resource()).unwrap_or_default()
    }

    /// The path of a field of its target, such as `spec.metrics[0].resource.target.type`.
    pub(crate) fn target_field(&self, name: &str) -> String {
        format!("{}.target.{name}", self.path)
    }
}
