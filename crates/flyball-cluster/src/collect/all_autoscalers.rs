//! Collects all autoscalers, without the objects that they scale.

use flyball_api::keda;
use flyball_api::kinds::{Resource, SCALED_OBJECTS};
use flyball_hpa::keda::period::fields_of_period;
use serde_json::Value;

use crate::client::{Cluster, ClusterError};
use crate::list;

/// All autoscalers, of one namespace or of the cluster.
///
/// # Errors
/// The server doesn't answer, or may not be asked, or there is no such namespace.
pub async fn autoscalers(
    cluster: &Cluster,
    namespace: Option<&str>,
) -> Result<Vec<Value>, ClusterError> {
    with_others(cluster, namespace, &[], |_| {}).await
}

/// All autoscalers and the ScaledObjects, which have the options of KEDA's HPAs. If there are such HPAs but their ScaledObjects can't be
/// listed, `unlisted` gets the reason.
///
/// # Errors
/// As for [`autoscalers`].
pub async fn autoscalers_and_scaled_objects(
    cluster: &Cluster,
    namespace: Option<&str>,
    unlisted: impl FnOnce(ClusterError),
) -> Result<Vec<Value>, ClusterError> {
    let mut failure = None;
    let all = with_others(cluster, namespace, &[SCALED_OBJECTS], |error| {
        failure = Some(error);
    })
    .await?;

    if let Some(error) = failure
        && all.iter().any(|one| keda::owner_of_object(one).is_some())
    {
        unlisted(error);
    }
    Ok(all)
}

/// `unlisted` gets the reason why one of the `others` can't be listed.
async fn with_others(
    cluster: &Cluster,
    namespace: Option<&str>,
    others: &[Resource],
    mut unlisted: impl FnMut(ClusterError),
) -> Result<Vec<Value>, ClusterError> {
    let mut all = Vec::new();
    let keep = |mut item: Value| {
        drop_field_lists(&mut item);
        all.push(item);
    };

    let mut failure = None;
    let skipped = |resource, error| {
        if others.contains(&resource) {
            return unlisted(error);
        }

        // Without the definition of twins, few users may list them, so a refusal says nothing.
        failure = Some(error)
            .filter(|error| !matches!(error, ClusterError::Refused(_) | ClusterError::Gateway(_)));
    };
    list::autoscalers(cluster, namespace, others, keep, skipped).await?;
    failure.map_or(Ok(all), Err)
}

/// Keeps the field managers, but hardly any of their lists of fields, which are larger than the rest of the object.
pub(crate) fn drop_field_lists(object: &mut Value) {
    let entries = object
        .pointer_mut("/metadata/managedFields")
        .and_then(Value::as_array_mut);
    for entry in entries
        .into_iter()
        .flatten()
        .filter_map(Value::as_object_mut)
    {
        let fields = entry.remove("fieldsV1");
        if let Some(needed) = fields.as_ref().and_then(fields_of_period) {
            entry.insert("fieldsV1".to_owned(), needed);
        }
    }
}
