//! Which limits a controller needs for its autoscalers, and how many more fit. It sends no request, so the autoscalers can also
//! come from files.

mod arithmetic;
mod assist;
mod chart;
mod text;

use std::collections::BTreeMap;
use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::autoscaling::zero::reports_scaling_disabled;
use flyball_api::gates::{Gate, Gates};
use flyball_explain::input::bundle::{Bundle, BundleError};
use flyball_hpa::keda::period::period_source;
use flyball_hpa::keda::{self, Owner};
use flyball_hpa::kind::{Kind, kind_of};
use flyball_hpa::period;
use serde::Deserialize as _;
use serde_json::Value;

use arithmetic::{Autoscaler, Controller, Demand, Limits};
use assist::AssistDemand;

/// What autoscalers need of kube-controller-manager and of Flyball's controller, compared with their limits.
#[derive(Clone, Debug)]
pub struct Capacity {
    demands: [Demand; 2],
    assist: Option<AssistDemand>,
    limits: Limits,
    request: Duration,
}

impl Capacity {
    /// For the autoscalers among `objects`, with the options of their ScaledObjects.
    ///
    /// `period` is the sync period of those without their own, `requests` the limit per second
    /// (below zero for none), and `request` the time that one takes.
    ///
    /// # Errors
    /// An autoscaler can't be read.
    pub fn new(
        objects: Vec<Value>,
        period: Duration,
        (requests, workers): (f64, u32),
        request: Duration,
    ) -> Result<Self, BundleError> {
        let autoscalers = autoscalers(objects, period)?;
        Ok(Self {
            demands: Controller::BOTH.map(|one| Demand::new(one, &autoscalers, period)),
            assist: AssistDemand::new(&autoscalers),
            limits: Limits { requests, workers },
            request,
        })
    }

    /// The arithmetic for people, ending with a newline.
    pub fn text(&self) -> String {
        let mut parts = vec![text::text(&self.demands, self.limits, self.request)];
        parts.extend(self.assist.as_ref().map(AssistDemand::text));
        parts.join("\n")
    }

    /// The same figures for programs.
    pub fn json(&self) -> Value {
        let mut json = text::json(&self.demands, self.limits, self.request);
        if let Some(assist) = &self.assist {
            json["assist"] = assist.json();
        }
        json
    }
}

/// The autoscalers among these objects.
fn autoscalers(objects: Vec<Value>, period: Duration) -> Result<Vec<Autoscaler>, BundleError> {
    let bundle = Bundle::new(objects);

    let scaled_objects = bundle.objects().filter(|one| one["kind"] == "ScaledObject");
    let options: BTreeMap<_, _> = scaled_objects
        .filter_map(|one| Owner::deserialize(one).ok())
        .map(|owner| (key(&owner.namespace, &owner.name), owner.options))
        .collect();

    let with_options = |hpa: &HorizontalPodAutoscaler| {
        let owner = key(
            &hpa.metadata.namespace,
            flyball_api::keda::owner(&hpa.metadata)?,
        );
        keda::with_options(hpa, options.get(&owner)?)
    };

    let mut all = Vec::new();
    for hpa in bundle.hpas() {
        let hpa = hpa?;
        all.push(requests_of(
            &hpa,
            with_options(&hpa).as_ref().unwrap_or(&hpa),
            period,
        ));
    }
    Ok(all)
}

/// A manifest may have no namespace.
fn key(namespace: &str, name: &str) -> String {
    match namespace {
        "" => format!("default/{name}"),
        namespace => format!("{namespace}/{name}"),
    }
}

/// What of an autoscaler decides how many requests it causes. `with_options` has the options of its ScaledObject, if any.
fn requests_of(
    hpa: &HorizontalPodAutoscaler,
    with_options: &HorizontalPodAutoscaler,
    default_period: Duration,
) -> Autoscaler {
    let gates = Gates::default().with(Gate::ConfigurableSyncPeriod, true);
    let target = &hpa.spec.scale_target_ref;
    let metrics = hpa.spec.metrics.iter();

    Autoscaler {
        is_twin: kind_of(hpa) == Kind::Twin,
        own_period: period::sync_period(period_source(hpa, with_options), gates),
        assisted_period: assist::period(with_options, default_period),
        is_at_zero: reports_scaling_disabled(&hpa.status),
        target: (target.api_version.clone(), target.kind.clone()),
        metrics: metrics.map(|metric| metric.r#type.clone()).collect(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const PERIOD: Duration = Duration::from_secs(15);

    /// A ScaledObject with these annotations, and its HPA, to which KEDA has not copied them.
    fn scaled_object(number: usize, annotations: &Value, reason: &str) -> [Value; 2] {
        let name = format!("worker-{number}");
        let owner = json!({"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "name": name, "controller": true});
        let metric = json!({"metric": {"name": "jobs"}, "target": {"type": "AverageValue", "averageValue": "5"}});

        let hpa = json!({
            "apiVersion": "autoscaling/v2",
            "kind": "HorizontalPodAutoscaler",
            "metadata": {"namespace": "shop", "name": format!("keda-hpa-{name}"), "ownerReferences": [owner]},
            "spec": {
                "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
                "maxReplicas": 3,
                "metrics": [{"type": "External", "external": metric}],
                "behavior": {"scaleDown": {"selectPolicy": "Disabled"}},
            },
            "status": {"conditions": [{"type": "ScalingActive", "reason": reason}]},
        });
        let metadata = json!({"namespace": "shop", "name": name, "annotations": annotations});

        [json!({"kind": "ScaledObject", "metadata": metadata}), hpa]
    }

    /// Of 1,000 ScaledObjects, of which 200 are above zero.
    fn capacity(annotations: &Value) -> Capacity {
        let running = (0..200).map(|number| scaled_object(number, annotations, "ValidMetricFound"));
        let idle = (200..1000).map(|number| scaled_object(number, annotations, "ScalingDisabled"));

        let objects = running.chain(idle).flatten().collect();
        Capacity::new(objects, PERIOD, (20.0, 5), Duration::from_millis(25)).unwrap()
    }

    #[test]
    fn assist_mode_reads_the_running_workloads_that_have_an_option() {
        for (annotations, limit) in [
            (json!({}), None),
            (
                json!({"autoscaling.flyball.dev/sync-period-seconds": "60"}),
                None,
            ),
            (
                json!({"autoscaling.flyball.dev/sync-period-seconds": "3"}),
                Some(67),
            ),
            (
                json!({"autoscaling.flyball.dev/manage-scale-down": "true"}),
                Some(14),
            ),
        ] {
            let needs = &capacity(&annotations).json()["assist"]["needs"];
            assert_eq!(needs["adapterQps"].as_u64(), limit, "{annotations}");
        }
    }

    #[test]
    fn the_text_names_the_chart_value_for_today_and_for_a_peak() {
        let text = capacity(&json!({"autoscaling.flyball.dev/sync-period-seconds": "3"})).text();

        let expected = "
flyball in assist mode: 200 / 3 s = 66.7 syncs a second
  with the Helm chart: --set requestsPerSecond.adapters=67
  if the 800 at zero replicas all run: --set requestsPerSecond.adapters=334
";
        assert!(text.ends_with(expected), "{text}");
    }

    #[test]
    fn lists_old_versions_and_own_periods_are_read() {
        let hpa = |version: &str, seconds: Option<u32>| {
            let target = json!({"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"});
            json!({
                "apiVersion": version, "kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"},
                "spec": {"scaleTargetRef": target, "maxReplicas": 3, "syncPeriodSeconds": seconds},
            })
        };
        let list = json!({"kind": "List", "items": [
            hpa("autoscaling/v1", None), {"kind": "Deployment"}, hpa("autoscaling.flyball.dev/v2", Some(3))]});
        let found = autoscalers(vec![list], PERIOD).unwrap();
        let facts = |one: &Autoscaler| (one.is_twin, one.own_period, one.metrics.join(" "));
        let facts: Vec<_> = found.iter().map(facts).collect();
        let cpu = "Resource".to_owned();
        assert_eq!(
            facts,
            [
                (false, None, cpu.clone()),
                (true, Some(Duration::from_secs(3)), cpu)
            ]
        );
        let broken =
            json!({"kind": "HorizontalPodAutoscaler", "metadata": {"name": "web"}, "spec": 1});
        assert!(autoscalers(vec![broken], PERIOD).is_err());
    }
}
