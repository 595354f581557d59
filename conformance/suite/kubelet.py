"""The stand-in for a kubelet. Each workload gives it a function that plays the containers of a pod."""

import ipaddress
import itertools
import threading
import urllib.error
from collections.abc import Callable

from suite.cluster import Cluster
from suite.objects import Object
from suite.timing import in_background, timestamp


def running(age: int = 3600, ready: bool = True) -> Object:
    """The status of a pod that started `age` seconds ago."""
    since = timestamp(age)
    condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": since}
    return {"phase": "Running", "startTime": since, "conditions": [condition]}


class Pod:
    def __init__(self, cluster: Cluster, manifest: Object) -> None:
        self.cluster = cluster
        self.manifest = manifest
        """As it was first seen, but with the status that was last reported."""
        self.name: str = manifest["metadata"]["name"]
        self.namespace: str = manifest["metadata"]["namespace"]
        self.app: str = manifest["metadata"].get("labels", {}).get("app", "")
        self.address = new_address()
        self.deleted = threading.Event()

    def is_in(self, namespace: str, app: str) -> bool:
        return self.namespace == namespace and app in ("", self.app)

    def report(self, status: Object) -> None:
        # Most pods claim to be an hour old, so they need metrics before a controller sees them run.
        self.manifest["status"] = status
        self.request("PATCH", "/status", {"status": status})

    def bind(self, node: str) -> None:
        """The API server deletes a pod without a node at once, whatever its grace period is."""
        self.request("POST", "/binding", {"metadata": {"name": self.name}, "target": {"kind": "Node", "name": node}})

    def remove(self) -> None:
        """Ends its grace period."""
        self.request("DELETE", "?gracePeriodSeconds=0")

    def request(self, method: str, path: str, body: object = None) -> None:
        try:
            self.cluster.api(method, f"/api/v1/namespaces/{self.namespace}/pods/{self.name}{path}", body)
        except urllib.error.HTTPError as error:
            # The pod may be gone already, or about to go.
            if error.code not in (404, 409):
                raise


Runtime = Callable[[Pod], None]
"""Plays one pod, in a thread of its own. It reports the pod's status, and can wait until the pod is deleted."""


class Kubelet:
    """A pod without a runtime stays pending."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.by_uid: dict[str, Pod] = {}
        self.runtimes: dict[tuple[str, str], Runtime] = {}
        self.lock = threading.RLock()
        in_background(self.watch)

    def run(self, runtime: Runtime, namespace: str, app: str = "") -> None:
        """Runs the present and future pods of a namespace, or only those with this label `app`."""
        with self.lock:
            self.runtimes[namespace, app] = runtime
            for pod in self.pods(namespace, app):
                in_background(runtime, pod)

    def pods(self, namespace: str, app: str = "") -> list[Pod]:
        """Those that are not deleted, the oldest first."""
        with self.lock:
            return [pod for pod in self.by_uid.values() if pod.is_in(namespace, app)]

    def watch(self) -> None:
        for event in self.cluster.watch("/api/v1/pods"):
            metadata = event["object"]["metadata"]
            is_deleted = event["type"] == "DELETED" or "deletionTimestamp" in metadata

            with self.lock:
                if event["type"] == "ADDED":
                    self.add(metadata["uid"], Pod(self.cluster, event["object"]))
                elif is_deleted and metadata["uid"] in self.by_uid:
                    self.by_uid.pop(metadata["uid"]).deleted.set()

    def add(self, uid: str, pod: Pod) -> None:
        self.by_uid[uid] = pod
        for (namespace, app), runtime in self.runtimes.items():
            if pod.is_in(namespace, app):
                in_background(runtime, pod)


ADDRESSES = itertools.count(int(ipaddress.IPv4Address("127.1.0.1")))


def new_address() -> str:
    """A loopback address for one pod, so that all pods can use the same ports."""
    return str(ipaddress.IPv4Address(next(ADDRESSES)))
