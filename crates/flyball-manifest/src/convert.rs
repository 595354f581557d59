//! Converts the autoscalers of manifests to another version. All other text stays the same, byte
//! for byte. `version` converts the objects, and `edit` changes the text.

use flyball_api::autoscaling::annotations::METRICS;
use serde_json::Value;

use super::edit::Editor;
use super::node::{Node, Place, Unreadable};
use super::version::{self, Difference, Target};
use super::{
    AutoscalerNode, Checker, Fault, KIND, Problem, Report, advice, autoscalers, documents,
    first_beta, unreadable,
};

/// Manifests in another version.
#[derive(Debug)]
pub struct Converted {
    /// The whole file, without what is in `skipped`.
    pub text: String,
    /// Documents that are no manifests, see [`Report::skipped`].
    pub skipped: Vec<Problem>,
    /// What changes besides the version, with the name of the autoscaler.
    pub differences: Vec<(String, Difference)>,
}

impl Checker {
    /// Converts the autoscalers of a file to `target`.
    ///
    /// # Errors
    /// The problems that the file has independently of the version.
    pub fn convert(&self, bytes: &[u8], target: Target) -> Result<Converted, Report> {
        let mut text = String::new();
        let mut differences = Vec::new();
        let mut wanted = Vec::new();
        let documents = documents(bytes)?;
        let mut refused = Report::of(&documents);

        for document in &documents {
            let Some(root) = refused.read(document) else {
                continue;
            };
            let found = autoscalers(&root);
            if found.is_empty() {
                text.push_str(document.text);
                continue;
            }

            let mut editor = Editor::new(document);
            if let Some(list) = root
                .get("apiVersion")
                .filter(|_| root.text("kind") == format!("{KIND}List"))
            {
                editor.change(list, &target.api_version().into());
            }
            for found in &found {
                match self.object_in(target, found) {
                    Ok((object, changes)) => {
                        differences.extend(changes.into_iter().map(|what| (found.name(), what)));
                        editor.change(found.node, &object);
                        wanted.push((found.node.at, object));
                    }
                    Err(problems) => refused.problems.extend(problems),
                }
            }
            text.push_str(&editor.finish());
        }

        if refused.problems.is_empty() {
            refused.problems = unlike(&text, target, wanted)?;
        }
        if refused.problems.is_empty() {
            let skipped = refused.skipped;
            Ok(Converted {
                text,
                skipped,
                differences,
            })
        } else {
            Err(refused)
        }
    }

    /// An autoscaler in the version `target`, with what changes. If it is invalid, its problems,
    /// except for a removed version. All fields that depend on feature gates are allowed.
    fn object_in(
        &self,
        target: Target,
        found: &AutoscalerNode<'_>,
    ) -> Result<(Value, Vec<Difference>), Vec<Problem>> {
        let is_known = found.kind == KIND && version::is_known(found.api_version);
        if let Some(problem) = found.version_problem().filter(|_| !is_known) {
            return Err(vec![problem]);
        }

        let source = found.node.to_value();
        let convert = |target| {
            let converted = version::convert(&source, found.api_version, target, self.gates);
            converted.map_err(|error| vec![found.whole(error.to_string())])
        };
        let version = if found.api_version == "autoscaling/v1" {
            "v1"
        } else {
            "v2"
        };

        let mut problems = found.object_problems(&self.twin, version, &found.node.json());
        if found.api_version == first_beta::VERSION {
            // The metrics of this version have other fields, so they are validated after the
            // conversion.
            let is_other = |problem: &Problem| {
                let mut lists = ["spec.metrics", "status."].into_iter();
                lists.any(|list| problem.field.starts_with(list))
            };
            problems.retain(|problem| !is_other(problem) || problem.fault == Fault::DuplicateField);
            let (object, _) = convert(Target::Twin)?;
            let others = found.object_problems(&self.twin, "v2", &object.to_string());
            problems.extend(others.into_iter().filter(is_other).map(|problem| {
                let field = first_beta::written(&source, &problem.field);
                let Place { line, column, .. } = found.node.place_of(&field);
                Problem {
                    line,
                    column,
                    field,
                    ..problem
                }
            }));
        }

        if target != Target::V1 && version == "v1" && version::has_unread_metrics(&source) {
            let field = format!("metadata.annotations.{METRICS}");
            let message =
                "servers can't read these metrics, and use a cpu utilization of 80% instead";
            let advice = "correct the quantities and names in it, or remove the annotation";
            let fault = Fault::WrongType;
            problems.push(found.problem(&field, fault, message.to_owned(), advice.to_owned()));
        }
        if !problems.is_empty() {
            return Err(problems);
        }

        let (object, changes) = convert(target)?;
        if target == Target::Twin {
            problems = found.definition_problems(object.clone(), &[]);
        }
        if problems.is_empty() {
            Ok((object, changes))
        } else {
            Err(problems)
        }
    }
}

/// Problems for autoscalers that differ in `text` from the intended object. This happens if the
/// manifest has aliases, because a change then affects several places.
fn unlike(text: &str, target: Target, wanted: Vec<(Place, Value)>) -> Result<Vec<Problem>, Report> {
    let documents = documents(text.as_bytes())?;
    let roots: Vec<_> = documents
        .iter()
        .filter_map(|document| Node::read(document).ok())
        .collect();
    let mut found = roots.iter().flat_map(autoscalers);
    let mut problems = Vec::new();
    for (at, object) in wanted {
        let same = found.next().is_some_and(|found| {
            found.api_version == target.api_version() && found.node.to_value() == object
        });
        if !same {
            let why = "it can't be converted, because of an alias".to_owned();
            let advice = advice::ALIASES;
            problems.push(unreadable(Unreadable { at, why, advice }));
        }
    }
    Ok(problems)
}

#[cfg(test)]
mod tests;
