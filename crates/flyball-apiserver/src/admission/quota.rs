//! ResourceQuotas that limit the number of objects: a creation is refused or counted. Source:
//! apiserver admission/plugin/resourcequota/controller.go, quota/v1/generic `objectCountEvaluator`.
//! `workload::resource_quota` updates the status of quotas.

use flyball_api::quantity::Quantity;
use flyball_api::{InputError, object};
use flyball_manifest::kind::Kind;
use flyball_workloads::resource_quota::counted;
use serde_json::{Map, Value};

use crate::apply;
use crate::refusal::{Refusal, Subject};
use crate::registry::{Asked, By, Mode, Part, RACES_MAX, Registry, failed};
use crate::store::{Action, Change, CommitError, Entry, Key, ResourceName};

impl Registry {
    /// Counts a new object in the quotas of its namespace.
    ///
    /// # Errors
    /// 403 if the limit is reached, or if a quota has no status yet.
    pub(crate) async fn count(
        &self,
        kind: &Kind,
        object: &Value,
        asked: Asked<'_>,
    ) -> Result<(), Refusal> {
        if !kind.is_namespaced() || kind.plural == "events" || asked.by == By::Server {
            return Ok(());
        }

        let quotas: Vec<(Key, Entry)> = {
            let state = self.store.read();
            let quotas = ResourceName::from("resourcequotas");
            let found = state.range(&quotas, Some(object::namespace(object)), None);
            found
                .map(|(key, entry)| (key.clone(), entry.clone()))
                .collect()
        };

        let subject = kind.subject(object::name(object));
        // Check all quotas before one of them is changed.
        for (_, quota) in &quotas {
            with_one_more(kind, &quota.object)
                .map_err(|why| Refusal::forbidden(subject, &why.0))?;
        }

        if asked.mode == Mode::DryRun {
            return Ok(());
        }
        for (key, _) in quotas {
            self.count_in(&key, kind, subject).await?;
        }
        Ok(())
    }

    /// Counts one more object in the quota `key`, even if others do so at the same time.
    async fn count_in(&self, key: &Key, kind: &Kind, subject: Subject<'_>) -> Result<(), Refusal> {
        for _ in 0..RACES_MAX {
            let Some(quota) = self.store.read().get(key).cloned() else {
                return Ok(());
            };
            let counted = with_one_more(kind, &quota.object);
            let counted = counted.map_err(|why| Refusal::forbidden(subject, &why.0))?;
            let Some(mut object) = counted else {
                return Ok(());
            };

            if let Some(kind) = self.served().kinds.by_plural("", "resourcequotas") {
                let write = self.write(kind, Part::Status, Asked::by(By::Server));
                let managed = apply::record(write, Some(&quota.object), &object);
                apply::set_managed(&mut object, managed);
            }

            let change = Change {
                key: key.clone(),
                expected: Some(quota.revision),
                object,
                action: Action::Put,
            };
            match self.store.commit(change).await {
                Ok(_) => return Ok(()),
                Err(CommitError::Conflict { .. }) => {}
                Err(error) => return Err(failed(&error)),
            }
        }

        Err(Refusal::modified(subject))
    }
}

/// The quota with one more object of `kind` counted; `None` when it does not count them.
///
/// # Errors
/// Why there must not be another one.
fn with_one_more(kind: &Kind, quota: &Value) -> Result<Option<Value>, InputError> {
    // Scopes select pods, so a quota with scopes doesn't count objects here.
    let scopes = quota["spec"]["scopes"].as_array();
    if scopes.is_some_and(|scopes| !scopes.is_empty()) || !quota["spec"]["scopeSelector"].is_null()
    {
        return Ok(None);
    }

    let resource = kind.subject("").qualified();
    let status = &quota["status"];
    let hard = status["hard"].as_object().into_iter().flatten();
    let limits: Vec<_> = hard
        .filter(|(name, _)| counted(name) == Some(&resource))
        .collect();
    if limits.is_empty() {
        return Ok(None);
    }

    let name = object::name(quota);
    let names: Vec<&str> = limits.iter().map(|(name, _)| name.as_str()).collect();
    if names.iter().any(|name| status["used"][name].is_null()) {
        let names = names.join(",");
        return Err(format!("status unknown for quota: {name}, resources: {names}").into());
    }

    let amount = |value: &Value| {
        Quantity::parse(value.as_str().unwrap_or_default()).map_or(0, |amount| amount.value())
    };
    let mut used = Map::new();
    let mut exceeded = Vec::new();
    for (name, limit) in limits {
        let next = amount(&status["used"][name]).saturating_add(1);
        if next > amount(limit) {
            exceeded.push(name);
        }
        used.insert(name.clone(), next.to_string().into());
    }

    if !exceeded.is_empty() {
        let shown = |value: &dyn Fn(&str) -> String| {
            let all: Vec<String> = exceeded
                .iter()
                .map(|name| format!("{name}={}", value(name)))
                .collect();
            all.join(",")
        };
        let said = |field: &'static str| {
            move |name: &str| status[field][name].as_str().unwrap_or_default().to_owned()
        };
        return Err(format!(
            "exceeded quota: {name}, requested: {}, used: {}, limited: {}",
            shown(&|_| "1".to_owned()),
            shown(&said("used")),
            shown(&said("hard")),
        )
        .into());
    }

    let mut quota = quota.clone();
    let status = object::child(&mut quota, "status");
    if let Some(Value::Object(known)) = status.get_mut("used") {
        known.extend(used);
    }
    Ok(Some(quota))
}
