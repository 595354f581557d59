//! Finds the proxy for a server: the `proxy-url` of a kubeconfig, or the environment variables.
//!
//! Source: golang.org/x/net/http/httpproxy, as client-go uses it; client-go tools/clientcmd (parseProxyURL).

use std::net::IpAddr;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use http::{HeaderValue, Uri};
use ipnet::IpNet;
use percent_encoding::percent_decode_str;
use thiserror::Error;

use super::environment::Environment;

/// The protocol of a proxy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Protocol {
    /// HTTP, over TLS if the address says https.
    Http,
    /// SOCKS, version 5.
    Socks5,
}

/// A proxy.
#[derive(Clone)]
pub(super) struct Proxy {
    /// Its protocol.
    pub(super) protocol: Protocol,
    /// Scheme (http or https), host and port to connect to.
    pub(super) address: Uri,
    /// User and password.
    pub(super) login: Option<(String, String)>,
}

/// Why a proxy URL is not valid. The URL itself is left out, because it may contain a password.
#[derive(Debug, Error)]
pub(super) enum ProxyError {
    /// It is not a URL.
    #[error("it is not a URL such as http://proxy:3128")]
    NoUrl,
    /// Its scheme is unknown.
    #[error("its scheme must be http, https or socks5, not {0}")]
    Scheme(String),
}

impl Proxy {
    /// Reads the URL of a proxy. Without a scheme, `http` is used.
    pub(super) fn parse(url: &str) -> Result<Self, ProxyError> {
        let (scheme, rest) = url.split_once("://").unwrap_or(("http", url));
        let (protocol, scheme, port) = match scheme.to_ascii_lowercase().as_str() {
            "http" => (Protocol::Http, "http", 80),
            "https" => (Protocol::Http, "https", 443),
            "socks5" | "socks5h" => (Protocol::Socks5, "http", 1080),
            _ => return Err(ProxyError::Scheme(scheme.to_owned())),
        };

        let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
        let (login, host) = match authority.rsplit_once('@') {
            Some((login, host)) => (Some(login), host),
            None => (None, authority),
        };

        let parsed = host.parse::<http::uri::Authority>();
        let named = parsed.ok().filter(|named| !named.host().is_empty());
        let named = named.ok_or(ProxyError::NoUrl)?;
        let port = match host.rsplit_once(':') {
            Some((_, text)) if !text.contains(']') && !text.is_empty() => {
                text.parse::<u16>().map_err(|_| ProxyError::NoUrl)?
            }
            _ => port,
        };

        let address = format!("{scheme}://{}:{port}/", named.host());
        Ok(Self {
            protocol,
            address: address.parse().map_err(|_| ProxyError::NoUrl)?,
            login: login.map(|login| {
                let (user, password) = login.split_once(':').unwrap_or((login, ""));
                (decoded(user), decoded(password))
            }),
        })
    }

    /// The proxy for `server` in the environment variables.
    pub(super) fn of_environment(server: &Uri, environment: &Environment) -> Option<Self> {
        let names = match server.scheme_str() {
            Some("https") => ["HTTPS_PROXY", "https_proxy"],
            _ => ["HTTP_PROXY", "http_proxy"],
        };
        let url = environment.text(&names)?;
        let exceptions = environment.text(&["NO_PROXY", "no_proxy"]);
        if is_excepted(server, exceptions.unwrap_or_default()) {
            return None;
        }
        let proxy = Self::parse(url);
        if let Err(error) = &proxy {
            tracing::warn!(%error, "{} is ignored: correct or remove it", names[0]);
        }
        proxy.ok()
    }

    /// The value of `Proxy-Authorization`.
    pub(super) fn authorization(&self) -> Option<HeaderValue> {
        let (user, password) = self.login.as_ref()?;
        Some(basic(user, password))
    }
}

/// The header value of basic authentication.
pub(super) fn basic(user: &str, password: &str) -> HeaderValue {
    let login = BASE64_STANDARD.encode(format!("{user}:{password}"));
    let value = HeaderValue::try_from(format!("Basic {login}"));
    let mut value = value.expect("base64 fits into a header");
    value.set_sensitive(true);
    value
}

fn decoded(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// Whether `server` is reached without the proxy: it is this machine, or `NO_PROXY` lists it.
fn is_excepted(server: &Uri, exceptions: &str) -> bool {
    let host = server.host().unwrap_or_default().to_ascii_lowercase();
    let host = host.trim_start_matches('[').trim_end_matches(']');
    let usual = if server.scheme_str() == Some("https") {
        443
    } else {
        80
    };
    let port = server.port_u16().unwrap_or(usual);
    let ip = host.parse::<IpAddr>().ok().map(|ip| ip.to_canonical());
    if host == "localhost" || ip.is_some_and(|ip| ip.is_loopback()) {
        return true;
    }
    let mut exceptions = exceptions.split(',').map(str::trim);
    exceptions.any(|exception| covers(&exception.to_ascii_lowercase(), host, ip, port))
}

/// Whether one entry of `NO_PROXY` matches a server.
fn covers(exception: &str, host: &str, ip: Option<IpAddr>, port: u16) -> bool {
    if exception == "*" {
        return true;
    }
    if let Ok(network) = exception.parse::<IpNet>() {
        return ip.is_some_and(|ip| network.contains(&ip));
    }

    let (name, wanted) = match exception.rsplit_once(':') {
        // Several colons without brackets are an IPv6 address.
        Some((name, port)) if !name.contains(':') || name.ends_with(']') => (name, Some(port)),
        _ => (exception, None),
    };
    if wanted.is_some_and(|wanted| wanted != port.to_string()) {
        return false;
    }

    let name = name.trim_start_matches('[').trim_end_matches(']');
    if let Ok(named) = name.parse::<IpAddr>() {
        return ip == Some(named.to_canonical());
    }
    if ip.is_some() || name.is_empty() {
        return false;
    }

    let name = name
        .strip_prefix('*')
        .filter(|n| n.starts_with('.'))
        .unwrap_or(name);
    match name.strip_prefix('.') {
        Some(_) => host.ends_with(name),
        None => {
            host == name
                || host
                    .strip_suffix(name)
                    .is_some_and(|rest| rest.ends_with('.'))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(server: &str, exceptions: &str, by_proxy: bool) {
        let server: Uri = server.parse().expect("a URL");
        let variables = [("HTTPS_PROXY", "proxy:3128"), ("NO_PROXY", exceptions)];
        let proxy = Proxy::of_environment(&server, &Environment::from_iter(variables));
        assert_eq!(proxy.is_some(), by_proxy, "{server} without {exceptions:?}");
    }

    /// Each row has the result of golang.org/x/net/http/httpproxy.
    #[test]
    fn exceptions_are_names_suffixes_addresses_networks_and_ports() {
        check("https://api.example.com", "", true);
        check("https://api.example.com", "example.com", false);
        check("https://API.example.com", "Example.com", false);
        check("https://example.com", "example.com", false);
        check("https://badexample.com", "example.com", true);
        check("https://example.com", ".example.com", true);
        check("https://api.example.com", " .example.com ,x", false);
        check("https://api.example.com", "*.example.com", false);
        check("https://example.com", "*.example.com", true);
        check("https://api.example.com", "*", false);
        check("https://api.example.com", "example.com:443", false);
        check("https://api.example.com:6443", "example.com:443", true);
        check("https://api.example.com:6443", "example.com:6443", false);
        check("https://10.1.2.3:6443", "10.0.0.0/8", false);
        check("https://10.1.2.3:6443", "11.0.0.0/8,,", true);
        check("https://10.1.2.3:6443", "10.1.2.3", false);
        check("https://10.1.2.3:6443", "10.1.2.3:6443", false);
        check("https://10.1.2.3:6443", "10.1.2.3:443", true);
        check("https://10.1.2.3", "3", true);
        check("https://[fd00::1]:6443", "fd00::/8", false);
        check("https://[fd00::1]:6443", "fd00::1", false);
        check("https://[fd00::1]:6443", "[fd00::1]:6443", false);
        check("https://[fd00::1]:6443", "[fd00::1]:443", true);
    }

    #[test]
    fn a_loopback_server_is_never_proxied_and_the_scheme_chooses_the_variable() {
        for server in [
            "https://localhost",
            "https://127.0.0.9:1",
            "https://[::1]:1",
        ] {
            check(server, "", false);
        }
        check("http://api.example.com", "", false);
    }

    #[track_caller]
    fn parsed(url: &str, protocol: Protocol, address: &str, login: Option<(&str, &str)>) {
        let proxy = Proxy::parse(url).expect("a proxy");
        let found = proxy.login.as_ref().map(|(u, p)| (u.as_str(), p.as_str()));
        assert_eq!((proxy.protocol, found), (protocol, login), "{url}");
        assert_eq!(proxy.address.to_string(), address);
    }

    #[test]
    fn a_proxy_has_a_scheme_a_port_and_perhaps_a_login() {
        parsed("proxy:3128", Protocol::Http, "http://proxy:3128/", None);
        parsed("http://proxy", Protocol::Http, "http://proxy:80/", None);
        parsed("https://[::1]/", Protocol::Http, "https://[::1]:443/", None);
        let login = Some(("me", "p@ss:word"));
        parsed(
            "socks5://me:p%40ss:word@proxy",
            Protocol::Socks5,
            "http://proxy:1080/",
            login,
        );
    }

    #[test]
    fn an_invalid_proxy_url_is_refused_without_printing_its_password() {
        for url in [
            "",
            "http://",
            "http://me:secret@:1",
            "ftp://me:secret@proxy",
            "proxy:port",
        ] {
            let error = Proxy::parse(url).err().expect("no proxy").to_string();
            assert!(
                error.starts_with("it") && !error.contains("secret"),
                "{error}"
            );
        }
    }
}
