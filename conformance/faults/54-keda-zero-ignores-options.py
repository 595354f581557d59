"""KEDA's step to zero ignores `busy-above` and `schedule`. `lint` has to warn of that. This script needs no server."""

import json
import re
import subprocess
import tempfile
from pathlib import Path

from trial import Verdict, main, write
from wire import Object
from workers import KEDA, WAITS_FOR_BUSY, options

CASES = {"busy-above": WAITS_FOR_BUSY, "schedule": {"schedule": "9 from 0 0 * * * to 0 18 * * * in UTC"}}


def check(binary: str, faulty: bool) -> Verdict:
    """The queue runs empty, and three workers stay busy. The fault is KEDA's default for `minReplicaCount`, which is 0."""
    labels, wrong = {"app": "mail"}, []
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "app", "image": "app"}]}}
    workload: Object = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "mail"}}
    workload["spec"] = {"selector": {"matchLabels": labels}, "template": template}
    trigger = {
        "type": "redis",
        "name": "waiting",
        "metadata": {"address": "r:1", "listName": "mail", "listLength": "10"},
    }
    spec = {"scaleTargetRef": {"name": "mail"}, "triggers": [trigger]} | ({} if faulty else {"minReplicaCount": 1})
    load = {"external": {"waiting": {"steps": [[0, 80], ["1m", 0]]}}, "pods": {"jobs": 3}}
    for name, values in CASES.items():
        annotations = options(**values) | {"flyball.dev/start-time": "2026-03-02T08:00"}
        scaled = {"apiVersion": KEDA, "kind": "ScaledObject", "spec": spec}
        scaled["metadata"] = {"name": "mail", "annotations": annotations}
        scenario = {"duration": "12m", "workloads": [{"load": load, "deployment": workload, "hpa": scaled}]}
        with tempfile.TemporaryDirectory() as folder:
            words = [binary, "simulate", str(write(Path(folder, "scenario.yaml"), scenario)), "-o", "json"]
            simulated = subprocess.run(words, capture_output=True, text=True, check=True).stdout
            Path(folder, "all.yaml").write_text(f"{json.dumps(scaled)}\n---\n{json.dumps(workload)}")
            linted = subprocess.run([binary, "lint", f"{folder}/all.yaml"], capture_output=True, text=True, check=False)

        [replicas] = re.findall(r'"final_replicas": ?(\d+)', simulated)
        is_warned = "warning[option-bypassed-by-keda]" in linted.stdout
        if (replicas == "0") != faulty or is_warned != faulty:
            wrong.append(f"with {name}, {replicas} pods are left, and lint has {'a' if is_warned else 'no'} warning")

    return not wrong, "; ".join(wrong) or "lint warns if the workload goes to zero, and only then"


if __name__ == "__main__":
    main(check)
