//! What a repository can't take of the advice for a workload. Its next search then does without that.

use flyball_advice::case::goal::Floor;
use flyball_advice::case::kept::path_of_resource;
use flyball_advice::sized_value::SizedValue;
use serde_json::Value;

use crate::cuts::{amount_of, value_at};

/// The limits of one workload's advice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Unwritable {
    /// Paths of `--keep`, each with its reason.
    pub kept: Vec<(String, String)>,
    pub floors: Vec<Floor>,
}

impl Unwritable {
    /// Adds the field at this `path`, which has no place. If its key sizes other workloads too, `shared` is the highest amount that one of them
    /// needs, and the field first tries that. Returns whether anything is new.
    pub(crate) fn add(
        &mut self,
        path: &str,
        container: Option<&str>,
        shared: Option<&Value>,
    ) -> bool {
        let value = value_at(path, container);
        let untried = value
            .as_ref()
            .filter(|value| self.floors.iter().all(|floor| floor.value != **value));
        if let Some(value) = untried
            && let Some(amount) = shared.and_then(|shared| amount_of(value, shared))
        {
            let why = "its key in the repository also sizes a workload that needs more".to_owned();
            self.floors.push(Floor {
                value: value.clone(),
                amount,
                why,
            });
            return true;
        }

        let path = match value {
            Some(SizedValue::Container(name, resource)) => path_of_resource(&name, resource),
            _ => path.to_owned(),
        };
        let kept = (
            path,
            "the repository has no place for another value".to_owned(),
        );
        let is_new = !self.kept.contains(&kept);
        self.kept.extend(is_new.then_some(kept));
        is_new
    }
}
