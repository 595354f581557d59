"""Stand-ins for the metrics APIs, behind the real aggregator."""

import itertools
import json
import random
import ssl
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from suite.cluster import Cluster, Quiet, Server
from suite.objects import EXTERNAL, FLYBALL, PERIOD, Object
from suite.timing import PATIENCE, timestamp, until


def serve_metrics(cluster: Cluster, group: str, version: str, answer: Callable[[str, str], Object]) -> None:
    """Puts a metrics API behind the aggregator. `answer` gets the path and the user of each request for values."""
    register_metrics(cluster, group, version, start_metrics_server(cluster, group, version, answer))


def start_metrics_server(cluster: Cluster, group: str, version: str, answer: Callable[[str, str], Object]) -> int:
    """Returns its port."""

    class Adapter(Quiet):
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            resource = {"name": "metrics", "namespaced": True, "kind": "MetricValueList", "verbs": ["get"]}
            found: Object = {"kind": "APIResourceList", "apiVersion": "v1", "groupVersion": f"{group}/{version}"}
            found["resources"] = [resource]
            if self.path.partition("?")[0].strip("/").count("/") > 2:
                found = answer(self.path, self.headers.get("X-Remote-User", ""))

            body = json.dumps(found).encode()
            self.send_response(found.get("code", 200) if group in self.path else 404)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(cluster.folder / "front-proxy/client.crt", cluster.folder / "front-proxy/client.key")
    server = Server(("127.0.0.1", 0), Adapter)
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    return cluster.serve(server)


def register_metrics(cluster: Cluster, group: str, version: str, port: int) -> None:
    name = {"name": group.split(".")[0], "namespace": "default"}
    service = {"metadata": name, "spec": {"type": "ExternalName", "externalName": "localhost"}}
    cluster.api("POST", "/api/v1/namespaces/default/services", service)
    spec: Object = {"group": group, "version": version, "groupPriorityMinimum": 100, "versionPriority": 100}
    spec |= {"insecureSkipTLSVerify": True, "service": {**name, "port": port}}
    registration = {"metadata": {"name": f"{version}.{group}"}, "spec": spec}
    cluster.api("POST", "/apis/apiregistration.k8s.io/v1/apiservices", registration)
    until(f"the API {group}", lambda: cluster.api("GET", f"/apis/{group}/{version}"))


def failure(code: int, message: str) -> Object:
    return {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": code, "message": message}


def hosted_seconds() -> float:
    """The response time of a hosted source: 0.8 s in the median, and between 0.4 and 1.5 s for nine of ten responses."""
    return min(2.9, 0.8 * random.lognormvariate(0, 0.4))


class Queues(dict[str, int]):
    """External metrics by their names. It records who has read which."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.reads: list[tuple[str, str]] = []
        self.read_times: list[float] = []
        self.recording = threading.Lock()
        self.slow: dict[str, float] = {}
        """Seconds that a read of a queue takes."""
        self.are_of_pods = False
        serve_metrics(cluster, EXTERNAL, "v1beta1", self.answer)

    def serve_for_pods(self, cluster: Cluster) -> None:
        """Also serves each value as a metric of the type Pods, which a shadow reads in each of its syncs."""

        def answer(path: str, user: str) -> Object:
            found = self.answer(path, user)
            if "items" not in found:
                return found

            (item,) = found["items"]
            pod = {"kind": "Pod", "name": item["metricName"]}
            value = {"describedObject": pod, "metric": {"name": item["metricName"]}, "value": item["value"]}
            items = [value | {"timestamp": timestamp()}]
            return {"kind": "MetricValueList", "apiVersion": "custom.metrics.k8s.io/v1beta2", "items": items}

        self.are_of_pods = True
        serve_metrics(cluster, "custom.metrics.k8s.io", "v1beta2", answer)

    def answer(self, path: str, user: str) -> Object:
        version = f"{EXTERNAL}/v1beta1"
        kind = "ExternalMetricValueList"
        name = path.split("?")[0].rsplit("/", 1)[-1]
        time.sleep(self.slow.get(name, 0))
        item: Object = {"metricName": name, "metricLabels": {}, "timestamp": None, "value": str(self[name])}
        with self.recording:
            self.reads.append((name, user))
            self.read_times.append(time.time())
        return {"kind": kind, "apiVersion": version, "items": [item]}

    def await_reads(self, name: str, count: int = 1) -> None:
        """Waits until Flyball has read a queue this many more times."""
        read = (name, FLYBALL)
        enough = self.reads.count(read) + count
        until(f"reads of {name}", lambda: self.reads.count(read) >= enough, count * PATIENCE)

    def forget_reads(self) -> None:
        with self.recording:
            self.reads.clear()
            self.read_times.clear()

    def gaps(self, name: str, by_flyball: bool = True) -> list[float]:
        """The seconds between the reads of a queue, by Flyball or else by all other clients."""
        with self.recording:
            reads = list(zip(self.reads, self.read_times, strict=True))

        times = [at for (queue, user), at in reads if queue == name and (user == FLYBALL) == by_flyball]
        return [later - earlier for earlier, later in itertools.pairwise(times)]

    def await_period(self, name: str, seconds: int = PERIOD, by_flyball: bool = True) -> None:
        """Waits for three gaps in a row that are within half a period of it. A busy machine only prolongs that."""

        def is_kept() -> bool:
            last = self.gaps(name, by_flyball)[-3:]
            return len(last) == 3 and all(abs(gap - seconds) < seconds / 2 for gap in last)

        until(f"three gaps of {seconds} s between reads of {name}", is_kept, 2 * PATIENCE + 6 * seconds)


class BusyQueues(Queues):
    """An adapter that answers one request after the other."""

    def __init__(self, cluster: Cluster, per_second: float) -> None:
        self.seconds = 1 / per_second
        self.one_at_a_time = ThreadPoolExecutor(1)
        super().__init__(cluster)

    def answer(self, path: str, user: str) -> Object:
        self.one_at_a_time.submit(time.sleep, self.seconds).result()
        return super().answer(path, user)
