"""How often the built-in controller syncs another team's CPU HPA, alone and with Flyball, if prometheus-adapter has its default limit.

All times are from the API server's audit log."""

import itertools
import json
import re
import statistics
import time
from collections import defaultdict
from datetime import datetime
from pathlib import Path

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.cluster import Cluster
from suite.kubelet import Kubelet, running
from suite.manual import COMPARE, MANAGE, install_command
from suite.metrics import serve_metrics
from suite.neighbours.prometheus import query_prometheus, start_prometheus
from suite.neighbours.prometheus_adapter import PROMETHEUS_ADAPTER, PrometheusAdapter
from suite.objects import FAST, FLYBALL, MANAGED, Object
from suite.timing import until
from suite.workloads.adapter_cluster import autoscale, deploy
from suite.workloads.adapter_rules import SUM, rule

ADAPTER_PER_SECOND = 5
GLOBAL_SECONDS = 15
BUSY = "busy"
OTHER = "other"


def usage(*_: str) -> Object:
    return {"kind": "PodMetricsList", "apiVersion": "metrics.k8s.io/v1beta1", "items": []}


def create_teams(cluster: Cluster, hpas: int) -> None:
    """One team's HPAs each read a `Pods` metric, and ask for 3 seconds. The other team has one HPA without any option."""
    kubelet = Kubelet(cluster)
    for namespace in (BUSY, OTHER):
        cluster.create_namespace(namespace)
        kubelet.run(lambda pod: pod.report(running()), namespace)

    names = [f"worker-{number}" for number in range(hpas)]
    for name in names:
        deploy(cluster, name, 1, BUSY)
    until("the pods", lambda: len(kubelet.pods(BUSY)) == hpas)

    page = "".join(f'jobs{{namespace="{BUSY}",pod="{pod.name}"}} 7\n' for pod in kubelet.pods(BUSY))
    start_prometheus(cluster, lambda: page)
    until("the series", lambda: query_prometheus("count(jobs)"))
    config = {"rules": [rule('jobs{pod!=""}', SUM, "jobs", namespace="namespace", pod="pod")]}
    PrometheusAdapter(cluster, config, relist_interval="1m", limits=()).install()

    jobs = {"metric": {"name": "jobs"}, "target": {"type": "AverageValue", "averageValue": "7"}}
    behavior = {"scaleDown": {"selectPolicy": "Disabled"}}
    for name in names:
        autoscale(cluster, name, {"type": "Pods", "pods": jobs}, BUSY)
        path = f"/apis/autoscaling/v2/namespaces/{BUSY}/horizontalpodautoscalers/{name}"
        cluster.api("PATCH", path, {"metadata": {"annotations": FAST | MANAGED}, "spec": {"behavior": behavior}})

    serve_metrics(cluster, "metrics.k8s.io", "v1beta1", usage)
    cpu = {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}}
    deploy(cluster, "shop", 1, OTHER)
    autoscale(cluster, "shop", {"type": "Resource", "resource": cpu}, OTHER)


def reads(cluster: Cluster, namespace: str, by_flyball: bool, since: float) -> dict[str, list[float]]:
    """The times of the requests for each metric of a namespace."""
    times = defaultdict(list)

    for line in Path(cluster.state["audit_log"]).read_text().splitlines()[:-1]:
        if not re.search(rf"metrics\.k8s\.io/\w+/namespaces/{namespace}/", line):
            continue

        request = json.loads(line)
        at = datetime.fromisoformat(request["requestReceivedTimestamp"]).timestamp()
        if at >= since and (request["user"]["username"] == FLYBALL) == by_flyball:
            times[request["requestURI"]].append(at)
    return times


def measure(cluster: Cluster, name: str, hpas: int, seconds: int) -> None:
    since = time.time()
    time.sleep(seconds)

    (syncs,) = reads(cluster, OTHER, False, since).values()
    gaps = [later - earlier for earlier, later in itertools.pairwise(syncs)]
    result = f"{name}: the other team every {statistics.mean(gaps):.1f} s (longest {max(gaps):.1f} of {len(gaps)})"

    if own := sum(map(len, reads(cluster, BUSY, True, since).values())):
        result += f"; Flyball reads {own / seconds:.2f} metrics a second, each every {hpas * seconds / own:.0f} s"
    print(result)


@case(Setup(prepare_release, neighbours=[PROMETHEUS_ADAPTER], sharing="never"), "named", percent=[60, 120])
def seconds_between_syncs(release: Release, percent: int, *, seconds: int = 240) -> None:
    """Kubernetes alone needs this `percent` of the adapter's limit. Each measurement includes Flyball's start."""
    cluster = release.cluster
    hpas = ADAPTER_PER_SECOND * GLOBAL_SECONDS * percent // 100
    create_teams(cluster, hpas)

    cluster.start_built_in(f"{GLOBAL_SECONDS}s")
    time.sleep(3 * GLOBAL_SECONDS)
    measure(cluster, f"{percent}%, Kubernetes alone", hpas, seconds // 2)

    cluster.write_own_values(replicaCount=1, extraArgs=LONG_LEASE)
    for name, goal in (("shadow", COMPARE), ("assist", MANAGE)):
        cluster.shell(install_command(goal))
        measure(cluster, f"{percent}%, {name}", hpas, seconds)
