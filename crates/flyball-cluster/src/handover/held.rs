//! Whether an option holds the replicas of a twin. The built-in controller ignores options, so it would change them.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::options::Annotated;
use flyball_core::options::OVERRIDDEN;
use flyball_core::options::messages::replicas_without_options;
use flyball_core::time::Instant;
use flyball_hpa::kind::Kind;
use flyball_hpa::options::in_force;
use flyball_hpa::outdated;
use serde::Deserialize as _;

use super::{Handover, HandoverError};
use crate::client::ClusterError;

impl Handover<'_> {
    /// A line with the twin and what holds its replicas. `None` if nothing does, or if this handover returns no twin.
    pub async fn held_replicas(&self) -> Result<Option<String>, HandoverError> {
        if self.from != Kind::Twin {
            return Ok(None);
        }
        let Some(twin) = self.find(self.from).await? else {
            return Ok(None);
        };

        let twin = HorizontalPodAutoscaler::deserialize(&twin)?;
        let now = Instant(self.cluster.clock.now_ms());
        if outdated::scales_nothing(&twin) || holding(&twin, None, now).is_none() {
            return Ok(None);
        }

        // The status lacks a `kubectl scale` since the last sync, and the controller may be down.
        let replicas = match self.read_target(&twin, "/scale").await {
            Ok(Some(scale)) => Some(scale["spec"]["replicas"].as_i64().unwrap_or_default()),
            Ok(None) => return Ok(None),
            Err(ClusterError::Refused(_)) => None,
            Err(error) => return Err(error.into()),
        };
        let option = holding(&twin, replicas, now);
        Ok(option.map(|option| format!("{}: {option}", self.id(self.from))))
    }
}

/// What holds the `replicas` of the twin's target. If they are unknown, it is what may hold them.
fn holding(twin: &HorizontalPodAutoscaler, replicas: Option<i64>, now: Instant) -> Option<String> {
    // A handover skips an outdated twin, so its workload would have no autoscaler.
    let mut options = Annotated::of(twin);
    outdated::hold_scale_downs(twin, &mut options);
    if let Some(hold) = &options.hold {
        return Some(format!("{}; {}", hold.describe(), hold.advice));
    }

    let minimum = twin.spec.min_replicas.unwrap_or(1);
    let may_fall = replicas.is_none_or(|replicas| replicas > minimum.into());

    let mut conditions = twin.status.conditions.iter();
    if let Some(overridden) =
        conditions.find(|one| one.r#type == OVERRIDDEN && one.status == "True")
    {
        let otherwise = replicas_without_options(&overridden.message).map(i64::from);
        if may_fall || otherwise > replicas {
            return Some(overridden.message.clone());
        }
    }

    // While a stabilization window keeps the pods, too, the status doesn't show that these options do.
    let is_paused = in_force(&options, now, None).pause.is_some();
    if is_paused && options.pause.is_some_and(|pause| pause.down) {
        return may_fall.then(|| "scale-downs are paused".to_owned());
    }

    let scheduled = options.schedule?.at(now.0)?.replicas;
    let is_at_schedule = replicas.is_none_or(|replicas| replicas <= scheduled.into());
    (may_fall && is_at_schedule).then(|| format!("its schedule keeps {scheduled} replicas"))
}

#[cfg(test)]
mod tests {
    use flyball_api::options::names::{PAUSED, PAUSED_UNTIL, SCHEDULE};
    use serde_json::{Value, json};

    use super::*;

    const NOON: Instant = Instant(12 * 3_600_000);

    /// The twin has a minimum of 2. `otherwise` is the replica count without options, if they have changed the last sync.
    fn is_held(annotations: &Value, otherwise: Option<i32>, replicas: Option<i64>) -> bool {
        let condition = otherwise.map(|count| {
            let message = format!("3 pods are busy; otherwise the replica count would be {count}");
            json!({"type": OVERRIDDEN, "status": "True", "message": message})
        });
        let twin = json!({
            "metadata": {"annotations": annotations},
            "spec": {"minReplicas": 2, "maxReplicas": 20},
            "status": {"conditions": Vec::from_iter(condition)},
        });

        holding(&serde_json::from_value(twin).unwrap(), replicas, NOON).is_some()
    }

    #[test]
    fn an_option_holds_replicas_that_the_built_in_controller_would_change() {
        let none = json!({});
        let paused = |direction| json!({PAUSED: direction});
        let ended = json!({PAUSED: "all", PAUSED_UNTIL: "1970-01-01T11:00:00Z"});
        let nine_from =
            |hour| json!({SCHEDULE: format!("9 from 0 {hour} * * * to 0 18 * * * in UTC")});

        for (annotations, otherwise, replicas, expected) in [
            (&none, None, Some(14), false),
            (&none, None, None, false),
            (&none, Some(1), Some(3), true),
            // The minimum was raised after the last sync.
            (&none, Some(1), Some(2), false),
            (&paused("up"), Some(8), Some(2), true),
            (&paused("up"), None, Some(14), false),
            (&paused("down"), None, Some(14), true),
            (&paused("all"), None, Some(2), false),
            (&paused("all"), None, None, true),
            (&paused("yes"), None, Some(14), true),
            (&ended, None, Some(14), false),
            (&nine_from(8), None, Some(9), true),
            (&nine_from(8), None, Some(10), false),
            (&nine_from(13), None, Some(9), false),
        ] {
            assert_eq!(
                is_held(annotations, otherwise, replicas),
                expected,
                "{annotations} {otherwise:?} {replicas:?}"
            );
        }
    }
}
