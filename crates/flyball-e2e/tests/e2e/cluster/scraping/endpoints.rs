//! HTTP servers that stand in for pods: each on a loopback address of its own, and all on the same port.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicU8, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

/// Gets the number of the pod and the head of a request. Returns the whole response, or `None` to never respond.
type Respond = dyn Fn(usize, &str) -> Option<String> + Send + Sync;

/// They run until the test process ends.
pub(super) struct Endpoints {
    pub(super) ips: Vec<String>,
    pub(super) port: u16,
    seen: Arc<Seen>,
}

struct Seen {
    respond: Box<Respond>,
    connections: AtomicUsize,
    requests: Mutex<Vec<String>>,
}

/// A good response with this body.
pub(super) fn ok(body: &str) -> String {
    format!(
        "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

impl Endpoints {
    pub(super) fn start(
        count: u8,
        respond: impl Fn(usize, &str) -> Option<String> + Send + Sync + 'static,
    ) -> Self {
        static NETWORK: AtomicU8 = AtomicU8::new(0);
        let network = NETWORK.fetch_add(1, Ordering::Relaxed);
        let seen = Arc::new(Seen {
            respond: Box::new(respond),
            connections: AtomicUsize::new(0),
            requests: Mutex::default(),
        });
        let mut ips = Vec::new();
        let mut port = 0;
        for pod in 0..count {
            let ip = Ipv4Addr::new(127, 77, network, pod + 1);
            let listener = TcpListener::bind((ip, port)).unwrap();
            port = listener.local_addr().unwrap().port();
            ips.push(ip.to_string());
            let seen = seen.clone();
            std::thread::spawn(move || {
                for stream in listener.incoming().flatten() {
                    let seen = seen.clone();
                    std::thread::spawn(move || seen.serve(pod.into(), &stream));
                }
            });
        }
        Self { ips, port, seen }
    }

    pub(super) fn connections(&self) -> usize {
        self.seen.connections.load(Ordering::Relaxed)
    }

    /// The head of each request so far.
    pub(super) fn requests(&self) -> Vec<String> {
        self.seen.requests.lock().unwrap().clone()
    }
}

impl Seen {
    fn serve(&self, pod: usize, mut stream: &TcpStream) {
        self.connections.fetch_add(1, Ordering::Relaxed);
        let mut head = String::new();
        for line in BufReader::new(stream).lines().map_while(Result::ok) {
            if !line.is_empty() {
                head.extend([&line, "\n"]);
                continue;
            }
            self.requests.lock().unwrap().push(head.clone());
            let response = (self.respond)(pod, &std::mem::take(&mut head)).unwrap_or_default();
            if stream.write_all(response.as_bytes()).is_err()
                || response.contains("Connection: close")
            {
                return;
            }
        }
    }
}
