"""A wake that is interrupted at each of its requests: by `kill -9`, or by a user's edit. Each case has its own
namespace and its own Flyball, which reaches the API server through a proxy on loopback."""

import http.client
import threading
from collections.abc import Callable

from suite.case import case
from suite.cluster import Quiet, Server
from suite.objects import Object
from suite.timing import PATIENCE, until
from suite.workloads.assisted import WAKING, Assist
from suite.workloads.plain import Workload

# A read and a patch each: to set the mark, to restore the field managers, to remove the mark, and to restore them.
REQUESTS = range(1, 9)


class Interrupted:
    """A workload whose load jumps. `action` runs before or after the API server handles one request of the wake."""

    def __init__(self, assist: Assist, name: str) -> None:
        self.assist = assist
        self.name = name
        assist.cluster.api("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        self.workload = Workload(assist.cluster, name, name)
        assist.queues[name] = 20
        self.created = self.workload.create(self.workload.manifest())
        self.count = 0
        self.actions: dict[tuple[str, int], Callable[[], None]] = {}
        self.done = threading.Event()
        self.server = f"http://127.0.0.1:{assist.cluster.serve(Server(('127.0.0.1', 0), self.proxy()))}"
        self.start()

    def start(self) -> None:
        self.flyball = self.assist.release.start(only=self.name, server=self.server).process

    def jump(self, when: str, request: int, action: Callable[[], None]) -> None:
        self.assist.queues.await_reads(self.name)
        self.actions[when, self.count + request] = action
        self.assist.queues[self.name] = 30
        assert self.done.wait(PATIENCE), f"request {request} was not sent"

    def act(self, when: str) -> None:
        if action := self.actions.pop((when, self.count), None):
            action()
            self.done.set()

    def proxy(self) -> type[Quiet]:
        wake = self

        class Proxy(Quiet):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                is_of_wake = self.path.startswith(wake.workload.path)
                if is_of_wake:
                    wake.count += 1
                    wake.act("before")

                address = wake.assist.cluster.state["url"].removeprefix("https://")
                server = http.client.HTTPSConnection(address, context=wake.assist.cluster.tls)
                headers = {**self.headers, "authorization": f"Bearer {wake.assist.token}"}
                server.request(self.command, self.path, body, headers)

                response = server.getresponse()
                if is_of_wake:
                    wake.act("after")
                self.send_response(response.status)
                self.send_header("Content-Type", response.headers["Content-Type"])
                self.end_headers()
                while part := response.read1():
                    self.wfile.write(part)

            do_PATCH = do_POST = do_GET

        return Proxy


def managers_of_metrics(hpa: Object) -> list[str]:
    entries = hpa["metadata"]["managedFields"]
    return [entry["manager"] for entry in entries if "f:metrics" in entry["fieldsV1"].get("f:spec", {})]


@case(WAKING, "long", request=REQUESTS)
def the_next_start_cleans_up_after_a_kill(assist: Assist, request: int) -> None:
    wake = Interrupted(assist, f"killed-{request}")
    wake.jump("after", request, wake.flyball.kill)
    # Whatever is left, the autoscaler works. Changing its spec takes the place of its period.
    assist.queues[wake.name] = 40
    assist.cluster.api("PATCH", wake.workload.path, {"spec": {"maxReplicas": 4}})
    wake.workload.await_size(4)

    wake.start()
    hpa = wake.workload.await_tidy()
    assert hpa["spec"] == wake.created["spec"] | {"maxReplicas": 4}
    assert managers_of_metrics(hpa) == ["creator"]
    wake.flyball.kill()


@case(WAKING, "long", request=REQUESTS)
def an_edit_before_a_request_is_kept(assist: Assist, request: int) -> None:
    wake = Interrupted(assist, f"edited-{request}")

    def edit() -> bool:
        """As with `kubectl edit`, a mark stays in."""
        hpa = wake.workload.hpa()
        hpa["spec"]["metrics"][0]["external"]["target"]["averageValue"] = "8"
        return bool(assist.cluster.api("PUT", f"{wake.workload.path}?fieldManager=user", hpa))

    wake.jump("before", request, lambda: until("an edit", edit))
    wake.workload.await_size(4)
    assist.queues.await_reads(wake.name, 2)
    hpa = wake.workload.await_tidy()
    assert hpa["spec"] == wake.workload.manifest({"type": "AverageValue", "averageValue": "8"})["spec"]
    assert managers_of_metrics(hpa) == ["user"]
    wake.flyball.kill()


@case(WAKING, "long")
def an_orderly_stop_leaves_no_mark(assist: Assist) -> None:
    wake = Interrupted(assist, "stopped")
    wake.jump("after", 4, wake.flyball.terminate)
    assert wake.flyball.wait(PATIENCE) == 0
    assert wake.workload.await_tidy()["spec"] == wake.created["spec"]
