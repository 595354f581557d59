"""The installation and the manifests of docs/queue-workers.md, taken from that page, with the real KEDA and Redis."""

import json
import re

from suite.chart import LONG_LEASE, Release
from suite.cluster import ROOT, Cluster
from suite.kubelet import Kubelet
from suite.neighbours.redis import REDIS_ADDRESS
from suite.objects import DEPLOYMENTS, HPAS, SCALED_OBJECTS, SOURCES, Object
from suite.timing import in_background, until
from suite.workloads.queue_pods import ONE_JOB, Queue, WorkerKind, WorkerPod

PAGE = ROOT / "docs/queue-workers.md"


def guide_file(cluster: Cluster, name: str) -> str:
    """A manifest that the page shows, as JSON."""
    text = PAGE.read_text().split(f"$ cat {name}\n")[1].split("```")[0]
    return cluster.tool("kubectl", "create", "--dry-run=client", "-o=json", "-f=-", text=text)


class Guide:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.kubelet = Kubelet(cluster)
        self.queues: dict[str, Queue] = {}
        in_background(self.watch_deployments)
        cluster.start_built_in("15s")

        flags = [f"{flag}={value}" for flag, value in re.findall(r"(--set|--values) (\S+)", PAGE.read_text())]
        # The pods have loopback addresses.
        self.release = Release(cluster).install("podMetrics.hostNetwork=true", *flags)
        self.release.start(*LONG_LEASE).await_log("Assisting")

        self.files = {name: guide_file(cluster, name) for name in ("source.yaml", "scaledobject.yaml")}

    def watch_deployments(self) -> None:
        for event in self.cluster.watch(DEPLOYMENTS):
            queue = self.queues[event["object"]["metadata"]["name"]]
            replicas = event["object"]["spec"]["replicas"]
            if queue.replicas[-1:] != [replicas]:
                queue.replicas.append(replicas)

    def manifest(self, file: str, name: str) -> Object:
        return dict(json.loads(self.files[file].replace("mail", name).replace("redis.default:6379", REDIS_ADDRESS)))


class Workers:
    """A copy of the guide's workload under another name. Its manifests can be changed before `deploy`."""

    def __init__(self, guide: Guide, name: str, kind: WorkerKind = ONE_JOB) -> None:
        self.guide = guide
        self.cluster = guide.cluster
        self.name = name
        self.queue = guide.queues[name] = Queue(name, kind)
        guide.kubelet.run(lambda pod: WorkerPod(self.queue, pod).live(), "default", name)
        self.source: Object | None = guide.manifest("source.yaml", name)
        self.scaled_object = guide.manifest("scaledobject.yaml", name)

        self.annotations: Object = self.scaled_object["metadata"]["annotations"]
        self.spec: Object = self.scaled_object["spec"]
        self.scale_down: Object = self.spec["advanced"]["horizontalPodAutoscalerConfig"]["behavior"]["scaleDown"]
        self.spec["advanced"]["scalingModifiers"]["target"] = str(kind.slots)

    def summary(self) -> str:
        return str(self.queue)

    def leave_to_keda(self) -> None:
        self.source = None
        self.annotations.clear()
        del self.scale_down["selectPolicy"]

    def count_only_waiting_jobs(self) -> None:
        del self.spec["advanced"]["scalingModifiers"]
        del self.spec["triggers"][1:]
        self.spec["triggers"][0]["metadata"]["listLength"] = str(self.queue.kind.slots)

    def deploy(self, replicas: int = 1, grace_seconds: int = 30) -> None:
        """Returns after the first sync of the built-in controller that has read the metric, or found no replicas."""
        labels = {"app": self.name}
        pod = {"containers": [{"name": "worker", "image": "worker"}], "terminationGracePeriodSeconds": grace_seconds}
        template = {"metadata": {"labels": labels}, "spec": pod}
        spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}

        self.cluster.api("POST", DEPLOYMENTS, {"metadata": {"name": self.name}, "spec": spec})
        if self.source:
            self.cluster.api("POST", SOURCES, self.source)
        self.cluster.api("POST", SCALED_OBJECTS, self.scaled_object)

        def has_synced() -> bool:
            hpa = str(self.cluster.api("GET", f"{HPAS}/keda-hpa-{self.name}"))
            return "ValidMetricFound" in hpa or "ScalingDisabled" in hpa

        until(f"a sync of {self.name}", has_synced)

    def annotate(self, annotations: Object) -> None:
        self.cluster.api("PATCH", f"{SCALED_OBJECTS}/{self.name}", {"metadata": {"annotations": annotations}})

    def events(self, selector: str) -> list[str]:
        path = f"/api/v1/namespaces/default/events?fieldSelector=involvedObject.name=keda-hpa-{self.name},{selector}"
        return [f"{event['reason']}: {event['message']}" for event in self.cluster.api("GET", path)["items"]]

    def await_replicas(self, replicas: int) -> None:
        """A scale-down may have to wait for a job of 210 s, and then for the stabilization window."""
        until(f"{replicas} replicas of {self.name}", lambda: self.queue.replicas[-1] == replicas, patience=300)
