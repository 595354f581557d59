//! A custom metrics API behind the real aggregator, with one metric, `jobs`, whose value the tests set for each pod.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, OnceLock};

use bytes::Bytes;
use http::{Request, Response, Uri, header};
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::runtime::{Builder, Runtime};
use tokio_rustls::TlsAcceptor;

use crate::kubectl::Cluster;

const API: &str = "custom.metrics.k8s.io/v1beta2";

/// The jobs of each pod of a workload.
pub(super) type Jobs = BTreeMap<String, u64>;

/// By namespace and the label `app`.
static JOBS: Mutex<BTreeMap<(String, String), Jobs>> = Mutex::new(BTreeMap::new());

pub(super) fn set(namespace: &str, app: &str, jobs: Jobs) {
    let workload = (namespace.to_owned(), app.to_owned());
    JOBS.lock().unwrap().insert(workload, jobs);
}

/// Starts and registers the server, once for all tests.
pub(super) fn serve(cluster: &Cluster) {
    static SERVER: OnceLock<Runtime> = OnceLock::new();
    SERVER.get_or_init(|| {
        let mut builder = Builder::new_multi_thread();
        let runtime = builder.worker_threads(1).enable_all().build().unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let port = listener.local_addr().unwrap().port();
        runtime.spawn(accept(listener));
        let name = "v1beta2.custom.metrics.k8s.io";
        let service = json!({
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": "jobs"},
            "spec": {"type": "ExternalName", "externalName": "localhost"},
        });
        let api = json!({
            "apiVersion": "apiregistration.k8s.io/v1",
            "kind": "APIService",
            "metadata": {"name": name},
            "spec": {
                "group": "custom.metrics.k8s.io",
                "version": "v1beta2",
                "insecureSkipTLSVerify": true,
                "service": {
                    "namespace": cluster.genuine_namespace(),
                    "name": "jobs",
                    "port": port,
                },
                "groupPriorityMinimum": 100,
                "versionPriority": 100,
            },
        });
        cluster.apply(&format!("{service}\n{api}"));
        cluster.ok(&format!(
            "wait --for=condition=Available --timeout=60s apiservice/{name}"
        ));
        runtime
    });
}

async fn accept(listener: TcpListener) {
    let own = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    let key = PrivateKeyDer::try_from(own.signing_key.serialize_der()).unwrap();
    let provider = crate::credentials::crypto_provider();
    let settings = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![own.cert.der().clone()], key)
        .unwrap();
    let tls = TlsAcceptor::from(Arc::new(settings));
    while let Ok((stream, _)) = listener.accept().await {
        let stream = tls.accept(stream);
        tokio::spawn(async move {
            let stream = TokioIo::new(stream.await.ok()?);
            let connection = http1::Builder::new().serve_connection(stream, service_fn(respond));
            connection.await.ok()
        });
    }
}

async fn respond(request: Request<Incoming>) -> Result<Response<Full<Bytes>>, Infallible> {
    let object = answer(request.uri());
    let response = Response::builder()
        .status(if object.is_some() { 200 } else { 404 })
        .header(header::CONTENT_TYPE, "application/json");
    let body = object.unwrap_or_default().to_string();
    Ok(response.body(body.into()).unwrap())
}

fn answer(uri: &Uri) -> Option<Value> {
    let path = uri.path().strip_prefix(&format!("/apis/{API}"))?;
    let Some(path) = path.strip_prefix("/namespaces/") else {
        let jobs = json!({"name": "pods/jobs", "namespaced": true, "kind": "MetricValueList", "verbs": ["get"]});
        return Some(
            json!({"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": API, "resources": [jobs]}),
        );
    };
    let namespace = path.strip_suffix("/jobs")?.split('/').next()?;
    let app = uri.query()?.split("app%3D").nth(1)?.split('&').next()?;
    let all = JOBS.lock().unwrap();
    let jobs = all.get(&(namespace.to_owned(), app.to_owned()))?;
    let items = jobs.iter().map(|(pod, jobs)| {
        json!({
            "describedObject": {"kind": "Pod", "namespace": namespace, "name": pod},
            "metric": {"name": "jobs"},
            "timestamp": null,
            "value": jobs.to_string(),
        })
    });
    Some(json!({"apiVersion": API, "kind": "MetricValueList", "items": items.collect::<Vec<_>>()}))
}
