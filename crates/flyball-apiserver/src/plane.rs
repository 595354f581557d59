//! Opens a plane: the store, the API and the listener.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use flyball_api::gates::Gates;
use flyball_clock::Clock;
use flyball_manifest::kinds::horizontal_pod_autoscaler::Release;
use flyball_workloads::namespace;
use flyball_workloads::pod_life::NODE;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio_util::task::TaskTracker;

use crate::admission::Policies;
use crate::api::Api;
use crate::auth::Token;
use crate::certs::{Certs, CertsError};
use crate::entropy::Entropy;
use crate::listen::{self, Front, Gate, ListenError};
use crate::registry::{Asked, By, Registry};
use crate::service::Service;
use crate::serving::Serving;
use crate::store::{self, OpenError, Storage, Store};
use crate::workloads::Pods;
use crate::{definitions, kinds, kubeconfig, secret, workloads};

/// Namespaces that every cluster has, created at the start.
const NAMESPACES: [&str; 4] = ["default", "kube-node-lease", "kube-public", "kube-system"];

/// Who can reach a plane's listener.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Exposure {
    /// Programs on this host. Any other address is refused.
    #[default]
    ThisHost,
    /// Everybody on the network. Whoever has the token, for example from a copied kubeconfig, can
    /// read and change everything.
    EverybodyOnTheNetwork,
}

/// Which controllers a plane runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Controllers {
    /// The workload controllers, the garbage collector, and the deletion of namespaces and old events.
    #[default]
    Run,
    /// All of them except the one that runs pods, like a kube-controller-manager without kubelets: only clients change pods.
    WithoutPodLife,
    /// None, like a kube-apiserver without a kube-controller-manager: only clients change objects.
    Off,
}

/// The configuration of a plane.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Where its objects are.
    pub storage: Storage,
    /// The seed of uids and generated names. The same seed and the same requests give the same names.
    pub seed: u64,
    /// The address to listen on; port 0 means the last one, or any free one.
    pub listen: SocketAddr,
    /// Who can reach it.
    pub exposure: Exposure,
    /// What acts on its objects.
    pub controllers: Controllers,
    /// The feature gates. Fields of disabled features are removed from new objects and stay in stored ones.
    pub gates: Gates,
    /// Whose types it has.
    pub release: Release,
}

impl Config {
    /// A plane in memory, for tests and simulations.
    pub fn in_memory(seed: u64) -> Self {
        Self::with(Storage::Memory, seed)
    }

    /// A plane that stores its objects in `folder`, listening on a port of loopback.
    pub fn in_folder(folder: PathBuf, seed: u64) -> Self {
        Self::with(Storage::Folder(folder), seed)
    }

    fn with(storage: Storage, seed: u64) -> Self {
        let listen = SocketAddr::from(([127, 0, 0, 1], 0));
        Self {
            storage,
            seed,
            listen,
            exposure: Exposure::ThisHost,
            controllers: Controllers::Run,
            gates: Gates::default(),
            release: Release::default(),
        }
    }

    fn folder(&self) -> Option<&Path> {
        if let Storage::Folder(folder) = &self.storage {
            return Some(folder);
        }
        None
    }
}

/// A plane could not be opened or cannot listen.
#[derive(Debug, thiserror::Error)]
pub enum PlaneError {
    /// The store.
    #[error(transparent)]
    Store(#[from] OpenError),
    /// The certificates.
    #[error(transparent)]
    Certs(#[from] CertsError),
    /// The token or the kubeconfig.
    #[error("{} cannot be read or written", path.display())]
    File {
        /// Which file.
        path: PathBuf,
        /// Why.
        source: io::Error,
    },
    /// An object that every cluster has could not be created.
    #[error("{name:?} could not be made: {why}")]
    Namespace {
        /// Which one.
        name: &'static str,
        /// Why.
        why: String,
    },
    /// Other hosts could reach the address.
    #[error(
        "{0} can be reached from other hosts: listen on a loopback address, or allow it by name in the configuration"
    )]
    Exposed(IpAddr),
    /// The address is in use, or does not belong to this host.
    #[error("cannot listen on {address}: choose another port")]
    Bind {
        /// The address.
        address: SocketAddr,
        /// Why.
        source: io::Error,
    },
}

/// An open plane. [`Plane::shutdown`] stops it.
#[derive(Debug)]
pub struct Plane {
    config: Config,
    api: Arc<Api>,
    certs: Certs,
    token: Arc<Token>,
    tasks: TaskTracker,
}

impl Plane {
    /// Opens a plane, creates the namespaces and the node that every cluster has, and starts the workload controllers.
    ///
    /// # Errors
    /// [`PlaneError`], with one variant for each solution.
    pub async fn open(config: Config, clock: Clock) -> Result<Self, PlaneError> {
        let store = Store::open(&config.storage, store::HISTORY_MAX)?;
        let revision = store.read().revision();
        let now_ms = clock.now_ms();

        let named = config.listen.ip().into();
        let (certs, token) = match config.folder() {
            Some(folder) => (
                Certs::of_folder(folder, &named, now_ms)?,
                Token::of_folder(folder),
            ),
            None => (Certs::make(&named, now_ms)?, Token::generate()),
        };
        let token = token.map_err(|source| PlaneError::File {
            path: config.file("token"),
            source,
        })?;

        let entropy = Entropy::new(config.seed, revision);
        let registry = Registry {
            serving: Serving::new(kinds::builtin(config.gates, config.release), &store),
            policies: Policies::new(&store),
            store,
            clock,
            entropy,
        };
        let plane = Self {
            config,
            api: Api::new(registry),
            certs,
            token: Arc::new(token),
            tasks: TaskTracker::new(),
        };

        for name in NAMESPACES {
            let object =
                json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}});
            plane.make("namespaces", "", name, object).await?;
        }

        plane.tasks.spawn(definitions::run(Arc::clone(&plane.api)));
        let pods = match plane.config.controllers {
            Controllers::Run => Some(Pods::Live),
            Controllers::WithoutPodLife => Some(Pods::Stay),
            Controllers::Off => None,
        };
        if let Some(pods) = pods {
            // The controllers would create it a moment later, but the first pod of a client needs it.
            for name in NAMESPACES {
                let object = namespace::default_account(name);
                plane.make("serviceaccounts", name, name, object).await?;
            }
            if pods == Pods::Live {
                let node = kinds::node::simulated(now_ms);
                plane.make("nodes", "", NODE, node).await?;
            }
            plane
                .tasks
                .spawn(workloads::run(Arc::clone(&plane.api), pods));
        }

        Ok(plane)
    }

    /// Creates an object in one of these namespaces if it does not exist.
    async fn make(
        &self,
        plural: &str,
        within: &str,
        name: &'static str,
        object: Value,
    ) -> Result<(), PlaneError> {
        let registry = &self.api.registry;
        let served = registry.served();
        let kind = served
            .kinds
            .by_plural("", plural)
            .expect("namespaces, accounts and nodes are built in");
        match registry
            .create(kind, within, object, Asked::by(By::Server))
            .await
        {
            Err(refusal) if refusal.reason != "AlreadyExists" => Err(PlaneError::Namespace {
                name,
                why: refusal.message,
            }),
            Ok(_) | Err(_) => Ok(()),
        }
    }

    /// The API, in process and without a token.
    pub fn service(&self) -> Service {
        Service::new(Arc::clone(&self.api))
    }

    /// A listener on the configured address. With a data folder its port is remembered, and a kubeconfig for it is written.
    ///
    /// # Errors
    /// [`PlaneError::Exposed`], [`PlaneError::Bind`], [`PlaneError::File`].
    pub async fn bind(&self) -> Result<TcpListener, PlaneError> {
        let address = self.config.listen;
        if !address.ip().is_loopback() && self.config.exposure == Exposure::ThisHost {
            return Err(PlaneError::Exposed(address.ip()));
        }
        let last = self.remembered_port().filter(|_| address.port() == 0);
        let last = last.map(|port| SocketAddr::from((address.ip(), port)));
        // The first free one: another process may use the last port now.
        let wanted: Vec<_> = last.into_iter().chain([address]).collect();
        let bound = TcpListener::bind(&wanted[..]).await;
        let listener = bound.map_err(|source| PlaneError::Bind { address, source })?;
        let local = listener
            .local_addr()
            .map_err(|source| PlaneError::Bind { address, source })?;
        self.remember(local)?;
        Ok(listener)
    }

    fn remembered_port(&self) -> Option<u16> {
        fs::read_to_string(self.config.folder()?.join("port"))
            .ok()?
            .trim()
            .parse()
            .ok()
    }

    fn remember(&self, local: SocketAddr) -> Result<(), PlaneError> {
        if self.config.folder().is_none() {
            return Ok(());
        }
        let write = |name: &str, text: String| {
            let path = self.config.file(name);
            secret::write(&path, &text).map_err(|source| PlaneError::File { path, source })
        };
        write("port", format!("{}\n", local.port()))?;
        write("kubeconfig", self.kubeconfig(local))
    }

    /// Serves `listener` until [`Plane::shutdown`], which waits for it; run it as a task.
    ///
    /// # Errors
    /// [`ListenError`].
    pub fn serve(
        &self,
        listener: TcpListener,
    ) -> impl Future<Output = Result<(), ListenError>> + Send + 'static {
        let front = Front::Plane(self.service());
        let certs = self.certs.clone();
        let gate = Gate::Token(Arc::clone(&self.token));
        let stopping = self.api.stopping.clone();
        self.tasks.track_future(async move {
            listen::serve(listener, front, &certs, gate, stopping).await
        })
    }

    /// A kubeconfig for a listener at `address`. It contains the token: whoever can read it may do everything.
    pub fn kubeconfig(&self, address: SocketAddr) -> String {
        kubeconfig::render(address, &self.certs.ca, &self.token)
    }

    /// The file to which [`Plane::bind`] writes the kubeconfig; `None` in memory.
    pub fn kubeconfig_path(&self) -> Option<PathBuf> {
        self.config.folder().map(|folder| folder.join("kubeconfig"))
    }

    /// Stops watches, listeners and controllers, and waits for them. Acknowledged changes are on
    /// the disk already. The folder can be used again when the embedded API server and its services are dropped.
    pub async fn shutdown(&self) {
        self.api.stopping.cancel();
        self.tasks.close();
        self.tasks.wait().await;
    }
}

impl Config {
    fn file(&self, name: &str) -> PathBuf {
        self.folder()
            .map_or_else(|| PathBuf::from(name), |folder| folder.join(name))
    }
}
