//! One GET of a pod's metrics, over a connection that is kept. It sends no credentials, uses no proxy and follows no redirect.
//!
//! It does not use hyper, which keeps 16 KiB or more for each connection: for 10,000 pods that is more than all other memory together.

mod response;

use std::io::{self, ErrorKind};
use std::net::SocketAddr;

use flyball_series::Samples;
use flyball_series::plan::Plan;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;
use tokio::sync::OwnedSemaphorePermit;

use super::Shared;
use super::trouble::Trouble;
use response::Response;

/// The text format has fewer lines than OpenMetrics.
const HEADERS: &str = "User-Agent: flyball\r\nAccept-Encoding: identity\r\n\
Accept: text/plain;version=0.0.4;q=1,application/openmetrics-text;version=1.0.0;q=0.5,*/*;q=0.1\r\n";

/// The connection to one pod.
#[derive(Debug, Default)]
pub(super) struct Link {
    kept: Option<Connection>,
}

#[derive(Debug)]
struct Connection {
    stream: TcpStream,
    address: SocketAddr,
    _permit: OwnedSemaphorePermit,
}

impl Link {
    pub(super) async fn scrape(
        &mut self,
        shared: &Shared,
        address: SocketAddr,
        path: &str,
        plan: &Plan,
    ) -> Result<Samples, Trouble> {
        #[cfg(test)]
        if let Some(pods) = &shared.settings.scripted {
            let mut response = Response::new(plan, shared.settings.bytes_max);
            response.feed(pods.respond(address).await.as_bytes())?;
            return response.finish();
        }

        let mut kept = self.kept.take().filter(|kept| kept.address == address);
        loop {
            let is_new = kept.is_none();
            let mut connection = match kept.take() {
                Some(kept) => kept,
                None => Connection::open(shared, address).await?,
            };

            let mut response = Response::new(plan, shared.settings.bytes_max);
            match connection.get(path, &mut response).await {
                Ok(()) => {
                    // A quarter of the connections stays free for pods that have none.
                    let has_room = shared.connections.available_permits()
                        > shared.settings.connections_max / 4;
                    self.kept = (has_room && response.keeps_connection()).then_some(connection);
                    return response.finish();
                }
                // Servers close idle connections.
                Err(_) if !is_new && !response.has_begun() => {}
                Err(trouble) => return Err(trouble),
            }
        }
    }
}

impl Connection {
    async fn open(shared: &Shared, address: SocketAddr) -> Result<Self, Trouble> {
        let permit = shared.connections.clone().acquire_owned().await;
        let permit = permit.map_err(|closed| Trouble::Unreachable(closed.to_string()))?;
        let stream = TcpStream::connect(address).await;
        let stream = stream.map_err(|error| {
            Trouble::Unreachable(format!("cannot connect to {address}: {}", error.kind()))
        })?;
        Ok(Self {
            stream,
            address,
            _permit: permit,
        })
    }

    async fn get(&mut self, path: &str, response: &mut Response<'_>) -> Result<(), Trouble> {
        let request = format!(
            "GET {path} HTTP/1.1\r\nHost: {}\r\n{HEADERS}\r\n",
            self.address
        );
        self.stream
            .write_all(request.as_bytes())
            .await
            .map_err(|error| lost(&error))?;
        drop(request);
        while !response.is_complete() {
            // Unlike `readable`, this lets other tasks run if a pod sends without a pause.
            let ready = std::future::poll_fn(|context| self.stream.poll_read_ready(context));
            ready.await.map_err(|error| lost(&error))?;
            self.read(response)?;
        }
        Ok(())
    }

    /// The buffer is on the stack, so that a request needs none while it waits.
    fn read(&self, response: &mut Response<'_>) -> Result<(), Trouble> {
        let mut buffer = [0; 16_384];
        match self.stream.try_read(&mut buffer) {
            Ok(0) => response
                .close()
                .then_some(())
                .ok_or_else(|| lost(&ErrorKind::UnexpectedEof.into())),
            Ok(length) => response.feed(&buffer[..length]),
            Err(error) if error.kind() == ErrorKind::WouldBlock => Ok(()),
            Err(error) => Err(lost(&error)),
        }
    }
}

fn lost(error: &io::Error) -> Trouble {
    Trouble::Unreachable(format!("the connection was lost: {}", error.kind()))
}
