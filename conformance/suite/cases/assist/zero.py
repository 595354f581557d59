"""--assist alongside the real autoscaler of Kubernetes 1.37, with `minReplicas: 0` and a metric that takes 3.5 s."""

import json
from functools import partial

from suite.case import Setup, case
from suite.timing import PATIENCE, until
from suite.workloads.assisted import Assist, prepare_waking
from suite.workloads.plain import Workload

SYNCING = Setup(partial(prepare_waking, built_in_period="30s"), release="1.37")


@case(SYNCING, "long")
def a_workload_that_goes_to_zero_after_a_wake_starts_again(assist: Assist) -> None:
    workload = Workload(assist.cluster, "slow")
    assist.queues["slow"] = 20
    assist.queues.slow["slow"] = 3.5
    workload.create(workload.manifest(minReplicas=0, behavior={"scaleDown": {"stabilizationWindowSeconds": 30}}))
    assist.queues.await_reads("slow")

    assist.queues["slow"] = 40
    workload.await_size(4)
    assert workload.hpa()["metadata"]["generation"] > 1, "the built-in controller has scaled up without a wake"
    assist.queues["slow"] = 0
    until("zero pods", lambda: workload.size() == 0, 2 * PATIENCE)
    workload.await_tidy()

    assist.queues["slow"] = 30
    until("a scale-up from zero", lambda: workload.size() > 0 or "ScalingDisabled" in json.dumps(workload.hpa()))
    assert workload.size() > 0, "the workload stays at zero"


@case(SYNCING, "long")
def with_a_shorter_window_there_is_no_wake(assist: Assist) -> None:
    workload = Workload(assist.cluster, "brief")
    assist.queues["brief"] = 20
    workload.create(workload.manifest(minReplicas=0, behavior={"scaleDown": {"stabilizationWindowSeconds": 29}}))
    workload.await_event("AssistLimited", "stabilizationWindowSeconds")

    assist.queues["brief"] = 40
    workload.await_size(4)
    assert workload.hpa()["metadata"]["generation"] == 1
