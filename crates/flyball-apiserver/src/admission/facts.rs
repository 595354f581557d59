//! The variables in a policy's expressions, for one change. Source: apiserver
//! admission/plugin/cel/{activation,composition,condition}.go.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use flyball_api::{InputError, object};
use kube_cel::cel::Value;
use serde_json::{Map, Value as Json, json};

use super::Change;
use super::matching::Form;
use crate::cel::{Failure, Names, Program, plain};
use crate::registry::{By, Mode};

/// Upstream's words for a budget that is used up.
const SPENT: &str =
    "validation failed due to running out of cost budget, no further validation rules will be run";

/// The values of the variables, each converted when it is first used.
pub(super) struct Facts<'a> {
    said: BTreeMap<&'static str, Json>,
    known: RefCell<BTreeMap<&'static str, Value>>,
    programs: &'a BTreeMap<String, Program>,
    composed: RefCell<BTreeMap<String, Result<Value, Failure>>>,
    /// The cost of composed variables that has not been subtracted from a budget yet.
    owed: Cell<u64>,
}

impl<'a> Facts<'a> {
    /// The variables for `change` in the version `form`, with `params`.
    pub(super) fn new(
        change: Change<'_>,
        form: &Form,
        params: Json,
        programs: &'a BTreeMap<String, Program>,
    ) -> Self {
        let shown =
            |object: Option<&Json>| object.map_or(Json::Null, |object| form.of(change, object));
        Self {
            said: BTreeMap::from([
                ("object", shown(change.object)),
                ("oldObject", shown(change.old)),
                ("request", request(change, form)),
                ("namespaceObject", Json::Null),
                ("params", params),
            ]),
            known: RefCell::default(),
            programs,
            composed: RefCell::default(),
            owed: Cell::new(0),
        }
    }

    /// The same, with the namespace object; match conditions do not have it.
    pub(super) fn within(mut self, namespace: Option<&Json>) -> Self {
        if let Some(namespace) = namespace {
            let mut namespace = namespace.clone();
            let fields = object::fields(&mut namespace);
            fields.retain(|field, _| field != "apiVersion" && field != "kind");
            self.said.insert("namespaceObject", namespace);
            self.known.get_mut().clear();
        }
        self
    }

    /// The result of each program; their costs are subtracted from `budget`.
    ///
    /// # Errors
    /// The budget is used up.
    pub(super) fn all<'b>(
        &self,
        programs: impl IntoIterator<Item = &'b Program>,
        budget: &mut u64,
    ) -> Result<Vec<Result<Value, String>>, InputError> {
        let answers = programs.into_iter().map(|program| {
            let (answer, cost) = program.run(self);
            let cost = cost.saturating_add(self.owed.take());
            *budget = budget.checked_sub(cost).ok_or(SPENT)?;
            let failed = |why| format!("expression '{program}' resulted in error: {why}");
            Ok(answer.map_err(failed))
        });
        answers.collect()
    }
}

impl Names for Facts<'_> {
    fn value(&self, name: &str) -> Option<Value> {
        let (name, said) = self.said.get_key_value(name)?;
        let mut known = self.known.borrow_mut();
        Some(known.entry(name).or_insert_with(|| plain(said)).clone())
    }

    fn composed(&self, name: &str) -> Result<Value, Failure> {
        if let Some(known) = self.composed.borrow().get(name) {
            return known.clone();
        }
        let failed = |why: &dyn std::fmt::Display| {
            Failure::Error(format!(
                "composited variable {name:?} fails to evaluate: {why}"
            ))
        };
        let Some(program) = self.programs.get(name) else {
            return Err(Failure::Error(format!("no such key: {name}")));
        };
        // The value while it is computed, in case it depends on itself.
        let circular = Err(failed(&"it depends on itself"));
        self.composed.borrow_mut().insert(name.to_owned(), circular);
        let (answer, cost) = program.run(self);
        self.owed.set(self.owed.get().saturating_add(cost));
        let answer = answer.map_err(|why| failed(&why));
        self.composed
            .borrow_mut()
            .insert(name.to_owned(), answer.clone());
        answer
    }
}

fn request(change: Change<'_>, form: &Form) -> Json {
    let kind = change.kind;
    let part = change.asked.part;
    let is_scale = change.asked.scale.is_some();
    let named = |group: &str, version: &str, kind: &str| {
        if is_scale {
            return json!({"group": "autoscaling", "version": "v1", "kind": "Scale"});
        }
        json!({"group": group, "version": version, "kind": kind})
    };

    let (username, groups) = match change.asked.by {
        By::Client => ("admin", json!(["system:masters", "system:authenticated"])),
        By::Controller | By::Server => (
            "system:kube-controller-manager",
            json!(["system:authenticated"]),
        ),
    };

    let mut request = json!({
        "kind": named(&form.kind.group, &form.version, &form.kind.kind),
        "resource": {"group": form.kind.group, "version": form.version, "resource": form.kind.plural},
        "requestKind": named(&kind.group, change.version(), &kind.kind),
        "requestResource": {"group": kind.group, "version": change.version(), "resource": kind.plural},
        "operation": change.operation.name(),
        "userInfo": {"username": username, "groups": groups},
        "dryRun": change.asked.mode == Mode::DryRun,
        "options": {"kind": format!("{}Options", change.operation.verb()), "apiVersion": "meta.k8s.io/v1"},
    });

    let texts = [
        ("name", object::name(change.subject())),
        ("namespace", change.namespace()),
        ("subResource", part),
        ("requestSubResource", part),
    ];
    // Leave out empty values.
    let given = texts.into_iter().filter(|(_, text)| !text.is_empty());
    let given: Map<String, Json> = given
        .map(|(field, text)| (field.to_owned(), text.into()))
        .collect();
    object::fields(&mut request).extend(given);

    request
}
