"""Flyball gives a source's quota back to the reads that Kubernetes alone would make.

Flyball can't know the quota, so it may exceed it a few times."""

import threading
import time
from collections import Counter

from suite.case import Setup, case
from suite.chart import Release, prepare_release
from suite.cluster import Cluster
from suite.manual import COMPARE, MANAGE, REPLACE
from suite.metrics import Queues, failure
from suite.objects import BUILT_IN, FAST, Object
from suite.timing import until
from suite.workloads.apps import APPS, App
from suite.workloads.shared_adapter import add_managed_team, add_plain_team, autoscale, install, team_of

QUOTA = 100
GOALS = {"shadow": COMPARE, "assist": MANAGE, "replace": REPLACE}


def minute() -> int:
    return int(time.time() // 60)


class MeteredQueues(Queues):
    def __init__(self, cluster: Cluster) -> None:
        self.requests: Counter[int] = Counter()
        self.counting = threading.Lock()
        super().__init__(cluster)

    def answer(self, path: str, user: str) -> Object:
        with self.counting:
            self.requests[minute()] += 1
            if self.requests[minute()] > QUOTA:
                return failure(500, "the account has no requests left in this minute")
        return super().answer(path, user)

    def await_two_minutes_within_quota(self, first: int) -> bool:
        for last in range(first + 1, first + 7):
            time.sleep(max(0, 60 * (last + 1) - time.time()))
            if max(self.requests[last - 1], self.requests[last]) <= QUOTA:
                return True
        return False


@case(Setup(prepare_release, sharing="never"), "long", mode=list(GOALS))
def other_hpas_get_their_values_again(release: Release, mode: str) -> None:
    """The source answers 100 requests in each minute, and refuses the rest at once. Kubernetes alone needs 72."""
    cluster = release.cluster
    queues = MeteredQueues(cluster)
    if mode == "shadow":
        queues.serve_for_pods(cluster)
    add_plain_team(cluster, queues, "shop", 8)

    cluster.create_namespace("eager")
    if mode == "replace":
        for number in range(10):
            autoscale(cluster, queues, f"worker-{number}", "eager", FAST)
    else:
        add_managed_team(cluster, queues, "worker", 10, "eager")
        cluster.start_built_in("15s")

    install(cluster, GOALS[mode])
    until("Flyball's reads", lambda: queues.gaps("worker-4"), 240)

    first = minute() + 1
    is_kept = queues.await_two_minutes_within_quota(first)
    print(f"{mode}: requests in each minute: {[queues.requests[one] for one in range(first, minute())]}")
    assert is_kept


@case(APPS, "long")
def a_shadow_leaves_a_value_to_the_hpa_that_reads_last(app: App) -> None:
    """The source answers 23 requests in half a minute, and Kubernetes alone needs 12."""
    requests = [0]
    refused: list[float] = []
    syncs: list[float] = []

    def read() -> int | None:
        requests[-1] += 1
        return 10 if requests[-1] <= 23 else None

    def read_last() -> int | None:
        """The quota is renewed after every second sync of `app`."""
        app.next_read[BUILT_IN] = read_last
        syncs.append(time.time())
        if (value := read()) is None:
            refused.append(time.time())
        if len(syncs) % 2 == 0:
            requests.append(0)
        return value

    app.next_read[BUILT_IN] = read_last
    team = team_of(app, 6)
    for one in team:
        one.deploy(1).metric = read
        one.autoscale()
        time.sleep(1.5)

    time.sleep(20)
    assert not refused

    with app.flyball("shadow"):
        began = time.time()
        try:
            until("100 s without a refusal", lambda: time.time() - max([began, *refused]) > 100, 270)
        finally:
            print(f"requests in each half minute: {requests}; Kubernetes was refused {len(refused)} times")

    assert [one.flyball_reads for one in team] == [1] * len(team)
