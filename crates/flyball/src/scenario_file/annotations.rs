//! The annotations that `--set` and `--sweep` give an autoscaler. They go into its manifest before a scenario is made of that, because
//! the clock, the duration and the queue follow from them.

use flyball_api::json::annotate;
use flyball_api::metric_kind::kind::METRIC_KIND;
use flyball_api::object::remove_meta;
use flyball_api::options::SYNC_PERIOD;
use flyball_api::options::names::{is_option, short};
use flyball_api::simulation::annotations::{Purpose, SimulationAnnotation};
use flyball_manifest::objects::Object;
use flyball_manifest::resolve::Resolved;
use serde_json::Value;

use super::fields::long_name;
use crate::exit::UsageError;

/// An annotation of an autoscaler that a path names.
#[derive(Clone, Debug)]
pub(super) struct AnnotationPath {
    /// The index of the autoscaler's workload.
    workload: usize,
    name: String,
}

/// An annotation with the value to try.
pub(super) type Tried = (AnnotationPath, Value);

impl AnnotationPath {
    /// `None` for any other field. The sync period is a setting like those in `spec`, and nothing is derived from it.
    pub(super) fn of(path: &str) -> Option<Self> {
        let path = long_name(path);
        let (workload, field) = match path.strip_prefix("workloads[") {
            Some(rest) => rest.split_once("].hpa.")?,
            None => ("0", path.strip_prefix("hpa.").unwrap_or(&path)),
        };

        let name = field.strip_prefix("metadata.annotations.")?;
        let purpose = SimulationAnnotation::named(name).map(|one| one.purpose);
        (name != SYNC_PERIOD && purpose != Some(Purpose::Written)).then_some(Self {
            workload: workload.parse().ok()?,
            name: name.to_owned(),
        })
    }

    /// Whether it is one of the annotations for simulations.
    pub(super) fn is_listed(&self) -> bool {
        SimulationAnnotation::named(&self.name).is_some()
    }

    /// The text that this annotation of a `manifest` gets for a flag's value.
    pub(super) fn text(&self, manifest: &Value, value: &Value) -> Result<String, UsageError> {
        let text = value
            .as_str()
            .map_or_else(|| value.to_string(), str::to_owned);
        if let Some(listed) = SimulationAnnotation::named(&self.name) {
            (listed.check)(&text).map_err(|why| UsageError(why.at(short(&self.name)).0))?;
        }

        // The first entry that fits a metric applies, and the other metrics keep their kinds.
        Ok(
            match manifest["metadata"]["annotations"][METRIC_KIND].as_str() {
                Some(others) if self.name == METRIC_KIND => format!("{text},{others}"),
                _ => text,
            },
        )
    }
}

/// A copy of the objects with these annotations; `None` if there are none.
pub(super) fn added(
    objects: &[Object],
    tried: &[Tried],
) -> Result<Option<Vec<Object>>, UsageError> {
    if tried.is_empty() {
        return Ok(None);
    }
    let scalers = Resolved::of_objects(objects).scalers;
    let mut objects = objects.to_vec();

    // Without any autoscaler, the scenario says what is missing.
    for (path, value) in tried.iter().filter(|_| !scalers.is_empty()) {
        let index = path.workload;
        let scaler = scalers
            .get(index)
            .ok_or_else(|| UsageError(format!("workloads: there is no element {index}")))?;

        let manifest = &mut objects[scaler.manifest].value;
        let text = path.text(manifest, value)?;
        annotate(manifest, &path.name, text);

        // Whoever tries an option asks what Flyball would do with it, whichever controller scales now.
        if let Some(hpa) = scaler.hpa.filter(|_| is_option(&path.name)) {
            remove_meta(&mut objects[hpa].value, "managedFields");
        }
    }
    Ok(Some(objects))
}
