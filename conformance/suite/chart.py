"""Installs the chart with Helm, and runs its pods as processes with their arguments, volumes and ServiceAccounts."""

import base64
import contextlib
import json
import re
import urllib.error
import urllib.request
from collections.abc import Iterator, Sequence
from pathlib import Path

from suite.case import Subjects
from suite.cluster import ROOT, Cluster
from suite.kubelet import Kubelet, Pod, new_address, running
from suite.objects import Object
from suite.port_forward import forward_port
from suite.timing import PATIENCE, until

CHART = ROOT / "deploy/chart"
LEASE_SECONDS = 30
# On a busy machine the API server can pause for longer than the usual Lease lasts.
LONG_LEASE = ("--leader-elect-lease-duration=5m", "--leader-elect-renew-deadline=4m")
OWN_CERTIFICATE = "podMetrics.serve.secretName=own,podMetrics.serve.caBundle=cGVt"
RELEASED_TAG = "released"
"""An image with this tag has the last release. Any other has the program under test."""
MISSING_IMAGE = "missing"
"""A pod with this repository stays pending, as after a failed pull."""
ALL_ADDRESSES = r"0\.0\.0\.0|\[::\]"


def sync_period(period: str) -> str:
    """The chart value that tells Flyball the period of the built-in controller."""
    return f"extraArgs={{--horizontal-pod-autoscaler-sync-period={period}}}"


def render(cluster: Cluster, *flags: str) -> str:
    """The manifests of a release in the namespace `default`. One that serves metrics needs `OWN_CERTIFICATE`."""
    return cluster.tool("helm", "template", "flyball", CHART, "--set=image.repository=flyball", *flags)


class Container:
    """The process of one of the chart's pods."""

    def __init__(self, release: Release, name: str, pod: Object, flags: Sequence[str] = (), server: str = "") -> None:
        """`pod` is a pod or its template. `server` is a proxy to use in place of the API server."""
        self.cluster = release.cluster
        self.namespace = release.namespace
        self.address = new_address()
        self.name = f"{name}@{self.address}"
        self.folder = self.cluster.folder / self.name
        self.folder.mkdir()

        container = pod["spec"]["containers"][0]
        arguments = [re.sub(ALL_ADDRESSES, self.address, word) for word in container["args"]]
        for path, copy in self.copy_volumes(pod).items():
            arguments = [word.replace(path, str(copy)) for word in arguments]

        if arguments != ["version"]:
            arguments += [f"--kubeconfig={self.write_kubeconfig(pod['spec'], server)}", *flags]

        self.is_controller = arguments[0] == "controller"
        program = "released-flyball" if container["image"].endswith(f":{RELEASED_TAG}") else "flyball"
        self.process = self.cluster.start(self.name, self.cluster.programs[program], *arguments)
        release.containers.append(self)

    def copy_volumes(self, pod: Object) -> dict[str, Path]:
        """Copies the files of its volumes. Returns the folder that takes the place of each mount path."""
        objects = f"/api/v1/namespaces/{self.namespace}"
        folders = {}

        for volume in pod["spec"].get("volumes", []):
            if "secret" in volume:
                data = self.cluster.api("GET", f"{objects}/secrets/{volume['secret']['secretName']}")["data"]
                files = {file: base64.b64decode(text) for file, text in data.items()}
            elif "configMap" in volume:
                data = self.cluster.api("GET", f"{objects}/configmaps/{volume['configMap']['name']}")["data"]
                files = {file: text.encode() for file, text in data.items()}
            elif "downwardAPI" in volume:
                fields = {
                    f"metadata.annotations['{key}']": text for key, text in pod["metadata"]["annotations"].items()
                }
                items = volume["downwardAPI"]["items"]
                files = {item["path"]: fields[item["fieldRef"]["fieldPath"]].encode() for item in items}
            else:
                continue

            folder = folders[volume["name"]] = self.folder / volume["name"]
            folder.mkdir()
            for file, content in files.items():
                (folder / file).write_bytes(content)

        mounts = pod["spec"]["containers"][0].get("volumeMounts", [])
        return {mount["mountPath"]: folders[mount["name"]] for mount in mounts if mount["name"] in folders}

    def write_kubeconfig(self, pod: Object, server: str) -> Path:
        config = json.loads(Path(self.cluster.state["kubeconfig"]).read_text())
        config["users"][0]["user"] = {"token": self.cluster.token(self.namespace, pod["serviceAccountName"])}
        if server:
            config["clusters"][0]["cluster"] = {"server": server}

        file = self.folder / "kubeconfig"
        file.write_text(json.dumps(config))
        return file

    def log(self) -> str:
        return self.cluster.log(self.name)

    def await_log(self, text: str) -> None:
        until(f"{text!r} in the log of {self.name}", lambda: text in self.log())

    def refusals(self) -> list[str]:
        """The lines of its log about requests that a role or an admission policy did not allow."""
        return [line for line in self.log().splitlines() if re.search("forbidden|denied", line.lower())]

    def page(self, path: str) -> str:
        """A page of its admin endpoint; empty while it has no address yet."""
        for address in re.findall(r"probes on (\S+)", self.log())[:1]:
            with urllib.request.urlopen(address + path, timeout=PATIENCE) as response:
                return str(response.read().decode())
        return ""

    def is_ready(self) -> bool:
        try:
            return bool(self.page("/readyz"))
        except OSError:
            return False

    def total(self, pattern: str) -> float:
        """The sum of its metrics whose name and labels match."""
        lines = self.page("/metrics").splitlines()
        return sum(float(line.split()[-1]) for line in lines if re.match(pattern, line))

    def assist_total(self, start: str) -> float:
        """The sum of the metrics of assist mode whose name and labels begin like this."""
        return self.total(re.escape(f"horizontal_pod_autoscaler_controller_assist_{start}"))


class Release:
    """A Helm release. A case starts its controllers when it wants them, or gives `run_pod` to the kubelet."""

    def __init__(self, cluster: Cluster, name: str = "flyball", namespace: str = "") -> None:
        self.cluster = cluster
        self.name = name
        self.namespace = namespace or name
        self.user = f"system:serviceaccount:{self.namespace}:{name}"
        self.containers: list[Container] = []
        """Each container so far."""
        self.replicas: list[Container] = []
        """The running controllers that `roll_out` and `add_replica` have started."""
        self.is_reachable = True
        """Whether the API server reaches new pods. A firewall can prevent that."""

    def helm(self, command: str, *words: object, code: int | None = 0) -> str:
        return self.cluster.run("helm", command, self.name, *words, f"--namespace={self.namespace}", code=code)

    def install(self, values: str, *flags: str, chart: Path = CHART) -> Release:
        self.helm("install", chart, "--create-namespace", f"--set=image.repository=flyball,{values}", *flags)
        return self

    def deployment(self) -> Object:
        return self.cluster.api("GET", f"/apis/apps/v1/namespaces/{self.namespace}/deployments/{self.name}")

    def token(self) -> str:
        return self.cluster.token(self.namespace, self.name)

    def start(self, *flags: str, only: str = "", server: str = "") -> Container:
        """Starts a controller. One that is `only` for a namespace needs no Lease, so each case can have its own."""
        if only:
            flags += (f"--namespaces={only}", "--leader-elect=false")
        return Container(self, only or self.name, self.deployment()["spec"]["template"], flags, server)

    @contextlib.contextmanager
    def controller(self, *flags: str, only: str = "") -> Iterator[Container]:
        """Runs a controller during a block. It must keep running, and none of its requests may be refused."""
        container = self.start(*flags, only=only)
        try:
            container.await_log("Starting HPA controller")
            yield container
            assert container.process.poll() is None, container.log()
        finally:
            container.process.kill()
            # A refusal also explains why the block has failed.
            assert not container.refusals(), container.refusals()[:3]

    def add_replica(self, *flags: str) -> None:
        replica = self.start(*flags)
        self.replicas.append(replica)
        until(f"{replica.name} to be ready", replica.is_ready)

    def roll_out(self, *flags: str) -> None:
        """Replaces the replicas one by one, as a rolling update does."""
        old = self.replicas
        self.replicas = []

        for _ in range(self.deployment()["spec"]["replicas"]):
            self.add_replica(*flags)
            if old:
                stopping = old.pop().process
                assert stopping.poll() is None, f"a replica of {self.name} has ended by itself"
                stopping.terminate()
                assert stopping.wait(PATIENCE) == 0, f"a replica of {self.name} has not stopped properly"

    def leader(self) -> Container:
        """A shadow has no election, and only one replica."""

        def leaders() -> list[Container]:
            return [one for one in self.replicas if len(self.replicas) == 1 or one.total("leader_election_master")]

        until(f"a leader of {self.name}", leaders)
        return leaders()[0]

    def controllers(self) -> list[Container]:
        """Each container so far that is not that of a Job."""
        return [one for one in self.containers if one.is_controller]

    def running_controllers(self) -> list[Container]:
        return [one for one in self.controllers() if one.process.poll() is None]

    def refusals(self) -> list[str]:
        return [line for container in self.containers for line in container.refusals()]

    def run_hook(self, pod: Pod) -> None:
        """The kubelet's runtime for only the pods of Jobs."""
        if job := pod.manifest["metadata"]["labels"].get("job-name"):
            code = Container(self, job, pod.manifest).process.wait()
            pod.report({"phase": "Failed" if code else "Succeeded"})

    def hook_log(self, job: str) -> str:
        """That of the last pod of a Job."""
        return [one for one in self.containers if one.name.startswith(f"{job}@")][-1].log()

    def run_pod(self, pod: Pod) -> None:
        """The kubelet's runtime for all pods of the release."""
        if pod.manifest["spec"]["containers"][0]["image"].startswith(f"{MISSING_IMAGE}:"):
            return
        if "job-name" in pod.manifest["metadata"]["labels"]:
            self.run_hook(pod)
            return

        container = None
        while not pod.deleted.wait(1):
            # Helm may not have created the pod's Secret yet, or may have deleted it already.
            with contextlib.suppress(urllib.error.HTTPError):
                container = container or Container(self, pod.name, pod.manifest)

            if container and container.is_ready():
                self.route_to(container)
                pod.report(running(age=0))
                pod.deleted.wait()

        if container:
            container.process.terminate()

    def route_to(self, container: Container) -> None:
        """Stands in for kube-proxy. Only a release that serves metrics has this Service."""
        if not self.is_reachable:
            return

        service = f"/api/v1/namespaces/{self.namespace}/services/{self.name}-metrics"
        with contextlib.suppress(urllib.error.HTTPError):
            own, *others = (one["port"] for one in self.cluster.api("GET", service)["spec"]["ports"])
            for port in others:
                forward_port(container.address, port, own)
            self.cluster.api("PATCH", service, {"spec": {"type": "ExternalName", "externalName": container.address}})


def served_apis(cluster: Cluster) -> list[str]:
    """While one of these has no server, no namespace of the cluster can be deleted."""
    apis = cluster.api("GET", "/apis/apiregistration.k8s.io/v1/apiservices")["items"]
    return [api["metadata"]["name"] for api in apis if api["spec"].get("service")]


def prepare_release(cluster: Cluster) -> Subjects[Release]:
    """A setup whose cases install and uninstall the release themselves. Its pods run."""
    release = Release(cluster)
    cluster.create_namespace(release.namespace)
    Kubelet(cluster).run(release.run_pod, release.namespace)
    yield lambda: release
