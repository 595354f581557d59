"""How fast a workload reacts to a spike of requests through the real interceptor and scaler of KEDA's HTTP add-on,
with --assist and with KEDA alone. Half of the workloads have an InterceptorRoute, and half an HTTPScaledObject. Then
`simulate`, `explain` and `lint` get their objects, and must agree with what KEDA has done."""

import json
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from suite.case import Setup, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.neighbours.http_add_on import (
    BACKEND,
    HTTP_ADD_ON,
    HTTP_SCALED_OBJECTS,
    PROXY,
    ROUTES,
    SCALER,
    publish,
    start_add_on,
)
from suite.objects import EXTERNAL, FAST, SCALED_OBJECTS, Object
from suite.reactions import ROUND_SECONDS, ROUNDS, summary
from suite.timing import sleep_until, until
from suite.workloads.plain import Workload

TARGET = 2
"""Requests in progress for each pod."""


class Service(Workload):
    """A Deployment behind the interceptor."""

    def __init__(self, cluster: Cluster, name: str, has_route: bool, minimum: int = 2) -> None:
        super().__init__(cluster, name)
        self.path = self.path.removesuffix(name) + f"keda-hpa-{name}"
        self.holder = f"{ROUTES if has_route else HTTP_SCALED_OBJECTS}/{name}"
        """The path of the object with its target."""
        self.requests: list[socket.socket] = []
        publish(cluster, name, BACKEND)
        target: Object = {"service": name, "port": BACKEND}
        spec: Object = {"scalingMetric": {"concurrency": {"targetValue": TARGET}}}
        if has_route:
            self.post(ROUTES, "InterceptorRoute", spec | {"target": target, "rules": [{"hosts": [name]}]})
            metadata = {"scalerAddress": f"127.0.0.1:{SCALER}", "interceptorRoute": name}
            spec = {"scaleTargetRef": {"name": name}, "minReplicaCount": minimum, "maxReplicaCount": 50}
            self.post(
                SCALED_OBJECTS, "ScaledObject", spec | {"triggers": [{"type": "external-push", "metadata": metadata}]}
            )
        else:
            spec |= {
                "hosts": [name],
                "scaleTargetRef": target | {"name": name},
                "replicas": {"min": minimum, "max": 50},
            }
            self.post(HTTP_SCALED_OBJECTS, "HTTPScaledObject", spec)
        until(f"the HPA of {name}", lambda: "external" in self.hpa()["spec"]["metrics"][0])
        self.metric: str = self.hpa()["spec"]["metrics"][0]["external"]["metric"]["name"]

    def post(self, collection: str, kind: str, spec: Object) -> None:
        head = {"apiVersion": "/".join(collection.split("/")[2:4]), "kind": kind, "metadata": {"name": self.name}}
        self.cluster.api("POST", collection, head | {"spec": spec})

    def send(self, in_progress: int) -> None:
        """Sends requests until so many are in progress."""
        while len(self.requests) < in_progress:
            self.requests.append(socket.create_connection(("127.0.0.1", PROXY)))
            self.requests[-1].sendall(f"GET / HTTP/1.1\r\nHost: {self.name}\r\n\r\n".encode())

    def is_measured(self) -> bool:
        """Whether KEDA's metric shows all its requests."""
        query = f"{self.metric}?labelSelector=scaledobject.keda.sh/name={self.name}"
        items = self.cluster.api("GET", f"/apis/{EXTERNAL}/v1beta1/namespaces/default/{query}")["items"]
        return bool(items[0]["value"] == str(len(self.requests)))


def spikes(service: Service, start: float) -> list[tuple[float, float]]:
    """Seconds until the workload has one more pod: from each spike, and from when the metric shows it."""
    waits = []
    for index in range(ROUNDS):
        # Not a multiple of the periods, so that the spikes meet the syncs at all times.
        sleep_until(start + index * (ROUND_SECONDS + 0.6))
        spike = time.time()
        service.send(TARGET * (3 + index))
        while not service.is_measured() and time.time() < spike + 60:
            time.sleep(0.1)
        shown = time.time()
        while service.size() < 3 + index and time.time() < spike + 60:
            time.sleep(0.1)
        waits.append((time.time() - spike, time.time() - shown))
    return waits


def measure(cluster: Cluster, fast: list[Service], alone: list[Service]) -> None:
    for service in fast + alone:
        service.send(2 * TARGET)
        until(f"the metric of {service.name}", service.is_measured)

    cluster.start_built_in("15s")
    release = Release(cluster).install("mode=assist,replicaCount=1")
    flyball = release.start()
    for service in fast:
        cluster.api("PATCH", f"{SCALED_OBJECTS}/{service.name}", {"metadata": {"annotations": FAST}})
    flyball.await_log("Assisting")
    until("assisted HPAs", lambda: flyball.assist_total('autoscalers{state="assisted"}') == len(fast))

    # The add-on's operator patches its ScaledObject now. That must keep the annotation.
    cluster.api("PATCH", fast[1].holder, {"spec": {"replicas": {"max": 49}}})
    until("the new maximum", lambda: fast[1].hpa()["spec"]["maxReplicas"] == 49)
    assert cluster.api("GET", f"{SCALED_OBJECTS}/{fast[1].name}")["metadata"]["annotations"] == FAST
    start = time.time()
    with ThreadPoolExecutor(len(fast + alone)) as pool:
        groups = {
            name: [
                pool.submit(spikes, one, start + ROUND_SECONDS * index / len(group)) for index, one in enumerate(group)
            ]
            for name, group in (("with --assist", fast), ("KEDA alone", alone))
        }

    most = {}
    for name, results in groups.items():
        waits = [wait for one in results for wait in one.result()]
        summary(f"{name}, from the spike", [wait for wait, _ in waits])
        most[name] = summary(f"{name}, from the metric", [wait for _, wait in waits])

    for service in fast:
        service.await_tidy()
    assert most["with --assist"] <= 4 < most["KEDA alone"]


def wake_from_zero(cluster: Cluster) -> None:
    service = Service(cluster, "asleep", has_route=True, minimum=0)
    service.await_size(0)
    time.sleep(5)
    request = time.time()
    service.send(1)
    service.await_size(1)
    print(f"from zero to one replica, by KEDA: {time.time() - request:.1f} s")


def commands_agree(cluster: Cluster, service: Service) -> None:
    flyball = partial(cluster.run, "flyball")

    paths = (f"{service.deployment}/{service.name}", f"{SCALED_OBJECTS}/{service.name}", service.holder)
    files = [cluster.folder / f"{service.name}-{number}.json" for number in range(len(paths))]
    for file, path in zip(files, paths, strict=True):
        file.write_text(json.dumps(cluster.api("GET", path)))

    load = f"--load={service.metric}={2 * TARGET}..{len(service.requests)}"
    simulated = flyball("simulate", *files, load, "--log=none")
    assert f" to {service.size()} pods" in simulated and "no metric reads" not in simulated, simulated
    checked = flyball("lint", *files)
    assert "of the ScaledObject" not in checked, checked
    assert "is missing" in flyball("lint", *files[:2])

    explained = flyball("explain", f"hpa/keda-hpa-{service.name}")
    assert f"stays at {service.size()}" in explained and "spec.triggers" not in explained, explained
    print(f"simulate, lint and explain agree for {service.metric}")


@case(Setup(release="1.37"), "named", neighbours=[HTTP_ADD_ON])
def scale_ups(cluster: Cluster, *, count: int = 20) -> None:
    """`count` workloads are assisted."""
    fast = [f"fast-{index}" for index in range(count)]
    alone = [f"alone-{index}" for index in range(count // 2)]
    start_add_on(cluster, [*fast, *alone, "asleep"])

    groups = [[Service(cluster, name, index % 2 == 0) for index, name in enumerate(names)] for names in (fast, alone)]
    measure(cluster, *groups)

    wake_from_zero(cluster)
    for service in groups[0][:2]:
        commands_agree(cluster, service)
