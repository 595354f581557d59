"""What the manual says about the CLI's role, logging in, and a token for Prometheus."""

import json
import urllib.request
from pathlib import Path

from suite.case import Setup, Subjects, case
from suite.cluster import ROOT, Cluster, Quiet, Server
from suite.manual import block
from suite.metrics import Queues, serve_metrics
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL, export, scrape_port
from suite.objects import Object
from suite.timing import until
from suite.workloads.plain import Workload

OPTIONAL_KINDS = [
    ("keda.sh", "ScaledObject", "v1alpha1"),
    ("http.keda.sh", "InterceptorRoute", "v1beta1"),
    ("http.keda.sh", "HTTPScaledObject", "v1alpha1"),
    ("argoproj.io", "Rollout", "v1alpha1"),
    ("autoscaling.k8s.io", "VerticalPodAutoscaler", "v1"),
]
APISERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
CONTROLLER_PODS = "/api/v1/namespaces/kube-system/pods?labelSelector=component%3Dkube-controller-manager"


def prepare(cluster: Cluster) -> Subjects[Cluster]:
    """An HPA `web` in the namespaces `shop` and `default`, and all the APIs that the CLI can read."""
    cluster.apply_definitions(ROOT / "deploy/crds")
    for group, kind, version in OPTIONAL_KINDS:
        cluster.define(group, kind, version)

    Queues(cluster)["web"] = 20
    no_usage = {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": []}
    serve_metrics(cluster, "metrics.k8s.io", "v1beta1", lambda _path, _user: no_usage)

    cluster.create_namespace("shop")
    for namespace in ("shop", "default"):
        web = Workload(cluster, "web", namespace)
        web.create(web.manifest() | {"metadata": {"name": "web"}})

    cluster.shell(block("permissions.md", "Give a user the permissions for the CLI"))
    yield lambda: cluster


SHOP = Setup(prepare)


def janes_requests(cluster: Cluster) -> list[Object]:
    entries = map(json.loads, Path(cluster.state["audit_log"]).read_text().split("\n")[:-1])
    return [entry for entry in entries if entry.get("impersonatedUser", {}).get("username") == "jane"]


def refused_paths(cluster: Cluster) -> list[str]:
    return [request["requestURI"] for request in janes_requests(cluster) if request["responseStatus"]["code"] == 403]


def jane_may(cluster: Cluster, request: str) -> bool:
    return cluster.execute("kubectl", "auth", "can-i", *request.split(), "--as=jane").returncode == 0


def read_as_jane(cluster: Cluster, scope: str) -> None:
    for command in ("explain", "lint", "capacity"):
        cluster.shell(f"flyball {command} {scope} --as=jane")
    for command in ("explain --pods", "bundle", "simulate --load x2", "tune --load x2 --candidates 10"):
        cluster.shell(f"flyball {command} hpa/web -n shop --as=jane")

    # No controller runs here, which `doctor` reports after a while.
    assert "Your permissions are enough" in cluster.run("flyball", "doctor", scope, "--as=jane", code=None)

    before = len(janes_requests(cluster))
    panel = cluster.start(
        "panel",
        cluster.programs["flyball"],
        "panel",
        scope,
        "--as=jane",
        KUBECONFIG=cluster.state["kubeconfig"],
    )
    until("the web UI to read the metric", lambda: "namespaces/shop/web" in str(janes_requests(cluster)[before:]))
    panel.terminate()
    panel.wait()


@case(SHOP, "ci")
def the_role_allows_all_that_the_cli_reads_and_no_write(cluster: Cluster) -> None:
    until("the RoleBinding", lambda: jane_may(cluster, "list pods -n shop"))
    read_as_jane(cluster, "--namespace=shop")

    # Only a ClusterRoleBinding can allow these.
    refused = refused_paths(cluster)
    assert refused and all(path.startswith((APISERVICES, CONTROLLER_PODS)) for path in refused), refused

    cluster.shell(block("permissions.md", "All namespaces"))
    until("the ClusterRoleBinding", lambda: jane_may(cluster, "list pods -A"))
    refused = refused_paths(cluster)
    read_as_jane(cluster, "-A")
    assert refused_paths(cluster) == refused

    for request in ("get secrets", "get configmaps", "patch hpa", "update deployments --subresource=scale"):
        assert not jane_may(cluster, f"{request} -n shop"), request

    cluster.create_namespace("monitoring")
    cluster.shell(block("permissions.md", "Prometheus"))
    until("the proxy", lambda: jane_may(cluster, "get services --subresource=proxy -n monitoring"))


@case(SHOP, "ci")
def a_token_and_a_context_log_in(cluster: Cluster) -> None:
    cluster.shell("kubectl create rolebinding ci -n shop --clusterrole=flyball-cli --serviceaccount=shop:default")
    commands = [
        f"mkdir ci; cd ci; cp {cluster.state['ca_file']} ca.crt",
        f"SERVER={cluster.state['url']} TOKEN=$(kubectl create token default -n shop)",
        block("connect.md", "Log in with a token"),
        "kubectl config rename-context ci prod",
        block("connect.md", "Log in"),
    ]

    output = cluster.shell("\n".join(commands))
    assert output.count("1 autoscaler") == 2, output


class Gateway(Quiet):
    """Passes on the queries that have the token."""

    def do_GET(self) -> None:
        if self.headers["Authorization"] != "Bearer secret":
            self.send_error(401)
            return

        with urllib.request.urlopen(PROMETHEUS_URL + self.path) as response:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(response.read())


@case(SHOP, "ci", neighbours=[PROMETHEUS])
def timeline_sends_the_token(cluster: Cluster) -> None:
    series = "".join(
        f'kube_horizontalpodautoscaler_status_{kind}_replicas{{namespace="default",horizontalpodautoscaler="web"}} 7\n'
        for kind in ("current", "desired")
    )
    scrape_port(cluster, export(cluster, lambda: series), 1, cluster="prod")
    url = f"http://127.0.0.1:{cluster.serve(Server(('127.0.0.1', 0), Gateway))}"
    (cluster.folder / "token.txt").write_text("secret\n")

    def commands(page: str, heading: str) -> str:
        return block(page, heading).replace("https://prometheus.example.com", url)

    with_flags = commands("prometheus.md", "Use a URL and a token")
    until("the samples", lambda: "stays at 7" in cluster.run("bash", "-c", with_flags, code=None))

    with_variables = commands("prometheus.md", "Set them once for all commands")
    output = cluster.shell(with_variables + commands("prometheus.md", "Several clusters"))
    assert output.count("2 autoscalers") == 2, output
