"""Turns HPAs into the series of kube-state-metrics, and serves them with a real Prometheus and an API server."""

import argparse
import json
import os
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "tools/referee"))

from history import HPA, Json, Labels
from measure import prometheus
from recorded import number, source_key

Sample = tuple[str, Labels, float]
TYPES = {"averageUtilization": "utilization", "averageValue": "average", "value": "value"}
ALL_VALUES = "/api/v1/export/csv?format=__value__&match%5B%5D=%7B__name__!=''%7D"
"""VictoriaMetrics' page with a line for each sample that a query can find."""


def of_metrics(series: str, metrics: list[Json] | None, part: str) -> Iterator[Sample]:
    """A failed metric has no sample. Of two samples with the same labels, Prometheus keeps the first."""
    values: dict[tuple[str, str, str], float] = {}
    for metric in filter(lambda metric: metric["type"], metrics or []):
        source = metric[source_key(metric)]
        name = source.get("name") or source["metric"]["name"]
        for field in TYPES.keys() & source[part].keys():
            values.setdefault((name, TYPES[field], source.get("container", "")), number(source[part][field]))

    for (name, kind, container), value in values.items():
        yield series, {"metric_name": name, "metric_target_type": kind, "container": container}, value


def of_hpa(spec: Json, status: Json) -> Iterator[Sample]:
    yield "spec_min_replicas", {}, spec["minReplicas"]
    yield "spec_max_replicas", {}, spec["maxReplicas"]
    yield "status_current_replicas", {}, status.get("currentReplicas", 0)
    yield "status_desired_replicas", {}, status["desiredReplicas"]
    yield from of_metrics("spec_target_metric", spec["metrics"], "target")
    yield from of_metrics("status_target_metric", status["currentMetrics"], "current")

    for way in ("Up", "Down"):
        if "tolerance" in (rules := spec.get("behavior", {}).get(f"scale{way}", {})):
            yield f"spec_behavior_scale_{way.lower()}_tolerance", {}, number(rules["tolerance"])

    for condition in status["conditions"]:
        labels = {"condition": condition["type"], "status": "true"}
        yield "status_condition", labels, int(condition["status"] == "True")


def scrape(name: str, spec: Json, status: Json, workload: dict[str, int]) -> Iterator[Sample]:
    """The samples of an HPA, and of its Deployment. `workload` has the values of series such as `spec_replicas`."""
    for series, labels, value in of_hpa(spec, status):
        yield HPA + series, {"horizontalpodautoscaler": name, **labels}, value
    for series, count in workload.items():
        yield f"kube_deployment_{series}", {"deployment": name}, count


def open_metrics(samples: Iterable[Sample], second: float, **more: str) -> Iterator[str]:
    for series, labels, value in samples:
        pairs = {"namespace": "default", **more, **labels}.items()
        text = ",".join(f'{label}="{text}"' for label, text in pairs if text)
        yield f"{series}{{{text}}} {value} {second}\n"


def target(name: str) -> Json:
    return {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}}


def manifest(name: str, spec: Json) -> Json:
    head = {"apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": name}}
    return head | {"spec": spec}


def command_line(description: str | None, flyball: str) -> argparse.ArgumentParser:
    """A parser with the flags that name the programs."""
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--flyball", default=os.environ.get("FLYBALL_BINARY", flyball))
    parser.add_argument("--oracle", help="such as target/oracle/oracle; without it, only the recorded cases work")
    parser.add_argument("--tools", type=Path, default="target/tools/bin", help="has kubectl, prometheus and promtool")
    return parser


@contextmanager
def in_prometheus(tools: Path, samples: Path) -> Iterator[str]:
    """Serves a file of samples, and gives the URL."""
    blocks = ["tsdb", "create-blocks-from", "--quiet", "--max-block-duration=500h", "openmetrics"]
    subprocess.run([tools / "promtool", *blocks, samples, samples.with_name("data")], check=True)

    with prometheus(str(tools / "prometheus"), samples.parent) as url:
        yield url


@contextmanager
def in_victoria_metrics(tools: Path, samples: Path) -> Iterator[str]:
    """The same with VictoriaMetrics, which does not log the port that it gets for 0."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        address = f"127.0.0.1:{free.getsockname()[1]}"
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def await_page(path: str, is_complete: Callable[[str], bool]) -> None:
        for _ in range(600):
            with suppress(OSError), client.open(f"http://{address}{path}") as page:
                if is_complete(page.read().decode()):
                    return
            time.sleep(0.2)
        raise TimeoutError(f"VictoriaMetrics' page {path} is still incomplete")

    flags = [f"-storageDataPath={samples.with_name('data')}", "-retentionPeriod=100y", f"-httpListenAddr={address}"]
    with subprocess.Popen([tools / "victoria-metrics", "-loggerLevel=ERROR", *flags]) as server:
        try:
            await_page("/health", lambda page: page == "OK")
            text = samples.read_bytes()
            client.open(f"http://{address}/api/v1/import/prometheus", text).close()

            count = text.count(b"\n") - 1
            await_page("/metrics", lambda page: f"vm_rows_added_to_storage_total {count}\n" in page)
            client.open(f"http://{address}/internal/force_flush").close()

            # That request doesn't wait for samples that a periodic flush has already taken.
            await_page(ALL_VALUES, lambda page: page.count("\n") == count)
            yield f"http://{address}"
        finally:
            server.kill()


@contextmanager
def servers(
    args: argparse.Namespace,
    specs: dict[str, Json],
    lines: Iterable[str],
    store: Callable[[Path, Path], AbstractContextManager[str]] = in_prometheus,
) -> Iterator[list[str]]:
    """Serves these HPAs and samples, and gives the flags with which a command finds both."""
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        with (folder / "samples.txt").open("w") as file:
            file.writelines(lines)
            file.write("# EOF\n")

        items = {"apiVersion": "v1", "kind": "List", "items": [manifest(*pair) for pair in specs.items()]}
        kubeconfig = f"--kubeconfig={folder}/plane/kubeconfig"
        create = [args.tools / "kubectl", kubeconfig, f"--cache-dir={folder}", "create", "--validate=false", "-f-"]
        plane = [args.flyball, "plane", f"--data-dir={folder}/plane"]

        with subprocess.Popen(plane, stdout=subprocess.PIPE) as server:
            try:
                assert server.stdout and server.stdout.readline(), "the API server has not started"
                subprocess.run(create, input=json.dumps(items), text=True, stdout=subprocess.DEVNULL, check=True)
                with store(args.tools, folder / "samples.txt") as url:
                    yield [kubeconfig, f"--prometheus={url}"]
            finally:
                server.kill()
