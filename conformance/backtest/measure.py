#!/usr/bin/env python3
"""Measures `flyball backtest` with recorded loads: how well it replays the upstream controller, and how long it takes."""

import argparse
import json
import os
import re
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import history
from history import Json

TARGET = {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 70}}}
SPEC = {"minReplicas": 2, "maxReplicas": 400, "metrics": [TARGET]}


@contextmanager
def prometheus(program: str, folder: Path) -> Iterator[str]:
    """Serves the history in a folder, and gives the URL."""
    (folder / "prometheus.yml").touch()
    flags = ["--web.listen-address=127.0.0.1:0", "--storage.tsdb.path=data", "--storage.tsdb.max-block-duration=2h"]
    flags.append("--config.file=prometheus.yml")
    log = folder / "log"
    with log.open("w") as file, subprocess.Popen([Path(program).absolute(), *flags], cwd=folder, stderr=file) as server:
        try:
            # On a busy machine, either line can come first.
            while not all(line in log.read_text() for line in ("Server is ready", "Listening on")):
                assert server.poll() is None, log.read_text()
                time.sleep(0.1)
            yield "http://" + re.findall(r'"Listening on" address=(\S+)', log.read_text())[0]
        finally:
            server.kill()


def aliases(args: argparse.Namespace, url: str, folder: Path) -> str:
    """Writes each manifest into several namespaces, and starts a proxy that asks Prometheus for the real one.

    Prometheus keeps no results, so it has the same work for each. All names have the same length, so that they can be
    replaced in a compressed request of remote read. Returns the URL of the proxy.
    """
    for file in (args.folder / "manifests").iterdir():
        for number in range(args.names):
            text = file.read_text().replace('"shop"', f'"q{number:03}"')
            (folder / f"{number}-{file.name}").write_text(text)

    class Proxy(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            path, body = (re.sub(rb"q\d{3}", b"shop", text) for text in (self.path.encode(), body))
            server = HTTPConnection(url.removeprefix("http://"))
            server.request(self.command, path.decode(), body, dict(self.headers))
            response = server.getresponse()
            self.send_response_only(response.status)
            for name in ("Content-Type", "Content-Encoding"):
                if value := response.getheader(name):
                    self.send_header(name, value)
            # Flyball only takes chunks if it can tell their end from a lost connection.
            answer = response.read()
            self.send_header("Content-Length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)
            server.close()

        def do_POST(self) -> None:
            self.do_GET()

    proxy = ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    return f"http://127.0.0.1:{proxy.server_port}"


def backtest(args: argparse.Namespace, url: str, manifests: Path, installation: str) -> tuple[list[Json], float, float]:
    """The rows of a run with about ten candidates each, its seconds, and its most memory in MiB."""
    command = [args.flyball, "backtest", "-A", "-f", manifests, "--prometheus", url, "--search-time=0s"]
    command += [f"--since={args.hours}h", "--until=2026-03-02T00:00:00Z", f"--cluster-label=cluster={installation}"]
    start = time.monotonic()
    with subprocess.Popen([*command, "-ojson"], stdout=subprocess.PIPE) as process:
        assert process.stdout
        report = json.load(process.stdout)
        memory = os.wait4(process.pid, 0)[2].ru_maxrss / 1024
    return sorted(report["autoscalers"], key=lambda row: row["name"]), time.monotonic() - start, memory


def cases(args: argparse.Namespace) -> list[Json]:
    """A case for each trace, or else copies of a daily wave of about ten pods."""
    if not args.traces:
        names = [f"web{number}" for number in range(args.copies)]
        return [{"name": "web", "names": names, "load": {"low": 3, "high": 11, "period": 86_400}, "spec": SPEC}]
    common = {"spec": SPEC, "replicas": 30, "installations": ["full", "slow"]}
    return [{"name": file.stem, "load": {"csv": str(file)}, **common} for file in sorted(args.traces.glob("*.csv"))]


def measure(args: argparse.Namespace) -> None:
    """Prints the figures."""
    if not (args.folder / "data").exists():
        history.write(cases(args), args.hours, args.oracle, args.promtool, args.folder)
    with prometheus(args.prometheus, args.folder) as url, tempfile.TemporaryDirectory() as renamed:
        manifests = args.folder / "manifests"
        if args.names > 1:
            rows, seconds, memory = backtest(args, aliases(args, url, Path(renamed)), Path(renamed), "full")
        else:
            rows, seconds, memory = backtest(args, url, manifests, "full")
        print(f"{len(rows)} autoscalers for {args.hours} hours: {seconds:.1f} s, {memory:.0f} MiB")
        if not args.traces:
            assert all(row["today"] for row in rows), rows[0]
            return
        print("| trace | agreeing, 30 s | pod-hours, 30 s | agreeing, 60 s | pod-hours, 60 s |\n|---|---|---|---|---|")
        for pair in zip(rows, backtest(args, url, manifests, "slow")[0], strict=True):
            fits = [f"{row['fit']['agreeing_percent']} % | {row['fit']['pod_hours_percent']:+} %" for row in pair]
            print(f"| {pair[0]['name']} | {' | '.join(fits)} |")


def main() -> None:
    """Measures what the flags say."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--traces", type=Path, help="a folder with CSV files of seconds and cores")
    parser.add_argument("--copies", type=int, default=20, help="without traces, the number of autoscalers")
    parser.add_argument("--names", type=int, default=1, help="reads each in so many namespaces, up to 1,000")
    parser.add_argument("--hours", type=int, default=168)
    parser.add_argument("--folder", type=Path, help="keeps the history for the next run")
    parser.add_argument("--flyball", default=os.environ.get("FLYBALL_BINARY", "target/release/flyball"))
    parser.add_argument("--oracle", default="target/oracle/oracle")
    parser.add_argument("--prometheus", default="target/tools/bin/prometheus")
    parser.add_argument("--promtool", default="target/tools/bin/promtool")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        args.folder = args.folder or Path(temporary)
        measure(args)


if __name__ == "__main__":
    main()
