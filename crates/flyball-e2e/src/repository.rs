//! A repository with manifests, kustomizations or charts, and the commands that run in it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;

use crate::process::{flyball, run, workspace};

/// A Deployment and its autoscaler without any finding.
pub const WEB: &str = include_str!("../files/repositories/overlays/base/web.yaml");

/// A Git repository, in a folder that also has room for files outside of it.
pub struct Repository {
    /// The folder that contains the repository.
    pub around: TempDir,
    /// The only folder of `PATH`.
    pub tools: PathBuf,
}

/// How a command has ended.
#[derive(Debug)]
pub struct Ended {
    /// The exit code.
    pub code: i32,
    /// Its stdout.
    pub out: String,
    /// Its stderr.
    pub error: String,
}

impl Repository {
    /// A repository with these files, each with its name and text.
    pub fn new(files: &[(&str, &str)]) -> Self {
        let repository = Self {
            around: tempfile::tempdir().unwrap(),
            tools: workspace().join("target/tools/bin"),
        };
        repository.write(".git/HEAD", "");
        for (name, text) in files {
            repository.write(name, text);
        }
        repository
    }

    /// A copy of a folder of `files/repositories`.
    pub fn of(name: &str) -> Self {
        let repository = Self::new(&[]);
        let files = workspace().join("crates/flyball-e2e/files/repositories");
        let mut copy = Command::new("cp");
        copy.arg("-R")
            .arg(files.join(name).join("."))
            .arg(repository.at(""));
        assert_eq!(run(&mut copy).0, Some(0));
        repository
    }

    /// The same repository on a machine without kubectl and Helm.
    #[must_use]
    pub fn without_tools(mut self) -> Self {
        self.tools = self.around.path().join("no-tools");
        self
    }

    /// The path of a file in the repository.
    pub fn at(&self, name: &str) -> PathBuf {
        self.around.path().join("repository").join(name)
    }

    /// Writes a file, and makes its folders.
    pub fn write(&self, name: &str, text: &str) {
        let file = self.at(name);
        fs::create_dir_all(self.at("")).unwrap();
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(file, text).unwrap();
    }

    /// The text of a file.
    pub fn read(&self, name: &str) -> String {
        fs::read_to_string(self.at(name)).unwrap()
    }

    /// Runs a command in the repository, with its own home folder and no cluster.
    pub fn run(&self, mut command: Command, arguments: &str) -> Ended {
        command
            .args(arguments.split_whitespace())
            .current_dir(self.at(""))
            .env("PATH", &self.tools)
            .env("HOME", self.around.path().join("home"))
            .env("KUBECONFIG", self.around.path().join("kubeconfig"));
        let (code, out, error) = run(&mut command);
        Ended {
            code: code.unwrap(),
            out,
            error,
        }
    }

    /// Runs the binary under test.
    pub fn flyball(&self, arguments: &str) -> Ended {
        self.run(flyball(), arguments)
    }

    /// Runs kubectl or Helm as a user would.
    pub fn tool(&self, name: &str, arguments: &str) -> Ended {
        let program = self.tools.join(name);
        assert!(
            Path::exists(&program),
            "`cargo xtask tools` installs {name}"
        );
        self.run(Command::new(program), arguments)
    }

    /// The findings of lint as `FILE:LINE RULE`, and its whole report.
    pub fn lint(&self, arguments: &str) -> (Vec<String>, Value) {
        let ended = self.flyball(&format!("lint -o json {arguments}"));
        let report: Value = serde_json::from_str(&ended.out).expect(&ended.error);
        let findings = report["findings"].as_array().unwrap().iter().map(|one| {
            let text = |field: &str| one[field].as_str().unwrap();
            format!("{}:{} {}", text("file"), one["line"], text("rule"))
        });
        (findings.collect(), report)
    }

    /// Asserts that lint checks no autoscaler, and says why.
    #[track_caller]
    pub fn is_noted(&self, arguments: &str, why: &str) {
        let (mut findings, report) = self.lint(arguments);
        findings.retain(|one| !one.ends_with(" folder-not-checked"));
        assert!(
            report["notes"].to_string().contains(why),
            "{arguments}: {report:#}"
        );
        assert_eq!(
            (findings, &report["autoscalers"]),
            (vec![], &0.into()),
            "{report:#}"
        );
    }

    /// Asserts that every command gives the same for these arguments as for the output of a tool.
    pub fn agrees_with(&self, arguments: &str, rendered: &Ended) {
        assert_eq!(rendered.code, 0, "{}", rendered.error);
        self.write("../rendered.yaml", &rendered.out);
        let claims = |list: &Value| {
            let all = list.as_array().unwrap().iter();
            let claim = |one: &Value| {
                ["rule", "namespace", "object", "field", "message"]
                    .map(|field| one[field].to_string())
            };
            let mut claims: Vec<_> = all.map(claim).collect();
            claims.sort();
            claims
        };
        let [own, other] = [arguments, "../rendered.yaml"].map(|input| {
            let (_, report) = self.lint(&format!("--show info {input}"));
            assert_ne!(report["autoscalers"], 0, "{report:#}");
            let problems = self.flyball(&format!("validate -o json {input}")).out;
            let problems = claims(&serde_json::from_str(&problems).unwrap());
            let commands = [
                "simulate --load x3",
                "tune --load x3 --runs 2000",
                "explain -f",
            ];
            let figures =
                commands.map(|command| self.flyball(&format!("{command} {input} -o json")));
            for ended in &figures {
                assert_eq!(ended.code, 0, "{input}: {}", ended.error);
            }
            (
                claims(&report["findings"]),
                problems,
                figures.map(|ended| ended.out),
            )
        });
        assert_eq!(own, other);
    }
}
