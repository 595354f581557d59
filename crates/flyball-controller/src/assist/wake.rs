//! The writes to an HPA: setting or removing the mark, and restoring the field managers.
//!
//! Each patch has the resourceVersion that it is based on, so no edit of a user is lost. Each leaves a state that the next one
//! can clean up without any memory.

use std::time::Duration;

use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
use flyball_client::api_client::Call;
use flyball_client::api_error::{ApiError, Asked};
use flyball_client::path;
use flyball_hpa::assist::mark::{self, tolerance};
use http::Method;
use serde_json::{Map, Value, json};

use super::{Assistant, managers};
use crate::key::ObjectKey;

/// **Bound:** attempts to patch an HPA that others change at the same time.
const ATTEMPTS: u32 = 5;
/// How often the cache is checked for the result of a sync.
const ANSWER_POLL: Duration = Duration::from_millis(20);

/// What to do with the mark.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MarkChange {
    /// Set it, or remove it if it is there. Both make the built-in controller sync.
    Toggle,
    Remove,
}

/// The result of a write to an HPA.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PatchResult {
    /// There was nothing to change.
    Unneeded,
    /// It is not safe at the moment.
    Postponed,
    /// It was made, and the HPA has this generation.
    Written(i64),
}

/// Says whether the HPA, as the API server has it now, may be written.
pub(super) type IsSafeToPatch<'f> = &'f (dyn Fn(&HorizontalPodAutoscaler) -> bool + Sync);

impl Assistant {
    pub(super) async fn change_mark(
        &self,
        key: &ObjectKey,
        change: MarkChange,
        is_safe: IsSafeToPatch<'_>,
    ) -> Result<PatchResult, ApiError> {
        let own_tolerance = self.built_in.settings.tolerance;
        self.patch(key, is_safe, |mut hpa| {
            let before = hpa.spec.clone();
            let was_marked = mark::remove(&mut hpa.spec.metrics) | tolerance::remove(&mut hpa.spec);
            if change == MarkChange::Toggle && !was_marked {
                if tolerance::is_needed(&hpa) {
                    tolerance::set(&mut hpa.spec, own_tolerance);
                } else {
                    mark::set(&mut hpa.spec.metrics);
                }
            }

            let mut spec = Map::new();
            if hpa.spec.metrics != before.metrics {
                managers::lend(&mut hpa.metadata.managed_fields);
                spec.insert("metrics".to_owned(), json!(hpa.spec.metrics));
            }
            if hpa.spec.behavior != before.behavior {
                let mut behavior = json!(hpa.spec.behavior);
                for rules in behavior
                    .as_object_mut()
                    .into_iter()
                    .flat_map(Map::values_mut)
                {
                    // A merge patch removes a field only if it is null.
                    if let Some(rules) = rules.as_object_mut().filter(|_| was_marked) {
                        rules.entry("tolerance").or_insert(Value::Null);
                    }
                }
                spec.insert("behavior".to_owned(), behavior);
            }

            (!spec.is_empty()).then(|| json!({"metadata": metadata(&hpa), "spec": spec}))
        })
        .await
    }

    pub(super) async fn restore_managers(
        &self,
        key: &ObjectKey,
        is_safe: IsSafeToPatch<'_>,
    ) -> Result<PatchResult, ApiError> {
        self.patch(key, is_safe, |mut hpa| {
            managers::give_back(&mut hpa.metadata.managed_fields)
                .then(|| json!({"metadata": metadata(&hpa)}))
        })
        .await
    }

    /// Waits until the status is about `generation` and about all later changes of the spec, and returns its desired replica count.
    /// Returns `None` after the time `patience`.
    pub(super) async fn await_sync(
        &self,
        key: &ObjectKey,
        generation: i64,
        patience: Duration,
    ) -> Option<i32> {
        let end = self.clock.elapsed() + patience;
        while let Some(hpa) = self.hpas.get(key).filter(|_| self.clock.elapsed() < end) {
            let latest = hpa.metadata.generation.max(generation).max(1);
            if hpa.status.observed_generation >= Some(latest) {
                return Some(hpa.status.desired_replicas);
            }
            self.clock.sleep(ANSWER_POLL).await;
        }
        None
    }

    /// Reads the HPA, and sends the merge patch that `make` returns for it, if any.
    async fn patch(
        &self,
        key: &ObjectKey,
        is_safe: IsSafeToPatch<'_>,
        make: impl Fn(HorizontalPodAutoscaler) -> Option<Value>,
    ) -> Result<PatchResult, ApiError> {
        let all = path::collection(
            "autoscaling",
            "v2",
            &key.namespace,
            "horizontalpodautoscalers",
        );
        let one = format!("{all}/{}", path::segment(&key.name));
        let as_own = path::with_query(one.clone(), &[("fieldManager", mark::MANAGER)]);
        let asked = Asked {
            resource: "horizontalpodautoscalers.autoscaling",
            name: &key.name,
        };

        let mut attempt = 1;
        loop {
            // The cache does not have the fields of the managers.
            let hpa = self.client.object(Call::get(&one, asked)).await?;
            let patch = match (is_safe(&hpa), make(hpa)) {
                (_, None) => return Ok(PatchResult::Unneeded),
                (false, _) => return Ok(PatchResult::Postponed),
                (true, Some(patch)) => patch,
            };

            let call = Call {
                method: Method::PATCH,
                path: &as_own,
                asked,
                body: Some(("application/merge-patch+json", patch.to_string().into())),
            };
            match self.client.object::<HorizontalPodAutoscaler>(call).await {
                Err(error) if error.is_conflict() && attempt < ATTEMPTS => attempt += 1,
                result => return result.map(|hpa| PatchResult::Written(hpa.metadata.generation)),
            }
        }
    }
}

fn metadata(hpa: &HorizontalPodAutoscaler) -> Value {
    let metadata = &hpa.metadata;
    json!({"resourceVersion": metadata.resource_version, "managedFields": metadata.managed_fields})
}
