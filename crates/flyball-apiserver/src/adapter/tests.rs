//! The responses of an adapter, and who gets them.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use http::Request;
use http_body_util::BodyExt as _;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::{TlsConnector, client::TlsStream};

use super::*;

const API: &str = "/apis/custom.metrics.k8s.io/v1beta2";
const HITS: &str = "/apis/custom.metrics.k8s.io/v1beta2/namespaces/shop/pods/*/hits";
const MASTER: [(&str, &str); 2] = [("user", "aggregator"), ("group", "system:masters")];

/// Has the metric `hits` in the namespace `shop`, and allows the user `reader` to see it.
#[derive(Clone, Default)]
struct Cluster {
    is_starting: Arc<AtomicBool>,
    codes: Arc<Mutex<Vec<u16>>>,
    reviews: Arc<Mutex<Vec<Value>>>,
}

impl Provider for Cluster {
    fn is_ready(&self) -> bool {
        !self.is_starting.load(Ordering::Relaxed)
    }

    fn names(&self) -> BTreeSet<String> {
        self.is_ready().then(|| "hits".into()).into_iter().collect()
    }

    fn pods<'a>(&'a self, metric: Metric<'a>, pods: &'a Selector) -> BoxFuture<'a, Readings> {
        let all = [("web", 1500), ("mail", 2000)].into_iter();
        let selected = all.filter(|(app, _)| pods.matches_with(|_| Some(app)));
        let readings =
            selected.map(|(app, milli)| Reading::new(json!({"name": app}), milli, 0, 15));
        let readings = match (metric.namespace, metric.name) {
            ("shop", "hits") => Some(Ok(readings.collect())),
            ("shop", "broken") => Some(Err("no pod has answered".into())),
            _ => None,
        };
        Box::pin(async { readings })
    }

    fn object<'a>(
        &'a self,
        _: Metric<'a>,
        kind: &'a str,
        name: &'a str,
    ) -> BoxFuture<'a, Readings> {
        let reading = Reading::new(json!({"name": name}), 7000, 0, 0);
        Box::pin(async move {
            ["queues.example.com", "namespaces"]
                .contains(&kind)
                .then(|| Ok(vec![reading]))
        })
    }

    fn external<'a>(&'a self, metric: Metric<'a>) -> BoxFuture<'a, Readings> {
        let is_known = metric.name == "waiting" && metric.series.to_string() == "queue=a";
        Box::pin(async move { is_known.then(|| Ok(vec![Reading::new(Value::Null, 2500, 0, 0)])) })
    }

    fn by_rule<'a>(
        &'a self,
        metric: Metric<'a>,
        _: Described<'a>,
    ) -> BoxFuture<'a, Result<RuleReadings, RuleRefusal>> {
        let found = RuleReadings {
            rule: "rules[0]".to_owned(),
            query: "up".to_owned(),
            why_empty: None,
            readings: vec![Reading::new(json!({"name": "a"}), 4000, 0, 0)],
        };
        Box::pin(async move {
            match metric.name {
                "ruled" => Ok(found),
                _ => Err(RuleRefusal::NotFound("no rule".to_owned())),
            }
        })
    }

    fn custom_rule_metrics(&self) -> BTreeMap<String, bool> {
        BTreeMap::new()
    }

    fn external_rule_metrics(&self) -> BTreeSet<String> {
        BTreeSet::new()
    }

    fn rule_problems(&self) -> Vec<Value> {
        Vec::new()
    }

    fn served(&self, code: StatusCode) {
        self.codes.lock().unwrap().push(code.as_u16());
    }
}

impl Reviewer for Cluster {
    fn review(&self, review: Value) -> BoxFuture<'_, Result<Value, InputError>> {
        let spec = &review["spec"];
        self.reviews.lock().unwrap().push(spec.clone());
        let answer = match spec["user"].as_str().unwrap() {
            "unlucky" => Err("no response".into()),
            user => Ok(json!({"status": {"allowed": user == "reader"}})),
        };
        Box::pin(async { answer })
    }
}

impl Cluster {
    fn service(&self) -> AdapterService {
        let reviews = access::Reviews::new(Box::new(self.clone()), Clock::starting_at(0));
        let shared = service::Shared::new(Box::new(self.clone()), reviews);
        AdapterService::new(Arc::new(shared), proxy(""))
    }
}

fn proxy(authorities: &str) -> FrontProxy {
    let data = json!({
        "requestheader-client-ca-file": authorities,
        "requestheader-allowed-names": r#"["proxy"]"#,
        "requestheader-username-headers": r#"["X-Remote-User"]"#,
        "requestheader-uid-headers": r#"["X-Remote-Uid"]"#,
        "requestheader-group-headers": r#"["X-Remote-Group"]"#,
        "requestheader-extra-headers-prefix": r#"["X-Remote-Extra-"]"#,
    });
    FrontProxy::published_in(&data).unwrap()
}

async fn get(service: &AdapterService, path: &str, user: &[(&str, &str)]) -> (u16, Value) {
    let mut request = Request::get(path);
    for (name, value) in user {
        request = request.header(format!("x-remote-{name}"), *value);
    }
    let response = service
        .answer(request.body(()).unwrap().into_parts().0)
        .await;
    let code = response.status().as_u16();
    let body = response.into_body().collect().await.unwrap().to_bytes();
    (code, serde_json::from_slice(&body).unwrap_or_default())
}

#[tokio::test]
async fn each_path_has_its_values_or_says_why_not() {
    let service = Cluster::default().service();
    #[rustfmt::skip]
    let rows = [
        ("shop/pods/*/hits", 200, "1500m 2"),
        ("shop/pods/*/hits?labelSelector=app%3Dweb", 200, "1500m"),
        ("shop/pods/*/hits?labelSelector=app%3Dnone", 200, ""),
        ("shop/pods/mail/hits", 200, "2"),
        ("shop/pods/*/ruled", 200, "4"),
        ("shop/queues.example.com/orders/hits", 200, "7"),
        ("shop/pods/gone/hits", 404, "the server could not find the metric hits for pods gone"),
        ("bank/pods/*/hits", 404, "the server could not find the metric hits for pods: no rule"),
        ("shop/services/web/hits", 404, "the server could not find the metric hits for services: no rule"),
        ("shop/metrics/hits", 200, "7"),
        ("shop/pods/*/broken", 500, "Internal error occurred: no pod has answered"),
    ];
    for (path, code, expected) in rows {
        let (found, body) = get(&service, &format!("{API}/namespaces/{path}"), &MASTER).await;
        let items = body["items"].as_array().into_iter().flatten();
        let values: Vec<_> = items.filter_map(|item| item["value"].as_str()).collect();
        let text = body["message"]
            .as_str()
            .map_or_else(|| values.join(" "), Into::into);
        assert_eq!((found, text.as_str()), (code, expected), "{path}");
    }
    for path in [
        "/openapi/v2",
        "/openapi/v3",
        &HITS.replace("beta2", "beta1"),
    ] {
        assert_eq!(get(&service, path, &MASTER).await.0, 200, "{path}");
    }
}

#[tokio::test]
async fn external_metrics_are_served_also_as_a_preview_and_responses_are_counted() {
    let cluster = Cluster::default();
    let service = cluster.service();
    for domain in ["k8s.io", "flyball.dev"] {
        let path = format!("/apis/external.metrics.{domain}/v1beta1/namespaces/shop/waiting");
        let (_, list) = get(
            &service,
            &format!("{path}?labelSelector=queue%3Da"),
            &MASTER,
        )
        .await;
        assert_eq!(list["items"][0]["value"], "2500m");
        get(&service, &path, &[("user", "guest")]).await;
    }
    assert_eq!(*cluster.codes.lock().unwrap(), [200, 403, 200, 403]);
}

#[tokio::test]
async fn discovery_works_from_the_start_and_is_never_empty() {
    let cluster = Cluster::default();
    let service = cluster.service();
    for (is_starting, name, code) in [(true, "*", 503), (false, "hits", 200)] {
        cluster.is_starting.store(is_starting, Ordering::Relaxed);
        let (_, list) = get(&service, API, &MASTER).await;
        assert_eq!(list["resources"][0]["name"], format!("pods/{name}"));
        let (_, groups) = get(&service, "/apis", &MASTER).await;
        let pods = &groups["items"][0]["versions"][0]["resources"][0];
        assert_eq!(pods["subresources"][0]["subresource"], name);
        assert_eq!(get(&service, HITS, &MASTER).await.0, code);
        assert_eq!(get(&service, "/readyz", &[]).await.0, code);
    }
}

#[tokio::test]
async fn the_cluster_decides_about_everybody_but_its_masters() {
    let cluster = Cluster::default();
    let service = cluster.service();
    assert_eq!(get(&service, HITS, &MASTER).await.0, 200);
    assert_eq!(get(&service, HITS, &MASTER[1..]).await.0, 401);
    assert!(cluster.reviews.lock().unwrap().is_empty());
    for (user, code) in [("reader", 200), ("guest", 403), ("unlucky", 500)] {
        for path in [HITS, API, "/apis"] {
            let (found, _) = get(&service, path, &[("user", user)]).await;
            assert_eq!(found, code, "{user} {path}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_review_has_the_whole_user_and_counts_ten_seconds_for_the_same_request() {
    let cluster = Cluster::default();
    let service = cluster.service();
    let user = [
        ("user", "reader"),
        ("uid", "7"),
        ("group", "a"),
        ("group", "b"),
        ("extra-example.com%2fteam", "c"),
    ];
    let elsewhere = HITS.replace("shop", "bank");
    for (seconds, path, reviews) in [(0, HITS, 1), (9, HITS, 1), (0, &elsewhere, 2), (1, HITS, 3)] {
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        get(&service, path, &user).await;
        assert_eq!(cluster.reviews.lock().unwrap().len(), reviews);
    }
    let expected = json!({
        "user": "reader", "uid": "7", "groups": ["a", "b"], "extra": {"example.com/team": ["c"]},
        "resourceAttributes": {
            "verb": "get", "group": "custom.metrics.k8s.io", "version": "v1beta2",
            "namespace": "shop", "resource": "pods", "name": "*", "subresource": "hits",
        },
    });
    assert_eq!(cluster.reviews.lock().unwrap()[0], expected);
}

/// A certificate authority, and the certificate and key that it has given to a client.
struct Client {
    authority: String,
    certificate: CertificateDer<'static>,
    key: String,
}

impl Client {
    fn new(name: &str) -> Self {
        let mut authority = CertificateParams::default();
        let signer = KeyPair::generate().unwrap();
        authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let mut own = CertificateParams::default();
        let key = KeyPair::generate().unwrap();
        own.distinguished_name.push(DnType::CommonName, name);
        let pem = authority.self_signed(&signer).unwrap().pem();
        let certificate = own
            .signed_by(&key, &Issuer::new(authority, signer))
            .unwrap();
        Self {
            authority: pem,
            certificate: certificate.der().clone(),
            key: key.serialize_pem(),
        }
    }

    async fn connect(&self, adapter: &Adapter, server: &Certs) -> io::Result<TlsStream<TcpStream>> {
        let mut roots = rustls::RootCertStore::empty();
        let authority = CertificateDer::from_pem_slice(server.ca.as_bytes()).unwrap();
        roots.add(authority).unwrap();
        let key = PrivateKeyDer::from_pem_slice(self.key.as_bytes()).unwrap();
        let provider = crate::crypto_provider();
        let config = rustls::ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_client_auth_cert(vec![self.certificate.clone()], key)
            .unwrap();
        let stream = TcpStream::connect(adapter.listener.local_addr()?).await?;
        let name = ServerName::try_from("localhost").unwrap();
        TlsConnector::from(Arc::new(config))
            .connect(name, stream)
            .await
    }

    /// The status code on a new connection; `None` if TLS fails.
    async fn status(&self, adapter: &Adapter, server: &Certs) -> Option<u16> {
        status(&mut self.connect(adapter, server).await.ok()?).await
    }

    /// The credentials of a server that trusts its authority.
    fn trusted_by(&self, server: &Certs) -> Credentials {
        let certificate = server.server.clone();
        let key = server.server_key.clone();
        Credentials::new(certificate, key, proxy(&self.authority))
    }
}

async fn status(stream: &mut TlsStream<TcpStream>) -> Option<u16> {
    let request = format!("GET {HITS} HTTP/1.1\r\nhost: a\r\nx-remote-user: reader\r\n\r\n");
    stream.write_all(request.as_bytes()).await.ok()?;
    let mut begin = [0; 12];
    stream.read_exact(&mut begin).await.ok()?;
    str::from_utf8(&begin[9..]).ok()?.parse().ok()
}

fn adapter() -> Adapter {
    let listener = net::TcpListener::bind("127.0.0.1:0").unwrap();
    Adapter::new(
        listener,
        Cluster::default(),
        Cluster::default(),
        Clock::system(),
    )
}

fn certs() -> Certs {
    let now_ms = Clock::system().now_ms();
    Certs::make(&IpAddr::from([127, 0, 0, 1]).into(), now_ms).unwrap()
}

#[tokio::test]
async fn a_certificate_with_another_name_is_not_the_front_proxy() {
    let mut adapter = adapter();
    let server = certs();
    let client = Client::new("node");
    adapter.serve_with(client.trusted_by(&server)).unwrap();
    assert_eq!(client.status(&adapter, &server).await, Some(401));
}

#[tokio::test]
async fn new_credentials_replace_the_old_ones_and_close_their_connections() {
    let mut adapter = adapter();
    let [(first, old), (second, new)] = [(); 2].map(|()| (certs(), Client::new("proxy")));
    assert!(adapter.serve_with(old.trusted_by(&first)).unwrap());
    assert!(!adapter.serve_with(old.trusted_by(&first)).unwrap());
    let mut kept = old.connect(&adapter, &first).await.unwrap();
    assert_eq!(status(&mut kept).await, Some(200));
    assert_eq!(new.status(&adapter, &first).await, None);

    // A new certificate with the old key, as a reader can find them while they are replaced.
    let mut mixed = new.trusted_by(&second);
    mixed.key.clone_from(&first.server_key);
    assert!(adapter.serve_with(mixed).is_err());
    assert_eq!(old.status(&adapter, &first).await, Some(200));

    assert!(adapter.serve_with(new.trusted_by(&second)).unwrap());
    assert_eq!(new.status(&adapter, &second).await, Some(200));
    assert_eq!(old.status(&adapter, &second).await, None);
    let request = format!("GET {HITS} HTTP/1.1\r\nhost: a\r\n\r\n");
    let _ = kept.write_all(request.as_bytes()).await;
    let mut rest = Vec::new();
    let _ = kept.read_to_end(&mut rest).await;
    assert!(!String::from_utf8_lossy(&rest).contains("HTTP/1.1"));
}
