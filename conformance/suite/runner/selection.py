"""Finds, selects and lists cases."""

import dataclasses
import importlib
import itertools
import re
import sys
from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import Path

from suite.case import DECLARED, Case
from suite.neighbours import Neighbour


def all_cases() -> list[Case]:
    """By their files, and in the order of each file. A file without a case is an error."""
    package = Path(__file__).parents[1]
    for file in [*package.glob("cases/**/*"), *package.glob("benchmarks/**/*")]:
        if file.is_dir() or file.name == "__init__.py" or file.name.startswith(".") or file.suffix in (".md", ".pyc"):
            continue
        if file.suffix != ".py":
            sys.exit(f"{file} would never run: a case is a function in a Python file")

        module = ".".join(file.relative_to(package.parent).with_suffix("").parts)
        importlib.import_module(module)
        if not any(case.function.__module__ == module for case in DECLARED):
            sys.exit(f"{file} would never run: mark a function with @case, or move shared code to workloads/")

    return sorted(DECLARED, key=lambda case: case.function.__module__)


def matching(cases: Sequence[Case], word: str) -> list[Case]:
    """The cases of the feature with this name, or else those with the word in their names. A `*` is any text."""
    of_feature = [case for case in cases if case.name.startswith(f"{word}/")]
    pattern = ".*".join(map(re.escape, word.split("*")))
    return of_feature or [case for case in cases if re.search(pattern, case.name)]


def on_releases(cases: Sequence[Case], releases: Sequence[str]) -> list[Case]:
    """Each case once on each of these releases, in place of its own."""
    different = {case.name: case for case in cases}.values()
    return [dataclasses.replace(case, release=release) for release in releases for case in different]


def neighbours_of(cases: Iterable[Case]) -> list[Neighbour]:
    """Each of them once, after those that it needs."""
    return list(dict.fromkeys(one for case in cases for named in case.neighbours for one in (*named.needs, named)))


def neighbour_names(cases: Iterable[Case]) -> str:
    names = ", ".join(neighbour.name for neighbour in neighbours_of(cases))
    return f" with {names}" if names else ""


def print_cases(cases: Sequence[Case]) -> None:
    for one in cases:
        print(f"{one.run:6}{one}{neighbour_names([one])}")


def print_left_out(cases: Sequence[Case], selected: Sequence[Case]) -> None:
    """One line for each function."""
    left_out = [case for case in cases if case not in selected]
    totals = Counter(case.function for case in cases)
    print(f"This run has {len(selected)} of the suite's {len(cases)} cases. It leaves out:")

    for function, grouped in itertools.groupby(left_out, lambda case: case.function):
        variants = list(grouped)
        name = variants[0].name.partition("[")[0]
        share = f" ({len(variants)} of {totals[function]} variants)" if totals[function] > 1 else ""
        print(f"  {variants[0].run:6}{name}{share}{neighbour_names(variants)}")

    print("`cargo xtask test --long` runs those marked long, and `cargo xtask suite NAME` runs any of them.")
