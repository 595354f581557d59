//! A request in the terms of the API server's authorization.
//!
//! Source: apiserver pkg/endpoints/request/requestinfo.go, v1.37.2, as far as the controller's requests need it.

use flyball_hpa::permissions::switched::SWITCHED;
use flyball_hpa::permissions::{RIGHTS, Right};
use http::{Method, Uri};

/// Verb, resource and namespace of a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Asked {
    pub(super) verb: &'static str,
    /// The API group; empty for the core group, and for paths.
    pub(super) group: String,
    /// The resource with its subresource; the path if there is no resource.
    pub(super) resource: String,
    /// The namespace; empty for all.
    pub(super) namespace: String,
}

impl Asked {
    pub(super) fn of(method: &Method, uri: &Uri) -> Self {
        let segments: Vec<_> = uri.path().trim_matches('/').split('/').collect();
        let (group, place) = match segments.as_slice() {
            ["api", _version, place @ ..] => ("", place),
            ["apis", group, _version, place @ ..] => (*group, place),
            _ => ("", &[][..]),
        };
        let (namespace, place) = match place {
            ["namespaces", namespace, place @ ..] if !place.is_empty() => (*namespace, place),
            place => ("", place),
        };

        let Some(resource) = place.first() else {
            return Self {
                verb: verb(method, true, uri),
                group: String::new(),
                resource: uri.path().to_owned(),
                namespace: String::new(),
            };
        };

        let subresource = place.get(2).map(|name| format!("/{name}"));
        Self {
            verb: verb(method, place.len() > 1, uri),
            group: group.to_owned(),
            resource: format!("{resource}{}", subresource.unwrap_or_default()),
            namespace: namespace.to_owned(),
        }
    }

    /// The permission that the request needs.
    pub(super) fn right(&self) -> Option<&'static Right> {
        RIGHTS.iter().chain(SWITCHED).find(|right| {
            (right.group == "*" || right.group == self.group)
                && right.verbs.contains(&self.verb)
                && right
                    .resources
                    .iter()
                    .any(|pattern| self.is_one_of(pattern))
        })
    }

    fn is_one_of(&self, pattern: &str) -> bool {
        if pattern.starts_with('/') {
            return self.resource.starts_with(pattern);
        }
        match pattern.strip_prefix('*') {
            Some(end) => !self.resource.starts_with('/') && self.resource.ends_with(end),
            None => self.resource == pattern,
        }
    }
}

fn verb(method: &Method, is_named: bool, uri: &Uri) -> &'static str {
    match *method {
        Method::POST => "create",
        Method::PUT => "update",
        Method::PATCH => "patch",
        Method::DELETE => "delete",
        _ if is_named => "get",
        _ if uri.query().unwrap_or_default().contains("watch=true") => "watch",
        _ => "list",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(request: &str, expected: [&str; 4], resources: &[&str]) {
        let (method, uri) = request.split_once(' ').unwrap();
        let asked = Asked::of(&method.parse().unwrap(), &uri.parse().unwrap());
        let found = [asked.verb, &asked.group, &asked.resource, &asked.namespace];
        assert_eq!(found, expected, "{request}");
        assert_eq!(
            asked.right().map(|right| right.resources),
            Some(resources),
            "{request}"
        );
    }

    #[test]
    fn each_request_has_the_row_that_allows_it() {
        let scales = [
            "deployments/scale",
            "replicasets/scale",
            "statefulsets/scale",
        ];
        for (request, asked, resources) in [
            (
                "GET /api/v1/pods?limit=500",
                ["list", "", "pods", ""],
                &["pods"][..],
            ),
            (
                "GET /api/v1/pods?watch=true",
                ["watch", "", "pods", ""],
                &["pods"],
            ),
            (
                "POST /api/v1/namespaces/shop/events",
                ["create", "", "events", "shop"],
                &["events"],
            ),
            (
                "PUT /apis/apps/v1/namespaces/shop/deployments/web/scale",
                ["update", "apps", "deployments/scale", "shop"],
                &scales,
            ),
            (
                "GET /apis/example.com/v1/namespaces/shop/rockets/web/scale",
                ["get", "example.com", "rockets/scale", "shop"],
                &["*/scale"],
            ),
            (
                "GET /apis/custom.metrics.k8s.io/v1beta2/namespaces/shop/pods/%2A/hits",
                ["get", "custom.metrics.k8s.io", "pods/hits", "shop"],
                &["*"],
            ),
            (
                "GET /apis/external.metrics.k8s.io/v1beta1/namespaces/shop/queue",
                ["list", "external.metrics.k8s.io", "queue", "shop"],
                &["*"],
            ),
            (
                "PATCH /api/v1/namespaces/shop/pods/web-0",
                ["patch", "", "pods", "shop"],
                &["pods"],
            ),
            (
                "GET /apis/metrics.flyball.dev/v1/metricsources",
                ["list", "metrics.flyball.dev", "metricsources", ""],
                &["metricsources"],
            ),
            (
                "GET /apis/apps/v1",
                ["get", "", "/apis/apps/v1", ""],
                &["/api", "/apis"],
            ),
        ] {
            check(request, asked, resources);
        }
    }

    #[test]
    fn requests_that_the_controller_never_sends_have_no_row() {
        let uri = "/api/v1/namespaces/shop/secrets/key".parse().unwrap();
        assert_eq!(Asked::of(&Method::GET, &uri).right(), None);
    }
}
