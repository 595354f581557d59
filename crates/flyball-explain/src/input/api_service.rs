//! What an APIService says about the server of a metrics API.

use flyball_api::object;
use serde_json::Value;

use super::export::messages::without_secrets;

/// Whether Flyball's chart has registered this APIService.
pub fn is_of_flyball(api_service: &Value) -> bool {
    is_preview(api_service)
        || object::label(api_service, "app.kubernetes.io/name") == Some("flyball")
}

fn is_preview(api_service: &Value) -> bool {
    object::name(api_service).ends_with(".metrics.flyball.dev")
        && api_service["spec"]["service"].is_object()
}

/// The step for an API group that nothing serves, if the cluster's APIServices show that Flyball could.
pub fn serving_advice<'a>(
    group: &str,
    api_services: impl Iterator<Item = &'a Value>,
) -> Option<String> {
    const ONLY_PREVIEW: &str = "Flyball serves only a preview, which no HPA reads. Upgrade it with podMetrics.serve.preview=false";
    const EXTERNAL: &str = "podMetrics.serve.external=true";

    let has_preview = api_services
        .filter(|one| is_of_flyball(one))
        .map(is_preview)
        .max()?;
    match (group.split('.').next()?, has_preview) {
        ("custom", true) => Some(format!("{ONLY_PREVIEW}.")),
        ("external", true) => Some(format!("{ONLY_PREVIEW} and {EXTERNAL}.")),
        ("external", false) => Some(format!(
            "Flyball serves only custom metrics. Upgrade it with {EXTERNAL}."
        )),
        _ => None,
    }
}

/// The step for an API that fails: its Service, its condition, and where to look. `None` if the API server serves it itself.
pub fn api_service_advice(api_service: &Value) -> Option<String> {
    let name = api_service["metadata"]["name"].as_str()?;
    let service = &api_service["spec"]["service"];
    let service = format!(
        "{}/{}",
        service["namespace"].as_str()?,
        service["name"].as_str()?
    );

    let mut conditions = api_service["status"]["conditions"]
        .as_array()
        .into_iter()
        .flatten();
    let Some(failed) = conditions.find(|one| one["type"] == "Available" && one["status"] != "True")
    else {
        return Some(format!(
            "Look at the log of the pods behind the Service {service}, which serves {name}."
        ));
    };

    let step = match failed["reason"].as_str() {
        Some("ServiceNotFound") => format!(
            "Create the Service {service} again, or delete the APIService if its server was removed."
        ),
        Some("FailedDiscoveryCheck") => format!(
            "Look at the pods behind the Service {service}. If they are ready, check that the API server can reach them: \
             firewalls, network policies, or hostNetwork."
        ),
        _ => format!("Look at the Service {service} and its pods."),
    };
    let cause = ["reason", "message"]
        .iter()
        .filter_map(|field| failed[field].as_str());
    let cause = without_secrets(&cause.collect::<Vec<_>>().join(": "));
    Some(format!(
        "The APIService {name} is not available ({cause}). {step}"
    ))
}
