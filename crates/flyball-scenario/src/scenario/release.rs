//! A release of Kubernetes as the profile of a scenario, such as `controller.profile: "1.34"`.

use flyball_core::release::Release;
use flyball_sim::setup::Setup;
use schemars::{Schema, SchemaGenerator, json_schema};
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

use super::{Controller, Profile, Scenario};

// With `remote`, serde derives functions of the type instead of these traits. They handle all other variants.
impl<'de> Deserialize<'de> for Profile {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let release = match &value {
            Value::String(name) => Release::named(name),
            // Without quotes, YAML reads a release as a number.
            Value::Number(name) => Release::named(&name.to_string()),
            _ => None,
        };

        match release {
            Some(release) => Ok(Self::Release(release)),
            None => Self::deserialize(&value).map_err(D::Error::custom),
        }
    }
}

impl Serialize for Profile {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Release(release) => serializer.serialize_str(release.name()),
            _ => Self::serialize(self, serializer),
        }
    }
}

impl Controller {
    /// The release that its profile names.
    pub(super) const fn release(&self) -> Option<Release> {
        match self.profile {
            Some(Profile::Release(release)) => Some(release),
            _ => None,
        }
    }
}

impl Scenario {
    /// The release of Kubernetes that its profile names, or else the annotation of an autoscaler.
    pub fn release(&self) -> Option<Release> {
        let mut hpas = self.workloads.iter().map(|workload| &workload.hpa);
        let stored = || hpas.find_map(|hpa| Setup::of_manifest(hpa).release);
        self.controller.release().or_else(stored)
    }
}

pub(super) fn schema(generator: &mut SchemaGenerator) -> Schema {
    let minors = Release::OLDEST.minor()..=Release::NEWEST.minor();
    let names: Vec<_> = minors.map(|minor| Release::nearest(minor).name()).collect();
    json_schema!({"anyOf": [generator.subschema_for::<Profile>(), {"enum": names}, {"type": "null"}]})
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_profile_is_written_as_it_was_read() {
        for (read, written) in [
            (json!("fraction"), "fraction"),
            (json!("upstream-1.32"), "upstream-1.32"),
            (json!("1.34"), "1.34"),
            (json!(1.34), "1.34"),
        ] {
            let profile: Profile = serde_json::from_value(read).unwrap();
            assert_eq!(json!(profile), written);
        }
        assert!(serde_json::from_value::<Profile>(json!("1.2")).is_err());
    }
}
