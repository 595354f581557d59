//! One compiled policy with its bindings, and its decision about a change. Source: apiserver
//! admission/plugin/policy/validating {validator,dispatcher}.go.

use std::collections::BTreeMap;
use std::sync::Arc;

use flyball_api::{InputError, object};
use kube_cel::cel::Value;
use serde_json::Value as Json;

use super::Change;
use super::facts::Facts;
use super::matching::{self, Form};
use super::params::ParamKind;
use crate::cel::{BUDGET, Program, message};
use crate::registry::Registry;

/// The cost limit for all match conditions of a policy. Upstream: `RuntimeCELCostBudgetMatchConditions`.
const CONDITIONS_BUDGET: u64 = 2_500_000;

/// A policy that has bindings.
#[derive(Debug)]
pub(crate) struct Policy {
    source: Arc<Json>,
    bindings: Vec<Arc<Json>>,
    conditions: Vec<Program>,
    variables: BTreeMap<String, Program>,
    validations: Vec<Validation>,
    annotations: Vec<Program>,
    /// Errors of expressions that do not compile. That is possible only if an older version of this server stored them.
    mistakes: Vec<String>,
}

#[derive(Debug)]
struct Validation {
    program: Program,
    message: Option<Program>,
    source: Json,
}

/// Why a change is refused.
#[derive(Clone, Debug)]
pub(super) struct Denial {
    pub(super) message: String,
    /// A reason of a Status.
    pub(super) reason: String,
}

impl Denial {
    fn new(message: String) -> Self {
        let reason = "Invalid".to_owned();
        Self { message, reason }
    }
}

/// The decision of a policy about a change.
#[derive(Default)]
pub(super) struct Verdict {
    pub(super) warnings: Vec<String>,
    pub(super) denials: Vec<Denial>,
}

impl Policy {
    pub(super) fn new(source: Arc<Json>, bindings: Vec<Arc<Json>>) -> Self {
        let spec = &source["spec"];
        let mut mistakes = Vec::new();
        let mut compiled = |text: &Json| {
            let program = Program::parse(text.as_str().unwrap_or_default());
            program
                .map_err(|why| mistakes.push(format!("compilation error: {why}")))
                .ok()
        };
        let items = |field: &str| spec[field].as_array().cloned().unwrap_or_default();

        let conditions = items("matchConditions");
        let conditions = conditions
            .iter()
            .filter_map(|one| compiled(&one["expression"]))
            .collect();

        let annotations = items("auditAnnotations");
        let annotations = annotations
            .iter()
            .filter_map(|one| compiled(&one["valueExpression"]))
            .collect();

        let variables = items("variables").into_iter().filter_map(|one| {
            let name = one["name"].as_str().unwrap_or_default().to_owned();
            Some((name, compiled(&one["expression"])?))
        });
        let variables = variables.collect();

        let validations = items("validations").into_iter().filter_map(|one| {
            Some(Validation {
                program: compiled(&one["expression"])?,
                message: match &one["messageExpression"] {
                    Json::Null => None,
                    text => Some(compiled(text)?),
                },
                source: one,
            })
        });
        let validations = validations.collect();

        Self {
            source,
            bindings,
            conditions,
            variables,
            validations,
            annotations,
            mistakes,
        }
    }

    fn name(&self) -> &str {
        object::name(&self.source)
    }

    /// Denials because of an error, unless the policy's failurePolicy is Ignore.
    fn failed(&self, why: String) -> Vec<Denial> {
        if self.source["spec"]["failurePolicy"] == "Ignore" {
            return Vec::new();
        }
        vec![Denial::new(why)]
    }

    /// The decision about `change`, if the policy matches it.
    pub(super) fn judge(&self, registry: &Registry, change: Change<'_>) -> Verdict {
        let mut verdict = Verdict::default();
        let spec = &self.source["spec"];
        let Some(form) = matching::form(registry, change, &spec["matchConstraints"]) else {
            return verdict;
        };

        let param_kind = match &spec["paramKind"] {
            Json::Null => None,
            named => match ParamKind::of(registry, named) {
                Ok(kind) => Some(kind),
                Err(why) => {
                    let name = self.name();
                    let denials = self.failed(format!(
                        "ValidatingAdmissionPolicy '{name}' denied request: failed to \
                         configure policy: {why}"
                    ));
                    verdict.denials.extend(denials);
                    return verdict;
                }
            },
        };

        for binding in &self.bindings {
            if matching::form(registry, change, &binding["spec"]["matchResources"]).is_none() {
                continue;
            }

            let reference = &binding["spec"]["paramRef"];
            let params = match &param_kind {
                Some(kind) if !reference.is_null() => kind.find(registry, change, reference),
                _ => Ok(vec![Json::Null]),
            };
            match params {
                Ok(params) => {
                    let denials = params
                        .into_iter()
                        .flat_map(|params| self.denials(registry, change, &form, params));
                    self.act(binding, denials.collect(), &mut verdict);
                }
                Err(why) => {
                    let denials = self.failed(format!("failed to configure binding: {why}"));
                    verdict
                        .denials
                        .extend(denials.into_iter().map(|one| self.bound(binding, one)));
                }
            }
        }

        verdict
    }

    /// Handles denials as the binding's validationActions say.
    fn act(&self, binding: &Json, denials: Vec<Denial>, verdict: &mut Verdict) {
        let policy = self.name();
        let name = object::name(binding);
        let actions = binding["spec"]["validationActions"].as_array();
        for denial in denials {
            for action in actions.into_iter().flatten().filter_map(Json::as_str) {
                match action {
                    "Deny" => verdict.denials.push(self.bound(binding, denial.clone())),
                    "Warn" => verdict.warnings.push(format!(
                        "Validation failed for ValidatingAdmissionPolicy '{policy}' with \
                         binding '{name}': {}",
                        denial.message
                    )),
                    // There is no audit log, so write it to the server's log.
                    _ => tracing::info!(
                        policy,
                        binding = name,
                        message = denial.message,
                        "a validation failed"
                    ),
                }
            }
        }
    }

    fn bound(&self, binding: &Json, denial: Denial) -> Denial {
        let policy = self.name();
        let binding = object::name(binding);
        Denial {
            message: format!(
                "ValidatingAdmissionPolicy '{policy}' with binding '{binding}' denied request: {}",
                denial.message
            ),
            ..denial
        }
    }

    /// The denials of the change with these parameters.
    fn denials(
        &self,
        registry: &Registry,
        change: Change<'_>,
        form: &Form,
        params: Json,
    ) -> Vec<Denial> {
        if let Some(mistake) = self.mistakes.first() {
            return self.failed(mistake.clone());
        }

        let facts = Facts::new(change, form, params, &self.variables);
        match self.is_met(&facts) {
            Ok(true) => {}
            Ok(false) => return Vec::new(),
            Err(why) => return self.failed(why.0),
        }

        // As upstream, a change of a Namespace itself has no `namespaceObject`.
        let around = change.kind.is_namespaced().then_some(change.namespace());
        let namespace = around.and_then(|name| registry.namespace(name));
        let facts = facts.within(namespace.as_deref());

        let mut budget = BUDGET;
        let answers = match facts.all(self.validations.iter().map(|one| &one.program), &mut budget)
        {
            Ok(answers) => answers,
            Err(why) => return self.failed(why.0),
        };

        let mut denials = Vec::new();
        for (validation, answer) in self.validations.iter().zip(answers) {
            match answer {
                Ok(Value::Bool(true)) => {}
                Ok(_) => denials.push(validation.denial(&facts)),
                Err(why) => denials.extend(self.failed(why)),
            }
        }

        let annotations = facts.all(&self.annotations, &mut BUDGET.clone());
        let wrong = annotations.map_or_else(
            |why| vec![why.0],
            |all| all.into_iter().filter_map(Result::err).collect(),
        );
        denials.extend(wrong.into_iter().flat_map(|why| self.failed(why)));

        denials
    }

    /// Whether all match conditions are true. If one is false, errors of the others do not matter.
    fn is_met(&self, facts: &Facts<'_>) -> Result<bool, InputError> {
        let answers = facts.all(&self.conditions, &mut CONDITIONS_BUDGET.clone())?;
        if answers.iter().any(|answer| *answer == Ok(false.into())) {
            return Ok(false);
        }
        let wrong: Vec<String> = answers.into_iter().filter_map(Result::err).collect();
        match wrong.as_slice() {
            [] => Ok(true),
            [one] => Err(one.clone().into()),
            many => Err(format!("[{}]", many.join(", ")).into()),
        }
    }
}

impl Validation {
    fn denial(&self, facts: &Facts<'_>) -> Denial {
        let text = |field: &str| self.source[field].as_str().unwrap_or_default();
        let made = self
            .message
            .as_ref()
            .and_then(|program| message(program, facts));
        let plain_message = || match text("message").trim() {
            "" => format!("failed expression: {}", text("expression").trim()),
            message => message.to_owned(),
        };
        Denial {
            message: made.unwrap_or_else(plain_message),
            reason: match text("reason") {
                "" => "Invalid".to_owned(),
                reason => reason.to_owned(),
            },
        }
    }
}
