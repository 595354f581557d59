"""The interceptor, scaler and operator of KEDA's HTTP add-on."""

import socket
import subprocess
import threading

from suite.cluster import Cluster
from suite.neighbours import Neighbour
from suite.neighbours.keda import KEDA

# An address for documentation, on loopback in this network namespace. EndpointSlices refuse 127.0.0.1.
OWN_ADDRESS = "192.0.2.1"
PROXY = 8088
ADMIN = 9091
SCALER = 9090
BACKEND = 8000
ROUTES = "/apis/http.keda.sh/v1beta1/namespaces/default/interceptorroutes"
HTTP_SCALED_OBJECTS = "/apis/http.keda.sh/v1alpha1/namespaces/default/httpscaledobjects"


def prepare_network(cluster: Cluster, names: list[str]) -> None:
    """Lets the names of the Services lead to a backend that never responds, so that each request stays in progress."""
    assert not subprocess.check_output(["ip", "route"]), "this needs a network namespace without a route out"
    subprocess.run(["ip", "address", "add", f"{OWN_ADDRESS}/32", "dev", "lo"], check=True)

    hosts = cluster.folder / "hosts"
    services = [f"{name}.default" for name in ["scaler", *names]]
    hosts.write_text("".join(f"127.0.0.1 {host}\n" for host in ["localhost", *services]))
    subprocess.run(["mount", "--bind", hosts, "/etc/hosts"], check=True)

    backend = socket.create_server(("127.0.0.1", BACKEND), backlog=512)
    waiting = []

    def accept() -> None:
        while True:
            waiting.append(backend.accept())

    threading.Thread(target=accept, daemon=True).start()


def publish(cluster: Cluster, service: str, port: int) -> None:
    metadata = {"name": service, "labels": {"kubernetes.io/service-name": service}}
    endpoints = [{"addresses": [OWN_ADDRESS], "conditions": {"ready": True}}]
    body = {"metadata": metadata, "addressType": "IPv4", "endpoints": endpoints, "ports": [{"port": port}]}
    cluster.api("POST", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", body)


def start_add_on(cluster: Cluster, services: list[str]) -> None:
    programs = cluster.programs["http-add-on"]
    prepare_network(cluster, services)
    cluster.apply_definitions(programs / "crds")
    publish(cluster, "interceptor", ADMIN)

    settings = {
        "PROXY_PORT": PROXY,
        "ADMIN_PORT": ADMIN,
        "SCALER_PORT": SCALER,
        "SCALER_TARGET_ADMIN_NAMESPACE": "default",
        "SCALER_TARGET_ADMIN_SERVICE": "interceptor",
        "SCALER_TARGET_ADMIN_DEPLOYMENT": "interceptor",
        "SCALER_TARGET_ADMIN_PORT": ADMIN,
        "OPERATOR_NAMESPACE": "default",
        "OPERATOR_EXTERNAL_SCALER_SERVICE": "scaler",
        "OPERATOR_EXTERNAL_SCALER_PORT": SCALER,
    }
    environment = {f"KEDA_HTTP_{name}": str(value) for name, value in settings.items()}
    environment |= {"KUBECONFIG": cluster.state["kubeconfig"], "OTEL_PROM_EXPORTER_ENABLED": "false"}
    cluster.start("interceptor", programs / "interceptor", **environment)
    cluster.start("scaler", programs / "scaler", **environment)

    no_servers = ("--metrics-bind-address=0", "--health-probe-bind-address=0")
    cluster.start("http-operator", programs / "operator", *no_servers, **environment)


HTTP_ADD_ON = Neighbour("http-add-on", needs=(KEDA,))
