//! Reports a missing permission: once in the log, and as a metric while it is missing.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use flyball_api::time::UnixMs;
use flyball_client::transport::{Body, Transport};
use flyball_clock::Clock;
use flyball_hpa::permissions::{Right, Source};
use http::{Request, Response, StatusCode};
use http_body_util::{BodyExt, Full};
use prometheus::core::Collector;
use prometheus::{IntGaugeVec, Opts};
use tower::{BoxError, service_fn};

use super::request::Asked;
use super::{Reach, Role};

/// **Bound:** missing permissions that are remembered: those in the table, and one or two for each
/// other kind that is scaled.
const REMEMBERED_MAX: usize = 200;

/// If a permission was not refused again for this time, it is not needed any more, because its HPA
/// is gone. The longest sync period is an hour.
const FORGOTTEN_AFTER: Duration = Duration::from_hours(2);

const OTHER_KINDS: &str = "List it with your other kinds in the chart's value rbac.scaledRefKinds, or \
                           give the controller a role with get and update on its scale";

/// Finds missing permissions in the responses to the controller's requests. Cheap to clone; clones
/// share their state.
#[derive(Clone, Debug)]
pub struct MissingRights {
    role: Role,
    reach: Reach,
    clock: Clock,
    gauge: IntGaugeVec,
    refused: Arc<Mutex<BTreeMap<Name, Refusal>>>,
}

/// Verb, API group and resource: the labels of the metric.
type Name = [String; 3];

/// The last refused request for a permission, and its time.
#[derive(Debug)]
struct Refusal {
    namespace: String,
    at_ms: UnixMs,
}

impl MissingRights {
    /// Starts without missing permissions. `role` and `reach` determine which file grants those of this controller.
    ///
    /// # Errors
    /// None in practice: a metric whose name or labels are not valid.
    pub fn new(role: Role, reach: Reach, clock: Clock) -> prometheus::Result<Self> {
        let options = Opts::new(
            "horizontal_pod_autoscaler_controller_missing_right",
            "[ALPHA] 1 while the API server refuses requests of the controller because it does not have this right, 0 once \
             one has succeeded.",
        );
        Ok(Self {
            role,
            reach,
            clock,
            gauge: IntGaugeVec::new(options, &["verb", "group", "resource"])?,
            refused: Arc::default(),
        })
    }

    /// The metric. The caller registers it.
    pub fn collector(&self) -> Box<dyn Collector> {
        Box::new(self.gauge.clone())
    }

    /// The same transport, with its responses observed.
    pub fn watch(&self, transport: Transport) -> Transport {
        let this = self.clone();
        Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
            let this = this.clone();
            let transport = transport.clone();
            async move {
                let asked = Asked::of(request.method(), request.uri());
                this.look(&asked, transport.send(request).await?).await
            }
        }))
    }

    async fn look(
        &self,
        asked: &Asked,
        response: Response<Body>,
    ) -> Result<Response<Body>, BoxError> {
        let code = response.status();
        if code.is_success() {
            self.succeeded(asked);
        }
        if code != StatusCode::FORBIDDEN {
            return Ok(response);
        }
        let (parts, body) = response.into_parts();
        let body = body.collect().await?.to_bytes();
        if is_missing_permission(&body)
            && let Some(report) = self.refused(asked)
        {
            tracing::error!("{report}");
        }
        let body = Full::new(body).map_err(BoxError::from).boxed_unsync();
        Ok(Response::from_parts(parts, body))
    }

    /// Remembers a missing permission; returns a report if it was not missing before.
    fn refused(&self, asked: &Asked) -> Option<String> {
        // Installations from before ScaledObjects were read work as they did.
        let right = (asked.right()).filter(|right| right.group != flyball_hpa::keda::GROUP)?;
        let name = name(asked, right);
        let namespace = asked.namespace.clone();
        let at_ms = self.clock.now_ms();
        let mut refused = self.known();
        if let Some(known) = refused.get_mut(&name) {
            if known.namespace == namespace {
                known.at_ms = at_ms;
            }
            return None;
        }
        if refused.len() == REMEMBERED_MAX {
            return None;
        }
        self.gauge.with_label_values(&name).set(1);
        refused.insert(name, Refusal { namespace, at_ms });
        Some(self.report(asked, right))
    }

    /// Removes the missing permissions that such a request needs. A success in one namespace says
    /// nothing about another one.
    fn succeeded(&self, asked: &Asked) {
        let mut refused = self.known();
        if refused.is_empty() {
            return;
        }
        let name = asked.right().map(|right| name(asked, right));
        let now_ms = self.clock.now_ms();
        refused.retain(|missing, Refusal { namespace, at_ms }| {
            let is_there = name.as_ref() == Some(missing) && *namespace == asked.namespace;
            if is_there {
                tracing::info!("The controller now has permission to {}", described(asked));
            }
            let is_missing = !is_there && now_ms - *at_ms < FORGOTTEN_AFTER.as_millis() as i64;
            self.gauge.with_label_values(missing).set(is_missing.into());
            is_missing
        });
    }

    /// What is missing, what does not work without it, and what to do about it.
    fn report(&self, asked: &Asked, right: &Right) -> String {
        let missing = described(asked);
        let without = right.without;
        let advice = match (self.reach.file(right, self.role), right.source) {
            (Some(file), _) => format!("To give it: kubectl apply -f {file}"),
            (None, Source::Kubernetes) => {
                "The ClusterRole system:discovery gives it to everybody who has logged in"
                    .to_owned()
            }
            (None, _) if right.group == "*" => OTHER_KINDS.to_owned(),
            (None, _) => format!("{} Add the permission to its role", right.purpose),
        };
        format!("The controller has no permission to {missing}. Without it {without}. {advice}")
    }

    fn known(&self) -> MutexGuard<'_, BTreeMap<Name, Refusal>> {
        self.refused.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The labels of the metric. If the table allows any resource, its text is used instead of the
/// name, because metric names are unlimited.
fn name(asked: &Asked, right: &Right) -> Name {
    let resource = match right.source {
        Source::Files if right.resources == ["*"] => "*",
        Source::Kubernetes => right.resources[1],
        _ => &asked.resource,
    };
    [asked.verb, &asked.group, resource].map(str::to_owned)
}

/// Text for messages: `get deployments.apps/scale in namespace shop`.
fn described(asked: &Asked) -> String {
    let Asked {
        verb,
        group,
        resource,
        namespace,
    } = asked;
    let (resource, subresource) = resource.split_once('/').unwrap_or((resource, ""));
    let mut text = format!("{verb} {resource}");
    for (mark, part) in [
        (".", group.as_str()),
        ("/", subresource),
        (" in namespace ", namespace),
    ] {
        if !part.is_empty() {
            text.push_str(mark);
            text.push_str(part);
        }
    }
    text
}

/// Whether a permission is missing. Quotas and admission policies refuse requests with the same
/// status code.
fn is_missing_permission(body: &[u8]) -> bool {
    let text = String::from_utf8_lossy(body);
    text.contains("User ") && text.contains(" cannot ")
}

#[cfg(test)]
mod tests {
    use flyball_client::scripted::{Scripted, failure};
    use serde_json::{Value, json};

    use super::*;

    const SCALE: &str = "/apis/apps/v1/namespaces/shop/deployments/web/scale";
    const DENIED: &str = "deployments.apps \"web\" is forbidden: User \"flyball\" cannot get resource \"deployments/scale\"";

    struct Fixture {
        server: Scripted,
        clock: Clock,
        rights: MissingRights,
    }

    impl Fixture {
        fn new() -> Self {
            let clock = Clock::starting_at(0);
            let rights = MissingRights::new(Role::Native, Reach::Cluster, clock.clone());
            Self {
                server: Scripted::default(),
                clock,
                rights: rights.expect("a valid metric"),
            }
        }

        /// Requests a scale; the server refuses with this message, or returns it.
        async fn ask(&self, path: &str, refusal: Option<&str>) -> Response<Body> {
            let (code, body) = match refusal {
                Some(words) => (403, failure(403, "Forbidden", words)),
                None => (200, json!({})),
            };
            self.server.answer(&format!("GET {path}"), code, body);
            let request = Request::get(path).body(Full::default()).expect("a request");
            let transport = self.rights.watch(self.server.transport());
            transport.send(request).await.expect("an answer")
        }

        fn missing(&self) -> i64 {
            let labels = ["get", "apps", "deployments/scale"];
            self.rights.gauge.with_label_values(&labels).get()
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_permission_is_missing_from_its_refusal_to_the_next_success() {
        let fixture = Fixture::new();
        let refused = fixture.ask(SCALE, Some(DENIED)).await;
        let body = refused
            .into_body()
            .collect()
            .await
            .expect("a body")
            .to_bytes();
        let body: Value = serde_json::from_slice(&body).expect("a status");
        assert_eq!(
            (fixture.missing(), body["message"].as_str()),
            (1, Some(DENIED))
        );
        fixture.ask(SCALE, None).await;
        assert_eq!(fixture.missing(), 0);
    }

    #[tokio::test(start_paused = true)]
    async fn a_success_in_another_namespace_does_not_count_and_unused_permissions_are_forgotten() {
        let fixture = Fixture::new();
        fixture.ask(SCALE, Some(DENIED)).await;
        let elsewhere = SCALE.replace("shop", "office");
        fixture.ask(&elsewhere, None).await;
        assert_eq!(fixture.missing(), 1);
        fixture.clock.sleep(FORGOTTEN_AFTER).await;
        fixture.ask(&elsewhere, None).await;
        assert_eq!(fixture.missing(), 0);
    }

    #[tokio::test(start_paused = true)]
    async fn a_refusal_by_a_quota_is_not_a_missing_permission() {
        let fixture = Fixture::new();
        let quota = "deployments.apps \"web\" is forbidden: exceeded quota: small";
        fixture.ask(SCALE, Some(quota)).await;
        assert_eq!(fixture.missing(), 0);
    }

    #[test]
    fn a_report_comes_once_and_says_what_to_do() {
        let rights = Fixture::new().rights;
        let report = |path: &str| {
            let asked = Asked::of(&http::Method::GET, &path.parse().expect("a path"));
            rights.refused(&asked)
        };
        let expected = "The controller has no permission to get deployments.apps/scale in namespace shop. Without it targets of this kind are \
                        not scaled. To give it: kubectl apply -f deploy/rbac/cluster/native.yaml";
        assert_eq!(report(SCALE).as_deref(), Some(expected));
        assert_eq!(report(SCALE), None);
        let rocket = report("/apis/example.com/v1/namespaces/shop/rockets/web/scale");
        assert!(rocket.is_some_and(|report| report.contains("rbac.scaledRefKinds")));
        let lease =
            report("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/flyball-controller");
        assert!(lease.is_some_and(|report| report.contains("no replica becomes the leader")));
    }
}
