//! `flyball metrics-server`: serves the metrics APIs behind the aggregator of any cluster. It
//! watches the cluster's objects, and writes a file that registers it there.
//! `flyball_apiserver::metrics_server` makes the responses.

mod proxy;
mod registration;

use std::net::SocketAddr;
use std::path::PathBuf;

use flyball_apiserver::metrics_server::mirror::{COLLECTIONS, Collection, Mirror};
use flyball_apiserver::metrics_server::{Admission, MetricsConfig, MetricsServer};
use flyball_client::api_client::{ApiClient, ClientMetrics, Rate};
use flyball_clock::Clock;
use flyball_controller::cache::watch::{Change, Sink, Source, Watched};
use prometheus::Registry;
use serde_json::Value;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub(crate) use self::proxy::published;
use self::registration::{Registration, ServiceName};
use crate::connection::KubeconfigArgs;
use crate::{output, signal};

/// The rate limit of requests to the cluster, for six lists and watches.
const RATE: Rate = Rate {
    per_second: 20.0,
    burst: 30,
};

/// Serve the metrics APIs to another cluster: the usage of pods comes from the loads set on their
/// workloads. Works behind the aggregator of the cluster's kube-apiserver; prints the file that
/// registers it there
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    cluster: KubeconfigArgs,

    /// Address to listen on, with TLS; port 0 is any free one
    #[arg(long, value_name = "ADDR:PORT", default_value = "127.0.0.1:4443")]
    listen: SocketAddr,

    /// Folder for certificates and apiservices.json; by default a temporary one
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,

    /// Service under which the cluster knows this server
    #[arg(
        long,
        value_name = "NAMESPACE/NAME",
        default_value = "kube-system/flyball-metrics-server"
    )]
    service: ServiceName,

    /// Host name or address at which kube-apiserver reaches this server
    #[arg(long, value_name = "HOST", default_value = "localhost")]
    external_name: String,

    /// Certificate authorities of the aggregator's client certificate [default: those in the
    /// cluster's ConfigMap kube-system/extension-apiserver-authentication]
    #[arg(long, value_name = "FILE")]
    requestheader_client_ca_file: Option<PathBuf>,

    /// Allowed common names of the aggregator's client certificate; empty for any name
    #[arg(
        long,
        value_name = "NAME,...",
        value_delimiter = ',',
        requires = "requestheader_client_ca_file"
    )]
    requestheader_allowed_names: Vec<String>,

    /// Allow everybody who can reach the address, not only the cluster's aggregator
    #[arg(long, conflicts_with = "requestheader_client_ca_file")]
    insecure_skip_auth: bool,

    /// Verbosity of the log on stderr, as in kube-controller-manager
    #[arg(short, long, default_value_t = 0, value_name = "N")]
    v: u8,
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    output::log(output::Voice::Service, args.v);
    let stop = signal::stop_token()?;
    let clock = Clock::system();

    let transport = args.cluster.transport()?;
    let metrics = ClientMetrics::register(&Registry::new())?;
    let client = ApiClient::new(transport, clock.clone(), RATE, metrics);

    let folder = args
        .data_dir
        .as_deref()
        .map(|named| crate::data_dir::choose(Some(named)));
    let config = MetricsConfig {
        listen: args.listen,
        names: vec![args.service.dns_name()],
        folder: folder.transpose()?,
        admission: args.admission(&client).await?,
    };
    let server = MetricsServer::open(config, clock.clone())?;
    let listener = server.bind().await?;
    let address = listener.local_addr()?;

    let registered = Registration {
        service: &args.service,
        external_name: &args.external_name,
        port: address.port(),
        authority: server.authority(),
    }
    .write(args.data_dir.as_deref())?;

    let tasks = TaskTracker::new();
    for collection in &COLLECTIONS {
        let source = Source::new(
            client.clone(),
            clock.clone(),
            collection.path.to_owned(),
            collection.resource,
        );
        let feed = Feed {
            mirror: server.mirror(),
            collection,
        };
        tasks.spawn(source.run(feed, stop.clone()));
    }

    let serving = tokio::spawn(server.serve(listener, stop.clone()));
    output::to_stderr(format_args!(
        "serving the metrics APIs on https://{address}; end with Ctrl-C"
    ));
    output::data(registered.path().display())?;
    ended(serving, &tasks, &stop).await
}

/// Waits until all parts have ended, whichever ends first.
async fn ended<E>(
    serving: tokio::task::JoinHandle<Result<(), E>>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> crate::Result<()>
where
    E: crate::exit::HasExitCode,
{
    let served = serving.await;
    stop.cancel();
    tasks.close();
    tasks.wait().await;
    Ok(served??)
}

impl Args {
    async fn admission(&self, client: &ApiClient) -> crate::Result<Admission> {
        if self.insecure_skip_auth {
            return Ok(Admission::Everybody);
        }
        Ok(match &self.requestheader_client_ca_file {
            Some(file) => proxy::of_file(file, self.requestheader_allowed_names.clone())?,
            None => proxy::of_cluster(client).await?,
        })
    }
}

/// Copies one collection into the mirror.
struct Feed {
    mirror: Mirror,
    collection: &'static Collection,
}

/// An object as JSON.
struct Object(Value);

impl Watched for Object {
    fn decode(json: &str) -> Result<Self, serde_json::Error> {
        serde_json::from_str(json).map(Self)
    }
}

impl Sink<Object> for Feed {
    fn take(&mut self, change: Change<Object>, _version: &str) {
        match change {
            Change::Replaced(objects) => {
                let objects: Vec<Value> = objects.into_iter().map(|object| object.0).collect();
                self.mirror.replace(self.collection, &objects);
            }
            Change::Applied(object) => self.mirror.apply(self.collection, &object.0),
            Change::Deleted(object) => self.mirror.remove(self.collection, &object.0),
            Change::Reached => {}
        }
    }
}
