"""Periods that are lost to a busy adapter fire an alert in the real Prometheus, unless Flyball is only a shadow.

The adapter answers 2.5 requests a second, and Kubernetes alone needs 1.4. So Flyball is right to hold its reads back."""

import time

from suite.case import Setup, case
from suite.chart import Release, prepare_release
from suite.manual import AS_TWINS, COMPARE, MANAGE, REPLACE
from suite.metrics import BusyQueues
from suite.neighbours.prometheus import PROMETHEUS, alerts, monitor_flyball
from suite.objects import FAST, TWIN, TWINS
from suite.timing import until
from suite.workloads.plain import Workload
from suite.workloads.shared_adapter import add_managed_team, add_plain_team, autoscale, install

HPAS = 21
GOALS = {"assist": MANAGE, "twin": AS_TWINS, "replace": REPLACE, "shadow": COMPARE}
PREFIX = "horizontal_pod_autoscaler_controller_"
ALERT_MINUTES = 10


def overload(release: Release, mode: str) -> None:
    cluster = release.cluster
    queues = BusyQueues(cluster, per_second=2.5)
    names = [f"worker-{number}" for number in range(HPAS)]

    if mode == "assist":
        add_managed_team(cluster, queues, "worker", HPAS)
    if mode == "shadow":
        queues.serve_for_pods(cluster)
        add_plain_team(cluster, queues, "worker", HPAS)
    if mode != "replace":
        cluster.start_built_in("15s")
    install(cluster, GOALS[mode])

    if mode == "twin":
        until("the kind of twins", lambda: cluster.api("GET", TWINS))
        for name in names:
            queues[name] = 20
            cluster.api("POST", TWINS, Workload(cluster, name).manifest() | {"apiVersion": TWIN})
    if mode == "replace":
        for name in names:
            autoscale(cluster, queues, name, "default", FAST)

    monitor_flyball(cluster, [f"{release.controllers()[0].address}:8357"])


@case(Setup(prepare_release, sharing="never"), "long", neighbours=[PROMETHEUS], mode=["assist", "twin", "replace"])
def an_alert_fires(release: Release, mode: str) -> None:
    overload(release, mode)

    until("the alert", lambda: "FlyballHoldsBack" in alerts("firing"), 60 * (ALERT_MINUTES + 5))

    print(f"{mode}: firing {alerts('firing')}, pending {alerts('pending')}")
    assert "FlyballLate" in alerts("pending")


@case(Setup(prepare_release), "long", neighbours=[PROMETHEUS])
def a_shadow_that_yields_fires_none(release: Release) -> None:
    overload(release, "shadow")

    time.sleep(60 * (ALERT_MINUTES + 1))

    print(f"shadow: firing {alerts('firing')}, pending {alerts('pending')}")
    assert release.controllers()[0].total(f"{PREFIX}late_syncs_total") > 0, "it has not yielded"
    assert not alerts("firing") | alerts("pending")
