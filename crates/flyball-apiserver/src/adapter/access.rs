//! Asks the cluster whether a user may send a request, and remembers the answer for a short time. Source: apiserver
//! pkg/server/options/authorization.go (`NewDelegatingAuthorizationOptions`). If the cluster can't be asked, nothing is allowed.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use flyball_api::InputError;
use flyball_clock::Clock;
use flyball_manifest::kind::Subject;
use serde_json::{Value, json};

use super::Reviewer;
use super::front_proxy::User;
use crate::refusal::Refusal;
use crate::request::Route;

/// How long an answer counts. Upstream: `AllowCacheTTL` and `DenyCacheTTL`.
const REMEMBERED_FOR: Duration = Duration::from_secs(10);
/// Upstream's webhook authorizer has the same limit.
const REMEMBERED_MAX: usize = 8192;
/// The aggregator checks the availability as a member of this group, which may do everything in any cluster.
const MASTERS: &str = "system:masters";

/// The access reviews of one server.
pub(super) struct Reviews {
    reviewer: Box<dyn Reviewer>,
    clock: Clock,
    /// By the spec of a review: whether it was allowed, and until when that counts.
    remembered: Mutex<BTreeMap<String, (bool, Duration)>>,
}

impl Reviews {
    pub(super) fn new(reviewer: Box<dyn Reviewer>, clock: Clock) -> Self {
        Self {
            reviewer,
            clock,
            remembered: Mutex::default(),
        }
    }

    /// Checks a GET of `path`.
    ///
    /// # Errors
    /// 403 if it is not allowed, 500 if that is not known.
    pub(super) async fn check(&self, user: &User, path: &str) -> Result<(), Refusal> {
        if user.groups.iter().any(|group| group == MASTERS) {
            return Ok(());
        }

        let mut spec = json!(user);
        if let Route::Resource(asked) = Route::of(path) {
            spec["resourceAttributes"] = json!({
                "verb": if asked.name.is_some() { "get" } else { "list" },
                "group": asked.served.group,
                "version": asked.served.version,
                "namespace": asked.namespace,
                "resource": asked.resource,
                "name": asked.name,
                "subresource": asked.rest.first(),
            });
        } else {
            spec["nonResourceAttributes"] = json!({"verb": "get", "path": path});
        }

        let is_allowed = self.is_allowed(spec).await.map_err(|error| {
            Refusal::internal(format_args!("the access review failed: {error}"))
        })?;
        if is_allowed {
            return Ok(());
        }

        let subject = Subject {
            group: "",
            resource: "path",
            name: path,
        };
        let why = format!("User {:?} cannot get it", user.name);
        Err(Refusal::forbidden(subject, &why))
    }

    async fn is_allowed(&self, spec: Value) -> Result<bool, InputError> {
        let key = spec.to_string();
        let now = self.clock.elapsed();
        let known = self.remembered().get(&key).copied();
        if let Some((is_allowed, _)) = known.filter(|(_, until)| now < *until) {
            return Ok(is_allowed);
        }
        let review = json!({"apiVersion": "authorization.k8s.io/v1", "kind": "SubjectAccessReview", "spec": spec});
        let is_allowed = self.reviewer.review(review).await?["status"]["allowed"] == true;
        let mut remembered = self.remembered();
        if remembered.len() >= REMEMBERED_MAX {
            remembered.clear();
        }
        remembered.insert(key, (is_allowed, now + REMEMBERED_FOR));
        Ok(is_allowed)
    }

    fn remembered(&self) -> MutexGuard<'_, BTreeMap<String, (bool, Duration)>> {
        (self.remembered.lock()).unwrap_or_else(PoisonError::into_inner)
    }
}
