//! `flyball panel`: the web panel for a scenario, or for a cluster. For a cluster it makes the same
//! decisions as its controller, and writes nothing. `flyball-panel` and the simulator compute
//! everything.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use flyball_apiserver::Token;
use flyball_clock::Clock;
use flyball_cluster::collect;
use flyball_controller::config::{Config, Detail, Mode};
use flyball_controller::run::{Controller, Surroundings};
use flyball_controller::sync::report::{Observer, SyncReport};
use flyball_core::release::Release;
use flyball_panel::{Live, Options, Sights};
use flyball_panel_engine::{Background, Preset};
use prometheus::Registry;
use tokio::net::TcpListener;
use tokio::sync::Notify;

use crate::cmd::controller::AutoscalerArgs;
use crate::connection::ClusterArgs;
use crate::exit::UsageError;
use crate::flags::{self, Arguments, FileArgs, TimeoutArgs};
use crate::live_panel::{LivePanel, PageArgs};
use crate::scenario_file::{self, LoadArgs, Source};
use crate::socket::listen;
use crate::{output, signal};

/// How long the decisions wait for the first table. In a large cluster, their first syncs would slow it down.
const HEAD_START: Duration = Duration::from_secs(5);

/// Show in a browser how an autoscaler reacts to a load, and try other settings.
///
/// With the name of an autoscaler, -n, -A or another flag for a cluster, it shows that cluster live. It repeats the decisions there, and
/// writes nothing. Without them, it contacts no cluster. With a name and --load, it simulates that autoscaler.
#[derive(Debug, clap::Args)]
#[command(mut_arg("namespace", |arg| arg.help("Show the autoscalers of this namespace [default: that of the named autoscaler, or else all]")))]
#[command(mut_arg("paths", |paths| paths.value_name("FILE|DIR|NAME").help("An autoscaler to show live: web, shop/web, hpa/web or deploy/web. Or manifests, or a scenario to start with [default: the built-in scenarios]")))]
#[command(mut_arg("helm_set", |arg| arg.visible_alias("set")))]
pub(crate) struct Args {
    #[command(flatten)]
    files: FileArgs,

    #[command(flatten)]
    load: LoadArgs,

    #[command(flatten)]
    cluster: ClusterArgs,

    #[command(flatten)]
    timeout: TimeoutArgs,

    /// Show the autoscalers of all namespaces
    #[arg(short = 'A', long)]
    all_namespaces: bool,

    /// Port of the web UI on this machine; 0 is any free one
    #[arg(long, default_value_t = 0, value_name = "N")]
    port: u16,

    #[command(flatten)]
    page: PageArgs,

    #[command(flatten)]
    autoscaler: AutoscalerArgs,
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    output::log(output::Voice::Terminal, 0);
    let stop = signal::stop_token()?;
    let listener = listen(args.port).await?;

    let has_cluster_flags = args.cluster.is_given() || args.all_namespaces;
    let arguments = Arguments::paths_first(&args.files, has_cluster_flags);

    let shown = async {
        let own = match &arguments.paths[..] {
            [] if arguments.has_name() && args.load.is_given() => {
                let sources = Box::pin(scenario_file::of_cluster(
                    &arguments,
                    &args.cluster,
                    &args.load,
                ))
                .await?;
                Some((Path::new("cluster"), sources))
            }
            [] if has_cluster_flags || arguments.has_name() => {
                return Box::pin(watch(args, &arguments, listener)).await;
            }
            [] => None,
            [first, ..] => Some((&**first, scenario_file::watched(&arguments, &args.load)?)),
        };
        simulate(own, listener, args.page.page_url).await
    };
    tokio::select! {
        biased;
        () = stop.cancelled() => Ok(()),
        ended = shown => ended,
    }
}

/// `own` has the user's scenarios, and where they are from.
async fn simulate(
    own: Option<(&Path, Vec<Source>)>,
    listener: TcpListener,
    page_url: Option<String>,
) -> crate::Result<()> {
    let mut options = Options {
        page_url,
        ..Options::default()
    };
    let own = own.and_then(|(place, sources)| Some((place, sources.into_iter().next()?)));
    let own = own
        .map(|(place, source)| read(place, source, &mut options.background))
        .transpose()?;

    let mut address = format!("http://{}", listener.local_addr()?);
    if own.is_some() {
        let token = Token::generate()?;
        address = format!("{address}/#token={}", token.text());
        options.token = Some(token);
    }

    introduce(address)?;
    let sights = Sights { own, live: None };
    Ok(flyball_panel::serve(listener, sights, &options).await?)
}

/// Repeats the decisions of a cluster's own controller, with that controller's flags.
async fn watch(args: Args, arguments: &Arguments, listener: TcpListener) -> crate::Result<()> {
    let (cluster, named) = if arguments.has_name() {
        let (cluster, named) = arguments
            .in_cluster(&args.cluster, &args.timeout, args.all_namespaces)
            .await?;
        (cluster, Some(named))
    } else {
        (args.timeout.connect(&args.cluster.config).await?, None)
    };

    // The owner of a service often may not read other namespaces.
    let namespace = match &named {
        _ if args.all_namespaces => None,
        Some(named) => Some(flags::metadata(named, "namespace").to_owned()),
        None => args.cluster.namespace,
    };
    if named.is_none() && namespace.is_some() {
        // A misspelled namespace would look like an empty one.
        collect::all_autoscalers::autoscalers(&cluster, namespace.as_deref()).await?;
    }

    let clock = Clock::system();
    let release = args.autoscaler.choice().of_cluster(&cluster)?;
    let release = release.filter(|release| *release != Release::DEFAULT);

    // The table has its own connection, which hanging requests of the controller can't fill.
    let transport = cluster.transport().with_own_connections()?;
    let live_panel = LivePanel::new(listener, Token::generate()?, cluster, clock.now_ms());
    if let Some(named) = &named {
        live_panel.live().show_first(flags::key(named));
    }

    let config = Config {
        mode: Mode::Shadow,
        detail: Detail::Inputs,
        namespaces: namespace.iter().cloned().collect(),
        ..args.autoscaler.config().in_release(release)
    };
    let surroundings = Surroundings::new(
        transport,
        clock.clone(),
        Registry::new(),
        Arc::new(Shown(live_panel.live())),
    );

    let mut troubles = live_panel.troubles(config.controller(), namespace);
    let first_table = Notify::new();
    let tables = async {
        let pause = troubles.search().await;
        first_table.notify_one();
        troubles.pause(pause).await;
        troubles.keep_current().await
    };

    let decisions = async {
        tokio::select! {
            biased;
            () = first_table.notified() => {}
            () = clock.sleep(HEAD_START) => {}
        }
        let _shadow = Controller::start(config, surroundings)?;
        std::future::pending().await
    };

    introduce(live_panel.address()?)?;
    tokio::select! {
        biased;
        served = live_panel.serve(args.page.page_url) => Ok(served?),
        never = tables => match never {},
        failed = decisions => failed,
    }
}

fn introduce(address: impl std::fmt::Display) -> std::io::Result<()> {
    output::to_stderr("the web UI is at the address below; end with Ctrl-C");
    output::data(address)
}

/// Passes decisions only to the panel.
struct Shown(Live);

impl Observer for Shown {
    fn synced(&self, report: SyncReport) {
        // Without a connection, the chart would fall to zero pods. If the target is really missing, the table says so.
        if let Some(record) = report.record.filter(|record| record.from.is_some()) {
            self.0.decided(record);
        }
    }
}

/// A scenario with the points of its CSV files. If it has problems, the page shows them.
fn read(path: &Path, mut source: Source, background: &mut Background) -> crate::Result<Preset> {
    *background = Background {
        objects: source.objects().to_vec(),
        loads: source.export.clone(),
        duration: None,
    };
    background
        .shorten(&mut source.document)
        .map_err(|why| UsageError(why.0))?;
    if background.duration.is_some() {
        output::to_stderr(
            "note: the chart shows the first seven days; the search for better settings takes all",
        );
    }

    let name = path.file_stem().unwrap_or(path.as_os_str());
    Ok(Preset {
        name: name.to_string_lossy().into_owned(),
        text: source.document.text(),
    })
}
