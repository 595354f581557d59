"""A Kubernetes API server on 127.0.0.1 with the few resources an HPA controller needs, and faults set from Python.

A fault is a function that sees every request first. It may return an answer of its own, raise ConnectionResetError,
sleep, or return None to let the request through.
"""

import socket
import ssl
import threading
import time
from collections.abc import Callable, Iterator
from functools import partial
from typing import Self

from wire import Answer, Conversation, Object, Request, Server, drop

Fault = Callable[[Request], Answer | None]

SCALE = {"kind": "Scale", "group": "autoscaling", "version": "v1"}


class Api:
    """The server. It runs from its creation to the end of its `with` block."""

    def __init__(self, tls: ssl.SSLContext | None = None) -> None:
        self.faults: list[Fault] = []
        self.requests: list[Request] = []
        self.load: dict[str, int] = {}
        """What the pods of each workload use together, in thousandths."""
        self.kinds: dict[str, dict[str, Object]] = {
            "v1": {"pods": {"kind": "Pod"}, "events": {"kind": "Event"}},
            "apps/v1": {"deployments": {"kind": "Deployment"}, "deployments/scale": SCALE},
            "autoscaling/v2": {"horizontalpodautoscalers": {"kind": "HorizontalPodAutoscaler"}},
            "coordination.k8s.io/v1": {"leases": {"kind": "Lease"}},
            "metrics.k8s.io/v1beta1": {"pods": {"kind": "PodMetrics"}},
            "custom.metrics.k8s.io/v1beta2": {},
            "external.metrics.k8s.io/v1beta1": {},
        }
        self.watches: dict[socket.socket, str] = {}
        """The resource that each open watch follows."""
        self._objects: dict[tuple[str, str, str], Object] = {}
        self._log: list[tuple[str, str, Object]] = []
        self._changed = threading.Condition()
        self._server = Server(("127.0.0.1", 0), partial(Conversation, self))
        if tls:
            self._server.socket = tls.wrap_socket(self._server.socket, True, do_handshake_on_connect=False)
        self.port = self._server.server_address[1]
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.port}"
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._server.shutdown()
        self._server.server_close()

    def asked(self, method: str, path: str, since: float = 0) -> list[Request]:
        """The requests so far whose path holds `path`."""
        return [r for r in list(self.requests) if r.method == method and path in r.path and r.at >= since]

    def workload(self, name: str, source: str = "cpu", kind: str = "Deployment") -> None:
        """A workload of one pod with an HPA that wants a pod for each 100 of load.

        `source` is the API that reports the load: cpu, custom or external.
        """
        self.load.setdefault(name, 100)
        self.put("apps/v1", "deployments", name, {"spec": {"replicas": 1}})
        self._pods(name, 1)
        named, target = {"name": name}, {"type": "AverageValue", "averageValue": "100m"}
        metric = {
            "cpu": {"type": "Resource", "resource": {"name": "cpu", "target": target}},
            "custom": {"type": "Pods", "pods": {"metric": named, "target": target}},
            "external": {"type": "External", "external": {"metric": named, "target": target}},
        }[source]
        reference = {"apiVersion": "apps/v1", "kind": kind, "name": name}
        spec = {"scaleTargetRef": reference, "minReplicas": 1, "maxReplicas": 9, "metrics": [metric]}
        self.put("autoscaling/v2", "horizontalpodautoscalers", name, {"spec": spec})

    def replicas(self, name: str) -> int:
        """The size that was written last."""
        return int(self.get("deployments", name)["spec"]["replicas"])

    def conditions(self, name: str) -> dict[str, Object]:
        """The conditions of an HPA by type."""
        status = self.get("horizontalpodautoscalers", name).get("status", {})
        return {condition["type"]: condition for condition in status.get("conditions", [])}

    def get(self, resource: str, name: str) -> Object:
        """An object, empty if there is none."""
        found = (o for (_, r, n), o in list(self._objects.items()) if (r, n) == (resource, name))
        return next(found, {})

    def put(self, version: str, resource: str, name: str, changes: Object, namespace: str = "default") -> Object:
        """Creates an object or changes some of its fields, and notifies the watches."""
        with self._changed:
            old = self._objects.get((version, resource, name), {})
            kind = self.kinds[version][resource]["kind"]
            number = str(len(self._log) + 2)
            metadata = {"creationTimestamp": now(-3600), "uid": f"{resource}-{name}", "namespace": namespace}
            metadata |= old.get("metadata", {}) | changes.get("metadata", {})
            metadata |= {"name": name, "resourceVersion": number}
            new = old | changes | {"apiVersion": version, "kind": kind, "metadata": metadata}
            self._objects[version, resource, name] = new
            self._log.append(("MODIFIED" if old else "ADDED", resource, new))
            self._changed.notify_all()
            return new

    def drop_watches(self, resource: str, silently: bool = False) -> None:
        """Ends the open watches of a resource. With `silently` no packet is sent, as when a machine dies."""
        for connection, followed in list(self.watches.items()):
            if followed == resource:
                del self.watches[connection]
                drop(connection, silently)

    def answer(self, request: Request) -> Answer:
        """The answer of a server without faults."""
        if found := self._discovery(request.path.strip("/").split("/")) or self._metrics(request):
            return 200, found
        if request.resource not in self.kinds.get(request.version, {}):
            return failure(404, "NotFound")
        if not request.name and request.method == "GET":
            with self._changed:
                items = [o for (v, r, _), o in self._objects.items() if (v, r) == (request.version, request.resource)]
                return 200, {"metadata": {"resourceVersion": str(len(self._log) + 1)}, "items": items}
        return self._object(request)

    def events(self, resource: str, since: int, until: float) -> Iterator[Object]:
        """Yields what happens to a resource after the version `since`."""
        while time.monotonic() < until:
            with self._changed:
                if not self._log[since - 1 :]:
                    self._changed.wait(timeout=0.5)
                news, since = self._log[since - 1 :], len(self._log) + 1
            yield from ({"type": kind, "object": new} for kind, of, new in news if of == resource)

    def _object(self, request: Request) -> Answer:
        with self._changed:
            name = request.name or request.body["metadata"]["name"]
            old = self._objects.get((request.version, request.resource, name), {})
            if bool(old) == (request.method == "POST"):
                return failure(409, "AlreadyExists") if old else failure(404, "NotFound")
            if request.method == "GET":
                return 200, scale_of(old) if request.sub == "scale" else old
            changes, seen = request.body, request.body.get("metadata", {}).get("resourceVersion")
            if old and seen and seen != old["metadata"]["resourceVersion"]:
                return failure(409, "Conflict")
            if request.sub == "scale":
                size = request.body["spec"].get("replicas", 0)
                changes = {"spec": old["spec"] | {"replicas": size}}
                self._pods(name, size)
            elif request.sub == "status":
                changes = {"status": request.body["status"]}
            new = self.put(request.version, request.resource, name, changes, request.namespace)
            return 200, scale_of(new) if request.sub == "scale" else new

    def _pods(self, name: str, count: int) -> None:
        """Pods that have run for an hour. None is ever deleted."""
        ready = {"type": "Ready", "status": "True", "lastTransitionTime": now(-3600)}
        status = {"phase": "Running", "startTime": now(-3600), "conditions": [ready]}
        for index in range(count):
            self.put("v1", "pods", f"{name}-{index}", {"metadata": {"labels": {"app": name}}, "status": status})

    def _discovery(self, parts: list[str]) -> Object | None:
        if parts == ["api"]:
            return {"kind": "APIVersions", "versions": ["v1"]}
        groups = []
        for kind in self.kinds:
            served = {"groupVersion": kind, "version": kind.rpartition("/")[2]}
            groups.append({"name": kind.rpartition("/")[0], "versions": [served], "preferredVersion": served})
        if parts == ["apis"]:
            return {"kind": "APIGroupList", "groups": [group for group in groups if group["name"]]}
        if (version := "/".join(parts[1:])) in self.kinds:
            resources = self.kinds[version].items()
            entries = [{"name": name, "namespaced": True, "verbs": []} | kind for name, kind in resources]
            return {"kind": "APIResourceList", "groupVersion": version, "resources": entries}
        return next((group for group in groups if parts == ["apis", group["name"]]), None)

    def _metrics(self, request: Request) -> Object | None:
        group, stamp = request.version.partition("/")[0], {"timestamp": now()}
        if group == "external.metrics.k8s.io":
            return {"items": [stamp | {"metricName": request.resource, "value": f"{self.load[request.resource]}m"}]}
        if group not in ("metrics.k8s.io", "custom.metrics.k8s.io"):
            return None
        name = request.query["labelSelector"].removeprefix("app=")
        count = self.replicas(name)
        value, items = f"{self.load[name] // max(count, 1)}m", []
        for index in range(count):
            pod = {"name": f"{name}-{index}", "namespace": request.namespace}
            used = pod_metrics(pod, index, self.load[name] // count)
            described = {"describedObject": pod | {"kind": "Pod"}, "metric": {"name": request.sub}, "value": value}
            items.append(stamp | (used if group == "metrics.k8s.io" else described))
        return {"items": items}


def pod_metrics(metadata: Object, index: int, millicores: int) -> Object:
    """As on a real node, each pod of a workload has its own time and window, and its usage is in nanocores."""
    containers = [{"name": "app", "usage": {"cpu": f"{millicores * 1_000_000}n"}}]
    window = f"{11 + index * 5.237 % 17:.3f}s"
    return {"metadata": metadata, "timestamp": now(-(index * 7 % 15)), "window": window, "containers": containers}


def failure(code: int, reason: str) -> Answer:
    """The answer of Kubernetes to a request that failed."""
    return code, {"kind": "Status", "status": "Failure", "reason": reason, "message": reason, "code": code}


def scale_of(workload: Object) -> Object:
    """The scale subresource of a workload."""
    size, metadata = workload["spec"]["replicas"], workload["metadata"]
    scale = {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": metadata, "spec": {"replicas": size}}
    return scale | {"status": {"replicas": size, "selector": f"app={metadata['name']}"}}


def now(offset: float = 0) -> str:
    """The time in the format of Kubernetes, `offset` seconds from now."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + offset))
