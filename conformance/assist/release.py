"""A release of the chart on servers without a kubelet: processes with the arguments and the ServiceAccount of its
Deployment stand in for the pods."""

import json
import re
import subprocess
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from beside import ROOT, Cluster, until

CHART = ROOT / "deploy/chart"
LEASE_SECONDS = 15


@dataclass
class Replica:
    """One pod of the chart's Deployment."""

    log: Path
    process: "subprocess.Popen[bytes]"

    def page(self, path: str) -> str:
        """A page of its admin endpoint; empty while it has no address yet."""
        for address in re.findall(r"probes on (\S+)", self.log.read_text())[:1]:
            with urllib.request.urlopen(address + path, timeout=30) as response:
                return str(response.read().decode())
        return ""

    def total(self, pattern: str) -> float:
        """The sum of its metrics whose name and labels match."""
        lines = self.page("/metrics").splitlines()
        return sum(float(line.split()[-1]) for line in lines if re.match(pattern, line))


class Release:
    """`programs` has the program for each image tag."""

    def __init__(self, cluster: Cluster, name: str, programs: Mapping[str, Path]) -> None:
        self.cluster, self.name, self.programs = cluster, name, programs
        self.user = f"system:serviceaccount:{name}:{name}"
        self.replicas: list[Replica] = []
        self.logs: list[Path] = []

    def helm(self, *words: object) -> None:
        """Runs Helm, and then replaces the replicas one by one, as a rolling update does."""
        self.cluster.tool("helm", words[0], self.name, *words[1:], f"--namespace={self.name}")
        old, self.replicas = self.replicas, []
        deployment = self.cluster.api("GET", f"/apis/apps/v1/namespaces/{self.name}/deployments/{self.name}")
        for _ in range(deployment["spec"]["replicas"]):
            self.start_replica()
            if old:
                stopping = old.pop().process
                assert stopping.poll() is None, f"a replica of {self.name} has ended by itself"
                stopping.terminate()
                assert stopping.wait(30) == 0, f"a replica of {self.name} has not stopped properly"

    def install(self, values: str, chart: Path = CHART) -> None:
        self.helm("install", chart, "--create-namespace", f"--set=image.repository=flyball,{values}")

    def start_replica(self) -> None:
        """Returns when it is ready."""
        api, name = self.cluster.api, self.name
        deployment = api("GET", f"/apis/apps/v1/namespaces/{name}/deployments/{name}")
        container = deployment["spec"]["template"]["spec"]["containers"][0]
        account = f"/api/v1/namespaces/{name}/serviceaccounts/{name}/token"
        config = json.loads(Path(self.cluster.state["kubeconfig"]).read_text())
        token = api("POST", account, {"spec": {"expirationSeconds": 7 * 86400}})["status"]["token"]
        config["users"][0]["user"] = {"token": token}
        pod = f"{name}-{len(self.logs)}"
        file = self.cluster.folder / f"{pod}.kubeconfig"
        file.write_text(json.dumps(config))
        arguments = [word for word in container["args"] if not word.startswith("--admin-address")]
        program = self.programs[container["image"].split(":")[-1]]
        process = self.cluster.start(pod, program, *arguments, f"--kubeconfig={file}", "--admin-address=127.0.0.1:0")
        replica = Replica(self.cluster.folder / f"{pod}.log", process)
        self.logs.append(replica.log)
        self.replicas.append(replica)
        until(f"{pod} to be ready", lambda: replica.page("/readyz"))

    def leader(self) -> Replica:
        """A shadow has no election, and only one replica."""

        def leaders() -> list[Replica]:
            return [one for one in self.replicas if len(self.replicas) == 1 or one.total("leader_election_master")]

        until(f"a leader of {self.name}", leaders)
        return leaders()[0]

    def refusals(self) -> list[str]:
        """The lines in the logs of all its replicas about requests that were not allowed."""
        lines = [line for log in self.logs for line in log.read_text().splitlines()]
        return [line for line in lines if "forbidden" in line.lower()]
