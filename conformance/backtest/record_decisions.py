#!/usr/bin/env python3
"""Records the decisions of the upstream controller that the tests of `backtest` and `timeline` need."""

import argparse
import gzip
import json
import sys
from functools import partial
from pathlib import Path

import decisions
import history
import timeline_benchmark
from night import Night


def recordings(oracle: str) -> dict[str, str]:
    """The arguments are those with which the tests in `crates/flyball-e2e` call the scripts."""
    files = {decisions.timelines_name(1, 60): decisions.timelines(oracle, 1, 60)}
    controller = partial(decisions.recording, oracle, files)

    for case in json.loads(Path(__file__).with_name("cases.json").read_text()):
        history.play(case, history.HOURS * 3600, controller)
    for maximum in (30, timeline_benchmark.MAXIMUM):
        timeline_benchmark.play("web", maximum, 24, controller)
    Night(controller)
    return files


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("oracle")
    parser.add_argument("--check", action="store_true", help="change nothing, and fail if a recording is outdated")
    args = parser.parse_args()

    new = recordings(args.oracle)
    old = {file.name: decisions.read(file.name) for file in decisions.FOLDER.glob("*")}
    outdated = sorted(name for name in new.keys() | old.keys() if new.get(name) != old.get(name))
    if args.check and outdated:
        sys.exit(f"These recordings are outdated: {', '.join(outdated)}. Run `cargo xtask oracle record`.")

    decisions.FOLDER.mkdir(exist_ok=True)
    for name in outdated:
        if name in new:
            (decisions.FOLDER / name).write_bytes(gzip.compress(new[name].encode(), 9, mtime=0))
        else:
            (decisions.FOLDER / name).unlink()


if __name__ == "__main__":
    main()
