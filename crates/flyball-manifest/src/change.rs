//! Turns "these fields of the HPA should have these values" into a change of the object that the user has: an HPA of any version, or a
//! ScaledObject. Commands only print or write the [`Change`].
//!
//! Nothing else in the object may change, and no field may be left out silently.

pub mod keda;
mod old_version;
pub mod owner;
pub mod patch;

use std::collections::BTreeMap;

use flyball_api::autoscaling::{self, TWIN};
use flyball_api::json::{annotate, text};
use flyball_api::options::{SYNC_PERIOD, sync_period_path};
use flyball_api::{InputError, object};
use flyball_text::command_line::{CommandLine, patch_argument};
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::field::pointer;
use crate::keda::{Concern, Remark, SCALED_OBJECT, ScaledObject};
use crate::objects::AUTOSCALER;
use owner::ControllingOwner;
use patch::Patch;

const PERIOD: &str = "spec.syncPeriodSeconds";

/// New values by their paths in an HPA of autoscaling/v2, such as `spec.maxReplicas`.
type Fields = BTreeMap<String, Value>;

/// An object before and after a change.
#[derive(Clone, Debug)]
pub struct Change {
    /// As it is today.
    pub old: Value,
    /// As it should be.
    pub new: Value,
}

impl Change {
    /// The change of a manifest in a file. It only gets another API version if its own lacks one of the fields.
    ///
    /// # Errors
    /// It has no place for a field.
    pub fn of_manifest(manifest: &Value, fields: &Fields) -> Result<Self, InputError> {
        let new = match old_version::patched_in_own_version(manifest, fields) {
            Some(new) => new,
            None => patched(&old_version::as_current(manifest), fields)?,
        };
        let old = manifest.clone();
        Ok(Self { old, new })
    }

    /// The change of an object in a cluster. kubectl patches an HPA as autoscaling/v2, whichever version was exported.
    ///
    /// # Errors
    /// It has no place for a field.
    pub fn in_cluster(manifest: &Value, fields: &Fields) -> Result<Self, InputError> {
        let old = old_version::as_current(manifest);
        let new = patched(&old, fields)?;
        Ok(Self { old, new })
    }

    /// What `kubectl patch` makes of an object; `None` if it would fail.
    pub fn of_patch(object: &Value, patch: &Patch) -> Option<Self> {
        let mut new = object.clone();
        match patch {
            Patch::Merge(merge) => json_patch::merge(&mut new, merge),
            Patch::Json(operations) => {
                let operations = json_patch::Patch::deserialize(operations).ok()?;
                json_patch::patch(&mut new, &operations).ok()?;
            }
        }
        let old = object.clone();
        Some(Self { old, new })
    }

    /// The object as kubectl names it, such as `hpa/web`.
    pub fn object(&self) -> String {
        let kind = match text(&self.old["kind"]) {
            _ if self.old["apiVersion"] == TWIN => "fhpa".to_owned(),
            AUTOSCALER => "hpa".to_owned(),
            kind => kind.to_lowercase(),
        };
        format!("{kind}/{}", object::name(&self.old))
    }

    /// The path and the new value of each field that differs.
    pub fn paths(&self) -> Vec<(String, &Value)> {
        patch::changed_fields("spec", &self.old["spec"], &self.new["spec"])
    }

    /// Who controls the object, and so can undo the change. KEDA's labels are enough for its HPA.
    pub fn owner(&self) -> Option<ControllingOwner<'_>> {
        let of_keda = keda::owner_of_hpa(&self.old).map(|name| ControllingOwner {
            kind: SCALED_OBJECT,
            name,
        });
        of_keda.or_else(|| ControllingOwner::of(&self.old))
    }

    /// Why KEDA would refuse the new ScaledObject. Triggers may lack their addresses, so only new errors count.
    pub fn refusal(&self) -> Option<Remark> {
        let errors = |object: &Value| {
            let mut remarks = ScaledObject::read(object).remarks;
            remarks.retain(|it| it.concern == Concern::Refused);
            remarks
        };

        let old = (self.old["kind"] == SCALED_OBJECT).then(|| errors(&self.old))?;
        let new = errors(&self.new);
        let has_more = new.len() > old.len();
        new.into_iter().find(|it| has_more && !old.contains(it))
    }

    /// A sentence that is printed in place of the patch, if the user must not apply that.
    pub fn obstacle(&self) -> Option<String> {
        let owned = self.owner().map(|owner| owner.advice(&self.object()));
        owned.or_else(|| {
            let Remark {
                message, advice, ..
            } = self.refusal()?;
            Some(format!(
                "KEDA would refuse that change, because {message}: {advice}."
            ))
        })
    }

    /// The patch to print.
    pub fn patch(&self) -> Patch {
        Patch::between(&self.old, &self.new)
    }

    /// The patch for `kubectl patch --type merge`. It can have all triggers with their credentials.
    pub fn merge_patch(&self) -> Value {
        patch::merge_patch(&self.old, &self.new)
    }

    /// The same with what names the object in this namespace, as kustomize needs it.
    pub fn named_patch(&self, namespace: &str) -> Value {
        let mut patch = self.merge_patch();
        patch["apiVersion"] = self.old["apiVersion"].clone();
        patch["kind"] = self.old["kind"].clone();
        patch["metadata"]["name"] = object::name(&self.old).into();
        patch["metadata"]["namespace"] = namespace.into();
        patch
    }

    /// The command that makes the change in a cluster, which the `flags` select. To apply an export instead would conflict with the
    /// cluster's newer version, and would also set the exported replica count.
    pub fn command(&self, flags: &[String]) -> CommandLine {
        let mut command = CommandLine::new("kubectl").args(flags);
        if let Some(namespace) = self.old["metadata"]["namespace"].as_str() {
            command = command.fixed("-n").arg(namespace);
        }
        command = command.fixed("patch").arg(self.object());

        let patch = match self.patch() {
            // All metrics would make a long command.
            Patch::Merge(merge) if merge["spec"]["metrics"].is_array() => {
                Patch::json(&self.old, &self.new)
            }
            patch => patch,
        };
        let command = command.fixed(patch.flag()).fixed("-p");
        command.arg(patch_argument(patch.value()))
    }
}

/// The manifest with these fields of its autoscaler.
///
/// # Errors
/// It is of an older version than autoscaling/v2, or has no place for a field.
pub fn patched(manifest: &Value, set: &Fields) -> Result<Value, InputError> {
    if !old_version::is_current(manifest) {
        let why = "only autoscaling/v2 has all the fields: convert the autoscaler with `flyball convert --to v2`";
        return Err(why.into());
    }

    let mut new = manifest.clone();
    let is_scaled_object = manifest["kind"] == SCALED_OBJECT;
    let mut has_period_field = false;
    if !is_scaled_object {
        let hpa = autoscaling::stored(manifest).map_err(InputError::new)?;
        // Where the period is an annotation, the API server doesn't know the field.
        has_period_field = sync_period_path(&hpa) == PERIOD;

        let has_default_metric = manifest["spec"]["metrics"][0].is_null();
        if has_default_metric && set.keys().any(|it| it.starts_with("spec.metrics")) {
            new["spec"]["metrics"] = json!(hpa.spec.metrics);
        }
    }

    for (field, value) in set {
        if field == PERIOD && !has_period_field {
            annotate(&mut new, SYNC_PERIOD, value.to_string());
            continue;
        }

        let (path, value) = if is_scaled_object {
            keda::place_in_scaled_object(&new, field, value)?
        } else {
            (field.clone(), value.clone())
        };
        *entry(&mut new, &path).ok_or_else(|| format!("the autoscaler has no {path}"))? = value;
    }
    Ok(new)
}

/// The value at a path such as `spec.metrics[0].resource`. A missing field is added; `None` for a missing element of a list.
pub fn entry<'v>(mut object: &'v mut Value, path: &str) -> Option<&'v mut Value> {
    for key in pointer(path).split('/').skip(1) {
        object = match key.parse::<usize>() {
            Ok(index) => object.get_mut(index)?,
            Err(_) if object.is_object() || object.is_null() => &mut object[key],
            Err(_) => return None,
        };
    }
    Some(object)
}

/// The path of each metric's target in autoscaling/v2, for an HPA of any version or a ScaledObject.
pub fn target_paths(manifest: &Value) -> Vec<String> {
    let path = |(index, metric): (usize, &Value)| {
        metric.as_object()?.iter().find_map(|(source, fields)| {
            let mut names = ["averageUtilization", "averageValue", "value"].into_iter();
            let name = names.find(|name| !fields["target"][name].is_null())?;
            Some(format!("spec.metrics[{index}].{source}.target.{name}"))
        })
    };

    let metrics = json!(keda::metrics_of(manifest));
    flyball_api::json::items(&metrics)
        .enumerate()
        .filter_map(path)
        .collect()
}

#[cfg(test)]
mod tests;
