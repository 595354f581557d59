"""The mock as a cluster with many autoscalers: metrics of all pods, twins, deletion, and watches that end."""

import json
import subprocess
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Self

from mock import Api, pod_metrics
from trial import PATIENCE_S, kubeconfig, wait, write
from wire import Answer, Conversation, Object, Request

NATIVE, TWIN, HPAS = "autoscaling/v2", "autoscaling.flyball.dev/v2", "horizontalpodautoscalers"
METRICS = "metrics.k8s.io/v1beta1"
ROUNDS = "--shared-reads-from=20"
"""Starts rounds although the autoscalers are few."""


class Cluster(Api):
    """Pods follow the size of their workload in both directions, and their metrics have their labels."""

    def __init__(self) -> None:
        super().__init__()
        self._server.RequestHandlerClass = partial(Talk, self)
        self.kinds[TWIN] = {HPAS: {"kind": "HorizontalPodAutoscaler"}}
        self.pods: dict[str, int] = {}
        """The number of pods of each workload."""
        self.shape: Callable[[Object], Object] = lambda item: item
        """Changes the metrics of one pod before they are sent."""
        self.watch_error: Callable[[Request], Object | None] = lambda _: None
        """The Status with which a new watch ends at once, as an event of type ERROR."""
        self._ends: Counter[str] = Counter()

    def __enter__(self) -> Self:
        return self

    def steady(self, name: str, pods: int = 1, source: str = "cpu") -> None:
        """A workload that is exactly at its target."""
        self.workload(name, source)
        self.load[name] = 100 * pods
        self.resize(name, pods)

    def crowd(self, count: int = 24, pods: int = 1) -> None:
        """Enough steady workloads for shared reads."""
        for index in range(count):
            self.steady(f"app-{index:03}", pods)

    def resize(self, name: str, size: int) -> None:
        """Somebody other than the controller sets the size."""
        self._pods(name, size)
        self.put("apps/v1", "deployments", name, {"spec": {"replicas": size}})

    def written(self, name: str, since: float = 0) -> list[int]:
        """The sizes that the controller has written."""
        return [r.body["spec"].get("replicas", 0) for r in self.asked("PUT", f"/{name}/scale", since)]

    def hpa(self, version: str, name: str) -> Object:
        """An autoscaler of one kind, empty if there is none."""
        return self._objects.get((version, HPAS, name), {})

    def able(self, version: str, name: str) -> str:
        """The reason of the condition AbleToScale."""
        conditions = self.hpa(version, name).get("status", {}).get("conditions", [])
        return next((one["reason"] for one in conditions if one["type"] == "AbleToScale"), "")

    def delete(self, version: str, resource: str, name: str) -> Object:
        """Removes an object and notifies the watches."""
        with self._changed:
            old = self._objects.pop((version, resource, name))
            old = old | {"metadata": old["metadata"] | {"resourceVersion": str(len(self._log) + 2)}}
            self._log.append(("DELETED", resource, old))
            self._changed.notify_all()
            return old

    def end_watches(self, resource: str) -> None:
        """Ends the watches of a resource without an error, as a server does when their time is up or it shuts down."""
        self._ends[resource] += 1
        time.sleep(0.3)

    def put(self, version: str, resource: str, name: str, changes: Object, namespace: str = "default") -> Object:
        """As in `Api`; a Deployment also gets its selector and status."""
        if resource == "deployments":
            spec = changes["spec"] | {"selector": {"matchLabels": {"app": name}}}
            changes = changes | {"spec": spec, "status": {"replicas": spec["replicas"]}}
        return super().put(version, resource, name, changes, namespace)

    def stream(self, request: Request) -> Iterator[Object]:
        """The events of one watch."""
        if status := self.watch_error(request):
            yield {"type": "ERROR", "object": status}
            return
        resource, since = request.resource, int(request.query["resourceVersion"])
        ends = self._ends[resource]
        while ends == self._ends[resource]:
            with self._changed:
                if not self._log[since - 1 :]:
                    self._changed.wait(timeout=0.1)
                    continue
                news, since = self._log[since - 1 :], len(self._log) + 1
            for kind, of, new in news:
                if (new["apiVersion"], of) == (request.version, resource):
                    yield {"type": kind, "object": new}

    def _object(self, request: Request) -> Answer:
        if request.method == "DELETE":
            return 200, self.delete(request.version, request.resource, request.name)
        return super()._object(request)

    def _pods(self, name: str, count: int) -> None:
        super()._pods(name, count)
        for index in range(count, self.pods.get(name, 0)):
            self.delete("v1", "pods", f"{name}-{index}")
        self.pods[name] = count

    def _metrics(self, request: Request) -> Object | None:
        if request.version != METRICS:
            return super()._metrics(request)
        selector, items = request.query.get("labelSelector", ""), []
        for name, count in sorted(self.pods.items()):
            for index in range(count if selector in ("", f"app={name}") else 0):
                metadata = {"name": f"{name}-{index}", "namespace": "default", "labels": {"app": name}}
                items.append(pod_metrics(metadata, index, self.load[name] // count))
        return {"items": [self.shape(item) for item in items]}


class Talk(Conversation):
    """A connection that also knows DELETE and Retry-After."""

    api: Cluster
    code = 200
    do_DELETE = Conversation.reply

    def send_response(self, code: int, message: str | None = None) -> None:
        """An API server says with each 429 when to come back."""
        self.code = code
        super().send_response(code, message)
        if code == 429:
            self.send_header("Retry-After", "2")

    def end_headers(self) -> None:
        """The text of a failure comes in a later packet than its head."""
        super().end_headers()
        if self.code >= 400:
            time.sleep(0.05)

    def watch(self, request: Request) -> None:
        """Streams changes until the cluster ends the watch."""
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for event in self.api.stream(request):
            line = json.dumps(event).encode() + b"\n"
            self.wfile.write(b"%x\r\n%s\r\n" % (len(line), line))
        self.wfile.write(b"0\r\n\r\n")


def is_watch(request: Request, resource: str) -> bool:
    """Whether the request opens a watch of this resource."""
    return request.resource == resource and "watch" in request.query


def is_list_of_round(request: Request) -> bool:
    """Whether the request asks for the metrics of all pods."""
    return (request.version, request.resource) == (METRICS, "pods") and "labelSelector" not in request.query


def need(condition: Callable[[], object], what: str, limit_s: float = PATIENCE_S) -> None:
    """Waits for something without which the script cannot run."""
    if wait(condition, limit_s) is None:
        raise TimeoutError(f"timed out waiting for {what}")


def command(binary: str, api: Api, *words: str) -> subprocess.CompletedProcess[str]:
    """Runs another command of the binary against the server."""
    with tempfile.TemporaryDirectory() as folder:
        config = write(Path(folder, "kubeconfig"), kubeconfig(api.url))
        whole = [binary, *words, f"--kubeconfig={config}"]
        return subprocess.run(whole, capture_output=True, text=True, env={"HOME": folder}, timeout=60, check=False)
