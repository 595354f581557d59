"""With each goal, an everyday command either refuses, or leaves all autoscalers scaling. One of them has a target of a custom kind."""

import json
import re

from suite.case import Setup, case
from suite.chart import LONG_LEASE, Release, prepare_release
from suite.manual import (
    AS_TWINS,
    COMPARE,
    LEAVE_REPLACE,
    MANAGE,
    REPLACE,
    SERVE,
    WAKE,
    WORKERS,
    block,
    install_command,
    section,
)
from suite.metrics import Queues
from suite.objects import MANAGED, PREFIX
from suite.timing import until
from suite.workloads.plain import Workload
from suite.workloads.rollout import Rollout

INSTALLS = Setup(prepare_release, sharing="never")
PERIOD = "2s"
OWN_CERTIFICATE = ("argo-cd.md", "If Argo CD installs Flyball")
UPGRADE = "helm upgrade flyball deploy/chart --namespace flyball --wait"
UNINSTALL = "helm uninstall flyball --namespace flyball"


class Scene:
    """A Deployment and a Rollout, which depend on Flyball as far as the goal lets them."""

    def __init__(self, release: Release, goal: str) -> None:
        self.release = release
        self.cluster = release.cluster
        self.goal = goal
        self.queues = Queues(self.cluster)
        self.workloads = [Workload(self.cluster, "web"), Rollout(self.cluster, "shop")]

        flags = [*LONG_LEASE, f"--horizontal-pod-autoscaler-sync-period={PERIOD}"]
        self.cluster.write_own_values(replicaCount=1, extraArgs=flags)
        if goal != REPLACE:
            self.cluster.start_built_in(PERIOD)

    def autoscale(self) -> None:
        is_managed = self.goal in (MANAGE, WORKERS)
        down = {"stabilizationWindowSeconds": 0, "selectPolicy": "Disabled" if is_managed else "Max"}

        for workload in self.workloads:
            self.queues[workload.name] = 20
            metadata = {"name": workload.name, "annotations": MANAGED if is_managed else {}}
            workload.create(workload.manifest(behavior={"scaleDown": down}) | {"metadata": metadata})

        if self.goal == AS_TWINS:
            self.cluster.shell("flyball adopt --all")

    def assert_scaling(self) -> None:
        for replicas in (4, 2):
            for workload in self.workloads:
                self.queues[workload.name] = 10 * replicas
            for workload in self.workloads:
                workload.await_size(replicas)

    def twins(self) -> list[str]:
        return self.cluster.tool("kubectl", "get", "fhpa", "-o=name").split()

    def assert_stopped(self, command: str, job: str, reason: str) -> None:
        """Afterwards, it corrects Helm's record as the manual says."""
        running = json.loads(self.cluster.tool("helm", "status", "flyball", "-n=flyball", "-o=json"))["version"]

        self.cluster.shell(command, succeeds=False)
        log = " ".join(self.release.hook_log(job).split())
        assert reason in log, log

        self.release.helm("rollback", running, "--no-hooks")


@case(INSTALLS, "ci", goal=[REPLACE])
@case(INSTALLS, "long", goal=[COMPARE, MANAGE, WORKERS, SERVE, AS_TWINS])
@case(INSTALLS, "long", goal=[WAKE], releases=["1.37"])
def with_helm(release: Release, goal: str) -> None:
    """Revision 1 is a shadow, so a rollback to it leaves the goal."""
    scene = Scene(release, goal)
    shell = release.cluster.shell
    shell(install_command(COMPARE))
    shell(install_command(goal))
    scene.autoscale()

    without_file = shell(f"{UPGRADE} --values my-values.yaml", succeeds=goal == COMPARE)
    assert ("names no mode" in without_file) == (goal != COMPARE), without_file
    shell(f"{UPGRADE} --reuse-values --set image.tag=new")
    scene.assert_scaling()

    rollback = "helm rollback flyball 1 --namespace flyball --wait"
    reasons = {REPLACE: "no HPA would scale", MANAGE: "never scale down again", WORKERS: "never scale down again"}
    if goal in reasons:
        scene.assert_stopped(rollback, "flyball-check-back", reasons[goal])
        scene.assert_stopped(UNINSTALL, "flyball-check", reasons[goal])
        scene.assert_scaling()
    else:
        shell(rollback)
        scene.assert_scaling()

        # After the rollback, the old leader had no permission to give its Lease up.
        shell(f"kubectl delete leases --all --namespace flyball; {install_command(goal)}")
        if goal == AS_TWINS:
            shell("flyball adopt --all")
        shell(UNINSTALL)
        scene.assert_scaling()

    if goal == REPLACE:
        assert "no HPA would scale" in shell(f"{UPGRADE} --reuse-values --set mode=shadow", succeeds=False)
        shell(f"{install_command(REPLACE)} {LEAVE_REPLACE}")
        release.cluster.start_built_in(PERIOD)
        shell(UNINSTALL)
        scene.assert_scaling()


@case(INSTALLS, "ci", goal=[AS_TWINS])
@case(INSTALLS, "long", goal=[COMPARE, MANAGE, WORKERS, SERVE, REPLACE])
@case(INSTALLS, "long", goal=[WAKE], releases=["1.37"])
def with_helm_template_and_kubectl(release: Release, goal: str) -> None:
    """The second time, the user forgets `--no-hooks`. The Jobs then run at once, and must change nothing."""
    scene = Scene(release, goal)
    cluster = release.cluster
    files = " ".join(re.findall(r"--values \S+", install_command(goal)))
    template = f"helm template flyball deploy/chart --namespace flyball --kube-version 1.{cluster.minor()}.0 {files}"
    if goal == SERVE:
        cluster.shell(block(*OWN_CERTIFICATE).replace("kubectl create namespace flyball", ""))
        template += " --set podMetrics.serve.secretName=flyball-serving --set-file podMetrics.serve.caBundle=tls.crt"

    cluster.shell(f"{template} --no-hooks | kubectl apply -f -")
    cluster.shell("kubectl wait deployment/flyball --namespace flyball --for=condition=Available --timeout=90s")
    scene.autoscale()

    cluster.shell(f"{template} | kubectl apply -f -")
    cluster.shell("kubectl wait jobs --all --namespace flyball --for=condition=Complete --timeout=90s")

    assert goal != AS_TWINS or len(scene.twins()) == 2
    scene.assert_scaling()


@case(INSTALLS, "long")
def a_job_of_an_unknown_tool_returns_no_twin(release: Release) -> None:
    """That tool may apply manifests, or uninstall with Helm's library. So the Job must not succeed either."""
    scene = Scene(release, AS_TWINS)
    cluster = release.cluster
    cluster.shell(install_command(AS_TWINS))
    scene.autoscale()

    cluster.shell("helm get hooks flyball --namespace flyball | kubectl apply --field-manager=deployer -f -")
    cluster.shell("kubectl wait job/flyball-return --namespace flyball --for=condition=Failed --timeout=180s")

    assert "deployer" in release.hook_log("flyball-return")
    assert len(scene.twins()) == 2


@case(INSTALLS, "long")
def a_paused_twin_keeps_its_pods_until_the_user_decides(release: Release) -> None:
    """The other twin is in the same command, and must stay a twin."""
    scene = Scene(release, AS_TWINS)
    shell = release.cluster.shell
    shell(install_command(COMPARE))
    shell(install_command(AS_TWINS))
    scene.autoscale()

    web = scene.workloads[0]
    shell(f"kubectl annotate fhpa web {PREFIX}paused=down")
    until("the pause", lambda: "ScalingOverridden" in shell("kubectl get fhpa web -o yaml"))
    shell("kubectl scale deployment web --replicas=14")

    assert "fhpa/web in default" in shell("flyball adopt --to native -A", succeeds=False)
    scene.assert_stopped("helm rollback flyball 1 --namespace flyball", "flyball-rollback", "fhpa/web in default")
    scene.assert_stopped(UNINSTALL, "flyball-return", "fhpa/web in default")
    assert (len(scene.twins()), web.size()) == (2, 14)

    shell("""kubectl patch fhpa web --type=merge -p '{"spec": {"minReplicas": 14}}'""")
    shell(UNINSTALL)
    assert (scene.twins(), web.size()) == ([], 14)


@case(INSTALLS, "long", goal=[AS_TWINS, REPLACE])
def the_steps_for_an_emergency_need_no_pod_of_flyball(release: Release, goal: str) -> None:
    """A pause has held one workload until Flyball went down."""
    scene = Scene(release, goal)
    cluster = release.cluster
    cluster.shell(install_command(goal))
    scene.autoscale()

    kind = "fhpa" if goal == AS_TWINS else "hpa"
    cluster.shell(f"kubectl annotate {kind} web {PREFIX}paused=down; kubectl scale deployment web --replicas=14")
    cluster.write_own_values(replicaCount=1, strategy={"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}})
    without_wait = install_command(goal).replace("--wait", "--set image.repository=missing")
    cluster.shell(without_wait)
    until("Flyball's end", lambda: not release.running_controllers())

    if goal == AS_TWINS:
        cluster.shell("flyball adopt --to native -A", succeeds=False)
        [command] = re.findall(r"`(flyball adopt [^`]*--force)`", section("operations.md", "If Flyball is down"))
        cluster.shell(command)
    else:
        assert LEAVE_REPLACE in section("operations.md", "If Flyball is down")
        cluster.shell(f"{without_wait} {LEAVE_REPLACE}")
        cluster.start_built_in(PERIOD)

    scene.assert_scaling()
