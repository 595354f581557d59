"""`backtest -A --write` where two environments have a service of the same name. The record is modelled; Argo CD, the
API server and Prometheus are real."""

import json
import math
import time

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.argo_cd import APPLICATIONS, ARGO_CD, Repository
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL, start_with
from suite.objects import Object
from suite.timing import await_port, until

PODS = 2
DAY = 86_400
TEMPLATE = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: app, image: app, resources: {{ toJson .Values.resources }}}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  minReplicas: 2
  maxReplicas: {{ .Values.most }}
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]
"""


def application(repository: Repository, environment: str) -> Object:
    """Staging has its own cluster, with the names of production. The test environment has another namespace."""
    name, namespace = ("web-test", "test") if environment == "test" else ("web", "shop")
    helm = {"valueFiles": [f"../values/{environment}.yaml"]}
    source = {"repoURL": f"file://{repository.folder}", "path": "chart", "targetRevision": "main", "helm": helm}
    destination = {"server": "https://kubernetes.default.svc", "namespace": namespace}
    spec = {"project": "default", "source": source, "destination": destination, "syncPolicy": {"automated": {}}}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": {"name": name}, "spec": spec}


def record(cluster: Cluster) -> None:
    """The service has used a small part of its CPU request for two days."""
    now = int(time.time())
    seconds = range(now - 2 * DAY, now + 1, 60)

    hpa = '{namespace="shop",horizontalpodautoscaler="web"}'
    with (cluster.folder / "samples").open("w") as file:
        for count in ("desired", "current"):
            series = f"kube_horizontalpodautoscaler_status_{count}_replicas{hpa}"
            file.writelines(f"{series} {PODS} {second}\n" for second in seconds)

        for letter in "bc":
            pod = f'{{namespace="shop",pod="web-7d9f8b6c54-x2x4{letter}",container="app"}}'
            series = f"container_cpu_usage_seconds_total{pod}"
            for second in seconds:
                used = 0.06 * (second - seconds[0]) + 250 * (1 + math.sin(second * math.tau / DAY))
                file.write(f"{series} {used} {second}\n")
        file.write("# EOF\n")

    promtool = cluster.programs["prometheus"].with_name("promtool")
    paths = [cluster.folder / name for name in ("samples", "series")]
    cluster.tool(promtool, "tsdb", "create-blocks-from", "--max-block-duration=500h", "openmetrics", *paths)
    start_with(cluster, {})
    await_port(9090)


def settings(cluster: Cluster, namespace: str) -> tuple[int, str]:
    """The live maximum and CPU request."""
    hpa = cluster.api("GET", f"/apis/autoscaling/v2/namespaces/{namespace}/horizontalpodautoscalers/web")
    workload = cluster.api("GET", f"/apis/apps/v1/namespaces/{namespace}/deployments/web")
    container = workload["spec"]["template"]["spec"]["containers"][0]
    return hpa["spec"]["maxReplicas"], container["resources"]["requests"]["cpu"]


@case(Setup(sharing="never"), "long", neighbours=[ARGO_CD, PROMETHEUS])
def only_the_environment_of_the_cluster_gets_the_advice(cluster: Cluster) -> None:
    record(cluster)
    cluster.create_namespace("shop")
    cluster.create_namespace("test")

    repository = Repository(cluster.folder / "gitops")
    (repository.folder / "chart/templates").mkdir(parents=True)
    (repository.folder / "chart/templates/all.yaml").write_text(TEMPLATE)
    values = {"most": 3, "resources": {"requests": {"cpu": "500m", "memory": "512Mi"}}}
    files: dict[str, object] = {"chart/Chart.yaml": {"apiVersion": "v2", "name": "web", "version": "1.0.0"}}
    for environment in ("prod", "staging", "test"):
        files[f"values/{environment}.yaml"] = values
        files[f"{environment}/web.yaml"] = application(repository, environment)
    repository.commit(files)

    for environment in ("prod", "test"):
        cluster.api("POST", APPLICATIONS, application(repository, environment))
    until("the first syncs", lambda: settings(cluster, "shop") == settings(cluster, "test") == (3, "500m"), 300)

    command = ["flyball", "backtest", "-A", "--since=47h", "--search-time=0s", f"--prometheus={PROMETHEUS_URL}"]
    rows = json.loads(cluster.tool(*command, "-ojson"))["autoscalers"]
    advice = next(row for row in rows if row["namespace"] == "shop")
    advised = (advice["fields"]["spec.maxReplicas"], advice["sizes"]["request"]["to"])
    assert advised[0] > 3 and advised[1] != "500m", advice

    print(cluster.tool(*command, "--write", repository.folder))
    assert repository.git("status", "--short") == "M values/prod.yaml"
    assert "already has the advice" in cluster.tool(*command, "--write", repository.folder)

    revision = repository.commit({})
    refresh = {"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}}
    for name in ("web", "web-test"):
        cluster.api("PATCH", f"{APPLICATIONS}/{name}", refresh)

    until("the advised values", lambda: settings(cluster, "shop") == advised, 300)
    until("the new revision", lambda: revision in str(cluster.api("GET", f"{APPLICATIONS}/web-test")["status"]), 300)
    assert settings(cluster, "test") == (3, "500m")
