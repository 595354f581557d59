"""prometheus-adapter, and its objects in the cluster."""

import json
import ssl
import urllib.request
from collections.abc import Sequence

from suite.cluster import Cluster
from suite.neighbours import Neighbour
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL
from suite.objects import Object
from suite.timing import until

NAME = "prometheus-adapter"
PROMETHEUS_ADAPTER = Neighbour(NAME, needs=(PROMETHEUS,))
# It lists pods for each request, by default five times a second at most.
HIGH_LIMITS = ("--client-qps=500", "--client-burst=500")
# The API group for each key of the configuration.
GROUPS = {
    "rules": "custom.metrics.k8s.io",
    "externalRules": "external.metrics.k8s.io",
    "resourceRules": "metrics.k8s.io",
}


def api_service(group: str, service: Object) -> Object:
    spec = {"group": group, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100}
    return {
        "apiVersion": "apiregistration.k8s.io/v1",
        "kind": "APIService",
        "metadata": {"name": f"v1beta1.{group}"},
        "spec": spec | {"insecureSkipTLSVerify": True, "service": service},
    }


class PrometheusAdapter:
    """It listens on port 443, because the APIServices of its chart name no port."""

    def __init__(
        self,
        cluster: Cluster,
        config: Object,
        prometheus: str = PROMETHEUS_URL,
        relist_interval: str = "10s",
        limits: Sequence[str] = HIGH_LIMITS,
    ) -> None:
        self.cluster = cluster
        self.flags = [f"--prometheus-url={prometheus}", f"--metrics-relist-interval={relist_interval}", *limits]
        self.start(config)

    def start(self, config: Object) -> None:
        cluster = self.cluster
        self.config = config
        (cluster.folder / "rules.json").write_text(json.dumps(config))
        self.process = cluster.start(
            NAME,
            cluster.programs[NAME],
            *("--config=rules.json", "--cert-dir=adapter-pki", "--bind-address=127.0.0.1", "--secure-port=443"),
            *(f"--{part}-kubeconfig=kubeconfig" for part in ("lister", "authentication", "authorization")),
            "--metrics-max-age=10m",
            *self.flags,
        )

        token = {"Authorization": f"Bearer {cluster.state['token']}"}
        request = urllib.request.Request("https://127.0.0.1/apis/custom.metrics.k8s.io/v1beta1", headers=token)
        # It signs its own certificate.
        tls = ssl._create_unverified_context()
        until("the adapter's metrics", lambda: json.load(urllib.request.urlopen(request, context=tls))["resources"])

    def restart(self, config: Object) -> None:
        self.process.kill()
        self.process.wait()
        self.start(config)

    def install(self) -> None:
        """Its objects are a Helm release, because an uninstall also deletes APIServices that were switched."""
        own = {"apiVersion": "v1", "metadata": {"name": NAME}}
        objects: list[Object] = [
            {**own, "kind": "ConfigMap", "data": {"config.yaml": json.dumps(self.config)}},
            {**own, "kind": "Service", "spec": {"type": "ExternalName", "externalName": "127.0.0.1"}},
            *(api_service(GROUPS[key], {"namespace": "monitoring", "name": NAME}) for key in self.config),
        ]

        chart = self.cluster.folder / "adapter-chart"
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text(json.dumps({"apiVersion": "v2", "name": NAME, "version": "1.0.0"}))
        for number, one in enumerate(objects):
            (chart / f"templates/{number}.yaml").write_text(json.dumps(one))
        self.cluster.shell(f"helm install {NAME} adapter-chart --namespace monitoring --create-namespace")
