//! Recognizes a JVM, and reads the size of its heap from its command, its variables and the ConfigMaps that those come from.

use std::collections::BTreeSet;

use flyball_api::json::{items, text};
use flyball_api::object;
use serde_json::Value;

use super::container::containers_of;

/// Words in an image or a command that show a JVM.
const WORDS: [&str; 7] = [
    "java", "jdk", "jre", "temurin", "corretto", "tomcat", "jetty",
];
/// How the names of a JVM's variables begin.
const VARIABLES: [&str; 5] = ["JAVA_", "_JAVA_", "JDK_", "JVM_", "CATALINA_"];

/// What a container shows about a JVM.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Jvm {
    /// Whether anything shows that it runs one.
    pub is_present: bool,
    /// The name of a ConfigMap with its variables that is not at hand.
    pub missing_config_map: Option<String>,
    /// Whether any of its variables come from a Secret, which is never read.
    has_secret_variables: bool,
    initial_heap: Option<HeapSize>,
    largest_heap: Option<HeapSize>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum HeapSize {
    Bytes(f64),
    PercentOfLimit(f64),
    /// The flag's value is a variable, or no size.
    Unknown,
}

impl Jvm {
    /// `manifests` are those of one container: in the template, and in a running pod.
    pub(super) fn of_container(manifests: &[&Value], config_maps: &[&Value]) -> Self {
        let mut jvm = Self::default();
        let mut data_of = |reference: &Value| {
            let name = reference["name"].as_str()?;
            let found = config_maps.iter().find(|map| object::name(map) == name);
            if found.is_none() {
                jvm.missing_config_map = Some(name.to_owned());
            }
            found?["data"].as_object()
        };

        let mut variables: Vec<(&str, &str)> = Vec::new();
        let mut words = Vec::new();
        let mut has_secret_variables = false;
        for container in manifests {
            for source in items(&container["envFrom"]) {
                let data = data_of(&source["configMapRef"]).into_iter().flatten();
                variables.extend(data.map(|(name, value)| (name.as_str(), text(value))));
                has_secret_variables |= source["secretRef"].is_object();
            }
            for variable in items(&container["env"]) {
                let name = text(&variable["name"]);
                let reference = &variable["valueFrom"]["configMapKeyRef"];
                let referred =
                    data_of(reference).and_then(|data| data.get(text(&reference["key"])));
                variables.push((name, text(referred.unwrap_or_else(|| &variable["value"]))));
                has_secret_variables |=
                    is_jvm_variable(name) && variable["valueFrom"]["secretKeyRef"].is_object();
            }
            words.extend(
                items(&container["command"])
                    .chain(items(&container["args"]))
                    .chain([&container["image"]])
                    .map(text),
            );
        }

        let texts: Vec<_> = variables
            .iter()
            .map(|(_, value)| *value)
            .chain(words.iter().copied())
            .collect();
        let initial_heap = HeapSize::of_flags(
            &texts,
            &["-Xms", "-XX:InitialHeapSize=", "-XX:MinHeapSize="],
            "-XX:InitialRAMPercentage=",
        );
        let largest_heap = HeapSize::of_flags(
            &texts,
            &["-Xmx", "-XX:MaxHeapSize="],
            "-XX:MaxRAMPercentage=",
        );

        Self {
            is_present: initial_heap.or(largest_heap).is_some()
                || variables.iter().any(|(name, _)| is_jvm_variable(name))
                || words
                    .iter()
                    .any(|word| WORDS.iter().any(|known| word.contains(known))),
            has_secret_variables,
            initial_heap,
            largest_heap,
            ..jvm
        }
    }

    /// The bytes that the heap takes from the start, with this memory limit; 0 without a JVM. The error is a clause that says why the
    /// flags don't show that.
    pub fn committed_heap(&self, limit: Option<i64>) -> Result<f64, String> {
        if !self.is_present {
            return Ok(0.0);
        }

        match (self.initial_heap, &self.missing_config_map) {
            (Some(size), _) => size.bytes(limit).ok_or_else(|| {
                "the initial heap of its JVM depends on a variable or on the node".to_owned()
            }),
            (None, Some(name)) => Err(format!(
                "the flags of its JVM may be in the ConfigMap {name}, which was not read"
            )),
            (None, None) if self.has_secret_variables => {
                Err("the flags of its JVM may be in a Secret, which is never read".to_owned())
            }
            (None, None) if self.largest_heap.is_none() => {
                Err("the pod doesn't show the flags for the heap of its JVM".to_owned())
            }
            (None, None) => Ok(0.0),
        }
    }

    /// The bytes to which the heap may grow with this memory limit, if the flags show that.
    pub fn largest_heap(&self, limit: Option<i64>) -> Option<f64> {
        self.largest_heap?.bytes(limit)
    }
}

impl HeapSize {
    /// A size in bytes overrides a percentage. Which of several variables a program uses is unknown, so the largest value counts.
    fn of_flags(texts: &[&str], flags_for_bytes: &[&str], flag_for_percent: &str) -> Option<Self> {
        let largest = |flags: &[&str], size: fn(f64) -> Self| {
            let rests = flags
                .iter()
                .flat_map(|flag| texts.iter().flat_map(move |text| text.split(*flag).skip(1)));
            let largest = rests
                .map(leading_amount)
                .reduce(|one, other| Some(one?.max(other?)))?;
            Some(largest.map_or(Self::Unknown, size))
        };
        largest(flags_for_bytes, Self::Bytes)
            .or_else(|| largest(&[flag_for_percent], Self::PercentOfLimit))
    }

    /// Without a limit, a percentage is one of the node's memory.
    fn bytes(self, limit: Option<i64>) -> Option<f64> {
        match self {
            Self::Bytes(bytes) => Some(bytes),
            Self::PercentOfLimit(percent) => Some(limit? as f64 * percent / 100.0),
            Self::Unknown => None,
        }
    }
}

/// The amount with which a text begins, such as `512m` or `62.5`.
fn leading_amount(text: &str) -> Option<f64> {
    let end = text.find(|letter: char| !letter.is_ascii_digit() && letter != '.');
    let (number, rest) = text.split_at(end.unwrap_or(text.len()));
    let unit = rest
        .chars()
        .next()
        .and_then(|letter| "kmgt".find(letter.to_ascii_lowercase()));

    let factor = unit.map_or(1_u64, |position| 1024 << (10 * position));
    Some(number.parse::<f64>().ok()? * factor as f64)
}

fn is_jvm_variable(name: &str) -> bool {
    VARIABLES.iter().any(|start| name.starts_with(start))
}

/// The names of the ConfigMaps from which the containers of a pod's spec get variables.
pub fn config_maps_with_variables(spec: &Value) -> BTreeSet<&str> {
    let references = containers_of(spec).flat_map(|container| {
        let whole = items(&container["envFrom"]).map(|source| &source["configMapRef"]);
        whole.chain(
            items(&container["env"]).map(|variable| &variable["valueFrom"]["configMapKeyRef"]),
        )
    });
    references
        .filter_map(|reference| reference["name"].as_str())
        .collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_committed_heap_follows_the_flags_wherever_they_are() {
        let map = json!({"kind": "ConfigMap", "metadata": {"name": "flags"}, "data": {"HEAP": "-Xms1536m -Xmx2g"}});
        let options = |value: &str| json!({"env": [{"name": "JAVA_TOOL_OPTIONS", "value": value}]});
        let key = |map: &str| json!({"env": [{"name": "JAVA_OPTS", "valueFrom": {"configMapKeyRef": {"name": map, "key": "HEAP"}}}]});

        for (container, mebibytes) in [
            (
                json!({"image": "nginx", "envFrom": [{"secretRef": {"name": "db"}}]}),
                Some(0),
            ),
            (options("-Xms3G -Xmx3G"), Some(3072)),
            (options("-XX:InitialRAMPercentage=62.5"), Some(2560)),
            (
                options("-XX:InitialRAMPercentage=50 -Xms524288k"),
                Some(512),
            ),
            (options("-XX:MaxRAMPercentage=75"), Some(0)),
            (
                json!({"command": ["sh", "-c", "OPTS='-Xms1g' run"]}),
                Some(1024),
            ),
            (
                json!({"image": "web", "envFrom": [{"configMapRef": {"name": "flags"}}]}),
                Some(1536),
            ),
            (key("flags"), Some(1536)),
            (key("other"), None),
            (options("-Xms$(HEAP)"), None),
            (json!({"image": "eclipse-temurin"}), None),
            (
                json!({"args": ["-Xmx1g"], "envFrom": [{"secretRef": {"name": "db"}}]}),
                None,
            ),
        ] {
            let heap = Jvm::of_container(&[&container], &[&map]).committed_heap(Some(4 << 30));
            assert_eq!(
                heap.ok().map(|bytes| bytes as u64 >> 20),
                mebibytes,
                "{container}"
            );
        }
    }
}
