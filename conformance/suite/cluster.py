"""The real servers of one cluster, and the programs that a user runs on it."""

import contextlib
import json
import os
import ssl
import subprocess
import threading
import urllib.request
from collections.abc import Iterator, Mapping
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from suite.manual import block
from suite.objects import Object
from suite.timing import PATIENCE, until

ROOT = Path(__file__).resolve().parents[2]


class Cluster(contextlib.ExitStack):
    """The servers, as their administrator. Processes that are started through it end with it."""

    def __init__(self, state: Path, programs: Mapping[str, Path]) -> None:
        super().__init__()
        self.state: Object = json.loads(state.read_text())
        self.folder = state.parent
        self.programs = programs
        """The paths of Flyball, the tools and the declared neighbours."""
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        """The last one that was started under each name."""
        self.tls = ssl.create_default_context(cafile=self.state["ca_file"])

        # Commands run here as the manual has them.
        (self.folder / "deploy").symlink_to(ROOT / "deploy")
        for name in ("flyball", "helm", "kubectl"):
            (self.folder / name).symlink_to(programs[name])
        self.write_own_values()

    def write_own_values(self, **values: object) -> None:
        """Writes the manual's `my-values.yaml`, with these values in addition."""
        more = "".join(f"{name}: {json.dumps(value)}\n" for name, value in values.items())
        (self.folder / "my-values.yaml").write_text(block("install.md", "Your values", "yaml") + more)

    def api(self, method: str, path: str, body: object = None, token: str = "") -> Object:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {token or self.state['token']}", "Content-Type": kind}
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.state["url"] + path, data, headers, method=method)
        with urllib.request.urlopen(request, timeout=PATIENCE, context=self.tls) as response:
            answer: Object = json.load(response)
        return answer

    def minor(self) -> int:
        return int(self.api("GET", "/version")["gitVersion"].split(".")[1])

    def watch(self, path: str) -> Iterator[Object]:
        """The events of a collection. The server ends a watch that is read too slowly, and then it is resumed."""
        version = "0"
        while True:
            url = f"{self.state['url']}{path}?watch=1&resourceVersion={version}&timeoutSeconds=86400"
            request = urllib.request.Request(url, headers={"Authorization": f"Bearer {self.state['token']}"})

            with urllib.request.urlopen(request, context=self.tls) as response:
                for event in map(json.loads, response):
                    version = event["object"]["metadata"]["resourceVersion"]
                    yield event

    def requests_of(self, user: str) -> list[Object]:
        """The entries of the audit log for this user."""
        # The last line may be incomplete.
        lines = Path(self.state["audit_log"]).read_text().split("\n")[:-1]
        return [json.loads(line) for line in lines if f'"user":{{"username":"{user}"' in line]

    def token(self, namespace: str, account: str) -> str:
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/{account}/token"
        return str(self.api("POST", path, {"spec": {"expirationSeconds": 7 * 86400}})["status"]["token"])

    def create_namespace(self, name: str) -> None:
        """Returns when pods can be created in it."""
        self.api("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        until("the default account", lambda: self.api("GET", f"/api/v1/namespaces/{name}/serviceaccounts/default"))

    def define(self, group: str, kind: str, version: str = "v1alpha1", **subresources: object) -> None:
        """Creates a CRD that accepts all fields."""
        plural = f"{kind.lower()}s"
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        served = {"name": version, "served": True, "storage": True, "schema": schema, "subresources": subresources}
        spec = {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": [served]}
        metadata = {"name": f"{plural}.{group}", "annotations": {"api-approved.kubernetes.io": "unapproved"}}

        definition = {"metadata": metadata, "spec": spec}
        self.api("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
        until(f"the kind {kind}", lambda: self.api("GET", f"/apis/{group}/{version}/{plural}"))

    def apply_definitions(self, folder: Path) -> None:
        self.tool("kubectl", "apply", "--server-side", "-f", f"{folder}/")

        # `kubectl wait` fails at once for a definition that has no conditions yet.
        wait = ("kubectl", "wait", "--for=condition=Established", "crd", "--all")
        until("established definitions", lambda: self.execute(*wait).returncode == 0)

    def execute(self, *words: object, text: str = "") -> subprocess.CompletedProcess[str]:
        """Runs a program as a user would, with `text` as its input. `commands.log` keeps the output."""
        environment = {
            "KUBECONFIG": self.state["kubeconfig"],
            "HOME": str(self.folder),
            "PATH": f"{self.folder}:{os.defpath}",
        }
        command = [str(word) for word in words]
        done = subprocess.run(
            command, input=text, text=True, cwd=self.folder, env=environment, capture_output=True, check=False
        )

        with (self.folder / "commands.log").open("a") as log:
            log.write(f"$ {' '.join(command)}\n{done.stdout}{done.stderr}\n")
        return done

    def tool(self, *words: object, text: str = "") -> str:
        """The standard output of a program that must succeed."""
        done = self.execute(*words, text=text)
        assert done.returncode == 0, done
        return done.stdout

    def run(self, *words: object, text: str = "", code: int | None = 0) -> str:
        """All that a program prints. It must exit with `code`, unless that is None."""
        done = self.execute(*words, text=text)
        assert code in (None, done.returncode), done
        return done.stdout + done.stderr

    def shell(self, commands: str, succeeds: bool = True) -> str:
        """Runs commands until one fails, and returns all that they print."""
        ended = self.execute("bash", "-ec", f"exec 2>&1\n{commands}")
        assert (ended.returncode == 0) == succeeds, f"exit code {ended.returncode}: {commands}\n{ended.stdout}"
        return ended.stdout

    def start(self, name: str, *words: object, **environment: str) -> subprocess.Popen[bytes]:
        with (self.folder / f"{name}.log").open("ab") as log:
            process = subprocess.Popen(
                [str(word) for word in words], stdout=log, stderr=log, cwd=self.folder, env=os.environ | environment
            )
        self.callback(process.wait)
        self.callback(process.kill)
        self.processes[name] = process
        return process

    def log(self, name: str) -> str:
        return (self.folder / f"{name}.log").read_text()

    def start_built_in(self, period: str, *flags: str) -> subprocess.Popen[bytes]:
        return self.start(
            "built-in",
            self.programs["kubernetes"] / "kube-controller-manager",
            f"--kubeconfig={self.folder / 'controllers.kubeconfig'}",
            "--controllers=horizontal-pod-autoscaler-controller",
            f"--horizontal-pod-autoscaler-sync-period={period}",
            *("--leader-elect=false", "--secure-port=0", "--kube-api-qps=200", "--kube-api-burst=200"),
            *flags,
        )

    def serve(self, server: ThreadingHTTPServer) -> int:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.callback(server.shutdown)
        return server.server_port


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, *_: object) -> None:
        """Clients are killed in the middle of requests."""


class Quiet(BaseHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass
