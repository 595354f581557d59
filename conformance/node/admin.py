"""The cluster of the real node, as its administrator sees it. It only works inside `node run`."""

import contextlib
import json
import os
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
RUN = Path(os.environ["NODE_DIR"]) / "run"

FLYBALL = "system:serviceaccount:flyball:flyball"
BUILT_IN = "system:serviceaccount:kube-system:horizontal-pod-autoscaler"

PATIENCE = 900
"""The seconds after which any wait fails. It is long, so that a busy machine only slows the trial down."""

TLS = ssl.create_default_context(cafile=RUN / "ca.crt")
TLS.load_cert_chain(RUN / "admin.crt", RUN / "admin.key")


def say(text: str) -> None:
    """Prints a line with the time."""
    print(time.strftime("%T", time.gmtime()), text, flush=True)


def shell(command: str, succeeds: bool = True) -> str:
    """Runs commands in the root of the project. Returns their output, or the errors if they are expected to fail."""
    say(f"$ {command}")
    done = subprocess.run(["sh", "-ec", command], cwd=ROOT, text=True, capture_output=True, check=False)
    assert (done.returncode == 0) == succeeds, f"it ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout if succeeds else done.stderr


@contextlib.contextmanager
def applied(manifest: str) -> Iterator[None]:
    """Creates the objects of a file in this folder, and deletes them afterwards. After a failure, they stay."""
    path = (HERE / manifest).relative_to(ROOT)
    shell(f"kubectl apply -f {path}")
    yield
    shell(f"kubectl delete -f {path}")


def raw(path: str, accept: str = "application/json") -> bytes:
    """The response of the API server. Raises OSError while the server is down."""
    request = urllib.request.Request(f"https://10.77.0.1/{path}", headers={"Accept": accept})
    with urllib.request.urlopen(request, context=TLS, timeout=60) as response:
        return bytes(response.read())


def get(path: str) -> Any:
    """The same as JSON."""
    return json.loads(raw(path))


def has_condition(resource: Any, kind: str) -> bool:
    """Whether that condition is true."""
    conditions = resource["status"].get("conditions", [])
    return any(one["type"] == kind and one["status"] == "True" for one in conditions)


def pods(namespace: str, selector: str) -> list[Any]:
    """Leaves out those that are being deleted."""
    found = get(f"api/v1/namespaces/{namespace}/pods?labelSelector={selector}")["items"]
    return [pod for pod in found if "deletionTimestamp" not in pod["metadata"]]


def size(workload: str) -> int:
    """The number of pods that a Deployment should have."""
    return int(get(f"apis/apps/v1/namespaces/default/deployments/{workload}")["spec"]["replicas"])


def ready(workload: str) -> list[str]:
    """The addresses of its ready pods."""
    return [pod["status"]["podIP"] for pod in pods("default", f"app={workload}") if has_condition(pod, "Ready")]


def wait(what: str, is_true: Callable[[], object]) -> None:
    """Waits for something, and prints how long that took. The trial ends if it doesn't happen."""
    began = time.monotonic()
    while time.monotonic() < began + PATIENCE:
        try:
            if is_true():
                return say(f"{what} after {time.monotonic() - began:.0f} s")
        except OSError:
            pass
        time.sleep(1)
    raise AssertionError(f"waited {PATIENCE} s in vain for: {what}")


def audit() -> list[Any]:
    """The requests of Flyball's pods, and all writes of a size."""
    complete_lines = (RUN / "audit.log").read_text().split("\n")[:-1]
    return [json.loads(line) for line in complete_lines]


@contextlib.contextmanager
def scaled_only_by(user: str) -> Iterator[None]:
    """This user must write a size meanwhile, and no other may."""
    earlier = len(_scalers())
    yield

    wait("a write of the size in the audit log", lambda: _scalers()[earlier:])
    users = set(_scalers()[earlier:])
    assert users == {user}, f"the size was written by {users}, and not only by {user}"


def _scalers() -> list[str]:
    """The user of each successful write of a size."""
    writes = (one for one in audit() if "requestObject" in one and "dryRun" not in one["requestURI"])
    return [one["user"]["username"] for one in writes if one["responseStatus"]["code"] == 200]
