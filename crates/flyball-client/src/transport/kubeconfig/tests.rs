//! Kubeconfig files, and the cluster, credentials or error that they lead to.

use std::fs;

use super::*;
use crate::transport::credentials::Credentials;

/// A folder with kubeconfig files.
struct Folder(tempfile::TempDir);

impl Folder {
    fn new() -> Self {
        let folder = Self(tempfile::tempdir().expect("a folder"));
        for certificate in ["a", "b", "a.crt", "a.key", "ca.crt"] {
            folder.write(certificate, "");
        }
        folder
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn write(&self, name: &str, text: &str) -> PathBuf {
        fs::write(self.path(name), text).expect("a file");
        self.path(name)
    }

    /// The result if `KUBECONFIG` lists the files `names`.
    fn find(&self, names: &[&str]) -> Result<Access, ConnectError> {
        let paths = names.iter().map(|name| self.path(name));
        let list = std::env::join_paths(paths).expect("paths without colons");
        let environment = Environment::from_iter([("KUBECONFIG", list)]);
        find(&ClusterChoice::default(), &environment)
    }

    /// The result for one file with this cluster and this user, as YAML.
    fn with(&self, cluster: &str, user: &str) -> Result<Access, ConnectError> {
        let text = format!(
            "{{current-context: here, contexts: [{{name: here, context: {{cluster: c, user: u}}}}],
              clusters: [{{name: c, cluster: {{{cluster}}}}}], users: [{{name: u, user: {{{user}}}}}]}}"
        );
        find(
            &of_file(&self.write("config", &text)),
            &Environment::default(),
        )
    }
}

fn of_file(file: &Path) -> ClusterChoice<'_> {
    ClusterChoice {
        kubeconfig: Some(file),
        ..ClusterChoice::default()
    }
}

const SERVER: &str = "server: https://api:6443";

/// The whole error, with its causes.
fn message(result: Result<Access, ConnectError>) -> String {
    let error = result.err().expect("an error");
    let cause = std::error::Error::source(&error);
    let cause = cause.map_or_default(ToString::to_string);
    format!("{error}: {cause}")
}

#[test]
fn the_first_file_with_an_entry_wins_and_missing_files_and_empty_texts_do_not_count() {
    let folder = Folder::new();
    folder.write(
        "first",
        "{current-context: '', clusters: [{name: c, cluster: {server: 'https://first'}}], users: null}",
    );
    folder.write(
        "second",
        "{current-context: here, contexts: [{name: here, context: {cluster: c, user: u}}],
          clusters: [{name: c, cluster: {server: 'https://second'}}]}",
    );
    folder.write("third", "{current-context: elsewhere}");
    let found = folder
        .find(&["missing", "first", "second", "third"])
        .expect("a cluster");
    assert_eq!(found.config.cluster_url, "https://first/");
}

#[test]
fn paths_are_relative_to_their_file() {
    let folder = Folder::new();
    let user = "tokenFile: token, client-certificate: a.crt, client-key: a.key";
    let cluster = format!("{SERVER}, certificate-authority: ca.crt");
    let found = folder.with(&cluster, user).expect("a cluster");
    let is = |pem: &Pem, name| matches!(pem, Pem::File(file) if *file == folder.path(name));
    assert!(
        found
            .certificates
            .roots
            .is_some_and(|roots| is(&roots, "ca.crt"))
    );
    let (certificate, key) = found.certificates.identity.expect("an identity");
    assert!(is(&certificate, "a.crt") && is(&key, "a.key"));
    assert!(matches!(found.login, Login::TokenFile { file, .. } if file == folder.path("token")));
}

#[test]
fn a_token_file_wins_over_a_token_and_both_over_a_plugin() {
    let folder = Folder::new();
    let plugin =
        "exec: {apiVersion: client.authentication.k8s.io/v1, command: x, interactiveMode: Never}";
    let login = |user: &str| folder.with(SERVER, user).expect("a cluster").login;
    let both = login(&format!("tokenFile: t, token: abc, {plugin}"));
    assert!(matches!(both, Login::TokenFile { token: Some(token), .. } if token == "Bearer abc"));
    let token = login(&format!("token: abc, {plugin}"));
    assert!(matches!(token, Login::Header(header) if header == "Bearer abc"));
    let password = login("username: me, password: secret");
    assert!(matches!(password, Login::Header(header) if header == "Basic bWU6c2VjcmV0"));
    assert!(matches!(login(plugin), Login::Plugin(_)));
    let certificate = login(&format!("client-certificate: a, client-key: b, {plugin}"));
    assert!(matches!(certificate, Login::Nothing));
}

#[test]
fn without_tls_no_secret_is_sent() {
    let folder = Folder::new();
    for server in ["server: http://api", "server: 'api:8080'"] {
        let found = folder.with(server, "token: abc").expect("a cluster");
        assert!(matches!(found.login, Login::Nothing));
        assert_eq!(found.config.cluster_url.scheme_str(), Some("http"));
    }
    let safe = folder.with(
        "server: 'api:6443', insecure-skip-tls-verify: true",
        "token: abc",
    );
    assert_eq!(
        safe.expect("a cluster").config.cluster_url,
        "https://api:6443/"
    );
}

#[test]
fn an_error_names_the_file_and_the_entry_and_says_what_to_do() {
    let folder = Folder::new();
    let file = format!("{:?}", folder.path("config"));
    for (cluster, user, problem) in [
        (
            "",
            "",
            "the cluster \"c\" cannot be used: it has no server: add its URL",
        ),
        (
            "server: 'ftp://x'",
            "",
            "its server is not an http or https URL",
        ),
        (
            "server: 'https://x', proxy-url: 'ftp://me:secret@x'",
            "",
            "its proxy-url is not valid: its scheme must be http, https or socks5, not ftp",
        ),
        (
            "server: 'https://x', certificate-authority: a, insecure-skip-tls-verify: true",
            "",
            "it has a certificate authority and insecure-skip-tls-verify: remove one",
        ),
        (
            SERVER,
            "token: a, username: b",
            "it has a token and a password: remove one",
        ),
        (
            SERVER,
            "client-certificate: a",
            "it has a client-certificate and no client-key: add it",
        ),
        (
            SERVER,
            "client-key-data: '?'",
            "the user \"u\" cannot be used: client-key-data is not valid base64",
        ),
        (
            SERVER,
            "exec: {apiVersion: client.authentication.k8s.io/v1, command: x}",
            "its exec entry has no interactiveMode: add Never, IfAvailable or Always",
        ),
        (
            SERVER,
            "exec: {apiVersion: v1, command: x}",
            "an unknown apiVersion: it must be client.authentication.k8s.io/v1 or",
        ),
        (
            SERVER,
            "auth-provider: {name: gcp}",
            "\"gcp\" is not supported: use an exec plugin",
        ),
    ] {
        let text = message(folder.with(cluster, user));
        assert!(text.contains(problem) && text.contains(&file), "{text}");
        assert!(!text.contains("secret"), "{text}");
    }
}

#[test]
fn the_error_names_a_missing_context_or_cluster() {
    let folder = Folder::new();
    let clusters = "clusters: [{name: c, cluster: {server: 'https://x'}}]";
    for (text, problem) in [
        (format!("{{{clusters}}}"), "current-context is not set"),
        (
            format!("{{current-context: there, {clusters}}}"),
            "current-context names the context \"there\", which does not exist",
        ),
        (
            format!(
                "{{current-context: x, contexts: [{{name: x, context: {{cluster: d}}}}], {clusters}}}"
            ),
            "the context \"x\" names the cluster \"d\", which does not exist",
        ),
    ] {
        folder.write("config", &text);
        let text = message(folder.find(&["config"]));
        assert!(text.contains(problem), "{text}");
    }
    let nowhere = message(folder.find(&["gone"]));
    let expected = format!(
        "no cluster found in {}; name a",
        folder.path("gone").display()
    );
    assert!(nowhere.starts_with(&expected), "{nowhere}");
}

#[test]
fn a_pod_finds_the_cluster_around_it() {
    let folder = Folder::new();
    let variables = [
        ("KUBERNETES_SERVICE_HOST", "fd00::1"),
        ("KUBERNETES_SERVICE_PORT", "443"),
    ];
    let environment = Environment::from_iter(variables);
    assert!(
        pod::access(&environment, folder.0.path()).is_none(),
        "no service account"
    );
    folder.write("token", "abc");
    folder.write("ca.crt", "");
    let found = pod::access(&environment, folder.0.path()).expect("a cluster");
    assert_eq!(found.config.cluster_url, "https://[fd00::1]:443/");
    assert!(matches!(found.login, Login::TokenFile { token: None, .. }));
    assert!(found.certificates.can_change());
}

#[test]
fn the_namespace_of_a_pod_is_that_of_its_variable_or_else_of_its_file() {
    for (variable, file, expected) in [("a", "b", "a"), ("", "b\n", "b"), ("", "", "default")] {
        let folder = Folder::new();
        folder.write("token", "abc");
        folder.write("namespace", file);
        let environment = Environment::from_iter([
            ("KUBERNETES_SERVICE_HOST", "127.0.0.1"),
            ("KUBERNETES_SERVICE_PORT", "443"),
            ("POD_NAMESPACE", variable),
        ]);

        let found = pod::access(&environment, folder.0.path()).expect("a cluster");

        assert_eq!(found.namespace(), expected);
    }
}

const TWO_CLUSTERS: &str = "{current-context: here, contexts: [{name: here, context: {cluster: a, user: a}}],
    clusters: [{name: a, cluster: {server: 'https://a', certificate-authority: ca.crt, tls-server-name: name}},
               {name: b, cluster: {server: 'https://b'}}],
    users: [{name: a, user: {token: a}}, {name: b, user: {token: b}}]}";

#[test]
fn flags_replace_the_cluster_the_user_and_the_server_of_the_context() {
    let folder = Folder::new();
    let file = folder.write("config", TWO_CLUSTERS);

    for (cluster, user, server, url, token) in [
        (Some("b"), None, None, "https://b/", "a"),
        (None, Some("b"), None, "https://a/", "b"),
        (None, None, Some("https://c"), "https://c/", "a"),
        (Some("b"), Some("b"), Some("https://c"), "https://c/", "b"),
    ] {
        let choice = ClusterChoice {
            cluster,
            user,
            server,
            ..of_file(&file)
        };

        let found = find(&choice, &Environment::default()).unwrap();

        assert_eq!(found.config.cluster_url, url);
        assert_eq!(found.config.tls_server_name.is_some(), url == "https://a/");
        assert!(matches!(found.login, Login::Header(it) if it == format!("Bearer {token}")));
    }
}

#[test]
fn a_flag_that_names_no_entry_is_an_error() {
    let folder = Folder::new();
    let file = folder.write("config", TWO_CLUSTERS);

    for (cluster, user, words) in [
        (Some("c"), None, "--cluster names the cluster \"c\""),
        (None, Some("c"), "--user names the user \"c\""),
    ] {
        let choice = ClusterChoice {
            cluster,
            user,
            ..of_file(&file)
        };

        let text = message(find(&choice, &Environment::default()));

        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn a_server_is_repeated_without_its_password() {
    for (given, expected) in [
        (
            "https://me:secret@api:6443/k8s/",
            Some("https://api:6443/k8s"),
        ),
        ("me:secret@api:6443", Some("api:6443")),
        ("ftp://api", None),
        ("", None),
    ] {
        assert_eq!(server_address(given).as_deref(), expected);
    }
}

#[test]
fn the_flag_for_an_authority_replaces_what_the_kubeconfig_trusts() {
    let folder = Folder::new();
    let authority = folder.write("own.crt", "");
    let config = folder.path("config");

    for trust in [
        "insecure-skip-tls-verify: true",
        "certificate-authority-data: YQ==",
    ] {
        folder.with(&format!("{SERVER}, {trust}"), "").unwrap();
        let choice = ClusterChoice {
            certificate_authority: authority.to_str(),
            ..of_file(&config)
        };

        let found = find(&choice, &Environment::default()).unwrap();

        assert!(!found.config.accept_invalid_certs, "{trust}");
        assert!(
            matches!(found.certificates.roots, Some(Pem::File(file)) if file == authority),
            "{trust}"
        );
    }
}

#[test]
fn plain_values_get_the_type_of_their_field() {
    let cluster = format!("{SERVER}, insecure-skip-tls-verify: yes, certificate-authority: ''");

    for token in ["123", "007", "no", "true", "1_000"] {
        let found = Folder::new()
            .with(&cluster, &format!("token: {token}, exec: null"))
            .unwrap();

        assert!(found.config.accept_invalid_certs);
        assert!(
            matches!(found.login, Login::Header(header) if header == format!("Bearer {token}")),
            "{token}"
        );
    }
}

/// It is valid base64, and a half of it is still recognized.
const SECRET: &str = "ZqZqZqZqZqZq";

/// The text with one mistake at each position, and without each line.
fn with_typos(text: &str) -> Vec<String> {
    let mut all = Vec::new();

    for position in 0..text.len() {
        let (before, after) = text.split_at(position);
        all.push(before.to_owned());
        all.push(after.to_owned());
        all.push(format!("{before}{}", &after[1..]));
        all.push(format!("{before}{}", after.split_once('\n').unwrap().1));

        if before.ends_with([' ', '\n', ':']) {
            all.extend(
                ["  ", "\t", "\n", "\"", "[", "*", "!", "- "]
                    .map(|typo| format!("{before}{typo}{after}")),
            );
        }
    }
    all
}

/// All that can be printed about a kubeconfig before the first request.
async fn printed(file: &Path) -> String {
    let environment = Environment::default();
    let access = match find(&of_file(file), &environment) {
        Ok(access) => access,
        error => return message(error),
    };

    let choice = of_file(file);
    let setup = access
        .certificates
        .identity
        .as_ref()
        .and_then(|_| choice.find(&environment).ok()?.for_user(|_| ()).err());
    let credentials = Credentials::new(
        access.login.clone(),
        None,
        flyball_clock::Clock::starting_at(0),
    );
    let login = credentials.current().await.err();

    format!(
        "{} {} {setup:?} {login:?}",
        access.name(),
        access.namespace()
    )
}

#[tokio::test]
async fn no_message_has_a_secret_wherever_the_file_is_cut_or_mistyped() {
    let folder = Folder::new();
    let context =
        "current-context: here\ncontexts:\n- name: here\n  context: {cluster: c, user: u}\n";
    let clusters = "clusters:\n- name: c\n  cluster:\n    insecure-skip-tls-verify: true\n    server: https://api\n";
    let user = format!("{clusters}users:\n- name: u\n  user:\n");

    for (start, end) in [
        (clusters, "    proxy-url: http://me:SECRET@proxy:3128\n"),
        (
            "clusters:\n- name: c\n  cluster:\n",
            "    server: https://me:SECRET@api:6443\n",
        ),
        (clusters, "users:\n- name: u\n  user:\n    token: SECRET\n"),
        (&user, "    username: me\n    password: SECRET\n"),
        (&user, "    tokenFile: SECRET\n"),
        (
            &user,
            "    client-certificate: a\n    client-key-data: SECRET\n",
        ),
        (&user, "    client-certificate: a\n    client-key: SECRET\n"),
        (
            &user,
            "    auth-provider:\n      name: oidc\n      config:\n        id-token: SECRET\n",
        ),
        (
            &user,
            "    exec:\n      apiVersion: client.authentication.k8s.io/v1beta1\n      command: ./no-plugin\n      \
             args:\n        - --secret=SECRET\n      env:\n        - name: KEY\n          value: SECRET\n",
        ),
    ] {
        for end in with_typos(&end.replace("SECRET", SECRET)) {
            let text = printed(&folder.write("config", &format!("{context}{start}{end}"))).await;

            assert!(!text.contains(&SECRET[..6]), "{end}\n{text}");
        }
    }
}
