//! Validating admission: policies and quotas can refuse a change that is otherwise valid. The
//! registry calls this once for every create, update and delete. Source: apiserver
//! admission/plugin/policy/validating/dispatcher.go. Defaults and changes of objects are up to the
//! kinds (`Strategy::admit`); there are no webhooks.

mod facts;
mod ignored;
mod matching;
mod params;
mod policies;
mod policy;
mod quota;

use flyball_api::object;
use flyball_manifest::kind::Kind;
use serde_json::{Value, json};

use crate::refusal::Refusal;
use crate::registry::{Asked, By, Registry};

pub(crate) use policies::Policies;
use policy::Denial;

/// What is done to an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operation {
    Create,
    Update,
    Delete,
}

impl Operation {
    const fn name(self) -> &'static str {
        match self {
            Self::Create => "CREATE",
            Self::Update => "UPDATE",
            Self::Delete => "DELETE",
        }
    }

    /// As in the name of the request's options.
    const fn verb(self) -> &'static str {
        match self {
            Self::Create => "Create",
            Self::Update => "Update",
            Self::Delete => "Delete",
        }
    }
}

/// A change that is about to be made. Objects are in their stored form.
#[derive(Clone, Copy)]
pub(crate) struct Change<'a> {
    pub(crate) operation: Operation,
    pub(crate) kind: &'a Kind,
    pub(crate) asked: Asked<'a>,
    /// The new object; `None` for a deletion.
    pub(crate) object: Option<&'a Value>,
    /// The old object; `None` for a creation.
    pub(crate) old: Option<&'a Value>,
}

impl Change<'_> {
    /// The new object, or the deleted one.
    fn subject(&self) -> &Value {
        self.object.or(self.old).unwrap_or(&Value::Null)
    }

    /// The API version of the request; for the embedded API server's own changes, the stored one.
    fn version(&self) -> &str {
        match self.asked.version {
            "" => self
                .kind
                .stored_api_version
                .rsplit('/')
                .next()
                .unwrap_or_default(),
            version => version,
        }
    }

    /// The namespace of the object; for a Namespace, its own name.
    fn namespace(&self) -> &str {
        if *self.kind.stored == *"namespaces" {
            object::name(self.subject())
        } else {
            object::namespace(self.subject())
        }
    }
}

impl Registry {
    /// Checks the policies that match `change`. Returns their warnings, and those about settings that have no effect here.
    ///
    /// # Errors
    /// The first denial, with the warnings.
    pub(crate) fn admit(&self, change: Change<'_>) -> Result<Vec<String>, Refusal> {
        let policies = self.policies.now(&self.store);
        // Policies do not apply to policies, so that a wrong one can be corrected.
        let exempt = change.kind.group == "admissionregistration.k8s.io";
        let mut warnings = ignored::warnings(change);
        let mut denials = Vec::new();
        if policies.is_empty() || exempt || change.asked.by == By::Server {
            return Ok(warnings);
        }
        for policy in policies.iter() {
            let verdict = policy.judge(self, change);
            warnings.extend(verdict.warnings);
            denials.extend(verdict.denials);
        }
        match denials.first() {
            Some(denial) => Err(refused(change, denial).warned(&warnings)),
            None => Ok(warnings),
        }
    }
}

fn refused(change: Change<'_>, denial: &Denial) -> Refusal {
    let subject = change.kind.subject(object::name(change.subject()));
    let mut refusal = Refusal::forbidden(subject, &denial.message);
    let causes = json!([{"message": denial.message}]);
    let details = refusal.details.get_or_insert_default();
    details.insert("causes".to_owned(), causes);
    refusal.because(&denial.reason)
}
