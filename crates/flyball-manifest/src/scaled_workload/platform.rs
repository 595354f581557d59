//! Recognizes the platforms that derive a pod's machine or its limits from its requests.

use flyball_api::json::text;
use serde_json::Value;

/// Such a platform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Platform {
    /// Its name in a sentence.
    pub name: &'static str,
    /// How the keys of its labels and annotations begin.
    key_prefix: &'static str,
    /// How the names of its nodes begin.
    node_prefix: &'static str,
}

const PLATFORMS: [Platform; 2] = [
    Platform {
        name: "Fargate",
        key_prefix: "eks.amazonaws.com/fargate",
        node_prefix: "fargate-",
    },
    Platform {
        name: "GKE Autopilot",
        key_prefix: "autopilot.gke.io/",
        node_prefix: "gk3-",
    },
];

impl Platform {
    /// The platform that has a node with this name.
    pub fn of_node(name: &str) -> Option<Self> {
        PLATFORMS
            .into_iter()
            .find(|platform| name.starts_with(platform.node_prefix))
    }

    /// The platform that the metadata or the node of a workload, a template or a pod shows.
    pub(super) fn of_object(object: &Value) -> Option<Self> {
        let maps = ["labels", "annotations"].map(|map| object["metadata"][map].as_object());
        let of_key = |key: &String| {
            PLATFORMS
                .into_iter()
                .find(|platform| key.starts_with(platform.key_prefix))
        };

        let mut keys = maps.into_iter().flatten().flat_map(|map| map.keys());
        keys.find_map(of_key)
            .or_else(|| Self::of_node(text(&object["spec"]["nodeName"])))
    }
}
