"""How the benchmarks measure and report the time until a workload reacts."""

import math
import statistics

ROUNDS = 5
ROUND_SECONDS = 20


def percentile_95(values: list[float]) -> float:
    return sorted(values)[math.ceil(0.95 * len(values)) - 1]


def summary(name: str, waits: list[float]) -> float:
    """Prints a line, and returns the time that 95 of 100 jumps need at most."""
    most = percentile_95(waits)
    print(
        f"{name}: {len(waits)} jumps, median {statistics.median(waits):.1f} s, 95% {most:.1f} s, slowest {max(waits):.1f} s"
    )
    return most
