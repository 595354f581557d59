"""Three hours of one workload, with a rollout, a pod that waits for a node, a restart, and an overload at maxReplicas."""

import bisect
import dataclasses
import itertools
import json
import random
from collections.abc import Iterator

import history
import scraping
from decisions import Controller
from history import HPA, Pod
from measure import SPEC
from scraping import Sample

SECONDS = 3 * 3600
ROLLOUT = 1800
RESTART = 3600
WAIT = range(8400, 8640)
OLD_SET = "7d9f8b6c54"
NEW_SET = "5c6d7f8b9c"
CPU = "container_cpu_usage_seconds_total"

# How a timeline shows each fact, and the series that it must name if it doesn't.
FACTS = {
    "maximum": (r"Seen:.*at maxReplicas for", f"{HPA}spec_max_replicas"),
    "cpu": (r"Seen:.*CPU above its target", f"{HPA}status_target_metric"),
    "rollout": (r"\n21:(29|30)\S+ +rollout", "kube_pod_status_phase"),
    "restart": (r"Seen:.* 1 restart \(OOMKilled\)", "kube_pod_container_status_restarts_total"),
    "pending": (r"Seen:.*pods Pending for 4 min", "kube_pod_status_phase"),
}


def rolled_out(pods: list[Pod]) -> Iterator[Pod]:
    """All pods are replaced at once, so the load of each stays what the controller has seen."""
    for pod in pods:
        new = dataclasses.replace(pod, name=pod.name.replace(OLD_SET, NEW_SET))
        if pod.gone <= ROLLOUT + 30:
            yield pod
        elif pod.created >= ROLLOUT:
            yield new
        else:
            yield dataclasses.replace(pod, gone=ROLLOUT + 30)
            yield dataclasses.replace(new, created=ROLLOUT, ready=ROLLOUT + 30)


class Night:
    def __init__(self, controller: Controller) -> None:
        self.spec = SPEC | {"maxReplicas": 12} | scraping.target("web")
        load = {"low": 3, "high": 10, "period": SECONDS}
        case = {"name": "web", "load": load, "spec": self.spec, "replicas": 5}
        self.past = history.play(case, SECONDS, controller)

        self.running = list(rolled_out(self.past.pods))
        self.waiting = Pod(f"{NEW_SET}-zzzzz", 0, WAIT.start, SECONDS, WAIT.stop)

    def manifests(self) -> str:
        items = [one | {"metadata": {"name": "web"}} for one in history.manifests(self.past, "web")]
        return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})

    def state(self, at: int, is_crashing: bool) -> Iterator[Sample]:
        """One scrape of kube-state-metrics."""
        sync = self.past.syncs[at // history.PERIOD]
        pods = [pod for pod in [*self.running, self.waiting] if pod.created <= at < pod.gone]
        sets = {OLD_SET: -3600} | ({NEW_SET: ROLLOUT} if at >= ROLLOUT else {})

        ready = sum(pod.is_ready(at) for pod in pods)
        workload = {
            "spec_replicas": sync.status["desiredReplicas"] or sync.status["currentReplicas"],
            "status_replicas": len(pods),
            "status_replicas_ready": ready,
            "status_replicas_available": ready,
            "status_replicas_updated": sum(pod.name.startswith(list(sets)[-1]) for pod in pods),
        }
        yield from scraping.scrape("web", sync.spec, sync.status, workload)

        for name, created in sets.items():
            yield "kube_replicaset_created", {"replicaset": f"web-{name}"}, history.END - SECONDS + created
            yield "kube_replicaset_owner", {"replicaset": f"web-{name}", "owner_kind": "Deployment"}, 1

        for pod in pods:
            restarts = at // 300 if is_crashing else int(pod is pods[0] and at >= RESTART)
            for series, labels, value in self.of_pod(pod, at, restarts):
                yield f"kube_pod_{series}", labels | {"pod": f"web-{pod.name}"}, value

    def of_pod(self, pod: Pod, at: int, restarts: int) -> Iterator[Sample]:
        app = {"container": "app"}
        yield "created", {}, history.END - SECONDS + pod.created
        yield "container_resource_requests", app | {"resource": "cpu"}, 1
        yield "container_resource_limits", app | {"resource": "memory"}, 2 * history.MEMORY

        present = "Pending" if pod is self.waiting or at < pod.created + 10 else "Running"
        for phase in ("Pending", "Running", "Failed"):
            yield "status_phase", {"phase": phase}, int(phase == present)
        if pod is self.waiting:
            yield "status_unschedulable", {}, 1
            return

        yield "status_ready", {"condition": "false"}, int(not pod.is_ready(at))
        yield "container_status_restarts_total", app, restarts
        if present == "Pending":
            yield "container_status_waiting_reason", app | {"reason": "ContainerCreating"}, 1
        if pod.is_ready(at):
            yield "status_ready_time", {}, history.END - SECONDS + pod.ready
        if restarts:
            yield "container_status_last_terminated_reason", app | {"reason": "OOMKilled"}, 1

    def usage(self, interval: int, delay: int) -> Iterator[tuple[int, int, list[Sample]]]:
        """The scrapes of cAdvisor, which measures every 10 to 20 seconds: their time, that of the values, and those."""
        for pod in self.running:
            dice = random.Random(pod.name)
            first = max(0, pod.created + 10)
            times = list(itertools.accumulate((dice.randint(10, 20) for _ in range(SECONDS // 10)), initial=first))
            app = {"pod": f"web-{pod.name}", "container": "app"}

            scrapes = range(delay + pod.node * interval // history.NODES, min(SECONDS, pod.gone), interval)
            for scraped in scrapes[bisect.bisect(scrapes, first) :]:
                measured = times[bisect.bisect(times, scraped) - 1]
                cpu = (CPU, app, round(self.past.cpu(pod, measured), 3))
                yield scraped, measured, [cpu, ("container_memory_working_set_bytes", app, history.MEMORY)]
