"""Queues in the namespace `default`, which the built-in controller and one Flyball in assist mode read."""

from suite.case import Setup, Subjects
from suite.chart import LONG_LEASE, Release, sync_period
from suite.cluster import Cluster
from suite.metrics import Queues


class Assist:
    def __init__(self, cluster: Cluster, built_in_period: str, way: str) -> None:
        self.cluster = cluster
        self.queues = Queues(cluster)
        cluster.start_built_in(built_in_period)

        values = f"mode=assist,assist.way={way},crds.install=false,{sync_period(built_in_period)}"
        self.release = Release(cluster).install(values)
        self.token = self.release.token()
        self.flyball = self.release.start("--namespaces=default", *LONG_LEASE)
        self.flyball.await_log("Assisting")


def prepare_waking(cluster: Cluster, built_in_period: str = "1h") -> Subjects[Assist]:
    assist = Assist(cluster, built_in_period, way="wake")
    yield lambda: assist


WAKING = Setup(prepare_waking, release="1.37", at_once=6, starts_last=True)
"""The built-in controller syncs only once an hour, so every scale-up is the result of a wake."""
