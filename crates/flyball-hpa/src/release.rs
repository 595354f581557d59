//! What the API server of a release does with the fields of an autoscaler. `flyball_core::release` has the table of the releases.

use flyball_api::autoscaling::TWIN;
use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::gates::{Gate, Gates, Lack};
use flyball_core::policy::{self, Settings};
use flyball_core::release::{Change, Release};

/// The gates of an API server of this release that has no flags.
pub fn server_gates(release: Release) -> Gates {
    let mut gates = Gates::default()
        .in_release(release.minor())
        .with(Gate::ConfigurableTolerance, release.has(Change::Tolerance))
        .with(Gate::ScaleToZero, release.has(Change::ScaleToZero));
    for (change, lack) in [
        (Change::ToleranceField, Lack::ToleranceField),
        (Change::ApiVersionCheck, Lack::ApiVersionCheck),
    ] {
        if !release.has(change) {
            gates = gates.lacking(lack);
        }
    }
    gates
}

/// Whether a cluster of this release would store a tolerance of this autoscaler. If it has stored one, its gate is on.
pub fn takes_tolerance(hpa: &HorizontalPodAutoscaler, release: Release) -> bool {
    release.has(Change::Tolerance)
        || hpa.api_version == TWIN
        || is_stored(hpa) && tolerances(hpa).next().is_some()
}

/// Turns the gate for tolerances off unless a cluster of this release [`takes_tolerance`]. Then a decision ignores the field, and
/// no advice has it.
pub fn limit_to(settings: &mut Settings, hpa: &HorizontalPodAutoscaler, release: Release) {
    if !takes_tolerance(hpa, release) {
        settings.gates = settings.gates.without(policy::Gate::ConfigurableTolerance);
    }
}

/// The gates for a twin. Its definition is that of 1.37 in every cluster. So it keeps its tolerance, whatever gates were copied from
/// the built-in controller, and the condition `ScaledToZero`, without which a later profile would leave its workload at zero.
pub(crate) fn of_twin(gates: policy::Gates) -> policy::Gates {
    let gates = gates.with(policy::Gate::ConfigurableTolerance);
    let Some(release) = gates.named_release() else {
        return gates;
    };
    let lacking = [Change::ZeroCondition, Change::ScaleToZero].into_iter();
    let lacking = lacking.filter(|change| !release.has(*change));
    gates.in_release(lacking.fold(release, Release::toggled))
}

/// A field of a manifest that a release drops or refuses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unsupported {
    /// The path of the field.
    pub field: String,
    /// What happens to it.
    pub message: String,
    /// What to do.
    pub advice: String,
}

/// The fields of a manifest that a cluster of this release drops or refuses, unless its administrator has turned a feature gate on.
pub fn unsupported(hpa: &HorizontalPodAutoscaler, release: Release) -> Vec<Unsupported> {
    let one = |field: String, what: &str, instead: &str, change: Change| Unsupported {
        field,
        message: format!("Kubernetes {release} {what}"),
        advice: format!("{instead}, or use Kubernetes {} or later", change.since()),
    };
    let what = if release.has(Change::ToleranceField) {
        "drops `tolerance` without a warning"
    } else {
        "has no field `tolerance`"
    };
    let dropped = tolerances(hpa).filter(|_| !takes_tolerance(hpa, release));
    let dropped = dropped.map(|side| {
        let field = format!("spec.behavior.{side}.tolerance");
        one(field, what, "remove the field", Change::Tolerance)
    });
    let may_be_zero = release.has(Change::ScaleToZero) || hpa.api_version == TWIN || is_stored(hpa);
    let refused = (hpa.spec.min_replicas == Some(0) && !may_be_zero).then(|| {
        let field = "spec.minReplicas".to_owned();
        let what = "refuses `minReplicas: 0`";
        one(field, what, "write 1", Change::ScaleToZero)
    });
    dropped.chain(refused).collect()
}

fn is_stored(hpa: &HorizontalPodAutoscaler) -> bool {
    !hpa.metadata.uid.is_empty() || !hpa.status.conditions.is_empty()
}

/// The directions that have a tolerance.
fn tolerances(hpa: &HorizontalPodAutoscaler) -> impl Iterator<Item = &'static str> {
    let sides = (hpa.spec.behavior.iter())
        .flat_map(|both| [("scaleUp", &both.scale_up), ("scaleDown", &both.scale_down)]);
    sides.filter_map(|(side, rules)| rules.as_ref()?.tolerance.as_ref().map(|_| side))
}

#[cfg(test)]
mod tests {
    use flyball_core::needs::{Needs, needs};
    use flyball_core::snapshot::ScaleView;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_twin_keeps_its_tolerance_and_its_rule_for_zero_in_an_old_release() {
        let mut settings = Settings::default();
        let gates = settings.gates.without(policy::Gate::ConfigurableTolerance);
        settings.gates = gates.in_release(Release::OLDEST);
        for (version, is_twin) in [(TWIN, true), ("autoscaling/v2", false)] {
            let hpa = json!({"apiVersion": version, "spec": {"minReplicas": 0, "maxReplicas": 5}});
            let policy = crate::lower::policy(&serde_json::from_value(hpa).unwrap(), &settings);
            let gates = policy.settings.gates;
            assert_eq!(gates.has(policy::Gate::ConfigurableTolerance), is_twin);
            let zero = ScaleView { spec: 0, status: 0 };
            let previous = flyball_core::snapshot::Previous::default();
            assert_eq!(
                needs(&policy, &zero, &previous) == Needs::NothingPaused,
                is_twin
            );
        }
    }
}
