"""Runs Flyball, and the tools that judge it."""

import os
import subprocess
from pathlib import Path


class ToolError(Exception):
    """A tool rejected its input."""


def environment() -> dict[str, str]:
    """Without a kubeconfig, no program can reach the cluster of whoever runs the test."""
    inherited = {name: os.environ[name] for name in ["PATH", "TMPDIR"] if name in os.environ}
    return {**inherited, "KUBECONFIG": os.devnull}


def tool(*command: str | Path, text: str = "") -> str:
    # Helm and kubectl mostly start up here, which is cheaper with one thread and no garbage collection.
    variables = {**environment(), "GOMAXPROCS": "1", "GOGC": "off"}
    done = subprocess.run(command, input=text, env=variables, capture_output=True, text=True, check=False)
    if done.returncode:
        raise ToolError(f"{command[0]} {command[1]}: {' '.join(done.stderr.split())}")
    return done.stdout


def run_flyball(
    flyball: Path, arguments: list[str], folder: Path, timeout: float | None = None
) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [flyball, *arguments],
        cwd=folder,
        env={**environment(), "HOME": str(folder.parent)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=timeout,
        check=False,
    )


def last_message(done: subprocess.CompletedProcess[str]) -> str:
    """The error with the lines that explain it, or else the last line of the output."""
    lines = (done.stdout + done.stderr).strip().splitlines()
    errors = [number for number, line in enumerate(lines) if line.startswith(("flyball:", "error:"))]
    return " ".join(" ".join(lines[errors[0] :] if errors else lines[-1:]).split())
