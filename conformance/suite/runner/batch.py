"""The process that runs the cases of one cluster. It has a network namespace of its own, with only loopback."""

import contextlib
import json
import os
import shutil
import sys
import time
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from suite.case import Case
from suite.cluster import ROOT, Cluster
from suite.objects import Object
from suite.runner.selection import all_cases, neighbours_of, on_releases

START_GAP_SECONDS = 1.5
"""A case needs most of its CPU time at its start."""
PREPARED = "prepared "
PASSED = "ok     "


@dataclass
class Batch:
    """What this process gets as JSON."""

    release: str
    names: list[str]
    programs: dict[str, str]
    flags: Object


def say(text: str) -> None:
    """Prints with one write, so that the lines of two cases don't mix."""
    sys.stdout.write(f"{text}\n")


def passes(case: Case, new_subject: Callable[[], object], flags: Object) -> bool:
    own_flags = {name: value for name, value in flags.items() if name in case.flags()}
    began = time.monotonic()
    subject = None

    try:
        subject = new_subject()
        case.function(subject, **case.arguments, **own_flags)
    except Exception:  # noqa: BLE001 - The other cases go on.
        say(f"FAILED {case}\n{traceback.format_exc()}{describe(subject)}")
        return False

    say(f"{PASSED}{case}: {time.monotonic() - began:.0f} s {describe(subject)}".rstrip())
    return True


def describe(subject: object) -> str:
    """What has happened to a workload, if it keeps a record."""
    return f"({subject.summary()})" if hasattr(subject, "summary") else ""


def all_pass(cluster: Cluster, batch: Batch) -> bool:
    cases = [case for case in on_releases(all_cases(), [batch.release]) if case.name in batch.names]
    setup = cases[0].setup
    threads = (setup.at_once or len(cases)) if setup.sharing == "side by side" else 1

    for neighbour in neighbours_of(cases):
        if neighbour.start:
            neighbour.start(cluster)

    with contextlib.contextmanager(setup.prepare)(cluster) as new_subject, ThreadPoolExecutor(threads) as pool:
        for neighbour in neighbours_of(cases):
            if neighbour.await_ready:
                neighbour.await_ready(cluster)

        files = sorted({name.rpartition("/")[0] for name in batch.names})
        say(f"{PREPARED}{batch.release} for {', '.join(files)}")

        results = []
        for case in cases:
            results.append(pool.submit(passes, case, new_subject, batch.flags))
            time.sleep(START_GAP_SECONDS)

    return all(one.result() for one in results)


def keep_logs(folder: Path) -> None:
    """Copies them, because the start of the next cluster deletes this folder."""
    kept = ROOT / "target/xtask-logs/suite" / folder.name
    kept.mkdir(parents=True, exist_ok=True)
    for log in folder.glob("*.log"):
        shutil.copy(log, kept)

    say(f"the logs of this cluster are kept in {kept}")


def main() -> int:
    batch = Batch(**json.loads(sys.argv[1]))
    state = Path(os.environ["FLYBALL_GENUINE"])
    has_passed = False

    try:
        with Cluster(state, {name: Path(path) for name, path in batch.programs.items()}) as cluster:
            has_passed = all_pass(cluster, batch)
    finally:
        if not has_passed:
            keep_logs(state.parent)

    return 0 if has_passed else 1


if __name__ == "__main__":
    sys.exit(main())
