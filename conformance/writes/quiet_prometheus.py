"""Serves a record of oversized services from a real Prometheus on loopback."""

import contextlib
import socket
import subprocess
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from programs import ToolError

UNTIL = "2026-03-16T00:00:00Z"
HOURS = 25
STEP_SECONDS = 120
PODS = ["7d9f8b6c54-x2x4b", "7d9f8b6c54-x2x4c"]
CORES_PER_POD = 0.05


def samples(namespace: str, services: list[str]) -> Iterator[str]:
    end = int(datetime.fromisoformat(UNTIL).timestamp())
    times = range(end - HOURS * 3600 - 600, end + 600, STEP_SECONDS)
    for service in services:
        autoscaler = f'{{namespace="{namespace}",horizontalpodautoscaler="{service}"}}'
        for series in [
            f"kube_horizontalpodautoscaler_status_desired_replicas{autoscaler}",
            f"kube_horizontalpodautoscaler_status_current_replicas{autoscaler}",
            f'kube_deployment_status_replicas_ready{{namespace="{namespace}",deployment="{service}"}}',
        ]:
            yield from (f"{series} {len(PODS)} {at}\n" for at in times)
        for pod in PODS:
            series = (
                f'container_cpu_usage_seconds_total{{namespace="{namespace}",pod="{service}-{pod}",container="app"}}'
            )
            yield from (f"{series} {(at - times.start) * CORES_PER_POD:.1f} {at}\n" for at in times)
    yield "# EOF\n"


@contextlib.contextmanager
def serving(home: Path, namespace: str, services: list[str]) -> Iterator[str]:
    """Gives the URL."""
    with (home / "samples").open("w") as file:
        file.writelines(samples(namespace, services))
    blocks = ["create-blocks-from", "--quiet", "--max-block-duration=500h", "openmetrics"]
    subprocess.run(["promtool", "tsdb", *blocks, "samples", "data"], cwd=home, check=True, stdout=subprocess.DEVNULL)
    (home / "prometheus.yml").write_text("{}")

    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    flags = ["--storage.tsdb.path=data", "--storage.tsdb.retention.time=50y", f"--web.listen-address={address}"]
    command = ["prometheus", "--config.file=prometheus.yml", *flags]
    log = home / "prometheus.log"
    with log.open("w") as file, subprocess.Popen(command, cwd=home, stderr=file) as server:
        try:
            deadline = time.monotonic() + 120
            while "ready to receive" not in log.read_text():
                if server.poll() is not None or deadline < time.monotonic():
                    raise ToolError(f"Prometheus did not start: {log.read_text()}")
                time.sleep(0.1)
            yield f"http://{address}"
        finally:
            server.terminate()
