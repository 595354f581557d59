"""Two teams in the mode `replace`. One has many HPAs with a period of 3 seconds, and the other one HPA with the default."""

from suite.chart import LONG_LEASE, Release
from suite.manual import REPLACE, install_command
from suite.metrics import Queues
from suite.timing import until
from suite.workloads.plain import Workload

SHOP = "shop"
WORKER = "worker-0"


def overload(release: Release, workers: int) -> Queues:
    """The request limit lets each worker sync every 10 seconds. Returns when they wait for it."""
    cluster = release.cluster
    queues = Queues(cluster)

    queues[SHOP] = 20
    shop = Workload(cluster, SHOP)
    shop.create(shop.manifest() | {"metadata": {"name": SHOP}})

    cluster.create_namespace("eager")
    for name in (f"worker-{number}" for number in range(workers)):
        queues[name] = 20
        worker = Workload(cluster, name, "eager")
        worker.create(worker.manifest())

    cluster.write_own_values(replicaCount=1, requestsPerSecond={"adapters": workers // 10}, extraArgs=LONG_LEASE)
    cluster.shell(install_command(REPLACE))

    until("late syncs", lambda: "rate limit" in cluster.shell("kubectl get events -n eager"), 300)
    queues.await_reads(SHOP)
    queues.forget_reads()
    return queues
