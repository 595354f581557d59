"""Three releases of the chart run for a long time: twins with all features, assist mode with managed scale-down, and
a shadow. The load moves, and pods and autoscalers come and go. Each keeps its leader for two thirds of the time; then
the leaders change three times. It fails if memory, tasks, connections or writes keep growing, or if a replica count
is wrong."""

import itertools
import re
import statistics
import time
from collections import defaultdict
from pathlib import Path

from suite.case import Setup, case
from suite.chart import LEASE_SECONDS, LONG_LEASE, Container, Release
from suite.cluster import Cluster
from suite.objects import HPAS, PREFIX, TWINS
from suite.workloads.fleet import Fleet

PERIOD = "--horizontal-pod-autoscaler-sync-period=10s"
RELEASES = {
    "twin": "podMetrics.enabled=true,podMetrics.hostNetwork=true,history.enabled=true,idlePodsFirst.enabled=true,"
    f"extraArgs={{{PERIOD},--explain-events,--record=records}}",
    "assist": f"crds.install=false,assist.manageScaleDown=true,extraArgs={{{PERIOD}}}",
    "shadow": "crds.install=false",
}
OPTIONS = {
    f"{PREFIX}fallback-replicas": "6",
    f"{PREFIX}schedule": "2 from 0 * * * * to 30 * * * * in Europe/Berlin",
}
SAFER_RULES = {f"{PREFIX}safer-rules": "count-owned-pods-only,no-growth-below-target"}
IDLE_PODS_FIRST = {f"{PREFIX}scale-down-order": "least-loaded"}
NO_AUDIT_LOG = "--audit-log-path="
SAMPLES = 90
"""With the default length, one a minute."""
NOISE = {"memory, MiB": 2, "tasks": 20, "connections": 10, "writes a minute": 20}
"""What a value may grow by, in addition to a tenth."""
LEADERS_CHANGE = (60, 70, 80)
WARM_UP = 12
"""Samples until windows and caches are full."""

Series = dict[tuple[str, str], list[float]]


def chart_values(mode: str, minutes: float) -> str:
    """In a shorter run, a shadow syncs more often. Otherwise its buffer would fill until the end, like a leak."""
    values = f"mode={mode},{RELEASES[mode]}"
    if mode != "shadow":
        return values

    seconds = max(1, int(minutes / 9))
    return f"{values},extraArgs={{--horizontal-pod-autoscaler-sync-period={seconds}s}}"


def populate(fleet: Fleet) -> None:
    for number in range(6):
        fleet.add(f"queue-{number}", "queue", TWINS, OPTIONS | SAFER_RULES)
        fleet.add(f"cpu-{number}", "cpu", TWINS, IDLE_PODS_FIRST)

    for number in range(4):
        fleet.add(f"source-{number}", "source", TWINS)
        fleet.add(f"service-{number}", "service", TWINS)
        fleet.add(f"assisted-{number}", "queue", HPAS)
        fleet.add_managed(f"managed-queue-{number}", "queue", OPTIONS)
        fleet.add_managed(f"managed-cpu-{number}", "cpu", IDLE_PODS_FIRST)


def check_managed(fleet: Fleet) -> None:
    """Fails unless Flyball has decided for each managed HPA, and has scaled some of them down."""
    managed = [member for member in fleet.members.values() if member.is_managed]
    events = fleet.cluster.api("GET", "/api/v1/namespaces/default/events?fieldSelector=reason=ScaleDownManaged")
    decided = {event["involvedObject"]["name"] for event in events["items"]}
    assert decided >= {member.name for member in managed}, f"Flyball manages only {decided}"

    scale_downs = sum(member.scale_downs for member in managed)
    print(f"{scale_downs} managed scale-downs")
    assert scale_downs, "no managed HPA has scaled down"


def measure(replica: Container) -> dict[str, float]:
    """The writes are those since its start."""
    assert replica.process.poll() is None, f"the process of {replica.name} has ended"
    process = Path(f"/proc/{replica.process.pid}")
    sockets = sum("socket" in str(file.resolve()) for file in (process / "fd").iterdir())
    # Pages of the program file come and go with the memory of the machine.
    memory = int(re.findall(r"RssAnon:\s+(\d+)", (process / "status").read_text())[0]) / 1024
    writes = replica.total(r'rest_client_requests_total\{.*method="(?!GET)')
    return dict(zip(NOISE, (memory, replica.total("flyball_tasks"), sockets, writes), strict=True))


def growth(values: list[float], noise: float, has_leaders: bool) -> str:
    """How a value has grown, in words; empty if it has not. Growth that ends is no leak: the buffer of recent decisions
    takes 4 MiB, and a shadow fills it in about half of the run."""
    steady = values[WARM_UP : LEADERS_CHANGE[0] if has_leaders else SAMPLES]
    third = len(steady) // 3
    parts = [statistics.median(steady[start : start + third]) for start in (0, third, 2 * third)]
    if all(later > 1.05 * earlier + noise / 2 for earlier, later in itertools.pairwise(parts)):
        return "keeps growing"

    is_higher = statistics.median(values[LEADERS_CHANGE[-1] :]) > 1.25 * max(parts) + noise
    return "is higher after the changes of leader" if is_higher else ""


def change_leader(release: Release, is_crash: bool) -> None:
    leader = release.leader()
    release.replicas.remove(leader)
    (leader.process.kill if is_crash else leader.process.terminate)()
    leader.process.wait()

    if is_crash:
        # The others wait as long as the Lease says, which would be minutes.
        leases = f"/apis/coordination.k8s.io/v1/namespaces/{release.namespace}/leases"
        [lease] = release.cluster.api("GET", leases)["items"]
        usual = {"spec": {"leaseDurationSeconds": LEASE_SECONDS}}
        release.cluster.api("PATCH", f"{leases}/{lease['metadata']['name']}", usual)

    release.add_replica(*LONG_LEASE)


@case(Setup(release="1.37", server_flags=[NO_AUDIT_LOG]), "named")
def nothing_leaks(cluster: Cluster, *, minutes: float = 90.0) -> None:
    fleet = Fleet(cluster, load_seconds=120)
    series = defaultdict[tuple[str, str], list[float]](list)
    cluster.start_built_in("10s")
    releases = {mode: Release(cluster, f"flyball-{mode}") for mode in RELEASES}
    for mode, release in releases.items():
        release.install(chart_values(mode, minutes)).roll_out(*LONG_LEASE)

    populate(fleet)
    fleet.move()
    began = time.time()
    writes = dict[str, tuple[float, float]]()
    for sample in range(SAMPLES):
        if sample in LEADERS_CHANGE:
            for mode in ("twin", "assist"):
                change_leader(releases[mode], is_crash=sample != LEADERS_CHANGE[1])
        collection = (TWINS, HPAS)[sample % 2]
        if sample % 4 == 3:
            fleet.add_managed(f"brief-{sample}", "cpu", IDLE_PODS_FIRST)
        else:
            fleet.add(f"brief-{sample}", "queue", collection)
        end = began + 60 * minutes * (sample + 1) / SAMPLES
        while (left := end - time.time()) > 0:
            fleet.replace_a_pod()
            time.sleep(min(left, 5))
        fleet.remove(f"brief-{sample}", collection)
        fleet.check()
        for mode, release in releases.items():
            leader = release.leader()
            values = measure(leader)
            now = time.time()
            earlier, since = writes.get(leader.name, (0, now - 60 * minutes / SAMPLES))
            writes[leader.name] = (values["writes a minute"], now)
            values["writes a minute"] = (values["writes a minute"] - earlier) * 60 / (now - since)
            for name, value in values.items():
                series[mode, name].append(value)
            if sample % 10 == 9:
                print(
                    f"{(now - began) / 60:.0f} min, {mode}: { ({k: round(v, 1) for k, v in values.items()}) }",
                    flush=True,
                )

    fleet.settle()
    check_managed(fleet)
    report(series, fleet.scalings)
    refusals = [line for release in releases.values() for line in release.refusals()]
    assert not refusals, refusals[:3]


def report(series: Series, scalings: int) -> None:
    """Prints the median of each sixth of the time, and fails if a value has grown."""
    print(f"{scalings} scaling actions, none of them wrong")
    verdicts = {key: growth(values, NOISE[key[1]], key[0] != "shadow") for key, values in series.items()}
    for (mode, name), values in series.items():
        medians = [statistics.median(values[start : start + SAMPLES // 6]) for start in range(0, SAMPLES, SAMPLES // 6)]
        print(f"{mode:7}{name:16}{''.join(f'{median:8.1f}' for median in medians)}  {verdicts[mode, name]}")
    assert not any(verdicts.values()), "a value has grown"
