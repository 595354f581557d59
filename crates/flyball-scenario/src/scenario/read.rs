//! Reads scenarios from YAML or JSON. Every problem has its place and what to do.

use std::fmt;
use std::sync::{Arc, LazyLock};

use flyball_api::InputError;
use flyball_api::gates::{Gate, Gates};
use flyball_manifest::{Checker, Fault, Node, Problem, field, keda, yaml};
use flyball_sim::fleet::PODS_MAX;
use serde_json::Value;
use thiserror::Error;

use super::keda::{Managed, share_minimum};
use super::size::LOAD_DAYS_MAX;
use super::{Scenario, csv, target_types};

/// Kept in a static, because creating it takes longer than a short run. The feature gate is on,
/// because many scenarios are about the sync period of an autoscaler.
pub(super) static SERVER: LazyLock<Checker> =
    LazyLock::new(|| Checker::new(Gates::default().with(Gate::ConfigurableSyncPeriod, true)));

/// The fields of a scenario that belong to no workload.
pub const FIELDS: [&str; 5] = ["description", "duration", "seed", "controller", "workloads"];

/// A scenario as text, with fields that can be changed before it is read.
#[derive(Clone, Debug)]
pub struct Document {
    text: Arc<[u8]>,
    pub(super) written: Arc<Node>,
    pub(super) value: Value,
    notes: Vec<String>,
}

/// The problems of a text that is not a valid scenario.
#[derive(Debug, Error)]
#[error("the scenario is invalid; problems: {}", .0.len())]
pub struct Refused(pub Vec<Problem>);

impl Document {
    /// Reads a file's bytes. `open` returns the text of the CSV files that it names.
    ///
    /// # Errors
    /// It is not a YAML document, or one of its files can't be used.
    pub fn read(bytes: &[u8], open: &csv::Open<'_>) -> Result<Self, Refused> {
        let written = Node::of_file(bytes).map_err(|report| Refused(report.problems))?;
        let mut value = written.to_value();
        let unusable = |(path, why): (String, String)| {
            Refused(vec![problem(&written, &path, why, String::new())])
        };
        let mut notes = Vec::new();
        csv::inline(&mut value, "", open, &mut notes).map_err(unusable)?;
        if FIELDS.iter().all(|field| value.get(field).is_none()) {
            let why =
                "this is neither a scenario, which has workloads, nor a manifest, which has a kind";
            let advice =
                "give another file; after a failed download, it may contain an error message";
            let found = problem(&written, "", why.to_owned(), advice.to_owned());
            return Err(Refused(vec![found]));
        }
        Ok(Self {
            text: bytes.into(),
            written: Arc::new(written),
            value,
            notes,
        })
    }

    /// How each file with a measured load was read, one line each.
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// The first duplicate field. Only the last one of them is used.
    pub(super) fn twice(&self) -> Option<Problem> {
        let read = yaml::read(&self.text, yaml::Options::default());
        let error = read.err()?;
        let text = error.to_string();
        let name = text.split("duplicate mapping key").nth(1)?;
        let name = name
            .trim_start_matches(':')
            .lines()
            .next()
            .unwrap_or_default();
        let name = name.split([',', ' ']).find(|word| !word.is_empty());
        let at = error.location();
        let number = |value: u64| usize::try_from(value).unwrap_or(usize::MAX);
        Some(Problem {
            line: at.map_or(1, |at| number(at.line())),
            column: at.map_or(1, |at| number(at.column())),
            object: String::new(),
            field: name.unwrap_or_default().to_owned(),
            fault: Fault::DuplicateField,
            message: "the field is duplicated, and only the last one is used".to_owned(),
            advice: "remove one of them".to_owned(),
        })
    }

    /// The content, with all changes.
    pub fn value(&self) -> &Value {
        &self.value
    }

    /// The text with all changes. Unchanged parts keep their formatting.
    pub fn text(&self) -> String {
        // This can't fail, because the text has been read before.
        Node::rewrite(&self.text, &self.value).unwrap_or_default()
    }

    /// Sets a field, such as `controller.tolerance` or `workloads[1].hpa.spec.maxReplicas`. A path
    /// that does not begin with a field of the scenario belongs to the first workload:
    /// `hpa.spec.maxReplicas`. Null removes the field.
    ///
    /// # Errors
    /// The parent of the field does not exist; the text names the last part of the path that does.
    pub fn try_set(&mut self, path: &str, value: Value) -> Result<(), InputError> {
        let first = path.split(['.', '[']).next().unwrap_or_default();
        let full = if FIELDS.contains(&first) {
            path.to_owned()
        } else {
            format!("workloads[0].{path}")
        };

        // The name of an annotation has dots, and its value is always a text.
        if let Some((metadata, name)) = full.split_once(".annotations.") {
            let path = format!("{metadata}.annotations");
            let all = self.value.pointer(&field::pointer(&path));
            let mut all = all.and_then(Value::as_object).cloned().unwrap_or_default();
            match value {
                Value::Null => all.remove(name),
                Value::String(_) => all.insert(name.to_owned(), value),
                _ => all.insert(name.to_owned(), value.to_string().into()),
            };
            return self.try_set(&path, all.into());
        }

        if value.is_null() {
            self.take_out(&full);
            return Ok(());
        }

        let mut place = &mut self.value;
        for part in full.replace('[', ".[").split('.') {
            let index = part
                .strip_prefix('[')
                .and_then(|part| part.strip_suffix(']'));
            place = match index {
                Some(index) => {
                    let index: usize = index
                        .parse()
                        .map_err(|_| format!("{path}: [{index}] is not an index"))?;
                    place
                        .get_mut(index)
                        .ok_or_else(|| format!("{path}: there is no element {index}"))?
                }
                None if place.is_object() || place.is_null() => &mut place[part],
                None => {
                    return Err(format!(
                        "{path}: there can't be a field {part}, because its parent is not an object"
                    )
                    .into());
                }
            };
        }

        *place = value;

        if let Some(hpa) = full.strip_suffix(".spec.minReplicas")
            && let Some(hpa) = self.value.pointer_mut(&field::pointer(hpa))
        {
            share_minimum(hpa);
        }
        Ok(())
    }

    /// [`Self::try_set`] with the error as text.
    pub fn set(&mut self, path: &str, value: Value) -> Result<(), String> {
        Ok(self.try_set(path, value)?)
    }

    /// Does nothing if the field does not exist.
    fn take_out(&mut self, path: &str) {
        let pointer = field::pointer(path);
        let (parent, name) = pointer.rsplit_once('/').unwrap_or_default();
        let fields = self.value.pointer_mut(parent);
        if let Some(fields) = fields.and_then(Value::as_object_mut) {
            fields.remove(name);
        }
    }

    /// Checks the scenario and returns it.
    ///
    /// # Errors
    /// All problems in the manifests that a server would report, or the first field of the scenario
    /// itself that can't be read.
    pub fn scenario(&self) -> Result<Scenario, Refused> {
        let mut scenario: Scenario =
            serde_path_to_error::deserialize(&self.value).map_err(|error| {
                let path = error.path().to_string();
                let why = without_rust_types(error.into_inner().to_string());
                let advice = suggestion(&path, &why);
                Refused(vec![problem(&self.written, &path, why, advice)])
            })?;
        let mut problems = self.manifest_problems();
        problems.extend(self.load_problems(&scenario));
        scenario.convert_scaled_objects();
        scenario.complete_queues();
        problems.extend(self.size_problems(&scenario));
        if problems.is_empty() {
            Ok(scenario)
        } else {
            Err(Refused(problems))
        }
    }

    /// Problems in the loads, as the embedded API server reports them.
    fn load_problems(&self, scenario: &Scenario) -> Vec<Problem> {
        let loads = scenario
            .workloads
            .iter()
            .enumerate()
            .filter_map(|(index, workload)| {
                let error = workload.load(0).err()?;
                let path = format!("workloads[{index}].load.{}", error.field);
                let advice = "a load looks like {cpu: 900m}, or {cpu: {ramp: {from: 1, to: 3, \
                              start: 1m, end: 6m}}}"
                    .to_owned();
                Some(problem(&self.written, &path, error.why, advice))
            });
        loads.collect()
    }

    /// Loads and replica counts that are too large for the simulator.
    fn size_problems(&self, scenario: &Scenario) -> Vec<Problem> {
        let mut problems = Vec::new();
        let days = scenario.load_days();
        if days > LOAD_DAYS_MAX {
            let why =
                format!("all loads together last {days} days, and the limit is {LOAD_DAYS_MAX}");
            let advice =
                "shorten the duration, or split the workloads into several files".to_owned();
            problems.push(problem(&self.written, "duration", why, advice));
        }

        for (index, workload) in scenario.workloads.iter().enumerate() {
            let sizes = [
                (
                    "deployment.spec.replicas",
                    &workload.deployment["spec"]["replicas"],
                ),
                ("hpa.spec.minReplicas", &workload.hpa["spec"]["minReplicas"]),
            ];
            for (field, size) in sizes {
                if size.as_i64() > Some(PODS_MAX.into()) {
                    let path = format!("workloads[{index}].{field}");
                    let why = format!("{size} pods are more than the limit of {PODS_MAX}");
                    let advice = "write a smaller number".to_owned();
                    problems.push(problem(&self.written, &path, why, advice));
                }
            }
        }

        problems
    }

    /// Problems in the manifest of the workload with this index.
    fn target_problems(&self, manifest: &Node, index: usize) -> Vec<Problem> {
        if manifest.text("kind") == "Deployment" {
            return SERVER.object(manifest);
        }

        let mut problems = target_types::problems(manifest);
        let containers = &manifest.to_value()["spec"]["template"]["spec"]["containers"];
        if problems.is_empty() && containers.is_null() {
            let path = format!("workloads[{index}].deployment");
            let why = "there is no pod template".to_owned();
            let advice =
                "paste your Deployment here, or another kind with spec.template".to_owned();
            problems.push(problem(&self.written, &path, why, advice));
        }
        problems
    }

    /// Problems in the manifests, as a server reports them.
    fn manifest_problems(&self) -> Vec<Problem> {
        let written = self.written.with_value(&self.value);
        let workloads = written.get("workloads").map_or_default(Node::elements);

        let mut problems = Vec::new();
        for (index, workload) in workloads.iter().enumerate() {
            if let Some(manifest) = workload.get("deployment") {
                problems.extend(self.target_problems(manifest, index));
            }
            if let Some(hpa) = workload.get("hpa") {
                if hpa.text("kind").is_empty() && hpa.get("spec").is_none() {
                    let path = format!("workloads[{index}].hpa");
                    let why = "there is no autoscaler".to_owned();
                    let advice = "paste your HorizontalPodAutoscaler here".to_owned();
                    problems.push(problem(&self.written, &path, why, advice));
                } else if hpa.text("kind") == keda::SCALED_OBJECT {
                    problems.extend(scaled_object_problems(hpa));
                } else {
                    problems.extend(SERVER.object(hpa));
                }
            }
        }
        problems
    }
}

/// What an API server reports about a ScaledObject, or else what KEDA does, or else what the server
/// reports about its autoscaler.
fn scaled_object_problems(node: &Node) -> Vec<Problem> {
    let problems = keda::problems(node);
    match Managed::of(&node.to_value()).filter(|_| problems.is_empty()) {
        None => problems,
        Some(Err((field, message, advice))) => vec![problem(node, &field, message, advice)],
        Some(Ok(managed)) => SERVER.object(&node.with_value(&managed.hpa())),
    }
}

pub(super) fn problem(written: &Node, path: &str, message: String, advice: String) -> Problem {
    let at = written.place_of(path);
    Problem {
        line: at.line,
        column: at.column,
        object: String::new(),
        field: path.to_owned(),
        fault: Fault::WrongType,
        message,
        advice,
    }
}

/// A message of serde, with plain words for the type that it expected.
fn without_rust_types(why: String) -> String {
    let Some((found, expected)) = why.rsplit_once(", expected ") else {
        return why;
    };
    let expected = match expected {
        "f64" => "a number",
        "i32" | "i64" => "a whole number",
        "u32" | "u64" | "usize" => "a whole number that is not negative",
        "a sequence" => "a list",
        _ if expected.starts_with("struct ") => "fields with their values",
        _ if expected.starts_with("a tuple") || expected.starts_with("an array") => "a pair",
        _ => return why,
    };
    format!("{found}, expected {expected}")
}

/// What to do about a field that can't be read: the most similar known name, if serde reports an unknown one.
fn suggestion(path: &str, why: &str) -> String {
    let mut names = why.split('`').skip(1).step_by(2);
    let Some(wrong) = names.next().filter(|_| why.starts_with("unknown")) else {
        return match path {
            "controller.tolerance" => "write a fraction, such as 0.2 for 20%",
            _ if why.starts_with("missing field") => {
                "a scenario has a duration, and workloads with a load, a deployment and an hpa"
            }
            _ => "correct this value",
        }
        .to_owned();
    };
    let near = names.min_by_key(|name| strsim::damerau_levenshtein(wrong, name));
    let near = near.filter(|name| strsim::normalized_damerau_levenshtein(wrong, name) > 0.5);
    near.map_or_else(
        || format!("remove {wrong}"),
        |name| format!("did you mean {name}?"),
    )
}

impl fmt::Display for Document {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:#}", self.value)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_replica_count_above_the_limit_is_an_error_with_its_place() {
        let text = include_str!("../../../../scenarios/article-ramp.yaml");
        let open = |_: &str| Err("there are no files".to_owned());
        let mut document = Document::read(text.as_bytes(), &open).unwrap();
        for field in ["hpa.spec.maxReplicas", "hpa.spec.minReplicas"] {
            document.set(field, json!(i32::MAX)).unwrap();
        }
        let refused = document.scenario().unwrap_err().0;
        assert_eq!(refused.len(), 1);
        assert_eq!(refused[0].field, "workloads[0].hpa.spec.minReplicas");
        assert!(
            refused[0].message.contains("150000"),
            "{}",
            refused[0].message
        );
    }

    #[test]
    fn fields_can_be_set_and_removed_in_the_text() {
        let text = "duration: 10m\ncontroller: {}\nworkloads:\n- startup: 45s # measured\n";
        let open = |_: &str| Err("there are no files".to_owned());
        let mut document = Document::read(text.as_bytes(), &open).unwrap();
        document.set("controller.tolerance", json!(0.3)).unwrap();
        document.set("startup", json!("4m")).unwrap();
        document.set("hpa.spec.behavior", Value::Null).unwrap();
        let changed =
            "duration: 10m\ncontroller:\n  tolerance: 0.3\nworkloads:\n- startup: 4m # measured\n";
        assert_eq!(document.text(), changed);
        document.set("controller.tolerance", Value::Null).unwrap();
        assert!(
            document.text().contains("controller:"),
            "{}",
            document.text()
        );
        assert_eq!(document.value()["controller"], json!({}));
    }
}
