#!/usr/bin/env python3
"""Checks in random repositories that `flyball tune --write` changes one service in one environment, or nothing."""

import argparse
import functools
import shutil
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from one_write import Outcome, Verdict, judge

# In fewer seeds, the share of refusals is mostly chance.
COUNT_FOR_SHARE = 50


def needs_attention(outcome: Outcome) -> bool:
    return outcome.verdict == Verdict.WRONG or (outcome.verdict == Verdict.REFUSED and outcome.has_safe_place)


def try_seed(flyball: Path, keep: Path | None, seed: int) -> Outcome:
    with tempfile.TemporaryDirectory() as home:
        try:
            outcome = judge(flyball, seed, Path(home))
        except Exception as error:
            error.add_note(f"in seed {seed}")
            raise
        if keep and needs_attention(outcome):
            shutil.rmtree(keep / f"seed-{seed}", ignore_errors=True)
            shutil.copytree(home, keep / f"seed-{seed}", symlinks=True)
    return outcome


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--flyball", type=Path, required=True)
    parser.add_argument("--seed", type=int, default=0, help="the first seed")
    parser.add_argument("--count", type=int, default=COUNT_FOR_SHARE)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--keep", type=Path, help="a folder for the repositories of the seeds that are printed")
    arguments = parser.parse_args()

    outcomes = []
    seeds = range(arguments.seed, arguments.seed + arguments.count)
    with ProcessPoolExecutor(arguments.jobs) as pool:
        for outcome in pool.map(functools.partial(try_seed, arguments.flyball.resolve(), arguments.keep), seeds):
            outcomes.append(outcome)
            if needs_attention(outcome):
                print(f"seed {outcome.seed}: {outcome.verdict}: {outcome.description}", flush=True)

    verdicts = [it.verdict for it in outcomes]
    safe = [it.verdict for it in outcomes if it.has_safe_place]
    refused = safe.count(Verdict.REFUSED)
    written = safe.count(Verdict.WRITTEN)
    print(
        f"{verdicts.count(Verdict.WRITTEN)} written, {refused} refused with a safe place, "
        f"{verdicts.count(Verdict.REFUSED) - refused} refused without, {verdicts.count(Verdict.WRONG)} wrong"
    )
    print(
        f"{written} of the {len(safe)} with a safe place were written; "
        f"{sum(it.changes_two_objects for it in outcomes)} of {len(outcomes)} changes were for two objects"
    )
    is_too_shy = COUNT_FOR_SHARE <= len(outcomes) and 10 * written < 9 * len(safe)
    return int(Verdict.WRONG in verdicts or is_too_shy)


if __name__ == "__main__":
    sys.exit(main())
