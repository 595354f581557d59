"""The time between two syncs of an HPA with the default period, while another team's short periods exceed the request limit."""

import statistics

from suite.case import Setup, case
from suite.chart import Release, prepare_release
from suite.workloads.shared_cluster import SHOP, overload


@case(Setup(prepare_release), "named")
def seconds_between_syncs(release: Release, *, workers: int = 200, syncs: int = 12) -> None:
    queues = overload(release, workers)
    queues.await_reads(SHOP, syncs + 1)

    of_workers = [gap for name in queues if name != SHOP for gap in queues.gaps(name)]
    for period, gaps in ((15, queues.gaps(SHOP)), (3, of_workers)):
        print(f"period of {period} s: median {statistics.median(gaps):.2f} s, longest {max(gaps):.2f} s of {len(gaps)}")
