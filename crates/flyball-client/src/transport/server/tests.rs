//! Connections to a server on a loopback socket: TLS, certificates and tokens that change, proxies,
//! lost connections.

use std::fs;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use http::Method;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto;
use prometheus::Registry;
use rcgen::{CertifiedKey, generate_simple_self_signed};
use rustls::pki_types::PrivateKeyDer;
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;

use super::*;
use crate::api_client::{ApiClient, Call, ClientMetrics, Rate};
use crate::api_error::{ApiError, Asked};

type Certificate = CertifiedKey<rcgen::KeyPair>;

fn certificate() -> Certificate {
    generate_simple_self_signed(vec!["127.0.0.1".to_owned()]).expect("a certificate")
}

/// A TLS server that returns the HTTP version, the token and the client certificate of each
/// request.
struct Site {
    folder: tempfile::TempDir,
    port: u16,
    own: Arc<Mutex<Arc<ServerConfig>>>,
    connections: Arc<Mutex<JoinSet<()>>>,
}

impl Site {
    /// `clients` are the client certificates that it trusts.
    async fn start(own: &Certificate, clients: &[&Certificate]) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let site = Self {
            folder: tempfile::tempdir().expect("a folder"),
            port: listener.local_addr().expect("an address").port(),
            own: Arc::new(Mutex::new(settings(own, clients))),
            connections: Arc::default(),
        };
        let own = site.own.clone();
        let connections = site.connections.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let settings = own.lock().expect("unpoisoned").clone();
                let mut connections = connections.lock().expect("unpoisoned");
                connections.spawn(converse(stream, settings));
            }
        });
        site
    }

    /// Uses another certificate from now on, and closes all connections.
    async fn restart(&self, own: &Certificate) {
        *self.own.lock().expect("unpoisoned") = settings(own, &[]);
        let mut old = std::mem::take(&mut *self.connections.lock().expect("unpoisoned"));
        old.shutdown().await;
    }

    fn write(&self, name: &str, text: &str) -> PathBuf {
        let file = self.folder.path().join(name);
        fs::write(&file, text).expect("a file");
        file
    }

    /// A client with a kubeconfig that has this user.
    fn client(&self, user: &str) -> ApiClient {
        let server = format!("https://127.0.0.1:{}", self.port);
        let cluster = format!("server: '{server}', certificate-authority: ca.crt");
        client(&self.write("config", &kubeconfig(&cluster, user)))
    }
}

fn kubeconfig(cluster: &str, user: &str) -> String {
    format!(
        "{{current-context: x, contexts: [{{name: x, context: {{cluster: x, user: x}}}}],
          clusters: [{{name: x, cluster: {{{cluster}}}}}], users: [{{name: x, user: {{{user}}}}}]}}"
    )
}

fn client(file: &std::path::Path) -> ApiClient {
    let transport =
        Transport::connect_from(Some(file), &std::iter::empty::<(&str, &str)>().collect());
    let metrics = ClientMetrics::register(&Registry::new()).expect("a fresh registry");
    let rate = Rate {
        per_second: -1.0,
        burst: 1,
    };
    let transport = transport.expect("a usable kubeconfig");
    ApiClient::new(transport, Clock::starting_at(0), rate, metrics)
}

fn settings(own: &Certificate, clients: &[&Certificate]) -> Arc<ServerConfig> {
    #[expect(deprecated, reason = "kube uses ring, too")]
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let builder = ServerConfig::builder_with_provider(provider.clone())
        .with_safe_default_protocol_versions()
        .expect("ring has them");
    let builder = if clients.is_empty() {
        builder.with_no_client_auth()
    } else {
        let mut known = RootCertStore::empty();
        for client in clients {
            known.add(client.cert.der().clone()).expect("a certificate");
        }
        let verifier = WebPkiClientVerifier::builder_with_provider(known.into(), provider).build();
        builder.with_client_cert_verifier(verifier.expect("a verifier"))
    };
    let key = PrivateKeyDer::try_from(own.signing_key.serialize_der()).expect("a key");
    let settings = builder.with_single_cert(vec![own.cert.der().clone()], key);
    let mut settings = settings.expect("a usable certificate");
    settings.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Arc::new(settings)
}

async fn converse(stream: TcpStream, settings: Arc<ServerConfig>) {
    let Ok(stream) = TlsAcceptor::from(settings).accept(stream).await else {
        return;
    };
    let shown = stream.get_ref().1.peer_certificates();
    let shown = shown.map(|chain| chain[0].as_ref().to_vec());
    let answer = hyper::service::service_fn(move |request: Request<Incoming>| {
        let token = request.headers().get(header::AUTHORIZATION).cloned();
        let code = match &token {
            Some(token) if token == "Bearer old" => StatusCode::UNAUTHORIZED,
            _ => StatusCode::OK,
        };
        let text = format!("{:?} {token:?} {shown:?}", request.version());
        let response = Response::builder().status(code);
        async move { response.body(Full::new(Bytes::from(text))) }
    });
    let server = auto::Builder::new(TokioExecutor::new());
    // The client may close the connection at any time.
    let _ = server.serve_connection(TokioIo::new(stream), answer).await;
}

async fn send(client: &ApiClient, method: Method) -> Result<String, ApiError> {
    let asked = Asked {
        resource: "",
        name: "",
    };
    let call = Call {
        method,
        ..Call::get("/x", asked)
    };
    let body = client.call(call).await?;
    Ok(String::from_utf8_lossy(&body).into_owned())
}

/// Waits until changed files are read again.
async fn second() {
    tokio::time::pause();
    tokio::time::advance(Duration::from_secs(1)).await;
    tokio::time::resume();
}

#[tokio::test]
async fn http_2_is_spoken_where_it_is_offered_and_a_new_authority_counts_at_once() {
    let old = certificate();
    let new = certificate();
    let site = Site::start(&old, &[]).await;
    site.write("ca.crt", &old.cert.pem());
    let client = site.client("");
    let answer = send(&client, Method::GET).await.expect("an answer");
    assert!(answer.starts_with("HTTP/2.0"), "{answer}");
    site.restart(&new).await;
    let error = send(&client, Method::GET).await.expect_err("not trusted");
    assert!(
        error.to_string().contains("invalid peer certificate"),
        "{error}"
    );
    site.write("ca.crt", &new.cert.pem());
    second().await;
    send(&client, Method::GET).await.expect("trusted");
}

#[tokio::test]
async fn a_new_client_certificate_is_shown_as_soon_as_it_fits_its_key() {
    let own = certificate();
    let one = certificate();
    let two = certificate();
    let site = Site::start(&own, &[&one, &two]).await;
    site.write("ca.crt", &own.cert.pem());
    site.write("me.crt", &one.cert.pem());
    site.write("me.key", &one.signing_key.serialize_pem());
    let client = site.client("client-certificate: me.crt, client-key: me.key");
    let shows = |answer: &str, who: &Certificate| {
        assert!(answer.contains(&format!("{:?}", who.cert.der().as_ref())));
    };
    shows(&send(&client, Method::GET).await.expect("an answer"), &one);
    site.write("me.crt", &two.cert.pem());
    second().await;
    shows(&send(&client, Method::GET).await.expect("an answer"), &one);
    site.write("me.key", &two.signing_key.serialize_pem());
    second().await;
    shows(&send(&client, Method::GET).await.expect("an answer"), &two);
}

#[tokio::test]
async fn after_a_refusal_a_plugin_gives_another_token_and_even_a_write_is_sent_again() {
    let own = certificate();
    let site = Site::start(&own, &[]).await;
    site.write("ca.crt", &own.cert.pem());
    let version = "client.authentication.k8s.io/v1";
    let prints = |token| {
        format!("{{\"apiVersion\": \"{version}\", \"status\": {{\"token\": \"{token}\"}}}}")
    };
    let file = site.write("printed", &prints("old"));
    let client = site.client(&format!(
        "exec: {{apiVersion: {version}, command: cat, args: ['{}'], interactiveMode: Never}}",
        file.display()
    ));
    let error = send(&client, Method::PUT).await.expect_err("refused");
    assert_eq!(error.code(), Some(401));
    site.write("printed", &prints("new"));
    second().await;
    let answer = send(&client, Method::PUT).await.expect("an answer");
    assert!(answer.contains("Bearer new"), "{answer}");
}

/// Accepts one connection after the other, reads the request and sends the next of `answers`.
async fn converse_plainly(answers: &'static [&'static [u8]]) -> (u16, Arc<Mutex<Vec<String>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let port = listener.local_addr().expect("an address").port();
    let heard = Arc::new(Mutex::new(Vec::new()));
    let log = heard.clone();
    tokio::spawn(async move {
        for answer in answers {
            let (mut stream, _) = listener.accept().await.expect("a connection");
            let mut said = vec![0; 4096];
            let length = stream.read(&mut said).await.expect("a request");
            let said = String::from_utf8_lossy(&said[..length]).into_owned();
            log.lock()
                .unwrap_or_else(PoisonError::into_inner)
                .push(said);
            stream.write_all(answer).await.expect("sent");
        }
    });
    (port, heard)
}

fn plain_client(cluster: &str) -> ApiClient {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("config");
    fs::write(&file, kubeconfig(cluster, "")).expect("a file");
    client(&file)
}

const DONE: &[u8] = b"HTTP/1.1 200 OK\r\ncontent-length: 4\r\nconnection: close\r\n\r\ndone";

#[tokio::test]
async fn a_read_whose_answer_is_lost_or_cut_short_is_sent_again_and_a_write_is_not() {
    const CUT: &[u8] = b"HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ndo";
    for answers in [&[b"", DONE], &[CUT, DONE]] {
        for (method, requests) in [(Method::GET, 2), (Method::PUT, 1)] {
            let (port, heard) = converse_plainly(answers).await;
            let client = plain_client(&format!("server: 'http://127.0.0.1:{port}'"));
            let result = send(&client, method.clone()).await;
            assert_eq!(result.is_ok(), requests == 2, "{method} {result:?}");
            assert_eq!(heard.lock().expect("unpoisoned").len(), requests);
        }
    }
}

#[tokio::test]
async fn a_proxy_gets_requests_without_tls_and_makes_tunnels_for_the_others() {
    for (server, proxy, expected) in [
        (
            "http://api.example/a",
            "http://me:pw@",
            "PUT http://api.example/a/x HTTP/1.1\r\n",
        ),
        (
            "https://api.example",
            "http://me:pw@",
            "CONNECT api.example:443 HTTP/1.1\r\n",
        ),
        ("https://api.example", "socks5://", "\u{5}\u{1}\0"),
    ] {
        let (port, heard) = converse_plainly(&[DONE]).await;
        let proxy_url = format!("proxy-url: '{proxy}127.0.0.1:{port}'");
        let client = plain_client(&format!("server: '{server}', {proxy_url}"));
        let result = send(&client, Method::PUT).await;
        assert_eq!(result.is_ok(), server.starts_with("http:"), "{result:?}");
        let heard = heard.lock().expect("unpoisoned").join("");
        assert!(heard.starts_with(expected), "{heard:?}");
        let login = heard
            .to_lowercase()
            .contains("proxy-authorization: basic bwu6chc=\r\n");
        assert_eq!(login, proxy.contains('@'), "{heard:?}");
    }
}
