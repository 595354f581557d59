"""prometheus-adapter, and its objects in the cluster."""

import json
import ssl
import urllib.request

from suite.cluster import Cluster
from suite.neighbours import Neighbour
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL
from suite.objects import Object
from suite.timing import until

NAME = "prometheus-adapter"
PORT = 6444
PROMETHEUS_ADAPTER = Neighbour(NAME, needs=(PROMETHEUS,))


class PrometheusAdapter:
    def __init__(self, cluster: Cluster, config: Object) -> None:
        self.cluster = cluster
        self.config = config
        self.start()
        self.install()

    def start(self) -> None:
        cluster = self.cluster
        (cluster.folder / "rules.json").write_text(json.dumps(self.config))
        self.process = cluster.start(
            NAME,
            cluster.programs[NAME],
            *("--config=rules.json", "--cert-dir=adapter-pki", "--bind-address=127.0.0.1"),
            *("--metrics-relist-interval=10s", "--metrics-max-age=5m"),
            *(f"--{part}-kubeconfig=kubeconfig" for part in ("lister", "authentication", "authorization")),
            f"--prometheus-url={PROMETHEUS_URL}",
            f"--secure-port={PORT}",
        )

        token = {"Authorization": f"Bearer {cluster.state['token']}"}
        request = urllib.request.Request(f"https://127.0.0.1:{PORT}/apis/custom.metrics.k8s.io/v1beta1", headers=token)
        # It signs its own certificate.
        tls = ssl._create_unverified_context()
        until("the adapter's metrics", lambda: json.load(urllib.request.urlopen(request, context=tls))["resources"])

    def install(self) -> None:
        """Its objects are a Helm release, because an uninstall also deletes APIServices that were switched."""
        own = {"apiVersion": "v1", "metadata": {"name": NAME}}
        objects: list[Object] = [
            {**own, "kind": "ConfigMap", "data": {"config.yaml": json.dumps(self.config)}},
            {**own, "kind": "Service", "spec": {"type": "ExternalName", "externalName": "127.0.0.1"}},
            self.api_service("custom.metrics.k8s.io"),
            self.api_service("external.metrics.k8s.io"),
        ]

        chart = self.cluster.folder / "adapter-chart"
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text(json.dumps({"apiVersion": "v2", "name": NAME, "version": "1.0.0"}))
        for number, one in enumerate(objects):
            (chart / f"templates/{number}.yaml").write_text(json.dumps(one))
        self.cluster.shell(f"helm install {NAME} adapter-chart --namespace monitoring --create-namespace")

    def api_service(self, group: str) -> Object:
        spec = {
            "group": group,
            "version": "v1beta1",
            "groupPriorityMinimum": 100,
            "versionPriority": 100,
            "insecureSkipTLSVerify": True,
            "service": {"namespace": "monitoring", "name": NAME, "port": PORT},
        }
        return {
            "apiVersion": "apiregistration.k8s.io/v1",
            "kind": "APIService",
            "metadata": {"name": f"v1beta1.{group}"},
            "spec": spec,
        }
