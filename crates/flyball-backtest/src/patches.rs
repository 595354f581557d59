//! Turns advice into a patch for each object.

use flyball_advice::Fields;
use flyball_advice::advice::sizes::Sizes;
use flyball_manifest::change::Change;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::judge::Judge;

/// A patch, or a sentence on what is in its way.
pub(crate) type PatchOrObstacle<T> = Result<T, String>;

/// How a result with new sizes is applied. One patch alone can do harm, so there are all or none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Patches {
    /// A merge patch with all fields of the result; in a report, a JSON patch if a trigger changes.
    pub(crate) autoscaler: Option<Value>,
    /// In that case the merge patch, which has all triggers with their credentials.
    #[serde(skip)]
    pub(crate) private_autoscaler: Option<Value>,
    /// A strategic merge patch. In a custom resource that would replace all containers, so it gets a JSON patch.
    pub(crate) workload: Option<Value>,
    /// The line that applies both. Smaller pods need the higher maximum, so the autoscaler comes first.
    pub(crate) command: String,
}

impl Patches {
    /// The patch for the autoscaler, and whether only the user may see it.
    pub fn autoscaler(&self) -> Option<(&Value, bool)> {
        let private = self.private_autoscaler.as_ref().map(|it| (it, true));
        private.or_else(|| Some((self.autoscaler.as_ref()?, false)))
    }

    /// The patch for the workload.
    pub const fn workload(&self) -> Option<&Value> {
        self.workload.as_ref()
    }
}

impl Judge<'_> {
    /// The merge patch for these fields of the autoscaler; `None` if there are none.
    pub(crate) fn patch_of_settings(
        &self,
        fields: &Fields,
    ) -> Result<PatchOrObstacle<Option<Value>>, String> {
        if fields.is_empty() {
            return Ok(Ok(None));
        }
        let change = Change::in_cluster(&self.subject.manifest, fields)?;
        Ok(change.obstacle().map_or_else(
            || Ok(Some(change.named_patch(self.subject.namespace()))),
            Err,
        ))
    }

    /// The patches for these fields and sizes.
    pub(crate) fn patches_of_sizes(
        &self,
        fields: &Fields,
        sizes: &Sizes,
    ) -> Result<PatchOrObstacle<Patches>, String> {
        let subject = self.subject;
        let in_namespace = |object: &Value| {
            let mut object = object.clone();
            object["metadata"]["namespace"] = subject.namespace().into();
            object
        };

        let autoscaler = (!fields.is_empty())
            .then(|| Change::in_cluster(&in_namespace(&subject.manifest), fields));
        let autoscaler = autoscaler.transpose()?;

        let mut old = in_namespace(&subject.template);
        old["spec"] = subject.workload.clone();
        let workload = sizes.resized(&old).filter(|new| *new != old);
        let workload = workload.map(|new| Change { old, new });

        let of_workload = || workload.as_ref().and_then(|_| Some(subject.operator()?.1));
        if let Some(obstacle) = autoscaler
            .as_ref()
            .and_then(Change::obstacle)
            .or_else(of_workload)
        {
            return Ok(Err(obstacle));
        }

        let workload_patch = |change: &Change| {
            if change.old["apiVersion"] != "apps/v1" {
                return change.patch().value().clone();
            }
            let mut patch = in_namespace(&subject.template);
            patch["spec"] = sizes.workload_patch().unwrap_or_default()["spec"].take();
            patch
        };
        let commands = autoscaler.iter().chain(&workload);
        let commands = commands.map(|it| it.command(&self.options.kubectl_flags).to_string());

        Ok(Ok(Patches {
            autoscaler: autoscaler
                .as_ref()
                .map(|it| it.named_patch(subject.namespace())),
            private_autoscaler: None,
            workload: workload.as_ref().map(workload_patch),
            command: commands.collect::<Vec<_>>().join(" && "),
        }))
    }
}
