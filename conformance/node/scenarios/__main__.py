"""Runs the scenarios that the arguments name, or all. It stops at the first failure."""

import subprocess
import sys
import time

from admin import RUN, say

from scenarios import compare, failed_pull, react_sooner, scaling, served_rules, upgrade

SCENARIOS = {
    "served-rules": served_rules.run,
    "react-sooner": react_sooner.run,
    "failed-pull": failed_pull.run,
    "upgrade": upgrade.run,
    "compare": compare.run,
    "twin": scaling.twin,
    "replace": scaling.replace,
}

DIAGNOSIS = """
kubectl describe pods,hpa --all-namespaces
kubectl logs --namespace flyball --selector app.kubernetes.io/instance=flyball --prefix --tail=-1 --ignore-errors
"""


def main(names: list[str]) -> None:
    for name in names:
        if name not in SCENARIOS:
            raise SystemExit(f"there is no scenario {name}; use {', '.join(SCENARIOS)}")

    for name in names:
        say(f"scenario {name}")
        began = time.monotonic()
        try:
            SCENARIOS[name]()
        except Exception:
            with (RUN / "failure.log").open("w") as log:
                subprocess.run(DIAGNOSIS, shell=True, stdout=log, stderr=log, check=False)
            raise
        say(f"scenario {name} passed in {time.monotonic() - began:.0f} s")


main(sys.argv[1:] or list(SCENARIOS))
