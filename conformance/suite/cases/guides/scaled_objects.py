"""The ScaledObjects of the guides, with the real KEDA and Redis."""

import json
import re
from datetime import UTC, datetime

from suite.case import Setup, case
from suite.chart import Release
from suite.cluster import Cluster
from suite.kubelet import Kubelet
from suite.manual import block, blocks
from suite.neighbours.keda import KEDA
from suite.neighbours.redis import REDIS, REDIS_ADDRESS, fill
from suite.objects import HPAS
from suite.timing import until
from suite.workloads.plain import Workload

WITH_KEDA = Setup(neighbours=[REDIS, KEDA], sharing="in turn")


def with_local_redis(manifest: str) -> str:
    return manifest.replace("redis.default:6379", REDIS_ADDRESS)


def with_window_in(hours: int, text: str) -> str:
    """Moves the guides' cron window, so that it is open this many hours from now. KEDA reads the real clock."""
    start = datetime.now(UTC).hour + hours
    text = text.replace("45 7 * * 1-5", f"0 {start % 24} * * *")
    text = text.replace("0 18 * * 1-5", f"0 {(start + 2) % 24} * * *")
    return text.replace("Europe/Berlin", "UTC")


@case(WITH_KEDA, "long")
def a_scaled_object_scales_up_early_before_1_37(cluster: Cluster) -> None:
    def hpa() -> str:
        return json.dumps(cluster.api("GET", f"{HPAS}/keda-hpa-mail"))

    release = Release(cluster)
    Kubelet(cluster).run(release.run_pod, release.namespace)
    cluster.shell(block("assist.md", "1. Install assist mode"))

    mail = Workload(cluster, "mail")
    fill("mail", 20)
    manifest = block("assist.md", "2. Change the ScaledObject", "yaml")
    (cluster.folder / "scaledobject.yaml").write_text(with_local_redis(manifest))
    cluster.shell(block("assist.md", "2. Change the ScaledObject"))

    # The built-in controller stops after its first sync, so only Flyball can scale up.
    built_in = cluster.start_built_in("1s")
    until("the first sync", lambda: "ValidMetricFound" in hpa())
    built_in.kill()
    fill("mail", 40)
    mail.await_size(4)

    command, shown = block("assist.md", "3. Check that it works", "console").removeprefix("$ ").splitlines()
    event = re.sub(r"\d+", r"\\d+", re.escape(shown))
    until("the event", lambda: "From 2 to 4" in cluster.shell(command))
    assert re.search(event, cluster.shell(command)), cluster.shell(command)
    assert "3 s while Flyball assists" in " ".join(cluster.shell("flyball explain scaledobject/mail").split())

    cluster.shell(block("assist.md", "Turn it off"))
    until("scale-down to be enabled", lambda: '"Disabled"' not in hpa())

    # `assist/recipes` checks what these settings do.
    _, annotate = blocks("assist.md", "On Kubernetes 1.37 and later")
    cluster.shell(annotate)
    cluster.shell("kubectl create deployment web --image=web; kubectl autoscale deployment web --name=mail --max=2")
    cluster.shell(block("assist.md", "Sync a plain HPA every 3 seconds"))
    cluster.shell(block("assist.md", "For a plain HPA"))
    assert not re.search("Disabled|flyball.dev", cluster.shell("kubectl get hpa mail -o yaml"))


@case(WITH_KEDA, "long")
def a_scaled_object_goes_to_zero_and_back_and_follows_a_schedule_and_a_pause(cluster: Cluster) -> None:
    """The workload has another name, because the other case has `mail`."""
    sleeper = Workload(cluster, "sleeper")
    manifest = block("scale-to-zero.md", "With KEDA", "console").partition("\n")[2].replace("mail", "sleeper")
    cluster.tool("kubectl", "apply", "-f=-", text=with_local_redis(manifest))
    sleeper.await_size(0)

    explain = block("scale-to-zero.md", "Find out why a workload stays at zero").replace("mail", "sleeper")
    until("the trigger in the answer", lambda: "jobs" in cluster.shell(explain))

    fill("sleeper", 5)
    sleeper.await_size(1)

    cron = block("common-problems.md", "The load comes at a known time", "text").replace("mail", "sleeper")
    cluster.shell(with_window_in(0, cron))
    built_in = cluster.start_built_in("1s")
    sleeper.await_size(9)

    for heading, size in (("Pause a ScaledObject", 4), ("End the pause", 9)):
        cluster.shell(block("keda.md", heading).replace("mail", "sleeper"))
        sleeper.await_size(size)

    built_in.kill()


@case(WITH_KEDA, "long")
def a_workload_has_pods_only_in_its_cron_window(cluster: Cluster) -> None:
    staging = Workload(cluster, "staging")
    manifest = block("scale-to-zero.md", "At night and on weekends", "yaml")
    built_in = cluster.start_built_in("1s")

    for hours, size in ((6, 0), (0, 2)):
        cluster.tool("kubectl", "apply", "-f=-", text=with_window_in(hours, manifest))
        staging.await_size(size)

    built_in.kill()
