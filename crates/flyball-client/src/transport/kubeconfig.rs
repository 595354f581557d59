//! Finds the cluster to use and the credentials for it, in kubeconfig files or else in the pod's
//! service account.
//!
//! Source: client-go tools/clientcmd (loader.go, client_config.go) and rest/config.go (InClusterConfig).

mod file;
mod pod;

use std::path::{Path, PathBuf};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use flyball_text::words::harmless;
use http::Uri;
use kube::config::{AuthInfo, AuthProviderConfig, Cluster, ExecAuthCluster};
use secrecy::{ExposeSecret, SecretString};
use thiserror::Error;
use tower::BoxError;

use self::file::{Document, Entry};
use super::ConnectError;
use super::choice::ClusterChoice;
use super::credentials::{Login, bearer};
use super::environment::Environment;
use super::plugin::Plugin;
use super::proxy::{self, Proxy};
use super::tls::{Pem, Sources};

/// A cluster, and how to connect to it.
#[derive(Clone)]
pub(super) struct Access {
    /// The name of the context, if it is from a kubeconfig.
    pub(super) context: Option<String>,
    /// `None` means `default`.
    pub(super) namespace: Option<Namespace>,
    /// Address, server name for TLS, and the user to impersonate. The other fields are not used.
    pub(super) config: kube::Config,
    /// Certificates.
    pub(super) certificates: Sources,
    /// Token, password or plugin.
    pub(super) login: Login,
    /// The proxy, if there is one.
    pub(super) proxy: Option<Proxy>,
}

/// The namespace that a user means without naming one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Namespace {
    OfContext(String),
    OfPod(String),
}

impl Access {
    pub(super) fn namespace(&self) -> &str {
        match &self.namespace {
            Some(Namespace::OfContext(name) | Namespace::OfPod(name)) => name,
            None => "default",
        }
    }

    /// As in client-go, credentials are not sent without TLS.
    pub(super) fn may_log_in(&self) -> bool {
        self.config.cluster_url.scheme_str() == Some("https")
    }

    /// The context and the address, for messages.
    pub(super) fn name(&self) -> String {
        let address = self.config.cluster_url.to_string();
        let address = address.trim_end_matches('/');

        match &self.context {
            Some(context) => format!("context {} ({address})", harmless(context)),
            None => address.to_owned(),
        }
    }
}

/// A problem in a kubeconfig.
#[derive(Debug, Error)]
pub enum KubeconfigError {
    /// The file cannot be read, or is not a kubeconfig.
    #[error("{}", std::error::Error::source(.0).unwrap_or(.0))]
    File(kube::config::KubeconfigError),
    /// `current-context` is not set.
    #[error("current-context is not set: choose one with `kubectl config use-context NAME`")]
    NoContext,
    /// The kubeconfig refers to an entry that does not exist.
    #[error("{by} names the {kind} {name:?}, which does not exist: add it or name another one")]
    Missing {
        /// Where the reference is.
        by: String,
        /// `context`, `cluster` or `user`.
        kind: &'static str,
        /// Its name.
        name: String,
    },
    /// An entry cannot be used.
    #[error("the {kind} {name:?} cannot be used: {why}")]
    Entry {
        /// `cluster` or `user`.
        kind: &'static str,
        /// Its name.
        name: String,
        /// The problem, and what to do.
        why: BoxError,
    },
}

impl From<kube::config::KubeconfigError> for KubeconfigError {
    fn from(error: kube::config::KubeconfigError) -> Self {
        Self::File(error)
    }
}

/// Kubeconfig files in order of precedence: if several have an entry, the first one counts.
struct Files(Vec<Document>);

/// The cluster of the chosen file; else of the files in `KUBECONFIG`; else of `~/.kube/config`;
/// else the cluster that this pod runs in, which has no `context`.
pub(super) fn find(
    choice: &ClusterChoice<'_>,
    environment: &Environment,
) -> Result<Access, ConnectError> {
    let named = choice.kubeconfig;
    let places: Vec<PathBuf> = match (named, environment.get(&["KUBECONFIG"])) {
        (Some(file), _) => vec![file.to_owned()],
        (None, Some(list)) => std::env::split_paths(list)
            .filter(|file| !file.as_os_str().is_empty())
            .collect(),
        (None, None) => {
            let home = environment.get(&["HOME"]).map(Path::new);
            home.map(|home| home.join(".kube/config"))
                .into_iter()
                .collect()
        }
    };

    // An error is reported only if the one file that was named does not exist.
    let files = places
        .iter()
        .filter(|file| named.is_some() || file.exists());
    let documents: Vec<_> = files.map(|file| read(file)).collect::<Result<_, _>>()?;
    let files = Files(documents.into_iter().flatten().collect());

    let around = pod::access(environment, Path::new(pod::SERVICE_ACCOUNT));
    let namespace_of_pod = around.as_ref().and_then(|pod| pod.namespace.clone());
    let names_entry = choice.context.or(choice.cluster).or(choice.user).is_some();

    // The pod's token is only for its own cluster, and never goes to `--server`.
    let mut access = match choice.server {
        _ if !files.0.iter().all(Document::is_empty) => files.access(choice)?,
        Some(_) if !names_entry || !files.0.is_empty() => files.access(choice)?,
        _ => around
            .filter(|_| !names_entry)
            .ok_or(ConnectError::NoCluster { files: places })?,
    };

    // As in client-go, a context without a namespace also leaves it to the pod.
    access.namespace = access.namespace.or(namespace_of_pod);
    if access.proxy.is_none() {
        access.proxy = Proxy::of_environment(&access.config.cluster_url, environment);
    }
    Ok(access)
}

fn read(path: &Path) -> Result<Vec<Document>, ConnectError> {
    let unreadable = |cause| kube::config::KubeconfigError::ReadConfig(cause, path.to_owned());
    file::read(path).map_err(|cause| of(path, unreadable(cause).into()))
}

fn of(file: &Path, source: KubeconfigError) -> ConnectError {
    ConnectError::Kubeconfig {
        path: file.display().to_string(),
        source,
    }
}

/// The first word of a name that was not found. After a typo, YAML appends the next lines to it, and those can have a secret.
pub(super) fn shown_name(name: &str) -> String {
    match name.split_once(char::is_whitespace) {
        Some((first, _)) => format!("{first} ..."),
        None => name.to_owned(),
    }
}

impl Files {
    fn entry(&self, kind: &str, name: &str) -> Option<Entry<'_>> {
        self.0
            .iter()
            .find_map(|document| document.entry(kind, name))
    }

    /// The entry with this name, which `by` in this file refers to.
    fn required(
        &self,
        kind: &'static str,
        name: &str,
        by: &str,
        file: &Path,
    ) -> Result<Entry<'_>, ConnectError> {
        self.entry(kind, name).ok_or_else(|| {
            let by = by.to_owned();
            let name = shown_name(name);
            of(file, KubeconfigError::Missing { by, kind, name })
        })
    }

    /// The file that errors about a flag name.
    fn first(&self) -> &Path {
        self.0
            .first()
            .map_or_else(|| Path::new(""), |first| &first.path)
    }

    fn access(&self, choice: &ClusterChoice<'_>) -> Result<Access, ConnectError> {
        let context = self.context(choice)?;
        let (cluster, mut access) = self.cluster(choice, context.as_ref())?;

        if let Some((name, entry)) = &context {
            let namespace = Some(entry.text("namespace")).filter(|name| !name.is_empty());
            access.context = Some(name.clone());
            access.namespace = namespace.map(|name| Namespace::OfContext(name.to_owned()));
        }

        // As in client-go, a context's user that does not exist means no credentials.
        let of_context = context.as_ref().map_or("", |(_, entry)| entry.text("user"));
        let name = choice.user.unwrap_or(of_context);
        let entry = match choice.user {
            Some(_) => Some(self.required("user", name, "--user", self.first())?),
            None => self.entry("user", name),
        };

        if let Some(entry) = entry {
            let added = entry
                .parse()
                .and_then(|user| as_user(&mut access, &user, &cluster));
            added.map_err(broken(entry.file, "user", name))?;
        }
        Ok(access)
    }

    /// The chosen context and its name. If a flag names the cluster, there need not be one.
    fn context(
        &self,
        choice: &ClusterChoice<'_>,
    ) -> Result<Option<(String, Entry<'_>)>, ConnectError> {
        let mut documents = self.0.iter();
        let current = documents.find_map(|one| Some((one.current_context()?, &*one.path)));

        let (name, by, file) = match (choice.context, current) {
            (Some(name), _) => (name, "--context", self.first()),
            (None, Some((name, file))) => (name, "current-context", file),
            _ if choice.server.or(choice.cluster).is_some() => return Ok(None),
            _ => return Err(of(self.first(), KubeconfigError::NoContext)),
        };

        let entry = self.required("context", name, by, file)?;
        Ok(Some((name.to_owned(), entry)))
    }

    /// The chosen cluster with the changes of the flags, and how to connect to it.
    fn cluster(
        &self,
        choice: &ClusterChoice<'_>,
        context: Option<&(String, Entry<'_>)>,
    ) -> Result<(Cluster, Access), ConnectError> {
        let of_context = context.map_or("", |(_, entry)| entry.text("cluster"));
        let name = choice.cluster.unwrap_or(of_context);

        let entry = match (choice.cluster, context) {
            (Some(_), _) => Some(self.required("cluster", name, "--cluster", self.first())?),
            (None, Some((own, entry))) if choice.server.is_none() => {
                let by = format!("the context {own:?}");
                Some(self.required("cluster", name, &by, entry.file)?)
            }
            _ => self.entry("cluster", name),
        };

        let file = entry
            .as_ref()
            .map_or_else(|| self.first(), |entry| entry.file);
        let parsed = entry.as_ref().map(Entry::parse::<Cluster>).transpose();
        let mut cluster = parsed
            .map_err(broken(file, "cluster", name))?
            .unwrap_or_default();

        if let Some(server) = choice.server {
            cluster.server = Some(server.to_owned());
            cluster.tls_server_name = None;
        }
        if choice.skips_tls_verify {
            cluster.insecure_skip_tls_verify = Some(true);
            cluster.certificate_authority = None;
            cluster.certificate_authority_data = None;
        }
        if let Some(file) = choice.certificate_authority {
            cluster.insecure_skip_tls_verify = Some(choice.skips_tls_verify);
            cluster.certificate_authority = Some(file.to_owned());
            cluster.certificate_authority_data = None;
        }

        let access = to_cluster(&cluster).map_err(broken(file, "cluster", name))?;
        Ok((cluster, access))
    }
}

/// Returns a function that makes the error for an entry that can't be used.
fn broken(file: &Path, kind: &'static str, name: &str) -> impl FnOnce(BoxError) -> ConnectError {
    let name = name.to_owned();
    move |why| of(file, KubeconfigError::Entry { kind, name, why })
}

/// How to connect to a cluster, without credentials.
fn to_cluster(cluster: &Cluster) -> Result<Access, BoxError> {
    let server = cluster
        .server
        .as_deref()
        .ok_or("it has no server: add its URL")?;
    let roots = pem(
        "certificate-authority",
        cluster.certificate_authority_data.as_deref(),
        cluster.certificate_authority.as_deref(),
    )?;
    let skips = cluster.insecure_skip_tls_verify.unwrap_or_default();
    if skips && roots.is_some() {
        return Err(
            "it has a certificate authority and insecure-skip-tls-verify: remove one".into(),
        );
    }

    let server = if server.contains("://") {
        server.to_owned()
    } else if skips || roots.is_some() {
        format!("https://{server}")
    } else {
        format!("http://{server}")
    };
    let uri = address(&server).ok_or("its server is not an http or https URL")?;

    let mut config = kube::Config::new(uri);
    config.accept_invalid_certs = skips;
    config.tls_server_name.clone_from(&cluster.tls_server_name);
    let proxy = cluster.proxy_url.as_deref().map(Proxy::parse).transpose();
    Ok(Access {
        context: None,
        namespace: None,
        config,
        certificates: Sources {
            roots,
            identity: None,
        },
        login: Login::Nothing,
        proxy: proxy.map_err(|why| format!("its proxy-url is not valid: {why}"))?,
    })
}

/// The value of `--server` without a password or a query; `None` if it is no address.
pub fn server_address(server: &str) -> Option<String> {
    if !server.contains("://") {
        let url = server_address(&format!("https://{server}"))?;
        return Some(url.strip_prefix("https://")?.to_owned());
    }
    Some(
        address(server)?
            .to_string()
            .trim_end_matches('/')
            .to_owned(),
    )
}

/// The URL without a password or a query. Neither is sent, and messages must not have them.
fn address(server: &str) -> Option<Uri> {
    let uri: Uri = server.parse().ok()?;
    // After a typo in the scheme, a password is part of the path.
    if uri.path().contains('@') && uri.path().contains(':') {
        return None;
    }

    let scheme = uri
        .scheme_str()
        .filter(|scheme| ["http", "https"].contains(scheme))?;
    let port = uri.port().map_or_default(|port| format!(":{port}"));

    format!("{scheme}://{}{port}{}", uri.host()?, uri.path())
        .parse()
        .ok()
}

/// Adds the credentials of `user`.
fn as_user(access: &mut Access, user: &AuthInfo, cluster: &Cluster) -> Result<(), BoxError> {
    let whom = &mut access.config.auth_info;
    whom.impersonate.clone_from(&user.impersonate);
    whom.impersonate_uid.clone_from(&user.impersonate_uid);
    whom.impersonate_groups.clone_from(&user.impersonate_groups);
    whom.impersonate_user_extra
        .clone_from(&user.impersonate_user_extra);

    if !access.may_log_in() {
        return Ok(());
    }

    access.certificates.identity = identity(user)?;
    let has_certificate = access.certificates.identity.is_some();
    access.login = match (login(user)?, &user.exec, &user.auth_provider) {
        (Login::Nothing, Some(exec), _) if !has_certificate => {
            let known = exec
                .provide_cluster_info
                .then(|| ExecAuthCluster::try_from(cluster));
            Login::Plugin(Box::new(Plugin::new(exec, known.transpose()?)?))
        }
        (Login::Nothing, None, Some(provider)) => of_provider(provider)?,
        (login, _, _) => login,
    };
    Ok(())
}

/// kubectl itself has only `oidc` left.
fn of_provider(provider: &AuthProviderConfig) -> Result<Login, BoxError> {
    if provider.name != "oidc" {
        let name = shown_name(&provider.name);
        return Err(
            format!("the auth-provider {name:?} is not supported: use an exec plugin").into(),
        );
    }

    let token = provider.config.get("id-token");
    let token = token.ok_or("its auth-provider has no id-token: any kubectl command gets one")?;
    Ok(Login::IdToken(bearer(token)?))
}

/// The certificate of a user, and its key.
fn identity(user: &AuthInfo) -> Result<Option<(Pem, Pem)>, BoxError> {
    let data = user.client_certificate_data.as_deref();
    let certificate = pem(
        "client-certificate",
        data,
        user.client_certificate.as_deref(),
    )?;

    // Without a certificate, the file of the key is not needed.
    let file = user.client_key.as_deref().filter(|_| certificate.is_some());
    let key = pem("client-key", secret(user.client_key_data.as_ref()), file)?;

    match (certificate, key) {
        (Some(certificate), Some(key)) => Ok(Some((certificate, key))),
        (Some(_), None) => Err("it has a client-certificate and no client-key: add it".into()),
        (None, _) => Ok(None),
    }
}

/// The token or password of a user. A token file takes precedence over a token.
fn login(user: &AuthInfo) -> Result<Login, BoxError> {
    let token = secret(user.token.as_ref());
    let token = token.map(bearer).transpose()?;
    let file = user.token_file.as_deref();
    let password = secret(user.password.as_ref());
    let name = user.username.as_deref();
    let has_password = name.is_some() || password.is_some();
    Ok(match (file, token) {
        (Some(_), _) | (_, Some(_)) if has_password => {
            return Err("it has a token and a password: remove one".into());
        }
        (Some(file), token) => Login::TokenFile {
            file: file.into(),
            // By mistake, the field can have the token itself.
            name: "of the kubeconfig (tokenFile)".to_owned(),
            token,
        },
        (None, Some(token)) => Login::Header(token),
        (None, None) if has_password => {
            let password = password.unwrap_or_default();
            Login::Header(proxy::basic(name.unwrap_or_default(), password))
        }
        (None, None) => Login::Nothing,
    })
}

fn secret(secret: Option<&SecretString>) -> Option<&str> {
    secret.map(ExposeSecret::expose_secret)
}

/// Base64 text takes precedence over a file.
fn pem(field: &str, data: Option<&str>, file: Option<&str>) -> Result<Option<Pem>, String> {
    if let Some(data) = data {
        let data: String = data.split_ascii_whitespace().collect();
        let text = BASE64_STANDARD.decode(data);
        let text = text.map_err(|_| format!("{field}-data is not valid base64"))?;
        return Ok(Some(Pem::Text(text)));
    }

    // By mistake, the field can have the key itself, so the error leaves out the path.
    if let Some(Err(cause)) = file.map(std::fs::metadata) {
        return Err(format!(
            "the file of its {field} can't be read: {cause}; correct the path, or use {field}-data"
        ));
    }
    Ok(file.map(|file| Pem::File(file.into())))
}

#[cfg(test)]
mod tests;
