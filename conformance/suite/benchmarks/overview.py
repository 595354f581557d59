"""How long `flyball explain -A` and the first table of Live take in a large cluster, compared with kubectl."""

import http.client
import json
import os
import re
import statistics
import subprocess
import time
import urllib.parse
import urllib.request
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.kubelet import running
from suite.metrics import serve_metrics
from suite.objects import CPU, NATIVE, Object
from suite.timing import PATIENCE, timestamp, until

PODS = 2
WRITERS = 5
PAGE_PAUSE = 0.5
"""The seconds that the web UI waits between two requests."""
CONDITIONS = [
    {"type": "AbleToScale", "status": "True", "reason": "ReadyForNewScale"},
    {"type": "ScalingActive", "status": "True", "reason": "ValidMetricFound"},
    {"type": "ScalingLimited", "status": "False", "reason": "DesiredWithinRange"},
]
# An audit log would take the API server's time.
SERVERS = Setup(server_flags=["--audit-log-path="])


class Team:
    """Fills one namespace. It keeps its connection, because thousands of TLS handshakes would take long."""

    def __init__(self, cluster: Cluster, namespace: str) -> None:
        cluster.create_namespace(namespace)
        self.namespace = namespace
        self.token = cluster.state["token"]
        self.server = http.client.HTTPSConnection(cluster.state["url"].removeprefix("https://"), context=cluster.tls)

    def send(self, method: str, api: str, resource: str, body: Object | None = None) -> Object:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
        path = f"/{api}/namespaces/{self.namespace}/{resource}"
        self.server.request(method, path, json.dumps(body) if body else None, headers)

        answer: Object = json.load(self.server.getresponse())
        assert answer["kind"] != "Status", answer
        return answer

    def deploy(self, name: str) -> None:
        labels = {"app": name}
        container = {"name": "app", "image": "app", "resources": {"requests": {"cpu": "200m"}}}
        template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
        spec = {"replicas": PODS, "selector": {"matchLabels": labels}, "template": template}
        self.send("POST", "apis/apps/v1", "deployments", {"metadata": {"name": name}, "spec": spec})

    def autoscale(self, name: str) -> None:
        """Creates an HPA with the status of a sync that has found the pods at their target."""
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}
        spec = {"scaleTargetRef": target, "maxReplicas": 10, "metrics": [CPU]}
        self.send("POST", f"apis/{NATIVE}", "horizontalpodautoscalers", {"metadata": {"name": name}, "spec": spec})

        cpu = {"name": "cpu", "current": {"averageUtilization": 50, "averageValue": "100m"}}
        status = {
            "currentReplicas": PODS,
            "desiredReplicas": PODS,
            "currentMetrics": [{"type": "Resource", "resource": cpu}],
            "conditions": [condition | {"lastTransitionTime": timestamp()} for condition in CONDITIONS],
        }
        self.send("PATCH", f"apis/{NATIVE}", f"horizontalpodautoscalers/{name}/status", {"status": status})

    def await_all(self, api: str, resource: str, count: int, is_done: Callable[[Object], bool]) -> list[Object]:
        """Waits until `count` objects are done, and returns them."""
        done: list[Object] = []

        def look() -> bool:
            # Frequent lists would slow the controllers down.
            time.sleep(1)
            done[:] = filter(is_done, self.send("GET", api, resource)["items"])
            return len(done) == count

        until(f"{count} {resource} in {self.namespace}", look)
        return done

    def fill(self, workloads: int) -> list[Object]:
        """Returns the metadata of the pods, when all are ready."""
        for number in range(workloads):
            self.deploy(f"app-{number}")
            self.autoscale(f"app-{number}")

        pods = [pod["metadata"] for pod in self.await_all("api/v1", "pods", workloads * PODS, bool)]
        for pod in pods:
            self.send("PATCH", "api/v1", f"pods/{pod['name']}/status", {"status": running()})

        self.await_all("apis/apps/v1", "deployments", workloads, lambda one: one["status"].get("readyReplicas") == PODS)
        return [{field: pod[field] for field in ("namespace", "name", "labels")} for pod in pods]


def usage(pods: list[Object], path: str) -> Object:
    """The response of metrics-server if all pods are at their target."""
    namespace = path.partition("/namespaces/")[2].partition("/")[0]
    app = urllib.parse.unquote(path).partition("app=")[2].partition("&")[0]
    sample = {"timestamp": timestamp(), "window": "15s", "containers": [{"name": "app", "usage": {"cpu": "100m"}}]}

    wanted = [pod for pod in pods if namespace in ("", pod["namespace"]) and app in ("", pod["labels"]["app"])]
    items = [{"metadata": pod} | sample for pod in wanted]
    return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": items}


def fill(cluster: Cluster, hpas: int, namespaces: int) -> None:
    """Creates healthy workloads. No HPA controller runs, because it would share the CPU with the measured commands."""

    def fill_one(number: int) -> list[Object]:
        return Team(cluster, f"team-{number}").fill(len(range(number, hpas, namespaces)))

    with ThreadPoolExecutor(WRITERS) as pool:
        pods = [pod for of_team in pool.map(fill_one, range(namespaces)) for pod in of_team]

    serve_metrics(cluster, "metrics.k8s.io", "v1beta1", lambda path, _user: usage(pods, path))


def reads(cluster: Cluster) -> Counter[str]:
    """The API server's GET and LIST requests so far, by resource. It doesn't count those that it passes on."""
    page = cluster.tool("kubectl", "get", "--raw", "/metrics")
    pattern = r'^apiserver_request_total{.*,resource="(\w+)".*verb="(?:GET|LIST)".*} (\d+)'

    counts: Counter[str] = Counter()
    for resource, count in re.findall(pattern, page, re.MULTILINE):
        counts[resource] += int(count)
    return counts


def first_table(cluster: Cluster) -> str:
    """Starts the web UI, and asks as its page does until the table is complete. Returns the headline."""
    command = [str(cluster.programs["flyball"]), "panel", "--kubeconfig", cluster.state["kubeconfig"]]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as panel:
        try:
            assert panel.stdout
            address, token = panel.stdout.readline().strip().split("#live=")
            headers = {"Authorization": f"Bearer {token}"}

            live: Object = {"count": 0}
            end = time.time() + PATIENCE
            while time.time() < end:
                request = urllib.request.Request(f"{address}api/live?after={live['count']}", headers=headers)
                with urllib.request.urlopen(request, timeout=PATIENCE) as response:
                    live = json.load(response)
                if live["is_diagnosed"]:
                    return str(live["headline"])
                time.sleep(PAGE_PAUSE)
        finally:
            panel.kill()

    raise AssertionError(f"no table within {PATIENCE} s")


@case(SERVERS, "named")
def overview_of_a_large_cluster(cluster: Cluster, *, hpas: int = 1000, namespaces: int = 10, rounds: int = 3) -> None:
    def kubectl() -> None:
        assert cluster.tool("kubectl", "get", "hpa,pods", "-A").count("Deployment/") == hpas

    def has_all(text: str) -> None:
        assert f"{hpas} autoscalers" in text.replace(",", ""), text

    commands: dict[str, Callable[[], None]] = {
        "kubectl get hpa,pods -A": kubectl,
        "flyball explain -A": lambda: has_all(cluster.tool("flyball", "explain", "-A")),
        "the first table of Live": lambda: has_all(first_table(cluster)),
    }

    start = time.monotonic()
    fill(cluster, hpas, namespaces)
    print(f"filled the cluster in {time.monotonic() - start:.0f} s")

    # This round also fills kubectl's cache of the discovery.
    for name, command in commands.items():
        before = reads(cluster)
        command()
        sent = reads(cluster) - before
        print(f"{name}: {sent.total()} reads of stored objects, {dict(sent)}")

    seconds: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(rounds):
        for name, command in commands.items():
            start = time.monotonic()
            command()
            seconds[name].append(time.monotonic() - start)

    print(
        f"{hpas} autoscalers and {hpas * PODS} pods in {namespaces} namespaces; load average {os.getloadavg()[0]:.1f}"
    )
    baseline = statistics.median(seconds["kubectl get hpa,pods -A"])
    for name, times in seconds.items():
        median = statistics.median(times)
        print(f"{name}: {median:.2f} s ({min(times):.2f} to {max(times):.2f}), {median / baseline:.1f} times kubectl")
