//! Checks the rules of the twin's CustomResourceDefinition that the built-in kind does not have:
//! limits, and the types of values. CEL rules are left out, because the built-in kind has all of
//! them.

use std::sync::LazyLock;

use flyball_api::field::FieldError;
use flyball_api::object;
use serde_json::Value;

use super::autoscaler::{AutoscalerNode, RULES_MAX, follows};
use super::{Fault, KIND, Problem, TWIN, advice};
use crate::structural::schema::Schema;
use crate::structural::{self, list_type, validate};
use crate::yaml;

/// A copy of the file in `deploy/crds`, because `cargo package` only includes files of the crate.
const DEFINITION: &str = include_str!("definition.yaml");

static SCHEMA: LazyLock<Option<Schema>> = LazyLock::new(|| {
    let definition: Value = yaml::read(DEFINITION.as_bytes(), yaml::Options::default()).ok()?;
    let version = definition.pointer("/spec/versions/0/schema/openAPIV3Schema")?;
    Some(Schema::of(version))
});

impl AutoscalerNode<'_> {
    /// The problems of `object` according to the definition. It is this autoscaler, or the result
    /// of its conversion. Fields that already have a problem in `known` are left out.
    pub(super) fn definition_problems(&self, mut object: Value, known: &[Problem]) -> Vec<Problem> {
        let Some(schema) = SCHEMA.as_ref().filter(|_| object.is_object()) else {
            return Vec::new();
        };

        // Elements of a list may omit them.
        let fields = object::fields(&mut object);
        fields.insert("apiVersion".to_owned(), TWIN.into());
        fields.insert("kind".to_owned(), KIND.into());

        // Invalid metadata and unknown fields are already reported by the checks for both kinds.
        if structural::read(&mut object, schema).is_err() {
            return Vec::new();
        }

        let mut errors = validate::check(&object, schema);
        errors.extend(list_type::check(&object, schema));
        errors.retain(|error| !known.iter().any(|one| follows(&error.field, &one.field)));
        // If a value must match one of several schemas, there is an additional problem without a
        // field.
        errors.retain(|error| error.field != "<nil>");
        errors.dedup_by(|next, first| next.field == first.field);
        errors.truncate(RULES_MAX);

        let problem = |error: FieldError| {
            let fault = Fault::Rule(error.kind);
            let advice = advice::rule(&error);
            self.problem(&error.field, fault, error.body(), advice)
        };
        errors.into_iter().map(problem).collect()
    }
}
