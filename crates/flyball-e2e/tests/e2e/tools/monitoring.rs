//! The files in `deploy/monitoring`: a real Prometheus scrapes a real controller, and every query
//! of the rules and of the dashboard returns data. `rules.test.yaml` tests at which values an alert
//! fires.

use std::fmt::Write as _;
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use flyball_e2e::deadline::until;
use flyball_e2e::http::get;
use flyball_e2e::process::{Process, run, workspace};
use serde_json::Value;

use crate::kubectl::Cluster;
use crate::tools::controller::admin_address;

/// The shortest period of an HPA is three seconds, and a rate needs two of its samples; the rest is for a busy machine.
const SOON: Duration = Duration::from_mins(1);
const GATE: &str = "--feature-gates=HPAConfigurableSyncPeriod=true";

#[test]
fn alerts_fire_only_outside_their_limits() {
    let mut promtool = tool("promtool");
    promtool.args(["test", "rules", "rules.test.yaml"]);
    let (code, out, err) = run(promtool.current_dir(files()));
    assert_eq!(code, Some(0), "{out}{err}");
}

#[test]
fn every_rule_and_every_panel_has_data() {
    let mut cluster = Cluster::plane();
    let controller = busy_controller(&mut cluster);
    let prometheus = Prometheus::start(&cluster, &controller);
    let mut questions = until(SOON, || prometheus.rules());
    questions.extend(panels());
    questions.push("flyball:delay_ratio:mean10m{period_source=\"spec\"}".to_owned());
    for question in questions {
        until(SOON, || prometheus.answers(&question));
    }
}

/// A controller that has seen everything the metrics report: an HPA with its own sync period, a
/// failing metric, a scale-down that nothing manages, an invalid pause, an API server that was down.
fn busy_controller(cluster: &mut Cluster) -> Process {
    cluster.take_process().kill_9();
    let controller = cluster.controller("controller", &[GATE, "--leader-elect=false"]);
    until(SOON, || {
        let said = controller.stderr();
        let refused = said.contains("cannot list");
        if refused { Ok(()) } else { Err(said) }
    });
    cluster.start(&["plane", GATE]);
    cluster.process().line();
    cluster.ok("apply -f shop.yaml");
    cluster.ok("patch hpa shop -p '{\"spec\":{\"syncPeriodSeconds\":3}}'");
    cluster.ok("annotate hpa shop autoscaling.flyball.dev/paused=maybe");
    // Its pods have no requests, so there is no utilization.
    cluster.ok("create deploy idle --image=example/idle:1");
    cluster.ok("autoscale deploy idle --max=2 --cpu=50%");
    cluster.ok("annotate hpa idle autoscaling.flyball.dev/manage-scale-down=true");
    cluster.ok(
        r#"patch hpa idle -p '{"spec":{"behavior":{"scaleDown":{"selectPolicy":"Disabled"}}}}'"#,
    );
    controller
}

pub(crate) struct Prometheus {
    _process: Process,
    pub(crate) address: String,
}

impl Prometheus {
    /// Starts it with the project's own configuration, but scrapes every second instead of every minute.
    fn start(cluster: &Cluster, controller: &Process) -> Self {
        let config = fs::read_to_string(files().join("prometheus.yaml")).unwrap();
        let config = config.replace("127.0.0.1:8357", &admin_address(controller).unwrap());
        let often = "global: {scrape_interval: 1s, evaluation_interval: 1s}\n";
        fs::copy(files().join("rules.yaml"), cluster.path("rules.yaml")).unwrap();
        Self::with_config(cluster, &(often.to_owned() + &config))
    }

    /// Starts it with its files in the cluster's directory.
    pub(crate) fn with_config(cluster: &Cluster, config: &str) -> Self {
        let file = cluster.path("prometheus.yaml");
        fs::write(&file, config).unwrap();
        let mut command = tool("prometheus");
        command
            .arg("--web.listen-address=127.0.0.1:0")
            .arg(format!("--config.file={}", file.display()))
            .arg(format!(
                "--storage.tsdb.path={}",
                cluster.path("series").display()
            ));
        let process = Process::start(&mut command, &cluster.path("prometheus"));
        let address = until(SOON, || {
            let said = process.stderr();
            let line = said.lines().find(|line| line.contains("Listening on"));
            let address = line.and_then(|line| line.rsplit("address=").next());
            address.map(str::to_owned).ok_or(said)
        });
        Self {
            _process: process,
            address,
        }
    }

    fn ask(&self, path: &str) -> Value {
        let answer = get(&self.address, &format!("/api/v1/{path}"));
        let body = answer.split_once("\r\n\r\n").unwrap().1;
        serde_json::from_str(body).unwrap_or_default()
    }

    /// The queries of the rules. An alert that does not fire returns no data, so its limit is removed.
    fn rules(&self) -> Result<Vec<String>, String> {
        let answer = self.ask("rules");
        let groups = answer["data"]["groups"].as_array().into_iter().flatten();
        let rules = groups.flat_map(|group| group["rules"].as_array().unwrap());
        let asked = rules.map(|rule| {
            let query = rule["query"].as_str().unwrap();
            let present = query.strip_prefix("absent(");
            let present = present.and_then(|rest| rest.strip_suffix(')'));
            let measured = if rule["type"] == "alerting" {
                query
                    .split(" > ")
                    .next()
                    .and_then(|rest| rest.split(" == ").next())
            } else {
                rule["name"].as_str()
            };
            present.or(measured).unwrap().to_owned()
        });
        let asked: Vec<_> = asked.collect();
        if asked.is_empty() {
            return Err(answer.to_string());
        }
        Ok(asked)
    }

    /// The series that a query returns at a time in seconds; an empty time means now.
    pub(crate) fn query(&self, question: &str, time: &str) -> Value {
        let mut path = format!("query?time={time}&query=");
        for byte in question.bytes() {
            write!(path, "%{byte:02X}").unwrap();
        }
        self.ask(&path)["data"]["result"].clone()
    }

    /// Whether a query returns a number; the result of 0 / 0 is none.
    fn answers(&self, question: &str) -> Result<(), String> {
        let answer = self.query(question, "");
        let series = answer.as_array().into_iter().flatten();
        let mut figures = series.map(|one| &one["value"][1]);
        if figures.any(|figure| figure != "NaN") {
            Ok(())
        } else {
            Err(format!("{question}\n{answer}"))
        }
    }
}

/// The queries of the dashboard, with the initial values of its variables.
fn panels() -> Vec<String> {
    let dashboard = fs::read_to_string(files().join("dashboard.json")).unwrap();
    let dashboard: Value = serde_json::from_str(&dashboard).unwrap();
    let panels = dashboard["panels"].as_array().unwrap().iter();
    let targets = panels.filter_map(|panel| panel["targets"].as_array());
    let questions = targets.flatten().map(|target| {
        let question = target["expr"].as_str().unwrap();
        let question = question.replace("$__rate_interval", "1m");
        question.replace("$namespace", ".*")
    });
    questions.collect()
}

fn files() -> PathBuf {
    workspace().join("deploy/monitoring")
}

/// A program that `cargo xtask tools` has installed.
pub(crate) fn tool(name: &str) -> Command {
    let program = workspace().join("target/tools/bin").join(name);
    assert!(
        program.exists(),
        "{name} is missing: `cargo xtask tools` installs it"
    );
    Command::new(program)
}
