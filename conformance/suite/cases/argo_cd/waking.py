"""--assist for HPAs that a real Argo CD applies: its application controller and repo server, with automated sync.

The branch has moved since the last sync, as it usually has in a shared repository. Each application has a PreSync
hook, which shows whether a wake has started a whole sync."""

import re
import time

from suite.case import case
from suite.cluster import Cluster
from suite.metrics import Queues
from suite.neighbours.argo_cd import APPLICATIONS, ARGO_CD, Repository, started
from suite.objects import Object, window
from suite.timing import until
from suite.workloads.assisted import WAKING, Assist
from suite.workloads.plain import Workload

OPT_IN = {"autoscaling.flyball.dev/argocd-ignores-mark": "true"}
# A mark stays for one period, so Argo CD has time to see it.
SLOW = {"autoscaling.flyball.dev/sync-period-seconds": "15"}


class Application(Workload):
    """A workload whose HPA is in a folder of the repository."""

    def __init__(self, cluster: Cluster, name: str, annotations: dict[str, str], **spec: object) -> None:
        super().__init__(cluster, name)
        hpa = self.manifest(None, **spec) | {"metadata": {"name": name, "annotations": SLOW | annotations}}
        hook: Object = {"apiVersion": "v1", "kind": "ConfigMap"}
        hook["metadata"] = {"generateName": f"{name}-hook-", "annotations": {"argocd.argoproj.io/hook": "PreSync"}}
        self.files: dict[str, object] = {f"{name}/hpa.json": hpa, f"{name}/hook.json": hook}

    def deploy(self, repository: Repository) -> None:
        is_server_side = "server-side" in self.name
        policy: Object = {"automated": {"selfHeal": self.name.endswith("self-heal")}}
        policy["syncOptions"] = ["ServerSideApply=true"] * is_server_side
        source = {"repoURL": f"file://{repository.folder}", "path": self.name, "targetRevision": "main"}
        destination = {"server": "https://kubernetes.default.svc", "namespace": "default"}
        spec = {"project": "default", "source": source, "destination": destination, "syncPolicy": policy}
        compare = {"argocd.argoproj.io/compare-options": "ServerSideDiff=true"} if is_server_side else {}
        metadata = {"name": self.name, "annotations": compare}
        application = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": metadata, "spec": spec}
        self.cluster.api("POST", APPLICATIONS, application)

    def status(self) -> Object:
        return dict(self.cluster.api("GET", f"{APPLICATIONS}/{self.name}").get("status", {}))

    def change(self, patch: Object) -> None:
        self.cluster.api("PATCH", f"{APPLICATIONS}/{self.name}", patch)

    def await_synced(self, revision: str) -> None:
        def is_synced() -> bool:
            status = self.status()
            sync = status.get("sync", {})
            phase = status.get("operationState", {}).get("phase")
            return (sync.get("status"), sync.get("revision"), phase) == ("Synced", revision, "Succeeded")

        self.change({"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}})
        until(f"the sync of {self.name}", is_synced)

    def hooks(self) -> int:
        maps = self.cluster.api("GET", "/api/v1/namespaces/default/configmaps")["items"]
        return sum(one["metadata"]["name"].startswith(f"{self.name}-hook-") for one in maps)

    def wake(self, queues: Queues) -> tuple[bool, int, int]:
        """Returns whether Argo CD has seen a difference, and how many syncs it has run, and how many with hooks."""
        before = self.status()["operationState"]["startedAt"]
        states = set()
        starts = {before}
        queues[self.name] = 40

        def observe() -> bool:
            status = self.status()
            states.add(status["sync"]["status"])
            starts.add(started(status, before))
            return self.size() == 4

        until(f"the wake of {self.name}", observe)
        end = time.time() + 25
        until("the time of a mark", lambda: observe() and time.time() > end)
        self.await_tidy()
        return "OutOfSync" in states, len(starts) - 1, self.hooks() - 1


def synced(assist: Assist, name: str, self_heal: bool, annotations: dict[str, str], **spec: object) -> Application:
    """An application after its first sync, and after a commit that does not change it."""
    name = f"argo-{name}-self-heal" if self_heal else f"argo-{name}"
    application = Application(assist.cluster, name, annotations, **spec)
    assist.queues[name] = 20

    repository = Repository(assist.cluster.folder / name)
    first = repository.commit(application.files)
    application.deploy(repository)
    application.await_synced(first)

    application.await_synced(repository.commit({"other/file.json": {}}))
    assert application.hooks() == 1
    return application


@case(WAKING, "long", neighbours=[ARGO_CD], self_heal=[False, True])
def a_mark_in_the_metrics_is_a_difference(assist: Assist, self_heal: bool) -> None:
    """What the other cases prevent. It also shows that they could fail."""
    application = synced(assist, "visible", self_heal, OPT_IN)
    is_seen, syncs, hooks = application.wake(assist.queues)
    print(f"       {application.name}: {syncs} syncs, {hooks} of them with the hook")
    assert is_seen or syncs


@case(WAKING, "long", neighbours=[ARGO_CD], apply=["client-side", "server-side"], self_heal=[False, True])
def argo_cd_sees_nothing(assist: Assist, apply: str, self_heal: bool) -> None:
    application = synced(assist, apply, self_heal, {}, behavior=window(60))
    assert application.wake(assist.queues) == (False, 0, 0)


@case(WAKING, "long", neighbours=[ARGO_CD], self_heal=[False, True])
def the_advice_of_the_event_hides_the_mark_and_nothing_else(assist: Assist, self_heal: bool) -> None:
    application = synced(assist, "ignored", self_heal, {})
    application.await_event("AssistLimited", "ignoreDifferences")
    assert application.hpa()["metadata"]["generation"] == 1

    events = f"/api/v1/namespaces/default/events?fieldSelector=involvedObject.name={application.name}"
    message = " ".join(event["message"] for event in application.cluster.api("GET", events)["items"])
    [expression] = re.findall(r"jqPathExpressions: \['(.*)'\]", message)
    entry = {"group": "autoscaling", "kind": "HorizontalPodAutoscaler", "jqPathExpressions": [expression]}
    application.change({"spec": {"ignoreDifferences": [entry]}})
    application.cluster.api("PATCH", application.path, {"metadata": {"annotations": OPT_IN}})
    assert application.wake(assist.queues) == (False, 0, 0)

    before = application.status()["operationState"]["startedAt"]
    other = application.manifest({"type": "AverageValue", "averageValue": "6003"})["spec"]["metrics"]
    application.cluster.api("PATCH", application.path, {"spec": {"metrics": other}})

    def is_seen() -> bool:
        status = application.status()
        return bool(status["sync"]["status"] == "OutOfSync" or started(status, before) != before)

    until("Argo CD to see another target", is_seen)
