"""Short periods hold with an adapter that has no limit, even if its sources are slow or their response times vary."""

import random
import time
from collections.abc import Callable

from suite.case import Setup, case
from suite.chart import Release, prepare_release
from suite.cluster import Cluster
from suite.manual import AS_TWINS, MANAGE
from suite.metrics import Queues, hosted_seconds
from suite.objects import FAST, FLYBALL, MANAGED, NATIVE, TWIN, TWINS, Object
from suite.timing import until
from suite.workloads.apps import APPS, App
from suite.workloads.plain import Workload
from suite.workloads.shared_adapter import SCALE_DOWN_DISABLED, add_managed_team, add_plain_team, install, team_of

QUICK_HPAS = 150


class MixedQueues(Queues):
    """A queue whose name begins with `hosted` takes the given time. The others respond at once."""

    def __init__(self, cluster: Cluster, seconds: Callable[[], float]) -> None:
        self.seconds = seconds
        super().__init__(cluster)

    def answer(self, path: str, user: str) -> Object:
        name = path.split("?")[0].rsplit("/", 1)[-1]
        if name.startswith("hosted"):
            time.sleep(self.seconds())
        elif name.endswith("0"):
            # As in a real cluster, some statuses change with each sync.
            self[name] = 41 - self[name]
        return super().answer(path, user)


@case(Setup(prepare_release, cpu="much"), "long")
def twins_keep_their_period_among_many_quick_hpas(release: Release) -> None:
    """If all HPAs were as slow as the twins, the five workers of the built-in controller would be overloaded."""
    cluster = release.cluster
    queues = MixedQueues(cluster, lambda: random.uniform(0.7, 0.9))
    cluster.create_namespace("others")
    add_plain_team(cluster, queues, "local", QUICK_HPAS, "others")
    cluster.start_built_in("15s")

    install(cluster, AS_TWINS)
    until("the kind of twins", lambda: cluster.api("GET", TWINS))
    for name in (f"hosted-{number}" for number in range(6)):
        queues[name] = 20
        cluster.api("POST", TWINS, Workload(cluster, name).manifest() | {"apiVersion": TWIN})

    until("Flyball's reads", lambda: queues.gaps("hosted-3"), 240)
    time.sleep(60)
    queues.forget_reads()
    until("six gaps", lambda: len(queues.gaps("hosted-3")) >= 6, 300)

    gaps = sorted(queues.gaps("hosted-3"))
    built_in = queues.gaps("local-7", by_flyball=False)
    assert gaps[len(gaps) // 2] < 8, f"the twin is read after {gaps} s, and a default HPA after {built_in} s"


@case(Setup(prepare_release), "long")
def short_periods_survive_varying_response_times(release: Release) -> None:
    cluster = release.cluster
    queues = MixedQueues(cluster, hosted_seconds)
    add_plain_team(cluster, queues, "local", 1)
    add_managed_team(cluster, queues, "hosted", 5)
    cluster.start_built_in("15s")

    install(cluster, MANAGE)
    until("Flyball's reads", lambda: queues.gaps("hosted-2"), 240)
    time.sleep(150)
    queues.forget_reads()
    time.sleep(180)

    reads = sum(user == FLYBALL for _, user in queues.reads)
    print(f"{reads} of 300 reads in three minutes")
    assert reads >= 200, f"hosted-2 is read after {queues.gaps('hosted-2')} s"


@case(APPS, "long")
def long_syncs_are_not_late_syncs(app: App) -> None:
    """The built-in controller reads the three triggers of an HPA one after the other, and has free workers."""
    triggers = 3

    def hosted() -> int:
        """Two pods are right for each of these values. As in a real cluster, the status changes with most syncs."""
        time.sleep(hosted_seconds())
        return random.randint(12, 20)

    def trigger(one: App, number: int) -> Object:
        metric = one.external()
        metric["external"]["metric"] = {"name": f"queue-{number}", "selector": {"matchLabels": {"app": one.name}}}
        return metric

    team = team_of(app, 4)
    for one in team:
        one.deploy(2).metric = hosted
        metrics = [trigger(one, number) for number in range(triggers)]
        one.autoscale(NATIVE, {"annotations": FAST | MANAGED}, metrics=metrics, behavior=SCALE_DOWN_DISABLED)

    reads = []
    with app.flyball("managed"):
        for _ in range(8):
            before = sum(one.flyball_reads for one in team)
            time.sleep(60)
            reads.append(sum(one.flyball_reads for one in team) - before)

    wanted = 20 * len(team) * triggers
    print(f"Flyball's reads in each minute: {reads} of {wanted}")
    assert min(reads[3:]) >= wanted / 2
