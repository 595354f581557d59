//! The panel of a running controller: its socket, the token for the page, and the manifests that it
//! may simulate.

mod troubles;

use std::io;
use std::path::Path;

use flyball_apiserver::Token;
use flyball_cluster::client::{Cluster, ClusterError};
use flyball_hpa::settings::Controller;
use flyball_panel::{Live, Manifests, Options, Sights};
use serde_json::json;
use tokio::net::TcpListener;

use self::troubles::Troubles;
use crate::socket;

/// The subfolder of the data directory for token and port, so that an open page still works after a restart.
const FOLDER: &str = "panel";

/// A panel that can be opened in a browser.
pub(crate) struct LivePanel {
    listener: TcpListener,
    token: Token,
    live: Live,
    cluster: Cluster,
}

/// The flag of the commands that serve the page.
#[derive(Debug, clap::Args)]
pub(crate) struct PageArgs {
    /// Where your copy of the static web UI is hosted; links that the web UI makes lead there
    #[arg(long, env = "FLYBALL_PAGE_URL", value_name = "URL", value_parser = page_url)]
    pub(crate) page_url: Option<String>,
}

fn page_url(text: &str) -> Result<String, &'static str> {
    let rest = text.strip_prefix("https://");
    let rest = rest.or_else(|| text.strip_prefix("http://"));
    let is_page = rest.is_some_and(|rest| !rest.is_empty() && !rest.contains(['#', ' ']));
    let why = "write an address without #, such as https://example.com/flyball/";
    is_page.then(|| text.to_owned()).ok_or(why)
}

impl LivePanel {
    /// Listens on a port of this machine; 0 means the last one, or any free one. `cluster` reads manifests; `now_ms` is the present time.
    pub(crate) async fn listen(
        data: &Path,
        port: u16,
        cluster: Cluster,
        now_ms: i64,
    ) -> crate::Result<Self> {
        let folder = data.join(FOLDER);
        std::fs::create_dir_all(&folder)?;
        let token = Token::of_folder(&folder)?;
        let listener = socket::listen_again(&folder.join("port"), port).await?;
        Ok(Self::new(listener, token, cluster, now_ms))
    }

    /// The same with this socket and a new token.
    pub(crate) fn new(listener: TcpListener, token: Token, cluster: Cluster, now_ms: i64) -> Self {
        let own = cluster.clone();
        let read = move |namespace, name| {
            let cluster = own.clone();
            Box::pin(async move { manifests(&cluster, namespace, name).await }) as _
        };
        let live = Live::new(token.clone(), now_ms, Box::new(read));

        let name = cluster.transport().cluster_name();
        live.show_cluster(name.unwrap_or_else(|| "the test cluster of flyball up".to_owned()));

        Self {
            listener,
            token,
            live,
            cluster,
        }
    }

    /// Receives the decisions.
    pub(crate) fn live(&self) -> Live {
        self.live.clone()
    }

    /// What makes the table for this controller, of one namespace or of all.
    pub(crate) fn troubles(&self, controller: Controller, namespace: Option<String>) -> Troubles {
        Troubles {
            cluster: self.cluster.clone(),
            reader: None,
            live: self.live(),
            options: flyball_explain::report::Options::new(controller),
            namespace,
        }
    }

    /// The address of the page, with the token after the `#`, because browsers do not send that part to the server.
    pub(crate) fn address(&self) -> io::Result<String> {
        let address = self.listener.local_addr()?;
        let token = self.token.text();
        Ok(format!("http://{address}/#live={token}"))
    }

    /// Serves the page. Its links lead to `page_url`, if there is one.
    pub(crate) async fn serve(self, page_url: Option<String>) -> io::Result<()> {
        let sights = Sights {
            live: Some(self.live),
            ..Sights::default()
        };
        let options = Options {
            page_url,
            ..Options::default()
        };
        flyball_panel::serve(self.listener, sights, &options).await
    }
}

async fn manifests(cluster: &Cluster, namespace: String, name: String) -> Manifests {
    let text_of = |error: ClusterError| error.to_string();
    let path =
        format!("/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers/{name}");
    let hpa = cluster.read(&path).await.map_err(text_of)?;

    let reference = &hpa["spec"]["scaleTargetRef"];
    let target = match (reference["kind"].as_str(), reference["name"].as_str()) {
        (Some("Deployment"), Some(name)) => {
            let path = format!("/apis/apps/v1/namespaces/{namespace}/deployments/{name}");
            cluster.read(&path).await.map_err(text_of)?
        }
        (kind, _) => json!({"kind": kind}),
    };
    Ok((hpa, target))
}
