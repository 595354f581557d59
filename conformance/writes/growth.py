#!/usr/bin/env python3
"""Measures how the CPU time of `flyball backtest --write` grows with the number of services in a repository."""

import argparse
import resource
import sys
import tempfile
from pathlib import Path
from random import Random

from deploying import State, deploy, redeploy
from draft import Draft
from growth_layouts import LAYOUTS, LIVE
from programs import last_message, run_flyball
from quiet_prometheus import HOURS, UNTIL, serving
from yaml_writing import dump


def names(count: int) -> list[str]:
    return [f"service{number:03}" for number in range(count)]


def children_seconds() -> float:
    """Only counts processes that have ended, and so not Prometheus."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def changed_services(draft: Draft, before: State, old: Path, new: Path) -> set[tuple[str, str]]:
    changed = {path for path, text in draft.files.items() if (new / path).read_text() != text}
    after = redeploy(new, changed, old, before)
    return {
        (key.namespace, key.name)
        for release in draft.releases
        for key in before[release] | after[release]
        if key.kind != "HelmRelease" and before[release].get(key) != after[release].get(key)
    }


def measure(flyball: Path, layout: str, count: int, home: Path) -> list[float]:
    """The seconds for one service, and for all."""
    services = names(count)
    draft = Draft(Random(0))
    LAYOUTS[layout](draft, services)
    draft.save(home / "before")
    before = deploy(home / "before", draft.releases)

    objects = [it for state in before.values() for key, it in state.items() if key.namespace == LIVE]
    (home / "live.yaml").write_text(dump(Random(0), *(it for it in objects if it["kind"] != "HelmRelease")))

    seconds = []
    middle = services[count // 2]
    with serving(home, LIVE, services) as url:
        flags = ["-f", "../live.yaml", "--prometheus", url, "--since", f"{HOURS}h", "--until", UNTIL]
        for name, selection, wanted in [("one", [f"hpa/{middle}", "-n", LIVE], [middle]), ("all", ["-A"], services)]:
            draft.save(home / name)
            start = children_seconds()
            done = run_flyball(
                flyball, ["backtest", *selection, *flags, "--search-time", "1ms", "--write"], home / name
            )
            seconds.append(children_seconds() - start)

            written = changed_services(draft, before, home / "before", home / name)
            wrong = sorted(map("/".join, written ^ {(LIVE, service) for service in wanted}))
            if done.returncode or wrong:
                sys.exit(
                    f"{layout}, {name} of {count}: exit code {done.returncode}; "
                    f"unwritten or wrongly changed: {wrong}\n{done.stdout}{last_message(done)}"
                )
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--flyball", type=Path, required=True)
    parser.add_argument("--layout", choices=LAYOUTS, required=True)
    parser.add_argument("--services", default="20,200", help="the sizes of the repositories (default: %(default)s)")
    arguments = parser.parse_args()
    counts = [int(count) for count in arguments.services.split(",")]

    print(f"{arguments.layout:<20}{'one':>10}{'all':>10}")
    rows = []
    for count in counts:
        with tempfile.TemporaryDirectory() as home:
            rows.append(measure(arguments.flyball.resolve(), arguments.layout, count, Path(home)))
        print(f"{f'{count} services':<20}" + "".join(f"{seconds:8.2f} s" for seconds in rows[-1]), flush=True)

    ratios = "".join(f"{last / first:8.2f} x" for first, last in zip(rows[0], rows[-1], strict=True))
    print(f"{f'ratio {counts[-1]} to {counts[0]}':<20}{ratios}")


if __name__ == "__main__":
    main()
