"""What each script uses: the controller as a process, a way to wait, and the verdict."""

import argparse
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import traceback
import urllib.error
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn, Self

from mock import Api
from wire import Object

Verdict = tuple[bool, str]
"""Whether the controller did what is right, and a text with the figures."""
LIMIT_S = 390
"""Ends a script that hangs, before `cargo xtask` does."""
PATIENCE_S = 60
"""How long to wait for something that has to happen. It says nothing about the controller's speed."""


class Controller:
    """The process `BINARY controller`. Unless flags change it, it syncs each second and needs no Lease."""

    def __init__(
        self,
        binary: str,
        server: Api | Object | None,
        *flags: str,
        env: dict[str, str] | None = None,
        under: tuple[str, ...] = (),
    ) -> None:
        """`server` may also be the content of a kubeconfig, or None; `under` is a command that starts the binary."""
        self.folder = tempfile.TemporaryDirectory()
        command = [*under, binary, "controller", "--admin-address=127.0.0.1:0"]
        if server is not None:
            config = kubeconfig(server.url) if isinstance(server, Api) else server
            command.append(f"--kubeconfig={write(Path(self.folder.name, 'kubeconfig'), config)}")
        usual = ["--horizontal-pod-autoscaler-sync-period=1s", "--leader-elect=false"]
        command += [flag for flag in usual if flag.split("=")[0] not in {own.split("=")[0] for own in flags}]
        self.errors = Path(self.folder.name, "stderr")
        clean = {name: value for name, value in os.environ.items() if not re.search("proxy|kube", name, re.IGNORECASE)}
        with self.errors.open("w") as errors:
            self.process = subprocess.Popen([*command, *flags], stderr=errors, env=clean | (env or {}))

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()
        self.folder.cleanup()

    def log(self) -> str:
        """What it has written to stderr so far."""
        return re.sub(r"\x1b\[\d*m", "", self.errors.read_text())

    def runs(self) -> bool:
        """Whether the process still runs."""
        return self.process.poll() is None

    def admin(self, path: str) -> tuple[int, str]:
        """Status and text of a path such as /readyz."""
        wait(lambda: "on http://" in self.log())
        url = re.search(r"on (http://[\d.:]+)", self.log())
        try:
            with urllib.request.urlopen(f"{url and url[1]}{path}", timeout=PATIENCE_S) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()

    def total(self, name: str) -> float:
        """The sum of all series of one of its metrics, whose name is given without the common prefix."""
        pattern = rf"^horizontal_pod_autoscaler_controller_{name}\b.* (\S+)$"
        return sum(map(float, re.findall(pattern, self.admin("/metrics")[1], re.MULTILINE)))

    def has_rounds(self) -> bool:
        """Whether both its gauge and its log say that rounds are on."""
        return self.total("autoscalers_in_rounds") > 0 and "Shared reads are on" in self.log()


def kubeconfig(url: str, user: Object | None = None, cluster: Object | None = None) -> Object:
    """A kubeconfig with one context, called mock."""
    return {
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "mock",
        "contexts": [{"name": "mock", "context": {"cluster": "mock", "user": "mock"}}],
        "clusters": [{"name": "mock", "cluster": {"server": url} | (cluster or {})}],
        "users": [{"name": "mock", "user": user or {}}],
    }


def write(file: Path, value: Object) -> Path:
    """Writes JSON, which is also YAML, and returns the file."""
    file.write_text(json.dumps(value))
    return file


def wait(condition: Callable[[], object], limit_s: float = PATIENCE_S) -> float | None:
    """Waits until the condition holds. Returns the seconds that took, or None after the limit."""
    started = time.monotonic()
    while (waited := time.monotonic() - started) < limit_s:
        if condition():
            return waited
        time.sleep(0.05)
    return None


def too_late(*_: object) -> NoReturn:
    """Ends a script that hangs."""
    raise TimeoutError(f"no result within {LIMIT_S} s")


def main(check: Callable[[str, bool], Verdict]) -> None:
    """Runs `check(binary, faulty)`, prints one line, and exits with 0 (ok), 1 (fault) or 2 (no result)."""
    parser = argparse.ArgumentParser(description=sys.modules["__main__"].__doc__)
    parser.add_argument("binary", help="the flyball program to test")
    parser.add_argument("--without-fault", action="store_true", help="make no fault; the result must be ok")
    arguments = parser.parse_args()
    signal.signal(signal.SIGALRM, too_late)
    signal.alarm(LIMIT_S)
    try:
        right, figure = check(arguments.binary, not arguments.without_fault)
    except Exception:  # noqa: BLE001, whatever went wrong, there is no result
        traceback.print_exc()
        sys.exit(2)
    print("ok   " if right else "FAULT", figure)
    sys.exit(0 if right else 1)
