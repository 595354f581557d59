//! Plants secrets in a cluster and its manifests, and looks for them in everything that the commands and the web UI put out.
//!
//! It is among the backtest's tests because it needs a Prometheus.

mod cluster;

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flyball_e2e::deadline::until;
use flyball_e2e::http::{get, get_with_token};
use flyball_e2e::process::{Process, flyball, run};
use flyball_e2e::words::words;
use flyball_panel_engine::respond;
use serde_json::{Value, json};

use super::server::{Prometheus, SOON, response};
use crate::tools::monitoring::tool;
use cluster::{DIAGNOSIS, IP_ADDRESS, MARK};

/// Command lines, each with a word that shows that it has read the objects. Each runs in all formats of its command.
#[rustfmt::skip]
const RUNS: &[(&str, &str)] = &[
    ("explain -A", "mail"),
    ("explain shop/web --details --pods", DIAGNOSIS),
    ("explain shop/mail --details", DIAGNOSIS),
    ("explain -f cluster.json --details", DIAGNOSIS),
    ("explain -f keda.log", DIAGNOSIS),
    ("explain -f events.txt", DIAGNOSIS),
    ("explain shop/web --record records --details", DIAGNOSIS),
    ("doctor", DIAGNOSIS),
    ("timeline shop/mail --details", "mail"),
    ("timeline shop/web --record records --details", "web"),
    ("replay --record records -A", "the same"),
    ("bundle shop/web", DIAGNOSIS),
    ("bundle shop/mail", DIAGNOSIS),
    ("bundle shop/mail --redact", "FailedGetExternalMetric"),
    ("lint keda.json hpa.json --show info", "mail"),
    ("lint --live -A --show info", "mail"),
    ("validate keda.json hpa.json", ""),
    ("simulate keda.json --load cpu=2 --load s1-rabbitmq-mail=5 --details --svg out/chart.svg", "mail"),
    ("simulate shop/web --load cpu=2 --load jobs=5 --log all", "web"),
    ("tune shop/mail --load cpu=2 --load s1-rabbitmq-mail=5 --candidates 10 --point 1", "/spec/triggers/0"),
    ("tune overlay --load cpu=2 --load s1-rabbitmq-mail=5 --candidates 10 --point 1", "+++ overlay/keda.json"),
    ("merge part.json", "pod_seconds"),
    ("backtest -A -f keda.json --since 49h --search-time 0s --report out/report.html --csv out/table.csv \
      --patches out/patches --scenarios out/scenarios", "mail"),
    ("shadow report -f shadow.json", "web"),
    ("adopt -n shop --all --to twin --dry-run", "fhpa/web"),
    ("switch flyball/flyball", "preview"),
    ("capacity -A", "qps"),
];

/// The other commands, and why they have no line.
const OTHERS: [(&str, &str); 10] = [
    ("controller", "it has its own step"),
    ("panel", "it has its own step"),
    ("convert", "it prints the user's own manifest"),
    ("up", "it is a cluster of its own"),
    ("plane", "it is a cluster of its own"),
    ("load", "it changes only simulated workloads"),
    ("metrics-server", "it serves only simulated values"),
    ("completion", "it reads nothing"),
    ("man", "it reads nothing"),
    ("version", "it reads nothing"),
];

const PRIVATE_PATCH: &str = "out/patches/shop_scaledobject_mail.yaml";

struct Scene {
    prometheus: Prometheus,
    /// What is wrong so far.
    faults: Vec<String>,
}

impl Scene {
    fn new() -> Self {
        #[expect(
            clippy::disallowed_methods,
            reason = "the real Prometheus and the CLI use the wall clock"
        )]
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
        let now = now.as_secs() as i64;
        let objects = cluster::objects(now * 1000);
        let folder = tempfile::tempdir().unwrap();
        let write = |name: &str, text: String| fs::write(folder.path().join(name), text).unwrap();
        let list = |items: &[Value]| {
            let list = json!({"apiVersion": "v1", "kind": "List", "items": items});
            format!("{list:#}")
        };

        for name in ["out", "records", "overlay"] {
            fs::create_dir(folder.path().join(name)).unwrap();
        }
        write("cluster.json", list(&objects));
        write("hpa.json", list(&cluster::hpa_manifests()));
        write("keda.json", list(&cluster::keda_manifests()));
        write("overlay/keda.json", list(&cluster::keda_manifests()));
        let maximum = json!([{"op": "replace", "path": "/spec/maxReplicaCount", "value": 50}]);
        let patch = json!({"target": {"kind": "ScaledObject"}, "patch": maximum.to_string()});
        let overlay = json!({"resources": ["keda.json"], "patches": [patch]});
        write("overlay/kustomization.yaml", overlay.to_string());

        let error = cluster::error("paste");
        write(
            "keda.log",
            format!(
                "ERROR scale_handler error getting scale decision {}\n",
                json!({"error": error})
            ),
        );
        write(
            "events.txt",
            format!(
                "1m Warning FailedGetExternalMetric horizontalpodautoscaler/web unable to get external metric shop/jobs/nil: \
                 unable to fetch metrics from external metrics API: {error}\n"
            ),
        );

        let server = json!({"name": "c", "cluster": {"server": cluster::serve(objects)}});
        let context = json!({"name": "c", "context": {"cluster": "c"}});
        let config = json!({"current-context": "c", "contexts": [context], "clusters": [server]});
        write("kubeconfig", config.to_string());

        write("samples", samples(now));
        let load = "tsdb create-blocks-from --max-block-duration=200h openmetrics samples data";
        let (code, _, error) = run(tool("promtool").current_dir(&folder).args(load.split(' ')));
        assert_eq!(code, Some(0), "{error}");

        Self {
            prometheus: Prometheus::start(folder, "", &[]),
            faults: Vec::new(),
        }
    }

    fn command(&self, line: &str) -> Command {
        let folder = self.prometheus.folder.path();
        let url = format!("http://me:{MARK}-url@{}", self.prometheus.address);
        let kubectl = PathBuf::from(tool("kubectl").get_program());

        let mut command = flyball();
        command.current_dir(folder).args(words(line)).env_clear();
        command.env("HOME", folder).env("FLYBALL_PROMETHEUS", url);
        command.env("KUBECONFIG", folder.join("kubeconfig"));
        command.env("PATH", kubectl.parent().unwrap());
        command
    }

    fn printed(&self, line: &str) -> String {
        let (_, out, error) = run(&mut self.command(line));
        out + &error
    }

    fn start(&self, line: &str, log: &str) -> Process {
        Process::start(&mut self.command(line), &self.prometheus.path(log))
    }

    /// Notes a fault if the text has a secret, or lacks the `expected` words.
    fn search(&mut self, what: &str, text: &str, expected: &str) {
        let is_secret = |word: &&str| word.contains(MARK) || word.contains(IP_ADDRESS);
        let found: BTreeSet<_> = text.split_whitespace().filter(is_secret).collect();
        if !found.is_empty() {
            self.faults.push(format!("{what} has {found:?}"));
        }

        let unwrapped = text.split_whitespace().collect::<Vec<_>>().join(" ");
        if !unwrapped.contains(expected) {
            self.faults
                .push(format!("{what} lacks {expected:?}: {unwrapped:.600}"));
        }
    }

    /// Runs it in each format that the command offers, so that a new one is tested at once.
    fn search_all_formats(&mut self, line: &str, expected: &str) {
        let name = line.split(' ').next().unwrap();
        let refusal = self.printed(&format!("{name} --output=none"));
        let formats = refusal.split_once("[possible values: ");
        let formats = formats.and_then(|(_, rest)| rest.split(']').next());

        let lines: Vec<_> = match formats {
            Some(all) => (all.split(", ").map(|one| format!("{line} -o {one}"))).collect(),
            None => vec![line.to_owned()],
        };
        let texts: Vec<_> = lines.iter().map(|line| self.printed(line)).collect();
        for (line, text) in lines.iter().zip(&texts) {
            self.search(line, text, "");
        }
        // A format such as CSV has only numbers.
        if !texts.iter().any(|text| text.contains(expected)) {
            self.search(line, &texts[0], expected);
        }
    }

    /// Also leaves the records and the shadow's report for other commands.
    fn search_controller(&mut self) {
        let flags = "controller --admin-address 127.0.0.1:0 --leader-elect=false -v 4 --mode";
        for (mode, page, awaited) in [
            ("replace --record records", "/decisions", DIAGNOSIS),
            ("shadow", "/shadow", "web"),
        ] {
            let controller = self.start(&format!("{flags} {mode}"), &page[1..]);
            let address = until(SOON, || {
                let log = controller.stderr();
                let (_, rest) = log.split_once("probes on http://").ok_or(&log)?;
                Ok(rest.split_once('\n').ok_or(&log)?.0.to_owned())
            });
            let response = until(SOON, || {
                let response = get(&address, page);
                let is_complete = response.contains("web") && response.contains(awaited);
                is_complete
                    .then_some(response)
                    .ok_or_else(|| controller.stderr())
            });

            self.search(page, &response, "");
            self.search("/metrics", &get(&address, "/metrics"), "200 OK");
            // Whoever runs the controller needs the addresses.
            let log = controller.stderr().replace(IP_ADDRESS, "");
            let log = log.replace(&format!("{MARK}-adapter-host"), "");
            self.search("the controller's log", &log, "");

            let (_, body) = response.split_once("\r\n\r\n").unwrap();
            let file = self.prometheus.path(&format!("{}.json", &page[1..]));
            fs::write(file, body).unwrap();
            until(SOON, || {
                let records = self.printed("timeline shop/web --record records");
                records.contains("10").then_some(()).ok_or(records)
            });
        }
    }

    fn search_panel(&mut self) {
        let own = self.start("panel hpa.json --load cpu=2 --load jobs=5", "own");
        let printed = own.line();
        let (address, token) = printed["http://".len()..].split_once("/#token=").unwrap();
        assert!(get_with_token(address, "/api/presets", token).contains(MARK));
        for path in ["/api/presets", "/api/about"] {
            let response = get(address, path);
            self.search(path, &response, "200 OK");
            assert!(!response.contains("\"hpa\"") && !response.contains("namespace: shop"));
        }

        let live = self.start("panel shop/web", "live");
        let printed = live.line();
        let (address, token) = printed["http://".len()..].split_once("/#live=").unwrap();
        let response = until(SOON, || {
            let response = get_with_token(address, "/api/live?autoscaler=shop/web", token);
            let is_complete = response.contains(DIAGNOSIS) && response.contains("syncs");
            is_complete.then(|| response.clone()).ok_or(response)
        });
        self.search("Live", &response, "");
        self.search("Live", &get(address, "/api/live"), "401");
    }

    /// The page makes its links and files of these responses, and draws its pictures from `run`.
    fn search_downloads(&mut self, name: &str) {
        let ask = |route: &str, request: Value| respond(route, request).unwrap().text;
        let parse = |text: String| serde_json::from_str::<Value>(&text).unwrap();
        let content = fs::read(self.prometheus.path(name)).unwrap();
        let file = json!({"name": name, "base64": STANDARD.encode(content)});
        let made = parse(ask("service", json!({"files": [file]})));
        let question = json!({"text": made["text"], "changes": {"max": 50}});
        assert!(question.to_string().contains(MARK), "{made}");

        let run = parse(ask("simulate", question.clone()))["run"].to_string();
        for (what, text, expected) in [
            ("link", ask("export/link", question.clone()), "shop"),
            ("syncs", ask("export/csv", question.clone()), ",10,"),
            ("patch", ask("better", json!({"run": question})), "patch"),
            ("picture", run, "syncs"),
            ("answer", ask("explain", json!({"file": file})), "shop"),
        ] {
            self.search(&format!("the web UI's {what} for {name}"), &text, expected);
        }
    }

    fn search_files(&mut self, folder: &Path) {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                self.search_files(&path);
            } else if !path.ends_with(PRIVATE_PATCH) {
                let text = fs::read_to_string(&path).unwrap();
                self.search(&path.display().to_string(), &text, "");
            }
        }
    }

    fn assert_no_faults(&self) {
        assert!(self.faults.is_empty(), "{}", self.faults.join("\n\n"));
    }
}

/// 50 hours in which ten pods of `mail` use about 150m each. A higher CPU target would have been better.
fn samples(now: i64) -> String {
    const HPA: &str = r#"namespace="shop",horizontalpodautoscaler="keda-hpa-mail""#;
    const STATUS: &str = "kube_horizontalpodautoscaler_status";
    let queue = r#"metric_name="s1-rabbitmq-mail",metric_target_type="average""#;
    let ready = r#"kube_deployment_status_replicas_ready{namespace="shop",deployment="mail"}"#;

    let mut text = String::new();
    let mut used = 1000.0;
    for minute in 0..=50 * 60 {
        let at = now - 50 * 3600 + minute * 60;
        used += if minute / 60 % 2 == 0 { 9.3 } else { 8.7 };

        for count in ["desired", "current"] {
            writeln!(text, "{STATUS}_{count}_replicas{{{HPA}}} 10 {at}").unwrap();
        }
        writeln!(text, "{STATUS}_target_metric{{{HPA},{queue}}} 0 {at}").unwrap();
        writeln!(text, "{ready} 10 {at}").unwrap();
        for pod in cluster::pod_names("mail") {
            let labels = format!(r#"namespace="shop",pod="{pod}",container="app""#);
            let name = "container_cpu_usage_seconds_total";
            writeln!(text, "{name}{{{labels}}} {used:.3} {at}").unwrap();
        }
    }
    text + "# EOF\n"
}

#[test]
fn planted_secrets_are_only_in_own_manifests_and_in_the_private_patch() {
    let mut scene = Scene::new();
    scene.search_controller();
    let search = "tune hpa.json --load cpu=2 --load jobs=5 --runs 10 --part 0/1 -o json";
    let (_, part, _) = run(&mut scene.command(search));
    fs::write(scene.prometheus.path("part.json"), part).unwrap();

    for (line, expected) in RUNS {
        scene.search_all_formats(line, expected);
    }
    // One of the stores behind this Prometheus is down.
    let failure =
        json!({"status": "error", "errorType": "execution", "error": cluster::error("store")});
    let failing = scene.prometheus.front(move |request| {
        if request.path.contains("mail-") {
            response("422 Unprocessable Entity", &failure.to_string())
        } else {
            request.pass_on("")
        }
    });
    let backtest = format!("backtest -A -f keda.json --since 2h --prometheus {failing}");
    scene.search_all_formats(&backtest, DIAGNOSIS);

    for name in ["hpa.json", "keda.json"] {
        scene.search_downloads(name);
    }
    for folder in ["out", "records"] {
        scene.search_files(&scene.prometheus.path(folder));
    }
    scene.search_panel();
    scene.assert_no_faults();

    let patch = scene.prometheus.path(PRIVATE_PATCH);
    assert!(fs::read_to_string(&patch).unwrap().contains(MARK));
    assert_eq!(
        patch.metadata().unwrap().permissions().mode() & 0o777,
        0o600
    );
}

#[test]
fn a_bundle_has_the_diagnosis_and_the_simulation_of_its_cluster() {
    let scene = Scene::new();
    for (name, metric) in [("web", "jobs"), ("mail", "s1-rabbitmq-mail")] {
        let out = |line: String| run(&mut scene.command(&line)).1;
        let bundle = out(format!("bundle shop/{name}"));
        fs::write(scene.prometheus.path("bundle.yaml"), bundle).unwrap();

        let [of_cluster, of_bundle] = [&format!("shop/{name}"), "-f bundle.yaml"].map(|source| {
            let report: Value =
                serde_json::from_str(&out(format!("explain {source} -o json"))).unwrap();
            let syncs = out(format!(
                "simulate {source} --load cpu=2 --load {metric}=200 -o csv"
            ));
            (report[0]["answer"].clone(), syncs)
        });
        assert!(
            !of_cluster.0.is_null() && of_cluster.1.contains(",20,"),
            "{of_cluster:?}"
        );
        assert_eq!(of_bundle, of_cluster);
    }
}

#[test]
fn the_patch_in_a_report_does_the_same_as_the_private_one() {
    let scene = Scene::new();
    let backtest =
        "backtest -A -f keda.json --since 49h --search-time 0s --patches out/patches -o json";
    let report: Value = serde_json::from_str(&run(&mut scene.command(backtest)).1).unwrap();
    let [_, scaled] = cluster::keda_manifests();
    fs::write(scene.prometheus.path("scaled.json"), scaled.to_string()).unwrap();

    let of_report = format!("--patch={}", report["autoscalers"][0]["patch"]);
    let of_file = format!("--patch-file={PRIVATE_PATCH}");
    let [one, other] = [["--type=json", &of_report], ["--type=merge", &of_file]].map(|flags| {
        let mut kubectl = tool("kubectl");
        kubectl.args([
            "patch",
            "--local",
            "--filename=scaled.json",
            "--output=json",
        ]);
        let (code, out, error) = run(kubectl.args(flags).current_dir(&scene.prometheus.folder));
        assert_eq!(code, Some(0), "{error}");
        serde_json::from_str::<Value>(&out).unwrap()
    });

    assert_eq!(one, other);
    assert_ne!(one["spec"]["triggers"], scaled["spec"]["triggers"]);
}

#[test]
fn withdrawn_advice_leaves_no_patch_and_other_files_stay() {
    let scene = Scene::new();
    let backtest = "backtest -A -f keda.json --since 49h --search-time 0s --patches out/patches";
    let exists = |name: &str| scene.prometheus.path(name).exists();
    let printed = scene.printed(backtest);
    assert!(exists(PRIVATE_PATCH), "{printed}");

    let of_other_run = "out/patches/shop_hpa_other.yaml";
    let of_user = "out/patches/requests/shop_scaledobject_mail.yaml";
    let [patch, copy, own] =
        [PRIVATE_PATCH, of_other_run, of_user].map(|it| scene.prometheus.path(it));
    fs::copy(patch, copy).unwrap();
    fs::create_dir_all(own.parent().unwrap()).unwrap();
    fs::write(own, "spec: {}\n").unwrap();

    let printed = scene.printed(&format!("{backtest} --capacity 150m"));
    assert_eq!(
        [PRIVATE_PATCH, of_other_run, of_user].map(exists),
        [false, true, true],
        "{printed}"
    );
}

#[test]
fn each_command_is_searched_for_secrets_or_has_a_reason_why_not() {
    let (_, help, _) = run(flyball().arg("--help"));
    let (commands, _) = help.split_once("Examples:").unwrap();
    let rare = commands
        .lines()
        .find_map(|line| line.strip_prefix("Rarely needed: "));
    let commands = commands.lines().filter(|line| line.starts_with("  "));
    let commands = commands.chain(rare.unwrap().split(", "));
    let first_word = |line: &str| line.split_whitespace().next().unwrap().to_owned();
    let listed = RUNS.iter().chain(&OTHERS).map(|(line, _)| *line);

    assert_eq!(
        commands.map(first_word).collect::<BTreeSet<_>>(),
        listed.map(first_word).collect()
    );
}
