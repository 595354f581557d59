"""`backtest -A --write` where two environments have a service of the same name. The record is modelled; Argo CD, the
API server and Prometheus are real."""

import json
import time

from suite.case import Setup, case
from suite.cluster import Cluster
from suite.neighbours.argo_cd import APPLICATIONS, ARGO_CD, Repository
from suite.neighbours.prometheus import PROMETHEUS, PROMETHEUS_URL, start_with
from suite.objects import Object
from suite.timing import await_port, until

PODS = 3
HPA = "/apis/autoscaling/v2/namespaces/shop/horizontalpodautoscalers/web"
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
    """Each environment has its own cluster, so both have the same name and namespace."""
    helm = {"valueFiles": [f"../values/{environment}.yaml"]}
    source = {"repoURL": f"file://{repository.folder}", "path": "chart", "targetRevision": "main", "helm": helm}
    destination = {"server": "https://kubernetes.default.svc", "namespace": "shop"}
    spec = {"project": "default", "source": source, "destination": destination, "syncPolicy": {"automated": {}}}
    return {"apiVersion": "argoproj.io/v1alpha1", "kind": "Application", "metadata": {"name": "web"}, "spec": spec}


def record(cluster: Cluster) -> None:
    """The service was stuck at its maximum for three hours."""
    now = int(time.time())
    seconds = range(now - 3 * 3600, now + 1, 30)

    hpa = '{namespace="shop",horizontalpodautoscaler="web"}'
    with (cluster.folder / "samples").open("w") as file:
        for count in ("desired", "current"):
            series = f"kube_horizontalpodautoscaler_status_{count}_replicas{hpa}"
            file.writelines(f"{series} {PODS} {second}\n" for second in seconds)

        for letter in "bcd":
            pod = f'{{namespace="shop",pod="web-7d9f8b6c54-x2x4{letter}",container="app"}}'
            series = f"container_cpu_usage_seconds_total{pod}"
            file.writelines(f"{series} {0.75 * (second - seconds[0])} {second}\n" for second in seconds)
        file.write("# EOF\n")

    promtool = cluster.programs["prometheus"].with_name("promtool")
    paths = [cluster.folder / name for name in ("samples", "series")]
    cluster.tool(promtool, "tsdb", "create-blocks-from", "--max-block-duration=500h", "openmetrics", *paths)
    start_with(cluster, {})
    await_port(9090)


@case(Setup(sharing="never"), "long", neighbours=[ARGO_CD, PROMETHEUS])
def only_the_environment_of_the_cluster_gets_the_advice(cluster: Cluster) -> None:
    record(cluster)
    cluster.create_namespace("shop")

    repository = Repository(cluster.folder / "gitops")
    (repository.folder / "chart/templates").mkdir(parents=True)
    (repository.folder / "chart/templates/all.yaml").write_text(TEMPLATE)
    values = {"most": PODS, "resources": {"requests": {"cpu": "500m", "memory": "512Mi"}}}
    files: dict[str, object] = {"chart/Chart.yaml": {"apiVersion": "v2", "name": "web", "version": "1.0.0"}}
    for environment in ("prod", "staging"):
        files[f"values/{environment}.yaml"] = values
        files[f"{environment}/web.yaml"] = application(repository, environment)
    repository.commit(files)

    cluster.api("POST", APPLICATIONS, application(repository, "prod"))
    until("the first sync", lambda: cluster.api("GET", HPA), 300)

    command = ["flyball", "backtest", "-A", "--since=3h", f"--prometheus={PROMETHEUS_URL}"]
    advice = json.loads(cluster.tool(*command, "-ojson"))["autoscalers"][0]
    print(cluster.tool(*command, "--write", repository.folder))
    assert repository.git("status", "--short") == "M values/prod.yaml"
    assert "already has the advice" in cluster.tool(*command, "--write", repository.folder)

    repository.commit({})
    refresh = {"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}}
    cluster.api("PATCH", f"{APPLICATIONS}/web", refresh)

    advised = advice["fields"]["spec.maxReplicas"]
    assert advised > PODS, advice
    until("the advised maximum", lambda: cluster.api("GET", HPA)["spec"]["maxReplicas"] == advised, 300)
