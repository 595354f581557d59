//! `flyball plane`: only the embedded API server.

use std::io::Write as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;

use flyball_api::gates::proposed::with_sync_period_field;
use flyball_api::gates::{Gate, Gates, Settings};
use flyball_apiserver::{Config, Exposure, Plane};
use flyball_clock::Clock;
use flyball_manifest::kinds::horizontal_pod_autoscaler::Release;
use flyball_render::private_folder::PrivateFolder;
use thiserror::Error;

use crate::{data_dir, output, signal};

/// Run only the embedded Kubernetes API server, without an autoscaler, and print the path of its kubeconfig.
#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    pub(crate) server: ServerArgs,

    /// Store nothing on disk: objects disappear with the process
    #[arg(long, conflicts_with = "data_dir")]
    in_memory: bool,

    /// Feature gates, such as HPAConfigurableSyncPeriod=true
    #[arg(
        long,
        value_name = "GATE=BOOL,...",
        default_value = "",
        hide_default_value = true
    )]
    feature_gates: Settings,

    /// Use the types of this release, 1.37, without fields that are only proposed. Those are not shown, and an update removes them
    #[arg(long, value_name = "VERSION", value_parser = release, alias = "emulated-version")]
    emulate_version: Option<Release>,

    /// Verbosity of the log on stderr, as in kube-controller-manager
    #[arg(short, long, default_value_t = 0, value_name = "N")]
    v: u8,
}

fn release(version: &str) -> Result<Release, String> {
    (version == "1.37")
        .then_some(Release::V1_37)
        .ok_or_else(|| "must be 1.37".to_owned())
}

/// The emulated release does not have this feature gate; the message is that of kube-apiserver.
#[derive(Debug, Error)]
#[error(
    "cannot set feature gate HPAConfigurableSyncPeriod to true, feature is PreAlpha at emulated version 1.37"
)]
pub(crate) struct GateOfLaterVersion;

crate::exit::exit_code!(Usage: GateOfLaterVersion);

/// Flags of every command that runs an API server.
#[derive(Debug, clap::Args)]
pub(crate) struct ServerArgs {
    /// Folder for objects, certificates, token and kubeconfig [default: flyball in $XDG_STATE_HOME or ~/.local/state]
    #[arg(long, value_name = "DIR")]
    pub(crate) data_dir: Option<PathBuf>,

    /// Port of the API server; 0 reuses the previous port, or picks a free port
    #[arg(long, default_value_t = 0, value_name = "N")]
    port: u16,

    /// Address to listen on. If other machines can reach it, you must add --expose-to-everybody-on-the-network
    #[arg(long, default_value_t = IpAddr::V4(Ipv4Addr::LOCALHOST), value_name = "ADDR")]
    listen: IpAddr,

    /// Allow connections from other machines. Anybody with the kubeconfig can then change everything from there
    #[arg(long)]
    expose_to_everybody_on_the_network: bool,
}

impl ServerArgs {
    /// The configuration of the embedded API server, which stores its objects in `folder` or, without one, in memory.
    pub(crate) fn config(&self, folder: Option<PathBuf>, clock: &Clock) -> Config {
        // Uids must differ between runs. Nothing else depends on the seed.
        let seed = clock.now_ms().unsigned_abs();
        let config = match folder {
            Some(folder) => Config::in_folder(folder, seed),
            None => Config::in_memory(seed),
        };
        let exposure = if self.expose_to_everybody_on_the_network {
            Exposure::EverybodyOnTheNetwork
        } else {
            Exposure::ThisHost
        };
        Config {
            listen: SocketAddr::new(self.listen, self.port),
            exposure,
            ..config
        }
    }
}

/// The kubeconfig of a plane. For a plane in memory, the file is deleted with this value.
pub(crate) struct Kubeconfig {
    pub(crate) path: PathBuf,
    _folder: Option<PrivateFolder>,
}

impl Kubeconfig {
    /// The file in the data directory, or in a temporary folder.
    pub(crate) fn of(plane: &Plane, address: SocketAddr) -> std::io::Result<Self> {
        if let Some(path) = plane.kubeconfig_path() {
            return Ok(Self {
                path,
                _folder: None,
            });
        }
        let folder = PrivateFolder::new()?;
        let path = folder.path().join("kubeconfig");

        // Only its owner can read a temporary file, and kubectl and Helm expect that of a kubeconfig.
        let mut file = tempfile::NamedTempFile::new_in(folder.path())?;
        file.write_all(plane.kubeconfig(address).as_bytes())?;
        file.persist(&path)?;

        Ok(Self {
            path,
            _folder: Some(folder),
        })
    }
}

/// The server's gates. A user who turns off the gate of KEP-6003 means a server that has that gate.
fn gates_of(flag: &Settings) -> Gates {
    let gates = flag.over(Gates::default());
    let turned_on = gates.with(Gate::ConfigurableSyncPeriod, true);
    let is_turned_off = !flag.over(turned_on).enabled(Gate::ConfigurableSyncPeriod);

    if is_turned_off {
        with_sync_period_field(gates)
    } else {
        gates
    }
}

pub(crate) async fn run(args: Args) -> crate::Result<()> {
    let gates = gates_of(&args.feature_gates);
    let release = args.emulate_version.unwrap_or_default();
    if release == Release::V1_37 && gates.enabled(Gate::ConfigurableSyncPeriod) {
        return Err(GateOfLaterVersion.into());
    }

    output::log(output::Voice::Service, args.v);
    let stop = signal::stop_token()?;
    let clock = Clock::system();

    let folder = if args.in_memory {
        None
    } else {
        Some(data_dir::choose(args.server.data_dir.as_deref())?)
    };
    let config = Config {
        gates,
        release,
        ..args.server.config(folder, &clock)
    };

    let plane = Plane::open(config, clock).await?;
    let listener = plane.bind().await?;
    let address = listener.local_addr()?;
    let kubeconfig = Kubeconfig::of(&plane, address)?;

    let serving = tokio::spawn(plane.serve(listener));
    output::to_stderr(format_args!(
        "serving the Kubernetes API on https://{address}; end with Ctrl-C"
    ));
    output::data(kubeconfig.path.display())?;

    tokio::select! {
        biased;
        () = stop.cancelled() => plane.shutdown().await,
        ended = serving => ended??,
    }
    Ok(())
}
