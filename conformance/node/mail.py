"""The workers of mail.yaml, and a stand-in for their queue. It is both an exporter and a metrics adapter."""

import contextlib
import json
import ssl
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from admin import BUILT_IN, RUN, applied, get, ready, scaled_only_by, size, wait

PORT = 4444
API = "external.metrics.k8s.io/v1beta1"
METRIC = f"apis/{API}/namespaces/default/messages"
MESSAGES_PER_POD = 10


class Queue(ThreadingHTTPServer):
    messages = MESSAGES_PER_POD
    is_built_in_late = False
    """If so, the built-in controller keeps getting the first length."""

    def scale_to(self, count: int, scaler: str) -> None:
        """Takes the length that needs so many pods. The size must follow, and only the user `scaler` may write it."""
        with scaled_only_by(scaler):
            self.messages = count * MESSAGES_PER_POD
            wait(f"{count} ready workers", lambda: len(ready("mail")) == size("mail") == count)

    def answer(self, path: str, user: str) -> str | None:
        if path == "metrics":
            return f'messages{{namespace="default"}} {self.messages}\n'
        if path == f"apis/{API}":
            resource = {"name": "messages", "namespaced": True, "kind": "ExternalMetricValueList", "verbs": ["get"]}
            return json.dumps(
                {"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": API, "resources": [resource]}
            )
        if path == METRIC:
            length = MESSAGES_PER_POD if self.is_built_in_late and user == BUILT_IN else self.messages
            item = {"metricName": "messages", "timestamp": time.strftime("%FT%TZ", time.gmtime()), "value": str(length)}
            return json.dumps({"apiVersion": API, "kind": "ExternalMetricValueList", "metadata": {}, "items": [item]})
        return None


class _Handler(BaseHTTPRequestHandler):
    server: Queue

    def do_GET(self) -> None:
        path = self.path.partition("?")[0].strip("/")
        body = self.server.answer(path, self.headers.get("X-Remote-User", ""))
        if body is None:
            self.send_error(404)
            return

        self.send_response(200)
        self.send_header("Content-Type", "text/plain" if path == "metrics" else "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


@contextlib.contextmanager
def queue() -> Iterator[Queue]:
    """Only the queue."""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(RUN / "server.crt", RUN / "server.key")

    with Queue(("10.77.0.1", PORT), _Handler) as server:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


@contextlib.contextmanager
def workers_with_adapter() -> Iterator[Queue]:
    """The workers, whose HPA reads the queue without Flyball."""
    with queue() as server, applied("adapter.yaml"):
        wait("the adapter's metric", lambda: get(METRIC))
        with applied("mail.yaml"):
            yield server
