//! Finds the autoscalers in a document, and the problems of each that an API server would report.

use flyball_api::field::FieldError;
use flyball_api::list;
use serde_json::Value;

use super::node::{Node, Place};
use super::{Fault, KIND, Problem, REMOVED, TWIN, advice, first_beta};
use crate::kind::Kind;
use crate::schema::Gvk;
use crate::schema::decode::{Finding, Survey, strict_error};
use crate::schema::node::Node as Type;
use crate::{field, metadata, object};

/// An autoscaler in a document.
pub(super) struct AutoscalerNode<'n> {
    pub node: &'n Node,
    pub api_version: &'n str,
    pub kind: &'n str,
}

/// Whether an object is an autoscaler, or one with a misspelled or missing kind: the group only has
/// one other kind.
pub fn is_autoscaler(api_version: &str, kind: &str) -> bool {
    kind.eq_ignore_ascii_case(KIND) || api_version.starts_with("autoscaling/") && kind != "Scale"
}

/// The autoscalers of a document: the document itself, the elements of a list, or those of a
/// scenario.
pub(super) fn autoscalers(root: &Node) -> Vec<AutoscalerNode<'_>> {
    objects(root, is_autoscaler)
}

/// The same for objects whose version and kind are `wanted`.
pub(super) fn objects(root: &Node, wanted: fn(&str, &str) -> bool) -> Vec<AutoscalerNode<'_>> {
    let mut found = Vec::new();
    let mut open = vec![(root, "", "")];
    while let Some((node, api_version, kind)) = open.pop() {
        // Elements of a typed list may omit `apiVersion` and `kind`.
        let or_inherited = |name: &str, inherited| {
            Some(node.text(name))
                .filter(|text| !text.is_empty())
                .unwrap_or(inherited)
        };
        let api_version = or_inherited("apiVersion", api_version);
        let kind = or_inherited("kind", kind);

        if let Some(((api_version, of), items)) =
            list::item_type(api_version, kind).zip(node.get("items"))
        {
            let items = items.elements().iter().rev();
            open.extend(items.map(|item| (item, api_version, of)));
        } else if let Some(workloads) = node.get("workloads").filter(|_| kind.is_empty()) {
            let hpas = workloads.elements().iter().rev();
            open.extend(hpas.filter_map(|workload| Some((workload.get("hpa")?, "", ""))));
        } else if wanted(api_version, kind) {
            found.push(AutoscalerNode {
                node,
                api_version,
                kind,
            });
        }
    }
    found
}

impl AutoscalerNode<'_> {
    pub(super) fn version_problem(&self) -> Option<Problem> {
        let Self {
            api_version, kind, ..
        } = self;
        let served = ["autoscaling/v1", "autoscaling/v2", TWIN];
        if *kind == KIND && served.contains(api_version) {
            return None;
        }

        let is_workload = *kind == "Deployment" && !api_version.starts_with("autoscaling");
        let field = if *kind == KIND || is_workload {
            "apiVersion"
        } else {
            "kind"
        };
        let message = if api_version.is_empty() {
            "Object 'apiVersion' is missing".to_owned()
        } else if kind.is_empty() {
            "Object 'Kind' is missing".to_owned()
        } else {
            format!("no matches for kind {kind:?} in version {api_version:?}")
        };

        let removed = REMOVED.iter().find(|(known, _)| known == api_version);
        let advice = match removed {
            _ if is_workload => "write apiVersion: apps/v1".to_owned(),
            _ if *kind != KIND => format!("write kind: {KIND}"),
            Some((_, release)) => format!(
                "this version was removed in Kubernetes {release}: write apiVersion: autoscaling/v2, or use `flyball convert --to v2`"
            ),
            None => "write apiVersion: autoscaling/v2".to_owned(),
        };
        Some(self.problem(field, Fault::VersionNotServed, message, advice))
    }

    /// `namespace/name`, or only the name if there is no namespace.
    pub(super) fn name(&self) -> String {
        let metadata = self.node.get("metadata");
        let named = |field| metadata.map_or("", |metadata| metadata.text(field));
        match (named("namespace"), named("name")) {
            ("", name) => name.to_owned(),
            (namespace, name) => format!("{namespace}/{name}"),
        }
    }

    /// The problems of `json` as an object of `kind` in this version. `json` is the autoscaler, or
    /// the result of its conversion.
    pub(super) fn object_problems(&self, kind: &Kind, version: &str, json: &str) -> Vec<Problem> {
        let schema = kind.strategy.schema(None);
        let gvk = Gvk::new(&kind.group, version, &kind.kind);
        let (Some(root), Some(version)) = (schema.kind(gvk), kind.version(version)) else {
            return Vec::new();
        };

        let survey = match schema.survey(gvk, json.as_bytes()) {
            Ok(survey) => survey,
            Err(error) => return vec![self.whole(error.to_string())],
        };
        let mut problems = self.unread(root, &survey, json);

        // Metrics of autoscaling/v2beta1 have other fields, which are already reported as unknown.
        let is_first_beta = self.api_version == first_beta::VERSION && !survey.strict.is_empty();
        let is_reported = |error: &FieldError| {
            is_first_beta && error.field.starts_with("spec.metrics")
                || survey
                    .mismatches
                    .iter()
                    .any(|found| follows(&error.field, &found.path))
        };

        let rules = match kind.decode(version, survey.object) {
            Ok(object) => broken_rules(kind, object),
            Err(why) => return vec![self.whole(why.0)],
        };
        for error in rules.iter().filter(|error| !is_reported(error)) {
            let fault = Fault::Rule(error.kind);
            let advice = advice::rule(error);
            problems.push(self.problem(&error.field, fault, error.body(), advice));
        }
        problems
    }

    /// Unknown and duplicate fields, and values that can't be parsed.
    fn unread(&self, root: Type<'_>, survey: &Survey, json: &str) -> Vec<Problem> {
        let written = match &*survey.mismatches {
            [] => Value::Null,
            _ => serde_json::from_str(json).unwrap_or_default(),
        };
        let strict = survey.strict.iter().map(|Finding { path, text }| {
            let (fault, advice) = if text.starts_with("unknown") {
                (Fault::UnknownField, advice::unknown(root, path))
            } else {
                (Fault::DuplicateField, advice::TWICE.to_owned())
            };
            let message = strict_error(std::slice::from_ref(text));
            self.problem(path, fault, message, advice)
        });
        let mismatches = survey.mismatches.iter().map(|Finding { path, text }| {
            let pointer = field::pointer(path);
            let value = written.pointer(&pointer).unwrap_or(&Value::Null);
            let advice = advice::mismatch(root, path, value);
            self.problem(path, Fault::WrongType, text.clone(), advice)
        });
        strict.chain(mismatches).collect()
    }

    /// A problem of the whole object.
    pub(super) fn whole(&self, why: String) -> Problem {
        self.problem("", Fault::Unreadable, why, advice::SYNTAX.to_owned())
    }

    pub(super) fn problem(
        &self,
        field: &str,
        fault: Fault,
        message: String,
        advice: String,
    ) -> Problem {
        let written = match fault {
            Fault::Rule(_) => self.written(field),
            _ => field,
        };
        let Place { line, column, .. } = self.node.place_of(written);
        Problem {
            line,
            column,
            object: self.name(),
            field: field.to_owned(),
            fault,
            message,
            advice,
        }
    }

    /// The problems for a server that has no field `tolerance`.
    pub(super) fn tolerance_problems(&self) -> Vec<Problem> {
        let behavior = self.node.get("spec").and_then(|spec| spec.get("behavior"));
        let problem = |side: &str| {
            behavior?.get(side)?.get("tolerance")?;
            Some(self.problem(
                &format!("spec.behavior.{side}.tolerance"),
                Fault::UnknownField,
                "this release of Kubernetes has no such field".to_owned(),
                "remove the field, or use Kubernetes 1.35 or later".to_owned(),
            ))
        };
        let sides = ["scaleUp", "scaleDown"].into_iter();
        sides.filter_map(problem).collect()
    }

    /// The field of the manifest that determines a field of the stored form. Servers report the
    /// stored form's fields for every version.
    fn written<'f>(&self, field: &'f str) -> &'f str {
        if self.api_version != "autoscaling/v1" {
            return field;
        }
        let has_target = self
            .node
            .get("spec")
            .and_then(|spec| spec.get("targetCPUUtilizationPercentage"));
        match field {
            _ if field.starts_with("spec.behavior") => {
                "metadata.annotations.autoscaling.alpha.kubernetes.io/behavior"
            }
            _ if !field.starts_with("spec.metrics") => field,
            _ if has_target.is_some() => "spec.targetCPUUtilizationPercentage",
            _ => "metadata.annotations.autoscaling.alpha.kubernetes.io/metrics",
        }
    }
}

/// The highest number of broken rules that are reported for one object, as for unknown fields.
pub(super) const RULES_MAX: usize = 100;

/// The problems of a new object with its defaults, without duplicates.
pub(super) fn broken_rules(kind: &Kind, mut object: Value) -> Vec<FieldError> {
    metadata::normalize(&mut object);
    if object::namespace(&object).is_empty() {
        object::set_meta(&mut object, "namespace", "default");
    }
    let prefix = object::meta(&object, "generateName").to_owned();
    if object::name(&object).is_empty() && !prefix.is_empty() {
        object::set_meta(&mut object, "name", format!("{prefix}00000"));
    }
    kind.strategy.prepare_create(&mut object);
    let mut rules: Vec<FieldError> = Vec::new();
    for error in metadata::validate_new(kind, &object) {
        if rules.len() < RULES_MAX && !rules.contains(&error) {
            rules.push(error);
        }
    }
    rules
}

/// Whether a broken rule at `field` may be a consequence of the invalid value at `unread`: one
/// contains the other, or both belong to the same target.
pub(super) fn follows(field: &str, unread: &str) -> bool {
    let is_within = |inner: &str, outer: &str| {
        let rest = inner.strip_prefix(outer);
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
    };
    let target = unread
        .rfind(".target.")
        .map(|end| &unread[..end + ".target".len()]);
    is_within(field, unread)
        || is_within(unread, field)
        || target.is_some_and(|target| is_within(field, target))
}
