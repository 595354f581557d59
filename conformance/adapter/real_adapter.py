"""The real Prometheus and the real prometheus-adapter, with the rules and series of `shapes`."""

import json
import socket
import ssl
import threading
import time
import urllib.request
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, HTTPServer

from beside import TOOLS, Object, until
from chart_node import Node
from shapes import CONFIG, samples

NAME = "prometheus-adapter"
AHEAD_SECONDS = 10
"""Counters are exported this early, because Prometheus lowers a rate while its next sample is overdue."""


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


class Referee:
    def __init__(self, node: Node) -> None:
        self.node = node
        self.load = 2
        self.started = int(time.time()) - 1000
        self.prometheus = self.start_prometheus()
        self.adapter_port = free_port()
        self.start_adapter()
        self.install_adapter()

    def start_adapter(self) -> None:
        cluster = self.node.cluster
        (cluster.folder / "rules.json").write_text(json.dumps(CONFIG))
        self.adapter = cluster.start(
            NAME,
            TOOLS / NAME,
            *("--config=rules.json", "--cert-dir=adapter-pki", "--bind-address=127.0.0.1"),
            *("--metrics-relist-interval=10s", "--metrics-max-age=5m"),
            *(f"--{part}-kubeconfig=kubeconfig" for part in ("lister", "authentication", "authorization")),
            f"--prometheus-url={self.prometheus}",
            f"--secure-port={self.adapter_port}",
        )

        token = {"Authorization": f"Bearer {cluster.state['token']}"}
        request = urllib.request.Request(
            f"https://127.0.0.1:{self.adapter_port}/apis/custom.metrics.k8s.io/v1beta1", headers=token
        )
        # It signs its own certificate.
        tls = ssl._create_unverified_context()
        until("the adapter's metrics", lambda: json.load(urllib.request.urlopen(request, context=tls))["resources"])

    def page(self) -> str:
        """The samples have timestamps, so that rates are exact."""
        pods = defaultdict(list)
        for pod in self.node.pods:
            pods[pod["metadata"]["labels"].get("app")].append(pod["metadata"]["name"])

        now = round(time.time(), 3)
        load = self.load
        current = dict(samples(pods, load, now - self.started))
        lines = []
        for series, value in samples(pods, load, now + AHEAD_SECONDS - self.started):
            is_counter = value != current[series]
            lines.append(f"{series} {value} {1000 * (now + AHEAD_SECONDS * is_counter):.0f}\n")
        return "".join(lines)

    def start_prometheus(self) -> str:
        page = self.page

        class Exporter(BaseHTTPRequestHandler):
            def log_message(self, *_: object) -> None:
                """Keeps no log."""

            def do_GET(self) -> None:
                self.send_response(200)
                self.send_header("Content-Type", "text/plain; version=0.0.4")
                self.end_headers()
                self.wfile.write(page().encode())

        exporter = HTTPServer(("127.0.0.1", 0), Exporter)
        threading.Thread(target=exporter.serve_forever, daemon=True).start()

        cluster = self.node.cluster
        targets = [{"targets": [f"127.0.0.1:{exporter.server_port}"]}]
        job = {"job_name": "all", "scrape_interval": "5s", "static_configs": targets}
        (cluster.folder / "prometheus.json").write_text(json.dumps({"scrape_configs": [job]}))

        address = f"127.0.0.1:{free_port()}"
        flags = ["--config.file=prometheus.json", "--storage.tsdb.path=series", f"--web.listen-address={address}"]
        cluster.start("prometheus", TOOLS / "prometheus", *flags)

        older = f"http://{address}/api/v1/query?query=hits_total+offset+20s"
        until("a whole window of samples", lambda: json.load(urllib.request.urlopen(older))["data"]["result"])
        return f"http://{address}"

    def install_adapter(self) -> None:
        """Its objects are a Helm release, because an uninstall also deletes APIServices that were switched."""
        own = {"apiVersion": "v1", "metadata": {"name": NAME}}
        objects: list[Object] = [
            {**own, "kind": "ConfigMap", "data": {"config.yaml": json.dumps(CONFIG)}},
            {**own, "kind": "Service", "spec": {"type": "ExternalName", "externalName": "127.0.0.1"}},
            self.api_service("custom.metrics.k8s.io"),
            self.api_service("external.metrics.k8s.io"),
        ]

        chart = self.node.cluster.folder / "adapter-chart"
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text(json.dumps({"apiVersion": "v2", "name": NAME, "version": "1.0.0"}))
        for number, one in enumerate(objects):
            (chart / f"templates/{number}.yaml").write_text(json.dumps(one))
        self.node.shell(f"helm install {NAME} adapter-chart --namespace monitoring --create-namespace")

    def api_service(self, group: str) -> Object:
        spec = {
            "group": group,
            "version": "v1beta1",
            "groupPriorityMinimum": 100,
            "versionPriority": 100,
            "insecureSkipTLSVerify": True,
            "service": {"namespace": "monitoring", "name": NAME, "port": self.adapter_port},
        }
        return {
            "apiVersion": "apiregistration.k8s.io/v1",
            "kind": "APIService",
            "metadata": {"name": f"v1beta1.{group}"},
            "spec": spec,
        }
