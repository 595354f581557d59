"""`backtest -A` on a week of 20 mixed workloads. The week is modelled; the API server, the budgets and Prometheus are real."""

import json
import math
import time
from collections.abc import Iterator
from dataclasses import dataclass, field

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.kubelet import Kubelet, running
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL, start_with
from suite.objects import Object
from suite.timing import await_port, until

DAY = 86400
REQUEST_CORES = 0.5
CPU = {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 70}}}
MEMORY = {"type": "Resource", "resource": {"name": "memory", "target": {"type": "AverageValue", "averageValue": "4Gi"}}}
QUEUE = {
    "type": "External",
    "external": {"metric": {"name": "queue_length"}, "target": {"type": "AverageValue", "averageValue": "10"}},
}
BY_ZONE = {"maxSkew": 1, "topologyKey": "topology.kubernetes.io/zone", "whenUnsatisfiable": "ScheduleAnyway"}


@dataclass
class Service:
    """It stays at its minimum all week."""

    name: str
    minimum: int
    expected: int | None
    peak: float = 0.15
    """The highest usage of a pod, as a share of its request."""
    kind: str = "Deployment"
    namespace: str = "shop"
    metrics: list[Object] = field(default_factory=lambda: [CPU])
    budget: Object | None = None
    is_spread: bool = False

    def manifests(self) -> Iterator[Object]:
        metadata = {"name": self.name, "namespace": self.namespace}
        labels = {"app": self.name}
        selector = {"selector": {"matchLabels": labels}}

        app = {"name": "app", "image": "app", "resources": {"requests": {"cpu": str(REQUEST_CORES), "memory": "8Gi"}}}
        spread = [BY_ZONE | {"labelSelector": {"matchLabels": labels}}] if self.is_spread else []
        template = {"metadata": {"labels": labels}, "spec": {"containers": [app], "topologySpreadConstraints": spread}}
        spec = selector | {"replicas": self.minimum, "template": template}
        yield {"apiVersion": "apps/v1", "kind": self.kind, "metadata": metadata, "spec": spec}

        target = {"apiVersion": "apps/v1", "kind": self.kind, "name": self.name}
        scaling = {"scaleTargetRef": target, "minReplicas": self.minimum, "maxReplicas": 30, "metrics": self.metrics}
        yield {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": scaling}

        if self.budget:
            budget = selector | self.budget
            yield {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata, "spec": budget}

    def samples(self, seconds: range) -> Iterator[str]:
        hpa = f'namespace="{self.namespace}",horizontalpodautoscaler="{self.name}"'
        for count in ("desired", "current"):
            series = f"kube_horizontalpodautoscaler_status_{count}_replicas{{{hpa}}}"
            yield from (f"{series} {self.minimum} {second}\n" for second in seconds)

        if QUEUE in self.metrics:
            labels = f'{hpa},metric_name="queue_length",metric_target_type="average"'
            series = f"kube_horizontalpodautoscaler_status_target_metric{{{labels}}}"
            yield from (f"{series} {1 + second // 600 % 3} {second}\n" for second in seconds)

        for index in range(self.minimum):
            suffix = index if self.kind == "StatefulSet" else f"7d9f8b6c54-x2x4{'bcdfghjk'[index]}"
            labels = f'namespace="{self.namespace}",pod="{self.name}-{suffix}",container="app"'
            if MEMORY in self.metrics:
                yield from (f"container_memory_working_set_bytes{{{labels}}} 1e9 {second}\n" for second in seconds)

            used = 0.0
            for second in seconds:
                used += seconds.step * REQUEST_CORES * self.peak * (3 + math.sin(math.tau * second / DAY)) / 4
                yield f"container_cpu_usage_seconds_total{{{labels}}} {used:.3f} {second}\n"


SERVICES = [
    Service("six", 6, 3),
    Service("seven", 7, 4),
    Service("eight", 8, 4),
    Service("four", 4, 3),
    Service("spread", 6, 3, is_spread=True),
    Service("five-must-stay", 8, 6, budget={"minAvailable": 5}),
    Service("half-must-stay", 6, 3, budget={"minAvailable": "50%"}),
    Service("most-must-stay", 8, 5, budget={"minAvailable": "80%"}),
    Service("one-may-go", 6, 3, budget={"maxUnavailable": 1}),
    Service("five-of-six", 6, None, budget={"minAvailable": 5}),
    Service("spread-and-busy", 4, None, peak=0.6, is_spread=True),
    Service("two", 2, None),
    Service("three", 3, None),
    Service("store", 6, None, kind="StatefulSet"),
    Service("shards", 4, None, kind="StatefulSet"),
    Service("cache", 6, 3, metrics=[CPU, MEMORY]),
    Service("worker", 4, None, metrics=[QUEUE]),
    Service("busy-worker", 4, None, metrics=[CPU, QUEUE]),
    Service("ledger", 6, None, namespace="bank", budget={"minAvailable": 5}),
    Service("teller", 6, 3, namespace="bank"),
]


def record_week(cluster: Cluster, step: int) -> None:
    now = int(time.time())
    with (cluster.folder / "samples").open("w") as file:
        for service in SERVICES:
            file.writelines(service.samples(range(now - 7 * DAY - 600, now + 1, step)))
        file.write("# EOF\n")

    promtool = cluster.programs["prometheus"].with_name("promtool")
    paths = [cluster.folder / name for name in ("samples", "series")]
    cluster.tool(promtool, "tsdb", "create-blocks-from", "--max-block-duration=500h", "openmetrics", *paths)
    start_with(cluster, {})
    await_port(9090)


def let_owner_read_all_but_budgets(cluster: Cluster) -> None:
    role = json.loads(
        cluster.tool("kubectl", "create", "-f", "deploy/rbac/cli/role.yaml", "--dry-run=client", "-ojson")
    )
    role["rules"] = [rule for rule in role["rules"] if "poddisruptionbudgets" not in rule.get("resources", [])]
    cluster.tool("kubectl", "create", "-f-", text=json.dumps(role))

    name = role["metadata"]["name"]
    cluster.tool("kubectl", "create", "clusterrolebinding", "owner", f"--clusterrole={name}", "--user=owner")


def can_evict_at(cluster: Cluster, kubelet: Kubelet, service: Service, replicas: int) -> bool:
    cluster.tool("kubectl", "scale", f"-n{service.namespace}", f"deploy/{service.name}", f"--replicas={replicas}")
    until("the pods", lambda: len(kubelet.pods(service.namespace, service.name)) == replicas)

    def has_counted() -> bool:
        budgets = f"/apis/policy/v1/namespaces/{service.namespace}/poddisruptionbudgets"
        status = cluster.api("GET", f"{budgets}/{service.name}")["status"]
        return bool(status["currentHealthy"] == status["expectedPods"] == replicas)

    if service.budget:
        until("the budget", has_counted)

    pod = kubelet.pods(service.namespace, service.name)[0].name
    eviction = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}})
    path = f"/api/v1/namespaces/{service.namespace}/pods/{pod}/eviction?dryRun=All"
    return cluster.execute("kubectl", "create", f"--raw={path}", "-f-", text=eviction).returncode == 0


@case(Setup(cpu="much", sharing="never"), "long", neighbours=[PROMETHEUS], step=[30, 60])
def the_right_ones_get_a_minimum_that_blocks_no_drain(cluster: Cluster, step: int) -> None:
    record_week(cluster, step)
    kubelet = Kubelet(cluster)
    for namespace in ("shop", "bank"):
        cluster.create_namespace(namespace)
        kubelet.run(lambda pod: pod.report(running()), namespace)

    items = [manifest for service in SERVICES for manifest in service.manifests()]
    cluster.tool("kubectl", "create", "-f-", text=json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
    cluster.start_built_in("15s", "--controllers=disruption-controller")

    command = ["flyball", "backtest", "-A", "--lower-minimum", f"--prometheus={PROMETHEUS_URL}"]
    rows = json.loads(cluster.tool(*command, "-ojson"))["autoscalers"]
    suggested = {row["name"]: (row.get("sizes", {}).get("minimum") or {}).get("to") for row in rows}
    assert suggested == {service.name: service.expected for service in SERVICES}, json.dumps(rows)

    let_owner_read_all_but_budgets(cluster)
    blind = " ".join(cluster.tool(*command, "--as=owner", "teller").split())
    assert "PodDisruptionBudgets can't be read" in blind and "minimum 6" not in blind, blind

    patches = cluster.folder / "patches"
    text = cluster.tool(*command, f"--patches={patches}")
    print(text)
    assert text.startswith("The changes for"), text

    typed = f"stty cols 80 rows 24; TERM=xterm NO_COLOR=1 {' '.join(command)} eight 2>/dev/null"
    one = cluster.tool("script", "-qc", typed, "/dev/null")
    print(one)
    assert len(one.splitlines()) <= 24, one

    lowered = [service for service in SERVICES if service.expected]
    assert len(list(patches.glob("sizes/*"))) == len(lowered)
    for service in lowered:
        file = patches / f"sizes/{service.namespace}_hpa_{service.name}.1-autoscaler.yaml"
        flags = [f"-n{service.namespace}", "--type=merge", f"--patch-file={file}", "-ojson"]
        minimum = json.loads(cluster.tool("kubectl", "patch", "hpa", service.name, *flags))["spec"]["minReplicas"]
        assert minimum == service.expected and can_evict_at(cluster, kubelet, service, minimum), service

    # The control: with half of its pods, the budget does block.
    guarded = next(service for service in SERVICES if service.name == "five-must-stay")
    cluster.tool("kubectl", "patch", "-nshop", "hpa", guarded.name, "-p", json.dumps({"spec": {"minReplicas": 4}}))
    assert not can_evict_at(cluster, kubelet, guarded, 4)
