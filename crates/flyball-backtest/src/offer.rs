//! The first HPA that a workload is offered: its manifest, what it saves, and how to apply it safely.

use flyball_advice::advice::offer::Offer;
use flyball_advice::text::not_checked_sentence;
use flyball_sim::figures::cost::PodSize;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::cost::Reserved;
use crate::judge::Judge;

/// The order in which an offer does no harm.
pub const STEPS: [&str; 3] = [
    "Deploy the advised sizes first, and then this HPA.",
    "Then remove spec.replicas from the Deployment's manifest, or each deploy resets the replicas.",
    "So that this doesn't set 1 replica, first pause any sync, and delete that line with `kubectl apply edit-last-applied`. With Helm or \
     server-side apply, first apply the field server-side under another --field-manager.",
];

/// An offer in a row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct OfferedAutoscaler {
    #[serde(flatten)]
    pub(crate) offer: Offer,
    /// What the pods reserve with the advised sizes and this HPA.
    pub(crate) reserved: Reserved,
    /// The HPA.
    pub manifest: Value,
}

impl OfferedAutoscaler {
    /// Such as `an HPA with 3 to 12 pods at 70% CPU would save 40% more`.
    pub fn brief(&self) -> String {
        let Offer {
            minimum,
            maximum,
            target_percent,
            saved_percent,
            ..
        } = self.offer;
        format!(
            "an HPA with {minimum} to {maximum} pods at {target_percent}% CPU would save {saved_percent:.0}% of the remaining cost"
        )
    }

    /// The offer in sentences.
    pub(crate) fn note(&self) -> String {
        let Offer {
            replicas,
            pods,
            not_checked,
            ..
        } = &self.offer;
        let offer = format!(
            "It has no autoscaler, and {}: {pods:.1} pods on average instead of {replicas}.",
            self.brief()
        );
        [Some(offer), not_checked_sentence(not_checked)]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" ")
    }
}

impl Judge<'_> {
    /// `size` is that of the advised pods.
    pub(crate) fn offered(&self, offer: &Offer, size: PodSize) -> OfferedAutoscaler {
        let hours = f64::from(self.past.second(self.past.places.len())) / 3600.0;
        let metric = json!({"name": "cpu", "target": {"type": "Utilization", "averageUtilization": offer.target_percent}});

        OfferedAutoscaler {
            reserved: self.reserved(offer.pods * hours, size),
            manifest: json!({
                "apiVersion": "autoscaling/v2",
                "kind": "HorizontalPodAutoscaler",
                "metadata": {"name": self.subject.name(), "namespace": self.subject.namespace()},
                "spec": {
                    "scaleTargetRef": self.subject.hpa["spec"]["scaleTargetRef"],
                    "minReplicas": offer.minimum,
                    "maxReplicas": offer.maximum,
                    "metrics": [{"type": "Resource", "resource": metric}],
                },
            }),
            offer: offer.clone(),
        }
    }
}
