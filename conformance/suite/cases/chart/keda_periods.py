"""The sync period of a ScaledObject ends when it is removed, although KEDA leaves its copy on the HPA."""

import json
import time
from pathlib import Path

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.manual import MANAGE, REPLACE, install_command
from suite.neighbours.keda import KEDA
from suite.neighbours.redis import REDIS, fill
from suite.objects import FAST, FLYBALL, MANAGED, SYNC_PERIOD
from suite.timing import until
from suite.workloads.scaled import ScaledWorkload

INSTALLS = Setup(prepare_release, neighbours=[KEDA, REDIS], sharing="never")
TEAM = {"team": "mail"}
"""KEDA only removes annotations from the HPA if the ScaledObject has none."""
ON_HPA = "not on its ScaledObject"


def install(release: Release, goal: str) -> None:
    release.cluster.write_own_values(
        replicaCount=1, featureGates="HPAConfigurableSyncPeriod=true", extraArgs=LONG_LEASE
    )
    release.cluster.shell(install_command(goal))


def explain(workload: ScaledWorkload) -> str:
    return " ".join(workload.cluster.run("flyball", "explain", f"keda-hpa-{workload.name}", code=None).split())


@case(INSTALLS, "long")
def a_removed_period_ends_and_one_on_the_hpa_applies(release: Release) -> None:
    cluster = release.cluster
    install(release, REPLACE)
    batch = ScaledWorkload(cluster, "batch", TEAM | {SYNC_PERIOD: "3600"})
    until("the first sync", lambda: "sync period 1 h" in explain(batch) and "ScalingActive" in str(batch.hpa()))

    cluster.shell(f"kubectl annotate scaledobject batch {SYNC_PERIOD}-; kubectl label hpa keda-hpa-batch team=mail")
    for size in (4, 6):
        fill("batch", 10 * size)
        batch.await_size(size)
    assert SYNC_PERIOD in batch.hpa()["metadata"]["annotations"]

    cluster.shell("flyball bundle keda-hpa-batch > bundle.yaml")
    for answer in (explain(batch), cluster.shell("flyball explain -f bundle.yaml")):
        assert "1 h" not in answer and "no effect" not in answer, answer
    assert "1 / 15 s" in cluster.shell("flyball capacity")
    assert "KEDA's copy" in explain(batch), explain(batch)

    # With the value of the copy, only server-side apply leaves a trace.
    metadata = {"name": "keda-hpa-batch", "annotations": {SYNC_PERIOD: "3600"}}
    hpa = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": metadata}
    cluster.tool("kubectl", "apply", "--server-side", "-f=-", text=json.dumps(hpa))
    until("the event", lambda: "3600 s; that period is set on the HPA" in cluster.shell("kubectl get events"))

    cluster.shell(f"kubectl annotate hpa keda-hpa-batch --overwrite {SYNC_PERIOD}=3")
    until("the event", lambda: "3 s; that period is set on the HPA" in cluster.shell("kubectl get events"))
    assert ON_HPA in explain(batch) and "no effect" not in explain(batch), explain(batch)


@case(INSTALLS, "long")
def a_removed_period_ends_alongside_the_built_in_controller(release: Release) -> None:
    cluster = release.cluster
    cluster.start_built_in("15s")
    install(release, MANAGE)
    behavior = {"behavior": {"scaleDown": {"selectPolicy": "Disabled"}}}
    ScaledWorkload(cluster, "mail", MANAGED | FAST, advanced={"horizontalPodAutoscalerConfig": behavior})

    def reads() -> int:
        lines = Path(cluster.state["audit_log"]).read_text().splitlines()
        return sum(FLYBALL in line and "s0-redis-mail" in line for line in lines)

    def reads_in_a_global_period() -> int:
        before = reads()
        time.sleep(15)
        return reads() - before

    until("the short period", lambda: reads_in_a_global_period() >= 4)
    cluster.shell(f"kubectl annotate scaledobject mail {SYNC_PERIOD}-")
    until("the global period", lambda: reads_in_a_global_period() == 1)
