//! `flyball up`: a small cluster with an autoscaler and something to scale, in one process.

mod filter;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use flyball_api::gates::proposed::with_sync_period_field;
use flyball_api::gates::{Gate, Gates};
use flyball_api::time::UnixMs;
use flyball_apiserver::Plane;
use flyball_client::api_client::Rate;
use flyball_client::transport::Transport;
use flyball_clock::Clock;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_cluster::{collect, lease};
use flyball_controller::config::{Config, Detail};
use flyball_controller::rights::{MissingRights, Reach, Role};
use flyball_controller::sync::report::{Observer, SyncReport};
use flyball_controller::telemetry::admin::Readers;
use flyball_core::release::Release;
use flyball_panel::Live;
use flyball_scenario::scenario::Scenario;
use flyball_sim::Second;
use flyball_text::command_line::export_commands;
use flyball_text::screen::Screen;
use flyball_trace::record::DecisionRecord;
use flyball_trace::text;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use crate::cmd::controller::{AutoscalerArgs, Replica, recorded};
use crate::cmd::plane::ServerArgs;
use crate::journal::RecordArgs;
use crate::live_panel::{LivePanel, PageArgs};
use crate::scenario_file::LoadArgs;
use crate::{data_dir, leader, output, sample, scenario_file, signal, socket, staging};
use filter::Filter;

/// **Bound:** decisions that wait to be printed. If the terminal is paused, lines are lost, but syncs continue.
const UNPRINTED_MAX: usize = 1024;

/// Nobody else uses this API server.
const UNLIMITED: Rate = Rate {
    per_second: -1.0,
    burst: 1,
};

/// Run a small cluster with an autoscaler and a sample workload, and print each new decision with the time since the start.
#[derive(Debug, clap::Args)]
#[command(mut_arg("texts", |load| load.requires("scenario")))]
#[command(mut_arg("metric_resolution", |flag| flag.requires("scenario")))]
#[command(mut_arg("no_delays", |flag| flag.requires("scenario")))]
#[command(mut_group("RenderArgs", |flags| flags.requires("scenario")))]
#[command(mut_arg("kube_version", |flag| flag.help("Kubernetes version for rendering charts")))]
pub(crate) struct Args {
    #[command(flatten)]
    server: ServerArgs,

    /// Delete everything in the data directory first. Only a directory that Flyball created is emptied
    #[arg(long)]
    reset: bool,

    /// Run this scenario instead of the sample: its workloads, its loads, its autoscalers and its controller's flags
    #[arg(long, value_name = "FILE")]
    scenario: Option<PathBuf>,

    #[command(flatten)]
    load: LoadArgs,

    /// Print only scale-ups and scale-downs
    #[arg(long)]
    changes: bool,

    /// Also print the syncs that keep the replicas for the same reason as the sync before
    #[arg(long, conflicts_with = "changes")]
    details: bool,

    /// Verbosity of the log on stderr, as in kube-controller-manager
    #[arg(short, long, default_value_t = 0, value_name = "N")]
    v: u8,

    /// Port of the web UI, which shows each decision; 0 reuses the previous port, or picks a free port
    #[arg(long, default_value_t = 0, value_name = "N")]
    panel_port: u16,

    /// Port of the controller's metrics and of its last decisions, for `flyball timeline`; 0 reuses the previous port, or picks a free port
    #[arg(long, default_value_t = 0, value_name = "N")]
    metrics_port: u16,

    #[command(flatten)]
    page: PageArgs,

    #[command(flatten)]
    record: RecordArgs,

    #[command(flatten)]
    autoscaler: AutoscalerArgs,
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    output::log(output::Voice::Terminal, args.v);
    let stop = signal::stop_token()?;
    let filter = Filter::new(args.changes, args.details);
    let file = args.scenario.as_deref();
    let scenario = file.map(|file| read(file, &args.load)).transpose()?;
    let clock = Clock::system();
    let folder = data_dir::choose(args.server.data_dir.as_deref())?;
    if args.reset {
        data_dir::wipe(&folder)?;
    }
    let gates = args
        .autoscaler
        .gates(Gates::default().with(Gate::ConfigurableSyncPeriod, true));
    let config = flyball_apiserver::Config {
        gates: with_sync_period_field(gates),
        ..args.server.config(Some(folder.clone()), &clock)
    };
    let plane = Plane::open(config, clock.clone()).await?;
    let cluster = Cluster::new(Transport::in_process(plane.service()), clock.clone());
    let listener = plane.bind().await?;
    let address = listener.local_addr()?;
    let journal = args.record.journal()?;
    // Before others can connect, because a controller may be waiting for this plane.
    let _lease = lease::hold(cluster.clone(), leader::LEASE).await;
    let mut serving = tokio::spawn(plane.serve(listener));
    let start_ms = clock.now_ms();
    let story = populate(&cluster, &clock, scenario.as_ref()).await?;
    let live_panel = LivePanel::listen(&folder, args.panel_port, cluster, clock.now_ms()).await?;
    let metrics = socket::listen_again(&folder.join("metrics-port"), args.metrics_port).await?;

    let (printer, decisions) = mpsc::channel(UNPRINTED_MAX);
    let printer = Printer {
        terminal: printer,
        panel: live_panel.live(),
    };
    let config = Config {
        rounds_only_if_needed: args.autoscaler.rounds_only_if_needed(),
        // Here the controller may do everything, so an option that needs a permission works without a flag.
        idle_pods_first: true,
        ..config_of(args.autoscaler, gates, scenario.as_ref())?
    };
    let rights = MissingRights::new(Role::Native, Reach::Cluster, clock.clone())?;
    let end = CancellationToken::new();
    let replica = Replica {
        transport: rights.watch(Transport::in_process(plane.service())),
        rights,
        registry: prometheus::Registry::new(),
        clock,
        stop: end.clone(),
        readers: Readers::Loopback,
        sources: None,
        twin_search: None,
        observer: recorded(Arc::new(printer), journal),
    };
    let introduction = Introduction {
        server: format!("https://{address}"),
        panel: live_panel.address()?,
        controller: format!("http://{}", metrics.local_addr()?),
        folder,
        gates,
        story,
        is_sample: scenario.is_none(),
    };
    output::text_to_stderr(&introduction.text(output::stderr_screen()));
    let troubles = live_panel
        .troubles(config.controller(), None)
        .keep_current();
    let mut showing = tokio::spawn(live_panel.serve(args.page.page_url));
    let mut scaling = tokio::spawn(replica.serve(config, metrics, None));
    let ended = tokio::select! {
        biased;
        never = troubles => match never {},
        () = stop.cancelled() => Ok(()),
        ended = &mut serving => ended.map_err(crate::CommandError::from).and_then(|e| Ok(e?)),
        ended = &mut showing => ended.map_err(crate::CommandError::from).and_then(|e| Ok(e?)),
        ended = &mut scaling => ended.map_err(crate::CommandError::from).and_then(|e| e.map(drop)),
        closed = print(decisions, start_ms, filter) => Err(closed.into()),
    };
    end.cancel();
    if !scaling.is_finished() {
        // Its errors only matter while it should run.
        let _ = scaling.await;
    }
    plane.shutdown().await;
    ended
}

/// Reads a scenario, and says what of it does not run here.
fn read(file: &Path, load: &LoadArgs) -> crate::Result<Scenario> {
    let scenario = scenario_file::scenario(file, load)?;
    if scenario.has_scaled_object() {
        output::to_stderr(
            "KEDA does not run here, only the HPA of each ScaledObject: no scaling to zero, pauses, formulas or cron; `flyball simulate` has them",
        );
    }
    Ok(scenario)
}

/// Creates the workloads and autoscalers; returns what to expect of them, in lines.
async fn populate(
    cluster: &Cluster,
    clock: &Clock,
    scenario: Option<&Scenario>,
) -> Result<Vec<String>, ClusterError> {
    let Some(scenario) = scenario else {
        return sample::begin(cluster, clock).await;
    };
    staging::begin(cluster, scenario).await?;
    let description: Vec<_> = scenario.description.split_whitespace().collect();
    let mut story = vec![description.join(" ")];
    story.retain(|line| !line.is_empty());

    let all = collect::all_autoscalers::autoscalers(cluster, None)
        .await?
        .len();
    let earlier = all.saturating_sub(scenario.autoscalers().len());
    if earlier > 0 {
        story.push(format!(
            "autoscalers left from an earlier run: {earlier}; --reset removes them"
        ));
    }
    tokio::spawn(staging::roll_out(cluster.clone(), scenario.clone()));
    Ok(story)
}

/// Prints the decisions with their time since `start_ms`. Returns only if the output was closed.
async fn print(
    mut decisions: mpsc::Receiver<DecisionRecord>,
    start_ms: UnixMs,
    mut filter: Filter,
) -> io::Error {
    while let Some(record) = decisions.recv().await {
        if !filter.lets_through(&record) {
            continue;
        }

        let second = Second::try_from((record.at_ms - start_ms) / 1000).unwrap_or(Second::MAX);
        let time = format!("{}  ", flyball_scenario::output::text::clock(second));
        let line = output::screen().line(&time, &text::line(&record).to_string());
        if let Err(closed) = output::text(&line) {
            return closed;
        }
    }
    std::future::pending().await
}

/// The flags of the scenario if there is one, else those of the command line.
fn config_of(
    args: AutoscalerArgs,
    gates: Gates,
    scenario: Option<&Scenario>,
) -> crate::Result<Config> {
    let release = args.choice().release(Some(Release::DEFAULT.minor()))?;
    let config = Config {
        gates,
        rate: UNLIMITED,
        // The panel explains decisions from their inputs.
        detail: Detail::Inputs,
        ..args.config()
    };
    let Some(scenario @ Scenario { controller, .. }) = scenario else {
        return Ok(config.in_release(release.filter(|release| *release != Release::DEFAULT)));
    };
    let config = config.in_release(scenario.release());
    let period = controller
        .sync_period
        .map(|period| Duration::from_secs(period.0.max(1) as u64));
    Ok(Config {
        sync_period: period.unwrap_or(config.sync_period),
        ..config.with_settings(&controller.settings())
    })
}

/// Passes decisions to [`print`], and to the panel.
struct Printer {
    terminal: mpsc::Sender<DecisionRecord>,
    panel: Live,
}

impl Observer for Printer {
    fn synced(&self, report: SyncReport) {
        if let Some(record) = report.record {
            self.panel.decided(record.clone());

            // If the queue is full or closed, nobody reads the output.
            let _ = self.terminal.try_send(record);
        }
    }
}

/// The text that is printed at the start.
struct Introduction {
    server: String,
    panel: String,
    /// The address that serves its metrics and its last decisions.
    controller: String,
    folder: PathBuf,
    gates: Gates,
    /// What runs, in lines.
    story: Vec<String>,
    is_sample: bool,
}

impl Introduction {
    fn text(&self, screen: Screen) -> String {
        let Self {
            server,
            panel,
            controller,
            folder,
            gates,
            story,
            is_sample,
        } = self;
        let mut text = String::new();
        let mut add = |label: &str, line: &str| text += &screen.line(&format!("{label:<10}"), line);

        add(
            "cluster",
            &format!("{server}, kept in {}", folder.display()),
        );
        add("web UI", panel);
        add("metrics", &format!("{controller}/metrics"));

        let mut label = if *is_sample { "sample" } else { "scenario" };
        for line in story {
            add(label, line);
            label = "";
        }
        if gates.enabled(Gate::ConfigurableSyncPeriod) {
            add(
                "gates",
                "HPAConfigurableSyncPeriod is on: spec.syncPeriodSeconds is an autoscaler's own \
                 period, which no Kubernetes up to 1.38 has",
            );
        }

        let kubeconfig = folder.join("kubeconfig");
        let exports = export_commands("KUBECONFIG", kubeconfig.display());
        for (label, command) in ["try", ""].into_iter().zip(&exports) {
            add(label, command);
        }
        add("", "kubectl get hpa -w");
        if *is_sample {
            add("", "flyball load deploy/web --cpu 6");
            add("", "flyball explain hpa/web");
        }
        add("", &format!("flyball timeline --address {controller}"));

        add(
            "end",
            "Ctrl-C; objects are kept, and --reset deletes them at the next start",
        );
        text
    }
}
