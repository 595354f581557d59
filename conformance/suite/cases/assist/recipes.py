"""The two recipes for a plain HPA in docs/assist.md, each after the goal "Compare only"."""

import json
from dataclasses import dataclass

from suite.case import Setup, Subjects, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.kubelet import Kubelet
from suite.manual import COMPARE, MANAGE, WAKE, install_command, react_sooner
from suite.metrics import Queues
from suite.timing import until
from suite.workloads.plain import Workload


@dataclass
class Reader:
    """The cluster of a user who follows the manual."""

    cluster: Cluster
    queues: Queues

    def autoscale(self, name: str) -> Workload:
        """A workload at its target, whose HPA has no annotation."""
        self.queues[name] = 20
        workload = Workload(self.cluster, name)
        workload.create(workload.manifest() | {"metadata": {"name": name}})
        return workload

    def await_early_scale_up(self, workload: Workload) -> None:
        self.queues[workload.name] = 40
        workload.await_event("Assisted", "From 2 to 4")
        workload.await_size(4)

    def explain(self, name: str) -> str:
        return self.cluster.run("flyball", "explain", name, code=None)


def prepare(cluster: Cluster) -> Subjects[Reader]:
    release = Release(cluster)
    Kubelet(cluster).run(release.run_pod, release.namespace)
    cluster.shell(install_command(COMPARE))

    reader = Reader(cluster, Queues(cluster))
    yield lambda: reader


def sync_once(cluster: Cluster, *workloads: Workload) -> None:
    """The built-in controller stops after that, so it can't be the first to see a new load by chance."""
    built_in = cluster.start_built_in("1s")
    until("the first syncs", lambda: all("ValidMetricFound" in json.dumps(one.hpa()) for one in workloads))
    built_in.kill()


@case(Setup(prepare), "ci")
def before_1_37(reader: Reader) -> None:
    """`mail` follows the recipe. `partial` only gets a sync period, and then the patch that `explain` prints."""
    cluster = reader.cluster
    mail = reader.autoscale("mail")
    partial = reader.autoscale("partial")
    sync_once(cluster, mail, partial)

    cluster.shell(react_sooner(MANAGE))
    reader.await_early_scale_up(mail)

    cluster.shell("kubectl annotate hpa partial autoscaling.flyball.dev/sync-period-seconds=3")
    missing = "the annotation autoscaling.flyball.dev/manage-scale-down=true, and behavior.scaleDown.selectPolicy"
    partial.await_event("AssistLimited", f"so set {missing}")

    explanation = reader.explain("partial")
    words = " ".join(explanation.split())
    assert f"has no effect. Before Kubernetes 1.37, it needs {missing}" in words, explanation
    assert "manageScaleDown" not in words and "can double" not in words, explanation

    [patch] = [line for line in explanation.splitlines() if "patch hpa/partial" in line]
    cluster.shell(patch)
    reader.await_early_scale_up(partial)
    assert "no effect" not in reader.explain("partial")

    reader.queues.await_period("mail")


@case(Setup(prepare, release="1.37"), "long")
def from_1_37_on(reader: Reader) -> None:
    """With a period of an hour, only a wake can cause the scale-up."""
    mail = reader.autoscale("mail")
    reader.cluster.start_built_in("1h")
    until("the first sync", lambda: "ValidMetricFound" in json.dumps(mail.hpa()))

    reader.cluster.shell(react_sooner(WAKE))
    reader.await_early_scale_up(mail)
    reader.queues.await_period("mail")
