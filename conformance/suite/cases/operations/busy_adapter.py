"""Flyball leaves a busy adapter to the reads that Kubernetes alone would make, and says so."""

import json
import re

from suite.case import Setup, case
from suite.chart import Release, prepare_release
from suite.cluster import Cluster
from suite.manual import COMPARE, MANAGE, REPLACE
from suite.metrics import BusyQueues, Queues
from suite.neighbours.last_release import LAST_RELEASE
from suite.objects import FAST
from suite.timing import until
from suite.workloads.shared_adapter import add_managed_team, autoscale, install

SEEN = r"responses of the adapter for external metrics take [\d.]+ s, and took [\d.]+ s at best"


def alongside_the_built_in_controller(cluster: Cluster, goal: str) -> Queues:
    """The adapter answers 2.5 requests a second. That is enough to read all 21 HPAs every 15 seconds, but only once."""
    queues = BusyQueues(cluster, per_second=2.5)
    if goal == COMPARE:
        queues.serve_for_pods(cluster)
    autoscale(cluster, queues, "shop", "default", {})

    cluster.create_namespace("eager")
    add_managed_team(cluster, queues, "worker", 20, "eager")

    cluster.start_built_in("15s")
    queues.await_period("shop", 15, by_flyball=False)

    install(cluster, goal)
    until("Flyball's reads", lambda: sum(len(queues.gaps(name)) for name in queues) >= 20, 240)

    queues.forget_reads()
    until("two gaps", lambda: len(queues.gaps("shop", by_flyball=False)) >= 2, 300)

    gaps = queues.gaps("shop", by_flyball=False)
    assert min(gaps) < 27, f"the built-in controller reads shop after {gaps} s"
    return queues


def words(text: str) -> str:
    return " ".join(text.split())


@case(Setup(prepare_release, neighbours=[LAST_RELEASE]), "long")
def assist_mode_lets_the_built_in_controller_keep_its_period(release: Release) -> None:
    cluster = release.cluster
    queues = alongside_the_built_in_controller(cluster, MANAGE)

    late = "/api/v1/namespaces/eager/events?fieldSelector=reason=SyncsLate,involvedObject.name=worker-0"
    until("the event", lambda: cluster.api("GET", late)["items"], 240)
    for program in ("flyball", cluster.programs["released-flyball"]):
        for command in (("explain", "worker-0"), ("doctor",)):
            answer = words(cluster.run(program, *command, "--namespace=eager", code=None))
            assert re.search(SEEN, answer) and "--yield-to-adapters=false" in answer, answer
            assert "requestsPerSecond" not in answer, answer

    assert "can't know how many requests" in words(cluster.run("flyball", "capacity", "-A"))

    # A scale-down that is due doesn't yield.
    queues["worker-1"] = 10
    worker = "/apis/autoscaling/v2/namespaces/eager/horizontalpodautoscalers/worker-1"
    behavior = {"scaleDown": {"stabilizationWindowSeconds": 30}}
    cluster.api("PATCH", worker, {"spec": {"minReplicas": 1, "behavior": behavior}})
    scale = "/apis/apps/v1/namespaces/eager/deployments/worker-1/scale"
    until("the scale-down", lambda: cluster.api("GET", scale)["spec"]["replicas"] == 1, 240)


@case(Setup(prepare_release), "long")
def a_shadow_skips_syncs_and_counts_them(release: Release) -> None:
    alongside_the_built_in_controller(release.cluster, COMPARE)

    page = release.controllers()[0].page
    until("a skipped sync", lambda: json.loads(page("/shadow"))["notCompared"], 240)

    report = release.cluster.run("flyball", "shadow", "report", "-", text=page("/shadow"))
    assert "not compared, to leave a metrics adapter" in words(report), report
    assert "none differs" in report, report


@case(Setup(prepare_release), "long")
def the_default_period_is_kept_alongside_many_namespaces(release: Release) -> None:
    """The adapter answers 6 requests a second. All 64 HPAs at 15 seconds would need 4.3."""
    cluster = release.cluster
    queues = BusyQueues(cluster, per_second=6)

    for number in range(16):
        autoscale(cluster, queues, f"shop-{number}", "default", {})

    for namespace in (f"preview-{number}" for number in range(24)):
        cluster.create_namespace(namespace)
        for name in (f"{namespace}-web", f"{namespace}-mail"):
            autoscale(cluster, queues, name, namespace, FAST)

    install(cluster, REPLACE)
    until("the end of the start", lambda: queues.gaps("shop-5"), 240)

    queues.forget_reads()
    until("two gaps", lambda: len(queues.gaps("shop-5")) >= 2, 300)

    gaps = queues.gaps("shop-5")
    assert min(gaps) < 28, f"shop-5: {gaps}; a preview: {queues.gaps('preview-0-web')[-2:]}"
