"""`flyball adopt` alongside the built-in controller, with RBAC: however it ends, an autoscaler is left that works."""

import contextlib
import http.client
import itertools
import json
import threading
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from suite.case import Setup, Subjects, case
from suite.cluster import ROOT, Cluster, Quiet, Server
from suite.objects import Object
from suite.timing import until
from suite.workloads.plain import Workload

GROUPS = {"native": "autoscaling", "twin": "autoscaling.flyball.dev"}
"""By the values of `--to`."""
HPAS = "horizontalpodautoscalers"
FORBIDDEN_EXIT_CODE = 6


class Permission(NamedTuple):
    group: str
    resource: str
    verb: str


TO_SCALE = [Permission("apps", "deployments/scale", verb) for verb in ("get", "update")]
OF_CONTROLLER = [
    *TO_SCALE,
    Permission(GROUPS["twin"], f"{HPAS}/status", "update"),
    *(Permission(group, HPAS, verb) for group in GROUPS.values() for verb in ("list", "watch")),
    *(Permission("", "pods", verb) for verb in ("list", "watch")),
]


class Handover:
    """A namespace with the Deployment `web` and its HPA."""

    def __init__(self, cluster: Cluster, namespace: str) -> None:
        self.cluster = cluster
        self.namespace = namespace
        self.admin = Path(cluster.state["kubeconfig"])
        self.numbers = itertools.count()

        cluster.create_namespace(namespace)
        self.web = Workload(cluster, "web", namespace)
        self.kubectl("autoscale", "deployment", "web", "--min=2", "--max=2", "--cpu=80%")

    def kubectl(self, *words: str) -> str:
        return self.cluster.tool("kubectl", *words, f"--namespace={self.namespace}")

    def autoscalers(self) -> list[str]:
        return self.kubectl("get", "hpa,fhpa", "-o=name").split()

    def kubeconfig(self, user: str = "", server: str = "") -> Path:
        """That of the administrator, who acts as `user`, or connects to `server`."""
        config = json.loads(self.admin.read_text())
        if user:
            config["users"][0]["user"]["as"] = user
        if server:
            config["clusters"][0]["cluster"] = {"server": server}

        file = self.cluster.folder / f"{self.namespace}-{next(self.numbers)}.kubeconfig"
        file.write_text(json.dumps(config))
        return file

    def user_with(self, permissions: Sequence[Permission]) -> Path:
        """The kubeconfig of a new user with these permissions in the namespace."""
        name = f"user-{next(self.numbers)}"
        # This one shows when the role takes effect.
        probe = Permission("", "limitranges", "list")
        rules = [
            {"apiGroups": [one.group], "resources": [one.resource], "verbs": [one.verb]}
            for one in (*permissions, probe)
        ]

        roles = f"/apis/rbac.authorization.k8s.io/v1/namespaces/{self.namespace}/roles"
        self.cluster.api("POST", roles, {"metadata": {"name": name}, "rules": rules})
        self.kubectl("create", "rolebinding", name, f"--role={name}", f"--user={name}")

        request = ["kubectl", "get", probe.resource, f"--namespace={self.namespace}", f"--as={name}"]
        until(f"the role of {name}", lambda: self.cluster.execute(*request).returncode == 0)
        return self.kubeconfig(user=name)

    @contextlib.contextmanager
    def controller(self, permissions: Sequence[Permission]) -> Iterator[None]:
        """Runs a controller for twins during a block."""
        process = self.cluster.start(
            self.namespace,
            self.cluster.programs["flyball"],
            *("controller", "--kinds=twin", "--admin-address=127.0.0.1:0", "--leader-elect=false"),
            "--horizontal-pod-autoscaler-sync-period=1s",
            f"--namespaces={self.namespace}",
            f"--kubeconfig={self.user_with(permissions)}",
        )
        try:
            yield
        finally:
            process.kill()

    def command(self, to: str, kubeconfig: Path) -> list[object]:
        flags = [f"--to={to}", f"--namespace={self.namespace}", f"--kubeconfig={kubeconfig}"]
        return [self.cluster.programs["flyball"], "adopt", "hpa/web", *flags]

    def check_that_it_scales(self, situation: str) -> None:
        """Gives each autoscaler another replica count as its minimum and maximum."""
        replicas = self.web.size() % 3 + 1
        autoscalers = self.autoscalers()
        assert autoscalers, f"{situation}: no autoscaler is left"

        limits: Object = {"spec": {"minReplicas": replicas, "maxReplicas": replicas}}
        self.kubectl("patch", *autoscalers, "--type=merge", f"--patch={json.dumps(limits)}")
        until(f"{situation}: {replicas} replicas from {autoscalers}", lambda: self.web.size() == replicas)

    def check_that_it_scales_and_can_finish(self, to: str, situation: str) -> None:
        self.check_that_it_scales(situation)

        self.cluster.run(*self.command(to, self.admin))
        assert len(self.autoscalers()) == 1, situation


def prepare(cluster: Cluster) -> Subjects[Handover]:
    cluster.apply_definitions(ROOT / "deploy/crds")
    cluster.start_built_in("1s")

    numbers = itertools.count()
    yield lambda: Handover(cluster, f"case-{next(numbers)}")


HANDOVERS = Setup(prepare)


def is_killed_after(handover: Handover, to: str, served: int) -> bool:
    """Runs `adopt`, and kills it when it sends more than `served` requests. The API server doesn't get that one."""
    cluster = handover.cluster
    numbers = itertools.count(1)
    is_held = threading.Event()
    has_ended = threading.Event()

    class Proxy(Quiet):
        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if next(numbers) > served:
                is_held.set()
                has_ended.wait()
                return

            server = http.client.HTTPSConnection(cluster.state["url"].removeprefix("https://"), context=cluster.tls)
            headers = {**self.headers, "authorization": f"Bearer {cluster.state['token']}"}
            server.request(self.command, self.path, body, headers)

            response = server.getresponse()
            self.send_response(response.status)
            self.send_header("Content-Type", response.headers["Content-Type"])
            self.end_headers()
            while part := response.read1():
                self.wfile.write(part)

        do_DELETE = do_PATCH = do_POST = do_PUT = do_GET

    proxy = Server(("127.0.0.1", 0), Proxy)
    kubeconfig = handover.kubeconfig(server=f"http://127.0.0.1:{cluster.serve(proxy)}")
    adopt = cluster.start("adopt", *handover.command(to, kubeconfig))
    until("a request to hold, or the end of adopt", lambda: is_held.is_set() or adopt.poll() is not None)

    adopt.kill()
    adopt.wait()
    has_ended.set()
    proxy.shutdown()

    assert is_held.is_set() or adopt.returncode == 0, cluster.log("adopt")
    return is_held.is_set()


@case(HANDOVERS, "long")
def killed_at_any_request_it_leaves_an_autoscaler_that_works(handover: Handover) -> None:
    with handover.controller(OF_CONTROLLER):
        for served in itertools.count():
            kills = 0
            for to in ("twin", "native"):
                kills += is_killed_after(handover, to, served)
                handover.check_that_it_scales_and_can_finish(to, f"to {to}, killed after {served} requests")

            if not kills:
                break

    assert served > 4, "it was hardly ever killed"


@case(HANDOVERS, "long")
def refused_any_permission_it_leaves_an_autoscaler_that_works(handover: Handover) -> None:
    verbs = ("get", "create", "patch", "delete")
    permissions = [Permission(group, HPAS, verb) for group in GROUPS.values() for verb in verbs]

    with handover.controller(OF_CONTROLLER):
        for missing in permissions:
            user = handover.user_with([one for one in permissions if one != missing])

            for to in ("twin", "native"):
                situation = f"to {to} without {missing}"
                needed = ("get", "create") if missing.group == GROUPS[to] else ("get", "delete")
                done = handover.cluster.execute(*handover.command(to, user))

                assert done.returncode == (FORBIDDEN_EXIT_CODE if missing.verb in needed else 0), (situation, done)
                handover.check_that_it_scales_and_can_finish(to, situation)


@case(HANDOVERS, "long")
def it_keeps_the_hpa_if_the_controller_may_not_scale_the_target(handover: Handover) -> None:
    for missing in TO_SCALE:
        with handover.controller([one for one in OF_CONTROLLER if one != missing]):
            error = handover.cluster.run(*handover.command("twin", handover.admin), code=FORBIDDEN_EXIT_CODE)

            assert f'cannot {missing.verb} resource "deployments/scale"' in error, error
            assert "fhpa/web is left" in error, error
            handover.check_that_it_scales(f"without {missing}")

    with handover.controller(OF_CONTROLLER):
        handover.check_that_it_scales_and_can_finish("twin", "with all permissions")
        handover.check_that_it_scales("the twin alone")
