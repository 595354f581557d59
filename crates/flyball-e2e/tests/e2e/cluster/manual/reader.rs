//! Types the commands of a page into a shell, as its reader does.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::symlink;
use std::process::Command;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::markdown::{OMITTED, commands};
use flyball_e2e::process::{Process, run, workspace};

use crate::kubectl::Cluster;

/// A command is repeated for so long, because a reader is slower than a test.
const SOON: Duration = Duration::from_mins(2);

/// Parts of the commands that are left out.
const LEFT_OUT: [&str; 11] = [
    // Builds take minutes; `cargo xtask conform install-source` installs the program.
    "cargo ",
    // The shell has these variables already.
    "export KUBECONFIG=",
    "export PATH=",
    // The suite's case `guides/access` has a Prometheus.
    "prometheus.example.com",
    // These need a kubelet, kind or Argo CD.
    "helm upgrade --install flyball",
    "kubectl port-forward",
    "job/flyball-tune",
    "job-name=flyball-tune",
    "kind.kubeconfig",
    "argocd-cm",
    // This never ends.
    "kubectl get hpa -w",
];

/// Commands whose output on the page is that of a much larger cluster.
const OF_ANOTHER_CLUSTER: [&str; 2] = ["flyball shadow report", "flyball capacity -A"];

/// Subcommands that run until they are stopped.
const SERVERS: [&str; 4] = ["up", "plane", "controller", "metrics-server"];

/// Commands, each with the output that the page shows for it.
pub(super) type Block = Vec<(String, String)>;

/// The `sh` and `console` blocks of a page.
pub(super) fn blocks(page: &str) -> Vec<Block> {
    let text = fs::read_to_string(workspace().join(page)).unwrap();
    let text = text.replace("\\\n", "");
    let block = |block: &str| {
        let found = match block.split_once('\n')? {
            ("sh", lines) => lines.trim().lines().map(|line| (line.trim(), "")).collect(),
            ("console", lines) => commands(lines),
            _ => return None,
        };
        let owned = |(line, shown): (&str, &str)| (line.to_owned(), shown.to_owned());
        Some(found.into_iter().map(owned).collect())
    };
    text.split("```")
        .skip(1)
        .step_by(2)
        .filter_map(block)
        .collect()
}

/// A folder with the project's files, and the servers that were started in it.
pub(super) struct Reader {
    /// By subcommand. Declared first, so that they end before the cluster.
    servers: BTreeMap<&'static str, Process>,
    pub(super) cluster: Cluster,
}

impl Reader {
    pub(super) fn new(cluster: Cluster) -> Self {
        let servers = BTreeMap::new();
        let reader = Self { servers, cluster };
        reader.link("deploy", "deploy");
        reader.link("fixtures", "fixtures");
        reader.link("scenarios", "scenarios");
        reader
    }

    /// Puts a file or folder of the project into the reader's folder.
    pub(super) fn link(&self, name: &str, source: &str) {
        symlink(workspace().join(source), self.cluster.path(name)).unwrap();
    }

    pub(super) fn write(&self, name: &str, text: &str) {
        fs::write(self.cluster.path(name), text).unwrap();
    }

    /// Types all commands of a page.
    pub(super) fn follow(&mut self, page: &str) {
        let all = blocks(page).concat();
        assert!(!all.is_empty(), "{page} has no commands");
        self.enter_all(&all);
    }

    pub(super) fn enter_all(&mut self, block: &Block) {
        for (line, shown) in block {
            let line = line.replace("cargo run --locked --", "flyball");

            if let Some(file) = line.strip_prefix("cat ") {
                self.write(file, shown);
            } else if !LEFT_OUT.iter().any(|part| line.contains(part)) {
                let is_compared = !OF_ANOTHER_CLUSTER.contains(&line.as_str());
                let line = line.replace(" NAME ", " web ");
                self.enter(&line, if is_compared { shown } else { "" });
            }
        }
    }

    /// Runs a command. It must print the lines of `shown`, or succeed if there are none.
    pub(super) fn enter(&mut self, line: &str, shown: &str) {
        let starts = |server: &&str| line.starts_with(&format!("flyball {server}"));
        if let Some(server) = SERVERS.into_iter().find(starts) {
            return self.start(server, line);
        }
        until(SOON, || {
            let (code, out, error) = run(&mut self.shell(line));
            let printed: Vec<_> = error.lines().chain(out.lines()).map(shape).collect();
            let is_right = if shown.trim().is_empty() {
                code == Some(0)
            } else {
                let mut kept = shown.lines().filter(|line| *line != OMITTED);
                kept.all(|line| printed.contains(&shape(line)))
            };
            is_right
                .then_some(())
                .ok_or_else(|| format!("$ {line}\n{error}{out}"))
        });
    }

    /// Starts a server in place of the last one of its kind, and waits for its first output.
    fn start(&mut self, server: &'static str, line: &str) {
        self.stop(server);
        let log = format!("{server}.log");
        self.write(&log, "");
        let mut shell = self.shell(&format!("exec {}", line.trim_end_matches('&')));
        let process = Process::start(&mut shell, &self.cluster.path(&log));
        if server == "controller" {
            until(SOON, || crate::tools::controller::admin_address(&process));
        } else {
            process.line();
        }
        self.servers.insert(server, process);
    }

    /// Ends a server with a signal, so that a controller releases its Lease.
    fn stop(&mut self, server: &str) {
        if let Some(process) = self.servers.remove(server) {
            process.signal("TERM");
            process.wait();
        }
    }

    pub(super) fn shell(&self, line: &str) -> Command {
        let mut shell = self.cluster.shell(line);
        shell.current_dir(self.cluster.path(""));
        // The only page with an editor says to delete this line.
        shell.env("KUBE_EDITOR", "sed -i '/^  replicas:/d'");
        shell
    }
}

/// A line without digits and spaces: ages and counts differ from run to run, and so do the widths of columns.
fn shape(line: &str) -> String {
    line.replace(|c: char| c.is_ascii_digit() || c == ' ', "")
}
