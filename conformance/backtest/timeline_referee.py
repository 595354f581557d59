#!/usr/bin/env python3
"""Do `flyball timeline` and `flyball explain --at` agree with what the upstream controller did?

The oracle plays random scenarios, and a real Prometheus gets what kube-state-metrics would have shown of them. The run
passes if no certain cause is wrong, each visible change has a line with its true time, no line invents a change or
gives one of the HPA's to another writer, and the main cause is right for 95% of the scraped syncs where all series are kept.

The commands assume that `behavior` has not changed, so a scenario ends before the first edit of its windows or policies.
"""

import argparse
import itertools
import json
import random
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field

import decisions
import scraping

# isort: split
from recorded import START, Json, Sync, edits_of, stamp, syncs_of

# The first of these that applies is the main cause.
CAUSES = ("failure", "off", "scaled", "bound", "rate", "window", "pods", "near-target")


@dataclass
class Installation:
    name: str
    interval: int
    dropped: str = ""
    # The seconds by which each copy of kube-state-metrics is scraped later than the first.
    copies: tuple[int, ...] = (0,)


INSTALLATIONS = [
    Installation("30s", 30, copies=(0, 17)),
    Installation("60s", 60),
    Installation("no-workload", 30, "kube_deployment_.*"),
    Installation("no-values", 30, ".*status_target_metric"),
    Installation("only-counts", 60, ".*(target_metric|condition|tolerance)"),
]


class Scenario:
    """What really happened. Times are seconds from its start."""

    def __init__(self, name: str, line: str) -> None:
        timeline = json.loads(line)
        scenario = timeline["sc"]
        self.name = name
        self.title = scenario["name"]
        self.syncs = [sync for sync in syncs_of(line) if not sync.is_edited]
        self.loses_statuses = any("stat" in step.get("f", {}) for step in scenario["steps"])
        self.period = scenario.get("flags", {}).get("period", 15)

        edits = list(edits_of(scenario, timeline["out"]).values())
        others = [edit.second for edit in edits if unrecorded(edit.spec) != unrecorded(edits[0].spec)]
        self.end = int(min(others, default=(len(scenario["steps"]) - 1) * self.period))
        self.edits = [edit for edit in edits if edit.second < self.end]

        self.steps = [(k * self.period - step.get("dt", 1), step) for k, step in enumerate(scenario["steps"])]
        writes = [(at, step["to"]) for at, step in self.steps if "to" in step]
        writes += [(one["t"] / 1000, one["a"]) for one in timeline["out"]["tl"] or [] if 0 <= one["b"] != one["a"]]
        self.counts: list[tuple[float, int]] = [(-3600, scenario.get("r", 0))]
        for at, count in sorted(writes, key=lambda write: write[0]):
            if count != self.counts[-1][1]:
                self.counts.append((at, count))

    def is_usable(self) -> bool:
        return bool(self.syncs) and self.end - self.syncs[0].at > 180

    def scrapes(self, installation: Installation, delay: int = 0) -> list[float]:
        """Half a second keeps each scrape apart from the syncs."""
        first = self.syncs[0].at + random.Random(self.title).randrange(installation.interval) + delay
        return [second + 0.5 for second in range(first, self.end, installation.interval)]

    def sync(self, at: float) -> Sync:
        return [sync for sync in self.syncs if sync.at <= at][-1]

    def replicas(self, at: float) -> int:
        return [count for since, count in self.counts if since <= at][-1]

    def workload(self, at: float) -> dict[str, int]:
        versions = [step["pods"] or [] for since, step in self.steps if since <= at and "pods" in step]
        groups = versions[-1] if versions else []
        present = [one for one in groups if not one.get("del") and not one.get("ghost")]
        alive = [one for one in present if one.get("ph") not in ("Failed", "Succeeded")]
        ready = [one for one in alive if one.get("ph", "Running") == "Running" and one.get("rdy", True) is True]
        return {
            "spec_replicas": self.replicas(at),
            "status_replicas": sum(one.get("n", 1) for one in alive),
            "status_replicas_ready": sum(one.get("n", 1) for one in ready),
        }

    def lines(self, installation: Installation) -> Iterator[str]:
        for delay in installation.copies:
            for at in self.scrapes(installation, delay):
                spec = [edit.spec for edit in self.edits if edit.second <= at][-1]
                samples = scraping.scrape(self.name, spec, self.sync(at).hpa["status"], self.workload(at))
                kept = (sample for sample in samples if not re.fullmatch(installation.dropped, sample[0]))
                second = START.timestamp() + at
                yield from scraping.open_metrics(kept, second, cluster=installation.name, instance=f"copy-{delay}")


def unrecorded(spec: Json) -> Json:
    return {way: rules | {"tolerance": None} for way, rules in spec.get("behavior", {}).items()}


def main_cause(causes: set[str]) -> str | None:
    return next((cause for cause in CAUSES if cause in causes), None)


@dataclass
class Verdict:
    installation: Installation
    counts: Counter[str] = field(default_factory=Counter)
    misses: Counter[str] = field(default_factory=Counter)
    errors: list[str] = field(default_factory=list)

    def judge(self, scenario: Scenario, answer: Json) -> None:
        by_time = {sync["scraped"]: sync for sync in answer["syncs"]}
        for at in scenario.scrapes(self.installation):
            self.judge_sync(scenario.sync(at), by_time.get(stamp(at), {"causes": [], "probable": []}))

        # Without the workload's series, nothing shows how old a status is after a failed write of it.
        has_workload = "deployment" not in self.installation.dropped
        if has_workload or not scenario.loses_statuses:
            lines = [line for line in answer["stretches"] if line["kind"] == "change"]
            self.find_changes(scenario, lines, has_workload)
            for line in lines:
                self.judge_change(scenario, line)

    def judge_sync(self, sync: Sync, said: Json) -> None:
        certain = set(said["causes"])
        if wrong := certain - sync.causes - sync.possible:
            self.errors.append(f"{sync.name}: {wrong} is called certain, but the causes were {sync.causes}")

        named = main_cause(certain | set(said["probable"]))
        true = main_cause(sync.causes)
        is_right = named == true if true else named in sync.possible
        self.counts.update(syncs=1, right=int(is_right), certain=int(is_right and named in certain))
        if not is_right:
            self.counts["wrong" if named else "unknown"] += 1
            self.misses[f"{named or 'unknown'} for {true}"] += 1

    def find_changes(self, scenario: Scenario, lines: list[Json], has_workload: bool) -> None:
        """A change is visible if the series show different counts before and after it."""
        times = scenario.scrapes(self.installation)
        if not has_workload:
            syncs = map(scenario.sync, times)
            times = [sync.at + 0.5 for sync in syncs if sync.hpa["status"]["conditions"][0]["status"] == "True"]

        for before, after in itertools.pairwise(times):
            if scenario.replicas(before) != scenario.replicas(after):
                at, count = [change for change in scenario.counts if change[0] <= after][-1]
                self.counts["changes"] += 1
                if not any(line["to"] == count and line["since"] <= stamp(at) <= line["until"] for line in lines):
                    self.errors.append(f"{scenario.title}: no line has the change to {count} at {stamp(at)}")

    def judge_change(self, scenario: Scenario, line: Json) -> None:
        counts = [count for at, count in scenario.counts if line["since"] <= stamp(at) <= line["until"]]
        if line["to"] not in counts:
            self.errors.append(f"{scenario.title}: this did not happen: {line}")

        syncs = [sync for sync in scenario.syncs if stamp(sync.at) <= line["until"]]
        is_scraped = (syncs[-1].size_before, syncs[-1].size) == (line["from"], line["to"])
        if not is_scraped and not line["text"].startswith(("probably", "between two scrapes")):
            self.errors.append(f"{scenario.title}: an unscraped change has a certain cause: {line}")

        if "another writer" in line["text"]:
            writes = [stamp(at) for at, step in scenario.steps if "to" in step]
            self.counts["blamed"] += 1
            if not any(line["since"] <= at <= line["until"] for at in writes):
                self.errors.append(f"{scenario.title}: the HPA has made this change: {line}")

    def passes(self) -> bool:
        is_useful = self.counts["right"] >= 0.95 * self.counts["syncs"] > 0
        return not self.errors and (is_useful or bool(self.installation.dropped))

    def __str__(self) -> str:
        counts = self.counts
        shares = (f"{counts[name] / counts['syncs']:.1%} {name}" for name in ("right", "certain", "unknown", "wrong"))
        lines = [
            f"{self.installation.name}: {counts['syncs']} syncs, {counts['changes']} changes, {len(self.errors)} errors",
            f"main cause: {', '.join(shares)}",
            "most often missed: " + ", ".join(f"{miss} ({count})" for miss, count in self.misses.most_common(4)),
            f"given to another writer: {counts['blamed']} changes",
        ]
        return "\n  ".join(lines + self.errors[:10])


def generate(args: argparse.Namespace) -> list[Scenario]:
    lines = decisions.timelines(args.oracle, args.seed, args.count).splitlines()
    scenarios = (Scenario(f"web-{index}", line) for index, line in enumerate(lines))
    return [scenario for scenario in scenarios if scenario.is_usable()]


def ask(*words: str) -> Json:
    return dict(json.loads(subprocess.run([*words, "-ojson"], stdout=subprocess.PIPE, check=True).stdout))


def judge(flyball: str, servers: list[str], scenarios: list[Scenario], installation: Installation) -> bool:
    verdict = Verdict(installation)
    silent = Verdict(installation)

    for scenario in scenarios:
        flags = [f"hpa/{scenario.name}", *servers, f"--cluster-label=cluster={installation.name}"]
        flags += scenario.syncs[0].flags
        times = scenario.scrapes(installation)
        answer = ask(flyball, "timeline", *flags, f"--since={stamp(0)}", f"--until={stamp(times[-1] + 1)}")
        verdict.judge(scenario, answer)
        silent.judge(scenario, answer | {"syncs": []})

        if not installation.dropped:
            at = random.Random(scenario.title).choice(times)
            explained = ask(flyball, "explain", *flags, f"--at={stamp(at + 5)}")["syncs"]
            if explained != [sync for sync in answer["syncs"] if sync["scraped"] == stamp(at)]:
                verdict.errors.append(f"{scenario.title}: `explain` differs from the timeline: {explained}")

    assert installation.dropped or not silent.passes(), "the referee accepts 'unknown' for every sync"
    print(verdict, flush=True)
    return verdict.passes()


def main() -> None:
    parser = scraping.command_line(__doc__, "target/debug/flyball")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=300, help="how many scenarios the oracle plays")
    args = parser.parse_args()

    scenarios = generate(args)
    print(f"seed {args.seed}: {len(scenarios)} usable scenarios")
    specs = {scenario.name: scenario.edits[-1].spec | scraping.target(scenario.name) for scenario in scenarios}
    lines = (line for scenario in scenarios for one in INSTALLATIONS for line in scenario.lines(one))

    with scraping.servers(args, specs, lines) as servers:
        results = [judge(args.flyball, servers, scenarios, installation) for installation in INSTALLATIONS]
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
