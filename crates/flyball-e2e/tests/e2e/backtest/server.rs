//! A real Prometheus with the past of `conformance/backtest/cases.json`, and a server in front of it that a test controls.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::http::get;
use flyball_e2e::process::{Process, flyball, run, workspace};
use serde_json::Value;
use tempfile::TempDir;

use crate::tools::monitoring::tool;

/// Some tests let the server in front play the API server, whose 404 differs from that of a gateway.
const NOT_FOUND: &str = r#"{"kind": "Status", "status": "Failure", "reason": "NotFound"}"#;

pub(super) const SOON: Duration = Duration::from_mins(1);

/// The folder with `data`, `manifests` and `samples.txt`. It is made once for all tests, from the recorded decisions of the upstream controller.
pub(super) fn history() -> &'static Path {
    static FOLDER: OnceLock<PathBuf> = OnceLock::new();
    FOLDER.get_or_init(|| {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("backtest");
        let _ = fs::remove_dir_all(&folder);
        let mut script = Command::new("python3");
        script.current_dir(workspace()).args([
            "-B",
            "conformance/backtest/history.py",
            "conformance/backtest/cases.json",
            "--keep-samples",
        ]);
        let (code, _, error) = run(script.arg(&folder));
        let help = "`cargo xtask test backtest` installs the programs that it needs";
        assert_eq!(code, Some(0), "{error}\n{help}");
        folder
    })
}

/// A Prometheus, and a folder for the files of a test.
pub(super) struct Prometheus {
    process: Process,
    pub(super) address: String,
    pub(super) folder: TempDir,
}

impl Prometheus {
    /// With the history, and with these flags.
    pub(super) fn with_history(flags: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut copy = Command::new("cp");
        copy.arg("-r").arg(history().join("data"));
        assert_eq!(run(copy.arg(folder.path())).0, Some(0));
        Self::start(folder, "", flags)
    }

    pub(super) fn start(folder: TempDir, config: &str, flags: &[&str]) -> Self {
        fs::write(folder.path().join("prometheus.yml"), config).unwrap();
        let mut command = tool("prometheus");
        command.current_dir(&folder).args(flags).args([
            "--web.listen-address=127.0.0.1:0",
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
        ]);
        let process = Process::start(&mut command, &folder.path().join("log"));
        let mut server = Self {
            process,
            address: String::new(),
            folder,
        };
        until(SOON, || server.said("Server is ready"));
        let line = until(SOON, || server.said("Listening on"));
        line.rsplit("address=")
            .next()
            .unwrap()
            .clone_into(&mut server.address);
        server
    }

    fn said(&self, words: &str) -> Result<String, String> {
        let log = self.process.stderr();
        let line = log.lines().find(|line| line.contains(words));
        line.map(str::to_owned).ok_or(log)
    }

    /// `flyball backtest` with these words, in the test's folder.
    pub(super) fn command(&self, words: &str) -> Command {
        let mut command = flyball();
        command
            .current_dir(&self.folder)
            .env_clear()
            .env("HOME", self.folder.path());
        command.arg("backtest").args(words.split_whitespace());
        command
    }

    /// The same for the time of the history and its manifests, without the full search unless `words` ask for it.
    pub(super) fn backtest(&self, words: &str) -> Command {
        let mut command = self.command(words);
        for (flag, value) in [
            ("--until", "2026-03-02T00:00:00Z"),
            ("--since", "12h"),
            ("--search-time", "0s"),
            ("--cluster-label", "cluster=full"),
            ("--prometheus ", &format!("http://{}", self.address)),
        ] {
            if !words.contains(flag) {
                command.args([flag.trim(), value]);
            }
        }
        if !words.contains("-f ") && !words.contains("--kubeconfig") {
            command.arg("-f").arg(history().join("manifests"));
        }
        command
    }

    /// Its report, if it succeeds.
    #[track_caller]
    pub(super) fn report(&self, words: &str) -> Value {
        let (code, out, error) = run(self.backtest(words).arg("-ojson"));
        assert_eq!(code, Some(0), "{words}\n{out}{error}");
        serde_json::from_str(&out).unwrap()
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Starts a server that gives each request to `answer`, and returns its address.
    pub(super) fn front<A: AsRef<[u8]>>(
        &self,
        mut answer: impl FnMut(&Request) -> A + Send + 'static,
    ) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let behind = self.address.clone();
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let mut reader = BufReader::new(&stream);
                let lines = reader.by_ref().lines().map_while(Result::ok);
                let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
                let Some(path) = head.first().and_then(|line| line.split(' ').nth(1)) else {
                    continue;
                };

                let length = head
                    .iter()
                    .find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
                let mut body = Vec::new();
                let _ = reader.take(length.unwrap_or(0)).read_to_end(&mut body);

                let request = Request {
                    path: path.to_owned(),
                    head,
                    body,
                    behind: behind.clone(),
                };
                let _ = stream.write_all(answer(&request).as_ref());
            }
        });
        format!("http://{address}")
    }
}

/// An empty VictoriaMetrics.
pub(super) struct VictoriaMetrics {
    _process: Process,
    pub(super) address: String,
}

impl VictoriaMetrics {
    /// It runs in the folder of a test.
    pub(super) fn start(test: &Prometheus) -> Self {
        // It does not log the port that it gets for 0.
        let address = TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap()
            .to_string();
        let mut command = tool("victoria-metrics");
        command.current_dir(&test.folder).args([
            "-storageDataPath=victoria",
            "-retentionPeriod=100y",
            &format!("-httpListenAddr={address}"),
        ]);

        let process = Process::start(&mut command, &test.path("victoria-log"));
        until(SOON, || curl(&address, "/health", &[]));
        Self {
            _process: process,
            address,
        }
    }

    /// Waits until queries find so many samples, apart from staleness markers.
    pub(super) fn wait_for(&self, samples: usize) {
        let all_values = ["--data", "format=__value__&match[]={__name__!=''}"];
        until(SOON, || {
            curl(&self.address, "/internal/force_flush", &[])?;
            let values = curl(&self.address, "/api/v1/export/csv", &all_values)?;
            let found = values.lines().filter(|it| *it != "NaN").count();
            (found == samples)
                .then_some(())
                .ok_or_else(|| format!("{found} of {samples} samples"))
        });
    }
}

/// The body of a successful response, or the error.
pub(super) fn curl(address: &str, path: &str, flags: &[&str]) -> Result<String, String> {
    let mut command = Command::new("curl");
    command.args(["-sSf", "--noproxy", "*"]).args(flags);
    let (code, out, error) = run(command.arg(format!("http://{address}{path}")));
    (code == Some(0)).then_some(out).ok_or(error)
}

/// A request to the server in front.
pub(super) struct Request {
    pub(super) path: String,
    /// Its lines, with the names of headers in lower case.
    pub(super) head: Vec<String>,
    pub(super) body: Vec<u8>,
    /// The address of Prometheus.
    pub(super) behind: String,
}

impl Request {
    /// The response of Prometheus to a GET of the path after `prefix`. So it refuses remote read.
    pub(super) fn pass_on(&self, prefix: &str) -> String {
        let path = self.path.strip_prefix(prefix);
        path.map_or_else(
            || response("404 Not Found", NOT_FOUND),
            |path| get(&self.behind, path),
        )
    }
}

/// A response; headers may follow the status.
pub(super) fn response(status: &str, body: &str) -> String {
    format!("HTTP/1.0 {status}\r\n\r\n{body}")
}
