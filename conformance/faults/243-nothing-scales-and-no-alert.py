"""If the writes of a scale are refused, an alert has to become active, and to end when they work again."""

import contextlib
import json
import os
import re
import subprocess
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path

from cluster import Cluster, need
from mock import failure
from trial import Controller, Verdict, main, wait, write

RULES = Path(__file__).resolve().parents[2] / "deploy/monitoring/rules.yaml"
ALERT = "FlyballSyncsFail"


@contextlib.contextmanager
def prometheus(controller: Controller) -> Iterator[Callable[[], set[str]]]:
    """Runs it with the project's rules. Yields a function that returns the pending and firing alerts."""
    folder = Path(controller.folder.name)
    job = {"job_name": "flyball", "static_configs": [{"targets": re.findall(r"on http://(\S+)", controller.log())}]}
    intervals = {"scrape_interval": "2s", "evaluation_interval": "2s"}
    config = write(folder / "config", {"global": intervals, "rule_files": [str(RULES)], "scrape_configs": [job]})

    log = folder / "prometheus.log"
    command = [
        os.environ.get("PROMETHEUS", "prometheus"),
        f"--config.file={config}",
        "--web.listen-address=127.0.0.1:0",
    ]

    def active_alerts() -> set[str]:
        address = re.findall(r'"Listening on" .*address=(\S+)', log.read_text())[0]
        with urllib.request.urlopen(f"http://{address}/api/v1/alerts", timeout=20) as answer:
            return {alert["labels"]["alertname"] for alert in json.load(answer)["data"]["alerts"]}

    with log.open("w") as errors, subprocess.Popen(command, cwd=folder, stderr=errors) as server:
        try:
            need(lambda: all(text in log.read_text() for text in ("Listening on", "ready to receive")), "Prometheus")
            yield active_alerts
        finally:
            server.kill()


def check(binary: str, faulty: bool) -> Verdict:
    """Only one of 25 workloads needs more pods. A policy refuses that with 403; the control fails with 500."""
    refusal = failure(403, "Forbidden") if faulty else failure(500, "InternalError")

    with Cluster() as api:
        api.crowd(25)
        api.load["app-000"] = 200
        api.faults.append(lambda request: refusal if (request.method, request.sub) == ("PUT", "scale") else None)

        with Controller(binary, api, "--horizontal-pod-autoscaler-sync-period=3s") as controller:
            need(lambda: api.written("app-000"), "the first write")

            with prometheus(controller) as alerts:
                if wait(lambda: ALERT in alerts(), 90) is None:
                    return False, f"{len(api.written('app-000'))} writes failed; active alerts: {sorted(alerts())}"

                api.faults.clear()
                has_ended = wait(lambda: ALERT not in alerts(), 40) is not None

            is_logged = bool(re.search("Request keeps failing.*app-000/scale", controller.log()))

    return has_ended and is_logged, f"{ALERT} became active; ended: {has_ended}; logged: {is_logged}"


if __name__ == "__main__":
    main(check)
