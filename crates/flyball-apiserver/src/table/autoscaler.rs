//! HorizontalPodAutoscalers in their `autoscaling/v2` form. The API crate makes their cells.

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_api::printing;
use flyball_api::time::{Time, UnixMs};
use flyball_manifest::schema::Gvk;
use serde::Deserialize as _;
use serde_json::Value;

use super::builtin::name;
use super::column::Column;

const AUTOSCALER: Gvk<'static> = Gvk::new("autoscaling", "v2", "HorizontalPodAutoscaler");

pub(super) static COLUMNS: [Column; 7] = [
    Column::NAME,
    Column::text("Reference").field(AUTOSCALER, &["spec", "scaleTargetRef"]),
    Column::text("Targets").field(AUTOSCALER, &["spec", "metrics"]),
    Column::text("MinPods").field(AUTOSCALER, &["spec", "minReplicas"]),
    Column::text("MaxPods").field(AUTOSCALER, &["spec", "maxReplicas"]),
    Column::text("Replicas").field(AUTOSCALER, &["status", "currentReplicas"]),
    Column::AGE,
];

pub(super) fn cells(object: &Value, now_ms: UnixMs) -> Vec<Value> {
    if let Ok(autoscaler) = HorizontalPodAutoscaler::deserialize(object) {
        return printing::cells(&autoscaler, Time::from_millis(now_ms));
    }
    // This cannot happen, because only valid objects are stored. An empty row would still show that the object exists.
    let mut blanks = vec![Value::Null; COLUMNS.len()];
    blanks[0] = name(object);
    blanks
}
