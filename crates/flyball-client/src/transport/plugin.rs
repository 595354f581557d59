//! Credential plugins: programs that a kubeconfig names (`exec`) and that print a token or a certificate.
//!
//! Source: client-go plugin/pkg/client/auth/exec/exec.go.

use std::io::{self, IsTerminal};
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use flyball_api::InputError;
use kube::config::{ExecAuthCluster, ExecConfig, ExecInteractiveMode};
use serde::{Deserialize, Serialize};
use thiserror::Error;
use tokio::process::Command;

use super::kubeconfig::shown_name;
use super::tls::Identity;

/// How long the plugin of a controller may run; client-go has no limit.
const RUN_LIMIT: Duration = Duration::from_mins(2);
/// The zero value of a time in Go, in the year 1. It means that credentials don't expire.
const NEVER_MS: i64 = -62_135_596_800_000;
/// The API versions that client-go supports.
const VERSIONS: [&str; 2] = [
    "client.authentication.k8s.io/v1",
    "client.authentication.k8s.io/v1beta1",
];

/// A program that prints credentials.
#[derive(Clone)]
pub(super) struct Plugin {
    command: String,
    args: Vec<String>,
    env: Vec<(String, String)>,
    version: String,
    hint: String,
    mode: ExecInteractiveMode,
    cluster: Option<ExecAuthCluster>,
}

/// The credentials of a plugin.
pub(super) struct PluginCredentials {
    /// A bearer token.
    pub(super) token: Option<String>,
    /// A client certificate.
    pub(super) identity: Option<Identity>,
    /// When they expire, by the wall clock.
    pub(super) expires_ms: Option<i64>,
}

/// Why a plugin returned no credentials.
#[derive(Debug, Error)]
pub(super) enum PluginError {
    /// The `exec` entry lacks something, or has a value that is not allowed.
    #[error("its exec entry has {0}")]
    Entry(String),
    /// The program cannot be started.
    #[error(
        "the credential plugin {command:?} cannot be started: {source}; install it or correct the exec entry{hint}"
    )]
    Start {
        /// The program.
        command: String,
        /// The cause.
        source: io::Error,
        /// The installation hint from the kubeconfig.
        hint: String,
    },
    /// It needs to ask the user something, but there is no terminal.
    #[error(
        "the credential plugin {0:?} needs a terminal (interactiveMode: Always), and there is none"
    )]
    NoTerminal(String),
    /// It failed.
    #[error("the credential plugin {command:?} failed: {status}")]
    Failed {
        /// The program.
        command: String,
        /// Its exit status.
        status: ExitStatus,
    },
    /// It did not end.
    #[error("the credential plugin {0:?} was stopped, because it did not end within two minutes")]
    TooLong(String),
    /// It did not print credentials.
    #[error("the credential plugin {command:?} printed {problem}")]
    Output {
        /// The program.
        command: String,
        /// The problem with the output.
        problem: String,
    },
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Question<'a> {
    kind: &'static str,
    api_version: &'a str,
    spec: Spec<'a>,
}

#[derive(Serialize)]
struct Spec<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    cluster: Option<&'a ExecAuthCluster>,
    interactive: bool,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ExecCredential {
    #[serde(default)]
    api_version: String,
    status: Option<Status>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Status {
    expiration_timestamp: Option<jiff::Timestamp>,
    token: Option<String>,
    client_certificate_data: Option<String>,
    client_key_data: Option<String>,
}

impl Plugin {
    /// Checks the `exec` entry of a user; `cluster` is what the program may learn about the
    /// cluster.
    pub(super) fn new(
        entry: &ExecConfig,
        cluster: Option<ExecAuthCluster>,
    ) -> Result<Self, PluginError> {
        let wrong = |what: &str| PluginError::Entry(what.to_owned());
        let command = entry.command.clone().filter(|command| !command.is_empty());
        let version = entry.api_version.clone().unwrap_or_default();
        if !VERSIONS.contains(&version.as_str()) {
            let known = VERSIONS.join(" or ");
            return Err(wrong(&format!("an unknown apiVersion: it must be {known}")));
        }

        let mode = match &entry.interactive_mode {
            Some(mode) => mode.clone(),
            None if version == VERSIONS[1] => ExecInteractiveMode::IfAvailable,
            None => {
                return Err(wrong(
                    "no interactiveMode: add Never, IfAvailable or Always",
                ));
            }
        };

        let env = entry.env.iter().flatten().map(|pair| {
            let name = pair.get("name").filter(|name| !name.is_empty())?;
            Some((name.clone(), pair.get("value").cloned().unwrap_or_default()))
        });
        let env = env.collect::<Option<_>>();

        Ok(Self {
            command: command.ok_or_else(|| wrong("no command"))?,
            args: entry.args.clone().unwrap_or_default(),
            env: env.ok_or_else(|| wrong("a variable without a name in env"))?,
            version,
            hint: entry.install_hint.clone().unwrap_or_default(),
            mode,
            cluster,
        })
    }

    /// [`Self::run`] for a process in which no user can end a plugin that hangs.
    pub(super) async fn run_with_time_limit(&self) -> Result<PluginCredentials, PluginError> {
        let result = tokio::time::timeout(RUN_LIMIT, self.run()).await;
        result.map_err(|_| PluginError::TooLong(self.command.clone()))?
    }

    /// Runs the program and reads its output. What it writes to stderr appears at once.
    pub(super) async fn run(&self) -> Result<PluginCredentials, PluginError> {
        let has_terminal = io::stdin().is_terminal();
        let interactive = match self.mode {
            ExecInteractiveMode::Never => false,
            ExecInteractiveMode::IfAvailable => has_terminal,
            ExecInteractiveMode::Always if has_terminal => true,
            ExecInteractiveMode::Always => {
                return Err(PluginError::NoTerminal(shown_name(&self.command)));
            }
        };

        let question = Question {
            kind: "ExecCredential",
            api_version: &self.version,
            spec: Spec {
                cluster: self.cluster.as_ref(),
                interactive,
            },
        };
        let question = serde_json::to_string(&question).expect("strings are JSON");

        let stdin = if interactive {
            Stdio::inherit()
        } else {
            Stdio::null()
        };

        // Like kubectl, also find a script such as `gcloud.cmd`.
        let program = &self.command;
        #[cfg(windows)]
        let program = which::which(program).unwrap_or_else(|_| program.into());

        // `output` would replace stderr with a pipe.
        let child = Command::new(program)
            .args(&self.args)
            .envs(self.env.iter().map(|(name, value)| (name, value)))
            .env("KUBERNETES_EXEC_INFO", question)
            .stdin(stdin)
            .stdout(Stdio::piped())
            .stderr(Stdio::inherit())
            .kill_on_drop(true)
            .spawn();

        let output = async { child?.wait_with_output().await }.await;
        let output = output.map_err(|source| PluginError::Start {
            command: shown_name(&self.command),
            source,
            hint: self.hint(),
        })?;
        if !output.status.success() {
            return Err(PluginError::Failed {
                command: self.command.clone(),
                status: output.status,
            });
        }

        self.read(&output.stdout)
            .map_err(|problem| PluginError::Output {
                command: self.command.clone(),
                problem: problem.0,
            })
    }

    /// The hint of the kubeconfig on one line, and without control characters, which could change the terminal.
    fn hint(&self) -> String {
        let words: Vec<_> = self.hint.split_whitespace().collect();
        let hint = words.join(" ").replace(char::is_control, "");
        if hint.is_empty() {
            hint
        } else {
            format!(": {hint}")
        }
    }

    /// The output is secret, so an error has neither a part of it nor a message of the parser.
    fn read(&self, output: &[u8]) -> Result<PluginCredentials, InputError> {
        let answer: ExecCredential = serde_json::from_slice(output)
            .or_else(|_| serde_saphyr::from_slice(output).map_err(drop))
            .map_err(|()| "something that is not an ExecCredential in JSON or YAML")?;
        if answer.api_version != self.version {
            return Err(format!(
                "another apiVersion than its exec entry has ({})",
                self.version
            )
            .into());
        }

        let status = answer.status.ok_or("no status")?;
        let full = |text: Option<String>| text.filter(|text| !text.is_empty());
        let token = full(status.token);
        let pair = (
            full(status.client_certificate_data),
            full(status.client_key_data),
        );
        let identity = match pair {
            (Some(certificate), Some(key)) => Some(Identity {
                certificate: certificate.into_bytes(),
                key: key.into_bytes(),
            }),
            (None, None) if token.is_none() => {
                return Err("neither a token nor a certificate".into());
            }
            (None, None) => None,
            _ => return Err("only one of certificate and key".into()),
        };

        let expires_ms = status
            .expiration_timestamp
            .map(jiff::Timestamp::as_millisecond)
            .filter(|at| *at != NEVER_MS);
        Ok(PluginCredentials {
            token,
            identity,
            expires_ms,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The result of a plugin that is this shell script.
    async fn run(
        script: &str,
        change: impl FnOnce(&mut ExecConfig),
    ) -> Result<PluginCredentials, String> {
        let pair = |name: &str, value: &str| (name.to_owned(), value.to_owned());
        let mut entry = ExecConfig {
            api_version: Some(VERSIONS[0].to_owned()),
            command: Some("sh".to_owned()),
            args: Some(vec!["-c".to_owned(), script.to_owned()]),
            env: Some(vec![[pair("name", "WHO"), pair("value", "me")].into()]),
            interactive_mode: Some(ExecInteractiveMode::Never),
            install_hint: Some("get it\u{1b}[2J from example.com\n".to_owned()),
            ..ExecConfig::default()
        };
        change(&mut entry);
        let cluster = ExecAuthCluster {
            server: Some("https://api".to_owned()),
            ..ExecAuthCluster::default()
        };
        let plugin = Plugin::new(&entry, Some(cluster)).map_err(|error| error.to_string())?;
        plugin.run().await.map_err(|error| error.to_string())
    }

    #[tokio::test]
    async fn a_plugin_gets_its_variables_and_the_cluster_and_gives_a_token() {
        let script = r#"echo "$KUBERNETES_EXEC_INFO" | grep -q '"server":"https://api"' || exit 9
            echo '{"apiVersion": "client.authentication.k8s.io/v1", "status": {"token": "'$WHO'"}}'"#;
        let given = run(script, |_| ())
            .await
            .unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(
            (given.token.as_deref(), given.expires_ms),
            (Some("me"), None)
        );
    }

    #[tokio::test]
    async fn the_error_names_a_plugin_without_credentials_and_the_reason() {
        let status = |status: &str| {
            format!(
                "echo '{{\"apiVersion\": \"client.authentication.k8s.io/v1\", \"status\": {status}}}'"
            )
        };
        for (script, expected) in [
            ("exit 3".to_owned(), "plugin \"sh\" failed: exit status: 3"),
            (
                "echo no".to_owned(),
                "printed something that is not an ExecCredential",
            ),
            (
                "echo '{}'".to_owned(),
                "printed another apiVersion than its exec entry has",
            ),
            (status("null"), "printed no status"),
            (status("{}"), "printed neither a token nor a certificate"),
            (
                status("{\"clientKeyData\": \"x\"}"),
                "printed only one of certificate and key",
            ),
        ] {
            let error = run(&script, |_| ()).await.err().expect("no credentials");
            assert!(error.contains(expected), "{error}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_plugin_of_a_controller_has_a_time_limit() {
        let entry = ExecConfig {
            api_version: Some(VERSIONS[1].to_owned()),
            command: Some("sleep".to_owned()),
            args: Some(vec!["600".to_owned()]),
            ..ExecConfig::default()
        };

        let result = Plugin::new(&entry, None)
            .unwrap()
            .run_with_time_limit()
            .await;

        assert!(matches!(result, Err(PluginError::TooLong(_))));
    }

    #[tokio::test]
    async fn no_error_quotes_what_a_plugin_has_printed() {
        for output in [
            "s3cret",
            r#""s3cret""#,
            r#"{"apiVersion": "s3cret"}"#,
            r#"{"status": "s3cret"}"#,
            r#"{"status": {"expirationTimestamp": "s3cret"}}"#,
            r#"{"status": {"token": "s3cret""#,
        ] {
            let error = run(&format!("echo '{output}'"), |_| ())
                .await
                .err()
                .unwrap();
            assert!(!error.contains("s3cret"), "{error}");
        }
    }

    #[tokio::test]
    async fn a_plugin_that_is_not_there_is_reported_with_its_hint() {
        let missing = |entry: &mut ExecConfig| entry.command = Some("no-such-plugin".to_owned());
        let error = run("", missing).await.err().expect("no plugin");
        assert!(error.starts_with("the credential plugin \"no-such-plugin\" cannot be started"));
        assert!(
            error.ends_with("exec entry: get it[2J from example.com"),
            "{error}"
        );
    }
}
