"""Which pods the real ReplicaSet controller removes with `scale-down-order: least-loaded`, and the history across a
crash. Each case has a release for its own namespace, with only the permissions and the admission policy of the chart."""

import contextlib
import itertools
import json
import random
from collections.abc import Sequence
from dataclasses import dataclass

from suite.case import Setup, Subjects, case
from suite.chart import Container, Release
from suite.cluster import ROOT, Cluster
from suite.kubelet import Kubelet, Pod, running
from suite.objects import DELETION_COST, NATIVE, PREFIX, TWIN, Object, options
from suite.timing import until
from suite.workloads.jobs import Jobs

MARKS = "idlePodsFirst.enabled=true"
LEAST_LOADED = options(scale_down_order="least-loaded")
FLAGS = ("--leader-elect=false", "--horizontal-pod-autoscaler-sync-period=1s", "--adapter-qps=200")
MAX_REPLICAS = 8
JOBS_PER_POD = 1000
IDLE = [0] * MAX_REPLICAS
POLICIES = "admissionregistration.k8s.io/v1beta1"


class Team:
    """A namespace with its own release."""

    def __init__(self, cluster: Cluster, kubelet: Kubelet, jobs: Jobs, namespace: str) -> None:
        self.cluster = cluster
        self.kubelet = kubelet
        self.jobs = jobs
        self.namespace = namespace
        self.release = Release(cluster, namespace=namespace)
        cluster.create_namespace(namespace)

    def install(self, values: str) -> None:
        shared = "crds.install=false,returnTwins=false,rbac.aggregateToDefaultRoles=false"
        self.release.install(f"mode=twin,watchNamespace={self.namespace},{shared},{values}")

    def controller(self) -> contextlib.AbstractContextManager[Container]:
        return self.release.controller(*FLAGS)

    def kubectl(self, *words: str, code: int | None = 0) -> str:
        return self.cluster.run("kubectl", *words, f"--namespace={self.namespace}", code=code)

    def await_event(self, text: str) -> None:
        events = f"/api/v1/namespaces/{self.namespace}/events"
        until(f"an event with {text!r}", lambda: text in json.dumps(self.cluster.api("GET", events)))

    def writes_of_pods(self) -> int:
        patches = [one for one in self.cluster.requests_of(self.release.user) if one["verb"] == "patch"]
        return sum(one["objectRef"]["resource"] == "pods" and one["responseStatus"]["code"] == 200 for one in patches)

    def allow_kubectl(self) -> None:
        """kubectl reads a pod before it changes it. The controller doesn't."""
        self.kubectl("create", "role", "reader", "--verb=get", "--resource=pods")
        self.kubectl("create", "rolebinding", "reader", "--role=reader", f"--user={self.release.user}")

    def try_patch(self, pod: str, patch: Object, code: int | None = None) -> str:
        """What kubectl prints for a dry run with the chart's account."""
        flags = [f"--patch={json.dumps(patch)}", "--dry-run=server", f"--as={self.release.user}"]
        return self.kubectl("patch", "pod", pod, *flags, code=code)


class Workers:
    """A workload that begins with `MAX_REPLICAS` pods. They are ready at once, and go at once."""

    def __init__(self, team: Team, kind: str = "Deployment", number: int = 0) -> None:
        self.team = team
        self.api = team.cluster.api
        self.kind = kind
        self.name = f"{team.namespace}-{number}"
        self.autoscaler = ""
        """The path of its autoscaler, once it has one."""
        team.kubelet.run(lambda pod: pod.report(running()), team.namespace, self.name)

        labels = {"app": self.name}
        pod = {"nodeName": "node", "terminationGracePeriodSeconds": 0, "containers": [{"name": "app", "image": "app"}]}
        template = {"metadata": {"labels": labels}, "spec": pod}
        spec = {"replicas": MAX_REPLICAS, "selector": {"matchLabels": labels}, "template": template}
        collection = f"/apis/apps/v1/namespaces/{team.namespace}/{kind.lower()}s"
        self.api("POST", collection, {"metadata": {"name": self.name}, "spec": spec})
        self.path = f"{collection}/{self.name}"

    def replicas(self) -> int:
        return int(self.api("GET", self.path)["spec"]["replicas"])

    def pods(self) -> dict[str, Object]:
        """The running ones, in the order of their names."""
        selectors = f"labelSelector=app={self.name}&fieldSelector=status.phase=Running"
        items = self.api("GET", f"/api/v1/namespaces/{self.team.namespace}/pods?{selectors}")["items"]
        return {pod["metadata"]["name"]: pod for pod in items}

    def await_pods(self, count: int) -> list[str]:
        until(f"{count} pods of {self.name}", lambda: len(self.pods()) == count)
        return list(self.pods())

    def await_marks(self, expected: Sequence[str]) -> None:
        def marked() -> list[str]:
            annotations = {name: pod["metadata"].get("annotations", {}) for name, pod in self.pods().items()}
            return [name for name in annotations if DELETION_COST in annotations[name]]

        until(f"a deletion cost on exactly {expected}", lambda: marked() == expected)

    def set_jobs(self, jobs: Sequence[int]) -> list[str]:
        """Waits for as many pods as there are values. Returns their names in the same order."""
        pods = self.await_pods(len(jobs))
        self.team.jobs[self.name] = dict(zip(pods, jobs, strict=True))
        return pods

    def autoscale(self, metadata: Object, version: str = TWIN, min_replicas: int = 1, **scale_down: object) -> None:
        """Unless `scale_down` says otherwise, it has no window, no tolerance and no rate limit."""
        target = {"type": "AverageValue", "averageValue": str(JOBS_PER_POD)}
        any_number = [{"type": "Pods", "value": 100, "periodSeconds": 1}]
        rules: Object = {"stabilizationWindowSeconds": 0, "tolerance": "0", "policies": any_number}
        spec = {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": self.kind, "name": self.name},
            "minReplicas": min_replicas,
            "maxReplicas": MAX_REPLICAS,
            "metrics": [{"type": "Pods", "pods": {"metric": {"name": "jobs"}, "target": target}}],
            "behavior": {"scaleUp": rules, "scaleDown": rules | scale_down},
        }

        head = {"apiVersion": version, "kind": "HorizontalPodAutoscaler", "metadata": {"name": self.name, **metadata}}
        collection = f"/apis/{version}/namespaces/{self.team.namespace}/horizontalpodautoscalers"
        self.api("POST", collection, head | {"spec": spec})
        self.autoscaler = f"{collection}/{self.name}"

    def edit_autoscaler(self, **spec: object) -> None:
        self.api("PATCH", self.autoscaler, {"spec": spec})


def prepare(cluster: Cluster) -> Subjects[Team]:
    cluster.apply_definitions(ROOT / "deploy/crds")
    jobs = Jobs(cluster)
    kubelet = Kubelet(cluster)
    cluster.start_built_in("1s")

    numbers = itertools.count()
    yield lambda: Team(cluster, kubelet, jobs, f"team-{next(numbers)}")


TEAMS = Setup(
    prepare, server_flags=["--feature-gates=MutatingAdmissionPolicy=true", f"--runtime-config={POLICIES}=true"]
)


def await_steady_syncs(controller: Container, count: int) -> None:
    """Waits for this many more syncs that keep the replica count."""
    steady = r'.*reconciliations_total\{action="none",error="none"\}'
    enough = controller.total(steady) + count
    until(f"{count} syncs without a scaling action", lambda: controller.total(steady) >= enough)


def uneven_jobs(dice: random.Random, replicas: int) -> list[int]:
    """A different number for each of `MAX_REPLICAS` pods. Together they need `replicas` pods."""
    total = replicas * JOBS_PER_POD - JOBS_PER_POD // 2
    shares = dice.sample(range(10, 1000, 10), MAX_REPLICAS)
    return [total * share // sum(shares) for share in shares]


@dataclass
class Removed:
    pods: int = 0
    least_loaded: int = 0
    """If a scale-down removes N pods: how many of them are among the N least loaded."""


def scale_down_at_random(team: Team, metadata: Object) -> Removed:
    """Ten workloads scale down twice, each time by one to four pods."""
    team.install(MARKS)
    dice = random.Random(1)
    removed = Removed()

    # Without a Deployment in between, the new replica count has the best chance to arrive before the marks.
    workloads = [Workers(team, kind, number) for number, kind in enumerate(["Deployment", "ReplicaSet"] * 5)]
    for workers in workloads:
        workers.autoscale(metadata, min_replicas=MAX_REPLICAS)

    with team.controller() as controller:
        for _ in range(2):
            sizes = {workers: MAX_REPLICAS - dice.randint(1, 4) for workers in workloads}
            for workers in workloads:
                workers.edit_autoscaler(minReplicas=MAX_REPLICAS)
            for workers, size in sizes.items():
                workers.set_jobs(uneven_jobs(dice, size))
            await_steady_syncs(controller, len(workloads))

            # The metrics API keeps reporting removed pods, so without a minimum, each further sync would remove more.
            for workers, size in sizes.items():
                workers.edit_autoscaler(minReplicas=size)

            for workers, size in sizes.items():
                jobs = team.jobs[workers.name]
                gone = jobs.keys() - workers.await_pods(size)
                least_loaded = sorted(jobs, key=lambda pod: jobs[pod])[: len(gone)]
                removed.pods += len(gone)
                removed.least_loaded += len(gone.intersection(least_loaded))

    return removed


@case(TEAMS, "ci")
def the_least_loaded_pods_go_with_one_write_for_each(team: Team) -> None:
    removed = scale_down_at_random(team, LEAST_LOADED)

    # On a busy machine, a mark can reach the ReplicaSet controller too late. That pod is then written again.
    others = removed.pods - removed.least_loaded
    assert others <= 1, removed
    assert 0 < team.writes_of_pods() <= removed.pods + others, (team.writes_of_pods(), removed)


@case(TEAMS, "ci")
def without_the_option_pods_go_whatever_their_load(team: Team) -> None:
    removed = scale_down_at_random(team, {})

    assert removed.least_loaded < 0.8 * removed.pods, removed
    assert team.writes_of_pods() == 0


@case(TEAMS, "ci")
def in_assist_mode_pods_are_marked_while_the_window_lasts(team: Team) -> None:
    team.install(f"{MARKS},mode=assist")
    workers = Workers(team)
    # These jobs need five pods, with or without those of the first three.
    jobs = [10, 20, 30, 700, 800, 900, 1000, 1100]
    pods = workers.set_jobs(jobs)
    workers.autoscale(LEAST_LOADED, NATIVE, stabilizationWindowSeconds=3600)

    with team.controller():
        workers.await_marks(pods[:3])

        workers.set_jobs(jobs[::-1])
        workers.await_marks(pods[5:])

        workers.edit_autoscaler(minReplicas=5, behavior={"scaleDown": {"stabilizationWindowSeconds": 0}})
        assert workers.await_pods(5) == pods[:5]


@case(TEAMS, "ci")
def a_scale_down_waits_for_busy_pods_even_if_they_are_not_ready(team: Team) -> None:
    team.install(MARKS)
    workers = Workers(team)
    pods = workers.set_jobs([0, 0, 0, 0, 1, 1, 1, 9])
    Pod(team.cluster, workers.pods()[pods[7]]).report(running(ready=False))
    workers.autoscale(options(scale_down_order="least-loaded", busy_above="0"))

    with team.controller():
        until("the wait", lambda: "4 pods are busy" in team.kubectl("describe", "fhpa"))
        assert len(workers.pods()) == 8

        workers.set_jobs([0, 0, 0, 0, 1, 1, 1, 0])
        assert workers.await_pods(3) == pods[4:7]
        until("the reason", lambda: "3 pods are busy" in team.kubectl("describe", "fhpa"))

        workers.set_jobs([0, 1, 0])
        assert workers.await_pods(1) == [pods[5]]

    assert team.writes_of_pods() == 6


@case(TEAMS, "ci")
def the_account_may_change_the_two_annotations_of_a_pod_and_nothing_else(team: Team) -> None:
    team.install(MARKS)
    team.allow_kubectl()
    pod = Workers(team).set_jobs(IDLE)[0]
    team.kubectl("annotate", "pod", pod, "team=shop")

    image = {"spec": {"containers": [{"name": "app", "image": "other"}]}}
    until("the policy to take effect", lambda: "not its spec" in team.try_patch(pod, image))

    for metadata, refused in (
        ({"labels": {"app": "other"}}, "labels"),
        ({"labels": None}, "labels"),
        ({"ownerReferences": None}, "ownerReferences"),
        ({"finalizers": ["example.com/hold"]}, "finalizers"),
        ({"annotations": {"new": "1"}}, "other annotations"),
        ({"annotations": {"team": "bank"}}, "other annotations"),
        ({"annotations": None}, "other annotations"),
    ):
        assert f"not its {refused}" in team.try_patch(pod, {"metadata": metadata}, code=1), metadata

    team.try_patch(pod, {"metadata": {"annotations": {DELETION_COST: "-1", f"{PREFIX}deletion-cost": "-1"}}}, code=0)


def add_a_label_on_every_update(team: Team) -> None:
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["UPDATE"]}
    namespace = {"matchLabels": {"kubernetes.io/metadata.name": team.namespace}}
    label = 'Object{metadata: Object.metadata{labels: {"seen": "yes"}}}'
    policy = {
        "reinvocationPolicy": "Never",
        "matchConstraints": {"resourceRules": [rule], "namespaceSelector": namespace},
        "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": label}}],
    }

    for collection, spec in (("policies", policy), ("policybindings", {"policyName": team.namespace})):
        manifest = {"metadata": {"name": team.namespace}, "spec": spec}
        team.cluster.api("POST", f"/apis/{POLICIES}/mutatingadmission{collection}", manifest)


@case(TEAMS, "ci")
def a_policy_that_changes_pods_on_every_update_is_reported_and_scaling_goes_on(team: Team) -> None:
    team.install(MARKS)
    team.allow_kubectl()
    workers = Workers(team)
    pod = workers.set_jobs(IDLE)[0]

    add_a_label_on_every_update(team)
    mark = {"metadata": {"annotations": {f"{PREFIX}deletion-cost": "-1"}}}
    until("both policies to take effect", lambda: "not its labels" in team.try_patch(pod, mark))

    workers.autoscale(LEAST_LOADED)
    # `Team.controller` would fail because of the refusals.
    controller = team.release.start(*FLAGS)
    workers.await_pods(1)
    team.await_event("a mutating webhook or policy changes pods on every update")
    controller.process.kill()


@case(TEAMS, "ci")
def a_rate_policy_goes_on_after_a_crash_unless_the_history_is_damaged(team: Team) -> None:
    team.install("history.enabled=true")
    workers = Workers(team)
    workers.set_jobs(IDLE)
    workers.autoscale({}, policies=[{"type": "Pods", "value": 1, "periodSeconds": 1800}])

    for _ in range(2):
        # The end of the block kills the controller.
        with team.controller() as controller:
            await_steady_syncs(controller, 3)
        assert workers.replicas() == MAX_REPLICAS - 1

    maps = f"/api/v1/namespaces/{team.namespace}/configmaps"
    of_release = team.cluster.api("GET", f"{maps}?labelSelector=app.kubernetes.io/name=flyball")["items"]
    [written] = [one["metadata"]["name"] for one in of_release if "data" in one]
    team.cluster.api("PATCH", f"{maps}/{written}", {"data": {"history.json": "?"}})

    with team.controller() as controller:
        await_steady_syncs(controller, 3)
        assert workers.replicas() == MAX_REPLICAS - 2
        team.await_event("is damaged")
