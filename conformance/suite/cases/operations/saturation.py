"""Flyball on an API server whose seats for workloads are all taken, as the chart's ServiceAccount. With the chart's
FlowSchema it keeps its Lease, and it waits as long as each 429 asks it to. Without the FlowSchema it loses the Lease."""

import contextlib
import itertools
import json
import threading
import time
from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release
from suite.cluster import Cluster
from suite.metrics import Queues
from suite.objects import EXTERNAL, Object
from suite.timing import until
from suite.workloads.plain import Workload

SECONDS = 45
QUEUE_SECONDS = 14.9
"""How long the server lets a request wait for a seat: a quarter of its timeout of a minute."""
ENOUGH_WORKERS = "--concurrent-horizontal-pod-autoscaler-syncs=100"
"""With fewer, Flyball cancels queued requests to give other syncs a worker, before the server refuses them."""
RENEWALS = 10
CLIENTS = 40
"""More than the server has seats for workloads."""
FEW_SEATS = ["--max-requests-inflight=20", "--max-mutating-requests-inflight=10"]


@contextlib.contextmanager
def saturated(cluster: Cluster, queues: Queues) -> Iterator[None]:
    """Another ServiceAccount reads a metric whose adapter takes very long. Each such request keeps its seat."""
    queues["stuck"] = 0
    queues.slow["stuck"] = SECONDS + 10
    token = cluster.token("default", "default")
    over = threading.Event()

    def read() -> None:
        while not over.is_set():
            with contextlib.suppress(OSError):
                path = f"/apis/{EXTERNAL}/v1beta1/namespaces/default/stuck"
                cluster.api("GET", path, token=token)

    for _ in range(CLIENTS):
        threading.Thread(target=read, daemon=True).start()
    yield
    over.set()


def requests_of(cluster: Cluster, user: str, since: float) -> list[Object]:
    """From the server's audit log, with the times `begin` and `end` in seconds."""

    def seconds(text: str) -> float:
        return datetime.fromisoformat(text).timestamp()

    lines = Path(cluster.state["audit_log"]).read_text().splitlines()[:-1]
    own = [one for one in map(json.loads, lines) if one["user"].get("username") == user and one["verb"] != "watch"]
    own = [
        one | {"begin": seconds(one["requestReceivedTimestamp"]), "end": seconds(one["stageTimestamp"])} for one in own
    ]
    return sorted((one for one in own if one["begin"] > since), key=lambda one: one["begin"])


def was_refused(request: Object) -> bool:
    """The server also logs a 429 if Flyball cancels a queued request."""
    return bool(request["responseStatus"]["code"] == 429 and request["end"] - request["begin"] > QUEUE_SECONDS)


def pauses_after_refusals(requests: list[Object]) -> list[float]:
    """They count from the earliest time of the refusal, because a busy server logs the end of a request late."""
    by_path = defaultdict(list)
    for one in requests:
        # Only one sync at a time uses the paths with the name of an autoscaler.
        if "/web-" in one["requestURI"]:
            by_path[one["verb"], one["requestURI"]].append(one)

    pairs = [pair for same in by_path.values() for pair in itertools.pairwise(same)]
    return [later["begin"] - earlier["begin"] - QUEUE_SECONDS for earlier, later in pairs if was_refused(earlier)]


def lease_codes(requests: list[Object]) -> list[int]:
    return [one["responseStatus"]["code"] for one in requests if "/leases/" in one["requestURI"]]


def renewals(requests: list[Object]) -> int:
    return lease_codes([one for one in requests if one["verb"] == "update"]).count(200)


@case(Setup(release="1.37", server_flags=FEW_SEATS, cpu="all"), "long")
def keeps_its_lease_and_backs_off(cluster: Cluster) -> None:
    queues = Queues(cluster)
    release = Release(cluster)
    cluster.tool("kubectl", "create", "clusterrole", "reader", "--verb=list", f"--resource=*.{EXTERNAL}")
    binding = ("clusterrolebinding", "reader", "--clusterrole=reader", "--serviceaccount=default:default")
    cluster.tool("kubectl", "create", *binding)

    workloads = [Workload(cluster, f"web-{number}") for number in range(30)]
    for workload in workloads:
        queues[workload.name] = 20
        workload.create(workload.manifest())

    release.install("mode=replace,replicaCount=1").roll_out(ENOUGH_WORKERS, *LONG_LEASE)
    leader = release.replicas[0].process
    queues.await_reads(workloads[-1].name, 2)
    with saturated(cluster, queues):
        began = time.time() + 5
        time.sleep(SECONDS)
        until("renewals of the Lease", lambda: renewals(requests_of(cluster, release.user, began)) >= RENEWALS)
        until("a repeated request", lambda: pauses_after_refusals(requests_of(cluster, release.user, began)))
        requests = requests_of(cluster, release.user, began)
        lasted = time.time() - began
    assert leader.poll() is None, "it has lost its Lease"
    assert 429 not in lease_codes(requests), "a request for the Lease got no seat"

    pauses = pauses_after_refusals(requests)
    others = len(requests) - len(lease_codes(requests))
    print(f"the Lease was renewed {renewals(requests)} times; {others / lasted:.1f} other requests a second")
    print(f"{len(pauses)} requests were repeated after a 429, at the earliest after {min(pauses):.1f} s")
    # Without the flood, each of the autoscalers sends two requests every three seconds.
    assert others / lasted < len(workloads) / 3
    assert min(pauses) > 1, "the server asks for a pause of at least a second"

    queues["web-0"] = 40
    workloads[0].await_size(4)

    # The next leader has the chart's own renew deadline.
    release.roll_out()
    leader = release.replicas[0].process
    queues.await_reads("web-0", 2)
    cluster.tool("kubectl", "delete", "flowschema", "flyball-lease")
    with saturated(cluster, queues):
        until("the loss of the Lease without the FlowSchema", lambda: leader.poll() is not None)
