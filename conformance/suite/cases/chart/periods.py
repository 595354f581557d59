"""A short and a long sync period after each recipe of the manual. The reads of the metric show the real period."""

import json
from dataclasses import dataclass

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release
from suite.cluster import Cluster
from suite.kubelet import Kubelet
from suite.manual import MANAGE, install_command, react_sooner
from suite.metrics import Queues
from suite.timing import until
from suite.workloads.plain import Workload

GLOBAL_SECONDS = 15
REPLACE = install_command("Replace the built-in controller")
OWN_GATE = "HPAScaleToZero=false"


@dataclass
class Row:
    """An annotated HPA, and what becomes of its period."""

    name: str
    seconds: int
    fact: str
    event: tuple[str, str] | None = None
    """Its reason, and a part of its message."""
    is_kept: bool = True


@dataclass
class Recipe:
    commands: str
    rows: list[Row]
    has_built_in: bool = True


def ignored(name: str, seconds: int, reason: str, advice: str) -> Row:
    period = "1 min" if seconds == 60 else f"{seconds} s"
    return Row(name, seconds, f"15 s (assumed), not the {period} of its annotation", (reason, advice), is_kept=False)


APPLIED = [
    Row("mail", 3, "3 s", ("SyncPeriodApplied", "every 3 s")),
    Row("batch", 60, "1 min", ("SyncPeriodApplied", "every 60 s")),
]
RECIPES = {
    "assist": Recipe(
        react_sooner(MANAGE),
        [
            Row("mail", 3, "3 s while Flyball assists"),
            ignored("batch", 60, "AssistLimited", "a longer one needs a twin"),
            ignored("unmanaged", 3, "AssistLimited", "manage-scale-down=true"),
        ],
    ),
    "twin": Recipe(
        f"{install_command('Scale some HPAs as twins')}\nflyball adopt hpa/mail\nflyball adopt hpa/batch",
        [
            Row("mail", 3, "3 s"),
            Row("batch", 60, "1 min"),
            ignored("long", 60, "InvalidOption", "flyball adopt"),
            Row("short", 3, "15 s (assumed), or 3 s if Flyball assists", ("InvalidOption", "adopt"), is_kept=False),
        ],
    ),
    "replace": Recipe(REPLACE, APPLIED, has_built_in=False),
    "gate-off": Recipe(
        f"{REPLACE} --set replace.syncPeriods=false",
        [ignored(row.name, row.seconds, "SyncPeriodIgnored", "replace.syncPeriods=true") for row in APPLIED],
        has_built_in=False,
    ),
}


def annotated(cluster: Cluster, queues: Queues, row: Row) -> Workload:
    queues[row.name] = 20
    workload = Workload(cluster, row.name)
    annotations = {"autoscaling.flyball.dev/sync-period-seconds": str(row.seconds)}
    workload.create(workload.manifest() | {"metadata": {"name": row.name, "annotations": annotations}})

    until("the first sync", lambda: "ValidMetricFound" in json.dumps(workload.hpa()))
    return workload


def check(workload: Workload, queues: Queues, row: Row, has_built_in: bool) -> None:
    seconds = row.seconds if row.is_kept else GLOBAL_SECONDS
    queues.await_period(row.name, seconds, by_flyball=row.is_kept or not has_built_in)
    if row.event:
        workload.await_event(*row.event)

    run = workload.cluster.run
    [report] = json.loads(run("flyball", "explain", row.name, "-o=json"))
    [settings] = [fact["text"] for fact in report["facts"] if fact["about"] == "Settings"]
    assert settings.split("; ")[0] == f"sync period {row.fact}", report

    simulated = " ".join(run("flyball", "simulate", f"hpa/{row.name}", "--load=x1", "--details").split())
    assert f"a sync every {seconds} s" in simulated, simulated


@case(Setup(sharing="never"), "long", mode=list(RECIPES))
def a_period_is_kept_or_reported(cluster: Cluster, mode: str) -> None:
    recipe = RECIPES[mode]
    release = Release(cluster)
    Kubelet(cluster).run(release.run_pod, release.namespace)
    queues = Queues(cluster)

    built_in = cluster.start_built_in(f"{GLOBAL_SECONDS}s")
    cluster.write_own_values(featureGates=OWN_GATE, extraArgs=LONG_LEASE)
    cluster.shell(install_command("Compare only"))
    workloads = {row.name: annotated(cluster, queues, row) for row in recipe.rows}

    if not recipe.has_built_in:
        built_in.kill()
    cluster.shell(recipe.commands)
    assert OWN_GATE in json.dumps(release.deployment())

    queues.forget_reads()
    for row in recipe.rows:
        check(workloads[row.name], queues, row, recipe.has_built_in)

    # In assist mode, `mail` has `behavior`.
    linted = cluster.run("flyball", "lint", "--live", code=None)
    assert linted.count("double every 3 s") == (mode in ("twin", "replace")), linted

    # The warning's advice works, and `explain` sees that while the warning is still there.
    if mode == "gate-off":
        cluster.shell(f"{REPLACE} --set replace.syncPeriods=true")
        check(workloads["mail"], queues, APPLIED[0], has_built_in=False)
