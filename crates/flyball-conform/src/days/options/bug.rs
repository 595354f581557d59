//! Bugs that are planted on purpose, to test the rules.
//!
//! A bug changes what the controller sends or receives. So neither the controller nor the rules know about it.

use bytes::Bytes;
use flyball_api::options::PREFIX;
use flyball_api::options::names::ARGOCD_IGNORES_MARK;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_testkit::{Cluster, Server};
use http::{Method, Request};
use http_body_util::{BodyExt as _, Full};
use serde_json::{Value, json};
use tower::{BoxError, ServiceExt as _, service_fn};

/// What the controller under test does wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bug {
    /// It writes scales without their resourceVersion.
    BlindWrite,
    /// It doesn't notice a pause.
    MissedPause,
    /// It doesn't notice that `maxReplicas` was lowered.
    MissedMaximum,
    /// It takes all pods for idle.
    AllIdle,
    /// It takes all pods for busy.
    AllBusy,
    /// It reads a high load in every third minute, whatever the real one is.
    PhantomLoad,
    /// It never removes its annotations from pods.
    PodMarksStay,
    /// It never removes itself from the field managers of the HPA.
    ManagerStays,
    /// It marks the metrics even if Argo CD tracks them.
    ArgoCdIgnored,
    /// It doesn't notice that the built-in controller may scale down again.
    MissedSelectPolicy,
    /// The built-in controller knows no option. This is how ours plays it.
    NoOptions,
}

impl Bug {
    /// Returns a transport to `server` that has this bug.
    pub(super) fn plant(self, server: Server<impl Cluster>, clock: Clock) -> Transport {
        Transport::in_process(service_fn(move |request: Request<Full<Bytes>>| {
            let server = server.clone();
            let minute = clock.elapsed().as_secs() / 60;

            async move {
                let (head, body) = request.into_parts();
                let path = head.uri.path().to_owned();
                let body = body.collect().await?.to_bytes();
                let body = edit(body, |sent| self.change_request(&head.method, &path, sent));

                let response = server
                    .oneshot(Request::from_parts(head, Full::new(body)))
                    .await?;

                // Each frame is a whole response or a whole watch event.
                Ok::<_, BoxError>(response.map(|body| {
                    body.map_frame(move |frame| {
                        frame.map_data(|data| {
                            edit(data, |received| {
                                self.change_response(&path, minute, received);
                            })
                        })
                    })
                }))
            }
        }))
    }

    fn change_request(self, method: &Method, path: &str, body: &mut Value) {
        let metadata = &mut body["metadata"];

        match self {
            Self::BlindWrite if path.ends_with("/scale") => remove(metadata, "resourceVersion"),
            Self::ManagerStays if method == Method::PATCH => remove(metadata, "managedFields"),
            Self::PodMarksStay if path.contains("/pods/") => {
                if let Some(annotations) = metadata["annotations"].as_object_mut() {
                    annotations.retain(|_, value| !value.is_null());
                }
            }
            _ => {}
        }
    }

    fn change_response(self, path: &str, minute: u64, body: &mut Value) {
        if let Some(Value::Array(items)) = body.get_mut("items") {
            for item in items {
                self.change_object(path, minute, item);
            }
        } else if let Some(object) = body.get_mut("object") {
            self.change_object(path, minute, object);
        } else {
            self.change_object(path, minute, body);
        }
    }

    fn change_object(self, path: &str, minute: u64, object: &mut Value) {
        let maximum = object["spec"]["maxReplicas"].as_u64();
        let is_hpa = maximum.is_some();

        match self {
            Self::MissedPause => {
                if let Some(annotations) = object.pointer_mut("/metadata/annotations") {
                    remove(annotations, &format!("{PREFIX}paused"));
                    remove(annotations, &format!("{PREFIX}paused-until"));
                }
            }
            // Most days begin with a maximum of 12.
            Self::MissedMaximum if is_hpa => {
                object["spec"]["maxReplicas"] = json!(maximum.max(Some(12)));
            }
            Self::MissedSelectPolicy if is_hpa => {
                object["spec"]["behavior"]["scaleDown"]["selectPolicy"] = json!("Disabled");
            }
            Self::NoOptions => {
                if let Some(metadata) = object.get_mut("metadata") {
                    remove(metadata, "annotations");
                }
            }
            Self::AllIdle if path.ends_with("/jobs") => object["value"] = json!("0"),
            Self::AllBusy if path.ends_with("/jobs") => object["value"] = json!("1"),
            Self::PhantomLoad if path.ends_with("/queue") && minute.is_multiple_of(3) => {
                object["value"] = json!("12");
            }
            Self::ArgoCdIgnored if is_hpa => {
                object["metadata"]["annotations"][ARGOCD_IGNORES_MARK] = json!("true");
            }
            _ => {}
        }
    }
}

/// Returns `text` after `change`, or unchanged if it is not JSON.
fn edit(text: Bytes, change: impl FnOnce(&mut Value)) -> Bytes {
    let Ok(mut value) = serde_json::from_slice(&text) else {
        return text;
    };

    change(&mut value);
    format!("{value}\n").into()
}

fn remove(object: &mut Value, field: &str) {
    if let Some(fields) = object.as_object_mut() {
        fields.remove(field);
    }
}
